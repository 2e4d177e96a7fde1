//! Formats findings as text.

use bootstrap::{ReplicatedFinding, Stamp};
use domain::Example;
use domain::evidence::matched_rules;
use domain::technique;
use formatting::{number, span, time, truncate, value, visible};
use pipeline::findings::view::{classification_name, severity_name, status_name, voters};
use report::evidence::rule_name;
use std::collections::BTreeSet;
use std::fmt::Write as _;

const MAX_EXAMPLE_CHARS: usize = 200;

const MAX_ENTITY_CHARS: usize = 28;

pub const HEADING: &str = "id            severity       status         events  last \
     seen             entity                        class";

pub fn line(record: &ReplicatedFinding) -> String {
    let label = admin::label_of(record)
        .map_or_else(String::new, |label| format!(" ({})", classification_name(Some(label))));
    format!(
        "{:.12}  {:13}  {:11}  {:>8}  {:20}  {:28}  {}{label}",
        record.id.to_string(),
        severity_name(record.effective_severity()),
        status_name(record.status()),
        number(record.verdicts()),
        time(record.last_seen),
        truncate(&visible(&record.entity.to_string()), MAX_ENTITY_CHARS),
        class_name(record.class)
    )
}

pub fn details(record: &ReplicatedFinding, examples: &[Example]) -> String {
    let mut out = String::new();
    let mut row = |key: &str, text: String| _ = writeln!(out, "{key:15} {text}");
    let list = |texts: &mut dyn Iterator<Item = String>| texts.collect::<Vec<_>>().join(", ");

    row("finding", record.id.to_string());
    row(record.entity.kind(), visible(&record.entity.to_string()));
    let technique =
        record.technique.as_ref().map(|id| format!(" ({})", visible(&technique::label(id))));
    row("class", format!("{}{}", class_name(record.class), technique.unwrap_or_default()));

    let effective = severity_name(record.effective_severity());
    let detected = severity_name(record.severity);
    let overridden = format!("{effective}, set by an analyst; detected as {detected}");
    row("severity", if effective == detected { detected } else { overridden });
    row("score", value(record.score));
    row("seen", span(record.first_seen, record.last_seen));

    let logs = formatting::plural(record.verdicts_by_source().count() as u64, "log", "logs");
    row("events", format!("{} from {logs}", number(record.verdicts())));
    row("detectors", list(&mut voters(record).iter().map(|voter| (*voter).to_owned())));
    let targets = list(&mut record.targets.iter().map(|target| visible(target)));
    row("targets", format!("{targets} ({} in total)", number(record.targets.distinct())));

    let matched = matched_rules(examples);
    let titles: BTreeSet<_> =
        record.rules.iter().chain(matched.iter().map(|rule| &rule.hit.title)).collect();
    row("rules", list(&mut titles.into_iter().map(|title| visible(title))));
    for (index, rule) in matched.iter().enumerate() {
        let name = format!("{}: {}", severity_name(rule.hit.severity), rule_name(rule));
        row(if index == 0 { "evidence" } else { "" }, name);
        let summary = truncate(&visible(&rule.example.summary), MAX_EXAMPLE_CHARS);
        row("", format!("  {} {summary}", time(rule.example.time)));
    }

    let triage = record.triage().cloned().unwrap_or_default();
    row(
        "status",
        format!("{}{}", status_name(record.status()), describe_stamp(triage.status.stamp())),
    );
    if let Some(assignee) = triage.assignee.get() {
        let name = assignee.as_ref().map_or_else(|| "unassigned".into(), |user| visible(user));
        row("assignee", format!("{name}{}", describe_stamp(triage.assignee.stamp())));
    }
    if let Some(label) = triage.classification.get() {
        let stamp = describe_stamp(triage.classification.stamp());
        row("classification", format!("{}{stamp}", classification_name(*label)));
    }
    out
}

/// Says when and where a triage field was set, as a suffix.
fn describe_stamp(stamp: Option<Stamp>) -> String {
    stamp.map_or_else(String::new, |stamp| {
        format!(", set at {} on node {}", time(stamp.wall), stamp.replica.node)
    })
}

/// Spells a class as people see it elsewhere. `FindingClass::name` cannot change, because it is
/// also the value in JSON.
const fn class_name(class: domain::FindingClass) -> &'static str {
    match class {
        domain::FindingClass::DefenceEvasion => "defense_evasion",
        domain::FindingClass::InsiderMisuse => "account_misuse",
        other => other.name(),
    }
}
