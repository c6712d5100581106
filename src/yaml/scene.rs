//! What a parser's fault means, by the text around it.

use std::ops::Range;

use super::error::{RENDER_FIRST, SyntaxError, THREE_DASHES, too_deep};
use super::events::Problem;
use super::indentation;
use crate::source::{SourceId, Span, to_u32};

/// A template expression at a place in a document.
pub(super) fn template(source: SourceId, text: &str, document: Range<u32>, at: usize) -> SyntaxError {
    let (start, end) = (document.start as usize, document.end as usize);
    let scene = Scene { source, text, start, end, bracket: None, last: at };
    scene.or_template(SyntaxError::new(scene.span(at..at + 1), ""))
}

/// A document, for messages that look around the place of a fault.
#[derive(Copy, Clone)]
pub(super) struct Scene<'t> {
    pub(super) source: SourceId,
    /// The whole text.
    pub(super) text: &'t str,
    /// Where the document begins and ends.
    pub(super) start: usize,
    pub(super) end: usize,
    /// The innermost bracket that was open.
    pub(super) bracket: Option<u32>,
    /// Where the last thing ends that was read.
    pub(super) last: usize,
}

impl Scene<'_> {
    /// Says what a parser's fault at a byte means.
    pub(super) fn explain(self, problem: &Problem, at: usize) -> SyntaxError {
        let at = self.text.floor_char_boundary(at.clamp(self.start, self.end));
        let quote = if *problem == Problem::TextAfterQuote { self.open_quote(at) } else { None };
        let separator = || self.bent_separator(at);
        let known =
            self.conflict(at).or_else(|| self.fence(at)).or_else(|| self.command(at)).or_else(|| self.report(at));
        let known = known.or_else(separator).or(quote);
        let error = known.unwrap_or_else(|| self.plainly(problem, at));
        self.or_template(error)
    }

    /// Template expressions break YAML in many ways; what helps is always the same.
    pub(super) fn or_template(self, mut error: SyntaxError) -> SyntaxError {
        let document = self.text.get(self.start..self.end).unwrap_or("");
        if !document.lines().any(looks_like_template) {
            return error;
        }
        let line = self.line(error.span.start as usize);
        let text = self.text.get(line.clone()).unwrap_or("");
        if let Some((before, expression)) = text.split_once("{{") {
            let length = expression.find("}}").map_or(expression.len(), |end| end + 2);
            let start = line.start + before.len();
            error.span = self.span(start..start + 2 + length);
            "a template expression is not YAML".clone_into(&mut error.message);
            error.related = None;
        }
        error.help(RENDER_FIRST)
    }

    /// What git leaves in a file when it cannot merge, if that stands before a fault.
    fn conflict(self, at: usize) -> Option<SyntaxError> {
        let mark = self.line_with(&["<<<<<<< ", ">>>>>>> "], self.line(at).end)?;
        let error = SyntaxError::new(mark, "a merge conflict is left here");
        Some(error.help("keep one side, and remove the lines that begin with `<<<<<<<`, `=======` and `>>>>>>>`"))
    }

    /// What a text brings along that was copied out of a Markdown file, or out of a chat.
    fn fence(self, at: usize) -> Option<SyntaxError> {
        let mark = self.line_with(&["```"], self.line(at).end)?;
        let error = SyntaxError::new(mark, "this line belongs to Markdown, not to YAML");
        Some(error.help("remove the lines that begin with three backticks"))
    }

    /// The command at the top of a manifest that was written to be pasted into a shell: `cat <<EOF | kubectl apply -f -`.
    fn command(self, at: usize) -> Option<SyntaxError> {
        let command = self.line_with(&["cat ", "kubectl ", "oc "], self.line(at).end)?;
        let (_, word) = self.text.get(command.start as usize..command.end as usize)?.split_once("<<")?;
        let word = word.trim_start_matches(['-', ' ', '"', '\'', '\\']);
        let end = word.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().filter(|end| !end.is_empty())?;
        let error = SyntaxError::new(command, "this line is a command for a shell, not YAML");
        Some(error.help(&format!("remove it and the line `{end}`; as it is, only a shell can run the file")))
    }

    /// The first words of a program that has printed a manifest along with what it did. Keys begin with a small letter.
    fn report(self, at: usize) -> Option<SyntaxError> {
        let document = self.text.get(self.start..self.line(at).start)?;
        let line = document.lines().find(|line| !line.trim().is_empty())?;
        let is_said = line.starts_with(|c: char| c.is_ascii_uppercase()) && line.contains(' ') && !line.contains(':');
        let start = self.start + document.find(line)?;
        let error = SyntaxError::new(self.span(start..start + line.len()), "this line is text, not YAML");
        is_said.then(|| error.help("remove what a program has printed beside the manifest"))
    }

    /// The rest of a value that begins with a bracket, and so ends with it: `name: { .Release.Name }-web`.
    fn behind_bracket(self, at: usize) -> Option<SyntaxError> {
        let before = self.text.get(self.line(at).start..at)?.trim_end();
        let help = if ["{ include ", "{ template ", "{ .", "{."].iter().any(|start| before.contains(start)) {
            "write `{{ … }}`, with two braces, if a template is to fill this in"
        } else {
            "put the whole value in quotes"
        };
        before
            .ends_with(['}', ']'])
            .then(|| SyntaxError::new(self.token(at), "text follows the closing bracket").help(help))
    }

    /// A line at a fault that was to part two documents, such as `--`.
    fn bent_separator(self, at: usize) -> Option<SyntaxError> {
        let line = self.line(at);
        let text = self.text.get(line.clone())?.split('#').next()?.trim_end();
        let dashes = text.trim_start();
        let is_separator = dashes.len() > 1 && dashes.bytes().all(|byte| byte == b'-');
        let message = "this line parts no documents";
        is_separator
            .then(|| SyntaxError::new(self.span(line.start..line.start + text.len()), message).help(THREE_DASHES))
    }

    /// The quote of a value that took the lines below it for its text, up to the next quote, behind which the fault is.
    fn open_quote(self, at: usize) -> Option<SyntaxError> {
        let behind = self.text.get(self.last..at)?;
        let quote = self.last + behind.find(['"', '\''])?;
        let line = self.line(quote);
        let opening = self.text.get(line.clone())?;
        let below = self.text.get(line.end..at)?.lines().find(|line| !line.trim().is_empty())?;
        let goes_on =
            below.contains(':') && indentation(below) <= opening.len() - opening.trim_start_matches([' ', '-']).len();
        goes_on.then(|| {
            SyntaxError::new(self.span(quote..line.end), "this quote is not closed in its line")
                .help("close the quote, or indent the lines that belong to the text")
        })
    }

    fn plainly(self, problem: &Problem, at: usize) -> SyntaxError {
        let here = self.token(at);
        let new = |message: &str| SyntaxError::new(here, message);
        if let Some(error) = matches!(problem, Problem::Indentation)
            .then(|| self.behind_bracket(at).or_else(|| self.key_in_list(at)).or_else(|| self.wide_dash(at)))
            .flatten()
        {
            return error;
        }
        match problem {
            Problem::Tab => self.tab(at),
            Problem::UnclosedQuote => {
                SyntaxError::new(self.span(at..at + 1), "this quote is not closed before the document ends")
                    .help("close the quote; a line that begins with `---` ends the document even inside quotes")
            }
            Problem::UnclosedBracket => self.unclosed_bracket(at),
            Problem::InFlow | Problem::DashInFlow | Problem::KeyWithoutColon if self.bracket.is_some() => {
                self.in_flow(at)
            }
            Problem::WrongBracket { open, close } => {
                let rest = self.text.get(self.last..self.end).unwrap_or("");
                let at = rest.find(*close).map_or(at, |found| self.last + found);
                let error = SyntaxError::new(self.span(at..at + 1), format!("`{close}` cannot close `{open}`"));
                self.with_bracket(error).help("close brackets in the order in which they were opened")
            }
            Problem::StrayBracket => new(&format!("`{}` closes nothing", self.char(at)))
                .help("remove it, or quote the value if it belongs to it"),
            Problem::Indentation if self.char(at) == '-' => {
                new("a list item stands where a key is expected").help("indent it to the level of its list")
            }
            Problem::Indentation => match self.first_too_deep(at) {
                Some(first) => SyntaxError::new(self.token(first), "this line is indented further than those below it")
                    .help("align it with them"),
                None => new("this line's indentation matches nothing above it")
                    .help("align it with the key or list that it belongs to"),
            },
            Problem::ValueNotAllowed => self.value_not_allowed(at),
            Problem::DashNotAllowed => {
                new("a list cannot begin here").help("put the first `-` on a line of its own, below the key")
            }
            Problem::InFlow | Problem::DashInFlow | Problem::KeyWithoutColon => self.no_colon(at),
            Problem::Reserved(character) => {
                new(&format!("`{character}` cannot begin a value")).help("put the value in quotes")
            }
            Problem::Control(character) => {
                new(&format!("the control character U+{:04X} is not allowed", u32::from(*character))).help(
                    if *character == '\0' { "remove it; if the file is UTF-16, save it as UTF-8" } else { "remove it" },
                )
            }
            Problem::Escape => SyntaxError::new(self.escape(at), "unknown escape in a quoted value")
                .help("write `\\\\` for a backslash, or use single quotes"),
            Problem::TextAfterQuote => new("text follows the closing quote")
                .help("put the whole value in quotes; inside double quotes, write `\\\"` for a quote"),
            Problem::CommentNotSeparated => new("a blank is missing before `#`").help("put a blank before the comment"),
            Problem::CommentInText => {
                new("a comment interrupts a text of several lines").help("quote the text, or move the comment")
            }
            Problem::TextAfterEnd => {
                new("only a comment may follow `...` on its line").help("put the text in quotes, or remove it")
            }
            Problem::NoValue => new("a value is missing here").help("write a value, or remove what surrounds it"),
            Problem::BlockScalarIndent => {
                new("the first lines of this block are indented further than the text below them")
                    .help("indent the lines of the block alike")
            }
            Problem::BlockScalarHeader => new("only an indentation digit, `-`, `+` or a comment may follow `|` or `>`")
                .help("move the text to the next line"),
            Problem::AnchorName => {
                new(&format!("a name of letters, digits, `-` and `_` must follow `{}`", self.char(at)))
                    .help("put the value in quotes if it begins with this character")
            }
            Problem::UnknownTagHandle => {
                new("this tag's prefix is not declared").help("quote the value if it begins with `!`")
            }
            Problem::Tag => new("this tag is malformed").help("quote the value if it begins with `!`"),
            Problem::Directive => {
                let directive = self.line_with(&["%"], self.end).unwrap_or(here);
                SyntaxError::new(directive, "kubectl cannot read documents with `%` directives").help("remove the line")
            }
            Problem::TooDeep => too_deep(here),
            Problem::ByteOrderMark => new("a byte-order mark stands inside the document").help("remove it"),
            Problem::Other(message) => new(message),
        }
    }

    /// Where the only key of a block stands above a line that matches nothing, if several below that line match it: then it
    /// is the first one that is out of line.
    fn first_too_deep(self, at: usize) -> Option<usize> {
        let line = self.line(at);
        let is_text = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
        let due = indentation(self.text.get(line.clone())?);
        let mut first = line.start;
        let mut margins = Vec::new();
        for above in self.text.get(self.start..line.start)?.split_inclusive('\n').rev() {
            if is_text(&above) {
                if indentation(above) <= due {
                    // Else the block begins behind a dash.
                    above.trim_end().strip_suffix(':')?;
                    break;
                }
                margins.push(indentation(above));
            }
            first -= above.len();
        }
        let deep = *margins.last()?;
        let is_alone = margins.iter().filter(|margin| **margin <= deep).count() == 1;
        let below =
            self.text.get(line.end..self.end)?.lines().filter(is_text).take_while(|line| indentation(line) >= due);
        let is_outvoted = is_alone && below.into_iter().any(|line| indentation(line) == due);
        let start = self.text.get(first..)?;
        is_outvoted.then(|| first + start.len() - start.trim_start().len())
    }

    /// Blanks behind the dash of the line above, which put its key to the right of what belongs to it.
    fn wide_dash(self, at: usize) -> Option<SyntaxError> {
        let line = self.line(at);
        let above = self.text.get(self.start..line.start)?.lines().next_back()?;
        let key = above.trim_start().strip_prefix("-  ")?.trim_start();
        let is_between = (indentation(above) + 2..above.len() - key.len()).contains(&indentation(self.text.get(line)?));
        let start = key.as_ptr().addr() - self.text.as_ptr().addr();
        let error = SyntaxError::new(self.token(start), "this key stands further to the right than the lines below it");
        is_between.then(|| error.help("take out blanks behind its `-`"))
    }

    /// A key that was written between another one and the items of its list, of which one is on a line.
    fn key_in_list(self, at: usize) -> Option<SyntaxError> {
        let line = self.line(at);
        let item = self.text.get(line.clone()).filter(|line| line.trim_start().starts_with("- "))?;
        let is_text = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
        let above = self.text.get(self.start..line.start)?.lines().rev().filter(is_text);
        let is_inner = |line: &&str| indentation(line) > indentation(item);
        // One that begins as the items above it is rather one of these.
        let first_key =
            |line: &str| line.trim().strip_prefix("- ").map(|rest| rest.split_once(':').map(|(key, _)| key.to_owned()));
        if above.clone().take_while(is_inner).last().is_some_and(|first| first_key(first) == first_key(item)) {
            return None;
        }
        let mut above = above.skip_while(is_inner);
        let mut key = || {
            let line = above.next().filter(|line| indentation(line) == indentation(item))?;
            line.trim().strip_suffix(':').filter(|key| !key.starts_with('-'))
        };
        let (inner, outer) = (key()?, key()?);
        let start = inner.as_ptr().addr() - self.text.as_ptr().addr();
        let error = SyntaxError::new(
            self.span(start..start + inner.len()),
            format!("`{inner}` stands between `{outer}` and its items"),
        );
        Some(error.help(&format!("move it, with its own lines, above `{outer}`")))
    }

    /// The tab itself: the parser gives a place shortly before or behind it.
    fn tab(self, at: usize) -> SyntaxError {
        let line = self.line(at);
        let indentation = self.text.get(line.start..at).unwrap_or("");
        let after = self.text.get(at..self.end).unwrap_or("");
        let tab = match indentation.find('\t') {
            Some(tab) if indentation.trim().is_empty() => Some(line.start + tab),
            _ => after.find('\t').map(|tab| at + tab),
        };
        let span = tab.map_or_else(|| self.token(at), |tab| self.span(tab..tab + 1));
        SyntaxError::new(span, "YAML cannot be indented with a tab").help("replace the tab with spaces")
    }

    fn unclosed_bracket(self, at: usize) -> SyntaxError {
        let open = self.bracket.map_or(at, |bracket| bracket as usize);
        SyntaxError::new(self.span(open..open + 1), format!("this `{}` is not closed", self.char(open)))
            .help("close the bracket, or quote the value if it belongs to it")
    }

    fn in_flow(self, at: usize) -> SyntaxError {
        if self.bracket.is_some_and(|bracket| self.is_left(bracket as usize, at)) {
            return self.unclosed_bracket(at);
        }
        let closing = match self.bracket.map(|bracket| self.char(bracket as usize)) {
            Some('{') => '}',
            _ => ']',
        };
        let error = SyntaxError::new(self.token(at), format!("expected `,` or `{closing}`"));
        self.with_bracket(error).help("close the bracket, separate items with commas, or quote the value")
    }

    /// Whether a line goes on with the block in which a bracket was opened: `limits: {cpu: 1` and then `env:` below it.
    fn is_left(self, bracket: usize, at: usize) -> bool {
        let (opening, line) = (self.line(bracket), self.line(at));
        let [opening_text, text] = [&opening, &line].map(|line| self.text.get(line.clone()).unwrap_or(""));
        // What begins with a quote or a bracket may itself be in brackets, where indentation says nothing.
        let is_block =
            opening_text.trim_start_matches([' ', '-']).starts_with(|first: char| first.is_ascii_alphabetic());
        is_block && opening.start < line.start && indentation(text) <= indentation(opening_text)
    }

    fn with_bracket(self, error: SyntaxError) -> SyntaxError {
        match self.bracket {
            Some(bracket) => {
                let open = bracket as usize;
                error.related(self.span(open..open + 1), "the bracket is opened here")
            }
            None => error,
        }
    }

    /// A `: ` where the line or the lines above already hold a value.
    fn value_not_allowed(self, at: usize) -> SyntaxError {
        const LONGEST_KEY: usize = 1024;
        let line = self.line(at);
        let before = self.text.get(line.start..at).unwrap_or("");
        if before.trim_start().len() > LONGEST_KEY {
            return SyntaxError::new(self.token(at), format!("a key of more than {LONGEST_KEY} characters ends here"))
                .help("shorten the key");
        }
        if before.contains(": ") || before.contains(":\t") {
            return SyntaxError::new(self.token(at), "a second `:` follows in the same line")
                .help("quote the value if the colon belongs to it");
        }
        let above = self.line_above(line.start);
        if let Some(colon) = self.tight_colon(above.clone()) {
            return missing_blank(self.span(colon..colon + 1));
        }
        if let Some(dash) = self.tight_dash(above.clone()) {
            return SyntaxError::new(self.span(dash..dash + 1), "a blank is missing after `-`")
                .help("write `- key: value` with a blank");
        }
        let key = line.start + before.len() - before.trim_start().len();
        if before.trim_start().starts_with("- ") {
            return SyntaxError::new(
                self.span(key..at.max(key)),
                "an item stands below a line that already has a value",
            )
            .help("write the key of its list above it, or align it with the other items of that");
        }
        let depth = |line: Range<usize>| indentation(self.text.get(line).unwrap_or(""));
        if depth(above.clone()) == 0 && key - line.start > 2 && depth(self.line_above(above.start)) > 2 {
            return SyntaxError::new(self.span(above), "this line is not indented, in the middle of a block")
                .help("indent it as far as the keys that it belongs with");
        }
        SyntaxError::new(self.span(key..at.max(key)), "a key stands below a line that already has a value")
            .help("align it with the keys beside it; or, if it belongs below that line, remove the value there")
    }

    fn no_colon(self, at: usize) -> SyntaxError {
        let mut line = self.line(at);
        // Where the line itself is in order, the fault is what stands above it.
        let is_entry = |text: &str| text.starts_with("- ") || text.contains(": ") || text.trim_end().ends_with(':');
        if self.text.get(line.clone()).is_none_or(|text| text.trim().is_empty() || line.start == at && is_entry(text)) {
            line = self.line_above(line.start);
        }
        if let Some(colon) = self.tight_colon(line.clone()) {
            return missing_blank(self.span(colon..colon + 1));
        }
        let text = self.text.get(line.clone()).unwrap_or("");
        let start = line.start + text.len() - text.trim_start().len();
        let end = line.start + text.trim_end().len();
        SyntaxError::new(self.span(start..end.max(start)), "this line is neither `key: value` nor a list item")
            .help("write `key: value`, or `- item`, or indent it as part of the value above")
    }

    /// The colon of a `key:value`, if a line holds one.
    fn tight_colon(self, line: Range<usize>) -> Option<usize> {
        let text = self.text.get(line.clone())?;
        let key = text.trim_start_matches([' ', '-']);
        let colon = key.find(':')?;
        let is_word = key.get(..colon)?.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-/".contains(&byte));
        let is_tight = key.get(colon + 1..)?.starts_with(|next: char| !next.is_whitespace() && next != '/');
        (is_word && colon > 0 && is_tight).then_some(line.start + text.len() - key.len() + colon)
    }

    /// The dash of a `-key: value`, if a line is one.
    fn tight_dash(self, line: Range<usize>) -> Option<usize> {
        let text = self.text.get(line.clone())?;
        let item = text.trim_start();
        let is_tight = item.strip_prefix('-')?.starts_with(|first: char| first.is_ascii_alphabetic());
        is_tight.then_some(line.start + text.len() - item.len())
    }

    /// The backslash of an escape; the parser gives the place of the opening quote.
    fn escape(self, at: usize) -> Span {
        let mut bytes = self.text.as_bytes().iter().enumerate().take(self.end).skip(at);
        while let Some((index, byte)) = bytes.next() {
            if *byte != b'\\' {
                continue;
            }
            match bytes.next() {
                Some((_, escape)) if b"0abt\tnvfre \"\\N_LP\n\r'".contains(escape) => {}
                _ => return self.span(index..index + 2),
            }
        }
        self.span(at..at + 1)
    }

    fn char(self, at: usize) -> char {
        self.text.get(at..).and_then(|rest| rest.chars().next()).unwrap_or(' ')
    }

    /// The line around a byte, without its break.
    fn line(self, at: usize) -> Range<usize> {
        let before = self.text.get(self.start..at).unwrap_or("");
        let after = self.text.get(at..self.end).unwrap_or("");
        let start = before.rfind('\n').map_or(self.start, |found| self.start + found + 1);
        start..after.find('\n').map_or(self.end, |found| at + found)
    }

    /// The first line before a byte that begins with one of some marks.
    fn line_with(self, marks: &[&str], end: usize) -> Option<Span> {
        let mut next = self.start;
        self.text.get(self.start..end)?.split_inclusive('\n').find_map(|line| {
            let start = next;
            next += line.len();
            marks.iter().any(|mark| line.starts_with(mark)).then(|| self.span(start..start + line.trim_end().len()))
        })
    }

    /// The nearest line above a line's start that is not blank.
    fn line_above(self, start: usize) -> Range<usize> {
        let above = self.text.get(self.start..start).unwrap_or("").trim_end();
        self.line(self.start + above.len())
    }

    /// The word at a byte, or the last character of the document if nothing is left.
    fn token(self, at: usize) -> Span {
        let rest = self.text.get(at..self.end).unwrap_or("");
        let length = rest.find(char::is_whitespace).unwrap_or(rest.len());
        if length > 0 {
            return self.span(at..at + length);
        }
        if rest.trim().is_empty() {
            let end = self.start + self.text.get(self.start..self.end).unwrap_or("").trim_end().len();
            return self.span(end.saturating_sub(1)..end);
        }
        self.span(at..at + 1)
    }

    fn span(self, range: Range<usize>) -> Span {
        let start = self.text.floor_char_boundary(range.start.clamp(self.start, self.end));
        let end = self.text.ceil_char_boundary(range.end.clamp(start, self.end));
        Span::new(self.source, to_u32(start), to_u32(end))
    }
}

/// Whether a template expression stands where YAML expects a value or a key, and not inside a text.
fn looks_like_template(line: &str) -> bool {
    let content = line.trim_start_matches([' ', '-']);
    (content.starts_with("{{") || line.contains(": {{")) && (line.contains("}}") || line.contains("/*"))
}

fn missing_blank(span: Span) -> SyntaxError {
    SyntaxError::new(span, "a blank is missing after `:`").help("write `key: value` with a blank")
}
