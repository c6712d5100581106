//! ingress-nginx, which has a preStop hook of its own.

use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use super::data::rows;
use crate::cluster::{Cluster, ContainerRef, Image};

impl Cluster<'_> {
    /// Whether a container is the controller of ingress-nginx.
    pub fn is_ingress_controller(&self, container: ContainerRef<'_>) -> bool {
        row(container).is_some()
    }

    /// Whether it certainly ends without `/wait-shutdown` or anything else that would take its place.
    pub fn lacks_wait_shutdown(&self, container: ContainerRef<'_>) -> bool {
        let Some(row) = row(container) else { return false };
        let version = version(container);
        let too_old = !version.is_empty() && version < Image::parse(&format!("_:{}", row.wait_shutdown)).version();
        let lacks = match self.hook_of(container) {
            // One that only waits leaves nginx as it is. A program that is not known may let it finish.
            Some(hook) => {
                let only_waits = hook.stops.is_none() && !hook.opaque && hook.duration.upper.is_some();
                only_waits || hook.delay.upper == Some(Duration::ZERO)
            }
            None => !self.has_hook(container),
        };
        lacks && !too_old && !self.delays_itself(container)
    }

    /// Whether it certainly closes its ports as soon as it is told to stop, while it still gets requests: by default it
    /// waits for nothing. What `/wait-shutdown` waits for are the requests that are there.
    /// Source: ingress-nginx `internal/ingress/controller/nginx.go`, `Stop`, and `cmd/waitshutdown/main.go`.
    pub fn closes_at_once(&self, container: ContainerRef<'_>) -> bool {
        let known = container.container.words().all(|word| word.is_some());
        let words = self.hook_words(container);
        let by_chart = match words.as_slice() {
            [] => !self.has_hook(container),
            [word] => word.ends_with("/wait-shutdown"),
            [_, "-c", script] => script.trim().trim_start_matches("exec ") == "/wait-shutdown",
            _ => false,
        };
        let version = version(container);
        // Under its former name there are releases that end at once for a flag that they do not know.
        let is_renamed = container.image().is_some_and(|image| image.contains("ingress-nginx"));
        let has_flag = version.is_empty() && is_renamed || version >= vec![1];
        row(container).is_some() && known && by_chart && has_flag && !self.delays_itself(container)
    }
}

/// Rancher's tags are like `nginx-0.35.0-rancher2`.
fn version(container: ContainerRef<'_>) -> Vec<u32> {
    container.image().map_or_default(|image| Image::parse(&image.replace(":nginx-", ":")).version())
}

fn row(container: ContainerRef<'_>) -> Option<&'static Row> {
    let image = Image::parse(container.container.image()?);
    if !image.name.contains("controller") {
        return None;
    }
    let named = CONTROLLERS.iter().find(|row| {
        let rest = image.repository.strip_suffix(row.repository.as_str());
        rest.is_some_and(|rest| rest.is_empty() || rest.ends_with('/'))
    });
    // A copy in another registry has the tag of a release, and is started as the chart does it.
    let is_copy = || {
        matches!(*image.version(), [0 | 1, _, _])
            && container.words().flatten().take(3).any(|word| word == "/nginx-ingress-controller")
    };
    named.or_else(|| CONTROLLERS.first().filter(|_| is_copy()))
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Row {
    repository: String,
    wait_shutdown: String,
    #[cfg_attr(not(test), expect(dead_code, reason = "for readers of the list"))]
    source: String,
}

static CONTROLLERS: LazyLock<Vec<Row>> = LazyLock::new(|| rows(include_str!("../../../data/ingress-controllers.yaml")));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_is_read() {
        assert!(CONTROLLERS.len() >= 3 && CONTROLLERS.iter().all(|row| row.source.starts_with("https://")));
        assert!(CONTROLLERS.iter().all(|row| row.repository.contains("controller")), "looked at first for speed");
    }
}
