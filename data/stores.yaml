# Servers that keep data, and have to be alone on the folder that they keep it in: a second one either waits for a lock, or
# writes into the same files.
#
# name        as messages call it
# images      last parts of image names; with a slash, the last two
# servers     the programs; where a manifest writes a command, one of them or the image's own start script is in it
# runs_args   whether the official image runs the program that its first argument names, in place of the server
#             Source: docker-library/official-images, `README.md`, "Consistency"
# roles       a variable that lists what a member does: one that neither holds data nor leads keeps nothing
# folders     where the images keep their data: a volume is mounted there, above or below
# port        where it listens, if that and a volume in one of these folders tell it under any name of its image
# bitnami     those of them that Bitnami's images use, where these use no others. Only Bitnami's have folders in `/bitnami`.
#             Source: bitnami/containers, `rootfs/opt/bitnami/scripts/*-env.sh`
# own_volume  a folder that the makers' image declares as a volume: containerd keeps the data there, and not on what is mounted
#             further up; `before`: the first major version without it
# made_by     images of the system's own makers, which Docker Hub does not have as official ones: the ends of their repositories
# upon        images that add to the official one, by their Dockerfiles; their tags may have its version as `pg16`
# solitary    whether servers of the official image know nothing of one another without arguments or files
# rootless    whether its images start as another user than root, as all of Bitnami's do
# begins_in   where those write to as long as nobody names a folder, in words
# variables   variables of `env` that name another folder
# flags       arguments that do
# by_role     an argument, and the folder that it takes with that where nothing names one
# of_bitnami  variables that do in Bitnami's images alone; the first counts, where nothing else names one
# apart       settings with which, above 1, each server takes a folder of its own there
# by_host     variables without which the official image calls the folder after its host, which is the pod
#             Source: docker-library/docs, `rabbitmq/content.md`, "Running the daemon"
# without     none of these may be among the words of the command, or be set in `env`: other programs of the image, and modes without a folder;
#             variables in one item count together
# waits       whether a second one runs on for half a minute or more while it waits for the lock of the first. Those that end at
#             once may never be seen running.
# standby     a script that a readiness probe runs where a second one is made to wait for that lock, and to take over
# expendable  whether many run it without a volume, and get along with the loss
# copy        a variable with the value by which it gets all data from another server when it starts
# copier      a program by which an init container does so
# in_memory   flags with their values that together let it write nothing down; all but the first are the defaults of the official image
# partner     a server whose data have to last as long as its own, where a variable with this end names one
# source      what happens to the second one, or why there must not be any

- name: PostgreSQL
  images: [postgres, postgresql, postgis, timescaledb, timescaledb-ha, pgvector, pgvecto-rs, postgresql-repmgr]
  servers: [postgres, postmaster, pg_ctl, run-postgresql]
  runs_args: true
  port: 5432
  folders: [/var/lib/postgresql, /var/lib/pgsql, /bitnami/postgresql, /home/postgres/pgdata]
  bitnami: [/bitnami/postgresql]
  own_volume: {folder: /var/lib/postgresql/data, before: 18}
  variables: [PGDATA]
  of_bitnami: [POSTGRESQL_DATA_DIR, POSTGRESQL_VOLUME_DIR]
  flags: [-D, data_directory]
  upon: [pgvector/pgvector, postgis/postgis, timescale/timescaledb]
  solitary: true
  copy: POSTGRESQL_REPLICATION_MODE=slave
  copier: pg_basebackup
  without: [psql, pg_dump, pg_dumpall, pg_basebackup, pg_isready, pgbench]
  source: https://github.com/helm/charts/pull/6343

- name: MySQL
  images: [mysql, mysql-server, percona, percona-server]
  servers: [mysqld, mysqld_safe, run-mysqld]
  runs_args: true
  port: 3306
  folders: [/var/lib/mysql, /bitnami/mysql]
  bitnami: [/bitnami/mysql]
  solitary: true
  flags: [--datadir]
  without: [mysqldump, mysqladmin, mysqlsh]
  waits: true
  source: https://github.com/helm/charts/issues/5154

- name: MariaDB
  images: [linuxserver/mariadb]
  servers: [mariadbd, mariadbd-safe]
  folders: [/config]
  waits: true
  source: https://docs.linuxserver.io/images/docker-mariadb/

- name: MariaDB
  images: [mariadb]
  servers: [mariadbd, mariadbd-safe, mysqld, mysqld_safe, run-mysqld]
  runs_args: true
  folders: [/var/lib/mysql, /bitnami/mariadb]
  bitnami: [/bitnami/mariadb]
  flags: [--datadir]
  without: [mysqldump, mariadb-dump, mysqladmin]
  waits: true
  source: https://github.com/kubeflow/community-distribution/pull/1562

- name: MongoDB
  images: [mongo, mongodb, mongodb-community-server, mongodb-enterprise-server, percona-server-mongodb]
  servers: [mongod]
  runs_args: true
  port: 27017
  folders: [/data/db, /bitnami/mongodb]
  bitnami: [/bitnami/mongodb]
  own_volume: {folder: /data/db}
  flags: [--dbpath]
  by_role: [--configsvr, /data/configdb]
  solitary: true
  without: [mongosh, mongos, mongodump, mongoimport, MONGODB_SHARDING_MODE=mongos]
  source: https://www.oreilly.com/library/view/mongodb-the-definitive/9781449344795/ch20.html

- name: Oracle Database
  images: [oracle-xe, oracle-free, database/express, database/free, database/enterprise]
  rootless: true
  servers: [container-entrypoint.sh, runOracle.sh]
  port: 1521
  folders: [/opt/oracle/oradata]
  without: [sqlplus]
  standby: checkDBLockStatus.sh
  source: https://github.com/oracle/docker-images/tree/main/OracleDatabase/SingleInstance

- name: Dragonfly
  images: [dragonflydb/dragonfly]
  servers: [dragonfly]
  folders: [/data]
  flags: [--dir]
  expendable: true
  source: https://www.dragonflydb.io/docs/managing-dragonfly/backups

- name: Redis
  images: [redis, valkey, redis-stack, redis-stack-server]
  servers: [redis-server, valkey-server]
  runs_args: true
  folders: [/data, /bitnami/redis, /bitnami/valkey]
  bitnami: [/bitnami/redis, /bitnami/valkey]
  flags: [--dir]
  in_memory: [[--save, ""], [--appendonly, "no"]]
  without: [redis-cli, valkey-cli, --sentinel, redis-sentinel]
  expendable: true
  source: https://dragonflydb.io/faq/how-to-configure-redis-as-persistent-cache

- name: Elasticsearch
  images: [elasticsearch, elasticsearch-oss]
  rootless: true
  made_by: [elasticsearch/elasticsearch]
  roles: node.roles
  without:
    - node.roles=[]
    - node.master=false node.data=false
    - ES_SETTING_NODE_MASTER=false ES_SETTING_NODE_DATA=false
    - ELASTICSEARCH_IS_DEDICATED_NODE=yes ELASTICSEARCH_NODE_ROLES=
    - ELASTICSEARCH_IS_DEDICATED_NODE=yes ELASTICSEARCH_NODE_ROLES=ingest
  servers: [elasticsearch]
  folders: [/usr/share/elasticsearch/data, /bitnami/elasticsearch]
  variables: [path.data, ES_SETTING_PATH_DATA]
  flags: [-Epath.data]
  apart: [node.max_local_storage_nodes]
  source: https://github.com/elastic/elasticsearch/issues/22730

- name: OpenSearch
  images: [opensearch]
  rootless: true
  made_by: [opensearchproject/opensearch]
  roles: node.roles
  without: ["node.roles=[]", "node.master=false node.data=false"]
  servers: [opensearch]
  folders: [/usr/share/opensearch/data, /bitnami/opensearch]
  variables: [path.data]
  apart: [node.max_local_storage_nodes]
  source: https://github.com/opensearch-project/OpenSearch/blob/main/server/src/main/java/org/opensearch/env/NodeEnvironment.java

- name: ClickHouse
  images: [clickhouse, clickhouse-server]
  servers: [clickhouse-server]
  folders: [/var/lib/clickhouse, /bitnami/clickhouse]
  without: [clickhouse-client, clickhouse-keeper]
  source: https://github.com/ClickHouse/ClickHouse/issues/5225

- name: InfluxDB
  images: [influxdb]
  servers: [influxd, influxdb3]
  folders: [/var/lib/influxdb, /var/lib/influxdb2, /bitnami/influxdb]
  without: [influx, s3, google, azure, --object-store=s3, --object-store=google, --object-store=azure,
    INFLUXDB3_OBJECT_STORE=s3, INFLUXDB3_OBJECT_STORE=google, INFLUXDB3_OBJECT_STORE=azure]
  source: https://github.com/influxdata/influxdb/issues/24320

- name: Neo4j
  images: [neo4j]
  servers: [neo4j]
  folders: [/data, /var/lib/neo4j/data, /bitnami/neo4j]
  without: [cypher-shell, neo4j-admin]
  source: https://github.com/neo4j/docker-neo4j/issues/215

- name: etcd
  images: [etcd]
  servers: [etcd]
  folders: [/var/lib/etcd, /bitnami/etcd, /etcd-data]
  bitnami: [/bitnami/etcd]
  # Source: etcd `Dockerfile-release.amd64`, `server/embed/config.go`.
  made_by: [coreos/etcd, etcd-development/etcd]
  begins_in: a folder in its working directory
  variables: [ETCD_DATA_DIR]
  flags: [--data-dir]
  waits: true
  without: [etcdctl, etcdutl, gateway, grpc-proxy, --proxy=on, --proxy=readonly, ETCD_PROXY=on, ETCD_PROXY=readonly]
  source: https://github.com/etcd-io/etcd/issues/6750

- name: Kafka
  images: [kafka, cp-kafka]
  rootless: true
  servers: [kafka-server-start, kafka-server-start.sh, run]
  folders: [/var/lib/kafka, /bitnami/kafka]
  made_by: [confluentinc/cp-kafka]
  own_volume: {folder: /var/lib/kafka/data} # confluentinc/kafka-images, the Dockerfile in `kafka`
  variables: [KAFKA_LOG_DIRS, KAFKA_CFG_LOG_DIRS]
  without: [connect-distributed, connect-distributed.sh, connect-mirror-maker.sh, kafka-mirror-maker, kafka-mirror-maker.sh,
    connect-standalone, connect-standalone.sh, watch-topic]
  partner: {name: ZooKeeper, variable: ZOOKEEPER_CONNECT}
  source: https://github.com/getsentry/self-hosted/issues/1655

- name: Prometheus
  images: [prometheus]
  rootless: true
  servers: [prometheus]
  folders: [/prometheus, /data]
  flags: [--storage.tsdb.path]
  expendable: true
  source: https://github.com/prometheus/prometheus/issues/2689

- name: Jenkins
  images: [jenkins]
  rootless: true
  made_by: [jenkins/jenkins]
  servers: [jenkins.sh, jenkins.war]
  without: [agent.jar]
  folders: [/var/jenkins_home, /bitnami/jenkins]
  variables: [JENKINS_HOME]
  source: https://javadoc.jenkins.io/hudson/util/DoubleLaunchChecker.html

- name: Memcached
  images: [memcached]
  servers: [memcached]
  folders: []
  expendable: true
  source: https://github.com/helm/charts/issues/11773

- name: RabbitMQ
  images: [rabbitmq, rabbitmq-server]
  servers: [rabbitmq-server]
  runs_args: true
  port: 5672
  folders: [/var/lib/rabbitmq, /bitnami/rabbitmq]
  variables: [RABBITMQ_MNESIA_DIR, RABBITMQ_MNESIA_BASE]
  by_host: [RABBITMQ_NODENAME, RABBITMQ_MNESIA_DIR, NODENAME, MNESIA_DIR, HOSTNAME]
  without: [rabbitmqctl, rabbitmqadmin, rabbitmq-diagnostics]
  expendable: true
  source: https://www.rabbitmq.com/docs/clustering

- name: Qdrant
  images: [qdrant]
  servers: [qdrant]
  folders: [/qdrant/storage]
  variables: [QDRANT__STORAGE__STORAGE_PATH]
  source: https://github.com/qdrant/qdrant/issues/4145

- name: Typesense
  images: [typesense]
  servers: [typesense-server]
  folders: [/data]
  variables: [TYPESENSE_DATA_DIR]
  flags: [--data-dir]
  source: https://github.com/typesense/typesense/issues/511

- name: Meilisearch
  images: [meilisearch]
  servers: [meilisearch]
  folders: [/meili_data, /data.ms]
  variables: [MEILI_DB_PATH]
  flags: [--db-path]
  source: https://github.com/meilisearch/meilisearch/issues/1111

- name: CockroachDB
  images: [cockroach]
  servers: [cockroach]
  folders: [/cockroach/cockroach-data]
  flags: [--store]
  source: https://www.cockroachlabs.com/docs/stable/cockroach-start

- name: MinIO
  images: [minio]
  servers: [minio]
  folders: [/data, /export, /bitnami/minio]
  without: [mc, gateway]
  expendable: true
  source: https://github.com/minio/minio/issues/20039

- name: ZooKeeper
  images: [zookeeper, kubernetes-zookeeper, cp-zookeeper]
  servers: [zkServer.sh, start-zookeeper]
  folders: [/data, /var/lib/zookeeper, /bitnami/zookeeper]
  expendable: true
  source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html

- name: SQL Server
  images: [mssql/server, rhel/server, azure-sql-edge, mssql-server-linux]
  rootless: true
  servers: [sqlservr]
  folders: [/var/opt/mssql]
  source: https://github.com/helm/charts/issues/9361

- name: Cassandra
  images: [cassandra]
  servers: [cassandra]
  runs_args: true
  folders: [/var/lib/cassandra, /bitnami/cassandra]
  bitnami: [/bitnami/cassandra]
  without: [cqlsh, nodetool]
  source: https://github.com/docker-library/docs/blob/005e14928067297469820349a57c116266e174d5/cassandra/content.md

- name: ScyllaDB
  images: [scylladb/scylla]
  servers: [scylla, docker-entrypoint.py]
  folders: [/var/lib/scylla]
  without: [cqlsh, nodetool]
  source: https://github.com/scylladb/scylladb/blob/06f4f3e6d8e17a1feb78481933433b44c92f68f5/utils/directories.cc

- name: ArangoDB
  images: [arangodb]
  servers: [arangod]
  folders: [/var/lib/arangodb3]
  flags: [--database.directory]
  without: [arangosh, arangodump, arangorestore, COORDINATOR, --cluster.my-role=COORDINATOR]
  source: https://github.com/arangodb/arangodb/issues/10711

- name: QuestDB
  images: [questdb]
  servers: [io.questdb.ServerMain, questdb.sh]
  folders: [/var/lib/questdb, /root/.questdb]
  variables: [QUESTDB_DATA_DIR]
  flags: [-d]
  source: https://github.com/questdb/questdb/issues/3093

- name: Solr
  images: [solr]
  rootless: true
  servers: [solr, solr-foreground, solr-precreate]
  folders: [/var/solr/data]
  variables: [SOLR_HOME]
  without: [solr-exporter]
  source: https://github.com/docker-solr/docker-solr/issues/347

- name: Weaviate
  images: [weaviate]
  servers: [weaviate]
  # The usual `/var/lib/weaviate` is only used where the variable names it.
  folders: [/data]
  variables: [PERSISTENCE_DATA_PATH]
  source: https://github.com/weaviate/weaviate/issues/7209

- name: VictoriaMetrics
  images: [victoria-metrics]
  servers: [victoria-metrics-prod]
  folders: [/victoria-metrics-data]
  flags: [-storageDataPath, --storageDataPath]
  expendable: true
  source: https://github.com/VictoriaMetrics/VictoriaMetrics/issues/1214

- name: VictoriaLogs
  images: [victoria-logs]
  servers: [victoria-logs-prod]
  folders: [/victoria-logs-data]
  flags: [-storageDataPath, --storageDataPath]
  # With these it keeps nothing, and passes requests on.
  without: [-storageNode, --storageNode]
  expendable: true
  source: https://github.com/VictoriaMetrics/VictoriaMetrics/blob/03872a9789b5c790ad1baf2b0152d8b5d7ab0cd6/lib/logstorage/storage.go

- name: Redpanda
  images: [redpanda]
  rootless: true
  servers: [redpanda]
  folders: [/var/lib/redpanda/data]
  # Commands of its client, `rpk`, which also starts the server.
  without: [topic, cluster, connect]
  expendable: true
  source: https://github.com/redpanda-data/redpanda/pull/23510

- name: Nexus Repository
  images: [nexus3]
  rootless: true
  servers: [nexus, start-nexus-repository-manager.sh]
  # Its lock, so that a volume for the blobs alone, which members may share, does not count.
  folders: [/nexus-data/lock]
  source: https://github.com/m88i/nexus-operator/issues/191
