//! `watchfire cluster wait`: waits until a cluster has settled.

use crate::exit;
use crate::prompt::{ClusterArgs, Output, emit, print_json, progress_bar};
use admin::wait::{SettledState, WaitFor, WaitOutcome};
use anyhow::Result;
use clap::Args;
use serde_json::json;
use std::process::ExitCode;
use std::time::Duration;

pub const AFTER_HELP: &str = "\
Returns when all reachable nodes have applied the same control log, hold the same findings and
incidents, and have empty queues. By then, they have analyzed the logs that they had received,
delivered their notifications, and advanced each playbook run until it needs a person or a timer.
A cluster that keeps receiving logs may never settle.

Examples:
  watchfire send auth.log && watchfire cluster wait && watchfire incidents list
  systemctl restart watchfire && watchfire cluster wait --all --timeout 10m

Exit codes: 0 settled, 1 not settled in time.";

#[derive(Args)]
pub struct WaitArgs {
    /// Also wait for the members that are down, as after a restart
    #[arg(long)]
    all: bool,
    /// Time after which to give up, such as 30s or 10m
    #[arg(long, value_name = "DURATION", default_value = "2m", value_parser = parse_timeout)]
    timeout: Duration,
    #[command(flatten)]
    common: ClusterArgs,
}

fn parse_timeout(text: &str) -> Result<Duration, &'static str> {
    let secs = search::parse_duration(text).ok_or("expected a duration such as 30s, 10m or 1h")?;
    Ok(Duration::from_secs(secs.unsigned_abs()))
}

pub async fn run(args: &WaitArgs) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    let nodes = if args.all { WaitFor::AllNodes } else { WaitFor::ReachableNodes };

    let spinner = progress_bar(None, "{spinner} {elapsed} {wide_msg}");
    let show = |reasons: &[String]| spinner.set_message(reasons.join("; ").replace('\n', ""));
    let outcome = cluster.wait(nodes, args.timeout, show).await;
    spinner.finish_and_clear();

    match outcome {
        WaitOutcome::Settled(state) => {
            let mut value = json!(state);
            value["settled"] = true.into();
            emit(args.common.output, &value, || describe(&state))?;
            Ok(ExitCode::SUCCESS)
        }
        WaitOutcome::TimedOut(reasons) => {
            if args.common.output == Output::Json {
                print_json(&json!({ "settled": false, "waiting_for": reasons }))?;
            }
            let timeout = formatting::duration(args.timeout.as_secs_f64());
            eprintln!("watchfire: the cluster has not settled within {timeout}:");
            for reason in reasons {
                eprintln!("  {}", reason.replace('\n', "\n  "));
            }
            Ok(exit::FAILED.into())
        }
    }
}

fn describe(state: &SettledState) -> String {
    let mut lines = vec![
        format!("settled: {}", state.nodes.join(", ")),
        format!("control log entries: {}, findings: {}", state.applied, state.findings),
    ];
    if !state.unreachable.is_empty() {
        lines.push(format!("unreachable: {}", state.unreachable.join(", ")));
    }
    if !state.quorum {
        lines.push("no quorum: notifications, responses and changes wait for it".to_owned());
    }
    lines.join("\n")
}
