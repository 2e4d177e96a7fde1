//! Raft RPCs over the cluster transport.

use super::Inner;
use crate::consensus::{RaftPeer, RaftTransport, RaftTransportError, ResponseFuture};
use crate::transport::{Error, Lane, Transport};
use domain::lock;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

type PauseCondition = Box<dyn Fn() -> bool + Send>;

/// The time for which a demoted leader continues, to audit and answer the request.
const HANDOVER_DELAY: Duration = Duration::from_secs(1);

/// The Raft transport. It looks addresses up in the control log, because they can change.
pub(super) struct RaftLinks {
    transport: Arc<Transport>,
    addresses: Mutex<BTreeMap<u64, String>>,
    /// The named conditions under which no Raft RPC is sent or answered.
    pub pauses: Mutex<BTreeMap<&'static str, PauseCondition>>,
    /// Whether no Raft RPC is sent, so that the voters elect another leader.
    is_handing_over: AtomicBool,
}

impl RaftLinks {
    pub(super) fn new(transport: Arc<Transport>) -> Self {
        Self {
            transport,
            addresses: Mutex::default(),
            pauses: Mutex::default(),
            is_handing_over: AtomicBool::new(false),
        }
    }

    pub fn is_paused(&self) -> bool {
        lock(&self.pauses).values().any(|is_met| is_met())
    }

    /// Gives up the leadership after a demotion. openraft 0.9 lets a learner lead and cannot
    /// transfer leadership, so this node stays silent until its successor contacts it.
    pub(super) async fn hand_over_when_demoted(&self, inner: &Inner) {
        loop {
            self.is_handing_over.store(false, Ordering::Relaxed);
            if inner.consensus.wait_for_demoted_leader(true).await.is_err() {
                return;
            }
            tokio::time::sleep(HANDOVER_DELAY).await;

            self.is_handing_over.store(true, Ordering::Relaxed);
            if inner.consensus.wait_for_demoted_leader(false).await.is_err() {
                return;
            }
        }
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
            if self.is_paused() || self.is_handing_over.load(Ordering::Relaxed) {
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
