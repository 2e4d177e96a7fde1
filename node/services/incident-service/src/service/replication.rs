//! Replicates a node's records to all peers.
//!
//! A node sends what it writes at once. Anti-entropy repairs the rest: a node sends its digests to
//! each peer, and then the buckets in which they differ.
//!
//! *Records* are the stored facts about incidents, and a *bucket* is a group of them with one
//! digest. A record is *obsolete* if its finding or incident is gone, and a *sweep* removes such
//! records.

use super::IncidentService;
use crate::limits::{MAX_RECORDS_PER_MESSAGE, PEER_TIMEOUT, REPAIR_INTERVAL, SWEEP_INTERVAL, TICK};
use crate::{IncidentRequest, IncidentResponse};
use cluster::rpc;
use cluster::topology::Peer;
use futures_util::future::join_all;
use incidents::{Record, RecordKey};
use std::collections::{BTreeMap, BTreeSet};

/// Replicates until the store fails.
pub(super) async fn run(service: &IncidentService) -> rpc::Error {
    let IncidentService { replica, deps, .. } = service;
    // The digest that each peer was last brought up to.
    let mut synced: BTreeMap<u64, u64> = BTreeMap::new();
    let mut obsolete = BTreeSet::new();
    let mut repaired_at = deps.clock.now();
    let mut swept_at = deps.clock.now();

    loop {
        tokio::time::sleep(TICK).await;
        if !service.is_enabled() {
            continue;
        }

        let now = deps.clock.now();
        let mut peers = deps.view.live_peers();
        // A peer that was down may have lost its disk.
        synced.retain(|node, _| peers.iter().any(|peer| peer.node == *node));
        let unsent = replica.take_unsent();
        join_all(peers.iter().map(|peer| send(service, peer, &unsent))).await;

        if now >= swept_at + SWEEP_INTERVAL {
            synced.clear();
            swept_at = now;
            if let Err(error) = sweep(service, &mut obsolete).await {
                return error;
            }
        }

        if now >= repaired_at + REPAIR_INTERVAL && !replica.read().is_empty() {
            let digest = replica.read().digest();
            peers.retain(|peer| synced.get(&peer.node) != Some(&digest));
            let done = join_all(peers.iter().map(|peer| repair(service, peer, &obsolete))).await;
            synced.extend(done.into_iter().flatten().map(|node| (node, digest)));
            repaired_at = deps.clock.now();
        }
    }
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

    for batch in ordered.chunks(MAX_RECORDS_PER_MESSAGE) {
        let batch = batch.iter().copied().cloned().collect();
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
