//! Simulates garbage collection over a lossy network, with crashes that lose unpersisted state.

use super::super::tests::fresh;
use super::super::{Error, FindingReplica, MergeOutcome, SourceCount, TriageStatus, TriageUpdate};
use super::*;
use crate::anti_entropy::{initiate, respond};
use crate::clock::{HybridClock, Replica, Stamp};
use domain::entropy::Rng;
use std::collections::VecDeque;

/// Retention of closed records, in seconds.
const RETENTION: i64 = 40;
const NODES: usize = 5;
const FINDINGS: u8 = 60;
pub(super) const SECOND: i64 = 1_000_000;

pub(super) fn at(seconds: i64) -> Timestamp {
    Timestamp::from_micros(seconds * SECOND)
}

/// A node's persisted state.
#[derive(Default)]
pub(super) struct Disk {
    pub(super) records: BTreeMap<FindingId, (ReplicatedFinding, u64)>,
    pub(super) tombstones: BTreeMap<FindingId, Stamp>,
    metadata: GcMetadata,
}

pub(super) struct Node {
    id: u64,
    pub(super) state: FindingReplica,
    clock: HybridClock,
    pub(super) disk: Disk,
    /// The network partition that the node is in.
    partition: usize,
    /// The findings that the node removed, with their closing stamps.
    removed: BTreeMap<FindingId, Option<Stamp>>,
}

impl Node {
    pub(super) fn new(id: u64) -> Self {
        let clock = HybridClock::new(Replica { node: id, incarnation: 1 }, Stamp::default());
        let (state, disk, removed) =
            (FindingReplica::new([1; 32]), Disk::default(), BTreeMap::new());
        Self { id, state, clock, disk, partition: 0, removed }
    }

    pub(super) fn store(&mut self) {
        for (id, closed) in self.state.take_tombstone_changes() {
            self.disk.records.remove(&id);
            match closed {
                Some(closed) => self.disk.tombstones.insert(id, closed),
                None => self.disk.tombstones.remove(&id),
            };
        }
        let records = &mut self.disk.records;
        self.state.take_dirty(|record, sequence| {
            records.insert(record.id, (record.clone(), sequence));
        });
        if let Some(marks) = self.state.take_gc_metadata() {
            self.disk.metadata = marks;
        }
    }

    /// Restarts the node from its disk.
    pub(super) fn crash(&mut self) {
        let counts = self.state.gc.stats;
        self.state = FindingReplica::new([1; 32]);
        self.state.resume(self.disk.metadata.clone(), self.disk.tombstones.clone());
        for (record, sequence) in self.disk.records.values() {
            self.state.restore(record.clone(), *sequence).unwrap();
        }
        self.state.gc.stats = counts;
        // Unpersisted removals are redone when the floor is applied again.
        self.removed.retain(|id, _| self.disk.tombstones.contains_key(id));
    }
}

struct World {
    rng: Rng,
    now: i64,
    nodes: Vec<Node>,
    /// The committed floor.
    log: Option<GcFloor>,
    wire: Vec<(usize, Option<Timestamp>, ReplicatedFinding)>,
    /// The merge of all updates ever made.
    truth: FindingReplica,
    /// Findings that any node ever removed.
    removed: BTreeSet<FindingId>,
    refused: u64,
}

impl World {
    fn new(seed: u64) -> Self {
        Self {
            rng: Rng::new(seed),
            now: 0,
            nodes: (0..NODES as u64).map(Node::new).collect(),
            log: None,
            wire: Vec::new(),
            truth: FindingReplica::new([1; 32]),
            removed: BTreeSet::new(),
            refused: 0,
        }
    }

    /// Performs a detection or a triage update on a node.
    fn work(&mut self, index: usize) {
        let newest = (self.now / 12).min(i64::from(FINDINGS) - 1);
        let n = (newest - self.rng.below(6) as i64).max(0) as u8;
        let node = &mut self.nodes[index];
        let mut record = fresh(n, 0);
        let id = record.id;
        if self.rng.below(2) == 0 {
            let count =
                SourceCount { source: node.id, segment: 0, offset: self.now as u64, verdicts: 1 };
            record.merge_count(count);
            node.state.merge_local(record.clone()).unwrap();
            self.truth.merge_local(record).unwrap();
        } else {
            let status = if self.rng.below(8) == 0 {
                TriageStatus::InProgress
            } else {
                TriageStatus::Closed
            };
            let stamp = node.clock.tick(at(self.now));
            let update = TriageUpdate { status: Some(status), ..TriageUpdate::default() };
            if matches!(node.state.apply_triage(id, &update, stamp), Err(Error::Unknown { .. })) {
                return;
            }
            self.truth.apply_triage(id, &update, stamp).unwrap();
        }
        // Acknowledged writes are durable.
        node.store();
    }

    /// Pushes changes. Each may be lost, duplicated, delayed or reordered.
    fn push(&mut self, index: usize) {
        let floor = self.nodes[index].state.floor();
        for record in self.nodes[index].state.take_unsent(8, usize::MAX) {
            for to in (0..NODES).filter(|to| *to != index) {
                if self.nodes[to].partition == self.nodes[index].partition {
                    for _ in 0..self.rng.below(8).saturating_sub(5) {
                        self.wire.push((to, floor, record.clone()));
                    }
                }
            }
        }
    }

    fn deliver(&mut self, max_in_flight: usize) {
        while self.wire.len() > max_in_flight {
            let at_ = self.rng.below(self.wire.len());
            let (to, floor, record) = self.wire.swap_remove(at_);
            let node = &mut self.nodes[to];
            if floor != node.state.floor() {
                self.refused += 1;
                continue;
            }
            let outcome = node.state.merge_remote(record, &mut node.clock, at(self.now)).unwrap();
            assert_ne!(
                outcome,
                MergeOutcome::BelowFloor,
                "no node retains records below its floor"
            );
        }
    }

    /// Runs a sync initiated by `a`, which may abort at any step.
    fn sync(&mut self, a: usize, b: usize) {
        let [one, two] = self.nodes.get_disjoint_mut([a, b]).unwrap();
        if one.partition != two.partition || one.state.floor() != two.state.floor() {
            return;
        }
        let now = at(self.now);
        let (mark, mut whole) = (one.state.mark(now), true);
        let mut queue = VecDeque::from([initiate(&one.state)]);
        while let Some(message) = queue.pop_front() {
            if self.rng.below(12) == 0 {
                return;
            }
            let there = respond(&mut two.state, &mut two.clock, now, message);
            two.store();
            whole &= !there.truncated && !there.lacks;
            for message in there.messages {
                let here = respond(&mut one.state, &mut one.clock, now, message);
                one.store();
                whole &= !here.truncated;
                queue.extend(here.messages);
            }
        }
        if whole {
            one.state.record_ack(two.id, mark, now);
            one.store();
        }
    }

    fn raise(&mut self) {
        // Only the majority partition has a leader, and the leader has applied the committed floor.
        let leader = self.rng.below(3);
        self.apply(leader);
        let members: BTreeSet<u64> = (0..NODES as u64).filter(|id| *id != leader as u64).collect();
        let part = self.nodes[leader].partition;
        let reachable = self.nodes.iter().filter(|n| n.partition == part).map(|n| n.id);
        let reachable = reachable.filter(|_| self.rng.below(10) > 0).collect();
        let retention = Duration::from_secs(RETENTION as u64);
        let state = &self.nodes[leader].state;
        if let Some(next) = state.next_floor(at(self.now), retention, &members, &reachable) {
            self.log = Some(next);
        }
    }

    fn apply(&mut self, index: usize) {
        let Some(floor) = &self.log else { return };
        let node = &mut self.nodes[index];
        let members = (0..NODES as u64).collect();
        let before: Vec<_> = node.state.iter().map(|r| (r.id, status_stamp(r))).collect();
        if node.state.advance_floor(floor, node.id, &members) {
            for (id, closed) in before.into_iter().filter(|(id, _)| node.state.get(*id).is_none()) {
                self.removed.insert(id);
                node.removed.insert(id, closed);
            }
        }
    }

    /// Partitions one or both of the last two nodes, briefly or for longer than the retention.
    fn partition(&mut self, until: &mut i64) {
        if self.now >= *until {
            self.nodes.iter_mut().for_each(|n| n.partition = 0);
            let long = self.rng.below(2) as i64 * 2 * RETENTION;
            *until = self.now + 20 + self.rng.below(60) as i64;
            if self.rng.below(2) == 0 {
                *until += long;
                let alone = 3 + self.rng.below(2);
                for index in if long > 0 { 3..NODES } else { alone..alone + 1 } {
                    self.nodes[index].partition = 1;
                }
            }
        }
    }

    fn step(&mut self, busy: bool) {
        self.now += 1;
        for index in 0..NODES {
            if busy && self.rng.below(3) == 0 {
                self.work(index);
            }
            self.push(index);
            if self.rng.below(3) == 0 {
                self.nodes[index].store();
            }
            if self.rng.below(100) == 0 {
                self.nodes[index].crash();
            }
            if self.nodes[index].partition == 0 && self.rng.below(3) == 0 {
                self.apply(index);
            }
            let other = self.rng.below(NODES);
            if other != index && (!busy || self.rng.below(8) == 0) {
                self.sync(index, other);
            }
        }
        self.deliver(40);
        // When idle, leave time for all nodes to sync between two floors, as in production.
        if self.now % (if busy { 3 } else { 25 }) == 0 {
            self.raise();
        }
        self.check();
    }

    /// Checks that a removed finding reappears only with a newer status.
    fn check(&self) {
        for node in &self.nodes {
            for (id, closed) in &node.removed {
                let there = node.state.get(*id);
                assert!(
                    there.is_none_or(|record| status_stamp(record) > *closed),
                    "{id} is back at {} at {}",
                    node.id,
                    self.now
                );
            }
        }
    }
}

/// Returns the stamp of the last status change.
fn status_stamp(record: &ReplicatedFinding) -> Option<Stamp> {
    record.triage().and_then(|handling| handling.status.stamp())
}

#[test]
fn gc_neither_resurrects_nor_loses_findings() {
    let (mut collected, mut closed_again, mut refused, mut lifted) = (0, 0, 0, 0);
    for seed in 0..30 {
        let mut world = World::new(seed);
        let mut until = 50;
        for _ in 0..900 {
            world.partition(&mut until);
            world.step(true);
        }
        world.nodes.iter_mut().for_each(|n| n.partition = 0);
        for _ in 0..8 * RETENTION {
            world.step(false);
        }
        // Deliver the remaining messages and let all nodes sync.
        world.deliver(0);
        for _ in 0..200 {
            let (a, b) = (world.rng.below(NODES), world.rng.below(NODES));
            world.apply(a);
            if a != b {
                world.sync(a, b);
            }
        }
        let all = world.nodes[0].state.digests();
        assert!(world.nodes.iter().all(|n| n.state.digests() == all), "seed {seed}");
        for record in world.truth.iter() {
            let found = world.nodes[0].state.get(record.id);
            if record.status() == TriageStatus::Closed {
                assert!(found.is_none(), "seed {seed}: not collected");
            } else if !world.removed.contains(&record.id) {
                assert_eq!(found, Some(record), "seed {seed}: changed or lost");
            }
        }
        let counts = world.nodes.iter().map(|n| n.state.gc_stats());
        for count in counts {
            collected += count.collected;
            closed_again += count.closed_again;
            lifted += count.lifted;
        }
        refused += world.refused;
    }
    let counts = (collected, closed_again, lifted, refused);
    assert!(collected > 1_000 && closed_again > 20 && lifted > 0 && refused > 100, "{counts:?}");
}
