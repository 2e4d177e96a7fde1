//! Actuators that change external systems, written as sans-I/O state machines. Each returns one
//! request at a time and resumes with the reply.
//!
//! An action request becomes an [`ActionExecution`], which has one [`ActuatorTask`] per actuator. A
//! task checks whether its effect already exists, applies the change, and verifies it. The safety
//! policy and the budget are checked along the way and cannot be bypassed.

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

/// Maximum length of a reported error: a few lines of program output.
const TOLD_BYTES: usize = 400;

/// An I/O operation for the caller to perform.
#[derive(Clone, PartialEq, Eq)]
pub enum Request {
    /// Runs a local program without a shell.
    Program {
        /// Program name and arguments.
        argv: Vec<String>,
        /// Standard input.
        input: String,
        /// Whether the request modifies the target system.
        changes: bool,
    },
    /// Sends an HTTP request without following redirects.
    Http {
        method: String,
        url: String,
        headers: Vec<(String, String)>,
        body: Vec<u8>,
        /// Whether the request modifies the target system.
        changes: bool,
    },
    /// Runs a shell command on a remote machine.
    Ssh {
        login: Login,
        /// The shell command.
        line: String,
        /// Standard input.
        input: String,
        /// Whether the request modifies the target system.
        changes: bool,
    },
}

impl Request {
    /// Returns whether the request modifies the target system. A dry run stops before such a
    /// request.
    pub const fn changes(&self) -> bool {
        match self {
            Self::Program { changes, .. }
            | Self::Http { changes, .. }
            | Self::Ssh { changes, .. } => *changes,
        }
    }
}

/// Omits the headers, input and body, which may contain secrets.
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

/// The result of an [`IoRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// A local or remote program exited.
    Exit {
        code: i32,
        /// Standard output.
        output: String,
        /// Standard error.
        errors: String,
    },
    /// An HTTP server responded.
    Answer {
        status: u16,
        body: String,
    },
    /// The request was sent but got no response, so its outcome is unknown.
    Lost(String),
    /// The request was never sent because the connection or program was unavailable. It had no
    /// effect.
    Unsent(String),
}

impl Reply {
    /// Returns an error message unless the request succeeded.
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

    /// Returns the standard output or the response body.
    pub fn text(&self) -> &str {
        match self {
            Self::Exit { output, .. } => output,
            Self::Answer { body, .. } => body,
            Self::Lost(_) | Self::Unsent(_) => "",
        }
    }
}

/// Collapses `text` to one line and truncates it.
fn short(text: &str) -> String {
    let mut words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    words.truncate(words.floor_char_boundary(TOLD_BYTES));
    words
}

/// The state of an actuator operation after the replies so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next<T> {
    /// The caller must perform this request and supply the reply.
    Ask(Request),
    /// The target system is in the desired state.
    Done(T),
    /// The operation failed without taking effect.
    Failed(String),
    /// The operation may have taken effect, or may still do so. Retrying the same task resolves
    /// this if the actuator can be queried.
    Unknown(String),
}

impl<T> Next<T> {
    /// Maps the success value.
    pub fn map<U>(self, end: impl FnOnce(T) -> U) -> Next<U> {
        match self {
            Self::Ask(request) => Next::Ask(request),
            Self::Done(done) => Next::Done(end(done)),
            Self::Failed(why) => Next::Failed(why),
            Self::Unknown(why) => Next::Unknown(why),
        }
    }
}

/// A change made by an actuator, stored so that exactly this change can be undone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Effect {
    /// Key of the action request.
    pub key: Key,
    /// Name of the actuator in the site configuration.
    pub actuator: Text,
    /// Human-readable description.
    pub says: String,
    /// The time at which the actuator reverts the change on its own, even if no node is running.
    pub lapses: Option<Timestamp>,
    pub trace: Trace,
    /// The actuator's output, for playbook variables.
    pub output: String,
}

/// The information that an actuator needs to undo an effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Trace {
    /// The effect is irreversible, such as a sent message or an executed command.
    Final,
    /// The actuator identifies the effect by the action key.
    Keyed,
    /// The actuator identifies the effect by an OpenC2 rule number.
    Rule {
        /// The OpenC2 profile, such as `slpf`.
        profile: String,
        number: u64,
    },
}
