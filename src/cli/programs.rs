//! Programs beside the manifests: whether they read these as templates, whether they handle SIGTERM, and what else they say.
//!
//! Nobody looks at them before an answer depends on it: a manifest has a mistake that its author would have noticed, or a
//! container may stop too early.

use std::path::{Path, PathBuf};

use super::beside::{read, read_up_to};
use super::paths::slashes;
use crate::cluster::Interpreter;

/// How the names of source code end.
const CODE: &[&str] = &["cjs", "cs", "go", "java", "js", "kt", "mjs", "php", "py", "rb", "rs", "ts"];

/// What code calls to read a file.
const READS: &[&str] = &[
    "readFile",
    "ReadFile",
    "go:embed",
    "open(",
    "read_text(",
    "read_to_string(",
    "include_str!(",
    "readAllBytes(",
    "getResource",
    "ReadAllText(",
    "File.read(",
    "file_get_contents(",
    "load_file(",
    "ParseFiles(",
    "ParseFS(",
    "get_template(",
];

/// What code calls to change the text of a manifest, or the object that it has made of it.
const CHANGES: &[&str] = &[
    ".replace(",
    ".replaceAll(",
    "ReplaceAll(",
    ".Replace(",
    ".gsub(",
    "str_replace(",
    ".format(",
    ".Execute(",
    ".render(",
    ".substitute(",
    ".SetName(",
    ".SetNamespace(",
    ".SetLabels(",
    "SetNestedField(",
];

/// How many lines a call may take until it names the file.
const LINES: usize = 3;

/// The program right beside a manifest, or one folder above, that reads it and changes it; as seen from the manifest.
pub(super) fn filler_of(manifest: &Path, code_in: impl Fn(&Path) -> Vec<PathBuf>) -> Option<String> {
    let folder = manifest.parent()?;
    let name = manifest.file_name()?.to_str()?;
    let inner = format!("{}/{name}", folder.file_name().unwrap_or_default().to_string_lossy());
    let above = folder.parent().map(|above| (above, inner.as_str(), "../"));
    [Some((folder, name, "")), above].into_iter().flatten().find_map(|(folder, path, way)| {
        let found = code_in(folder).into_iter().find(|file| read(file).is_some_and(|text| fills_in(&text, path)))?;
        Some(format!("{way}{}", found.file_name()?.to_string_lossy()))
    })
}

/// The programs right in a folder, by their names.
pub(super) fn code_in(folder: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|file| file.path());
    let mut code: Vec<_> = files.filter(|file| is_program(&slashes(file))).collect();
    code.sort();
    code
}

/// Folders without the source code of what runs. Those that begin with a dot have none either.
const OTHER_FOLDERS: &[&str] = &[
    "node_modules",
    "vendor",
    "venv",
    "site-packages",
    "dist",
    "build",
    "out",
    "target",
    "coverage",
    "test",
    "tests",
    "__tests__",
    "e2e",
];
/// How many files, and how many programs among them, are looked at for one answer.
const MOST_FILES: usize = 20_000;
const MOST_PROGRAMS: usize = 2_000;
/// Nobody writes longer ones.
const LONGEST_PROGRAM: u64 = 4 * 1024 * 1024;

/// Whether the source code in a folder handles SIGTERM; `None` where there is none, or too much of it.
pub(super) fn handles_stop(folder: &Path, interpreter: Interpreter) -> Option<bool> {
    any_program(folder, interpreter.manifests(), |name, text| interpreter.handles_stop(name, text))
}

/// Whether one of its lines begins with a word.
pub(super) fn has_line(folder: &Path, word: &str) -> bool {
    let has_it = |text: &str| text.contains(word) && text.lines().any(|line| line.trim_start().starts_with(word));
    any_program(folder, &[], |_, text| has_it(text)) == Some(true)
}

/// Whether something holds for the name and the text of one of its files, or of some `others`.
fn any_program(folder: &Path, others: &[&str], holds: impl Fn(&str, &str) -> bool) -> Option<bool> {
    let mut folders = vec![folder.to_owned()];
    let (mut files, mut programs) = (0, 0);
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).ok()?.flatten() {
            files += 1;
            let kind = entry.file_type().ok()?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if kind.is_dir() {
                if !name.starts_with('.') && !OTHER_FOLDERS.contains(&name.as_str()) {
                    folders.push(entry.path());
                }
                continue;
            }
            let is_code = is_program(&name);
            if !kind.is_file() || !is_code && !others.contains(&name.as_str()) {
                continue;
            }
            programs += usize::from(is_code);
            if files > MOST_FILES || programs > MOST_PROGRAMS {
                return None;
            }
            let text = read_up_to(&entry.path(), LONGEST_PROGRAM);
            if text.is_some_and(|text| holds(&name, &text)) {
                return Some(true);
            }
        }
    }
    (programs > 0).then_some(false)
}

/// Whether a path is that of source code, but not of a test: that reads what others apply.
fn is_program(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let is_test = || name.split(['.', '_', '-']).any(|part| ["test", "tests", "spec"].contains(&part));
    name.rsplit_once('.').is_some_and(|(_, ending)| CODE.contains(&ending)) && !is_test()
}

/// Whether code reads the file that a path ends with, and changes what is in it.
fn fills_in(code: &str, path: &str) -> bool {
    let lines: Vec<&str> = code.lines().collect();
    let reads = |call: &[&str]| {
        call.first().is_some_and(|line| READS.iter().any(|read| line.contains(read)))
            && call.iter().any(|line| names(line, path))
    };
    let Some(at) =
        (0..lines.len()).find(|&at| reads(lines.iter().skip(at).take(LINES).copied().collect::<Vec<_>>().as_slice()))
    else {
        return false;
    };
    lines.iter().skip(at).any(|line| CHANGES.iter().any(|change| line.contains(change)) || sets_field(line))
}

/// Whether a line has a path as a word, or as the end of one; be it in parts, as `join(here, "manifests", "web.yaml")`.
fn names(line: &str, path: &str) -> bool {
    let line = ["\", \"", "', '", "\" / \""].iter().fold(line.to_owned(), |line, between| line.replace(between, "/"));
    line.match_indices(path).any(|(at, _)| {
        let (before, after) = (line.get(..at).unwrap_or(""), line.get(at + path.len()..).unwrap_or(""));
        before.ends_with(['"', '\'', '`', '/', ' ']) && (after.is_empty() || after.starts_with(['"', '\'', '`', ' ']))
    })
}

/// Whether a line gives a field of an object a value: `spec.replicas = 2`, `manifest["metadata"]["name"] = name`.
fn sets_field(line: &str) -> bool {
    let Some((left, right)) = line.split_once('=') else { return false };
    let left = left.trim().to_ascii_lowercase();
    let is_field =
        |block: &str| left.split_once(block).is_some_and(|(_, rest)| rest.starts_with(['.', '[', '"', '\'']));
    let is_assignment =
        !right.starts_with(['=', '>']) && !left.ends_with(['!', '<', '>', ':']) && !left.contains([' ', '(']);
    is_assignment && ["metadata", "spec"].into_iter().any(is_field)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const JOB: &str =
        "const text = fs.readFileSync(\n  `${here}/manifests/job.yaml`,\n  'utf8');\nconst job = load(text);\n";

    #[test]
    fn who_reads_a_file_and_changes_it_fills_it_in() {
        for (code, path, fills) in [
            (format!("{JOB}job.spec.timeZone = zone;\n"), "manifests/job.yaml", true),
            (format!("{JOB}create(job);\nif (job.spec.timeZone == zone) {{}}\n"), "manifests/job.yaml", false),
            (format!("{JOB}job.spec.timeZone = zone;\n"), "manifests/cronjob.yaml", false),
            ("with open('job.yaml') as f:\n    text = f.read().format(name=name)\n".to_owned(), "job.yaml", true),
            ("job = load(open('job.yaml'))\njob['metadata']['name'] = name\n".to_owned(), "job.yaml", true),
            (
                "text = open(join(here, 'manifests', 'job.yaml')).read()\ntext.replace(a, b)\n".to_owned(),
                "manifests/job.yaml",
                true,
            ),
            ("job = load(open('cron-job.yaml'))\njob['metadata']['name'] = name\n".to_owned(), "job.yaml", false),
            (
                "job = load(open('job.yaml'))\ndone = create(job)\nprint(done.metadata.name)\n".to_owned(),
                "job.yaml",
                false,
            ),
            (
                "//go:embed manifests/job.yaml\nvar text string\n\tjob.Spec.Suspend = &no\n".to_owned(),
                "manifests/job.yaml",
                true,
            ),
        ] {
            assert_eq!(fills_in(&code, path), fills, "{code}");
        }
    }

    #[test]
    fn source_code_tells_whether_it_handles_the_stop_signal() {
        let folder = tempfile::tempdir().unwrap();
        let handles = || handles_stop(folder.path(), Interpreter::Node);
        let write = |path: &str, text: &str| {
            let path = folder.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        write("package.json", "{}");
        assert_eq!(handles(), None);
        write("src/main.ts", "serve();\n");
        write("src/main.test.ts", "server.kill('SIGTERM');\n");
        write("node_modules/other/index.js", "process.on('SIGTERM', stop);\n");
        assert_eq!(handles(), Some(false));
        write("src/stop.ts", "process.on('SIGTERM', stop);\n");
        assert_eq!(handles(), Some(true));
    }

    #[test]
    fn programs_are_beside_a_manifest_or_one_folder_above() {
        let folder = tempfile::tempdir().unwrap();
        let at = |path: &str| folder.path().join(path);
        fs::create_dir(at("manifests")).unwrap();
        fs::write(at("jobs.test.js"), format!("{JOB}job.spec.timeZone = zone;\n")).unwrap();
        assert_eq!(filler_of(&at("manifests/job.yaml"), code_in), None);
        fs::write(at("jobs.js"), format!("{JOB}job.spec.timeZone = zone;\n")).unwrap();
        assert_eq!(filler_of(&at("manifests/job.yaml"), code_in).as_deref(), Some("../jobs.js"));
        assert_eq!(filler_of(&at("manifests/web.yaml"), code_in), None);
    }
}
