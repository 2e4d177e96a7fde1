//! A simulated TCP network. Data arrives on tick boundaries, in order within each connection.
//!
//! Data affected by a partition or packet loss is retransmitted with exponential backoff, so a
//! stream never has gaps. A terminated process closes its connections, while a machine that loses
//! power goes silent.
//!
//! A *host* is a simulated machine, which runs only while it is *stepped* through a span of time.

mod bandwidth;
mod firewall;
mod sockets;

use crate::plan::{MILLI, Micros, PlannedLink, SECOND, unit};
use crate::schedule::LinkFaults;
use domain::entropy::mix64;
use domain::lock;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, VecDeque};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::task::Waker;
use tokio::sync::mpsc::UnboundedSender;
use tokio::time::Instant;

/// The simulation time step. No message takes less than a tick, so hosts cannot affect each other
/// within one and can be stepped sequentially.
pub const TICK: Micros = MILLI;

/// Maximum time for which an idle host is not stepped. The effects of its timers reach other hosts
/// up to this much later.
pub const MAX_LAG: Micros = 8 * TICK;

/// Maximum unread bytes per direction of a connection, like a socket buffer.
const WINDOW: usize = 256 << 10;

/// Initial and maximum retransmission timeout. The timeout doubles with each attempt.
const MIN_RTO: Micros = 200 * MILLI;
const MAX_RTO: Micros = 5 * SECOND;

/// One direction of a connection. The ID of the opposite direction differs in the lowest bit.
#[derive(Debug, Default)]
struct Pipe {
    from: usize,
    to: usize,
    /// Bytes that have arrived but have not been read.
    ready: VecDeque<u8>,
    /// Number of bytes written but not yet read.
    in_flight: usize,
    /// Arrival time of the most recently sent segment.
    last_arrival: Micros,
    segments_sent: u64,
    /// Whether the stream was closed cleanly, and whether it was reset.
    closed: bool,
    reset: bool,
    reader_dropped: bool,
    /// Whether the receiving host has a socket for the connection.
    is_established: bool,
    /// A middlebox has dropped the flow, so only a reset can pass.
    forgotten: bool,
    reader: Option<Waker>,
    writer: Option<Waker>,
}

/// A simulated TCP segment.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Segment {
    /// SYN, with the port.
    Open(u16),
    /// SYN-ACK.
    Opened,
    Bytes(Vec<u8>),
    /// FIN.
    End,
    /// RST.
    Reset,
}

/// Ordered by arrival time, and then by `order`, which is unique.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct InFlight {
    at: Micros,
    order: u64,
    sent: Micros,
    pipe: u64,
    segment: Segment,
}

/// A port that is or was bound. All hosts share one space of ports, so a port identifies its host.
#[derive(Debug, Default)]
struct Port {
    host: usize,
    is_listening: bool,
    /// Connections not yet accepted.
    backlog: VecDeque<u64>,
    waker: Option<Waker>,
}

/// The data that a host has written to its connections, including the overhead of TLS.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traffic {
    /// The number of writes. Requests that are queued together share one.
    pub messages: u64,
    pub bytes: u64,
}

/// One direction between two hosts.
#[derive(Debug, Default)]
struct Link {
    /// Without it, every segment takes one tick.
    planned: Option<PlannedLink>,
    faults: LinkFaults,
    sent: u64,
    traffic: Traffic,
    /// The time until which the link is busy, if its bandwidth is limited.
    busy_until: Micros,
}

impl Link {
    /// Returns whether no segment can pass at the moment.
    fn is_blocked(&self) -> bool {
        let planned_loss = self.planned.map_or(0.0, |planned| planned.loss);
        self.faults.cut || self.faults.clogged || planned_loss.max(self.faults.loss) >= 1.0
    }
}

/// The span of simulation time for which a host is running.
#[derive(Clone, Copy)]
struct HostStep {
    from: Micros,
    to: Micros,
    /// The start on that host's own clock.
    started: Instant,
}

/// Tracks the hosts that must be stepped in the current tick.
#[derive(Default)]
struct StepSet {
    /// The hosts that have been stepped up to the current time.
    current: Vec<usize>,
    /// The hosts for which a segment has arrived.
    reached: Vec<usize>,
}

/// Advances the time to `now`, and delivers the segments that are due.
///
/// `step` runs a host up to a time. A receiver is brought up to `now` before the delivery, and is
/// then run for one more tick. The caller steps idle hosts every [`MAX_LAG`].
pub fn advance(net: &SharedNetwork, now: Micros, mut step: impl FnMut(usize, Micros)) {
    let mut hosts = StepSet::default();
    loop {
        // A separate statement, so that the network is not locked while a host runs.
        let late = lock(net).deliver_due(now, &mut hosts);
        let Some(late) = late else { break };
        step(late, now);
        hosts.current.push(late);
    }

    for host in hosts.reached {
        step(host, now + TICK);
    }
}

/// The state of a connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConnectState {
    Pending,
    Open,
    Refused,
}

/// The simulated network.
#[derive(Default)]
pub struct SimNetwork {
    seed: u64,
    now: Micros,
    current_step: Option<HostStep>,
    ports: BTreeMap<u16, Port>,
    datagram_ports: BTreeMap<u16, UnboundedSender<(Vec<u8>, SocketAddr)>>,
    /// The addresses that have no port number.
    names: BTreeMap<String, u16>,
    /// By sender and receiver.
    links: BTreeMap<(usize, usize), Link>,
    pipes: BTreeMap<u64, Pipe>,
    connecting: BTreeMap<u64, ConnectState>,
    queue: BinaryHeap<Reverse<InFlight>>,
    /// The segments that wait on blocked links.
    held: Vec<InFlight>,
    /// The ID of the next connection's outgoing pipe. It is even, and `id ^ 1` is the way back.
    next: u64,
    order: u64,
    /// The hosts without power, which neither send nor respond.
    silent: BTreeSet<usize>,
    /// A hash of all deliveries.
    pub trace: u64,
    /// Number of segments delivered.
    pub steps: u64,
}

/// A shared handle to the network.
pub type SharedNetwork = Arc<Mutex<SimNetwork>>;

impl SimNetwork {
    pub fn new(seed: u64) -> Self {
        Self { seed, trace: mix64(seed), ..Self::default() }
    }

    pub fn add_link(&mut self, from: usize, to: usize, planned: PlannedLink) {
        self.links.entry((from, to)).or_default().planned = Some(planned);
    }

    /// Returns what each of the first `hosts` hosts has sent to the others since the last call.
    pub fn take_traffic(&mut self, hosts: usize) -> Vec<Traffic> {
        let mut totals = vec![Traffic::default(); hosts];
        for (&(from, to), link) in &mut self.links {
            let traffic = std::mem::take(&mut link.traffic);
            if from < hosts && to < hosts && from != to {
                totals[from].messages += traffic.messages;
                totals[from].bytes += traffic.bytes;
            }
        }
        totals
    }

    /// Starts a host step that covers this span of simulation time.
    pub fn start_step(&mut self, from: Micros, to: Micros) {
        self.current_step = Some(HostStep { from, to, started: Instant::now() });
    }

    pub fn end_step(&mut self) {
        self.current_step = None;
    }

    /// Returns the simulation time, including progress within the current host step.
    pub fn now(&self) -> Micros {
        let Some(step) = self.current_step else { return self.now };
        (step.from + step.started.elapsed().as_micros() as Micros).min(step.to - 1)
    }

    fn is_blocked(&self, pipe: &Pipe) -> bool {
        let link = self.links.get(&(pipe.from, pipe.to));
        link.is_some_and(Link::is_blocked)
    }

    /// Replaces the active link faults, keyed by `(from, to)`.
    pub fn set_faults(&mut self, faults: &BTreeMap<(usize, usize), LinkFaults>) {
        for link in self.links.values_mut() {
            link.faults = LinkFaults::default();
        }
        for (hosts, faults) in faults {
            self.links.entry(*hosts).or_default().faults = *faults;
        }
    }

    /// Samples the one-way latency of a segment, including jitter, faults and retransmissions.
    fn sample_latency(&mut self, from: usize, to: usize) -> Micros {
        let Some(Link { planned: Some(base), faults, sent, .. }) = self.links.get_mut(&(from, to))
        else {
            return TICK;
        };
        *sent += 1;
        let coordinates = [from as u64, to as u64, *sent];
        let drawn = coordinates.iter().fold(mix64(self.seed), |hash, value| mix64(hash ^ value));

        let mut latency = base.delay + drawn % (base.jitter + 1) + faults.extra_delay;
        let mut rto = MIN_RTO;
        let mut tries = 0;
        let loss = base.loss.max(faults.loss);
        // Each loss delays the segment by one retransmission timeout. At 100%, no retransmission
        // would succeed, so the link counts as blocked and holds the segment instead.
        while loss < 1.0 && unit(mix64(drawn ^ tries)) < loss {
            latency += rto;
            rto = (rto * 2).min(MAX_RTO);
            tries += 1;
        }
        latency.max(TICK)
    }

    fn send(&mut self, pipe: u64, segment: Segment) {
        let Some(&Pipe { from, to, last_arrival, .. }) = self.pipes.get(&pipe) else { return };
        if self.silent.contains(&from) {
            return;
        }

        let sent = self.now();
        let departure = self.departure_time(sent, pipe, &segment);
        let at = (departure + self.sample_latency(from, to)).max(last_arrival);

        self.order += 1;
        if let Some(pipe) = self.pipes.get_mut(&pipe) {
            pipe.last_arrival = at;
            pipe.segments_sent += 1;
        }
        self.queue.push(Reverse(InFlight { at, order: self.order, sent, pipe, segment }));
    }

    /// Advances the time to `to` and delivers all due segments.
    ///
    /// Stops early and returns a receiving host if it has not been stepped up to `to`. The caller
    /// must step that host and call again.
    fn deliver_due(&mut self, to: Micros, hosts: &mut StepSet) -> Option<usize> {
        self.now = to;
        while let Some(Reverse(next)) = self.queue.peek().filter(|Reverse(next)| next.at <= to) {
            if let Some(host) = self.pipes.get(&next.pipe).map(|pipe| pipe.to) {
                if !hosts.current.contains(&host) {
                    return Some(host);
                }
                hosts.reached.push(host);
            }

            let Some(Reverse(flight)) = self.queue.pop() else { break };
            let Some(pipe) = self.pipes.get(&flight.pipe) else { continue };
            if self.is_blocked(pipe) {
                self.held.push(flight);
                continue;
            }

            self.steps += 1;
            // The length is not hashed, because signatures vary in length even for one key.
            self.trace = mix64(self.trace ^ flight.at.rotate_left(24) ^ flight.pipe);
            self.deliver(flight.pipe, flight.segment);
        }
        None
    }

    /// Schedules the segments held on recovered links for their next retransmission.
    pub fn release(&mut self) {
        self.flush_unlimited_links();
        let held = std::mem::take(&mut self.held);
        for mut flight in held {
            let Some(pipe) = self.pipes.get(&flight.pipe) else { continue };
            if self.is_blocked(pipe) {
                self.held.push(flight);
                continue;
            }

            let mut at = flight.sent;
            let mut rto = MIN_RTO;
            while at < self.now {
                at += rto;
                rto = (rto * 2).min(MAX_RTO);
            }

            let Some(pipe) = self.pipes.get_mut(&flight.pipe) else { continue };
            flight.at = (at + TICK).max(pipe.last_arrival);
            pipe.last_arrival = flight.at;
            self.queue.push(Reverse(flight));
        }
    }

    /// Acts as the receiver's kernel would on a segment of pipe `id`. Replies use the pipe `id ^
    /// 1`.
    fn deliver(&mut self, id: u64, segment: Segment) {
        let Some(pipe) = self.pipes.get_mut(&id) else { return };
        let to = pipe.to;
        let lost = pipe.forgotten && !matches!(segment, Segment::Reset);
        if self.silent.contains(&to) || lost {
            return;
        }

        match segment {
            Segment::Open(number) => match self.ports.get_mut(&number) {
                Some(port) if port.is_listening && port.host == to => {
                    pipe.is_established = true;
                    port.backlog.push_back(id);
                    wake(&mut port.waker);
                    self.send(id ^ 1, Segment::Opened);
                }
                _ => {
                    pipe.reader_dropped = true;
                    self.send(id ^ 1, Segment::Reset);
                }
            },
            Segment::Opened => {
                self.connecting.insert(id ^ 1, ConnectState::Open);
                wake(&mut pipe.reader);
            }
            Segment::Bytes(_) | Segment::End if pipe.reader_dropped => {
                self.send(id ^ 1, Segment::Reset);
                self.remove_if_closed(id);
            }
            Segment::Bytes(bytes) => {
                pipe.ready.extend(bytes);
                wake(&mut pipe.reader);
            }
            Segment::End => {
                pipe.closed = true;
                wake(&mut pipe.reader);
            }
            Segment::Reset => {
                if let Some(opening) = self.connecting.get_mut(&(id ^ 1)) {
                    *opening = ConnectState::Refused;
                }
                pipe.reset = true;
                wake(&mut pipe.reader);
                if let Some(back) = self.pipes.get_mut(&(id ^ 1)) {
                    back.reset = true;
                    wake(&mut back.writer);
                }
            }
        }
    }

    /// Removes a connection once both sides have dropped it.
    fn remove_if_closed(&mut self, id: u64) {
        let gone = |pipe: Option<&Pipe>| pipe.is_none_or(|pipe| pipe.reader_dropped);
        if gone(self.pipes.get(&id)) && gone(self.pipes.get(&(id ^ 1))) {
            self.pipes.remove(&id);
            self.pipes.remove(&(id ^ 1));
        }
    }
}

fn wake(waker: &mut Option<Waker>) {
    if let Some(waker) = waker.take() {
        waker.wake();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn total_loss_holds_segments_until_it_ends() {
        let mut net = SimNetwork::new(1);
        let mut hosts = StepSet { current: vec![0, 1], reached: Vec::new() };
        net.add_link(0, 1, PlannedLink { delay: TICK, jitter: 0, loss: 0.0 });
        net.listen(1, 80);
        let total_loss = LinkFaults { loss: 1.0, ..LinkFaults::default() };
        net.set_faults(&BTreeMap::from([((0, 1), total_loss)]));

        net.connect(0, "server:80").unwrap();
        net.deliver_due(60 * SECOND, &mut hosts);
        assert!(net.accept(80, Waker::noop()).is_none());

        net.set_faults(&BTreeMap::new());
        net.release();
        net.deliver_due(70 * SECOND, &mut hosts);
        assert!(net.accept(80, Waker::noop()).is_some());
    }
}
