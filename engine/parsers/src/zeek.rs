//! Maps the fields of Zeek logs to typed event bodies.
//!
//! The TSV, JSON and CSV parsers share this mapping, so a record yields the same event in every
//! encoding.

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
const IDENTIFYING_KEYS: [(&str, &[&str]); 31] = [
    ("conn", &["conn_state"]),
    ("conn", &["orig_ip_bytes"]),
    ("sip", &["call_id"]),
    ("kerberos", &["request_type"]),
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
            Self::Other => Body::Generic,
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
    draft.typed += 1;
    match slot {
        Slot::Time => draft.time = Some(value.time(0)?),
        Slot::Uid => draft.uid = value.into_text(),
        Slot::SrcHost => draft.src_host = value.host(),
        Slot::SrcPort => draft.src_port = value.port()?,
        Slot::DstHost => draft.dst_host = value.host(),
        Slot::DstPort => draft.dst_port = value.port()?,
        Slot::User => draft.user = value.into_text(),
        Slot::Label => draft.label = value.into_text(),
        Slot::DetailedLabel => draft.detailed_label = value.into_text(),
        Slot::Extra => {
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
    let text = || Some(Text::from(cell));
    match slot {
        Slot::Time => match time::zeek_seconds(cell) {
            Some(time) => draft.time = Some(time),
            None => return false,
        },
        Slot::Uid => draft.uid = text(),
        Slot::SrcHost | Slot::DstHost => {
            let Some(host) = number::parse_ipv4(cell) else { return false };
            let host = Some(Host::Ip(host.into()));
            if slot == Slot::SrcHost { draft.src_host = host } else { draft.dst_host = host }
        }
        _ if slot.is_integer() => {
            return number::parse_digits(cell).is_some_and(|n| assign_integer(draft, slot, n));
        }
        _ => match &mut draft.body {
            Body::Flow(flow) => match (slot, cell) {
                (Slot::Service, _) => flow.service = text(),
                (Slot::History, _) => flow.history = text(),
                (Slot::Protocol, "tcp") => flow.protocol = Protocol::Tcp,
                (Slot::Protocol, "udp") => flow.protocol = Protocol::Udp,
                (Slot::LocalOrig, "T" | "F") => flow.local_orig = Some(cell == "T"),
                (Slot::LocalResp, "T" | "F") => flow.local_resp = Some(cell == "T"),
                (Slot::ConnState, _) if let Some(state) = ConnState::parse(cell) => {
                    flow.state = state
                }
                (Slot::Duration, _) if let Some(n) = number::parse_decimal(cell) => {
                    flow.duration = Some(n)
                }
                _ => return false,
            },
            Body::Dns(b) => match slot {
                Slot::Query => b.query = text(),
                Slot::Qtype => b.qtype = text(),
                Slot::Rcode => b.rcode = text(),
                _ => return false,
            },
            Body::Http(b) => match slot {
                Slot::Method => b.method = text(),
                Slot::HttpHost => b.host = text(),
                Slot::Uri => b.uri = text(),
                Slot::Referrer => b.referrer = text(),
                Slot::UserAgent => b.user_agent = text(),
                _ => return false,
            },
            Body::Tls(b) => match slot {
                Slot::Version => b.version = text(),
                Slot::Cipher => b.cipher = text(),
                Slot::ServerName => b.server_name = text(),
                Slot::Ja3 => b.ja3 = text(),
                Slot::Subject => b.subject = text(),
                Slot::Issuer => b.issuer = text(),
                Slot::Validation => b.validation = text(),
                _ => return false,
            },
            _ => return false,
        },
    }
    draft.typed += 1;
    true
}

/// Like [`assign_fast`], for a port or a counter of a flow.
#[inline(always)]
pub(crate) fn assign_integer(draft: &mut EventDraft, slot: Slot, n: u64) -> bool {
    match (slot, &mut draft.body, u16::try_from(n)) {
        (Slot::SrcPort, _, Ok(port)) => draft.src_port = Some(port),
        (Slot::DstPort, _, Ok(port)) => draft.dst_port = Some(port),
        (Slot::OrigBytes, Body::Flow(f), _) => f.orig_bytes = Some(n),
        (Slot::RespBytes, Body::Flow(f), _) => f.resp_bytes = Some(n),
        (Slot::Missed, Body::Flow(f), _) => f.missed_bytes = Some(n),
        (Slot::OrigPackets, Body::Flow(f), _) => f.orig_packets = Some(n),
        (Slot::OrigIpBytes, Body::Flow(f), _) => f.orig_ip_bytes = Some(n),
        (Slot::RespPackets, Body::Flow(f), _) => f.resp_packets = Some(n),
        (Slot::RespIpBytes, Body::Flow(f), _) => f.resp_ip_bytes = Some(n),
        _ => return false,
    }
    draft.typed += 1;
    true
}

/// Returns the value if it has no exact typed representation.
#[inline]
fn flow_field(f: &mut Flow, slot: Slot, value: Value) -> Result<Option<Value>, Error> {
    match slot {
        Slot::Protocol => {
            let text = value.as_str().unwrap_or_default();
            f.protocol = Protocol::parse(text);
            if f.protocol == Protocol::Other && text != Protocol::Other.name() {
                return Ok(Some(value));
            }
        }
        Slot::Service => f.service = value.into_text(),
        Slot::Duration => f.duration = value.amount()?,
        Slot::OrigBytes => f.orig_bytes = value.count()?,
        Slot::RespBytes => f.resp_bytes = value.count()?,
        Slot::ConnState => match value.as_str().and_then(ConnState::parse) {
            Some(state) => f.state = state,
            None => return Ok(Some(value)),
        },
        Slot::LocalOrig => f.local_orig = value.flag()?,
        Slot::LocalResp => f.local_resp = value.flag()?,
        Slot::Missed => f.missed_bytes = value.count()?,
        Slot::History => f.history = value.into_text(),
        Slot::OrigPackets => f.orig_packets = value.count()?,
        Slot::OrigIpBytes => f.orig_ip_bytes = value.count()?,
        Slot::RespPackets => f.resp_packets = value.count()?,
        Slot::RespIpBytes => f.resp_ip_bytes = value.count()?,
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

/// Returns the value if it has no exact typed representation.
fn http_field(h: &mut Http, slot: Slot, value: Value) -> Result<Option<Value>, Error> {
    match slot {
        Slot::Method => h.method = value.into_text(),
        Slot::HttpHost => h.host = value.into_text(),
        Slot::Uri => h.uri = value.into_text(),
        Slot::Referrer => h.referrer = value.into_text(),
        Slot::UserAgent => h.user_agent = value.into_text(),
        Slot::Status => match value.count()?.map(u16::try_from) {
            Some(Ok(status)) => h.status = Some(status),
            _ => return Ok(Some(value)),
        },
        Slot::RequestBytes => h.request_bytes = value.count()?,
        Slot::ResponseBytes => h.response_bytes = value.count()?,
        _ => {
            let mut all = value.texts();
            if all.len() > 1 {
                h.mime = Some(all.swap_remove(0));
                return Ok(Some(value));
            }
            h.mime = all.pop();
        }
    }
    Ok(None)
}

fn tls_field(t: &mut Tls, slot: Slot, value: Value) -> Result<(), Error> {
    match slot {
        Slot::Version => t.version = value.into_text(),
        Slot::Cipher => t.cipher = value.into_text(),
        Slot::ServerName => t.server_name = value.into_text(),
        Slot::Established => t.established = value.flag()?,
        Slot::Resumed => t.resumed = value.flag()?,
        Slot::Ja3 => t.ja3 = value.into_text(),
        Slot::Subject => t.subject = value.into_text(),
        Slot::Issuer => t.issuer = value.into_text(),
        _ => t.validation = value.into_text(),
    }
    Ok(())
}

/// Assigns a field of the ssh, notice, files or weird log.
fn other_field(draft: &mut EventDraft, slot: Slot, name: &str, value: Value) -> Result<(), Error> {
    match (&mut draft.body, slot) {
        (Body::Authentication(a), Slot::AuthSuccess) => {
            a.outcome = match value.flag()? {
                Some(true) => AuthOutcome::Success,
                Some(false) => AuthOutcome::Failure,
                None => AuthOutcome::Unknown,
            };
        }
        (Body::Authentication(a), Slot::AuthAttempts) => match value.count()? {
            Some(n) if n > 0 => a.attempts = u32::try_from(n).unwrap_or(u32::MAX),
            // Zeek saw no attempts, but the record still represents one connection.
            _ => draft.add_extra(name, value),
        },
        (Body::Authentication(a), Slot::Client) => a.client = value.into_text(),
        (Body::Authentication(a), Slot::Server) => a.server = value.into_text(),
        (Body::Finding(f), Slot::Note) => f.name = value.text().unwrap_or_default(),
        (Body::Finding(f), Slot::Message) => f.message = value.into_text(),
        (Body::File(f), Slot::FileMime) => f.mime = value.into_text(),
        (Body::File(f), Slot::FileName) => f.name = value.into_text(),
        (Body::File(f), Slot::SeenBytes) => f.bytes = value.count()?,
        (Body::File(f), Slot::Carrier) => f.source = value.into_text(),
        (Body::File(f), Slot::Md5) => f.md5 = value.into_text(),
        (Body::File(f), Slot::Sha1) => f.sha1 = value.into_text(),
        (Body::File(f), Slot::Sha256) => f.sha256 = value.into_text(),
        (Body::Anomaly(a), Slot::Name) => a.name = value.text().unwrap_or_default(),
        (Body::Anomaly(a), Slot::Detail) => a.detail = value.into_text(),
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
    let used = match slot {
        Slot::ConnUids => set_or_match(&mut draft.uid, first.cloned()),
        Slot::TxHosts => set_or_match(&mut draft.src_host, first.map(|t| Host::parse(t))),
        _ => set_or_match(&mut draft.dst_host, first.map(|t| Host::parse(t))),
    };
    if !used || all.len() > 1 {
        draft.add_extra(name, value);
    }
}
