//! The cluster transport: framed requests and responses over mutual TLS, with one connection per
//! peer and [`Lane`].
//!
//! The certificate identifies the peer ([`Identity`]). Nothing is decoded until the handshake has
//! verified a certificate of this cluster from a trusted authority. A [`PeerAuthorizer`] then
//! rejects barred names and peers that claim another node's id. This module opens no sockets; byte
//! streams come from a [`Connector`] and a [`Listener`].

pub mod authority;
mod dial;
mod error;
mod frame;
mod hello;
mod identity;
pub mod joining;
mod lane;
pub mod limits;
mod listen;
#[cfg(any(test, feature = "sim"))]
mod memory;
mod secured;
mod tls;
mod transport;
mod validity;
mod writer;

pub use dial::{Delay, Fabric};
pub use error::Error;
pub use hello::{Caller, Judge};
pub use identity::{Identity, Who};
pub use lane::Lane;
pub use listen::{Answer, Counts, Gate};
#[cfg(any(test, feature = "sim"))]
pub use memory::{MemoryListener, MemoryTransport, Silent};
pub use regions::roles::{Permission, Resource, Role};
#[cfg(any(test, feature = "sim"))]
pub use secured::{Known, Secured};
pub use tls::{Credentials, accepted};
pub use transport::{BoxStream, Listener, Stream, Transport};

/// The error text for a request that was sent before its connection closed.
pub(crate) const ENDED: &str = "the connection ended";

#[cfg(test)]
mod tests;
