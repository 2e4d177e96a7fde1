//! The hosts that URLs and addresses name.

use std::net::IpAddr;

/// Returns whether a name or an address stands for the local machine.
pub fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

/// Returns the host of a URL with an optional scheme, such as `shop.example` for
/// `https://shop.example:8443/a?b`. A backslash ends the authority, as in browsers.
pub(crate) fn host(url: &str) -> Option<&str> {
    let url = url.trim();
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let authority = rest.split(['/', '\\', '?', '#']).next()?;
    let server = authority.rsplit('@').next()?;
    let host = match server.strip_prefix('[') {
        Some(v6) => v6.split_once(']').map(|(address, _)| address)?,
        None => server.split(':').next()?,
    };
    (!host.is_empty()).then_some(host)
}
