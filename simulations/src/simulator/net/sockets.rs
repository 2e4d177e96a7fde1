//! Socket operations on the simulated network.
//!
//! A connection is two pipes, one per direction. The opposite of pipe `id` is `id ^ 1`.

use super::{ConnectState, Pipe, Port, Segment, SimNetwork, WINDOW, wake};
use platform::simulation::SimulatedDatagrams;
use std::collections::VecDeque;
use std::net::Ipv4Addr;
use std::task::Waker;
use tokio::io::ReadBuf;
use tokio::sync::mpsc;

/// The first port that is assigned to a listener that asks for any.
const FIRST_EPHEMERAL_PORT: u16 = 40_000;

impl SimNetwork {
    /// Makes `name` an address of `port`.
    pub fn add_name(&mut self, name: &str, port: u16) {
        self.names.insert(name.to_owned(), port);
    }

    /// Binds a port, or any if it is 0. Returns its number, or `None` if it is in use.
    pub fn listen(&mut self, host: usize, port: u16) -> Option<u16> {
        let port = match port {
            0 => (FIRST_EPHEMERAL_PORT..u16::MAX).find(|port| !self.ports.contains_key(port))?,
            _ => port,
        };
        if self.ports.get(&port).is_some_and(|bound| bound.is_listening) {
            return None;
        }
        self.ports.insert(port, Port { host, is_listening: true, ..Port::default() });
        Some(port)
    }

    /// Frees a port, and closes the connections that it has not accepted yet.
    pub fn stop_listening(&mut self, port: u16) {
        let Some(port) = self.ports.get_mut(&port) else { return };
        port.is_listening = false;
        port.waker = None;
        for incoming in std::mem::take(&mut port.backlog) {
            self.close(incoming ^ 1);
        }
    }

    /// Binds a UDP port, unless it is in use.
    pub fn bind_datagrams(&mut self, port: u16) -> Option<SimulatedDatagrams> {
        if self.datagram_ports.get(&port).is_some_and(|bound| !bound.is_closed()) {
            return None;
        }
        let (sender, receiver) = mpsc::unbounded_channel();
        self.datagram_ports.insert(port, sender);
        Some(receiver)
    }

    /// Delivers a datagram at once, as from a program on the port's own host. Returns whether the
    /// port is bound.
    pub fn send_datagram(&self, port: u16, datagram: Vec<u8>) -> bool {
        let sender = (Ipv4Addr::LOCALHOST, FIRST_EPHEMERAL_PORT).into();
        self.datagram_ports.get(&port).is_some_and(|bound| bound.send((datagram, sender)).is_ok())
    }

    pub fn power_on(&mut self, host: usize) {
        self.silent.remove(&host);
    }

    pub fn power_off(&mut self, host: usize) {
        self.silent.insert(host);
    }

    /// Closes the sockets of a host, as its kernel does when the process ends.
    pub fn close_all(&mut self, host: usize) {
        let ports = self.ports.iter().filter(|(_, port)| port.host == host);
        for port in Vec::from_iter(ports.map(|(number, _)| *number)) {
            self.stop_listening(port);
        }

        let incoming = self.pipes.iter().filter(|(_, pipe)| pipe.to == host && pipe.is_established);
        for outgoing in Vec::from_iter(incoming.map(|(id, _)| id ^ 1)) {
            self.close(outgoing);
        }
    }

    /// Starts a connection attempt and returns the outgoing pipe, or `None` for an unknown address.
    pub fn connect(&mut self, from: usize, address: &str) -> Option<u64> {
        // All hosts share one space of ports, so the host part of the address is ignored.
        let port = match address.rsplit_once(':') {
            Some((_, port)) => port.parse().ok()?,
            None => *self.names.get(address)?,
        };
        let to = self.ports.get(&port)?.host;

        let id = self.next;
        self.next += 2;
        let back = Pipe { from: to, to: from, is_established: true, ..Pipe::default() };
        self.pipes.insert(id, Pipe { from, to, ..Pipe::default() });
        self.pipes.insert(id ^ 1, back);
        self.connecting.insert(id, ConnectState::Pending);
        self.send(id, Segment::Open(port));
        Some(id)
    }

    /// Returns whether the side that writes to `outgoing` has closed its socket, which shows in its
    /// no longer reading the opposite pipe.
    fn is_closed(&self, outgoing: u64) -> bool {
        self.pipes.get(&(outgoing ^ 1)).is_none_or(|back| back.reader_dropped)
    }

    /// Polls a connection attempt, and registers `waker` if it is still pending.
    pub fn poll_connect(&mut self, id: u64, waker: &Waker) -> ConnectState {
        let state = self.connecting.get(&id).copied().unwrap_or(ConnectState::Refused);
        match state {
            ConnectState::Pending => {
                if let Some(pipe) = self.pipes.get_mut(&(id ^ 1)) {
                    pipe.reader = Some(waker.clone());
                }
            }
            ConnectState::Open | ConnectState::Refused => {
                self.connecting.remove(&id);
            }
        }
        state
    }

    /// Accepts the next connection on `port` and returns its outgoing pipe and its peer.
    pub fn accept(&mut self, port: u16, waker: &Waker) -> Option<(u64, usize)> {
        let listener = self.ports.get_mut(&port)?;
        let accepted = listener.backlog.pop_front().map(|id| id ^ 1);
        if accepted.is_none() {
            listener.waker = Some(waker.clone());
        }
        accepted.map(|out| (out, self.pipes[&out].to))
    }

    /// Sends as many bytes as fit into the window. Returns `None` if the connection was reset.
    pub fn write(&mut self, id: u64, bytes: &[u8], waker: &Waker) -> Option<usize> {
        if self.is_closed(id) {
            return None;
        }

        let pipe = self.pipes.get_mut(&id).filter(|pipe| !pipe.reset)?;
        let count = (WINDOW - pipe.in_flight).min(bytes.len());
        if count == 0 {
            pipe.writer = Some(waker.clone());
            return Some(0);
        }

        pipe.in_flight += count;
        if let Some(link) = self.links.get_mut(&(pipe.from, pipe.to)) {
            link.traffic.messages += 1;
            link.traffic.bytes += count as u64;
        }
        self.send(id, Segment::Bytes(bytes[..count].to_vec()));
        Some(count)
    }

    /// Reads the available bytes, or none at end of stream. Returns `None` if the read would block.
    pub fn read(
        &mut self,
        id: u64,
        out: &mut ReadBuf<'_>,
        waker: &Waker,
    ) -> Option<std::io::Result<()>> {
        let broken = || std::io::Error::from(std::io::ErrorKind::ConnectionReset);
        let Some(pipe) = self.pipes.get_mut(&id) else { return Some(Err(broken())) };
        if pipe.ready.is_empty() {
            if pipe.reset {
                return Some(Err(broken()));
            }
            if pipe.closed {
                return Some(Ok(()));
            }
            pipe.reader = Some(waker.clone());
            return None;
        }

        let (first, _) = pipe.ready.as_slices();
        let count = first.len().min(out.remaining());
        out.put_slice(&first[..count]);
        pipe.ready.drain(..count);
        pipe.in_flight = pipe.in_flight.saturating_sub(count);
        wake(&mut pipe.writer);
        Some(Ok(()))
    }

    /// Ends the stream in one direction, like a TCP FIN. The other direction stays open.
    pub fn shutdown(&mut self, id: u64) {
        self.send(id, Segment::End);
    }

    /// Closes both directions. `id` is the caller's outgoing pipe.
    pub fn close(&mut self, id: u64) {
        if self.is_closed(id) {
            return;
        }

        self.connecting.remove(&id);
        self.shutdown(id);
        if let Some(back) = self.pipes.get_mut(&(id ^ 1)) {
            back.reader_dropped = true;
            back.ready = VecDeque::new();
            back.reader = None;
        }
        self.remove_if_closed(id);
    }
}
