//! Fleet-wide activity: ping monitoring, updates, backups and the agent installed on every
//! workstation.

use crate::Behaviour;
use crate::calendar::{at, day, hour_of_day, weekend};
use crate::client::{Client, Tls};
use crate::conn::Shape;
use crate::draw::{between, lognormal, pareto};
use crate::login::Login;
use crate::net::Net;
use crate::world::{Machine, Role};
use std::net::IpAddr;
use threat::entropy::Rng;
use threat::event::ConnState;
use threat::{Text, Timestamp};

/// Seconds between the agent's check-ins.
const CALL: f64 = 300.0;

/// Pings every machine in turn, once per round.
pub(super) struct Pulse {
    client: Client,
    /// Seconds per round.
    round: f64,
    turn: usize,
}

impl Pulse {
    pub(super) fn new(client: Client, round: f64) -> Self {
        Self { client, round, turn: 0 }
    }
}

/// Returns whether a workstation is on. Two in three are off at night.
fn is_on(desk: IpAddr, now: Timestamp) -> bool {
    let night = !(7.0..19.0).contains(&hour_of_day(now));
    !night || threat::Host::Ip(desk).hash64().is_multiple_of(3)
}

impl Behaviour for Pulse {
    fn wake(&mut self, now: Timestamp, net: &mut Net) -> Option<Timestamp> {
        let machines = &net.world.machines;
        let (machine, beat) =
            (&machines[self.turn % machines.len()], self.round / machines.len() as f64);
        self.turn += 1;
        let (to, rarely_off) = (machine.addr, machine.role != Role::Desk);
        let on = rarely_off || is_on(to, now);
        if to != self.client.addr {
            self.client.ping(net, now, to, 1, u64::from(on));
        }
        Some(now.plus_secs(beat * self.client.rng.range(0.98, 1.02)))
    }
}

/// A workstation agent that checks in with its vendor at a fixed interval, which is a benign
/// beacon. It occasionally asks the internal update server for updates.
pub(super) struct Agent {
    client: Client,
}

impl Agent {
    /// Index of the vendor's site, the same for all machines.
    const MAKER: usize = 17;

    pub(super) fn new(client: Client) -> Self {
        Self { client }
    }
}

impl Behaviour for Agent {
    fn wake(&mut self, now: Timestamp, net: &mut Net) -> Option<Timestamp> {
        if !is_on(self.client.addr, now) {
            return Some(now.plus_secs(CALL));
        }
        let begin = self.client.resolve(net, now, Self::MAKER);
        let site = &net.world.sites[Self::MAKER];
        let addr = site.addrs[0];
        let rng = &mut self.client.rng;
        let mut tls = Tls::of(&site.name, between(rng, 610, 640), between(rng, 200, 220));
        tls.software = 5;
        self.client.tls(net, begin, (addr, 443), tls);
        if self.client.rng.chance(0.1) {
            let updates = (net.world.the(Role::Deploy).addr, 8_530);
            let shape = Shape::new(1_900, between(&mut self.client.rng, 5_000, 20_000), 0.0);
            self.client.tcp(net, now, updates, Some("http"), ConnState::SF, shape);
        }
        Some(now.plus_secs(CALL * self.client.rng.range(0.97, 1.03)))
    }
}

/// A daily job in which one server visits all machines of certain roles in turn.
pub(super) struct Round {
    client: Client,
    kind: RoundKind,
    /// Machines not yet visited in this round.
    left: Vec<Machine>,
}

/// The kind of daily job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RoundKind {
    /// Workstations and servers are updated over lunch.
    Update,
    /// Workstations, file servers and domain controllers are backed up at night, followed by an
    /// off-site copy.
    Backup,
}

impl RoundKind {
    /// Returns the start hour and the duration in hours.
    const fn hours(self) -> (f64, f64) {
        match self {
            Self::Update => (12.4, 0.7),
            Self::Backup => (21.0, 4.0),
        }
    }

    const fn reaches(self, machine: &Machine) -> bool {
        match self {
            Self::Update => matches!(machine.role, Role::Desk) || machine.is_server(),
            Self::Backup => matches!(machine.role, Role::Desk | Role::Files | Role::Directory),
        }
    }
}

impl Round {
    pub(super) fn new(client: Client, kind: RoundKind) -> Self {
        Self { client, kind, left: Vec::new() }
    }

    fn update(&mut self, net: &mut Net, now: Timestamp, machine: &Machine) {
        let c = &mut self.client;
        let shape = Shape { turns: 20, idle: 8.0, ..Shape::new(26_000, 9_000, 0.0) };
        if machine.linux {
            let login = Login::keyed(&Text::const_new("deploy"), 35, 0x5eed_0000_cafe, shape);
            login.run(net, c, now, machine);
        } else {
            c.tcp(net, now, (machine.addr, 5_985), Some("http"), ConnState::SF, shape);
        }
        // The machine then downloads the packages itself.
        let own = Rng::new(c.rng.next_u64());
        let mut fetching = Client::new(own, machine.addr, machine.linux);
        let packages = pareto(&mut c.rng, 8e6, 1.2, 1e9) as u64;
        let shape = Shape { turns: 12, ..Shape::new(4_000, packages, 0.0) };
        let to = (c.addr, 8_530);
        fetching.tcp(net, now.plus_secs(3.0), to, Some("http"), ConnState::SF, shape);
    }

    fn back_up(&mut self, net: &mut Net, now: Timestamp, machine: &Machine) {
        let c = &mut self.client;
        let changed = pareto(&mut c.rng, 1e7, 1.1, 2e10) as u64;
        let shape = Shape { turns: 200, ..Shape::new(changed / 500, changed, 0.0) };
        c.tcp(net, now, (machine.addr, 445), Some("gssapi,smb,krb"), ConnState::SF, shape);
    }

    /// Uploads a backup to the same external site every night.
    fn leave_the_house(&mut self, net: &mut Net, now: Timestamp) {
        const STORE: usize = 21;
        let begin = self.client.resolve(net, now, STORE);
        let (to, name) = (net.world.sites[STORE].addrs[0], net.world.sites[STORE].name.clone());
        let bytes = lognormal(&mut self.client.rng, 4e9, 0.3) as u64;
        let mut tls = Tls::of(&name, bytes, 90_000);
        tls.shape.turns = 80;
        self.client.tls(net, begin, (to, 443), tls);
    }
}

impl Behaviour for Round {
    fn wake(&mut self, now: Timestamp, net: &mut Net) -> Option<Timestamp> {
        let (hour, lasts) = self.kind.hours();
        let Some(machine) = self.left.pop() else {
            let due = (hour_of_day(now) - hour).abs() < 0.01;
            if due && !(self.kind == RoundKind::Update && weekend(day(now))) {
                let own = self.client.addr;
                let reached = |m: &&Machine| m.addr != own && self.kind.reaches(m);
                self.left = net.world.machines.iter().filter(reached).cloned().collect();
                return Some(now.plus_secs(60.0));
            }
            let today = at(day(now), hour);
            return Some(if today > now { today } else { at(day(now) + 1, hour) });
        };
        match self.kind {
            RoundKind::Update => self.update(net, now, &machine),
            RoundKind::Backup => self.back_up(net, now, &machine),
        }
        if self.left.is_empty() && self.kind == RoundKind::Backup {
            self.leave_the_house(net, now.plus_secs(60.0));
        }
        let all = net.world.machines.len() as f64;
        Some(now.plus_secs(lasts * 3_600.0 / all * self.client.rng.range(0.6, 1.4)))
    }
}

/// A periodic health check: from a load balancer to its backend, from an external monitor to the
/// website, or from the monitoring server to a SaaS service.
pub(super) struct Health {
    client: Client,
    to: (IpAddr, u16),
    every: f64,
}

impl Health {
    pub(super) fn new(client: Client, to: (IpAddr, u16), every: f64) -> Self {
        Self { client, to, every }
    }
}

impl Behaviour for Health {
    fn wake(&mut self, now: Timestamp, net: &mut Net) -> Option<Timestamp> {
        let shape = Shape::new(95, between(&mut self.client.rng, 180, 184), 0.0);
        let service = (self.to.1 == 80).then_some("http");
        self.client.tcp(net, now, self.to, service, ConnState::SF, shape);
        Some(now.plus_secs(self.every * self.client.rng.range(0.99, 1.01)))
    }
}
