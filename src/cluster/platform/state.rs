//! Signs that a pod keeps what it knows to itself: a database that runs in the program, a folder of data, a store's port.

use super::alone::has_part;
use super::data::{SELF_CONTAINED, holds};
use super::image::{Image, is_sidecar};
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Container, EnvVar, PortRef, ServicePort};
use crate::source::Span;

/// Where servers listen that keep data or messages: LDAP, SQL Server, MQTT, ZooKeeper, MySQL, NSQ, NATS, PostgreSQL, AMQP,
/// CouchDB, Redis, Bolt, Vault, Solr, Cassandra, Kafka, Memcached, MongoDB and ActiveMQ.
const OF_STORES: &[i64] = &[
    389, 1433, 1883, 2181, 3306, 4150, 4222, 5432, 5672, 5984, 6379, 7687, 8200, 8983, 9042, 9092, 11211, 27017, 61616,
];

/// What is said of such a port.
const LISTENS_AS_STORE: &str = "a server that listens here mostly has data of its own";

/// What their ports are called, whatever their numbers.
const PORTS_OF_STORES: &[&str] = &["amqp", "memcached", "mongodb", "mqtt", "mysql", "postgres", "postgresql", "redis"];

/// What their programs are called, in whatever image.
const SERVERS_OF_DATA: &[&str] = &[
    "beanstalkd",
    "chroma",
    "json-server",
    "mariadbd",
    "memcached",
    "mongod",
    "mysqld",
    "nsqd",
    "pocketbase",
    "postgres",
    "redis-server",
    "valkey-server",
];

/// Pairs of words by which Keycloak, Prefect, Pulsar and Temporal run with a store of their own.
const ALL_IN_ONE: &[(&str, &str)] =
    &[("kc.sh", "start-dev"), ("prefect", "server"), ("pulsar", "standalone"), ("server", "start-dev")];

/// What is in the names of programs that listen there for others.
const IN_FRONT: &[&str] = &["proxy", "bouncer", "pool", "pgcat", "odyssey", "envoy", "nginx", "router", "gateway"];

/// How the addresses of databases begin that run in the program itself.
const EMBEDDED: &[&str] = &["sqlite:", "sqlite+", "sqlite3:", "jdbc:sqlite", "jdbc:h2:", "jdbc:hsqldb:", "jdbc:derby:"];

/// What is said of one.
const OWN_DATABASE: &str = "a database that runs in the program is for one pod";

/// How flags and variables end, as letters alone, that name the folder of a server's data.
const OF_DATA: &[&str] = &["datadir", "datadirectory", "datapath", "dbpath", "databasepath", "persistdirectory"];

impl Cluster<'_> {
    /// Where something says that a pod keeps what it knows to itself, so that a second one would answer otherwise.
    pub(in crate::cluster) fn sign_of_state(&self, workload: WorkloadRef<'_>) -> Option<(Span, &'static str)> {
        let mapped = || {
            let mut variables = self.containers(workload).flat_map(|container| self.mapped_variables(container));
            variables.find(|(.., value)| is_embedded(value)).map(|(place, ..)| (place, OWN_DATABASE))
        };
        let in_file = || {
            let mut files = self.containers(workload).flat_map(|container| self.mounted_files(container));
            let may_name_one = |text: &str| text.contains("sqlite") || text.contains("jdbc:");
            let file = files.find(|it| may_name_one(&it.text.value) && it.text.value.lines().any(names_embedded))?;
            (!self.containers(workload).any(|it| self.has_database_server(it)))
                .then(|| (file.text.place(), OWN_DATABASE))
        };
        let called = || Some((self.undeclared_port_of_store(workload)?, LISTENS_AS_STORE));
        let by_image = || {
            let told = self.unwritten(workload).iter().find(|it| it.has_own_database)?;
            (!self.containers(workload).any(|it| self.has_database_server(it))).then_some((told.place, OWN_DATABASE))
        };
        self.containers(workload).find_map(state_in).or_else(mapped).or_else(in_file).or_else(called).or_else(by_image)
    }

    /// Where a workload is called a server of MCP, whose clients have to come back to one pod unless it is stateless.
    /// Source: <https://modelcontextprotocol.io/specification/2025-06-18/basic/transports#session-management>
    pub(in crate::cluster) fn sign_of_sessions(&self, workload: WorkloadRef<'_>) -> Option<(Span, &'static str)> {
        let is_stateless = |it: ContainerRef<'_>| {
            let variables = it.container.env.iter().map(|variable| variable.name.as_str());
            it.container.words().flatten().chain(variables).any(|word| has_part(word, &["stateless"]))
        };
        (has_part(workload.object.name(), &["mcp"]) && !self.containers(workload).any(is_stateless))
            .then(|| (workload.object.title(), "each of its pods may have sessions of its own"))
    }

    /// Whether a container is told the address of a database: what else its files name is for other profiles.
    fn has_database_server(&self, container: ContainerRef<'_>) -> bool {
        const OF_SERVERS: &[&str] =
            &["jdbc:oracle:", "mariadb://", "mysql://", "postgres://", "postgresql://", "sqlserver://"];
        container.env.iter().any(|it| it.name.ends_with("DATASOURCE_URL") || it.name == "DATABASE_URL")
            || self.texts_of(container).iter().any(|(_, text)| OF_SERVERS.iter().any(|it| text.contains(it)))
    }

    /// Where a Service calls the port of a store in pods that declare none.
    fn undeclared_port_of_store(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        self.containers(workload).all(|it| it.ports.is_empty() && !is_in_front(it.container)).then_some(())?;
        let is_of_store = |port: &&ServicePort| matches!(port.target_port(), Some(PortRef::Number(number)) if OF_STORES.contains(&number));
        let mut own = self
            .services_of(workload)
            .filter(|it| self.workloads_of_service(*it).all(|one| one.is_called_as(workload)));
        own.find_map(|service| Some(service.ports.iter().find(is_of_store)?.place.place()))
    }
}

/// Whether a value, or a flag with its value, leads to a database that runs in the program itself.
pub(super) fn is_embedded(value: &str) -> bool {
    let value = value.split_once('=').filter(|_| value.starts_with('-')).map_or(value, |(_, value)| value);
    // As .NET writes it.
    let source =
        ["Data Source=", "DataSource=", "Filename="].iter().find_map(|key| value.strip_prefix(key)?.split(';').next());
    let source = source.filter(|_| !["Catalog", "Database=", "User I"].iter().any(|it| value.contains(it)));
    let value = source.unwrap_or(value);
    let is_of_server = value.starts_with("jdbc:") && value.contains("://");
    let is_file = source.is_some() || ["file:", "/", "./"].iter().any(|start| value.starts_with(start));
    let ending = value.split('?').next().and_then(|path| path.rsplit('.').next());
    EMBEDDED.iter().any(|start| value.starts_with(start)) && !is_of_server
        || matches!(ending, Some("sqlite" | "sqlite3"))
        || is_file && ending == Some("db")
}

/// Whether a line of a file of settings chooses such a database: `type: sqlite3`, `url=jdbc:h2:file:./shop`.
fn names_embedded(line: &str) -> bool {
    let setting = line.split_once([':', '=']).filter(|(key, _)| !key.contains(['#', ';', '/']));
    setting.is_some_and(|(key, value)| {
        let value = value.trim_matches([' ', '"', '\'', ',']);
        has_part(key, &["client", "dialect", "driver", "dsn", "engine", "type", "uri", "url"])
            && (value.contains("sqlite") || value.starts_with("jdbc:"))
            && is_embedded(value)
    })
}

/// Whether a flag or a variable names the folder of a server's data.
fn names_data(name: &str) -> bool {
    let backwards = || name.bytes().rev().filter(u8::is_ascii_alphabetic).map(|letter| letter.to_ascii_lowercase());
    let ends = |end: &&str| backwards().take(end.len()).eq(end.bytes().rev());
    let is_only_read = || ["metadata", "geo", "tess", "nltk"].iter().any(|it| name.to_ascii_lowercase().contains(it));
    OF_DATA.iter().any(ends) && !is_only_read()
}

/// `surrealdb`, `orders-db`; not `shop-api-mongodb`, which uses one.
fn is_called_database(image: &str) -> bool {
    image.ends_with("-db") || image.ends_with("db") && !image.contains('-')
}

fn state_in(container: ContainerRef<'_>) -> Option<(Span, &'static str)> {
    const OWN_DATA: &str = "it may keep data of its own";
    let own = container.container;
    let words = || own.words().flatten().flat_map(str::split_whitespace);
    let names_one = |it: &&EnvVar| match it.value.as_deref() {
        Some("memory") => has_part(&it.name, &["dsn", "datastore"]),
        Some(value) => is_embedded(value),
        None => it.name.contains("SQLITE"),
    };
    if let Some(variable) = own.env.iter().find(names_one) {
        return Some((variable.place, OWN_DATABASE));
    }
    if words().any(is_embedded) {
        return Some((container.title(), OWN_DATABASE));
    }
    if own.words().flatten().any(|word| word.starts_with("--certificates") && word.contains(".acme.")) {
        return Some((container.title(), "each Traefik asks for certificates by itself"));
    }
    if own
        .named_image()
        .map(Image::parse)
        .is_some_and(|it| [it.name, it.last(2)].iter().any(|name| holds(&SELF_CONTAINED, name)))
    {
        return Some((container.title(), "unless it is set up for several, it keeps its state in its pod"));
    }
    if let Some(variable) = own.env.iter().find(|variable| names_data(&variable.name)) {
        return Some((variable.place, OWN_DATA));
    }
    let mut flags = words().filter(|word| word.starts_with('-')).filter_map(|flag| flag.split('=').next());
    let starts_store =
        own.program().and_then(|it| it.rsplit('/').next()).is_some_and(|it| SERVERS_OF_DATA.contains(&it));
    if starts_store
        || words().any(|word| word == "namenode")
        || words().next() == Some("start-dev")
        || words()
            .zip(words().skip(1))
            .any(|(one, next)| ALL_IN_ONE.iter().any(|it| one.ends_with(it.0) && next == it.1))
        || own.named_image().is_some_and(|image| image.contains("jupyter/") && image.contains("-notebook"))
        || flags.any(names_data)
        || own.image_name().is_some_and(is_called_database)
    {
        return Some((container.title(), OWN_DATA));
    }
    let port = own.ports.iter().find(|port| {
        let is_other = port.name.known().is_some_and(|name| name.contains("metrics") || name.contains("grpc"));
        let is_called_so = port.name.known().is_some_and(|name| PORTS_OF_STORES.contains(&name.as_str()));
        is_called_so || port.port.known().is_some_and(|port| OF_STORES.contains(port)) && !is_other
    })?;
    (!is_in_front(own)).then_some((port.span, LISTENS_AS_STORE))
}

/// Whether a container takes the requests for another server.
pub(super) fn is_in_front(container: &Container) -> bool {
    // `gateway-db` is the database of one.
    let last = container.image_name().and_then(|name| name.rsplit('-').next());
    is_sidecar(container) || last.is_some_and(|last| IN_FRONT.iter().any(|word| last.contains(word)))
}
