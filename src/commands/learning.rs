//! `watchfire learning`: shows and controls how a cluster retrains on labels and drift.

mod month;

use crate::prompt::{Common, say};
use admin::Steering;
use anyhow::{Result, bail};
use clap::{Args, Subcommand};
use models::retraining::agreed::Mode;
use models::retraining::message::Status;
use models::retraining::words;
use serde_json::json;
use std::process::ExitCode;
use std::time::Duration;

const AFTER: &str = "\
Each day, after drift and after enough labels, one node trains new models on the last week of all
nodes and tries them beside those in use, on later events. What proves better goes through shadow
and canary to all nodes; `watchfire bundle list` shows how far it is.

Examples:
  watchfire learning status             labels that wait, and what the last cycles found
  watchfire learning run                a cycle now
  watchfire learning inspect            drift, the features that matter, quality on later labels
  watchfire learning pin                keep the bundle in use; resume ends that
  watchfire learning set --hours 168    once a week
  watchfire learning month              watch it on a made-up month; needs no cluster";

/// Interval between status requests while waiting for a cycle.
const LOOK_EVERY: Duration = Duration::from_millis(500);

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Learning {
    /// Show pending labels and the results of recent training cycles
    Status(Common),
    /// Show drift, feature importance, model accuracy on recent labels, and new devices
    Inspect(Common),
    /// Start a training cycle and wait for its result; interrupting does not cancel it
    Run(Common),
    /// Cancel any work in progress, and start no cycle until resumed
    Pause(Common),
    /// Keep the active bundle: cycles continue, but better models are only registered
    Pin(Common),
    /// Run cycles and roll out better models automatically
    Resume(Common),
    /// Configure the schedule and resource limits of cycles
    Set(Set),
    /// Simulate a month with a new office, a new application and two attacks
    Month(month::Month),
}

#[derive(Args)]
pub struct Set {
    /// Hours between cycles [initially: 24]
    #[arg(long)]
    hours: Option<u32>,
    /// Number of new labels that triggers an early cycle [initially: 20]
    #[arg(long)]
    labels: Option<u32>,
    /// Hyperparameter tuning trials per event class [initially: 15]
    #[arg(long)]
    trials: Option<u32>,
    /// Percentage of one machine's CPUs that a cycle may use [initially: 25]
    #[arg(long)]
    percent: Option<u32>,
    #[command(flatten)]
    common: Common,
}

pub fn run(what: &Learning) -> Result<ExitCode> {
    let mode = |mode| Steering { mode: Some(mode), ..Steering::default() };
    crate::runtime()?.block_on(async {
        match what {
            Learning::Status(common) => show(common, &common.open()?.learning().await?),
            Learning::Inspect(common) => inspect(common).await,
            Learning::Run(common) => cycle(common).await,
            Learning::Pause(common) => steer(common, mode(Mode::Paused)).await,
            Learning::Pin(common) => steer(common, mode(Mode::Pinned)).await,
            Learning::Resume(common) => steer(common, mode(Mode::On)).await,
            &Learning::Set(Set { hours, labels, trials, percent, ref common }) => {
                steer(common, Steering { mode: None, hours, labels, trials, percent }).await
            }
            Learning::Month(it) => month::run(it),
        }
    })?;
    Ok(ExitCode::SUCCESS)
}

fn indented((line, more): (String, Vec<String>)) -> String {
    more.iter().fold(format!("  {line}"), |text, line| format!("{text}\n    {line}"))
}

fn show(common: &Common, status: &Status) -> Result<()> {
    say(common.output, &json!(status), || {
        let mut lines = words::standing(status);
        let mut cycles = status.agreed.cycles.iter().map(words::ended);
        lines.extend(cycles.next());
        lines.extend(status.agreed.tried.iter().map(words::tried).map(indented));
        lines.extend(cycles);
        lines.join("\n")
    })
}

async fn inspect(common: &Common) -> Result<()> {
    let cluster = common.open()?;
    let (seen, new) = tokio::try_join!(cluster.insights(), cluster.new_devices())?;
    let mut value = json!(seen);
    value["newDevices"] = json!(new);
    say(common.output, &value, || {
        let all = seen.classes.iter().map(words::insight).chain(words::new_devices(&new));
        [words::quality(&seen)].into_iter().chain(all.map(indented)).collect::<Vec<_>>().join("\n")
    })
}

async fn steer(common: &Common, to: Steering) -> Result<()> {
    let status = common.open()?.steer_learning(to).await?;
    say(common.output, &json!(status), || words::standing(&status).remove(0))
}

async fn cycle(common: &Common) -> Result<()> {
    let cluster = common.open()?;
    let (number, mut told, mut was_asked) = (cluster.retrain().await?, None, false);
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let mut status = cluster.learning().await?;
        if let Some(ended) = status.agreed.cycles.iter().find(|it| it.number == number) {
            if ended.problem.is_some() {
                bail!("{}", words::ended(ended));
            }
            status.doing = None;
            return show(common, &status);
        }
        // Treat only a true-to-false transition as a cancellation: the responding node may not have
        // applied the request yet.
        if std::mem::replace(&mut was_asked, status.agreed.asked) && !was_asked {
            bail!("cycle {number} was called off");
        }
        let waits =
            status.agreed.rolling_out.map(|it| format!("waiting for the rollout of bundle {it}"));
        if let Some(doing) = status.doing.or(waits).filter(|doing| told.as_ref() != Some(doing)) {
            eprintln!("cycle {number}: {doing}");
            told = Some(doing);
        }
    }
}
