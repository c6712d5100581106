//! What a Dockerfile says that its image starts, and whether it adds other programs.

use super::filled;

/// The last stage of a Dockerfile, with what it has from the stages below it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dockerfile {
    /// The image below all of it.
    pub base: String,
    /// `ENTRYPOINT`
    pub entrypoint: Option<Call>,
    /// `CMD`
    pub command: Option<Call>,
    /// `STOPSIGNAL`
    pub stop_signal: Option<String>,
    /// Whether any stage takes files of the project.
    pub takes_files: bool,
    /// `ENV`, as far as the values have no blanks.
    pub(crate) variables: Vec<(String, String)>,
    shell: Option<Vec<String>>,
    /// `WORKDIR`, without a slash at its end.
    folder: String,
    /// Whether it runs a command, or sets `PATH`.
    installs: bool,
    /// The names that it gives to files where programs are looked for.
    programs: Vec<String>,
    /// The names of what it copies into or over such a folder: files, or folders full of them.
    poured: Vec<String>,
}

impl Dockerfile {
    /// The name of the program that the image starts.
    pub(crate) fn program(&self) -> Option<&str> {
        Some(last_part(self.entrypoint.as_ref().or(self.command.as_ref())?.words.first()?))
    }

    /// Whether the image may have one of some programs although its base does not.
    pub(crate) fn may_add(&self, wanted: &[&str]) -> bool {
        let mut known = self.programs.iter().map(String::as_str).chain(self.program());
        self.installs
            || known.any(|name| wanted.contains(&name) || name.contains('$') || name.strip_suffix(".sh").is_some())
            || self.poured.iter().any(|name| Some(name.as_str()) != self.program())
    }

    /// A path in the image from its root, without a slash at its end.
    fn path(&self, written: &str) -> String {
        let start = if written.starts_with('/') { "" } else { &self.folder };
        let parts = written.split('/').filter(|part| !["", "."].contains(part));
        parts.fold(start.to_owned(), |path, part| format!("{path}/{part}"))
    }

    /// Notes the arguments of an `ENV`: pairs with `=`, or one name and its value.
    fn set(&mut self, arguments: &str) {
        self.installs |= arguments.split([' ', '\t', '=']).any(|word| word == "PATH");
        let only = arguments.split_once(' ').filter(|(name, _)| !name.contains('='));
        let pairs = arguments.split_whitespace().filter_map(|word| word.split_once('=')).filter(|_| only.is_none());
        for (name, value) in only.into_iter().chain(pairs) {
            self.variables.retain(|(earlier, _)| earlier != name);
            self.variables.push((name.to_owned(), value.trim().trim_matches(['"', '\'']).to_owned()));
        }
    }

    /// Notes the arguments of a `COPY`. Nothing tells a file from a folder there.
    fn copy(&mut self, arguments: &str) {
        let words = arguments.split([' ', '\t', '[', ']', '"', ',']);
        let mut paths = words.filter(|word| !word.is_empty() && !word.starts_with("--"));
        let target = self.path(paths.next_back().unwrap_or(""));
        let is_for_programs = |folder: &str| ["bin", "sbin", "busybox"].contains(&last_part(folder));
        if ["", "/usr", "/usr/local"].contains(&target.as_str()) || target.contains('$') || is_for_programs(&target) {
            self.poured.extend(paths.map(|path| last_part(path).to_owned()));
        } else if let Some((_, name)) = target.rsplit_once('/').filter(|(folder, _)| is_for_programs(folder)) {
            self.programs.push(name.to_owned());
        }
    }
}

fn last_part(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// What is started.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The words, with the shell in front of them that the shell form stands for.
    pub words: Vec<String>,
    /// Whether it is the shell form, which takes no more words.
    pub is_shell_form: bool,
    /// The line where it begins, from 1.
    pub line: u32,
}

struct Stage {
    name: String,
    image: Dockerfile,
    has_own_call: bool,
    has_own_command: bool,
}

impl Stage {
    fn is_for_users(&self) -> bool {
        let name = self.name.to_ascii_lowercase();
        name.contains("no-") || !name.split(['-', '_']).any(|part| OTHER_ENDS.contains(&part))
    }
}

/// What stages are called that are built for other ends than to serve.
const OTHER_ENDS: &[&str] = &["dev", "develop", "development", "debug", "local", "test", "tests", "ci", "lint"];

/// Reads a Dockerfile; `None` where it may stand for several images, as its stages start different things.
/// Source: docs.docker.com, Dockerfile reference; `ENTRYPOINT` forgets an inherited `CMD`.
pub fn dockerfile(text: &str) -> Option<Dockerfile> {
    only_image(stages(text, str::to_owned)?, |_| true)
}

/// What the image for users is built upon unless its build gets arguments, whatever the stages for developers and tests
/// start.
pub(crate) fn base_for_users(text: &str) -> Option<String> {
    let defaults = defaults(text);
    only_image(stages(text, |base| with_arguments(base, &defaults))?, Stage::is_for_users).map(|image| image.base)
}

/// The names and values of each `ARG` in front of the first stage, which alone hold for `FROM`.
fn defaults(text: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for (_, instruction) in instructions(text) {
        let mut words = instruction.split_whitespace();
        if !words.next().is_some_and(|name| name.eq_ignore_ascii_case("ARG")) {
            break;
        }
        for (name, value) in words.filter_map(|word| word.split_once('=')) {
            all.push((name.to_owned(), with_arguments(value.trim_matches(['"', '\'']), &all)));
        }
    }
    all
}

/// A word with the values of arguments, also for `${NAME:-other}`.
fn with_arguments(word: &str, values: &[(String, String)]) -> String {
    /// No image has a longer name, and values that repeat one another would grow without bounds.
    const LONGEST: usize = 512;
    filled(word, |variable| {
        let (name, other) = variable.split_once(":-").map_or((variable, None), |(name, other)| (name, Some(other)));
        let value = values.iter().rfind(|(known, _)| known == name).map(|(_, value)| value.as_str());
        value.filter(|it| !it.is_empty()).or(other).or(value).filter(|it| it.len() <= LONGEST)
    })
}

/// The last stage, unless several of those that count start something.
fn only_image(mut stages: Vec<Stage>, counts: impl Fn(&Stage) -> bool) -> Option<Dockerfile> {
    let calls = stages.iter().filter(|stage| stage.has_own_call && counts(stage)).count();
    let takes_files = stages.iter().any(|stage| stage.image.takes_files);
    let last = stages.pop()?;
    let is_clear = ![&last.image.entrypoint, &last.image.command].into_iter().flatten().any(is_broken_list);
    (calls < 2 && last.is_for_users() && is_clear).then_some(Dockerfile { takes_files, ..last.image })
}

/// `base_of` tells what the word behind `FROM` stands for.
fn stages(text: &str, base_of: impl Fn(&str) -> String) -> Option<Vec<Stage>> {
    let mut stages: Vec<Stage> = Vec::new();
    for (line, instruction) in instructions(text) {
        let (name, rest) = instruction.split_once(char::is_whitespace).unwrap_or((&instruction, ""));
        let (name, rest) = (name.to_ascii_uppercase(), rest.trim());
        if name == "FROM" {
            let mut words = rest.split_whitespace().filter(|word| !word.starts_with("--"));
            let base = base_of(words.next()?);
            let below = stages.iter().find(|stage| stage.name.eq_ignore_ascii_case(&base));
            let image = below.map_or_else(|| Dockerfile { base, ..Dockerfile::default() }, |stage| stage.image.clone());
            let name = words.nth(1).unwrap_or("").to_owned();
            stages.push(Stage { name, image, has_own_call: false, has_own_command: false });
            continue;
        }
        // In front of the first stage there is only `ARG`.
        let Some(stage) = stages.last_mut() else { continue };
        match name.as_str() {
            "CMD" => {
                stage.image.command = Some(call(rest, line, stage.image.shell.as_deref()));
                (stage.has_own_call, stage.has_own_command) = (true, true);
            }
            "ENTRYPOINT" => {
                stage.image.entrypoint = Some(call(rest, line, stage.image.shell.as_deref()));
                stage.has_own_call = true;
                if !stage.has_own_command {
                    stage.image.command = None;
                }
            }
            "SHELL" => stage.image.shell = serde_json::from_str(rest).ok(),
            "STOPSIGNAL" => stage.image.stop_signal = Some(rest.to_owned()),
            "COPY" | "ADD" => {
                stage.image.takes_files |= !rest.contains("--from=");
                stage.image.copy(rest);
            }
            "WORKDIR" => stage.image.folder = stage.image.path(rest.trim_matches('"')),
            "RUN" => stage.image.installs = true,
            "ENV" => stage.image.set(rest),
            _ => {}
        }
    }
    Some(stages)
}

/// Whether a script was meant to be a list of words, and has the wrong quotes or a comment behind it. It starts no program
/// of that name.
fn is_broken_list(call: &Call) -> bool {
    let list = call.words.last().filter(|_| call.is_shell_form).and_then(|script| script.strip_prefix('['));
    list.is_some_and(|list| list.starts_with(['"', '\'']))
}

/// What a Dockerfile takes from the project, as it is written there.
pub fn copied(text: &str) -> Vec<String> {
    let mut copied = Vec::new();
    for (_, instruction) in instructions(text) {
        let mut words = instruction.split_whitespace();
        let copies =
            words.next().is_some_and(|name| ["COPY", "ADD"].iter().any(|copy| name.eq_ignore_ascii_case(copy)));
        if copies && !instruction.contains("--from=") {
            let paths: Vec<&str> = words.filter(|word| !word.starts_with("--")).collect();
            // The last one is where they go.
            copied.extend(paths.split_last().into_iter().flat_map(|(_, paths)| paths).map(|path| (*path).to_owned()));
        }
    }
    copied
}

/// Whether a Dockerfile writes a file of the name that a path ends in, or gives that name to one that has another.
pub(crate) fn makes_file(text: &str, path: &str) -> bool {
    let is_it = |word: &str| last_part(word) == last_part(path);
    instructions(text).iter().any(|(_, instruction)| {
        let instruction = instruction.replace('>', " > ");
        let words = instruction.split([' ', '\t', '[', ']', '"', ',', ';']);
        match words.filter(|word| !word.is_empty() && !word.starts_with("--")).collect::<Vec<_>>().as_slice() {
            ["COPY" | "ADD", source, target] => is_it(target) && !is_it(source),
            ["RUN", words @ ..] => words.array_windows().any(|[before, word]| *before == ">" && is_it(word)),
            _ => false,
        }
    })
}

/// What is no list of words in JSON is a script.
fn call(text: &str, line: u32, shell: Option<&[String]>) -> Call {
    if let Some(words) = serde_json::from_str(text).ok().filter(|_| text.starts_with('[')) {
        return Call { words, is_shell_form: false, line };
    }
    let mut words = shell.map_or_else(|| vec!["/bin/sh".to_owned(), "-c".to_owned()], <[String]>::to_vec);
    words.push(text.to_owned());
    Call { words, is_shell_form: true, line }
}

/// The instructions, each with the line where it begins, without comments and here-documents.
fn instructions(text: &str) -> Vec<(u32, String)> {
    let is_backtick = text.lines().take_while(|line| line.starts_with('#')).any(|line| {
        let line: String = line.chars().filter(|c| !c.is_whitespace()).collect();
        line.eq_ignore_ascii_case("#escape=`")
    });
    let escape = if is_backtick { '`' } else { '\\' };
    let mut all = Vec::new();
    let mut open: Option<(u32, String)> = None;
    let mut lines = (1..).zip(text.lines());
    while let Some((number, line)) = lines.next() {
        let line = line.trim();
        // They may stand between the lines of one instruction, too.
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let (start, mut instruction) = open.take().unwrap_or((number, String::new()));
        if let Some(part) = line.strip_suffix(escape) {
            instruction.push_str(part);
            open = Some((start, instruction));
            continue;
        }
        instruction.push_str(line);
        for end in here_documents(&instruction) {
            // The text of a here-document is no instruction.
            lines.by_ref().find(|(_, line)| line.trim() == end);
        }
        all.push((start, instruction));
    }
    all.extend(open);
    all
}

/// The words at which the here-documents of an instruction end.
fn here_documents(instruction: &str) -> Vec<String> {
    let has_some = ["RUN", "COPY", "ADD"]
        .iter()
        .any(|name| instruction.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name)));
    let ends = instruction.split("<<").skip(1).filter(|_| has_some).filter_map(|rest| {
        let rest = rest.trim_start_matches('-').trim_start_matches(['"', '\'']);
        let end: String = rest.chars().take_while(|c| c.is_ascii_alphanumeric() || *c == '_').collect();
        end.starts_with(|c: char| c.is_ascii_alphabetic()).then_some(end)
    });
    ends.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Option<(Vec<String>, Vec<String>)> {
        let image = dockerfile(text)?;
        let words = |call: Option<Call>| call.map_or_default(|call| call.words);
        Some((words(image.entrypoint), words(image.command)))
    }

    #[test]
    fn the_last_stage_has_what_those_below_it_start() {
        let text = "FROM node:22 AS base\nSHELL [\"/bin/bash\", \"-c\"]\nCMD node \\\n  # twice\n  server.js\nFROM base\nRUN make\n";
        let image = dockerfile(text).unwrap();
        assert_eq!(image.base, "node:22");
        let command = image.command.unwrap();
        assert_eq!((command.words.join("|"), command.line), ("/bin/bash|-c|node server.js".to_owned(), 3));
    }

    #[test]
    fn arguments_have_their_defaults_in_the_base_for_users() {
        for (text, base) in [
            ("ARG BASE=gcr.io/distroless/static\nFROM golang AS build\nFROM $BASE", "gcr.io/distroless/static"),
            ("ARG HUB=\"gcr.io\" TAG=1\nARG BASE=${HUB}/static\nFROM ${BASE}:$TAG", "gcr.io/static:1"),
            ("ARG BASE=\nFROM ${BASE:-scratch}", "scratch"),
            ("ARG KIND=bare\nFROM scratch AS end-bare\nFROM debian AS end-full\nFROM end-$KIND", "scratch"),
            ("FROM golang AS web-dev\nCMD air\nFROM scratch\nCMD [\"/web\"]", "scratch"),
            ("ARG BASE\nFROM ${BASE}", "${BASE}"),
            ("FROM golang\nARG BASE=scratch\nFROM $BASE", "$BASE"),
        ] {
            assert_eq!(base_for_users(text).as_deref(), Some(base), "{text}");
        }
        assert_eq!(dockerfile("ARG BASE=scratch\nFROM $BASE").unwrap().base, "$BASE");
    }

    #[test]
    fn a_broken_list_tells_nothing() {
        assert_eq!(words("FROM python\nCMD [\"python\", \"app.py\"]# serves\n"), None);
        assert_eq!(words("FROM python\nCMD ['python', 'app.py']\n"), None);
        assert!(words("FROM python\nCMD [ -f app.py ] && python app.py\n").is_some());
    }

    #[test]
    fn an_entrypoint_forgets_the_command_below_it() {
        let own = "FROM debian\nCMD [\"a\"]\nENTRYPOINT [\"b\"]\n";
        assert_eq!(words(own), Some((vec!["b".to_owned()], vec!["a".to_owned()])));
    }

    #[test]
    fn other_programs_may_come_with_folders_and_commands() {
        for (lines, may) in [
            ("COPY --from=build /out/tide /", false),
            ("COPY --from=build /out/main /usr/local/bin/migrate", false),
            ("COPY --from=build /etc/ssl/certs /etc/ssl/certs", false),
            ("WORKDIR /app\nCOPY --from=build /out .", false),
            ("COPY --from=build /out .", true),
            ("COPY --from=build /bin/dash /bin/sh", true),
            ("COPY --from=build [\"/tools/\", \"/usr/bin/\"]", true),
            ("ADD rootfs.tar.gz /", true),
            ("ENV PATH=/tools", true),
            ("RUN [\"/install\"]", true),
        ] {
            let text = format!("FROM golang AS build\nRUN make\nFROM scratch\n{lines}\nENTRYPOINT [\"/tide\"]\n");
            assert_eq!(dockerfile(&text).unwrap().may_add(&["sh"]), may, "{lines}");
        }
    }

    #[test]
    fn here_documents_are_no_instructions() {
        let text = "FROM debian\nRUN <<EOF\nCMD no\nEOF\nCMD [\"yes\"]\n";
        assert_eq!(words(text), Some((Vec::new(), vec!["yes".to_owned()])));
    }

    #[test]
    fn stages_for_several_ends_say_nothing() {
        assert_eq!(words("FROM debian AS web\nCMD a\nFROM debian AS jobs\nCMD b\n"), None);
        assert_eq!(words("FROM debian AS dev\nCMD a\n"), None);
        assert_eq!(words(""), None);
    }
}
