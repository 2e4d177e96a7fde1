//! Stores the records of a request while they are analyzed, or instead of that under overload.
//!
//! Records are encoded as *frames*, which the *writer* actor appends to a journal. A request
//! normally waits for that. After one timeout the writer counts as *stalled*, and requests do not
//! wait until it has written again. Lost frames leave a *gap*, a time range that searches report as
//! incomplete.

use crate::Archive;
use crate::frame::{self, Frame, JournalKind, Received, Version};
use crate::message::{ArchiveRequest, ArchiveResponse};
use crate::writer::{Append, Message};
use cluster::rpc;
use search::{TimeRange, source_key};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// The longest that the archive delays an acknowledgement.
const WRITE_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause before frames are offered again to a writer that is restarting.
const RESTART_DELAY: Duration = Duration::from_millis(20);
const FORWARD_TIMEOUT: Duration = Duration::from_secs(3);

/// The node that stores the records of a site.
enum Destination {
    Here,
    /// The address of the site's owner.
    Owner(String),
    Unknown,
}

impl Archive {
    /// Runs a step for which a request waits. A slow one signals overload.
    pub async fn watch_load<T>(&self, step: impl Future<Output = T>) -> T {
        let _ticket = self.load.start(&*self.deps.clock);
        step.await
    }

    /// Returns whether the analysis of a source's records may be deferred under overload.
    pub fn may_defer(&self, sender: &str) -> bool {
        self.deps.config.is_low_priority(sender)
    }

    /// Runs the `analysis` of the records of `site`, and returns when they are also stored.
    pub async fn store_during<T, E>(
        &self,
        site: &str,
        received: &[Received<'_>],
        analysis: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        if !self.is_enabled() {
            return analysis.await;
        }

        let analysis = self.watch_load(analysis);
        let storing = async { self.store(site, self.encode(site, received)).await };
        let (analyzed, stored) = tokio::join!(biased; analysis, storing);

        // Try storing once more, since the site may have found an owner during the analysis. If the
        // analysis failed, nothing is lost, because the sender retries.
        if analyzed.is_ok()
            && let Err(frames) = stored
            && let Err(frames) = self.store(site, frames).await
        {
            self.catalog.record_loss(&frames);
        }
        analyzed
    }

    /// Stores the records of `site`. Returns `false` if their node is unreachable, in which case
    /// the caller must have them sent again.
    pub async fn try_store(&self, site: &str, received: &[Received<'_>]) -> bool {
        !self.is_enabled() || self.store(site, self.encode(site, received)).await.is_ok()
    }

    /// Stores records for later analysis if the node is overloaded and the source `sender` has a
    /// low priority. Returns whether it did.
    pub async fn defer(&self, site: &str, sender: &str, received: Received<'_>) -> bool {
        let Some(first) = received.batches.first() else { return false };
        if !self.may_defer(sender) {
            return false;
        }

        // A retry takes the same way as the first attempt, so that it is analyzed once.
        let source = source_key(site.as_bytes(), received.source.as_bytes());
        if let Some(is_pending) = self.catalog.find(source, first.start) {
            return is_pending;
        }

        self.load.is_overloaded(self.deps.clock.now())
            && !self.is_stalled.load(Ordering::Relaxed)
            && matches!(self.destination(site), Destination::Here)
            && self.append(self.encode(site, &[received]), JournalKind::Deferred).await
    }

    fn encode(&self, site: &str, received: &[Received<'_>]) -> Vec<Frame> {
        let now = self.deps.clock.wall();
        let version = if (self.deps.supports_field_columns)() { Version::V2 } else { Version::V1 };
        received.iter().flat_map(|records| frame::encode(site, *records, now, version)).collect()
    }

    /// Selects the node that stores a site's records. Raw records stay in the home region of their
    /// site until it fails over, so they are forwarded unless this node is in that region or in the
    /// owner's.
    fn destination(&self, site: &str) -> Destination {
        let view = &self.deps.view;
        let region = view.region();
        let Some(route) = view.site_routes(site).into_iter().next() else {
            return if view.has_sites() { Destination::Unknown } else { Destination::Here };
        };
        if view.regions_of(route.workload).is_some_and(|regions| regions.home == region) {
            return Destination::Here;
        }

        let Some(owner) = route.owner else { return Destination::Unknown };
        match view.peers().into_iter().find(|peer| peer.node == owner.node) {
            Some(peer) if peer.region != region => Destination::Owner(peer.address),
            _ => Destination::Here,
        }
    }

    /// Returns the frames that no node has accepted.
    async fn store(&self, site: &str, mut frames: Vec<Frame>) -> Result<(), Vec<Frame>> {
        if frames.is_empty() {
            return Ok(());
        }

        let address = match self.destination(site) {
            Destination::Here => {
                self.append(frames, JournalKind::Analyzed).await;
                return Ok(());
            }
            Destination::Owner(address) => address,
            Destination::Unknown => return Err(frames),
        };

        while let Some(frame) = frames.last() {
            let request = ArchiveRequest::Append(frame.clone());
            let call = rpc::call::<Self>(&self.deps.transport, &address, &request, FORWARD_TIMEOUT);
            if !matches!(call.await, Ok(ArchiveResponse::Accepted)) {
                return Err(frames);
            }
            frames.pop();
        }
        Ok(())
    }

    /// Returns whether the frames are durable. Their loss is counted, unless they were deferred.
    pub(crate) async fn append(&self, frames: Vec<Frame>, kind: JournalKind) -> bool {
        let frames: Arc<[Frame]> = frames.into();
        let is_stalled = self.is_stalled.load(Ordering::Relaxed);
        let time_limit = if is_stalled { Duration::ZERO } else { WRITE_TIMEOUT };

        let mut is_queued = false;
        let written = async {
            loop {
                let (reply, is_durable) = oneshot::channel();
                let _token = Arc::clone(&self.queued);
                let append = Append { frames: Arc::clone(&frames), kind, reply, _token };
                is_queued = self.appends.acquire().await.send(Message::Append(append)).is_ok();
                if is_queued && let Ok(is_durable) = is_durable.await {
                    return is_durable;
                }

                // The writer is restarting. If it has written the frames after all, searches
                // ignore the second copy of their range.
                is_queued = false;
                if kind == JournalKind::Deferred {
                    return false;
                }
                sleep(RESTART_DELAY).await;
            }
        };
        if let Ok(is_durable) = timeout(time_limit, written).await {
            return is_durable;
        }

        self.is_stalled.store(true, Ordering::Relaxed);
        let reason =
            "its writer is stopped or its disk is too slow, so requests do not wait for it";
        self.catalog.report::<()>("store records", &Err(reason.into()));
        match frames.iter().map(|frame| frame.header.times).reduce(TimeRange::hull) {
            // The caller analyzes and stores the records that it could not defer.
            _ if kind == JournalKind::Deferred => {}
            // The writer has the frames, and may still write them.
            Some(times) if is_queued => self.catalog.add_unwritten(times),
            _ => self.catalog.record_loss(&frames),
        }
        false
    }
}
