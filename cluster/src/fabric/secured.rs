//! The authentication interface of the transport.

use super::error::Error;
use super::identity::Identity;
use super::transport::BoxStream;
use crate::BoxFuture;
use std::ops::Range;
use std::time::SystemTime;

/// An authenticated stream and the peer's identity.
pub type Known = (BoxStream, Identity);

/// A handshake that authenticates the peer and encrypts the stream.
///
/// In production, a [`Transport`](super::Transport) accepts only
/// [`Credentials`](super::Credentials), which use TLS. Simulations may substitute another
/// implementation, since most of them test other things.
pub trait Secured: Send + Sync + 'static {
    /// Returns the local identity.
    fn identity(&self) -> &Identity;

    /// Returns the validity period of the local credentials, or `None` if they do not expire.
    fn valid(&self) -> Option<&Range<SystemTime>> {
        None
    }

    /// Performs the client side of the handshake.
    fn dialled(&self, stream: BoxStream) -> BoxFuture<'_, Result<Known, Error>>;

    /// Performs the server side of the handshake.
    fn taken(&self, stream: BoxStream) -> BoxFuture<'_, Result<Known, Error>>;
}
