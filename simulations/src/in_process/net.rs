//! A simulated TCP network. Data arrives on tick boundaries, in order within each connection.
//!
//! Data affected by a partition or packet loss is retransmitted with exponential backoff, so a
//! stream never has gaps. A terminated process closes its connections, while a machine that loses
//! power goes silent.

mod forgotten;
mod narrow;
mod sockets;

use crate::plan::{MILLI, Micros, Plan, SECOND, unit};
use crate::schedule::Trouble;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, VecDeque};
use std::sync::{Arc, Mutex};
use std::task::Waker;
use threat::entropy::mix64;
use tokio::time::Instant;

/// The simulation time step. No message takes less than a tick, so hosts cannot affect each other
/// within one and can be stepped sequentially.
pub const TICK: Micros = MILLI;

/// Maximum time for which an idle host is not stepped. The effects of its timers reach other hosts
/// up to this much later.
pub const LAG: Micros = 8 * TICK;

/// Maximum unread bytes per direction of a connection, like a socket buffer.
const WINDOW: usize = 256 << 10;

/// Initial and maximum retransmission timeout. The timeout doubles with each attempt.
const AGAIN_FIRST: Micros = 200 * MILLI;
const AGAIN_LAST: Micros = 5 * SECOND;

/// Random stream IDs.
const JITTER: u64 = 101;
const LOSS: u64 = 102;

/// One direction of a connection. The ID of the opposite direction differs in the lowest bit.
#[derive(Debug, Default)]
struct Pipe {
    from: usize,
    to: usize,
    /// Bytes that have arrived but have not been read.
    ready: VecDeque<u8>,
    /// Number of bytes written but not yet read.
    flying: usize,
    /// Arrival time of the most recently sent segment.
    last: Micros,
    /// Whether the stream was closed cleanly, and whether it was reset.
    closed: bool,
    broken: bool,
    /// The reading side has been dropped.
    unread: bool,
    /// A middlebox has dropped the flow, so only a reset can pass.
    forgotten: bool,
    reader: Option<Waker>,
    writer: Option<Waker>,
}

/// A simulated TCP segment.
#[derive(Clone, Debug)]
enum Arrival {
    /// SYN.
    Open,
    /// SYN-ACK.
    Opened,
    Bytes(Vec<u8>),
    /// FIN.
    End,
    /// RST.
    Broken,
}

#[derive(Debug)]
struct Flight {
    at: Micros,
    order: u64,
    sent: Micros,
    pipe: u64,
    what: Arrival,
}

impl PartialEq for Flight {
    fn eq(&self, other: &Self) -> bool {
        self.order == other.order
    }
}

impl Eq for Flight {}

impl PartialOrd for Flight {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Flight {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        (self.at, self.order).cmp(&(other.at, other.order))
    }
}

/// A host's listening socket and power state.
#[derive(Debug, Default)]
struct Door {
    /// Whether a process is listening.
    open: bool,
    powered: bool,
    /// Connections not yet accepted.
    waiting: VecDeque<u64>,
    waker: Option<Waker>,
}

/// Tracks the hosts that must be stepped in the current tick.
pub struct Wakes {
    /// Whether each host has been stepped up to the current time.
    pub current: Vec<bool>,
    /// Whether a segment has arrived for each host.
    pub reached: Vec<bool>,
}

impl Wakes {
    pub fn new(hosts: usize) -> Self {
        Self { current: vec![false; hosts], reached: vec![false; hosts] }
    }
}

/// The state of a connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Opening {
    Waits,
    Open,
    Refused,
}

/// The simulated network.
pub struct Net {
    plan: Arc<Plan>,
    /// Number of hosts that are nodes. The client host follows them.
    nodes: usize,
    hosts: usize,
    now: Micros,
    /// The simulation time span of the current host step, and its start on that host's clock.
    turn: Option<((Micros, Micros), Instant)>,
    doors: Vec<Door>,
    trouble: Vec<Trouble>,
    sent: Vec<u64>,
    /// The time until which each bandwidth-limited link is busy.
    taken: Vec<Micros>,
    pipes: BTreeMap<u64, Pipe>,
    opening: BTreeMap<u64, Opening>,
    queue: BinaryHeap<Reverse<Flight>>,
    held: Vec<Flight>,
    next: u64,
    order: u64,
    /// Hosts that are losing power and therefore send nothing.
    silent: BTreeSet<usize>,
    /// Connections dropped by the host that is terminating. They are closed afterwards in ID order,
    /// because tokio drops tasks by task ID, which depends on the other runs in this process.
    ending: Option<BTreeSet<u64>>,
    /// A hash of all deliveries.
    pub trace: u64,
    /// Number of segments delivered.
    pub steps: u64,
}

/// A shared handle to the network.
pub type Shared = Arc<Mutex<Net>>;

impl Net {
    /// Creates a network with the plan's nodes and one extra host for the clients.
    pub fn new(plan: Arc<Plan>) -> Self {
        let nodes = plan.nodes.len();
        let hosts = nodes + 1;
        Self {
            trace: mix64(plan.seed),
            plan,
            nodes,
            hosts,
            now: 0,
            turn: None,
            doors: (0..hosts).map(|_| Door::default()).collect(),
            trouble: vec![Trouble::default(); hosts * hosts],
            sent: vec![0; hosts * hosts],
            taken: vec![0; hosts * hosts],
            pipes: BTreeMap::new(),
            opening: BTreeMap::new(),
            queue: BinaryHeap::new(),
            held: Vec::new(),
            next: 0,
            order: 0,
            silent: BTreeSet::new(),
            ending: None,
            steps: 0,
        }
    }

    /// Starts a host step that covers `span` of simulation time.
    pub fn turn(&mut self, span: (Micros, Micros)) {
        self.turn = Some((span, Instant::now()));
    }

    /// Ends the current host step.
    pub fn rest(&mut self) {
        self.turn = None;
    }

    /// Returns the simulation time, including progress within the current host step.
    pub fn now(&self) -> Micros {
        let Some(((from, to), since)) = self.turn else { return self.now };
        (from + since.elapsed().as_micros() as Micros).min(to - 1)
    }

    fn link(&self, from: usize, to: usize) -> usize {
        from * self.hosts + to
    }

    /// Replaces the active link faults, keyed by `(from, to)`.
    pub fn set(&mut self, troubles: &BTreeMap<(usize, usize), Trouble>) {
        self.trouble.fill(Trouble::default());
        for ((from, to), trouble) in troubles {
            let link = self.link(*from, *to);
            self.trouble[link] = *trouble;
        }
    }

    /// Samples the one-way latency of a segment, including jitter, faults and retransmissions.
    fn way(&mut self, from: usize, to: usize) -> Micros {
        if from >= self.nodes || to >= self.nodes {
            return TICK;
        }
        let link = self.link(from, to);
        let (plan, trouble) = (&self.plan, self.trouble[link]);
        let base = &plan.links[plan.nodes[from].region][plan.nodes[to].region];
        let number = self.sent[link];
        self.sent[link] += 1;
        let drawn = plan.draw(JITTER, link as u64, number);
        let mut way = base.delay + drawn % (base.jitter + 1) + trouble.extra;
        let (mut again, mut tries) = (AGAIN_FIRST, 0);
        let loss = base.loss.max(trouble.loss);
        while loss > 0.0 && unit(mix64(plan.draw(LOSS, link as u64, number) ^ tries)) < loss {
            way += again;
            again = (again * 2).min(AGAIN_LAST);
            tries += 1;
        }
        way.max(TICK)
    }

    fn send(&mut self, pipe: u64, what: Arrival) {
        let Some(known) = self.pipes.get(&pipe) else { return };
        let (from, to, last) = (known.from, known.to, known.last);
        if self.silent.contains(&from) {
            return;
        }
        let sent = self.now();
        let at = (self.leaves(sent, (from, to), &what) + self.way(from, to)).max(last);
        self.order += 1;
        if let Some(pipe) = self.pipes.get_mut(&pipe) {
            pipe.last = at;
        }
        self.queue.push(Reverse(Flight { at, order: self.order, sent, pipe, what }));
    }

    /// Advances the time to `to` and delivers all due segments.
    ///
    /// Stops early and returns a receiving host if it has not been stepped up to `to`. The caller
    /// must step that host and call again.
    pub fn advance(&mut self, to: Micros, all: &mut Wakes) -> Option<usize> {
        self.now = to;
        while let Some(Reverse(next)) = self.queue.peek().filter(|Reverse(next)| next.at <= to) {
            if let Some(host) = self.pipes.get(&next.pipe).map(|pipe| pipe.to) {
                if !all.current[host] {
                    return Some(host);
                }
                all.reached[host] = true;
            }
            let Some(Reverse(flight)) = self.queue.pop() else { break };
            let Some(pipe) = self.pipes.get(&flight.pipe) else { continue };
            let trouble = self.trouble[self.link(pipe.from, pipe.to)];
            if trouble.cut || trouble.clogged {
                self.held.push(flight);
                continue;
            }
            self.steps += 1;
            // The length is not hashed, because signatures vary in length even for one key.
            self.trace = mix64(self.trace ^ flight.at.rotate_left(24) ^ flight.pipe);
            self.arrive(flight.pipe, flight.what);
        }
        None
    }

    /// Schedules the segments held on recovered links for their next retransmission.
    pub fn release(&mut self) {
        self.widen();
        let held = std::mem::take(&mut self.held);
        for mut flight in held {
            let Some(pipe) = self.pipes.get(&flight.pipe) else { continue };
            let trouble = self.trouble[self.link(pipe.from, pipe.to)];
            if trouble.cut || trouble.clogged {
                self.held.push(flight);
                continue;
            }
            let (mut at, mut again) = (flight.sent, AGAIN_FIRST);
            while at < self.now {
                at += again;
                again = (again * 2).min(AGAIN_LAST);
            }
            let Some(pipe) = self.pipes.get_mut(&flight.pipe) else { continue };
            flight.at = (at + TICK).max(pipe.last);
            pipe.last = flight.at;
            self.queue.push(Reverse(flight));
        }
    }

    fn arrive(&mut self, number: u64, what: Arrival) {
        let Some(pipe) = self.pipes.get_mut(&number) else { return };
        let to = pipe.to;
        let lost = pipe.forgotten && !matches!(what, Arrival::Broken);
        if !self.doors[to].powered || lost {
            return;
        }
        match what {
            Arrival::Open if self.doors[to].open => {
                self.doors[to].waiting.push_back(number);
                wake(&mut self.doors[to].waker);
                self.send(number ^ 1, Arrival::Opened);
            }
            Arrival::Open => self.send(number ^ 1, Arrival::Broken),
            Arrival::Opened => {
                self.opening.insert(number ^ 1, Opening::Open);
                wake(&mut pipe.reader);
            }
            Arrival::Bytes(_) | Arrival::End if pipe.unread => {
                self.send(number ^ 1, Arrival::Broken);
                self.forget(number);
            }
            Arrival::Bytes(bytes) => {
                pipe.ready.extend(bytes);
                wake(&mut pipe.reader);
            }
            Arrival::End => {
                pipe.closed = true;
                wake(&mut pipe.reader);
            }
            Arrival::Broken => {
                if let Some(opening) = self.opening.get_mut(&(number ^ 1)) {
                    *opening = Opening::Refused;
                }
                pipe.broken = true;
                wake(&mut pipe.reader);
                if let Some(back) = self.pipes.get_mut(&(number ^ 1)) {
                    back.broken = true;
                    wake(&mut back.writer);
                }
            }
        }
    }

    /// Removes a connection once both sides have dropped it.
    fn forget(&mut self, number: u64) {
        let gone = |pipe: Option<&Pipe>| pipe.is_none_or(|p| p.unread);
        if gone(self.pipes.get(&number)) && gone(self.pipes.get(&(number ^ 1))) {
            self.pipes.remove(&number);
            self.pipes.remove(&(number ^ 1));
        }
    }
}

fn wake(waker: &mut Option<Waker>) {
    if let Some(waker) = waker.take() {
        waker.wake();
    }
}
