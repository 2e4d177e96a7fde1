//! The peers of a replica.

use super::status::PeerStatus;
use coordination::findings::gc::GcFloor;
use coordination::gossip::GossipLink;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The name and address of another member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GossipPeer {
    /// Must match the peer's certificate.
    pub name: String,
    pub address: String,
}

/// The members and the garbage collection floor, as recorded in the control log.
#[derive(Clone, Debug, Default)]
pub struct ClusterView {
    pub peers: BTreeMap<u64, GossipPeer>,
    pub floor: Option<GcFloor>,
}

impl ClusterView {
    pub(super) fn members(&self) -> BTreeSet<u64> {
        self.peers.keys().copied().collect()
    }
}

/// Summarizes a link for operators.
pub(super) fn status(link: &GossipLink, now: Duration) -> PeerStatus {
    PeerStatus {
        reachable: link.reachable,
        compared_ms_ago: link.last_sync.map(|at| now.saturating_sub(at).as_millis() as u64),
        equal: link.equal,
        missed_batches: link.missed,
        error: link.error.clone(),
    }
}
