//! Runs chaos experiments next to a node and stores their reports.
//!
//! Each run is a child process (`simulate run`). The node therefore does not depend on the
//! simulator's crates, and a run can be stopped at any time, yields CPU and memory to detection,
//! and cannot crash the node.

use crate::{
    Error, ExperimentInfo, ExperimentRequest, ExperimentRun, ExperimentVerdict, MAX_RETAINED_BYTES,
    MAX_RETAINED_RUNS, RunProgress, THREAD_DIVISOR, World,
};
use actors::ports::Clock as _;
use domain::lock;
use formatting::time;
use host::SystemClock;
use host::files::{Error as FileError, create_private_dir, write_private};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, ChildStderr, ChildStdout, Command};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until};

/// The grace period for finishing running seeds and writing reports after a stop request.
const STOP_GRACE: Duration = Duration::from_secs(60);

/// The timeout of a replay, which runs one seed at most twice.
const REPLAY_TIMEOUT: Duration = Duration::from_secs(600);

/// The captured output of a child process: enough for a full replay or an error message.
const MAX_OUTPUT_BYTES: usize = 64 << 10;

/// The number of final events that a replay prints.
const REPLAY_EVENTS: &str = "40";

/// The file in each run's directory that stores its request and progress.
const INDEX: &str = "run.json";

/// The work that occupies the runner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunActivity {
    Running {
        number: u32,
    },
    /// The repetition of one seed of an earlier run.
    Replaying {
        number: u32,
        seed: u64,
    },
}

/// The run and the seed to replay.
struct ReplayTarget {
    number: u32,
    seed: u64,
}

struct ActiveRun {
    number: u32,
    /// The seed being replayed, or `None` for the run itself.
    seed: Option<u64>,
    /// Stops the process, with the given reason.
    stop: Option<oneshot::Sender<String>>,
}

#[derive(Default)]
struct RunTable {
    runs: BTreeMap<u32, ExperimentRun>,
    active: Option<ActiveRun>,
}

/// Starts and tracks a node's experiments.
pub struct ExperimentRunner {
    /// The built-in experiments.
    pub catalog: Vec<ExperimentInfo>,
    dir: PathBuf,
    table: Mutex<RunTable>,
}

struct ProcessOutcome {
    /// The reason it was stopped early.
    stop_reason: Option<String>,
    /// The captured standard error.
    error: String,
}

fn host_error(error: impl std::fmt::Display) -> Error {
    Error::Host(error.to_string())
}

impl ExperimentRunner {
    /// Loads the earlier runs from the node's data directory.
    pub fn open(data: &Path, catalog: Vec<ExperimentInfo>) -> Self {
        let dir = data.join("experiments");
        let mut runs = BTreeMap::new();
        for entry in fs::read_dir(&dir).into_iter().flatten().flatten() {
            let text = fs::read(entry.path().join(INDEX)).unwrap_or_default();
            if let Ok(mut run) = serde_json::from_slice::<ExperimentRun>(&text) {
                if run.running {
                    run.running = false;
                    run.abort_reason = Some("the node that ran this experiment stopped".into());
                }
                runs.insert(run.number, run);
            }
        }
        Self { catalog, dir, table: Mutex::new(RunTable { runs, active: None }) }
    }

    pub fn threads() -> usize {
        let all = std::thread::available_parallelism().map_or(1, usize::from);
        (all / THREAD_DIVISOR).max(1)
    }

    /// Returns the retained runs, newest first.
    pub fn runs(&self) -> Vec<ExperimentRun> {
        lock(&self.table).runs.values().rev().cloned().collect()
    }

    /// Returns `None` while the runner is idle.
    pub fn active_run(&self) -> Option<RunActivity> {
        lock(&self.table).active.as_ref().map(|active| match active.seed {
            None => RunActivity::Running { number: active.number },
            Some(seed) => RunActivity::Replaying { number: active.number, seed },
        })
    }

    /// Starts an experiment.
    ///
    /// # Errors
    /// Fails if the request is invalid, a run is active or the process cannot be spawned.
    pub fn start(
        self: &Arc<Self>,
        request: ExperimentRequest,
        by: &str,
    ) -> Result<ExperimentRun, Error> {
        let seeds = request.validate(&self.catalog)?;
        let time_limit = Duration::from_secs(60 * u64::from(request.minutes));

        let (number, stop) = self.reserve(None)?;
        let run = ExperimentRun {
            number,
            request: ExperimentRequest { world: Some(World::InProcess), ..request },
            by: by.to_owned(),
            started_at: time(SystemClock::start().wall()),
            running: true,
            abort_reason: None,
            progress: RunProgress::default(),
        };

        let threads = Self::threads().to_string();
        let out = self.run_dir(number);
        let child = self.save(&run).map_err(host_error).and_then(|()| {
            let args = ["run", &run.request.experiment, "--seeds", &seeds];
            spawn(&[&args[..], &["--threads", &threads, "--out"]].concat(), &out)
        });
        let child = child.inspect_err(|_| {
            // Discard a run that never started.
            let _left = fs::remove_dir_all(&out);
            lock(&self.table).active = None;
        })?;
        lock(&self.table).runs.insert(number, run.clone());

        let runner = Arc::clone(self);
        tokio::spawn(async move {
            let on_line = |line: &str| {
                if let Some(progress) = RunProgress::parse(line) {
                    runner.update(number, |run| run.progress = progress);
                }
            };
            runner.finish(number, supervise(child, time_limit, stop, on_line).await);
        });
        Ok(run)
    }

    /// Replays one seed of a run.
    ///
    /// # Errors
    /// Fails if the report does not exist, a run is active or the process cannot be spawned.
    pub fn replay(self: &Arc<Self>, number: u32, seed: u64) -> Result<(), Error> {
        let (run, _) = self.report(number, seed, "json")?;
        let (number, stop) = self.reserve(Some(ReplayTarget { number, seed }))?;
        let child = spawn(&["replay", "--last", REPLAY_EVENTS], &self.path(&run, seed, "json"));
        let child = child.inspect_err(|_| lock(&self.table).active = None)?;

        let runner = Arc::clone(self);
        tokio::spawn(async move {
            let mut output = String::new();
            let on_line = |line: &str| {
                if output.len() + line.len() < MAX_OUTPUT_BYTES {
                    output += line;
                    output.push('\n');
                }
            };
            let outcome = supervise(child, REPLAY_TIMEOUT, stop, on_line).await;
            output += &outcome.stop_reason.unwrap_or(outcome.error);

            runner.update(number, |run| {
                if let Some(report) =
                    run.progress.reports.iter_mut().find(|report| report.seed == seed)
                {
                    report.replay = Some(output);
                }
            });
            runner.release(number);
        });
        Ok(())
    }

    /// Stops an active run or replay, keeping its results so far.
    pub fn stop(&self, number: u32, by: &str) -> Result<(), Error> {
        let mut table = lock(&self.table);
        let active = table.active.as_mut().filter(|active| active.number == number);
        let active =
            active.ok_or_else(|| Error::Unknown(format!("run {number} is not running")))?;
        if let Some(stop) = active.stop.take() {
            // The process may have just exited.
            let _ended = stop.send(format!("stopped by {by}"));
        }
        Ok(())
    }

    /// Returns a run and one of its reports. `kind` is `json` or `html`.
    pub fn report(
        &self,
        number: u32,
        seed: u64,
        kind: &str,
    ) -> Result<(ExperimentRun, Vec<u8>), Error> {
        let run = lock(&self.table).runs.get(&number).cloned();
        let run = run.filter(|run| run.progress.reports.iter().any(|report| report.seed == seed));
        let unknown = || Error::Unknown(format!("run {number} has no report for seed {seed}"));
        let run = run.ok_or_else(unknown)?;

        let file = fs::read(self.path(&run, seed, kind)).map_err(host_error)?;
        Ok((run, file))
    }

    fn run_dir(&self, number: u32) -> PathBuf {
        self.dir.join(number.to_string())
    }

    fn path(&self, run: &ExperimentRun, seed: u64, kind: &str) -> PathBuf {
        self.run_dir(run.number).join(format!("{}-{seed}.{kind}", run.request.experiment))
    }

    /// Reserves the single execution slot, for a new run or a replay. Returns the run's number and
    /// the receiver of a request to stop.
    fn reserve(
        &self,
        replay: Option<ReplayTarget>,
    ) -> Result<(u32, oneshot::Receiver<String>), Error> {
        let mut table = lock(&self.table);
        if let Some(active) = &table.active {
            return Err(Error::Busy(active.number));
        }

        let next = table.runs.last_key_value().map_or(1, |(last, _)| last + 1);
        let number = replay.as_ref().map_or(next, |target| target.number);
        let seed = replay.map(|target| target.seed);
        let (stop, stopped) = oneshot::channel();
        table.active = Some(ActiveRun { number, seed, stop: Some(stop) });
        Ok((number, stopped))
    }

    fn update(&self, number: u32, change: impl FnOnce(&mut ExperimentRun)) {
        if let Some(run) = lock(&self.table).runs.get_mut(&number) {
            change(run);
        }
    }

    /// Records the outcome of a run and prunes old runs.
    fn finish(&self, number: u32, outcome: ProcessOutcome) {
        let ProcessOutcome { stop_reason, error } = outcome;
        self.update(number, |run| {
            run.running = false;
            let is_complete = run.progress.verdict.is_some();
            run.abort_reason =
                stop_reason.or_else(|| (!is_complete).then(|| format!("run failed: {error}")));
            if run.abort_reason.is_some() && run.progress.verdict == Some(ExperimentVerdict::Pass) {
                // The seeds that did not run might have failed.
                run.progress.verdict = Some(ExperimentVerdict::Inconclusive);
            }
        });
        self.release(number);
        self.prune();
    }

    /// Deletes the oldest runs while there are too many or they are too large. The newest stays.
    fn prune(&self) {
        let mut table = lock(&self.table);
        while table.runs.len() > 1
            && (table.runs.len() > MAX_RETAINED_RUNS || disk_usage(&self.dir) > MAX_RETAINED_BYTES)
        {
            let Some((oldest, _)) = table.runs.pop_first() else { return };
            let _left = fs::remove_dir_all(self.run_dir(oldest));
        }
    }

    /// Persists the run and releases the execution slot.
    fn release(&self, number: u32) {
        let mut table = lock(&self.table);
        table.active = None;
        if let Some(Err(error)) = table.runs.get(&number).map(|run| self.save(run)) {
            tracing::warn!(run = number, %error, "failed to save the experiment run");
        }
    }

    /// Writes the run's index file, which only its owner can read.
    fn save(&self, run: &ExperimentRun) -> Result<(), FileError> {
        let dir = self.run_dir(run.number);
        create_private_dir(&dir)?;
        write_private(&dir.join(INDEX), &serde_json::to_vec(run).unwrap_or_default())
    }
}

/// Starts this executable's `simulate` command, with `path` after the `arguments`.
fn spawn(arguments: &[&str], path: &Path) -> Result<Child, Error> {
    // An upgrade may have replaced the executable on disk. This link leads to the running one.
    let own = Path::new("/proc/self/exe");
    let own =
        if own.exists() { own.into() } else { std::env::current_exe().map_err(host_error)? };

    // `--beside` makes it run as a node's background job, which prints progress for the node.
    let mut command = Command::new(own);
    command.arg0("watchfire").arg("simulate").args(arguments).arg(path).arg("--beside");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command.kill_on_drop(true).spawn().map_err(host_error)
}

fn disk_usage(dir: &Path) -> u64 {
    let runs = fs::read_dir(dir).into_iter().flatten().flatten();
    let files = runs.flat_map(|run| fs::read_dir(run.path()).into_iter().flatten().flatten());
    files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}

/// Passes a child's output lines to `on_line` until it exits, is stopped or exceeds `limit`.
async fn supervise(
    mut child: Child,
    limit: Duration,
    mut stopped: oneshot::Receiver<String>,
    mut on_line: impl FnMut(&str),
) -> ProcessOutcome {
    let error = tokio::spawn(read_stderr(child.stderr.take()));
    let mut lines = child.stdout.take().map(|out: ChildStdout| BufReader::new(out).lines());
    let mut stop_reason = None;
    let mut deadline = Instant::now() + limit;

    while let Some(lines) = &mut lines {
        let reason = tokio::select! {
            line = lines.next_line() => match line {
                Ok(Some(line)) => {
                    on_line(&line);
                    continue;
                }
                _ => break,
            },
            by = &mut stopped, if stop_reason.is_none() => by.unwrap_or_default(),
            () = sleep_until(deadline) => format!("hit the {}-minute limit", limit.as_secs() / 60),
        };

        if stop_reason.is_some() {
            // The grace period has expired.
            let _ended = child.start_kill();
            break;
        }

        // A line on standard input asks the process to stop.
        stop_reason = Some(reason);
        deadline = Instant::now() + STOP_GRACE;
        if let Some(stdin) = &mut child.stdin {
            // The process may have just exited.
            let _ended = stdin.write_all(b"\n").await;
        }
    }

    let _status = child.wait().await;
    ProcessOutcome { stop_reason, error: error.await.unwrap_or_default() }
}

/// Returns the start of standard error, and drains the rest so that the child does not block.
async fn read_stderr(error: Option<ChildStderr>) -> String {
    let Some(mut error) = error else { return String::new() };
    let mut output = Vec::new();
    let _read = (&mut error).take(MAX_OUTPUT_BYTES as u64).read_to_end(&mut output).await;
    let _read = tokio::io::copy(&mut error, &mut tokio::io::sink()).await;
    String::from_utf8_lossy(&output).trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open(data: &Path) -> ExperimentRunner {
        ExperimentRunner::open(data, vec![ExperimentInfo::new("a".into(), String::new())])
    }

    fn run(number: u32, running: bool) -> ExperimentRun {
        let (by, started_at) = ("ann".to_owned(), String::new());
        let (request, progress) = (ExperimentRequest::with_defaults("a"), RunProgress::default());
        ExperimentRun { number, request, by, started_at, running, abort_reason: None, progress }
    }

    #[test]
    fn runs_survive_restart_and_are_pruned() {
        let data = tempfile::tempdir().unwrap();
        let all = open(data.path());
        let last = MAX_RETAINED_RUNS as u32 + 1;
        (1..=last).for_each(|number| all.save(&run(number, number == last)).unwrap());

        let all = open(data.path());
        let runs = all.runs();
        assert_eq!(
            (runs.len(), runs[0].number, runs[0].running),
            (MAX_RETAINED_RUNS + 1, last, false)
        );
        assert_eq!(
            runs[0].abort_reason.as_deref(),
            Some("the node that ran this experiment stopped")
        );
        let (next, _stop) = all.reserve(None).unwrap();
        assert_eq!(next, last + 1);
        assert!(matches!(all.reserve(None), Err(Error::Busy(active)) if active == next));
        all.finish(last, ProcessOutcome { stop_reason: None, error: String::new() });
        assert_eq!(open(data.path()).runs().last().map(|run| run.number), Some(2));
        assert!(matches!(all.report(1, 1, "json"), Err(Error::Unknown(_))));
    }
}
