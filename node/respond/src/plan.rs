//! What a playbook would do: the machine of a run, told that everything goes well.

use super::Responses;
use super::asking::text;
use super::message::{Begin, Plan};
use response::actions::tasks;
use response::run::{Answer, Asked, Effect, Input, Outcome, Run};
use std::collections::{BTreeMap, VecDeque};

/// Steps that are looked at: more than anybody reads.
const STEPS: usize = 500;

impl Responses {
    /// Says what a playbook would do, and changes nothing.
    pub(super) async fn plan(&self, begin: Begin) -> Result<Plan, String> {
        Ok(self.rehearse(self.started(&begin, "plan").await?.1))
    }

    /// Takes a run to its end without any effect.
    pub(super) fn rehearse(&self, mut run: Run) -> Plan {
        let (site, mut now) = (self.site().unwrap_or_default(), self.needs.clock.wall());
        let policy = site.policy();
        let (mut plan, mut wake) = (Plan::default(), None);
        let mut effects = VecDeque::from(run.step(now, Input::Restarted));
        for _ in 0..STEPS {
            let Some(effect) = effects.pop_front() else {
                // Nothing is left but to wait.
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
