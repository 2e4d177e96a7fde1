//! `watchfire detect`: analyzes logs and reports findings with explanations.

mod outcome;
mod outputs;

use crate::backend::has_local_cluster;
use crate::commands::rules::{RuleLibrary, RuleStore};
use crate::commands::search::files::Logs;
use crate::dates::DateArgs;
use crate::networks::NetworkArgs;
use crate::options::IncompleteArgs;
use crate::parser_files::ParserArgs;
use crate::prompt::Output;
use crate::prompt::{parse_severity, plain_style, print_styled, progress_bar, stdout_style};
use crate::{exit, paths, runtime};
use admin::FindingSource;
use anyhow::{Context, Result, bail};
use api::Api;
use clap::Args;
use domain::Severity;
use entities::IncidentBudget;
use host::UdpReceiver;
use host::paths::state_dir;
use incidents::grouping::BackgroundSeverity;
use indicatif::ProgressBar;
use models::calibration::Budget;
use outcome::Circumstances;
use outputs::Outputs;
use platform::process::stop_signal;
use report::model::SourceFormat;
use report::{RunReport, terminal, words};
use response::actions::shell_quote;
use search::TimeRange;
use standalone::{LogFinder, Outlines, RunHandles, RunRequest};
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use web_console::Console;

const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

const AFTER_HELP: &str = "\
Reads Zeek (TSV and JSON), Suricata EVE, syslog with sshd, sudo and su, Windows events, OCSF, JSON
Lines, CSV, packet captures, and the cloud, identity, firewall and web logs of `watchfire parsers
list`, in any combination. Malformed records are quarantined, counted and reported. Sigma rules
apply from the first event. The event models apply after training on 2,000 benign events, and the
models of hosts and accounts after a working day. --baseline and --model skip that wait.

Examples:
  watchfire detect /var/log/zeek --report report.html    write a detailed HTML report
  watchfire detect evtx/ --timeline timeline.csv         list every match in time order
  watchfire detect --baseline last-month/ today.log.gz   train on known-good logs first
  zcat old/*.gz | watchfire detect --output json -       print a summary for scripts
  watchfire detect --listen 127.0.0.1:5514 --out found.jsonl
  watchfire detect --follow eve.json --out found.jsonl --fail-on high";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Files or directories to read, optionally compressed; `-` is standard input. The format is
    /// detected from the content
    #[arg(required_unless_present = "listen", value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Receive syslog over UDP at this address, one record per datagram; implies --follow. Under
    /// overload, records are dropped and counted, lowest priority first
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
    #[command(flatten)]
    context: super::context::ContextArgs,
    /// Disable the built-in rules
    #[arg(long)]
    no_built_in_rules: bool,
    /// Turn these models off, separated by commas
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    #[arg(value_parser = super::models::model_parser())]
    without_model: Vec<domain::DetectorKind>,
    /// Acceptable rate of false positives from the event models: N/day, N/million (events) or N%
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// Acceptable false incidents from baselines, per 100 hosts per day. Each pretrained model may
    /// add half as many
    #[arg(long, default_value_t, value_name = "N")]
    incident_budget: IncidentBudget,
    /// Let the models also report rare records without typed fields, such as syslog messages
    #[arg(long)]
    report_generic_anomalies: bool,
    /// Severity of incidents of failed guessing and scanning from outside: `low`, or that of their
    /// `findings`
    #[arg(long, default_value = "low", value_name = "CHOICE")]
    background_severity: BackgroundSeverity,
    #[command(flatten)]
    networks: NetworkArgs,
    /// Write findings as OCSF 1.8 Detection Findings, one JSON object per line; `-` is standard
    /// output
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Write a self-contained HTML report
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// Write every rule match and model alert in time order, for Timesketch or Timeline Explorer:
    /// as JSON lines if FILE ends in .jsonl, and otherwise as CSV
    #[arg(long, value_name = "FILE", conflicts_with_all = ["follow", "listen"])]
    timeline: Option<PathBuf>,
    /// Analyze only the events from this time on: an age such as 24h, or a time in --timezone
    #[arg(long, value_name = "TIME", conflicts_with_all = ["follow", "listen"])]
    since: Option<String>,
    /// Analyze only the events before this time
    #[arg(long, value_name = "TIME", conflicts_with_all = ["follow", "listen"])]
    until: Option<String>,
    /// Format of the summary
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
    /// Exit with code 3 when an incident is at least this severe: low, medium, high or critical
    #[arg(long, value_name = "SEVERITY", value_parser = parse_severity)]
    fail_on: Option<Severity>,
    /// Exit with code 1 if even one file, record or rule could not be read, or no rule or model
    /// covers a source
    #[arg(long, conflicts_with = "allow_incomplete")]
    strict: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    /// State directory for read positions, findings and models [default: $XDG_STATE_HOME/watchfire
    /// or ~/.local/state/watchfire]
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    /// After reading the logs, serve the findings over the HTTP API until Ctrl-C. Loopback only;
    /// the default port is 8300
    #[arg(long, value_name = "ADDRESS:PORT", num_args = 0..=1, conflicts_with = "no_state")]
    #[arg(default_missing_value = "127.0.0.1:8300", value_parser = parse_loopback_address)]
    serve: Option<SocketAddr>,
    /// Do not save state: `explain` cannot explain these findings, and --follow cannot resume
    #[arg(long, conflicts_with = "state")]
    no_state: bool,
    #[command(flatten)]
    dates: DateArgs,
    #[command(flatten)]
    parsers: ParserArgs,
    /// Number of shards that analyze events in parallel, at most 16 [default: one per CPU]
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    shards: usize,
    /// Training seed: the same data and seed give the same models
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Hide the progress bar
    #[arg(long, short)]
    quiet: bool,
}

/// The summary's last line for Windows logs, which most community rules are about.
const COMMUNITY_RULES_HINT: &str =
    "Rules   `watchfire rules add sigmahq` adds the community's rules for Windows\n";

/// Parses a loopback address. Remote clients must use a node, which supports TLS.
fn parse_loopback_address(text: &str) -> Result<SocketAddr, String> {
    let address: Option<SocketAddr> = text.parse().ok();
    let loopback = address.filter(|address| address.ip().is_loopback());
    loopback.ok_or_else(|| "expected a loopback address such as 127.0.0.1:8300".to_owned())
}

impl Arguments {
    const fn follows(&self) -> bool {
        self.follow || !self.listen.is_empty()
    }

    fn is_json(&self) -> bool {
        self.output == Output::Json
    }
}

pub fn run(arguments: Arguments, verbose: bool) -> Result<ExitCode> {
    let follow = arguments.follows();
    let outputs = Arc::new(Outputs::new(&arguments)?);
    let Prepared { mut request, only_shipped, is_fully_loaded } = prepare(&arguments, &outputs)?;
    outputs.attach_to(&mut request);
    let outlines = Arc::new(Outlines::default());
    request.observers.push(outlines.clone());

    let locations = request.inputs.iter().map(|input| input.location.clone()).collect();
    let logs = Logs::for_repeated_searches(locations, request.options.clone());

    let total: Option<u64> = request.inputs.iter().map(|input| input.size).sum();
    let bar = match total.filter(|_| !follow) {
        _ if arguments.quiet => ProgressBar::hidden(),
        None => progress_bar(None, "{spinner} {msg}"),
        total => progress_bar(total, "{bar:30} {percent:>3}% {msg} {bytes_per_sec} left {eta}"),
    };
    let runtime = runtime()?;
    let result = runtime.block_on(run_with_progress(request, bar));
    // A blocking read on an idle pipe cannot be cancelled, so do not wait for its thread.
    runtime.shutdown_background();
    let (mut report, interrupted) = result?;
    report.outlines = outlines.take();

    let run = Circumstances { is_cancelled: interrupted && !follow, is_fully_loaded };
    let exit_code = finish(&arguments, &outputs, report, run, verbose, only_shipped)?;
    // A signal is the normal end of `--follow`, but cancels any other run.
    if let Some(address) = arguments.serve.filter(|_| follow || !interrupted) {
        serve(&paths::state_file(arguments.state.clone()), logs, address)?;
    }
    Ok(exit_code)
}

/// A run that is ready to start.
struct Prepared {
    request: RunRequest,
    /// Whether it has only the built-in rules.
    only_shipped: bool,
    is_fully_loaded: bool,
}

/// Loads what the run needs.
fn prepare(arguments: &Arguments, outputs: &Arc<Outputs>) -> Result<Prepared> {
    let listens = !arguments.listen.is_empty();
    let follow = arguments.follows();
    let since = arguments.dates.bound(arguments.since.as_deref());
    let until = arguments.dates.bound(arguments.until.as_deref());
    let period = TimeRange::parse(since.as_deref(), until.as_deref(), admin::now())?;
    let (mut inputs, mut problems) = paths::find_logs(&arguments.paths, follow)?;
    inputs.retain(|input| !outputs.contains(input));
    if !listens {
        paths::ensure_any_log(&inputs, &arguments.paths, "read")?;
    }
    let (mut baseline, baseline_problems) = match &arguments.baseline[..] {
        [] => Default::default(),
        baseline => paths::require_logs(baseline, "train on")?,
    };
    baseline.retain(|input| !outputs.contains(input));
    problems.extend(baseline_problems.into_iter().filter(|problem| !problem.is_stray));

    let state_directory = (!arguments.no_state).then(|| state_dir(arguments.state.clone()));
    let (indicators, has_all_indicators) =
        crate::commands::indicators::load_set(&arguments.indicators, state_directory.as_slice())?;
    let shipped = !arguments.no_built_in_rules;
    let local_rules = RuleStore::open(arguments.state.clone())?;
    let only_shipped = shipped && arguments.rules.is_empty() && local_rules.sources.is_empty();
    let parsers = arguments.parsers.load(arguments.state.clone())?;
    let context = arguments.context.load(state_directory.clone(), follow)?;
    let library = RuleLibrary::load_enabled(&arguments.rules, shipped, local_rules)?;
    let is_fully_loaded = library.is_complete && has_all_indicators;
    let rules = library.into_rule_set(parsers, indicators, context);

    let state = (!arguments.no_state).then(|| paths::state_file(arguments.state.clone()));
    let request = RunRequest {
        problems,
        new_logs: arguments.follow.then(|| log_finder(&arguments.paths, &inputs, outputs)),
        follow,
        listeners: listeners(&arguments.listen)?,
        options: arguments.dates.options_with(rules.parsers().clone()),
        baseline: baseline.into_iter().map(|input| input.location).collect(),
        bundle: arguments.model.as_deref().map(paths::read_bundle).transpose()?.map(Arc::new),
        period,
        state,
        shards: arguments.shards,
        seed: arguments.seed,
        incident_budget: arguments.incident_budget,
        disabled_models: arguments.without_model.iter().copied().collect(),
        reports_generic_anomalies: arguments.report_generic_anomalies,
        background_severity: arguments.background_severity,
        internal_networks: arguments.networks.internal(),
        command: std::env::args().collect(),
        ..RunRequest::new(inputs, rules, arguments.budget)
    };
    Ok(Prepared { request, only_shipped, is_fully_loaded })
}

/// Returns the search for logs that appear under followed `paths`.
fn log_finder(paths: &[PathBuf], known: &paths::Inputs, outputs: &Arc<Outputs>) -> LogFinder {
    let mut new_logs = paths::NewLogs::new(paths, known);
    let outputs = Arc::clone(outputs);
    let scan = Box::new(move || {
        let mut found = new_logs.scan();
        found.retain(|input| !outputs.contains(input));
        found
    });
    LogFinder { interval: paths::NewLogs::INTERVAL, scan }
}

/// Serves the API for a state file and its logs, until a stop signal arrives.
fn serve(state: &Path, logs: Logs, address: SocketAddr) -> Result<()> {
    // Fail immediately if the address is in use, instead of waiting for it.
    drop(TcpListener::bind(address).with_context(|| format!("--serve: {address}"))?);
    let search = move |search: &search::Search| {
        logs.search_page(search).map_err(|error| format!("{error:#}"))
    };
    let api = Api::standalone(FindingSource::open_local(state)?, Arc::new(search), address);
    let api = Arc::new(api.with_frontend(Console::new));

    runtime()?.block_on(async {
        let print_link = async {
            if let (Some(url), Some(link)) =
                (api.address().await, api.create_bootstrap_link().await)
            {
                println!("\nConsole (single-use sign-in link): {url}{link}\nPress Ctrl-C to stop.");
            }
            std::future::pending::<()>().await;
        };
        tokio::select! {
            ended = api.run() => ended?,
            stopped = stop_signal() => stopped?,
            () = print_link => {}
        }
        Ok(())
    })
}

fn listeners(addresses: &[SocketAddr]) -> Result<Vec<UdpReceiver>> {
    let bind = |&address| {
        let bound = UdpReceiver::bind(address);
        let bound = bound.with_context(|| format!("cannot listen on udp:{address}"))?;
        eprintln!("watchfire: listening on udp:{}", bound.address());
        Ok(bound)
    };
    addresses.iter().map(bind).collect()
}

/// Runs detection with a progress bar until the inputs end or a stop signal arrives. Also returns
/// whether the run was interrupted.
pub async fn run_with_progress(request: RunRequest, bar: ProgressBar) -> Result<(RunReport, bool)> {
    let stopped = shutdown_channel();
    let show_progress = |progress: RunHandles| {
        for warning in &progress.warnings {
            bar.suspend(|| eprintln!("watchfire: {}", formatting::visible(warning)));
        }
        if !bar.is_hidden() {
            platform::task::spawn(update_progress(progress, bar.clone()));
        }
    };

    let state = request.state.clone().unwrap_or_default();
    let report = standalone::run(request, stopped.clone(), show_progress).await;
    bar.finish_and_clear();
    match report {
        Err(standalone::Error::Store(error)) => Err(error).context(state.display().to_string()),
        report => Ok((report?, *stopped.borrow())),
    }
}

/// Returns a channel that becomes `true` on the first stop signal. A second signal exits the
/// process immediately.
pub fn shutdown_channel() -> watch::Receiver<bool> {
    let (stop, stopped) = watch::channel(false);
    platform::task::spawn(async move {
        if stop_signal().await.is_ok() {
            // If there is no receiver, the run has already ended.
            let _closed = stop.send(true).is_err();
            eprintln!("watchfire: stopping; interrupt again to quit immediately");
            if stop_signal().await.is_ok() {
                platform::process::exit(exit::INTERRUPTED);
            }
        }
    });
    stopped
}

async fn update_progress(progress: RunHandles, bar: ProgressBar) {
    while !bar.is_finished() {
        let (reading, _) = progress.reading.read();
        let scored = progress.analyzed().unwrap_or_default();
        let state = if progress.models.current().is_some() { "" } else { " (learning)" };
        bar.set_position(reading.consumed);
        bar.set_message(format!("{} events, {} flagged{state}", scored.events, scored.flagged));
        tokio::time::sleep(PROGRESS_INTERVAL).await;
    }
}

/// Returns the summary line with the command that opens the most severe incident, if it is stored.
fn triage_hint(arguments: &Arguments, report: &RunReport) -> String {
    let Some(incident) = report.incidents.first().filter(|_| !arguments.no_state) else {
        return String::new();
    };
    format!("Triage  watchfire incidents show {} {}\n", incident.id, state_option(arguments))
}

/// Returns the option that selects this run's state in other commands, quoted for a shell.
fn state_option(arguments: &Arguments) -> String {
    match &arguments.state {
        Some(dir) => format!("--state={}", shell_quote(&dir.to_string_lossy())),
        None => "--state".to_owned(),
    }
}

/// Writes the outputs, prints the summary and returns the exit code.
fn finish(
    arguments: &Arguments,
    outputs: &Outputs,
    mut report: RunReport,
    run: Circumstances,
    verbose: bool,
    only_shipped: bool,
) -> Result<ExitCode> {
    outcome::mark_malformed_sources(arguments, &mut report);
    report.outputs.is_stateless = arguments.no_state;
    // Without the option, `explain` tries the local cluster and then the default directory.
    if arguments.state.is_some() || has_local_cluster() {
        report.outputs.state_option = Some(state_option(arguments));
    }

    // A failed run keeps the outputs of an earlier one.
    let failure = outcome::failure(arguments, &report, run.is_cancelled);
    let written = if failure.is_none() { outputs.write(&mut report) } else { Ok(()) };
    // The summary is printed even if an output cannot be written.
    print_summary(arguments, &mut report, verbose, only_shipped)?;
    written?;

    // Fails if example events could not be read back from their temporary file.
    report.examples.check()?;
    if let Some(failure) = failure {
        bail!("{failure}");
    }
    Ok(outcome::exit_code(arguments, &report, run))
}

fn print_summary(
    arguments: &Arguments,
    report: &mut RunReport,
    verbose: bool,
    only_shipped: bool,
) -> Result<()> {
    let findings_use_stdout = arguments.out.as_deref().is_some_and(|path| path.as_os_str() == "-");
    let text = if arguments.is_json() {
        format!("{:#}\n", terminal::json(report))
    } else {
        if !verbose {
            let is_pretrained = arguments.model.is_some() || !arguments.baseline.is_empty();
            report.hide_routine_diagnostics(is_pretrained);
        }
        let has_windows_logs =
            report.sources.iter().any(|source| source.format == SourceFormat::Windows);
        let hint = if only_shipped && has_windows_logs { COMMUNITY_RULES_HINT } else { "" };
        let style = if findings_use_stdout { plain_style() } else { stdout_style() };
        terminal::text(report, &style) + &triage_hint(arguments, report) + hint
    };

    if findings_use_stdout {
        eprint!("{text}");
    } else {
        print_styled(&text)?;
    }

    if arguments.is_json() {
        // The text summary already includes this warning.
        for source in report.sources.iter().filter(|source| source.has_unanalyzed()) {
            let warning = words::unanalyzed(&source.unrecognised, source.counts.events);
            eprintln!("watchfire: {}: {warning}", formatting::visible(&source.name));
        }
    }
    if let Some(warning) = report.examples.warning() {
        eprintln!("watchfire: {warning}");
    }
    Ok(())
}
