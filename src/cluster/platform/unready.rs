//! Pods that are not Ready until somebody has unlocked them, or until they lead.

use std::sync::LazyLock;

use serde::Deserialize;

use super::data;
use crate::cluster::{Cluster, ContainerRef, Of, PortUser, WorkloadRef};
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
    /// Whether a probe of a workload can never succeed, so that none of its pods gets Ready.
    pub(in crate::cluster) fn is_never_ready(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).any(|container| {
            let mut probes = [&container.startup, &container.readiness].into_iter().flatten();
            let is_awaited = |user| matches!(user, PortUser::Readiness | PortUser::Startup);
            probes.any(|probe| self.unstartable(container, probe).is_some())
                || self.unknown_ports(container).iter().any(|it| is_awaited(it.user))
        })
    }

    /// Whether a Service has such pods.
    pub fn has_pods_never_ready(&self, service: Of<'_, Service>) -> bool {
        self.workloads_of_service(service).any(|it| self.is_never_ready(it))
    }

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

    /// Whether the command or the path of one speaks of the lead, so that perhaps no other pod passes it.
    pub(in crate::cluster) fn may_ask_for_lead(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).any(|container| {
            let Some(probe) = container.readiness.as_deref().filter(|probe| !asks_for_lead(probe)) else {
                return false;
            };
            match probe.action.as_ref().map(|action| &action.value) {
                Some(Action::Exec { command }) => {
                    command.iter().filter_map(Field::known).any(|text| speaks_of_lead(text))
                }
                Some(Action::HttpGet { path, .. }) => path.known().is_some_and(|path| speaks_of_lead(path)),
                _ => false,
            }
        })
    }

    /// Whether a probe connects to a port that only the leader opens.
    /// Source: cloudnative-pg/plugin-barman-cloud#419, fluxcd/flux2#4423.
    fn listens_as_leader(&self, container: ContainerRef<'_>, probe: &Probe) -> bool {
        match probe.action.as_ref().map(|action| &action.value) {
            Some(Action::TcpSocket { .. }) => {
                container.image_name() == Some("plugin-barman-cloud") && self.elects_leader(container.workload)
            }
            Some(Action::HttpGet { path, .. }) => {
                path.known().is_some_and(|path| path == "/")
                    && container.parsed_image().is_some_and(|image| image.last(2) == "fluxcd/source-controller")
            }
            _ => false,
        }
    }

    /// Whether a container is one of several brokers of which all but one wait, and fail a probe meanwhile.
    /// Source: ibm-messaging/mq-helm#42
    fn stands_by(&self, container: ContainerRef<'_>, probe: &Probe) -> bool {
        match probe.action.as_ref().map(|action| &action.value) {
            Some(Action::Exec { command }) => {
                command.first().and_then(Field::known).is_some_and(|it| it == "chkmqready")
                    && self.replicas_of(container.workload).lowest > Some(1)
            }
            Some(Action::TcpSocket { .. }) => self.only_listens_when_active(container),
            _ => false,
        }
    }

    /// Whether a container is one of several servers of which one opens its port.
    /// Source: <https://activemq.apache.org/shared-file-system-master-slave>, <https://activemq.apache.org/jdbc-master-slave>,
    /// zabbix/zabbix-docker#931
    pub(in crate::cluster) fn only_listens_when_active(&self, container: ContainerRef<'_>) -> bool {
        let is_told = |part: &str| self.written_variables(container).iter().any(|it| it.name.contains(part));
        let has_claim = || self.template_of(container.workload).is_some_and(|it| !it.spec.claims.is_empty());
        let waits = container.image_name().is_some_and(|name| {
            name.starts_with("activemq") && (has_claim() || is_told("JDBC"))
                || name.starts_with("zabbix-server") && is_told("HANODENAME")
        });
        waits && self.replicas_of(container.workload).lowest > Some(1)
    }
}

/// What the one pod is called that serves, as letters alone.
const LEAD: &[&str] = &["active", "leader", "master", "primary", "readwrite", "writableprimary"];

fn asks_for_lead(probe: &Probe) -> bool {
    let Some(Action::HttpGet { path, .. }) = probe.action.as_ref().map(|action| &action.value) else { return false };
    path.known().is_some_and(|path| is_page_of_leader(path))
}

/// `/leader`, `/health/active`, `/v1/isLeader`. Elsewhere all pods say who leads, and Keycloak has a realm `master`.
/// Source: <https://patroni.readthedocs.io/en/latest/rest_api.html>, <https://developer.hashicorp.com/vault/api-docs/system/health>,
/// <https://druid.apache.org/docs/latest/api-reference/service-status-api>
fn is_page_of_leader(path: &str) -> bool {
    let (page, query) = path.split_once('?').unwrap_or((path, ""));
    let (above, last) = page.trim_end_matches('/').rsplit_once('/').unwrap_or(("", page));
    let name = if last.ends_with("-active") && last != "is-active" {
        "active".to_owned()
    } else {
        last.replace(['-', '_'], "").to_ascii_lowercase()
    };
    let is_check = ["", "/ha"].contains(&above) || above.contains("/health") || above.contains("/read");
    name.strip_prefix("is").or(is_check.then_some(&name)).is_some_and(|name| LEAD.contains(&name))
        || page == "/v1/sys/health" && !query.contains("standby")
}

/// Whether a probe names the role of the leader, or compares an answer with the name of its pod, and names no other role.
/// Variables are in capitals.
fn speaks_of_lead(command: &str) -> bool {
    const FOR_ALL: &[&str] =
        &["_and_", "follower", "is-active", "realms/", "secondary", "slave", "standby", "status/leader", "sys/leader"];
    let names_it = |word: &str| {
        let name = word.strip_prefix("is").map(str::to_ascii_lowercase);
        LEAD.contains(&name.as_deref().unwrap_or(word))
    };
    let is_own_name =
        command.split("= ").skip(1).any(|rest| rest.trim_start_matches(['"', '$', '{']).starts_with("HOSTNAME"));
    (is_own_name || command.split(|it: char| !it.is_ascii_alphabetic()).any(names_it))
        && !FOR_ALL.iter().any(|sign| command.to_ascii_lowercase().contains(sign))
}

#[cfg(test)]
mod tests {
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn only_some_pages_are_for_the_leader() {
        for path in [
            "/leader",
            "/read-write",
            "/is_master",
            "/health-check/guaranteed-active",
            "/actuator/health/primary",
            "/indexer/v1/isLeader?a=b",
        ] {
            assert!(super::is_page_of_leader(path), "{path}");
        }
        for path in ["/", "/realms/master", "/v1/status/leader", "/health", "/issues", "/v1/sys/health?standbyok=true"]
        {
            assert!(!super::is_page_of_leader(path), "{path}");
        }
    }

    #[test]
    fn only_some_commands_speak_of_the_lead() {
        for command in [
            "test -f /run/is-primary",
            "redis-cli info | grep role:master",
            "db.hello().isWritablePrimary",
            "[ $(curl -s localhost:4040) = $HOSTNAME ]",
        ] {
            assert!(super::speaks_of_lead(command), "{command}");
        }
        for command in [
            "mysqladmin status -p$MARIADB_MASTER_ROOT_PASSWORD",
            "/health/ping_readiness_local_and_master.sh 1",
            "curl localhost:8500/v1/status/leader",
            "db.hello().isWritablePrimary || db.hello().secondary",
            "rails runner ActiveRecord::Base.connection",
        ] {
            assert!(!super::speaks_of_lead(command), "{command}");
        }
    }

    #[test]
    fn every_row_is_read() {
        let rows = written_rows(include_str!("../../../data/reached-unready.yaml"));
        assert_eq!(super::REACHED_UNREADY.len(), rows);
    }
}
