//! `watchfire learning`: shows and controls how a cluster retrains on labels and drift.

mod month;

use crate::options::{AllNodesArgs, TimeUnit};
use crate::prompt::{ClusterArgs, emit};
use admin::RetrainingUpdate;
use admin::learning_output;
use admin::learning_output::Description;
use anyhow::{Result, bail};
use clap::{Args, Subcommand};
use model_service::retraining::cluster_state::LearningMode;
use model_service::retraining::message::LearningStatus;
use serde_json::json;
use std::process::ExitCode;
use std::time::Duration;

const AFTER_HELP: &str = "\
A training cycle starts daily, when the traffic changes (drift), or after enough new labels. One
node trains new models on the last week of data from all nodes, and compares them with the active
models on later events. Better models are rolled out in stages; see `watchfire bundle --help`.

Examples:
  watchfire learning status             show pending labels and recent cycles
  watchfire learning run                start a cycle now
  watchfire learning inspect            show drift, feature importance and accuracy
  watchfire learning pin                pin the active bundle until `resume`
  watchfire learning set --every 1w     retrain once a week
  watchfire learning month              simulate a month, without a cluster";

const POLL_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum LearningCommand {
    /// Show pending labels and the results of recent training cycles
    Status(ClusterArgs),
    /// Show drift, feature importance, model accuracy on recent labels, and new devices
    Inspect(AllNodesArgs),
    /// Start a training cycle and wait for its result; interrupting does not cancel it
    Run(ClusterArgs),
    /// Cancel any training in progress, and start no new cycle until `resume`
    Pause(ClusterArgs),
    /// Keep the active bundle: cycles continue, but better models are registered, not rolled out
    Pin(ClusterArgs),
    /// Run cycles and roll out better models automatically
    Resume(ClusterArgs),
    /// Configure the schedule and resource limits of training cycles
    Set(SetArgs),
    /// Simulate a month with a new office, a new application and two attacks
    Month(month::MonthArgs),
}

#[derive(Args)]
pub struct SetArgs {
    /// Time between cycles [initially: 24h]
    #[arg(long = "every", value_name = "DURATION")]
    #[arg(value_parser = TimeUnit::HOURS.whole::<u32>(0..=u32::MAX))]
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
    /// Keep training rows in their regions, and combine the regions' models [initially: false]
    #[arg(long, value_name = "BOOL")]
    federated: Option<bool>,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &LearningCommand) -> Result<ExitCode> {
    let mode = |mode| RetrainingUpdate { mode: Some(mode), ..RetrainingUpdate::default() };
    let result = match command {
        LearningCommand::Status(common) => show(common, &common.open()?.retraining_status().await?),
        LearningCommand::Inspect(args) => return inspect(args).await,
        LearningCommand::Run(common) => cycle(common).await,
        LearningCommand::Pause(common) => configure(common, mode(LearningMode::Paused)).await,
        LearningCommand::Pin(common) => configure(common, mode(LearningMode::Pinned)).await,
        LearningCommand::Resume(common) => configure(common, mode(LearningMode::On)).await,
        LearningCommand::Set(args) => {
            let SetArgs { hours, labels, trials, percent, federated, .. } = *args;
            let update = RetrainingUpdate { mode: None, hours, labels, trials, percent, federated };
            configure(&args.common, update).await
        }
        LearningCommand::Month(args) => month::run(args),
    };
    result.map(|()| ExitCode::SUCCESS)
}

fn indented(heading: &str, details: &[String]) -> String {
    let mut text = format!("  {heading}");
    for line in details {
        text += &format!("\n    {line}");
    }
    text
}

fn show(common: &ClusterArgs, status: &LearningStatus) -> Result<()> {
    emit(common.output, &json!(status), || {
        let mut lines = learning_output::status_lines(status);
        // The latest cycle comes first, then its results, then the older cycles.
        let mut cycles = status.state.cycles.iter().map(learning_output::cycle_line);
        lines.extend(cycles.next());
        for Description { headline, details } in learning_output::latest_results(&status.state) {
            lines.push(indented(&headline, &details));
        }
        lines.extend(cycles);
        lines.join("\n")
    })
}

async fn inspect(AllNodesArgs { incomplete, common }: &AllNodesArgs) -> Result<ExitCode> {
    let cluster = common.open()?;
    let (insights, new) = tokio::try_join!(cluster.insights(), cluster.new_devices())?;
    let mut value = json!(insights);
    value["newDevices"] = json!(new);

    emit(common.output, &value, || {
        let all = insights
            .classes
            .iter()
            .map(learning_output::drift)
            .chain(learning_output::new_devices(&new));
        let mut lines = vec![learning_output::quality(&insights)];
        lines.extend(all.map(|Description { headline, details }| indented(&headline, &details)));
        lines.join("\n")
    })?;
    Ok(incomplete.exit_code(new.missing.is_empty()))
}

async fn configure(common: &ClusterArgs, settings: RetrainingUpdate) -> Result<()> {
    let status = common.open()?.update_retraining(settings).await?;
    emit(common.output, &json!(status), || {
        let lines = learning_output::status_lines(&status);
        // Only the lines about settings: the mode and, for federated training, the next line.
        lines[..=usize::from(status.state.federated)].join("\n")
    })
}

/// Requests a training cycle, and prints its progress until it ends.
async fn cycle(common: &ClusterArgs) -> Result<()> {
    let cluster = common.open()?;
    let number = cluster.retrain().await?;
    let mut last_activity = None;
    let mut was_requested = false;

    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let mut status = cluster.retraining_status().await?;
        if let Some(ended) = status.state.cycles.iter().find(|cycle| cycle.number == number) {
            if ended.problem.is_some() {
                bail!("{}", learning_output::cycle_line(ended));
            }
            status.current_step = None;
            return show(common, &status);
        }

        // Treat only a true-to-false transition as a cancellation: the responding node may not have
        // applied the request yet.
        if was_requested && !status.state.requested {
            bail!("cycle {number} was cancelled");
        }
        was_requested = status.state.requested;

        let waiting = status
            .state
            .rolling_out
            .map(|version| format!("waiting for the rollout of bundle {version}"));
        if let Some(activity) = status.current_step.or(waiting)
            && last_activity.as_ref() != Some(&activity)
        {
            eprintln!("cycle {number}: {activity}");
            last_activity = Some(activity);
        }
    }
}
