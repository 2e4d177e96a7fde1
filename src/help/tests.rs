//! Tests of the top-level help, and of the tips for unknown commands.

use super::{FIRST_COMMANDS, GROUPS, match_arguments};
use crate::Cli;
use clap::{Command, CommandFactory as _};
use std::ffi::OsString;

fn message(line: &str) -> String {
    let arguments: Vec<OsString> = line.split(' ').map(OsString::from).collect();
    match_arguments(Cli::command(), &arguments).unwrap_err().to_string()
}

#[test]
fn every_documented_command_is_listed_once() {
    let cli = Cli::command();
    let documented = cli.get_subcommands().filter(|command| !command.is_hide_set());
    let mut documented: Vec<&str> = documented.map(Command::get_name).collect();
    documented.sort_unstable();

    let mut listed: Vec<&str> = GROUPS.iter().flat_map(|group| group.names.split(' ')).collect();
    listed.extend(FIRST_COMMANDS.iter().map(|command| command.name));
    listed.retain(|name| cfg!(feature = "simulate") || *name != "simulate");
    listed.sort_unstable();

    assert_eq!(listed, documented);
}

#[test]
fn overview_fits_on_one_screen() {
    let help = message("watchfire --help");
    assert!(help.starts_with("Examples:\n"), "{help}");
    assert!(help.lines().count() < 24, "{help}");
    assert!(help.lines().all(|line| line.len() <= 80), "{help}");
}

#[test]
fn bare_program_name_prints_the_overview() {
    assert_eq!(message("watchfire"), message("watchfire --help"));
}

#[test]
fn unknown_command_gets_a_tip() {
    for (line, tip) in [
        ("watchfire sources", "`watchfire search '* | count by host'`"),
        ("watchfire serch", "`watchfire search`"),
        ("watchfire threat", "`watchfire findings`"),
        ("watchfire -v status", "`watchfire cluster status`"),
        ("watchfire approve", "`watchfire respond approve`"),
        ("watchfire .", "`watchfire detect .`"),
        ("watchfire findings close", "has these commands: list, show, set\n"),
    ] {
        let error = message(line);
        assert!(error.contains(tip), "{error}");
    }
}
