//! What Dockerfiles and start scripts run and set holds fixes back, as it does in a manifest.

use crate::cli::{project, run};

const TIDE: &str = "\
apiVersion: v1
kind: Service
metadata: {name: tide}
spec: {selector: {app: tide}, ports: [{port: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tide, namespace: production}
spec:
  replicas: 1
  strategy: {type: RollingUpdate}
  selector: {matchLabels: {app: tide}}
  template:
    metadata: {labels: {app: tide}}
    spec:
      containers:
        - name: tide
          image: ghcr.io/harbour/tide:3f2c1ab
          ports: [{containerPort: 8080}]
";

/// Whether a rule's fix changes a manifest, whose image ends with some instructions and has a script.
fn is_fixed(rule: &str, manifest: &str, instructions: &str, script: &str) -> bool {
    let recipe = format!("FROM python:3.13\nCOPY . .\n{instructions}\n");
    let folder = project(&[("k8s/tide.yaml", manifest), ("Dockerfile", &recipe), ("start.sh", script)]);
    !run(&folder, &["--select", rule, "--diff", "--unsafe-fixes"]).1.is_empty()
}

#[test]
fn recreate_stays_beside_a_migration() {
    let manifest = TIDE.replace("replicas: 1", "replicas: 3").replace("RollingUpdate", "Recreate");
    let migrates = "#!/bin/sh\nif [ -z \"$SKIP\" ]; then\n  python manage.py migrate\nfi\nexec gunicorn tide\n";
    for (more, instructions, script, fixed) in [
        ("", "CMD [\"gunicorn\", \"tide\"]", migrates, true),
        ("", "CMD alembic upgrade head && exec gunicorn tide", "", false),
        ("", "ENTRYPOINT [\"/start.sh\"]", migrates, false),
        ("", "ENTRYPOINT [\"/start.sh\"]", "#!/bin/sh\n# No migrations here.\nexec gunicorn tide\n", true),
        ("          args: [gunicorn, tide]\n", "CMD [\"/start.sh\"]", migrates, true),
        ("          args: [gunicorn, tide]\n", "ENTRYPOINT [\"/start.sh\"]", migrates, false),
        ("          command: [sh, -c, ./start.sh]\n", "", migrates, false),
    ] {
        let manifest = format!("{manifest}{more}");
        assert_eq!(is_fixed("recreate-downtime", &manifest, instructions, script), fixed, "{more}{instructions}");
    }
}

#[test]
fn no_pod_is_replaced_that_has_its_database_in_it_or_empties_it() {
    let overridden = "          env: [{name: DATABASE_URL, value: 'postgres://db/tide'}]\n";
    let creates = "ENV SPRING_JPA_HIBERNATE_DDL_AUTO=create\nENTRYPOINT [\"java\", \"-jar\", \"tide.jar\"]";
    for (more, instructions, script, fixed) in [
        ("", creates, "", false),
        ("          args: [--spring.jpa.hibernate.ddl-auto=validate]\n", creates, "", true),
        ("", "ENV DATABASE_URL=sqlite:////app/tide.db\nCMD [\"gunicorn\", \"tide\"]", "", false),
        ("", "ENV DATABASE_URL sqlite:////app/tide.db\nCMD [\"gunicorn\", \"tide\"]", "", false),
        (overridden, "ENV DATABASE_URL=sqlite:////app/tide.db\nCMD [\"gunicorn\", \"tide\"]", "", true),
        ("", "CMD [\"/start.sh\"]", "#!/bin/sh\nprisma migrate reset --force\nexec gunicorn tide\n", false),
        ("", "CMD [\"/start.sh\"]", "#!/bin/sh\n[ -n \"$RESET\" ] && prisma migrate reset\nexec gunicorn tide\n", true),
    ] {
        let manifest = format!("{TIDE}{more}");
        assert_eq!(is_fixed("missing-prestop-delay", &manifest, instructions, script), fixed, "{instructions}{script}");
    }
}

#[test]
fn a_clock_counts_unless_it_is_one_role_of_several() {
    for (script, fixed) in [
        ("#!/bin/sh\ncelery -A tide beat --detach\nexec gunicorn tide\n", false),
        ("#!/bin/sh\ncase $1 in\n  beat) exec celery -A tide beat ;;\nesac\nexec gunicorn tide\n", true),
    ] {
        assert_eq!(is_fixed("single-replica", TIDE, "ENTRYPOINT [\"/start.sh\"]", script), fixed, "{script}");
    }
}
