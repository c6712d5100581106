use crate::cluster::{Cluster, Feature, Of, Rejection, ServiceRejection, WorkloadRef, ZeroRejection, select_new};
use crate::finding::{Finding, Severity};
use crate::model::{Actions, Autoscaler, Object, OldPath, Service, Spanned, thousandths};
use crate::words::{OF_THE_PODS, ONE_ACTION};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        out.extend(cluster.rejections(workload).iter().map(|rejection| match rejection {
            Rejection::Name(name) if cluster.is_name_to_give(name) => {
                finding(cluster, workload, rejection).severity(Severity::Info)
            }
            // Without any `metadata` it is a piece to copy.
            _ if workload.object.metadata.block.is_none() => {
                finding(cluster, workload, rejection).severity(Severity::Info)
            }
            _ => finding(cluster, workload, rejection),
        }));
    }
    for (object, name) in cluster.rejected_names() {
        let refused = format!("the API server refuses {}", object.title());
        out.push(misnamed(&refused, name).about(object.subject()));
    }
    out.extend(cluster.services().filter_map(|service| of_service(cluster, service)));
    out.extend(cluster.half_moved_ingresses().map(|(ingress, path)| of_ingress(ingress, path)));
    for autoscaler in cluster.autoscalers() {
        let Some((field, why, help)) = autoscaler.rejection() else {
            out.extend(without_target(cluster, autoscaler).or_else(|| to_zero(cluster, autoscaler)));
            continue;
        };
        out.push(
            Finding::at(field.place(), format!("the API server refuses {}: {why}", autoscaler.title()))
                .label("not valid")
                .help(help)
                .about(autoscaler.subject()),
        );
    }
}

fn of_service(cluster: &Cluster, service: Of<'_, Service>) -> Option<Finding> {
    const NAME: &str = "give each port a name of its own";
    let refused = |place, why: &str| Finding::at(place, format!("the API server refuses {}: {why}", service.title()));
    let finding = match cluster.service_rejection(service)? {
        ServiceRejection::NoPorts(place) => refused(place, "it has no port")
            .label("no `ports`")
            .help("add `ports`, or `clusterIP: None` if it is only there for the addresses of its pods"),
        ServiceRejection::NamelessPort(place) => {
            let is_split = service.ports.iter().any(|it| it.port.is_absent());
            let help = if is_split {
                "write one dash for each port, and give each a `port` and a name of its own"
            } else {
                NAME
            };
            refused(place, "it has several ports, and one has no name").label("no `name`").help(help)
        }
        ServiceRejection::SamePortName(name) => {
            refused(name.span, &format!("two of its ports are called `{}`", name.value)).label("taken").help(NAME)
        }
        ServiceRejection::NoNumber(place) => refused(place, "one of its ports has no number")
            .label("no `port`")
            .help("write the `port` that clients call"),
        ServiceRejection::SamePort(port) => refused(port.span, &format!("it has port {} twice", port.value))
            .label("taken")
            .help("remove one of the two, or give it another `port` or `protocol`"),
        ServiceRejection::OnlyInside(field, place) => {
            let each = if field == "nodePort" { " from each port" } else { "" };
            let way = if service.is_headless() { "and add a second Service" } else { "or write `type: NodePort`" };
            refused(place, &format!("its type `ClusterIP` allows no `{field}`"))
                .label("for traffic from outside")
                .help(format!("remove `{field}`{each}, {way} if it is to be reached from outside"))
        }
        ServiceRejection::Headless(kind, place) => {
            let is_for_outside = !service.external_traffic_policy.is_absent()
                || service.ports.iter().any(|it| !it.node_port.is_absent());
            let without = if is_for_outside { " without `nodePort` and `externalTrafficPolicy`" } else { "" };
            refused(place, &format!("its type `{kind}` needs an address"))
                .label("no address")
                .help(format!("write `type: ClusterIP`{without}, and add a second Service for clients from outside"))
        }
        ServiceRejection::Letters(written, due) => refused(written.span, &format!("it knows no `{}`", written.value))
            .label("not as the API spells it")
            .help(format!("write `{due}`")),
        ServiceRejection::OverTcp(written) => {
            refused(written.span, &format!("`{}` is no `protocol` of a port", written.value))
                .label("not TCP, UDP or SCTP")
                .help("write `protocol: TCP`, over which it runs")
        }
        ServiceRejection::PortName(name) => misnamed(&format!("the API server refuses {}", service.title()), name),
    };
    Some(finding.about(service.subject()))
}

fn of_ingress(ingress: Of<'_, Object>, path: OldPath) -> Finding {
    const TYPE: &str =
        "`pathType: ImplementationSpecific` where a path has none: it then matches as in earlier versions";
    let (why, help) = if path.has_service_name {
        (
            "a backend has `serviceName`, and no `service`",
            "write each backend as `service: {name: …, port: {number: …}}`, or with `name` where `servicePort` is one, and",
        )
    } else {
        ("a path has no `pathType`", "add")
    };
    Finding::at(path.place, format!("the API server refuses {}: {why}", ingress.title()))
        .label("as before `networking.k8s.io/v1`")
        .help(format!("{help} {TYPE}"))
        .about(ingress.subject())
}

fn without_target(cluster: &Cluster, autoscaler: Of<'_, Autoscaler>) -> Option<Finding> {
    let (old, Of { id, object, .. }) = (autoscaler.body.old_target.as_ref()?, autoscaler);
    let (kind, field) = match old.as_str() {
        "targetAverageUtilization" => ("Utilization", "averageUtilization"),
        "targetAverageValue" => ("AverageValue", "averageValue"),
        _ => ("Value", "value"),
    };
    let name = if kind == "Utilization" { "" } else { ", and `metric: {name: …}` for a `metricName`" };
    let harm = cluster.harm_once_served(Of { id, object, body: object }).map_or(String::new(), |it| format!("; {it}"));
    let message =
        format!("the API server refuses {}: a metric has `{}`, and no `target`", autoscaler.title(), old.value);
    let finding = Finding::at(old.place(), message).label("as in `autoscaling/v2beta1`").about(autoscaler.subject());
    Some(finding.help(format!("give each such metric `target: {{type: {kind}, {field}: …}}` instead{name}{harm}")))
}

fn to_zero(cluster: &Cluster, autoscaler: Of<'_, Autoscaler>) -> Option<Finding> {
    let (rejection, place) = (cluster.zero_rejection(autoscaler)?, autoscaler.min.place()?);
    let refused = format!("the API server refuses {}: `minReplicas: 0`", autoscaler.title());
    Some(match rejection {
        ZeroRejection::NoMetric => {
            Finding::at(place, format!("{refused} needs a metric of type `Object` or `External`"))
                .label("nothing to measure without pods")
                .help("write `minReplicas: 1` or more")
                .about(autoscaler.subject())
        }
        // Who has a metric for it mostly has the gate, too. So this has no subject, and other rules still speak.
        ZeroRejection::Gated => {
            let needs = Feature::HpaScaleToZero.needs();
            Finding::at(place, format!("{refused} {needs}, unless the feature gate `HPAScaleToZero` is on"))
                .label("off by default")
                .help("write `minReplicas: 1` or more, unless the cluster has that gate")
                .severity(Severity::Info)
        }
    })
}

fn finding(cluster: &Cluster, workload: WorkloadRef<'_>, rejection: &Rejection<'_>) -> Finding {
    let refused = format!("the API server refuses {}", workload.title());
    let finding = match rejection {
        Rejection::NoSelector(place, labels) => {
            Finding::at(*place, format!("{refused}: it does not say by `selector` which pods are its own"))
                .label("no selector")
                .help(select_new(labels))
        }
        Rejection::FlatSelector(selector) => {
            Finding::at(selector.place(), format!("{refused}: its `selector` has labels without `matchLabels`"))
                .label("as a Service has them")
                .help("move the labels to `matchLabels`")
        }
        Rejection::OtherSelector(selector, labels) => {
            let mut wanted = selector.wanted();
            let missed = wanted.find(|(key, value)| labels.value(key) != Some(value));
            let finding =
                Finding::at(selector.place(), format!("{refused}: its `selector` does not match its own pods"))
                    .label("not on the pods");
            // A kustomization may have written it.
            let other = missed.and_then(|(key, _)| labels.get(key)?.value.place());
            let finding = match (other, labels.block.as_ref()) {
                (Some(other), _) => finding.because(other, OF_THE_PODS),
                (None, Some(block)) => finding.because(block.key, "the labels of the pods"),
                (None, None) => finding,
            };
            finding.help(cluster.agreeing_advice(workload, missed))
        }
        Rejection::Actions(container, name, place, actions) => {
            let possible = if name.ends_with("Probe") {
                "`httpGet`, `tcpSocket`, `grpc` or `exec`"
            } else {
                "`exec` or `httpGet`"
            };
            let name = format!("`{name}` of container `{}`", container.name());
            if *actions == Actions::None {
                Finding::at(*place, format!("{refused}: {name} has no action"))
                    .label("no action")
                    .help(format!("add {possible}, or remove the block"))
            } else {
                Finding::at(*place, format!("{refused}: {name} says two things to do, and may say one"))
                    .label("the second action")
                    .help(ONE_ACTION)
            }
        }
        Rejection::Successes(container, probe, successes) => Finding::at(
            successes.place(),
            format!("{refused}: `{probe}` of container `{}` asks for {} successes", container.name(), successes.value),
        )
        .label("only a readinessProbe may")
        .help("remove `successThreshold`"),
        Rejection::InitContainer(container, field, place) => Finding::at(
            *place,
            format!(
                "{refused}: init container `{}` ends before the others start, and may have no `{field}`",
                container.name()
            ),
        )
        .label("not in an init container")
        .help(format!("remove `{field}`, or write `restartPolicy: Always` if the container runs beside the others")),
        Rejection::PortName(container, name, mistake) => Finding::at(
            name.span,
            format!("{refused}: container `{}` has a port name {mistake}{}", container.name(), foreign(name)),
        )
        .label("no valid name")
        .help("write a name of up to 15 small letters, digits and dashes, wherever the port is named"),
        Rejection::Name(name) => misnamed(&refused, name),
        Rejection::Required(it) => Finding::at(it.place, format!("{refused}: {} has no `{}`", it.owner, it.field))
            .label(format!("no `{}`", it.field))
            .help(it.help),
        Rejection::Invalid(it) => {
            Finding::at(it.place, format!("{refused}: {}", it.why)).label("not valid").help(&it.help)
        }
        Rejection::Letters(field, written) => {
            Finding::at(written.span, format!("{refused}: there is no {field} `{}`", written.value))
                .label("not in capitals")
                .help(format!("write `{field}: {}`", written.to_ascii_uppercase()))
        }
        Rejection::HostPort(port, own) => Finding::at(
            port.place(),
            format!("{refused}: with `hostNetwork`, port {} cannot lead to {own}", port.value),
        )
        .label("not the `containerPort`")
        .help(format!("remove `hostPort`, and let clients call {own}; or do without `hostNetwork`")),
        Rejection::TwoValues(variable, [one, other]) => {
            Finding::at(variable.place, format!("{refused}: `{}` has both `{one}` and `{other}`", variable.name))
                .label("two values")
                .help("keep one of them; a patch takes the other one away with `null`")
        }
        Rejection::SameName(name) => {
            Finding::at(name.span, format!("{refused}: two of its containers are called `{}`", name.value))
                .label("taken")
                .help("give the init container a name of its own")
        }
        Rejection::NoVolume(container, volume, near) => {
            let name = &volume.value;
            let message =
                format!("{refused}: container `{}` wants volume `{name}`, which is not there", container.name());
            let finding = Finding::at(volume.span, message).label("no volume of the pod");
            match near {
                Some(near) => finding.help(format!("did you mean `{near}`?")),
                None if cluster.lacks_volume_as_others(workload, name) => finding
                    .help(format!("add `{name}` to `volumes`, unless a program does: the Pods beside it lack it, too"))
                    .severity(Severity::Info),
                None => {
                    let lists =
                        if workload.is_stateful() { "`volumes` or `volumeClaimTemplates`" } else { "`volumes`" };
                    let or = if container.is_told_of(name) {
                        ": the container is told to use it"
                    } else {
                        ", or remove this item if it is for no data"
                    };
                    finding.help(format!("add `{name}` to {lists}{or}"))
                }
            }
        }
        Rejection::NoImage(container, near) => {
            let message = format!("{refused}: container `{}` has no image", container.name());
            let finding = Finding::at(container.title(), message).label("no `image`");
            match near {
                Some(near) if *near == container.name() => {
                    finding.help("put it under `initContainers`, where the container of this name is")
                }
                Some(near) => finding.help(format!("write `image`, or `name: {near}` if this is for that container")),
                None => finding.help("write `image`"),
            }
        }
        Rejection::SamePortName(container, name, first) => Finding::at(
            name.span,
            format!("{refused}: two ports of container `{}` are called `{}`", container.name(), name.value),
        )
        .label("taken")
        .because(*first, "the first of them")
        .help("give each port a name of its own"),
        Rejection::Volume(volume, [first, second]) => {
            let name = volume.name.known().map_or_else(String::new, |name| format!(" `{name}`"));
            let spare = &first.value;
            let data = if second.value == "emptyDir" { ", after which its files go with each pod" } else { "" };
            Finding::at(
                second.place(),
                format!("{refused}: volume{name} has `{}` and `{}`, and may have one", first.value, second.value),
            )
            .label("the second source")
            .because(first.place(), "the first one")
            .help(format!("remove one of them; a patch does it with `{spare}: null`{data}"))
        }
        Rejection::Overrun(container, [request, limit]) => Finding::at(
            request.place(),
            format!(
                "{refused}: container `{}` requests `{}`, more than its own limit",
                container.name(),
                request.value
            ),
        )
        .label("above the limit")
        .because(limit.place(), "the limit")
        .help(match limit.split_once(": ").and_then(|(_, amount)| thousandths(amount)) {
            Some(0) => "raise the limit, or remove it".to_owned(),
            Some(..100_000) if limit.ends_with('m') && !limit.starts_with("cpu:") => {
                "raise the limit, and write `Mi`: `m` means thousandths of a byte".to_owned()
            }
            _ => format!("raise the limit, or request no more than `{}` if that is enough", limit.value),
        }),
        Rejection::RestartPolicy(policy, due) => {
            Finding::at(policy.place(), format!("{refused}: its pods may not have `restartPolicy: {}`", policy.value))
                .label(if due.eq_ignore_ascii_case(&policy.value) {
                    "not as the API spells it"
                } else {
                    "for other kinds"
                })
                .help(format!("write `{due}`"))
        }
        Rejection::Deadline(place) => {
            Finding::at(*place, format!("{refused}: its pods may not have `activeDeadlineSeconds`"))
                .label("only for jobs and single pods")
                .help("remove it")
        }
        Rejection::NoRestartPolicy(place) => {
            Finding::at(*place, format!("{refused}: its pods have no `restartPolicy`, and the default is not for jobs"))
                .label("no `restartPolicy`")
                .help("add `restartPolicy: Never` to the pod's `spec`, or `OnFailure`")
        }
    };
    let finding = finding.about(workload.subject());
    let Some((field, place)) = cluster.dropped_cause(workload, rejection) else { return finding };
    finding.because(place, "does not count").help(match field {
        "volumes" if cluster.has_stray_field(workload, field) => {
            "move `volumes` to where `containers` is: where it stands, it does not count".to_owned()
        }
        _ => format!("mend `{field}` first: it is misspelled or misplaced, and does not count"),
    })
}

fn misnamed(refused: &str, name: &Spanned<String>) -> Finding {
    let takes = "which takes small letters, digits and dashes";
    let written = if name.is_empty() { "\"\"" } else { &name.value };
    let message = format!("{refused}: `{written}` is no valid name, {takes}{}", foreign(name));
    Finding::at(name.span, message).label("no valid name").help("write another name, wherever it is used")
}

/// A letter of another script may look like a Latin one.
fn foreign(name: &str) -> String {
    let letter = name.chars().find(|letter| !letter.is_ascii());
    letter.map_or_else(String::new, |letter| format!(": `{letter}` is U+{:04X}", u32::from(letter)))
}
