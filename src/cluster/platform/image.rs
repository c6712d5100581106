//! Image references, and what is known about images.

use std::sync::LazyLock;

use foldhash::HashMap;
use memchr::{memchr, memrchr, memrchr_iter};
use serde::Deserialize;

use super::data;
use crate::model::Container;

/// An image reference, taken apart.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub struct Image<'a> {
    /// `registry.k8s.io/ingress-nginx/controller`, as written.
    pub repository: &'a str,
    /// The last part of the repository.
    pub name: &'a str,
    /// Behind `:`.
    pub tag: Option<&'a str>,
    /// Behind `@`.
    pub digest: Option<&'a str>,
}

impl Container {
    /// Its image, if that tells what runs.
    pub(in crate::cluster) fn parsed_image(&self) -> Option<Image<'_>> {
        self.named_image().map(Image::parse)
    }

    /// The last part of that image's repository.
    pub(in crate::cluster) fn image_name(&self) -> Option<&str> {
        self.parsed_image().map(|image| image.name)
    }
}

impl<'a> Image<'a> {
    /// Takes a reference apart.
    pub fn parse(reference: &'a str) -> Self {
        let around = |text: &'a str, at: usize| Some((text.get(..at)?, text.get(at + 1..)));
        let digest = memchr(b'@', reference.as_bytes());
        let (rest, digest) = digest.and_then(|at| around(reference, at)).unwrap_or((reference, None));
        // A colon before the last slash belongs to the registry's port.
        let start = memrchr(b'/', rest.as_bytes()).map_or(0, |slash| slash + 1);
        let colon = memrchr(b':', rest.as_bytes()).filter(|colon| *colon >= start);
        let (repository, tag) = colon.and_then(|at| around(rest, at)).unwrap_or((rest, None));
        let name = repository.get(start..).unwrap_or(repository);
        Self { repository, name, tag, digest }
    }

    /// The last parts of the repository, as many as asked for: `ingress-nginx/controller`.
    pub(in crate::cluster) fn last(&self, parts: usize) -> &'a str {
        let start = memrchr_iter(b'/', self.repository.as_bytes()).nth(parts.saturating_sub(1)).map_or(0, |at| at + 1);
        self.repository.get(start..).unwrap_or(self.repository)
    }

    /// Whether it is a server of the Model Context Protocol, which is called after what it is a client of: `mcp/clickhouse`.
    pub(in crate::cluster) fn is_named_for_backend(&self) -> bool {
        ["mcp/", "docker.io/mcp/", "docker.elastic.co/mcp/"].iter().any(|it| self.repository.starts_with(it))
    }

    /// The leading numbers of the tag: `1.19.5-alpine` is `[1, 19, 5]`; empty when it does not begin with a number.
    pub fn version(&self) -> Vec<u32> {
        let tag = self.tag.unwrap_or("");
        let number = tag.strip_prefix('v').unwrap_or(tag).split(['-', '+', '_']).next().unwrap_or("");
        let parts: Vec<Option<u32>> = number.split('.').map(|part| part.parse().ok()).collect();
        parts.into_iter().map_while(|part| part).collect()
    }

    /// Whether it comes from the machine of whoever applies the manifests: no registry has `shop:latest`.
    pub(in crate::cluster) fn is_local(&self) -> bool {
        let is_in_no_registry = || !self.repository.contains('/') && !data::holds(&data::OFFICIAL, self.repository);
        self.tag == Some("local")
            || matches!(self.tag, Some("dev" | "latest")) && is_in_no_registry()
            || self.is_from_localhost()
    }

    /// Whether its registry runs on that machine.
    pub(in crate::cluster) fn is_from_localhost(&self) -> bool {
        let Some((registry, _)) = self.repository.split_once('/') else { return false };
        let host = registry.split(':').next().unwrap_or("");
        let local = ["localhost", "127.0.0.1", "kind-registry", "host.docker.internal", "host.minikube.internal"];
        local.contains(&host) || host.ends_with(".localhost") || host.starts_with("k3d-")
    }

    /// Whether it is whatever was built last, and none of those that Docker Hub looks after.
    pub(in crate::cluster) fn floats(&self) -> bool {
        let is_last = self.digest.is_none() && self.tag.is_none_or(|tag| tag == "latest");
        // `auto` is for Istio to fill in.
        is_last && self.name != "auto" && !data::holds(&data::OFFICIAL, self.repository)
    }

    /// Whether somebody has yet to say where it is: `ghcr.io/your-org/web`, `<your-image>`, `ghcr.io/OWNER/web`. Who builds
    /// the image mostly fills in `REGISTRY` or `IMAGE`, but not whose it is.
    pub(in crate::cluster) fn is_to_fill_in(&self) -> bool {
        is_to_fill_in(self.repository)
    }

    /// Whether it is on Docker Hub under one of its official names, or in a mirror of those, which keeps `library/`.
    pub fn is_official(&self, name: &str) -> bool {
        let folder = self.repository.strip_suffix(name);
        folder.is_some_and(|folder| matches!(folder, "" | "docker.io/" | "library/") || folder.ends_with("/library/"))
    }

    /// The signal that stops a container of this image, where it is known: that of official images, by their version.
    /// A tag without a number floats with the newest.
    pub fn stop_signal(&self) -> Option<&'static str> {
        let row = self.stop_signal_row()?;
        let version = self.version();
        let rebuilt = row.also.iter().map(|first| data::version(first)).any(|first| {
            let same_line = version.len() > 1 && version.iter().take(2).eq(first.iter().take(2));
            same_line && version.iter().ge(first.iter().take(version.len()))
        });
        // A digest names one build: without a tag it may be any, and of a line that was rebuilt either one.
        if self.digest.is_some() && (self.tag.is_none() || rebuilt) {
            return None;
        }
        // `1.19` leads to the last of its line, `1` to the last of all.
        let since = data::version(&row.since);
        let new = version.iter().ge(since.iter().take(version.len()));
        if new || rebuilt { Some(&row.signal) } else { row.before.as_deref() }
    }

    /// The first version of a server that finishes its requests when a container of it is stopped, if this one is known to
    /// be older and to cut them off. It is of the same line, where that has one.
    pub fn cuts_requests_until(&self) -> Option<&'static str> {
        let row = self.stop_signal_row()?;
        let is_older = row.before.is_some() && self.stop_signal() == row.before.as_deref();
        let version = self.version();
        let of_its_line = row.also.iter().find(|first| data::version(first).iter().take(2).eq(version.iter().take(2)));
        is_older.then(|| of_its_line.unwrap_or(&row.since).as_str())
    }

    fn stop_signal_row(&self) -> Option<&'static StopSignal> {
        STOP_SIGNALS.iter().find(|row| {
            let fits = row.tag.as_ref().is_none_or(|part| self.tag.is_some_and(|tag| tag.contains(part.as_str())));
            let ends = row.image.contains('/')
                && self.repository.strip_suffix(row.image.as_str()).is_some_and(|folder| folder.ends_with('/'));
            fits && (self.is_official(&row.image) || ends)
        })
    }
}

/// A row of `data/stop-signals.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StopSignal {
    image: String,
    #[serde(default)]
    tag: Option<String>,
    signal: String,
    since: String,
    #[serde(default)]
    also: Vec<String>,
    #[serde(default)]
    before: Option<String>,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

static STOP_SIGNALS: LazyLock<Vec<StopSignal>> =
    LazyLock::new(|| data::rows(include_str!("../../../data/stop-signals.yaml")));

/// A row of `data/sidecars.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sidecar {
    name: String,
    #[serde(default)]
    words: Vec<String>,
    role: Role,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

/// What a container does for the others of its pod.
#[derive(Copy, Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Role {
    /// The others talk through it, and clients do not reach it.
    Proxy,
    /// The others talk to it.
    Upstream,
    /// It watches, ships or exports, and nobody waits for it.
    Aside,
}

static SIDECARS: LazyLock<Vec<Sidecar>> = LazyLock::new(|| data::rows(include_str!("../../../data/sidecars.yaml")));

static SIDECARS_BY_NAME: LazyLock<HashMap<&str, Vec<&Sidecar>>> = LazyLock::new(|| {
    let mut rows: HashMap<&str, Vec<&Sidecar>> = HashMap::default();
    for row in SIDECARS.iter() {
        rows.entry(&row.name).or_default().push(row);
    }
    rows
});

impl Role {
    /// Whether the list has a container under its own name or its image's: `fluentd`, `team-fluentd`,
    /// `fluentd-kubernetes-daemonset`.
    fn is_listed(of_role: impl Fn(Role) -> bool, container: &Container, image: Option<&Image<'_>>) -> bool {
        let [name, folder_and_name] = [1, 2].map(|parts| image.map_or("", |image| image.last(parts)));
        let with_folder = ends(folder_and_name).filter(|end| end.contains('/'));
        let names = ends(name).chain(ends(container.name())).chain(with_folder);
        names.filter_map(|name| SIDECARS_BY_NAME.get(name)).flatten().filter(|row| of_role(row.role)).any(|row| {
            let mut words = container.words().flatten().flat_map(str::split_whitespace);
            row.words.is_empty() || words.any(|word| row.words.iter().any(|own| own == word))
        })
    }
}

/// The name of a container's image, which often stands for its program, and then the words of its command and its script.
pub(super) fn name_and_words(container: &Container) -> impl Iterator<Item = &str> {
    container.image_name().into_iter().chain(container.words().flatten().flat_map(str::split_whitespace))
}

/// The words of a script but for hosts, users and databases, which are often called as a program: `psql -U postgres`,
/// `nc -z redis-sentinel`.
pub(in crate::cluster) fn without_hosts<'w>(words: impl Iterator<Item = &'w str>) -> impl Iterator<Item = &'w str> {
    const IN_FRONT: &[&str] = &["--dbname", "--host", "--username", "-U", "-h", "-z", "-zv", "hosts", "nslookup"];
    let mut before = "";
    words.filter(move |word| !IN_FRONT.contains(&std::mem::replace(&mut before, word)))
}

/// A name, and the words with which it begins and ends.
fn ends(name: &str) -> impl Iterator<Item = &str> {
    let halves = name.match_indices(['-', '_']).flat_map(|(at, _)| [name.get(..at), name.get(at + 1..)]);
    std::iter::once(name).chain(halves.flatten())
}

/// Whether a container, by its name or its image, is known to look after another one.
pub(in crate::cluster) fn is_sidecar(container: &Container) -> bool {
    let image = container.parsed_image();
    let exports = |text: &str| text.ends_with("-exporter") || text.ends_with("_exporter");
    exports(container.name())
        || image.is_some_and(|image| exports(image.name))
        || Role::is_listed(|role| role != Role::Upstream, container, image.as_ref())
}

/// Whether a container is a known proxy through which the others of its pod talk.
pub(in crate::cluster) fn is_proxy(container: &Container) -> bool {
    Role::is_listed(|role| role == Role::Proxy, container, container.parsed_image().as_ref())
}

/// Whether a program is known to look after others, by its name.
pub(in crate::cluster) fn stands_aside(program: &str) -> bool {
    SIDECARS_BY_NAME.get(program).is_some_and(|rows| rows.iter().any(|row| row.role == Role::Aside))
}

/// How the names of programs end that only look at others.
const WATCHERS: &[&str] =
    &["logger", "logging", "logs", "metrics", "monitor", "monitoring", "reloader", "telemetry", "watcher"];
/// What others only look at, and who carries it away: `log-forwarder`, `metrics-agent`, `logshipper`.
const RECORDS: &[&str] = &["log", "logs", "metric", "metrics", "span", "spans", "stats", "trace", "traces"];
const CARRIERS: &[&str] = &["agent", "collector", "forwarder", "router", "scraper", "sender", "shipper", "tailer"];

/// Whether a container beside others only watches them, by the last words of its name or its image's, so that nobody
/// waits for it.
pub(in crate::cluster) fn watches(container: &Container) -> bool {
    let image = container.image_name().unwrap_or("");
    [container.name(), image].into_iter().any(is_watcher)
}

/// Whether a program is called as those are that only watch others.
pub(super) fn is_watcher(name: &str) -> bool {
    let mut words = name.rsplit(['-', '_']);
    let last = words.next().unwrap_or(name);
    let carries = CARRIERS.iter().find_map(|carrier| last.strip_suffix(carrier));
    let carried = carries.map(|rest| if rest.is_empty() { words.next().unwrap_or("") } else { rest });
    last.ends_with("exporter") || WATCHERS.contains(&last) || carried.is_some_and(|record| RECORDS.contains(&record))
}

/// Whether a container is known to need none of the others of its pod: it watches them, or they talk through it.
pub(in crate::cluster) fn only_follows(container: &Container) -> bool {
    let image = container.parsed_image();
    !is_gateway_proxy(container) && Role::is_listed(|role| role != Role::Upstream, container, image.as_ref())
}

/// Whether the others of the pod need a container, by its name or its image: known proxies and upstreams.
pub(in crate::cluster) fn serves_others(container: &Container) -> bool {
    let image = container.parsed_image();
    let fpm = image.is_some_and(|image| image.name == "php" && image.tag.is_some_and(|tag| tag.contains("fpm")));
    let is_listed = || fpm || Role::is_listed(|role| role != Role::Aside, container, image.as_ref());
    !watches(container) && is_listed() && !only_borrows_name(container)
}

/// Whether a container with the name or the image of a server is its client, its console, its log or its clock.
fn only_borrows_name(container: &Container) -> bool {
    const OTHERS: &[&str] = &["cron", "crond", "supercronic", "varnishlog", "varnishncsa"];
    let program = container.program().and_then(|it| it.rsplit('/').next());
    program.is_some_and(|it| it.ends_with("-cli") || OTHERS.contains(&it))
        || container.words().any(|word| word == Some("schedule:work"))
        || container.image_name().is_some_and(|name| name.contains("syslog"))
        || is_console(container)
}

/// Whether people look at a container's program now and then, or look after data with it.
pub(in crate::cluster) fn is_console(container: &Container) -> bool {
    container.image_name().is_some_and(|name| data::holds(&data::CONSOLES, name))
}

/// Whether a container is Istio's proxy: on the stop signal its agent lets Envoy serve on while it drains, 5 s by default.
/// Source: istio `pkg/envoy/agent.go`, and `terminationDrainDuration` in istio/api `mesh/v1alpha1/proxy.proto`.
pub(in crate::cluster) fn is_gateway_proxy(container: &Container) -> bool {
    let image = container.image_name().unwrap_or("");
    container.name() == "istio-proxy" && matches!(image, "proxyv2" | "auto" | "pilot-agent")
}

/// Whether somebody has yet to say whose an address is: `https://github.com/your-org/shop`.
pub(crate) fn is_to_fill_in(address: &str) -> bool {
    let is_yours = |part: &str| {
        let (start, rest) = part.split_at_checked("your".len()).unwrap_or_default();
        let whats = || ["org", "name", "user", "username", "company", "registry", "repo"].into_iter();
        start.eq_ignore_ascii_case("your")
            && (rest.starts_with(['-', '_']) || whats().any(|what| rest.eq_ignore_ascii_case(what)))
    };
    let whose = |part: &str| {
        part.starts_with(|c: char| c.is_ascii_uppercase()) && data::OWNERS.contains(&part)
            || part.eq_ignore_ascii_case("redacted")
            || is_yours(part.trim_start_matches('<'))
    };
    address.split(['/', '.', ':']).any(whose)
}

/// The name of an image without the version and the system that Red Hat's have in it: `mysql` of `mysql-80-c9s`.
pub(in crate::cluster) fn program_of(name: &str) -> &str {
    let Some((program, rest)) = name.split_once('-') else { return name };
    let mut rest = rest.split('-');
    let is_number = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    let is_system =
        |part: &str| ["c8s", "c9s", "c10s", "centos", "el", "fedora", "rhel"].iter().any(|name| part.starts_with(name));
    if rest.next().is_some_and(is_number) && rest.all(is_system) { program } else { name }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn what_no_registry_has_is_from_the_own_machine() {
        for (image, is_local) in [
            ("shop:latest", true),
            ("shop:dev", true),
            ("shop", false),
            ("shop:1.2", false),
            ("redis:latest", false),
            ("example/shop:latest", false),
            ("localhost:5000/shop:1.2", true),
        ] {
            assert_eq!(Image::parse(image).is_local(), is_local, "{image}");
        }
    }

    #[test]
    fn references_come_apart() {
        let image = Image::parse("localhost:5000/team/nginx:1.19.5-alpine@sha256:00");
        assert_eq!((image.name, image.tag, image.digest), ("nginx", Some("1.19.5-alpine"), Some("sha256:00")));
        assert_eq!(image.version(), [1, 19, 5]);
        assert_eq!((image.last(1), image.last(2), image.last(9)), ("nginx", "team/nginx", "localhost:5000/team/nginx"));
        assert_eq!(Image::parse("localhost:5000/nginx").tag, None);
        assert_eq!(Image::parse("nginx").version(), [0; 0]);
        assert_eq!(Image::parse("stable").version(), [0; 0]);
    }

    #[test]
    fn an_address_may_be_there_to_be_filled_in() {
        for (image, is_open) in [
            ("ghcr.io/your-org/web:1.2", true),
            ("REDACTED:5050/shop/web:1.2", true),
            ("yourusername/web", true),
            ("<YOUR_IMAGE_NAME>", true),
            ("your-registry.example.com:5000/web", true),
            ("ghcr.io/OWNER/shop/web:1.2", true),
            ("ACCOUNT_ID.dkr.ecr.eu-west-1.amazonaws.com/web:1.2", true),
            ("ghcr.io/owner/web:1.2", false),
            ("REGISTRY/web:1.2", false),
            ("yourls/yourls:1.9", false),
            ("ghcr.io/yours/web", false),
        ] {
            assert_eq!(Image::parse(image).is_to_fill_in(), is_open, "{image}");
        }
    }

    #[test]
    fn every_row_is_read() {
        assert_eq!(STOP_SIGNALS.len(), written_rows(include_str!("../../../data/stop-signals.yaml")));
        assert_eq!(SIDECARS.len(), written_rows(include_str!("../../../data/sidecars.yaml")));
    }

    #[test]
    fn official_images_have_known_stop_signals() {
        for (image, signal) in [
            ("nginx:1.19.4", Some("SIGTERM")),
            ("docker.io/library/nginx:1.17-alpine", Some("SIGTERM")),
            ("nginx:1.18.0", Some("SIGQUIT")),
            ("nginx:1.19", Some("SIGQUIT")),
            ("nginx:1", Some("SIGQUIT")),
            ("nginx", Some("SIGQUIT")),
            ("nginxinc/nginx-unprivileged:1.16", Some("SIGTERM")),
            ("registry.example.com/nginxinc/nginx-unprivileged:1.27", Some("SIGQUIT")),
            ("registry.example.com/nginx:1.16", None),
            ("nginx:1.16@sha256:00", Some("SIGTERM")),
            ("nginx:1.18@sha256:00", None),
            ("nginx@sha256:00", None),
            ("public.ecr.aws/docker/library/nginx:1.16", Some("SIGTERM")),
            ("registry.example.com:5000/hub/library/nginx:1.16", Some("SIGTERM")),
            ("registry.example.com/my-library/nginx:1.16", None),
            ("public.ecr.aws/nginx/nginx:1.16", Some("SIGTERM")),
            ("httpd:2.4.62", Some("SIGWINCH")),
            ("httpd:2.4.38", Some("SIGTERM")),
            ("httpd:2.4", Some("SIGWINCH")),
            ("php:8.3-fpm-alpine", Some("SIGQUIT")),
            ("php:7.2.16-fpm", Some("SIGTERM")),
            ("php:7.2.17-fpm", Some("SIGQUIT")),
            ("php:7.2-fpm", Some("SIGQUIT")),
            ("php:7.0-fpm", Some("SIGTERM")),
            ("php:8.3-apache", Some("SIGWINCH")),
            ("php:8.3-cli", None),
            ("haproxy:3.0", Some("SIGUSR1")),
            ("haproxy:1.8.4-alpine", Some("SIGTERM")),
            ("haproxy:1.8.14", Some("SIGUSR1")),
            ("haproxy:1.8", Some("SIGUSR1")),
            ("haproxy:1.7.5", Some("SIGTERM")),
            ("haproxy:1", Some("SIGUSR1")),
            ("postgres:16", Some("SIGINT")),
            ("redis:7", None),
        ] {
            assert_eq!(Image::parse(image).stop_signal(), signal, "{image}");
        }
    }
}
