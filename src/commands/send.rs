//! `watchfire send`: ships logs to a cluster, which acknowledges them at the requested durability.

use crate::dates::DateArgs;
use crate::exit;
use crate::options::{IncompleteArgs, TimeUnit};
use crate::paths::{self, Inputs};
use crate::prompt::{self, Output};
use admin::ClusterClient;
use anyhow::{Result, bail};
use clap::Args;
use datapath::protocol::message::Durability;
use indicatif::ProgressBar;
use pipeline::reader::QuarantineSample;
use report::words;
use rules::RuleSet;
use serde_json::{Value, json};
use shipper::adapters::positions::PositionStore;
use shipper::{LogShipper, ShipOutcome, ShipReport, ShipperConfig};
use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::process::ExitCode;
use std::time::Duration;
use tokio::sync::watch;

const AFTER_HELP: &str = "\
Events are analyzed by the node that owns their site. An event is acknowledged once its result is
stored; --durability determines where:
  local    on the disk of the node that analyzed it
  region   on a majority of the nodes in that region
  global   also in another region

After an interruption, run the same command again to resume; resent events are counted once. During
a failover, the command waits and shows the reason. Multiple logs are merged by event time, so that
events about one host from different sensors are analyzed together. A finished file that is out of
order is sorted, as `detect` does.

Examples:
  watchfire send conn.log                                 send to the first node's region
  watchfire send conn.log --site paris                    send to another site
  watchfire send --follow /var/log/zeek                   follow files across rotations
  watchfire send /var/log/zeek --to us-1 --durability global
  zcat old.gz | watchfire send - --source old-firewall    a pipe requires --source

Exit codes: 0 all events were acknowledged, 1 some were not, 5 a log could not be read in full.";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Files or directories to send, optionally compressed; `-` is standard input
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Preferred node, by name or address; other nodes are used while it is unreachable
    #[arg(long, value_name = "NODE")]
    to: Option<String>,
    /// Site of the logs [default: that of the region of --to, or of the first node in --cluster]
    #[arg(long, value_name = "SITE")]
    site: Option<String>,
    /// Where results must be stored before events are acknowledged: local, region or global
    #[arg(long, default_value = "local")]
    durability: Durability,
    /// Source name, unique per log [default: derived from the host, path and first bytes]
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// Keep sending as files grow and rotate, until interrupted. The next run resumes where this
    /// one stopped
    #[arg(long, conflicts_with_all = ["source", "again"])]
    follow: bool,
    /// Send the logs one after another: several times faster for sparse logs that span many days,
    /// but events about one host in different logs are not analyzed together
    #[arg(long, conflicts_with = "follow")]
    one_by_one: bool,
    /// Send from the beginning; events that the cluster has already analyzed are not counted again
    #[arg(long)]
    again: bool,
    /// Give up after this long without an acknowledgement; with --follow, only warn
    #[arg(long = "timeout", value_name = "DURATION")]
    #[arg(default_value = "60s", value_parser = TimeUnit::SECONDS.whole::<u64>(0..=u64::MAX))]
    patience: u64,
    #[command(flatten)]
    dates: DateArgs,
    /// Directory for the acknowledged position of each source [default: $XDG_STATE_HOME/watchfire
    /// or ~/.local/state/watchfire]
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = crate::backend::default_cluster())]
    cluster: PathBuf,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    /// Hide the progress bar
    #[arg(long, short)]
    quiet: bool,
}

impl Arguments {
    /// Returns the arguments for sending `paths` to a local cluster, with positions stored in
    /// `state`.
    pub fn for_local_cluster(
        paths: Vec<PathBuf>,
        durability: Durability,
        cluster: PathBuf,
        state: PathBuf,
    ) -> Self {
        Self {
            paths,
            to: None,
            site: None,
            durability,
            source: None,
            follow: false,
            one_by_one: false,
            again: false,
            patience: 60,
            dates: DateArgs::default(),
            state: Some(state),
            cluster,
            output: Output::Text,
            incomplete: IncompleteArgs::default(),
            quiet: false,
        }
    }

    /// Expands the paths into logs and prints each problem. Fails if there is no log.
    fn require_logs(&self) -> Result<paths::ExpandedInputs> {
        // An archive that has a name or a position as a whole stays one source, so that none of its
        // records is sent twice.
        let positions = LazyCell::new(|| self.positions(&ClusterClient::open(&self.cluster)?));
        let is_extracted = |archive: &Path| {
            self.source.is_none() && !positions.as_ref().is_ok_and(|all| all.has_file(archive))
        };
        let (inputs, problems) = paths::find_logs_with(&self.paths, self.follow, &is_extracted)?;
        paths::ensure_any_log(&inputs, &self.paths, "send")?;
        Ok((inputs, problems))
    }

    fn positions(&self, cluster: &ClusterClient) -> Result<PositionStore> {
        let state = host::paths::state_dir(self.state.clone());
        Ok(PositionStore::open(&state, &self.cluster, cluster.transport.tenant())?)
    }
}

/// Sends the logs to their end, and reports any that could not be sent.
pub async fn feed(arguments: &Arguments) -> Result<()> {
    let (inputs, _) = arguments.require_logs()?;
    // Never signalled: only the end of the process stops this.
    let (_stop, stopped) = watch::channel(false);
    let _delivery = send_all(arguments, inputs, stopped).await?;
    Ok(())
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let (inputs, problems) = arguments.require_logs()?;
    if arguments.source.is_some() && inputs.len() > 1 {
        bail!("--source requires a single log, but {} were given", inputs.len());
    }

    let runtime = crate::runtime()?;
    let result: Result<ExitCode> = runtime.block_on(async {
        let stopped = crate::commands::detect::shutdown_channel();
        let delivery = if arguments.follow && arguments.source.is_none() {
            follow_all(arguments, inputs, stopped.clone()).await?
        } else {
            send_all(arguments, inputs, stopped.clone()).await?
        };
        if *stopped.borrow() && !arguments.follow {
            eprintln!("watchfire: interrupted; run the same command again to resume");
            return Ok(ExitCode::from(exit::INTERRUPTED));
        }
        Ok(match delivery {
            Delivery::Failed => exit::FAILED.into(),
            // A follower is never done, and a missing file may have appeared later.
            _ if arguments.follow => ExitCode::SUCCESS,
            Delivery::Partial => arguments.incomplete.exit_code(false),
            Delivery::Complete => arguments.incomplete.exit_code(paths::are_all_stray(&problems)),
        })
    });
    // A blocking read on an idle pipe cannot be cancelled, so do not wait for its thread.
    runtime.shutdown_background();
    result
}

/// The outcome of sending all logs.
enum Delivery {
    Complete,
    /// The cluster has all events, but parts of the logs could not be read.
    Partial,
    Failed,
}

impl Delivery {
    fn new(arguments: &Arguments, logs: &[ShipOutcome]) -> Self {
        let is_all_malformed = logs.iter().all(|log| log.counts.events == 0)
            && logs.iter().any(|log| log.counts.quarantined > 0);
        let is_partial = |log: &ShipOutcome| {
            log.has_lost_records
                || paths::has_many_malformed(&log.name, &log.counts, &arguments.paths)
        };

        if logs.iter().any(|log| log.error.is_some()) {
            Self::Failed
        } else if is_all_malformed || logs.iter().any(is_partial) {
            Self::Partial
        } else {
            Self::Complete
        }
    }
}

/// Follows the logs, and starts over from the stored positions whenever there is a new one.
async fn follow_all(
    arguments: &Arguments,
    mut inputs: Inputs,
    mut stopped: watch::Receiver<bool>,
) -> Result<Delivery> {
    let mut new_logs = paths::NewLogs::new(&arguments.paths, &inputs);
    loop {
        let (stop, is_stopping) = watch::channel(false);
        let mut sending = pin!(send_all(arguments, inputs.clone(), is_stopping));
        let added = loop {
            tokio::select! {
                delivery = &mut sending => return delivery,
                _ = stopped.changed() => break Vec::new(),
                () = tokio::time::sleep(paths::NewLogs::INTERVAL) => {}
            }
            let added = new_logs.scan();
            if !added.is_empty() {
                break added;
            }
        };

        stop.send_replace(true);
        let delivery = sending.await?;
        if added.is_empty() || *stopped.borrow() {
            return Ok(delivery);
        }
        inputs.extend(added);
    }
}

async fn send_all(
    arguments: &Arguments,
    inputs: Inputs,
    stopped: watch::Receiver<bool>,
) -> Result<Delivery> {
    let cluster = ClusterClient::open(&arguments.cluster)?;
    let positions = arguments.positions(&cluster)?;

    let bar = progress_bar(arguments, &inputs);
    let output = bar.clone();
    let settings = ShipperConfig {
        to: arguments.to.clone(),
        site: arguments.site.clone(),
        durability: arguments.durability,
        options: arguments.dates.options(),
        name: arguments.source.clone(),
        resend: arguments.again,
        follow: arguments.follow,
        is_spool: false,
        sequential: arguments.one_by_one,
        timeout: Duration::from_secs(arguments.patience.max(1)),
        warn: Box::new(move |message| output.suspend(|| eprintln!("watchfire: {message}"))),
    };

    let shipper = LogShipper::new(cluster, positions, settings);
    let inputs = inputs.into_iter().map(|input| input.location).collect();
    let shipping = shipper.run(inputs, stopped, |view| {
        bar.set_position(view.bytes);
        bar.set_message(view.stall_reason.unwrap_or_default().to_owned());
    });
    let ShipReport { logs, names } = shipping.await?;
    bar.finish_and_clear();

    let delivery = Delivery::new(arguments, &logs);
    print_outcomes(arguments, logs, &names)?;
    Ok(delivery)
}

/// Prints the outcome of each log. `names` are those of the nodes, by ID.
fn print_outcomes(
    arguments: &Arguments,
    logs: Vec<ShipOutcome>,
    names: &BTreeMap<u64, String>,
) -> Result<()> {
    // The built-in rules are loaded only to tell which kinds of record no rule covers.
    let rules = logs.iter().any(|log| !log.kinds.is_empty()).then(RuleSet::built_in);
    let mut output: BTreeMap<String, Value> = BTreeMap::new();
    let log_count = logs.len();
    let total: u64 = logs.iter().map(|log| log.counts.events).sum();
    let analyzed: u64 = logs.iter().map(ShipOutcome::analyzed).sum();

    for log in logs {
        let name = |node: &u64| names.get(node).cloned().unwrap_or_else(|| format!("node {node}"));
        let scored_by =
            log.analyzed_by.iter().map(|(node, events)| (name(node), *events)).collect();
        let unrecognised = rules.as_ref().map(|rules| log.kinds.unsupported(rules));
        let report = LogReport { durability: arguments.durability, scored_by, unrecognised, log };
        if arguments.output == Output::Json {
            output.insert(report.log.name.clone(), report.json());
        } else if log_count <= MAX_LISTED_LOGS || report.has_problem() {
            report.print();
        }
    }

    if arguments.output == Output::Json {
        println!("{}", serde_json::to_string_pretty(&output)?);
    } else if log_count > 1 {
        println!("total: {total} events in {log_count} logs, {analyzed} of them new");
    }
    Ok(())
}

/// With more logs, the text lists only those with a problem.
const MAX_LISTED_LOGS: usize = 20;

struct LogReport {
    log: ShipOutcome,
    durability: Durability,
    /// The number of events that each node acknowledged, by node name.
    scored_by: BTreeMap<String, u64>,
    /// Counts of the record kinds that no rule covers.
    unrecognised: Option<Vec<(String, u64)>>,
}

impl LogReport {
    fn json(self) -> Value {
        let scored = self.log.analyzed();
        let Self { log, durability, scored_by, unrecognised } = self;
        let counts = log.counts;
        json!({
            "acknowledged": log.error.is_none(), "durability": durability, "offset": log.offset,
            "read": counts.read, "events": counts.events, "earlier": log.earlier, "judged": scored,
            "left_out": log.duplicates, "quarantined": counts.quarantined,
            "comments": counts.comments, "judged_by": scored_by, "repeated": log.retries,
            "parsed_locally": log.parsed_locally, "error": log.error,
            "unrecognised": unrecognised.into_iter().flatten().collect::<BTreeMap<_, _>>(),
        })
    }

    fn has_problem(&self) -> bool {
        let has_unrecognised = self.unrecognised.as_ref().is_some_and(|kinds| !kinds.is_empty());
        self.log.error.is_some() || self.log.counts.quarantined > 0 || has_unrecognised
    }

    fn print(&self) {
        let Self { log, durability, scored_by, unrecognised } = self;
        let by: Vec<String> =
            scored_by.iter().map(|(node, events)| format!("{events} on {node}")).collect();
        // The counts by node include duplicates, so they are shown only if there were none.
        let now = match (log.analyzed(), log.duplicates) {
            (0, _) => "nothing new".to_owned(),
            (_, 0) => by.join(", "),
            (scored, _) => scored.to_string(),
        };
        let name = &log.name;
        let events = log.counts.events;
        let durability = durability.name();
        println!("{name}: {events} events acknowledged ({durability}); analyzed now: {now}");

        if log.duplicates > 0 {
            println!(
                "  {} events were skipped: the cluster had already analyzed them",
                log.duplicates
            );
        }

        let quarantined = log.counts.quarantined;
        if quarantined > 0 && log.quarantined.is_empty() {
            println!(
                "  {quarantined} records were quarantined as malformed in an earlier run; once \
                 their parser is added, they are searchable, and --again analyzes them"
            );
        } else if quarantined > 0 {
            println!("  {quarantined} records were quarantined as malformed, for example:");
            for QuarantineSample { line, reason, excerpt } in &log.quarantined {
                println!("  line {line}: {reason}: {excerpt}");
            }
        }

        if let Some(reason) = &log.error {
            println!("  incomplete: {reason}");
        }
        if let Some(unrecognised) = unrecognised.as_ref().filter(|kinds| !kinds.is_empty()) {
            // `earlier` counts the events that previous runs had sent.
            let read = log.counts.events - log.earlier;
            println!("  {}", words::unanalyzed(unrecognised, read));
        }
    }
}

fn progress_bar(arguments: &Arguments, inputs: &Inputs) -> ProgressBar {
    let size: Option<u64> = inputs.iter().map(|input| input.size).sum();
    if arguments.quiet {
        return ProgressBar::hidden();
    }

    let name = match &inputs[..] {
        [input] => input.location.to_string(),
        _ => format!("{} logs", inputs.len()),
    };
    let size = size.filter(|_| !arguments.follow);
    let template = match size {
        Some(_) => "{prefix} {bar:30} {percent:>3}% {bytes_per_sec} {wide_msg}",
        None => "{prefix} {bytes} acknowledged {wide_msg}",
    };
    prompt::progress_bar(size, template).with_prefix(name)
}
