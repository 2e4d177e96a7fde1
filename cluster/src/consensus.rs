//! Raft consensus on the control log, built on openraft. No openraft type is exposed to other
//! crates.
//!
//! [`Consensus`] is the local Raft node. It sends RPCs through a [`RaftTransport`], serves them
//! through its [`RaftHandler`], and persists its state in a [`ConsensusStorage`].

mod beats;
mod error;
pub mod limits;
mod members;
#[cfg(any(test, feature = "sim"))]
mod memory;
mod network;
mod node;
mod participation;
mod profile;
mod proposer;
mod runtime;
mod standing;
mod storage;
mod types;
mod wire;

pub use error::Error;
#[cfg(any(test, feature = "sim"))]
pub use memory::MemoryNet;
pub use network::Responder;
pub use node::{Consensus, Options, Role, Status};
pub use participation::{Others, Participation};
pub use profile::Profile;
pub use runtime::{seed_process, seed_thread};
#[cfg(any(test, feature = "sim"))]
pub use storage::Kept;
pub use storage::{Fatal, History, Logged, Promise, Slowest, Storage, Watch};
pub use types::NodeId;
pub use wire::{Answering, Peer, Wire, WireError};

#[cfg(test)]
mod tests;
