//! `vars`: values of objects that stand for `$(NAME)` in others.
//!
//! Source: kustomize `api/internal/konfig/builtinpluginconsts/varreference.go`.

use super::fields::{Missing, Spec, visit};
use super::format::{entry, field, help, refused, text};
use super::object::Object;
use super::replacements::at_path;
use crate::compose::value::{Node, Text, Value};
use crate::model::Problem;

/// Marks the object that each variable is about, while it can be told by its name.
pub(super) fn bind<'s>(objects: &mut [Object<'s>], vars: &[Node<'s>], problems: &mut Vec<Problem>) {
    for var in vars {
        let Some((name, target)) = name_of(var).zip(field(var, "objref")) else {
            let problem = refused(var.place, "this variable has no name or no object");
            problems.push(help(problem, "write `name`, and `objref` with kind, name and apiVersion"));
            continue;
        };
        // A version without a group leaves that to `group`.
        let part = |name| text(target, name).unwrap_or("");
        let version = match (part("apiVersion"), part("group")) {
            ("", "") => part("version").to_owned(),
            ("", group) => format!("{group}/{}", part("version")),
            (version, group) if group.is_empty() || version.contains('/') => version.to_owned(),
            (version, group) => format!("{group}/{version}"),
        };
        let (kind, wanted) = (text(target, "kind").unwrap_or(""), text(target, "name").unwrap_or(""));
        let is_it = |object: &&mut Object<'s>| {
            let namespace =
                text(target, "namespace").map(|name| super::object::effective_namespace(&version, kind, name));
            let fits = |found: &str, name: &str| name == wanted && namespace.is_none_or(|namespace| namespace == found);
            object.api_version() == version
                && object.kind() == kind
                && (fits(object.effective_namespace(), object.name())
                    || object.earlier().iter().any(|past| fits(&past.namespace, &past.name)))
        };
        let mut found = objects.iter_mut().filter(is_it);
        match (found.next(), found.next()) {
            (Some(object), None) => {
                object.complete();
                object.variables.push(name.clone());
            }
            (Some(first), Some(second)) => {
                let message = format!("`$({name})` may be of {} or of another one called so", first.title());
                let related = Some((second.place(), "this one".to_owned()));
                problems.push(Problem { related, ..refused(target.place, message) });
            }
            (None, _) => {}
        }
    }
}

pub(super) fn name_of<'n, 's>(var: &'n Node<'s>) -> Option<&'n Text<'s>> {
    entry(var, "name")?.value.as_text()
}

/// Puts the values in. With `is_open`, an object that is not known may be there all the same.
pub(super) fn resolve<'s>(
    objects: &mut [Object<'s>],
    vars: &[Node<'s>],
    more: &[Spec<'s>],
    is_open: bool,
    problems: &mut Vec<Problem>,
) {
    let mut values: Vec<(&Text<'s>, Node<'s>)> = Vec::new();
    for (name, var) in vars.iter().filter_map(|var| Some((name_of(var)?, var))) {
        let place = field(var, "objref").map_or(var.place, |target| target.place);
        let Some(object) = objects.iter().find(|object| object.variables.contains(name)) else {
            if !is_open {
                let problem = refused(place, format!("`$({name})` is of an object that is not there"));
                problems.push(help(problem, "write its apiVersion, kind and name as in its own file"));
            }
            continue;
        };
        let path = field(var, "fieldref").and_then(|reference| text(reference, "fieldPath")).unwrap_or("metadata.name");
        if let Some(value) = at_path(&object.root, &with_dots(path)) {
            values.push((name, value.clone()));
        } else if !object.is_partial {
            let problem = refused(var.place, format!("{} has no field `{path}`", object.title()));
            let problem = help(problem, "correct `fieldpath`, or add that field to the object");
            problems.push(Problem { related: Some((object.place(), "it is this one".to_owned())), ..problem });
        }
    }
    if values.is_empty() {
        return;
    }
    for object in objects {
        let others: &[Spec<'s>] = OTHERS;
        let built_in = of_pods(object.kind()).chain(others.iter().cloned());
        for spec in built_in.chain(more.iter().cloned()) {
            if !spec.concerns(object) {
                continue;
            }
            visit(&mut object.root, &spec.path, Missing::Leave, &mut |node| replace_all(node, &values));
        }
    }
}

/// A path with `a.0` for `a[0]` and `a.[0]`.
fn with_dots(path: &str) -> String {
    let dotted = |part: &str| {
        let (name, index) = part.strip_suffix(']')?.split_once('[')?;
        index.parse::<usize>().ok().map(|_| format!("{name}.{index}").trim_start_matches('.').to_owned())
    };
    path.split('.').map(|part| dotted(part).unwrap_or_else(|| part.to_owned())).collect::<Vec<_>>().join(".")
}

fn replace_all<'s>(node: &mut Node<'s>, values: &[(&Text<'s>, Node<'s>)]) {
    match &node.value {
        Value::Text(text) if text.contains('$') => {
            let text = text.clone();
            *node = replaced(&text, node, values);
        }
        Value::List(_) => node.items_mut().into_iter().flatten().for_each(|item| replace_one(item, values)),
        Value::Map(_) => {
            node.entries_mut().into_iter().flatten().for_each(|entry| replace_one(&mut entry.value, values));
        }
        _ => {}
    }
}

fn replace_one<'s>(node: &mut Node<'s>, values: &[(&Text<'s>, Node<'s>)]) {
    if matches!(&node.value, Value::Text(_)) {
        replace_all(node, values);
    }
}

/// A text with values in the place of variables. `$$` is a `$`, as in Kubernetes' own references.
fn replaced<'s>(text: &str, node: &Node<'s>, values: &[(&Text<'s>, Node<'s>)]) -> Node<'s> {
    let value_of = |name: &str| {
        let found = values.iter().find(|(known, _)| ***known == *name).map(|(_, value)| value);
        found.filter(|value| value.scalar().is_some())
    };
    let whole = text.strip_prefix("$(").and_then(|rest| rest.strip_suffix(')')).filter(|name| !name.contains(')'));
    if let Some(value) = whole.and_then(value_of) {
        return value.clone();
    }
    let mut made = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, behind)) = rest.split_once('$') {
        made.push_str(before);
        rest = behind;
        if let Some(behind) = rest.strip_prefix('$') {
            made.push('$');
            rest = behind;
        } else if let Some((name, behind)) = rest.strip_prefix('(').and_then(|rest| rest.split_once(')')) {
            match value_of(name).and_then(Node::scalar) {
                Some(value) => made.push_str(value),
                None => made.extend(["$(", name, ")"]),
            }
            rest = behind;
        } else {
            made.push('$');
        }
    }
    made.push_str(rest);
    if made == text { node.clone() } else { Node::text(made, node.place) }
}

/// The fields of containers in which variables count, for the kinds that make pods.
fn of_pods<'s>(kind: &str) -> impl Iterator<Item = Spec<'s>> + use<'s> {
    let pod = match kind {
        "Pod" => "spec",
        "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet" | "Job" => "spec/template/spec",
        "CronJob" => "spec/jobTemplate/spec/template/spec",
        _ => "",
    };
    let fields = if pod.is_empty() { &[][..] } else { POD_FIELDS };
    fields.iter().map(move |field| Spec { path: Text::from(format!("{pod}/{field}")), ..Spec::new("", "", false) })
}

const POD_FIELDS: &[&str] = &[
    "containers/args",
    "containers/command",
    "containers/env/value",
    "containers/volumeMounts/mountPath",
    "initContainers/args",
    "initContainers/command",
    "initContainers/env/value",
    "initContainers/volumeMounts/mountPath",
    "volumes/nfs/server",
];

static OTHERS: &[Spec<'static>] = &[
    Spec::new("Deployment", "spec/template/metadata/annotations", false),
    // There is no such field, but the real tool looks there.
    Spec::new("CronJob", "spec/jobTemplate/spec/template/volumes/nfs/server", false),
    Spec::new("Ingress", "spec/rules/host", false),
    Spec::new("Ingress", "spec/tls/hosts", false),
    Spec::new("Ingress", "spec/tls/secretName", false),
    Spec::new("Service", "spec/ports/port", false),
    Spec::new("Service", "spec/ports/targetPort", false),
    Spec::new("StatefulSet", "spec/volumeClaimTemplates/spec/nfs/server", false),
    Spec::new("PersistentVolume", "spec/nfs/server", false),
    Spec::new("", "metadata/labels", false),
    Spec::new("", "metadata/annotations", false),
];
