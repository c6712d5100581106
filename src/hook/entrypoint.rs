//! Who is process 1 of a container: the program itself, or a shell in front of it that does not pass SIGTERM on.
//!
//! A shell as process 1 has no handler for SIGTERM, so the kernel drops it, and the container runs on until it is
//! killed. dash never replaces itself with its last command. bash (5.2) does so for a simple command without a
//! redirection, after `;` or `&&` too, but not after both, after `&`, or with an empty line behind it. busybox (1.35)
//! also does it in braces and `if`. None of them does for a pipeline, a loop, a last `&`, or a command in front of `||`.
//! All of this was tried with `sh -c '… sleep'` and a look at the process's command line.

use std::cell::Cell;

use super::File;
use super::describe::{simple_commands, words};
use super::lasting::{holds_script, is_chore, is_daemon};
use super::script::{Command, Connector, Item, List, Pipeline, Simple};
use super::shell;
use super::signals::{self, Told};
use super::wrappers::{basename, interpreter, is_shell, shell_call, unwrapped, wrapped};

const MOST_STEPS: u32 = 5_000;

/// The analysis of a container's `command` and `args` together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entrypoint {
    /// Which process gets the stop signal.
    pub pid1: Pid1,
    /// The words of the command that does the work, without `exec`, `env X=Y` and the like. Empty when unknown.
    pub command: Vec<String>,
    /// What stands in front of that command in a script and hands over to it: `gosu app`.
    pub wrappers: Vec<String>,
    /// The shell in front of it: `sh`, `bash`.
    pub shell: Option<String>,
    /// What that command stands in, within its script.
    pub frame: Frame,
    /// The script has a `trap` that may pass SIGTERM on.
    pub handles_signals: bool,
    /// What such a `trap` tells the program, where the script ends without waiting for it: `kill -TERM $pid`.
    pub in_passing: Option<String>,
    /// The init in front, if it passes signals on to its own child alone: `tini`.
    pub init: Option<String>,
    /// Which process that child is.
    pub child: Pid1,
    /// The script, if it is in a file that is known.
    pub file: Option<String>,
}

/// What a command stands in.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq)]
pub enum Frame {
    /// Nothing but the script.
    #[default]
    Script,
    /// `if`, `case`
    Branch,
    /// `while`, `until`, `for`
    Loop,
    /// Nothing, but it left the script by itself: `nginx`, in front of `tail -f /dev/null`.
    Daemon,
}

/// Which process is process 1 once the container serves.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Pid1 {
    /// The program itself; no shell is involved.
    Program,
    /// An init such as tini or dumb-init, which passes signals on to its child.
    Init,
    /// The program, because every way through the script ends in `exec`.
    Exec,
    /// The program with bash or busybox, the shell with dash: the script ends in a simple command.
    DependsOnShell,
    /// The shell, whichever it is.
    Shell,
    /// A script file, or a script that we cannot read.
    Unknown,
}

/// Analyses `command` followed by `args`, after the kubelet has expanded `$(NAME)`.
pub fn entrypoint(argv: &[&str]) -> Entrypoint {
    entrypoint_in(argv, &|_| None)
}

/// The same where some script files are known, by their path.
pub fn entrypoint_in<'a>(argv: &[&str], file: &dyn Fn(&str) -> Option<File<'a>>) -> Entrypoint {
    let (has_init, init, argv) = behind_init(argv);
    let argv = unwrapped(argv);
    let program = |pid1, words: &[&str]| Entrypoint {
        pid1: if has_init { Pid1::Init } else { pid1 },
        init: init.map(str::to_owned),
        child: pid1,
        command: words.iter().map(|word| (*word).to_owned()).collect(),
        wrappers: Vec::new(),
        shell: None,
        frame: Frame::Script,
        handles_signals: false,
        in_passing: None,
        file: None,
    };
    let Some((name, arguments)) = argv.split_first() else { return program(Pid1::Unknown, &[]) };
    let own = file(name).filter(|file| file.executable).and_then(|file| Some((interpreter(file.text)?.0, file.text)));
    if !is_shell(name) && own.is_none() {
        return program(Pid1::Program, argv);
    }
    let call = shell_call(arguments, |word| word);
    let name = own.map_or(*name, |(shell, _)| shell);
    let shell = Some(basename(name).to_owned());
    let read = || file(call.rest.first()?).map(|file| file.text);
    let text = own.map(|(_, text)| text).or_else(|| if call.script.is_none() { read() } else { None });
    let Some(script) = text.or(call.script) else {
        return Entrypoint { shell, ..program(Pid1::Unknown, arguments) };
    };
    let Ok(list) = shell::parse(script) else { return Entrypoint { shell, ..program(Pid1::Unknown, &[]) } };
    let mut commands = Vec::new();
    simple_commands(&list, &mut commands);
    let told = signals::told(&list, &commands);
    let tail = Script { list: &list, depth: 0, steps: &Cell::new(MOST_STEPS) }.tail(&list);
    let is_bash = matches!(basename(name), "bash" | "rbash" | "ksh" | "mksh" | "zsh");
    let pid1 = match tail.kind {
        kind if kind != Kind::Replaced && goes_on_elsewhere(&list) => Pid1::Unknown,
        Kind::Replaced => Pid1::Exec,
        // A shell that reads a file does not know which command is the last one.
        Kind::Last | Kind::Wrapped if text.is_some() => Pid1::Shell,
        Kind::Last if matches!(basename(name), "bash" | "rbash") && !bash_gives_way(script, &list) => Pid1::Shell,
        Kind::Last => Pid1::DependsOnShell,
        Kind::Wrapped if !is_bash => Pid1::DependsOnShell,
        Kind::Wrapped | Kind::Stays => Pid1::Shell,
        Kind::Ends => Pid1::Unknown,
    };
    let texts: Vec<&str> = tail.words.iter().map(String::as_str).collect();
    // `sh -c 'exec sh -c "a | b"'`: the inner shell decides.
    if tail.kind == Kind::Replaced && texts.first().is_some_and(|first| is_shell(first)) && texts.len() < argv.len() + 8
    {
        let inner = nested(&texts);
        if let Some(inner) = inner {
            return Entrypoint {
                pid1: if has_init { Pid1::Init } else { inner.pid1 },
                init: init.map(str::to_owned),
                ..inner
            };
        }
    }
    let command = unwrapped(&texts);
    let wrappers = tail.words.iter().take(texts.len() - command.len()).cloned().collect();
    let handles_signals = told != Told::Nothing;
    let in_passing = if let Told::InPassing(command) = told { Some(command) } else { None };
    let file = text.map(str::to_owned);
    Entrypoint { wrappers, shell, frame: tail.frame, handles_signals, in_passing, file, ..program(pid1, command) }
}

/// Whether a script ends by running another text, which may have an `exec` of its own.
fn goes_on_elsewhere(list: &List) -> bool {
    last_words(list).first().is_some_and(|name| [".", "eval", "source"].contains(&name.as_str()))
}

/// The words of the last command, if that is a simple one.
fn last_words(list: &List) -> Vec<String> {
    let last = list.last().map(|item| item.rest.last().map_or(&item.first, |(_, pipeline)| pipeline));
    match last.map(|pipeline| pipeline.commands.as_slice()) {
        Some([Command::Simple(simple)]) => words(simple),
        _ => Vec::new(),
    }
}

/// Whether bash puts a last simple command in its own place: the script ends with its line, and it is all that stands
/// behind the last `;`, `&&` or `||` of that line. To bash, `a; b && c` ends in `b && c`, and `a & b` has no end.
/// Source: bash 5.2 `builtins/evalstring.c`, `should_suppress_fork` and `can_optimize_connection`.
fn bash_gives_way(script: &str, list: &List) -> bool {
    let is_last_operand = match list.as_slice() {
        [.., before, last] if !last.begins_line => !before.background && last.rest.is_empty(),
        _ => true,
    };
    let mut lines = script.strip_suffix('\n').unwrap_or(script).rsplit('\n');
    let last = lines.next().unwrap_or_default().trim_start();
    let goes_on = lines.next().is_none_or(|above| above.ends_with('\\'));
    is_last_operand && (goes_on || !(last.is_empty() || last.starts_with('#')))
}

/// One level of `exec sh -c`; more of them are nobody's entrypoint.
fn nested(words: &[&str]) -> Option<Entrypoint> {
    let script = shell_call(words.get(1..)?, |word| word).script?;
    if script.contains("exec") { None } else { Some(entrypoint(words)) }
}

/// Whether a command stands behind an init, which one it is if it tells its own child alone, and the command. dumb-init
/// tells all processes, and the others do so with `-g`.
fn behind_init<'w, 's>(argv: &'w [&'s str]) -> (bool, Option<&'s str>, &'w [&'s str]) {
    let Some(&path) = argv.first() else { return (false, None, argv) };
    let name = basename(path);
    let is_init = matches!(name, "tini" | "tini-static" | "docker-init" | "dumb-init" | "catatonit");
    let Some(skip) = wrapped(argv).filter(|_| is_init) else { return (false, None, argv) };
    let options = || argv.iter().take(skip).skip(1);
    let has = |letter| options().any(|word| !word.starts_with("--") && word.starts_with('-') && word.contains(letter));
    let tells_one =
        if name == "dumb-init" { has('c') || options().any(|word| *word == "--single-child") } else { !has('g') };
    (true, tells_one.then_some(name), argv.get(skip..).unwrap_or_default())
}

/// How a script ends.
#[derive(Clone)]
struct Tail {
    kind: Kind,
    words: Vec<String>,
    frame: Frame,
    /// Whether it runs in the background.
    is_job: bool,
}

impl Tail {
    fn new(kind: Kind, words: Vec<String>) -> Self {
        Self { kind, words, frame: Frame::Script, is_job: false }
    }

    fn nothing() -> Self {
        Self::new(Kind::Ends, Vec::new())
    }

    /// The same with something behind it that the shell has to stay for.
    fn followed(self) -> Self {
        let is_daemon = is_daemon(&self.words);
        let is_service = self.words.first().is_some_and(|name| matches!(basename(name), "service" | "rc-service"));
        Self {
            kind: stays(self.kind),
            frame: if is_daemon { Frame::Daemon } else { self.frame },
            words: self.words.into_iter().skip(usize::from(is_daemon && is_service)).collect(),
            is_job: self.is_job,
        }
    }

    /// Whether it is a server that is started in any case, and that the shell waits for.
    fn holds_script(&self) -> bool {
        self.kind != Kind::Replaced && self.frame == Frame::Script && !self.is_job && holds_script(&self.words)
    }

    /// Whether it only keeps the container alive behind a program that runs in the background.
    fn keeps_busy(&self) -> bool {
        self.words.first().is_some_and(|word| matches!(basename(word), "tail" | "cat"))
    }
}

#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// With nothing that runs for long.
    Ends,
    /// `exec`
    Replaced,
    /// With a simple command that bash and busybox put in the shell's place.
    Last,
    /// With one that only busybox puts there.
    Wrapped,
    /// With something that needs the shell.
    Stays,
}

struct Script<'s> {
    list: &'s List,
    /// Functions inside each other.
    depth: usize,
    /// Commands that may still be looked at: functions can call each other very often.
    steps: &'s Cell<u32>,
}

impl Script<'_> {
    fn tail(&self, list: &List) -> Tail {
        let mut end = Tail::nothing();
        let mut in_background = false;
        let mut last_job = None;
        // Who writes `exec` counts on getting there.
        let hands_over = list.iter().any(|item| item.rest.iter().map(|it| &it.1).chain([&item.first]).any(is_exec));
        for (item, number) in list.iter().zip(1..) {
            let tail = self.item(item);
            // The script only gets further once the server has ended.
            if number < list.len() && !hands_over && tail.holds_script() && !is_asked_first(item) {
                return tail.followed();
            }
            // What `wait` waits for lasts, and what stands between them has ended.
            if tail.words.first().is_some_and(|name| name == "wait") && tail.kind == Kind::Ends {
                end = last_job.take().unwrap_or(end).followed();
                continue;
            }
            // An `exec` ends the script wherever it stands, and what gives up behind one is for failures.
            if tail.kind == Kind::Replaced && (item.rest.is_empty() && is_exec(&item.first) || gives_up(list)) {
                return tail;
            }
            // `app & tail -f log`: what stands behind a program in the background only keeps the shell busy.
            if tail.keeps_busy() && (in_background || is_daemon(&end.words)) {
                end = end.followed();
                continue;
            }
            if item.background && tail.kind != Kind::Ends {
                last_job = Some(tail.clone());
            }
            in_background = match tail.kind {
                Kind::Ends => in_background,
                _ => item.background,
            };
            end = match tail.kind {
                // Behind the server there is often an `echo` or `exit`, which the shell has to stay for.
                Kind::Ends => end.followed(),
                _ => tail,
            };
        }
        end
    }

    fn item(&self, item: &Item) -> Tail {
        let mut tail = self.pipeline(&item.first);
        for (connector, pipeline) in &item.rest {
            let next = self.pipeline(pipeline);
            tail = match connector {
                Connector::And if next.kind == Kind::Ends || next.kind != Kind::Replaced && tail.holds_script() => {
                    tail.followed()
                }
                Connector::And if next.keeps_busy() && is_daemon(&tail.words) => tail.followed(),
                Connector::And => next,
                // `check || exec app`: the left side is a question when the right one is the program.
                Connector::Or if next.kind == Kind::Replaced => next,
                Connector::Or => Tail { kind: stays(tail.kind), ..tail },
            };
        }
        if item.background && tail.kind != Kind::Ends { Tail { kind: Kind::Stays, is_job: true, ..tail } } else { tail }
    }

    fn pipeline(&self, pipeline: &Pipeline) -> Tail {
        match pipeline.commands.as_slice() {
            [command] if !pipeline.negated => self.command(command),
            [command, ..] => {
                let tail = self.command(command);
                Tail { kind: Kind::Stays, ..tail }
            }
            [] => Tail::nothing(),
        }
    }

    fn command(&self, command: &Command) -> Tail {
        let Some(steps) = self.steps.get().checked_sub(1) else {
            return Tail::nothing();
        };
        self.steps.set(steps);
        match command {
            Command::Simple(simple) => self.simple(simple),
            Command::Group { body, subshell } => {
                let tail = self.tail(body);
                let kind = match tail.kind {
                    Kind::Replaced if *subshell => Kind::Wrapped,
                    Kind::Last => Kind::Wrapped,
                    kind => kind,
                };
                Tail { kind, ..tail }
            }
            Command::If { arms, otherwise } => self.ways(arms.iter().map(|(_, body)| body).chain(otherwise.as_ref())),
            Command::Case { arms, .. } => self.ways(arms.iter().map(|(_, body)| body)),
            // `until server; do sleep 1; done` starts it again and again.
            Command::Loop { until: true, condition, body } if self.tail(body).kind == Kind::Ends => {
                let tail = self.tail(condition);
                let words: Vec<&str> = tail.words.iter().map(String::as_str).collect();
                let asks = words.first().is_some_and(|name| super::quick::known(basename(name), &words).is_some());
                Tail { kind: if asks { Kind::Ends } else { stays(tail.kind) }, frame: Frame::Loop, ..tail }
            }
            Command::For { body, .. } | Command::ArithmeticFor { body, .. } | Command::Loop { body, .. } => {
                let tail = self.tail(body);
                let kind = if tail.kind == Kind::Replaced { Kind::Replaced } else { Kind::Stays };
                Tail { kind, frame: Frame::Loop, ..tail }
            }
            Command::Function { .. } | Command::Arithmetic(_) | Command::Test => Tail::nothing(),
        }
    }

    /// The way that needs the shell most, of those that do not give up.
    fn ways<'b>(&self, bodies: impl Iterator<Item = &'b List>) -> Tail {
        let tails = bodies.filter(|body| !gives_up(body)).map(|body| {
            let tail = self.tail(body);
            let frame = if tail.frame == Frame::Loop { Frame::Loop } else { Frame::Branch };
            Tail { kind: if tail.kind == Kind::Last { Kind::Wrapped } else { tail.kind }, frame, ..tail }
        });
        let tails: Vec<Tail> = tails.collect();
        // Who writes `exec` in one way has left it out where a program ends by itself.
        let hands_over = tails.iter().any(|it| it.kind == Kind::Replaced);
        let counts = |it: &Tail| !hands_over || it.kind != Kind::Wrapped || !is_chore(&it.words);
        tails
            .into_iter()
            .filter(counts)
            .fold(Tail::nothing(), |worst, tail| if tail.kind > worst.kind { tail } else { worst })
    }

    fn simple(&self, simple: &Simple) -> Tail {
        let mut words = words(simple);
        if matches!(words.as_slice(), [first, second, ..] if first == "eval" && second.starts_with("exec")) {
            words = words.iter().skip(1).flat_map(|word| word.split_whitespace()).map(str::to_owned).collect();
        }
        let Some(name) = words.first() else { return Tail::new(Kind::Ends, words) };
        if name == "exec" {
            let words = words.get(1..).unwrap_or_default().to_vec();
            return Tail::new(if words.is_empty() { Kind::Ends } else { Kind::Replaced }, words);
        }
        if let Some(body) = self.function(name) {
            let tail = Script { depth: self.depth + 1, ..*self }.command(body);
            return Tail { kind: stays(tail.kind), ..tail };
        }
        let texts: Vec<&str> = words.iter().map(String::as_str).collect();
        let quick = super::quick::known(basename(name), &texts).is_some_and(|effect| effect.duration.upper.is_some());
        let builtin = matches!(
            basename(name),
            "exit"
                | "return"
                | "break"
                | "continue"
                | "set"
                | "export"
                | "trap"
                | "test"
                | "["
                | "true"
                | "false"
                | ":"
                | "."
                | "source"
                | "wait"
                | "unset"
                | "shift"
                | "local"
                | "readonly"
                | "declare"
                | "sleep"
        );
        let kind = match (quick || builtin, simple.redirected) {
            (true, _) => Kind::Ends,
            (false, true) => Kind::Wrapped,
            (false, false) => Kind::Last,
        };
        Tail::new(kind, words)
    }

    /// The body of a function of the script. Functions that call each other are followed a few levels only.
    fn function(&self, name: &str) -> Option<&Command> {
        if self.depth > 4 {
            return None;
        }
        self.list.iter().flat_map(|item| &item.first.commands).find_map(|command| match command {
            Command::Function { name: defined, body } if defined == name => Some(&**body),
            _ => None,
        })
    }
}

fn gives_up(list: &List) -> bool {
    list.last().is_some_and(|it| it.rest.is_empty()) && last_words(list) == ["exit", "1"]
}

/// Whether a chain begins with a question, so that the rest of it may not run.
fn is_asked_first(item: &Item) -> bool {
    match item.first.commands.first() {
        Some(Command::Simple(simple)) => {
            words(simple).first().is_some_and(|name| name == "[" || name == "test" || name.starts_with('$'))
        }
        _ => !item.rest.is_empty(),
    }
}

fn is_exec(pipeline: &Pipeline) -> bool {
    matches!(pipeline.commands.as_slice(), [Command::Simple(simple)] if words(simple).first().is_some_and(|word| word == "exec"))
}

/// Anything but an `exec` or a quick command keeps the shell where it is.
fn stays(kind: Kind) -> Kind {
    match kind {
        Kind::Ends | Kind::Replaced => kind,
        Kind::Last | Kind::Wrapped | Kind::Stays => Kind::Stays,
    }
}
