//! A point-in-time snapshot of the cluster state that the console displays.

use actor_admin::message::{HealthView, NodeActors};
use admin::{
    ActorDetail, ClusterClient, Error, FindingSource, NodeResults, RegionStatus, Rollouts,
};
use bootstrap::NodeStatus;
use domain::{FindingId, Incident, Text, Timestamp};
use formatting::time;
use incidents::{IncidentList, TriageStatus};
use node_health::stalls::Stall;
use response_service::message::RunState;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::task::JoinSet;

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
    /// The triage state of each incident, by ID.
    #[serde(default)]
    pub triage: BTreeMap<Text, IncidentTriage>,
    /// The pending approvals, earliest deadline first.
    #[serde(default)]
    pub approvals: Vec<Approval>,
    /// The status of each triaged finding. Only recordings of release 0.1.0 have it.
    pub handled: BTreeMap<FindingId, String>,
    pub actors: Vec<NodeActors>,
    pub bundles: Vec<BundleSummary>,
    /// The latest audit entries, newest first.
    pub audit: Vec<admin::NumberedAuditEntry>,
    /// An error message for each part that could not be fetched.
    pub missing: Vec<String>,
}

/// The status and the assignees of an incident.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct IncidentTriage {
    pub status: TriageStatus,
    pub assignees: Vec<Text>,
}

/// A question that a playbook run waits on.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Approval {
    pub run: String,
    pub playbook: String,
    pub entity: String,
    pub question: String,
    /// The actions that approval would trigger.
    pub plan: Vec<String>,
    pub deadline: String,
}

/// The status of a node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct NodeSummary {
    pub name: String,
    pub region: String,
    /// The Raft role, such as `leader`. Empty if the node is unreachable.
    pub role: String,
    pub votes: bool,
    /// Whether the node is applying the control log.
    pub serving: bool,
    /// Whether the node is in contact with a quorum.
    pub durable: bool,
    /// Whether a site's events wait on the node without verdicts.
    #[serde(default)]
    pub is_stalled: bool,
    /// The index of the last control log entry that the node has applied.
    pub applied: u64,
    /// Health warnings, or the reason that the node is unreachable.
    #[serde(rename = "troubles")]
    pub problems: Vec<String>,
}

impl NodeSummary {
    pub const fn is_unreachable(&self) -> bool {
        self.role.is_empty()
    }
}

/// The status of a region.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RegionSummary {
    pub name: String,
    pub nodes: usize,
    /// Number of workloads whose home is this region.
    pub home: usize,
    /// Number of workloads that the region's nodes own.
    pub owned: usize,
    /// Number of workloads without an active owner.
    pub unserved: usize,
    /// The operator's directive, if any: a drain, failover or isolation.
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

    /// Returns an incident's triage state. Recordings of release 0.1.0 lack it, so there the status
    /// is derived from the incident's findings.
    pub fn triage_of(&self, incident: &Incident) -> IncidentTriage {
        self.triage.get(&incident.id).cloned().unwrap_or_else(|| {
            let mut all = incident.findings.iter().filter_map(|id| self.handled.get(id));
            let is_started = all.any(|status| status != "open");
            let status = if is_started { TriageStatus::InProgress } else { TriageStatus::Open };
            IncidentTriage { status, assignees: Vec::new() }
        })
    }

    /// Fetches all parts of the snapshot concurrently. `known` holds the latest list of incidents,
    /// which is transferred again only if it has changed.
    pub async fn fetch(
        findings: &FindingSource,
        cluster: &ClusterClient,
        known: &mut Option<Arc<IncidentList>>,
        now: Timestamp,
    ) -> Self {
        let (nodes, health, regions, actors, bundles, audit, incidents, approvals) = tokio::join!(
            cluster.statuses(),
            async { tokio::join!(cluster.health(), cluster.stalls()) },
            regions(cluster),
            cluster.actors(None, ActorDetail::Status),
            cluster.rollouts(),
            // Entries are numbered from 1, so those after 0 are all that the cluster retains.
            cluster.audit(0),
            findings.incident_list(known.as_ref()),
            approvals(cluster),
        );

        let mut missing = Vec::new();
        let (health, stalls) = health;
        let health = health.unwrap_or_default();
        let stalls = stalls.unwrap_or_default();
        let summarize = |(name, status)| node(name, status, &health, &stalls);
        let nodes = nodes.map(|all| all.into_iter().map(summarize).collect());
        *known = incidents.as_ref().ok().cloned();
        let list = unwrap_or_record("incidents", incidents, &mut missing);
        let triage = list.open().map(|incident| {
            let triage =
                IncidentTriage { status: incident.status, assignees: incident.assignees.clone() };
            (incident.id.into(), triage)
        });
        let audit =
            audit.map(|page| page.entries.into_iter().rev().take(MAX_AUDIT_ENTRIES).collect());
        let bundles = bundles.map(|all| bundle_summaries(&all));

        Self {
            at: time(now),
            nodes: unwrap_or_record("nodes", nodes, &mut missing),
            regions: unwrap_or_record("regions", regions, &mut missing),
            incidents: list.open().map(|incident| incident.summary.clone()).collect(),
            triage: triage.collect(),
            approvals: unwrap_or_record("approvals", approvals, &mut missing),
            handled: BTreeMap::new(),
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
    name: String,
    result: Result<NodeStatus, Error>,
    health: &NodeResults<HealthView>,
    stalls: &NodeResults<Option<Vec<Stall>>>,
) -> NodeSummary {
    let stalls = stalls.get(&name).and_then(|stalls| stalls.as_ref().ok()?.as_ref());
    let node_health = health.get(&name).and_then(|health| health.as_ref().ok());
    match result {
        Ok(status) => NodeSummary {
            name,
            region: status.region,
            votes: status.voters.contains(&status.id),
            role: status.role.into(),
            serving: status.serving,
            durable: status.durable,
            is_stalled: stalls.is_some_and(|stalls| stalls.iter().any(Stall::has_waiting_sites)),
            applied: status.applied,
            problems: node_health.map_or_else(Vec::new, |health| health.warnings.clone()),
        },
        Err(error) => {
            let problems = vec![format!("unreachable: {error}")];
            NodeSummary { name, problems, ..NodeSummary::default() }
        }
    }
}

async fn approvals(cluster: &ClusterClient) -> Result<Vec<Approval>, Error> {
    let mut requests = JoinSet::new();
    for run in cluster.runs().await?.into_iter().filter(|run| run.status == RunState::Waiting) {
        let cluster = cluster.clone();
        requests.spawn(async move { cluster.get_run(&run.id).await });
    }

    let mut all = Vec::new();
    for run in requests.join_all().await {
        let run = run?;
        all.extend(run.questions.into_iter().map(|question| Approval {
            run: run.summary.id.clone(),
            playbook: run.summary.playbook.clone(),
            entity: run.summary.entity.clone(),
            question: question.text,
            plan: question.plan,
            deadline: question.deadline,
        }));
    }
    all.sort_by(|a, b| (&a.deadline, &a.run).cmp(&(&b.deadline, &b.run)));
    Ok(all)
}

async fn regions(cluster: &ClusterClient) -> Result<Vec<RegionSummary>, Error> {
    let all = cluster.regions().await?.regions.into_iter();
    let region = |(name, status): (String, RegionStatus)| RegionSummary {
        name,
        nodes: status.nodes.len(),
        home: status.home,
        owned: status.owned,
        unserved: status.unserved.len(),
        order: status.order.map(|order| order.to_string()),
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
        .map(|(version, bundle)| BundleSummary {
            version: *version,
            stage: bundle.stage.to_string(),
            used_by: uses(*version),
            last: bundle.steps.last().map_or_else(String::new, |(_, evidence)| evidence.clone()),
        })
        .collect()
}
