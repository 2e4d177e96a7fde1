//! System calls that neither std nor rustix exposes safely: per-thread namespaces, TUN devices,
//! interface addresses, file system shutdown, fsync interception and the parent-death signal.
//!
//! All of the harness's `unsafe` code is here. Each ioctl passes a value with the size and layout
//! that its opcode specifies. The kernel copies the value, and no pointer outlives a call.

#![allow(
    unsafe_code,
    reason = "ioctl, unshare, seccomp and pre_exec; each call has a SAFETY comment"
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
use std::process::{Child, Command};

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
const NOTIF_RECV: Opcode = opcode::read_write::<SeccompNotif>(b'!', 0);
const NOTIF_SEND: Opcode = opcode::read_write::<SeccompNotifResp>(b'!', 1);

/// `IFF_TUN | IFF_NO_PI`: raw IP packets without a prefix.
const TUN: u16 = 0x1001;
/// `IFF_UP | IFF_RUNNING`.
const UP: u16 = 0x41;
/// `EXT4_GOING_FLAGS_NOLOGFLUSH`: flush neither data nor the file system's journal.
const NO_LOG_FLUSH: u32 = 2;
const AF_INET: u16 = 2;

/// `struct ifreq`, `linux/if.h`: an interface name and a request-specific union.
#[repr(C)]
struct IfReq {
    name: [u8; 16],
    data: [u8; 24],
}

impl IfReq {
    fn new(name: &[u8], data: &[u8]) -> Self {
        let mut request = Self { name: [0; 16], data: [0; 24] };
        request.name[..name.len()].copy_from_slice(name);
        request.data[..data.len()].copy_from_slice(data);
        request
    }

    /// Builds a request that holds `address` as a `struct sockaddr_in`.
    fn address(name: &[u8], address: Ipv4Addr) -> Self {
        let mut data = [0; 8];
        data[..2].copy_from_slice(&AF_INET.to_ne_bytes());
        data[4..].copy_from_slice(&address.octets());
        Self::new(name, &data)
    }
}

/// `struct seccomp_notif`: the ID and details of a suspended system call.
#[repr(C)]
#[derive(Default)]
struct SeccompNotif {
    id: u64,
    details: [u64; 9],
}

/// `struct seccomp_notif_resp`.
#[repr(C)]
struct SeccompNotifResp {
    id: u64,
    value: i64,
    error: i32,
    flags: u32,
}

fn set<const REQUEST: Opcode, T>(fd: impl AsFd, value: T) -> io::Result<()> {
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
pub fn unshare(mounts: bool) -> io::Result<()> {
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
    set::<SET_TUN, _>(&device, IfReq::new(NAME, &TUN.to_ne_bytes()))?;

    // Interfaces are configured through any socket of their namespace. This one sends nothing.
    let socket = UdpSocket::bind("0.0.0.0:0")?;
    set::<SET_ADDRESS, _>(&socket, IfReq::address(NAME, address))?;
    set::<SET_MASK, _>(&socket, IfReq::address(NAME, Ipv4Addr::new(255, 255, 0, 0)))?;
    set::<SET_FLAGS, _>(&socket, IfReq::new(NAME, &UP.to_ne_bytes()))?;
    set::<SET_FLAGS, _>(&socket, IfReq::new(b"lo", &UP.to_ne_bytes()))?;
    Ok(device)
}

/// Shuts a file system down as a power cut would. Unsynced data is lost, and all further writes
/// fail.
///
/// # Errors
/// Fails without root, or if the file system does not support shutdown.
pub fn shut_down(dir: impl AsFd) -> io::Result<()> {
    set::<SHUT_DOWN, u32>(dir, NO_LOG_FLUSH)
}

/// Suspends every future fsync of the calling thread and its children until [`resume_sync`] is
/// called with its ID. [`next_sync`] reads the IDs from the returned descriptor.
///
/// # Errors
/// Fails without root, or if the kernel lacks seccomp filters.
pub fn hold_syncs() -> io::Result<OwnedFd> {
    // `k` is the operand, and `jt` the number of instructions to skip if a comparison holds.
    let step = |code: u32, jt, k: u32| sock_filter { code: code as u16, jt, jf: 0, k };
    let jump_if_eq = libc::BPF_JMP | libc::BPF_JEQ | libc::BPF_K;
    let ret = libc::BPF_RET | libc::BPF_K;
    let mut steps = [
        // The system call number is at offset 0.
        step(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, 0, 0),
        step(jump_if_eq, 2, libc::SYS_fsync as u32),
        step(jump_if_eq, 1, libc::SYS_fdatasync as u32),
        step(ret, 0, libc::SECCOMP_RET_ALLOW),
        step(ret, 0, libc::SECCOMP_RET_USER_NOTIF),
    ];

    let filter = libc::sock_fprog { len: steps.len() as u16, filter: steps.as_mut_ptr() };
    let set = libc::SECCOMP_SET_MODE_FILTER;
    let flags = libc::SECCOMP_FILTER_FLAG_NEW_LISTENER;
    // SAFETY: the kernel copies the filter program, which outlives the call.
    let fd = unsafe { libc::syscall(libc::SYS_seccomp, set, flags, &raw const filter) };
    if fd < 0 {
        return Err(io::Error::last_os_error());
    }
    // SAFETY: the kernel has just created this descriptor, and nothing else owns it.
    Ok(unsafe { OwnedFd::from_raw_fd(fd as i32) })
}

/// Returns the ID of the next suspended fsync.
///
/// # Errors
/// Fails if the calling process has exited.
pub fn next_sync(syncs: impl AsFd) -> io::Result<u64> {
    let mut call = SeccompNotif::default();
    // SAFETY: the kernel writes a `struct seccomp_notif`.
    unsafe { ioctl(syncs, Updater::<NOTIF_RECV, SeccompNotif>::new(&mut call)) }?;
    Ok(call.id)
}

/// Lets a suspended fsync proceed.
///
/// # Errors
/// Fails if the calling process has exited.
pub fn resume_sync(syncs: impl AsFd, id: u64) -> io::Result<()> {
    let flags = libc::SECCOMP_USER_NOTIF_FLAG_CONTINUE as u32;
    set::<NOTIF_SEND, _>(syncs, SeccompNotifResp { id, value: 0, error: 0, flags })
}

/// Makes the child receive `SIGKILL` when the thread that spawned it exits, for any reason.
pub fn kill_with_parent(command: &mut Command) {
    let before = || set_parent_process_death_signal(Some(Signal::KILL)).map_err(Into::into);
    // SAFETY: between fork and exec, the closure makes one system call and does not allocate.
    unsafe { command.pre_exec(before) };
}

/// Kills and reaps a child, which may already have exited.
pub fn kill_and_wait(mut child: Child) {
    let _exited = child.kill();
    let _status = child.wait();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ioctl_layouts_match_kernel_abi() {
        assert_eq!(size_of::<IfReq>(), 40, "struct ifreq of 64-bit Linux");
        assert_eq!((SET_TUN, SHUT_DOWN), (0x4004_54ca, 0x8004_587d));
        assert_eq!((NOTIF_RECV, NOTIF_SEND), (0xc050_2100, 0xc018_2101));
        let request = IfReq::address(b"lo", Ipv4Addr::new(10, 78, 0, 1));
        assert_eq!(&request.name[..3], b"lo\0");
        assert_eq!(request.data[..8], [2, 0, 0, 0, 10, 78, 0, 1]);
    }
}
