//! The links between nodes: mutual TLS, one connection for each [`Lane`] of a pair, requests and
//! answers in frames.
//!
//! The certificate identifies the peer ([`Identity`]). Nothing is decoded before the handshake has
//! shown a valid certificate of this cluster's authority and of this cluster. A [`Judge`] refuses
//! further peers: barred names, and those that claim the id of another node. Bytes travel through a
//! [`Transport`]: no socket is opened here.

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

/// Why a request that was already sent got no answer when its connection closed.
pub(crate) const ENDED: &str = "the connection ended";

#[cfg(test)]
mod tests;
