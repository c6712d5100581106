//! Walks through a script and adds up what its commands do to the clock.
//!
//! It never runs anything: where a value is not in the manifest the result widens, from "10 s" to "0 s or more".

use std::collections::BTreeMap;
use std::rc::Rc;

use super::Surroundings;
use super::effect::{Destination, Effect, Status};
use super::script::{Command, Connector, Item, List, Pipeline, Simple};

/// What is left of the work one hook may cost, in commands.
const MOST_STEPS: u32 = 5_000;
/// Functions, `eval` and `sh -c` inside each other.
const DEEPEST: usize = 24;
/// Longer values of variables are not kept: each way through a script may have a copy of all of them.
const LONGEST: usize = 512;

/// Commands that are there for what they print.
const WRITING: &[&str] = &["echo", "printf", "date", "cat", ":", "true"];

/// A shell in the middle of a script.
pub(super) struct Machine<'v, 'a> {
    /// What is known of the container.
    pub(super) around: &'v Surroundings<'v, 'a>,
    /// Whether anything so far may have told the server to stop.
    pub(super) told: bool,
    /// In the condition of a loop.
    pub(super) waiting: bool,
    /// In the body of a loop, where a command is repeated until it fails.
    pub(super) polling: bool,
    /// What the script has assigned.
    pub(super) variables: Variables,
    /// `$0`, `$1`…
    pub(super) positional: Vec<Value>,
    pub(super) functions: BTreeMap<String, Rc<Command>>,
    /// Commands behind `&`.
    pub(super) jobs: Vec<Job>,
    /// `set -e`
    pub(super) exits_on_error: bool,
    /// `set -o pipefail`
    pub(super) pipes_fail: bool,
    /// For each function that runs, the values that its local variables hide.
    pub(super) hidden: Vec<BTreeMap<String, Option<Value>>>,
    /// In a condition, where `set -e` does not apply.
    pub(super) guarded: bool,
    /// In the condition of a branch or a loop, where an ordinary command is a question.
    pub(super) asking: bool,
    /// Behind `&`, where each command has a process of its own that leads no group.
    pub(super) in_background: bool,
    /// A file was read with `.`: it may have set any variable.
    pub(super) sourced: bool,
    pub(super) dialect: Dialect,
    /// What the substitutions in the words of the current command do.
    pub(super) expansion: Effect,
    pub(super) depth: usize,
    pub(super) steps: u32,
}

/// Shared until one is assigned, since each subshell, branch and loop keeps those from before.
pub(super) type Variables = Rc<BTreeMap<String, Value>>;

/// The text of a word or variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Value {
    /// The text, or how it was written when it is not known.
    pub(super) text: String,
    pub(super) known: bool,
}

/// A command in the background.
#[derive(Clone, Debug)]
pub(super) struct Job {
    pub(super) effect: Effect,
    pub(super) command: String,
    /// How long it has been running.
    pub(super) elapsed: super::Bounds,
    /// Where it was started: seen from another depth, `elapsed` is not up to date.
    pub(super) depth: usize,
    /// `wait` finds it only in the shell that started it.
    pub(super) waitable: bool,
    pub(super) waited: bool,
    /// It got a signal, so it may end at any time.
    pub(super) signalled: bool,
}

/// What a shell makes of syntax that is not in POSIX.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Dialect {
    /// dash and busybox.
    Posix,
    /// bash, zsh and ksh, as far as it matters here.
    Bash,
    /// `sh`, which is dash on Debian, busybox on Alpine and bash on Red Hat.
    Sh,
}

impl Value {
    pub(super) fn known(text: impl Into<String>) -> Value {
        Value { text: text.into(), known: true }
    }

    pub(super) fn opaque(written: impl Into<String>) -> Value {
        Value { text: written.into(), known: false }
    }

    /// The text, if it is known.
    pub(super) fn get(&self) -> Option<&str> {
        self.known.then_some(self.text.as_str())
    }
}

impl<'v, 'a> Machine<'v, 'a> {
    pub(super) fn new(around: &'v Surroundings<'v, 'a>) -> Self {
        Machine {
            around,
            told: false,
            waiting: false,
            polling: false,
            variables: Variables::default(),
            positional: Vec::new(),
            functions: BTreeMap::new(),
            jobs: Vec::new(),
            exits_on_error: false,
            pipes_fail: false,
            hidden: Vec::new(),
            guarded: false,
            asking: false,
            in_background: false,
            sourced: false,
            dialect: Dialect::Sh,
            expansion: Effect::quick(Status::Success),
            depth: 0,
            steps: MOST_STEPS,
        }
    }

    /// Whether there is budget for one more command.
    pub(super) fn spend(&mut self) -> bool {
        let left = self.steps.checked_sub(1);
        self.steps = left.unwrap_or(0);
        left.is_some()
    }

    pub(super) fn list(&mut self, list: &List) -> Effect {
        if self.depth > DEEPEST {
            return Effect::opaque();
        }
        self.depth += 1;
        let first_job = self.jobs.len();
        let mut effect = Effect::quick(Status::Success);
        for item in list {
            if effect.certainly_leaves() {
                break;
            }
            let last_job = self.jobs.len();
            let next = self.item(item);
            // Jobs that this very item started are newer than it.
            for job in self.jobs.iter_mut().take(last_job).skip(first_job) {
                job.elapsed = job.elapsed.plus(next.duration);
            }
            effect = effect.then(next);
        }
        self.depth -= 1;
        effect
    }

    fn item(&mut self, item: &Item) -> Effect {
        if item.background {
            return self.background(item);
        }
        let outer = self.guarded;
        self.guarded |= !item.rest.is_empty();
        let mut effect = self.pipeline(&item.first);
        for (index, (connector, pipeline)) in item.rest.iter().enumerate() {
            if effect.certainly_leaves() {
                break;
            }
            if index + 1 == item.rest.len() {
                self.guarded = outer;
            }
            effect = match (connector, effect.status) {
                (Connector::And, Status::Success) | (Connector::Or, Status::Failure) => {
                    let next = self.pipeline(pipeline);
                    effect.then(next)
                }
                (Connector::And, Status::Expected) => {
                    let next = self.pipeline(pipeline);
                    let status = next.status.or(Status::Expected);
                    effect.then(next).with_status(status)
                }
                (Connector::And, Status::Failure) | (Connector::Or, Status::Success) => effect,
                (_, before_it @ (Status::Expected | Status::Unknown)) => {
                    let before = self.variables.clone();
                    let next = self.pipeline(pipeline);
                    self.merge(&before);
                    let status = match (connector, next.status) {
                        (Connector::And, Status::Failure) => Status::Failure,
                        (Connector::Or, Status::Success) => Status::Success,
                        _ => before_it,
                    };
                    // `drain || exit 1` goes on, as `drain` does under `set -e`.
                    let gives_up = before_it == Status::Expected && !self.polling && next.certainly_leaves();
                    if gives_up { effect } else { effect.then(next.perhaps()).with_status(status) }
                }
            };
        }
        self.guarded = outer;
        let negated = item.rest.is_empty() && item.first.negated;
        let succeeds = effect.status == Status::Success || effect.status == Status::Expected && !self.polling;
        if self.exits_on_error && !outer && !negated && !succeeds {
            // A failure before the last `&&` does not end the script, so only a single command is certain.
            let certain = item.rest.is_empty() && effect.status == Status::Failure;
            let exit = Effect::leaving(Destination::ScriptEnd, Status::Failure);
            let status = effect.status;
            return effect.then(if certain { exit } else { exit.perhaps() }).with_status(status);
        }
        effect
    }

    fn pipeline(&mut self, pipeline: &Pipeline) -> Effect {
        let outer = self.guarded;
        self.guarded |= pipeline.negated;
        let effect = match pipeline.commands.as_slice() {
            [command] => self.command(command),
            commands => {
                let pipes_fail = self.pipes_fail;
                let stages = commands.iter().map(|command| self.in_subshell(|shell| shell.command(command)));
                let joined = |writer: Effect, reader: Effect| {
                    let may_fail = pipes_fail && matches!(writer.status, Status::Failure | Status::Unknown);
                    let status =
                        if may_fail && reader.status != Status::Failure { Status::Unknown } else { reader.status };
                    // It ends with its next line once the reader has gone, as behind `grep -q`.
                    let writer = if writer.duration == super::Bounds::endless() { writer.perhaps() } else { writer };
                    writer.beside(reader).with_status(status)
                };
                stages.reduce(joined).unwrap_or_else(|| Effect::quick(Status::Success))
            }
        };
        self.guarded = outer;
        let status = if self.asking { effect.status.as_answer() } else { effect.status };
        effect.with_status(if pipeline.negated { status.negated() } else { status })
    }

    fn command(&mut self, command: &Command) -> Effect {
        if !self.spend() {
            return Effect::opaque();
        }
        match command {
            Command::Simple(simple) => self.simple(simple),
            Command::Group { body, subshell: false } => self.list(body),
            Command::Group { body, subshell: true } => self.in_subshell(|shell| shell.list(body)),
            Command::If { arms, otherwise } => self.branch(arms, otherwise.as_ref()),
            Command::For { name, values, body } => self.each(name, values.as_deref(), body),
            Command::ArithmeticFor { start, condition, step, body } => {
                self.arithmetic(start);
                self.rounds(
                    |shell| Effect::quick(shell.truth(condition)),
                    |shell| {
                        let effect = shell.round(body);
                        shell.arithmetic(step);
                        effect
                    },
                )
            }
            Command::Loop { until, condition, body } => self.rounds(
                |shell| {
                    let outer = std::mem::replace(&mut shell.waiting, true);
                    let effect = shell.condition(condition);
                    shell.waiting = outer;
                    let status = if *until { effect.status.negated() } else { effect.status };
                    effect.with_status(status)
                },
                |shell| shell.round(body),
            ),
            Command::Case { value, arms } => self.choose(value, arms),
            Command::Function { name, body } => {
                self.functions.insert(name.clone(), Rc::new((**body).clone()));
                Effect::quick(Status::Success)
            }
            Command::Arithmetic(expression) => Effect::quick(self.truth(expression)),
            Command::Test => Effect::quick(Status::Unknown),
        }
    }

    /// One round of a loop.
    pub(super) fn round(&mut self, body: &List) -> Effect {
        let outer = std::mem::replace(&mut self.polling, true);
        let effect = self.list(body).caught(Destination::NextRound);
        self.polling = outer;
        effect
    }

    fn simple(&mut self, simple: &Simple) -> Effect {
        let outer = std::mem::replace(&mut self.expansion, Effect::quick(Status::Success));
        let effect = self.expanded(simple);
        let expansion = std::mem::replace(&mut self.expansion, outer);
        expansion.then(effect)
    }

    fn expanded(&mut self, simple: &Simple) -> Effect {
        let before = (!simple.words.is_empty() && !simple.assignments.is_empty()).then(|| self.variables.clone());
        for (name, value) in &simple.assignments {
            let value = self.joined(value);
            self.assign(name, value);
        }
        let words: Vec<Value> = simple.words.iter().flat_map(|word| self.fields(word)).collect();
        // A word that grows to many fields costs as many commands would.
        self.steps = self.steps.saturating_sub(u32::try_from(words.len() / 16).unwrap_or(u32::MAX));
        // A log, or a file that the server looks for.
        self.told |= simple.redirected && words.first().is_none_or(|name| WRITING.contains(&name.text.as_str()));
        let effect = match words.split_first() {
            None => Effect::quick(self.expansion.status),
            Some((name, arguments)) => match name.get().and_then(|name| self.functions.get(name).cloned()) {
                Some(function) => self.call(&function, name, arguments),
                None => self.builtin(&words).unwrap_or_else(|| self.program(&words)),
            },
        };
        if let Some(before) = before {
            self.variables = before;
        }
        if simple.connects { effect.with_status(Status::Unknown) } else { effect }
    }

    fn call(&mut self, function: &Command, name: &Value, arguments: &[Value]) -> Effect {
        if self.depth > DEEPEST {
            return Effect::opaque();
        }
        self.depth += 1;
        let positional = std::iter::once(name).chain(arguments).cloned().collect();
        let outer = std::mem::replace(&mut self.positional, positional);
        self.hidden.push(BTreeMap::new());
        let effect = self.command(function).caught(Destination::FunctionEnd);
        for (name, value) in self.hidden.pop().into_iter().flatten() {
            let variables = Rc::make_mut(&mut self.variables);
            match value {
                Some(value) => variables.insert(name, value),
                None => variables.remove(&name),
            };
        }
        self.positional = outer;
        self.depth -= 1;
        effect
    }

    fn background(&mut self, item: &Item) -> Effect {
        let foreground = Item { background: false, ..item.clone() };
        let outer = std::mem::replace(&mut self.in_background, true);
        let effect = self.in_subshell(|shell| shell.item(&foreground));
        self.in_background = outer;
        let started = effect.duration.lower.is_zero() && effect.delay.upper.is_some_and(|upper| upper.is_zero());
        // A stop action that does not wait for anything happens although nobody waits for it.
        let at_once = effect.stop.clone().filter(|_| started).map(|stop| {
            let stopping =
                Effect::stopping(stop.command, stop.target, super::Bounds::exactly(std::time::Duration::ZERO), false)
                    .by_signal(stop.signal);
            if stop.certain { stopping } else { stopping.perhaps() }
        });
        let command = super::describe::first_delay(&foreground);
        self.jobs.push(Job {
            effect: if at_once.is_some() { Effect { stop: None, delay: effect.duration, ..effect } } else { effect },
            command,
            elapsed: super::Bounds::exactly(std::time::Duration::ZERO),
            depth: self.depth,
            waitable: true,
            waited: false,
            signalled: false,
        });
        at_once.unwrap_or_else(|| Effect::quick(Status::Success)).with_status(Status::Success)
    }

    /// Runs something whose assignments are lost afterwards.
    pub(super) fn in_subshell(&mut self, run: impl FnOnce(&mut Self) -> Effect) -> Effect {
        let variables = self.variables.clone();
        let positional = self.positional.clone();
        let functions = self.functions.clone();
        let options = (self.exits_on_error, self.pipes_fail);
        let outside: Vec<bool> = self.jobs.iter().map(|job| job.waitable).collect();
        for job in &mut self.jobs {
            job.waitable = false;
        }
        let effect = run(self).caught(Destination::ScriptEnd);
        for (index, job) in self.jobs.iter_mut().enumerate() {
            job.waitable = outside.get(index).copied().unwrap_or(false);
        }
        self.variables = variables;
        self.positional = positional;
        self.functions = functions;
        (self.exits_on_error, self.pipes_fail) = options;
        effect
    }

    pub(super) fn assign(&mut self, name: &str, value: Value) {
        let value = if value.text.len() > LONGEST { Value::opaque(format!("${name}")) } else { value };
        Rc::make_mut(&mut self.variables).insert(name.to_owned(), value);
    }

    /// After a command that may or may not have run: keeps what both ways agree on.
    pub(super) fn merge(&mut self, other: &Variables) {
        if self.variables == *other {
            return;
        }
        let ours = std::mem::take(&mut self.variables);
        let names = ours.keys().chain(other.keys()).cloned();
        let merged = names.map(|name| {
            let value = match (ours.get(&name), other.get(&name)) {
                (Some(first), Some(second)) if first == second => first.clone(),
                _ => Value::opaque(format!("${name}")),
            };
            (name, value)
        });
        self.variables = Rc::new(merged.collect());
    }
}
