//! From what Helm renders back to the line of the template, and to the key of the values, that decided it.
//!
//! Helm does not say which line of a template made a line of its output. So a chart is rendered a second time from a copy
//! in which every template says it of itself: [`mark`] writes brackets around what the text and the actions of a template
//! print, and [`place()`] reads and removes them, gives every value of the plain rendering its place, and follows the
//! expression of an action to the key that it reads.
//!
//! Nothing here reads files or starts programs: the command line runs Helm and hands over what it printed.

mod absent;
mod aligned;
mod alike;
mod amended;
mod appsets;
mod call;
mod compare;
mod computed;
mod expression;
mod guards;
mod helmfile;
mod inline;
mod inserts;
mod keys;
mod marks;
mod matters;
mod offers;
mod passing;
mod patched;
mod place;
mod printed;
mod recipe;
mod releases;
mod remedies;
mod required;
mod scope;
mod template;
mod trace;
mod unprinted;
mod values;
mod writer;

pub(crate) use self::amended::counts_pods;
pub use self::amended::{FOLDERS_OF_VALUES, counts_by_token, is_example, is_for_environment};
pub use self::patched::{Patch, patched_releases, patches_in};
pub use absent::{leans_on, only_has_extras, only_has_secrets};
pub use alike::alike;
pub use appsets::Repository;
#[cfg(feature = "cli")]
pub(crate) use call::without_variables;
pub(crate) use call::{Call, VARIABLE};
pub use compare::{Difference, Identity, differences};
pub use expression::values_in;
pub(crate) use guards::refuses_several;
pub use helmfile::is_helmfile;
pub use inline::{Inline, Set};
pub use keys::first;
pub(crate) use marks::prints_definition;
pub use marks::{Marked, mark, mark_with_ingredients};
pub use matters::{Decider, Matter};
pub use place::{Chart, Dependency, Instance, TemplateFile, VALUES, ValuesFile, place};
pub(crate) use recipe::depends_on;
pub use recipe::{is_deprecated, is_published, is_recipe, oldest_kubernetes};
pub use releases::{Kept, Package, Release, Start, ValuesFrom, Way, kept, only, orders_charts, releases};
pub use remedies::{Remedy, Wish, apart, remedies};
pub use required::{lacks_image, with_any_image, with_placeholders};
pub use template::unclosed;
pub use values::together;

/// The name that Helm gives a release where nobody names one.
pub const RELEASE: &str = "release-name";
/// The namespace that charts are rendered for, unless a kustomization names one. It stands for the one that somebody
/// installs them into.
pub const NAMESPACE: &str = "default";
