//! Maps Zeek field names to typed slots, and defines the classic conn columns.
//!
//! The lookup is separate from the assignment, so that a table does it once per header.

/// A Zeek log type. All except `Other` have typed fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ZeekLog {
    Conn,
    Dns,
    Http,
    Ssl,
    Ssh,
    Notice,
    Files,
    Weird,
    Kerberos,
    Other,
}

/// The typed event field that a log field fills. The log type determines which body it belongs to.
///
/// `Extra` means none: the field is stored untyped, under its own name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[rustfmt::skip]
pub(crate) enum Slot {
    Time, Uid, SrcHost, SrcPort, DstHost, DstPort, User, Label, DetailedLabel, Extra,
    // conn
    Protocol, Service, Duration, OrigBytes, RespBytes, ConnState, LocalOrig, LocalResp, Missed,
    History, OrigPackets, OrigIpBytes, RespPackets, RespIpBytes,
    // dns
    Query, Qtype, Rcode, Answers, Rtt, Rejected,
    // http
    Method, HttpHost, Uri, Referrer, UserAgent, Status, RequestBytes, ResponseBytes, Mime,
    // ssl
    Version, Cipher, ServerName, Established, Resumed, Ja3, Subject, Issuer, Validation,
    // ssh
    AuthSuccess, AuthAttempts, Client, Server,
    // notice
    Note, Message, NoticeSrc, NoticeDst, NoticePort,
    // files
    FileMime, FileName, SeenBytes, Carrier, Md5, Sha1, Sha256, TxHosts, RxHosts, ConnUids,
    // weird
    Name, Detail,
    // kerberos
    Principal,
}

impl Slot {
    /// Returns whether the slot holds an integer of a connection.
    /// Readers parse these ports and counts directly as numbers.
    #[inline]
    pub(crate) const fn is_integer(self) -> bool {
        matches!(
            self,
            Self::SrcPort
                | Self::DstPort
                | Self::OrigBytes
                | Self::RespBytes
                | Self::Missed
                | Self::OrigPackets
                | Self::OrigIpBytes
                | Self::RespPackets
                | Self::RespIpBytes
        )
    }
}

/// Returns the slot for a field of `log`.
pub(crate) fn field_slot(log: ZeekLog, name: &str) -> Slot {
    match name {
        "ts" => return Slot::Time,
        "uid" => return Slot::Uid,
        // Labelled datasets such as IoT-23 add these columns, which say whether a row is an attack.
        "label" => return Slot::Label,
        "detailedlabel" | "detailed-label" | "detailed_label" => return Slot::DetailedLabel,
        _ => {}
    }
    if let Some(slot) = endpoint_slot(name) {
        return slot;
    }

    match log {
        ZeekLog::Conn => conn_slot(name),
        ZeekLog::Dns => match name {
            "query" => Slot::Query,
            "qtype_name" => Slot::Qtype,
            "rcode_name" => Slot::Rcode,
            "answers" => Slot::Answers,
            "rtt" => Slot::Rtt,
            "rejected" => Slot::Rejected,
            _ => Slot::Extra,
        },
        ZeekLog::Http => match name {
            "method" => Slot::Method,
            "host" => Slot::HttpHost,
            "uri" => Slot::Uri,
            "referrer" => Slot::Referrer,
            "user_agent" => Slot::UserAgent,
            "status_code" => Slot::Status,
            "request_body_len" => Slot::RequestBytes,
            "response_body_len" => Slot::ResponseBytes,
            "resp_mime_types" => Slot::Mime,
            "username" => Slot::User,
            _ => Slot::Extra,
        },
        _ => other_slot(log, name),
    }
}

/// Returns the slot for `id.orig_h` and its siblings, with any `Log::default_scope_sep`.
fn endpoint_slot(name: &str) -> Option<Slot> {
    let [b'i', b'd', b'.' | b'_' | b'-' | b':' | b'/', rest @ ..] = name.as_bytes() else {
        return None;
    };
    match rest {
        b"orig_h" => Some(Slot::SrcHost),
        b"orig_p" => Some(Slot::SrcPort),
        b"resp_h" => Some(Slot::DstHost),
        b"resp_p" => Some(Slot::DstPort),
        _ => None,
    }
}

fn conn_slot(name: &str) -> Slot {
    match name {
        "proto" => Slot::Protocol,
        "service" => Slot::Service,
        "duration" => Slot::Duration,
        "orig_bytes" => Slot::OrigBytes,
        "resp_bytes" => Slot::RespBytes,
        "conn_state" => Slot::ConnState,
        "local_orig" => Slot::LocalOrig,
        "local_resp" => Slot::LocalResp,
        "missed_bytes" => Slot::Missed,
        "history" => Slot::History,
        "orig_pkts" => Slot::OrigPackets,
        "orig_ip_bytes" => Slot::OrigIpBytes,
        "resp_pkts" => Slot::RespPackets,
        "resp_ip_bytes" => Slot::RespIpBytes,
        _ => Slot::Extra,
    }
}

fn other_slot(log: ZeekLog, name: &str) -> Slot {
    match (log, name) {
        (ZeekLog::Ssl, "version") => Slot::Version,
        (ZeekLog::Ssl, "cipher") => Slot::Cipher,
        (ZeekLog::Ssl, "server_name") => Slot::ServerName,
        (ZeekLog::Ssl, "established") => Slot::Established,
        (ZeekLog::Ssl, "resumed") => Slot::Resumed,
        (ZeekLog::Ssl, "ja3") => Slot::Ja3,
        (ZeekLog::Ssl, "subject") => Slot::Subject,
        (ZeekLog::Ssl, "issuer") => Slot::Issuer,
        (ZeekLog::Ssl, "validation_status") => Slot::Validation,
        (ZeekLog::Ssh, "auth_success") => Slot::AuthSuccess,
        (ZeekLog::Ssh, "auth_attempts") => Slot::AuthAttempts,
        (ZeekLog::Ssh, "client") => Slot::Client,
        (ZeekLog::Ssh, "server") => Slot::Server,
        (ZeekLog::Notice, "note") => Slot::Note,
        (ZeekLog::Notice, "msg") => Slot::Message,
        (ZeekLog::Notice, "src") => Slot::NoticeSrc,
        (ZeekLog::Notice, "dst") => Slot::NoticeDst,
        (ZeekLog::Notice, "p") => Slot::NoticePort,
        (ZeekLog::Files, "mime_type") => Slot::FileMime,
        (ZeekLog::Files, "filename") => Slot::FileName,
        (ZeekLog::Files, "seen_bytes") => Slot::SeenBytes,
        (ZeekLog::Files, "source") => Slot::Carrier,
        (ZeekLog::Files, "md5") => Slot::Md5,
        (ZeekLog::Files, "sha1") => Slot::Sha1,
        (ZeekLog::Files, "sha256") => Slot::Sha256,
        (ZeekLog::Files, "tx_hosts") => Slot::TxHosts,
        (ZeekLog::Files, "rx_hosts") => Slot::RxHosts,
        (ZeekLog::Files, "conn_uids") => Slot::ConnUids,
        (ZeekLog::Weird, "name") => Slot::Name,
        (ZeekLog::Weird, "addl") => Slot::Detail,
        (ZeekLog::Kerberos, "client") => Slot::Principal,
        (ZeekLog::Other | ZeekLog::Kerberos, "user" | "username") => Slot::User,
        _ => Slot::Extra,
    }
}

/// The columns of Zeek's conn log since 2.5, for files without a header. Zeek 7.1 added the last
/// one.
pub(crate) const CLASSIC_CONN: [(&str, &str); 22] = [
    ("ts", "time"),
    ("uid", "string"),
    ("id.orig_h", "addr"),
    ("id.orig_p", "port"),
    ("id.resp_h", "addr"),
    ("id.resp_p", "port"),
    ("proto", "enum"),
    ("service", "string"),
    ("duration", "interval"),
    ("orig_bytes", "count"),
    ("resp_bytes", "count"),
    ("conn_state", "string"),
    ("local_orig", "bool"),
    ("local_resp", "bool"),
    ("missed_bytes", "count"),
    ("history", "string"),
    ("orig_pkts", "count"),
    ("orig_ip_bytes", "count"),
    ("resp_pkts", "count"),
    ("resp_ip_bytes", "count"),
    ("tunnel_parents", "set[string]"),
    ("ip_proto", "count"),
];
