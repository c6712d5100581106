//! Which keys of the values an action reads, told from its expression and from what is around it.
//!
//! A template is read from its start, or from that of the definition, up to the action: `with` and `range` move the dot,
//! assignments name values. Functions that change a value keep where it came from.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use super::expression::{Operand, pipeline};
use super::keys::At;
use super::offers::below_values;
use super::passing;
use super::template::{Kind, Piece, assignment, first_string, inside};
use super::trace::Action;

/// What is known of a value: where it came from.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Origin {
    /// A place below the template's first dot, such as `.Values.image.tag`.
    Path(Vec<Step>),
    /// A `dict`.
    Dict(BTreeMap<String, Origin>),
    /// A literal.
    Literal(String),
    /// One of these, the likeliest first: `default`, `coalesce`, `ternary`.
    Either(Vec<Origin>),
    /// Made of these.
    Made(Vec<Origin>),
}

/// A step of a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Key(String),
    /// The item, or the value of the key, that a loop is at in some round, counted from 0.
    Round(usize),
}

const NOTHING: Origin = Origin::Made(Vec::new());

/// How many commands are looked at for one question: definitions may include one another, so that there is no end to it.
const EFFORT: u32 = 20_000;

/// How deep definitions are followed that an expression computes with.
const DEEPEST: usize = 3;

/// Templates with their pieces.
pub(super) struct Templates<'t> {
    pub(super) files: Vec<(&'t str, Vec<Piece>)>,
    /// Definitions by name: the number of the template, and that of the piece.
    pub(super) definitions: BTreeMap<&'t str, (usize, usize)>,
    /// The actions of those that only pass something on, likewise.
    passing: BTreeSet<(usize, usize)>,
    /// How many commands may still be looked at for one question.
    effort: Cell<u32>,
}

/// What holds at a piece of a template.
struct Scope<'t> {
    variables: BTreeMap<&'t str, Origin>,
    dot: Origin,
}

type Rounds = BTreeMap<(usize, usize), usize>;

impl<'t> Templates<'t> {
    pub(super) fn new(files: Vec<(&'t str, Vec<Piece>)>) -> Self {
        let mut definitions = BTreeMap::new();
        for (number, (text, pieces)) in files.iter().enumerate() {
            for (index, piece) in pieces.iter().enumerate().filter(|(_, piece)| piece.kind == Kind::Define) {
                let name = text.get(piece.text.clone()).and_then(first_string);
                definitions.extend(name.map(|name| (name, (number, index))));
            }
        }
        let passing = passing::actions(&files, definitions.values().copied());
        Self { files, definitions, passing, effort: Cell::new(0) }
    }

    /// The innermost of some actions that has a say in what they print.
    pub(super) fn decisive<'a>(&self, actions: &'a [Action]) -> Option<&'a Action> {
        actions.iter().rfind(|it| !self.passing.contains(&(it.template, it.piece))).or(actions.last())
    }

    /// Where the value came from that the innermost of some actions printed. All but the last one included a definition.
    pub(super) fn origin(&self, actions: &[Action]) -> Origin {
        self.effort.set(EFFORT);
        let mut dot = Origin::Path(Vec::new());
        let Some((last, including)) = actions.split_last() else { return NOTHING };
        for action in including {
            dot = self.argument(action, dot);
        }
        self.value(last.template, last.piece, dot, &last.rounds, 0)
    }

    /// The key below `.Values` that has to be there for what is in a condition, if it depends on one alone.
    pub(super) fn condition(&self, template: usize, piece: usize) -> Option<Vec<At>> {
        self.effort.set(EFFORT);
        let (_, expression) = self.expression(template, piece)?.split_once(' ')?;
        let expression = assignment(expression).map_or(expression, |(_, _, value)| value);
        let commands = pipeline(expression);
        let [command] = commands.as_slice() else { return None };
        let operands = match command.as_slice() {
            [Operand::Name("and"), operands @ ..] => operands,
            [_] => command.as_slice(),
            _ => return None,
        };
        let rounds = Rounds::new();
        let scope = self.scope(template, piece, Origin::Path(Vec::new()), &rounds, 0);
        operands.iter().find_map(|operand| match self.operand(operand, &scope, &rounds, 0) {
            Origin::Path(path) => below_values(&path),
            _ => None,
        })
    }

    /// What an action that includes a definition gives it as its dot.
    fn argument(&self, action: &Action, dot: Origin) -> Origin {
        let Some(expression) = self.expression(action.template, action.piece) else { return NOTHING };
        let scope = self.scope(action.template, action.piece, dot, &action.rounds, 0);
        let commands = pipeline(expression);
        let mut command = commands.first().map_or(&[][..], Vec::as_slice);
        // nindent 4 (include "x" .)
        if let [Operand::Name("indent" | "nindent"), _, Operand::Group(inner, _)] = command {
            command = inner.first().map_or(&[][..], Vec::as_slice);
        }
        match command {
            [Operand::Name(_), Operand::Literal(_), argument, ..] => self.operand(argument, &scope, &action.rounds, 0),
            _ => NOTHING,
        }
    }

    fn expression(&self, template: usize, piece: usize) -> Option<&'t str> {
        let (text, pieces) = self.files.get(template)?;
        text.get(pieces.get(piece)?.text.clone())
    }

    fn value(&self, template: usize, piece: usize, dot: Origin, rounds: &Rounds, depth: usize) -> Origin {
        let Some(expression) = self.expression(template, piece) else { return NOTHING };
        let scope = self.scope(template, piece, dot, rounds, depth);
        self.pipeline(&pipeline(expression), &scope, rounds, depth)
    }

    /// What holds at a piece, where `dot` is that of the template or of the definition around it.
    fn scope(&self, template: usize, piece: usize, dot: Origin, rounds: &Rounds, depth: usize) -> Scope<'t> {
        let mut scope = Scope { variables: BTreeMap::from([("$", dot.clone())]), dot };
        let Some((text, pieces)) = self.files.get(template) else { return scope };
        let before = pieces.get(..piece).unwrap_or(&[]);
        let start = before.iter().rposition(|piece| piece.kind == Kind::Define).map_or(0, |define| define + 1);
        // The dots around the open actions, and the variables that were there.
        let mut open: Vec<(Origin, Vec<&str>)> = Vec::new();
        for (index, piece) in before.iter().enumerate().skip(start) {
            let words = text.get(piece.text.clone()).unwrap_or("");
            match piece.kind {
                Kind::If | Kind::With | Kind::Range => {
                    let keyword = if piece.kind == Kind::If {
                        2
                    } else if piece.kind == Kind::With {
                        4
                    } else {
                        5
                    };
                    let expression = words.get(keyword..).unwrap_or("").trim();
                    open.push((scope.dot.clone(), scope.variables.keys().copied().collect()));
                    let (names, expression) =
                        assignment(expression).map_or((Vec::new(), expression), |(names, _, value)| (names, value));
                    let value = self.pipeline(&pipeline(expression), &scope, rounds, depth);
                    if piece.kind == Kind::Range {
                        let round = rounds.get(&(template, index)).map_or(0, |round| round.saturating_sub(1));
                        let item = step(value.clone(), Step::Round(round));
                        if let [key, _] = names.as_slice() {
                            scope.variables.insert(key, Origin::Made(vec![value]));
                        }
                        scope.variables.extend(names.last().map(|name| (*name, item.clone())));
                        scope.dot = item;
                    } else {
                        scope.variables.extend(names.last().map(|name| (*name, value.clone())));
                        if piece.kind == Kind::With {
                            scope.dot = value;
                        }
                    }
                }
                Kind::Else => {
                    if let Some((dot, _)) = open.last() {
                        scope.dot = dot.clone();
                    }
                    if let Some(expression) = words.strip_prefix("else with ") {
                        scope.dot = self.pipeline(&pipeline(expression), &scope, rounds, depth);
                    }
                }
                Kind::End => {
                    if let Some((dot, names)) = open.pop() {
                        scope.dot = dot;
                        scope.variables.retain(|name, _| names.contains(name));
                    }
                }
                Kind::Assign => {
                    let Some((names, declares, expression)) = assignment(words) else { continue };
                    let value = self.pipeline(&pipeline(expression), &scope, rounds, depth);
                    let Some(name) = names.first() else { continue };
                    // An assignment in a branch may not have been made.
                    let value = match scope.variables.remove(name) {
                        Some(old) if !declares => Origin::Either(vec![value, old]),
                        _ => value,
                    };
                    scope.variables.insert(name, value.in_short());
                }
                _ => {}
            }
        }
        scope
    }

    fn pipeline(&self, commands: &[Vec<Operand<'_>>], scope: &Scope<'_>, rounds: &Rounds, depth: usize) -> Origin {
        let mut piped = None;
        for command in commands {
            piped = Some(self.command(command, piped, scope, rounds, depth));
        }
        piped.unwrap_or(NOTHING)
    }

    fn command(
        &self,
        command: &[Operand<'_>],
        piped: Option<Origin>,
        scope: &Scope<'_>,
        rounds: &Rounds,
        depth: usize,
    ) -> Origin {
        let Some((first, rest)) = command.split_first() else { return piped.unwrap_or(NOTHING) };
        let Some(effort) = self.effort.get().checked_sub(1) else { return NOTHING };
        self.effort.set(effort);
        let Operand::Name(function) = first else { return self.operand(first, scope, rounds, depth) };
        let arguments = rest.iter().map(|operand| self.operand(operand, scope, rounds, depth)).chain(piped);
        self.call(function, arguments.collect(), rounds, depth).in_short()
    }

    fn operand(&self, operand: &Operand<'_>, scope: &Scope<'_>, rounds: &Rounds, depth: usize) -> Origin {
        match operand {
            Operand::Dot(fields) => fields_of(scope.dot.clone(), fields),
            Operand::Variable(name, fields) => fields_of(scope.variables.get(name).cloned().unwrap_or(NOTHING), fields),
            Operand::Literal(text) => Origin::Literal((*text).to_owned()),
            Operand::Name(name) => self.call(name, Vec::new(), rounds, depth),
            Operand::Group(commands, fields) => fields_of(self.pipeline(commands, scope, rounds, depth), fields),
        }
    }

    /// What a function makes of its arguments, the piped one last.
    fn call(&self, function: &str, mut arguments: Vec<Origin>, rounds: &Rounds, depth: usize) -> Origin {
        match function {
            "toYaml" | "toJson" | "quote" | "squote" | "int" | "int64" | "float64" | "toString" | "fromYaml"
            | "fromJson" | "lower" | "upper" | "title" | "trim" | "b64enc" | "deepCopy" | "mustDeepCopy" | "ceil"
            | "floor" | "uniq" | "sortAlpha" | "first" | "last" | "compact" | "tpl" | "nospace" | "toPrettyJson"
                if !arguments.is_empty() =>
            {
                arguments.swap_remove(0)
            }
            "nindent" | "indent" | "trunc" | "trimSuffix" | "trimPrefix" | "trimAll" | "replace" | "required"
            | "regexReplaceAll" | "join" | "and" => arguments.pop().unwrap_or(NOTHING),
            // The last argument is the value, the first one what holds without it.
            "default" | "mergeOverwrite" | "mustMergeOverwrite" => {
                arguments.reverse();
                Origin::Either(arguments)
            }
            "coalesce" | "or" | "merge" | "mustMerge" | "ternary" => Origin::Either(arguments),
            "index" | "get" => {
                let mut arguments = arguments.into_iter();
                let value = arguments.next().unwrap_or(NOTHING);
                arguments.fold(value, |value, key| match key {
                    Origin::Literal(key) => match key.parse() {
                        Ok(number) => step(value, Step::Round(number)),
                        Err(_) => step(value, Step::Key(key)),
                    },
                    other => Origin::Made(vec![value, other]),
                })
            }
            "dict" => {
                let mut arguments = arguments.into_iter();
                let mut dict = BTreeMap::new();
                while let (Some(Origin::Literal(key)), Some(value)) = (arguments.next(), arguments.next()) {
                    dict.insert(key, value);
                }
                Origin::Dict(dict)
            }
            "include" if depth < DEEPEST => {
                let mut arguments = arguments.into_iter();
                let Some(Origin::Literal(name)) = arguments.next() else { return NOTHING };
                self.included(&name, arguments.next().unwrap_or(NOTHING), rounds, depth + 1)
            }
            _ => Origin::Made(arguments),
        }
    }

    /// What a definition prints whose text is computed with.
    fn included(&self, name: &str, dot: Origin, rounds: &Rounds, depth: usize) -> Origin {
        /// Of longer ones nothing useful can be said.
        const LONGEST: usize = 24;
        let Some(&(template, define)) = self.definitions.get(name) else { return Origin::Made(vec![dot]) };
        let Some((_, pieces)) = self.files.get(template) else { return NOTHING };
        let prints = inside(pieces, define).filter(|(_, piece)| piece.kind == Kind::Print).take(LONGEST);
        Origin::Either(prints.map(|(index, _)| self.value(template, index, dot.clone(), rounds, depth)).collect())
    }
}

fn fields_of(value: Origin, fields: &[&str]) -> Origin {
    fields.iter().fold(value, |value, field| step(value, Step::Key((*field).to_owned())))
}

fn step(value: Origin, next: Step) -> Origin {
    match (value, next) {
        (Origin::Path(mut path), next) => {
            path.push(next);
            Origin::Path(path)
        }
        (Origin::Dict(mut dict), Step::Key(key)) => dict.remove(&key).unwrap_or(NOTHING),
        (Origin::Either(values), next) => {
            Origin::Either(values.into_iter().map(|value| step(value, next.clone())).collect())
        }
        _ => NOTHING,
    }
}

/// From how many parts on only the places count that a value may have come from: a variable that is set from itself time
/// and again would grow without end.
const LONG: usize = 128;

impl Origin {
    /// Itself, or a shorter one that says nearly the same.
    fn in_short(self) -> Self {
        if self.parts() < LONG {
            return self;
        }
        match self {
            Self::Dict(dict) => {
                Self::Dict(dict.into_iter().take(LONG).map(|(key, value)| (key, value.into_paths())).collect())
            }
            other => other.into_paths(),
        }
    }

    fn into_paths(self) -> Self {
        match self {
            Self::Path(_) | Self::Literal(_) => self,
            other => Self::Made(other.paths().into_iter().map(|path| Self::Path(path.to_vec())).collect()),
        }
    }

    /// How many values it is made of, itself included.
    fn parts(&self) -> usize {
        1 + match self {
            Self::Path(steps) => steps.len() / 8,
            Self::Literal(_) => 0,
            Self::Dict(dict) => dict.values().map(Self::parts).sum(),
            Self::Either(values) | Self::Made(values) => values.iter().map(Self::parts).sum(),
        }
    }

    /// The places below the first dot that it may have come from, the likeliest first; whether as it is, or changed.
    pub(super) fn paths(&self) -> Vec<&[Step]> {
        /// More say nothing about any of them.
        const MOST: usize = 16;
        let mut found: Vec<&[Step]> = Vec::new();
        let mut open = vec![self];
        while let Some(origin) = open.pop()
            && found.len() < MOST
        {
            match origin {
                Self::Path(path) if !path.is_empty() => found.push(path),
                Self::Path(_) | Self::Literal(_) => {}
                Self::Dict(dict) => open.extend(dict.values().rev()),
                Self::Either(values) | Self::Made(values) => open.extend(values.iter().rev()),
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::super::template::pieces;
    use super::*;

    /// The paths of the action whose expression is the last one in a template.
    fn paths(text: &str, rounds: Rounds) -> Vec<String> {
        let templates = Templates::new(vec![(text, pieces(text).unwrap())]);
        let last = templates.files[0].1.iter().rposition(|piece| piece.kind == Kind::Print).unwrap();
        let action = Action { template: 0, piece: last, rounds: Rc::new(rounds) };
        let show = |step: &Step| match step {
            Step::Key(key) => key.clone(),
            Step::Round(round) => round.to_string(),
        };
        let origin = templates.origin(&[action]);
        origin.paths().iter().map(|path| path.iter().map(show).collect::<Vec<_>>().join(".")).collect()
    }

    #[test]
    fn with_moves_the_dot_and_end_takes_it_back() {
        assert_eq!(paths("{{ with .Values.a }}{{ .b | quote }}", Rounds::new()), ["Values.a.b"]);
        assert_eq!(paths("{{ with .Values.a }}{{ end }}{{ .Values.b }}", Rounds::new()), ["Values.b"]);
    }

    #[test]
    fn a_loop_is_at_the_item_of_its_round() {
        let second = Rounds::from([((0, 0), 2)]);
        assert_eq!(paths("{{ range $i, $w := .Values.list }}{{ $w.name }}", second), ["Values.list.1.name"]);
    }

    #[test]
    fn a_default_comes_second() {
        assert_eq!(paths("{{ .Values.a | default .Values.b }}", Rounds::new()), ["Values.a", "Values.b"]);
        assert_eq!(paths("{{ mergeOverwrite .Values.b .Values.a }}", Rounds::new()), ["Values.a", "Values.b"]);
    }

    #[test]
    fn what_is_made_of_itself_does_not_grow() {
        let text = "{{ $x := .Values.a }}".to_owned() + &"{{ $x = merge $x $x }}".repeat(200) + "{{ $x }}";
        assert_eq!(paths(&text, Rounds::new())[0], "Values.a");
    }

    #[test]
    fn a_definition_has_the_argument_that_it_is_included_with() {
        let text = r#"{{ define "n" }}{{ .x }}{{ end }}{{ include "n" (dict "x" .Values.a) | nindent 2 }}"#;
        let templates = Templates::new(vec![(text, pieces(text).unwrap())]);
        let action = |piece| Action { template: 0, piece, rounds: Rc::default() };
        let origin = templates.origin(&[action(3), action(1)]);
        assert_eq!(origin, Origin::Path(vec![Step::Key("Values".into()), Step::Key("a".into())]));
    }

    #[test]
    fn definitions_are_followed_with_their_argument() {
        let text = "{{ define \"n\" }}{{ .top.Values.x }}{{ end }}{{ include \"n\" (dict \"top\" $) | quote }}";
        assert_eq!(paths(text, Rounds::new()), ["Values.x"]);
    }
}
