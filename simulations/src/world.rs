//! The virtual world: a single-threaded discrete-event simulation of the engine's state machines on
//! every node of a cluster. A plan always produces the same run, bit for bit.
//!
//! Production code makes the decisions. Everything between the state machines (links, disks,
//! clocks, clients and consensus) is modelled here, driven by a [`crate::plan::Plan`].
//!
//! This world is frozen. New faults go into the in-process and process worlds, which run the real
//! code.
//!
//! `run` is the memory of the simulated node that is acting. A node's *incarnation* tells its
//! successive processes apart. The *trace* is a hash of all events, which shows whether a replay
//! was exact. A paused node's events are *held* until it resumes.

mod actors;
mod clients;
mod consensus;
mod coordinator;
mod data;
mod detection;
mod disk;
mod event;
mod faults;
mod final_state;
mod flap_damping;
mod garbage_collection;
mod gossip;
mod net;
mod node;
mod queue;
mod raft;
mod verdicts;

pub(crate) use verdicts::finding_record;

use crate::committed::CommittedState;
use crate::journal::{Journal, JournalEvent};
use crate::plan::{Micros, Plan};
use crate::schedule::{FaultEvent, FaultInjector as _};
use clients::VirtualClient;
use cluster::coordinator::SharedFence;
use coordination::control_log::ControlLog;
use domain::entropy::mix64;
use event::{Event, NodeMessage, NodeRequest, NodeResponse, Timer};
pub use final_state::{Lifecycle, NodeState};
use net::VirtualNetwork;
use node::{Node, RunningNode};
use queue::EventQueue;
use std::rc::Rc;
use std::time::Duration;

/// Wall time at the start of a run. It is arbitrary, but the same for all runs.
pub const START_TIME: i64 = 1_790_000_000_000_000;

/// Maximum events per node and virtual second. Exceeding it counts as an event storm and ends the
/// run.
const MAX_EVENT_RATE: u64 = 20_000;

/// The kinds of events in the trace hash. Stored reports depend on their numbers.
#[derive(Clone, Copy)]
enum TraceKind {
    Delivery = 1,
    Timer = 2,
    Request = 3,
    Response = 4,
    Operation = 5,
    Fault = 6,
    Restart = 7,
}

pub struct VirtualWorld<'a> {
    plan: &'a Plan,
    now: Micros,
    queue: EventQueue,
    trace: u64,
    steps: u64,
    raft_config: raft::RaftConfig,
    nodes: Vec<Node>,
    net: VirtualNetwork,
    clients: Vec<VirtualClient>,
    journal: Journal,
    faults: faults::VirtualFaultState,
    committed: CommittedState,
    /// The most recently decoded snapshot, with its encoding.
    snapshot: Option<(ControlLog, Rc<Vec<u8>>)>,
    /// Findings that analysts may triage, known to all clients.
    findings: Vec<domain::FindingId>,
    collected: garbage_collection::CollectedFindings,
    /// A receiver of effects that enforces fencing tokens.
    fences: SharedFence,
    /// The last ticket issued. A ticket is a unique number that pairs a response with its request.
    tickets: u64,
    initial_log: Rc<ControlLog>,
    /// Number of node IDs assigned.
    ids: u64,
    stopped: bool,
    /// Reusable buffers for Raft messages and valid leases.
    sends: Vec<(usize, raft::Message, Micros)>,
    acting: Vec<(u32, u64)>,
    /// Number of times that a different node started acting for a workload.
    acts: u64,
}

/// The raw result of a run.
#[derive(Debug, Default)]
pub struct RunOutcome {
    pub journal: Journal,
    /// A hash of all delivered events.
    pub trace: u64,
    /// Number of delivered events.
    pub steps: u64,
    /// Each node's traffic to the others. Only the in-process world measures it.
    pub traffic: Vec<crate::simulator::Traffic>,
    /// Parts of the plan that this world could not carry out.
    pub skipped: Vec<String>,
}

impl<'a> VirtualWorld<'a> {
    pub fn new(plan: &'a Plan) -> Self {
        plan.activate_mutant();
        let nodes = plan.nodes.len();
        let initial_log = Rc::new(node::initial_log(plan));
        let mut world = Self {
            plan,
            now: 0,
            queue: EventQueue::default(),
            trace: mix64(plan.seed),
            steps: 0,
            raft_config: raft::RaftConfig::new(nodes, plan.voters(), plan.tuning.clone()),
            nodes: (0..nodes).map(|node| Node::new(plan, node)).collect(),
            net: VirtualNetwork::new(nodes),
            clients: Vec::new(),
            journal: Journal::preallocated(),
            faults: faults::VirtualFaultState::default(),
            committed: CommittedState::default(),
            snapshot: None,
            findings: Vec::new(),
            collected: garbage_collection::CollectedFindings::default(),
            fences: SharedFence::default(),
            tickets: 0,
            initial_log,
            ids: nodes as u64,
            stopped: false,
            sends: Vec::new(),
            acting: Vec::new(),
            acts: 0,
        };

        for node in 0..nodes {
            world.boot(node);
        }
        world.clients = clients::all(plan);
        world.start_clients();
        world.schedule_faults();
        world.push(plan.duration, Event::Heal);
        world
    }

    pub fn run(mut self) -> RunOutcome {
        self.run_until(self.plan.end());
        self.finish()
    }

    /// Runs up to `end`. Returns whether events remain.
    pub fn run_until(&mut self, end: Micros) -> bool {
        let max_steps =
            MAX_EVENT_RATE * self.nodes.len() as u64 * (self.plan.end() / crate::plan::SECOND + 1);

        while !self.stopped
            && let Some((at, event)) = self.queue.pop(end)
        {
            self.now = at;
            self.steps += 1;
            if self.steps > max_steps {
                let message = format!("event storm: the simulation exceeded {max_steps} steps");
                self.record(None, JournalEvent::Broken { invariant: "X1", message });
                self.stopped = true;
            }
            self.step(event);
        }

        self.now = self.now.max(end.min(self.plan.end()));
        !self.stopped && !self.queue.is_empty()
    }

    fn push(&mut self, at: Micros, event: Event) {
        self.queue.push(at.max(self.now), event);
    }

    fn record(&mut self, subject: impl Into<Option<usize>>, event: JournalEvent) {
        self.journal.record(self.now, subject, event);
    }

    fn record_violation(&mut self, invariant: &'static str, node: usize, message: String) {
        self.record(node, JournalEvent::Broken { invariant, message });
    }

    /// Adds an event of a node, client or fault to the trace hash.
    fn trace(&mut self, kind: TraceKind, subject: usize, detail: u64) {
        // The shifts only keep the parts from cancelling each other out.
        let event = (kind as u64) << 56 ^ (subject as u64) << 40 ^ detail;
        self.trace = mix64(self.trace ^ self.now.rotate_left(20) ^ event);
    }

    fn step(&mut self, event: Event) {
        match event {
            Event::Deliver { to, from, incarnation, sent_at, body } => {
                let sender = &self.nodes[from];
                // A message that was due to leave after its sender terminated was never sent.
                if sender.incarnation != incarnation && sender.ended <= sent_at {
                    return;
                }
                if self.net.link_faults(from, to).cut {
                    return;
                }
                if self.nodes[to].paused.is_some() {
                    let event = Event::Deliver { to, from, incarnation, sent_at, body };
                    return self.nodes[to].held.push(event);
                }

                self.trace(TraceKind::Delivery, to, from as u64);
                self.with_node(to, |world, run| world.deliver(run, from, body));
            }
            Event::Timer { node, incarnation, timer } => {
                if self.nodes[node].incarnation != incarnation {
                    return;
                }
                if self.nodes[node].paused.is_some() {
                    return self.nodes[node].held.push(Event::Timer { node, incarnation, timer });
                }

                self.trace(TraceKind::Timer, node, 0);
                self.with_node(node, |world, run| world.on_timer(run, timer));
            }
            Event::FromClient { client, node, ticket, request } => {
                if self.nodes[node].paused.is_some() {
                    let event = Event::FromClient { client, node, ticket, request };
                    return self.nodes[node].held.push(event);
                }

                self.trace(TraceKind::Request, node, client as u64);
                self.on_client_request(client, node, ticket, request);
            }
            Event::ToClient { client, ticket, response } => {
                self.trace(TraceKind::Response, client, ticket);
                self.on_client_response(client, ticket, response);
            }
            Event::StartOperation { client, number } => {
                self.trace(TraceKind::Operation, client, u64::from(number));
                self.start_operation(client, number);
            }
            Event::ClientTimeout { client, ticket } => self.on_client_timeout(client, ticket),
            Event::Fault(due) => {
                match due {
                    FaultEvent::Start(fault) => self.trace(TraceKind::Fault, fault, 1),
                    FaultEvent::End(fault) => self.trace(TraceKind::Fault, fault, 0),
                    FaultEvent::Flap { .. } => {}
                }
                let Ok(()) = self.handle_fault_event(due);
            }
            Event::Restart { node, incarnation } => {
                if self.nodes[node].incarnation == incarnation && self.nodes[node].run.is_none() {
                    self.trace(TraceKind::Restart, node, 0);
                    self.boot(node);
                }
            }
            Event::Resume { node } => self.resume(node),
            Event::Effect { node, workload, epoch } => self.on_effect(node, workload, epoch),
            Event::Heal => self.heal(),
            Event::Undrain { fault } => self.retry_undrain(fault),
        }
    }

    /// Calls `act` on a node if it is running. Its state is taken out of the world meanwhile, so
    /// that `act` can borrow both.
    fn with_node(&mut self, node: usize, act: impl FnOnce(&mut Self, &mut RunningNode)) {
        let Some(mut run) = self.nodes[node].run.take() else { return };
        let incarnation = self.nodes[node].incarnation;
        run.clocks.set(self.nodes[node].local(self.now));
        act(self, &mut run);

        // A node that terminated during `act` stays down.
        if self.nodes[node].incarnation == incarnation && !self.nodes[node].down {
            self.nodes[node].run = Some(run);
        } else {
            self.persist_on_exit(node, &run);
        }
    }

    fn deliver(&mut self, run: &mut RunningNode, from: usize, body: NodeMessage) {
        match body {
            NodeMessage::Raft(message) => {
                self.step_raft(run, |run, step| run.raft.handle(from, message, step))
            }
            NodeMessage::Heartbeat(heartbeat) => self.on_heartbeat(run, from, &heartbeat),
            NodeMessage::Renew(renewals) => self.renew(run, from, renewals),
            NodeMessage::Renewed { index, decisions } => self.renewed(run, index, &decisions),
            NodeMessage::Released(released) => run.coordinator.release(&released, &run.log),
            NodeMessage::NodeRequest { ticket, request } => {
                self.handle_request(run, consensus::Requester::Node { node: from, ticket }, request)
            }
            NodeMessage::NodeResponse { ticket, response } => {
                self.on_forwarded_response(run, ticket, response)
            }
            NodeMessage::Records { batch, floor, records } => {
                self.on_records(run, from, batch, floor, &records);
            }
            NodeMessage::Stored { batch, accepted } => self.on_stored(run, batch, accepted),
            NodeMessage::Compare { ticket, floor, message } => {
                self.on_compare(run, from, floor, ticket, message)
            }
            NodeMessage::Compared { ticket, reply } => self.on_compared(run, from, ticket, reply),
            NodeMessage::Part(part) => self.on_part(run, from, &part),
            NodeMessage::PartResponse { ticket, response } => {
                self.on_part_response(run, ticket, response)
            }
            NodeMessage::Replicate { ticket, replica } => {
                self.store_replica(run, from, ticket, &replica)
            }
            NodeMessage::Replicated { ticket } => self.on_replica_stored(run, ticket),
        }
    }

    fn on_timer(&mut self, run: &mut RunningNode, timer: Timer) {
        match timer {
            Timer::Tick => self.tick(run),
            Timer::Heartbeat => {
                self.broadcast_heartbeat(run);
                self.set_timer(run, 500 * crate::plan::MILLI, Timer::Heartbeat);
            }
            Timer::Raft(generation) if generation == run.requests.timer_generation => {
                self.raft_timer(run)
            }
            Timer::Raft(_) => {}
            Timer::Synced => self.step_raft(run, |run, step| run.raft.on_synced(step)),
            Timer::Detection => self.detection_due(run),
            Timer::Recorded(ticket) => self.on_part_durable(run, ticket),
            Timer::RetryAppend(ticket) => self.retry_append(run, ticket),
        }
    }

    /// Schedules a timer that fires after a delay on the node's own clock.
    fn set_timer(&mut self, run: &RunningNode, after: Micros, timer: Timer) {
        let node = &self.nodes[run.index];
        // Round up, so that the timer never fires early.
        let after = (after as f64 / node.rate) as Micros + 1;
        self.set_timer_at(run, self.now + after, timer);
    }

    /// Schedules a timer at a simulation time, unaffected by the node's clock. Used for disks and
    /// detectors.
    fn set_timer_at(&mut self, run: &RunningNode, at: Micros, timer: Timer) {
        let incarnation = self.nodes[run.index].incarnation;
        self.push(at, Event::Timer { node: run.index, incarnation, timer });
    }

    fn next_ticket(&mut self) -> u64 {
        self.tickets += 1;
        self.tickets
    }

    /// Returns the time on a node's monotonic clock.
    fn local(&self, run: &RunningNode) -> Micros {
        self.nodes[run.index].local(self.now)
    }

    fn clock(&self, run: &RunningNode) -> Duration {
        Duration::from_micros(self.local(run))
    }
}

#[cfg(test)]
mod tests;
