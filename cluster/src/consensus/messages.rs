//! The Raft RPCs as they travel between nodes.
//!
//! Nodes of different releases exchange them during an upgrade, and the encoding is positional. So
//! no field or variant may be added, removed or moved, whatever openraft does to its own types.

use super::types::{Entry, LogId, StoredMembership, Types, Vote};
use coordination::features::FeatureLevel;
use openraft::EntryPayload;
use openraft::raft::{AppendEntriesRequest, VoteResponse};
use serde::{Deserialize, Serialize};

pub(super) const VERSION: u8 = 1;

#[derive(Serialize, Deserialize)]
pub(super) enum RaftRequest {
    Append(AppendEntriesRequest<Types>),
    Vote { vote: Vote, last_log_id: Option<LogId> },
    Snapshot(SnapshotChunk),
}

impl RaftRequest {
    /// Returns whether a node with this feature level can apply all entries of the request.
    pub fn is_supported_at(&self, level: FeatureLevel) -> bool {
        let is_supported = |entry: &Entry| match &entry.payload {
            EntryPayload::Normal(batch) => {
                batch.0.iter().all(|request| request.command.feature().level() <= level)
            }
            EntryPayload::Blank | EntryPayload::Membership(_) => true,
        };
        match self {
            Self::Append(rpc) => rpc.entries.iter().all(is_supported),
            Self::Vote { .. } | Self::Snapshot(_) => true,
        }
    }
}

/// A part of a snapshot's data.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct SnapshotChunk {
    pub vote: Vote,
    pub last_log_id: Option<LogId>,
    pub last_membership: StoredMembership,
    pub position: ChunkPosition,
    #[serde(with = "serde_bytes")]
    pub data: Vec<u8>,
    pub is_last: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ChunkPosition {
    /// Equal for all chunks of one snapshot.
    pub snapshot: String,
    pub offset: u64,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum RaftResponse {
    Append(AppendResponse),
    Vote(VoteResponse<Types>),
    /// The follower's vote. It has accepted the chunk, unless this is above the sender's.
    Snapshot(Vote),
    /// A snapshot chunk is out of sequence, so the transfer must restart.
    Mismatch {
        expected: ChunkPosition,
        found: ChunkPosition,
    },
    /// The node is shutting down or does not participate yet.
    Stopped,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum AppendResponse {
    Success,
    /// The follower's log matches only up to this entry.
    PartialSuccess(Option<LogId>),
    /// The follower lacks the entry that precedes those of the request.
    Conflict,
    HigherVote(Vote),
}

#[cfg(test)]
pub(super) mod tests;
