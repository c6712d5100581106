# Storage classes whose volumes are folders of one node.
- {name: local-path, source: "https://github.com/rancher/local-path-provisioner"}
- {name: local-storage, source: "https://kubernetes.io/docs/concepts/storage/storage-classes/#local"}
- {name: hostpath, source: "https://github.com/devspace-cloud/docker-kubernetes-pv-local-storage"}
- {name: microk8s-hostpath, source: "https://github.com/canonical/microk8s-core-addons/blob/main/addons/hostpath-storage/storage.yaml"}
- {name: openebs-hostpath, source: "https://github.com/openebs/dynamic-localpv-provisioner"}
- {name: topolvm-provisioner, source: "https://github.com/topolvm/topolvm"}
- {name: lvms-vg1, source: "https://github.com/openshift/lvm-operator"}
- {name: local-hostpath, source: "https://github.com/openebs/dynamic-localpv-provisioner"}
