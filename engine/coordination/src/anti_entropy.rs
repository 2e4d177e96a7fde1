//! Anti-entropy: finds and repairs the differences between two replicas of the findings in three
//! round trips.
//!
//! The peers exchange partition digests, bucket digests, record hashes and finally records. Each
//! message depends only on the previous one, so neither side holds a session, and a lost message
//! costs one exchange. This is digest reconciliation as in Dynamo (DeCandia et al., SOSP 2007),
//! with two levels instead of a Merkle tree because the sets are bounded. The initiator sends the
//! message from [`initiate`], and both sides pass incoming messages to [`respond`] until neither
//! has more to send.
//!
//! The records are divided into *partitions*, and each partition into *buckets*. A *digest* is a
//! hash over all records in one of them.
//!
//! An exchange is bounded in size. The next exchange finds any remaining differences.

use crate::clock::HybridClock;
use crate::digest::{BucketId, FANOUT};
use crate::findings::{Error, FindingReplica, MergeOutcome, ReplicatedFinding};
use domain::mutants::{Mutant, is_live};
use domain::{FindingId, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of 8-byte record hashes in one message: 1 MiB, plus at most 640 KiB of bucket
/// ids. A region that was offline for a day differs by more and is repaired in steps, which bounds
/// the message size.
pub const MAX_HASHES: usize = 131_072;

/// Maximum bytes of records in one message; the first record is always included. Together with the
/// wanted list, a message stays under 3 MiB and fits in a 4 MiB transport frame.
pub const MAX_RECORD_BYTES: usize = 2 << 20;

/// Maximum records requested per message, at 10 bytes each: about as many as fit in the response.
pub const MAX_WANTED: usize = 32_768;

/// A message of the anti-entropy protocol.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum SyncMessage {
    /// The digests of all partitions.
    Partitions(Vec<u64>),
    /// The bucket digests of each partition that differs.
    Buckets(Vec<(u8, Vec<u64>)>),
    /// The record hashes of each bucket that differs. Each identifies one version of one record.
    Hashes(Vec<(BucketId, Vec<u64>)>),
    /// Records that the receiver lacks, and the hashes of those that the sender lacks.
    Records { records: Vec<ReplicatedFinding>, wanted: Vec<(BucketId, u64)> },
}

/// The outcome of processing one message.
#[derive(Debug, Default)]
pub struct SyncOutcome {
    /// Messages to send back, in order.
    pub messages: Vec<SyncMessage>,
    /// Number of records that were new or changed an existing record.
    pub repaired: usize,
    /// Errors for invalid records. The message's other records were still merged.
    pub rejected: Vec<Error>,
    /// Whether a size limit truncated the response, so another exchange should follow immediately.
    pub truncated: bool,
    /// Whether the peer has records that this replica could not accept.
    pub lacks: bool,
}

/// Returns the first message of an exchange.
pub fn initiate(state: &FindingReplica) -> SyncMessage {
    SyncMessage::Partitions(state.digests().partitions().to_vec())
}

/// Processes a message at wall time `now` and returns the response. Never fails: malformed input
/// from the peer is ignored.
pub fn respond(
    state: &mut FindingReplica,
    clock: &mut HybridClock,
    now: Timestamp,
    message: SyncMessage,
) -> SyncOutcome {
    match message {
        SyncMessage::Partitions(theirs) => diff_partitions(state, &theirs),
        // Rotate the first partition, so that an unrepairable one does not starve the others.
        SyncMessage::Buckets(theirs) => {
            let rough_millis = (now.micros() >> 10) as usize;
            diff_buckets(state, &theirs, rough_millis)
        }
        SyncMessage::Hashes(theirs) => diff_records(state, theirs),
        SyncMessage::Records { records, wanted } => {
            // Look up the wanted records first, because merging changes their hashes.
            let mut outcome = send_records(state, wanted_ids(state, &wanted), Vec::new());
            for record in records {
                match state.merge_remote(record, clock, now) {
                    Ok(MergeOutcome::Unchanged) => {}
                    Ok(MergeOutcome::New | MergeOutcome::Updated) => outcome.repaired += 1,
                    Ok(MergeOutcome::Full | MergeOutcome::BelowFloor) => outcome.lacks = true,
                    Err(error) => outcome.rejected.push(error),
                }
            }
            outcome.lacks |= !outcome.rejected.is_empty();
            outcome
        }
    }
}

impl SyncOutcome {
    fn new(message: Option<SyncMessage>, truncated: bool) -> Self {
        Self { messages: message.into_iter().collect(), truncated, ..Self::default() }
    }
}

/// Returns the positions at which two lists of digests differ.
fn differing_positions(mine: &[u64], theirs: &[u64]) -> impl Iterator<Item = u8> {
    (0..=u8::MAX)
        .zip(mine.iter().zip(theirs))
        .filter(|(_, (mine, theirs))| mine != theirs)
        .map(|(position, _)| position)
}

/// Returns the bucket digests of the partitions that differ.
fn diff_partitions(state: &FindingReplica, theirs: &[u64]) -> SyncOutcome {
    let digests = state.digests();
    let differing: Vec<(u8, Vec<u64>)> = differing_positions(digests.partitions(), theirs)
        .filter(|partition| *partition != 7 || !is_live(Mutant::PartitionNotCompared))
        .map(|partition| (partition, digests.buckets(partition).to_vec()))
        .collect();

    let message = (!differing.is_empty()).then_some(SyncMessage::Buckets(differing));
    SyncOutcome::new(message, false)
}

/// Returns the record hashes of the buckets that differ, starting at partition index `turn`.
fn diff_buckets(state: &FindingReplica, theirs: &[(u8, Vec<u64>)], turn: usize) -> SyncOutcome {
    let theirs = &theirs[..theirs.len().min(FANOUT)];
    let (later, first) = theirs.split_at(turn % theirs.len().max(1));

    let mut differing = Vec::new();
    let mut compared = 0;
    for (partition, digests) in first.iter().chain(later) {
        let mine = state.digests().buckets(*partition);
        for bucket in differing_positions(mine, digests) {
            let bucket_id = BucketId { partition: *partition, bucket };
            let hashes = state.bucket(bucket_id).map(|(_, hash)| hash);
            let local: Vec<u64> = hashes.take(MAX_HASHES).collect();

            // The first bucket is always sent, so that every exchange makes progress.
            if compared > 0 && compared + local.len() > MAX_HASHES {
                return SyncOutcome::new(Some(SyncMessage::Hashes(differing)), true);
            }
            // An empty bucket counts as one hash, because its id takes space in the message too.
            compared += local.len().max(1);
            differing.push((bucket_id, local));
        }
    }

    let message = (!differing.is_empty()).then_some(SyncMessage::Hashes(differing));
    SyncOutcome::new(message, false)
}

/// Sends the records that the peer lacks and requests those missing here. A record that differs
/// goes both ways, because each side may have updates that the other lacks.
fn diff_records(state: &FindingReplica, theirs: Vec<(BucketId, Vec<u64>)>) -> SyncOutcome {
    let mut to_send = Vec::new();
    let mut wanted = Vec::new();
    for (bucket_id, remote) in theirs.into_iter().take(MAX_HASHES) {
        let mut only_remote: BTreeSet<u64> = remote.into_iter().collect();
        for (id, hash) in state.bucket(bucket_id) {
            if !only_remote.remove(&hash) {
                to_send.push(id);
            }
        }
        wanted.extend(only_remote.into_iter().map(|hash| (bucket_id, hash)));
    }

    let truncated = wanted.len() > MAX_WANTED;
    let lacks = !wanted.is_empty() && state.is_full();
    // A full replica requests nothing. It still gets updates to the findings that it holds, because
    // a peer that compares hashes sends its differing records unasked.
    wanted.truncate(if state.is_full() { 0 } else { MAX_WANTED });

    let mut outcome = send_records(state, to_send, wanted);
    outcome.truncated |= truncated;
    outcome.lacks |= lacks;
    outcome
}

/// Returns the ids of the records that still have the wanted hashes.
fn wanted_ids(state: &FindingReplica, wanted: &[(BucketId, u64)]) -> Vec<FindingId> {
    // Scan each bucket once, however often the message lists it.
    let mut by_bucket: BTreeMap<BucketId, BTreeSet<u64>> = BTreeMap::new();
    for (bucket_id, hash) in wanted.iter().take(MAX_WANTED) {
        by_bucket.entry(*bucket_id).or_default().insert(*hash);
    }

    let matching = |(bucket_id, hashes): (BucketId, BTreeSet<u64>)| {
        let bucket = state.bucket(bucket_id);
        bucket.filter(move |(_, hash)| hashes.contains(hash)).map(|(id, _)| id)
    };
    by_bucket.into_iter().flat_map(matching).collect()
}

/// Builds a message with as many of the `ids` as fit, plus a request for `wanted`.
fn send_records(
    state: &FindingReplica,
    ids: Vec<FindingId>,
    wanted: Vec<(BucketId, u64)>,
) -> SyncOutcome {
    let mut records = Vec::new();
    let mut bytes = 0;
    let mut truncated = false;
    for (record, size) in ids.into_iter().filter_map(|id| state.get_with_size(id)) {
        bytes += size;
        truncated = bytes > MAX_RECORD_BYTES && !records.is_empty();
        if truncated {
            break;
        }
        records.push(record.clone());
    }

    let has_content = !records.is_empty() || !wanted.is_empty();
    SyncOutcome::new(has_content.then_some(SyncMessage::Records { records, wanted }), truncated)
}

#[cfg(test)]
mod tests;
