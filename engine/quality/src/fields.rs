//! The monitored fields of each event class, and their values in a record.

use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthOutcome, Body, Flow, Http, Protocol, Tls, Value};
use domain::{Event, EventClass, Text};

/// Maximum number of typed fields per class: six common ones and up to fourteen of its own.
pub(super) const MAX_TYPED_FIELDS: usize = 20;
/// Maximum number of untyped fields monitored per class, enough for a sensor's schema.
pub(super) const MAX_EXTRA_FIELDS: usize = 32;
/// The bit of the first untyped field in [`Readings::present`].
pub(super) const FIRST_EXTRA: usize = 32;

/// A typed field.
#[derive(Clone, Copy, Debug)]
pub(super) struct Field {
    /// The name used by Zeek and by this crate's rules.
    pub name: &'static str,
    /// Whether the field determines the record kind, and therefore which other fields are present.
    pub kind: bool,
}

const fn field(name: &'static str) -> Field {
    Field { name, kind: false }
}

const fn kind(name: &'static str) -> Field {
    Field { name, kind: true }
}

const COMMON: [Field; 6] = [
    field("src_host"),
    field("src_port"),
    field("dst_host"),
    field("dst_port"),
    field("user"),
    field("uid"),
];

const FLOW: [Field; 14] = [
    kind("proto"),
    kind("conn_state"),
    field("service"),
    field("duration"),
    field("orig_bytes"),
    field("resp_bytes"),
    field("orig_pkts"),
    field("resp_pkts"),
    field("orig_ip_bytes"),
    field("resp_ip_bytes"),
    field("missed_bytes"),
    field("history"),
    field("local_orig"),
    field("local_resp"),
];

const HTTP: [Field; 9] = [
    kind("method"),
    field("host"),
    field("uri"),
    field("referrer"),
    field("user_agent"),
    kind("status_code"),
    field("request_body_len"),
    field("response_body_len"),
    field("mime"),
];

const DNS: [Field; 6] = [
    field("query"),
    kind("qtype"),
    kind("rcode"),
    field("answers"),
    field("rtt"),
    field("rejected"),
];

const TLS: [Field; 9] = [
    kind("version"),
    field("cipher"),
    field("server_name"),
    kind("established"),
    kind("resumed"),
    field("ja3"),
    field("subject"),
    field("issuer"),
    field("validation_status"),
];

const AUTHENTICATION: [Field; 7] = [
    kind("activity"),
    kind("outcome"),
    kind("service"),
    field("auth_method"),
    field("attempts"),
    field("client"),
    field("server"),
];

const FINDING: [Field; 6] = [
    field("name"),
    field("category"),
    field("rule_id"),
    field("severity"),
    field("message"),
    field("action"),
];

const FILE: [Field; 7] = [
    field("mime"),
    field("name"),
    field("bytes"),
    kind("source"),
    field("md5"),
    field("sha1"),
    field("sha256"),
];

const ANOMALY: [Field; 2] = [kind("name"), field("detail")];

/// Returns the typed field of `class` at a bit of [`Readings::present`].
pub(super) fn typed_field(class: EventClass, bit: usize) -> Option<Field> {
    let own: &[Field] = match class {
        EventClass::Flow => &FLOW,
        EventClass::Http => &HTTP,
        EventClass::Dns => &DNS,
        EventClass::Tls => &TLS,
        EventClass::Authentication => &AUTHENTICATION,
        EventClass::Finding => &FINDING,
        EventClass::File => &FILE,
        EventClass::Anomaly => &ANOMALY,
        EventClass::Generic | EventClass::Process | EventClass::Api | EventClass::Window => &[],
    };
    COMMON.iter().chain(own).nth(bit).copied()
}

/// The monitored value of one field.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Reading {
    #[default]
    Absent,
    /// The field is present, and only its presence is monitored.
    Present,
    Amount(f64),
    /// The hash of a value from a vocabulary that the sensor defines.
    Category(u64),
    /// The hash of a host, account, program or other name from the traffic. New ones are normal.
    Name(u64),
}

/// The monitored values of one record.
#[derive(Clone, Debug, Default)]
pub(super) struct Readings {
    /// Hash of the record's log and of the fields that determine its kind.
    pub kind: u64,
    /// Presence mask: typed fields by index, then untyped fields from [`FIRST_EXTRA`].
    pub present: u64,
    pub values: [Reading; MAX_TYPED_FIELDS],
    filled: usize,
}

fn hash_non_empty(text: Option<&Text>) -> Option<u64> {
    text.filter(|text| !text.is_empty()).map(|text| hash_bytes(text.as_bytes()))
}

impl Readings {
    /// Reads the monitored values of `event`. `names` lists the monitored untyped fields.
    pub fn from_event(event: &Event, names: &[Text]) -> Self {
        let mut all = Self::default();
        let sides = [&event.src, &event.dst];
        for (side, endpoint) in sides.into_iter().enumerate() {
            all.presence(endpoint.is_some());
            let port = endpoint.as_ref().and_then(|e| e.port);
            // Destination ports reflect behaviour, but a constant client port indicates bad data.
            all.push(match port {
                Some(port) if side == 0 => Reading::Name(u64::from(port)),
                Some(_) => Reading::Present,
                None => Reading::Absent,
            });
        }
        all.name(event.user.as_ref());
        all.name(event.uid.as_ref());
        let kind = all.body(&event.body);
        all.kind = mix64(kind ^ hash_bytes(event.origin.service.as_bytes()));
        all.extra(&event.extra, names);
        all
    }

    fn push(&mut self, reading: Reading) {
        if reading != Reading::Absent {
            self.present |= 1 << self.filled;
        }
        self.values[self.filled] = reading;
        self.filled += 1;
    }

    fn presence(&mut self, is_present: bool) {
        self.push(if is_present { Reading::Present } else { Reading::Absent });
    }

    fn category(&mut self, text: Option<&Text>) {
        self.push(hash_non_empty(text).map_or(Reading::Absent, Reading::Category));
    }

    fn name(&mut self, text: Option<&Text>) {
        self.push(hash_non_empty(text).map_or(Reading::Absent, Reading::Name));
    }

    fn count(&mut self, count: Option<u64>) {
        self.push(count.map_or(Reading::Absent, |n| Reading::Amount(n as f64)));
    }

    fn amount(&mut self, amount: Option<f64>) {
        self.push(amount.map_or(Reading::Absent, Reading::Amount));
    }

    /// Reads the typed fields and returns the record kind.
    fn body(&mut self, body: &Body) -> u64 {
        match body {
            Body::Flow(flow) => self.flow(flow),
            Body::Http(http) => self.http(http),
            Body::Dns(dns) => {
                let hash = |t: &Option<Text>| t.as_ref().map_or(0, |t| hash_bytes(t.as_bytes()));
                let kind = hash(&dns.rcode) ^ mix64(hash(&dns.qtype));
                self.name(dns.query.as_ref());
                self.category(dns.qtype.as_ref());
                self.category(dns.rcode.as_ref());
                self.presence(!dns.answers.is_empty());
                self.amount(dns.rtt);
                self.presence(dns.rejected.is_some());
                kind
            }
            Body::Tls(tls) => self.tls(tls),
            Body::Authentication(a) => {
                self.push(Reading::Category(a.activity as u64));
                let is_known = a.outcome != AuthOutcome::Unknown;
                let outcome = Reading::Category(a.outcome as u64);
                self.push(if is_known { outcome } else { Reading::Absent });
                self.category(a.service.as_ref());
                self.category(a.method.as_ref());
                self.amount(Some(f64::from(a.attempts)));
                self.name(a.client.as_ref());
                self.name(a.server.as_ref());
                let service = a.service.as_ref().map_or(0, |s| hash_bytes(s.as_bytes()));
                service ^ mix64(a.activity as u64 * 4 + a.outcome as u64)
            }
            Body::Finding(f) => {
                self.name(Some(&f.name));
                self.category(f.category.as_ref());
                self.presence(f.rule_id.is_some());
                self.push(Reading::Category(f.severity as u64));
                self.presence(f.message.is_some());
                self.category(f.action.as_ref());
                0
            }
            Body::File(f) => {
                self.name(f.mime.as_ref());
                self.presence(f.name.is_some());
                self.count(f.bytes);
                self.category(f.source.as_ref());
                self.presence(f.md5.is_some());
                self.presence(f.sha1.is_some());
                self.presence(f.sha256.is_some());
                f.source.as_ref().map_or(0, |s| hash_bytes(s.as_bytes()))
            }
            Body::Anomaly(anomaly) => {
                self.name(Some(&anomaly.name));
                self.presence(anomaly.detail.is_some());
                hash_bytes(anomaly.name.as_bytes())
            }
            Body::Generic => 0,
        }
    }

    fn flow(&mut self, f: &Flow) -> u64 {
        let is_known = f.protocol != Protocol::Other;
        let proto = f.protocol as u64;
        self.push(if is_known { Reading::Category(proto) } else { Reading::Absent });
        self.push(Reading::Category(f.state as u64));
        self.category(f.service.as_ref());
        self.amount(f.duration);
        self.count(f.orig_bytes);
        self.count(f.resp_bytes);
        self.count(f.orig_packets);
        self.count(f.resp_packets);
        self.count(f.orig_ip_bytes);
        self.count(f.resp_ip_bytes);
        self.count(f.missed_bytes);
        self.category(f.history.as_ref());
        self.presence(f.local_orig.is_some());
        self.presence(f.local_resp.is_some());
        proto * 16 + f.state as u64
    }

    fn http(&mut self, h: &Http) -> u64 {
        self.category(h.method.as_ref());
        self.name(h.host.as_ref());
        self.name(h.uri.as_ref());
        self.presence(h.referrer.is_some());
        self.name(h.user_agent.as_ref());
        self.count(h.status.map(u64::from));
        self.count(h.request_bytes);
        self.count(h.response_bytes);
        self.name(h.mime.as_ref());
        let method = h.method.as_ref().map_or(0, |m| hash_bytes(m.as_bytes()));
        method ^ mix64(u64::from(h.status.unwrap_or(0) / 100))
    }

    fn tls(&mut self, t: &Tls) -> u64 {
        self.category(t.version.as_ref());
        self.category(t.cipher.as_ref());
        self.name(t.server_name.as_ref());
        self.presence(t.established.is_some());
        self.presence(t.resumed.is_some());
        self.name(t.ja3.as_ref());
        self.name(t.subject.as_ref());
        self.presence(t.issuer.is_some());
        self.category(t.validation.as_ref());
        let flag = |f: Option<bool>| f.map_or(0, |f| 1 + u64::from(f));
        let version = t.version.as_ref().map_or(0, |v| hash_bytes(v.as_bytes()));
        version ^ mix64(3 * flag(t.established) + flag(t.resumed))
    }

    /// Records which of `names` are present. A log lists its fields in a fixed order, so the search
    /// starts after the previous match.
    fn extra(&mut self, extra: &[(Text, Value)], names: &[Text]) {
        let mut next = 0;
        for (name, value) in extra {
            let after = names.iter().skip(next).position(|n| n == name).map(|i| next + i);
            let Some(at) = after.or_else(|| names.iter().position(|n| n == name)) else { continue };
            next = at + 1;
            if *value != Value::Null {
                self.present |= 1 << (FIRST_EXTRA + at);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use domain::event::Origin;

    fn event(body: Body) -> Event {
        Event::new(Timestamp::default(), Origin::new("zeek", "conn"), body)
    }

    #[test]
    fn every_reading_has_a_field_name() {
        let bodies = [
            Body::Flow(Flow::default()),
            Body::Http(Box::default()),
            Body::Dns(Box::default()),
            Body::Tls(Box::default()),
            Body::Authentication(Box::default()),
            Body::Finding(Box::default()),
            Body::File(Box::default()),
            Body::Anomaly(Box::default()),
            Body::Generic,
        ];
        for body in bodies {
            let class = body.class();
            let readings = Readings::from_event(&event(body), &[]);
            let named =
                (0..MAX_TYPED_FIELDS).take_while(|&bit| typed_field(class, bit).is_some()).count();
            assert_eq!(readings.filled, named, "{}", class.name());
        }
    }

    #[test]
    fn untyped_fields_are_found_in_any_order() {
        let names = [Text::from("a"), Text::from("b"), Text::from("c")];
        let mut e = event(Body::Generic);
        e.extra = ["c", "other", "a"].map(|n| (Text::from(n), Value::Int(1))).to_vec();
        e.extra.push((Text::from("b"), Value::Null));
        assert_eq!(Readings::from_event(&e, &names).present >> FIRST_EXTRA, 0b101);
    }
}
