//! Which kustomizations are applied by themselves.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashSet;
use foldhash::fast::RandomState;
use indexmap::IndexMap;

use super::kustomize::{NamedAs, join};
use crate::source::folder_of;

/// A folder with a kustomization, and the folders and files that it names.
#[derive(Clone, Debug, Default)]
pub struct Recipe {
    /// Whether it is a component, which only others use.
    pub is_component: bool,
    /// The paths that it names, and what for.
    pub names: Vec<(String, NamedAs)>,
    /// The paths that it names in comments: what somebody has switched off, or may switch on.
    pub off: Vec<String>,
}

/// The kustomizations of a project, by their folders and in the order of these.
pub type Recipes = IndexMap<String, Recipe, RandomState>;

/// Who applies the folders of a project.
#[derive(Clone, Debug, Default)]
pub struct Roots {
    /// Those that are applied by themselves.
    pub applied: BTreeSet<String>,
    /// Those that nobody applies: they are named in comments alone, or by kustomizations of which that is so.
    pub left_out: BTreeSet<String>,
}

/// By themselves are applied those folders that no other kustomization names, and those that somebody is told to apply. Not
/// those that are only named in comments. Of kustomizations that only name one another in a circle, one counts, so that
/// somebody looks at them.
pub fn roots(recipes: &Recipes, delivered: &BTreeSet<String>) -> Roots {
    let named: HashSet<&str> = recipes.iter().flat_map(|(folder, recipe)| others(recipes, folder, recipe)).collect();
    let off = recipes.values().flat_map(|recipe| &recipe.off);
    let off = off.filter_map(|path| Some(recipes.get_key_value(path.as_str())?.0.as_str()));
    let off: BTreeSet<&str> = off.filter(|folder| !named.contains(folder) && !delivered.contains(*folder)).collect();
    let is_root = |folder: &str, recipe: &Recipe| {
        !recipe.is_component && !off.contains(folder) && (!named.contains(folder) || delivered.contains(folder))
    };
    let free = recipes.iter().filter(|(folder, recipe)| is_root(folder, recipe));
    let mut roots: BTreeSet<&str> = free.map(|(folder, _)| folder.as_str()).collect();
    let (mut reached, mut left_out) = (HashSet::default(), HashSet::default());
    for root in &roots {
        reach(recipes, root, &mut reached);
    }
    for folder in off {
        reach(recipes, folder, &mut left_out);
    }
    for (folder, _) in recipes.iter().filter(|(_, recipe)| !recipe.is_component) {
        if !reached.contains(folder.as_str()) && !left_out.contains(folder.as_str()) {
            reach(recipes, folder, &mut reached);
            roots.insert(folder);
        }
    }
    let left_out = left_out.difference(&reached).map(|folder| (*folder).to_owned()).collect();
    Roots { applied: roots.into_iter().map(str::to_owned).collect(), left_out }
}

/// The paths behind a dash in the comments of a folder's kustomization: `#- ../webhook`.
pub fn in_comments<'t>(folder: &'t str, text: &'t str) -> impl Iterator<Item = String> + 't {
    let comments = text.lines().filter_map(|line| line.trim_start().strip_prefix('#'));
    let items = comments.filter_map(|comment| comment.trim_start_matches(['#', ' ']).strip_prefix("- "));
    let paths = items.map(|item| item.split(" #").next().unwrap_or(item).trim().trim_matches(['"', '\'']));
    paths.filter(|path| !path.contains([' ', ':'])).filter_map(move |path| join(folder, path))
}

/// The files that kustomizations read while they are built, and that none names for its objects.
pub fn only_parts(recipes: &Recipes) -> HashSet<&str> {
    let names = || recipes.values().flat_map(|recipe| &recipe.names);
    let objects: HashSet<&str> = names().filter(|(_, role)| !role.is_part()).map(|(path, _)| path.as_str()).collect();
    let parts = names().filter(|(path, role)| role.is_part() && !objects.contains(path.as_str()));
    parts.map(|(path, _)| path.as_str()).collect()
}

/// The folders that are called after patches, and of which kustomizations name nothing else.
pub fn folders_of_patches(recipes: &Recipes) -> HashSet<&str> {
    let names = || recipes.values().flat_map(|recipe| &recipe.names).map(|(path, role)| (folder_of(path), *role));
    let is_called_so = |folder: &str| {
        folder.rsplit('/').next().is_some_and(|name| name.split(['-', '_']).any(|word| word.starts_with("patch")))
    };
    let of_patches = names().filter(|(folder, role)| *role == NamedAs::Patch && is_called_so(folder));
    let mut folders: HashSet<&str> = of_patches.map(|(folder, _)| folder).collect();
    if !folders.is_empty() {
        names().filter(|(_, role)| !role.is_part()).for_each(|(folder, _)| _ = folders.remove(folder));
    }
    folders.retain(|folder| !recipes.contains_key(*folder));
    folders
}

/// The paths that kustomizations only name in comments.
pub fn switched_off(recipes: &Recipes) -> HashSet<&str> {
    let named: HashSet<&str> =
        recipes.values().flat_map(|recipe| &recipe.names).map(|(path, _)| path.as_str()).collect();
    let off = recipes.values().flat_map(|recipe| &recipe.off).map(String::as_str);
    off.filter(|path| !named.contains(path)).collect()
}

/// What to look at in place of a folder that cannot be built: the folders that its kustomization begins with.
pub fn below<'r>(recipes: &'r Recipes, folder: &str) -> impl Iterator<Item = &'r str> {
    let found = recipes.get_key_value(folder).into_iter();
    let others = found.flat_map(|(folder, recipe)| others(recipes, folder, recipe));
    others.filter(|other| recipes.get(*other).is_some_and(|recipe| !recipe.is_component))
}

/// The folders of kustomizations that one names.
fn others<'r>(recipes: &'r Recipes, folder: &'r str, recipe: &'r Recipe) -> impl Iterator<Item = &'r str> {
    let uses = recipe.names.iter().filter(|(_, role)| !role.is_part());
    uses.filter_map(move |(path, _)| {
        let (other, _) = recipes.get_key_value(path.as_str())?;
        Some(other.as_str()).filter(|other| *other != folder)
    })
}

/// Adds a folder and all that its kustomization leads to.
fn reach<'r>(recipes: &'r Recipes, from: &'r str, reached: &mut HashSet<&'r str>) {
    let mut next = vec![from];
    while let Some(folder) = next.pop() {
        if !reached.contains(folder)
            && let Some(recipe) = recipes.get(folder)
        {
            reached.insert(folder);
            next.extend(others(recipes, folder, recipe));
        }
    }
}

/// Some roots by what changes in them when some files do: first those to build, then those in which nothing is new.
///
/// To build are those that the files belong to or lie in, and their neighbours: others that are made of the same, or lie
/// beside them, as what one environment says may matter for the next.
pub fn concerned(recipes: &Recipes, roots: &BTreeSet<String>, paths: &BTreeSet<String>) -> [BTreeSet<String>; 2] {
    let parts: BTreeMap<&String, HashSet<&str>> = roots.iter().map(|root| (root, parts(recipes, root))).collect();
    let places: HashSet<&str> = paths.iter().flat_map(|path| [path.as_str(), folder_of(path)]).collect();
    let touched: Vec<&&String> =
        parts.iter().filter(|(_, parts)| !parts.is_disjoint(&places)).map(|(root, _)| root).collect();
    let shared: HashSet<&str> = touched.iter().filter_map(|root| parts.get(**root)).flatten().copied().collect();
    let beside: BTreeSet<&str> = touched.iter().map(|root| folder_of(root)).collect();
    let is_near = |root: &String| {
        beside.contains(folder_of(root)) || parts.get(root).is_some_and(|parts| !parts.is_disjoint(&shared))
    };
    let (near, far) = roots.iter().cloned().partition(is_near);
    [near, far]
}

/// The folders that a root is made of, the files that their kustomizations name, and the folders of these.
pub fn parts<'r>(recipes: &'r Recipes, root: &'r str) -> HashSet<&'r str> {
    parts_of_all(recipes, [root])
}

/// The same for several roots together.
pub fn parts_of_all<'r>(recipes: &'r Recipes, roots: impl IntoIterator<Item = &'r str>) -> HashSet<&'r str> {
    let mut parts = HashSet::default();
    roots.into_iter().for_each(|root| reach(recipes, root, &mut parts));
    let folders: Vec<&str> = parts.iter().copied().collect();
    let names = folders.into_iter().filter_map(|folder| recipes.get(folder)).flat_map(|recipe| &recipe.names);
    for (path, _) in names {
        // A kustomization that is named has been reached, unless it is named as a file.
        if !parts.contains(path.as_str()) && !recipes.contains_key(path) {
            parts.extend([path, folder_of(path)]);
        }
    }
    parts
}

/// The folder that a path from the top of a repository means, for a file in this repository: the highest folder above the
/// file in which there is such a path with a kustomization.
pub fn delivered(recipes: &Recipes, file: &str, path: &str) -> Option<String> {
    let path = path.trim_start_matches("./").trim_matches('/');
    let above = file.match_indices('/').map(|(end, _)| file.get(..=end).unwrap_or(""));
    let mut folders = std::iter::once("").filter(|_| !file.starts_with('/')).chain(above);
    folders.find_map(|top| {
        let folder = if path.is_empty() || path == "." { top.trim_end_matches('/') } else { &format!("{top}{path}") };
        recipes.contains_key(folder).then(|| folder.to_owned())
    })
}

/// The paths that the kustomization of a folder may name: more than it does, found without reading it as YAML. For who has
/// to know what to keep before all is read.
pub fn mentioned<'t>(folder: &'t str, text: &'t str) -> impl Iterator<Item = String> + 't {
    words(text).filter_map(move |path| join(folder, path))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_inside = |c: char| !(c.is_whitespace() || "\"',[]{}=".contains(c));
    let lines = text.lines().map(str::trim).filter(|line| !line.starts_with('#'));
    lines.flat_map(move |line| {
        let words =
            line.split(move |c| !is_inside(c)).filter(|word| word.contains(['.', '/']) && !word.contains("://"));
        // A name may have blanks in it.
        let whole = line.strip_prefix("- ").filter(|rest| rest.contains(' ') && rest.contains('.'));
        words.chain(whole.map(|rest| rest.trim_matches(['"', '\''])))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recipes(all: &[(&str, &[&str])]) -> Recipes {
        let names = |names: &[&str]| names.iter().map(|name| ((*name).to_owned(), NamedAs::Resource)).collect();
        let recipe = |(folder, named): &(&str, &[&str])| {
            (
                (*folder).to_owned(),
                Recipe { is_component: folder.contains("component"), names: names(named), off: vec![] },
            )
        };
        all.iter().map(recipe).collect()
    }

    fn roots_of(all: &[(&str, &[&str])], delivered: &[&str]) -> Vec<String> {
        let delivered = delivered.iter().map(|folder| (*folder).to_owned()).collect();
        roots(&recipes(all), &delivered).applied.into_iter().collect()
    }

    #[test]
    fn what_no_other_one_names_is_applied() {
        let all: &[(&str, &[&str])] = &[("base", &["base/web.yaml"]), ("prod", &["base"]), ("test", &["base"])];
        assert_eq!(roots_of(all, &[]), ["prod", "test"]);
        assert_eq!(roots_of(all, &["base"]), ["base", "prod", "test"]);
    }

    #[test]
    fn what_is_switched_off_is_not_applied() {
        let mut all =
            recipes(&[("all", &["crd"]), ("crd", &[]), ("webhook", &["webhook/base"]), ("webhook/base", &[])]);
        let text = "resources:\n- ../crd\n# To enable it, uncomment this line:\n#- ../webhook\n";
        all.get_mut("all").unwrap().off = in_comments("all", text).collect();
        let none = BTreeSet::new();
        let found = roots(&all, &none);
        assert_eq!(found.applied, BTreeSet::from(["all".to_owned()]));
        assert_eq!(found.left_out, BTreeSet::from(["webhook".to_owned(), "webhook/base".to_owned()]));
        let delivered = BTreeSet::from(["webhook".to_owned()]);
        let found = roots(&all, &delivered);
        assert!(found.applied.contains("webhook") && found.left_out.is_empty());
    }

    #[test]
    fn a_component_is_never_applied_alone() {
        assert_eq!(roots_of(&[("component", &[])], &["component"]), [""; 0]);
    }

    #[test]
    fn of_a_circle_one_is_looked_at() {
        assert_eq!(roots_of(&[("a", &["b"]), ("b", &["a"]), ("c", &["c"])], &[]), ["a", "c"]);
    }

    #[test]
    fn a_change_concerns_what_is_made_of_it_and_its_neighbours() {
        let all: &[(&str, &[&str])] = &[
            ("base", &["base/web.yaml"]),
            ("shop/eu", &["base", "shop/eu/more.yaml"]),
            ("shop/us", &[]),
            ("test", &["base"]),
            ("wiki", &["wiki/wiki.yaml"]),
        ];
        let recipes = recipes(all);
        let concerned = |path: &str| {
            let [near, far] =
                concerned(&recipes, &roots(&recipes, &BTreeSet::new()).applied, &[path.to_owned()].into());
            assert_eq!(near.len() + far.len(), 4);
            near.into_iter().collect::<Vec<String>>()
        };
        assert_eq!(concerned("shop/eu/more.yaml"), ["shop/eu", "shop/us", "test"]);
        assert_eq!(concerned("shop/us/new.yaml"), ["shop/eu", "shop/us"]);
        assert_eq!(concerned("README.yaml"), [""; 0]);
    }

    #[test]
    fn a_path_begins_at_the_top_of_the_repository() {
        let all = recipes(&[("/home/repo/apps/prod", &[]), ("top", &[]), ("", &[])]);
        let found = |file, path| delivered(&all, file, path);
        assert_eq!(found("/home/repo/clusters/prod/apps.yaml", "./apps/prod").as_deref(), Some("/home/repo/apps/prod"));
        assert_eq!(found("clusters/apps.yaml", "top/").as_deref(), Some("top"));
        assert_eq!(found("clusters/apps.yaml", "./").as_deref(), Some(""));
        assert_eq!(found("clusters/apps.yaml", "other"), None);
    }

    #[test]
    fn paths_are_seen_without_reading() {
        let text =
            "resources: [a.yaml, \"../base\"]\n# - off.yaml\npatches:\n  - path: fix/b.yaml # why\n- my file.yaml\n";
        let all: Vec<String> = mentioned("prod", text).collect();
        for path in ["prod/a.yaml", "base", "prod/fix/b.yaml", "prod/my file.yaml"] {
            assert!(all.iter().any(|one| one == path), "{path} in {all:?}");
        }
        assert!(!all.iter().any(|one| one.contains("off")));
    }
}
