//! The features actor of a shard. It owns the shard's entity state, extracts features from
//! dispatched batches, and matches rules.
//!
//! Rules run before any detector is called, so a failing detector cannot prevent them from running.
//! A panic in the rule engine is reported and loses only the matches of that batch.

use super::messages::{Deal, EnsembleMessage, FeaturesMessage, Part};
use crate::losses::{Loss, Losses};
use crate::mailbox::{Envelope, Inbox, Slip};
use crate::observe::Observed;
use detection::engine::matches;
use detection::features::state::Piece;
use detection::features::{Featurizer, Limits};
use detection::rules::Matched;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::Serialize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// The published status of a features actor.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct View {
    /// Batches processed.
    pub batches: u64,
    /// Events processed.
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
pub struct Features {
    /// The size limits of the entity state.
    pub limits: Limits,
    pub ensemble: Inbox<EnsembleMessage>,
    pub losses: Losses,
    pub observed: Observed<View>,
}

/// The state of a [`FeaturesActor`].
pub struct State {
    featurizer: Featurizer,
    view: View,
}

impl Actor for Features {
    type Msg = Envelope<FeaturesMessage>;
    type State = State;
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<Self::Msg>, (): ()) -> Result<State, ActorProcessingErr> {
        Ok(State { featurizer: Featurizer::new(self.limits), view: View::default() })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        let (message, slip) = envelope.open();
        match message {
            FeaturesMessage::Deal(deal) => return self.describe(deal, slip, state),
            FeaturesMessage::Take(tell) => {
                // The caller may have stopped waiting.
                let _gone = tell.send(state.featurizer.take_changed());
            }
            FeaturesMessage::Restore(pieces) => {
                let before = state.view.not_restored;
                state.restore(&pieces);
                self.losses.record(Loss::EntityStateUnreadable, state.view.not_restored - before);
            }
        }
        self.observed.publish(state.view);
        Ok(())
    }
}

impl State {
    fn restore(&mut self, pieces: &[Piece]) {
        for piece in pieces {
            match self.featurizer.restore(piece) {
                Ok(()) => self.view.restored += 1,
                Err(error) => {
                    self.view.not_restored += 1;
                    tracing::debug!("an entity begins anew: {error}");
                }
            }
        }
        (self.view.hot, self.view.compact) = self.featurizer.entities();
    }
}

impl Features {
    fn describe(
        &self,
        deal: Deal,
        slip: Slip,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        let features = state.featurizer.extract(&deal.batch, deal.rows, &deal.around, deal.bundle);
        let late = features.rows.iter().filter(|row| deal.around[**row as usize].late).count();
        self.losses.record(Loss::EventLate, late as u64);
        for tables in [deal.discarded, state.featurizer.take_losses()] {
            self.losses.record(Loss::EntityStateEvicted, tables.evicted);
            self.losses.record(Loss::WindowReset, tables.reset);
        }
        let matching = AssertUnwindSafe(|| matches(&deal.rules, &features));
        let matched = catch_unwind(matching).unwrap_or_else(|_| {
            state.view.rule_panics += 1;
            self.losses.record(Loss::RuleEngineFailed, features.rows.len() as u64);
            tracing::error!(batch = deal.batch.sequence, "the rule engine panicked");
            vec![Matched::default(); features.rows.len()]
        });
        let dropped_hits = matched.iter().map(|matched| matched.dropped_hits as u64).sum();
        self.losses.record(Loss::IndicatorHitDropped, dropped_hits);
        let view = &mut state.view;
        view.batches += 1;
        view.events += features.rows.len() as u64;
        (view.hot, view.compact) = state.featurizer.entities();
        self.observed.publish(*view);
        let part = Part {
            features: Arc::new(features),
            matched,
            parts: deal.parts,
            read_at: deal.read_at,
            slip,
        };
        // Without the ensemble the batch gets no verdicts, so fail and let the shard restart.
        Ok(self
            .ensemble
            .send(EnsembleMessage::Decide(Box::new(part)))
            .map_err(|e| e.to_string())?)
    }
}
