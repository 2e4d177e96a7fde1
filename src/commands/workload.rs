//! `watchfire workload`: lists workloads and their owners, and moves workloads between nodes.

use crate::commands::region::{show_moved, show_plan, unreachable};
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, Output, print_json, yes_no};
use anyhow::Result;
use clap::{Args, Subcommand};
use serde_json::json;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
A workload is work that one node owns while it holds a lease. Workloads 0 to 63 divide responses,
notifications and training among the nodes, and each site has one more; see `watchfire site`. Each
change of owner increments the epoch, so that former owners can no longer write.

Examples:
  watchfire workload list                       list workloads with home, owner and epoch
  watchfire workload move 17 --to us-2 --plan   preview the move
  watchfire workload move 17 --to us-2          move it, and make that region its home

Exit codes: 0 done, 1 failed or a workload has no active owner, 5 a move is still pending.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum WorkloadCommand {
    /// List workloads with their home region, owner and epoch, and whether the owner is active
    List(ClusterArgs),
    /// Move a workload to a node, whose region becomes its home
    Move(MoveArgs),
}

#[derive(Args)]
pub struct MoveArgs {
    /// Workload number
    workload: u32,
    /// Name of the new owner
    #[arg(long, value_name = "NODE")]
    to: String,
    /// Show each step without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &WorkloadCommand) -> Result<ExitCode> {
    match command {
        WorkloadCommand::List(common) => list(common).await,
        WorkloadCommand::Move(args) => move_workload(args).await,
    }
}

async fn list(common: &ClusterArgs) -> Result<ExitCode> {
    let status = common.open()?.regions().await?;
    let all = &status.workloads;
    if common.output == Output::Json {
        print_json(&json!({ "workloads": all, "unreachable": status.unreachable }))?;
    } else {
        let mut text =
            "workload shards home region  failover region  owner           epoch active\n"
                .to_owned();
        for (number, workload) in all {
            let owner = workload.owner.as_deref().unwrap_or("none");
            let active = yes_no(workload.served);
            text += &format!(
                "{number:>8} {:>6} {:12} {:16} {owner:12} {:>8} {active}\n",
                workload.shards, workload.home, workload.failover, workload.epoch
            );
        }
        print!("{text}{}", unreachable(&status.unreachable));
    }

    let served = all.values().all(|workload| workload.served);
    Ok(crate::exit::success_if(served))
}

async fn move_workload(args: &MoveArgs) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    let output = args.common.output;
    if args.plan {
        return show_plan(output, &cluster.plan_move(args.workload, &args.to).await?);
    }
    show_moved(output, &cluster.move_workload(args.workload, &args.to).await?, args.incomplete)
}
