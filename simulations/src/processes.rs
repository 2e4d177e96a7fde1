//! The process world: real nodes with real TLS and real files, each in its own network namespace.
//! An emulator in this process forwards their packets, and delays, drops, duplicates or holds them
//! as the faults require.
//!
//! Runs are not deterministic here, because CPU scheduling, disks and timers are real. The fate of
//! the n-th packet on a link and the clients' operations still derive from the seed.
//!
//! Only directories and cgroups can outlive this process. Namespaces, devices and mounts disappear
//! with their threads and child processes, and the children are killed however this process exits.

mod availability;
mod bad_disks;
mod bad_input;
mod capabilities;
mod cgroup;
mod client_runtime;
mod cluster;
mod disk;
mod emulator;
mod faults;
mod final_state;
mod harness;
mod machines;
mod namespace;
mod node;
mod orders;
pub mod probe;
mod programs;
mod queue;
mod resources;
mod state;
mod sync_delay;
mod sys;
mod tcp;
mod watch;

use self::cluster::Cluster;
use self::harness::Harness;
use crate::outcome::RunOutcome;
use crate::plan::{FaultAction, Micros, Plan};
use std::fmt::Display;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

/// An error that prevented a run from completing.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The host lacks a required capability or resource.
    #[error("failed to {action}: {error}; check the host with `watchfire simulate probe`")]
    Host { action: &'static str, error: std::io::Error },
    #[error(transparent)]
    Config(#[from] node_config::adapters::cluster_files::Error),
    #[error(transparent)]
    Files(#[from] host::files::Error),
    #[error("failed to issue or read a certificate: {0}")]
    Certificate(String),
    #[error("node {name} exited before the run started: {last_line}")]
    NodeExited { name: String, last_line: String },
    #[error(
        "the cluster did not become ready: {ready} of {count} nodes are ready and {acting} \
         workloads have an active owner; use --keep to retain the node logs"
    )]
    NotReady { ready: usize, count: usize, acting: usize },
    #[error("interrupted; all nodes were stopped")]
    Interrupted,
    #[error("a harness thread exited unexpectedly")]
    ThreadExited,
}

impl Error {
    const fn host(action: &'static str, error: std::io::Error) -> Self {
        Self::Host { action, error }
    }

    fn certificate(error: impl Display) -> Self {
        Self::Certificate(error.to_string())
    }
}

/// The part of a run that is in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Starting,
    Faults,
    Healing,
}

impl std::fmt::Display for Phase {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.pad(match self {
            Self::Starting => "waiting for the cluster",
            Self::Faults => "faults",
            Self::Healing => "healing",
        })
    }
}

/// The state of a run, for a progress bar.
#[derive(Debug)]
pub struct Progress<'a> {
    pub seed: u64,
    pub phase: Phase,
    /// Microseconds since the start of the run.
    pub now: Micros,
    pub end: Micros,
    /// IDs of the active faults.
    pub faults: Vec<&'a str>,
    /// Peak memory of any node, in bytes.
    pub memory: u64,
}

pub struct ProcessOptions<'a> {
    pub executable: PathBuf,
    /// The binary that nodes run until they are upgraded, if any.
    pub older: Option<PathBuf>,
    /// Whether to keep the run's directory, with its configuration, state and logs.
    pub keep: bool,
    /// Set to abort the run.
    pub stop: &'a AtomicBool,
    /// Called with a progress report twice a second.
    pub on_progress: &'a dyn Fn(&Progress<'_>),
}

#[derive(Debug)]
pub struct ProcessRun {
    /// The outcome. Its step count is the number of delivered packets. It has no trace hash,
    /// because runs are not deterministic.
    pub outcome: RunOutcome,
    /// Time until all processes were started.
    pub set_up: Duration,
    /// Further time until all nodes were members and every workload had an owner.
    pub ready: Duration,
    /// Time taken to remove the cluster.
    pub tear_down: Duration,
    pub dir: Option<PathBuf>,
}

/// Runs a plan on real node processes.
///
/// # Errors
/// Returns [`Error`] if the run could not be carried out. A fault that the host cannot apply is not
/// an error: it is recorded in the journal and makes the run inconclusive.
pub fn run(plan: &Plan, options: &ProcessOptions<'_>) -> Result<ProcessRun, Error> {
    let capabilities = capabilities::HostCapabilities::probe(plan, options.older.is_some());
    let since = Instant::now();
    if plan.has_fault(|action| matches!(action, FaultAction::BrokenModel(_))) {
        // Train up front, because it would block the harness for a second or two. Errors are
        // reported where the bundle is used.
        let _bundle = crate::learnt::trained_bundle();
    }

    let program = options.older.as_ref().unwrap_or(&options.executable);
    let mut cluster = Cluster::start(plan, program, &capabilities)?;
    cluster.dir.keep = options.keep;
    let set_up = since.elapsed();

    (options.on_progress)(&Progress {
        seed: plan.seed,
        phase: Phase::Starting,
        now: 0,
        end: plan.end(),
        faults: Vec::new(),
        memory: 0,
    });
    cluster.wait_ready(plan, options.stop)?;
    let ready = since.elapsed() - set_up;

    let mut harness = Harness::new(plan, options, &mut cluster, capabilities);
    harness.run()?;

    let shared = std::sync::Arc::clone(&harness.shared);
    let paused = harness.paused.clone();
    let corrupted = std::mem::take(&mut harness.bad_disks.corrupted);
    final_state::query_nodes(&cluster, &shared, &paused, plan.end())?;
    final_state::inspect_disks(&mut cluster, &shared, &corrupted, plan)?;
    let steps = cluster.emulator.queue().delivered();
    let dir = options.keep.then(|| cluster.dir.path.clone());

    let since = Instant::now();
    drop(cluster);
    let tear_down = since.elapsed();

    let outcome = RunOutcome { journal: shared.recorder.take(), steps, ..RunOutcome::default() };
    Ok(ProcessRun { outcome, set_up, ready, tear_down, dir })
}
