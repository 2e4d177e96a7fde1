//! `watchfire bench --jobs`: times typical user jobs as whole processes, alternating with another
//! binary and with the Sigma engine rsigma if they are available. Machine speed varies from minute
//! to minute, so only figures from the same rounds are comparable.

use super::Arguments;
use anyhow::{Context, Result, bail, ensure};
use formatting::number;
use host::usage;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// Time that the nodes may take to exit after `up` is killed.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(20);

/// The other Sigma engine with which the JSON jobs are compared.
const PEER: &str = "rsigma";

/// A command to time. In `line`, `INPUT` stands for `input`, and `BUNDLE` for a model bundle that
/// the same binary trained on that input.
struct Job {
    title: &'static str,
    input: &'static str,
    line: &'static str,
    sigma: Option<SigmaRules>,
}

/// The rules of SigmaHQ that fit a job's input.
#[derive(Clone, Copy)]
struct SigmaRules {
    /// Their directory in SigmaHQ's repository.
    dir: &'static str,
    /// The peer's fastest options for them.
    peer_options: &'static str,
}

const JOBS: [Job; 6] = {
    const FIRST: &str = "detect INPUT --no-state --quiet";
    const TRAINED: &str = "detect INPUT --no-state --quiet --model BUNDLE";
    const SEND: &str = "send ../INPUT --durability region --quiet";
    let windows = SigmaRules {
        dir: "rules/windows",
        peer_options: "-p sysmon --cross-rule-ac --logsource-routing \
                       --event-logsource product=windows",
    };
    let zeek = SigmaRules { dir: "rules/network/zeek", peer_options: "--cross-rule-ac" };
    const fn job(title: &'static str, input: &'static str, line: &'static str) -> Job {
        Job { title, input, line, sigma: None }
    }
    [
        job("the README's sample, training while reading", "sample", FIRST),
        job("the README's sample with a trained bundle", "sample", TRAINED),
        Job { sigma: Some(windows), ..job("Windows JSON", "windows/windows.json", TRAINED) },
        Job { sigma: Some(zeek), ..job("Zeek JSON", "zeek/conn.json", TRAINED) },
        job("mixed logs sent to three new nodes", "mixed", SEND),
        job("one conn.log sent to three new nodes", "busy/conn.log", SEND),
    ]
};

/// A binary and its working directory.
struct Program<'a> {
    path: PathBuf,
    name: &'static str,
    dir: &'a Path,
}

/// Wall-clock and CPU time, in seconds or relative to another run.
#[derive(Clone, Copy)]
struct Timing {
    wall: f64,
    cpu: f64,
}

/// Runs all jobs, printing each result as soon as it is available.
pub fn run(args: &Arguments) -> Result<()> {
    let dir = tempfile::tempdir()?;
    let dir = dir.path();
    let resolve = |path: &Path| path.canonicalize().with_context(|| path.display().to_string());
    let mut programs = vec![Program { path: std::env::current_exe()?, name: "this", dir }];
    if let Some(path) = &args.beside {
        programs.push(Program { path: resolve(path)?, name: "beside", dir });
    }

    if let Some(sigma) = &args.sigma {
        // Fail early if the checkout lacks a directory of rules.
        for rules in JOBS.iter().filter_map(|job| job.sigma) {
            resolve(&sigma.join(rules.dir))?;
        }
        // Command lines are split at spaces, which the path may have.
        std::os::unix::fs::symlink(resolve(sigma)?, dir.join("sigma"))?;
    }

    let peer = Program { path: PEER.into(), name: PEER, dir };
    let peer = (args.sigma.is_some() && peer.run(dir, "--version").is_ok()).then_some(peer);
    if peer.is_none() {
        eprintln!("to compare with {PEER}, install it and pass --sigma");
    }

    eprintln!("generating logs");
    generate(&programs[0], args.hours, args.seed)?;
    for job in &JOBS {
        run_job(job, &programs, peer.as_ref(), dir, args)?;
    }
    Ok(())
}

fn run_job(
    job: &Job,
    programs: &[Program<'_>],
    peer: Option<&Program<'_>>,
    dir: &Path,
    args: &Arguments,
) -> Result<()> {
    let mut line = job.line.replace("INPUT", job.input);
    let sigma = job.sigma.filter(|_| args.sigma.is_some());
    if let Some(SigmaRules { dir: rules, .. }) = sigma {
        line += &format!(" --no-shipped-rules --rules sigma/{rules}");
    }

    if line.contains("BUNDLE") {
        for program in programs {
            program.run(dir, &format!("train {} --output BUNDLE", job.input))?;
        }
    }

    let mut lines: Vec<_> = programs.iter().map(|program| (program, line.clone())).collect();
    if let Some(peer) = peer
        && let Some(SigmaRules { dir: rules, peer_options }) = sigma
    {
        lines
            .push((peer, format!("engine eval -r sigma/{rules} {peer_options} -e @{}", job.input)));
    }

    let events = count_records(&dir.join(job.input))?;
    let title = job.title;
    let rules = if sigma.is_some() { ", SigmaHQ's rules" } else { "" };
    println!("{title}{rules}; {} events, median of {} runs", number(events), args.rounds);
    measure(&lines, events, args)
}

/// Runs the programs in turn, and compares the first with each of the others.
fn measure(lines: &[(&Program<'_>, String)], events: u64, args: &Arguments) -> Result<()> {
    let mut all = vec![Vec::new(); lines.len()];
    for _ in 0..args.rounds.get() {
        for ((program, line), timings) in lines.iter().zip(&mut all) {
            timings.push(program.timed(line)?);
        }
    }

    for ((program, line), timing) in lines.iter().zip(&all) {
        let Timing { wall, cpu } = medians(timing);
        let rate = events as f64 / wall;
        let micros = cpu * 1e6 / events as f64;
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

    for ((program, _), other) in lines.iter().zip(&all).skip(1) {
        let ratios: Vec<Timing> = all[0]
            .iter()
            .zip(other)
            .map(|(own, other)| Timing { wall: own.wall / other.wall, cpu: own.cpu / other.cpu })
            .collect();
        let Timing { wall, cpu } = medians(&ratios);
        let name = if program.name == PEER { PEER } else { "--beside" };
        println!("  time relative to {name}: {wall:.2}x elapsed, {cpu:.2}x CPU");
    }
    Ok(())
}

fn generate(program: &Program<'_>, hours: f64, seed: u64) -> Result<()> {
    // The hours of each input are given for the default of `--hours 10`.
    let scaled = |default_hours: f64| default_hours * hours / 10.;
    let sample = scaled(32.);
    let attack = scaled(27.);
    let windows = scaled(24.);
    let zeek = scaled(20.);
    let busy = scaled(2.);

    let exfiltration = format!("exfiltration:slow,intensity=0.3,start={attack}h");
    for logs in [
        format!("sample --hours {sample} --rate 1 --campaign scan --campaign {exfiltration}"),
        format!("windows --format windows --hosts 100 --users 80 --hours {windows}"),
        format!("zeek --format zeek-json --hours {zeek}"),
        format!("mixed --hours {hours} --campaign scan --campaign beacon"),
        format!("busy --hours {busy} --rate 60 --hosts 600"),
    ] {
        program.run(program.dir, &format!("generate --seed {seed} --out {logs}"))?;
    }

    // A small separate log, which `LocalCluster::start` sends before the timed run.
    let seed = seed.wrapping_add(2);
    program.run(program.dir, &format!("generate --seed {seed} --out first --hours 0.05"))
}

/// Counts the records of a log, or of the logs in a directory, without Zeek's `#` header lines.
fn count_records(path: &Path) -> Result<u64> {
    if path.is_dir() {
        return crate::paths::entries(path)?.iter().map(|log| count_records(log)).sum();
    }

    let mut records = 0;
    for line in BufReader::new(std::fs::File::open(path)?).lines() {
        if !line?.starts_with('#') {
            records += 1;
        }
    }
    Ok(records)
}

fn medians(all: &[Timing]) -> Timing {
    let median = |field: fn(&Timing) -> f64| {
        let mut sorted: Vec<f64> = all.iter().map(field).collect();
        sorted.sort_by(f64::total_cmp);
        (sorted[(sorted.len() - 1) / 2] + sorted[sorted.len() / 2]) / 2.0
    };
    Timing { wall: median(|timing| timing.wall), cpu: median(|timing| timing.cpu) }
}

impl Program<'_> {
    /// Adds the arguments in `line` to `command`, and isolates it from the user's own state.
    fn prepare(&self, mut command: Command, cwd: &Path, line: &str) -> Command {
        let line = line.replace("BUNDLE", &format!("{}.model", self.name));
        command.args(line.split(' ')).current_dir(cwd).env("XDG_STATE_HOME", cwd);
        command
    }

    fn run(&self, cwd: &Path, line: &str) -> Result<()> {
        let output =
            self.prepare(Command::new(&self.path), cwd, line).stdout(Stdio::null()).output();
        let output = output.with_context(|| self.path.display().to_string())?;
        let stderr = String::from_utf8_lossy(&output.stderr);
        let path = self.path.display();
        ensure!(output.status.success(), "`{path} {line}` failed: {}", stderr.trim());
        Ok(())
    }

    /// Times one run. A `send` gets a new cluster, whose start is not timed.
    fn timed(&self, line: &str) -> Result<Timing> {
        let scratch = tempfile::tempdir_in(self.dir)?;
        let cluster = line.starts_with("send").then(|| LocalCluster::start(self, scratch.path()));
        let cluster = cluster.transpose()?;
        let cwd = if cluster.is_some() { scratch.path() } else { self.dir };

        // The kernel's total for child processes covers only those that have exited, so the running
        // nodes are added one by one.
        let cpu_time = || {
            let nodes = cluster.iter().flat_map(|up| &up.nodes);
            usage::children_cpu_time()
                + nodes.filter_map(|id| usage::process_cpu_time(*id)).sum::<Duration>()
        };

        let started = Instant::now();
        let before = cpu_time();
        self.run(cwd, line)?;
        Ok(Timing {
            wall: started.elapsed().as_secs_f64(),
            cpu: cpu_time().saturating_sub(before).as_secs_f64(),
        })
    }

    /// Runs `line` under valgrind, and returns the number of instructions executed.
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
    /// Runs `watchfire up` in `cwd` on three consecutive free ports, and waits until it is ready.
    fn start(program: &Program<'_>, cwd: &Path) -> Result<Self> {
        let free = |port: u16| TcpListener::bind(("127.0.0.1", port)).is_ok();
        let all_free = |first: &u16| (*first..first + 3).all(free);
        let port = (3_100..3_400)
            .step_by(3)
            .find(all_free)
            .context("no free ports between 3100 and 3400")?;

        let log = cwd.join("up.log");
        let line = format!("up --port {port}");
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
