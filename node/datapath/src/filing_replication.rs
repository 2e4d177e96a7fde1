//! Replicates the findings' filings to all nodes.
//!
//! A node sends the filings that its analysis changed to each peer. Anti-entropy repairs the rest:
//! a node whose filings have changed sends its digests, and then the buckets that differ.

use super::lane::call;
use super::limits::{
    FILING_REPAIR_INTERVAL, FILING_SWEEP_INTERVAL, FILING_SYNC_INTERVAL, MAX_MESSAGE_BYTES,
    REPLICATION_TIMEOUT,
};
use super::message::{DataRequest, DataResponse};
use actors::ports::{Clock, ThreadMode};
use actors::service::{Service, observe_state};
use actors::supervise::Fatal;
use cluster::replication::Replication;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use domain::Timestamp;
use domain::filing::signal_horizon;
use domain::{Filing, Filings, FindingId};
use futures_util::future::join_all;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};
use std::sync::Arc;
use std::time::Duration;
use store::{Commit, Store};
use tokio::time::sleep;

/// Stores the filings and synchronizes them with the peers.
#[derive(Clone)]
pub struct FilingReplicator {
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    pub store: Arc<Store>,
    pub threads: ThreadMode,
    pub clock: Arc<dyn Clock>,
}

impl FilingReplicator {
    pub fn service(self) -> Service {
        let findings = Arc::downgrade(&self.findings);
        let count =
            move || Some(BTreeMap::from([("filings", findings.upgrade()?.filings().all().len())]));
        Service::new("filings", move |_| {
            let this = self.clone();
            Box::pin(async move { Err(Fatal(this.run().await.to_string()).into()) })
        })
        .with_observer(observe_state(count))
    }

    /// Runs until the store fails.
    async fn run(self) -> store::Error {
        // The last digests that were synced to each peer, and when.
        let mut sent: BTreeMap<u64, (Vec<u64>, Duration)> = BTreeMap::new();
        let (mut orphans, mut swept_at) = (BTreeSet::new(), self.clock.now());
        loop {
            sleep(FILING_SYNC_INTERVAL).await;
            if self.clock.now() >= swept_at + FILING_SWEEP_INTERVAL {
                (sent, swept_at) = (BTreeMap::new(), self.clock.now());
                if let Err(error) = self.sweep(&mut orphans).await {
                    return error;
                }
            }
            let unsent = self.findings.filings().take_unsent();
            // Older releases have no filings.
            if self.findings.filings().all().is_empty() || !self.view.has_sites() {
                continue;
            }
            let (digests, mut peers) =
                (self.findings.filings().digests().to_vec(), self.view.live_peers());
            let reached = join_all(peers.iter().map(|peer| self.send(peer, &unsent))).await;
            // A peer that was down may have lost its disk.
            sent.retain(|node, _| reached.contains(&Some(*node)));
            let now = self.clock.now();
            peers.retain(|peer| {
                let last = sent.get(&peer.node);
                last.is_none_or(|(last, at)| {
                    *last != digests && now >= *at + FILING_REPAIR_INTERVAL
                })
            });
            let done = join_all(peers.iter().map(|peer| self.push(peer, &digests))).await;
            sent.extend(done.into_iter().flatten().map(|node| (node, (digests.clone(), now))));
        }
    }

    /// Sends a peer the buckets in which it differs. Returns its ID if it now has them.
    async fn push(&self, peer: &Peer, digests: &[u64]) -> Option<u64> {
        let request = DataRequest::CompareFilings(digests.to_vec());
        let response = call(&self.transport, peer, &request, REPLICATION_TIMEOUT).await;
        let Ok(DataResponse::FilingBuckets(buckets)) = response else { return None };
        let mut all: Filings = {
            let replica = self.findings.filings();
            buckets
                .into_iter()
                .flat_map(|it| replica.bucket(it))
                .map(|(id, it)| (*id, it.clone()))
                .collect()
        };
        // The peer may already have removed the filing of a deleted finding.
        let horizon = signal_horizon(self.findings.filings().all(), self.clock.wall());
        all.retain(|id, filing| has_signal_since(filing, horizon) || self.findings.contains(*id));
        self.send(peer, &all).await
    }

    /// Sends filings to a peer. Returns its ID if it now has them.
    async fn send(&self, peer: &Peer, filings: &Filings) -> Option<u64> {
        let mut rest = filings.iter().peekable();
        while rest.peek().is_some() {
            let request = DataRequest::StoreFilings(next_message(&mut rest));
            let response = call(&self.transport, peer, &request, REPLICATION_TIMEOUT).await;
            matches!(response, Ok(DataResponse::Stored)).then_some(())?;
        }
        Some(peer.node)
    }

    /// Removes the filings that had no finding in two sweeps. One may arrive before its finding.
    async fn sweep(&self, orphans: &mut BTreeSet<FindingId>) -> store::Result<()> {
        let all: Vec<FindingId> = {
            let replica = self.findings.filings();
            let horizon = signal_horizon(replica.all(), self.clock.wall());
            let others = replica.all().iter().filter(|(_, it)| !has_signal_since(it, horizon));
            others.map(|(id, _)| *id).collect()
        };
        let missing = all.into_iter().filter(|id| !self.findings.contains(*id));
        let (remove_filings, new): (Vec<_>, Vec<_>) = missing.partition(|id| orphans.contains(id));
        *orphans = new.into_iter().collect();
        remove_filings.iter().for_each(|id| self.findings.filings().remove(*id));
        match remove_filings.is_empty() {
            true => Ok(()),
            false => {
                self.commit(Commit { remove_filings, ..Commit::default() }).await.unwrap_or(Ok(()))
            }
        }
    }

    /// Commits without a sync, because the peers restore lost filings.
    async fn commit(&self, commit: Commit) -> Result<store::Result<()>, tokio::task::JoinError> {
        let store = Arc::clone(&self.store);
        self.threads.run_blocking(move || store.commit(&commit).map(drop)).await
    }

    pub fn compare(&self, digests: &[u64]) -> DataResponse {
        let replica = self.findings.filings();
        let pairs = (0..=u8::MAX).zip(replica.digests().iter().zip(digests));
        DataResponse::FilingBuckets(pairs.filter(|(_, (a, b))| a != b).map(|it| it.0).collect())
    }

    pub async fn merge(&self, filings: Filings) -> DataResponse {
        let filings = self.findings.filings().merge(filings);
        if filings.is_empty() {
            return DataResponse::Stored;
        }
        super::lane::respond(self.commit(Commit { filings, ..Commit::default() }).await, |()| {
            DataResponse::Stored
        })
    }

    pub fn page(&self, after: Option<FindingId>) -> DataResponse {
        let replica = self.findings.filings();
        let page = replica.all().range((after.map_or(Unbounded, Excluded), Unbounded));
        DataResponse::Filings(next_message(page))
    }
}

fn has_signal_since(filing: &Filing, horizon: Timestamp) -> bool {
    filing.signal.as_ref().is_some_and(|signal| signal.time >= horizon)
}

/// Takes filings until they fill a message. The last one may exceed the size, by far less than the
/// room that is left in a frame.
fn next_message<'a>(filings: impl Iterator<Item = (&'a FindingId, &'a Filing)>) -> Filings {
    let (mut message, mut bytes) = (Filings::new(), 0);
    for (id, filing) in filings {
        message.insert(*id, filing.clone());
        bytes += filing.weight();
        if bytes >= MAX_MESSAGE_BYTES {
            break;
        }
    }
    message
}
