//! What is asked of a chart's rendering before and after a fix.

use super::{File, Project, read};
use crate::cluster::WorkloadRef;
use crate::join::in_turn;
use crate::source::{Role, Source, SourceId};

/// The names of the workloads in a text that may not get a fix which was made for others.
pub(crate) struct Fragile {
    /// Any change of their pods may cost data.
    pub(crate) costly: Vec<String>,
    /// An old pod that stays longer does harm, or a container would outlast its sidecar.
    pub(crate) hurried: Vec<String>,
}

impl Fragile {
    pub(crate) fn of(text: &str) -> Self {
        let file = read_rendering(text);
        let cluster = Project::new([&file], &in_turn).cluster;
        let names = |is_so: &dyn Fn(WorkloadRef<'_>) -> bool| {
            cluster.workloads().filter(|it| is_so(*it)).map(|it| it.object.name().to_owned()).collect()
        };
        Self {
            costly: names(&|it| cluster.has_costly_update(it)),
            hurried: names(&|it| cluster.minds_a_slow_stop(it) || cluster.has_late_sidecar(it)),
        }
    }
}

/// How many Services and budgets of a text select none of its pods.
pub(crate) fn idle_selectors(text: &str) -> usize {
    let file = read_rendering(text);
    let cluster = Project::new([&file], &in_turn).cluster;
    cluster.services().filter(|it| cluster.workloads_of_service(*it).next().is_none()).count()
        + cluster.budgets().filter(|it| cluster.workloads_of_budget(*it).next().is_none()).count()
}

/// How many Services of a text select the pods of several workloads.
pub(crate) fn mixed_services(text: &str) -> usize {
    let file = read_rendering(text);
    let cluster = Project::new([&file], &in_turn).cluster;
    cluster.services().filter(|it| cluster.workloads_of_service(*it).nth(1).is_some()).count()
}

/// What a chart comes to, as a file.
pub(crate) fn read_rendering(text: &str) -> File {
    let mut source = Source::new("rendering.yaml", text.as_bytes().to_vec(), Role::Focus);
    source.is_built = true;
    read(SourceId(0), source)
}
