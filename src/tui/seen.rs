//! A point-in-time snapshot of the cluster state that the console displays.

use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{Answers, Cluster, Error, Findings, RegionStatus, Rollouts};
use api::adapters::audit::Line;
use node::bootstrap::{NodeStatus, Query};
use pipeline::findings::view::status;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use text::time;
use threat::{Incident, ThreatId, Timestamp};

/// Maximum number of audit entries shown.
const ENTRIES: usize = 200;

/// All data on the console's pages at one point in time.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Seen {
    /// The formatted time of the snapshot.
    pub at: String,
    pub nodes: Vec<Node>,
    pub regions: Vec<Region>,
    /// Open incidents, most severe first.
    pub incidents: Vec<Incident>,
    /// The status of each finding that has been triaged.
    pub handled: BTreeMap<ThreatId, String>,
    /// The actors of each node.
    pub actors: Vec<NodeActors>,
    pub bundles: Vec<Bundle>,
    /// The latest audit entries, newest first.
    pub audit: Vec<Line>,
    /// An error message for each part that could not be fetched.
    pub missing: Vec<String>,
}

/// The status of a node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Node {
    pub name: String,
    pub region: String,
    /// The Raft role, such as `leader`. Empty if the node is unreachable.
    pub role: String,
    pub votes: bool,
    pub serving: bool,
    pub durable: bool,
    pub applied: u64,
    /// Health warnings, or the reason that the node is unreachable.
    pub troubles: Vec<String>,
}

/// The status of a region.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Region {
    pub name: String,
    pub nodes: usize,
    pub home: usize,
    pub owned: usize,
    /// Number of workloads without an active owner.
    pub unserved: usize,
    pub order: Option<String>,
}

/// The rollout status of a model bundle.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bundle {
    pub version: u64,
    pub stage: String,
    /// Number of nodes that use the bundle.
    pub used_by: usize,
    /// The evidence recorded for the latest rollout step.
    pub last: String,
}

impl Seen {
    /// Creates an empty snapshot for a cluster that could not be reached.
    pub fn nothing(now: Timestamp, why: &Error) -> Self {
        Self { at: time(now), missing: vec![why.to_string()], ..Self::default() }
    }

    /// Fetches all parts of the snapshot concurrently.
    pub async fn look(findings: &Findings, cluster: &Cluster, now: Timestamp) -> Self {
        let open = Query { open: true, ..Query::default() };
        let (nodes, health, regions, actors, bundles, audit, incidents, threats) = tokio::join!(
            cluster.statuses(),
            cluster.health(),
            regions(cluster),
            cluster.actors(None, false),
            cluster.rollouts(),
            cluster.audit(0),
            findings.incidents(),
            findings.threats(open),
        );
        let mut missing = Vec::new();
        let health = health.unwrap_or_default();
        let nodes = nodes.map(|all| all.into_iter().map(|one| node(one, &health)).collect());
        let handled = threats.map(|list| {
            let handled = list.records.iter().filter(|one| one.handling().is_some());
            handled.map(|one| (one.id, status(one.status()).to_owned())).collect()
        });
        let audit = audit.map(|(_, entries)| {
            let latest = entries.iter().rev().take(ENTRIES);
            latest.map(|(number, entry, link)| Line::of(*number, entry, link)).collect()
        });
        Self {
            at: time(now),
            nodes: known("nodes", nodes, &mut missing),
            regions: known("regions", regions, &mut missing),
            incidents: known("incidents", incidents, &mut missing).0,
            handled: known("threats", handled, &mut missing),
            actors: known("actors", actors, &mut missing),
            bundles: known("bundles", bundles.map(|all| used(&all)), &mut missing),
            audit: known("audit log", audit, &mut missing),
            missing,
        }
    }
}

/// Unwraps `result`, or records the error in `missing` and returns the default.
fn known<T: Default>(what: &str, heard: Result<T, Error>, missing: &mut Vec<String>) -> T {
    heard.unwrap_or_else(|why| {
        missing.push(format!("{what}: {why}"));
        T::default()
    })
}

fn node((name, said): (String, Result<NodeStatus, Error>), health: &Answers<HealthView>) -> Node {
    let warned = health.get(&name).and_then(|health| health.as_ref().ok());
    match said {
        Ok(it) => Node {
            name,
            region: it.region,
            votes: it.voters.contains(&it.id),
            role: it.role,
            serving: it.serving,
            durable: it.durable,
            applied: it.applied,
            troubles: warned.map_or_else(Vec::new, |health| health.warnings.clone()),
        },
        Err(why) => {
            let troubles = vec![format!("does not answer: {why}")];
            Node { name, troubles, ..Node::default() }
        }
    }
}

async fn regions(cluster: &Cluster) -> Result<Vec<Region>, Error> {
    let all = cluster.regions().await?.regions.into_iter();
    let region = |(name, it): (String, RegionStatus)| Region {
        name,
        nodes: it.nodes.len(),
        home: it.home,
        owned: it.owned,
        unserved: it.unserved.len(),
        order: it.order.map(|order| order.to_string()),
    };
    Ok(all.map(region).collect())
}

fn used(all: &Rollouts) -> Vec<Bundle> {
    let uses = |version| {
        let nodes = all.nodes.values().flatten();
        nodes.filter(|node| node.uses == Some(version)).count()
    };
    let bundles = all.known.bundles.iter();
    bundles
        .map(|(version, it)| Bundle {
            version: *version,
            stage: it.stage.clone(),
            used_by: uses(*version),
            last: it.steps.last().map_or_else(String::new, |(_, why)| why.clone()),
        })
        .collect()
}
