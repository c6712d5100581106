//! What to do about a key that a kustomization may not have. To remove one that was meant for something changes what is
//! built, and so does a name that only begins alike: `name` is no `namespace`.

use super::Shape::{Any, Bool, Fields, Int, List, Text, Texts};
use super::{Entry, Node, SELECTOR, Shape, Value, knows};
use crate::model::{surely_meant, typing_mistakes};

/// Keys whose loss would change what is built: each with a field of the mapping that it is written in, and the way on.
const MISTAKEN: &[(&[&str], &str, &str)] = &[
    (&["annotations"], "annotationSelector", "write `annotationSelector: KEY=VALUE`"),
    (&["annotations"], "commonAnnotations", "write `commonAnnotations`"),
    (&["apiGroup"], "group", "write `group`"),
    (&["commonMetadata"], "resources", "write `commonAnnotations`, and `labels` with `pairs`"),
    (&["configMaps", "secrets"], "resources", "name their files in `resources`, or write a generator for them"),
    (&["configMap"], "resources", "write `configMapGenerator`, with an item for each"),
    (&["data", "stringData"], "literals", "write `literals`, with an item `KEY=VALUE` for each"),
    (&["envFile", "envFiles"], "envs", "write `envs`, with an item for each file"),
    (&["generatorOptions"], "literals", "write `options`"),
    (&["image", "newImage"], "newName", "write `newName`, or `name` for the image that is replaced"),
    (&["labels", "matchLabels", "selector"], "labelSelector", "write `labelSelector: KEY=VALUE`"),
    (&["metadata"], "labelSelector", "write `name` and `namespace` beside `kind`"),
    (&["namePostfix", "suffix"], "nameSuffix", "write `nameSuffix`"),
    (&["newDigest"], "digest", "write `digest`"),
    (&["newVersion", "tag", "version"], "newTag", "write `newTag`"),
    (&["number", "replicaCount", "replicas"], "count", "write `count`: without it there are 0"),
    (&["op"], "patch", "write the operations as a list under `patch: |-`"),
    (&["prefix"], "namePrefix", "write `namePrefix`"),
    (&["targetNamespace"], "resources", "write `namespace`"),
];

/// Keys that stand for too much to tell where they belong.
const COMMON: &[&str] = &["kind", "name", "namespace", "type", "version"];

/// A mapping that another one is in, and its key for that one.
pub(super) type Above<'a> = Option<(&'a Shape, &'a str)>;

/// The help for a key of a mapping. `before` is the last key in front of it that is known.
pub(super) fn step(entry: &Entry<'_>, shape: &Shape, above: Above<'_>, before: Option<&str>) -> String {
    let key = &*entry.key;
    let has = |key: &str| knows(shape, key);
    if key == "apiVersion" && has("group") && has("version") {
        let written = entry.value.scalar().map_or("", |text| text);
        return match written.split_once('/') {
            Some((group, version)) => format!("write `group: {group}` and `version: {version}`"),
            None => format!("write `version: {written}`"),
        };
    }
    if let Some((_, _, step)) = MISTAKEN.iter().find(|(keys, beside, _)| keys.contains(&key) && has(beside)) {
        return (*step).to_owned();
    }
    let takes_it = |of: &Shape| {
        !COMMON.contains(&key) && fields(of).iter().any(|(name, it)| *name == key && fits(it, &entry.value))
    };
    let homes = || fields(shape).iter().filter(|(_, inner)| takes_it(inner));
    let into = |(name, inner): &(&str, Shape)| match inner {
        List(_) => format!("move it into its item of `{name}`"),
        _ => format!("move it under `{name}`"),
    };
    let usual = || homes().filter(|(name, _)| !["imageTags", "patchesJson6902"].contains(name));
    // At the top, a `nameSuffix` would be for all objects.
    let above = above.filter(|(outer, _)| !knows(outer, "resources") || entry.value.scalar().is_none());
    let moved = || match above.filter(|(outer, _)| takes_it(outer)) {
        Some((_, own)) => Some(format!("move it out of `{own}`, to the place beside it")),
        None => usual().next().filter(|_| usual().count() == 1).map(into),
    };
    let found =
        homes().find(|(name, _)| Some(*name) == before).map(into).or_else(|| renamed(entry, shape)).or_else(moved);
    found.or_else(|| guessed(entry, shape)).unwrap_or_else(|| {
        let step = match entry.value.entries().first() {
            _ if has("pairs") && entry.value.as_str().is_some() => "move it under `pairs`, if it is a label",
            _ if has("target") && knows(&SELECTOR, key) => "move it under `target`",
            _ if usual().any(|(name, _)| *name == "secretGenerator") => "move it into the item of its generator",
            Some(first) if key == "spec" && has(&first.key) => "remove this line, and indent less what is under it",
            _ if has("resources") && entry.value.items().iter().any(is_manifest) => {
                "name these files in `resources`, or in `patches` if they are patches: without this list they are left out"
            }
            _ => "remove it: `kustomize build` accepts no unknown field",
        };
        step.to_owned()
    })
}

fn is_manifest(item: &Node<'_>) -> bool {
    item.as_str().and_then(|path| path.rsplit_once('.')).is_some_and(|(_, ending)| matches!(ending, "yaml" | "yml"))
}

fn renamed(entry: &Entry<'_>, shape: &Shape) -> Option<String> {
    let names: Vec<&str> = fields(shape).iter().map(|(name, _)| *name).collect();
    let meant = surely_meant(&entry.key, &names)?;
    let (_, takes) = fields(shape).iter().find(|(name, _)| *name == meant)?;
    let value = match (takes, &entry.value.value) {
        _ if fits(takes, &entry.value) => return Some(format!("write `{meant}`")),
        // With a mapping, nobody has meant a list of paths.
        (List(Text), Value::Map(_)) => return None,
        (List(Fields([(first, _), ..])), _) => format!("a list of mappings, with fields such as `{first}`"),
        (List(_), _) => "a list".to_owned(),
        (Fields(_) | Texts, _) => "one mapping".to_owned(),
        _ => "one word".to_owned(),
    };
    Some(format!("write `{meant}`, and its value as {value}"))
}

/// A name that has two thirds of its letters in common with a key, the first one among them.
fn guessed(entry: &Entry<'_>, shape: &Shape) -> Option<String> {
    let key = entry.key.to_ascii_lowercase();
    let possible = fields(shape).iter().filter(|(name, it)| name.get(..1) == key.get(..1) && fits(it, &entry.value));
    let near = possible.map(|(name, _)| (typing_mistakes(&key, &name.to_ascii_lowercase()), name));
    let (_, name) = near.filter(|(mistakes, name)| mistakes * 3 <= name.len()).min()?;
    Some(format!("write `{name}`, if that is meant, or else remove it"))
}

/// The fields of a mapping, or of each one in a list.
fn fields(shape: &Shape) -> &'static [(&'static str, Shape)] {
    match shape {
        Fields(fields) | List(Fields(fields)) => fields,
        _ => &[],
    }
}

/// Whether a value is a list, a mapping or neither, as a field wants it.
fn fits(shape: &Shape, node: &Node<'_>) -> bool {
    match (shape, &node.value) {
        (Any, _) | (_, Value::Null) | (List(_), Value::List(_)) | (Fields(_) | Texts, Value::Map(_)) => true,
        (Bool | Int | Text, _) => node.scalar().is_some(),
        _ => false,
    }
}
