//! `watchfire rules explain`: shows the records that a rule matches in a log, or the reason that it
//! matches none.

use super::library::RuleLibrary;
use crate::backend::BackendArgs;
use crate::dates::DateArgs;
use crate::options::{FormatArgs, IncompleteArgs};
use crate::parser_files::ParserArgs;
use crate::paths;
use crate::prompt::print_json;
use admin::rules::{MatchSummary, Mismatch, RecordExcerpt, RuleReplay, describe_actual};
use anyhow::Result;
use clap::Args;
use domain::{IntakeCounts, RuleHit};
use formatting::plural;
use host::InputLocation;
use parsers::Quarantine;
use pipeline::adapters::documents::RULES;
use pipeline::adapters::parsers::PARSERS;
use rules::{EventView, RuleDiagnoser};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Lists the matching records. If there are none, shows the closest record and how it differs from the
rule: its log source, each field with its value, and the condition.

Examples:
  watchfire rules explain 'Service installed from a user-writable directory' System.evtx
  watchfire rules explain 3f2a9c1e-5d1f-4c55-9d6f-0d7f3c1c7a10 --rules my-rules/ auth.log";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Rule ID, title, or part of the title
    #[arg(value_name = "RULE")]
    rule: String,
    /// Logs to read, as for `detect`
    #[arg(value_name = "LOG", required = true)]
    logs: Vec<PathBuf>,
    /// Additional Sigma rules: .yml files or directories
    #[arg(long, value_name = "PATH")]
    rules: Vec<PathBuf>,
    #[command(flatten)]
    store: BackendArgs,
    #[command(flatten)]
    dates: DateArgs,
    #[command(flatten)]
    parsers: ParserArgs,
    #[command(flatten)]
    format: FormatArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

/// Runs all rules over the logs, since a correlation depends on other rules' matches, and reports
/// on the chosen one. The *diagnoser* tests each part of that rule, to find the closest record.
pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let load = |state| RuleLibrary::load(&arguments.rules, state);
    let mut library = arguments.store.read(RULES, load)?.report_all_hits();
    library.rules.context = crate::commands::context::fetch_tables(&arguments.store)?;
    let parsers = arguments.store.read(PARSERS, |state| arguments.parsers.load(state))?;

    let rule = library.find(&arguments.rule)?;
    let id = rule.id.to_owned();
    let title = rule.title.to_owned();
    // If the rule is a correlation, these are the rules whose matches it counts.
    let counted = library.rules.correlated_rules(&id);
    let counted: Vec<_> = counted.map(|rule| (rule.id.to_owned(), rule.title.to_owned())).collect();
    let diagnosis = RuleDiagnoser::from_yaml(library.text(rule.file), &id);

    let (logs, problems) = paths::require_logs(&arguments.logs, "read")?;
    let mut is_complete = library.is_complete && paths::are_all_stray(&problems);
    let mut summary = MatchSummary::default();
    for input in logs.iter().map(|log| &log.location) {
        let mut replay =
            RuleReplay::new(&library.rules, arguments.dates.options_with(parsers.clone()));
        let earlier = summary.records;
        let on_event = &mut |view: &EventView<'_>, hits: Vec<RuleHit>| {
            summary.record(input, view, &hits, &id, diagnosis.as_ref());
        };
        let damage = replay.read(input, on_event)?;
        let quarantined = print_unread(input, &damage, &replay.finish(on_event));

        let events = summary.records - earlier;
        let counts = IntakeCounts { events, quarantined, ..IntakeCounts::default() };
        is_complete &= damage.is_empty()
            && !paths::has_many_malformed(&input.to_string(), &counts, &arguments.logs);
    }

    let mismatch = summary.mismatch(diagnosis.as_ref());
    if arguments.format.is_json() {
        let counts = |(id, title): &(String, String)| {
            let matches = summary.counted.get(id);
            json!({ "id": id, "title": title, "matches": matches })
        };
        let closest =
            mismatch.map(|closest| json!({ "record": closest.record, "told": closest.diagnosis }));
        print_json(&json!({
            "id": id, "title": title, "records": summary.records, "of_source": summary.of_source,
            "matches": summary.matches, "first": summary.first,
            "counts": counted.iter().map(counts).collect::<Vec<_>>(), "closest": closest,
        }))?;
    } else {
        println!("{title}{}", if library.disabled.contains(&id) { " (off)" } else { "" });
        print_matches(&summary, &counted);
        if let Some(mismatch) = &mismatch {
            print_mismatch(&summary, mismatch);
        }
    }
    Ok(arguments.incomplete.exit_code(is_complete))
}

/// Prints what could not be read of a log, and returns the number of its malformed records.
fn print_unread(log: &InputLocation, damage: &[String], quarantine: &Quarantine) -> u64 {
    for problem in damage {
        eprintln!("watchfire: {log}: {problem}");
    }

    let count = quarantine.records.len() as u64 + quarantine.overflow;
    if let Some(first) = quarantine.records.first() {
        let records = plural(count, "malformed record", "malformed records");
        eprintln!("watchfire: {log}: {records}: {}", first.reason);
    }
    count
}

/// Prints the matching records and, for a correlation, the match counts of its rules.
fn print_matches(summary: &MatchSummary, counted: &[(String, String)]) {
    println!("{} read, {} matched", plural(summary.records, "record", "records"), summary.matches);
    for record in &summary.first {
        print_record(record);
    }
    if summary.matches > summary.first.len() as u64 {
        println!("  and {} more", summary.matches - summary.first.len() as u64);
    }

    for (id, title) in counted {
        println!("  records matching {title}: {}", summary.counted.get(id).unwrap_or(&0));
    }
    if !counted.is_empty() && summary.matches == 0 {
        println!("The correlation did not fire. Run this command for each rule listed above.");
    }
}

fn print_record(record: &RecordExcerpt) {
    println!("  {} line {}, {}", record.log, record.line, record.time);
    for (name, value) in &record.fields {
        println!("    {name}: {value}");
    }
}

/// Prints how the closest record fares against each part of the rule: its log source, its
/// selections and its condition. `because` lists why the condition fails, and is empty if it holds.
fn print_mismatch(summary: &MatchSummary, mismatch: &Mismatch) {
    let Mismatch { record, diagnosis: explanation, fields } = mismatch;
    let mark = |holds| if holds { "ok" } else { "NO" };
    println!("{} are from the rule's log source ({})", summary.of_source, explanation.source);
    println!("\nClosest record: line {} of {}, {}:", record.line, record.log, record.time);
    println!("  {}\n", record.text);

    println!("{}  log source: {}", mark(explanation.source_holds), explanation.source);
    if !explanation.source_holds {
        println!("      the record belongs to {}", explanation.record_source);
    }

    for selection in &explanation.selections {
        let result = if selection.holds { "matches" } else { "does not match" };
        println!("    {}: {result}", selection.name);
        for item in &selection.items {
            println!("{}    {}", mark(item.holds), item.expected);
            if let Some(actual) = describe_actual(item, fields) {
                println!("          {actual}");
            }
        }
    }

    println!("{}  condition: {}", mark(explanation.because.is_empty()), explanation.condition);
    for reason in &explanation.because {
        println!("      {reason}");
    }
    // Both the log source and the condition hold, which leaves a Sigma filter as the only cause.
    if explanation.because.is_empty() && explanation.source_holds {
        println!("      a filter that was loaded with the rules excludes the record");
    }
}
