//! A UDP socket for bursts of datagrams.

use platform::simulation::{self, SimulatedDatagrams};
use std::io;
use std::net::SocketAddr;
use tokio::net::UdpSocket;

/// The requested receive buffer. The kernel limits it to `net.core.rmem_max`.
const RECEIVE_BUFFER_BYTES: usize = 8 << 20;

/// A bound socket that counts the datagrams for which its buffer had no room.
pub enum DatagramSocket {
    Host { socket: UdpSocket, address: SocketAddr, reported_drops: u64 },
    Simulated(SimulatedDatagrams),
}

impl DatagramSocket {
    pub async fn bind(address: &str) -> io::Result<Self> {
        if let Some(simulation) = simulation::current() {
            let address = address.parse().map_err(io::Error::other)?;
            return simulation.bind_datagrams(address).map(Self::Simulated);
        }

        let socket = UdpSocket::bind(address).await?;
        rustix::net::sockopt::set_socket_recv_buffer_size(&socket, RECEIVE_BUFFER_BYTES)?;
        let address = socket.local_addr()?;
        Ok(Self::Host { socket, address, reported_drops: host::datagrams::dropped(address) })
    }

    /// Returns the length and the sender of the next datagram. It is safe to cancel.
    pub async fn receive(&mut self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        let (length, sender) = match self {
            Self::Host { socket, .. } => socket.recv_from(buffer).await?,
            Self::Simulated(datagrams) => {
                let (datagram, sender) = datagrams.recv().await.ok_or(io::ErrorKind::BrokenPipe)?;
                (io::Read::read(&mut datagram.as_slice(), buffer)?, sender)
            }
        };
        // A dual-stack socket reports IPv4 senders as mapped IPv6 addresses.
        Ok((length, SocketAddr::new(sender.ip().to_canonical(), sender.port())))
    }

    /// Returns the number of datagrams that the kernel has dropped since the previous call.
    pub fn take_drops(&mut self) -> u64 {
        let Self::Host { address, reported_drops, .. } = self else { return 0 };
        let total = host::datagrams::dropped(*address);
        total.saturating_sub(std::mem::replace(reported_drops, total))
    }
}
