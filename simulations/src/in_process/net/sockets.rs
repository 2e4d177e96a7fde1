//! Socket operations on the simulated network.

use super::{Arrival, Door, Net, Opening, Pipe, WINDOW, wake};
use std::collections::{BTreeSet, VecDeque};
use std::task::Waker;
use tokio::io::ReadBuf;

impl Net {
    /// Starts listening on `host`.
    pub fn listen(&mut self, host: usize) {
        let door = &mut self.doors[host];
        (door.open, door.powered) = (true, true);
        door.waiting.clear();
    }

    /// Powers on a host that does not listen, such as the client host.
    pub fn power(&mut self, host: usize) {
        self.doors[host].powered = true;
    }

    /// Starts tearing down a host's process. Without `powered`, its peers are not notified.
    pub fn ends(&mut self, host: usize, power: bool) {
        self.turn = None;
        let door = Door { powered: power, ..Door::default() };
        let door = std::mem::replace(&mut self.doors[host], door);
        for number in door.waiting {
            if let Some(pipe) = self.pipes.get_mut(&number) {
                pipe.unread = true;
            }
        }
        if !power {
            self.silent.insert(host);
        }
        self.ending = Some(BTreeSet::new());
    }

    /// Finishes the teardown once the process's sockets are dropped. Later activity belongs to the
    /// next process.
    pub fn ended(&mut self, host: usize) {
        let closed = self.ending.take();
        closed.into_iter().flatten().for_each(|number| self.close(number));
        self.silent.remove(&host);
    }

    /// Starts a connection attempt and returns the outgoing pipe.
    pub fn open(&mut self, from: usize, to: usize) -> u64 {
        let number = self.next;
        self.next += 2;
        self.pipes.insert(number, Pipe { from, to, ..Pipe::default() });
        self.pipes.insert(number ^ 1, Pipe { from: to, to: from, ..Pipe::default() });
        self.opening.insert(number, Opening::Waits);
        self.send(number, Arrival::Open);
        number
    }

    /// Polls a connection attempt, and registers `waker` if it is still pending.
    pub fn opening(&mut self, number: u64, waker: &Waker) -> Opening {
        let opening = self.opening.get(&number).copied().unwrap_or(Opening::Refused);
        match opening {
            Opening::Waits => {
                if let Some(pipe) = self.pipes.get_mut(&(number ^ 1)) {
                    pipe.reader = Some(waker.clone());
                }
            }
            Opening::Open | Opening::Refused => {
                self.opening.remove(&number);
            }
        }
        opening
    }

    /// Accepts the next connection on `host` and returns its outgoing pipe.
    pub fn accept(&mut self, host: usize, waker: &Waker) -> Option<u64> {
        let door = &mut self.doors[host];
        let taken = door.waiting.pop_front().map(|number| number ^ 1);
        if taken.is_none() {
            door.waker = Some(waker.clone());
        }
        taken
    }

    /// Sends as many bytes as fit into the window. Returns `None` if the connection was reset.
    pub fn write(&mut self, number: u64, bytes: &[u8], waker: &Waker) -> Option<usize> {
        let pipe = self.pipes.get_mut(&number).filter(|p| !p.broken)?;
        let room = (WINDOW - pipe.flying).min(bytes.len());
        if room == 0 {
            pipe.writer = Some(waker.clone());
            return Some(0);
        }
        pipe.flying += room;
        self.send(number, Arrival::Bytes(bytes[..room].to_vec()));
        Some(room)
    }

    /// Reads the available bytes, or none at end of stream. Returns `None` if the read would block.
    pub fn read(
        &mut self,
        number: u64,
        out: &mut ReadBuf<'_>,
        waker: &Waker,
    ) -> Option<std::io::Result<()>> {
        let broken = || std::io::Error::from(std::io::ErrorKind::ConnectionReset);
        let Some(pipe) = self.pipes.get_mut(&number) else { return Some(Err(broken())) };
        if pipe.ready.is_empty() {
            if pipe.broken {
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
        pipe.flying = pipe.flying.saturating_sub(count);
        wake(&mut pipe.writer);
        Some(Ok(()))
    }

    /// Shuts down the writing side.
    pub fn shut(&mut self, number: u64) {
        self.send(number, Arrival::End);
    }

    /// Closes both directions. `id` is the caller's outgoing pipe.
    pub fn close(&mut self, number: u64) {
        if let Some(ending) = &mut self.ending {
            ending.insert(number);
            return;
        }
        self.opening.remove(&number);
        self.shut(number);
        if let Some(back) = self.pipes.get_mut(&(number ^ 1)) {
            back.unread = true;
            back.ready = VecDeque::new();
        }
        self.forget(number);
    }
}
