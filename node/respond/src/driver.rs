//! Drives a run while this node owns it. Progress is committed before any effect is performed.

use super::executor::{ActionContext, ActionResult};
use super::stored::{Error, StoredRun};
use super::{POLL_INTERVAL, RETRY_DELAY, ResponseService};
use domain::Timestamp;
use response::action_request::{ActionKey, ActionRequest};
use response::run::{RunEffect, RunInput, Undo};
use response::safety::{EffectBudget, SafetyPolicy};
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// The actions and undos in flight for a run.
#[derive(Default)]
struct InFlight {
    tasks: JoinSet<((ActionKey, bool), ActionResult)>,
    keys: BTreeSet<(ActionKey, bool)>,
    wake: Option<Timestamp>,
}

impl InFlight {
    /// Returns whether the run awaits an action or undo that was started but has no local task.
    fn has_lost(&self, stored: &StoredRun) -> bool {
        stored.run.pending_effects().iter().any(|effect| match effect {
            RunEffect::Execute(ActionRequest { key, .. }) => {
                stored.attempts.contains_key(key) && !self.keys.contains(&(key.clone(), false))
            }
            RunEffect::Undo(Undo { action: ActionRequest { key, .. }, .. }) => {
                stored.undoing.contains(key) && !self.keys.contains(&(key.clone(), true))
            }
            _ => false,
        })
    }
}

/// The actions and undos to start, each with whether it is a retry.
#[derive(Default)]
struct PendingWork {
    actions: Vec<(ActionRequest, Result<bool, String>)>,
    undoing: Vec<(Undo, bool)>,
}

impl ResponseService {
    /// Drives a run until it ends or moves to another node.
    pub(super) async fn drive(self: &Arc<Self>, id: &str) {
        let restarted = || ActionResult::from(RunInput::Restarted);
        let (mut in_flight, mut next_result) = (InFlight::default(), Some(restarted()));
        // The last version processed here, and whether actions are on hold until responses resume.
        let (mut last_version, mut held) = (None, false);
        while self.owns(id) {
            let Some(version) = self.version(id) else { return };
            let Some(mut result) = next_result.take() else {
                // A user changed the run, or the held actions may proceed.
                let is_new = last_version != Some(version) || held && self.can_act();
                next_result =
                    if is_new { Some(restarted()) } else { self.next_event(&mut in_flight).await };
                continue;
            };
            let mut stored = match self.load(id) {
                Some((_, Ok(stored))) => stored,
                Some((_, Err(reason))) => {
                    tracing::error!(run = id, %reason, "cannot decode playbook run");
                    return sleep(RETRY_DELAY).await;
                }
                None => return,
            };
            // Otherwise a concurrent user change may have produced effects not seen here.
            let is_current = last_version == Some(version) || result.input == RunInput::Restarted;
            let before = stored.clone();
            if let RunInput::Done { key, .. } = &result.input {
                stored.effects.insert(key.clone(), result.effects.clone());
            }
            let now = self.deps.clock.wall();
            let effects = match result.input {
                // No in-flight work was lost, so leave the deadlines unchanged.
                RunInput::Restarted if !in_flight.has_lost(&stored) => resume(&mut stored, now),
                _ => stored.run.step(now, result.input.clone()),
            };
            let budget_guard = self.budget_lock.lock().await;
            held = !self.can_act() && !stored.run.is_stopping();
            let work = match held {
                true => PendingWork::default(),
                false => self.claim_work(&mut stored, &effects, &in_flight, now),
            };
            let saved = match stored == before {
                true => Ok(version),
                false => self.save(Some(version), &stored).await,
            };
            drop(budget_guard);
            match saved {
                Ok(version) => last_version = is_current.then_some(version),
                Err(error) => {
                    match (error, &mut result.input) {
                        (Error::Conflict, _) => sleep(POLL_INTERVAL / 10).await,
                        // The action succeeded, but its output made the state too large.
                        (Error::Refused(_), RunInput::Done { output, .. })
                            if !output.is_empty() =>
                        {
                            output.clear();
                        }
                        (Error::Unavailable(reason) | Error::Refused(reason), _) => {
                            tracing::warn!(run = id, %reason, "cannot save playbook run; retrying");
                            sleep(RETRY_DELAY).await;
                        }
                    }
                    // Apply the same input to the current state.
                    next_result = Some(result);
                    continue;
                }
            }
            let is_over = stored.run.outcome().is_some() && work.actions.is_empty();
            if is_over && in_flight.keys.is_empty() || !self.owns(id) {
                return;
            }
            self.spawn_work(&stored, effects, work, &mut in_flight);
        }
    }

    fn can_act(&self) -> bool {
        !self.is_halted() && self.config().is_some()
    }

    /// Waits up to one poll interval for an action result or a wake-up.
    async fn next_event(&self, in_flight: &mut InFlight) -> Option<ActionResult> {
        let now = self.deps.clock.wall();
        if in_flight.wake.is_some_and(|at| at <= now) {
            in_flight.wake = None;
            return Some(RunInput::Woken.into());
        }
        tokio::select! {
            Some(result) = in_flight.tasks.join_next() => match result {
                Ok((key, result)) => {
                    in_flight.keys.remove(&key);
                    Some(result)
                }
                Err(error) => {
                    // The failed action is unknown, so reissue all unanswered ones.
                    tracing::error!(%error, "response action task failed");
                    in_flight.tasks.shutdown().await;
                    in_flight.keys.clear();
                    Some(RunInput::Restarted.into())
                }
            },
            () = sleep(POLL_INTERVAL) => None,
        }
    }

    /// Selects the actions and undos that are not yet in flight, and records them in `stored`.
    fn claim_work(
        &self,
        stored: &mut StoredRun,
        effects: &[RunEffect],
        in_flight: &InFlight,
        now: Timestamp,
    ) -> PendingWork {
        let (mut work, mut budget) = (PendingWork::default(), None);
        let policy = self.site().unwrap_or_default().policy();
        let playbook = stored.metadata.playbook.clone();
        for effect in effects {
            match effect {
                RunEffect::Execute(action)
                    if !in_flight.keys.contains(&(action.key.clone(), false)) =>
                {
                    let is_retry = stored.attempts.contains_key(&action.key);
                    let budget = budget.get_or_insert_with(|| self.budget(&policy));
                    // A retry has already been charged.
                    let charged = match is_retry {
                        true => Ok(()),
                        false => budget.try_charge(&policy, &playbook, action.key.as_str(), now),
                    };
                    if charged.is_ok() {
                        stored.attempts.entry(action.key.clone()).or_insert(now);
                    }
                    let is_retry =
                        charged.map(|()| is_retry).map_err(|violation| violation.to_string());
                    work.actions.push((action.clone(), is_retry));
                }
                RunEffect::Undo(undo)
                    if !in_flight.keys.contains(&(undo.action.key.clone(), true)) =>
                {
                    let is_retry = !stored.undoing.insert(undo.action.key.clone());
                    work.undoing.push((undo.clone(), is_retry));
                }
                _ => {}
            }
        }
        work
    }

    /// Rebuilds the hourly budget from the actions of all runs.
    fn budget(&self, policy: &SafetyPolicy) -> EffectBudget {
        let stored = self.runs().into_values().filter_map(|run| StoredRun::decode(&run.state).ok());
        let mut all: Vec<(Timestamp, String, ActionKey)> = Vec::new();
        for stored in stored {
            let playbook = &stored.metadata.playbook;
            all.extend(stored.attempts.into_iter().map(|(key, at)| (at, playbook.clone(), key)));
        }
        all.sort_by_key(|(at, ..)| *at);
        let mut budget = EffectBudget::default();
        for (at, playbook, key) in all {
            // Ignore violations: past actions stand even if the policy has become stricter.
            let _ = budget.try_charge(policy, &playbook, key.as_str(), at);
        }
        budget
    }

    fn spawn_work(
        self: &Arc<Self>,
        stored: &StoredRun,
        effects: Vec<RunEffect>,
        work: PendingWork,
        in_flight: &mut InFlight,
    ) {
        let context = |is_undo| ActionContext {
            run: stored.run.id().into(),
            playbook: stored.metadata.playbook.clone(),
            is_undo,
        };
        for (action, is_retry) in work.actions {
            let (service, key) = (Arc::clone(self), (action.key.clone(), false));
            let context = context(false);
            in_flight.keys.insert(key.clone());
            in_flight.tasks.spawn(async move {
                let result = match is_retry {
                    Ok(is_retry) => service.execute(&context, &action, is_retry).await,
                    Err(reason) => RunInput::Failed { key: action.key, reason }.into(),
                };
                (key, result)
            });
        }
        for (undo, is_retry) in work.undoing {
            let key = (undo.action.key.clone(), true);
            let (service, applied) = (Arc::clone(self), stored.effects.get(&key.0).cloned());
            let context = context(true);
            in_flight.keys.insert(key.clone());
            in_flight.tasks.spawn(async move {
                let applied = applied.unwrap_or_default();
                (key, service.undo_action(&context, &undo, applied, is_retry).await.into())
            });
        }
        for effect in effects {
            // Questions need no dispatch, because users read them from the stored state.
            if let RunEffect::WakeAt(at) = effect {
                in_flight.wake = Some(at);
            }
        }
    }
}

/// Returns the effects that a run still waits for, without resetting its deadlines.
fn resume(stored: &mut StoredRun, now: Timestamp) -> Vec<RunEffect> {
    stored.run.step(now, RunInput::Woken);
    let wake = stored.run.wake().map(RunEffect::WakeAt);
    stored.run.pending_effects().into_iter().chain(wake).collect()
}
