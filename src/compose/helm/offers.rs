//! What a chart can add when its user asks for it: fields and objects behind a condition, with the key that decides.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use super::expression::values_in;
use super::keys::{self, At};
use super::place::{Chart, action_place};
use super::scope::Templates;
use super::template::Kind;
use crate::compose::Offer;
use crate::source::{Span, is_called_a_partial, to_u32};

/// The fields and kinds that rules miss.
const MISSED: &[&str] = &[
    "PodDisruptionBudget",
    "affinity",
    "lifecycle",
    "persistentVolumeClaim",
    "preStop",
    "readinessProbe",
    "terminationGracePeriodSeconds",
    "topologySpreadConstraints",
    "volumeClaimTemplates",
];

/// What the templates of a chart can add.
pub(super) fn offers(chart: &Chart<'_>, templates: &Templates<'_>) -> Vec<Offer> {
    let files: Vec<keys::File<'_>> = chart.values.iter().map(keys::File::from).collect();
    let amounts = LazyCell::new(|| conditional(templates, &["maxUnavailable", "minAvailable"]));
    // A budget without an amount allows no eviction.
    let amount_to_give = |template: usize, below: &[String], switch: usize| {
        let own = || amounts.iter().filter(|amount| amount.template == template);
        let key = |amount: &Conditional<'_>| keys::find_whole(below, &amount.path, &files);
        let most = own().find(|amount| amount.adds == "maxUnavailable")?;
        own().all(|amount| amount.condition != switch && key(amount).1.is_none()).then(|| key(most).0)
    };
    // Nor does one that wants as many pods as there are. Whoever misses a budget has two or more.
    let high_minimum = |below: &[String], switch: &[At]| {
        let beside = [switch.split_last()?.1, &[At::Key("minAvailable".to_owned())]].concat();
        let (name, place) = keys::find_whole(below, &beside, &files);
        let place = place?;
        let texts = chart.values.iter().filter(|file| file.source == place.source);
        let (_, value) = texts.filter_map(|file| file.text.get(place.bytes())).find_map(|it| it.split_once(": "))?;
        let value = value.trim_matches(['"', '\'']);
        let harmless = if value.ends_with('%') { 50 } else { 1 };
        (value.trim_end_matches('%').parse::<u32>().ok()? > harmless)
            .then(|| format!(", if `{name}: {value}` leaves a pod to spare"))
    };
    let libraries = libraries(chart);
    let offer = |Conditional { adds, template, at, condition, path }: Conditional<'_>| {
        let file = chart.templates.get(template).filter(|file| !libraries.contains(file.below.as_slice()))?;
        let (name, set) = keys::find_whole(&file.below, &path, &files);
        let place = set.or_else(|| action_place(chart, templates, template, condition))?;
        let how = if set.is_some() { "adds it" } else { "in the values adds it" };
        let amount = || {
            let missing = amount_to_give(template, &file.below, condition);
            let whole = || is_printed_whole(file.text, &path).then(|| ", with `maxUnavailable: 1` in it".to_owned());
            missing
                .map(|amount| format!(", together with `{amount}: 1`"))
                .or_else(whole)
                .or_else(|| high_minimum(&file.below, &path))
        };
        // Helm fails at a key below one that is not there.
        let lacking = || {
            let is_missing = |key: &&str| {
                let Some((above, _)) = key.rsplit_once('.') else { return false };
                let above: Vec<At> = above.split('.').map(|it| At::Key(it.to_owned())).collect();
                !above.starts_with(&path) && keys::find_whole(&file.below, &above, &files).1.is_none()
            };
            let key = values_in(unconditional_from(file.text, at))
                .filter_map(|it| it.strip_prefix(".Values."))
                .find(is_missing)?;
            Some(format!(", together with `{}`", [file.below.as_slice(), &[key.to_owned()]].concat().join(".")))
        };
        let with = match adds {
            "PodDisruptionBudget" => amount(),
            "lifecycle" | "preStop" | "readinessProbe" => lacking(),
            _ => None,
        };
        let with = with.unwrap_or_default();
        Some(Offer {
            adds: adds.to_owned(),
            template: Span::new(file.source?, to_u32(at), to_u32(at)),
            place,
            message: format!("`{name}` {how}{with}"),
        })
    };
    conditional(templates, MISSED).into_iter().filter_map(offer).collect()
}

/// The dependencies that have nothing but definitions. These read the values that their caller hands them, not their own.
fn libraries<'c>(chart: &'c Chart<'_>) -> BTreeSet<&'c [String]> {
    let (partials, others): (Vec<_>, Vec<_>) = chart.templates.iter().partition(|file| is_called_a_partial(&file.path));
    let printing: BTreeSet<&[String]> = others.iter().map(|file| file.below.as_slice()).collect();
    partials.iter().map(|file| file.below.as_slice()).filter(|it| !it.is_empty() && !printing.contains(it)).collect()
}

/// A template from an offset up to the next action that opens or ends a branch.
fn unconditional_from(template: &str, at: usize) -> &str {
    let rest = template.get(at..).unwrap_or("");
    let branches = |(at, _): &(usize, &str)| {
        let mut words = rest.get(*at..).unwrap_or("").split([' ', '{', '}', '-']).filter(|it| !it.is_empty());
        matches!(words.next(), Some("else" | "end" | "if" | "range" | "with"))
    };
    rest.match_indices("{{").find(branches).and_then(|(at, _)| rest.get(..at)).unwrap_or(rest)
}

/// Whether a template prints all that is in a key of the values, as the fields of a `spec`.
fn is_printed_whole(template: &str, path: &[At]) -> bool {
    let Some(At::Key(key)) = path.last() else { return false };
    let marks = [format!(".{key} | "), "toYaml ".to_owned(), "indent 2".to_owned()];
    template.lines().any(|line| marks.iter().all(|it| line.contains(it)))
}

/// A field or a kind of object that a template prints only if a key of the values says so.
pub(super) struct Conditional<'t> {
    pub(super) adds: &'t str,
    /// The number of the template, and the offset in it.
    pub(super) template: usize,
    pub(super) at: usize,
    /// The number of the action that decides.
    condition: usize,
    /// The key, in the values of the template's chart.
    pub(super) path: Vec<At>,
}

/// Those of some fields and kinds that a key of the values adds.
pub(super) fn conditional<'t>(templates: &Templates<'t>, names: &[&str]) -> Vec<Conditional<'t>> {
    let mut found = Vec::new();
    for (number, (text, pieces)) in templates.files.iter().enumerate() {
        // The open actions; `None` where the other branch counts, or where it is no condition.
        let mut open: Vec<Option<usize>> = Vec::new();
        for (index, piece) in pieces.iter().enumerate() {
            match piece.kind {
                Kind::If | Kind::With => open.push(Some(index)),
                Kind::Else => open.last_mut().into_iter().for_each(|last| *last = None),
                Kind::End => drop(open.pop()),
                kind if kind.opens() => open.push(None),
                Kind::Text => {
                    let words = text.get(piece.text.clone()).unwrap_or("");
                    for (at, adds) in added(words, names) {
                        let mut decides = open.iter().rev().flatten();
                        let decides =
                            decides.find_map(|condition| Some((*condition, templates.condition(number, *condition)?)));
                        let Some((condition, path)) = decides else { continue };
                        let at = piece.text.start + at;
                        found.push(Conditional { adds, template: number, at, condition, path });
                    }
                }
                _ => {}
            }
        }
    }
    found
}

/// Those of some fields and kinds that are in a piece of a template, with their offsets.
fn added<'t>(text: &'t str, names: &[&str]) -> impl Iterator<Item = (usize, &'t str)> {
    let mut at = 0;
    text.split_inclusive('\n').filter_map(move |line| {
        let start = at;
        at += line.len();
        let (key, value) = line.trim_start_matches([' ', '-']).split_once(':')?;
        let name = if key == "kind" { value.trim() } else { key };
        names.contains(&name).then_some((start, name))
    })
}

/// A path as values have it, from `.Values` on.
pub(super) fn below_values(path: &[super::scope::Step]) -> Option<Vec<At>> {
    use super::scope::Step;
    let values = path.iter().position(|step| *step == Step::Key("Values".to_owned()))?;
    let keys = path.get(values + 1..)?.iter().map(|step| match step {
        Step::Key(key) => Some(At::Key(key.clone())),
        Step::Round(_) => None,
    });
    keys.collect::<Option<Vec<At>>>().filter(|keys| !keys.is_empty())
}

#[cfg(test)]
mod tests {
    use super::super::place::{TemplateFile, ValuesFile};
    use super::super::template::pieces;
    use super::*;
    use crate::source::SourceId;

    fn offered(text: &str, values: &str) -> Vec<Offer> {
        let values = ValuesFile { source: SourceId(1), text: values, below: vec![], set: vec![] };
        let chart = Chart {
            templates: vec![TemplateFile { source: Some(SourceId(0)), path: String::new(), text, below: vec![] }],
            values: vec![values],
            ..Chart::default()
        };
        offers(&chart, &Templates::new(vec![(text, pieces(text).unwrap())]))
    }

    #[test]
    fn a_condition_names_the_key_that_adds_a_field() {
        let text = "{{ if .Values.pdb.enabled }}\nkind: PodDisruptionBudget\n{{ else }}\nlifecycle:\n{{ end }}\n\
                    {{ with .Values.hooks }}\n  lifecycle: {{ toYaml . }}\n{{ end }}";
        let offers = offered(text, "pdb:\n  enabled: false\n");
        let said: Vec<_> = offers.iter().map(|offer| (offer.adds.as_str(), offer.message.as_str())).collect();
        assert_eq!(
            said,
            [("PodDisruptionBudget", "`pdb.enabled` adds it"), ("lifecycle", "`hooks` in the values adds it")]
        );
        assert_eq!((offers[0].place.source, offers[1].place.source), (SourceId(1), SourceId(0)));
    }

    #[test]
    fn a_library_names_no_key_of_its_own() {
        let text = "{{ with .Values.hooks }}\n  lifecycle: {{ toYaml . }}\n{{ end }}";
        for (path, offered) in [("charts/lib/templates/_pod.tpl", 0), ("charts/lib/templates/pod.yaml", 1)] {
            let file = TemplateFile { source: Some(SourceId(0)), path: path.into(), text, below: vec!["lib".into()] };
            let chart = Chart { templates: vec![file], ..Chart::default() };
            assert_eq!(offers(&chart, &Templates::new(vec![(text, pieces(text).unwrap())])).len(), offered);
        }
    }

    #[test]
    fn a_probe_needs_the_values_without_which_helm_fails() {
        let text = "{{ if .Values.ready.wanted }}\nreadinessProbe:\n  httpGet: {path: {{ .Values.ready.get.path }}}\n\
                    {{- end }}\nimage: {{ .Values.image.name }}";
        for (more, with) in [("", ", together with `ready.get.path`"), (", get: {path: /}", "")] {
            let offers = offered(text, &format!("ready: {{wanted: false{more}}}\n"));
            assert_eq!(offers[0].message, format!("`ready.wanted` adds it{with}"));
        }
    }

    #[test]
    fn a_budget_may_want_all_pods() {
        let text = "{{ if .Values.pdb.made }}\nkind: PodDisruptionBudget\n{{ end }}";
        for (least, warns) in [("2", true), ("'75%'", true), ("1", false), ("50%", false), ("null", false)] {
            let offers = offered(text, &format!("pdb: {{made: false, minAvailable: {least}}}\n"));
            assert_eq!(offers[0].message.ends_with("leaves a pod to spare"), warns, "{least}");
        }
    }

    #[test]
    fn the_switch_may_be_the_budget_itself() {
        let text =
            "{{ if .Values.pdb }}\nkind: PodDisruptionBudget\nspec:\n{{ toYaml .Values.pdb | indent 2 }}\n{{ end }}";
        assert_eq!(offered(text, "pdb: {}\n")[0].message, "`pdb` adds it, with `maxUnavailable: 1` in it");
    }

    #[test]
    fn a_budget_needs_its_amount_too() {
        let text = "{{ if .Values.pdb.made }}\nkind: PodDisruptionBudget\nspec:\n\
                    {{ with .Values.pdb.away }}\n  maxUnavailable: {{ . }}\n{{ end }}\n{{ end }}";
        assert_eq!(offered(text, "pdb: {made: false}\n")[0].message, "`pdb.made` adds it, together with `pdb.away: 1`");
        assert_eq!(offered(text, "pdb: {made: false, away: 1}\n")[0].message, "`pdb.made` adds it");
    }
}
