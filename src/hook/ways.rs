//! Start scripts that go one of several ways by a variable: one image often has several parts to play.

use super::builtins::test;
use super::describe::words;
use super::effect::Status;
use super::flow::fits;
use super::machine::Value;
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
    let variables = &|name: &str| variables(name).filter(|_| !script.contains(&format!("{name}=")));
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
            for (pattern, body) in arms.iter().flat_map(|(patterns, body)| patterns.iter().map(move |it| (it, body))) {
                if answer(fits(Some(&value), text(pattern, variables).as_deref()))? {
                    return Some(body);
                }
            }
            None
        }
        _ => None,
    }
}

/// The answer to a `[ … ]`.
fn holds(condition: &[Item], variables: Variables<'_>) -> Option<bool> {
    let [item] = condition else { return None };
    let Command::Simple(simple) = only_command(item)? else { return None };
    let words: Vec<Value> =
        simple.words.iter().map(|it| text(it, variables).map(Value::known)).collect::<Option<_>>()?;
    let (_, arguments) = words.split_first().filter(|(name, _)| name.text == "[" || name.text == "test")?;
    answer(test(arguments))
}

fn answer(status: Status) -> Option<bool> {
    match status {
        Status::Success => Some(true),
        Status::Failure => Some(false),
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
            ("case $ROLE in\nweb) gunicorn;;\n*) exec celery;;\nesac", true),
            ("case $ROLE in\njob*) celery;;\njobs) exec celery;;\nesac", false),
            ("ROLE=web; if [ $ROLE = jobs ]; then exec celery; fi; gunicorn", false),
            ("if [ $PART = jobs ]; then celery; else exec gunicorn; fi", false),
            ("if [ $ROLE = jobs ]; then bundle exec sidekiq; fi", false),
            ("if [ $ROLE = jobs ]; then exec cron -f & exec >log; fi; celery", false),
        ] {
            let variables = |name: &str| (name == "ROLE").then(|| "jobs".to_owned());
            assert_eq!(super::comes_to_exec(script, &variables), hands_over, "{script}");
        }
    }
}
