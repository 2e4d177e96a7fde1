//! A real node: its namespace, disk and process.

use super::cores::Cores;
use super::disk::Disk;
use super::space::Space;
use super::syncs::Syncs;
use super::{Error, sys};
use rustix::process::{Pid, Resource, Rlimit, Signal, kill_process, prlimit};
use std::fs::File;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Time allowed for a graceful shutdown.
pub const END_TIME: Duration = Duration::from_secs(15);

/// A node of the test cluster. Its process is killed on drop.
pub struct Node {
    pub name: String,
    pub space: Arc<Space>,
    pub disk: Disk,
    /// Delays the node's fsync calls, if the plan needs that.
    pub syncs: Option<Syncs>,
    /// Limits the node's CPU time, if the plan needs that.
    pub cores: Option<Cores>,
    /// Incremented at each start.
    pub life: u32,
    /// Additional environment variables.
    pub environment: Vec<(String, PathBuf)>,
    executable: PathBuf,
    folder: PathBuf,
    child: Option<Child>,
}

impl Node {
    /// Creates a stopped node. Its configuration is `NAME.toml`, next to its data directory.
    pub fn new(name: &str, space: Arc<Space>, disk: Disk, executable: &Path) -> Self {
        let folder = disk.folder.parent().unwrap_or(Path::new(".")).to_owned();
        let (name, executable) = (name.to_owned(), executable.to_owned());
        let (syncs, cores, life, environment, child) = (None, None, 0, Vec::new(), None);
        Self { name, space, disk, syncs, cores, life, environment, executable, folder, child }
    }

    /// Starts the process. With `bootstrap`, it creates a new cluster.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if the process cannot be started.
    pub fn start(&mut self, founds: bool) -> Result<(), Error> {
        let child = self.spawn(founds, &self.log())?;
        let child = self.child.insert(child);
        self.life += 1;
        self.cores.as_ref().map_or(Ok(()), |cores| cores.take(child.id()))
    }

    /// Starts a second process with the same configuration, which is expected to exit with an
    /// error.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if the process cannot be started.
    pub fn start_second(&self) -> Result<Child, Error> {
        self.spawn(false, &self.folder.join(format!("{}-second.log", self.name)))
    }

    /// Sets the binary for future starts.
    pub fn becomes(&mut self, executable: &Path) {
        executable.clone_into(&mut self.executable);
    }

    fn spawn(&self, founds: bool, log: &Path) -> Result<Child, Error> {
        let log = File::options().create(true).append(true).open(log);
        let log = log.map_err(|e| Error::host("a node's log", e))?;
        let errors = log.try_clone().map_err(|e| Error::host("a node's log", e))?;
        let mut command = Command::new(&self.executable);
        command.arg("node").arg("--config").arg(self.folder.join(format!("{}.toml", self.name)));
        if founds {
            command.arg("--found");
        }
        command.envs(self.environment.iter().cloned());
        command.stdin(Stdio::null()).stdout(log).stderr(errors);
        // Ctrl-C must reach only the harness, which then stops its nodes.
        command.process_group(0);
        sys::end_with_parent(&mut command);
        let child = self.space.run(move || command.spawn()).get()?;
        child.map_err(|e| Error::host("a node's process", e))
    }

    /// Returns the path of the node's log file.
    pub fn log(&self) -> PathBuf {
        self.folder.join(format!("{}.log", self.name))
    }

    /// Returns the contents of the node's log file.
    pub fn said(&self) -> String {
        let bytes = std::fs::read(self.log()).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Returns the PID, if there is a process.
    pub fn process(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    /// Returns whether the node has a process, running or paused.
    pub const fn is_there(&self) -> bool {
        self.child.is_some()
    }

    /// Returns the exit status if the process has exited since the last call.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        let status = self.child.as_mut()?.try_wait().ok().flatten()?;
        self.child = None;
        Some(status)
    }

    /// Limits the process's data segment to `mib` MiB, or lifts the limit.
    ///
    /// `RLIMIT_DATA` counts all writable private mappings, which exceeds the resident memory. A
    /// cgroup would count actual use, but service managers own the memory cgroups.
    pub fn limit_memory(&self, mib: Option<u64>) {
        let most = Rlimit { current: mib.map(|mib| mib << 20), maximum: None };
        if let Some(process) = self.process().and_then(|id| Pid::from_raw(id as i32)) {
            let _ended = prlimit(Some(process), Resource::Data, most);
        }
    }

    /// Kills the process with `SIGKILL`.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            let _ended_before = child.kill();
            let _status = child.wait();
        }
    }

    pub fn signal(&self, signal: Signal) {
        let process = self.process().and_then(|id| Pid::from_raw(id as i32));
        if let Some(process) = process {
            let _ended = kill_process(process, signal);
        }
    }

    /// Waits for the process to exit. Kills it and returns `false` on timeout.
    pub fn ends(&mut self) -> bool {
        let since = Instant::now();
        while self.child.is_some() && self.ended().is_none() {
            if since.elapsed() > END_TIME {
                self.kill();
                return false;
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        true
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}
