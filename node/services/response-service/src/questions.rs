//! Formats a run's questions for users and interprets their answers.
//!
//! A run asks a question when it cannot continue without a person, for example for an approval, or
//! because the outcome of an action is unknown.

use super::ResponseService;
use super::message::{AnswerKind, AnswerRequest, RunQuestion};
use super::stored::StoredRun;
use formatting::time;
use response::action_request::ActionRequest;
use response::actions::{ActuatorTask, Progress, tasks};
use response::document::Command;
use response::run::{self, Question, UserAnswer};
use std::collections::BTreeMap;

/// The length to which a question shortens a value. Its plan has the whole command.
const MAX_SHOWN_BYTES: usize = 200;

/// Returns the instructions of a manual command, or the type of any other command.
pub fn command_text(command: &Command) -> &str {
    match command {
        Command::Manual(line) => &line.command,
        other => other.kind(),
    }
}

/// Returns the ID by which an answer refers to a question. Each attempt at an action gets a
/// different ID. Otherwise a late "again" for the first attempt would resend an action that the
/// second one had executed.
pub fn question_id(stored: &StoredRun, question: &Question) -> String {
    match stored.attempts.get(&question.key) {
        Some(at) => format!("{}-{}", question.key, at.millis()),
        None => question.key.to_string(),
    }
}

/// Finds the pending question with this ID, or else the only one.
pub fn find_question<'a>(
    stored: &StoredRun,
    questions: &'a [Question],
    id: Option<&str>,
) -> Result<&'a Question, String> {
    let question = match id {
        Some(name) => questions.iter().find(|question| question_id(stored, question) == name),
        None if questions.len() > 1 => {
            return Err("the run has several pending questions: choose with --question".into());
        }
        None => questions.first(),
    };
    question.ok_or_else(|| format!("run {} has no such pending question", stored.run.id()))
}

const fn valid_answers(question: &Question) -> &'static [AnswerKind] {
    match question.prompt {
        run::Prompt::Approval { .. } => &[AnswerKind::Approve, AnswerKind::Reject],
        run::Prompt::Manual { .. } | run::Prompt::Undo { .. } => {
            &[AnswerKind::Done, AnswerKind::Reject]
        }
        run::Prompt::Outcome { .. } => &[AnswerKind::Done, AnswerKind::Reject, AnswerKind::Again],
    }
}

pub fn parse_answer(question: &Question, reply: &AnswerRequest) -> Result<UserAnswer, String> {
    let AnswerRequest { answer, reason, values, .. } = reply.clone();
    if !valid_answers(question).contains(&answer) {
        let all: Vec<&str> = valid_answers(question).iter().map(|choice| choice.name()).collect();
        return Err(format!("invalid answer for this question: use `{}`", all.join("` or `")));
    }

    Ok(match (answer, &question.prompt) {
        (AnswerKind::Approve, _) => UserAnswer::Agreed,
        (AnswerKind::Reject, run::Prompt::Approval { .. }) => UserAnswer::Refused { reason },
        (AnswerKind::Reject, _) => UserAnswer::NotDone { reason },
        (AnswerKind::Done, _) => UserAnswer::Done { values },
        (AnswerKind::Again, _) => UserAnswer::Again,
    })
}

/// Phrases an approval as a question that names the first planned action and its object.
fn approval_text(plan: &[String], missing_approvals: usize) -> String {
    let action = plan.first().map_or("Run this step", |action| action.trim_end_matches('.'));
    let more = match plan.len() {
        0 | 1 => String::new(),
        count => format!(" (first of {count} actions)"),
    };
    match missing_approvals {
        0 | 1 => format!("{action}{more}?"),
        missing => format!("{action}{more}? {missing} more approvals are required"),
    }
}

/// Explains why a step needs an approval that its playbook and rule did not ask for.
pub(super) fn hold_reason(stored: &StoredRun, text: &BTreeMap<String, String>) -> Option<String> {
    let Some((name, value)) = text.first_key_value() else {
        let reason = "Some of the evidence comes from an untrusted source, and may be forged.";
        return stored.is_held_as_untrusted.then(|| reason.into());
    };

    let shown = &value[..value.floor_char_boundary(MAX_SHOWN_BYTES)];
    Some(format!(
        "The value of {name}, {shown:?}, is not an address, a number or a plain name. An attacker \
         may have written it, and the command may run it as code."
    ))
}

/// Describes what the undo command of a question's step does, if the playbook defines one.
fn playbook_undo(stored: &StoredRun, question: &Question) -> Option<String> {
    let step = stored.run.playbooks().find_map(|playbook| playbook.workflow.get(&question.step))?;
    Some(match step.extension().ok()?.undo? {
        Command::Manual(line) => format!("Undo asks for a manual step: {}", line.command),
        other => format!("Undo runs the playbook's own {} command.", other.kind()),
    })
}

/// Describes what an actuator would do to undo a task. Its first request is planned but not sent.
fn actuator_undo(task: &ActuatorTask) -> String {
    // Without an applied effect or any replies, an undo fails only if it is impossible, or if it
    // needs a rule number from the response to the action.
    match (task.undo(None, &[]), task.actuator()) {
        (Progress::Failed(_), "openc2-http") => {
            "Undo works only if the OpenC2 service returns a rule number.".into()
        }
        (Progress::Failed(_), actuator) => format!("The {actuator} action cannot be undone."),
        (Progress::Done(()), actuator) => format!("The {actuator} action leaves nothing to undo."),
        (_, actuator) => format!("Undo reverts the change on {actuator}."),
    }
}

/// The effects of an approval, and those of undoing it.
#[derive(Default)]
struct Consequences {
    plan: Vec<String>,
    undo: Vec<String>,
}

impl ResponseService {
    fn consequences(&self, actions: &[ActionRequest]) -> Consequences {
        let site = self.site().unwrap_or_default();
        let now = self.deps.clock.wall();

        let mut plan = Vec::new();
        let mut undo = Vec::new();
        for action in actions {
            match tasks(action, &site, now) {
                Ok(tasks) => {
                    plan.extend(tasks.iter().map(ToString::to_string));
                    undo.extend(tasks.iter().map(actuator_undo));
                }
                Err(_) => plan.push(format!("Run step: {}", command_text(&action.command))),
            }
        }
        undo.dedup();
        Consequences { plan, undo }
    }

    pub(super) fn question_view(&self, stored: &StoredRun, question: &Question) -> RunQuestion {
        let mut consequences = Consequences::default();
        let prompt_text = match &question.prompt {
            run::Prompt::Approval { plan: actions, people, agreed, text } => {
                consequences = self.consequences(actions);
                if let Some(text) = playbook_undo(stored, question) {
                    consequences.undo = vec![text];
                }
                let missing_approvals = usize::from(*people).saturating_sub(agreed.len());
                let request = approval_text(&consequences.plan, missing_approvals);
                match hold_reason(stored, text) {
                    Some(reason) => format!("{request} {reason}"),
                    None => request,
                }
            }
            run::Prompt::Manual { action, .. } => {
                format!("Manual step: {}", command_text(&action.command))
            }
            run::Prompt::Outcome { reason, .. } => {
                format!("Did the action take effect? {}", response::actions::redact_urls(reason))
            }
            run::Prompt::Undo { command, .. } => format!("Manual undo: {}", command_text(command)),
        };

        let note = question.note.as_ref().map_or_else(String::new, |note| format!(" ({note})"));
        RunQuestion {
            key: question_id(stored, question),
            text: prompt_text + &note,
            plan: consequences.plan,
            undo: consequences.undo,
            answers: valid_answers(question).to_vec(),
            deadline: time(question.deadline),
        }
    }
}
