use crate::cluster::{Cluster, Starter};
use crate::finding::{Finding, Severity};
use crate::hook::Pid1;

/// What has a package manager run a script in another folder.
const ELSEWHERE: &[&str] = &["--cwd", "--dir", "--filter", "--prefix", "--workspace", "-C", "-F", "workspace"];

/// What has it run a program, and no script of `package.json`.
const FOR_PROGRAMS: &[&str] = &["dlx", "exec"];

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for process in cluster.processes().filter(|it| !it.container.workload.is_drained_by_proxy()) {
        let Some(manager) = cluster.package_manager(&process) else { continue };
        let container = process.container;
        // Behind a shell, it stands in the script.
        let place = if process.entry.shell.is_some() { process.place } else { process.head };
        // A `command` would take the place of the image's entrypoint, which may have work of its own to do first.
        let field = if container.command.is_none() && container.args.is_some() { "args" } else { "command" };
        // A script may have other work to do first, too.
        let example = match process.entry.shell {
            Some(_) => format!("`exec node server.js` in place of `{}`", process.short_command()),
            None if process.starter.is_some() => "`[\"node\", \"server.js\"]` in the Dockerfile".to_owned(),
            None if container.command.is_some() && container.args.is_some() => {
                "`command: [node]` with `args: [server.js]`".to_owned()
            }
            None => format!("`{field}: [node, server.js]`"),
        };
        let exec = if process.entry.shell.is_some() { ", and with `exec` in front" } else { "" };
        let from_packages = |call: &str| {
            format!("as `node_modules/.bin/NAME` in place of `{call} NAME`, once the image has it there{exec}")
        };
        let verb = process.entry.command.get(1).map(String::as_str).filter(|word| FOR_PROGRAMS.contains(word));
        let how = match (manager, verb) {
            ("npx" | "pnpx", _) => from_packages(manager),
            _ if runs_node(&process.entry.command) => {
                let unless = if manager == "yarn" { ", unless Plug'n'Play finds its packages" } else { "" };
                format!("by `node` without `{manager}`{exec}{unless}")
            }
            (_, Some(word)) => from_packages(&format!("{manager} {word}")),
            ("yarn", _) if cluster.has_plug_and_play(container) => format!(
                "by the command behind the script's name in `package.json`, with `node -r ./.pnp.cjs` for `node`{exec}: Plug'n'Play has no `node_modules`"
            ),
            _ => format!(
                "by the command behind the script's name in `package.json`, such as {example}; programs of packages are in `node_modules/.bin/`, and a `pre` script no longer runs"
            ),
        };
        let moves = |word: &String| ELSEWHERE.contains(&word.split('=').next().unwrap_or(word));
        let is_elsewhere =
            !manager.ends_with('x') && process.entry.command.iter().take_while(|it| *it != "--").any(moves);
        let folder = if is_elsewhere { "; start it in the folder of that package, as by `workingDir`" } else { "" };
        let may_pass = cluster.may_pass_signal_on(container, manager);
        let is_behind_shell = process.entry.pid1 == Pid1::Shell;
        let unless = match manager {
            _ if is_behind_shell => "",
            "yarn" => "; Yarn 4 passes the signal on, but not through a `yarnPath`",
            "pnpm" if may_pass => {
                "; pnpm 11.29 and later pass the signal on, and in this image 9 and 10 do to a script that is a single command"
            }
            "pnpm" => "; pnpm 11.29 and later pass the signal on",
            _ if may_pass => {
                "; in this image, npm 10.8 and later pass the signal on to a script that is a single command"
            }
            "npm"
                if verb.is_none()
                    && process.entry.pid1 != Pid1::DependsOnShell
                    && !runs_node(&process.entry.command) =>
            {
                "; with npm 10.9 or later, `exec` in front of the script's last program, behind any `NAME=value`, does it, too"
            }
            _ => "",
        };
        let work = if container.ports.is_empty() && !cluster.is_exposed(container) { "work" } else { "requests" };
        let taker = if is_behind_shell { "the shell in front of that" } else { manager };
        let finding = Finding::at(
            place,
            format!(
                "container `{}` runs its program through `{}`: {taker} takes SIGTERM for itself, and the program is killed in the middle of its {work}",
                container.name(),
                process.short_command()
            ),
        )
        .label(match process.starter {
            Some(Starter { path, line, .. }) => format!("`{path}:{line}` starts `{manager}`"),
            None => format!("{taker} gets SIGTERM, the program does not"),
        })
        .help(format!("start the program itself, {how}{folder}{unless}"))
        .about(container.subject());
        out.push(if may_pass || container.only_has_metrics() { finding.severity(Severity::Info) } else { finding });
    }
}

/// Whether a package manager starts `node` itself.
fn runs_node(command: &[String]) -> bool {
    command
        .iter()
        .skip(1)
        .find(|word| *word != "--" && !FOR_PROGRAMS.contains(&word.as_str()))
        .is_some_and(|it| it == "node")
}
