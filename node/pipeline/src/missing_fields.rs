//! Counts the events of a source that lack a typed field on which rules and models rely.
//!
//! The data quality checks report a field that disappears. They cannot see one that a source never
//! had, such as the byte counts of a firewall, although detection is then just as blind. Fields
//! that healthy logs often leave out, such as a request's referrer, are not counted.

use domain::event::{AuthOutcome, Body, Protocol};
use domain::{Event, EventBatch, EventClass};
use serde::{Deserialize, Serialize};

/// The events from which the absence of a field says something about their source.
const MIN_EVENTS: u64 = 100;

/// The most fields that a class requires, which are those of a flow.
const MAX_FIELDS: usize = 9;

/// A field that some events of one class lack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MissingField {
    pub class: EventClass,
    pub field: String,
    /// The events without the field.
    pub missing: u64,
    /// All events of the class.
    pub events: u64,
}

impl MissingField {
    /// Returns whether the source evidently does not supply the field at all.
    pub const fn is_never_supplied(&self) -> bool {
        self.events >= MIN_EVENTS && self.missing == self.events
    }
}

#[derive(Clone, Debug, Default)]
struct FieldCount {
    field: &'static str,
    missing: u64,
}

#[derive(Clone, Debug, Default)]
struct ClassCounts {
    events: u64,
    fields: [FieldCount; MAX_FIELDS],
}

/// Counts the missing fields of one event. A field must have the same position for all events of
/// a class, which saves a lookup by name.
struct EventCheck<'a> {
    counts: &'a mut [FieldCount; MAX_FIELDS],
    position: usize,
}

impl EventCheck<'_> {
    const fn require<T>(&mut self, field: &'static str, value: &Option<T>) {
        if value.is_none() {
            self.counts[self.position].field = field;
            self.counts[self.position].missing += 1;
        }
        self.position += 1;
    }

    /// Passes over a field that this event's log cannot have.
    const fn skip(&mut self) {
        self.position += 1;
    }
}

/// The missing fields of one source, by event class.
#[derive(Clone, Debug, Default)]
pub struct FieldCounts([ClassCounts; EventClass::ALL.len()]);

impl FieldCounts {
    pub fn observe(&mut self, batch: &EventBatch) {
        for event in &batch.events {
            self.add(event);
        }
    }

    fn add(&mut self, event: &Event) {
        let class = event.class();
        let counts = &mut self.0[class as usize];
        counts.events += 1;
        let mut check = EventCheck { counts: &mut counts.fields, position: 0 };

        match &event.body {
            Body::Flow(flow) => {
                check.require("src_host", &event.src);
                check.require("dst_host", &event.dst);
                check.require("dst_port", &event.dst.as_ref().and_then(|endpoint| endpoint.port));
                check.require("proto", &(flow.protocol != Protocol::Other).then_some(()));
                check.require("duration", &flow.duration);
                // Suricata and routers count only the bytes on the wire, which serve as well.
                check.require("orig_bytes", &flow.sent());
                check.require("resp_bytes", &flow.received());
                check.require("orig_pkts", &flow.orig_packets);
                check.require("resp_pkts", &flow.resp_packets);
            }
            Body::Http(http) => {
                check.require("src_host", &event.src);
                check.require("method", &http.method);
                check.require("uri", &http.uri);
                check.require("user_agent", &http.user_agent);
                check.require("status_code", &http.status);
                check.require("response_body_len", &http.response_bytes);
            }
            Body::Dns(dns) => {
                check.require("src_host", &event.src);
                check.require("query", &dns.query);
                check.require("qtype", &dns.qtype);
                check.require("rcode", &dns.rcode);
            }
            Body::Tls(tls) => {
                check.require("src_host", &event.src);
                check.require("dst_host", &event.dst);
                check.require("server_name", &tls.server_name);
                check.require("version", &tls.version);
            }
            Body::Authentication(logon) => {
                let outcome = (logon.outcome != AuthOutcome::Unknown).then_some(());
                check.require("src_host", &event.src);
                // SSH encrypts the logon, so no network sensor can log its account. Only Zeek
                // infers the outcome.
                match (event.origin.product.as_str(), event.origin.service.as_str()) {
                    ("suricata", "ssh") => {}
                    ("zeek", "ssh") => {
                        check.skip();
                        check.require("outcome", &outcome);
                    }
                    _ => {
                        check.require("user", &event.user);
                        check.require("outcome", &outcome);
                    }
                }
            }
            Body::Generic if class == EventClass::Api => {
                check.require("src_host", &event.src);
                check.require("user", &event.user);
            }
            // Detection reads these by their untyped fields, or by fields that they always have.
            Body::Generic | Body::Finding(_) | Body::File(_) | Body::Anomaly(_) => {}
        }
    }

    /// Returns the fields that at least one event lacked, grouped by class.
    pub fn missing(&self) -> Vec<MissingField> {
        let mut missing = Vec::new();
        for class in EventClass::ALL {
            let counts = &self.0[class as usize];
            for count in counts.fields.iter().filter(|count| count.missing > 0) {
                missing.push(MissingField {
                    class,
                    field: count.field.to_owned(),
                    missing: count.missing,
                    events: counts.events,
                });
            }
        }
        missing
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use domain::event::{Dns, Flow, Origin};

    /// Counts queries without a client, of which only the first has a response code.
    fn count_queries(queries: u64) -> Vec<MissingField> {
        let mut counts = FieldCounts::default();
        let event = |body| Event::new(Timestamp::default(), Origin::new("zeek", "dns"), body);
        for number in 0..queries {
            let dns = Dns {
                query: Some("example.com".into()),
                qtype: Some("A".into()),
                rcode: (number == 0).then(|| "NOERROR".into()),
                ..Dns::default()
            };
            counts.add(&event(Body::Dns(Box::new(dns))));
            counts.add(&event(Body::Generic));
        }
        counts.missing()
    }

    #[test]
    fn missing_fields_are_counted_within_their_class() {
        let expected = |field: &str, missing| MissingField {
            class: EventClass::Dns,
            field: field.into(),
            missing,
            events: 3,
        };

        assert_eq!(count_queries(3), [expected("src_host", 3), expected("rcode", 2)]);
    }

    #[test]
    fn wire_bytes_stand_in_for_payload_bytes() {
        let body = Body::Flow(Flow { orig_ip_bytes: Some(60), ..Flow::default() });
        let mut counts = FieldCounts::default();
        counts.add(&Event::new(Timestamp::default(), Origin::new("suricata", "flow"), body));

        let is_missing =
            |field: &str| counts.missing().iter().any(|missing| missing.field == field);
        assert!(!is_missing("orig_bytes"));
        assert!(is_missing("resp_bytes"));
    }

    #[test]
    fn field_is_never_supplied_only_if_all_of_many_events_lack_it() {
        let many = count_queries(MIN_EVENTS);
        let few = count_queries(MIN_EVENTS - 1);

        assert!(many[0].is_never_supplied());
        assert!(!many[1].is_never_supplied());
        assert!(!few[0].is_never_supplied());
    }

    #[test]
    fn fields_that_ssh_hides_from_sensors_are_not_missing() {
        let mut counts = FieldCounts::default();
        for (product, service) in [("suricata", "ssh"), ("zeek", "ssh"), ("linux", "sshd")] {
            let body = Body::Authentication(Box::default());
            counts.add(&Event::new(Timestamp::default(), Origin::new(product, service), body));
        }

        let missing = counts.missing();
        let by_field: Vec<_> =
            missing.iter().map(|count| (count.field.as_str(), count.missing)).collect();
        assert_eq!(by_field, [("src_host", 3), ("user", 1), ("outcome", 2)]);
    }
}
