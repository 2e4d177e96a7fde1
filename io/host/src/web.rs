//! TLS configuration for the servers of a node.

use crate::files::{Error, read};
use crate::tls::crypto_provider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use rustls::{RootCertStore, ServerConfig, SupportedProtocolVersion};
use std::path::Path;
use std::sync::Arc;

/// Builds a TLS server configuration from a certificate chain (leaf first) and key. If `clients`
/// names CA certificates, clients must present a certificate issued by one. `versions` is explicit
/// because the rustls default depends on the features that other crates enable.
pub fn server_config(
    certificate: &Path,
    key: &Path,
    clients: Option<&Path>,
    versions: &[&'static SupportedProtocolVersion],
) -> Result<ServerConfig, Error> {
    let invalid = |path: &Path, reason: String| Error::Content { path: path.to_owned(), reason };
    let chain: Result<Vec<_>, _> =
        CertificateDer::pem_slice_iter(read(certificate)?.as_bytes()).collect();
    let chain = chain.map_err(|error| invalid(certificate, error.to_string()))?;
    let secret = PrivateKeyDer::from_pem_slice(read(key)?.as_bytes())
        .map_err(|error| invalid(key, error.to_string()))?;

    let builder = ServerConfig::builder_with_provider(Arc::new(crypto_provider()))
        .with_protocol_versions(versions)
        .map_err(|error| invalid(certificate, error.to_string()))?;
    let builder = match clients {
        None => builder.with_no_client_auth(),
        Some(clients) => builder.with_client_cert_verifier(verifier(clients)?),
    };

    let built = builder.with_single_cert(chain, secret);
    let mut config = built.map_err(|error| invalid(certificate, error.to_string()))?;
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(config)
}

/// Returns a verifier that accepts client certificates issued by these CAs.
fn verifier(authorities: &Path) -> Result<Arc<dyn ClientCertVerifier>, Error> {
    let invalid = |reason: String| Error::Content { path: authorities.to_owned(), reason };
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(read(authorities)?.as_bytes()) {
        let certificate = certificate.map_err(|error| invalid(error.to_string()))?;
        roots.add(certificate).map_err(|error| invalid(error.to_string()))?;
    }

    let provider = Arc::new(crypto_provider());
    let built = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider).build();
    built.map_err(|error| invalid(error.to_string()))
}
