//! Runs chaos experiments next to a node and stores their reports.
//!
//! Each run is a child process (`simulate run`). The node therefore does not depend on the
//! simulator's crates, and a run can be stopped at any time, yields CPU and memory to detection,
//! and cannot crash the node.

use crate::chaos::{Error, Far, KEPT, KEPT_BYTES, Known, Run, SHARE, Wanted};
use actors::ports::Clock as _;
use host::SystemClock;
use host::files::{Error as FileError, folder, write};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use text::time;
use threat::lock;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, ChildStderr, ChildStdout, Command};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until};

/// The grace period for finishing running seeds and writing reports after a stop request.
const ENDING: Duration = Duration::from_secs(60);

/// The timeout of a replay, which runs one seed at most twice.
const REPLAYING: Duration = Duration::from_secs(600);

/// The captured output of a child process: enough for a full replay or an error message.
const SAID_BYTES: usize = 64 << 10;

/// The number of final events that a replay prints.
const LAST: &str = "40";

/// The metadata file in a run's directory.
const INDEX: &str = "run.json";

/// The active run or replay.
struct Busy {
    number: u32,
    /// The seed being replayed, or `None` for the run itself.
    seed: Option<u64>,
    /// Stops the process, with the given reason.
    stop: Option<oneshot::Sender<String>>,
}

#[derive(Default)]
struct All {
    runs: BTreeMap<u32, Run>,
    busy: Option<Busy>,
}

/// Starts and tracks a node's experiments.
pub struct Experiments {
    /// The built-in experiments.
    pub known: Vec<Known>,
    folder: PathBuf,
    all: Mutex<All>,
}

/// The outcome of a child process.
struct Ended {
    /// The reason it was stopped early.
    cut: Option<String>,
    /// The captured standard error.
    error: String,
}

fn host(error: impl std::fmt::Display) -> Error {
    Error::Host(error.to_string())
}

impl Experiments {
    /// Loads the earlier runs from the node's data directory.
    pub fn open(data: &Path, known: Vec<Known>) -> Self {
        let folder = data.join("experiments");
        let mut runs = BTreeMap::new();
        for entry in fs::read_dir(&folder).into_iter().flatten().flatten() {
            let text = fs::read(entry.path().join(INDEX)).unwrap_or_default();
            if let Ok(mut run) = serde_json::from_slice::<Run>(&text) {
                if run.running {
                    (run.running, run.cut) = (false, Some("the node ended".into()));
                }
                runs.insert(run.number, run);
            }
        }
        Self { known, folder, all: Mutex::new(All { runs, busy: None }) }
    }

    /// Returns the number of threads for a run.
    pub fn threads() -> usize {
        let all = std::thread::available_parallelism().map_or(1, usize::from);
        (all / SHARE).max(1)
    }

    /// Returns the retained runs, newest first.
    pub fn runs(&self) -> Vec<Run> {
        lock(&self.all).runs.values().rev().cloned().collect()
    }

    /// Returns the active run's number and the seed being replayed, if any.
    pub fn busy(&self) -> Option<(u32, Option<u64>)> {
        lock(&self.all).busy.as_ref().map(|busy| (busy.number, busy.seed))
    }

    /// Starts an experiment.
    ///
    /// # Errors
    /// Fails if the request is invalid, a run is active or the process cannot be spawned.
    pub fn start(self: &Arc<Self>, asked: Wanted, by: &str) -> Result<Run, Error> {
        let (world, seeds) = asked.check(&self.known)?;
        let minutes = Duration::from_secs(60 * u64::from(asked.minutes));
        let (number, stop) = self.take(None)?;
        let run = Run {
            number,
            asked: Wanted { world: Some(world), ..asked },
            by: by.to_owned(),
            began: time(SystemClock::start().wall()),
            running: true,
            cut: None,
            far: Far::default(),
        };
        let (threads, out) = (Self::threads().to_string(), self.of(number));
        let child = self.keep(&run).map_err(host).and_then(|()| {
            let what = ["run", &run.asked.experiment, "--world", world.name(), "--seeds", &seeds];
            spawn(&[&what[..], &["--threads", &threads, "--out"]].concat(), &out)
        });
        let child = child.inspect_err(|_| {
            // Discard a run that never started.
            let _left = fs::remove_dir_all(&out);
            lock(&self.all).busy = None;
        })?;
        lock(&self.all).runs.insert(number, run.clone());
        let all = Arc::clone(self);
        tokio::spawn(async move {
            let hear = |line: &str| {
                if let Some(far) = Far::read(line) {
                    all.change(number, |run| run.far = far);
                }
            };
            let ended = follow(child, minutes, stop, hear).await;
            all.end(number, ended);
        });
        Ok(run)
    }

    /// Replays one seed of a run.
    ///
    /// # Errors
    /// Fails if the report does not exist, a run is active or the process cannot be spawned.
    pub fn replay(self: &Arc<Self>, number: u32, seed: u64) -> Result<(), Error> {
        let (run, _) = self.report(number, seed, "json")?;
        let (number, stop) = self.take(Some((number, seed)))?;
        let child = spawn(&["replay", "--last", LAST], &self.path(&run, seed, "json"));
        let child = child.inspect_err(|_| lock(&self.all).busy = None)?;
        let all = Arc::clone(self);
        tokio::spawn(async move {
            let mut said = String::new();
            let hear = |line: &str| {
                if said.len() + line.len() < SAID_BYTES {
                    said += line;
                    said.push('\n');
                }
            };
            let ended = follow(child, REPLAYING, stop, hear).await;
            said += &ended.cut.unwrap_or(ended.error);
            all.change(number, |run| {
                let report = run.far.reports.iter_mut().find(|report| report.seed == seed);
                report.into_iter().for_each(|report| report.replay = Some(said.clone()));
            });
            all.free(number);
        });
        Ok(())
    }

    /// Stops an active run or replay, keeping its results so far.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`] if the run is not active.
    pub fn stop(&self, number: u32, by: &str) -> Result<(), Error> {
        let mut all = lock(&self.all);
        let busy = all.busy.as_mut().filter(|busy| busy.number == number);
        let busy = busy.ok_or_else(|| Error::Unknown(format!("run {number} is not under way")))?;
        if let Some(stop) = busy.stop.take() {
            // The process may have just exited.
            let _ended = stop.send(format!("stopped by {by}"));
        }
        Ok(())
    }

    /// Returns a run and one of its reports. `kind` is `json` or `html`.
    ///
    /// # Errors
    /// Fails if the report does not exist or cannot be read.
    pub fn report(&self, number: u32, seed: u64, kind: &str) -> Result<(Run, Vec<u8>), Error> {
        let run = lock(&self.all).runs.get(&number).cloned();
        let run = run.filter(|run| run.far.reports.iter().any(|report| report.seed == seed));
        let unknown =
            || Error::Unknown(format!("there is no report of seed {seed} in run {number}"));
        let run = run.ok_or_else(unknown)?;
        let file = fs::read(self.path(&run, seed, kind)).map_err(host)?;
        Ok((run, file))
    }

    fn of(&self, number: u32) -> PathBuf {
        self.folder.join(number.to_string())
    }

    fn path(&self, run: &Run, seed: u64, kind: &str) -> PathBuf {
        self.of(run.number).join(format!("{}-{seed}.{kind}", run.asked.experiment))
    }

    /// Reserves the single execution slot, for a new run or a replay.
    fn take(&self, again: Option<(u32, u64)>) -> Result<(u32, oneshot::Receiver<String>), Error> {
        let mut all = lock(&self.all);
        if let Some(busy) = &all.busy {
            return Err(Error::Busy(busy.number));
        }
        let next = all.runs.last_key_value().map_or(1, |(last, _)| last + 1);
        let (number, seed) = again.map_or((next, None), |(number, seed)| (number, Some(seed)));
        let (stop, stopped) = oneshot::channel();
        all.busy = Some(Busy { number, seed, stop: Some(stop) });
        Ok((number, stopped))
    }

    fn change(&self, number: u32, change: impl FnOnce(&mut Run)) {
        if let Some(run) = lock(&self.all).runs.get_mut(&number) {
            change(run);
        }
    }

    /// Records the outcome of a run and prunes old runs.
    fn end(&self, number: u32, Ended { cut, error }: Ended) {
        self.change(number, |run| {
            run.running = false;
            let is_whole = run.far.verdict.is_some();
            run.cut = cut.or_else(|| (!is_whole).then(|| format!("it failed: {error}")));
            if run.cut.is_some() && run.far.verdict.as_deref() == Some("pass") {
                // The seeds that did not run might have failed.
                run.far.verdict = Some("inconclusive".into());
            }
        });
        self.free(number);
        let mut all = lock(&self.all);
        while all.runs.len() > 1 && (all.runs.len() > KEPT || bytes(&self.folder) > KEPT_BYTES) {
            let Some((oldest, _)) = all.runs.pop_first() else { return };
            let _left = fs::remove_dir_all(self.of(oldest));
        }
    }

    /// Persists the run and releases the execution slot.
    fn free(&self, number: u32) {
        let mut all = lock(&self.all);
        all.busy = None;
        if let Some(Err(error)) = all.runs.get(&number).map(|run| self.keep(run)) {
            tracing::warn!("run {number} of an experiment is not kept: {error}");
        }
    }

    fn keep(&self, run: &Run) -> Result<(), FileError> {
        let at = self.of(run.number);
        folder(&at)?;
        write(&at.join(INDEX), &serde_json::to_vec(run).unwrap_or_default(), true)
    }
}

/// Spawns `simulate` with `arguments`, followed by `path`.
fn spawn(arguments: &[&str], path: &Path) -> Result<Child, Error> {
    // An upgrade may have replaced the executable on disk.
    let own = Path::new("/proc/self/exe");
    let own = if own.exists() { own.into() } else { std::env::current_exe().map_err(host)? };
    let mut command = Command::new(own);
    command.arg0("watchfire").arg("simulate").args(arguments).arg(path).arg("--beside");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command.kill_on_drop(true).spawn().map_err(host)
}

/// Returns the disk usage of all runs.
fn bytes(folder: &Path) -> u64 {
    let runs = fs::read_dir(folder).into_iter().flatten().flatten();
    let files = runs.flat_map(|run| fs::read_dir(run.path()).into_iter().flatten().flatten());
    files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}

/// Passes a child's output lines to `on_line` until it exits, is stopped or exceeds `limit`.
async fn follow(
    mut child: Child,
    most: Duration,
    mut stopped: oneshot::Receiver<String>,
    mut hear: impl FnMut(&str),
) -> Ended {
    let (out, error) = (child.stdout.take(), child.stderr.take());
    let error = tokio::spawn(first_words(error));
    let mut lines = out.map(|out: ChildStdout| BufReader::new(out).lines());
    let (mut cut, mut until) = (None, Instant::now() + most);
    while let Some(lines) = &mut lines {
        let why = tokio::select! {
            line = lines.next_line() => match line {
                Ok(Some(line)) => {
                    hear(&line);
                    continue;
                }
                _ => break,
            },
            by = &mut stopped, if cut.is_none() => by.unwrap_or_default(),
            () = sleep_until(until) => format!("stopped after {} minutes", most.as_secs() / 60),
        };
        if cut.is_some() {
            // The grace period has expired.
            let _ended = child.start_kill();
            break;
        }
        (cut, until) = (Some(why), Instant::now() + ENDING);
        if let Some(stdin) = &mut child.stdin {
            // The process may have just exited.
            let _ended = stdin.write_all(b"\n").await;
        }
    }
    let _status = child.wait().await;
    Ended { cut, error: error.await.unwrap_or_default() }
}

/// Returns the start of standard error, and drains the rest so that the child does not block.
async fn first_words(error: Option<ChildStderr>) -> String {
    let Some(mut error) = error else { return String::new() };
    let mut said = Vec::new();
    // Ignore read errors.
    let _read = (&mut error).take(SAID_BYTES as u64).read_to_end(&mut said).await;
    let _read = tokio::io::copy(&mut error, &mut tokio::io::sink()).await;
    String::from_utf8_lossy(&said).trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chaos::World;

    fn open(data: &Path) -> Experiments {
        let (name, worlds) = ("a".to_owned(), vec![World::Virtual]);
        Experiments::open(data, vec![Known { name, about: String::new(), worlds }])
    }

    fn run(number: u32, running: bool) -> Run {
        let (by, began) = ("ann".to_owned(), String::new());
        let (asked, far) = (Wanted::usual("a"), Far::default());
        Run { number, asked, by, began, running, cut: None, far }
    }

    #[test]
    fn runs_outlive_the_node_and_are_bounded() {
        let data = tempfile::tempdir().unwrap();
        let all = open(data.path());
        let last = KEPT as u32 + 1;
        (1..=last).for_each(|number| all.keep(&run(number, number == last)).unwrap());

        let all = open(data.path());
        let runs = all.runs();
        assert_eq!((runs.len(), runs[0].number, runs[0].running), (KEPT + 1, last, false));
        assert_eq!(runs[0].cut.as_deref(), Some("the node ended"));
        let (next, _stop) = all.take(None).unwrap();
        assert_eq!(next, last + 1);
        assert!(matches!(all.take(None), Err(Error::Busy(busy)) if busy == next));
        all.end(last, Ended { cut: None, error: String::new() });
        assert_eq!(open(data.path()).runs().last().map(|run| run.number), Some(2));
        assert!(matches!(all.report(1, 1, "json"), Err(Error::Unknown(_))));
    }
}
