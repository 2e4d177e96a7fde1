//! Decides whether a training cycle is due, and runs it.

use super::Retraining;
use super::cluster_state::{
    CycleRecord, LearningMode, LearningState, is_from_cycle, record_commands,
};
use super::federation::RegionClient;
use super::trainer::TrainerMessage;
use crate::rollout::client;
use crate::rollout::signatures::Provenance;
use actors::gate::Gate;
use coordination::control_log::limits::MAX_BUNDLES;
use coordination::control_log::{BundleStage, Command, ControlLog};
use coordination::rollout::auto_flag;
use detection::bundle::Bundle;
use host::usage;
use learning::cycle::{self, ClassOutcome};
use learning::federation::FederatedCycle;
use learning::schedule::{CycleTrigger, MIN_INTERVAL_HOURS};
use ractor::ActorProcessingErr as Error;
use std::sync::Arc;
use std::time::Duration;
use text::truncate;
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
        if let Some(command) = self.deps.view.read(|log| cleanup_command(log, state.mode)).flatten()
        {
            // A failed proposal is retried by the next review.
            let _unknown = self.deps.view.propose(command).await;
        }
        Ok(match state.mode {
            _ if state.rolling_out.is_some() => None,
            _ if state.requested => Some(CycleTrigger::Requested),
            _ if self.is_postponed() => None,
            LearningMode::On | LearningMode::Pinned if counts_labels => {
                self.due_cause(state).await?
            }
            _ => None,
        })
    }

    /// Returns the retraining state if this node is the trainer.
    pub(super) fn trainer_state(&self) -> Option<LearningState> {
        self.deps.cluster.owner(0).filter(|owner| owner.node == self.deps.me.id)?;
        self.deps.view.read(LearningState::from_log)
    }

    pub(super) fn has_lease(&self) -> bool {
        self.deps.cluster.owner(0).is_some_and(|owner| self.deps.cluster.has_lease(owner.workload))
    }

    async fn due_cause(&self, state: &LearningState) -> Result<Option<CycleTrigger>, Error> {
        let Some(last) = state.cycles.first() else {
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
        let is_same = |now: &LearningState| {
            let key = |it: &LearningState| (it.next_cycle(), it.active, it.federated);
            key(now) == key(initial)
        };
        self.trainer_state()
            .filter(|now| is_same(now) && (now.requested || now.mode != LearningMode::Paused))
    }

    pub(super) async fn run_cycle(
        self: &Arc<Self>,
        state: &LearningState,
        cause: CycleTrigger,
        gate: Gate,
    ) -> Result<(), Error> {
        let (number, began) = (state.next_cycle(), self.deps.clock.wall());
        let trigger = cause.description();
        tracing::info!(target: "learning", cycle = number, trigger, "training cycle started");
        let (outcome, missing) = match self.train(state, gate).await {
            Ok((result, missing)) => (Ok(result), missing),
            Err(error) => (Err(error), 0),
        };
        let Some(now) = self.state_if_current(state).filter(|_| self.has_lease()) else {
            return Ok(());
        };
        let (tried, registered) = match outcome {
            Ok(Ok((tried, Some(bundle)))) => {
                // The first bundle replaces each node's own models, so it must cover every class.
                let is_complete = tried.iter().all(|it| bundle.classes.contains_key(&it.class))
                    && !(now.federated && missing > 0);
                let auto = now.mode == LearningMode::On && (is_complete || now.active.is_some());
                (tried, self.register(&bundle, auto).await.map(Some))
            }
            Ok(Ok((tried, None))) => (tried, Ok(None)),
            Ok(Err(cycle::Error::Cancelled)) => return Ok(()),
            Ok(Err(error)) => (Vec::new(), Err(error.into())),
            Err(error) => (Vec::new(), Err(error)),
        };
        let problem =
            registered.as_ref().err().map(|error| truncate(&error.to_string(), MAX_ERROR_CHARS));
        let (classes, bundle) =
            (tried.iter().map(|it| it.class).collect(), registered.ok().flatten());
        let record = CycleRecord { number, began, cause, classes, missing, bundle, problem };
        for command in record_commands(&record, &tried) {
            if let Some(refusal) = self.deps.view.propose(command).await?.rejection() {
                return Err(refusal.to_string().into());
            }
        }
        Ok(())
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
        let (active, client) = (self.active_bundle(state).await?, RegionClient::new(self, number));
        let job = move |proceed: Checkpoint<'_>| {
            let call = &|region: &str, class, request: &_| client.call(region, class, request);
            let (active, regions) = (active.as_deref(), &client.regions());
            (FederatedCycle { number, active, regions, call }.run(proceed), client.missing())
        };
        self.run_throttled(state.clone(), gate, job).await
    }

    /// Runs `job` on a dedicated low-priority thread that pauses at its checkpoints.
    async fn run_throttled<T: Send + 'static>(
        self: &Arc<Self>,
        state: LearningState,
        gate: Gate,
        job: impl FnOnce(Checkpoint<'_>) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let pause = state.schedule.pause_ratio(platform::task::cores());
        let (all, (tx, rx)) = (Arc::clone(self), oneshot::channel());
        platform::task::spawn_thread("trainer", move || {
            usage::deprioritize_thread();
            let clock = &all.deps.clock;
            let mut since = clock.now();
            let mut checkpoint = |step: &str| {
                let is_wanted = || !tx.is_closed() && all.state_if_current(&state).is_some();
                let until = clock.now() + (clock.now() - since).mul_f64(pause);
                while is_wanted() && clock.now() < until {
                    platform::task::sleep(until.saturating_sub(clock.now()).min(PAUSE_INTERVAL));
                }
                while is_wanted() && gate.is_suspended() {
                    platform::task::sleep(PAUSE_INTERVAL);
                }
                since = clock.now();
                is_wanted().then(|| all.set_step(step)).is_some()
            };
            let outcome = job(&mut checkpoint);
            let _gone = tx.send(outcome);
        })?;
        rx.await.map_err(|_| "training panicked".into())
    }

    async fn register(&self, bundle: &Bundle, auto: bool) -> Result<u64, Error> {
        self.set_step("registering the bundle");
        let (transport, address) = (&self.deps.transport, &self.deps.me.address);
        Ok(client::register(transport, address, &bundle.encode()?, Provenance::Trained, auto)
            .await?)
    }
}

/// Returns the next cleanup command for bundles from cycles. An automatic rollout is rolled back if
/// learning is paused or pinned, and old bundles are retired so that half of the slots stay free
/// for users' own.
fn cleanup_command(log: &ControlLog, mode: LearningMode) -> Option<Command> {
    let bundles = log.bundles();
    let from_cycles = || bundles.all().iter().filter(|(_, bundle)| is_from_cycle(bundle));
    let mut on_trial = from_cycles()
        .filter(|(_, it)| matches!(it.stage, BundleStage::Shadow | BundleStage::Canary(_)));
    let automatic =
        on_trial.find(|(version, _)| log.settings().flags().contains_key(&auto_flag(**version)));
    if let Some((&version, _)) = automatic.filter(|_| mode != LearningMode::On) {
        let (expected_epoch, evidence) = (bundles.epoch(), "learning was paused or pinned".into());
        return Some(Command::RollbackBundle { version, expected_epoch, evidence });
    }
    let (&version, _) = from_cycles().find(|(version, _)| bundles.is_retirable(**version))?;
    (from_cycles().count() > MAX_BUNDLES / 2).then_some(Command::RetireBundle { version })
}
