//! Integration tests, one crate.
#![allow(clippy::disallowed_methods, reason = "tests read fixtures and run the program")]
#![allow(clippy::expect_used, clippy::indexing_slicing, clippy::panic, clippy::unwrap_used, reason = "a test may fail")]

mod applied;
mod baseline;
mod beside;
mod chart_changes;
mod chart_help;
mod chart_releases;
mod charts;
mod cli;
mod cluster;
mod commits;
mod compose;
mod config;
mod control_plane;
mod editors;
mod ended;
mod fixes;
mod fixtures;
mod formats;
mod harm;
mod hazards;
mod hook;
mod kustomize;
mod layers;
mod layouts;
mod live;
mod mended;
mod model;
mod pages;
mod picture;
mod prose;
mod registry;
mod robustness;
mod server;
mod server_charts;
mod settings;
mod shortcut;
mod signs;
mod simulate;
mod styles;
mod support;
mod suppress;
mod usual;
mod workspace;
mod yaml;
