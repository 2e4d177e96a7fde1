//! Background that has closed by itself.
//!
//! An incident of only minor background settles after a *quiet period* without a new finding, if no
//! person has acted on it. It then leaves a node's memory together with its findings, their filings
//! and its records. It *thaws*, which reverses that, when any of them changes.
//!
//! A [`SettledIncident`] is a CRDT, so nodes that settled different parts of it converge.

use crate::record::{Record, encode};
use crate::{Derivation, IncidentId, IncidentRecord, Records, Settings, combine};
use coordination::clock::Stamp;
use coordination::findings::{ReplicatedFinding, TriageState, TriageStatus};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::{Filing, Filings, FindingId, Timestamp};
use erasure::Erasures;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::str::FromStr;

/// The time without a new finding after which background settles.
#[derive(Clone, Copy, Debug, PartialEq, SmartDefault)]
pub struct QuietPeriod {
    /// Infinite if background never settles.
    #[default(7.0 * 86_400.0)]
    pub secs: f64,
}

/// A text that denotes no [`QuietPeriod`].
#[derive(Debug, thiserror::Error)]
#[error("{0:?} is not a quiet period: use a duration such as 7d or 12h, or `never`")]
pub struct InvalidQuietPeriod(String);

impl FromStr for QuietPeriod {
    type Err = InvalidQuietPeriod;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "never" {
            return Ok(Self { secs: f64::INFINITY });
        }
        let days_of_24_hours = jiff::SpanRelativeTo::days_are_24_hours();
        let span = text.parse::<jiff::Span>().and_then(|span| span.to_duration(days_of_24_hours));
        let period = span.ok().filter(jiff::SignedDuration::is_positive);
        let period = period.ok_or_else(|| InvalidQuietPeriod(text.into()))?;
        Ok(Self { secs: period.as_secs_f64() })
    }
}

/// A finding of a settled incident, as it was while it was open.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SettledFinding {
    pub record: ReplicatedFinding,
    pub filing: Option<Filing>,
}

impl SettledFinding {
    /// Presents the finding to readers. The closing must not be replicated: it would thaw it.
    #[must_use]
    pub fn closed(mut self, at: Timestamp) -> Self {
        let mut triage = TriageState::default();
        triage.status.set(TriageStatus::Closed, Stamp { wall: at, ..Stamp::default() });
        self.record.merge_triage(&triage);
        self
    }

    fn join(&mut self, other: Self) {
        // Only a forged record has another entity under the same ID, and it changes nothing.
        let _ = self.record.join(&other.record);
        if let Some(filing) = other.filing {
            self.filing.get_or_insert_default().join(&filing);
        }
    }
}

/// All that is kept of a settled incident.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SettledIncident {
    pub id: IncidentId,
    /// The time at which its last finding arrived.
    pub filed_at: Timestamp,
    pub settled_at: Timestamp,
    /// The incident's records, apart from memberships, in the order of their keys.
    pub history: Vec<Record>,
    /// In the order of their IDs.
    pub findings: Vec<SettledFinding>,
}

impl SettledIncident {
    /// Merges another version, or another part, of the same incident.
    pub fn join(&mut self, other: Self) {
        self.filed_at = self.filed_at.max(other.filed_at);
        self.settled_at = self.settled_at.max(other.settled_at);

        let history: Records = self.history.drain(..).chain(other.history).collect();
        self.history.extend(history.iter().map(|(_, record)| record.clone()));

        let mut findings = BTreeMap::<FindingId, SettledFinding>::new();
        for finding in self.findings.drain(..).chain(other.findings) {
            match findings.entry(finding.record.id) {
                Entry::Occupied(known) => known.into_mut().join(finding),
                Entry::Vacant(place) => _ = place.insert(finding),
            }
        }
        self.findings.extend(findings.into_values());
    }

    /// Removes what `erasures` cover, and returns whether that has changed anything.
    pub fn erase(&mut self, erasures: &Erasures) -> bool {
        let mut is_changed = false;
        self.findings.retain_mut(|finding| {
            let mut filing = finding.filing.clone();
            filing.iter_mut().for_each(|filing| erasures.filter_filing(filing));
            let kept = finding.record.without_erased(erasures);
            let kept = kept.map(|record| SettledFinding { record, filing });

            is_changed |= kept.as_ref() != Some(finding);
            kept.map(|kept| *finding = kept).is_some()
        });
        is_changed
    }

    /// Returns a hash that is equal on nodes with the same version.
    pub fn digest(&self) -> u64 {
        let head = hash_bytes(&encode(&(self.filed_at, self.settled_at, &self.history)));
        self.findings.iter().fold(head, |digest, own| mix64(digest) ^ hash_bytes(&encode(own)))
    }

    pub fn finding_ids(&self) -> impl Iterator<Item = FindingId> {
        self.findings.iter().map(|finding| finding.record.id)
    }

    /// Returns its ID, and those of the incidents that were merged into it.
    pub fn ids(&self) -> Vec<IncidentId> {
        let mut ids: Vec<_> = self.history.iter().map(Record::incident).chain([self.id]).collect();
        ids.sort();
        ids.dedup();
        ids
    }

    pub fn filings(&self) -> Filings {
        let filed = |finding: &SettledFinding| Some((finding.record.id, finding.filing.clone()?));
        self.findings.iter().filter_map(filed).collect()
    }

    /// Returns the records that the incident has when it thaws. They are the same on all nodes.
    pub fn records(&self) -> Vec<Record> {
        let stamp = Stamp { wall: self.filed_at, ..Stamp::default() };
        let memberships = self.finding_ids().map(|id| Record::membership(id, self.id, stamp));
        memberships.chain(self.history.iter().cloned()).collect()
    }

    /// Derives the incident on its own, which background allows.
    pub fn derive(&self) -> Derivation {
        let close = |finding: &SettledFinding| {
            SettledFinding { record: finding.record.clone(), filing: None }.closed(self.settled_at)
        };
        let closed: Vec<_> = self.findings.iter().map(|finding| close(finding).record).collect();
        let settings = Settings { records_growth: false, ..Settings::default() };
        let records = self.records().into_iter().collect();
        let stamp = Stamp { wall: self.settled_at, ..Stamp::default() };
        Derivation::with_settings(&closed, &self.filings(), settings, records, stamp)
    }

    /// Returns the incident as readers see it, or `None` if no finding is left.
    pub fn describe(&self) -> Option<IncidentRecord> {
        let parts = self.derive().list.incidents;
        let first = parts.first()?.clone();
        let mut summary = combine(parts.into_iter().map(|part| part.summary).collect())?;
        summary.id = self.id.into();

        let incident = IncidentRecord { id: self.id, summary, acknowledged_at: None, ..first };
        Some(incident.settled(self.settled_at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quiet_period_is_a_positive_duration_or_never() {
        let secs = |text: &str| text.parse::<QuietPeriod>().ok().map(|period| period.secs);

        assert_eq!(secs("7d"), Some(QuietPeriod::default().secs));
        assert_eq!(secs("90s"), Some(90.0));
        assert_eq!(secs("never"), Some(f64::INFINITY));
        assert_eq!([secs("0s"), secs("-1d"), secs("7"), secs("")], [None; 4]);
    }
}
