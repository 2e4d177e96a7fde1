//! The transport interface of consensus. It carries opaque request and response bytes and knows
//! nothing about Raft.

use super::types::NodeId;
use crate::BoxFuture;
use std::time::Duration;

/// The destination of a Raft RPC.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RaftPeer {
    pub id: NodeId,
    /// The address with which the node was added.
    pub address: String,
}

/// A failure to get a response. The request may or may not have arrived.
#[derive(Debug, thiserror::Error)]
pub enum RaftTransportError {
    #[error("request timed out")]
    Timeout,
    /// The node is unreachable, so the caller should back off.
    #[error("node unreachable: {0}")]
    Unreachable(String),
}

/// The future response to a Raft RPC.
pub type ResponseFuture<'a> = BoxFuture<'a, Result<Vec<u8>, RaftTransportError>>;

/// The client side of Raft RPCs, which the peer's [`RaftHandler`](super::RaftHandler) serves.
pub trait RaftTransport: Send + Sync + 'static {
    /// Sends `request` and returns the response, or an error after `timeout`. Requests may be lost,
    /// duplicated or reordered.
    fn send<'a>(
        &'a self,
        to: &'a RaftPeer,
        request: Vec<u8>,
        timeout: Duration,
    ) -> ResponseFuture<'a>;
}
