//! Delivery while a region is detached.
//!
//! A channel's sender holds a lease, which no node of such a region can get. One of them, the
//! region's *delegate*, therefore delivers too, and marks its messages. Each side records what it
//! has sent in its own delivery state. When the link returns, each receives the other's findings,
//! and must fetch the other's delivery state first, or it would send them all again.

use super::delivery_state::DeliveryUpdate;
use super::limits::MAX_FETCH_ATTEMPTS;
use super::message::NotifyRequest;
use super::notifier::{FetchedState, Notifier};
use cluster::rpc;
use cluster::topology::{ClusterView, Peer};
use futures_util::future::join_all;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The wait for a sign of life from a lost region, which delays new messages during its outage. It
/// covers the transport's longest pause between attempts to connect.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

const PROBE_INTERVAL: Duration = Duration::from_millis(100);

/// The reason why a node delivers to a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mandate {
    Lease { epoch: u64 },
    Delegate,
}

impl Notifier {
    pub(crate) fn mandate(&self, channel: &str) -> Option<Mandate> {
        match self.deps.cluster.lease_for(channel) {
            Some(epoch) => Some(Mandate::Lease { epoch }),
            None => self.deps.cluster.is_delegate().then_some(Mandate::Delegate),
        }
    }

    /// Returns the region with which to mark messages, if this node is its delegate.
    pub(crate) fn detached_region(&self) -> Option<String> {
        self.deps.cluster.is_delegate().then(|| self.deps.cluster.region())
    }

    /// Stores the deliveries that this node has missed while it or `peers` were away. It cannot ask
    /// for them once it is cut off, and would repeat them all.
    pub(crate) async fn catch_up(self: Arc<Self>, channel: String, peers: Vec<Peer>) {
        for peer in peers {
            let pages = self.fetch_state(&channel, peer.address).await.pages;
            let name = channel.clone();
            let stored = self.with_store(move |store| {
                let known = store.load(&name)?;
                for mut page in pages {
                    page.findings.retain(|(id, entry)| known.get(*id) < Some(*entry));
                    if !page.is_empty() {
                        store.append(&name, &page)?;
                    }
                }
                Ok(())
            });
            if let Err(error) = stored.await {
                tracing::warn!(channel, %error, "cannot save delivery state");
            }
        }
    }

    /// Returns whether a peer responds. Gossip resumes seconds before the peer counts as alive, so
    /// the failure detector would tell too late.
    async fn is_reachable(&self, peer: &Peer) -> bool {
        let request = NotifyRequest::List;
        let call =
            || rpc::call::<Self>(&self.deps.transport, &peer.address, &request, PROBE_TIMEOUT);
        let probe = async {
            while call().await.is_err() {
                sleep(PROBE_INTERVAL).await;
            }
        };
        timeout(PROBE_TIMEOUT, probe).await.is_ok()
    }
}

/// The regions that may have delivered to a channel without this node's knowledge.
#[derive(Default)]
pub(crate) struct LostRegions {
    regions: BTreeSet<String>,
    /// The consecutive rounds in which a returned peer failed to send its state.
    failures: u32,
}

impl LostRegions {
    /// Notes the regions that are out of reach now.
    pub fn observe(&mut self, cluster: &dyn ClusterView) {
        self.regions.extend(unreachable_regions(cluster));
    }

    /// Returns whether delivery should wait for another attempt to fetch.
    pub fn is_retrying(&self) -> bool {
        (1..MAX_FETCH_ATTEMPTS).contains(&self.failures)
    }

    /// Returns the delivery state of those that respond. Forgets the ones that have rejoined,
    /// unless a fetch must be retried.
    pub async fn fetch_state(&mut self, notifier: &Notifier, channel: &str) -> Vec<DeliveryUpdate> {
        if self.regions.is_empty() {
            return Vec::new();
        }
        let cluster = &*notifier.deps.cluster;
        let unreachable = unreachable_regions(cluster);
        let live = &cluster.live_peers();

        let peers = cluster.peers().into_iter().filter(|peer| self.regions.contains(&peer.region));
        let fetches = peers.map(|peer| async move {
            if !live.contains(&peer) && !notifier.is_reachable(&peer).await {
                return None;
            }
            Some(notifier.fetch_state(channel, peer.address).await)
        });
        let fetched: Vec<FetchedState> = join_all(fetches).await.into_iter().flatten().collect();

        let is_complete = fetched.iter().all(|state| state.is_complete);
        self.failures = if is_complete { 0 } else { self.failures + 1 };
        if !self.is_retrying() {
            *self = Self { regions: unreachable, failures: 0 };
        }
        fetched.into_iter().flat_map(|state| state.pages).collect()
    }
}

/// Returns the other regions in which no node counts as alive.
fn unreachable_regions(cluster: &dyn ClusterView) -> BTreeSet<String> {
    let mut regions: BTreeSet<_> = cluster.peers().into_iter().map(|peer| peer.region).collect();
    regions.remove(&cluster.region());
    for peer in cluster.live_peers() {
        regions.remove(&peer.region);
    }
    regions
}
