//! Tests that each ledger range has the correct count despite retries, owner changes and lost
//! messages.

use super::*;
use crate::recovery::job::{CountedEvent, Job, JobOrigin};
use crate::recovery::ledger::Ledger;
use actors::detection::recorder::{BatchReceipt, DetectionRecord};
use proptest::prelude::*;
use store::Commit;
use store::sim::SimDisk;
use tokio::sync::oneshot;

/// The number of nodes, each with its own disk.
const NODES: usize = 4;

/// Events per batch. A message has three batches.
const BATCH: u64 = 2;
const PART: u64 = 3 * BATCH;

/// The workload under test. Its events are interleaved with those of others.
const WORKLOAD: u32 = 3;

struct LedgerModel {
    ledgers: Vec<Ledger>,
    /// A bit mask of the events that belong to the workload.
    own: u64,
}

impl LedgerModel {
    fn count(&self, from: u64, to: u64) -> u64 {
        (from..to).filter(|n| self.own >> n & 1 == 1).count() as u64
    }

    /// Analyzes a message on `node` as the engine would, and returns the entries to replicate.
    fn analyze(&self, node: usize, (from, to): (u64, u64)) -> Vec<LedgerEntry> {
        let ledger = &self.ledgers[node];
        let known = ledger.end(WORKLOAD, "log").unwrap();
        let own: Vec<u64> = (from..to).filter(|n| self.own >> n & 1 == 1).collect();
        let mut copies = Vec::new();
        if own.iter().any(|n| *n < known) {
            let latest = ledger.latest(WORKLOAD, "log").unwrap();
            copies.extend(latest.into_iter().filter(|e| e.end > from));
        }
        let new: Vec<(u32, u64)> =
            own.iter().filter(|n| **n >= known).map(|n| (WORKLOAD, *n)).collect();
        if !new.is_empty() {
            let (job, record) = job((from, to), new);
            copies.extend(add(ledger, &job, &record));
        }
        copies
    }
}

/// Returns the job for one message and its resulting record.
fn job((start, end): (u64, u64), events: Vec<(u32, u64)>) -> (Job, DetectionRecord) {
    let accounted = BatchReceipt {
        source: domain::SourceId(0),
        segment: 0,
        end_offset: end,
        events: events.len() as u64,
        flagged: vec![0],
        folded: Vec::new(),
        passed: Vec::new(),
        verdicts: 1,
    };
    let events = events.into_iter().map(|(slice, offset)| CountedEvent { slice, offset }).collect();
    let job = Job {
        site: domain::SiteId::default(),
        scope: None,
        has_copies: false,
        _layout: None,
        source: "log".into(),
        id: domain::SourceId(0),
        origin: JobOrigin { received_at: Duration::ZERO, trace: None },
        range: start..end,
        events: vec![events],
        slice: WORKLOAD,
        durability: Durability::Region,
        copies: message::VerdictCopies::default(),
        reply: oneshot::channel().0,
    };
    (job, DetectionRecord { receipts: vec![accounted], ..DetectionRecord::default() })
}

/// Commits a job's entries to a ledger.
fn add(ledger: &Ledger, job: &Job, record: &DetectionRecord) -> Vec<LedgerEntry> {
    let guard = ledger.lock();
    let ledger = Vec::from_iter(guard.entry_for(job, &record.receipts).unwrap());
    guard.commit(&Commit { ledger: ledger.clone(), ..Commit::default() }).unwrap();
    ledger
}

/// A previous owner's copies arrive while the new owner analyzes the same events.
#[test]
fn concurrent_copies_are_not_counted_twice() {
    let ledger = Ledger::new(Arc::new(Store::with_backend(SimDisk::new(1).backend()).unwrap()));
    for n in 0..400 {
        let range = (n * PART, (n + 1) * PART);
        let (job, record) = job(range, (range.0..range.1).map(|at| (WORKLOAD, at)).collect());
        let remote = LedgerEntry {
            source: ledger_key(WORKLOAD, "log"),
            start: range.0,
            end: range.1 - BATCH,
            events: PART - BATCH,
            flagged: 0,
            verdicts: [0; 32],
        };
        std::thread::scope(|scope| {
            scope.spawn(|| ledger.merge_remote(vec![remote]).unwrap());
            add(&ledger, &job, &record);
        });
        assert_eq!(ledger.end(WORKLOAD, "log").unwrap(), range.1);
    }
    let known = ledger.latest(WORKLOAD, "log").unwrap();
    assert_eq!(known.iter().map(|e| e.events).sum::<u64>(), 400 * PART);
}

proptest! {
    /// In each step the log grows, some node owns the workload, some peers receive its copies, and
    /// the sender may receive the acknowledgement.
    #[test]
    fn range_counts_are_exact_across_owner_changes(
        own: u64,
        steps in prop::collection::vec((0u64..9, 0..NODES, any::<[u8; 4]>(), any::<bool>()), 1..12),
    ) {
        let open = |n| {
            let store = Store::with_backend(SimDisk::new(n).backend()).unwrap();
            Ledger::new(Arc::new(store))
        };
        let log = LedgerModel { ledgers: (0..NODES as u64).map(open).collect(), own };
        let (mut acknowledged, mut length) = (0u64, 0);
        for (more, owner, receivers, answered) in steps {
            length = (length + more).min(64);
            let mut from = acknowledged;
            let replicated = (0..).map_while(|part: usize| {
                let to = (from + PART).min(length);
                let range = (std::mem::replace(&mut from, to), to);
                let copies = (range.0 < to).then(|| log.analyze(owner, range))?;
                let others =
                    (0..NODES).filter(|n| *n != owner && receivers[part % 4] >> n & 1 == 1);
                let replicated =
                    others.map(|n| log.ledgers[n].merge_remote(copies.clone()).unwrap()).count();
                // The next message is only sent once this one is acknowledged.
                (replicated > 0).then_some(to)
            });
            let replicated = replicated.last();
            if answered && replicated == Some(length) {
                acknowledged = length;
            }
        }
        for ledger in &log.ledgers {
            for entry in ledger.latest(WORKLOAD, "log").unwrap() {
                let events = log.count(entry.start, entry.end);
                prop_assert_eq!(entry.events, events, "from {} to {}", entry.start, entry.end);
            }
        }
    }
}
