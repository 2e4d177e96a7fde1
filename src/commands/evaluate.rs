//! `watchfire evaluate`: evaluates the detectors on labelled data.

use anyhow::Result;
use clap::Subcommand;
use std::process::ExitCode;

mod logs;
mod outcome;
mod sequences;
mod tabular;
mod users;

#[derive(Subcommand)]
pub enum EvaluateCommand {
    /// Compare rules, models and both on logs with labelled attack campaigns
    Logs(logs::Args),
    /// Train on one table, score another, and compare the results with its labels
    Tabular(tabular::Args),
    /// Train on normal event sessions and detect abnormal ones
    Sequences(sequences::Args),
    /// Detect masqueraders: blocks of commands that the account's owner did not type
    Users(users::Args),
}

pub fn run(command: &EvaluateCommand) -> Result<ExitCode> {
    match command {
        EvaluateCommand::Logs(arguments) => logs::run(arguments),
        EvaluateCommand::Tabular(arguments) => tabular::run(arguments),
        EvaluateCommand::Sequences(arguments) => {
            sequences::run(arguments).map(|()| ExitCode::SUCCESS)
        }
        EvaluateCommand::Users(arguments) => users::run(arguments).map(|()| ExitCode::SUCCESS),
    }
}
