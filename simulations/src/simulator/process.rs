//! A simulated process: its runtime, and the platform that its code sees.

use super::disk::Disk;
use super::net::{SharedNetwork, TICK};
use super::stream::{self, SimListener};
use super::threads;
use crate::plan::Micros;
use domain::entropy::mix64;
use domain::{Timestamp, lock};
use platform::simulation::{
    BoxFuture, BoxStream, DiskSpace, FileChange, OutputStream, SimulatedDatagrams,
    SimulatedListener, Statics,
};
use platform::{Platform, Simulation};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Notify;

const DISK_BYTES: u64 = 100 << 30;

/// The parts of a host that outlive its processes.
#[derive(Clone)]
pub struct Machine {
    pub host: usize,
    pub net: SharedNetwork,
    /// Without it, files never fail or lose a write.
    pub disk: Option<Arc<Mutex<Disk>>>,
    /// The wall time at the start of the simulation, in microseconds. A change steps the clock.
    pub epoch: Arc<AtomicI64>,
}

/// The destination of an output stream, or `None` to discard it.
pub type Sink = Option<Arc<Mutex<dyn Write + Send>>>;

/// The variables and output streams that a process inherits.
#[derive(Clone, Default)]
pub struct Environment {
    pub variables: BTreeMap<String, OsString>,
    pub stdout: Sink,
    pub stderr: Sink,
}

/// The way in which a process has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    Code(u8),
    Killed,
}

/// The state of a process that an operating system would hold.
pub struct Kernel {
    pub machine: Machine,
    environment: Environment,
    random_state: AtomicU64,
    statics: Statics,
    pub stop_requests: Notify,
    exit: OnceLock<Exit>,
    has_ended: Arc<AtomicBool>,
}

impl Kernel {
    pub fn new(machine: Machine, environment: Environment, seed: u64) -> Arc<Self> {
        Arc::new(Self {
            machine,
            environment,
            random_state: mix64(seed).into(),
            statics: Statics::default(),
            stop_requests: Notify::new(),
            exit: OnceLock::new(),
            has_ended: Arc::default(),
        })
    }

    /// Cuts the process off from the network, its disk and its output.
    pub fn end(&self, exit: Exit) {
        if self.exit.set(exit).is_ok() {
            self.has_ended.store(true, Relaxed);
            lock(&self.machine.net).close_all(self.machine.host);
        }
    }

    pub fn exit_status(&self) -> Option<Exit> {
        self.exit.get().copied()
    }

    fn check_running(&self) -> io::Result<()> {
        self.exit.get().map_or(Ok(()), |_| Err(io::Error::other("the process has ended")))
    }

    fn use_disk(&self, operation: impl FnOnce(&mut Disk) -> io::Result<()>) -> io::Result<()> {
        self.check_running()?;
        let Some(disk) = &self.machine.disk else { return Ok(()) };
        let mut disk = lock(disk);
        if disk.loses_power_now() {
            lock(&self.machine.net).power_off(self.machine.host);
            self.end(Exit::Killed);
            return self.check_running();
        }
        operation(&mut disk)
    }
}

impl Simulation for Kernel {
    fn wall(&self) -> Timestamp {
        let elapsed = lock(&self.machine.net).now() as i64;
        Timestamp::from_micros(self.machine.epoch.load(Relaxed) + elapsed)
    }

    fn random(&self) -> u64 {
        mix64(self.random_state.fetch_add(1, Relaxed))
    }

    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>> {
        Box::pin(async move {
            self.check_running()?;
            stream::connect(&self.machine.net, self.machine.host, address).await
        })
    }

    fn listen(&self, mut address: SocketAddr) -> io::Result<Box<dyn SimulatedListener>> {
        self.check_running()?;
        let net = Arc::clone(&self.machine.net);
        let port = lock(&net).listen(self.machine.host, address.port());
        address.set_port(port.ok_or(ErrorKind::AddrInUse)?);
        Ok(Box::new(SimListener { net, address, has_ended: Arc::clone(&self.has_ended) }))
    }

    fn bind_datagrams(&self, address: SocketAddr) -> io::Result<SimulatedDatagrams> {
        self.check_running()?;
        Ok(lock(&self.machine.net).bind_datagrams(address.port()).ok_or(ErrorKind::AddrInUse)?)
    }

    /// Called before each write, so that the disk can refuse it, or undo it at a power cut.
    fn before_change(&self, file: &File, change: FileChange) -> io::Result<()> {
        self.use_disk(|disk| disk.before_change(file, change))
    }

    fn sync(&self, file: &File) -> io::Result<()> {
        self.use_disk(|disk| disk.sync(file))
    }

    fn sync_latency(&self) -> Duration {
        self.machine.disk.as_ref().map_or(Duration::ZERO, |disk| lock(disk).sync_latency)
    }

    fn disk_space(&self) -> DiskSpace {
        let is_full = self.machine.disk.as_ref().is_some_and(|disk| lock(disk).is_full);
        DiskSpace { free: if is_full { 0 } else { DISK_BYTES }, total: DISK_BYTES }
    }

    fn spawn_thread(&self, work: Box<dyn FnOnce() + Send>) {
        if self.check_running().is_ok() {
            threads::spawn(work);
        }
    }

    fn block_on(&self, future: Pin<&mut dyn Future<Output = ()>>) {
        threads::block_on(future);
    }

    fn variable(&self, name: &str) -> Option<OsString> {
        self.environment.variables.get(name).cloned()
    }

    fn print(&self, stream: OutputStream, bytes: &[u8]) {
        let sink = match stream {
            OutputStream::Stdout => &self.environment.stdout,
            OutputStream::Stderr => &self.environment.stderr,
        };
        if let Some(sink) = sink
            && self.check_running().is_ok()
        {
            let _closed = lock(sink).write_all(bytes);
        }
    }

    fn stop_signal(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.stop_requests.notified())
    }

    fn exit(&self, code: u8) {
        self.end(Exit::Code(code));
    }

    fn statics(&self) -> &Statics {
        &self.statics
    }
}

/// A running process. Dropping it kills it.
pub struct Process {
    pub kernel: Arc<Kernel>,
    /// `None` only while the process is dropped.
    runtime: Option<Runtime>,
    /// The simulation time up to which the process has run.
    stepped_to: Micros,
    /// The fraction of a millisecond by which a drifting clock has yet to advance.
    carry: f64,
}

impl Process {
    /// Creates a process without tasks.
    #[expect(clippy::expect_used, reason = "a runtime without I/O needs no resources")]
    pub fn new(kernel: Arc<Kernel>) -> Self {
        let mut builder = Builder::new_current_thread();
        builder.enable_time().start_paused(true);
        // This repository's build settings enable it, but `cargo install --git` ignores them.
        #[cfg(tokio_unstable)]
        builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&kernel.random().to_le_bytes()));
        let runtime = Some(builder.build().expect("cannot create a runtime"));

        let mut net = lock(&kernel.machine.net);
        net.power_on(kernel.machine.host);
        let stepped_to = net.now();
        drop(net);
        Self { kernel, runtime, stepped_to, carry: 0.0 }
    }

    pub fn platform(&self) -> Platform {
        Platform::Simulated(self.kernel.clone())
    }

    fn runtime(&self) -> &Runtime {
        self.runtime.as_ref().unwrap_or_else(|| unreachable!("the process was dropped"))
    }

    /// Calls `act` as a part of the process, so that it reads the process's clocks.
    pub fn enter<R>(&self, act: impl FnOnce() -> R) -> R {
        let _platform = self.platform().enter();
        let _runtime = self.runtime().enter();
        act()
    }

    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.runtime().spawn(Box::pin(task) as BoxFuture<'static, ()>);
    }

    /// Runs only this process until `future` is ready, so it must not wait for the network.
    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        let _platform = self.platform().enter();
        self.runtime().block_on(future)
    }

    /// Runs the process up to the simulation time `to`. `rate` is the speed of its clock.
    pub fn step(&mut self, to: Micros, rate: f64) {
        if to <= self.stepped_to || self.kernel.exit_status().is_some() {
            return;
        }
        let from = std::mem::replace(&mut self.stepped_to, to);
        self.carry += (to - from) as f64 / 1_000.0 * rate;
        let millis = self.carry as u64;
        self.carry -= millis as f64;

        let net = &self.kernel.machine.net;
        // tokio's paused clock jumps ahead whenever all tasks are idle, so this sleep runs
        // everything that is due in the span without taking real time.
        self.block_on(async {
            lock(net).start_step(from, to);
            tokio::time::sleep(Duration::from_millis(millis)).await;
        });
        lock(net).end_step();
    }

    /// Lets the clock of a process that was paused jump to the present.
    pub fn resume(&mut self) {
        let net = &self.kernel.machine.net;
        let now = lock(net).now();
        let pause = now.saturating_sub(std::mem::replace(&mut self.stepped_to, now));
        self.block_on(async {
            lock(net).start_step(now, now + TICK);
            tokio::time::advance(Duration::from_micros(pause)).await;
        });
        lock(net).end_step();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kernel.end(Exit::Killed);
        // Destructors must find the process ended, or they would close its files cleanly.
        let _platform = self.platform().enter();
        self.runtime = None;
        drop(std::mem::take(&mut *lock(&self.kernel.statics)));
    }
}
