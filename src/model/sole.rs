//! Comments that forbid a second pod.

/// What they say, in [`plain`] words. `|` parts what may stand in one place, and `_` is for a few words or none.
const FORBIDDING: &[&str] = &[
    "1 instance|pod|replica only",
    "1 writer",
    "2 independent|separate|unrelated",
    "can|support|supports only _ 1",
    "exactly|max|maximum 1",
    "held|keep|kept|limited|limits|pinned|remain|stay|stays _ at|to 1",
    "keep 1 instance|pod|replica",
    "must _ 1",
    "needs|no leader election",
    "not _ bigger|greater|higher|more than 1",
    "not be greater|higher|increased|raised|scaled",
    "not exceed 1",
    "not handle|have|run|support multi|multiple",
    "not horizontally scalable",
    "not increase|overlap|raise|replicate|scalable|scale",
    "only _ 1 _ allowed|supported",
    "only _ 1 instance",
    "only ever|run|support|supports _ 1",
    "singleton",
];

/// What says so in the heading of a manifest, which speaks of much else.
const IN_HEADINGS: &[&str] =
    &["1 instance|pod|replica only", "2 _ would double|duplicate", "exactly|only 1 instance|pod|replica", "singleton"];

/// What gives a reason for one pod, unless the comment has a word that is [`INVITING`] more.
const REASONS: &[&str] =
    &["1 _ to avoid|prevent", "2|extra|more|multiple|several _ collides|exits|fails|refused|would"];
const INVITING: &[&str] = &[
    "availability",
    "better",
    "cost",
    "costs",
    "downtime",
    "ha",
    "if",
    "least",
    "outage",
    "outages",
    "resources",
    "safer",
    "survive",
    "than",
];

/// What may follow these words, which then forbid fewer pods, or nothing.
const OTHERWISE: &[&str] = &["below|down|needed|required", "to 0|zero", "or greater|higher|more"];

/// For how many words `_` stands at most.
const GAP: usize = 3;

/// Whether a comment says that there may be one pod only: behind an offset of a text, right above its line, or above
/// the manifest that it is in.
pub(crate) fn forbids_more(text: &str, at: u32) -> bool {
    forbids(&comment_at(text, at))
        || start_of_manifest(text, at).is_some_and(|start| says(&comment_at(text, start), IN_HEADINGS))
}

fn start_of_manifest(text: &str, at: u32) -> Option<u32> {
    /// How far the number of pods is from there at most, in bytes.
    const REACH: usize = 2048;
    let from = text.ceil_char_boundary((at as usize).saturating_sub(REACH));
    let start = text.get(from..at as usize)?.rfind("\napiVersion:")?;
    u32::try_from(from + start + 1)
        .ok()
        .filter(|start| text.get(*start as usize..at as usize).is_some_and(|it| !it.contains("\n---")))
}

/// The same of one that gives the reason for `Recreate`. Where old and new pods must not meet, there may still be several.
pub(crate) fn recreates_for_one(text: &str, at: u32) -> bool {
    let comment = comment_at(text, at);
    forbids(&comment) && !words(&comment).any(|word| ["overlap", "schema", "version", "versions"].contains(&word))
}

/// What comments say behind an offset of a text and right above its line, in small letters.
pub(crate) fn comment_at(text: &str, at: u32) -> String {
    /// How far a comment may be, in bytes: all of a file may be on one line.
    const REACH: usize = 1024;
    let Some((before, behind)) = text.split_at_checked(at as usize) else { return String::new() };
    let before = before.get(before.ceil_char_boundary(before.len().saturating_sub(REACH))..).unwrap_or("");
    let behind = behind.get(..behind.floor_char_boundary(REACH)).unwrap_or("");
    let above = before.rsplit('\n').skip(1).map_while(|line| line.trim_start().strip_prefix('#'));
    let own = behind.lines().next().and_then(|line| Some(line.split_once(" #")?.1));
    let mut lines: Vec<&str> = own.into_iter().chain(above).collect();
    lines.reverse();
    lines.join(" ").to_lowercase()
}

fn forbids(comment: &str) -> bool {
    let may_invite = words(comment).any(|word| INVITING.contains(&word));
    says(comment, FORBIDDING) || !may_invite && says(comment, REASONS)
}

/// Whether a clause of a comment has one of some patterns, and does not speak of an election that makes it safe.
fn says(comment: &str, patterns: &[&str]) -> bool {
    comment.split(['.', ',', ';', ':', '!', '(', ')']).any(|clause| {
        let words: Vec<&str> = words(clause).collect();
        let has = |pattern: &&str| {
            let mut rests = (0..words.len()).filter_map(|start| after(pattern, words.get(start..)?));
            rests.any(|rest| OTHERWISE.iter().all(|it| after(it, rest).is_none()))
        };
        let elects = || has(&"uses|with leader election") && !has(&"unless|until");
        patterns.iter().any(has) && !elects()
    })
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_alphanumeric() && !matches!(it, '\'' | '>')).filter(|it| !it.is_empty()).map(plain)
}

/// One word for those that mean the same here.
fn plain(word: &str) -> &str {
    match word.trim_matches('\'') {
        "one" | "single" => "1",
        "two" | "second" => "2",
        ">" | "above" => "than",
        word if word.ends_with("n't") || matches!(word, "cannot" | "never") => "not",
        word => word,
    }
}

/// The rest of some words that begin as a pattern says.
fn after<'w>(pattern: &str, words: &'w [&'w str]) -> Option<&'w [&'w str]> {
    match pattern.split_once(' ').unwrap_or((pattern, "")) {
        ("", _) => Some(words),
        ("_", more) => {
            let gap = words.iter().take(GAP).take_while(|word| !["least", "not", "than"].contains(word)).count();
            (0..=gap).find_map(|skipped| after(more, words.get(skipped..)?))
        }
        (wanted, more) => {
            let (first, rest) = words.split_first()?;
            wanted.split('|').any(|it| it == *first).then(|| after(more, rest))?
        }
    }
}

#[cfg(test)]
mod tests {
    use super::forbids_more;

    #[test]
    fn a_comment_forbids_more_behind_the_line_or_right_above_it() {
        for (text, forbids) in [
            ("replicas: 1 # Singleton\n", true),
            ("spec:\r\n  # DO NOT SCALE: it sends\r\n  # the invoices.\r\n  replicas: 1\r\n", true),
            ("# It can only work as a\n# single process.\nreplicas: 1\n", true),
            ("replicas: 1 # has to stay at \"1\"\n", true),
            ("replicas: 1 # one for now to avoid a race\n", true),
            ("replicas: 1 # a second pod would send each mail again\n", true),
            ("replicas: 1 # two would survive a drain\n", false),
            ("replicas: 1 # take more than one to avoid gaps\n", false),
            ("replicas: 1 # with leader election only one instance acts\n", false),
            ("replicas: 1 # must be 1 unless it runs with leader election\n", true),
            ("replicas: 1 # for HA, two would do\n", false),
            ("replicas: 1 # no leader election needed\n", false),
            ("replicas: 1 # must be at least 1\n", false),
            ("replicas: 1 # must be >= 1\n", false),
            ("replicas: 1 # do not scale down\n", false),
            ("replicas: 1 # must be 1 or more\n", false),
            ("replicas: 1 # must be 12 in December\n", false),
            ("# Exactly one pod.\napiVersion: apps/v1\nspec:\n  replicas: 1\n", true),
            ("# Exactly one pod.\napiVersion: v1\n---\nspec:\n  replicas: 1\n", false),
            ("# Do not scale by hand.\napiVersion: apps/v1\nspec:\n  replicas: 1\n", false),
            ("# singleton\npaused: true\nreplicas: 1\n# singleton\n", false),
        ] {
            let at = u32::try_from(text.find("replicas").unwrap()).unwrap();
            assert_eq!(forbids_more(text, at), forbids, "{text}");
        }
    }
}
