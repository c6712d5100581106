//! Findings in a chart that the values of each script which installs it leave nothing of.

use std::cmp::Ordering;

use super::defaults::values_of;
use super::installs::{Given, changer_of, value_in};
use super::undecided::Question;
use super::{Instance, keys};
use crate::cluster::Repositories;
use crate::compose::helm::{VARIABLE, counts_pods, values_in};
use crate::finding::Severity;
use crate::lint::{File, Project};
use crate::report::Root;
use crate::source::{Span, folder_of};

/// What is said of such a script.
pub(super) const BY_SCRIPT: &str = "installs it with other values";

/// Makes an info of one that is found in the chart of a `Chart.yaml`, if it is such.
pub(super) fn mind(it: &mut Instance, recipe: &File, repositories: &Repositories, project: &Project<'_>) {
    if it.goes_with_more_pods {
        mind_more_pods(it, recipe, repositories, project);
    } else if it.built.roots.iter().all(|root| values_of(&root.name).is_none()) {
        mind_other_values(it, recipe, repositories, project);
    }
}

/// The places of a finding, each with the text of its file.
fn places<'p>(it: &Instance, project: &'p Project<'_>) -> Vec<(Span, &'p str)> {
    let (_, finding) = &it.found;
    let places = std::iter::once(finding.span).chain(finding.related.iter().map(|label| label.span));
    places.filter_map(|place| Some((place, project.file(place.source)?.whole_text()?))).collect()
}

/// Minds the scripts for what comes of a chart's number of pods: they may ask for more, or go without the budget.
fn mind_more_pods(it: &mut Instance, recipe: &File, repositories: &Repositories, project: &Project<'_>) -> Option<()> {
    let pods = places(it, project).into_iter().find_map(|(place, text)| keys::of_field(text, place, "replicas"))?;
    let switch = project.file(it.found.1.span.source).and_then(File::whole_text).and_then(keys::of_template);
    let may_be_several = |pods: String| pods == VARIABLE || pods.parse::<u32>().is_ok_and(|pods| pods > 1);
    let is_change = |given: &Given<'_>| {
        given.value(pods).is_some_and(may_be_several)
            || switch.and_then(|key| given.value(key)).is_some_and(|it| it == "false")
    };
    mind_scripts(it, is_change, recipe, repositories, project)
}

/// The same for what only the chart's own values give: by what its rule is about, and for an error by a number in one of the
/// lines that it shows.
fn mind_other_values<'p>(
    it: &mut Instance,
    recipe: &File,
    repositories: &Repositories,
    project: &'p Project<'_>,
) -> Option<()> {
    let (question, is_error) = (Question::of(it, project), it.severity() == Severity::Error);
    (question.is_some() || is_error).then_some(())?;
    let own = repositories.text_of(&format!("{}/values.yaml", folder_of(recipe.source.location())))?;
    let lines = places(it, project).into_iter().filter_map(|(place, text)| text.get(place.bytes()));
    let number = |text: String| text.parse::<u32>().ok();
    let default = |(line, key): (&'p str, &'p str)| {
        let key = key.strip_prefix(".Values.").filter(|key| !counts_pods(key))?;
        Some((line, key, number(value_in(&own, key)?)?))
    };
    let keys =
        lines.filter(|it| !it.trim().contains('\n')).flat_map(|line| values_in(line).map(move |key| (line, key)));
    let defaults: Vec<_> = keys.filter(|_| is_error).filter_map(default).collect();
    let is_change = |given: &Given<'_>| {
        question.as_ref().is_some_and(|it| it.decider(&given.deciders(&own)).is_some())
            || defaults.iter().any(|(line, key, own)| {
                given.value(key).is_some_and(|it| number(it).is_none_or(|it| may_help(line, it.cmp(own))))
            })
    };
    (question.is_some() || !defaults.is_empty()).then(|| mind_scripts(it, is_change, recipe, repositories, project))?
}

/// Whether a number that is higher or lower may mend what is wrong with a line.
fn may_help(line: &str, change: Ordering) -> bool {
    match change {
        Ordering::Equal => false,
        Ordering::Less => !line.contains("GracePeriod"),
        Ordering::Greater => !line.contains("sleep") && !line.contains("seconds:"),
    }
}

/// Makes an info of a finding where all scripts that install the chart with the same values change what it comes of. Where
/// that holds for some values, it is only said of the others.
fn mind_scripts(
    it: &mut Instance,
    is_change: impl Fn(&Given<'_>) -> bool,
    recipe: &File,
    repositories: &Repositories,
    project: &Project<'_>,
) -> Option<()> {
    let finding = &mut it.found.1;
    let changer = |root: &Root| {
        let values: Vec<&str> = values_of(&root.name).into_iter().flat_map(|all| all.split(" and ")).collect();
        changer_of(&is_change, &values, &recipe.source, repositories, &project.files())
    };
    let scripts: Vec<Option<String>> = it.built.roots.iter().map(changer).collect();
    if scripts.contains(&None) {
        let mut is_left = scripts.iter().map(Option::is_none);
        it.built.roots.retain(|_| is_left.next() == Some(true));
        return None;
    }
    let script = scripts.into_iter().next()??;
    finding.message.push_str(&format!("; `{script}` {BY_SCRIPT}"));
    finding.severity = Some(Severity::Info);
    Some(())
}
