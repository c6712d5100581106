# Annotations of a Service by which a cloud's load balancer checks its nodes: one row per provider.
# defaults: the seconds and the failures where one of the two is not written; the shorter ones where there are several.
# port: the annotation that says where it asks; traffic_port: its value for the port for traffic, unless that is the default.
- interval: service.beta.kubernetes.io/aws-load-balancer-healthcheck-interval
  failures: service.beta.kubernetes.io/aws-load-balancer-healthcheck-unhealthy-threshold
  # Of a Network Load Balancer in front of a Service with `externalTrafficPolicy: Local`; a classic one waits for 6 failures.
  defaults: [10, 2]
  port: service.beta.kubernetes.io/aws-load-balancer-healthcheck-port
  traffic_port: traffic-port
  source: https://github.com/kubernetes/cloud-provider-aws/blob/master/pkg/providers/v1/aws.go (buildNLBHealthCheckConfiguration)
- interval: service.beta.kubernetes.io/azure-load-balancer-health-probe-interval
  failures: service.beta.kubernetes.io/azure-load-balancer-health-probe-num-of-probe
  defaults: [5, 2]
  source: https://cloud-provider-azure.sigs.k8s.io/topics/loadbalancer/
- interval: service.beta.kubernetes.io/do-loadbalancer-healthcheck-check-interval-seconds
  failures: service.beta.kubernetes.io/do-loadbalancer-healthcheck-unhealthy-threshold
  defaults: [3, 3]
  source: https://github.com/digitalocean/digitalocean-cloud-controller-manager/blob/master/docs/controllers/services/annotations.md
- interval: load-balancer.hetzner.cloud/health-check-interval
  failures: load-balancer.hetzner.cloud/health-check-retries
  port: load-balancer.hetzner.cloud/health-check-port
  source: https://github.com/hetznercloud/hcloud-cloud-controller-manager/blob/main/docs/reference/load_balancer_annotations.md
