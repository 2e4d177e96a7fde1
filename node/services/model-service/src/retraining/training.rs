//! Decides whether a training cycle is due, and runs it.
//!
//! In the mode `Pinned`, a better bundle is not rolled out, and in `Paused`, cycles run only on
//! request.

use super::cluster_state::{
    CycleRecord, LearningMode, LearningState, is_from_cycle, record_commands,
};
use super::federation::RegionClient;
use super::trainer::TrainerMessage;
use super::{Retraining, RetrainingDeps};
use crate::rollout::client;
use crate::rollout::signatures::Provenance;
use actors::gate::Gate;
use coordination::control_log::limits::MAX_BUNDLES;
use coordination::control_log::{BundleStage, Command, ControlLog};
use coordination::rollout::is_automatic;
use formatting::truncate;
use host::usage;
use learning::cycle::{self, ClassOutcome};
use learning::federation::FederatedCycle;
use learning::schedule::{CycleTrigger, MIN_INTERVAL_HOURS};
use models::bundle::Bundle;
use ractor::ActorProcessingErr as Error;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// The interval at which a paused cycle checks whether it is still wanted.
const PAUSE_INTERVAL: Duration = Duration::from_secs(1);

const HOUR: Duration = Duration::from_secs(3_600);

/// The length to which an error is truncated, so that it always fits into a flag.
const MAX_ERROR_CHARS: usize = 120;

type CycleResult = Result<(Vec<ClassOutcome>, Option<Bundle>), cycle::Error>;

/// Called with the name of each step. Returns `false` to cancel the cycle.
type Checkpoint<'a> = &'a mut dyn FnMut(&str) -> bool;

impl Retraining {
    /// Cleans up after earlier cycles, and returns the reason for a new one if it is due. Counting
    /// labels scans all findings, so that is only done with `counts_labels`.
    pub(super) async fn review(
        &self,
        state: &LearningState,
        counts_labels: bool,
    ) -> Result<Option<CycleTrigger>, Error> {
        let cleanup = self.deps.view.read(|log| cleanup_command(log, state.mode));
        if let Some(command) = cleanup.flatten() {
            // A failed proposal is retried by the next review.
            let _unknown = self.deps.view.propose(command).await;
        }

        if state.rolling_out.is_some() {
            return Ok(None);
        }
        if state.requested {
            return Ok(Some(CycleTrigger::Requested));
        }
        if self.is_postponed() || state.mode == LearningMode::Paused || !counts_labels {
            return Ok(None);
        }
        self.due_cause(state).await
    }

    /// Returns the retraining state if this node is the trainer: the owner of the workload with the
    /// cluster's first entity partition. The role thus fails over with that workload.
    pub(super) fn trainer_state(&self) -> Option<LearningState> {
        self.deps.cluster.owner(0).filter(|owner| owner.node == self.deps.me.id)?;
        self.deps.view.read(LearningState::from_log)
    }

    /// Returns whether this node holds the trainer's lease, so that no other acts as the trainer.
    pub(super) fn has_lease(&self) -> bool {
        self.deps.cluster.owner(0).is_some_and(|owner| self.deps.cluster.has_lease(owner.workload))
    }

    /// Returns whether elapsed time, new labels or drift call for a cycle, and which of them.
    async fn due_cause(&self, state: &LearningState) -> Result<Option<CycleTrigger>, Error> {
        let Some(last) = state.cycles.first() else {
            // The first cycle is due after an hour of uptime.
            return Ok((self.deps.clock.now() > HOUR).then_some(CycleTrigger::Schedule));
        };
        let hours = self.deps.clock.wall().since(last.began) / HOUR.as_secs_f64();
        if hours < MIN_INTERVAL_HOURS {
            return Ok(None);
        }

        let status = self.status().await?;
        let drifts = self.insights(HOUR).await?.classes.iter().any(|class| class.drifted);
        Ok(state.schedule.due(hours, status.false_positives + status.true_positives, drifts))
    }

    /// Returns the current state if a cycle that started under `initial` should continue.
    fn state_if_current(&self, initial: &LearningState) -> Option<LearningState> {
        let current = self.trainer_state()?;
        let is_same = current.next_cycle() == initial.next_cycle()
            && current.active == initial.active
            && current.federated == initial.federated;
        let is_wanted = current.requested || current.mode != LearningMode::Paused;
        (is_same && is_wanted).then_some(current)
    }

    /// Trains, registers a better bundle, and records the cycle in the control log.
    pub(super) async fn run_cycle(
        self: &Arc<Self>,
        state: &LearningState,
        cause: CycleTrigger,
        gate: Gate,
    ) -> Result<(), Error> {
        let number = state.next_cycle();
        let began = self.deps.clock.wall();
        let trigger = cause.description();
        tracing::info!(target: "learning", cycle = number, trigger, "training cycle started");

        let mut record = CycleRecord {
            number,
            began,
            cause,
            classes: Vec::new(),
            pretrained: Vec::new(),
            missing: 0,
            bundle: None,
            problem: None,
        };
        let trained = self.train_all(state, gate, &mut record).await;
        // Discard the result if the cycle was superseded, or another node has become the trainer.
        let Some(current) = self.state_if_current(state).filter(|_| self.has_lease()) else {
            return Ok(());
        };

        let (tried, registered) = match trained {
            Ok((tried, Some(bundle))) => {
                let promotion = promotion(&current, &record, &bundle);
                (tried, self.register(&bundle, promotion).await.map(Some))
            }
            Ok((tried, None)) => (tried, Ok(None)),
            Err(error) if matches!(error.downcast_ref(), Some(cycle::Error::Cancelled)) => {
                return Ok(());
            }
            Err(error) => (Vec::new(), Err(error)),
        };

        match registered {
            Ok(version) => record.bundle = version,
            Err(error) => record.problem = Some(truncate(&error.to_string(), MAX_ERROR_CHARS)),
        }
        for command in record_commands(&record, &tried) {
            if let Some(refusal) = self.deps.view.propose(command).await?.rejection() {
                return Err(refusal.to_string().into());
            }
        }
        Ok(())
    }

    /// Trains the models of each class and then the pretrained ones, and notes that in `record`.
    async fn train_all(
        self: &Arc<Self>,
        state: &LearningState,
        gate: Gate,
        record: &mut CycleRecord,
    ) -> Result<(Vec<ClassOutcome>, Option<Bundle>), Error> {
        let (result, missing) = self.train(state, gate).await?;
        record.missing = missing;
        let (tried, bundle) = result?;

        let (outcomes, bundle) = self.retrain_pretrained(state, bundle).await?;
        record.classes = tried.iter().map(|outcome| outcome.class).collect();
        record.pretrained = outcomes;
        Ok((tried, bundle))
    }

    fn set_step(&self, step: &str) {
        // A trainer that is down has abandoned the cycle.
        let _down = self.trainer.send(TrainerMessage::Progress(step.to_owned()));
    }

    /// Runs a central or a federated cycle. Also returns the number of nodes whose samples were
    /// unavailable.
    async fn train(
        self: &Arc<Self>,
        state: &LearningState,
        gate: Gate,
    ) -> Result<(CycleResult, usize), Error> {
        let number = state.next_cycle();
        if !state.federated {
            self.set_step("collecting samples");
            let (inputs, missing) =
                self.cycle_inputs(state, &self.deps.cluster.peers(), None).await?;
            let job = move |proceed: Checkpoint<'_>| (inputs.cycle(number).run(proceed), missing);
            return self.run_throttled(state.clone(), gate, job).await;
        }

        let active = self.active_bundle(state).await?;
        let client = RegionClient::new(self, number);
        let job = move |proceed: Checkpoint<'_>| {
            let call = &|region: &str, class, request: &_| client.call(region, class, request);
            let regions = &client.regions();
            let cycle = FederatedCycle { number, active: active.as_deref(), regions, call };
            let result = cycle.run(proceed);
            (result, client.missing())
        };
        self.run_throttled(state.clone(), gate, job).await
    }

    /// Runs `job` on a dedicated low-priority thread that pauses at its checkpoints.
    /// It also waits there while `gate` shows that an operator has suspended the trainer.
    async fn run_throttled<T: Send + 'static>(
        self: &Arc<Self>,
        state: LearningState,
        gate: Gate,
        job: impl FnOnce(Checkpoint<'_>) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let pause_ratio = state.schedule.pause_ratio(platform::task::cores());
        let retraining = Arc::clone(self);
        let (tx, rx) = oneshot::channel();

        platform::task::spawn_thread("trainer", move || {
            usage::deprioritize_thread();
            let clock = &retraining.deps.clock;
            let mut working_since = clock.now();
            let mut checkpoint = |step: &str| {
                let is_wanted = || !tx.is_closed() && retraining.state_if_current(&state).is_some();
                // Pause in proportion to the last step, to stay within the configured CPU share.
                let until = clock.now() + (clock.now() - working_since).mul_f64(pause_ratio);
                while is_wanted() && clock.now() < until {
                    platform::task::sleep(until.saturating_sub(clock.now()).min(PAUSE_INTERVAL));
                }
                while is_wanted() && gate.is_suspended() {
                    platform::task::sleep(PAUSE_INTERVAL);
                }

                working_since = clock.now();
                if !is_wanted() {
                    return false;
                }
                retraining.set_step(step);
                true
            };

            let outcome = job(&mut checkpoint);
            let _gone = tx.send(outcome);
        })?;
        rx.await.map_err(|_| "training panicked".into())
    }

    async fn register(&self, bundle: &Bundle, promotion: client::Promotion) -> Result<u64, Error> {
        self.set_step("registering the bundle");
        let RetrainingDeps { transport, me, .. } = &self.deps;
        let bytes = bundle.encode()?;
        Ok(client::register(transport, &me.address, &bytes, Provenance::Trained, promotion).await?)
    }
}

/// Returns whether a cycle's bundle is rolled out without an operator.
fn promotion(state: &LearningState, record: &CycleRecord, bundle: &Bundle) -> client::Promotion {
    // The first bundle replaces each node's own models. It is therefore rolled out automatically
    // only if it covers every class and, if federated, every node.
    let is_complete = record.classes.iter().all(|class| bundle.classes.contains_key(class))
        && !(state.federated && record.missing > 0);
    if state.mode == LearningMode::On && (is_complete || state.active.is_some()) {
        client::Promotion::Automatic
    } else {
        client::Promotion::Manual
    }
}

/// Returns the next cleanup command for bundles from cycles. An automatic rollout is rolled back if
/// learning is paused or pinned, and old bundles are retired so that half of the control log's
/// room for bundles stays free for users' own.
fn cleanup_command(log: &ControlLog, mode: LearningMode) -> Option<Command> {
    let bundles = log.bundles();
    let from_cycles = || bundles.all().iter().filter(|(_, bundle)| is_from_cycle(bundle));
    let automatic = from_cycles().find(|(version, bundle)| {
        matches!(bundle.stage, BundleStage::Shadow | BundleStage::Canary(_))
            && is_automatic(log, **version)
    });
    if mode != LearningMode::On
        && let Some((&version, _)) = automatic
    {
        return Some(Command::RollbackBundle {
            version,
            expected_epoch: bundles.epoch(),
            evidence: "learning was paused or pinned".into(),
        });
    }

    let (&version, _) = from_cycles().find(|(version, _)| bundles.is_retirable(**version))?;
    (from_cycles().count() > MAX_BUNDLES / 2).then_some(Command::RetireBundle { version })
}
