//! `watchfire rules`: Sigma rules, their cases, and where they come from.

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

/// What the help ends with.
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
    /// List rules with their level, technique and source, and whether they are on
    List(list::Arguments),
    /// Run the cases of rules: records that must match them, and records that must not
    Test(test::Arguments),
    /// Tell which records of a log a rule matches, or why it matches none
    Explain(explain::Arguments),
    /// Turn a rule off: it is not reported any more
    Off(manage::Switch),
    /// Turn a rule on again
    On(manage::Switch),
    /// Add rules of a folder, an archive or an https address, for all later runs
    Add(manage::Add),
    /// Read what was added again, and tell what is new, changed and gone
    Update(manage::Update),
    /// Remove what was added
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
