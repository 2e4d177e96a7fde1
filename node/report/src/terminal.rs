//! The summary of a run, as text for a terminal or JSON for scripts.
//!
//! A headline comes first, then the incidents with their recommended actions, then any unusual
//! conditions: models that are still learning, quarantined records, missing detectors and shed
//! load. The caller supplies the color setting and the width; this module never queries the
//! terminal.

mod incidents;
pub(crate) mod lines;

use crate::accounts::{advice, factors};
use crate::model::{MissingVoter, RunState, SourceReport};
use crate::words::{self, absence};
use crate::{RunReport, digest};
use detection::tally::{NewDevice, RiskLevel};
use domain::verdict::Absence;
use domain::{EventClass, Timestamp};
use incidents::show_run;
pub use incidents::{
    MAX_DETAILED_INCIDENTS, incident_json, incidents, with_timeline, with_timeline_json,
};
use lines::TextPage;
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use text::{number, percent, plural, span, time, visible};

/// Maximum high-risk accounts listed. The rest are counted.
const MAX_ACCOUNTS: usize = 3;

/// Maximum new devices listed, and maximum events per device. The rest are counted.
const MAX_NEW_DEVICES: usize = 3;

/// Maximum exceptions listed with their suppressed verdicts. The rest are counted.
const MAX_EXCEPTIONS: usize = 5;

/// Maximum quality changes listed per source. One corrupt log can affect many fields.
pub const MAX_QUALITY_CHANGES: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TerminalStyle {
    /// Whether to use color and bold text: stdout is a terminal and `NO_COLOR` is unset.
    pub colour: bool,
    /// Width in columns. Values below 40 are treated as 40.
    pub width: usize,
}

/// Renders the summary as newline-terminated lines.
pub fn text(report: &RunReport, style: &TerminalStyle) -> String {
    let mut page = TextPage::new(style);
    page.heading(&report.headline());
    page.plain(&overview(report));
    show_run(&mut page, report);
    page.blank();
    state(&mut page, report);
    sources(&mut page, report);
    missing_detectors(&mut page, report);
    suppressed(&mut page, report);
    accounts(&mut page, report);
    new_devices(&mut page, report);
    drifts(&mut page, report);
    overload(&mut page, report);
    recall(&mut page, report);
    next_steps(&mut page, report);
    page.finish()
}

/// Returns a line with the time range, source count and throughput.
fn overview(r: &RunReport) -> String {
    let mut parts = Vec::new();
    if let (Some(a), Some(b)) = (r.first_event, r.last_event) {
        parts.push(span(a, b));
    }
    parts.push(plural(r.sources.len() as u64, "source", "sources"));
    parts.push(format!(
        "read in {} ({} events/s)",
        text::duration(r.elapsed_secs),
        number(r.events_per_second.max(0.0).round() as u64)
    ));
    parts.join(" · ")
}

fn state(page: &mut TextPage, r: &RunReport) {
    match r.state {
        RunState::Learning { rows, needed } => {
            let (rows, needed) = (number(rows), number(needed));
            let text =
                format!("learning: {rows} of {needed} events seen; only rules apply until then");
            page.note("State", &text);
        }
        RunState::Ready => {
            let Some(b) = &r.bundle else { return };
            let (version, id, budget) = (visible(&b.version), &b.id, visible(&r.budget));
            let rows = plural(b.rows, "benign row", "benign rows");
            let models = format!("ready: bundle {version} ({id:.12}), trained on {rows}");
            let windows = match (r.windows.entities, r.windows.trained_sites) {
                (1.., 0) => "; hosts and accounts are scored only after a working day of logs",
                _ => "",
            };
            page.note("State", &format!("{models}; false positive budget {budget}{windows}"));
        }
    }
}

/// Maximum number of sources with unanalyzed records that are reported individually.
const MAX_UNANALYZED_SOURCES: usize = 3;

/// Reports the records that were not analyzed, by source and program.
fn unanalyzed(page: &mut TextPage, r: &RunReport) {
    let sources: Vec<&SourceReport> = r.sources.iter().filter(|s| s.has_unanalyzed()).collect();
    if sources.len() <= MAX_UNANALYZED_SOURCES {
        for s in sources {
            let description = words::unanalyzed(&s.unrecognised, s.counts.events);
            page.note("Source", &format!("{}: {description}", visible(&s.name)));
        }
        return;
    }
    let mut kinds: BTreeMap<&str, u64> = BTreeMap::new();
    for (kind, count) in sources.iter().flat_map(|s| &s.unrecognised) {
        *kinds.entry(kind).or_default() += count;
    }
    let mut kinds: Vec<(String, u64)> = kinds.into_iter().map(|(k, n)| (k.to_owned(), n)).collect();
    kinds.sort_by_key(|(_, count)| Reverse(*count));
    let events = sources.iter().map(|s| s.counts.events).sum();
    let description = words::unanalyzed(&kinds, events);
    page.note("Source", &format!("{} logs: {description}", sources.len()));
}

fn sources(page: &mut TextPage, r: &RunReport) {
    unanalyzed(page, r);
    for s in &r.sources {
        let (c, name) = (&s.counts, visible(&s.name));
        // A source without a format has one problem, which is reported below.
        if c.quarantined > 0 && !s.is_unknown_format() {
            let first = s.quarantined.first().map_or(String::new(), |q| {
                format!("; first on line {}: {}", number(q.line), visible(&q.reason))
            });
            let (count, total) = (number(c.quarantined), plural(c.read, "record", "records"));
            page.note(
                "Source",
                &format!("{name}: {count} of {total} quarantined as malformed{first}"),
            );
        }
        if !c.is_balanced() {
            page.note("Source", &format!("{name}: counts do not add up; please report this"));
        }
        for p in &s.problems {
            page.note("Source", &format!("{name}: {}", visible(p)));
        }
        for note in s.quality.iter().take(MAX_QUALITY_CHANGES) {
            page.note("Quality", &format!("{name}: {}", words::quality(note)));
        }
        let more = s.quality.len().saturating_sub(MAX_QUALITY_CHANGES) as u64 + s.quality_dropped;
        if more > 0 {
            let n = plural(more, "more change", "more changes");
            page.note("Quality", &format!("{name}: {n} (--report lists them)"));
        }
    }
}

/// Reports missing detectors, one line per reason. Omits detectors that are still learning if the
/// state line already covers them.
fn missing_detectors(page: &mut TextPage, r: &RunReport) {
    let learning = matches!(r.state, RunState::Learning { .. });
    let mut by_reason: Vec<(Absence, Vec<&MissingVoter>)> = Vec::new();
    for m in &r.verdicts.missing {
        if learning && m.reason == Absence::Learning {
            continue;
        }
        match by_reason.iter_mut().find(|(reason, _)| *reason == m.reason) {
            Some((_, voters)) => voters.push(m),
            None => by_reason.push((m.reason, vec![m])),
        }
    }
    for (reason, voters) in by_reason {
        let max = voters.iter().map(|m| m.verdicts).max().unwrap_or_default();
        let same = voters.iter().all(|m| m.verdicts == max);
        let upto = if same { "" } else { "up to " };
        let names: Vec<String> = voters.iter().map(|m| m.detector.name().to_owned()).collect();
        let (names, n) = (text::list(&names), plural(max, "event", "events"));
        page.note("Models", &format!("no score from {names} for {upto}{n} ({})", absence(reason)));
    }
}

/// Reports the verdicts suppressed by each exception, and the total if some exceptions are omitted.
fn suppressed(page: &mut TextPage, r: &RunReport) {
    for by in r.hidden.by.iter().take(MAX_EXCEPTIONS) {
        let verdicts = match (by.verdicts, by.partly) {
            (0, partly) => format!("part of the evidence in {}", plural(partly, "event", "events")),
            (all, 0) => plural(all, "event", "events"),
            (all, partly) => {
                let (all, partly) = (plural(all, "event", "events"), number(partly));
                format!("{all}, and part of the evidence in {partly} more,")
            }
        };
        let (id, scope, reason) = (&by.exception, visible(&by.scope), visible(&by.reason));
        let text = format!("{verdicts} suppressed by exception {id} ({scope}): {reason}");
        page.note("Hidden", &text);
    }
    let more = r.hidden.by.len().saturating_sub(MAX_EXCEPTIONS) as u64;
    if more > 0 {
        let more = plural(more, "more exception", "more exceptions");
        let all = plural(r.hidden.verdicts, "event", "events");
        page.note("Hidden", &format!("{all} suppressed in total; {more} not listed"));
    }
}

/// Reports high-risk accounts. Medium-risk accounts appear only in the HTML report.
fn accounts(page: &mut TextPage, r: &RunReport) {
    let high: Vec<_> = r.accounts.iter().filter(|a| a.level >= RiskLevel::High).collect();
    for a in high.iter().take(MAX_ACCOUNTS) {
        let (name, level, risk, at) = (visible(&a.account), a.level.name(), a.risk, time(a.at));
        page.note(
            "Account",
            &format!("{name} at {level} risk (score {risk:.1}) at {at}: {}", factors(a)),
        );
    }
    let more = high.len().saturating_sub(MAX_ACCOUNTS) as u64;
    if more > 0 {
        let more = plural(more, "more account", "more accounts");
        page.note("Account", &format!("{more} at high risk (--report lists them)"));
    }
}

fn new_devices(page: &mut TextPage, r: &RunReport) {
    for new in r.new_devices.iter().take(MAX_NEW_DEVICES) {
        page.note("New", &digest::sentence(new));
        for event in new.unusual.iter().take(MAX_NEW_DEVICES) {
            let (when, summary) = (time(event.time), visible(&event.summary));
            page.note("", &format!("{when} {summary} (score {:.1})", event.score));
        }
        if let more @ 1.. = new.unusual.len().saturating_sub(MAX_NEW_DEVICES) {
            page.note("", &format!("and {more} more (--report lists them)"));
        }
    }
    if let Some(more) = digest::overflow_note(&r.new_devices, MAX_NEW_DEVICES) {
        page.note("New", &more);
    }
}

fn new_device_json(new: &NewDevice) -> Value {
    let unusual = new.unusual.iter().map(|event| {
        json!({
            "at": time_json(event.time), "score": event.score, "summary": event.summary,
            "label": event.label,
        })
    });
    json!({ "device": new.device, "events": new.events, "unusual": unusual.collect::<Value>() })
}

/// Reports the event classes whose benign scores have drifted. The HTML report has per-detector
/// details.
fn drifts(page: &mut TextPage, r: &RunReport) {
    let Some(first) = r.drift.iter().map(|d| d.first).min() else { return };
    let classes: BTreeSet<EventClass> = r.drift.iter().map(|d| d.class).collect();
    let classes: Vec<String> = classes.iter().map(|c| c.name().to_owned()).collect();
    page.note(
        "Drift",
        &format!(
            "since {} the scores of {} events differ from training (--report has the details); if \
             the change is permanent, retrain with `watchfire train`",
            text::time(first),
            text::list(&classes)
        ),
    );
}

fn overload(page: &mut TextPage, r: &RunReport) {
    for (reason, &n) in r.overload.shed.iter().filter(|(_, n)| **n > 0) {
        let reason = visible(crate::words::shed_reason(reason));
        page.note("Shed", &format!("{}: {reason}", plural(n, "event", "events")));
    }
    for (kind, count) in r.lost() {
        let (description, count) = (kind.description(), number(count));
        page.note("Limit", &format!("{description}: {count}; {}", kind.advice()));
    }
}

fn recall(page: &mut TextPage, r: &RunReport) {
    let Some(labelled) = &r.labelled else { return };
    let parts: Vec<String> = labelled
        .iter()
        .map(|(label, l)| {
            let (found, rows) = (number(l.found), number(l.rows));
            format!("{} {found} of {rows} ({})", visible(label), percent(l.found, l.rows))
        })
        .collect();
    page.note("Labels", &format!("flagged per label: {}", parts.join(" · ")));
}

fn next_steps(page: &mut TextPage, r: &RunReport) {
    if let Some(t) = r.ranked().first() {
        page.note("Explain", &format!("watchfire explain {}", &t.id.to_string()[..12]));
    }
    match &r.outputs.report {
        Some(path) => page.note("Report", &format!("{} (open it in a browser)", visible(path))),
        None => page.note("Report", "add --report FILE.html for a detailed HTML report"),
    }
    match &r.outputs.findings {
        Some(path) => page.note(
            "Output",
            &format!("{} (OCSF findings, one JSON object per line)", visible(path)),
        ),
        None => page
            .note("Output", "add --output FILE.jsonl for OCSF findings, one JSON object per line"),
    }
}

fn time_json(t: Timestamp) -> Value {
    json!({ "time": time(t), "micros": t.micros() })
}

/// Returns the summary as JSON with stable keys. Times are given both in RFC 3339 and in
/// microseconds.
pub fn json(r: &RunReport) -> Value {
    let incidents: Value = r
        .incidents
        .iter()
        .map(|i| with_timeline_json(i, &r.examples.get_all(&i.findings)))
        .collect();
    let accounts = r.accounts.iter().map(|a| {
        json!({
            "account": a.account, "risk": f64::from(a.risk), "level": a.level,
            "first": time_json(a.first), "at": time_json(a.at), "logons": a.logons,
            "factors": {
                "new_hosts": a.new_hosts, "new_sources": a.new_sources,
                "odd_hours": a.odd_hours, "impossible_travel": a.journeys,
            },
            "why": factors(a), "advice": advice(a),
        })
    });
    json!({
        "version": r.version, "sentence": r.headline(), "state": r.state,
        "elapsed_seconds": r.elapsed_secs, "events_per_second": r.events_per_second,
        "first_event": r.first_event.map(time_json), "last_event": r.last_event.map(time_json),
        "intake": r.total_counts(), "verdicts": r.verdicts, "hidden": r.hidden,
        "bundle": r.bundle, "budget": r.budget, "windows": r.windows,
        "incidents": incidents, "findings": r.findings.len(), "labelled": r.labelled,
        "drift": r.drift, "accounts": accounts.collect::<Value>(),
        "new_devices": r.new_devices.iter().map(new_device_json).collect::<Value>(),
        "sources": r.sources, "overload": r.overload, "losses": r.losses, "outputs": r.outputs,
    })
}
