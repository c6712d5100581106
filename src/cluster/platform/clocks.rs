//! Programs of the repository that start jobs when they are due: a second pod starts each of them once more.

use super::data::{CLOCKS, holds};
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::source::{Span, up_from};

/// The files that say what a program depends on, but for npm's.
const MANIFESTS: &[&str] = &[
    "Cargo.toml",
    "Gemfile",
    "build.gradle",
    "build.gradle.kts",
    "go.mod",
    "pom.xml",
    "pyproject.toml",
    "requirements.txt",
];

/// What lets Spring call the methods that are `@Scheduled`, and the library by which only one pod does.
/// Source: <https://docs.spring.io/spring-framework/reference/integration/scheduling.html>, lukas-krecan/ShedLock
const OF_SPRING: (&str, &str) = ("@EnableScheduling", "shedlock");

impl Cluster<'_> {
    /// The container with such a program.
    pub(in crate::cluster) fn clock_in_code(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let find = || self.containers(workload).find(|it| self.has_clock(*it)).map(|it| it.title());
        *self.clocks.get(workload.id as usize)?.get_or_init(find)
    }

    fn has_clock(&self, container: ContainerRef<'_>) -> bool {
        if let Some(packages) = self.dependencies_of(container) {
            return packages.iter().any(|name| holds(&CLOCKS, name));
        }
        let Some((repository, recipe)) = self.recipe_path(container) else { return false };
        let nearest = up_from(&recipe).skip(1).chain([""]).find_map(|folder| {
            let read = |name| self.read(&repository, format!("{folder}/{name}").trim_start_matches('/'));
            let texts: Vec<String> = MANIFESTS.iter().filter_map(read).collect();
            (!texts.is_empty()).then(|| (folder, texts.join("\n").to_ascii_lowercase()))
        });
        nearest.is_some_and(|(folder, text)| {
            let (mark, lock) = OF_SPRING;
            names_clock(&text)
                || text.contains("springframework") && !text.contains(lock) && self.code_has(&repository, folder, mark)
        })
    }
}

/// Whether such a file names one of the libraries as the program's own.
fn names_clock(manifest: &str) -> bool {
    let lines = manifest.lines().filter(|line| !line.contains("// indirect")).filter_map(|line| line.split('#').next());
    let mut words = lines.flat_map(|line| line.split(|it: char| !it.is_ascii_alphanumeric() && !"-./".contains(it)));
    // Rust's `cron` only reads what a schedule says.
    words.any(|word| word != "cron" && holds(&CLOCKS, word.split("/v").next().unwrap_or(word)))
}
