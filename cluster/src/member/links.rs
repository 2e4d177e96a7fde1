//! Raft RPCs over the cluster transport.

use super::{Inner, LocalNode};
use crate::consensus::{RaftPeer, RaftTransport, RaftTransportError, ResponseFuture};
use crate::control;
use crate::transport::{Error, Lane, Transport};
use coordination::control_log::ControlLog;
use domain::lock;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

type PauseCondition = Box<dyn Fn() -> bool + Send>;

/// The time for which a demoted leader continues, to audit and answer the request.
const HANDOVER_DELAY: Duration = Duration::from_secs(1);

/// The time for a moved node to answer at its new address. It asks again if this is too short.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// The address at which a member is expected.
struct Route {
    address: String,
    /// The member's incarnation in the control log. The route is replaced when that changes.
    incarnation: u64,
}

/// The Raft transport. It looks addresses up in the control log, because they can change.
pub(super) struct RaftLinks {
    transport: Arc<Transport>,
    routes: Mutex<BTreeMap<u64, Route>>,
    /// The named conditions under which no Raft RPC is sent or answered.
    pub pauses: Mutex<BTreeMap<&'static str, PauseCondition>>,
    /// Whether no Raft RPC is sent, so that the voters elect another leader.
    is_handing_over: AtomicBool,
}

impl RaftLinks {
    pub(super) fn new(transport: Arc<Transport>) -> Self {
        Self {
            transport,
            routes: Mutex::default(),
            pauses: Mutex::default(),
            is_handing_over: AtomicBool::new(false),
        }
    }

    pub fn is_paused(&self) -> bool {
        lock(&self.pauses).values().any(|is_met| is_met())
    }

    /// Gives up the leadership after a demotion. openraft lets a learner lead, and earlier
    /// releases accept no transfer, so this node stays silent until its successor contacts it.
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

    /// Sends Raft RPCs to the new address of a member that asks to join again, if it answers there.
    ///
    /// This cannot wait for the control log: after a majority of the voters has moved, no leader
    /// could be elected to record their addresses.
    pub(super) async fn follow_move(&self, node: &LocalNode) {
        let has_moved =
            lock(&self.routes).get(&node.id).is_some_and(|route| route.address != node.address);
        if !has_moved {
            return;
        }

        let probe = control::capabilities(&self.transport, &node.address, node.id, PROBE_TIMEOUT);
        if probe.await.is_ok()
            && let Some(route) = lock(&self.routes).get_mut(&node.id)
        {
            route.address.clone_from(&node.address);
        }
    }

    /// Returns the address to which Raft RPCs for a member go.
    fn address_of(&self, id: u64) -> Option<String> {
        lock(&self.routes).get(&id).map(|route| route.address.clone())
    }

    /// Updates the routes from the log. A route stays while the member's incarnation is the same,
    /// so that the log's outdated address does not overwrite one from `follow_move`.
    fn update_routes(&self, log: &ControlLog) {
        let members = log.nodes().members();
        let mut routes = lock(&self.routes);
        routes.retain(|id, route| {
            members.get(id).is_some_and(|member| member.incarnation == route.incarnation)
        });

        for (id, member) in members {
            routes.entry(*id).or_insert_with(|| Route {
                address: member.address.to_string(),
                incarnation: member.incarnation,
            });
        }
    }

    /// Tracks addresses in the control log until consensus stops.
    pub(super) async fn track_addresses(&self, inner: &Inner) {
        let mut changes = inner.consensus.watched_changes();
        loop {
            inner.consensus.read(|log| self.update_routes(log));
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

            let known = self.address_of(to.id);
            let address = known.as_ref().unwrap_or(&to.address);
            let response = self.transport.call(address, to.id, Lane::Raft, request, timeout).await;
            response.map_err(|error| match error {
                Error::Timeout => RaftTransportError::Timeout,
                other => RaftTransportError::Unreachable(other.to_string()),
            })
        })
    }
}
