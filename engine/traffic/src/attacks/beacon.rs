//! C2 beaconing. A compromised workstation makes small, periodic TLS connections to its controller,
//! and occasionally exchanges more data for a task.

use super::{ATTACKER_TTL, AttackContext, resolve_attacker};
use crate::Behaviour;
use crate::client::{Client, TlsParams};
use crate::distributions::{between, lognormal};
use crate::net::Network;
use domain::{Text, Timestamp};
use std::net::{IpAddr, SocketAddr};

/// Mean number of beacons between tasks.
const CALLS_PER_TASK: f64 = 45.0;

/// Picks the victim and its controller. The attack's intensity, normally 1, divides the `period`.
pub(super) fn plan(plan: &mut AttackContext<'_>, period: f64, jitter: f64) -> Box<dyn Behaviour> {
    let victim = plan.compromise_workstation();
    Box::new(Beacon {
        controller: plan.world.unused_address(&mut plan.rng),
        name: format!("cdn.{}", plan.attacker_domain()).into(),
        client: plan.client_on(victim),
        period: period / plan.intensity,
        jitter,
        cached_until: plan.start,
        tasks: 0,
        software: plan.rng.next_u64(),
    })
}

struct Beacon {
    client: Client,
    /// Seconds between beacons.
    period: f64,
    /// The largest deviation from the period, as a fraction of it.
    jitter: f64,
    controller: IpAddr,
    name: Text,
    /// The time at which the controller's name must be resolved again.
    cached_until: Timestamp,
    /// Exchanges remaining in the current task.
    tasks: u32,
    /// Determines the implant's TLS fingerprint (JA3).
    software: u64,
}

impl Behaviour for Beacon {
    /// Emits one connection: a small check-in, or one of a task's larger, rapid exchanges.
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let mut resolved = now;
        if now >= self.cached_until {
            self.cached_until = now.plus_secs(ATTACKER_TTL);
            resolved = resolve_attacker(&mut self.client, net, now, &self.name, self.controller);
        }
        let start = resolved.plus_secs(0.002);

        let rng = &mut self.client.rng;
        if self.tasks == 0 && rng.chance(1.0 / CALLS_PER_TASK) {
            self.tasks = between(rng, 3, 12) as u32;
        }
        let (up, down) = if self.tasks > 0 {
            (lognormal(rng, 9_000.0, 1.0) as u64, lognormal(rng, 3_000.0, 1.0) as u64)
        } else {
            (between(rng, 180, 240), between(rng, 140, 190))
        };

        // Unlike TLS 1.3, version 1.2 lets the sensor see that the certificate is not trusted.
        let mut tls = TlsParams::new(&self.name, up, down);
        tls.tls13 = false;
        tls.validation = "unable to get local issuer certificate";
        tls.software = self.software;
        self.client.tls(net, start, SocketAddr::new(self.controller, 443), tls);

        let rng = &mut self.client.rng;
        if self.tasks > 0 {
            self.tasks -= 1;
            return Some(now.plus_secs(rng.range(1.0, 4.0).min(self.period)));
        }
        Some(now.plus_secs(self.period * (1.0 + self.jitter * rng.range(-1.0, 1.0))))
    }
}
