//! The rules that matched in a finding or an incident, as text and as JSON.

use domain::evidence::MatchedRule;
use domain::{Example, Incident, Severity, technique};
use formatting::visible;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Returns a rule's title with its technique, such as `SSH brute force (T1110 Brute Force)`.
pub fn rule_name(rule: &MatchedRule<'_>) -> String {
    let technique = rule.hit.technique.as_ref().map(|id| format!(" ({})", technique::label(id)));
    visible(&format!("{}{}", rule.hit.title, technique.unwrap_or_default()))
}

/// Returns every rule that `examples` show, with its most severe example, as a JSON array.
pub fn rules_json<'a>(examples: impl IntoIterator<Item = &'a Example>) -> Value {
    json!(crate::views::matched_rule_views(examples))
}

/// Adds the techniques of all rules that matched to `incident`. Its findings name only one each.
/// Informational rules are left out, because they only feed correlations.
pub fn add_techniques<'a>(incident: &mut Incident, examples: impl Iterator<Item = &'a Example>) {
    let hits = examples.flat_map(|example| &example.verdict.rules);
    let named = hits.filter(|hit| hit.severity >= Severity::Low).flat_map(|hit| &hit.technique);
    let all: BTreeSet<_> = incident.techniques.iter().chain(named).cloned().collect();
    incident.techniques = all.into_iter().collect();
}
