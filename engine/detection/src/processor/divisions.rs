//! Correlates the events of a divided site.
//!
//! A division passes a match to its parent site if the events of other divisions can join the same
//! group. The parent reports the correlations that such matches complete. The division has already
//! counted their events, so the parent counts only the alerts.

use super::{FinalizedBatch, ShardVerdict, VerdictProcessor};
use crate::ensemble::{detectors_for, finalize_verdict, min_rule_severity};
use domain::verdict::{Abstention, Ballot, Vote};
use domain::{
    Event, EventBatch, EventClass, Host, RuleHit, Severity, SiteId, Verdict, VerdictSource,
};
use features::FeatureBatch;
use ipnet::IpNet;
use rules::{Anchor, PassedMatch, WindowValues};
use std::sync::Arc;

/// The networks whose events a division takes from its parent site.
pub type DivisionNetworks = Arc<[IpNet]>;

/// Returns the address that has brought an event, and all like it, to the division with `networks`.
pub(super) fn anchor(event: &Event, networks: &[IpNet]) -> Option<Anchor> {
    use EventClass::{Anomaly, Dns, File, Flow, Http, Tls};
    if event.is_from_host_log() {
        return Some(Anchor::Host);
    }

    // Other classes, such as logons, also occur in the logs of the hosts that a source reaches.
    let is_network_event = matches!(event.class(), Flow | Http | Dns | Tls | File | Anomaly);
    let Host::Ip(source) = &event.src.as_ref()?.host else { return None };
    let is_own = networks.iter().any(|network| network.contains(source));
    (is_network_event && is_own).then_some(Anchor::Source)
}

/// Returns the verdict of correlations on the event at `row`, which no model has scored here.
fn verdict_of(batch: &Arc<EventBatch>, row: u32, hits: Vec<RuleHit>) -> ShardVerdict {
    let event = &batch.events[row as usize];
    let window = WindowValues::default();
    let [first, second, third, _] = detectors_for(event.class());
    let ballot = Ballot::Abstained(Abstention::NotApplicable);

    let mut verdict = Verdict {
        event: row,
        flagged: false,
        score: 0.0,
        severity: Severity::Informational,
        source: VerdictSource::Rules,
        votes: [first, second, third].map(|detector| Vote { detector, ballot }),
        rules: hits,
        bundle: 0,
        inputs: 0,
    };
    finalize_verdict(&mut verdict, f32::INFINITY, min_rule_severity(event, &window));

    let features = FeatureBatch {
        batch: Arc::clone(batch),
        rows: vec![row],
        windows: vec![window],
        repeats: vec![0],
        blocks: Vec::new(),
        bundle: None,
    };
    ShardVerdict { features: Arc::new(features), position: 0, verdict, correlation: None }
}

impl VerdictProcessor {
    /// Makes `site` pass matches to a parent from the next batch on, or stop doing so.
    pub fn set_division(&mut self, site: SiteId, networks: Option<DivisionNetworks>) {
        match networks {
            Some(networks) => self.divisions.insert(site, networks),
            None => self.divisions.remove(&site),
        };
    }

    /// Correlates the matches that divisions have passed for these rows of `batch`. Returns the
    /// results as those of a batch with the number `sequence`, and without events.
    pub fn add_passed(
        &mut self,
        batch: &Arc<EventBatch>,
        matches: &[(u32, PassedMatch)],
        sequence: u64,
    ) -> FinalizedBatch {
        let mut finalized = FinalizedBatch::empty(sequence);
        finalized.span.source = batch.source;
        finalized.latest = batch.latest();

        self.correlator.set_site(batch.site);
        for (row, passed) in matches {
            let Some(event) = batch.events.get(*row as usize) else { continue };
            let hits = self.correlator.feed_passed(passed, event, &self.rules);
            if !hits.is_empty() {
                self.report_passed(&verdict_of(batch, *row, hits), &mut finalized);
            }
        }

        // The rows are in no job of this site, so they count like alerts on earlier batches.
        finalized.late_hits = finalized.aggregated.drain(..).map(|(id, _)| id).collect();
        finalized
    }

    fn report_passed(&mut self, scored: &ShardVerdict, finalized: &mut FinalizedBatch) {
        let ShardVerdict { features, position, verdict, .. } = scored;
        if !verdict.flagged {
            return;
        }
        let event = &features.batch.events[verdict.event as usize];
        let min_severity = min_rule_severity(event, &WindowValues::default());
        let remaining = self.apply_exceptions(event, verdict, min_severity, features, finalized);
        let reported = remaining.as_ref().unwrap_or(verdict);

        let weighed = self.weigh(scored, reported, None);
        let lowered = weighed.as_ref().and_then(|weighed| weighed.lowered.as_ref());
        let reported = lowered.unwrap_or(reported);
        if !reported.flagged {
            return;
        }

        self.filer.observe(features.batch.site, event);
        let membership = self.aggregate(features, *position, reported, false, finalized);
        let finding = membership.map(|membership| membership.finding);
        self.add_evidence(finding, event, None, weighed.as_ref());
        self.note_match(features, reported, membership, None, finalized);
    }
}
