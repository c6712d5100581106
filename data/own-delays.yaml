# How programs are told to keep serving for a while after the stop signal.
# flag: the beginning of a flag without its dashes; word: a part of any word, in small letters, whatever it is written in;
# variable: a part of an environment variable's name; image: a repository whose program does so by default, `*` as in
# `shellless.yaml`. time: how the flag's or variable's value is read, if it is the time for which the program stays:
# `duration` (`30s`), or `seconds`, where a number may stand alone. but: the name of an image in which the flag means
# something else, or such a word in the variable's name. at-most: the program ends sooner once it has no connection.
# package: one of npm that does so by default, and for how many seconds.
- {flag: shutdown-delay, time: duration, source: "https://kubernetes.io/docs/reference/command-line-tools-reference/kube-apiserver/"}
- {flag: shutdown-grace-period, but: opa, time: seconds, source: "https://github.com/kubernetes/ingress-nginx/blob/main/pkg/flags/flags.go"}
- {flag: shutdown-wait-period, time: seconds, source: "https://www.openpolicyagent.org/docs/cli#run"}
- {flag: min-sigterm-delay, time: duration, source: "https://github.com/GoogleCloudPlatform/cloud-sql-proxy/blob/main/CHANGELOG.md (2.12.0)"}
- {flag: max-sigterm-delay, at-most: true, time: duration, source: "https://github.com/GoogleCloudPlatform/cloud-sql-proxy/blob/main/docs/cmd/cloud-sql-proxy.md"}
- {flag: wait-for-healthcheck-interval, time: duration, source: "https://github.com/zalando/skipper/blob/master/config/config.go"}
- {flag: proxy.deregistergraceperiod, time: duration, source: "https://fabiolb.net/ref/proxy.deregistergraceperiod/"}
- {flag: wait-before-shutdown, time: seconds, source: "https://haproxy-ingress.github.io/docs/configuration/command-line/#wait-before-shutdown"}
- {flag: dapr-block-shutdown-duration, time: duration, source: "https://docs.dapr.io/reference/arguments-annotations-overview/"}
- {flag: term_timeout, at-most: true, time: duration, source: "https://github.com/GoogleCloudPlatform/cloud-sql-proxy/blob/main/migration-guide.md"}
- {word: requestacceptgracetimeout, time: seconds, source: "https://doc.traefik.io/traefik/routing/entrypoints/#lifecycle; https://github.com/traefik/traefik/issues/5424 (flags in any case)"}
- {flag: graceful-shutdown-delay, time: duration, source: "a custom of applications"}
- {flag: drain-delay, but: kured, time: duration, source: "a custom of applications; kured waits so long before it drains a node"}
- {word: shutdowndelay, time: duration, source: "a custom of applications, as in `-http.shutdownDelay`"}
- {variable: MIN_SIGTERM_DELAY, time: duration, source: "https://github.com/GoogleCloudPlatform/cloud-sql-proxy#config-environment-variables (CSQL_PROXY_MIN_SIGTERM_DELAY)"}
- {variable: MAX_SIGTERM_DELAY, at-most: true, time: duration, source: "https://github.com/GoogleCloudPlatform/cloud-sql-proxy#config-environment-variables (CSQL_PROXY_MAX_SIGTERM_DELAY)"}
- {variable: REQUESTACCEPTGRACETIMEOUT, time: seconds, source: "https://doc.traefik.io/traefik/reference/static-configuration/env/"}
- {variable: SHUTDOWN_BLACKOUT_SECONDS, time: seconds, source: "https://docs.gitlab.com/charts/charts/gitlab/webservice/ (shutdown.blackoutSeconds)"}
- {variable: SHUTDOWN_DELAY, time: duration, source: "a custom of applications"}
- {variable: SHUTDOWN_WAIT, time: duration, source: "a custom of applications"}
- {variable: DRAIN_DELAY, but: kured, time: duration, source: "a custom of applications"}
- {variable: TERMINATION_DELAY, time: duration, source: "a custom of applications"}
- {variable: PRESTOP_DELAY, time: duration, source: "a custom of applications"}
- {variable: PRE_STOP_DELAY, time: duration, source: "a custom of applications"}
- {flag: lameduck-period, time: duration, source: "https://vitess.io/docs/reference/programs/vtgate/"}
- {variable: CONNECTION_MIN_TERMINATION_DEADLINE, time: duration, source: "https://github.com/agentgateway/agentgateway"}
- {package: [lightship, 5], source: "https://github.com/gajus/lightship/blob/v9.1.0/src/factories/createLightship.ts (shutdownDelay)"}
# Snowplow's collector takes events for 10 s more, by its `preTerminationPeriod`.
- {image: "*snowplow/scala-stream-collector*", source: "https://docs.snowplow.io/docs/api-reference/stream-collector/configure/"}
# Typha hands its clients over one at a time, for nearly all of the grace period.
- {variable: TYPHA_SHUTDOWNTIMEOUTSECS, source: "https://github.com/projectcalico/calico/blob/master/typha/pkg/syncserver/sync_server.go"}
# Webhooks made with knative.dev/pkg, as those of Knative and Tekton, go on for 45 s while their readiness fails.
- {image: "*/cmd/webhook*", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go"}
# Skipper fails its health check for 45 s before it stops.
- {image: "*teapot/skipper", source: "https://github.com/zalando/skipper/blob/master/config/config.go"}
- {image: "*zalando/skipper", source: "https://github.com/zalando/skipper/blob/master/config/config.go"}
# Gatekeeper waits for 10 s, by its `--shutdown-delay`.
- {image: "*openpolicyagent/gatekeeper", source: "https://github.com/open-policy-agent/gatekeeper/blob/master/main.go"}
# kubeadm's Corefile has `health { lameduck 5s }`.
- {image: "coredns/coredns", source: "https://github.com/kubernetes/kubernetes/blob/v1.34.0/cmd/kubeadm/app/phases/addons/dns/manifests.go"}
- {image: "registry.k8s.io/coredns*", source: "https://github.com/kubernetes/kubernetes/blob/v1.34.0/cmd/kubeadm/app/phases/addons/dns/manifests.go"}
# Their webhooks answer until nobody has asked for 45 s: `Drainer` of knative.dev/pkg.
- {image: "*knative.dev/eventing/cmd/webhook", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go; https://github.com/knative/pkg/blob/main/network/handlers/drain.go"}
- {image: "*knative.dev/serving/cmd/webhook", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go; https://github.com/knative/pkg/blob/main/network/handlers/drain.go"}
- {image: "*knative.dev/net-istio/cmd/webhook", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go; https://github.com/knative/pkg/blob/main/network/handlers/drain.go"}
- {image: "*knative.dev/net-gateway-api/cmd/webhook", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go; https://github.com/knative/pkg/blob/main/network/handlers/drain.go"}
- {image: "*knative-serving-webhook", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go; https://github.com/knative/pkg/blob/main/network/handlers/drain.go"}
- {image: "*tektoncd/pipeline/cmd/webhook", source: "https://github.com/knative/pkg/blob/main/webhook/webhook.go; https://github.com/knative/pkg/blob/main/network/handlers/drain.go"}
- {image: "*tektoncd/pipeline/webhook-*", source: "https://github.com/tektoncd/pipeline/blob/main/cmd/webhook/main.go (its releases on ghcr.io end in a hash)"}
- {image: "*tektoncd/triggers/webhook-*", source: "https://github.com/tektoncd/triggers/blob/main/cmd/webhook/main.go (its releases on ghcr.io end in a hash)"}
- {image: "*sigstore/policy-controller/policy-controller", source: "https://github.com/sigstore/policy-controller/blob/main/cmd/webhook/main.go"}
# Knative's activator sleeps after SIGTERM before it closes its servers.
- {image: "*knative.dev/serving/cmd/activator", source: "https://github.com/knative/serving/blob/main/cmd/activator/main.go"}
- {image: "*knative-serving-activator", source: "https://github.com/knative/serving/blob/main/cmd/activator/main.go"}
# The servers that take its events answer on as its webhooks do.
- {image: "*knative.dev/eventing/cmd/broker/ingress", source: "https://github.com/knative/eventing/blob/main/pkg/kncloudevents/event_receiver.go"}
- {image: "*knative.dev/eventing/cmd/broker/filter", source: "https://github.com/knative/eventing/blob/main/pkg/broker/filter/server_manager.go"}
