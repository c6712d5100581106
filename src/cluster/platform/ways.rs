//! Start scripts that go one of several ways by a variable: one image often has several parts to play.

use crate::cluster::{Cluster, ContainerRef};
use crate::hook::{Entrypoint, Pid1};

impl Cluster<'_> {
    /// Whether a variable of a container, or of its Dockerfile, leads its script to an `exec`, where it stays in front of its
    /// program on another way.
    pub(super) fn hands_over_earlier(&self, container: ContainerRef<'_>, entry: &Entrypoint) -> bool {
        if entry.shell.is_none() || entry.pid1 == Pid1::Exec {
            return false;
        }
        let mut scripts = entry.file.as_deref().into_iter().chain(container.container.words().flatten());
        let Some(script) = scripts.find(|it| it.contains("exec ") && it.contains('$')) else { return false };
        let recipe = self.own_recipe(container).map_or_default(|(_, recipe)| recipe.variables);
        let is_default = |name: &str| container.env.iter().all(|it| it.name != name) && container.config_env.is_empty();
        let defaults = recipe.iter().filter(|(name, _)| is_default(name)).map(|(name, value)| (name, value));
        let own = container.env.iter().filter_map(|it| Some((&it.name, it.value.as_ref()?)));
        own.chain(defaults).any(|(name, value)| leads_to_exec(script, name, value))
    }
}

/// Whether a script compares a variable with a value, by `if` or `case`, and has an `exec` on the way for that.
fn leads_to_exec(script: &str, name: &str, value: &str) -> bool {
    let script =
        script.replace(";;", " esac ").replace(['"', '\'', '{', '}'], "").replace([';', '|'], " ").replace(')', " ) ");
    let words: Vec<&str> = script.split_whitespace().collect();
    let is_it = |word: &str| word.strip_prefix('$').and_then(|it| it.split(":-").next()) == Some(name);
    let mut rests = (0..words.len()).filter_map(|at| words.get(at..));
    rests.any(|rest| {
        let way = match rest {
            [variable, "=" | "==", said, "]" | "]]", "then", way @ ..] if is_it(variable) && *said == value => way,
            ["case", variable, "in", arms @ ..] if is_it(variable) => {
                let at = arms.array_windows().position(|pair| *pair == [value, ")"]);
                at.and_then(|at| arms.get(at..)).unwrap_or_default()
            }
            _ => return false,
        };
        let mut way = way.iter().take_while(|it| !["elif", "else", "esac", "fi", "if"].contains(it));
        way.any(|it| *it == "exec") && way.next().is_some_and(|it| !it.contains('>'))
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_way_for_the_value_counts() {
        for (script, hands_over) in [
            ("if [ \"$ROLE\" = jobs ]; then exec celery; fi; gunicorn", true),
            ("if [[ \"${ROLE:-web}\" == 'jobs' ]]\nthen\n  migrate\n  exec celery\nelse\n  gunicorn\nfi", true),
            ("case $ROLE in\nweb) gunicorn;;\nmail|jobs) exec celery;;\nesac", true),
            ("case $ROLE in\njobs) celery;;\nweb) exec gunicorn;;\nesac", false),
            ("if [ $ROLE = jobs ]; then celery; else exec gunicorn; fi", false),
            ("if [ $ROLE != jobs ]; then exec gunicorn; fi; celery", false),
            ("if [ $ROLES = jobs ]; then exec gunicorn; fi; celery", false),
            ("if [ $ROLE = jobs ]; then exec >log; celery; fi", false),
        ] {
            assert_eq!(super::leads_to_exec(script, "ROLE", "jobs"), hands_over, "{script}");
        }
    }
}
