//! The authentication interface of the transport.

use super::error::Error;
use super::identity::Identity;
use super::stream::BoxStream;
use crate::BoxFuture;
use domain::Timestamp;
use std::ops::Range;
use std::time::SystemTime;

/// An authenticated stream, the peer's identity, and the time at which its certificate was issued.
pub type AuthenticatedStream = (BoxStream, Identity, Timestamp);

/// A handshake that authenticates the peer and encrypts the stream.
///
/// In production, a [`Transport`](super::Transport) accepts only
/// [`Credentials`](super::Credentials), which use TLS. Simulations may substitute another
/// implementation, since most of them test other things.
pub trait Authenticator: Send + Sync + 'static {
    fn identity(&self) -> &Identity;

    /// Returns the validity period of the local credentials, or `None` if they do not expire.
    fn validity(&self) -> Option<&Range<SystemTime>> {
        None
    }

    fn client_handshake(
        &self,
        stream: BoxStream,
    ) -> BoxFuture<'_, Result<AuthenticatedStream, Error>>;

    fn server_handshake(
        &self,
        stream: BoxStream,
    ) -> BoxFuture<'_, Result<AuthenticatedStream, Error>>;
}
