//! Updates that cost data, or an outage. Any change of a pod starts one, so no repair makes such a change.

use crate::cluster::platform::data::{MIGRATING, holds};
use crate::cluster::platform::image::Image;
use crate::cluster::platform::stores::{Data, Store, is_within};
use crate::cluster::{Cluster, ContainerRef, Need, StrategyKind, WorkloadRef};
use crate::finding::Subject;
use crate::model::{Action, Mount, PodTemplate, Probe, Storage};
use crate::repair::Repair;

/// Words in the names and paths of volumes with files that somebody would miss.
const OF_DATA: &[&str] = &["data", "db", "storage", "uploads"];

/// The same for what is yet to be sent, of which no other pod has a copy. Squid's spool is its cache.
const OF_QUEUES: &[&str] = &["outbox", "overflow", "queue", "spool"];

/// The same where the only pod has them; several mostly share such files elsewhere.
const OF_OWN_FILES: &[&str] =
    &["attachments", "auth", "content", "documents", "files", "media", "recordings", "repos", "state", "wal"];

/// Words in the images whose data and buffers are yet to be sent.
const SHIPPERS: &[&str] = &["fluent", "fluentd", "logstash", "vector", "vmagent"];

/// Applications that write what their users upload to a folder of their own.
/// Source: the `README.md` of each in docker-library/docs.
const WITH_UPLOADS: &[&str] = &["drupal", "joomla", "matomo", "mediawiki", "nextcloud", "odoo", "redmine", "wordpress"];

/// How the paths of volumes end that hold what a program has done, and that it does not start from.
const OF_RECORDS: &[&str] = &["/backup", "/backups", "/dumps"];

/// Words in the images of mail servers, which queue what they have accepted in files.
const MAIL_SERVERS: &[&str] = &["exim", "exim4", "haraka", "mailserver", "opensmtpd", "postfix", "smtp"];

impl Cluster<'_> {
    /// Why the update that a repair starts is left to a person.
    pub(crate) fn cost_of_update(&self, repair: &Repair) -> Option<&'static str> {
        repair.changes.iter().filter_map(|change| self.updated_by(change)).find_map(|workload| {
            if self.has_costly_update(workload) {
                Some("it replaces the pod, and that may cost data")
            } else if self.upgrades_at_restart(workload) {
                Some("it replaces the pods, and the newest image may change their data for good: name a version first")
            } else if self.starts_sealed(workload) && self.strategy_of(workload) != StrategyKind::OnDelete {
                Some("it replaces the pods, and somebody has to unseal each new one")
            } else {
                self.is_lone_member(workload)
                    .then_some("it replaces the only pod of a member: apply that to one StatefulSet at a time")
            }
        })
    }

    /// Whether a repair replaces the only pod of a known database, so that its clients wait.
    pub(crate) fn stops_only_store(&self, repair: &Repair) -> bool {
        repair.changes.iter().filter_map(|change| self.updated_by(change)).any(|workload| {
            self.store_of(workload).is_some_and(|store| !store.expendable)
                && self.may_be_one_pod(workload)
                && self.strategy_of(workload) != StrategyKind::OnDelete
        })
    }

    /// Whether a new pod pulls whatever is the newest version of a known database, or of a program that may migrate its own.
    /// Source: <https://kubernetes.io/docs/concepts/containers/images/#imagepullpolicy-defaulting>
    fn upgrades_at_restart(&self, workload: WorkloadRef<'_>) -> bool {
        if self.strategy_of(workload) == StrategyKind::OnDelete {
            return false;
        }
        let store = self.store_of(workload).filter(|store| !store.expendable).map(|store| store.container.index);
        self.containers(workload).any(|container| {
            let Some(image) = container.image().filter(|it| !it.contains('@')).map(Image::parse) else { return false };
            matches!(image.tag, None | Some("latest"))
                && container.pull_policy.known().is_none_or(|policy| policy == "Always")
                && (store == Some(container.index)
                    || container.mounts_of_own_claims().any(|mount| !mount.read_only)
                    || WITH_UPLOADS.contains(&image.name)
                    || holds(&MIGRATING, image.name))
        })
    }

    /// Whether a group has a StatefulSet for each member: one apply may then stop all of them.
    fn is_lone_member(&self, workload: WorkloadRef<'_>) -> bool {
        workload.is_stateful() && self.replicas_of(workload).lowest == Some(1) && self.has_running_peer(workload)
    }

    /// Whether sealed pods of a workload count as Ready, so that a budget lets a drain go on to the next one.
    /// Source: <https://developer.hashicorp.com/vault/api-docs/system/health>
    pub(super) fn is_ready_when_sealed(&self, workload: WorkloadRef<'_>) -> bool {
        let passes = |probe: &Probe| match probe.action.as_ref().map(|action| &action.value) {
            Some(Action::HttpGet { path, .. }) => path.known().is_some_and(|it| it.contains("sealedcode=2")),
            other => matches!(other, Some(Action::TcpSocket { .. })),
        };
        self.starts_sealed(workload)
            && self.replicas_of(workload).lowest > Some(1)
            && !self.keeps_data_in_memory(workload)
            && self.containers(workload).all(|it| it.readiness.as_deref().is_none_or(passes))
    }

    /// Whether a workload is a server of Vault or OpenBao, and nothing in sight unseals it.
    /// Source: <https://developer.hashicorp.com/vault/docs/concepts/seal>
    pub(crate) fn starts_sealed(&self, workload: WorkloadRef<'_>) -> bool {
        let is_server = |it: ContainerRef<'_>| {
            matches!(it.image_name(), Some("openbao" | "vault" | "vault-enterprise"))
                && it.container.words().flatten().flat_map(str::split_whitespace).any(|word| word == "server")
        };
        let unseals = |it: ContainerRef<'_>| {
            it.name().contains("unseal")
                || it.env.iter().any(|variable| variable.name.ends_with("_SEAL_TYPE"))
                || self
                    .texts_of(it)
                    .iter()
                    .flat_map(|(_, text)| text.lines())
                    .any(|it| it.trim_start().starts_with("seal \"") || it.contains("\"seal\":"))
        };
        self.containers(workload).any(is_server) && !self.containers(workload).any(unseals)
    }

    /// Whether each update of a workload deletes data with the old pod, or puts a second server on them.
    pub(crate) fn has_costly_update(&self, workload: WorkloadRef<'_>) -> bool {
        self.may_lose_data(workload)
            || self.store_of(workload).is_some_and(|store| self.suffers_from_update(store))
            || workload.is_long_running() && self.wipes_at_start(workload)
    }

    /// Whether data may end with a pod of a workload.
    pub(super) fn may_lose_data(&self, workload: WorkloadRef<'_>) -> bool {
        self.store_in_pod(workload).is_some()
            || self.keeps_data_in_memory(workload)
            || workload.is_long_running() && self.may_lose_files(workload)
            || self.store_of(workload).is_some_and(|store| {
                let is_for_itself = !store.expendable && workload.is_replicated() && !self.gets_data_back(workload);
                (matches!(store.data, Data::Nowhere(_)) || only_keeps_records(workload))
                    && (is_for_itself || self.may_be_one_pod(workload))
            })
    }

    /// Whether a member that comes back empty gets its data from the others. The pods of a Deployment hardly ever do, and etcd
    /// refuses one that it knows already.
    /// Source: <https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#replace-a-failed-machine>
    fn gets_data_back(&self, workload: WorkloadRef<'_>) -> bool {
        workload.is_stateful()
            && self.keeps_copies(workload)
            && !self.spares_no_copy(workload)
            && !self.containers(workload).any(|it| it.image_name() == Some("etcd"))
    }

    /// Whether a second pod of a workload would have other data than the first, and seem to be its copy.
    pub(crate) fn would_split_data(&self, workload: Subject) -> bool {
        workload.object().and_then(|id| self.workload(id)).is_some_and(|it| self.has_costly_update(it))
    }

    fn suffers_from_update(&self, store: Store<'_>) -> bool {
        let workload = store.container.workload;
        let is_on_folder = || self.obstacles(workload).iter().any(|it| matches!(it.need, Need::Folder(_)));
        let of_one = self.rollout_at(workload, 1).filter(|_| self.has_open_count(workload));
        self.may_miss_its_volume(store)
            || self.rollouts_of(workload).chain(of_one).any(|it| it.surge > 0) && is_on_folder()
    }

    /// Whether the pods of a workload may have data that nobody else has, and no place for them that outlives them.
    pub(super) fn may_lose_files(&self, workload: WorkloadRef<'_>) -> bool {
        let has_uploads = || {
            self.containers(workload).filter_map(|it| it.container.image_name()).any(|it| WITH_UPLOADS.contains(&it))
        };
        let is_of_shipper = |mount: &Mount| {
            let mut shippers =
                self.containers(workload).filter(|it| it.image_name().is_some_and(|name| has_word(name, SHIPPERS)));
            shippers.any(|it| it.mounts.iter().any(|own| std::ptr::eq(own, mount)))
        };
        let has_state = || self.sign_of_state(workload).is_some();
        // Overlays that cannot be built may leave the number as it is written.
        let pods = self.replicas_of(workload).lowest.or(workload.replicas.or(1));
        let is_alone = pods.is_none_or(|pods| pods == 1) && !workload.is_per_node();
        let has_no_copy = || is_alone || has_state() && !self.gets_data_back(workload);
        let has_no_place = || !self.has_data(workload) || only_keeps_records(workload);
        let is_lost = |mount: &Mount| {
            let may_be_for_data = speaks_of(mount, OF_DATA)
                || mount.path.is_empty()
                || mount.path.starts_with("/var/lib/") && has_state();
            let is_of_member =
                || workload.is_stateful() && has_no_place() && !speaks_of(mount, &["cache", "config", "tmp"]);
            may_be_for_data && (has_no_copy() || is_of_member() && !self.gets_data_back(workload))
                || is_alone && speaks_of(mount, OF_OWN_FILES) && !speaks_of(mount, &["cache", "static", "tmp"])
                || speaks_of(mount, OF_QUEUES) && mount.path != "/var/spool/squid"
                || self.is_named_for_uploads(workload, mount)
                || speaks_of(mount, &["uploads"]) && !speaks_of(mount, &["cache", "temp", "tmp"])
                || is_of_shipper(mount)
                    && (speaks_of(mount, &["buffer", "buffers"])
                        || !workload.is_per_node() && speaks_of(mount, &["data", "tmpdata"]))
        };
        self.template_of(workload).is_some_and(|pod| temporary_mounts(pod).any(is_lost))
            || is_alone
                && self.autoscalers_of(workload).next().is_none()
                && has_no_place()
                && (has_state() || has_uploads())
            || self.containers(workload).filter_map(|it| it.container.named_image()).any(queues_mail) && has_no_place()
    }

    /// Whether a variable such as `UPLOAD_DIR` or `STORAGE_LOCAL_PATH` has a program keep its users' files in a mount.
    fn is_named_for_uploads(&self, workload: WorkloadRef<'_>, mount: &Mount) -> bool {
        const KEPT: &[&str] = &["attachment", "attachments", "media", "storage", "upload", "uploads"];
        const PASSING: &[&str] = &["cache", "log", "logs", "temp", "tmp"];
        let has_any = |text: &str, words| text.to_ascii_lowercase().split('/').any(|part| has_word(part, words));
        self.containers(workload).flat_map(|it| self.written_variables(it)).any(|variable| {
            let path = variable.text.filter(|path| is_within(path, &mount.path));
            path.is_some_and(|path| !has_any(path, PASSING))
                && has_any(variable.name, KEPT)
                && !has_any(variable.name, PASSING)
        })
    }
}

/// Whether a path is called as one with files that somebody would miss.
pub(crate) fn names_data(path: &str) -> bool {
    path.split(|it: char| !it.is_alphanumeric()).any(|word| OF_DATA.contains(&word) || OF_QUEUES.contains(&word))
}

/// Whether the pods of a workload have volumes that outlive them, and all of these are only read, or for logs and backups.
fn only_keeps_records(workload: WorkloadRef<'_>) -> bool {
    let Some(PodTemplate { spec, .. }) = &workload.template else { return false };
    let is_lasting = |mount: &&Mount| {
        let volume = spec.volumes.iter().find(|it| it.name.known() == mount.volume.as_ref());
        volume.is_none_or(|it| it.lasts() && !it.is_on_every_node())
    };
    let is_for_records = |path: &str| path.starts_with("/var/log") || OF_RECORDS.iter().any(|end| path.ends_with(end));
    let mut lasting = spec.containers.iter().flat_map(|it| &it.mounts).filter(is_lasting).peekable();
    lasting.peek().is_some() && lasting.all(|mount| mount.read_only || is_for_records(mount.path.trim_end_matches('/')))
}

fn queues_mail(image: &str) -> bool {
    let name = Image::parse(image).name;
    has_word(name, MAIL_SERVERS) && !has_word(name, &["api", "exporter"])
}

fn has_word(name: &str, words: &[&str]) -> bool {
    name.split(['-', '_']).any(|word| words.contains(&word))
}

/// Where the containers of a pod may write to a volume that ends with it.
fn temporary_mounts(PodTemplate { spec, .. }: &PodTemplate) -> impl Iterator<Item = &Mount> {
    spec.containers.iter().flat_map(|it| &it.mounts).filter(|mount| {
        !mount.read_only
            && spec
                .volumes
                .iter()
                .any(|it| it.storage == Storage::Temporary && it.name.known() == mount.volume.as_ref())
    })
}

fn speaks_of(mount: &Mount, words: &[&str]) -> bool {
    let called = [mount.volume.as_deref().unwrap_or(""), &mount.path];
    called.iter().flat_map(|it| it.split(['-', '_', '/', '.'])).any(|word| words.contains(&word))
}
