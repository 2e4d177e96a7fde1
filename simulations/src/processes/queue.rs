//! The network model of the process world: a queue that decides whether and when each packet
//! arrives. It has no clock and does no I/O; [`super::emulator`] drives it.
//!
//! The fate of the n-th packet on a link derives from the seed, the link and n. Packets on a link
//! stay in order unless a fault reorders them. A duplicate arrives late.
//!
//! A *cut* link drops its packets, and a *clogged* one holds them until the fault ends.

use super::tcp::{FilterResult, Firewall, corrupt};
use crate::plan::{MILLI, Micros, PlannedLink, SECOND, unit};
use crate::schedule::LinkFaults;
use domain::entropy::mix64;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Maximum packets in flight on all links. This is more than even high-latency links hold.
const MAX_IN_FLIGHT: usize = 65_536;

/// Maximum packets held by a clogged link. Further ones are dropped.
const MAX_HELD: usize = 4_096;

/// Maximum queueing delay on a bandwidth-limited link. Further packets are dropped.
const MAX_QUEUE_DELAY: Micros = SECOND;

const MAX_REORDER_DELAY: Micros = 20 * MILLI;

/// Arbitrary IDs that give each purpose its own random numbers from the run's seed.
const JITTER_STREAM: u64 = 1;
const LOSS_STREAM: u64 = 2;
const DUPLICATE_STREAM: u64 = 3;
const CORRUPT_STREAM: u64 = 4;
const REORDER_STREAM: u64 = 6;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct InFlight {
    at: Micros,
    order: u64,
    from: usize,
    to: usize,
    packet: Vec<u8>,
}

/// The packets in flight on all links.
#[derive(Debug)]
pub struct PacketQueue {
    endpoints: usize,
    seed: u64,
    /// This and the other vectors by link are indexed by `from * endpoints + to`.
    links: Vec<PlannedLink>,
    faults: Vec<LinkFaults>,
    sent: Vec<u64>,
    /// Arrival time of the last packet, by link.
    last: Vec<Micros>,
    /// The time until which each bandwidth-limited link is busy.
    busy_until: Vec<Micros>,
    in_flight: BinaryHeap<Reverse<InFlight>>,
    /// The packets that wait on clogged links.
    held: Vec<InFlight>,
    pub firewall: Firewall,
    /// Numbers the packets, to break ties between equal arrival times.
    order: u64,
    delivered: u64,
}

impl PacketQueue {
    /// Creates a full mesh of `endpoints`, with the link properties given by `base_link`.
    pub fn new(
        endpoints: usize,
        seed: u64,
        base_link: impl Fn(usize, usize) -> PlannedLink,
    ) -> Self {
        let pairs = (0..endpoints * endpoints).map(|at| (at / endpoints, at % endpoints));
        Self {
            endpoints,
            seed,
            links: pairs.map(|(from, to)| base_link(from, to)).collect(),
            faults: vec![LinkFaults::default(); endpoints * endpoints],
            sent: vec![0; endpoints * endpoints],
            last: vec![0; endpoints * endpoints],
            busy_until: vec![0; endpoints * endpoints],
            in_flight: BinaryHeap::new(),
            held: Vec::new(),
            firewall: Firewall::default(),
            order: 0,
            delivered: 0,
        }
    }

    pub const fn endpoints(&self) -> usize {
        self.endpoints
    }

    pub const fn delivered(&self) -> u64 {
        self.delivered
    }

    /// Enqueues a packet and applies its link's faults.
    pub fn send(&mut self, now: Micros, from: usize, to: usize, mut packet: Vec<u8>) {
        let link = from * self.endpoints + to;
        let number = self.sent[link];
        self.sent[link] += 1;
        let base_link = self.links[link];
        let fault = self.faults[link];

        let seed = self.seed;
        let draw = |stream: u64| mix64(mix64(mix64(seed ^ stream) ^ link as u64) ^ number);
        let happens =
            |stream: u64, probability: f64| probability > 0.0 && unit(draw(stream)) < probability;

        let lost = happens(LOSS_STREAM, base_link.loss.max(fault.loss));
        if fault.cut || lost || self.in_flight.len() >= MAX_IN_FLIGHT {
            return;
        }

        match self.firewall.filter(from, to, &mut packet) {
            FilterResult::Pass => {}
            FilterResult::Drop => return,
            FilterResult::Reset => {
                self.order += 1;
                let at = now + base_link.delay;
                let reset = InFlight { at, order: self.order, from: to, to: from, packet };
                self.in_flight.push(Reverse(reset));
                return;
            }
        }
        if happens(CORRUPT_STREAM, fault.corrupt) {
            corrupt(&mut packet, draw(CORRUPT_STREAM + 1));
        }

        let Some(departure) = self.departure_time(now, link, packet.len()) else { return };
        let drawn = draw(JITTER_STREAM);
        let at = departure + base_link.delay + drawn % (base_link.jitter + 1) + fault.extra_delay;
        let mut at = at.max(self.last[link]);
        self.last[link] = at;
        if happens(REORDER_STREAM, fault.reorder) {
            at += MILLI + draw(REORDER_STREAM + 1) % MAX_REORDER_DELAY;
        }

        self.order += 1;
        let in_flight = InFlight { at, order: self.order, from, to, packet };
        if fault.clogged {
            let held = self.held.iter().filter(|held| held.from == from && held.to == to);
            if held.count() < MAX_HELD {
                self.held.push(in_flight);
            }
            return;
        }

        if happens(DUPLICATE_STREAM, fault.duplicate) {
            self.order += 1;
            let at = at + MILLI + drawn % (50 * MILLI);
            let again =
                InFlight { at, order: self.order, packet: in_flight.packet.clone(), ..in_flight };
            self.in_flight.push(Reverse(again));
        }
        self.in_flight.push(Reverse(in_flight));
    }

    /// Reserves the link for a packet and returns the time at which its transmission completes, or
    /// `None` if the link's buffer is full.
    fn departure_time(&mut self, now: Micros, link: usize, bytes: usize) -> Option<Micros> {
        let Some(kbit) = self.faults[link].kbit else { return Some(now) };
        let free = self.busy_until[link].max(now);
        if free > now + MAX_QUEUE_DELAY {
            return None;
        }
        // Bits divided by kbit/s are milliseconds.
        self.busy_until[link] = free + bytes as Micros * 8 * MILLI / kbit;
        Some(self.busy_until[link])
    }

    /// Returns the next packet that is due by `now`, with its destination.
    pub fn pop_arrived(&mut self, now: Micros) -> Option<(usize, Vec<u8>)> {
        while self.in_flight.peek().is_some_and(|Reverse(next)| next.at <= now) {
            let Reverse(next) = self.in_flight.pop()?;
            // Packets in flight on a link that has been cut are lost.
            if !self.faults[next.from * self.endpoints + next.to].cut {
                self.delivered += 1;
                return Some((next.to, next.packet));
            }
        }
        None
    }

    pub fn next_arrival(&self) -> Option<Micros> {
        self.in_flight.peek().map(|Reverse(next)| next.at)
    }

    /// Sets the faults of every link, and releases the packets held by links that are no longer
    /// clogged.
    pub fn set_faults(&mut self, now: Micros, fault: impl Fn(usize, usize) -> LinkFaults) {
        for at in 0..self.faults.len() {
            self.faults[at] = fault(at / self.endpoints, at % self.endpoints);
        }

        for held in std::mem::take(&mut self.held) {
            if self.faults[held.from * self.endpoints + held.to].clogged {
                self.held.push(held);
            } else {
                let at = held.at.max(now);
                self.in_flight.push(Reverse(InFlight { at, ..held }));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINK: PlannedLink = PlannedLink { delay: 10 * MILLI, jitter: 0, loss: 0.0 };

    fn arrivals(queue: &mut PacketQueue, until: Micros) -> Vec<(Micros, usize, u8)> {
        let mut all = Vec::new();
        while let Some(at) = queue.next_arrival().filter(|at| *at <= until) {
            while let Some((to, packet)) = queue.pop_arrived(at) {
                all.push((at, to, packet[0]));
            }
        }
        all
    }

    fn run(seed: u64, base_link: PlannedLink, fault: LinkFaults) -> Vec<(Micros, usize, u8)> {
        let mut queue = PacketQueue::new(3, seed, |_, _| base_link);
        queue.set_faults(
            0,
            |from, to| if (from, to) == (0, 1) { fault } else { LinkFaults::default() },
        );
        for n in 0..200 {
            queue.send(u64::from(n) * MILLI, 0, 1, vec![n]);
        }
        arrivals(&mut queue, Micros::MAX)
    }

    #[test]
    fn packets_are_delayed_and_stay_in_order() {
        let all = run(1, PlannedLink { jitter: 9 * MILLI, ..LINK }, LinkFaults::default());
        assert_eq!(all.len(), 200);
        assert!(all.iter().enumerate().all(|(n, (_, to, byte))| (*to, *byte) == (1, n as u8)));
        let late = |(at, _, n): &(Micros, usize, u8)| at - u64::from(*n) * MILLI;
        assert!(all.iter().all(|a| (10 * MILLI..=19 * MILLI).contains(&late(a))));
        assert!(all.iter().any(|a| late(a) > 14 * MILLI), "there is jitter");
        let slow = run(1, LINK, LinkFaults { extra_delay: 5 * MILLI, ..LinkFaults::default() });
        assert!(slow.iter().all(|a| late(a) == 15 * MILLI));
    }

    #[test]
    fn loss_and_duplication_derive_from_seed() {
        let lossy = LinkFaults { loss: 0.3, ..LinkFaults::default() };
        let lost = run(7, LINK, lossy);
        assert!((100..180).contains(&lost.len()), "{}", lost.len());
        assert_eq!(lost, run(7, LINK, lossy));
        assert_ne!(lost, run(8, LINK, lossy));
        let twice = run(7, LINK, LinkFaults { duplicate: 0.5, ..LinkFaults::default() });
        assert!((270..330).contains(&twice.len()), "{}", twice.len());
        let order: Vec<u8> = twice.iter().map(|a| a.2).collect();
        assert!(!order.is_sorted(), "duplicates arrive late");
    }

    #[test]
    fn reordering_loses_no_packets() {
        let all = run(7, LINK, LinkFaults { reorder: 0.2, ..LinkFaults::default() });
        let late = |(at, _, n): &(Micros, usize, u8)| at - u64::from(*n) * MILLI;
        assert_eq!(all.len(), 200);
        let overtaken = all.iter().filter(|a| late(a) > 10 * MILLI).count();
        assert!((20..60).contains(&overtaken), "{overtaken}");
        assert!(all.iter().all(|a| late(a) < 11 * MILLI + MAX_REORDER_DELAY));
        assert!(!all.iter().map(|a| a.2).is_sorted());
    }

    #[test]
    fn bandwidth_limit_paces_packets_and_drops_overflow() {
        let mut queue = PacketQueue::new(2, 1, |_, _| LINK);
        queue.set_faults(0, |_, _| LinkFaults { kbit: Some(80), ..LinkFaults::default() });
        // Each packet takes 100 ms, so eleven fit within the one-second buffer.
        for n in 0..20 {
            queue.send(0, 0, 1, vec![n; 1_000]);
        }
        let all = arrivals(&mut queue, Micros::MAX);
        let expected = (0..11).map(|n| ((u64::from(n) + 1) * 100 * MILLI + 10 * MILLI, 1, n));
        assert_eq!(all, expected.collect::<Vec<_>>());
        queue.set_faults(2 * SECOND, |_, _| LinkFaults::default());
        queue.send(2 * SECOND, 0, 1, vec![20; 1_000]);
        assert_eq!(arrivals(&mut queue, Micros::MAX), [(2_010 * MILLI, 1, 20)]);
    }

    #[test]
    fn cut_is_directional_and_drops_packets_in_flight() {
        let cut = LinkFaults { cut: true, ..LinkFaults::default() };
        let mut queue = PacketQueue::new(2, 1, |_, _| LINK);
        queue.send(0, 0, 1, vec![1]);
        queue.set_faults(5 * MILLI, |from, _| if from == 0 { cut } else { LinkFaults::default() });
        queue.send(6 * MILLI, 0, 1, vec![2]);
        queue.send(6 * MILLI, 1, 0, vec![3]);
        assert_eq!(arrivals(&mut queue, Micros::MAX), [(16 * MILLI, 0, 3)]);
        queue.set_faults(20 * MILLI, |_, _| LinkFaults::default());
        queue.send(20 * MILLI, 0, 1, vec![4]);
        assert_eq!(arrivals(&mut queue, Micros::MAX), [(30 * MILLI, 1, 4)]);
        assert_eq!(queue.delivered(), 2);
    }

    #[test]
    fn clogged_link_releases_bounded_backlog_in_order() {
        let clogged = LinkFaults { clogged: true, ..LinkFaults::default() };
        let mut queue = PacketQueue::new(2, 1, |_, _| LINK);
        queue.set_faults(0, |_, _| clogged);
        for n in 0..MAX_HELD + 10 {
            queue.send(n as u64, 0, 1, vec![(n % 251) as u8]);
        }
        assert!(arrivals(&mut queue, Micros::MAX).is_empty());
        queue.set_faults(90 * MILLI, |_, _| LinkFaults::default());
        let all = arrivals(&mut queue, Micros::MAX);
        assert_eq!(all.len(), MAX_HELD);
        assert!(all.iter().enumerate().all(|(n, a)| *a == (90 * MILLI, 1, (n % 251) as u8)));
    }
}
