//! Previews a playbook by running its state machine with every action succeeding.
//!
//! A run performs no I/O: each input yields effects, such as an action to execute or a question for
//! a user. The preview lists these, and what the safety policy would forbid. `plan` stands in for
//! the user's name.

use super::ResponseService;
use super::message::{PlaybookPlan, StartRunRequest};
use super::protection::Lookup;
use super::questions::command_text;
use domain::Timestamp;
use response::action_request::ActionRequest;
use response::actions::{SiteConfig, tasks};
use response::run::{Prompt, Question, Run, RunEffect, RunInput, RunOutcome, UserAnswer};
use response::safety::SafetyPolicy;
use std::collections::{BTreeMap, VecDeque};

/// Maximum number of effects simulated, more than any reader needs.
const MAX_EFFECTS: usize = 500;

impl ResponseService {
    pub(super) async fn plan(&self, request: StartRunRequest) -> Result<PlaybookPlan, String> {
        // The safety policy needs the addresses of the protected host names.
        self.resolve_protected(Lookup::New).await;
        let (_, run) = self.prepare_run(&request, "plan").await?;
        Ok(self.simulate(run))
    }

    /// Simulates a run to completion without side effects.
    pub(super) fn simulate(&self, run: Run) -> PlaybookPlan {
        let site = self.site().unwrap_or_default();
        let simulation = Simulation {
            run,
            policy: site.policy(),
            site,
            now: self.deps.clock.wall(),
            effects: VecDeque::new(),
            plan: PlaybookPlan::default(),
        };
        simulation.into_plan()
    }
}

/// A run whose actions all succeed, and whose questions are all answered at once.
struct Simulation {
    run: Run,
    site: SiteConfig,
    policy: SafetyPolicy,
    now: Timestamp,
    /// The effects that have yet to be handled.
    effects: VecDeque<RunEffect>,
    plan: PlaybookPlan,
}

impl Simulation {
    fn into_plan(mut self) -> PlaybookPlan {
        // This makes the run emit the effects that it is waiting for.
        self.step(RunInput::Restarted);

        let mut wake = None;
        for _ in 0..MAX_EFFECTS {
            match self.effects.pop_front() {
                Some(RunEffect::Execute(action)) => self.execute(action),
                Some(RunEffect::Ask(question)) => self.answer(&question),
                Some(RunEffect::WakeAt(at)) => wake = Some(at),
                Some(RunEffect::Ended(RunOutcome::Failed { reason })) => {
                    self.plan.problems.push(reason);
                }
                Some(RunEffect::Undo(_) | RunEffect::Ended(_)) => {}
                None => {
                    // Only a timer remains, so advance the clock.
                    let Some(at) = wake.take() else { break };
                    self.now = at;
                    self.step(RunInput::Woken);
                }
            }
        }
        self.plan
    }

    fn step(&mut self, input: RunInput) {
        self.effects.extend(self.run.step(self.now, input));
    }

    fn execute(&mut self, action: ActionRequest) {
        match tasks(&action, &self.site, self.now) {
            Ok(tasks) => {
                for task in tasks {
                    self.plan.steps.push(task.to_string());
                    if let Err(violation) = task.check(&self.policy) {
                        self.plan.problems.push(violation.to_string());
                    }
                }
            }
            Err(error) => self.plan.problems.push(error.to_string()),
        }
        self.step(RunInput::Done { key: action.key, output: String::new() });
    }

    fn answer(&mut self, question: &Question) {
        let answered = |by: &str, answer| RunInput::Answered {
            key: question.key.clone(),
            by: by.into(),
            answer,
        };

        match &question.prompt {
            Prompt::Approval { people, .. } => {
                let approvers = match people {
                    1 => "1 user".into(),
                    people => format!("{people} users"),
                };
                self.plan.steps.push(format!("Request approval from {approvers}"));

                // Approvals count only if they come from distinct users.
                for person in 1..*people {
                    self.step(answered(&person.to_string(), UserAnswer::Agreed));
                }
                self.step(answered("plan", UserAnswer::Agreed));
            }
            Prompt::Manual { action, .. } => {
                self.plan.steps.push(format!("Manual step: {}", command_text(&action.command)));
                self.step(answered("plan", UserAnswer::Done { values: BTreeMap::new() }));
            }
            _ => {}
        }
    }
}
