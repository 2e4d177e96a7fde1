//! Certificate renewal over the cluster transport.
//!
//! A node authenticates with its current certificate, and the machine that holds the CA key
//! ([`RenewalServer`]) signs a new one for the same identity. The node generates a fresh private
//! key, which never leaves it.

mod authority;

use crate::adapters::cluster_files::{self, RENEWED};
use crate::config::Tls;
use ::cluster::fabric::authority::pair;
use ::cluster::fabric::{Credentials, Error as LinkError, Fabric, Lane, accepted};
pub use authority::Authority;
use host::clock;
use host::files::{self, read, write};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::time::Duration;
use threat::codec;

/// The wire format version.
const FORMAT: u8 = 1;

/// Allows for connecting to the authority and for its response.
const ASK_TIME: Duration = Duration::from_secs(10);

#[derive(Serialize, Deserialize)]
struct Request {
    public_key: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
enum Response {
    /// The new certificate, in PEM.
    Renewed(String),
    /// The reason for the refusal.
    Refused(String),
}

/// A failure to renew the certificate.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The certificate authority refused the request.
    #[error("it refuses: {0}")]
    Refused(String),
    /// The authority is unreachable, or its certificate is invalid for the key.
    #[error(transparent)]
    Link(#[from] LinkError),
    /// A message cannot be encoded or decoded.
    #[error("not a message: {0}")]
    Codec(#[from] codec::Error),
    /// The new certificate has another identity or does not extend the validity.
    #[error("its certificate is for another node, or does not last longer")]
    Useless,
    /// A certificate or key file cannot be read or written.
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Files(#[from] files::Error),
}

/// The client that renews a node's certificate.
pub struct Renewal {
    /// The authority's address and the trusted CA certificates.
    pub tls: Tls,
    /// The directory that stores the renewed certificate.
    pub data: PathBuf,
}

impl Renewal {
    /// Once the certificate is in the last third of its lifetime, obtains a new one, persists it
    /// and switches to it.
    ///
    /// # Errors
    /// Returns an error if renewal fails. The node then keeps its current certificate.
    pub async fn renew(&self, fabric: &Fabric) -> Result<(), Error> {
        let (Some(address), Some(valid)) = (&self.tls.renew, fabric.valid()) else { return Ok(()) };
        let life = valid.end.duration_since(valid.start).unwrap_or_default();
        if clock::now() < valid.end - life / 3 {
            return Ok(());
        }
        let pair = pair()?;
        let request = codec::encode(FORMAT, &Request { public_key: pair.public_key })?;
        let answer = fabric.ask(address, 0, Lane::Control, request, ASK_TIME).await?;
        let certificate = match codec::decode(FORMAT, &answer)? {
            Response::Renewed(certificate) => certificate,
            Response::Refused(reason) => return Err(Error::Refused(reason)),
        };
        // Any member could respond at that address, so validate the certificate before using it.
        let authorities = read(&self.tls.authorities)?;
        accepted(&authorities, &certificate, clock::now())?;
        let new = Credentials::of_pem(&authorities, &certificate, &pair.key)?;
        if *new.identity() != fabric.identity() || new.valid().end <= valid.end {
            return Err(Error::Useless);
        }
        let kept = format!("{certificate}{}", pair.key);
        write(&self.data.join(RENEWED), kept.as_bytes(), true)?;
        tracing::info!(target: "audit", "the certificate of this node was renewed by {address}");
        fabric.rotate(new);
        Ok(())
    }
}
