//! Weighs the findings before they are grouped: relevance, escalations and risk.
//!
//! Relevance is the estimated probability of a true positive.

use crate::Records;
use crate::grouping::{Benign, Escalations};
use crate::investigation::Investigation;
use crate::risk::relevance::Estimates;
use crate::risk::{RiskIndex, TriagedFinding};
use crate::settings::Settings;
use crate::triage::{Triage, label};
use coordination::findings::{ReplicatedFinding, TriageState, TriageStatus};
use domain::{Classification, Filings, Finding, FindingId, Timestamp};
use std::sync::Arc;

/// The escalations and relevance of the findings, and the risk of their entities.
#[derive(Clone, Debug, Default)]
pub struct Assessment {
    pub escalations: Arc<Escalations>,
    pub risk: Arc<RiskIndex>,
    pub(crate) relevance: Arc<Estimates>,
}

impl Assessment {
    /// Estimates the relevance of `all` findings, and escalates those in `context`, which must hold
    /// all that can affect each other. The risk is left to [`Self::index_risk`].
    pub(crate) fn new(
        all: &[&Finding],
        context: &[&Finding],
        filings: &Filings,
        triage: &Triage,
        investigations: &[&Investigation],
        settings: Settings<'_>,
    ) -> Self {
        let (mut relevance, benign) = estimate_relevance(all, filings, triage);
        // Closed findings are included: the attack still happened, and can escalate others.
        let mut escalations = Escalations::new(context, filings, settings.chains, &benign);
        escalations.background_severity = settings.background_severity;
        let mut credible = context.to_vec();
        credible.retain(|finding| !benign.false_positives.contains(&finding.id));
        escalations.follow_visits(&credible, filings, investigations);

        // A finding that takes part in an escalation is not noise after all. `unfold` returns it to
        // the analysts' queue with a neutral estimate.
        for id in benign.noise.into_iter().filter(|id| escalations.involves(*id)) {
            relevance.unfold(id);
        }

        // The severity that an analyst chose overrides an escalation.
        for (id, state) in triage {
            if state.current_severity().is_some() {
                escalations.remove(*id);
            }
        }

        Self { escalations: escalations.into(), risk: Arc::default(), relevance: relevance.into() }
    }

    /// Indexes the risk that `findings` cause. `records` tell when each of them was filed.
    pub(crate) fn index_risk(
        &mut self,
        findings: &[&Finding],
        filings: &Filings,
        triage: &Triage,
        records: &Records,
        now: Timestamp,
    ) {
        let triaged = self.with_triage(findings, triage, records, now);
        self.risk = RiskIndex::new(&triaged, filings, &self.escalations, now).into();
    }

    pub(crate) fn with_triage<'a>(
        &self,
        findings: &[&'a Finding],
        triage: &Triage,
        records: &Records,
        now: Timestamp,
    ) -> Vec<TriagedFinding<'a>> {
        let with_triage = |finding: &&'a Finding| {
            let state = triage.get(&finding.id);
            let filed = records.membership(finding.id);
            let is_false = label(state) == Some(Classification::FalsePositive);
            TriagedFinding {
                finding,
                filed_at: filed.map_or(now, |filed| filed.marker.stamp.wall),
                closed_at: state.and_then(closed_at),
                is_benign: is_false || self.is_noise(finding.id),
            }
        };
        findings.iter().map(with_triage).collect()
    }

    /// Returns the probability that a finding is a true positive. Its own label decides, and
    /// otherwise those of its kind give an estimate. Without either, there is none.
    pub fn confidence(&self, record: &ReplicatedFinding) -> Option<f32> {
        match record.classification() {
            Some(Classification::TruePositive) => Some(1.0),
            Some(Classification::FalsePositive) => Some(0.0),
            None => self.relevance.probability(&record.to_finding()),
        }
    }

    pub fn is_noise(&self, finding: FindingId) -> bool {
        self.relevance.get(finding).is_some_and(|estimate| estimate.is_noise)
    }

    /// Returns whether a finding is noise, or is newer than this assessment and could be.
    pub fn may_be_noise(&self, record: &ReplicatedFinding) -> bool {
        let is_unassessed = || {
            record.classification().is_none() && self.relevance.has_noisy_kind(&record.to_finding())
        };
        self.relevance.get(record.id).map_or_else(is_unassessed, |estimate| estimate.is_noise)
    }

    /// Returns the highest relevance of some findings, if all of them have an estimate.
    pub(crate) fn relevance(&self, findings: &[FindingId]) -> Option<f32> {
        let mut highest: f32 = 0.0;
        for id in findings {
            highest = highest.max(self.relevance.get(*id)?.probability);
        }
        Some(highest)
    }
}

/// Estimates the relevance of the unlabelled findings from the labelled ones. Also returns the
/// false positives and the noise that resembles them.
fn estimate_relevance(
    findings: &[&Finding],
    filings: &Filings,
    triage: &Triage,
) -> (Estimates, Benign) {
    let label_of = |finding: &Finding| label(triage.get(&finding.id));

    let mut benign = Benign::default();
    let mut labelled = Vec::new();
    for &finding in findings {
        let Some(label) = label_of(finding) else { continue };
        let is_true_positive = label == Classification::TruePositive;
        labelled.push((finding, is_true_positive));
        if !is_true_positive {
            benign.false_positives.insert(finding.id);
        }
    }

    let unlabelled = findings.iter().copied().filter(|finding| label_of(finding).is_none());
    let relevance = Estimates::new(labelled, unlabelled, filings);
    benign.noise.extend(relevance.noise());
    (relevance, benign)
}

fn closed_at(triage: &TriageState) -> Option<Timestamp> {
    if triage.status.get() != Some(&TriageStatus::Closed) {
        return None;
    }
    Some(triage.status.stamp()?.wall)
}

#[cfg(test)]
mod tests;
