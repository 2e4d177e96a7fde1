//! Consensus errors.

use super::types::NodeId;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Retry the same request on the leader.
    #[error("this node is not the leader; {}", leader_text(*.leader))]
    NotLeader { leader: Option<NodeId>, address: Option<String> },
    /// The request **may have been applied**. Retry with the same client and sequence number.
    #[error("timed out waiting for a quorum; retry the same request")]
    Timeout,
    /// The node is shutting down. As with [`Self::Timeout`], the outcome is unknown.
    #[error("Raft has stopped on this node")]
    Stopped,
    /// A running operation still held the files at shutdown. No data is lost: the next start
    /// replays the log from the last checkpoint.
    #[error("failed to write the final checkpoint: the Raft files are still in use")]
    FilesInUse,
    #[error("the leader cannot reach a quorum")]
    NoMajority,
    /// The request exceeds the size limit and was not proposed.
    #[error("request of {found} bytes exceeds the limit of {limit}")]
    TooLarge { found: usize, limit: usize },
    #[error("failed to change the Raft membership: {0}")]
    Members(String),
    #[error("invalid Raft timeouts: {0}")]
    Profile(String),
    /// The files belong to another node. Using them could cause double voting.
    #[error("the Raft files belong to node {owner}, not node {id}")]
    OtherNode { owner: NodeId, id: NodeId },
    #[error(transparent)]
    Store(#[from] store::Error),
}

fn leader_text(leader: Option<NodeId>) -> String {
    leader.map_or_else(|| "no leader is known".into(), |id| format!("the leader is node {id}"))
}
