//! `lameduck render`: what a kustomization comes to.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use foldhash::HashMap;

use super::args::{ObjectFormat, Render};
use super::exit::{Exit, Failure};
use super::paths::{project_of, shown, slashes};
use super::{output, terminal};
use crate::compose::kustomize::{Built, FILE_NAMES, Found, Kustomize};
use crate::compose::print::{Look, Printer, to_json};
use crate::compose::value::Node;
use crate::model::{Problem, ProblemKind};
use crate::source::{Role, Source, SourceId, Span, to_u32};

/// Builds a folder, prints its objects, and says on standard error what `kustomize build` would refuse.
pub(super) fn run(options: &Render) -> Result<Exit, Failure> {
    terminal::set_color(options.color);
    let folder = std::fs::canonicalize(&options.folder)
        .map_err(|error| Failure::new(format!("could not look into `{}`: {error}", options.folder.display())))?;
    let here = std::env::current_dir().and_then(std::fs::canonicalize).unwrap_or_default();
    let disk = Disk { top: project_of(&folder).map(|top| slashes(&top).into_owned()), ..Disk::default() };
    let find = |path: &str| disk.find(path);
    let build = Kustomize::new(&find);
    let path = slashes(&folder);
    if !FILE_NAMES.iter().any(|name| folder.join(name).is_file()) {
        return Err(Failure::new(format!("`{}` has no kustomization", options.folder.display()))
            .help("name a folder with a `kustomization.yaml`"));
    }
    let built = build.build(&path);
    let sources = Sources { disk: &disk, here: &here };
    print(options, &built, &sources)?;
    for problem in &built.problems {
        sources.tell(problem);
    }
    let is_told = |place| built.problems.iter().any(|problem| problem.span == place);
    for open in built.open.iter().filter(|open| !is_told(open.place)) {
        let place = sources.place(open.place);
        terminal::tell(&format!("{place}not built: this needs {}", open.needs));
    }
    Ok(if built.is_complete() { Exit::Clean } else { Exit::Findings })
}

fn print(options: &Render, built: &Built<'_>, sources: &Sources<'_>) -> Result<(), Failure> {
    let line = |place: Span| sources.line(place);
    let roots = || built.objects.iter().map(|object| &object.root);
    let text = match options.output_format {
        ObjectFormat::Json => to_json(roots(), options.places.then_some(&line)),
        ObjectFormat::Yaml => {
            let text_of = |place: Span| sources.text(place);
            let mut printer = Printer::new(Look::Canonical, &text_of);
            if options.places {
                printer = printer.with_comments(&line);
            }
            let is_whole = roots().all(|root: &Node<'_>| printer.add(root));
            if !is_whole {
                return Err(Failure::new("this comes to more text than can be printed"));
            }
            printer.finish().0
        }
    };
    output::write(None, |out| out.write_all(text.as_bytes()))
}

/// Files that are read when they are asked for.
#[derive(Default)]
struct Disk {
    /// The folder in which the project begins, beyond which nothing is read.
    top: Option<String>,
    found: Mutex<HashMap<String, Found<'static>>>,
    /// They stay until the process ends, which is soon.
    sources: Mutex<Vec<&'static Source>>,
}

impl Disk {
    fn find(&self, path: &str) -> Found<'static> {
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        *found.entry(path.to_owned()).or_insert_with_key(|path| self.read(path))
    }

    fn read(&self, path: &str) -> Found<'static> {
        let is_inside =
            |top: &String| path.strip_prefix(top.as_str()).is_some_and(|rest| rest.starts_with('/') || rest.is_empty());
        if !self.top.as_ref().is_none_or(is_inside) {
            return Found::Outside;
        }
        match std::fs::metadata(path) {
            Ok(metadata) if metadata.is_dir() => return Found::Folder,
            Ok(metadata) if metadata.is_file() => {}
            _ => return Found::Nothing,
        }
        let Ok(bytes) = std::fs::read(path) else { return Found::Unread };
        let mut sources = self.sources.lock().unwrap_or_else(PoisonError::into_inner);
        let id = SourceId(to_u32(sources.len()));
        let raw = str::from_utf8(&bytes).is_err().then(|| bytes.clone());
        let source: &'static Source = Box::leak(Box::new(Source::new(path, bytes, Role::Focus)));
        sources.push(source);
        match raw {
            Some(raw) => Found::Bytes(id, Box::leak(raw.into_boxed_slice())),
            None => Found::Text(id, &source.text),
        }
    }
}

/// Says where places are.
struct Sources<'d> {
    disk: &'d Disk,
    here: &'d Path,
}

impl Sources<'_> {
    fn get(&self, place: Span) -> Option<&'static Source> {
        self.disk.sources.lock().unwrap_or_else(PoisonError::into_inner).get(place.source.0 as usize).copied()
    }

    fn text(&self, place: Span) -> Option<&'static str> {
        self.get(place)?.text.get(place.bytes())
    }

    /// `path:line`
    fn line(&self, place: Span) -> String {
        let Some(source) = self.get(place) else { return String::new() };
        format!("{}:{}", shown(Path::new(&source.path), self.here), source.position(place.start).line)
    }

    /// `path:line:column: `; nothing for what is in no file.
    fn place(&self, place: Span) -> String {
        let column = self.get(place).map(|source| source.position(place.start).column);
        column.map_or(String::new(), |column| format!("{}:{column}: ", self.line(place)))
    }

    /// Says what is wrong, where, and what to do.
    fn tell(&self, problem: &Problem) {
        let severity = match problem.kind {
            kind if kind.ends_build() => "\x1b[1;31merror\x1b[0m",
            ProblemKind::Outside => "\x1b[1;36minfo\x1b[0m",
            _ => "\x1b[1;33mwarning\x1b[0m",
        };
        let mut text = format!("{}{severity}: {}", self.place(problem.span), problem.message);
        if let Some((place, message)) = &problem.related {
            text.push_str(&format!("\n  {}{message}", self.place(*place)));
        }
        if let Some(help) = &problem.help {
            text.push_str(&format!("\n  help: {help}"));
        }
        terminal::tell(&text);
    }
}
