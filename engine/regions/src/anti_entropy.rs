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
//! An exchange is bounded in size. The next exchange finds any remaining differences.

use crate::clock::HybridClock;
use crate::digest::{FAN, Place};
use crate::threats::{Error, Record, Taken, ThreatState};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use threat::mutants::{Mutant, is_live};
use threat::{ThreatId, Timestamp};

/// Maximum number of 8-byte record hashes in one message: 1 MiB, plus at most 640 KiB of bucket
/// ids. A region that was offline for a day differs by more and is repaired in steps, which bounds
/// the message size.
pub const COMPARED: usize = 131_072;

/// Maximum bytes of records in one message; the first record is always included. Together with the
/// wanted list, a message stays under 3 MiB and fits in a 4 MiB transport frame.
pub const RECORD_BYTES: usize = 2 << 20;

/// Maximum number of records requested in one message, at 10 bytes each. This is about as many as
/// fit in the response.
pub const WANTED: usize = 32_768;

/// A message of the anti-entropy protocol.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// The digests of all partitions.
    Partitions(Vec<u64>),
    /// The bucket digests of each partition that differs.
    Buckets(Vec<(u8, Vec<u64>)>),
    /// The record hashes of each bucket that differs. A hash covers the id, so it identifies one
    /// version of one record.
    Hashes(Vec<(Place, Vec<u64>)>),
    /// Records, and the hashes of the records requested in return.
    Records {
        /// Records that the receiver lacks.
        records: Vec<Record>,
        /// Records that the sender lacks.
        wanted: Vec<(Place, u64)>,
    },
}

/// The outcome of processing one message.
#[derive(Debug, Default)]
pub struct Answer {
    /// Messages to send back, in order.
    pub messages: Vec<Message>,
    /// Number of records that were new or changed an existing record.
    pub repaired: usize,
    /// Errors for invalid records. The message's other records were still merged.
    pub refused: Vec<Error>,
    /// Whether a size limit truncated the response, so another exchange should follow immediately.
    pub cut: bool,
    /// Whether the peer has records that this replica could not accept.
    pub lacks: bool,
}

/// Returns the first message of an exchange.
pub fn begin(state: &ThreatState) -> Message {
    Message::Partitions(state.digests().partitions().to_vec())
}

/// Processes a message at wall time `now` and returns the response. Never fails: malformed input
/// from the peer is ignored.
pub fn answer(
    state: &mut ThreatState,
    clock: &mut HybridClock,
    now: Timestamp,
    message: Message,
) -> Answer {
    match message {
        Message::Partitions(theirs) => Answer::of(buckets(state, &theirs)),
        // Rotate the starting partition, so that one that cannot be repaired does not starve the
        // others.
        Message::Buckets(theirs) => hashes(state, &theirs, (now.micros() >> 10) as usize),
        Message::Hashes(theirs) => records(state, theirs),
        Message::Records { records, wanted } => {
            // Look up the wanted records first, because merging changes their hashes.
            let mut answer = told(state, asked_for(state, &wanted), Vec::new());
            for record in records {
                match state.receive(record, clock, now) {
                    Ok(Taken::Known) => {}
                    Ok(Taken::New | Taken::Grown) => answer.repaired += 1,
                    Ok(Taken::NoRoom | Taken::Below) => answer.lacks = true,
                    Err(error) => answer.refused.push(error),
                }
            }
            answer.lacks |= !answer.refused.is_empty();
            answer
        }
    }
}

impl Answer {
    fn of(message: Option<Message>) -> Self {
        Self { messages: message.into_iter().collect(), ..Self::default() }
    }
}

fn buckets(state: &ThreatState, theirs: &[u64]) -> Option<Message> {
    let mine = state.digests().partitions();
    let differ = (0..=u8::MAX).zip(mine.iter().zip(theirs)).filter(|(_, (a, b))| a != b);
    let differ = differ.filter(|(p, _)| *p != 7 || !is_live(Mutant::PartitionNotCompared));
    let told: Vec<(u8, Vec<u64>)> =
        differ.map(|(p, _)| (p, state.digests().buckets(p).to_vec())).collect();
    (!told.is_empty()).then_some(Message::Buckets(told))
}

/// Returns the record hashes of the buckets that differ, starting at partition index `turn`.
fn hashes(state: &ThreatState, theirs: &[(u8, Vec<u64>)], turn: usize) -> Answer {
    let (mut told, mut compared) = (Vec::new(), 0);
    let theirs = &theirs[..theirs.len().min(FAN)];
    let (later, first) = theirs.split_at(turn % theirs.len().max(1));
    for (partition, digests) in first.iter().chain(later) {
        let mine = state.digests().buckets(*partition);
        let pairs = (0..=u8::MAX).zip(mine.iter().zip(digests));
        for (bucket, _) in pairs.filter(|(_, (a, b))| a != b) {
            let place = Place { partition: *partition, bucket };
            let all = state.bucket(place).map(|(_, hash)| hash);
            let here: Vec<u64> = all.take(COMPARED).collect();
            if compared > 0 && compared + here.len() > COMPARED {
                return Answer { cut: true, ..Answer::of(Some(Message::Hashes(told))) };
            }
            compared += here.len().max(1);
            told.push((place, here));
        }
    }
    Answer::of((!told.is_empty()).then_some(Message::Hashes(told)))
}

/// Sends the records that the peer lacks and requests those missing here. A record that differs
/// goes both ways, because each side may have updates that the other lacks.
fn records(state: &ThreatState, theirs: Vec<(Place, Vec<u64>)>) -> Answer {
    let (mut lacking, mut wanted) = (Vec::new(), Vec::new());
    for (place, there) in theirs.into_iter().take(COMPARED) {
        let mut there: BTreeSet<u64> = there.into_iter().collect();
        lacking.extend(state.bucket(place).filter(|(_, hash)| !there.remove(hash)).map(|r| r.0));
        wanted.extend(there.into_iter().map(|hash| (place, hash)));
    }
    let cut = wanted.len() > WANTED;
    let lacks = !wanted.is_empty() && state.is_full();
    // A full replica requests nothing. The peer sends updates to known findings unprompted.
    wanted.truncate(if state.is_full() { 0 } else { WANTED });
    let mut answer = told(state, lacking, wanted);
    answer.cut |= cut;
    answer.lacks |= lacks;
    answer
}

/// Returns the ids of the records that still have the wanted hashes.
fn asked_for(state: &ThreatState, wanted: &[(Place, u64)]) -> Vec<ThreatId> {
    // Scan each bucket once, however often the message lists it.
    let mut places: BTreeMap<Place, BTreeSet<u64>> = BTreeMap::new();
    for (place, hash) in wanted.iter().take(WANTED) {
        places.entry(*place).or_default().insert(*hash);
    }
    let known = |(place, hashes): (Place, BTreeSet<u64>)| {
        let bucket = state.bucket(place);
        bucket.filter(move |(_, hash)| hashes.contains(hash)).map(|(id, _)| id)
    };
    places.into_iter().flat_map(known).collect()
}

/// Builds a message with as many of the `ids` as fit, plus a request for `wanted`.
fn told(state: &ThreatState, ids: Vec<ThreatId>, wanted: Vec<(Place, u64)>) -> Answer {
    let (mut records, mut bytes, mut cut) = (Vec::new(), 0, false);
    for (record, size) in ids.into_iter().filter_map(|id| state.sized(id)) {
        bytes += size;
        cut = bytes > RECORD_BYTES && !records.is_empty();
        if cut {
            break;
        }
        records.push(record.clone());
    }
    let some = !records.is_empty() || !wanted.is_empty();
    Answer { cut, ..Answer::of(some.then_some(Message::Records { records, wanted })) }
}

#[cfg(test)]
mod tests;
