//! TCP connections and name resolution.
//!
//! Inside a deterministic simulation, these functions use its network instead of the host's.

pub use crate::simulation::{BoxStream, Stream};

use crate::simulation::{self, SimulatedListener};
use rustix::net::sockopt;
use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, ToSocketAddrs as _};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// The silence after which a peer is probed, and the interval and the number of the probes. A peer
/// that has vanished is dropped after four minutes, where the system's defaults take two hours.
const KEEPALIVE_IDLE: Duration = Duration::from_secs(120);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(30);
const KEEPALIVE_PROBES: u32 = 4;

/// Connects to `host:port`.
pub async fn connect(address: &str) -> io::Result<BoxStream> {
    match simulation::current() {
        Some(simulation) => simulation.connect(address).await,
        None => configure(TcpStream::connect(address).await?),
    }
}

fn configure(stream: TcpStream) -> io::Result<BoxStream> {
    // Frames are flushed whole, and Nagle's algorithm would delay heartbeats.
    stream.set_nodelay(true)?;
    // Keepalive frees the slot of a peer that vanished.
    sockopt::set_socket_keepalive(&stream, true)?;
    sockopt::set_tcp_keepidle(&stream, KEEPALIVE_IDLE)?;
    sockopt::set_tcp_keepintvl(&stream, KEEPALIVE_INTERVAL)?;
    sockopt::set_tcp_keepcnt(&stream, KEEPALIVE_PROBES)?;
    Ok(Box::new(stream))
}

/// Looks up a host, and blocks meanwhile. A simulation knows no name except `localhost`.
pub fn resolve(host: &str) -> io::Result<Vec<IpAddr>> {
    if !simulation::is_simulated() {
        return Ok((host, 0).to_socket_addrs()?.map(|address| address.ip()).collect());
    }
    match host {
        "localhost" => Ok(vec![Ipv4Addr::LOCALHOST.into()]),
        _ => Ok(vec![host.parse().map_err(|_| ErrorKind::NotFound)?]),
    }
}

/// A listening socket.
pub enum Listener {
    Host(TcpListener),
    Simulated(Box<dyn SimulatedListener>),
}

impl Listener {
    pub async fn bind(address: &str) -> io::Result<Self> {
        let Some(simulation) = simulation::current() else {
            return TcpListener::bind(address).await.map(Self::Host);
        };
        simulation.listen(address.parse().map_err(io::Error::other)?).map(Self::Simulated)
    }

    pub fn address(&self) -> io::Result<SocketAddr> {
        match self {
            Self::Host(listener) => listener.local_addr(),
            Self::Simulated(listener) => Ok(listener.address()),
        }
    }

    /// Accepts a connection, and returns it with the peer's address.
    pub async fn accept(&self) -> io::Result<(BoxStream, SocketAddr)> {
        match self {
            Self::Host(listener) => {
                let (stream, peer) = listener.accept().await?;
                Ok((configure(stream)?, peer))
            }
            Self::Simulated(listener) => Ok(poll_fn(|cx| listener.poll_accept(cx)).await),
        }
    }
}

impl std::fmt::Debug for Listener {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Listener").field(&self.address()).finish()
    }
}
