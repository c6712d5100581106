//! What runs: the objects of a cluster, as `kubectl get ... -o yaml` or `-o json` prints them.
//!
//! Pods are most of them, and little of each matters: those that a controller made are read one by one, and never kept as
//! objects.

mod items;

use std::collections::{BTreeMap, BTreeSet};

use self::items::{Item, items};
use super::state::{Condition, Node, Room, Taint};
use crate::cluster::Cluster;
use crate::join::{Join, by_parts};
use crate::model::{self, Body, Field, Object, Spanned, WorkloadKind, thousandths};
use crate::source::{SourceId, Sources};
use crate::yaml::{self, Value};

/// What runs.
#[derive(Default)]
pub struct Live {
    /// All that rules know of, but for pods that a controller made.
    objects: Vec<Object>,
    pub(super) nodes: Vec<Node>,
    pub(super) pods: Vec<Found>,
}

/// A pod.
#[derive(Clone, Debug)]
pub(super) struct Found {
    pub(super) owner: Owner,
    name: String,
    pub(super) node: Option<String>,
    pub(super) condition: Condition,
    /// Where it is written.
    item: Item,
}

/// Who made a pod: namespace, kind and name. A pod that nobody made is its own.
pub(super) type Owner = (String, String, String);

impl Found {
    /// The number at the end of its name.
    pub(super) fn ordinal(&self) -> u32 {
        self.name.rsplit('-').next().and_then(|number| number.parse().ok()).unwrap_or(0)
    }
}

/// What an item is.
enum Part {
    Object(Box<Object>),
    Node(Node),
    Pod(Found, Option<Box<Object>>),
}

impl Live {
    /// Reads texts in which pods have nodes. `None` where there are none: these are manifests.
    pub fn read(texts: &[&str], join: Join<'_>) -> Option<Self> {
        /// How many items are read until another thread may take over.
        const PART: usize = 512;
        let is_live = |text: &&str| {
            let has = |word: &str| memchr::memmem::find(text.as_bytes(), word.as_bytes()).is_some();
            has("nodeName") && has("phase") || has("allocatable")
        };
        if !texts.iter().any(is_live) {
            return None;
        }
        let all: Vec<Item> = (0..).zip(texts).flat_map(|(text, content)| items(text, content)).collect();
        let parts = by_parts(join, all, PART, &|items: Vec<Item>| {
            items.into_iter().filter_map(|item| read(item, texts.get(item.text as usize)?)).collect::<Vec<Part>>()
        });
        let mut live = Self::default();
        for part in parts {
            match part {
                Part::Object(object) => live.objects.push(*object),
                Part::Node(node) => live.nodes.push(node),
                Part::Pod(pod, object) => {
                    live.pods.push(pod);
                    live.objects.extend(object.map(|object| *object));
                }
            }
        }
        if live.nodes.is_empty() && live.pods.iter().all(|pod| pod.node.is_none()) {
            return None;
        }
        live.add_makers(texts);
        live.add_nodes();
        Some(live)
    }

    /// Some pods are made by what is not among the objects, such as a custom resource. One pod tells what all are like.
    fn add_makers(&mut self, texts: &[&str]) {
        let known: BTreeSet<Owner> = self.objects.iter().map(owner_of).collect();
        let mut others: BTreeMap<&Owner, (u32, Item)> = BTreeMap::new();
        for pod in self.pods.iter().filter(|pod| !known.contains(&pod.owner)) {
            others.entry(&pod.owner).or_insert((0, pod.item)).0 += 1;
        }
        let mut makers = Vec::new();
        for ((namespace, kind, name), (pods, item)) in others {
            let Some(mut object) = texts.get(item.text as usize).and_then(|text| object(item, text)) else { continue };
            let span = object.span;
            let said = |value: &str| Spanned { value: value.to_owned(), span, key: span };
            object.kind = said(kind);
            object.metadata.name = Field::Set(said(name));
            object.metadata.namespace = Field::Set(said(namespace));
            if let Body::Workload(workload) = &mut object.body {
                workload.kind = WorkloadKind::ReplicaSet;
                workload.replicas = Field::Set(Spanned { value: i64::from(pods), span, key: span });
            }
            makers.push(object);
        }
        self.objects.extend(makers);
    }

    /// Of nodes that are not among the objects, the names are known.
    fn add_nodes(&mut self) {
        let known: BTreeSet<&str> = self.nodes.iter().map(|node| node.name.as_str()).collect();
        let named: BTreeSet<&str> = self.pods.iter().filter_map(|pod| pod.node.as_deref()).collect();
        let missing: Vec<Node> =
            named.difference(&known).map(|name| Node { name: (*name).to_owned(), ..Node::default() }).collect();
        self.nodes.extend(missing);
    }

    /// The relations between the objects.
    pub fn cluster(&self, sources: &Sources<'_>) -> Cluster<'_> {
        Cluster::new(sources, self.objects.iter().collect(), Vec::new())
    }
}

fn owner_of(object: &Object) -> Owner {
    (object.namespace().unwrap_or_default().to_owned(), object.kind.value.clone(), object.name().to_owned())
}

/// The node of the tree that an item is.
fn with_root<T>(item: Item, text: &str, read: impl FnOnce(yaml::Node<'_>) -> Option<T>) -> Option<T> {
    let parsed = yaml::parse(SourceId(0), text, item.start..item.end);
    let root = parsed.trees.first()?.root();
    let root = if root.value() == Value::Sequence { root.items().next()? } else { root };
    read(root)
}

fn object(item: Item, text: &str) -> Option<Object> {
    with_root(item, text, as_object)
}

/// An object that counts whoever looks after it.
fn as_object(root: yaml::Node<'_>) -> Option<Object> {
    let mut object = model::read_object(root, 0, &mut Vec::new()).into_iter().next()?;
    object.metadata.owned = false;
    Some(object)
}

fn read(item: Item, text: &str) -> Option<Part> {
    with_root(item, text, |root| {
        let kind = root.str_at(&["kind"])?;
        let owner = || {
            let owners = root.at(&["metadata", "ownerReferences"])?;
            let is_set = |node: yaml::Node<'_>| node.value() == Value::Bool(true);
            owners.items().find(|owner| owner.at(&["controller"]).is_some_and(is_set))
        };
        match kind {
            "Node" => Some(Part::Node(node(root)?)),
            "Pod" => pod(item, root, owner()),
            // Their pods are counted for whoever made them.
            "ReplicaSet" if owner().is_some() => None,
            _ if model::relevant(kind) => Some(Part::Object(Box::new(as_object(root)?))),
            _ => None,
        }
    })
}

fn pod(item: Item, root: yaml::Node<'_>, owner: Option<yaml::Node<'_>>) -> Option<Part> {
    let name = root.str_at(&["metadata", "name"])?.to_owned();
    let namespace = root.str_at(&["metadata", "namespace"]).unwrap_or_default().to_owned();
    let maker = match owner {
        None => None,
        Some(owner) => {
            let (kind, name) = (owner.str_at(&["kind"])?, owner.str_at(&["name"])?);
            if kind == "Node" {
                return None; // The kubelet looks after it.
            }
            let label = |key| root.str_at(&["metadata", "labels", key]);
            // A ReplicaSet is named after its Deployment, or Rollout, and the hash of the template.
            let made_by = |hash: Option<&str>| Some(name.strip_suffix(hash?)?.strip_suffix('-')?.to_owned());
            let rollout = made_by(label("rollouts-pod-template-hash")).map(|name| ("Rollout", name));
            let deployment = || made_by(label("pod-template-hash")).map(|name| ("Deployment", name));
            let above = if kind == "ReplicaSet" { rollout.or_else(deployment) } else { None };
            Some(above.map_or_else(|| (kind.to_owned(), name.to_owned()), |(kind, name)| (kind.to_owned(), name)))
        }
    };
    let object = if maker.is_none() { Some(Box::new(as_object(root)?)) } else { None };
    let (kind, maker) = maker.unwrap_or_else(|| ("Pod".to_owned(), name.clone()));
    let is_ready = || {
        let mut conditions = root.at(&["status", "conditions"]).into_iter().flat_map(yaml::Node::items);
        conditions.any(|one| one.str_at(&["type"]) == Some("Ready") && one.str_at(&["status"]) == Some("True"))
    };
    let condition = match root.str_at(&["status", "phase"]) {
        Some("Succeeded" | "Failed") => Condition::Finished,
        _ if root.at(&["metadata", "deletionTimestamp"]).is_some() => Condition::Ending,
        Some("Pending") => Condition::Pending,
        _ if is_ready() => Condition::Ready,
        _ => Condition::Unready,
    };
    let node = root.str_at(&["spec", "nodeName"]).map(str::to_owned);
    Some(Part::Pod(Found { owner: (namespace, kind, maker), name, node, condition, item }, object))
}

/// Labels of nodes that run the control plane, and are replaced by other means.
const CONTROL_PLANE: [&str; 2] = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

fn node(root: yaml::Node<'_>) -> Option<Node> {
    let labels = root.at(&["metadata", "labels"]).into_iter().flat_map(yaml::Node::entries);
    let labels: Vec<(String, String)> = labels
        .map(|entry| {
            let value = if let Value::Str(value) = entry.value.value() { value } else { "" };
            (entry.key.to_owned(), value.to_owned())
        })
        .collect();
    let taint = |taint: yaml::Node<'_>| {
        let part = |name| taint.str_at(&[name]).unwrap_or_default().to_owned();
        Taint { key: part("key"), value: part("value"), effect: part("effect") }
    };
    let taints = root.at(&["spec", "taints"]).into_iter().flat_map(yaml::Node::items).map(taint);
    let amounts = root.at(&["status", "allocatable"]).map(|node| node.entries().collect::<Vec<_>>());
    let room = amounts.map(|amounts| {
        let mut room = Room::default();
        for entry in amounts {
            let amount = match entry.value.value() {
                Value::Int(number) => number.saturating_mul(1000),
                Value::Str(text) => thousandths(text).unwrap_or(0),
                _ => 0,
            };
            match entry.key {
                "cpu" => room.cpu = amount,
                "memory" => room.memory = amount / 1000,
                "pods" => room.pods = amount / 1000,
                name if name.contains('/') => room.others.push((name.to_owned(), amount / 1000)),
                _ => {}
            }
        }
        room
    });
    Some(Node {
        name: root.str_at(&["metadata", "name"])?.to_owned(),
        stays: labels.iter().any(|(key, _)| CONTROL_PLANE.contains(&key.as_str())),
        labels,
        taints: taints.filter(|taint| taint.key != "node.kubernetes.io/unschedulable").collect(),
        room,
        is_cordoned: root.at(&["spec", "unschedulable"]).is_some_and(|node| node.value() == Value::Bool(true)),
    })
}
