//! Records in an incident's history that it has grown, or that new evidence has overtaken an
//! analyst's decision. All nodes write such an entry under the same key.
//!
//! `after(a, b)` returns the stamp `a`, advanced past `b` if necessary. The entries have `None` as
//! their author, as no analyst made them.

use crate::filing::Findings;
use crate::grouping::Extent;
use crate::record::{Change, Record, after};
use crate::{Derivation, IncidentId, IncidentRecord, Reach};
use coordination::clock::Stamp;
use coordination::findings::{TriageState, TriageStatus};
use domain::{Finding, Severity};
use std::collections::BTreeMap;

/// An incident that is marked as contained.
struct Containment<'a> {
    since: Stamp,
    findings: Vec<&'a Finding>,
}

impl Derivation {
    /// Returns the entries for the incidents that have a higher severity, a new tactic or a new
    /// victim.
    pub(crate) fn growths(&self, findings: &Findings<'_>, stamp: Stamp) -> Vec<Record> {
        let entry = |incident: &IncidentRecord| {
            let log = self.journal.logs.get(&incident.id)?;
            let evidence = incident
                .findings()
                .map(|id| findings[&id])
                .filter(|finding| !self.assessment.escalations.is_demoted(finding));
            let reach = Reach::new(incident.summary.severity, evidence);
            // Stop unless the reach exceeds the recorded one.
            log.reach().extend(&reach)?;

            let last = log.entries.iter().rfind(|entry| matches!(entry.change, Change::Reached(_)));
            let stamp = last.map_or(stamp, |last| after(stamp, last.stamp));
            Some(Record::entry(incident.id, stamp, None, Change::Reached(reach)))
        };
        self.list
            .incidents
            .iter()
            .filter(|incident| !incident.is_closed())
            .filter_map(entry)
            .collect()
    }

    /// Returns the entries for findings that new evidence has reopened.
    pub(crate) fn reopenings(&self) -> impl Iterator<Item = Record> {
        self.triage.iter().filter_map(|(finding, triage)| {
            let stamp = triage.reopened_at()?;
            let incident = self.records.membership(*finding)?.val;
            let change = Change::Status { status: TriageStatus::Open, reason: None, findings: 1 };
            Some(Record::entry(incident, stamp, None, change))
        })
    }

    /// Returns the entries that clear "contained" on the incidents that have grown since.
    pub(crate) fn failed_containments(&self, findings: &Findings<'_>) -> Vec<Record> {
        let mut contained = BTreeMap::<IncidentId, Containment<'_>>::new();
        for (id, log) in &self.journal.logs {
            if let Some(since) = log.contained_at() {
                contained.insert(*id, Containment { since, findings: Vec::new() });
            }
        }
        if contained.is_empty() {
            return Vec::new();
        }
        for finding in findings.values() {
            if let Some(containment) = contained.get_mut(&self.incident_of(finding.id)) {
                containment.findings.push(finding);
            }
        }

        contained
            .into_iter()
            .filter_map(|(id, Containment { since, findings })| {
                let stamp = after(self.grown_at(&findings, since)?, since);
                Some(Record::entry(id, stamp, None, Change::Contained(false)))
            })
            .collect()
    }

    /// Gives the incidents the severities that analysts chose. New evidence ends a lower severity,
    /// as it ends a containment; the entries that record this are returned.
    pub(crate) fn override_severities(&mut self, findings: &Findings<'_>) -> Vec<Record> {
        let mut incidents = std::mem::take(&mut self.list.incidents);
        let mut lapses = Vec::new();
        for incident in &mut incidents {
            let Some(log) = self.journal.logs.get(&incident.id) else { continue };
            let latest =
                log.entries.iter().rfind(|entry| matches!(entry.change, Change::Severity { .. }));
            let Some(entry) = latest else { continue };
            let Change::Severity { chosen: Some(chosen), detected: seen } = entry.change else {
                continue;
            };

            let detected = incident.summary.severity;
            let members: Vec<&Finding> = incident.findings().map(|id| findings[&id]).collect();
            let escalated_at = (detected > seen).then_some(entry.stamp);
            match self.grown_at(&members, entry.stamp).or(escalated_at) {
                Some(grown_at) if chosen < detected && !incident.is_closed() => {
                    let change = Change::Severity { chosen: None, detected };
                    let stamp = after(grown_at, entry.stamp);
                    lapses.push(Record::entry(incident.id, stamp, None, change));
                }
                _ => {
                    incident.summary.severity = chosen;
                    incident.annotations.detected_severity = Some(detected);
                }
            }
        }
        self.list.incidents = incidents;
        lapses
    }

    /// Returns when an incident with these findings first exceeded what an analyst decided on.
    fn grown_at(&self, findings: &[&Finding], decided_at: Stamp) -> Option<Stamp> {
        // An analyst's action pins the incident's findings, so the pinned ones were known.
        let marker = |finding: &Finding| Some(self.records.membership(finding.id)?.marker);
        let is_known = |finding: &&Finding| marker(finding).is_some_and(|marker| marker.is_pinned);
        let known = Extent::of(findings.iter().copied().filter(is_known));

        let grown_at = |finding: &&Finding| {
            // Low findings and background, such as scans from outside, overturn no decision.
            if finding.severity < Severity::Medium
                || self.assessment.escalations.is_demoted(finding)
            {
                return None;
            }
            if known.is_exceeded_by(finding) {
                return Some(marker(finding)?.stamp);
            }
            let overtaken_at = self.triage.get(&finding.id).and_then(TriageState::overtaken_at);
            overtaken_at.filter(|stamp| *stamp >= decided_at)
        };
        findings.iter().filter(|finding| self.is_open(finding.id)).filter_map(grown_at).min()
    }
}
