//! `watchfire evaluate`: measures the detectors on labelled data.

use anyhow::Result;
use clap::Subcommand;
use std::process::ExitCode;

mod outcome;
mod sequences;
mod tabular;
mod users;

#[derive(Subcommand)]
pub enum Evaluate {
    /// Train on one table, judge another, and compare with its labels
    Tabular(tabular::Args),
    /// Detect abnormal sessions of events, after training on normal ones
    Sequences(sequences::Args),
    /// Detect masqueraders: blocks of commands that the account's owner did not type
    Users(users::Args),
}

pub fn run(what: &Evaluate) -> Result<ExitCode> {
    match what {
        Evaluate::Tabular(arguments) => tabular::run(arguments),
        Evaluate::Sequences(arguments) => sequences::run(arguments),
        Evaluate::Users(arguments) => users::run(arguments),
    }
}
