use std::time::Duration;

use crate::cluster::{Cluster, ContainerRef, Image, whole_seconds};
use crate::finding::{Finding, Severity};
use crate::hook::AfterStop;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers().filter(|container| !container.workload.is_job()) {
        let Some(image) = container.image().map(Image::parse) else { continue };
        let Some(since) = image.cuts_requests_until() else { continue };
        if container.only_waits()
            || container.workload.is_drained_by_proxy()
            || cluster.has_stand_in_image(container)
            || cluster.stops_by_shell(container)
            || quits_and_waits(cluster, container, &image)
            || container.lifecycle.as_ref().is_some_and(|lifecycle| !lifecycle.stop_signal.is_absent())
        {
            continue;
        }
        let tag = image.tag.unwrap_or("");
        let own = cluster.hook_of(container).map(|hook| hook.delay.lower).filter(|delay| *delay < Duration::MAX);
        let delay = cluster.due_delay(container).max(own.map_or(0, whole_seconds));
        let enough = cluster.grace_after(container, delay);
        let short = cluster.grace_of(container.workload).filter(|grace| grace.seconds < enough);
        let grace = short.map_or_else(String::new, |_| format!(", with `terminationGracePeriodSeconds: {enough}`"));
        let settings = file_of_settings(container).map_or_default(|file| format!(" -c {file}"));
        let place =
            container.exec_hook_place().or_else(|| container.image.place()).unwrap_or_else(|| container.title());
        let mut finding = Finding::at(
            place,
            format!(
                "{}:{tag} stops on SIGTERM without finishing its requests, and nothing in container `{}` lets it quit before",
                image.repository,
                container.name()
            ),
        )
        .label("SIGTERM cuts requests that are under way")
        .help(match pid_file(&image).map(|usual| cluster.pid_file_of_nginx(container).unwrap_or(usual)) {
            Some(file) => format!(
                "use nginx {since} or later, or quit and wait: `sleep {delay}; nginx{settings} -s quit; while [ -e {file} ]; do sleep 1; done`{grace}"
            ),
            None => format!("use {} {since} or later", image.name),
        })
        .about(container.subject());
        if let (Some(_), Some(image)) = (container.exec_hook_place(), container.image.place()) {
            finding = finding.because(image, "this image's stop signal is SIGTERM: a fast shutdown");
        }
        if cluster.has_gone_quiet(container) {
            finding = finding.severity(Severity::Info);
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}

/// The file that nginx is started with. `nginx -s` needs the same one, to learn where the number of the process is.
fn file_of_settings(container: ContainerRef<'_>) -> Option<&str> {
    let words = container.container.words().flatten().flat_map(|it| it.split([' ', '\n', ';']));
    let file = words.skip_while(|it| !it.ends_with("nginx")).skip_while(|it| *it != "-c").nth(1)?;
    (file.starts_with('/') && !file.contains('$')).then_some(file)
}

/// The file that nginx removes when it is gone.
/// Source: nginx/docker-nginx-unprivileged `Dockerfile-debian.template`, which moves it to where any user may write.
fn pid_file(image: &Image<'_>) -> Option<&'static str> {
    match image.name {
        "nginx" => Some("/var/run/nginx.pid"),
        "nginx-unprivileged" => Some("/tmp/nginx.pid"),
        _ => None,
    }
}

/// The hook quits the server itself and stays until it is gone, or for 2 s at least.
fn quits_and_waits(cluster: &Cluster, container: ContainerRef<'_>, image: &Image<'_>) -> bool {
    let Some(hook) = cluster.hook_of(container) else { return cluster.has_hook(container) };
    // What is never there is gone at once. Elsewhere a configuration may have moved the file.
    let looks_elsewhere = pid_file(image) == Some("/tmp/nginx.pid")
        && cluster.hook_words(container).iter().any(|word| word.contains("/run/nginx.pid"));
    match &hook.stops {
        // https://nginx.org/en/docs/control.html, https://httpd.apache.org/docs/2.4/stopping.html,
        // https://docs.haproxy.org/1.8/management.html#4
        Some(stop) if matches!(stop.signal, Some("TERM" | "INT" | "KILL")) => false,
        Some(stop) => match stop.then {
            AfterStop::WaitsForExit | AfterStop::Unknown => !looks_elsewhere,
            AfterStop::Delays(delay) => delay >= Duration::from_secs(2),
            AfterStop::Ends => false,
        },
        // What is not understood may quit it.
        None => hook.duration.upper.is_none() && hook.ineffective.is_none(),
    }
}
