//! Collects the inputs of a training cycle: samples from other nodes, findings, labels and the
//! current models.
//!
//! The *suspects* are the entities and times of findings, whose events must not be learned as
//! normal.

use super::Retraining;
use super::cluster_state::LearningState;
use super::message::LearningRequest;
use crate::rollout::client::REQUEST_TIMEOUT;
use cluster::replication::ReplicatedFinding;
use cluster::rpc;
use cluster::topology::Peer;
use coordination::findings::TriageStatus;
use domain::{EventClass, Label};
use learning::cycle::Cycle;
use learning::dataset::{FindingSummary, Suspects};
use learning::recent::{RecentSamples, SampleKey};
use models::bundle::Bundle;
use models::calibration::Budget;
use platform::task::spawn_blocking;
use ractor::ActorProcessingErr as Error;
use std::sync::Arc;

/// The data that a [`Cycle`] borrows.
pub(super) struct CycleInputs {
    recent: RecentSamples,
    suspects: Suspects,
    labels: Vec<Label>,
    old: Option<Arc<Bundle>>,
    budget: Budget,
    trials: usize,
}

impl CycleInputs {
    pub fn cycle(&self, number: u64) -> Cycle<'_> {
        let Self { ref recent, ref suspects, ref labels, ref old, budget, trials } = *self;
        Cycle { number, recent, suspects, labels, old: old.as_deref(), budget, trials }
    }
}

impl Retraining {
    /// Collects the inputs, with the samples of this node and of `peers`, which may be limited to
    /// one class. Also returns the number of peers whose samples were unavailable.
    pub(super) async fn cycle_inputs(
        &self,
        state: &LearningState,
        peers: &[Peer],
        class: Option<EventClass>,
    ) -> Result<(CycleInputs, usize), Error> {
        // Have the samples saved, so that the cycle can be repeated after a restart.
        self.save.notify_one();
        let mut recent = self.samples().await;
        let mut missing = 0;
        for Peer { address, .. } in peers {
            match self.fetch_samples(recent.clone(), address, class).await {
                Ok(more) => recent = more,
                Err(error) => {
                    tracing::warn!(address, %error, "training without a peer's samples");
                    missing += 1;
                }
            }
        }

        let mut suspects = Suspects::default();
        self.deps.findings.for_each(|record| suspects.add(to_training_finding(record))).await;
        let store = Arc::clone(&self.deps.store);
        let labels = spawn_blocking(move || store.view()?.labels()).await??;
        // Without a cluster bundle, the new models must beat this node's own.
        let old = self.active_bundle(state).await?.or_else(|| self.deps.host.local());

        let budget = self.deps.budget;
        let trials = state.schedule.trials as usize;
        Ok((CycleInputs { recent, suspects, labels, old, budget, trials }, missing))
    }

    pub(super) async fn active_bundle(
        &self,
        state: &LearningState,
    ) -> Result<Option<Arc<Bundle>>, Error> {
        let Some(version) = state.active else { return Ok(None) };
        self.load_bundle(version).await.map(Some)
    }

    /// Adds a peer's samples to `recent`. The caller passes a copy, so a failure adds none of them.
    async fn fetch_samples(
        &self,
        mut recent: RecentSamples,
        address: &str,
        class: Option<EventClass>,
    ) -> Result<RecentSamples, Error> {
        let transport = &self.deps.transport;
        let call = |request| async move {
            rpc::call::<Self>(transport, address, &request, REQUEST_TIMEOUT).await
        };

        // `Shelves` lists the peer's samples, each of which covers one class and day.
        let keys = call(LearningRequest::Shelves).await?;
        let keys: Vec<SampleKey> = serde_json::from_slice(&keys)?;
        for key in keys.into_iter().filter(|key| class.is_none_or(|wanted| wanted == key.class)) {
            let bytes = call(LearningRequest::Rows(key)).await?;
            recent = spawn_blocking(move || recent.merge(&bytes).map(|()| recent)).await??;
        }
        Ok(recent)
    }
}

fn to_training_finding(record: &ReplicatedFinding) -> FindingSummary {
    let changed = record.triage().and_then(|triage| triage.status.stamp());
    FindingSummary {
        entity: record.entity.id(),
        first_seen: record.first_seen,
        last_seen: record.last_seen,
        severity: record.effective_severity(),
        closed: changed.filter(|_| record.status() == TriageStatus::Closed).map(|stamp| stamp.wall),
        label: record.classification(),
    }
}
