//! Mutual TLS 1.3. Session resumption is disabled, because a resumed session could outlive its
//! certificate.

use super::error::Error;
use super::identity::Identity;
use super::stream::BoxStream;
use super::validity::{issue_time, validity};
use crate::BoxFuture;
use domain::Timestamp;
use domain::mutants::{Mutant, is_live};
use rustls::CertificateError::{BadSignature, UnknownIssuer};
use rustls::client::Resumption;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::time_provider::TimeProvider;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use std::ops::Range;
use std::sync::Arc;
use std::time::SystemTime;
use tokio_rustls::{TlsAcceptor, TlsConnector};

/// Returns the algorithms of the transport's TLS connections.
#[expect(deprecated, reason = "the post-quantum provider would add aws-lc to the build")]
pub(super) fn provider() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

const ALPN: &[u8] = b"watchfire/1";

/// The local certificate and key, and the trusted authorities.
#[derive(Clone, derive_more::Debug)]
#[debug("Credentials({:?})", self.identity)]
pub struct Credentials {
    identity: Identity,
    valid: Range<SystemTime>,
    acceptor: TlsAcceptor,
    connector: TlsConnector,
    server_name: ServerName<'static>,
}

fn certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, Error> {
    let all: Result<_, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    all.map_err(Error::certificate)
}

fn no_certificate() -> Error {
    Error::certificate("no certificate in the file")
}

fn root_store(authorities: &str) -> Result<Arc<RootCertStore>, Error> {
    let mut roots = RootCertStore::empty();
    for authority in certificates(authorities)? {
        roots.add(authority)?;
    }
    Ok(Arc::new(roots))
}

/// Checks that nodes trusting `authorities` would accept `certificate` at time `now`. Both are PEM.
pub fn verify_certificate(
    authorities: &str,
    certificate: &str,
    now: SystemTime,
) -> Result<(), Error> {
    let chain = certificates(certificate)?;
    let (leaf, intermediates) = chain.split_first().ok_or_else(no_certificate)?;

    let provider = provider();
    let verifier = WebPkiClientVerifier::builder_with_provider(root_store(authorities)?, provider);
    let verifier = verifier.build().map_err(Error::certificate)?;

    let since = now.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    match verifier.verify_client_cert(leaf, intermediates, UnixTime::since_unix_epoch(since)) {
        Ok(_) => Ok(()),
        // A cluster's authorities share a name, so a wrong one may fail as a bad signature.
        Err(rustls::Error::InvalidCertificate(UnknownIssuer | BadSignature)) => {
            Err(Error::certificate("signed by another authority, not the cluster's CA"))
        }
        Err(error) => Err(Error::certificate(error)),
    }
}

/// Makes rustls check certificates against the platform's clock, which may be a simulated one.
#[derive(Debug)]
struct PlatformTime;

impl TimeProvider for PlatformTime {
    fn current_time(&self) -> Option<UnixTime> {
        let since = platform::clock::now().duration_since(SystemTime::UNIX_EPOCH).ok()?;
        Some(UnixTime::since_unix_epoch(since))
    }
}

fn connector(mut config: ClientConfig) -> TlsConnector {
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.time_provider = Arc::new(PlatformTime);
    config.resumption = Resumption::disabled();
    TlsConnector::from(Arc::new(config))
}

fn acceptor(mut config: ServerConfig) -> TlsAcceptor {
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.time_provider = Arc::new(PlatformTime);
    config.send_tls13_tickets = 0;
    TlsAcceptor::from(Arc::new(config))
}

fn server_name(cluster: &str) -> Result<ServerName<'static>, Error> {
    ServerName::try_from(Identity::server_name(cluster)).map_err(Error::certificate)
}

impl Credentials {
    /// Parses PEM. During a rotation, there are several `authorities`.
    pub fn from_pem(authorities: &str, certificate: &str, key: &str) -> Result<Self, Error> {
        let roots = root_store(authorities)?;
        let chain = certificates(certificate)?;
        let leaf = chain.first().ok_or_else(no_certificate)?;
        let identity = Identity::from_certificate(leaf)?;
        let valid = validity(leaf)?;
        let key =
            PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(|e| Error::Key(e.to_string()))?;

        let provider = provider();
        let versions = &[&rustls::version::TLS13];
        let mut verifier =
            WebPkiClientVerifier::builder_with_provider(Arc::clone(&roots), Arc::clone(&provider));
        if is_live(Mutant::NoCertificateAccepted) {
            verifier = verifier.allow_unauthenticated();
        }
        let verifier = verifier.build().map_err(Error::certificate)?;

        let server = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_protocol_versions(versions)?
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain.clone(), key.clone_key())?;

        let client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(versions)?
            .with_root_certificates(roots)
            .with_client_auth_cert(chain, key)?;

        let server_name = server_name(&identity.cluster)?;
        Ok(Self {
            identity,
            valid,
            acceptor: acceptor(server),
            connector: connector(client),
            server_name,
        })
    }

    /// Makes the client accept servers of `cluster`, to simulate a node from a foreign cluster.
    #[cfg(feature = "sim")]
    pub fn targeting_cluster(mut self, cluster: &str) -> Result<Self, Error> {
        self.server_name = server_name(cluster)?;
        self.identity.cluster = cluster.into();
        Ok(self)
    }

    /// Makes the client present no certificate.
    #[cfg(feature = "sim")]
    pub fn without_certificate(mut self, authorities: &str) -> Result<Self, Error> {
        let provider = provider();
        let client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .with_root_certificates(root_store(authorities)?)
            .with_no_client_auth();
        self.connector = connector(client);
        Ok(self)
    }

    pub const fn identity(&self) -> &Identity {
        &self.identity
    }

    pub const fn validity(&self) -> &Range<SystemTime> {
        &self.valid
    }

    /// Returns the peer's identity after the handshake, and rejects other clusters.
    fn peer_identity(
        &self,
        certificates: Option<&[CertificateDer<'_>]>,
    ) -> Result<Identity, Error> {
        if certificates.is_none() && is_live(Mutant::NoCertificateAccepted) {
            return Identity::operator(&self.identity.cluster, "anybody");
        }

        let Some([leaf, ..]) = certificates else {
            return Err(Error::Certificate("the peer presented no certificate".into()));
        };
        let identity = Identity::from_certificate(leaf)?;

        let is_foreign = identity.cluster != self.identity.cluster;
        if is_foreign && !is_live(Mutant::OtherClusterAccepted) {
            let expected = self.identity.cluster.clone();
            return Err(Error::OtherCluster { found: identity.to_string(), expected });
        }
        Ok(identity)
    }
}

/// An encrypted stream, the peer's identity, and the time at which its certificate was issued.
type AuthenticatedStream = (BoxStream, Identity, Timestamp);

impl Credentials {
    pub fn client_handshake(
        &self,
        stream: BoxStream,
    ) -> BoxFuture<'_, Result<AuthenticatedStream, Error>> {
        Box::pin(async move {
            let stream = self.connector.connect(self.server_name.clone(), stream).await?;
            let (_, session) = stream.get_ref();
            let identity = self.peer_identity(session.peer_certificates())?;
            let issued = issue_time(session.peer_certificates());
            Ok((Box::new(stream) as BoxStream, identity, issued))
        })
    }

    pub fn server_handshake(
        &self,
        stream: BoxStream,
    ) -> BoxFuture<'_, Result<AuthenticatedStream, Error>> {
        Box::pin(async move {
            let stream = self.acceptor.accept(stream).await?;
            let (_, session) = stream.get_ref();
            let identity = self.peer_identity(session.peer_certificates())?;
            let issued = issue_time(session.peer_certificates());
            Ok((Box::new(stream) as BoxStream, identity, issued))
        })
    }
}
