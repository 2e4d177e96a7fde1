//! Formats a run's questions for users and interprets their answers.

use super::ResponseService;
use super::message::{AnswerKind, AnswerRequest, RunQuestion};
use super::stored::StoredRun;
use response::actions::tasks;
use response::document::Command;
use response::run::{self, Question, UserAnswer};
use text::time;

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
        return Err(format!("that is no answer to what it asks: {}", all.join(" or ")));
    }
    Ok(match (answer, &question.prompt) {
        (AnswerKind::Approve, _) => UserAnswer::Agreed,
        (AnswerKind::Reject, run::Prompt::Approval { .. }) => UserAnswer::Refused { reason },
        (AnswerKind::Reject, _) => UserAnswer::NotDone { reason },
        (AnswerKind::Done, _) => UserAnswer::Done { values },
        (AnswerKind::Again, _) => UserAnswer::Again,
    })
}

impl ResponseService {
    pub(super) fn question_view(&self, stored: &StoredRun, question: &Question) -> RunQuestion {
        let mut plan = Vec::new();
        let prompt_text = match &question.prompt {
            run::Prompt::Approval { plan: actions, people, agreed } => {
                let (site, now) = (self.site().unwrap_or_default(), self.deps.clock.wall());
                for action in actions {
                    match tasks(action, &site, now) {
                        Ok(all) => plan.extend(all.iter().map(ToString::to_string)),
                        Err(_) => plan.push(command_text(&action.command).to_owned()),
                    }
                }
                match usize::from(*people).saturating_sub(agreed.len()) {
                    1 => "may it go on?".into(),
                    left => format!("may it go on? {left} more people have to agree"),
                }
            }
            run::Prompt::Manual { action, .. } => {
                format!("please do: {}", command_text(&action.command))
            }
            run::Prompt::Outcome { reason, .. } => {
                format!("was it done? {}", response::actions::redact_urls(reason))
            }
            run::Prompt::Undo { command, .. } => format!("please undo: {}", command_text(command)),
        };
        let note = question.note.as_ref().map_or_else(String::new, |note| format!(" ({note})"));
        RunQuestion {
            key: question_id(stored, question),
            text: prompt_text + &note,
            plan,
            answers: valid_answers(question).to_vec(),
            deadline: time(question.deadline),
        }
    }
}
