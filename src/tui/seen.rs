//! A cluster at one moment, as far as the console shows it.

use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{Answers, Cluster, Error, Findings, RegionStatus, Rollouts};
use api::adapters::audit::Line;
use node::bootstrap::{NodeStatus, Query};
use pipeline::findings::view::status;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use text::time;
use threat::{Incident, ThreatId, Timestamp};

/// Entries of the audit log that are shown.
const ENTRIES: usize = 200;

/// Everything that is shown.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Seen {
    /// When it was.
    pub at: String,
    /// The nodes.
    pub nodes: Vec<Node>,
    /// The regions.
    pub regions: Vec<Region>,
    /// Open incidents, the most severe first.
    pub incidents: Vec<Incident>,
    /// Where the work on threats stands that somebody has looked at, in words.
    pub handled: BTreeMap<ThreatId, String>,
    /// Actors by node.
    pub actors: Vec<NodeActors>,
    /// Bundles of models.
    pub bundles: Vec<Bundle>,
    /// The latest of the audit log, the newest first.
    pub audit: Vec<Line>,
    /// What could not be seen, and why.
    pub missing: Vec<String>,
}

/// A node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Node {
    pub name: String,
    pub region: String,
    /// `leader` and so on; nothing from one that does not answer.
    pub role: String,
    pub votes: bool,
    pub serving: bool,
    pub durable: bool,
    pub applied: u64,
    /// Why it does not answer, or what will hurt it.
    pub troubles: Vec<String>,
}

/// A region.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Region {
    pub name: String,
    pub nodes: usize,
    pub home: usize,
    pub owned: usize,
    /// Workloads that nobody acts for.
    pub unserved: usize,
    pub order: Option<String>,
}

/// A bundle of models.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bundle {
    pub version: u64,
    pub stage: String,
    /// Nodes that use it.
    pub used_by: usize,
    /// Its last step, with the evidence.
    pub last: String,
}

impl Seen {
    /// No cluster, for this reason.
    pub fn nothing(now: Timestamp, why: &Error) -> Self {
        Self { at: time(now), missing: vec![why.to_string()], ..Self::default() }
    }

    /// Looks at everything at once.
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

/// What was heard; else it is noted as missing.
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
