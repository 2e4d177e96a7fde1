//! Locates the consoles of other nodes, for failover when this one becomes unreachable.

use crate::Console;
use axum::http::header::{HOST, HeaderMap};
use node_config::api::ApiConfig;

/// Returns the other nodes' names and console origins, as reachable from the viewer's browser.
///
/// Without TLS, only loopback nodes are reachable, on the default API port derived from their peer
/// port. With TLS, all nodes are assumed to use the same port as this one.
pub fn peer_consoles(api: &Console, headers: &HeaderMap) -> Vec<(String, String)> {
    let Some(own_host) = headers.get(HOST).and_then(|host| host.to_str().ok()) else {
        return Vec::new();
    };
    let (name, port) = match own_host.rsplit_once(':') {
        // In an IPv6 host without a port, such as `[::1]`, the last colon is part of the address.
        Some((name, port)) if !port.ends_with(']') => (name, port),
        _ => (own_host, if api.is_secure() { "443" } else { "80" }),
    };

    // The host ends up in the page's CSP, so reject anything unusual.
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-.[]:".contains(c);
    if !own_host.chars().all(is_plain) {
        return Vec::new();
    }

    let members = api.control.read(|log| {
        let present = log.nodes().members().values().filter(|node| node.admitted);
        present.map(|node| (node.name.to_string(), node.address.to_string())).collect::<Vec<_>>()
    });
    let origin = |address: &str| -> Option<String> {
        let (host, _) = address.rsplit_once(':')?;
        if api.is_secure() {
            return Some(format!("https://{host}:{port}"));
        }
        let is_loopback = host.parse::<std::net::IpAddr>().is_ok_and(|ip| ip.is_loopback());
        let default_address = ApiConfig::default().address(address).ok()??;
        is_loopback.then(|| format!("http://{name}:{}", default_address.port()))
    };

    let all = members.unwrap_or_default().into_iter();
    all.filter_map(|(node, address)| Some((node, origin(&address)?)))
        .filter(|(_, origin)| origin.split_once("://").is_none_or(|(_, host)| host != own_host))
        .collect()
}
