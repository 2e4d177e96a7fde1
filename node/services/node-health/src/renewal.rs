//! Certificate renewal over the cluster transport.
//!
//! A node authenticates with its current certificate, and the machine that holds the CA key
//! (`admin::RenewalServer`) signs a new one for the same identity. The node generates a fresh
//! private key, which never leaves it.

use cluster::transport::authority::generate_key;
use cluster::transport::{Credentials, Error as LinkError, Lane, Transport, verify_certificate};
use domain::codec;
use host::clock;
use host::files::{self, read};
use host::sealed::{self, Content};
use node_config::TlsConfig;
use node_config::adapters::cluster_files::{self, RENEWED_FILE};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::time::Duration;

pub const FORMAT_VERSION: u8 = 1;

/// Allows for connecting to the authority and for its response.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// Asks the authority to certify a node's new key.
#[derive(Serialize, Deserialize)]
pub struct RenewalRequest {
    pub public_key: Vec<u8>,
}

/// The response to a [`RenewalRequest`].
#[derive(Serialize, Deserialize)]
pub enum RenewalResponse {
    /// The new certificate, in PEM.
    Renewed(String),
    Refused(String),
}

/// A failure to renew the certificate.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the CA did not renew the certificate: {0}")]
    Refused(String),
    /// The authority is unreachable, or its certificate is invalid for the key.
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("invalid renewal message: {0}")]
    Codec(#[from] codec::Error),
    /// The new certificate has another identity or does not extend the validity.
    #[error("the CA's new certificate is unusable: it must name this node and expire later")]
    Unusable,
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Files(#[from] files::Error),
}

/// The client that renews a node's certificate.
pub struct CertificateRenewer {
    /// The authority's address and the trusted CA certificates.
    pub tls: TlsConfig,
    /// The directory that stores the renewed certificate.
    pub data_dir: PathBuf,
}

impl CertificateRenewer {
    /// Once the certificate is in the last third of its lifetime, obtains a new one, persists it
    /// and switches to it.
    ///
    /// # Errors
    /// Returns an error if renewal fails. The node then keeps its current certificate.
    pub async fn renew(&self, transport: &Transport) -> Result<(), Error> {
        let Some(address) = &self.tls.renew else {
            return Ok(());
        };
        let valid = transport.validity();
        let lifetime = valid.end.duration_since(valid.start).unwrap_or_default();
        if clock::now() < valid.end - lifetime / 3 {
            return Ok(());
        }

        let pair = generate_key()?;
        let request =
            codec::encode(FORMAT_VERSION, &RenewalRequest { public_key: pair.public_key })?;
        // The authority is not a node, so no particular node ID is expected (0).
        let response = transport.call(address, 0, Lane::Control, request, REQUEST_TIMEOUT).await?;
        let certificate = match codec::decode(FORMAT_VERSION, &response)? {
            RenewalResponse::Renewed(certificate) => certificate,
            RenewalResponse::Refused(reason) => return Err(Error::Refused(reason)),
        };

        // Any member could respond at that address, so validate the certificate before using it.
        let authorities = read(&self.tls.authorities)?;
        verify_certificate(&authorities, &certificate, clock::now())?;
        let new = Credentials::from_pem(&authorities, &certificate, &pair.key)?;
        if *new.identity() != transport.identity() || new.validity().end <= valid.end {
            return Err(Error::Unusable);
        }

        let pem = format!("{certificate}{}", pair.key);
        sealed::write(&self.data_dir.join(RENEWED_FILE), pem.as_bytes(), Content::Secret)?;
        tracing::info!(target: "audit", ca = address, "node certificate renewed");
        transport.rotate(new);
        Ok(())
    }
}
