//! The typed fields that a parser can fill, by event class.
//!
//! Detectors read an event's typed fields. Those that are specific to its class are in its *body*.
//!
//! A parser's YAML refers to each by its slot's name. With `map: {src_ip: client}`, the value of
//! the record's field `client` goes to the setter of the slot `src_ip`, which converts it and
//! stores it in the [`Draft`]. If the value is invalid, the record is quarantined.

use crate::error::{Error, abbreviate};
use crate::record::EventDraft;
use crate::table::state::{self, StateHints};
use crate::value::ValueExt;
use domain::event::{
    AuthActivity, AuthOutcome, Authentication, Body, ConnState, Flow, Protocol, Value,
};
use domain::{Host, Severity, Text};
use serde::Deserialize;
use strum::IntoStaticStr;

/// The class of a parser's events.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize, IntoStaticStr,
)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub(super) enum Class {
    Authentication,
    Flow,
    Http,
    Dns,
    Api,
    Finding,
    #[default]
    Generic,
}

/// An event whose typed fields are being filled.
pub(super) struct Draft {
    pub(super) event: EventDraft,
    /// The zone of times that state none, in seconds east of UTC.
    utc_offset_seconds: i32,
    /// The firewall's action and the TCP flags, from which [`Self::finish`] infers whether a
    /// connection succeeded, unless `has_state` is set.
    hints: StateHints,
    /// Whether the parser has set `conn_state`.
    has_state: bool,
    /// Whether the parser has set a firewall's `action`. One that is no denial allowed the flow.
    has_action: bool,
}

/// Stores a value in a typed field. Returns `None` if the value is invalid.
pub(super) type Setter = fn(&mut Draft, &Value) -> Option<()>;

/// A typed field with its name.
#[derive(Debug)]
pub(super) struct Slot {
    pub(super) name: &'static str,
    setter: Setter,
}

const fn slot(name: &'static str, setter: Setter) -> Slot {
    Slot { name, setter }
}

/// Defines the setter of a field in a class's body. `body!(Http.status = number)` converts a value
/// with `number`, and stores it in the field `status` of an HTTP body.
macro_rules! body {
    ($variant:ident.$field:ident = $parse:expr) => {
        |draft, value| {
            if let Body::$variant(body) = &mut draft.event.body {
                body.$field = $parse(value)?;
            }
            Some(())
        }
    };
}

/// Defines a slot of an API call. That class has no body, so the value is appended to the untyped
/// fields under the slot's name.
macro_rules! api {
    ($name:expr, $parse:expr) => {
        slot($name, |draft, value| {
            let text: Text = $parse(value)?;
            draft.event.extra.push(($name.into(), Value::Text(text.into())));
            Some(())
        })
    };
}

/// The slots of every class. The ports come after the hosts, and so replace one in `host:port`.
const COMMON: &[Slot] = &[
    slot("src_ip", |draft, value| {
        set_host(&mut draft.event.src_host, &mut draft.event.src_port, value)
    }),
    slot("dst_ip", |draft, value| {
        set_host(&mut draft.event.dst_host, &mut draft.event.dst_port, value)
    }),
    slot("src_port", |draft, value| {
        draft.event.src_port = number(value)?;
        Some(())
    }),
    slot("dst_port", |draft, value| {
        draft.event.dst_port = number(value)?;
        Some(())
    }),
    slot("user", |draft, value| {
        draft.event.user = text(value)?;
        Some(())
    }),
    slot("uid", |draft, value| {
        draft.event.uid = text(value)?;
        Some(())
    }),
];

const AUTHENTICATION: &[Slot] = &[
    slot("status", body!(Authentication.outcome = outcome)),
    slot("activity", body!(Authentication.activity = activity)),
    slot("service", body!(Authentication.service = text)),
    slot("auth_method", body!(Authentication.method = text)),
    slot("invalid_user", body!(Authentication.invalid_user = |value: &Value| value.flag().ok()?)),
    slot("client", body!(Authentication.client = text)),
];

/// The slots of a connection, named as in Zeek: `orig` is the initiator, and `resp` the responder.
const FLOW: &[Slot] = &[
    slot("proto", body!(Flow.protocol = |value: &Value| Some(Protocol::parse(&value.text()?)))),
    slot("service", body!(Flow.service = text)),
    slot("duration", body!(Flow.duration = seconds)),
    // A flow stores no end time. It only supplies the duration, if the slot above has not.
    slot("end", |draft, value| {
        let end = value.time(draft.utc_offset_seconds).ok()?;
        let elapsed = draft.event.time.map(|start| end.since(start)).filter(|secs| *secs >= 0.0);
        if let Body::Flow(flow) = &mut draft.event.body {
            flow.duration = flow.duration.or(elapsed);
        }
        Some(())
    }),
    slot("orig_pkts", body!(Flow.orig_packets = number)),
    slot("resp_pkts", body!(Flow.resp_packets = number)),
    slot("orig_bytes", body!(Flow.orig_bytes = number)),
    slot("resp_bytes", body!(Flow.resp_bytes = number)),
    slot("orig_ip_bytes", body!(Flow.orig_ip_bytes = number)),
    slot("resp_ip_bytes", body!(Flow.resp_ip_bytes = number)),
    slot("conn_state", |draft, value| {
        draft.has_state = true;
        let set: Setter = body!(Flow.state = |value: &Value| state::parse(&value.text()?));
        set(draft, value)
    }),
    slot("action", |draft, value| {
        draft.hints.denial = state::parse_denial(&value.text()?);
        draft.has_action = true;
        Some(())
    }),
    slot("tcp_flags", |draft, value| {
        draft.hints.flags = state::parse_flags(&value.text()?);
        Some(())
    }),
];

const HTTP: &[Slot] = &[
    slot("method", body!(Http.method = text)),
    slot("host", body!(Http.host = text)),
    slot("uri", body!(Http.uri = text)),
    slot("referrer", body!(Http.referrer = text)),
    slot("user_agent", body!(Http.user_agent = text)),
    slot("status_code", body!(Http.status = number)),
    slot("request_body_len", body!(Http.request_bytes = number)),
    slot("response_body_len", body!(Http.response_bytes = number)),
    slot("mime_type", body!(Http.mime = text)),
];

const DNS: &[Slot] = &[
    slot("query", body!(Dns.query = text)),
    slot("qtype_name", body!(Dns.qtype = text)),
    slot("rcode_name", body!(Dns.rcode = text)),
];

/// The operation comes first, because an event counts as an API call if that is its first untyped
/// field.
const API: &[Slot] = &[
    api!("api.operation", Value::text),
    api!("api.service", Value::text),
    api!("api.region", Value::text),
    api!("api.resource", Value::text),
    api!("api.status", api_status),
    api!("user_agent", Value::text),
];

const FINDING: &[Slot] = &[
    slot("signature", body!(Finding.name = Value::text)),
    slot("signature_id", body!(Finding.rule_id = text)),
    slot("classification", body!(Finding.category = text)),
    slot("severity", body!(Finding.severity = |value: &Value| Severity::parse(&value.text()?))),
    slot("message", body!(Finding.message = text)),
    slot("action", body!(Finding.action = text)),
];

fn is_dash(value: &Value) -> bool {
    value.as_str() == Some("-")
}

/// Converts an optional field. As in `number` and `seconds`, `None` means invalid, and `Some(None)`
/// absent, which logs write as a dash.
fn text(value: &Value) -> Option<Option<Text>> {
    Some(value.text().filter(|_| !is_dash(value)))
}

/// Converts an optional non-negative integer, which is invalid if it does not fit into `T`.
fn number<T: TryFrom<u64>>(value: &Value) -> Option<Option<T>> {
    if is_dash(value) {
        return Some(None);
    }
    let count = value.count().ok()?;
    count.map(T::try_from).transpose().ok()
}

/// Converts an optional duration, which must be finite and not negative.
fn seconds(value: &Value) -> Option<Option<f64>> {
    if is_dash(value) { Some(None) } else { value.amount().ok() }
}

/// Returns the choice among `all` whose `name` is the value, ignoring case.
fn one_of<T: Copy>(value: &Value, all: [T; 3], name: fn(T) -> &'static str) -> Option<T> {
    let text = value.as_str()?;
    all.into_iter().find(|choice| text.eq_ignore_ascii_case(name(*choice)))
}

fn api_status(value: &Value) -> Option<Text> {
    one_of(value, ["success", "failure", "denied"], |name| name).map(Text::from)
}

fn outcome(value: &Value) -> Option<AuthOutcome> {
    use AuthOutcome::{Failure, Success, Unknown};
    one_of(value, [Success, Failure, Unknown], AuthOutcome::name)
}

fn activity(value: &Value) -> Option<AuthActivity> {
    use AuthActivity::{Logoff, Logon, Switch};
    one_of(value, [Logon, Logoff, Switch], AuthActivity::name)
}

/// Sets a host, and also the port if the value is `host:port` or `[address]:port`.
fn set_host(host: &mut Option<Host>, port: &mut Option<u16>, value: &Value) -> Option<()> {
    let text = value.text()?;
    let mut name = text.trim();
    // The last group of an IPv6 address without brackets is not a port.
    if let Some((before, after)) = name.rsplit_once(':')
        && (before.ends_with(']') || !before.contains(':'))
        && let Ok(number) = after.parse()
    {
        name = before;
        *port = Some(number);
    }
    if text.starts_with('[') {
        name = name.trim_matches(['[', ']']);
    }

    *host = Value::from(name).host();
    Some(())
}

impl Class {
    pub(super) const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Returns the typed fields other than the time, in the order in which they are filled.
    pub(super) fn slots(self) -> impl Iterator<Item = &'static Slot> + Clone {
        let own = match self {
            Self::Authentication => AUTHENTICATION,
            Self::Flow => FLOW,
            Self::Http => HTTP,
            Self::Dns => DNS,
            Self::Api => API,
            Self::Finding => FINDING,
            Self::Generic => &[],
        };
        own.iter().chain(COMMON)
    }

    /// Returns the slot without which an event of this class is rejected: the operation of an API
    /// call, or the signature of another product's alert.
    pub(super) const fn required_slot(self) -> Option<&'static str> {
        match self {
            Self::Api => Some(API[0].name),
            Self::Finding => Some(FINDING[0].name),
            _ => None,
        }
    }
}

impl Draft {
    pub(super) fn new(class: Class, utc_offset_seconds: i32) -> Self {
        let body = match class {
            Class::Authentication => {
                Body::Authentication(Box::new(Authentication { attempts: 1, ..Default::default() }))
            }
            Class::Flow => Body::Flow(Flow::default()),
            Class::Http => Body::Http(Box::default()),
            Class::Dns => Body::Dns(Box::default()),
            Class::Finding => Body::Finding(Box::default()),
            Class::Api | Class::Generic => Body::Generic,
        };
        Self {
            event: EventDraft::new(body),
            utc_offset_seconds,
            hints: StateHints::default(),
            has_state: false,
            has_action: false,
        }
    }

    /// Fills a slot, or fails if the value is invalid for it.
    pub(super) fn set(&mut self, slot: &Slot, value: &Value) -> Result<(), Error> {
        // The decoder reports how many of a source's fields are typed.
        self.event.typed += 1;
        (slot.setter)(self, value).ok_or_else(|| Error::Value {
            field: slot.name,
            value: abbreviate(&value.text().unwrap_or_default()),
        })
    }

    /// Completes the event. For a flow, this settles the connection's state. Failed attempts are
    /// the evidence of scans, so ordinary traffic must not look like them. If nothing is known, the
    /// state is Zeek's `OTH` (other), which does not count as a failure.
    pub(super) fn finish(mut self) -> EventDraft {
        let Body::Flow(flow) = &mut self.event.body else { return self.event };

        if !self.has_state {
            // A record without packet counts describes a single packet. A packet filter logs only
            // the SYN of a connection that it allows, which the hints would take for an unanswered
            // attempt. Such a flow keeps the default state, `OTH`.
            let is_first_packet = flow.orig_packets.is_none() && flow.resp_packets.is_none();
            let is_allowed = self.has_action && self.hints.denial.is_none();
            if !(is_allowed && is_first_packet) {
                self.hints.apply(flow);
            }
        }

        // A late packet from a server, such as one from port 443 that the firewall has blocked, is
        // no attempt to connect to the client.
        if let (Some(src_port), Some(dst_port)) = (self.event.src_port, self.event.dst_port)
            && self.hints.is_reply(flow, src_port, dst_port)
        {
            flow.state = ConnState::OTH;
        }
        self.event
    }
}
