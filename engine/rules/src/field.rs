//! Resolves field names from the common schemas to an event's typed fields.
//!
//! Zeek, Suricata EVE, OCSF, ECS and Sigma's generic taxonomies use different names for the same
//! data, and a rule may use any of them. Names are resolved once, at load time ([`Field::parse`]).
//! Other names are looked up in the event's untyped fields. Value lookup is in `event_view`.

use features::window_fields::{WINDOW_PREFIX, WindowField};

macro_rules! typed_fields {
    ($($(#[$doc:meta])* $field:ident: $canonical:literal $(, $alias:literal)*;)+) => {
        /// A typed field of an event.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum TypedField {
            $($(#[$doc])* $field,)+
        }

        impl TypedField {
            /// Every field with its canonical name, which is used when an event is serialized.
            pub const CANONICAL: &[(Self, &str)] = &[$((Self::$field, $canonical)),+];

            #[deny(unreachable_patterns, reason = "a name must not refer to two fields")]
            fn parse(name: &str) -> Option<Self> {
                match name {
                    $($canonical $(| $alias)* => Some(Self::$field),)+
                    _ => None,
                }
            }
        }
    };
}

// Each field with its canonical name, followed by its aliases.
typed_fields! {
    /// The source's address or name.
    SrcHost: "src_ip", "SourceAddress", "c-ip", "id.orig_h", "source.ip", "src",
        "src_endpoint.hostname", "src_endpoint.ip", "srcip", "tx_hosts";
    SrcPort: "src_port", "id.orig_p", "source.port", "src_endpoint.port", "srcport";
    /// The destination's address or name.
    DstHost: "dst_ip", "dest_ip", "destination.ip", "dst", "dst_endpoint.hostname",
        "dst_endpoint.ip", "dstip", "id.resp_h", "rx_hosts", "s-ip";
    DstPort: "dst_port", "dest_port", "destination.port", "dst_endpoint.port", "dstport",
        "id.resp_p", "p", "s-port";
    /// Transport protocol, lower case.
    Protocol: "proto", "connection_info.protocol_name", "network.transport", "protocol";
    /// Application protocol of a flow, or the service that authenticated.
    Service: "service", "app_name", "app_proto", "network.protocol", "service.name";
    /// Zeek's connection state.
    ConnState: "conn_state", "network.state";
    /// Flow duration in seconds.
    Duration: "duration", "event.duration";
    /// Payload bytes from the originator.
    OrigBytes: "orig_bytes", "source.bytes", "traffic.bytes_out";
    /// Payload bytes from the responder.
    RespBytes: "resp_bytes", "destination.bytes", "traffic.bytes_in";
    OrigPackets: "orig_pkts", "flow.pkts_toserver", "source.packets", "traffic.packets_out";
    RespPackets: "resp_pkts", "destination.packets", "flow.pkts_toclient", "traffic.packets_in";
    /// Wire bytes from the originator.
    OrigIpBytes: "orig_ip_bytes", "flow.bytes_toserver";
    /// Wire bytes from the responder.
    RespIpBytes: "resp_ip_bytes", "flow.bytes_toclient";
    MissedBytes: "missed_bytes", "traffic.bytes_missed";
    /// Zeek's history letters.
    History: "history", "connection_info.flag_history", "network.history";
    /// Whether the sensor considers the originator local.
    LocalOrig: "local_orig";
    /// Whether the sensor considers the responder local.
    LocalResp: "local_resp";
    Query: "query", "dns.queries.rrname", "dns.question.name", "dns.rrname", "query.hostname";
    QueryType: "qtype_name", "dns.queries.rrtype", "dns.question.type", "dns.rrtype", "query.type",
        "record_type";
    ResponseCode: "rcode_name", "dns.rcode", "dns.response.code", "dns.response_code", "rcode";
    /// List of DNS answers.
    Answers: "answers", "answer", "dns.answers.data", "dns.answers.rdata", "dns.rdata";
    /// DNS round-trip time in seconds.
    RoundTrip: "rtt";
    Rejected: "rejected";
    Method: "method", "cs-method", "http.http_method", "http.request.method",
        "http_request.http_method";
    HttpHost: "host", "cs-host", "http.hostname", "http_request.url.hostname", "r-dns";
    /// HTTP path and query.
    Uri: "uri", "c-uri", "cs-uri", "http.url", "http_request.url.path",
        "http_request.url.url_string";
    /// HTTP path before the question mark.
    UriStem: "cs-uri-stem";
    /// HTTP query after the question mark.
    UriQuery: "c-uri-query", "cs-uri-query";
    Referrer: "referrer", "cs-referer", "cs-referrer", "http.http_refer", "http_request.referrer";
    UserAgent: "user_agent", "c-useragent", "cs-user-agent", "http.http_user_agent",
        "http_request.user_agent", "user_agent.original";
    HttpStatus: "status_code", "http.response.status_code", "http.status", "http_response.code",
        "sc-status";
    RequestBytes: "request_body_len", "cs-bytes", "http_request.length";
    ResponseBytes: "response_body_len", "http.length", "http_response.length", "sc-bytes";
    /// Media type of an HTTP response or a file.
    Mime: "mime_type", "cs-content-type", "file.mime_type", "http.http_content_type",
        "http_response.content_type", "resp_mime_types";
    TlsVersion: "version", "tls.version";
    Cipher: "cipher", "tls.cipher";
    ServerName: "server_name", "tls.sni";
    Established: "established";
    Resumed: "resumed", "tls.session_resumed";
    Ja3: "ja3", "tls.ja3.hash", "tls.ja3_hash.value";
    Subject: "subject", "tls.certificate.subject", "tls.subject";
    Issuer: "issuer", "tls.certificate.issuer", "tls.issuerdn";
    /// Result of certificate chain validation.
    Validation: "validation_status";
    /// Whether authentication succeeded. Absent if the outcome is unknown.
    AuthSuccess: "auth_success";
    /// Authentication outcome: `success` or `failure`.
    Status: "status", "event.outcome";
    AuthMethod: "auth_method", "auth_protocol";
    InvalidUser: "invalid_user";
    /// Number of attempts that the record represents.
    Attempts: "auth_attempts", "attempts";
    /// `logon`, `logoff` or `switch`.
    Activity: "activity", "activity_name";
    Client: "client", "ssh.client.software_version";
    Server: "server", "ssh.server.software_version";
    /// Signature or notice name.
    AlertName: "signature", "alert.signature", "finding_info.title", "note";
    AlertCategory: "classification", "alert.category";
    AlertRuleId: "signature_id", "alert.signature_id", "finding_info.analytic.uid",
        "finding_info.uid";
    /// Severity on Suricata's scale, where 1 is worst. Derived from the normalized severity if the
    /// record has none.
    AlertSeverity: "alert.severity";
    /// OCSF severity of another product's alert, 1 to 5.
    SeverityId: "severity_id";
    /// OCSF caption of that severity, in any case.
    SeverityName: "severity";
    /// An alert's message, or else the whole record.
    Message: "message", "msg";
    Action: "action", "alert.action";
    FileName: "filename", "file.name", "fileinfo.filename";
    FileBytes: "seen_bytes", "file.size", "fileinfo.size";
    /// Protocol that carried the file.
    FileSource: "source";
    /// MD5 in hex.
    Md5: "md5", "fileinfo.md5";
    /// SHA-1 in hex.
    Sha1: "sha1", "fileinfo.sha1";
    /// SHA-256 in hex.
    Sha256: "sha256", "fileinfo.sha256";
    AnomalyName: "name", "anomaly.event";
    AnomalyDetail: "addl", "anomaly.layer";
    User: "user", "actor.user.name", "cs-username", "user.name", "username";
    /// The sensor's record ID.
    Uid: "uid", "conn_uids", "connection_info.uid", "flow_id", "metadata.correlation_uid";
    /// Short name of the event class.
    Class: "class", "class_name";
    ClassUid: "class_uid";
    Product: "product";
    /// The product's log name.
    LogService: "log", "_path", "event_type";
    SrcInternal: "src_internal";
    DstInternal: "dst_internal";
    /// Event time, in milliseconds.
    Time: "time", "@timestamp", "timestamp", "ts";
}

/// Names for which the record's own value takes precedence over the typed field, because it may
/// hold more or different data. Examples are a number beside its name, an unrecognized protocol,
/// the second of several hosts, or a field from an unknown product.
const RAW_FIRST: &[&str] = &[
    "auth_attempts",
    "conn_state",
    "conn_uids",
    "dst",
    "event_type",
    "log",
    "p",
    "product",
    "proto",
    "rcode",
    "resp_mime_types",
    "rx_hosts",
    "src",
    "time",
    "tx_hosts",
];

/// The name of [`Field::RawRecord`].
pub const RAW_RECORD: &str = "raw_record";

/// The name of [`Field::DecodedUri`].
const DECODED_URI: &str = "uri_decoded";

/// The name of [`Field::FailedAttempts`].
const FAILED_ATTEMPTS: &str = "failed_attempts";

/// The start of the names of [`Field::FortiGatePrefixed`].
pub(crate) const FORTIGATE_PREFIX: &str = "FTNTFGT";

/// The name of [`Field::LogHost`].
pub const LOG_HOST: &str = "log_host";

/// Returns the fields in which a product names the machine that logged an event, best first.
pub fn log_host_fields(product: &str) -> &'static [&'static str] {
    match product {
        "windows" => &["Computer", "ComputerName", "Hostname", "host.name"],
        // Syslog, the journal and auditd make that machine the destination. osquery has fields of
        // its own, and its destination may be a remote host.
        "linux" => &["syslog.host", "decorations.hostname", "hostIdentifier", "dst_ip"],
        "json" | "csv" => &["host.name", "hostname", "host"],
        _ => &["syslog.host", "host.name"],
    }
}

/// The meaning of a field name in a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Field {
    /// A windowed aggregate over recent events.
    Window(WindowField),
    /// A typed field. Falls back to the untyped field of that name if the event's class lacks it.
    Typed(TypedField),
    /// A typed field that may be lossy, so an untyped field of the same name takes precedence.
    RawFirst(TypedField),
    /// An untyped field.
    Untyped,
    /// The record as it was received.
    RawRecord,
    /// All strings in the event, one per line. The prefilter searches this for keywords.
    AllStrings,
    /// The machine that logged the event: an untyped field of this name, or else the first of the
    /// [`log_host_fields`] that the event has.
    LogHost,
    /// A request's path and query as the application reads them, unless the record has an untyped
    /// field of this name.
    DecodedUri,
    /// The failed logons for which a record stands, unless it has an untyped field of this name.
    /// It is 0 if another record reports the same attempt.
    FailedAttempts,
    /// A field under its name in FortiGate's CEF, from which that parser removes the prefix.
    FortiGatePrefixed,
}

impl Field {
    /// Resolves a field name. An unknown name is an untyped field.
    pub fn parse(path: &str) -> Self {
        if let Some(name) = path.strip_prefix(WINDOW_PREFIX) {
            return WindowField::parse(name).map_or(Self::Untyped, Self::Window);
        }
        match TypedField::parse(path) {
            None if path == RAW_RECORD => Self::RawRecord,
            None if path == LOG_HOST => Self::LogHost,
            None if path == DECODED_URI => Self::DecodedUri,
            None if path == FAILED_ATTEMPTS => Self::FailedAttempts,
            None if path.starts_with(FORTIGATE_PREFIX) => Self::FortiGatePrefixed,
            Some(typed) if RAW_FIRST.contains(&path) => Self::RawFirst(typed),
            Some(typed) => Self::Typed(typed),
            None => Self::Untyped,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn canonical_names_resolve() {
        for (i, &(typed, name)) in TypedField::CANONICAL.iter().enumerate() {
            assert_eq!(typed as usize, i);
            let field = Field::parse(name);
            assert!(field == Field::Typed(typed) || field == Field::RawFirst(typed), "{name}");
        }
    }

    #[test]
    fn aliases_resolve_to_same_field() {
        for name in ["id.orig_h", "src_ip", "src_endpoint.ip", "source.ip"] {
            assert_eq!(Field::parse(name), Field::Typed(TypedField::SrcHost));
        }
        assert_eq!(Field::parse("window.pair.count"), Field::Window(WindowField::PairCount));
        assert_eq!(Field::parse("window.nothing"), Field::Untyped);
        assert_eq!(Field::parse("CommandLine"), Field::Untyped);
    }
}
