//! What the source code of a project, and the scripts that ship it, say about its manifests.

use crate::beside::first_finding;
use crate::charts::{begin_chart, print};

const WEB: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: tide, namespace: prod}
spec:
  replicas: 1
  selector: {matchLabels: {app: tide}}
  template:
    metadata: {labels: {app: tide}}
    spec:
      containers: [{name: tide, image: 'example/tide:3f2c1ab', ports: [{containerPort: 8080}]}]
";

const SERVICE: &str = "\
apiVersion: v1
kind: Service
metadata: {name: tide, namespace: prod}
spec: {type: LoadBalancer, selector: {app: tide}, ports: [{port: 8080}]}
";

const IN_SHELL: &str = "FROM ruby:3.4\nCOPY . .\nENTRYPOINT [\"./start.sh\"]\n";
const START: &str = "#!/bin/sh\nbin/migrate\nbin/tide --port 8080\n";

#[test]
fn a_second_pod_would_start_the_same_jobs() {
    const SPRING: &str = "<groupId>org.springframework.boot</groupId>";
    for (base, manifest, text, code, has_clock) in [
        ("node", "package.json", r#"{"dependencies": {"@nestjs/schedule": "6"}}"#, "", true),
        ("node", "package.json", r#"{"dependencies": {"cron-parser": "5"}}"#, "", false),
        ("python", "requirements.txt", "APScheduler==3.11\n", "", true),
        ("python", "requirements.txt", "flask # no apscheduler\n", "", false),
        ("golang", "go.mod", "require github.com/robfig/cron/v3 v3.0.1\n", "", true),
        ("golang", "go.mod", "require github.com/robfig/cron/v3 v3.0.1 // indirect\n", "", false),
        ("eclipse-temurin", "pom.xml", SPRING, "@EnableScheduling\n@Scheduled\n", true),
        ("eclipse-temurin", "pom.xml", SPRING, "@EnableScheduling\n", false),
        ("eclipse-temurin", "pom.xml", SPRING, "// @EnableScheduling\n@Scheduled\n", false),
        ("eclipse-temurin", "pom.xml", &format!("{SPRING} shedlock-spring"), "@EnableScheduling\n@Scheduled\n", false),
    ] {
        let recipe = format!("FROM {base}\nCOPY . .\nCMD [\"./tide\"]\n");
        let manifests = [("k8s/web.yaml", WEB), ("k8s/service.yaml", SERVICE)];
        let files = [&manifests[..], &[("Dockerfile", &recipe), (manifest, text), ("src/Tide.java", code)]].concat();
        let found = first_finding("single-replica", &files);
        assert_eq!(found.to_string().contains("by a clock"), has_clock, "{text} {code}: {found}");
        assert_eq!(found["severity"], if has_clock { "info" } else { "warning" }, "{text} {code}");
    }
}

#[test]
fn a_program_in_java_needs_no_dockerfile_for_its_clock() {
    for (folder, severity) in [("tide", "info"), ("reports", "warning")] {
        let (build, code) = (format!("{folder}/build.gradle"), format!("{folder}/src/Tide.java"));
        let files = [
            ("k8s/web.yaml", WEB),
            ("k8s/service.yaml", SERVICE),
            (&build, "plugins { id 'org.springframework.boot'; id 'com.google.cloud.tools.jib' }\n"),
            (&code, "@EnableScheduling\n@Scheduled\n"),
        ];
        assert_eq!(first_finding("single-replica", &files)["severity"], severity, "{folder}");
    }
}

#[test]
fn a_clock_may_be_that_of_another_program() {
    let recipe = "FROM python\nCOPY . .\nCMD [\"./tide\"]\n";
    let told = WEB.replace("ports:", "args: [web], ports:");
    for (web, other) in [(WEB, "reports/Dockerfile"), (&told, "README.md")] {
        let files = [
            ("k8s/web.yaml", web),
            ("k8s/service.yaml", SERVICE),
            ("tide/Dockerfile", recipe),
            (other, recipe),
            ("requirements.txt", "apscheduler\n"),
        ];
        assert_eq!(first_finding("single-replica", &files)["severity"], "warning", "{other}");
    }
}

#[test]
fn no_overlay_changes_a_script() {
    let web = WEB.replace("replicas: 1", "replicas: 3");
    let other = "resources: [../base]\npatches: [{target: {kind: Deployment}, patch: '[{op: add, \
                 path: /spec/template/spec/containers/0/command, value: [bin/tide]}]'}]\n";
    let files = [
        ("Dockerfile", IN_SHELL),
        ("start.sh", START),
        ("k8s/base/kustomization.yaml", "resources: [web.yaml, service.yaml]\n"),
        ("k8s/base/web.yaml", &web),
        ("k8s/base/service.yaml", SERVICE),
        ("k8s/eu/kustomization.yaml", "resources: [../base]\n"),
        ("k8s/us/kustomization.yaml", other),
    ];
    let help = first_finding("shell-wrapper-blocks-sigterm", &files)["help"].to_string();
    assert!(help.contains("`start.sh`, line 3") && !help.contains("overlays"), "{help}");
}

#[test]
fn the_image_that_helm_create_left_stands_for_the_only_one() {
    for (image, port, is_own) in
        [("nginx:1.16.0", "8080", true), ("nginx:1.0", "8080", true), ("nginx:1.16.0", "80", false)]
    {
        let Some((project, write)) = begin_chart("chart") else { return };
        let web = format!("{WEB}---\n{SERVICE}").replace("example/tide:3f2c1ab", image).replace("8080", port);
        for (path, text) in
            [(".git/HEAD", ""), ("Dockerfile", IN_SHELL), ("start.sh", START), ("chart/templates/web.yaml", &web)]
        {
            write(path, text);
        }
        let said = print(project.path(), &["--output-format=json", "--select=shell-wrapper-blocks-sigterm"]);
        assert_eq!(String::from_utf8_lossy(&said).contains("`start.sh`, line 3"), is_own, "{port}");
    }
}

#[test]
fn set_image_drops_a_field_that_the_server_would_refuse() {
    let web = WEB.replace("replicas:", "MinReadySeconds: 5\n  replicas:");
    for (path, severity) in [
        ("k8s/web.yaml", "warning"),
        ("k8s/${NAME}.yaml", "warning"),
        ("jobs/$NAME.yaml", "error"),
        ("k8s/$SITE/jobs/$NAME.yaml", "error"),
    ] {
        let script = format!("kubectl set image -f {path} tide=$IMAGE --local -o yaml | kubectl apply -f -\n");
        let found = first_finding("misspelled-field", &[("k8s/web.yaml", &web), ("ship.sh", &script)]);
        assert_eq!(found["severity"], severity, "{path}");
    }
}

#[test]
fn a_folder_whose_files_are_applied_one_by_one_is_not_built() {
    for (readme, severity) in [
        ("kubectl apply -f web.yaml\nhelm install queue far/queue -f values.yaml\n", "info"),
        ("kubectl apply -f web.yaml\n", "error"),
    ] {
        let files = [
            ("k8s/queue/kustomization.yaml", "resources: [web.yaml, values.yaml]\n"),
            ("k8s/queue/web.yaml", WEB),
            ("k8s/queue/values.yaml", "size: 3\n"),
            ("k8s/queue/README.md", readme),
            ("k8s/README.md", "helm install queue far/queue\n"),
            ("k8s/prod/kustomization.yaml", "resources: []\n"),
            ("ship.sh", "kubectl apply -k k8s/prod\nkubectl kustomize \"$1\"\n"),
        ];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity, "{readme}");
    }
}

#[test]
fn a_chart_may_call_itself_past() {
    for (folder, severity) in [("charts/tide", "info"), ("charts/legacy-tide", "error")] {
        let Some((project, write)) = begin_chart(folder) else { return };
        write(&format!("{folder}/README.md"), "# Legacy tide chart.\n");
        write(&format!("{folder}/templates/web.yaml"), &WEB.replace("{labels: {app: tide}}", "{labels: {app: ebb}}"));
        let said = print(project.path(), &["--output-format=concise", "--select=object-rejected"]);
        assert!(String::from_utf8_lossy(&said).contains(&format!("{severity}[object-rejected]")), "{folder}");
    }
}

#[test]
fn a_dockerfile_starts_a_package_manager() {
    let web = format!("{WEB}---\n{SERVICE}").replace("replicas: 1", "replicas: 3");
    let package = r#"{"scripts": {"start": "node server.js"}}"#;
    for (base, command, severity) in [
        ("node:26-slim", r#"["npm", "start", "--workspace", "api"]"#, None),
        ("node:26-slim", r#"["npm", "start"]"#, Some("warning")),
        ("node:26-alpine", r#"["npm", "start"]"#, Some("info")),
        ("node:26-slim", r#"["node", "server.js"]"#, None),
    ] {
        let recipe = format!("FROM {base}\nCOPY . .\nCMD {command}\n");
        let found = first_finding(
            "package-manager-as-pid1",
            &[("k8s/web.yaml", &web), ("Dockerfile", &recipe), ("package.json", package)],
        );
        assert_eq!(found["severity"].as_str(), severity, "{recipe}");
        assert_eq!(found.to_string().contains("`Dockerfile:3` starts `npm`"), severity.is_some(), "{found}");
    }
}
