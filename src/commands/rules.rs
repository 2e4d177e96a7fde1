//! `watchfire rules`: manages Sigma rules, their sources and their test cases.

mod cases;
mod explain;
mod junit;
mod library;
mod list;
mod manage;
mod replay;
mod shelf;
mod source;
mod test;

use anyhow::Result;
use cases::is_cases;
use clap::Subcommand;
pub use library::Library;
pub use shelf::Shelf;
use std::process::ExitCode;

const AFTER: &str = "\
Examples:
  watchfire rules list --level high                    what is watched for
  watchfire rules explain 'Service installed' System.evtx
  watchfire rules off 'Service installed'              not reported any more
  watchfire rules add sigma_all_rules.zip --name sigma
  watchfire rules test my-rules/                       run the cases beside the rules";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Rules {
    /// List rules with their level, technique, source and on/off state
    List(list::Arguments),
    /// Run rule test cases: records that must match and records that must not
    Test(test::Arguments),
    /// Show which records in a log match a rule, or why none do
    Explain(explain::Arguments),
    /// Disable a rule
    Off(manage::Switch),
    /// Re-enable a rule
    On(manage::Switch),
    /// Add rules from a directory, an archive or an HTTPS URL for all later runs
    Add(manage::Add),
    /// Reload added sources and list new, changed and removed rules
    Update(manage::Update),
    /// Remove an added source
    Remove(manage::Remove),
}

pub fn run(what: &Rules) -> Result<ExitCode> {
    match what {
        Rules::Test(arguments) => test::run(arguments),
        Rules::Explain(arguments) => explain::run(arguments),
        Rules::List(arguments) => list::run(arguments),
        Rules::Off(rule) => manage::switch(rule, false),
        Rules::On(rule) => manage::switch(rule, true),
        Rules::Add(source) => manage::add(source),
        Rules::Update(sources) => manage::update(sources),
        Rules::Remove(source) => manage::remove(source),
    }
}
