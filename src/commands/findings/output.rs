//! Formats findings as text.

use domain::Example;
use domain::evidence::matched_rules;
use domain::technique;
use node::bootstrap::{ReplicatedFinding, Stamp};
use pipeline::findings::view::{classification_name, severity_name, status_name, voters};
use report::evidence::rule_name;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use text::{number, span, time, truncate, value, visible};

const MAX_EXAMPLE_CHARS: usize = 200;

const MAX_ENTITY_CHARS: usize = 28;

pub const HEADING: &str = "id            severity       status         events  last \
     seen             entity                        class";

pub fn line(r: &ReplicatedFinding) -> String {
    let label = r.triage().and_then(|h| h.classification.get()).copied().flatten();
    let label = label.map_or_else(String::new, |l| format!(" ({})", classification_name(Some(l))));
    format!(
        "{:.12}  {:13}  {:11}  {:>8}  {:20}  {:28}  {}{label}",
        r.id.to_string(),
        severity_name(r.effective_severity()),
        status_name(r.status()),
        number(r.verdicts()),
        time(r.last_seen),
        truncate(&visible(&r.entity.to_string()), MAX_ENTITY_CHARS),
        class_name(r.class)
    )
}

pub fn details(r: &ReplicatedFinding, examples: &[Example]) -> String {
    let mut out = String::new();
    let mut row = |key: &str, text: String| _ = writeln!(out, "{key:15} {text}");
    let list = |texts: &mut dyn Iterator<Item = String>| texts.collect::<Vec<_>>().join(", ");
    row("finding", r.id.to_string());
    row(r.entity.kind(), visible(&r.entity.to_string()));
    let technique = r.technique.as_ref().map(|t| format!(" ({})", visible(&technique::label(t))));
    row("class", format!("{}{}", class_name(r.class), technique.unwrap_or_default()));
    let (effective, detected) = (severity_name(r.effective_severity()), severity_name(r.severity));
    let overridden = format!("{effective}, set by an analyst; detected as {detected}");
    row("severity", if effective == detected { detected } else { overridden });
    row("score", value(r.score));
    row("seen", span(r.first_seen, r.last_seen));
    let logs = text::plural(r.verdicts_by_source().count() as u64, "log", "logs");
    row("events", format!("{} from {logs}", number(r.verdicts())));
    row("detectors", list(&mut voters(r).iter().map(|v| (*v).to_owned())));
    let targets = list(&mut r.targets.iter().map(|t| visible(t)));
    row("targets", format!("{targets} ({} in total)", number(r.targets.distinct())));
    let matched = matched_rules(examples);
    let titles: BTreeSet<_> = r.rules.iter().chain(matched.iter().map(|m| &m.hit.title)).collect();
    row("rules", list(&mut titles.into_iter().map(|t| visible(t))));
    for (n, rule) in matched.iter().enumerate() {
        let name = format!("{}: {}", severity_name(rule.hit.severity), rule_name(rule));
        row(if n == 0 { "evidence" } else { "" }, name);
        let summary = truncate(&visible(&rule.example.summary), MAX_EXAMPLE_CHARS);
        row("", format!("  {} {summary}", time(rule.example.time)));
    }
    let by = |stamp: Option<Stamp>| {
        stamp.map_or_else(String::new, |s| {
            format!(", set at {} on node {}", time(s.wall), s.replica.node)
        })
    };
    let triage = r.triage().cloned().unwrap_or_default();
    row("status", format!("{}{}", status_name(r.status()), by(triage.status.stamp())));
    if let Some(assignee) = triage.assignee.get() {
        let name = assignee.as_ref().map_or_else(|| "unassigned".into(), |n| visible(n));
        row("assignee", format!("{name}{}", by(triage.assignee.stamp())));
    }
    if let Some(label) = triage.classification.get() {
        let stamp = by(triage.classification.stamp());
        row("classification", format!("{}{stamp}", classification_name(*label)));
    }
    out
}

/// Spells a class as ATT&CK does. JSON keeps the released value.
const fn class_name(class: domain::FindingClass) -> &'static str {
    match class {
        domain::FindingClass::DefenceEvasion => "defense_evasion",
        other => other.name(),
    }
}
