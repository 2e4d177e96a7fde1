//! Raft consensus on the control log, built on openraft. No openraft type is exposed to other
//! crates.
//!
//! [`Consensus`] is the local Raft node. It sends RPCs through a [`RaftTransport`], serves them
//! through its [`RaftHandler`], and persists its state in a [`ConsensusStorage`].

mod election;
mod error;
pub mod limits;
mod members;
mod messages;
mod network;
mod node;
mod participation;
mod pipeline;
mod profile;
mod proposer;
mod runtime;
mod snapshots;
mod storage;
mod types;
mod voter_logs;
mod wire;

pub use error::Error;
#[cfg(test)]
pub(crate) use messages::tests::vote_request;
pub use network::RaftHandler;
pub use node::{Consensus, ConsensusConfig, RaftRole, RaftStatus};
pub use participation::{MissingVoters, Participation};
pub use profile::TimingProfile;
#[cfg(test)]
use runtime::seed_thread;
#[cfg(any(test, feature = "sim"))]
pub use storage::RecoveredState;
pub use storage::{
    ConsensusStorage, FatalHandler, HistoryEntry, LogHistory, Promise, RaftObserver,
    SimulatedLatency,
};
pub use types::NodeId;
pub use wire::{RaftPeer, RaftTransport, RaftTransportError, ResponseFuture};

#[cfg(test)]
mod tests;
