//! The summary of a run, as text for a terminal or JSON for scripts.
//!
//! A headline comes first, with whatever could not be read or analyzed. The incidents follow with
//! their recommended actions, and then any unusual conditions: models that are still learning,
//! missing detectors and shed load. The caller supplies the color setting and the width; this
//! module never queries the terminal.
//!
//! A *quarantined* record could not be parsed, whereas an *unanalyzed* one was parsed, but no rule
//! or model applies to it.

mod incidents;
pub(crate) mod lines;
mod sources;
mod story;

use crate::accounts::{advice, factors};
use crate::model::{MissingVoter, RunState};
use crate::timeline::time_json;
use crate::words::absence;
use crate::{RunReport, digest};
use detection::tally::{AccountRisk, NewDevice, RiskLevel};
use domain::EventClass;
use domain::verdict::Absence;
use formatting::{list, number, percent, plural, span, time, visible};
use incidents::show_run;
pub use incidents::{
    MAX_DETAILED_INCIDENTS, incident_json, incidents, with_timeline, with_timeline_json,
};
use lines::TextPage;
use serde_json::{Value, json};
use std::collections::BTreeSet;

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
    sources::gaps(&mut page, report);
    show_run(&mut page, report);

    page.blank();
    state(&mut page, report);
    sources::notes(&mut page, report);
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
fn overview(report: &RunReport) -> String {
    let mut parts = Vec::new();
    if let (Some(first), Some(last)) = (report.first_event, report.last_event) {
        parts.push(span(first, last));
    }
    parts.push(plural(report.sources.len() as u64, "source", "sources"));
    parts.push(format!(
        "read in {} ({} events/s)",
        formatting::duration(report.elapsed_secs),
        number(report.events_per_second.max(0.0).round() as u64)
    ));
    parts.join(" · ")
}

/// Reports how far learning has come. The JSON and the HTML report identify the model bundle.
fn state(page: &mut TextPage, report: &RunReport) {
    match report.state {
        RunState::Learning { rows, needed } => {
            let rows = number(rows);
            let needed = number(needed);
            let text = format!(
                "learning: {rows} of {needed} events seen; only rules and pretrained models apply \
                 until then"
            );
            page.note("State", &text);
        }
        RunState::Ready => {
            let Some(bundle) = &report.bundle else { return };
            let events = plural(bundle.rows, "event", "events");
            // Hosts and accounts are being tracked, but no site has trained their models yet.
            let windows = match (report.windows.entities, report.windows.trained_sites) {
                (1.., 0) => "; they need a working day of logs to spot unusual hosts and accounts",
                _ => "",
            };
            page.note(
                "State",
                &format!("the models learned what is normal from {events}{windows}"),
            );
        }
    }
}

/// Reports missing detectors, one line per reason. Omits detectors that are still learning if the
/// state line already covers them.
fn missing_detectors(page: &mut TextPage, report: &RunReport) {
    let learning = matches!(report.state, RunState::Learning { .. });
    let mut by_reason: Vec<(Absence, Vec<&MissingVoter>)> = Vec::new();
    for voter in &report.verdicts.missing {
        if learning && voter.reason == Absence::Learning {
            continue;
        }
        match by_reason.iter_mut().find(|(reason, _)| *reason == voter.reason) {
            Some((_, voters)) => voters.push(voter),
            None => by_reason.push((voter.reason, vec![voter])),
        }
    }

    for (reason, voters) in by_reason {
        let max = voters.iter().map(|voter| voter.verdicts).max().unwrap_or_default();
        let same = voters.iter().all(|voter| voter.verdicts == max);
        let upto = if same { "" } else { "up to " };
        let names: Vec<String> =
            voters.iter().map(|voter| voter.detector.name().to_owned()).collect();
        let names = list(&names);
        let count = plural(max, "event", "events");
        page.note(
            "Models",
            &format!("no score from {names} for {upto}{count} ({})", absence(reason)),
        );
    }
}

/// Reports the verdicts suppressed by each exception, and the total if some exceptions are omitted.
fn suppressed(page: &mut TextPage, report: &RunReport) {
    for hits in report.hidden.by.iter().take(MAX_EXCEPTIONS) {
        let verdicts = match (hits.verdicts, hits.partly) {
            (0, partly) => format!("part of the evidence in {}", plural(partly, "event", "events")),
            (all, 0) => plural(all, "event", "events"),
            (all, partly) => {
                let all = plural(all, "event", "events");
                let partly = number(partly);
                format!("{all}, and part of the evidence in {partly} more,")
            }
        };
        let id = &hits.exception;
        let scope = visible(&hits.scope);
        let reason = visible(&hits.reason);
        let text = format!("{verdicts} suppressed by exception {id} ({scope}): {reason}");
        page.note("Hidden", &text);
    }

    let more = report.hidden.by.len().saturating_sub(MAX_EXCEPTIONS) as u64;
    if more > 0 {
        let more = plural(more, "more exception", "more exceptions");
        let all = plural(report.hidden.verdicts, "event", "events");
        page.note("Hidden", &format!("{all} suppressed in total; {more} not listed"));
    }

    for id in &report.hidden.inactive {
        let text = format!("exception {id} suppresses nothing; see `watchfire exceptions list`");
        page.note("Warning", &text);
    }
}

/// Reports high-risk accounts. Medium-risk accounts appear only in the HTML report.
fn accounts(page: &mut TextPage, report: &RunReport) {
    let high: Vec<_> =
        report.accounts.iter().filter(|account| account.level >= RiskLevel::High).collect();
    for account in high.iter().take(MAX_ACCOUNTS) {
        let name = visible(&account.account);
        let level = account.level.name();
        let risk = account.risk;
        let at = time(account.at);
        page.note(
            "Account",
            &format!("{name} at {level} risk (score {risk:.1}) at {at}: {}", factors(account)),
        );
    }

    let more = high.len().saturating_sub(MAX_ACCOUNTS) as u64;
    if more > 0 {
        let more = plural(more, "more account", "more accounts");
        page.note("Account", &format!("{more} at high risk (--report lists them)"));
    }
}

/// Lists the devices that were absent from the training data, with their most unusual events.
fn new_devices(page: &mut TextPage, report: &RunReport) {
    for new in report.new_devices.iter().take(MAX_NEW_DEVICES) {
        page.note("New", &digest::sentence(new));
        for event in new.unusual.iter().take(MAX_NEW_DEVICES) {
            let when = time(event.time);
            let summary = visible(&event.summary);
            page.note("", &format!("{when} {summary} (score {:.1})", event.score));
        }
        if let more @ 1.. = new.unusual.len().saturating_sub(MAX_NEW_DEVICES) {
            page.note("", &format!("and {more} more (--report lists them)"));
        }
    }

    if let Some(more) = digest::overflow_note(&report.new_devices, MAX_NEW_DEVICES) {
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
fn drifts(page: &mut TextPage, report: &RunReport) {
    let Some(first) = report.drift.iter().map(|status| status.first).min() else { return };
    let classes: BTreeSet<EventClass> = report.drift.iter().map(|status| status.class).collect();
    let classes: Vec<String> = classes.iter().map(|class| class.name().to_owned()).collect();

    page.note(
        "Drift",
        &format!(
            "since {} the scores of {} events differ from training (--report has the details); if \
             the change is permanent, retrain with `watchfire train`",
            formatting::time(first),
            list(&classes)
        ),
    );
}

/// Reports the events that were dropped under load, and what was lost to other limits.
fn overload(page: &mut TextPage, report: &RunReport) {
    for (reason, &count) in report.overload.shed.iter().filter(|(_, count)| **count > 0) {
        let reason = visible(crate::words::shed_reason(reason));
        page.note("Shed", &format!("{}: {reason}", plural(count, "event", "events")));
    }
    for (kind, count) in report.lost() {
        let description = kind.description();
        let count = number(count);
        page.note("Limit", &format!("{description}: {count}; {}", kind.advice()));
    }
}

/// Reports how many rows of each ground-truth label were flagged, if the input has labels.
fn recall(page: &mut TextPage, report: &RunReport) {
    let Some(labelled) = &report.labelled else { return };
    let parts: Vec<String> = labelled
        .iter()
        .map(|(label, counts)| {
            let found = number(counts.found);
            let rows = number(counts.rows);
            format!("{} {found} of {rows} ({})", visible(label), percent(counts.found, counts.rows))
        })
        .collect();
    page.note("Labels", &format!("flagged per label: {}", parts.join(" · ")));
}

fn next_steps(page: &mut TextPage, report: &RunReport) {
    if let Some(finding) = report.ranked().first().filter(|_| !report.outputs.is_stateless) {
        page.command("Explain", &report.outputs.explain_command(&finding.id.to_string()[..12]));
    }
    match &report.outputs.report {
        Some(path) => page.note("Report", &format!("{} (open it in a browser)", visible(path))),
        None => page.note("Report", "add --report FILE.html for a detailed HTML report"),
    }
    match &report.outputs.findings {
        Some(path) => page.note(
            "Output",
            &format!("{} (OCSF findings, one JSON object per line)", visible(path)),
        ),
        None => {
            page.note("Output", "add --out FILE.jsonl for OCSF findings, one JSON object per line")
        }
    }
}

fn account_json(account: &AccountRisk) -> Value {
    json!({
        "account": account.account,
        "risk": f64::from(account.risk),
        "level": account.level,
        "first": time_json(account.first),
        "at": time_json(account.at),
        "logons": account.logons,
        "factors": {
            "new_hosts": account.new_hosts,
            "new_sources": account.new_sources,
            "odd_hours": account.odd_hours,
            "impossible_travel": account.journeys,
        },
        "why": factors(account),
        "advice": advice(account),
    })
}

/// Returns the summary as JSON with stable keys. Times are given both in RFC 3339 and in
/// microseconds.
pub fn json(report: &RunReport) -> Value {
    let incidents: Value = report
        .incidents
        .iter()
        .map(|incident| with_timeline_json(&report.evidence(incident)))
        .collect();
    let accounts = report.accounts.iter().map(account_json);

    json!({
        "version": report.version,
        "sentence": report.headline(),
        "state": report.state,
        "elapsed_seconds": report.elapsed_secs,
        "events_per_second": report.events_per_second,
        "first_event": report.first_event.map(time_json),
        "last_event": report.last_event.map(time_json),
        "intake": report.total_counts(),
        "verdicts": report.verdicts,
        "hidden": report.hidden,
        "bundle": report.bundle,
        "budget": report.budget,
        "windows": report.windows,
        "incidents": incidents,
        "findings": report.findings.len(),
        "labelled": report.labelled,
        "drift": report.drift,
        "accounts": accounts.collect::<Value>(),
        "new_devices": report.new_devices.iter().map(new_device_json).collect::<Value>(),
        "sources": report.sources,
        "overload": report.overload,
        "losses": report.losses,
        "outputs": report.outputs,
    })
}
