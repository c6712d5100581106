//! Help in terms of patches and their bases.

use foldhash::HashMap;

use super::carry::Carrier;
use super::nulls;
use super::transformed::OUT_OF_SELECTORS;
use crate::cluster::{BY_SLEEP, FOR_MINIMUM, GRACE, is_kustomization};
use crate::compose::Copied;
use crate::finding::Finding;
use crate::lint::worlds::world::World;
use crate::lint::{File, locate};
use crate::model::{Body, Field, Object};
use crate::repair::Repair;
use crate::source::Span;
use crate::words::noted;

impl Carrier<'_> {
    /// What to do, where that takes away a field which a replacement names.
    pub(super) fn with_replacement(&self, finding: &Finding, object: Option<&Object>) -> Option<String> {
        let (help, object) = (finding.help.as_deref()?, object?);
        let removed = || finding.repair.iter().flat_map(Repair::removed).chain(super::taken_away(help));
        let Copied { field, path, .. } = self.world.rendering.copied.iter().find(|it| {
            removed().any(|field| field == it.field) && it.object.contains(self.world.origin(object.span))
        })?;
        let path = &self.project.file(path.source)?.source.path;
        Some(noted(help, &format!("a replacement in `{path}` needs `{field}`: change that first")))
    }

    /// What to do, where that takes away what a patch writes over another value: this one comes back then.
    pub(super) fn with_base(&self, help: String, finding: &Finding, object: Option<&Object>) -> String {
        let (place, repair) = (finding.span, finding.repair.as_ref());
        // The `count` of a kustomization wins over any `replicas`.
        let mut places = finding.related.iter().map(|it| it.span).chain([place]);
        let is_counted = places.any(|it| self.is_count(self.world.origin(it)));
        let help = if is_counted { help.replacen("set `replicas: ", "set `count: ", 1) } else { help };
        let origin = self.world.origin(place);
        if help.contains(FOR_MINIMUM) && self.remarks(place).any(|it| it.is_key() && self.is_inline_value(it.place)) {
            return format!(
                "{help}; if the chart has a `minAvailable` of its own, that comes back, and has to go there"
            );
        }
        let help = object.and_then(|it| self.with_other_layer(&help, it, place)).unwrap_or(help);
        let Some(object) = object.filter(|it| self.world.origin(it.span).source != origin.source) else { return help };
        let named = super::removed_by(&help);
        let is_of_line =
            ["remove it,", "remove the line", "remove the annotation"].iter().any(|it| help.starts_with(it))
                || help.ends_with(", remove it");
        let line = self.text().get(place.bytes());
        let marked = || line?.split(':').next();
        // Another value of these is right where it is.
        let at_fault = || marked().and_then(|key| if [GRACE, "paused"].contains(&key) { line } else { Some(key) });
        if let Some(field) = named.or_else(|| at_fault().filter(|_| is_of_line)) {
            return format!("{help}{}", self.removal(field, object, origin));
        }
        let help = if self.is_count(origin) { help } else { super::in_layer(&help) };
        if marked() == Some("volumeClaimTemplates") {
            return format!(
                "{help}, with all that the base has in that list, which it replaces; a StatefulSet that exists has to be created anew for that"
            );
        }
        // Another patch may have the field, too.
        let others = self.world.rendering.inputs.iter().filter(|id| **id != origin.source);
        let texts = others.map(|id| self.project.file(*id).and_then(File::whole_text));
        let comes_back = |key: &&str| texts.clone().any(|text| text.is_none_or(|text| text.contains(key)));
        let replaced = super::replaced(&help).filter(|_| repair.is_none());
        let removed = || repair.into_iter().flat_map(Repair::removed).chain(replaced).filter(comes_back);
        if let Some(field) = removed().next().filter(|_| matches!(self.key_before(origin), Some("path" | "value"))) {
            return noted(
                &help,
                &format!("in this patch, a field that replaces `{field}` takes `op: add`, and that one `op: remove`"),
            );
        }
        match nulls(&help, removed()) {
            Some(_) if self.is_label_for_all(origin) => noted(&help, &format!("and {OUT_OF_SELECTORS}")),
            Some(nulls) => noted(&help, &format!("in this patch, with {nulls}")),
            None => help,
        }
    }

    /// Help that changes what a patch decides, though the finding stands in another file: a hook, a strategy, or the grace period.
    fn with_other_layer(&self, help: &str, object: &Object, place: Span) -> Option<String> {
        let files = [place, object.span].map(|it| self.world.origin(it).source);
        let path_of = |id| Some(&self.project.file(id).filter(|_| !files.contains(&id))?.source.path);
        if help.contains(BY_SLEEP)
            && let Some((id, patch)) = self.files(place).find_map(|id| Some((id, path_of(id)?)))
        {
            if self.project.file(id).and_then(File::whole_text).is_some_and(|text| text.contains("/preStop/exec/")) {
                return Some(noted(help, &format!("by an operation in `{patch}`, in place of the one on its command")));
            }
            let hook = self.text().get(place.bytes())?;
            let action =
                ["tcpSocket", "httpGet"].into_iter().find(|it| hook.contains(&format!("{it}:"))).unwrap_or("exec");
            return Some(noted(help, &format!("in `{patch}`, with `{action}: null`")));
        }
        let Body::Workload(workload) = &object.body else { return None };
        if ["remove `rollingUpdate`", "remove the `rollingUpdate`"].iter().any(|it| help.contains(it)) {
            let patch = self.files(workload.strategy.rolling.as_ref()?.block.span).find_map(path_of)?;
            return Some(format!("{help}; `{patch}` writes to that block: change that, too"));
        }
        let grace = workload.template.as_ref()?.spec.grace_period.value_place()?;
        // Findings about the grace period itself show its place.
        let grace = (help.contains(GRACE) && !help.starts_with("set ")).then_some(grace)?;
        let patch = path_of(self.world.origin(grace).source)?;
        Some(noted(help, &format!("`{patch}` decides about the grace period")))
    }

    /// Whether a place of the files is among the values that a kustomization gives to a chart.
    fn is_inline_value(&self, place: Span) -> bool {
        let before = self.project.file(place.source).and_then(|file| file.whole_text()?.get(..place.start as usize));
        let since = before.and_then(|text| text.rsplit_once("valuesInline:"));
        since.is_some_and(|(_, rest)| !rest.lines().skip(1).any(|line| line.starts_with(char::is_alphabetic)))
    }

    /// Whether a place of the files is among the labels that a kustomization gives to all.
    fn is_label_for_all(&self, place: Span) -> bool {
        let before = || self.project.file(place.source)?.whole_text()?.get(..place.start as usize);
        let mut keys = before().into_iter().flat_map(str::lines).rev().map(|line| line.trim_start_matches([' ', '-']));
        keys.find(|line| line.trim_end().ends_with(':'))
            .is_some_and(|key| matches!(key.trim_end(), "commonLabels:" | "pairs:"))
    }

    /// What else it takes to be rid of an object's field that a patch or a kustomization writes at a place.
    fn removal(&self, field: &str, object: &Object, place: Span) -> String {
        let Some(base) = self.project.file(self.world.origin(object.span).source) else { return String::new() };
        let (path, key) = (&base.source.path, field.split(':').next().unwrap_or(field));
        let has_it = base.whole_text().is_none_or(|text| text.contains(key));
        let is_without_patch =
            |it: &World| it.rendering.inputs.contains(&base.id) && !it.rendering.inputs.contains(&place.source);
        // Without a number and without an autoscaler they have one pod.
        let is_needed =
            has_it && key == "replicas" && self.project.worlds.is_some_and(|it| it.built().any(is_without_patch));
        let text = self.project.file(place.source).and_then(File::whole_text).unwrap_or("");
        let here = match (self.key_before(place), only_one_below(text, place.start)) {
            _ if self.is_count(place) => "; for that, remove the whole item, which without `count` means 0".to_owned(),
            (Some("path" | "value"), _) | (_, Some("value:")) => {
                "; remove the whole operation, and the patch if it has no other".to_owned()
            }
            _ if is_needed => {
                return format!("; write `{key}: null` in its place: other overlays may need the number in `{path}`");
            }
            // Labels and annotations of a kustomization are no patch.
            (_, None | Some("commonAnnotations:" | "commonLabels:" | "kustomize:" | "pairs:")) => String::new(),
            (_, Some(above)) => format!(
                "; remove `{above}` above it, too, and each key that is then empty: left so, it takes away what `{path}` may have there"
            ),
        };
        if is_needed {
            return format!(
                "{here}, and add a patch with `{key}: null`, as other overlays may need the number in `{path}`"
            );
        }
        let patches = self.patches_with(key, base, object).filter(|file| file.id != place.source);
        let files = has_it.then_some(base).into_iter().chain(patches);
        let paths: Vec<String> = files.map(|file| format!("`{}`", file.source.path)).collect();
        if paths.is_empty() {
            here
        } else {
            format!("{here}; if {} has `{field}`, remove it there, too", paths.join(" or "))
        }
    }

    /// Whether a place of the files is the `count` of a kustomization: with its key where it makes the field `replicas`.
    fn is_count(&self, place: Span) -> bool {
        let key = || self.written(place)?.split(':').next();
        self.key_before(place).or_else(key).is_some_and(|key| key.trim_matches('"') == "count")
    }

    /// The key whose value begins at a place of the files.
    fn key_before(&self, place: Span) -> Option<&str> {
        let before = self.project.file(place.source)?.whole_text()?.get(..place.start as usize)?;
        let key = before.trim_end_matches(' ').strip_suffix(':')?.trim_end_matches('"');
        key.rsplit([' ', '{', '"', '\n']).next()
    }

    /// The patches and kustomizations that may write a key to an object of a file.
    fn patches_with<'s>(&'s self, key: &'s str, base: &'s File, object: &'s Object) -> impl Iterator<Item = &'s File> {
        let written = locate::object_at(base, self.world.origin(object.span)).map_or(object.name(), Object::name);
        let is_called = move |name: &str| name == written || name == object.name();
        let is_named = move |name: &Field<String>| name.known().is_some_and(|name| is_called(name));
        self.files_about(written).into_iter().filter(move |file| file.id != base.id).filter(move |file| {
            let has = |word: &str| file.whole_text().is_some_and(|text| text.contains(word));
            let writes = |it: &Object| match &it.body {
                Body::Kustomization(recipe) => {
                    key == "replicas" && recipe.replicas.iter().any(|set| is_named(&set.name))
                        || recipe.patches.iter().any(|it| is_named(&it.name) && it.patch.value.contains(key))
                }
                _ => is_called(it.name()) && it.kind.value == object.kind.value && has(key),
            };
            // Operations have no name but that of their file.
            let operates = || file.objects.is_empty() && file.source.path.contains(written) && has(&format!("/{key}"));
            file.objects.iter().any(writes) || operates()
        })
    }

    /// The files that have an object of a name, and the kustomizations and JSON patches, in the order of their paths.
    fn files_about(&self, name: &str) -> Vec<&File> {
        let by_name = self.by_name.get_or_init(|| {
            let mut by_name: HashMap<&str, Vec<&File>> = HashMap::default();
            for file in self.world.rendering.inputs.iter().filter_map(|id| self.project.file(*id)) {
                let is_for_any = file.objects.is_empty() || is_kustomization(file.source.location());
                let names = file.objects.iter().map(Object::name).filter(|_| !is_for_any);
                names.chain(is_for_any.then_some("")).for_each(|name| by_name.entry(name).or_default().push(file));
            }
            by_name
        });
        let mut files: Vec<&File> = [name, ""].iter().filter_map(|name| by_name.get(name)).flatten().copied().collect();
        files.sort_by_key(|file| &file.source.path);
        files.dedup_by_key(|file| file.id);
        files
    }
}

/// The key of the block in which a line of a text is the only one.
pub(super) fn only_one_below(text: &str, at: u32) -> Option<&str> {
    let is_written = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
    let indent = |line: &str| line.len() - line.trim_start().len();
    let begin = text.get(..at as usize)?.rfind('\n')? + 1;
    let (before, rest) = (text.get(..begin)?, text.get(begin..)?);
    let mut lines = rest.lines();
    let own = indent(lines.next()?);
    let above = before.lines().rev().find(is_written)?;
    let is_last = lines.find(is_written).is_none_or(|next| indent(next) < own);
    let key = above.trim().trim_start_matches("- ");
    (is_last && indent(above) < own && key.ends_with(':') && !key.contains(' ')).then_some(key)
}

#[cfg(test)]
mod tests {
    use super::only_one_below;

    #[test]
    fn a_line_may_be_all_that_a_block_has() {
        for (text, above) in [
            ("a: 1\nspec:\n\n  # three\n  replicas: 3\n", Some("spec:")),
            ("patch: |\n  spec:\n    replicas: 3\ntarget: {}\n", Some("spec:")),
            ("spec:\n  replicas: 3\n  paused: true\n", None),
            ("spec:\n  paused: true\n  replicas: 3\n", None),
            ("spec: {replicas: 3}\n", None),
        ] {
            let at = text.find("replicas").and_then(|at| u32::try_from(at).ok()).unwrap();
            assert_eq!(only_one_below(text, at), above, "{text}");
        }
    }
}
