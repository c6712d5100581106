//! The Applications that a chart prints. They tell how a folder is applied, but not that no other one is: which of them
//! there are depends on values.

use super::appliers::{Applier, Target};
use super::orders::{applied_folder, delivery, is_of_examples};
use super::world::World;
use crate::compose::roots::Recipes;
use crate::lint::File;
use crate::model::Folder;
use crate::source::folder_of;

/// Those in a rendering of one of some files.
pub(super) fn appliers<'f>(
    world: &World,
    files: &(impl Iterator<Item = &'f File> + Clone),
    recipes: &Recipes,
) -> Vec<Applier> {
    let (mut all, mut template) = (Vec::new(), None);
    for order in world.file.objects.iter().filter(|_| world.rendering.is_chart) {
        let Some(delivery) = delivery(order).filter(|it| it.sync.is_some()) else { continue };
        let place = world.origin(order.span);
        // One template mostly prints them all.
        template = template
            .filter(|file: &&File| file.id == place.source)
            .or_else(|| files.clone().find(|file| file.id == place.source));
        let Some(file) = template.filter(|it| !is_of_examples(folder_of(it.source.within_project()))) else { continue };
        let target = |it: &Folder| {
            let path = applied_folder(file, recipes, it.path.known()?)?;
            Some(if it.is_deep { Target::Deep(path) } else { Target::Folder(path) })
        };
        all.extend(delivery.folders.iter().filter_map(target).map(|it| Applier::of_whole(file, place, order, it)));
    }
    all
}
