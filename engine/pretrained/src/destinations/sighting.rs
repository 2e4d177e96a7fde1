//! Reads what one event shows about a destination, from any kind of network or host log.

use super::lookup::Lookup;
use super::traits::{Trait, Traits};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{Flow, Http, Protocol, Tls, Value, file_name};
use domain::{Body, Event, Host};
use std::net::IpAddr;

/// The TCP ports of widely used services.
const COMMON_PORTS: [u16; 29] = [
    20, 21, 22, 25, 43, 80, 110, 143, 389, 443, 465, 554, 587, 636, 993, 995, 1_194, 1_883, 1_935,
    3_478, 5_060, 5_061, 5_222, 5_223, 5_228, 7_680, 8_080, 8_443, 8_883,
];

/// DNS, and DNS over TLS. A resolver is always contacted by its address.
const RESOLVER_PORTS: [u16; 2] = [53, 853];

/// Public resolvers that also answer over HTTPS, and the service that Azure's machines poll.
const WELL_KNOWN_ADDRESSES: [[u8; 4]; 9] = [
    [1, 0, 0, 1],
    [1, 1, 1, 1],
    [8, 8, 4, 4],
    [8, 8, 8, 8],
    [9, 9, 9, 9],
    [149, 112, 112, 112],
    [168, 63, 129, 16],
    [208, 67, 220, 220],
    [208, 67, 222, 222],
];

const SMB_PORT: u16 = 445;

const TCP_SYN: u8 = 0x02;

/// SSH, SMB, Remote Desktop and WinRM.
const ADMINISTRATION_PORTS: [u16; 5] = [22, SMB_PORT, 3_389, 5_985, 5_986];

/// Parts of the user agents of scripts and HTTP libraries, in lower case.
const SCRIPTED_AGENTS: [&str; 12] = [
    "autoit",
    "certutil",
    "curl/",
    "davclnt",
    "go-http-client",
    "indy library",
    "libwww",
    "powershell",
    "python",
    "webdav-miniredir",
    "wget/",
    "winhttp",
];

/// Windows downloads its updates from cache servers that it knows only by address.
const UPDATE_AGENT: &str = "Microsoft-Delivery-Optimization";

/// The extensions of files that are plainly not programs.
const DOCUMENT_EXTENSIONS: [&str; 14] = [
    "bmp", "css", "doc", "gif", "htm", "html", "ico", "jpeg", "jpg", "js", "mp3", "pdf", "png",
    "txt",
];

/// Programs that run scripts or other people's code, or that have no use for the network.
const SCRIPT_HOSTS: [&str; 18] = [
    "bash",
    "certutil.exe",
    "cmd.exe",
    "cscript.exe",
    "installutil.exe",
    "msbuild.exe",
    "mshta.exe",
    "nc",
    "ncat",
    "notepad.exe",
    "powershell.exe",
    "pwsh.exe",
    "regasm.exe",
    "regsvcs.exe",
    "regsvr32.exe",
    "rundll32.exe",
    "sh",
    "wscript.exe",
];

const TEMPORARY_DIRECTORIES: [&str; 5] =
    [r"\temp\", r"\users\public\", r"\downloads\", "/tmp/", "/dev/shm/"];

/// Browsers may encrypt their lookups, and they call the peers of a conference by address.
const BROWSERS: [&str; 5] = ["brave.exe", "chrome.exe", "firefox.exe", "msedge.exe", "opera.exe"];

pub(super) enum Sighting {
    Lookup(Lookup),
    /// A certificate or program, by the hash of its ID, that gives its destination a trait.
    Object(u64, Trait),
    Connection(Connection),
}

/// A TCP connection from an internal host, or a request or handshake in one.
#[derive(Clone, Copy)]
pub(super) struct Connection {
    /// The hash of the host.
    pub client: u64,
    pub address: IpAddr,
    pub port: u16,
    pub is_internal: bool,
    pub traits: Traits,
    /// Whether the client has named the server, or is a program that needs no lookup.
    pub is_named: bool,
    /// The bytes sent and received, if the event is a whole flow.
    pub bytes: Option<(u64, u64)>,
    /// The time by which the connection may have begun before its event, in seconds.
    pub age_secs: f64,
    /// The hash of the ID of the server's certificate, or of the file that it sent.
    pub object: Option<u64>,
}

impl Sighting {
    #[inline]
    pub fn of(event: &Event) -> Option<Self> {
        let connection = match &event.body {
            Body::Dns(dns) => return Lookup::of_dns(event, dns).map(Self::Lookup),
            Body::Flow(flow) if is_established(event, flow) => {
                let bytes = (flow.sent().unwrap_or(0), flow.received().unwrap_or(0));
                // Firewalls log a connection when it ends.
                let age_secs = flow.duration.filter(|_| !is_from_sensor(event)).unwrap_or(0.0);
                Connection { bytes: Some(bytes), age_secs, ..Connection::of(event)? }
            }
            Body::Http(http) if !event.is_from_access_log() => {
                Connection::of(event)?.with_request(event, http)
            }
            Body::Tls(tls) => Connection::of(event)?.with_handshake(event, tls),
            Body::Generic => return Self::of_record(event),
            _ => return None,
        };
        Some(Self::Connection(connection))
    }

    /// Reads Zeek's `x509` and `pe` logs, dnsmasq's replies, and host logs with Sysmon's fields.
    fn of_record(event: &Event) -> Option<Self> {
        match event.origin.service.as_str() {
            "x509" => {
                let name = |names: [&str; 2]| names.into_iter().find_map(|name| text(event, name));
                let subject = name(["certificate.subject", "certificate_subject"])?;
                let issuer = name(["certificate.issuer", "certificate_issuer"])?;
                let id = object_id(name(["fingerprint", "id"])?);
                (subject == issuer).then_some(Self::Object(id, Trait::SelfSigned))
            }
            "pe" => {
                let id = object_id(text(event, "id")?);
                let is_unsigned = flag(event, "has_cert_table") == Some(false);
                is_unsigned.then_some(Self::Object(id, Trait::UnsignedProgram))
            }
            "sysmon" | "linux-sysmon" | "defender-xdr" | "falcon" if event.src.is_none() => {
                Some(Self::Lookup(Lookup::of_host_log(text(event, "QueryResults")?)))
            }
            "query" => Lookup::of_dnsmasq_reply(event).map(Self::Lookup),
            "sysmon" | "linux-sysmon" | "defender-xdr" | "falcon" => {
                let is_tcp = text(event, "Protocol")?.eq_ignore_ascii_case("tcp");
                let connection = Connection::of(event).filter(|_| is_tcp)?;
                let program = text(event, "Image")?;
                flag(event, "Initiated")?.then(|| Self::Connection(connection.by(program)))
            }
            _ => None,
        }
    }
}

/// Returns whether a flow was answered, and began within the log. The lookup for one that began
/// earlier is missing.
fn is_established(event: &Event, flow: &Flow) -> bool {
    // Zeek's history has an `S` for the client's SYN, and Suricata logs the flags in hexadecimal.
    let has_syn = || match &flow.history {
        Some(history) => history.contains('S'),
        None => text(event, "tcp.tcp_flags_ts")
            .and_then(|flags| u8::from_str_radix(flags, 16).ok())
            .is_none_or(|flags| flags & TCP_SYN != 0),
    };
    flow.protocol == Protocol::Tcp && !flow.is_failed() && flow.received() != Some(0) && has_syn()
}

impl Connection {
    fn of(event: &Event) -> Option<Self> {
        let src = event.src.as_ref()?;
        let dst = event.dst.as_ref()?;
        let (Host::Ip(address), Some(port)) = (&dst.host, dst.port) else { return None };

        // Routers and firewalls sometimes log a server's replies as a connection.
        let is_common = |port| COMMON_PORTS.contains(&port);
        let is_reply = src.port.is_some_and(|own| own < 1_024 || is_common(own) && port >= 1_024);
        if is_reply || !event.is_src_internal() || RESOLVER_PORTS.contains(&port) {
            return None;
        }
        let is_internal = event.is_dst_internal();
        if is_internal && (!ADMINISTRATION_PORTS.contains(&port) || dst.host.is_loopback()) {
            return None;
        }

        let is_well_known = |known: &[u8; 4]| IpAddr::from(*known) == *address;
        let mut traits = Traits::default();
        traits.add_if(Trait::UncommonPort, !is_common(port));
        Some(Self {
            client: src.host.hash64(),
            address: *address,
            port,
            is_internal,
            traits,
            is_named: WELL_KNOWN_ADDRESSES.iter().any(is_well_known),
            bytes: None,
            age_secs: 0.0,
            object: None,
        })
    }

    fn with_request(mut self, event: &Event, http: &Http) -> Self {
        // Without a method, the sensor has seen only the response.
        let Some(method) = http.method.as_deref() else { return self };
        let agent = http.user_agent.as_deref();
        let has_name = has_server_name(event);
        self.is_named |= has_name || agent.is_some_and(|agent| agent.starts_with(UPDATE_AGENT));

        let is_complete = is_from_sensor(event);
        let is_post = matches!(method, "POST" | "PUT") && http.referrer.is_none();
        let is_scripted = agent.map_or(is_complete, |agent| contains_any(agent, &SCRIPTED_AGENTS));
        self.traits.add_if(Trait::NoServerName, !has_name && (is_complete || http.host.is_some()));
        self.traits.add_if(Trait::ScriptedClient, is_scripted);
        self.traits.add_if(Trait::PostWithoutReferrer, is_post && is_complete);

        if http.mime.as_deref() == Some("application/x-dosexec") {
            let is_disguised = is_document(http.uri.as_deref().unwrap_or_default());
            self.traits.add_if(Trait::DisguisedProgram, is_disguised);
            self.object = text(event, "resp_fuids").map(object_id);
        }
        self
    }

    fn with_handshake(mut self, event: &Event, tls: &Tls) -> Self {
        let has_name = has_server_name(event);
        self.is_named |= has_name;

        // In Zeek's history, `C` is the client's hello, which carries the name.
        let has_hello = match text(event, "ssl_history") {
            Some(history) => history.contains('C'),
            None => tls.established != Some(false),
        };
        let is_self_signed = tls.subject.is_some() && tls.subject == tls.issuer;
        self.traits.add_if(Trait::NoServerName, !has_name && has_hello && is_from_sensor(event));
        self.traits.add_if(Trait::SelfSigned, is_self_signed);

        let chain = text(event, "cert_chain_fps").or_else(|| text(event, "cert_chain_fuids"));
        self.object = chain.map(object_id);
        self
    }

    /// Adds the traits of the `program` that has opened the connection.
    fn by(mut self, program: &str) -> Self {
        let name = file_name(program);
        let is_one_of = |names: &[&str]| names.iter().any(|known| known.eq_ignore_ascii_case(name));
        let is_temporary = contains_any(program, &TEMPORARY_DIRECTORIES);

        self.is_named |= is_one_of(&BROWSERS) && !is_temporary;
        self.traits.add_if(Trait::UnusualProcess, is_temporary || is_one_of(&SCRIPT_HOSTS));
        self
    }

    /// Returns the key under which the server's hosts are counted. Many hosts use the file shares
    /// of a server that few log on to, so each other port of an internal one has its own key.
    pub fn server(&self) -> u64 {
        let address = address_key(self.address);
        if self.is_internal && self.port != SMB_PORT {
            return mix64(address ^ u64::from(self.port));
        }
        address
    }

    /// Returns the key of the host's traffic to this address and port.
    pub fn contact(&self) -> u64 {
        mix64(mix64(self.client ^ u64::from(self.port)) ^ address_key(self.address))
    }

    /// Returns a hash of the port and of the network, in which a provider moves its service. An
    /// internal host stands for itself.
    pub fn service(&self) -> u64 {
        let network = match self.address {
            _ if self.is_internal => address_key(self.address),
            IpAddr::V4(v4) => hash_bytes(&v4.octets()[..3]),
            IpAddr::V6(v6) => hash_bytes(&v6.octets()[..6]),
        };
        mix64(network ^ u64::from(self.port))
    }
}

pub(super) fn address_key(address: IpAddr) -> u64 {
    Host::Ip(address.to_canonical()).hash64()
}

fn object_id(id: &str) -> u64 {
    mix64(hash_bytes(id.as_bytes()))
}

/// Returns a field, or the first element of a list.
fn text<'e>(event: &'e Event, name: &str) -> Option<&'e str> {
    match event.extra(name)? {
        Value::List(values) => values.first()?.as_str(),
        value => value.as_str(),
    }
}

fn flag(event: &Event, name: &str) -> Option<bool> {
    match event.extra(name)? {
        Value::Bool(flag) => Some(*flag),
        value => Some(value.as_str()?.eq_ignore_ascii_case("true")),
    }
}

/// Returns whether the log has every header that was on the wire. Firewalls log only some.
fn is_from_sensor(event: &Event) -> bool {
    matches!(event.origin.product.as_str(), "zeek" | "suricata")
}

fn has_server_name(event: &Event) -> bool {
    let is_address = |name: &str| name.starts_with('[') || name.parse::<IpAddr>().is_ok();
    event.server_name().is_some_and(|name| !name.is_empty() && !is_address(name))
}

/// Returns whether `text` contains one of the lower-case `parts`, in any case.
fn contains_any(text: &str, parts: &[&str]) -> bool {
    let text = text.to_ascii_lowercase();
    parts.iter().any(|part| text.contains(part))
}

fn is_document(uri: &str) -> bool {
    let path = uri.split_once('?').map_or(uri, |(path, _)| path);
    file_name(path).rsplit_once('.').is_some_and(|(_, extension)| {
        DOCUMENT_EXTENSIONS.iter().any(|known| known.eq_ignore_ascii_case(extension))
    })
}
