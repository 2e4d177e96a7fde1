//! Forwards packets between the TUN devices of all namespaces, as scheduled by a [`PacketQueue`].

use super::queue::Queue;
use crate::plan::{MILLI, Micros};
use crate::schedule::Trouble;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use std::net::Ipv4Addr;
use std::os::fd::OwnedFd;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::JoinHandle;
use std::time::Instant;
use threat::lock;

/// The /16 prefix of all addresses.
const NET: [u8; 2] = [10, 78];

/// The default MTU of a TUN device.
const PACKET: usize = 1_500;

/// Maximum delay before a link change is noticed.
const LOOK: Micros = 5 * MILLI;

/// A raised priority keeps packets on time when the CPUs are oversubscribed.
const NICE: i32 = -10;

/// Returns the address of an endpoint.
pub fn address(end: usize) -> Ipv4Addr {
    let [high, low] = (end as u16 + 1).to_be_bytes();
    Ipv4Addr::new(NET[0], NET[1], high, low)
}

/// Returns the destination endpoint of an IPv4 packet in the emulated network.
fn end_of(packet: &[u8]) -> Option<usize> {
    let to = packet.get(16..20).filter(|_| packet[0] >> 4 == 4)?;
    let number = u16::from_be_bytes([to[2], to[3]]);
    (to[..2] == NET && number > 0).then(|| usize::from(number) - 1)
}

struct Shared {
    queue: Mutex<Queue>,
    over: AtomicBool,
    start: Instant,
}

impl Shared {
    fn queue(&self) -> MutexGuard<'_, Queue> {
        // No holder of the lock can leave the queue in an inconsistent state.
        lock(&self.queue)
    }

    fn now(&self) -> Micros {
        self.start.elapsed().as_micros() as Micros
    }
}

/// The packet forwarding thread. It stops on drop.
pub struct Emulator {
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
}

impl Emulator {
    /// Starts forwarding packets between `devices`, one for each endpoint of the queue.
    ///
    /// # Errors
    /// Fails if the thread cannot be spawned.
    pub fn start(queue: Queue, devices: Vec<OwnedFd>) -> std::io::Result<Self> {
        let (queue, over) = (Mutex::new(queue), AtomicBool::new(false));
        let shared = Arc::new(Shared { queue, over, start: Instant::now() });
        let own = Arc::clone(&shared);
        let carry = move || {
            // Without this privilege, packets are merely late under load.
            let _denied = rustix::process::setpriority_process(None, NICE);
            while !own.over.load(Ordering::Relaxed) {
                turn(&own, &devices);
            }
        };
        let thread = std::thread::Builder::new().name("network".into()).spawn(carry)?;
        Ok(Self { shared, thread: Some(thread) })
    }

    /// Sets the faults of every link.
    pub fn trouble(&self, trouble: impl Fn(usize, usize) -> Trouble) {
        let mut queue = self.shared.queue();
        let now = self.shared.now();
        queue.trouble(now, trouble);
    }

    /// Drops the existing connections between `pairs`, with a TCP reset or silently.
    pub fn forget_connections(&self, pairs: &[(usize, usize)], told: bool) {
        self.shared.queue().forget_connections(pairs, told);
    }

    /// From now on, answers packets of dropped connections with a reset.
    pub fn tell_of_forgotten(&self) {
        self.shared.queue().tell_of_forgotten();
    }

    /// Returns the number of packets delivered.
    pub fn delivered(&self) -> u64 {
        self.shared.queue().delivered()
    }
}

impl Drop for Emulator {
    fn drop(&mut self) {
        self.shared.over.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _panicked = thread.join();
        }
    }
}

/// Delivers due packets, waits, and reads newly sent ones.
fn turn(shared: &Shared, devices: &[OwnedFd]) {
    let wait = {
        let mut queue = shared.queue();
        while let Some((to, packet)) = queue.arrived(shared.now()) {
            // A full device drops packets, like any full buffer.
            let _full = rustix::io::write(&devices[to], &packet);
        }
        let next = queue.next().map_or(LOOK, |at| at.saturating_sub(shared.now()));
        next.min(LOOK)
    };
    let mut waits: Vec<PollFd<'_>> =
        devices.iter().map(|device| PollFd::new(device, PollFlags::IN)).collect();
    let wait = Timespec { tv_sec: 0, tv_nsec: (wait * 1_000) as _ };
    if poll(&mut waits, Some(&wait)).unwrap_or(0) == 0 {
        return;
    }
    let ready: Vec<usize> =
        (0..waits.len()).filter(|at| waits[*at].revents().contains(PollFlags::IN)).collect();
    let mut buffer = [0; PACKET];
    for from in ready {
        while let Ok(length) = rustix::io::read(&devices[from], &mut buffer) {
            let packet = &buffer[..length];
            let mut queue = shared.queue();
            if let Some(to) = end_of(packet).filter(|to| *to < queue.ends()) {
                let now = shared.now();
                queue.send(now, (from, to), packet.to_vec());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packet_goes_where_its_address_says() {
        assert_eq!(address(0), Ipv4Addr::new(10, 78, 0, 1));
        assert_eq!(address(300), Ipv4Addr::new(10, 78, 1, 45));
        let mut packet = [0; 20];
        packet[0] = 0x45;
        packet[16..].copy_from_slice(&address(300).octets());
        assert_eq!(end_of(&packet), Some(300));
        packet[16] = 11;
        assert_eq!(end_of(&packet), None, "another net");
        assert_eq!(end_of(&packet[..19]), None, "cut off");
        packet[0] = 0x65;
        assert_eq!(end_of(&packet), None, "IPv6");
    }
}
