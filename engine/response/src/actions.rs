//! Actuators that change external systems, written as sans-I/O state machines. Each returns one
//! request at a time and resumes with the reply.
//!
//! An action request becomes an [`ActionExecution`], which has one [`ActuatorTask`] per actuator. A
//! task checks whether its effect already exists, applies the change, and verifies it. The safety
//! policy and the budget are checked along the way and cannot be bypassed.
//!
//! An *action request* is one command of a playbook run, with its variables filled in. Its *action
//! key* identifies it, and stays the same on retries. An *operation* is one change to an actuator,
//! and its *effect* is what it leaves behind, such as a blocking rule. The node calls an operation,
//! such as `perform` or `undo`, repeatedly with all `replies` so far, at first none. It gets back
//! the result, or the next `Progress::Request` to execute.
//!
//! To add an actuator, implement the two traits in `task.rs` and add a row to the table in
//! `site.rs`.

pub mod accounts;
pub mod active_directory;
pub mod aws;
mod aws_cli;
pub mod aws_iam;
pub mod confinement;
pub mod crowdsec;
pub mod entra;
mod execution;
mod host;
pub mod http;
mod identity;
pub mod ldap;
pub mod nftables;
pub mod okta;
pub mod openc2;
mod placement;
pub mod program;
mod reconcile;
mod redact;
mod replay;
mod routing;
mod site;
pub mod ssh;
mod task;
#[cfg(test)]
mod tests;
pub mod traffic;

pub use aws_cli::AwsCredentials;
pub use execution::{ActionExecution, ExecutionMode, ExecutionStep};
pub use host::{ExecutionHost, SshLogin, shell_quote};
pub use identity::disables_account;
pub use placement::Placement;
pub use redact::redact_urls;
pub use routing::{Error, task_of_effect, tasks};
pub use site::{Actuator, SiteConfig, SiteConfigError};
pub use task::ActuatorTask;

use crate::action_request::ActionKey;
use crate::document::Secret;
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Maximum length of a reported error: a few lines of program output.
const MAX_ERROR_BYTES: usize = 400;

/// An I/O operation for the caller to perform. `input` is a program's standard input, and `mutates`
/// is set if the request modifies the target system.
#[derive(Clone, PartialEq, Eq)]
pub enum IoRequest {
    /// Runs a local program without a shell. `env` is added to the node's environment.
    Program { argv: Vec<String>, env: Vec<(&'static str, Secret)>, input: String, mutates: bool },
    /// Sends an HTTP request without following redirects.
    Http {
        method: String,
        url: String,
        headers: Vec<(String, String)>,
        body: Vec<u8>,
        mutates: bool,
    },
    /// Runs a shell command on a remote machine.
    Ssh { login: SshLogin, line: String, input: String, mutates: bool },
    /// Searches or changes a directory.
    Ldap(Box<ldap::LdapRequest>),
    /// Waits before the next request.
    Pause { seconds: u32 },
}

impl IoRequest {
    /// A dry run stops before a mutating request.
    pub fn is_mutating(&self) -> bool {
        match self {
            Self::Program { mutates, .. }
            | Self::Http { mutates, .. }
            | Self::Ssh { mutates, .. } => *mutates,
            Self::Ldap(request) => !matches!(request.operation, ldap::LdapOperation::Search { .. }),
            Self::Pause { .. } => false,
        }
    }
}

/// Omits the headers, input and body, which may contain secrets.
impl fmt::Display for IoRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Program { argv, .. } => f.write_str(&redact_urls(&host::shell_join(argv))),
            Self::Http { method, url, .. } => write!(f, "{method} {}", redact_urls(url)),
            Self::Ssh { login, line, .. } => write!(f, "{login}: {}", redact_urls(line)),
            Self::Ldap(request) => f.write_str(&redact_urls(&request.url)),
            Self::Pause { seconds } => write!(f, "wait {seconds} s"),
        }
    }
}

impl fmt::Debug for IoRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// The result of an [`IoRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub enum IoReply {
    Exit {
        code: i32,
        output: String,
        errors: String,
    },
    Http {
        status: u16,
        body: String,
    },
    /// The request was sent but got no response, so its outcome is unknown.
    Lost(String),
    /// The request had no effect, because the connection or program was unavailable.
    Unsent(String),
    /// HTTP status 429, with the wait that the server asks for.
    Throttled {
        retry_after_secs: Option<u32>,
        body: String,
    },
    /// An LDAP operation succeeded. Only a search has entries.
    Ldap(Vec<ldap::LdapEntry>),
    /// A pause has ended.
    Resumed,
}

impl IoReply {
    /// Returns an error message unless the request succeeded.
    pub fn error(&self) -> Option<String> {
        match self {
            Self::Exit { code: 0, .. } | Self::Http { status: 200..=299, .. } => None,
            Self::Ldap(_) | Self::Resumed => None,
            Self::Throttled { body, .. } => Some(format!("status 429: {}", one_line(body))),
            Self::Exit { code, errors, output } => {
                let text = if errors.trim().is_empty() { output } else { errors };
                Some(format!("exit code {code}: {}", one_line(text)))
            }
            Self::Http { status, body } => Some(format!("status {status}: {}", one_line(body))),
            Self::Lost(reason) | Self::Unsent(reason) => Some(one_line(reason)),
        }
    }

    /// Returns the text of a successful reply, or else its error message.
    fn output(&self) -> Result<&str, String> {
        self.error().map_or(Ok(self.text()), Err)
    }

    /// Returns the standard output or the response body.
    pub fn text(&self) -> &str {
        match self {
            Self::Exit { output, .. } => output,
            Self::Http { body, .. } | Self::Throttled { body, .. } => body,
            Self::Lost(_) | Self::Unsent(_) | Self::Ldap(_) | Self::Resumed => "",
        }
    }
}

/// Formats a duration in whole minutes, rounded up.
fn format_minutes(seconds: impl Into<u64>) -> String {
    match seconds.into().div_ceil(60) {
        1 => "1 minute".into(),
        minutes => format!("{minutes} minutes"),
    }
}

fn one_line(text: &str) -> String {
    let mut words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    words.truncate(words.floor_char_boundary(MAX_ERROR_BYTES));
    words
}

/// The state of an actuator operation after the replies so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress<T> {
    /// The caller must perform this request and supply the reply.
    Request(IoRequest),
    /// The target system is in the desired state.
    Done(T),
    /// The operation failed without taking effect.
    Failed(String),
    /// The operation may have taken effect, or may still do so. Retrying the same task resolves
    /// this if the actuator can be queried.
    Unknown(String),
}

impl<T> Progress<T> {
    pub fn map<U>(self, f: impl FnOnce(T) -> U) -> Progress<U> {
        self.and_then(|value| Progress::Done(f(value)))
    }

    fn and_then<U>(self, f: impl FnOnce(T) -> Progress<U>) -> Progress<U> {
        match self {
            Self::Request(request) => Progress::Request(request),
            Self::Done(value) => f(value),
            Self::Failed(reason) => Progress::Failed(reason),
            Self::Unknown(reason) => Progress::Unknown(reason),
        }
    }
}

/// A change made by an actuator, stored so that exactly this change can be undone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppliedEffect {
    pub key: ActionKey,
    /// Name of the actuator in the site configuration.
    pub actuator: Text,
    #[serde(rename = "says")]
    pub description: String,
    /// The time at which the actuator reverts the change on its own, even if no node is running.
    #[serde(rename = "lapses")]
    pub expires: Option<Timestamp>,
    #[serde(rename = "trace")]
    pub undo_token: UndoToken,
    /// The actuator's output, for playbook variables.
    pub output: String,
}

/// The information that an actuator needs to undo an effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UndoToken {
    /// The effect is irreversible, such as a sent message or an executed command.
    #[serde(rename = "final")]
    Irreversible,
    /// The actuator identifies the effect by the action key.
    Keyed,
    /// The actuator identifies the effect by an OpenC2 rule number.
    Rule {
        /// The OpenC2 profile, such as `slpf`.
        profile: String,
        number: u64,
    },
    /// The effect is a disabled account or access key.
    Account {
        id: String,
        /// The state to restore. `None` if an interrupted attempt may have changed it.
        before: Option<AccountState>,
    },
    /// The effect is a policy on this AWS user or role, named after the action key.
    Principal { arn: String },
}

/// Whether an account or access key can be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AccountState {
    Enabled,
    Disabled,
}
