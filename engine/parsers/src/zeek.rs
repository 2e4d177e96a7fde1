//! Maps the fields of Zeek logs to typed event bodies.
//!
//! The TSV, JSON and CSV parsers share this mapping, so a record yields the same event in every
//! encoding.
//!
//! A log has only its own slots, so a `_` arm that assigns a field stands for the one slot of that
//! log that the other arms leave. `draft.typed` counts the typed fields for the decoder's
//! statistics. *Path* is Zeek's word for the name of a log.

use crate::error::Error;
use crate::record::EventDraft;
use crate::value::ValueExt;
use crate::zeek_slots::{Slot, ZeekLog};
use crate::{number, time};
use domain::event::{
    AuthActivity, AuthOutcome, Authentication, Body, ConnState, Dns, ExternalAlert, Flow, Http,
    Protocol, Tls, Value,
};
use domain::{Host, Severity, Text};

/// The path of the log that lists Zeek's loaded scripts, which has no events or times.
pub(crate) const SCRIPTS_PATH: &str = "loaded_scripts";

/// The keys that identify each log in JSON without `_path`. The first entry whose keys are all
/// present wins, because some logs also contain the keys of later entries.
const IDENTIFYING_KEYS: [(&str, &[&str]); 35] = [
    ("conn", &["conn_state"]),
    ("conn", &["orig_ip_bytes"]),
    ("sip", &["call_id"]),
    ("kerberos", &["request_type"]),
    ("ntlm", &["server_nb_computer_name"]),
    ("ntlm", &["hostname", "domainname", "username"]),
    ("x509", &["certificate.serial"]),
    ("pe", &["compile_ts", "is_exe"]),
    ("ftp", &["command", "reply_code"]),
    ("ftp", &["command", "arg"]),
    ("smb_files", &["action", "path", "name"]),
    ("smb_files", &["action", "times.modified"]),
    ("smb_mapping", &["share_type"]),
    ("dce_rpc", &["endpoint", "operation"]),
    ("rdp", &["security_protocol"]),
    ("smtp", &["helo"]),
    ("smtp", &["mailfrom"]),
    ("notice", &["note", "msg"]),
    ("notice", &["note", "actions"]),
    ("dns", &["qtype_name"]),
    ("dns", &["query", "qtype"]),
    ("dns", &["query", "trans_id"]),
    ("ssh", &["auth_attempts"]),
    ("ssh", &["auth_success"]),
    ("ssh", &["kex_alg"]),
    ("files", &["fuid", "seen_bytes"]),
    ("files", &["fuid", "analyzers"]),
    ("files", &["fuid", "mime_type"]),
    ("http", &["trans_depth", "host"]),
    ("http", &["trans_depth", "status_code"]),
    ("http", &["method", "uri"]),
    ("ssl", &["cipher"]),
    ("ssl", &["established"]),
    ("ssl", &["server_name", "resumed"]),
    ("weird", &["name", "notice"]),
];

/// Infers the log's path from the keys that a record has, or returns `unknown`.
pub(crate) fn path_by_keys(has: impl Fn(&str) -> bool) -> &'static str {
    let entry = IDENTIFYING_KEYS.iter().find(|(_, keys)| keys.iter().all(|key| has(key)));
    entry.map_or("unknown", |(path, _)| path)
}

/// Returns whether [`path_by_keys`] considers the key `name`.
pub(crate) fn is_identifying_key(name: &str) -> bool {
    IDENTIFYING_KEYS.iter().any(|(_, keys)| keys.contains(&name))
}

impl ZeekLog {
    pub(crate) fn from_path(path: &str) -> Self {
        match path {
            "conn" => Self::Conn,
            "dns" => Self::Dns,
            "http" => Self::Http,
            "ssl" => Self::Ssl,
            "ssh" => Self::Ssh,
            "notice" => Self::Notice,
            "files" => Self::Files,
            "weird" => Self::Weird,
            "kerberos" => Self::Kerberos,
            _ => Self::Other,
        }
    }

    pub(crate) fn draft(self) -> EventDraft {
        EventDraft::new(match self {
            Self::Conn => Body::Flow(Flow::default()),
            Self::Dns => Body::Dns(Box::default()),
            Self::Http => Body::Http(Box::default()),
            Self::Ssl => Body::Tls(Box::default()),
            Self::Ssh => Body::Authentication(Box::new(Authentication {
                activity: AuthActivity::Logon,
                service: Some("ssh".into()),
                attempts: 1,
                ..Authentication::default()
            })),
            // A notice is potentially interesting, but not necessarily an attack.
            Self::Notice => Body::Finding(Box::new(ExternalAlert {
                severity: Severity::Low,
                ..ExternalAlert::default()
            })),
            Self::Files => Body::File(Box::default()),
            Self::Weird => Body::Anomaly(Box::default()),
            // A password check is not a logon to the domain controller.
            Self::Kerberos | Self::Other => Body::Generic,
        })
    }
}

/// Assigns a present field to its slot.
///
/// `name` is used if the value must be stored untyped instead, such as an unknown state or
/// protocol, or several hosts.
pub(crate) fn assign(
    draft: &mut EventDraft,
    slot: Slot,
    name: &str,
    value: Value,
) -> Result<(), Error> {
    // The field is counted as typed in advance, which `Slot::Extra` takes back.
    draft.typed += 1;
    match slot {
        // Zeek writes UTC, at offset 0.
        Slot::Time => draft.time = Some(value.time(0)?),
        Slot::Uid => draft.uid = value.into_text(),
        Slot::SrcHost => draft.src_host = value.host(),
        Slot::SrcPort => draft.src_port = value.port()?,
        Slot::DstHost => draft.dst_host = value.host(),
        Slot::DstPort => draft.dst_port = value.port()?,
        Slot::User => draft.user = value.into_text(),
        Slot::Label => draft.label = value.into_text(),
        Slot::DetailedLabel => draft.detailed_label = value.into_text(),
        Slot::Extra | Slot::Principal => {
            if slot == Slot::Principal {
                // Zeek writes `name/REALM`.
                let name = value.as_str().and_then(|principal| principal.split('/').next());
                draft.user = name.filter(|name| !name.is_empty()).map(Text::from);
            }
            draft.typed -= 1;
            draft.add_extra(name, value);
        }
        _ => match &mut draft.body {
            Body::Flow(flow) => {
                if let Some(value) = flow_field(flow, slot, value)? {
                    draft.add_extra(name, value);
                }
            }
            Body::Dns(dns) => dns_field(dns, slot, value)?,
            Body::Http(http) => {
                if let Some(value) = http_field(http, slot, value)? {
                    draft.add_extra(name, value);
                }
            }
            Body::Tls(tls) => tls_field(tls, slot, value)?,
            _ => other_field(draft, slot, name, value)?,
        },
    }
    Ok(())
}

/// The fast path of [`assign`] for a cell in canonical form. Returns `false`, changing nothing, for
/// any other cell.
#[inline(always)]
pub(crate) fn assign_fast(draft: &mut EventDraft, slot: Slot, cell: &str) -> bool {
    if cell.is_empty() {
        return false;
    }
    match slot {
        Slot::Time => match time::zeek_seconds(cell) {
            Some(time) => draft.time = Some(time),
            None => return false,
        },
        Slot::Uid => draft.uid = Some(Text::from(cell)),
        Slot::SrcHost | Slot::DstHost => {
            let Some(host) = number::parse_ipv4(cell) else { return false };
            let host = Some(Host::Ip(host.into()));
            if slot == Slot::SrcHost { draft.src_host = host } else { draft.dst_host = host }
        }
        _ if slot.is_integer() => {
            return number::parse_digits(cell)
                .is_some_and(|integer| assign_integer(draft, slot, integer));
        }
        _ if assign_body_fast(&mut draft.body, slot, cell) => {}
        _ => return false,
    }

    draft.typed += 1;
    true
}

/// The part of [`assign_fast`] for the fields of an event's class.
#[inline(always)]
fn assign_body_fast(body: &mut Body, slot: Slot, cell: &str) -> bool {
    let text = || Some(Text::from(cell));
    match body {
        Body::Flow(flow) => match (slot, cell) {
            (Slot::Service, _) => flow.service = text(),
            (Slot::History, _) => flow.history = text(),
            (Slot::Protocol, "tcp") => flow.protocol = Protocol::Tcp,
            (Slot::Protocol, "udp") => flow.protocol = Protocol::Udp,
            (Slot::Protocol, "icmp") => flow.protocol = Protocol::Icmp,
            (Slot::LocalOrig, "T" | "F") => flow.local_orig = Some(cell == "T"),
            (Slot::LocalResp, "T" | "F") => flow.local_resp = Some(cell == "T"),
            (Slot::ConnState, _) if let Some(state) = ConnState::parse(cell) => flow.state = state,
            (Slot::Duration, _) if let Some(secs) = number::parse_decimal(cell) => {
                flow.duration = Some(secs)
            }
            _ => return false,
        },
        Body::Dns(dns) => match slot {
            Slot::Query => dns.query = text(),
            Slot::Qtype => dns.qtype = text(),
            Slot::Rcode => dns.rcode = text(),
            _ => return false,
        },
        Body::Http(http) => match slot {
            Slot::Method => http.method = text(),
            Slot::HttpHost => http.host = text(),
            Slot::Uri => http.uri = text(),
            Slot::Referrer => http.referrer = text(),
            Slot::UserAgent => http.user_agent = text(),
            _ => return false,
        },
        Body::Tls(tls) => match slot {
            Slot::Version => tls.version = text(),
            Slot::Cipher => tls.cipher = text(),
            Slot::ServerName => tls.server_name = text(),
            Slot::Ja3 => tls.ja3 = text(),
            Slot::Subject => tls.subject = text(),
            Slot::Issuer => tls.issuer = text(),
            Slot::Validation => tls.validation = text(),
            _ => return false,
        },
        _ => return false,
    }
    true
}

/// Like [`assign_fast`], for a port or a counter of a flow.
#[inline(always)]
pub(crate) fn assign_integer(draft: &mut EventDraft, slot: Slot, integer: u64) -> bool {
    match (slot, &mut draft.body, u16::try_from(integer)) {
        (Slot::SrcPort, _, Ok(port)) => draft.src_port = Some(port),
        (Slot::DstPort, _, Ok(port)) => draft.dst_port = Some(port),
        (Slot::OrigBytes, Body::Flow(flow), _) => flow.orig_bytes = Some(integer),
        (Slot::RespBytes, Body::Flow(flow), _) => flow.resp_bytes = Some(integer),
        (Slot::Missed, Body::Flow(flow), _) => flow.missed_bytes = Some(integer),
        (Slot::OrigPackets, Body::Flow(flow), _) => flow.orig_packets = Some(integer),
        (Slot::OrigIpBytes, Body::Flow(flow), _) => flow.orig_ip_bytes = Some(integer),
        (Slot::RespPackets, Body::Flow(flow), _) => flow.resp_packets = Some(integer),
        (Slot::RespIpBytes, Body::Flow(flow), _) => flow.resp_ip_bytes = Some(integer),
        _ => return false,
    }

    draft.typed += 1;
    true
}

/// Assigns a field of the conn log. Returns the value if it must be stored untyped.
#[inline]
fn flow_field(flow: &mut Flow, slot: Slot, value: Value) -> Result<Option<Value>, Error> {
    match slot {
        Slot::Protocol => {
            let text = value.as_str().unwrap_or_default();
            flow.protocol = Protocol::parse(text);
            if flow.protocol == Protocol::Other && text != Protocol::Other.name() {
                return Ok(Some(value));
            }
        }
        Slot::Service => flow.service = value.into_text(),
        Slot::Duration => flow.duration = value.amount()?,
        Slot::OrigBytes => flow.orig_bytes = value.count()?,
        Slot::RespBytes => flow.resp_bytes = value.count()?,
        Slot::ConnState => match value.as_str().and_then(ConnState::parse) {
            Some(state) => flow.state = state,
            None => return Ok(Some(value)),
        },
        Slot::LocalOrig => flow.local_orig = value.flag()?,
        Slot::LocalResp => flow.local_resp = value.flag()?,
        Slot::Missed => flow.missed_bytes = value.count()?,
        Slot::History => flow.history = value.into_text(),
        Slot::OrigPackets => flow.orig_packets = value.count()?,
        Slot::OrigIpBytes => flow.orig_ip_bytes = value.count()?,
        Slot::RespPackets => flow.resp_packets = value.count()?,
        Slot::RespIpBytes => flow.resp_ip_bytes = value.count()?,
        _ => return Ok(Some(value)),
    }
    Ok(None)
}

fn dns_field(dns: &mut Dns, slot: Slot, value: Value) -> Result<(), Error> {
    match slot {
        Slot::Query => dns.query = value.into_text(),
        Slot::Qtype => dns.qtype = value.into_text(),
        Slot::Rcode => dns.rcode = value.into_text(),
        Slot::Answers => dns.answers = value.texts(),
        Slot::Rtt => dns.rtt = value.amount()?,
        _ => dns.rejected = value.flag()?,
    }
    Ok(())
}

/// Assigns a field of the http log. Returns the value if it must be stored untyped.
fn http_field(http: &mut Http, slot: Slot, value: Value) -> Result<Option<Value>, Error> {
    match slot {
        Slot::Method => http.method = value.into_text(),
        Slot::HttpHost => http.host = value.into_text(),
        Slot::Uri => http.uri = value.into_text(),
        Slot::Referrer => http.referrer = value.into_text(),
        Slot::UserAgent => http.user_agent = value.into_text(),
        Slot::Status => match value.count()?.map(u16::try_from) {
            Some(Ok(status)) => http.status = Some(status),
            _ => return Ok(Some(value)),
        },
        Slot::RequestBytes => http.request_bytes = value.count()?,
        Slot::ResponseBytes => http.response_bytes = value.count()?,
        _ => {
            // The event has one MIME type, so a list of several is also kept untyped.
            let mut mime_types = value.texts();
            if mime_types.len() > 1 {
                http.mime = Some(mime_types.swap_remove(0));
                return Ok(Some(value));
            }
            http.mime = mime_types.pop();
        }
    }
    Ok(None)
}

fn tls_field(tls: &mut Tls, slot: Slot, value: Value) -> Result<(), Error> {
    match slot {
        Slot::Version => tls.version = value.into_text(),
        Slot::Cipher => tls.cipher = value.into_text(),
        Slot::ServerName => tls.server_name = value.into_text(),
        Slot::Established => tls.established = value.flag()?,
        Slot::Resumed => tls.resumed = value.flag()?,
        Slot::Ja3 => tls.ja3 = value.into_text(),
        Slot::Subject => tls.subject = value.into_text(),
        Slot::Issuer => tls.issuer = value.into_text(),
        _ => tls.validation = value.into_text(),
    }
    Ok(())
}

/// Assigns a field of the ssh, notice, files or weird log.
fn other_field(draft: &mut EventDraft, slot: Slot, name: &str, value: Value) -> Result<(), Error> {
    match (&mut draft.body, slot) {
        (Body::Authentication(auth), Slot::AuthSuccess) => {
            auth.outcome = match value.flag()? {
                Some(true) => AuthOutcome::Success,
                Some(false) => AuthOutcome::Failure,
                None => AuthOutcome::Unknown,
            };
        }
        (Body::Authentication(auth), Slot::AuthAttempts) => match value.count()? {
            Some(count) if count > 0 => auth.attempts = u32::try_from(count).unwrap_or(u32::MAX),
            // Zeek saw no attempts, but the record still represents one connection.
            _ => draft.add_extra(name, value),
        },
        (Body::Authentication(auth), Slot::Client) => auth.client = value.into_text(),
        (Body::Authentication(auth), Slot::Server) => auth.server = value.into_text(),
        (Body::Finding(notice), Slot::Note) => notice.name = value.text().unwrap_or_default(),
        (Body::Finding(notice), Slot::Message) => notice.message = value.into_text(),
        (Body::File(file), Slot::FileMime) => file.mime = value.into_text(),
        (Body::File(file), Slot::FileName) => file.name = value.into_text(),
        (Body::File(file), Slot::SeenBytes) => file.bytes = value.count()?,
        (Body::File(file), Slot::Carrier) => file.source = value.into_text(),
        (Body::File(file), Slot::Md5) => file.md5 = value.into_text(),
        (Body::File(file), Slot::Sha1) => file.sha1 = value.into_text(),
        (Body::File(file), Slot::Sha256) => file.sha256 = value.into_text(),
        (Body::Anomaly(weird), Slot::Name) => weird.name = value.text().unwrap_or_default(),
        (Body::Anomaly(weird), Slot::Detail) => weird.detail = value.into_text(),
        (_, Slot::NoticeSrc | Slot::NoticeDst | Slot::NoticePort) => {
            // A notice's own address or port is used if the connection has none.
            let fits = match slot {
                Slot::NoticeSrc => set_or_match(&mut draft.src_host, value.host()),
                Slot::NoticeDst => set_or_match(&mut draft.dst_host, value.host()),
                _ => set_or_match(&mut draft.dst_port, value.port()?),
            };
            if !fits {
                draft.add_extra(name, value);
            }
        }
        (_, Slot::TxHosts | Slot::RxHosts | Slot::ConnUids) => assign_set(draft, slot, name, value),
        _ => draft.add_extra(name, value),
    }
    Ok(())
}

/// Fills `slot` if it is empty. Returns `false` if it already holds another value.
fn set_or_match<T: PartialEq>(slot: &mut Option<T>, found: Option<T>) -> bool {
    if slot.is_none() {
        *slot = found;
        return true;
    }
    found.is_none() || *slot == found
}

/// Uses the first of a set of hosts or connections if the slot is empty. Also stores the set
/// untyped if it has several elements or differs.
fn assign_set(draft: &mut EventDraft, slot: Slot, name: &str, value: Value) {
    let all = value.texts();
    let first = all.first();
    let is_used = match slot {
        Slot::ConnUids => set_or_match(&mut draft.uid, first.cloned()),
        Slot::TxHosts => set_or_match(&mut draft.src_host, first.map(|host| Host::parse(host))),
        _ => set_or_match(&mut draft.dst_host, first.map(|host| Host::parse(host))),
    };

    if !is_used || all.len() > 1 {
        draft.add_extra(name, value);
    }
}
