//! Which objects belong together: how near their files are, and whether their namespaces agree.
//!
//! A repository holds copies of one application: overlays, lessons, variants. Matching labels over the whole of it
//! relates things that never meet, so only the nearest candidates count.

use foldhash::{HashMap, HashMapExt, HashSet};

use super::links::Ids;
use super::select::{Match, matches};
use crate::model::{Body, Field, Labels, Object, Selector, is_token};
use crate::source::{Source, SourceId, Sources, Span, to_u32};

/// How near two files are.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Distance {
    /// The same file.
    File,
    /// The same folder.
    Folder,
    /// A parent, a child or a sibling of the folder.
    Near,
    /// Anywhere else in the project.
    Elsewhere,
}

/// Whether two namespaces are the same.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::cluster) enum Agreement {
    /// Both are written and equal, or both are left to whoever applies the file.
    Same,
    /// One is left to whoever applies it, or is only known later.
    Possible,
}

/// The folders of a run's files.
#[derive(Default)]
pub(in crate::cluster) struct Scope {
    /// For each source that has objects, its folder.
    folders: Vec<Folder>,
    /// Folders in which two files define one workload, budget or autoscaler: its files are variants of one another.
    variants: HashSet<u32>,
    /// The files that do.
    alternatives: HashSet<SourceId>,
    /// Claims and ConfigMaps that other files of a folder define twice: nobody knows which one goes with which variant.
    ambiguous: HashSet<Span>,
    /// Files that hold a whole application, which the other files of their folder are written for as well.
    whole: HashSet<SourceId>,
}

/// Where somebody asks from. All that ask from one place are as far from everything else.
#[derive(Copy, Clone, PartialEq, Eq, Hash)]
pub(super) enum Asker {
    /// A file that has an answer itself, or is apart from the rest of its folder.
    File(SourceId),
    /// Any other file of a folder, and whether it is one of several variants there.
    Folder(u32, bool),
}

#[derive(Copy, Clone, Default)]
pub(in crate::cluster) struct Folder {
    pub(in crate::cluster) id: u32,
    pub(super) parent: Option<u32>,
    grandparent: Option<u32>,
}

/// Things by the folders of their files, so that those near one are found without a look at all.
#[derive(Default)]
pub(in crate::cluster) struct ByFolder {
    /// Folders, each with a number, sorted.
    inside: Vec<(u32, u32)>,
    /// The same with the folders above them.
    below: Vec<(u32, u32)>,
}

impl ByFolder {
    /// Takes numbers, each with its folder.
    pub(in crate::cluster) fn new<'f>(numbers: impl Iterator<Item = (u32, &'f Folder)>) -> Self {
        let mut all = Self::default();
        for (number, folder) in numbers {
            all.inside.push((folder.id, number));
            all.below.extend(folder.parent.map(|parent| (parent, number)));
        }
        all.inside.sort_unstable();
        all.below.sort_unstable();
        all
    }

    /// Whether a folder has none of them.
    pub(in crate::cluster) fn lacks(&self, folder: &Folder) -> bool {
        self.inside.binary_search_by_key(&folder.id, |(id, _)| *id).is_err()
    }

    /// What is in a folder or near it, perhaps more, in the order of the numbers.
    pub(in crate::cluster) fn near(&self, folder: &Folder) -> Vec<u32> {
        let mut near: Vec<u32> = self.near_in_any_order(folder).collect();
        near.sort_unstable();
        near.dedup();
        near
    }

    /// The same, some of it twice: for whoever stops at the first that fits.
    pub(in crate::cluster) fn near_in_any_order(&self, folder: &Folder) -> impl Iterator<Item = u32> {
        let folders = [Some(folder.id), folder.parent].into_iter().flatten();
        folders.flat_map(|folder| [(folder, &self.inside), (folder, &self.below)]).flat_map(|(folder, list)| {
            let from = list.partition_point(|(id, _)| *id < folder);
            list.iter().skip(from).take_while(move |(id, _)| *id == folder).map(|(_, number)| *number)
        })
    }
}

impl Scope {
    pub(in crate::cluster) fn new(sources: &Sources<'_>, objects: &[&Object], incomplete: &Ids) -> Self {
        let mut ids = HashMap::with_capacity(objects.len());
        let mut id_of = |path| {
            let next = to_u32(ids.len());
            *ids.entry(path).or_insert(next)
        };
        let mut folders = vec![Folder::default(); sources.iter().count()];
        let mut last = (None, Folder::default());
        // Files come by path, so that most are in the folder of the one before.
        for of_one_file in objects.chunk_by(|one, next| one.span.source == next.span.source) {
            let Some(id) = of_one_file.first().map(|object| object.span.source) else { continue };
            let path = parent(sources.get(id).map_or("", Source::location));
            if last.0 != Some(path) {
                let above = path.and_then(parent);
                let folder = Folder {
                    id: id_of(path.unwrap_or("")),
                    parent: above.map(&mut id_of),
                    grandparent: above.and_then(parent).map(&mut id_of),
                };
                last = (Some(path), folder);
            }
            if let Some(folder) = folders.get_mut(id.0 as usize) {
                *folder = last.1;
            }
        }
        let mut scope = Self { folders, ..Self::default() };
        scope.find_whole(objects, incomplete);
        scope.find_variants(objects, incomplete);
        if !scope.variants.is_empty() {
            scope.find_ambiguous(objects);
        }
        scope
    }

    /// Finds the files that are one of two sets of manifests for the same: `all-in-one.yaml` has the Service of
    /// `service.yaml` once more, and pods for it, as `deployment.yaml` has.
    fn find_whole(&mut self, objects: &[&Object], incomplete: &Ids) {
        let mut services: HashMap<_, Vec<(&Object, &Selector)>> = HashMap::default();
        for object in objects {
            let Body::Service(service) = &object.body else { continue };
            let selector = service.selector.as_ref().filter(|selector| !selector.is_empty());
            let (Some(selector), Some(name)) = (selector, object.metadata.name.known()) else { continue };
            let folder = self.folder(object).map_or(u32::MAX, |folder| folder.id);
            services.entry((folder, object.namespace(), name.as_str())).or_default().push((object, selector));
        }
        services.retain(|_, copies| copies.len() > 1);
        if services.is_empty() {
            return;
        }
        let mut pods: HashMap<u32, Vec<(SourceId, &Labels)>> = HashMap::default();
        for (id, object) in (0..).zip(objects) {
            let Body::Workload(workload) = &object.body else { continue };
            let (Some(template), Some(folder)) = (&workload.template, self.folder(object)) else { continue };
            if !incomplete.contains(id) {
                pods.entry(folder.id).or_default().push((object.span.source, &template.labels));
            }
        }
        // In an editor a file that comes later may have a smaller number.
        for pods in pods.values_mut() {
            pods.sort_by_key(|(source, _)| *source);
        }
        for ((folder, ..), copies) in &services {
            let beside = pods.get(folder).map_or(&[][..], Vec::as_slice);
            let in_file = |file: SourceId| {
                let start = beside.partition_point(|(source, _)| *source < file);
                beside.iter().skip(start).take_while(move |(source, _)| *source == file)
            };
            let has_copy = |file: SourceId| copies.iter().any(|(copy, _)| copy.span.source == file);
            let selects = |selector: &Selector, labels: &Labels| matches(selector, labels) == Match::Yes;
            let alone = copies.iter().find(|(copy, _)| in_file(copy.span.source).next().is_none());
            let is_split = alone.is_some_and(|(_, selector)| {
                beside.iter().any(|(file, labels)| selects(selector, labels) && !has_copy(*file))
            });
            let whole = copies.iter().filter(|(copy, selector)| {
                is_split && in_file(copy.span.source).any(|(_, labels)| selects(selector, labels))
            });
            self.whole.extend(whole.map(|(copy, _)| copy.span.source));
        }
    }

    /// A Namespace or a route that several files repeat says nothing, and a patch belongs to what it patches. Workloads of
    /// two kinds are one where each file has the Service of their name, too.
    fn find_variants(&mut self, objects: &[&Object], incomplete: &Ids) {
        let services = objects.iter().filter(|it| matches!(it.body, Body::Service(_)));
        let services: HashSet<_> = services.map(|it| (it.span.source, it.name())).collect();
        let mut seen = HashMap::with_capacity(objects.len());
        for (id, object) in (0..).zip(objects) {
            let tells = matches!(object.body, Body::Workload(_) | Body::Budget(_) | Body::Autoscaler(_));
            if !tells || incomplete.contains(id) || self.whole.contains(&object.span.source) {
                continue;
            }
            let Some(name) = object.metadata.name.known() else { continue };
            let folder = self.folder(object).map_or(u32::MAX, |folder| folder.id);
            let file = object.span.source;
            let is_served = matches!(object.body, Body::Workload(_)) && services.contains(&(file, name.as_str()));
            for kind in [Some((object.group(), object.kind.as_str()))].into_iter().chain(is_served.then_some(None)) {
                let first = *seen.entry((folder, kind, object.namespace(), name.as_str())).or_insert(file);
                if first != file {
                    self.variants.insert(folder);
                    self.alternatives.extend([first, file]);
                }
            }
        }
    }

    fn find_ambiguous(&mut self, objects: &[&Object]) {
        let mut seen = HashMap::default();
        for object in objects.iter().filter(|it| is_mounted(it) && !self.alternatives.contains(&it.span.source)) {
            let key =
                (self.folder(object).map(|folder| folder.id), object.kind.as_str(), object.namespace(), object.name());
            self.ambiguous.extend(seen.insert(key, object.span).into_iter().flat_map(|other| [other, object.span]));
        }
    }

    /// Whether an object may belong to whichever is applied of the variants in one folder or the next, `other` among them:
    /// its own file is no alternative to any.
    pub(super) fn is_shared_by(&self, object: &Object, other: &Object) -> bool {
        let (Some(x), Some(y)) = (self.folder(object), self.folder(other)) else { return false };
        let alone = self.alternatives.contains(&object.span.source)
            || [object, other].iter().any(|object| self.whole.contains(&object.span.source));
        !alone && self.variants.contains(&y.id) && (x.id == y.id || !self.variants.contains(&x.id) && are_near(x, y))
    }

    /// How near two objects' files are. What variants have in common is near each of them, and no nearer: it tells about
    /// them, but only what is in one folder for good is certain to be applied together.
    pub(in crate::cluster) fn distance(&self, a: &Object, b: &Object) -> Distance {
        let serves = |shared: &Object, variant: &Object| {
            (is_mounted(shared) || self.share_folder(shared, variant))
                && self.is_shared_by(shared, variant)
                && !self.ambiguous.contains(&shared.span)
        };
        match self.distance_by_labels(a, b) {
            Distance::Elsewhere if serves(a, b) || serves(b, a) => Distance::Near,
            distance => distance,
        }
    }

    /// The same for a selector. In a folder of variants labels match everything, so that each file is a world of its own,
    /// and all others are as good as elsewhere. So are those beside a file that holds the whole application again.
    pub(super) fn distance_by_labels(&self, a: &Object, b: &Object) -> Distance {
        if a.span.source == b.span.source {
            return Distance::File;
        }
        let (Some(x), Some(y)) = (self.folder(a), self.folder(b)) else { return Distance::Elsewhere };
        let is_apart = x.id == y.id && [a, b].iter().any(|object| self.whole.contains(&object.span.source));
        if is_apart || self.variants.contains(&x.id) || self.variants.contains(&y.id) {
            Distance::Elsewhere
        } else if x.id == y.id {
            Distance::Folder
        } else if are_near(x, y) {
            Distance::Near
        } else {
            Distance::Elsewhere
        }
    }

    /// Whether two objects are in one folder or in near ones, be their files alternatives or not.
    pub(super) fn are_around(&self, a: &Object, b: &Object) -> bool {
        let (Some(x), Some(y)) = (self.folder(a), self.folder(b)) else { return false };
        x.id == y.id || are_near(x, y)
    }

    /// Whether two objects are in one folder, be their files alternatives or not.
    pub(in crate::cluster) fn share_folder(&self, a: &Object, b: &Object) -> bool {
        self.folder(a).zip(self.folder(b)).is_some_and(|(x, y)| x.id == y.id)
    }

    /// Whether two folders are different, and below one folder that is at most two levels above each of them: as in
    /// `base/services/web/` and `base/deployments/`.
    pub(in crate::cluster) fn are_cousins(&self, a: &Object, b: &Object) -> bool {
        let (Some(x), Some(y)) = (self.folder(a), self.folder(b)) else { return false };
        let above = |folder: &Folder| [folder.parent, folder.grandparent];
        x.id != y.id && above(x).into_iter().flatten().any(|folder| above(y).contains(&Some(folder)))
    }

    /// Where an object asks from, if nothing in its own file is an answer.
    pub(super) fn asker(&self, object: &Object) -> Asker {
        if self.whole.contains(&object.span.source) {
            return Asker::File(object.span.source);
        }
        let folder = self.folder(object).map_or(u32::MAX, |folder| folder.id);
        Asker::Folder(folder, self.alternatives.contains(&object.span.source))
    }

    /// Whether two objects may be of one application, in whatever environment: their folders are one, near, or cousins.
    pub(super) fn are_related(&self, a: &Object, b: &Object) -> bool {
        self.are_around(a, b) || self.are_cousins(a, b)
    }

    /// The folder of an object's file.
    pub(in crate::cluster) fn folder(&self, object: &Object) -> Option<&Folder> {
        self.folders.get(object.span.source.0 as usize)
    }
}

/// Whether pods get an object by its name.
fn is_mounted(object: &Object) -> bool {
    matches!(object.body, Body::ConfigMap(_) | Body::Claim(_))
}

/// Whether one folder is the other's parent, or both have the same one.
fn are_near(a: &Folder, b: &Folder) -> bool {
    a.parent == Some(b.id) || b.parent == Some(a.id) || (a.parent.is_some() && a.parent == b.parent)
}

/// Whether two objects are in one namespace; `None`: they are not.
pub(in crate::cluster) fn agreement(a: &Field<String>, b: &Field<String>) -> Option<Agreement> {
    match (a, b) {
        (Field::Absent, Field::Absent) => Some(Agreement::Same),
        (Field::Set(a), Field::Set(b)) if a.value == b.value => Some(Agreement::Same),
        (Field::Set(a), Field::Set(b)) => (is_token(a) != is_token(b)).then_some(Agreement::Possible),
        _ => Some(Agreement::Possible),
    }
}

/// The folder of a path; `None` for the top folder.
fn parent(path: &str) -> Option<&str> {
    if path.is_empty() {
        return None;
    }
    Some(memchr::memrchr(b'/', path.as_bytes()).and_then(|end| path.get(..end)).unwrap_or(""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_top_folder_has_no_parent() {
        assert_eq!(parent("a/b.yaml"), Some("a"));
        assert_eq!(parent("a"), Some(""));
        assert_eq!(parent(""), None);
    }
}
