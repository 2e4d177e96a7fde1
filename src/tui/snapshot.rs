//! A point-in-time snapshot of the cluster state that the console displays.

use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{ClusterClient, Error, FindingSource, NodeResults, RegionStatus, Rollouts};
use domain::{FindingId, Incident, Timestamp};
use node::bootstrap::{FindingQuery, NodeStatus};
use pipeline::findings::view::status_name;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use text::time;

/// Maximum number of audit entries shown.
const MAX_AUDIT_ENTRIES: usize = 200;

/// All data on the console's pages at one point in time.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Snapshot {
    pub at: String,
    pub nodes: Vec<NodeSummary>,
    pub regions: Vec<RegionSummary>,
    /// Open incidents, most severe first.
    pub incidents: Vec<Incident>,
    /// The status of each finding that has been triaged.
    pub handled: BTreeMap<FindingId, String>,
    pub actors: Vec<NodeActors>,
    pub bundles: Vec<BundleSummary>,
    /// The latest audit entries, newest first.
    pub audit: Vec<admin::NumberedAuditEntry>,
    /// An error message for each part that could not be fetched.
    pub missing: Vec<String>,
}

/// The status of a node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct NodeSummary {
    pub name: String,
    pub region: String,
    /// The Raft role, such as `leader`. Empty if the node is unreachable.
    pub role: String,
    pub votes: bool,
    pub serving: bool,
    pub durable: bool,
    pub applied: u64,
    /// Health warnings, or the reason that the node is unreachable.
    #[serde(rename = "troubles")]
    pub problems: Vec<String>,
}

/// The status of a region.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RegionSummary {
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
pub struct BundleSummary {
    pub version: u64,
    pub stage: String,
    /// Number of nodes that use the bundle.
    pub used_by: usize,
    /// The evidence recorded for the latest rollout step.
    pub last: String,
}

impl Snapshot {
    /// Creates an empty snapshot for a cluster that could not be reached.
    pub fn unreachable(now: Timestamp, error: &Error) -> Self {
        Self { at: time(now), missing: vec![error.to_string()], ..Self::default() }
    }

    /// Fetches all parts of the snapshot concurrently.
    pub async fn fetch(findings: &FindingSource, cluster: &ClusterClient, now: Timestamp) -> Self {
        let open = FindingQuery { open: true, ..FindingQuery::default() };
        let (nodes, health, regions, actors, bundles, audit, incidents, findings) = tokio::join!(
            cluster.statuses(),
            cluster.health(),
            regions(cluster),
            cluster.actors(None, false),
            cluster.rollouts(),
            cluster.audit(0),
            findings.incidents(),
            findings.list(open),
        );
        let mut missing = Vec::new();
        let health = health.unwrap_or_default();
        let nodes = nodes.map(|all| all.into_iter().map(|one| node(one, &health)).collect());
        let handled = findings.map(|list| {
            let handled = list.records.iter().filter(|one| one.triage().is_some());
            handled.map(|one| (one.id, status_name(one.status()).to_owned())).collect()
        });
        let audit = audit.map(|(_, all)| all.into_iter().rev().take(MAX_AUDIT_ENTRIES).collect());
        let bundles = bundles.map(|all| bundle_summaries(&all));
        Self {
            at: time(now),
            nodes: unwrap_or_record("nodes", nodes, &mut missing),
            regions: unwrap_or_record("regions", regions, &mut missing),
            incidents: unwrap_or_record("incidents", incidents, &mut missing),
            handled: unwrap_or_record("findings", handled, &mut missing),
            actors: unwrap_or_record("actors", actors, &mut missing),
            bundles: unwrap_or_record("bundles", bundles, &mut missing),
            audit: unwrap_or_record("audit log", audit, &mut missing),
            missing,
        }
    }
}

/// Unwraps `result`, or records the error in `missing` and returns the default.
fn unwrap_or_record<T: Default>(
    part: &str,
    result: Result<T, Error>,
    missing: &mut Vec<String>,
) -> T {
    result.unwrap_or_else(|error| {
        missing.push(format!("{part}: {error}"));
        T::default()
    })
}

fn node(
    (name, result): (String, Result<NodeStatus, Error>),
    health: &NodeResults<HealthView>,
) -> NodeSummary {
    let node_health = health.get(&name).and_then(|health| health.as_ref().ok());
    match result {
        Ok(it) => NodeSummary {
            name,
            region: it.region,
            votes: it.voters.contains(&it.id),
            role: it.role,
            serving: it.serving,
            durable: it.durable,
            applied: it.applied,
            problems: node_health.map_or_else(Vec::new, |health| health.warnings.clone()),
        },
        Err(error) => {
            let problems = vec![format!("unreachable: {error}")];
            NodeSummary { name, problems, ..NodeSummary::default() }
        }
    }
}

async fn regions(cluster: &ClusterClient) -> Result<Vec<RegionSummary>, Error> {
    let all = cluster.regions().await?.regions.into_iter();
    let region = |(name, it): (String, RegionStatus)| RegionSummary {
        name,
        nodes: it.nodes.len(),
        home: it.home,
        owned: it.owned,
        unserved: it.unserved.len(),
        order: it.order.map(|order| order.to_string()),
    };
    Ok(all.map(region).collect())
}

fn bundle_summaries(all: &Rollouts) -> Vec<BundleSummary> {
    let uses = |version| {
        let nodes = all.nodes.values().flatten();
        nodes.filter(|node| node.uses == Some(version)).count()
    };
    let bundles = all.latest.bundles.iter();
    bundles
        .map(|(version, it)| BundleSummary {
            version: *version,
            stage: it.stage.clone(),
            used_by: uses(*version),
            last: it.steps.last().map_or_else(String::new, |(_, evidence)| evidence.clone()),
        })
        .collect()
}
