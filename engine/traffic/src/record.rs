//! The generator's output: one typed record per log entry, tagged with its campaign. Records are
//! independent of any format; `writers` formats them.

use domain::entropy::Rng;
use domain::event::{ConnState, Protocol};
use domain::{Text, Timestamp};
use std::fmt;
use std::net::IpAddr;

/// A generated log record.
#[derive(Clone, Debug, PartialEq)]
pub struct TrafficRecord {
    /// The start time, on the sensor's clock.
    pub time: Timestamp,
    /// The campaign that caused the record, or `None` if it is benign. It indexes
    /// [`Traffic::labels`](super::Traffic::labels).
    pub campaign: Option<CampaignId>,
    pub body: RecordBody,
}

/// The index of a campaign in its scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CampaignId(pub u16);

/// The content of a record.
#[derive(Clone, Debug, PartialEq)]
pub enum RecordBody {
    Conn(Conn),
    Dns(Box<Dns>),
    Http(Box<Http>),
    Ssl(Box<Ssl>),
    Ssh(Box<Ssh>),
    Auth(Box<Auth>),
    Windows(Box<WindowsEvent>),
    Audit(Box<AuditEvent>),
}

impl RecordBody {
    /// Returns the connection that a network record belongs to.
    pub fn conn_id(&self) -> Option<&ConnId> {
        match self {
            Self::Conn(conn) => Some(&conn.id),
            Self::Dns(dns) => Some(&dns.id),
            Self::Http(http) => Some(&http.id),
            Self::Ssl(ssl) => Some(&ssl.id),
            Self::Ssh(ssh) => Some(&ssh.id),
            Self::Auth(_) | Self::Windows(_) | Self::Audit(_) => None,
        }
    }
}

/// A connection's unique ID, shared by all logs that refer to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Uid {
    pub high: u64,
    pub low: u32,
}

impl Uid {
    pub fn random(rng: &mut Rng) -> Self {
        Self { high: rng.next_u64(), low: rng.next_u64() as u32 }
    }
}

impl fmt::Display for Uid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut line = Vec::with_capacity(24);
        base62(&mut line, b'C', *self);
        f.write_str(&String::from_utf8_lossy(&line))
    }
}

/// Appends a connection or file ID as Zeek prints it: a letter followed by base-62 digits.
pub(crate) fn base62(line: &mut Vec<u8>, letter: u8, uid: Uid) {
    const DIGITS: &[u8; 62] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    line.push(letter);
    for mut part in [uid.high, u64::from(uid.low)] {
        while part > 0 {
            line.push(DIGITS[(part % 62) as usize]);
            part /= 62;
        }
    }
}

/// The endpoints and ID of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnId {
    pub uid: Uid,
    pub orig: IpAddr,
    /// The originator's port, or the ICMP type.
    pub orig_port: u16,
    pub resp: IpAddr,
    /// The responder's port, or the ICMP code.
    pub resp_port: u16,
    pub protocol: Protocol,
}

/// A connection as in Zeek's `conn.log`. `super::conn` builds these and keeps their fields
/// consistent.
#[derive(Clone, Debug, PartialEq)]
pub struct Conn {
    pub id: ConnId,
    /// The detected application protocol, if any.
    pub service: Option<&'static str>,
    /// Seconds from first to last packet; `None` for a single packet.
    pub duration: Option<f64>,
    /// Payload bytes of the originator; `None` for a lone SYN.
    pub orig_bytes: Option<u64>,
    /// Payload bytes of the responder; `None` for a lone SYN.
    pub resp_bytes: Option<u64>,
    pub state: ConnState,
    /// Zeek's `history` string. Empty for ICMP.
    pub history: Text,
    pub orig_packets: u64,
    /// Bytes sent by the originator, including IP headers.
    pub orig_ip_bytes: u64,
    pub resp_packets: u64,
    /// Bytes sent by the responder, including IP headers.
    pub resp_ip_bytes: u64,
}

/// A DNS transaction.
#[derive(Clone, Debug, PartialEq)]
pub struct Dns {
    pub id: ConnId,
    pub trans_id: u16,
    pub query: Text,
    pub qtype: QType,
    /// The response code, or `None` if there was no response.
    pub rcode: Option<RCode>,
    /// Response time, in seconds.
    pub rtt: Option<f64>,
    pub answers: Vec<Text>,
    /// TTL of the answers, in seconds.
    pub ttl: f64,
}

/// DNS record types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QType {
    A,
    Cname,
    Null,
    Ptr,
    Mx,
    Txt,
    Aaaa,
    Srv,
    Https,
}

impl QType {
    pub const fn number(self) -> u16 {
        match self {
            Self::A => 1,
            Self::Cname => 5,
            Self::Null => 10,
            Self::Ptr => 12,
            Self::Mx => 15,
            Self::Txt => 16,
            Self::Aaaa => 28,
            Self::Srv => 33,
            Self::Https => 65,
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::A => "A",
            Self::Cname => "CNAME",
            Self::Null => "NULL",
            Self::Mx => "MX",
            Self::Txt => "TXT",
            Self::Ptr => "PTR",
            Self::Aaaa => "AAAA",
            Self::Srv => "SRV",
            Self::Https => "HTTPS",
        }
    }
}

/// DNS response codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RCode {
    NoError,
    NxDomain,
}

impl RCode {
    pub const fn number(self) -> u8 {
        match self {
            Self::NoError => 0,
            Self::NxDomain => 3,
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::NoError => "NOERROR",
            Self::NxDomain => "NXDOMAIN",
        }
    }
}

/// An HTTP request and its response.
#[derive(Clone, Debug, PartialEq)]
pub struct Http {
    pub id: ConnId,
    /// Position in the connection, starting at 1.
    pub depth: u32,
    pub method: &'static str,
    /// The `Host` header.
    pub host: Text,
    /// Path and query.
    pub uri: String,
    pub referrer: Option<String>,
    pub user_agent: &'static str,
    /// Request body size, in bytes.
    pub request_bytes: u64,
    /// Response body size, in bytes.
    pub response_bytes: u64,
    pub status: u16,
    /// Media type of the response.
    pub mime: Option<&'static str>,
}

/// A TLS session.
#[derive(Clone, Debug, PartialEq)]
pub struct Ssl {
    pub id: ConnId,
    /// `TLSv12` or `TLSv13`.
    pub version: &'static str,
    pub cipher: &'static str,
    pub curve: &'static str,
    /// Server name indication; `None` when the client sent none.
    pub server_name: Option<Text>,
    pub resumed: bool,
    /// Whether the handshake completed.
    pub established: bool,
    /// The protocol negotiated by ALPN.
    pub next_protocol: Option<&'static str>,
    /// The chain's validation status, or `None` if the chain was encrypted or not sent.
    pub validation: Option<&'static str>,
    pub ja3: u128,
    pub ja3s: u128,
}

/// An SSH session.
#[derive(Clone, Debug, PartialEq)]
pub struct Ssh {
    pub id: ConnId,
    /// Whether authentication succeeded, or `None` if the sensor could not determine that.
    pub success: Option<bool>,
    pub attempts: u32,
    /// The client's banner.
    pub client: &'static str,
    /// The server's banner.
    pub server: &'static str,
    /// The server's host key fingerprint.
    pub host_key: u128,
}

/// A line of an authentication log.
#[derive(Clone, Debug, PartialEq)]
pub struct Auth {
    /// The logging machine.
    pub host: Text,
    /// The logging process.
    pub pid: u32,
    pub user: Text,
    pub event: AuthEvent,
}

/// The event in an authentication log line.
#[derive(Clone, Debug, PartialEq)]
pub enum AuthEvent {
    /// sshd rejected a password. Here and below, `invalid` means that the account does not exist.
    Failed { from: (IpAddr, u16), invalid: bool },
    /// PAM rejected a password.
    PamFailure { from: IpAddr, invalid: bool },
    /// sssd checked a password of a directory account, which `pam_unix` always rejects first.
    Sssd { from: IpAddr, accepted: bool },
    /// sshd received an unknown user name.
    InvalidUser { from: (IpAddr, u16) },
    /// sshd accepted a password, or the public key with this fingerprint.
    Accepted { from: (IpAddr, u16), key: Option<u128> },
    /// The password has expired.
    Expired,
    /// The client disconnected before authenticating.
    Closed { from: (IpAddr, u16), invalid: bool },
    /// `sshd`, `sudo` or `cron` opened a session.
    Opened { program: &'static str, uid: u32 },
    /// `sshd`, `sudo` or `cron` closed a session.
    Ended { program: &'static str },
    /// A command was run with `sudo`.
    Sudo { command: &'static str },
}

/// A record of a Windows event log.
#[derive(Clone, Debug, PartialEq)]
pub struct WindowsEvent {
    /// The logging machine's FQDN.
    pub computer: Text,
    /// The event log, such as `Security`.
    pub channel: &'static str,
    pub provider: &'static str,
    pub id: u16,
    pub data: Vec<(&'static str, String)>,
}

/// A Linux audit event: one or more records that share a serial number.
#[derive(Clone, Debug, PartialEq)]
pub struct AuditEvent {
    /// The logging machine.
    pub host: Text,
    /// The type of each record, such as `SYSCALL`, and its fields as text.
    pub lines: Vec<(&'static str, String)>,
}
