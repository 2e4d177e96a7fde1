//! OCSF 1.x as JSON lines. Network (4001), HTTP (4002), DNS (4003), authentication (3002),
//! detection finding (2004) and network file (4010) are typed; other classes are generic.
//!
//! Records written by `emit` carry `unmapped.watchfire` and parse back to an equal event. For other
//! producers, every untyped attribute is stored under its dotted name.

use crate::emit::EXTENSION_KEY;
use crate::error::Error;
use crate::extractor::FieldExtractor;
use crate::json::{self, Fields, remove};
use crate::record::{EventDraft, Parsed};
use crate::table::state::{self, StateHints};
use crate::value::ValueExt;
use domain::event::{
    AuthActivity, AuthOutcome, Authentication, Body, ConnState, Dns, ExternalAlert, Flow, Http,
    NetworkFile, Protocol, ProtocolAnomaly, Tls, Value,
};
use domain::{EventClass, Severity, Text, Timestamp};
use std::collections::BTreeMap;

/// Returns whether `fields` have `class_uid` and either `metadata` or `time`.
pub(crate) fn claims(fields: &Fields) -> bool {
    json::has(fields, "class_uid") && (json::has(fields, "metadata") || json::has(fields, "time"))
}

/// The contents of `unmapped` in a record that Watchfire wrote. The other untyped attributes of
/// such a record are derived from typed fields and are dropped.
#[derive(Default)]
struct WatchfireExtension {
    extension: FieldExtractor,
    /// The original index of each `extra` field. Empty if the fields were sorted.
    order: BTreeMap<Text, usize>,
    extra: Fields,
}

pub(crate) fn read(mut fields: Fields) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("an OCSF event"));
    }
    let watchfire = take_extension(&mut fields);
    let foreign = watchfire.is_none();
    let WatchfireExtension { mut extension, order, extra } = watchfire.unwrap_or_default();
    let mut t = FieldExtractor::new(fields);
    let class_uid = t.peek("class_uid").map_or(Ok(None), Value::count)?.unwrap_or(0);
    let class = extension.text("class").and_then(|c| EventClass::parse(&c));
    let class = class.unwrap_or_else(|| class_of(class_uid, &t));
    let mut draft = EventDraft::new(Body::Generic);
    draft.time = time(&mut t, &mut extension, foreign)?;
    draft.uid = t.text("metadata.correlation_uid").or_else(|| t.text("connection_info.uid"));
    draft.label = extension.text("label");
    read_endpoints(&mut draft, &mut t, &mut extension, class)?;
    draft.user = t.text("user.name").or_else(|| t.text("actor.user.name"));
    draft.body = body(class, &mut t, &mut extension)?;
    let (product, service) = match (extension.text("product"), extension.text("service")) {
        (Some(product), Some(service)) => (product, service),
        _ => (Text::from("ocsf"), class_name(class_uid, &t)),
    };
    draft.typed = t.taken + extension.taken;
    if foreign {
        for (name, _) in &mut t.fields {
            if let Some(inner) = name.strip_prefix("unmapped.") {
                *name = inner.into();
            }
        }
        draft.add_extras(t.fields);
    } else {
        draft.add_extras(extra);
        draft.extra.sort_by_key(|(n, _)| order.get(n).copied());
    }
    draft.finish(&product, &service)
}

/// Removes and splits `unmapped` if it contains Watchfire's extension object.
fn take_extension(fields: &mut Fields) -> Option<WatchfireExtension> {
    let has_extension = |v: &Value| matches!(v.member(EXTENSION_KEY), Some(Value::Map(_)));
    let index = fields.iter().position(|(n, v)| n == "unmapped" && has_extension(v))?;
    let Value::Map(mut extra) = fields.remove(index).1 else { return None };
    let Value::Map(mut extension) = remove(&mut extra, EXTENSION_KEY)? else { return None };
    extra.extend(remove(&mut extension, "same_name").map(|value| (EXTENSION_KEY.into(), value)));
    let order = if let Some(Value::List(names)) = remove(&mut extension, "order") {
        names.iter().filter_map(Value::as_str).map(Text::from).zip(0..).collect()
    } else {
        extra.sort_by(|a, b| a.0.cmp(&b.0));
        BTreeMap::new()
    };
    Some(WatchfireExtension { extension: FieldExtractor::new(extension), order, extra })
}

/// Returns the extension's time in microseconds, or else the OCSF time. That should be in
/// milliseconds, but `foreign` producers use any unit.
fn time(
    t: &mut FieldExtractor,
    extension: &mut FieldExtractor,
    foreign: bool,
) -> Result<Option<Timestamp>, Error> {
    if let Some(Value::Int(micros)) = extension.take("time") {
        t.take("time");
        return Ok(Some(Timestamp::from_micros(micros)));
    }
    match t.take("time").or_else(|| t.take("time_dt")) {
        Some(Value::Int(millis)) if !foreign => match millis.checked_mul(1_000) {
            Some(micros) => Ok(Some(Timestamp::from_micros(micros))),
            None => Err(Error::Time(millis.to_string())),
        },
        Some(other) => other.time(0).map(Some),
        None => Ok(None),
    }
}

fn class_of(class_uid: u64, t: &FieldExtractor) -> EventClass {
    let tls = t.fields.iter().any(|(n, _)| n.starts_with("tls."));
    let traffic = t.fields.iter().any(|(n, _)| n.starts_with("traffic."));
    match class_uid {
        4001 if tls && !traffic => EventClass::Tls,
        4001 => EventClass::Flow,
        4002 => EventClass::Http,
        4003 => EventClass::Dns,
        3002 => EventClass::Authentication,
        2004 => EventClass::Finding,
        4010 => EventClass::File,
        _ => EventClass::Generic,
    }
}

/// Returns the service name for another producer's record: its class name or number.
fn class_name(class_uid: u64, t: &FieldExtractor) -> Text {
    match class_uid {
        2004 => "detection_finding".into(),
        3002 => "authentication".into(),
        4001 => "network_activity".into(),
        4002 => "http_activity".into(),
        4003 => "dns_activity".into(),
        4010 => "network_file_activity".into(),
        _ => match t.peek_str("class_name") {
            "" => class_uid.to_string().into(),
            name => name.to_ascii_lowercase().replace(' ', "_").into(),
        },
    }
}

/// Reads the endpoints from an alert's first evidence, the extension object, or the top level.
fn read_endpoints(
    draft: &mut EventDraft,
    t: &mut FieldExtractor,
    extension: &mut FieldExtractor,
    class: EventClass,
) -> Result<(), Error> {
    let first = match t.peek("evidences") {
        Some(Value::List(list)) if class == EventClass::Finding => list.first().cloned(),
        _ => None,
    };
    if let Some(Value::Map(evidence)) = first {
        let mut evidence = FieldExtractor::new(evidence);
        endpoints(draft, &mut evidence)?;
        let only = matches!(t.peek("evidences"), Some(Value::List(list)) if list.len() == 1);
        // Evidence with additional members remains an untyped field.
        if only && evidence.fields.is_empty() {
            t.take("evidences");
        }
    }
    if draft.src_host.is_none() && draft.dst_host.is_none() {
        endpoints(draft, extension)?;
    }
    if draft.src_host.is_none() && draft.dst_host.is_none() {
        endpoints(draft, t)?;
    }
    Ok(())
}

fn endpoints(draft: &mut EventDraft, t: &mut FieldExtractor) -> Result<(), Error> {
    let mut host = |names: [&str; 3]| names.into_iter().find_map(|name| t.host(name));
    draft.src_host = host(["src_endpoint.ip", "src_endpoint.hostname", "src_endpoint.name"]);
    draft.dst_host = host(["dst_endpoint.ip", "dst_endpoint.hostname", "dst_endpoint.name"]);
    if draft.src_host.is_some() {
        draft.src_port = t.port("src_endpoint.port")?;
    }
    if draft.dst_host.is_some() {
        draft.dst_port = t.port("dst_endpoint.port")?;
    }
    Ok(())
}

fn body(
    class: EventClass,
    t: &mut FieldExtractor,
    extension: &mut FieldExtractor,
) -> Result<Body, Error> {
    Ok(match class {
        EventClass::Flow => Body::Flow(flow(t, extension)?),
        EventClass::Http => Body::Http(Box::new(http(t)?)),
        EventClass::Dns => Body::Dns(Box::new(dns(t, extension)?)),
        EventClass::Tls => Body::Tls(Box::new(tls(t, extension)?)),
        EventClass::Authentication => Body::Authentication(Box::new(authentication(t, extension)?)),
        EventClass::Finding => Body::Finding(Box::new(alert(t)?)),
        EventClass::File => Body::File(Box::new(file(t)?)),
        EventClass::Anomaly => Body::Anomaly(Box::new(ProtocolAnomaly {
            name: extension.text("name").unwrap_or_default(),
            detail: extension.text("detail"),
        })),
        EventClass::Generic | EventClass::Process | EventClass::Api | EventClass::Window => {
            Body::Generic
        }
    })
}

fn flow(t: &mut FieldExtractor, extension: &mut FieldExtractor) -> Result<Flow, Error> {
    let number = t.peek("connection_info.protocol_num").and_then(Value::text).unwrap_or_default();
    let protocol = match Protocol::parse(&number) {
        Protocol::Other => Protocol::parse(t.peek_str("connection_info.protocol_name")),
        known => known,
    };
    if protocol != Protocol::Other {
        t.take("connection_info.protocol_num");
        t.take("connection_info.protocol_name");
    }
    let named = ConnState::parse(t.peek_str("status_code"));
    if named.is_some() {
        t.take("status_code");
    }
    let millis = t.amount("duration")?;
    let mut flow = Flow {
        protocol,
        service: t.text("app_name"),
        state: named.unwrap_or(ConnState::OTH),
        duration: extension.amount("duration")?.or(millis.map(|ms| ms / 1e3)),
        orig_bytes: t.count("traffic.bytes_out")?,
        resp_bytes: t.count("traffic.bytes_in")?,
        orig_packets: t.count("traffic.packets_out")?,
        resp_packets: t.count("traffic.packets_in")?,
        orig_ip_bytes: extension.count("orig_ip_bytes")?,
        resp_ip_bytes: extension.count("resp_ip_bytes")?,
        missed_bytes: t.count("traffic.bytes_missed")?,
        history: t.text("connection_info.flag_history"),
        local_orig: extension.flag("local_orig")?,
        local_resp: extension.flag("local_resp")?,
    };
    if named.is_none() {
        infer_state(&mut flow, t);
    }
    Ok(flow)
}

/// Derives the state of a flow from its action, disposition, activity, flags and counts.
fn infer_state(flow: &mut Flow, t: &FieldExtractor) {
    let number = |name: &str| t.peek(name)?.count().ok()?;
    let word = |name: &str| state::parse_denial(t.peek_str(name));
    let denial = match (number("disposition_id"), number("action_id")) {
        // Reset
        (Some(21), _) => Some(ConnState::REJ),
        // Blocked, Dropped or Rejected; Denied
        (Some(2 | 6 | 25), _) | (_, Some(2)) => Some(ConnState::S0),
        _ => word("disposition").or_else(|| word("action")),
    };
    let hints = StateHints {
        flags: number("connection_info.tcp_flags").map(|flags| flags as u8),
        denial,
        packets: number("traffic.packets"),
        bytes: number("traffic.bytes"),
    };
    // Producers differ on whether their byte counts include headers, so assume that they do.
    let mut inferred = Flow {
        protocol: flow.protocol,
        orig_packets: flow.orig_packets,
        resp_packets: flow.resp_packets,
        orig_ip_bytes: flow.orig_bytes,
        resp_ip_bytes: flow.resp_bytes,
        ..Flow::default()
    };
    hints.apply(&mut inferred);
    (flow.orig_packets, flow.resp_packets) = (inferred.orig_packets, inferred.resp_packets);
    flow.history = flow.history.take().or(inferred.history);
    // Choose a representative of the states that `emit` maps to each activity.
    flow.state = match number("activity_id") {
        Some(5) => ConnState::REJ,
        _ if denial.is_some() => inferred.state,
        Some(1) => ConnState::S1,
        Some(2) => ConnState::SF,
        Some(3) if matches!(inferred.state, ConnState::S0 | ConnState::REJ) => ConnState::REJ,
        Some(3) => ConnState::RSTO,
        Some(4) => ConnState::S0,
        _ => inferred.state,
    };
}

fn http(t: &mut FieldExtractor) -> Result<Http, Error> {
    let uri = t.text("http_request.url.url_string").or_else(|| t.text("http_request.url.path"));
    Ok(Http {
        method: t.text("http_request.http_method"),
        host: t.text("http_request.url.hostname"),
        uri,
        referrer: t.text("http_request.referrer"),
        user_agent: t.text("http_request.user_agent"),
        status: t.port("http_response.code")?,
        request_bytes: t.count("http_request.length")?,
        response_bytes: t.count("http_response.length")?,
        mime: t.text("http_response.content_type"),
    })
}

fn dns(t: &mut FieldExtractor, extension: &mut FieldExtractor) -> Result<Dns, Error> {
    let answers = match t.peek("answers") {
        Some(Value::List(list)) => list.iter().filter_map(|a| a.member("rdata")?.text()).collect(),
        _ => Vec::new(),
    };
    Ok(Dns {
        query: t.text("query.hostname"),
        qtype: t.text("query.type"),
        rcode: t.text("rcode"),
        answers,
        rtt: extension.amount("rtt")?,
        rejected: extension.flag("rejected")?,
    })
}

fn tls(t: &mut FieldExtractor, extension: &mut FieldExtractor) -> Result<Tls, Error> {
    Ok(Tls {
        version: t.text("tls.version"),
        cipher: t.text("tls.cipher"),
        server_name: t.text("tls.sni"),
        established: extension.flag("established")?,
        resumed: extension.flag("resumed")?,
        ja3: t.text("tls.ja3_hash.value"),
        subject: t.text("tls.certificate.subject"),
        issuer: t.text("tls.certificate.issuer"),
        validation: extension.text("validation"),
    })
}

fn authentication(
    t: &mut FieldExtractor,
    extension: &mut FieldExtractor,
) -> Result<Authentication, Error> {
    let activity = match t.count("activity_id")? {
        Some(2) => AuthActivity::Logoff,
        Some(7) => AuthActivity::Switch,
        _ => AuthActivity::Logon,
    };
    let outcome = match t.count("status_id")? {
        Some(1) => AuthOutcome::Success,
        Some(2) => AuthOutcome::Failure,
        None if t.peek_str("status").eq_ignore_ascii_case("success") => AuthOutcome::Success,
        None if t.peek_str("status").eq_ignore_ascii_case("failure") => AuthOutcome::Failure,
        _ => AuthOutcome::Unknown,
    };
    let count = t.count("count")?.unwrap_or(1);
    Ok(Authentication {
        activity,
        outcome,
        service: t.text("service.name"),
        method: t.text("auth_protocol"),
        invalid_user: extension.flag("invalid_user")?.unwrap_or(false),
        attempts: u32::try_from(count).unwrap_or(u32::MAX).max(1),
        client: extension.text("client"),
        server: extension.text("server"),
    })
}

fn alert(t: &mut FieldExtractor) -> Result<ExternalAlert, Error> {
    let severity = match t.count("severity_id")? {
        Some(2) => Severity::Low,
        Some(3) => Severity::Medium,
        Some(4) => Severity::High,
        Some(5 | 6) => Severity::Critical,
        _ => Severity::Informational,
    };
    let titled = t.peek("finding_info.title").is_some();
    let title = t.text("finding_info.title");
    let uid = t.peek("finding_info.uid").and_then(Value::text).filter(|_| !titled);
    let category = match t.peek("finding_info.types") {
        Some(Value::List(types)) if types.len() == 1 => {
            let only = types[0].text();
            t.take("finding_info.types");
            only
        }
        _ => None,
    };
    Ok(ExternalAlert {
        name: title.or(uid).unwrap_or_default(),
        category,
        rule_id: t.text("finding_info.analytic.uid"),
        severity,
        message: t.text("message"),
        action: t.text("action"),
    })
}

fn file(t: &mut FieldExtractor) -> Result<NetworkFile, Error> {
    let hashes = match t.take("file.hashes") {
        Some(Value::List(list)) => list,
        _ => Vec::new(),
    };
    let hash = |id: i64| {
        let with_id = hashes.iter().filter(|h| h.member("algorithm_id") == Some(&Value::Int(id)));
        with_id.filter_map(|hash| hash.member("value")?.text()).next()
    };
    Ok(NetworkFile {
        mime: t.text("file.mime_type"),
        name: t.text("file.name"),
        bytes: t.count("file.size")?,
        source: t.text("app_name"),
        md5: hash(1),
        sha1: hash(2),
        sha256: hash(3),
    })
}
