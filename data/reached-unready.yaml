# Images, by their last part, whose pods have to be reached before they are Ready: somebody has to set them up or to
# unlock them over the network.
- {name: vault, source: "https://developer.hashicorp.com/vault/docs/platform/k8s/helm/run"}
- {name: vault-enterprise, source: "https://developer.hashicorp.com/vault/docs/platform/k8s/helm/run"}
- {name: openbao, source: "https://openbao.org/docs/platform/k8s/helm/run/"}
- {name: openbao-hsm, source: "https://openbao.org/docs/install/"}
- {name: openbao-hsm-ubi, source: "https://openbao.org/docs/install/"}
- {name: openbao-ubi, source: "https://openbao.org/docs/install/"}
