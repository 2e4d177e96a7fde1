//! The error type of operations.

use cluster::{control, rpc};
use coordination::control_log::Rejection;
use node_config::adapters::cluster_files;
use pipeline::{explanation, labels};

/// A failed operation, or one with an unknown outcome.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Files(#[from] cluster_files::Error),
    /// No node responded. Holds each address with its error.
    #[error("no node is reachable{}", format_node_errors(.0))]
    Unreachable(Vec<(String, String)>),
    /// A control request failed, or there is no leader.
    #[error(transparent)]
    Control(#[from] control::Error),
    #[error(transparent)]
    Store(#[from] store::Error),
    /// A finding's stored evidence is inconsistent.
    #[error(transparent)]
    Explanation(#[from] explanation::Error),
    /// The effect of a label cannot be computed.
    #[error(transparent)]
    Label(#[from] labels::Error),
    /// An incident does not exist, or an action on it was refused.
    #[error(transparent)]
    Incident(#[from] incidents::Error),
    /// The named object does not exist. `known` lists the names that do.
    #[error("{kind} {name} not found{}", format_alternatives(.known))]
    Unknown { kind: &'static str, name: String, known: Vec<String> },
    /// No finding has this ID or ID prefix.
    #[error("no finding ID starts with {prefix} ({location} has {known} findings)")]
    FindingNotFound {
        prefix: String,
        /// The node or store that was searched.
        location: String,
        /// The number of findings it holds.
        known: u64,
    },
    /// The ID prefix matches several objects, of which `examples` is a sample.
    #[error("{matching} {kind} start with {prefix}; use a longer prefix:\n  {}",
        .examples.join("\n  "))]
    Ambiguous { kind: &'static str, prefix: String, matching: u64, examples: Vec<String> },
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

impl Error {
    pub fn unknown(
        kind: &'static str,
        name: impl ToString,
        known: impl IntoIterator<Item: ToString>,
    ) -> Self {
        let known = known.into_iter().map(|name| name.to_string()).collect();
        Self::Unknown { kind, name: name.to_string(), known }
    }
}

impl From<rpc::Error> for Error {
    fn from(error: rpc::Error) -> Self {
        match error {
            rpc::Error::Unsupported(_) => Self::Declined(error.to_string()),
            rpc::Error::Transport(error) => Self::Control(error),
            rpc::Error::Malformed(_) => Self::Unexpected(error.to_string()),
            rpc::Error::Rejected(reason) => Self::Declined(reason),
            rpc::Error::OutcomeUnknown(cause) => Self::OutcomeUnknown(cause),
        }
    }
}

fn format_node_errors(all: &[(String, String)]) -> String {
    all.iter().map(|(address, error)| format!("\n  {address}: {error}")).collect()
}

fn format_alternatives(all: &[String]) -> String {
    if all.is_empty() { String::new() } else { format!("; available: {}", all.join(", ")) }
}
