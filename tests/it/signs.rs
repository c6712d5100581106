//! What the settings of other programs in a project change about its manifests.

use crate::beside::first_finding;
use crate::cli::{project, run};

const TIDE: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: tide}
spec:
  replicas: 1
  selector: {matchLabels: {app: tide}}
  template:
    metadata:
      labels: {app: tide, sidecar.istio.io/inject: 'true'}
      annotations: {sidecar.istio.io/nativeSidecar: 'false'}
    spec:
      containers:
        - name: tide
          image: registry.example.com/tide:1.4
          lifecycle: {preStop: {sleep: {seconds: 20}}}
---
apiVersion: v1
kind: Service
metadata: {name: tide}
spec: {selector: {app: tide}, ports: [{port: 8080}]}
";

/// A rule is silent beside some settings, and speaks where one word of them is another.
fn assert_silenced(rule: &str, more: &str, settings: &str, (word, other): (&str, &str)) {
    let manifests = format!("{TIDE}---\n{more}");
    let speaks =
        |text: &str| !first_finding(rule, &[("k8s/tide.yaml", &manifests), ("tools/own.yaml", text)]).is_null();
    assert!(!speaks(settings), "{settings}");
    assert!(speaks(&settings.replace(word, other)), "{other} in {settings}");
}

#[test]
fn replicas_that_another_program_writes_are_unknown() {
    for settings in [
        "#@overlay/match by=overlay.subset({\"metadata\": {\"name\": \"tide\"}})\n---\nspec:\n  replicas: 3\n",
        "kind: Deploy\ntype: kubernetes\nspec:\n  patchResources:\n    - name: tide\n      patch: {spec: {replicas: 3}}\n",
        "kind: ConfigTemplate\nconfigs: [{spec: {patchResources: [{name: tide, patch: {spec: {replicas: 3}}}]}}]\n",
        "apiVersion: policy.karmada.io/v1alpha1\nkind: OverridePolicy\nspec:\n  resourceSelectors: [{name: tide}]\n  \
         overrideRules: [{overriders: {plaintext: [{path: /spec/replicas, value: 3}]}}]\n",
    ] {
        assert_silenced("single-replica", "", settings, ("tide", "ebb"));
        assert_silenced("single-replica", "", settings, ("replicas", "minReadySeconds"));
        if settings.contains("replicas: 3") {
            assert_silenced("single-replica", "", settings, ("replicas: 3", "replicas: 1"));
        }
    }
}

#[test]
fn kapp_leaves_the_number_of_an_autoscaler() {
    let autoscaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                      spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}}\n";
    let settings = "apiVersion: kapp.k14s.io/v1alpha1\nkind: Config\nrebaseRules:\n- path: [spec, replicas]\n  type: copy\n  \
                    sources: [existing, new]\n  resourceMatchers: [{allMatcher: {}}]\n";
    for change in [
        ("existing, new", "new, existing"),
        ("allMatcher: {}", "kindNamespaceNameMatcher: {name: ebb}"),
        ("allMatcher: {}", "apiVersionKindMatcher: {kind: MachineDeployment}"),
    ] {
        assert_silenced("replicas-fight-autoscaler", autoscaler, settings, change);
    }
}

#[test]
fn a_whole_mesh_drains_as_it_is_installed() {
    for (line, change) in [
        ("terminationDrainDuration: 25s", ("25s", "10s")),
        ("terminationDrainDuration: 25s", ("termination", "# termination")),
        ("proxyMetadata: {EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true'}", ("true", "false")),
    ] {
        let settings = format!("meshConfig:\n  defaultConfig:\n    {line}\n");
        assert_silenced("mesh-drain-shorter-than-prestop", "", &settings, change);
    }
}

#[test]
fn a_template_of_terraform_or_ansible_may_be_the_budget() {
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: tide\n";
    let several = TIDE.replace("replicas: 1", "replicas: 3");
    for (path, is_read) in [("k8s/pdb.tftpl", true), ("k8s/pdb.j2", true), ("k8s/pdb.txt", false)] {
        assert_eq!(
            first_finding("missing-pdb", &[("k8s/tide.yaml", &several), (path, budget)]).is_null(),
            is_read,
            "{path}"
        );
    }
}

/// Two pods without a delay.
fn undelayed() -> String {
    let lines = TIDE.lines().filter(|line| !line.contains("lifecycle"));
    lines.collect::<Vec<_>>().join("\n").replace("replicas: 1", "replicas: 2").replace("'true'", "'false'")
}

/// What is said of these, below a heading and beside another file.
fn missing_delay(heading: &str, other: (&str, &str)) -> serde_json::Value {
    let tide = undelayed();
    first_finding("missing-prestop-delay", &[("k8s/web/tide.yaml", &format!("{heading}\n{tide}\n")), other])
}

#[test]
fn nobody_relies_on_a_project_that_is_not_for_production() {
    for (said, severity) in [("This project is not for production.", "info"), ("This project is a shop.", "warning")] {
        assert_eq!(missing_delay("", ("README.md", said))["severity"], severity);
    }
}

#[test]
fn the_download_of_a_release_gets_no_fix() {
    for (words, has_fix) in [("From:", false), ("first apply", true)] {
        let heading = format!("# {words} https://example.com/tide/releases/download/v1.4/tide.yaml");
        assert_eq!(missing_delay(&heading, ("README.md", ""))["fix"].is_object(), has_fix);
    }
}

#[test]
fn the_cluster_of_an_old_ingress_above_may_know_no_sleep() {
    let ingress = "apiVersion: networking.k8s.io/v1beta1\nkind: Ingress\nmetadata: {name: ebb}\nspec: {}\n";
    let three = ["ebb", "flow", "surf"].map(|name| ingress.replace("ebb", name)).join("---\n");
    for (path, text, applicability) in
        [("k8s/in.yaml", ingress, "unsafe"), ("other/in.yaml", ingress, "safe"), ("other/in.yaml", &three, "unsafe")]
    {
        assert_eq!(missing_delay("", (path, text))["fix"]["applicability"], applicability, "{path}: {text}");
    }
}

#[test]
fn an_old_ingress_tells_nothing_of_another_project() {
    let ingress = "apiVersion: networking.k8s.io/v1beta1\nkind: Ingress\nmetadata: {name: ebb}\nspec: {}\n";
    let three = ["ebb", "flow", "surf"].map(|name| ingress.replace("ebb", name)).join("---\n");
    let tide = undelayed();
    let files = [
        ("shop/.git/HEAD", ""),
        ("shop/k8s/in.yaml", &three),
        ("shop/k8s/tide.yaml", &tide),
        ("shop2/.git/HEAD", ""),
        ("shop2/k8s/tide.yaml", &tide),
    ];
    let (_, out, _) = run(&project(&files), &["--diff", "--select", "missing-prestop-delay", "shop", "shop2"]);
    assert!(out.contains("shop2/k8s/tide.yaml") && !out.contains("shop/k8s/tide.yaml"), "{out}");
}

#[test]
fn an_error_that_is_an_info_says_why() {
    let budget = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                  spec: {minAvailable: 1, selector: {matchLabels: {app: tide}}}\n";
    for (path, image, excuse) in [
        ("k8s/tide.yaml", "registry.example.com", None),
        ("archive/tide.yaml", "registry.example.com", Some("nothing seems to apply this")),
        ("k8s/tide.yaml", "ghcr.io/your-org", Some("the image is still to be filled in")),
        ("k8s/tide.yaml", "localhost:5000", Some("this seems to run on somebody's own machine")),
    ] {
        let text = TIDE.replace("registry.example.com", image) + budget;
        let finding = first_finding("pdb-blocks-eviction", &[(path, &text)]);
        let said = finding["message"].as_str().unwrap().split_once("; only an info, as ").map(|(_, why)| why);
        assert_eq!((said, finding["severity"] == "info"), (excuse, excuse.is_some()), "{finding}");
    }
}

#[test]
fn no_budget_is_added_beside_that_of_another_version() {
    let tide = undelayed().replace("{name: tide}", "{name: tide, namespace: sea}") + "\n";
    let budget = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: guard, namespace: sea}\n\
                  spec: {maxUnavailable: 1, selector: {matchLabels: {app: tide}}}\n";
    for (namespace, has_fix) in [("sea", false), ("lake", true)] {
        let guarded = format!("{tide}{budget}").replace("sea", namespace);
        let files = [
            ("k8s/next/kustomization.yaml", "resources: [tide.yaml]\n"),
            ("k8s/next/tide.yaml", &tide),
            ("k8s/production/kustomization.yaml", "resources: [tide.yaml]\n"),
            ("k8s/production/tide.yaml", &guarded),
        ];
        let finding = first_finding("missing-pdb", &files);
        assert_eq!((finding.is_object(), finding["fix"].is_object()), (true, has_fix), "{namespace}");
    }
}

#[test]
fn a_diff_says_why_a_fix_is_left_out() {
    let tide =
        undelayed().replace("        - name: tide", "        - name: tide\n          ports: [{containerPort: 8080}]");
    let route = route_of_traefik("tide.shop.net");
    let (_, out, said) = run(&project(&[("vendor/tide.yaml", &format!("{tide}\n---\n{route}"))]), &["--diff"]);
    assert!(out.is_empty() && said.contains("to fix by hand: the file was copied from its makers"), "{out}{said}");
}

#[test]
fn a_template_of_thymeleaf_is_no_broken_manifest() {
    for (name, is_broken) in [("[(${name})]-web", false), ("[tide, {web", true)] {
        let text = TIDE.replace("metadata: {name: tide}", &format!("metadata:\n  name: {name}"));
        assert_eq!(first_finding("syntax-error", &[("k8s/tide.yaml", &text)]).is_object(), is_broken);
    }
}

#[test]
fn a_list_that_a_patch_fills_may_name_any_folder() {
    for (elements, severity) in [("[]", "error"), ("[{path: clusters/prod}]", "info")] {
        let set = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {{name: apps}}\nspec:\n  \
             generators:\n  - list:\n      elements: {elements}\n  template:\n    spec:\n      source:\n        path: '{{{{path}}}}'\n"
        );
        let files = [
            ("all.yaml", &*order("all", "clusters/prod")),
            ("clusters/prod/kustomization.yaml", "resources: [set.yaml]\n"),
            ("clusters/prod/set.yaml", &set),
            ("apps/tide/kustomization.yaml", "resources: [tide.yaml]\n"),
        ];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity);
    }
}

fn order(name: &str, path: &str) -> String {
    format!(
        "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: {name}\nspec:\n  source:\n    path: {path}\n"
    )
}

#[test]
fn an_overlay_that_a_document_names_is_not_left_over() {
    for delivered in ["k8s", "k8s/overlays/eu"] {
        for (readme, severity) in [("kubectl apply -k k8s/overlays/us\n", "error"), ("", "info")] {
            let files = [
                ("order.yaml", &*order("tide", delivered)),
                (&format!("{delivered}/kustomization.yaml"), "resources: [tide.yaml]\n"),
                (&format!("{delivered}/tide.yaml"), TIDE),
                ("k8s/overlays/us/kustomization.yaml", "resources: [ebb.yaml]\n"),
                ("README.md", readme),
            ];
            assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity, "{delivered}");
        }
    }
}

#[test]
fn a_template_of_an_application_names_a_folder_too() {
    let folders = (0..10).map(|number| format!("apps/shop-{number}"));
    let orders = folders.clone().map(|folder| order(&folder[5..], &folder)).collect::<String>();
    let shops: Vec<String> = folders.map(|folder| folder + "/tide.yaml").collect();
    let broken = TIDE.replace("replicas: 1", "replicas: one");
    for (path, severity) in [("apps/ebb", "error"), ("apps", "error"), ("apps/flood", "info")] {
        let template = order("{{ .Chart.Name }}-ebb", path);
        let mut files = vec![("orders.yaml", &*orders), ("more/ebb.yaml", &template), ("apps/ebb/ebb.yaml", &broken)];
        files.extend(shops.iter().map(|path| (path.as_str(), TIDE)));
        assert_eq!(first_finding("wrong-type", &files)["severity"], severity);
    }
}

/// How Traefik leads clients to `tide`.
fn route_of_traefik(host: &str) -> String {
    format!(
        "apiVersion: traefik.io/v1alpha1\nkind: IngressRoute\nmetadata: {{name: tide}}\nspec:\n  routes:\n    \
         - match: Host(`{host}`) && PathPrefix(`/api`)\n      services: [{{name: tide, port: 8080}}]\n"
    )
}

#[test]
fn clients_come_by_traefik_unless_its_host_is_one_at_home() {
    for (host, severity) in [("tide.shop.net", "warning"), ("tide.lan", "info")] {
        let files = [("production/tide.yaml", TIDE), ("production/route.yaml", &route_of_traefik(host))];
        assert_eq!(first_finding("single-replica", &files)["severity"], severity, "{host}");
    }
}

#[test]
fn several_public_pods_in_production_count_among_many_single_ones() {
    let tide = TIDE.replace("replicas: 1", "replicas: 2").replace("lifecycle", "# lifecycle");
    let other = |number| tide.replace("replicas: 2", "replicas: 1").replace("tide", &format!("ebb-{number}"));
    let all = [tide.clone(), route_of_traefik("tide.shop.net")].into_iter().chain((0..12).map(other));
    let text = all.collect::<Vec<_>>().join("---\n");
    for (path, severity) in [("production/all.yaml", "warning"), ("k8s/all.yaml", "info")] {
        assert_eq!(first_finding("missing-prestop-delay", &[(path, &text)])["severity"], severity, "{path}");
    }
    let text =
        text.replace("replicas: 1", "replicas: 2").replace("# life", "livenessProbe: {tcpSocket: {port: 8080}} #");
    assert_eq!(first_finding("missing-prestop-delay", &[("k8s/all.yaml", &text)])["severity"], "warning");
}

#[test]
fn a_folder_that_flux_finds_or_a_set_names_is_not_left_over() {
    let flux = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\n\
                spec: {path: ./PATH, sourceRef: {kind: GitRepository, name: flux-system}}\n";
    let set = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: apps}\nspec:\n  \
               generators: [{list: {elements: [{name: ebb}]}}]\n  template:\n    metadata: {name: '{{name}}'}\n    \
               spec: {source: {repoURL: 'https://git.shop.net/shop', path: './PATH/{{name}}'}}\n";
    for (told, path, severity) in [(flux, "apps", "error"), (set, "apps", "error"), (flux, "others", "info")] {
        let files = [
            ("first.yaml", &*order("tide", "tide")),
            ("second.yaml", &told.replace("PATH", path)),
            ("tide/kustomization.yaml", "resources: [tide.yaml]\n"),
            ("tide/tide.yaml", TIDE),
            ("apps/ebb/kustomization.yaml", "resources: [ebb.yaml]\n"),
        ];
        assert_eq!(first_finding("kustomization-refused", &files)["severity"], severity, "{told}");
    }
}

#[test]
fn the_dashboard_of_traefik_makes_no_home_lab() {
    let own = route_of_traefik("traefik.localhost").replace("tide, port: 8080", "api@internal, kind: TraefikService");
    let files = [("k8s/tide.yaml", &*TIDE.replace("replicas: 1", "replicas: 3")), ("k8s/route.yaml", &own)];
    assert_eq!(first_finding("missing-pdb", &files)["severity"], "warning");
}

#[test]
fn nothing_is_fixed_in_a_folder_that_is_called_generated() {
    let tide = TIDE.replace("replicas: 1", "replicas: 3");
    for (path, has_fix) in [("k8s/tide.yaml", true), ("k8s/generated/tide.yaml", false)] {
        assert_eq!(first_finding("missing-pdb", &[(path, &tide)])["fix"].is_object(), has_fix, "{path}");
    }
}

#[test]
fn overlays_with_labels_of_their_own_each_need_their_selector() {
    let spread = "      topologySpreadConstraints:\n        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, \
                  whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {part: old}}}\n      containers:";
    let tide = TIDE.replace("replicas: 1", "replicas: 3").replace("      containers:", spread);
    let overlay =
        |part| format!("resources: [../base]\nlabels: [{{includeTemplates: true, pairs: {{part: {part}}}}}]\n");
    for (part, differs) in [("us", true), ("eu", false)] {
        let files = [
            ("base/kustomization.yaml", "resources: [tide.yaml]\n"),
            ("base/tide.yaml", &tide),
            ("eu/kustomization.yaml", &overlay("eu")),
            ("us/kustomization.yaml", &overlay(part)),
        ];
        let found = first_finding("spread-selector-mismatch", &files);
        assert_eq!(found["help"].as_str().unwrap().contains("in each overlay"), differs, "{found}");
    }
}

#[test]
fn the_address_that_counts_is_the_one_that_an_overlay_has() {
    let tide = TIDE.replace("replicas: 1", "replicas: 3").replace("registry.example.com/tide:1.4", "ghcr.io/shop/tide");
    for (written, patched, severity) in [
        ("tide.local", "tide.shop.net", "warning"),
        ("tide.example.com", "tide.shop.net", "warning"),
        ("tide.local", "tide.example.com", "info"),
    ] {
        let overlay = format!(
            "resources: [../base]\npatches:\n- target: {{kind: IngressRoute}}\n  patch: |\n    \
             - {{op: replace, path: /spec/routes/0/match, value: 'Host(`{patched}`)'}}\n"
        );
        let files = [
            ("base/kustomization.yaml", "resources: [tide.yaml, route.yaml]\n"),
            ("base/tide.yaml", &tide),
            ("base/route.yaml", &route_of_traefik(written)),
            ("production/kustomization.yaml", &overlay),
        ];
        assert_eq!(first_finding("missing-pdb", &files)["severity"], severity, "{written} {patched}");
    }
}

#[test]
fn an_old_storage_class_has_its_line() {
    let class = "kind: StorageClass\napiVersion: storage.k8s.io/v1beta1\nmetadata: {name: fast}\nprovisioner: disks\n";
    assert_eq!(first_finding("kind-not-served", &[("k8s/class.yaml", class)])["line"], 2);
}

#[test]
fn a_kustomization_above_the_overlay_for_production_is_left_over() {
    let spoiled = |base| format!("resources: [{base}]\nlabels: [{{includeTemplates: true, pairs: {{app: all}}}}]\n");
    let sound = "resources: [../../base]\n";
    for (overlay, readme, severity) in
        [(sound, "", "info"), (sound, "    kubectl apply -k k8s\n", "error"), (&spoiled("../../base"), "", "error")]
    {
        let files = [
            ("README.md", readme),
            ("order.yaml", &order("tide", "k8s/overlays/production")),
            ("k8s/kustomization.yaml", &spoiled("base")),
            ("k8s/base/kustomization.yaml", "resources: [tide.yaml]\n"),
            ("k8s/base/tide.yaml", TIDE),
            ("k8s/overlays/production/kustomization.yaml", overlay),
        ];
        assert_eq!(first_finding("object-rejected", &files)["severity"], severity, "{overlay}{readme}");
    }
}

#[test]
fn the_proxies_of_a_recent_istio_outlast_their_pods() {
    let tide = TIDE
        .replace("sidecar.istio.io/nativeSidecar: 'false'", "proxy.istio.io/config: 'terminationDrainDuration: 5s'");
    for settings in [
        "kind: HelmRelease\nspec: {chart: {spec: {chart: istiod, version: 1.28.1}}}\n",
        "kind: Application\nspec:\n  sources:\n    - {chart: other, targetRevision: 1.2.0}\n    - {chart: istiod, targetRevision: '1.28.*'}\n",
        "releases: [{name: mesh, chart: istio/istiod, version: 1.28.0}]\n",
        "apiVersion: install.istio.io/v1alpha1\nkind: IstioOperator\nspec:\n  tag: 1.28.0\n",
    ] {
        for (version, is_silent) in [("1.28", true), ("1.26", false)] {
            let files = [("k8s/tide.yaml", &*tide), ("tools/own.yaml", &settings.replace("1.28", version))];
            assert_eq!(first_finding("mesh-drain-shorter-than-prestop", &files).is_null(), is_silent, "{files:?}");
        }
        let patch = "metadata: {name: istiod}\nspec: {chart: {spec: {version: 1.25.2}}}\n";
        let files = [("k8s/tide.yaml", &*tide), ("tools/own.yaml", settings), ("prod/patch.yaml", patch)];
        assert!(first_finding("mesh-drain-shorter-than-prestop", &files).is_object(), "{settings}");
    }
}

#[test]
fn an_old_istio_may_be_told_to_make_native_sidecars() {
    let tide = TIDE
        .replace("sidecar.istio.io/nativeSidecar: 'false'", "proxy.istio.io/config: 'terminationDrainDuration: 5s'");
    for (value, is_silent) in [("true", true), ("false", false)] {
        let settings = format!("pilot:\n  env:\n    ENABLE_NATIVE_SIDECARS: '{value}'\n");
        let found =
            first_finding("mesh-drain-shorter-than-prestop", &[("k8s/tide.yaml", &tide), ("mesh.yaml", &settings)]);
        assert_eq!(found.is_null(), is_silent, "{value}");
    }
}

#[test]
fn an_old_argo_rollouts_knows_no_sleep() {
    let lines: Vec<&str> = TIDE.lines().filter(|line| !line.contains("lifecycle")).collect();
    let rollout = lines.join("\n").replace("apps/v1", "argoproj.io/v1alpha1").replace("Deployment", "Rollout");
    let rollout = rollout.replace("replicas: 1", "replicas: 3");
    for (settings, old, new) in [
        ("dependencies: [{name: argo-rollouts, repository: argo, version: V}]\n", "2.35.3", "2.36.0"),
        ("urls: [https://github.com/argoproj/argo-rollouts/releases/download/V/install.yaml]\n", "v1.6.6", "v1.10.0"),
    ] {
        for (version, handler) in [(old, "{exec: "), (new, "{sleep: ")] {
            let files = [("k8s/tide.yaml", &*rollout), ("tools/own.yaml", &settings.replace('V', version))];
            let found = first_finding("missing-prestop-delay", &files);
            assert!(found["help"].as_str().unwrap().contains(handler), "{version}: {found}");
        }
    }
}

#[test]
fn argo_cd_ignores_replicas_in_all_applications_that_respect_that() {
    let more = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}}\n";
    let settings = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: tide}\n\
                    spec: {source: {path: k8s}, syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}}\n---\n\
                    apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cm}\ndata:\n  \
                    resource.customizations.ignoreDifferences.apps_Deployment: |\n    jsonPointers:\n    - /spec/replicas\n";
    for change in [("=true", "=false"), ("_Deployment", "_StatefulSet"), ("/replicas", "/paused")] {
        assert_silenced("replicas-fight-autoscaler", more, settings, change);
    }
    let old =
        settings.replace(".ignoreDifferences.apps_Deployment: |", ": |\n   apps/Deployment:\n    ignoreDifferences: |");
    assert_silenced("replicas-fight-autoscaler", more, &old, ("/Deployment", "/StatefulSet"));
    let weights = "  resource.customizations.ignoreDifferences.networking.istio.io_VirtualService: |\n    \
                   jqPathExpressions:\n    - .spec.http[].route[].weight\n";
    let (manifests, both) = (format!("{TIDE}---\n{more}"), settings.replace("=true", "=false") + weights);
    let found = first_finding("replicas-fight-autoscaler", &[("k8s/tide.yaml", &manifests), ("argo.yaml", &both)]);
    assert!(found["help"].as_str().unwrap().contains("would freeze each list"), "{found}");
    let entry = "ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}], syncPolicy";
    let own = settings.split("---").next().unwrap().replace("syncPolicy", entry);
    assert_silenced("replicas-fight-autoscaler", more, &own, ("group: apps, ", ""));
}

#[test]
fn a_pipeline_that_applies_on_the_server_cannot_change_to_recreate() {
    let redis = TIDE
        .replace("registry.example.com/tide:1.4", "redis:7\n          volumeMounts: [{name: data, mountPath: /data}]")
        .replace("      containers:", "      volumes: [{name: data, hostPath: {path: /srv/tide}}]\n      containers:");
    for (option, is_said) in [("--server-side", true), ("--wait", false)] {
        let script = format!("kubectl apply -f k8s {option}\n");
        let found = first_finding("shared-data-folder", &[("k8s/tide.yaml", &redis), ("deploy.sh", &script)]);
        assert_eq!(found["help"].as_str().unwrap().contains(" patch "), is_said, "{found}");
    }
}

#[test]
fn no_fix_adds_a_budget_beside_one_of_terraform() {
    let several = TIDE.replace("replicas: 1", "replicas: 3");
    for (resource, is_added) in [("pod_disruption_budget_v1", false), ("config_map", true)] {
        let block = format!("resource \"kubernetes_{resource}\" \"tide\" {{\n}}\n");
        let folder = project(&[("k8s/tide.yaml", &several), ("infra/main.tf", &block)]);
        let (_, diff, _) = run(&folder, &["--diff", "--unsafe-fixes", "--select", "missing-pdb"]);
        assert_eq!(diff.contains("PodDisruptionBudget"), is_added, "{resource}");
    }
}

#[test]
fn a_container_that_a_patch_leaves_without_an_image_is_one_finding() {
    let rollout = TIDE.replace("apps/v1", "argoproj.io/v1alpha1").replace("Deployment", "Rollout");
    let patch = "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: tide}\n\
                 spec: {template: {spec: {containers: [{name: tide, IMAGE}]}}}\n";
    for (field, is_lost) in [("args: [--fast]", true), ("image: 'registry.example.com/tide:2'", false)] {
        let files = [
            ("kustomization.yaml", "resources: [tide.yaml]\npatches: [{path: patch.yaml}]\n"),
            ("tide.yaml", &rollout),
            ("patch.yaml", &patch.replace("IMAGE", field)),
        ];
        let (_, out, _) = run(&project(&files), &["--output-format", "concise"]);
        let said = ["[patch-without-effect]", "[missing-prestop-delay]"].map(|rule| out.contains(rule));
        assert_eq!(said, [is_lost, !is_lost], "{out}");
    }
}

#[test]
fn an_older_copy_of_an_application_does_not_write_replicas() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}, maxReplicas: 9}\n";
    let plain = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: tide}\nspec:\n  \
                 source: {path: k8s}\n  destination: {name: in-cluster, namespace: sea}\n";
    let keeping = "  syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}\n  \
                   ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}]\n";
    let renamed = plain.replace("tide", "ebb").replace("name: in-cluster", "server: https://kubernetes.default.svc");
    let orders = format!("{plain}---\n{renamed}{keeping}");
    for elsewhere in
        [("in-cluster", "eu"), ("svc, namespace: sea", "svc, namespace: lake"), ("k8s}", "k8s, plugin: {}}")]
    {
        assert_silenced("replicas-fight-autoscaler", scaler, &orders, elsewhere);
    }

    let elsewhere =
        format!("{plain}{keeping}").replace("k8s", "other").replace("[Respect", "[ServerSideApply=true, Respect");
    let files = [("k8s/tide.yaml", &*format!("{TIDE}---\n{scaler}")), ("app.yaml", &elsewhere)];
    let finding = first_finding("replicas-fight-autoscaler", &files);
    assert!(finding["help"].as_str().unwrap().contains("if Argo CD does not apply this"), "{finding}");
}

#[test]
fn flux_leaves_replicas_that_it_is_told_to_ignore() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}, maxReplicas: 9}\n";
    let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: tide}\n\
                 spec:\n  path: ./k8s\n  ignore:\n    - paths: [/spec/replicas]\n      target: {kind: Deployment}\n";
    assert_silenced("replicas-fight-autoscaler", scaler, order, ("kind: Deployment", "kind: StatefulSet"));
}

#[test]
fn flux_may_apply_any_folder_by_the_top_or_a_variable() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\n\
                  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}, maxReplicas: 9}\n";
    let manifests = format!("{}---\n{scaler}", TIDE.replace("replicas: 1", "replicas: 3"));
    for (path, is_by_flux) in [("./", true), ("'./apps/${ENV}'", true), ("./infra", false)] {
        let orders = [path, "./infra"].map(|path| crate::applied::flux(path, "")).join("---\n");
        for recipe in ["apps/prod/kustomization.yaml", "notes.txt"] {
            let files = [
                ("sync.yaml", &*orders),
                ("infra/space.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: infra}\n"),
                ("apps/prod/tide.yaml", &manifests),
                (recipe, "resources: [tide.yaml]\n"),
            ];
            let finding = first_finding("replicas-fight-autoscaler", &files);
            assert_eq!(finding["help"].as_str().unwrap().contains("else Flux leaves"), is_by_flux, "{path} {recipe}");
        }
    }
}

#[test]
fn a_proxy_config_lets_the_proxies_wait() {
    let config = "apiVersion: networking.istio.io/v1beta1\nkind: ProxyConfig\nmetadata: {name: all}\n\
                  spec:\n  environmentVariables:\n    EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true'\n";
    assert_silenced("mesh-drain-shorter-than-prestop", "", config, ("'true'", "'false'"));
}

#[test]
fn an_error_is_an_info_where_a_command_takes_it_away() {
    let budget = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                  spec: {minAvailable: 1, selector: {matchLabels: {app: tide}}}\n";
    let (guarded, nameless) = (format!("{TIDE}{budget}"), TIDE.replacen("{name: tide}", "{name: appName}", 1));
    let part = TIDE.replace("  selector: {matchLabels: {app: tide}}\n", "");
    let hooked = TIDE.replace("{sleep: {seconds: 20}}", "{exec: {command: [sleep, $WAIT]}}");
    let worded = guarded.replace("minAvailable: 1", "minAvailable: fewest");
    let (blocks, open) = ("pdb-blocks-eviction", guarded.replace("  replicas: 1\n", ""));
    for (rule, manifests, command, (word, other)) in [
        ("object-rejected", &nameless, "sed -i 's|appName|tide|g' k8s/tide.yaml", ("appName", "version")),
        ("object-rejected", &nameless, "sed -i s/appName/tide/ k8s/tide.yaml", ("tide.yaml", "ebb.yaml")),
        ("object-rejected", &part, "kubectl patch deploy tide --patch-file k8s/tide.yaml", ("--patch-file", "-f")),
        (blocks, &guarded, "sed -i 's/replicas: 1/replicas: 3/' k8s/*.yaml", ("replicas: 3", "replicas: 0")),
        (blocks, &guarded, "sed -i 's/replicas: 1/replicas: 3/' k8s/*.yaml", ("k8s", "dev")),
        (blocks, &guarded, "cd k8s && sed -i 's/replicas: 1/replicas: 3/' tide.yaml", ("k8s", "dev")),
        (blocks, &guarded, "kubectl autoscale deploy/tide --min=3 --max=9", ("min=3", "min=1")),
        ("pdb-rejected", &worded, "sed -i s/fewest/$PODS/ k8s/tide.yaml", ("fewest", "tide")),
        (blocks, &guarded, "sed -i \"s/replicas: 1/replicas: $PODS/\" k8s/tide.yaml", ("$PODS", "${PODS:-1}")),
        (blocks, &open, "kubectl scale deploy/tide --replicas=3", ("tide", "ebb")),
        (blocks, &guarded, "kustomize edit set replicas tide=3", ("tide", "ebb")),
        ("prestop-unexpanded-variable", &hooked, "envsubst < k8s/tide.yaml", ("tide", "ebb")),
    ] {
        for (script, severity) in [(command, "info"), (&command.replace(word, other), "error")] {
            let found = first_finding(rule, &[("k8s/tide.yaml", manifests), ("deploy.sh", script)]);
            assert_eq!(found["severity"], severity, "{script}");
        }
    }
    let versioned = TIDE.replace("{app: tide", "{version: 1.4.0, app: tide").replace("tide:1.4", "tide:1.4.0");
    let files = [("k8s/tide.yaml", &*versioned), ("deploy.sh", "sed -i s/1.4.0/$TAG/ k8s/tide.yaml")];
    assert_eq!(first_finding("selector-volatile-label", &files)["severity"], "error");
}

#[test]
fn sed_may_name_the_target_of_an_autoscaler() {
    let scaled = format!(
        "{TIDE}---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: tide}}\nspec:\n  \
         minReplicas: 2\n  maxReplicas: 9\n  scaleTargetRef:\n    kind: Deployment\n    name: deployment-name\n"
    );
    for (sought, severity) in [("deployment-name", "info"), ("version", "warning")] {
        let script = format!("sed -i s/{sought}/tide/ k8s/tide.yaml");
        let found = first_finding("autoscaler-target-missing", &[("k8s/tide.yaml", &scaled), ("deploy.sh", &script)]);
        assert_eq!(found["severity"], severity, "{script}");
    }
}

#[test]
fn sed_may_name_the_pods_of_a_service() {
    let slotted = TIDE.replace("labels: {app: tide,", "labels: {app: tide, slot: blue,");
    let slotted = slotted.replace(
        "{selector: {app: tide}, ports: [{port: 8080}]}",
        "\n  ports: [{port: 8080}]\n  selector:\n    app: tide\n    slot: liveslot",
    );
    for (sought, severity) in [("liveslot", "info"), ("version", "warning")] {
        let script = format!("sed -i s/{sought}/$1/ k8s/tide.yaml");
        let files = [("k8s/tide.yaml", &*slotted.replace("replicas: 1", "replicas: 3")), ("deploy.sh", &script)];
        assert_eq!(first_finding("service-selects-nothing", &files)["severity"], severity, "{script}");
    }
}

#[test]
fn a_script_may_give_a_single_pod_others_in_its_own_namespace() {
    let manifests = TIDE.replace("{name: tide}", "{name: tide, namespace: production}");
    for (namespace, is_said) in [("production", true), ("load", false)] {
        let script = format!("kubectl autoscale deploy/tide -n {namespace} --min=3 --max=9");
        let budget = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide, namespace: production}\n\
                      spec: {maxUnavailable: 1, selector: {matchLabels: {app: tide}}}\n";
        let files = [("k8s/tide.yaml", &*format!("{manifests}{budget}")), ("deploy.sh", &script)];
        let finding = first_finding("single-replica", &files);
        assert_eq!(finding["message"].as_str().unwrap().ends_with("gives it more pods"), is_said, "{finding}");
    }
}

#[test]
fn spark_adds_what_the_template_of_its_pods_lacks() {
    for (name, severity) in [("spark-kubernetes-executor", "info"), ("tide", "error")] {
        let pod = format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: tide}}\n\
             spec: {{containers: [{{name: {name}, image: 'tide:1', volumeMounts: [{{name: local, mountPath: /tmp}}]}}]}}\n"
        );
        assert_eq!(first_finding("object-rejected", &[("pod.yaml", &pod)])["severity"], severity, "{name}");
    }
}

#[test]
fn data_on_a_node_need_no_copy_where_the_pod_stays_on_it() {
    let server = TIDE.replace("registry.example.com/tide:1.4", "postgres:16").replace(
        "lifecycle: {preStop: {sleep: {seconds: 20}}}",
        "volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]\n      \
         volumes: [{name: data, hostPath: {path: /srv/tide}}]\n      nodeName: ~",
    );
    for (node, needs_copy) in [("~", true), ("worker-1", false)] {
        let found = first_finding("shared-data-folder", &[("k8s/tide.yaml", &server.replace('~', node))]);
        assert_eq!(found["help"].as_str().unwrap().contains("copy its data"), needs_copy, "{found}");
    }
}

#[test]
fn an_info_raises_no_minimum_unless_its_rule_is_named() {
    let autoscaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: tide}\nspec:\n  \
                      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: tide}\n  minReplicas: 1\n  maxReplicas: 5\n";
    let folder = project(&[("k8s/tide.yaml", &TIDE.replace("  replicas: 1\n", "")), ("k8s/hpa.yaml", autoscaler)]);
    for (selection, is_raised) in [("--select=all", false), ("--select=autoscaler-floor", true)] {
        let (_, diff, _) = run(&folder, &["--diff", "--unsafe-fixes", selection]);
        assert_eq!(diff.contains("+  minReplicas: 2"), is_raised, "{selection}: {diff}");
    }
}

#[test]
fn the_only_public_pod_in_production_counts_where_most_others_are_guarded() {
    let budget = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                  spec: {maxUnavailable: 1, selector: {matchLabels: {app: tide}}}\n";
    for (guard, severity) in [(budget, "warning"), ("", "info")] {
        let other =
            |number| (TIDE.replace("replicas: 1", "replicas: 3") + guard).replace("tide", &format!("ebb-{number}"));
        let all = [TIDE.to_owned(), route_of_traefik("tide.shop.net")].into_iter().chain((0..4).map(other));
        let text = all.collect::<Vec<_>>().join("---\n");
        assert_eq!(first_finding("single-replica", &[("production/all.yaml", &text)])["severity"], severity);
    }
}

#[test]
fn what_chainsaw_tests_with_is_not_in_use() {
    let test = "apiVersion: chainsaw.kyverno.io/v1alpha1\nkind: Test\nmetadata: {name: inject}\n";
    let tide = TIDE.replace("lifecycle", "# lifecycle").replace("'true'", "'false'");
    for (folder, has_fix) in [("test-policy/inject", false), ("apps/web", true)] {
        let [own, other] = ["tide", "chainsaw-test"].map(|name| format!("{folder}/{name}.yaml"));
        let finding = first_finding("missing-prestop-delay", &[(&own, &tide), (&other, test)]);
        assert_eq!((&finding["severity"], finding["fix"].is_object()), (&"info".into(), has_fix), "{folder}");
    }
}

#[test]
fn lists_that_kubectl_has_printed_into_one_file_are_a_copy() {
    for (last, severity) in [("resourceVersion: \"\"", "info"), ("name: all", "error")] {
        let list = format!(
            "apiVersion: v1\nitems:\n- {{apiVersion: v1, kind: Service, metadata: {{name: tide}}}}\nkind: List\nmetadata:\n  {last}\n"
        );
        let both = format!("{list}{}", list.replace("tide", "ebb"));
        assert_eq!(first_finding("duplicate-key", &[("k8s/state.yaml", &both)])["severity"], severity);
    }
}

#[test]
fn a_copy_from_a_cluster_gets_no_fix() {
    let tide = TIDE.replace("lifecycle", "# lifecycle").replace("'true'", "'false'");
    let copy = tide.replacen("{name: tide}", "{name: tide, uid: 1b0b6a1e, resourceVersion: '812'}", 1);
    for (text, has_fix) in [(tide, true), (copy, false)] {
        let finding = first_finding("missing-prestop-delay", &[("k8s/tide.yaml", &text)]);
        assert_eq!((&finding["severity"], finding["fix"].is_object()), (&"info".into(), has_fix), "{finding}");
    }
}

#[test]
fn a_budget_that_each_single_pod_gets_asks_for_no_second_one() {
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: tide}\n\
                  spec: {maxUnavailable: 1, selector: {matchLabels: {app: tide}}}\n";
    let one = format!("{TIDE}---\n{budget}---\n").replace("example.com", "harbour.net");
    for (names, severity) in [(&["ebb", "flood"][..], "warning"), (&["ebb", "flood", "neap"], "info")] {
        let all: String = names.iter().map(|name| one.replace("tide", name)).collect();
        let (_, out, _) = run(&project(&[("k8s/all.yaml", &all)]), &["--output-format", "concise"]);
        assert_eq!(out.matches(&format!("{severity}[single-replica]")).count(), names.len(), "{out}");
    }
}
