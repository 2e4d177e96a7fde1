//! `watchfire bench`: measures throughput, latency and memory on this machine, end to end and per
//! stage.

mod jobs;

use crate::options::TimeUnit;
use crate::{exit, runtime};
use anyhow::Result;
use clap::Args;
use standalone::bench::soak::{self, SoakConfig, SoakSample};
use standalone::bench::{self, BenchConfig};
use std::num::NonZeroU16;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

#[derive(Args)]
pub struct Arguments {
    /// Number of connections to generate and score
    #[arg(long, default_value_t = 1_000_000)]
    events: usize,
    /// Number of distinct source hosts
    #[arg(long, default_value_t = 100_000)]
    entities: usize,
    /// Number of hosts that cause most of the traffic
    #[arg(long, default_value_t = 10_000)]
    hot: usize,
    /// Number of shards that analyze events in parallel [default: one per CPU]
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    shards: usize,
    /// Events per second at which latency is measured [default: half the measured throughput]
    #[arg(long)]
    rate: Option<f64>,
    /// Random seed for the traffic and for training
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Run a soak test instead: overload the pipeline for this long, with some malformed
    /// records. Fails unless every record is counted, backpressure applies and memory stays flat
    #[arg(long, value_name = "DURATION", value_parser = parse_soak)]
    soak: Option<Duration>,
    /// Time complete user jobs instead: detection and search in several kinds of logs, sending
    /// logs to a cluster, and searching its archive
    #[arg(long, conflicts_with_all = ["soak", "events", "entities", "hot", "shards", "rate"])]
    jobs: bool,
    /// With --jobs: another watchfire binary, such as the last release, to compare in alternating
    /// runs
    #[arg(long, value_name = "PROGRAM", requires = "jobs")]
    beside: Option<PathBuf>,
    /// With --jobs: a checkout of SigmaHQ's repository, whose rules then replace the built-in ones
    /// in the JSON jobs. If `rsigma` is installed, it runs these jobs too
    #[arg(long, value_name = "DIR", requires = "jobs")]
    sigma: Option<PathBuf>,
    /// With --jobs: number of runs of each job
    #[arg(long, default_value = "3", requires = "jobs")]
    rounds: NonZeroU16,
    /// With --jobs: time that the mixed logs span; the other inputs are in proportion
    #[arg(long = "duration", value_name = "DURATION")]
    #[arg(default_value = "10h", value_parser = TimeUnit::HOURS.fractional())]
    #[arg(requires = "jobs")]
    hours: f64,
    /// With --jobs: also count the instructions of the jobs without a cluster, using valgrind;
    /// takes minutes
    #[arg(long, requires = "jobs")]
    instructions: bool,
}

fn parse_soak(text: &str) -> Result<Duration> {
    let minutes = TimeUnit::MINUTES.parse(text)?;
    anyhow::ensure!((0.1..=10_000.0).contains(&minutes), "must be between 6s and 10000m");
    Ok(Duration::from_secs_f64(minutes * 60.0))
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    if let Some(duration) = arguments.soak {
        return run_soak(arguments, duration);
    }
    if arguments.jobs {
        jobs::run(arguments)?;
        return Ok(ExitCode::SUCCESS);
    }

    let Arguments { events, entities, hot, seed, shards, rate, .. } = *arguments;
    let config = BenchConfig { events, entities, hot, seed, shards, rate };
    println!("{}", runtime()?.block_on(bench::run(&config))?);
    Ok(ExitCode::SUCCESS)
}

const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);

fn run_soak(arguments: &Arguments, duration: Duration) -> Result<ExitCode> {
    let config = SoakConfig {
        duration,
        entities: u32::try_from(arguments.entities)?,
        hot: u32::try_from(arguments.hot)?,
        seed: arguments.seed,
    };

    let dir = tempfile::tempdir()?;
    let mut next_progress = Duration::ZERO;
    let report = runtime()?.block_on(soak::run(&config, dir.path(), |sample| {
        if sample.at >= next_progress {
            next_progress = sample.at + PROGRESS_INTERVAL;
            let SoakSample { events, backpressure_stalls: stalls, memory, .. } = sample;
            let at = sample.at.as_secs_f64();
            eprintln!(
                "{at:5.0} s  {events:12} events  {stalls:9} backpressure stalls  {memory:6.0} MiB"
            );
        }
    }))?;

    println!("{report}");
    let problems = report.problems();
    for problem in &problems {
        println!("failed: {problem}");
    }
    Ok(exit::success_if(problems.is_empty()))
}
