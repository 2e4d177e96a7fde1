//! Tests that each ledger range has the correct count despite retries, owner changes and lost
//! messages.

use super::*;
use crate::keeper::Job;
use actors::detection::recorder::{Accounted, Record};
use proptest::prelude::*;
use store::Commit;
use store::sim::SimDisk;

/// The number of nodes, each with its own disk.
const NODES: usize = 4;

/// Events per batch. A message has three batches.
const BATCH: u64 = 2;
const PART: u64 = 3 * BATCH;

/// The workload under test. Its events are interleaved with those of others.
const WORKLOAD: u32 = 3;

struct Log {
    ledgers: Vec<Ledger>,
    /// A bit mask of the events that belong to the workload.
    own: u64,
}

impl Log {
    fn count(&self, from: u64, to: u64) -> u64 {
        (from..to).filter(|n| self.own >> n & 1 == 1).count() as u64
    }

    /// Analyzes a message on `node` as the engine would, and returns the entries to replicate.
    fn judge(&self, node: usize, (from, to): (u64, u64)) -> Vec<LedgerEntry> {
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
fn job(range: (u64, u64), events: Vec<(u32, u64)>) -> (Job, Record) {
    let judged = Accounted {
        source: threat::SourceId(0),
        segment: 0,
        end_offset: range.1,
        events: events.len() as u64,
        threats: vec![0],
        folded: Vec::new(),
        verdicts: 1,
    };
    let job = Job {
        source: "log".into(),
        id: threat::SourceId(0),
        range,
        events: vec![events],
        durability: Durability::Region,
        copies: message::Copies::default(),
        tell: oneshot::channel().0,
    };
    (job, Record { accounted: vec![judged], ..Record::default() })
}

/// Commits a job's entries to a ledger.
fn add(ledger: &Ledger, job: &Job, record: &Record) -> Vec<LedgerEntry> {
    let writing = ledger.writing();
    let ledger = writing.added(job, &record.accounted).unwrap();
    writing.commit(&Commit { ledger: ledger.clone(), ..Commit::default() }).unwrap();
    ledger
}

/// A previous owner's copies arrive while the new owner analyzes the same events.
#[test]
fn copies_come_while_the_same_events_are_judged() {
    let ledger = Ledger::new(Arc::new(Store::with_backend(SimDisk::new(1).backend()).unwrap()));
    for n in 0..400 {
        let range = (n * PART, (n + 1) * PART);
        let (job, record) = job(range, (range.0..range.1).map(|at| (WORKLOAD, at)).collect());
        let told = LedgerEntry {
            source: ledger_name(WORKLOAD, "log"),
            start: range.0,
            end: range.1 - BATCH,
            events: PART - BATCH,
            threats: 0,
            verdicts: [0; 32],
        };
        std::thread::scope(|scope| {
            scope.spawn(|| ledger.keep(vec![told]).unwrap());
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
    fn a_range_counts_its_events_whoever_judged_them(
        own: u64,
        steps in prop::collection::vec((0u64..9, 0..NODES, any::<[u8; 4]>(), any::<bool>()), 1..12),
    ) {
        let open = |n| {
            let store = Store::with_backend(SimDisk::new(n).backend()).unwrap();
            Ledger::new(Arc::new(store))
        };
        let log = Log { ledgers: (0..NODES as u64).map(open).collect(), own };
        let (mut acknowledged, mut length) = (0u64, 0);
        for (more, owner, hears, answered) in steps {
            length = (length + more).min(64);
            let mut from = acknowledged;
            let kept = (0..).map_while(|part: usize| {
                let to = (from + PART).min(length);
                let range = (std::mem::replace(&mut from, to), to);
                let copies = (range.0 < to).then(|| log.judge(owner, range))?;
                let others = (0..NODES).filter(|n| *n != owner && hears[part % 4] >> n & 1 == 1);
                let kept = others.map(|n| log.ledgers[n].keep(copies.clone()).unwrap()).count();
                // The next message is only sent once this one is acknowledged.
                (kept > 0).then_some(to)
            });
            let kept = kept.last();
            if answered && kept == Some(length) {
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
