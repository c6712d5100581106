//! Comments that forbid a second pod.

/// What they say, in small letters.
const FORBIDDING: &[&str] = &[
    "can't scale",
    "cannot be scaled",
    "cannot scale",
    "do not increase",
    "do not raise",
    "do not scale",
    "don't increase",
    "don't scale",
    "exactly 1",
    "exactly one",
    "keep at 1",
    "keep it at 1",
    "keep one replica",
    "keep this at 1",
    "must be 1",
    "must remain 1",
    "must stay 1",
    "must stay at 1",
    "needs leader election",
    "never more than one",
    "never scale",
    "only one instance",
    "single writer",
    "single-writer",
    "singleton",
];

/// What may follow these words, which then forbid fewer pods, or nothing.
const OTHERWISE: &[&str] = &[" down", " below", " to 0", " to zero", " or more", " or greater", " or higher"];

/// Whether a comment says that there may be one pod only: behind an offset of a text, or right above its line.
pub(crate) fn forbids_more(text: &str, at: u32) -> bool {
    /// How far a comment may be, in bytes: all of a file may be on one line.
    const REACH: usize = 1024;
    let Some((before, behind)) = text.split_at_checked(at as usize) else { return false };
    let before = before.get(before.ceil_char_boundary(before.len().saturating_sub(REACH))..).unwrap_or("");
    let behind = behind.get(..behind.floor_char_boundary(REACH)).unwrap_or("");
    let above = before.rsplit('\n').skip(1).map_while(|line| line.trim_start().strip_prefix('#'));
    let own = behind.lines().next().and_then(|line| Some(line.split_once(" #")?.1));
    own.into_iter().chain(above).map(str::to_lowercase).any(|comment| {
        let mut rests = FORBIDDING.iter().filter_map(|words| Some(comment.split_once(words)?.1));
        rests.any(|rest| !rest.starts_with(char::is_alphanumeric) && !OTHERWISE.iter().any(|it| rest.starts_with(it)))
    })
}

#[cfg(test)]
mod tests {
    use super::forbids_more;

    #[test]
    fn a_comment_forbids_more_behind_the_line_or_right_above_it() {
        for (text, forbids) in [
            ("replicas: 1 # Singleton\n", true),
            ("spec:\r\n  # DO NOT SCALE: it sends\r\n  # the invoices.\r\n  replicas: 1\r\n", true),
            ("replicas: 1 # do not scale down\n", false),
            ("replicas: 1 # must be 1 or more\n", false),
            ("replicas: 1 # must be 12 in December\n", false),
            ("# singleton\npaused: true\nreplicas: 1\n# singleton\n", false),
        ] {
            let at = u32::try_from(text.find("replicas").unwrap()).unwrap();
            assert_eq!(forbids_more(text, at), forbids, "{text}");
        }
    }
}
