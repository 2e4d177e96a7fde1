//! `watchfire bench --jobs`: times typical user jobs as whole processes, optionally alternating
//! with another binary. Machine speed varies from minute to minute, so only figures from the same
//! rounds are comparable.

use super::Arguments;
use anyhow::{Context, Result, bail, ensure};
use host::usage;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use text::number;

/// Time that the nodes may take to exit after `up` is killed.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(20);

/// The title and command line of each job. `MODEL` stands for a bundle trained by the same binary.
const JOBS: [(&str, &str); 4] = [
    ("mixed logs, training while reading", "detect mixed --no-state --quiet"),
    ("mixed logs with a trained bundle", "detect mixed --no-state --quiet --model MODEL"),
    ("mixed logs sent to three new nodes", "send ../mixed --durability region --quiet"),
    ("one conn.log sent to three new nodes", "send ../busy/conn.log --durability region --quiet"),
];

/// A `watchfire` binary and its working directory.
struct Program<'a> {
    path: PathBuf,
    name: &'static str,
    dir: &'a Path,
}

/// Wall-clock seconds and CPU seconds.
type Timing = [f64; 2];

/// Runs all jobs, printing each result as soon as it is available.
pub fn run(args: &Arguments) -> Result<()> {
    let dir = tempfile::tempdir()?;
    let dir = dir.path();
    let mut programs = vec![Program { path: std::env::current_exe()?, name: "this", dir }];
    if let Some(path) = &args.beside {
        let path = path.canonicalize().with_context(|| path.display().to_string())?;
        programs.push(Program { path, name: "beside", dir });
    }
    eprintln!("generating logs and training bundles");
    let [mixed, busy] = generate(&programs[0], args.hours, args.seed)?;
    for program in &programs {
        program.run(dir, "train good --output MODEL")?;
    }
    for ((title, line), events) in JOBS.into_iter().zip([mixed, mixed, mixed, busy]) {
        println!("{title}; {} events, median of {} runs", number(events), args.rounds);
        let mut all = vec![Vec::new(); programs.len()];
        for _ in 0..args.rounds.get() {
            for (program, all) in programs.iter().zip(&mut all) {
                all.push(program.timed(line)?);
            }
        }
        for (program, timing) in programs.iter().zip(&all) {
            let [wall, cpu] = medians(timing);
            let (rate, micros) = (events as f64 / wall, cpu * 1e6 / events as f64);
            print!(
                "  {:6} {wall:6.2} s {:>8} events/s {cpu:6.2} CPU s {micros:6.1} µs/event",
                program.name,
                number(rate as u64)
            );
            if args.instructions && line.starts_with("detect") {
                print!(" {:>8} instructions/event", number(program.instructions(line)? / events));
            }
            println!();
        }
        if let [this, beside] = &all[..] {
            let ratio = |(a, b): (&Timing, &Timing)| [a[0] / b[0], a[1] / b[1]];
            let [wall, cpu] = medians(&this.iter().zip(beside).map(ratio).collect::<Vec<_>>());
            println!("  time relative to --beside: {wall:.2}x elapsed, {cpu:.2}x CPU");
        }
    }
    Ok(())
}

/// Generates the logs. Returns the event counts of the mixed logs and of the busy connection log.
fn generate(program: &Program<'_>, hours: f64, seed: u64) -> Result<[u64; 2]> {
    for logs in [
        format!("mixed --seed {seed} --hours {hours} --campaign scan --campaign beacon"),
        format!("first --seed {} --hours 0.05", seed.wrapping_add(2)),
        format!("good --hours {hours} --seed {}", seed.wrapping_add(1)),
        format!("busy --seed {seed} --hours {} --rate 60 --hosts 600", hours / 5.0),
    ] {
        program.run(program.dir, &format!("generate --out {logs}"))?;
    }
    let records = |log: &PathBuf| -> Result<u64> {
        let mut lines = BufReader::new(std::fs::File::open(log)?).lines();
        Ok(lines.try_fold(0, |sum, line| line.map(|it| sum + u64::from(!it.starts_with('#'))))?)
    };
    let mixed = crate::paths::entries(&program.dir.join("mixed"))?;
    Ok([
        mixed.iter().map(records).sum::<Result<_>>()?,
        records(&program.dir.join("busy/conn.log"))?,
    ])
}

fn medians(all: &[Timing]) -> Timing {
    [0, 1].map(|index| {
        let mut sorted: Vec<f64> = all.iter().map(|timing| timing[index]).collect();
        sorted.sort_by(f64::total_cmp);
        (sorted[(sorted.len() - 1) / 2] + sorted[sorted.len() / 2]) / 2.0
    })
}

impl Program<'_> {
    /// Adds the arguments in `line` to `command`, and isolates it from the user's own state.
    fn prepare(&self, mut command: Command, cwd: &Path, line: &str) -> Command {
        let line = line.replace("MODEL", &format!("{}.model", self.name));
        command.args(line.split(' ')).current_dir(cwd).env("XDG_STATE_HOME", cwd);
        command
    }

    fn run(&self, cwd: &Path, line: &str) -> Result<()> {
        let output = self.prepare(Command::new(&self.path), cwd, line).output();
        let output = output.with_context(|| self.path.display().to_string())?;
        let stderr = String::from_utf8_lossy(&output.stderr);
        let path = self.path.display();
        ensure!(output.status.success(), "`{path} {line}` failed: {}", stderr.trim());
        Ok(())
    }

    fn timed(&self, line: &str) -> Result<Timing> {
        let scratch = tempfile::tempdir_in(self.dir)?;
        let cluster = line.starts_with("send").then(|| LocalCluster::start(self, scratch.path()));
        let cluster = cluster.transpose()?;
        let cwd = if cluster.is_some() { scratch.path() } else { self.dir };
        let used = || {
            let nodes = cluster.iter().flat_map(|up| &up.nodes);
            usage::children_cpu_time()
                + nodes.filter_map(|id| usage::process_cpu_time(*id)).sum::<Duration>()
        };
        let (started, before) = (Instant::now(), used());
        self.run(cwd, line)?;
        Ok([started.elapsed(), used().saturating_sub(before)].map(|time| time.as_secs_f64()))
    }

    fn instructions(&self, line: &str) -> Result<u64> {
        let mut valgrind = Command::new("valgrind");
        valgrind.args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=counted"]);
        valgrind.arg(&self.path);
        let output = self.prepare(valgrind, self.dir, line).output();
        let output = output.context("cannot run valgrind; install it to count instructions")?;
        ensure!(output.status.success(), "valgrind: {}", String::from_utf8_lossy(&output.stderr));
        let counted = std::fs::read_to_string(self.dir.join("counted"))?;
        let sum = counted.lines().find_map(|line| line.strip_prefix("summary: "));
        sum.and_then(|sum| sum.trim().parse().ok())
            .context("no instruction count in valgrind's output")
    }
}

/// A local cluster that runs until it is dropped.
struct LocalCluster {
    child: Child,
    /// Process IDs of the nodes.
    nodes: Vec<u32>,
}

impl LocalCluster {
    fn start(program: &Program<'_>, cwd: &Path) -> Result<Self> {
        let free = |port: u16| TcpListener::bind(("127.0.0.1", port)).is_ok();
        let all_free = |first: &u16| (*first..first + 3).all(free);
        let port = (3_100..3_400)
            .step_by(3)
            .find(all_free)
            .context("no free ports between 3100 and 3400")?;
        let (log, line) = (cwd.join("up.log"), format!("up --port {port}"));
        let file = std::fs::File::create(&log)?;
        let mut command = program.prepare(Command::new(&program.path), cwd, &line);
        command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file);
        let mut up = Self { child: command.spawn()?, nodes: Vec::new() };
        loop {
            let has_ended = up.child.try_wait()?.is_some();
            let output = std::fs::read_to_string(&log)?;
            if has_ended {
                bail!("`{} {line}` exited: {output}", program.path.display());
            }
            if output.contains("\nready.") {
                up.nodes = usage::children(up.child.id());
                // This first send blocks until the entities have owners.
                program.run(cwd, "send ../first/conn.log --quiet")?;
                return Ok(up);
            }
            std::thread::sleep(Duration::from_millis(50));
        }
    }
}

impl Drop for LocalCluster {
    /// Kills `up` and waits for its nodes to exit, so that they do not use CPU during the next run.
    fn drop(&mut self) {
        let _ended = self.child.kill().and_then(|()| self.child.wait());
        let started = Instant::now();
        while self.nodes.iter().any(|id| usage::process_cpu_time(*id).is_some())
            && started.elapsed() < SHUTDOWN_TIMEOUT
        {
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}
