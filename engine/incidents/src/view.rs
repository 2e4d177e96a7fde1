//! Incidents as their readers see them.

use crate::IncidentId;
use crate::grouping::Precedence;
use crate::investigation::{self, Investigation};
use crate::record::ClosingReason;
use coordination::clock::Stamp;
use coordination::findings::TriageStatus;
use domain::party::Role;
use domain::{FindingClass, FindingId, Incident, Severity, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The ages at which an incident falls behind the more recent ones of its severity.
const AGE_STEPS_DAYS: [f64; 4] = [1.0, 7.0, 30.0, 365.0];

/// The longest time for which a notice waits for an investigation.
const MAX_NOTICE_DELAY_SECS: f64 = 10.0;

/// An incident with its triage state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IncidentRecord {
    pub id: IncidentId,
    /// Describes the open findings, or all findings once the incident is closed.
    pub summary: Incident,
    /// The closed findings of an incident that is not closed.
    pub closed_findings: Vec<FindingId>,
    /// The IDs of the incidents that were merged into this one.
    pub aliases: Vec<IncidentId>,
    /// What the findings were or are grouped by.
    pub keys: Vec<IncidentId>,
    /// The latest closed incident with one of the same keys.
    pub previous: Option<IncidentId>,
    pub status: TriageStatus,
    /// There are several after concurrent assignments, until the next one.
    pub assignees: Vec<Text>,
    pub closing_reason: Option<ClosingReason>,
    /// When the incident was detected, by the wall clock. The summary has the times of its events.
    pub opened_at: Timestamp,
    /// When a person first assigned it or changed its status.
    pub acknowledged_at: Option<Timestamp>,
    pub contained_at: Option<Timestamp>,
    pub closed_at: Option<Timestamp>,
    /// The comments that are not erased.
    pub comments: u64,
    /// The risk score of the summary's findings, without decay or upper limit.
    pub risk: f64,
    /// The probability of a true positive, if analysts have labelled every kind of its findings.
    pub relevance: Option<f32>,
    /// The open findings that resemble false positives.
    pub noise: Vec<FindingId>,
    /// This field and the next are encoded after the record, which is positional.
    #[serde(skip)]
    pub annotations: Annotations,
    #[serde(skip)]
    pub details: Details,
    /// It is too large for a list, and is sent only on request.
    #[serde(skip)]
    pub investigation: Option<Investigated>,
}

/// The latest investigation of an incident.
#[derive(Clone, Debug, PartialEq)]
pub struct Investigated {
    pub result: Arc<Investigation>,
    /// When the result last changed.
    pub stamp: Stamp,
}

impl IncidentRecord {
    pub fn is_closed(&self) -> bool {
        self.status == TriageStatus::Closed
    }

    /// Returns whether the incident is left out of the queue: it is all noise, and nobody works on
    /// it. Noise is never critical, but several findings together can be.
    pub fn is_folded(&self) -> bool {
        self.noise.len() == self.summary.findings.len()
            && self.status == TriageStatus::Open
            && self.assignees.is_empty()
            && self.summary.severity < Severity::Critical
    }

    /// Returns whether it is failed guessing and scanning of at most low severity.
    pub fn is_minor_background(&self) -> bool {
        self.details.is_background && self.summary.severity <= Severity::Low
    }

    /// Returns whether it needs an investigation, and has had none since it last changed.
    pub fn awaits_investigation(&self) -> bool {
        let is_current =
            |own: &Investigated| own.result.basis == investigation::basis(&self.summary);
        investigation::is_needed(&self.summary)
            && !self.details.is_background
            && !self.investigation.as_ref().is_some_and(is_current)
    }

    /// Returns the start of the quiet period after which it closes by itself. Only minor
    /// background does so, and only while no person has acted on it or on one of its findings.
    pub fn quiet_since(&self) -> Option<Timestamp> {
        self.details.untouched_since.filter(|_| self.is_minor_background() && !self.is_closed())
    }

    /// Returns the incident as it is after closing by itself.
    #[must_use]
    pub fn settled(self, at: Timestamp) -> Self {
        Self {
            status: TriageStatus::Closed,
            closed_at: Some(at),
            noise: Vec::new(),
            details: Details { is_settled: true, ..self.details },
            ..self
        }
    }

    /// Returns the titles of the attack chains among the reasons for the incident's severity.
    pub fn chains(&self) -> BTreeSet<&str> {
        self.annotations.chains.iter().map(Text::as_str).collect()
    }

    /// Lists its tickets with their channels, as in `SOC-12 (jira)`.
    pub fn ticket_list(&self) -> String {
        let tickets = self.details.tickets.iter();
        Vec::from_iter(tickets.map(|(channel, number)| format!("{number} ({channel})"))).join(", ")
    }

    /// Returns the rank within a severity. Without labels, an attack is as likely as not.
    pub(crate) fn priority(&self) -> f64 {
        self.risk * f64::from(self.relevance.unwrap_or(0.5))
    }

    /// Returns all findings, the open ones first.
    pub fn findings(&self) -> impl Iterator<Item = FindingId> {
        self.summary.findings.iter().chain(&self.closed_findings).copied()
    }
}

/// All incidents: the queue, the folded ones and the closed ones. Each part is ordered by severity,
/// with the background last, and then by recency, intrusions first, and risk times relevance.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct IncidentList {
    /// Differs between lists with different incidents, histories or comments.
    pub version: u64,
    pub incidents: Vec<IncidentRecord>,
}

impl IncidentList {
    /// Links each incident to its predecessor, and sorts the list.
    pub fn arrange(&mut self, now: Timestamp) {
        self.link_previous();

        // Ages count from the newest activity, so the order changes only when the findings do.
        let times = self.incidents.iter().map(|incident| incident.summary.last_seen.min(now));
        let newest = times.max().unwrap_or(now);
        self.incidents.sort_by_cached_key(|incident| {
            let summary = &incident.summary;
            let part = (incident.is_closed(), incident.is_folded());
            let precedence = incident.details.precedence;
            let age = newest.since(summary.last_seen);
            let staleness = AGE_STEPS_DAYS.partition_point(|days| age > days * 86_400.0);
            let urgency =
                (Reverse(summary.severity), precedence == Precedence::Background, staleness);
            (part, urgency, Reverse((precedence, incident.priority().to_bits())), rank(summary))
        });
    }

    /// Points each incident to the latest closed one before it that shares a key.
    fn link_previous(&mut self) {
        self.incidents.sort_by_cached_key(|incident| {
            (incident.opened_at, !incident.is_closed(), incident.id)
        });

        let mut latest_closed = BTreeMap::new();
        for incident in &mut self.incidents {
            incident.previous =
                incident.keys.iter().find_map(|key| latest_closed.get(key).copied());
            if incident.is_closed() {
                latest_closed.extend(incident.keys.iter().map(|key| (*key, incident.id)));
            }
        }
    }

    /// Returns the incidents that are not closed.
    pub fn open(&self) -> impl Iterator<Item = &IncidentRecord> + Clone {
        self.incidents.iter().take_while(|incident| !incident.is_closed())
    }

    /// Returns the incidents that need an analyst: those that are neither closed nor folded.
    pub fn queue(&self) -> impl Iterator<Item = &IncidentRecord> + Clone {
        self.open().take_while(|incident| !incident.is_folded())
    }

    /// Finds the incident for any ID that was shown: its own, an alias, an ID that another node
    /// replaced, or one of release 0.1.0, which stands for the latest incident with that key.
    pub fn resolve(&self, id: IncidentId) -> Option<&IncidentRecord> {
        let all = || self.incidents.iter();
        let with_key = all().filter(|incident| incident.keys.contains(&id));
        all()
            .find(|incident| incident.id == id || incident.aliases.contains(&id))
            .or_else(|| with_key.max_by_key(|incident| (!incident.is_closed(), incident.opened_at)))
            .or_else(|| {
                all().find(|incident| incident.findings().any(|finding| id.has_anchor(finding)))
            })
    }

    /// Returns the incident that has taken the place of each of `ids`, after a merge or because
    /// another node chose its ID. IDs that are still in use, or were deleted, have none.
    pub fn successors(
        &self,
        mut ids: BTreeSet<IncidentId>,
    ) -> BTreeMap<IncidentId, &IncidentRecord> {
        let mut successors = BTreeMap::new();
        for incident in &self.incidents {
            ids.remove(&incident.id);
            for alias in &incident.aliases {
                if ids.remove(alias) {
                    successors.insert(*alias, incident);
                }
            }
        }
        if ids.is_empty() {
            return successors;
        }

        for incident in &self.incidents {
            for finding in incident.findings() {
                let later = ids.range(IncidentId::first(finding)..);
                let anchored = later.take_while(|id| id.has_anchor(finding));
                successors.extend(anchored.map(|id| (*id, incident)));
            }
        }
        successors
    }

    /// Returns the investigation of the incident that `id` resolves to.
    pub fn investigation(&self, id: IncidentId) -> Option<Arc<Investigation>> {
        Some(Arc::clone(&self.resolve(id)?.investigation.as_ref()?.result))
    }

    /// Returns whether the first notice about an incident should wait, because its investigation
    /// may be about to show that it is part of an earlier break-in.
    pub fn may_join_another(&self, incident: &IncidentRecord, now: Timestamp) -> bool {
        let is_earlier_break_in = |other: &IncidentRecord| {
            (other.summary.first_seen, other.id) < (incident.summary.first_seen, incident.id)
                && other.summary.severity >= Severity::Medium
                && other.summary.parties.iter().any(|party| party.role == Role::Compromised)
        };
        // Whoever guesses a password has a way in of their own.
        incident.summary.class != FindingClass::BruteForce
            && incident.investigation.is_none()
            && incident.awaits_investigation()
            && now.since(incident.opened_at) < MAX_NOTICE_DELAY_SECS
            && self.open().any(is_earlier_break_in)
    }

    pub fn of_finding(&self, finding: FindingId) -> Option<&IncidentRecord> {
        self.incidents.iter().find(|incident| incident.findings().any(|id| id == finding))
    }
}

/// The tags and attack chains of an incident, and whether an analyst has chosen its severity.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Annotations {
    pub tags: BTreeSet<Text>,
    /// Set while the summary has the severity that an analyst chose.
    pub detected_severity: Option<Severity>,
    /// The titles of the attack chains that escalate the summary's findings.
    pub chains: BTreeSet<Text>,
}

/// An incident's place among the others, and what other systems know about it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Details {
    pub precedence: Precedence,
    /// Whether all of its findings are failed guessing and scanning from outside.
    pub is_background: bool,
    /// The time at which its last finding arrived, unless a person has acted on it.
    pub untouched_since: Option<Timestamp>,
    /// The number of its ticket in each notification channel that has opened one.
    pub tickets: BTreeMap<Text, Text>,
    /// The IDs of the playbook runs that have started for it.
    pub runs: Vec<Text>,
    /// Whether it has closed by itself, and is kept only on disk.
    pub is_settled: bool,
}

/// Orders incidents by descending severity, score and count.
pub(crate) fn rank(incident: &Incident) -> impl Ord + use<> {
    // Scores are never negative, so their bits have the same order.
    (Reverse((incident.severity, incident.score.to_bits(), incident.count)), incident.id.clone())
}
