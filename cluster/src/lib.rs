//! Runs a Watchfire cluster: the mutual-TLS [`transport`], Raft [`consensus`] on the control log,
//! gossip [`replication`] of findings, and the [`coordinator`] for failure detection, leases and
//! workload placement.
//!
//! This crate provides the I/O, tasks and storage. The decisions come from the state machines of
//! the `coordination` crate, and the caller supplies the sockets. Start with [`member`], which
//! assembles the parts into one node, and [`control`], the RPC interface for operators and peers.

pub mod consensus;
pub mod control;
pub mod coordinator;
pub mod framing;
mod log_throttle;
pub mod member;
pub mod replication;
pub mod rpc;
pub mod tcp;
#[cfg(any(test, feature = "sim"))]
pub mod testing;
pub mod topology;
pub mod trace;
pub mod transport;

/// A boxed future, compiled once in the crate that creates it. The future of an `async fn`, with
/// everything that it awaits, is recompiled in each crate that awaits it, so large public
/// operations such as consensus return this instead.
pub type BoxFuture<'a, T> = std::pin::Pin<Box<dyn Future<Output = T> + Send + 'a>>;
