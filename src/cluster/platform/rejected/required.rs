//! What the API server requires of probes and hooks, and of what keeps pods apart.
//! Source: kubernetes `pkg/apis/core/validation/validation.go`.

use crate::model::{Action, Container, PodSpec, Selector, Spanned};
use crate::source::Span;

/// A field that is missing, and has no default.
pub struct Required {
    /// What lacks it, in words.
    pub owner: &'static str,
    /// Where that is written.
    pub place: Span,
    /// Its name.
    pub field: &'static str,
    /// What to write.
    pub help: &'static str,
}

const KEY: &str = "add `topologyKey`, such as `kubernetes.io/hostname`, if there are enough nodes for that";
const WHEN_AT_LEAST: &str = "add `whenUnsatisfiable: DoNotSchedule`, which `minDomains` needs";
const WHEN: &str = "add `whenUnsatisfiable: ScheduleAnyway`, or `DoNotSchedule` if pods are to wait for a place";

pub(super) fn missing(spec: &PodSpec) -> impl Iterator<Item = Required> {
    let constraints = spec.spread.iter().flat_map(|it| {
        let fields = [
            (it.topology_key.is_absent(), "topologyKey", KEY),
            (it.max_skew.is_absent(), "maxSkew", "add `maxSkew: 1`"),
            (
                it.when_unsatisfiable.is_absent(),
                "whenUnsatisfiable",
                if it.min_domains.is_absent() { WHEN } else { WHEN_AT_LEAST },
            ),
        ];
        let (owner, place) = ("a spread constraint", it.place.place());
        fields
            .into_iter()
            .filter_map(move |(lacks, field, help)| lacks.then_some(Required { owner, place, field, help }))
    });
    let terms = spec.affinity.anti_required.iter().chain(&spec.affinity.anti_preferred);
    // Where the key has only slipped further in, to add one would not help.
    let is_plain = |selector: &Selector| selector.labels.get("topologyKey").is_none();
    let terms = terms.filter(move |it| it.topology_key.is_absent() && it.selector.as_ref().is_some_and(is_plain));
    let terms = terms.map(|it| Required {
        owner: "an anti-affinity",
        place: it.place.place(),
        field: "topologyKey",
        help: KEY,
    });
    let actions = spec.containers.iter().flat_map(actions).filter(|(_, action)| match &action.value {
        Action::HttpGet { port, .. } | Action::TcpSocket { port } => port.is_absent(),
        Action::Grpc { port, .. } => port.is_absent(),
        _ => false,
    });
    let help = "add the `port` on which the container answers it";
    constraints.chain(terms).chain(actions.map(move |(owner, it)| Required {
        owner,
        place: it.place(),
        field: "port",
        help,
    }))
}

/// The `scheme`s of a container's probes and hooks that are not in capitals.
pub(super) fn small_schemes(container: &Container) -> impl Iterator<Item = &Spanned<String>> {
    actions(container).filter_map(|(_, action)| {
        let Action::HttpGet { scheme, .. } = &action.value else { return None };
        scheme.set().filter(|it| ["HTTP", "HTTPS"].iter().any(|due| it.value != *due && it.eq_ignore_ascii_case(due)))
    })
}

/// What its probes and hooks do, each with what it belongs to.
fn actions(container: &Container) -> impl Iterator<Item = (&'static str, &Spanned<Action>)> {
    let hooks = container.lifecycle.iter().flat_map(|it| it.pre_stop.iter().chain(&it.post_start));
    let probes = container.probes().filter_map(|probe| Some(("a probe", probe.action.as_ref()?)));
    probes.chain(hooks.filter_map(|hook| Some(("a hook", hook.action.as_ref()?))))
}
