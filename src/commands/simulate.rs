//! `watchfire simulate`: chaos experiments, reproducible by seed.

mod background;
mod multi_seed;
#[cfg(target_os = "linux")]
mod real;
#[cfg(not(target_os = "linux"))]
#[path = "simulate/nowhere.rs"]
mod real;
mod single_run;

use crate::exit;
use crate::options::{FormatArgs, TimeUnit};
use anyhow::{Context, Result};
use clap::{Args, Subcommand};
use experiment_runner::ExperimentInfo;
use simulations::experiment::{Experiment, SeedRange, WorldKind};
use simulations::library;
use simulations::run::RunVerdict;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Examples:
  watchfire simulate list                                   list the built-in experiments
  watchfire simulate run whole-node --seeds 1..20           inject random faults into real nodes
  watchfire simulate run my.toml                            run your own experiment
  watchfire simulate probe                                  list the faults this host supports
  watchfire simulate run leader-loss --world processes --seeds 1..3     real processes, as root
  watchfire simulate replay reports/whole-node-17.json      replay up to the violation
  watchfire simulate shrink reports/whole-node-17.json      find the smallest failing plan

Exit codes: 0 pass, 1 fail, 2 inconclusive, 3 usage error.";

/// Names the builds that repeat in-process runs exactly.
const REPRODUCIBLE_BUILD: &str = "a binary that was built in a clone of the repository, or with \
    `RUSTFLAGS='--cfg tokio_unstable' cargo install --locked --git URL`";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum SimulateCommand {
    /// Run an experiment with many seeds
    Run(Run),
    /// Replay the run in a report and show the events before the violation
    Replay(ReplayArgs),
    /// Find the smallest plan of faults and operations that still violates the same invariant
    Shrink(ShrinkArgs),
    /// Search for failures with random faults of every kind, for a limited time
    Explore(ExploreArgs),
    /// Mutation test: inject one bug at a time, and check that an experiment detects it
    Mutants(MutantsArgs),
    /// Check which faults this host supports for real nodes: namespaces, power cuts, clocks
    Probe {
        #[command(flatten)]
        format: FormatArgs,
    },
    /// List the built-in experiments, or print one
    List {
        /// Experiment to print
        name: Option<String>,
    },
}

#[derive(Args)]
pub struct Run {
    /// An experiment file, or the name of a built-in experiment
    experiment: String,
    /// Inclusive range of seeds [default: the experiment's range]
    #[arg(long, value_name = "FROM..TO", value_parser = parse_seeds)]
    seeds: Option<SeedRange>,
    /// Environment: in-process (real nodes on a simulated network), processes (real nodes in
    /// network namespaces; one run at a time, as root on Linux), or all: both in turn
    /// [default: the experiment's world]
    #[arg(long, value_parser = parse_world)]
    world: Option<WorldKind>,
    /// Keep the directories and logs of real nodes if a run does not pass
    #[arg(long)]
    keep: bool,
    /// Older binary that real nodes run until an `upgrade` fault replaces it with this one
    #[arg(long, value_name = "PROGRAM")]
    upgrade_from: Option<PathBuf>,
    #[command(flatten)]
    output: Output,
}

#[derive(Args)]
pub struct ExploreArgs {
    /// Time to search for
    #[arg(long = "duration", value_name = "DURATION")]
    #[arg(default_value = "10m", value_parser = TimeUnit::MINUTES.fractional())]
    minutes: f64,
    /// First seed [default: 1]
    #[arg(long, default_value_t = 1, hide_default_value = true)]
    from: u64,
    /// Environment to run in
    #[arg(long, default_value = "in-process", value_parser = ["in-process"])]
    world: String,
    #[command(flatten)]
    output: Output,
}

#[derive(Args, Clone)]
pub struct Output {
    /// Directory for reports, created if it does not exist
    #[arg(long, value_name = "DIR", default_value = "simulate-reports")]
    out: PathBuf,
    #[command(flatten)]
    format: FormatArgs,
    /// Write the trace hash of each seed; the file is identical across runs and builds of one
    /// version
    #[arg(long, value_name = "FILE")]
    traces: Option<PathBuf>,
    /// Number of threads [default: one per CPU]
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    threads: usize,
    /// Run as a node's background job and print progress for it to read
    #[arg(long, hide = true)]
    beside: bool,
}

impl Output {
    fn threads(&self) -> usize {
        let all = || std::thread::available_parallelism().map_or(1, usize::from);
        if self.threads == 0 { all() } else { self.threads }
    }
}

#[derive(Args)]
pub struct ReplayArgs {
    /// JSON report written by `run`
    report: PathBuf,
    /// Stop after this much simulated time, such as 41.203s, instead of at the violation
    #[arg(long = "stop-after", value_name = "DURATION")]
    #[arg(value_parser = parse_time)]
    until: Option<u64>,
    /// Step through the events: Enter shows the next one
    #[arg(long)]
    step: bool,
    /// Number of events to show before the stop
    #[arg(long, default_value_t = 30)]
    last: usize,
    /// Older binary, as for `run`
    #[arg(long, value_name = "PROGRAM")]
    upgrade_from: Option<PathBuf>,
    /// Run as a node's background job
    #[arg(long, hide = true)]
    beside: bool,
}

#[derive(Args)]
pub struct ShrinkArgs {
    /// JSON report written by `run`
    report: PathBuf,
    /// Maximum number of runs
    #[arg(long, default_value_t = 500)]
    runs: u64,
    /// Output file for the JSON report of the smallest run; the experiment is written next to it as
    /// .toml [default: next to the input report]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Args)]
pub struct MutantsArgs {
    /// Only bugs whose name contains this text
    #[arg(default_value = "")]
    name: String,
    /// Maximum number of seeds per bug [default: that of the bug's experiment]
    #[arg(long)]
    seeds: Option<u64>,
    /// Also shrink the first failure of each bug
    #[arg(long)]
    shrink: bool,
}

pub fn run(command: &SimulateCommand) -> ExitCode {
    let result = match command {
        SimulateCommand::Run(run) => multi_seed::run(run),
        SimulateCommand::Explore(explore) => multi_seed::explore(explore),
        SimulateCommand::Mutants(mutants) => multi_seed::mutants(mutants),
        SimulateCommand::Replay(replay) => single_run::replay(replay),
        SimulateCommand::Shrink(shrink) => single_run::shrink(shrink),
        SimulateCommand::Probe { format } => real::probe(format.is_json()),
        SimulateCommand::List { name } => list(name.as_deref()),
    };

    match result {
        Ok(RunVerdict::Pass) => ExitCode::SUCCESS,
        Ok(RunVerdict::Fail) => ExitCode::from(exit::FAILED),
        Ok(RunVerdict::Inconclusive) => ExitCode::from(exit::INCONCLUSIVE),
        Err(error) => {
            eprintln!("watchfire: {}", crate::format_error(&error));
            ExitCode::from(exit::SIMULATE_USAGE)
        }
    }
}

fn list(name: Option<&str>) -> Result<RunVerdict> {
    if let Some(name) = name {
        let text = library::find(name).with_context(|| format!("no experiment named `{name}`"))?;
        print!("{text}");
        return Ok(RunVerdict::Pass);
    }

    for (name, text) in library::EXPERIMENTS {
        let about = Experiment::parse(text).map(|experiment| experiment.about).unwrap_or_default();
        println!("{name:24} {about}");
    }
    Ok(RunVerdict::Pass)
}

/// Returns the experiments that users may start through a node: those that need no processes.
pub fn simulated_experiments() -> Vec<ExperimentInfo> {
    let parsed = library::EXPERIMENTS.iter().filter_map(|(_, text)| Experiment::parse(text).ok());
    let in_process = parsed.filter(|experiment| experiment.world == WorldKind::InProcess);
    in_process.map(|experiment| ExperimentInfo::new(experiment.name, experiment.about)).collect()
}

/// Loads an experiment from a file, or the built-in one of that name if no such file exists.
fn load_experiment(name_or_path: &str) -> Result<Experiment> {
    let text = match library::find(name_or_path) {
        Some(text) if !Path::new(name_or_path).exists() => text.to_owned(),
        _ => crate::paths::read_text(name_or_path.as_ref()).with_context(|| {
            let known: Vec<&str> = library::EXPERIMENTS.iter().map(|(name, _)| *name).collect();
            format!("{name_or_path} is neither a readable file nor one of {}", known.join(", "))
        })?,
    };
    Experiment::parse(&text).with_context(|| name_or_path.to_owned())
}

/// Parses an inclusive range such as `1..200`, or a single seed.
fn parse_seeds(text: &str) -> Result<SeedRange, String> {
    let invalid = || format!("`{text}` is not a range of seeds such as 1..200");
    let (from, to) = text.split_once("..").unwrap_or((text, text));
    let from: u64 = from.parse().map_err(|_| invalid())?;
    let to: u64 = to.parse().map_err(|_| invalid())?;
    let count = to.checked_sub(from).and_then(|span| span.checked_add(1)).ok_or_else(invalid)?;
    Ok(SeedRange { from, count })
}

fn parse_world(text: &str) -> Result<WorldKind, String> {
    match text {
        "in-process" => Ok(WorldKind::InProcess),
        "processes" => Ok(WorldKind::Processes),
        "all" => Ok(WorldKind::All),
        other => Err(format!("`{other}` is not one of in-process, processes and all")),
    }
}

/// Parses a time such as `41.203s` into microseconds.
fn parse_time(text: &str) -> Result<u64, String> {
    let micros =
        simulations::experiment::signed_micros(text).and_then(|signed| u64::try_from(signed).ok());
    micros.ok_or_else(|| format!("`{text}` is not a time such as 41.203s"))
}
