//! The replication service: connects finding replication to the membership and the control log.
//!
//! Findings spread by gossip, without Raft. Only the floor of their garbage collection is agreed in
//! the control log.

use super::{Inner, LocalNode};
use crate::control::{self, ControlRequest, ControlResponse};
use crate::coordinator::limits::ROUND_TIMEOUT;
use crate::replication::{
    ClusterView, ClusterViewFn, GossipPeer, ReplicaStorage, Replication, WallClock,
};
use crate::transport::Transport;
use coordination::clock::Replica;
use coordination::control_log::Node;
use coordination::findings::gc::GcFloor;
use coordination::retention::Retention;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::sleep;

pub(super) fn new_replication(
    me: &LocalNode,
    storage: ReplicaStorage,
    wall: WallClock,
    transport: &Arc<Transport>,
) -> Arc<Replication> {
    // A node that lost its findings file returns with a new incarnation, so its earlier writes are
    // never mistaken for newer ones.
    let incarnation = u32::try_from(me.incarnation).unwrap_or(u32::MAX);
    let replica = Replica { node: me.id, incarnation };
    Replication::new(me.name.clone(), replica, storage, wall, Arc::clone(transport))
}

/// Returns a callback that reads the members and the floor from the local control log.
pub(super) fn cluster_view(inner: Weak<Inner>) -> ClusterViewFn {
    Box::new(move || {
        let Some(inner) = inner.upgrade() else { return Default::default() };
        inner.with_tenant_log(|log| {
            // A node with incarnation 0 has reserved its id, but never started.
            let joined = log.nodes().members().iter().filter(|(_, node)| node.incarnation > 0);
            let peers = joined.map(|(id, node)| (*id, gossip_peer(node))).collect();
            ClusterView { peers, floor: GcFloor::from_settings(log.settings()) }
        })
    })
}

fn gossip_peer(node: &Node) -> GossipPeer {
    GossipPeer { name: node.name.to_string(), address: node.address.to_string() }
}

/// Replicates findings until their storage is closed.
pub(super) async fn run(inner: Arc<Inner>) {
    tokio::select! {
        biased;
        () = Arc::clone(&inner.replication).run(inner.nonce) => {}
        () = run_gc(&inner) => {}
    }
}

/// Periodically raises the garbage collection floor while this node leads. Findings that were
/// closed before the floor are removed.
async fn run_gc(inner: &Inner) {
    let consensus = &inner.consensus;
    let replication = &inner.replication;
    let interval = replication.gc_interval();
    let next_command = |configured: Duration| {
        let policy = inner.with_tenant_log(Retention::committed).findings_days;
        let retention = policy.map_or(configured, |days| Duration::from_hours(24) * days);
        replication.next_floor_command(retention)
    };
    let mut retentions = BTreeMap::new();

    loop {
        sleep(interval).await;

        // A legal hold suspends retention.
        let is_held = inner.with_tenant_log(|log| log.privacy().holds().len() > 0);
        if is_held || consensus.leader_term().is_none() {
            continue;
        }

        // A change of leader must not shorten the retention.
        update_retentions(inner, &mut retentions).await;
        let longest = retentions.values().copied().fold(replication.retention(), Duration::max);
        if next_command(longest).is_none() {
            continue;
        }

        // A floor lists the absent members that collection does not wait for, and builds on the
        // previous floor. The command is therefore computed again from the up-to-date log.
        if consensus.read_linearizable(ROUND_TIMEOUT, |_| ()).await.is_err() {
            continue;
        }
        let Some(command) = next_command(longest) else { continue };

        // The result takes effect through the control log.
        if let Ok(reply) = consensus.propose(inner.new_request(command), ROUND_TIMEOUT).await
            && !inner.renew_if_evicted(&reply)
            && let Some(rejection) = reply.rejection()
        {
            tracing::info!(%rejection, "postponed removal of closed findings");
        }
    }
}

/// Asks the other members for their retention. One that does not answer keeps its last value.
async fn update_retentions(inner: &Inner, retentions: &mut BTreeMap<u64, Duration>) {
    let mut peers = inner.with_tenant_log(|log| log.nodes().members().clone());
    peers.remove(&inner.me.id);
    retentions.retain(|id, _| peers.contains_key(id));

    let mut calls = JoinSet::new();
    for (id, node) in peers {
        let transport = Arc::clone(&inner.transport);
        calls.spawn(async move {
            let request = ControlRequest::Retention;
            (id, control::call(&transport, &node.address, &request, ROUND_TIMEOUT).await)
        });
    }

    for (id, response) in calls.join_all().await {
        if let Ok(ControlResponse::Retention(retention)) = response {
            retentions.insert(id, retention);
        }
    }
}
