//! The command line: the only part that reads files, writes, looks at the terminal or the clock, and can fail.
#![allow(clippy::disallowed_methods, reason = "the core does no I/O, so that this module can do all of it")]

mod add_ignore;
mod args;
mod baseline;
mod before;
mod beside;
mod called;
mod charts;
mod definitions;
mod discover;
mod exemptions;
mod exit;
mod explain;
mod fix;
mod generate;
mod git;
mod helm;
mod history;
mod installers;
mod news;
mod origins;
mod output;
mod paths;
mod programs;
mod progress;
mod project;
mod read;
mod render;
mod retired;
mod rules;
mod select;
pub mod server;
mod settings;
mod simulate;
mod targets;
mod terminal;
mod tracked;
mod versions;
mod withheld;
mod written;

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use self::args::{Check, Command};
use self::baseline::{Around, Baselines};
use self::before::Before;
use self::charts::Charts;
use self::exit::{Exit, Failure};
use self::news::News;
use self::progress::{Progress, Stage};
use self::read::{Texts, Unreadable};
use self::withheld::Withheld;
use self::written::Scripts;
use crate::join::both;
use crate::lint::{self, Fields, Project, Surroundings, Worlds};
use crate::render::Format;
use crate::report::Report;
use crate::source::Sources;

/// Runs `lameduck` with the arguments of a process, the first of which is the program's name.
pub fn run(args: impl IntoIterator<Item = OsString>) -> Exit {
    exit::when_panicking();
    let outcome = match args::parse(args) {
        Ok(Command::Check(options)) => check(&options),
        Ok(Command::Explain(options)) => explain::run(&options),
        Ok(Command::Rules(options)) => rules::run(&options),
        Ok(Command::Render(options)) => render::run(&options),
        Ok(Command::Simulate(options)) => simulate::run(&options),
        Ok(Command::Server(options)) => server::run(&options),
        Ok(Command::GenerateShellCompletion(options)) => generate::completion(&options),
        Ok(Command::GenerateSchema) => generate::schema(),
        Ok(Command::GenerateManPages(options)) => generate::man_pages(&options),
        Err(exit) => Ok(exit),
    };
    outcome.unwrap_or_else(|failure| {
        terminal::complain(&failure);
        Exit::Failure
    })
}

/// Lints: finds the files, reads them, checks them, and prints what was found.
fn check(options: &Check) -> Result<Exit, Failure> {
    let started = Instant::now();
    terminal::set_color(options.color);
    let options_say = options.options()?;
    if options.add_ignore.is_some() {
        add_ignore::check(&options.paths)?;
    }
    let progress = Progress::start(options.quiet);

    let mut found = project::find(&options.paths, options.stdin_filename.clone(), options.isolated)?;
    read::share_work(found.inputs.len());
    found.failures.iter().for_each(terminal::complain);
    found.warnings.iter().for_each(terminal::warn);
    if found.inputs.is_empty() && !found.failures.is_empty() {
        return Ok(Exit::Failure);
    }
    let settings = match settings::read(options, options_say.clone(), &found)? {
        Ok(settings) => settings,
        Err(report) => return Ok(settings::refuse(&report, options)),
    };
    if options.show_settings {
        return settings::show(&settings, &found);
    }
    let news = News::of(options)?;
    let charts = if options.no_render {
        Charts::default()
    } else {
        Charts::find(&mut found, options.helm.as_deref(), !options.no_cache, &news.in_commit())
    };
    let whole = exemptions::can_be_judged(options, &found, news.is_hook());
    let locations: Vec<String> =
        if whole { found.inputs.iter().map(|input| input.location().into_owned()).collect() } else { Vec::new() };
    let baselines = Baselines::read(options, &settings, &|file| std::fs::read(file))?;
    let (inputs, left_out): (Vec<_>, Vec<_>) = std::mem::take(&mut found.inputs)
        .into_iter()
        .partition(|input| settings.includes(&input.location()) || news.is_named(input, &settings));
    found.inputs = inputs;
    let again = if options.fix || options.diff { found.inputs.clone() } else { Vec::new() };
    let edits = options.fix || options.diff || options.add_ignore.is_some();
    let texts = if edits { Texts::Whole } else { Texts::Shown };
    let (mut files, unreadable) = read::read(std::mem::take(&mut found.inputs), texts, &progress);
    if options.complete {
        files.iter_mut().for_each(lint::File::assume_complete);
    }
    progress.begin(Stage::Rendering, 0);
    let charts = charts::Rendered::new(&charts, &settings, &mut files);
    found.unreadable.extend(unreadable);
    let whole = whole && found.unreadable.is_empty();
    let names = !baselines.is_empty() || news.is_wanted();
    let around = if names { Around::of(&files, &left_out, !options.isolated) } else { Around::default() };
    let fields = if names || options.targets.have(Format::shows_fields) { Fields::Named } else { Fields::Unnamed };
    let reach = news.reach();
    let (asked, changed) = (news.asked(&files), news.changed());
    let shows_fixes = options.fix || options.diff || options.targets.have(Format::shows_fixes);
    let (idle, known, failure) = (RefCell::new(Vec::new()), OnceCell::new(), RefCell::new(None));
    // Whoever compares, or has changed what is read, works here.
    let is_work = news.is_wanted() || tracked::matters() || options.isolated || options.stdin_filename.is_some();
    let history = |question: &lint::Question<'_>| {
        if is_work { BTreeMap::new() } else { history::recall(question) }
    };
    let scripts = Scripts::new(&found.beside);
    let withheld = Withheld::beside(Arc::clone(&scripts));
    let beyond = |path: &str| discover::look(&found.folders, &withheld, path);
    let calls = |folder: &str| withheld.calls(Path::new(folder));
    let repositories = beside::repositories(std::mem::take(&mut found.beside));
    let surroundings = || Surroundings {
        around: &beyond,
        calls: &calls,
        renderings: charts.renderings(),
        asked: asked.as_ref(),
        worked_on: &changed,
        ends_soon: !edits,
        ..Surroundings::default()
    };
    let audit = |files: &[&lint::File]| {
        let join = read::join_for(files);
        let worlds = Worlds::new(files.iter().copied(), surroundings(), join);
        let project = Project::with(files.iter().copied(), Some(&worlds), join).beside(&repositories);
        project.naming(Fields::Unnamed).reaching(reach).check(None, &settings.with_all_rules()).diagnostics
    };
    let lint = |mut files: Vec<lint::File>| {
        let join = read::join_for(&files);
        progress.begin(Stage::Building, 0);
        let worlds = Worlds::new(files.iter(), surroundings(), join);
        let listener = |step| progress.follow(step);
        let project = || {
            let project = Project::with(&*files, Some(&worlds), join).beside(&repositories).naming(fields);
            project.reaching(reach).telling(&listener).recalling(&history)
        };
        let (coverage, checked) = both(join, || lint::coverage(&files, &worlds), || project().check(None, &settings));
        if whole {
            let sources = Sources::new(files.iter().map(|file| (file.id(), file.source())));
            let is_named = options.config.is_some();
            let unjudged = worlds.unjudged(files.iter());
            idle.replace(exemptions::judge(&checked.silenced, &sources, &settings, &locations, &unjudged, is_named));
        }
        if news.has_to_compare(&checked, &files, !idle.borrow().is_empty()) {
            known.get_or_init(|| {
                let (found, settings, left_out, options_say) = (&found, &settings, &left_out, &options_say);
                let asked = asked.as_ref().map(|asked| news::with_findings(asked, &checked, &files));
                let (charts, asked) = (&charts, asked.as_ref());
                let (repositories, scripts) = (&repositories, &scripts);
                let before = Before {
                    options,
                    options_say,
                    found,
                    settings,
                    left_out,
                    charts,
                    repositories,
                    scripts,
                    asked,
                    whole,
                };
                news.known(&before, &files, worlds, join).unwrap_or_else(|why| {
                    failure.replace(Some(why));
                    None
                })
            });
        } else if !edits {
            std::mem::forget(worlds);
        }
        let mut report = lint::report(&mut files, checked, coverage);
        if shows_fixes {
            crate::fix::prepare_with(&mut report, join);
        }
        if !edits {
            // The process ends soon: to give back many objects one by one takes longer than to end it.
            std::mem::forget(files);
        }
        report
    };
    let mut report = lint(files);
    read::note_unreadable(&mut report, &found.unreadable);
    let manifests = report.sources.len();
    exemptions::add(&mut report, &settings, idle.take());
    if let Some(failure) = failure.take() {
        return Err(failure);
    }
    let known = known.get().and_then(Option::as_ref);
    progress.end();
    if options.write_baseline {
        return baselines.write(&report, &settings, &options.paths, &around);
    }
    let accept = |report: &mut Report| {
        let outcomes = baselines.apply(report, &settings, &around);
        news.keep(report, known, manifests, &around);
        report.leave_out_below(options.min_severity);
        if shows_fixes {
            charts.fix(report, options.fix || options.diff, options.quiet);
        }
        outcomes
    };
    let outcomes = accept(&mut report);
    let is_stale = baselines.look_after(&outcomes, &report, options, &settings, &around)?;
    if options.fix || options.diff {
        let threshold = options.fail_on(settings.fail_on());
        // What was accepted may be gone now, with what was fixed: no entry is called stale.
        let accept = |report: &mut Report| drop(accept(report));
        let fixing = fix::Fixing {
            options,
            inputs: &again,
            unreadable: &found.unreadable,
            left_out: &left_out,
            charts: &charts,
            lint: &lint,
            audit: &audit,
            accept: &accept,
            threshold,
        };
        match fixing.run(report)? {
            fix::Done::Printed(exit) if found.failures.is_empty() => return Ok(exit),
            fix::Done::Printed(_) => return Ok(Exit::Failure),
            fix::Done::Left(left) => report = *left,
        }
    } else if shows_fixes {
        fix::promise_no_more(&mut report, &charts);
    }

    if !options.isolated {
        definitions::name(&mut report);
        origins::resolve(&mut report, &found);
        if !options.no_render {
            charts::lines::find(&mut report, options.helm.as_deref(), !options.no_cache, &settings);
        }
    }
    found.unreadable.iter().for_each(Unreadable::announce);
    if let Some(reason) = &options.add_ignore {
        let exit = add_ignore::write(
            &report,
            options.fail_on(settings.fail_on()),
            reason,
            !options.paths.is_empty(),
            &settings,
        )?;
        return Ok(if found.failures.is_empty() { exit } else { Exit::Failure });
    }
    let written = {
        let threshold = options.fail_on(settings.fail_on());
        options.targets.write(
            &report,
            &options.asked(threshold, settings.includes_tests()),
            options.quiet,
            started.elapsed(),
        )
    };

    let read = found.failures.is_empty() && !found.unreadable.iter().any(Unreadable::is_focus);
    let exit = match Exit::verdict(&report, options.fail_on(settings.fail_on())) {
        _ if !read || !written => Exit::Failure,
        Exit::Clean if is_stale && options.fail_on_stale => Exit::Findings,
        Exit::Clean if options.fail_on_incomplete && !report.coverage.open.is_empty() => Exit::Findings,
        verdict => verdict,
    };
    std::mem::forget(report); // As the files before.
    Ok(exit)
}
