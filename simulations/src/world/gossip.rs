//! Replication of findings: gossip of changes, anti-entropy for lost updates, and garbage
//! collection of closed findings. The production [`regions::gossip`] code makes the decisions, and
//! this module carries the messages.

use super::consensus::Asker;
use super::node::Running;
use super::{Body, Lane, NodeResponse, World};
use crate::journal::What;
use crate::plan::{Micros, SECOND, unit};
use cluster::replication::limits::{ASK_TIME, BATCHES, TOLD_BYTES};
use regions::anti_entropy::{self, Message};
use regions::control_log::Command;
use regions::gossip::{Comparison, Links, Reply};
use regions::peer_time::PeerTime;
use regions::threats::{Handling, Record, Said, Taken};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;
use threat::entropy::Rng;
use threat::{ThreatId, Timestamp};

/// Minimum interval between a leader's proposals to raise the GC floor.
const COLLECT_EVERY: Micros = 2 * SECOND;
/// The floor is not raised this close to the end of a run.
const QUIET: Micros = 10 * SECOND;

/// Random stream ID for dropped gossip.
const FORGET: u64 = 30;

/// An anti-entropy session that is waiting for a reply.
#[derive(Debug)]
struct Waiting {
    comparison: Comparison,
    floor: Option<Timestamp>,
    /// Identifies the message, so that a late reply is not mistaken for the current one.
    ticket: u64,
    since: Duration,
}

/// A node's gossip state and messages in flight.
#[derive(Debug)]
pub struct Gossip {
    links: Links,
    times: PeerTime,
    rng: Rng,
    /// Unacknowledged batches: recipient, batch number and send time.
    sent: Vec<(u64, u64, Duration)>,
    batches: u64,
    /// By member ID.
    comparing: BTreeMap<u64, Waiting>,
    /// Time at which this node last proposed a floor, or started. Peers that have not been
    /// contacted yet must not be mistaken for absent ones.
    pub raised: Micros,
}

impl Gossip {
    pub fn new(seed: u64, local: Micros) -> Self {
        Self {
            links: Links::default(),
            times: PeerTime::default(),
            rng: Rng::fork(seed, "gossip"),
            sent: Vec::new(),
            batches: 0,
            comparing: BTreeMap::new(),
            raised: local,
        }
    }
}

impl World<'_> {
    /// Returns the node's wall time, bounded by its peers' clocks.
    fn wall(&self, run: &Running) -> Timestamp {
        run.gossip.times.bound(self.nodes[run.me].wall(self.now), self.clock(run))
    }

    /// Updates the gossip peers from the log. A node that is not a member has no peers, as after a
    /// disk loss until its new identity is committed.
    pub(super) fn members(&mut self, run: &mut Running) {
        let mut members: BTreeSet<u64> = run.log.nodes().present().keys().copied().collect();
        if !members.remove(&run.id) {
            members.clear();
        }
        run.gossip.links.know(&members);
        run.gossip.times.keep(|id| members.contains(&id));
        self.settle(run);
    }

    /// Returns the command that raises the GC floor, if one is due.
    pub(super) fn next_floor(&mut self, run: &mut Running) -> Option<Command> {
        let retention = Duration::from_micros(self.plan.tuning.retention);
        if run.threats.is_empty() || self.plan.tuning.retention > self.plan.end() {
            return None;
        }
        // Nodes diverge for a while after a new floor. Like triage updates, floor changes stop
        // early enough for the nodes to converge.
        if self.now + QUIET > self.plan.end() {
            return None;
        }
        // As in production, a floor outlasts many anti-entropy rounds.
        let local = self.nodes[run.me].local(self.now);
        if local < run.gossip.raised + COLLECT_EVERY {
            return None;
        }
        // Use the log's membership, in which the old identity of a node that lost its disk is still
        // present.
        let members = run.log.nodes().present().keys().copied().filter(|id| *id != run.id);
        let members: BTreeSet<u64> = members.collect();
        let answering = run.gossip.links.answering();
        let now = self.wall(run);
        let floor = run.threats.next_floor(now, retention, &members, &answering)?;
        Some(Command::RaiseFloor { expected: run.threats.floor(), floor })
    }

    /// Sends changed records and starts due anti-entropy sessions.
    pub(super) fn gossip(&mut self, run: &mut Running) {
        self.settle(run);
        let now = self.clock(run);
        for _ in 0..BATCHES {
            let records = run.threats.take_changed(self.plan.tuning.told_records, TOLD_BYTES);
            if records.is_empty() {
                break;
            }
            self.share(run, now, &Rc::new(records));
        }
        let own = &mut run.gossip;
        let late = |since: Duration| now > since + ASK_TIME;
        for (to, ..) in own.sent.extract_if(.., |(.., since)| late(*since)) {
            own.links.lost(to, String::new());
        }
        for (id, _) in own.comparing.extract_if(.., |_, waiting| late(waiting.since)) {
            own.links.failed(id, String::new());
            own.links.end(id, now);
        }
        let every = Duration::from_micros(self.plan.tuning.compare_every);
        for id in own.links.begin(now, (every, 2 * every), &mut own.rng) {
            self.begin(run, Comparison::new(run.id, id));
        }
    }

    /// Sends records to every peer that is ready for them.
    fn share(&mut self, run: &mut Running, now: Duration, records: &Rc<Vec<Record>>) {
        let members: Vec<u64> = run.gossip.links.all().keys().copied().collect();
        for id in members {
            if !run.gossip.links.may_send(id) {
                continue;
            }
            run.gossip.batches += 1;
            let batch = run.gossip.batches;
            let drawn = self.plan.draw(FORGET, id << 6 | run.me as u64, batch);
            let forgets = self.now < self.plan.duration;
            if forgets && unit(drawn) < self.plan.tuning.gossip_forgotten {
                // Pretend that the batch was delivered.
                run.gossip.links.arrived(id);
                continue;
            }
            run.gossip.sent.push((id, batch, now));
            let (floor, records) = (run.threats.floor(), Rc::clone(records));
            self.send_to(run, id, self.now, Body::Records { batch, floor, records });
        }
    }

    /// Sends a message to a member ID. It is dropped if that member has lost its disk.
    fn send_to(&mut self, run: &Running, id: u64, at: Micros, body: Body) {
        if let Some(to) = self.place_of(id) {
            self.send((run.me, to), Lane::Gossip, at, body);
        }
    }

    /// Returns whether to accept a peer's message: the peer must be a member and have the same GC
    /// floor.
    fn counts(&mut self, run: &Running, from: usize, floor: Option<Timestamp>) -> bool {
        let same = floor == run.threats.floor();
        if !same {
            self.note(run.me, What::Sometimes("gossip-of-another-floor-refused"));
        }
        same && run.gossip.links.all().contains_key(&self.nodes[from].id)
    }

    /// Merges records from another node.
    pub(super) fn records(
        &mut self,
        run: &mut Running,
        (from, batch): (usize, u64),
        floor: Option<Timestamp>,
        records: &[Record],
    ) {
        let taken = self.counts(run, from, floor);
        let now = self.wall(run);
        for record in records.iter().filter(|_| taken) {
            if let Ok(Taken::Known) = run.threats.receive(record, &mut run.stamps, now) {
                self.sometimes("known-record-told-again");
            }
        }
        let at = self.commit(run);
        self.send((run.me, from), Lane::Gossip, at, Body::Stored { batch, taken });
    }

    fn sometimes(&mut self, goal: &'static str) {
        if self.faults.seen.insert(goal) {
            self.note(None, What::Sometimes(goal));
        }
    }

    pub(super) fn stored(&mut self, run: &mut Running, batch: u64, taken: bool) {
        let own = &mut run.gossip;
        let Some(at) = own.sent.iter().position(|(_, sent, _)| *sent == batch) else { return };
        let (to, ..) = own.sent.swap_remove(at);
        if taken { own.links.arrived(to) } else { own.links.lost(to, String::new()) }
    }

    /// Starts an anti-entropy round.
    fn begin(&mut self, run: &mut Running, mut comparison: Comparison) {
        comparison.begin(&run.threats, self.wall(run));
        let floor = run.threats.floor();
        self.go_on(run, comparison, floor, self.now);
    }

    /// Sends the next anti-entropy message at `at`, or ends the round.
    fn go_on(
        &mut self,
        run: &mut Running,
        mut comparison: Comparison,
        floor: Option<Timestamp>,
        at: Micros,
    ) {
        let (id, since) = (comparison.with(), self.clock(run));
        if let Some(message) = comparison.message() {
            let ticket = self.ticket();
            run.gossip.comparing.insert(id, Waiting { comparison, floor, ticket, since });
            let body = Body::Compare { of: ticket, floor, message: Rc::new(message) };
            self.send_to(run, id, at, body);
        } else if comparison.end(&mut run.threats, &mut run.gossip.links, since) {
            self.begin(run, comparison);
        } else {
            run.gossip.links.end(id, since);
        }
    }

    /// Handles a step of an anti-entropy session that another node started.
    pub(super) fn compare(
        &mut self,
        run: &mut Running,
        from: usize,
        (floor, of): (Option<Timestamp>, u64),
        message: Rc<Message>,
    ) {
        let now = self.clock(run);
        run.gossip.links.asked(self.nodes[from].id, now);
        let reply = self.counts(run, from, floor).then(|| self.take(run, message));
        let at = self.commit(run);
        self.send((run.me, from), Lane::Gossip, at, Body::Compared(of, reply.map(Rc::new)));
    }

    fn take(&self, run: &mut Running, message: Rc<Message>) -> Reply {
        let (now, wall) = (self.wall(run), self.nodes[run.me].wall(self.now));
        let message = Rc::unwrap_or_clone(message);
        Reply::new(anti_entropy::answer(&mut run.threats, &mut run.stamps, now, message), wall)
    }

    /// Handles the reply to an anti-entropy step. `None` means that the peer rejected the step.
    pub(super) fn compared(
        &mut self,
        run: &mut Running,
        from: usize,
        (of, reply): (u64, Option<Rc<Reply>>),
    ) {
        let (id, now) = (self.nodes[from].id, self.clock(run));
        let Some(waiting) = run.gossip.comparing.remove(&id) else { return };
        if waiting.ticket != of {
            run.gossip.comparing.insert(id, waiting);
            return;
        }
        let Waiting { mut comparison, floor, .. } = waiting;
        let same = floor == run.threats.floor();
        let Some(reply) = reply.filter(|_| same) else {
            run.gossip.links.failed(id, String::new());
            return run.gossip.links.end(id, now);
        };
        run.gossip.times.heard(id, reply.now, now);
        let mut repaired = reply.repaired;
        let reply = Rc::unwrap_or_clone(reply);
        let Some(messages) = comparison.replied(&mut run.gossip.links, reply, now) else {
            return run.gossip.links.end(id, now);
        };
        for message in messages {
            let reply = self.take(run, Rc::new(message));
            repaired += reply.repaired;
            comparison.took(reply);
        }
        if repaired > 0 {
            self.sometimes("difference-repaired");
        }
        let at = self.commit(run);
        self.go_on(run, comparison, floor, at);
    }

    /// Applies an analyst's triage update.
    pub(super) fn handle(&mut self, run: &mut Running, asker: Asker, id: ThreatId, said: &Said) {
        self.settle(run);
        let now = self.wall(run);
        let stamp = run.stamps.tick(now);
        let told = match run.threats.handle(id, said, stamp) {
            Ok(Taken::New | Taken::Grown | Taken::Known) => {
                let last = run.threats.get(id).and_then(Record::handling);
                let stands = last.and_then(Handling::last) == Some(stamp);
                NodeResponse::Handled(run.me, stamp, stands)
            }
            Ok(_) | Err(_) => NodeResponse::Refused,
        };
        let at = self.commit(run);
        if let Asker::Client(client, ticket) = asker {
            self.tell_client_at(run.me, client, ticket, at, told);
        }
    }
}
