//! A user's office traffic: the morning logon, directory and file servers, mail, intranet and
//! printing.
//!
//! A `FlowShape` gives a connection's bytes up and down, its `turns` (request-response exchanges)
//! and its `idle` seconds.

use crate::Behaviour;
use crate::client::{Client, DnsAnswer, HttpRequest, TlsParams};
use crate::conn::{FlowShape, typical_end_state};
use crate::distributions::{between, lognormal, pareto};
use crate::names::CORP;
use crate::net::Network;
use crate::record::QType;
use crate::world::Role;
use domain::event::ConnState;
use domain::{Text, Timestamp};
use std::net::SocketAddr;

/// Mean seconds between one user's actions at scale 1.
const GAP: f64 = 75.0;

/// One user's office applications.
pub(super) struct Office {
    pub client: Client,
    pub person: usize,
    /// The user's activity relative to normal. Pauses are divided by it.
    pub scale: f64,
}

impl Office {
    /// Emits a domain logon: DC discovery, Kerberos tickets, LDAP and group policies.
    fn log_on(&mut self, net: &mut Network, at: Timestamp) {
        let client = &mut self.client;
        let dc = net.world.first_with_role(Role::Directory);
        let dc_name = Text::from(format!("{}.{CORP}", dc.name));
        let dc = dc.addr;

        let query = Text::from(format!("_ldap._tcp.dc._msdcs.{CORP}"));
        let answer = DnsAnswer::found(vec![dc_name], 600.0);
        let rtt = client.rtt(dc);
        let mut now = client.dns(net, at, query, QType::Srv, answer, rtt);

        for delay in [0.004, 0.002] {
            let up = between(&mut client.rng, 220, 1_700);
            let down = between(&mut client.rng, 240, 1_800);
            let shape = FlowShape::new(up, down);
            now = client.complete_tcp(
                net,
                now.plus_secs(delay),
                SocketAddr::new(dc, 88),
                "krb_tcp",
                shape,
            );
        }

        let shape = FlowShape { turns: 5, ..FlowShape::new(2_100, 6_900) };
        let now = client.complete_tcp(net, now, SocketAddr::new(dc, 389), "ldap_tcp", shape);
        let policies = FlowShape { turns: 24, idle: 11.0, ..FlowShape::new(9_800, 61_000) };
        client.complete_tcp(
            net,
            now.plus_secs(0.01),
            SocketAddr::new(dc, 445),
            "gssapi,smb,krb",
            policies,
        );
    }

    fn files(&mut self, net: &mut Network, at: Timestamp) {
        let servers: Vec<_> =
            net.world.with_role(Role::Files).map(|machine| machine.addr).collect();
        let client = &mut self.client;
        // Each user has a home file server, and sometimes uses the other one.
        let home = self.person % servers.len();
        let at_server = if client.rng.chance(0.9) { home } else { client.rng.below(servers.len()) };

        let read = pareto(&mut client.rng, 8_000.0, 1.05, 8e8) as u64;
        let written = if client.rng.chance(0.35) {
            pareto(&mut client.rng, 6_000.0, 1.1, 2e8) as u64
        } else {
            between(&mut client.rng, 1_500, 4_000)
        };
        let turns = between(&mut client.rng, 8, 60);
        let idle = lognormal(&mut client.rng, 25.0, 1.0).min(900.0);
        let shape = FlowShape { turns, idle, ..FlowShape::new(written, read) };

        let state = typical_end_state(&mut client.rng);
        client.tcp(
            net,
            at,
            SocketAddr::new(servers[at_server], 445),
            Some("gssapi,smb,krb"),
            state,
            shape,
        );
    }

    /// Emits a sent message (SMTPS), or a poll of the mailbox (IMAPS) that may fetch one.
    fn mail(&mut self, net: &mut Network, at: Timestamp) {
        let mail = net.world.first_with_role(Role::Mail);
        let addr = mail.addr;
        let name = Text::from(format!("{}.{CORP}", mail.name));

        let client = &mut self.client;
        let sends = client.rng.chance(0.12);
        let size = pareto(&mut client.rng, 3_000.0, 1.15, 2.4e7) as u64;
        let (up, down) = if sends {
            (size, 700)
        } else {
            (450, if client.rng.chance(0.4) { size } else { 900 })
        };

        let mut tls = TlsParams::new(&name, up, down);
        // An arbitrary ID, which gives the mail client a TLS fingerprint (JA3) of its own.
        tls.software = 2;
        tls.resumed = client.rng.chance(0.7);
        tls.shape.turns = between(&mut client.rng, 4, 12);
        client.tls(net, at, SocketAddr::new(addr, if sends { 465 } else { 993 }), tls);
    }

    fn intranet(&mut self, net: &mut Network, at: Timestamp) {
        let web = net.world.first_with_role(Role::Web).addr;
        let client = &mut self.client;
        let host = Text::from(format!("intranet.{CORP}"));
        let uri = format!("/wiki/page/{}", between(&mut client.rng, 1, 800));
        let down = lognormal(&mut client.rng, 14_000.0, 0.9) as u64;
        let request = HttpRequest::new(&host, uri, client.agent(), down, "text/html");
        client.http(net, at, SocketAddr::new(web, 80), request);
    }

    fn print(&mut self, net: &mut Network, at: Timestamp) {
        let client = &mut self.client;
        let printers: Vec<_> =
            net.world.with_role(Role::Printer).map(|machine| machine.addr).collect();
        let Some(&printer) = printers.get(self.person % printers.len().max(1)) else { return };
        let job = pareto(&mut client.rng, 60_000.0, 1.1, 6e7) as u64;
        let shape =
            FlowShape { idle: 3.0, ..FlowShape::new(job, between(&mut client.rng, 0, 200)) };
        client.tcp(net, at, SocketAddr::new(printer, 9_100), None, ConnState::SF, shape);
    }
}

impl Behaviour for Office {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let schedule = &net.world.people[self.person].schedule;
        if !schedule.is_active(now) {
            return Some(schedule.next_active(now).plus_secs(self.client.rng.exponential(120.0)));
        }

        // A logon is most likely in the first 400 seconds of the working day.
        if schedule.just_started(now, 400.0) && self.client.rng.chance(0.6) {
            self.log_on(net, now);
        } else {
            match self.client.rng.below(100) {
                0..38 => self.files(net, now),
                38..66 => self.mail(net, now),
                66..90 => self.intranet(net, now),
                90..94 => self.log_on(net, now),
                _ => self.print(net, now),
            }
        }

        let gap = self.client.rng.exponential(GAP / self.scale);
        Some(now.plus_secs(gap.max(0.02)))
    }
}
