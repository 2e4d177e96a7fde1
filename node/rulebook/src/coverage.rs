//! The ATT&CK techniques that the enabled rules can detect in the logs that arrive.

use super::catalog::RuleCatalog;
use super::rule::Rule;
use datapath::accounting::LogType;
use detection::rules::{EventView, OWN_PRODUCT, RuleDiagnoser, WindowValues};
use domain::event::Origin;
use domain::technique::{self, TACTICS};
use domain::{Body, Event, EventClass, FindingClass, Timestamp};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// Correlations of correlations nest less deeply than this, unless edits made them circular.
const MAX_DEPTH: usize = 8;

/// The rules for one technique and its sub-techniques.
#[derive(Clone, Debug, Default)]
pub struct TechniqueCoverage {
    /// The enabled rules that report findings.
    pub enabled: u64,
    /// Those of them whose logs arrive.
    pub covered: u64,
    /// The log sources that the others need.
    pub missing: BTreeSet<String>,
    tactics: BTreeSet<usize>,
}

/// A tactic with its techniques, by ID.
pub type TacticCoverage = (&'static str, BTreeMap<String, TechniqueCoverage>);

impl RuleCatalog {
    /// Returns the coverage of each tactic, given the kinds of logs that the cluster has `seen`.
    /// A technique is listed under the tactics that its rules name, or else under its main one.
    pub fn coverage(&self, seen: &[LogType]) -> Vec<TacticCoverage> {
        let sources: BTreeSet<_> = self.rules.iter().flat_map(|it| &it.log_source).collect();
        let arriving =
            sources.into_iter().map(|source| (source, routed_to(source, seen))).collect();
        let ids = (1001..2000).map(|number| format!("T{number}"));
        let known = ids.filter(|id| FindingClass::from_technique(id).is_some());
        let known = known.filter(|id| technique::name(id).is_some());
        let mut all: BTreeMap<_, _> = known.map(|id| (id, TechniqueCoverage::default())).collect();
        for rule in &self.rules {
            let Some(id) = rule.technique.as_ref().and_then(|id| id.split('.').next()) else {
                continue;
            };
            let technique = all.entry(id.into()).or_default();
            technique.tactics.extend(rule.tactics.iter().filter_map(|tag| {
                TACTICS.iter().position(|it| it.0.eq_ignore_ascii_case(&tag.replace('-', " ")))
            }));
            if rule.enabled && !rule.building_block {
                let missing = self.missing_sources(rule, &arriving, MAX_DEPTH);
                technique.enabled += 1;
                technique.covered += u64::from(missing.is_empty());
                technique.missing.extend(missing);
            }
        }
        let mut tactics = TACTICS.map(|(name, _)| (name, BTreeMap::new()));
        for (id, mut technique) in all {
            if technique.tactics.is_empty() {
                technique.tactics.insert(technique::tactic(&id));
            }
            for &at in &technique.tactics {
                tactics[at].1.insert(id.clone(), technique.clone());
            }
        }
        tactics.into_iter().filter(|(_, techniques)| !techniques.is_empty()).collect()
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
            let reads_mail_threats =
                LogType::MAIL_THREAT_OPERATIONS.iter().any(|name| rule.yaml.contains(name));
            let mut categories = logs.iter().flat_map(|log| &log.categories);
            if reads_mail_threats && !categories.any(|name| name == LogType::MAIL_THREATS) {
                return vec![LogType::MAIL_THREATS.to_owned()];
            }

            let has_one = |ids: &&BTreeSet<i64>| {
                logs.iter().any(|log| log.event_id.is_none_or(|id| ids.contains(&id)))
            };
            let missing = rule.event_ids.iter().filter(|ids| !has_one(ids)).flatten();
            return missing.map(|id| format!("{} event {id}", rule.log_source_name())).collect();
        }
        if rule.log_source.is_some() || depth == 0 {
            return vec![rule.log_source_name()];
        }
        let counted = self.counted_by(rule).map(|it| self.missing_sources(it, arriving, depth - 1));
        let missing: Vec<_> = counted.collect();
        let has_input = !rule.needs_all && missing.iter().any(Vec::is_empty);
        if has_input { Vec::new() } else { missing.concat() }
    }
}

/// Returns those of the `seen` logs that are routed to the rules of a log source.
fn routed_to<'a>(
    [product, service, category]: &[Option<String>; 3],
    seen: &'a [LogType],
) -> Vec<&'a LogType> {
    // The rule router decides on product and service, because it knows their aliases.
    let probe = json!({
        "title": "probe",
        "logsource": { "product": product, "service": service },
        "detection": { "selection": { "a": "b" }, "condition": "selection" },
    });
    let Some(router) = RuleDiagnoser::from_yaml(&probe.to_string(), "probe") else {
        return Vec::new();
    };
    let is_own = product.as_ref().is_some_and(|it| it.eq_ignore_ascii_case(OWN_PRODUCT));
    let category = category.as_deref().map(str::to_lowercase);
    let is_routed = |log: &&LogType| {
        let has_category = category.as_ref().is_none_or(|category| match is_own {
            true => category == "any" || category == log.class.name(),
            false => log.categories.contains(category),
        });
        let body = match log.class {
            EventClass::Flow => Body::Flow(Default::default()),
            EventClass::Dns => Body::Dns(Box::default()),
            _ => Body::Generic,
        };
        let event = Event::new(Timestamp::default(), Origin::new(&log.product, &log.service), body);
        has_category
            && router.matches_source(&EventView::new(&event, &WindowValues::default(), &[]))
    };
    seen.iter().filter(is_routed).collect()
}
