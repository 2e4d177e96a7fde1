//! Simulates garbage collection over a lossy network, with crashes that lose unpersisted state.

use super::super::tests::fresh;
use super::super::{Count, Error, Said, Status, Taken, ThreatState};
use super::*;
use crate::anti_entropy::{answer, begin};
use crate::clock::{HybridClock, Replica, Stamp};
use std::collections::VecDeque;
use threat::entropy::Rng;

/// Retention of closed records, in seconds.
const RETENTION: i64 = 40;
const NODES: usize = 5;
const THREATS: u8 = 60;
pub(super) const SECOND: i64 = 1_000_000;

pub(super) fn at(seconds: i64) -> Timestamp {
    Timestamp::from_micros(seconds * SECOND)
}

/// A node's persisted state.
#[derive(Default)]
pub(super) struct Disk {
    pub(super) records: BTreeMap<ThreatId, (Record, u64)>,
    pub(super) tombstones: BTreeMap<ThreatId, Stamp>,
    marks: Marks,
}

pub(super) struct Node {
    id: u64,
    pub(super) state: ThreatState,
    clock: HybridClock,
    pub(super) disk: Disk,
    /// The network partition that the node is in.
    part: usize,
    /// The findings that the node removed, with their closing stamps.
    removed: BTreeMap<ThreatId, Option<Stamp>>,
}

impl Node {
    pub(super) fn new(id: u64) -> Self {
        let clock = HybridClock::new(Replica { node: id, incarnation: 1 }, Stamp::default());
        let (state, disk, removed) = (ThreatState::new([1; 32]), Disk::default(), BTreeMap::new());
        Self { id, state, clock, disk, part: 0, removed }
    }

    pub(super) fn store(&mut self) {
        for (id, closed) in self.state.take_buried() {
            self.disk.records.remove(&id);
            match closed {
                Some(closed) => self.disk.tombstones.insert(id, closed),
                None => self.disk.tombstones.remove(&id),
            };
        }
        let records = &mut self.disk.records;
        self.state.take_unstored(|record, sequence| {
            records.insert(record.id, (record.clone(), sequence));
        });
        if let Some(marks) = self.state.take_marks() {
            self.disk.marks = marks;
        }
    }

    /// Restarts the node from its disk.
    pub(super) fn crash(&mut self) {
        let counts = self.state.collection.counts;
        self.state = ThreatState::new([1; 32]);
        self.state.resume(self.disk.marks.clone(), self.disk.tombstones.clone());
        for (record, sequence) in self.disk.records.values() {
            self.state.restore(record.clone(), *sequence).unwrap();
        }
        self.state.collection.counts = counts;
        // Unpersisted removals are redone when the floor is applied again.
        self.removed.retain(|id, _| self.disk.tombstones.contains_key(id));
    }
}

struct World {
    rng: Rng,
    now: i64,
    nodes: Vec<Node>,
    /// The committed floor.
    log: Option<Floor>,
    wire: Vec<(usize, Option<Timestamp>, Record)>,
    /// The merge of all updates ever made.
    truth: ThreatState,
    /// Findings that any node ever removed.
    removed: BTreeSet<ThreatId>,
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
            truth: ThreatState::new([1; 32]),
            removed: BTreeSet::new(),
            refused: 0,
        }
    }

    /// Performs a detection or a triage update on a node.
    fn work(&mut self, who: usize) {
        let newest = (self.now / 12).min(i64::from(THREATS) - 1);
        let n = (newest - self.rng.below(6) as i64).max(0) as u8;
        let node = &mut self.nodes[who];
        let mut record = fresh(n, 0);
        let id = record.id;
        if self.rng.below(2) == 0 {
            let count = Count { source: node.id, segment: 0, offset: self.now as u64, verdicts: 1 };
            record.count(count);
            node.state.take(record.clone()).unwrap();
            self.truth.take(record).unwrap();
        } else {
            let status = if self.rng.below(8) == 0 { Status::InProgress } else { Status::Closed };
            let stamp = node.clock.tick(at(self.now));
            let said = Said { status: Some(status), ..Said::default() };
            if matches!(node.state.handle(id, &said, stamp), Err(Error::Unknown { .. })) {
                return;
            }
            self.truth.handle(id, &said, stamp).unwrap();
        }
        // Acknowledged writes are durable.
        node.store();
    }

    /// Pushes changes. Each may be lost, duplicated, delayed or reordered.
    fn tell(&mut self, who: usize) {
        let floor = self.nodes[who].state.floor();
        for told in self.nodes[who].state.take_changed(8, usize::MAX) {
            for to in (0..NODES).filter(|to| *to != who) {
                if self.nodes[to].part == self.nodes[who].part {
                    for _ in 0..self.rng.below(8).saturating_sub(5) {
                        self.wire.push((to, floor, told.clone()));
                    }
                }
            }
        }
    }

    fn deliver(&mut self, most: usize) {
        while self.wire.len() > most {
            let at_ = self.rng.below(self.wire.len());
            let (to, floor, told) = self.wire.swap_remove(at_);
            let node = &mut self.nodes[to];
            if floor != node.state.floor() {
                self.refused += 1;
                continue;
            }
            let taken = node.state.receive(told, &mut node.clock, at(self.now)).unwrap();
            assert_ne!(taken, Taken::Below, "nobody keeps what is below its floor");
        }
    }

    /// Runs a sync initiated by `a`, which may abort at any step.
    fn compare(&mut self, a: usize, b: usize) {
        let [one, two] = self.nodes.get_disjoint_mut([a, b]).unwrap();
        if one.part != two.part || one.state.floor() != two.state.floor() {
            return;
        }
        let now = at(self.now);
        let (mark, mut whole) = (one.state.mark(now), true);
        let mut queue = VecDeque::from([begin(&one.state)]);
        while let Some(message) = queue.pop_front() {
            if self.rng.below(12) == 0 {
                return;
            }
            let there = answer(&mut two.state, &mut two.clock, now, message);
            two.store();
            whole &= !there.cut && !there.lacks;
            for message in there.messages {
                let here = answer(&mut one.state, &mut one.clock, now, message);
                one.store();
                whole &= !here.cut;
                queue.extend(here.messages);
            }
        }
        if whole {
            one.state.told(two.id, mark, now);
            one.store();
        }
    }

    fn raise(&mut self) {
        // Only the majority partition has a leader, and the leader has applied the committed floor.
        let leader = self.rng.below(3);
        self.apply(leader);
        let members: BTreeSet<u64> = (0..NODES as u64).filter(|id| *id != leader as u64).collect();
        let part = self.nodes[leader].part;
        let answers = self.nodes.iter().filter(|n| n.part == part).map(|n| n.id);
        let answers = answers.filter(|_| self.rng.below(10) > 0).collect();
        let retention = Duration::from_secs(RETENTION as u64);
        let state = &self.nodes[leader].state;
        if let Some(next) = state.next_floor(at(self.now), retention, &members, &answers) {
            self.log = Some(next);
        }
    }

    fn apply(&mut self, who: usize) {
        let Some(floor) = &self.log else { return };
        let node = &mut self.nodes[who];
        let members = (0..NODES as u64).collect();
        let before: Vec<_> = node.state.iter().map(|r| (r.id, said_last(r))).collect();
        if node.state.advance(floor, node.id, &members) {
            for (id, closed) in before.into_iter().filter(|(id, _)| node.state.get(*id).is_none()) {
                self.removed.insert(id);
                node.removed.insert(id, closed);
            }
        }
    }

    /// Partitions one or both of the last two nodes, briefly or for longer than the retention.
    fn cut(&mut self, until: &mut i64) {
        if self.now >= *until {
            self.nodes.iter_mut().for_each(|n| n.part = 0);
            let long = self.rng.below(2) as i64 * 2 * RETENTION;
            *until = self.now + 20 + self.rng.below(60) as i64;
            if self.rng.below(2) == 0 {
                *until += long;
                let alone = 3 + self.rng.below(2);
                for who in if long > 0 { 3..NODES } else { alone..alone + 1 } {
                    self.nodes[who].part = 1;
                }
            }
        }
    }

    fn step(&mut self, works: bool) {
        self.now += 1;
        for who in 0..NODES {
            if works && self.rng.below(3) == 0 {
                self.work(who);
            }
            self.tell(who);
            if self.rng.below(3) == 0 {
                self.nodes[who].store();
            }
            if self.rng.below(100) == 0 {
                self.nodes[who].crash();
            }
            if self.nodes[who].part == 0 && self.rng.below(3) == 0 {
                self.apply(who);
            }
            let other = self.rng.below(NODES);
            if other != who && (!works || self.rng.below(8) == 0) {
                self.compare(who, other);
            }
        }
        self.deliver(40);
        // When idle, leave time for all nodes to sync between two floors, as in production.
        if self.now % (if works { 3 } else { 25 }) == 0 {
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
                    there.is_none_or(|record| said_last(record) > *closed),
                    "{id} is back at {} at {}",
                    node.id,
                    self.now
                );
            }
        }
    }
}

/// Returns the stamp of the last status change.
fn said_last(record: &Record) -> Option<Stamp> {
    record.handling().and_then(|handling| handling.status.stamp())
}

#[test]
fn nothing_collected_returns_and_nothing_else_is_lost_whatever_the_network_does() {
    let (mut collected, mut closed_again, mut refused, mut kept) = (0, 0, 0, 0);
    for seed in 0..30 {
        let mut world = World::new(seed);
        let mut until = 50;
        for _ in 0..900 {
            world.cut(&mut until);
            world.step(true);
        }
        world.nodes.iter_mut().for_each(|n| n.part = 0);
        for _ in 0..8 * RETENTION {
            world.step(false);
        }
        // Deliver the remaining messages and let all nodes sync.
        world.deliver(0);
        for _ in 0..200 {
            let (a, b) = (world.rng.below(NODES), world.rng.below(NODES));
            world.apply(a);
            if a != b {
                world.compare(a, b);
            }
        }
        let all = world.nodes[0].state.digests();
        assert!(world.nodes.iter().all(|n| n.state.digests() == all), "seed {seed}");
        for record in world.truth.iter() {
            let found = world.nodes[0].state.get(record.id);
            if record.status() == Status::Closed {
                assert!(found.is_none(), "seed {seed}: not collected");
            } else if !world.removed.contains(&record.id) {
                assert_eq!(found, Some(record), "seed {seed}: changed or lost");
            }
        }
        let counts = world.nodes.iter().map(|n| n.state.collected());
        for count in counts {
            collected += count.collected;
            closed_again += count.closed_again;
            kept += count.kept;
        }
        refused += world.refused;
    }
    let counts = (collected, closed_again, kept, refused);
    assert!(collected > 1_000 && closed_again > 20 && kept > 0 && refused > 100, "{counts:?}");
}
