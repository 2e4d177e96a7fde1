//! `watchfire rules explain`: shows the records that a rule matches in a log, or the reason that it
//! matches none.

use super::library::Library;
use super::replay::Replay;
use crate::dates::Dates;
use crate::documents::Whose;
use crate::paths;
use crate::prompt::print_json;
use anyhow::{Result, bail};
use clap::Args;
use detection::rules::{Diagnosis, EventView, Item, Told, WindowValues, fields};
use host::Place;
use pipeline::adapters::documents::RULES;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use text::time;
use threat::{Event, RuleHit};

const AFTER: &str = "\
Tells which records match; else takes the record that comes closest and tells what of it is
otherwise than the rule asks: its log source, each field with its value, and the condition.

Examples:
  watchfire rules explain 'Service installed from a temporary folder' System.evtx
  watchfire rules explain 3f2a9c1e-5d1f-4c55-9d6f-0d7f3c1c7a10 --rules my-rules/ auth.log";

/// Maximum matching records shown. The rest are counted.
const TOLD: usize = 10;

/// Maximum characters shown of a record.
const EXCERPT: usize = 400;

/// Jaro-Winkler similarity from which a field name counts as a likely misspelling of one in the
/// record.
const ALIKE: f64 = 0.8;

#[derive(Args)]
#[command(after_help = AFTER)]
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
    whose: Whose,
    #[command(flatten)]
    dates: Dates,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// A log record prepared for display.
#[derive(Serialize)]
struct Record {
    log: String,
    line: u64,
    time: String,
    text: String,
    fields: Vec<(String, String)>,
}

/// The record that has come closest to matching so far.
struct Closest {
    closeness: f32,
    log: String,
    event: Event,
    window: WindowValues,
    raw: Vec<u8>,
}

/// The results of running one rule over the logs.
#[derive(Default)]
struct Seen {
    records: u64,
    of_source: u64,
    matches: u64,
    first: Vec<Record>,
    closest: Option<Closest>,
    /// Match counts by rule ID, used for the rules that a correlation counts.
    counted: BTreeMap<String, u64>,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let load = |state| Library::load(&arguments.rules, true, state);
    let library = arguments.whose.with(RULES, load)?.all_speak();
    let rule = library.find(&arguments.rule)?;
    let (id, title) = (rule.id.to_owned(), rule.title.to_owned());
    let counted: Vec<(String, String)> = library
        .rules
        .counted(&id)
        .map(|rule| (rule.id.to_owned(), rule.title.to_owned()))
        .collect();
    let diagnosis = Diagnosis::of(library.text(rule.file), &id);
    let (logs, problems) = paths::logs(&arguments.logs);
    for (name, why) in &problems {
        eprintln!("watchfire: {name}: {why}");
    }
    if logs.is_empty() {
        bail!("nothing to read: {}", paths::nothing(&arguments.logs));
    }
    let mut seen = Seen::default();
    for (place, _) in &logs {
        let mut replay = Replay::new(&library.rules, arguments.dates.options());
        let each = &mut |view: &EventView<'_>, hits: Vec<RuleHit>| {
            seen.record(place, view, &hits, &id, diagnosis.as_ref());
        };
        replay.read(place, each)?;
        let unread = replay.finish(each);
        if let Some(first) = unread.kept.first() {
            let count = unread.kept.len() as u64 + unread.turned_away;
            eprintln!("watchfire: {place}: {count} records cannot be read: {}", first.reason);
        }
    }
    let told = seen.closest.as_ref().filter(|_| seen.matches == 0).zip(diagnosis.as_ref());
    let told = told.map(|(closest, diagnosis)| {
        let view = closest.view();
        (closest.record(), diagnosis.tell(&view), fields(&view))
    });
    if arguments.json {
        let counts = |(id, title): &(String, String)| {
            let matches = seen.counted.get(id);
            json!({ "id": id, "title": title, "matches": matches })
        };
        let closest =
            told.as_ref().map(|(record, told, _)| json!({ "record": record, "told": told }));
        print_json(&json!({
            "id": id, "title": title, "records": seen.records, "of_source": seen.of_source,
            "matches": seen.matches, "first": seen.first,
            "counts": counted.iter().map(counts).collect::<Vec<_>>(), "closest": closest,
        }))?;
        return Ok(ExitCode::SUCCESS);
    }
    println!("{title}{}", if library.off.contains(&id) { " (off)" } else { "" });
    tell(&seen, &counted);
    if let Some((record, told, fields)) = &told {
        why(&seen, record, told, fields);
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints the matching records and, for a correlation, the match counts of its rules.
fn tell(seen: &Seen, counted: &[(String, String)]) {
    println!("{} records read, {} match", seen.records, seen.matches);
    seen.first.iter().for_each(show);
    if seen.matches > seen.first.len() as u64 {
        println!("  and {} more", seen.matches - seen.first.len() as u64);
    }
    for (id, title) in counted {
        println!("  it counts: {title}: {} match", seen.counted.get(id).unwrap_or(&0));
    }
    if !counted.is_empty() && seen.matches == 0 {
        println!("Explain a rule that it counts to see why too few match.");
    }
}

impl Seen {
    fn record(
        &mut self,
        place: &Place,
        view: &EventView<'_>,
        hits: &[RuleHit],
        id: &str,
        diagnosis: Option<&Diagnosis>,
    ) {
        self.records += 1;
        for hit in hits {
            *self.counted.entry(hit.id.to_string()).or_default() += 1;
        }
        if let Some(hit) = hits.iter().find(|hit| hit.id == id) {
            self.matches += 1;
            if self.first.len() < TOLD {
                let fields = hit.fields.iter().map(|(n, v)| (n.to_string(), v.to_string()));
                self.first.push(Record {
                    fields: fields.collect(),
                    ..Record::of(place.to_string(), view.event(), view.raw_text())
                });
            }
        }
        let Some(diagnosis) = diagnosis else { return };
        self.of_source += u64::from(diagnosis.is_of_source(view));
        if self.matches > 0 {
            return;
        }
        let closeness = diagnosis.closeness(view);
        if self.closest.as_ref().is_none_or(|best| closeness > best.closeness) {
            self.closest = Some(Closest {
                closeness,
                log: place.to_string(),
                event: view.event().clone(),
                window: *view.windows(),
                raw: view.raw_text().as_bytes().to_vec(),
            });
        }
    }
}

impl Closest {
    fn view(&self) -> EventView<'_> {
        EventView::new(&self.event, &self.window, &self.raw)
    }

    fn record(&self) -> Record {
        Record::of(self.log.clone(), &self.event, &String::from_utf8_lossy(&self.raw))
    }
}

impl Record {
    fn of(log: String, event: &Event, text: &str) -> Self {
        Self {
            log,
            line: event.position.line,
            time: time(event.time),
            text: text.chars().take(EXCERPT).collect(),
            fields: Vec::new(),
        }
    }
}

fn show(record: &Record) {
    println!("  {} line {}, {}", record.log, record.line, record.time);
    for (name, value) in &record.fields {
        println!("    {name}: {value}");
    }
}

/// Prints the reasons that the closest record does not match.
fn why(seen: &Seen, record: &Record, told: &Told, fields: &[String]) {
    let mark = |holds| if holds { "ok" } else { "NO" };
    println!("{} are of the log source {}", seen.of_source, told.source);
    println!("\nThe closest is line {} of {}, {}:", record.line, record.log, record.time);
    println!("  {}\n", record.text);
    println!("{}  log source: {}", mark(told.source_holds), told.source);
    if !told.source_holds {
        println!("      the record is of {}", told.record_source);
    }
    for selection in &told.selections {
        println!(
            "    {}: {}",
            selection.name,
            if selection.holds { "holds" } else { "does not hold" }
        );
        for item in &selection.items {
            println!("{}    {}", mark(item.holds), item.asked);
            if let Some(there) = there(item, fields) {
                println!("          {there}");
            }
        }
    }
    println!("{}  condition: {}", mark(told.because.is_empty()), told.condition);
    told.because.iter().for_each(|why| println!("      {why}"));
    if told.because.is_empty() && told.source_holds {
        println!("      a filter that was loaded with the rules excludes the record");
    }
}

/// Describes the record's actual value for the field that `item` tests, suggesting similar field
/// names if it is absent.
fn there(item: &Item, fields: &[String]) -> Option<String> {
    let name = item.field.as_ref()?;
    if let Some(value) = &item.value {
        return Some(format!("the record has {value}"));
    }
    let alike = |other: &&String| {
        strsim::jaro_winkler(&name.to_lowercase(), &other.to_lowercase()) >= ALIKE
    };
    let mut alike: Vec<&str> = fields.iter().filter(alike).map(String::as_str).collect();
    alike.sort_by(|a, b| strsim::jaro_winkler(b, name).total_cmp(&strsim::jaro_winkler(a, name)));
    alike.truncate(3);
    Some(match alike.is_empty() {
        true => "the record has no such field".to_owned(),
        false => format!("the record has no such field, but {}", alike.join(", ")),
    })
}
