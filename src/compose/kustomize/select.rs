//! Which objects a `target` means: patterns of names, and selectors of labels.

use regex::Regex;

use super::format::{field, help, refused, text};
use super::object::{Object, or_default};
use crate::compose::value::Node;
use crate::model::Problem;

/// What a `target` or `select` asks for. All that it says has to fit.
pub(super) struct Selector {
    group: Pattern,
    version: Pattern,
    kind: Pattern,
    name: Pattern,
    namespace: Pattern,
    labels: Vec<Requirement>,
    annotations: Vec<Requirement>,
}

impl Selector {
    /// Reads a selector; `None` when something in it cannot be understood, which is then said.
    pub(super) fn new(node: &Node<'_>, problems: &mut Vec<Problem>) -> Option<Self> {
        let mut is_good = true;
        let mut pattern = |name: &str| {
            Pattern::new(text(node, name).unwrap_or("")).unwrap_or_else(|reason| {
                let place = field(node, name).map_or(node.place, |field| field.place);
                let problem = refused(place, format!("this is no regular expression: {reason}"));
                let is_glob = text(node, name).is_some_and(|text| text.starts_with('*'));
                problems.push(Problem { help: is_glob.then(|| "write `.*` for `*`".to_owned()), ..problem });
                is_good = false;
                Pattern::Any
            })
        };
        let (group, version, kind) = (pattern("group"), pattern("version"), pattern("kind"));
        let (name, namespace) = (pattern("name"), pattern("namespace"));
        let mut requirements = |name: &str| {
            Requirement::read(text(node, name).unwrap_or("")).unwrap_or_else(|| {
                let place = field(node, name).map_or(node.place, |field| field.place);
                let problem = refused(place, "this is no selector of labels");
                problems.push(help(problem, "write it as in `app=web,tier in (front,back),!canary`"));
                is_good = false;
                Vec::new()
            })
        };
        let (labels, annotations) = (requirements("labelSelector"), requirements("annotationSelector"));
        is_good.then_some(Self { group, version, kind, name, namespace, labels, annotations })
    }

    /// Whether it means an object by what it is called now, or was as written.
    pub(super) fn selects(&self, object: &Object<'_>) -> bool {
        let original = || object.original();
        self.group.fits(object.group())
            && self.version.fits(object.version())
            && self.kind.fits(object.kind())
            && (self.name.fits(object.name()) || self.name.fits(&original().name))
            && (self.namespace.fits(object.effective_namespace()) || self.namespace.fits(&original().namespace))
            && self.is_marked(object)
    }

    /// Whether it means an object by any name that it has had.
    pub(super) fn selects_any_name(&self, object: &Object<'_>) -> bool {
        self.group.fits(object.group())
            && self.version.fits(object.version())
            && (self.fits(object.kind(), object.namespace(), object.name())
                || object.earlier().iter().any(|name| self.fits(&name.kind, &name.namespace, &name.name)))
    }

    fn fits(&self, kind: &str, namespace: &str, name: &str) -> bool {
        self.kind.fits(kind) && self.name.fits(name) && self.namespace.fits(namespace)
    }

    /// Whether it means one object by its name, and not whatever there may be.
    pub(super) fn names_one(&self) -> bool {
        let is_name = match &self.name {
            Pattern::Text(_) => true,
            Pattern::Dots(name) => !name.contains(".*"),
            Pattern::Any | Pattern::Expression(_) => false,
        };
        is_name && !self.asks_for_marks()
    }

    /// What tells an object of this kind and name from the one that is meant.
    pub(super) fn unlike(&self, object: &Object<'_>) -> &'static str {
        if !self.group.fits(object.group()) {
            "group"
        } else if !self.version.fits(object.version()) {
            "version"
        } else if self.namespace.fits(object.effective_namespace()) {
            "name"
        } else {
            "namespace"
        }
    }

    /// Whether it asks for names or kinds at all.
    pub(super) fn asks_for_names(&self) -> bool {
        [&self.group, &self.version, &self.kind, &self.name, &self.namespace]
            .iter()
            .any(|pattern| !matches!(pattern, Pattern::Any))
    }

    /// Whether it asks for labels or annotations.
    pub(super) fn asks_for_marks(&self) -> bool {
        !self.labels.is_empty() || !self.annotations.is_empty()
    }

    /// Whether an object has the labels and annotations at this moment.
    pub(super) fn is_marked(&self, object: &Object<'_>) -> bool {
        let all = |requirements: &[Requirement], field: &str| {
            requirements.is_empty() || {
                let marks = object.root.at(&["metadata", field]);
                requirements.iter().all(|requirement| requirement.is_met(marks))
            }
        };
        all(&self.labels, "labels") && all(&self.annotations, "annotations")
    }
}

/// A pattern of a whole text.
pub(super) enum Pattern {
    Any,
    Text(String),
    /// Letters with dots among them, and `.*` once at most: to prepare an expression takes longer than most builds.
    Dots(String),
    Expression(Regex),
}

impl Pattern {
    fn new(text: &str) -> Result<Self, String> {
        if text.is_empty() {
            return Ok(Self::Any);
        }
        if text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
            return Ok(Self::Text(text.to_owned()));
        }
        let (before, behind) = text.split_once(".*").unwrap_or((text, ""));
        if [before, behind]
            .iter()
            .all(|part| part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte)))
        {
            return Ok(Self::Dots(text.to_owned()));
        }
        expression(&format!("^(?:{text})$")).map(Self::Expression)
    }

    fn fits(&self, text: &str) -> bool {
        match self {
            Self::Any => true,
            Self::Text(wanted) => wanted == text,
            Self::Dots(wanted) => fits_dots(wanted, text),
            Self::Expression(expression) => expression.is_match(text),
        }
    }
}

/// Whether a text fits letters among which a dot is any letter, and `.*` any text.
fn fits_dots(wanted: &str, text: &str) -> bool {
    let alike = |wanted: &str, text: &str| {
        wanted.chars().count() == text.chars().count()
            && wanted.chars().zip(text.chars()).all(|(wanted, found)| wanted == found || wanted == '.' && found != '\n')
    };
    let Some((before, behind)) = wanted.split_once(".*") else { return alike(wanted, text) };
    let letters = text.chars().count();
    // Both parts consist of ASCII alone.
    let Some(free) = letters.checked_sub(before.len() + behind.len()) else { return false };
    let at = |letter: usize| text.char_indices().nth(letter).map_or(text.len(), |(at, _)| at);
    let (beginning, rest) = text.split_at(at(before.len()));
    let (between, end) = rest.split_at(at(before.len() + free).saturating_sub(beginning.len()));
    alike(before, beginning) && alike(behind, end) && !between.contains('\n')
}

/// Prepares a regular expression; an error says what is wrong with it in one line.
pub(super) fn expression(text: &str) -> Result<Regex, String> {
    Regex::new(&with_plain_signs(text)).map_err(|error| {
        let text = error.to_string();
        let last = text.lines().last().unwrap_or("").trim();
        last.strip_prefix("error: ").unwrap_or(last).to_owned()
    })
}

/// To Go, a brace that begins no number of repetitions is a plain one, as in `${name}`, and so is the dash of `[\w-.]`.
fn with_plain_signs(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(['\\', '{']) {
        let (before, from) = rest.split_at(at);
        plain.push_str(before);
        let is_escape = from.starts_with('\\');
        let count = from.get(1..).and_then(|from| from.split_once('}')).map_or("", |(count, _)| count);
        let is_count = count.starts_with(|c: char| c.is_ascii_digit())
            && count.bytes().all(|byte| byte.is_ascii_digit() || byte == b',');
        if !is_escape && !is_count {
            plain.push('\\');
        }
        // What is escaped is taken with its backslash.
        let length = from.chars().take(if is_escape { 2 } else { 1 }).map(char::len_utf8).sum();
        let (taken, behind) = from.split_at(length);
        plain.push_str(taken);
        if matches!(taken, "\\w" | "\\d" | "\\s") && behind.starts_with('-') {
            plain.push('\\');
        }
        rest = behind;
    }
    plain + rest
}

/// One condition of a selector of labels.
struct Requirement {
    key: String,
    values: Vec<String>,
    operator: Operator,
}

#[derive(Copy, Clone, PartialEq, Eq)]
enum Operator {
    Exists,
    Missing,
    In,
    NotIn,
}

impl Requirement {
    /// Reads conditions separated by commas; `None` when they are none.
    fn read(text: &str) -> Option<Vec<Self>> {
        let mut found = Vec::new();
        let mut rest = text.trim();
        while !rest.is_empty() {
            let (requirement, behind) = Self::read_one(rest)?;
            found.push(requirement);
            rest = match behind.trim_start() {
                "" => "",
                behind => behind.strip_prefix(',')?.trim_start(),
            };
        }
        Some(found)
    }

    fn read_one(text: &str) -> Option<(Self, &str)> {
        let is_word = |c: char| c.is_ascii_alphanumeric() || "-_./".contains(c);
        let word = |text: &'_ str| text.find(|c| !is_word(c)).unwrap_or(text.len());
        let (is_missing, text) = text.strip_prefix('!').map_or((false, text), |rest| (true, rest.trim_start()));
        let (key, rest) = text.split_at(word(text));
        let make = |operator, values| Self { key: key.to_owned(), values, operator };
        if key.is_empty() {
            return None;
        }
        let rest = rest.trim_start();
        if is_missing {
            return Some((make(Operator::Missing, Vec::new()), rest));
        }
        for (sign, operator) in [("!=", Operator::NotIn), ("==", Operator::In), ("=", Operator::In)] {
            if let Some(rest) = rest.strip_prefix(sign) {
                let rest = rest.trim_start();
                let (value, rest) = rest.split_at(word(rest));
                return Some((make(operator, vec![value.to_owned()]), rest));
            }
        }
        for (sign, operator) in [("notin", Operator::NotIn), ("in", Operator::In)] {
            if let Some(set) = rest.strip_prefix(sign).and_then(|rest| rest.trim_start().strip_prefix('(')) {
                let (set, rest) = set.split_once(')')?;
                let values = set.split(',').map(|value| value.trim().to_owned()).collect();
                return Some((make(operator, values), rest));
            }
        }
        (rest.is_empty() || rest.starts_with(',')).then(|| (make(Operator::Exists, Vec::new()), rest))
    }

    fn is_met(&self, marks: Option<&Node<'_>>) -> bool {
        let found = marks.and_then(|marks| marks.get(&self.key)).map(|value| value.scalar().map_or("", |text| text));
        let is_one = || found.is_some_and(|found| self.values.iter().any(|value| value == found));
        match self.operator {
            Operator::Exists => found.is_some(),
            Operator::Missing => found.is_none(),
            Operator::In => is_one(),
            Operator::NotIn => !is_one(),
        }
    }
}

/// Whether an object is the one that a `source` or `objref` names: no patterns, any name that it has had.
pub(super) fn is_named(node: &Node<'_>, object: &Object<'_>) -> bool {
    let fits = |name: &str, found: &str| text(node, name).is_none_or(|wanted| wanted == found);
    let is_it = |kind: &str, namespace: &str, name: &str| {
        fits("kind", kind)
            && fits("name", name)
            && text(node, "namespace").is_none_or(|wanted| or_default(wanted) == or_default(namespace))
    };
    fits("group", object.group())
        && fits("version", object.version())
        && (is_it(object.kind(), object.effective_namespace(), object.name())
            || object.earlier().iter().any(|name| is_it(&name.kind, &name.namespace, &name.name)))
}

#[cfg(test)]
mod tests {
    use super::{Operator, Pattern, Requirement, expression, with_plain_signs};

    #[test]
    fn dots_fit_what_the_expression_would() {
        for pattern in ["a.c", "apps.k8s.io", ".*", "web.*", ".*-db", "a.*b", ".", "a..*", ".*."] {
            let made = Pattern::new(pattern).unwrap();
            assert!(matches!(made, Pattern::Dots(_)), "{pattern}");
            let expression = expression(&format!("^(?:{pattern})$")).unwrap();
            for text in
                ["", "a", "ab", "abc", "aéc", "é", "web", "web-db", "a\nb", "a\nc", "apps.k8s.io", "appsxk8s.io", "\n"]
            {
                assert_eq!(made.fits(text), expression.is_match(text), "{pattern} {text:?}");
            }
        }
    }

    #[test]
    fn braces_are_counts_or_plain() {
        assert_eq!(with_plain_signs("\\${name}-a{2,3}"), "\\$\\{name}-a{2,3}");
        assert_eq!(with_plain_signs("\\{a\\"), "\\{a\\");
    }

    #[test]
    fn a_selector_is_read_like_that_of_kubectl() {
        let read = Requirement::read("app=web, tier in (front, back),!canary,x").unwrap();
        let operators: Vec<_> = read.iter().map(|requirement| requirement.operator).collect();
        assert!(operators == [Operator::In, Operator::In, Operator::Missing, Operator::Exists]);
        assert_eq!(read[1].values, ["front", "back"]);
        assert!(Requirement::read("app=web tier=front").is_none());
        assert!(Requirement::read("=web").is_none());
    }
}
