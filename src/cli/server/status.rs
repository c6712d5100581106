//! What the server is about, for editors that show it: how much was found, and what becomes of the open files.

use gen_lsp_types::DiagnosticSeverity;
use serde_json::{Map, Value, json};

use super::Server;
use crate::source::SourceId;
use crate::workspace::Workspace;

/// How many kustomizations are named.
const NAMED: usize = 3;

impl Server<'_> {
    /// Tells the editor, if it wants to know and something has changed.
    pub(super) fn show_status(&mut self) {
        if !self.client.shows_status {
            return;
        }
        let count = |severity: DiagnosticSeverity| {
            let shown = self.published.values().flat_map(|(_, diagnostics)| diagnostics);
            shown.filter(|diagnostic| diagnostic.severity == Some(severity)).count()
        };
        let workspace = &self.world.workspace;
        let about = |(path, document): (&String, &super::Document)| {
            let mut about = about(workspace, workspace.id(path)?)?;
            if self.renderer.reads(path) && self.renderer.is_busy() {
                about += "; being rendered, and until then what is shown is of the last time";
            }
            Some((document.uri.to_string(), Value::String(about)))
        };
        let status = json!({
            "version": env!("CARGO_PKG_VERSION"),
            "files": workspace.files().count(),
            "errors": count(DiagnosticSeverity::Error),
            "warnings": count(DiagnosticSeverity::Warning),
            "infos": count(DiagnosticSeverity::Information),
            "about": self.open.iter().filter_map(about).collect::<Map<_, _>>(),
        });
        if status != self.status {
            self.client.show_status(status.clone());
            self.status = status;
        }
    }
}

/// What is made of a file before it is applied, or why nobody knows.
fn about(workspace: &Workspace, id: SourceId) -> Option<String> {
    let file = workspace.file(id)?;
    let takes_part = workspace.renderings().filter(|rendering| rendering.inputs.contains(&id));
    let (charts, kustomizations): (Vec<_>, Vec<_>) = takes_part.partition(|rendering| rendering.is_chart);
    let folder_of = |id| workspace.file(id).map_or("", |file| file.source().folder());
    let lacks = workspace.renderings().filter(|rendering| rendering.is_chart).flat_map(|rendering| &rendering.open);
    let mut lacks = lacks.filter(|open| file.source().location().starts_with(folder_of(open.place.source)));
    if !charts.is_empty() {
        let values = charts.iter().filter_map(|rendering| rendering.name.split_once(" with "));
        let values: Vec<&str> = std::iter::once("values.yaml").chain(values.map(|(_, values)| values)).collect();
        let what = if file.source().location().contains("/templates/") { "template" } else { "chart" };
        return Some(format!("Helm {what}: rendered with {}", listed(&values)));
    }
    if let Some(lacking) = lacks.next().filter(|_| file.is_template()) {
        return Some(format!("Helm template: not rendered: {}", lacking.needs));
    }
    if file.is_template() {
        return Some("Template: not rendered; that takes a chart, Helm, and a folder that you trust".to_owned());
    }
    let names: Vec<&str> = kustomizations.iter().map(|rendering| rendering.name.as_str()).collect();
    let project = file.source().top();
    let names: Vec<&str> = names.into_iter().map(|name| within(project, name)).collect();
    (!names.is_empty()).then(|| format!("Kustomize: judged as built in {}", listed(&names)))
}

/// What people call a folder of a project.
fn within<'n>(project: &str, folder: &'n str) -> &'n str {
    let inside = folder.strip_prefix(project).map_or(folder, |rest| rest.trim_start_matches('/'));
    if inside.is_empty() { "the top folder" } else { inside }
}

fn listed(names: &[&str]) -> String {
    let more = names.len().saturating_sub(NAMED);
    let shown = names.iter().take(NAMED).copied().collect::<Vec<_>>().join(", ");
    if more == 0 { shown } else { format!("{shown} and {more} more") }
}
