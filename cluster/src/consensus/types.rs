//! The openraft type configuration.

use coordination::control_log::{CommandReply, CommandRequest};
use serde::{Deserialize, Serialize};

/// A node's id, never reused after the node leaves.
pub type NodeId = u64;

/// The payload of one log entry. Requests are batched, because each entry costs a disk wait.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Batch(pub Vec<CommandRequest>);

/// The replies to a [`Batch`], in order. Empty for an entry without requests.
pub type Replies = Vec<CommandReply>;

openraft::declare_raft_types!(
    /// The openraft type configuration.
    pub Types:
        D = Batch,
        R = Replies,
        NodeId = NodeId,
        Node = openraft::BasicNode,
        SnapshotData = std::io::Cursor<Vec<u8>>,
        AsyncRuntime = super::runtime::Runtime,
);

pub type Entry = openraft::Entry<Types>;
pub type LogId = openraft::LogId<NodeId>;
pub type Vote = openraft::Vote<NodeId>;
/// The voters and learners, with the id of the entry that set them.
pub type StoredMembership = openraft::StoredMembership<NodeId, openraft::BasicNode>;
pub type StorageError = openraft::StorageError<NodeId>;
pub type SnapshotMeta = openraft::SnapshotMeta<NodeId, openraft::BasicNode>;
pub type Raft = openraft::Raft<Types>;
