//! The identity site, which tracks accounts and logon sources across all sites.
//!
//! Before a site analyzes logons, it sends [copies](logon_copy) here and gets their window values
//! in return. If that fails, it continues with its own values, and the identity site never learns
//! of those logons.

use super::lane::call;
use super::limits::{IDENTITY_BACKOFF, IDENTITY_TIMEOUT, RETRY_DELAY};
use super::merge::merge_by_time;
use super::message::{DataRequest, DataResponse, Share};
use actors::losses::{Loss, Losses};
use actors::ports::Clock;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use coordination::control_log::sites::IDENTITY_SITE;
use detection::features::identity::{GlobalWindows, IdentityState, logon_copy};
use detection::features::state::StateEntry;
use domain::entity::hash_bytes;
use domain::{Event, SiteId, lock};
use enrichment::ContextTables;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// This node's client of the identity site, and the site's state for as long as the node owns it.
pub struct IdentitySite {
    transport: Arc<Transport>,
    view: Arc<dyn ClusterView>,
    clock: Arc<dyn Clock>,
    losses: Losses,
    /// The state, and the epoch for which it is loaded. It is separate from the dispatch loop, so
    /// that other sites do not wait while this node's own are busy.
    state: Mutex<(IdentityState, Option<u64>)>,
    /// The time before which the site is not contacted again.
    retry_at: Mutex<Duration>,
}

impl IdentitySite {
    pub fn new(
        transport: Arc<Transport>,
        view: Arc<dyn ClusterView>,
        clock: Arc<dyn Clock>,
        losses: Losses,
        memory: domain::MemoryBudget,
    ) -> Self {
        let state = Mutex::new((IdentityState::within(memory), None));
        Self { transport, view, clock, losses, state, retry_at: Mutex::default() }
    }

    pub fn workload(&self) -> Option<u32> {
        self.view.site_routes(IDENTITY_SITE).first().map(|site| site.workload)
    }

    /// Returns the entries that changed since the last call; the first enables change tracking.
    pub fn take_changed(&self) -> Vec<StateEntry> {
        let entries = lock(&self.state).0.take_changed();
        let site = SiteId(self.workload().unwrap_or_default() as u16);
        entries.into_iter().map(|entry| StateEntry { site, ..entry }).collect()
    }

    pub fn forget(&self, erasures: &erasure::Erasures) {
        lock(&self.state).0.forget(&|key| erasures.covers_profile(key, erasure::UNDATED));
    }

    /// Restores the state for `epoch`, and returns the number of unreadable entries.
    pub fn restore(&self, epoch: u64, entries: impl Iterator<Item = StateEntry>) -> u64 {
        let (state, loaded) = &mut *lock(&self.state);
        *loaded = Some(epoch);
        entries.filter(|entry| state.restore(entry).is_err()).count() as u64
    }

    /// Records the logons of a site, if this node owns the identity site.
    pub fn serve(&self, site: SiteId, logons: &[(u64, Event)]) -> DataResponse {
        let epoch = self.workload().and_then(|it| self.view.analysis_epochs().get(&it).copied());
        let (state, loaded) = &mut *lock(&self.state);
        if epoch.is_none() || epoch != *loaded {
            return DataResponse::NotOwner;
        }
        let results = state.observe(site, logons);
        self.losses.record(Loss::EntityStateEvicted, state.take_losses().evicted);
        DataResponse::Logons(results)
    }

    /// Adds the window values across all sites to the logons in `shares`.
    pub async fn annotate(&self, site: SiteId, shares: &mut [Share], tables: &ContextTables) {
        // The events get their context later, when they are dispatched.
        let located_copy = |event: &Event| {
            let mut copy = logon_copy(event)?;
            tables.locate(&mut copy);
            Some(copy)
        };
        let copies = |(share, (source, batches)): (usize, &Share)| {
            let log = hash_bytes(source.as_bytes());
            let copies = batches.iter().enumerate().flat_map(|(batch, it)| {
                it.events
                    .iter()
                    .filter_map(located_copy)
                    .map(move |copy| ((share, batch), (log, copy)))
            });
            copies.collect()
        };
        let queues = shares.iter().enumerate().map(copies).collect();
        let (indices, logons): (Vec<_>, Vec<_>) =
            merge_by_time(queues, |(_, (_, copy))| Some(copy.time)).unzip();
        if logons.is_empty() {
            return;
        }
        let offsets: Vec<u64> = logons.iter().map(|(_, copy)| copy.position.offset).collect();
        let Some(results) = self.request(DataRequest::Logons { site, logons }).await else {
            return self.losses.record(Loss::LogonNotShared, offsets.len() as u64);
        };
        for (((share, batch), offset), values) in indices.into_iter().zip(offsets).zip(results) {
            shares[share].1[batch].global.extend((!values.is_empty()).then_some((offset, values)));
        }
    }

    async fn request(&self, request: DataRequest) -> Option<Vec<GlobalWindows>> {
        if self.clock.now() < *lock(&self.retry_at) {
            return None;
        }
        let attempts = async {
            loop {
                match self.call_owner(&request).await {
                    Some(DataResponse::Logons(results)) => return Some(results),
                    None if self.view.is_detached() => return None,
                    // The site may be moving.
                    _ => sleep(RETRY_DELAY).await,
                }
            }
        };
        timeout(IDENTITY_TIMEOUT, attempts).await.unwrap_or_else(|_| {
            *lock(&self.retry_at) = self.clock.now() + IDENTITY_BACKOFF;
            None
        })
    }

    /// Returns `None` if the site has no owner that this node can reach.
    async fn call_owner(&self, request: &DataRequest) -> Option<DataResponse> {
        let owner = self.view.site_routes(IDENTITY_SITE).into_iter().next()?.owner?;
        match request {
            DataRequest::Logons { site, logons } if owner.node == self.view.node_id() => {
                Some(self.serve(*site, logons))
            }
            _ => {
                let peer = self.view.live_peers().into_iter().find(|it| it.node == owner.node)?;
                call(&self.transport, &peer, request, IDENTITY_TIMEOUT).await.ok()
            }
        }
    }
}
