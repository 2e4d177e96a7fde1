//! System calls that neither std nor rustix exposes safely: per-thread namespaces, TUN devices,
//! interface addresses, file system shutdown, fsync interception and the parent-death signal.
//!
//! All of the harness's `unsafe` code is here. Each ioctl passes a value with the size and layout
//! that its opcode specifies. The kernel copies the value, and no pointer outlives a call.

#![allow(
    unsafe_code,
    reason = "ioctl, unshare, seccomp and pre_exec; the proof stands at each call"
)]

use libc::sock_filter;
use rustix::fs::{Mode, OFlags};
use rustix::ioctl::{Opcode, Setter, Updater, ioctl, opcode};
use rustix::process::{Signal, set_parent_process_death_signal};
use rustix::thread::{UnshareFlags, unshare_unsafe};
use std::io;
use std::net::{Ipv4Addr, UdpSocket};
use std::os::fd::{AsFd, FromRawFd as _, OwnedFd};
use std::os::unix::process::CommandExt as _;
use std::process::Command;

/// The name of every TUN device. Each is alone in its namespace.
const NAME: &[u8] = b"wf0";

/// `TUNSETIFF`, `linux/if_tun.h`.
const SET_TUN: Opcode = opcode::write::<i32>(b'T', 202);
/// `SIOCSIFFLAGS`, `SIOCSIFADDR`, `SIOCSIFNETMASK`, `linux/sockios.h`.
const SET_FLAGS: Opcode = 0x8914;
const SET_ADDRESS: Opcode = 0x8916;
const SET_MASK: Opcode = 0x891c;
/// `EXT4_IOC_SHUTDOWN`, `linux/ext4.h`; `XFS_IOC_GOINGDOWN` is the same.
const SHUT_DOWN: Opcode = opcode::read::<u32>(b'X', 125);
/// `SECCOMP_IOCTL_NOTIF_RECV` and `SECCOMP_IOCTL_NOTIF_SEND`, `linux/seccomp.h`.
const NEXT_CALL: Opcode = opcode::read_write::<Call>(b'!', 0);
const ANSWER_CALL: Opcode = opcode::read_write::<Answer>(b'!', 1);

/// `IFF_TUN | IFF_NO_PI`: raw IP packets without a prefix.
const TUN: u16 = 0x1001;
/// `IFF_UP | IFF_RUNNING`.
const UP: u16 = 0x41;
/// `EXT4_GOING_FLAGS_NOLOGFLUSH`: flush neither data nor the file system's journal.
const AT_ONCE: u32 = 2;
/// `AF_INET`.
const INTERNET: u16 = 2;

/// `struct ifreq`, `linux/if.h`: an interface name and a request-specific union.
#[repr(C)]
struct Interface {
    name: [u8; 16],
    said: [u8; 24],
}

impl Interface {
    fn new(name: &[u8], said: &[u8]) -> Self {
        let mut request = Self { name: [0; 16], said: [0; 24] };
        request.name[..name.len()].copy_from_slice(name);
        request.said[..said.len()].copy_from_slice(said);
        request
    }

    /// Builds a request that holds `address` as a `struct sockaddr_in`.
    fn address(name: &[u8], address: Ipv4Addr) -> Self {
        let [a, b] = INTERNET.to_ne_bytes();
        let [w, x, y, z] = address.octets();
        Self::new(name, &[a, b, 0, 0, w, x, y, z])
    }
}

/// `struct seccomp_notif`: the ID and details of a suspended system call.
#[repr(C)]
#[derive(Default)]
struct Call {
    number: u64,
    what: [u64; 9],
}

/// `struct seccomp_notif_resp`.
#[repr(C)]
struct Answer {
    number: u64,
    value: i64,
    error: i32,
    flags: u32,
}

fn ask<const REQUEST: Opcode, T>(fd: impl AsFd, value: T) -> io::Result<()> {
    // SAFETY: `set` is private, and each caller passes the type that the kernel reads for the
    // opcode: `struct ifreq` for interface requests, a `u32` for the shutdown, and `struct
    // seccomp_notif_resp` for a notification response.
    unsafe { ioctl(fd, Setter::<REQUEST, T>::new(value)) }.map_err(Into::into)
}

/// Moves the calling thread into a new, empty network namespace, and into a new mount namespace if
/// `mounts` is set. Its children inherit both, and the namespaces disappear with their last member.
///
/// # Errors
/// Fails without root, or if the kernel lacks namespace support.
pub fn leave(mounts: bool) -> io::Result<()> {
    let flags =
        UnshareFlags::NEWNET | if mounts { UnshareFlags::NEWNS } else { UnshareFlags::empty() };
    // SAFETY: only unsharing the file descriptor table is unsafe, and it stays shared.
    unsafe { unshare_unsafe(flags) }.map_err(Into::into)
}

/// Creates the TUN device of the calling thread's namespace, with `address` in a /16 network. The
/// returned non-blocking descriptor reads outgoing packets and injects incoming ones.
///
/// # Errors
/// Fails without root or without `/dev/net/tun`.
pub fn tun(address: Ipv4Addr) -> io::Result<OwnedFd> {
    let flags = OFlags::RDWR | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let device = rustix::fs::open("/dev/net/tun", flags, Mode::empty())?;
    ask::<SET_TUN, _>(&device, Interface::new(NAME, &TUN.to_ne_bytes()))?;
    let socket = UdpSocket::bind("0.0.0.0:0")?;
    ask::<SET_ADDRESS, _>(&socket, Interface::address(NAME, address))?;
    ask::<SET_MASK, _>(&socket, Interface::address(NAME, Ipv4Addr::new(255, 255, 0, 0)))?;
    ask::<SET_FLAGS, _>(&socket, Interface::new(NAME, &UP.to_ne_bytes()))?;
    ask::<SET_FLAGS, _>(&socket, Interface::new(b"lo", &UP.to_ne_bytes()))?;
    Ok(device)
}

/// Shuts a file system down as a power cut would. Unsynced data is lost, and all further writes
/// fail.
///
/// # Errors
/// Fails without root, or if the file system does not support shutdown.
pub fn shut_down(folder: impl AsFd) -> io::Result<()> {
    ask::<SHUT_DOWN, u32>(folder, AT_ONCE)
}

/// Suspends every future fsync of the calling thread and its children until [`resume_sync`] is
/// called with its ID. [`next_sync`] reads the IDs from the returned descriptor.
///
/// # Errors
/// Fails without root, or if the kernel lacks seccomp filters.
pub fn hold_syncs() -> io::Result<OwnedFd> {
    let step = |code: u32, jt, k: u32| sock_filter { code: code as u16, jt, jf: 0, k };
    let is = libc::BPF_JMP | libc::BPF_JEQ | libc::BPF_K;
    let answer = libc::BPF_RET | libc::BPF_K;
    let mut steps = [
        // The system call number is at offset 0.
        step(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, 0, 0),
        step(is, 2, libc::SYS_fsync as u32),
        step(is, 1, libc::SYS_fdatasync as u32),
        step(answer, 0, libc::SECCOMP_RET_ALLOW),
        step(answer, 0, libc::SECCOMP_RET_USER_NOTIF),
    ];
    let filter = libc::sock_fprog { len: steps.len() as u16, filter: steps.as_mut_ptr() };
    let (set, flags) = (libc::SECCOMP_SET_MODE_FILTER, libc::SECCOMP_FILTER_FLAG_NEW_LISTENER);
    // SAFETY: the kernel copies the filter program, which outlives the call.
    let made = unsafe { libc::syscall(libc::SYS_seccomp, set, flags, &raw const filter) };
    if made < 0 {
        return Err(io::Error::last_os_error());
    }
    // SAFETY: the kernel has just created this descriptor, and nothing else owns it.
    Ok(unsafe { OwnedFd::from_raw_fd(made as i32) })
}

/// Returns the ID of the next suspended fsync.
///
/// # Errors
/// Fails if the calling process has exited.
pub fn next_sync(syncs: impl AsFd) -> io::Result<u64> {
    let mut call = Call::default();
    // SAFETY: the kernel writes a `struct seccomp_notif`.
    unsafe { ioctl(syncs, Updater::<NEXT_CALL, Call>::new(&mut call)) }?;
    Ok(call.number)
}

/// Lets a suspended fsync proceed.
///
/// # Errors
/// Fails if the calling process has exited.
pub fn go_on(syncs: impl AsFd, number: u64) -> io::Result<()> {
    let flags = libc::SECCOMP_USER_NOTIF_FLAG_CONTINUE as u32;
    ask::<ANSWER_CALL, _>(syncs, Answer { number, value: 0, error: 0, flags })
}

/// Makes the child receive `SIGKILL` when the thread that spawned it exits, for any reason.
pub fn end_with_parent(command: &mut Command) {
    let before = || set_parent_process_death_signal(Some(Signal::KILL)).map_err(Into::into);
    // SAFETY: between fork and exec, the closure makes one system call and does not allocate.
    unsafe { command.pre_exec(before) };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_laid_out_as_the_kernel_reads_them() {
        assert_eq!(size_of::<Interface>(), 40, "struct ifreq of 64-bit Linux");
        assert_eq!((SET_TUN, SHUT_DOWN), (0x4004_54ca, 0x8004_587d));
        assert_eq!((NEXT_CALL, ANSWER_CALL), (0xc050_2100, 0xc018_2101));
        let request = Interface::address(b"lo", Ipv4Addr::new(10, 78, 0, 1));
        assert_eq!(&request.name[..3], b"lo\0");
        assert_eq!(request.said[..8], [2, 0, 0, 0, 10, 78, 0, 1]);
    }
}
