//! Start scripts that go one of several ways by a variable: one image often has several parts to play.

use super::describe::words;
use super::script::{Command, Expansion, Item, List, Piece, Word};
use super::shell;

/// What a variable is certainly set to.
type Variables<'v> = &'v dyn Fn(&str) -> Option<String>;

/// Whether an `if` or a `case` at the top of a script certainly leads to an `exec`.
pub(crate) fn comes_to_exec(script: &str, variables: Variables<'_>) -> bool {
    let hands_over = |item: &Item| match only_command(item) {
        Some(Command::Simple(simple)) => matches!(words(simple).as_slice(), [first, _, ..] if first == "exec"),
        _ => false,
    };
    let list = shell::parse(script).unwrap_or_default();
    list.iter().filter_map(|item| way(only_command(item)?, variables)).any(|way| way.iter().any(hands_over))
}

fn only_command(item: &Item) -> Option<&Command> {
    let [command] = item.first.commands.as_slice() else { return None };
    (item.rest.is_empty() && !item.background && !item.first.negated).then_some(command)
}

/// The branch that is taken, if that is known.
fn way<'c>(command: &'c Command, variables: Variables<'_>) -> Option<&'c List> {
    match command {
        Command::If { arms, otherwise } => {
            for (condition, body) in arms {
                if holds(condition, variables)? {
                    return Some(body);
                }
            }
            otherwise.as_ref()
        }
        Command::Case { value, arms } => {
            let value = text(value, variables)?;
            let is_it = |pattern: &Word| text(pattern, variables).is_some_and(|it| it == value);
            arms.iter().find(|(patterns, _)| patterns.iter().any(is_it)).map(|(_, body)| body)
        }
        _ => None,
    }
}

/// The answer to `[ one = other ]`.
fn holds(condition: &[Item], variables: Variables<'_>) -> Option<bool> {
    let [item] = condition else { return None };
    let Command::Simple(simple) = only_command(item)? else { return None };
    let words: Vec<String> = simple.words.iter().map(|word| text(word, variables)).collect::<Option<_>>()?;
    match words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["[", one, sign @ ("=" | "==" | "!="), other, "]"] => Some((one == other) != (sign == "!=")),
        _ => None,
    }
}

fn text(word: &Word, variables: Variables<'_>) -> Option<String> {
    let known = |piece: &Piece| match piece {
        Piece::Text(text) | Piece::Quoted(text) => Some(text.clone()),
        Piece::Parameter { name, how: Expansion::Plain | Expansion::Default { .. }, .. } => {
            variables(name).filter(|value| !value.is_empty())
        }
        _ => None,
    };
    word.iter().map(known).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_way_for_the_value_counts() {
        for (script, hands_over) in [
            ("if [ \"$ROLE\" = jobs ]; then exec celery; fi; gunicorn", true),
            ("if [ \"${ROLE:-web}\" != 'jobs' ]\nthen\n  gunicorn\nelse\n  migrate\n  exec celery\nfi", true),
            ("case $ROLE in\nweb) gunicorn;;\nmail|jobs) exec celery;;\nesac", true),
            ("case $ROLE in\njobs) celery;;\nweb) exec gunicorn;;\nesac", false),
            ("if [ $ROLE = jobs ]; then celery; else exec gunicorn; fi", false),
            ("if [ $PART = jobs ]; then celery; else exec gunicorn; fi", false),
            ("if [ $ROLE = jobs ]; then bundle exec sidekiq; fi", false),
            ("if [ $ROLE = jobs ]; then exec cron -f & exec >log; fi; celery", false),
        ] {
            let variables = |name: &str| (name == "ROLE").then(|| "jobs".to_owned());
            assert_eq!(super::comes_to_exec(script, &variables), hands_over, "{script}");
        }
    }
}
