//! What a file is applied with. A budget or a template is often written once, while each release changes one of these.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashSet;

use crate::compose::helm::is_recipe;
use crate::finding::Finding;
use crate::lint::worlds::world::World;
use crate::lint::worlds::{Worlds, is_below};
use crate::source::{Source, SourceId, Sources, folder_of};

/// With how many files in other folders a file counts.
const MOST: usize = 200;

/// Tells that for the files of some findings.
pub(super) struct Company<'c> {
    worlds: Option<&'c Worlds>,
    users: &'c BTreeMap<SourceId, Vec<&'c World>>,
    sources: &'c Sources<'c>,
    /// The files that explain the findings of each: that of the workload which a budget guards, say.
    related: BTreeMap<SourceId, BTreeSet<SourceId>>,
}

impl<'c> Company<'c> {
    /// `users` is what [`Worlds::by_input`] tells.
    pub(super) fn new<'f>(
        findings: impl Iterator<Item = &'f Finding>,
        worlds: Option<&'c Worlds>,
        users: &'c BTreeMap<SourceId, Vec<&'c World>>,
        sources: &'c Sources<'c>,
    ) -> Self {
        let mut related = BTreeMap::<_, BTreeSet<_>>::new();
        for finding in findings {
            related.entry(finding.span.source).or_default().extend(finding.related.iter().map(|it| it.span.source));
        }
        Self { worlds, users, sources, related }
    }

    /// What orders the builds that a file is in, and what they read. For a plain file, what explains its findings.
    pub(super) fn of(&self, file: SourceId) -> Vec<&'c str> {
        let Some(builds) = self.users.get(&file) else {
            return self.related.get(&file).into_iter().flatten().take(MOST).map(|id| self.location(*id)).collect();
        };
        let folders = || builds.iter().filter_map(|world| world.folder.as_deref());
        let orders = self.worlds.into_iter().flat_map(|worlds| folders().flat_map(|it| worlds.orders_of(it)));
        let files = orders.chain(builds.iter().flat_map(|world| self.inputs(world))).map(|id| self.location(id));
        let (own, mut seen) = (folder_of(self.location(file)), HashSet::default());
        files.filter(|it| folder_of(it) != own && seen.insert(*it)).take(MOST).collect()
    }

    /// What a build reads, but for the dependencies of a chart: a library changes for all, also for those out of use.
    fn inputs(&self, World { rendering, .. }: &'c World) -> impl Iterator<Item = SourceId> {
        let files = || rendering.templates.iter().map(|id| self.location(*id));
        let mut charts: BTreeSet<&str> = files().filter_map(|it| Some(it.rsplit_once("/templates/")?.0)).collect();
        // Only the chart that is rendered has its recipe among them.
        for recipe in files().filter(|it| is_recipe(it)) {
            charts.retain(|chart| !is_below(recipe, chart));
        }
        rendering.inputs.iter().copied().filter(move |id| !charts.iter().any(|it| is_below(self.location(*id), it)))
    }

    fn location(&self, file: SourceId) -> &'c str {
        self.sources.get(file).map_or("", Source::location)
    }
}
