//! Values in place of variables, in texts that are not run: a line of a pipeline, the base of a Dockerfile.

/// A text with values for its `$NAME` and `${NAME}`. `value_of` gets all that is in the braces; what has none stays.
pub(crate) fn filled<'t: 'v, 'v>(text: &'t str, value_of: impl Fn(&'t str) -> Option<&'v str>) -> String {
    let mut pieces = text.split('$');
    let first = pieces.next().unwrap_or("").to_owned();
    let known = |piece| name_in(piece).and_then(|(name, rest)| Some((value_of(name)?, rest)));
    pieces.fold(first, |text, piece| match known(piece) {
        Some((value, rest)) => text + value + rest,
        None => text + "$" + piece,
    })
}

/// The name that stands behind a `$`, and what follows it.
fn name_in(text: &str) -> Option<(&str, &str)> {
    match text.strip_prefix('{') {
        Some(inner) => inner.split_once('}'),
        None => text.split_at_checked(text.find(|it: char| !it.is_alphanumeric() && it != '_').unwrap_or(text.len())),
    }
}
