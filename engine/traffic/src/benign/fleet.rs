//! Fleet-wide activity: ping monitoring, updates, backups and the agent installed on every
//! workstation.
//!
//! A `FlowShape` starts with the bytes sent and received. Port 8530 is that of WSUS.

use crate::Behaviour;
use crate::calendar::{at, day, hour_of_day, is_weekend};
use crate::client::{Client, TlsParams};
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal, pareto};
use crate::login::Login;
use crate::net::Network;
use crate::world::{Machine, Role};
use domain::entropy::Rng;
use domain::event::ConnState;
use domain::{Text, Timestamp};
use std::net::{IpAddr, SocketAddr};

/// Seconds between the agent's check-ins.
const CHECK_IN_INTERVAL: f64 = 300.0;

/// Pings every machine in turn, once per round.
pub(super) struct PingSweep {
    client: Client,
    /// Seconds per round.
    round: f64,
    turn: usize,
}

impl PingSweep {
    pub(super) fn new(client: Client, round: f64) -> Self {
        Self { client, round, turn: 0 }
    }
}

/// Returns whether a workstation is on. Two in three are off at night.
pub(super) fn is_on(desk: IpAddr, now: Timestamp) -> bool {
    let night = !(7.0..19.0).contains(&hour_of_day(now));
    !night || domain::Host::Ip(desk).hash64().is_multiple_of(3)
}

impl Behaviour for PingSweep {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let machines = &net.world.machines;
        let machine = &machines[self.turn % machines.len()];
        let interval = self.round / machines.len() as f64;
        self.turn += 1;

        let to = machine.addr;
        let on = machine.role != Role::Desk || is_on(to, now);
        if to != self.client.addr {
            // One echo request, which only a running machine answers.
            self.client.ping(net, now, to, 1, u64::from(on));
        }
        Some(now.plus_secs(interval * self.client.rng.range(0.98, 1.02)))
    }
}

/// A workstation agent that checks in with its vendor at a fixed interval, which is a benign
/// beacon. It occasionally asks the internal update server for updates.
pub(super) struct Agent {
    pub client: Client,
}

/// Index of the agent vendor's site, the same for all machines.
const VENDOR_SITE: usize = 17;

impl Behaviour for Agent {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if !is_on(self.client.addr, now) {
            return Some(now.plus_secs(CHECK_IN_INTERVAL));
        }

        let (start, addr, name) = self.client.resolve_site(net, now, VENDOR_SITE);
        let rng = &mut self.client.rng;
        let mut tls = TlsParams::new(&name, between(rng, 610, 640), between(rng, 200, 220));
        // An arbitrary ID, which gives the agent a TLS fingerprint (JA3) of its own.
        tls.software = 5;
        self.client.tls(net, start, SocketAddr::new(addr, 443), tls);

        if self.client.rng.chance(0.1) {
            let updates = SocketAddr::new(net.world.first_with_role(Role::Deploy).addr, 8_530);
            let shape = FlowShape::new(1_900, between(&mut self.client.rng, 5_000, 20_000));
            self.client.complete_tcp(net, now, updates, "http", shape);
        }
        Some(now.plus_secs(CHECK_IN_INTERVAL * self.client.rng.range(0.97, 1.03)))
    }
}

/// A daily job in which one server visits all machines of certain roles in turn.
pub(super) struct DailyJob {
    client: Client,
    kind: JobKind,
    /// Machines not yet visited in this round.
    remaining: Vec<Machine>,
}

/// The kind of daily job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum JobKind {
    /// Workstations and servers are updated over lunch.
    Update,
    /// Workstations, file servers and domain controllers are backed up at night, followed by an
    /// off-site copy.
    Backup,
}

impl JobKind {
    const fn start_hour(self) -> f64 {
        match self {
            Self::Update => 12.4,
            Self::Backup => 21.0,
        }
    }

    const fn duration_hours(self) -> f64 {
        match self {
            Self::Update => 0.7,
            Self::Backup => 4.0,
        }
    }

    const fn applies_to(self, machine: &Machine) -> bool {
        match self {
            Self::Update => matches!(machine.role, Role::Desk) || machine.is_server(),
            Self::Backup => matches!(machine.role, Role::Desk | Role::Files | Role::Directory),
        }
    }
}

impl DailyJob {
    pub(super) fn new(client: Client, kind: JobKind) -> Self {
        Self { client, kind, remaining: Vec::new() }
    }

    /// Starts a round if one is due. Returns the next wake time.
    fn start_round_if_due(&mut self, net: &Network, now: Timestamp) -> Timestamp {
        let hour = self.kind.start_hour();
        let is_due = (hour_of_day(now) - hour).abs() < 0.01;
        let is_day_off = self.kind == JobKind::Update && is_weekend(day(now));
        if is_due && !is_day_off {
            let own = self.client.addr;
            let is_visited =
                |machine: &&Machine| machine.addr != own && self.kind.applies_to(machine);
            self.remaining = net.world.machines.iter().filter(is_visited).cloned().collect();
            return now.plus_secs(60.0);
        }

        let today = at(day(now), hour);
        if today > now { today } else { at(day(now) + 1, hour) }
    }

    fn update(&mut self, net: &mut Network, now: Timestamp, machine: &Machine) {
        let client = &mut self.client;
        let shape = FlowShape { turns: 20, idle: 8.0, ..FlowShape::new(26_000, 9_000) };
        // The server triggers the update over SSH, with a fixed UID and key, or over WinRM.
        if machine.linux {
            let login = Login::with_key(&Text::const_new("deploy"), 35, 0x5eed_0000_cafe, shape);
            login.run(net, client, now, machine);
        } else {
            client.complete_tcp(net, now, SocketAddr::new(machine.addr, 5_985), "http", shape);
        }

        // The machine then downloads the packages itself.
        let own = Rng::new(client.rng.next_u64());
        let mut fetching = Client::new(own, machine.addr, machine.linux);
        let packages = pareto(&mut client.rng, 8e6, 1.2, 1e9) as u64;
        let shape = FlowShape { turns: 12, ..FlowShape::new(4_000, packages) };
        fetching.complete_tcp(
            net,
            now.plus_secs(3.0),
            SocketAddr::new(client.addr, 8_530),
            "http",
            shape,
        );
    }

    /// Pulls the machine's changed files over SMB. They take at least 10 MB, with a heavy tail.
    fn back_up(&mut self, net: &mut Network, now: Timestamp, machine: &Machine) {
        let client = &mut self.client;
        let changed = pareto(&mut client.rng, 1e7, 1.1, 2e10) as u64;
        let shape = FlowShape { turns: 200, ..FlowShape::new(changed / 500, changed) };
        client.complete_tcp(net, now, SocketAddr::new(machine.addr, 445), "gssapi,smb,krb", shape);
    }

    /// Uploads a backup to the same external site every night.
    fn upload_offsite(&mut self, net: &mut Network, now: Timestamp) {
        /// Index of the storage provider's site.
        const STORE: usize = 21;
        let (start, to, name) = self.client.resolve_site(net, now, STORE);
        let bytes = lognormal(&mut self.client.rng, 4e9, 0.3) as u64;
        let mut tls = TlsParams::new(&name, bytes, 90_000);
        tls.shape.turns = 80;
        self.client.tls(net, start, SocketAddr::new(to, 443), tls);
    }
}

impl Behaviour for DailyJob {
    /// Visits one machine per call. Between rounds, it waits for the next start hour.
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let Some(machine) = self.remaining.pop() else {
            return Some(self.start_round_if_due(net, now));
        };

        match self.kind {
            JobKind::Update => self.update(net, now, &machine),
            JobKind::Backup => self.back_up(net, now, &machine),
        }
        if self.remaining.is_empty() && self.kind == JobKind::Backup {
            self.upload_offsite(net, now.plus_secs(60.0));
        }

        let interval = self.kind.duration_hours() * 3_600.0 / net.world.machines.len() as f64;
        Some(now.plus_secs(interval * self.client.rng.range(0.6, 1.4)))
    }
}

/// A periodic health check: from a load balancer to its backend, from an external monitor to the
/// website, or from the monitoring server to a SaaS service.
pub(super) struct HealthCheck {
    pub client: Client,
    pub to: SocketAddr,
    pub interval: f64,
}

impl Behaviour for HealthCheck {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let shape = FlowShape::new(95, between(&mut self.client.rng, 180, 184));
        let service = (self.to.port() == 80).then_some("http");
        self.client.tcp(net, now, self.to, service, ConnState::SF, shape);
        Some(now.plus_secs(self.interval * self.client.rng.range(0.99, 1.01)))
    }
}
