//! The incidents and the triage state in the store of `detect`, which has a single writer.
//!
//! This reuses the cluster's types, in which each triage field carries a *stamp* and the later
//! stamp wins. A *reopening* takes back an analyst's decision when a finding gains new evidence.

use crate::Outcome;
use crate::limits::MAX_STEPS;
use coordination::clock::Stamp;
use coordination::findings::{
    ReplicatedFinding, SourceCount, TriageState, TriageStatus, TriageUpdate,
};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::timeline::Step;
use domain::{Finding, FindingId, Label, Severity, Text, Timestamp, codec};
use incidents::investigation::Investigation;
use incidents::{Action, Derivation, IncidentId, Record, Records};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use store::{Result, Store, StoreView};

/// Returns a stamp without a node, which a single writer does not need.
fn stamp(wall: Timestamp) -> Stamp {
    Stamp { wall, ..Stamp::default() }
}

/// The evidence that a finding had when an analyst last decided on it.
#[derive(Serialize, Deserialize)]
struct ReviewedEvidence {
    severity: Severity,
    /// Hashes, so that an erased name does not survive here.
    victims: BTreeSet<u64>,
}

impl ReviewedEvidence {
    fn of(record: &ReplicatedFinding) -> Self {
        let victims = record.victims().map(|victim| hash_bytes(victim.as_bytes())).collect();
        Self { severity: record.severity, victims }
    }

    /// Returns whether the finding has neither become more severe nor gained a victim since.
    fn covers(&self, record: &ReplicatedFinding) -> bool {
        record.severity <= self.severity && Self::of(record).victims.is_subset(&self.victims)
    }
}

/// The labels and other triage state of a store's findings.
pub struct LocalTriage {
    states: BTreeMap<FindingId, TriageState>,
    reviewed: BTreeMap<FindingId, ReviewedEvidence>,
}

impl LocalTriage {
    pub fn read(view: &StoreView) -> Result<Self> {
        let mut states: BTreeMap<FindingId, TriageState> = view.triage_states()?;
        for label in view.labels()? {
            let state = states.entry(label.finding).or_default();
            state.classification.set(Some(label.classification), stamp(label.given));
        }
        Ok(Self { states, reviewed: view.reviewed_evidence()? })
    }

    /// Converts a stored finding to the form that a cluster replicates. As in a cluster, new
    /// evidence and events after its closing reopen it.
    pub fn record(&self, finding: &Finding) -> ReplicatedFinding {
        // A cluster counts verdicts by source position. Here, one placeholder source has them all.
        let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: finding.count };
        let mut record = ReplicatedFinding::from_finding(finding, count);
        let Some(state) = self.states.get(&finding.id) else { return record };

        record.merge_triage(state);
        if self.reviewed.get(&finding.id).is_some_and(|reviewed| !reviewed.covers(&record)) {
            record.merge_triage(&state.reopening());
        }
        if record.needs_reopening() {
            let mut reopened = TriageState::default();
            reopened.status.set(TriageStatus::Open, stamp(record.last_seen));
            record.merge_triage(&reopened);
        }
        record
    }
}

pub(crate) fn save(store: &Store, records: &[Record]) -> Result<()> {
    if records.is_empty() {
        return Ok(());
    }
    store.put_incident_records(records.iter().map(|record| (record.key(), record)))
}

/// Files the store's new findings, and returns all incidents.
pub fn snapshot(store: &Store, now: Timestamp) -> Result<Derivation> {
    let view = store.view()?;
    let triage = LocalTriage::read(&view)?;
    let mut findings = Vec::new();
    view.for_each_finding(|finding| findings.push(triage.record(&finding)))?;
    let records: Records = view.incident_records::<Record>()?.into_iter().collect();

    let mut snapshot = Derivation::new(&findings, &view.filings()?, records, stamp(now));
    save(store, &snapshot.changes)?;
    // A record is obsolete if its finding or incident is missing. In a cluster, those may still be
    // in transit, but here `detect` has deleted them, so the record can go at once.
    store.remove_incident_records(&snapshot.obsolete().into_iter().collect::<Vec<_>>())?;
    snapshot.changes.clear();
    snapshot.list.version = list_version(&snapshot);
    Ok(snapshot)
}

/// Like [`snapshot`], after storing each investigation with the incident of its anchor.
pub fn snapshot_with(
    store: &Store,
    investigations: &[Investigation],
    now: Timestamp,
) -> Result<Derivation> {
    let before = snapshot(store, now)?;
    if investigations.is_empty() {
        return Ok(before);
    }

    let record = |result: &Investigation| {
        let incident = before.list.of_finding(result.anchor)?;
        Some(Record::investigation(incident.id, stamp(now), result.clone()))
    };
    save(store, &Vec::from_iter(investigations.iter().filter_map(record)))?;
    snapshot(store, now)
}

/// Returns a hash of the records and of every incident.
fn list_version(snapshot: &Derivation) -> u64 {
    let mut version = snapshot.digest();
    for incident in snapshot.list.incidents.iter() {
        let encoded = codec::encode(1, incident).unwrap_or_default();
        version = mix64(version) ^ hash_bytes(&encoded);
    }
    version
}

/// Returns the steps of as many of `findings` as fit into a response.
pub fn steps(view: &StoreView, findings: &[FindingId]) -> Result<Vec<Step>> {
    let mut steps = Vec::new();
    for id in findings.iter().take(MAX_STEPS) {
        steps.extend(view.outline(*id)?.steps);
        if steps.len() >= MAX_STEPS {
            break;
        }
    }
    steps.truncate(MAX_STEPS);
    Ok(steps)
}

/// Carries out an action on an incident.
pub fn act(
    store: &Store,
    id: IncidentId,
    action: &Action,
    author: &Text,
    now: Timestamp,
) -> Result<std::result::Result<Outcome, incidents::Error>> {
    let effects = match snapshot(store, now)?.plan(id, action, author, stamp(now)) {
        Ok(effects) => effects,
        Err(error) => return Ok(Err(error)),
    };

    // As in a cluster, the findings' updates are dated after the action's history entries.
    let entry_times = effects.records.iter().filter_map(|record| match record {
        Record::Entry(entry) => Some(entry.stamp.wall),
        _ => None,
    });
    update_findings(store, &effects.findings, entry_times.fold(now, Timestamp::max))?;
    save(store, &effects.records)?;
    Ok(Ok(Outcome::of(&effects)))
}

/// Applies triage updates. A classification is stored as a label, with the finding's examples.
pub fn update_findings(
    store: &Store,
    updates: &[(FindingId, TriageUpdate)],
    now: Timestamp,
) -> Result<()> {
    let view = store.view()?;
    let triage = LocalTriage::read(&view)?;
    let mut changed = BTreeMap::<FindingId, TriageState>::new();
    let mut reviewed = BTreeMap::new();

    for (id, update) in updates {
        // In an update, `None` leaves the classification as it is, and `Some(None)` withdraws it.
        if update.classification == Some(None) {
            store.remove_label(*id)?;
        }
        let Some(finding) = view.finding(*id)? else { continue };
        let record = triage.record(&finding);
        reviewed.insert(*id, ReviewedEvidence::of(&record));

        // The record's state includes any reopening, which must outlast this review.
        let state =
            changed.entry(*id).or_insert_with(|| record.triage().cloned().unwrap_or_default());
        // Classifications are stored as labels only, so take this one out of the state. If a
        // reopening has withdrawn it, its label must go too.
        let was_label_withdrawn = std::mem::take(&mut state.classification).get() == Some(&None);
        if was_label_withdrawn {
            store.remove_label(*id)?;
        }
        if let Some(Some(classification)) = update.classification {
            let examples = view.examples(*id)?;
            let class = finding.class;
            store.put_label(&Label {
                finding: *id,
                class,
                classification,
                given: now,
                examples,
            })?;
        }

        // A change must follow the finding's events and the last change, whatever the clock says.
        let after_events = stamp(finding.last_seen.max(now));
        let last = state.last_stamp().unwrap_or_default();
        let after_last = Stamp { counter: last.counter + 1, ..stamp(last.wall) };
        let rest = TriageUpdate { classification: None, ..update.clone() };
        state.apply(&rest, after_events.max(after_last));
    }
    store.put_triage_states(&changed, &reviewed)
}
