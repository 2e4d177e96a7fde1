//! TLS for enrollment. The server presents a leaf certificate followed by its authority, and the
//! client trusts the authority whose hash its token pins. The client has no certificate.

use super::super::authority::CertifiedKeyPem;
use super::super::error::Error as LinkError;
use super::super::tls::provider;
use super::Error;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{Resumption, WebPkiServerVerifier};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::NoServerSessionStorage;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, ServerConfig,
    SignatureScheme, Tls13CipherSuite,
};
use std::sync::Arc;
use std::time::SystemTime;
use tokio_rustls::{TlsAcceptor, TlsConnector};

const ALPN: &[u8] = b"watchfire-join/1";

/// The DNS name of the inviter's certificate. No node certificate has it, so a node cannot
/// impersonate the inviter, and nodes do not accept the inviter as a peer.
pub(super) const INVITER_NAME: &str = "joining.watchfire.internal";

/// The source of the SHA-256 implementation. The `match` is evaluated at compile time.
static SHA256_SUITE: &Tls13CipherSuite =
    match rustls::crypto::ring::cipher_suite::TLS13_AES_128_GCM_SHA256.tls13() {
        Some(suite) => suite,
        None => panic!(),
    };

/// Returns the SHA-256 hash, which for a certificate equals `openssl x509 -fingerprint -sha256`.
pub(super) fn sha256(bytes: &[u8]) -> [u8; 32] {
    let mut hash = [0; 32];
    hash.copy_from_slice(SHA256_SUITE.common.hash_provider.hash(bytes).as_ref());
    hash
}

/// Returns the inviter's acceptor and the hash that clients pin.
pub(super) fn acceptor(
    authorities: &str,
    issued: &CertifiedKeyPem,
    now: SystemTime,
) -> Result<(TlsAcceptor, [u8; 32]), Error> {
    let parse =
        |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).map_err(LinkError::certificate);
    let root = parse(authorities)?;
    let leaf = parse(&issued.certificate)?;
    let key = PrivateKeyDer::from_pem_slice(issued.key.as_bytes())
        .map_err(|e| LinkError::Key(e.to_string()))?;
    let pin = sha256(&root);
    check_chain(&leaf, &root, now)?;

    let mut config = ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_no_client_auth()
        .with_single_cert(vec![leaf, root], key)?;
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok((TlsAcceptor::from(Arc::new(config)), pin))
}

/// Fails if a client that pins `root` would reject the chain, so that the inviter fails first.
fn check_chain(
    leaf: &CertificateDer<'_>,
    root: &CertificateDer<'_>,
    now: SystemTime,
) -> Result<(), LinkError> {
    let name = ServerName::try_from(INVITER_NAME).map_err(LinkError::certificate)?;
    let verifier = PinnedVerifier { pin: sha256(root), provider: provider() };
    let since_epoch = now.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    let now = UnixTime::since_unix_epoch(since_epoch);

    match verifier.verify_server_cert(leaf, std::slice::from_ref(root), &name, &[], now) {
        Ok(_) => Ok(()),
        Err(error) => Err(LinkError::Certificate(format!(
            "CA key does not match the CA certificate: {error}"
        ))),
    }
}

/// Creates a client that trusts the authority with this hash.
pub(super) fn client(pin: [u8; 32]) -> Result<(TlsConnector, ServerName<'static>), Error> {
    let verifier = Arc::new(PinnedVerifier { pin, provider: provider() });
    let mut config = ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_no_client_auth();
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();

    let name = ServerName::try_from(INVITER_NAME).map_err(LinkError::certificate)?;
    Ok((TlsConnector::from(Arc::new(config)), name))
}

/// A verifier that finds the pinned authority in the server's chain and leaves the rest to webpki.
#[derive(Debug)]
struct PinnedVerifier {
    pin: [u8; 32],
    provider: Arc<CryptoProvider>,
}

impl PinnedVerifier {
    fn algorithms(&self) -> &WebPkiSupportedAlgorithms {
        &self.provider.signature_verification_algorithms
    }
}

impl ServerCertVerifier for PinnedVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let pinned = intermediates.iter().find(|certificate| sha256(certificate) == self.pin);
        let pinned = pinned.ok_or(CertificateError::UnknownIssuer)?;
        let mut roots = RootCertStore::empty();
        roots.add(pinned.clone().into_owned())?;

        let provider = Arc::clone(&self.provider);
        WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider)
            .build()
            .map_err(|e| rustls::Error::General(e.to_string()))?
            .verify_server_cert(end_entity, &[], server_name, ocsp_response, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signed, self.algorithms())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signed, self.algorithms())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms().supported_schemes()
    }
}
