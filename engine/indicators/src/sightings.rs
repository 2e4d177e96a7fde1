//! Matches indicators against events and assigns a severity to each sighting.
//!
//! The important case is an internal host that receives a response from a listed address. Inbound
//! probes from listed addresses are background noise, so they support other findings but never
//! raise one.

use crate::set::{Set, of_domains, of_file, of_url};
use crate::value::{parts, without_port};
use crate::{Says, Together};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use threat::event::{AuthActivity, Outcome, Value};
use threat::{Body, Event, Host, RuleHit, Severity, Text};

/// Prefix of a hit's rule ID. The list name follows it.
pub const ID: &str = "indicators/";

/// Maximum number of hits per event. A record with more indicators is usually a list itself.
const MAX_HITS: usize = 8;

/// Maximum length of an indicator in a finding's title.
const SHOWN_BYTES: usize = 80;

/// Indicators below this confidence ("low" in STIX) are reported one severity level lower.
const SURE: u8 = 30;

/// Maximum nesting depth searched in structured fields.
const DEPTH: usize = 4;

/// Fields that hold a host name (matched case-insensitively), and the kind of sighting for each.
const NAMES: [(&str, Place); 8] = [
    ("queryname", Place::Lookup),
    ("rrname", Place::Lookup),
    ("destinationhostname", Place::Tried),
    ("hostname", Place::Tried),
    ("server_name", Place::Tried),
    ("sni", Place::Tried),
    ("dest_host", Place::Tried),
    ("remote_host", Place::Tried),
];

/// Free-text fields, such as command lines and messages, that may contain addresses and URLs.
const TEXTS: [(&str, Place); 11] = [
    ("queryresults", Place::Answer),
    ("commandline", Place::Named),
    ("parentcommandline", Place::Named),
    ("scriptblocktext", Place::Named),
    ("payload", Place::Named),
    ("message", Place::Named),
    ("proctitle", Place::Named),
    ("cmdline", Place::Named),
    ("command", Place::Named),
    ("url", Place::Named),
    ("destination", Place::Named),
];

/// The role of an indicator in an event, most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    /// A file was executed or loaded.
    Run,
    /// A host responded to a connection.
    Reached,
    /// A URL was requested.
    Asked,
    /// A file was seen in transit or written.
    File,
    /// An account logged on from the address.
    Logon,
    /// A connection was attempted, with no recorded response.
    Tried,
    /// A name was looked up.
    Lookup,
    /// A DNS response contained the address or name.
    Answer,
    /// A command or message mentioned the indicator.
    Named,
    /// The address initiated an inbound connection.
    Knock,
}

impl Place {
    const fn severity(self) -> Severity {
        match self {
            Self::Run => Severity::Critical,
            Self::Reached | Self::Asked | Self::File | Self::Logon => Severity::High,
            Self::Tried | Self::Lookup | Self::Answer | Self::Named => Severity::Medium,
            Self::Knock => Severity::Informational,
        }
    }

    const fn technique(self) -> Option<&'static str> {
        match self {
            Self::Run => Some("T1204.002"),
            Self::File | Self::Named => Some("T1105"),
            Self::Logon => Some("T1078"),
            Self::Knock => None,
            _ => Some("T1071"),
        }
    }

    const fn words(self) -> &'static str {
        match self {
            Self::Run => "Listed file run",
            Self::Reached => "Connection to listed host",
            Self::Asked => "Request of listed URL",
            Self::File => "Listed file seen",
            Self::Logon => "Logon from listed address",
            Self::Tried => "Attempt to reach listed host",
            Self::Lookup => "Lookup of listed domain",
            Self::Answer => "Lookup led to listed host",
            Self::Named => "Mention of listed host",
            Self::Knock => "Contact from listed address",
        }
    }
}

struct Found<'s> {
    place: Place,
    number: u64,
    value: String,
    list: &'s Text,
    says: &'s Says,
}

impl Set {
    /// Returns the indicators in an event as rule hits, the most severe first, and the number of
    /// further hits that exceed the limit.
    pub fn hits(&self, event: &Event) -> (Vec<RuleHit>, usize) {
        if self.is_empty() {
            return Default::default();
        }
        let mut look = Look { set: self, event, found: Vec::new() };
        look.at_ends();
        look.at_body();
        for (name, value) in &event.extra {
            look.at_field(name, value, 0);
        }
        if look.found.is_empty() { Default::default() } else { hits(look.found) }
    }
}

fn hits(mut found: Vec<Found<'_>>) -> (Vec<RuleHit>, usize) {
    let mut groups: BTreeMap<(&Text, u32), BTreeSet<u64>> = BTreeMap::new();
    for one in &found {
        if let Some(Together { group, .. }) = one.says.together {
            groups.entry((one.list, group)).or_default().insert(one.number);
        }
    }
    found.retain(|one| {
        let of = |t: Together| groups[&(one.list, t.group)].len() >= usize::from(t.of);
        one.says.together.is_none_or(of)
    });
    found.sort_by(|a, b| (a.place, a.list, &a.value).cmp(&(b.place, b.list, &b.value)));
    let mut told = BTreeSet::new();
    found.retain(|one| told.insert((one.list.clone(), one.number)));
    (found.iter().take(MAX_HITS).map(Found::hit).collect(), found.len().saturating_sub(MAX_HITS))
}

impl Found<'_> {
    fn hit(&self) -> RuleHit {
        let severity = match self.says.confidence {
            Some(confidence) if confidence < SURE => lower(self.place.severity()),
            _ => self.place.severity(),
        };
        let shown = &self.value[..self.value.floor_char_boundary(SHOWN_BYTES)];
        let more = if shown.len() < self.value.len() { "…" } else { "" };
        let mut fields: Vec<(Text, Text)> =
            vec![("indicator".into(), (&*self.value).into()), ("list".into(), self.list.clone())];
        if !self.says.text.is_empty() {
            fields.push(("list says".into(), self.says.text.clone()));
        }
        if let Some(confidence) = self.says.confidence {
            fields.push(("confidence".into(), confidence.to_string().into()));
        }
        RuleHit {
            id: format!("{ID}{}", self.list).into(),
            title: format!("{} {shown}{more} ({})", self.place.words(), self.list).into(),
            severity,
            technique: self.place.technique().map(Text::from),
            fields,
            correlation: false,
        }
    }
}

fn lower(severity: Severity) -> Severity {
    let at = Severity::ALL.iter().position(|s| *s == severity).unwrap_or_default();
    Severity::ALL[at.saturating_sub(1)]
}

struct Look<'s> {
    set: &'s Set,
    event: &'s Event,
    found: Vec<Found<'s>>,
}

impl Look<'_> {
    fn add(&mut self, place: Place, number: u64, value: impl Fn() -> String) -> bool {
        let (set, before) = (self.set, self.found.len());
        for (list, says) in set.said(number, self.event.time) {
            self.found.push(Found { place, number, value: value(), list, says });
        }
        self.found.len() > before
    }

    fn address(&mut self, place: Place, address: IpAddr) {
        let host = Host::Ip(address);
        // Lists contain no internal addresses, and the event's endpoints have already been checked.
        let ends = || self.event.src.iter().chain(&self.event.dst).any(|end| end.host == host);
        if host.is_internal() || (place == Place::Named && ends()) {
            return;
        }
        let set = self.set;
        for (number, net) in set.nets(address) {
            self.add(place, number, || crate::Value::Net(net.trunc()).to_string());
        }
    }

    fn name(&mut self, place: Place, name: &str) {
        let name = name.trim_end_matches('.');
        of_domains(name.as_bytes(), |number, from| {
            self.add(place, number, || name[from..].to_ascii_lowercase());
        });
    }

    fn host(&mut self, place: Place, host: &str) {
        match Host::parse(host) {
            Host::Ip(address) => self.address(place, address),
            Host::Name(name) => self.name(place, &name),
        }
    }

    fn file(&mut self, place: Place, hash: &str) {
        if let Some(number) = of_file(hash) {
            self.add(place, number, || hash.to_ascii_lowercase());
        }
    }

    /// Looks up a URL without its scheme, first with and then without its query.
    fn url(&mut self, place: Place, host: &str, path: &str) {
        let shown = |path: &str| format!("http://{}{path}", host.to_ascii_lowercase());
        if !self.add(place, of_url(host, path), || shown(path))
            && let Some((path, _)) = path.split_once('?')
        {
            self.add(place, of_url(host, path), || shown(path));
        }
    }

    fn at_ends(&mut self) {
        let event = self.event;
        let reached = if answered(event) { Place::Reached } else { Place::Tried };
        let came = match &event.body {
            Body::Authentication(a)
                if a.outcome == Outcome::Success && a.activity != AuthActivity::Logoff =>
            {
                Place::Logon
            }
            _ => Place::Knock,
        };
        for (end, place) in [(&event.src, came), (&event.dst, reached)] {
            match end.as_ref().map(|end| &end.host) {
                Some(Host::Ip(address)) => self.address(place, *address),
                Some(Host::Name(name)) if name.contains('.') => self.name(place, name),
                _ => {}
            }
        }
    }

    fn at_body(&mut self) {
        let event = self.event;
        match &event.body {
            Body::Dns(dns) => {
                dns.query.iter().for_each(|query| self.name(Place::Lookup, query));
                dns.answers.iter().for_each(|answer| self.host(Place::Answer, answer));
            }
            Body::Tls(tls) => {
                let place = if answered(event) { Place::Reached } else { Place::Tried };
                tls.server_name.iter().for_each(|name| self.name(place, name));
            }
            Body::Http(http) => {
                let place = if answered(event) { Place::Reached } else { Place::Tried };
                let uri = http.uri.as_deref().unwrap_or("/");
                // Proxy requests contain the absolute URL.
                let (within, path) = match uri.split_once("://") {
                    Some((_, rest)) if !uri.starts_with('/') => {
                        let (host, path) = parts(rest);
                        (Some(host), path)
                    }
                    _ => (None, uri),
                };
                let server = || event.dst.as_ref().map(|dst| dst.host.to_string());
                let host = within.or(http.host.as_deref()).map(without_port);
                if let Some(host) = host {
                    self.host(place, host);
                    self.url(Place::Asked, host, path);
                } else if let Some(host) = server() {
                    self.url(Place::Asked, &host, path);
                }
            }
            Body::File(file) => {
                let hashes = [&file.md5, &file.sha1, &file.sha256];
                hashes.into_iter().flatten().for_each(|hash| self.file(Place::File, hash));
            }
            _ => {}
        }
    }

    fn at_field(&mut self, name: &str, value: &Value, depth: usize) {
        match value {
            Value::Text(text) => self.at_text(name, text),
            Value::List(all) if depth < DEPTH => {
                all.iter().for_each(|value| self.at_field(name, value, depth + 1));
            }
            Value::Map(all) if depth < DEPTH => {
                all.iter().for_each(|(name, value)| self.at_field(name, value, depth + 1));
            }
            _ => {}
        }
    }

    fn at_text(&mut self, name: &str, text: &str) {
        // The shortest address has seven characters.
        if text.len() < 7 {
            return;
        }
        let event = self.event;
        let file = || if runs(event) { Place::Run } else { Place::File };
        if matches!(text.len(), 32 | 40 | 64) && text.bytes().all(|b| b.is_ascii_hexdigit()) {
            return self.file(file(), text);
        }
        let known = |all: &[(&str, Place)]| {
            all.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, place)| *place)
        };
        if name.eq_ignore_ascii_case("hashes") {
            // Sysmon format: `SHA1=..,MD5=..,SHA256=..,IMPHASH=..`. IMPHASH is not a file hash.
            let hashes = text.split(',').filter_map(|part| part.split_once('='));
            let hashes = hashes.filter(|(kind, _)| !kind.eq_ignore_ascii_case("imphash"));
            let file = file();
            return hashes.for_each(|(_, hash)| self.file(file, hash));
        }
        if let Some(place) = known(&NAMES) {
            self.host(place, text);
        } else if let Some(place) = known(&TEXTS) {
            self.words(place, text);
        } else if is_address(name)
            && let Some(address) = address(text)
        {
            self.address(Place::Named, address);
        }
    }

    /// Scans free text for URLs and addresses.
    fn words(&mut self, place: Place, text: &str) {
        let outside = |c: char| !(c.is_ascii_alphanumeric() || "-._~:/?#[]@!$&+=%".contains(c));
        for word in text.split(outside).filter(|word| word.len() >= 7) {
            if let Some((_, rest)) = word.split_once("://") {
                let (host, path) = parts(rest);
                self.host(place, host);
                self.url(place, host, path);
            } else if let Some(address) = address(without_port(word.trim_matches('.'))) {
                self.address(place, address);
            }
        }
    }
}

/// Parses `text` as an IP address, with a fast path that rejects most other words.
fn address(text: &str) -> Option<IpAddr> {
    let may_be = text.starts_with(|c: char| c.is_ascii_digit()) || text.contains(':');
    match may_be.then(|| Host::parse(text))? {
        Host::Ip(address) => Some(address),
        Host::Name(_) => None,
    }
}

/// Returns whether the field name suggests an address. Version numbers can look like addresses too.
fn is_address(name: &str) -> bool {
    ["ip", "address", "addr"].iter().any(|end| {
        let tail = name.len().checked_sub(end.len()).and_then(|at| name.get(at..));
        tail.is_some_and(|tail| tail.eq_ignore_ascii_case(end))
    })
}

/// Returns whether the destination responded. Events that do not record this, such as connections
/// logged by the host itself, count as answered.
fn answered(event: &Event) -> bool {
    match &event.body {
        Body::Flow(flow) => {
            let silent = flow.received() == Some(0) && flow.resp_packets.unwrap_or(0) == 0;
            !(flow.state.failed() || silent)
        }
        Body::Http(http) => http.status.is_some(),
        Body::Tls(tls) => tls.established != Some(false),
        Body::Dns(dns) => dns.rcode.is_some() || !dns.answers.is_empty(),
        Body::Finding(_) | Body::Anomaly(_) => false,
        _ => true,
    }
}

/// Returns whether a Windows event records that a file was executed or loaded.
fn runs(event: &Event) -> bool {
    matches!(event.extra("EventID"), Some(Value::Int(1 | 6 | 7 | 4688)))
}

#[cfg(test)]
mod tests;
