//! Which commands of a script start a server or a worker, and whether the script goes on behind them.

use super::wrappers::{basename, unwrapped, without_version};

/// What stands in front of a program that it finds among the packages of a project.
const LAUNCHERS: &[[&str; 2]] =
    &[["bundle", "exec"], ["pipenv", "run"], ["poetry", "run"], ["python", "-m"], ["uv", "run"]];

/// Options by which a server or a worker ends by itself, or leaves the script.
const ENDING: &[&str] = &[
    "--burst",
    "--check-config",
    "--daemon",
    "--detach",
    "--help",
    "--once",
    "--print-config",
    "--version",
    "-D",
    "-V",
    "-d",
];

/// The same for Laravel's workers, by how they begin.
const LIMITS: &[&str] = &["--max-jobs", "--max-time", "--stop-when-empty"];

/// Whether a command starts a server that goes on in the background by itself.
pub(super) fn is_daemon(words: &[String]) -> bool {
    let Some((path, arguments)) = words.split_first() else { return false };
    let told = |part: &str| arguments.iter().any(|word| word.contains(part));
    match basename(path) {
        "nginx" | "openresty" => !told("daemon off"),
        "httpd" | "apache2" | "apachectl" | "apache2ctl" => !told("FOREGROUND"),
        "service" | "rc-service" | "catalina.sh" => told("start"),
        "celery" | "gunicorn" => arguments.iter().any(|word| matches!(word.as_str(), "--daemon" | "--detach" | "-D")),
        _ => path.contains("/init.d/") && told("start"),
    }
}

/// Whether a command prepares a database, by a word of it: `manage.py migrate`, `rails db:seed`.
pub(super) fn is_chore(words: &[String]) -> bool {
    let mut parts = words.iter().flat_map(|word| word.split([':', '/', '.', '-', '_']));
    parts.any(|part| ["alembic", "migrate", "migration", "migrations", "seed"].contains(&part))
}

/// Whether a command starts a known server or worker that runs in the foreground until it is told to stop. Of any other
/// one in front of further commands it is more likely that it prepares something.
pub(super) fn holds_script(words: &[String]) -> bool {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let words = match unwrapped(&words) {
        [launcher, verb, rest @ ..] if LAUNCHERS.contains(&[without_version(basename(launcher)), verb]) => rest,
        all => all,
    };
    let Some((program, arguments)) = words.split_first() else { return false };
    let has = |word: &str| arguments.contains(&word);
    // The application may be called so, too: `celery -A worker purge`.
    let is_task = |pair: &[&str]| matches!(pair, [before, "worker" | "beat"] if !["-A", "--app"].contains(before));
    let serves = match without_version(basename(program)) {
        "daphne" | "hypercorn" | "puma" | "sidekiq" | "uvicorn" => true,
        // A file of settings may say `daemon = True`.
        "gunicorn" => !arguments.iter().any(|it| *it == "-c" || it.starts_with("--config")),
        "celery" => words.windows(2).any(is_task) && !has("multi"),
        "nginx" => arguments.iter().any(|it| it.contains("daemon off")) && !has("-t"),
        "node" => matches!(arguments, [file] if basename(file).split('.').next() == Some("server")),
        "php" => matches!(arguments, [_, "horizon" | "queue:work", ..]),
        "python" => has("runserver"),
        "rails" => arguments.first() == Some(&"server"),
        "server" => arguments.is_empty(),
        "rq" => arguments.first() == Some(&"worker") && !has("-b"),
        _ => false,
    };
    serves && !arguments.iter().any(|it| ENDING.contains(it) || LIMITS.iter().any(|limit| it.starts_with(limit)))
}

#[cfg(test)]
mod tests {
    use crate::hook::{Pid1, entrypoint};

    #[test]
    fn a_shell_stays_for_what_follows_a_server() {
        for (script, pid1, program) in [
            ("celery -A shop worker; ./notify.sh", Pid1::Shell, "celery"),
            ("cd /app && bundle exec sidekiq && ./tidy", Pid1::Shell, "bundle"),
            ("python3 -m uvicorn app:api\n./tidy", Pid1::Shell, "python3"),
            ("node dist/server.js; ./lock release", Pid1::Shell, "node"),
            ("./server; ./cleanup", Pid1::Shell, "./server"),
            ("./server migrate && ./serve", Pid1::DependsOnShell, "./serve"),
            ("./migrate && gunicorn app", Pid1::DependsOnShell, "gunicorn"),
            ("gunicorn --check-config app && ./serve", Pid1::DependsOnShell, "./serve"),
            ("gunicorn -c settings.py app; ./serve", Pid1::DependsOnShell, "./serve"),
            ("celery -A worker purge -f; ./serve", Pid1::DependsOnShell, "./serve"),
            ("node server.js migrate && ./serve", Pid1::DependsOnShell, "./serve"),
            ("(celery worker &); ./serve", Pid1::DependsOnShell, "./serve"),
            ("celery worker --detach; ./serve", Pid1::DependsOnShell, "./serve"),
            ("celery worker && exec ./serve", Pid1::Exec, "./serve"),
            ("[ $ROLE = jobs ] && celery worker; ./serve", Pid1::DependsOnShell, "./serve"),
            ("if [ $ROLE = jobs ]; then celery worker; fi; ./serve", Pid1::DependsOnShell, "./serve"),
            ("if [ $ROLE = setup ]; then ./manage migrate; else exec ./serve; fi", Pid1::Exec, "./serve"),
            ("./migrate && exec ./serve\n./notify failed\nexit 1", Pid1::Exec, "./serve"),
            ("node seed.js && ./serve", Pid1::DependsOnShell, "./serve"),
        ] {
            let entry = entrypoint(&["sh", "-c", script]);
            assert_eq!((entry.pid1, entry.command[0].as_str()), (pid1, program), "{script}");
        }
    }
}
