//! The interface that a simulator implements, and the choice between it and the host.

use domain::Timestamp;
use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::ops::Range;
use std::pin::{Pin, pin};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};

/// A bidirectional byte stream.
pub trait Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send + 'static> Stream for S {}

pub type BoxStream = Box<dyn Stream>;

pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The values of a simulated process's statics, by the address of each.
pub type Statics = Mutex<BTreeMap<usize, Arc<dyn Any + Send + Sync>>>;

/// A change that is about to be made to a file.
#[derive(Clone, Debug)]
pub enum FileChange {
    Append,
    Overwrite(Range<u64>),
    SetLength(u64),
}

/// The space of a file system, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    /// The part that is available to unprivileged users.
    pub free: u64,
    pub total: u64,
}

/// One of the two streams to which a process prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OutputStream {
    Stdout,
    Stderr,
}

/// A listening socket on a simulated network.
pub trait SimulatedListener: Send + Sync {
    fn address(&self) -> SocketAddr;

    fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<(BoxStream, SocketAddr)>;
}

/// The datagrams that arrive at a port of a simulated network, with their senders.
pub type SimulatedDatagrams = tokio::sync::mpsc::UnboundedReceiver<(Vec<u8>, SocketAddr)>;

/// One simulated process. Its tasks run on a tokio runtime with one thread and a paused clock,
/// which is also its monotonic clock.
pub trait Simulation: Send + Sync {
    fn wall(&self) -> Timestamp;

    fn random(&self) -> u64;

    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>>;

    fn listen(&self, address: SocketAddr) -> io::Result<Box<dyn SimulatedListener>>;

    fn bind_datagrams(&self, address: SocketAddr) -> io::Result<SimulatedDatagrams>;

    /// Notes a change that a power cut may undo until the next sync, or refuses it.
    fn before_change(&self, file: &File, change: FileChange) -> io::Result<()>;

    fn sync(&self, file: &File) -> io::Result<()>;

    /// Returns the longest time that a sync currently takes.
    fn sync_latency(&self) -> Duration;

    fn disk_space(&self) -> DiskSpace;

    /// Starts a thread that runs only while the rest of the simulation stands still.
    fn spawn_thread(&self, work: Box<dyn FnOnce() + Send>);

    /// Lets the simulation continue until `future` is ready. Only its threads may call this.
    fn block_on(&self, future: Pin<&mut dyn Future<Output = ()>>);

    /// Returns an environment variable of the simulated process.
    fn variable(&self, name: &str) -> Option<OsString>;

    fn print(&self, stream: OutputStream, bytes: &[u8]);

    /// Waits for the next request to stop.
    fn stop_signal(&self) -> BoxFuture<'_, ()>;

    /// Ends the process. Its code may run a little longer, but has no more effects.
    fn exit(&self, code: u8);

    /// Returns the process's own global values, because all simulated processes share a real one.
    fn statics(&self) -> &Statics;
}

thread_local! {
    static CURRENT: RefCell<Platform> = const { RefCell::new(Platform::Host) };
}

/// The machine on which code runs.
#[derive(Clone, Default)]
pub enum Platform {
    #[default]
    Host,
    Simulated(Arc<dyn Simulation>),
}

impl Platform {
    pub fn current() -> Self {
        // The value is gone while the thread exits.
        CURRENT.try_with(|current| current.borrow().clone()).unwrap_or_default()
    }

    /// Makes this the thread's platform until the guard is dropped.
    pub fn enter(&self) -> EnterGuard {
        EnterGuard { previous: CURRENT.replace(self.clone()) }
    }

    /// Polls `future` on this platform. Tasks that it spawns do not inherit the platform, and use
    /// that of the thread that polls them.
    pub async fn run<F: Future>(&self, future: F) -> F::Output {
        let mut future = pin!(future);
        poll_fn(|cx| {
            let _entered = self.enter();
            future.as_mut().poll(cx)
        })
        .await
    }
}

/// Restores the thread's previous platform when it is dropped.
#[must_use]
pub struct EnterGuard {
    previous: Platform,
}

impl Drop for EnterGuard {
    fn drop(&mut self) {
        CURRENT.replace(std::mem::take(&mut self.previous));
    }
}

/// Returns the simulated process to which this thread belongs.
pub fn current() -> Option<Arc<dyn Simulation>> {
    match Platform::current() {
        Platform::Host => None,
        Platform::Simulated(simulation) => Some(simulation),
    }
}

pub fn is_simulated() -> bool {
    current().is_some()
}
