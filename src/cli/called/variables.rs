//! Variables that a script gives a path, and then hands to Helm.

use foldhash::HashMap;

use crate::hook::filled;

/// These paths by the names of their variables; `None` for one that is given something else, or more than one value.
pub(super) struct Paths<'s>(HashMap<&'s str, Option<&'s str>>);

impl<'s> Paths<'s> {
    pub(super) fn of(script: &'s str) -> Self {
        const LONGEST: usize = 200;
        let lines = script.lines().map(|line| line.trim().trim_start_matches("export ").trim_start_matches("local "));
        let is_path = |it: &&str| it.len() <= LONGEST && it.contains('/') && !it.contains([' ', '(', ':', '`']);
        let mut paths = HashMap::default();
        for (name, value) in lines.filter_map(assignment) {
            let path = Some(value).filter(is_path);
            let known = paths.entry(name).or_insert(path);
            *known = path.filter(|_| *known == path);
        }
        Self(paths)
    }

    /// A line with them in place of their variables.
    pub(super) fn fill_in(&self, line: &str) -> String {
        // The path of a file may be made of that of its chart.
        self.once(&self.once(line))
    }

    fn once(&self, line: &str) -> String {
        let as_of_shell = |line: String, name: &&str| {
            let forms = [format!("$({name})"), format!("${{{{ env.{name} }}}}"), format!("${{{{env.{name}}}}}")];
            forms.iter().fold(line, |line, form| line.replace(form, &format!("${{{name}}}")))
        };
        let named = self.0.iter().filter(|(name, path)| path.is_some() && line.contains(**name)).map(|(name, _)| name);
        filled(&named.fold(line.to_owned(), as_of_shell), |name| *self.0.get(name)?)
    }
}

/// The name and the value in a line of a shell, of `make`, or of a pipeline's `env`; no value where it is open.
fn assignment(line: &str) -> Option<(&str, &str)> {
    let (name, rest) = line.split_at_checked(line.find(|it: char| !it.is_alphanumeric() && it != '_')?)?;
    let in_yaml = || rest.strip_prefix(": ").filter(|_| !name.contains(char::is_lowercase));
    let value = rest.trim_start_matches([' ', ':', '?', '+']).strip_prefix('=').or_else(in_yaml)?;
    let value = value.trim_matches([' ', '"', '\'']);
    let is_open = match rest.trim_start().chars().next() {
        // Whoever calls `make` names other values.
        Some('?') => [".yaml", ".yml"].iter().any(|end| value.ends_with(end)),
        sign => sign == Some('+'),
    };
    (!name.is_empty()).then_some((name, if is_open { "" } else { value }))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_path_that_is_written_once_is_filled_in() {
        let script =
            "CHART=\"charts/$NAME\"\n  export VALUES=${CHART}/live.yaml\nMORE=a/1.yaml\nMORE=a/2.yaml\nTOP=$(pwd)/a\n";
        assert_eq!(
            super::Paths::of(script)
                .fill_in("helm upgrade $NAME \"$CHART\" -f ${VALUES} -f $MORE -f $TOP ${{ env.A }}"),
            "helm upgrade $NAME \"charts/$NAME\" -f charts/$NAME/live.yaml -f $MORE -f $TOP ${{ env.A }}"
        );
    }

    #[test]
    fn make_and_pipelines_have_their_own_ways_to_write_that() {
        for (script, word) in [
            ("CHART := charts/web\n", "$(CHART)"),
            ("CHART ?= charts/web\n", "${CHART}"),
            ("CHART=charts/web\nCHART: charts/web\n", "$CHART"),
            ("env:\n  CHART: 'charts/web'\n", "${{ env.CHART }}"),
        ] {
            assert_eq!(super::Paths::of(script).fill_in(word), "charts/web", "{script}");
        }
    }
}
