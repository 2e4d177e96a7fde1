//! `watchfire detect`: analyzes logs and reports findings with explanations.

use crate::commands::rules::Shelf;
use crate::dates::Dates;
use crate::prompt::style;
use crate::{exit, paths, runtime};
use admin::Findings;
use anyhow::{Context, Result, bail};
use api::Api;
use clap::Args;
use console::Console;
use detect::{Progress, Request};
use detection::calibration::Budget;
use host::Datagrams;
use host::paths::state_dir;
use indicatif::{ProgressBar, ProgressStyle};
use report::model::SourceReport;
use report::{RunReport, page, terminal, words};
use std::io::{IsTerminal, Write};
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;
use threat::Severity;
use tokio::sync::watch;

/// Refresh interval of the progress bar.
const PROGRESS_EVERY: Duration = Duration::from_millis(100);

const AFTER: &str = "\
Reads Zeek (TSV and JSON), Suricata EVE, syslog with sshd, sudo and su, Windows events, OCSF, JSON
lines and CSV, also mixed. Malformed records are set aside, counted and reported. Sigma rules apply
from the first event on; the models vote once they have learned from 2,000 benign rows, or at once
with --baseline or --model.

Examples:
  watchfire detect /var/log/zeek --report report.html    one page with every reason
  watchfire detect --baseline last-month/ today.log.gz   learn from known-good logs first
  zcat old/*.gz | watchfire detect --json -              a summary for scripts
  watchfire detect --listen 127.0.0.1:5514 --output found.jsonl
  watchfire detect --follow eve.json --output found.jsonl --fail-on high";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Files or directories to read, optionally compressed; `-` is standard input. The format is
    /// detected from the content
    #[arg(required_unless_present = "listen", value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Receive syslog over UDP at this address, one record per datagram; implies --follow. Under
    /// overload, records are shed and counted, lowest priority first
    #[arg(long, value_name = "ADDRESS:PORT")]
    listen: Vec<SocketAddr>,
    /// Keep reading as files grow and rotate. After a stop or crash, the next run resumes where
    /// this one ended. Files rotated before the first run are not read
    #[arg(long)]
    follow: bool,
    /// Train on these known-good files or directories first
    #[arg(long, value_name = "PATH", conflicts_with = "model")]
    baseline: Vec<PathBuf>,
    /// Use this model bundle (see `watchfire train`) instead of training
    #[arg(long, value_name = "FILE")]
    model: Option<PathBuf>,
    /// Additional Sigma rules and correlations: .yml files or directories
    #[arg(long, value_name = "PATH")]
    rules: Vec<PathBuf>,
    /// Also match these indicators (addresses, domains, URLs and files): text, CSV, STIX or MISP
    /// (see `watchfire indicators`)
    #[arg(long, value_name = "PATH")]
    indicators: Vec<PathBuf>,
    /// Disable the built-in rules
    #[arg(long)]
    no_shipped_rules: bool,
    /// False positive budget of the models: N/day, N/million (events) or N%
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// Write findings as OCSF 1.8 Detection Findings, one JSON object per line; `-` is standard
    /// output
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Write a self-contained HTML report
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// Print the summary as JSON
    #[arg(long)]
    json: bool,
    /// Exit with code 3 when an incident is at least this severe: low, medium, high or critical
    #[arg(long, value_name = "SEVERITY", value_parser = severity)]
    fail_on: Option<Severity>,
    /// State directory for read positions, findings and models [default: $XDG_STATE_HOME/watchfire
    /// or ~/.local/state/watchfire]
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    /// After reading the logs, serve the findings over the HTTP API until Ctrl-C. Loopback only;
    /// the default port is 8300
    #[arg(long, value_name = "ADDRESS:PORT", num_args = 0..=1, conflicts_with = "no_state")]
    #[arg(default_missing_value = "127.0.0.1:8300", value_parser = own_address)]
    serve: Option<SocketAddr>,
    /// Do not save state: `explain` cannot explain these findings, and --follow cannot resume
    #[arg(long, conflicts_with = "state")]
    no_state: bool,
    #[command(flatten)]
    dates: Dates,
    /// Number of detection shards, each with its own threads [default: one per CPU]
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    shards: usize,
    /// Training seed: the same data and seed give the same models
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Hide the progress bar
    #[arg(long, short)]
    quiet: bool,
}

pub fn severity(text: &str) -> Result<Severity, String> {
    Severity::parse(text)
        .ok_or_else(|| "one of informational, low, medium, high, critical".to_owned())
}

/// Parses a loopback address. Remote clients must use a node, which supports TLS.
fn own_address(text: &str) -> Result<SocketAddr, String> {
    let address: Option<SocketAddr> = text.parse().ok();
    let own = address.filter(|address| address.ip().is_loopback());
    own.ok_or_else(|| "an address of this machine, such as 127.0.0.1:8300".to_owned())
}

pub fn run(arguments: Arguments) -> Result<ExitCode> {
    let follow = arguments.follow || !arguments.listen.is_empty();
    let (places, problems) = match follow {
        true => paths::followed(&arguments.paths)?,
        false => paths::logs(&arguments.paths),
    };
    for (name, why) in &problems {
        eprintln!("watchfire: {name}: {why}");
    }
    if places.is_empty() && arguments.listen.is_empty() {
        bail!("nothing to read: {}", paths::nothing(&arguments.paths));
    }
    if let Some(path) = &arguments.report {
        // Fail before doing the work if the report cannot be written.
        let opened = std::fs::OpenOptions::new().create(true).append(true).open(path);
        opened.map_err(|e| anyhow::anyhow!("{}: {e}", path.display()))?;
    }
    let (baseline, bad) = paths::logs(&arguments.baseline);
    if let Some((name, why)) = bad.first() {
        bail!("baseline {name}: {why}");
    }
    let kept = (!arguments.no_state).then(|| state_dir(arguments.state.clone()));
    let indicators = crate::commands::indicators::set(&arguments.indicators, kept.as_slice())?;
    let shipped = !arguments.no_shipped_rules;
    let shelf = Shelf::open(arguments.state.clone())?;
    let rules = paths::rules(&arguments.rules, shipped, shelf, indicators)?;
    let total: Option<u64> = places.iter().map(|(_, size)| *size).sum();
    let options = arguments.dates.options();
    let state = (!arguments.no_state).then(|| paths::state(arguments.state.clone()));
    let request = Request {
        problems,
        follow,
        listeners: listeners(&arguments.listen)?,
        options,
        baseline: baseline.into_iter().map(|(place, _)| place).collect(),
        bundle: arguments.model.as_deref().map(paths::bundle).transpose()?.map(Arc::new),
        output: arguments.output.clone(),
        state,
        shards: arguments.shards,
        seed: arguments.seed,
        command: std::env::args().collect(),
        ..Request::new(places, rules, arguments.budget)
    };
    let shown = !arguments.quiet && std::io::stderr().is_terminal();
    let bar = shown.then(|| progress_bar(total.filter(|_| !follow)));
    let runtime = runtime()?;
    let watched = runtime.block_on(watched(request, bar));
    // A blocking read on an idle pipe cannot be cancelled, so do not wait for its thread.
    runtime.shutdown_background();
    let (report, interrupted) = watched?;
    let finished = finish(&arguments, report, interrupted && !follow)?;
    if let Some(address) = arguments.serve.filter(|_| follow || !interrupted) {
        serve(&paths::state(arguments.state.clone()), address)?;
    }
    Ok(finished)
}

/// Serves the API for a state file until a stop signal arrives.
fn serve(state: &Path, address: SocketAddr) -> Result<()> {
    // Fail immediately if the address is in use, instead of waiting for it.
    drop(TcpListener::bind(address).with_context(|| format!("--serve: {address}"))?);
    let api = Arc::new(Api::alone(Findings::in_state(state)?, address).with_frontend(Console::new));
    runtime()?.block_on(async {
        let told = async {
            let (Some(url), Some(link)) = (api.address().await, api.first_link().await) else {
                return std::future::pending().await;
            };
            println!("\nConsole, signed in once: {url}{link}\nCtrl-C ends it.");
            std::future::pending::<()>().await;
        };
        tokio::select! {
            ended = api.run() => ended?,
            stopped = stop_signal() => stopped?,
            () = told => {}
        }
        Ok(())
    })
}

fn listeners(addresses: &[SocketAddr]) -> Result<Vec<Datagrams>> {
    let bind = |&address| {
        let bound = Datagrams::bind(address);
        let bound = bound.with_context(|| format!("cannot listen on udp:{address}"))?;
        eprintln!("watchfire: listening on udp:{}", bound.address());
        Ok(bound)
    };
    addresses.iter().map(bind).collect()
}

fn progress_bar(total: Option<u64>) -> ProgressBar {
    let (bar, template) = match total {
        Some(bytes) => {
            (ProgressBar::new(bytes), "{bar:30} {percent:>3}% {msg} {bytes_per_sec} left {eta}")
        }
        None => (ProgressBar::new_spinner(), "{spinner} {msg}"),
    };
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style);
    }
    bar
}

/// Runs detection with a progress bar until the inputs end or a stop signal arrives. Also returns
/// whether the run was interrupted.
async fn watched(request: Request, bar: Option<ProgressBar>) -> Result<(RunReport, bool)> {
    let stopped = stopping();
    let shown = bar.clone();
    let report = detect::run(request, stopped.clone(), move |progress| {
        if let Some(bar) = shown {
            tokio::spawn(show(progress, bar));
        }
    })
    .await;
    if let Some(bar) = bar {
        bar.finish_and_clear();
    }
    let interrupted = *stopped.borrow();
    Ok((report?, interrupted))
}

/// Returns a channel that becomes `true` on the first stop signal. A second signal exits the
/// process immediately.
pub fn stopping() -> watch::Receiver<bool> {
    let (stop, stopped) = watch::channel(false);
    tokio::spawn(async move {
        if stop_signal().await.is_ok() {
            // If there is no receiver, the run has already ended.
            let _over = stop.send(true).is_err();
            eprintln!("watchfire: stopping; interrupt again to quit immediately");
            if stop_signal().await.is_ok() {
                std::process::exit(exit::INTERRUPTED.into());
            }
        }
    });
    stopped
}

/// Waits for SIGINT or SIGTERM.
pub async fn stop_signal() -> std::io::Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut terminate = signal(SignalKind::terminate())?;
    tokio::select! {
        interrupted = tokio::signal::ctrl_c() => interrupted,
        _ = terminate.recv() => Ok(()),
    }
}

async fn show(progress: Progress, bar: ProgressBar) {
    while !bar.is_finished() {
        let (reading, _) = progress.reading.read();
        let judged = progress.judged().unwrap_or_default();
        let state = if progress.models.current().is_some() { "" } else { " (learning)" };
        bar.set_position(reading.consumed);
        bar.set_message(format!(
            "{} events, {} threat verdicts{state}",
            judged.events, judged.threats
        ));
        tokio::time::sleep(PROGRESS_EVERY).await;
    }
}

fn finish(arguments: &Arguments, mut report: RunReport, interrupted: bool) -> Result<ExitCode> {
    let mut unwritten = Ok(());
    if let Some(path) = &arguments.report {
        report.outputs.report = Some(path.display().to_string());
        unwritten = std::fs::write(path, page(&report))
            .map_err(|e| anyhow::anyhow!("the report was not written: {}: {e}", path.display()));
        if unwritten.is_err() {
            report.outputs.report = None;
        }
    }
    let to_stdout = arguments.output.as_ref().is_some_and(|p| p.as_os_str() == "-");
    let text = if arguments.json {
        format!("{:#}\n", terminal::json(&report))
    } else {
        terminal::text(&report, &style(!to_stdout))
    };
    if to_stdout {
        std::io::stderr().write_all(text.as_bytes())?;
    } else {
        std::io::stdout().write_all(text.as_bytes())?;
    }
    if arguments.json {
        // The text summary already includes this warning.
        for source in report.sources.iter().filter(|source| source.has_unanalyzed()) {
            let warning = words::passed_over(&source.unrecognised, source.counts.events);
            eprintln!("watchfire: {}: {warning}", text::visible(&source.name));
        }
    }
    unwritten?;
    let worst = report.incidents.iter().map(|i| i.severity).max();
    if arguments.fail_on.is_some_and(|limit| worst.is_some_and(|w| w >= limit)) {
        return Ok(ExitCode::from(exit::FOUND));
    }
    if report.verdicts.total == 0 && report.sources.iter().all(|s| s.counts.read == 0) {
        let told = report.sources.iter().any(|s| !s.problems.is_empty());
        let why = if told { "see the sources above" } else { "the input is empty" };
        eprintln!("watchfire: nothing was read: {why}");
        return Ok(ExitCode::from(exit::FAILED));
    }
    let follow = arguments.follow || !arguments.listen.is_empty();
    let is_analyzed = worst.is_some() || report.sources.iter().any(SourceReport::is_understood);
    if !follow && !interrupted && !is_analyzed {
        eprintln!("watchfire: nothing was judged: see the sources above");
        return Ok(ExitCode::from(exit::FAILED));
    }
    Ok(if interrupted { ExitCode::from(exit::INTERRUPTED) } else { ExitCode::SUCCESS })
}
