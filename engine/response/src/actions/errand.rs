//! Executes one action request across all of its actuators.
//!
//! If an actuator fails, the earlier ones are rolled back, so the request is applied completely or
//! not at all.

use super::{Effect, Error, Next, Reply, Request, Site, Task, tasks};
use crate::order::Order;
use crate::safety::Budget;
use threat::{Text, Timestamp};

/// The mode in which an action request is executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Manner {
    /// The first attempt.
    First,
    /// A repeat after an interrupted attempt, which may already have taken effect.
    Again,
    /// A dry run, which follows the same path but stops before any change.
    Dry,
}

/// The next request of an execution, or its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// The caller must perform this request and supply the reply.
    Ask(Request),
    /// The action was applied and verified.
    Done(Vec<Effect>),
    /// The action was undone.
    Undone,
    /// The changes that a dry run would have made.
    Would(Vec<Request>),
    /// The action failed and left no effect.
    Failed(String),
    /// The action may be partly applied.
    Unknown(String),
}

/// An action request that is being executed or undone.
#[derive(Clone)]
pub struct Errand {
    playbook: Text,
    manner: Manner,
    tasks: Vec<Task>,
    /// Number of tasks that are applied and not yet undone.
    done: usize,
    effects: Vec<Effect>,
    would: Vec<Request>,
    /// Replies received for the current task.
    replies: Vec<Reply>,
    /// `Some` while undoing. The inner value is the failure that caused a rollback.
    undoing: Option<Option<String>>,
}

impl Errand {
    /// Prepares to execute an action request from a playbook run.
    ///
    /// # Errors
    /// Returns an [`Error`] if no actuator can execute it.
    pub fn new(
        playbook: &str,
        order: &Order,
        manner: Manner,
        site: &Site,
        now: Timestamp,
    ) -> Result<Self, Error> {
        Ok(Self {
            playbook: playbook.into(),
            manner,
            tasks: tasks(order, site, now)?,
            done: 0,
            effects: Vec::new(),
            would: Vec::new(),
            replies: Vec::new(),
            undoing: None,
        })
    }

    /// Prepares to undo an action request. `effects` is empty if the outcome of the original
    /// attempt is unknown.
    ///
    /// # Errors
    /// Returns an [`Error`] if no actuator can undo it.
    pub fn undo(
        playbook: &str,
        order: &Order,
        effects: Vec<Effect>,
        site: &Site,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let errand = Self::new(playbook, order, Manner::First, site, now)?;
        let done = errand.tasks.len();
        Ok(Self { effects, done, undoing: Some(None), ..errand })
    }

    /// Advances the execution with the reply to the previous request, if there was one.
    pub fn step(
        &mut self,
        reply: Option<Reply>,
        site: &Site,
        budget: &mut Budget,
        now: Timestamp,
    ) -> Step {
        self.replies.extend(reply);
        loop {
            let step = match self.undoing {
                None => self.advance(site, budget, now),
                Some(_) => self.go_back(),
            };
            if let Some(step) = step {
                return step;
            }
        }
    }

    /// Advances the current task. Returns `None` if the caller should loop again immediately.
    fn advance(&mut self, site: &Site, budget: &mut Budget, now: Timestamp) -> Option<Step> {
        let Some(task) = self.tasks.get(self.done) else {
            return Some(match self.manner {
                Manner::Dry => Step::Would(std::mem::take(&mut self.would)),
                _ => Step::Done(std::mem::take(&mut self.effects)),
            });
        };
        let begun = self.manner == Manner::Again;
        let failure = match task.act(&site.policy(), begun, now, &self.replies) {
            Next::Ask(request) if !request.changes() => return Some(Step::Ask(request)),
            Next::Ask(request) if self.manner == Manner::Dry => {
                self.would.push(request);
                self.finish(self.done + 1);
                return None;
            }
            Next::Ask(request) => {
                match budget.take(&site.safety, &self.playbook, task.key().as_str(), now) {
                    Ok(()) => return Some(Step::Ask(request)),
                    Err(refusal) => refusal.to_string(),
                }
            }
            Next::Done(effect) => {
                self.effects.push(effect);
                self.finish(self.done + 1);
                return None;
            }
            Next::Unknown(why) => return Some(Step::Unknown(self.told(why))),
            Next::Failed(why) => why,
        };
        let why = self.told(failure);
        self.finish(self.done);
        if self.manner == Manner::Dry {
            return Some(Step::Failed(why));
        }
        self.undoing = Some(Some(why));
        None
    }

    /// Advances the undo, in reverse task order.
    fn go_back(&mut self) -> Option<Step> {
        let Some(last) = self.done.checked_sub(1) else {
            return Some(match self.undoing.take().flatten() {
                Some(why) => Step::Failed(why),
                None => Step::Undone,
            });
        };
        let task = &self.tasks[last];
        let effect = self.effects.iter().find(|effect| effect.actuator == task.actuator());
        let why = match task.undo(effect, &self.replies) {
            Next::Ask(request) => return Some(Step::Ask(request)),
            Next::Done(()) => {
                self.finish(last);
                return None;
            }
            Next::Failed(why) | Next::Unknown(why) => why,
        };
        let stays = format!("{} has not undone it: {why}", task.actuator());
        Some(Step::Unknown(match self.undoing.take().flatten() {
            Some(first) => format!("{first}; {stays}"),
            None => stays,
        }))
    }

    fn finish(&mut self, done: usize) {
        self.done = done;
        self.replies.clear();
    }

    /// Prefixes `reason` with the current actuator's name if there are several.
    fn told(&self, why: String) -> String {
        match self.tasks.get(self.done) {
            Some(task) if self.tasks.len() > 1 => format!("{}: {why}", task.actuator()),
            _ => why,
        }
    }
}

#[cfg(test)]
mod tests;
