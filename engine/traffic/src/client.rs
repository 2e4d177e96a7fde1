//! The network client that all behaviours use to emit connections, DNS lookups, TLS and HTTP.
//!
//! Each client has its own RNG, ports and caches, so behaviours do not affect each other. Adding a
//! campaign to a scenario therefore leaves the benign records unchanged.
//!
//! A site is given as an index into `World::sites`. Nothing is sent: each call only queues the log
//! records that a sensor would write. `up` and `down` are the bytes that the client sends and
//! receives, and `turns` the number of exchanges. Constants that are added to them approximate the
//! protocols' headers.

use super::conn::{self, Datagrams, FlowShape};
use super::distributions::{between, lognormal};
use super::names;
use super::net::Network;
use super::record::{CampaignId, Conn, ConnId, Dns, Http, QType, RCode, RecordBody, Ssl, Uid};
use super::world::{is_local, median_rtt};
use domain::entropy::{Rng, mix64};
use domain::event::{ConnState, Protocol};
use domain::{Text, Timestamp};
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

/// Maximum cached names and open connections per client, like a browser's bounded caches.
const MAX_CACHE_ENTRIES: usize = 256;
/// A lookup that takes the internal resolver more than this many seconds was forwarded upstream.
const UPSTREAM_RTT_THRESHOLD: f64 = 4e-3;

/// The response to a DNS query.
#[derive(Clone, Debug)]
pub(super) struct DnsAnswer {
    rcode: RCode,
    records: Vec<Text>,
    /// In seconds.
    ttl: f64,
}

impl DnsAnswer {
    pub(super) const fn found(records: Vec<Text>, ttl: f64) -> Self {
        Self { rcode: RCode::NoError, records, ttl }
    }
}

pub(super) const NX_DOMAIN: DnsAnswer =
    DnsAnswer { rcode: RCode::NxDomain, records: Vec::new(), ttl: 0.0 };

/// A DNS query with its response.
#[derive(Clone, Debug)]
struct Lookup {
    query: Text,
    qtype: QType,
    answer: DnsAnswer,
}

/// The traffic of a UDP flow.
#[derive(Clone, Copy, Debug)]
pub(super) struct UdpExchange {
    /// A fixed source port, or `None` for an ephemeral one.
    pub source_port: Option<u16>,
    pub service: Option<&'static str>,
    pub sent: Datagrams,
    pub answered: Datagrams,
    /// In seconds.
    pub duration: f64,
}

/// The parameters of a TLS session.
#[derive(Clone, Debug)]
pub(super) struct TlsParams {
    pub name: Text,
    pub tls13: bool,
    pub resumed: bool,
    /// The validation status of the server's chain, if the chain is visible.
    pub validation: &'static str,
    /// Identifies the client software. It is mixed into the JA3 hash.
    pub software: u64,
    /// Application bytes and round trips. The RTT and speed are filled in later.
    pub shape: FlowShape,
}

impl TlsParams {
    pub(super) fn new(name: &Text, up: u64, down: u64) -> Self {
        Self {
            name: name.clone(),
            tls13: true,
            resumed: false,
            validation: "ok",
            software: 1,
            shape: FlowShape::new(up, down),
        }
    }
}

/// One networked process on one machine.
#[derive(Clone, Debug)]
pub(super) struct Client {
    pub rng: Rng,
    pub addr: IpAddr,
    pub linux: bool,
    pub campaign: Option<CampaignId>,
    /// Speed relative to a real user. Cache entries expire faster by the same factor.
    pub speedup: f64,
    /// The last ephemeral port on Windows, which assigns them in sequence. Linux picks at random.
    port: u16,
    /// Expiry times of cached addresses and of open connections, by site.
    names: BTreeMap<usize, Timestamp>,
    open: BTreeMap<usize, Timestamp>,
}

impl Client {
    pub(super) fn new(mut rng: Rng, addr: IpAddr, linux: bool) -> Self {
        let port = 49_152 + rng.below(16_000) as u16;
        Self {
            rng,
            addr,
            linux,
            campaign: None,
            speedup: 1.0,
            port,
            names: BTreeMap::new(),
            open: BTreeMap::new(),
        }
    }

    /// Allocates a connection ID with the next ephemeral port.
    fn connect(&mut self, to: SocketAddr, protocol: Protocol) -> ConnId {
        let port = if self.linux {
            between(&mut self.rng, 32_768, 60_999) as u16
        } else {
            self.port = if self.port >= 65_534 { 49_152 } else { self.port + 1 };
            self.port
        };
        self.connect_from(port, to, protocol)
    }

    pub(super) fn connect_from(&mut self, port: u16, to: SocketAddr, protocol: Protocol) -> ConnId {
        let resp = to.ip();
        let resp_port = to.port();
        let uid = Uid::random(&mut self.rng);
        ConnId { uid, orig: self.addr, orig_port: port, resp, resp_port, protocol }
    }

    /// Samples the round-trip time to `to`, in seconds.
    pub(super) fn rtt(&mut self, to: IpAddr) -> f64 {
        // The latency is that of the external end, if there is one.
        let far = if is_local(self.addr) { to } else { self.addr };
        median_rtt(far) * lognormal(&mut self.rng, 1.0, 0.12)
    }

    pub(super) fn resolver_rtt(&mut self, net: &Network) -> f64 {
        self.rtt(net.world.resolver())
    }

    pub(super) fn emit_conn(&self, net: &mut Network, at: Timestamp, conn: Conn) {
        net.emit(at, self.campaign, RecordBody::Conn(conn));
    }

    /// Emits an established TCP connection. Returns its ID and end time.
    pub(super) fn tcp(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: SocketAddr,
        service: Option<&'static str>,
        state: ConnState,
        mut shape: FlowShape,
    ) -> (ConnId, Timestamp) {
        let id = self.connect(to, Protocol::Tcp);
        let inside = is_local(self.addr) && is_local(id.resp);
        shape.speed = conn::speed(&mut self.rng, inside);
        shape.rtt = self.rtt(id.resp);
        shape.timestamps = self.linux;

        let conn = conn::tcp(id, service, state, &shape, &mut self.rng);
        let end = at.plus_secs(conn.duration.unwrap_or(0.0));
        self.emit_conn(net, at, conn);
        (id, end)
    }

    /// Emits a TCP connection that closes normally. Returns its end time.
    pub(super) fn complete_tcp(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: SocketAddr,
        service: &'static str,
        shape: FlowShape,
    ) -> Timestamp {
        let (_, end) = self.tcp(net, at, to, Some(service), ConnState::SF, shape);
        end
    }

    /// Emits a remote desktop session whose screen updates take `rate` bytes per second.
    pub(super) fn rdp(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: IpAddr,
        secs: f64,
        rate: f64,
    ) {
        let shape = FlowShape::new((secs * 900.0) as u64, (secs * rate) as u64);
        let shape = FlowShape { turns: (secs * 2.0) as u64, idle: secs, ..shape };
        self.complete_tcp(net, at, SocketAddr::new(to, 3_389), "rdp,ssl", shape);
    }

    /// Emits a half-open probe of an open port.
    pub(super) fn half_open(&mut self, net: &mut Network, at: Timestamp, to: SocketAddr) {
        let id = self.connect(to, Protocol::Tcp);
        let probe = conn::half_open(id, self.rtt(id.resp));
        self.emit_conn(net, at, probe);
    }

    /// Emits a failed TCP connection attempt.
    pub(super) fn attempt(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: SocketAddr,
        state: ConnState,
    ) {
        let id = self.connect(to, Protocol::Tcp);
        let rtt = self.rtt(id.resp);
        let conn = conn::attempt(id, state, rtt, &mut self.rng);
        self.emit_conn(net, at, conn);
    }

    /// Emits a UDP flow.
    pub(super) fn udp(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: SocketAddr,
        exchange: UdpExchange,
    ) {
        let UdpExchange { source_port, service, sent, answered, duration } = exchange;
        let id = match source_port {
            Some(port) => self.connect_from(port, to, Protocol::Udp),
            None => self.connect(to, Protocol::Udp),
        };
        self.emit_conn(net, at, conn::udp(id, service, sent, answered, duration));
    }

    pub(super) fn ping(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: IpAddr,
        echoes: u64,
        answers: u64,
    ) {
        // Zeek logs the ICMP types of an echo request (8) and its reply (0) as ports.
        let id = self.connect_from(8, SocketAddr::new(to, 0), Protocol::Icmp);
        let rtt = self.rtt(to);
        self.emit_conn(net, at, conn::icmp(id, echoes, answers, rtt));
    }

    /// Emits a query to the internal resolver and returns the time of the response. On a cache
    /// miss, the resolver's upstream query is emitted too.
    pub(super) fn dns(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        query: Text,
        qtype: QType,
        answer: DnsAnswer,
        rtt: f64,
    ) -> Timestamp {
        let server = net.world.resolver();
        let lookup = Lookup { query, qtype, answer };
        if !lookup.query.ends_with(names::CORP) && rtt > UPSTREAM_RTT_THRESHOLD {
            let mut resolver = Self::new(Rng::new(self.rng.next_u64()), server, false);
            resolver.campaign = self.campaign;
            let upstream = net.world.upstream[self.rng.below(2)];
            resolver.emit_query(net, at.plus_secs(2e-4), upstream, lookup.clone(), rtt * 0.97);
        }

        // The sensor does not see a server querying itself.
        if self.addr != server {
            self.emit_query(net, at, server, lookup, rtt);
        }
        at.plus_secs(rtt)
    }

    fn emit_query(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        server: IpAddr,
        lookup: Lookup,
        rtt: f64,
    ) {
        let Lookup { query, qtype, answer } = lookup;
        let id = self.connect(SocketAddr::new(server, 53), Protocol::Udp);
        // The header and the question's framing take 18 bytes, and an EDNS record on Linux 11.
        let query_bytes = 18 + query.len() as u64 + 11 * u64::from(self.linux);
        let answer_bytes: usize =
            answer.records.iter().map(|record| 14 + record.len().max(4)).sum();
        let sent = Datagrams { packets: 1, bytes: query_bytes };
        let answered = Datagrams { packets: 1, bytes: query_bytes + answer_bytes as u64 };
        self.emit_conn(net, at, conn::udp(id, Some("dns"), sent, answered, rtt));

        let dns = Dns {
            id,
            trans_id: self.rng.next_u64() as u16,
            query,
            qtype,
            rcode: Some(answer.rcode),
            rtt: Some(rtt),
            answers: answer.records,
            ttl: answer.ttl,
        };
        net.emit(at, self.campaign, RecordBody::Dns(Box::new(dns)));
    }

    /// Resolves a site unless its address is cached. Returns the time at which the address is
    /// available.
    pub(super) fn resolve(&mut self, net: &mut Network, at: Timestamp, site: usize) -> Timestamp {
        if self.names.get(&site).is_some_and(|&until| until > at) {
            return at;
        }

        let target = &net.world.sites[site];
        let name = target.name.clone();
        let ttl = target.ttl;
        let addrs = target.addrs.iter().map(|addr| Text::from(addr.to_string()));
        let answers: Vec<Text> = target.alias.iter().cloned().chain(addrs).collect();

        // The resolver has its own cache, and a miss there takes longer.
        let local = median_rtt(net.world.resolver()) * lognormal(&mut self.rng, 1.0, 0.2);
        let rtt = if net.resolved[site] > at {
            local
        } else {
            net.resolved[site] = at.plus_secs(ttl);
            local + lognormal(&mut self.rng, 0.03, 0.6)
        };

        self.maybe_fail_lookup(net, at, &name);
        let done = self.dns(net, at, name.clone(), QType::A, DnsAnswer::found(answers, ttl), rtt);

        // Browsers also query AAAA or HTTPS records.
        let extra_type = [QType::Aaaa, QType::Https][self.rng.below(2)];
        if self.rng.chance(0.45) {
            let alias: Vec<Text> = net.world.sites[site].alias.iter().cloned().collect();
            let after = at.plus_secs(2e-4);
            self.dns(net, after, name, extra_type, DnsAnswer::found(alias, ttl), rtt * 1.05);
        }

        insert_bounded(&mut self.names, site, at, at.plus_secs(ttl / self.speedup));
        done
    }

    /// Like [`Self::resolve`], but also returns the site's first address and its name.
    pub(super) fn resolve_site(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        site: usize,
    ) -> (Timestamp, IpAddr, Text) {
        let resolved = self.resolve(net, at, site);
        (resolved, net.world.sites[site].addrs[0], net.world.sites[site].name.clone())
    }

    /// Occasionally emits a failed lookup caused by a search suffix or a typo.
    fn maybe_fail_lookup(&mut self, net: &mut Network, at: Timestamp, name: &str) {
        let bad_name: Text = match self.rng.below(1_000) {
            0..25 => format!("{name}.{}", names::CORP).into(),
            25..32 => names::typo(&mut self.rng, name).into(),
            _ => return,
        };
        let before = at.plus_secs(-self.rng.range(0.01, 1.5));
        let rtt = self.resolver_rtt(net) + 0.012;
        self.dns(net, before, bad_name, QType::A, NX_DOMAIN, rtt);
    }

    /// Returns whether a connection to the site is still open. If not, records a new one that stays
    /// open for `idle` seconds.
    pub(super) fn reuse_connection(&mut self, at: Timestamp, site: usize, idle: f64) -> bool {
        let open = self.open.get(&site).is_some_and(|&until| until > at);
        if !open {
            insert_bounded(&mut self.open, site, at, at.plus_secs(idle / self.speedup));
        }
        open
    }

    /// Emits a TLS session and its TCP connection. Returns the end time.
    pub(super) fn tls(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: SocketAddr,
        tls: TlsParams,
    ) -> Timestamp {
        let rng = &mut self.rng;
        // Add the handshake. The server's part is small on resumption, which sends no certificates.
        let hello = between(rng, 500, 680);
        let flight = if tls.resumed { between(rng, 220, 340) } else { between(rng, 2_900, 5_200) };

        let mut shape = tls.shape;
        shape.up += hello + 80;
        shape.down += flight;
        shape.turns += 2;

        let state = conn::typical_end_state(rng);
        let (id, end) = self.tcp(net, at, to, Some("ssl"), state, shape);

        let ssl = self.session(id, &tls);
        let hello_at = at.plus_secs(median_rtt(id.resp) * 1.2);
        net.emit(hello_at, self.campaign, RecordBody::Ssl(Box::new(ssl)));
        end
    }

    /// Builds the handshake's record. Bits of the server's address hash stand in for its settings,
    /// and the JA3 fingerprints are arbitrary but stable 128-bit hashes.
    fn session(&self, id: ConnId, tls: &TlsParams) -> Ssl {
        const TLS_12: [&str; 2] =
            ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"];
        const TLS_13: [&str; 2] = ["TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"];
        let (version, ciphers) = if tls.tls13 { ("TLSv13", TLS_13) } else { ("TLSv12", TLS_12) };

        // A server always picks the same parameters, and the same client software always offers the
        // same ones.
        let server = domain::Host::Ip(id.resp).hash64();
        let client = mix64(tls.software ^ u64::from(self.linux) << 40);
        let wide = |hash: u64| (u128::from(mix64(hash)) << 64) | u128::from(mix64(hash ^ 0x5a5a));

        // TLS 1.3 hides the negotiated protocol and the certificates from the sensor.
        Ssl {
            id,
            version,
            cipher: ciphers[(server & 1) as usize],
            curve: if server & 6 == 0 { "secp256r1" } else { "x25519" },
            server_name: Some(tls.name.clone()),
            resumed: tls.resumed,
            established: true,
            next_protocol: (!tls.tls13 && server & 8 == 0).then_some("h2"),
            validation: (!tls.tls13 && !tls.resumed).then_some(tls.validation),
            ja3: wide(client),
            ja3s: wide(client ^ (0x53 + (server & 7))),
        }
    }

    /// Emits HTTP requests on a new connection.
    pub(super) fn http(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        to: SocketAddr,
        request: HttpRequest<'_>,
    ) {
        let requests = u64::from(request.repeats) + 1;
        let up = requests * (between(&mut self.rng, 180, 520) + request.uri.len() as u64);
        let down = requests * (between(&mut self.rng, 190, 420) + request.down);
        let shape = FlowShape { turns: requests, ..FlowShape::new(up, down) };
        let (id, end) = self.tcp(net, at, to, Some("http"), ConnState::SF, shape);

        let mut sent = at.plus_secs(median_rtt(id.resp) * 1.1);
        let step = end.since(sent).max(0.0) / requests as f64;
        let page = (requests > 1).then(|| format!("http://{}{}", request.host, request.uri));
        let mut uri = request.uri;
        for depth in 1..=request.repeats + 1 {
            let http = Http {
                id,
                depth,
                method: "GET",
                host: request.host.clone(),
                uri,
                referrer: page.clone().filter(|_| depth > 1),
                user_agent: request.agent,
                request_bytes: 0,
                response_bytes: request.down,
                status: request.status,
                mime: (request.down > 0).then_some(request.mime),
            };
            net.emit(sent, self.campaign, RecordBody::Http(Box::new(http)));
            uri = names::path(&mut self.rng);
            sent = sent.plus_secs(step);
        }
    }

    /// Emits a `CONNECT` tunnel through a web proxy.
    pub(super) fn tunnel(
        &mut self,
        net: &mut Network,
        at: Timestamp,
        proxy: IpAddr,
        to: ProxyTunnel<'_>,
    ) {
        let ProxyTunnel { site, port, .. } = to;
        let shape = FlowShape { idle: to.idle, ..FlowShape::new(to.up + 240, to.down + 90) };
        let (id, _) =
            self.tcp(net, at, SocketAddr::new(proxy, 3128), Some("http"), ConnState::SF, shape);

        let http = Http {
            id,
            depth: 1,
            method: "CONNECT",
            host: site.clone(),
            uri: format!("{site}:{port}"),
            referrer: None,
            user_agent: self.agent(),
            request_bytes: 0,
            response_bytes: 0,
            status: 200,
            mime: None,
        };
        let sent_at = at.plus_secs(median_rtt(proxy) * 1.1);
        net.emit(sent_at, self.campaign, RecordBody::Http(Box::new(http)));
    }

    pub(super) fn agent(&mut self) -> &'static str {
        names::user_agent(&mut self.rng, self.linux)
    }
}

/// The traffic in a proxy tunnel.
#[derive(Clone, Copy, Debug)]
pub(super) struct ProxyTunnel<'a> {
    /// The destination's name.
    pub site: &'a Text,
    pub port: u16,
    pub up: u64,
    pub down: u64,
    /// Seconds for which the tunnel stays idle.
    pub idle: f64,
}

/// A `GET` request, optionally followed by similar ones.
#[derive(Clone, Debug)]
pub(super) struct HttpRequest<'a> {
    pub host: &'a Text,
    pub uri: String,
    pub agent: &'static str,
    pub down: u64,
    pub status: u16,
    pub mime: &'static str,
    /// Number of further requests for other paths on the same connection.
    pub repeats: u32,
}

impl<'a> HttpRequest<'a> {
    /// Creates a single successful request whose response has `down` bytes.
    pub(super) fn new(
        host: &'a Text,
        uri: String,
        agent: &'static str,
        down: u64,
        mime: &'static str,
    ) -> Self {
        Self { host, uri, agent, down, status: 200, mime, repeats: 0 }
    }
}

/// Caches `key`. A full cache first drops its expired entries, or all if none has expired.
fn insert_bounded(
    cache: &mut BTreeMap<usize, Timestamp>,
    key: usize,
    now: Timestamp,
    until: Timestamp,
) {
    if cache.len() >= MAX_CACHE_ENTRIES {
        cache.retain(|_, until| *until > now);
    }
    if cache.len() >= MAX_CACHE_ENTRIES {
        cache.clear();
    }
    cache.insert(key, until);
}
