//! The state of each finding as last delivered to a channel. Comparing it with the current findings
//! yields the pending notifications, so no queue grows while a channel is down.
//!
//! Victims, risk levels and alerts are tracked in the same map, under made-up finding IDs. A
//! finding is overtaken if new evidence has overridden an analyst's decision about it.

use cluster::replication::ReplicatedFinding;
use coordination::findings::TriageStatus;
use domain::entity::{Entity, hash_bytes};
use domain::{Classification, FindingClass, FindingId, Severity};
use incidents::IncidentId;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

/// The magic string of a state file. Its format version follows.
const MAGIC: &str = "watchfire told";
const FORMAT: u32 = 1;

/// The parts of a finding whose change triggers a notification. They are packed into one byte,
/// since there can be a million findings: the severity in bits 0 to 2, the status in bits 3 and 4,
/// the classification in bits 5 and 6, and the lead flag in bit 7.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FindingState(u8);

const SEVERITY_MASK: u8 = 0b111;

const STATUS_MASK: u8 = 0b11 << 3;
const IN_PROGRESS: u8 = 1 << 3;
const CLOSED: u8 = 2 << 3;
const OVERTAKEN: u8 = 3 << 3;

const TRUE_POSITIVE: u8 = 1 << 5;
const FALSE_POSITIVE: u8 = 2 << 5;

/// The flag of the finding that identifies an incident's notices.
const LEAD: u8 = 1 << 7;

impl FindingState {
    pub fn from_record(record: &ReplicatedFinding) -> Self {
        let status = match record.status() {
            TriageStatus::Closed => CLOSED,
            _ if record.triage().is_some_and(|triage| triage.overtaken_at().is_some()) => OVERTAKEN,
            TriageStatus::Open => 0,
            TriageStatus::InProgress => IN_PROGRESS,
        };
        let classification =
            record.triage().and_then(|triage| triage.classification.get()).copied().flatten();
        let classification = match classification {
            None => 0,
            Some(Classification::TruePositive) => TRUE_POSITIVE,
            Some(Classification::FalsePositive) => FALSE_POSITIVE,
        };
        Self(record.effective_severity().id() | status | classification)
    }

    /// Returns the state of a host or account whose risk level corresponds to `severity`.
    pub const fn from_severity(severity: Severity) -> Self {
        Self(severity.id())
    }

    pub fn severity(self) -> Severity {
        let id = self.0 & SEVERITY_MASK;
        Severity::ALL.into_iter().find(|severity| severity.id() == id).unwrap_or_default()
    }

    pub const fn is_closed(self) -> bool {
        self.0 & STATUS_MASK == CLOSED
    }

    /// Returns whether new evidence has overtaken an analyst's decision on the finding.
    pub const fn is_overtaken(self) -> bool {
        self.0 & STATUS_MASK == OVERTAKEN
    }

    #[must_use]
    pub const fn closed(self) -> Self {
        Self((self.0 & !STATUS_MASK) | CLOSED)
    }

    pub const fn is_lead(self) -> bool {
        self.0 & LEAD != 0
    }

    #[must_use]
    pub const fn with_lead(self, is_lead: bool) -> Self {
        Self(if is_lead { self.0 | LEAD } else { self.0 & !LEAD })
    }
}

/// Returns the key of a host's or account's risk level. It is a finding ID with an impossible hour,
/// so it cannot collide with a finding.
pub fn risk_key(entity: &Entity) -> FindingId {
    FindingId::new(entity, FindingClass::Anomaly, i64::MAX)
}

/// Returns the key of an incident. Its upper 80 bits are zero, unlike those of a finding's hash.
pub const fn incident_key(id: IncidentId) -> FindingId {
    FindingId(id.number() as u128)
}

/// Returns the key that records the notice about one victim of a finding.
pub fn victim_key(finding: FindingId, victim: &str) -> FindingId {
    FindingId(finding.0 ^ u128::from(hash_bytes(victim.as_bytes())))
}

/// Returns the key that records the severity and the closing of the ticket with this lead.
pub const fn ticket_key(lead: FindingId) -> FindingId {
    FindingId(lead.0 ^ 1)
}

/// The delivered state of one finding. Times are in milliseconds. The greater entry wins a merge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryEntry {
    /// The time at which the entry was written.
    pub at: i64,
    /// The time of the last message; 0 for findings that predate the channel.
    #[serde(rename = "said")]
    pub notified_at: i64,
    pub state: FindingState,
    /// The delivered state of an incident, which does not fit into `state`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incident: Option<DeliveredIncident>,
}

/// Orders by time, except that a message about an incident outranks every baseline. A baseline may
/// come from a node that missed the message, and must not stop the channel following the incident.
impl Ord for DeliveryEntry {
    fn cmp(&self, other: &Self) -> Ordering {
        let rank = |entry: &Self| {
            let is_sent_incident = entry.incident.is_some() && entry.notified_at > 0;
            (is_sent_incident, entry.at, entry.notified_at, entry.state, entry.incident)
        };
        rank(self).cmp(&rank(other))
    }
}

impl PartialOrd for DeliveryEntry {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// The last message about an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct DeliveredIncident {
    /// A hash of the parts whose change causes a message.
    pub fingerprint: u64,
    /// Distinguishes the message's ID from that of an earlier one with the same fingerprint.
    pub nonce: u32,
    /// Whether a replay has made the incident pending again. This is set only in memory.
    #[serde(skip)]
    pub is_replayed: bool,
}

impl DeliveredIncident {
    pub const fn new(fingerprint: u64, nonce: u32) -> Self {
        Self { fingerprint, nonce, is_replayed: false }
    }
}

impl DeliveryEntry {
    /// Returns the entry for a finding's current state.
    pub fn new(record: &ReplicatedFinding, at: i64, notified_at: i64) -> Self {
        Self { at, notified_at, state: FindingState::from_record(record), incident: None }
    }
}

/// A channel's delivery state: a last-writer-wins map CRDT, keyed by finding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeliveryState {
    findings: BTreeMap<FindingId, DeliveryEntry>,
    /// The `added` time of the configuration whose endpoint returned 410 Gone.
    gone: Option<i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryUpdate {
    #[serde(rename = "threats")]
    pub findings: Vec<(FindingId, DeliveryEntry)>,
    /// The `added` time of the configuration whose endpoint returned 410 Gone.
    pub gone: Option<i64>,
}

/// A failure to parse a state file.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("format {0} is from a later release; this node supports format {FORMAT}")]
    NewerFormat(u32),
    #[error("not a delivery state file")]
    InvalidHeader,
}

impl DeliveryState {
    pub fn get(&self, id: FindingId) -> Option<DeliveryEntry> {
        self.findings.get(&id).copied()
    }

    /// Returns the incidents about which the channel has received a message.
    pub fn sent_incidents(&self) -> BTreeSet<IncidentId> {
        let entries = self.findings.range(..=incident_key(IncidentId::MAX));
        let sent = entries.filter(|(_, entry)| entry.notified_at > 0);
        sent.map(|(key, _)| IncidentId::from_number(key.0 as u64)).collect()
    }

    /// Returns the incidents that the channel has received, and not yet seen closed or merged.
    pub fn open_incidents(&self) -> BTreeSet<IncidentId> {
        let mut open = self.sent_incidents();
        open.retain(|id| !self.findings[&incident_key(*id)].state.is_closed());
        open
    }

    /// Makes an incident pending again.
    pub fn forget_incident(&mut self, id: IncidentId) {
        if let Some(entry) = self.findings.get_mut(&incident_key(id))
            && let Some(incident) = &mut entry.incident
        {
            incident.is_replayed = true;
        }
    }

    /// Makes a finding pending again. The lead of an incident stays its lead, because the alert
    /// that it identifies must still be updated and closed.
    pub fn forget(&mut self, id: FindingId) {
        match self.findings.get_mut(&id).filter(|entry| entry.state.is_lead()) {
            Some(entry) if entry.state.is_closed() => {}
            Some(entry) => {
                entry.notified_at = 0;
                // No finding has this state, since severities start at 1.
                entry.state = FindingState(LEAD);
            }
            None => {
                self.findings.remove(&id);
            }
        }
    }

    /// Returns whether a finding differs from its delivered state.
    pub fn is_pending(&self, record: &ReplicatedFinding) -> bool {
        self.get(record.id)
            .is_none_or(|known| known.state.with_lead(false) != FindingState::from_record(record))
    }

    /// Returns the `added` time of the configuration whose endpoint returned 410 Gone.
    pub const fn gone(&self) -> Option<i64> {
        self.gone
    }

    /// Merges an update. Merging is commutative and idempotent.
    pub fn merge(&mut self, update: &DeliveryUpdate) {
        for (id, entry) in &update.findings {
            let known = self.findings.entry(*id).or_insert(*entry);
            *known = (*known).max(*entry);
        }
        self.gone = self.gone.max(update.gone);
    }

    /// Removes entries of deleted findings that are older than `before`, since a newly joined node
    /// may not know recent findings yet. Returns whether any were removed.
    pub fn prune(&mut self, before: i64, exists: impl Fn(FindingId) -> bool) -> bool {
        let known = self.findings.len();
        self.findings.retain(|id, entry| entry.at >= before || exists(*id));
        self.findings.len() < known
    }

    /// Returns up to `limit` entries after the finding `after`, for a peer.
    pub fn page(&self, after: Option<FindingId>, limit: usize) -> DeliveryUpdate {
        let from = after.map_or(0, |id| id.0.saturating_add(1));
        let findings = self.findings.range(FindingId(from)..).take(limit);
        DeliveryUpdate {
            findings: findings.map(|(id, entry)| (*id, *entry)).collect(),
            gone: self.gone,
        }
    }

    /// Returns the whole state as the content of a state file.
    pub fn text(&self) -> String {
        header() + &self.page(None, usize::MAX).lines()
    }

    /// Parses a file, ignoring a torn last line.
    pub fn read(text: &str) -> Result<Self, Error> {
        let (first, rest) = text.split_once('\n').ok_or(Error::InvalidHeader)?;
        let format = first.strip_prefix(MAGIC).and_then(|rest| rest.trim().parse().ok());
        match format {
            Some(FORMAT) => {}
            Some(later) => return Err(Error::NewerFormat(later)),
            None => return Err(Error::InvalidHeader),
        }

        let mut update = DeliveryUpdate::default();
        let whole = rest.rfind('\n').map_or("", |end| &rest[..end]);
        for line in whole.lines() {
            match line.strip_prefix("gone ") {
                Some(at) => update.gone = update.gone.max(at.parse().ok()),
                None => update.findings.extend(parse_entry(line)),
            }
        }

        let mut delivery = Self::default();
        delivery.merge(&update);
        Ok(delivery)
    }
}

pub fn header() -> String {
    format!("{MAGIC} {FORMAT}\n")
}

/// Parses `FINDING_ID STATE AT NOTIFIED_AT [FINGERPRINT NONCE]`. The state is two hex digits.
fn parse_entry(line: &str) -> Option<(FindingId, DeliveryEntry)> {
    let mut parts = line.split(' ');
    let id = parts.next()?.parse().ok()?;
    let state = FindingState(u8::from_str_radix(parts.next()?, 16).ok()?);
    let at = parts.next()?.parse().ok()?;
    let notified_at = parts.next()?.parse().ok()?;
    let fingerprint = parts.next().and_then(|part| part.parse().ok());
    let nonce = parts.next().and_then(|part| part.parse().ok());
    let incident = fingerprint.zip(nonce).map(|(hash, nonce)| DeliveredIncident::new(hash, nonce));
    Some((id, DeliveryEntry { at, notified_at, state, incident }))
}

impl DeliveryUpdate {
    pub fn is_empty(&self) -> bool {
        self.findings.is_empty() && self.gone.is_none()
    }

    /// Returns the lines that record this update when they are appended to a state file.
    pub fn lines(&self) -> String {
        let mut lines = String::new();
        for (id, DeliveryEntry { at, notified_at, state, incident }) in &self.findings {
            let incident = incident
                .map(|sent| format!(" {} {}", sent.fingerprint, sent.nonce))
                .unwrap_or_default();
            // Writing to a string cannot fail.
            let _ = writeln!(lines, "{id} {:02x} {at} {notified_at}{incident}", state.0);
        }
        if let Some(at) = self.gone {
            let _ = writeln!(lines, "gone {at}");
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::record;
    use coordination::clock::{Replica, Stamp};
    use coordination::findings::{TriageState, TriageUpdate};
    use domain::Timestamp;

    #[test]
    fn state_merges_in_any_order_and_round_trips() {
        let mut record = record("10.0.0.5", Severity::High);
        let state = FindingState::from_record(&record);
        assert_eq!((state.severity(), state.is_closed()), (Severity::High, false));
        let first =
            DeliveryEntry { at: 1, notified_at: 1, state: state.with_lead(true), incident: None };
        let update = DeliveryUpdate { findings: vec![(record.id, first)], gone: None };
        let mut delivery = DeliveryState::default();
        assert!(delivery.is_pending(&record));
        delivery.merge(&update);
        assert!(!delivery.is_pending(&record));
        let mut triage = TriageState::default();
        let stamp = Stamp {
            wall: Timestamp::from_micros(1),
            counter: 0,
            replica: Replica { node: 1, incarnation: 1 },
        };
        triage.apply(
            &TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() },
            stamp,
        );
        record.merge_triage(&triage);
        assert!(delivery.is_pending(&record) && FindingState::from_record(&record).is_closed());
        let later = DeliveryEntry::new(&record, 2, 1);
        let later = DeliveryUpdate { findings: vec![(record.id, later)], gone: Some(7) };
        let mut other = DeliveryState::default();
        other.merge(&later);
        other.merge(&update);
        delivery.merge(&later);
        assert_eq!(delivery, other);
        let text = delivery.text();
        assert_eq!(DeliveryState::read(&text).unwrap(), delivery);
        // A torn line is ignored, and a newer format is rejected.
        let cut = format!("{text}{}", &text[text.len() - 5..text.len() - 1]);
        assert_eq!(DeliveryState::read(&cut).unwrap(), delivery);
        assert!(matches!(DeliveryState::read("watchfire told 2\n"), Err(Error::NewerFormat(2))));
        assert!(DeliveryState::read("something\n").is_err());
        assert!(!delivery.prune(3, |_| true));
        assert_eq!(delivery.findings.len(), 1);
        assert!(delivery.prune(3, |_| false));
        assert_eq!(delivery.findings.len(), 0);
    }
}
