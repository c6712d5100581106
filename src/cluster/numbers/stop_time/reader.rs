//! What a program reads for a setting: of all that is written, what it looks at and prefers.

use std::cell::OnceCell;
use std::time::Duration;

use super::files::{self, Entries};
use super::programs::{Program, Setting, Spelling};
use super::start::{Arguments, Start, unquoted};
use crate::cluster::platform::data::matches;
use crate::cluster::platform::mounted::MountedFile;
use crate::source::Span;

/// The keys by which a document of Spring Boot says for which profiles it is, since 2.4 and before.
const ON_PROFILE: [&str; 2] = ["spring.config.activate.on-profile", "spring.profiles"];
/// The one by which it says for which platform.
const ON_PLATFORM: &str = "spring.config.activate.on-cloud-platform";

/// A program in a container.
pub(super) struct Reader<'r> {
    program: &'r Program,
    start: &'r Start<'r>,
    arguments: Arguments<'r>,
    files: &'r [MountedFile<'r>],
    documents: OnceCell<Vec<Document>>,
}

/// The value of a setting. One that is not known is empty: it still hides those that count less.
pub(super) struct Written {
    pub(super) text: String,
    pub(super) place: Span,
    /// Whether the place is in another object.
    pub(super) elsewhere: bool,
}

/// A part of a file that the program opens.
struct Document {
    entries: Entries,
    /// For which profiles it is, if not for all.
    profiles: Option<String>,
    place: Span,
}

impl<'r> Reader<'r> {
    /// `None` if the container does not run the program.
    pub(super) fn new(program: &'r Program, start: &'r Start<'r>, files: &'r [MountedFile<'r>]) -> Option<Self> {
        Some(Self { program, start, arguments: start.arguments(program)?, files, documents: OnceCell::new() })
    }

    /// The value that holds.
    pub(super) fn read(&self, setting: &Setting) -> Option<Written> {
        let written = self.given(setting).or_else(|| self.in_files(setting))?;
        Some(Written { text: self.filled(&written.text).unwrap_or_default().to_owned(), ..written })
    }

    /// Whether a setting has the value that matters, or one that only the cluster knows.
    pub(super) fn may_hold(&self, setting: &Setting) -> bool {
        self.holds(setting) || self.read(setting).is_some_and(|written| written.text.is_empty())
    }

    /// Whether it certainly has that value.
    pub(super) fn holds(&self, setting: &Setting) -> bool {
        let value = self.read(setting).map(|written| written.text).or_else(|| setting.default.clone());
        value.zip(setting.is.as_ref()).is_some_and(|(value, is)| value.eq_ignore_ascii_case(is))
    }

    /// For how long the program serves on before it begins to stop.
    pub(super) fn delay(&self) -> Option<Duration> {
        let delay = self.program.duration(&self.read(self.program.delay.as_ref()?)?.text)?;
        self.program.no_delay.as_ref().is_none_or(|it| !self.holds(it)).then_some(delay)
    }

    /// What the command or a variable says.
    fn given(&self, setting: &Setting) -> Option<Written> {
        let variable = |name: &String| {
            let variable = self.start.variable(|written| self.program.takes(written, name))?;
            let text = variable.text.unwrap_or_default().to_owned();
            Some(Written { text, place: variable.place, elsewhere: variable.elsewhere })
        };
        let in_json = || {
            let json = variable(self.program.json.as_ref()?)?;
            let entries = files::trees(json.place.source, &json.text).pop()?;
            Some(Written { text: self.value(&entries, "", &setting.keys)?.to_owned(), ..json })
        };
        let in_options = |name: &String| {
            let options = variable(name)?;
            let words: Vec<_> = options.text.split_whitespace().map(|word| (unquoted(word), options.place)).collect();
            Some(Written { elsewhere: options.elsewhere, ..self.flag(&words, &setting.flags)? })
        };
        self.flag(&self.arguments.words, &setting.flags)
            .or_else(in_json)
            .or_else(|| self.program.options.iter().find_map(in_options))
            .or_else(|| setting.variables.iter().find_map(variable))
    }

    /// What stands behind the last of some flags: `--timeout 60`, `--timeout=60`, `-t60`.
    fn flag(&self, words: &[(&str, Span)], flags: &[String]) -> Option<Written> {
        words.iter().enumerate().rev().find_map(|(index, (word, place))| {
            // Java and Spring Boot only take what stands behind `=`.
            let takes_next = self.program.runtime.as_deref() != Some("java");
            let next = || words.get(index + 1).filter(|_| takes_next).map_or("", |(next, _)| next);
            let (name, value) = word.split_once('=').unwrap_or_else(|| (word, next()));
            let text = flags.iter().find_map(|flag| {
                let joined = || word.strip_prefix(flag.as_str()).filter(|_| flag.len() == 2);
                self.program.takes(name, flag).then_some(value).or_else(joined)
            })?;
            Some(Written { text: text.to_owned(), place: *place, elsewhere: false })
        })
    }

    /// What its files say: for the last of its profiles first, and last what is for all.
    fn in_files(&self, setting: &Setting) -> Option<Written> {
        let documents = self.documents();
        if documents.is_empty() {
            return None;
        }
        let active = self.profiles();
        let is_open = |document: &&Document| {
            let may_run = |own: &str| active.is_none() && !["local", "dev", "test"].contains(&own);
            document.profiles.as_ref().is_some_and(|own| may_run(own) || own.contains(['!', '&', '|']))
        };
        if self.last(documents.iter().filter(is_open), "", setting).is_some() {
            return None;
        }
        let common = || documents.iter().filter(|document| document.profiles.is_none());
        let by_profile = |profile: &str| {
            let is_for =
                |document: &&Document| document.profiles.iter().flat_map(|own| list(own)).any(|own| own == profile);
            self.last(documents.iter().filter(is_for), "", setting)
                .or_else(|| self.last(common(), &self.program.profile_key.as_ref()?.replace('*', profile), setting))
        };
        active
            .iter()
            .flat_map(|active| list(active))
            .rev()
            .find_map(by_profile)
            .or_else(|| self.last(common(), "", setting))
    }

    /// The profiles in which it runs, if anything tells.
    fn profiles(&self) -> Option<String> {
        let setting = self.program.profile.as_ref()?;
        let common = self.documents().iter().filter(|document| document.profiles.is_none());
        let written = self.given(setting).or_else(|| self.last(common, "", setting));
        let known = written.as_ref().and_then(|written| self.filled(&written.text)).map(unquoted);
        let active = known.filter(|text| !text.is_empty() && !text.contains('$')).or(setting.default.as_deref())?;
        // Those that Spring Boot is told to include come first, and the members of a group behind it.
        let others = |key: &str| {
            let mut common = self.documents().iter().rev().filter(|document| document.profiles.is_none());
            common.find_map(|document| self.value(&document.entries, "", &[key]))
        };
        let groups = list(active).flat_map(|it| [Some(it), others(&format!("spring.profiles.group.{it}"))]);
        Some(std::iter::once(others("spring.profiles.include")).chain(groups).flatten().collect::<Vec<_>>().join(","))
    }

    fn last<'d>(
        &self,
        documents: impl DoubleEndedIterator<Item = &'d Document>,
        above: &str,
        setting: &Setting,
    ) -> Option<Written> {
        documents.rev().find_map(|document| {
            let text = self.value(&document.entries, above, &setting.keys)?.to_owned();
            Some(Written { text, place: document.place, elsewhere: true })
        })
    }

    fn value<'e>(&self, entries: &'e Entries, above: &str, keys: &[impl AsRef<str>]) -> Option<&'e str> {
        keys.iter().find_map(|key| {
            let is_it =
                |written: &str| written.strip_prefix(above).is_some_and(|own| self.program.takes(own, key.as_ref()));
            entries.iter().rev().find(|(written, _)| is_it(written)).map(|(_, value)| value.as_str())
        })
    }

    /// What Spring Boot and Quarkus make of `${NAME:default}`. Small letters name another setting, which is not followed.
    fn filled<'t>(&'t self, text: &'t str) -> Option<&'t str> {
        let inner = text.strip_prefix("${").and_then(|rest| rest.strip_suffix('}'));
        let Some(inner) = inner.filter(|_| self.program.spelling == Spelling::Relaxed) else { return Some(text) };
        let (name, default) = inner.split_once(':').map_or((inner, None), |(name, text)| (name, Some(text)));
        self.start.value(name, default.filter(|_| !name.contains(char::is_lowercase)))
    }

    /// The documents of the files that it opens; the later ones count more.
    fn documents(&self) -> &[Document] {
        self.documents.get_or_init(|| {
            if self.files.is_empty() || self.program.time.keys.is_empty() {
                return Vec::new();
            }
            let named = self.named_paths();
            let mut all = Vec::new();
            // Spring Boot prefers properties to YAML.
            let mut files: Vec<_> = self.files.iter().collect();
            files.sort_by_key(|file| file.path.rsplit('.').next() == Some("properties"));
            for file in files {
                let (folder, name) = file.path.rsplit_once('/').unwrap_or(("", &file.path));
                let is_named = |path: &str| named.iter().any(|written| self.leads_to(written, path));
                let own = || self.own_file(name).filter(|_| is_named(folder) || self.looks_into(folder));
                let Some(profile) = is_named(&file.path).then_some("").or_else(own) else { continue };
                let place = file.text.key;
                for entries in files::documents(place.source, name, &file.text.value) {
                    if self.value(&entries, "", &[ON_PLATFORM]).is_some_and(|it| !it.eq_ignore_ascii_case("kubernetes"))
                    {
                        continue;
                    }
                    let profiles = self.value(&entries, "", &ON_PROFILE).or((!profile.is_empty()).then_some(profile));
                    let profiles = profiles.map(str::to_owned);
                    let imported = self.imported_by(&entries, profiles.as_ref());
                    all.push(Document { entries, profiles, place });
                    all.extend(imported);
                }
            }
            all
        })
    }

    /// The documents of the files that one of Spring Boot imports, and that count more than it does.
    fn imported_by(&self, entries: &Entries, profiles: Option<&String>) -> Vec<Document> {
        let paths = self.value(entries, "", &["spring.config.import"]).unwrap_or("").split([',', ':']).map(str::trim);
        let files = paths.flat_map(|path| self.files.iter().filter(move |file| self.leads_to(path, &file.path)));
        let documents = files.flat_map(|file| {
            let place = file.text.key;
            files::documents(place.source, &file.path, &file.text.value).into_iter().map(move |entries| {
                let own = self.value(&entries, "", &ON_PROFILE).map(str::to_owned);
                Document { profiles: own.or_else(|| profiles.cloned()), entries, place }
            })
        });
        documents.collect()
    }

    /// What may be a path in its arguments and its variables.
    fn named_paths(&self) -> Vec<&str> {
        let names = self.program.options.iter().chain(&self.program.paths);
        let variables = names.filter_map(|name| self.start.variable(|written| self.program.takes(written, name))?.text);
        let texts = self.arguments.words.iter().map(|(word, _)| *word).chain(variables);
        texts.flat_map(|text| text.split([' ', '=', ',', ':', ';'])).map(unquoted).collect()
    }

    /// Whether a path as it is written means one in the container.
    fn leads_to(&self, written: &str, path: &str) -> bool {
        let relative = written.trim_start_matches("./").trim_end_matches('/');
        if written.starts_with('/') {
            // `file:///etc/app/` leaves three slashes.
            return relative.trim_start_matches('/') == path.trim_start_matches('/');
        }
        let from = path.strip_suffix(relative).and_then(|from| from.strip_suffix('/'));
        written.contains(['/', '.']) && from.is_some_and(|from| self.start.folder().is_none_or(|folder| folder == from))
    }

    /// The profile in the name of a file that it knows by itself; empty if the file is for all.
    fn own_file<'n>(&self, name: &'n str) -> Option<&'n str> {
        let renamed = self.program.renamed.as_ref().and_then(|it| it.default.as_ref().zip(self.given(it)));
        self.program.files.iter().find_map(|known| {
            let (known, name) = match &renamed {
                Some((usual, told)) => {
                    (known.strip_prefix(*usual)?, list(&told.text).find_map(|it| name.strip_prefix(it))?)
                }
                None => (known.as_str(), name),
            };
            match known.split_once('*') {
                Some((start, end)) => name.strip_prefix(start)?.strip_suffix(end),
                None => (known == name).then_some(""),
            }
        })
    }

    /// Whether it may look for its files in a folder that the manifest does not name.
    fn looks_into(&self, folder: &str) -> bool {
        let (flags, variables) = self.program.instead.iter().cloned().partition(|name| name.starts_with('-'));
        if self.given(&Setting { flags, variables, ..Setting::default() }).is_some() {
            return false;
        }
        let is_it = |known: &String| match self.start.folder() {
            Some(own) => folder.strip_prefix(own).is_some_and(|below| matches(known, &format!(".{below}"))),
            // Images do not work in `/etc`.
            None => !folder.starts_with("/etc") && folder.ends_with(known.trim_start_matches('.')),
        };
        !self.arguments.are_all || self.program.folders.iter().any(is_it)
    }
}

fn list(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    text.split(',').map(str::trim)
}
