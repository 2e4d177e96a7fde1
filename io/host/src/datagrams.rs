//! Receives syslog over UDP (RFC 5426), one record per datagram. UDP has no backpressure, so
//! overload is shed, lowest priority first, and counted: `offered = accepted + shed` always holds.

use super::follow::Step;
use domain::lock;
use flow_control::admission::{ShedReason, admit};
use parsers::datagram_priority;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::fs;
use std::io;
use std::io::ErrorKind::{Interrupted, TimedOut, WouldBlock};
use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

/// Datagrams queued for decoding: a tenth of a second at a busy site.
pub const QUEUE_CAPACITY: usize = 16_384;

/// Longer datagrams are truncated. Receivers should accept 2,048 bytes (RFC 5426, 3.2). Four times
/// that covers the longest events seen and bounds a queue of [`QUEUE_CAPACITY`] to 128 MiB.
pub const MAX_DATAGRAM_BYTES: usize = 8_192;

/// Bytes passed to the decoder at a time.
const CHUNK_BYTES: usize = 64 << 10;

/// The interval at which the receiver thread checks for shutdown.
const READ_TIMEOUT: Duration = Duration::from_millis(100);

/// A UDP socket that is read by a dedicated thread.
#[derive(Debug)]
pub struct UdpReceiver {
    shared: Arc<Shared>,
    address: SocketAddr,
    thread: Option<JoinHandle<()>>,
}

#[derive(Debug)]
struct Shared {
    queue: Mutex<Queue>,
    capacity: usize,
    stopped: AtomicBool,
}

#[derive(Debug, Default)]
struct Queue {
    waiting: VecDeque<Box<[u8]>>,
    stats: DatagramStats,
    /// The socket error that ended the receiver thread.
    error: Option<String>,
}

impl Shared {
    fn offer(&self, datagram: &[u8]) {
        let mut queue = lock(&self.queue);
        queue.stats.offered += 1;
        match admit(datagram_priority(datagram), queue.waiting.len(), self.capacity) {
            Ok(()) => {
                queue.stats.accepted += 1;
                queue.waiting.push_back(datagram.into());
            }
            Err(reason) => queue.stats.shed[reason as usize] += 1,
        }
    }
}

domain::status_enum! {
    /// The reason that a datagram was lost. The names are keys in JSON reports.
    pub enum LossReason {
        QueueFull = "no room was left",
        Reserved = "the room left was kept for more urgent ones",
        Kernel = "the kernel dropped them before they were read",
    }
}

/// The datagram counters of a socket.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DatagramStats {
    /// Read from the socket.
    pub offered: u64,
    /// Queued for decoding.
    pub accepted: u64,
    /// Shed, indexed by [`ShedReason`]. Stored reports have a third count, which is always zero.
    pub shed: [u64; 3],
    /// Dropped by the kernel, where it reports that.
    pub dropped: u64,
}

impl DatagramStats {
    /// Returns whether every offered datagram was either accepted or shed.
    pub fn is_balanced(&self) -> bool {
        self.offered == self.accepted + self.shed.iter().sum::<u64>()
    }

    /// Returns the number of lost datagrams for each reason.
    pub const fn lost(&self) -> [(LossReason, u64); 3] {
        [
            (LossReason::QueueFull, self.shed[ShedReason::Full as usize]),
            (LossReason::Reserved, self.shed[ShedReason::Reserved as usize]),
            (LossReason::Kernel, self.dropped),
        ]
    }
}

impl UdpReceiver {
    /// Listens on `address`. Port 0 lets the system choose.
    pub fn bind(address: SocketAddr) -> io::Result<Self> {
        Self::with_capacity(address, QUEUE_CAPACITY)
    }

    fn with_capacity(address: SocketAddr, capacity: usize) -> io::Result<Self> {
        let socket = UdpSocket::bind(address)?;
        let address = socket.local_addr()?;
        socket.set_read_timeout(Some(READ_TIMEOUT))?;

        let shared = Arc::new(Shared { queue: Mutex::default(), capacity, stopped: false.into() });

        let receiving = Arc::clone(&shared);
        let thread = std::thread::Builder::new()
            .name("datagrams".into())
            .spawn(move || receive(&socket, &receiving))?;
        Ok(Self { shared, address, thread: Some(thread) })
    }

    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    pub fn name(&self) -> String {
        format!("udp:{}", self.address)
    }

    /// Appends up to one chunk of queued datagrams to `bytes`, one per line. Fails once the socket
    /// is broken and the queue is drained.
    pub fn poll(&self, bytes: &mut Vec<u8>) -> io::Result<Step> {
        let mut queue = lock(&self.shared.queue);
        let before = bytes.len();
        while bytes.len() - before < CHUNK_BYTES {
            let Some(datagram) = queue.waiting.pop_front() else { break };
            append(&datagram, bytes);
        }

        match (bytes.len() - before, &queue.error) {
            (0, Some(reason)) => Err(io::Error::other(reason.clone())),
            (0, None) => Ok(Step::Idle),
            (length, _) => Ok(Step::Data(length)),
        }
    }

    pub fn received(&self) -> DatagramStats {
        DatagramStats { dropped: dropped(self.address), ..lock(&self.shared.queue).stats }
    }
}

impl Drop for UdpReceiver {
    fn drop(&mut self) {
        self.shared.stopped.store(true, SeqCst);
        if let Some(thread) = self.thread.take() {
            // A thread that panicked has also stopped.
            let _panicked = thread.join().is_err();
        }
    }
}

fn receive(socket: &UdpSocket, shared: &Shared) {
    let mut buffer = vec![0; MAX_DATAGRAM_BYTES];
    while !shared.stopped.load(SeqCst) {
        match socket.recv_from(&mut buffer) {
            Ok((length, _)) => shared.offer(&buffer[..length]),
            Err(error) if matches!(error.kind(), WouldBlock | TimedOut | Interrupted) => {}
            Err(error) => {
                lock(&shared.queue).error = Some(error.to_string());
                return;
            }
        }
    }
}

/// Appends a datagram as one line, replacing inner line breaks with spaces.
fn append(datagram: &[u8], bytes: &mut Vec<u8>) {
    let text = datagram.trim_ascii_end();
    bytes.extend(text.iter().map(|&b| if matches!(b, b'\n' | b'\r') { b' ' } else { b }));
    bytes.push(b'\n');
}

/// Returns the kernel's drop count for the socket bound to `address`: the last column of its row in
/// `/proc/net/udp`, whose second column is `address:port` in hex.
pub fn dropped(address: SocketAddr) -> u64 {
    let table = if address.is_ipv4() { "/proc/net/udp" } else { "/proc/net/udp6" };
    let port = format!(":{:04X}", address.port());
    let text = fs::read_to_string(table).unwrap_or_default();

    let lines = text.lines().skip(1).map(|line| line.split_whitespace().collect::<Vec<_>>());
    lines
        .filter(|fields| fields.get(1).is_some_and(|local| local.ends_with(&port)))
        .filter_map(|fields| fields.last()?.parse::<u64>().ok())
        .sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Instant;

    const LOOPBACK: &str = "127.0.0.1:0";

    fn wait_until(condition: impl Fn() -> bool) {
        let started = Instant::now();
        while !condition() {
            assert!(started.elapsed() < Duration::from_secs(120), "no datagram arrived");
            std::thread::sleep(Duration::from_millis(2));
        }
    }

    #[test]
    fn overload_sheds_lowest_priority_first() {
        let datagrams = UdpReceiver::with_capacity(LOOPBACK.parse().unwrap(), 8).unwrap();
        let sender = UdpSocket::bind(LOOPBACK).unwrap();
        let send = |text: String| {
            let before = datagrams.received().offered;
            sender.send_to(text.as_bytes(), datagrams.address()).unwrap();
            wait_until(|| datagrams.received().offered > before);
        };
        // Normal records may fill half of the queue, authentication records three quarters, and
        // alerts all of it.
        (0..10).for_each(|i| send(format!("<14>usual {i}\nand on")));
        (0..10).for_each(|i| send(format!("<38>logon {i}")));
        (0..10).for_each(|i| send(format!("<9>alert {i}")));
        let all = datagrams.received();
        assert_eq!((all.offered, all.accepted), (30, 8));
        assert_eq!(all.shed, [8, 14, 0], "expected: full, reserved");
        assert!(all.is_balanced());
        let mut bytes = Vec::new();
        assert!(matches!(datagrams.poll(&mut bytes).unwrap(), Step::Data(_)));
        let lines: Vec<&str> = std::str::from_utf8(&bytes).unwrap().lines().collect();
        let expected = ["<14>usual 0 and on", "<14>usual 1 and on", "<14>usual 2 and on"];
        assert_eq!(lines.len(), 8);
        assert_eq!(lines[..3], expected);
        assert_eq!(lines[6..], ["<9>alert 0", "<9>alert 1"]);
        assert!(matches!(datagrams.poll(&mut bytes).unwrap(), Step::Idle));
        send("<14>there is room again".into());
        assert!(matches!(datagrams.poll(&mut bytes).unwrap(), Step::Data(_)));
    }

    #[test]
    fn bind_fails_on_address_in_use() {
        let first = UdpReceiver::bind(LOOPBACK.parse().unwrap()).unwrap();
        assert!(UdpReceiver::bind(first.address()).is_err());
    }
}
