//! The pipeline: read each file, build what is applied, index all objects, run the rules, silence, sort.

mod applied;
mod built;
mod configure;
mod coverage;
mod file;
mod locate;
mod overlaid;
mod part;
mod project;
#[cfg(feature = "cli")]
mod trial;
mod worlds;

pub use applied::Applied;
pub use coverage::coverage;
pub use file::revise::Revision;
pub use file::{File, read, read_leaving, read_leaving_with, read_whole};
pub use overlaid::Overlaid;
pub use part::Part;
pub use project::ended::{History, Question};
use project::problems_report;
pub use project::reach::Reach;
pub use project::weigh::is_about_loss;
pub use project::{Checked, Fields, Listener, Project, Step, check, check_with, report};
#[cfg(feature = "cli")]
pub(crate) use trial::{Fragile, idle_selectors, mixed_services, read_rendering};
pub use worlds::Worlds;
pub use worlds::around::{Around, Beyond, Call, Calls, Surroundings, nowhere};

use crate::config::{Config, Settings};
use crate::fix;
use crate::report::Report;
use crate::source::{Source, SourceId};

/// Reads and checks sources, in any order. Pure and total: bad input is a diagnostic.
pub fn lint(mut sources: Vec<Source>, config: &Config) -> Report {
    sources.sort_by(|a, b| a.path.cmp(&b.path));
    let files = (0..).zip(sources).map(|(id, source)| read(SourceId(id), source)).collect();
    let mut report = check(files, &Settings::uniform(config.clone()));
    fix::prepare(&mut report);
    report
}
