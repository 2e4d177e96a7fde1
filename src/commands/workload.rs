//! `watchfire workload`: lists workloads and their owners, and moves workloads between nodes.

use crate::commands::region::{show_moved, show_plan, unreachable};
use crate::prompt::{Common, Output, print, print_json};
use anyhow::Result;
use clap::{Args, Subcommand};
use serde_json::json;
use std::process::ExitCode;

const AFTER: &str = "\
A workload is a part of all entities; one node owns it and judges their events. The owner is active
while it holds a lease. Each change of owner raises the epoch, by which nodes refuse messages of
former owners.

Examples:
  watchfire workload list                       all workloads, with home, owner and epoch
  watchfire workload move 17 --to us-2 --plan   show each step, change nothing
  watchfire workload move 17 --to us-2          also makes the region of us-2 its home

Exit codes: 0 done, 1 failed, or a workload has no active owner.";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Workload {
    /// List workloads with their home region, owner and epoch, and whether the owner is active
    List(Common),
    /// Move a workload to a node, whose region becomes its home
    Move(Move),
}

#[derive(Args)]
pub struct Move {
    /// Workload number
    workload: u32,
    /// Name of the new owner
    #[arg(long, value_name = "NODE")]
    to: String,
    /// Show each step without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

pub fn run(what: &Workload) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Workload::List(common) => list(common).await,
            Workload::Move(step) => make(step).await,
        }
    })
}

async fn list(common: &Common) -> Result<ExitCode> {
    let status = common.open()?.regions().await?;
    let all = &status.workloads;
    if common.output == Output::Json {
        print_json(&json!({ "workloads": all, "unreachable": status.unreachable }))?;
    } else {
        let mut text = format!(
            "{:>8} {:>6} {:8} {:8} {:12} {:>8} acts\n",
            "workload", "shards", "home", "failover", "owner", "epoch"
        );
        for (number, w) in all {
            let owner = w.owner.as_deref().unwrap_or("nobody");
            text += &format!(
                "{number:>8} {:>6} {:8} {:8} {owner:12} {:>8} {}\n",
                w.shards,
                w.home,
                w.failover,
                w.epoch,
                if w.served { "yes" } else { "NO" }
            );
        }
        print(&(text + &unreachable(&status.unreachable)))?;
    }
    let served = all.values().all(|workload| workload.served);
    Ok(if served { ExitCode::SUCCESS } else { ExitCode::from(crate::exit::FAILED) })
}

async fn make(step: &Move) -> Result<ExitCode> {
    let (cluster, output) = (step.common.open()?, step.common.output);
    if step.plan {
        return show_plan(output, &cluster.plan_move(step.workload, &step.to).await?);
    }
    show_moved(output, &cluster.move_workload(step.workload, &step.to).await?)
}
