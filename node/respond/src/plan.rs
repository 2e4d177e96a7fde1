//! Previews a playbook by running its state machine with every action succeeding.

use super::ResponseService;
use super::message::{PlaybookPlan, StartRunRequest};
use super::protection::Lookup;
use super::questions::command_text;
use response::actions::tasks;
use response::run::{Prompt, Run, RunEffect, RunInput, RunOutcome, UserAnswer};
use std::collections::{BTreeMap, VecDeque};

/// Maximum number of effects simulated, more than any reader needs.
const MAX_EFFECTS: usize = 500;

impl ResponseService {
    pub(super) async fn plan(&self, request: StartRunRequest) -> Result<PlaybookPlan, String> {
        self.resolve_protected(Lookup::New).await;
        Ok(self.simulate(self.prepare_run(&request, "plan").await?.1))
    }

    /// Simulates a run to completion without side effects.
    pub(super) fn simulate(&self, mut run: Run) -> PlaybookPlan {
        let (site, mut now) = (self.site().unwrap_or_default(), self.deps.clock.wall());
        let policy = site.policy();
        let (mut plan, mut wake) = (PlaybookPlan::default(), None);
        let mut effects = VecDeque::from(run.step(now, RunInput::Restarted));
        for _ in 0..MAX_EFFECTS {
            let Some(effect) = effects.pop_front() else {
                // Only a timer remains, so advance the clock.
                let Some(at) = wake.take() else { break };
                now = at;
                effects.extend(run.step(now, RunInput::Woken));
                continue;
            };
            let input = match effect {
                RunEffect::Execute(action) => {
                    let tasks = tasks(&action, &site, now);
                    plan.problems.extend(tasks.as_ref().err().map(ToString::to_string));
                    for task in tasks.unwrap_or_default() {
                        plan.steps.push(task.to_string());
                        plan.problems.extend(task.check(&policy).err().map(|it| it.to_string()));
                    }
                    RunInput::Done { key: action.key, output: String::new() }
                }
                RunEffect::Ask(question) => {
                    let (description, answer) = match &question.prompt {
                        Prompt::Approval { people, .. } => {
                            for person in 1..*people {
                                let (key, by) = (question.key.clone(), person.to_string().into());
                                let input =
                                    RunInput::Answered { key, by, answer: UserAnswer::Agreed };
                                effects.extend(run.step(now, input));
                            }
                            let approvers = match people {
                                1 => "1 user".into(),
                                people => format!("{people} users"),
                            };
                            (format!("Request approval from {approvers}"), UserAnswer::Agreed)
                        }
                        Prompt::Manual { action, .. } => (
                            format!("Manual step: {}", command_text(&action.command)),
                            UserAnswer::Done { values: BTreeMap::new() },
                        ),
                        _ => continue,
                    };
                    plan.steps.push(description);
                    RunInput::Answered { key: question.key, by: "plan".into(), answer }
                }
                RunEffect::WakeAt(at) => {
                    wake = Some(at);
                    continue;
                }
                RunEffect::Ended(RunOutcome::Failed { reason }) => {
                    plan.problems.push(reason);
                    continue;
                }
                RunEffect::Undo(_) | RunEffect::Ended(_) => continue,
            };
            effects.extend(run.step(now, input));
        }
        plan
    }
}
