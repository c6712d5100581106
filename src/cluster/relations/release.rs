//! Labels whose values change with every release, in selectors.

use super::lookup::Selected;
use super::select::{Match, matches};
use crate::cluster::platform::image::{Image, is_sidecar};
use crate::cluster::{Cluster, ContainerRef, Distance, Of, WorkloadRef};
use crate::model::{Labels, Object, Operator, Selector, Service, ServicePort, WorkloadKind};
use crate::source::Span;

/// The last parts of keys in which the pods of many applications agree, also of those that are written elsewhere.
const OF_MANY: &[&str] = &["env", "environment", "heritage", "managed-by", "part-of", "stage", "team", "tier", "track"];

/// The last parts of keys that hold a version, in the spelling with dashes.
/// Source: https://kubernetes.io/docs/concepts/overview/working-with-objects/common-labels/,
/// https://helm.sh/docs/chart_best_practices/labels/, and the names that build pipelines use.
const VERSION_KEYS: &[&str] = &[
    "app-version",
    "appversion",
    "build",
    "build-id",
    "build-number",
    "chart",
    "chart-version",
    "commit",
    "commit-sha",
    "git-commit",
    "git-sha",
    "image-tag",
    "release-version",
    "revision",
    "sha",
    "tag",
    "version",
];
/// Labels that controllers give each revision. Source: kubernetes `pkg/apis/apps/types.go`.
const HASH_KEYS: &[&str] = &["controller-revision-hash", "pod-template-hash"];
/// Values that stand for a slot or a moving tag, not for a release.
const SLOTS: &[&str] = &[
    "active",
    "blue",
    "canary",
    "dev",
    "develop",
    "green",
    "latest",
    "main",
    "master",
    "preview",
    "primary",
    "prod",
    "production",
    "stable",
    "staging",
    "test",
];

/// A label of a selector that does not outlive a release.
pub struct ReleaseLabel<'c> {
    /// Its key.
    pub key: &'c str,
    /// Its value.
    value: &'c str,
    /// What the selector asks for: `version: 1.2.0`, or `version In [1.2.0]`.
    pub written: String,
    /// Where it asks.
    pub place: Span,
    /// Whether it is only a major version, `v1`, which rarely changes.
    pub major: bool,
    /// Whether it certainly changes with the next release: it says the same as an image's tag, or is set by a chart or a
    /// controller. Other labels with a version may have been forgotten long ago.
    pub moves: bool,
    /// Whether the selector has other requirements that tell an application, and selects no more pods of these manifests by them alone.
    pub dispensable: bool,
    /// The pods that the selector matches now.
    pub workload: Option<WorkloadRef<'c>>,
}

impl ReleaseLabel<'_> {
    /// What a selector asks for by all of these labels, for a sentence.
    pub fn all_written(all: &[Self]) -> String {
        let written: Vec<String> = all.iter().map(|label| format!("`{}`", label.written)).collect();
        written.join(" and ")
    }
}

impl Cluster<'_> {
    /// The labels of a Service's selector that change with a release of the pods behind it.
    ///
    /// Not those that tell two versions of an application apart, those of a Service or a workload with the version in its
    /// name, as the next release has another one, and those of pods that no new ones take the place of. Nor those that the workload's
    /// own selector holds as well, where Flux applies both: it tries all objects before it applies any, and the refusal of
    /// this one leaves the Service as it is.
    /// Source: `fluxcd/pkg/ssa/manager_apply.go`, `ApplyAll`.
    pub fn release_labels_of_service<'c>(
        &'c self,
        service: Of<'c, Service>,
    ) -> impl Iterator<Item = ReleaseLabel<'c>> + 'c {
        let external = service.kind.known().is_some_and(|kind| kind == "ExternalName");
        let written = !service.object.metadata.owned && !external && !self.is_rewritten_by_flagger(service);
        let workload = self.workloads_of_service(service).find(WorkloadRef::is_rolled_out);
        let has_rollout = workload.is_some() || self.workloads_of_service(service).next().is_none();
        let selector = service.body.selector.as_ref().filter(move |_| written && has_rollout);
        selector
            .into_iter()
            .flat_map(move |selector| self.release_labels(service.object, selector, workload))
            .filter(move |label| !has_in_name(service.object, label.value))
            .filter(move |label| !label.workload.is_some_and(|workload| has_in_name(workload.object, label.value)))
            .filter(move |label| !label.workload.is_some_and(|workload| self.is_for_one(service, workload, label.key)))
            .filter(move |label| !label.workload.is_some_and(|workload| switches_colours(service, workload)))
            .filter(move |label| !self.owner.is_for_flux || self.is_chart || self.keeps_label(label).is_none())
    }

    /// The workload whose own selector holds a label of a Service's as well, and can never change.
    pub fn keeps_label<'c>(&'c self, label: &ReleaseLabel<'c>) -> Option<WorkloadRef<'c>> {
        label.workload.filter(|workload| self.release_labels_of_workload(*workload).any(|own| own.key == label.key))
    }

    /// Whether another Service leads to the same port of the same pods whatever one of their labels is, so that this one
    /// is there for those with one value.
    fn is_for_one(&self, service: Of<'_, Service>, workload: WorkloadRef<'_>, key: &str) -> bool {
        let leads = |other: Of<'_, Service>, port: &ServicePort| {
            let mut ports = other.body.ports.iter().filter_map(|port| port.port.known());
            port.port.known().is_some_and(|port| ports.any(|its| its == port))
        };
        self.services_of(workload).filter(|other| other.id != service.id && !other.is_headless()).any(|other| {
            let asks = other.body.selector.iter().flat_map(Selector::wanted).any(|(wanted, _)| wanted == key);
            !asks && service.body.ports.iter().any(|port| leads(other, port))
        })
    }

    /// The labels of a workload's own, immutable selector that change with its releases; not where its name changes, too.
    /// Source: kubernetes `pkg/apis/apps/validation/validation.go`, `ValidateDeploymentUpdate` and its siblings.
    pub fn release_labels_of_workload<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
    ) -> impl Iterator<Item = ReleaseLabel<'c>> + 'c {
        use WorkloadKind::{DaemonSet, Deployment, ReplicaSet, StatefulSet};
        let immutable = matches!(workload.kind, Deployment | StatefulSet | DaemonSet | ReplicaSet);
        let selector =
            workload.body.selector.as_ref().filter(move |_| immutable && !workload.is_versioned_by_spinnaker());
        selector
            .into_iter()
            .flat_map(move |selector| self.release_labels(workload.object, selector, Some(workload)))
            // A major version is part of the design more often than of a release. The hash is what a Deployment adds to
            // its ReplicaSets.
            .filter(move |label| !label.major && (workload.kind != ReplicaSet || label.key != "pod-template-hash"))
            .filter(move |label| !has_in_name(workload.object, label.value))
    }

    /// Whether a workload is one half of a blue-green pair. Of these the one is updated that has no clients.
    pub(in crate::cluster) fn has_other_colour(&self, workload: WorkloadRef<'_>) -> bool {
        workload.colour().is_some_and(|colour| {
            let stem = workload.object.name().trim_end_matches(colour);
            self.has_neighbour_called(workload, &format!("{stem}{}", if colour == "blue" { "green" } else { "blue" }))
        })
    }

    /// Whether a workload tries a release beside the one that it is called after.
    pub(in crate::cluster) fn is_canary(&self, workload: WorkloadRef<'_>) -> bool {
        workload.object.name().strip_suffix("-canary").is_some_and(|stem| {
            self.has_neighbour_called(workload, stem) || self.has_neighbour_called(workload, &format!("{stem}-stable"))
        })
    }

    fn has_neighbour_called(&self, workload: WorkloadRef<'_>, name: &str) -> bool {
        self.workloads_named(name).any(|other| self.distance(other.object, workload.object) <= Distance::Near)
    }

    /// Whether a version in a Service's selector may tell releases apart that are not both to be seen, or are alike for now.
    pub fn may_choose_release(&self, service: Of<'_, Service>) -> bool {
        let Some(mut rest) = service.selector.as_ref().map(lasting) else { return false };
        let versions: Vec<&str> = self.release_labels_of_service(service).map(|label| label.key).collect();
        rest.labels.entries.retain(|label| !versions.contains(&label.key.as_str()));
        let around = self.selected_around(service.object, &rest).map(|(it, ..)| it);
        let mut names = around.chain(self.selected_anywhere(service.object, &rest)).map(|it| it.object.name());
        // A name that is filled in may be another one for each release.
        names.next().is_some_and(|first| first.is_empty() || names.any(|other| other != first))
            || self.has_job_maker_near(service.object)
            || self.strangers(service.object, &rest).next().is_some()
            || self.has_unread_pods(service.object)
    }

    fn release_labels<'c>(
        &'c self,
        from: &'c Object,
        selector: &'c Selector,
        workload: Option<WorkloadRef<'c>>,
    ) -> impl Iterator<Item = ReleaseLabel<'c>> + 'c {
        let plain = selector.labels.entries.iter().filter_map(|label| {
            let value = label.value.known()?.as_str();
            Some(Wanted { key: &label.key, value, in_expression: false, place: label.place() })
        });
        // With several values, the selector outlives at least the next release.
        let expressions = selector.expressions.iter().filter_map(|expression| {
            let ([value], Some(Operator::In)) = (expression.values.as_slice(), expression.operator.known()) else {
                return None;
            };
            let (key, value) = (expression.key.known()?.as_str(), value.known()?.as_str());
            Some(Wanted { key, value, in_expression: true, place: expression.place.span })
        });
        plain.chain(expressions).filter_map(move |wanted| {
            let pace = pace(wanted.key, wanted.value, |value| self.is_image_tag(workload, value))
                .or_else(|| is_chart_in(&selector.labels, wanted.value).then_some(Pace::Release))?;
            let rest = without(selector, &wanted);
            let around = self.selected_around(from, &rest);
            let beside: Vec<_> = around.filter(|(other, ..)| self.may_run_beside(from, *other, workload)).collect();
            if self.has_other_version(&beside, &wanted, workload.filter(|_| pace == Pace::Release)) {
                return None;
            }
            // With all that change it may be the only label that tells these pods from others.
            let lasting = without(&lasting(selector), &wanted);
            let is_own = |key: &str| !OF_MANY.contains(&key.rsplit('/').next().unwrap_or(key));
            let others = lasting.labels.entries.iter().any(|it| is_own(&it.key)) || !lasting.expressions.is_empty();
            let around = self.selected_around(from, &lasting);
            let mut beside = around.filter(|(other, ..)| self.may_run_beside(from, *other, workload));
            Some(ReleaseLabel {
                key: wanted.key,
                value: wanted.value,
                dispensable: others && beside.all(|(_, labels, _)| matches(selector, labels) == Match::Yes),
                written: wanted.written(),
                place: wanted.place,
                major: pace == Pace::Major,
                // `1.0` is what people write who never count releases, in the tag as in the label, and `lts` stays.
                moves: is_set_by_tool(wanted.key)
                    || holds_version(wanted.key)
                        && wanted.value.trim_start_matches('v') != "1.0"
                        && wanted.value.contains(|it: char| it.is_ascii_digit())
                        && self.is_of_image(workload, wanted.value)
                        && !self.is_line_of_store(workload, wanted.value),
                workload,
            })
        })
    }

    /// Whether a version names a line of a database's releases, which stays for years: `16`, `8.0`.
    fn is_line_of_store(&self, workload: Option<WorkloadRef<'_>>, value: &str) -> bool {
        value.matches('.').count() < 2 && workload.is_some_and(|it| self.store_of(it).is_some())
    }

    /// Whether a value is the version of a workload's image: `2.4.1` of `shop:v2.4.1-alpine`.
    fn is_of_image(&self, workload: Option<WorkloadRef<'_>>, value: &str) -> bool {
        let bare = |text: &str| text.strip_prefix('v').unwrap_or(text).to_owned();
        let value = bare(value);
        workload.is_some_and(|workload| {
            let images = self.containers(workload).filter_map(|container| container.container.image());
            images.filter_map(|image| Image::parse(image).tag).map(bare).any(|tag| {
                tag.strip_prefix(value.as_str())
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with(['-', '+', '_']))
                    || value.strip_prefix(tag.as_str()).is_some_and(|rest| rest.starts_with(['-', '+', '_']))
            })
        })
    }

    fn is_image_tag(&self, workload: Option<WorkloadRef<'_>>, value: &str) -> bool {
        workload.is_some_and(|workload| {
            let mut images = self.containers(workload).filter_map(|container| container.container.image());
            images.any(|image| Image::parse(image).tag == Some(value))
        })
    }

    /// Whether a workload near an object may run at the same time as the one that the object selects. In a folder of
    /// alternatives one of the same name takes its place, and one of another name comes beside it.
    fn may_run_beside(&self, from: &Object, other: WorkloadRef<'_>, selected: Option<WorkloadRef<'_>>) -> bool {
        self.distance(other.object, from) <= Distance::Near
            || selected.is_some_and(|selected| selected.object.name() != other.object.name())
    }

    /// Whether some pods that a selector would match but for one label have another value of it. For a release only pods
    /// of the same application count: its version is no version of the database beside it.
    fn has_other_version(&self, pods: &[Selected<'_>], wanted: &Wanted<'_>, of: Option<WorkloadRef<'_>>) -> bool {
        pods.iter().any(|(workload, labels, found)| {
            let other = labels.value(wanted.key).filter(|value| *value != wanted.value);
            other.is_some()
                && *found == Match::Yes
                && of.is_none_or(|of| {
                    self.share_an_image(of, *workload)
                        || self.share_a_port(of, *workload) && are_namesakes(of, *workload)
                })
        })
    }

    /// Whether two workloads run the same program, in whatever version.
    fn share_an_image(&self, a: WorkloadRef<'_>, b: WorkloadRef<'_>) -> bool {
        self.repositories(a).any(|image| self.repositories(b).any(|other| other == image))
    }

    fn share_a_port(&self, a: WorkloadRef<'_>, b: WorkloadRef<'_>) -> bool {
        let first = |of: WorkloadRef<'_>| self.main_container(of)?.ports.first()?.port.known().copied();
        first(a).is_some_and(|port| first(b) == Some(port))
    }

    fn repositories<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = &'c str> {
        self.containers(workload).filter(|container| !is_sidecar(container)).filter_map(ContainerRef::repository)
    }
}

impl WorkloadRef<'_> {
    /// Which half of a blue-green pair it is, by the end of its name.
    pub(super) fn colour(&self) -> Option<&'static str> {
        let (_, last) = self.object.name().rsplit_once('-')?;
        ["blue", "green"].into_iter().find(|colour| *colour == last)
    }
}

/// Whether one workload is called after the other, as its successor is: `api` and `api-go`.
fn are_namesakes(a: WorkloadRef<'_>, b: WorkloadRef<'_>) -> bool {
    a.object.name().starts_with(b.object.name()) || b.object.name().starts_with(a.object.name())
}

/// Whether a Service has nothing but a version to choose between such halves.
fn switches_colours(service: Of<'_, Service>, workload: WorkloadRef<'_>) -> bool {
    let mut wanted = service.body.selector.iter().flat_map(Selector::wanted);
    workload.colour().is_some_and(|colour| !wanted.any(|(_, value)| value.ends_with(colour)))
}

/// One value of one label that a selector asks for.
struct Wanted<'c> {
    key: &'c str,
    value: &'c str,
    /// Whether it is one of `matchExpressions`.
    in_expression: bool,
    place: Span,
}

impl Wanted<'_> {
    fn written(&self) -> String {
        let Self { key, value, .. } = self;
        if self.in_expression { format!("{key} In [{value}]") } else { format!("{key}: {value}") }
    }
}

/// A selector without what it wants of one label.
fn without(selector: &Selector, wanted: &Wanted<'_>) -> Selector {
    let mut rest = selector.clone();
    rest.labels.entries.retain(|other| other.key != wanted.key);
    rest.expressions.retain(|other| other.key.known().is_none_or(|key| key != wanted.key));
    rest
}

/// A selector without the labels that change with every release.
pub(in crate::cluster) fn lasting(selector: &Selector) -> Selector {
    Selector { labels: lasting_labels(&selector.labels), ..selector.clone() }
}

/// Labels without those that change with every release.
pub(in crate::cluster) fn lasting_labels(labels: &Labels) -> Labels {
    let mut rest = labels.clone();
    let changes =
        |value: &String, key: &str| pace(key, value, |_| false) == Some(Pace::Release) || is_chart_in(labels, value);
    rest.entries.retain(|label| label.value.known().is_none_or(|value| !changes(value, &label.key)));
    rest
}

/// Whether no label changes with a release.
pub(in crate::cluster) fn all_last(labels: &Labels) -> bool {
    lasting_labels(labels).entries.len() == labels.entries.len()
}

/// How often a label's value changes.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
enum Pace {
    Release,
    Major,
}

/// The last part of a label's key, in the spelling with dashes.
pub(super) fn last_part(key: &str) -> String {
    key.rsplit('/').next().unwrap_or(key).to_lowercase().replace(['_', '.'], "-")
}

/// Whether a value is the chart with its version that one of some labels names: others may repeat it.
fn is_chart_in(labels: &Labels, value: &str) -> bool {
    ["helm.sh/chart", "chart"]
        .iter()
        .any(|key| labels.value(key) == Some(value) && pace(key, value, |_| false).is_some())
}

/// Whether a label is written anew for each release by a chart, a pipeline or a controller.
fn is_set_by_tool(key: &str) -> bool {
    let key = last_part(key);
    HASH_KEYS.contains(&key.as_str()) || !key.ends_with("version") && VERSION_KEYS.contains(&key.as_str())
}

/// Whether a label is there for a version, by its key.
fn holds_version(key: &str) -> bool {
    VERSION_KEYS.contains(&last_part(key).as_str())
}

/// Whether a label has a value that a release changes.
pub(crate) fn names_release(key: &str, value: &str) -> bool {
    pace(key, value, |_| false).is_some()
}

fn pace(key: &str, value: &str, is_image_tag: impl Fn(&str) -> bool) -> Option<Pace> {
    let key = last_part(key);
    if HASH_KEYS.contains(&key.as_str()) {
        return Some(Pace::Release);
    }
    // `java25-latest` moves on without its label.
    let slot = value.rsplit('-').next().unwrap_or(value);
    if SLOTS.contains(&value) || SLOTS.contains(&slot) {
        return None;
    }
    if !VERSION_KEYS.contains(&key.as_str()) {
        // `release: 2024.11.3` beside an image with that tag, but not `tier: 2`.
        return (is_version(value) && is_image_tag(value)).then_some(Pace::Release);
    }
    if key.starts_with("chart") {
        // `web-1.2.3`
        return value
            .match_indices(|c: char| c.is_ascii_digit())
            .any(|(at, _)| is_dotted(value, at))
            .then_some(Pace::Release);
    }
    let number = value.strip_prefix(['v', 'V']).unwrap_or(value);
    if !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()) {
        return Some(if number.len() < value.len() { Pace::Major } else { Pace::Release });
    }
    (is_version(value) || is_image_tag(value)).then_some(Pace::Release)
}

/// Whether a text looks like a version, a date or the hash of a commit.
fn is_version(value: &str) -> bool {
    let number = value.strip_prefix(['v', 'V']).unwrap_or(value);
    let hash = value.rsplit('-').next().unwrap_or(value);
    let is_hash = (7..=40).contains(&hash.len()) && hash.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    is_dotted(number, 0) || is_date(number) || is_hash
}

/// Whether `1.2` or more stands at a place of a text.
fn is_dotted(text: &str, at: usize) -> bool {
    let rest = text.get(at..).unwrap_or("");
    let after = rest.trim_start_matches(|c: char| c.is_ascii_digit());
    let digit = |text: &str| text.starts_with(|c: char| c.is_ascii_digit());
    digit(rest) && after.strip_prefix('.').is_some_and(digit)
}

/// `2024-01-31`, with anything behind it.
fn is_date(text: &str) -> bool {
    let mut parts = text.split(['-', '_']);
    let digits = |part: Option<&str>, length| {
        part.is_some_and(|part| part.len() == length && part.bytes().all(|byte| byte.is_ascii_digit()))
    };
    digits(parts.next(), 4) && digits(parts.next(), 2)
}

/// Whether an object is called after a version: `web-v2`, `web-1-4-0`, `mysql57`.
fn has_in_name(object: &Object, value: &str) -> bool {
    let value = value.to_lowercase().replace(['.', '_'], "-");
    let name = object.name().to_lowercase().replace(['.', '_'], "-");
    let number = value.strip_prefix('v').unwrap_or(&value);
    let is_joined = number.contains('-') && name.ends_with(&number.replace('-', ""));
    is_joined
        || [value.as_str(), number].iter().any(|version| {
            name.match_indices(version).any(|(at, _)| {
                let end = name.get(at + version.len()..).unwrap_or("");
                let start = name.get(..at).unwrap_or("");
                (end.is_empty() || end.starts_with('-')) && (start.ends_with(['-', 'v']) || start.is_empty())
            })
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_told_from_slots() {
        let pace = |key, value| pace(key, value, |_| false);
        for (key, value) in [
            ("app.kubernetes.io/version", "2.4.1"),
            ("version", "v1.2"),
            ("build", "9f3c2ab"),
            ("build", "1042"),
            ("helm.sh/chart", "minio-console-0.3.11"),
            ("git-sha", "main-9f3c2ab"),
            ("tag", "2024-01-31-1"),
            ("pod-template-hash", "x7z9"),
        ] {
            assert_eq!(pace(key, value), Some(Pace::Release), "{key}: {value}");
        }
        assert_eq!(pace("version", "v1"), Some(Pace::Major));
        assert_eq!(pace("version", "2"), Some(Pace::Release));
        for (key, value) in [
            ("version", "blue"),
            ("app.kubernetes.io/name", "9f3c2ab"),
            ("chart", "web"),
            ("rollouts-pod-template-hash", "9f3c2ab"),
            ("tag", "latest"),
            ("app.kubernetes.io/version", "java25-latest"),
        ] {
            assert_eq!(pace(key, value), None, "{key}: {value}");
        }
        assert_eq!(super::pace("tag", "spring", |tag| tag == "spring"), Some(Pace::Release));
        assert_eq!(super::pace("release", "2024.11.3", |_| true), Some(Pace::Release));
        assert_eq!(super::pace("tier", "2", |_| true), None);
    }
}
