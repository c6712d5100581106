//! What a document is, without parsing it: most bytes of real manifests belong to documents that no rule looks at.

use std::ops::Range;
use std::sync::LazyLock;

use memchr::memmem::Finder;
use memchr::{memchr, memchr_iter};

use super::scalar::{self, Scalar};
use super::{chars, split};
use crate::source::to_u32;

/// The left margin of a text, which is enough to know its documents and, mostly, their kinds.
pub struct Margin<'s> {
    text: &'s str,
    /// The starts of all lines but the first that do not begin with a space.
    starts: Vec<usize>,
    /// Whether there is nothing but ASCII without returns.
    is_plain: bool,
    /// Whether two braces stand side by side.
    has_braces: bool,
}

impl<'s> Margin<'s> {
    /// From how many bytes on a document whose kind cannot matter is left unread: programs write these, mostly CRDs, and they
    /// are most of what there is to read. Shorter ones are looked through for mistakes.
    pub(crate) const LONG: usize = 32 * 1024;

    /// Looks at a text.
    pub fn new(text: &'s str) -> Self {
        /// A long text does not fit into the processor's cache, so each part of it is asked everything at once.
        const PART: usize = 16 * 1024;
        static BRACES: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("{{"));
        let mut margin = Self { text, starts: Vec::new(), is_plain: true, has_braces: false };
        let bytes = text.as_bytes();
        for at in (0..bytes.len()).step_by(PART) {
            // The last byte is the first one of the next part.
            let part = bytes.get(at..bytes.len().min(at + PART + 1)).unwrap_or(&[]);
            margin.take(at, part);
            margin.is_plain = margin.is_plain && part.is_ascii() && memchr(b'\r', part).is_none();
            margin.has_braces = margin.has_braces || BRACES.find(part).is_some();
        }
        margin
    }

    /// Notes the lines that begin in a part of the text behind its first byte.
    fn take(&mut self, at: usize, part: &[u8]) {
        /// Nearly all lines of a long text are indented, so it is looked at in blocks.
        const BLOCK: usize = 128;
        let (ends, _) = part.as_chunks::<BLOCK>();
        let (nexts, rest) = part.get(1..).unwrap_or(&[]).as_chunks::<BLOCK>();
        for (at, (ends, nexts)) in (at..).step_by(BLOCK).zip(ends.iter().zip(nexts)) {
            // Without a branch, many bytes are compared at once.
            let begins = |end: u8, next: u8| u8::from(end == b'\n') & u8::from(next != b' ');
            if ends.iter().zip(nexts).fold(0, |any, (end, next)| any | begins(*end, *next)) != 0 {
                self.add(at, ends, nexts);
            }
        }
        let last = nexts.len() * BLOCK;
        self.add(at + last, part.get(last..).unwrap_or(&[]), rest);
    }

    /// Notes the lines that begin behind one of `ends`; `nexts` are the bytes behind these.
    fn add(&mut self, at: usize, ends: &[u8], nexts: &[u8]) {
        let ends = memchr_iter(b'\n', ends).filter(|end| nexts.get(*end).is_some_and(|next| *next != b' '));
        self.starts.extend(ends.map(|end| at + end + 1));
    }

    /// Whether two braces stand side by side somewhere, as those of templates do.
    pub fn has_braces(&self) -> bool {
        self.has_braces
    }

    /// What [`documents`](super::documents) answers for the text.
    pub fn documents(&self) -> Vec<Range<u32>> {
        let is_separator =
            |start: &usize| self.text.as_bytes().get(*start..).is_some_and(|rest| rest.starts_with(b"---"));
        split::ranges(self.text, self.starts.iter().copied().filter(is_separator))
    }

    /// The lines of a top-level key and its value in a document whose first column leaves no doubt.
    pub(crate) fn entry(&self, range: Range<u32>, key: &str) -> Option<Range<u32>> {
        let (first, end) = (range.start as usize, range.end as usize);
        let from = self.starts.partition_point(|&start| start <= first);
        let mut starts =
            std::iter::once(first).chain(self.starts.iter().skip(from).copied()).take_while(|at| *at < end);
        let line = |at: usize| self.text.get(at..).unwrap_or("");
        let start = starts.find(|at| line(*at).strip_prefix(key).is_some_and(|rest| rest.starts_with(':')))?;
        // A list may stand below its key, and so may comments.
        let end = starts.find(|at| !line(*at).starts_with(['-', '#', '\n', '\r', '\t'])).unwrap_or(end);
        Some(to_u32(start)..to_u32(end))
    }

    /// The values of top-level keys of a document, if the first column leaves no doubt about them.
    ///
    /// There is no doubt if each line that begins in column 0 is a simple `key:`, a list item, a comment
    /// or the separator, and each of the wanted keys stands there once, with one plain word as its value.
    /// Text in quotes or brackets may begin in column 0 too, and may look like a key. But then the real one
    /// is either a second one, or written in a way that begins with another character.
    pub fn top_level_values<const N: usize>(&self, range: Range<u32>, keys: [&str; N]) -> Option<[&'s str; N]> {
        let document = self.text.get(range.start as usize..range.end as usize)?;
        let document = document.strip_prefix('\u{FEFF}').unwrap_or(document);
        let body = match split::separator(document) {
            Some(separator) if separator.is_valid(document) && !separator.is_tight() => {
                document.get(separator.length..)?
            }
            Some(_) => return None,
            None => document,
        };
        let (base, end) = (range.end as usize - body.len(), range.end as usize);
        let from = self.starts.partition_point(|&start| start <= base);
        let below = self.starts.iter().skip(from).take_while(|start| **start < end).map(|start| start - base);
        let mut found = [None; N];
        let mut is_first = true;
        for start in std::iter::once(0).chain(below) {
            match body.as_bytes().get(start) {
                None | Some(b' ' | b'\t' | b'\n' | b'\r' | b'#') => {}
                Some(b'-') if !is_first && matches!(body.as_bytes().get(start + 1), Some(b' ' | b'\n' | b'\r')) => {}
                Some(first) if first.is_ascii_alphabetic() => {
                    // An indented line before the first key would be the root itself.
                    let is_indented = |line: &str| line.starts_with([' ', '\t']) && !line.trim().is_empty();
                    if std::mem::take(&mut is_first) && body.get(..start)?.lines().any(is_indented) {
                        return None;
                    }
                    let rest = body.get(start..)?;
                    let length = key_length(rest)?;
                    let written = rest.get(..length)?;
                    for (_, value) in keys.iter().zip(&mut found).filter(|(key, _)| **key == written) {
                        if value.replace(simple_value(rest.get(length + 1..)?)?).is_some() {
                            return None;
                        }
                    }
                }
                Some(_) => return None,
            }
        }
        // With an odd character, readers may differ about where lines begin.
        let is_clear = found.iter().all(Option::is_some) && (self.is_plain || !chars::has_odd(body));
        is_clear.then(|| found.map(Option::unwrap_or_default))
    }
}

/// The length of a simple key that a colon and a blank or a line break follow.
fn key_length(rest: &str) -> Option<usize> {
    let is_key = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_./".contains(byte);
    let length = rest.bytes().position(|byte| !is_key(&byte))?;
    let is_followed = matches!(rest.as_bytes().get(length + 1), None | Some(b' ' | b'\t' | b'\n' | b'\r'));
    (rest.as_bytes().get(length) == Some(&b':') && is_followed).then_some(length)
}

/// A value of one plain word, alone on its line but for a comment, that the next lines do not continue.
fn simple_value(rest: &str) -> Option<&str> {
    let written = line(rest, 0);
    let (value, after) = match written.trim().split_once([' ', '\t']) {
        Some((value, after)) => (value, after.trim_start()),
        None => (written.trim(), ""),
    };
    let is_word = value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"./-".contains(&byte));
    let begins = value.bytes().next().is_some_and(|first| first.is_ascii_alphabetic());
    if !is_word || !begins || !(after.is_empty() || after.starts_with('#')) {
        return None;
    }
    let mut below = rest.get(written.len()..)?.lines().skip(1);
    let next = below.find(|line| !line.trim().is_empty()).unwrap_or("");
    (!next.starts_with([' ', '\t']) && scalar::plain(value) == Scalar::Str).then_some(value)
}

fn line(text: &str, start: usize) -> &str {
    let rest = text.get(start..).unwrap_or("");
    rest.get(..memchr(b'\n', rest.as_bytes()).unwrap_or(rest.len())).unwrap_or("")
}
