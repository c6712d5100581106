# Images that lack a shell and coreutils: an exec hook of `sh` or `sleep` cannot start in them.
# image: the repository; `*` stands at its end, or for the folders in front.
# tags: only tags that hold one of these. but: not tags that hold one of these.
# except: how the names of images begin that have a shell, or may have one for a start script. since: the first version without one.
# has: programs that it has after all. lacks: it lacks these alone.
# Python's images had dash before those of Debian 12.
- {image: "*/distroless/*", but: [debug], except: [debug, python2, python3-debian10, python3-debian11], source: "https://github.com/GoogleContainerTools/distroless#debug-images"}
- {image: "*/static-debian*", but: [debug], source: "https://github.com/GoogleContainerTools/distroless#debug-images"}
# Chainguard has hundreds of images, and gives a shell to any whose start script needs one: only those known to have none.
- {image: "*chainguard/glibc-dynamic", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*chainguard/jre", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*chainguard/nginx", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*chainguard/prometheus", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*chainguard/python", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*chainguard/ruby", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*chainguard/static", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "*/wolfi/static", but: ["-dev", "-full"], source: "https://edu.chainguard.dev/chainguard/containers/migration/migration-tips/"}
- {image: "mcr.microsoft.com/dotnet/*", tags: [chiseled, distroless], source: "https://github.com/dotnet/dotnet-docker/blob/main/documentation/distroless.md"}
- {image: "envoyproxy/envoy", tags: [distroless], source: "https://github.com/envoyproxy/envoy/blob/main/distribution/docker/Dockerfile-envoy"}
# Ubuntu without programs that ask for a page; bash can do so by itself.
- {image: "envoyproxy/envoy", lacks: [wget, curl], source: "https://github.com/envoyproxy/envoy/blob/main/distribution/docker/Dockerfile-envoy"}
- {image: "quay.io/keycloak/keycloak", since: "21", lacks: [wget, curl], source: "https://github.com/keycloak/keycloak/issues/17438"}
- {image: "nats", since: "2.9", but: [alpine, nanoserver, windows], source: "https://github.com/docker-library/official-images/blob/master/library/nats"}
- {image: "registry.k8s.io/coredns/*", source: "https://github.com/coredns/coredns/blob/master/Dockerfile"}
- {image: "coredns/coredns", source: "https://github.com/coredns/coredns/blob/master/Dockerfile"}
- {image: "kubernetesui/dashboard-*", source: "https://github.com/kubernetes/dashboard/tree/master/modules"}
- {image: "registry.k8s.io/pause", source: "https://github.com/kubernetes/kubernetes/blob/master/build/pause/Dockerfile"}
- {image: "registry.k8s.io/kube-apiserver", since: "1.19", source: "https://github.com/kubernetes/kubernetes/blob/v1.19.0/CHANGELOG/CHANGELOG-1.19.md"}
- {image: "registry.k8s.io/kube-controller-manager", since: "1.19", source: "https://github.com/kubernetes/kubernetes/blob/v1.19.0/CHANGELOG/CHANGELOG-1.19.md"}
- {image: "registry.k8s.io/kube-scheduler", since: "1.19", source: "https://github.com/kubernetes/kubernetes/blob/v1.19.0/CHANGELOG/CHANGELOG-1.19.md"}
- {image: "registry.k8s.io/kube-state-metrics/*", source: "https://github.com/kubernetes/kube-state-metrics/blob/main/Dockerfile"}
- {image: "registry.k8s.io/metrics-server/*", source: "https://github.com/kubernetes-sigs/metrics-server/blob/master/Dockerfile"}
- {image: "registry.k8s.io/prometheus-adapter/*", source: "https://github.com/kubernetes-sigs/prometheus-adapter/blob/01919d0ef11859bc214e0c8a8bd5368afd9d47f7/Dockerfile"}
# A static bash as /bin/sh, for a migration script, and nothing else.
- {image: "registry.k8s.io/etcd", has: [sh], since: "3.4.9", source: "https://github.com/kubernetes/kubernetes/pull/91171"}
- {image: "registry.k8s.io/sig-storage/csi-node-driver-registrar", source: "https://github.com/kubernetes-csi/node-driver-registrar/blob/master/Dockerfile"}
- {image: "registry.k8s.io/sig-storage/csi-provisioner", source: "https://github.com/kubernetes-csi/external-provisioner/blob/master/Dockerfile"}
- {image: "registry.k8s.io/sig-storage/csi-attacher", source: "https://github.com/kubernetes-csi/external-attacher/blob/master/Dockerfile"}
- {image: "registry.k8s.io/sig-storage/csi-resizer", source: "https://github.com/kubernetes-csi/external-resizer/blob/master/Dockerfile"}
- {image: "registry.k8s.io/sig-storage/livenessprobe", source: "https://github.com/kubernetes-csi/livenessprobe/blob/master/Dockerfile"}
- {image: "quay.io/jetstack/cert-manager-*", source: "https://github.com/cert-manager/cert-manager/blob/master/make/base_images.mk"}
- {image: "gcr.io/cloud-sql-connectors/cloud-sql-proxy", but: [alpine, bullseye, bookworm, buster, trixie], source: "https://github.com/GoogleCloudPlatform/cloud-sql-proxy/blob/main/Dockerfile"}
- {image: "gcr.io/alloydb-connectors/alloydb-auth-proxy", but: [alpine, bullseye, bookworm, buster, trixie], source: "https://github.com/GoogleCloudPlatform/alloydb-auth-proxy/blob/main/Dockerfile"}
- {image: "quay.io/oauth2-proxy/oauth2-proxy", but: [alpine], since: "7.6", source: "https://github.com/oauth2-proxy/oauth2-proxy/blob/v7.6.0/CHANGELOG.md"}
- {image: "otel/opentelemetry-collector*", source: "https://github.com/open-telemetry/opentelemetry-collector-releases/blob/main/distributions/otelcol/Dockerfile"}
- {image: "ghcr.io/open-telemetry/opentelemetry-collector-releases/*", source: "https://github.com/open-telemetry/opentelemetry-collector-releases/blob/main/distributions/otelcol/Dockerfile"}
- {image: "hashicorp/http-echo", source: "https://github.com/hashicorp/http-echo/blob/main/Dockerfile"}
- {image: "hibiken/asynqmon", source: "https://github.com/hibiken/asynqmon/blob/master/Dockerfile"}
- {image: "traefik/whoami", source: "https://github.com/traefik/whoami/blob/master/Dockerfile"}
- {image: "containous/whoami", source: "https://github.com/traefik/whoami/blob/master/Dockerfile"}
- {image: "*/amazon-eks-pod-identity-webhook", source: "https://github.com/aws/amazon-eks-pod-identity-webhook/blob/master/Dockerfile"}
- {image: "openpolicyagent/opa", but: [alpine, debug], source: "https://github.com/open-policy-agent/opa/blob/main/Makefile"}
- {image: "*kedacore/keda", since: "2.0", source: "https://github.com/kedacore/keda/blob/main/Dockerfile"}
- {image: "*kedacore/keda-admission-webhooks", since: "2.0", source: "https://github.com/kedacore/keda/blob/main/Dockerfile.webhooks"}
- {image: "*kedacore/keda-metrics-apiserver", since: "2.0", source: "https://github.com/kedacore/keda/blob/main/Dockerfile.adapter"}
- {image: "*external-secrets/external-secrets", since: "0.9", but: [ubi], source: "https://github.com/external-secrets/external-secrets/blob/main/Dockerfile"}
- {image: "*linkerd/tap", source: "https://github.com/linkerd/linkerd2/blob/main/viz/tap/Dockerfile"}
# Built by ko on its usual base, which is static.
- {image: "gcr.io/knative-releases/knative.dev/serving/cmd/*", source: "https://github.com/knative/serving/blob/main/.ko.yaml; https://ko.build/configuration/"}
- {image: "ghcr.io/spiffe/oidc-discovery-provider", since: "1.6", source: "https://github.com/spiffe/spire/blob/main/Dockerfile"}
- {image: "ghcr.io/spiffe/spire-agent", since: "1.6", source: "https://github.com/spiffe/spire/blob/main/Dockerfile"}
- {image: "ghcr.io/spiffe/spire-server", since: "1.6", source: "https://github.com/spiffe/spire/blob/main/Dockerfile"}
- {image: "*/defaultbackend", source: "https://github.com/kubernetes/ingress-gce/blob/master/Dockerfile.404-server"}
- {image: "*/defaultbackend-amd64", source: "https://github.com/kubernetes/ingress-gce/blob/master/Dockerfile.404-server"}
