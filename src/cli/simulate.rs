//! `lameduck simulate`: what happens when all nodes are replaced, or the pods of a workload.

mod full;
mod html;
mod json;
mod options;
mod rollout;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Instant;

pub(super) use self::options::{AFTER_HELP, Simulate};
use self::options::{FailOn, OutputFormat};
use super::charts::Charts;
use super::discover::{self, Found, Origin};
use super::exit::{Exit, Failure};
use super::progress::Progress;
use super::project::{self, Asking};
use super::read::{self, Texts, Unreadable};
use super::withheld::Withheld;
use super::written::Scripts;
use super::{output, settings, terminal};
use crate::config::{Config, Override, Settings};
use crate::join::Join;
use crate::lint::{self, Applied, Surroundings, Worlds};
use crate::simulate::{Adviser, Decision, Forecast, Live, Model, Plan, assume, forecast};
use crate::source::{Role, Source, SourceId, Sources};

/// What is written: what happens, in which cluster, and how it was asked for.
struct Told<'a> {
    forecast: &'a Forecast,
    model: &'a Model,
    plan: &'a Plan,
    options: &'a Simulate,
    /// Whether it is about a cluster that runs.
    is_live: bool,
    /// Parts that could not be built, and what they need.
    lacks: Vec<String>,
}

impl Told<'_> {
    /// How many nodes are replaced.
    fn nodes(&self) -> u32 {
        self.model.nodes()
    }
}

/// Reads what is applied, or what runs, plays, and says what happens.
pub(super) fn run(options: &Simulate) -> Result<Exit, Failure> {
    let started = Instant::now();
    terminal::set_color(options.color);
    let progress = Progress::start(options.quiet);
    let is_alone = !options.paths.is_empty() && options.paths.iter().all(|path| !path.is_dir());
    let mut found = project::find(&options.paths, None, is_alone)?;
    if let Some(failure) = found.failures.pop() {
        return Err(failure);
    }
    if is_alone && let Some(live) = read_live(&mut found)? {
        drop(found); // A long text is most of all that is in memory.
        let source = Source::new("cluster", Vec::new(), Role::Focus);
        let sources = Sources::new([(SourceId(0), &source)]);
        let applied = [Applied::live(live.cluster(&sources))];
        return tell(
            options,
            &Played {
                applied: &applied,
                sources: &sources,
                live: Some(&live),
                join: read::join(read::PARALLEL_FROM),
                started,
            },
            progress,
        );
    }
    read::share_work(found.inputs.len());
    let settings = settings_of(&found, is_alone)?;
    let charts = if options.no_render {
        Charts::default()
    } else {
        Charts::find(&mut found, options.helm.as_deref(), true, &[])
    };
    found.inputs.retain(|input| settings.includes(&input.location()));
    let inputs = std::mem::take(&mut found.inputs);
    let (mut files, unreadable) = read::read(inputs, Texts::Whole, &progress);
    if let Some(unreadable) = unreadable.iter().find(|unreadable| unreadable.is_focus()) {
        return Err(unreadable.failure());
    }
    unreadable.iter().for_each(Unreadable::announce);
    let renderings = charts.render(&mut files, &settings);
    let withheld = Withheld::beside(Scripts::new(&found.beside));
    let beyond = |path: &str| discover::look(&found.folders, &withheld, path);
    let join = read::join(files.len());
    let worlds = Worlds::new(
        files.iter(),
        Surroundings { around: &beyond, renderings, ends_soon: true, ..Surroundings::default() },
        join,
    );
    let applied = Applied::all(&files, &worlds, &settings);
    let sources = Sources::new(files.iter().map(|file| (file.id(), file.source())));
    refuse_broken(&files)?;
    tell(options, &Played { applied: &applied, sources: &sources, live: None, join, started }, progress)
}

/// What is played.
struct Played<'a> {
    applied: &'a [Applied<'a>],
    sources: &'a Sources<'a>,
    live: Option<&'a Live>,
    join: Join<'a>,
    started: Instant,
}

/// The objects of a cluster, if that is what the files hold. What was read stays with them, so that nothing is read twice.
fn read_live(found: &mut Found) -> Result<Option<Live>, Failure> {
    for input in &mut found.inputs {
        let (path, file) = match &input.origin {
            Origin::Text(..) => continue,
            Origin::Pipe(path) => (path, None),
            Origin::File(path) => (path, Some(path.clone())),
        };
        let bytes =
            std::fs::read(path).map_err(|error| Failure::new(format!("could not read `{}`: {error}", input.path)))?;
        input.origin = Origin::Text(bytes, file);
    }
    let bytes = found.inputs.iter().filter_map(|input| match &input.origin {
        Origin::Text(bytes, _) => Some(bytes.as_slice()),
        Origin::File(_) | Origin::Pipe(_) => None,
    });
    let texts: Vec<Cow<'_, str>> = bytes.map(String::from_utf8_lossy).collect();
    let long = texts.iter().map(|text| text.len()).sum::<usize>() > LONG;
    let threads = if long { read::PARALLEL_FROM } else { 0 };
    read::share_work(threads);
    let texts: Vec<&str> = texts.iter().map(|text| &**text).collect();
    Ok(Live::read(&texts, read::join(threads)))
}

/// From so many bytes on, two threads earn back their start.
const LONG: usize = 1 << 20;

/// Plays, and writes what happens.
fn tell(options: &Simulate, played: &Played<'_>, progress: Progress) -> Result<Exit, Failure> {
    let Played { applied, sources, live, started, .. } = *played;
    if live.is_some()
        && let Some(option) = options.about_nodes()
    {
        return Err(Failure::new(format!("{option} is for manifests, and this is a cluster that runs"))
            .help("leave it out: its nodes and the places of its pods are known"));
    }
    let model = assume(applied, &options.assumptions()?, live);
    if let Some(name) = model.unused.first() {
        return Err(Failure::new(format!("no workload is called `{name}`"))
            .help("name it as KIND/NAME, with its namespace in front where that is not the default one"));
    }
    if let Some(name) = &options.rollout {
        return tell_rollout(name, options, played, &model, progress);
    }
    if model.state.workloads.count() == 0 {
        return Err(Failure::new("there is nothing to play: no manifest here makes pods").help(
            "name a file or a folder with Deployments or other workloads, or pipe in what `helm template` prints",
        ));
    }
    if model.nodes() == 0 {
        return Err(Failure::new("there is nothing to play: no node here is replaced")
            .help("add the nodes: `kubectl get nodes,pods,deploy,sts,ds,rs,job,svc,hpa,pdb,pvc,pv,sc -A -o yaml`"));
    }
    let plan = options.plan(model.nodes());
    let placed = options.placed(&model.state)?;
    let adviser = Adviser { model: &model, applied, sources };
    let forecast = forecast(&model, &plan, &placed, &adviser, played.join);
    drop(progress);

    let lacks = lacks(applied);
    let told = Told { forecast: &forecast, model: &model, plan: &plan, options, is_live: live.is_some(), lacks };
    let style = terminal::style(options.output_file.as_deref(), options.quiet, started.elapsed());
    output::write(options.output_file.as_deref(), |out| match options.output_format {
        OutputFormat::Full => full::write(&told, &style, out),
        OutputFormat::Json => json::write(&told, out),
        OutputFormat::Html => html::write(&told, out),
    })?;
    Ok(exit(options.fail_on, forecast.decision))
}

/// Plays an update of one workload, and writes what happens.
fn tell_rollout(
    name: &str,
    options: &Simulate,
    played: &Played<'_>,
    model: &Model,
    progress: Progress,
) -> Result<Exit, Failure> {
    let Played { applied, sources, live, started, .. } = *played;
    let rollout = rollout::play(name, options, &Adviser { model, applied, sources })?;
    drop(progress);
    let decision = rollout.decision;
    let told = rollout::Told { rollout, model, options, is_live: live.is_some(), lacks: lacks(applied) };
    let style = terminal::style(options.output_file.as_deref(), options.quiet, started.elapsed());
    output::write(options.output_file.as_deref(), |out| match options.output_format {
        OutputFormat::Json => rollout::json(&told, out),
        OutputFormat::Full | OutputFormat::Html => rollout::full(&told, &style, out),
    })?;
    Ok(exit(options.fail_on, decision))
}

fn exit(fail_on: FailOn, decision: Decision) -> Exit {
    let fails = match fail_on {
        FailOn::Never => false,
        FailOn::Blocked => decision == Decision::Stop,
        FailOn::Outage => decision != Decision::Start,
    };
    if fails { Exit::Findings } else { Exit::Clean }
}

/// Parts that could not be built, and what they need.
fn lacks(applied: &[Applied<'_>]) -> Vec<String> {
    let needs = |applied: &Applied<'_>| {
        let needs = applied.lacks.iter().map(|needs| format!("{} needs {needs}", applied.name));
        needs.collect::<Vec<_>>()
    };
    let mut lacks: Vec<String> = applied.iter().flat_map(needs).collect();
    lacks.dedup();
    lacks
}

fn settings_of(found: &Found, is_alone: bool) -> Result<Settings, Failure> {
    let files = if is_alone { Vec::new() } else { settings::all_configurations(found) };
    let asking = Asking {
        base: Config { today: Some(settings::today()), ..Config::default() },
        options_say: Override::default(),
        is_named: false,
        bytes: &|file| std::fs::read(file),
    };
    project::configure(files, asking)?
        .map_err(|_| Failure::new("the configuration has mistakes").help("`lameduck` says where they are"))
}

/// Without a manifest that somebody named, the answer would be about another cluster.
fn refuse_broken(files: &[lint::File]) -> Result<(), Failure> {
    let is_broken = |file: &&lint::File| file.source().role == Role::Focus && file.is_unclear();
    match files.iter().filter(is_broken).collect::<Vec<_>>().as_slice() {
        [file] if files.len() == 1 => {
            Err(Failure::new(format!("`{}` cannot be read as manifests", file.source().path))
                .help("`lameduck` says why; templates have to be rendered first, as by `helm template`"))
        }
        [] => Ok(()),
        [first, ..] => {
            terminal::warn(
                &Failure::new(format!("some files were left out, such as `{}`", first.source().path))
                    .help("`lameduck` says why"),
            );
            Ok(())
        }
    }
}

/// Names with what is known of each.
type Named<T> = BTreeMap<String, T>;
