//! Resolves field names from the common schemas to an event's typed fields.
//!
//! Zeek, Suricata EVE, OCSF, ECS and Sigma's generic taxonomies use different names for the same
//! data, and a rule may use any of them. Names are resolved once, at load time ([`Field::parse`]).
//! Other names are looked up in the event's untyped fields. Value lookup is in `event_view`.

use super::field_names::{NAMES, RAW_FIRST};
use crate::window_fields::{WINDOW_PREFIX, WindowField};

/// A typed field of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum TypedField {
    /// The source's address or name.
    SrcHost,
    SrcPort,
    /// The destination's address or name.
    DstHost,
    DstPort,
    /// Transport protocol, lower case.
    Protocol,
    /// Application protocol of a flow, or the service that authenticated.
    Service,
    /// Zeek's connection state.
    ConnState,
    /// Flow duration in seconds.
    Duration,
    /// Payload bytes from the originator.
    OrigBytes,
    /// Payload bytes from the responder.
    RespBytes,
    /// Packets from the originator.
    OrigPackets,
    /// Packets from the responder.
    RespPackets,
    /// Wire bytes from the originator.
    OrigIpBytes,
    /// Wire bytes from the responder.
    RespIpBytes,
    /// Bytes missed by the sensor.
    MissedBytes,
    /// Zeek's history letters.
    History,
    /// Whether the sensor considers the originator local.
    LocalOrig,
    /// Whether the sensor considers the responder local.
    LocalResp,
    /// The queried DNS name.
    Query,
    QueryType,
    /// DNS response code.
    ResponseCode,
    /// List of DNS answers.
    Answers,
    /// DNS round-trip time in seconds.
    RoundTrip,
    /// Whether the DNS server rejected the query.
    Rejected,
    Method,
    /// HTTP host header.
    HttpHost,
    /// HTTP path and query.
    Uri,
    /// HTTP path before the question mark.
    UriStem,
    /// HTTP query after the question mark.
    UriQuery,
    Referrer,
    UserAgent,
    HttpStatus,
    /// HTTP request body size in bytes.
    RequestBytes,
    /// HTTP response body size in bytes.
    ResponseBytes,
    /// Media type of an HTTP response or a file.
    Mime,
    TlsVersion,
    Cipher,
    ServerName,
    Established,
    Resumed,
    /// The client's JA3 fingerprint.
    Ja3,
    Subject,
    Issuer,
    /// Result of certificate chain validation.
    Validation,
    /// Whether authentication succeeded. Absent if the outcome is unknown.
    AuthSuccess,
    /// Authentication outcome: `success` or `failure`.
    Status,
    /// Authentication method.
    AuthMethod,
    /// Whether the account does not exist.
    InvalidUser,
    /// Number of attempts that the record represents.
    Attempts,
    /// `logon`, `logoff` or `switch`.
    Activity,
    Client,
    Server,
    /// Signature or notice name.
    AlertName,
    /// Classification of another product's alert.
    AlertCategory,
    AlertRuleId,
    /// Severity on Suricata's scale, where 1 is worst. Derived from the normalized severity if the
    /// record has none.
    AlertSeverity,
    /// OCSF severity of another product's alert, 1 to 5.
    SeverityId,
    /// OCSF caption of that severity, in any case.
    SeverityName,
    /// An alert's message, or else the whole record.
    Message,
    /// The action that the product took.
    Action,
    FileName,
    /// File size in bytes.
    FileBytes,
    /// Protocol that carried the file.
    FileSource,
    /// MD5 in hex.
    Md5,
    /// SHA-1 in hex.
    Sha1,
    /// SHA-256 in hex.
    Sha256,
    /// Name of a protocol anomaly.
    AnomalyName,
    /// Details of a protocol anomaly.
    AnomalyDetail,
    /// The account.
    User,
    /// The sensor's record ID.
    Uid,
    /// Short name of the event class.
    Class,
    /// OCSF class number.
    ClassUid,
    /// Product that wrote the record.
    Product,
    /// The product's log name.
    LogService,
    /// Whether the source is an internal host.
    SrcInternal,
    /// Whether the destination is an internal host.
    DstInternal,
    /// Event time, in milliseconds.
    Time,
}

impl TypedField {
    /// Every field with its canonical name, which is used when an event is serialized.
    pub const CANONICAL: &[(Self, &str)] = &[
        (Self::SrcHost, "src_ip"),
        (Self::SrcPort, "src_port"),
        (Self::DstHost, "dst_ip"),
        (Self::DstPort, "dst_port"),
        (Self::Protocol, "proto"),
        (Self::Service, "service"),
        (Self::ConnState, "conn_state"),
        (Self::Duration, "duration"),
        (Self::OrigBytes, "orig_bytes"),
        (Self::RespBytes, "resp_bytes"),
        (Self::OrigPackets, "orig_pkts"),
        (Self::RespPackets, "resp_pkts"),
        (Self::OrigIpBytes, "orig_ip_bytes"),
        (Self::RespIpBytes, "resp_ip_bytes"),
        (Self::MissedBytes, "missed_bytes"),
        (Self::History, "history"),
        (Self::LocalOrig, "local_orig"),
        (Self::LocalResp, "local_resp"),
        (Self::Query, "query"),
        (Self::QueryType, "qtype_name"),
        (Self::ResponseCode, "rcode_name"),
        (Self::Answers, "answers"),
        (Self::RoundTrip, "rtt"),
        (Self::Rejected, "rejected"),
        (Self::Method, "method"),
        (Self::HttpHost, "host"),
        (Self::Uri, "uri"),
        (Self::UriStem, "cs-uri-stem"),
        (Self::UriQuery, "c-uri-query"),
        (Self::Referrer, "referrer"),
        (Self::UserAgent, "user_agent"),
        (Self::HttpStatus, "status_code"),
        (Self::RequestBytes, "request_body_len"),
        (Self::ResponseBytes, "response_body_len"),
        (Self::Mime, "mime_type"),
        (Self::TlsVersion, "version"),
        (Self::Cipher, "cipher"),
        (Self::ServerName, "server_name"),
        (Self::Established, "established"),
        (Self::Resumed, "resumed"),
        (Self::Ja3, "ja3"),
        (Self::Subject, "subject"),
        (Self::Issuer, "issuer"),
        (Self::Validation, "validation_status"),
        (Self::AuthSuccess, "auth_success"),
        (Self::Status, "status"),
        (Self::AuthMethod, "auth_method"),
        (Self::InvalidUser, "invalid_user"),
        (Self::Attempts, "auth_attempts"),
        (Self::Activity, "activity"),
        (Self::Client, "client"),
        (Self::Server, "server"),
        (Self::AlertName, "signature"),
        (Self::AlertCategory, "classification"),
        (Self::AlertRuleId, "signature_id"),
        (Self::AlertSeverity, "alert.severity"),
        (Self::SeverityId, "severity_id"),
        (Self::SeverityName, "severity"),
        (Self::Message, "message"),
        (Self::Action, "action"),
        (Self::FileName, "filename"),
        (Self::FileBytes, "seen_bytes"),
        (Self::FileSource, "source"),
        (Self::Md5, "md5"),
        (Self::Sha1, "sha1"),
        (Self::Sha256, "sha256"),
        (Self::AnomalyName, "name"),
        (Self::AnomalyDetail, "addl"),
        (Self::User, "user"),
        (Self::Uid, "uid"),
        (Self::Class, "class"),
        (Self::ClassUid, "class_uid"),
        (Self::Product, "product"),
        (Self::LogService, "log"),
        (Self::SrcInternal, "src_internal"),
        (Self::DstInternal, "dst_internal"),
        (Self::Time, "time"),
    ];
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
    /// All strings in the event, one per line. The prefilter searches this for keywords.
    AllStrings,
}

impl Field {
    /// Resolves a field name. An unknown name is an untyped field.
    pub fn parse(path: &str) -> Self {
        if let Some(name) = path.strip_prefix(WINDOW_PREFIX) {
            return WindowField::parse(name).map_or(Self::Untyped, Self::Window);
        }
        match NAMES.binary_search_by(|(name, _)| (*name).cmp(path)) {
            Ok(i) if RAW_FIRST.contains(&path) => Self::RawFirst(NAMES[i].1),
            Ok(i) => Self::Typed(NAMES[i].1),
            Err(_) => Self::Untyped,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_sorted_and_canonical_names_resolve() {
        assert!(NAMES.is_sorted_by(|a, b| a.0 < b.0));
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
