//! `watchfire region`: shows region health, and drains, isolates or fails over regions.
//!
//! A workload is unserved while it has no active owner, and unplaced if no node can take it.

use crate::exit;
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, Output, emit, print, print_json, yes_no};
use admin::{MoveOutcome, MovePlan, RegionStatus, RegionsStatus};
use anyhow::Result;
use bootstrap::RegionDirective;
use clap::{Args, Subcommand};
use serde_json::json;
use std::collections::BTreeMap;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Each workload (a partition of the entities) has a home region and a failover region. When a quorum
of voters considers a node or region failed, its workloads fail over automatically, and return when
it recovers. Use these commands for events that the nodes cannot detect, such as planned
maintenance. A drain, failover or isolation is stored in the control log as a directive, and
applies until `failback`, even if the leader changes.

A new owner resumes from the previous owner's last checkpoint, usually at most ten seconds old.
`status --output json` shows the age of each node's replicated checkpoints as `checkpoint_sent_ms`.
The value is null if the node owns no workload, or if one of its workloads has no replica.

Examples:
  watchfire region status                  show the health of each region
  watchfire region drain us --plan         preview the moves
  watchfire region drain us                empty the region before maintenance
  watchfire region failback us             resume the region; its workloads return
  watchfire region isolate us              fail over, and deny its nodes all workloads

Exit codes: 0 done, 1 failed or a region is unhealthy, 5 moves are still pending.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum RegionCommand {
    /// Show each region's serving and durability status, workloads and last contact
    Status(ClusterArgs),
    /// Drain a region: move its workloads to other nodes and assign it no new ones
    Drain(RegionArgs),
    /// Fail over a region, even if its nodes still respond
    Failover(RegionArgs),
    /// End a drain, failover or isolation; the region's workloads return
    Failback(RegionArgs),
    /// Isolate a region: fail it over and grant its nodes no leases, so they can own no workloads
    Isolate(RegionArgs),
}

#[derive(Args)]
pub struct RegionArgs {
    /// Region name
    region: String,
    /// Show each step without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &RegionCommand) -> Result<ExitCode> {
    match command {
        RegionCommand::Status(common) => status(common).await,
        RegionCommand::Drain(args) => apply_order(args, Some(RegionDirective::Drain)).await,
        RegionCommand::Failover(args) => apply_order(args, Some(RegionDirective::Failover)).await,
        RegionCommand::Isolate(args) => apply_order(args, Some(RegionDirective::Isolate)).await,
        RegionCommand::Failback(args) => apply_order(args, None).await,
    }
}

fn format_region(region: &str, status: &RegionStatus) -> String {
    let last_contact = match status.heard_ms {
        Some(ms) => format!("{:.1} s", ms as f64 / 1_000.0),
        None => "never".into(),
    };
    let order = status.order.map_or_else(|| "-".into(), |order| order.to_string());
    format!(
        "{region:10} {:8} {:8} {:>14} {:>5} {:>9} {last_contact:>9}  {order}\n",
        yes_no(status.serving),
        yes_no(status.durable),
        status.home,
        status.owned,
        status.unserved.len(),
    )
}

async fn status(common: &ClusterArgs) -> Result<ExitCode> {
    let status = common.open()?.regions().await?;
    emit(common.output, &json!(status), || text(&status).trim_end().to_owned())?;
    let all_healthy = status.regions.values().all(|region| region.serving && region.durable);
    Ok(exit::success_if(all_healthy))
}

fn text(status: &RegionsStatus) -> String {
    let mut text =
        "region     serving  durable  home workloads owned  unserved last seen  directive\n"
            .to_owned();
    text.extend(status.regions.iter().map(|(name, region)| format_region(name, region)));

    let leads = if status.leads { "the leader" } else { "which is not the leader" };
    text +=
        &format!("workload balance {}; as seen by {}, {leads}\n", status.balance, status.seen_by);
    for subject in &status.failed_names {
        text += &format!("{subject} has failed (confirmed by a quorum)\n");
    }
    for (workload, reason) in &status.unplaced {
        text += &format!("workload {workload} cannot be placed: {reason}\n");
    }
    text + &unreachable(&status.unreachable)
}

/// Returns one line per unreachable node.
pub fn unreachable(all: &BTreeMap<String, String>) -> String {
    all.iter().map(|(name, reason)| format!("{name} unreachable: {reason}\n")).collect()
}

/// Sets a region's directive, or clears it if `order` is `None`, and prints the resulting moves.
async fn apply_order(args: &RegionArgs, order: Option<RegionDirective>) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    if args.plan {
        return show_plan(args.common.output, &cluster.plan_order(&args.region, order).await?);
    }

    let moved = cluster.set_region_order(&args.region, order).await?;
    print_moved(args.common.output, &moved)?;
    if args.common.output == Output::Text {
        let done = moved.done.len();
        let count = moved.count();
        println!("the change is in effect; {done} of {count} workloads have moved");
        if !moved.is_complete() {
            println!("the remaining moves continue; `watchfire region status` shows the progress");
        }
    }
    Ok(move_exit_code(&moved, args.incomplete))
}

pub fn show_plan(output: Output, plan: &MovePlan) -> Result<ExitCode> {
    if output == Output::Json {
        print_json(&json!(plan))?;
    } else {
        let line = |step: &String| format!("  {step}\n");
        let steps: String = plan.steps.iter().chain(&plan.unplaced).map(line).collect();
        print(&format!("plan:\n{steps}"))?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints the outcome for each workload, and returns the exit code.
pub fn show_moved(
    output: Output,
    moved: &MoveOutcome,
    incomplete: IncompleteArgs,
) -> Result<ExitCode> {
    print_moved(output, moved)?;
    Ok(move_exit_code(moved, incomplete))
}

fn move_exit_code(moved: &MoveOutcome, incomplete: IncompleteArgs) -> ExitCode {
    // The leader continues a slow move, but a workload that no node can take stays where it is.
    if moved.unplaced.is_empty() {
        incomplete.exit_code(moved.is_complete())
    } else {
        exit::FAILED.into()
    }
}

fn print_moved(output: Output, moved: &MoveOutcome) -> Result<()> {
    if output == Output::Json {
        print_json(&json!(moved))?;
    } else {
        let mut text: String = moved.done.iter().map(|step| format!("{step}\n")).collect();
        for step in moved.missing.iter().chain(&moved.unplaced) {
            text += &format!("NOT DONE {step}\n");
        }
        print!("{text}{}", unreachable(&moved.unreachable));
    }
    Ok(())
}
