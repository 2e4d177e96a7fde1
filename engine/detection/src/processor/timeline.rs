//! Describes the matching events of a batch, for timelines.

use super::{FinalizedBatch, VerdictProcessor};
use crate::explain::truncate;
use crate::summary::summarize;
use domain::activity::Trace;
use domain::timeline::{Cause, Match, Parties};
use domain::{EventBatch, FindingId, SourceNames, Verdict, VerdictSource};
use features::FeatureBatch;
use std::borrow::Cow;

/// The events of one finding that are stored, besides its examples. This bounds the disk writes
/// that a flood or a scan causes.
const MAX_STORED_MATCHES: u64 = 10_000;

/// Selects the matches that a processor describes, so that it skips the work for unused ones.
#[derive(Clone, Copy, Debug, Default)]
pub struct WantedMatches {
    /// Whether to fill [`FinalizedBatch::stored_matches`].
    pub stored: bool,
    /// The content of [`FinalizedBatch::observed_matches`].
    pub observed: bool,
}

/// Returns the part of a match that depends only on its event.
pub(super) fn describe(batch: &EventBatch, row: u32, sources: &SourceNames) -> Match {
    let event = &batch.events[row as usize];
    let raw = batch.raw(event);
    // The strict conversion is several times as fast, and nearly always succeeds.
    let record = str::from_utf8(raw).map_or_else(|_| String::from_utf8_lossy(raw), Cow::Borrowed);
    Match {
        time: event.time,
        parties: Parties::of(event),
        summary: truncate(&summarize(event)).to_owned(),
        log: sources.get(batch.source_of(row)).unwrap_or_default(),
        position: event.position,
        record: record.into_owned(),
        ..Match::default()
    }
}

/// The place of a flagged event in its finding.
#[derive(Clone, Copy)]
pub(super) struct Membership {
    pub finding: FindingId,
    pub is_example: bool,
}

impl VerdictProcessor {
    /// Records an event that a rule or the models matched. `membership` is `None` if it is in no
    /// finding.
    pub(super) fn note_match(
        &mut self,
        features: &FeatureBatch,
        verdict: &Verdict,
        membership: Option<Membership>,
        trace: Option<Trace>,
        finalized: &mut FinalizedBatch,
    ) {
        let is_stored = membership.is_some_and(|membership| self.stores(membership));
        if !is_stored && !self.wanted_matches.observed {
            return;
        }

        let event = &features.batch.events[verdict.event as usize];
        // Rules can flag a verdict too. If one matched, the models count as a cause only if their
        // own score reaches the threshold.
        let is_over_threshold = verdict.source == VerdictSource::Ml
            && verdict.score >= self.threshold(features, event.class());
        let is_model_alert = verdict.flagged && (verdict.rules.is_empty() || is_over_threshold);

        let matched = Match {
            finding: membership.map(|membership| membership.finding),
            causes: Cause::all_of(verdict, is_model_alert),
            trace: trace.map(Box::new),
            ..describe(&features.batch, verdict.event, &self.sources)
        };
        self.publish(matched, is_stored, finalized);
    }

    fn stores(&self, Membership { finding, is_example }: Membership) -> bool {
        let count = || self.aggregator.get(finding).map_or(0, |finding| finding.count);
        self.wanted_matches.stored && (is_example || count() <= MAX_STORED_MATCHES)
    }

    pub(super) fn publish(&self, matched: Match, is_stored: bool, finalized: &mut FinalizedBatch) {
        if self.wanted_matches.observed {
            finalized.observed_matches.push(matched.clone());
        }
        if is_stored {
            finalized.stored_matches.push(matched.into_stored());
        }
    }
}
