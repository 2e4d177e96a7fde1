//! `watchfire bench --jobs`: times typical user jobs as whole processes, alternating with another
//! binary and with the Sigma engine rsigma if they are available. Machine speed varies from minute
//! to minute, so only figures from the same rounds are comparable.

use super::Arguments;
use anyhow::{Context, Result, bail, ensure};
use formatting::number;
use host::usage;
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Write};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Time that the nodes may take to exit after `up` is killed.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(20);

/// The other Sigma engine with which the JSON jobs are compared.
const PEER: &str = "rsigma";

/// The name of the binary from `--beside`.
const BESIDE: &str = "beside";

const ONE_REGION: &str = "eu";
const THREE_REGIONS: &str = "eu,us,ap";

/// The same Windows events in two formats.
const WINDOWS_JSON: &str = "windows/windows.json";
const WINDOWS_EVTX: &str = "windows/windows.evtx";

/// A web server's log, and a copy with attempts at a buffer overflow.
const WEB_LOG: &str = "web/nginx-access.log";
const HOSTILE_WEB_LOG: &str = "web/hostile.log";

/// Searches of an archive: for a value, for the most frequent values, and for a substring.
const ARCHIVE_QUERIES: [&str; 3] =
    ["EventID:4624 | count", "* | top Image", "CommandLine:*whoami*"];

/// A command to time. In `line`, `INPUT` stands for `input`, and `BUNDLE` for a model bundle that
/// the same binary trained on that input.
struct Job {
    title: &'static str,
    input: &'static str,
    line: &'static str,
    sigma: Option<SigmaRules>,
    target: Target<'static>,
    /// A `detect` command for the same input, with which the job is compared.
    detect_line: Option<&'static str>,
}

/// The object on which a command works.
#[derive(Clone, Copy)]
enum Target<'a> {
    Files,
    /// A cluster with one node in each region, which is started anew for each run.
    NewCluster {
        regions: &'static str,
    },
    Cluster(&'a LocalCluster),
}

/// One of the commands that take turns in a measurement.
struct Contender<'a> {
    name: &'static str,
    program: &'a Program<'a>,
    line: String,
    target: Target<'a>,
}

/// The rules of SigmaHQ that fit a job's input.
#[derive(Clone, Copy)]
struct SigmaRules {
    /// Their directory in SigmaHQ's repository.
    dir: &'static str,
    /// The peer's fastest options for them.
    peer_options: &'static str,
}

const JOBS: [Job; 11] = {
    const FIRST: &str = "detect INPUT --no-state --quiet";
    const TRAINED: &str = "detect INPUT --no-state --quiet --model BUNDLE";
    const READ: &str = "search '* | count' INPUT";
    const SEND: &str = "send ../INPUT --durability region --quiet";
    let windows = SigmaRules {
        dir: "rules/windows",
        peer_options: "-p sysmon --cross-rule-ac --logsource-routing \
                       --event-logsource product=windows",
    };
    let zeek = SigmaRules { dir: "rules/network/zeek", peer_options: "--cross-rule-ac" };
    const fn job(title: &'static str, input: &'static str, line: &'static str) -> Job {
        Job { title, input, line, sigma: None, target: Target::Files, detect_line: None }
    }
    const fn send(title: &'static str, input: &'static str, regions: &'static str) -> Job {
        Job { target: Target::NewCluster { regions }, ..job(title, input, SEND) }
    }
    [
        job("the README's sample, training while reading", "sample", FIRST),
        job("the README's sample with a trained bundle", "sample", TRAINED),
        Job { sigma: Some(windows), ..job("Windows JSON", WINDOWS_JSON, TRAINED) },
        Job { sigma: Some(zeek), ..job("Zeek JSON", "zeek/conn.json", TRAINED) },
        job("EVTX", WINDOWS_EVTX, TRAINED),
        job("reading EVTX", WINDOWS_EVTX, READ),
        job("reading a web log", WEB_LOG, READ),
        job("reading a web log with long binary requests", HOSTILE_WEB_LOG, READ),
        send("mixed logs sent to three new nodes", "mixed", THREE_REGIONS),
        send("one conn.log sent to three new nodes", "busy/conn.log", THREE_REGIONS),
        Job {
            detect_line: Some(FIRST),
            ..send("Windows JSON sent to one new node", WINDOWS_JSON, ONE_REGION)
        },
    ]
};

/// Returns whether a job ran to its end. A few of SigmaHQ's rules may not load.
fn has_result(status: ExitStatus) -> bool {
    status.success() || status.code() == Some(crate::exit::INCOMPLETE.into())
}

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
        programs.push(Program { path: resolve(path)?, name: BESIDE, dir });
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
    run_archive_jobs(&programs, dir, args)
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
        line += &format!(" --no-built-in-rules --rules sigma/{rules}");
    }

    if line.contains("BUNDLE") {
        for program in programs {
            program.run(dir, &format!("train {} --out BUNDLE", job.input))?;
        }
    }

    let mut contenders: Vec<_> =
        programs.iter().map(|program| program.contender(&line, job.target)).collect();
    if let Some(peer) = peer
        && let Some(SigmaRules { dir: rules, peer_options }) = sigma
    {
        let line = format!("engine eval -r sigma/{rules} {peer_options} -e @{}", job.input);
        contenders.push(peer.contender(&line, Target::Files));
    }
    if let Some(line) = job.detect_line {
        let detect = programs[0].contender(&line.replace("INPUT", job.input), Target::Files);
        contenders.push(Contender { name: "detect", ..detect });
    }

    let text_input = if job.input == WINDOWS_EVTX { WINDOWS_JSON } else { job.input };
    let events = count_records(&dir.join(text_input))?;
    let title = job.title;
    let rules = if sigma.is_some() { ", SigmaHQ's rules" } else { "" };
    println!("{title}{rules}; {} events, median of {} runs", number(events), args.rounds);
    measure(&contenders, events, args)
}

/// Sends the Windows events to one node of each program, and measures its archive.
fn run_archive_jobs(programs: &[Program<'_>], dir: &Path, args: &Arguments) -> Result<()> {
    let events = count_records(&dir.join(WINDOWS_JSON))?;
    println!("size of the archive of Windows JSON; {} events", number(events));

    let mut clusters = Vec::new();
    for program in programs {
        let cluster = LocalCluster::start(program, ONE_REGION)?;
        let cwd = cluster.dir.path();
        program.run(cwd, &format!("send ../{WINDOWS_JSON} --quiet"))?;
        // An export seals the journal, so the searches read only segments.
        program.run(cwd, "archive export --out segments")?;
        program.run(cwd, "cluster wait")?;

        let bytes = total_size(&cwd.join("segments"))?;
        let size = formatting::bytes(bytes);
        println!("  {:6} {size:>9} {:8.1} bytes/event", program.name, bytes as f64 / events as f64);
        clusters.push(cluster);
    }

    for query in ARCHIVE_QUERIES {
        let line = format!("search '{query}'");
        let contenders: Vec<_> = programs
            .iter()
            .zip(&clusters)
            .map(|(program, cluster)| program.contender(&line, Target::Cluster(cluster)))
            .collect();
        println!("{line} in that archive; median of {} runs", args.rounds);
        measure(&contenders, events, args)?;
    }
    Ok(())
}

/// Runs the contenders in turn, and compares the first with each of the others.
fn measure(contenders: &[Contender<'_>], events: u64, args: &Arguments) -> Result<()> {
    let mut all = vec![Vec::new(); contenders.len()];
    for _ in 0..args.rounds.get() {
        for (contender, timings) in contenders.iter().zip(&mut all) {
            timings.push(contender.timed()?);
        }
    }

    for (Contender { name, program, line, target }, timing) in contenders.iter().zip(&all) {
        let Timing { wall, cpu } = medians(timing);
        let rate = events as f64 / wall;
        let micros = cpu * 1e6 / events as f64;
        print!(
            "  {name:6} {wall:7.3} s {:>10} events/s {cpu:6.2} CPU s {micros:6.1} µs/event",
            number(rate as u64)
        );
        if args.instructions && matches!(target, Target::Files) && *name != PEER {
            print!(
                " {:>8} instructions/event",
                number(program.instructions(line)? / events.max(1))
            );
        }
        println!();
    }

    for (contender, other) in contenders.iter().zip(&all).skip(1) {
        let ratios: Vec<Timing> = all[0]
            .iter()
            .zip(other)
            .map(|(own, other)| Timing { wall: own.wall / other.wall, cpu: own.cpu / other.cpu })
            .collect();
        let Timing { wall, cpu } = medians(&ratios);
        let name = if contender.name == BESIDE { "--beside" } else { contender.name };
        println!("  time relative to {name}: {wall:.2}x elapsed, {cpu:.2}x CPU");
    }
    Ok(())
}

fn generate(program: &Program<'_>, hours: f64, seed: u64) -> Result<()> {
    // The hours of each input are given for the default of `--duration 10h`.
    let scaled = |default_hours: f64| default_hours * hours / 10.;
    let sample = scaled(32.);
    let attack = scaled(27.);
    let windows = scaled(24.);
    let zeek = scaled(20.);
    let web = scaled(120.);
    let busy = scaled(2.);

    let exfiltration = format!("exfiltration:slow,intensity=0.3,start={attack}h");
    for logs in [
        format!("sample --duration {sample}h --rate 1 --campaign scan --campaign {exfiltration}"),
        format!(
            "windows --format windows --format evtx --hosts 100 --users 80 --duration {windows}h"
        ),
        format!("zeek --format zeek-json --duration {zeek}h"),
        format!("web --format nginx --duration {web}h"),
        format!("mixed --duration {hours}h --campaign scan --campaign beacon"),
        format!("busy --duration {busy}h --rate 60 --hosts 600"),
    ] {
        program.run(program.dir, &format!("generate --seed {seed} --out {logs}"))?;
    }
    write_hostile_web_log(program.dir)?;

    // A small separate log, which `LocalCluster::start` sends before the timed run.
    let seed = seed.wrapping_add(2);
    program.run(program.dir, &format!("generate --seed {seed} --out first --duration 0.05h"))
}

/// Copies the web log, and replaces some requests with 8 KB of bytes that are not UTF-8.
fn write_hostile_web_log(dir: &Path) -> Result<()> {
    /// About the rate in the log of a honeypot.
    const LINES_PER_ATTACK: usize = 40;
    let payload = b"\x90\x90\x02\xb1".repeat(2_000);

    let mut out = BufWriter::new(File::create(dir.join(HOSTILE_WEB_LOG))?);
    for (index, line) in BufReader::new(File::open(dir.join(WEB_LOG))?).lines().enumerate() {
        let line = line?;
        match line.split_once('"') {
            Some((client_and_time, _)) if index % LINES_PER_ATTACK == LINES_PER_ATTACK - 1 => {
                write!(out, "{client_and_time}\"SEARCH /")?;
                out.write_all(&payload)?;
                writeln!(out, r#"" 414 0 "-" "-""#)?;
            }
            _ => writeln!(out, "{line}")?,
        }
    }
    Ok(out.flush()?)
}

/// Returns the bytes of a file, or of all files under a directory.
fn total_size(path: &Path) -> Result<u64> {
    if path.is_dir() {
        return crate::paths::entries(path)?.iter().map(|entry| total_size(entry)).sum();
    }
    Ok(path.metadata()?.len())
}

/// Counts the records of a log, or of the logs in a directory, without Zeek's `#` header lines.
fn count_records(path: &Path) -> Result<u64> {
    if path.is_dir() {
        return crate::paths::entries(path)?.iter().map(|log| count_records(log)).sum();
    }

    let mut records = 0;
    for line in BufReader::new(File::open(path)?).split(b'\n') {
        if !line?.starts_with(b"#") {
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

/// Splits a command line at the spaces outside single quotes.
fn split_arguments(line: &str) -> Vec<&str> {
    let mut arguments = Vec::new();
    for (index, part) in line.split('\'').enumerate() {
        let is_quoted = index % 2 == 1;
        if is_quoted {
            arguments.push(part);
        } else {
            arguments.extend(part.split_whitespace());
        }
    }
    arguments
}

impl Contender<'_> {
    /// Times one run, without the start of a new cluster.
    fn timed(&self) -> Result<Timing> {
        let Self { program, line, .. } = self;
        match self.target {
            Target::Files => program.timed(line, None),
            Target::Cluster(cluster) => program.timed(line, Some(cluster)),
            Target::NewCluster { regions } => {
                program.timed(line, Some(&LocalCluster::start(program, regions)?))
            }
        }
    }
}

impl Program<'_> {
    fn contender<'a>(&'a self, line: &str, target: Target<'a>) -> Contender<'a> {
        Contender { name: self.name, program: self, line: line.to_owned(), target }
    }

    /// Adds the arguments in `line` to `command`, and isolates it from the user's own state.
    fn prepare(&self, mut command: Command, cwd: &Path, line: &str) -> Command {
        let line = line.replace("BUNDLE", &format!("{}.model", self.name));
        command.args(split_arguments(&line)).current_dir(cwd).env("XDG_STATE_HOME", cwd);
        command
    }

    fn run(&self, cwd: &Path, line: &str) -> Result<()> {
        let output =
            self.prepare(Command::new(&self.path), cwd, line).stdout(Stdio::null()).output();
        let output = output.with_context(|| self.path.display().to_string())?;
        let stderr = String::from_utf8_lossy(&output.stderr);
        let path = self.path.display();
        ensure!(has_result(output.status), "`{path} {line}` failed: {}", stderr.trim());
        Ok(())
    }

    /// Times one run, including the work of the cluster's nodes.
    fn timed(&self, line: &str, cluster: Option<&LocalCluster>) -> Result<Timing> {
        let cwd = cluster.map_or(self.dir, |up| up.dir.path());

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
        ensure!(has_result(output.status), "valgrind: {}", String::from_utf8_lossy(&output.stderr));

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
    /// The working directory of `up` and of its clients, beside the inputs.
    dir: TempDir,
}

impl LocalCluster {
    /// Runs `watchfire up` on consecutive free ports, and waits until it is ready.
    fn start(program: &Program<'_>, regions: &str) -> Result<Self> {
        let free = |port: u16| TcpListener::bind(("127.0.0.1", port)).is_ok();
        let all_free = |first: &u16| (*first..first + 3).all(free);
        let port = (3_100..3_400)
            .step_by(3)
            .find(all_free)
            .context("no free ports between 3100 and 3400")?;

        let dir = tempfile::tempdir_in(program.dir)?;
        let log = dir.path().join("up.log");
        let line = format!("up --port {port} --regions {regions}");
        let file = File::create(&log)?;
        let mut command = program.prepare(Command::new(&program.path), dir.path(), &line);
        command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file);
        let mut up = Self { child: command.spawn()?, nodes: Vec::new(), dir };

        loop {
            let has_ended = up.child.try_wait()?.is_some();
            let output = std::fs::read_to_string(&log)?;
            if has_ended {
                bail!("`{} {line}` exited: {output}", program.path.display());
            }
            if output.contains("\nready.") {
                up.nodes = usage::children(up.child.id());
                // This first send blocks until the entities have owners.
                program.run(up.dir.path(), "send ../first/conn.log --quiet")?;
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
