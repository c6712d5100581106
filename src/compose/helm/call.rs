//! A call of Helm in a script or a pipeline: for which chart, and with which values.

use crate::compose::kustomize::join;
use crate::source::folder_of;

/// What stands in a word for a variable, of which nobody knows the value.
pub(crate) const VARIABLE: &str = "$_";

/// Options that take the next word, besides those for values. Source: `helm upgrade --help`, and `helm template --help`.
#[rustfmt::skip]
const WITH_WORD: &[&str] = &[
    "--api-versions", "--ca-file", "--cert-file", "--description", "--history-max", "--key-file", "--keyring",
    "--kube-apiserver", "--kube-ca-file", "--kube-context", "--kube-token", "--kube-version", "--kubeconfig", "--labels",
    "--name", "--name-template", "--namespace", "--output", "--output-dir", "--password", "--post-renderer",
    "--post-renderer-args", "--registry-config", "--repo", "--repository-config", "--show-only", "--tiller-namespace",
    "--timeout", "--username", "--version", "-a", "-l", "-n", "-o", "-s",
];

/// One such call.
#[derive(Clone, Default)]
pub(crate) struct Call {
    /// The path of the chart, or its name in a registry.
    pub(crate) chart: String,
    /// The paths of files with values, later ones winning.
    pub(crate) files: Vec<String>,
    /// Each `key=value` behind `--set` and its like.
    pub(crate) sets: Vec<String>,
    /// Whether a cluster gets the chart with just these values.
    pub(crate) installs: bool,
    /// Whether its tool mostly serves developers, so that it only counts for a chart which nothing else installs.
    pub(crate) may_be_trial: bool,
}

impl Call {
    /// Those in a line.
    pub(crate) fn all_in(line: &str) -> Vec<Self> {
        let Some((before, rest)) = line.to_ascii_lowercase().find("helm").and_then(|at| line.split_at_checked(at))
        else {
            return Vec::new();
        };
        let is_run = !["echo ", "name: "].iter().any(|it| before.contains(it));
        let rest = without_variables(rest).replace(['"', '\''], "");
        let commands = rest.split(" #").next().unwrap_or("").split([';', '|', '&', '>']);
        commands.filter_map(|command| Self::of(command, is_run, rest.contains(" apply "))).collect()
    }

    /// `is_applied` says whether a cluster gets what it prints.
    fn of(command: &str, is_run: bool, is_applied: bool) -> Option<Self> {
        let mut words =
            command.split_whitespace().skip_while(|word| !["install", "template", "upgrade"].contains(word));
        let installs = (words.next()? != "template" || is_applied) && is_run;
        let (mut call, mut plain) = (Self { installs, ..Self::default() }, Vec::new());
        while let Some(word) = words.next() {
            let (option, attached) = word.split_once('=').map_or((word, None), |(option, it)| (option, Some(it)));
            let mut value = || attached.or_else(|| words.next()).unwrap_or("").split(',').map(str::to_owned);
            match option {
                "-f" | "--values" => call.files.extend(value()),
                "--dry-run" | "--reuse-values" => call.installs = false,
                _ if option.starts_with("--set") => call.sets.extend(value()),
                _ if WITH_WORD.contains(&option) => drop(value()),
                _ if option.starts_with('-') => {}
                _ => plain.push(word),
            }
        }
        // Its release stands in front of it, unless Helm makes up a name.
        let chart = plain.iter().find(|it| it.contains('/') || **it == ".").or(plain.get(1)).or(plain.first())?;
        Some(Self { chart: (*chart).to_owned(), ..call })
    }

    /// Whether a script installs something by it, and not only for a test.
    pub(crate) fn deploys_from(&self, script: &str) -> bool {
        const TRIALS: &[&str] = &["e2e", "kind", "molecule", "test", "tests"];
        self.installs && !script.split(['/', '-', '_', '.']).any(|word| TRIALS.contains(&word))
    }

    /// Whether only a variable or the working directory tells which chart it is.
    pub(crate) fn is_for_any(&self) -> bool {
        self.chart.ends_with(VARIABLE) || self.chart.trim_end_matches('/') == "."
    }

    /// Whether it takes what was pushed of the chart in a folder, as far as its name tells. Bitnami has one
    /// of most names.
    fn is_package_of(&self, folder: &str) -> bool {
        let name = folder.rsplit('/').next().unwrap_or(folder);
        self.chart
            .strip_prefix("oci://")
            .and_then(|it| it.rsplit_once('/'))
            .is_some_and(|(registry, last)| last == name && !registry.contains("bitnami"))
    }

    /// Its files by their paths in the project, if it is for the chart in a folder; `None` for those that lie elsewhere. A
    /// script runs at the top, in its own folder, or above a checkout that has a name of its own.
    pub(crate) fn files_for(&self, chart: &str, folder_of_script: &str) -> Option<Vec<Option<String>>> {
        let in_folder = |folder: &str, path: &str| join(folder, path).filter(|_| !path.starts_with(VARIABLE));
        // Nothing tells where such a script runs: most do at the top.
        if self.is_package_of(chart) {
            return Some(self.files.iter().map(|path| in_folder("", path)).collect());
        }
        let own = join("", &self.chart)?;
        // A loop goes through the charts of a folder, and takes a file of each.
        let is_in_loop =
            own.strip_suffix(VARIABLE).is_some_and(|above| above.strip_suffix('/') == Some(folder_of(chart)));
        let of_each =
            |path: &String| Some(format!("{chart}/{}", join("", path)?.strip_prefix(&own)?.strip_prefix('/')?));
        if is_in_loop && self.files.iter().any(|path| of_each(path).is_some()) {
            return Some(self.files.iter().map(|path| of_each(path).or_else(|| join("", path))).collect());
        }
        let checkout = own.strip_suffix(chart).filter(|above| match above.strip_suffix('/') {
            Some(VARIABLE) => true,
            // `bitnami/redis` is not the folder `redis`.
            Some(name) => chart.contains('/') && !name.contains(['/', '.']),
            None => false,
        });
        let from = ["", folder_of_script].into_iter().find(|from| join(from, &own).as_deref() == Some(chart));
        let in_project = |path: &String| match from {
            Some(from) => in_folder(from, path),
            None => Some(join("", path)?.strip_prefix(checkout?)?.to_owned()),
        };
        (from.is_some() || checkout.is_some()).then(|| self.files.iter().map(in_project).collect())
    }
}

/// A text with [`VARIABLE`] for each `$NAME`, `${NAME}`, `$(NAME)`, `${{ NAME }}` and Task's `{{.NAME}}`.
pub(crate) fn without_variables(text: &str) -> String {
    let text = text.replace("${{", "{{").replace("{{", "${{");
    let (mut plain, mut rest) = (String::new(), text.as_str());
    while let Some((before, behind)) = rest.split_once('$') {
        plain.extend([before, VARIABLE]);
        let end = [("{{", "}}"), ("{", "}"), ("(", ")")].into_iter().find(|(start, _)| behind.starts_with(start));
        rest = match end {
            Some((_, end)) => behind.split_once(end).map_or("", |(_, rest)| rest),
            None => behind.trim_start_matches(|it: char| it.is_alphanumeric() || "_@*".contains(it)),
        };
    }
    plain + rest
}

#[cfg(test)]
mod tests {
    use super::Call;

    #[test]
    fn options_and_variables_are_told_from_the_chart() {
        let line = "run: helm upgrade -i -n ${{ env.SPACE }} --wait \"$NAME\" ./web --values=a.yaml -f $(ENV).yaml \
                    --set a=1,b=$TAG && ls -f c.yaml";
        let [Call { chart, files, sets, installs: true, .. }] = &Call::all_in(line)[..] else { panic!() };
        assert_eq!([chart, &files.join(" "), &sets.join(" ")], ["./web", "a.yaml $_.yaml", "a=1 b=$_"]);
        let line = "$(HELM) install $FLAGS web charts/web; helm lint web; helm upgrade web . --dry-run";
        let calls: Vec<_> = Call::all_in(line).into_iter().map(|it| (it.chart, it.installs)).collect();
        assert_eq!(calls, [("charts/web".to_owned(), true), (".".to_owned(), false)]);
    }

    #[test]
    fn files_are_found_from_where_the_chart_is() {
        for (call, file) in [
            ("k8s/web -f env/live.yaml", Some(Some("env/live.yaml"))),
            ("../k8s/web/ -f live.yaml", Some(Some("bin/live.yaml"))),
            ("./shop/k8s/web -f ./shop/live.yaml", Some(Some("live.yaml"))),
            ("$TOP/k8s/web -f $TOP/live.yaml", Some(Some("live.yaml"))),
            ("k8s/web -f $TEMP/live.yaml", Some(None)),
            ("k8s/web -f /tmp/live.yaml", Some(None)),
            ("k8s/$NAME -f k8s/$NAME/live.yaml", Some(Some("k8s/web/live.yaml"))),
            ("jobs/$NAME -f jobs/$NAME/live.yaml", None),
            ("oci://$REGISTRY/web -f live.yaml", Some(Some("live.yaml"))),
            ("k8s/web -f env/{{ .STAGE }}.yaml", Some(Some("env/$_.yaml"))),
            ("k8s/webhook -f live.yaml", None),
        ] {
            let files = Call::all_in(&format!("helm install web {call}"))[0].files_for("k8s/web", "bin");
            assert_eq!(files.as_ref().map(|files| files[0].as_deref()), file, "{call}");
        }
    }
}
