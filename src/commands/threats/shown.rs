//! Formats findings as text.

use node::bootstrap::{Record, Stamp};
use pipeline::findings::view::{classification, level, status, voters};
use report::evidence::rule_name;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use text::{cut, number, span, time, value, visible};
use threat::Example;
use threat::evidence::matched_rules;

/// Maximum characters of an example's summary.
const EXAMPLE: usize = 200;

/// Maximum characters of an entity in a list.
const ENTITY: usize = 28;

/// The header line of a list.
pub const HEADING: &str = "id            severity       status       verdicts  last seen  \
     \x20          entity                        class";

/// Formats a finding as one line of a list.
pub fn line(r: &Record) -> String {
    let label = r.handling().and_then(|h| h.classification.get()).copied().flatten();
    let label = label.map_or_else(String::new, |l| format!(" ({})", classification(Some(l))));
    format!(
        "{:.12}  {:13}  {:11}  {:>8}  {:20}  {:28}  {}{label}",
        r.id.to_string(),
        level(r.gravity()),
        status(r.status()),
        number(r.verdicts()),
        time(r.last_seen),
        cut(&visible(&r.entity.to_string()), ENTITY),
        r.class.name()
    )
}

/// Formats all details of a finding.
pub fn whole(r: &Record, examples: &[Example]) -> String {
    let mut out = String::new();
    let mut row = |key: &str, text: String| _ = writeln!(out, "{key:15} {text}");
    let list = |texts: &mut dyn Iterator<Item = String>| texts.collect::<Vec<_>>().join(", ");
    row("threat", r.id.to_string());
    row(r.entity.kind(), visible(&r.entity.to_string()));
    let technique = r.technique.as_ref().map(|t| format!(" ({})", visible(t)));
    row("class", format!("{}{}", r.class.name(), technique.unwrap_or_default()));
    let by_hand = r.gravity() != r.severity;
    let verdicts =
        format!("{}, set by an analyst; verdicts: {}", level(r.gravity()), level(r.severity));
    row("severity", if by_hand { verdicts } else { level(r.severity) });
    row("score", value(r.score));
    row("seen", span(r.first_seen, r.last_seen));
    let logs = r.counts().len();
    row("verdicts", format!("{} from {logs} logs", number(r.verdicts())));
    row("voters", list(&mut voters(r).iter().map(|v| (*v).to_owned())));
    let targets = list(&mut r.targets.iter().map(|t| visible(t)));
    row("targets", format!("{targets} ({} in all)", number(r.targets.distinct())));
    let matched = matched_rules(examples);
    let titles: BTreeSet<_> = r.rules.iter().chain(matched.iter().map(|m| &m.hit.title)).collect();
    row("rules", list(&mut titles.into_iter().map(|t| visible(t))));
    for (n, rule) in matched.iter().enumerate() {
        let name = format!("{}: {}", level(rule.hit.severity), rule_name(rule));
        row(if n == 0 { "evidence" } else { "" }, name);
        let summary = cut(&visible(&rule.example.summary), EXAMPLE);
        row("", format!("  {} {summary}", time(rule.example.time)));
    }
    let by = |stamp: Option<Stamp>| {
        stamp.map_or_else(String::new, |s| {
            format!(", since {} by node {}", time(s.wall), s.replica.node)
        })
    };
    let handling = r.handling().cloned().unwrap_or_default();
    row("status", format!("{}{}", status(r.status()), by(handling.status.stamp())));
    if let Some(who) = handling.assignee.get() {
        let name = who.as_ref().map_or_else(|| "nobody".into(), |n| visible(n));
        row("assignee", format!("{name}{}", by(handling.assignee.stamp())));
    }
    if let Some(word) = handling.classification.get() {
        let stamp = by(handling.classification.stamp());
        row("classification", format!("{}{stamp}", classification(*word)));
    }
    out
}
