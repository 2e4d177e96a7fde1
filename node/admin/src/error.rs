//! The error type of operations.

use crate::adapters::cluster_files;
use cluster::{control, rpc};
use coordination::control_log::Rejection;
use pipeline::{explanation, labels};
use std::fmt::Write as _;

/// A failed operation, or one with an unknown outcome.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The operator's configuration or certificate cannot be loaded.
    #[error(transparent)]
    Files(#[from] cluster_files::Error),
    /// No node responded. Holds each address with its error.
    #[error("no node answers{}", format_node_errors(.0))]
    Unreachable(Vec<(String, String)>),
    /// A control request failed, or there is no leader.
    #[error(transparent)]
    Control(#[from] control::Error),
    /// The local store of `detect` failed.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// A finding's stored evidence is inconsistent.
    #[error(transparent)]
    Explanation(#[from] explanation::Error),
    /// The effect of a label cannot be computed.
    #[error(transparent)]
    Label(#[from] labels::Error),
    /// The named object does not exist.
    #[error("no {kind} is named {name}{}", format_alternatives(.known))]
    Unknown {
        /// The kind of object.
        kind: &'static str,
        name: String,
        /// The names that do exist.
        known: Vec<String>,
    },
    /// No finding has this ID or ID prefix.
    #[error("no finding begins with {prefix}; {location} knows {known} threats")]
    FindingNotFound {
        prefix: String,
        /// The node or store that was searched.
        location: String,
        /// The number of findings it holds.
        known: u64,
    },
    /// The ID prefix matches several objects.
    #[error("{matching} {kind} begin with {prefix}, give more digits:\n  {}",
        .examples.join("\n  "))]
    Ambiguous {
        /// The kind of object.
        kind: &'static str,
        prefix: String,
        /// The number of matches.
        matching: u64,
        /// A sample of the matches.
        examples: Vec<String>,
    },
    /// The control log rejected the command. Nothing was changed.
    #[error("refused: {0}")]
    Refused(Rejection),
    /// A node rejected the request. Nothing was changed.
    #[error("refused: {0}")]
    Declined(String),
    /// The request timed out, or the node itself does not know the outcome.
    #[error("outcome unknown; it may have been applied: {0}")]
    OutcomeUnknown(String),
    /// A node's response does not match the request.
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

fn format_node_errors(all: &[(String, String)]) -> String {
    all.iter().fold(String::new(), |mut text, (address, error)| {
        let _ = write!(text, "\n  {address}: {error}");
        text
    })
}

fn format_alternatives(all: &[String]) -> String {
    if all.is_empty() { String::new() } else { format!("; there are {}", all.join(", ")) }
}
