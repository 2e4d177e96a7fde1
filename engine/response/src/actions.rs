//! What acts on the outside, as conversations: each asks for one request after the other and is
//! told what came of it. Nothing is sent here.
//!
//! An order becomes an [`Errand`], which has a [`Task`] for each actuator that it is for. A task
//! first looks whether its effect is there already, then acts, and then looks again. The safety
//! policy and the budget are asked on the way, and cannot be left out.

pub mod accounts;
pub mod aws;
pub mod crowdsec;
mod errand;
pub mod http;
pub mod nftables;
pub mod openc2;
mod orders;
mod place;
mod redact;
mod settle;
mod site;
pub mod ssh;
mod task;
#[cfg(test)]
mod tests;
pub mod traffic;
mod words;

pub use errand::{Errand, Manner, Step};
pub use orders::{Error, tasks};
pub use place::{Login, Place};
pub use redact::redact_urls;
pub use site::{Actuator, Site};
pub use task::Task;

use crate::order::Key;
use serde::{Deserialize, Serialize};
use std::fmt;
use threat::{Text, Timestamp};

/// Bytes of an error that are told: a few lines of a program's.
const TOLD_BYTES: usize = 400;

/// One thing to be done by whoever performs a conversation.
#[derive(Clone, PartialEq, Eq)]
pub enum Request {
    /// A program of this machine, without a shell.
    Program {
        /// Its name and arguments.
        argv: Vec<String>,
        /// What it reads.
        input: String,
        /// Whether anything is different afterwards.
        changes: bool,
    },
    /// A request by HTTP. Redirections are not followed.
    Http {
        /// Such as `POST`.
        method: String,
        /// Where to.
        url: String,
        /// Names and values.
        headers: Vec<(String, String)>,
        /// What is sent.
        body: Vec<u8>,
        /// Whether anything is different afterwards.
        changes: bool,
    },
    /// A line for the shell of another machine.
    Ssh {
        /// Which machine, and how to log on.
        login: Login,
        /// The line.
        line: String,
        /// What it reads.
        input: String,
        /// Whether anything is different afterwards.
        changes: bool,
    },
}

impl Request {
    /// Whether anything is different afterwards. A dry run ends before such a request.
    pub const fn changes(&self) -> bool {
        match self {
            Self::Program { changes, .. }
            | Self::Http { changes, .. }
            | Self::Ssh { changes, .. } => *changes,
        }
    }
}

/// In words, without what may be secret: headers, input and body.
impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Program { argv, .. } => f.write_str(&redact_urls(&place::quoted(argv))),
            Self::Http { method, url, .. } => {
                write!(f, "{method} {}", redact_urls(url))
            }
            Self::Ssh { login, line, .. } => write!(f, "{login}: {}", redact_urls(line)),
        }
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// What came of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// A program ended, here or on the other machine.
    Exit {
        /// 0 is success.
        code: i32,
        /// What it wrote.
        output: String,
        /// What it wrote to its standard error.
        errors: String,
    },
    /// An HTTP server answered.
    Answer {
        /// Its status.
        status: u16,
        /// The body.
        body: String,
    },
    /// The request was sent and nothing came back: whether it was done is unknown.
    Lost(String),
    /// The request was never sent, as no connection or program was there: it was not done.
    Unsent(String),
}

impl Reply {
    /// Why it is no success, if it is none.
    pub fn refusal(&self) -> Option<String> {
        match self {
            Self::Exit { code: 0, .. } | Self::Answer { status: 200..=299, .. } => None,
            Self::Exit { code, errors, output } => {
                let text = if errors.trim().is_empty() { output } else { errors };
                Some(format!("exit code {code}: {}", short(text)))
            }
            Self::Answer { status, body } => Some(format!("status {status}: {}", short(body))),
            Self::Lost(why) | Self::Unsent(why) => Some(short(why)),
        }
    }

    /// What it says.
    pub fn text(&self) -> &str {
        match self {
            Self::Exit { output, .. } => output,
            Self::Answer { body, .. } => body,
            Self::Lost(_) | Self::Unsent(_) => "",
        }
    }
}

/// A text on one line, cut at a limit.
fn short(text: &str) -> String {
    let mut words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    words.truncate(words.floor_char_boundary(TOLD_BYTES));
    words
}

/// What a conversation wants next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next<T> {
    /// To be told what comes of a request.
    Ask(Request),
    /// Nothing: it is as it should be.
    Done(T),
    /// Nothing: it was not done, for this reason.
    Failed(String),
    /// Nothing: it may have been done or may yet be, for this reason. Who tries the same task again
    /// later finds out, as far as the actuator lets itself be asked.
    Unknown(String),
}

impl<T> Next<T> {
    /// The same with another end.
    pub fn map<U>(self, end: impl FnOnce(T) -> U) -> Next<U> {
        match self {
            Self::Ask(request) => Next::Ask(request),
            Self::Done(done) => Next::Done(end(done)),
            Self::Failed(why) => Next::Failed(why),
            Self::Unknown(why) => Next::Unknown(why),
        }
    }
}

/// What was done, as it is stored to undo exactly that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Effect {
    /// The order that it was done for.
    pub key: Key,
    /// Who did it, by the name of the site's configuration.
    pub actuator: Text,
    /// What it is, for people.
    pub says: String,
    /// When it ends by itself in the actuator, also if no node is there any more.
    pub lapses: Option<Timestamp>,
    /// What the actuator needs to undo it.
    pub trace: Trace,
    /// What the actuator answered, for the variables of a playbook.
    pub output: String,
}

/// What an actuator needs to undo an effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Trace {
    /// It cannot be undone: a message was sent, a line was run.
    Final,
    /// The actuator knows it by the key of the order.
    Keyed,
    /// The actuator knows it by the number of a rule of a profile of OpenC2.
    Rule {
        /// Such as `slpf`.
        profile: String,
        /// The number.
        number: u64,
    },
}
