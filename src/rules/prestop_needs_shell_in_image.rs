use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::hook::{Ineffective, without_preamble};
use crate::repair::Repair;

const SH: &str = "write `sh` instead of `bash`";

/// What other shells read in another way, or not at all.
const OF_BASH: &[&str] = &["..", " ((", "=(", "<<<", "/dev/tcp/", "$SECONDS", "declare ", "shopt "];

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let (Some(place), Some(image)) = (container.hook_place(), container.image.place()) else { continue };
        let name = container.name();
        if let Some(Ineffective::NotInImage { program, meant }) = cluster.ineffective(container) {
            let (harm, advice) = if meant.is_zero() {
                (" and does nothing", Some("call a program that the image has, or remove the hook".to_owned()))
            } else {
                (container.without_delay(), cluster.sleep_instead(container, *meant))
            };
            let built = cluster.bare_base(container);
            let why = match &built {
                Some((recipe, base)) => format!("`{recipe}` builds it upon `{base}`"),
                None if program == "sleep" => "an image without coreutils".to_owned(),
                None if !cluster.lacks_sh(container) => format!("an image without `{program}`"),
                None => "an image without a shell and coreutils".to_owned(),
            };
            let other_image = || {
                format!(
                    "take a variant of the image that has `{program}`, or from Kubernetes 1.30 on `sleep` in place of `exec`"
                )
            };
            let mut finding = Finding::at(
                place,
                format!("the image of container `{name}` has no `{program}`: the hook fails at once{harm}"),
            )
            .label(format!("`{program}` does not exist there"))
            .because(image, why)
            .help(advice.unwrap_or_else(other_image))
            .repair(cluster.sleep_in_place_of(container, "exec", *meant))
            .about(container.subject());
            let tidies_up =
                cluster.hook_words(container).last().is_some_and(|script| without_preamble(script).starts_with("rm "));
            if tidies_up && meant.is_zero() && !cluster.is_exposed(container) {
                finding = finding.severity(Severity::Info);
            } else if built.is_some() {
                finding = finding.severity(Severity::Warning);
            }
            finding.timeline = cluster.timeline(container);
            out.push(finding);
        } else if cluster.runs_bash_on_alpine(container) {
            let words = cluster.hook_words(container);
            let reads_file = !words.iter().any(|word| word.starts_with('-') && word.contains('c'));
            let needs_bash = reads_file || words.iter().any(|word| OF_BASH.iter().any(|mark| word.contains(mark)));
            out.push(
                Finding::at(place, format!("Alpine images have no bash, unless container `{name}` has one of its own"))
                    .label("probably fails at once")
                    .because(image, "an Alpine image")
                    .help(if needs_bash { "add bash to the image, or write the script for `sh`" } else { SH })
                    .repair(
                        cluster
                            .rewrite_hook(Repair::risky(SH), container, 0..1, vec!["sh".into()])
                            .filter(|_| !needs_bash),
                    )
                    .severity(Severity::Info),
            );
        }
    }
}
