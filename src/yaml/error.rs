//! What is wrong with a text, said to a person.

use super::events::MAX_DEPTH;
use crate::source::Span;

/// Where and why a text is not YAML, or not YAML that can become JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// The place.
    pub span: Span,
    /// One sentence, lower case, no full stop.
    pub message: String,
    /// One step that would help, when there is a likely one.
    pub help: Option<String>,
    /// A place that explains the first (where the bracket was opened, say).
    pub related: Option<(Span, String)>,
}

impl SyntaxError {
    pub(crate) fn new(span: Span, message: impl Into<String>) -> Self {
        Self { span, message: message.into(), help: None, related: None }
    }

    /// Whether the text is a template, which another program fills in.
    pub fn is_of_template(&self) -> bool {
        self.help.as_deref() == Some(RENDER_FIRST)
    }

    pub(super) fn help(mut self, step: &str) -> Self {
        self.help = Some(step.to_owned());
        self
    }

    pub(super) fn related(mut self, span: Span, label: &str) -> Self {
        self.related = Some((span, label.to_owned()));
        self
    }
}

pub(super) fn unknown_alias(span: Span, name: &str) -> SyntaxError {
    let anchor = name.trim_start_matches('*');
    // Nobody calls an anchor so: it is bold text, or a pattern of paths.
    if (span.end - span.start) as usize >= anchor.len() + "**".len() {
        return SyntaxError::new(span, "a value cannot begin with `**`: YAML takes it for an alias".to_owned())
            .help("if this is a placeholder, write the value in its place; else put it in quotes");
    }
    SyntaxError::new(span, format!("`*{anchor}` refers to an anchor that is not defined before it in this document"))
        .help(&format!("define `&{anchor}` earlier in the same document, or quote the value if the `*` belongs to it"))
}

pub(super) fn alias_in_itself(span: Span, name: &str, target: Span) -> SyntaxError {
    let start = Span { end: target.start.saturating_add(1), ..target };
    SyntaxError::new(span, format!("`{name}` stands inside the value that it refers to"))
        .related(start, "the value begins here")
}

pub(super) fn excessive_aliases(span: Span) -> SyntaxError {
    SyntaxError::new(span, "the aliases of this document repeat so much that kubectl rejects it")
        .help("write the repeated parts once, or split the document")
}

pub(super) fn too_deep(span: Span) -> SyntaxError {
    SyntaxError::new(span, format!("collections nest more than {MAX_DEPTH} levels deep"))
}

pub(super) fn not_json(span: Span, text: &str) -> SyntaxError {
    SyntaxError::new(span, format!("`{text}` is a number that JSON cannot hold, so kubectl rejects it"))
        .help("quote it if it is meant as text")
}

pub(super) fn bad_tag(span: Span, message: String) -> SyntaxError {
    SyntaxError::new(span, message).help("remove the tag or correct the value")
}

pub(super) fn key_is_collection(span: Span, is_mapping: bool) -> SyntaxError {
    let what = if is_mapping { "mapping" } else { "list" };
    let braces = if is_mapping { "; in a template, join `{ {`, `{ { -` and `} }` again" } else { "" };
    SyntaxError::new(span, format!("a {what} cannot be a key"))
        .help(&format!("quote the text if it is not meant as YAML{braces}"))
}

pub(super) fn key_is_null(span: Span) -> SyntaxError {
    SyntaxError::new(span, "a key is empty or null").help("quote the key if it is meant as text")
}

pub(super) fn key_is_huge(span: Span, text: &str) -> SyntaxError {
    SyntaxError::new(span, format!("the key `{text}` is an integer too large for kubectl")).help("quote the key")
}

pub(super) fn merge_of_no_mapping(span: Span) -> SyntaxError {
    SyntaxError::new(span, "`<<` can only merge a mapping or a list of mappings")
        .help("let it refer to a mapping, or quote `<<` if it is meant as a key")
}

pub(super) fn bad_separator(span: Span, text: &str) -> SyntaxError {
    let help =
        if text.trim().bytes().all(|byte| byte == b'-') { THREE_DASHES } else { "move the text to the next line" };
    SyntaxError::new(span, "only a comment may follow `---` on its line").help(help)
}

/// What helps with every template, however it breaks the text.
pub(super) const RENDER_FIRST: &str = "this looks like a template; render it first";

pub(super) const THREE_DASHES: &str = "write `---`, three dashes at the start of the line";
