//! C2 beaconing. A compromised workstation makes small, periodic TLS connections to its controller,
//! and occasionally exchanges more data for a task.

use super::{AttackContext, Behaviours, attacker_domain, host};
use crate::Behaviour;
use crate::client::{Client, TlsParams};
use crate::distributions::{between, lognormal};
use crate::label::Label;
use crate::net::Network;
use crate::record::{QType, RCode};
use domain::{Text, Timestamp};
use std::net::IpAddr;

/// Mean number of beacons between tasks.
const CALLS_PER_TASK: f64 = 45.0;
/// DNS TTL of the controller's address, in seconds.
const TTL: f64 = 300.0;

pub(super) fn plan(
    plan: &mut AttackContext<'_>,
    period: f64,
    jitter: f64,
    label: &mut Label,
) -> Behaviours {
    let (victim, _) = plan.victim();
    label.actors.push(host(victim.addr));
    let controller = plan.world.unused_address(&mut plan.rng);
    let name = Text::from(format!("cdn.{}", attacker_domain(plan)));
    let beacon = Beacon {
        client: plan.client_on(&victim),
        end: plan.end,
        period: period / plan.intensity,
        jitter,
        controller,
        name,
        cached_until: plan.start,
        tasks: 0,
        software: plan.rng.next_u64(),
    };
    vec![(plan.start, Box::new(beacon))]
}

struct Beacon {
    client: Client,
    end: Timestamp,
    period: f64,
    jitter: f64,
    controller: IpAddr,
    name: Text,
    cached_until: Timestamp,
    /// Exchanges remaining in the current task.
    tasks: u32,
    software: u64,
}

impl Beacon {
    fn resolve(&mut self, net: &mut Network, now: Timestamp) -> Timestamp {
        if now < self.cached_until {
            return now;
        }
        self.cached_until = now.plus_secs(TTL);
        let server = net.world.resolver();
        let c = &mut self.client;
        let rtt = c.rtt(server) + lognormal(&mut c.rng, 0.03, 0.4);
        let answer = (RCode::NoError, vec![Text::from(self.controller.to_string())], TTL);
        c.dns(net, now, server, (self.name.clone(), QType::A), answer, Some(rtt))
    }
}

impl Behaviour for Beacon {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if now >= self.end {
            return None;
        }
        let start = self.resolve(net, now).plus_secs(0.002);
        let rng = &mut self.client.rng;
        if self.tasks == 0 && rng.chance(1.0 / CALLS_PER_TASK) {
            self.tasks = between(rng, 3, 12) as u32;
        }
        let (up, down) = if self.tasks > 0 {
            (lognormal(rng, 9_000.0, 1.0) as u64, lognormal(rng, 3_000.0, 1.0) as u64)
        } else {
            (between(rng, 180, 240), between(rng, 140, 190))
        };
        let mut tls = TlsParams::new(&self.name, up, down);
        tls.tls13 = false;
        tls.validation = "unable to get local issuer certificate";
        tls.software = self.software;
        self.client.tls(net, start, (self.controller, 443), tls);
        let rng = &mut self.client.rng;
        if self.tasks > 0 {
            self.tasks -= 1;
            return Some(now.plus_secs(rng.range(1.0, 4.0).min(self.period)));
        }
        Some(now.plus_secs(self.period * (1.0 + self.jitter * rng.range(-1.0, 1.0))))
    }
}
