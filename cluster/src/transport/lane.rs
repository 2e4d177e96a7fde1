//! Traffic classes of the transport.

use serde::{Deserialize, Serialize};

/// The traffic class of a connection. Each pair of nodes has one connection per lane, so a large
/// blob cannot delay a heartbeat or an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Lane {
    /// Queries and commands from operators and nodes.
    Control,
    /// Raft RPCs.
    Raft,
    /// Finding replication.
    Gossip,
    /// Event batches and checkpoints.
    Data,
    /// Large blobs, such as model bundles.
    Bulk,
    /// A session of remote actor references. It carries a byte stream instead of requests.
    Actors,
}

impl Lane {
    /// Returns whether operators may use this lane. They send commands and events.
    pub(super) const fn allows_operators(self) -> bool {
        matches!(self, Self::Control | Self::Data)
    }
}
