//! Formats a run's questions for users and interprets their answers.

use super::Responses;
use super::kept::Kept;
use super::message::{Asked, Reply, Word};
use response::actions::tasks;
use response::document::Command;
use response::run::{self, Answer, Question};
use text::time;

/// Returns the instructions of a manual command, or the type of any other command.
pub fn text(command: &Command) -> &str {
    match command {
        Command::Manual(line) => &line.command,
        other => other.kind(),
    }
}

/// Returns the ID by which an answer refers to a question. Each attempt at an action gets a
/// different ID. Otherwise a late "again" for the first attempt would resend an action that the
/// second one had executed.
pub fn name(kept: &Kept, question: &Question) -> String {
    match kept.begun.get(&question.key) {
        Some(at) => format!("{}-{}", question.key, at.millis()),
        None => question.key.to_string(),
    }
}

/// Returns the valid answers to a question.
const fn fitting(question: &Question) -> &'static [Word] {
    match question.asked {
        run::Asked::Approval { .. } => &[Word::Approve, Word::Reject],
        run::Asked::Manual { .. } | run::Asked::Undo { .. } => &[Word::Done, Word::Reject],
        run::Asked::Outcome { .. } => &[Word::Done, Word::Reject, Word::Again],
    }
}

/// Converts a user's reply to a run answer.
///
/// # Errors
/// Returns a message if the reply is not valid for the question.
pub fn answer(question: &Question, reply: &Reply) -> Result<Answer, String> {
    let Reply { answer, reason, values, .. } = reply.clone();
    if !fitting(question).contains(&answer) {
        let all: Vec<&str> = fitting(question).iter().map(|word| word.name()).collect();
        return Err(format!("that is no answer to what it asks: {}", all.join(" or ")));
    }
    Ok(match (answer, &question.asked) {
        (Word::Approve, _) => Answer::Agreed,
        (Word::Reject, run::Asked::Approval { .. }) => Answer::Refused { reason },
        (Word::Reject, _) => Answer::NotDone { reason },
        (Word::Done, _) => Answer::Done { values },
        (Word::Again, _) => Answer::Again,
    })
}

impl Responses {
    /// Formats a question for display.
    pub(super) fn asked(&self, kept: &Kept, question: &Question) -> Asked {
        let mut plan = Vec::new();
        let says = match &question.asked {
            run::Asked::Approval { plan: orders, people, agreed } => {
                let (site, now) = (self.site().unwrap_or_default(), self.needs.clock.wall());
                for order in orders {
                    match tasks(order, &site, now) {
                        Ok(all) => plan.extend(all.iter().map(ToString::to_string)),
                        Err(_) => plan.push(text(&order.command).to_owned()),
                    }
                }
                match usize::from(*people).saturating_sub(agreed.len()) {
                    1 => "may it go on?".into(),
                    left => format!("may it go on? {left} more people have to agree"),
                }
            }
            run::Asked::Manual { order, .. } => format!("please do: {}", text(&order.command)),
            run::Asked::Outcome { reason, .. } => {
                format!("was it done? {}", response::actions::redact_urls(reason))
            }
            run::Asked::Undo { command, .. } => format!("please undo: {}", text(command)),
        };
        let note = question.note.as_ref().map_or_else(String::new, |note| format!(" ({note})"));
        Asked {
            key: name(kept, question),
            says: says + &note,
            plan,
            answers: fitting(question).to_vec(),
            deadline: time(question.deadline),
        }
    }
}
