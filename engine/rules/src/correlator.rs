//! Multi-event correlation. Each node has one [`Correlator`], which is fed in batch order.
//!
//! For each event that matches a correlated rule, the shard emits a [`CorrelationInput`] with the
//! rules, the event time and the fields that the correlations group by or aggregate. The input is
//! small and owned, so inputs from all shards can meet here and no group is ever split. All eight
//! Sigma correlation types are supported, as are correlations of correlations.

use crate::correlation_input::{CorrelationInput, FieldValue};
use crate::correlation_state::{CorrelationStates, FiredCorrelation};
use crate::divisions::{Anchor, PassedMatch, anchors, referenced_index};
use crate::hit::format_number;
use crate::load::{LoadedCorrelation, correlation_key, rule_key};
use crate::set::RuleSet;
use domain::entity::hash_bytes;
use domain::{Event, RuleHit, SiteId, Text};
use rsigma_eval::{EventValue, GroupByField};
use rsigma_parser::CorrelationType;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Counters and gauges of a [`Correlator`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CorrelatorCounts {
    pub inputs: u64,
    pub hits: u64,
    pub groups: usize,
    pub entries: usize,
    /// Groups evicted because there were too many.
    pub evicted_groups: u64,
    /// Oldest entries dropped because a group was full.
    pub dropped_entries: u64,
    /// Windows cleared for an event that was older than all timelines of its group.
    pub resets: u64,
}

/// Presents the fields of an input or a fired correlation as an rsigma event. Correlations read
/// fields only by name, so the other methods of the trait return nothing.
enum FieldsEvent<'a> {
    /// The names of all correlated fields, and the values by their index in those.
    Input(&'a [Box<str>], &'a [(u32, FieldValue)]),
    /// The names and values of a fired correlation's group.
    Fired(&'a [(String, String)]),
    /// The values of a passed match, by the hashes of their names.
    Passed(&'a [(u64, FieldValue)]),
}

impl rsigma_eval::Event for FieldsEvent<'_> {
    fn get_field(&self, path: &str) -> Option<EventValue<'_>> {
        match self {
            Self::Input(names, fields) => fields
                .iter()
                .find(|(index, _)| names.get(*index as usize).is_some_and(|name| **name == *path))
                .map(|(_, value)| value.borrow()),
            Self::Fired(group) => group
                .iter()
                .find(|(name, _)| name == path)
                .map(|(_, value)| EventValue::Str(Cow::Borrowed(value))),
            Self::Passed(fields) => {
                let wanted = hash_bytes(path.as_bytes());
                fields.iter().find(|(name, _)| *name == wanted).map(|(_, value)| value.borrow())
            }
        }
    }

    fn any_string_value(&self, _: &dyn Fn(&str) -> bool) -> bool {
        false
    }

    fn all_string_values(&self) -> Vec<Cow<'_, str>> {
        Vec::new()
    }

    fn to_json(&self) -> serde_json::Value {
        serde_json::Value::Null
    }
}

/// Selects correlations by their anchor.
type Selector = dyn Fn(Option<Anchor>) -> bool;

/// Returns whether a division has all events of the group that an event joins in a correlation.
fn is_local(correlation: Option<Anchor>, event: Option<Anchor>) -> bool {
    correlation.is_some() && correlation == event
}

/// The state of all correlations of a node.
#[derive(Debug)]
pub struct Correlator {
    correlations: Arc<[LoadedCorrelation]>,
    names: Arc<[Box<str>]>,
    /// For each rule index, the correlations that refer to it.
    by_rule: BTreeMap<u32, Vec<u16>>,
    /// For each correlation index, the correlations that refer to it.
    by_correlation: BTreeMap<u16, Vec<u16>>,
    /// For each rule in `by_rule`, the hash of its ID.
    rule_ids: BTreeMap<u32, u64>,
    /// The anchor of each correlation.
    anchors: Vec<Option<Anchor>>,
    states: CorrelationStates,
    inputs: u64,
    hits: u64,
    /// Correlators for the built-in host rules, per operating system. Each is created on first use.
    hosts: BTreeMap<usize, Correlator>,
}

impl Correlator {
    /// Creates an empty correlator for the correlations of `set`.
    pub fn new(set: &RuleSet) -> Self {
        let mut by_rule: BTreeMap<u32, Vec<u16>> = BTreeMap::new();
        let mut by_correlation: BTreeMap<u16, Vec<u16>> = BTreeMap::new();
        for (index, correlation) in set.correlations.iter().enumerate() {
            for key in &correlation.compiled.rule_refs {
                if let Some(rule) = referenced_index(key, 'r') {
                    by_rule.entry(rule as u32).or_default().push(index as u16);
                } else if let Some(lower) = referenced_index(key, 'c') {
                    by_correlation.entry(lower as u16).or_default().push(index as u16);
                }
            }
        }

        for indices in by_rule.values_mut().chain(by_correlation.values_mut()) {
            indices.sort_unstable();
            indices.dedup();
        }

        let id_of = |rule: u32| hash_bytes(set.rules[rule as usize].template.id.as_bytes());
        Self {
            rule_ids: by_rule.keys().map(|rule| (*rule, id_of(*rule))).collect(),
            anchors: anchors(&set.rules, &set.correlations),
            correlations: Arc::clone(&set.correlations),
            names: Arc::clone(&set.names),
            by_rule,
            by_correlation,
            states: CorrelationStates::default(),
            inputs: 0,
            hits: 0,
            hosts: BTreeMap::new(),
        }
    }

    /// Switches to the correlations of `set`. Those that count the same events as before keep their
    /// windows, so that an unrelated change of content does not hide an attack in progress.
    pub fn switch_to(&mut self, set: &RuleSet) {
        let old = std::mem::replace(self, Self::new(set));
        let new_indices: BTreeMap<String, u16> = self.definitions().zip(0..).collect();
        let moved: Vec<Option<u16>> =
            old.definitions().map(|definition| new_indices.get(&definition).copied()).collect();

        self.states = old.states;
        self.states.renumber(|index| moved[usize::from(index)]);
        self.hosts = old.hosts;
        self.inputs = old.inputs;
        self.hits = old.hits;
    }

    /// Describes for each correlation all that the content of its windows depends on.
    fn definitions(&self) -> impl Iterator<Item = String> {
        self.correlations.iter().map(|LoadedCorrelation { compiled, template, .. }| {
            let kind = compiled.correlation_type;
            let is_temporal =
                matches!(kind, CorrelationType::Temporal | CorrelationType::TemporalOrdered);
            // Only a temporal window contains the keys, which depend on the order of loading.
            let keys = is_temporal.then_some(&compiled.rule_refs);
            let inputs: Vec<_> = compiled.rule_refs.iter().map(|key| self.id_of(key)).collect();
            let group: Vec<&str> = compiled.group_by.iter().map(GroupByField::name).collect();
            let window = (compiled.window_mode, compiled.timespan_secs, compiled.gap_secs);

            let field = &compiled.condition.field;
            format!("{:?}", (&template.id, kind, keys, inputs, group, window, field))
        })
    }

    /// Returns the hash of the ID of the rule or correlation with this key.
    fn id_of(&self, key: &str) -> Option<u64> {
        if let Some(rule) = referenced_index(key, 'r') {
            return self.rule_ids.get(&(rule as u32)).copied();
        }
        let lower = self.correlations.get(referenced_index(key, 'c')?)?;
        Some(hash_bytes(lower.template.id.as_bytes()))
    }

    /// Selects the site of the inputs that follow. Events of different sites never correlate.
    pub const fn set_site(&mut self, site: SiteId) {
        self.states.site = site;
    }

    /// Processes the next input and returns the hits of the correlations that it satisfies.
    pub fn feed(&mut self, input: &CorrelationInput) -> Vec<RuleHit> {
        let mut hits = self.feed_own(input, &|_| true);
        if let Some((system, input)) = &input.hosts {
            hits.extend(self.host_correlator(*system).feed_own(input, &|_| true));
        }
        hits
    }

    /// Like [`Self::feed`] in a division, which evaluates only the correlations with the event's
    /// `anchor`. Also returns the match for the parent site, if other correlations count the event.
    pub fn feed_in_division(
        &mut self,
        input: &CorrelationInput,
        event: &Event,
        anchor: Option<Anchor>,
    ) -> (Vec<RuleHit>, Option<PassedMatch>) {
        let is_local = move |own| is_local(own, anchor);
        let fingerprint = PassedMatch::fingerprint_of(event);
        let mut passed = PassedMatch { fingerprint, anchor, rules: Vec::new(), fields: Vec::new() };

        let mut hits = self.feed_own(input, &is_local);
        self.pass(input, &mut passed);
        if let Some((system, input)) = &input.hosts {
            let host_rules = self.host_correlator(*system);
            hits.extend(host_rules.feed_own(input, &is_local));
            host_rules.pass(input, &mut passed);
        }
        (hits, Some(passed).filter(|passed| !passed.rules.is_empty()))
    }

    /// Adds the rules and fields of `input` to `passed`, if the parent site needs them.
    fn pass(&self, input: &CorrelationInput, passed: &mut PassedMatch) {
        let anchor = passed.anchor;
        let is_passed = |rule: &&u32| {
            let mut correlations = self.by_rule.get(rule).into_iter().flatten();
            correlations.any(|index| !is_local(self.anchors[usize::from(*index)], anchor))
        };
        let rules_before = passed.rules.len();
        let rules = input.rules.iter().filter(is_passed);
        passed.rules.extend(rules.filter_map(|rule| self.rule_ids.get(rule)));

        if passed.rules.len() > rules_before {
            passed.fields.extend(input.fields.iter().map(|(index, value)| {
                (hash_bytes(self.names[*index as usize].as_bytes()), value.clone())
            }));
        }
    }

    /// Processes the match that a division has passed for `event`. `set` must be the rule set for
    /// which this correlator was created.
    pub fn feed_passed(
        &mut self,
        passed: &PassedMatch,
        event: &Event,
        set: &RuleSet,
    ) -> Vec<RuleHit> {
        let secs = event.time.secs();
        let mut hits = self.feed_own_passed(passed, secs);
        if let Some(system) = set.host_system(event) {
            hits.extend(self.host_correlator(system).feed_own_passed(passed, secs));
        }
        hits
    }

    /// Returns the correlator of the built-in host rules at index `system`, for the selected site.
    fn host_correlator(&mut self, system: usize) -> &mut Self {
        let new = || Self::new(RuleSet::host_rules(system));
        let correlator = self.hosts.entry(system).or_insert_with(new);
        correlator.set_site(self.states.site);
        correlator
    }

    fn feed_own(&mut self, input: &CorrelationInput, is_selected: &Selector) -> Vec<RuleHit> {
        let names = Arc::clone(&self.names);
        let event = FieldsEvent::Input(&names, &input.fields);
        self.update(&input.rules, &event, input.time.secs(), is_selected)
    }

    fn feed_own_passed(&mut self, passed: &PassedMatch, secs: i64) -> Vec<RuleHit> {
        let known = self.rule_ids.iter().filter(|(_, id)| passed.rules.contains(id));
        let rules: Vec<u32> = known.map(|(rule, _)| *rule).collect();
        let anchor = passed.anchor;
        let event = FieldsEvent::Passed(&passed.fields);
        self.update(&rules, &event, secs, &move |own| !is_local(own, anchor))
    }

    /// Counts an event that matched `rules` in the selected correlations, apart from those of the
    /// built-in host rules.
    fn update(
        &mut self,
        rules: &[u32],
        event: &FieldsEvent<'_>,
        secs: i64,
        is_selected: &Selector,
    ) -> Vec<RuleHit> {
        self.inputs += 1;
        let correlations = Arc::clone(&self.correlations);

        let mut fired: Vec<(u16, FiredCorrelation)> = Vec::new();
        for &rule in rules {
            let Some(indices) = self.by_rule.get(&rule) else { continue };
            let key = rule_key(rule as usize);
            for &index in indices {
                if !is_selected(self.anchors[usize::from(index)]) {
                    continue;
                }
                let correlation = &correlations[usize::from(index)].compiled;
                if let Some(result) = self.states.update(index, correlation, &key, event, secs) {
                    fired.push((index, result));
                }
            }
        }

        // A correlation that fired is an input of those that refer to it. Correlations are
        // topologically sorted, so this loop terminates.
        let mut next = 0;
        while let Some((lower, result)) = fired.get(next) {
            let group = result.group.clone();
            let key = correlation_key(usize::from(*lower));
            for &index in self.by_correlation.get(lower).map_or(&[][..], Vec::as_slice) {
                let correlation = &correlations[usize::from(index)].compiled;
                let event = FieldsEvent::Fired(&group);
                if let Some(result) = self.states.update(index, correlation, &key, &event, secs) {
                    fired.push((index, result));
                }
            }
            next += 1;
        }

        // A correlation that only feeds others has no hits of its own.
        let hits: Vec<RuleHit> = fired
            .into_iter()
            .map(|(index, result)| (&correlations[usize::from(index)], result))
            .filter(|(correlation, _)| correlation.emits)
            .map(|(correlation, result)| build_hit(correlation, result))
            .collect();
        self.hits += hits.len() as u64;
        hits
    }

    pub fn counts(&self) -> CorrelatorCounts {
        let losses = self.states.losses();
        let mut counts = CorrelatorCounts {
            inputs: self.inputs,
            hits: self.hits,
            groups: self.states.groups(),
            entries: self.states.entries(),
            evicted_groups: losses.groups,
            dropped_entries: losses.entries,
            resets: losses.resets,
        };

        // The inputs of the host rules are parts of this correlator's inputs.
        for host in self.hosts.values().map(Self::counts) {
            counts.hits += host.hits;
            counts.groups += host.groups;
            counts.entries += host.entries;
            counts.evicted_groups += host.evicted_groups;
            counts.dropped_entries += host.dropped_entries;
            counts.resets += host.resets;
        }
        counts
    }
}

fn build_hit(correlation: &LoadedCorrelation, result: FiredCorrelation) -> RuleHit {
    let compiled = &correlation.compiled;
    let kind = match compiled.correlation_type {
        CorrelationType::EventCount => "event_count",
        CorrelationType::ValueCount => "value_count",
        CorrelationType::Temporal => "temporal",
        CorrelationType::TemporalOrdered => "temporal_ordered",
        CorrelationType::ValueSum => "value_sum",
        CorrelationType::ValueAvg => "value_avg",
        CorrelationType::ValuePercentile => "value_percentile",
        CorrelationType::ValueMedian => "value_median",
    };

    let mut fields: Vec<(Text, Text)> =
        result.group.into_iter().map(|(name, value)| (name.into(), value.into())).collect();
    fields.push((kind.into(), format_number(result.value)));
    fields.push(("timespan_seconds".into(), format_number(compiled.timespan_secs as f64)));
    correlation.template.correlation_hit(fields)
}
