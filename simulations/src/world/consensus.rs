//! A node's use of Raft: forwards commands and reads to the leader, applies committed entries and
//! responds to requesters.

mod duties;

use super::node::Running;
use super::{Body, Lane, NodeRequest, NodeResponse, Timer, World, raft};
use crate::agreed::KEY;
use crate::experiment::Moment;
use crate::journal::What;
use crate::plan::Micros;
use crate::schedule::Stage as _;
use regions::control_log::{Client, ControlLog, Request};
use regions::lease::Renewal;
use std::collections::BTreeMap;
use std::rc::Rc;
use threat::entropy::mix64;

/// The origin of a request.
#[derive(Clone, Copy, Debug)]
pub enum Asker {
    /// A node that forwarded a client's request, with its ticket.
    Node(usize, u64),
    /// A client of this node, with its ticket.
    Client(usize, u64),
    /// This node itself.
    Own,
}

/// Work that waits until a quorum has confirmed this node's leadership.
#[derive(Debug)]
enum Look {
    Read(Asker, u32),
    Grant(usize, Rc<Vec<Renewal>>),
    Duties,
}

/// A node's outstanding requests, both sent and received.
#[derive(Debug)]
pub struct Asking {
    pub client: Client,
    pub sequence: u64,
    waiting: BTreeMap<(Client, u64), Vec<Asker>>,
    looks: Vec<(u64, Look)>,
    forwarded: BTreeMap<u64, Asker>,
    /// The number of unanswered leader duty commands, and the time at which they were proposed.
    duties: Option<(usize, Micros)>,
    /// Time of the last check for leader duties.
    looked: Micros,
    pub urgent: bool,
    /// Time of the last join request.
    joining: Option<Micros>,
    /// Generation of the current Raft timer. Older timers are ignored.
    pub rings: u64,
}

/// Maximum number of forwarded requests tracked per node. The clients of older ones have given up.
const FORWARDED: usize = 1_024;

impl Asking {
    pub const fn new(id: u64, applied: u64, seed: u64) -> Self {
        Self {
            client: Client { opened: applied, nonce: mix64(seed ^ id) },
            sequence: 0,
            waiting: BTreeMap::new(),
            looks: Vec::new(),
            forwarded: BTreeMap::new(),
            duties: None,
            looked: 0,
            urgent: false,
            joining: None,
            rings: 0,
        }
    }
}

impl World<'_> {
    pub(super) fn raft_message(&mut self, run: &mut Running, from: usize, message: raft::Message) {
        let (now, local) = (self.now, self.nodes[run.me].local(self.now));
        let mut out = self.raft_out();
        let disk = &mut self.nodes[run.me].disk;
        run.raft.take((now, local), (from, message), disk, &self.shape, &mut out);
        self.after_raft(run, out);
    }

    pub(super) fn raft_timer(&mut self, run: &mut Running) {
        let (now, local) = (self.now, self.nodes[run.me].local(self.now));
        let mut out = self.raft_out();
        if run.raft.leads().is_some() {
            run.raft.beat(now, &self.shape, &mut out);
        } else {
            let disk = &mut self.nodes[run.me].disk;
            run.raft.stand((now, local), disk, &self.shape, &mut out);
        }
        let leads = out.leads;
        self.after_raft(run, out);
        if !leads {
            self.raft_rings(run);
        }
    }

    /// Returns an empty output that reuses the send buffer.
    fn raft_out(&mut self) -> raft::Out {
        raft::Out { sends: std::mem::take(&mut self.sends), ..raft::Out::default() }
    }

    fn raft_rings(&mut self, run: &mut Running) {
        let local = self.nodes[run.me].local(self.now);
        let wait = if run.raft.leads().is_some() {
            self.plan.tuning.consensus.0
        } else {
            run.raft.deadline.saturating_sub(local).max(1)
        };
        run.asking.rings += 1;
        self.timer(run, wait, Timer::Raft(run.asking.rings));
    }

    pub(super) fn raft_synced(&mut self, run: &mut Running) {
        let mut out = self.raft_out();
        let disk = &mut self.nodes[run.me].disk;
        run.raft.synced(self.now, disk, &self.shape, &mut out);
        self.after_raft(run, out);
    }

    fn after_raft(&mut self, run: &mut Running, out: raft::Out) {
        let me = run.me;
        if self.nodes[me].disk.fails {
            // A failed fsync terminates the node, because the state of the data is unknown.
            self.note(me, What::Sometimes("disk-error-ended-node"));
            let restart = self.faults.disk_restart.remove(&me).flatten();
            return self.end(me, true, restart);
        }
        let mut sends = out.sends;
        for (to, message, at) in sends.drain(..) {
            self.send((me, to), Lane::Raft, at.max(self.now), Body::Raft(message));
        }
        self.sends = sends;
        if let Some(at) = out.synced {
            self.timer_at(run, at, Timer::Synced);
        }
        if let Some(snapshot) = out.installed {
            self.note(me, What::Sometimes("snapshot-installed"));
            match ControlLog::decode(&snapshot.state) {
                Ok(log) => run.log = log,
                Err(error) => self.broken("X3", Some(me), format!("a snapshot: {error}")),
            }
            (run.applied, run.chain) = (snapshot.last.0, self.agreed.chain_at(snapshot.last.0));
            self.note(me, What::Installed { index: run.applied, chain: run.chain });
            self.learn(run);
            self.moment(Moment::Snapshot, me);
        }
        if out.voted {
            self.moment(Moment::Vote, me);
        }
        if out.leads {
            let term = run.raft.term();
            self.note(me, What::Leads { term });
            let now = std::time::Duration::from_micros(self.nodes[me].local(self.now));
            run.coordinator.leads(now, term);
            run.asking.looks.clear();
            run.asking.duties = None;
            self.moment(Moment::Leader, me);
            self.raft_rings(run);
        }
        self.apply(run);
        self.look_at_reads(run);
    }

    /// Applies committed entries and responds to the requesters that wait for them.
    fn apply(&mut self, run: &mut Running) {
        let mut followed = false;
        while run.applied < run.raft.commit {
            let index = run.applied + 1;
            let Some(entry) = run.raft.entry(index).map(Rc::clone) else { break };
            (run.applied, run.chain) = (index, mix64(run.chain ^ entry.print));
            self.note(run.me, What::Applied { index, chain: run.chain });
            let first = self.agreed.is_first(index, run.chain);
            for request in &entry.requests {
                let reply = run.log.apply(index, request);
                followed |= request.command.is_followed();
                if first {
                    self.tell_agreed(run, index, request, &reply);
                }
                let key = (request.client, request.sequence);
                if let Some(waiting) = run.asking.waiting.remove(&key) {
                    let reply = Rc::new(reply);
                    for asker in waiting {
                        self.answer(run, asker, NodeResponse::Reply(index, Rc::clone(&reply)));
                    }
                }
            }
        }
        if followed {
            self.learn(run);
            run.asking.urgent = true;
        }
        if run.raft.wants_snapshot(run.applied, &self.shape) {
            match run.log.encode() {
                Ok(state) => {
                    // All nodes produce the same snapshot, so verify it only once.
                    let known = self.snapshot.as_ref();
                    let known = known.filter(|(log, known)| **known == state && *log == run.log);
                    let known = known.map(|(_, known)| Rc::clone(known));
                    let state = known.unwrap_or_else(|| self.read_back(run, state));
                    run.raft.compact(run.applied, state, &mut self.nodes[run.me].disk);
                }
                Err(error) => self.broken("X3", Some(run.me), format!("a snapshot: {error}")),
            }
        }
    }

    /// Checks that a snapshot decodes to the state that it was made from.
    fn read_back(&mut self, run: &Running, state: Vec<u8>) -> Rc<Vec<u8>> {
        let state = Rc::new(state);
        match ControlLog::decode(&state) {
            Ok(log) if log == run.log => self.snapshot = Some((log, Rc::clone(&state))),
            _ => self.broken("X3", Some(run.me), "a snapshot is not what it is of".into()),
        }
        state
    }

    /// Returns the plan index of the node that currently has this ID.
    pub(super) fn place_of(&self, id: u64) -> Option<usize> {
        self.nodes.iter().position(|node| node.id == id)
    }

    /// Completes the work that was waiting for a leadership confirmation.
    fn look_at_reads(&mut self, run: &mut Running) {
        if run.asking.looks.is_empty() {
            return;
        }
        if run.raft.leads().is_none() {
            for (_, look) in std::mem::take(&mut run.asking.looks) {
                if let Look::Read(asker, _) = look {
                    self.answer(run, asker, NodeResponse::Waits);
                }
            }
            run.asking.duties = None;
            return;
        }
        let Some(round) = run.raft.confirmed(&self.shape) else { return };
        // Rounds are in ascending order.
        let due = run.asking.looks.partition_point(|(r, _)| *r <= round);
        let due: Vec<_> = run.asking.looks.drain(..due).collect();
        for (_, look) in due {
            match look {
                Look::Read(asker, key) => {
                    let flags = run.log.settings().flags();
                    let value = flags.get(&threat::Text::from(format!("{KEY}{key}")));
                    let value = value.and_then(|v| v.parse().ok());
                    self.answer(run, asker, NodeResponse::Value(run.applied, value));
                }
                Look::Grant(node, renewals) => self.grant(run, node, &renewals),
                Look::Duties => self.do_duties(run),
            }
        }
    }

    fn confirm(&mut self, run: &mut Running, look: Look) -> bool {
        let mut out = self.raft_out();
        let Some(round) = run.raft.confirm(self.now, &self.shape, &mut out) else { return false };
        run.asking.looks.push((round, look));
        self.after_raft(run, out);
        true
    }

    /// Grants lease renewals once leadership is confirmed. `from` may be this node.
    pub(super) fn confirm_grant(
        &mut self,
        run: &mut Running,
        from: usize,
        renewals: Rc<Vec<Renewal>>,
    ) {
        self.confirm(run, Look::Grant(from, renewals));
    }

    /// Handles a request, or forwards it if only the leader can.
    pub(super) fn asked(&mut self, run: &mut Running, asker: Asker, ask: NodeRequest) {
        match ask {
            NodeRequest::Propose(request) => {
                if run.raft.leads().is_some() {
                    return self.propose(run, asker, vec![request]);
                }
                self.forward(run, asker, NodeRequest::Propose(request));
            }
            NodeRequest::Read(key) => {
                if run.raft.leads().is_some() {
                    if !self.confirm(run, Look::Read(asker, key)) {
                        self.answer(run, asker, NodeResponse::Waits);
                    }
                    return;
                }
                self.forward(run, asker, NodeRequest::Read(key));
            }
            NodeRequest::Append(batch) => self.append(run, asker, batch),
            NodeRequest::Handle(threat, said) => self.handle(run, asker, threat, &said),
        }
    }

    fn propose(&mut self, run: &mut Running, asker: Asker, requests: Vec<Rc<Request>>) {
        for request in &requests {
            let key = (request.client, request.sequence);
            run.asking.waiting.entry(key).or_default().push(asker);
        }
        let mut out = self.raft_out();
        let disk = &mut self.nodes[run.me].disk;
        run.raft.propose((self.now, requests), disk, &self.shape, &mut out);
        self.after_raft(run, out);
    }

    /// Forwards a request to the leader. Already forwarded requests are not forwarded again, which
    /// prevents loops.
    fn forward(&mut self, run: &mut Running, asker: Asker, ask: NodeRequest) {
        let leader = run.raft.leader.filter(|l| *l != run.me);
        let (Some(leader), Asker::Client(..) | Asker::Own) = (leader, asker) else {
            return self.answer(run, asker, NodeResponse::Waits);
        };
        let ticket = self.ticket();
        run.asking.forwarded.insert(ticket, asker);
        if run.asking.forwarded.len() > FORWARDED {
            run.asking.forwarded.pop_first();
        }
        self.send((run.me, leader), Lane::Control, self.now, Body::NodeRequest(ticket, ask));
    }

    pub(super) fn told(&mut self, run: &mut Running, ticket: u64, told: NodeResponse) {
        if let Some(asker) = run.asking.forwarded.remove(&ticket) {
            self.answer(run, asker, told);
        }
    }

    pub(super) fn answer(&mut self, run: &mut Running, asker: Asker, told: NodeResponse) {
        match asker {
            Asker::Node(node, ticket) => {
                self.send(
                    (run.me, node),
                    Lane::Control,
                    self.now,
                    Body::NodeResponse(ticket, told),
                );
            }
            Asker::Client(client, ticket) => self.tell_client(client, ticket, told),
            Asker::Own => {
                if let Some((left, _)) = &mut run.asking.duties {
                    *left = left.saturating_sub(1);
                    if *left == 0 {
                        run.asking.duties = None;
                    }
                }
            }
        }
    }
}
