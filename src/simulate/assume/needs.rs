//! What the pods of a manifest ask of a node.

use crate::cluster::pod_requests;
use crate::model::{self, Expression, PodSpec};
use crate::simulate::places::{HOSTNAME, ZONE};
use crate::simulate::state::{Needs, Operator, Port, Requirement, Toleration};

/// What a pod asks of a node, but for other pods and volumes. Of the labels of nodes only names and zones are known.
pub(super) fn plain_needs(spec: &PodSpec, is_live: bool) -> Needs {
    let mut needs = Needs { node: spec.node_name.known().cloned(), ..Needs::default() };
    for (name, thousandths) in pod_requests(spec, &[]) {
        match name {
            "cpu" => needs.cpu = thousandths,
            "memory" => needs.memory = thousandths / 1000,
            _ if name.contains('/') && thousandths > 0 => needs.others.push((name.to_owned(), thousandths / 1000)),
            _ => {}
        }
    }
    needs.tolerations = spec
        .tolerations
        .iter()
        .map(|toleration| Toleration {
            key: toleration.key.clone(),
            any_value: toleration.any_value,
            value: toleration.value.clone(),
            effect: toleration.effect.clone(),
        })
        .collect();
    let is_known = |key: &str| is_live || [HOSTNAME, ZONE, "metadata.name"].contains(&key);
    let labels = spec.node_selector.entries.iter().filter(|label| is_known(&label.key));
    needs.labels = labels.filter_map(|label| Some((label.key.clone(), label.value.known()?.clone()))).collect();
    let requirement = |expression: &Expression| {
        let key = expression.key.known().filter(|key| is_known(key))?.clone();
        let operator = match expression.operator.known() {
            Some(model::Operator::In) => Operator::In,
            Some(model::Operator::NotIn) => Operator::NotIn,
            Some(model::Operator::Exists) => Operator::Exists,
            Some(model::Operator::DoesNotExist) => Operator::DoesNotExist,
            None => Operator::Unknown,
        };
        let values = expression.values.iter().filter_map(|value| value.known().cloned()).collect();
        Some(Requirement { key, operator, values })
    };
    needs.alternatives = spec.node_terms.iter().map(|term| term.iter().filter_map(requirement).collect()).collect();
    let wishes = spec.node_wishes.iter().map(|(weight, term)| (*weight, term.iter().filter_map(requirement).collect()));
    needs.node_wishes = wishes.filter(|(_, term): &(i64, Vec<Requirement>)| !term.is_empty()).collect();
    needs
}

/// The ports of the host that a pod takes.
/// Source: kubernetes `pkg/apis/core/v1/defaults.go`, `defaultHostNetworkPorts`.
pub(super) fn ports(spec: &PodSpec) -> Vec<Port> {
    let on_host = spec.host_network.known() == Some(&true);
    let sidecars = spec.init_containers.iter().filter(|container| !container.restart_policy.is_absent());
    let ports = spec.containers.iter().chain(sidecars).flat_map(|container| &container.ports);
    let port = |port: &model::ContainerPort| {
        let number = if on_host && port.host_port.is_absent() { &port.port } else { &port.host_port };
        Some(Port {
            number: *number.known().filter(|number| **number > 0)?,
            protocol: port.protocol.known().map_or("TCP", String::as_str).to_owned(),
            address: port.host_ip.known().filter(|address| *address != "0.0.0.0").cloned().unwrap_or_default(),
        })
    };
    ports.filter_map(port).collect()
}
