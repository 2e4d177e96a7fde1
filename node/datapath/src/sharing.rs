//! Threats of this node's detection as records that all nodes share.
//!
//! A record counts verdicts by log and workload, as the ledger does, since one node at a time
//! judges the events of a workload. Most threats are of an entity in one of them; what an account
//! does is seen in several. A count says how many verdicts lie before an offset of the log, whoever
//! judged them, and of two counts the one that reaches farther holds. So whoever judges goes on
//! from what is known here: of what it found it adds what lies behind the known offset, and nothing
//! else.
//!
//! A later owner often judges events again, together with new ones: the answer to their sender got
//! lost with the former owner, and the sender came again with a longer log. What the former owner
//! told of them may have come here without its ledger. Its offset cuts the new batch then, and each
//! verdict counts once. Had nothing come, the later owner would count the same events from where
//! both began, and reach farther.
//!
//! What was acknowledged before that it has to know. Others are told of threats ten times a second,
//! and of those above class `local` before the sender is, which is sooner than anybody takes over.
//! What an owner acknowledged by class `local` while it was cut off is known to nobody else: the
//! later count leaves it out, and holds.
//!
//! Nothing is kept here from job to job: records are joined with what all nodes share before the
//! next job's are made. They are on this disk before the ledger says that their events are judged.
//! A node that ends in between judges them again, and adds nothing.

use cluster::replication::Replication;
use regions::threats::{Count, Record};
use std::collections::BTreeMap;
use threat::entity::hash_bytes;
use threat::{Threat, ThreatId};

/// Before a workload's number in the name of its part of a log. Parts had the ids of nodes, or 0,
/// in former versions: what those counted is of other events, and stays beside it.
const WORKLOAD: u64 = 1 << 32;

/// A verdict that became part of a threat.
#[derive(Clone, Copy, Debug)]
pub struct Found {
    /// The threat.
    pub threat: ThreatId,
    /// The workload of its event.
    pub workload: u32,
    /// Where the event begins in its source.
    pub offset: u64,
}

/// The records of threats that a job changed, which goes up to `end` of `source`; `found` are the
/// job's own verdicts on them.
pub fn records(
    threats: &[Threat],
    found: &[Found],
    (source, end): (&str, u64),
    known: &Replication,
) -> Vec<Record> {
    let source = hash_bytes(source.as_bytes());
    let mut parts: BTreeMap<(ThreatId, u32), Vec<u64>> = BTreeMap::new();
    for Found { threat, workload, offset } in found {
        parts.entry((*threat, *workload)).or_default().push(*offset);
    }
    let record = |threat: &Threat| {
        let known = known.counts(threat.id);
        let of_threat = parts.range((threat.id, 0)..=(threat.id, u32::MAX));
        let mut counts = of_threat.map(|((_, workload), offsets)| {
            let segment = WORKLOAD + u64::from(*workload);
            let known = known.iter().find(|c| (c.source, c.segment) == (source, segment));
            let none = Count { source, segment, offset: 0, verdicts: 0 };
            grown(known.copied().unwrap_or(none), offsets, end)
        });
        let mut record = Record::of(threat, counts.next()?);
        counts.for_each(|count| _ = record.count(count));
        Some(record)
    };
    threats.iter().filter_map(record).collect()
}

/// What is counted up to `end`, by what was known and the offsets of what was found.
fn grown(known: Count, found: &[u64], end: u64) -> Count {
    let new = found.iter().filter(|offset| **offset >= known.offset).count() as u64;
    Count { offset: known.offset.max(end), verdicts: known.verdicts + new, ..known }
}
