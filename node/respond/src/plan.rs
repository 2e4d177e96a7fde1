//! Previews a playbook by running its state machine with every action succeeding.

use super::Responses;
use super::asking::text;
use super::message::{Begin, Plan};
use response::actions::tasks;
use response::run::{Answer, Asked, Effect, Input, Outcome, Run};
use std::collections::{BTreeMap, VecDeque};

/// Maximum number of effects simulated, more than any reader needs.
const STEPS: usize = 500;

impl Responses {
    /// Returns the actions that a playbook would take, without executing them.
    pub(super) async fn plan(&self, begin: Begin) -> Result<Plan, String> {
        Ok(self.rehearse(self.started(&begin, "plan").await?.1))
    }

    /// Simulates a run to completion without side effects.
    pub(super) fn rehearse(&self, mut run: Run) -> Plan {
        let (site, mut now) = (self.site().unwrap_or_default(), self.needs.clock.wall());
        let policy = site.policy();
        let (mut plan, mut wake) = (Plan::default(), None);
        let mut effects = VecDeque::from(run.step(now, Input::Restarted));
        for _ in 0..STEPS {
            let Some(effect) = effects.pop_front() else {
                // Only a timer remains, so advance the clock.
                let Some(at) = wake.take() else { break };
                now = at;
                effects.extend(run.step(now, Input::Woken));
                continue;
            };
            let input = match effect {
                Effect::Do(order) => {
                    match tasks(&order, &site, now) {
                        Ok(all) => {
                            for task in all {
                                plan.steps.push(task.to_string());
                                let refused = task.check(&policy).err();
                                plan.problems.extend(refused.map(|refusal| refusal.to_string()));
                            }
                        }
                        Err(error) => plan.problems.push(error.to_string()),
                    }
                    Input::Done { key: order.key, output: String::new() }
                }
                Effect::Ask(question) => {
                    let (says, answer) = match &question.asked {
                        Asked::Approval { people, .. } => {
                            for person in 1..*people {
                                let (key, by) = (question.key.clone(), person.to_string());
                                let input = Input::Answered {
                                    key,
                                    by: (&*by).into(),
                                    answer: Answer::Agreed,
                                };
                                effects.extend(run.step(now, input));
                            }
                            let who = match people {
                                1 => "a person".into(),
                                people => format!("{people} people"),
                            };
                            (format!("asks {who} to agree"), Answer::Agreed)
                        }
                        Asked::Manual { order, .. } => (
                            format!("asks a person: {}", text(&order.command)),
                            Answer::Done { values: BTreeMap::new() },
                        ),
                        _ => continue,
                    };
                    plan.steps.push(says);
                    Input::Answered { key: question.key, by: "plan".into(), answer }
                }
                Effect::WakeAt(at) => {
                    wake = Some(at);
                    continue;
                }
                Effect::Ended(Outcome::Failed { reason }) => {
                    plan.problems.push(reason);
                    continue;
                }
                Effect::Undo(_) | Effect::Ended(_) => continue,
            };
            effects.extend(run.step(now, input));
        }
        plan
    }
}
