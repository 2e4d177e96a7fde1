//! The ATT&CK techniques that the enabled rules can detect in the logs that arrive.
//!
//! A *building block* is a rule that only feeds correlations, and so detects nothing by itself.

use super::catalog::RuleCatalog;
use super::rule::Rule;
use datapath::receiver::accounting::LogType;
use domain::event::Origin;
use domain::technique::{self, TACTICS};
use domain::{Body, Event, EventClass, FindingClass, Timestamp};
use rules::{EventView, OWN_PRODUCT, RuleDiagnoser, WindowValues};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Correlations of correlations nest less deeply than this, unless edits made them circular.
const MAX_DEPTH: usize = 8;

/// The numbers in the IDs of ATT&CK techniques.
const TECHNIQUE_NUMBERS: Range<u32> = 1001..2000;

/// The rules for one technique and its sub-techniques.
#[derive(Clone, Debug, Default)]
pub struct TechniqueCoverage {
    /// The enabled rules that report findings.
    pub enabled: u64,
    /// Those of them whose logs arrive.
    pub covered: u64,
    /// The log sources that the others need.
    pub missing: BTreeSet<String>,
    /// Positions in [`TACTICS`].
    tactics: BTreeSet<usize>,
}

/// A tactic with its techniques, by ID.
pub struct TacticCoverage {
    pub tactic: &'static str,
    pub techniques: BTreeMap<String, TechniqueCoverage>,
}

impl RuleCatalog {
    /// Returns the coverage of each tactic, given the kinds of logs that the cluster has `seen`.
    /// A technique is listed under the tactics that its rules name, or else under its main one.
    pub fn coverage(&self, seen: &[LogType]) -> Vec<TacticCoverage> {
        let sources: BTreeSet<_> = self.rules.iter().flat_map(|rule| &rule.log_source).collect();
        let arriving =
            sources.into_iter().map(|source| (source, routed_to(source, seen))).collect();

        let mut techniques: BTreeMap<_, _> =
            known_techniques().map(|id| (id, TechniqueCoverage::default())).collect();
        for rule in &self.rules {
            let Some(id) = rule.technique.as_ref().and_then(|id| id.split('.').next()) else {
                continue;
            };
            let technique = techniques.entry(id.into()).or_default();
            technique.tactics.extend(rule.tactics.iter().filter_map(|tag| tactic_position(tag)));
            if rule.enabled && !rule.building_block {
                let missing = self.missing_sources(rule, &arriving, MAX_DEPTH);
                technique.enabled += 1;
                technique.covered += u64::from(missing.is_empty());
                technique.missing.extend(missing);
            }
        }

        group_by_tactic(techniques)
    }

    /// Returns the log sources that keep a rule from firing, or none if it can fire.
    fn missing_sources(
        &self,
        rule: &Rule,
        arriving: &BTreeMap<&[Option<String>; 3], Vec<&LogType>>,
        depth: usize,
    ) -> Vec<String> {
        let logs = rule.log_source.as_ref().and_then(|source| arriving.get(source));
        if let Some(logs) = logs.filter(|logs| !logs.is_empty()) {
            return missing_events(rule, logs);
        }
        if rule.log_source.is_some() || depth == 0 {
            return vec![rule.log_source_name()];
        }

        // A rule without a log source is a correlation, which needs one or all of its rules.
        let counted =
            self.counted_by(rule).map(|rule| self.missing_sources(rule, arriving, depth - 1));
        let missing: Vec<_> = counted.collect();
        let has_input = !rule.needs_all && missing.iter().any(Vec::is_empty);
        if has_input { Vec::new() } else { missing.concat() }
    }
}

/// Returns the IDs of the techniques that have a name and a class of findings.
fn known_techniques() -> impl Iterator<Item = String> {
    TECHNIQUE_NUMBERS
        .map(|number| format!("T{number}"))
        .filter(|id| FindingClass::from_technique(id).is_some() && technique::name(id).is_some())
}

/// Returns the position in [`TACTICS`] of a tag such as `credential-access`.
fn tactic_position(tag: &str) -> Option<usize> {
    let wanted = tag.replace('-', " ");
    TACTICS.iter().position(|tactic| tactic.name.eq_ignore_ascii_case(&wanted))
}

fn group_by_tactic(techniques: BTreeMap<String, TechniqueCoverage>) -> Vec<TacticCoverage> {
    let mut tactics =
        TACTICS.map(|tactic| TacticCoverage { tactic: tactic.name, techniques: BTreeMap::new() });
    for (id, mut technique) in techniques {
        if technique.tactics.is_empty() {
            technique.tactics.insert(technique::tactic(&id));
        }
        for &position in &technique.tactics {
            tactics[position].techniques.insert(id.clone(), technique.clone());
        }
    }
    tactics.into_iter().filter(|tactic| !tactic.techniques.is_empty()).collect()
}

/// Returns the kinds of events that a rule needs and that the `logs` of its source lack.
fn missing_events(rule: &Rule, logs: &[&LogType]) -> Vec<String> {
    // The Microsoft 365 audit log has records of mail threats only with Defender for Office 365.
    let reads_mail_threats =
        LogType::MAIL_THREAT_OPERATIONS.iter().any(|name| rule.yaml.contains(name));
    let mut categories = logs.iter().flat_map(|log| &log.categories);
    if reads_mail_threats && !categories.any(|name| name == LogType::MAIL_THREATS) {
        return vec![LogType::MAIL_THREATS.to_owned()];
    }

    let Some(ids) = &rule.event_ids else { return Vec::new() };
    // A log without an event ID does not rule out any.
    if logs.iter().any(|log| log.event_id.is_none_or(|id| ids.contains(&id))) {
        return Vec::new();
    }
    ids.iter().map(|id| format!("{} event {id}", rule.log_source_name())).collect()
}

/// Returns those of the `seen` logs that are routed to the rules of a log source.
fn routed_to<'a>(
    [product, service, category]: &[Option<String>; 3],
    seen: &'a [LogType],
) -> Vec<&'a LogType> {
    // The rule router decides on product and service, because it knows their aliases. It is asked
    // through a dummy rule with this log source, whose detection is never evaluated.
    let probe = json!({
        "title": "probe",
        "logsource": { "product": product, "service": service },
        "detection": { "selection": { "a": "b" }, "condition": "selection" },
    });
    let Some(router) = RuleDiagnoser::from_yaml(&probe.to_string(), "probe") else {
        return Vec::new();
    };

    let is_own = product.as_ref().is_some_and(|product| product.eq_ignore_ascii_case(OWN_PRODUCT));
    let category = category.as_deref().map(str::to_lowercase);
    let is_routed = |log: &&LogType| {
        let has_category = match &category {
            None => true,
            // Rules for Watchfire's own product name an event class as their category.
            Some(category) if is_own => category == "any" || category == log.class.name(),
            Some(category) => log.categories.contains(category),
        };
        let event = empty_event(log);
        has_category
            && router.matches_source(&EventView::new(&event, &WindowValues::default(), &[]))
    };
    seen.iter().filter(is_routed).collect()
}

/// Returns an event without fields that stands for this kind of log.
fn empty_event(log: &LogType) -> Event {
    let body = match log.class {
        EventClass::Flow => Body::Flow(Default::default()),
        EventClass::Dns => Body::Dns(Box::default()),
        _ => Body::Generic,
    };
    Event::new(Timestamp::default(), Origin::new(&log.product, &log.service), body)
}
