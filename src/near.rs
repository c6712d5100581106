//! What was probably meant by a name that does not exist.

/// The name that was probably meant. Most people swap, drop or double a letter, or forget a half of the name.
pub(crate) fn nearest<'a>(name: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let name = name.to_lowercase().replace('_', "-");
    candidates
        .map(|candidate| (strsim::jaro_winkler(&name, candidate), candidate))
        .filter(|(likeness, _)| *likeness > 0.8)
        .max_by(|a, b| a.0.total_cmp(&b.0).then_with(|| b.1.cmp(a.1)))
        .map(|(_, candidate)| candidate)
}

/// The same among the names of objects, which often begin and end alike: `shop-loki-config` is not `shop-proxy-config`.
pub(crate) fn nearest_object<'a>(name: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    const OF_TRIALS: &[&str] = &["canary", "debug", "preview", "shadow"];
    let is_trial = |other: &&str| other.split('-').any(|word| OF_TRIALS.contains(&word) && !name.contains(word));
    // What is tried beside an object is only meant where nothing else is.
    let (trials, others): (Vec<&str>, Vec<&str>) = candidates.filter(|it| may_be_meant(name, it)).partition(is_trial);
    let best = |near: Vec<&'a str>| nearest(name, near.iter().copied()).or_else(|| with_prefix(name, near.into_iter()));
    best(others).or_else(|| best(trials))
}

/// The only name that has words in front of another one: `shop-db` for `db`.
fn with_prefix<'n>(name: &str, known: impl Iterator<Item = &'n str>) -> Option<&'n str> {
    let mut longer = known.filter(|it| it.strip_suffix(name).is_some_and(|prefix| prefix.ends_with('-')));
    longer.next().filter(|_| longer.next().is_none())
}

/// Whether two names differ by a slip, by a word more, or by words for what an object is, be they cut short.
fn may_be_meant(one: &str, other: &str) -> bool {
    const OF_KINDS: &[&str] = &[
        "api",
        "app",
        "cm",
        "config",
        "configmap",
        "deploy",
        "deployment",
        "secret",
        "secrets",
        "server",
        "service",
        "svc",
    ];
    let own = |name: &str, beside: &str, more: &[&str]| -> String {
        let is_own = |word: &&str| !beside.split(['-', '_', '.']).any(|it| it == *word) && !more.contains(word);
        name.split(['-', '_', '.']).filter(is_own).collect::<String>().to_lowercase()
    };
    let are_alike = |one: &str, other: &str| strsim::osa_distance(one, other) * 3 <= one.len().max(other.len());
    let is_shorter =
        |short: &str, long: &str| short.is_empty() || OF_KINDS.contains(&long) && is_short_for(short, long);
    let (ours, theirs) = (own(one, other, &[]), own(other, one, &[]));
    // What works beside an application is another object.
    if theirs.is_empty() && ["beat", "consumer", "cron", "scheduler", "sidekiq", "worker"].contains(&ours.as_str()) {
        return false;
    }
    strsim::osa_distance(one, other) <= 1
        || is_shorter(&ours, &theirs)
        || is_shorter(&theirs, &ours)
        || are_alike(&ours, &theirs)
        || are_alike(&own(one, other, OF_KINDS), &own(other, one, OF_KINDS))
}

/// Whether a word begins as another one does, and has only letters of it, in their order: `srv` and `server`.
fn is_short_for(short: &str, long: &str) -> bool {
    let mut letters = long.chars();
    short.chars().take(1).all(|first| long.starts_with(first)) && short.chars().all(|own| letters.any(|it| it == own))
}

/// Whether two names of files differ in their endings alone, by a dot before the first, or in so few letters that it is no
/// other word. Another number is another file.
pub(crate) fn is_slip_of_file(one: &str, other: &str) -> bool {
    const LETTERS_FOR_A_SLIP: usize = 6;
    let stem =
        |name| -> &str { [".yaml", ".yml"].iter().find_map(|ending| str::strip_suffix(name, ending)).unwrap_or(name) };
    let (one, other) = (stem(one).trim_start_matches('.'), stem(other));
    one.matches(char::is_numeric).eq(other.matches(char::is_numeric))
        && one.len().abs_diff(other.len()) <= 1
        && strsim::osa_distance(one, other) <= (one.len() / LETTERS_FOR_A_SLIP).min(1)
}

#[cfg(test)]
mod tests {
    use super::{is_slip_of_file, may_be_meant, nearest, nearest_object};

    #[test]
    fn a_canary_is_only_meant_where_nothing_else_is() {
        assert_eq!(nearest_object("web", ["web-canary", "shop-web"].into_iter()), Some("shop-web"));
        assert_eq!(nearest_object("web", ["web-canary"].into_iter()), Some("web-canary"));
    }

    #[test]
    fn names_that_only_begin_alike_are_of_other_objects() {
        assert!(may_be_meant("shop", "shop-api") && may_be_meant("shop-confg", "shop-config"));
        assert!(may_be_meant("shop-svc", "shop-service") && may_be_meant("shopapi", "shop-api"));
        assert!(may_be_meant("shop-srv", "shop-server") && may_be_meant("shop-server", "shop-service"));
        assert!(!may_be_meant("argocd-cm", "argocd-redis-ha-configmap"));
        assert!(!may_be_meant("shop-loki-config", "shop-proxy-config") && !may_be_meant("shop-db", "shop-dashboard"));
    }

    #[test]
    fn a_file_is_called_nearly_as_another() {
        assert!(is_slip_of_file("releases.yaml", "release.yaml") && is_slip_of_file("db.yml", "db.yaml"));
        assert!(!is_slip_of_file("pvc.yaml", "svc.yaml") && !is_slip_of_file("worker-1.yaml", "worker-2.yaml"));
    }

    #[test]
    fn a_slip_finds_the_name_that_was_meant() {
        let near = |name| nearest(name, ["single-replica", "budget-blocks-drain", "shutdown"].into_iter());
        assert_eq!(near("singel-replica"), Some("single-replica"));
        assert_eq!(near("SINGLE_REPLICA"), Some("single-replica"));
        assert_eq!(near("single"), Some("single-replica"));
        assert_eq!(near("shutdwon"), Some("shutdown"));
        assert_eq!(near("latest-tag"), None);
    }
}
