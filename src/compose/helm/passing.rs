//! Definitions that only pass on what they are given, as Bitnami's `common.tplvalues.render` does. Nothing is decided there.

use std::collections::BTreeSet;

use super::template::{Kind, Piece, inside};

/// The actions that print in such definitions: the number of the template, and that of the piece.
pub(super) fn actions(
    files: &[(&str, Vec<Piece>)],
    definitions: impl Iterator<Item = (usize, usize)>,
) -> BTreeSet<(usize, usize)> {
    let of_one = |(template, define): (usize, usize)| {
        let (text, pieces) = files.get(template)?;
        Some(prints(text, pieces, define)?.into_iter().map(move |piece| (template, piece)))
    };
    definitions.filter_map(of_one).flatten().collect()
}

/// The same of one definition; `None` if it adds anything, or reads values by itself.
fn prints(text: &str, pieces: &[Piece], define: usize) -> Option<Vec<usize>> {
    let (mut prints, mut writes_yaml) = (Vec::new(), false);
    for (index, piece) in inside(pieces, define) {
        let words = text.get(piece.text.clone())?;
        writes_yaml |= words.contains("toYaml");
        match piece.kind {
            _ if [".Values", "default ", "set "].iter().any(|it| words.contains(it)) => return None,
            Kind::Text if !words.trim().is_empty() => return None,
            Kind::Print => prints.push(index),
            _ => {}
        }
    }
    writes_yaml.then_some(prints)
}
