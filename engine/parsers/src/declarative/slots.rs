//! The typed fields that a parser can fill, by event class.

use crate::error::{Error, abbreviate};
use crate::record::EventDraft;
use crate::table::state::{self, StateHints};
use crate::value::ValueExt;
use domain::event::{
    AuthActivity, AuthOutcome, Authentication, Body, ConnState, Flow, Protocol, Value,
};
use domain::{Host, Severity, Text};
use serde::Deserialize;

/// The class of a parser's events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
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
    utc_offset_seconds: i32,
    hints: StateHints,
    has_state: bool,
    has_action: bool,
}

/// Stores a value in a typed field. Returns `None` if the value is invalid.
pub(super) type Setter = fn(&mut Draft, &Value) -> Option<()>;

/// A typed field with its name.
pub(super) type Slot = (&'static str, Setter);

/// Defines the setter of a field in a class's body.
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

/// Defines a field of an API call. These are untyped fields with fixed names.
macro_rules! api {
    ($name:expr, $parse:expr) => {
        ($name, |draft, value| {
            let text: Text = $parse(value)?;
            draft.event.extra.push(($name.into(), Value::Text(text.into())));
            Some(())
        })
    };
}

const COMMON: &[Slot] = &[
    ("src_ip", |it, value| set_host(&mut it.event.src_host, &mut it.event.src_port, value)),
    ("dst_ip", |it, value| set_host(&mut it.event.dst_host, &mut it.event.dst_port, value)),
    ("src_port", |it, value| number(value).map(|port| it.event.src_port = port)),
    ("dst_port", |it, value| number(value).map(|port| it.event.dst_port = port)),
    ("user", |it, value| text(value).map(|user| it.event.user = user)),
    ("uid", |it, value| text(value).map(|uid| it.event.uid = uid)),
];

const AUTHENTICATION: &[Slot] = &[
    ("status", body!(Authentication.outcome = outcome)),
    ("activity", body!(Authentication.activity = activity)),
    ("service", body!(Authentication.service = text)),
    ("auth_method", body!(Authentication.method = text)),
    ("invalid_user", body!(Authentication.invalid_user = |it: &Value| it.flag().ok()?)),
    ("client", body!(Authentication.client = text)),
];

const FLOW: &[Slot] = &[
    ("proto", body!(Flow.protocol = |it: &Value| Some(Protocol::parse(&it.text()?)))),
    ("service", body!(Flow.service = text)),
    ("duration", body!(Flow.duration = seconds)),
    ("end", |draft, value| {
        let (start, end) = (draft.event.time, value.time(draft.utc_offset_seconds).ok()?);
        if let Body::Flow(flow) = &mut draft.event.body {
            flow.duration = flow.duration.or(start.map(|it| end.since(it)).filter(|it| *it >= 0.0));
        }
        Some(())
    }),
    ("orig_pkts", body!(Flow.orig_packets = number)),
    ("resp_pkts", body!(Flow.resp_packets = number)),
    ("orig_bytes", body!(Flow.orig_bytes = number)),
    ("resp_bytes", body!(Flow.resp_bytes = number)),
    ("orig_ip_bytes", body!(Flow.orig_ip_bytes = number)),
    ("resp_ip_bytes", body!(Flow.resp_ip_bytes = number)),
    ("conn_state", |draft, value| {
        draft.has_state = true;
        let set: Setter = body!(Flow.state = |it: &Value| state::parse(&it.text()?));
        set(draft, value)
    }),
    ("action", |draft, value| {
        (draft.hints.denial, draft.has_action) = (state::parse_denial(&value.text()?), true);
        Some(())
    }),
    ("tcp_flags", |draft, value| {
        draft.hints.flags = state::parse_flags(&value.text()?);
        Some(())
    }),
];

const HTTP: &[Slot] = &[
    ("method", body!(Http.method = text)),
    ("host", body!(Http.host = text)),
    ("uri", body!(Http.uri = text)),
    ("referrer", body!(Http.referrer = text)),
    ("user_agent", body!(Http.user_agent = text)),
    ("status_code", body!(Http.status = number)),
    ("request_body_len", body!(Http.request_bytes = number)),
    ("response_body_len", body!(Http.response_bytes = number)),
    ("mime_type", body!(Http.mime = text)),
];

const DNS: &[Slot] = &[
    ("query", body!(Dns.query = text)),
    ("qtype_name", body!(Dns.qtype = text)),
    ("rcode_name", body!(Dns.rcode = text)),
];

/// The operation comes first, because its position marks an event as an API call.
const API: &[Slot] = &[
    api!("api.operation", Value::text),
    api!("api.service", Value::text),
    api!("api.region", Value::text),
    api!("api.resource", Value::text),
    api!("api.status", |it| one_of(it, ["success", "failure", "denied"], |it| it).map(Text::from)),
    api!("user_agent", Value::text),
];

const FINDING: &[Slot] = &[
    ("signature", body!(Finding.name = Value::text)),
    ("signature_id", body!(Finding.rule_id = text)),
    ("classification", body!(Finding.category = text)),
    ("severity", body!(Finding.severity = |it: &Value| Severity::parse(&it.text()?))),
    ("message", body!(Finding.message = text)),
    ("action", body!(Finding.action = text)),
];

fn is_dash(value: &Value) -> bool {
    value.as_str() == Some("-")
}

fn text(value: &Value) -> Option<Option<Text>> {
    Some(value.text().filter(|_| !is_dash(value)))
}

fn number<T: TryFrom<u64>>(value: &Value) -> Option<Option<T>> {
    if is_dash(value) { Some(None) } else { value.count().ok()?.map(T::try_from).transpose().ok() }
}

fn seconds(value: &Value) -> Option<Option<f64>> {
    if is_dash(value) { Some(None) } else { value.amount().ok() }
}

fn one_of<T: Copy>(value: &Value, all: [T; 3], name: fn(T) -> &'static str) -> Option<T> {
    all.into_iter()
        .find(|it| value.as_str().is_some_and(|text| text.eq_ignore_ascii_case(name(*it))))
}

fn outcome(value: &Value) -> Option<AuthOutcome> {
    use AuthOutcome::{Failure, Success, Unknown};
    one_of(value, [Success, Failure, Unknown], AuthOutcome::name)
}

fn activity(value: &Value) -> Option<AuthActivity> {
    use AuthActivity::{Logoff, Logon, Switch};
    one_of(value, [Logon, Logoff, Switch], AuthActivity::name)
}

fn set_host(host: &mut Option<Host>, port: &mut Option<u16>, value: &Value) -> Option<()> {
    let text = value.text()?;
    let (mut name, is_bracketed) = (text.trim(), text.starts_with('['));
    if let Some((before, after)) = name.rsplit_once(':')
        && (before.ends_with(']') || !before.contains(':'))
        && let Ok(number) = after.parse()
    {
        (name, *port) = (before, Some(number));
    }
    *host = Value::from(if is_bracketed { name.trim_matches(['[', ']']) } else { name }).host();
    Some(())
}

impl Class {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Authentication => "authentication",
            Self::Flow => "flow",
            Self::Http => "http",
            Self::Dns => "dns",
            Self::Api => "api",
            Self::Finding => "finding",
            Self::Generic => "generic",
        }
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

    pub(super) const fn required_slot(self) -> Option<&'static str> {
        match self {
            Self::Api => Some(API[0].0),
            Self::Finding => Some(FINDING[0].0),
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
        let (event, hints) = (EventDraft::new(body), StateHints::default());
        Self { event, utc_offset_seconds, hints, has_state: false, has_action: false }
    }

    pub(super) fn set(&mut self, &(field, set): &Slot, value: &Value) -> Result<(), Error> {
        self.event.typed += 1;
        let invalid =
            || Error::Value { field, value: abbreviate(&value.text().unwrap_or_default()) };
        set(self, value).ok_or_else(invalid)
    }

    /// Derives the state of a flow that names none, and takes no reply for a failed attempt.
    pub(super) fn finish(mut self) -> EventDraft {
        let Body::Flow(flow) = &mut self.event.body else { return self.event };

        if !self.has_state {
            // A firewall logs the first packet of a connection that it allows, and not the reply.
            let is_first_packet = flow.orig_packets.is_none() && flow.resp_packets.is_none();
            if !(self.has_action && self.hints.denial.is_none() && is_first_packet) {
                self.hints.apply(flow);
            }
        }

        if let (Some(src_port), Some(dst_port)) = (self.event.src_port, self.event.dst_port)
            && self.hints.is_reply(flow, src_port, dst_port)
        {
            flow.state = ConnState::OTH;
        }
        self.event
    }
}
