//! Programs that go on until they are killed: the kernel hands process 1 no signal that it has no handler for.

use std::sync::LazyLock;

use serde::Deserialize;

use super::data::rows;
use super::own_image::start;
use super::process::{Started, shorten};
use super::repositories::Repository;
use crate::cluster::{Cluster, ContainerRef, Image};
use crate::hook::{Pid1, without_version};

/// What runs programs that have no handler for SIGTERM unless they set one themselves. Go's own runtime has one.
/// Source: pid_namespaces(7); node's `src/node.cc`, whose `SignalExit` only raises the signal once more.
#[derive(Copy, Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Interpreter {
    /// Node.js
    Node,
    /// Python
    Python,
    /// Nothing but the kernel: a program in Rust.
    Rust,
}

/// A program that is process 1 and does not know SIGTERM.
pub struct DeafProgram {
    /// It and its arguments, short enough for a message.
    pub command: String,
    /// The file of the repository that starts it, and the line, unless the container itself does.
    pub starter: Option<(String, u32)>,
}

/// How a file says that a program depends on other parts of its repository.
const OF_NEIGHBOURS: &[&str] = &["\"workspace:", "\"file:", "\"link:", "\": \"*\"", "-e .", "path ="];

impl Cluster<'_> {
    /// The program that a container goes on with until it is killed, if that is in the repository and nothing there sets a
    /// handler for SIGTERM.
    pub(in crate::cluster) fn deaf_program(&self, container: ContainerRef<'_>) -> Option<&DeafProgram> {
        let workload = container.workload;
        let programs = self.deaf.get(workload.id as usize)?.get_or_init(|| {
            let containers = self.containers(workload).chain(self.native_sidecars(workload));
            containers.filter_map(|one| Some((one.index, self.find_deaf_program(one)?))).collect()
        });
        programs.iter().find(|(index, _)| *index == container.index).map(|(_, program)| program)
    }

    fn find_deaf_program(&self, container: ContainerRef<'_>) -> Option<DeafProgram> {
        let (path, recipe) = self.own_recipe(container)?;
        let base = Image::parse(&recipe.base);
        let written: Vec<&str> = container.container.words().collect::<Option<_>>()?;
        let has_command = container.container.command.as_ref().is_some_and(|command| !command.is_empty());
        let (line, words) = match written.as_slice() {
            [] => start(&recipe, &base).map(|(line, words)| (Some(line), words))?,
            words if has_command => (None, words.iter().map(|word| (*word).to_owned()).collect()),
            _ => return None,
        };
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let Started { entry, starter } = self.start_of(container, &words, 0);
        // bash and busybox's ash give way to the last command.
        let gives_way = || entry.shell.as_deref() == Some("bash") || base.tag.is_some_and(|tag| tag.contains("alpine"));
        let is_first = match entry.pid1 {
            Pid1::Program | Pid1::Exec => !entry.handles_signals,
            Pid1::DependsOnShell => !entry.handles_signals && gives_way(),
            Pid1::Init | Pid1::Shell | Pid1::Unknown => false,
        };
        if !is_first || self.shares_processes(container) {
            return None;
        }
        let repository = self.repository(container)?;
        let is_from_cargo = || self.read(&repository, &path).is_some_and(|text| is_from_cargo(&text, &entry.command));
        let is_of_rust = || is_from_cargo() || self.is_package_above(&repository, &path, &entry.command);
        let interpreter = Interpreter::of(&entry.command).or_else(|| is_of_rust().then_some(Interpreter::Rust))?;
        let folder = self.source_of(&repository, &path, interpreter)?;
        let is_deaf = self.listens(&repository, folder, interpreter) == Some(false);
        let starter = starter.map(|starter| (starter.path, starter.line)).or_else(|| Some((path, line?)));
        is_deaf.then(|| DeafProgram { command: shorten(&entry.command), starter })
    }

    /// Whether a program is called as the package of Cargo whose folder its Dockerfile is in.
    fn is_package_above(&self, repository: &Repository, recipe: &str, command: &[String]) -> bool {
        let folder = recipe.rsplit_once('/').map_or("", |(folder, _)| folder);
        let text = self.read(repository, format!("{folder}/Cargo.toml").trim_start_matches('/')).unwrap_or_default();
        let program = command.first().and_then(|program| program.rsplit('/').next());
        program.is_some_and(|program| text.lines().any(|line| line == format!("name = \"{program}\"")))
    }

    /// Whether process 1 is not the container's own.
    fn shares_processes(&self, container: ContainerRef<'_>) -> bool {
        self.template_of(container.workload).is_none_or(|template| {
            let fields = [&template.spec.share_process_namespace, &template.spec.host_pid];
            fields.iter().any(|field| field.or(false) != Some(false))
        })
    }

    /// The folder with the source code of a program: the nearest one above its Dockerfile that says what it depends on, or
    /// the whole repository where that is another part of it.
    fn source_of<'r>(&self, repository: &Repository, recipe: &'r str, interpreter: Interpreter) -> Option<&'r str> {
        let (folder, texts) = self.nearest_above(repository, recipe, interpreter.manifests())?;
        Some(if texts.iter().any(|text| OF_NEIGHBOURS.iter().any(|mark| text.contains(mark))) { "" } else { folder })
    }
}

/// Whether a Dockerfile copies the program of a command from where Cargo builds it.
fn is_from_cargo(recipe: &str, command: &[String]) -> bool {
    let name = |path: &str| path.rsplit('/').next().unwrap_or(path).to_owned();
    let Some(program) = command.first().map(|program| name(program)) else { return false };
    let copies = recipe.lines().filter(|line| line.trim_start().starts_with("COPY "));
    let mut built = copies.filter(|line| line.contains("/release/") || line.contains("/cargo/bin/"));
    built.any(|line| line.split_whitespace().any(|path| name(path) == program))
}

/// What code in Rust says that handles signals: names of the standard ways to do so, and of servers' own.
const SIGNALS_IN_RUST: &[&str] =
    &["signal::", "signal(", "signal_hook", "SignalKind", "ctrl_c", "ctrlc", "graceful_shutdown"];

/// What it says that waits for other signals, too.
const BESIDE_SIGINT: &[&str] = &["SignalKind", "ctrlc", "signal_hook", "terminate", "unix"];

impl Interpreter {
    /// What runs a command, if the command says which program that is.
    fn of(command: &[String]) -> Option<Self> {
        let (program, arguments) = command.split_first()?;
        let name = program.rsplit('/').next().unwrap_or(program);
        let interpreter = match without_version(name) {
            "node" | "nodejs" => Self::Node,
            "python" => Self::Python,
            _ => return None,
        };
        // A server that was installed knows how to stop, or how not to.
        let is_installed = |word: &String| {
            word.contains("node_modules") || word == "--run" || interpreter.listed().any(|name| word == name)
        };
        (!arguments.is_empty() && !arguments.iter().any(is_installed)).then_some(interpreter)
    }

    /// The files that say what a program depends on.
    pub fn manifests(self) -> &'static [&'static str] {
        match self {
            Self::Node => &["package.json"],
            Self::Python => &["requirements.txt", "pyproject.toml", "Pipfile", "setup.py", "setup.cfg"],
            Self::Rust => &["Cargo.toml"],
        }
    }

    /// Whether a file of a program says that it handles SIGTERM, be it by a framework that does so by itself.
    pub fn handles_stop(self, path: &str, text: &str) -> bool {
        text.contains("SIGTERM")
            || match self {
                Self::Node => {
                    let depends = |name: &str| text.contains(&format!("\"{name}\""));
                    text.contains("enableShutdownHooks") || path.ends_with("package.json") && self.listed().any(depends)
                }
                Self::Python => {
                    let mut words = text.split(|c: char| !c.is_ascii_alphanumeric());
                    words.any(|word| self.listed().any(|name| word.eq_ignore_ascii_case(name)))
                }
                // What comes from another repository may handle anything.
                Self::Rust if path.ends_with("Cargo.toml") => {
                    let mut words = text.split(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_'));
                    text.contains("git =") || words.any(|word| self.listed().any(|name| word == name))
                }
                // Tokio's `ctrl_c` is for SIGINT alone.
                Self::Rust if text.contains("signal::ctrl_c()") => BESIDE_SIGINT.iter().any(|mark| text.contains(mark)),
                Self::Rust => SIGNALS_IN_RUST.iter().any(|mark| text.contains(mark)),
            }
    }

    fn listed(self) -> impl Iterator<Item = &'static str> {
        LISTENERS.iter().filter(move |row| row.runs_in == self).map(|row| row.name.as_str())
    }
}

/// A row of `data/signal-handlers.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct Listener {
    name: String,
    runs_in: Interpreter,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

static LISTENERS: LazyLock<Vec<Listener>> = LazyLock::new(|| rows(include_str!("../../../data/signal-handlers.yaml")));

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../data/signal-handlers.yaml");
        assert_eq!(LISTENERS.len(), written_rows(text));
    }

    #[test]
    fn programs_say_that_they_handle_the_stop_signal() {
        use Interpreter::{Node, Python, Rust};
        for (interpreter, path, text, handles) in [
            (Node, "server.js", "process.on('SIGTERM', stop)", true),
            (Node, "main.ts", "app.enableShutdownHooks();", true),
            (Node, "main.ts", "if (step === \"next\") go();", false),
            (Node, "package.json", "{\"dependencies\": {\"next\": \"15\"}}", true),
            (Node, "package.json", "{\"dependencies\": {\"express\": \"5\"}}", false),
            (Python, "requirements.txt", "Flask==3.1\n", false),
            (Python, "requirements.txt", "uvicorn[standard]>=0.30\n", true),
            (Python, "app.py", "from aiohttp import web", true),
            (Rust, "Cargo.toml", "[dependencies]\naxum = \"0.8\"\n", false),
            (Rust, "Cargo.toml", "[dependencies]\nactix-web.workspace = true\n", true),
            (Rust, "Cargo.toml", "[dependencies]\nkit = {git = \"https://example.com/kit\"}\n", true),
            (Rust, "main.rs", "// a signal for the cook\naxum::serve(listener, app).await", false),
            (Rust, "main.rs", "use tokio::{net, signal};\nsignal::ctrl_c().await", false),
            (Rust, "main.rs", "signal::ctrl_c().await;\nsignal(SignalKind::terminate())", true),
        ] {
            assert_eq!(interpreter.handles_stop(path, text), handles, "{text}");
        }
    }

    #[test]
    fn programs_in_rust_are_known_by_where_they_are_built() {
        for (recipe, is_it) in [
            ("COPY --from=build /src/target/release/tide /usr/local/bin/", true),
            ("COPY --from=build /src/target/x86_64-unknown-linux-musl/release/web /tide", true),
            ("COPY target/${TARGET}/release/tide /usr/local/bin/tide", true),
            ("COPY --from=build /src/target/release/tide-admin /usr/local/bin/", false),
            ("COPY --from=build /src/bin/tide /usr/local/bin/tide", false),
        ] {
            assert_eq!(is_from_cargo(recipe, &["/usr/local/bin/tide".to_owned()]), is_it, "{recipe}");
        }
    }

    #[test]
    fn interpreters_are_known_by_their_names() {
        for (command, interpreter) in [
            ("node dist/main.js", Some(Interpreter::Node)),
            ("/usr/local/bin/python3.13 app.py", Some(Interpreter::Python)),
            ("node node_modules/.bin/next start", None),
            ("python -m gunicorn app", None),
            ("node", None),
            ("bin/tide --port 8080", None),
        ] {
            let words: Vec<String> = command.split(' ').map(str::to_owned).collect();
            assert_eq!(Interpreter::of(&words), interpreter, "{command}");
        }
    }
}
