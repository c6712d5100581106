//! What manifests are for, by the names of their folders and namespaces.

mod files;
mod names;
mod releases;
mod stages;

use crate::source::Source;
pub(crate) use files::Purposes;
use files::parts;
use names::{
    APPLICATIONS, ASIDE, BUSINESSES, COPIES, ENVIRONMENTS, EXTENTS, GOLDEN, HOME_LABS, IN_APPLICATIONS, INVENTED,
    LOCAL, OF_COURSES, OF_LESSONS, OF_SHOWS, OF_TEACHING, OF_TEST_DATA, OF_TESTS, OF_TRIALS, OF_VARIANTS, PROGRAMS,
    REFUSED, TAUGHT, TESTED,
};
use stages::is_environment;
pub(crate) use stages::{are_namesakes, are_other_places, is_for_users, speaks_for};
pub(in crate::cluster) use stages::{is_of_environment, is_region, is_trial, without_trial};

/// What a file's manifests are for.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Purpose {
    /// Whatever they describe: nothing says otherwise.
    #[default]
    Use,
    /// What may be away for a while: development, staging, a preview, an example.
    Trial,
    /// What teaches something, or runs on somebody's own machine: nobody drains its nodes, or waits for its pods.
    Lesson,
    /// What was put aside: nobody applies it any more.
    Aside,
    /// Input of a test: nobody runs it for its own sake.
    Test,
}

impl Purpose {
    /// What a file's manifests are for, by where it is.
    pub(crate) fn of(source: &Source) -> Self {
        let (folders, file) = parts(source);
        let purpose = telling(folders).map(Self::of_folder).max().unwrap_or_default();
        purpose.max(Self::of_variant(folders)).max(Self::of_name(file)).max(Self::of_copy(source.within_project()))
    }

    /// What a variant is for, by the folders that lead to it.
    fn of_variant(folders: &str) -> Self {
        let is_own_machine = |folder: &str| {
            ["k3d", "kind", "local", "minikube"].iter().any(|name| folder.eq_ignore_ascii_case(name))
                || folder.starts_with("kind-")
        };
        let is_one_of = |folder: &str| {
            let last = folder.rsplit('-').next().unwrap_or(folder);
            OF_VARIANTS.iter().any(|known| last.eq_ignore_ascii_case(known))
        };
        let mut pairs = folders.split('/').zip(folders.split('/').skip(1));
        // At the top of a project they may be what it is about.
        if pairs.clone().any(|pair| matches!(pair, (_, "fixtures") | ("fixtures", "violations"))) {
            return Self::Test;
        }
        // Kubernetes' libraries for Go bring the manifests of their tests along.
        if pairs.clone().any(|pair| pair == ("vendor", "k8s.io")) {
            return Self::Test;
        }
        // What a new application is copied from.
        if pairs.clone().any(|pair| matches!(pair, ("apps", "template") | (_, "_template"))) {
            return Self::Aside;
        }
        let is_listed = pairs.clone().any(|(above, folder)| is_listed_trial(above, folder)) && !is_for_users(folders);
        let is_part_of_project = |name: &str| name.rsplit('-').next().is_some_and(|it| EXTENTS.contains(&it));
        let is_local = pairs.any(|(above, folder)| {
            is_own_machine(folder) && (is_one_of(above) || above == "examples")
                || above == "overlays" && folder.strip_prefix("local-").is_some_and(is_part_of_project)
        });
        if is_local {
            Self::Lesson
        } else if is_listed {
            Self::Trial
        } else {
            Self::Use
        }
    }

    /// What is called a backup or a snapshot may as well make some. With a date it is one: `k8s.backup.20251024/web.yaml`,
    /// `backups/web_2025-10-24.yaml`.
    fn of_copy(path: &str) -> Self {
        // Most paths are no copy's, which their digits tell fastest.
        if path.bytes().filter(u8::is_ascii_digit).count() < "20251024".len() {
            return Self::Use;
        }
        let is_copied = |word: &str| COPIES.iter().any(|copy| word.eq_ignore_ascii_case(copy));
        let has_day = |numbers: &str| {
            let digits: String = numbers.chars().filter(char::is_ascii_digit).collect();
            digits.match_indices("20").any(|(at, _)| digits.len() - at >= "20251024".len())
        };
        let is_copy = path.split(|c: char| !c.is_ascii_alphanumeric()).any(is_copied)
            && path.split(|c: char| !c.is_ascii_digit() && !matches!(c, '.' | '-' | '_')).any(has_day);
        if is_copy { Self::Aside } else { Self::Use }
    }

    /// What the manifests in a folder of this name are for.
    pub(in crate::cluster) fn of_folder(folder: &str) -> Self {
        let folder = folder.to_ascii_lowercase();
        let is_test_data = || OF_TEST_DATA.contains(&folder.replace(['-', '_'], "").as_str());
        let is_end_to_end = || folder.split(['-', '_']).any(|part| part == "e2e") && !folder.contains("e2e-encrypt");
        let has_tests =
            folder.rsplit_once(['-', '_']).is_some_and(|(what, last)| last == "tests" && TESTED.contains(&what))
                || folder.rsplit_once('.').is_some_and(|(_, last)| last == "tests");
        if OF_TESTS.contains(&folder.as_str()) || has_tests || is_end_to_end() || is_test_data() {
            Self::Test
        } else if folder.split(['.', '-', '_']).any(|part| ASIDE.contains(&part))
            || is_old(&folder)
            || is_of_dry_run(&folder)
        {
            Self::Aside
        } else {
            trial_or_lesson(&folder)
        }
    }

    fn of_name(file: &str) -> Self {
        let stem = file.split('.').next().unwrap_or(file);
        // What was built is called after its folder: `apps/radio.disabled`.
        let is_aside = file.rsplit_once('.').is_some_and(|(_, ending)| ASIDE.contains(&ending));
        // `ingress.example.yaml`, but not what is called after a domain.
        let mut parts = file.split('.').skip(1);
        let is_variant = parts.next().is_some_and(|part| ENVIRONMENTS.contains(&part)) && parts.nth(1).is_none();
        let is_golden = GOLDEN.iter().any(|ending| file.ends_with(ending));
        let is_refused =
            file.split(['-', '_', '.']).any(|part| REFUSED.contains(&part)) || file.starts_with("non-compliant");
        // A step of kuttl's: `00-assert.yaml`.
        let is_step = stem.split_once('-').is_some_and(|(step, it)| step.parse::<u32>().is_ok() && it == "assert");
        if is_step || stem.starts_with("test_") || stem.ends_with("_test") || is_golden || is_refused {
            Self::Test
        } else if is_aside {
            Self::Aside
        } else if is_variant
            || is_environment(stem)
            || ["quickstart", "quick-start", "values-local"].iter().any(|name| stem.ends_with(name))
            || stem == "test"
            || stem.starts_with("test-")
            || stem.ends_with("-test")
            || stem.ends_with("-kind")
        {
            Self::Trial
        } else {
            Self::Use
        }
    }
}

/// Those of some folders that tell what their manifests are for. In production, some names are those of applications,
/// and `overlays/test` is no input of a test.
fn telling(folders: &str) -> impl Iterator<Item = &str> {
    let is_of_production = move |depth, above| {
        let mut below = folders.split('/').skip(depth + 1).skip_while(|it| OF_VARIANTS.contains(it));
        folders.split('/').take(depth).any(is_for_users)
            || matches!(above, "apps" | "services" | "sites") && below.next().is_some_and(is_for_users)
    };
    let all = std::iter::once("").chain(folders.split('/')).zip(folders.split('/')).enumerate();
    all.filter_map(move |(depth, (above, folder))| {
        let is_deployed =
            matches!(folder, "test" | "testing") && is_listed_trial(above, folder) && !is_for_users(folders);
        (!(is_deployed || is_application(folder) && is_of_production(depth, above))).then_some(folder)
    })
}

/// Whether a name that sounds like a trial, a lesson or the past is also what an application or a site may be called, or the
/// upkeep of a cluster.
fn is_application(name: &str) -> bool {
    let is_program = || name.rsplit('-').next().is_some_and(|last| PROGRAMS.contains(&last));
    let is_of_two_words = name.split_once('-').is_some_and(|(first, last)| {
        [first, last].iter().any(|word| IN_APPLICATIONS.contains(word)) && first != "apps"
    });
    APPLICATIONS.contains(&name)
        || is_of_two_words
        || is_program() && (name.contains("-archive-") || name.starts_with("preview-"))
        || name.rsplit_once('.').is_some_and(|(_, last)| last == "dev")
}

/// Whether a folder is called after manifests that others have replaced. `old-site` and `api-legacy` may well run.
fn is_old(folder: &str) -> bool {
    let is_for_any = |rest: &str| OF_VARIANTS.contains(&rest) || ["yaml", "yamls", "configs", "files"].contains(&rest);
    let is_past = |word: &str| ["legacy", "old"].contains(&word);
    folder == "trash"
        || folder.ends_with("-old")
        || ["old-prod", "old-production"].contains(&folder)
        || folder
            .split_once(['-', '_'])
            .is_some_and(|(a, b)| is_past(a) && is_for_any(b) || is_for_any(a) && is_past(b))
}

/// Whether a folder is called after what `--dry-run` has printed.
fn is_of_dry_run(folder: &str) -> bool {
    ["dryrun", "dry-run", "dry_run"].iter().any(|end| folder.ends_with(end))
}

/// Whether a folder in a list of environments is one without users, by any part of its name: `clusters/eks-stage-01`.
fn is_listed_trial(above: &str, folder: &str) -> bool {
    let mut parts = folder.split(['-', '_']).map(|part| part.trim_end_matches(char::is_numeric));
    ["clusters", "environments", "envs", "overlays"].contains(&above)
        && (parts.any(|part| is_trial(part) || ["nonprod", "sit"].contains(&part))
            || above == "overlays" && folder.split('-').next() == Some("pr"))
}

/// What a folder or a namespace of a name is for, if that is not its use.
fn trial_or_lesson(name: &str) -> Purpose {
    let mut parts = name.split(['-', '_']);
    if OF_LESSONS.contains(&name)
        || is_part_of_course(name)
        || is_on_own_machine(name)
        || name.starts_with("quick-start-")
        || parts.any(|part| ["demo", "demos", "tutorial", "workshop"].contains(&part))
    {
        Purpose::Lesson
    } else if OF_TRIALS.contains(&name.trim_end_matches(char::is_numeric))
        || HOME_LABS.contains(&name)
        || is_environment(name)
        || name.starts_with("test-")
        || name.ends_with("-test")
        || name.ends_with("ci-testing")
        || is_of_pull_request(name)
    {
        Purpose::Trial
    } else {
        Purpose::Use
    }
}

/// Whether a name is that of what is made to look at one change: `pr-482`, `shop-mr-7`.
fn is_of_pull_request(name: &str) -> bool {
    let mut words = name.rsplit('-');
    words.next().is_some_and(|last| last.parse::<u32>().is_ok()) && matches!(words.next(), Some("pr" | "mr"))
}

/// Whether a name says that something runs on the machine of whoever works on it.
fn is_on_own_machine(name: &str) -> bool {
    name.split_once(['-', '_']).is_some_and(|(first, last)| {
        first == "local" && LOCAL.contains(&last) || last == "local" && LOCAL.contains(&first)
    })
}

/// Whether a project is called as one that teaches: `kubernetes-workshop`, `shop-demo`, `learn-helm`.
fn teaches(project: &str) -> bool {
    let name = BUSINESSES.iter().fold(project.to_ascii_lowercase(), |name, it| name.replace(it, "app"));
    let mut parts: Vec<&str> =
        name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|part| !part.is_empty()).collect();
    // Behind a name it is a company or an institute: `acme-labs-gitops`.
    let mut before_topic = parts.iter().take_while(|part| !TAUGHT.contains(part));
    if let Some(at @ 1..) = before_topic.position(|part| matches!(*part, "lab" | "labs"))
        && parts.get(at - 1).is_some_and(|name| *name != "on" && name.parse::<u32>().is_err())
    {
        parts.remove(at);
    }
    let has = |words: &[&str]| parts.iter().any(|part| words.contains(part));
    parts.len() > 1 && parts.last().is_some_and(|last| OF_SHOWS.contains(last))
        || has(TAUGHT) && (has(OF_SHOWS) || has(OF_TEACHING))
        || has(INVENTED)
}

/// Whether a folder is called as a part of a course, with its number.
fn is_part_of_course(name: &str) -> bool {
    let word = name.trim_end_matches(|c: char| c.is_ascii_digit());
    word.len() < name.len() && OF_COURSES.contains(&word.trim_end_matches(['-', '_', ' ']))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::{Role, SourceId, Sources, Span};

    #[test]
    fn folders_tell_what_manifests_are_for() {
        for (path, purpose) in [
            ("deploy/web.yaml", Purpose::Use),
            ("prod/graph-bkp/web.yaml", Purpose::Aside),
            ("deploy/develop2/web.yaml", Purpose::Trial),
            ("web.yaml", Purpose::Use),
            ("apps/template/web.yaml", Purpose::Aside),
            ("deploy/template/web.yaml", Purpose::Use),
            ("examples/web.yaml", Purpose::Trial),
            ("deployment/gha/web.yaml", Purpose::Trial),
            ("lesson-03/web.yaml", Purpose::Lesson),
            ("cka/yaml/web.yaml", Purpose::Lesson),
            ("partners/web.yaml", Purpose::Use),
            ("developers/web.yaml", Purpose::Use),
            ("kind.yaml", Purpose::Use),
            ("overlays/staging/web.yaml", Purpose::Trial),
            ("overlays/eu-dev/web.yaml", Purpose::Trial),
            ("deploy/web-dev.yaml", Purpose::Trial),
            ("pkg/testdata/prod/web.yaml", Purpose::Test),
            ("inject/fake/data/web.yaml", Purpose::Test),
            ("deploy/shop-quick-start.yaml", Purpose::Trial),
            ("helm-tests/web.yaml", Purpose::Test),
            ("lab-tests/web.yaml", Purpose::Use),
            ("ab-testing/web.yaml", Purpose::Use),
            ("k8s-overlays/local/web.yaml", Purpose::Lesson),
            ("spec/fixtures/web.yaml", Purpose::Test),
            ("tools/scanner/fixtures/web.yaml", Purpose::Test),
            ("fixtures/shop/web.yaml", Purpose::Use),
            ("overlays/ci-testing/web.yaml", Purpose::Trial),
            ("overlays/testnet/web.yaml", Purpose::Trial),
            ("starter/starter-kind.yaml", Purpose::Trial),
            ("tests/dev/web.yaml", Purpose::Test),
            ("pkg/test-fixtures/web.json", Purpose::Test),
            ("pkg/test_data/web.yaml", Purpose::Test),
            ("pkg/render/web-golden.json", Purpose::Test),
            ("pkg/render/web.golden.yaml", Purpose::Test),
            ("deploy/web-golden.yaml", Purpose::Use),
            ("deploy/local/db.yaml", Purpose::Lesson),
            ("shop/overlays/local-full", Purpose::Lesson),
            ("shop/overlays/local-storage", Purpose::Use),
            ("k8s/minikube/db.yaml", Purpose::Lesson),
            ("deploy/examples/kind/db.yaml", Purpose::Lesson),
            ("deploy/overlays/k3d/db.yaml", Purpose::Lesson),
            ("deploy/overlays/kind-conformance/db.yaml", Purpose::Lesson),
            ("fixtures/invalid/web.yaml", Purpose::Test),
            ("crates/gateway-e2e/web.yaml", Purpose::Test),
            ("shop/overlays/local", Purpose::Lesson),
            ("clusters/local/db.yaml", Purpose::Trial),
            ("images/parse/test_release.yaml", Purpose::Test),
            ("deploy/test-pod.yaml", Purpose::Trial),
            ("deploy/contest.yaml", Purpose::Use),
            ("examples/non-compliant-budget.yaml", Purpose::Test),
            ("hack/test-web-invalid-resources.yaml", Purpose::Test),
            ("hack/malformed_pod.yaml", Purpose::Test),
            ("deploy/load-test.yaml", Purpose::Trial),
            ("deploy/cache-invalidator.yaml", Purpose::Use),
            ("deploy/ingress.example.yaml", Purpose::Trial),
            ("deploy/shop.example.com.yaml", Purpose::Use),
            ("deprecated/blog/web.yaml", Purpose::Aside),
            ("media/radio.disabled/web.yaml", Purpose::Aside),
            ("_archived/dev/web.yaml", Purpose::Aside),
            ("shop-old/web.yaml", Purpose::Aside),
            ("old-prod/web.yaml", Purpose::Aside),
            ("k3s/old-manifests/web.yaml", Purpose::Aside),
            ("apps/old-site/web.yaml", Purpose::Use),
            ("artifacts/k3s-dryrun/web.yaml", Purpose::Aside),
            ("media/radio.disabled", Purpose::Aside),
            ("deploy/archive.yaml", Purpose::Use),
            ("k8s.backup.20251024_194942/base/web.yaml", Purpose::Aside),
            ("backup/2025-10-24/k8s/web.yaml", Purpose::Aside),
            ("k8s/backups/web_20251226.yaml", Purpose::Aside),
            ("velero/backup/web.yaml", Purpose::Use),
            ("vendor/k8s.io/apimachinery/pkg/util/managedfields/pod.yaml", Purpose::Test),
            ("backups/web-1.2-20251226.yaml", Purpose::Aside),
            ("backup/web-2.10.yaml", Purpose::Use),
            ("releases/20251024/web.yaml", Purpose::Use),
            ("snapshots/2025-10-24-before-move/web.yaml", Purpose::Aside),
            ("dump/cluster-20251024.yaml", Purpose::Aside),
            ("snapshots/daily/web.yaml", Purpose::Use),
            ("local-testing/web.yaml", Purpose::Lesson),
            ("deploy/kubernetes-local/web.yaml", Purpose::Use),
            ("local-storage/web.yaml", Purpose::Use),
            ("apps/test-web/web.yaml", Purpose::Trial),
            ("apps/contest/web.yaml", Purpose::Use),
            ("perf/load/web.yaml", Purpose::Trial),
            ("performers/web.yaml", Purpose::Use),
            ("envs/pr-482/web.yaml", Purpose::Trial),
            ("overlays/pr-sparse/web.yaml", Purpose::Trial),
            ("review-apps/web.yaml", Purpose::Trial),
            ("apps/review/web.yaml", Purpose::Use),
            ("clusters/pr1/web.yaml", Purpose::Use),
            ("apps/dapr-2/web.yaml", Purpose::Use),
            ("clusters/production/mail-archive/web.yaml", Purpose::Use),
            ("clusters/production/archive/web.yaml", Purpose::Aside),
            ("apps/courses/overlays/prod/web.yaml", Purpose::Use),
            ("clusters/eks-stage-01/web.yaml", Purpose::Trial),
            ("clusters/prod-test-lab/web.yaml", Purpose::Use),
            ("overlays/our-dev-portal/production/web.yaml", Purpose::Use),
            ("apps/docs/content/production/web.yaml", Purpose::Trial),
            ("overlays/test/web.yaml", Purpose::Trial),
            ("prod/courses/web.yaml", Purpose::Use),
            ("courses/prod/web.yaml", Purpose::Lesson),
            ("prod/link-preview/web.yaml", Purpose::Use),
            ("prod/deployment-link-preview.yaml", Purpose::Use),
            ("link-preview-dev/web.yaml", Purpose::Trial),
            ("prod/shop-preview/web.yaml", Purpose::Trial),
            ("prod/preview-service/web.yaml", Purpose::Use),
            ("prod/mail-archive-service/web.yaml", Purpose::Use),
            ("services/archive-api/k8s/production/web.yaml", Purpose::Use),
            ("sites/shop.dev/production/web.yaml", Purpose::Use),
            ("envs/shop.dev/web.yaml", Purpose::Trial),
            ("clusters/production/day2/web.yaml", Purpose::Use),
            ("apps/e2e-encryption/web.yaml", Purpose::Use),
        ] {
            assert_eq!(Purpose::of(&Source::new(path, Vec::new(), Role::Focus)), purpose, "{path}");
        }
    }

    #[test]
    fn the_last_values_that_name_an_environment_decide() {
        for (title, purpose) in [
            ("charts/shop with common.yaml and values-dev.yaml", Purpose::Trial),
            ("shop with values/base.yaml and values/aws-dev.yaml and values/big.yaml", Purpose::Trial),
            ("shop with values-dev.yaml and values-prod.yaml", Purpose::Use),
            ("shop with values-prod.yaml and values-staging.yaml", Purpose::Trial),
            ("shop with values-dev.yaml and clusters/prod/shop.yaml (shop)", Purpose::Use),
            ("examples/shop with common.yaml and big.yaml", Purpose::Trial),
            ("shop with common.yaml and big.yaml", Purpose::Use),
        ] {
            let mut source = Source::new(title, Vec::new(), Role::Focus);
            source.is_built = true;
            assert_eq!(Purpose::of(&source), purpose, "{title}");
        }
    }

    #[test]
    fn production_speaks_for_what_it_shares() {
        for (theirs, ours, speaks) in [
            ("overlays/prod", "base", true),
            ("overlays/us", "overlays/eu", true),
            ("overlays/prod-us", "overlays/prod-eu", true),
            ("overlays/prod", "overlays/alpha", false),
            ("envs/production/web", "envs/internal/web", false),
            ("deploy", "deploy/small", false),
            ("aws/microservices", "gcp/monolith", false),
            ("deploy/prod", "deploy", true),
            ("deploy", "deploy", true),
            ("overlays/pre-prod", "overlays/internal", true),
            ("apps/web/overlays/prod", "local-k8s", false),
            ("apps/web/overlays/prod", "clusters/live", true),
        ] {
            assert_eq!(speaks_for(theirs, ours), speaks, "{theirs} for {ours}");
        }
    }

    #[test]
    fn numbered_folders_make_a_course_of_a_project() {
        let purpose = |paths: &[&str]| {
            let sources: Vec<Source> = paths.iter().map(|path| Source::new(*path, Vec::new(), Role::Focus)).collect();
            Purposes::new(&Sources::from(sources.as_slice())).of_file(Span::default())
        };
        assert_eq!(purpose(&["simple/web.yaml", "Day1/a.yaml", "Day2/a.yaml", "Day10/a.yaml"]), Purpose::Lesson);
        assert_eq!(purpose(&["simple/web.yaml", "Day1/a.yaml", "Day1/b.yaml"]), Purpose::Use);
    }

    #[test]
    fn the_name_of_a_project_tells_that_it_teaches() {
        let purpose = |projects: &[&str]| {
            let source = |project: &&str| {
                let mut source = Source::new(format!("/home/me/{project}/k8s/web.yaml"), Vec::new(), Role::Focus);
                source.project = "/home/me/".len() + project.len();
                source
            };
            let sources: Vec<Source> = projects.iter().map(source).collect();
            Purposes::new(&Sources::from(sources.as_slice())).of_file(Span::default())
        };
        for (project, due) in [
            ("kubernetes-workshop", Purpose::Lesson),
            ("demo-gitops-catalog", Purpose::Lesson),
            ("learn-helm", Purpose::Lesson),
            ("Shop_Demo", Purpose::Lesson),
            ("shop-clone", Purpose::Lesson),
            ("clone-controller", Purpose::Use),
            ("contoso-orders", Purpose::Lesson),
            ("workshop-booking", Purpose::Use),
            ("learning-platform", Purpose::Use),
            ("demo", Purpose::Use),
            ("acme-labs-k8s", Purpose::Use),
            ("my-k8s-lab", Purpose::Lesson),
            ("hands-on-labs-k8s", Purpose::Lesson),
            ("01-lab-k8s", Purpose::Lesson),
            ("lab-k8s", Purpose::Lesson),
            ("k8s-homelab", Purpose::Use),
            ("machine-learning-gitops", Purpose::Use),
        ] {
            assert_eq!(purpose(&[project]), due, "{project}");
        }
        assert_eq!(purpose(&["learn-helm", "shop"]), Purpose::Use);
    }

    #[test]
    fn the_newest_release_is_the_one_that_counts() {
        use Purpose::{Aside, Use};

        let purposes = |paths: &[&str]| {
            let sources: Vec<Source> = paths.iter().map(|path| Source::new(*path, Vec::new(), Role::Focus)).collect();
            let purposes = Purposes::new(&Sources::from(sources.as_slice()));
            let ids = (0..).map(SourceId).take(paths.len());
            ids.map(|id| purposes.of_file(Span::new(id, 0, 0))).collect::<Vec<_>>()
        };
        let files =
            ["install/shop-1.10.0-v2.6.4.final.yaml", "install/shop-1.9.2-v2.5.1.final.yaml", "install/shop.yaml"];
        assert_eq!(purposes(&files), [Use, Aside, Use]);
        assert_eq!(purposes(&["v1.0.0/shop.yaml", "v1.0.1/shop.yaml", "v1.0.1/wiki.yaml"]), [Aside, Use, Use]);
        assert_eq!(purposes(&["01-web.yaml", "02-web.yaml", "a/10.0.0.1.yaml", "a/10.0.0.2.yaml"]), [Use; 4]);
    }

    #[test]
    fn folders_above_the_project_say_nothing() {
        let mut source = Source::new("/home/me/dev/shop/deploy/web.yaml", Vec::new(), Role::Focus);
        assert_eq!(Purpose::of(&source), Purpose::Trial);
        source.project = "/home/me/dev/shop/".len();
        assert_eq!(Purpose::of(&source), Purpose::Use);
    }
}
