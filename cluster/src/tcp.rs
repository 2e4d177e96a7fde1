//! TCP sockets for the transport between nodes.

use crate::BoxFuture;
use crate::transport::{BoxStream, Connector, Listener};
use platform::net;
use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

/// The backoff after a failed accept, for example when file descriptors run out.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);

/// Opens TCP connections to peers.
#[derive(Clone, Copy, Debug, Default)]
pub struct TcpConnector;

impl Connector for TcpConnector {
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>> {
        Box::pin(net::connect(address))
    }
}

/// Accepts TCP connections from peers.
#[derive(Debug)]
pub struct PeerListener(net::Listener);

impl PeerListener {
    pub async fn bind(address: &str) -> io::Result<Self> {
        Ok(Self(net::Listener::bind(address).await?))
    }

    pub fn address(&self) -> io::Result<SocketAddr> {
        self.0.address()
    }

    /// Closes every connection immediately. Used before the node can serve requests, so that
    /// clients try the next node instead of waiting.
    pub async fn reject_all(&self) -> Infallible {
        loop {
            if self.0.accept().await.is_err() {
                tokio::time::sleep(ACCEPT_BACKOFF).await;
            }
        }
    }

    /// Accepts a connection, and returns it with the peer's address.
    pub async fn accept_from(&self) -> io::Result<(BoxStream, SocketAddr)> {
        self.0.accept().await
    }
}

impl Listener for PeerListener {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<BoxStream>> {
        Box::pin(async move { self.0.accept().await.map(|(stream, _)| stream) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    #[tokio::test]
    async fn connection_is_bidirectional() {
        let mut listener = PeerListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.address().unwrap().to_string();
        let (client, server) = tokio::join!(TcpConnector.connect(&address), listener.accept());
        let (mut client, mut server) = (client.unwrap(), server.unwrap());
        client.write_all(b"to").await.unwrap();
        server.write_all(b"fro").await.unwrap();
        let (mut to, mut fro) = ([0; 2], [0; 3]);
        server.read_exact(&mut to).await.unwrap();
        client.read_exact(&mut fro).await.unwrap();
        assert_eq!((&to, &fro), (b"to", b"fro"));
    }

    #[tokio::test]
    async fn rejected_connection_closes_immediately() {
        let listener = PeerListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.address().unwrap().to_string();
        let connect = async { TcpConnector.connect(&address).await.unwrap().read(&mut [0]).await };
        tokio::select! {
            never = listener.reject_all() => match never {},
            read = connect => assert_eq!(read.unwrap(), 0, "the connection has ended"),
        }
    }
}
