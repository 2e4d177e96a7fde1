//! Renewal of certificates over the links that nodes have among each other: a node shows the one
//! that it has, and the machine with the authority's key signs a new one for the same name
//! ([`Authority`]). The node makes a new key for it, which stays where it is.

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

/// The format of the messages.
const FORMAT: u8 = 1;

/// Time for a new certificate: a connection, and an answer before that is given up.
const ASK_TIME: Duration = Duration::from_secs(10);

#[derive(Serialize, Deserialize)]
struct Request {
    public_key: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
enum Response {
    /// The certificate, PEM.
    Renewed(String),
    /// Why there is none.
    Refused(String),
}

/// Why there is no new certificate.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The authority does not want to.
    #[error("it refuses: {0}")]
    Refused(String),
    /// It was not reached, or what it gave is no certificate for the key.
    #[error(transparent)]
    Link(#[from] LinkError),
    /// Bytes that are no message.
    #[error("not a message: {0}")]
    Codec(#[from] codec::Error),
    /// The certificate is of no use here.
    #[error("its certificate is for another node, or does not last longer")]
    Useless,
    /// A file.
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Files(#[from] files::Error),
}

/// What a node needs to renew its certificate.
pub struct Renewal {
    /// Where the authority is, and whom to believe.
    pub tls: Tls,
    /// The folder in which the new certificate is kept.
    pub data: PathBuf,
}

impl Renewal {
    /// In the last third of a certificate's life, gets a new one, keeps it, and shows it from then
    /// on.
    ///
    /// # Errors
    /// Any [`Error`]; the node goes on with what it has.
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
        // Any member could answer there: what does not help is not taken.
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
