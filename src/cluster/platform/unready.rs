//! Pods that are not Ready until somebody has unlocked them, or until they lead.

use std::sync::LazyLock;

use serde::Deserialize;

use super::data;
use crate::cluster::{Cluster, ContainerRef, Of, WorkloadRef};
use crate::model::{Action, Field, Probe, Service};

/// A row of `data/reached-unready.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    name: String,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

static REACHED_UNREADY: LazyLock<Vec<Row>> =
    LazyLock::new(|| data::rows(include_str!("../../../data/reached-unready.yaml")));

impl Cluster<'_> {
    /// Whether all that a Service leads to is known to need requests before it is Ready.
    pub fn has_to_be_reached_unready(&self, service: Of<'_, Service>) -> bool {
        let mut workloads = self.workloads_of_service(service).peekable();
        workloads.peek().is_some() && workloads.all(|workload| self.may_start_locked(workload))
    }

    /// Whether somebody may have to unlock each new pod of a workload.
    pub fn may_start_locked(&self, workload: WorkloadRef<'_>) -> bool {
        let mut images = self.containers(workload).filter_map(|it| it.container.parsed_image());
        images.any(|image| REACHED_UNREADY.iter().any(|row| row.name == image.name))
    }

    /// Whether pods may get Ready through a Service of theirs: as members of a group, or because they name its address.
    pub fn may_get_ready_through(&self, service: Of<'_, Service>) -> bool {
        let is_its_address = |word: &str| {
            word.strip_prefix(service.object.name()).is_some_and(|rest| match rest.strip_prefix(':') {
                Some(port) => port.starts_with(|it: char| it.is_ascii_digit() || it == '$'),
                None => rest.starts_with('.') && rest.contains(".svc"),
            })
        };
        let names_it = |container| {
            let texts = self.texts_of(container);
            texts
                .iter()
                .flat_map(|(_, text)| text.split([' ', '\n', '"', '\'', '/', '=', ',', '@']))
                .any(is_its_address)
        };
        service.serves_peers()
            || self
                .workloads_of_service(service)
                .any(|it| it.is_stateful() || self.keeps_data(it) || self.containers(it).any(names_it))
    }

    /// Whether a readiness probe of a workload asks for what only its leader has: a page, or the lock of a broker.
    pub fn has_only_leader_ready(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).any(|container| {
            container.readiness.as_deref().is_some_and(|probe| {
                asks_for_lead(probe) || self.listens_as_leader(container, probe) || self.stands_by(container, probe)
            })
        })
    }

    /// Whether a probe connects to a port that only the leader opens. Source: cloudnative-pg/plugin-barman-cloud#419.
    fn listens_as_leader(&self, container: ContainerRef<'_>, probe: &Probe) -> bool {
        matches!(probe.action.as_ref().map(|action| &action.value), Some(Action::TcpSocket { .. }))
            && container.image_name() == Some("plugin-barman-cloud")
            && self.elects_leader(container.workload)
    }

    /// Whether a container is one of several brokers of which all but one wait, and fail a probe meanwhile.
    /// Source: ibm-messaging/mq-helm#42; <https://activemq.apache.org/shared-file-system-master-slave>,
    /// <https://activemq.apache.org/jdbc-master-slave>
    fn stands_by(&self, container: ContainerRef<'_>, probe: &Probe) -> bool {
        let waits = match probe.action.as_ref().map(|action| &action.value) {
            Some(Action::Exec { command }) => {
                command.first().and_then(Field::known).is_some_and(|it| it == "chkmqready")
            }
            Some(Action::TcpSocket { .. }) => {
                container.image_name().is_some_and(|name| name.starts_with("activemq"))
                    && (self.template_of(container.workload).is_some_and(|it| !it.spec.claims.is_empty())
                        || self.written_variables(container).iter().any(|it| it.name.contains("JDBC")))
            }
            _ => false,
        };
        waits && self.replicas_of(container.workload).lowest > Some(1)
    }
}

/// Source: <https://patroni.readthedocs.io/en/latest/rest_api.html>, <https://developer.hashicorp.com/vault/api-docs/system/health>
fn asks_for_lead(probe: &Probe) -> bool {
    let Some(Action::HttpGet { path, .. }) = probe.action.as_ref().map(|action| &action.value) else { return false };
    let Some(path) = path.known() else { return false };
    let (page, query) = path.split_once('?').unwrap_or((path, ""));
    ["/leader", "/primary", "/master", "/read-write"].contains(&page)
        || page == "/v1/sys/health" && !query.contains("standby")
}

#[cfg(test)]
mod tests {
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let rows = written_rows(include_str!("../../../data/reached-unready.yaml"));
        assert_eq!(super::REACHED_UNREADY.len(), rows);
    }
}
