//! Where the consoles of the other nodes are, for when this one is gone.

use crate::Console;
use admin::api_config::Settings;
use axum::http::header::{HOST, HeaderMap};

/// The other nodes and the origins of their pages, as who looks at this page would reach them.
///
/// Nodes that answer their own machine alone have their pages on ports that follow from those where
/// they listen; others are taken to have them on the same port as this one.
pub fn others(api: &Console, headers: &HeaderMap) -> Vec<(String, String)> {
    let Some(here) = headers.get(HOST).and_then(|host| host.to_str().ok()) else {
        return Vec::new();
    };
    let (name, port) = match here.rsplit_once(':') {
        Some((name, port)) if !port.ends_with(']') => (name, port),
        _ => (here, if api.is_secure() { "443" } else { "80" }),
    };
    // It becomes a part of the policy of the page.
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-.[]:".contains(c);
    if !here.chars().all(is_plain) {
        return Vec::new();
    }
    let members = api.agreement.read(|log| {
        let present = log.nodes().present().values().filter(|node| node.admitted);
        present.map(|node| (node.name.to_string(), node.address.to_string())).collect::<Vec<_>>()
    });
    let origin = |address: &str| -> Option<String> {
        let (host, _) = address.rsplit_once(':')?;
        if api.is_secure() {
            return Some(format!("https://{host}:{port}"));
        }
        let is_here = host.parse::<std::net::IpAddr>().is_ok_and(|ip| ip.is_loopback());
        let usual = Settings::default().address(address).ok()??;
        is_here.then(|| format!("http://{name}:{}", usual.port()))
    };
    let all = members.unwrap_or_default().into_iter();
    all.filter_map(|(node, address)| Some((node, origin(&address)?)))
        .filter(|(_, origin)| origin.split_once("://").is_none_or(|(_, host)| host != here))
        .collect()
}
