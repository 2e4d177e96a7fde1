//! `watchfire cluster status`: shows each member's health.
//!
//! A healthy member is *serving*, which means that it applies the control log, and *durable*, which
//! means that it is in contact with a quorum. It also has no *stall*: events that wait without
//! verdicts.

use crate::exit;
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, Output, print_json};
use actor_admin::message::HealthView;
use admin::{MemberStatus, NodeResults};
use anyhow::Result;
use bootstrap::NodeStatus;
use clap::Args;
use formatting::plural;
use node_health::stalls::Stall;
use serde_json::json;
use std::collections::BTreeMap;
use std::process::ExitCode;

pub const AFTER_HELP: &str = "\
Exit codes: 0 healthy, 1 a node is unreachable, not serving or not durable, or its analysis has
stalled, 5 a node's warnings could not be read.";

/// The arguments of `cluster status`.
#[derive(Args)]
pub struct StatusArgs {
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

/// The answers of the members, by name. One that gave none is missing from a map.
struct Answers {
    statuses: NodeResults<MemberStatus>,
    health: BTreeMap<String, HealthView>,
    /// `None` for a member that cannot tell.
    stalls: BTreeMap<String, Option<Vec<Stall>>>,
    records_without_copy: BTreeMap<String, u64>,
}

/// Returns the answers that have arrived. Without any, `statuses` shows the reason.
fn received<T>(results: Result<NodeResults<T>, admin::Error>) -> BTreeMap<String, T> {
    let all = results.into_iter().flatten();
    all.filter_map(|(name, answer)| Some((name, answer.ok()?))).collect()
}

pub async fn run(args: &StatusArgs) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    let (statuses, health, stalls, uncopied) = tokio::join!(
        cluster.member_statuses(),
        cluster.health(),
        cluster.stalls(),
        cluster.records_without_copy()
    );
    let answers = Answers {
        statuses: statuses?,
        health: received(health),
        stalls: received(stalls),
        records_without_copy: received(uncopied),
    };

    let is_healthy = answers.is_healthy();
    let unread = answers.unread_members();
    if args.common.output == Output::Json {
        print_json(&answers.to_json())?;
    } else {
        answers.print();
    }

    if !is_healthy {
        return Ok(exit::FAILED.into());
    }
    if !unread.is_empty() {
        eprintln!("watchfire: cannot read the warnings of {}", formatting::list(&unread));
    }
    Ok(args.incomplete.exit_code(unread.is_empty()))
}

impl Answers {
    fn all_stalls(&self) -> impl Iterator<Item = (&String, &Stall)> {
        let by_node = self.stalls.iter();
        by_node.flat_map(|(name, stalls)| stalls.iter().flatten().map(move |stall| (name, stall)))
    }

    fn is_healthy(&self) -> bool {
        let is_available = |member: &MemberStatus| member.status.serving && member.status.durable;
        self.statuses.values().all(|result| result.as_ref().is_ok_and(is_available))
            && self.all_stalls().next().is_none()
    }

    /// Returns the members that could have reported their stalls and warnings, but have not.
    fn unread_members(&self) -> Vec<String> {
        let is_unread = |name: &&String| match self.stalls.get(*name) {
            Some(stalls) => stalls.is_some() && !self.health.contains_key(*name),
            None => true,
        };
        self.statuses.keys().filter(is_unread).cloned().collect()
    }

    fn to_json(&self) -> serde_json::Value {
        let member = |(name, result): (&String, &Result<MemberStatus, admin::Error>)| {
            let mut value = match result {
                Ok(status) => json!(status),
                Err(error) => json!({ "name": name, "unreachable": format!("{error}") }),
            };
            let view = self.health.get(name);
            let remaining = view.and_then(|view| view.certificate_secs);
            value["certificate_days_left"] = json!(remaining.map(days));
            value["archive_records_without_copy"] = json!(self.records_without_copy.get(name));
            value["warnings"] = json!(view.map(|view| &view.warnings));
            value["stalls"] = json!(self.stalls.get(name));
            (name.clone(), value)
        };
        self.statuses.iter().map(member).collect()
    }

    fn print(self) {
        let releases = release_table(&self.statuses);
        let degraded: Vec<String> = self
            .all_stalls()
            .filter(|(_, stall)| stall.has_waiting_sites())
            .map(|(node, stall)| format!("DEGRADED: {} {}", stall.impact(), stall.place(node)))
            .collect();
        let statuses: NodeResults<NodeStatus> = self
            .statuses
            .into_iter()
            .map(|(name, result)| (name, result.map(|member| member.status)))
            .collect();

        super::print(&statuses);
        println!("\n{releases}");
        println!("\n{:12} archived records without a second copy", "node");
        for name in statuses.keys() {
            let count = self.records_without_copy.get(name).copied();
            println!("{name:12} {}", count.map_or("-".into(), formatting::number));
        }
        print_health(statuses.keys(), &self.health);
        if !degraded.is_empty() {
            println!("\n{}", degraded.join("\n"));
        }
    }
}

/// Returns a table of the members' releases, with advice for those that need an upgrade.
fn release_table(statuses: &NodeResults<MemberStatus>) -> String {
    let newest = statuses.values().flatten().filter_map(|member| member.feature_level).max();
    let mut lines = vec![format!("{:12} {:8} feature level", "node", "release")];
    for member in statuses.values().flatten() {
        let name = &member.status.name;
        let release = member.release.as_deref().unwrap_or("-");
        let level = member.feature_level.map_or("-".into(), |level| level.to_string());
        let is_older = member.feature_level.is_some() && member.feature_level < newest;
        let advice = match (member.status.serving, is_older) {
            (true, false) => "",
            (true, true) => "  upgrade required for newer features",
            (false, true) => "  not applying the control log: upgrade this node",
            (false, false) => {
                "  not applying the control log: check its link to the leader, and its log"
            }
        };
        lines.push(format!("{name:12} {release:8} {level}{advice}"));
    }
    lines.join("\n")
}

const fn days(seconds: u64) -> u64 {
    seconds / (24 * 3_600)
}

fn print_health<'a>(
    names: impl Iterator<Item = &'a String>,
    health: &BTreeMap<String, HealthView>,
) {
    println!("\n{:12} {:>11}  warnings", "node", "certificate");
    for name in names {
        let view = health.get(name);
        let remaining = view.and_then(|view| view.certificate_secs);
        let remaining = remaining
            .map_or_else(|| "-".into(), |remaining| plural(days(remaining), "day", "days"));
        // Further warnings go on their own lines, indented past the first two columns.
        let warnings = view.map_or("-".into(), |view| match &view.warnings[..] {
            [] => "none".into(),
            some => some.join(&format!("\n{:26}", "")),
        });
        println!("{name:12} {remaining:>11}  {warnings}");
    }
}
