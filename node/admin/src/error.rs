//! Why an operation failed.

use crate::adapters::cluster_files;
use cluster::{control, rpc};
use pipeline::{explanation, labels};
use regions::control_log::Refusal;
use std::fmt::Write as _;

/// Why an operation failed, or has an unknown outcome.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The operator's configuration or certificate.
    #[error(transparent)]
    Files(#[from] cluster_files::Error),
    /// None of the nodes answers: each with its reason.
    #[error("no node answers{}", lines(.0))]
    NoAnswer(Vec<(String, String)>),
    /// A node could not be asked, or nobody leads.
    #[error(transparent)]
    Control(#[from] control::Error),
    /// The state that `detect` keeps.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// What is kept of a finding does not fit together.
    #[error(transparent)]
    Explanation(#[from] explanation::Error),
    /// The effect of a label cannot be computed.
    #[error(transparent)]
    Label(#[from] labels::Error),
    /// Something of this name is not there.
    #[error("no {what} is named {name}{}", there_are(.known))]
    Unknown {
        /// What was looked for.
        what: &'static str,
        /// Its name.
        name: String,
        /// Those there are.
        known: Vec<String>,
    },
    /// No threat has this id or begins with these digits.
    #[error("no finding begins with {prefix}; {place} knows {known} threats")]
    NoThreat {
        /// What was given.
        prefix: String,
        /// Who was asked.
        place: String,
        /// How many are known there.
        known: u64,
    },
    /// Several begin with these digits.
    #[error("{matching} {what} begin with {prefix}, give more digits:\n  {}", .some.join("\n  "))]
    Ambiguous {
        /// What was looked for.
        what: &'static str,
        /// What was given.
        prefix: String,
        /// How many there are.
        matching: u64,
        /// Some of them.
        some: Vec<String>,
    },
    /// The control log refused the command: nothing was changed.
    #[error("refused: {0}")]
    Refused(Refusal),
    /// A node refused the request: nothing was changed.
    #[error("refused: {0}")]
    Declined(String),
    /// No answer came in time, or the node does not know the outcome itself.
    #[error("outcome unknown; it may have been applied: {0}")]
    OutcomeUnknown(String),
    /// A node gave an answer that does not fit the request.
    #[error("{0}")]
    Unexpected(String),
}

impl From<rpc::Error> for Error {
    fn from(error: rpc::Error) -> Self {
        match error {
            rpc::Error::Transport(error) => Self::Control(error),
            rpc::Error::Malformed(_) => Self::Unexpected(error.to_string()),
            rpc::Error::Rejected(reason) => Self::Declined(reason),
            rpc::Error::OutcomeUnknown(cause) => Self::OutcomeUnknown(cause),
        }
    }
}

fn lines(all: &[(String, String)]) -> String {
    all.iter().fold(String::new(), |mut text, (address, why)| {
        let _ = write!(text, "\n  {address}: {why}");
        text
    })
}

fn there_are(all: &[String]) -> String {
    if all.is_empty() { String::new() } else { format!("; there are {}", all.join(", ")) }
}
