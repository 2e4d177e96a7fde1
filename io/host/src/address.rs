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

/// Cloud metadata services outside the link-local range.
const METADATA: [IpAddr; 4] = [
    IpAddr::V4(Ipv4Addr::new(100, 100, 100, 200)),
    IpAddr::V4(Ipv4Addr::new(168, 63, 129, 16)),
    IpAddr::V4(Ipv4Addr::new(192, 0, 0, 192)),
    IpAddr::V6(Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254)),
];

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
    let [a, b, ..] = v4.octets();
    if a == 0 || v4.is_link_local() || v4.is_multicast() || v4.is_broadcast() {
        AddressClass::Forbidden
    } else if v4.is_loopback() || v4.is_private() || (a == 100 && (64..128).contains(&b)) {
        AddressClass::Internal
    } else {
        AddressClass::Public
    }
}

fn classify_v6(v6: Ipv6Addr) -> AddressClass {
    let parts = v6.segments();
    // Check IPv4 addresses embedded for NAT64, 6to4 and IPv4 compatibility.
    let [.., high, low] = parts;
    let inner = |high: u16, low: u16| {
        let ([a, b], [c, d]) = (high.to_be_bytes(), low.to_be_bytes());
        classify(IpAddr::V4(Ipv4Addr::new(a, b, c, d)))
    };
    if v6.is_loopback() || v6.is_unique_local() {
        AddressClass::Internal
    } else if v6.is_unspecified() || v6.is_unicast_link_local() || v6.is_multicast() {
        AddressClass::Forbidden
    } else if parts[..6] == [0x64, 0xff9b, 0, 0, 0, 0] || parts[..6] == [0; 6] {
        inner(high, low)
    } else if parts[0] == 0x2002 {
        inner(parts[1], parts[2])
    } else {
        AddressClass::Public
    }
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
    pub fn check(self, address: IpAddr) -> Result<(), String> {
        match classify(address) {
            AddressClass::Forbidden => Err(format!(
                "{address} is not an allowed destination: unroutable, link-local and cloud \
                 metadata addresses are always blocked"
            )),
            AddressClass::Internal if !self.internal => Err(format!(
                "{address} is a loopback or private address: add the channel with --internal to \
                 allow it, for which a tenant needs host access from its provider"
            )),
            _ => Ok(()),
        }
    }

    /// Checks a host without resolving it. A name's addresses are checked before each connection.
    pub fn check_host(self, host: &str, is_plain: bool) -> Result<(), String> {
        let bare = host.trim_matches(['[', ']']);
        let address = bare.parse::<IpAddr>().ok();
        // Some resolvers accept `127.1` and `0x7f000001` as addresses.
        let last = bare.trim_end_matches('.').rsplit('.').next().unwrap_or_default();
        let is_number = last.starts_with("0x") || last.bytes().all(|b| b.is_ascii_digit());
        if address.is_none() && is_number {
            return Err(format!("{host:?} is not a valid host name or IP address"));
        }
        let is_local = address
            .map_or(bare.eq_ignore_ascii_case("localhost"), |a| a.to_canonical().is_loopback());
        if is_plain && !is_local && !self.plain {
            return Err(format!(
                "connecting to {host} without TLS is not allowed: use https, or add the channel \
                 with --plain to send unencrypted"
            ));
        }
        address.map_or(Ok(()), |address| self.check(address))
    }

    pub fn check_server(self, server: &str, is_plain: bool) -> Result<(), String> {
        let port = server.rsplit_once(':').filter(|(host, port)| {
            !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port > 0)
        });
        let (host, _) = port.ok_or_else(|| format!("{server:?} is not HOST:PORT"))?;
        self.check_host(host, is_plain)
    }

    /// Checks a URL. Errors never repeat its secret parts.
    pub fn check_url(self, url: &str) -> Result<(), String> {
        let invalid = || "invalid URL: expected https:// followed by a host".to_owned();
        let uri: Uri = url.parse().map_err(|_| invalid())?;
        let host = uri.host().filter(|host| !host.is_empty()).ok_or_else(invalid)?;
        if uri.authority().is_some_and(|all| all.as_str().contains('@')) {
            return Err("the URL must not contain a user name or password".into());
        }
        match uri.scheme_str() {
            Some("https") => self.check_host(host, false),
            Some("http") => self.check_host(host, true),
            _ => Err(invalid()),
        }
    }
}

/// Returns only the host and port of a URL, since its path and query are often secret.
pub fn url_host(url: &str) -> String {
    let uri = url.parse::<Uri>().ok();
    let authority = uri.as_ref().and_then(Uri::authority);
    authority.and_then(|all| all.as_str().rsplit('@').next()).unwrap_or("?").into()
}

#[cfg(test)]
mod tests {
    use super::*;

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
            let error = none.check_url(refused).unwrap_err();
            assert!(!error.contains("secret"), "{error}");
        }
        assert!(internal.check_url("http://10.0.0.1").is_err(), "without TLS");
        assert!(none.check_server("siem.example.com:6514", false).is_ok());
        for invalid in
            ["siem.example.com", ":1", "siem.example.com:0", "10.0.0.1:514", "[fe80::1]:1"]
        {
            assert!(none.check_server(invalid, false).is_err(), "{invalid}");
        }
        assert_eq!(url_host("https://hooks.example.com:8443/T0/secret"), "hooks.example.com:8443");
    }
}
