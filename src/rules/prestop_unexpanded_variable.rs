use crate::cluster::{Cluster, ContainerRef};
use crate::finding::{Finding, Severity};
use crate::hook::Ineffective;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let Some(hook) = cluster.hook_of(container) else { continue };
        let Some(Ineffective::UnexpandedVariable { reference, in_shell }) = &hook.mistake else { continue };
        let name = reference.trim_matches(|c| "$(){}".contains(c));
        // Flux takes braces for its own, and may leave nothing in their place.
        let written = if cluster.is_for_flux() { format!("${name}") } else { format!("${{{name}}}") };
        let (why, help) = if *in_shell {
            (
                format!("the shell runs a command named `{name}`, which does not exist"),
                format!("write `{written}` instead of `{reference}`"),
            )
        } else {
            (
                "Kubernetes does not expand variables in lifecycle hooks, and there is no shell".to_owned(),
                format!(
                    "write the number itself, or let a shell read the command: `[\"sh\", \"-c\", \"... {written}\"]`"
                ),
            )
        };
        let repair =
            (*in_shell && !cluster.is_for_flux()).then(|| expanded(cluster, container, reference, name)).flatten();
        let (help, repair) = cluster.mend_hook(container, help, repair);
        let harm = match hook.ineffective {
            Some(_) => "fails at once, without a delay",
            None => "does not do all that it should",
        };
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!("`{reference}` stays as it is in the hook of container `{}`: {why}", container.name()),
        )
        .label(harm)
        .help(help)
        .repair(repair)
        .about(container.subject());
        finding.timeline = cluster.timeline(container);
        let still_waits = !hook.delay.lower.is_zero() && cluster.hook_only_sleeps(container);
        let is_for_log = *in_shell && hook.ineffective.is_none() && cluster.hook_only_prints(container, reference);
        out.push(if still_waits || is_for_log { finding.severity(Severity::Warning) } else { finding });
    }
}

/// The script with the shell's own way to name a variable.
fn expanded(cluster: &Cluster, container: ContainerRef<'_>, reference: &str, name: &str) -> Option<Repair> {
    let words = cluster.hook_words(container);
    let index = words.iter().position(|word| word.contains(reference))?;
    let script = words.get(index)?.replace(reference, &format!("${{{name}}}"));
    // Else a pipeline may fill it in, and `rm -r /data/${NAME}` without a name takes all.
    let is_set = container.env.iter().any(|variable| variable.name == name);
    let only_sleeps = cluster.hook_only_sleeps(container);
    if !is_set && !only_sleeps || cluster.hook_may_cost_data(container) {
        return None;
    }
    let repair = Repair::safe(format!("write `${{{name}}}`")).risky_if(!is_set || !only_sleeps);
    cluster.rewrite_hook(repair, container, index..index + 1, vec![script.into()])
}
