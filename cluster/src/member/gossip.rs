//! The replication service: connects finding replication to the membership and the control log.

use super::{Inner, Me};
use crate::coordinator::limits::ROUND_TIME;
use crate::fabric::Fabric;
use crate::replication::{Around, Peer, Peers, Replication, Storage, Wall};
use regions::clock::Replica;
use regions::threats::collection::Floor;
use std::sync::{Arc, Weak};
use tokio::time::sleep;

/// Creates a node's replication.
pub(super) fn replication_of(
    me: &Me,
    storage: Storage,
    wall: Wall,
    fabric: &Arc<Fabric>,
) -> Arc<Replication> {
    // A node that lost its findings file returns with a new incarnation, so its earlier writes are
    // never mistaken for newer ones.
    let incarnation = u32::try_from(me.incarnation).unwrap_or(u32::MAX);
    let replica = Replica { node: me.id, incarnation };
    Replication::new(me.name.clone(), replica, storage, wall, Arc::clone(fabric))
}

/// Returns a callback that reads the members and the floor from the local control log.
pub(super) fn peers(inner: Weak<Inner>) -> Peers {
    Box::new(move || {
        let Some(inner) = inner.upgrade() else { return Default::default() };
        let (_, known) = inner.consensus.read(|log| {
            // Skip ids that are only reserved.
            let there = log.nodes().present().iter().filter(|(_, n)| n.incarnation > 0);
            let peer = |n: &regions::control_log::Node| Peer {
                name: n.name.to_string(),
                address: n.address.to_string(),
            };
            let peers = there.map(|(id, n)| (*id, peer(n))).collect();
            Around { peers, floor: Floor::of(log.settings()) }
        });
        known
    })
}

/// Replicates findings until their storage is closed.
pub(super) async fn run(inner: Arc<Inner>) {
    tokio::select! {
        biased;
        () = Arc::clone(&inner.replication).run(inner.nonce) => {}
        () = collect(&inner) => {}
    }
}

/// Periodically raises the garbage collection floor while this node leads.
async fn collect(inner: &Inner) {
    let every = inner.replication.collect_every();
    loop {
        sleep(every).await;
        let (consensus, replication) = (&inner.consensus, &inner.replication);
        if consensus.leads_in().is_none() || replication.raise_floor().is_none() {
            continue;
        }
        // The leader must apply the latest floor before it lists the away members for the next.
        if consensus.read_linearizable(ROUND_TIME, |_| ()).await.is_err() {
            continue;
        }
        let Some(command) = replication.raise_floor() else { continue };
        // The result takes effect through the control log.
        if let Ok(reply) = consensus.proposal(inner.request(command), ROUND_TIME).await
            && !inner.is_forgotten(&reply)
            && let Some(refusal) = reply.refusal()
        {
            tracing::info!("closed threats are not collected now: {refusal}");
        }
    }
}
