//! Branches and loops.

use super::Bounds;
use super::effect::{Destination, Effect, Status};
use super::machine::{Dialect, Machine, Value, Variables};
use super::script::{List, Piece, Word};

impl Machine<'_, '_> {
    pub(super) fn branch(&mut self, arms: &[(List, List)], otherwise: Option<&List>) -> Effect {
        let mut passed = Vec::new();
        let mut last = None;
        for (condition, body) in arms {
            let condition = self.condition(condition);
            if condition.certainly_leaves() {
                last = Some(condition);
                break;
            }
            match condition.status {
                Status::Success => {
                    last = Some(condition.then(self.list(body)));
                    break;
                }
                Status::Failure => passed.push((condition, None)),
                Status::Expected | Status::Unknown => passed.push((condition, Some(self.way(body)))),
            }
        }
        let last = last.or_else(|| otherwise.map(|body| self.list(body)));
        let last = last.unwrap_or_else(|| Effect::quick(Status::Success));
        passed.into_iter().rev().fold(last, |rest, (condition, way)| {
            condition.then(match way {
                Some(way) => self.either(way, rest),
                None => rest,
            })
        })
    }

    /// The commands that a branch or a loop asks.
    pub(super) fn condition(&mut self, condition: &List) -> Effect {
        let outer = (std::mem::replace(&mut self.guarded, true), std::mem::replace(&mut self.asking, true));
        let effect = self.list(condition);
        (self.guarded, self.asking) = outer;
        effect
    }

    /// Goes a way that may not be the one.
    fn way(&mut self, body: &List) -> Way {
        let before = self.variables.clone();
        let effect = self.list(body);
        Way { effect, variables: std::mem::replace(&mut self.variables, before) }
    }

    /// One of two ways, and nobody knows which. The second has just been gone.
    fn either(&mut self, first: Way, second: Effect) -> Effect {
        match (first.effect.certainly_leaves(), second.certainly_leaves()) {
            // The script goes on only from the way that does not leave it.
            (true, false) => {}
            (false, true) => self.variables = first.variables,
            _ => self.merge(&first.variables),
        }
        first.effect.or(second)
    }

    pub(super) fn choose(&mut self, value: &Word, arms: &[(Vec<Word>, List)]) -> Effect {
        let value = self.joined(value);
        let mut passed = Vec::new();
        let mut last = Effect::quick(Status::Success);
        for (patterns, body) in arms {
            match self.matches(&value, patterns) {
                Status::Success => {
                    last = self.list(body);
                    break;
                }
                Status::Failure => {}
                Status::Expected | Status::Unknown => passed.push(self.way(body)),
            }
        }
        passed.into_iter().rev().fold(last, |rest, way| self.either(way, rest))
    }

    fn matches(&mut self, value: &Value, patterns: &[Word]) -> Status {
        let mut status = Status::Failure;
        for pattern in patterns {
            let pattern = self.joined(pattern);
            status = match (status, fits(value.get(), pattern.get())) {
                (Status::Success, _) | (_, Status::Success) => Status::Success,
                (Status::Failure, other) => other,
                _ => Status::Unknown,
            };
        }
        status
    }

    pub(super) fn each(&mut self, name: &str, values: Option<&[Word]>, body: &List) -> Effect {
        let mut total = Effect::quick(Status::Success);
        let values = match values {
            Some(values) => values.iter().flat_map(|word| self.rounds_of(word)).collect(),
            None => self.positional.iter().skip(1).cloned().map(|value| (value, Count::Once)).collect::<Vec<_>>(),
        };
        for (value, count) in values {
            if !self.spend() {
                return total.then(Effect::opaque());
            }
            let before = self.variables.clone();
            self.assign(name, value);
            let round = self.round(body);
            let may_end_early = round.jump.is_some_and(|jump| !jump.certain);
            total = total.then(match count {
                Count::Once => round,
                Count::Perhaps => round.perhaps(),
                Count::Any => {
                    let takes_no_time = round.duration.upper.is_some_and(|upper| upper.is_zero());
                    let duration = if takes_no_time { round.duration } else { Bounds::unknown() };
                    Effect { duration, delay: if round.stop.is_some() { round.delay } else { duration }, ..round }
                        .perhaps()
                }
            });
            if count != Count::Once {
                self.merge(&before);
            }
            // A poll for something, with a limit to the number of tries.
            total.waits |= may_end_early;
            if total.certainly_leaves() {
                break;
            }
        }
        total.caught(Destination::LoopEnd).with_status(Status::Success)
    }

    fn rounds_of(&mut self, word: &Word) -> Vec<(Value, Count)> {
        if let [Piece::Brace { written, words }] = word.as_slice()
            && self.dialect == Dialect::Sh
        {
            // dash and busybox go through the loop once, with the braces as they stand.
            let rounds = words.iter().enumerate().map(|(index, _)| {
                let count = if index == 0 { Count::Once } else { Count::Perhaps };
                (Value::opaque(written.clone()), count)
            });
            return rounds.collect();
        }
        let splits = word.iter().any(|piece| match piece {
            Piece::Parameter { quoted, .. } | Piece::Substitution { quoted, .. } => !quoted,
            Piece::Opaque(_) => true,
            _ => false,
        });
        let fields = self.fields(word);
        let count = |value: &Value| if splits && !value.known { Count::Any } else { Count::Once };
        fields
            .into_iter()
            .map(|value| {
                let count = count(&value);
                (value, count)
            })
            .collect()
    }

    /// `while`, `until` and `for ((…))`: goes round as long as the condition is known, and gives up on the time
    /// as soon as a round leaves everything as it was.
    pub(super) fn rounds(
        &mut self,
        condition: impl Fn(&mut Self) -> Effect,
        body: impl Fn(&mut Self) -> Effect,
    ) -> Effect {
        let start = self.variables.clone();
        let mut total = Effect::quick(Status::Success);
        let mut uncertain = false;
        loop {
            if !self.spend() {
                total = total.then(Effect::opaque());
                total.waits = true;
                break;
            }
            let before = self.variables.clone();
            let checked = condition(self);
            let status = checked.status;
            let leaves = checked.certainly_leaves();
            total = total.then(if uncertain { checked.perhaps() } else { checked });
            if leaves || status == Status::Failure {
                break;
            }
            uncertain |= status == Status::Unknown;
            let round = body(self);
            let jumps = round.jump;
            total = total.then(if uncertain { round.perhaps() } else { round });
            if jumps.is_some_and(|jump| jump.certain) {
                break;
            }
            uncertain |= jumps.is_some();
            if self.variables == before {
                let rest =
                    Effect::lasting(if uncertain { Bounds::unknown() } else { Bounds::endless() }, Status::Success);
                total = total.then(rest);
                total.waits = true;
                if !uncertain {
                    total = total.then(Effect::leaving(Destination::ScriptEnd, Status::Success));
                }
                break;
            }
        }
        if uncertain {
            total.waits = true;
            self.merge(&start);
        }
        let waits = total.waits;
        if let Some(stop) = &mut total.stop {
            stop.waits |= waits;
        }
        total.caught(Destination::LoopEnd).with_status(Status::Success)
    }
}

/// What a way through the script comes to, and the variables at its end.
struct Way {
    effect: Effect,
    variables: Variables,
}

/// How often a word makes a loop go round.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
enum Count {
    Once,
    Perhaps,
    Any,
}

/// Whether a pattern of `case` takes a value, as far as both are known.
pub(super) fn fits(value: Option<&str>, pattern: Option<&str>) -> Status {
    match (value, pattern) {
        (_, Some("*")) => Status::Success,
        (Some(value), Some(pattern)) if !pattern.contains(['*', '?', '[']) => Status::of(value == pattern),
        _ => Status::Unknown,
    }
}
