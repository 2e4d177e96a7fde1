//! Raft RPCs over the cluster transport.

use super::Inner;
use crate::consensus::{RaftPeer, RaftTransport, RaftTransportError, ResponseFuture};
use crate::transport::{Error, Lane, Transport};
use domain::lock;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The Raft transport. It looks addresses up in the control log, because they can change.
pub(super) struct RaftLinks {
    transport: Arc<Transport>,
    addresses: Mutex<BTreeMap<u64, String>>,
    /// Whether an operator has suspended consensus, so that no Raft RPC is sent or answered.
    pub is_suspended: AtomicBool,
}

impl RaftLinks {
    pub(super) fn new(transport: Arc<Transport>) -> Self {
        Self { transport, addresses: Mutex::default(), is_suspended: AtomicBool::new(false) }
    }

    /// Tracks addresses in the control log until consensus stops.
    pub(super) async fn track_addresses(&self, inner: &Inner) {
        let mut changes = inner.consensus.watched_changes();
        loop {
            let (_, known) = inner.consensus.read(|log| {
                let members = log.nodes().members().iter();
                members.map(|(id, n)| (*id, n.address.to_string())).collect()
            });
            *lock(&self.addresses) = known;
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
            if self.is_suspended.load(Ordering::Relaxed) {
                return Err(RaftTransportError::Unreachable("consensus is suspended".into()));
            }
            let known = lock(&self.addresses).get(&to.id).cloned();
            let address = known.as_ref().unwrap_or(&to.address);
            let response = self.transport.call(address, to.id, Lane::Raft, request, timeout).await;
            response.map_err(|error| match error {
                Error::Timeout => RaftTransportError::Timeout,
                other => RaftTransportError::Unreachable(other.to_string()),
            })
        })
    }
}
