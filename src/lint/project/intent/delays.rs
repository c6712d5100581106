//! Comments in a pod that say why it has no preStop hook.

use super::has_any;
use crate::lint::File;
use crate::source::{Span, to_u32};

/// The comment above a place that says that the program goes on serving by itself. To finish what it has begun is not that.
pub(super) fn said_to_serve_on(file: &File, place: Span) -> Option<Span> {
    const SERVING: &[&str] =
        &["continues serving for", "continues to serve for", "keeps accepting for", "keeps serving for", "serves for"];
    const OTHERWISE: &[&str] = &[" if ", "fixme", "hook", "in-flight", "prestop", "should", "sleep", "todo"];
    comment_in_pod(file, place, |comment| {
        let has_time =
            |(_, rest): (&str, &str)| rest.trim_start_matches([' ', '~']).starts_with(|it: char| it.is_ascii_digit());
        SERVING.iter().filter_map(|words| comment.split_once(words)).any(has_time) && !has_any(comment, OTHERWISE)
    })
}

/// Whether such a comment says that no hook is needed. That may be wrong, but a fix would leave it there.
pub(super) fn declines_hook(file: &File, place: Span) -> bool {
    const DECLINING: &[&str] = &[
        "no need for a prestop",
        "no prestop is needed",
        "no prestop is required",
        "no prestop needed",
        "process, not a prestop",
        "prestop is not needed",
    ];
    comment_in_pod(file, place, |comment| has_any(&comment.replace(" hook", ""), DECLINING)).is_some()
}

/// The nearest line of a comment above a place, in its pod, that says something. `says` hears it in small letters.
fn comment_in_pod(file: &File, place: Span, says: impl Fn(&str) -> bool) -> Option<Span> {
    /// How many lines a pod has at most.
    const LINES: usize = 400;
    let view = file.source().view_at(place.start);
    let before = view.text.get(..place.counted_from(view.start).start as usize)?;
    let is_in_pod = |line: &&str| !line.starts_with("---") && line.trim() != "template:";
    let mut end = place.start;
    for line in before.rsplit('\n').take(LINES).take_while(is_in_pod) {
        let comment = line.trim_start();
        if comment.starts_with('#') && says(&comment.to_ascii_lowercase().replace("pre-stop", "prestop")) {
            let start = end - to_u32(comment.len());
            return Some(Span::new(place.source, start, start + to_u32(comment.trim_end().len())));
        }
        end = end.saturating_sub(to_u32(line.len()) + 1);
    }
    None
}
