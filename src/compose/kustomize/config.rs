//! `configurations`: more fields in which labels, names, images and references are.

use super::fields::Spec;
use super::format::{field, help, items, refused};
use super::references::{Reference, Target};
use crate::compose::value::{Node, Text};
use crate::model::Problem;

/// Fields that a project adds to those that are known.
#[derive(Clone, Debug, Default)]
pub(super) struct Config<'s> {
    pub(super) name_prefix: Vec<Spec<'s>>,
    pub(super) name_suffix: Vec<Spec<'s>>,
    pub(super) namespace: Vec<Spec<'s>>,
    pub(super) common_labels: Vec<Spec<'s>>,
    pub(super) labels: Vec<Spec<'s>>,
    pub(super) template_labels: Vec<Spec<'s>>,
    pub(super) common_annotations: Vec<Spec<'s>>,
    pub(super) images: Vec<Spec<'s>>,
    pub(super) replicas: Vec<Spec<'s>>,
    pub(super) variables: Vec<Spec<'s>>,
    pub(super) references: Vec<Reference<'s>>,
}

impl<'s> Config<'s> {
    /// Adds what a file of configurations says.
    pub(super) fn add(&mut self, file: &Node<'s>) {
        let lists = [
            ("namePrefix", &mut self.name_prefix),
            ("nameSuffix", &mut self.name_suffix),
            ("namespace", &mut self.namespace),
            ("commonLabels", &mut self.common_labels),
            ("labels", &mut self.labels),
            ("templateLabels", &mut self.template_labels),
            ("commonAnnotations", &mut self.common_annotations),
            ("images", &mut self.images),
            ("replicas", &mut self.replicas),
            ("varReference", &mut self.variables),
        ];
        for (name, list) in lists {
            let specs: Vec<_> = items(file, name).iter().map(Spec::read).collect();
            merge(list, specs);
        }
        for reference in items(file, "nameReference") {
            let get = |name| field(reference, name).and_then(Node::as_text).cloned().unwrap_or(Text::Written(""));
            let target = Target { group: get("group"), version: get("version"), kind: get("kind") };
            for spec in items(reference, "fieldSpecs") {
                self.references.push(Reference { target: target.clone(), field: Spec::read(spec) });
            }
        }
    }

    /// Adds those fields of the configuration that Argo publishes by which a Rollout and other objects find one another.
    /// Source: argo-rollouts `docs/features/kustomize/rollout-transform.yaml`.
    pub(super) fn add_rollouts(&mut self) {
        let field = |path| Spec::new("Rollout", path, true);
        merge(&mut self.replicas, vec![field("spec/replicas")]);
        merge(
            &mut self.common_labels,
            vec![field("spec/selector/matchLabels"), field("spec/template/metadata/labels")],
        );
        for (named, by, path) in [
            ("Rollout", "HorizontalPodAutoscaler", "spec/scaleTargetRef/name"),
            ("PersistentVolumeClaim", "Rollout", "spec/template/spec/volumes/persistentVolumeClaim/claimName"),
            ("Service", "Rollout", "spec/strategy/blueGreen/activeService"),
            ("Service", "Rollout", "spec/strategy/blueGreen/previewService"),
            ("Service", "Rollout", "spec/strategy/canary/canaryService"),
            ("Service", "Rollout", "spec/strategy/canary/stableService"),
        ] {
            let target = Target { group: "".into(), version: "".into(), kind: named.into() };
            self.references.push(Reference { target, field: Spec::new(by, path, false) });
        }
    }

    /// Adds what the OpenAPI definitions of custom kinds say about their fields, by the marks of `crds`.
    pub(super) fn add_definitions(&mut self, file: &Node<'s>) -> Result<(), Problem> {
        if file.get("apiVersion").is_some_and(|version| version.as_str().is_some()) {
            let problem =
                refused(file.place, "`crds` takes OpenAPI definitions, not the CustomResourceDefinition itself");
            return Err(help(problem, "name the file under `resources`"));
        }
        for entry in file.entries() {
            let has = |name: &str| properties(&entry.value).is_some_and(|fields| fields.get(name).is_some());
            if ["kind", "apiVersion", "metadata"].into_iter().all(has) {
                let kind = entry.key.rsplit('.').next().unwrap_or("").to_owned();
                self.add_marks(file, &entry.value, &kind, "", 0);
            }
        }
        Ok(())
    }

    fn add_marks(&mut self, all: &Node<'s>, of: &Node<'s>, kind: &str, path: &str, depth: usize) {
        /// Definitions may lead back to themselves.
        const DEEPEST: usize = 16;
        for entry in properties(of).map_or(&[][..], Node::entries) {
            let said = |name: &str| entry.value.get(name).and_then(Node::as_str);
            let path = if path.is_empty() { entry.key.to_string() } else { format!("{path}/{}", entry.key) };
            let spec = |path: String| Spec {
                kind: Text::from(kind.to_owned()),
                path: path.into(),
                ..Spec::new("", "", false)
            };
            if said("x-kubernetes-annotation").is_some() {
                merge(&mut self.common_annotations, vec![spec(path.clone())]);
            }
            if said("x-kubernetes-label-selector").is_some() {
                merge(&mut self.common_labels, vec![spec(path.clone())]);
            }
            if said("x-kubernetes-identity").is_some() {
                merge(&mut self.name_prefix, vec![spec(path.clone())]);
            }
            let target = said("x-kubernetes-object-ref-api-version").zip(said("x-kubernetes-object-ref-kind"));
            if let Some((version, kind)) = target {
                let name = said("x-kubernetes-object-ref-name-key").unwrap_or("name");
                let target =
                    Target { group: "".into(), version: version.to_owned().into(), kind: kind.to_owned().into() };
                self.references.push(Reference { target, field: spec(format!("{path}/{name}")) });
            }
            if let Some(next) = said("$ref").and_then(|name| all.get(name)).filter(|_| depth < DEEPEST) {
                self.add_marks(all, next, kind, &path, depth + 1);
            }
        }
    }

    /// Takes over what a base has: configurations reach upwards.
    pub(super) fn take(&mut self, other: &Self) {
        merge(&mut self.name_prefix, other.name_prefix.clone());
        merge(&mut self.name_suffix, other.name_suffix.clone());
        merge(&mut self.namespace, other.namespace.clone());
        merge(&mut self.common_labels, other.common_labels.clone());
        merge(&mut self.labels, other.labels.clone());
        merge(&mut self.template_labels, other.template_labels.clone());
        merge(&mut self.common_annotations, other.common_annotations.clone());
        merge(&mut self.images, other.images.clone());
        merge(&mut self.replicas, other.replicas.clone());
        merge(&mut self.variables, other.variables.clone());
        for reference in &other.references {
            let is_known = |known: &Reference<'_>| known.target == reference.target && known.field == reference.field;
            if !self.references.iter().any(is_known) {
                self.references.push(reference.clone());
            }
        }
    }
}

/// The fields of a definition.
fn properties<'n, 's>(definition: &'n Node<'s>) -> Option<&'n Node<'s>> {
    field(definition, "schema").unwrap_or(definition).get("properties")
}

fn merge<'s>(list: &mut Vec<Spec<'s>>, new: Vec<Spec<'s>>) {
    for spec in new {
        if !list.contains(&spec) {
            list.push(spec);
        }
    }
}
