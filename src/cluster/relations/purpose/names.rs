//! What folders, files and projects are called that are no production.

/// Folders whose files are read by tests.
pub(super) const OF_TESTS: &[&str] = &[
    "test",
    "tests",
    "testing",
    "__fixtures__",
    "__snapshots__",
    "__tests__",
    "conformance",
    "invalid",
    "fake",
    "fakes",
];

/// What stands before `-tests` in the name of such a folder. `lab-tests` may be an application.
pub(super) const TESTED: &[&str] = &[
    "acceptance",
    "chainsaw",
    "chart",
    "end-to-end",
    "functional",
    "helm",
    "integration",
    "kuttl",
    "regression",
    "smoke",
    "template",
    "unit",
];

/// Folders of what tests read, without dashes and underscores: `test-data`, `test_fixtures`.
pub(super) const OF_TEST_DATA: &[&str] = &[
    "integrationtest",
    "testcases",
    "testdata",
    "testfiles",
    "testfixture",
    "testfixtures",
    "testresources",
    "unittests",
];

/// How the names of files end that tests compare with what they get. A manifest in YAML may be called golden for its worth.
pub(super) const GOLDEN: &[&str] = &[".golden.yaml", ".golden.yml", ".golden.json", "-golden.json", "_golden.json"];

/// What the name of a file says that is meant to be refused. No program is called so, as some are `load-test`.
pub(super) const REFUSED: &[&str] = &["invalid", "malformed"];

/// Folders of variants to deploy. `k3d`, `kind`, `local` and `minikube` among these are for somebody's own machine.
pub(super) const OF_VARIANTS: &[&str] = &[
    "deploy",
    "deployment",
    "deployments",
    "k8s",
    ".k8s",
    "kubernetes",
    "manifests",
    "overlay",
    "overlays",
    "env",
    "envs",
    "environments",
];

/// Folders of what was put aside, and how their names end.
pub(super) const ASIDE: &[&str] = &[
    "archive",
    "archived",
    "attic",
    "bak",
    "bkp",
    "deprecated",
    "disabled",
    "graveyard",
    "obsolete",
    "outdated",
    "retired",
    "superseded",
    "unused",
];

/// What copies of what ran on some day are called.
pub(super) const COPIES: &[&str] = &["backup", "backups", "snapshot", "snapshots", "dump", "dumps", "evidence"];

/// Folders and namespaces of what may be away for a while.
pub(super) const OF_TRIALS: &[&str] = &[
    "dev",
    "devel",
    "develop",
    "devenv",
    "development",
    "alpha",
    "beta",
    "preprod",
    "pre-prod",
    "nonprod",
    "non-prod",
    "local",
    "staging",
    "stage",
    "stag",
    "stg",
    "preview",
    "previews",
    "review-app",
    "review-apps",
    "sandbox",
    "poc",
    "qa",
    "uat",
    "testnet",
    "devnet",
    "acceptance",
    "desarrollo",
    "desenvolvimento",
    "hml",
    "homolog",
    "homologacao",
    "example",
    "examples",
    "doc",
    "docs",
    "minikube",
    "kind",
    "k3d",
    "sample",
    "samples",
    "contrib",
    "bench",
    "benchmark",
    "benchmarks",
    "loadtest",
    "loadtesting",
    "temp",
    "tmp",
    "load-test",
    "load-tests",
    "load-testing",
    "perf",
    "performance",
    "stress",
    "gha",
    "mock",
    "mocks",
    "test",
    "testing",
];

/// Those of what may be away as well, and has data that are to last.
pub(super) const HOME_LABS: &[&str] = &["homelab", "home-lab"];

/// Folders and namespaces of what teaches.
pub(super) const OF_LESSONS: &[&str] = &[
    "playground",
    "demo",
    "demos",
    "tutorial",
    "tutorials",
    "workshop",
    "workshops",
    "quickstart",
    "quickstarts",
    "quick-start",
    "quick_start",
    "lab",
    "labs",
    "exercise",
    "exercises",
    "course",
    "courses",
    "lesson",
    "lessons",
    "training",
    "cka",
    "ckad",
    "cks",
];

/// How much of a project an overlay brings to somebody's own machine: `local-full`. `local-dc1` is a place.
pub(super) const EXTENTS: &[&str] = &["all", "full", "lite", "min", "minimal"];

/// What stands beside `local` in the name of what runs on somebody's own machine: `local-testing`, `dev-local`. What is
/// called `kubernetes-local` may have its storage there.
pub(super) const LOCAL: &[&str] = &["test", "tests", "testing", "dev", "development", "kind", "k3d", "minikube"];

/// What folders of a course are called, with a number behind it: `lesson-3`, `episode04`.
pub(super) const OF_COURSES: &[&str] =
    &["lesson", "episode", "chapter", "step", "part", "day", "week", "module", "unit", "section", "lab", "exercise"];

/// What is left of [`OF_TRIALS`] where it is only a part of a name: `shop-dev`, `staging_eu`.
pub(super) const ENVIRONMENTS: &[&str] = &[
    "dev",
    "development",
    "staging",
    "stag",
    "stg",
    "preview",
    "sandbox",
    "demo",
    "demos",
    "qa",
    "uat",
    "testnet",
    "devnet",
    "example",
    "examples",
    "sample",
    "samples",
    "tutorial",
    "workshop",
];

/// Applications that have such a part in their own names.
pub(super) const PRODUCTS: &[&str] =
    &["code-sandbox", "dev-portal", "document-preview", "file-preview", "image-preview", "link-preview", "url-preview"];

/// Names of trials and lessons that applications have as well.
pub(super) const APPLICATIONS: &[&str] =
    &["course", "courses", "day-2", "day2", "docs", "labs", "lessons", "performance", "training"];

/// The same for a half of a name: `mail-archive`, `workshop-booking`.
pub(super) const IN_APPLICATIONS: &[&str] = &["archive", "workshop"];

/// How the names of programs end.
pub(super) const PROGRAMS: &[&str] = &["api", "server", "service", "svc", "worker"];

/// What companies do, in words that sound like a lesson.
pub(super) const BUSINESSES: &[&str] =
    &["deep-learning", "learning-platform", "machine-learning", "training-platform", "voice-clone"];

/// What environments for users are called.
pub(super) const FOR_USERS: &[&str] = &["prod", "production", "prd", "live", "producao", "produccion"];

/// Folders that environments have in common.
pub(super) const SHARED: &[&str] = &["base", "bases", "common", "shared", "default", "components"];

/// What a project is called that shows something, at the end of its name, or anywhere beside what it is about.
pub(super) const OF_SHOWS: &[&str] = &[
    "demo",
    "demos",
    "tutorial",
    "tutorials",
    "workshop",
    "workshops",
    "playground",
    "quickstart",
    "bootcamp",
    "clone",
];

/// The same, only beside what it is about: others sell courses, and train models.
pub(super) const OF_TEACHING: &[&str] = &[
    "course",
    "courses",
    "training",
    "learn",
    "learning",
    "lab",
    "labs",
    "exercise",
    "exercises",
    "example",
    "examples",
    "sample",
    "samples",
    "experiments",
    "101",
];

/// What such a project is about.
pub(super) const TAUGHT: &[&str] = &[
    "k8s",
    "kubernetes",
    "kube",
    "docker",
    "helm",
    "kustomize",
    "argocd",
    "argo",
    "flux",
    "gitops",
    "istio",
    "devops",
    "eks",
    "gke",
    "aks",
    "openshift",
    "minikube",
    "cka",
    "ckad",
    "cks",
];

/// Companies that only exist in Microsoft's examples.
pub(super) const INVENTED: &[&str] = &["contoso", "fabrikam", "northwind"];

/// Parts of the world, and countries.
pub(super) const REGIONS: &[&str] =
    &["ap", "apac", "asia", "au", "br", "ca", "cn", "de", "emea", "eu", "fr", "in", "jp", "na", "nl", "sg", "uk", "us"];
