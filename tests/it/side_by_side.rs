//! What one folder lacks may be in another one that is applied to the same namespace, however a run is started.

use crate::chart_help::advises;
use crate::charts::{BUDGET_OF_WEB, WEB, has_helm, report};
use crate::cli::project;
use crate::commits::{findings, repository};

const IN_SHOP: &str = "namespace: shop\nresources: [all.yaml]\n";
const SCALER: &str = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
                      spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 3, maxReplicas: 9}\n";

/// Whether a rule speaks in a run over all files, and in one over `apps/web/all.yaml` alone.
fn speaks(rule: &str, files: &[(&str, &str)]) -> [bool; 2] {
    let project =
        repository(&files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect::<Vec<_>>());
    [".", "apps/web/all.yaml"].map(|path| !findings(project.path(), &["--select", rule, path], false).0.is_empty())
}

#[test]
fn a_budget_of_another_kustomization_is_not_missed() {
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    let plain = WEB.replace("{name: web}", "{name: web, namespace: shop}");
    let apps: [&[_]; 2] =
        [&[("apps/web/all.yaml", WEB), ("apps/web/kustomization.yaml", IN_SHOP)], &[("apps/web/all.yaml", &plain)]];
    for app in apps {
        for (recipe, is_missed) in [(IN_SHOP, false), (&IN_SHOP.replace("shop", "till"), true)] {
            let platform = [("platform/budgets/all.yaml", &*budget), ("platform/budgets/kustomization.yaml", recipe)];
            assert_eq!(speaks("missing-pdb", &[app, &platform].concat()), [is_missed; 2], "{app:?} {recipe}");
        }
    }
}

#[test]
fn a_workload_of_another_kustomization_is_not_missed() {
    let other = WEB.replace("web", "web-admin");
    let app = [("apps/web/all.yaml", &*format!("{SCALER}---\n{other}")), ("apps/web/kustomization.yaml", IN_SHOP)];
    let pods = [("teams/web/all.yaml", WEB), ("teams/web/kustomization.yaml", IN_SHOP)];
    assert_eq!(speaks("autoscaler-target-missing", &app), [true; 2]);
    assert_eq!(speaks("autoscaler-target-missing", &[app, pods].concat()), [false; 2]);
}

#[test]
fn a_kustomization_with_the_same_workload_answers_nothing_in_a_plain_file() {
    let plain = WEB.replace("{name: web}", "{name: web, namespace: shop}");
    let copy = format!("{WEB}---\n{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    for recipe in [IN_SHOP, &format!("namePrefix: new-\n{IN_SHOP}")] {
        let files =
            [("apps/web/all.yaml", &*plain), ("new/web/all.yaml", &copy), ("new/web/kustomization.yaml", recipe)];
        assert_eq!(speaks("missing-pdb", &files), [true; 2], "{recipe}");
    }
}

#[test]
fn what_plain_files_have_is_not_missed_in_a_kustomization() {
    let in_shop = |text: &str| text.replace("metadata: {name: web}", "metadata: {name: web, namespace: shop}");
    let (scaler, pods) = (in_shop(SCALER), in_shop(WEB));
    let one = format!("{}---\n{BUDGET_OF_WEB}  minAvailable: 1\n", WEB.replace("replicas: 3", "replicas: 1"));
    let other = format!("{SCALER}---\n{}", WEB.replace("web", "web-admin"));
    let twin = format!("{scaler}---\n{pods}");
    for (rule, built, path, plain, is_missed) in [
        ("pdb-blocks-eviction", &one, "ops/all.yaml", &scaler, false),
        ("pdb-blocks-eviction", &one, "ops/all.yaml", &scaler.replace("shop", "till"), true),
        ("pdb-blocks-eviction", &one, "examples/all.yaml", &scaler, true),
        ("pdb-blocks-eviction", &one, "apps/web/optional/all.yaml", &scaler, true),
        ("pdb-blocks-eviction", &one, "raw/all.yaml", &twin, true),
        ("autoscaler-target-missing", &other, "ops/all.yaml", &pods, false),
        ("autoscaler-target-missing", &other, "raw/all.yaml", &twin, true),
    ] {
        let files = [("apps/web/all.yaml", &**built), ("apps/web/kustomization.yaml", IN_SHOP), (path, plain)];
        assert_eq!(speaks(rule, &files), [is_missed; 2], "{rule} {path}");
    }
}

#[test]
fn a_budget_for_another_region_is_missed() {
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    let project = repository(
        &[
            ("us/all.yaml", WEB),
            ("us/kustomization.yaml", IN_SHOP),
            ("eu/all.yaml", &budget),
            ("eu/kustomization.yaml", IN_SHOP),
        ]
        .map(|(path, text)| (path.to_owned(), text.to_owned())),
    );
    assert_eq!(findings(project.path(), &["--select", "missing-pdb"], false).0.len(), 1);
}

#[test]
fn what_a_script_applies_beside_a_kustomization_is_not_missed() {
    let one = format!("{}---\n{BUDGET_OF_WEB}  minAvailable: 1\n", WEB.replace("  replicas: 3\n", ""));
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    for (rule, built, more) in [("pdb-blocks-eviction", &*one, SCALER), ("missing-pdb", WEB, &budget)] {
        for (script, is_missed) in [
            ("kubectl apply -f apps/web/more.yaml", false),
            ("kubectl -n till apply -f apps/web/more.yaml", true),
            ("kubectl apply -k apps/web && kubectl delete -f apps/web/more.yaml", true),
        ] {
            let script = format!("kubectl apply -k apps/web\n{script}");
            let app = [("apps/web/all.yaml", built), ("apps/web/kustomization.yaml", IN_SHOP)];
            let files = [app, [("apps/web/more.yaml", more), ("deploy.sh", &script)]].concat();
            assert_eq!(speaks(rule, &files), [is_missed; 2], "{rule} {script}");
        }
    }
}

#[test]
fn a_budget_that_its_kustomization_leaves_out_is_named() {
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    let project = project(&[("all.yaml", WEB), ("kustomization.yaml", IN_SHOP), ("budget.yaml", &budget)]);
    advises(&project, "missing-pdb", "`budget.yaml` has one, which its kustomization does not apply");
}

/// What a rule says of some pods and something else, in two folders that two orders name, for each kind of folder.
fn said_when_sent(rule: &str, texts: [&str; 2], orders: &str) -> Vec<usize> {
    let recipes = [
        None,
        Some(("kustomization.yaml", "resources: [templates/all.yaml]\n")),
        Some(("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n")),
    ];
    let recipes = &recipes[..if has_helm() && orders.contains("argoproj") { 3 } else { 2 }];
    let count = |pair: [Option<(&str, &str)>; 2]| {
        let mut files = vec![("orders/all.yaml".to_owned(), orders.to_owned())];
        for ((folder, text), recipe) in ["apps/web", "platform/policies"].into_iter().zip(texts).zip(pair) {
            let below = if recipe.is_some() { "templates/" } else { "" };
            files.push((format!("{folder}/{below}all.yaml"), text.to_owned()));
            files.extend(recipe.map(|(name, text)| (format!("{folder}/{name}"), text.to_owned())));
        }
        report(repository(&files).path(), &["--select", rule])["diagnostics"].as_array().unwrap().len()
    };
    recipes.iter().flat_map(|one| recipes.iter().map(|other| count([*one, *other]))).collect()
}

fn application(path: &str, destination: &str) -> String {
    format!(
        "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\n\
         spec: {{source: {{path: {path}}}, destination: {{{destination}}}}}\n"
    )
}

#[test]
fn what_another_application_sends_to_the_same_place_is_not_missed() {
    const SHOP: &str = "name: live, namespace: shop";
    let one = format!("{}---\n{BUDGET_OF_WEB}  minAvailable: 1\n", WEB.replace("  replicas: 3\n", ""));
    let orders = |place| application("apps/web", SHOP) + &application("platform/policies", place);
    let twin = format!("{SCALER}---\n{WEB}");
    for (other, orders, expected) in [
        (SCALER, orders(SHOP), 0),
        (SCALER, orders("name: live, namespace: till"), 1),
        (SCALER, orders("name: spare, namespace: shop"), 1),
        (SCALER, orders(SHOP) + &application("apps/web", "name: live, namespace: till"), 1),
        (&twin, orders(SHOP), 1),
    ] {
        let said = said_when_sent("pdb-blocks-eviction", [&one, other], &orders);
        assert!(said.iter().all(|it| *it == expected), "{said:?} {other}{orders}");
    }
    let said = said_when_sent("missing-pdb", [WEB, &format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n")], &orders(SHOP));
    assert!(said.iter().all(|it| *it == 0), "{said:?}");
    let copied =
        format!("{}---\n{}", WEB.replace("web", "web-cart"), SCALER.replace("{name: web}", "{name: web-cart}"));
    let said = said_when_sent("autoscaler-target-missing", [WEB, &copied], &orders(SHOP));
    // Plain files find one another.
    assert!(said.iter().skip(1).all(|it| *it == 1), "{said:?}");
}

#[test]
fn nor_is_what_flux_sends_there() {
    let one = format!("{}---\n{BUDGET_OF_WEB}  minAvailable: 1\n", WEB.replace("  replicas: 3\n", ""));
    let order = |path: &str, namespace: &str| {
        format!(
            "---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: web}}\n\
             spec: {{path: {path}, targetNamespace: {namespace}}}\n"
        )
    };
    for (namespace, expected) in [("shop", 0), ("till", 1)] {
        let orders = order("apps/web", "shop") + &order("platform/policies", namespace);
        assert_eq!(said_when_sent("pdb-blocks-eviction", [&one, SCALER], &orders), [expected; 4]);
    }
}
