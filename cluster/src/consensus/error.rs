//! Consensus errors.

use super::types::NodeId;

/// The error of a consensus operation.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Retry the same request on the leader.
    #[error("this node does not lead, {}", leader_text(*.leader))]
    NotLeader { leader: Option<NodeId>, address: Option<String> },
    /// The request **may have been applied**. Retry with the same client and sequence number.
    #[error("no agreement in time; repeat the same request")]
    Timeout,
    /// The node is shutting down. As with [`Self::Timeout`], the outcome is unknown.
    #[error("consensus on this node has stopped")]
    Stopped,
    /// A running operation still held the files at shutdown. No data is lost: the next start
    /// replays the log from the last checkpoint.
    #[error("the files are still in use: the last checkpoint was not stored")]
    FilesInUse,
    #[error("the leader has no contact with a majority")]
    NoMajority,
    /// The request exceeds the size limit and was not proposed.
    #[error("a request of {found} bytes is over the limit of {limit}")]
    TooLarge { found: usize, limit: usize },
    #[error("the members cannot be changed: {0}")]
    Members(String),
    #[error("the timeouts: {0}")]
    Profile(String),
    /// The files belong to another node. Using them could cause double voting.
    #[error("the files are of node {owner}, not of node {id}")]
    OtherNode { owner: NodeId, id: NodeId },
    #[error(transparent)]
    Store(#[from] store::Error),
}

fn leader_text(leader: Option<NodeId>) -> String {
    leader.map_or_else(|| "no leader is known".into(), |l| format!("node {l} does"))
}
