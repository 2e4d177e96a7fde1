//! The cluster's side: stores the reports of edge nodes, and serves rules and models to them.
//!
//! A *receipt* answers a report, and includes the manifest if the edge node's is outdated. A
//! finding's *record* is its replicated summary, and its *evidence* the details and examples in
//! this node's store.

use crate::protocol::{EdgeHealth, Manifest, Receipt, Report, ReportedFinding};
use crate::status::{self, EdgeState, EdgeStatus, LastReport, status_flag};
use cluster::member::ControlLogReader;
use cluster::replication::{self, ReplicatedFinding, Replication};
use cluster::topology::ClusterView;
use coordination::control_log::Hash;
use coordination::findings::TriageStatus;
use domain::entity::hash_bytes;
use domain::limits::MAX_FINDING_EXAMPLES;
use domain::{Filings, FindingId, Timestamp};
use host::clock::wall;
use observability::{Metrics, Reporter, gauge};
use platform::task::spawn_blocking;
use std::sync::{Arc, Weak};
use std::time::Duration;
use store::{Commit, Store};

const REPLICATION_TIMEOUT: Duration = Duration::from_secs(3);

/// The seconds between updates of the flag that holds an edge node's health in the control log,
/// while that health stays the same.
const STATUS_INTERVAL_SECS: f64 = 60.0;
/// The seconds between such updates if the health has changed.
const MIN_STATUS_INTERVAL_SECS: f64 = 2.0;

/// The longest text from an edge node's health. Both fit into a flag even if fully escaped.
const MAX_WARNING_BYTES: usize = 300;
const MAX_VERSION_BYTES: usize = 32;

/// A failure to serve an edge node, which then retries.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the node is shutting down")]
    Stopped,
    #[error(transparent)]
    Findings(#[from] replication::Error),
    #[error(transparent)]
    Store(#[from] store::Error),
}

/// Serves the edge nodes of one tenant. The references are weak, because the API holds the hub.
pub struct EdgeHub {
    pub log: ControlLogReader,
    pub view: Arc<dyn ClusterView>,
    pub findings: Weak<Replication>,
    pub store: Weak<Store>,
}

impl EdgeHub {
    /// Stores a report's findings, also on a peer if there is one, and returns the receipt.
    pub async fn accept(&self, edge: &str, report: Report) -> Result<Receipt, Error> {
        let mut refusal = None;
        if !report.findings.is_empty() {
            refusal = self.merge(edge, report.findings).await.err().map(|error| error.to_string());
        }
        self.record_health(edge, report.health, wall());

        let manifest = self.log.read(Manifest::new).ok_or(Error::Stopped)?;
        let is_known = report.known_manifest == Some(manifest.digest());
        Ok(Receipt { refusal, manifest: (!is_known).then_some(manifest) })
    }

    /// Stores the evidence, merges the records into the cluster's findings, and replicates them.
    async fn merge(&self, edge: &str, mut reported: Vec<ReportedFinding>) -> Result<(), Error> {
        let (findings, store) =
            self.findings.upgrade().zip(self.store.upgrade()).ok_or(Error::Stopped)?;
        let Attributed { records, closed } = attribute(edge, &mut reported, &findings);
        let ids: Vec<_> = records.iter().map(|record| record.id).collect();
        // Store the evidence before the records, which may trigger a notification that needs it.
        let writer = Arc::clone(&store);
        let stored = spawn_blocking(move || store_evidence(&writer, reported)).await;
        let (filings, mut added) = stored.map_err(|_| Error::Stopped)??;
        findings.filings().record(filings);
        let merged = findings.merge(records).await;

        // The replica lacks a record that was invalid or was folded into another. Retention follows
        // the replica, so it would never delete the evidence that was just stored for those.
        added.retain(|id| !findings.contains(*id));
        if !added.is_empty() {
            let commit = Commit { remove_findings: added, ..Commit::default() };
            spawn_blocking(move || store.commit(&commit)).await.map_err(|_| Error::Stopped)??;
        }

        match merged {
            // No record lacked room, so the refused ones are invalid. A retry would not help, and
            // would block the findings behind them.
            Err(error @ replication::Error::NotAccepted { no_room: 0, .. }) => {
                tracing::warn!(edge, %error, "an edge node sent invalid findings");
            }
            result => result?,
        }
        for before in closed {
            findings.reopen_if_active(&before).await;
        }

        // Peers apply no quota, so they get only the records that passed this node's.
        let accepted = ids.into_iter().filter_map(|id| findings.get(id)).collect();
        // One peer must confirm the records, unless this is the only node. If all peers are down,
        // the call fails, so that the edge node keeps its copy and reports again.
        let peers: Vec<u64> = self.view.peers().iter().map(|peer| peer.node).collect();
        findings
            .merge_replicated(accepted, &peers, peers.len().min(1), REPLICATION_TIMEOUT)
            .await?;
        Ok(())
    }

    /// Updates the edge node's flag in the background, because reports do not need a quorum.
    fn record_health(&self, edge: &str, health: EdgeHealth, at: Timestamp) {
        let clip = |text: &str, limit| {
            let text = formatting::visible(text);
            text[..text.floor_char_boundary(limit)].to_owned()
        };
        let warning = health.warning.as_deref().map(|warning| clip(warning, MAX_WARNING_BYTES));
        let health =
            EdgeHealth { version: clip(&health.version, MAX_VERSION_BYTES), warning, ..health };

        let flag = status_flag(edge);
        let last = self.log.read(|log| flag.get(log));
        let is_due = last.flatten().is_none_or(|last| {
            let interval =
                if last.health == health { STATUS_INTERVAL_SECS } else { MIN_STATUS_INTERVAL_SECS };
            at.since(last.at).abs() >= interval
        });

        if is_due {
            let command = flag.set(&LastReport { at, health });
            let log = self.log.clone();
            // The next report repeats a failed update.
            platform::task::spawn(async move { drop(log.propose(command).await) });
        }
    }

    /// Returns a document or bundle that the manifest lists, if this node has it.
    pub async fn blob(&self, hash: Hash) -> Result<Option<Vec<u8>>, Error> {
        if self.log.read(|log| Manifest::new(log).lists(&hash)) != Some(true) {
            return Ok(None);
        }
        let store = self.store.upgrade().ok_or(Error::Stopped)?;
        Ok(spawn_blocking(move || store.view()?.blob(hash)).await.map_err(|_| Error::Stopped)??)
    }

    pub fn list(&self) -> Vec<EdgeStatus> {
        let list = self.log.read(|log| status::list(log.access(), log, wall()));
        list.unwrap_or_default()
    }
}

/// The records of a report, ready to be merged.
struct Attributed {
    records: Vec<ReplicatedFinding>,
    /// The closed findings among them as they were before, which new activity may reopen.
    closed: Vec<ReplicatedFinding>,
}

/// Marks the records as reported by `edge`, and drops the details that must not be stored.
fn attribute(edge: &str, reported: &mut [ReportedFinding], findings: &Replication) -> Attributed {
    let origin = hash_bytes(edge.as_bytes());
    let mut records = Vec::new();
    let mut closed = Vec::new();

    for ReportedFinding { record, details, .. } in reported {
        let record = record.clone().reported_by(origin);
        if let Some(known) = findings.get(record.id) {
            let mut merged = known.clone();
            // If the merged record has more verdicts than this report, the cluster's own logs or
            // another edge node have contributed. Their evidence is not replaced.
            if merged.join(&record).is_err() || merged.verdicts() > record.verdicts() {
                *details = None;
            }
            if known.status() == TriageStatus::Closed {
                closed.push(known);
            }
        }
        records.push(record);
    }
    Attributed { records, closed }
}

/// Stores what explains and groups the findings. Returns their filings, and the IDs that had no
/// evidence before.
fn store_evidence(
    store: &Store,
    reported: Vec<ReportedFinding>,
) -> store::Result<(Filings, Vec<FindingId>)> {
    let view = store.view()?;
    let mut commit = Commit { durable: true, ..Commit::default() };
    let mut added = Vec::new();

    for ReportedFinding { record, filing, details, examples } in reported {
        let id = record.id;
        let fits =
            |filing: &domain::Filing| filing.weight() <= coordination::filings::MAX_FILING_BYTES;
        commit.filings.extend(filing.filter(fits).map(|filing| (id, filing)));

        let stored = view.finding(id)?;
        if stored.is_none() {
            added.push(id);
        }
        let Some(details) = details.filter(|details| details.id == id) else { continue };
        if stored.is_none_or(|stored| stored.count < details.count) {
            commit.findings.push(details);
            let examples = examples.into_iter().take(MAX_FINDING_EXAMPLES).zip(0..);
            commit.examples.extend(examples.map(|(example, index)| (id, index, example)));
        }
    }

    drop(view);
    store.commit(&commit)?;
    Ok((commit.filings, added))
}

impl Reporter for EdgeHub {
    fn warnings(&self) -> Vec<String> {
        let warning = |edge: EdgeStatus| {
            let name = formatting::visible(&edge.name);
            if edge.state == EdgeState::Offline {
                let since = edge.last_seen?;
                return Some(format!(
                    "edge node {name} has been offline since {since}; check its line"
                ));
            }
            Some(format!("edge node {name}: {}", edge.health?.warning?))
        };
        self.list().into_iter().filter_map(warning).collect()
    }

    fn metrics(&self, out: &mut Metrics) {
        let edges = self.list();
        let seen = edges
            .iter()
            .filter_map(|edge| Some(([("edge", &*edge.name)], edge.seen_at?.secs() as f64)));
        let help = "Time of each edge node's last report.";
        out.add(gauge("edge_last_seen_timestamp_seconds", help), seen);
    }
}
