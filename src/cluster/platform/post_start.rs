//! `postStart` hooks that hold a container back: no probe runs, and it is not Ready, before its hook has ended.
//! Source: <https://kubernetes.io/docs/concepts/containers/container-lifecycle-hooks/>

use crate::cluster::ContainerRef;
use crate::hook::{self, Handler, Variable};
use crate::model::{Action, Field};

impl ContainerRef<'_> {
    /// For how many seconds that hook sleeps at least; `None` if it waits in a loop, as for its server.
    pub fn held_at_start(&self) -> Option<i64> {
        match self.post_start() {
            Some(Action::Sleep { seconds }) => seconds.or(0),
            Some(Action::Exec { command }) => {
                let words: Vec<&str> = command.iter().filter_map(Field::known).map(String::as_str).collect();
                let has = |wanted: &str| words.iter().flat_map(|it| it.split_whitespace()).any(|word| word == wanted);
                if (has("until") || has("while")) && has("sleep") || asks_itself_again(&words) {
                    return None;
                }
                let takes = hook::evaluate(&Handler::Exec { command: &words }, &|_| Variable::Opaque).duration.lower;
                i64::try_from(takes.as_secs()).ok()
            }
            _ => Some(0),
        }
    }

    /// Whether it sleeps, or waits for its own server.
    pub(in crate::cluster) fn is_held_by_hook(&self) -> bool {
        let waits = |script: &&str| {
            let has_word = |wanted: &str| script.split_whitespace().any(|word| word.rsplit('/').next() == Some(wanted));
            (script.contains("until ") || script.contains("while ! ")) && names_itself(script)
                || has_word("sleep") && !has_word("&")
        };
        match self.post_start() {
            Some(Action::Exec { command }) => {
                let words: Vec<&str> = command.iter().filter_map(Field::known).map(String::as_str).collect();
                words.iter().any(waits) || asks_itself_again(&words)
            }
            action => matches!(action, Some(Action::Sleep { .. })),
        }
    }

    fn post_start(&self) -> Option<&Action> {
        Some(&self.lifecycle.as_ref()?.post_start.as_ref()?.action.as_ref()?.value)
    }
}

/// Whether `curl` tries its own container until that listens.
fn asks_itself_again(words: &[&str]) -> bool {
    words.iter().any(|word| word.contains("--retry-connrefused")) && words.iter().any(|word| names_itself(word))
}

fn names_itself(text: &str) -> bool {
    text.contains("localhost") || text.contains("127.0.0.1")
}
