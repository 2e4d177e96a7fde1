//! The byte streams under the transport: sockets in production, memory in tests and simulations.

use crate::BoxFuture;
use std::io;

pub use platform::net::{BoxStream, Stream};

/// A source of outbound connections.
pub trait Connector: Send + Sync + 'static {
    /// Connects to `host:port`.
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>>;
}

/// A source of inbound connections.
pub trait Listener: Send + 'static {
    /// An error affects only one connection, so the next call may succeed.
    fn accept(&mut self) -> BoxFuture<'_, io::Result<BoxStream>>;
}
