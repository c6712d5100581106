//! Folders that are left over: nobody applies them, though somebody is told to apply those beside them.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};

use super::around::{Call, Calls};
use super::called::Called;
use super::is_below;
use super::orders::is_of_examples;
use super::pattern::Pattern;
use super::sets::is_open_set;
use crate::cluster::is_for_users;
use crate::compose::roots::{self, Recipe, Recipes, Roots};
use crate::lint::File;
use crate::source::{folder_of, up_from};

/// How many folders beside one have to be applied before it is left over rather than new.
const SEVERAL: usize = 3;

/// From so many on, they need not be most.
const MANY: usize = 30;

/// What is kept from earlier times.
const LEGACY: &str = "legacy";

/// What a project says about who applies its folders.
pub(super) struct Told<'w> {
    pub(in crate::lint) recipes: &'w Recipes,
    pub(in crate::lint) roots: &'w Roots,
    /// The folders that somebody is told to apply.
    pub(super) delivered: BTreeSet<&'w str>,
    /// The folders that Flux applies, also those without a kustomization.
    pub(super) by_flux: &'w BTreeSet<String>,
    /// The files that say so.
    pub(in crate::lint) orders: HashSet<&'w str>,
    /// The folders that they may mean, too.
    pub(in crate::lint) open: &'w [Pattern],
    /// The folders in which their projects begin.
    pub(super) tops: BTreeSet<&'w str>,
    /// All that is made of what somebody is told to apply; worked out when first asked for.
    pub(super) parts: OnceLock<HashSet<&'w str>>,
}

/// How many folders of some are applied, and how many there are.
#[derive(Copy, Clone, Default)]
struct Share {
    applied: usize,
    all: usize,
}

impl Share {
    fn count(&mut self, is_applied: bool) {
        (self.applied, self.all) = (self.applied + usize::from(is_applied), self.all + 1);
    }

    /// Whether somebody who applies these has left out the others.
    fn tells(self) -> bool {
        self.applied >= SEVERAL && self.applied * 2 > self.all || self.are_many()
    }

    /// Whether so many are applied that the rest may be as large as years make it.
    fn are_many(self) -> bool {
        self.applied >= MANY && self.applied * 3 >= self.all
    }
}

impl<'w> Told<'w> {
    /// The folders with a kustomization that nothing leads to, where most others of the project are applied, and most of those
    /// near them; and bases that nothing begins with. Elsewhere they may be for another repository, and at the top for people,
    /// who begin a cluster. Nor is one among them that a document or a script outside of it says to build, but for a base:
    /// that is how it was applied before it had overlays.
    pub(super) fn left_over(&self, calls: Calls<'_>) -> BTreeSet<&'w str> {
        let (told, rest): (Vec<&str>, Vec<&str>) =
            self.roots.applied.iter().map(String::as_str).partition(|root| self.is_applied(root));
        let mut applied = roots::parts_of_all(self.recipes, told);
        let mut others = Vec::new();
        for root in rest {
            let parts = roots::parts(self.recipes, root);
            if parts.is_disjoint(&self.orders) {
                others.push((root, parts));
            } else {
                applied.extend(parts);
            }
        }
        let mut all = Share::default();
        let mut below: HashMap<&str, Share> = HashMap::default();
        for folder in self.recipes.iter().filter(|(_, recipe)| !recipe.is_component).map(|(folder, _)| folder.as_str())
        {
            let is_applied = applied.contains(folder);
            all.count(is_applied);
            self.above(folder).for_each(|above| below.entry(above).or_default().count(is_applied));
        }
        if all.applied * 2 < all.all && !all.are_many() {
            return BTreeSet::new();
        }
        let share = |folder: &str| below.get(folder).copied().unwrap_or_default();
        let is_rare = |root: &str| self.above(root).any(|above| share(above).tells());
        let is_unused_base =
            |root: &str| self.above(root).any(|above| is_base(above) && share(above).applied >= SEVERAL);
        others.retain(|(root, _)| !begins_a_cluster(root) && (is_rare(root) || is_unused_base(root)));
        let is_called = |root: &str| {
            // What is in the folder is as old as the folder.
            let outside: Vec<Call> = calls(root).into_iter().filter(|call| !is_below(&call.file, root)).collect();
            Called::new(&outside, self.recipes).has(root)
        };
        let (called, others): (Vec<_>, Vec<_>) =
            others.into_iter().partition(|(root, _)| !is_base(root) && is_called(root));
        applied.extend(called.into_iter().flat_map(|(_, parts)| parts));
        let parts = others.into_iter().flat_map(|(_, parts)| parts);
        parts.filter(|part| self.recipes.contains_key(*part) && !applied.contains(part)).collect()
    }

    /// The folders that one is in, from the inside, up to the top of its project.
    fn above<'p>(&self, folder: &'p str) -> impl Iterator<Item = &'p str> {
        up_from(folder).skip(1).take_while(|above| !self.tops.contains(above))
    }

    fn is_applied(&self, root: &str) -> bool {
        self.delivered.contains(root)
            || is_written_for_flux(root, self.by_flux, self.recipes)
            || self.may_be_meant(root)
    }

    /// Whether a path that only the cluster knows may lead to a folder.
    pub(super) fn may_be_meant(&self, folder: &str) -> bool {
        self.open.iter().any(|pattern| pattern.may_mean(folder))
    }

    /// Whether somebody is told to build a folder above one, and nothing that is built leads to it.
    pub(super) fn is_left_out_above(&self, folder: &str) -> bool {
        self.above(folder).any(|above| self.is_built(above)) && !self.parts().contains(folder)
    }

    /// The same of one that nothing may name, that is no variant of what is built, and that has no orders: people apply
    /// those.
    pub(super) fn is_switched_off(&self, folder: &str, calls: Calls<'_>) -> bool {
        let is_shared =
            |part: &str| self.parts().contains(part) && self.recipes.get(part).is_some_and(|it| !it.is_component);
        self.is_left_out_above(folder)
            && !self.is_applied(folder)
            && !begins_a_cluster(folder)
            && roots::parts(self.recipes, folder).iter().all(|it| !is_shared(it) && !self.orders.contains(it))
            && !Called::new(&calls(folder), self.recipes).may_name(folder)
    }

    /// Whether a folder that nothing names only begins with its `base`, and somebody is told to build that by an overlay for
    /// production below it.
    pub(super) fn is_superseded(&self, folder: &str, calls: Calls<'_>) -> bool {
        let Some([(base, _)]) = self.recipes.get(folder).map(|recipe| &recipe.names[..]) else { return false };
        let is_heir = |overlay: &&str| {
            is_below(overlay, folder)
                && is_for_users(name_of(overlay))
                && roots::parts(self.recipes, overlay).contains(base.as_str())
        };
        is_base(base)
            && folder_of(base) == folder
            && self.delivered.iter().any(is_heir)
            && !self.is_applied(folder)
            && !self.leads_to_orders(folder)
            && !Called::new(&calls(folder), self.recipes).names(folder)
    }

    /// Whether somebody is told to build the kustomization of a folder, or Flux finds it.
    fn is_built(&self, folder: &str) -> bool {
        self.recipes.contains_key(folder)
            && (self.delivered.contains(folder) || is_written_for_flux(folder, self.by_flux, self.recipes))
    }

    /// All that these are made of.
    fn parts(&self) -> &HashSet<&'w str> {
        let built = self.recipes.keys().map(String::as_str).filter(|folder| self.is_built(folder));
        self.parts.get_or_init(|| roots::parts_of_all(self.recipes, built))
    }

    /// The folder in which the project of another one begins.
    fn top_of(&self, folder: &str) -> &str {
        let above = self.tops.iter().filter(|top| is_below(folder, top) || folder == **top);
        above.max_by_key(|top| top.len()).copied().unwrap_or("")
    }

    /// Whether a folder is called `legacy`, or is in one, and nothing names it where others are named. By its name alone it may
    /// as well be an application that runs.
    pub(super) fn is_unnamed_legacy(&self, folder: &str, calls: Calls<'_>) -> bool {
        let mut above = up_from(folder).take_while(|above| !self.tops.contains(above));
        let Some(legacy) = above.find(|above| name_of(above) == LEGACY) else { return false };
        if self.is_applied(folder) || self.leads_to_orders(folder) {
            return false;
        }
        // A placeholder stands for one name: `apps/$APP` may be `apps/legacy`, and is nothing further below.
        let around = format!("{}/", name_of(folder_of(legacy)));
        let may_mean = |call: &Call| {
            let rest = call.path.split_once(&around).map_or("", |(_, rest)| rest.trim_end_matches('/'));
            call.path.split('/').any(|name| name == LEGACY)
                || call.is_there && call.file.starts_with(legacy)
                || rest.starts_with(['$', '{', '<', '%', '@', '*']) && (folder == legacy || rest.contains('/'))
        };
        let calls = calls(folder);
        (!self.delivered.is_empty() || calls.iter().any(|call| call.is_there)) && !calls.iter().any(may_mean)
    }

    /// Whether a folder shows how to write something, or is filled in for others.
    pub(super) fn is_to_be_copied(&self, folder: &str) -> bool {
        let inside = folder.strip_prefix(self.top_of(folder)).unwrap_or(folder);
        is_of_examples(inside) || inside.split('/').any(|name| name == "templates")
    }

    /// Whether a folder is one that people do not apply by hand: others are to begin with it, or whatever is applied here is
    /// applied by a program.
    pub(super) fn leads_elsewhere(&self, folder: &str) -> bool {
        let is_told = || self.delivered.iter().any(|path| is_below(path, self.top_of(folder)));
        is_base(folder) && self.roots.applied.contains(folder)
            || !begins_a_cluster(folder) && is_told() && !self.leads_to_orders(folder)
    }

    /// Whether what is in a folder is applied piece by piece, and not the folder itself: by its own path, or as a part of what
    /// is applied. If nothing is left of what that is made of, others that begin with the pieces tell so, too.
    pub(super) fn is_applied_in_pieces(&self, folder: &str, is_empty: bool) -> bool {
        let is_piece = |path: &str| is_below(path, folder) && self.recipes.contains_key(path);
        let uses_piece = |(user, recipe): (&String, &Recipe)| {
            user != folder && !is_below(user, folder) && recipe.names.iter().any(|(path, _)| is_piece(path))
        };
        let is_delivered_as_parts = || {
            let parts = self.parts();
            !parts.contains(folder) && parts.iter().filter(|part| is_piece(part)).count() >= SEVERAL
        };
        // For Flux a piece needs no kustomization.
        let has_plain_piece =
            || self.by_flux.iter().any(|path| is_below(path, folder)) && self.above(folder).any(|it| self.is_built(it));
        (self.delivered.iter().any(|path| is_piece(path))
            || has_plain_piece()
            || is_delivered_as_parts()
            || is_empty && self.recipes.iter().any(uses_piece))
            && !self.leads_to_orders(folder)
    }

    /// Whether a folder has the orders that others are applied by.
    fn leads_to_orders(&self, folder: &str) -> bool {
        !roots::parts(self.recipes, folder).is_disjoint(&self.orders)
    }
}

/// Whether Flux finds a folder by itself. From one without a kustomization it goes into all below, as far as the first ones
/// that have one.
pub(super) fn is_written_for_flux(folder: &str, by_flux: &BTreeSet<String>, recipes: &Recipes) -> bool {
    let is_plain = |folder: &&str| !recipes.contains_key(*folder);
    let above = up_from(folder).skip(1).take_while(is_plain);
    Some(folder).filter(is_plain).into_iter().chain(above).any(|top| by_flux.contains(top))
}

/// Whether a folder has what others begin with.
pub(super) fn is_base(folder: &str) -> bool {
    ["base", "bases"].contains(&name_of(folder))
}

/// Whether people apply a folder, before anybody else can.
pub(super) fn begins_a_cluster(folder: &str) -> bool {
    folder.split('/').any(|name| name.contains("bootstrap") || name == "flux-system")
}

fn name_of(folder: &str) -> &str {
    folder.rsplit('/').next().unwrap_or(folder)
}

/// Whether there are sets of orders that do not say which folders they mean: for Flux, or with a list that a patch fills.
pub(super) fn has_sets<'f>(mut files: impl Iterator<Item = &'f File>) -> bool {
    files.any(|File { objects, source, .. }| {
        objects.iter().any(is_open_set) && source.text.contains("kustomize.toolkit.fluxcd.io")
            || objects.iter().any(|it| it.kind.value == "ApplicationSet")
                && source.text.contains("elements: []")
                && !source.text.contains("elementsYaml")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compose::kustomize::NamedAs;
    use crate::lint::read;
    use crate::source::{Role, Source, SourceId};

    static NOBODY: BTreeSet<String> = BTreeSet::new();

    /// A project in which Flux applies some of the folders.
    fn told<'w>(recipes: &'w Recipes, roots: &'w Roots, delivered: &[&'w str]) -> Told<'w> {
        Told {
            recipes,
            roots,
            delivered: delivered.iter().copied().collect(),
            by_flux: &NOBODY,
            orders: HashSet::from_iter(["clusters/eu/apps.yaml"]),
            open: &[],
            tops: BTreeSet::from([""]),
            parts: OnceLock::new(),
        }
    }

    /// What is left over of some folders, each with those that its kustomization names, where Flux applies some of them.
    fn left_over(folders: &[(&str, &[&str])], delivered: &[&str]) -> Vec<String> {
        let names = |names: &[&str]| names.iter().map(|name| ((*name).to_owned(), NamedAs::Resource)).collect();
        let recipe = |names_of: &[&str]| Recipe { names: names(names_of), ..Recipe::default() };
        let recipes: Recipes = folders.iter().map(|(folder, names)| ((*folder).to_owned(), recipe(names))).collect();
        let roots = roots::roots(&recipes, &delivered.iter().map(|folder| (*folder).to_owned()).collect());
        told(&recipes, &roots, delivered).left_over(&|_| Vec::new()).into_iter().map(str::to_owned).collect()
    }

    #[test]
    fn what_nobody_applies_beside_several_others_is_left_over() {
        let apps: &[(&str, &[&str])] =
            &[("apps/api", &[]), ("apps/chat", &["base/chat"]), ("apps/docs", &[]), ("apps/web", &["base/web"])];
        let bases: &[(&str, &[&str])] = &[("base/chat", &[]), ("base/web", &[])];
        let all = [apps, bases].concat();
        assert_eq!(left_over(&all, &["apps/api", "apps/docs", "apps/web", "apps/chat"]), [""; 0]);
        let delivered = ["apps/api", "apps/docs", "apps/web"];
        assert_eq!(left_over(&all, &delivered), ["apps/chat", "base/chat"]);
        // Too few of the project are applied to tell.
        let more: &[(&str, &[&str])] = &[("more/a", &[]), ("more/b", &[]), ("more/c", &[])];
        assert_eq!(left_over(&[&all, more].concat(), &delivered), [""; 0]);
        // What leads to the orders is where a cluster begins.
        let first: &[(&str, &[&str])] = &[("apps/first", &["clusters/eu/apps.yaml", "apps/chat"])];
        assert_eq!(left_over(&[&all, first].concat(), &delivered), [""; 0]);
    }

    #[test]
    fn pieces_are_applied_without_their_folder() {
        let names = vec![("volumes/eu".to_owned(), NamedAs::Resource)];
        let user = Recipe { names, ..Recipe::default() };
        let recipes = Recipes::from_iter([
            ("clusters/eu".to_owned(), user),
            ("volumes".to_owned(), Recipe::default()),
            ("volumes/eu".to_owned(), Recipe::default()),
        ]);
        let roots = Roots::default();
        let applied = |delivered: &[&'static str]| {
            [false, true].map(|is_empty| told(&recipes, &roots, delivered).is_applied_in_pieces("volumes", is_empty))
        };
        assert_eq!(applied(&[]), [false, true]);
        assert_eq!(applied(&["volumes/eu"]), [true, true]);
        assert_eq!(applied(&["clusters/eu"]), [false, true]);
    }

    #[test]
    fn only_sets_of_orders_may_mean_any_folder() {
        let of = |version: &str, kind: &str| {
            let text = format!(
                "apiVersion: fluxcd.controlplane.io/v1\nkind: ResourceSet\nmetadata: {{name: apps}}\n\
                 spec:\n  resources:\n    - {{apiVersion: {version}, kind: {kind}, metadata: {{name: web}}}}\n"
            );
            read(SourceId(0), Source::new("apps.yaml", text.into_bytes(), Role::Focus))
        };
        assert!(has_sets([&of("kustomize.toolkit.fluxcd.io/v1", "Kustomization")].into_iter()));
        assert!(!has_sets([&of("v1", "ConfigMap")].into_iter()));
    }

    #[test]
    fn a_catalogue_is_not_applied_whose_pieces_are() {
        let pieces = ["catalogue/api", "catalogue/docs", "catalogue/web"];
        let recipe = |names: &[&str]| Recipe {
            names: names.iter().map(|name| ((*name).to_owned(), NamedAs::Resource)).collect(),
            ..Recipe::default()
        };
        let mut recipes: Recipes = pieces.iter().map(|piece| ((*piece).to_owned(), Recipe::default())).collect();
        recipes.insert("catalogue".to_owned(), recipe(&pieces));
        let roots = Roots::default();
        for (used, is_passed_over) in [(&pieces[..], true), (&pieces[1..], false), (&["catalogue"], false)] {
            recipes.insert("clusters/eu".to_owned(), recipe(used));
            let told = told(&recipes, &roots, &["clusters/eu"]);
            assert_eq!(told.is_applied_in_pieces("catalogue", false), is_passed_over, "{used:?}");
        }
    }

    #[test]
    fn bases_are_for_those_that_begin_with_them() {
        let all: &[(&str, &[&str])] = &[
            ("base/api", &[]),
            ("base/chat", &[]),
            ("base/docs", &[]),
            ("base/web", &[]),
            ("base/wiki/app", &[]),
            ("base/wiki/search", &[]),
            ("clusters/eu", &["base/api", "base/docs", "base/web"]),
        ];
        assert_eq!(left_over(all, &["clusters/eu"]), ["base/chat", "base/wiki/app", "base/wiki/search"]);
        // Too few have a use here: others may begin with them.
        assert_eq!(left_over(all.get(1..).unwrap(), &["clusters/eu"]), [""; 0]);
    }

    #[test]
    fn where_nearly_all_is_applied_the_rest_is_left_over() {
        let names = ["api", "chat", "docs", "mail", "news", "shop", "stats", "web", "wiki"];
        let folders: Vec<String> = names.iter().map(|name| format!("apps/{name}/app")).collect();
        let delivered: Vec<&str> = folders.iter().map(String::as_str).collect();
        let with = |other: &'static str| {
            let all = delivered.iter().copied().chain([other]).map(|folder| (folder, &[][..]));
            left_over(&all.collect::<Vec<(&str, &[&str])>>(), &delivered)
        };
        assert_eq!(with("apps/radio/app"), ["apps/radio/app"]);
        assert_eq!(with("apps/bootstrap/app"), [""; 0]);
        assert_eq!(with("jobs/radio/app"), [""; 0]);
    }

    #[test]
    fn a_folder_above_that_is_built_says_what_belongs_to_it() {
        let recipes = Recipes::from_iter([
            (
                "clusters/eu".to_owned(),
                Recipe { names: vec![("clusters/eu/apps".to_owned(), NamedAs::Resource)], ..Recipe::default() },
            ),
            ("clusters/eu/apps".to_owned(), Recipe::default()),
            ("clusters/eu/trial".to_owned(), Recipe::default()),
        ]);
        let roots = Roots::default();
        let left_out = |delivered: &[&'static str]| {
            ["clusters/eu/apps", "clusters/eu/trial"]
                .map(|folder| told(&recipes, &roots, delivered).is_left_out_above(folder))
        };
        assert_eq!(left_out(&["clusters/eu"]), [false, true]);
        assert_eq!(left_out(&["clusters"]), [false, false]);
        let by_flux = BTreeSet::from(["clusters".to_owned()]);
        let found_by_flux = Told { by_flux: &by_flux, ..told(&recipes, &roots, &[]) };
        let is_off = |folder| found_by_flux.is_switched_off(folder, &|_| Vec::new());
        assert_eq!(["clusters/eu", "clusters/eu/apps", "clusters/eu/trial"].map(is_off), [false, false, true]);
        let here = Call { file: "/up.sh".to_owned(), path: ".".to_owned(), is_there: true, is_plain: true };
        assert!(!found_by_flux.is_switched_off("clusters/eu/trial", &|_| vec![here.clone()]));
    }

    #[test]
    fn beside_many_that_are_applied_even_more_may_be_left_over() {
        for (applied, all, left) in [(30, 80, 50), (29, 80, 0), (30, 91, 0)] {
            let names: Vec<String> = (0..all).map(|number| format!("apps/shop-{number}")).collect();
            let folders: Vec<(&str, &[&str])> = names.iter().map(|name| (name.as_str(), &[][..])).collect();
            let delivered: Vec<&str> = names.iter().take(applied).map(String::as_str).collect();
            assert_eq!(left_over(&folders, &delivered).len(), left, "{applied} of {all}");
        }
    }

    #[test]
    fn what_a_script_builds_is_not_left_over() {
        let delivered = ["apps/api", "apps/docs", "apps/web"];
        let recipes: Recipes =
            delivered.iter().chain(&["apps/data"]).map(|it| ((*it).to_owned(), Recipe::default())).collect();
        let roots = roots::roots(&recipes, &delivered.iter().map(|folder| (*folder).to_owned()).collect());
        for (file, path, left) in [("up.sh", "apps/data", 0), ("up.sh", "apps/web", 1), ("apps/data/README.md", ".", 1)]
        {
            let call = Call { file: file.to_owned(), path: path.to_owned(), is_there: true, is_plain: true };
            assert_eq!(
                told(&recipes, &roots, &delivered).left_over(&|_| vec![call.clone()]).len(),
                left,
                "{file}: {path}"
            );
        }
    }

    #[test]
    fn at_the_top_are_folders_for_people() {
        let all: &[(&str, &[&str])] = &[("api", &[]), ("docs", &[]), ("first", &[]), ("web", &[])];
        assert_eq!(left_over(all, &["api", "docs", "web"]), [""; 0]);
    }
}
