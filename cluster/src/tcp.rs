//! Sockets for the links between nodes.

use crate::BoxFuture;
use crate::fabric::{BoxStream, Listener, Transport};
use rustix::net::sockopt::set_socket_keepalive;
use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// Pause after a connection could not be taken, as when there are no file descriptors.
const PAUSE: Duration = Duration::from_millis(50);

/// Connections by TCP.
#[derive(Clone, Copy, Debug, Default)]
pub struct Tcp;

fn boxed(stream: TcpStream) -> io::Result<BoxStream> {
    // Frames are flushed when they are whole: waiting for more would delay heartbeats.
    stream.set_nodelay(true)?;
    // Who vanished without a word does not keep a place for ever.
    set_socket_keepalive(&stream, true)?;
    Ok(Box::new(stream))
}

impl Transport for Tcp {
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>> {
        Box::pin(async move { boxed(TcpStream::connect(address).await?) })
    }
}

/// A socket that takes connections.
#[derive(Debug)]
pub struct Door(TcpListener);

impl Door {
    /// Binds `host:port`.
    ///
    /// # Errors
    /// As the host gives them.
    pub async fn bind(address: &str) -> io::Result<Self> {
        Ok(Self(TcpListener::bind(address).await?))
    }

    /// Where it is bound.
    ///
    /// # Errors
    /// As the host gives them.
    pub fn address(&self) -> io::Result<SocketAddr> {
        self.0.local_addr()
    }

    /// Ends each connection at once, as long as nobody answers here: who knocks goes on to the next
    /// node then, and does not wait in vain.
    pub async fn turn_away(&self) -> Infallible {
        loop {
            if self.0.accept().await.is_err() {
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
}

impl Listener for Door {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<BoxStream>> {
        Box::pin(async move { boxed(self.0.accept().await?.0) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    #[tokio::test]
    async fn bytes_go_both_ways() {
        let mut door = Door::bind("127.0.0.1:0").await.unwrap();
        let address = door.address().unwrap().to_string();
        let (there, here) = tokio::join!(Tcp.connect(&address), door.accept());
        let (mut there, mut here) = (there.unwrap(), here.unwrap());
        there.write_all(b"to").await.unwrap();
        here.write_all(b"fro").await.unwrap();
        let (mut to, mut fro) = ([0; 2], [0; 3]);
        here.read_exact(&mut to).await.unwrap();
        there.read_exact(&mut fro).await.unwrap();
        assert_eq!((&to, &fro), (b"to", b"fro"));
    }

    #[tokio::test]
    async fn who_is_turned_away_hears_it_at_once() {
        let door = Door::bind("127.0.0.1:0").await.unwrap();
        let address = door.address().unwrap().to_string();
        let knocks = async { Tcp.connect(&address).await.unwrap().read(&mut [0]).await };
        tokio::select! {
            never = door.turn_away() => match never {},
            read = knocks => assert_eq!(read.unwrap(), 0, "the connection has ended"),
        }
    }
}
