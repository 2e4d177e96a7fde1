//! The peers of a replica.

use super::status::PeerStatus;
use regions::gossip::Link;
use regions::threats::collection::Floor;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The name and address of another member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// Must match the peer's certificate.
    pub name: String,
    pub address: String,
}

/// The members and the garbage collection floor, as recorded in the control log.
#[derive(Clone, Debug, Default)]
pub struct Around {
    pub peers: BTreeMap<u64, Peer>,
    pub floor: Option<Floor>,
}

impl Around {
    /// Returns the ids of the peers.
    pub(super) fn members(&self) -> BTreeSet<u64> {
        self.peers.keys().copied().collect()
    }
}

/// Summarizes a link for operators.
pub(super) fn status(link: &Link, now: Duration) -> PeerStatus {
    PeerStatus {
        answers: link.answers,
        compared_ms_ago: link.compared.map(|at| now.saturating_sub(at).as_millis() as u64),
        equal: link.equal,
        untold_batches: link.missed,
        trouble: link.trouble.clone(),
    }
}
