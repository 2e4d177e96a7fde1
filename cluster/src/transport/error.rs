//! Transport errors.

use rustls::{AlertDescription, CertificateError};
use std::io;

/// The error of a transport operation.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The text is not a valid node or operator identity.
    #[error(
        "{0:?} is not a name of a node or operator: spiffe://CLUSTER/node/REGION/NAME, or \
             spiffe://CLUSTER/operator/NAME, of lower-case letters, digits and hyphens"
    )]
    Name(String),
    #[error("certificate: {0}")]
    Certificate(String),
    #[error("key: {0}")]
    Key(String),
    #[error("tls: {}", describe(.0))]
    Tls(#[from] rustls::Error),
    #[error("{found} is not of cluster {expected}")]
    OtherCluster { found: String, expected: String },
    #[error("{0} is not a node, and only nodes may use this lane")]
    NotANode(String),
    #[error("node {found} answers where node {expected} should")]
    OtherNode { found: u64, expected: u64 },
    #[error("refused by the other side: {0}")]
    Refused(String),
    /// This side rejected the peer, which is barred or claims a false id.
    #[error("what answers there is not listened to: {0}")]
    PeerRejected(String),
    #[error("the other side uses version {found} of the protocol, this node {expected}")]
    Protocol { found: u16, expected: u16 },
    /// A frame exceeds the limit. No memory was allocated for it.
    #[error("a frame of {found} bytes is over the limit of {limit}")]
    TooLarge { found: usize, limit: usize },
    #[error("not a message: {0}")]
    Codec(#[from] domain::codec::Error),
    #[error("connection: {0}")]
    Io(io::Error),
    #[error("no answer in time")]
    Timeout,
    /// There is no connection. The text is the error of the last attempt.
    #[error("not connected: {0}")]
    NotConnected(String),
    /// The connection closed after the request was sent.
    #[error("not connected: the connection ended")]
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
                "the other side's certificate is signed by an authority that this side does not \
                 trust: compare ca.pem on both, and which ca.key it was issued with"
            }
            CertificateError::Expired | CertificateError::ExpiredContext { .. } => {
                "the other side's certificate has ended: it needs a new one. Or this clock is wrong"
            }
            CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
                "the other side's certificate is not valid yet: one of the two clocks is wrong"
            }
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
                "the other side is not of this cluster"
            }
            _ => return error.to_string(),
        },
        rustls::Error::AlertReceived(
            AlertDescription::UnknownCA | AlertDescription::DecryptError,
        ) => {
            "the other side does not trust the authority that has signed this side's certificate: \
             issue it with the ca.key of this cluster, and compare ca.pem on both"
        }
        rustls::Error::AlertReceived(AlertDescription::CertificateExpired) => {
            "this side's certificate has ended, as the other side sees it: issue a new one. Or one \
             of the two clocks is wrong"
        }
        _ => return error.to_string(),
    };
    advice.to_owned()
}
