//! Raft RPCs over the cluster transport.

use super::Inner;
use crate::consensus::{RaftPeer, RaftTransport, RaftTransportError, ResponseFuture};
use crate::transport::{Error, Lane, Transport};
use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

/// The Raft transport. It resolves node ids through the control log, so it finds nodes that changed
/// their address.
pub(super) struct RaftLinks {
    transport: Arc<Transport>,
    addresses: RwLock<BTreeMap<u64, String>>,
}

impl RaftLinks {
    pub(super) fn new(transport: Arc<Transport>) -> Self {
        Self { transport, addresses: RwLock::default() }
    }

    /// Tracks addresses in the control log until consensus stops.
    pub(super) async fn track_addresses(&self, inner: &Inner) {
        let mut changes = inner.consensus.watched_changes();
        loop {
            let (_, known) = inner.consensus.read(|log| {
                let members = log.nodes().members().iter();
                members.map(|(id, n)| (*id, n.address.to_string())).collect()
            });
            // Nothing panics while holding this lock.
            *self.addresses.write().unwrap_or_else(PoisonError::into_inner) = known;
            if changes.changed().await.is_err() {
                return;
            }
        }
    }
}

impl RaftTransport for RaftLinks {
    fn send<'a>(
        &'a self,
        to: &'a RaftPeer,
        request: Vec<u8>,
        timeout: Duration,
    ) -> ResponseFuture<'a> {
        Box::pin(async move {
            let known = {
                let addresses = self.addresses.read().unwrap_or_else(PoisonError::into_inner);
                addresses.get(&to.id).cloned()
            };
            let address = known.as_ref().unwrap_or(&to.address);
            self.transport.call(address, to.id, Lane::Raft, request, timeout).await.map_err(|e| {
                match e {
                    Error::Timeout => RaftTransportError::Timeout,
                    other => RaftTransportError::Unreachable(other.to_string()),
                }
            })
        })
    }
}
