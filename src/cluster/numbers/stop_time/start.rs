//! How a container is started: its commands and its variables, and which of them are a program's own.

use std::borrow::Cow;

use super::programs::{PROGRAMS, Program};
use crate::cluster::platform::mounted::Variable;
use crate::cluster::{Cluster, ContainerRef, Process};
use crate::hook::{Pid1, unwrapped};
use crate::model::Container;
use crate::source::Span;

/// What containers run, by the names of programs and images.
const RUNTIMES: &[(&str, &[&str])] = &[
    ("java", &["java", "openjdk", "eclipse-temurin", "amazoncorretto", "tomcat", "jetty"]),
    ("dotnet", &["dotnet", "aspnet", "runtime"]),
    ("python", &["python", "python3", "gunicorn", "uvicorn", "hypercorn", "celery", "flask"]),
    ("node", &["node", "npm", "npx", "yarn", "pnpm", "bun", "deno"]),
    ("ruby", &["ruby", "bundle", "rails", "puma", "sidekiq", "rake"]),
    ("php", &["php", "php-fpm", "apache2-foreground"]),
    (
        "other",
        &[
            "nginx",
            "httpd",
            "envoy",
            "haproxy",
            "traefik",
            "caddy",
            "redis",
            "postgres",
            "mysql",
            "mongo",
            "nats",
            "busybox",
            "nginx-unprivileged",
            "openresty",
            "oauth2-proxy",
            "grafana",
            "prometheus",
            "valkey",
            "mariadb",
            "memcached",
            "minio",
            "pgbouncer",
            "rabbitmq",
            "keycloak",
            "redis-commander",
            "mongo-express",
            "pgadmin4",
            "adminer",
            "phpmyadmin",
            "mailhog",
            "mailpit",
        ],
    ),
];

/// What stands between two commands. Behind `--` a wrapper has the command that it runs.
const BETWEEN: &[&str] = &["&&", "||", ";", "|", "&", "--"];

/// What stands for a word that only the cluster knows.
const UNKNOWN: &str = "$?";

/// A word of a command, with the place of the item that it is in.
pub(super) type Word<'c> = (Cow<'c, str>, Span);

/// How a container is started.
pub(super) struct Start<'c> {
    container: &'c Container,
    variables: Vec<Variable<'c>>,
    /// The words of `command` and `args`, those of scripts included, with variables put in.
    words: Vec<Word<'c>>,
    image: Option<&'c str>,
    runtime: Option<&'static str>,
}

/// What a program gets of a command.
pub(super) struct Arguments<'s> {
    pub(super) words: Vec<(&'s str, Span)>,
    /// Whether the manifest itself starts it, so that the image adds none.
    pub(super) are_all: bool,
}

impl<'c> Start<'c> {
    pub(super) fn new(cluster: &'c Cluster<'_>, container: ContainerRef<'c>) -> Self {
        let variables = cluster.written_variables(container);
        // A script with several ends may as well run another program.
        let has_one_end = |script: &String| script.matches("exec ").count() == 1 && !script.contains("esac");
        let scripted = cluster
            .process_of(container)
            .filter(|it| it.entry.pid1 == Pid1::Exec && it.entry.file.as_ref().is_some_and(has_one_end));
        let container = container.container;
        let image = container.image_name();
        let mut start = Self { container, variables, words: Vec::new(), image, runtime: None };
        for item in
            container.command.iter().chain(&container.args).flat_map(|list| &list.value).take(read_items(container))
        {
            let Some(place) = item.place() else { continue };
            let words = start.words_of(item.known().map_or(UNKNOWN, String::as_str));
            start.words.extend(words.into_iter().map(|word| (word, place)));
        }
        if let Some(Process { entry, place, .. }) = scripted {
            let words = entry.command.iter().map(|word| start.filled(word, entry.file.as_deref()));
            let words: Vec<String> = [";".to_owned()].into_iter().chain(words).collect();
            let given: Vec<Word<'c>> = start.words.iter().skip(1).cloned().collect();
            start.words.extend(words.into_iter().map(|word| (word.into(), place)));
            if start.words.pop_if(|(word, _)| word == "$@").is_some() {
                start.words.extend(given);
            }
        }
        let known = |name: &str| RUNTIMES.iter().find(|(_, names)| names.contains(&name)).map(|(runtime, _)| *runtime);
        // A script may wait for a host that is called `postgres` first.
        let named = start.words.iter().filter_map(|(word, _)| known(last_part(word)));
        start.runtime = image.and_then(known).or_else(|| named.min_by_key(|runtime| *runtime == "other"));
        start
    }

    /// Whether all that is known of its program is that the image is called as a front end.
    pub(super) fn is_for_browsers(&self) -> bool {
        let mut words = self.image.iter().flat_map(|name| name.split(['-', '_']));
        self.runtime.is_none() && self.words.is_empty() && words.any(|word| ["frontend", "spa", "ui"].contains(&word))
    }

    /// The words of an item. One with blanks is taken for a script.
    fn words_of(&self, item: &'c str) -> Vec<Cow<'c, str>> {
        let is_script = item.contains(char::is_whitespace);
        if !is_script && !item.contains("$(") {
            return vec![item.into()];
        }
        let mut words = Vec::new();
        for line in item.lines().map(str::trim).filter(|line| !line.starts_with('#')) {
            let line = line.split(" #").next().unwrap_or(line);
            for word in line.trim_end_matches('\\').split_whitespace() {
                let bare = word.trim_end_matches(';');
                if bare.contains('$') {
                    let text = self.filled(bare, is_script.then_some(item));
                    words.extend(text.split_whitespace().map(|word| Cow::Owned(unquoted(word).to_owned())));
                } else {
                    words.push(unquoted(bare).into());
                }
                words.extend((bare != word).then_some(";".into()));
            }
            words.extend((is_script && !line.ends_with('\\')).then_some(";".into()));
        }
        // What follows a script may be given to its last command.
        words.pop_if(|word| word == ";");
        words
    }

    /// A word with the value of its variable: `$(NAME)`, and in a script `$NAME`, `${NAME}` and `${NAME:-default}`.
    fn filled(&self, word: &str, script: Option<&str>) -> String {
        let filled = || {
            let (before, rest) = word.split_once('$')?;
            let (value, behind) = if let Some(inner) = rest.strip_prefix('(') {
                let (name, behind) = inner.split_once(')')?;
                (self.value(name, None)?, behind)
            } else {
                let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
                let braced = rest.strip_prefix('{').and_then(|inner| inner.split_once('}'));
                let (inner, behind) = braced.unwrap_or_else(|| rest.split_at(end));
                let (name, default) = inner.split_once(":-").map_or((inner, None), |(name, text)| (name, Some(text)));
                let script = script?;
                (self.value(name, default).filter(|_| !script.contains(&format!("{name}=")))?, behind)
            };
            Some(format!("{before}{value}{behind}"))
        };
        filled().unwrap_or_else(|| word.to_owned())
    }

    /// The value of a variable, or a default if nothing may set it.
    pub(super) fn value<'t>(&'t self, name: &str, default: Option<&'t str>) -> Option<&'t str> {
        match self.variable(|written| written == name) {
            Some(variable) => variable.text,
            None => default.filter(|_| !self.container.env_from),
        }
    }

    /// The variable of a name that holds in the end.
    pub(super) fn variable(&self, is_it: impl Fn(&str) -> bool) -> Option<&Variable<'c>> {
        self.variables.iter().rev().find(|variable| is_it(variable.name))
    }

    /// What a program gets, if the container runs it as far as anything tells.
    pub(super) fn arguments(&self, program: &Program) -> Option<Arguments<'_>> {
        let commands = || self.words.split(|(word, _)| BETWEEN.contains(&&**word));
        let mut words = Vec::new();
        if let Some(runtime) = &program.runtime {
            if self.runtime.is_some_and(|known| known != runtime) {
                return None;
            }
            for command in commands() {
                // Java hands on what stands behind the archive, and takes no property from it.
                let mut rest = command.iter().enumerate().skip_while(|(_, (word, _))| word != "-jar");
                let jar = rest.find(|(_, (word, _))| !word.starts_with('-')).map_or(command.len(), |(at, _)| at);
                let read = command.iter().enumerate().filter(|(at, (word, _))| *at < jar || !word.starts_with("-D"));
                words.extend(read.map(|(_, word)| borrowed(word)));
            }
            return Some(Arguments { words, are_all: self.words.iter().any(|(word, _)| last_part(word) == runtime) });
        }
        let mut own = commands().filter_map(|command| behind(command, &program.runs)).peekable();
        if own.peek().is_some() {
            return Some(Arguments { words: own.flatten().map(borrowed).collect(), are_all: true });
        }
        let is_image = self.image.is_some_and(|image| program.runs.iter().any(|name| name == image));
        let runs_other = || PROGRAMS.iter().any(|other| commands().any(|it| behind(it, &other.runs).is_some()));
        if !is_image && !self.shows(program) || runs_other() {
            return None;
        }
        words.extend(commands().next_back()?.iter().map(borrowed));
        Some(Arguments { words, are_all: false })
    }

    /// Whether the image's own command is given something that only one program takes.
    fn shows(&self, program: &Program) -> bool {
        // No program is called `main:app`.
        let is_own = self.container.command.is_none()
            && self.words.first().is_none_or(|(word, _)| word.starts_with('-') || word.contains(':'));
        let is_given = |name: &String| {
            // What `envFrom` brings is often meant for others, too.
            self.words.iter().any(|(word, _)| word.split('=').next() == Some(name))
                || !self.container.ports.is_empty() && self.container.env.iter().any(|entry| entry.name == *name)
        };
        let fits = |(runtime, names): &(&str, &[&str])| {
            self.runtime == Some(*runtime) && program.runs.iter().any(|name| names.contains(&name.as_str()))
        };
        is_own && program.shows.iter().any(is_given) && (self.runtime.is_none() || RUNTIMES.iter().any(fits))
    }

    /// The folder in which its commands run, without a slash at the end, if the manifest tells.
    pub(super) fn folder(&self) -> Option<&str> {
        let moves = self.words.iter().any(|(word, _)| word == "cd" || word.starts_with("--chdir"));
        self.container.working_dir.as_deref().filter(|_| !moves).map(|folder| folder.trim_end_matches('/'))
    }
}

/// How many items of `command` and `args` count. Those behind the script of `sh -c` only do if the script asks for them.
fn read_items(container: &Container) -> usize {
    let all: Vec<&str> = container.words().map(Option::unwrap_or_default).collect();
    let own = unwrapped(&all);
    let mut words = own.iter().copied();
    let is_shell = words.next().is_some_and(|first| ["ash", "bash", "dash", "sh"].contains(&last_part(first)));
    let has_script = is_shell && words.next().is_some_and(|flags| flags.starts_with('-') && flags.ends_with('c'));
    let asks =
        |rest: &str| rest.trim_start_matches('{').starts_with(|it: char| it.is_ascii_digit() || "@*".contains(it));
    let is_whole = |script: &str| !script.starts_with('-') && !script.split('$').skip(1).any(asks);
    if has_script && words.next().is_some_and(is_whole) { all.len() - own.len() + 3 } else { usize::MAX }
}

/// The words of a command behind one of some names, which may be of two words.
fn behind<'w, 'c>(command: &'w [Word<'c>], names: &[String]) -> Option<&'w [Word<'c>]> {
    (0..command.len()).find_map(|at| {
        names.iter().find_map(|name| {
            let mut rest = command.get(at..)?.iter();
            let is_it = name.split(' ').all(|part| rest.next().is_some_and(|(word, _)| last_part(word) == part));
            is_it.then_some(rest.as_slice())
        })
    })
}

fn borrowed<'w>((word, place): &'w Word<'_>) -> (&'w str, Span) {
    (word, *place)
}

fn last_part(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

pub(super) fn unquoted(word: &str) -> &str {
    word.trim_matches(['"', '\''])
}
