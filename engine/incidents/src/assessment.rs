//! Weighs the findings before they are grouped: relevance, escalations and risk.

use crate::Records;
use coordination::findings::{ReplicatedFinding, TriageState, TriageStatus};
use detection::incidents::{Benign, Escalations};
use detection::rules::Chains;
use domain::{Classification, Filings, Finding, FindingId, Timestamp};
use risk::relevance::Estimates;
use risk::{RiskIndex, TriagedFinding};
use std::collections::BTreeMap;

/// The escalations and relevance of the findings, and the risk of their entities.
#[derive(Debug, Default)]
pub struct Assessment {
    pub escalations: Escalations,
    pub risk: RiskIndex,
    relevance: Estimates,
}

impl Assessment {
    pub(crate) fn new<'a>(
        findings: &[&'a Finding],
        (filings, chains): (&Filings, &Chains),
        (triage, records): (&BTreeMap<FindingId, TriageState>, &Records),
        now: Timestamp,
    ) -> Self {
        let label = |it: &Finding| triage.get(&it.id)?.classification.get().copied().flatten();
        let labelled = findings
            .iter()
            .filter_map(|&it| label(it).map(|label| (it, label == Classification::TruePositive)));
        let unlabelled = findings.iter().copied().filter(|it| label(it).is_none());
        let (labelled, mut benign) = (labelled.collect::<Vec<_>>(), Benign::default());
        benign.false_positives.extend(labelled.iter().filter(|it| !it.1).map(|it| it.0.id));
        let mut relevance = Estimates::new(labelled, unlabelled, filings);
        benign.noise.extend(relevance.noise());
        // A closed attack still happened, so it remains a cause.
        let mut escalations = Escalations::new(findings, filings, chains, &benign);
        benign
            .noise
            .extract_if(.., |id| escalations.involves(*id))
            .for_each(|id| relevance.unfold(id));
        let overridden = triage.iter().filter(|(_, state)| state.current_severity().is_some());
        overridden.for_each(|(id, _)| escalations.remove(*id));
        let triaged = |finding: &'a Finding| {
            let status = triage.get(&finding.id).map(|it| &it.status);
            let closed = status.filter(|it| it.get() == Some(&TriageStatus::Closed));
            TriagedFinding {
                finding,
                filed_at: records.membership(finding.id).map_or(now, |it| it.marker.stamp.wall),
                closed_at: closed.and_then(|it| Some(it.stamp()?.wall)),
                is_benign: benign.contains(finding.id),
            }
        };
        let all: Vec<TriagedFinding<'_>> = findings.iter().copied().map(triaged).collect();
        Self { risk: RiskIndex::new(&all, filings, &escalations, now), escalations, relevance }
    }

    pub fn is_noise(&self, finding: FindingId) -> bool {
        self.relevance.get(finding).is_some_and(|it| it.is_noise)
    }

    /// Returns whether a finding is noise, or is newer than this assessment and could be.
    pub fn may_be_noise(&self, record: &ReplicatedFinding) -> bool {
        let is_unassessed = || {
            record.classification().is_none() && self.relevance.has_noisy_kind(&record.to_finding())
        };
        self.relevance.get(record.id).map_or_else(is_unassessed, |it| it.is_noise)
    }

    /// Returns the highest relevance of some findings, if all of them have an estimate.
    pub(crate) fn relevance(&self, findings: &[FindingId]) -> Option<f32> {
        let mut all = findings.iter().map(|id| Some(self.relevance.get(*id)?.probability));
        all.try_fold(0.0, |max: f32, it| Some(max.max(it?)))
    }
}

#[cfg(test)]
mod tests;
