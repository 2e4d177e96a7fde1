//! Builds an event's feature row: numbers and category hashes in schema order.
//!
//! A row depends only on the event and its window values.
//!
//! Each class's function appends its columns in the order in which `schemas` names them.

pub(crate) mod api_calls;
pub(crate) mod processes;

use crate::account::hour_of_day;
use crate::geo;
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthOutcome, Authentication, Dns, Flow, Http, Tls};
use domain::{Body, Endpoint, Event, Text, Timestamp};

/// A feature row under construction.
#[derive(Default)]
pub struct FeatureRow {
    pub numeric: Vec<f32>,
    /// The hash or code of each category's value. A missing value is 0.
    pub categories: Vec<u64>,
    /// Display text of each category value. Collected only if this is `Some`.
    pub labels: Option<Vec<Text>>,
}

impl FeatureRow {
    fn amount(&mut self, value: Option<f64>) {
        // The parsers reject non-finite values, and the schema encodes a missing value as 0.
        self.numeric.push(value.unwrap_or(0.0) as f32);
    }

    fn count(&mut self, value: Option<u64>) {
        self.amount(value.map(|value| value as f64));
    }

    pub(crate) fn number(&mut self, value: f32) {
        self.numeric.push(value);
    }

    pub(crate) fn category(&mut self, value: Option<&str>) {
        self.hashed(value.map_or(0, |value| hash_bytes(value.as_bytes())), || {
            value.unwrap_or("-").into()
        });
    }

    fn hashed(&mut self, hash: u64, label: impl FnOnce() -> Text) {
        self.categories.push(hash);
        if let Some(labels) = &mut self.labels {
            labels.push(label());
        }
    }

    fn flag(&mut self, value: Option<bool>) {
        self.category(value.map(|value| if value { "true" } else { "false" }));
    }

    fn port(&mut self, event: &Event) {
        let port = event.dst.as_ref().and_then(|dst| dst.port);
        let label = || port.map_or("-".into(), |port| port.to_string().into());
        self.hashed(u64::from(port_category(port)), label);
    }

    fn host(&mut self, endpoint: Option<&Endpoint>) {
        let hash = endpoint.map_or(0, |endpoint| endpoint.host.hash64());
        self.hashed(hash, || {
            endpoint.map_or("-".into(), |endpoint| endpoint.host.to_string().into())
        });
    }
}

/// Maps a destination port to a category: exact below 1024, otherwise registered or ephemeral.
/// Exact high ports would make every flow look rare. The numbers are only codes: 0 means no port,
/// and 2,000 and 3,000 stand for the two ranges.
pub const fn port_category(port: Option<u16>) -> u32 {
    match port {
        None => 0,
        Some(port) if port < 1_024 => port as u32 + 1,
        Some(port) if port < 32_768 => 2_000,
        Some(_) => 3_000,
    }
}

/// Returns the Shannon entropy of `text` in bits per byte, or 0 if it is empty.
pub fn entropy(text: &str) -> f32 {
    let mut counts = [0u32; 256];
    // One bit per byte value, so that the sum below visits only those that occur.
    let mut present = [0u64; 4];
    for byte in text.bytes() {
        counts[usize::from(byte)] += 1;
        present[usize::from(byte >> 6)] |= 1 << (byte & 63);
    }

    let length = text.len() as f32;
    let term = |count: u32| {
        let share = count as f32 / length;
        -share * share.log2()
    };
    // Most bytes in a name occur once or twice, so those terms are computed only once.
    let small_terms: [f32; 3] = [0.0, term(1), term(2)];

    let mut sum = -0.0; // matches the empty float sum
    for (word, mut bits) in present.into_iter().enumerate() {
        while bits != 0 {
            let count = counts[word * 64 + bits.trailing_zeros() as usize];
            sum += small_terms.get(count as usize).copied().unwrap_or_else(|| term(count));
            bits &= bits - 1;
        }
    }
    sum
}

/// Returns the name that was bought from a registry: the public suffix and one more label.
///
/// Suffixes that companies list for their customers, such as `duckdns.org`, count as one domain.
/// Otherwise every random name of a tunnel under such a suffix would be a domain of its own.
pub fn registered_domain(name: &str) -> &str {
    let name = name.trim_end_matches('.');
    let suffix_start = name.len() - registry_suffix_len(name);
    let Some(rest) = name[..suffix_start].strip_suffix('.') else { return name };
    rest.rfind('.').map_or(name, |dot| &name[dot + 1..])
}

/// Returns the length of the longest suffix that a registry operates.
fn registry_suffix_len(name: &str) -> usize {
    // The list is in lower case, and resolvers randomize the case of their queries.
    let name = name.to_ascii_lowercase();
    // Nobody registers the octets of a reverse lookup, so they all share `in-addr.arpa`.
    if name.ends_with(".arpa") {
        return "arpa".len();
    }

    let mut name = name.as_bytes();
    while let Some(suffix) = psl::suffix(name) {
        let text = suffix.as_bytes();
        match (suffix.typ(), text.iter().position(|byte| *byte == b'.')) {
            (Some(psl::Type::Private), Some(dot)) => {
                name = &name[name.len() - text.len() + dot + 1..]
            }
            _ => return text.len(),
        }
    }
    0
}

/// Returns `true` if a label looks like encoded data: human-chosen ones are short, with few digits.
fn is_data(label: &str) -> bool {
    let digits = || label.bytes().filter(u8::is_ascii_digit).count();
    label.len() >= 24 || label.len() >= 16 && digits() >= 4
}

/// Returns the suffix after the last data-like label, or else the [`registered_domain`]. This
/// separates tenants of a shared domain while grouping names that differ only in their data. For
/// example, `DATA.t1.example.com` gives `t1.example.com` if `DATA` looks encoded, and
/// `www.example.com` gives `example.com`.
pub fn zone(name: &str) -> &str {
    let name = name.trim_end_matches('.');
    let domain_start = name.len() - registered_domain(name).len();

    let mut zone_start = domain_start;
    let mut label_start = 0;
    for (dot, _) in name[..domain_start].match_indices('.') {
        if is_data(&name[label_start..dot]) {
            zone_start = dot + 1;
        }
        label_start = dot + 1;
    }
    &name[zone_start..]
}

/// Overwrites `row` with the features of `event`, whose raw record has `record_length` bytes.
pub fn fill(event: &Event, record_length: usize, window: &WindowValues, row: &mut FeatureRow) {
    row.numeric.clear();
    row.categories.clear();
    if let Some(labels) = &mut row.labels {
        labels.clear();
    }

    match &event.body {
        Body::Flow(body) => flow(event, body, window, row),
        Body::Dns(body) => dns(body, window, row),
        Body::Http(body) => http(event, body, window, row),
        Body::Tls(body) => tls(event, body, window, row),
        Body::Authentication(body) => authentication(event, body, window, row),
        Body::Generic if event.is_api_call() => api_calls::fill(event, window, row),
        Body::Generic if event.is_process_start() => processes::fill(event, window, row),
        _ => record(event, record_length, row),
    }
}

fn mean_size(bytes: Option<u64>, packets: Option<u64>) -> f32 {
    match (bytes, packets) {
        (Some(bytes), Some(packets)) if packets > 0 => bytes as f32 / packets as f32,
        _ => 0.0,
    }
}

fn flow(event: &Event, flow: &Flow, window: &WindowValues, row: &mut FeatureRow) {
    row.amount(flow.duration);
    row.count(flow.orig_bytes);
    row.count(flow.resp_bytes);
    row.count(flow.missed_bytes);
    row.count(flow.orig_packets);
    row.count(flow.orig_ip_bytes);
    row.count(flow.resp_packets);
    row.count(flow.resp_ip_bytes);
    row.number(mean_size(flow.orig_ip_bytes, flow.orig_packets));
    row.number(mean_size(flow.resp_ip_bytes, flow.resp_packets));
    row.number(flow.history.as_ref().map_or(0, |history| history.len()) as f32);

    row.number(window.get(WindowField::UploadRatio));
    row.number(window.get(WindowField::SrcFlows1m));
    row.number(window.get(WindowField::SrcFailedRatio1m));
    row.number(window.get(WindowField::SrcHosts10m));
    row.number(window.get(WindowField::SrcPorts1m));
    row.number(window.get(WindowField::PairInterval));
    row.number(window.get(WindowField::PairIntervalCv));

    row.category(Some(flow.protocol.name()));
    row.category(flow.service.as_deref());
    row.category(Some(flow.state.name()));
    row.category(flow.history.as_deref());
    row.port(event);
}

fn dns(dns: &Dns, window: &WindowValues, row: &mut FeatureRow) {
    let query = dns.query.as_deref().unwrap_or_default();
    let digits = query.bytes().filter(u8::is_ascii_digit).count() as f32;

    row.number(query.len() as f32);
    row.number(query.split('.').count() as f32);
    row.number(window.get(WindowField::DnsQueryEntropy));
    row.number(digits / query.len().max(1) as f32);
    row.number(dns.answers.len() as f32);
    row.amount(dns.rtt);
    row.number(window.get(WindowField::DnsQueries10m));
    row.number(window.get(WindowField::DnsNxdomainRatio10m));
    row.number(window.get(WindowField::DnsSubdomains10m));

    row.category(dns.qtype.as_deref());
    row.category(dns.rcode.as_deref());
    row.category(query.rsplit('.').next());
}

fn http(event: &Event, http: &Http, window: &WindowValues, row: &mut FeatureRow) {
    let length = |text: &Option<Text>| text.as_ref().map_or(0, |text| text.len()) as f32;
    row.number(length(&http.uri));
    row.count(http.request_bytes);
    row.count(http.response_bytes);
    row.number(length(&http.host));
    row.number(entropy(http.uri.as_deref().unwrap_or_default()));
    row.number(length(&http.user_agent));
    row.number(window.get(WindowField::HttpHostsUa10m));

    row.category(http.method.as_deref());
    let status = http.status.unwrap_or(0);
    row.hashed(u64::from(status), || status.to_string().into());
    row.category(http.mime.as_deref());
    row.category(http.user_agent.as_deref());
    row.port(event);
}

fn tls(event: &Event, tls: &Tls, window: &WindowValues, row: &mut FeatureRow) {
    let name = tls.server_name.as_deref().unwrap_or_default();
    row.number(name.len() as f32);
    row.number(entropy(name));
    row.number(tls.subject.as_ref().map_or(0, |subject| subject.len()) as f32);
    row.number(window.get(WindowField::PairIntervalCv));

    row.category(tls.version.as_deref());
    row.category(tls.cipher.as_deref());
    row.flag(tls.established);
    row.category(tls.validation.as_deref());
    row.category(tls.issuer.as_deref());
    row.category(tls.ja3.as_deref());
    row.port(event);
}

fn authentication(
    event: &Event,
    auth: &Authentication,
    window: &WindowValues,
    row: &mut FeatureRow,
) {
    row.number(auth.attempts as f32);
    row.number(window.get(WindowField::AuthFailuresSrc10m));
    row.number(window.get(WindowField::AuthFailuresUser10m));
    row.number(window.get(WindowField::AuthUsersSrc10m));
    row.number(window.get(WindowField::AuthHostsUser1h));
    row.number(window.get(WindowField::AuthHourRarity));
    row.number(window.get(WindowField::AuthAccountRisk));

    row.hashed(auth.activity as u64, || format!("{:?}", auth.activity).into());
    row.category(Some(auth.outcome.name()));
    row.category(auth.service.as_deref());
    row.category(auth.method.as_deref());
    row.flag(Some(auth.invalid_user));
    row.category(auth.client.as_deref());

    identity(event, auth, row);
    // A bit mask of the identity values that are usual for the account.
    let habits = window.get(WindowField::AuthHabits) as u64;
    row.hashed(habits, || habits.count_ones().to_string().into());
}

/// Adds the identity columns: account, hosts, country, method and time. Failed logons, invalid
/// users and scheduled sessions get no account, because they are not evidence about its owner.
pub(crate) fn identity(event: &Event, auth: &Authentication, row: &mut FeatureRow) {
    let is_owner =
        auth.outcome != AuthOutcome::Failure && !auth.invalid_user && !auth.is_scheduled();

    row.category(event.user.as_deref().filter(|_| is_owner));
    row.host(event.dst.as_ref());
    row.host(event.src.as_ref());
    row.category(geo::country(event));

    let activity = [Some(auth.activity.name()), auth.service.as_deref(), auth.method.as_deref()];
    let activity = activity.map(|part| part.unwrap_or("-")).join(" ");
    row.category(Some(&activity));

    // Hours and weekdays are stored from 1, because 0 means a missing value.
    let hour = hour_of_day(event.time);
    row.hashed(hour as u64 + 1, || format!("{hour:02}:00-{:02}:00 UTC", hour + 1).into());
    let day = weekday(event.time);
    row.hashed(day as u64 + 1, || WEEKDAYS[day].into());
}

/// Days of the week, starting from the weekday of the Unix epoch.
const WEEKDAYS: [&str; 7] =
    ["Thursday", "Friday", "Saturday", "Sunday", "Monday", "Tuesday", "Wednesday"];

/// Returns the UTC day of the week as an index into [`WEEKDAYS`].
fn weekday(time: Timestamp) -> usize {
    time.secs().div_euclid(86_400).rem_euclid(7) as usize
}

/// Adds the columns of the classes that have no features of their own.
fn record(event: &Event, length: usize, row: &mut FeatureRow) {
    row.number(length as f32);
    let fields = domain::context::logged(event);
    row.number(fields.len() as f32);

    let (name, kind) = match &event.body {
        Body::Finding(finding) => (Some(finding.name.as_str()), finding.category.as_deref()),
        Body::File(file) => (file.mime.as_deref(), file.source.as_deref()),
        Body::Anomaly(anomaly) => (Some(anomaly.name.as_str()), None),
        _ => (
            event.extra("EventID").or_else(|| event.extra("name")).and_then(|value| value.as_str()),
            event.extra("event_type").and_then(|value| value.as_str()),
        ),
    };
    let shape = fields.iter().fold(0, |hash, (name, _)| mix64(hash ^ hash_bytes(name.as_bytes())));

    row.category(Some(&event.origin.service));
    row.category(name);
    row.category(kind);
    row.hashed(shape, || format!("{} fields", fields.len()).into());
    row.port(event);
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::{ExternalAlert, NetworkFile, Origin, ProtocolAnomaly};
    use domain::{EventClass, Timestamp};
    use models::schemas;

    #[test]
    fn every_declared_feature_is_produced_for_every_class() {
        let bodies = [
            Body::Flow(Flow::default()),
            Body::Http(Box::default()),
            Body::Dns(Box::default()),
            Body::Tls(Box::default()),
            Body::Authentication(Box::default()),
            Body::Finding(Box::<ExternalAlert>::default()),
            Body::File(Box::<NetworkFile>::default()),
            Body::Anomaly(Box::<ProtocolAnomaly>::default()),
            Body::Generic,
        ];
        for body in bodies {
            let event = Event::new(Timestamp::default(), Origin::new("t", "t"), body);
            assert_complete(&event);
        }
        let mut start =
            Event::new(Timestamp::default(), Origin::new("windows", "sysmon"), Body::Generic);
        start.extra.push(("CommandLine".into(), domain::event::Value::Text("cmd.exe".into())));
        assert_eq!(start.class(), EventClass::Process);
        assert_complete(&start);
        start.extra[0].0 = "api.operation".into();
        assert_eq!(start.class(), EventClass::Api);
        assert_complete(&start);
    }

    fn assert_complete(event: &Event) {
        let schema = schemas::for_class(event.class());
        let mut row = FeatureRow::default();
        fill(event, 0, &WindowValues::default(), &mut row);
        assert_eq!(row.numeric.len(), schema.numeric.len(), "{:?}", event.class());
        assert_eq!(row.categories.len(), schema.categories.len(), "{:?}", event.class());
        assert!(row.numeric.iter().all(|v| v.is_finite()));
    }

    #[test]
    fn registered_domain_strips_subdomains() {
        for (name, domain) in [
            ("a.b.example.com", "example.com"),
            ("example.com.", "example.com"),
            ("www.bbc.co.uk", "bbc.co.uk"),
            ("localhost", "localhost"),
            ("", ""),
            ("x.example.io", "example.io"),
            ("data.abc.io", "abc.io"),
            ("printer7.abc.de", "abc.de"),
            ("WWW.Shop.Co.UK", "Shop.Co.UK"),
            ("www.uni.school.nz", "uni.school.nz"),
            ("data.mine.duckdns.org", "duckdns.org"),
            ("a.b.compute.amazonaws.com", "amazonaws.com"),
            ("4.3.2.10.in-addr.arpa", "in-addr.arpa"),
            ("db.lab.corp", "lab.corp"),
            ("co.uk", "co.uk"),
            ("a..é", ".é"),
        ] {
            assert_eq!(registered_domain(name), domain, "{name}");
        }
    }

    #[test]
    fn zone_starts_after_last_data_label() {
        let data = "0123456789abcdef0123";
        for (name, suffix) in [
            ("www.example.com", "example.com"),
            ("a.b.c.example.co.uk", "example.co.uk"),
            (&format!("{data}.avqs.example.com"), "avqs.example.com"),
            (&format!("{data}.{data}.shop.example.com."), "shop.example.com"),
            (&format!("{data}.example.com"), "example.com"),
            (&format!("{data}.prairie-recipes42.example.com"), "prairie-recipes42.example.com"),
            (&format!("a.{data}"), &format!("a.{data}")),
            ("", ""),
        ] {
            assert_eq!(zone(name), suffix, "{name}");
        }
    }

    #[test]
    fn entropy_matches_known_values() {
        assert_eq!(entropy(""), 0.0);
        assert_eq!(entropy("aaaa"), 0.0);
        assert!((entropy("abcd") - 2.0).abs() < 1e-6);
    }
}
