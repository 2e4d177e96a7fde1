//! Entity-window detection: a stage of the findings actor, and the three actors that vote for it.
//!
//! A *candidate* is a window that the voters must score. The stage sees every event in batch order,
//! so its results do not depend on the shard count. Few batches yield candidates, and only those
//! wait for the voters.
//!
//! The *monitor* holds the windows and baselines, picks the candidates and judges their scores.
//! This module only connects it to the voters, the models and the findings.

use super::models::{AlertBundles, BundleStore, ModelHost};
use super::provider::ValueProvider;
use super::requests::{DetectorClient, ScoreRequest};
use crate::behavior::{Behavior, Context, Handled};
use crate::losses::{Loss, Losses};
use crate::mailbox::Inbox;
use crate::ports::{Buggify, Error};
use detection::processor::{FinalizedBatch, VerdictProcessor};
use domain::verdict::Absence;
use domain::{DetectorKind, EventBatch, MemoryBudget, Timestamp};
use entities::models::Score;
use entities::{Candidate, Destination, IncidentBudget, Monitor, MonitorStatus, Snapshot};
use features::state::StateEntry;
use models::detector::RowScore;
use pretrained::destinations::Destinations;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A request to score windows, with one score per candidate in the reply.
pub type ScoreWindows = ScoreRequest<Arc<[Candidate]>, Vec<RowScore>>;

/// One voter's scores, in the order of the candidates.
type Votes = Result<Vec<RowScore>, Absence>;

fn score_at(votes: &Votes, candidate: usize) -> Score {
    match votes {
        Ok(scores) => scores.get(candidate).copied().ok_or(Absence::Failed),
        Err(absence) => Err(*absence),
    }
}

/// The actor that scores windows with one detector.
pub struct WindowVoter {
    pub kind: DetectorKind,
    pub buggify: Arc<dyn Buggify>,
    pub scored: u64,
}

/// The published status of a [`WindowVoter`].
#[derive(Clone, Copy, Debug, serde::Serialize)]
pub struct VoterStatus {
    windows_scored: u64,
}

impl Behavior for WindowVoter {
    type Message = ScoreWindows;
    type Status = VoterStatus;

    fn start(&mut self, _: &mut Context<ScoreWindows>) {}

    async fn handle(&mut self, request: ScoreWindows, _: &mut Context<ScoreWindows>) -> Handled {
        let ScoreRequest { inputs: candidates, reply } = request;
        let error = super::detector::fault_points(self.kind).error;
        // `buggify` lets simulations make a voter fail at this point.
        if self.buggify.fires(error) {
            return Err("injected fault".into());
        }

        self.scored += candidates.len() as u64;
        let score =
            |candidate: &Candidate| candidate.models.models.score(self.kind, candidate.row());
        // The stage may have stopped waiting.
        let _gone = reply.send(candidates.iter().map(score).collect());
        Ok(())
    }

    fn status(&self) -> VoterStatus {
        VoterStatus { windows_scored: self.scored }
    }
}

/// The settings of the window models, which the pretrained models share.
#[derive(Clone, Default)]
pub struct WindowConfig {
    pub budget: IncidentBudget,
    pub seed: u64,
    /// Stores the models behind each alert, for `explain`.
    pub store: Option<Arc<dyn BundleStore>>,
    /// The state that an earlier process saved, if changes are to be saved with the records.
    pub resumed: Option<Arc<[StateEntry]>>,
}

/// The dependencies of the stage.
#[derive(Clone)]
pub struct WindowDeps {
    pub config: WindowConfig,
    /// In the order of [`DetectorKind::PER_WINDOW`].
    pub voters: [Inbox<ScoreWindows>; 3],
    pub models: ModelHost,
    pub disabled: Arc<dyn ValueProvider<BTreeSet<DetectorKind>>>,
    pub losses: Losses,
    pub memory: MemoryBudget,
}

pub(super) struct WindowStage {
    deps: WindowDeps,
    pub monitor: Monitor,
    /// The counts that have already been recorded as losses.
    counted: MonitorStatus,
    /// The window part of the active bundle.
    snapshot: Option<Arc<[u8]>>,
    voters: [DetectorClient<Arc<[Candidate]>, Vec<RowScore>>; 3],
    bundles: AlertBundles,
}

impl WindowStage {
    pub(super) fn new(deps: WindowDeps) -> Self {
        let mut monitor = Monitor::new(deps.config.budget, deps.config.seed);
        monitor.memory = deps.memory;

        let resumed = deps.config.resumed.clone();
        let mut stage = Self {
            voters: deps.voters.clone().map(DetectorClient::new),
            bundles: AlertBundles::new(deps.config.store.clone()),
            deps,
            monitor,
            counted: MonitorStatus::default(),
            snapshot: None,
        };
        stage.restore(resumed.as_deref().unwrap_or_default());
        stage
    }

    pub(super) fn forget(&mut self, erasures: &erasure::Erasures) {
        // Windows are matched without a time. `UNDATED` makes every erasure cover them.
        self.monitor.forget(&|key| erasures.covers_profile(key, erasure::UNDATED));
    }

    pub(super) fn restore(&mut self, entries: &[StateEntry]) {
        let mut unreadable = 0;
        for entry in entries {
            if self.monitor.restore(entry).is_err() {
                unreadable += 1;
            }
        }
        self.deps.losses.record(Loss::EntityStateUnreadable, unreadable);
    }

    /// Adds a batch to the windows, and their alerts to its findings.
    pub(super) async fn process(
        &mut self,
        processor: &mut VerdictProcessor,
        batch: &EventBatch,
        finalized: &mut FinalizedBatch,
        destinations: &mut Destinations,
        wall: Timestamp,
    ) -> Result<(), Error> {
        self.follow_models();
        let candidates = self.monitor.observe(batch, finalized.span.rows.clone(), wall);
        if !candidates.is_empty() {
            let candidates: Arc<[Candidate]> = candidates.into();
            let results = self.collect_votes(&candidates).await;
            for (index, candidate) in candidates.iter().enumerate() {
                let scores = results.each_ref().map(|votes| score_at(votes, index));
                let row = Some(candidate.event);
                let event = &batch.events[candidate.event as usize];
                let is_suspicious = destinations.is_suspicious(batch.site, event);
                let destination =
                    if is_suspicious { Destination::Suspicious } else { Destination::Ordinary };

                if let Some(alert) = self.monitor.decide(batch, candidate, scores, destination) {
                    self.bundles.store(&candidate.models.bundle).await?;
                    processor.add_alert(batch, row, alert, finalized);
                } else if let Some(signal) =
                    self.monitor.weak_signal(batch, candidate, scores, destination)
                {
                    // The scores fell just short of the threshold for an alert.
                    processor.add_weak_signal(batch, candidate.event, row, signal, finalized);
                }
            }
        }

        self.count_losses();
        Ok(())
    }

    /// Passes the latest labels and the active bundle's baselines to the monitor.
    fn follow_models(&mut self) {
        self.monitor.set_released(self.deps.models.released());

        // Comparing addresses avoids decoding the same baselines for every batch.
        let Some(bundle) = self.deps.models.base() else { return };
        if bundle.windows.as_ref().map(Arc::as_ptr) == self.snapshot.as_ref().map(Arc::as_ptr) {
            return;
        }

        self.snapshot.clone_from(&bundle.windows);
        let snapshot = Snapshot::from_bundle(&bundle).unwrap_or_else(|error| {
            tracing::error!(%error, "cannot use the bundle's window models");
            None
        });
        self.monitor.set_snapshot(snapshot);
    }

    /// Asks all enabled voters at once, and then waits for each.
    async fn collect_votes(&mut self, candidates: &Arc<[Candidate]>) -> [Votes; 3] {
        let disabled = self.deps.disabled.current();
        let requests: [_; 3] = std::array::from_fn(|index| {
            if disabled.contains(&DetectorKind::PER_WINDOW[index]) {
                return Err(Absence::Disabled);
            }
            self.voters[index].send(Arc::clone(candidates))
        });

        let mut results = [const { Err(Absence::Late) }; 3];
        for (index, request) in requests.into_iter().enumerate() {
            results[index] = match request {
                Ok(sent) => self.voters[index].receive(sent).await,
                Err(absence) => Err(absence),
            };
        }
        results
    }

    /// Adds the growth of the monitor's counters since the last call to the node's loss counters.
    fn count_losses(&mut self) {
        let now = self.monitor.status();
        let before = std::mem::replace(&mut self.counted, now);

        let losses = &self.deps.losses;
        losses.record(Loss::WindowEventSkipped, now.skipped.saturating_sub(before.skipped));
        losses.record(Loss::WindowUnscored, now.undecided - before.undecided);
        losses.record(Loss::EntityStateEvicted, now.dropped - before.dropped);
    }
}
