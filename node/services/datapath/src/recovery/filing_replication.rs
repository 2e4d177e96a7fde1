//! Replicates the findings' filings to all nodes.
//!
//! A filing may hold a signal instead of names, and is then kept while it is recent.
//!
//! A node sends the filings that its analysis changed to each peer. Anti-entropy repairs the rest:
//! a node whose filings have changed sends its digests, and then the buckets that differ.
//! A *bucket* is a fixed share of the finding IDs. Signals before the *horizon* have expired.

use crate::limits::{
    FILING_REPAIR_INTERVAL, FILING_SWEEP_INTERVAL, FILING_SYNC_INTERVAL, MAX_MESSAGE_BYTES,
    REPLICATION_TIMEOUT,
};
use crate::protocol::lane::{call, respond};
use crate::protocol::message::{DataRequest, DataResponse};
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

/// The last digests that a peer was brought up to.
struct LastRepair {
    digests: Vec<u64>,
    at: Duration,
}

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
        let mut repairs: BTreeMap<u64, LastRepair> = BTreeMap::new();
        let mut orphans = BTreeSet::new();
        let mut swept_at = self.clock.now();

        loop {
            sleep(FILING_SYNC_INTERVAL).await;
            if self.clock.now() >= swept_at + FILING_SWEEP_INTERVAL {
                repairs.clear();
                swept_at = self.clock.now();
                if let Err(error) = self.sweep(&mut orphans).await {
                    return error;
                }
            }
            self.sync_peers(&mut repairs).await;
        }
    }

    /// Sends the changed filings to all peers, and then repairs the peers for which that is due.
    async fn sync_peers(&self, repairs: &mut BTreeMap<u64, LastRepair>) {
        let unsent = self.findings.filings().take_unsent();
        if self.findings.filings().all().is_empty() {
            return;
        }

        let digests = self.findings.filings().digests().to_vec();
        let mut peers = self.view.live_peers();
        let reached = join_all(peers.iter().map(|peer| self.send(peer, &unsent))).await;
        // A peer that was down may have lost its disk.
        repairs.retain(|node, _| reached.contains(&Some(*node)));

        let now = self.clock.now();
        let is_due =
            |last: &LastRepair| last.digests != digests && now >= last.at + FILING_REPAIR_INTERVAL;
        peers.retain(|peer| repairs.get(&peer.node).is_none_or(is_due));
        let repaired = join_all(peers.iter().map(|peer| self.repair(peer, &digests))).await;
        for node in repaired.into_iter().flatten() {
            repairs.insert(node, LastRepair { digests: digests.clone(), at: now });
        }
    }

    /// Sends a peer the buckets in which it differs. Returns its ID if it now has them.
    async fn repair(&self, peer: &Peer, digests: &[u64]) -> Option<u64> {
        let request = DataRequest::CompareFilings(digests.to_vec());
        let response = call(&self.transport, peer, &request, REPLICATION_TIMEOUT).await;
        let Ok(DataResponse::FilingBuckets(buckets)) = response else { return None };

        let mut differing: Filings = {
            let replica = self.findings.filings();
            buckets
                .into_iter()
                .flat_map(|bucket| replica.bucket(bucket))
                .map(|(id, filing)| (*id, filing.clone()))
                .collect()
        };

        // The peer may already have removed the filing of a deleted finding.
        let horizon = signal_horizon(self.findings.filings().all(), self.clock.wall());
        differing
            .retain(|id, filing| has_signal_since(filing, horizon) || self.findings.contains(*id));
        self.send(peer, &differing).await
    }

    /// Sends filings to a peer. Returns its ID if it now has them.
    async fn send(&self, peer: &Peer, filings: &Filings) -> Option<u64> {
        let mut rest = filings.iter().peekable();
        while rest.peek().is_some() {
            let request = DataRequest::StoreFilings(next_message(&mut rest));
            let response = call(&self.transport, peer, &request, REPLICATION_TIMEOUT).await;
            if !matches!(response, Ok(DataResponse::Stored)) {
                return None;
            }
        }
        Some(peer.node)
    }

    /// Removes the filings that had no finding in two sweeps in a row. One sweep is not enough,
    /// because a filing may arrive before its finding.
    async fn sweep(&self, orphans: &mut BTreeSet<FindingId>) -> store::Result<()> {
        let without_signal: Vec<FindingId> = {
            let replica = self.findings.filings();
            let horizon = signal_horizon(replica.all(), self.clock.wall());
            let others =
                replica.all().iter().filter(|(_, filing)| !has_signal_since(filing, horizon));
            others.map(|(id, _)| *id).collect()
        };
        let missing = without_signal.into_iter().filter(|id| !self.findings.contains(*id));
        let (remove_filings, new): (Vec<_>, Vec<_>) = missing.partition(|id| orphans.contains(id));
        *orphans = new.into_iter().collect();
        if remove_filings.is_empty() {
            return Ok(());
        }

        for id in &remove_filings {
            self.findings.filings().remove(*id);
        }
        self.commit(Commit { remove_filings, ..Commit::default() }).await.unwrap_or(Ok(()))
    }

    /// Commits without a sync, because the peers restore lost filings.
    async fn commit(&self, commit: Commit) -> Result<store::Result<()>, tokio::task::JoinError> {
        let store = Arc::clone(&self.store);
        self.threads.run_blocking(move || store.commit(&commit).map(drop)).await
    }

    /// Tells a peer in which buckets its filings differ. A *bucket* is a fixed share of the finding
    /// IDs, and has one digest.
    pub fn compare(&self, digests: &[u64]) -> DataResponse {
        let replica = self.findings.filings();
        let pairs = (0..=u8::MAX).zip(replica.digests().iter().zip(digests));
        let differing = pairs.filter(|(_, (own, other))| own != other).map(|(bucket, _)| bucket);
        DataResponse::FilingBuckets(differing.collect())
    }

    /// Merges a peer's filings, and stores those that changed.
    pub async fn merge(&self, filings: Filings) -> DataResponse {
        let filings = self.findings.filings().merge(filings);
        if filings.is_empty() {
            return DataResponse::Stored;
        }
        let stored = self.commit(Commit { filings, ..Commit::default() }).await;
        respond(stored, |()| DataResponse::Stored)
    }

    /// Returns one message of the filings whose IDs follow `after`.
    pub fn page(&self, after: Option<FindingId>) -> Filings {
        let replica = self.findings.filings();
        let page = replica.all().range((after.map_or(Unbounded, Excluded), Unbounded));
        next_message(page)
    }
}

fn has_signal_since(filing: &Filing, horizon: Timestamp) -> bool {
    filing.signal.as_ref().is_some_and(|signal| signal.time >= horizon)
}

/// Takes filings until they fill a message. The last one may exceed the size, by far less than the
/// room that is left in a frame.
fn next_message<'a>(filings: impl Iterator<Item = (&'a FindingId, &'a Filing)>) -> Filings {
    let mut message = Filings::new();
    let mut bytes = 0;
    for (id, filing) in filings {
        message.insert(*id, filing.clone());
        bytes += filing.weight();
        if bytes >= MAX_MESSAGE_BYTES {
            break;
        }
    }
    message
}
