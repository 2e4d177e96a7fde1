//! Events: typed log records, modeled on OCSF, with a reference to the raw record.
//!
//! Field names follow OCSF or common usage (Zeek for flows). A parser fills the fields that its
//! format provides. All other fields go into `extra` under their original names, so rules can use
//! them and nothing is lost.

mod api_call;
mod bodies;
mod depth;
mod field_text;
mod path;
mod path_table;
mod process;

use crate::EntityId;
use crate::entity::Entity;
pub use crate::entity::Host;
use crate::{EventClass, Text, Timestamp};
pub use api_call::ApiCall;
pub use bodies::{
    AuthActivity, AuthOutcome, Authentication, ConnState, Dns, ExternalAlert, Flow, Http,
    NetworkFile, Protocol, ProtocolAnomaly, Tls,
};
pub use field_text::FieldText;
pub use path::path_after;
pub use path_table::{PathId, PathTable, PathValues};
pub use process::{Process, file_name};
use serde::{Deserialize, Serialize};

/// The untyped fields that mark the source and the destination as local. Flows have typed ones.
const LOCAL_SRC_FIELD: &str = "local_orig";
const LOCAL_DST_FIELD: &str = "local_resp";

/// The untyped field that marks an event as untrusted. A record that brings it along only lowers
/// its own standing.
const UNTRUSTED_FIELD: &str = "watchfire.untrusted";

/// The usual ports of forward proxies.
const PROXY_PORTS: [u16; 2] = [3_128, 8_080];

/// The longest name of a principal in a finding, which must stay small enough to be replicated.
const MAX_PRINCIPAL_BYTES: usize = 1_024;

/// One parsed log record.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// The event time, by the sensor's clock.
    pub time: Timestamp,
    /// The product and log that wrote the record, which select the applicable rules.
    pub origin: Origin,
    /// The initiator, such as the client or attacker.
    pub src: Option<Endpoint>,
    /// The responder, such as the server or the machine logged on to.
    pub dst: Option<Endpoint>,
    pub user: Option<Text>,
    /// The sensor's ID for the connection or record (Zeek `uid`, Suricata `flow_id`).
    pub uid: Option<Text>,
    /// A labeled capture's ground truth, verbatim. Used for evaluation, never as a feature.
    pub label: Option<Text>,
    pub body: Body,
    /// The untyped fields under their original names, in record order.
    pub extra: Vec<(Text, Value)>,
    /// The position of the record in its decompressed source.
    pub position: Position,
    /// The range of the raw record within the batch's bytes.
    pub raw: RawRef,
}

/// The position of a record in its source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    pub offset: u64,
    /// 1-based line number.
    pub line: u64,
}

/// A range of [`EventBatch::bytes`](crate::EventBatch::bytes).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RawRef {
    pub start: u32,
    pub len: u32,
}

/// The log that an event came from, named as in Sigma's `logsource`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Origin {
    /// `zeek`, `suricata`, `linux`, `windows`, `ocsf`, `csv`, ...
    pub product: Text,
    /// `conn`, `dns`, `sshd`, `eve`, `sysmon`, `security`, ...
    pub service: Text,
}

impl Origin {
    #[inline]
    pub fn new(product: &str, service: &str) -> Self {
        Self { product: product.into(), service: service.into() }
    }
}

/// One side of a connection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Endpoint {
    pub host: Host,
    pub port: Option<u16>,
}

/// The value of an untyped field.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Value {
    /// Present without a value.
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    Text(FieldText),
    List(#[serde(deserialize_with = "depth::bounded")] Vec<Value>),
    /// Named values. Nesting is bounded by the parser's depth limit, and by
    /// [`MAX_VALUE_DEPTH`](crate::limits::MAX_VALUE_DEPTH) when decoding data from another node.
    Map(#[serde(deserialize_with = "depth::bounded")] Vec<(Text, Value)>),
}

impl Value {
    #[inline]
    pub fn as_str(&self) -> Option<&str> {
        if let Self::Text(text) = self { Some(text) } else { None }
    }
}

impl From<&str> for Value {
    #[inline]
    fn from(text: &str) -> Self {
        Self::Text(text.into())
    }
}

/// The class-specific fields of an event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Body {
    Flow(Flow),
    Http(Box<Http>),
    Dns(Box<Dns>),
    Tls(Box<Tls>),
    Authentication(Box<Authentication>),
    Finding(Box<ExternalAlert>),
    File(Box<NetworkFile>),
    Anomaly(Box<ProtocolAnomaly>),
    /// All fields are in `extra`.
    Generic,
}

impl Body {
    pub const fn class(&self) -> EventClass {
        match self {
            Self::Flow(_) => EventClass::Flow,
            Self::Http(_) => EventClass::Http,
            Self::Dns(_) => EventClass::Dns,
            Self::Tls(_) => EventClass::Tls,
            Self::Authentication(_) => EventClass::Authentication,
            Self::Finding(_) => EventClass::Finding,
            Self::File(_) => EventClass::File,
            Self::Anomaly(_) => EventClass::Anomaly,
            Self::Generic => EventClass::Generic,
        }
    }
}

impl Event {
    /// Creates an event with only the required fields. The parser fills in the rest.
    pub fn new(time: Timestamp, origin: Origin, body: Body) -> Self {
        Self {
            time,
            origin,
            src: None,
            dst: None,
            user: None,
            uid: None,
            label: None,
            body,
            extra: Vec::new(),
            position: Position::default(),
            raw: RawRef::default(),
        }
    }

    #[inline]
    pub fn class(&self) -> EventClass {
        match self.body {
            Body::Generic if self.is_api_call() => EventClass::Api,
            Body::Generic if self.is_process_start() => EventClass::Process,
            _ => self.body.class(),
        }
    }

    /// Returns the entity whose state this event updates: the first present of the source host, the
    /// user, the destination host and the log itself.
    pub fn entity(&self) -> Entity {
        match (&self.src, &self.user, &self.dst) {
            (Some(src), ..) => Entity::Host(src.host.clone()),
            (None, Some(user), _) => Entity::User(user.clone()),
            (None, None, Some(dst)) => Entity::Host(dst.host.clone()),
            _ => Entity::Source(self.origin.service.clone()),
        }
    }

    /// Returns the ID of [`Self::entity`] without cloning the source host's name.
    #[inline]
    pub fn entity_id(&self) -> EntityId {
        match &self.src {
            Some(src) => EntityId(src.host.hash64()),
            None => self.entity().id(),
        }
    }

    /// Returns whether this is a host's record of local activity, such as processes, settings or
    /// accounts. Logons and network sensor events are excluded.
    #[inline]
    pub fn is_host_activity(&self) -> bool {
        matches!(self.body, Body::Generic) && self.is_from_host_log()
    }

    /// Returns whether the event comes from a host's own log, including its logons.
    #[inline]
    pub fn is_from_host_log(&self) -> bool {
        matches!(self.origin.product.as_str(), "linux" | "windows")
    }

    /// Returns whether the event is a request in a web server's own log. Its source is a visitor,
    /// and its destination, whatever the name, is one of the organization's servers.
    #[inline]
    pub fn is_from_access_log(&self) -> bool {
        self.origin.product == "web"
    }

    /// Returns the entity responsible for the event.
    ///
    /// For an API call this is the principal. For a record of local activity by a host or its
    /// agent it is the host itself, unless the record has a remote source. Otherwise it is
    /// [`Self::entity`].
    pub fn actor(&self) -> Entity {
        if let Some(user) = &self.user
            && self.is_api_call()
        {
            return Entity::User(user[..user.floor_char_boundary(MAX_PRINCIPAL_BYTES)].into());
        }

        // A host's record of itself has that host as its destination.
        let is_from_agent = || matches!(self.origin.product.as_str(), "falco" | "osquery");
        let is_local = match &self.src {
            Some(src) => self.is_from_host_log() && src.host.is_loopback(),
            None => self.is_host_activity() || is_from_agent(),
        };
        match &self.dst {
            Some(own) if is_local => Entity::Host(own.host.clone()),
            _ => self.entity(),
        }
    }

    /// Returns whether the source is internal, by its address or because it is marked as local.
    #[inline]
    pub fn is_src_internal(&self) -> bool {
        self.is_internal(self.src.as_ref(), LOCAL_SRC_FIELD, |flow| flow.local_orig)
    }

    /// Like [`Self::is_src_internal`], for the destination.
    #[inline]
    pub fn is_dst_internal(&self) -> bool {
        self.is_internal(self.dst.as_ref(), LOCAL_DST_FIELD, |flow| flow.local_resp)
    }

    #[inline]
    fn is_internal(
        &self,
        endpoint: Option<&Endpoint>,
        field: &str,
        flag: fn(&Flow) -> Option<bool>,
    ) -> bool {
        let is_marked = || match &self.body {
            Body::Flow(flow) => flag(flow) == Some(true),
            _ => self.extra(field) == Some(&Value::Bool(true)),
        };
        endpoint.is_some_and(|endpoint| endpoint.host.is_internal() || is_marked())
    }

    /// Marks the source as local: part of the organization, even if its address is public.
    pub fn mark_src_local(&mut self) {
        self.mark(LOCAL_SRC_FIELD, |flow| &mut flow.local_orig);
    }

    /// Like [`Self::mark_src_local`], for the destination.
    pub fn mark_dst_local(&mut self) {
        self.mark(LOCAL_DST_FIELD, |flow| &mut flow.local_resp);
    }

    /// Notes that anyone could have written the record. Such an event is analyzed like any other,
    /// but never leads to an action without approval.
    pub fn mark_untrusted(&mut self) {
        if !self.is_untrusted() {
            self.extra.push((UNTRUSTED_FIELD.into(), Value::Bool(true)));
        }
    }

    #[inline]
    pub fn is_untrusted(&self) -> bool {
        self.extra.iter().any(|(name, _)| name == UNTRUSTED_FIELD)
    }

    /// Sets the typed `flag` of a flow, or the untyped `field` of another event.
    fn mark(&mut self, field: &str, flag: fn(&mut Flow) -> &mut Option<bool>) {
        if let Body::Flow(flow) = &mut self.body {
            *flag(flow) = Some(true);
        } else {
            self.extra.retain(|(name, _)| name != field);
            self.extra.push((field.into(), Value::Bool(true)));
        }
    }

    /// Returns the server name that a web request or a TLS session asks for, without its port.
    #[inline]
    pub fn server_name(&self) -> Option<&str> {
        let name = match &self.body {
            Body::Http(http) => http.host.as_deref()?,
            Body::Tls(tls) => tls.server_name.as_deref()?,
            _ => return None,
        };
        let without_port = name.split_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
        Some(without_port.map_or(name, |(name, _)| name))
    }

    /// Returns whether the destination is a proxy, which relays to [`Self::server_name`].
    pub fn is_proxied(&self) -> bool {
        match &self.body {
            Body::Http(http) => {
                let is_absolute =
                    |uri: &str| uri.starts_with("http://") || uri.starts_with("https://");
                http.method.as_deref() == Some("CONNECT")
                    || http.uri.as_deref().is_some_and(is_absolute)
                    || self.extra("proxied").is_some_and(has_proxy_header)
            }
            Body::Tls(_) => {
                let port = self.dst.as_ref().and_then(|dst| dst.port);
                port.is_some_and(|port| PROXY_PORTS.contains(&port))
            }
            _ => false,
        }
    }

    /// Returns the latest time at which the event can have ended, which for a flow includes its
    /// duration. Sensors log a flow when it ends, and Zeek stamps it with its start.
    #[inline]
    pub fn end_time(&self) -> Timestamp {
        match &self.body {
            Body::Flow(flow) => self.time.plus_secs(flow.duration.unwrap_or(0.0).max(0.0)),
            _ => self.time,
        }
    }

    /// Returns the smallest gap in seconds between the start or end times of two events. This suits
    /// logs ordered by either connection start or end.
    pub fn seconds_apart(&self, other: &Self) -> f64 {
        let own_times = [self.time, self.end_time()];
        let other_times = [other.time, other.end_time()];
        let gaps = own_times
            .iter()
            .flat_map(|own| other_times.iter().map(|other| own.since(*other).abs()));
        gaps.fold(f64::INFINITY, f64::min)
    }

    /// Returns the untyped field with exactly this name.
    #[inline]
    pub fn extra(&self, name: &str) -> Option<&Value> {
        self.extra.iter().find(|(field, _)| field == name).map(|(_, value)| value)
    }
}

/// Returns whether Zeek's `proxied` field lists `Proxy-Connection`, which clients send to a forward
/// proxy. Its other headers, such as `X-Forwarded-For`, do not count, because a load balancer also
/// sends them to an internal server.
fn has_proxy_header(headers: &Value) -> bool {
    match headers {
        Value::List(headers) => headers.iter().any(has_proxy_header),
        other => other.as_str().is_some_and(|text| text.contains("PROXY-CONNECTION")),
    }
}

#[cfg(test)]
mod tests;
