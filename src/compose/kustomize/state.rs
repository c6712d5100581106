//! What a kustomization has come to at some step.

use std::collections::{BTreeSet, hash_map};
use std::hash::BuildHasher;

use foldhash::HashMap;
use foldhash::fast::FixedState;

use super::config::Config;
use super::format::{help, refused};
use super::merge::Merge;
use super::object::Object;
use super::quotes::Quotes;
use super::read::Documents;
use super::rivals::Rivals;
use super::vars;
use crate::compose::Open;
use crate::compose::value::Node;
use crate::model::{Problem, ProblemKind};
use crate::source::{SourceId, Span};
use crate::yaml::SyntaxError;

/// How many nodes the patches of one folder may look at. Real builds stay far below a million.
const WORK: u64 = 20_000_000;

/// What a kustomization comes to, as far as it has been worked out.
#[derive(Clone, Debug)]
pub(super) struct State<'s> {
    pub(super) objects: Vec<Object<'s>>,
    pub(super) config: Config<'s>,
    pub(super) vars: Vec<Node<'s>>,
    pub(super) problems: Vec<Problem>,
    /// Those of bases: nothing that is brought in beside these can mend them.
    pub(super) settled: Vec<Problem>,
    /// What is a problem unless a later patch mends it.
    pub(super) rivals: Vec<Rivals>,
    pub(super) open: Vec<Open>,
    /// Whether what is asked for now may change what is there, and not only add to it.
    is_changing: bool,
    /// How many of the problems have nothing to do with changes that are not known, once there are some.
    certain: Option<usize>,
    /// Whether a base has come to something else than is known.
    has_unclear_base: bool,
    pub(super) inputs: BTreeSet<SourceId>,
    /// Those that the kustomization itself names for something else than their objects.
    pub(super) parts: BTreeSet<SourceId>,
    /// The objects that patches have deleted, by kind and name, and the patches.
    pub(super) deleted: Vec<(String, String, Span)>,
    /// The folders that were built for it.
    pub(super) folders: BTreeSet<String>,
    /// Whether something was left out because of what is above it.
    pub(super) is_cut: bool,
    /// Which objects are there, by their identities. It holds while resources are added.
    pub(super) seen: HashMap<u64, Seen>,
    pub(super) work: u64,
    /// The project's own OpenAPI document; null for one that cannot be read here.
    pub(super) schema: Option<Node<'s>>,
}

impl Default for State<'_> {
    fn default() -> Self {
        Self {
            objects: Vec::new(),
            config: Config::default(),
            vars: Vec::new(),
            problems: Vec::new(),
            settled: Vec::new(),
            rivals: Vec::new(),
            open: Vec::new(),
            is_changing: false,
            certain: None,
            has_unclear_base: false,
            inputs: BTreeSet::new(),
            parts: BTreeSet::new(),
            deleted: Vec::new(),
            folders: BTreeSet::new(),
            is_cut: false,
            seen: HashMap::default(),
            work: WORK,
            schema: None,
        }
    }
}

impl<'s> State<'s> {
    /// For the steps that work on values.
    pub(super) fn merge(&mut self) -> (&mut Vec<Object<'s>>, Merge<'_>) {
        let is_open = self.may_have_more();
        let Self { objects, problems, rivals, work, schema, parts, deleted, .. } = self;
        (
            objects,
            Merge {
                problems,
                rivals,
                work,
                schema: schema.as_ref(),
                is_open,
                quotes: Quotes::default(),
                parts,
                deleted,
            },
        )
    }

    /// Adds objects, but none that is there already.
    pub(super) fn add(&mut self, new: impl IntoIterator<Item = Object<'s>>) {
        let again = self.admit(new, false);
        match copied(&again) {
            Some(problem) => self.problems.push(problem),
            None => self.problems.extend(again.iter().map(|(object, first)| twice(object, first))),
        }
    }

    /// Adds what the kustomization of a folder comes to. What is there already is told once, where the folder is named: by
    /// itself it may well be right.
    pub(super) fn add_base(&mut self, base: &Self, entry: &Node<'s>) {
        let again = self.admit(base.objects.iter().cloned(), true);
        self.problems.extend(brought_again(entry, base, &again));
    }

    /// Takes in what is new; gives back what is there already, each with the first.
    fn admit(&mut self, new: impl IntoIterator<Item = Object<'s>>, is_of_base: bool) -> Vec<(Object<'s>, First<'s>)> {
        let mut again = Vec::new();
        for object in new {
            match self.seen.entry(identity(&object)) {
                hash_map::Entry::Occupied(seen) => {
                    let Seen { index, is_of_base } = *seen.get();
                    let Some(first) = self.objects.get(index).cloned() else { continue };
                    if let Some(missed_at) = object.missed_at {
                        self.came_late(missed_at, first.place());
                    } else if first.missed_at.is_some() {
                        self.replace_at(index, &object);
                    } else {
                        again.push((object, First { object: first, is_of_base }));
                    }
                }
                hash_map::Entry::Vacant(free) => {
                    free.insert(Seen { index: self.objects.len(), is_of_base });
                    self.objects.push(object);
                }
            }
        }
        again
    }

    /// Puts an object in the place of what has stood in for it, if there is such a thing.
    pub(super) fn replace_stand_in(&mut self, object: &Object<'s>) -> bool {
        let found = self.objects.iter().position(|it| it.missed_at.is_some() && identity(it) == identity(object));
        found.inspect(|index| self.replace_at(*index, object)).is_some()
    }

    fn replace_at(&mut self, index: usize, object: &Object<'s>) {
        let stand_in = self.objects.get_mut(index).map(|it| std::mem::replace(it, object.clone()));
        if let Some(missed_at) = stand_in.and_then(|it| it.missed_at) {
            self.came_late(missed_at, object.place());
        }
    }

    /// Says of a generator that what it has missed is in the build after all.
    fn came_late(&mut self, missed_at: Span, place: Span) {
        const STEP: &str = "move this item to a kustomization that takes in both: a generator only finds what is there \
                            before it, and runs before the `components` beside it";
        for problem in self.problems.iter_mut().chain(&mut self.settled).filter(|it| it.span == missed_at) {
            (problem.help, problem.related) = (Some(STEP.to_owned()), Some((place, "it only comes later".to_owned())));
        }
    }

    /// Notes which objects are there before resources are added.
    pub(super) fn look_around(&mut self) {
        self.is_changing = false;
        let seen = |(index, object)| (identity(object), Seen { index, is_of_base: true });
        self.seen = (0..).zip(&self.objects).map(seen).collect();
    }

    /// Takes over what was noted about a base.
    pub(super) fn take(&mut self, base: &Self) {
        self.settled.extend(base.settled.iter().cloned());
        self.rivals.extend(base.rivals.iter().cloned());
        self.open.extend(base.open.iter().cloned());
        self.inputs.extend(&base.inputs);
        self.folders.extend(base.folders.iter().cloned());
        self.is_cut |= base.is_cut;
        self.has_unclear_base |= base.certain.is_some();
    }

    /// Notes that all is there that is to be changed.
    pub(super) fn begin_changes(&mut self) {
        self.is_changing = true;
        if self.has_unclear_base {
            self.certain.get_or_insert(self.problems.len());
        }
    }

    /// Whether there may be objects that are not known.
    pub(super) fn may_have_more(&self) -> bool {
        self.open.iter().any(|open| !open.is_data)
    }

    /// Decides what is wrong where all that belongs to a kustomization is there. Behind a change that is not known, objects
    /// may look otherwise; what is missing itself has a problem at its own place.
    pub(super) fn settle(&mut self) {
        let Self { problems, settled, open, .. } = self;
        if let Some(certain) = self.certain.filter(|certain| *certain < problems.len()) {
            let is_known = |problem: &Problem| open.iter().any(|open| open.place == problem.span);
            let mut others = problems.split_off(certain);
            others.retain(|problem| problem.kind != ProblemKind::Refused || is_known(problem));
            problems.append(&mut others);
        }
        settled.append(problems);
    }

    /// Adds variables, each name once.
    pub(super) fn add_vars(&mut self, vars: &[Node<'s>]) {
        for var in vars {
            let name = vars::name_of(var);
            match self.vars.iter().find(|known| vars::name_of(known) == name) {
                None => self.vars.push(var.clone()),
                Some(first) => {
                    let name = name.map_or("", |name| name);
                    let problem = refused(var.place, format!("there are two variables `{name}`"));
                    let related = Some((first.place, "this is the other one".to_owned()));
                    self.problems.push(help(Problem { related, ..problem }, "rename one of them"));
                }
            }
        }
    }

    pub(super) fn open(&mut self, place: Span, needs: impl Into<String>) {
        self.leave(Open::new(place, needs));
    }

    pub(super) fn leave(&mut self, open: Open) {
        self.open.push(open);
        if self.is_changing {
            self.certain.get_or_insert(self.problems.len());
        }
    }

    /// Whether what is asked for at a place is for another program first: a template, or encrypted as a whole.
    pub(super) fn waits_for_program(&mut self, documents: &Documents<'_>, asked: Span) -> bool {
        let is_encrypted =
            |it: &Node<'_>| it.get("kind").and_then(Node::as_str).is_some_and(|kind| kind.starts_with("ENC["));
        let needs = if documents.errors.iter().any(SyntaxError::is_of_template) {
            "a template that is filled in first"
        } else if self.is_changing && documents.values.iter().any(is_encrypted) {
            "a patch that SOPS decrypts first"
        } else {
            return false;
        };
        self.open(asked, needs);
        true
    }
}

/// What tells an object from all others in a cluster.
pub(super) fn identity(object: &Object<'_>) -> u64 {
    let namespace = object.effective_namespace();
    FixedState::default().hash_one((object.api_version(), object.kind(), namespace, object.name()))
}

/// An object among those that are there.
#[derive(Copy, Clone, Debug)]
pub(super) struct Seen {
    index: usize,
    /// Whether a file that this kustomization names itself has brought it, or another kustomization.
    is_of_base: bool,
}

/// The object that was there before another one of its name.
struct First<'s> {
    object: Object<'s>,
    is_of_base: bool,
}

fn twice(object: &Object<'_>, first: &First<'_>) -> Problem {
    let problem = refused(object.place(), format!("{} is in this kustomization twice", object.title()));
    let problem = Problem { related: Some((first.object.place(), "it is here already".to_owned())), ..problem };
    let step = if object.is_same(&first.object) {
        "remove one of them, or name its file only once under `resources`"
    } else if object.kind() == "Namespace" {
        // `namespace:` calls them alike, whatever they are called.
        "keep one, with the labels and annotations of both, or remove `namespace:` where it gives them one name"
    } else if object.kind() == "PodDisruptionBudget" {
        "keep the right one, or move one to `patches`, with `null` for whichever of `minAvailable` and `maxUnavailable` it does not set; rename one only if it is for other pods: two budgets over one pod allow no eviction"
    } else if first.is_of_base {
        "move it to `patches` if it is to change the other one, or rename it if it is for something else: they differ"
    } else {
        "keep the right one, or rename one if it is for something else: they differ"
    };
    help(problem, step)
}

/// What to say of several objects that are copies of those in one file.
fn copied(again: &[(Object<'_>, First<'_>)]) -> Option<Problem> {
    let [(object, first), _, ..] = again else { return None };
    let original = first.object.place();
    let is_copy = |(it, first): &(Object<'_>, First<'_>)| {
        first.object.place().source == original.source && it.is_same(&first.object)
    };
    again.iter().all(is_copy).then(|| {
        let problem =
            refused(object.place(), format!("{} in this kustomization twice", and_others(object, again.len() - 1)));
        let problem = Problem { related: Some((original, "they are here already".to_owned())), ..problem };
        help(problem, "remove the copies, or name their file only once under `resources`")
    })
}

/// An object and a number of others, as the subject of a sentence, with its verb.
fn and_others(object: &Object<'_>, others: usize) -> String {
    let title = object.title();
    match others {
        0 => format!("{title} is"),
        1 => format!("{title} and another object are"),
        count => format!("{title} and {count} other objects are"),
    }
}

/// What to say of the objects that a base brings though they are there already.
fn brought_again(entry: &Node<'_>, base: &State<'_>, again: &[(Object<'_>, First<'_>)]) -> Option<Problem> {
    let ((object, first), others) = again.split_first()?;
    let problem = refused(entry.place, format!("{} in this kustomization twice", and_others(object, others.len())));
    let problem = Problem { related: Some((first.object.place(), "it is here already".to_owned())), ..problem };
    let is_of_one_file = base.inputs.contains(&first.object.place().source);
    let step = if is_of_one_file && !object.is_same(&first.object) && !object.is_cluster_wide() {
        "if both are to run, give one of the entries a `nameSuffix` or a `namespace` of its own; else keep only one of the entries that bring it"
    } else if is_of_one_file {
        "keep only one of the entries that bring it"
    } else if object.is_same(&first.object) {
        "take it out of one of the entries that bring it"
    } else if object.is_made_like(&first.object) {
        "if one is to override the other, move its generator into this file, with `behavior: merge`; else give it another \
         name"
    } else if object.kind() == "Namespace" {
        "keep one of them, with the labels and annotations of both"
    } else {
        "give one of them another name, or keep one and change it with a patch: they differ"
    };
    Some(help(problem, step))
}

/// The kustomizations that led to one.
#[derive(Copy, Clone)]
pub(super) struct Level<'l> {
    pub(super) folder: &'l str,
    pub(super) above: Option<&'l Level<'l>>,
    pub(super) depth: usize,
}

impl<'l> Level<'l> {
    /// This one and those above it.
    pub(super) fn all(&'l self) -> impl Iterator<Item = &'l str> {
        std::iter::successors(Some(self), |level| level.above).map(|level| level.folder)
    }
}
