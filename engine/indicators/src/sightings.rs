//! Matches indicators against events and assigns a severity to each sighting.
//!
//! A *sighting* is one occurrence of an indicator in an event. Values are looked up by their hash.
//!
//! The important case is an internal host that receives a response from a listed address. Inbound
//! probes from listed addresses are background noise, so they support other findings but never
//! raise one.

use crate::set::{IndicatorSet, file_key, for_each_domain_key, url_key};
use crate::value::{is_file_hash, split_url, without_port};
use crate::{Conjunction, IndicatorMetadata};
use domain::event::{AuthActivity, AuthOutcome, Value};
use domain::{Body, Event, Host, RuleHit, Severity, Text, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// Prefix of a hit's rule ID. The list name follows it.
pub const RULE_ID_PREFIX: &str = "indicators/";

/// Maximum number of hits per event. A record with more indicators is usually a list itself.
const MAX_HITS: usize = 8;

/// Maximum length of an indicator in a finding's title.
const MAX_TITLE_VALUE_BYTES: usize = 80;

/// Indicators below this confidence ("low" in STIX) are reported one severity level lower.
const LOW_CONFIDENCE: u8 = 30;

/// Maximum nesting depth searched in structured fields.
const MAX_DEPTH: usize = 4;

/// The length of the shortest address. Shorter text is not searched.
const MIN_TEXT_BYTES: usize = 7;

/// Fields that hold a host name (matched case-insensitively), and the kind of sighting for each.
const HOST_FIELDS: [(&str, SightingKind); 8] = [
    ("queryname", SightingKind::Lookup),
    ("rrname", SightingKind::Lookup),
    ("destinationhostname", SightingKind::Attempted),
    ("hostname", SightingKind::Attempted),
    ("server_name", SightingKind::Attempted),
    ("sni", SightingKind::Attempted),
    ("dest_host", SightingKind::Attempted),
    ("remote_host", SightingKind::Attempted),
];

/// Free-text fields, such as command lines and messages, that may contain addresses and URLs.
const TEXT_FIELDS: [(&str, SightingKind); 11] = [
    ("queryresults", SightingKind::Resolved),
    ("commandline", SightingKind::Mentioned),
    ("parentcommandline", SightingKind::Mentioned),
    ("scriptblocktext", SightingKind::Mentioned),
    ("payload", SightingKind::Mentioned),
    ("message", SightingKind::Mentioned),
    ("proctitle", SightingKind::Mentioned),
    ("cmdline", SightingKind::Mentioned),
    ("command", SightingKind::Mentioned),
    ("url", SightingKind::Mentioned),
    ("destination", SightingKind::Mentioned),
];

/// The role of an indicator in an event, most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum SightingKind {
    /// A file was executed or loaded.
    Executed,
    /// A host responded to a connection.
    Connected,
    Requested,
    /// A file was seen in transit or written.
    File,
    /// An account logged on from the address.
    Logon,
    /// A connection was attempted, with no recorded response.
    Attempted,
    Lookup,
    /// A DNS response contained the address or name.
    Resolved,
    /// A command or message mentioned the indicator.
    Mentioned,
    /// The address initiated an inbound connection.
    Inbound,
}

impl SightingKind {
    const fn severity(self) -> Severity {
        match self {
            Self::Executed => Severity::Critical,
            Self::Connected | Self::Requested | Self::File | Self::Logon => Severity::High,
            Self::Attempted | Self::Lookup | Self::Resolved | Self::Mentioned => Severity::Medium,
            Self::Inbound => Severity::Informational,
        }
    }

    /// Returns the ATT&CK technique: Malicious File, Ingress Tool Transfer, Valid Accounts, or else
    /// Application Layer Protocol.
    const fn technique(self) -> Option<&'static str> {
        match self {
            Self::Executed => Some("T1204.002"),
            Self::File | Self::Mentioned => Some("T1105"),
            Self::Logon => Some("T1078"),
            Self::Inbound => None,
            _ => Some("T1071"),
        }
    }

    const fn title(self) -> &'static str {
        match self {
            Self::Executed => "Execution of listed file",
            Self::Connected => "Connection to listed host",
            Self::Requested => "Request to listed URL",
            Self::File => "Listed file observed",
            Self::Logon => "Logon from listed address",
            Self::Attempted => "Connection attempt to listed host",
            Self::Lookup => "DNS query for listed domain",
            Self::Resolved => "DNS response with listed host",
            Self::Mentioned => "Reference to listed host",
            Self::Inbound => "Inbound connection from listed address",
        }
    }
}

struct Sighting<'s> {
    kind: SightingKind,
    key: u64,
    value: String,
    list: &'s Text,
    metadata: &'s IndicatorMetadata,
}

/// The indicators that one event contains.
#[derive(Debug, Default)]
pub struct IndicatorHits {
    /// The hits, the most severe first.
    pub hits: Vec<RuleHit>,
    /// The number of further hits that exceed the limit.
    pub omitted: usize,
}

impl IndicatorSet {
    /// Returns the indicators in an event as rule hits.
    pub fn hits(&self, event: &Event) -> IndicatorHits {
        let sightings = self.sightings(event);
        if sightings.is_empty() { Default::default() } else { hits(sightings) }
    }

    /// Returns the hits of the indicators that were added to a list after the time `after`. Those
    /// that cannot raise a finding are left out.
    pub fn new_hits(&self, event: &Event, list: &str, after: Timestamp) -> Vec<RuleHit> {
        let mut sightings = self.sightings(event);
        sightings.retain(|own| own.list == list && own.metadata.added > Some(after));
        let mut found = hits(sightings).hits;
        found.retain(|hit| hit.severity > Severity::Informational);
        found
    }

    fn sightings<'s>(&'s self, event: &'s Event) -> Vec<Sighting<'s>> {
        if self.is_empty() {
            return Vec::new();
        }

        let mut scanner = Scanner { set: self, event, sightings: Vec::new() };
        let reached =
            if has_response(event) { SightingKind::Connected } else { SightingKind::Attempted };
        scanner.scan_endpoints(reached);
        scanner.scan_body(reached);
        for (name, value) in domain::context::logged(event) {
            scanner.scan_field(name, value, 0);
        }

        if !scanner.sightings.is_empty() {
            drop_incomplete_groups(&mut scanner.sightings);
        }
        scanner.sightings
    }
}

/// Removes the sightings that belong to an AND group of which the event lacks a member.
/// A feed defines such a group for indicators that count only if they occur together.
fn drop_incomplete_groups(sightings: &mut Vec<Sighting<'_>>) {
    let mut groups: BTreeMap<(&Text, u32), BTreeSet<u64>> = BTreeMap::new();
    for sighting in sightings.iter() {
        if let Some(Conjunction { group, .. }) = sighting.metadata.together {
            groups.entry((sighting.list, group)).or_default().insert(sighting.key);
        }
    }

    sightings.retain(|sighting| match sighting.metadata.together {
        Some(Conjunction { group, size }) => {
            groups[&(sighting.list, group)].len() >= usize::from(size)
        }
        None => true,
    });
}

fn hits(mut sightings: Vec<Sighting<'_>>) -> IndicatorHits {
    // Each indicator of a list is reported once, in its most severe role.
    sightings.sort_by(|a, b| (a.kind, a.list, &a.value).cmp(&(b.kind, b.list, &b.value)));
    let mut reported = BTreeSet::new();
    sightings.retain(|sighting| reported.insert((sighting.list.clone(), sighting.key)));

    let hits = sightings.iter().take(MAX_HITS).map(Sighting::hit).collect();
    IndicatorHits { hits, omitted: sightings.len().saturating_sub(MAX_HITS) }
}

impl Sighting<'_> {
    fn hit(&self) -> RuleHit {
        let severity = match self.metadata.confidence {
            Some(confidence) if confidence < LOW_CONFIDENCE => lower(self.kind.severity()),
            _ => self.kind.severity(),
        };
        let shown = &self.value[..self.value.floor_char_boundary(MAX_TITLE_VALUE_BYTES)];
        let ellipsis = if shown.len() < self.value.len() { "…" } else { "" };

        let mut fields: Vec<(Text, Text)> =
            vec![("indicator".into(), (&*self.value).into()), ("list".into(), self.list.clone())];
        if !self.metadata.text.is_empty() {
            fields.push(("list says".into(), self.metadata.text.clone()));
        }
        if let Some(confidence) = self.metadata.confidence {
            fields.push(("confidence".into(), confidence.to_string().into()));
        }

        RuleHit {
            id: format!("{RULE_ID_PREFIX}{}", self.list).into(),
            title: format!("{} {shown}{ellipsis} ({})", self.kind.title(), self.list).into(),
            severity,
            technique: self.kind.technique().map(Text::from),
            fields,
            correlation: false,
        }
    }
}

fn lower(severity: Severity) -> Severity {
    let at = Severity::ALL.iter().position(|level| *level == severity).unwrap_or_default();
    Severity::ALL[at.saturating_sub(1)]
}

struct Scanner<'s> {
    set: &'s IndicatorSet,
    event: &'s Event,
    sightings: Vec<Sighting<'s>>,
}

impl Scanner<'_> {
    /// Records a sighting for each entry that has `key`, and returns whether there was one.
    fn add(&mut self, kind: SightingKind, key: u64, value: impl Fn() -> String) -> bool {
        let before = self.sightings.len();
        for (list, metadata) in self.set.lookup(key, self.event.time) {
            self.sightings.push(Sighting { kind, key, value: value(), list, metadata });
        }
        self.sightings.len() > before
    }

    fn address(&mut self, kind: SightingKind, address: IpAddr) {
        let host = Host::Ip(address);
        // Lists contain no internal addresses, and the event's endpoints have already been checked.
        let is_endpoint =
            || self.event.src.iter().chain(&self.event.dst).any(|end| end.host == host);
        if host.is_internal() || (kind == SightingKind::Mentioned && is_endpoint()) {
            return;
        }

        let set = self.set;
        for (key, net) in set.nets(address) {
            self.add(kind, key, || crate::IndicatorValue::Net(net.trunc()).to_string());
        }
    }

    /// Looks up a name and its parent domains, because a listed domain covers its subdomains.
    fn name(&mut self, kind: SightingKind, name: &str) {
        let name = name.trim_end_matches('.');
        for_each_domain_key(name.as_bytes(), |key, from| {
            self.add(kind, key, || name[from..].to_ascii_lowercase());
        });
    }

    fn host(&mut self, kind: SightingKind, host: &str) {
        match Host::parse(host) {
            Host::Ip(address) => self.address(kind, address),
            Host::Name(name) => self.name(kind, &name),
        }
    }

    fn file(&mut self, kind: SightingKind, hash: &str) {
        if let Some(key) = file_key(hash) {
            self.add(kind, key, || hash.to_ascii_lowercase());
        }
    }

    /// Looks up a URL without its scheme, first with and then without its query.
    fn url(&mut self, kind: SightingKind, host: &str, path: &str) {
        let shown = |path: &str| format!("http://{}{path}", host.to_ascii_lowercase());
        if !self.add(kind, url_key(host, path), || shown(path))
            && let Some((path, _)) = path.split_once('?')
        {
            self.add(kind, url_key(host, path), || shown(path));
        }
    }

    /// `reached` is the kind of sighting for the destination.
    fn scan_endpoints(&mut self, reached: SightingKind) {
        let event = self.event;
        let inbound = match &event.body {
            Body::Authentication(auth)
                if auth.outcome == AuthOutcome::Success
                    && auth.activity != AuthActivity::Logoff =>
            {
                SightingKind::Logon
            }
            _ => SightingKind::Inbound,
        };

        for (end, kind) in [(&event.src, inbound), (&event.dst, reached)] {
            match end.as_ref().map(|end| &end.host) {
                Some(Host::Ip(address)) => self.address(kind, *address),
                // Every listed domain has a dot.
                Some(Host::Name(name)) if name.contains('.') => self.name(kind, name),
                _ => {}
            }
        }
    }

    fn scan_body(&mut self, reached: SightingKind) {
        let event = self.event;
        match &event.body {
            Body::Dns(dns) => {
                if let Some(query) = &dns.query {
                    self.name(SightingKind::Lookup, query);
                }
                for answer in &dns.answers {
                    self.host(SightingKind::Resolved, answer);
                }
            }
            Body::Tls(tls) => {
                if let Some(name) = &tls.server_name {
                    self.name(reached, name);
                }
            }
            Body::Http(http) => {
                self.scan_request(reached, http.host.as_deref(), http.uri.as_deref().unwrap_or("/"))
            }
            Body::File(file) => {
                for hash in [&file.md5, &file.sha1, &file.sha256].into_iter().flatten() {
                    self.file(SightingKind::File, hash);
                }
            }
            _ => {}
        }
    }

    fn scan_request(&mut self, reached: SightingKind, host_header: Option<&str>, uri: &str) {
        // Proxy requests contain the absolute URL.
        let (host, path) = match uri.split_once("://") {
            Some((_, rest)) if !uri.starts_with('/') => {
                let (host, path) = split_url(rest);
                (Some(host), path)
            }
            _ => (host_header, uri),
        };

        if let Some(host) = host.map(without_port) {
            self.host(reached, host);
            self.url(SightingKind::Requested, host, path);
        } else if let Some(server) = &self.event.dst {
            self.url(SightingKind::Requested, &server.host.to_string(), path);
        }
    }

    fn scan_field(&mut self, name: &str, value: &Value, depth: usize) {
        match value {
            Value::Text(text) => self.scan_text(name, text),
            Value::List(items) if depth < MAX_DEPTH => {
                for item in items {
                    self.scan_field(name, item, depth + 1);
                }
            }
            Value::Map(members) if depth < MAX_DEPTH => {
                for (name, member) in members {
                    self.scan_field(name, member, depth + 1);
                }
            }
            _ => {}
        }
    }

    fn scan_text(&mut self, name: &str, text: &str) {
        if text.len() < MIN_TEXT_BYTES {
            return;
        }

        if is_file_hash(text) {
            self.file(file_kind(self.event), text);
        } else if name.eq_ignore_ascii_case("hashes") {
            self.scan_sysmon_hashes(text);
        } else if let Some(kind) = field_kind(&HOST_FIELDS, name) {
            self.host(kind, text);
        } else if let Some(kind) = field_kind(&TEXT_FIELDS, name) {
            self.scan_words(kind, text);
        } else if is_address_field(name)
            && let Some(address) = address(text)
        {
            self.address(SightingKind::Mentioned, address);
        }
    }

    /// Scans `SHA1=..,MD5=..,SHA256=..,IMPHASH=..`. IMPHASH is not a file hash.
    fn scan_sysmon_hashes(&mut self, text: &str) {
        let kind = file_kind(self.event);
        for (algorithm, hash) in text.split(',').filter_map(|part| part.split_once('=')) {
            if !algorithm.eq_ignore_ascii_case("imphash") {
                self.file(kind, hash);
            }
        }
    }

    /// Scans free text for URLs and addresses.
    fn scan_words(&mut self, kind: SightingKind, text: &str) {
        let is_separator =
            |c: char| !(c.is_ascii_alphanumeric() || "-._~:/?#[]@!$&+=%".contains(c));
        for word in text.split(is_separator).filter(|word| word.len() >= MIN_TEXT_BYTES) {
            if let Some((_, rest)) = word.split_once("://") {
                let (host, path) = split_url(rest);
                self.host(kind, host);
                self.url(kind, host, path);
            } else if let Some(address) = address(without_port(word.trim_matches('.'))) {
                self.address(kind, address);
            }
        }
    }
}

fn field_kind(fields: &[(&str, SightingKind)], name: &str) -> Option<SightingKind> {
    fields.iter().find(|(field, _)| field.eq_ignore_ascii_case(name)).map(|(_, kind)| *kind)
}

/// Parses `text` as an IP address, with a fast path that rejects most other words.
fn address(text: &str) -> Option<IpAddr> {
    if !text.starts_with(|c: char| c.is_ascii_digit()) && !text.contains(':') {
        return None;
    }
    match Host::parse(text) {
        Host::Ip(address) => Some(address),
        Host::Name(_) => None,
    }
}

/// Returns whether the field name suggests an address. Version numbers can look like addresses too.
fn is_address_field(name: &str) -> bool {
    ["ip", "address", "addr"].iter().any(|end| {
        let tail = name.len().checked_sub(end.len()).and_then(|at| name.get(at..));
        tail.is_some_and(|tail| tail.eq_ignore_ascii_case(end))
    })
}

/// Returns whether the destination responded. Events that do not record this, such as connections
/// logged by the host itself, count as answered.
fn has_response(event: &Event) -> bool {
    match &event.body {
        Body::Flow(flow) => {
            let silent = flow.received() == Some(0) && flow.resp_packets.unwrap_or(0) == 0;
            !(flow.state.is_failed() || silent)
        }
        Body::Http(http) => http.status.is_some(),
        Body::Tls(tls) => tls.established != Some(false),
        Body::Dns(dns) => dns.rcode.is_some() || !dns.answers.is_empty(),
        Body::Finding(_) | Body::Anomaly(_) => false,
        _ => true,
    }
}

/// Returns the role of a file hash in an event.
fn file_kind(event: &Event) -> SightingKind {
    match event.extra("EventID") {
        // Windows has started a process (1, 4688), or loaded a driver (6) or a library (7).
        Some(Value::Int(1 | 6 | 7 | 4688)) => SightingKind::Executed,
        _ => SightingKind::File,
    }
}

#[cfg(test)]
mod tests;
