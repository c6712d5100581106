//! What a chart says about itself in its `Chart.yaml`.

use super::keys::first;
use crate::policy::Version;
use crate::source::SourceId;

/// Whether a path is that of a chart's recipe.
pub fn is_recipe(path: &str) -> bool {
    path.strip_suffix("Chart.yaml").is_some_and(|folder| folder.is_empty() || folder.ends_with('/'))
}

/// The oldest Kubernetes that a chart may be applied to, by `kubeVersion: ">=1.25.0-0"` in its recipe.
pub fn oldest_kubernetes(recipe: &str) -> Option<Version> {
    let range = recipe.lines().find_map(|line| line.strip_prefix("kubeVersion:"))?;
    let range = range.split(" #").next()?.trim().trim_matches(['"', '\'']);
    // Any of these ranges will do.
    let oldest: Option<Vec<Version>> = range.split("||").map(lower_end).collect();
    oldest?.into_iter().min()
}

/// Whether a chart is no longer looked after, as its recipe says.
pub fn is_deprecated(recipe: &str) -> bool {
    recipe.lines().any(|line| line.strip_prefix("deprecated:").is_some_and(|value| value.trim() == "true"))
}

/// Whether a chart is for strangers, too: its recipe says what only they need to be told.
pub fn is_published(recipe: &str) -> bool {
    recipe.lines().any(|line| ["home:", "icon:", "maintainers:", "sources:"].iter().any(|key| line.starts_with(key)))
}

/// Whether a chart depends on one of a name, or in a folder of that name, as its recipe says.
pub(crate) fn depends_on(recipe: &str, name: &str) -> bool {
    let Some(parsed) = first(SourceId(0), recipe) else { return false };
    let all = parsed.trees.first().and_then(|tree| tree.root().get("dependencies"));
    let items = all.iter().flat_map(|all| all.value.items());
    let mut said = items.flat_map(|it| [it.str_at(&["name"]), it.str_at(&["repository"])]).flatten();
    said.any(|text| text.trim_end_matches('/').rsplit('/').next() == Some(name))
}

/// Where `>=1.25.0-0 <1.31`, `^1.25`, `1.25 - 1.30` and the like begin.
fn lower_end(range: &str) -> Option<Version> {
    let range = range.replace("> ", ">").replace("= ", "=").replace("< ", "<");
    let mut ends = range.split([' ', ',']).filter(|end| !end.is_empty() && !end.starts_with(['<', '!']));
    ends.next()?.trim_start_matches(['>', '=', '^', '~']).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dependency_is_known_by_its_name_or_its_folder() {
        let recipe = "dependencies:\n- {name: web, repository: 'file://../site/'} # no cache\nkeywords: [queue]\n";
        assert_eq!(["web", "site", "cache", "queue"].map(|name| depends_on(recipe, name)), [true, true, false, false]);
    }

    #[test]
    fn a_range_begins_with_the_oldest_version() {
        for (range, oldest) in [
            ("\">=1.25.0-0\"", Some(25)),
            (">= 1.21.0-0, < 1.31.0-0", Some(21)),
            ("'<1.31 >1.22'", Some(22)),
            ("^1.23.0-0 || ~1.20 # both", Some(20)),
            ("1.24 - 1.30", Some(24)),
            ("v1.26.x", Some(26)),
            ("<1.31", None),
            ("\"*\"", None),
        ] {
            let recipe = format!("apiVersion: v2\nname: shop\nkubeVersion: {range}\n");
            let found = oldest_kubernetes(&recipe).map(|version| (version.major, version.minor));
            assert_eq!(found, oldest.map(|minor| (1, minor)), "{range}");
        }
        assert_eq!(oldest_kubernetes("name: shop\n"), None);
    }
}
