//! What is built again when somebody types: only what the file belongs to, as long as nothing else depends on that.

use std::collections::{BTreeMap, BTreeSet};

use super::around::{Around, Surroundings};
use super::leftover::has_sets;
use super::orders::has_orders;
use super::world::World;
use super::{Fate, Worlds, is_written_twice};
use crate::cluster::is_kustomization;
use crate::join::Join;
use crate::lint::File;
use crate::model::{Body, Object};
use crate::source::SourceId;

impl Worlds {
    /// Builds again what some files belong to that have changed, from the files that it was built from before. Answers whether
    /// this is all that a change of them means. If not, nothing is replaced, and [`Worlds::renewed`] has to look at all files.
    pub(crate) fn rebuild<'f>(
        &mut self,
        changed: &BTreeSet<SourceId>,
        file: &dyn Fn(SourceId) -> Option<&'f File>,
        around: Around<'_>,
        join: Join<'_>,
    ) -> bool {
        let files = || changed.iter().filter_map(|id| file(*id));
        if files().any(|file| self.is_told_by(file)) {
            return false;
        }
        // What another program makes of a file stays until that program is done.
        let is_concerned =
            |world: &&World| world.folder.is_some() && changed.iter().any(|id| world.rendering.inputs.contains(id));
        let concerned: Vec<&World> = self.all.iter().filter(is_concerned).collect();
        if concerned.is_empty() {
            return true;
        }
        let is_simple = |world: &&World| !world.is_refused && world.rendering.inputs.is_disjoint(&self.orders);
        let built = concerned.iter().map(|world| &world.file);
        if !concerned.iter().all(is_simple) || has_sets(files().chain(built)) {
            return false;
        }
        let inputs: BTreeSet<SourceId> = concerned.iter().flat_map(|world| &world.rendering.inputs).copied().collect();
        let mut inputs: Vec<&File> = inputs.into_iter().filter_map(file).collect();
        inputs.sort_by(|a, b| a.source.path.cmp(&b.source.path));

        let mut alone = Self::default();
        std::mem::swap(&mut alone.charts, &mut self.charts);
        alone.hasher.clone_from(&self.hasher);
        let is_part = Some(self.is_part);
        let surroundings = Surroundings { around, are_news: true, is_part, ..Surroundings::default() };
        let Self { all, charts, .. } = alone.renewed(inputs.iter().copied(), None, surroundings, join);
        self.charts = charts;
        let mut again: BTreeMap<Option<String>, World> =
            all.into_iter().map(|world| (world.folder.clone(), world)).collect();
        let mut concerned = self.all.iter().filter(is_concerned);
        if !concerned.all(|old| again.get(&old.folder).is_some_and(|new| means_the_same(old, new))) {
            return false;
        }
        for old in self.all.iter_mut().filter(|old| is_concerned(&&**old)) {
            if let Some(new) = again.remove(&old.folder) {
                *old = new;
            }
        }
        true
    }

    /// Whether a file says what is built, or, as one that no build takes, what is also judged as it is written.
    fn is_told_by(&self, file: &File) -> bool {
        is_kustomization(file.source.location())
            || self.orders.contains(&file.id)
            || has_orders(file)
            || self.forgotten.contains_key(&file.id)
            || self.fate(file.id) == Some(Fate::Part) && !self.is_input(file.id)
            || self.repeating.contains(&file.id)
            || file.problems.iter().any(is_written_twice)
    }
}

/// Whether all other files are judged alike with either of two builds of a folder. Whatever the second one missed, since it
/// knew only the files of the first, is among its problems or left open.
fn means_the_same(old: &World, new: &World) -> bool {
    // A file beside the kustomization may be a patch for one of these.
    let has_same_services = services(old).eq(services(new));
    let (old, new) = (&old.rendering, &new.rendering);
    has_same_services
        && (&old.inputs, &old.orders) == (&new.inputs, &new.orders)
        && (&old.problems, &old.open) == (&new.problems, &new.open)
}

fn services(world: &World) -> impl Iterator<Item = &str> {
    world.file.objects.iter().filter(|it| matches!(it.body, Body::Service(_))).map(Object::name)
}
