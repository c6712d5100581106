//! ConfigMaps, as far as they tell programs how to stop.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::field::Spanned;

/// A ConfigMap.
#[derive(Clone, Debug)]
pub struct ConfigMap {
    /// `data`: names of files or variables, and their contents. The place is that of the name.
    pub data: Vec<(String, Spanned<String>)>,
}

/// A volume that shows the entries of a ConfigMap as files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigVolume {
    /// The volume's name.
    pub volume: String,
    /// The ConfigMap's.
    pub config_map: String,
    /// `items`: the path of each entry; all entries by their own names if there is none.
    pub items: Vec<(String, String)>,
    /// Whether files in it may be run, by `defaultMode` or the `mode` of an item.
    pub executable: bool,
}

/// The words with which nginx, Apache and Caddy name an upstream.
pub(crate) const PASSES: &[&str] =
    &["ProxyPass", "fastcgi_pass", "grpc_pass", "php_fastcgi", "proxy_pass", "reverse_proxy", "uwsgi_pass"];

/// What ConfigMaps say that is of interest: a few words of programs' settings.
const WORDS: &[&str] = &[
    "grace",
    "GraceTimeout",
    "shutdown",
    "Shutdown",
    "lame_duck_duration",
    "lameduck",
    ":timeout",
    "SHUTDOWN",
    "GUNICORN",
    "sidekiq.yml",
    "queues:",
    "SIDEKIQ_TIMEOUT",
    "REMAP_SIGTERM",
    "RAILS_ENV",
    "SPRING_PROFILES",
    "QUARKUS_PROFILE",
    // For hooks, and scripts that start servers.
    "DELAY",
    "DRAIN",
    "GRACE",
    "SLEEP",
    "drain",
    "preStop",
    "prestop",
    "PRESTOP",
    ".sh",
    // For the members of a group that votes.
    "quorum.voters",
    "QUORUM_VOTERS",
    "initial-cluster",
    "INITIAL_CLUSTER",
    "discovery.type",
    "DISCOVERY_TYPE",
    "node.master",
    "node.roles",
    "NODE_ROLES",
    "ELASTICSEARCH_NODE_TYPE",
    "nats.conf",
    "nats-server.conf",
    "retry_join",
    "high-availability",
    "storage \"consul\"",
    "storage \"raft\"",
    "server.2=",
    "ZOO_SERVERS",
    "ZOOKEEPER_SERVERS",
    "NODE_MASTER",
    "PROCESS_ROLES",
    "INSYNC_REPLICAS",
    "insync.replicas",
    "cluster-enabled",
    "replicaof",
    "slaveof",
    "replication_factor",
    "REPLICATION_FACTOR",
    "_REPLICA_SET_",
    "_LOCAL_CONFIG",
    "_RAFT_",
    "ETCD_PROXY",
    "MONGODB_SHARDING_MODE",
    "CONSUL_AGENT_MODE",
    "CONSUL_BOOTSTRAP",
    // For programs of which one may run.
    "sqlite",
    "jdbc:h2:",
    "Data Source=",
    "LEADER_ELECT",
    "SESSION_BACKEND",
    "SESSION_DRIVER",
    "SESSION_STORE",
    "SESSION_TYPE",
    "FILESYSTEM_D",
    "MQTT_CLIENT_ID",
    "REPLICATION_SLOT",
    "SINGLE_INSTANCE",
    "TELEGRAM_",
    "SCHEDULER",
    "CRON",
    "KC_",
    // For those that change their database when they start.
    "MIGRAT",
    "Migrat",
    "DDL_AUTO",
    "DDLAUTO",
    "DATABASE_GENERATION",
    "DROP_SCHEMA",
    "SYNCHRONIZE",
    "FLYWAY",
    "LIQUIBASE",
    // What a Vault agent does, and who unseals a server.
    "auto_auth",
    "seal \"",
    // Where nginx says that it runs.
    "nginx.pid",
    // Where a server keeps its data, and whether it has any of its own.
    "PGDATA",
    "SURREAL_PATH",
    "INFLUXDB3_OBJECT_STORE",
    "REPLICATION_MODE",
    "max_local_storage_nodes",
    // Where an application keeps the files of its users.
    "MEDIA_ROOT",
    "STORAGE_",
    "UPLOAD",
];

/// Whether a ConfigMap's text may tell a program how to stop, who votes with it, where its data are, or that it is
/// alone. Others are not read.
pub fn tells_stop_time(text: &str) -> bool {
    static FINDERS: LazyLock<Vec<Finder<'_>>> = LazyLock::new(|| WORDS.iter().chain(PASSES).map(Finder::new).collect());
    FINDERS.iter().any(|word| word.find(text.as_bytes()).is_some())
}
