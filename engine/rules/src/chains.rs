//! Attack chains: Sigma's temporal correlations, evaluated over findings instead of events.
//!
//! Findings are replicated to all nodes, so a chain can span sites. A finding covers a period, and
//! a step is in order if it did not end before the previous step began.
//!
//! Each *step* of a chain is a Sigma rule that selects findings. A chain occurs if every step has a
//! finding within its timespan, and all of them share the value of a *group field*, such as a host.

use crate::hit::HitTemplate;
use crate::selection::Selection;
use crate::{EventValue, OWN_PRODUCT};
use domain::entity::hash_bytes;
use domain::{Severity, Text, Timestamp};
use rsigma_parser::{CorrelationRule, CorrelationType, SigmaRule, parse_sigma_yaml};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};

/// The `service` of the log source of rules that select findings.
const FINDINGS_SERVICE: &str = "findings";

/// The fields that chains can group by.
const GROUP_FIELDS: [&str; 4] = ["host", "target", "account", "compromised_account"];

/// Returns a field of the finding at an index.
pub type FieldReader<'r, 'a> = &'r dyn Fn(usize, &str) -> Option<EventValue<'a>>;

/// The period of a finding.
#[derive(Clone, Copy)]
pub struct Step {
    pub first: Timestamp,
    pub last: Timestamp,
}

/// An occurrence of a chain.
pub struct ChainMatch<'a> {
    pub title: &'a str,
    pub level: Severity,
    /// The indices of at least two findings. The one that completed the chain is last.
    pub steps: Vec<usize>,
}

struct Chain {
    id: Text,
    /// A hash of the definition.
    digest: u64,
    title: String,
    level: Severity,
    is_ordered: bool,
    timespan_secs: f64,
    steps: Vec<ChainStep>,
}

struct ChainStep {
    selection: Selection,
    /// The field that must have the same value in all steps.
    group_field: String,
}

/// A set of compiled chains, with the other facts about their rule set that grouping needs.
#[derive(Default)]
pub struct Chains {
    chains: Vec<Arc<Chain>>,
    /// The titles of the added rules below Medium. A finding stores only the titles of its rules.
    pub minor_rules: Arc<BTreeSet<Text>>,
}

fn selects_findings(rule: &SigmaRule) -> bool {
    let source = &rule.logsource;
    source.product.as_deref() == Some(OWN_PRODUCT)
        && source.service.as_deref() == Some(FINDINGS_SERVICE)
}

impl Chains {
    pub fn built_in() -> &'static Self {
        static CHAINS: LazyLock<Chains> = LazyLock::new(|| {
            let mut chains = Chains::default();
            // A test checks that all of them compile.
            if let Ok(parsed) = parse_sigma_yaml(built_in::chains()) {
                let rule = |name: &str| {
                    parsed.rules.iter().find(|rule| rule.name.as_deref() == Some(name))
                };
                for correlation in &parsed.correlations {
                    _ = chains.add(correlation, rule);
                }
            }
            chains
        });
        &CHAINS
    }

    /// Adds a correlation if it refers to rules that select findings. `rule` resolves a reference.
    pub(crate) fn add<'r>(
        &mut self,
        correlation: &CorrelationRule,
        rule: impl Fn(&str) -> Option<&'r SigmaRule>,
    ) -> Result<(), String> {
        let rules = correlation.rules.iter().filter_map(|name| Some((name, rule(name)?)));
        let rules: Vec<_> = rules.filter(|(_, rule)| selects_findings(rule)).collect();
        if rules.is_empty() {
            return Ok(());
        }

        let is_ordered = correlation.correlation_type == CorrelationType::TemporalOrdered;
        if !is_ordered && correlation.correlation_type != CorrelationType::Temporal {
            return Err("a correlation of findings must be temporal or temporal_ordered".into());
        }
        if rules.len() < correlation.rules.len().max(2) {
            return Err("a correlation of findings needs two or more rules, all of findings".into());
        }

        let invalid_group = || format!("`group-by` needs one of {}", GROUP_FIELDS.join(", "));
        let [group] = &correlation.group_by[..] else { return Err(invalid_group()) };
        // A Sigma alias gives each step its own field, so that the `target` of one step can be
        // matched with the `host` of the next.
        let alias = correlation.aliases.iter().find(|alias| alias.alias == *group);
        let mut steps = Vec::with_capacity(rules.len());
        for &(name, rule) in &rules {
            let field = alias.and_then(|alias| alias.mapping.get(name)).unwrap_or(group);
            if !GROUP_FIELDS.contains(&field.as_str()) {
                return Err(invalid_group());
            }
            let selection =
                Selection::from_rule(rule.clone()).map_err(|error| error.to_string())?;
            steps.push(ChainStep { selection, group_field: field.clone() });
        }

        let CorrelationRule { id, title, level, tags, .. } = correlation;
        let template = HitTemplate::new(id.as_deref(), title, *level, tags);
        let definition = serde_json::to_string(&(correlation, &rules)).unwrap_or_default();
        self.chains.push(Arc::new(Chain {
            id: template.id,
            digest: hash_bytes(definition.as_bytes()),
            title: title.clone(),
            level: template.severity,
            is_ordered,
            timespan_secs: correlation.timespan.seconds as f64,
            steps,
        }));
        Ok(())
    }

    pub(crate) fn without(&self, disabled: &BTreeSet<String>) -> Self {
        let enabled = self.chains.iter().filter(|chain| !disabled.contains(chain.id.as_str()));
        Self { chains: enabled.cloned().collect(), minor_rules: Arc::clone(&self.minor_rules) }
    }

    /// Returns a number that changes whenever a chain or the set of minor rules does.
    pub fn digest(&self) -> u64 {
        let titles = self.minor_rules.iter().map(|title| hash_bytes(title.as_bytes()));
        self.chains
            .iter()
            .map(|chain| chain.digest)
            .chain(titles)
            .fold(0, |digest, own| digest ^ own)
    }

    /// Returns whether a step could select the finding with these fields. A step that tests a host
    /// or an account always could, because other findings decide what those are called.
    pub fn may_select<'a>(&self, field: &dyn Fn(&str) -> Option<EventValue<'a>>) -> bool {
        let has_read_name = std::cell::Cell::new(false);
        let read = |name: &str| {
            has_read_name.set(has_read_name.get() || GROUP_FIELDS.contains(&name));
            field(name)
        };
        let mut steps = self.chains.iter().flat_map(|chain| &chain.steps);
        steps.any(|step| step.selection.matches_fields(&read) || has_read_name.get())
    }

    /// Returns the seconds that the longest chain may take.
    pub fn longest_timespan(&self) -> f64 {
        self.chains.iter().map(|chain| chain.timespan_secs).fold(0.0, f64::max)
    }

    /// Finds the chains among findings, whose `periods` are ordered by their start.
    pub fn find(&self, periods: &[Step], field: FieldReader<'_, '_>) -> Vec<ChainMatch<'_>> {
        self.chains.iter().flat_map(|chain| chain.find(periods, field)).collect()
    }
}

impl Chain {
    /// Returns, for each value of the group field, the findings that match each step.
    fn group_by_step(
        &self,
        finding_count: usize,
        field: FieldReader<'_, '_>,
    ) -> BTreeMap<String, Vec<Vec<usize>>> {
        let mut groups = BTreeMap::<String, Vec<Vec<usize>>>::new();
        for (step, ChainStep { selection, group_field }) in self.steps.iter().enumerate() {
            for index in 0..finding_count {
                if !selection.matches_fields(&|name| field(index, name)) {
                    continue;
                }

                let values = match field(index, group_field) {
                    Some(EventValue::Array(values)) => values,
                    one => one.into_iter().collect(),
                };
                for value in values.iter().filter_map(EventValue::as_str) {
                    let steps = groups
                        .entry(value.into_owned())
                        .or_insert_with(|| vec![Vec::new(); self.steps.len()]);
                    steps[step].push(index);
                }
            }

            groups.retain(|_, steps| !steps[step].is_empty());
            if groups.is_empty() {
                break;
            }
        }
        groups
    }

    /// Returns one occurrence for each finding that completes the chain within its group.
    fn find(&self, periods: &[Step], field: FieldReader<'_, '_>) -> Vec<ChainMatch<'_>> {
        let mut found = Vec::new();
        for steps in self.group_by_step(periods.len(), field).values() {
            // A group that first appeared at a later step lacks the earlier ones.
            if steps.iter().any(Vec::is_empty) {
                continue;
            }

            // Any step can complete an unordered chain.
            let first_end_step = if self.is_ordered { steps.len() - 1 } else { 0 };
            for end_step in first_end_step..steps.len() {
                for &end in &steps[end_step] {
                    let others = steps[..end_step].iter().chain(&steps[end_step + 1..]);
                    if let Some(occurrence) = self.trace(others.rev(), end, periods) {
                        found.push(occurrence);
                    }
                }
            }
        }
        found
    }

    /// Follows the chain back from `end`, through the latest finding of each `earlier` step.
    fn trace<'s>(
        &self,
        earlier: impl Iterator<Item = &'s Vec<usize>>,
        end: usize,
        periods: &[Step],
    ) -> Option<ChainMatch<'_>> {
        let mut steps = Vec::new();
        let mut deadline = periods[end].last;
        for candidates in earlier {
            let begun = candidates.partition_point(|&index| periods[index].first <= deadline);
            // An unordered chain ends at its latest finding, so that it is not found again from
            // each of its other steps.
            let step = candidates[..begun]
                .iter()
                .copied()
                .rfind(|&index| index != end && (self.is_ordered || index < end))?;
            if periods[end].first.since(periods[step].last) > self.timespan_secs {
                return None;
            }

            if self.is_ordered {
                deadline = deadline.min(periods[step].last);
            }
            steps.push(step);
        }

        steps.reverse();
        // One finding can hold consecutive steps, such as guesses and the logon that ends them.
        steps.dedup();
        steps.push(end);
        Some(ChainMatch { title: &self.title, level: self.level, steps })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_built_in_chain_compiles() {
        let declared = built_in::chains().matches("\ncorrelation:").count();
        assert_eq!(Chains::built_in().chains.len(), declared);
    }
}
