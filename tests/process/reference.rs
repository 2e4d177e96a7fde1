//! Generates the reference pages of the manual and checks that the committed ones are current.
//! `UPDATE_GOLDEN=1 cargo test --workspace --test process reference` rewrites them.

mod configuration;
mod rules;

use crate::support::command::{text, watchfire};
use crate::support::scenarios::reference::{check_page, read};
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

/// Returns the names in the command lists of a help text.
fn subcommands(help: &str) -> Vec<&str> {
    let is_list = |section: &&str| {
        let heading = section.lines().next().unwrap_or_default();
        heading.ends_with(':') && !["Arguments:", "Examples:"].contains(&heading)
    };
    // Command lists precede the options, and free text follows them.
    let head = help.split("\nOptions:").next().unwrap_or_default();
    let rows = head.split("\n\n").filter(is_list).flat_map(|section| section.lines().skip(1));
    let names = rows.filter_map(|row| row.strip_prefix("  ")?.split(' ').next());
    names.filter(|name| name.starts_with(char::is_lowercase) && *name != "help").collect()
}

fn describe_command(dir: &Path, path: &[&str], page: &mut String) {
    let request: &[&str] = if path.is_empty() { &["help", "--all"] } else { &["-h"] };
    let output = watchfire(dir).args(path).args(request).env("COLUMNS", "100").output().unwrap();
    assert!(output.status.success(), "{path:?}: {output:?}");
    let help = text(&output.stdout);
    let lines: Vec<&str> = help.lines().map(str::trim_end).collect();
    let (level, name) = ("#".repeat(path.len().max(1) + 1), [&["watchfire"], path].concat());
    write!(page, "\n{level} {}\n\n```text\n{}\n```\n", name.join(" "), lines.join("\n")).unwrap();
    for subcommand in subcommands(&help) {
        describe_command(dir, &[path, &[subcommand]].concat(), page);
    }
}

#[cfg(feature = "simulate")]
#[test]
fn cli_page_is_current() {
    let mut page = "# Command line\n\nThe short help of every command. `watchfire COMMAND --help` \
                    prints more detail.\n"
        .to_owned();
    describe_command(tempfile::tempdir().unwrap().path(), &[], &mut page);
    assert!(page.contains("### watchfire findings set") && page.contains("## watchfire detect"));
    check_page("lists/commands", &page);
}

#[test]
fn every_alert_has_a_runbook() {
    let (rules, runbooks) =
        (read("deploy/prometheus/alerts.yml"), read("docs/operations/runbooks.md"));
    let alerts = rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: "));
    let sections = runbooks.lines().filter_map(|line| line.strip_prefix("## "));
    let sections: BTreeSet<&str> = sections.filter(|name| name.starts_with("Watchfire")).collect();
    assert!(sections.len() > 10);
    assert_eq!(alerts.collect::<BTreeSet<_>>(), sections);
}
