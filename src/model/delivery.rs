//! Orders to apply a folder of a repository, as Flux and Argo CD take them.

use super::Object;
use super::field::Field;
use super::kinds::group_of;

/// A Flux `Kustomization`, or an Argo CD `Application`; a Flux `GitRepository`, which such a `Kustomization` names; or an
/// `ApplicationSet`, of which only Argo CD knows all folders.
#[derive(Clone, Debug, Default)]
pub struct Delivery {
    /// The folders that are applied.
    pub folders: Vec<Folder>,
    /// Whether it changes what is there on the way: its namespace, or anything with patches.
    pub changes: bool,
    /// Whether its patches may be about how pods stop, where they run, or how many may go.
    pub(crate) patches_pods: bool,
    /// Whether they may be about how many there are, or their ports.
    pub(crate) patches_numbers: bool,
    /// Whether Flux fills in variables: `postBuild`.
    pub(crate) substitutes: bool,
    /// The objects whose number of replicas stays as it is in the cluster, whatever is written.
    pub keeps: Vec<Kept>,
    /// What Argo CD is told about numbers of replicas, if it is to apply folders.
    pub sync: Option<ArgoSync>,
    /// Where it applies to, if that is known.
    pub(crate) destination: Option<Destination>,
    /// Whether it has options by which one folder comes to different objects.
    pub(crate) has_options: bool,
    /// The address of a `GitRepository`.
    pub address: Field<String>,
}

/// `destination` of an Argo CD `Application`, or Flux's `targetNamespace`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Destination {
    /// Its name or its address.
    pub(crate) cluster: String,
    /// For the objects that name none.
    pub(crate) namespace: Option<String>,
}

/// How Argo CD applies folders. By two settings it leaves numbers of replicas as they are in the cluster; one alone does
/// nothing.
#[derive(Clone, Debug, Default)]
pub struct ArgoSync {
    /// `ServerSideApply=true`
    pub is_on_server: bool,
    /// The objects for which `ignoreDifferences` names the number.
    pub ignores: Vec<Kept>,
    /// Whether it names something within a list of a custom resource.
    pub ignores_in_list: bool,
    /// `RespectIgnoreDifferences=true`
    pub respects: bool,
    /// `Replace=true`
    pub replaces: bool,
}

impl ArgoSync {
    /// Whether an object is applied on the server by one of some applications. Its own options win.
    /// Source: argo-cd `docs/user-guide/sync-options.md`, "Server-Side Apply".
    pub(crate) fn applies_on_server(syncs: &[Self], object: Option<&Object>) -> bool {
        let options = object.and_then(|it| it.metadata.annotations.value("argocd.argoproj.io/sync-options"));
        let asks = |wanted: &str| options.unwrap_or("").split(',').any(|option| option.trim() == wanted);
        asks("ServerSideApply=true") || syncs.iter().any(|sync| sync.is_on_server) && !asks("ServerSideApply=false")
    }
}

/// A folder of a repository.
#[derive(Clone, Debug)]
pub struct Folder {
    /// The path from the top of the repository.
    pub path: Field<String>,
    /// The repository: its address, or the name of the `GitRepository` that has it.
    pub repository: Field<String>,
    /// Whether manifests in the folders below it are applied, too, where no kustomization says what is.
    pub is_deep: bool,
    /// `directory.exclude` of Argo CD: a glob for the files in it that are not applied.
    pub exclude: Field<String>,
    /// Whether `directory.include` picks files from it: Argo CD then builds no kustomization there.
    pub is_picked_from: bool,
}

/// Objects by what they are called. Nothing, or `*`, stands for all; but no group for that of the core.
#[derive(Clone, Debug, Default)]
pub struct Kept {
    /// The group of their API version.
    pub group: String,
    /// Their kind.
    pub kind: String,
    /// Their name.
    pub name: String,
}

impl Kept {
    /// Whether an object is among them.
    pub fn has(&self, object: &Object) -> bool {
        let fits = |asked: &str, said: &str| matches!(asked, "" | "*") || asked == said;
        let group = group_of(&object.api_version.value);
        self.group.strip_suffix('*').map_or(self.group == group, |start| group.starts_with(start))
            && fits(&self.kind, &object.kind.value)
            && fits(&self.name, object.name())
    }
}
