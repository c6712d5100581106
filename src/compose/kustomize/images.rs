//! `images`: other names, tags and digests for containers' images.

use std::sync::Arc;

use regex::Regex;

use super::fields::{Missing, Spec, visit};
use super::format::{field, text};
use super::object::Object;
use super::select;
use crate::compose::value::{Entry, Node, Value};

/// What a value is in.
#[derive(Copy, Clone, PartialEq, Eq)]
enum Within {
    /// It is a list of containers.
    Containers,
    /// It is an item of one.
    Container,
    Other,
}

/// An item of `images`.
pub(super) struct Image<'n, 's> {
    name: &'n str,
    /// Where the name is more than a name.
    pattern: Option<Regex>,
    new_name: Option<&'n str>,
    new_tag: Option<&'n str>,
    suffix: Option<&'n str>,
    digest: Option<&'n str>,
    item: &'n Node<'s>,
}

impl<'n, 's> Image<'n, 's> {
    /// Reads an item; `None` when its name is no pattern, and then it changes nothing.
    pub(super) fn new(item: &'n Node<'s>) -> Option<Self> {
        let name = text(item, "name").unwrap_or("");
        let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_/:.@".contains(&byte));
        let pattern = if is_plain { None } else { Some(select::expression(&format!("^{name}{BEHIND_NAME}")).ok()?) };
        let get = |name| text(item, name);
        let (new_name, new_tag) = (get("newName"), get("newTag"));
        Some(Self { name, pattern, new_name, new_tag, suffix: get("tagSuffix"), digest: get("digest"), item })
    }

    /// Changes an object's images.
    pub(super) fn apply(&self, object: &mut Object<'s>, specs: &[&Spec<'s>]) {
        if object.kind() == "CustomResourceDefinition" {
            return;
        }
        if let Some(changed) = self.changed(&object.root, Within::Other) {
            object.root = changed;
        }
        for spec in specs {
            if !spec.concerns(object) {
                continue;
            }
            visit(&mut object.root, &spec.path, Missing::Leave, &mut |image| {
                if let Some(new) = self.new_image(image) {
                    *image = new;
                }
            });
        }
    }

    /// The value with other images in its containers, however deep they are; `None` when nothing changes.
    fn changed(&self, node: &Node<'s>, within: Within) -> Option<Node<'s>> {
        let value = match &node.value {
            Value::Map(entries) => {
                let change = |entry: &Entry<'s>| match &*entry.key {
                    "image" if within == Within::Container => self.new_image(&entry.value),
                    "containers" | "initContainers" => self.changed(&entry.value, Within::Containers),
                    _ => self.changed(&entry.value, Within::Other),
                };
                let changed: Vec<_> =
                    (0..).zip(entries.iter()).filter_map(|(at, entry)| Some((at, change(entry)?))).collect();
                let mut entries = (!changed.is_empty()).then(|| entries.to_vec())?;
                for (at, value) in changed {
                    entries.get_mut(at).into_iter().for_each(|entry: &mut Entry<'s>| entry.value = value.clone());
                }
                Value::Map(Arc::new(entries))
            }
            Value::List(items) => {
                let within = if within == Within::Containers { Within::Container } else { Within::Other };
                let change = |item| self.changed(item, within);
                let changed: Vec<_> =
                    (0..).zip(items.iter()).filter_map(|(at, item)| Some((at, change(item)?))).collect();
                let mut items = (!changed.is_empty()).then(|| items.to_vec())?;
                for (at, value) in changed {
                    items.get_mut(at).into_iter().for_each(|item| *item = value.clone());
                }
                Value::List(Arc::new(items))
            }
            _ => return None,
        };
        Some(Node { value, place: node.place })
    }

    fn matches(&self, image: &Node<'_>) -> bool {
        let Some(image) = image.as_str() else { return false };
        match &self.pattern {
            Some(pattern) => pattern.is_match(image),
            // A dot in a pattern is any character.
            None => image.split_at_checked(self.name.len()).is_some_and(|(name, rest)| {
                name.bytes().zip(self.name.bytes()).all(|(a, b)| a == b || b == b'.') && is_behind_name(rest)
            }),
        }
    }

    fn new_image(&self, image: &Node<'s>) -> Option<Node<'s>> {
        let written = image.as_str().filter(|_| self.matches(image))?;
        let (name, mut tag, mut digest) = split(written);
        match (self.new_tag, self.digest) {
            (Some(new), Some(new_digest)) => (tag, digest) = (new.to_owned(), new_digest),
            (Some(new), None) => (tag, digest) = (new.to_owned(), ""),
            (None, Some(new_digest)) => (tag, digest) = (String::new(), new_digest),
            (None, None) => {
                if let Some(suffix) = self.suffix {
                    (tag, digest) = (tag + suffix, "");
                }
            }
        }
        let mut new = self.new_name.unwrap_or(name).to_owned();
        for (mark, part) in [(':', &*tag), ('@', digest)] {
            if !part.is_empty() {
                new.push(mark);
                new.push_str(part);
            }
        }
        (new != written).then(|| Node::text(new, self.place()))
    }

    /// What decides the image: the one field that does, or all of the item.
    fn place(&self) -> crate::source::Span {
        let mut deciding =
            ["newName", "newTag", "digest", "tagSuffix"].iter().filter_map(|name| field(self.item, name));
        match (deciding.next(), deciding.next()) {
            (Some(only), None) => only.place,
            _ => self.item.place,
        }
    }
}

/// Where images are for certain. A list that is `null` there becomes an empty one.
pub(super) static IMAGES: &[Spec<'static>] = &[
    Spec::new("", "spec/containers[]/image", false),
    Spec::new("", "spec/initContainers[]/image", false),
    Spec::new("", "spec/template/spec/containers[]/image", false),
    Spec::new("", "spec/template/spec/initContainers[]/image", false),
    Spec::new("", "spec/volumes[]/image/reference", false),
    Spec::new("", "spec/template/spec/volumes[]/image/reference", false),
];

/// What may follow a name.
const BEHIND_NAME: &str = "(:[a-zA-Z0-9_.{}-]*)?(@[a-zA-Z0-9]+([.+_-][a-zA-Z0-9]+)*:[a-zA-Z0-9_.{}-]*)?$";

fn is_behind_name(rest: &str) -> bool {
    let is_word = |text: &str| text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_.{}-".contains(&byte));
    let is_kind = |kind: &str| {
        kind.split(['.', '+', '_', '-'])
            .all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphanumeric()))
    };
    let (tag, digest) = rest.split_once('@').map_or((rest, None), |(tag, digest)| (tag, Some(digest)));
    (tag.is_empty() || tag.strip_prefix(':').is_some_and(is_word))
        && digest
            .is_none_or(|digest| digest.split_once(':').is_some_and(|(kind, digits)| is_kind(kind) && is_word(digits)))
}

/// Name, tag and digest. A colon before the first `/` belongs to the port of a registry.
pub(super) fn split(image: &str) -> (&str, String, &str) {
    let from = image.find('/').unwrap_or(0);
    let (image, digest) = image.split_once('@').unwrap_or((image, ""));
    let colon = image.get(from..).and_then(|rest| rest.find(':')).map(|at| at + from);
    match colon {
        Some(at) => (image.get(..at).unwrap_or(""), image.get(at + 1..).unwrap_or("").to_owned(), digest),
        None => (image, String::new(), digest),
    }
}
