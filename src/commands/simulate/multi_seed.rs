//! Commands that run many seeds: `run`, `explore` and `mutants`.
//!
//! With `output.beside`, a node has started this process as a background job, and reads its output
//! as JSON lines.

use super::{
    ExploreArgs, MutantsArgs, Output, REPRODUCIBLE_BUILD, Run, background, load_experiment, real,
    single_run,
};
use crate::output_file::{Kind, OutputFile};
use crate::prompt::progress_bar;
use anyhow::{Context, Result, bail};
use domain::lock;
use serde_json::json;
use simulations::campaign::{self, Campaign};
use simulations::experiment::{CoverageGoal, Experiment, OnFail, SeedRange, WorldKind};
use simulations::invariants::{self, CATALOGUE, CheckResult, is_checked};
use simulations::mutants;
use simulations::report;
use simulations::run::{Run as SeedRun, RunVerdict};
use simulations::shrink;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

const MAX_FAILURE_REPORTS: usize = 10;

const STOP_CHECK_INTERVAL: Duration = Duration::from_millis(100);

pub fn run(arguments: &Run) -> Result<RunVerdict> {
    let mut experiment = load_experiment(&arguments.experiment)?;
    experiment.world = arguments.world.unwrap_or(experiment.world);
    for warning in experiment.warnings() {
        eprintln!("warning: {}: {warning}", arguments.experiment);
    }

    let seeds = arguments.seeds.unwrap_or(experiment.seeds);
    if experiment.world != WorldKind::All {
        return run_in_world(&experiment, seeds, arguments, &arguments.output);
    }

    let mut worst = RunVerdict::Pass;
    for (world, subdir) in
        [(WorldKind::InProcess, "in-process"), (WorldKind::Processes, "processes")]
    {
        experiment.world = world;
        let out = arguments.output.out.join(subdir);
        let name = arguments.output.traces.as_ref().and_then(|path| path.file_name());
        let traces = name.map(|name| out.join(name));
        let output = Output { out, traces, ..arguments.output.clone() };
        worst = worst.max(run_in_world(&experiment, seeds, arguments, &output)?);
    }
    Ok(worst)
}

fn run_in_world(
    experiment: &Experiment,
    seeds: SeedRange,
    arguments: &Run,
    output: &Output,
) -> Result<RunVerdict> {
    match experiment.world {
        WorldKind::Processes => real::run(experiment, seeds, arguments, output),
        _ if output.beside => run_campaign(experiment, seeds, output, &background::enter()),
        _ => run_campaign(experiment, seeds, output, &AtomicBool::new(false)),
    }
}

pub fn explore(arguments: &ExploreArgs) -> Result<RunVerdict> {
    let experiment = load_experiment("explore")?;
    let duration = Duration::try_from_secs_f64(arguments.minutes * 60.0).context("--duration")?;
    let seeds = SeedRange { from: arguments.from, count: u64::MAX - arguments.from };

    let stop = AtomicBool::new(false);
    let finished = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let until = Instant::now() + duration;
            while Instant::now() < until && !finished.load(Ordering::Relaxed) {
                std::thread::sleep(Duration::from_millis(50));
            }
            stop.store(true, Ordering::Relaxed);
        });
        let result = run_campaign(&experiment, seeds, &arguments.output, &stop);
        finished.store(true, Ordering::Relaxed);
        result
    })
}

/// Runs the seeds, writes the reports and prints the result.
fn run_campaign(
    experiment: &Experiment,
    seeds: SeedRange,
    output: &Output,
    stop: &AtomicBool,
) -> Result<RunVerdict> {
    std::fs::create_dir_all(&output.out)
        .with_context(|| format!("cannot create {}", output.out.display()))?;
    let traces_file = OutputFile::optional(output.traces.as_deref(), Kind::Simulation, [])?;
    if !report::is_reproducible(experiment.world) {
        eprintln!("warning: these runs cannot be replayed; that needs {REPRODUCIBLE_BUILD}");
    }

    let bar = match seeds.count {
        // `explore` passes all remaining seeds, and is stopped by time.
        count if count > u64::MAX / 2 => progress_bar(None, "{pos} seeds, {per_sec}  {msg}"),
        count => {
            progress_bar(Some(count), "{bar:30} {pos}/{len} seeds, {per_sec}, {eta} left  {msg}")
        }
    };

    let failed = AtomicU64::new(0);
    let traces = Mutex::new(BTreeMap::new());
    let tally = background::VerdictTally::default();
    let on_run = |run: &SeedRun| {
        if output.beside {
            tally.record(run.verdict());
        }
        if output.traces.is_some() {
            lock(&traces).insert(run.plan.seed, run.trace);
        }
        if run.verdict() == RunVerdict::Fail {
            let count = failed.fetch_add(1, Ordering::Relaxed) + 1;
            bar.set_message(format!("{count} failed"));
        }
        bar.inc(1);
    };

    let started = Instant::now();
    let campaign = run_within_limits(experiment, started, stop, || {
        campaign::run(experiment, seeds, output.threads(), stop, &|_| (), &on_run)
    });
    bar.finish_and_clear();

    if let Some(file) = traces_file {
        let traces = traces.into_inner().unwrap_or_else(PoisonError::into_inner);
        let lines = traces.iter().map(|(seed, trace)| format!("{seed} {trace:016x}\n"));
        file.write(lines.collect::<String>())?;
    }
    let written = write(experiment, &campaign, output)?;

    let verdict = campaign.verdict(experiment);
    if output.beside {
        println!("{}", as_json(experiment, &campaign, verdict, &written));
    } else if output.format.is_json() {
        println!("{:#}", as_json(experiment, &campaign, verdict, &written));
    } else {
        print_summary(experiment, &campaign, verdict, &written, started.elapsed());
    }
    Ok(verdict)
}

/// Calls `run`, while another thread sets `stop` if a limit of the experiment is reached.
fn run_within_limits(
    experiment: &Experiment,
    started: Instant,
    stop: &AtomicBool,
    run: impl FnOnce() -> Campaign,
) -> Campaign {
    let finished = AtomicBool::new(false);
    let mut reached_limit = None;
    let mut campaign = std::thread::scope(|scope| {
        scope.spawn(|| {
            while !finished.load(Ordering::Relaxed) && !experiment.stop.is_never() {
                if let Some(limit) = experiment.stop.reached(started, None) {
                    reached_limit = Some(*limit);
                    stop.store(true, Ordering::Relaxed);
                    return;
                }
                std::thread::sleep(STOP_CHECK_INTERVAL);
            }
        });
        let campaign = run();
        finished.store(true, Ordering::Relaxed);
        campaign
    });

    campaign.aborted_by = reached_limit;
    campaign
}

/// Returns the runs that get a report: the failures, and the first passing and inconclusive runs.
fn runs_to_report(campaign: &Campaign) -> impl Iterator<Item = &SeedRun> {
    let failures =
        campaign.failures.values().flat_map(|runs| runs.values()).take(MAX_FAILURE_REPORTS);
    failures.chain(campaign.examples.values()).map(|run| &**run)
}

/// Writes the reports of a campaign, and returns their paths.
fn write(experiment: &Experiment, campaign: &Campaign, output: &Output) -> Result<Vec<PathBuf>> {
    let mut written = Vec::new();
    for run in runs_to_report(campaign) {
        // The control is the same plan without faults, which the report compares the run with.
        let plan = run.plan.control();
        let control = (plan != run.plan).then(|| SeedRun::execute(&plan, experiment));
        written.extend(write_one(experiment, run, control.as_ref().or(Some(run)), output)?);
    }
    Ok(written)
}

/// Writes the files that the experiment requests for one run, and returns their paths.
pub fn write_one(
    experiment: &Experiment,
    run: &SeedRun,
    control: Option<&SeedRun>,
    output: &Output,
) -> Result<Vec<PathBuf>> {
    let file = report::build(run, experiment, control);
    let mut written = Vec::new();
    let mut write = |suffix: &str, text: String| {
        let path = output.out.join(format!("{}-{}{suffix}", experiment.name, run.plan.seed));
        write_file(&path, &text).map(|()| written.push(path))
    };

    if experiment.report.json {
        write(".json", serde_json::to_string(&file)?)?;
    }
    if experiment.report.html {
        write(".html", report::html::page(run, &file))?;
    }

    if run.verdict() == RunVerdict::Fail {
        let on_fail = &experiment.report.on_fail;
        if on_fail.contains(&OnFail::Trace) {
            let entries = run.journal.entries.iter();
            let lines = entries.map(|entry| single_run::format_entry(&run.plan, entry) + "\n");
            write(".trace", lines.collect())?;
        }
        // Runs with real processes are not deterministic, so they cannot be shrunk.
        if on_fail.contains(&OnFail::Shrink)
            && run.plan.world != WorldKind::Processes
            && let Some(small) = shrink::shrink(&run.plan, experiment, MAX_SHRINK_RUNS)
        {
            write("-small.toml", small.regression(experiment)?)?;
        }
    }
    Ok(written)
}

fn write_file(path: &Path, text: &str) -> Result<()> {
    OutputFile::new(path, Kind::Simulation, [])?.write(text)
}

pub fn verdict_name(verdict: RunVerdict) -> &'static str {
    match verdict {
        RunVerdict::Pass => "pass",
        RunVerdict::Inconclusive => "inconclusive",
        RunVerdict::Fail => "fail",
    }
}

pub fn as_json(
    experiment: &Experiment,
    campaign: &Campaign,
    verdict: RunVerdict,
    written: &[PathBuf],
) -> serde_json::Value {
    json!({
        "experiment": experiment.name,
        "verdict": verdict_name(verdict),
        "seeds": campaign.seeds,
        "passed": campaign.passed,
        "inconclusive": campaign.inconclusive,
        "failed": campaign.failed,
        "broken": campaign.broken,
        "sometimes": campaign.sometimes,
        "missed": campaign.missed_goals(experiment),
        "not_judged": unchecked(experiment.world),
        "doubts": campaign.inconclusive_reasons,
        "given_up": campaign.aborted_by,
        "operations": campaign.tally,
        "reports": written,
        "runs": runs_to_report(campaign).map(run_summary).collect::<Vec<_>>(),
    })
}

/// Returns the invariants that cannot be checked in `world`.
fn unchecked(world: WorldKind) -> Vec<&'static str> {
    CATALOGUE.iter().map(|invariant| invariant.id).filter(|id| !is_checked(id, world)).collect()
}

fn run_summary(run: &SeedRun) -> serde_json::Value {
    let broken = run.first_violation().map(|(id, finding)| {
        let description = invariants::description(id);
        let (at, detail) = match finding {
            CheckResult::Broken { at, message: detail, .. } => (*at, &**detail),
            CheckResult::Held(_) | CheckResult::NotChecked => (0, ""),
        };
        json!({ "invariant": id, "says": description, "seconds": at as f64 / 1e6, "what": detail })
    });

    let verdict = verdict_name(run.verdict());
    json!({
        "seed": run.plan.seed, "verdict": verdict, "broken": broken,
        "doubts": run.inconclusive_reasons,
    })
}

pub fn print_summary(
    experiment: &Experiment,
    campaign: &Campaign,
    verdict: RunVerdict,
    written: &[PathBuf],
    elapsed: Duration,
) {
    println!("{}: {}", experiment.name, verdict_name(verdict));
    println!(
        "  {} seeds: {} passed, {} inconclusive, {} failed",
        campaign.seeds, campaign.passed, campaign.inconclusive, campaign.failed
    );
    let simulated = Duration::from_micros(campaign.simulated_time).as_secs();
    println!("  {simulated} s of cluster time in {:.1} s", elapsed.as_secs_f64());
    let tally = campaign.tally;
    println!(
        "  operations: {} ok, {} refused, {} failed, {} unknown",
        tally.ok, tally.refused, tally.failed, tally.unknown
    );

    print_problems(campaign);
    print_coverage(experiment, campaign);
    for path in written {
        println!("  {}", path.display());
    }
}

/// Prints the violated invariants, and why seeds were inconclusive or left out.
fn print_problems(campaign: &Campaign) {
    for (id, count) in &campaign.broken {
        let description = invariants::description(id);
        println!("  {id} violated in {count} of the seeds; expected: {description}");
        for (seed, run) in campaign.failures.get(id).into_iter().flatten() {
            if let Some((_, CheckResult::Broken { at, message: detail, .. })) =
                run.first_violation()
            {
                println!("    seed {seed}, {:.3} s: {detail}", *at as f64 / 1e6);
            }
        }
    }

    for (doubt, count) in campaign.inconclusive_reasons.iter().take(5) {
        println!("  in {count} of the seeds: {doubt}");
    }
    if let Some(limit) = &campaign.aborted_by {
        println!("  stopped early: {limit}");
    }
}

fn print_coverage(experiment: &Experiment, campaign: &Campaign) {
    println!("  not checked in this world: {}", unchecked(experiment.world).join(", "));
    let unexercised = campaign.unexercised();
    if !unexercised.is_empty() {
        println!("  not exercised by this experiment: {}", unexercised.join(", "));
    }

    let goals: Vec<_> = experiment.reachable_goals().collect();
    let reached = goals.iter().filter(|goal| campaign.sometimes.contains_key(goal.id)).count();
    println!(
        "  coverage goals reached: {reached} of {} (the `sometimes` setting makes a goal required)",
        goals.len()
    );
    for CoverageGoal { id: goal, description, .. } in goals {
        match campaign.sometimes.get(goal) {
            Some(count) => println!("    {count:7} {goal}: seeds in which {description}"),
            None => println!("          - {goal} (not reached): {description}"),
        }
    }
    for goal in campaign.missed_goals(experiment) {
        println!("  required goal {goal} was not reached by any seed");
    }
}

const MAX_SHRINK_RUNS: u64 = 300;

/// Turns on each mutant, a deliberate bug, in turn, and runs seeds until an invariant catches it.
pub fn mutants(arguments: &MutantsArgs) -> Result<RunVerdict> {
    if !mutants::COMPILED {
        bail!("this build has no mutants: build it with `--features mutants`");
    }

    let wanted = arguments.name.to_lowercase();
    let mut caught = 0;
    let mut all = 0;
    println!("mutant                   caught at    seed limit  invariant  description");
    for trap in mutants::traps()? {
        let planned = trap.experiment.seeds;
        let seeds = SeedRange { count: arguments.seeds.unwrap_or(planned.count), ..planned };

        for mutant in trap.mutants.iter().filter(|it| it.name().to_lowercase().contains(&wanted)) {
            let run = trap.hunt(*mutant, seeds);
            all += 1;
            caught += u64::from(run.is_some());

            let (seed, by) = match &run {
                Some(run) => (format!("seed {}", run.plan.seed), trap.invariant.as_str()),
                None => ("not caught".into(), "-"),
            };
            let (name, description) = (mutant.name(), mutant.description());
            println!("{name:24} {seed:10} {:>12}  {by:10} {description}", seeds.count);
            if let Some(run) = run.filter(|_| arguments.shrink) {
                shrink_and_print(&run, &trap.experiment);
            }
        }
    }

    println!("{caught} of {all} found");
    Ok(if caught == all { RunVerdict::Pass } else { RunVerdict::Fail })
}

fn shrink_and_print(run: &SeedRun, experiment: &Experiment) {
    let started = Instant::now();
    let Some(small) = shrink::shrink(&run.plan, experiment, MAX_SHRINK_RUNS) else { return };
    println!(
        "{:24} to {} of {} faults and {} operations; took {} runs, {:.1} s",
        "  shrunk",
        small.plan.faults.len(),
        run.plan.faults.len(),
        small.operations,
        small.runs,
        started.elapsed().as_secs_f64()
    );
}
