//! The workflow interpreter: control flow between steps.

use super::{Effect, Outcome, ROUNDS, Run, STEPS, Scope, State, later};
use crate::condition::Condition;
use crate::document::{Id, Kind, Playbook, Step, Variables};
use crate::order::Key;
use crate::values::{Seen, fits};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use threat::{Text, Timestamp};

/// One execution of a step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Task {
    pub step: Id,
    pub scope: usize,
    /// The task whose branch contains this one.
    pub parent: Option<usize>,
    /// Unique position, independent of the order of results: the branch or iteration and the index
    /// within it, for each ancestor and for the task itself.
    pub path: Vec<u32>,
    pub variables: Variables,
    pub phase: Phase,
    /// Start of the current phase.
    pub since: Timestamp,
    /// Deadline of the current phase.
    pub until: Option<Timestamp>,
    /// An earlier failure in this branch that execution continued past.
    pub carried: Option<String>,
}

/// The phase of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    /// Waiting for the step's delay.
    Delayed,
    /// Waiting for approval. `agreed` holds the approvers so far.
    Approving { key: Key, agreed: BTreeSet<Text> },
    /// Waiting for the action with this index.
    Acting { order: usize },
    /// Waiting for `open` branches. `failed` holds the errors of finished ones.
    Branches { open: usize, round: u32, failed: BTreeMap<u32, String> },
    Done,
    Failed { reason: String },
    /// Abandoned because an enclosing step ended first.
    Left,
}

impl Task {
    pub const fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Done | Phase::Failed { .. } | Phase::Left)
    }

    /// Returns the task's next deadline, unless it has finished.
    pub fn next(&self) -> Option<Timestamp> {
        self.until.filter(|_| !self.is_over())
    }
}

/// A pending state transition.
pub enum Move {
    /// Creates a task for a step.
    Begin { place: Place, step: Id, carried: Option<String> },
    /// Runs a task whose delay has elapsed.
    Enter(usize),
    /// Completes a task with its result.
    Finish(usize, Result<(), String>),
    /// Ends a branch.
    Left { place: Place, failure: Option<String> },
}

/// The position of a step within a run.
#[derive(Clone)]
pub struct Place {
    scope: usize,
    parent: Option<usize>,
    path: Vec<u32>,
}

impl Place {
    /// Returns the branch or iteration number within the parent.
    fn branch(&self) -> u32 {
        self.path.iter().rev().nth(1).copied().unwrap_or_default()
    }
}

impl Run {
    /// Returns the transition that starts a playbook.
    pub(super) fn beginning(&self, scope: usize, parent: Option<usize>) -> Move {
        let step = self.playbook(scope).workflow_start.clone();
        Move::Begin { place: self.inside(scope, parent, 0), step, carried: None }
    }

    /// Returns the first position in a branch.
    fn inside(&self, scope: usize, parent: Option<usize>, branch: u32) -> Place {
        let mut path = parent.map(|parent| self.tasks[parent].path.clone()).unwrap_or_default();
        path.extend([branch, 0]);
        Place { scope, parent, path }
    }

    pub(super) fn playbook(&self, scope: usize) -> Arc<Playbook> {
        Arc::clone(&self.playbooks[&self.scopes[scope].playbook])
    }

    /// Returns a task's step. Tasks are created only for steps that exist.
    pub(super) fn step_of(&self, task: usize) -> Step {
        let task = &self.tasks[task];
        self.playbook(task.scope).workflow[&task.step].clone()
    }

    /// Returns the variables visible to a task: its own, its ancestors' and the playbook's.
    pub(super) fn seen(&self, task: usize) -> Seen<'_> {
        let scope = self.tasks[task].scope;
        let around = self.around(task).map(|task| &self.tasks[task].variables);
        Seen(around.chain([&self.scopes[scope].variables]).collect())
    }

    /// Iterates over a task and its ancestors within the same playbook.
    fn around(&self, task: usize) -> impl Iterator<Item = usize> {
        let scope = self.tasks[task].scope;
        let outer = |task: &usize| self.tasks[*task].parent;
        std::iter::successors(Some(task), outer).take_while(move |t| self.tasks[*t].scope == scope)
    }

    /// Assigns the innermost variable called `name`.
    pub(super) fn set(&mut self, task: usize, name: &str, value: String) -> Result<(), String> {
        let has = |task: &usize| self.tasks[*task].variables.contains_key(name);
        let holder = self.around(task).find(has);
        let scope = self.tasks[task].scope;
        let variables = match holder {
            Some(holder) => &mut self.tasks[holder].variables,
            None => &mut self.scopes[scope].variables,
        };
        let variable = variables.get_mut(name).ok_or(format!("variable {name} is not declared"))?;
        if variable.constant {
            return Err(format!("variable {name} is constant"));
        }
        fits(name, &variable.kind, &value).map_err(|e| e.to_string())?;
        variable.value = Some(value);
        Ok(())
    }

    /// Applies transitions until every task is waiting or finished.
    pub(super) fn go(&mut self, now: Timestamp, moves: Vec<Move>, effects: &mut Vec<Effect>) {
        let mut open = VecDeque::from(moves);
        while let Some(next) = open.pop_front().filter(|_| matches!(self.state, State::Going)) {
            let follows = match next {
                Move::Begin { place, step, carried } => self.begin(now, place, step, carried),
                Move::Enter(task) => self.enter(now, task, effects),
                Move::Finish(task, result) => self.finish(now, task, result),
                Move::Left { place, failure } => self.left(place, failure),
            };
            open.extend(follows);
        }
    }

    /// Returns the transitions for expired delays and deadlines.
    pub(super) fn due(&mut self, now: Timestamp) -> Vec<Move> {
        let mut moves = Vec::new();
        for task in 0..self.tasks.len() {
            // Parents come first, and a timed-out parent abandons its children.
            if self.tasks[task].next().is_none_or(|next| next > now) {
                continue;
            }
            moves.push(match self.tasks[task].phase {
                Phase::Delayed => {
                    self.tasks[task].until = None;
                    Move::Enter(task)
                }
                Phase::Approving { .. } => {
                    Move::Finish(task, Err("nobody agreed in time".to_owned()))
                }
                Phase::Acting { order } => {
                    self.unanswered(order);
                    Move::Finish(task, Err("no answer came in time".to_owned()))
                }
                _ => {
                    self.leave(now, Some(task));
                    Move::Finish(task, Err("it took longer than it may".to_owned()))
                }
            });
        }
        moves
    }

    /// Abandons all descendants of `within`, or all tasks if it is `None`.
    pub(super) fn leave(&mut self, now: Timestamp, within: Option<usize>) {
        let mut left: BTreeSet<usize> = within.into_iter().collect();
        for task in within.map_or(0, |task| task + 1)..self.tasks.len() {
            let inside = self.tasks[task].parent.is_some_and(|parent| left.contains(&parent));
            if within.is_some() && !inside {
                continue;
            }
            left.insert(task);
            if !self.tasks[task].is_over() {
                if let Phase::Acting { order } = self.tasks[task].phase {
                    self.unanswered(order);
                }
                self.enter_phase(now, task, Phase::Left, None);
            }
        }
    }

    pub(super) fn enter_phase(
        &mut self,
        now: Timestamp,
        task: usize,
        phase: Phase,
        until: Option<Timestamp>,
    ) {
        let task = &mut self.tasks[task];
        (task.phase, task.since, task.until) = (phase, now, until);
    }

    fn begin(
        &mut self,
        now: Timestamp,
        place: Place,
        id: Id,
        carried: Option<String>,
    ) -> Vec<Move> {
        let playbook = self.playbook(place.scope);
        let Some(step) = playbook.workflow.get(&id) else {
            return vec![Move::Left { place, failure: Some(format!("there is no step {id}")) }];
        };
        if self.tasks.len() >= STEPS {
            self.leave(now, None);
            let reason = format!("it has more than {STEPS} steps");
            self.state = State::Over(Outcome::Failed { reason });
            return Vec::new();
        }
        let delay = super::secs(step.delay);
        self.tasks.push(Task {
            step: id,
            scope: place.scope,
            parent: place.parent,
            path: place.path,
            variables: step.step_variables.clone(),
            phase: Phase::Delayed,
            since: now,
            until: delay.map(|secs| later(now, secs)),
            carried,
        });
        let task = self.tasks.len() - 1;
        if delay.is_some() { Vec::new() } else { vec![Move::Enter(task)] }
    }

    fn enter(&mut self, now: Timestamp, task: usize, effects: &mut Vec<Effect>) -> Vec<Move> {
        let step = self.step_of(task);
        let until = super::secs(step.timeout).map(|secs| later(now, secs));
        let result = match &step.kind {
            Kind::Start => Ok(Vec::new()),
            Kind::End => {
                self.enter_phase(now, task, Phase::Done, None);
                let place = self.place(task);
                let failure = self.tasks[task].carried.clone();
                return vec![Move::Left { place, failure }];
            }
            Kind::Action { .. } => return self.approve_or_act(now, task, &step, effects),
            Kind::PlaybookAction { playbook_id, playbook_version, in_args, .. } => {
                let called = super::start::reference(playbook_id, playbook_version.as_deref());
                self.call(task, called, in_args).map(|scope| vec![(scope, 0, None)])
            }
            Kind::Parallel { next_steps } => {
                let scope = self.tasks[task].scope;
                let branch = |(n, step): (usize, &Id)| (scope, n as u32, Some(step.clone()));
                Ok(next_steps.iter().enumerate().map(branch).collect())
            }
            Kind::IfCondition { condition, on_true, on_false } => {
                self.decide(task, condition).map(|holds| {
                    let step = if holds { Some(on_true) } else { on_false.as_ref() };
                    let scope = self.tasks[task].scope;
                    step.map(|step| (scope, u32::from(!holds), Some(step.clone())))
                        .into_iter()
                        .collect()
                })
            }
            Kind::WhileCondition { .. } => {
                let phase = Phase::Branches { open: 0, round: 0, failed: BTreeMap::new() };
                self.enter_phase(now, task, phase, until);
                return self.round(task, &step);
            }
            Kind::SwitchCondition { switch, cases } => self.case(task, switch).map(|value| {
                let found =
                    value.and_then(|value| cases.get(&value)).or_else(|| cases.get("default"));
                let scope = self.tasks[task].scope;
                found.map(|step| (scope, 0, Some(step.clone()))).into_iter().collect()
            }),
        };
        match result {
            Ok(branches) if branches.is_empty() => vec![Move::Finish(task, Ok(()))],
            Ok(branches) => {
                let open = branches.len();
                let phase = Phase::Branches { open, round: 0, failed: BTreeMap::new() };
                self.enter_phase(now, task, phase, until);
                let begin = |(scope, branch, step): (usize, u32, Option<Id>)| match step {
                    None => self.beginning(scope, Some(task)),
                    Some(step) => {
                        let place = self.inside(scope, Some(task), branch);
                        Move::Begin { place, step, carried: None }
                    }
                };
                branches.into_iter().map(begin).collect()
            }
            Err(reason) => vec![Move::Finish(task, Err(reason))],
        }
    }

    fn place(&self, task: usize) -> Place {
        let task = &self.tasks[task];
        Place { scope: task.scope, parent: task.parent, path: task.path.clone() }
    }

    fn decide(&self, task: usize, condition: &str) -> Result<bool, String> {
        let held = Condition::parse(condition).and_then(|c| c.holds(&self.seen(task)));
        held.map_err(|e| format!("its condition does not decide: {e}"))
    }

    /// Returns the value of a switch variable, or `None` if it is unset.
    fn case(&self, task: usize, switch: &str) -> Result<Option<String>, String> {
        let name = switch.strip_suffix(":value").unwrap_or(switch);
        let variable = self.seen(task).get(name);
        let variable = variable.ok_or_else(|| format!("variable {name} is not declared"))?;
        Ok(variable.value.clone())
    }

    /// Starts the next iteration of a loop, or ends the loop.
    fn round(&mut self, task: usize, step: &Step) -> Vec<Move> {
        let Kind::WhileCondition { condition, on_true } = &step.kind else { return Vec::new() };
        let holds = match self.decide(task, condition) {
            Ok(holds) => holds,
            Err(reason) => return vec![Move::Finish(task, Err(reason))],
        };
        let Phase::Branches { open, round, .. } = &mut self.tasks[task].phase else {
            return Vec::new();
        };
        if !holds {
            return vec![Move::Finish(task, Ok(()))];
        }
        if *round >= ROUNDS {
            let reason = format!("its condition still holds after {ROUNDS} rounds");
            return vec![Move::Finish(task, Err(reason))];
        }
        let branch = *round;
        (*open, *round) = (1, branch + 1);
        let place = self.inside(self.tasks[task].scope, Some(task), branch);
        vec![Move::Begin { place, step: on_true.clone(), carried: None }]
    }

    /// Creates the scope for a called playbook and returns its index.
    fn call(&mut self, task: usize, called: String, given: &[String]) -> Result<usize, String> {
        let playbook = self.playbooks.get(&called).ok_or("the playbook is not there")?;
        let mut variables = playbook.playbook_variables.clone();
        let seen = self.seen(task);
        for name in given {
            let outer = seen.get(name).ok_or_else(|| format!("variable {name} is not declared"))?;
            let inner = variables.entry(name.clone()).or_insert_with(|| outer.clone());
            if !inner.constant || inner.external {
                inner.value.clone_from(&outer.value);
            }
        }
        super::start::complete(&variables).map_err(|e| e.to_string())?;
        self.scopes.push(Scope { playbook: called, variables, excepted: false });
        Ok(self.scopes.len() - 1)
    }

    fn finish(&mut self, now: Timestamp, task: usize, result: Result<(), String>) -> Vec<Move> {
        if self.tasks[task].is_over() {
            return Vec::new();
        }
        let step = self.step_of(task);
        let mut place = self.place(task);
        let mut carried = self.tasks[task].carried.clone();
        let next = match &result {
            Ok(()) => step.on_success.or(step.on_completion),
            Err(reason) => step.on_failure.or_else(|| {
                let name = if step.name.is_empty() { &self.tasks[task].step } else { &step.name };
                carried.get_or_insert_with(|| format!("{name}: {reason}"));
                step.on_completion
            }),
        };
        let phase = result.map_or_else(|reason| Phase::Failed { reason }, |()| Phase::Done);
        self.enter_phase(now, task, phase, None);
        match next {
            Some(step) => {
                if let Some(last) = place.path.last_mut() {
                    *last += 1;
                }
                vec![Move::Begin { place, step, carried }]
            }
            None => vec![Move::Left { place, failure: carried }],
        }
    }

    /// Handles the end of a branch and resumes the parent if it was the last one.
    fn left(&mut self, place: Place, failure: Option<String>) -> Vec<Move> {
        let outermost = place.parent.is_none_or(|task| self.tasks[task].scope != place.scope);
        if outermost && failure.is_some() && !self.scopes[place.scope].excepted {
            self.scopes[place.scope].excepted = true;
            if let Some(step) = self.playbook(place.scope).workflow_exception.clone() {
                let place = self.inside(place.scope, place.parent, 1);
                return vec![Move::Begin { place, step, carried: failure }];
            }
        }
        let Some(task) = place.parent else {
            let outcome = failure.map(|reason| Outcome::Failed { reason });
            self.state = State::Over(outcome.unwrap_or(Outcome::Succeeded));
            return Vec::new();
        };
        let branch = place.branch();
        let Phase::Branches { open, failed, .. } = &mut self.tasks[task].phase else {
            return Vec::new();
        };
        *open = open.saturating_sub(1);
        failed.extend(failure.map(|reason| (branch, reason)));
        if *open > 0 {
            return Vec::new();
        }
        let step = self.step_of(task);
        let Phase::Branches { failed, .. } = &self.tasks[task].phase else { return Vec::new() };
        if !failed.is_empty() {
            let reasons: Vec<&str> = failed.values().map(String::as_str).collect();
            return vec![Move::Finish(task, Err(reasons.join("; ")))];
        }
        match &step.kind {
            Kind::WhileCondition { .. } => self.round(task, &step),
            Kind::PlaybookAction { out_args, .. } => {
                let inner = self.scopes[place.scope].variables.clone();
                let returned = out_args.iter().try_for_each(|name| {
                    let value = inner.get(name).and_then(|variable| variable.value.clone());
                    value.map_or(Ok(()), |value| self.set(task, name, value))
                });
                vec![Move::Finish(task, returned)]
            }
            _ => vec![Move::Finish(task, Ok(()))],
        }
    }
}
