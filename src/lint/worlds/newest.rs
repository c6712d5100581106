//! Applications of Argo CD that are written more than once: a cluster has only one of them.

use foldhash::HashMap;

use super::orders::delivery;
use crate::cluster::Purpose;
use crate::lint::File;
use crate::model::{Delivery, Destination, Object};

/// What copies of an application have in common: they would fight over the same objects.
#[derive(PartialEq, Eq, Hash)]
struct Purport<'f> {
    project: &'f str,
    folders: Vec<&'f str>,
    destination: &'f Destination,
    /// Only where options make different objects of one folder.
    name: &'f str,
}

impl<'f> Purport<'f> {
    fn of(file: &'f File, order: &'f Object) -> Option<Self> {
        let delivery = delivery(order)?;
        let paths = delivery.folders.iter().map(|it| Some(it.path.known()?.trim_start_matches("./").trim_matches('/')));
        let destination = delivery.destination.as_ref()?;
        let name = if delivery.has_options { order.metadata.name.known()? } else { "" };
        Some(Self { project: file.source.top(), folders: paths.collect::<Option<_>>()?, destination, name })
    }
}

/// Of the copies of each application the one that leaves numbers of replicas alone: who has learnt that does not go back.
pub(super) struct Newest<'f>(HashMap<Purport<'f>, &'f Delivery>);

impl<'f> Newest<'f> {
    pub(super) fn among(files: &[&'f File]) -> Self {
        let orders = files.iter().flat_map(|file| file.objects.iter().map(move |order| (*file, order)));
        let keeping = orders.filter_map(|(file, order)| {
            let delivery = delivery(order).filter(|it| !it.keeps.is_empty())?;
            (Purpose::of(&file.source) != Purpose::Aside).then_some((Purport::of(file, order)?, delivery))
        });
        Self(keeping.collect())
    }

    /// What is in force in place of an order that is an older copy.
    pub(super) fn of(&self, file: &'f File, order: &'f Object) -> Option<&'f Delivery> {
        delivery(order).filter(|it| it.keeps.is_empty() && !self.0.is_empty())?;
        self.0.get(&Purport::of(file, order)?).copied()
    }
}
