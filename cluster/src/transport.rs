//! The cluster transport: framed requests and responses over mutual TLS, with one connection per
//! peer and [`Lane`].
//!
//! The certificate identifies the peer ([`Identity`]). Nothing is decoded until the handshake has
//! verified a certificate of this cluster from a trusted authority. A [`PeerAuthorizer`] then
//! rejects barred names and peers that claim another node's id. This module opens no sockets; byte
//! streams come from a [`Connector`] and a [`Listener`].

pub mod authority;
mod client;
pub mod enrollment;
mod error;
mod frame;
mod hello;
mod identity;
mod lane;
pub mod limits;
#[cfg(any(test, feature = "sim"))]
mod memory;
mod server;
mod stream;
mod tls;
mod validity;
mod writer;

pub use client::{RegionDelay, Transport};
pub use coordination::roles::{Permission, Resource, Role};
pub use error::Error;
pub use hello::{Caller, PeerAuthorizer, PermissionDenied};
pub use identity::{Identity, Principal};
pub use lane::Lane;
#[cfg(any(test, feature = "sim"))]
pub use memory::{MemoryConnector, MemoryListener, NoopHandler};
pub use server::{RequestHandler, ServerStats, TransportServer};
pub use stream::{BoxStream, Connector, Listener, Stream};
pub use tls::{Credentials, verify_certificate};

#[cfg(test)]
mod tests;
