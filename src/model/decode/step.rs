//! What to do about one unknown key, in words and as a repair, by how sure its meaning is and by what its value allows.

use super::fit::Fit;
use super::{conditions, wording};
use crate::model::fields::{ACTIONS, Mapping};
use crate::model::spelling::{self, Advice, Likeness};
use crate::repair::{Applicability, Repair};
use crate::yaml::{Entry, Node};

const AMOUNTS: &[&str] = &["maxUnavailable", "minAvailable"];

/// A key that a mapping does not know.
pub(super) struct Unknown<'u, 't> {
    pub(super) entry: &'u Entry<'t>,
    pub(super) mapping: &'u Mapping,
    /// The mapping as it is written.
    pub(super) around: Node<'t>,
    /// Whether the object is refused for want of the field that is meant.
    pub(super) is_missed: bool,
}

impl Unknown<'_, '_> {
    /// The help and the repair. One that is only [`Applicability::Shown`] tells the index which field is meant.
    pub(super) fn step(&self, advice: &Advice) -> (String, Option<Repair>) {
        let key = self.entry.key;
        let removal = || Repair::safe(format!("remove `{key}`")).remove(self.around.text_span(), &[key]);
        match advice {
            Advice::Write(name) => match conditions::futile(self.mapping.api, name, self.around) {
                Some(why) => (format!("remove it: {why}"), None),
                None => self.renamed(name),
            },
            Advice::Move(_, (home, name)) => {
                let fit = Fit::of(self.entry, (home.api, name), None);
                (format!("{advice}{}{}", changes(&fit), self.care(name)), None)
            }
            Advice::Remove(_) => (advice.to_string(), Some(removal().risky_if(true))),
            Advice::Drop(_) => (advice.to_string(), Some(removal())),
            Advice::Part | Advice::Replace(_) | Advice::Invert(_) => (advice.to_string(), None),
        }
    }

    fn renamed(&self, name: &'static str) -> (String, Option<Repair>) {
        let Entry { key, value, .. } = *self.entry;
        let mut fit = Fit::of(self.entry, (self.mapping.api, name), Some(self.around));
        if self.is_missed && !fit.is_other {
            // Nothing can get worse, and what is wrong further in gets findings of its own.
            fit.forget_inner();
        }
        // A second one of a name would take the place of the first, and Kustomize refuses both.
        let is_taken = self.around.get(name).is_some();
        let likeness = Likeness::of(key, name);
        let is_sure = match likeness {
            Likeness::Same | Likeness::Mistyped => true,
            _ if self.is_missed || fit.is_telling && fit.step.is_none() => true,
            Likeness::Reworded => !fit.is_other,
            Likeness::Related => false,
            Likeness::Faint if fit.is_telling || fit.is_whole() && !is_taken => false,
            Likeness::Faint => return ("remove it, or move it to where it is meant to be".to_owned(), None),
        };
        let converted = fit.converted.take();
        let title = converted.as_ref().map_or_else(|| format!("write `{name}`"), |it| it.help.clone());
        let rival = self.rival(name);
        let (changes, care) = (changes(&fit), self.care(name));
        let but = fit.condition.map_or(String::new(), |condition| format!("; but {condition}"));
        let help = match rival {
            Some(rival) => format!("{title} in place of `{rival}`{changes}, or remove it: only one of the two may be there"),
            None if !is_sure && AMOUNTS.contains(&name) && self.mapping.knows("minAvailable") => {
                "write `maxUnavailable` for the pods that may be away, or `minAvailable` for those that have to stay: a \
                 number, or a share with `%`"
                    .to_owned()
            }
            None if !is_sure => format!("{title}{changes}, if that is meant, or else remove it"),
            None => format!("{title}{changes}"),
        };
        let once = if is_taken { "; where the same file has that already, make one of the two" } else { "" };
        let help = format!("{help}{but}{once}{care}");
        if rival.is_some() || is_taken {
            return (help, None);
        }
        let is_guess = likeness != Likeness::Same || converted.as_ref().is_some_and(|it| it.guessed);
        let mut repair = Repair::safe(title).risky_if(is_guess || !spelling::is_harmless(name, value));
        if !is_sure || !fit.is_whole() {
            repair.applicability = Applicability::Shown;
        }
        let repair = match converted.and_then(|it| it.value) {
            Some(value) => repair.replace(self.around.text_span(), &[key], name, value),
            None => repair.rename(self.around.text_span(), &[key], name),
        };
        (help, Some(repair))
    }

    /// A field beside which one of a name is refused.
    fn rival(&self, name: &str) -> Option<&'static str> {
        let sources = if self.mapping.api == "Volume" && name != "name" { self.mapping.legal } else { &[] };
        let fields = [ACTIONS, AMOUNTS, &["value", "valueFrom"], sources].into_iter().find(|it| it.contains(&name))?;
        fields.iter().copied().find(|other| ![name, "name"].contains(other) && self.around.get(other).is_some())
    }

    fn care(&self, name: &str) -> &'static str {
        let is_woken = spelling::does_work(name, self.entry.value);
        if is_woken { "; the hook has never run: make sure first that each pod is to do that" } else { "" }
    }
}

/// What else to do with a value, to follow what to do with its key.
fn changes(fit: &Fit<'_>) -> String {
    let converted = fit.converted.as_ref().map_or(String::new(), |it| format!(", and {}", it.help));
    converted + fit.step.as_deref().unwrap_or_default() + &wording::quotes(fit.unquoted.iter().copied())
}
