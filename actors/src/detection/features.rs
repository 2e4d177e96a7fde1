//! The features actor of a shard. It owns the shard's entity state, extracts features from
//! dispatched batches, and matches rules.
//!
//! Rules run before any detector is called, so a failing detector cannot prevent them from running.
//! A panic in the rule engine is reported and loses only the matches of that batch.

use super::messages::{EnsembleMessage, FeaturesMessage, FeaturizedPart, ShardBatch};
use crate::losses::{Loss, Losses};
use crate::mailbox::{Envelope, Inbox, MessageGuard};
use crate::observe::Observed;
use detection::engine::match_rules;
use domain::{Body, Event};
use features::state::StateEntry;
use features::{FeatureBatch, FeatureLimits, Featurizer};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use rules::{RuleMatches, RuleSet};
use serde::Serialize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// The published status of a features actor.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct FeaturesStatus {
    pub batches: u64,
    pub events: u64,
    /// Entities with full windows.
    pub hot: usize,
    /// Entities with compact state.
    pub compact: usize,
    /// Batches on which the rule engine panicked.
    pub rule_panics: u64,
    /// Entity state entries restored from a checkpoint.
    pub restored: u64,
    /// Entries that were invalid or of another version. Their entities start with empty state.
    pub not_restored: u64,
}

/// The actor that extracts features and matches rules.
#[derive(Clone)]
pub struct FeaturesActor {
    /// The size limits of the entity state.
    pub limits: FeatureLimits,
    pub ensemble: Inbox<EnsembleMessage>,
    pub losses: Losses,
    pub observed: Observed<FeaturesStatus>,
}

/// The state of a [`FeaturesActor`].
pub struct FeaturesState {
    featurizer: Featurizer,
    status: FeaturesStatus,
}

impl Actor for FeaturesActor {
    type Msg = Envelope<FeaturesMessage>;
    type State = FeaturesState;
    type Arguments = ();

    async fn pre_start(
        &self,
        _: ActorRef<Self::Msg>,
        (): (),
    ) -> Result<FeaturesState, ActorProcessingErr> {
        let featurizer = Featurizer::new(self.limits);
        Ok(FeaturesState { featurizer, status: FeaturesStatus::default() })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut FeaturesState,
    ) -> Result<(), ActorProcessingErr> {
        // `guard` holds the dispatcher's credit. It travels on with the batch, so that backpressure
        // covers the later stages too.
        let (message, guard) = envelope.open();
        match message {
            FeaturesMessage::Process(batch) => return self.process_batch(batch, guard, state),
            FeaturesMessage::TakeChanges(reply) => {
                // The caller may have stopped waiting.
                let _gone = reply.send(state.featurizer.take_changed());
            }
            FeaturesMessage::Forget(erasures) => {
                // Entity state has no event time. `UNDATED` makes every erasure cover it.
                state.featurizer.forget(&|key| erasures.covers_profile(key, erasure::UNDATED));
            }
            FeaturesMessage::Restore(entries) => {
                let before = state.status.not_restored;
                state.restore(&entries);
                self.losses.record(Loss::EntityStateUnreadable, state.status.not_restored - before);
            }
        }

        self.observed.publish(state.status);
        Ok(())
    }
}

/// Returns whether an event trains an account's profile, which is all that a late one misses.
const fn trains_profile(event: &Event) -> bool {
    matches!(event.body, Body::Authentication(_)) && event.user.is_some()
}

impl FeaturesState {
    fn restore(&mut self, entries: &[StateEntry]) {
        for entry in entries {
            match self.featurizer.restore(entry) {
                Ok(()) => self.status.restored += 1,
                Err(error) => {
                    self.status.not_restored += 1;
                    tracing::debug!(%error, "failed to restore entity state");
                }
            }
        }
        self.status.hot = self.featurizer.hot_entities();
        self.status.compact = self.featurizer.compact_entities();
    }
}

impl FeaturesActor {
    /// Extracts the features of this shard's `rows` of a batch, matches the rules, and passes both
    /// to the ensemble actor, which collects the detectors' votes.
    fn process_batch(
        &self,
        dispatched: ShardBatch,
        guard: MessageGuard,
        state: &mut FeaturesState,
    ) -> Result<(), ActorProcessingErr> {
        let ShardBatch { batch, contexts, discarded, rows, parts, bundle, rules, read_at } =
            dispatched;

        let features = state.featurizer.extract(&batch, rows, &contexts, bundle);
        let late = features.rows.iter().map(|row| *row as usize).filter(|row| contexts[*row].late);
        let late = late.filter(|row| trains_profile(&batch.events[*row]));
        self.losses.record(Loss::EventLate, late.count() as u64);
        // `discarded` holds the losses of the dispatcher's node-wide tables.
        for tables in [discarded, state.featurizer.take_losses()] {
            self.losses.record(Loss::EntityStateEvicted, tables.evicted);
            self.losses.record(Loss::WindowReset, tables.reset);
            self.losses.record(Loss::KnownValueEvicted, tables.evicted_values);
        }

        let matched = self.match_rules(&rules, &features, &mut state.status);

        let status = &mut state.status;
        status.batches += 1;
        status.events += features.rows.len() as u64;
        status.hot = state.featurizer.hot_entities();
        status.compact = state.featurizer.compact_entities();
        self.observed.publish(*status);

        let part = FeaturizedPart { features: Arc::new(features), matched, parts, read_at, guard };
        // Without the ensemble the batch gets no verdicts, so fail and let the shard restart.
        let sent = self.ensemble.send(EnsembleMessage::Decide(Box::new(part)));
        Ok(sent.map_err(|e| e.to_string())?)
    }

    /// Returns the matches of each row, or none for any row if the rule engine panics.
    fn match_rules(
        &self,
        rules: &RuleSet,
        features: &FeatureBatch,
        status: &mut FeaturesStatus,
    ) -> Vec<RuleMatches> {
        let Ok(matched) = catch_unwind(AssertUnwindSafe(|| match_rules(rules, features))) else {
            status.rule_panics += 1;
            self.losses.record(Loss::RuleEngineFailed, features.rows.len() as u64);
            tracing::error!(batch = features.batch.sequence, "rule engine panicked");
            return vec![RuleMatches::default(); features.rows.len()];
        };

        let dropped_hits = matched.iter().map(|row| row.dropped_hits as u64).sum();
        self.losses.record(Loss::IndicatorHitDropped, dropped_hits);
        matched
    }
}
