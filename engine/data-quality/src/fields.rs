//! The monitored fields of each event class, and their values in a record.
//!
//! A record's kind decides which fields it should have.

use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthOutcome, Authentication, Body, Dns, Flow, Http, Protocol, Tls, Value};
use domain::{Event, EventClass, Text};

/// Maximum number of typed fields per class: six common ones and up to fourteen of its own.
pub(super) const MAX_TYPED_FIELDS: usize = 20;
/// Maximum number of untyped fields monitored per class, enough for a sensor's schema.
pub(super) const MAX_EXTRA_FIELDS: usize = 32;
/// The bit of the first untyped field in [`Readings::present`].
pub(super) const FIRST_EXTRA: usize = 32;

/// The untyped fields by which a log tells its types of records apart, each of which has its own
/// fields: those of Windows, auditd, Suricata, CloudTrail, Okta and Microsoft 365.
const TYPE_FIELDS: [&str; 7] =
    ["EventID", "Provider_Name", "type", "event_type", "eventName", "eventType", "Operation"];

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
    /// The number of typed fields pushed so far.
    filled: usize,
}

fn hash_non_empty(text: Option<&Text>) -> Option<u64> {
    text.filter(|text| !text.is_empty()).map(|text| hash_bytes(text.as_bytes()))
}

fn hash_or_zero(text: Option<&Text>) -> u64 {
    text.map_or(0, |text| hash_bytes(text.as_bytes()))
}

/// Returns a hash of a record's [`TYPE_FIELDS`], which is 0 if it has none.
fn record_type(extra: &[(Text, Value)]) -> u64 {
    let fields = extra.iter().filter(|(name, _)| TYPE_FIELDS.contains(&name.as_str()));
    let hashes = fields.map(|(_, value)| match value {
        Value::Int(number) => mix64(*number as u64),
        other => other.as_str().map_or(0, |text| hash_bytes(text.as_bytes())),
    });
    hashes.fold(0, u64::wrapping_add)
}

impl Readings {
    /// Reads the monitored values of `event`. `names` lists the monitored untyped fields.
    pub fn from_event(event: &Event, names: &[Text]) -> Self {
        let mut readings = Self::default();
        let src_port = event.src.as_ref().and_then(|src| src.port);
        let dst_port = event.dst.as_ref().and_then(|dst| dst.port);

        // Only the client port's value is monitored: a constant one indicates bad data, whereas
        // destination ports merely reflect what hosts do.
        readings.presence(event.src.is_some());
        readings.push(src_port.map_or(Reading::Absent, |port| Reading::Name(port.into())));
        readings.presence(event.dst.is_some());
        readings.presence(dst_port.is_some());
        readings.name(event.user.as_ref());
        readings.name(event.uid.as_ref());

        let kind = readings.body(&event.body) ^ record_type(&event.extra);
        readings.kind = mix64(kind ^ hash_bytes(event.origin.service.as_bytes()));
        readings.extra(&event.extra, names);
        readings
    }

    /// Appends the next typed field. Calls must follow the order of `COMMON` and then of the
    /// class's table, because `typed_field` finds a field's name by its position.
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
        self.push(count.map_or(Reading::Absent, |count| Reading::Amount(count as f64)));
    }

    fn amount(&mut self, amount: Option<f64>) {
        self.push(amount.map_or(Reading::Absent, Reading::Amount));
    }

    /// Reads the typed fields and returns a number that identifies the record kind, as do the
    /// functions for each class below. It is 0 for a class with only one kind.
    fn body(&mut self, body: &Body) -> u64 {
        match body {
            Body::Flow(flow) => self.flow(flow),
            Body::Http(http) => self.http(http),
            Body::Dns(dns) => self.dns(dns),
            Body::Tls(tls) => self.tls(tls),
            Body::Authentication(auth) => self.authentication(auth),
            Body::Finding(alert) => {
                self.name(Some(&alert.name));
                self.category(alert.category.as_ref());
                self.presence(alert.rule_id.is_some());
                self.push(Reading::Category(alert.severity as u64));
                self.presence(alert.message.is_some());
                self.category(alert.action.as_ref());
                0
            }
            Body::File(file) => {
                self.name(file.mime.as_ref());
                self.presence(file.name.is_some());
                self.count(file.bytes);
                self.category(file.source.as_ref());
                self.presence(file.md5.is_some());
                self.presence(file.sha1.is_some());
                self.presence(file.sha256.is_some());
                hash_or_zero(file.source.as_ref())
            }
            Body::Anomaly(anomaly) => {
                self.name(Some(&anomaly.name));
                self.presence(anomaly.detail.is_some());
                hash_bytes(anomaly.name.as_bytes())
            }
            Body::Generic => 0,
        }
    }

    fn dns(&mut self, dns: &Dns) -> u64 {
        self.name(dns.query.as_ref());
        self.category(dns.qtype.as_ref());
        self.category(dns.rcode.as_ref());
        self.presence(!dns.answers.is_empty());
        self.amount(dns.rtt);
        self.presence(dns.rejected.is_some());

        hash_or_zero(dns.rcode.as_ref()) ^ mix64(hash_or_zero(dns.qtype.as_ref()))
    }

    fn authentication(&mut self, auth: &Authentication) -> u64 {
        self.push(Reading::Category(auth.activity as u64));
        self.push(match auth.outcome {
            AuthOutcome::Unknown => Reading::Absent,
            outcome => Reading::Category(outcome as u64),
        });
        self.category(auth.service.as_ref());
        self.category(auth.method.as_ref());
        self.amount(Some(f64::from(auth.attempts)));
        self.name(auth.client.as_ref());
        self.name(auth.server.as_ref());

        // The factor leaves room for all outcomes, so each pair gets its own number.
        hash_or_zero(auth.service.as_ref()) ^ mix64(auth.activity as u64 * 4 + auth.outcome as u64)
    }

    fn flow(&mut self, flow: &Flow) -> u64 {
        let is_known = flow.protocol != Protocol::Other;
        let proto = flow.protocol as u64;
        self.push(if is_known { Reading::Category(proto) } else { Reading::Absent });
        self.push(Reading::Category(flow.state as u64));
        self.category(flow.service.as_ref());
        self.amount(flow.duration);
        self.count(flow.orig_bytes);
        self.count(flow.resp_bytes);
        self.count(flow.orig_packets);
        self.count(flow.resp_packets);
        self.count(flow.orig_ip_bytes);
        self.count(flow.resp_ip_bytes);
        self.count(flow.missed_bytes);
        self.category(flow.history.as_ref());
        self.presence(flow.local_orig.is_some());
        self.presence(flow.local_resp.is_some());

        // The factor leaves room for all states, so each pair gets its own number.
        proto * 16 + flow.state as u64
    }

    fn http(&mut self, http: &Http) -> u64 {
        self.category(http.method.as_ref());
        self.name(http.host.as_ref());
        self.name(http.uri.as_ref());
        self.presence(http.referrer.is_some());
        self.name(http.user_agent.as_ref());
        self.count(http.status.map(u64::from));
        self.count(http.request_bytes);
        self.count(http.response_bytes);
        self.name(http.mime.as_ref());

        // The kind is the method and the class of the status, such as 4xx.
        let method = hash_or_zero(http.method.as_ref());
        method ^ mix64(u64::from(http.status.unwrap_or(0) / 100))
    }

    fn tls(&mut self, tls: &Tls) -> u64 {
        self.category(tls.version.as_ref());
        self.category(tls.cipher.as_ref());
        self.name(tls.server_name.as_ref());
        self.presence(tls.established.is_some());
        self.presence(tls.resumed.is_some());
        self.name(tls.ja3.as_ref());
        self.name(tls.subject.as_ref());
        self.presence(tls.issuer.is_some());
        self.category(tls.validation.as_ref());

        // Each flag is a digit in base 3: absent, false or true.
        let flag = |flag: Option<bool>| flag.map_or(0, |flag| 1 + u64::from(flag));
        let version = hash_or_zero(tls.version.as_ref());
        version ^ mix64(3 * flag(tls.established) + flag(tls.resumed))
    }

    /// Records which of `names` are present. A log lists its fields in a fixed order, so the search
    /// starts after the previous match.
    fn extra(&mut self, extra: &[(Text, Value)], names: &[Text]) {
        let mut next = 0;
        for (name, value) in extra {
            let after =
                names.iter().skip(next).position(|known| known == name).map(|offset| next + offset);
            let Some(index) = after.or_else(|| names.iter().position(|known| known == name)) else {
                continue;
            };

            next = index + 1;
            if *value != Value::Null {
                self.present |= 1 << (FIRST_EXTRA + index);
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
