//! The common configuration of HTTP clients.

use crate::address::EgressPolicy;
use rustls_native_certs::load_native_certs;
use std::sync::Arc;
use std::time::Duration;
use ureq::config::{Config, ConfigBuilder};
use ureq::http::Uri;
use ureq::tls::{Certificate, RootCerts, TlsConfig, TlsProvider};
use ureq::typestate::AgentScope;
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{DefaultConnector, NextTimeout};

/// Makes `ring` the process's TLS provider. Dependencies enable two, so rustls has no default, and
/// a library that relies on one would panic.
pub fn install_crypto_provider() {
    // It fails only if a provider is already installed.
    let _ = rustls::crypto::ring::default_provider().install_default();
}

/// Starts configuring a client that follows no redirects and returns error statuses as responses.
pub fn client(timeout: Duration) -> ConfigBuilder<AgentScope> {
    ureq::Agent::config_builder()
        .max_redirects(0)
        .http_status_as_error(false)
        .timeout_global(Some(timeout))
        .user_agent("watchfire")
}

/// Loads the root certificates that this machine trusts.
pub fn roots() -> Vec<Certificate<'static>> {
    load_native_certs().certs.iter().map(|root| Certificate::from_der(root).to_owned()).collect()
}

pub fn tls(roots: Vec<Certificate<'static>>) -> TlsConfig {
    TlsConfig::builder()
        .provider(TlsProvider::Rustls)
        .unversioned_rustls_crypto_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .root_certs(RootCerts::Specific(Arc::new(roots)))
        .build()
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

/// Returns an HTTP agent that only connects to allowed addresses.
pub fn guarded_client(allowed: EgressPolicy, timeout: Duration) -> ureq::Agent {
    let config = client(timeout)
        .max_redirects_will_error(false)
        // Addresses that a proxy resolves could not be validated.
        .proxy(None)
        .tls_config(tls(roots()))
        .build();
    ureq::Agent::with_parts(config, DefaultConnector::default(), GuardedResolver(allowed))
}

/// Rejects disallowed addresses. The connection uses the validated result, against DNS rebinding.
#[derive(Debug)]
struct GuardedResolver(EgressPolicy);

impl Resolver for GuardedResolver {
    fn resolve(
        &self,
        uri: &Uri,
        config: &Config,
        timeout: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let addresses = DefaultResolver::default().resolve(uri, config, timeout)?;
        for address in addresses.iter() {
            let refused = |reason| ureq::Error::Io(std::io::Error::other(reason));
            self.0.check(address.ip()).map_err(refused)?;
        }
        Ok(addresses)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
