//! `watchfire rules`: manages Sigma rules, their sources and their test cases.
//!
//! `store.edit` passes its callback a state directory: the local one, or a temporary copy of the
//! cluster's rules, whose changes are then uploaded.

mod backtest;
mod cases;
mod explain;
mod junit;
mod library;
mod list;
mod manage;
mod source;
mod test;

pub use admin::rules::RuleStore;
use anyhow::Result;
use clap::Subcommand;
pub use library::{RuleLibrary, load_rules};
pub use manage::{SIGMAHQ, SIGMAHQ_LICENSE, sigmahq_url};
use pipeline::adapters::documents::RULES;
pub use source::{fetch, stored_urls};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Examples:
  watchfire rules list --level high                    list high and critical rules
  watchfire rules explain 'Service installed' System.evtx
  watchfire rules off 'Service installed'              disable a rule
  watchfire rules add sigma_all_rules.zip --name sigma
  watchfire rules test my-rules/                       run the rules' test cases";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum RulesCommand {
    /// List rules with their level, technique, source and on/off state
    List(list::Arguments),
    /// Run rule test cases: records that must match and records that must not
    Test(test::Arguments),
    /// Show which records in a log match a rule, or why none do
    Explain(explain::Arguments),
    /// Count a rule's hits in a cluster's archive by day and entity, without raising findings
    Backtest(backtest::Arguments),
    /// Disable a rule
    Off(manage::SwitchArgs),
    /// Re-enable a rule
    On(manage::SwitchArgs),
    /// Add rules from a directory, an archive or an HTTPS URL for all later runs
    Add(manage::AddArgs),
    /// Reload the rule sources added with `add`, and list new, changed and removed rules
    Update(manage::UpdateArgs),
    /// Remove a rule source that was added with `add`
    Remove(manage::RemoveArgs),
}

pub fn run(command: &RulesCommand) -> Result<ExitCode> {
    match command {
        RulesCommand::Test(arguments) => test::run(arguments),
        RulesCommand::Explain(arguments) => explain::run(arguments),
        RulesCommand::Backtest(arguments) => backtest::run(arguments),
        RulesCommand::List(arguments) => list::run(arguments),
        RulesCommand::Off(args) => switch(args, false),
        RulesCommand::On(args) => switch(args, true),
        RulesCommand::Add(args) => {
            let is_loaded = args.store.edit(RULES, |dir| manage::add(args, dir))?;
            Ok(args.incomplete.exit_code(is_loaded))
        }
        RulesCommand::Update(args) => {
            let is_loaded = args.store.edit(RULES, |dir| manage::update(args, dir))?;
            Ok(args.incomplete.exit_code(is_loaded))
        }
        RulesCommand::Remove(args) => {
            args.store.edit(RULES, |dir| manage::remove(args, dir))?;
            Ok(ExitCode::SUCCESS)
        }
    }
}

fn switch(args: &manage::SwitchArgs, on: bool) -> Result<ExitCode> {
    args.store.edit(RULES, |dir| manage::switch(args, on, dir))?;
    Ok(ExitCode::SUCCESS)
}
