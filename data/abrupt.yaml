# Servers for which SIGTERM is the signal to stop at once.
# name: the program, without its folder.
- {name: apache2, source: "https://httpd.apache.org/docs/2.4/stopping.html"}
- {name: apache2-foreground, source: "https://httpd.apache.org/docs/2.4/stopping.html"}
- {name: daphne, source: "https://github.com/django/daphne/blob/main/daphne/server.py"}
- {name: envoy, source: "https://www.envoyproxy.io/docs/envoy/latest/intro/arch_overview/operations/draining"}
- {name: haproxy, source: "https://docs.haproxy.org/3.0/management.html#4"}
- {name: httpd, source: "https://httpd.apache.org/docs/2.4/stopping.html"}
- {name: httpd-foreground, source: "https://httpd.apache.org/docs/2.4/stopping.html"}
- {name: nginx, source: "https://nginx.org/en/docs/control.html"}
- {name: openresty, source: "https://nginx.org/en/docs/control.html"}
- {name: php-fpm, source: "php-fpm(8), DESCRIPTION"}
- {name: unicorn, source: "https://yhbt.net/unicorn/SIGNALS.html"}
- {name: unicorn_rails, source: "https://yhbt.net/unicorn/SIGNALS.html"}
- {name: uwsgi, source: "https://uwsgi-docs.readthedocs.io/en/latest/Management.html"}
