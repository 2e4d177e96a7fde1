//! Hourly counts of all nodes, by event time. They are replicated by anti-entropy and feed the
//! forecasts.
//!
//! Every minute a node polls a few peers in rotation for their per-hour, per-node sums, and fetches
//! the rows where it is behind. Counts therefore spread through any reachable node and survive the
//! loss of the node that produced them.

use super::fetching::ask;
use super::limits::{HEADS, HOURS_TIME, ROWS, TEACHERS};
use super::message::{DataRequest, DataResponse};
use actors::ports::{BoxFuture, Error, Threads};
use actors::response::forecaster::Hours;
use cluster::fabric::Fabric;
use cluster::topology::{ClusterView, Peer};
use forecast::History;
use forecast::forecasters::Kept;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use store::{Commit, Store};
use threat::codec;

/// The key of the forecasters' checkpoint.
const FORECASTERS: &str = "forecasters";

/// The format version of that checkpoint. Other versions are discarded, and forecasting starts
/// afresh.
const VERSION: u8 = 1;

/// The hourly counts in a node's store.
pub struct Counted {
    store: Arc<Store>,
    fabric: Arc<Fabric>,
    view: Arc<dyn ClusterView>,
    threads: Threads,
    /// The index of the next peer to poll.
    turn: AtomicUsize,
}

/// Returns the history from the hour `from` onwards.
///
/// # Errors
/// Fails if the store fails.
pub fn history(store: &Store, from: i64) -> Result<History, store::Error> {
    let mut history = History::default();
    store.view()?.each_hour(from, |counts| history.add(&counts))?;
    Ok(history)
}

impl Counted {
    pub fn of(
        store: &Arc<Store>,
        fabric: &Arc<Fabric>,
        view: &Arc<dyn ClusterView>,
        threads: Threads,
    ) -> Self {
        let (store, fabric, view) = (Arc::clone(store), Arc::clone(fabric), Arc::clone(view));
        Self { store, fabric, view, threads, turn: AtomicUsize::new(0) }
    }

    /// Pulls the rows for which `peer` has higher counts.
    async fn learn_from(&self, peer: &Peer) -> Result<(), String> {
        let mut after = None;
        loop {
            let told =
                ask(&self.fabric, peer, &DataRequest::HourHeads { after }, HOURS_TIME).await?;
            let DataResponse::HourHeads(heads) = told else {
                return Err(format!("unexpected answer: {told:?}"));
            };
            after = heads.last().map(|(hour, node, _)| (*hour, *node));
            let last = heads.len() < HEADS;
            let mut missing = self.on_disk(move |store| missing(store, &heads)).await?;
            while !missing.is_empty() {
                let some: Vec<_> = missing.drain(..missing.len().min(ROWS)).collect();
                let told =
                    ask(&self.fabric, peer, &DataRequest::Hours(some.clone()), HOURS_TIME).await?;
                let DataResponse::Hours(hours) = told else {
                    return Err(format!("unexpected answer: {told:?}"));
                };
                // A response may hold fewer rows than requested.
                let got: Vec<_> = hours.iter().map(|h| (h.hour, h.node)).collect();
                if got.is_empty() {
                    break;
                }
                missing.extend(some.into_iter().filter(|key| !got.contains(key)));
                let commit = Commit { told_hours: hours, ..Commit::default() };
                self.on_disk(move |store| store.commit(&commit).map(drop)).await?;
            }
            if last {
                return Ok(());
            }
        }
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Store) -> Result<T, store::Error> + Send + 'static,
    ) -> Result<T, String> {
        let store = Arc::clone(&self.store);
        let done = self.threads.wait(move || work(&store)).await;
        done.map_err(|e| e.to_string())?.map_err(|e| e.to_string())
    }
}

/// Returns the keys for which a peer's sum exceeds the local one.
fn missing(store: &Store, heads: &[(i64, u64, u64)]) -> Result<Vec<(i64, u64)>, store::Error> {
    let keys: Vec<(i64, u64)> = heads.iter().map(|(hour, node, _)| (*hour, *node)).collect();
    let known: BTreeMap<(i64, u64), u64> = match keys.first() {
        Some(first) => {
            let known = store.view()?.hour_heads(Some(*first), true, keys.len() + HEADS)?;
            known.into_iter().map(|(hour, node, sum)| ((hour, node), sum)).collect()
        }
        None => BTreeMap::new(),
    };
    let less = |(hour, node, sum): &&(i64, u64, u64)| known.get(&(*hour, *node)) < Some(sum);
    Ok(heads.iter().filter(less).map(|(hour, node, _)| (*hour, *node)).collect())
}

impl Hours for Counted {
    fn learn(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let peers = self.view.peers();
            let turn = self.turn.fetch_add(TEACHERS, Relaxed);
            for peer in
                peers.iter().cycle().skip(turn % peers.len().max(1)).take(TEACHERS.min(peers.len()))
            {
                if let Err(error) = self.learn_from(peer).await {
                    tracing::debug!(node = peer.node, "its hours are not learnt: {error}");
                }
            }
        })
    }

    fn read(&self, from: i64) -> BoxFuture<'_, Result<History, Error>> {
        Box::pin(async move {
            self.on_disk(move |store| history(store, from)).await.map_err(Error::Storage)
        })
    }

    fn keep(&self, kept: Kept) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let bytes = codec::encode(VERSION, &kept).map_err(|e| Error::Corrupt(e.to_string()))?;
            let checkpoints = vec![(FORECASTERS.to_owned(), bytes)];
            let commit = Commit { checkpoints, ..Commit::default() };
            self.on_disk(move |store| store.commit(&commit).map(drop)).await.map_err(Error::Storage)
        })
    }

    fn kept(&self) -> BoxFuture<'_, Result<Kept, Error>> {
        Box::pin(async move {
            let read = self.on_disk(|store| store.view()?.checkpoint(FORECASTERS)).await;
            let bytes = read.map_err(Error::Storage)?;
            let kept = bytes.and_then(|bytes| codec::decode(VERSION, &bytes).ok());
            Ok(kept.unwrap_or_default())
        })
    }
}
