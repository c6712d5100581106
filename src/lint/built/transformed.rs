//! Help where the files fit together and the build has spoilt that: by labels and names for all, or by a list that a
//! patch replaces. Kustomize knows the fields of Kubernetes' own kinds only.

use super::carry::{Carrier, mapping_at};
use crate::cluster::is_kustomization;
use crate::compose::kustomize::OTHER_WORKLOADS;
use crate::compose::places::Piece;
use crate::document::Document;
use crate::finding::Finding;
use crate::lint::locate::object_at;
use crate::model::{AutoscalerKind, Body, Field, Label, Object, Selector, WorkloadKind};
use crate::source::Span;
use crate::words::{OR_ON_PODS, list, noted};

/// Where a label for all belongs that no selector is to have.
pub(super) const OUT_OF_SELECTORS: &str =
    "out of all selectors: let the kustomization set it by `labels` without `includeSelectors`";

impl Carrier<'_> {
    /// What to do about a finding in an object, if that is its cause. `container` is the one that it is about.
    pub(super) fn help_with_build(
        &self,
        rule: &str,
        finding: &Finding,
        object: &Object,
        container: Option<&str>,
    ) -> Option<String> {
        let help = finding.help.as_deref()?;
        let other = || object_at(&self.world.file, finding.related.first()?.span);
        let lost = |field| {
            self.lost_with_list(object, finding.span, container?, field).or_else(|| self.gone_with_list(object, help))
        };
        if let Some(help) = self.quotes_kept(rule, finding.span) {
            return Some(help);
        }
        match rule {
            "service-selects-nothing" | "pdb-selects-nothing" => {
                let (selector, other) = (object.selector()?, other()?);
                self.labels_miss_pods(selector, other, help).or_else(|| self.label_taken_away(selector, other, help))
            }
            "pdb-overlap" => {
                self.selectors_made_one([object, other()?]).or_else(|| self.budget_of_base([object, other()?], help))
            }
            "sibling-stops-before-drain" if help.starts_with("move ") => {
                self.patched_container(object, container?, help)
            }
            "misspelled-field" => self.selector_added(object, finding.span),
            "autoscaler-target-missing" => self.target_renamed(object, other()?, help),
            "object-rejected" => self
                .name_spoilt(object, finding.span)
                .or_else(|| self.port_added(object, finding.span))
                .or_else(|| self.second_value(object, finding.span)),
            "service-target-port-unresolved" => {
                let other = other()?;
                let Body::Workload(workload) = &other.body else { return None };
                let mut all = workload.template.as_ref()?.spec.containers.iter();
                all.find_map(|it| self.lost_with_list(other, it.name.value_place()?, it.name(), &["ports"]))
                    .or_else(|| self.gone_with_list(other, help))
            }
            "missing-readiness-probe" => lost(&["readinessProbe"]),
            "missing-prestop-delay" | "direct-pod-lb-drain-too-short" => lost(&["lifecycle", "preStop"]),
            _ => None,
        }
    }

    /// Labels for all have reached a selector and a workload, and not its pods.
    fn labels_miss_pods(&self, selector: &Selector, object: &Object, help: &str) -> Option<String> {
        // A budget may be better off without these pods, or need more than them.
        let mends_selector = ["remove `", "select ", "write `"].iter().any(|verb| help.starts_with(verb));
        let more = help.find("; ").and_then(|at| help.get(at..)).unwrap_or("");
        let Body::Workload(workload) = &object.body else { return None };
        let pods = &workload.template.as_ref()?.labels;
        let is_lacked = |it: &&Label| pods.value(&it.key) != it.value.known().map(String::as_str);
        let lacked: Vec<&Label> = selector.labels.entries.iter().filter(is_lacked).collect();
        let origin = |it: &Label| it.value.value_place().map(|place| self.world.origin(place));
        let is_for_all = |it: &&Label| object.metadata.labels.entries.iter().any(|own| origin(own) == origin(it));
        let has_cause = !lacked.is_empty() && lacked.iter().all(is_for_all);
        let is_selected = |it: &&Label| workload.selector.iter().any(|own| own.labels.value(&it.key).is_some());
        let both = if lacked.iter().any(is_selected) { " and the `selector`" } else { "" };
        let keys: Vec<String> = lacked.iter().map(|it| format!("`{}`", it.key)).collect();
        let (keys, kind) = (list(&keys), &object.kind.value);
        let is_unknown = OTHER_WORKLOADS.contains(&kind.as_str());
        (is_unknown && has_cause && mends_selector).then(|| {
            if lacked.iter().all(|it| it.key.ends_with("version")) {
                return format!("keep {keys}, which changes with a release, {OUT_OF_SELECTORS}{more}");
            }
            format!(
                "Kustomize labels no pods of a {kind}: where a kustomization sets {keys}, write the same into the pod \
                 template{both} by a patch{more}"
            )
        })
    }

    /// The pods have all that a selector asks for in their file, and lose a label by a patch.
    fn label_taken_away(&self, selector: &Selector, object: &Object, help: &str) -> Option<String> {
        let Body::Workload(written) = &self.unbuilt(object.span)?.body else { return None };
        let pods = &written.template.as_ref()?.labels;
        let had_all = selector.wanted().all(|(key, value)| pods.value(key) == Some(value));
        let step = help.strip_suffix(OR_ON_PODS).filter(|_| had_all)?;
        Some(format!("{step}: a patch takes it from the pods"))
    }

    /// Two budgets select by different values in their files, and by one in the end.
    fn selectors_made_one(&self, budgets: [&Object; 2]) -> Option<String> {
        let ([one, other], [first, second]) =
            (budgets.map(Object::selector), budgets.map(|it| self.unbuilt(it.span)?.selector()));
        let (one, other, first, second) = (one?, other?, first?, second?);
        let (key, _) = first.wanted().find(|&(key, value)| {
            second.labels.value(key).is_some_and(|it| it != value)
                && one.labels.value(key).is_some_and(|it| other.labels.value(key) == Some(it))
        })?;
        let has_minimum = |it: &&Object| matches!(&it.body, Body::Budget(it) if !it.min_available.is_absent());
        let more =
            if budgets.iter().any(has_minimum) { "; `minAvailable` has to be below the number of these" } else { "" };
        Some(format!(
            "a kustomization overwrites `{key}`, by which they differ: give the pods of each another label of their own, \
             and then its selector{more}"
        ))
    }

    /// An overlay adds a budget beside that of its base.
    fn budget_of_base(&self, [own, other]: [&Object; 2], help: &str) -> Option<String> {
        let note = format!("other overlays may need `{}`: do that to it only by a patch", other.name());
        (self.is_of_base(other)? && !self.is_of_base(own)?).then(|| noted(help, &note))
    }

    /// A number is refused as a text, and its file has it without quotes.
    fn quotes_kept(&self, rule: &str, place: Span) -> Option<String> {
        const OF_VALUES: &[&str] = &["object-rejected", "pdb-rejected", "update-strategy-rejected", "wrong-type"];
        let place = OF_VALUES.contains(&rule).then_some(place)?;
        let built = self.text().get(place.bytes())?.rsplit(' ').next()?;
        let written = self.written(self.world.origin(place))?.rsplit(' ').next()?;
        (written.parse::<i64>().is_ok() && built == format!("\"{written}\"")).then(|| {
            "take the quotes off the value that this replaces, or write it by a JSON patch: Kustomize keeps them"
                .to_owned()
        })
    }

    /// A patch gives the variable at a place a value in the other way than its base does.
    fn second_value(&self, object: &Object, place: Span) -> Option<String> {
        let file_of = |key| {
            let mut pieces = self.pieces_of(place).iter();
            Some(pieces.find(|it| self.text().get(it.start as usize..it.end as usize) == Some(key))?.place.source)
        };
        let base = self.world.origin(object.span).source;
        let (patch, old) = match (file_of("value")?, file_of("valueFrom")?) {
            (one, patch) if one == base && patch != base => (patch, "value"),
            (patch, other) if other == base && patch != base => (patch, "valueFrom"),
            _ => return None,
        };
        let patch = &self.project.file(patch)?.source.path;
        Some(format!(
            "take `{old}` away in `{patch}`, which adds the other one: by `{old}: null`, or `op: remove` in a JSON patch"
        ))
    }

    /// A container is to move to another list, and a patch looks for it where it is.
    fn patched_container(&self, object: &Object, container: &str, help: &str) -> Option<String> {
        let (base, item) = (self.world.origin(object.span).source, format!("name: {container}"));
        let names_it =
            |text: &str| text.contains("/containers/") || text.contains("containers:") && text.contains(&item);
        let mut patches = self.files(object.span).filter(|id| *id != base).filter_map(|id| self.project.file(id));
        let patch = &patches.find(|file| file.whole_text().is_some_and(names_it))?.source.path;
        Some(noted(help, &format!("and in patches that go by its name or by places in `containers`, as `{patch}` may")))
    }

    /// Labels for all give a selector to each `Service`, also to that of Knative.
    fn selector_added(&self, object: &Object, place: Span) -> Option<String> {
        let is_it = matches!(&object.body, Body::Workload(it) if it.kind == WorkloadKind::KnativeService)
            && self.text().get(place.bytes())? == "selector"
            && is_kustomization(self.project.file(self.world.origin(place).source)?.source.location());
        let help = "Kustomize adds it with these labels, and a Service of Knative has none: take `/spec/selector` away by \
                    `op: remove` in `patchesJson6902`, which comes after them";
        is_it.then(|| help.to_owned())
    }

    /// An autoscaler in a base has the name that its workload has there.
    fn target_renamed(&self, autoscaler: &Object, workload: &Object, help: &str) -> Option<String> {
        let Body::Autoscaler(body) = &autoscaler.body else { return None };
        let (name, written) = (workload.name(), self.unbuilt(workload.span)?.name());
        let step = format!("`name: {name}`");
        (name != written && self.is_of_base(autoscaler)? && help.contains(&step)).then_some(())?;
        let by_patch = format!("where a kustomization renames the workload, as to `{name}`, patch this name, too");
        let rest = if body.target.as_ref()?.name.known()? != written {
            help.replacen(&step, &format!("`name: {written}`"), 1)
        } else if help.contains(&format!("write {step}")) {
            return Some(help.replacen(&format!("write {step}"), &by_patch, 1));
        } else {
            help.replacen(&format!(" and {step}"), "", 1)
        };
        let follows = body.kind == AutoscalerKind::Horizontal && !OTHER_WORKLOADS.contains(&workload.kind.as_str());
        Some(if follows { rest } else { format!("{rest}; {by_patch}") })
    }

    /// A name is valid without its prefix or suffix.
    fn name_spoilt(&self, object: &Object, place: Span) -> Option<String> {
        let is_valid = |name: &str| name.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-'));
        let written = self.unbuilt(object.span)?;
        let is_it = object.metadata.name.value_place() == Some(place)
            && written.span.contains(self.world.origin(place))
            && is_valid(written.name())
            && !is_valid(object.name());
        is_it.then(|| {
            format!("correct the `namePrefix` or `nameSuffix` that a kustomization adds to `{}`", written.name())
        })
    }

    /// The name at a place is that of two ports, one of a patch: ports are merged by their numbers.
    fn port_added(&self, object: &Object, place: Span) -> Option<String> {
        let lists: Vec<Vec<&Field<String>>> = match &object.body {
            Body::Service(service) => vec![service.ports.iter().map(|port| &port.name).collect()],
            Body::Workload(workload) => {
                let containers = workload.template.as_ref()?.spec.containers.iter();
                containers.map(|it| it.ports.iter().map(|port| &port.name).collect()).collect()
            }
            _ => return None,
        };
        let is_own = |place| self.world.origin(object.span).contains(self.world.origin(place));
        lists.iter().find_map(|names| {
            let name = names.iter().find(|it| it.value_place() == Some(place))?.known();
            let mut places = names.iter().filter(|it| it.known() == name).filter_map(|it| it.value_place());
            let help = "a patch adds one beside the other: give the new one another name, or change the number of the old \
                        one by `op: replace` of a JSON patch";
            places.any(|other| is_own(other) != is_own(place)).then(|| help.to_owned())
        })
    }

    /// A container at a place has what it lacks, the field at a path, in the list that a patch has replaced.
    fn lost_with_list(&self, object: &Object, place: Span, container: &str, path: &[&str]) -> Option<String> {
        let places = &self.world.rendering.places;
        let field = |piece: Piece, key: &str| Some(places.entry(self.text(), &(piece.start..piece.end), key)?.1);
        let pod = ["spec", "template", "spec"].into_iter().try_fold(self.piece(object.span)?, field)?;
        if pod.place.contains(field(pod, "containers")?.place) {
            return None;
        }
        let base = &self.project.file(pod.place.source)?.source;
        let document = Document::around(base, pod.place)?;
        let mut all = mapping_at(&document, pod.place)?.get("containers")?.value.items();
        let old = all.find(|it| it.get("name").and_then(|name| name.value.as_str()) == Some(container))?;
        path.iter().try_fold(old, |node, key| Some(node.get(key)?.value))?;
        let new = *places.all_around(&self.world.range(place), pod.end).find(|it| field(**it, "name").is_some())?;
        let lost = old.entries().filter(|it| field(new, it.key).is_none());
        let lost: Vec<String> = lost.map(|it| format!("`{}`", it.key)).collect();
        field(new, path.first()?).is_none().then(|| {
            format!(
                "a patch replaces the list of containers in `{}`, so that `{container}` loses {}: write it in full there, \
                 or change single fields by a JSON patch",
                base.path,
                lost.join(", ")
            )
        })
    }

    /// A patch has put other containers in the place of one that the base has, in a kind whose lists are not merged.
    fn gone_with_list(&self, object: &Object, help: &str) -> Option<String> {
        let written = self.unbuilt(object.span).filter(|_| OTHER_WORKLOADS.contains(&object.kind.as_str()))?;
        let (Body::Workload(built), Body::Workload(base)) = (&object.body, &written.body) else { return None };
        let (all, first) =
            (&built.template.as_ref()?.spec.containers, base.template.as_ref()?.spec.containers.first()?);
        let is_gone = all.iter().all(|it| it.name() != first.name() && it.image.known() != first.image.known());
        is_gone.then(|| {
            format!(
                "a patch replaces the list of containers, so that `{}` is gone: write it there, too, or add to the list by a \
                 JSON patch; if that is meant, {help}",
                first.name()
            )
        })
    }

    /// Whether an object comes from another kustomization than the one that was built.
    fn is_of_base(&self, object: &Object) -> Option<bool> {
        let file = self.project.file(self.world.origin(object.span).source)?;
        Some(self.world.folder.as_deref()? != self.project.worlds?.user_of(file.source.location()))
    }
}
