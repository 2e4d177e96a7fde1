//! Finds the incidents that a channel has yet to receive.
//!
//! As with findings, there is no queue. The channel's replicated delivery state holds a
//! *fingerprint* of each incident as it was last sent, and a different fingerprint is a change.
//!
//! A channel *follows* the incidents that it has received, and those into which they were merged.
//! It learns their fate even if they no longer pass its filter. Otherwise a ticket would stay open
//! for an incident that was lowered and then closed.

use crate::change::{FindingUpdate, IncidentUpdate};
use crate::config::{ChannelConfig, ChannelSpec};
use crate::deferrals::Doubt;
use crate::delivery_state::{DeliveredIncident, DeliveryEntry, DeliveryState, incident_key};
use crate::incident_filter::IncidentFilter;
use crate::incident_message::IncidentMessage;
use crate::notifier::Notifier;
use crate::test_message;
use domain::entity::hash_bytes;
use domain::{Finding, FindingId, Severity, lock};
use incidents::{IncidentId, IncidentList, IncidentRecord};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::Duration;

/// The incidents that are filtered before other tasks get a turn.
const INCIDENTS_PER_TURN: usize = 256;

const DELETED_FINGERPRINT: u64 = 0;

/// The changes of incidents that a channel has yet to receive.
pub struct PendingIncidents<'a> {
    /// The changes to send now, in the order of the analysts' queue.
    pub due: Vec<PendingIncident<'a>>,
    /// Whether others become due with time alone.
    pub has_deferred: bool,
}

/// An incident ID whose state differs from the delivered one.
pub struct PendingIncident<'a> {
    /// The ID of `incident`, or one that was merged into it.
    id: IncidentId,
    /// `None` if this node has no such incident.
    incident: Option<&'a IncidentRecord>,
    fingerprint: u64,
    delivered: Option<DeliveryEntry>,
}

impl PendingIncident<'_> {
    pub fn key(&self) -> FindingId {
        incident_key(self.id)
    }

    /// Returns whether the incident is more severe than the open one that the channel knows. A
    /// closed one may have lost its escalation, which a lagging replica still has.
    pub fn has_escalated(&self) -> bool {
        let Some(incident) = self.incident else { return false };
        let Some(DeliveryEntry { state, .. }) = self.delivered else { return false };
        incident.id == self.id && !state.is_closed() && incident.summary.severity > state.severity()
    }

    /// Returns the reason, if any, for which a channel with these settings should not be told yet.
    fn doubt(&self, spec: &ChannelSpec) -> Option<Doubt> {
        let Some(incident) = self.incident else { return Some(Doubt::Missing) };
        let is_first = self.delivered.is_none_or(|entry| entry.notified_at == 0);
        // Any relevance can fall, because it was estimated without the filings still in transit.
        let may_become_noise = !incident.is_folded()
            && incident.summary.severity < Severity::Critical
            && incident.relevance.is_some();
        // Only a search can exclude noise.
        (is_first && may_become_noise && spec.filter.query.is_some())
            .then_some(Doubt::PossibleNoise)
    }

    /// Builds the update. `lead` is the incident's most severe finding.
    fn to_update(&self, message: IncidentMessage, lead: Finding) -> FindingUpdate {
        let update =
            IncidentUpdate { message, fingerprint: self.fingerprint, delivered: self.delivered };
        FindingUpdate::of_incident(update, lead)
    }
}

fn hash(parts: &Value) -> u64 {
    hash_bytes(parts.to_string().as_bytes())
}

/// Returns the fingerprint of an incident that is closed, or is only followed.
fn outcome_fingerprint(incident: &IncidentRecord) -> u64 {
    let IncidentRecord { summary, status, closing_reason, .. } = incident;
    hash(&json!([summary.severity, status, closing_reason, incident.is_folded()]))
}

/// Returns the fingerprint of an incident that passes the filter. It leaves out counts and times,
/// which change with every event.
fn fingerprint(incident: &IncidentRecord) -> u64 {
    let outcome = outcome_fingerprint(incident);
    if incident.is_closed() {
        return outcome;
    }

    // The order of the findings changes with their scores.
    let findings = incident.summary.findings.iter().fold(0, |combined, id| combined ^ id.0);
    // Each label moves the relevance of many incidents a little.
    let relevance_tenths = incident.relevance.map(|relevance| (relevance * 10.0).round() as u8);
    hash(&json!([
        outcome,
        FindingId(findings),
        relevance_tenths,
        incident.chains(),
        incident.summary.techniques,
        incident.assignees,
        incident.annotations.tags,
        incident.contained_at.is_some(),
    ]))
}

/// Compares the incidents with `state`. `selected` are those that pass the channel's filter.
fn pending<'a>(
    list: &'a IncidentList,
    selected: &BTreeSet<IncidentId>,
    state: &DeliveryState,
) -> Vec<PendingIncident<'a>> {
    let mut followed = state.sent_incidents();
    let successors = list.successors(followed.clone());
    followed.extend(successors.values().map(|successor| successor.id));

    let mut pending = Vec::new();
    let mut compare = |id: IncidentId, incident: Option<&'a IncidentRecord>, fingerprint: u64| {
        let delivered = state.get(incident_key(id));
        let sent = delivered.and_then(|entry| entry.incident);
        if sent.is_none_or(|sent| sent.is_replayed || sent.fingerprint != fingerprint) {
            pending.push(PendingIncident { id, incident, fingerprint, delivered });
        }
    };

    let mut missing = state.open_incidents();
    for incident in &list.incidents {
        missing.remove(&incident.id);
        if selected.contains(&incident.id) {
            compare(incident.id, Some(incident), fingerprint(incident));
        } else if followed.contains(&incident.id) {
            compare(incident.id, Some(incident), outcome_fingerprint(incident));
        }
    }
    for (id, successor) in successors {
        missing.remove(&id);
        compare(id, Some(successor), hash(&json!(successor.id)));
    }
    for id in missing {
        compare(id, None, DELETED_FINGERPRINT);
    }
    pending
}

impl Notifier {
    /// Returns the incidents that pass a channel's filter.
    async fn select(&self, spec: &ChannelSpec, list: &IncidentList) -> BTreeSet<IncidentId> {
        // The search was validated with the configuration.
        let filter = IncidentFilter::new(&spec.filter, self.deps.clock.wall()).ok();
        let mut selected = BTreeSet::new();
        for turn in list.incidents.chunks(INCIDENTS_PER_TURN) {
            for incident in turn {
                if filter
                    .as_ref()
                    .is_none_or(|filter| filter.matches(incident, &self.deps.findings))
                {
                    selected.insert(incident.id);
                }
            }
            tokio::task::yield_now().await;
        }
        selected
    }

    /// Returns whether all peers are alive. Otherwise a missing incident may be on one of them.
    pub(crate) fn sees_all_peers(&self) -> bool {
        self.deps.cluster.live_peers().len() == self.deps.cluster.peers().len()
    }

    /// Returns whether the findings matched a peer's at their last comparison. Those of a new node
    /// may take minutes to do so.
    fn has_caught_up(&self) -> bool {
        let peers = self.deps.findings.status().peers;
        peers.is_empty() || peers.values().any(|peer| peer.equal)
    }

    /// Returns the time up to which the incidents include all that this node has received.
    pub(crate) fn incidents_derived_at(&self) -> Duration {
        self.deps.clock.now().saturating_sub(self.deps.incidents.background_lag())
    }

    /// Compares the incidents with a channel's `state`, and defers the changes that are in doubt.
    pub(crate) async fn pending_incidents<'a>(
        &self,
        channel: &ChannelConfig,
        state: &DeliveryState,
        list: &'a IncidentList,
    ) -> PendingIncidents<'a> {
        let spec = &channel.spec;
        let derived_at = self.incidents_derived_at();
        let has_caught_up = self.has_caught_up();
        let mut changes = pending(list, &self.select(spec, list).await, state);
        if !self.sees_all_peers() {
            changes.retain(|change| change.incident.is_some());
        }

        let mut channels = lock(&self.deferrals);
        let deferrals = channels.entry(channel.name.clone()).or_default();
        let doubts = changes.iter().filter_map(|change| Some((change.id, change.doubt(spec)?)));
        deferrals.update(doubts, self.deps.clock.now());

        let total = changes.len();
        changes.retain(|change| match change.doubt(spec) {
            None => true,
            Some(Doubt::Missing) if !has_caught_up => false,
            Some(doubt) => deferrals.has_elapsed(change.id, doubt, derived_at),
        });
        PendingIncidents { has_deferred: changes.len() < total, due: changes }
    }

    /// Builds a message, unless the incident's leading finding has just been deleted or erased. The
    /// next list of incidents then describes it without that finding.
    pub(crate) fn incident_update(&self, pending: &PendingIncident<'_>) -> Option<FindingUpdate> {
        let Some(incident) = pending.incident else {
            let now = self.deps.clock.wall();
            let message = IncidentMessage::deleted(pending.id, now);
            let summary = &message.record.summary;
            let entity = summary.entity.clone();
            let lead = Finding { entity, ..test_message::finding(now, &summary.title) };
            return Some(pending.to_update(message, lead));
        };

        let lead = self.deps.findings.get(*incident.summary.findings.first()?)?;
        Some(pending.to_update(IncidentMessage::new(pending.id, incident), lead.to_finding()))
    }

    /// Returns the entries that keep a channel from receiving the incidents that exist already.
    /// An incident gets no entry if the `old` settings selected it or if it was already sent.
    pub(crate) async fn incident_baseline(
        &self,
        spec: &ChannelSpec,
        old: Option<&ChannelSpec>,
        state: &DeliveryState,
        list: &IncidentList,
    ) -> Vec<(FindingId, DeliveryEntry)> {
        let mut added = &self.select(spec, list).await - &state.sent_incidents();
        if let Some(old) = old {
            let known = self.select(old, list).await;
            added.retain(|id| !known.contains(id));
        }

        let entry = |incident: &IncidentRecord| {
            let key = incident_key(incident.id);
            // The later entry wins a merge, even if an earlier baseline's clock was ahead.
            let at = self.now().max(state.get(key).map_or(0, |known| known.at + 1));
            let incident = Some(DeliveredIncident::new(fingerprint(incident), 0));
            (key, DeliveryEntry { at, incident, ..DeliveryEntry::default() })
        };
        list.incidents.iter().filter(|incident| added.contains(&incident.id)).map(entry).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery_state::DeliveryUpdate;
    use crate::format::OutputFormat;
    use crate::tests::{HOSTILE, hostile};
    use coordination::findings::TriageStatus;
    use domain::Timestamp;
    use search::findings::Query;

    fn incident(number: u64, severity: Severity) -> IncidentRecord {
        let mut incident = test_message::incident(Timestamp::default());
        incident.id = IncidentId::from_number(number);
        incident.summary.severity = severity;
        incident
    }

    /// A channel for High incidents, whose sender restarts after each round.
    #[derive(Default)]
    struct Receiver {
        state: DeliveryState,
        received: Vec<FindingUpdate>,
    }

    impl Receiver {
        fn receive(&mut self, incident: &IncidentRecord) -> Vec<&'static str> {
            let list = IncidentList { version: 0, incidents: vec![incident.clone()] };
            let selected = (incident.summary.severity >= Severity::High).then_some(incident.id);
            let mut events = Vec::new();
            for change in pending(&list, &selected.into_iter().collect(), &self.state) {
                let message = change.incident.map_or_else(
                    || IncidentMessage::deleted(change.id, Timestamp::default()),
                    |incident| IncidentMessage::new(change.id, incident),
                );
                let update = change.to_update(message, hostile().to_finding());
                assert!(self.received.iter().all(|earlier| earlier.id() != update.id()));
                let findings = vec![(change.key(), update.entry(self.received.len() as i64 + 1))];
                self.state.merge(&DeliveryUpdate { findings, gone: None });
                events.push(update.event());
                self.received.push(update);
            }
            self.state = DeliveryState::read(&self.state.text()).unwrap();
            events
        }
    }

    #[test]
    fn incident_is_followed_until_closed_after_leaving_the_filter() {
        let mut receiver = Receiver::default();
        let mut low = incident(1, Severity::Low);
        let mut high = incident(1, Severity::High);
        assert!(receiver.receive(&low).is_empty());
        assert_eq!(receiver.receive(&high), ["incident.created"]);
        high.summary.count += 1;
        assert!(receiver.receive(&high).is_empty());

        for state in [&low, &high, &low] {
            assert_eq!(receiver.receive(state), ["incident.updated"]);
        }
        low.summary.findings.push(FindingId(u128::MAX));
        assert!(receiver.receive(&low).is_empty());
        low.status = TriageStatus::Closed;
        assert_eq!(receiver.receive(&low), ["incident.closed"]);
    }

    #[test]
    fn merged_or_replaced_id_is_closed_and_its_successor_sent() {
        let mut first = incident(0, Severity::High);
        first.id = IncidentId::for_findings([&hostile().to_finding()]).unwrap();
        let with_alias = IncidentRecord { aliases: vec![first.id], ..incident(2, Severity::Low) };
        let with_anchor =
            IncidentRecord { closed_findings: vec![hostile().id], ..incident(2, Severity::Low) };

        for successor in [with_alias, with_anchor] {
            let mut receiver = Receiver::default();
            receiver.receive(&first);
            assert_eq!(receiver.receive(&successor), ["incident.created", "incident.merged"]);
            assert!(receiver.receive(&successor).is_empty());
            assert_eq!(receiver.receive(&first), ["incident.updated", "incident.closed"]);
        }
    }

    #[test]
    fn large_hostile_incident_is_one_short_line_in_every_format() {
        let mut large = incident(1, Severity::High);
        large.summary.title = HOSTILE.into();
        large.summary.findings = (0..10_000).map(FindingId).collect();
        let mut receiver = Receiver::default();
        receiver.receive(&large);

        for format in [OutputFormat::Ocsf, OutputFormat::Ecs, OutputFormat::Cef, OutputFormat::Leef]
        {
            let line = format.line(&receiver.received[0]);
            assert!(line.contains("inc-000000000001"), "{line}");
            assert!(line.len() < 4_096 && !line.contains(['\r', '\n']), "{line}");
        }
    }

    #[test]
    fn search_selects_by_chain_relevance_and_noise() {
        let mut chain = incident(1, Severity::High);
        chain.annotations.chains.insert("Theft".into());
        let mut noise = incident(2, Severity::High);
        noise.noise.clone_from(&noise.summary.findings);
        noise.relevance = Some(0.1);

        for (text, expected) in [
            ("chain:* chain:theft", Some([true, false])),
            ("chain:ws1", Some([false, false])),
            ("noise:true", Some([false, true])),
            ("relevance>=0.1", Some([true, true])),
            ("relevance:>0.1", Some([true, false])),
            ("NOT relevance>=0.1", Some([true, false])),
            ("relevance>=0.1 -relevance:none", Some([false, true])),
            ("relevance:none NOT relevance<0.5", Some([true, false])),
            ("relevance>50", None),
            ("relevance:0.5", None),
            ("noise:no", None),
        ] {
            let actual = Query::parse(text, Timestamp::default()).ok().map(|query| {
                [&chain, &noise]
                    .map(|incident| query.matches_incident(incident, std::iter::empty()))
            });
            assert_eq!(actual, expected, "{text}");
        }
    }
}
