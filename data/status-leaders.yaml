# Images whose pods all serve, and whose leader only writes the status of objects. ingress-nginx has a list of its own.
- {name: nginx-ingress, source: "https://docs.nginx.com/nginx-ingress-controller/configuration/global-configuration/command-line-arguments/"}
- {name: nginx-plus-ingress, source: "https://docs.nginx.com/nginx-ingress-controller/configuration/global-configuration/command-line-arguments/"}
