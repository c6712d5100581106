//! Whether two names or values of labels are meant to be one, or are those of two things.

use crate::model::{Object, typing_mistakes};

/// What names say beside what they name: `checkout-api` is `checkout`, and `jenkins-worker` is not `jenkins`.
pub(super) const GENERIC: &[&str] =
    &["api", "app", "application", "deploy", "deployment", "main", "pod", "pods", "server", "service", "svc", "web"];

/// Whether two values are probably meant to be one: a slip, or a generic word or a version more. Other numbers tell things
/// apart.
pub(in crate::cluster::relations) fn resembles(a: &str, b: &str) -> bool {
    const SHORTEST: usize = 5;
    const FURTHEST: usize = 2;
    let without_digits = |text: &str| text.chars().filter(|c| !c.is_ascii_digit()).collect::<String>();
    let part = |long: &str, short: &str| {
        let rest = long.strip_prefix(short).and_then(|rest| rest.strip_prefix('-'));
        let is_version = |rest: &str| rest.trim_start_matches('v').bytes().all(|byte| byte.is_ascii_digit());
        rest.is_some_and(is_version) || says_more(long, short)
    };
    let slip = a.len().min(b.len()) >= SHORTEST && strsim::osa_distance(a, b) <= FURTHEST && !are_siblings(a, b);
    let is_of_usual_word = |usual: &str, other: &str| GENERIC.contains(&usual) && is_short_slip(usual, other);
    let slip = slip || a.eq_ignore_ascii_case(b) || is_of_usual_word(a, b) || is_of_usual_word(b, a);
    without_digits(a) != without_digits(b) && (slip || part(a, b) || part(b, a))
}

/// Whether a word of four letters is another one without a letter in its middle. At either end it makes another word: `oauth`.
fn lacks_letter(short: &str, long: &str) -> bool {
    let is_inside = !long.starts_with(short) && !long.ends_with(short);
    short.len() == 4 && long.len() == 5 && is_inside && typing_mistakes(short, long) == 1
}

/// A name without a first or last word that only says of which kind its object is.
pub(in crate::cluster::relations) fn without_kind(name: &str) -> &str {
    const KINDS: &[&str] = &["budget", "deploy", "deployment", "pdb", "service", "statefulset", "sts", "svc"];
    let name = name.rsplit_once('-').filter(|(_, last)| KINDS.contains(last)).map_or(name, |(rest, _)| rest);
    name.split_once('-').filter(|(first, _)| KINDS.contains(first)).map_or(name, |(_, rest)| rest)
}

/// Whether a Service is called as one more way to a workload: `shop-public`.
pub(super) fn is_other_way(service: &str, workload: &str) -> bool {
    const WAYS: &[&str] = &["external", "internal", "lb", "nodeport", "public"];
    service.rsplit_once('-').is_some_and(|(name, way)| name == workload && WAYS.contains(&way))
}

/// Whether an object asks for a short word with a slip in it, and is called after the word without.
pub(in crate::cluster::relations) fn is_slip_for(object: &Object, wanted: &str, actual: &str) -> bool {
    (is_short_slip(wanted, actual) || lacks_letter(wanted, actual))
        && object.name().split('-').any(|word| word == actual)
}

/// Whether a short word is another one with two letters swapped, with one doubled, or in the plural. With any other letter
/// it is another word: `cart` and `card`.
fn is_short_slip(a: &str, b: &str) -> bool {
    const SHORTEST: usize = 3;
    let sorted = |word: &str| {
        let mut letters: Vec<u8> = word.bytes().collect();
        letters.sort_unstable();
        letters
    };
    let (short, long) = if a.len() <= b.len() { (a, b) } else { (b, a) };
    let same = short.bytes().zip(long.bytes()).take_while(|(short, long)| short == long).count();
    let is_doubled = || same > 0 && long.as_bytes().get(same) == long.as_bytes().get(same - 1);
    short.len() >= SHORTEST
        && typing_mistakes(a, b) == 1
        && if a.len() == b.len() {
            sorted(a) == sorted(b)
        } else {
            is_doubled() || long.strip_suffix('s') == Some(short)
        }
}

/// Whether two keys of labels differ in one letter. Numbers tell things apart.
pub(super) fn is_slip_of_key(a: &str, b: &str) -> bool {
    typing_mistakes(a, b) == 1 && !are_siblings(a, b) && a.matches(char::is_numeric).eq(b.matches(char::is_numeric))
}

/// Whether two values differ in a word that is too short for so many mistakes: `shop-us` and `shop-eu`.
fn are_siblings(a: &str, b: &str) -> bool {
    let is_other = |(a, b): (&str, &str)| match a.len().max(b.len()) {
        0..=2 => a != b && !a.chars().rev().eq(b.chars()),
        3..=5 => strsim::osa_distance(a, b) > 1,
        _ => false,
    };
    let words = a.split('-').count();
    words > 1 && words == b.split('-').count() && a.split('-').zip(b.split('-')).any(is_other)
}

/// Whether a value has the words of another one, and a generic one more.
pub(super) fn says_more(long: &str, short: &str) -> bool {
    let (long, short) = (long.split('-'), short.split('-'));
    if long.clone().count() != short.clone().count() + 1 {
        return false;
    }
    let same = long.clone().zip(short.clone()).take_while(|(long, short)| long == short).count();
    let mut rest = long.skip(same);
    rest.next().is_some_and(|more| GENERIC.contains(&more)) && rest.eq(short.skip(same))
}

/// Whether a value is another one with a slip of the pen, and no name of something else.
pub(super) fn is_misspelled(a: &str, b: &str) -> bool {
    let part = |long: &str, short: &str| long.strip_prefix(short).is_some_and(|rest| rest.starts_with('-'));
    resembles(a, b) && !part(a, b) && !part(b, a)
}

#[cfg(test)]
mod tests {
    use super::{is_short_slip, lacks_letter, resembles};

    #[test]
    fn slips_are_told_from_siblings() {
        assert!(resembles("checkout", "chekcout"));
        assert!(resembles("checkout-api", "checkout"));
        assert!(resembles("shop-api-backend", "shop-backend"));
        assert!(!resembles("shop-old-backend", "shop-backend"));
        assert!(!resembles("jenkins", "jenkins-ci-worker"));
        assert!(!resembles("storefront-admin", "storefront"));
        assert!(!resembles("worker-1", "worker-2"));
        assert!(!resembles("leader", "follower"));
        assert!(!resembles("web", "db"));
        assert!(resembles("wbe", "web") && !resembles("cart", "chart"));
        assert!(lacks_letter("rdis", "redis") && !lacks_letter("auth", "oauth"));
        for (one, other) in [("shop-us", "shop-eu"), ("redis-a", "redis-b"), ("db-east", "db-west")] {
            assert!(!resembles(one, other), "{one}");
        }
        assert!(is_short_slip("cart", "carts") && is_short_slip("shopp", "shop") && is_short_slip("wbe", "web"));
        assert!(!is_short_slip("cart", "card") && !is_short_slip("web", "webx") && !is_short_slip("db", "bd"));
        assert!(resembles("orders-bd", "orders-db") && resembles("shop-apl", "shop-api"));
    }
}
