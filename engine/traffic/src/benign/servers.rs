//! Server jobs: periodic monitoring, cron, nightly backups, mail relay and an optional
//! vulnerability scanner.

use crate::Behaviour;
use crate::calendar::{activity_level, at, day, hour_of_day};
use crate::client::{Client, DnsAnswer, HttpRequest, NX_DOMAIN, UdpExchange};
use crate::conn::{Datagrams, FlowShape};
use crate::distributions::{between, lognormal, pareto};
use crate::login::Login;
use crate::names;
use crate::net::Network;
use crate::record::{AuthEvent, QType};
use crate::world::{Machine, Role, external_address};
use domain::event::ConnState;
use domain::{Text, Timestamp};
use std::net::{IpAddr, SocketAddr};

/// Seconds per monitoring round.
const ROUND: f64 = 60.0;

/// Polls each server once per round, which produces benign beacons.
pub(super) struct Monitor {
    pub client: Client,
    /// The number of polls so far, which selects the next server.
    pub turn: usize,
}

impl Behaviour for Monitor {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let own = self.client.addr;
        // In a large organization, this server monitors only the first sixty.
        let servers =
            net.world.machines.iter().filter(|machine| machine.is_server() && machine.addr != own);
        let watched: Vec<Machine> = servers.take(60).cloned().collect();
        let machine = &watched[self.turn % watched.len()];
        self.turn += 1;

        let client = &mut self.client;
        // Scrape the Prometheus node exporter if there is one. Otherwise, a Linux server gets one
        // ping, which it answers, and any other an SNMP query.
        if machine.open_ports().contains(&9_100) {
            let host = Text::from(format!("{}.{}", machine.name, names::CORP));
            let down = between(&mut client.rng, 41_000, 44_500);
            let request =
                HttpRequest::new(&host, "/metrics".into(), "Prometheus/2.53.0", down, "text/plain");
            client.http(net, now, SocketAddr::new(machine.addr, 9_100), request);
        } else if machine.linux {
            client.ping(net, now, machine.addr, 1, 1);
        } else {
            let exchange = UdpExchange {
                source_port: None,
                service: Some("snmp"),
                sent: Datagrams { packets: 3, bytes: 129 },
                answered: Datagrams { packets: 3, bytes: 141 },
                duration: client.rtt(machine.addr) * 3.0,
            };
            client.udp(net, now, SocketAddr::new(machine.addr, 161), exchange);
        }

        let interval = ROUND / watched.len() as f64;
        Some(now.plus_secs(interval * self.client.rng.range(0.99, 1.01)))
    }
}

/// A server's cron jobs, which appear in its authentication log.
pub(super) struct Cron {
    pub client: Client,
    pub machine: Machine,
}

impl Behaviour for Cron {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let pid = between(&mut self.client.rng, 1_200, 65_000) as u32;
        let host = &self.machine.name;
        let root = Text::const_new("root");
        let opened = AuthEvent::Opened { program: "cron", uid: 0 };
        // These lines are benign, so they belong to no attack campaign.
        net.auth(now, None, host, pid, &root, opened);
        let done = now.plus_secs(self.client.rng.range(0.02, 2.0));
        net.auth(done, None, host, pid, &root, AuthEvent::Ended { program: "cron" });

        // Run every ten minutes.
        let next_run = (now.micros().div_euclid(600_000_000) + 1) * 600_000_000;
        Some(Timestamp::from_micros(next_run).plus_secs(1.0 + self.client.rng.range(0.0, 0.3)))
    }
}

/// A server's nightly backup: a large internal transfer over SSH.
pub(super) struct Backup {
    client: Client,
    machine: Machine,
    /// Start time, in hours after midnight.
    slot: f64,
}

impl Backup {
    pub(super) fn new(mut client: Client, machine: Machine) -> Self {
        let slot = client.rng.range(1.0, 3.0);
        Self { client, machine, slot }
    }
}

impl Behaviour for Backup {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let backup = net.world.first_with_role(Role::Backup).clone();
        if backup.addr == self.machine.addr {
            return None;
        }

        // The first wake-up is at the scenario's start, and usually only schedules the next one.
        if (hour_of_day(now) - self.slot).abs() < 0.02 {
            let rng = &mut self.client.rng;
            let bytes = pareto(rng, 4e8, 1.1, 6e10) as u64;
            let shape = FlowShape { turns: 40, ..FlowShape::new(bytes, bytes / 900) };
            // Each machine has its own stable SSH key. 34 is the UID of `backup`.
            let key = u128::from(domain::Host::Ip(self.machine.addr).hash64()) << 33;
            let login = Login::with_key(&Text::const_new("backup"), 34, key, shape);
            login.run(net, &mut self.client, now, &backup);
        }

        let today = at(day(now), self.slot);
        let next = if today > now { today } else { at(day(now) + 1, self.slot) };
        Some(next.plus_secs(self.client.rng.range(0.0, 20.0)))
    }
}

/// Inbound and outbound mail, with the associated DNS lookups.
pub(super) struct MailRelay {
    pub client: Client,
    /// Mail volume relative to an office of forty users.
    pub busy: f64,
}

impl MailRelay {
    /// Accepts a message from an external server and checks its sender.
    fn receive(&mut self, net: &mut Network, now: Timestamp, domain: &Text, shape: FlowShape) {
        let mut sender = self.client.clone();
        sender.addr = external_address(&mut self.client.rng);
        sender.linux = true;
        sender.rng = domain::entropy::Rng::new(self.client.rng.next_u64());
        sender.complete_tcp(net, now, SocketAddr::new(self.client.addr, 25), "smtp", shape);

        if self.client.rng.chance(0.2) {
            self.check_forged_sender(net, now.plus_secs(0.15));
        } else {
            self.check_sender(net, now.plus_secs(0.15), domain);
        }
    }

    /// Looks up the domain's mail server, and delivers a message unless that server is down.
    fn send(
        &mut self,
        net: &mut Network,
        now: Timestamp,
        domain: Text,
        to: IpAddr,
        shape: FlowShape,
    ) {
        let client = &mut self.client;
        let answer = DnsAnswer::found(vec![Text::from(format!("mx1.{domain}"))], 300.0);
        let rtt = client.resolver_rtt(net) + 0.02;
        let start = client.dns(net, now, domain, QType::Mx, answer, rtt).plus_secs(0.01);

        if client.rng.chance(0.05) {
            client.attempt(net, start, SocketAddr::new(to, 25), ConnState::S0);
        } else {
            client.complete_tcp(net, start, SocketAddr::new(to, 25), "smtp", shape);
        }
    }

    /// Looks up a sender domain that does not exist, as happens for one in five senders.
    fn check_forged_sender(&mut self, net: &mut Network, now: Timestamp) {
        let rank = between(&mut self.client.rng, 900, 90_000) as usize;
        let domain = Text::from(names::domain(&mut self.client.rng, rank));
        let rtt = self.client.resolver_rtt(net) + lognormal(&mut self.client.rng, 0.04, 0.5);
        for qtype in [QType::Mx, QType::A] {
            self.client.dns(net, now, domain.clone(), qtype, NX_DOMAIN, rtt);
        }
    }

    /// Looks up a sender's SPF record, DKIM key and blocklist entry.
    fn check_sender(&mut self, net: &mut Network, now: Timestamp, domain: &Text) {
        let client = &mut self.client;
        let rtt = client.resolver_rtt(net) + lognormal(&mut client.rng, 0.04, 0.5);
        let txt = |text: String| DnsAnswer::found(vec![Text::from(text)], 3_600.0);
        let spf = txt(format!("TXT 45 v=spf1 ip4:203.0.113.0/24 include:_spf.{domain} -all"));
        let key = txt(format!("TXT 216 v=DKIM1; k=rsa; p={}", names::base32(&mut client.rng, 180)));
        let blocklist = format!("{}.dnsbl.mailguard.example", between(&mut client.rng, 1, 254));
        let queries = [
            (domain.to_string(), QType::Txt, spf),
            (format!("s1._domainkey.{domain}"), QType::Txt, key),
            (blocklist, QType::A, NX_DOMAIN),
        ];

        let mut at = now;
        for (name, qtype, answer) in queries {
            at = client.dns(net, at, name.into(), qtype, answer, rtt).plus_secs(0.002);
        }
    }
}

impl Behaviour for MailRelay {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let site = net.world.popularity.sample(&mut self.client.rng);
        let domain = net.world.sites[site].name.clone();
        let size = pareto(&mut self.client.rng, 4_000.0, 1.1, 2.5e7) as u64;
        let shape = FlowShape { turns: 9, server_first: true, ..FlowShape::new(size, 620) };

        if self.client.rng.chance(0.6) {
            self.receive(net, now, &domain, shape);
        } else {
            let to = net.world.sites[site].addrs[0];
            self.send(net, now, domain, to, shape);
        }

        let gap = self.client.rng.exponential(90.0 / (activity_level(now) * self.busy));
        Some(now.plus_secs(gap.min(3_600.0)))
    }
}

/// The organization's own vulnerability scanner, an optional source of benign scans.
pub(super) struct VulnerabilityScanner {
    pub client: Client,
    /// Counts through all ports of the first machine, then those of the second, and so on.
    pub probe: usize,
}

impl VulnerabilityScanner {
    /// Tests an open port for known web vulnerabilities or default passwords.
    fn test_service(&mut self, net: &mut Network, at: Timestamp, machine: &Machine, port: u16) {
        if port == 22 {
            let login = Login::with_password(&Text::const_new("admin"), 0, FlowShape::new(0, 0));
            let guess = Login { invalid: true, failures: 2, succeeds: false, ..login };
            guess.run(net, &mut self.client, at, machine);
        } else if matches!(port, 80 | 8_080) {
            let agent = "holes/4.2 (+https://scanner.corp.example)";
            let request =
                HttpRequest::new(&machine.name, "/.git/config".into(), agent, 320, "text/html");
            let request = HttpRequest { status: 404, repeats: 6, ..request };
            self.client.http(net, at, SocketAddr::new(machine.addr, port), request);
        }
    }
}

impl Behaviour for VulnerabilityScanner {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        const PORTS: [u16; 12] = [21, 22, 23, 25, 80, 135, 139, 443, 445, 3_306, 3_389, 8_080];
        let machines = net.world.machines.len();
        let machine = net.world.machines[self.probe / PORTS.len() % machines].clone();
        if machine.addr == self.client.addr {
            // The sensor would not see the scanner probing itself.
            self.probe += PORTS.len();
            return Some(now);
        }

        let port = PORTS[self.probe % PORTS.len()];
        self.probe += 1;
        if machine.open_ports().contains(&port) {
            self.client.half_open(net, now, SocketAddr::new(machine.addr, port));
            self.test_service(net, now.plus_secs(0.05), &machine, port);
        } else {
            self.client.attempt(net, now, SocketAddr::new(machine.addr, port), ConnState::REJ);
        }

        // After a full round, rest until 04:00 the next day.
        if self.probe.is_multiple_of(machines * PORTS.len()) {
            return Some(at(day(now) + 1, 4.0));
        }
        Some(now.plus_secs(self.client.rng.exponential(0.2)))
    }
}

/// A nightly report that looks up the names of a web server's visitors. Many have none.
pub(super) struct ReverseLookups {
    pub client: Client,
}

impl Behaviour for ReverseLookups {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let client = &mut self.client;
        let mut at = now;
        for _ in 0..between(&mut client.rng, 100, 400) {
            let host = client.rng.below(254);
            let network = client.rng.below(256);
            let name = format!("{host}.{network}.18.198.in-addr.arpa");
            let answer = if client.rng.chance(0.6) {
                DnsAnswer::found(vec![format!("host-{network}-{host}.isp.example").into()], 3_600.0)
            } else {
                NX_DOMAIN
            };
            let rtt = client.resolver_rtt(net) + lognormal(&mut client.rng, 0.08, 0.6);
            at = client.dns(net, at, name.into(), QType::Ptr, answer, rtt);
        }
        Some(now.plus_secs(86_400.0))
    }
}
