//! Forwards packets between the TUN devices of all namespaces, as scheduled by a [`PacketQueue`].
//!
//! An *endpoint* is the index of one namespace, and the queue applies the delays and faults of the
//! links between them.

use super::queue::PacketQueue;
use crate::plan::{MILLI, Micros};
use crate::schedule::LinkFaults;
use domain::lock;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use std::net::Ipv4Addr;
use std::os::fd::OwnedFd;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::JoinHandle;
use std::time::Instant;

/// The /16 prefix of all addresses.
const SUBNET: [u8; 2] = [10, 78];

/// The default MTU of a TUN device.
const MTU: usize = 1_500;

/// Maximum delay before a link change is noticed.
const POLL_INTERVAL: Micros = 5 * MILLI;

/// A raised priority keeps packets on time when the CPUs are oversubscribed.
const NICE: i32 = -10;

pub fn address(endpoint: usize) -> Ipv4Addr {
    let [high, low] = (endpoint as u16 + 1).to_be_bytes();
    Ipv4Addr::new(SUBNET[0], SUBNET[1], high, low)
}

/// Returns the destination endpoint of an IPv4 packet in the emulated network.
fn destination(packet: &[u8]) -> Option<usize> {
    // The first four bits are the IP version, and bytes 16 to 19 the destination address.
    let to = packet.get(16..20).filter(|_| packet[0] >> 4 == 4)?;
    let number = u16::from_be_bytes([to[2], to[3]]);
    (to[..2] == SUBNET && number > 0).then(|| usize::from(number) - 1)
}

struct EmulatorState {
    queue: Mutex<PacketQueue>,
    stopped: AtomicBool,
    start: Instant,
}

impl EmulatorState {
    fn now(&self) -> Micros {
        self.start.elapsed().as_micros() as Micros
    }
}

/// The packet forwarding thread. It stops on drop.
pub struct Emulator {
    shared: Arc<EmulatorState>,
    thread: Option<JoinHandle<()>>,
}

impl Emulator {
    /// Starts forwarding packets between `devices`, one for each endpoint of the queue.
    pub fn start(queue: PacketQueue, devices: Vec<OwnedFd>) -> std::io::Result<Self> {
        let queue = Mutex::new(queue);
        let stopped = AtomicBool::new(false);
        let shared = Arc::new(EmulatorState { queue, stopped, start: Instant::now() });

        let own = Arc::clone(&shared);
        let carry = move || {
            // Without this privilege, packets are merely late under load.
            let _denied = rustix::process::setpriority_process(None, NICE);
            while !own.stopped.load(Ordering::Relaxed) {
                forward(&own, &devices);
            }
        };
        let thread = std::thread::Builder::new().name("network".into()).spawn(carry)?;
        Ok(Self { shared, thread: Some(thread) })
    }

    pub fn queue(&self) -> MutexGuard<'_, PacketQueue> {
        lock(&self.shared.queue)
    }

    pub fn set_faults(&self, faults: impl Fn(usize, usize) -> LinkFaults) {
        let mut queue = self.queue();
        let now = self.shared.now();
        queue.set_faults(now, faults);
    }
}

impl Drop for Emulator {
    fn drop(&mut self) {
        self.shared.stopped.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _panicked = thread.join();
        }
    }
}

/// Delivers due packets, waits, and reads newly sent ones.
fn forward(shared: &EmulatorState, devices: &[OwnedFd]) {
    let wait = {
        let mut queue = lock(&shared.queue);
        while let Some((to, packet)) = queue.pop_arrived(shared.now()) {
            // A full device drops packets, like any full buffer.
            let _full = rustix::io::write(&devices[to], &packet);
        }
        let next = queue.next_arrival().map_or(POLL_INTERVAL, |at| at.saturating_sub(shared.now()));
        next.min(POLL_INTERVAL)
    };

    let mut fds: Vec<PollFd<'_>> =
        devices.iter().map(|device| PollFd::new(device, PollFlags::IN)).collect();
    let wait = Timespec { tv_sec: 0, tv_nsec: (wait * 1_000) as _ };
    if poll(&mut fds, Some(&wait)).unwrap_or(0) == 0 {
        return;
    }

    let ready: Vec<usize> =
        (0..fds.len()).filter(|at| fds[*at].revents().contains(PollFlags::IN)).collect();
    let mut buffer = [0; MTU];
    for from in ready {
        while let Ok(length) = rustix::io::read(&devices[from], &mut buffer) {
            let packet = &buffer[..length];
            let mut queue = lock(&shared.queue);
            if let Some(to) = destination(packet).filter(|to| *to < queue.endpoints()) {
                let now = shared.now();
                queue.send(now, from, to, packet.to_vec());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn destination_is_parsed_from_ipv4_header() {
        assert_eq!(address(0), Ipv4Addr::new(10, 78, 0, 1));
        assert_eq!(address(300), Ipv4Addr::new(10, 78, 1, 45));
        let mut packet = [0; 20];
        packet[0] = 0x45;
        packet[16..].copy_from_slice(&address(300).octets());
        assert_eq!(destination(&packet), Some(300));
        packet[16] = 11;
        assert_eq!(destination(&packet), None, "another subnet");
        assert_eq!(destination(&packet[..19]), None, "truncated");
        packet[0] = 0x65;
        assert_eq!(destination(&packet), None, "IPv6");
    }
}
