//! Charts that their own project installs from a registry.

use crate::chart_releases::{blocks, chart};
use crate::charts::{found, report};

fn of_flux(name: &str, version: &str, pods: &str) -> String {
    format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: {name}}}\nspec:\n  chart:\n    \
         spec: {{chart: {name}, version: '{version}', sourceRef: {{kind: HelmRepository, name: shop}}}}\n  \
         values: {{replicas: {pods}}}\n"
    )
}

fn of_helmfile(chart: &str, values: &str) -> String {
    format!("releases:\n- {{name: web, chart: '{chart}', version: 1.0.0, values: [{values}]}}\n")
}

#[test]
fn the_values_of_a_release_decide() {
    for (own, pods) in [(1, "3"), (3, "1")] {
        let values = format!("{{replicas: {pods}}}");
        let of_argo = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\nspec:\n  source: {{repoURL: \
             charts.shop.net, chart: web, targetRevision: 1.0.0, helm: {{valuesObject: {values}}}}}\n"
        );
        for (path, order) in [
            ("prod/web.yaml", of_flux("web", "1.0.0", pods)),
            ("prod/web.yaml", of_argo),
            ("prod/helmfile.yaml", of_helmfile("shop/web", &values)),
            ("prod/helmfile.yaml", of_helmfile("oci://shop.net/charts/web", &values)),
        ] {
            let Some((project, write)) = chart(own, true) else { return };
            write(path, &order);
            assert_eq!(blocks(&project), pods == "1", "{order}");
        }
    }
}

#[test]
fn what_may_be_another_chart_takes_no_error_away() {
    let order = of_flux("web", "1.0.0", "3");
    let recipe = "apiVersion: v2\nname: web\nversion: 1.0.0\n";
    let wrapper = format!("{recipe}dependencies: [{{name: web, version: 1.0.0, repository: 'oci://shop.net'}}]\n");
    for files in [
        &[("prod/web.yaml", &*of_flux("web", "", "3"))][..],
        &[("prod/web.yaml", &order), ("prod-eu/web.yaml", &of_flux("web", "0.9.0", "1"))],
        &[("prod/web.yaml", &order), ("other/web/Chart.yaml", recipe)],
        &[("prod/web.yaml", &order), ("charts/web/Chart.yaml", &wrapper)],
        &[("examples/prod.yaml", &order)],
        &[("prod/helmfile.yaml", &of_helmfile("./shop/web", "{replicas: 3}"))],
    ] {
        let Some((project, write)) = chart(1, true) else { return };
        for (path, text) in files {
            write(path, text);
        }
        assert!(blocks(&project), "{files:?}");
    }
}

#[test]
fn a_registry_with_several_charts_of_the_project_has_their_newest_versions() {
    let Some((project, write)) = chart(3, true) else { return };
    std::fs::create_dir(project.path().join(".git")).unwrap();
    write("prod/web/release.yaml", &of_flux("web", "", "1"));
    for name in ["till", "desk"] {
        assert!(!blocks(&project));
        write(&format!("charts/{name}/Chart.yaml"), &format!("apiVersion: v2\nname: {name}\nversion: 1.0.0\n"));
        write(&format!("prod/{name}/release.yaml"), &of_flux(name, "*", "2"));
    }
    for path in [".", "charts/web", "prod/web/release.yaml"] {
        assert!(found(&report(project.path(), &[path])).contains("pdb-blocks-eviction"), "{path}");
    }
}

#[test]
fn releases_with_unknown_values_are_not_rendered_and_may_have_more_pods() {
    let Some((project, write)) = chart(1, true) else { return };
    write("prod/helmfile.yaml", &of_helmfile("shop/web", "web.yaml.gotmpl"));
    assert!(!blocks(&project));
    assert!(!report(project.path(), &[]).to_string().contains("gotmpl"));
    write("edge/helmfile.yaml", &of_helmfile("shop/web", ""));
    assert!(blocks(&project));
}
