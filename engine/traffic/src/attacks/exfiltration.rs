//! Exfiltration to a previously unseen host, in a few large uploads or many small ones over hours.

use super::{AttackContext, Behaviours, attacker_domain, host};
use crate::Behaviour;
use crate::client::{Client, TlsParams};
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal};
use crate::label::Label;
use crate::net::Network;
use crate::record::{QType, RCode};
use domain::{Text, Timestamp};
use std::net::IpAddr;

pub(super) fn plan(plan: &mut AttackContext<'_>, slow: bool, label: &mut Label) -> Behaviours {
    let (victim, _) = plan.victim();
    label.actors.push(host(victim.addr));
    // Number of uploads, median size in bytes, and median gap in seconds.
    let (chunks, bytes, gap) = if slow {
        (between(&mut plan.rng, 60, 160), 4e6, 150.0)
    } else {
        (between(&mut plan.rng, 3, 8), 2.2e8, 45.0)
    };
    let client = plan.client_on(&victim);
    let upload = Upload::new(
        client,
        plan.end,
        (chunks as u32, bytes * plan.intensity, gap),
        plan.world.unused_address(&mut plan.rng),
        Text::from(format!("files.{}", attacker_domain(plan))),
    );
    vec![(plan.start, Box::new(upload))]
}

/// A series of uploads. The insider campaign also ends with one.
pub(super) struct Upload {
    client: Client,
    end: Timestamp,
    chunks: u32,
    bytes: f64,
    gap: f64,
    to: IpAddr,
    name: Text,
    resolved: bool,
}

impl Upload {
    pub(super) fn new(
        client: Client,
        end: Timestamp,
        (chunks, bytes, gap): (u32, f64, f64),
        to: IpAddr,
        name: Text,
    ) -> Self {
        Self { client, end, chunks, bytes, gap, to, name, resolved: false }
    }
}

impl Behaviour for Upload {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if now >= self.end || self.chunks == 0 {
            return None;
        }
        self.chunks -= 1;
        let c = &mut self.client;
        let mut start = now;
        if !self.resolved {
            self.resolved = true;
            let server = net.world.resolver();
            let rtt = c.rtt(server) + lognormal(&mut c.rng, 0.03, 0.4);
            let answer = (RCode::NoError, vec![Text::from(self.to.to_string())], 300.0);
            start = c.dns(net, now, server, (self.name.clone(), QType::A), answer, Some(rtt));
        }
        let up = lognormal(&mut c.rng, self.bytes, 0.5) as u64;
        let mut tls = TlsParams::new(&self.name, up, between(&mut c.rng, 900, 6_000));
        tls.software = 9;
        tls.shape = FlowShape { turns: between(&mut c.rng, 2, 9), ..tls.shape };
        let done = c.tls(net, start, (self.to, 443), tls);
        Some(done.plus_secs(lognormal(&mut c.rng, self.gap, 0.6)))
    }
}
