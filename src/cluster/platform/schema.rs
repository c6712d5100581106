//! What a new pod does to its database when it starts.

use super::alone::{WITHOUT, has_part, is_on};
use super::data::{MIGRATING, holds};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::Container;

/// Words in commands and in the names of containers that change the schema.
const MIGRATIONS: &[&str] = &["alembic", "efbundle", "flyway", "liquibase", "migrate", "migration", "migrations"];

/// Commands that do so without such a word.
const UPGRADES: &[&str] = &[
    "aerich upgrade",
    "database update",
    "db push",
    "db upgrade",
    "db:prepare",
    "db:schema:load",
    "dbmate up",
    "drizzle-kit push",
    "drush updb",
    "goose up",
    "schema apply",
    "schema:sync",
    "schema:update",
    "sentry upgrade",
    "setup:upgrade",
    "sqitch deploy",
];

/// Commands that empty a database.
const WIPES: &[&str] = &[
    "--force-reset",
    "db:drop",
    "db:reset",
    "db:wipe",
    "ecto.reset",
    "flyway clean",
    "manage.py flush",
    "migrate reset",
    "migrate:fresh",
    "migrate:refresh",
    "migrate:undo:all",
    "schema:drop",
];

/// How the settings end, as letters alone, that tell Hibernate what to do with the schema, in Spring and Quarkus too.
const OF_HIBERNATE: &[&str] = &["ddlauto", "databasegeneration", "schemamanagementstrategy"];

/// What a command or a setting does to a database.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    Migration,
    Wipe,
}

impl Cluster<'_> {
    /// Whether a new pod changes the schema of its database when it starts, with which an old one may not work.
    pub(in crate::cluster) fn migrates(&self, workload: WorkloadRef<'_>) -> bool {
        let does_itself = |container: &Container| {
            names_migration(container.name()) || container.image_name().is_some_and(|name| holds(&MIGRATING, name))
        };
        self.all_of_pod(workload).any(does_itself)
            || self.certain_change(workload).is_some()
            || self.unwritten(workload).iter().any(|it| it.may_migrate)
    }

    /// Whether it empties that database.
    pub(in crate::cluster) fn wipes_at_start(&self, workload: WorkloadRef<'_>) -> bool {
        self.certain_change(workload) == Some(Change::Wipe)
    }

    fn certain_change(&self, workload: WorkloadRef<'_>) -> Option<Change> {
        let written = self.all_of_pod(workload).flat_map(|container| {
            let command = container.words().flatten().collect::<Vec<_>>().join(" ");
            let plain = container.env.iter().filter(|it| it.source.is_none());
            plain.map(|it| by_setting(&it.name, it.value.as_deref())).chain([by_command(&command)])
        });
        let variables = self.containers(workload).flat_map(|container| self.written_variables(container));
        let unwritten = self.unwritten(workload).iter().map(|it| it.change);
        written.chain(variables.map(|it| by_setting(it.name, it.text))).chain(unwritten).max()?
    }

    fn all_of_pod<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = &'c Container> {
        self.template_of(workload).into_iter().flat_map(|it| it.spec.containers.iter().chain(&it.spec.init_containers))
    }
}

pub(super) fn by_command(command: &str) -> Option<Change> {
    let ends_there = |rest: &str| !rest.starts_with(|it: char| it.is_ascii_alphanumeric() || it == '_');
    if WIPES.iter().any(|wipe| command.contains(wipe) && command.split(wipe).skip(1).any(ends_there)) {
        return Some(Change::Wipe);
    }
    let flags = command.split_whitespace().filter_map(|word| word.strip_prefix('-')?.split_once('='));
    let migrates = command.split_whitespace().any(names_migration) || UPGRADES.iter().any(|it| command.contains(it));
    flags.filter_map(|(name, value)| by_setting(name, Some(value))).chain(migrates.then_some(Change::Migration)).max()
}

fn names_migration(word: &str) -> bool {
    has_part(word, MIGRATIONS) && (has_part(word, &["and", "then"]) || !has_part(word, WITHOUT))
}

/// The name of a setting, however it is spelled.
pub(super) fn letters(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphabetic).map(|it| it.to_ascii_lowercase()).collect()
}

/// A value that is not known may ask for a migration.
pub(super) fn by_setting(name: &str, value: Option<&str>) -> Option<Change> {
    let is_set = value.is_some_and(is_on);
    let is_told = matches!(value, None | Some("update" | "create" | "create-drop" | "drop-and-create"));
    if !is_set && !is_told {
        return None;
    }
    let letters = letters(name);
    let ends = |some: &[&str]| some.iter().any(|end| letters.ends_with(end));
    let is_denied = has_part(name, WITHOUT) || letters.contains("skip") || letters.contains("disable");
    match value {
        None | Some("update") if ends(OF_HIBERNATE) => Some(Change::Migration),
        _ if is_told && ends(OF_HIBERNATE) || is_set && ends(&["dropfirst", "dropschema"]) => Some(Change::Wipe),
        _ => {
            let is_called_so = is_set && !is_denied && (letters.contains("migrat") || ends(&["synchronize"]));
            (is_called_so || (is_set || value.is_none()) && names_migration(name)).then_some(Change::Migration)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Change::{Migration, Wipe};
    use super::{by_command, by_setting};

    #[test]
    fn settings_are_known_however_they_are_spelled() {
        for (name, value, change) in [
            ("spring.jpa.hibernate.ddl-auto", "create-drop", Some(Wipe)),
            ("SPRING_JPA_HIBERNATE_DDLAUTO", "update", Some(Migration)),
            ("SPRING_JPA_HIBERNATE_DDL_AUTO", "validate", None),
            ("QUARKUS_HIBERNATE_ORM_DATABASE_GENERATION", "drop-and-create", Some(Wipe)),
            ("TYPEORM_DROP_SCHEMA", "true", Some(Wipe)),
            ("TYPEORM_DROP_SCHEMA", "false", None),
            ("TYPEORM_SYNCHRONIZE", "true", Some(Migration)),
            ("Database__MigrateOnStartup", "true", Some(Migration)),
            ("Database__SkipMigrations", "true", None),
            ("DJANGO_MIGRATE", "on", Some(Migration)),
            ("MODE", "create", None),
        ] {
            assert_eq!(by_setting(name, Some(value)), change, "{name}");
        }
    }

    #[test]
    fn commands_are_known_by_their_words_and_flags() {
        for (command, change) in [
            ("goose up && exec ./server", Some(Migration)),
            ("npx prisma db push --force-reset", Some(Wipe)),
            ("java -Dspring.jpa.hibernate.ddl-auto=create -jar shop.jar", Some(Wipe)),
            ("python manage.py flushexpiredtokens", None),
            ("./server --skip-migrations", None),
        ] {
            assert_eq!(by_command(command), change, "{command}");
        }
    }
}
