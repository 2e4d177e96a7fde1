//! The actor that drives a run while this node owns it.
//!
//! A run is a state machine that turns inputs into effects: perform an action, undo one, ask a user
//! or wake up later. Each step loads the run from the control log, applies one input, commits the
//! result and only then starts the effects, so a restarted actor can resume from the log.
//!
//! Users also change the stored run, from any node. Every save gives it a new version, and fails if
//! the loaded version is outdated.
//!
//! The input `Restarted` makes a run list all its pending effects again. The actor uses it to catch
//! up after a user's change, after its own suspension, and when an operator resumes responses.

use super::executor::{ActionContext, ActionResult};
use super::progress::RunInputs;
use super::stored::{Error, StoredRun};
use super::{POLL_INTERVAL, RETRY_DELAY, ResponseService};
use actors::behavior::{Behavior, Context, Handled};
use cluster::trace;
use domain::{Text, Timestamp};
use response::action_request::{ActionKey, ActionRequest};
use response::actions::Placement;
use response::run::{RunEffect, RunInput, Undo};
use response::safety::{EffectBudget, PolicyViolation, SafetyPolicy};
use serde::Serialize;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;
use tracing::{Instrument as _, Span, info_span};

/// Polls arrive several times a second, so a longer gap means that the actor was suspended.
const SUSPENSION_THRESHOLD: Duration = Duration::from_secs(2);

/// Identifies the task that performs an action, or its undo.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum WorkKey {
    Action(ActionKey),
    Undo(ActionKey),
}

/// The actions and undos in flight for a run.
#[derive(Default)]
struct InFlight {
    keys: BTreeSet<WorkKey>,
    /// The time at which the run has asked to be woken.
    wake: Option<Timestamp>,
}

impl InFlight {
    fn has_action(&self, key: &ActionKey) -> bool {
        self.keys.contains(&WorkKey::Action(key.clone()))
    }

    fn has_undo(&self, key: &ActionKey) -> bool {
        self.keys.contains(&WorkKey::Undo(key.clone()))
    }

    /// Returns whether the run awaits an action or undo that was started but has no local task.
    fn has_lost(&self, stored: &StoredRun) -> bool {
        stored.run.pending_effects().iter().any(|effect| match effect {
            RunEffect::Execute(ActionRequest { key, .. }) => {
                stored.attempts.contains_key(key) && !self.has_action(key)
            }
            RunEffect::Undo(Undo { action: ActionRequest { key, .. }, .. }) => {
                stored.undoing.contains(key) && !self.has_undo(key)
            }
            _ => false,
        })
    }
}

/// The actions and undos to start.
#[derive(Default)]
struct PendingWork {
    actions: Vec<PendingAction>,
    undos: Vec<PendingUndo>,
}

struct PendingAction {
    action: ActionRequest,
    is_retry: bool,
    /// Whether the hourly budget had room. Otherwise the action fails without being sent.
    charged: Result<(), PolicyViolation>,
}

struct PendingUndo {
    undo: Undo,
    is_retry: bool,
}

/// The actor's next move after a committed step.
enum AfterStep {
    Continue,
    /// The run is over, or this node no longer owns it.
    Stop,
}

pub(super) enum RunMessage {
    /// Checks for a change by a user, a deadline or the loss of the lease.
    Poll,
    /// An action or undo has ended.
    Finished(WorkKey, ActionResult),
}

#[derive(Clone, Serialize)]
pub(super) struct RunStatus {
    version: Option<u64>,
    actions_in_flight: usize,
    is_held: bool,
}

pub(super) struct RunActor {
    service: Arc<ResponseService>,
    id: Text,
    /// The epoch of the lease under which this incarnation acts.
    lease: Option<u64>,
    /// The end of the last message, on the monotonic clock.
    handled_at: Duration,
    /// Whether the deadlines of the actions in flight must be extended after a suspension.
    was_suspended: bool,
    in_flight: InFlight,
    /// The last version of the stored run whose effects were all seen here. With `None`, the next
    /// input lists them again.
    seen_version: Option<u64>,
    /// Whether actions are on hold until responses resume.
    is_held: bool,
}

impl Behavior for RunActor {
    type Message = RunMessage;
    type Status = RunStatus;

    fn start(&mut self, cx: &mut Context<RunMessage>) {
        cx.inbox().tick(POLL_INTERVAL, || RunMessage::Poll);
    }

    /// Applies the message's result and every other due input, and retries failed saves. Stops the
    /// actor once the run is over or gone, or its lease is lost.
    async fn handle(&mut self, message: RunMessage, cx: &mut Context<RunMessage>) -> Handled {
        let idle = self.service.deps.clock.now().saturating_sub(self.handled_at);
        self.was_suspended |= idle > SUSPENSION_THRESHOLD && !self.in_flight.keys.is_empty();
        let mut next = match message {
            RunMessage::Poll => None,
            RunMessage::Finished(key, result) => {
                self.in_flight.keys.remove(&key);
                Some(result)
            }
        };

        while self.has_lease()
            && let Some(version) = self.service.version(&self.id)
        {
            let can_act = self.service.can_act();
            if next.is_none() && !self.has_due_input(version) {
                self.handled_at = self.service.deps.clock.now();
                if self.in_flight.keys.is_empty() {
                    self.service.progress.set_idle(&self.id, RunInputs { version, can_act });
                }
                return Ok(());
            }

            self.service.progress.clear_idle(&self.id);
            let Some((version, stored)) = self.service.load(&self.id) else { break };
            let stored = stored.map_err(|reason| format!("cannot decode the run: {reason}"))?;
            let mut result = next.take().unwrap_or_else(|| self.take_due_input(version).into());
            match self.step(version, stored, &result, cx).await {
                Ok(AfterStep::Stop) => break,
                Ok(AfterStep::Continue) => {}
                Err(error) => {
                    self.prepare_retry(error, &mut result).await;
                    // Apply the same input to the current state.
                    next = Some(result);
                }
            }
        }

        cx.stop();
        Ok(())
    }

    fn status(&self) -> RunStatus {
        let actions_in_flight = self.in_flight.keys.len();
        RunStatus { version: self.seen_version, actions_in_flight, is_held: self.is_held }
    }
}

impl Drop for RunActor {
    fn drop(&mut self) {
        self.service.progress.clear_idle(&self.id);
    }
}

impl RunActor {
    pub(super) fn new(service: Arc<ResponseService>, id: Text) -> Self {
        Self {
            lease: service.run_epoch(&id),
            handled_at: service.deps.clock.now(),
            service,
            id,
            was_suspended: false,
            in_flight: InFlight::default(),
            seen_version: None,
            is_held: false,
        }
    }

    /// Returns whether the lease is still the first one. Otherwise another node may have continued
    /// the run while this actor was suspended.
    fn has_lease(&self) -> bool {
        self.lease.is_some() && self.service.run_epoch(&self.id) == self.lease
    }

    /// Returns whether the actor must catch up with the run, whose stored version is `version`.
    fn has_changed(&self, version: u64) -> bool {
        self.seen_version != Some(version)
            || self.was_suspended
            || (self.is_held && self.service.can_act())
    }

    fn has_due_input(&self, version: u64) -> bool {
        let now = self.service.deps.clock.wall();
        self.has_changed(version) || self.in_flight.wake.is_some_and(|at| at <= now)
    }

    /// Returns the input for a poll. `Restarted` makes the run emit all its pending effects again.
    fn take_due_input(&mut self, version: u64) -> RunInput {
        if self.has_changed(version) {
            return RunInput::Restarted;
        }
        self.in_flight.wake = None;
        RunInput::Woken
    }

    /// Applies an input to the run that was loaded at `version`, commits it and starts its effects.
    async fn step(
        &mut self,
        version: u64,
        mut stored: StoredRun,
        result: &ActionResult,
        cx: &mut Context<RunMessage>,
    ) -> Result<AfterStep, Error> {
        let service = Arc::clone(&self.service);
        let before = stored.clone();
        let now = service.deps.clock.wall();
        let effects = self.apply_input(&mut stored, result, now);

        // The budget is rebuilt from the stored runs, so a charge counts only once it is saved.
        let budget_guard = service.budget_lock.lock().await;
        // A rollback proceeds even while responses are stopped.
        self.is_held = !service.can_act() && !stored.run.is_stopping();
        let work = if self.is_held {
            PendingWork::default()
        } else {
            service.claim_work(&mut stored, &effects, &self.in_flight, now)
        };
        let saved =
            if stored == before { Ok(version) } else { service.save(Some(version), &stored).await };
        drop(budget_guard);

        self.record_commit(&result.input, version, saved?);
        let is_over = stored.run.outcome().is_some() && work.actions.is_empty();
        if (is_over && self.in_flight.keys.is_empty()) || !self.has_lease() {
            return Ok(AfterStep::Stop);
        }

        service.spawn_work(&stored, self.lease, work, &mut self.in_flight, cx);
        for effect in effects {
            // Questions need no dispatch, because users read them from the stored state.
            if let RunEffect::WakeAt(at) = effect {
                self.in_flight.wake = Some(at);
            }
        }
        Ok(AfterStep::Continue)
    }

    /// Advances `stored` in memory and returns the effects that it asks for.
    fn apply_input(
        &self,
        stored: &mut StoredRun,
        result: &ActionResult,
        now: Timestamp,
    ) -> Vec<RunEffect> {
        if let RunInput::Done { key, .. } = &result.input {
            // An undo needs to know what the action changed.
            stored.effects.insert(key.clone(), result.effects.clone());
        }
        match result.input {
            // `Restarted` would also extend the deadlines, which only interrupted work needs.
            RunInput::Restarted if !self.in_flight.has_lost(stored) && !self.was_suspended => {
                resume(stored, now)
            }
            _ => stored.run.step(now, result.input.clone()),
        }
    }

    /// Records whether the actor has caught up with the run, once `input` is committed.
    fn record_commit(&mut self, input: &RunInput, loaded_version: u64, saved_version: u64) {
        if *input == RunInput::Restarted {
            self.seen_version = Some(saved_version);
            self.was_suspended = false;
        } else if self.seen_version == Some(loaded_version) {
            self.seen_version = Some(saved_version);
        } else {
            // A user has changed the run, and this input did not reveal the resulting effects.
            self.seen_version = None;
        }
    }

    /// Waits before a failed save is retried, or drops the output that made it fail.
    async fn prepare_retry(&self, error: Error, result: &mut ActionResult) {
        match (error, &mut result.input) {
            (Error::Conflict, _) => sleep(POLL_INTERVAL / 10).await,
            // The action succeeded, but its output made the state too large.
            (Error::Refused(_), RunInput::Done { output, .. }) if !output.is_empty() => {
                output.clear();
            }
            (Error::Unavailable(reason) | Error::Refused(reason), _) => {
                tracing::warn!(run = %self.id, %reason, "cannot save playbook run; retrying");
                sleep(RETRY_DELAY).await;
            }
        }
    }
}

impl ResponseService {
    /// Returns whether responses are configured and no operator has stopped them.
    pub(super) fn can_act(&self) -> bool {
        !self.is_halted() && self.config().is_some()
    }

    /// Selects the actions and undos that are not yet in flight, and records them in `stored`.
    fn claim_work(
        &self,
        stored: &mut StoredRun,
        effects: &[RunEffect],
        in_flight: &InFlight,
        now: Timestamp,
    ) -> PendingWork {
        let mut site = self.site().unwrap_or_default();
        let policy = site.policy();
        if let Some(detachment) = &stored.detachment {
            site = detachment.actuators.confine(site);
        }
        let playbook = stored.metadata.playbook.clone();

        let mut work = PendingWork::default();
        // Rebuilding the budget decodes every run, so it waits until an action needs it.
        let mut budget = None;
        for effect in effects {
            match effect {
                RunEffect::Execute(action) if !in_flight.has_action(&action.key) => {
                    let is_retry = stored.attempts.contains_key(&action.key);
                    let budget = budget.get_or_insert_with(|| self.budget(&policy));
                    // A retry has already been charged.
                    let charged = if is_retry {
                        Ok(())
                    } else {
                        budget.try_charge(&policy, &playbook, action.key.as_str(), now)
                    };
                    if charged.is_ok() {
                        stored.attempts.entry(action.key.clone()).or_insert(now);
                        let placement = Placement::of(action, &site, &self.deps.machine);
                        stored
                            .placements
                            .extend(placement.map(|placement| (action.key.clone(), placement)));
                    }
                    work.actions.push(PendingAction { action: action.clone(), is_retry, charged });
                }
                RunEffect::Undo(undo) if !in_flight.has_undo(&undo.action.key) => {
                    let is_retry = !stored.undoing.insert(undo.action.key.clone());
                    work.undos.push(PendingUndo { undo: undo.clone(), is_retry });
                }
                _ => {}
            }
        }
        work
    }

    /// Rebuilds the hourly budget from the actions of all runs.
    fn budget(&self, policy: &SafetyPolicy) -> EffectBudget {
        let mut attempts = Vec::new();
        for run in self.runs().into_values() {
            let Ok(stored) = StoredRun::decode(&run.state) else { continue };
            for (key, at) in stored.attempts {
                attempts.push((at, stored.metadata.playbook.clone(), key));
            }
        }
        attempts.sort_by_key(|(at, ..)| *at);

        let mut budget = EffectBudget::default();
        for (at, playbook, key) in attempts {
            // Ignore violations: past actions stand even if the policy has become stricter.
            let _ = budget.try_charge(policy, &playbook, key.as_str(), at);
        }
        budget
    }

    /// Returns the span of an action or its undo, within the trace of the run's finding.
    fn step_span(&self, stored: &StoredRun, action: &ActionRequest, is_undo: bool) -> Span {
        let span = info_span!(
            target: trace::TARGET,
            "playbook step",
            playbook = stored.metadata.playbook,
            run = stored.run.id(),
            command = action.command.kind(),
            is_undo,
        );
        self.deps.traces.adopt(span, stored.metadata.finding)
    }

    /// Starts a task for each action and undo, which reports back with [`RunMessage::Finished`].
    fn spawn_work(
        self: &Arc<Self>,
        stored: &StoredRun,
        lease: Option<u64>,
        work: PendingWork,
        in_flight: &mut InFlight,
        cx: &mut Context<RunMessage>,
    ) {
        let action_context = || ActionContext {
            run: stored.run.id().into(),
            playbook: stored.metadata.playbook.clone(),
            lease,
            confined_to: stored.detachment.clone().map(|detachment| detachment.actuators),
            shared_actuators: self.shared_actuators(&stored.metadata),
            is_undo: false,
            placement: None,
        };

        for PendingAction { action, is_retry, charged } in work.actions {
            let key = WorkKey::Action(action.key.clone());
            in_flight.keys.insert(key.clone());

            let service = Arc::clone(self);
            let context = action_context();
            let span = self.step_span(stored, &action, context.is_undo);
            cx.run(async move {
                let result = match charged {
                    Ok(()) => service.execute(&context, &action, is_retry).instrument(span).await,
                    Err(violation) => {
                        RunInput::Failed { key: action.key, reason: violation.to_string() }.into()
                    }
                };
                RunMessage::Finished(key, result)
            });
        }

        for PendingUndo { undo, is_retry } in work.undos {
            let key = WorkKey::Undo(undo.action.key.clone());
            in_flight.keys.insert(key.clone());

            let service = Arc::clone(self);
            let applied = stored.effects.get(&undo.action.key).cloned().unwrap_or_default();
            let placement = stored.placements.get(&undo.action.key).cloned();
            let context = ActionContext { is_undo: true, placement, ..action_context() };
            let span = self.step_span(stored, &undo.action, context.is_undo);
            cx.run(async move {
                let undoing = service.undo_action(&context, &undo, applied, is_retry);
                RunMessage::Finished(key, undoing.instrument(span).await.into())
            });
        }
    }
}

/// Returns the effects that a run still waits for, without resetting its deadlines.
fn resume(stored: &mut StoredRun, now: Timestamp) -> Vec<RunEffect> {
    stored.run.step(now, RunInput::Woken);
    let wake = stored.run.wake().map(RunEffect::WakeAt);
    stored.run.pending_effects().into_iter().chain(wake).collect()
}
