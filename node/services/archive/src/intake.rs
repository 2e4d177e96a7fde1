//! Stores the records of a request while they are analyzed, or instead of that under overload.
//!
//! Records are encoded as frames, which the writer actor appends to a journal. A request waits for
//! that. After one timeout the writer counts as *stalled* until it has written again, and the
//! records of senders that cannot retry are queued without waiting.
//!
//! Records that cannot be stored are still analyzed. A sender that can retry is then refused, and
//! keeps them. Those of other senders leave a gap.

use crate::Archive;
use crate::frame::{self, Frame, JournalKind, Received, Version};
use crate::message::{ArchiveRequest, ArchiveResponse};
use crate::writer::{Append, Message, OnTimeout};
use cluster::rpc;
use domain::lock;
use search::{TimeRange, source_key};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// The longest that the archive delays an acknowledgement.
const WRITE_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause before frames are offered again to a writer that is restarting.
const RESTART_DELAY: Duration = Duration::from_millis(20);
const FORWARD_TIMEOUT: Duration = Duration::from_secs(4);

/// The time after a refusal in which its retry may arrive. Shippers back off for a few minutes.
const RETRY_PERIOD: Duration = Duration::from_mins(10);

/// The start of the message of [`StoreError::Refused`], by which remote senders recognize it.
pub const CANNOT_STORE: &str = "the archive cannot store the records";

const STALLED: &str = "its writer is stopped or its disk is too slow";

/// The reason why records are not in the archive.
#[derive(Clone, Debug, thiserror::Error)]
pub enum StoreError {
    /// The archive is full, or its disk has failed.
    #[error("{CANNOT_STORE}: {reason}")]
    Refused { reason: String },
    #[error("the node that archives site {site} is unreachable")]
    Unreachable { site: String },
}

/// Frames that no node has accepted.
struct Unstored {
    frames: Vec<Frame>,
    error: StoreError,
}

/// The result of a request's analysis, and whether its records may be acknowledged.
pub struct Intake<T> {
    pub analyzed: T,
    pub stored: Result<(), StoreError>,
}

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

    /// Runs the `analysis` of the records of `site`, and returns when they are also stored. If that
    /// fails, they count as lost unless their sender `can_retry`.
    pub async fn store_during<T, E>(
        &self,
        site: &str,
        received: &[Received<'_>],
        can_retry: bool,
        analysis: impl Future<Output = Result<T, E>>,
    ) -> Result<Intake<T>, E> {
        if !self.is_enabled() {
            return Ok(Intake { analyzed: analysis.await?, stored: Ok(()) });
        }

        let analysis = self.watch_load(analysis);
        let on_timeout = if can_retry { OnTimeout::Refuse } else { OnTimeout::Queue };
        let storing = async { self.store(site, self.encode(site, received), on_timeout).await };
        let (analyzed, stored) = tokio::join!(biased; analysis, storing);
        // If the analysis has failed, nothing is lost, because the caller repeats it.
        let analyzed = analyzed?;

        let stored = match stored {
            // The site may have found an owner during the analysis.
            Err(Unstored { frames, error: StoreError::Unreachable { .. } }) => {
                self.store(site, frames, on_timeout).await
            }
            stored => stored,
        };
        let stored = match stored {
            Ok(()) => Ok(()),
            Err(Unstored { error, .. }) if can_retry => {
                *lock(&self.refused_at) = Some(self.deps.clock.now());
                Err(error)
            }
            Err(Unstored { frames, .. }) => {
                self.catalog.record_loss(&frames);
                Ok(())
            }
        };
        Ok(Intake { analyzed, stored })
    }

    /// Stores the records of `site`. After an error, the caller must have them sent again.
    pub async fn try_store(&self, site: &str, received: &[Received<'_>]) -> Result<(), StoreError> {
        if !self.is_enabled() {
            return Ok(());
        }
        let stored = self.store(site, self.encode(site, received), OnTimeout::Refuse).await;
        stored.map_err(|unstored| unstored.error)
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

        // Refused records were analyzed without being stored, so nothing identifies their retry.
        let now = self.deps.clock.now();
        let may_be_retry = lock(&self.refused_at).is_some_and(|at| now < at + RETRY_PERIOD);

        let is_due = self.load.is_overloaded(now)
            && !may_be_retry
            && !self.is_stalled.load(Ordering::Relaxed)
            && matches!(self.destination(site), Destination::Here);
        if !is_due {
            return false;
        }
        let frames = self.encode(site, &[received]).into();
        self.append(&frames, JournalKind::Deferred, OnTimeout::Refuse).await.is_ok()
    }

    fn encode(&self, site: &str, received: &[Received<'_>]) -> Vec<Frame> {
        let now = self.deps.clock.wall();
        received
            .iter()
            .flat_map(|records| frame::encode(site, *records, now, Version::V2))
            .collect()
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

    async fn store(
        &self,
        site: &str,
        mut frames: Vec<Frame>,
        on_timeout: OnTimeout,
    ) -> Result<(), Unstored> {
        if frames.is_empty() {
            return Ok(());
        }

        let unreachable = || StoreError::Unreachable { site: site.to_owned() };
        let address = match self.destination(site) {
            Destination::Here => {
                let frames = frames.into();
                let appended = self.append(&frames, JournalKind::Analyzed, on_timeout).await;
                return appended.map_err(|reason| Unstored {
                    frames: frames.to_vec(),
                    error: StoreError::Refused { reason },
                });
            }
            Destination::Owner(address) => address,
            Destination::Unknown => return Err(Unstored { frames, error: unreachable() }),
        };

        while let Some(frame) = frames.last() {
            let request = ArchiveRequest::Append(frame.clone());
            let call = rpc::call::<Self>(&self.deps.transport, &address, &request, FORWARD_TIMEOUT);
            let error = match call.await {
                Ok(ArchiveResponse::Accepted) => {
                    frames.pop();
                    continue;
                }
                Err(rpc::Error::Rejected(reason)) => StoreError::Refused { reason },
                _ => unreachable(),
            };
            return Err(Unstored { frames, error });
        }
        Ok(())
    }

    /// Returns once the frames are durable, or queued as `on_timeout` allows.
    pub(crate) async fn append(
        &self,
        frames: &Arc<[Frame]>,
        kind: JournalKind,
        on_timeout: OnTimeout,
    ) -> Result<(), String> {
        let skips_wait = on_timeout == OnTimeout::Queue && self.is_stalled.load(Ordering::Relaxed);
        let time_limit = if skips_wait { Duration::ZERO } else { WRITE_TIMEOUT };

        // Holds the receiver of the result while the writer has the frames.
        let mut queued: Option<oneshot::Receiver<Result<(), String>>> = None;
        let written = async {
            loop {
                let (reply, result) = oneshot::channel();
                let token = Arc::clone(&self.queued);
                let append = Append { frames: Arc::clone(frames), kind, on_timeout, reply, token };
                let is_sent = self.appends.acquire().await.send(Message::Append(append)).is_ok();
                if is_sent && let Ok(result) = queued.insert(result).await {
                    return result;
                }

                // The writer is restarting. If it has written the frames after all, searches
                // ignore the second copy of their range.
                queued = None;
                if kind == JournalKind::Deferred {
                    return Err(STALLED.to_owned());
                }
                sleep(RESTART_DELAY).await;
            }
        };
        if let Ok(result) = timeout(time_limit, written).await {
            return result;
        }

        if let Some(receiver) = &mut queued {
            // This tells the writer of the timeout.
            receiver.close();
            if let Ok(result) = receiver.try_recv() {
                return result;
            }
        }
        self.is_stalled.store(true, Ordering::Relaxed);
        self.catalog.report::<()>("store records", &Err(STALLED.to_owned()));

        if queued.is_none() || on_timeout == OnTimeout::Refuse {
            return Err(STALLED.to_owned());
        }
        if let Some(times) = frames.iter().map(|frame| frame.header.times).reduce(TimeRange::hull) {
            self.catalog.add_unwritten(times);
        }
        Ok(())
    }
}
