//! Baselines: findings that a project has accepted for now, so that only new ones count.

mod entry;
mod moved;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

pub use self::entry::Entry;
use self::entry::without_numbers;
pub use self::moved::Objects;
use crate::fingerprint::fingerprints_in;
use crate::report::{Diagnostic, Report};
use crate::source::{Role, Sources};

/// The version of the file's shape. One of version 1 knows findings by their fingerprints only.
const VERSION: u32 = 2;

/// Findings that are accepted for now.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Baseline {
    version: u32,
    findings: Vec<Entry>,
}

/// Where a baseline lies, and what there is around it.
#[derive(Debug, Default)]
pub struct Ground {
    /// Its folder with a `/` behind it, as [`crate::Source::location`] names folders; empty: that of the printed paths.
    pub folder: String,
    /// Which objects are in which files.
    pub objects: Objects,
}

/// Findings, sorted out by what a baseline knows.
#[derive(Debug, Default)]
pub struct Sorted {
    /// What it does not know, or knows as less severe.
    pub new: Vec<Diagnostic>,
    /// What it knows.
    pub accepted: Vec<Diagnostic>,
    /// For each of its entries what it would be today; `None`: there is no such finding.
    today: Vec<Option<Entry>>,
    /// What else entries mean that mean several findings.
    more: Vec<Entry>,
    /// Where the objects of entries are now, if they moved.
    moved: BTreeMap<(String, String), (String, String)>,
}

impl Sorted {
    /// The file that the object of an entry is in now.
    pub fn file_of<'s>(&'s self, entry: &'s Entry) -> &'s str {
        let at = (entry.file.clone(), entry.object.clone());
        self.moved.get(&at).map_or(&entry.file, |(file, _)| file)
    }
}

impl Baseline {
    /// Accepts all findings of a report, in files as they are printed.
    pub fn of(report: &Report) -> Self {
        Self::beside(&report.diagnostics, &Sources::from(&*report.sources), "")
    }

    /// Accepts findings in a file that is in a folder.
    pub fn beside(diagnostics: &[Diagnostic], sources: &Sources<'_>, folder: &str) -> Self {
        let findings = diagnostics.iter().map(|diagnostic| Entry::of(diagnostic, sources, folder)).collect();
        Self { version: VERSION, findings }
    }

    /// Reads a baseline. The error is one sentence.
    pub fn read(text: &str) -> Result<Self, String> {
        let baseline: Self = serde_json::from_str(text).map_err(|error| error.to_string())?;
        if !(1..=VERSION).contains(&baseline.version) {
            return Err(format!(
                "it has version {}, and this lameduck reads versions 1 to {VERSION}",
                baseline.version
            ));
        }
        baseline.findings.iter().try_for_each(|entry| entry.check(baseline.version))?;
        Ok(baseline)
    }

    /// As a file, one finding per line so that a change is easy to review.
    pub fn to_text(&self) -> String {
        let entries: Vec<String> = self.findings.iter().filter_map(|entry| serde_json::to_string(entry).ok()).collect();
        let lines = entries.join(",\n    ");
        let findings = if entries.is_empty() { "[]".to_owned() } else { format!("[\n    {lines}\n  ]") };
        format!("{{\n  \"version\": {},\n  \"findings\": {findings}\n}}\n", self.version)
    }

    /// How many findings it accepts.
    pub fn len(&self) -> usize {
        self.findings.len()
    }

    /// Whether it accepts nothing.
    pub fn is_empty(&self) -> bool {
        self.findings.is_empty()
    }

    /// Takes the accepted findings out of a report. Answers with the entries that accept nothing any more: of files that
    /// were looked at, the defect is gone.
    pub fn apply(&self, report: &mut Report) -> Vec<&Entry> {
        let diagnostics = std::mem::take(&mut report.diagnostics);
        let sorted =
            self.sort_out(diagnostics, &Sources::from(&*report.sources), &Ground::default(), "when it was accepted");
        let looked_at =
            |entry: &Entry| report.sources.iter().any(|source| source.path == entry.file && source.role == Role::Focus);
        let stale = self.unmet(&sorted).filter(|entry| looked_at(entry)).collect();
        report.diagnostics = sorted.new;
        report.aside.accepted.extend(sorted.accepted);
        stale
    }

    /// Tells the findings that are known from those that are not. One that has become more severe says what it was `then`,
    /// in words such as "when it was accepted".
    pub fn sort_out(&self, diagnostics: Vec<Diagnostic>, sources: &Sources<'_>, ground: &Ground, then: &str) -> Sorted {
        let mut sorted = Sorted { today: self.findings.iter().map(|_| None).collect(), ..Sorted::default() };
        let moved = moved::moved(&self.findings, &ground.objects);
        let numbered = || self.findings.iter().enumerate();
        let by_fingerprint: BTreeMap<&str, usize> =
            numbered().filter_map(|(number, entry)| Some((entry.fingerprint.as_deref()?, number))).collect();
        let names: Vec<Entry> = diagnostics.iter().map(|one| Entry::of(one, sources, &ground.folder)).collect();
        let fingerprints = if by_fingerprint.is_empty() { Vec::new() } else { fingerprints_in(sources, &diagnostics) };
        let mut known: BTreeMap<usize, usize> = BTreeMap::new();
        for (number, fingerprint) in fingerprints.iter().enumerate() {
            let entry = by_fingerprint.get(format!("{fingerprint:016x}").as_str());
            known.extend(entry.map(|entry| (number, *entry)));
        }
        // Where several findings have one name, the most severe ones are those that were accepted as such.
        let severity = |number: &usize| self.findings.get(*number).and_then(Entry::severity);
        let mut in_order: Vec<usize> = (0..diagnostics.len()).collect();
        in_order.sort_by_key(|number| diagnostics.get(*number).map(|diagnostic| Reverse(diagnostic.severity)));
        // First where they were: what an overlay decides is about an object that is in another file.
        for may_have_moved in [false, true] {
            let met: BTreeSet<usize> = known.values().copied().collect();
            let mut by_name: BTreeMap<Entry, Vec<usize>> = BTreeMap::new();
            for (number, entry) in
                numbered().filter(|(number, entry)| entry.fingerprint.is_none() && !met.contains(number))
            {
                let name = if may_have_moved { entry.moved(&moved) } else { entry.clone() };
                by_name.entry(name.without_severity()).or_default().push(number);
            }
            for numbers in by_name.values_mut() {
                numbers.sort_by_key(severity);
            }
            for &number in &in_order {
                let Some(name) = names.get(number).filter(|_| !known.contains_key(&number)) else { continue };
                let mut take = |name: Entry| by_name.get_mut(&name.without_severity()).and_then(Vec::pop);
                let entry = take(name.clone()).or_else(|| take(name.clone().without_word()));
                known.extend(entry.map(|entry| (number, entry)));
            }
        }
        // Then in the other files that an object was built from.
        // One entry may mean several of these: what was one finding in a base is one in each patch that decides it.
        let mut met: BTreeSet<usize> = known.values().copied().collect();
        let mut by_field: BTreeMap<(&str, String), Vec<(usize, &Entry)>> = BTreeMap::new();
        for (number, entry) in numbered() {
            by_field.entry((&entry.rule, without_numbers(&entry.path))).or_default().push((number, entry));
        }
        for &number in &in_order {
            let Some(one) = diagnostics.get(number).filter(|_| !known.contains_key(&number)) else { continue };
            let field = one.built.as_ref().map(|built| (one.rule.id, without_numbers(&built.path)));
            let entries = field.and_then(|field| by_field.get(&field)).into_iter().flatten();
            // Which release a finding in a chart is called after depends on which ones there are.
            let renamed = names.get(number).filter(|_| one.built.as_ref().is_some_and(|built| built.is_chart));
            // Entries have the field as it is written, and most templates have none.
            let alike = renamed.and_then(|name| by_field.get(&(one.rule.id, name.path.clone()))).into_iter().flatten();
            let alike = alike.filter(|(at, entry)| {
                !met.contains(at)
                    && renamed.is_some_and(|name| entry.differs_in_name(name) || entry.has_moved_in_chart(name))
            });
            let meant = entries.filter(|(_, entry)| entry.is_of_built(one, sources, &ground.folder)).chain(alike);
            if let Some((entry, _)) = meant.min_by_key(|(entry, _)| met.contains(entry)) {
                known.insert(number, *entry);
                met.insert(*entry);
            }
        }
        moved::out_of_gone_files(&self.findings, &names, &ground.objects, &mut known);
        sorted.moved =
            moved.into_iter().map(|((file, object), to)| ((file.to_owned(), object.to_owned()), to)).collect();
        for (number, (mut diagnostic, name)) in diagnostics.into_iter().zip(names).enumerate() {
            let Some(&entry) = known.get(&number) else {
                sorted.new.push(diagnostic);
                continue;
            };
            let before = self.findings.get(entry).and_then(Entry::severity);
            let name = name.with_severity(before.unwrap_or(diagnostic.severity));
            match sorted.today.get_mut(entry) {
                Some(today @ None) => *today = Some(name),
                _ => sorted.more.push(name),
            }
            match before.filter(|before| *before < diagnostic.severity) {
                Some(before) => {
                    let article = if before.name().starts_with(['e', 'i']) { "an" } else { "a" };
                    let was = format!(" (was {article} {} {then})", before.name());
                    diagnostic.finding.message.push_str(&was);
                    sorted.new.push(diagnostic);
                }
                None => sorted.accepted.push(diagnostic),
            }
        }
        sorted
    }

    /// The entries without a finding.
    pub fn unmet<'b>(&'b self, sorted: &Sorted) -> impl Iterator<Item = &'b Entry> {
        self.findings.iter().zip(&sorted.today).filter(|(_, today)| today.is_none()).map(|(entry, _)| entry)
    }

    /// The same baseline as it would be written today: without the stale entries, and with the others where their findings
    /// are now. It accepts nothing that this one does not.
    #[must_use]
    pub fn updated(&self, sorted: &Sorted, is_stale: impl Fn(&Entry) -> bool) -> Self {
        let entries = self.findings.iter().zip(&sorted.today);
        let findings = entries.filter_map(|(entry, today)| match today {
            Some(today) => Some(today.clone()),
            None => (!is_stale(entry)).then(|| entry.clone()),
        });
        Self { version: VERSION, findings: findings.chain(sorted.more.iter().cloned()).collect() }
    }

    /// Takes in entries of another baseline in the same folder.
    #[cfg(feature = "cli")]
    pub(crate) fn keep<'e>(&mut self, entries: impl Iterator<Item = &'e Entry>) {
        self.findings.extend(entries.cloned());
    }

    /// How many entries name another place than they would today.
    pub fn number_moved(&self, sorted: &Sorted) -> usize {
        let entries =
            self.findings.iter().zip(&sorted.today).filter_map(|(entry, today)| Some((entry, today.as_ref()?)));
        entries.filter(|(entry, today)| entry.file != today.file || entry.object != today.object).count()
    }

    /// Accepts what another baseline in the same folder does, too.
    pub fn extend(&mut self, other: Self) {
        self.findings.extend(other.findings);
    }
}
