# Custom kinds for which nobody makes pods.
- {name: Certificate, source: "https://cert-manager.io/docs/usage/certificate/"}
- {name: CiliumNetworkPolicy, source: "https://docs.cilium.io/en/stable/network/kubernetes/policy/"}
- {name: ExternalSecret, source: "https://external-secrets.io/latest/api/externalsecret/"}
- {name: Middleware, source: "https://doc.traefik.io/traefik/routing/providers/kubernetes-crd/"}
- {name: PrometheusRule, source: "https://prometheus-operator.dev/docs/getting-started/design/"}
- {name: SealedSecret, source: "https://github.com/bitnami-labs/sealed-secrets"}
- {name: SecretProviderClass, source: "https://secrets-store-csi-driver.sigs.k8s.io/concepts"}
- {name: SecretStore, source: "https://external-secrets.io/latest/api/secretstore/"}
- {name: ServiceMonitor, source: "https://prometheus-operator.dev/docs/getting-started/design/"}
