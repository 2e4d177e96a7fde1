//! `watchfire site`: lists, adds, changes, moves and removes sites.

use crate::commands::region::{show_moved, show_plan, unreachable};
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, Output, emit, print_json};
use admin::{FailoverRegions, NewSite, SiteStatus, SitesStatus};
use anyhow::Result;
use clap::{Args, Subcommand};
use formatting::{number, visible};
use ipnet::IpNet;
use serde_json::json;
use std::fmt::Write as _;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
A site is a set of logs that are analyzed together, on one node of their home region. Each region
has a site of the same name. The site `identity` tracks accounts across all others. A sender selects
another site with its API key, with `send --site`, or with `site` in a node's input.

Examples:
  watchfire site list                                  list sites, and the load of each node
  watchfire site add paris --home eu --failover none   keep the raw events of paris in eu
  watchfire site add lab --parent eu --network 10.2.0.0/16
  watchfire site set eu --failover us,ap               restrict the regions that may take over
  watchfire site set eu --overflow true                let it move there under overload, too
  watchfire site move paris --to eu-2                  move it, and make that region its home

Exit codes: 0 done, 1 failed or a site has no active owner, 5 a move is still pending.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum SiteCommand {
    /// List sites with their owner and load, and the capacity and round-trip times of each node
    List(ClusterArgs),
    /// Add a site, or divide one by network
    Add(AddArgs),
    /// Change the failover regions, the overflow or the networks of a site
    Set(SetArgs),
    /// Move a site to a node, whose region becomes its home
    Move(MoveArgs),
    /// Remove a site and its detection state; its findings remain
    Remove(RemoveArgs),
}

#[derive(Args)]
pub struct AddArgs {
    /// Name of the site
    name: String,
    /// Region in which the site's events are analyzed [default: that of --parent]
    #[arg(long, value_name = "REGION", required_unless_present = "parent")]
    home: Option<String>,
    /// Regions that may take over: any, none, or a comma-separated list [default: that of --parent,
    /// or any]
    #[arg(long, value_name = "REGIONS")]
    failover: Option<FailoverRegions>,
    /// Site to divide: its events in --network go to the new site, and its senders need no change
    #[arg(long, value_name = "SITE", requires = "networks")]
    parent: Option<String>,
    /// Network that the new site takes from --parent, such as 10.2.0.0/16; repeatable
    #[arg(long = "network", value_name = "CIDR", requires = "parent")]
    networks: Vec<IpNet>,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct SetArgs {
    /// Name of the site
    name: String,
    /// Regions that may take over: any, none, or a comma-separated list
    #[arg(long, value_name = "REGIONS", required_unless_present_any = ["networks", "overflow"])]
    failover: Option<FailoverRegions>,
    /// Let the site move to a less loaded failover region when its node is overloaded
    #[arg(long, value_name = "BOOL")]
    overflow: Option<bool>,
    /// Network of a division, replacing the current ones; repeatable
    #[arg(long = "network", value_name = "CIDR")]
    networks: Vec<IpNet>,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct MoveArgs {
    /// Name of the site
    name: String,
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

#[derive(Args)]
pub struct RemoveArgs {
    /// Name of the site
    name: String,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &SiteCommand) -> Result<ExitCode> {
    match command {
        SiteCommand::List(common) => list(common).await,
        SiteCommand::Move(MoveArgs { name, to, plan: true, common, .. }) => {
            show_plan(common.output, &common.open()?.plan_site_move(name, to).await?)
        }
        SiteCommand::Move(MoveArgs { name, to, plan: false, incomplete, common }) => {
            show_moved(common.output, &common.open()?.move_site(name, to).await?, *incomplete)
        }
        SiteCommand::Add(args) => {
            let site = NewSite {
                name: args.name.clone(),
                home: args.home.clone(),
                failover: args.failover.clone(),
                parent: args.parent.clone(),
                networks: args.networks.clone(),
            };
            args.common.open()?.add_site(site).await?;
            confirm(&args.common, "added", &args.name)
        }
        SiteCommand::Set(SetArgs { name, failover, overflow, networks, common }) => {
            let networks = Some(networks.as_slice()).filter(|all| !all.is_empty());
            let cluster = common.open()?;
            cluster.update_site(name, failover.clone(), networks).await?;
            if let Some(is_enabled) = *overflow {
                cluster.set_site_overflow(name, is_enabled).await?;
            }
            confirm(common, "changed", name)
        }
        SiteCommand::Remove(RemoveArgs { name, common }) => {
            common.open()?.remove_site(name).await?;
            confirm(common, "removed", name)
        }
    }
}

fn confirm(common: &ClusterArgs, verb: &str, name: &str) -> Result<ExitCode> {
    emit(common.output, &json!({ verb: name }), || format!("{verb} site {}", visible(name)))?;
    Ok(ExitCode::SUCCESS)
}

async fn list(common: &ClusterArgs) -> Result<ExitCode> {
    let status = common.open()?.sites().await?;
    if common.output == Output::Json {
        print_json(&json!(status))?;
    } else if status.enabled {
        let tables = sites_table(&status)? + &nodes_table(&status)?;
        print!("{tables}{}", unreachable(&status.unreachable));
    } else {
        println!("no sites until every member has started; see `watchfire cluster status`");
    }
    Ok(crate::exit::success_if(status.sites.values().all(|site| site.served)))
}

/// Formats one row per site. `failover` lists the regions that may take it over, and `standby` is
/// the one that receives its checkpoints.
fn sites_table(status: &SitesStatus) -> Result<String> {
    let mut text =
        "site             home       failover     standby    owner        events/s state\n"
            .to_owned();
    for (name, site) in &status.sites {
        let SiteStatus { home, failover, .. } = site;
        let standby = site.standby.as_deref().unwrap_or("none");
        let owner = site.owner.as_deref().unwrap_or("none");
        let name = visible(name);
        let rate = number(site.events_per_second);
        let state = site.state();
        writeln!(
            text,
            "{name:16} {home:10} {failover:12} {standby:10} {owner:12} {rate:>8} {state}"
        )?;

        if let Some(parent) = &site.parent {
            let networks: Vec<String> = site.networks.iter().map(ToString::to_string).collect();
            writeln!(text, "  takes {} from {}", networks.join(", "), visible(parent))?;
        }
        if site.overflow {
            writeln!(text, "  may overflow to its failover regions")?;
        }
        if !site.keys.is_empty() {
            writeln!(text, "  API keys: {}", visible(&site.keys.join(", ")))?;
        }
    }
    Ok(text)
}

/// Formats each node's load. A `~` marks a capacity that is estimated rather than measured.
fn nodes_table(status: &SitesStatus) -> Result<String> {
    let mut text = "\nnode         events/s  capacity  used round trips\n".to_owned();
    for (name, node) in &status.nodes {
        let capacity =
            format!("{}{}", if node.estimated { "~" } else { "" }, number(node.capacity));
        let rate = number(node.events_per_second);
        let used = node.utilization();
        writeln!(text, "{name:12} {rate:>8} {capacity:>9} {used:>4}% {}", node.round_trips())?;
    }
    Ok(text)
}
