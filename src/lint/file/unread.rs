//! What is noted of documents that are not read as objects: other kinds, templates, and what is broken.

use std::ops::Range;
use std::path::Path;

use super::{File, classify, origin, releases};
use crate::cluster::is_kustomization;
use crate::model::{self, Body, Field, Metadata, NEWER, Object, Problem, ProblemKind, Spanned};
use crate::report::Reason;
use crate::source::{EncodingFault, SourceId, Span, is_among_chart_templates, is_called_a_partial, to_u32};
use crate::yaml::{self, SyntaxError};

impl File {
    /// A document of a kind that cannot matter, of which no tree was made. Only custom resources are remembered, because
    /// their operators make pods that no manifest shows.
    pub(super) fn skip_document(
        &mut self,
        id: SourceId,
        (api_version, kind): (&str, &str),
        document: &str,
        range: &Range<u32>,
        number: u32,
    ) {
        self.manifests += 1;
        self.releases.extend(releases::in_document(self, (api_version, kind), document));
        if !model::is_custom(model::group_of(api_version)) {
            let value = api_version.as_ptr().addr().saturating_sub(document.as_ptr().addr());
            let start = document.get(..value).and_then(|before| before.rfind("apiVersion")).unwrap_or(value);
            let end = value + api_version.len();
            let span = Span::new(id, range.start + to_u32(start), range.start + to_u32(end));
            let name = classify::of_metadata(document, "name:").unwrap_or("");
            self.problems.extend(self.gone((api_version, kind, name), document, span));
            return;
        }
        let span = Span::new(id, range.start, range.end);
        let spanned = |text: &str| Spanned { value: text.to_owned(), span, key: span };
        // An autoscaler is mostly called after what it scales, and a release gives its pods its name.
        let name = (model::scales_pods(kind) || kind == "HelmRelease")
            .then(|| classify::of_metadata(document, "name:"))
            .flatten();
        let name = name.map_or(Field::Absent, |name| Field::Set(spanned(name)));
        self.objects.push(Object {
            api_version: spanned(api_version),
            kind: spanned(kind),
            misnamed: None,
            metadata: Metadata { name, ..Metadata::default() },
            body: Body::Other,
            span,
            document: number,
        });
    }

    /// What to say of a kind whose version is gone. A folder for old clusters is named after the version, and a patch of
    /// a definition has no names.
    pub(super) fn gone(
        &self,
        (api_version, kind, name): (&str, &str, &str),
        document: &str,
        span: Span,
    ) -> Option<Problem> {
        let gone = model::gone_with(api_version, kind)?;
        let is_patch =
            kind == "CustomResourceDefinition" && !["names:", "names\""].iter().any(|names| document.contains(names));
        if is_patch || self.source.within_project().contains("v1beta1") {
            return None;
        }
        let name = if name.is_empty() { String::new() } else { format!(" `{name}`") };
        let since = gone.since;
        Some(Problem {
            kind: ProblemKind::Gone { since, alone: false },
            span,
            message: format!(
                "the API server refuses {kind}{name}: since Kubernetes 1.{since} there is no {kind} in `{api_version}`"
            ),
            help: Some(
                if !self.source.is_built && document.contains("helm.sh/chart") { NEWER } else { gone.step }.to_owned(),
            ),
            related: None,
            repair: None,
        })
    }

    /// Notes that a generator has written what is outdated here, and that it is all there is.
    pub(super) fn note_outdated(&mut self, text: &str) {
        let is_alone = !self.objects.iter().any(Object::is_analysed);
        for problem in &mut self.problems {
            if let ProblemKind::Gone { alone, .. } = &mut problem.kind {
                *alone = is_alone;
            }
        }
        let is_gone = |problem: &Problem| matches!(problem.kind, ProblemKind::Gone { .. });
        let is_old = |object: &Object| object.api_version.value.contains("beta");
        if !(self.problems.iter().any(is_gone) || self.objects.iter().any(is_old)) || !origin::is_generated(text) {
            return;
        }
        self.objects.iter_mut().for_each(|object| object.metadata.vendored = true);
        self.problems.iter_mut().filter(|problem| is_gone(problem)).for_each(|it| it.help = Some(NEWER.to_owned()));
    }

    /// Remembers what a template will be, as far as it says so: it may select pods, or make some.
    pub(super) fn note_template(&mut self, id: SourceId, document: &str, range: &Range<u32>, number: u32) {
        if let Some(names) = classify::template_of(document) {
            self.note_unread(Span::new(id, range.start, range.end), document, names, number);
        }
    }

    fn note_unread(&mut self, span: Span, document: &str, (kind, name): (&str, Option<&str>), number: u32) {
        let spanned = |value: &str| Spanned { value: value.to_owned(), span, key: span };
        let name =
            name.map_or(Field::Unknown(Spanned { value: (), span, key: span }), |name| Field::Set(spanned(name)));
        let namespace =
            classify::of_metadata(document, "namespace:").map_or(Field::Absent, |it| Field::Set(spanned(it)));
        self.objects.push(Object {
            api_version: spanned(""),
            kind: spanned(kind),
            metadata: Metadata { name, namespace, ..Metadata::default() },
            misnamed: None,
            body: Body::Other,
            span,
            document: number,
        });
    }

    /// Notes what the documents of a template will be.
    pub(super) fn note_templates(&mut self, id: SourceId, text: &str) {
        for (number, range) in (0..).zip(yaml::documents(text)) {
            let document = text.get(range.start as usize..range.end as usize).unwrap_or("");
            if classify::is_meant_as_manifest(document) {
                self.trouble.get_or_insert((range.start, Reason::Template));
                self.note_template(id, document, &range, number);
            }
        }
    }

    pub(super) fn refuse_document(
        &mut self,
        text: &str,
        document: &str,
        range: &Range<u32>,
        number: u32,
        error: SyntaxError,
    ) {
        let offset = error.span.start;
        if classify::is_template(document) || classify::is_script(text) {
            self.trouble.get_or_insert((offset, Reason::Template));
            self.note_template(error.span.source, document, range, number);
            return;
        }
        // Many programs allow comments in their own JSON.
        let is_json = Path::new(&self.source.path).extension().is_some_and(|ending| ending == "json");
        let is_manifest = classify::is_meant_as_manifest(document);
        if is_json && !is_manifest {
            return;
        }
        self.trouble.get_or_insert((offset, Reason::Broken));
        // It is there once it is mended: nobody is to add a second budget, or to do without its autoscaler.
        if let Some(names) = classify::broken_of(document).filter(|_| is_manifest) {
            self.note_unread(Span::new(error.span.source, range.start, range.end), document, names, number);
        }
        let is_meant = is_manifest || is_kustomization(self.source.location());
        // kubectl takes a header for a document of its own, and refuses the file for it.
        if (is_meant || classify::is_header_of_manifest(document, text)) && !is_partial(self.source.location()) {
            self.problems.push(Problem {
                kind: ProblemKind::Syntax,
                span: error.span,
                message: error.message,
                help: error.help,
                related: error.related,
                repair: None,
            });
        }
    }

    /// What is wrong with a manifest whose first line is indented too far. Helm trims each document of a chart.
    pub(super) fn indented_start(&self, id: SourceId, document: &str, range: &Range<u32>) -> Option<SyntaxError> {
        let key = classify::indented_start(document)?;
        (!is_among_chart_templates(self.source.location())).then(|| SyntaxError {
            span: Span::new(id, range.start + to_u32(key.start), range.start + to_u32(key.end)),
            message: "the manifest begins further in than it goes on, so that only its beginning is read".to_owned(),
            help: Some("align it with the keys below it".to_owned()),
            related: None,
        })
    }

    /// Tells whoever forgot that kubectl prints tables.
    pub(super) fn refuse_table(&mut self, id: SourceId, text: &str) {
        text.clone_into(&mut self.source.text);
        self.trouble = Some((0, Reason::Broken));
        self.problems.push(Problem {
            kind: ProblemKind::Syntax,
            span: Span::new(id, 0, to_u32(text.lines().next().unwrap_or("").trim_end().len())),
            message: "this is a table of kubectl's, which leaves out nearly all of each object".to_owned(),
            help: Some("add `-o yaml` to the command".to_owned()),
            related: None,
            repair: None,
        });
    }

    /// Tells of bytes that are no text, and answers whether kubectl reads manifests from them all the same.
    /// Source: cli-runtime `pkg/resource/visitor.go`, `FileVisitor.Visit`.
    pub(super) fn bears_encoding(&mut self, id: SourceId, text: &str) -> bool {
        let Some(fault) = self.source.encoding else { return true };
        text.clone_into(&mut self.source.text);
        let location = self.source.location();
        // Helm does not print its own comments.
        let is_printed = |before: &str| before.rfind("/*") <= before.rfind("*/");
        let before = text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or("");
        let is_of_chart = is_among_chart_templates(location) && text.contains("{{");
        let is_for_kubectl = !(is_kustomization(location) || is_of_chart && is_printed(before));
        let (kind, at, message) = match fault {
            EncodingFault::Utf16 => {
                (ProblemKind::Syntax, 0, "the file is UTF-32 or broken UTF-16, which kubectl cannot read")
            }
            EncodingFault::NotUtf8 { at } if !is_kustomization(location) && !classify::is_meant_as_manifest(text) => {
                self.trouble = Some((at, Reason::Broken));
                return false;
            }
            EncodingFault::NotUtf8 { at } => (
                if is_for_kubectl { ProblemKind::Garbled } else { ProblemKind::Syntax },
                at,
                "the file holds bytes that are not UTF-8: kubectl replaces them, Kustomize and Helm refuse them",
            ),
        };
        self.problems.push(Problem {
            kind,
            span: Span::new(id, at, at),
            message: message.to_owned(),
            help: Some("save the file as UTF-8".to_owned()),
            related: None,
            repair: None,
        });
        if kind == ProblemKind::Syntax {
            self.trouble = Some((at, Reason::Broken));
        }
        kind == ProblemKind::Garbled
    }
}

/// Whether a file is a template of which Helm prints nothing.
fn is_partial(location: &str) -> bool {
    is_among_chart_templates(location) && is_called_a_partial(location)
}
