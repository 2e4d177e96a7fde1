//! Background traffic of machines: NTP, DHCP, service discovery, certificate checks, telemetry,
//! updates, and antivirus lookups that resemble DNS tunnelling.

use crate::Behaviour;
use crate::client::{Client, DnsAnswer, HttpRequest, TlsParams, UdpExchange};
use crate::conn::Datagrams;
use crate::distributions::{between, lognormal, one_of, pareto};
use crate::names;
use crate::net::Network;
use crate::record::QType;
use crate::world::Role;
use domain::event::{ConnState, Protocol};
use domain::{Text, Timestamp};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

const MDNS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(224, 0, 0, 251)), 5353);
const LLMNR: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(224, 0, 0, 252)), 5355);
const SSDP: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(239, 255, 255, 250)), 1900);
const NETBIOS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(10, 20, 255, 255)), 137);
const ROUTERS: IpAddr = IpAddr::V6(Ipv6Addr::new(0xff02, 0, 0, 0, 0, 0, 0, 2));

/// NTP at a fixed poll interval, the most regular benign traffic.
pub(super) struct TimeSync {
    client: Client,
    poll: f64,
}

impl TimeSync {
    pub(super) fn new(mut client: Client) -> Self {
        let poll = one_of(&mut client.rng, &[256.0, 512.0, 1_024.0]);
        Self { client, poll }
    }
}

impl Behaviour for TimeSync {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let server = net.world.resolver();
        let client = &mut self.client;
        // The resolver is also the time server, and gets its own time from an external site.
        let to = if server == client.addr { net.world.sites[0].addrs[0] } else { server };
        let exchange = UdpExchange {
            // The reference implementation uses source port 123.
            source_port: client.linux.then_some(123),
            service: Some("ntp"),
            sent: Datagrams { packets: 1, bytes: 48 },
            answered: Datagrams { packets: 1, bytes: 48 },
            duration: client.rtt(to),
        };
        client.udp(net, now, SocketAddr::new(to, 123), exchange);

        let jitter = self.client.rng.range(-2.0, 2.0);
        Some(now.plus_secs(self.poll + jitter))
    }
}

/// A machine's irregular background traffic.
pub(super) struct Chatter {
    client: Client,
    role: Role,
    /// Mean seconds between actions.
    gap: f64,
    /// Index of the vendor site for this machine's telemetry and updates.
    vendor: usize,
}

impl Chatter {
    pub(super) fn new(mut client: Client, role: Role) -> Self {
        let gap = match role {
            Role::Desk => 110.0,
            Role::Printer | Role::Camera => 240.0,
            _ => 300.0,
        };
        let vendor = client.rng.below(24);
        Self { client, role, gap, vendor }
    }

    /// Emits a multicast or broadcast for service discovery, which nobody answers.
    fn announce(&mut self, net: &mut Network, at: Timestamp) {
        let client = &mut self.client;
        let repeats = between(&mut client.rng, 1, 4);
        let unanswered = |source_port, service, sent, duration| UdpExchange {
            source_port,
            service,
            sent,
            answered: Datagrams { packets: 0, bytes: 0 },
            duration,
        };

        match client.rng.below(5) {
            0 => {
                let sent = Datagrams { packets: repeats, bytes: repeats * 93 };
                let duration = 3.1 * repeats as f64;
                client.udp(net, at, MDNS, unanswered(Some(5353), Some("dns"), sent, duration));
            }
            1 => {
                let sent = Datagrams { packets: 4, bytes: 700 };
                client.udp(net, at, SSDP, unanswered(None, None, sent, 3.03));
            }
            2 => {
                let sent = Datagrams { packets: 2, bytes: 44 };
                client.udp(net, at, LLMNR, unanswered(None, Some("dns"), sent, 0.41));
            }
            3 => {
                let sent = Datagrams { packets: 3, bytes: 150 };
                client.udp(net, at, NETBIOS, unanswered(Some(137), Some("dns"), sent, 1.53));
            }
            _ => self.solicit_routers(net, at),
        }
    }

    /// Emits an IPv6 router solicitation from the machine's link-local address.
    fn solicit_routers(&mut self, net: &mut Network, at: Timestamp) {
        let IpAddr::V4(own) = self.client.addr else { return };
        let [_, _, subnet, host] = own.octets().map(u16::from);
        let link_local = Ipv6Addr::new(0xfe80, 0, 0, 0, 0x0250, 0x56ff, 0xfe00 | subnet, host);

        // Zeek logs the ICMP types of the request and its reply as ports.
        let mut id = self.client.connect_from(133, SocketAddr::new(ROUTERS, 134), Protocol::Icmp);
        id.orig = link_local.into();
        self.client.emit_conn(net, at, crate::conn::icmp(id, 1, 0, 0.0));
    }

    /// Emits the renewal of a DHCP lease. The resolver is also the DHCP server.
    fn lease(&mut self, net: &mut Network, at: Timestamp) {
        let server = net.world.resolver();
        let exchange = UdpExchange {
            source_port: Some(68),
            service: Some("dhcp"),
            sent: Datagrams { packets: 1, bytes: 308 },
            answered: Datagrams { packets: 1, bytes: 300 },
            duration: self.client.rng.range(0.001, 0.02),
        };
        self.client.udp(net, at, SocketAddr::new(server, 67), exchange);
    }

    /// Makes an OCSP request over plain HTTP.
    fn certificate(&mut self, net: &mut Network, at: Timestamp) {
        let site = self.client.rng.below(12);
        let (start, addr, host) = self.client.resolve_site(net, at, site);
        let uri = format!("/{}", names::base32(&mut self.client.rng, 76));
        let agent = if self.client.linux { "curl/7.88.1" } else { "Microsoft-CryptoAPI/10.0" };
        let request = HttpRequest::new(&host, uri, agent, 471, "application/ocsp-response");
        self.client.http(net, start, SocketAddr::new(addr, 80), request);
    }

    fn telemetry(&mut self, net: &mut Network, at: Timestamp) {
        let (start, addr, name) = self.client.resolve_site(net, at, self.vendor);
        let rng = &mut self.client.rng;
        let up = lognormal(rng, 2_500.0, 0.7) as u64;
        let down = between(rng, 300, 1_500);

        let mut tls = TlsParams::new(&name, up, down);
        tls.tls13 = false;
        // Each arbitrary `software` ID yields a different TLS fingerprint (JA3).
        tls.software = 3;
        tls.resumed = rng.chance(0.5);
        self.client.tls(net, start, SocketAddr::new(addr, 443), tls);
    }

    fn update(&mut self, net: &mut Network, at: Timestamp) {
        let (start, addr, host) = self.client.resolve_site(net, at, self.vendor);
        let down = pareto(&mut self.client.rng, 2e5, 0.9, 9e8) as u64;
        let uri = format!("/pool/main/{}.deb", names::hex(&mut self.client.rng, 10));
        let (agent, mime) = if self.client.linux {
            ("Debian APT-HTTP/1.3 (2.6.1)", "application/x-debian-package")
        } else {
            ("Microsoft-Delivery-Optimization/10.1", "application/vnd.ms-cab-compressed")
        };
        self.client.http(
            net,
            start,
            SocketAddr::new(addr, 80),
            HttpRequest::new(&host, uri, agent, down, mime),
        );
    }

    /// Looks up a file hash with the antivirus vendor over DNS.
    fn reputation(&mut self, net: &mut Network, at: Timestamp) {
        let client = &mut self.client;
        let name =
            Text::from(format!("{}.avqs.sentrysoft.example", names::hex(&mut client.rng, 40)));
        let rtt = client.resolver_rtt(net) + lognormal(&mut client.rng, 0.03, 0.4);
        let answer = DnsAnswer::found(vec![Text::const_new("TXT 4 v=0;")], 900.0);
        client.dns(net, at, name, QType::Txt, answer, rtt);
    }

    /// Emits a failed or partial connection: a machine that is off, a service that moved, or a
    /// capture that started late.
    fn failed_connection(&mut self, net: &mut Network, at: Timestamp) {
        let client = &mut self.client;
        let to = net.world.random_machine(&mut client.rng, |_| true).addr;
        let port = one_of(&mut client.rng, &[80, 443, 445, 631, 8_080, 9_100]);
        use ConnState::{OTH, REJ, RSTOS0, S0, SH};
        let state = one_of(&mut client.rng, &[S0, S0, S0, REJ, REJ, OTH, OTH, RSTOS0, SH]);
        client.attempt(net, at, SocketAddr::new(to, port), state);
    }

    /// Emits a device's long-lived connection to its vendor's cloud.
    fn cloud(&mut self, net: &mut Network, at: Timestamp) {
        let (start, addr, name) = self.client.resolve_site(net, at, self.vendor);
        let rng = &mut self.client.rng;
        let idle = rng.range(300.0, 1_800.0);
        let keepalives = (idle / 30.0) as u64;
        let mut tls = TlsParams::new(&name, keepalives * 31, keepalives * 31);
        tls.software = 4;
        tls.shape.turns = keepalives;
        tls.shape.idle = idle;
        self.client.tls(net, start, SocketAddr::new(addr, 8_883), tls);
    }
}

impl Behaviour for Chatter {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let desk = self.role == Role::Desk;
        // The ranges are percentages. If a guard fails, a later arm takes that share.
        match self.client.rng.below(100) {
            0..46 => self.announce(net, now),
            46..53 if self.role != Role::Directory => self.lease(net, now),
            53..70 if matches!(self.role, Role::Camera | Role::Printer) => self.cloud(net, now),
            53..66 => self.certificate(net, now),
            66..84 => self.telemetry(net, now),
            84..90 => self.update(net, now),
            90..97 if desk => self.reputation(net, now),
            97..99 => self.failed_connection(net, now),
            _ => self.client.ping(net, now, net.world.resolver(), 4, 4),
        }
        Some(now.plus_secs(self.client.rng.exponential(self.gap)))
    }
}
