//! What the name of an environment tells: whether it has users, where it runs, and for which others it speaks.

use super::names::{ENVIRONMENTS, FOR_USERS, PRODUCTS, REGIONS, SHARED};

/// Whether what an environment asks for says something about another one, by their folders. What production has, a
/// smaller environment beside it goes without on purpose, and so does a variant below, or one for a single pod.
pub(crate) fn speaks_for(theirs: &str, ours: &str) -> bool {
    let has = |folders: &str, names: &[&str]| folders.split('/').any(|folder| names.contains(&folder));
    if has(ours, &["all-in-one", "monolith", "single-node", "standalone"])
        && has(theirs, &["cluster", "ha", "microservices"])
    {
        return false;
    }
    let (mut theirs, mut ours) =
        (theirs.split('/').filter(|part| !part.is_empty()), ours.split('/').filter(|part| !part.is_empty()));
    loop {
        match (theirs.next(), ours.next()) {
            (Some(theirs), Some(ours)) if theirs == ours => {}
            (Some(first), Some(ours_first)) => {
                let are_for_users = theirs.any(is_for_users) || is_for_users(first);
                return SHARED.contains(&ours_first)
                    || is_for_users(ours_first)
                    || ours.any(is_for_users)
                    || !are_for_users;
            }
            (None, Some(_)) => return false,
            (_, None) => return true,
        }
    }
}

/// Whether two folders are for different clusters, environments, clouds or regions: `clusters/fra` and `clusters/iad`.
pub(crate) fn are_other_places(one: &str, other: &str) -> bool {
    fn place(folders: &str) -> Option<&str> {
        let is_list = |it: &str| ["clusters", "environments", "envs", "overlays", "regions"].contains(&it);
        let listed = folders.split('/').skip_while(|it| !is_list(it)).nth(1);
        let cloud = || folders.split('/').find(|it| ["aws", "azure", "gcp"].contains(it));
        listed.or_else(cloud).filter(|place| !SHARED.contains(place))
    }
    let is_regional = |folder: &str| folder.split('-').next().is_some_and(is_region);
    let fork = one.split('/').zip(other.split('/')).find(|(one, other)| one != other);
    place(one).zip(place(other)).is_some_and(|(one, other)| one != other)
        || fork.is_some_and(|(one, other)| is_regional(one) && is_regional(other))
}

/// Whether a word is short for a part of the world.
pub(in crate::cluster) fn is_region(word: &str) -> bool {
    REGIONS.contains(&word)
}

/// Whether an environment is called production.
pub(crate) fn is_for_users(name: &str) -> bool {
    let has = |words: &[&str]| {
        let mut parts = name.split(|c: char| !c.is_ascii_alphanumeric());
        parts.any(|part| words.iter().any(|word| part.eq_ignore_ascii_case(word)))
    };
    has(FOR_USERS) && !has(&["pre", "non", "not"])
}

/// Whether a word is what some environment is called.
pub(in crate::cluster) fn is_of_environment(word: &str) -> bool {
    ENVIRONMENTS.contains(&word) || FOR_USERS.contains(&word)
}

/// Whether a word is what an environment without users is called.
pub(in crate::cluster) fn is_trial(word: &str) -> bool {
    ENVIRONMENTS.contains(&word) || ["stage", "test", "testing", "preprod"].contains(&word)
}

/// Whether two names differ in their environments at most: `shop-prod-web` and `shop-stage-web`.
pub(crate) fn are_namesakes(one: &str, other: &str) -> bool {
    let rest = |name| str::split(name, '-').filter(|word| !is_of_environment(word) && !is_trial(word));
    rest(one).eq(rest(other))
}

/// What a name is without an environment at its end, where nobody expects its users: `shop` of `shop-stage`.
pub(in crate::cluster) fn without_trial(name: &str) -> Option<&str> {
    let (rest, last) = name.rsplit_once(['-', '_'])?;
    (is_trial(last) && !rest.is_empty()).then_some(rest)
}

/// Whether the first or the last part of a name is that of an environment, perhaps with a number: `qa2`.
pub(super) fn is_environment(name: &str) -> bool {
    let mut parts = name.split(['-', '_', '.']);
    let is =
        |part: Option<&str>| part.is_some_and(|part| ENVIRONMENTS.contains(&part.trim_end_matches(char::is_numeric)));
    is(parts.next()) && !PRODUCTS.iter().any(|product| name.starts_with(product))
        || is(parts.next_back()) && !PRODUCTS.iter().any(|product| name.ends_with(product))
}
