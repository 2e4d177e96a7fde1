//! Commands that work on a single run: `replay` and `shrink`.
//!
//! Both start from a run's report, which includes its plan. `replay` runs that plan again, and
//! `shrink` looks for a smaller one that violates the same invariant.

use super::{REPRODUCIBLE_BUILD, ReplayArgs, ShrinkArgs, background, multi_seed, real};
use crate::output_file::{Kind, OutputFile};
use anyhow::{Context, Result, bail};
use simulations::experiment::WorldKind;
use simulations::in_process::{self, NodeState};
use simulations::invariants::CheckResult;
use simulations::journal::JournalEntry;
use simulations::plan::Plan;
use simulations::report::{FORMAT_VERSION, RunReport, is_reproducible, name};
use simulations::run::{Run, RunVerdict};
use simulations::shrink;
use std::io::Write as _;
use std::path::Path;
use std::time::Instant;

fn read(path: &Path) -> Result<RunReport> {
    let text = crate::paths::read_text(path).context("cannot read the file")?;
    let file: RunReport = serde_json::from_str(&text)
        .with_context(|| format!("{} is not a run report of this version", path.display()))?;
    if file.format != FORMAT_VERSION {
        bail!(
            "{}: unsupported report format {}, expected {FORMAT_VERSION}",
            path.display(),
            file.format
        );
    }
    Ok(file)
}

pub fn replay(arguments: &ReplayArgs) -> Result<RunVerdict> {
    if arguments.beside {
        background::enter_and_exit_on_stop();
    }
    let file = read(&arguments.report)?;
    if file.plan.world == WorldKind::Processes {
        return replay_real(&file, arguments);
    }

    let run = Run::execute(&file.plan, &file.experiment);
    let is_same = compare_traces(&file, &run);

    let broken = run.first_violation();
    let until = arguments.until.or(violation_time(&run));
    let until = until.unwrap_or(file.plan.end()).min(file.plan.end());
    // The run above went on to its end, so the nodes' states at `until` need a second run.
    let states = in_process::states(&file.plan, until)?;

    show(&run, until, arguments);
    show_states(&states);
    if let Some((id, CheckResult::Broken { at, message: detail, .. })) = broken {
        println!("\n{id} violated at {:.6} s: {detail}", *at as f64 / 1e6);
    }
    Ok(replay_verdict(run.verdict(), is_same))
}

/// Returns the result of a replay. One that differs from its report cannot confirm it.
fn replay_verdict(verdict: RunVerdict, is_same: bool) -> RunVerdict {
    if is_same { verdict } else { verdict.max(RunVerdict::Inconclusive) }
}

/// Prints and returns whether the replay has reproduced the report's events.
fn compare_traces(file: &RunReport, run: &Run) -> bool {
    let trace = format!("{:016x}", run.trace);
    if trace == file.trace_hash {
        println!("seed {}: replayed the same {} events again, trace {trace}", file.seed, run.steps);
        return true;
    }

    println!(
        "seed {}: the replay differs: trace {trace}, but the report has {}",
        file.seed, file.trace_hash
    );
    print_first_difference(file, run);
    eprintln!("watchfire: the replay differs: {}", needed_build(file));
    false
}

/// Says which build can reproduce a report that this one could not.
fn needed_build(file: &RunReport) -> String {
    let version = &file.version;
    if file.reproducible == Some(false) {
        format!(
            "the report is from a build whose runs cannot be replayed. Run seed {} again with \
             {REPRODUCIBLE_BUILD}",
            file.seed
        )
    } else if is_reproducible(file.plan.world) {
        format!("an exact replay needs the build of Watchfire {version} that wrote the report")
    } else {
        format!(
            "this build cannot replay in-process runs. Use Watchfire {version}, as \
             {REPRODUCIBLE_BUILD}"
        )
    }
}

/// Returns the time of a run's first violation, in microseconds.
fn violation_time(run: &Run) -> Option<u64> {
    match run.first_violation() {
        Some((_, CheckResult::Broken { at, .. })) => Some(*at),
        _ => None,
    }
}

/// Runs the same plan with real nodes again. The replay is not deterministic.
fn replay_real(file: &RunReport, arguments: &ReplayArgs) -> Result<RunVerdict> {
    println!(
        "seed {}: running the same plan with real nodes again. The replay is not exact, because \
         CPUs, disks and timers vary",
        file.seed
    );
    let run = real::again(&file.plan, &file.experiment, arguments.upgrade_from.clone())?;

    let broken = run.first_violation();
    let end = arguments.until.or(violation_time(&run)).unwrap_or_else(|| file.plan.end());
    show(&run, end, arguments);

    let verdict = run.verdict();
    let before = multi_seed::verdict_name(file.verdict);
    let now = multi_seed::verdict_name(verdict);
    println!("\nresult in the report: {before}, in this replay: {now}");
    if let Some((id, CheckResult::Broken { at, message: detail, .. })) = broken {
        println!("{id} violated at {:.6} s: {detail}", *at as f64 / 1e6);
    }
    for doubt in &run.inconclusive_reasons {
        println!("inconclusive: {doubt}");
    }
    Ok(replay_verdict(verdict, verdict == file.verdict))
}

fn print_first_difference(file: &RunReport, run: &Run) {
    for line in &file.timeline {
        let now = run.journal.entries.get(line.index);
        let same = now.is_some_and(|entry| {
            entry.at == line.at
                && serde_json::to_value(&entry.event).is_ok_and(|detail| detail == line.event)
        });
        if !same {
            let at = line.at as f64 / 1e6;
            println!("  first difference, event {}: {at:.6} s {}", line.index, line.event);
            if let Some(entry) = now {
                println!("  replayed as:    {}", format_entry(&file.plan, entry));
            }
            return;
        }
    }
}

pub fn format_entry(plan: &Plan, entry: &JournalEntry) -> String {
    let actor = entry.subject.map(|actor| name(plan, actor)).unwrap_or_default();
    let detail = serde_json::to_string(&entry.event).unwrap_or_default();
    format!("{:12.6} s  {actor:10} {detail}", entry.at as f64 / 1e6)
}

/// Prints the last events. With `--step`, waits for Enter after each, until the input ends.
fn show(run: &Run, until: u64, arguments: &ReplayArgs) {
    let mut entries: Vec<&JournalEntry> = run.journal.entries.iter().collect();
    entries.retain(|entry| entry.at <= until);
    // The final state matters only as the evidence for a violation.
    if run.first_violation().is_none() {
        entries.retain(|entry| !entry.event.is_final_state());
    }

    let first = entries.len().saturating_sub(arguments.last);
    println!("\nthe last events before {:.6} s:", until as f64 / 1e6);
    for entry in &entries[first..] {
        println!("{}", format_entry(&run.plan, entry));
        if arguments.step {
            let _ = std::io::stdout().flush();
            let mut line = String::new();
            if std::io::stdin().read_line(&mut line).unwrap_or(0) == 0 {
                break;
            }
        }
    }
}

fn show_states(states: &[NodeState]) {
    println!("\nnode         state     term  applied  workloads  findings");
    for NodeState { name, lifecycle, term, applied, acting, findings, leads, .. } in states {
        let leader = if *leads { "  leader" } else { "" };
        println!(
            "{name:12} {lifecycle:7} {term:>6} {applied:>8} {acting:>10} {findings:>9}{leader}"
        );
    }
}

pub fn shrink(arguments: &ShrinkArgs) -> Result<RunVerdict> {
    let file = read(&arguments.report)?;
    if file.plan.world == WorldKind::Processes {
        return real::no_shrinking();
    }

    let started = Instant::now();
    let Some(shrunk) = shrink::shrink(&file.plan, &file.experiment, arguments.runs) else {
        println!("seed {} violates no invariant: nothing to shrink", file.seed);
        if file.verdict == RunVerdict::Fail {
            eprintln!("watchfire: the report's violation did not recur: {}", needed_build(&file));
            return Ok(RunVerdict::Inconclusive);
        }
        return Ok(RunVerdict::Pass);
    };
    let run = Run::execute(&shrunk.plan, &file.experiment);
    println!(
        "{} is still violated with only {} of {} faults and {} operations; took {} runs, {:.1} s",
        shrunk.invariant,
        shrunk.plan.faults.len(),
        file.plan.faults.len(),
        shrunk.operations,
        shrunk.runs,
        started.elapsed().as_secs_f64()
    );
    for fault in &shrunk.plan.faults {
        let millis = fault.lasts / 1_000;
        println!("  {} {:?} for {millis} ms: {:?}", fault.id, fault.when, fault.action);
    }

    let out = arguments.out.clone().unwrap_or_else(|| {
        let stem = arguments.report.file_stem().unwrap_or_default().to_string_lossy();
        arguments.report.with_file_name(format!("{stem}-small.json"))
    });
    let small = simulations::report::build(&run, &file.experiment, None);
    let write = |path: &Path, text: String| {
        OutputFile::new(path, Kind::Simulation, [&arguments.report])?.write(text)
    };
    let report = out.with_extension("json");
    let experiment = out.with_extension("toml");

    write(&report, serde_json::to_string(&small)?)?;
    println!("  {}: the report, for `replay`", report.display());
    write(&experiment, shrunk.regression(&file.experiment)?)?;
    println!("  {}: the experiment, for `run` with any version of Watchfire", experiment.display());
    Ok(RunVerdict::Fail)
}
