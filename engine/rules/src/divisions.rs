//! Correlations in a divided site, whose events are analyzed on several nodes.
//!
//! A division gets the network events from some addresses, and the own logs of the hosts at those
//! addresses. It evaluates a correlation only if that gives it every event of the group. It passes
//! all other matches to its parent site, which correlates them with those of the other divisions.

use crate::correlation_input::FieldValue;
use crate::load::{LoadedCorrelation, LoadedRule};
use crate::logsource::RuleSource;
use domain::Event;
use domain::entropy::mix64;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The address of an event that brings all events like it to the same division.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Anchor {
    /// The source of a network event.
    Source,
    /// The host that wrote a Linux log.
    Host,
}

/// The part of an event that the parent site's correlations need. It names rules and fields by the
/// hashes of their IDs and names, because two nodes may number them differently.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PassedMatch {
    /// The event's [`Self::fingerprint_of`].
    pub fingerprint: u64,
    /// The division has already evaluated the correlations with this anchor.
    pub(crate) anchor: Option<Anchor>,
    pub(crate) rules: Vec<u64>,
    pub(crate) fields: Vec<(u64, FieldValue)>,
}

impl PassedMatch {
    /// Tells apart the events of one record. It omits the source address, which detection replaces
    /// if it is that of a proxy.
    pub fn fingerprint_of(event: &Event) -> u64 {
        let port = |endpoint: &Option<domain::Endpoint>| {
            u64::from(endpoint.as_ref().and_then(|endpoint| endpoint.port).unwrap_or(0))
        };
        let server = event.dst.as_ref().map_or(0, |dst| dst.host.hash64());
        let ports = port(&event.src) << u16::BITS | port(&event.dst);
        mix64(mix64(server ^ ports) ^ event.time.micros().cast_unsigned())
    }

    /// Returns an upper bound of the encoded size, in bytes.
    pub fn size(&self) -> usize {
        const ITEM_BYTES: usize = 24;
        let text_len = |(_, value): &(u64, FieldValue)| match value {
            FieldValue::Text(text) => text.len(),
            _ => 0,
        };
        let items = 1 + self.rules.len() + self.fields.len();
        items * ITEM_BYTES + self.fields.iter().map(text_len).sum::<usize>()
    }
}

/// Returns the index in a key such as `r12` for a rule, or `c3` for a correlation.
pub(crate) fn referenced_index(key: &str, prefix: char) -> Option<usize> {
    key.strip_prefix(prefix)?.parse().ok()
}

/// Returns for each correlation the anchor that all events of each of its groups share, if any.
///
/// Correlations that feed each other must be evaluated on one node, so they get the same anchor.
pub(crate) fn anchors(
    rules: &[LoadedRule],
    correlations: &[LoadedCorrelation],
) -> Vec<Option<Anchor>> {
    // Each family is named after one of its members.
    let mut families: Vec<usize> = (0..correlations.len()).collect();
    for (index, correlation) in correlations.iter().enumerate() {
        let keys = correlation.compiled.rule_refs.iter();
        for lower in keys.filter_map(|key| referenced_index(key, 'c')) {
            let merged = families[lower];
            let kept = families[index];
            for family in families.iter_mut().filter(|family| **family == merged) {
                *family = kept;
            }
        }
    }

    let anchor_of = |family: &usize| {
        let members = correlations.iter().zip(&families).filter(|(_, own)| *own == family);
        let members: Vec<_> = members.map(|(correlation, _)| correlation).collect();
        family_anchor(rules, &members)
    };
    families.iter().map(anchor_of).collect()
}

fn family_anchor(rules: &[LoadedRule], members: &[&LoadedCorrelation]) -> Option<Anchor> {
    let keys = members.iter().flat_map(|member| &member.compiled.rule_refs);
    let sources: BTreeSet<RuleSource> = keys
        .filter_map(|key| rules.get(referenced_index(key, 'r')?))
        .map(|loaded| RuleSource::from_sigma(&loaded.rule.logsource))
        .collect();
    let all_group_by = |name: &str| members.iter().all(|member| groups_by(member, name));

    let is_linux = sources.iter().all(|source| source.product.as_deref() == Some("linux"));
    if is_linux {
        return all_group_by("dst_ip").then_some(Anchor::Host);
    }
    // Rules for different logs may combine an address's connections with the logs of its targets.
    (sources.len() == 1 && all_group_by("src_ip")).then_some(Anchor::Source)
}

/// Returns whether a correlation groups the events of all of its rules by the field `name`.
fn groups_by(correlation: &LoadedCorrelation, name: &str) -> bool {
    let compiled = &correlation.compiled;
    let is_field = |field: &rsigma_eval::GroupByField| {
        compiled.rule_refs.iter().all(|key| field.resolve(&[key]) == name)
    };
    compiled.group_by.iter().any(is_field)
}
