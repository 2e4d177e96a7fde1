//! The class-specific fields of events: one struct per class, and the enums they use.
//!
//! A field is optional if a sensor may omit it. These types are independent of any log format.

use crate::Text;
use serde::{Deserialize, Serialize};
use strum::VariantArray;

/// Transport protocol.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Protocol {
    Tcp,
    Udp,
    /// ICMP (1) or ICMPv6 (58).
    Icmp,
    /// Unknown or another protocol.
    #[default]
    Other,
}

impl Protocol {
    /// Returns the lowercase name used by Zeek and Sigma.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Tcp => "tcp",
            Self::Udp => "udp",
            Self::Icmp => "icmp",
            Self::Other => "unknown_transport",
        }
    }

    /// Parses a case-insensitive name or a protocol number. Unknown values become `Other`.
    pub fn parse(text: &str) -> Self {
        let is = |name: &str| text.eq_ignore_ascii_case(name);
        if is("tcp") || text == "6" {
            Self::Tcp
        } else if is("udp") || text == "17" {
            Self::Udp
        } else if is("icmp") || is("ipv6-icmp") || is("icmpv6") || text == "1" || text == "58" {
            Self::Icmp
        } else {
            Self::Other
        }
    }
}

/// The state of a connection, as one of Zeek's thirteen `conn_state` values.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    VariantArray,
)]
#[repr(u8)]
pub enum ConnState {
    /// Attempt seen, no reply.
    S0,
    /// Established, not terminated.
    S1,
    /// Established, close attempt by originator.
    S2,
    /// Established, close attempt by responder.
    S3,
    /// Normal establishment and termination.
    SF,
    /// Attempt rejected.
    REJ,
    /// Established, originator aborted.
    RSTO,
    /// Responder aborted.
    RSTR,
    /// Originator sent SYN then RST, no SYN-ACK seen.
    RSTOS0,
    /// Responder sent SYN-ACK then RST, no SYN seen.
    RSTRH,
    /// Originator sent SYN then FIN: half open.
    SH,
    /// Responder sent SYN-ACK then FIN, no SYN seen.
    SHR,
    /// No SYN seen, midstream traffic, or unknown.
    #[default]
    OTH,
}

impl ConnState {
    /// All states, in discriminant order.
    pub const ALL: [Self; 13] = crate::variants();

    pub const fn name(self) -> &'static str {
        match self {
            Self::S0 => "S0",
            Self::S1 => "S1",
            Self::S2 => "S2",
            Self::S3 => "S3",
            Self::SF => "SF",
            Self::REJ => "REJ",
            Self::RSTO => "RSTO",
            Self::RSTR => "RSTR",
            Self::RSTOS0 => "RSTOS0",
            Self::RSTRH => "RSTRH",
            Self::SH => "SH",
            Self::SHR => "SHR",
            Self::OTH => "OTH",
        }
    }

    #[inline]
    pub fn parse(text: &str) -> Option<Self> {
        // Comparing bytes in place is faster than calling `memcmp` on names this short.
        let is_named = |state: &Self| state.name().bytes().eq(text.bytes());
        Self::ALL.into_iter().find(is_named)
    }

    /// Returns whether the attempt was unanswered, rejected or aborted before it was established.
    pub const fn is_failed(self) -> bool {
        matches!(self, Self::S0 | Self::REJ | Self::RSTOS0 | Self::RSTRH | Self::SH | Self::SHR)
    }
}

/// A bidirectional network flow. The `orig` side initiated it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Flow {
    pub protocol: Protocol,
    /// The application protocol detected by the sensor (`dns`, `ssl`, `http`).
    pub service: Option<Text>,
    pub state: ConnState,
    /// Seconds from first to last packet.
    pub duration: Option<f64>,
    /// Payload bytes from the originator.
    pub orig_bytes: Option<u64>,
    /// Payload bytes from the responder.
    pub resp_bytes: Option<u64>,
    pub orig_packets: Option<u64>,
    pub resp_packets: Option<u64>,
    /// Bytes on the wire (with IP headers) from the originator.
    pub orig_ip_bytes: Option<u64>,
    /// Bytes on the wire (with IP headers) from the responder.
    pub resp_ip_bytes: Option<u64>,
    pub missed_bytes: Option<u64>,
    /// Zeek's history letters.
    pub history: Option<Text>,
    pub local_orig: Option<bool>,
    pub local_resp: Option<bool>,
}

impl Flow {
    /// Returns whether the sensor missed one side of a working TCP connection, whose state then
    /// looks like a failure. Checksum offloading and asymmetric routes cause that.
    pub fn is_one_sided(&self) -> bool {
        // A bad checksum or data shows that the sensor missed packets, since a failed attempt
        // carries no data. Zeek writes these as C and D, in lower case for the responder.
        let is_hidden = |history: &str| history.contains(['c', 'C', 'D', 'd']);
        self.state.is_failed()
            && self.protocol == Protocol::Tcp
            && self.history.as_deref().is_some_and(is_hidden)
    }

    /// Returns whether this is an attempt that failed.
    pub fn is_failed(&self) -> bool {
        self.state.is_failed() && !self.is_one_sided()
    }

    /// Returns whether this is an unanswered TCP packet without a handshake or data, as in an ACK,
    /// FIN or null scan. A server's keep-alive looks the same, except for its ports.
    pub fn is_lone_probe(&self) -> bool {
        self.state == ConnState::OTH
            && self.protocol == Protocol::Tcp
            && matches!((self.orig_packets, self.resp_packets), (Some(1 | 2), Some(0) | None))
            && self.has_only_bare_packets()
    }

    /// Returns whether the originator sent only ACKs, which are `A` in Zeek's history, or no more
    /// than the headers of a packet.
    fn has_only_bare_packets(&self) -> bool {
        const MAX_BARE_BYTES: u64 = 60;

        match self.history.as_deref() {
            Some(history) => matches!(history, "A" | "AA"),
            // A packet without flags leaves no history. The record must then count the replies,
            // because one that covers a single direction does not show that none came.
            None => {
                self.resp_packets.is_some() && self.sent().is_none_or(|sent| sent <= MAX_BARE_BYTES)
            }
        }
    }

    /// Returns the bytes sent by the originator: payload bytes, or wire bytes for sensors that
    /// report only those, such as Suricata and routers.
    pub fn sent(&self) -> Option<u64> {
        self.orig_bytes.or(self.orig_ip_bytes)
    }

    /// Like [`Self::sent`], but for the responder.
    pub fn received(&self) -> Option<u64> {
        self.resp_bytes.or(self.resp_ip_bytes)
    }
}

/// An HTTP request and its response.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Http {
    /// `GET`, `POST`, ...
    pub method: Option<Text>,
    pub host: Option<Text>,
    /// Path and query.
    pub uri: Option<Text>,
    pub referrer: Option<Text>,
    pub user_agent: Option<Text>,
    pub status: Option<u16>,
    pub request_bytes: Option<u64>,
    pub response_bytes: Option<u64>,
    /// The media type of the response.
    pub mime: Option<Text>,
}

/// A DNS query and its response.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Dns {
    pub query: Option<Text>,
    /// Record type (`A`, `TXT`).
    pub qtype: Option<Text>,
    /// Response code (`NOERROR`, `NXDOMAIN`).
    pub rcode: Option<Text>,
    pub answers: Vec<Text>,
    /// Seconds from query to response.
    pub rtt: Option<f64>,
    pub rejected: Option<bool>,
}

/// A TLS session.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tls {
    /// `TLSv12`, `TLS 1.3`, ...
    pub version: Option<Text>,
    pub cipher: Option<Text>,
    /// Server name indication.
    pub server_name: Option<Text>,
    pub established: Option<bool>,
    pub resumed: Option<bool>,
    /// JA3 of the client.
    pub ja3: Option<Text>,
    pub subject: Option<Text>,
    pub issuer: Option<Text>,
    /// The result of chain validation: `ok` or OpenSSL's error message.
    pub validation: Option<Text>,
}

/// The result of an authentication attempt.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum AuthOutcome {
    Success,
    Failure,
    #[default]
    Unknown,
}

impl AuthOutcome {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Success => "success",
            Self::Failure => "failure",
            Self::Unknown => "unknown",
        }
    }
}

/// The kind of an authentication event.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum AuthActivity {
    #[default]
    Logon,
    Logoff,
    /// An account switch (su, sudo).
    Switch,
}

impl AuthActivity {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Logon => "logon",
            Self::Logoff => "logoff",
            Self::Switch => "switch",
        }
    }
}

/// A logon, logoff or account switch.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Authentication {
    pub activity: AuthActivity,
    pub outcome: AuthOutcome,
    /// The authenticating service (`sshd`, `su`, `ftpd`, `kerberos`).
    pub service: Option<Text>,
    /// `password`, `publickey`, ...
    pub method: Option<Text>,
    pub invalid_user: bool,
    /// The number of attempts that this record represents, at least 1.
    pub attempts: u32,
    /// Client software.
    pub client: Option<Text>,
    /// Server software.
    pub server: Option<Text>,
}

impl Authentication {
    /// Returns whether a scheduler opened the session. Such a session is not evidence of activity
    /// by the account's owner.
    pub fn is_scheduled(&self) -> bool {
        matches!(self.service.as_deref(), Some("cron" | "crond" | "anacron" | "atd"))
    }
}

/// An alert from another product.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ExternalAlert {
    /// Signature or notice name.
    pub name: Text,
    pub category: Option<Text>,
    pub rule_id: Option<Text>,
    /// The product's severity, mapped to Watchfire's scale.
    pub severity: crate::Severity,
    pub message: Option<Text>,
    /// The action that the product took (`allowed`, `blocked`).
    pub action: Option<Text>,
}

/// A file observed on the network.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NetworkFile {
    pub mime: Option<Text>,
    pub name: Option<Text>,
    /// Bytes seen.
    pub bytes: Option<u64>,
    /// The protocol that carried the file.
    pub source: Option<Text>,
    /// MD5 in hex.
    pub md5: Option<Text>,
    /// SHA-1 in hex.
    pub sha1: Option<Text>,
    /// SHA-256 in hex.
    pub sha256: Option<Text>,
}

/// A protocol violation or anomaly.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ProtocolAnomaly {
    /// The anomaly's name (Zeek `weird`, Suricata `anomaly.event`).
    pub name: Text,
    pub detail: Option<Text>,
}
