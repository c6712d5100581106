//! Who applies which folders: Argo CD, Flux, scripts and documents.

use crate::beside::first_finding;
use crate::cli::{project, run};

/// A kustomization that is refused: what it names is not there.
const BROKEN: &str = "resources: [crd.yaml]\n";
const SERVICE: &str = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80}]}\n";

/// How many errors there are in a project with a broken folder beside one that is built, where something else is told.
fn errors(files: &[(&str, &str)]) -> usize {
    let kustomization = ("deploy/kustomization.yaml", "resources: [web.yaml]\n");
    let all = [&[kustomization, ("deploy/web.yaml", SERVICE), ("config/kustomization.yaml", BROKEN)], files].concat();
    let (_, report, _) = run(&project(&all), &["--select=kustomization-refused", "--output-format=concise"]);
    report.lines().filter(|line| line.contains(": error[")).count()
}

#[test]
fn a_broken_folder_matters_where_somebody_may_build_it() {
    assert_eq!(errors(&[]), 1);
    assert_eq!(errors(&[("Makefile", "install:\n\tkubectl apply -k deploy\n")]), 0);
    assert_eq!(errors(&[("Makefile", "install:\n\tkubectl apply -k deploy\n\tkubectl apply -k config\n")]), 1);
    assert_eq!(errors(&[("Makefile", "install:\n\tkustomize build $(FOLDER) | kubectl apply -f -\n")]), 1);
    assert_eq!(errors(&[("README.md", "Run `kubectl create namespace shop`.\n")]), 1);
}

/// An application of Argo CD that applies a folder.
pub(crate) fn application(name: &str, path: &str) -> String {
    format!(
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\n\
         spec:\n  source:\n    repoURL: https://git.shop.net/shop.git\n    path: {path}\n"
    )
}

/// An order to Flux for a folder.
pub(crate) fn flux(path: &str, changes: &str) -> String {
    format!(
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: apps}}\n\
         spec: {{path: {path}, {changes}}}\n"
    )
}

/// A Deployment, and a budget that keeps some of its pods.
pub(crate) fn guarded(replicas: u32, least: &str) -> String {
    format!(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\nspec:\n  replicas: {replicas}\n  \
         selector: {{matchLabels: {{app: web}}}}\n  template:\n    metadata: {{labels: {{app: web}}}}\n    \
         spec: {{containers: [{{name: web, image: registry.shop.net/web:1}}]}}\n---\n\
         apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: web}}\n\
         spec: {{minAvailable: {least}, selector: {{matchLabels: {{app: web}}}}}}\n"
    )
}

#[test]
fn a_budget_that_is_opened_brings_no_second_pod() {
    let service = SERVICE.replace("{ports", "{selector: {app: web}, ports");
    let folder = project(&[("web.yaml", &guarded(1, "1")), ("service.yaml", &service)]);
    let (_, diff, _) = run(&folder, &["--diff", "--unsafe-fixes"]);
    assert!(diff.contains("maxUnavailable: 1") && !diff.contains("replicas: 2"), "{diff}");
}

#[test]
fn an_application_in_a_folder_that_is_commented_out_applies_nothing() {
    for (dash, severity) in [("-", "error"), ("# -", "info")] {
        let all = format!("resources:\n- ../apps/api\n- ../apps/chat\n- ../apps/docs\n{dash} ../apps/web\n");
        let mut files = vec![("argocd/kustomization.yaml".to_owned(), all)];
        for (name, replicas) in [("api", 3), ("chat", 3), ("docs", 3), ("web", 2)] {
            let list = || "resources: [it.yaml]\n".to_owned();
            files.extend([
                (format!("apps/{name}/kustomization.yaml"), list()),
                (format!("apps/{name}/it.yaml"), application(name, &format!("apps/{name}/base"))),
                (format!("apps/{name}/base/kustomization.yaml"), list()),
                (format!("apps/{name}/base/it.yaml"), guarded(replicas, "2")),
            ]);
        }
        let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (&**path, &**text)).collect();
        let (_, report, _) = run(&project(&files), &["--select=pdb-blocks-eviction", "--output-format=concise"]);
        assert!(report.contains(&format!("{severity}[pdb-blocks-eviction]")), "{report}");
    }
}

#[test]
fn an_overlay_counts_that_another_one_begins_with_if_somebody_builds_it() {
    let web = &*guarded(5, "60%");
    let places = |readme: &str| {
        let files = [
            ("README.md", readme),
            ("base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("base/web.yaml", web),
            ("overlays/live/kustomization.yaml", "resources: [../../base]\n"),
            ("overlays/next/kustomization.yaml", "resources: [../../base]\nreplicas: [{name: web, count: 2}]\n"),
            ("overlays/own/kustomization.yaml", "resources: [../next]\nnamespace: me\n"),
        ];
        let (_, report, _) = run(&project(&files), &["--select=pdb-blocks-eviction", "--output-format=concise"]);
        ["next", "own"].map(|overlay| report.contains(&format!("overlays/{overlay}")))
    };
    assert_eq!(places("Run `kubectl apply -k overlays/live`.\n"), [false, true]);
    assert_eq!(places("Run `kubectl apply -k overlays/live` or `kubectl apply -k overlays/next`.\n"), [true, true]);
}

#[test]
fn an_overlay_may_send_an_application_to_another_folder() {
    let deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 3\n  \
                      selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    \
                      spec: {containers: [{name: web, image: registry.shop.net/web:1}]}\n";
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\n\
                  spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}\n";
    let orders: String =
        ["api", "chat", "docs", "web"].map(|name| application(name, &format!("apps/{name}/eu"))).join("---\n");
    let severity = |patch: &str| {
        let overlay = format!("resources: [../base]\n{patch}");
        let mut files = vec![
            ("argocd/base/kustomization.yaml", "resources: [apps.yaml]\n"),
            ("argocd/base/apps.yaml", orders.as_str()),
            ("argocd/us/kustomization.yaml", overlay.as_str()),
            ("apps/web/us/kustomization.yaml", "resources: [web.yaml, budget.yaml]\n"),
            ("apps/web/us/web.yaml", deployment),
            ("apps/web/us/budget.yaml", budget),
        ];
        for folder in ["api", "chat", "docs", "web"] {
            let name = ["apps/", folder, "/eu/kustomization.yaml"].concat();
            files.push((name.leak(), "resources: [service.yaml]\n"));
            files.push((["apps/", folder, "/eu/service.yaml"].concat().leak(), SERVICE));
        }
        let (_, report, _) = run(&project(&files), &["--select=pdb-blocks-eviction", "--output-format=concise"]);
        report.split(['[']).next().and_then(|start| start.rsplit(' ').next()).unwrap_or("").to_owned()
    };
    assert_eq!(severity(""), "info");
    let patch = "patches:\n  - target: {kind: Application, name: web}\n    patch: |-\n      \
                 - {op: replace, path: /spec/source/path, value: apps/web/us}\n";
    assert_eq!(severity(patch), "error");
}

#[test]
fn what_argo_cd_changes_on_the_way_counts() {
    let web = &*guarded(1, "1");
    let blocks = |kustomize: &str| {
        let order = format!("{}    kustomize: {kustomize}\n", application("web", "web"));
        let files = [
            ("argocd/web.yaml", &*order),
            ("web/kustomization.yaml", "resources: [web.yaml]\n"),
            ("web/web.yaml", web),
        ];
        let (_, report, _) = run(&project(&files), &["--output-format=concise"]);
        assert!(!report.contains("kustomization-refused"), "{report}");
        report.contains("[pdb-blocks-eviction]")
    };
    assert!(blocks("{images: [registry.shop.net/web:2], namePrefix: eu-}"));
    assert!(!blocks("{replicas: [{name: web, count: \"4\"}]}"));
    assert!(!blocks(
        "{patches: [{target: {kind: Deployment}, patch: \"- {op: add, path: /spec/replicas, value: 2}\"}]}"
    ));
}

#[test]
fn labels_of_argo_cd_go_as_far_as_it_says() {
    let web = guarded(2, "1").replacen("  selector: {matchLabels: {app: web}}\n", "", 1);
    for (more, is_refused) in [("", false), (", labelWithoutSelector: true, labelIncludeTemplates: true", true)] {
        let kustomize = format!("{{commonLabels: {{instance: $ARGOCD_APP_NAME}}{more}}}");
        let order = format!("{}    kustomize: {kustomize}\n", application("web", "web"));
        let recipe = "resources: [web.yaml]\n";
        let files = [("argocd/web.yaml", &*order), ("web/kustomization.yaml", recipe), ("web/web.yaml", &web)];
        let (_, report, _) = run(&project(&files), &["--output-format=concise"]);
        assert_eq!(report.contains("error[object-rejected]"), is_refused, "{report}");
    }
}

#[test]
fn an_application_is_no_patch_that_empty_keys_would_change() {
    let labels = "    kustomize:\n      commonLabels: {app.kubernetes.io/version: 1.2.3}\n";
    let files = [
        ("argocd/web.yaml", &*format!("{}{labels}", application("web", "web"))),
        ("web/kustomization.yaml", "resources: [web.yaml, service.yaml]\n"),
        ("web/web.yaml", &guarded(2, "1")),
        ("web/service.yaml", &SERVICE.replace("{ports", "{selector: {app: web}, ports")),
    ];
    let help = first_finding("service-selects-version", &files)["help"].to_string();
    assert!(help.contains("from the selectors") && !help.contains("above it"), "{help}");
}

#[test]
fn an_image_of_an_order_takes_the_place_of_the_kustomizations() {
    let hook = "image: web, lifecycle: {preStop: {exec: {command: [sleep, '10']}}}";
    let web = guarded(2, "1").replace("image: registry.shop.net/web:1", hook);
    let recipe = "resources: [web.yaml]\nimages: [{name: web, newName: gcr.io/distroless/static}]\n";
    let by_argo = |image: &str| format!("{}    kustomize: {{images: ['{image}']}}\n", application("web", "web"));
    for (order, lacks_sleep) in [
        (by_argo("web=registry.shop.net:5000/web:2"), false),
        (by_argo("web=*:nonroot"), true),
        (by_argo("web=*:debug"), false),
        (by_argo("db:17"), true),
        (flux("./web", "images: [{name: web, newName: registry.shop.net/web}]"), false),
    ] {
        let files = [("orders/web.yaml", &*order), ("web/kustomization.yaml", recipe), ("web/web.yaml", &web)];
        let (_, report, _) = run(&project(&files), &["--output-format=concise"]);
        assert_eq!(report.contains("[prestop-needs-shell-in-image]"), lacks_sleep, "{order}{report}");
    }
}

#[test]
fn a_missing_file_may_be_in_another_folder() {
    let files = [("shop/kustomization.yaml", "resources:\n  - front/web.yaml\n"), ("shop/back/web.yaml", SERVICE)];
    assert_eq!(first_finding("kustomization-refused", &files)["help"], "write `back/web.yaml`, if that is meant");
    let both = "resources: [web.yaml]\npatches:\n  - path: back/ports.yaml\n  - path: front/ports.yaml\n";
    let files = [("shop/kustomization.yaml", both), ("shop/web.yaml", SERVICE), ("shop/back/ports.yaml", SERVICE)];
    assert!(first_finding("kustomization-refused", &files)["help"].as_str().unwrap().starts_with("correct"));
}

#[test]
fn an_overlay_on_top_of_another_is_no_reason_to_spare_their_base() {
    let web = &*guarded(1, "1");
    for (below, is_spared) in [("one", false), ("base", true)] {
        let more = format!("resources: [../{below}]\nreplicas: [{{name: web, count: 3}}]\n");
        let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: one}\nspec: {path: one}\n";
        let files = [
            ("base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("base/web.yaml", web),
            ("one/kustomization.yaml", "resources: [../base]\n"),
            ("more/kustomization.yaml", &more),
            ("flux.yaml", order),
        ];
        let found = first_finding("pdb-blocks-eviction", &files);
        let help = found["help"].as_str().unwrap();
        assert_eq!(help.contains("other overlays use this file"), is_spared, "{help}");
    }
}

#[test]
fn the_only_field_of_a_block_is_found_in_the_patch_that_sets_it() {
    let base = guarded(3, "1").replace("  replicas: 3\n", "  replicas: 3\n  strategy:\n    type: RollingUpdate\n");
    let service = SERVICE.replace("{ports:", "{selector: {app: web}, ports:");
    let patch =
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  strategy:\n    type: Recreate\n";
    let files = [
        ("kustomization.yaml", "resources: [web.yaml, service.yaml]\npatches: [{path: patch.yaml}]\n"),
        ("web.yaml", &base),
        ("service.yaml", &service),
        ("patch.yaml", patch),
    ];
    let found = first_finding("recreate-downtime", &files);
    assert_eq!((&found["file"], &found["line"]), (&"patch.yaml".into(), &6.into()));
    let quiet =
        base.replace("RollingUpdate", "RollingUpdate # lameduck: ignore[recreate-downtime] one version at a time");
    let files = [files[0], ("web.yaml", &quiet), files[2], files[3]];
    assert!(first_finding("recreate-downtime", &files).is_null(), "a comment in the base holds for it");
}

#[test]
fn argo_cd_applies_nothing_without_a_field_that_is_required() {
    let image = "{containers: [{name: web, image: registry.shop.net/web:1}]}";
    for (right, wrong, severity) in [
        (image, "{containers: [{name: web}], image: web}", "error"),
        (image, "{containers: [{name: web, image: web}], image: web}", "warning"),
        ("  selector: {matchLabels: {app: web}}\n", "  selecter: {matchLabels: {app: web}}\n", "error"),
        (image, "{containers: [{name: web, image: web}], selector: {}}", "warning"),
        ("spec: {containers:", "containers: [{name: web, image: web}]\n#", "error"),
        ("spec: {minAvailable", "Spec: {minAvailable", "warning"),
    ] {
        let web = guarded(3, "1").replace(right, wrong);
        let files = [("web/web.yaml", web.as_str()), ("argo.yaml", &application("web", "web"))];
        assert_eq!(first_finding("misspelled-field", &files)["severity"], severity, "{wrong}");
    }
}

#[test]
fn no_number_of_pods_is_written_that_argo_cd_is_told_to_ignore() {
    let web = guarded(3, "0").replace("  replicas: 3\n", "");
    let service = SERVICE.replace("{ports:", "{selector: {app: web}, ports:");
    let has_fix = |order: &str| {
        let files = [("web/web.yaml", web.as_str()), ("web/service.yaml", &service), ("argo.yaml", order)];
        first_finding("single-replica", &files)["fix"].is_object()
    };
    let order = application("web", "web");
    assert!(has_fix(&order));
    assert!(!has_fix(
        &(order + "  ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}]\n")
    ));
}

#[test]
fn a_strategy_that_a_patch_leaves_half_changed_is_one_error() {
    let base =
        guarded(3, "1").replace("  replicas: 3\n", "  replicas: 3\n  strategy: {rollingUpdate: {maxSurge: 1}}\n");
    let patch = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {strategy: {type: Recreate}}}\n";
    let recipe = "resources: [web.yaml]\npatches: [{path: patch.yaml}]\n";
    let folder = project(&[("kustomization.yaml", recipe), ("web.yaml", &base), ("patch.yaml", patch)]);
    for (argument, rule) in [
        (".", "patch-without-effect"),
        ("web.yaml", "patch-without-effect"),
        ("--ignore=patch-without-effect", "update-strategy-rejected"),
    ] {
        let (_, report, _) = run(&folder, &["--output-format=concise", argument]);
        assert!(report.matches(": error[").count() == 1 && report.contains(rule), "{argument}: {report}");
    }
    assert_eq!(run(&folder, &["--diff", "--unsafe-fixes"]).1, "", "each update would stop all three");
    let alone = base.replace("replicas: 3", "replicas: 1");
    let folder = project(&[("kustomization.yaml", recipe), ("web.yaml", &alone), ("patch.yaml", patch)]);
    assert!(run(&folder, &["--diff"]).1.contains("{type: Recreate, rollingUpdate: null}"));
}

#[test]
fn flux_drops_a_strange_field_of_the_kustomization_that_it_begins_with() {
    let order =
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: web}\nspec: {path: ./web}\n";
    for (own, inner, severity) in
        [("dependsOn: []", "", "info"), ("resource: []", "", "error"), ("", "dependsOn: []", "error")]
    {
        let (own, inner) = (format!("resources: [base]\n{own}\n"), format!("resources: [web.yaml]\n{inner}\n"));
        let files = [
            ("flux.yaml", order),
            ("web/kustomization.yaml", &own),
            ("web/base/kustomization.yaml", &inner),
            ("web/base/web.yaml", SERVICE),
        ];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity, "{own}{inner}");
    }
}

#[test]
fn a_label_that_a_kustomization_overwrites_is_mended_there() {
    let recipe = "resources: [web.yaml]\nlabels: [{pairs: {app: shop}, includeTemplates: true}]\n";
    let found = first_finding("object-rejected", &[("kustomization.yaml", recipe), ("web.yaml", &guarded(3, "1"))]);
    assert!(found["help"].as_str().unwrap().starts_with("take this label out of `kustomization.yaml`"), "{found}");
}

#[test]
fn flux_may_be_told_to_pass_over_a_missing_component() {
    for (may_miss, is_refused) in [(true, false), (false, true)] {
        let order = flux("./apps/web", &format!("components: [../backup], ignoreMissingComponents: {may_miss}"));
        let folder = project(&[
            ("lameduck.yaml", ""),
            ("apps/web/web.yaml", &guarded(2, "1")),
            ("apps/web/kustomization.yaml", "resources: [web.yaml]\n"),
            ("clusters/apps.yaml", &order),
        ]);
        let (_, report, _) = run(&folder, &["--output-format=concise"]);
        assert_eq!(report.contains("error[kustomization-refused]"), is_refused, "{report}");
    }
}

#[test]
fn variables_of_flux_are_unknown_in_hooks_and_components() {
    let hook = "web:1, lifecycle: {preStop: {exec: {command: [sh, -c, 'sleep ${DELAY:=60}']}}}";
    let web = guarded(2, "1").replace("web:1", hook);
    let errors = |order: &str| {
        let recipe = ("apps/web/kustomization.yaml", "resources: [web.yaml]\n");
        let folder = project(&[("lameduck.yaml", ""), recipe, ("apps/web/web.yaml", &web), ("eu/apps.yaml", order)]);
        run(&folder, &["--output-format=concise"]).1.matches(": error[").count()
    };
    assert_eq!(errors(&flux("./apps/web", "prune: true")), 1);
    assert_eq!(errors(&flux("./apps/web", "components: ['../${SIZE}'], postBuild: {substitute: {DELAY: '5'}}")), 0);
}

#[test]
fn a_kustomization_that_gathers_applications_leaves_each_its_own_options() {
    let scaler = "---\napiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\n\
                  spec: {scaleTargetRef: {name: web}, minReplicaCount: 3, maxReplicaCount: 9}\n";
    let on_server = "  syncPolicy: {syncOptions: [ServerSideApply=true, RespectIgnoreDifferences=true]}\n";
    let folder = project(&[
        ("apps/kustomization.yaml", "resources: [api, web]\n"),
        ("apps/api/kustomization.yaml", "resources: [it.yaml]\n"),
        ("apps/api/it.yaml", &guarded(3, "1").replace("web", "api")),
        ("apps/web/kustomization.yaml", "resources: [it.yaml]\n"),
        ("apps/web/it.yaml", &(guarded(3, "1") + scaler)),
        ("argocd/api.yaml", &(application("api", "apps/api") + on_server)),
        ("argocd/web.yaml", &application("web", "apps/web")),
    ]);
    let (_, report, _) = run(&folder, &["--select=replicas-fight-autoscaler", "--output-format=json"]);
    assert!(report.contains("and `RespectIgnoreDifferences=true` in `syncOptions`"), "{report}");
}

#[test]
fn a_base_for_others_may_lack_what_overlays_add() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  selector: {matchLabels: {app: web}}\n  \
               template:\n    metadata: {labels: {app: web}}\n    \
               spec: {containers: [{name: web, image: 'shop/web:1', volumeMounts: [{name: env, mountPath: /env}]}]}\n";
    let plain = "resources: [../../web]\n";
    let patch = "- {op: add, path: /spec/template/spec/volumes, value: [{name: env, emptyDir: {}}]}";
    let patched = format!("{plain}patches: [{{target: {{kind: Deployment}}, patch: '{patch}'}}]\n");
    let is_refused = |overlay: &str, order: &str| {
        let files = [
            ("web/web.yaml", web),
            ("web/kustomization.yaml", "resources: [web.yaml]\n"),
            ("bases/small/kustomization.yaml", plain),
            ("live/prod/kustomization.yaml", overlay),
            ("apps.yaml", order),
        ];
        run(&project(&files), &["--output-format=concise"]).1.contains("error[object-rejected]")
    };
    assert!(!is_refused(&patched, ""));
    assert!(is_refused(plain, ""));
    assert!(is_refused(&patched, &application("small", "bases/small")));
}

#[test]
fn a_kustomization_in_another_encoding_is_not_called_missing() {
    let folder = project(&[("base/kustomization.yaml", ""), ("prod/kustomization.yaml", "resources: [../base]\n")]);
    std::fs::write(folder.path().join("base/kustomization.yaml"), b"# f\xfcr alle\nresources: []\n").unwrap();
    let (_, report, _) = run(&folder, &["--output-format=concise"]);
    assert!(report.contains("error[syntax-error]") && !report.contains("has no kustomization"), "{report}");
}

#[test]
fn production_counts_beside_an_overlay_that_is_alike() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  selector: {matchLabels: {app: web}}\n  \
               template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'shop/web:1'}]}}\n---\n\
               apiVersion: v1\nkind: Service\nmetadata: {name: web}\n\
               spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}\n";
    let folder = project(&[
        ("base/web.yaml", web),
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("eu/kustomization.yaml", "resources: [../base]\n"),
        ("production/kustomization.yaml", "resources: [../base]\n"),
    ]);
    let (_, report, _) = run(&folder, &["--output-format=concise"]);
    assert!(report.contains("warning[single-replica]"), "{report}");
}

#[test]
fn plain_files_are_not_applied_whose_application_is_commented_out() {
    let [root, api, web] =
        [("root", "argocd"), ("api", "apps/api"), ("web", "apps/web")].map(|it| application(it.0, it.1));
    let reads_all = root.clone() + "    directory: {recurse: true}\n";
    for (dash, root, script, severity) in [
        ("-", &root, "", "error"),
        ("# -", &root, "", "info"),
        ("# -", &reads_all, "", "error"),
        ("# -", &root, "kubectl apply -f argocd/web.yaml\n", "error"),
    ] {
        let folder = project(&[
            (".git/HEAD", ""),
            ("up.sh", script),
            ("root.yaml", root),
            ("argocd/kustomization.yaml", &format!("resources:\n- api.yaml\n{dash} web.yaml\n")),
            ("argocd/api.yaml", &api),
            ("argocd/web.yaml", &web),
            ("apps/api/it.yaml", SERVICE),
            ("apps/web/it.yaml", &guarded(2, "2")),
        ]);
        let (_, report, _) = run(&folder, &["--select=pdb-blocks-eviction", "--output-format=concise"]);
        assert!(report.contains(&format!("{severity}[pdb-blocks-eviction]")), "{dash}: {report}");
    }
}
