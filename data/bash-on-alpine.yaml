# Images whose Alpine variants bring bash.
- {name: bash, source: "https://github.com/tianon/docker-bash/blob/master/Dockerfile.template"}
- {name: postgres, source: "https://github.com/docker-library/postgres/blob/master/Dockerfile-alpine.template"}
- {name: rabbitmq, source: "https://github.com/docker-library/rabbitmq/blob/master/Dockerfile-alpine.template"}
- {name: maven, source: "https://github.com/carlossg/docker-maven/blob/main/eclipse-temurin-21-alpine/Dockerfile"}
- {name: jenkins, source: "https://github.com/jenkinsci/docker/blob/master/alpine/hotspot/Dockerfile"}
- {name: influxdb, source: "https://github.com/influxdata/influxdata-docker/blob/master/influxdb/2.7/alpine/Dockerfile"}
- {name: postgis, source: "https://github.com/postgis/docker-postgis/blob/master/Dockerfile.alpine.template"}
