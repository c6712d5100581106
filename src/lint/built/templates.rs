//! Help in terms of templates and their values.

use super::carry::Carrier;
use super::help::only_one_below;
use super::keys;
use super::offers::{is_for_data, is_for_probe};
use crate::cluster::{BY_SLEEP, DEFAULT_GRACE_PERIOD, FOR_MINIMUM, GRACE, NO_MINIMUM, blocks_of, values_of};
use crate::compose::helm::is_for_environment;
use crate::compose::helm::{self, values_in};
use crate::compose::places::Piece;
use crate::compose::{Remark, Rendering};
use crate::finding::{Finding, Label};
use crate::lint::worlds::{Worlds, is_written_twice};
use crate::lint::{Fields, File, locate};
use crate::source::Span;
use crate::words::{BY_PATCH, ONE_ACTION, noted};

/// Rules about a line that should not be there.
const REMOVING: &[&str] = &["evict-annotation-pins-node", "publish-not-ready-addresses", "rollout-paused"];

impl Carrier<'_> {
    /// What to do in the template that has printed a place. `offer` is how the chart can add what the rule misses.
    pub(super) fn in_template(
        &self,
        help: String,
        rule: &str,
        place: Span,
        related: &[Label],
        offer: Option<&Label>,
    ) -> String {
        let origin = self.world.origin(place);
        let is_of_values = self.remarks(place).any(Remark::is_key);
        let template = self.project.file(origin.source).and_then(File::whole_text).unwrap_or("");
        let is_block = || self.written(origin).is_some_and(|it| it.contains("toYaml"));
        let undone = undone_by_default(&help, template);
        let help = if !is_of_values && !self.is_packed(origin) {
            help.replacen(NO_MINIMUM, FOR_MINIMUM, 1)
        } else if template.contains("minAvailable:") && !template.contains("maxUnavailable") {
            help.replacen(NO_MINIMUM, " in place of `minAvailable` in the template", 1)
        } else if template.lines().any(|line| line.contains("hasKey") && line.contains("\"minAvailable\"")) {
            // Helm 3 keeps a key that is null, unless it overrides one of the chart's own values.
            help.replacen(
                NO_MINIMUM,
                &format!("{FOR_MINIMUM} in all values: the template asks whether that key is there"),
                1,
            )
        } else {
            help
        };
        let help = self.with_heir(help, template, place);
        if rule == "wrong-type"
            && let Some(tail) = self.tail_behind_value(place)
        {
            return format!("remove the `{tail}` that the template prints behind the value");
        }
        let is_defined = |label: &Label| {
            let file = self.project.file(self.world.origin(label.span).source);
            file.and_then(File::whole_text).is_some_and(|text| text.contains("define "))
        };
        let switch = offer.filter(|it| self.is_switched_off(it));
        let help = match rule {
            "kind-not-served" | "object-rejected" if help.contains("add `selector: {") && template.contains("{{") => {
                noted(&help, "with the expressions that print these labels")
            }
            "object-rejected" if let Some(key) = self.label_printed_twice(&help, place) => {
                format!(
                    "let the template print `{key}` once: it has that key twice here, as by an `include`, and the last counts"
                )
            }
            "wrong-type" if is_of_values && is_block() => noted(&help, "in the values"),
            "duplicate-key" if help.starts_with("remove the first") && related.iter().any(is_defined) => {
                noted(&help, "but not from a definition that a selector includes, too")
            }
            // To write the value there would take it from the values.
            "wrong-type" if is_of_values && help.ends_with("\"`") => {
                let first = if self.is_printed_otherwise(place) {
                    "quote it in the values, or Helm changes it, and "
                } else {
                    ""
                };
                format!("{first}put `| quote` behind what prints it")
            }
            // The budget would grow with the pods.
            "pdb-blocks-eviction" if related.iter().any(|pods| self.have_one_key(place, pods.span)) => {
                help.split(", or set ").next().unwrap_or(&help).to_owned()
            }
            "pdb-blocks-eviction" => related.iter().find_map(|pods| self.by_key(&help, pods.span)).unwrap_or(help),
            "pdb-no-budget" if template.contains("maxUnavailable: {{") => {
                let key = keys::of_field(template, origin, "maxUnavailable").map(|key| format!(", `{key}`,"));
                format!(
                    "set the value that the template prints behind `maxUnavailable`{} to 1",
                    key.unwrap_or_default()
                )
            }
            "pdb-no-budget" if template.contains("minAvailable: {{") && help.starts_with("add ") => {
                "the template prints nothing behind `minAvailable`: write `maxUnavailable: 1` in the place of that line"
                    .to_owned()
            }
            // Without an autoscaler and without the line there is one pod.
            "replicas-fight-autoscaler" => help.replacen(
                "remove `replicas` at",
                "print `replicas` only while this autoscaler is off, and make that change at",
                1,
            ),
            "quorum-even-replicas" if template.contains("until ") && help.contains("members first") => {
                help.replacen("members first", "members first, unless the template makes that from the number", 1)
            }
            _ if rule.ends_with("-blocks-surge") && help.starts_with("set `max") && !template.contains("trategy:") => {
                noted(&help, "the template needs a `strategy` for that")
            }
            "missing-readiness-probe" => match switch {
                Some(it) if is_for_probe(&it.message) => {
                    format!("try the one that the chart has, which may be off for a reason: {}; or {help}", it.message)
                }
                Some(it) => noted(&help, &format!("not beside the chart's own: {}", it.message)),
                None => help,
            },
            "missing-prestop-delay" => match switch {
                Some(it) => format!("switch on the one that the chart has: {}; or, in its place, {help}", it.message),
                None => help,
            },
            "operator-budget-blocks-drain" if !template.contains("enablePDB") && !is_block() => {
                self.by_key(&help, place).unwrap_or(help).replacen("PDB: false`", "PDB: false` in the template", 1)
            }
            "database-without-volume" if help.contains("on a claim") => {
                match switch.filter(|it| is_for_data(&it.message)) {
                    Some(it) => noted(&help, &format!("the chart has a claim, which may be for them: {}", it.message)),
                    None => help,
                }
            }
            // Files of values are merged.
            "update-strategy-rejected" if is_block() => {
                help.replacen("remove the `rollingUpdate` block", "write `rollingUpdate: null` in the values", 1)
            }
            _ if help.contains(" and remove `rollingUpdate`") && !template.contains("rollingUpdate") => {
                super::in_layer(&help)
            }
            "object-rejected" if help == ONE_ACTION && is_block() => {
                "keep one of them: files of values are merged, so a later one has to give the other action `null`"
                    .to_owned()
            }
            _ if help.contains(BY_SLEEP) && is_block() => noted(
                &help,
                "with `exec: null` where an earlier file of values has a command, too; a later one with a command needs `sleep: null`",
            ),
            "pdb-rejected" if (is_of_values || is_block()) && help.contains(BY_PATCH) => {
                help.replace(BY_PATCH, "a file of values does it")
            }
            _ => self.by_key(&help, place).unwrap_or(help),
        };
        if self.is_packed(origin) || self.is_of_packed_library(place) {
            let located = locate::locate([place].into_iter(), |_| Some(&self.world.file), Fields::Named);
            let field = located.first().map(|(_, path, _)| path.as_str()).filter(|it| !it.is_empty());
            // Without a strategy, such a finding stands at the number of pods.
            let field = if help.starts_with("write `type: Recreate`") { Some("spec.strategy") } else { field };
            let of = field.map_or_default(|path| format!(" of `{path}`"));
            let note = format!("the template{of} is in a packed chart: by a key of its values, or by a post-renderer");
            return noted(&help, &note);
        }
        if self.is_in_shared_selector(rule, place) {
            return noted(
                &help,
                "where this definition is included, not in it: workloads take their labels from it, too",
            );
        }
        let help = match keys::of_switch(template, origin).filter(|_| REMOVING.contains(&rule)) {
            Some(key) => noted(&help, &format!("by the chart's values: `{key}` switches the line on")),
            None => help,
        };
        let help = match help.contains("remove the line").then(|| self.block_of_one_key(place)).flatten() {
            Some(block) => {
                noted(&help, &format!("without it in the values, write `{block} {{}}`: an empty block is null"))
            }
            None => help,
        };
        let help = match help.contains(" in `strategy`").then(|| keys::of_strategy(template, origin)).flatten() {
            Some(key) => {
                super::in_layer(&help).replacen(" in `strategy`", &format!(" in `{key}` of the chart's values"), 1)
            }
            None => help,
        };
        // The grace period of a probe is not that of its pod.
        let help =
            self.with_other_name(&help, place, related).filter(|_| !rule.contains("probe-grace")).unwrap_or(help);
        if let Some((path, line)) = help.contains(GRACE).then(|| self.follower_of_grace(template, origin)).flatten() {
            return noted(
                &help,
                &format!("first give `{path}:{line}` a number of its own: it grows with the grace period"),
            );
        }
        match undone.filter(|key| *key != "minAvailable" || help.contains("null")) {
            Some(key @ "minAvailable") => {
                format!("{help}; that takes a change of the template, whose `default` for `{key}` replaces null")
            }
            Some(key) => {
                format!("{help}; in the values that is `\"0%\"`: the template's `default` for `{key}` replaces 0")
            }
            None => help,
        }
    }

    /// The key that some help wants alike in a selector and its pods, if their object has it twice in one mapping.
    fn label_printed_twice<'h>(&self, help: &'h str, place: Span) -> Option<&'h str> {
        let (key, _) = help.strip_prefix("write `").filter(|_| help.contains("` in both: "))?.split_once(": ")?;
        let object = locate::object_at(&self.world.file, place)?.span;
        let mut twice = self.world.file.problems.iter().filter(|it| is_written_twice(it) && object.contains(it.span));
        twice.any(|it| self.text().get(it.span.bytes()) == Some(key)).then_some(key)
    }

    /// The block of the values that holds nothing but the key which has set a place.
    fn block_of_one_key(&self, place: Span) -> Option<&str> {
        let key = self.remarks(place).find(|it| it.key().is_some_and(|key| key.contains('.')))?.place;
        only_one_below(self.project.file(key.source)?.whole_text()?, key.start)
    }

    /// Help that sets a field, with the name that the values have for it, if that is another one.
    fn with_other_name(&self, help: &str, place: Span, related: &[Label]) -> Option<String> {
        const OF_OBJECTS: &[&str] = &["maxReplicas", "maxSurge", "minReplicaCount", "minReplicas", GRACE];
        // Other containers, probes and hooks have these, too.
        let marked =
            self.text().get(place.start as usize..)?.split(':').next().filter(|it| ["args", "command"].contains(it));
        // Where a key has set the number, the help has that key already.
        let is_unset = help.contains("set `replicas: ")
            && !self.remarks(place).any(Remark::is_key)
            && keys::document(self.text(), place).is_some_and(|printed| printed.contains("\n  replicas:"));
        let unset = is_unset.then_some("replicas");
        let mut fields =
            OF_OBJECTS.iter().copied().chain(marked).chain(unset).filter(|it| help.contains(&format!("`{it}: ")));
        fields.find_map(|field| {
            let is_it = |it: &Span| self.text().get(it.start as usize..).is_some_and(|it| it.starts_with(field));
            let origin = self.world.origin(related.iter().map(|it| it.span).find(is_it).unwrap_or(place));
            let key = keys::of_field(self.project.file(origin.source)?.whole_text()?, origin, field)?;
            (key.rsplit('.').next() != Some(field) || unset == Some(field))
                .then(|| noted(help, &format!("`{field}` is `{key}` in the chart's values")))
        })
    }

    /// The file and line where a chart makes another time of the value that is the grace period around a place of a template.
    /// A longer grace period leaves no more room then.
    fn follower_of_grace(&self, template: &str, place: Span) -> Option<(&str, usize)> {
        let document = keys::document(template, place)?;
        let field = format!("{GRACE}:");
        let value = document.lines().filter(|line| line.trim_start().starts_with(&field)).flat_map(values_in).next()?;
        let follows = |line: &str| {
            let first = line.trim_start_matches([' ', '{', '-']);
            !["#", "/*", "$", "if ", "else ", "with ", "fail ", "echo ", &field].iter().any(|it| first.starts_with(it))
                && values_in(line).any(|it| it == value)
        };
        let (chart, _) = self.project.file(place.source)?.source.location().rsplit_once("templates/")?;
        let is_own =
            |file: &&File| file.source.location().strip_prefix(chart).is_some_and(|it| !it.starts_with("charts/"));
        let mut files = self.world.rendering.templates.iter().filter_map(|id| self.project.file(*id)).filter(is_own);
        files.find_map(|file| Some((file.source.path.as_str(), file.whole_text()?.lines().position(follows)? + 1)))
    }

    /// Whether Helm has made something else of what the values have: `1.1` of `1.10`, `1e+06` of a million, `true` of `yes`.
    fn is_printed_otherwise(&self, place: Span) -> bool {
        let printed = self.text().get(place.bytes());
        let keys = self.remarks(place).filter(|it| it.is_key());
        keys.filter_map(|it| self.written(it.place)?.split_once(": "))
            .any(|(_, set)| !set.trim().starts_with(['"', '\'']) && Some(set.trim()) != printed)
    }

    /// Help for a chart's own values that another file of them inherits, and that would be refused beside what this has.
    fn with_heir(&self, help: String, template: &str, place: Span) -> String {
        if help.contains(NO_MINIMUM)
            && !template.contains("else")
            && let Some(file) = self.heir(place, |text| values_of("minAvailable", text).next().is_some())
        {
            return format!(
                "{help}; values with a `minAvailable` of their own, as in `{file}`, then need `maxUnavailable: null`"
            );
        }
        if help.starts_with("add `lifecycle: {preStop: {sleep") && template.contains("lifecycle") {
            return self.with_heir_of_hook(help, template);
        }
        let has_no_surge = |text: &str| {
            values_of("maxSurge", text).any(|it| it == "0" || it == "0%")
                && values_of("maxUnavailable", text).next().is_none()
        };
        match help.starts_with("set `maxUnavailable: 0`").then(|| self.heir(place, has_no_surge)).flatten() {
            Some(file) => {
                format!("{help}; values with `maxSurge: 0`, as in `{file}`, then need `maxUnavailable: 1` of their own")
            }
            None => help,
        }
    }

    /// The same for a new hook: the API server refuses it beside another one, and in a shorter grace period.
    fn with_heir_of_hook(&self, help: String, template: &str) -> String {
        let files = self.world.rendering.templates.iter().filter_map(|id| self.project.file(*id));
        let own = files
            .filter(|it| it.source.location().ends_with("/values.yaml"))
            .min_by_key(|it| it.source.location().len());
        let heir = |has_it: &dyn Fn(&str) -> bool| self.heir_of(own?, has_it);
        let has_hook = |text: &str| blocks_of("preStop", text).any(|it| it.contains("exec") || it.contains("httpGet"));
        let has_short =
            |text: &str| values_of(GRACE, text).any(|it| it.parse().is_ok_and(|it: i64| it < DEFAULT_GRACE_PERIOD));
        // The help has a word on one that is short here.
        let may_be_shorter = template.contains(&format!(".Values.{GRACE}")) && !has_short(self.text());
        let is_short =
            |text: &str| may_be_shorter && text.lines().any(|line| line.starts_with(GRACE) && has_short(line));
        let hook = heir(&has_hook)
            .map(|file| format!("; values that give it a hook of their own, as `{file}` may, then need `sleep: null`"));
        let grace = heir(&is_short).map(|file| format!("; a short grace period, as in `{file}`, has to grow with it"));
        [help].into_iter().chain(hook).chain(grace).collect()
    }

    /// A file of values in a chart, or one that orders it, that has a certain text, where the chart's own values have set a place.
    fn heir(&self, place: Span, has_it: impl Fn(&str) -> bool) -> Option<&str> {
        self.heir_of(self.project.file(self.remarks(place).find(|it| it.is_key())?.place.source)?, has_it)
    }

    fn heir_of(&self, own: &File, has_it: impl Fn(&str) -> bool) -> Option<&str> {
        let (chart, (repositories, _)) =
            (own.source.location().strip_suffix("values.yaml")?, self.project.repositories.as_ref()?);
        let is_heir = |file: &&File| {
            let location = file.source.location();
            file.id != own.id
                && location.strip_prefix(chart).is_some_and(is_for_environment)
                && repositories.text_of(location).is_some_and(|text| has_it(&text))
        };
        let of_chart = |it: &&Rendering| it.is_chart && it.templates.contains(&own.id);
        let releases = self.project.worlds.into_iter().flat_map(Worlds::renderings).filter(of_chart);
        let mut orders = releases.flat_map(|it| &it.orders).filter_map(|id| self.project.file(*id));
        let order = || orders.find(|it| repositories.text_of(it.source.location()).is_some_and(|text| has_it(&text)));
        Some(&self.project.files().find(is_heir).or_else(order)?.source.path)
    }

    /// Whether a rule wants a selector changed that is printed by the same line as a part of a workload.
    pub(super) fn is_in_shared_selector(&self, rule: &str, place: Span) -> bool {
        ["pdb-overlap", "pdb-selects-nothing", "service-mixes-workloads", "service-selects-nothing"].contains(&rule)
            && self.world.rendering.is_chart
            && !self.text().get(place.start as usize..).is_some_and(|rest| rest.starts_with("namespace:"))
            && ["DaemonSet", "Deployment", "StatefulSet"].iter().any(|kind| self.objects_by(kind, place).is_some())
    }

    /// The marks that have come to stand right behind what a key has set: `{{-` joins lines.
    fn tail_behind_value(&self, place: Span) -> Option<&str> {
        let printed = self.text().get(place.bytes())?;
        let (_, set) = self.written(self.remarks(place).find(|it| it.is_key())?.place)?.split_once(": ")?;
        let tail = printed.strip_prefix(set).filter(|_| set.parse::<i64>().is_ok())?;
        (!tail.is_empty() && tail.chars().all(|mark| ",;\\}".contains(mark))).then_some(tail)
    }

    /// Whether the same key of the values decides about two places.
    fn have_one_key(&self, one: Span, other: Span) -> bool {
        self.remarks(one).any(|key| key.is_key() && self.remarks(other).any(|it| it.place == key.place))
    }

    /// Help that sets the field at a place, with the key that the values have for it: `replicaCount: 2`.
    fn by_key(&self, help: &str, place: Span) -> Option<String> {
        let (field, value) = self.text().get(place.bytes())?.split_once(": ")?;
        let remark = self.remarks(place).find(|it| it.is_key())?;
        let (key, set) = self.written(remark.place)?.split_once(": ")?;
        // Argo CD and helmfile have a single value behind `value`, whatever its key is.
        if key == "value" {
            let (before, rest) =
                help.split_once(&format!("set `{field}: ")).filter(|_| set.trim_matches(['"', '\'']) == value)?;
            let (due, rest) = rest.split_once('`')?;
            return Some(format!(
                "{before}give `{}` the `value: {}`{rest}",
                remark.key()?,
                set.replacen(value, due, 1)
            ));
        }
        let above = remark.key()?.strip_suffix(key).and_then(|above| above.strip_suffix('.'));
        let step = above.map_or_else(|| format!("set `{key}: "), |above| format!("below `{above}` set `{key}: "));
        let is_whole_step = field == "type" && help.starts_with("write `type: RollingUpdate`,")
            || help.eq_ignore_ascii_case(&format!("write `{field}: {value}`"));
        let verb = if field == "apiVersion" || is_whole_step { "write" } else { "set" };
        // The template may print the group of an API itself.
        let group = value.strip_suffix(set).or_else(|| value.strip_suffix(set.trim_matches('"')));
        let group = group.filter(|it| it.is_empty() || it.ends_with('/'))?;
        Some(help.replacen(&format!("{verb} `{field}: {group}"), &step, 1))
    }

    /// What to do where the help names something of another object that an expression prints: with other values, in another
    /// release or in the next round of a loop that is another word.
    pub(super) fn by_expression(&self, rule: &str, finding: &Finding) -> Option<String> {
        if rule == "backend-port-unresolved" {
            return self.port_by_expression(finding);
        }
        let (before, rest) = finding.help.as_ref().filter(|_| NAMING.contains(&rule))?.split_once("write `")?;
        let (line, rest) = rest.split_once('`')?;
        let (key, value) = line.split_once(": ")?;
        let other = locate::object_at(&self.world.file, finding.related.first()?.span)?;
        let theirs = if matches!(key, "port" | "targetPort") { "name" } else { key };
        self.is_printed_in(other.span, theirs, value).then(|| {
            let kind = &other.kind.value;
            // Values hold no expressions.
            if matches!(key, "port" | "targetPort") && self.remarks(finding.span).any(Remark::is_key) {
                format!("{before}give `{key}` the number of the port that is called `{value}` in the {kind}")
            } else {
                format!("{before}give `{key}` the expression that prints `{value}` in the {kind}{rest}")
            }
        })
    }

    /// The same for the number of a Service's port, which a template of a route has written out.
    fn port_by_expression(&self, finding: &Finding) -> Option<String> {
        let help = finding.help.as_deref()?;
        let (number, _) = help.strip_prefix("ask for port ")?.split_once(',')?;
        let service = locate::object_at(&self.world.file, finding.related.first()?.span)?;
        (self.is_printed_in(service.span, "port", number) && !self.remarks(finding.span).any(Remark::is_key))
            .then(|| noted(help, "by the expression that prints it there: other values may give it another number"))
    }

    /// Whether an expression has printed the value of a field in an object.
    fn is_printed_in(&self, object: Span, field: &str, value: &str) -> bool {
        let read =
            |piece: &Piece| Some(self.text().get(piece.start as usize..piece.end as usize)?.trim_matches(['"', '\'']));
        let is_it = |pair: &[Piece]| matches!(pair, [key, it] if !it.verbatim && read(key) == Some(field) && read(it) == Some(value));
        self.pieces_of(object).windows(2).any(is_it)
    }

    /// What stands at a place of the files.
    pub(super) fn written(&self, place: Span) -> Option<&str> {
        self.project.file(place.source)?.whole_text()?.get(place.bytes())
    }

    /// Whether a place stands for a chart that is packed, so that only `Chart.yaml` has one for it.
    pub(super) fn is_packed(&self, place: Span) -> bool {
        self.project.file(place.source).is_some_and(|file| file.source.location().ends_with("/Chart.yaml"))
    }

    /// Whether all that is known of a place is the action that includes its whole object.
    pub(super) fn is_of_packed_library(&self, place: Span) -> bool {
        let origin = self.world.origin(place);
        locate::object_at(&self.world.file, place).is_some_and(|it| self.world.origin(it.span) == origin)
            && self.written(origin).is_some_and(helm::prints_definition)
    }

    /// Whether a template prints something for other values that a rule's fix does not go with: a claim, for which old pods
    /// stop first, or the other amount of a budget.
    pub(super) fn may_clash(&self, rule: &str, place: Span) -> bool {
        let word = match rule {
            "pdb-no-budget" => "minAvailable: {{",
            "recreate-downtime" | "rollout-drops-all-pods" => "persistentVolumeClaim",
            _ => return false,
        };
        self.project.file(place.source).and_then(File::whole_text).is_some_and(|text| text.contains(word))
    }

    /// Whether the makers of a packed chart want requests for pods that are not Ready, and no values here ask for that.
    pub(super) fn is_choice_of_packed(&self, rule: &str, built: Span) -> bool {
        rule == "publish-not-ready-addresses"
            && self.is_packed(self.world.origin(built))
            && !self.remarks(built).any(Remark::is_key)
    }
}

/// The field for which some help has a value that is empty to Helm, and a template another one in its place.
fn undone_by_default(help: &str, template: &str) -> Option<&'static str> {
    const EMPTY: &[(&str, &str)] = &[("maxSurge", "0"), ("maxUnavailable", "0"), ("minAvailable", "null")];
    let has_default = |key: &str| {
        let lines = template.lines().filter(|line| line.trim_start().starts_with(key));
        lines.filter_map(|line| line.split_once("default ")).any(|(_, it)| !it.trim_start_matches('"').starts_with('0'))
    };
    // `minAvailable` is not printed at all where it is in the `else` of the other amount.
    let behind = template.split_once("maxUnavailable:").and_then(|(_, rest)| rest.split_once("minAvailable:"));
    let is_second = behind.is_some_and(|(between, _)| {
        between.contains("else") && !between.split([' ', '{', '}', '-']).any(|it| it == "end")
    });
    let is_undone = |key: &str| has_default(key) && !(key == "minAvailable" && is_second);
    EMPTY.iter().find(|(key, empty)| help.contains(&format!("{key}: {empty}")) && is_undone(key)).map(|(key, _)| *key)
}

/// Rules whose help has a name or a label of another object, or of a port.
const NAMING: &[&str] = &[
    "autoscaler-target-missing",
    "pdb-selects-nothing",
    "probe-port-name-unknown",
    "service-selects-nothing",
    "service-target-port-unresolved",
];
