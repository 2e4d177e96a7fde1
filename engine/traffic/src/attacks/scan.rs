//! Port scans: vertical (many ports of one machine), horizontal (one port across subnets) and slow.

use super::{AttackContext, Behaviours, host};
use crate::Behaviour;
use crate::client::Client;
use crate::conn::half_open;
use crate::distributions::one_of;
use crate::label::Label;
use crate::net::Network;
use crate::scenario::campaign::ScanShape;
use crate::world::Machine;
use domain::Timestamp;
use domain::event::{ConnState, Protocol};
use std::net::IpAddr;

/// The ports that scanners try first, in order of likelihood.
const COMMON_PORTS: [u16; 24] = [
    80, 23, 443, 21, 22, 25, 3389, 110, 445, 139, 143, 53, 135, 3306, 8080, 1723, 111, 995, 993,
    5900, 1025, 587, 8888, 5432,
];
/// Ports commonly swept across a subnet.
const SWEEP_PORTS: [u16; 6] = [445, 22, 3389, 80, 5985, 1433];

pub(super) fn plan(
    plan: &mut AttackContext<'_>,
    shape: ScanShape,
    label: &mut Label,
) -> Behaviours {
    let (victim, _) = plan.victim();
    // A vertical scan may come from outside. Sweeps always come from inside.
    let outside = shape == ScanShape::Vertical && plan.rng.chance(0.4);
    let addr = if outside { plan.world.unused_address(&mut plan.rng) } else { victim.addr };
    label.actors.push(host(addr));
    let (probes, gap) = match shape {
        ScanShape::Vertical => (vertical(plan), 0.06),
        ScanShape::Horizontal => (horizontal(plan, addr), 0.12),
        ScanShape::Slow => (slow(plan, addr), 25.0),
    };
    let client = plan.client(addr, true);
    let (end, gap) = (plan.end, gap / plan.intensity);
    let scan = Scan { client, end, gap, probes, position: 0, filtered: outside };
    vec![(plan.start, Box::new(scan))]
}

/// Returns probes for about a thousand ports of one server: the common ports first, each group
/// shuffled.
fn vertical(plan: &mut AttackContext<'_>) -> Vec<(IpAddr, u16)> {
    let target = plan.world.random_machine(&mut plan.rng, Machine::is_server).addr;
    let mut rest: Vec<u16> = (1..=1_024u16).filter(|p| !COMMON_PORTS.contains(p)).collect();
    plan.rng.shuffle(&mut rest);
    let mut ports = COMMON_PORTS;
    plan.rng.shuffle(&mut ports);
    ports.into_iter().chain(rest).map(|port| (target, port)).collect()
}

/// Returns probes for one port on every address of two subnets, in address order.
fn horizontal(plan: &mut AttackContext<'_>, own: IpAddr) -> Vec<(IpAddr, u16)> {
    let first = one_of(&mut plan.rng, &SWEEP_PORTS);
    let mut probes = Vec::new();
    for subnet in [0u8, 32] {
        for i in 1..=254u8 {
            let addr = IpAddr::from([10, 20, subnet, i]);
            if addr != own {
                probes.push((addr, first));
            }
        }
    }
    probes
}

/// Returns probes for a few ports of the known machines, in random order.
fn slow(plan: &mut AttackContext<'_>, own: IpAddr) -> Vec<(IpAddr, u16)> {
    let mut probes: Vec<(IpAddr, u16)> = Vec::new();
    for machine in plan.world.machines.iter().filter(|m| m.addr != own).take(1_000) {
        probes.extend(SWEEP_PORTS.iter().map(|&port| (machine.addr, port)));
    }
    plan.rng.shuffle(&mut probes);
    probes
}

struct Scan {
    client: Client,
    end: Timestamp,
    gap: f64,
    probes: Vec<(IpAddr, u16)>,
    position: usize,
    /// Whether a firewall drops probes to closed ports.
    filtered: bool,
}

impl Behaviour for Scan {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let &to = self.probes.get(self.position)?;
        if now >= self.end {
            return None;
        }
        self.position += 1;
        let c = &mut self.client;
        match net.world.by_addr(to.0).map(|m| m.open_ports().contains(&to.1)) {
            Some(true) => {
                let id = c.connect(to, Protocol::Tcp);
                let rtt = c.rtt(to.0);
                c.emit_conn(net, now, half_open(id, rtt));
            }
            Some(false) if !self.filtered || c.rng.chance(0.03) => {
                c.attempt(net, now, to, ConnState::REJ);
            }
            _ => c.attempt(net, now, to, ConnState::S0),
        }
        Some(now.plus_secs(self.client.rng.exponential(self.gap)))
    }
}
