//! What scripts and Dockerfiles beside the manifests say about process 1.

use crate::cli::{project, run};

const SERVICE: &str = "\
apiVersion: v1
kind: Service
metadata: {name: tide}
spec: {selector: {app: tide}, ports: [{port: 80, targetPort: 8080}]}
";

const LAST: &str = "#!/bin/sh\nset -e\nbin/migrate\nbin/tide --port 8080\n";
const HANDS_OVER: &str = "#!/bin/sh\nset -e\nbin/migrate\nexec bin/tide --port 8080\n";

/// What a container that is called `tide` starts.
fn deployment(container: &str) -> String {
    format!(
        "\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: tide}}
spec:
  replicas: 3
  selector: {{matchLabels: {{app: tide}}}}
  template:
    metadata: {{labels: {{app: tide}}}}
    spec:
      containers:
        - name: tide
          ports: [{{containerPort: 8080}}]
          readinessProbe: {{httpGet: {{path: /ready, port: 8080}}}}
{container}
"
    )
}

/// The rules about the stop signal that speak of a project.
fn told(files: &[(&str, &str)], container: &str) -> Vec<String> {
    let deployment = deployment(container);
    let manifests = [("k8s/web.yaml", deployment.as_str()), ("k8s/service.yaml", SERVICE)];
    let folder = project(&[&manifests[..], files].concat());
    let rules = "shell-wrapper-blocks-sigterm,missing-prestop-delay,package-manager-as-pid1";
    let (_, out, _) = run(&folder, &["--no-render", "--output-format", "json", "--select", rules]);
    let report: serde_json::Value = serde_json::from_str(&out).unwrap();
    let found = report["diagnostics"].as_array().unwrap().iter();
    // What a server needs once it is told comes behind that.
    let help = |found: &serde_json::Value| found["help"].as_str().unwrap().split("; then ").next().unwrap().to_owned();
    found.map(|found| format!("{}: {}", found["rule"].as_str().unwrap(), help(found))).collect()
}

fn is_blocked(told: &[String]) -> bool {
    told.iter().all(|line| line.starts_with("shell-wrapper-blocks-sigterm: ")) && told.len() == 1
}

#[test]
fn a_script_of_the_repository_keeps_the_stop_signal() {
    let own = "          image: example/tide:3f2c1ab\n          command: [./docker/web.sh]";
    assert_eq!(
        told(&[("docker/web.sh", LAST)], own),
        ["shell-wrapper-blocks-sigterm: write `exec` in front of `bin/tide --port 8080` in `docker/web.sh`, line 4"]
    );
    let called =
        told(&[("docker/web.sh", LAST)], &own.replace("./docker/web.sh", "sh, -c, '. /env && ./docker/web.sh'"));
    assert!(called[0].ends_with("line 4, and `exec` where a shell calls `./docker/web.sh`"), "{called:?}");
    for call in ["bin/tide 'sea:app()' -v", "bin/tide \\\n  --port 8080 \\\n  -v", "\"bin/tide\"   \"$@\""] {
        let told = told(&[("docker/web.sh", &LAST.replace("bin/tide --port 8080", call))], own);
        assert!(told[0].contains("write `exec` in front") && told[0].ends_with("line 4"), "{call}: {told:?}");
    }
    let jobs = "#!/bin/bash\nbin/ebb &\nbin/flood &\nwait -n\n";
    let told_jobs = told(&[("docker/web.sh", jobs)], own);
    assert!(told_jobs.len() == 1 && told_jobs[0].contains("let a `trap` pass SIGTERM on"), "{told_jobs:?}");
    let copied = "          image: example/tide:3f2c1ab\n          command: [sh, /app/web.sh]";
    assert!(is_blocked(&told(&[("docker/web.sh", LAST), ("Dockerfile", "FROM debian\nCOPY . .\n")], copied)));
}

#[test]
fn where_a_script_is_not_certain_everything_stays_as_it_is() {
    let own = "          image: example/tide:3f2c1ab\n          command: [./docker/web.sh]";
    let copied = "          image: example/tide:3f2c1ab\n          command: [/app/web.sh]";
    let foreign = "          image: example/tide:1.2.3\n          command: [./docker/web.sh]";
    let mounted = "          image: example/tide:3f2c1ab\n          command: [/app/web.sh]
          volumeMounts: [{name: app, mountPath: /app}]";
    let recipe = ("Dockerfile", "FROM debian\nCOPY . .\n");
    for (why, files, container) in [
        ("it hands over", &[("docker/web.sh", HANDS_OVER)][..], own),
        ("there are two", &[("a/docker/web.sh", LAST), ("b/docker/web.sh", LAST), recipe], own),
        ("nobody makes an image", &[("docker/web.sh", LAST)], copied),
        ("others have published the image", &[("docker/web.sh", LAST)], foreign),
        ("a volume hides it", &[("docker/web.sh", LAST), recipe], mounted),
        ("nobody can read it", &[("docker/web.sh", "#!/bin/sh\nif bin/tide\n")], own),
        ("it is not there", &[recipe], own),
        (
            "another gets its name",
            &[("web.sh", LAST), ("Dockerfile", "FROM debian\nCOPY live.sh /app/web.sh\n")],
            copied,
        ),
        (
            "one is written",
            &[("web.sh", LAST), ("Dockerfile", "FROM debian\nCOPY . .\nRUN make-it >/app/web.sh\n")],
            copied,
        ),
    ] {
        let told = told(files, container);
        assert!(
            told.iter().all(|line| line.starts_with("missing-prestop-delay")) && told.len() == 1,
            "{why}: {told:?}"
        );
    }
}

#[test]
fn a_dockerfile_says_that_a_shell_is_process_1() {
    let tide = "          image: example/tide:3f2c1ab";
    let shell_form = "FROM python:3.13-slim\nCOPY . .\nENV PORT=8080\nCMD bin/tide --port $PORT\n";
    assert_eq!(
        told(&[("Dockerfile", shell_form)], tide),
        ["shell-wrapper-blocks-sigterm: write `exec` in front of `bin/tide --port $PORT` in `Dockerfile`, line 4"]
    );
    let script = "FROM ruby:3.4-alpine\nCOPY . /app\nENTRYPOINT [\"/app/docker/web.sh\"]\n";
    assert_eq!(
        told(&[("docker/Dockerfile", script), ("docker/web.sh", LAST)], tide),
        ["shell-wrapper-blocks-sigterm: write `exec` in front of `bin/tide --port 8080` in `docker/web.sh`, line 4"]
    );
    // Whoever else has one, this one is called alike.
    let two = [("tide/Dockerfile", shell_form), ("ebb/Dockerfile", "FROM debian\nCOPY . .\nCMD [\"ebb\"]\n")];
    assert!(is_blocked(&told(&two, tide)));
}

#[test]
fn where_a_dockerfile_is_not_certain_everything_stays_as_it_is() {
    let tide = "          image: example/tide:3f2c1ab";
    let from = |base: &str, rest: &str| format!("FROM {base}\nCOPY . .\n{rest}\n");
    let blocks = from("python:3.13-slim", "CMD bin/tide --port 8080");
    for (why, files, container) in [
        ("it hands over", vec![("Dockerfile", from("python:3.13-slim", "CMD exec bin/tide"))], tide),
        (
            "it takes the way with `exec`",
            vec![("Dockerfile", from("debian", "ENV A=1\nCMD if [ $A = 1 ]; then exec b; fi; c | d"))],
            tide,
        ),
        (
            "there is one for production",
            vec![("Dockerfile", blocks.clone()), ("Dockerfile-prod", from("debian", "CMD [\"a\"]"))],
            tide,
        ),
        ("bash gives way", vec![("Dockerfile", from("amazoncorretto:25", "CMD bin/tide"))], tide),
        ("it has no shell", vec![("Dockerfile", from("python:3.13-slim", "CMD [\"bin/tide\"]"))], tide),
        ("busybox gives way", vec![("Dockerfile", from("python:3.13-alpine", "CMD bin/tide"))], tide),
        ("the base may have an entrypoint", vec![("Dockerfile", from("example/base", "CMD bin/tide | tee log"))], tide),
        ("another signal stops it", vec![("Dockerfile", from("debian", "STOPSIGNAL SIGKILL\nCMD a | b"))], tide),
        ("there are two", vec![("a/Dockerfile", blocks.clone()), ("b/Dockerfile", blocks.clone())], tide),
        ("the image is from elsewhere", vec![("Dockerfile", blocks.clone())], "          image: example/pond:1.2.3"),
        ("nobody can tell whose it is", vec![("Dockerfile", blocks.clone())], "          image: example/pond:latest"),
        ("it is for developers", vec![("Dockerfile.dev", blocks.clone())], tide),
    ] {
        let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (*path, text.as_str())).collect();
        let told = told(&files, container);
        assert!(
            told.iter().all(|line| line.starts_with("missing-prestop-delay")) && told.len() == 1,
            "{why}: {told:?}"
        );
    }
}

#[test]
fn a_config_map_that_is_made_of_a_script_keeps_the_stop_signal() {
    let kustomization = "resources: [web.yaml, service.yaml]\nconfigMapGenerator: [{name: start, files: [run.sh]}]\n";
    let mounted = "          image: example/pond:1.2.3
          command: [bash, /start/run.sh]
          volumeMounts: [{name: start, mountPath: /start}]
      volumes: [{name: start, configMap: {name: start}}]";
    let told = |script| told(&[("k8s/kustomization.yaml", kustomization), ("k8s/run.sh", script)], mounted);
    assert_eq!(told(LAST), ["shell-wrapper-blocks-sigterm: write `exec` in front of `bin/tide --port 8080`"]);
    let told = told(HANDS_OVER);
    assert!(told.len() == 1 && told[0].starts_with("missing-prestop-delay"), "{told:?}");
}

#[test]
fn an_image_that_is_filled_in_is_built_by_the_only_dockerfile() {
    let recipe = ("Dockerfile", "FROM nginx:1.29-alpine\nCOPY . /app\nENTRYPOINT [\"./web.sh\"]\n");
    for (image, is_own) in [
        ("example/pond:$(GIT_COMMIT_SHA)", true),
        ("${POND_IMAGE}", true),
        ("example/pond:${POND_VERSION}", false),
        ("pond:${POND_VERSION}", false),
    ] {
        let told = told(&[recipe, ("web.sh", LAST)], &format!("          image: \"{image}\""));
        assert_eq!(is_blocked(&told), is_own, "{image}: {told:?}");
    }
}

#[test]
fn what_one_tag_tells_of_an_image_holds_for_all() {
    let recipe = ("Dockerfile", "FROM python:3.13-slim\nCOPY . .\nCMD bin/tide --port 8080\n");
    let latest = "          image: example/pond:latest";
    for (image, is_own) in
        [("example/pond:3f2c1ab", true), ("example/pond:1.2.3", false), ("other/pond:3f2c1ab", false)]
    {
        let job = format!(
            "apiVersion: batch/v1\nkind: Job\nmetadata: {{name: sweep}}\nspec:\n  template:\n    spec: \
             {{restartPolicy: Never, containers: [{{name: sweep, image: \"{image}\"}}]}}\n"
        );
        let told = told(&[recipe, ("jobs/sweep.yaml", &job)], latest);
        assert_eq!(is_blocked(&told), is_own, "{image}: {told:?}");
    }
}

#[test]
fn a_program_without_a_handler_serves_until_it_is_killed() {
    let tide = "          image: example/tide:3f2c1ab";
    let recipe = |call: &str| format!("FROM node:24-slim\nCOPY . .\n{call}\n");
    let exec = recipe("CMD [\"node\", \"src/main.js\"]");
    let express = "{\"dependencies\": {\"express\": \"5\"}}";
    let (serves, stops) = ("listen(8080)\n", "process.on('SIGTERM', () => server.close())\n");
    for (why, dockerfile, package, code, is_deaf) in [
        ("nobody listens", exec.as_str(), express, serves, true),
        ("it has a handler", &exec, express, stops, false),
        ("its framework has one", &exec, "{\"dependencies\": {\"next\": \"15\"}}", serves, false),
        (
            "tini is process 1",
            &recipe("ENTRYPOINT [\"tini\", \"--\", \"node\", \"src/main.js\"]"),
            express,
            serves,
            false,
        ),
        ("it is a program of its own", &recipe("CMD [\"bin/tide\"]"), express, serves, false),
    ] {
        let told = told(&[("Dockerfile", dockerfile), ("package.json", package), ("src/main.js", code)], tide);
        assert!(told.len() == 1 && told[0].starts_with("missing-prestop-delay"), "{why}: {told:?}");
        assert_eq!(told[0].ends_with("let the program close its server on SIGTERM"), is_deaf, "{why}: {told:?}");
    }
}

#[test]
fn a_program_in_rust_without_a_handler_serves_until_it_is_killed() {
    let tide = "          image: example/tide:3f2c1ab";
    let built = "FROM rust:1.90 AS build\nCOPY . .\nRUN cargo build --release\nFROM debian:trixie-slim\n\
                 COPY --from=build /target/release/tide /usr/local/bin/\nENTRYPOINT [\"tide\"]\n";
    let foreign = built.replace("/target/release/tide", "/bin/tide");
    let (axum, actix) = ("[dependencies]\naxum = \"0.8\"\n", "[dependencies]\nactix-web = \"4\"\n");
    let serves = "axum::serve(listener, app).await";
    let stops = "axum::serve(listener, app).with_graceful_shutdown(stop()).await";
    for (why, dockerfile, package, code, is_deaf) in [
        ("nobody listens", built, axum, serves, true),
        ("it has a handler", built, axum, stops, false),
        ("its server has one", built, actix, serves, false),
        ("another program may be in Go", &foreign, axum, serves, false),
    ] {
        let told = told(&[("Dockerfile", dockerfile), ("Cargo.toml", package), ("src/main.rs", code)], tide);
        assert!(told.len() == 1 && told[0].starts_with("missing-prestop-delay"), "{why}: {told:?}");
        assert_eq!(told[0].ends_with("let the program close its server on SIGTERM"), is_deaf, "{why}: {told:?}");
    }
}

/// An operator applies them with its own rights, which may not cover a budget.
#[test]
fn no_budget_is_added_to_manifests_that_go_into_an_image() {
    let deployment = deployment("          image: example/tide:3f2c1ab");
    let manifests = [("manifests/tide/web.yaml", deployment.as_str()), ("manifests/tide/service.yaml", SERVICE)];
    for (recipe, is_packed) in [
        ("FROM debian\nCOPY ./manifests /usr/local/manifests\nCMD [\"operator\"]\n", true),
        ("FROM debian\nCOPY . .\nCMD [\"operator\"]\n", false),
    ] {
        let folder = project(&[&manifests[..], &[("Dockerfile", recipe)]].concat());
        let options = ["--no-render", "--output-format", "json", "--select", "missing-pdb"];
        let report: serde_json::Value = serde_json::from_str(&run(&folder, &options).1).unwrap();
        let found = &report["diagnostics"][0];
        let help = found["help"].as_str().unwrap();
        assert_eq!(help.contains("`Dockerfile` puts these files into an image"), is_packed, "{help}");
        assert_eq!(found["fix"].is_null(), is_packed, "{found}");
    }
}

#[test]
fn what_a_program_fills_in_has_no_errors_in_its_form() {
    let job = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: tide}\nspec:\n  schedule: '@daily'\n  timezone: Etc/UTC\n";
    let severity = |program: &str| {
        let folder = project(&[("jobs/templates/tide.yaml", job), ("jobs/start.py", program)]);
        let (_, out, _) = run(&folder, &["--output-format", "json", "--select", "misspelled-field"]);
        let report: serde_json::Value = serde_json::from_str(&out).unwrap();
        report["diagnostics"][0]["severity"].as_str().unwrap().to_owned()
    };
    let reads = "job = load(open('templates/tide.yaml'))\n";
    assert_eq!(severity(&format!("{reads}job['spec']['timeZone'] = zone\n")), "info");
    assert_eq!(severity(&format!("{reads}create(job)\n")), "error");
}

/// How severe a misspelled field of a Pod is, where the project has another file.
fn severity_beside(path: &str, text: &str) -> serde_json::Value {
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: tide}\nspec:\n  containers: [{name: tide, image: tide, \
               ports: [{containerPort: 80, hostport: 80}]}]\n";
    first_finding("misspelled-field", &[("k8s/tide.yaml", pod), (path, text)])["severity"].take()
}

#[test]
fn what_podman_runs_is_no_error() {
    let severity = |guide| severity_beside("docs/run.md", guide);
    assert_eq!(severity("podman kube play tide.yaml\n"), "info");
    assert_eq!(severity("podman kube play tide.yaml, or kubectl apply -f tide.yaml\n"), "error");
}

#[test]
fn what_its_readme_calls_past_is_no_error() {
    for (readme, severity) in [
        ("# Legacy Kubernetes manifests\n", "info"),
        ("## **DEPRECATED**\n", "info"),
        ("# Legacy API\n", "error"),
        ("# Kubernetes manifests\n\n## Deprecated\n", "error"),
    ] {
        assert_eq!(severity_beside("k8s/README.md", readme), severity, "{readme}");
    }
}

/// What a rule says first about a project, as JSON.
pub(crate) fn first_finding(rule: &str, files: &[(&str, &str)]) -> serde_json::Value {
    let (_, out, _) = run(&project(files), &["--output-format", "json", "--select", rule]);
    serde_json::from_str::<serde_json::Value>(&out).unwrap()["diagnostics"].get(0).cloned().unwrap_or_default()
}

const BLOCKING: &str = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                        spec: {maxUnavailable: 0, selector: {matchLabels: {app: tide}}}\n";

#[test]
fn an_overlay_sets_a_stop_time_in_a_file_of_variables() {
    let shop = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: tide}\nspec:\n  selector: {matchLabels: {app: tide}}\n  \
                template:\n    metadata: {labels: {app: tide}}\n    spec:\n      containers:\n        \
                - {name: tide, image: 'example/tide:1', command: [gunicorn], envFrom: [{configMapRef: {name: tide}}]}\n";
    let (found, none) = (serde_json::Value::from("stop-time-exceeds-grace-period"), serde_json::Value::Null);
    for (name, seconds, rule) in [("tide.env", 90, &found), (".env.production", 90, &found), ("tide.env", 10, &none)] {
        let recipe = format!("resources: [tide.yaml]\nconfigMapGenerator: [{{name: tide, envs: [{name}]}}]\n");
        let (path, variables) = (format!("k8s/{name}"), format!("GUNICORN_CMD_ARGS=--graceful-timeout {seconds}\n"));
        let files = [("k8s/kustomization.yaml", recipe.as_str()), ("k8s/tide.yaml", shop), (&path, &variables)];
        assert_eq!(first_finding("stop-time-exceeds-grace-period", &files)["rule"], *rule, "{name}");
    }
}

#[test]
fn a_template_by_its_name_may_make_the_pods_of_a_service() {
    let service = "apiVersion: v1\nkind: Service\nmetadata: {name: tide}\nspec: {selector: {app: tide}}\n";
    let workload = |name: &str| {
        format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\nspec:\n  \
             selector: {{matchLabels: {{app: {name}}}}}\n  template:\n    metadata: {{labels: {{app: {name}}}}}\n    \
             spec: {{containers: [{{name: tide, image: 'example/tide:1'}}]}}\n"
        )
    };
    let (template, other) = (workload("tide"), workload("moon"));
    for (name, templates) in [("tide.yaml.j2", 1), ("tide.tmpl", 1), ("tide.template", 1), ("tide.txt", 0)] {
        let folder =
            project(&[("k8s/service.yaml", service), ("k8s/moon.yaml", &other), (&format!("k8s/{name}"), &template)]);
        let (_, out, _) = run(&folder, &["--output-format", "full", "--select", "service-selects-nothing"]);
        assert_eq!(out.matches("a template: render it").count(), templates, "{out}");
        assert_eq!(out.contains("selects no pod"), templates == 0, "{out}");
    }
}

#[test]
fn a_template_beside_it_hides_no_slip_of_a_service_that_has_its_workload() {
    let other = "---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: moon\nspec:\n{% for part in parts %}\n";
    let service = "---\napiVersion: v1\nkind: Service\nmetadata: {name: NAME}\nspec: {selector: {app: tidee}, ports: [{port: 80}]}\n";
    let is_found = |name: &str| {
        let all =
            [&deployment("          image: example/tide:1"), "\n", &service.replace("NAME", name), other].concat();
        !first_finding("service-selects-nothing", &[("k8s/all.yaml", &all)]).is_null()
    };
    assert_eq!([is_found("tide"), is_found("front")], [true, false]);
}

#[test]
fn a_fix_that_writes_what_is_there_is_none() {
    let service = "apiVersion: v1\nkind: Service\nmetadata:\n  name: tide\nspec:\n  selector:\n    app: tide\n";
    let workload = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: tide, labels: {app: tide, part: sea}}\nspec:\n  \
                    selector: {matchLabels: {app: tide}}\n  template:\n    metadata: {labels: {app: tide}}\n    \
                    spec: {containers: [{name: tide, image: 'example/tide:1'}]}\n";
    let files = [
        ("base/kustomization.yaml", "resources: [service.yaml]\ncommonLabels: {part: sea}\n"),
        ("base/service.yaml", service),
        ("prod/kustomization.yaml", "resources: [../base, tide.yaml]\n"),
        ("prod/tide.yaml", workload),
    ];
    let finding = first_finding("service-selects-nothing", &files);
    assert_eq!(finding["label"], "`part` is not on the pods");
    assert!(finding["fix"].is_null(), "{finding}");
}

#[test]
fn what_argo_cd_does_not_see_is_an_info() {
    let order = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: tide}\n\
                 spec: {source: {repoURL: 'https://example.com/shop/shop', path: apps/tide}}\n";
    let files = [
        ("clusters/eu/tide.yaml", order),
        ("apps/tide/kustomization.yaml", "resources: [service.yaml]\n"),
        ("apps/tide/service.yaml", SERVICE),
        ("apps/tide/budget.yaml", BLOCKING),
    ];
    let finding = first_finding("pdb-blocks-eviction", &files);
    assert_eq!(finding["severity"], "info");
    assert!(finding["message"].as_str().unwrap().ends_with("Argo CD does not apply this file"), "{finding}");
}

#[test]
fn a_folder_that_its_base_passes_over_is_an_info_unless_somebody_applies_it() {
    let parts = ["a", "b", "c"].map(|name| (format!("k8s/base/{name}/service.yaml"), SERVICE.replace("tide", name)));
    let severity = |base: &str, script: &str| {
        let mut files =
            vec![("k8s/base/kustomization.yaml", base), ("k8s/base/tide/budget.yaml", BLOCKING), ("up.sh", script)];
        files.extend(parts.iter().map(|(path, text)| (path.as_str(), text.as_str())));
        first_finding("pdb-blocks-eviction", &files)["severity"].clone()
    };
    let three = "resources: [a/service.yaml, b/service.yaml, c/service.yaml]\n";
    assert_eq!(severity(three, "kubectl apply -k k8s/base\n"), "info");
    assert_eq!(severity(three, "kubectl apply -f k8s/base/tide/\n"), "error");
    assert_eq!(severity("resources: [a/service.yaml]\n", ""), "error");
}

#[test]
fn what_helm_printed_into_its_chart_is_an_info() {
    let printed = format!("---\n# Source: tide/templates/budget.yaml\n{BLOCKING}");
    for (file, severity) in [("tide/output.yaml", "info"), ("rendered/tide.yaml", "error")] {
        let files = [("tide/Chart.yaml", "apiVersion: v2\nname: tide\nversion: 1.0.0\n"), (file, &printed)];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{file}");
    }
}

#[test]
fn what_helm_printed_beside_a_release_is_an_info() {
    let printed = format!("---\n# Source: tide/templates/budget.yaml\n{BLOCKING}");
    let release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: tide}\n\
                   spec: {chart: {spec: {chart: tide, sourceRef: {kind: HelmRepository, name: tide}}}}\n";
    for (named, severity) in [("", "info"), (", look/budget.yaml", "error")] {
        let recipe = format!("resources: [release.yaml{named}]\n");
        let files = [
            ("tide/kustomization.yaml", &*recipe),
            ("tide/release.yaml", release),
            ("tide/look/budget.yaml", &printed),
        ];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{named}");
    }
}

#[test]
fn a_missing_file_may_be_called_nearly_as_one_beside_it() {
    let help = |recipe: &str| {
        let files = [("k8s/kustomization.yaml", recipe), ("k8s/services.yaml", SERVICE), ("k8s/own.yaml", BLOCKING)];
        first_finding("kustomization-refused", &files)["help"].as_str().unwrap().to_owned()
    };
    assert!(help("resources: [own.yaml, service.yaml]\n").starts_with("write `services.yaml`"));
    assert!(help("resources: [service.yaml, services.yaml]\n").starts_with("correct the path"));
}

#[test]
fn what_flux_does_not_see_counts_for_whoever_applies_it_by_hand() {
    let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: tide}\n\
                 spec: {path: ./apps/tide, sourceRef: {kind: GitRepository, name: flux-system}}\n";
    for (guide, severity) in [("Push it.\n", "info"), ("kubectl apply -f apps/tide/budget.yaml\n", "error")] {
        let files = [
            ("clusters/eu/tide.yaml", order),
            ("apps/tide/kustomization.yaml", "resources: [service.yaml]\n"),
            ("apps/tide/service.yaml", SERVICE),
            ("apps/tide/budget.yaml", BLOCKING),
            ("README.md", guide),
        ];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{guide}");
    }
}

#[test]
fn a_folder_called_legacy_counts_where_a_script_may_mean_it() {
    for (folder, path, severity) in [
        ("apps/legacy", "apps/tide", "info"),
        ("apps/legacy", "apps/legacy", "error"),
        ("apps/legacy", "apps/$APP", "error"),
        ("apps/legacy/eu", "apps/$APP", "info"),
        ("apps/legacy/eu", "apps/$APP/eu", "error"),
    ] {
        let script = format!("kubectl apply -k apps/tide\nkubectl apply -k {path}\n");
        let files = [
            ("apps/tide/kustomization.yaml", "resources: [service.yaml]\n"),
            ("apps/tide/service.yaml", SERVICE),
            (&format!("{folder}/kustomization.yaml"), "resources: [budget.yaml]\n"),
            (&format!("{folder}/budget.yaml"), BLOCKING),
            ("deploy.sh", &script),
        ];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{folder} by {path}");
    }
}

#[test]
fn a_web_server_that_the_image_is_built_upon_answers_at_once() {
    let own = "          image: example/tide:3f2c1ab";
    let deployment = deployment(own).replace("readinessProbe", "livenessProbe");
    let severity = |recipe: &str| {
        let files = [("k8s/web.yaml", deployment.as_str()), ("k8s/service.yaml", SERVICE), ("Dockerfile", recipe)];
        let folder = project(&files);
        let (_, out, _) = run(&folder, &["--select=missing-readiness-probe", "--output-format=concise"]);
        out.split([' ', '[']).nth(1).unwrap_or_default().to_owned()
    };
    assert_eq!(severity("FROM nginx:1.29-alpine\nCOPY dist /usr/share/nginx/html\n"), "info");
    assert_eq!(severity("FROM debian\nCOPY . .\nENTRYPOINT [\"bin/tide\"]\n"), "warning");
}

/// Before Kubernetes 1.30 a delay needs a `sleep` in the image.
#[test]
fn no_command_is_advised_that_the_image_lacks() {
    let delay = |image: &str, recipes: &[(&str, &str)]| {
        let deployment = deployment(&format!("          image: {image}"));
        let manifests = [("k8s/web.yaml", deployment.as_str()), ("k8s/service.yaml", SERVICE)];
        let folder = project(&[&manifests[..], recipes].concat());
        let options = ["--kubernetes-version=1.28", "--output-format=json", "--select=missing-prestop-delay"];
        let report: serde_json::Value = serde_json::from_str(&run(&folder, &options).1).unwrap();
        let found = &report["diagnostics"][0];
        (found["help"].as_str().unwrap().to_owned(), found["fix"].is_null())
    };
    let recipe = |base: &str| {
        format!("FROM golang:1 AS build\nCOPY . .\nFROM {base}\nCOPY --from=build /tide /\nENTRYPOINT [\"/tide\"]\n")
    };
    for (base, has_sleep) in [("gcr.io/distroless/static:nonroot", false), ("scratch", false), ("debian:13-slim", true)]
    {
        let (help, has_no_fix) = delay("example/tide:3f2c1ab", &[("Dockerfile", &recipe(base))]);
        assert_eq!(help.contains("exec: {command: [sleep"), has_sleep, "{base}: {help}");
        assert_eq!(help.starts_with("from Kubernetes 1.30 on, add `lifecycle: {preStop: {sleep"), !has_sleep, "{help}");
        assert_eq!(has_no_fix, !has_sleep, "{base}");
    }
    // What others have built has what they gave it.
    let (help, _) = delay("example/pond:1.2.3", &[("Dockerfile", &recipe("scratch"))]);
    assert!(help.contains("exec: {command: [sleep"), "{help}");
}

#[test]
fn a_hook_finds_no_shell_in_an_image_that_is_built_without_one() {
    let found = |image: &str, stage: &str, more: &str| {
        let hook = "lifecycle: {preStop: {exec: {command: [sh, -c, sleep 10]}}}";
        let deployment = deployment(&format!("          image: {image}\n          {hook}\n          {more}"));
        let recipe = format!("FROM golang:1 AS go\nCOPY . .\nFROM {stage}\nCOPY --from=go /tide /\nCMD [\"/tide\"]\n");
        let folder = project(&[("k8s/web.yaml", &deployment), ("k8s/service.yaml", SERVICE), ("Dockerfile", &recipe)]);
        let out = run(&folder, &["--output-format=json", "--select=prestop-needs-shell-in-image"]).1;
        serde_json::from_str::<serde_json::Value>(&out).unwrap()["diagnostics"][0].clone()
    };
    let own = "example/tide:3f2c1ab";
    for (image, base) in [(own, "scratch"), ("ghcr.io/harbour/tide:1.2.3", "gcr.io/distroless/static:nonroot")] {
        let found = found(image, base, "");
        assert_eq!(found["severity"], "warning", "{base}");
        assert_eq!(found["related"][0]["message"], format!("`Dockerfile` builds it upon `{base}`"));
    }
    for (image, stage, more) in [
        (own, "gcr.io/distroless/static:debug", ""),
        (own, "scratch\nCOPY --from=busybox /bin /bin", ""),
        (own, "scratch", "livenessProbe: {exec: {command: [sh, -c, /tide check]}}"),
        ("example/pond:1.2.3", "scratch", ""),
        ("tide:1.2.3", "scratch", ""),
        ("example/tide:1.2.3-alpine", "scratch", ""),
        ("harbour.azurecr.io/pond:1.27", "scratch", ""),
        (own, "gcr.io/distroless/base:${TAG}", ""),
        ("example/tide:1.2.3", "scratch\nCOPY --from=example/tide /etc/tide /etc/tide", ""),
    ] {
        assert!(found(image, stage, more).is_null(), "{image} {stage} {more}");
    }
}

#[test]
fn a_runbook_that_scales_to_no_pod_has_to_scale_up_itself() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 2\n  selector: {matchLabels: {app: web}}\n  \
               template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'shop.net/web:1'}]}}\n---\n\
               apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\nspec: {minReplicas: 2, maxReplicas: 9, \
               scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}\n";
    for (name, then, is_named) in [
        ("web", "kubectl apply -f web.yaml", true),
        ("$APP", "kubectl apply -f web.yaml", true),
        ("api", "kubectl apply -f web.yaml", false),
        ("web", "kubectl scale deploy/web --replicas=2", false),
    ] {
        let script = format!("kubectl scale deploy/{name} --replicas=0\n{then}\n");
        let said =
            first_finding("replicas-fight-autoscaler", &[("web.yaml", web), ("migrate.sh", &script)]).to_string();
        assert!(said.contains("edit-last-applied"), "{said}");
        assert_eq!(said.contains("if `migrate.sh` scales it to 0"), is_named, "{said}");
    }
}

#[test]
fn no_budget_is_added_in_the_way_of_a_script() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let diff = |script: &str| {
        let folder = project(&[("k8s/web.yaml", &web), ("k8s/service.yaml", SERVICE), ("scripts/deploy.sh", script)]);
        let help = run(&folder, &["--select", "missing-pdb"]).1;
        let diff = run(&folder, &["--select", "missing-pdb", "--diff", "--unsafe-fixes"]).1;
        (diff.contains("+kind: PodDisruptionBudget"), help.contains("scripts/deploy.sh"))
    };
    assert_eq!(
        diff("kubectl set image \\\n  -f $DIR/web.yaml tide=$IMAGE --local -o yaml | kubectl apply -f -\n"),
        (false, true)
    );
    for script in [
        "kubectl rollout status -f k8s/web.yaml",
        "yq -i '.a = 1' k8s/web.yaml",
        "kubectl create pdb tide",
        "jsonnet -J vendor -m k8s all.jsonnet",
    ] {
        assert_eq!(diff(script), (false, true), "{script}");
    }
    assert_eq!(diff("kubectl create pdb chat --selector app=chat\n"), (true, false));
    assert_eq!(diff("kubectl set image -f chat/web.yaml chat=$IMAGE --local\n"), (true, false));
    assert_eq!(diff("kubectl set image deploy/tide tide=$IMAGE; kubectl apply -f k8s/web.yaml\n"), (true, false));
}

#[test]
fn nothing_is_fixed_in_a_file_that_a_script_writes_anew() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (path, command, is_fixed) in [
        ("Makefile", "@curl -fsSLo k8s/web.yaml https://tide.net/web.yaml", false),
        ("k8s/Makefile", "helm template tide tide/tide >./web.yaml", false),
        ("k8s/bin/Makefile", "wget -O web.yaml https://tide.net/web.yaml", false),
        ("Makefile", "envsubst < k8s/web.yaml > web.yaml", true),
        ("Makefile", "echo $$(envsubst < k8s/web.yaml) > k8s/web.yaml", true),
        ("Makefile", "envsubst < more.txt >> k8s/web.yaml", true),
    ] {
        let script = format!("all:\n\t{command}\n");
        let folder = project(&[("k8s/web.yaml", &web), ("k8s/service.yaml", SERVICE), (path, &script)]);
        assert_eq!(run(&folder, &["--diff"]).1.contains("preStop"), is_fixed, "{command}");
    }
}

#[test]
fn settings_that_a_generator_takes_in_tell_the_stop_time() {
    let web = deployment(
        "          image: registry.tide.net/tide:1\n          command: [gunicorn, -c, /etc/tide/gunicorn.conf.py]\n          \
         volumeMounts: [{name: settings, mountPath: /etc/tide}]\n      volumes: [{name: settings, configMap: {name: tide}}]",
    );
    let folder = project(&[
        (
            "kustomization.yaml",
            "resources: [web.yaml]\nconfigMapGenerator: [{name: tide, files: [gunicorn.conf.py]}]\n",
        ),
        ("gunicorn.conf.py", "graceful_timeout = 120\n"),
        ("web.yaml", &web),
    ]);
    let (_, out, _) = run(&folder, &["--output-format", "concise"]);
    assert!(out.contains("warning[stop-time-exceeds-grace-period]"), "{out}");
}

#[test]
fn kubectl_takes_no_file_from_outside_of_the_folder() {
    let with_option = "kustomize build --load-restrictor LoadRestrictionsNone prod | kubectl apply -f -";
    for (file, command, severity) in [
        ("deploy.sh", "kubectl apply -k prod", "error"),
        ("README.md", "kubectl apply -k prod", "error"),
        ("deploy.sh", with_option, "info"),
        ("deploy.sh", &format!("# kubectl apply -k prod fails\n{with_option}"), "info"),
        ("README.md", &format!("`kubectl apply -k prod` fails. Run:\n{with_option}"), "info"),
    ] {
        let folder = project(&[
            ("prod/kustomization.yaml", "resources: [../service.yaml, ../web.yaml]\n"),
            ("service.yaml", SERVICE),
            ("web.yaml", &deployment("          image: registry.tide.net/tide:1")),
            (file, command),
        ]);
        let (_, out, _) = run(&folder, &["--select", "kustomization-refused", "--output-format", "concise"]);
        assert_eq!(out.matches("[kustomization-refused]").count(), 1, "{out}");
        assert!(out.contains(&format!("{severity}[kustomization-refused]")), "{out}");
    }
}

#[test]
fn beside_argo_cd_only_a_pipeline_is_known_to_build_without_the_option() {
    let order =
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\nspec: {source: {path: prod}}\n";
    for (file, severity) in [("README.md", "info"), (".github/workflows/ship.yml", "error")] {
        let files = [
            ("prod/kustomization.yaml", "resources: [../service.yaml]\n"),
            ("service.yaml", SERVICE),
            ("order.yaml", order),
            (file, "run: kubectl apply -k prod\n"),
        ];
        let finding = first_finding("kustomization-refused", &files);
        assert_eq!(finding["severity"], severity, "{file}");
        assert_eq!(
            finding["help"].as_str().unwrap().contains("`.github/workflows/ship.yml` has it built"),
            severity == "error"
        );
    }
}

#[test]
fn what_overlays_disagree_on_is_told_in_their_base_where_that_is_refused() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let overlay = |pods: u32| format!("resources: [../base]\nreplicas: [{{name: tide, count: {pods}}}]\n");
    let autoscaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                      spec: {minReplicas: 2, maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}}\n";
    let files = [
        ("base/kustomization.yaml", "resources: [web.yaml, service.yaml, scale.yaml, scale.yaml]\n"),
        ("base/web.yaml", &web),
        ("base/service.yaml", SERVICE),
        ("base/scale.yaml", autoscaler),
        ("dev/kustomization.yaml", &overlay(1)),
        ("prod/kustomization.yaml", &overlay(5)),
    ];
    assert_eq!(first_finding("missing-pdb", &files)["file"], "base/web.yaml");
}

#[test]
fn exec_is_only_written_into_the_script_and_in_front_of_a_program() {
    for (script, fixed) in
        [("b serve", Some("exec b serve")), ("/bin/sh /start.sh", None), ("command node", None), ("eval node", None)]
    {
        let web = deployment(&format!(
            "          image: debian:12\n          command: [/bin/sh, -c]\n          args: [{script}]"
        ));
        let (_, diff, _) = run(&project(&[("web.yaml", &web)]), &["--select=shell-wrapper-blocks-sigterm", "--diff"]);
        let added: Vec<&str> = diff.lines().filter(|line| line.starts_with("+ ")).collect();
        assert_eq!(added.len(), usize::from(fixed.is_some()), "{diff}");
        assert!(added.iter().zip(fixed).all(|(line, fixed)| line.contains(fixed)), "{diff}");
    }
}

#[test]
fn no_delay_is_written_that_would_not_last_or_would_cut_work() {
    let has_fix = |name: &str, more: &str| {
        let web = deployment(&format!(
            "          image: registry.tide.net/tide:1\n          command: [gunicorn, --graceful-timeout=12]{more}"
        ));
        first_finding("missing-prestop-delay", &[(name, &web), ("service.yaml", SERVICE)])["fix"].is_object()
    };
    assert!(has_fix("web.yaml", ""));
    assert!(!has_fix("web.generated.yaml", ""));
    assert!(!has_fix("web.yaml", "\n      nodeSelector: {cloud.google.com/gke-spot: 'true'}"));
}

#[test]
fn no_line_is_changed_that_sed_looks_for() {
    let web = deployment("          image: registry.tide.net/tide:1").replace("replicas: 3", "replicas: '2'");
    for (script, is_fixed) in [
        ("sed -i \"s/replicas: '2'/replicas: $PODS/\" k8s/web.yaml", false),
        ("sed -i \"s/replicas: '2'/replicas: $PODS/\" k8s/chat.yaml", true),
        ("sed -i \"s/tide:1/tide:$TAG/\" k8s/web.yaml", true),
    ] {
        let folder = project(&[("k8s/web.yaml", &web), ("deploy.sh", script)]);
        assert_eq!(
            run(&folder, &["--select", "wrong-type", "--diff"]).1.contains("+  replicas: 2"),
            is_fixed,
            "{script}"
        );
    }
}

#[test]
fn arguments_may_go_to_the_init_of_a_dockerfile() {
    let web = deployment("          image: registry.tide.net/site:1\n          args: [yarn, start]");
    for (entrypoint, is_found) in [("ENTRYPOINT [\"/usr/bin/dumb-init\", \"--\"]", false), ("", true)] {
        let recipe = format!("FROM node:22\nCOPY . .\n{entrypoint}\n");
        let folder = project(&[("k8s/web.yaml", &web), ("k8s/service.yaml", SERVICE), ("Dockerfile", &recipe)]);
        let said = run(&folder, &["--output-format", "concise", "--select", "package-manager-as-pid1"]).1;
        assert_eq!(said.contains("[package-manager-as-pid1]"), is_found, "{said}");
    }
}

#[test]
fn a_package_may_pass_the_signal_on() {
    let is_told = |command: &str, files: &[(&str, &str)]| {
        let own = format!("          image: example/tide:3f2c1ab\n          command: [{command}]");
        let told = told(&[&[("Dockerfile", "FROM node:26\nCOPY . .\n")], files].concat(), &own);
        told.iter().any(|it| it.starts_with("package-manager-as-pid1"))
    };
    for (command, package, is_found) in [
        ("npm, start", r#"{"scripts": {"start": "node server.js"}}"#, true),
        ("npm, run, start", r#"{"scripts": {"start": "exec node server.js"}}"#, false),
        ("yarn, start", r#"{"scripts": {"start": "exec node server.js"}}"#, true),
        ("pnpm, start", r#"{"packageManager": "pnpm@10.34.1"}"#, true),
        ("pnpm, start", r#"{"packageManager": "pnpm@12.0.0+sha512.4e"}"#, false),
        ("npm, start", r#"{"packageManager": "pnpm@12.0.0"}"#, true),
        ("yarn, start", r#"{"packageManager": "yarn@4.19.0"}"#, false),
    ] {
        assert_eq!(is_told(command, &[("package.json", package)]), is_found, "{command}: {package}");
    }
    let handed_over = [("package.json", r#"{"packageManager": "yarn@4.19.0"}"#), (".yarnrc.yml", "yarnPath: y.cjs\n")];
    assert!(is_told("yarn, start", &handed_over));
}

#[test]
fn lightship_waits_by_itself() {
    for (base, package, is_found) in
        [("node", "lightship", false), ("node", "next", true), ("golang", "lightship", true)]
    {
        let recipe = format!("FROM {base}:26\nCOPY . .\nCMD [\"./tide\"]\n");
        let package = format!(r#"{{"dependencies": {{"{package}": "9"}}}}"#);
        let told =
            told(&[("Dockerfile", &recipe), ("package.json", &package)], "          image: example/tide:3f2c1ab");
        assert_eq!(told.iter().any(|it| it.starts_with("missing-prestop-delay")), is_found, "{recipe} {package}");
    }
}

#[test]
fn an_image_is_built_from_the_package_of_its_name() {
    for (name, is_found) in [("@harbour/ledger", false), ("docs", true)] {
        let package = format!(r#"{{"name": "{name}", "dependencies": {{"lightship": "9"}}}}"#);
        let files = [("Dockerfile", "FROM node:26\nCOPY . .\nCMD [\"./run\"]\n"), ("package.json", &package)];
        let told = told(&files, "          image: ghcr.io/harbour/ledger:2.4.1");
        assert_eq!(told.iter().any(|it| it.starts_with("missing-prestop-delay")), is_found, "{name}");
    }
}

#[test]
fn a_dockerfile_may_make_bash_its_shell() {
    for (link, blocks) in [("", true), ("RUN ln -sf /bin/bash /bin/sh\n", false)] {
        let recipe = format!("FROM python:3.14\nCOPY . .\n{link}CMD gunicorn tide:app\n");
        assert_eq!(is_blocked(&told(&[("Dockerfile", &recipe)], "          image: example/tide:3f2c1ab")), blocks);
    }
}

#[test]
fn a_budget_for_an_old_cluster_has_no_new_field() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (version, has_it) in [("v1", true), ("v1beta1", false)] {
        let route = format!("apiVersion: networking.k8s.io/{version}\nkind: Ingress\nmetadata: {{name: tide}}\n");
        let folder = project(&[("k8s/web.yaml", &web), ("k8s/service.yaml", SERVICE), ("k8s/route.yaml", &route)]);
        let diff = run(&folder, &["--diff", "--unsafe-fixes", "--select", "missing-pdb"]).1;
        assert!(diff.contains("+kind: PodDisruptionBudget"), "{diff}");
        assert_eq!(diff.contains("unhealthyPodEvictionPolicy"), has_it, "{diff}");
    }
}

#[test]
fn no_fix_meets_what_only_another_program_applies() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let patches = "kustomize:\n  patches:\n  - target: {kind: Deployment, name: tide}\n    patch: lifecycle\n";
    let policy = "apiVersion: kyverno.io/v1\nspec:\n  generate:\n    kind: PodDisruptionBudget\n";
    for (rule, file, text, is_fixed) in [
        ("missing-prestop-delay", "k8s/.argocd-source.yaml", patches.to_owned(), false),
        ("missing-prestop-delay", "k8s/.argocd-source.yaml", patches.replace("tide", "chat"), true),
        ("missing-prestop-delay", "k8s/.argocd-source.yaml", patches.replace("lifecycle", "image"), true),
        ("missing-prestop-delay", "prod/tide.yaml", format!("kind: Application\n{patches}"), false),
        (
            "missing-prestop-delay",
            "prod/tide.yaml",
            format!("kind: Application\n{patches}").replace("tide", "chat"),
            true,
        ),
        (
            "missing-prestop-delay",
            "prod/order.yaml",
            format!("- op: add\n  path: /spec/patches\n  {}", patches.replace('\n', "\n  ")),
            false,
        ),
        ("missing-prestop-delay", "prod/kustomization.yaml.tpl", patches.to_owned(), false),
        ("missing-prestop-delay", "apps/tide.yaml", format!("revision: {{{{ .Values.at }}}}\n{patches}"), false),
        ("missing-prestop-delay", "terragrunt.hcl", "cluster_version = \"1.29\"\n".to_owned(), false),
        ("missing-prestop-delay", "site/_config.yml", "kubernetes_version: v1.10.0\n".to_owned(), true),
        ("missing-prestop-delay", "terragrunt.hcl", "cluster_version = \"1.33\"\n".to_owned(), true),
        ("missing-pdb", "policy.yaml", policy.to_owned(), false),
        ("missing-prestop-delay", "policy.yaml", policy.to_owned(), true),
    ] {
        let folder = project(&[("k8s/web.yaml", &web), ("k8s/service.yaml", SERVICE), (file, &text)]);
        let (_, left, said) = run(&folder, &["--select", rule, "--fix", "--unsafe-fixes"]);
        assert_eq!((said.contains("fixed 1 finding"), left.contains(file)), (is_fixed, !is_fixed), "{text}{left}");
    }
}

#[test]
fn no_fix_gets_in_the_way_of_what_a_script_does_itself() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let paused = web.replacen("\nspec:\n", "\nspec:\n  paused: true\n", 1);
    let is_fixed = |script: &str| {
        let folder = project(&[("k8s/web.yaml", &paused), ("k8s/service.yaml", SERVICE), ("deploy.sh", script)]);
        run(&folder, &["--select", "rollout-paused", "--diff", "--unsafe-fixes"]).1.contains("-  paused: true")
    };
    assert!(is_fixed("kubectl rollout resume deploy/chat\n"));
    assert!(!is_fixed("kubectl rollout resume deploy/tide\n"));
}

#[test]
fn what_kustomize_printed_is_mended_where_it_comes_from() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let mut files = vec![
        ("base/kustomization.yaml", "resources: [web.yaml, service.yaml]\n"),
        ("base/web.yaml", web.as_str()),
        ("base/service.yaml", SERVICE),
        ("prod/kustomization.yaml", "resources: [../base]\n"),
    ];
    let by_hand = format!("{web}---\n{SERVICE}");
    let printed = by_hand.replace(
        "name: tide\n          ports",
        "image: registry.tide.net/tide:1\n          name: tide\n          ports",
    );
    let printed = printed.replace("}}\n          image: registry.tide.net/tide:1", "}}");
    for (text, is_printed) in [(&printed, true), (&by_hand, false)] {
        files.push(("all/install.yaml", text));
        let finding = first_finding("missing-prestop-delay", &files);
        let severity = if is_printed { "info" } else { "warning" };
        assert_eq!((&finding["file"], &finding["severity"]), (&"all/install.yaml".into(), &severity.into()));
        let (_, alone, _) = run(&project(&files), &["--output-format=concise", "all/install.yaml"]);
        assert!(alone.contains("warning[missing-prestop-delay]"), "{alone}");
        assert_eq!(finding["fix"].is_null(), is_printed);
        assert_eq!(finding["message"].as_str().unwrap().contains("change it in `prod`"), is_printed);
        files.pop();
    }
    files.extend([("install.yaml", &*printed), ("kustomization.yaml", "resources: [install.yaml]\n")]);
    let (_, diff, _) = run(&project(&files), &["--diff", "--select=missing-prestop-delay"]);
    assert!(diff.contains("base/web.yaml") && !diff.contains("install.yaml"), "{diff}");
}

#[test]
fn no_fix_changes_a_label_that_goes_into_all_selectors() {
    let web = deployment("          image: registry.tide.net/tide:1.2.0");
    for labels in [
        "commonLabels: {app: tide, version: 1.2.0}",
        "labels: [{includeSelectors: true, pairs: {app: tide, version: 1.2.0}}]",
    ] {
        let recipe = format!("resources: [web.yaml, service.yaml]\n{labels}\n");
        let service = SERVICE.replace("selector: {app: tide}, ", "");
        let files = [("kustomization.yaml", recipe.as_str()), ("web.yaml", &web), ("service.yaml", &service)];
        let finding = first_finding("service-selects-version", &files);
        assert!(finding["severity"] == "error" && finding["fix"].is_null(), "{finding}");
    }
}

#[test]
fn no_dash_is_in_an_image_that_is_built_upon_alpine() {
    let web = deployment("          image: example/tide:3f2c1ab\n          command: [sh, -c, bin/tide]");
    for (base, is_told) in [("ruby:3.4-alpine", false), ("ruby:3.4", true)] {
        let recipe = format!("FROM {base} AS base\nFROM base\nCOPY . .\n");
        let files = [("k8s/web.yaml", &*web), ("k8s/service.yaml", SERVICE), ("Dockerfile", &recipe)];
        assert_eq!(!first_finding("shell-wrapper-blocks-sigterm", &files).is_null(), is_told, "{base}");
    }
}

#[test]
fn npm_passes_the_signal_on_where_the_image_is_built_upon_alpine() {
    let web = deployment("          image: example/tide:3f2c1ab\n          command: [npm, start]");
    for (base, severity) in [("node:24-alpine", "info"), ("node:24", "warning")] {
        let recipe = format!("FROM {base}\nCOPY . .\n");
        let files = [("k8s/web.yaml", web.as_str()), ("k8s/service.yaml", SERVICE), ("Dockerfile", &recipe)];
        assert_eq!(first_finding("package-manager-as-pid1", &files)["severity"], severity, "{base}");
    }
}

#[test]
fn a_patch_for_several_is_changed_as_far_as_all_of_them_want_it() {
    let web =
        deployment("          image: registry.tide.net/tide:1\n          lifecycle: {preStop: {sleep: {seconds: 20}}}");
    let patch = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: any}, spec: {template: {spec: {terminationGracePeriodSeconds: 20}}}}\n";
    let recipe = "resources: [web.yaml, service.yaml, other.yaml]\npatches: [{path: patch.yaml, target: {kind: Deployment|Job}}]\n";
    let alike = web.replace("tide", "ebb");
    let job = alike.replace("apps/v1", "batch/v1").replace("Deployment", "Job").replace("  replicas: 3\n", "");
    let job = job.replace("      containers:", "      restartPolicy: Never\n      containers:");
    let without_hook = job.replace("lifecycle: {preStop: {sleep: {seconds: 20}}}", "");
    for (other, is_safe) in [(&alike, true), (&job, false), (&without_hook, false)] {
        let files = [
            ("kustomization.yaml", recipe),
            ("web.yaml", &web),
            ("service.yaml", SERVICE),
            ("other.yaml", other),
            ("patch.yaml", patch),
        ];
        let diff = |more: &[&str]| {
            run(&project(&files), &[&["--select", "prestop-exceeds-grace-period", "--diff"], more].concat()).1
        };
        let made = [diff(&[]), diff(&["--unsafe-fixes"])].map(|diff| diff.contains("+++ b/patch.yaml"));
        assert_eq!(made, [is_safe, !other.contains("kind: Job") || other.contains("preStop")], "{other}");
    }
    let one = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: any}, spec: {replicas: 1}}\n";
    let beat = alike.replace("lifecycle: {preStop: {sleep: {seconds: 20}}}", "command: [celery, beat]");
    for (other, is_fixed) in [(SERVICE.replace("tide", "ebb"), true), (beat, false)] {
        let files = [
            ("kustomization.yaml", recipe),
            ("web.yaml", &web),
            ("service.yaml", SERVICE),
            ("other.yaml", &other),
            ("patch.yaml", one),
        ];
        let (_, diff, _) = run(&project(&files), &["--select", "single-replica", "--diff", "--unsafe-fixes"]);
        assert_eq!(diff.contains("replicas: 2"), is_fixed, "{other}");
    }
}

#[test]
fn no_field_gets_its_name_that_parts_what_runs_from_its_data() {
    let order = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: tide}\n\
                 spec: {source: {repoURL: 'https://example.com/shop/shop', path: apps/tide}}\n";
    let web = deployment(
        "          image: registry.tide.net/tide:1\n          volumeMounts: [{name: data, mountPath: /data, subpath: tide}]",
    );
    let files = [
        ("apps/tide/web.yaml", web.as_str()),
        ("apps/tide/kustomization.yaml", "resources: [web.yaml]\n"),
        ("clusters/eu/tide.yaml", order),
    ];
    assert_eq!(first_finding("misspelled-field", &files[..2])["fix"]["applicability"], "unsafe");
    let dropped = first_finding("misspelled-field", &files);
    assert!(dropped["fix"].is_null() && dropped["help"].as_str().unwrap().contains("its data"), "{dropped}");
}

#[test]
fn a_cluster_may_be_as_old_as_its_manifests() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let scaler = "apiVersion: autoscaling/v2beta2\nkind: HorizontalPodAutoscaler\nmetadata: {name: ebb}\n\
                  spec: {maxReplicas: 4, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: ebb}}\n";
    for (file, applicability) in [("k8s/scaler.yaml", "unsafe"), ("other/scaler.yaml", "safe")] {
        let files = [("k8s/web.yaml", web.as_str()), ("k8s/service.yaml", SERVICE), (file, scaler)];
        let delay = first_finding("missing-prestop-delay", &files);
        assert_eq!(delay["fix"]["applicability"], applicability);
        assert_eq!(delay["help"].as_str().unwrap().contains("{exec: {command:"), applicability == "unsafe", "{delay}");
        let way = "older than 1.26, name that by `--kubernetes-version`, or in a `lameduck.yaml` of its folder";
        assert!(first_finding("kind-not-served", &files)["help"].as_str().unwrap().ends_with(way));
    }
}

#[test]
fn a_cluster_may_be_as_old_as_the_readme_allows() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (readme, applicability) in [
        ("Needs Kubernetes ≥ 1.29.", "unsafe"),
        ("| Kubernetes | 1.28+ |", "unsafe"),
        ("Needs Kubernetes ≥ 1.30. Kubernetes 1.24+ has gRPC.", "safe"),
    ] {
        for (path, due) in [("README.md", applicability), ("k8s/README.md", applicability), ("old/README.md", "safe")] {
            let files = [("k8s/web.yaml", web.as_str()), ("k8s/service.yaml", SERVICE), (path, readme)];
            assert_eq!(first_finding("missing-prestop-delay", &files)["fix"]["applicability"], due, "{path}");
        }
    }
}

#[test]
fn a_version_that_somebody_names_counts_more_than_that_of_a_script() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let script = ("up", "gcloud container clusters create tide --cluster-version 1.29\n");
    let folder = project(&[("web.yaml", &web), ("service.yaml", SERVICE), script]);
    assert!(run(&folder, &["--diff"]).2.contains("`up` names Kubernetes 1.29"));
    assert!(run(&folder, &["--diff", "--kubernetes-version=1.34"]).1.contains("sleep:"));
}

#[test]
fn a_budget_keeps_the_version_that_an_old_cluster_knows() {
    let budget = "apiVersion: policy/v1beta1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                  spec: {maxUnavailable: 1, selector: {matchLabels: {app: tide}}}\n";
    for (version, is_fixed) in [("1.20", false), ("1.21", true)] {
        let script = format!("gcloud container clusters create tide --cluster-version {version}\n");
        let folder = project(&[("budget.yaml", budget), ("up", &script)]);
        assert_eq!(run(&folder, &["--diff"]).1.contains("+apiVersion: policy/v1"), is_fixed, "{version}");
    }
}

#[test]
fn no_fix_meets_a_patch_of_an_overlay_that_is_excluded() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let overlay = "resources: [../base]\npatches: [{target: {kind: Deployment, name: tide}, path: more.yaml}]\n";
    for (field, is_fixed) in [("lifecycle", false), ("env", true)] {
        let folder = project(&[
            ("lameduck.yaml", "exclude: [eu]\n"),
            ("base/kustomization.yaml", "resources: [web.yaml, service.yaml]\n"),
            ("base/web.yaml", &web),
            ("base/service.yaml", SERVICE),
            ("eu/kustomization.yaml", overlay),
            ("eu/more.yaml", &format!("- {{op: add, path: /spec/template/spec/containers/0/{field}}}\n")),
        ]);
        assert_eq!(run(&folder, &["--diff"]).1.contains("sleep:"), is_fixed, "{field}");
    }
}

#[test]
fn a_variable_that_a_script_fills_in_is_no_error() {
    let web =
        deployment("          image: tide:1\n          lifecycle: {preStop: {exec: {command: [sleep, '${DELAY}']}}}");
    for (script, severity) in [("envsubst < web.yaml > all\n", "info"), ("kubectl apply -f web.yaml\n", "error")] {
        let finding = first_finding("prestop-unexpanded-variable", &[("web.yaml", &web), ("up.sh", script)]);
        assert_eq!(finding["severity"], severity, "{script}");
    }
}

#[test]
fn a_base_that_a_script_applies_keeps_its_strategy() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let web = web.replace("replicas: 3", "replicas: 3\n  strategy: {type: Recreate}");
    for (script, is_fixed) in [("kubectl apply -k base\n", false), ("kubectl apply -k large\n", true)] {
        let files = [
            ("base/kustomization.yaml", "resources: [web.yaml, service.yaml]\n"),
            ("base/web.yaml", &web),
            ("base/service.yaml", SERVICE),
            ("large/kustomization.yaml", "resources: [../base]\n"),
            ("up.sh", script),
        ];
        assert_eq!(first_finding("recreate-downtime", &files)["fix"].is_object(), is_fixed, "{script}");
    }
}

#[test]
fn a_plain_folder_that_none_of_many_applications_names_is_an_info() {
    let order = |number| {
        format!(
            "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: app-{number}}}\n\
             spec: {{source: {{repoURL: 'https://example.com/shop/shop', path: apps/{number}}}}}\n"
        )
    };
    for (numbers, text, severity) in
        [(1..11, "", "info"), (1..3, "", "error"), (0..11, "", "error"), (1..11, "kubectl apply -f apps/0/", "error")]
    {
        let orders: String = numbers.map(order).collect();
        let files = [("orders.yaml", orders.as_str()), ("apps/0/budget.yaml", BLOCKING), ("README.md", text)];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{orders}{text}");
    }
}

#[test]
fn no_budget_is_added_that_a_patch_of_the_workload_would_hit() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let service = SERVICE.replace("name: tide", "name: front");
    for (target, is_fixed) in [("name: tide", false), ("kind: Deployment", true)] {
        let patch = format!("{{target: {{{target}}}, patch: '- {{op: add, path: /spec/replicas, value: 5}}'}}");
        let recipe = format!("resources: [web.yaml, service.yaml]\npatches: [{patch}]\n");
        let folder = project(&[("kustomization.yaml", &recipe), ("web.yaml", &web), ("service.yaml", &service)]);
        let (_, diff, _) = run(&folder, &["--diff", "--unsafe-fixes", "--select=missing-pdb"]);
        assert_eq!(diff.contains("PodDisruptionBudget"), is_fixed, "{target}");
    }
}

#[test]
fn a_cluster_that_terraform_makes_gets_a_hook_that_it_knows() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (version, hook) in [("1.29", "{preStop: {exec:"), ("1.33", "{preStop: {sleep:")] {
        let cluster = format!("cluster_version = \"{version}\"\n");
        let files = [("web.yaml", web.as_str()), ("service.yaml", SERVICE), ("infra/eks.tf", &cluster)];
        assert!(first_finding("missing-prestop-delay", &files)["help"].as_str().unwrap().contains(hook), "{version}");
        assert!(run(&project(&files), &["--diff", "--kubernetes-version=1.34"]).1.contains("sleep:"));
    }
}

#[test]
fn a_cluster_that_a_script_or_eksctl_makes_gets_a_hook_that_it_knows() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (maker, hook) in [
        (("create-cluster.sh", "gcloud container clusters create tide --cluster-version 1.29\n"), "{exec:"),
        (("cluster.yaml", "apiVersion: eksctl.io/v1alpha5\nmetadata:\n  version: '1.28'\n"), "{exec:"),
        (
            ("spot.yaml", "apiVersion: eksctl.io/v1alpha5\nkind: ClusterConfig\nmetadata:\n  version: '1.28'\n"),
            "{exec:",
        ),
        (
            ("spot.yaml", "apiVersion: eksctl.io/v1alpha5\nkind: ClusterConfig\nmetadata:\n  version: '1.33'\n"),
            "{sleep:",
        ),
        (
            ("shop.yaml", "apiVersion: kops.k8s.io/v1alpha2\nkind: Cluster\nspec: {kubernetesVersion: 1.27.9}\n"),
            "{exec:",
        ),
        (("cluster-autoscaler.yaml", "image: registry.k8s.io/autoscaling/cluster-autoscaler:v1.28.2\n"), "{exec:"),
        ((".pre-commit-config.yaml", "args: [--kubernetes-version=1.28.15]\n"), "{exec:"),
        ((".github/workflows/check.yml", "run: kubeconform -strict \\\n  -kubernetes-version 1.28.0 .\n"), "{exec:"),
        ((".github/workflows/check.yml", "run: minikube start --kubernetes-version 1.28.0\n"), "{sleep:"),
        (("kind-cluster.sh", "KUBE_VERSION=1.27\n"), "{sleep:"),
    ] {
        let finding = first_finding("missing-prestop-delay", &[("web.yaml", &web), ("service.yaml", SERVICE), maker]);
        assert!(finding["help"].as_str().unwrap().contains(hook), "{finding}");
    }
}

#[test]
fn the_hooks_of_a_folder_tell_the_version_for_that_folder() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (folder, hook) in [("tide", "{exec:"), ("other", "{sleep:")] {
        let hooks = format!("{folder}/.pre-commit-config.yaml");
        let files = [
            ("tide/web.yaml", &*web),
            ("tide/service.yaml", SERVICE),
            (&hooks, "args: [--kubernetes-version=1.28.15]\n"),
        ];
        assert!(first_finding("missing-prestop-delay", &files)["help"].as_str().unwrap().contains(hook), "{folder}");
    }
}

#[test]
fn a_proxy_waits_by_itself_with_generated_settings_too() {
    let web = deployment(
        "          image: registry.tide.net/tide:1\n          volumeMounts: [{name: site, mountPath: /etc/site}]\n      volumes: [{name: site, configMap: {name: site}}]",
    );
    for (file, text, waits) in
        [("haproxy.cfg", "grace 25s", true), ("Caddyfile", "shutdown_delay 20s", true), ("Caddyfile", ":80", false)]
    {
        let recipe =
            format!("resources: [web.yaml, service.yaml]\nconfigMapGenerator: [{{name: site, files: [{file}]}}]\n");
        let folder =
            project(&[("kustomization.yaml", &recipe), ("web.yaml", &web), ("service.yaml", SERVICE), (file, text)]);
        assert_eq!(run(&folder, &["--diff"]).1.contains("sleep:"), !waits, "{text}");
    }
}

#[test]
fn no_sleep_is_written_that_a_webhook_would_drop() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (chart, is_fixed) in [("castai-agent", true), ("castai-pod-node-lifecycle", false)] {
        let addon = format!("chart: {chart}\n");
        let folder = project(&[("web.yaml", &web), ("service.yaml", SERVICE), ("addon.yaml", &addon)]);
        assert_eq!(run(&folder, &["--diff"]).1.contains("sleep:"), is_fixed, "{chart}");
        let files = [("web.yaml", &*web), ("service.yaml", SERVICE), ("castai.yaml", &addon)];
        let help = first_finding("missing-prestop-delay", &files)["help"].to_string();
        assert_eq!(help.contains("sleep: {"), is_fixed, "{help}");
    }
}

#[test]
fn nothing_follows_a_command_in_its_line() {
    let database = deployment("          image: postgres:16").replace("replicas: 3", "replicas: 1");
    let order = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: db}\n\
                 spec: {source: {path: k8s}, syncPolicy: {syncOptions: [ServerSideApply=true]}}\n";
    let finding = first_finding("database-without-volume", &[("k8s/db.yaml", &database), ("order.yaml", order)]);
    assert!(finding["help"].as_str().unwrap().contains("null}}}'\nmount the volume"), "{finding}");
}

#[test]
fn a_start_script_hands_on_the_arguments_of_the_manifest() {
    let web =
        deployment("          image: example/tide\n          command: [./docker/start.sh, --graceful-timeout, '90']");
    let script = ("docker/start.sh", "#!/bin/sh\nexec gunicorn tide:app \"$@\"\n");
    let finding =
        first_finding("stop-time-exceeds-grace-period", &[("web.yaml", &web), ("service.yaml", SERVICE), script]);
    assert!(finding["message"].as_str().unwrap().contains("90 s"), "{finding}");
}

#[test]
fn a_program_in_bin_is_a_script_if_its_first_line_says_so() {
    let web = deployment("          image: example/tide\n          command: [./bin/queue]");
    for (shell, recipe, is_read) in
        [("sh", "Dockerfile", true), ("ruby", "Dockerfile", false), ("sh", "tools/Dockerfile", false)]
    {
        let script = format!("#!/usr/bin/env {shell}\nbun run queue.ts\necho done\n");
        let folder = project(&[("web.yaml", &web), (recipe, "FROM oven/bun\n"), ("bin/queue", &script)]);
        let (_, report, _) = run(&folder, &["--select=shell-wrapper-blocks-sigterm", "--output-format=json"]);
        assert_eq!(report.contains("in `bin/queue`, line 2"), is_read, "{report}");
    }
}

#[test]
fn a_repository_is_called_as_its_origin_whatever_its_folder() {
    let recipe = ("Dockerfile", "FROM debian:12\nCOPY . .\nCMD bin/migrate && bin/serve; echo done\n");
    for (url, image, is_own) in [
        ("https://github.com/harbour/tide.git", "ghcr.io/harbour/tide:1.2.0", true),
        ("git@github.com:harbour/tide", "tide:latest", true),
        ("git@github.com:harbour/tomcat", "tomcat:latest", false),
        ("https://github.com/harbour/ebb", "ghcr.io/harbour/tide:1.2.0", false),
        ("/srv/mirrors/tide", "ghcr.io/harbour/tide:1.2.0", false),
    ] {
        let settings = format!("[core]\n\tbare = false\n[remote \"origin\"]\n\turl = {url}\n");
        let told = told(&[recipe, (".git/config", &settings)], &format!("          image: {image}"));
        assert_eq!(is_blocked(&told), is_own, "{url}: {told:?}");
    }
}

#[test]
fn argo_cd_may_apply_what_no_script_applies() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}, maxReplicas: 9}\n";
    let web = deployment("          image: registry.tide.net/tide:1");
    for (script, is_named) in [("kubectl get pods\n", true), ("kubectl apply -f .\n", false)] {
        let files = [("web.yaml", &*web), ("scaler.yaml", scaler), ("deploy.sh", script)];
        let help = first_finding("replicas-fight-autoscaler", &files)["help"].to_string();
        assert_eq!(help.contains("if Argo CD applies it"), is_named, "{help}");
        assert_eq!(help.contains("unless it ignores a field in a list"), is_named, "{help}");
    }
}

#[test]
fn definitions_from_the_network_bring_no_budget() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (file, is_missed) in [("crds.yaml", true), ("install.yaml", false)] {
        let recipe = format!("resources: [web.yaml, service.yaml, 'https://example.com/{file}']\n");
        let folder = project(&[("web.yaml", &web), ("service.yaml", SERVICE), ("kustomization.yaml", &recipe)]);
        assert_eq!(run(&folder, &["--output-format=concise"]).1.contains("missing-pdb"), is_missed, "{file}");
    }
}

#[test]
fn an_overlay_that_deletes_a_workload_has_nothing_against_its_fix() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: tide}\n$patch: delete\n";
    let folder = project(&[
        ("base/kustomization.yaml", "resources: [web.yaml, service.yaml]\n"),
        ("base/web.yaml", &web),
        ("base/service.yaml", SERVICE),
        ("eu/kustomization.yaml", "resources: [../base]\n"),
        ("us/kustomization.yaml", "resources: [../base]\npatches: [{path: patch.yaml}]\n"),
        ("us/patch.yaml", patch),
    ]);
    let (_, diff, _) = run(&folder, &["--diff", "--unsafe-fixes"]);
    assert!(diff.contains("preStop:") && !diff.contains("PodDisruptionBudget"), "{diff}");
}

#[test]
fn no_budget_is_added_beside_one_in_a_script() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (label, is_added) in [("tide", false), ("ebb", true)] {
        let script = format!(
            "kubectl apply -f - <<END\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: one}}\n\
             spec: {{minAvailable: 1, selector: {{matchLabels: {{app: {label}}}}}}}\nEND\nkubectl rollout status deploy/tide\n"
        );
        let folder = project(&[("web.yaml", &web), ("service.yaml", SERVICE), ("scripts/setup.sh", &script)]);
        let (_, diff, said) = run(&folder, &["--diff", "--unsafe-fixes", "--select", "missing-pdb"]);
        assert_eq!((diff.contains("PodDisruptionBudget"), said.contains("setup.sh")), (is_added, !is_added));
    }
}

#[test]
fn no_budget_is_added_that_argo_may_not_apply() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (group, is_added) in [("apps", false), ("*", true)] {
        let allowed = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: AppProject\nmetadata: {{name: tide}}\n\
             spec: {{namespaceResourceWhitelist: [{{group: '{group}', kind: '*'}}]}}\n"
        );
        let folder = project(&[("web.yaml", &web), ("service.yaml", SERVICE), ("argo/project.yaml", &allowed)]);
        let (_, diff, said) = run(&folder, &["--diff", "--unsafe-fixes", "--select", "missing-pdb"]);
        assert_eq!((diff.contains("PodDisruptionBudget"), said.contains("has to allow")), (is_added, !is_added));
    }
}

#[test]
fn nobody_misses_a_budget_in_a_cluster_of_one_node() {
    let web = deployment("          image: registry.tide.net/tide:1");
    let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: all}\nspec: {path: ./apps}\n";
    let stray = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                 spec: {maxUnavailable: 1, selector: {matchLabels: {app: tied}}}\n";
    for (order, opening, severity) in [
        (order, "# Tide\n\nA single-node [k3s](https://k3s.io) cluster.\n", "info"),
        (order, "All runs on a single K3s node.\n", "info"),
        (order, "A single k3s server and four agents.\n", "warning"),
        (order, "Staging is a single-node k3s cluster.\n", "warning"),
        (order, "A single-node Redis on Kubernetes.\n", "warning"),
        ("", "Try it on a single-node k3s cluster.\n", "warning"),
    ] {
        let files =
            [("apps/web.yaml", &*web), ("apps/service.yaml", SERVICE), ("all.yaml", order), ("README.md", opening)];
        assert_eq!(first_finding("missing-pdb", &files)["severity"], severity, "{opening}");
        let idle = first_finding("pdb-selects-nothing", &[&files[..], &[("apps/budget.yaml", stray)]].concat());
        assert_eq!(idle["fix"].is_null(), severity == "info", "{opening}");
    }
}

#[test]
fn volumes_do_not_move_in_a_k3s_that_a_script_installs() {
    let web = deployment(
        "          image: registry.tide.net/tide:1\n          volumeMounts: [{name: files, mountPath: /srv}]\n      \
         volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]",
    );
    let claim =
        "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: files}\nspec: {accessModes: [ReadWriteOnce]}\n";
    let installs = "curl -sfL https://get.k3s.io | sh -\n";
    for (script, text, other, severity) in [
        ("lib/k3s.sh", installs, "lib/dns.sh", "info"),
        ("lib/k3s.sh", installs, "lib/longhorn.sh", "warning"),
        ("lib/k3s-dev.sh", installs, "lib/dns.sh", "warning"),
        ("lib/k3s.sh", "k3s ctr images ls\n", "lib/dns.sh", "warning"),
    ] {
        let files = [("prod/web.yaml", &*web), ("prod/claim.yaml", claim), (script, text), (other, "true\n")];
        assert_eq!(first_finding("rwo-volume-blocks-surge", &files)["severity"], severity, "{script} {other}");
    }
}

#[test]
fn a_missing_file_outside_of_a_kustomization_would_be_refused_too() {
    let recipe = "resources: [service.yaml]\nconfigMapGenerator: [{name: tide, files: [../tide.properties]}]\n";
    let finding =
        first_finding("kustomization-refused", &[("prod/kustomization.yaml", recipe), ("prod/service.yaml", SERVICE)]);
    assert!(finding["help"].as_str().unwrap().contains("to a file within this folder"), "{finding}");

    let recipe = format!("{recipe}patches: [{{path: ../patch.yaml}}]\n");
    let files = [("prod/kustomization.yaml", &*recipe), ("prod/service.yaml", SERVICE), ("patch.yaml", SERVICE)];
    let finding = first_finding("kustomization-refused", &files);
    assert!(finding["help"].as_str().unwrap().starts_with("correct the path, or"), "{finding}");
}

#[test]
fn nobody_builds_a_copy_from_which_secrets_were_cut() {
    for (name, severity) in [("***REMOVED***", "info"), ("ebb", "error")] {
        let recipe = format!("resources: [service.yaml, web-{name}.yaml]\n");
        let files = [("kustomization.yaml", &*recipe), ("service.yaml", SERVICE)];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity);
    }
}

#[test]
fn a_container_that_others_share_by_an_anchor_is_left_to_its_author() {
    let web = deployment(
        "          image: registry.tide.net/tide:1\n      initContainers:\n        - {<<: *tide, name: ebb, readinessProbe: null}",
    );
    let web = web.replace("- name: tide", "- &tide\n          name: tide");
    let (_, out, _) =
        run(&project(&[("web.yaml", &web), ("service.yaml", SERVICE)]), &["--select", "missing-prestop-delay"]);
    assert!(out.contains("others share it by an anchor"), "{out}");
}

#[test]
fn lines_that_are_cut_off_an_object_are_no_reason_to_drop_the_file() {
    let cut = format!("{SERVICE}---\n  type: NodePort\n  type: ClusterIP\n");
    let files = [("kustomization.yaml", "resources: [service.yaml]\n"), ("service.yaml", &*cut)];
    let finding = first_finding("kustomization-refused", &files);
    assert!(finding["help"].as_str().unwrap().contains("a `---` parts them"), "{finding}");
}

#[test]
fn patches_in_the_old_form_are_told_together() {
    let recipe = "resources: [service.yaml]\npatches: [one.yaml, two.yaml]\n";
    let files =
        [("kustomization.yaml", recipe), ("service.yaml", SERVICE), ("one.yaml", SERVICE), ("two.yaml", SERVICE)];
    let finding = first_finding("kustomization-refused", &files);
    assert_eq!(finding["help"], "write `path: one.yaml`, and `path:` before the other files, too");
}

#[test]
fn make_writes_the_webhooks_of_an_operator() {
    for (recipe, severity) in [("manifests: controller-gen\n", "info"), ("all:\n", "error")] {
        let files = [
            ("config/webhook/kustomization.yaml", "resources: [manifests.yaml, service.yaml]\n"),
            ("config/webhook/service.yaml", SERVICE),
            ("Makefile", recipe),
        ];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity);
    }
}

#[test]
fn a_filtered_mirror_lacks_files_on_purpose() {
    for (opening, code) in [("A filtered mirror of a private repository.\n", 0), ("A private mirror of images.\n", 1)] {
        let folder = project(&[("README.md", opening), ("till/kustomization.yaml", "resources: [keys.sops.yaml]\n")]);
        assert_eq!(run(&folder, &[]).0, code, "{opening}");
    }
}

#[test]
fn the_samples_of_an_operator_are_examples_whatever_its_readme_says() {
    for (folder, severity) in [("config/samples", "info"), ("config/default", "error")] {
        let (readme, recipe) = (format!("Run `kubectl apply -k {folder}/`.\n"), format!("{folder}/kustomization.yaml"));
        let files = [("README.md", &*readme), (&recipe, "resources: [tide.yaml]\n")];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity, "{folder}");
    }
}

#[test]
fn an_object_that_is_pasted_below_a_kustomization_ends_its_build() {
    let recipe = format!("kind: Kustomization\nresources: [service.yaml]\n{BLOCKING}");
    let files = [("kustomization.yaml", &*recipe), ("service.yaml", SERVICE)];
    assert_eq!(first_finding("kustomization-refused", &files)["severity"], "error");
    assert!(first_finding("misspelled-field", &files).is_null());
}

#[test]
fn a_dockerfile_tells_uwsgi_to_end() {
    let web = deployment("          image: example/tide:3f2c1ab\n          command: [uwsgi, --http, ':8080']");
    for (line, reloads) in [("", true), ("ENV UWSGI_DIE_ON_TERM=1", false), ("STOPSIGNAL SIGINT", false)] {
        let recipe = format!("FROM python:3.12\nCOPY . .\n{line}\n");
        let (_, report, _) =
            run(&project(&[("k8s/web.yaml", &web), ("tide/Dockerfile", &recipe)]), &["--output-format=concise"]);
        assert_eq!(report.contains("[uwsgi-sigterm-reload]"), reloads, "{line}");
    }
}

#[test]
fn kluctl_writes_the_file_of_its_chart() {
    for (output, severity) in [("", "info"), ("  output: other.yaml\n", "error")] {
        let order = format!("helmChart:\n  chartName: tide\n{output}");
        let files =
            [("tide/helm-chart.yaml", &*order), ("tide/kustomization.yaml", "resources: [helm-rendered.yaml]\n")];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity, "{output}");
    }
}

#[test]
fn programs_complete_their_fragments() {
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: build}\nspec: {containers: [{name: NAME}, {name: maven, image: maven}]}\n";
    for (path, name, severity) in
        [("pod.yaml", "tide", "error"), ("pod.yaml", "jnlp", "info"), ("src/main/jkube/pod.yaml", "tide", "info")]
    {
        let finding = first_finding("object-rejected", &[(path, &pod.replace("NAME", name))]);
        assert_eq!(finding["severity"], severity, "{path} {name}");
    }
}

#[test]
fn airflow_drops_what_it_does_not_know_of_its_pod() {
    for (name, severity) in [("base", "info"), ("tide", "error")] {
        let pod = format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: task}}\nspec:\n  ttlSecondsAfterFinished: 300\n  containers:\n    \
             - name: {name}\n      image: apache/airflow:2.10.5\n      env: [{{name: AIRFLOW__CORE__EXECUTOR, value: a}}]\n"
        );
        assert_eq!(first_finding("misspelled-field", &[("pod.yaml", &pod)])["severity"], severity, "{name}");
    }
}

#[test]
fn a_missing_file_may_be_written_first_or_be_a_value() {
    let finding = |item: &str| {
        let recipe = format!("configMapGenerator: [{{name: tide, files: [{item}]}}]\n");
        let files = [("k8s/kustomization.yaml", &*recipe), ("deploy.sh", "tar -czf k8s/site.tar.gz site\n")];
        first_finding("kustomization-refused", &files)
    };
    assert_eq!(finding("site.tar.gz")["severity"], "info");
    assert_eq!(finding("other.tar.gz")["severity"], "error");
    assert!(finding("PORT=3000")["help"].as_str().unwrap().contains("`literals`"));
}

#[test]
fn a_server_side_apply_needs_another_step_before_replicas_go() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                  spec: {maxReplicas: 8, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}}\n";
    let web = deployment("          image: example/tide:1");
    for (program, folder, is_said) in [("kubectl", "k8s", true), ("$KUBE", "k8s", true), ("kubectl", "crds", false)] {
        let script = format!("{program} apply --server-side -f {folder}\n");
        let files = [("k8s/web.yaml", &*web), ("k8s/scaler.yaml", scaler), ("deploy.sh", &script)];
        let finding = first_finding("replicas-fight-autoscaler", &files);
        assert_eq!(finding["help"].as_str().unwrap().contains("another field manager"), is_said, "{folder}");
    }
}

#[test]
fn a_script_that_installs_argo_cd_leaves_the_applying_to_it() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                  spec: {maxReplicas: 8, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}}\n";
    let web = deployment("          image: example/tide:1");
    for (what, is_said) in [("-f k8s", false), ("-n argocd -f apps", true), ("-f https://shop.net/dns.yaml", true)] {
        let script = format!("kubectl apply {what}\n");
        let files = [("k8s/web.yaml", &*web), ("k8s/scaler.yaml", scaler), ("deploy.sh", &script)];
        let finding = first_finding("replicas-fight-autoscaler", &files);
        assert_eq!(finding["help"].as_str().unwrap().contains("`ignoreDifferences`"), is_said, "{what}");
    }
}

#[test]
fn nobody_drains_a_trial_whose_image_is_loaded_by_hand() {
    let web = deployment("          image: tidal/tide:latest") + "---\n" + BLOCKING;
    for (folder, tag, severity) in [("dev", "latest", "info"), ("dev", "e2e", "error"), ("k8s", "latest", "error")] {
        let script = format!("up:\n\tk3d image import tidal/tide:{tag} -c tide\n");
        let files = [(&*format!("{folder}/web.yaml"), &*web), ("Makefile", &script)];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{folder} {tag}");
    }
}

#[test]
fn a_chart_is_no_resource() {
    let files = [
        ("k8s/kustomization.yaml", "resources: [../tide]\n"),
        ("tide/Chart.yaml", "apiVersion: v2\nname: tide\nversion: 1.0.0\n"),
    ];
    assert!(first_finding("kustomization-refused", &files)["help"].as_str().unwrap().contains("`helmCharts`"));
}

#[test]
fn cloud_deploy_fills_in_the_number_before_its_comment() {
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                  spec: {minAvailable: 1, selector: {matchLabels: {app: tide}}}\n";
    for (line, is_silent) in [("replicas: 1", false), ("replicas: 1 # from-param: ${replicas}", true)] {
        let web = deployment("          image: example/tide:1").replace("replicas: 3", line);
        let finding = first_finding("pdb-blocks-eviction", &[("web.yaml", &web), ("budget.yaml", budget)]);
        assert_eq!(finding.is_null(), is_silent, "{line}");
    }
}

#[test]
fn no_sleep_is_run_in_a_part_that_is_built_without_one() {
    for (part, is_fixed) in [("api", false), ("till", false), ("web", true)] {
        let web = deployment(&format!("          image: 1.dkr.ecr.eu-west-1.amazonaws.com/harbour-{part}:3f2c1ab"));
        let folder = project(&[
            ("web.yaml", &web),
            ("service.yaml", SERVICE),
            ("Dockerfile.api", "FROM gcr.io/distroless/static\nCOPY api /\nENTRYPOINT [\"/api\"]\n"),
            ("Dockerfile.till", "ARG BASE=scratch\nFROM ${BASE}\nCOPY till /\nENTRYPOINT [\"/till\"]\n"),
            ("Dockerfile.web", "FROM debian:13\nCOPY web /\nENTRYPOINT [\"/web\"]\n"),
        ]);
        let (_, diff, _) = run(&folder, &["--diff", "--unsafe-fixes", "--kubernetes-version", "1.28"]);
        assert_eq!(diff.contains("sleep"), is_fixed, "{part}");
    }
}

#[test]
fn a_heading_may_say_that_its_file_is_out_of_use() {
    for (heading, severity) in [
        ("This file is kept for reference.", "info"),
        ("REFERENCE ONLY. Not deployed.", "info"),
        ("DEPRECATED: no longer applied.", "info"),
        ("Use the others. This file is\n# retained for reference.", "info"),
        ("Once it had two pods. Kept for reference: their sizes.", "error"),
        ("This file is no longer applied by hand.", "error"),
        ("This file is no longer applied manually; the pipeline does it.", "error"),
        ("The old amount is kept for reference.", "error"),
    ] {
        let budget = format!("# {heading}\n{BLOCKING}");
        let files = [("web.yaml", &*deployment("          image: example/tide:1")), ("pdb.yaml", &budget)];
        assert_eq!(first_finding("pdb-blocks-eviction", &files)["severity"], severity, "{heading}");
        let diff = run(&project(&files), &["--diff", "--unsafe-fixes", "--select", "pdb-blocks-eviction"]).1;
        assert_eq!(diff.is_empty(), severity == "info", "{heading}");
    }
}

#[test]
fn a_heading_may_say_of_each_budget_that_it_is_meant_to_block() {
    for (heading, errors) in
        [("Both hold sessions. They deliberately block drains.", 0), ("This deliberately blocks drains.", 1)]
    {
        let budgets = format!("# {heading}\n{BLOCKING}---\n{}", BLOCKING.replace("tide", "pond"));
        let web = deployment("          image: example/tide:1");
        let folder =
            project(&[("tide.yaml", &web), ("pond.yaml", &web.replace("tide", "pond")), ("pdb.yaml", &budgets)]);
        let report = run(&folder, &["--select", "pdb-blocks-eviction", "--output-format", "concise"]).1;
        assert_eq!(
            [report.matches("error[").count(), report.matches("info[").count()],
            [errors, 2 - errors],
            "{report}"
        );
    }
}

#[test]
fn a_slip_in_a_path_is_named() {
    for (written, meant) in [(".tide.yaml", "tide.yaml"), ("../services", "../service")] {
        let files = [
            ("apps/prod/kustomization.yaml", &*format!("resources: [{written}]\n")),
            ("apps/prod/tide.yaml", BLOCKING),
            ("apps/service/kustomization.yaml", "resources: [ebb.yaml]\n"),
            ("apps/service/ebb.yaml", BLOCKING),
        ];
        assert_eq!(
            first_finding("kustomization-refused", &files)["help"],
            format!("write `{meant}`, if that is meant")
        );
    }
}

/// All fixes for a missing delay in a cluster without the kubelet's `sleep`, for an image beside some Dockerfiles.
fn delay_in_old_cluster(image: &str, recipes: &[(&str, &str)]) -> String {
    let web = deployment(&format!("          image: {image}"));
    let folder = project(&[&[("k8s/web.yaml", web.as_str()), ("k8s/service.yaml", SERVICE)], recipes].concat());
    run(&folder, &["--diff", "--unsafe-fixes", "--select=missing-prestop-delay", "--kubernetes-version=1.28"]).1
}

#[test]
fn no_sleep_is_called_in_an_image_that_one_of_several_dockerfiles_builds_bare() {
    for (base, has_sleep) in [("scratch", false), ("debian", true)] {
        let recipe = format!("FROM {base}\nCOPY pond /pond\nENTRYPOINT [\"/pond\"]\n");
        let tools = ("tools/Dockerfile", "FROM debian\nCOPY . .\nCMD [\"ebb\"]\n");
        let diff = delay_in_old_cluster("example/pond:3f2c1ab", &[("server/Dockerfile", &recipe), tools]);
        assert_eq!(diff.contains("sleep"), has_sleep, "{base}: {diff}");
    }
}

#[test]
fn a_stage_for_developers_gives_the_last_one_no_sleep() {
    for (stage, has_sleep) in [("development", false), ("worker", true)] {
        let recipe = format!("FROM golang AS {stage}\nCOPY . .\nCMD [\"air\"]\nFROM scratch\nENTRYPOINT [\"/tide\"]\n");
        let diff = delay_in_old_cluster("example/tide:3f2c1ab", &[("Dockerfile", &recipe)]);
        assert_eq!(diff.contains("sleep"), has_sleep, "{stage}: {diff}");
    }
}

#[test]
fn an_old_flux_stands_for_a_cluster_without_the_sleep_of_the_kubelet() {
    let web = deployment("          image: registry.tide.net/tide:1");
    for (version, is_native) in [("0.41.2", false), ("2.2.3", false), ("2.3.0", true), ("2.10.1", true)] {
        let flux = format!("---\n# This manifest was generated by flux. DO NOT EDIT.\n# Flux Version: v{version}\n");
        let folder =
            project(&[("k8s/web.yaml", &web), ("k8s/service.yaml", SERVICE), ("flux/gotk-components.yaml", &flux)]);
        let (_, diff, _) = run(&folder, &["--diff", "--select=missing-prestop-delay"]);
        assert_eq!(diff.contains("seconds: 10"), is_native, "{version}: {diff}");
    }
}

#[test]
fn a_delay_may_be_built_into_the_image() {
    const SETTINGS: &str = "src/main/resources/application.properties";
    let recipe = |more: &str| format!("FROM eclipse-temurin:25\nCOPY . .\n{more}\nCMD [\"java\"]\n");
    for (more, settings, delays) in [
        ("ENV SHUTDOWN_DELAY=15s", "", true),
        ("ENV SHUTDOWN_DELAY=0", "", false),
        ("", "quarkus.shutdown.delay-enabled=true\nquarkus.shutdown.delay=15s\n", true),
        ("", "quarkus.shutdown.delay=15s\n", false),
    ] {
        let files = [("Dockerfile", &*recipe(more)), ("pom.xml", "<project/>"), (SETTINGS, settings)];
        assert_eq!(told(&files, "          image: example/tide:3f2c1ab").is_empty(), delays, "{more}{settings}");
    }
}

#[test]
fn the_way_around_a_package_manager_works() {
    let help = |settings: &str, command: &str| {
        let files = [("Dockerfile", "FROM node:26\nCOPY . .\n"), (".yarnrc.yml", settings)];
        told(&files, &format!("          image: example/tide:3f2c1ab\n          command: {command}")).concat()
    };
    assert!(help("yarnPath: yarn.cjs\n", "[yarn, start]").contains("`node -r ./.pnp.cjs`"));
    assert!(help("nodeLinker: node-modules\n", "[yarn, start]").contains("`node_modules/.bin/`"));
    assert!(help("", "[npm, start]").contains("with npm 10.9"));
    let behind_shell = help("", "[sh, -c, 'migrate && npm start']");
    assert!(behind_shell.contains("start the program itself") && !behind_shell.contains("with npm 10.9"));
}

#[test]
fn an_image_may_end_in_what_its_dockerfile_builds() {
    let (blocks, other) = ("FROM python:3.13-slim\nCOPY . .\nCMD bin/tide | tee log\n", "FROM debian\nCMD [\"ebb\"]\n");
    let origin = "[remote \"origin\"]\n\turl = https://git.example.com/harbour/tides-app.git\n";
    let files = [("web/dockerfile", blocks), ("jobs/Dockerfile", other), (".git/HEAD", ""), (".git/config", origin)];
    let own = "          image: harbour.azurecr.io/tides-web:1.4";
    assert!(is_blocked(&told(&files, own)));
    let second = deployment(&own.replace("tides", "ebb")).replace("tide", "ebb");
    assert!(!is_blocked(&told(&[&files[..], &[("k8s/ebb.yaml", &second)]].concat(), own)));
    assert!(!is_blocked(&told(&files, "          image: harbour.azurecr.io/mirror/kafka-web:1.4")));
}

#[test]
fn a_script_without_an_ending_may_be_in_any_folder() {
    let recipe = "FROM ruby:3.4-alpine\nCOPY . .\nCMD [\"./docker/scripts/run\"]\n";
    let own = "          image: example/tide:3f2c1ab";
    assert!(is_blocked(&told(&[("Dockerfile", recipe), ("docker/scripts/run", LAST)], own)));
    assert!(!is_blocked(&told(&[("Dockerfile", recipe), ("docker/scripts/run", HANDS_OVER)], own)));
}

#[test]
fn a_name_may_have_a_placeholder_of_the_heading_in_small_letters() {
    let job = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: import-tenant_id}\n\
               spec: {template: {spec: {restartPolicy: Never, containers: [{name: import, image: 'tide/import:1'}]}}}\n";
    for (heading, severity) in [("# Replace TENANT_ID first.\n", "info"), ("# It reads TENANT_ID_FILE.\n", "error")] {
        let found = first_finding("object-rejected", &[("job.yaml", &format!("{heading}{job}"))]);
        assert_eq!(found["severity"], severity, "{heading}");
    }
}
