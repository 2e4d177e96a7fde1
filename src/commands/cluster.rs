//! `watchfire cluster`: shows a cluster's health and manages its members and flags.

use crate::prompt::{Common, Output, print_json, say, say_one};
use admin::actor_admin::message::HealthView;
use admin::{Answers, MemberStatus, MembershipChange, Outcome};
use anyhow::Result;
use clap::{Args, Subcommand};
use node::bootstrap::NodeStatus;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;

mod bar;

const AFTER: &str = "\
The file of --cluster has the addresses of some nodes and the operator's certificate; `watchfire up`
writes one:
  nodes = [\"eu-1.example.net:7800\", \"us-1.example.net:7800\"]
  [tls]
  authorities = \"ca.pem\"
  certificate = \"me.pem\"
  key = \"me.key\"

Exit codes: 0 done, 1 failed, or a node is unreachable or unhealthy.";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Cluster {
    /// Show each member's health: serving, durability, role, log position, release and warnings
    Status(Common),
    /// List the members of the cluster
    Members(Common),
    /// Promote a learner to a voter
    Promote(Change),
    /// Demote a voter to a learner, which replicates the control log but does not vote
    Demote(Change),
    /// Remove a member permanently, after its workloads have moved to other nodes
    Remove(Remove),
    /// Add a name to the certificate deny list, or show the list
    #[command(after_help = bar::AFTER)]
    Bar(bar::Bar),
    /// Remove a name from the certificate deny list
    Unbar(bar::Unbar),
    /// Show, set or clear cluster-wide flags
    #[command(after_help = FLAGS)]
    Flag(Flag),
    /// Make a member snapshot and compact its control log now
    Snapshot(Change),
}

const FLAGS: &str = "\
Reads are linearizable: the leader confirms with a majority that it still leads. With --local any
node answers at once with its own, possibly older state.

Examples:
  watchfire cluster flag                        all flags
  watchfire cluster flag maintenance eu         set one; committed when the command returns
  watchfire cluster flag maintenance --unset    clear it";

#[derive(Args)]
pub struct Flag {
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
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Remove {
    #[command(flatten)]
    change: Change,
    /// Deny its certificate first, with immediate effect; undo with `cluster unbar NAME`
    #[arg(long)]
    bar: bool,
}

#[derive(Args)]
pub struct Change {
    /// Name of the member
    name: String,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

pub fn run(what: &Cluster) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Cluster::Status(common) => status(common).await,
            Cluster::Members(common) => members(common).await,
            Cluster::Promote(it) => change(it, MembershipChange::Promote).await,
            Cluster::Demote(it) => change(it, MembershipChange::Demote).await,
            Cluster::Remove(Remove { change: it, bar }) => {
                change(it, MembershipChange::Remove { bar: *bar }).await
            }
            Cluster::Bar(it) => bar::bar(it).await,
            Cluster::Unbar(it) => bar::unbar(it).await,
            Cluster::Flag(it) => flag(it).await,
            Cluster::Snapshot(it) => snapshot(it).await,
        }
    })
}

async fn status(common: &Common) -> Result<ExitCode> {
    let cluster = common.open()?;
    let (answers, health) = tokio::join!(cluster.member_statuses(), cluster.health());
    let (answers, health) = (answers?, health.unwrap_or_default());
    let known = |(name, told): (String, Result<HealthView, _>)| Some((name, told.ok()?));
    let health: BTreeMap<String, HealthView> = health.into_iter().filter_map(known).collect();
    let is_healthy = |member: &MemberStatus| member.status.serving && member.status.durable;
    let all = answers.values().all(|said| said.as_ref().is_ok_and(is_healthy));
    if common.output == Output::Json {
        let value = |(name, said): (&String, &Result<MemberStatus, _>)| {
            let mut value = match said {
                Ok(status) => json!(status),
                Err(why) => json!({ "name": name, "unreachable": format!("{why}") }),
            };
            let told = health.get(name);
            let left = told.and_then(|told| told.certificate_secs);
            value["certificate_days_left"] = json!(left.map(days));
            value["warnings"] = json!(told.map(|told| &told.warnings));
            (name.clone(), value)
        };
        print_json(&answers.iter().map(value).collect())?;
    } else {
        let releases = release_table(&answers);
        let own = |(name, said): (String, Result<MemberStatus, _>)| (name, said.map(|m| m.status));
        let answers: Answers<NodeStatus> = answers.into_iter().map(own).collect();
        print(&answers);
        println!("\n{releases}");
        print_health(answers.keys(), &health);
    }
    Ok(if all { ExitCode::SUCCESS } else { ExitCode::from(crate::exit::FAILED) })
}

/// Prints one line per member.
pub fn print(answers: &Answers<NodeStatus>) {
    let light = |on: bool| if on { "yes" } else { "NO" };
    println!(
        "{:12} {:8} {:>4} {:9} {:6} {:8} {:8} {:>8} {:>6}  address",
        "node", "region", "id", "role", "votes", "serving", "durable", "applied", "term"
    );
    for (name, said) in answers {
        match said {
            Ok(s) => println!(
                "{:12} {:8} {:>4} {:9} {:6} {:8} {:8} {:>8} {:>6}  {}",
                name,
                s.region,
                s.id,
                s.role,
                if s.voters.contains(&s.id) { "yes" } else { "no" },
                light(s.serving),
                light(s.durable),
                s.applied,
                s.term,
                s.address
            ),
            Err(reason) => println!("{name:12} unreachable: {reason}"),
        }
    }
    let digests: BTreeSet<(u64, &str)> = answers
        .values()
        .flatten()
        .filter_map(|s| Some((s.applied, s.digest.as_deref()?)))
        .collect();
    let applied: BTreeSet<u64> = digests.iter().map(|d| d.0).collect();
    if digests.len() > applied.len() {
        println!("THE CONTROL LOG DIFFERS between nodes at the same index: please report this");
    }
}

/// Returns a table of the members' releases, with advice for those that need an upgrade.
fn release_table(answers: &Answers<MemberStatus>) -> String {
    let newest = answers.values().flatten().filter_map(|member| member.feature_level).max();
    let mut lines = vec![format!("{:12} {:8} feature level", "node", "release")];
    for member in answers.values().flatten() {
        let (name, release) = (&member.status.name, member.release.as_deref().unwrap_or("-"));
        let level = member.feature_level.map_or("-".into(), |level| level.to_string());
        let is_older = member.feature_level.is_some() && member.feature_level < newest;
        let advice = match (member.status.serving, is_older) {
            (true, false) => "",
            (true, true) => "  newer features wait for its upgrade",
            (false, true) => "  does not apply the control log: upgrade it",
            (false, false) => "  does not apply the control log: see its own log",
        };
        lines.push(format!("{name:12} {release:8} {level}{advice}"));
    }
    lines.join("\n")
}

const fn days(seconds: u64) -> u64 {
    seconds / (24 * 3_600)
}

/// Prints each member's remaining certificate validity and its warnings.
fn print_health<'a>(
    names: impl Iterator<Item = &'a String>,
    health: &BTreeMap<String, HealthView>,
) {
    println!("\n{:12} {:>11}  warnings", "node", "certificate");
    for name in names {
        let told = health.get(name);
        let left = told.and_then(|told| told.certificate_secs);
        let left = left.map_or_else(|| "-".into(), |left| format!("{} days", days(left)));
        let warnings = told.map_or("-".into(), |told| match &told.warnings[..] {
            [] => "none".into(),
            some => some.join(&format!("\n{:26}", "")),
        });
        println!("{name:12} {left:>11}  {warnings}");
    }
}

async fn members(common: &Common) -> Result<ExitCode> {
    let (_, s) = common.open()?.first().await?;
    if common.output == Output::Json {
        print_json(&json!(s.members))?;
        return Ok(ExitCode::SUCCESS);
    }
    for (id, m) in &s.members {
        let votes = if s.voters.contains(id) { "votes" } else { "learns" };
        let admitted = if m.admitted { "" } else { ", not admitted yet" };
        println!("{:12} {:8} {id:>4} {votes:7} {}{admitted}", m.name, m.region, m.address);
    }
    println!("as seen by {}, applied up to index {}", s.name, s.applied);
    Ok(ExitCode::SUCCESS)
}

async fn change(it: &Change, change: MembershipChange) -> Result<ExitCode> {
    let cluster = it.common.open()?;
    if it.plan {
        let plan = cluster.plan_membership(&it.name, change).await?;
        say_one(it.common.output, "plan", &plan.to_string())?;
    } else {
        let done = cluster.change_membership(&it.name, change).await?;
        say_one(it.common.output, "done", &done.to_string())?;
    }
    Ok(ExitCode::SUCCESS)
}

async fn snapshot(it: &Change) -> Result<ExitCode> {
    let cluster = it.common.open()?;
    let plan = format!("{} takes a snapshot and compacts its log", it.name);
    if it.plan {
        cluster.has_member(&it.name).await?;
        say_one(it.common.output, "plan", &plan)?;
    } else {
        cluster.snapshot(&it.name).await?;
        say_one(it.common.output, "done", &plan)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints the outcome of a change.
fn show_outcome(common: &Common, outcome: Outcome) -> Result<ExitCode> {
    let text = match outcome {
        Outcome::Applied => "done",
        Outcome::Unchanged => "unchanged",
    };
    say(common.output, &json!({ "done": text }), || text.to_owned())?;
    Ok(ExitCode::SUCCESS)
}

async fn flag(it: &Flag) -> Result<ExitCode> {
    let cluster = it.common.open()?;
    if let Some(name) = it.name.as_ref().filter(|_| it.unset || it.value.is_some()) {
        return show_outcome(&it.common, cluster.set_flag(name, it.value.as_deref()).await?);
    }
    let (applied, mut flags) = cluster.flags(it.local).await?;
    if let Some(name) = &it.name {
        flags.retain(|flag, _| flag == name);
    }
    if it.common.output == Output::Json {
        print_json(&json!({ "applied": applied, "flags": flags }))?;
    } else {
        flags.iter().for_each(|(name, value)| println!("{name} = {value}"));
    }
    // An unset flag gives a failure exit code, as is usual in shells.
    let missing = it.name.is_some() && flags.is_empty();
    Ok(if missing { ExitCode::from(crate::exit::FAILED) } else { ExitCode::SUCCESS })
}
