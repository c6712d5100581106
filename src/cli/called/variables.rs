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
        for (name, value) in lines.filter_map(|line| line.split_once('=')).filter(|(name, _)| !name.is_empty()) {
            let path = Some(value.trim_matches(['"', '\''])).filter(is_path);
            paths.entry(name).and_modify(|known| *known = None).or_insert(path);
        }
        Self(paths)
    }

    /// A line with them in place of their variables.
    pub(super) fn fill_in(&self, line: &str) -> String {
        // The path of a file may be made of that of its chart.
        self.once(&self.once(line))
    }

    fn once(&self, line: &str) -> String {
        filled(line, |name| *self.0.get(name)?)
    }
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
}
