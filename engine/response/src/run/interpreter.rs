//! The workflow interpreter: control flow between steps.
//!
//! A `scope` is an index into the run's invocations of playbooks, each of which has its own
//! variables.

use super::{
    MAX_ITERATIONS, MAX_STEPS, Run, RunEffect, RunOutcome, RunState, Scope, deadline_after,
};
use crate::action_request::ActionKey;
use crate::condition::Condition;
use crate::document::{Id, Playbook, Step, StepKind, Variables};
use crate::values::{VariableScope, validate};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// One execution of a step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StepTask {
    pub step: Id,
    pub scope: usize,
    /// The task whose branch contains this one.
    pub parent: Option<usize>,
    /// Unique position, independent of the order of results. It has two numbers per level of
    /// nesting: `[0, 3, 1, 0]` is step 0 in branch or iteration 1 of the playbook's step 3.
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    /// Waiting for the step's delay.
    Delayed,
    /// Waiting for approval. `agreed` holds the approvers so far.
    Approving {
        key: ActionKey,
        agreed: BTreeSet<Text>,
    },
    /// Waiting for the action with this index.
    Acting {
        #[serde(rename = "order")]
        action: usize,
    },
    /// Waiting for `open` branches. `round` counts the iterations that a loop has started, and
    /// `failed` holds the errors of finished branches by their number.
    Branches {
        open: usize,
        round: u32,
        failed: BTreeMap<u32, String>,
    },
    Done,
    Failed {
        reason: String,
    },
    /// Abandoned because an enclosing step ended first.
    #[serde(rename = "Left")]
    Abandoned,
}

impl StepTask {
    pub const fn is_finished(&self) -> bool {
        matches!(self.phase, Phase::Done | Phase::Failed { .. } | Phase::Abandoned)
    }

    pub fn deadline(&self) -> Option<Timestamp> {
        self.until.filter(|_| !self.is_finished())
    }
}

/// A pending state transition.
pub enum Transition {
    /// Creates a task for a step.
    Begin { position: StepPosition, step: Id, carried: Option<String> },
    /// Runs a task whose delay has elapsed.
    Enter(usize),
    /// Completes a task with its result.
    Finish(usize, Result<(), String>),
    /// Ends a branch.
    EndBranch { position: StepPosition, failure: Option<String> },
}

/// The position of a step within a run.
#[derive(Clone)]
pub struct StepPosition {
    scope: usize,
    parent: Option<usize>,
    path: Vec<u32>,
}

impl StepPosition {
    /// Returns the branch or iteration number within the parent.
    fn branch(&self) -> u32 {
        self.path.iter().rev().nth(1).copied().unwrap_or_default()
    }
}

impl Run {
    /// Returns the transition that starts the playbook of `scope`. `parent` is the task that called
    /// it, or `None` for the run's own playbook.
    pub(super) fn start_transition(&self, scope: usize, parent: Option<usize>) -> Transition {
        let step = self.playbook(scope).workflow_start.clone();
        Transition::Begin { position: self.branch_start(scope, parent, 0), step, carried: None }
    }

    /// Returns the transition that starts a branch or iteration of `task` at `step`.
    fn begin_branch(&self, task: usize, branch: u32, step: &Id) -> Transition {
        let position = self.branch_start(self.tasks[task].scope, Some(task), branch);
        Transition::Begin { position, step: step.clone(), carried: None }
    }

    fn branch_start(&self, scope: usize, parent: Option<usize>, branch: u32) -> StepPosition {
        let mut path = parent.map(|parent| self.tasks[parent].path.clone()).unwrap_or_default();
        path.extend([branch, 0]);
        StepPosition { scope, parent, path }
    }

    pub(super) fn playbook(&self, scope: usize) -> &Playbook {
        &self.playbooks[&self.scopes[scope].playbook]
    }

    /// Returns a task's step. Tasks are created only for steps that exist.
    pub(super) fn step_of(&self, task: usize) -> Step {
        let task = &self.tasks[task];
        self.playbook(task.scope).workflow[&task.step].clone()
    }

    /// Returns the variables visible to a task: its own, its ancestors' and the playbook's.
    pub(super) fn visible_variables(&self, task: usize) -> VariableScope<'_> {
        let scope = self.tasks[task].scope;
        let ancestors = self.ancestors(task).map(|task| &self.tasks[task].variables);
        VariableScope(ancestors.chain([&self.scopes[scope].variables]).collect())
    }

    /// Iterates over a task and its ancestors within the same playbook.
    fn ancestors(&self, task: usize) -> impl Iterator<Item = usize> {
        let scope = self.tasks[task].scope;
        let outer = |task: &usize| self.tasks[*task].parent;
        std::iter::successors(Some(task), outer)
            .take_while(move |ancestor| self.tasks[*ancestor].scope == scope)
    }

    /// Assigns the innermost variable called `name`.
    pub(super) fn set_variable(
        &mut self,
        task: usize,
        name: &str,
        value: String,
    ) -> Result<(), String> {
        let declares_name = |task: &usize| self.tasks[*task].variables.contains_key(name);
        let holder = self.ancestors(task).find(declares_name);
        let scope = self.tasks[task].scope;
        let variables = match holder {
            Some(holder) => &mut self.tasks[holder].variables,
            None => &mut self.scopes[scope].variables,
        };

        let variable = variables.get_mut(name).ok_or(format!("variable {name} is not declared"))?;
        if variable.constant {
            return Err(format!("variable {name} is constant and cannot be set"));
        }
        validate(name, &variable.kind, &value).map_err(|error| error.to_string())?;
        variable.value = Some(value);
        Ok(())
    }

    /// Applies transitions until every task is waiting or finished.
    pub(super) fn run_transitions(
        &mut self,
        now: Timestamp,
        transitions: Vec<Transition>,
        effects: &mut Vec<RunEffect>,
    ) {
        let mut queue = VecDeque::from(transitions);
        while let Some(next) = queue.pop_front()
            && matches!(self.state, RunState::Running)
        {
            let successors = match next {
                Transition::Begin { position, step, carried } => {
                    self.start_step(now, position, step, carried)
                }
                Transition::Enter(task) => self.enter(now, task, effects),
                Transition::Finish(task, result) => self.finish(now, task, result),
                Transition::EndBranch { position, failure } => self.end_branch(position, failure),
            };
            queue.extend(successors);
        }
    }

    /// Returns the transitions for expired delays and deadlines.
    pub(super) fn due_transitions(&mut self, now: Timestamp) -> Vec<Transition> {
        let mut transitions = Vec::new();
        for task in 0..self.tasks.len() {
            // Parents come first, and a timed-out parent abandons its children.
            if self.tasks[task].deadline().is_none_or(|next| next > now) {
                continue;
            }

            transitions.push(match self.tasks[task].phase {
                Phase::Delayed => {
                    self.tasks[task].until = None;
                    Transition::Enter(task)
                }
                Phase::Approving { .. } => {
                    Transition::Finish(task, Err("approval timed out".to_owned()))
                }
                Phase::Acting { action } => {
                    self.mark_unanswered(action);
                    Transition::Finish(task, Err("no response before the timeout".to_owned()))
                }
                _ => {
                    self.abandon(now, Some(task));
                    Transition::Finish(task, Err("the step timed out".to_owned()))
                }
            });
        }
        transitions
    }

    /// Abandons all descendants of `within`, or all tasks if it is `None`.
    pub(super) fn abandon(&mut self, now: Timestamp, within: Option<usize>) {
        let mut abandoned: BTreeSet<usize> = within.into_iter().collect();
        for task in within.map_or(0, |task| task + 1)..self.tasks.len() {
            let inside = self.tasks[task].parent.is_some_and(|parent| abandoned.contains(&parent));
            if within.is_some() && !inside {
                continue;
            }

            abandoned.insert(task);
            if !self.tasks[task].is_finished() {
                if let Phase::Acting { action } = self.tasks[task].phase {
                    self.mark_unanswered(action);
                }
                self.enter_phase(now, task, Phase::Abandoned, None);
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
        task.phase = phase;
        task.since = now;
        task.until = until;
    }

    fn start_step(
        &mut self,
        now: Timestamp,
        position: StepPosition,
        id: Id,
        carried: Option<String>,
    ) -> Vec<Transition> {
        let Some(step) = self.playbook(position.scope).workflow.get(&id) else {
            let failure = Some(format!("unknown step {id}"));
            return vec![Transition::EndBranch { position, failure }];
        };
        if self.tasks.len() >= MAX_STEPS {
            self.abandon(now, None);
            let reason = format!("the run has more than {MAX_STEPS} steps");
            self.state = RunState::Ended(RunOutcome::Failed { reason });
            return Vec::new();
        }

        let delay = super::secs(step.delay);
        self.tasks.push(StepTask {
            step: id,
            scope: position.scope,
            parent: position.parent,
            path: position.path,
            variables: step.step_variables.clone(),
            phase: Phase::Delayed,
            since: now,
            until: delay.map(|secs| deadline_after(now, secs)),
            carried,
        });
        let task = self.tasks.len() - 1;
        if delay.is_some() { Vec::new() } else { vec![Transition::Enter(task)] }
    }

    /// Runs a task's step: issues its actions, or starts its branches.
    fn enter(
        &mut self,
        now: Timestamp,
        task: usize,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        let step = self.step_of(task);
        let until = super::secs(step.timeout).map(|secs| deadline_after(now, secs));

        let branches = match &step.kind {
            StepKind::Start => Ok(Vec::new()),
            StepKind::End => {
                self.enter_phase(now, task, Phase::Done, None);
                let position = self.position_of(task);
                let failure = self.tasks[task].carried.clone();
                return vec![Transition::EndBranch { position, failure }];
            }
            StepKind::Action { .. } => return self.approve_or_act(now, task, &step, effects),
            StepKind::PlaybookAction { playbook_id, playbook_version, in_args, .. } => {
                let called = super::start::reference(playbook_id, playbook_version.as_deref());
                let scope = self.call(task, called, in_args);
                scope.map(|scope| vec![self.start_transition(scope, Some(task))])
            }
            StepKind::Parallel { next_steps } => {
                let numbered = (0..).zip(next_steps);
                Ok(numbered.map(|(branch, to)| self.begin_branch(task, branch, to)).collect())
            }
            StepKind::IfCondition { condition, on_true, on_false } => {
                self.evaluate(task, condition).map(|holds| {
                    let to = if holds { Some(on_true) } else { on_false.as_ref() };
                    Vec::from_iter(to.map(|to| self.begin_branch(task, u32::from(!holds), to)))
                })
            }
            StepKind::WhileCondition { .. } => {
                let phase = Phase::Branches { open: 0, round: 0, failed: BTreeMap::new() };
                self.enter_phase(now, task, phase, until);
                return self.next_iteration(task, &step);
            }
            StepKind::SwitchCondition { switch, cases } => {
                self.switch_value(task, switch).map(|value| {
                    let to = value.and_then(|value| cases.get(&value)).or(cases.get("default"));
                    Vec::from_iter(to.map(|to| self.begin_branch(task, 0, to)))
                })
            }
        };

        match branches {
            Ok(branches) if branches.is_empty() => vec![Transition::Finish(task, Ok(()))],
            Ok(branches) => {
                let open = branches.len();
                let phase = Phase::Branches { open, round: 0, failed: BTreeMap::new() };
                self.enter_phase(now, task, phase, until);
                branches
            }
            Err(reason) => vec![Transition::Finish(task, Err(reason))],
        }
    }

    fn position_of(&self, task: usize) -> StepPosition {
        let task = &self.tasks[task];
        StepPosition { scope: task.scope, parent: task.parent, path: task.path.clone() }
    }

    fn evaluate(&self, task: usize, condition: &str) -> Result<bool, String> {
        let result = Condition::parse(condition)
            .and_then(|parsed| parsed.evaluate(&self.visible_variables(task)));
        result.map_err(|error| format!("cannot evaluate the condition: {error}"))
    }

    /// Returns the value of the variable that a switch names, as `__name__` or `__name__:value`.
    fn switch_value(&self, task: usize, switch: &str) -> Result<Option<String>, String> {
        let name = switch.strip_suffix(":value").unwrap_or(switch);
        let variable = self.visible_variables(task).get(name);
        let variable = variable.ok_or_else(|| format!("variable {name} is not declared"))?;
        Ok(variable.value.clone())
    }

    fn next_iteration(&mut self, task: usize, step: &Step) -> Vec<Transition> {
        let StepKind::WhileCondition { condition, on_true } = &step.kind else { return Vec::new() };
        let holds = match self.evaluate(task, condition) {
            Ok(holds) => holds,
            Err(reason) => return vec![Transition::Finish(task, Err(reason))],
        };
        let Phase::Branches { open, round, .. } = &mut self.tasks[task].phase else {
            return Vec::new();
        };

        if !holds {
            return vec![Transition::Finish(task, Ok(()))];
        }
        if *round >= MAX_ITERATIONS {
            let reason = format!("the loop did not end after {MAX_ITERATIONS} iterations");
            return vec![Transition::Finish(task, Err(reason))];
        }

        let branch = *round;
        *open = 1;
        *round += 1;
        vec![self.begin_branch(task, branch, on_true)]
    }

    /// Creates the scope for a called playbook and returns its index.
    fn call(&mut self, task: usize, called: String, in_args: &[String]) -> Result<usize, String> {
        let playbook = self.playbooks.get(&called).ok_or("the playbook to call was not found")?;
        let mut variables = playbook.playbook_variables.clone();
        let visible = self.visible_variables(task);
        for name in in_args {
            let outer =
                visible.get(name).ok_or_else(|| format!("variable {name} is not declared"))?;
            let inner = variables.entry(name.clone()).or_insert_with(|| outer.clone());
            // The called playbook's constants keep their values, unless they are inputs.
            if !inner.constant || inner.external {
                inner.value.clone_from(&outer.value);
            }
        }

        super::start::check_externals(&variables).map_err(|error| error.to_string())?;
        self.scopes.push(Scope { playbook: called, variables, excepted: false });
        Ok(self.scopes.len() - 1)
    }

    /// Records a task's result, and continues with its successor or ends its branch.
    fn finish(
        &mut self,
        now: Timestamp,
        task: usize,
        result: Result<(), String>,
    ) -> Vec<Transition> {
        if self.tasks[task].is_finished() {
            return Vec::new();
        }

        let step = self.step_of(task);
        let mut position = self.position_of(task);
        let mut carried = self.tasks[task].carried.clone();
        let next = match &result {
            Ok(()) => step.on_success.or(step.on_completion),
            Err(_) if step.on_failure.is_some() => step.on_failure,
            Err(reason) => {
                // Nothing handles the failure, so it is carried to the end of the branch.
                carried.get_or_insert_with(|| self.describe_failure(task, reason));
                step.on_completion
            }
        };

        let phase = match result {
            Ok(()) => Phase::Done,
            Err(reason) => Phase::Failed { reason },
        };
        self.enter_phase(now, task, phase, None);

        match next {
            Some(step) => {
                if let Some(last) = position.path.last_mut() {
                    *last += 1;
                }
                vec![Transition::Begin { position, step, carried }]
            }
            None => vec![Transition::EndBranch { position, failure: carried }],
        }
    }

    /// Names the step that failed. A condition that only chose the failing branch is left out.
    fn describe_failure(&self, task: usize, reason: &str) -> String {
        let step = self.step_of(task);
        let is_choice =
            matches!(step.kind, StepKind::IfCondition { .. } | StepKind::SwitchCondition { .. });
        if is_choice && matches!(self.tasks[task].phase, Phase::Branches { .. }) {
            return reason.to_owned();
        }

        let name = if step.name.is_empty() { &self.tasks[task].step } else { &step.name };
        format!("{name}: {reason}")
    }

    /// Handles the end of a branch and resumes the parent if it was the last one.
    fn end_branch(&mut self, position: StepPosition, failure: Option<String>) -> Vec<Transition> {
        // The first failure that reaches the top of a playbook starts its exception step.
        let outermost = position.parent.is_none_or(|task| self.tasks[task].scope != position.scope);
        if outermost && failure.is_some() && !self.scopes[position.scope].excepted {
            self.scopes[position.scope].excepted = true;
            if let Some(step) = self.playbook(position.scope).workflow_exception.clone() {
                // The main workflow is branch 0, so branch 1 gives these steps their own paths.
                let position = self.branch_start(position.scope, position.parent, 1);
                return vec![Transition::Begin { position, step, carried: failure }];
            }
        }

        let Some(task) = position.parent else {
            let outcome = failure.map(|reason| RunOutcome::Failed { reason });
            self.state = RunState::Ended(outcome.unwrap_or(RunOutcome::Succeeded));
            return Vec::new();
        };

        let branch = position.branch();
        let Phase::Branches { open, failed, .. } = &mut self.tasks[task].phase else {
            return Vec::new();
        };
        *open = open.saturating_sub(1);
        if let Some(reason) = failure {
            failed.insert(branch, reason);
        }
        if *open > 0 {
            return Vec::new();
        }
        if !failed.is_empty() {
            let reasons: Vec<&str> = failed.values().map(String::as_str).collect();
            return vec![Transition::Finish(task, Err(reasons.join("; ")))];
        }

        let step = self.step_of(task);
        match &step.kind {
            StepKind::WhileCondition { .. } => self.next_iteration(task, &step),
            StepKind::PlaybookAction { out_args, .. } => {
                let returned = self.return_variables(position.scope, task, out_args);
                vec![Transition::Finish(task, returned)]
            }
            _ => vec![Transition::Finish(task, Ok(()))],
        }
    }

    /// Copies the `out_args` that are set in a called playbook's `scope` to the calling `task`.
    fn return_variables(
        &mut self,
        scope: usize,
        task: usize,
        out_args: &[String],
    ) -> Result<(), String> {
        let inner = self.scopes[scope].variables.clone();
        for name in out_args {
            if let Some(value) = inner.get(name).and_then(|variable| variable.value.clone()) {
                self.set_variable(task, name, value)?;
            }
        }
        Ok(())
    }
}
