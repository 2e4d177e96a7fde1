//! A background client that polls the cluster for snapshots and executes the UI's requests.

use super::snapshot::Snapshot;
use admin::{ClusterClient, Error, FindingSource};
use anyhow::Result;
use detection::calibration::Budget;
use domain::FindingId;
use host::clock::{Clock as _, SystemClock};
use node::bootstrap::TriageUpdate;
use pipeline::explanation::ExplainOptions;
use pipeline::findings::FindingRef;
use report::explanation;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Duration;
use tokio::runtime::Runtime;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::sleep;

pub enum ConsoleRequest {
    Explain(FindingId),
    /// Apply a triage update to findings. The string describes the update for the status line.
    Triage(Vec<FindingId>, TriageUpdate, &'static str),
    /// Add (`true`) or remove the exceptions for findings, then execute the nested request.
    SetExceptions(Vec<FindingId>, bool, Box<ConsoleRequest>),
}

pub enum ConsoleResponse {
    /// The rendered explanation of a finding.
    Explanation(FindingId, String),
    Outcome(String),
}

/// A handle to the background task that polls the cluster.
pub struct LiveClient {
    pub snapshots: Receiver<Snapshot>,
    pub responses: Receiver<ConsoleResponse>,
    requests: UnboundedSender<ConsoleRequest>,
    // Dropping the runtime stops the task.
    _runtime: Runtime,
}

impl LiveClient {
    /// Polls the cluster at the given interval until the handle is dropped.
    pub fn start(config: &Path, interval: Duration) -> Result<Self> {
        // Report configuration errors immediately. Unreachable nodes are tolerated, since they may
        // come back.
        let cluster = ClusterClient::open(config)?;
        let runtime = crate::runtime()?;
        let (snapshot_tx, snapshots) = mpsc::channel();
        let (response_tx, responses) = mpsc::channel();
        let (requests, request_rx) = unbounded_channel();
        let config = config.to_owned();
        runtime.spawn(poll_cluster(
            cluster,
            config,
            interval,
            snapshot_tx,
            response_tx,
            request_rx,
        ));
        Ok(Self { snapshots, responses, requests, _runtime: runtime })
    }

    /// Queues a request. The response arrives asynchronously.
    pub fn send(&self, request: ConsoleRequest) {
        // The channel closes only when the console exits.
        let _closed = self.requests.send(request).is_err();
    }
}

async fn poll_cluster(
    cluster: ClusterClient,
    config: PathBuf,
    interval: Duration,
    snapshot_tx: Sender<Snapshot>,
    response_tx: Sender<ConsoleResponse>,
    mut request_rx: UnboundedReceiver<ConsoleRequest>,
) {
    let clock = SystemClock::start();
    loop {
        // Reconnect every time, because the previous node may be down.
        let findings = FindingSource::connect(&config, None).await;
        let snapshot = match &findings {
            Ok(findings) => Snapshot::fetch(findings, &cluster, clock.wall()).await,
            Err(error) => Snapshot::unreachable(clock.wall(), error),
        };
        if snapshot_tx.send(snapshot).is_err() {
            return;
        }
        let next = tokio::select! {
            () = sleep(interval) => continue,
            next = request_rx.recv() => next,
        };
        let Some(next) = next else { return };
        let response = match findings {
            Ok(findings) => execute(&findings, next).await,
            Err(error) => Err(error),
        };
        let response =
            response.unwrap_or_else(|error| ConsoleResponse::Outcome(format!("failed: {error}")));
        if response_tx.send(response).is_err() {
            return;
        }
    }
}

async fn execute(
    findings: &FindingSource,
    request: ConsoleRequest,
) -> Result<ConsoleResponse, Error> {
    match request {
        ConsoleRequest::Explain(id) => {
            let (_, record) = findings.get(&FindingRef::Id(id)).await?;
            let depth = ExplainOptions { budget: Budget::PerMillion(10.0), verify: false };
            let (explained, missing) = findings.explain(id, &depth).await?;
            let mut text = explanation::text(&record.to_finding(), &explained).unwrap_or_default();
            for (node, error) in missing {
                text += &format!("\n{node} is unreachable, so its events are missing: {error}\n");
            }
            Ok(ConsoleResponse::Explanation(id, text))
        }
        ConsoleRequest::SetExceptions(ids, expected, then) => {
            findings.set_expected(&ids, expected).await?;
            Box::pin(execute(findings, *then)).await
        }
        ConsoleRequest::Triage(ids, update, description) => {
            let count = ids.len();
            let failed = findings.triage_all(ids, &update).await;
            Ok(ConsoleResponse::Outcome(match failed.first() {
                None => format!("{description}: done"),
                Some((_, error)) => {
                    format!("{description}: {} of {count} failed: {error}", failed.len())
                }
            }))
        }
    }
}
