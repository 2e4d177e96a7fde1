//! `watchfire rules explain`: shows the records that a rule matches in a log, or the reason that it
//! matches none.

use super::library::RuleLibrary;
use super::replay::RuleReplay;
use crate::backend::BackendArgs;
use crate::dates::DateArgs;
use crate::paths;
use crate::prompt::print_json;
use anyhow::Result;
use clap::Args;
use detection::rules::{
    Diagnosis, EventView, ItemResult, RuleDiagnoser, WindowValues, field_names,
};
use domain::{Event, RuleHit};
use host::InputLocation;
use pipeline::adapters::documents::RULES;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;
use text::time;

const AFTER_HELP: &str = "\
Lists the matching records. If there are none, shows the closest record and how it differs from the
rule: its log source, each field with its value, and the condition.

Examples:
  watchfire rules explain 'Service installed from a user-writable directory' System.evtx
  watchfire rules explain 3f2a9c1e-5d1f-4c55-9d6f-0d7f3c1c7a10 --rules my-rules/ auth.log";

/// Maximum matching records shown. The rest are counted.
const MAX_MATCHES_SHOWN: usize = 10;

const MAX_EXCERPT_CHARS: usize = 400;

/// Jaro-Winkler similarity from which a field name counts as a likely misspelling of one in the
/// record.
const MIN_SIMILARITY: f64 = 0.8;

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
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// A log record prepared for display.
#[derive(Serialize)]
struct RecordExcerpt {
    log: String,
    line: u64,
    time: String,
    text: String,
    fields: Vec<(String, String)>,
}

struct ClosestRecord {
    closeness: f32,
    log: String,
    event: Event,
    window: WindowValues,
    raw: Vec<u8>,
}

/// The results of running one rule over the logs.
#[derive(Default)]
struct MatchSummary {
    records: u64,
    of_source: u64,
    matches: u64,
    first: Vec<RecordExcerpt>,
    closest: Option<ClosestRecord>,
    /// Match counts by rule ID, used for the rules that a correlation counts.
    counted: BTreeMap<String, u64>,
}

pub fn run(arguments: &Arguments) -> Result<()> {
    let load = |state| RuleLibrary::load(&arguments.rules, true, state);
    let library = arguments.store.read(RULES, load)?.report_all_hits();
    let rule = library.find(&arguments.rule)?;
    let (id, title) = (rule.id.to_owned(), rule.title.to_owned());
    let counted = library.rules.correlated_rules(&id);
    let counted: Vec<_> = counted.map(|rule| (rule.id.to_owned(), rule.title.to_owned())).collect();
    let diagnosis = RuleDiagnoser::from_yaml(library.text(rule.file), &id);
    let (logs, _) = paths::require_logs(&arguments.logs, false, false, "read")?;
    let mut summary = MatchSummary::default();
    for (input, _) in &logs {
        let mut replay = RuleReplay::new(&library.rules, arguments.dates.options());
        let on_event = &mut |view: &EventView<'_>, hits: Vec<RuleHit>| {
            summary.record(input, view, &hits, &id, diagnosis.as_ref());
        };
        replay.read(input, on_event)?;
        let quarantine = replay.finish(on_event);
        if let Some(first) = quarantine.records.first() {
            let count = quarantine.records.len() as u64 + quarantine.overflow;
            eprintln!("watchfire: {input}: {count} malformed records: {}", first.reason);
        }
    }
    let explanation =
        summary.closest.as_ref().filter(|_| summary.matches == 0).zip(diagnosis.as_ref());
    let explanation = explanation.map(|(closest, diagnosis)| {
        let view = closest.view();
        (closest.record(), diagnosis.diagnose(&view), field_names(&view))
    });
    if arguments.json {
        let counts = |(id, title): &(String, String)| {
            let matches = summary.counted.get(id);
            json!({ "id": id, "title": title, "matches": matches })
        };
        let closest = explanation
            .as_ref()
            .map(|(record, explanation, _)| json!({ "record": record, "told": explanation }));
        return print_json(&json!({
            "id": id, "title": title, "records": summary.records, "of_source": summary.of_source,
            "matches": summary.matches, "first": summary.first,
            "counts": counted.iter().map(counts).collect::<Vec<_>>(), "closest": closest,
        }));
    }
    println!("{title}{}", if library.disabled.contains(&id) { " (off)" } else { "" });
    print_matches(&summary, &counted);
    if let Some((record, explanation, fields)) = &explanation {
        print_mismatch(&summary, record, explanation, fields);
    }
    Ok(())
}

/// Prints the matching records and, for a correlation, the match counts of its rules.
fn print_matches(summary: &MatchSummary, counted: &[(String, String)]) {
    println!("{} records read, {} match", summary.records, summary.matches);
    summary.first.iter().for_each(print_record);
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

impl MatchSummary {
    fn record(
        &mut self,
        input: &InputLocation,
        view: &EventView<'_>,
        hits: &[RuleHit],
        id: &str,
        diagnosis: Option<&RuleDiagnoser>,
    ) {
        self.records += 1;
        for hit in hits {
            *self.counted.entry(hit.id.to_string()).or_default() += 1;
        }
        if let Some(hit) = hits.iter().find(|hit| hit.id == id) {
            self.matches += 1;
            if self.first.len() < MAX_MATCHES_SHOWN {
                let fields = hit.fields.iter().map(|(n, v)| (n.to_string(), v.to_string()));
                self.first.push(RecordExcerpt {
                    fields: fields.collect(),
                    ..RecordExcerpt::new(input.to_string(), view.event(), view.raw_text())
                });
            }
        }
        let Some(diagnosis) = diagnosis else { return };
        self.of_source += u64::from(diagnosis.matches_source(view));
        if self.matches > 0 {
            return;
        }
        let closeness = diagnosis.closeness(view);
        if self.closest.as_ref().is_none_or(|best| closeness > best.closeness) {
            self.closest = Some(ClosestRecord {
                closeness,
                log: input.to_string(),
                event: view.event().clone(),
                window: *view.windows(),
                raw: view.raw_text().as_bytes().to_vec(),
            });
        }
    }
}

impl ClosestRecord {
    fn view(&self) -> EventView<'_> {
        EventView::new(&self.event, &self.window, &self.raw)
    }

    fn record(&self) -> RecordExcerpt {
        RecordExcerpt::new(self.log.clone(), &self.event, &String::from_utf8_lossy(&self.raw))
    }
}

impl RecordExcerpt {
    fn new(log: String, event: &Event, text: &str) -> Self {
        Self {
            log,
            line: event.position.line,
            time: time(event.time),
            text: text.chars().take(MAX_EXCERPT_CHARS).collect(),
            fields: Vec::new(),
        }
    }
}

fn print_record(record: &RecordExcerpt) {
    println!("  {} line {}, {}", record.log, record.line, record.time);
    for (name, value) in &record.fields {
        println!("    {name}: {value}");
    }
}

fn print_mismatch(
    summary: &MatchSummary,
    record: &RecordExcerpt,
    explanation: &Diagnosis,
    fields: &[String],
) {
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
    explanation.because.iter().for_each(|reason| println!("      {reason}"));
    if explanation.because.is_empty() && explanation.source_holds {
        println!("      a filter that was loaded with the rules excludes the record");
    }
}

/// Describes the record's actual value for the field that `item` tests, suggesting similar field
/// names if it is absent.
fn describe_actual(item: &ItemResult, fields: &[String]) -> Option<String> {
    let name = item.field.as_ref()?;
    if let Some(value) = &item.value {
        return Some(format!("the record has {value}"));
    }
    let similar = |other: &&String| {
        strsim::jaro_winkler(&name.to_lowercase(), &other.to_lowercase()) >= MIN_SIMILARITY
    };
    let mut similar: Vec<&str> = fields.iter().filter(similar).map(String::as_str).collect();
    similar.sort_by(|a, b| strsim::jaro_winkler(b, name).total_cmp(&strsim::jaro_winkler(a, name)));
    similar.truncate(3);
    Some(match similar.is_empty() {
        true => "the record has no such field".to_owned(),
        false => format!("the record has no such field; similar fields: {}", similar.join(", ")),
    })
}
