//! What the text of a file tells about its clusters, where that is in no object that is read: settings of other programs.

use std::sync::{Arc, LazyLock};

use memchr::memmem::Finder;

use super::platform::installed::Installed;
use super::platform::made::{describes_cluster, too_old};
use super::platform::mesh::MeshDefault;
use super::platform::rescalers::Rescaler;
use super::relations::strangers::Stranger;
use super::{Cluster, Purpose, makes_budgets};
use crate::model::Object;
use crate::source::Source;
use crate::yaml::indentation;

/// Settings that somebody wrote by hand are shorter. Most bytes of a repository are in longer files.
const MOST: usize = 32 * 1024;

/// One such thing.
pub(crate) enum Sign {
    /// GPUs are cut into slices, of which each pod gets one.
    SlicedGpus,
    /// Karpenter makes nodes with GPUs.
    GpuPool,
    /// Karpenter makes nodes, and whether it ends each drain of them in time.
    NodePools(bool),
    /// A chart tells Argo CD to apply on the server.
    SyncOnServer,
    /// A policy makes budgets.
    BudgetMaker,
    /// A policy gives pods a hook.
    HookMaker,
    /// A policy admits traffic by labels.
    NetworkPolicy,
    /// A cluster is made that has no `preStop.sleep`.
    OldCluster,
    /// EKS Auto Mode makes load balancers.
    AutoMode,
    /// The AWS Load Balancer Controller does.
    AwsController,
    /// Istio is installed, and its proxies stop in this way.
    Mesh(MeshDefault),
    /// Programs are installed in certain versions.
    Installed(Installed),
    /// A program that applies manifests decides about their replicas.
    Rescaler(Rescaler),
    /// Pods are made that no selector is meant for.
    Stranger(Arc<Stranger>),
}

impl Sign {
    /// Those in a file with some objects.
    pub(crate) fn all_in(source: &Source, text: &str, objects: &[Object]) -> Vec<Self> {
        let has = |is_it: fn(&str) -> bool| objects.iter().any(|object| is_it(&object.kind));
        let settings = if text.len() < MOST { text } else { "" };
        let signs = [
            slices_gpus(text).then_some(Self::SlicedGpus),
            (has(|kind| kind == "NodePool") && text.contains(".com/gpu")).then_some(Self::GpuPool),
            has(|kind| kind == "NodePool").then(|| Self::NodePools(have_deadlines(objects, text))),
            (source.within_project().contains("values") && syncs_on_server(text)).then_some(Self::SyncOnServer),
            (has(|kind| kind.ends_with("Policy")) && makes_budgets(text)).then_some(Self::BudgetMaker),
            adds_hooks(objects, text).then_some(Self::HookMaker),
            has_network_policy(settings).then_some(Self::NetworkPolicy),
            (describes_cluster(settings) && too_old(settings).is_some()).then_some(Self::OldCluster),
            names_class(settings, "eks.amazonaws.com/").then_some(Self::AutoMode),
            names_class(settings, ".k8s.aws/").then_some(Self::AwsController),
            MeshDefault::of(settings).map(Self::Mesh),
            Installed::of(settings).map(Self::Installed),
        ];
        let strangers = objects.iter().flat_map(|it| Stranger::all_of(it, text)).map(|it| Self::Stranger(Arc::new(it)));
        signs.into_iter().flatten().chain(Rescaler::all_in(settings).map(Self::Rescaler)).chain(strangers).collect()
    }
}

impl Cluster<'_> {
    /// Learns what a file tells. Of several that tell the same, the first path is named.
    pub(crate) fn know(&mut self, sign: &Sign, source: &Source) {
        let first = |known: Option<String>| known.into_iter().chain([source.path.clone()]).min();
        let owner = &mut self.owner;
        match sign {
            Sign::SlicedGpus => owner.gpu_slicer = first(owner.gpu_slicer.take()),
            Sign::GpuPool => owner.has_gpu_pool = true,
            Sign::SyncOnServer => owner.may_sync_on_server = true,
            _ if Purpose::of(source) >= Purpose::Aside => {}
            Sign::BudgetMaker => owner.budget_maker = first(owner.budget_maker.take()),
            _ if Purpose::of(source) == Purpose::Lesson => {}
            Sign::NodePools(end) => owner.drains_end = Some(*end && owner.drains_end.unwrap_or(true)),
            Sign::HookMaker => owner.hook_maker = first(owner.hook_maker.take()),
            Sign::NetworkPolicy => owner.has_network_policies = true,
            Sign::OldCluster => owner.with_old_cluster.push(source.top().to_owned()),
            Sign::AutoMode => owner.is_auto_mode = owner.is_auto_mode.or(Some(true)),
            Sign::AwsController => owner.is_auto_mode = Some(false),
            Sign::Mesh(default) => owner.mesh = owner.mesh.into_iter().chain([*default]).min(),
            Sign::Installed(found) => owner.installed = owner.installed.and(*found),
            Sign::Rescaler(rescaler) => Arc::make_mut(&mut owner.rescalers).push(rescaler.clone()),
            Sign::Stranger(job) if job.is_workload && Purpose::of(source) != Purpose::Use => {}
            Sign::Stranger(stranger) => owner.heard_of.push(Arc::clone(stranger)),
        }
    }
}

/// Whether each NodePool says when the pods of a node that is drained are deleted, whatever holds them.
/// Source: <https://karpenter.sh/docs/concepts/disruption/#terminationgraceperiod>
fn have_deadlines(objects: &[Object], text: &str) -> bool {
    objects.iter().filter(|it| it.kind.as_str() == "NodePool").all(|pool| {
        let own = text.get(pool.span.bytes()).unwrap_or("");
        values_of("terminationGracePeriod", own).any(|time| time.starts_with(|it: char| it.is_ascii_digit()))
    })
}

/// Whether a policy of Kyverno, Gatekeeper or Kubernetes itself writes a preStop hook into what it admits.
fn adds_hooks(objects: &[Object], text: &str) -> bool {
    objects.iter().any(|object| {
        let has = |word| text.get(object.span.bytes()).is_some_and(|it| it.contains(word));
        let mutates = match object.kind.as_str() {
            "ClusterPolicy" | "Policy" => has("mutate:") || has("\"mutate\""),
            kind => ["Assign", "MutatingAdmissionPolicy", "MutatingPolicy"].contains(&kind),
        };
        mutates && has("preStop")
    })
}

/// Whether a text has one of Kubernetes, Calico or Cilium. Their documents are not read.
fn has_network_policy(text: &str) -> bool {
    text.contains("NetworkPolicy") && values_of("kind", text).any(|kind| kind.ends_with("NetworkPolicy"))
}

/// Whether a text has the option of Argo CD's applications to apply on the server, in a list and in no comment.
fn syncs_on_server(text: &str) -> bool {
    let mut lines =
        text.match_indices("ServerSideApply=true").filter_map(|(at, _)| text.get(..at)?.rsplit('\n').next());
    lines.any(|before| !before.contains('#') && !before.contains("sync-options"))
}

/// Whether a text has settings by which pods share a GPU, in a ConfigMap or in the values of a chart.
/// Source: NVIDIA/k8s-device-plugin `README.md`, "Shared Access to GPUs".
fn slices_gpus(text: &str) -> bool {
    static KEY: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(" timeSlicing:"));
    static MPS: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(" mps:"));
    let is_key = |at: usize| text.get(..at).is_some_and(|before| before.trim_end_matches(' ').ends_with('\n'));
    // `mps` by itself only says where its daemon keeps files.
    let is_of_sharing = |at: usize| {
        let mut above = text.get(..at).unwrap_or("").lines().rev().map(str::trim);
        above.find(|line| !line.is_empty() && !line.starts_with('#')) == Some("sharing:")
    };
    KEY.find_iter(text.as_bytes()).any(is_key) || MPS.find_iter(text.as_bytes()).any(is_of_sharing)
}

/// Whether an IngressClass or a Service asks for the controller of a domain.
/// Source: <https://docs.aws.amazon.com/eks/latest/userguide/auto-configure-nlb.html>, and `auto-configure-alb.html` there.
fn names_class(text: &str, domain: &str) -> bool {
    text.contains(domain)
        && values_of("controller", text).chain(values_of("loadBalancerClass", text)).any(|it| it.contains(domain))
}

/// The words behind a key, however deep it is and in whichever style, but not in comments other than ytt's code.
pub(crate) fn values_of<'t>(key: &'t str, text: &'t str) -> impl Iterator<Item = &'t str> {
    let lines = text.lines().map(|line| line.strip_prefix("#@").unwrap_or(line));
    let fields = lines.filter_map(|line| line.split('#').next()).flat_map(|line| line.split(['{', ',', '}']));
    let bare = |word: &'t str| word.trim_matches([' ', '-', '"', '\'']);
    fields.filter_map(|field| field.split_once(':')).filter(move |(it, _)| bare(it) == key).map(move |(_, it)| bare(it))
}

/// What follows the beginning of a key wherever that is in no comment: the rest of its line, and the lines below it.
pub(crate) fn blocks_of<'t>(key: &'t str, text: &'t str) -> impl Iterator<Item = &'t str> {
    text.match_indices(key).filter_map(move |(at, _)| {
        let column = text.get(..at)?.rsplit('\n').next().filter(|line| !line.contains('#'))?.len();
        let behind = text.get(at + key.len()..)?;
        let mut lines = behind.split_inclusive('\n');
        let is_inside =
            |line: &&str| line.trim().is_empty() || line.trim_start().starts_with('#') || indentation(line) > column;
        behind.get(..lines.next().into_iter().chain(lines.take_while(is_inside)).map(str::len).sum())
    })
}
