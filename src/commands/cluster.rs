//! `watchfire cluster`: shows a cluster's health and manages its members and flags.

use crate::exit;
use crate::prompt::{ClusterArgs, Output, emit, emit_field, print_json, yes_no};
use admin::{CommitOutcome, MembershipChange, NodeResults};
use anyhow::Result;
use bootstrap::NodeStatus;
use clap::{Args, Subcommand};
use serde_json::json;
use std::collections::BTreeSet;
use std::process::ExitCode;

mod bar;
mod log_level;
mod ml;
mod networks;
mod status;
mod wait;

const AFTER_HELP: &str = "\
The --cluster file lists node addresses and the operator's certificate. `watchfire up` writes one:
  nodes = [\"eu-1.example.net:7800\", \"us-1.example.net:7800\"]
  [tls]
  authorities = \"ca.pem\"
  certificate = \"me.pem\"
  key = \"me.key\"

Exit codes: 0 done, 1 failed, or a node is unreachable or unhealthy.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum ClusterCommand {
    /// Show each member's health: serving, durability, role, log position, release and warnings
    #[command(after_help = status::AFTER_HELP)]
    Status(status::StatusArgs),
    /// Wait until the nodes agree on the control log, findings and incidents, and are idle
    #[command(after_help = wait::AFTER_HELP)]
    Wait(wait::WaitArgs),
    /// List the members of the cluster
    Members(ClusterArgs),
    /// Promote a learner (a non-voting member) to a voter
    Promote(MemberArgs),
    /// Demote a voter to a learner, which replicates the control log but does not vote
    Demote(MemberArgs),
    /// Remove a member permanently, after its workloads have moved to other nodes
    Remove(RemoveArgs),
    /// Add a name to the certificate deny list, or show the list
    #[command(after_help = bar::AFTER_HELP)]
    Bar(bar::BarArgs),
    /// Remove a name from the certificate deny list
    Unbar(bar::UnbarArgs),
    /// Show, set or clear cluster-wide flags
    #[command(after_help = FLAG_HELP)]
    Flag(FlagArgs),
    /// Turn the learned models off or on, for one model or all, in one region or everywhere
    #[command(after_help = ml::AFTER_HELP)]
    Ml(ml::MlArgs),
    /// Show or set the public networks that count as internal
    #[command(after_help = networks::AFTER_HELP)]
    Networks(networks::NetworksArgs),
    /// Show or change the log level of running nodes, until they restart
    LogLevel(log_level::LogLevelArgs),
    /// Make a member take a snapshot and compact its control log now
    Snapshot(MemberArgs),
}

const FLAG_HELP: &str = "\
Reads return the latest value: the leader first confirms its role with a quorum. With --local, any
node responds immediately with its own, possibly stale state.

Examples:
  watchfire cluster flag                                   list all flags
  watchfire cluster flag background-quiet 14d              set a flag and wait for the commit
  watchfire cluster flag background-quiet --unset          clear a flag
  watchfire cluster flag maintenance eu --allow-unknown    set a flag for your own scripts";

#[derive(Args)]
pub struct FlagArgs {
    /// Name of the flag [default: show all]
    name: Option<String>,
    /// New value; omit it to show the flag
    #[arg(conflicts_with = "unset")]
    value: Option<String>,
    /// Clear the flag
    #[arg(long, requires = "name")]
    unset: bool,
    /// Read from any node, even without a quorum; the result may be stale
    #[arg(long)]
    local: bool,
    /// Accept a name that has no meaning to Watchfire
    #[arg(long, requires = "name")]
    allow_unknown: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct RemoveArgs {
    #[command(flatten)]
    change: MemberArgs,
    /// Deny its certificate first, with immediate effect; undo with `cluster unbar NAME`
    #[arg(long)]
    bar: bool,
}

#[derive(Args)]
pub struct MemberArgs {
    /// Name of the member
    name: String,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &ClusterCommand) -> Result<ExitCode> {
    match command {
        ClusterCommand::Status(args) => return status::run(args).await,
        ClusterCommand::Wait(args) => return wait::run(args).await,
        ClusterCommand::Flag(args) => return flag(args).await,
        ClusterCommand::Members(common) => members(common).await?,
        ClusterCommand::Promote(args) => change(args, MembershipChange::Promote).await?,
        ClusterCommand::Demote(args) => change(args, MembershipChange::Demote).await?,
        ClusterCommand::Remove(RemoveArgs { change: args, bar }) => {
            change(args, MembershipChange::Remove { bar: *bar }).await?;
        }
        ClusterCommand::Bar(args) => bar::bar(args).await?,
        ClusterCommand::Unbar(args) => bar::unbar(args).await?,
        ClusterCommand::Ml(args) => ml::run(args).await?,
        ClusterCommand::Networks(args) => networks::run(args).await?,
        ClusterCommand::LogLevel(args) => return log_level::run(args).await,
        ClusterCommand::Snapshot(args) => snapshot(args).await?,
    }
    Ok(ExitCode::SUCCESS)
}

pub fn print(statuses: &NodeResults<NodeStatus>) {
    println!(
        "node         region     id role      voter  serving  durable   applied   term  address"
    );
    for (name, result) in statuses {
        let status = match result {
            Ok(status) => status,
            Err(reason) => {
                println!("{name:12} unreachable: {reason}");
                continue;
            }
        };
        let NodeStatus { region, id, role, applied, term, address, .. } = status;
        let votes = if status.voters.contains(id) { "yes" } else { "no" };
        let serving = yes_no(status.serving);
        let durable = yes_no(status.durable);
        println!(
            "{name:12} {region:8} {id:>4} {role:9} {votes:6} {serving:8} {durable:8} {applied:>8} \
             {term:>6}  {address}"
        );
    }

    // Nodes that have applied the same entries must have the same state digest. If there are more
    // distinct pairs of index and digest than indexes, two of them disagree.
    let digests = statuses
        .values()
        .flatten()
        .filter_map(|status| Some((status.applied, status.digest.as_ref()?)));
    let digests: BTreeSet<_> = digests.collect();
    let applied: BTreeSet<u64> = digests.iter().map(|(applied, _)| *applied).collect();
    if digests.len() > applied.len() {
        println!("THE CONTROL LOG DIFFERS between nodes at the same index: please report this");
    }
}

async fn members(common: &ClusterArgs) -> Result<()> {
    let status = common.open()?.first_reachable().await?.status;
    if common.output == Output::Json {
        return print_json(&json!(status.members));
    }

    for (id, member) in &status.members {
        let votes = if status.voters.contains(id) { "voter" } else { "learner" };
        let admitted = if member.admitted { "" } else { ", cannot own workloads yet" };
        println!(
            "{:12} {:8} {id:>4} {votes:7} {}{admitted}",
            member.name, member.region, member.address
        );
    }
    println!(
        "as seen by {}, which has applied the control log up to entry {}",
        status.name, status.applied
    );
    Ok(())
}

async fn change(args: &MemberArgs, change: MembershipChange) -> Result<()> {
    let cluster = args.common.open()?;
    if args.plan {
        let plan = cluster.plan_membership(&args.name, change).await?;
        return emit_field(args.common.output, "plan", &plan.to_string());
    }
    let outcome = cluster.change_membership(&args.name, change).await?;
    emit_field(args.common.output, "done", &outcome.to_string())
}

async fn snapshot(args: &MemberArgs) -> Result<()> {
    let cluster = args.common.open()?;
    let plan = format!("snapshot and compaction of the control log on {}", args.name);
    if args.plan {
        cluster.require_member(&args.name).await?;
        return emit_field(args.common.output, "plan", &plan);
    }
    cluster.snapshot(&args.name).await?;
    emit_field(args.common.output, "done", &plan)
}

fn show_outcome(common: &ClusterArgs, outcome: CommitOutcome) -> Result<()> {
    let text = match outcome {
        CommitOutcome::Applied => "done",
        CommitOutcome::Unchanged => "unchanged",
    };
    emit(common.output, &json!({ "done": text }), || text.to_owned())
}

async fn flag(args: &FlagArgs) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    if let Some(name) = args.name.as_ref().filter(|_| args.unset || args.value.is_some()) {
        // A misspelled flag that is already set can be cleared without the option.
        let is_accepted = args.allow_unknown
            || coordination::flags::is_known(name)
            || (args.unset && cluster.flags().await?.values.contains_key(name));
        anyhow::ensure!(
            is_accepted,
            "Watchfire has no flag {name}; use one of {}, or pass --allow-unknown for your own",
            coordination::flags::SETTINGS.join(", ")
        );
        show_outcome(&args.common, cluster.set_flag(name, args.value.as_deref()).await?)?;
        return Ok(ExitCode::SUCCESS);
    }

    let admin::FlagSnapshot { applied, values: mut flags } =
        if args.local { cluster.local_flags().await? } else { cluster.flags().await? };
    if let Some(name) = &args.name {
        flags.retain(|flag, _| flag == name);
    }
    if args.common.output == Output::Json {
        print_json(&json!({ "applied": applied, "flags": flags }))?;
    } else {
        for (name, value) in &flags {
            println!("{name} = {value}");
        }
    }

    // An unset flag gives a failure exit code, as is usual in shells.
    Ok(exit::success_if(args.name.is_none() || !flags.is_empty()))
}
