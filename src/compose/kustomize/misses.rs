//! Targets that name one object which there is not, and what was probably meant.

use super::format::{self, field, help, refused};
use super::lists::{Items, type_of};
use super::merge::Merge;
use super::object::Object;
use super::operations;
use super::patches::{FINDS_NO, How, Patch};
use super::select::Selector;
use crate::compose::value::{Node, Value};
use crate::model::{Problem, ProblemKind, group_of, is_custom};
use crate::near;
use crate::source::Span;

/// Kinds that make pods: one of these is often taken for another.
const MAKERS: &[&str] = &["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Rollout", "DeploymentConfig"];

/// Kinds without which pods are not there for their clients.
const KEEPERS: &[&str] = &["Service", "PodDisruptionBudget", "HorizontalPodAutoscaler", "ScaledObject"];

impl Merge<'_> {
    /// Notes that a target names one object, and there is none: then the patch is left out without a word.
    pub(super) fn miss<'s>(
        &mut self,
        objects: &[Object<'s>],
        target: &Node<'_>,
        selector: &Selector,
        patch: &Patch<'s>,
        how: &How<'_, 's>,
    ) {
        let said = |name| format::text(target, name).unwrap_or("");
        let (kind, name) = (said("kind"), said("name"));
        // What had this kind once was changed by such a patch already.
        let is_done = |object: &Object<'_>| {
            object.kind() != kind && object.earlier().iter().any(|past| *past.kind == *kind && *past.name == *name)
        };
        let is_found = |object: &Object<'_>| selector.selects(object) || is_done(object);
        if self.is_open || !selector.names_one() || objects.iter().any(is_found) {
            return;
        }
        let place = field(target, "name").map_or(target.place, |name| name.place);
        let what = if kind.is_empty() { "object" } else { kind };
        let message = format!("{FINDS_NO} {what} `{name}`, and `kustomize build` leaves it out");
        let is_of_pods = MAKERS.iter().chain(KEEPERS).any(|it| it.eq_ignore_ascii_case(kind));
        let loss = if is_of_pods || ["", "CronJob", "HelmRelease", "Job"].contains(&kind) {
            ProblemKind::WithoutObject
        } else {
            ProblemKind::LeftOver
        };
        let problem = Problem { kind: loss, ..refused(place, message) };
        let deletes = |(of_kind, called, _): &&(String, String, Span)| *of_kind == kind && *called == name;
        if let Some((_, _, by)) = self.deleted.iter().find(deletes) {
            let related = Some((*by, "this deletes the object".to_owned()));
            let problem = Problem { kind: ProblemKind::LeftOver, related, ..problem };
            self.problems.push(help(problem, "remove this patch, or the one that deletes the object"));
            return;
        }
        let is_of_kind = |object: &&Object<'_>| kind.is_empty() || object.kind() == kind;
        let called = |name: &str| objects.iter().filter(is_of_kind).find(|object| object.is_or_was(name));
        let names = || objects.iter().filter(is_of_kind).map(Object::name);
        let [prefix, suffix] = how.affixes;
        let bare = name.strip_prefix(prefix).and_then(|rest| rest.strip_suffix(suffix));
        let near = || {
            let near = names().find(|it| Some(*it) == bare).or_else(|| near::nearest_object(name, names()))?;
            let mut meant = objects.iter().filter(is_of_kind).filter(|object| object.name() == near);
            meant.any(|object| fits(object, patch)).then_some(near)
        };
        // Whether another item of `patches` misses its object, too, and comes as near.
        let is_astray = |item: &Node<'_>, near: &str| {
            let other =
                of_target(item, "name").filter(|it| *it != name && of_target(item, "kind").unwrap_or("") == kind);
            other.is_some_and(|it| called(it).is_none() && near::nearest_object(it, names()) == Some(near))
        };
        // With something else of its name, it is missing.
        let is_missing = || is_of_pods && objects.iter().any(|it| it.is_or_was(name));
        self.problems.push(match called(name) {
            Some(other) => {
                let key = selector.unlike(other);
                let related = Some((other.place(), format!("it has another {key}")));
                let step = if other.api_version().is_empty() {
                    "write `apiVersion` in the object, which has none".to_owned()
                } else if fits(other, patch) {
                    format!("correct `{key}` in `target` if that object is meant, else remove the patch")
                } else {
                    format!("remove the patch: it is for an object of another {key}")
                };
                help(Problem { related, ..problem }, step)
            }
            None => match (of_other_kind(objects, kind, name), near()) {
                (Some(other), _) => {
                    let related = Some((other.place(), "this has its name".to_owned()));
                    let rest = if fits(other, patch) {
                        ", if that object can bear the change"
                    } else {
                        ", and the patch anew: that has other fields"
                    };
                    help(Problem { related, ..problem }, format!("write `kind: {}` in `target`{rest}", other.kind()))
                }
                (None, Some(near)) => {
                    let mut meant = objects.iter().filter(is_of_kind).filter(|object| object.name() == near);
                    let is_own =
                        |place: Span| place.source == target.place.source || self.parts.contains(&place.source);
                    match meant.find_map(|object| undone(object, patch, &is_own)) {
                        Some((field, place)) => {
                            let related = Some((place, format!("this decides on `{field}` of `{near}`")));
                            let step = format!(
                                "remove the patch: `{near}` comes nearest, and this kustomization sets that itself"
                            );
                            help(Problem { related, ..problem }, step)
                        }
                        None if bare != Some(near) && how.all.iter().any(|item| of_target(item, "name") == Some(near)) => {
                            let step = format!("remove the patch: `{near}` comes nearest, and has one of its own");
                            let is_slip = strsim::osa_distance(name, near) <= 1;
                            let kind = if is_slip || is_missing() { problem.kind } else { ProblemKind::LeftOver };
                            help(Problem { kind, ..problem }, step)
                        }
                        None if how.all.iter().any(|item| is_astray(item, near)) => help(
                            problem,
                            format!(
                                "`{near}` comes nearest, as it does for another patch: give its name to one of them at most"
                            ),
                        ),
                        None if MAKERS.contains(&kind) && writes_selector(patch) => help(
                            problem,
                            format!("did you mean `{near}`? Its selector cannot be changed once it exists"),
                        ),
                        None => {
                            help(problem, other_name(near, if let Patch::Merge(pieces) = patch { pieces } else { &[] }))
                        }
                    }
                }
                (None, None) if is_missing() => {
                    help(problem, "correct the name, add the object to `resources`, or remove the patch")
                }
                (None, None) => {
                    let problem = Problem { kind: ProblemKind::LeftOver, ..problem };
                    help(problem, "remove the patch, or add the object to `resources`")
                }
            },
        });
    }
}

/// Proposes a name for the pieces of a patch. Those with lists that are not merged may as well be objects of their own.
pub(super) fn other_name(near: &str, pieces: &[Node<'_>]) -> String {
    let replaced = pieces.iter().find_map(|piece| {
        let whole = type_of(format::text(piece, "apiVersion")?, format::text(piece, "kind")?, None);
        let (fields, of) = piece.get("spec").map_or((piece, whole), |spec| (spec, whole.field("spec").1));
        fields.entries().iter().find(|it| !it.value.items().is_empty() && of.field(&it.key).0 == Items::Replaced)
    });
    match replaced {
        Some(list) => format!(
            "did you mean `{near}`? The patch would replace all of its `{}`; an object of its own belongs in `resources`",
            &*list.key
        ),
        None => format!("did you mean `{near}`?"),
    }
}

/// What makes the pods of a name, where a patch takes it for another kind that does; or what it has in other letters.
pub(super) fn of_other_kind<'o, 's>(objects: &'o [Object<'s>], kind: &str, name: &str) -> Option<&'o Object<'s>> {
    let makes_pods = |object: &&Object<'_>| MAKERS.contains(&kind) && MAKERS.contains(&object.kind());
    let is_misspelled = |object: &&Object<'_>| object.kind() != kind && object.kind().eq_ignore_ascii_case(kind);
    objects.iter().filter(|it| makes_pods(it) || is_misspelled(it)).find(|object| object.is_or_was(name))
}

/// The custom resource of a name, where a patch takes it for a like kind of the same makers: `ClusterPolicy` of `kyverno.io`
/// for `ValidatingPolicy` of `policies.kyverno.io`.
pub(super) fn of_same_makers<'o, 's>(
    objects: &'o [Object<'s>],
    version: &str,
    kind: &str,
    name: &str,
) -> Option<&'o Object<'s>> {
    let domain = |version| group_of(version).rsplit('.').take(2);
    let last_word = kind.get(kind.rfind(char::is_uppercase)?..)?;
    let is_theirs =
        |it: &&'o Object<'s>| it.kind().ends_with(last_word) && domain(it.api_version()).eq(domain(version));
    objects.iter().filter(is_theirs).find(|object| object.is_or_was(name)).filter(|_| is_custom(group_of(version)))
}

/// What the target of an item of `patches` says by a key.
fn of_target<'n>(item: &'n Node<'_>, key: &str) -> Option<&'n str> {
    format::text(field(item, "target")?, key)
}

/// Whether a patch writes to `spec.selector`.
fn writes_selector(patch: &Patch<'_>) -> bool {
    let is_there = |it: &Node<'_>| format::text(it, "path").is_some_and(|path| path.starts_with("/spec/selector"));
    match patch {
        Patch::Operations(operations) => operations.items().iter().any(is_there),
        Patch::Merge(pieces) => pieces.iter().any(|it| it.get("spec").and_then(|spec| spec.get("selector")).is_some()),
    }
}

/// Whether a patch could be applied to an object.
fn fits<'s>(object: &Object<'s>, patch: &Patch<'s>) -> bool {
    let Patch::Operations(operations) = patch else { return true };
    operations::apply(&mut object.root.clone(), operations, &|field| object.may_have_more(field)).is_ok()
}

/// The first field of an object that a patch would set otherwise than the kustomization does which has both, and where it
/// does so.
fn undone(object: &Object<'_>, patch: &Patch<'_>, is_own: &dyn Fn(Span) -> bool) -> Option<(String, Span)> {
    let decided = |path: &[String], value: &Node<'_>| {
        let found = operations::find(&object.root, path);
        let own = found.filter(|found| is_own(found.place) && !found.is_same(value)).map(|found| found.place);
        // What a generator reads from a file of its own is not known.
        let generated = || path.first().is_some_and(|field| object.may_have_more(field)) && is_own(object.root.place);
        let place = own.or_else(|| generated().then_some(object.root.place))?;
        Some((path.last()?.clone(), place))
    };
    match patch {
        Patch::Operations(operations) => operations.items().iter().find_map(|operation| {
            let (path, _) = operations::pointer(operation, "path").ok()?;
            decided(&path, operation.get("value")?)
        }),
        Patch::Merge(pieces) => pieces.iter().find_map(|piece| {
            let said =
                piece.entries().iter().filter(|entry| !["apiVersion", "kind", "metadata"].contains(&&*entry.key));
            said.clone().find_map(|entry| first_leaf(&entry.value, &mut vec![entry.key.to_string()], &decided))
        }),
    }
}

type Decided<'d> = &'d dyn Fn(&[String], &Node<'_>) -> Option<(String, Span)>;

/// Asks for each value that is no mapping.
fn first_leaf(node: &Node<'_>, path: &mut Vec<String>, decided: Decided<'_>) -> Option<(String, Span)> {
    let Value::Map(entries) = &node.value else { return decided(path, node) };
    entries.iter().find_map(|entry| {
        path.push(entry.key.to_string());
        let found = first_leaf(&entry.value, path, decided);
        path.pop();
        found
    })
}
