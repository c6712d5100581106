# Systems whose members vote, so that a majority of them has to be up, and how to recognise a voting member.
#
# name        as messages call it
# images      last parts of image names; with a slash, the last two
# flags       one of these has to be among the words of the command and the arguments, or the variables of `env`
# also        and one of these
# in_files    where that one names a file of a known ConfigMap, the setting that has to be on in it
# inline      says the same as a flag, in a variable that holds a whole configuration
#   variables the names of such variables
#   or_files  whether a mounted file counts, too
#   says      what one of them has to hold, without white space
# role        a setting (an argument or a variable) that says what a member does
#   settings  its names
#   voting    a member votes if the value holds one of these
#   default   whether a member votes that does not have the setting
#   files     ends of paths: where one of them is mounted, the setting may be in there, and nobody knows
# without     none of these may be among the words: other programs of the image, and modes that do not vote
# unless      none of these may be in its variables or mounted files, without white space
# names       parts of a workload's or container's name that mark members which do not vote
# names_unless_told  the same where no setting says what they do
# group       settings that name the group: other workloads with the same name in them are a part of it
# peers       parts of the names of variables by which published images learn of other members, unless a file or a command tells
# peer_flags  the flags that do so, where the server of a Deployment is started with nothing but flags
# even        how bad an even number is: `warning` (the default; two are an error), `groups` (members vote in groups of
#             three or so, or leave one out, so that only two are an error), or `info`
# leaves      whether a member that stops in order leaves the group, which then counts anew
# admits      the command without which a new pod is no member
# admits_with where that is only so in some setups: how one of the settings begins then
# admits_unless  what spares that command, in a variable or a mounted file
# keeps_list  whether members with data may refuse another list of members, where no command admits one
# source      where the system's documentation says so

- name: etcd
  images: [etcd, etcd-development]
  without: [etcdctl, etcdutl, grpc-proxy, gateway, --proxy=on, --proxy=readonly, ETCD_PROXY=on, ETCD_PROXY=readonly]
  peers: [CLUSTER, CONFIG_FILE, DISCOVERY, PEER]
  peer_flags: [--config-file, --discovery, --discovery-endpoints, --discovery-srv, --initial-cluster]
  group: [--discovery-srv, ETCD_DISCOVERY_SRV]
  admits: etcdctl member add
  admits_with: [--discovery, ETCD_DISCOVERY]
  source: https://etcd.io/docs/v3.5/faq/

- name: ZooKeeper
  images: [zookeeper, cp-zookeeper, kubernetes-zookeeper, k8szk]
  without: [zkCli.sh, zookeeper-shell]
  peers: [CFG_EXTRA, MY_ID, SERVER]
  source: https://zookeeper.apache.org/doc/r3.9.2/zookeeperAdmin.html

- name: Consul
  images: [consul, consul-enterprise]
  flags: [-server, --server, -bootstrap-expect, --bootstrap-expect]
  inline:
    variables: [CONSUL_LOCAL_CONFIG]
    says: ['"server":true', 'server=true']
  without: [-server=false, -non-voting-server, -read-replica, CONSUL_AGENT_MODE=client]
  group: [-retry-join, --retry-join]
  source: https://developer.hashicorp.com/consul/docs/architecture/consensus

# Bitnami's is a server unless it is told otherwise. HashiCorp's does not read this variable.
- name: Consul
  images: [bitnami/consul, bitnamilegacy/consul]
  flags: [CONSUL_BOOTSTRAP_EXPECT]
  without: [CONSUL_AGENT_MODE=client]
  source: https://developer.hashicorp.com/consul/docs/architecture/consensus

- name: Vault
  images: [vault, vault-enterprise, openbao]
  flags: [VAULT_RAFT_NODE_ID, VAULT_RAFT_PATH, BAO_RAFT_NODE_ID, BAO_RAFT_PATH]
  inline:
    variables: [VAULT_LOCAL_CONFIG, BAO_LOCAL_CONFIG]
    or_files: true
    says: ['"raft"', 'storageraft{']
  unless: ['storage"consul"', '"storage":{"consul"']
  admits: operator raft join
  admits_unless: retry_join
  source: https://developer.hashicorp.com/vault/docs/internals/integrated-storage

- name: CockroachDB
  images: [cockroach, cockroachdb]
  without: [start-single-node, init, sql, workload, mt]
  group: [--join]
  even: groups
  source: https://www.cockroachlabs.com/docs/stable/architecture/replication-layer

- name: MongoDB
  images: [mongo, mongodb, mongodb-community-server, mongodb-enterprise-server, percona-server-mongodb]
  flags: [--replSet, MONGODB_REPLICA_SET_NAME, MONGODB_REPLICA_SET_MODE]
  without: [mongosh, mongos, mongodump, MONGODB_REPLICA_SET_MODE=arbiter, MONGODB_REPLICA_SET_MODE=hidden]
  group: [--replSet, MONGODB_REPLICA_SET_NAME]
  admits: rs.add()
  source: https://www.mongodb.com/docs/manual/core/replica-set-elections/

- name: RabbitMQ
  images: [rabbitmq, rabbitmq-server]
  without: [rabbitmqctl, rabbitmqadmin]
  peers: [CLUSTER, COOKIE, ERL_ARGS, K8S, NODENAME, NODE_NAME]
  even: info
  source: https://www.rabbitmq.com/docs/quorum-queues

- name: Redis Sentinel
  images: [redis-sentinel, valkey-sentinel]
  source: https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/

- name: Redis Sentinel
  images: [redis, valkey, redis-stack-server]
  flags: [--sentinel, redis-sentinel, valkey-sentinel]
  source: https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/

- name: Elasticsearch
  images: [elasticsearch, elasticsearch-oss, elasticsearch-wolfi]
  role:
    settings: [node.roles, -Enode.roles, ELASTICSEARCH_NODE_ROLES, ELASTICSEARCH_NODE_TYPE, ES_SETTING_NODE_ROLES, node.master, -Enode.master, NODE_MASTER, ES_SETTING_NODE_MASTER]
    voting: [master, "true"]
    default: true
    files: [elasticsearch.yml, elasticsearch/config, etc/elasticsearch]
  without: [discovery.type=single-node, -Ediscovery.type=single-node, ES_SETTING_DISCOVERY_TYPE=single-node]
  group: [cluster.name, -Ecluster.name, ELASTICSEARCH_CLUSTER_NAME, ES_SETTING_CLUSTER_NAME]
  names: [data, ingest, client, coordinating, coordinator, hot, warm, cold, frozen, ml, transform]
  even: groups
  source: https://www.elastic.co/guide/en/elasticsearch/reference/8.15/modules-discovery-quorums.html

- name: OpenSearch
  images: [opensearch]
  role:
    settings: [node.roles, -Enode.roles, OPENSEARCH_NODE_ROLES, node.master]
    voting: [master, cluster_manager, "true"]
    default: true
    files: [opensearch.yml, opensearch/config, etc/opensearch]
  without: [discovery.type=single-node]
  group: [cluster.name, -Ecluster.name, OPENSEARCH_CLUSTER_NAME]
  names: [data, ingest, client, coordinating, coordinator, hot, warm, cold, ml]
  names_unless_told: [search]
  even: groups
  source: https://docs.opensearch.org/docs/latest/tuning-your-cluster/

- name: NATS
  images: [nats, nats-server]
  flags: [--cluster, -cluster, --cluster_name, --routes, -routes]
  also: [-js, --js, -jetstream, --jetstream, -c, --config]
  in_files: jetstream
  without: [-js=false, --js=false, -jetstream=false, --jetstream=false]
  group: [--cluster_name]
  source: https://docs.nats.io/running-a-nats-service/configuration/clustering/jetstream_clustering

- name: NATS Streaming
  images: [nats-streaming]
  flags: [-clustered, --clustered]
  source: https://github.com/nats-io/nats-streaming-server

- name: Kafka
  images: [kafka, cp-kafka, cp-server, kafka-native]
  role:
    settings: [KAFKA_PROCESS_ROLES, KAFKA_CFG_PROCESS_ROLES, process.roles]
    voting: [controller]
    default: false
  admits: kafka-metadata-quorum.sh add-controller
  admits_with: [KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS]
  keeps_list: true
  source: https://kafka.apache.org/documentation/#kraft

- name: Redpanda
  images: [redpanda]
  without: [connect, topic]
  source: https://docs.redpanda.com/current/get-started/architecture/

- name: Galera
  images: [mariadb-galera, percona-xtradb-cluster, pxc]
  without: [garbd]
  leaves: true
  source: https://galeracluster.com/library/documentation/weighted-quorum.html

- name: Galera
  images: [mariadb]
  flags: [--wsrep-cluster-address, --wsrep_cluster_address]
  without: [garbd]
  leaves: true
  source: https://galeracluster.com/library/documentation/weighted-quorum.html

- name: MySQL Group Replication
  images: [mysql, mysql-server, percona-server]
  flags:
    - --group-replication-group-name
    - --group_replication_group_name
    - --loose-group-replication-group-name
    - --loose-group_replication_group_name
  source: https://dev.mysql.com/doc/refman/8.4/en/group-replication-fault-tolerance.html

- name: MySQL Group Replication
  images: [mysql-group-replication]
  source: https://dev.mysql.com/doc/refman/8.4/en/group-replication-fault-tolerance.html

- name: Dgraph Zero
  images: [dgraph]
  flags: [zero]
  source: https://dgraph.io/docs/deploy/dgraph-zero

- name: Dgraph Alpha
  images: [dgraph]
  flags: [alpha]
  even: groups
  source: https://dgraph.io/docs/design-concepts/group-concept/

- name: TiKV
  images: [tikv]
  even: groups
  source: https://docs.pingcap.com/tidb/stable/tikv-overview

- name: PD
  images: [pingcap/pd, tikv/pd]
  without: [services, pd-ctl, pd-recover]
  source: https://docs.pingcap.com/tidb/stable/tidb-architecture

- name: PD
  images: [pd]
  flags: [--initial-cluster, --join, /pd-server, pd-server]
  without: [services]
  source: https://docs.pingcap.com/tidb/stable/tidb-architecture

- name: rqlite
  images: [rqlite]
  without: [-raft-non-voter, -raft-non-voter=true]
  source: https://rqlite.io/docs/clustering/general-guidelines

- name: ClickHouse Keeper
  images: [clickhouse-keeper]
  source: https://clickhouse.com/docs/guides/sre/keeper/clickhouse-keeper
