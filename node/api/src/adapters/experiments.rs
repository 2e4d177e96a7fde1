//! Runs chaos experiments beside a node and keeps their reports.
//!
//! Each run is a process of this program (`simulate run`): so it needs none of the node's crates
//! above it, can be stopped at any moment, stands behind detection for processors and memory, and
//! whatever breaks in it breaks nothing here.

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

/// Time for seeds that are under way and for reports, once a run is to end.
const ENDING: Duration = Duration::from_secs(60);

/// Time for a replay, which is one seed twice at most.
const REPLAYING: Duration = Duration::from_secs(600);

/// Bytes of what a program says that are kept: all that a replay shows, and why it failed.
const SAID_BYTES: usize = 64 << 10;

/// Events that a replay shows before its end.
const LAST: &str = "40";

/// What a run is called in its folder.
const INDEX: &str = "run.json";

/// What is under way.
struct Busy {
    number: u32,
    /// The seed that is replayed; without one it is the run itself.
    seed: Option<u64>,
    /// Takes who stops it.
    stop: Option<oneshot::Sender<String>>,
}

#[derive(Default)]
struct All {
    runs: BTreeMap<u32, Run>,
    busy: Option<Busy>,
}

/// The experiments of a node.
pub struct Experiments {
    /// Those that come with the program.
    pub known: Vec<Known>,
    folder: PathBuf,
    all: Mutex<All>,
}

/// What became of a program.
struct Ended {
    /// Why it ended early, if it did.
    cut: Option<String>,
    /// What it said on standard error.
    error: String,
}

fn host(error: impl std::fmt::Display) -> Error {
    Error::Host(error.to_string())
}

impl Experiments {
    /// Those of a node with this data folder, with what it ran before.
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

    /// Threads that a run has.
    pub fn threads() -> usize {
        let all = std::thread::available_parallelism().map_or(1, usize::from);
        (all / SHARE).max(1)
    }

    /// All runs that are kept, the latest first.
    pub fn runs(&self) -> Vec<Run> {
        lock(&self.all).runs.values().rev().cloned().collect()
    }

    /// The run that is under way, and the seed of it that is replayed.
    pub fn busy(&self) -> Option<(u32, Option<u64>)> {
        lock(&self.all).busy.as_ref().map(|busy| (busy.number, busy.seed))
    }

    /// Starts an experiment.
    ///
    /// # Errors
    /// Any [`Error`].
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
            // A run that never began is none.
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

    /// Runs a seed of a run again.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// Stops what is under way of a run. What is known so far is kept.
    ///
    /// # Errors
    /// [`Error::Unknown`].
    pub fn stop(&self, number: u32, by: &str) -> Result<(), Error> {
        let mut all = lock(&self.all);
        let busy = all.busy.as_mut().filter(|busy| busy.number == number);
        let busy = busy.ok_or_else(|| Error::Unknown(format!("run {number} is not under way")))?;
        if let Some(stop) = busy.stop.take() {
            // Nobody waits for it any more if it has just ended.
            let _ended = stop.send(format!("stopped by {by}"));
        }
        Ok(())
    }

    /// A run, and the file of a report of it: `json` or `html`.
    ///
    /// # Errors
    /// [`Error::Unknown`], [`Error::Host`].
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

    /// Takes the place of what is under way: for a new run, or for a seed of an earlier one.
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

    /// Notes what came of a run, and makes room for others.
    fn end(&self, number: u32, Ended { cut, error }: Ended) {
        self.change(number, |run| {
            run.running = false;
            let is_whole = run.far.verdict.is_some();
            run.cut = cut.or_else(|| (!is_whole).then(|| format!("it failed: {error}")));
            if run.cut.is_some() && run.far.verdict.as_deref() == Some("pass") {
                // What was not seen may have failed.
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

    /// Writes down how a run is, and lets the next one begin.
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

/// Starts `simulate` with these arguments, of which the last is a path.
fn spawn(arguments: &[&str], path: &Path) -> Result<Child, Error> {
    // An upgrade may have put another program in the place of this one.
    let own = Path::new("/proc/self/exe");
    let own = if own.exists() { own.into() } else { std::env::current_exe().map_err(host)? };
    let mut command = Command::new(own);
    command.arg0("watchfire").arg("simulate").args(arguments).arg(path).arg("--beside");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command.kill_on_drop(true).spawn().map_err(host)
}

/// Bytes of all runs.
fn bytes(folder: &Path) -> u64 {
    let runs = fs::read_dir(folder).into_iter().flatten().flatten();
    let files = runs.flat_map(|run| fs::read_dir(run.path()).into_iter().flatten().flatten());
    files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}

/// Hears what a program says until it ends: by itself, when somebody stops it, or after `most`.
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
            // It was asked already.
            let _ended = child.start_kill();
            break;
        }
        (cut, until) = (Some(why), Instant::now() + ENDING);
        if let Some(stdin) = &mut child.stdin {
            // One that has just ended does not read it.
            let _ended = stdin.write_all(b"\n").await;
        }
    }
    let _status = child.wait().await;
    Ended { cut, error: error.await.unwrap_or_default() }
}

/// The first words on standard error; the rest is read, so that nobody waits for that.
async fn first_words(error: Option<ChildStderr>) -> String {
    let Some(mut error) = error else { return String::new() };
    let mut said = Vec::new();
    // What cannot be read is nothing that was said.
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
