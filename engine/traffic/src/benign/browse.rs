//! Web browsing: sessions of page views with log-normal think times, sites chosen by popularity and
//! personal taste, embedded resources, and heavy-tailed videos and downloads.
//!
//! A site is given by its index in `net.world.sites`. The methods of a `Client` emit the log
//! records of its connections to `net`.

use crate::Behaviour;
use crate::client::{Client, HttpRequest, ProxyTunnel, TlsParams, UdpExchange};
use crate::conn::Datagrams;
use crate::distributions::{between, geometric, lognormal, pareto};
use crate::names;
use crate::net::Network;
use crate::world::Role;
use domain::Timestamp;
use domain::event::ConnState;
use std::net::SocketAddr;

/// Mean seconds between one user's sessions at scale 1.
const SESSION_GAP: f64 = 420.0;
/// Mean pages per session.
const PAGES: f64 = 6.0;
/// Seconds for which an idle connection stays reusable.
const KEEP_ALIVE: f64 = 65.0;

/// One user's browser.
pub(super) struct Browser {
    /// The client that contacts the sites: the user's machine or the proxy.
    client: Client,
    /// The user's machine, if `client` is the proxy.
    behind: Option<Client>,
    person: usize,
    /// The user's activity relative to normal. Pauses are divided by it.
    scale: f64,
    /// Pages remaining in the current session.
    pages: usize,
    site: usize,
}

impl Browser {
    pub(super) fn new(mut client: Client, person: usize, scale: f64) -> Self {
        client.speedup = scale.max(1.0);
        Self { client, behind: None, person, scale, pages: 0, site: 0 }
    }

    /// Treats this browser's client as a proxy, and `desk` as the user's machine.
    pub(super) fn behind(self, desk: Client) -> Self {
        Self { behind: Some(desk), ..self }
    }

    /// Picks a site by global popularity or by the user's own taste.
    fn pick_site(&mut self, net: &Network) -> usize {
        let rank = net.world.popularity.sample(&mut self.client.rng);
        if self.client.rng.chance(0.6) {
            return rank;
        }
        // The last quarter of the sites are only embedded in pages, and never visited directly.
        (rank + net.world.people[self.person].taste) % (net.world.sites.len() * 3 / 4)
    }

    /// Loads a page and most of its embedded resources. The user picks a site at the start of a
    /// session, and sometimes moves to another.
    fn page(&mut self, net: &mut Network, at: Timestamp) {
        if self.pages == 0 || self.client.rng.chance(0.3) {
            self.site = self.pick_site(net);
        }
        let parts = net.world.sites[self.site].embedded.clone();
        let loaded = self.fetch(net, at, self.site);

        let mut then = loaded.plus_secs(self.client.rng.range(0.02, 0.12));
        for part in parts {
            if self.client.rng.chance(0.75) {
                self.fetch(net, then, part);
                then = then.plus_secs(self.client.rng.exponential(0.05));
            }
        }
    }

    /// Emits a plain HTTP request with a random status. A successful one returns `bytes`, and may
    /// be followed by `repeats` further requests on its connection.
    fn fetch_http(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        site: usize,
        to: SocketAddr,
        bytes: u64,
    ) {
        let agent = self.client.agent();
        let rng = &mut self.client.rng;
        let uri = names::path(rng);
        let status = [200, 200, 200, 200, 200, 304, 301, 404][rng.below(8)];
        let down = match status {
            200 => bytes,
            304 => 0,
            _ => between(rng, 150, 900),
        };
        let repeats = if status == 200 { rng.below(4) as u32 } else { 0 };

        let host = &net.world.sites[site].name.clone();
        let request = HttpRequest::new(host, uri, agent, down, "text/html");
        let request = HttpRequest { status, repeats, ..request };
        self.client.http(net, at, to, request);
    }

    /// Fetches from a site. Returns the time at which its address was resolved.
    fn fetch(&mut self, net: &mut Network, at: Timestamp, site: usize) -> Timestamp {
        if self.client.reuse_connection(at, site, KEEP_ALIVE) {
            return at;
        }

        let resolved = self.client.resolve(net, at, site);
        let rng = &mut self.client.rng;
        let start = resolved.plus_secs(rng.range(0.001, 0.006));

        let server = &net.world.sites[site];
        let turns = geometric(rng, 4.0) as u64;
        // Most responses are small. A few are videos or downloads.
        let down = (turns as f64 * lognormal(rng, server.bytes, 0.8)) as u64
            + if rng.chance(0.03) { pareto(rng, 4e5, 1.15, 2e9) as u64 } else { 0 };
        let up = turns * between(rng, 90, 700)
            + if rng.chance(0.012) { pareto(rng, 5e4, 1.2, 3e7) as u64 } else { 0 };

        let addr = server.addrs[rng.below(server.addrs.len())];
        let port = if server.https { 443 } else { 80 };
        if rng.chance(0.008) {
            // One of the site's servers is down.
            self.client.attempt(net, start, SocketAddr::new(addr, port), ConnState::S0);
            return resolved;
        }

        let idle = rng.exponential(KEEP_ALIVE * 0.4).min(KEEP_ALIVE);
        if let Some(desk) = &mut self.behind {
            let name = server.name.clone();
            let proxy = net.world.first_with_role(Role::Proxy).addr;
            desk.tunnel(net, at, proxy, ProxyTunnel { site: &name, port, up, down, idle });
        }

        let server = &net.world.sites[site];
        if !server.https {
            self.fetch_http(net, start, site, SocketAddr::new(addr, 80), down);
        } else if server.quic && rng.chance(0.7) {
            let datagrams =
                |bytes: u64| Datagrams { packets: bytes.div_ceil(1_200) + 3, bytes: bytes + 2_600 };
            let exchange = UdpExchange {
                source_port: None,
                service: Some("quic"),
                sent: datagrams(up),
                answered: datagrams(down),
                duration: idle + down as f64 / lognormal(rng, 3e6, 0.6),
            };
            self.client.udp(net, start, SocketAddr::new(addr, 443), exchange);
        } else {
            let mut tls = TlsParams::new(&server.name, up, down);
            tls.tls13 = server.tls13;
            tls.resumed = rng.chance(0.3);
            tls.shape.turns = turns;
            tls.shape.idle = idle;
            self.client.tls(net, start, SocketAddr::new(addr, 443), tls);
        }
        resolved
    }
}

impl Behaviour for Browser {
    /// Views one page, unless the user is away. Returns the time at which the generator should call
    /// this again: for the next page, session or working period.
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let schedule = &net.world.people[self.person].schedule;
        if self.pages == 0 && !schedule.is_active(now) {
            return Some(schedule.next_active(now).plus_secs(self.client.rng.exponential(600.0)));
        }

        let pages =
            if self.pages == 0 { geometric(&mut self.client.rng, PAGES) } else { self.pages };
        self.page(net, now);
        self.pages = pages - 1;

        let rng = &mut self.client.rng;
        let pause = if self.pages > 0 {
            lognormal(rng, 14.0, 1.1).min(900.0)
        } else {
            rng.exponential(SESSION_GAP)
        };
        Some(now.plus_secs((pause / self.scale).max(0.02)))
    }
}
