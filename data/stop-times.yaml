# For how long programs finish their work after the stop signal, at most, and where they are told so.
#
# name         as messages call it
# runs         last parts of the words of its command, or of its image's name; none: it shows by its settings alone
# shows        flags and variables that only it takes: they tell what an image's own command runs
# runtime      what it needs: a container that runs something else does not read these settings
# time         where it is told the time: `flags`, `variables`, and `keys` of its files with all that is above them
# usual        how many seconds it waits where it is told nothing, and only then saves what is unfinished
# delay        where it is told to wait before that time begins; no_delay  where that is switched off, by the value `is`
# unless       where it is told not to wait at all, by the value `is`, which may be the `default`; only  the reverse
# profile      where it is told which parts of its files hold, and the `default`
# profile_key  what stands in front of a key that is for the profile `*`
# options      variables that hold flags; json  one that holds keys
# files        the files of mounted ConfigMaps that it reads without being told to, `*` for a profile; folders  where it looks for them
# instead      flags and variables that name a file in place of these; paths  variables that name files or folders
# renamed      where it is told what stands in place of the `default` in the names of these
# hook         it begins to stop, and waits so long, when the preStop hook tells it by this word; else the time does not matter
# quiet        a word by which the hook has it take no more work, so that its time begins there
# spelling     of names: `any-case`; `relaxed`, where `.`, `-` and `_` do not matter either; exact, if nothing is said
# unit         of a number without one: `ms`; seconds, if nothing is said; whole  it reads nothing but such a number
#
# Flags count more than `json`, `options`, variables and files, in this order.
#
# Not here: Envoy ends at once on SIGTERM, whatever `--drain-time-s` says. `SIDEKIQ_TIMEOUT` and `timeout` of appsettings.json are read by
# nobody unless the application does. Meshes and their sidecars are told by annotations: see mesh.rs. Traefik has times for each
# entry point: see traefik.rs.
- name: Gunicorn
  runs: [gunicorn]
  shows: [GUNICORN_CMD_ARGS]
  time: {flags: [--graceful-timeout], keys: [graceful_timeout]}
  options: [GUNICORN_CMD_ARGS]
  files: [gunicorn.conf.py]
  folders: [.]
  instead: [-c, --config]
  source: https://docs.gunicorn.org/en/stable/settings.html#graceful-timeout; https://gunicorn.org/configure
- name: Uvicorn
  runs: [uvicorn]
  shows: [--timeout-graceful-shutdown, UVICORN_TIMEOUT_GRACEFUL_SHUTDOWN]
  time: {flags: [--timeout-graceful-shutdown], variables: [UVICORN_TIMEOUT_GRACEFUL_SHUTDOWN]}
  source: https://www.uvicorn.org/settings/#timeouts
- name: Hypercorn
  runs: [hypercorn]
  time: {flags: [--graceful-timeout], keys: [graceful_timeout]}
  source: https://hypercorn.readthedocs.io/en/latest/how_to_guides/configuring.html
- name: Spring Boot
  runtime: java
  time:
    flags: [--spring.lifecycle.timeout-per-shutdown-phase, -Dspring.lifecycle.timeout-per-shutdown-phase]
    variables: [SPRING_LIFECYCLE_TIMEOUT_PER_SHUTDOWN_PHASE]
    keys: [spring.lifecycle.timeout-per-shutdown-phase]
  unless: {flags: [--server.shutdown, -Dserver.shutdown], variables: [SERVER_SHUTDOWN], keys: [server.shutdown], is: immediate}
  profile: {flags: [--spring.profiles.active, -Dspring.profiles.active], variables: [SPRING_PROFILES_ACTIVE], keys: [spring.profiles.active]}
  options: [_JAVA_OPTIONS, JDK_JAVA_OPTIONS, JAVA_TOOL_OPTIONS]
  json: SPRING_APPLICATION_JSON
  files: [application.yaml, application.yml, application.properties, application-*.yaml, application-*.yml, application-*.properties]
  folders: [., ./config, ./config/*]
  instead: [--spring.config.location, -Dspring.config.location, SPRING_CONFIG_LOCATION]
  renamed: {flags: [--spring.config.name, -Dspring.config.name], variables: [SPRING_CONFIG_NAME], default: application}
  paths: [SPRING_CONFIG_LOCATION, SPRING_CONFIG_ADDITIONAL_LOCATION, SPRING_CONFIG_IMPORT]
  spelling: relaxed
  unit: ms
  source: https://docs.spring.io/spring-boot/reference/web/graceful-shutdown.html; https://docs.spring.io/spring-boot/reference/features/external-config.html
- name: Quarkus
  runtime: java
  time: {flags: [-Dquarkus.shutdown.timeout], variables: [QUARKUS_SHUTDOWN_TIMEOUT], keys: [quarkus.shutdown.timeout]}
  delay: {flags: [-Dquarkus.shutdown.delay], variables: [QUARKUS_SHUTDOWN_DELAY], keys: [quarkus.shutdown.delay]}
  no_delay: {flags: [-Dquarkus.shutdown.delay-enabled], variables: [QUARKUS_SHUTDOWN_DELAY_ENABLED], keys: [quarkus.shutdown.delay-enabled], is: "false"}
  profile: {flags: [-Dquarkus.profile], variables: [QUARKUS_PROFILE], keys: [quarkus.profile], default: prod}
  profile_key: "%*."
  options: [_JAVA_OPTIONS, JAVA_OPTS_APPEND, JDK_JAVA_OPTIONS, JAVA_TOOL_OPTIONS]
  files: [application.yaml, application.yml, application.properties, application-*.properties]
  folders: [./config]
  paths: [QUARKUS_CONFIG_LOCATIONS]
  spelling: relaxed
  source: https://quarkus.io/guides/lifecycle#graceful-shutdown; https://quarkus.io/guides/config-reference
- name: .NET's host
  runtime: dotnet
  time: {flags: [--shutdownTimeoutSeconds], variables: [ASPNETCORE_SHUTDOWNTIMEOUTSECONDS, DOTNET_SHUTDOWNTIMEOUTSECONDS]}
  spelling: any-case
  whole: true
  source: https://github.com/dotnet/runtime/blob/main/src/libraries/Microsoft.Extensions.Hosting/src/HostOptions.cs
# Its own default is `development`, but images for a cluster set `production`.
- name: Sidekiq
  runs: [sidekiq, sidekiqswarm]
  time: {flags: [-t, --timeout], keys: [timeout]}
  usual: 25
  profile: {flags: [-e, --environment], variables: [APP_ENV, RAILS_ENV, RACK_ENV], default: production}
  profile_key: "*."
  files: [sidekiq.yml, sidekiq.yml.erb]
  folders: [./config]
  instead: [-C, --config]
  source: https://github.com/sidekiq/sidekiq/wiki/Deployment#overview; https://github.com/sidekiq/sidekiq/blob/main/lib/sidekiq/cli.rb
- name: Celery
  runs: [celery]
  time: {flags: [--time-limit]}
  unless: {variables: [REMAP_SIGTERM], is: SIGQUIT}
  quiet: cancel_consumer
  source: https://docs.celeryq.dev/en/stable/userguide/workers.html#stopping-the-worker
- name: Puma
  runs: [puma, rails server, rails s]
  time: {keys: [force_shutdown_after]}
  only: {flags: [-w, --workers], variables: [WEB_CONCURRENCY], keys: [workers], is: "0", default: "0"}
  files: [puma.rb]
  folders: [./config]
  instead: [-C, --config]
  source: https://puma.io/puma/Puma/DSL.html; https://github.com/puma/puma/blob/master/lib/puma/configuration.rb
- name: Puma
  runs: [puma, rails server, rails s]
  time: {keys: [worker_shutdown_timeout]}
  unless: {flags: [-w, --workers], variables: [WEB_CONCURRENCY], keys: [workers], is: "0", default: "0"}
  files: [puma.rb]
  folders: [./config]
  instead: [-C, --config]
  source: https://puma.io/puma/Puma/DSL.html
- name: NATS
  runs: [nats, nats-server]
  time: {keys: [lame_duck_duration]}
  files: [nats-server.conf]
  instead: [-c, --config]
  hook: ldm
  source: https://github.com/nats-io/nats-server/blob/v2.11.0/server/signal.go
- name: CoreDNS
  runs: [coredns, hardened-coredns, mirrored-coredns-coredns]
  time: {keys: [lameduck]}
  files: [Corefile]
  folders: [.]
  instead: [-conf]
  source: https://coredns.io/plugins/health/
