//! Issues action requests and processes their results.

use super::asking::{Answer, Asked, Given, Question, Standing};
use super::going::{Move, Phase};
use super::{ACTION_SECS, Effect, PERSON_SECS, Run, State, later};
use crate::document::{Agent, Command, Kind, Step, Target};
use crate::order::{Key, Order};
use crate::values::{self, fits};
use serde_json::Value;
use std::collections::BTreeMap;
use threat::{Text, Timestamp};

/// Minimum time after a restart for an actuator to determine an action's outcome, in seconds.
const AGAIN_SECS: f64 = 60.0;

impl Run {
    /// Returns the key of a task's `nth` action.
    pub(super) fn key(&self, task: usize, nth: usize) -> Key {
        let path: Vec<String> = self.tasks[task].path.iter().map(u32::to_string).collect();
        Key::of(&[&self.id, &path.join("."), &nth.to_string()])
    }

    /// Returns the command, agent and target of a step's `nth` action. Each command runs on all
    /// targets before the next command.
    pub(super) fn parts<'a>(
        &'a self,
        task: usize,
        step: &'a Step,
        nth: usize,
    ) -> Option<(&'a Command, &'a Agent, Option<&'a Target>)> {
        let Kind::Action { commands, agent, targets, .. } = &step.kind else { return None };
        let playbook = &self.playbooks[&self.scopes[self.tasks[task].scope].playbook];
        let count = targets.len().max(1);
        let command = commands.get(nth / count)?;
        let agent = playbook.agent_definitions.get(agent)?;
        let target = targets.get(nth % count).map(|id| playbook.target_definitions.get(id));
        // `issue_next` fails the step if a target is undefined.
        Some((command, agent, target.flatten()))
    }

    pub(super) fn filled(
        &self,
        task: usize,
        command: &Command,
        agent: &Agent,
        target: Option<&Target>,
    ) -> Result<(Command, Agent, Option<Target>), values::Error> {
        let playbook = &self.playbooks[&self.scopes[self.tasks[task].scope].playbook];
        let known = &playbook.authentication_info_definitions;
        let seen = self.seen(task);
        let target = target.map(|target| values::target(target, known, &seen)).transpose()?;
        Ok((values::command(command, &seen)?, values::target(agent, known, &seen)?, target))
    }

    /// Issues the `nth` action of a step, or completes the step if there are no more.
    pub(super) fn act(
        &mut self,
        now: Timestamp,
        task: usize,
        nth: usize,
        effects: &mut Vec<Effect>,
    ) -> Vec<Move> {
        let step = self.step_of(task);
        if let Err(reason) = self.defined(task, &step) {
            return vec![Move::Finish(task, Err(reason))];
        }
        let Some((command, agent, target)) = self.parts(task, &step, nth) else {
            return vec![Move::Finish(task, Ok(()))];
        };
        let (command, agent, target) = match self.filled(task, command, agent, target) {
            Ok(parts) => parts,
            Err(e) => return vec![Move::Finish(task, Err(e.to_string()))],
        };
        let usual = if matches!(command, Command::Manual(_)) { PERSON_SECS } else { ACTION_SECS };
        // A step's timeout covers all of its actions together.
        let deadline = match (super::secs(step.timeout), nth, self.tasks[task].until) {
            (Some(_), 1.., Some(until)) => until,
            (Some(secs), ..) => later(now, secs),
            (None, ..) => later(now, usual),
        };
        let order = Order { key: self.key(task, nth), command, agent, target, deadline };
        let given = Given {
            order,
            standing: Standing::Open,
            since: now,
            task,
            nth,
            undo: None,
            until: None,
        };
        self.orders.push(given);
        let order = self.orders.len() - 1;
        self.enter_phase(now, task, Phase::Acting { order }, Some(deadline));
        effects.extend(self.told(order));
        Vec::new()
    }

    /// Checks that a step's agent and targets are defined.
    fn defined(&self, task: usize, step: &Step) -> Result<(), String> {
        let Kind::Action { agent, targets, .. } = &step.kind else { return Ok(()) };
        let playbook = &self.playbooks[&self.scopes[self.tasks[task].scope].playbook];
        if !playbook.agent_definitions.contains_key(agent) {
            return Err(format!("agent {agent} is not defined"));
        }
        let missing = targets.iter().find(|id| !playbook.target_definitions.contains_key(*id));
        missing.map_or(Ok(()), |id| Err(format!("target {id} is not defined")))
    }

    /// Returns the effect for a pending action. The result is the same on every call.
    fn told(&self, order: usize) -> Option<Effect> {
        let Given { order, standing, task, .. } = &self.orders[order];
        let asked = match (standing, &order.command) {
            (Standing::Open, Command::Manual(_)) => {
                let step = self.step_of(*task);
                let Kind::Action { out_args, .. } = &step.kind else { return None };
                let seen = self.seen(*task);
                let typed = |name: &String| Some((name.clone(), seen.get(name)?.kind.clone()));
                let values = out_args.iter().filter_map(typed).collect();
                Asked::Manual { order: order.clone(), values }
            }
            (Standing::Open, _) => return Some(Effect::Do(order.clone())),
            (Standing::Unknown { reason }, _) => {
                Asked::Outcome { order: order.clone(), reason: reason.clone() }
            }
            _ => return None,
        };
        let deadline = self.tasks[*task].until?;
        let step = self.tasks[*task].step.clone();
        let key = order.key.clone();
        Some(Effect::Ask(Question { key, step, asked, deadline, note: None }))
    }

    /// Returns the index of the action with `key`, unless its outcome is final.
    fn find(&self, key: &Key) -> Option<usize> {
        let open = |given: &Given| {
            let open = matches!(
                given.standing,
                Standing::Open | Standing::Unknown { .. } | Standing::Unanswered
            );
            open && given.order.key == *key
        };
        self.orders.iter().position(open)
    }

    fn stand(&mut self, now: Timestamp, order: usize, standing: Standing) {
        (self.orders[order].standing, self.orders[order].since) = (standing, now);
    }

    /// Returns the task that is waiting for an action, if the run is still running.
    fn awaiting(&self, order: usize) -> Option<usize> {
        let task = self.orders[order].task;
        let waits = self.tasks[task].phase == Phase::Acting { order };
        (waits && matches!(self.state, State::Going)).then_some(task)
    }

    /// Marks an action as no longer awaited.
    pub(super) fn unanswered(&mut self, order: usize) {
        let standing = &mut self.orders[order].standing;
        if matches!(standing, Standing::Open | Standing::Unknown { .. }) {
            *standing = Standing::Unanswered;
        }
    }

    pub(super) fn done(
        &mut self,
        now: Timestamp,
        key: &Key,
        output: &str,
        effects: &mut Vec<Effect>,
    ) -> Vec<Move> {
        let Some(order) = self.find(key) else { return Vec::new() };
        let names = match self.step_of(self.orders[order].task).kind {
            Kind::Action { out_args, .. } => out_args,
            _ => Vec::new(),
        };
        self.take(now, order, outputs(&names, output), effects)
    }

    /// Marks an action as done, assigns its output variables and continues the step.
    fn take(
        &mut self,
        now: Timestamp,
        order: usize,
        values: BTreeMap<String, String>,
        effects: &mut Vec<Effect>,
    ) -> Vec<Move> {
        self.stand(now, order, Standing::Done);
        let Some(task) = self.awaiting(order) else { return Vec::new() };
        let set = values.into_iter().try_for_each(|(name, value)| self.set(task, &name, value));
        self.orders[order].undo = self.undoing(order).unwrap_or_default();
        match set {
            Ok(()) => self.act(now, task, self.orders[order].nth + 1, effects),
            Err(reason) => {
                let reason = format!("it was done, and its answer cannot be used: {reason}");
                vec![Move::Finish(task, Err(reason))]
            }
        }
    }

    pub(super) fn failed(&mut self, now: Timestamp, key: &Key, reason: String) -> Vec<Move> {
        let Some(order) = self.find(key) else { return Vec::new() };
        self.stand(now, order, Standing::Failed { reason: reason.clone() });
        let task = self.awaiting(order);
        task.map(|task| Move::Finish(task, Err(reason))).into_iter().collect()
    }

    pub(super) fn unknown(
        &mut self,
        now: Timestamp,
        key: &Key,
        reason: String,
        effects: &mut Vec<Effect>,
    ) {
        let Some(order) = self.find(key) else { return };
        let Some(task) = self.awaiting(order) else { return };
        if self.orders[order].standing == Standing::Open {
            self.stand(now, order, Standing::Unknown { reason });
            self.tasks[task].until = Some(later(now, PERSON_SECS));
            effects.extend(self.told(order));
        }
    }

    pub(super) fn answered(
        &mut self,
        now: Timestamp,
        key: &Key,
        by: Text,
        answer: Answer,
        effects: &mut Vec<Effect>,
    ) -> Vec<Move> {
        let asks = |task: &usize| match &self.tasks[*task].phase {
            Phase::Approving { key: asked, .. } => asked == key,
            _ => false,
        };
        if let Some(task) = (0..self.tasks.len()).find(asks) {
            return self.approved(now, task, by, answer, effects);
        }
        let Some(order) = self.find(key) else {
            // The answer may belong to a manual undo.
            match answer {
                Answer::Done { .. } => self.undone(now, key, None),
                Answer::NotDone { reason } => self.undone(now, key, Some(reason)),
                _ => {}
            }
            return Vec::new();
        };
        // Users may answer only manual actions and those with an unknown outcome.
        let manual = matches!(self.orders[order].order.command, Command::Manual(_));
        let unknown = matches!(self.orders[order].standing, Standing::Unknown { .. });
        if !manual && !unknown {
            return Vec::new();
        }
        match answer {
            Answer::Done { values } => match self.fit(order, &values) {
                Ok(()) => self.take(now, order, values, effects),
                Err(note) => {
                    if let Some(Effect::Ask(mut question)) = self.told(order) {
                        question.note = Some(note);
                        effects.push(Effect::Ask(question));
                    }
                    Vec::new()
                }
            },
            Answer::NotDone { reason } => self.failed(now, key, format!("{by}: {reason}")),
            Answer::Again if unknown => {
                if let Some(task) = self.awaiting(order) {
                    let deadline = later(now, ACTION_SECS);
                    self.stand(now, order, Standing::Open);
                    self.orders[order].order.deadline = deadline;
                    self.tasks[task].until = Some(deadline);
                    effects.extend(self.told(order));
                }
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    /// Checks that the values from a user were requested and match their types.
    fn fit(&self, order: usize, values: &BTreeMap<String, String>) -> Result<(), String> {
        let task = self.orders[order].task;
        let Kind::Action { out_args, .. } = self.step_of(task).kind else { return Ok(()) };
        let seen = self.seen(task);
        for (name, value) in values {
            let asked = out_args.contains(name).then(|| seen.get(name)).flatten();
            let variable = asked.ok_or_else(|| format!("{name} is not asked for"))?;
            fits(name, &variable.kind, value).map_err(|e| e.to_string())?;
        }
        Ok(())
    }

    /// Returns the effects for all pending actions, questions and undos.
    pub fn open(&self) -> Vec<Effect> {
        let tasks = (0..self.tasks.len()).filter_map(|task| match self.tasks[task].phase {
            Phase::Acting { order } => self.told(order),
            Phase::Approving { .. } => self.approval_question(task),
            _ => None,
        });
        tasks.chain((0..self.orders.len()).filter_map(|order| self.undo_told(order))).collect()
    }

    /// Extends the deadlines after a restart, so that actuators can resolve in-flight actions.
    pub(super) fn resume(&mut self, now: Timestamp) {
        let least = later(now, AGAIN_SECS);
        for task in &mut self.tasks {
            if let Phase::Acting { order } = task.phase {
                let deadline = &mut self.orders[order].order.deadline;
                *deadline = (*deadline).max(least);
                task.until = task.until.max(Some(least));
            }
        }
        for given in self.orders.iter_mut().filter(|given| given.undo_until().is_some()) {
            given.until = given.until.max(Some(least));
        }
    }
}

/// Maps an agent's output to the variables in `names`.
fn outputs(names: &[String], output: &str) -> BTreeMap<String, String> {
    let fields = serde_json::from_str::<BTreeMap<String, Value>>(output).unwrap_or_default();
    let mut values = BTreeMap::new();
    for name in names {
        let found = fields.get(name).or_else(|| fields.get(name.trim_matches('_')));
        let value = match found {
            Some(Value::String(text)) => text.clone(),
            Some(other) => other.to_string(),
            // Empty output leaves the variable unchanged.
            None if names.len() == 1 && !output.is_empty() => output.to_owned(),
            None => continue,
        };
        values.insert(name.clone(), value);
    }
    values
}
