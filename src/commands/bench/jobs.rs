//! `watchfire bench --jobs`: what users do, as whole processes, and in turns with another program.
//! A machine's speed changes from minute to minute, so only figures of the same turns compare.

use anyhow::{Context, Result, bail, ensure};
use host::usage;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use text::number;

/// How long nodes may take to end after `up`.
const END_TIME: Duration = Duration::from_secs(20);

/// What is measured, and its command. `MODEL` is a bundle that the same program has trained.
const JOBS: [(&str, &str); 4] = [
    ("first file: mixed logs, learnt while read", "detect mixed --no-state --quiet"),
    ("the same logs with a trained bundle", "detect mixed --no-state --quiet --model MODEL"),
    ("three new nodes: mixed logs", "send ../mixed --durability region --quiet"),
    (
        "three new nodes: one log of connections",
        "send ../busy/conn.log --durability region --quiet",
    ),
];

/// What is to be measured.
pub struct Jobs<'a> {
    /// Another program, such as the last release.
    pub beside: Option<&'a Path>,
    /// Turns of each program.
    pub rounds: u16,
    /// Ten hours give the README's sample.
    pub hours: f64,
    /// Whether the instructions of `detect` are counted.
    pub instructions: bool,
    pub seed: u64,
}

/// A `watchfire` with the folder in which it works.
struct Program<'a> {
    path: PathBuf,
    name: &'static str,
    folder: &'a Path,
}

/// Seconds on the wall, and of all processors.
type Took = [f64; 2];

impl Jobs<'_> {
    /// Prints the figures of each job as soon as they are there.
    pub fn run(&self) -> Result<()> {
        let folder = tempfile::tempdir()?;
        let folder = folder.path();
        let mut programs = vec![Program { path: std::env::current_exe()?, name: "this", folder }];
        if let Some(path) = self.beside {
            let path = path.canonicalize().with_context(|| path.display().to_string())?;
            programs.push(Program { path, name: "beside", folder });
        }
        eprintln!("generating logs and training bundles");
        let [mixed, busy] = self.generate(&programs[0])?;
        for program in &programs {
            program.run(folder, "train good --output MODEL")?;
        }
        for ((title, line), events) in JOBS.into_iter().zip([mixed, mixed, mixed, busy]) {
            println!("{title}; {} events, medians of {}", number(events), self.rounds);
            let mut all = vec![Vec::new(); programs.len()];
            for _ in 0..self.rounds {
                for (program, all) in programs.iter().zip(&mut all) {
                    all.push(program.timed(line)?);
                }
            }
            for (program, took) in programs.iter().zip(&all) {
                let [wall, cpu] = medians(took);
                let (rate, micros) = (events as f64 / wall, cpu * 1e6 / events as f64);
                print!(
                    "  {:6} {wall:6.2} s {:>8} events/s {cpu:6.2} CPU s {micros:6.1} µs an event",
                    program.name,
                    number(rate as u64)
                );
                if self.instructions && line.starts_with("detect") {
                    print!(" {:>8} instructions", number(program.instructions(line)? / events));
                }
                println!();
            }
            if let [this, beside] = &all[..] {
                let ratio = |(a, b): (&Took, &Took)| [a[0] / b[0], a[1] / b[1]];
                let [wall, cpu] = medians(&this.iter().zip(beside).map(ratio).collect::<Vec<_>>());
                println!("  this takes {wall:.2} of the time, and {cpu:.2} of the CPU time");
            }
        }
        Ok(())
    }

    /// Makes the logs; gives the events of the mixed ones, and of the busy one.
    fn generate(&self, by: &Program<'_>) -> Result<[u64; 2]> {
        let (hours, seed) = (self.hours, self.seed);
        for logs in [
            format!("mixed --seed {seed} --hours {hours} --campaign scan --campaign beacon"),
            format!("first --seed {} --hours 0.05", seed.wrapping_add(2)),
            format!("good --hours {hours} --seed {}", seed.wrapping_add(1)),
            format!("busy --seed {seed} --hours {} --rate 60 --hosts 600", hours / 5.0),
        ] {
            by.run(by.folder, &format!("generate --out {logs}"))?;
        }
        let records = |log: &PathBuf| -> Result<u64> {
            let mut lines = BufReader::new(std::fs::File::open(log)?).lines();
            Ok(lines
                .try_fold(0, |sum, line| line.map(|it| sum + u64::from(!it.starts_with('#'))))?)
        };
        let mixed = crate::paths::entries(&by.folder.join("mixed"))?;
        Ok([
            mixed.iter().map(records).sum::<Result<_>>()?,
            records(&by.folder.join("busy/conn.log"))?,
        ])
    }
}

fn medians(all: &[Took]) -> Took {
    [0, 1].map(|which| {
        let mut some: Vec<f64> = all.iter().map(|took| took[which]).collect();
        some.sort_by(f64::total_cmp);
        (some[(some.len() - 1) / 2] + some[some.len() / 2]) / 2.0
    })
}

impl Program<'_> {
    /// Nothing of the user's own state is read or written.
    fn prepared(&self, mut command: Command, at: &Path, line: &str) -> Command {
        let line = line.replace("MODEL", &format!("{}.model", self.name));
        command.args(line.split(' ')).current_dir(at).env("XDG_STATE_HOME", at);
        command
    }

    fn run(&self, at: &Path, line: &str) -> Result<()> {
        let done = self.prepared(Command::new(&self.path), at, line).output();
        let done = done.with_context(|| self.path.display().to_string())?;
        let said = String::from_utf8_lossy(&done.stderr);
        ensure!(done.status.success(), "`{} {line}` failed: {}", self.path.display(), said.trim());
        Ok(())
    }

    fn timed(&self, line: &str) -> Result<Took> {
        let own = tempfile::tempdir_in(self.folder)?;
        let cluster = line.starts_with("send").then(|| Up::start(self, own.path())).transpose()?;
        let at = if cluster.is_some() { own.path() } else { self.folder };
        let used = || {
            let nodes = cluster.iter().flat_map(|up| &up.nodes);
            usage::time_of_children() + nodes.filter_map(|id| usage::time_of(*id)).sum::<Duration>()
        };
        let (began, before) = (Instant::now(), used());
        self.run(at, line)?;
        Ok([began.elapsed(), used().saturating_sub(before)].map(|time| time.as_secs_f64()))
    }

    fn instructions(&self, line: &str) -> Result<u64> {
        let mut valgrind = Command::new("valgrind");
        valgrind.args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=counted"]);
        valgrind.arg(&self.path);
        let done = self.prepared(valgrind, self.folder, line).output();
        let done = done.context("instructions are counted by valgrind: install it")?;
        ensure!(done.status.success(), "valgrind: {}", String::from_utf8_lossy(&done.stderr));
        let counted = std::fs::read_to_string(self.folder.join("counted"))?;
        let sum = counted.lines().find_map(|line| line.strip_prefix("summary: "));
        sum.and_then(|sum| sum.trim().parse().ok()).context("valgrind has told no sum")
    }
}

/// A cluster on this machine, until it is dropped.
struct Up {
    child: Child,
    /// The ids of the nodes' processes.
    nodes: Vec<u32>,
}

impl Up {
    fn start(program: &Program<'_>, at: &Path) -> Result<Self> {
        let free = |port: u16| TcpListener::bind(("127.0.0.1", port)).is_ok();
        let all_free = |first: &u16| (*first..first + 3).all(free);
        let port = (3_100..3_400).step_by(3).find(all_free).context("no ports are free")?;
        let (log, line) = (at.join("up.log"), format!("up --port {port}"));
        let file = std::fs::File::create(&log)?;
        let mut command = program.prepared(Command::new(&program.path), at, &line);
        command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file);
        let mut up = Self { child: command.spawn()?, nodes: Vec::new() };
        loop {
            let has_ended = up.child.try_wait()?.is_some();
            let said = std::fs::read_to_string(&log)?;
            if has_ended {
                bail!("`{} {line}` ended: {said}", program.path.display());
            }
            if said.contains("\nready.") {
                up.nodes = usage::children(up.child.id());
                // It waits until entities have owners.
                program.run(at, "send ../first/conn.log --quiet")?;
                return Ok(up);
            }
            std::thread::sleep(Duration::from_millis(50));
        }
    }
}

impl Drop for Up {
    /// Nodes end with `up`, and must not take processors from the next turn.
    fn drop(&mut self) {
        let _ended = self.child.kill().and_then(|()| self.child.wait());
        let began = Instant::now();
        while self.nodes.iter().any(|id| usage::time_of(*id).is_some())
            && began.elapsed() < END_TIME
        {
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}
