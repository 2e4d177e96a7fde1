//! The HTTP client for all outbound requests, with proxy support, TLS settings and SSRF checks.

mod connectors;
mod proxy;
mod simulated;

pub use proxy::{ProxyConfig, ProxyError};

use crate::address::{EgressError, EgressPolicy};
use crate::tls::TlsOptions;
use connectors::{AddressGuard, TlsConnector};
use std::time::Duration;
use ureq::http::Uri;
use ureq::unversioned::resolver::DefaultResolver;
use ureq::unversioned::transport::{ConnectProxyConnector, Connector as _, TcpConnector};

/// Makes `ring` the process's TLS provider. Dependencies enable two, so rustls has no default, and
/// a library that relies on one would panic.
pub fn install_crypto_provider() {
    // It fails only if a provider is already installed.
    let _ = crate::tls::crypto_provider().install_default();
}

/// The settings of an HTTP client. Error statuses are returned as responses.
#[derive(Clone, Debug, Default)]
pub struct ClientOptions {
    /// The time for a whole request, including the response's body.
    pub timeout: Duration,
    pub tls: TlsOptions,
    /// Restricts the destinations. Set it for any URL that comes from a user of the API.
    pub policy: Option<EgressPolicy>,
    /// The number of redirects to follow, which must lead to HTTPS.
    pub redirects: u32,
}

impl ClientOptions {
    pub fn new(timeout: Duration) -> Self {
        Self { timeout, ..Self::default() }
    }

    /// Creates the client. Fails if the environment names an invalid proxy.
    pub fn build(self) -> Result<ureq::Agent, ProxyError> {
        let proxy = proxy::current()?;
        let has_proxy = proxy.is_some();
        let config = ureq::Agent::config_builder()
            .max_redirects(self.redirects)
            .https_only(self.redirects > 0)
            .http_status_as_error(false)
            .user_agent("watchfire")
            .proxy(proxy);
        let connector =
            AddressGuard { policy: self.policy, has_proxy }.chain(ConnectProxyConnector::default());
        let tls = TlsConnector { options: self.tls, has_proxy };

        if platform::is_simulated() {
            // ureq would measure the timeout on the host's clock.
            let network = simulated::Network { timeout: self.timeout };
            let connector = connector.chain(network).chain(tls);
            return Ok(ureq::Agent::with_parts(config.build(), connector, network));
        }
        let config = config.timeout_global(Some(self.timeout)).build();
        let connector = connector.chain(TcpConnector::default()).chain(tls);
        Ok(ureq::Agent::with_parts(config, connector, DefaultResolver::default()))
    }
}

/// Returns the refusal if a request failed because its [`EgressPolicy`] disallows the address.
pub fn egress_error(error: &ureq::Error) -> Option<&EgressError> {
    let ureq::Error::Io(error) = error else { return None };
    error.get_ref()?.downcast_ref::<EgressError>()
}

/// Describes an error without the URL, which often contains secrets.
pub fn describe_error(error: &ureq::Error) -> String {
    match error {
        ureq::Error::Io(error) => match error.get_ref().and_then(|cause| cause.downcast_ref()) {
            Some(cause) => describe_tls_error(cause),
            None => error.to_string(),
        },
        ureq::Error::Timeout(_) => "timed out".into(),
        ureq::Error::HostNotFound => "host not found".into(),
        ureq::Error::Tls(reason) => (*reason).into(),
        ureq::Error::Rustls(error) => describe_tls_error(error),
        ureq::Error::ConnectProxyFailed(reason) => format!("the proxy refused: {reason}"),
        ureq::Error::Protocol(_) => "invalid HTTP response".into(),
        ureq::Error::BodyExceedsLimit(limit) => format!("the response exceeds {} MiB", limit >> 20),
        ureq::Error::BadUri(_) | ureq::Error::Http(_) => "invalid URL".into(),
        ureq::Error::RequireHttpsOnly(_) => "a redirect leads to a URL without HTTPS".into(),
        ureq::Error::TooManyRedirects => "too many redirects".into(),
        _ => "connection failed".into(),
    }
}

/// Omits the words "unexpected error", which rustls puts before the reasons of our own verifier.
fn describe_tls_error(error: &rustls::Error) -> String {
    match error {
        rustls::Error::General(reason) => reason.clone(),
        other => other.to_string(),
    }
}

/// Returns whether `address` uses HTTPS, or HTTP on loopback.
pub fn is_safe(address: &str) -> bool {
    let uri = address.parse::<Uri>();
    let is_https = uri.is_ok_and(|uri| uri.scheme_str() == Some("https") && uri.host().is_some());
    is_https || is_local(address)
}

/// Returns whether `address` uses plain HTTP on loopback.
pub fn is_local(address: &str) -> bool {
    let Ok(uri) = address.parse::<Uri>() else { return false };
    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    let is_loopback = host.parse::<std::net::IpAddr>().is_ok_and(|ip| ip.is_loopback());
    uri.scheme_str() == Some("http") && (is_loopback || host == "localhost")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untrusted_certificate_is_not_an_unexpected_error() {
        let refusal = rustls::Error::General("it is not trusted".into());
        let during_handshake = ureq::Error::Io(std::io::Error::other(refusal));
        assert_eq!(describe_error(&during_handshake), "it is not trusted");
    }

    #[test]
    fn remote_issuer_requires_https() {
        for address in ["https://login.example.com/a", "http://127.0.0.1:80", "http://[::1]:80"] {
            assert!(is_safe(address), "{address}");
        }
        for address in ["http://login.example.com", "http://127.0.0.1.example.com", "a", "/a", ""] {
            assert!(!is_safe(address), "{address}");
        }
    }
}
