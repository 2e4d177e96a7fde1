//! Replicates a node's records to all peers.
//!
//! A node sends what it writes at once. Anti-entropy repairs the rest: a node sends its digests to
//! a peer, and then the buckets in which they differ. A peer that may have missed a message is
//! repaired in the next round, and the others take turns.
//!
//! A record is *obsolete* if its finding or incident is gone, and a *sweep* removes such records.

use super::IncidentService;
use crate::limits::{
    MAX_ROUTINE_REPAIRS, PEER_TIMEOUT, RECORD_BATCH_BYTES, REPAIR_INTERVAL, SWEEP_INTERVAL, TICK,
};
use crate::{IncidentRequest, IncidentResponse};
use cluster::rpc;
use cluster::topology::Peer;
use futures_util::future::join_all;
use incidents::{Record, RecordKey};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The digest that a peer was last brought up to.
struct LastRepair {
    digest: u64,
    at: Duration,
}

/// Replicates until the store fails.
pub(super) async fn run(service: &IncidentService) -> rpc::Error {
    let IncidentService { replica, deps, .. } = service;
    // A peer without an entry may have missed records.
    let mut synced: BTreeMap<u64, LastRepair> = BTreeMap::new();
    let mut obsolete = BTreeSet::new();
    let mut repaired_at = deps.clock.now();
    let mut swept_at = deps.clock.now();

    loop {
        tokio::time::sleep(TICK).await;

        let now = deps.clock.now();
        let peers = deps.view.live_peers();
        let unsent = replica.take_unsent();
        let sent = join_all(peers.iter().map(|peer| send(service, peer, &unsent))).await;
        // A peer that was down may have lost its disk.
        let reached = peers.iter().zip(sent).filter_map(|(peer, sent)| sent.map(|()| peer.node));
        let reached: BTreeSet<u64> = reached.collect();
        synced.retain(|node, _| reached.contains(node));

        if now >= swept_at + SWEEP_INTERVAL {
            synced.clear();
            swept_at = now;
            if let Err(error) = sweep(service, &mut obsolete).await {
                return error;
            }
        }

        if now >= repaired_at + REPAIR_INTERVAL && !replica.read().is_empty() {
            let digest = replica.read().digest();
            let due = due_peers(peers, &synced, digest, deps.view.node_id());
            synced.retain(|node, _| due.iter().all(|peer| peer.node != *node));

            let done = join_all(due.iter().map(|peer| repair(service, peer, &obsolete))).await;
            for node in done.into_iter().flatten() {
                synced.insert(node, LastRepair { digest, at: now });
            }
            repaired_at = deps.clock.now();
        }
    }
}

/// Returns the peers to compare with: all that may have missed records, and those that have waited
/// longest among the others that were not brought up to `digest`.
fn due_peers(
    peers: Vec<Peer>,
    synced: &BTreeMap<u64, LastRepair>,
    digest: u64,
    own_id: u64,
) -> Vec<Peer> {
    let mut due = Vec::new();
    let mut routine = Vec::new();
    for peer in peers {
        match synced.get(&peer.node) {
            None => due.push(peer),
            Some(last) if last.digest != digest => routine.push((last.at, peer)),
            Some(_) => {}
        }
    }

    // Each node starts with its successors, so that they do not all choose the same peers.
    routine.sort_by_key(|(at, peer)| (*at, peer.node.wrapping_sub(own_id)));
    due.extend(routine.into_iter().take(MAX_ROUTINE_REPAIRS).map(|(_, peer)| peer));
    due
}

async fn call(
    service: &IncidentService,
    peer: &Peer,
    request: IncidentRequest,
) -> Option<IncidentResponse> {
    let transport = &service.deps.transport;
    rpc::call::<IncidentService>(transport, &peer.address, &request, PEER_TIMEOUT).await.ok()
}

/// Sends records to a peer. Returns `None` if a call fails.
async fn send(service: &IncidentService, peer: &Peer, records: &[Record]) -> Option<()> {
    // Memberships, which tie findings to incidents, go first. A peer that learned of an incident's
    // containment without them would take its findings for new evidence.
    let mut ordered: Vec<&Record> = records.iter().collect();
    ordered.sort_by_key(|record| !matches!(record, Record::Membership { .. }));

    let mut pending = ordered.into_iter().peekable();
    while pending.peek().is_some() {
        let mut batch = Vec::new();
        let mut bytes = 0;
        while let Some(record) = pending.next_if(|_| bytes < RECORD_BATCH_BYTES) {
            bytes += record.weight();
            batch.push(record.clone());
        }
        call(service, peer, IncidentRequest::Store(batch)).await?;
    }
    Some(())
}

/// Sends a peer the buckets in which it differs. Returns its ID if it now has them.
async fn repair(
    service: &IncidentService,
    peer: &Peer,
    obsolete: &BTreeSet<RecordKey>,
) -> Option<u64> {
    let request = IncidentRequest::Compare(service.replica.read().digests().to_vec());
    let IncidentResponse::Buckets(buckets) = call(service, peer, request).await? else {
        return None;
    };

    let records: Vec<Record> = {
        let records = service.replica.read();
        let differing = buckets.into_iter().flat_map(|bucket| records.bucket(bucket));
        // The peer may already have removed the obsolete ones.
        differing
            .filter(|(key, _)| !obsolete.contains(key))
            .map(|(_, record)| record.clone())
            .collect()
    };
    send(service, peer, &records).await.map(|()| peer.node)
}

/// Removes the records whose finding or incident was missing in two sweeps in a row. One sweep is
/// not enough, because a record may arrive before its finding.
async fn sweep(
    service: &IncidentService,
    obsolete: &mut BTreeSet<RecordKey>,
) -> Result<(), rpc::Error> {
    let snapshot = service.snapshot().await?;
    let current = service.replica.read().obsolete(&snapshot.list);
    let confirmed: Vec<RecordKey> = current.intersection(obsolete).copied().collect();
    *obsolete = current;
    service.replica.remove(confirmed).await
}

#[cfg(test)]
mod tests {
    use super::*;

    const OWN_ID: u64 = 10;

    fn peer_ids() -> impl Iterator<Item = u64> {
        (1..=30).filter(|node| *node != OWN_ID)
    }

    fn all_synced() -> BTreeMap<u64, LastRepair> {
        peer_ids().map(|node| (node, LastRepair { digest: 0, at: Duration::ZERO })).collect()
    }

    fn due(synced: &BTreeMap<u64, LastRepair>, digest: u64) -> Vec<u64> {
        let peer = |node| Peer { node, region: String::new(), address: String::new() };
        let due = due_peers(peer_ids().map(peer).collect(), synced, digest, OWN_ID);
        due.into_iter().map(|peer| peer.node).collect()
    }

    #[test]
    fn replica_that_keeps_changing_compares_its_peers_in_turn() {
        let mut synced = all_synced();
        assert_eq!(due(&synced, 1), [11, 12, 13, 14]);

        for digest in 1..=8 {
            for node in due(&synced, digest) {
                synced.insert(node, LastRepair { digest, at: Duration::from_secs(digest) });
            }
        }

        assert!(synced.values().all(|last| last.digest > 0));
    }

    #[test]
    fn peers_that_may_have_missed_records_are_all_compared_at_once() {
        let mut synced = all_synced();
        synced.retain(|node, _| *node > 6);

        assert_eq!(due(&synced, 0), [1, 2, 3, 4, 5, 6]);
    }
}
