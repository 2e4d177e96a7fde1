//! The openraft type configuration.

use coordination::control_log::{CommandReply, CommandRequest};
use derive_more::Display;
use openraft::impls::leader_id_adv::LeaderId;
use openraft::type_config::alias;
use serde::{Deserialize, Serialize};

/// A node's id, never reused after the node leaves.
pub type NodeId = u64;

/// The payload of one log entry. Requests are batched, because each entry costs a disk wait.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, Display)]
#[display("{} requests", _0.len())]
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
        AsyncRuntime = super::runtime::Runtime,
);

pub type Entry = alias::EntryOf<Types>;
pub type LogId = alias::LogIdOf<Types>;
pub type Vote = alias::VoteOf<Types>;
/// The voters and learners, with the id of the entry that set them.
pub type StoredMembership = alias::StoredMembershipOf<Types>;
pub type SnapshotMeta = alias::SnapshotMetaOf<Types>;
/// A snapshot, whose data is the encoded control log.
pub type Snapshot = alias::SnapshotOf<Types, Vec<u8>>;
pub type RpcError = openraft::errors::RPCError<Types>;
pub type Raft = openraft::Raft<Types, super::storage::StateMachine>;

/// Returns the id of the entry that a leader wrote at `index` in `term`.
pub fn log_id(term: u64, leader: NodeId, index: u64) -> LogId {
    LogId::new(LeaderId { term, node_id: leader }, index)
}
