//! `watchfire send`: ships logs to a cluster, which acknowledges them at the requested durability.

use crate::dates::Dates;
use crate::prompt::Output;
use crate::{exit, paths};
use admin::Cluster;
use anyhow::{Result, bail};
use clap::Args;
use datapath::message::Durability;
use detection::rules::RuleSet;
use host::Place;
use indicatif::{ProgressBar, ProgressStyle};
use report::words;
use serde_json::{Value, json};
use shipper::adapters::sent::Notes;
use shipper::{Done, Feeding, Settings};
use std::collections::BTreeMap;
use std::io::IsTerminal as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use tokio::sync::watch;

const AFTER: &str = "\
Events go to the nodes that own their entities. An acknowledged event has a stored verdict; the
durability class says where:
  local    on the disk of the node that judged it
  region   on a majority of the disks of that node's region
  global   in another region, too

After an interruption, run the same command again: it resumes, and events that are sent twice are
counted once. During a failover it waits and shows the reason. Several logs are sent in the order of
their records' time, so that what two sensors saw of one host is judged together.

Examples:
  watchfire send conn.log                                 to the first node that answers
  watchfire send --follow /var/log/zeek                   until it is stopped, across rotations
  watchfire send /var/log/zeek --to us-1 --durability global
  zcat old.gz | watchfire send - --source old-firewall    a pipe needs a name

Exit codes: 0 everything was acknowledged, 1 not everything.";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Files or directories to send, optionally compressed; `-` is standard input
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Preferred node, by name or address; other nodes are used while it is unreachable
    #[arg(long, value_name = "NODE")]
    to: Option<String>,
    /// Durability class of acknowledgements: local, region or global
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
    /// Give up after this many seconds without an acknowledgement; with --follow, only warn
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    patience: u64,
    #[command(flatten)]
    dates: Dates,
    /// Directory for the acknowledged position of each source [default: $XDG_STATE_HOME/watchfire
    /// or ~/.local/state/watchfire]
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = "watchfire-cluster/operator.toml")]
    cluster: PathBuf,
    /// Output format
    #[arg(long, value_enum, default_value_t = Output::Text)]
    output: Output,
    /// Hide the progress bar
    #[arg(long, short)]
    quiet: bool,
}

impl Arguments {
    /// Returns the arguments for sending `paths` to a local cluster, with positions stored in
    /// `state`.
    pub fn feed(
        paths: Vec<PathBuf>,
        durability: Durability,
        cluster: PathBuf,
        state: PathBuf,
    ) -> Self {
        Self {
            paths,
            to: None,
            durability,
            source: None,
            follow: false,
            one_by_one: false,
            again: false,
            patience: 60,
            dates: Dates::default(),
            state: Some(state),
            cluster,
            output: Output::Text,
            quiet: false,
        }
    }
}

/// Sends the logs to their end, and reports any that could not be sent.
pub async fn feed(arguments: &Arguments) -> Result<()> {
    let (places, _) = places(arguments)?;
    // Never signalled: only the end of the process stops this.
    let (_stop, stopped) = watch::channel(false);
    all(arguments, places, stopped).await?;
    Ok(())
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let (places, problems) = places(arguments)?;
    if arguments.source.is_some() && places.len() > 1 {
        bail!("--source names one log, and there are {}", places.len());
    }
    let runtime = crate::runtime()?;
    let done: Result<ExitCode> = runtime.block_on(async {
        let stopped = crate::commands::detect::stopping();
        let code = all(arguments, places, stopped.clone()).await?;
        if *stopped.borrow() && !arguments.follow {
            eprintln!("watchfire: interrupted; run the same command again to resume");
            return Ok(ExitCode::from(exit::INTERRUPTED));
        }
        Ok(code)
    });
    // A blocking read on an idle pipe cannot be cancelled, so do not wait for its thread.
    runtime.shutdown_background();
    let code = done?;
    // With `--follow`, a missing file may appear later.
    Ok(if problems && !arguments.follow { ExitCode::from(exit::FAILED) } else { code })
}

/// Returns the inputs to send, and whether any path was unreadable. Prints each problem.
fn places(arguments: &Arguments) -> Result<(Vec<(Place, Option<u64>)>, bool)> {
    let (places, problems) = match arguments.follow {
        true => paths::followed(&arguments.paths)?,
        false => paths::logs(&arguments.paths),
    };
    for (name, why) in &problems {
        eprintln!("watchfire: {name}: {why}");
    }
    if places.is_empty() {
        bail!("nothing to send: {}", paths::nothing(&arguments.paths));
    }
    Ok((places, !problems.is_empty()))
}

async fn all(
    arguments: &Arguments,
    places: Vec<(Place, Option<u64>)>,
    stopped: watch::Receiver<bool>,
) -> Result<ExitCode> {
    let state = host::paths::state_dir(arguments.state.clone());
    let notes = Notes::open(&state, &arguments.cluster)?;
    let bar = bar(arguments, &places);
    let told = bar.clone();
    let settings = Settings {
        to: arguments.to.clone(),
        durability: arguments.durability,
        options: arguments.dates.options(),
        name: arguments.source.clone(),
        again: arguments.again,
        follow: arguments.follow,
        one_by_one: arguments.one_by_one,
        patience: Duration::from_secs(arguments.patience.max(1)),
        tell: Box::new(move |what| told.suspend(|| eprintln!("watchfire: {what}"))),
    };
    let feeding = Feeding::new(Cluster::open(&arguments.cluster)?, notes, settings);
    let places = places.into_iter().map(|(place, _)| place).collect();
    let fed = feeding.run(places, stopped, |view| {
        bar.set_position(view.bytes);
        bar.set_message(view.waits.unwrap_or_default().to_owned());
    });
    let (logs, names) = fed.await?;
    bar.finish_and_clear();
    let failed = logs.iter().any(|log| log.error.is_some());
    let rules = logs.iter().any(|log| !log.kinds.is_empty()).then(|| RuleSet::load(true, &[]).0);
    let mut told: BTreeMap<String, Value> = BTreeMap::new();
    for log in logs {
        let name = |node: &u64| names.get(node).cloned().unwrap_or_else(|| format!("node {node}"));
        let judged_by = log.judged_by.iter().map(|(node, events)| (name(node), *events)).collect();
        let unrecognised = rules.as_ref().map(|rules| log.kinds.unknown_to(rules));
        let told_of = Told { durability: arguments.durability, judged_by, unrecognised, log };
        if arguments.output == Output::Json {
            told.insert(told_of.log.name.clone(), told_of.json());
        } else {
            told_of.print();
        }
    }
    if arguments.output == Output::Json {
        println!("{}", serde_json::to_string_pretty(&told)?);
    }
    Ok(if failed { ExitCode::from(exit::FAILED) } else { ExitCode::SUCCESS })
}

/// The result of sending one log.
struct Told {
    log: Done,
    durability: Durability,
    judged_by: BTreeMap<String, u64>,
    /// Counts of the record kinds that no rule covers.
    unrecognised: Option<Vec<(String, u64)>>,
}

impl Told {
    fn json(self) -> Value {
        let (judged, Self { log, durability, judged_by, unrecognised }) = (self.log.judged(), self);
        let counts = log.counts;
        json!({
            "acknowledged": log.error.is_none(), "durability": durability, "offset": log.offset,
            "read": counts.read, "events": counts.events, "earlier": log.earlier, "judged": judged,
            "left_out": log.left_out, "quarantined": counts.quarantined,
            "comments": counts.comments, "judged_by": judged_by, "repeated": log.repeated,
            "error": log.error,
            "unrecognised": unrecognised.into_iter().flatten().collect::<BTreeMap<_, _>>(),
        })
    }

    fn print(&self) {
        let Self { log, durability, judged_by, unrecognised } = self;
        let by: Vec<String> = judged_by.iter().map(|(n, events)| format!("{n} {events}")).collect();
        let now = match (log.judged(), log.left_out) {
            (0, _) => "nothing new".to_owned(),
            (_, 0) => by.join(", "),
            (judged, _) => judged.to_string(),
        };
        let (name, events, durability) = (&log.name, log.counts.events, durability.name());
        println!("{name}: {events} events acknowledged ({durability}); judged now: {now}");
        if log.left_out > 0 {
            println!("  {} events were left out: the cluster had judged them", log.left_out);
        }
        if log.counts.quarantined > 0 {
            let quarantined = log.counts.quarantined;
            println!("  {quarantined} records were set aside as malformed, for example:");
            for (line, reason, beginning) in &log.quarantined {
                println!("  line {line}: {reason}: {beginning}");
            }
        }
        if let Some(why) = &log.error {
            println!("  incomplete: {why}");
        }
        if let Some(unrecognised) = unrecognised.as_ref().filter(|kinds| !kinds.is_empty()) {
            let read = log.counts.events - log.earlier;
            println!("  {}", words::passed_over(unrecognised, read));
        }
    }
}

fn bar(arguments: &Arguments, places: &[(Place, Option<u64>)]) -> ProgressBar {
    let size: Option<u64> = places.iter().map(|(_, size)| *size).sum();
    if arguments.quiet || !std::io::stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let name = match places {
        [(place, _)] => place.to_string(),
        _ => format!("{} logs", places.len()),
    };
    let (bar, template) = match size.filter(|_| !arguments.follow) {
        Some(size) => {
            (ProgressBar::new(size), "{prefix} {bar:30} {percent:>3}% {bytes_per_sec} {wide_msg}")
        }
        None => (ProgressBar::new_spinner(), "{prefix} {bytes} acknowledged {wide_msg}"),
    };
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style);
    }
    bar.with_prefix(name)
}
