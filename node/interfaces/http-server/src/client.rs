//! The origin of the request that the current task serves.
//!
//! It is task-local, because the console and the MCP server call the API with requests of their
//! own.

use axum::http::HeaderMap;
use ipnet::IpNet;
use std::net::{IpAddr, SocketAddr};

tokio::task_local! {
    static CURRENT: Option<Client>;
}

/// The sender of a request.
#[derive(Clone, Copy, Debug)]
pub struct Client {
    pub address: IpAddr,
    /// Whether a proxy reports that the client uses HTTPS. Anyone may claim it, because it only
    /// marks the sender's own cookies as `Secure`.
    pub uses_https: bool,
}

impl Client {
    /// Follows `X-Forwarded-For` from `peer` back to the first address that is no trusted proxy.
    pub fn new(peer: IpAddr, headers: &HeaderMap, trusted_proxies: &[IpNet]) -> Self {
        let mut hops = headers
            .get_all("x-forwarded-for")
            .iter()
            .flat_map(|value| value.as_bytes().split(|byte| *byte == b','));

        // Each proxy appends the address that it got the request from, so read from the right.
        let mut address = peer.to_canonical();
        while trusted_proxies.iter().any(|network| network.contains(&address))
            && let Some(previous) = hops.next_back().and_then(parse_hop)
        {
            address = previous.to_canonical();
        }

        let uses_https = headers.get("x-forwarded-proto").is_some_and(|scheme| scheme == "https");
        Self { address, uses_https }
    }

    /// Returns the client of the current request.
    pub fn current() -> Option<Self> {
        CURRENT.try_with(|client| *client).ok().flatten()
    }

    /// Runs `work` on behalf of a client.
    pub fn scope<F: Future>(client: Option<Self>, work: F) -> impl Future<Output = F::Output> {
        CURRENT.scope(client, work)
    }

    /// Returns the current client's key in rate limits, which is empty outside a request. An IPv6
    /// client can use any address of its /64, so only that prefix counts.
    pub fn rate_limit_key() -> String {
        match Self::current().map(|client| client.address) {
            Some(IpAddr::V4(address)) => address.to_string(),
            Some(IpAddr::V6(address)) => format!("{:x}", address.to_bits() >> 64),
            None => String::new(),
        }
    }
}

/// Parses an address, which some proxies write with its port.
fn parse_hop(hop: &[u8]) -> Option<IpAddr> {
    let hop = str::from_utf8(hop).ok()?.trim();
    hop.parse().or_else(|_| hop.parse().map(|socket: SocketAddr| socket.ip())).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_trusted_proxies_name_the_client() {
        let trusted = ["10.0.0.0/24".parse().unwrap()];
        for (peer, forwarded, expected) in [
            ("192.0.2.1", "203.0.113.9", "192.0.2.1"),
            ("10.0.0.1", "forged, 192.0.2.7, 203.0.113.9:4711, 10.0.0.2", "203.0.113.9"),
            ("::ffff:10.0.0.1", "2001:db8::1", "2001:db8::1"),
            ("10.0.0.1", "192.0.2.7, unknown", "10.0.0.1"),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert("x-forwarded-for", forwarded.parse().unwrap());
            let client = Client::new(peer.parse().unwrap(), &headers, &trusted);
            assert_eq!(client.address.to_string(), expected);
        }
    }
}
