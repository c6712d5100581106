//! A line that several overlays or renderings are built from, of which only some have a finding: what is right for these may
//! be wrong for the others.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use super::variants::LEAVE;
use super::{ASK_FOR_BUDGET, in_layer, nulls, taken_away};
use crate::compose::kustomize::OTHER_WORKLOADS;
use crate::finding::Finding;
use crate::lint::worlds::world::World;
use crate::repair::Repair;
use crate::report::ObjectName;
use crate::rule::{Group, Rule};
use crate::source::Span;
use crate::words::{AT_LINE, IN_ARGO_CD, count, noted};

/// Rules that ask for something of which a second one is refused, or blocks.
const ADDING: &[&str] = &["missing-pdb", "missing-prestop-delay"];

/// How help begins that names a line to write.
const EDITS: &[&str] = &["add `", "below `", "remove `", "set `", "write `"];

/// How many applications are named.
pub(super) const NAMED: usize = 3;

/// The line of a finding.
pub(super) struct Line<'l> {
    pub(super) rule: &'l Rule,
    /// The path of its file.
    pub(super) file: &'l str,
    /// All that is built from that file.
    pub(super) users: &'l [&'l World],
    /// How many these are.
    pub(super) of: usize,
    /// Those that have the finding.
    pub(super) names: BTreeSet<&'l str>,
}

impl Line<'_> {
    /// Says in the help that other renderings of a chart may not want what it advises.
    pub(super) fn mind_renderings(&self, finding: &mut Finding) {
        if is_for_script(finding) {
            return;
        }
        let (help, named) = (finding.help.as_deref().unwrap_or_default(), self.names.len());
        // What a definition prints is only known where something was found.
        let prints = |world: &&World| {
            self.file.contains("/_")
                || world.rendering.places.pieces().iter().any(|it| it.place.source == finding.span.source)
        };
        let printers = LazyCell::new(|| renderings(self.users.iter().copied().filter(prints)));
        // The strategy that is wrong for most may be the only one for the rest, and so may a field that is refused.
        let may_be_needed =
            self.moves_data(help) || self.rule.group == Group::Rollout || self.rule.id == "object-rejected";
        let few = if may_be_needed { self.of } else { self.of.div_ceil(2) };
        let others = |all: usize| count(all - named, "other rendering");
        let note = if ADDING.contains(&self.rule.id) && named < *printers {
            format!("only for these values: it may not suit {}", others(*printers))
        } else if help.starts_with("delete ") && named < self.of {
            format!("only by these values: {} may need it", others(self.of))
        } else if self.is_edit(help) && named < few.min(*printers) {
            format!("only for these values: {} may need this line as it is", others(*printers))
        } else {
            return;
        };
        finding.help = Some(noted(help, &note));
    }

    /// Takes the repair away that would change other overlays, and says where to make the change instead. So many overlays are
    /// `advised` the same at this line; `of_container` is the object, if the finding is about one of its containers.
    pub(super) fn mind_overlays(&self, finding: &mut Finding, advised: usize, of_container: Option<&ObjectName>) {
        let Self { rule, file, users, of, ref names } = *self;
        if names.len() >= of || leaves_others_alone(rule, finding.span, users, names) || is_for_script(finding) {
            return;
        }
        let help = finding.help.as_deref().unwrap_or_default();
        if advised == of || are_all_on_top(users, names) {
            // Wherever it is changed, they get the change, or are told the same. But they may have made one of their own.
        } else if names.iter().all(|name| lies_in(file, name)) {
            // The file is in that folder already.
            if self.is_edit(help) {
                let others = count(of - names.len(), "other overlay");
                finding.help = Some(noted(help, &format!("that changes {others}, too")));
            }
        } else if [LEAVE, IN_ARGO_CD].iter().any(|it| help.starts_with(it)) {
            return;
        } else {
            finding.help = Some(self.in_overlays(help, finding.repair.as_ref(), of_container));
        }
        finding.repair = None;
    }

    /// Help that is to be followed in the overlays that have the finding.
    fn in_overlays(&self, help: &str, repair: Option<&Repair>, of_container: Option<&ObjectName>) -> String {
        let names = lowest(self.users, &self.names);
        let more = names.len().saturating_sub(NAMED);
        let names: Vec<String> = names.iter().take(NAMED).map(|name| format!("`{name}`")).collect();
        let mut note = format!("other overlays use this file, too, so change it in {}", names.join(", "));
        if more > 0 {
            note.push_str(&format!(" and {more} more"));
        }
        let removed = repair.into_iter().flat_map(Repair::removed).chain(taken_away(help).filter(|_| repair.is_none()));
        let help = in_layer(help);
        if let Some(ObjectName { kind, .. }) = of_container.filter(|it| OTHER_WORKLOADS.contains(&it.kind.as_str())) {
            note.push_str(&format!(", by a JSON patch: another may replace all containers of a {kind}"));
        } else {
            note.extend(nulls(&help, removed).map(|nulls| format!(", with {nulls}")));
        }
        let heir = match self.rule.id {
            "missing-pdb" => on_top(self.users, &self.names, "kind: PodDisruptionBudget"),
            "missing-prestop-delay" => on_top(self.users, &self.names, "preStop:"),
            _ => None,
        };
        note.extend(heir.map(|heir| format!("; `{heir}` builds on that, and may then have two")));
        if help.is_empty() { note } else { noted(&help, &note) }
    }

    /// Others may have their data where the line says.
    fn moves_data(&self, help: &str) -> bool {
        self.rule.id == "database-without-volume" && help.contains("mount the volume")
    }

    /// Whether help names a line to write.
    fn is_edit(&self, help: &str) -> bool {
        self.moves_data(help) || EDITS.iter().any(|verb| help.starts_with(verb))
    }
}

/// How many renderings some are. Releases whose values are not known are called as their chart is.
pub(super) fn renderings<'w>(worlds: impl Iterator<Item = &'w World>) -> usize {
    worlds.map(|world| &world.rendering.name).collect::<BTreeSet<_>>().len()
}

/// Whether the help is for a script of the image, which no overlay and no value changes.
fn is_for_script(finding: &Finding) -> bool {
    finding.repair.is_none() && finding.help.as_deref().is_some_and(|help| help.contains(AT_LINE))
}

/// Whether only the named ones of some overlays keep the object at a place. A new budget would stay in the others, and their
/// patches would miss an object of another kind or version.
fn leaves_others_alone(rule: &Rule, place: Span, users: &[&World], names: &BTreeSet<&str>) -> bool {
    rule.group != Group::Input
        && !ASK_FOR_BUDGET.contains(&rule.id)
        && users.iter().all(|user| names.contains(user.rendering.name.as_str()) == user.may_have_object_at(place))
}

/// Whether each of some overlays is among the named ones, or begins with one of these.
fn are_all_on_top(users: &[&World], names: &BTreeSet<&str>) -> bool {
    let named = || users.iter().filter(|world| names.contains(world.rendering.name.as_str()));
    users.iter().all(|user| named().any(|below| below.rendering.inputs.is_subset(&user.rendering.inputs)))
}

/// One of some overlays that begins with a named one, and adds to it something with a certain word.
fn on_top<'w>(users: &[&'w World], names: &BTreeSet<&str>, word: &str) -> Option<&'w str> {
    let (named, others): (Vec<&World>, Vec<&World>) =
        users.iter().partition(|it| names.contains(it.rendering.name.as_str()));
    let count = |world: &World| world.file.source.text.matches(word).count();
    let adds = |upper: &&World| {
        named.iter().any(|it| it.rendering.inputs.is_subset(&upper.rendering.inputs) && count(it) < count(upper))
    };
    others.into_iter().find(adds).map(|upper| upper.rendering.name.as_str())
}

/// Those of some overlays that are not built upon another one of them, and so get no change from there.
fn lowest<'n>(users: &[&World], names: &BTreeSet<&'n str>) -> Vec<&'n str> {
    /// Each is held against each.
    const MOST: usize = 64;
    let named: Vec<_> = users.iter().map(|it| &it.rendering).filter(|it| names.contains(it.name.as_str())).collect();
    let is_on_top = |name: &&str| {
        let Some(upper) = named.iter().find(|it| it.name == *name) else { return false };
        named.iter().any(|it| it.inputs.len() < upper.inputs.len() && it.inputs.is_subset(&upper.inputs))
    };
    names.iter().copied().filter(|name| named.len() > MOST || !is_on_top(name)).collect()
}

pub(super) fn lies_in(file: &str, folder: &str) -> bool {
    file.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'))
}
