//! Runs experiments with real node processes, one seed at a time, and probes which faults the host
//! supports.
//!
//! The harness starts the nodes, carries out the plan and records what happens in a journal, with
//! times in microseconds.

use super::{Output, Run, multi_seed};
use anyhow::{Context, Result, bail};
use domain::lock;
use serde_json::json;
use simulations::campaign::Campaign;
use simulations::experiment::{Experiment, Limit, SeedRange, StopConditions, WorkloadKind};
use simulations::journal::JournalEvent;
use simulations::plan::{FaultAction, Plan, expand};
use simulations::processes::{self, Error, ProcessOptions, ProcessRun, Progress, probe};
use simulations::report::format_measure;
use simulations::run::{Run as SeedRun, RunVerdict};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// Harness timings and statistics across all runs.
#[derive(Default)]
struct HarnessStats {
    set_up: Vec<Duration>,
    ready: Vec<Duration>,
    tear_down: Vec<Duration>,
    power_cuts: usize,
    retained_dirs: Vec<PathBuf>,
}

/// The stop conditions of an experiment, and the limit that was reached.
struct StopLimits<'a> {
    stop: &'a StopConditions,
    started: Instant,
    reached: Mutex<Option<Limit>>,
}

impl StopLimits<'_> {
    /// Returns whether a limit has been exceeded, and records it if so.
    fn is_reached(&self, memory: u64) -> bool {
        let Some(limit) = self.stop.reached(self.started, Some(memory)) else { return false };
        *lock(&self.reached) = Some(*limit);
        true
    }

    fn reached_limit(&self) -> Option<Limit> {
        *lock(&self.reached)
    }
}

/// Runs the seeds in turn until all are done, a limit is reached or the user interrupts.
pub fn run(
    experiment: &Experiment,
    seeds: SeedRange,
    arguments: &Run,
    output: &Output,
) -> Result<RunVerdict> {
    let older = arguments.upgrade_from.as_deref().map(resolve_program).transpose()?;
    std::fs::create_dir_all(&output.out)
        .with_context(|| format!("cannot create {}", output.out.display()))?;

    let started = Instant::now();
    let mut campaign = Campaign::default();
    let mut stats = HarnessStats::default();
    let mut written = Vec::new();
    let stop = interrupt_flag();
    let limits = StopLimits { stop: &experiment.stop, started, reached: Mutex::default() };
    for seed in (seeds.from..).take(usize::try_from(seeds.count).unwrap_or(usize::MAX)) {
        let plan = expand(experiment, seed);
        let result = match run_plan(&plan, older.clone(), arguments.keep, &stop, &limits) {
            // An interruption still ends with a summary, unless the user stopped the first seed.
            Err(Error::Interrupted) if campaign.seeds > 0 || limits.reached_limit().is_some() => {
                break;
            }
            result => result.with_context(|| format!("seed {seed}"))?,
        };

        let dir = result.dir.clone();
        let run = check_run(&plan, experiment, result, &mut stats);
        if let Some(dir) = dir {
            retain_unless_passed(dir, run.verdict(), &mut stats)?;
        }
        if !output.format.is_json() {
            print_run(&run, &stats);
        }
        written.extend(multi_seed::write_one(experiment, &run, None, output)?);
        campaign.add(run);
    }

    campaign.aborted_by = limits.reached_limit();
    let verdict = campaign.verdict(experiment);
    if output.format.is_json() {
        let mut value = multi_seed::as_json(experiment, &campaign, verdict, &written);
        value["seconds"] = json!({
            "set_up": mean(&stats.set_up),
            "ready": mean(&stats.ready),
            "tear_down": mean(&stats.tear_down),
            "all": started.elapsed().as_secs_f64(),
        });
        value["power_cuts"] = stats.power_cuts.into();
        value["kept"] = json!(stats.retained_dirs);
        println!("{value:#}");
        return Ok(verdict);
    }

    multi_seed::print_summary(experiment, &campaign, verdict, &written, started.elapsed());
    print_harness_stats(&stats, campaign.seeds, started.elapsed());
    Ok(verdict)
}

fn print_harness_stats(stats: &HarnessStats, runs: u64, elapsed: Duration) {
    let hours = elapsed.as_secs_f64() / 3_600.0;
    println!(
        "  {:.0} runs per hour; mean setup {:.2} s, wait for nodes {:.1} s, teardown {:.2} s",
        runs as f64 / hours,
        mean(&stats.set_up),
        mean(&stats.ready),
        mean(&stats.tear_down)
    );
    if stats.power_cuts > 0 {
        let cuts = stats.power_cuts;
        println!("  {cuts} node power cuts, {:.0} per hour", cuts as f64 / hours);
    }
    for dir in &stats.retained_dirs {
        println!("  retained: {}", dir.display());
    }
}

/// Runs a report's plan again, for `replay`. `older` is the binary given with `--upgrade-from`.
pub fn again(plan: &Plan, experiment: &Experiment, older: Option<PathBuf>) -> Result<SeedRun> {
    let older = older.as_deref().map(resolve_program).transpose()?;
    let unlimited = StopLimits {
        stop: &StopConditions::default(),
        started: Instant::now(),
        reached: Mutex::default(),
    };
    let keep = false;
    let result = run_plan(plan, older, keep, &interrupt_flag(), &unlimited)?;
    Ok(check_run(plan, experiment, result, &mut HarnessStats::default()))
}

/// Returns a flag that a background thread sets on Ctrl-C or SIGTERM.
fn interrupt_flag() -> Arc<AtomicBool> {
    let stop = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&stop);
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        // Without a runtime, the signal's default action ends this process, and its children with
        // it.
        if let Ok(runtime) = runtime
            && runtime.block_on(platform::process::stop_signal()).is_ok()
        {
            flag.store(true, Ordering::Relaxed);
        }
    });
    stop
}

/// Resolves a program's path to an absolute one, so that it works from any directory.
fn resolve_program(path: &Path) -> Result<PathBuf> {
    path.canonicalize().with_context(|| format!("--upgrade-from: {}", path.display()))
}

/// Runs one plan with a progress bar, and sets `stop` once a limit is reached. Nodes start with the
/// `older` binary if there is one. With `keep`, their directory remains afterwards.
fn run_plan(
    plan: &Plan,
    older: Option<PathBuf>,
    keep: bool,
    stop: &AtomicBool,
    limits: &StopLimits<'_>,
) -> Result<ProcessRun, Error> {
    let bar = crate::prompt::progress_bar(None, "{spinner} {wide_msg}");
    let on_progress = |progress: &Progress<'_>| {
        let Progress { seed, phase, now, end, faults, memory } = progress;
        if limits.is_reached(*memory) {
            stop.store(true, Ordering::Relaxed);
        }
        let now = *now as f64 / 1e6;
        let end = *end as f64 / 1e6;
        let faults = if faults.is_empty() { "-".to_owned() } else { faults.join(", ") };
        bar.set_message(format!("seed {seed}: {phase}, {now:.0} of {end:.0} s, active: {faults}"));
        bar.tick();
    };

    let executable = std::env::current_exe().unwrap_or_else(|_| "watchfire".into());
    let options = ProcessOptions { executable, older, keep, stop, on_progress: &on_progress };
    let result = processes::run(plan, &options);
    bar.finish_and_clear();
    result
}

/// Adds a run's timings and power cuts to `stats`, and checks its invariants.
fn check_run(
    plan: &Plan,
    experiment: &Experiment,
    result: ProcessRun,
    stats: &mut HarnessStats,
) -> SeedRun {
    stats.set_up.push(result.set_up);
    stats.ready.push(result.ready);
    stats.tear_down.push(result.tear_down);

    let power_cuts_in = |event: &JournalEvent| match event {
        JournalEvent::FaultBegins { fault, nodes } => {
            let power = matches!(plan.faults[*fault].action, FaultAction::PowerCut(..));
            if power { nodes.len() } else { 0 }
        }
        _ => 0,
    };
    let entries = result.outcome.journal.entries.iter();
    stats.power_cuts += entries.map(|entry| power_cuts_in(&entry.event)).sum::<usize>();

    SeedRun::evaluate(plan, experiment, result.outcome)
}

fn retain_unless_passed(dir: PathBuf, verdict: RunVerdict, stats: &mut HarnessStats) -> Result<()> {
    if verdict == RunVerdict::Pass {
        std::fs::remove_dir_all(&dir)
            .with_context(|| format!("cannot remove {}", dir.display()))?;
    } else {
        stats.retained_dirs.push(dir);
    }
    Ok(())
}

fn print_run(run: &SeedRun, stats: &HarnessStats) {
    let last = |all: &[Duration]| all.last().map_or(0.0, Duration::as_secs_f64);
    let broken = run.first_violation().map_or(String::new(), |(id, _)| format!(", {id} violated"));
    println!(
        "seed {}: {}{broken}; {} operations succeeded, {} failed or had an unknown outcome; \
         setup {:.2} s, ready {:.1} s later, teardown {:.2} s",
        run.plan.seed,
        multi_seed::verdict_name(run.verdict()),
        run.tally.ok,
        run.tally.failed + run.tally.unknown,
        last(&stats.set_up),
        last(&stats.ready),
        last(&stats.tear_down),
    );

    if run.plan.has_workload(WorkloadKind::Availability) {
        println!("  {:28} {:.0}", "events per second", run.acknowledged_event_rate());
        for (name, value) in &run.measures {
            println!("  {name:28} {}", format_measure(name, *value));
        }
    }
}

fn mean(all: &[Duration]) -> f64 {
    all.iter().sum::<Duration>().as_secs_f64() / all.len().max(1) as f64
}

/// Prints which of the capabilities that faults need this host has. A missing one is not a failure.
pub fn probe(json: bool) -> Result<RunVerdict> {
    let all = probe::all();
    if json {
        println!("{}", serde_json::to_string_pretty(&all)?);
        return Ok(RunVerdict::Pass);
    }

    println!("{:28} {:4} {:44} needed for", "capability", "ok", "observed");
    for ability in &all {
        let can = crate::prompt::yes_no(ability.can);
        println!("{:28} {can:4} {:44} {}", ability.ability, ability.seen, ability.serves);
        if !ability.can {
            println!("{:33} to enable: {}", "", ability.help);
        }
    }
    Ok(RunVerdict::Pass)
}

/// Returns the error of `shrink` for a run with real nodes.
pub fn no_shrinking() -> Result<RunVerdict> {
    bail!(
        "runs with real processes are not deterministic and cannot be shrunk. Run the report's \
         seed with `--world in-process`, and shrink the failure if it occurs there too"
    )
}
