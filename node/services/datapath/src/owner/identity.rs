//! The identity site, which tracks accounts and logon sources across all sites.
//!
//! Before a site analyzes logons, it sends [copies](logon_copy) here and gets their window values
//! in return. If that fails, it continues with its own values, and the identity site never learns
//! of those logons.
//!
//! It is a workload with one owner like any site, but receives no logs. It exists because an attack
//! on one account may be spread over sites that each see too little of it.

use crate::limits::{IDENTITY_BACKOFF, IDENTITY_TIMEOUT, RETRY_DELAY};
use crate::owner::merge::merge_by_time;
use crate::protocol::lane::call;
use crate::protocol::message::{DataRequest, DataResponse, Share};
use actors::losses::{Loss, Losses};
use actors::ports::Clock;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use coordination::control_log::sites::IDENTITY_SITE;
use domain::entity::hash_bytes;
use domain::{Event, SiteId, lock};
use enrichment::ContextTables;
use features::identity::{GlobalWindows, IdentityState, logon_copy};
use features::state::StateEntry;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{sleep, timeout};

struct OwnedState {
    identities: IdentityState,
    /// The epoch for which the state is loaded.
    epoch: Option<u64>,
}

/// The place of an event in a message.
struct EventPlace {
    share: usize,
    batch: usize,
    offset: u64,
}

/// The copy of a logon for the identity site.
struct Logon {
    place: EventPlace,
    /// The hash of the source's name.
    log: u64,
    copy: Event,
}

/// Copies the logons of each share.
fn copy_logons(shares: &[Share], tables: &ContextTables) -> Vec<VecDeque<Logon>> {
    let mut queues = Vec::with_capacity(shares.len());
    for (share, (source, batches)) in shares.iter().enumerate() {
        let log = hash_bytes(source.as_bytes());
        let mut logons = VecDeque::new();
        for (index, batch) in batches.iter().enumerate() {
            for mut copy in batch.events.iter().filter_map(logon_copy) {
                // The events get their context later, when they are dispatched.
                tables.locate(&mut copy);
                let place = EventPlace { share, batch: index, offset: copy.position.offset };
                logons.push_back(Logon { place, log, copy });
            }
        }
        queues.push(logons);
    }
    queues
}

/// This node's client of the identity site, and the site's state for as long as the node owns it.
pub struct IdentitySite {
    transport: Arc<Transport>,
    view: Arc<dyn ClusterView>,
    clock: Arc<dyn Clock>,
    losses: Losses,
    /// It is separate from the dispatch loop, so that other sites do not wait while this node's own
    /// are busy.
    state: Mutex<OwnedState>,
    /// The time before which the site is not contacted again, if the last request timed out.
    retry_at: Mutex<Option<Duration>>,
}

impl IdentitySite {
    pub fn new(
        transport: Arc<Transport>,
        view: Arc<dyn ClusterView>,
        clock: Arc<dyn Clock>,
        losses: Losses,
        memory: domain::MemoryBudget,
    ) -> Self {
        let state =
            Mutex::new(OwnedState { identities: IdentityState::within(memory), epoch: None });
        Self { transport, view, clock, losses, state, retry_at: Mutex::default() }
    }

    pub fn workload(&self) -> Option<u32> {
        self.view.site_routes(IDENTITY_SITE).first().map(|site| site.workload)
    }

    /// Returns the entries that changed since the last call; the first enables change tracking.
    pub fn take_changed(&self) -> Vec<StateEntry> {
        let entries = lock(&self.state).identities.take_changed();
        let site = SiteId(self.workload().unwrap_or_default() as u16);
        entries.into_iter().map(|entry| StateEntry { site, ..entry }).collect()
    }

    /// Resets the state of the accounts and hosts that a privacy request has erased.
    pub fn forget(&self, erasures: &erasure::Erasures) {
        lock(&self.state).identities.forget(&|key| erasures.covers_profile(key, erasure::UNDATED));
    }

    /// Restores the state for `epoch`, and returns the number of unreadable entries.
    pub fn restore(&self, epoch: u64, entries: impl Iterator<Item = StateEntry>) -> u64 {
        let mut state = lock(&self.state);
        state.epoch = Some(epoch);
        entries.filter(|entry| state.identities.restore(entry).is_err()).count() as u64
    }

    /// Records the logons of a site, if this node owns the identity site.
    pub fn serve(&self, site: SiteId, logons: &[(u64, Event)]) -> DataResponse {
        let epoch = self
            .workload()
            .and_then(|workload| self.view.analysis_epochs().get(&workload).copied());
        let mut state = lock(&self.state);
        // This node must own the site, and must have loaded the state for that term of ownership.
        if epoch.is_none() || epoch != state.epoch {
            return DataResponse::NotOwner;
        }

        let results = state.identities.observe(site, logons);
        self.losses.record(Loss::EntityStateEvicted, state.identities.take_losses().evicted);
        DataResponse::Logons(results)
    }

    /// Adds the window values across all sites to the logons in `shares`.
    pub async fn annotate(&self, site: SiteId, shares: &mut [Share], tables: &ContextTables) {
        let merged = merge_by_time(copy_logons(shares, tables), |logon| Some(logon.copy.time));
        let (places, logons): (Vec<_>, Vec<_>) =
            merged.map(|Logon { place, log, copy }| (place, (log, copy))).unzip();
        if logons.is_empty() {
            return;
        }

        let Some(results) = self.request(DataRequest::Logons { site, logons }).await else {
            return self.losses.record(Loss::LogonNotShared, places.len() as u64);
        };
        for (place, values) in places.into_iter().zip(results) {
            if !values.is_empty() {
                let (_, batches) = &mut shares[place.share];
                batches[place.batch].global.insert(place.offset, values);
            }
        }
    }

    /// Asks the site's owner, with retries. After two timeouts in a row, it is left alone for a
    /// while. One is not enough, because a lossy link often stalls for a moment.
    async fn request(&self, request: DataRequest) -> Option<Vec<GlobalWindows>> {
        let retry_at = *lock(&self.retry_at);
        if retry_at.is_some_and(|time| self.clock.now() < time) {
            return None;
        }

        let attempts = async {
            loop {
                match self.call_owner(&request).await {
                    Some(DataResponse::Logons(results)) => return Some(results),
                    // The region is cut off from the quorum, so no reachable owner will be
                    // assigned.
                    None if self.view.is_detached() => return None,
                    // The site may be moving.
                    _ => sleep(RETRY_DELAY).await,
                }
            }
        };
        let outcome = timeout(IDENTITY_TIMEOUT, attempts).await;

        let pause = if retry_at.is_some() { IDENTITY_BACKOFF } else { Duration::ZERO };
        *lock(&self.retry_at) = outcome.is_err().then(|| self.clock.now() + pause);
        outcome.ok().flatten()
    }

    /// Returns `None` if the site has no owner that this node can reach.
    async fn call_owner(&self, request: &DataRequest) -> Option<DataResponse> {
        let owner = self.view.site_routes(IDENTITY_SITE).into_iter().next()?.owner?;
        match request {
            DataRequest::Logons { site, logons } if owner.node == self.view.node_id() => {
                Some(self.serve(*site, logons))
            }
            _ => {
                let peer =
                    self.view.live_peers().into_iter().find(|peer| peer.node == owner.node)?;
                call(&self.transport, &peer, request, IDENTITY_TIMEOUT).await.ok()
            }
        }
    }
}
