//! SSRF protection: validates the destination of outbound requests. Adding a channel must not give
//! access to internal services through a node without an explicit opt-in.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use ureq::http::Uri;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddressClass {
    Public,
    /// Loopback or private. Allowed only if the channel opts in.
    Internal,
    /// Unroutable, link-local or a cloud metadata service. Never allowed.
    Forbidden,
}

/// Cloud metadata services outside the link-local range: Alibaba, Azure, Oracle and AWS.
const METADATA: [IpAddr; 4] = [
    IpAddr::V4(Ipv4Addr::new(100, 100, 100, 200)),
    IpAddr::V4(Ipv4Addr::new(168, 63, 129, 16)),
    IpAddr::V4(Ipv4Addr::new(192, 0, 0, 192)),
    IpAddr::V6(Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254)),
];

// IPv6 addresses with these prefixes embed an IPv4 address, and get the class of that address.
const NAT64_PREFIX: [u16; 6] = [0x64, 0xff9b, 0, 0, 0, 0];
const IPV4_COMPATIBLE_PREFIX: [u16; 6] = [0; 6];
const SIX_TO_FOUR_PREFIX: u16 = 0x2002;

pub fn classify(address: IpAddr) -> AddressClass {
    let address = address.to_canonical();
    if METADATA.contains(&address) {
        return AddressClass::Forbidden;
    }
    match address {
        IpAddr::V4(v4) => classify_v4(v4),
        IpAddr::V6(v6) => classify_v6(v6),
    }
}

fn classify_v4(v4: Ipv4Addr) -> AddressClass {
    let [first, second, ..] = v4.octets();
    let is_carrier_grade_nat = first == 100 && (64..128).contains(&second);

    if first == 0 || v4.is_link_local() || v4.is_multicast() || v4.is_broadcast() {
        AddressClass::Forbidden
    } else if v4.is_loopback() || v4.is_private() || is_carrier_grade_nat {
        AddressClass::Internal
    } else {
        AddressClass::Public
    }
}

fn classify_v6(v6: Ipv6Addr) -> AddressClass {
    let parts = v6.segments();
    if v6.is_loopback() || v6.is_unique_local() {
        AddressClass::Internal
    } else if v6.is_unspecified() || v6.is_unicast_link_local() || v6.is_multicast() {
        AddressClass::Forbidden
    } else if parts[..6] == NAT64_PREFIX || parts[..6] == IPV4_COMPATIBLE_PREFIX {
        classify_embedded_v4(parts[6], parts[7])
    } else if parts[0] == SIX_TO_FOUR_PREFIX {
        classify_embedded_v4(parts[1], parts[2])
    } else {
        AddressClass::Public
    }
}

/// Classifies the IPv4 address that two segments of an IPv6 address hold.
fn classify_embedded_v4(high: u16, low: u16) -> AddressClass {
    let bits = (u32::from(high) << 16) | u32::from(low);
    classify(IpAddr::V4(Ipv4Addr::from_bits(bits)))
}

/// The reason why a destination is refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EgressError {
    #[error(
        "{address} is not an allowed destination: unroutable, link-local and cloud metadata \
         addresses are always blocked"
    )]
    Forbidden { address: IpAddr },
    #[error(
        "{address} is a loopback or private address: pass --internal to allow it, \
         for which a tenant needs host access from its provider"
    )]
    Internal { address: IpAddr },
    #[error("{host:?} is not a valid host name or IP address")]
    InvalidHost { host: String },
    #[error(
        "connecting to {host} without TLS is not allowed: use https (only a notification channel \
         can send unencrypted, with --plain)"
    )]
    Unencrypted { host: String },
    #[error("{server:?} is not HOST:PORT")]
    InvalidServer { server: String },
    #[error("invalid URL: expected https:// followed by a host")]
    InvalidUrl,
    #[error("the URL must not contain a user name or password")]
    CredentialsInUrl,
}

/// The protection of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encryption {
    Tls,
    Plain,
}

/// The exceptions that a user has granted to a channel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EgressPolicy {
    /// Allows loopback and private addresses.
    pub internal: bool,
    /// Allows remote connections without TLS.
    pub plain: bool,
}

impl EgressPolicy {
    pub fn check(self, address: IpAddr) -> Result<(), EgressError> {
        match classify(address) {
            AddressClass::Forbidden => Err(EgressError::Forbidden { address }),
            AddressClass::Internal if !self.internal => Err(EgressError::Internal { address }),
            _ => Ok(()),
        }
    }

    /// Checks a host without resolving it. A name's addresses are checked before each connection.
    pub fn check_host(self, host: &str, encryption: Encryption) -> Result<(), EgressError> {
        let bare = host.trim_matches(['[', ']']);
        let address = bare.parse::<IpAddr>().ok();

        // Some resolvers accept `127.1` and `0x7f000001` as addresses.
        let last = bare.trim_end_matches('.').rsplit('.').next().unwrap_or_default();
        let is_number = last.starts_with("0x") || last.bytes().all(|b| b.is_ascii_digit());
        if address.is_none() && is_number {
            return Err(EgressError::InvalidHost { host: host.to_owned() });
        }

        let is_local = match address {
            Some(address) => address.to_canonical().is_loopback(),
            None => bare.eq_ignore_ascii_case("localhost"),
        };
        if encryption == Encryption::Plain && !is_local && !self.plain {
            return Err(EgressError::Unencrypted { host: host.to_owned() });
        }

        address.map_or(Ok(()), |address| self.check(address))
    }

    /// Like [`Self::check_host`], for `HOST:PORT`.
    pub fn check_server(self, server: &str, encryption: Encryption) -> Result<(), EgressError> {
        let is_port = |port: &str| port.parse::<u16>().is_ok_and(|port| port > 0);
        match server.rsplit_once(':') {
            Some((host, port)) if !host.is_empty() && is_port(port) => {
                self.check_host(host, encryption)
            }
            _ => Err(EgressError::InvalidServer { server: server.to_owned() }),
        }
    }

    /// Checks a URL. Errors never repeat its secret parts.
    pub fn check_url(self, url: &str) -> Result<(), EgressError> {
        let uri: Uri = url.parse().map_err(|_| EgressError::InvalidUrl)?;
        let host = uri.host().filter(|host| !host.is_empty()).ok_or(EgressError::InvalidUrl)?;
        if uri.authority().is_some_and(|authority| authority.as_str().contains('@')) {
            return Err(EgressError::CredentialsInUrl);
        }

        match uri.scheme_str() {
            Some("https") => self.check_host(host, Encryption::Tls),
            Some("http") => self.check_host(host, Encryption::Plain),
            _ => Err(EgressError::InvalidUrl),
        }
    }
}

/// Returns only the host and port of a URL, since its path and query are often secret.
pub fn url_host(url: &str) -> String {
    let uri = url.parse::<Uri>().ok();
    let authority = uri.as_ref().and_then(Uri::authority);
    authority.and_then(|authority| authority.as_str().rsplit('@').next()).unwrap_or("?").into()
}

/// Stands for the path and the query in the result of [`redact_url`].
const REDACTED_PATH: &str = "/…";

/// Returns a URL as others may see it, with only its scheme, host and port. A path stays as it is.
pub fn redact_url(location: &str) -> String {
    match location.split_once("://") {
        Some((scheme, _)) if !is_redacted(location) => {
            format!("{scheme}://{}{REDACTED_PATH}", url_host(location))
        }
        _ => location.to_owned(),
    }
}

pub fn is_redacted(location: &str) -> bool {
    location.ends_with(REDACTED_PATH)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redacted_url_keeps_only_its_scheme_host_and_port() {
        for (location, expected) in [
            ("https://ann:SECRET@a.example:81/SECRET?k=SECRET", "https://a.example:81/…"),
            ("https://a.example?k=SECRET", "https://a.example/…"),
            ("https://a.example/not valid/SECRET", "https://?/…"),
            ("/srv/rules.zip", "/srv/rules.zip"),
        ] {
            assert_eq!(redact_url(location), expected);
            assert_eq!(redact_url(expected), expected);
        }
    }

    #[test]
    fn metadata_is_forbidden_and_internal_needs_opt_in() {
        let (none, all) = (EgressPolicy::default(), EgressPolicy { internal: true, plain: true });
        for forbidden in [
            "169.254.169.254",
            "169.254.0.1",
            "0.0.0.0",
            "0.1.2.3",
            "255.255.255.255",
            "224.0.0.1",
            "100.100.100.200",
            "168.63.129.16",
            "::",
            "fe80::1",
            "ff02::1",
            "fd00:ec2::254",
            "::ffff:169.254.169.254",
            "64:ff9b::a9fe:a9fe",
            "2002:a9fe:a9fe::1",
        ] {
            assert!(all.check(forbidden.parse().unwrap()).is_err(), "{forbidden}");
        }
        for inner in [
            "127.0.0.1",
            "10.1.2.3",
            "172.16.0.1",
            "192.168.1.1",
            "100.64.0.1",
            "::1",
            "fd12::1",
            "::ffff:10.0.0.1",
            "::10.0.0.1",
        ] {
            let address = inner.parse().unwrap();
            assert!(none.check(address).is_err() && all.check(address).is_ok(), "{inner}");
        }
        for public in ["198.51.100.7", "2001:db8::1"] {
            assert!(none.check(public.parse().unwrap()).is_ok(), "{public}");
        }
    }

    #[test]
    fn urls_require_https_without_opt_in() {
        let none = EgressPolicy::default();
        let internal = EgressPolicy { internal: true, plain: false };
        assert!(none.check_url("https://hooks.example.com/a?b=c").is_ok());
        assert!(internal.check_url("http://127.0.0.1:8080/a").is_ok());
        assert!(EgressPolicy { plain: true, ..none }.check_url("http://siem.example.com").is_ok());
        for refused in [
            "http://siem.example.com",
            "http://127.0.0.1:8080",
            "https://10.0.0.1",
            "https://[fe80::1]/",
            "https://169.254.169.254/latest",
            "https://127.1/",
            "https://2130706433/",
            "https://0x7f000001/",
            "https://a.0x7f/",
            "https://ann:secret@example.com/",
            "ftp://example.com",
            "file:///etc/passwd",
            "example.com",
            "https:///a",
            "",
        ] {
            let error = none.check_url(refused).unwrap_err().to_string();
            assert!(!error.contains("secret"), "{error}");
        }
        assert!(internal.check_url("http://10.0.0.1").is_err(), "without TLS");
        assert!(none.check_server("siem.example.com:6514", Encryption::Tls).is_ok());
        for invalid in
            ["siem.example.com", ":1", "siem.example.com:0", "10.0.0.1:514", "[fe80::1]:1"]
        {
            assert!(none.check_server(invalid, Encryption::Tls).is_err(), "{invalid}");
        }
        assert_eq!(url_host("https://hooks.example.com:8443/T0/secret"), "hooks.example.com:8443");
    }
}
