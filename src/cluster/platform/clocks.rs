//! Programs of the repository that start jobs when they are due: a second pod starts each of them once more.

use super::beside::JAVA_BUILDS;
use super::data::{CLOCKS, holds};
use super::deaf::Interpreter;
use super::own_image::is_only_recipe_in;
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::source::Span;

/// What has Spring call a method when it is due, and the library by which only one pod does.
/// Source: <https://docs.spring.io/spring-framework/reference/integration/scheduling.html>, lukas-krecan/ShedLock
const OF_SPRING: ([&str; 2], &str) = (["@EnableScheduling", "@Scheduled"], "shedlock");

impl Cluster<'_> {
    /// The container with such a program.
    pub(in crate::cluster) fn clock_in_code(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let find = || self.containers(workload).find(|it| self.has_clock(*it)).map(|it| it.title());
        *self.clocks.get(workload.id as usize)?.get_or_init(find)
    }

    /// Whether a container's program has one. An image that is told what to start, or source code that several are built from,
    /// may have it in another program.
    fn has_clock(&self, container: ContainerRef<'_>) -> bool {
        let recipe = || self.recipe_path(container).or_else(|| self.java_build_of(container));
        let Some((repository, recipe)) = container.words().next().is_none().then(recipe).flatten() else {
            return false;
        };
        let known = [Interpreter::Node, Interpreter::Python, Interpreter::Rust].map(Interpreter::manifests);
        let manifests = [&known.concat(), JAVA_BUILDS, &["Gemfile", "go.mod"]].concat();
        let Some((folder, mut texts)) = self.nearest_above(&repository, &recipe, &manifests) else { return false };
        // Of `package.json` only the dependencies count.
        texts.retain(|text| !text.trim_start().starts_with('{'));
        let (text, (marks, lock)) = (texts.join("\n").to_ascii_lowercase(), OF_SPRING);
        is_only_recipe_in(&repository, folder)
            && (self.dependencies_of(container).is_some_and(|all| all.iter().any(|name| holds(&CLOCKS, name)))
                || names_clock(&text)
                || text.contains("springframework")
                    && !text.contains(lock)
                    && marks.iter().all(|mark| self.code_has(&repository, folder, mark)))
    }
}

/// Whether such a file names one of the libraries as the program's own.
fn names_clock(manifest: &str) -> bool {
    let lines = manifest.lines().filter(|line| !line.contains("// indirect")).filter_map(|line| line.split('#').next());
    let mut words = lines.flat_map(|line| line.split(|it: char| !it.is_ascii_alphanumeric() && !"-./".contains(it)));
    // Rust's `cron` only reads what a schedule says.
    words.any(|word| word != "cron" && holds(&CLOCKS, word.split("/v").next().unwrap_or(word)))
}
