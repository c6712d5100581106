# Applications that bring their database to their own version when they start.
# name: the last part of the image's repository.
- {name: gitea, source: "https://docs.gitea.com/installation/upgrade-from-gitea"}
- {name: gitlab-ce, source: "https://docs.gitlab.com/update/docker/"}
- {name: gitlab-ee, source: "https://docs.gitlab.com/update/docker/"}
- {name: keycloak, source: "https://www.keycloak.org/docs/latest/upgrading/"}
- {name: metabase, source: "https://www.metabase.com/docs/latest/installation-and-operation/upgrading-metabase"}
- {name: nextcloud, source: "https://github.com/nextcloud/docker#update-to-a-newer-version"}
