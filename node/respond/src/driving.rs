//! Drives a run while this node owns it. Progress is committed to the control log before any effect
//! is performed.

use super::acting::Duty;
use super::kept::{Error, Kept};
use super::{AGAIN, LOOK_EVERY, Responses};
use response::actions;
use response::order::{Key, Order};
use response::run::{Effect, Input, Undo};
use response::safety::{Budget, Policy};
use std::collections::BTreeSet;
use std::sync::Arc;
use threat::Timestamp;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// The result of an action.
pub(super) struct Done {
    pub input: Input,
    /// The applied effects, stored for a later undo.
    pub effects: Vec<actions::Effect>,
}

/// The actions and undos in flight for a run.
#[derive(Default)]
struct UnderWay {
    tasks: JoinSet<((Key, bool), Done)>,
    keys: BTreeSet<(Key, bool)>,
    wake: Option<Timestamp>,
}

impl UnderWay {
    /// Returns whether the run awaits an action or undo that was started but has no local task.
    fn has_lost(&self, kept: &Kept) -> bool {
        kept.run.open().iter().any(|effect| match effect {
            Effect::Do(Order { key, .. }) => {
                kept.begun.contains_key(key) && !self.keys.contains(&(key.clone(), false))
            }
            Effect::Undo(Undo { order: Order { key, .. }, .. }) => {
                kept.undoing.contains(key) && !self.keys.contains(&(key.clone(), true))
            }
            _ => false,
        })
    }
}

/// The actions and undos to start, each with whether it is a retry.
#[derive(Default)]
struct Wanted {
    orders: Vec<(Order, Result<bool, String>)>,
    undoing: Vec<(Undo, bool)>,
}

impl Responses {
    /// Drives a run until it ends or moves to another node.
    pub(super) async fn drive(self: &Arc<Self>, id: &str) {
        let restarted = || Done { input: Input::Restarted, effects: Vec::new() };
        let (mut under_way, mut happened) = (UnderWay::default(), Some(restarted()));
        // The last version processed here, and whether actions are on hold until responses resume.
        let (mut known, mut held) = (None, false);
        while self.owns(id) {
            let Some(version) = self.version(id) else { return };
            let Some(mut done) = happened.take() else {
                // A user changed the run, or the held actions may proceed.
                let is_new = known != Some(version) || held && self.may_act();
                happened = if is_new { Some(restarted()) } else { self.next(&mut under_way).await };
                continue;
            };
            let mut kept = match self.load(id) {
                Some((_, Ok(kept))) => kept,
                Some((_, Err(why))) => {
                    tracing::error!("run {id} cannot be read: {why}");
                    return sleep(AGAIN).await;
                }
                None => return,
            };
            // Otherwise a concurrent user change may have produced effects that this task has not
            // seen.
            let is_whole = known == Some(version) || done.input == Input::Restarted;
            let before = kept.clone();
            if let Input::Done { key, .. } = &done.input {
                kept.effects.insert(key.clone(), done.effects.clone());
            }
            let now = self.needs.clock.wall();
            let effects = match done.input {
                // No in-flight work was lost, so leave the deadlines unchanged.
                Input::Restarted if !under_way.has_lost(&kept) => {
                    kept.run.step(now, Input::Woken);
                    let wake = kept.run.wake().map(Effect::WakeAt);
                    kept.run.open().into_iter().chain(wake).collect()
                }
                _ => kept.run.step(now, done.input.clone()),
            };
            let spending = self.spending.lock().await;
            held = !self.may_act() && !kept.run.is_stopping();
            let wanted = match held {
                true => Wanted::default(),
                false => self.wanted(&mut kept, &effects, &under_way, now),
            };
            let saved = match kept == before {
                true => Ok(version),
                false => self.save(Some(version), &kept).await,
            };
            drop(spending);
            match saved {
                Ok(version) => known = is_whole.then_some(version),
                Err(error) => {
                    match (error, &mut done.input) {
                        (Error::Overtaken, _) => sleep(LOOK_EVERY / 10).await,
                        // The output made the state too large. Drop it, because the action still
                        // succeeded.
                        (Error::Refused(_), Input::Done { output, .. }) if !output.is_empty() => {
                            output.clear();
                        }
                        (Error::NoAnswer(why) | Error::Refused(why), _) => {
                            tracing::warn!("run {id} waits: {why}");
                            sleep(AGAIN).await;
                        }
                    }
                    // Apply the same input to the current state.
                    happened = Some(done);
                    continue;
                }
            }
            let is_over = kept.run.outcome().is_some() && wanted.orders.is_empty();
            if is_over && under_way.keys.is_empty() || !self.owns(id) {
                return;
            }
            self.perform(&kept, effects, wanted, &mut under_way);
        }
    }

    /// Returns whether new actions may start.
    fn may_act(&self) -> bool {
        !self.is_halted() && self.config().is_some()
    }

    /// Waits up to one poll interval for an action result or a wake-up.
    async fn next(&self, under_way: &mut UnderWay) -> Option<Done> {
        let now = self.needs.clock.wall();
        let without = |input| Some(Done { input, effects: Vec::new() });
        if under_way.wake.is_some_and(|at| at <= now) {
            under_way.wake = None;
            return without(Input::Woken);
        }
        tokio::select! {
            Some(done) = under_way.tasks.join_next() => match done {
                Ok((key, done)) => {
                    under_way.keys.remove(&key);
                    Some(done)
                }
                Err(error) => {
                    // The failed action is unknown, so reissue all unanswered ones.
                    tracing::error!("an order stopped: {error}");
                    under_way.tasks.shutdown().await;
                    under_way.keys.clear();
                    without(Input::Restarted)
                }
            },
            () = sleep(LOOK_EVERY) => None,
        }
    }

    /// Selects the actions and undos that are not yet in flight, and records their start in
    /// `stored`.
    fn wanted(
        &self,
        kept: &mut Kept,
        effects: &[Effect],
        under_way: &UnderWay,
        now: Timestamp,
    ) -> Wanted {
        let (mut wanted, mut budget) = (Wanted::default(), None);
        let policy = self.site().unwrap_or_default().policy();
        let playbook = kept.about.playbook.clone();
        for effect in effects {
            match effect {
                Effect::Do(order) if !under_way.keys.contains(&(order.key.clone(), false)) => {
                    let begun = kept.begun.contains_key(&order.key);
                    let budget = budget.get_or_insert_with(|| self.budget(&policy));
                    // A retry has already been charged.
                    let room = match begun {
                        true => Ok(()),
                        false => budget.take(&policy, &playbook, order.key.as_str(), now),
                    };
                    if room.is_ok() {
                        kept.begun.entry(order.key.clone()).or_insert(now);
                    }
                    let begun = room.map(|()| begun).map_err(|refusal| refusal.to_string());
                    wanted.orders.push((order.clone(), begun));
                }
                Effect::Undo(undo) if !under_way.keys.contains(&(undo.order.key.clone(), true)) => {
                    let begun = !kept.undoing.insert(undo.order.key.clone());
                    wanted.undoing.push((undo.clone(), begun));
                }
                _ => {}
            }
        }
        wanted
    }

    /// Rebuilds the hourly budget from the actions of all runs.
    fn budget(&self, policy: &Policy) -> Budget {
        let kept = self.runs().into_values().filter_map(|run| Kept::read(&run.state).ok());
        let mut all: Vec<(Timestamp, String, Key)> = Vec::new();
        for kept in kept {
            all.extend(kept.begun.into_iter().map(|(k, at)| (at, kept.about.playbook.clone(), k)));
        }
        all.sort_by_key(|(at, ..)| *at);
        let mut budget = Budget::default();
        for (at, playbook, key) in all {
            // Ignore violations: past actions stand even if the policy has become stricter.
            let _ = budget.take(policy, &playbook, key.as_str(), at);
        }
        budget
    }

    fn perform(
        self: &Arc<Self>,
        kept: &Kept,
        effects: Vec<Effect>,
        wanted: Wanted,
        under_way: &mut UnderWay,
    ) {
        let duty = |undoes| Duty {
            run: kept.run.id().into(),
            playbook: kept.about.playbook.clone(),
            undoes,
        };
        for (order, begun) in wanted.orders {
            let (all, key) = (Arc::clone(self), (order.key.clone(), false));
            let duty = duty(false);
            under_way.keys.insert(key.clone());
            under_way.tasks.spawn(async move {
                let done = match begun {
                    Ok(begun) => all.carry_out(&duty, &order, begun).await,
                    Err(reason) => Done::failed(&order.key, reason),
                };
                (key, done)
            });
        }
        for (undo, begun) in wanted.undoing {
            let key = (undo.order.key.clone(), true);
            let (all, did) = (Arc::clone(self), kept.effects.get(&key.0).cloned());
            let duty = duty(true);
            under_way.keys.insert(key.clone());
            under_way.tasks.spawn(async move {
                let input = all.take_back(&duty, &undo, did.unwrap_or_default(), begun).await;
                (key, Done { input, effects: Vec::new() })
            });
        }
        for effect in effects {
            // Questions need no dispatch, because users read them from the stored state.
            if let Effect::WakeAt(at) = effect {
                under_way.wake = Some(at);
            }
        }
    }
}

impl Done {
    pub(super) fn failed(key: &Key, reason: String) -> Self {
        Self { input: Input::Failed { key: key.clone(), reason }, effects: Vec::new() }
    }
}
