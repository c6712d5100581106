//! Projects whose README opens by saying that they are given up.

use std::path::Path;

use super::beside::read;

/// Whether a folder is the top of such a project.
pub(super) fn is_given_up(top: &Path) -> bool {
    const OPENING: usize = 6;
    read(&top.join("README.md")).is_some_and(|text| text.lines().take(OPENING).any(says_so))
}

/// Whether a line says so of the whole project, and no more: by a sentence, a heading, or a tag in the title.
fn says_so(line: &str) -> bool {
    const OVER: &[&str] =
        &["archived", "decommissioned", "deprecated", "no longer maintained", "no longer used", "retired"];
    let line = line.to_ascii_lowercase().replace(" and ", ",").replace(" as of ", ",");
    let clause = line.split(['.', ',', ';']).next().unwrap_or("");
    let words: Vec<&str> = clause.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).collect();
    let said = match words.as_slice() {
        ["this", "project" | "repo" | "repository", "is", rest @ ..]
        | ["this", "project" | "repo" | "repository", "has", "been", rest @ ..] => {
            rest.strip_prefix(&["now"]).unwrap_or(rest)
        }
        // One that merely is so may be a mirror.
        ["this", "repo" | "repository", "will", "remain", "read", "only"] => return true,
        ["this", "repo" | "repository", "contains" | "holds", .., "that", "are", "no", "longer", "maintained"]
            if !words.contains(&"some") =>
        {
            return true;
        }
        all if line.starts_with('#') => all,
        _ => return false,
    };
    OVER.iter().any(|over| said.join(" ") == *over || line.starts_with("# ") && line.contains(&format!("[{over}]")))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_what_is_said_of_the_whole_project_counts() {
        for (line, is_over) in [
            ("## NO LONGER USED", true),
            ("# DEPRECATED", true),
            ("# [Archived] Charts of the shop", true),
            ("> **This repository has been retired**, see the new one.", true),
            ("This project is no longer maintained by its first authors.", false),
            ("This repository holds charts that are no longer maintained.", true),
            ("This repository holds some charts that are no longer maintained.", false),
            ("This repository is archived nightly.", false),
            ("This project is now archived.", true),
            ("**THIS PROJECT IS ARCHIVED AS OF MAY 2025**", true),
            ("This repository will remain **read-only**; releases are elsewhere.", true),
            ("This repository is read-only.", false),
            ("# Search of archived mail", false),
            ("- [Archived](#archived)", false),
            ("The first cluster is retired.", false),
        ] {
            assert_eq!(super::says_so(line), is_over, "{line}");
        }
    }
}
