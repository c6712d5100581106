//! A project is judged alike, from whichever folder that is asked for.

use std::path::Path;

use crate::charts::{WEB, begin_chart, report};
use crate::cli::project;

/// Asserts the severity of a missing delay in a folder `shop`, as seen from some folders.
#[track_caller]
fn assert_from(shop: &Path, folders: &[&str], severity: &str) {
    std::fs::create_dir_all(shop.join(".git")).unwrap();
    for folder in folders {
        let report = report(&shop.join(folder), &["--select", "missing-prestop-delay", shop.to_str().unwrap()]);
        assert_eq!(report["diagnostics"][0]["severity"], severity, "from {folder}");
    }
}

#[test]
fn an_overlay_is_for_what_its_path_in_the_project_says() {
    for (overlay, severity) in [("prod", "warning"), ("dev", "info")] {
        let folder = project(&[
            ("tests/shop/base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("tests/shop/base/web.yaml", WEB),
            (&format!("tests/shop/{overlay}/kustomization.yaml"), "resources: [../base]\n"),
        ]);
        assert_from(&folder.path().join("tests/shop"), &[".", overlay, "../.."], severity);
    }
}

#[test]
fn so_is_a_chart() {
    for (chart, severity) in [("charts/web", "warning"), ("examples/web", "info")] {
        let place = format!("tests/shop/{chart}");
        let Some((folder, write)) = begin_chart(&place) else { return };
        write(&format!("{place}/templates/web.yaml"), WEB);
        assert_from(&folder.path().join("tests/shop"), &[".", chart, "../.."], severity);
    }
}

#[test]
fn production_speaks_for_no_other_overlay_wherever_the_project_lies() {
    let folder = project(&[
        ("prod/shop/base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("prod/shop/base/web.yaml", &WEB.replace("replicas: 3", "replicas: 1")),
        ("prod/shop/blue/kustomization.yaml", "resources: [../base]\n"),
        ("prod/shop/live/kustomization.yaml", "resources: [../base]\nreplicas: [{name: web, count: 3}]\n"),
    ]);
    let shop = folder.path().join("prod/shop");
    for here in [".", "live", "../.."] {
        let report = report(&shop.join(here), &["--select", "single-replica", shop.to_str().unwrap()]);
        assert_eq!(report["diagnostics"][0]["severity"], "info", "from {here}");
    }
}

#[cfg(unix)]
#[test]
fn helm_is_named_as_in_a_shell() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write("web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ 1 }}"));
    let path = std::env::var_os("PATH").unwrap();
    let helm = std::env::split_paths(&path).map(|folder| folder.join("helm")).find(|it| it.is_file()).unwrap();
    std::os::unix::fs::symlink(helm, chart.path().join("helm")).unwrap();
    for name in ["./helm", "helm"] {
        let report = report(chart.path(), &["--select", "single-replica", "--helm", name]);
        assert_eq!(report["diagnostics"].as_array().unwrap().len(), 1, "{name}");
    }
}
