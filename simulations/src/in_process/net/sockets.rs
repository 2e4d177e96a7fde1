//! Socket operations on the simulated network.

use super::{ConnectState, ListenSocket, Pipe, Segment, SimNetwork, WINDOW, wake};
use std::collections::{BTreeSet, VecDeque};
use std::task::Waker;
use tokio::io::ReadBuf;

impl SimNetwork {
    pub fn listen(&mut self, host: usize) {
        let listener = &mut self.listeners[host];
        (listener.listening, listener.powered) = (true, true);
        listener.backlog.clear();
    }

    /// Powers on a host that does not listen, such as the client host.
    pub fn power_on(&mut self, host: usize) {
        self.listeners[host].powered = true;
    }

    /// Starts tearing down a host's process. Without `powered`, its peers are not notified.
    pub fn start_teardown(&mut self, host: usize, powered: bool) {
        self.current_step = None;
        let listener = ListenSocket { powered, ..ListenSocket::default() };
        let listener = std::mem::replace(&mut self.listeners[host], listener);
        for id in listener.backlog {
            if let Some(pipe) = self.pipes.get_mut(&id) {
                pipe.reader_dropped = true;
            }
        }
        if !powered {
            self.silent.insert(host);
        }
        self.ending = Some(BTreeSet::new());
    }

    /// Finishes the teardown once the process's sockets are dropped. Later activity belongs to the
    /// next process.
    pub fn finish_teardown(&mut self, host: usize) {
        let closed = self.ending.take();
        closed.into_iter().flatten().for_each(|id| self.close(id));
        self.silent.remove(&host);
    }

    /// Starts a connection attempt and returns the outgoing pipe.
    pub fn connect(&mut self, from: usize, to: usize) -> u64 {
        let id = self.next;
        self.next += 2;
        self.pipes.insert(id, Pipe { from, to, ..Pipe::default() });
        self.pipes.insert(id ^ 1, Pipe { from: to, to: from, ..Pipe::default() });
        self.connecting.insert(id, ConnectState::Pending);
        self.send(id, Segment::Open);
        id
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

    /// Accepts the next connection on `host` and returns its outgoing pipe.
    pub fn accept(&mut self, host: usize, waker: &Waker) -> Option<u64> {
        let listener = &mut self.listeners[host];
        let accepted = listener.backlog.pop_front().map(|id| id ^ 1);
        if accepted.is_none() {
            listener.waker = Some(waker.clone());
        }
        accepted
    }

    /// Sends as many bytes as fit into the window. Returns `None` if the connection was reset.
    pub fn write(&mut self, id: u64, bytes: &[u8], waker: &Waker) -> Option<usize> {
        let pipe = self.pipes.get_mut(&id).filter(|p| !p.reset)?;
        let count = (WINDOW - pipe.in_flight).min(bytes.len());
        if count == 0 {
            pipe.writer = Some(waker.clone());
            return Some(0);
        }
        pipe.in_flight += count;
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

    pub fn shutdown(&mut self, id: u64) {
        self.send(id, Segment::End);
    }

    /// Closes both directions. `id` is the caller's outgoing pipe.
    pub fn close(&mut self, id: u64) {
        if let Some(ending) = &mut self.ending {
            ending.insert(id);
            return;
        }
        self.connecting.remove(&id);
        self.shutdown(id);
        if let Some(back) = self.pipes.get_mut(&(id ^ 1)) {
            back.reader_dropped = true;
            back.ready = VecDeque::new();
        }
        self.remove_if_closed(id);
    }
}
