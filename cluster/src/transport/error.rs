//! Transport errors.

use rustls::{AlertDescription, CertificateError};
use std::io;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The text is not a valid node or operator identity.
    #[error(
        "invalid identity {0:?}; expected spiffe://CLUSTER/node/REGION/NAME or \
         spiffe://CLUSTER/operator/NAME with lowercase letters, digits and hyphens"
    )]
    Name(String),
    #[error("invalid certificate: {0}")]
    Certificate(String),
    #[error("invalid key: {0}")]
    Key(String),
    #[error("TLS error: {}", describe(.0))]
    Tls(#[from] rustls::Error),
    #[error("{found} does not belong to cluster {expected}")]
    OtherCluster { found: String, expected: String },
    #[error("{0} is not a node, and only nodes may open this kind of connection")]
    NotANode(String),
    #[error("expected node {expected} at this address, found node {found}")]
    OtherNode { found: u64, expected: u64 },
    #[error("rejected by the peer: {0}")]
    Refused(String),
    /// This side rejected the peer, which is barred or claims a false id.
    #[error("peer is not authorized: {0}")]
    PeerRejected(String),
    #[error("the peer uses protocol version {found}, but this node uses {expected}")]
    Protocol { found: u16, expected: u16 },
    /// A frame exceeds the limit. No memory was allocated for it.
    #[error("cluster message of {found} bytes exceeds the limit of {limit} bytes")]
    TooLarge { found: usize, limit: usize },
    #[error("malformed message: {0}")]
    Codec(#[from] domain::codec::Error),
    #[error("connection failed: {0}")]
    Io(io::Error),
    #[error("request timed out")]
    Timeout,
    /// There is no connection. The text is the error of the last attempt.
    #[error("not connected: {0}")]
    NotConnected(String),
    /// The connection closed after the request was sent.
    #[error("connection closed before a response arrived")]
    ConnectionEnded,
    #[error("too many pending requests: the limit is {0}")]
    Full(usize),
}

impl From<io::Error> for Error {
    /// Unwraps TLS handshake failures, which arrive as I/O errors.
    fn from(error: io::Error) -> Self {
        let tls = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
        tls.cloned().map_or_else(|| Self::Io(error), Self::Tls)
    }
}

impl Error {
    pub(super) fn certificate(cause: impl ToString) -> Self {
        Self::Certificate(cause.to_string())
    }

    /// Returns whether either side's certificate caused the error.
    pub(super) const fn is_certificate_error(&self) -> bool {
        use rustls::Error::{AlertReceived, InvalidCertificate};
        matches!(
            self,
            Self::OtherCluster { .. } | Self::Tls(AlertReceived(_) | InvalidCertificate(_))
        )
    }
}

/// Adds advice to certificate errors.
fn describe(error: &rustls::Error) -> String {
    let advice = match error {
        rustls::Error::InvalidCertificate(cause) => match cause {
            // A recreated authority with the same name fails as a bad signature.
            CertificateError::UnknownIssuer | CertificateError::BadSignature => {
                "the peer's certificate is signed by an untrusted authority; compare ca.pem on \
                 both machines, and check which ca.key issued the certificate"
            }
            CertificateError::Expired | CertificateError::ExpiredContext { .. } => {
                "the peer's certificate has expired; issue a new one, or check the local clock"
            }
            CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
                "the peer's certificate is not valid yet; check the clocks of both machines"
            }
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
                "the peer belongs to another cluster"
            }
            _ => return error.to_string(),
        },
        rustls::Error::AlertReceived(
            AlertDescription::UnknownCA | AlertDescription::DecryptError,
        ) => {
            "the peer does not trust the authority that signed the local certificate; reissue it \
             with this cluster's ca.key, and compare ca.pem on both machines"
        }
        rustls::Error::AlertReceived(AlertDescription::CertificateExpired) => {
            "the peer reports that the local certificate has expired; issue a new one, or check \
             the clocks of both machines"
        }
        _ => return error.to_string(),
    };
    advice.to_owned()
}
