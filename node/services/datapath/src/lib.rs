//! The distributed data path.
//!
//! The node that receives a source's bytes decodes them and forwards the events to the node that
//! owns their site. The owner scores them, persists and replicates the verdicts, and replies. An
//! acknowledged event has a verdict with the requested durability.
//!
//! ```text
//! sender ─Append─> ingest ─Parts─> site owner ─> engine ─> detection ─> verdict writer ─> peers
//!        <─offset─        <─Analyzed───────────────────────────────────────────┘
//! ```
//!
//! Every queue is bounded, so backpressure reaches the sender. Requests are idempotent: events that
//! already have a verdict are recognized by their offset.
//!
//! Scoring is left to `pipeline`, workload ownership to `cluster`, and receivers such as syslog to
//! the `ingest` crate. Start with [`DataPath`], then follow a request through its roles:
//! [`sender`], [`receiver`], `owner` and [`recovery`]. They share the messages of [`protocol`].

pub mod analytics;
mod handlers;
pub mod limits;
mod monitoring;
mod owner;
pub mod protocol;
pub mod receiver;
pub mod recovery;
pub mod sender;
mod startup;

pub use analytics::hourly_counts::history;
pub use owner::engine::{Error, NodeCapacity};
pub use protocol::message::events::read as read_events;
pub use protocol::split::{Portion, group_by_part, parts};
pub use recovery::layout::Layout;
pub use recovery::ledger::WHOLE_SOURCE;

use actors::mailbox::Inbox;
use actors::observe::Directory;
use actors::ports::ThreadMode;
use actors::response::forecaster::ForecasterMessage;
use actors::service::Service;
use archive::{Archive, PositionedBatch, Received, StoreError};
use cluster::BoxFuture;
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use domain::Text;
use limits::{ANALYZE_ATTEMPTS, MAX_CONCURRENT_APPENDS};
use observability::FindingTraces;
use pipeline::adapters::output::FindingsOutput;
use pipeline::supervision_tree::{EDGE, LEARNING, PipelineDeps};
use protocol::message;
use protocol::priority::{Permits, Priority};
use receiver::accounting::IngestStats;
use receiver::budget::{IngestBudget, Reservation, SenderBudget};
use receiver::ingest::Ingest;
use recovery::checkpoints::CheckpointStore;
use recovery::filing_replication::FilingReplicator;
use recovery::registers::Registers;
use recovery::verdict_writer::VerdictWriter;
use rules::RuleSet;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use store::Store;
use tokio::sync::Semaphore;

/// A node's data path. It serves the data lane once it is running.
pub struct DataPath {
    running: OnceLock<RunningState>,
    budget: IngestBudget,
    appends: Permits,
    stats: Arc<IngestStats>,
}

/// The error returned while events temporarily cannot be analyzed.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct DataPathUnavailable(String);

struct RunningState {
    ingest: Arc<Ingest>,
    registers: Arc<Registers>,
    store: Arc<Store>,
    findings: Arc<Replication>,
    filings: FilingReplicator,
    checkpoints: Arc<CheckpointStore>,
    writer: Arc<VerdictWriter>,
    cpu_time: fn() -> Duration,
    pipeline: PipelineDeps,
    forecaster: Inbox<ForecasterMessage>,
    forecasts: Semaphore,
    explanations: Arc<Semaphore>,
    threads: ThreadMode,
}

pub struct DataPathDeps {
    /// The data path replaces the recorder in these with its own.
    pub pipeline: PipelineDeps,
    pub store: Arc<Store>,
    pub output: Option<FindingsOutput>,
    pub archive: Option<Arc<Archive>>,
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    pub traces: Arc<FindingTraces>,
    pub consensus: Service,
    /// The remaining children of the `cluster` branch.
    pub services: Vec<Service>,
    /// The children of the `learning` branch.
    pub learning: [Service; LEARNING.len()],
    /// The children of the `edge` branch.
    pub edge: [Service; EDGE.len()],
    pub checkpoint_interval: Duration,
    pub capacity: NodeCapacity,
}

impl Default for DataPath {
    fn default() -> Self {
        Self::new(IngestBudget::default())
    }
}

impl DataPath {
    pub fn new(budget: IngestBudget) -> Self {
        Self {
            running: OnceLock::new(),
            budget,
            appends: Permits::new(MAX_CONCURRENT_APPENDS),
            stats: Arc::default(),
        }
    }

    /// Runs the node's actors until the future is dropped, and rejects requests before and after.
    /// If an actor failure escalates or the disk fails, the node must exit.
    pub fn run(self: Arc<Self>, deps: DataPathDeps) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move {
            let (running, mut node) = startup::start(deps, Arc::clone(&self.stats)).await?;
            // `run` is called only once.
            let _ = self.running.set(running);
            let _panicked = (&mut node.terminated).await.is_err();
            Err(Error::Terminated(node.exit_reason()))
        })
    }

    /// Stores a last checkpoint, so that an intrusion that spans a restart stays one. It gives up
    /// if detection is stuck.
    pub async fn save_state(&self) {
        let Some(running) = self.running.get() else { return };
        let saved = running.ingest.local.engine.save_state();
        if tokio::time::timeout(limits::SHUTDOWN_TIMEOUT, saved).await.is_err() {
            tracing::warn!("cannot store the last changes of detection's state");
        }
    }

    /// Waits until the node's actors have exited. Dropping the future of [`Self::run`] only asks
    /// them to stop, and a runtime that ends before they have would cancel them in any order.
    pub async fn shutdown(&self) {
        if let Some(directory) = self.directory() {
            actors::supervise::shut_down(directory, "node", limits::SHUTDOWN_TIMEOUT).await;
        }
    }

    /// Returns the outlooks of the cluster's totals, or `None` while the forecaster is down.
    pub async fn total_outlooks(&self) -> Option<Vec<forecast::Outlook>> {
        let (reply, response) = tokio::sync::oneshot::channel();
        self.running.get()?.forecaster.send(ForecasterMessage::Totals(reply)).ok()?;
        response.await.ok()
    }

    /// Returns the actor directory, once the node is running.
    pub fn directory(&self) -> Option<&Directory> {
        Some(&self.running.get()?.ingest.local.engine.directory)
    }

    fn running(&self) -> Result<&RunningState, DataPathUnavailable> {
        let starting = || DataPathUnavailable("detection is still starting on this node".into());
        self.running.get().ok_or_else(starting)
    }

    pub const fn stats(&self) -> &Arc<IngestStats> {
        &self.stats
    }

    /// Returns the cluster's registers, once the node runs.
    pub fn registers(&self) -> Result<Arc<Registers>, DataPathUnavailable> {
        Ok(Arc::clone(&self.running()?.registers))
    }

    /// Returns the site for records that name none.
    pub fn default_site(&self) -> Result<Text, DataPathUnavailable> {
        Ok(self.running()?.ingest.view.default_site())
    }

    /// Returns this node's checkpoints of one entry of entity state, one for each workload.
    async fn entity_states(&self, kind: u8, key: u64) -> Result<Vec<store::EntityState>, String> {
        let running = self.running().map_err(|error| error.to_string())?;
        let store = Arc::clone(&running.store);
        let workloads = running.checkpoints.versions();

        let read = running.threads.run_blocking(move || {
            let view = store.view()?;
            let mut found = Vec::new();
            for workload in workloads.into_keys() {
                // The store reads pages after a given key, so ask for the smallest page after the
                // preceding one.
                let next = view.entities(workload, Some((kind, key.wrapping_sub(1))), 1)?.states;
                found.extend(
                    next.into_iter().filter(|state| state.kind == kind && state.key == key),
                );
            }
            Ok::<_, store::Error>(found)
        });
        read.await.map_err(|error| error.to_string())?.map_err(|error| error.to_string())
    }

    /// Returns the rules in use, once the node runs.
    pub fn rules(&self) -> Result<Arc<RuleSet>, DataPathUnavailable> {
        Ok(self.running()?.ingest.rules.current())
    }

    /// Returns the share of the node's memory for the records that `sender` sends to `site`.
    pub fn budget_of(
        &self,
        sender: &str,
        site: Option<&str>,
    ) -> Result<SenderBudget, DataPathUnavailable> {
        let ingest = &self.running()?.ingest;
        let site = site.map_or_else(|| ingest.view.default_site(), Text::from);
        let priority = Priority::of_sender(sender, &*ingest.view);
        let can_be_deferred = ingest.archive.as_ref().is_some_and(|own| own.may_defer(sender));
        Ok(self.budget.for_sender(sender, &site, priority, can_be_deferred))
    }

    /// Waits until a sender may parse a text of `bytes`. A long wait signals overload.
    pub async fn admit(&self, budget: &SenderBudget, bytes: usize) -> Reservation {
        let reservation = budget.reserve_parsing(bytes);
        match self.running.get() {
            Some(running) => running.ingest.watch_load(reservation).await,
            None => reservation.await,
        }
    }

    /// Archives and analyzes the records that `sender` has pushed. Under overload, those of a
    /// sender with low priority are only archived, and are analyzed later.
    ///
    /// Returns the reason if they were analyzed but not archived, and the sender `can_retry`.
    pub async fn receive(
        &self,
        sender: &str,
        site: Option<&str>,
        durability: message::Durability,
        can_retry: bool,
        streams: &[Received<'_>],
    ) -> Result<Option<StoreError>, DataPathUnavailable> {
        let ingest = &self.running()?.ingest;
        let priority = Priority::of_sender(sender, &*ingest.view);
        let choice = ingest.choose_site(site.map(message::SiteChoice::new), priority);
        let mut received = Vec::new();
        for &records in streams {
            let is_deferred = match &ingest.archive {
                Some(archive) => archive.defer(&choice.site, sender, records).await,
                None => false,
            };
            if !is_deferred {
                received.push(records);
            }
        }
        if received.is_empty() {
            return Ok(None);
        }

        let names: Vec<Text> = received.iter().map(|records| records.source.into()).collect();
        let streams: Vec<_> =
            names.iter().zip(received.iter().map(|records| records.batches)).collect();
        let analysis = self.analyze(site, priority, durability, &streams);
        let intake = ingest.archive_during(&choice, &received, can_retry, analysis).await?;
        Ok(intake.stored.err())
    }

    /// Sends the batches of each stream to the owner of `site` or of this region's site, and waits
    /// for the verdicts. Fails if an owner stays unavailable; the batches can safely be retried.
    pub async fn analyze(
        &self,
        site: Option<&str>,
        priority: Priority,
        durability: message::Durability,
        streams: &[(&Text, &[PositionedBatch])],
    ) -> Result<(), DataPathUnavailable> {
        let ingest = &self.running()?.ingest;
        let site = ingest.choose_site(site.map(message::SiteChoice::new), priority);
        let mut reason = String::new();

        for _ in 0..ANALYZE_ATTEMPTS {
            let attempt = async {
                ingest.wait_for_owners(&site.site).await?;
                let _permit = self.appends.acquire(priority).await;
                ingest.analyze_merged(&site, durability, streams).await
            };
            match attempt.await {
                Ok(()) => return Ok(()),
                Err(error) if ingest.is_cut_off_from(&site.site) => {
                    return Err(DataPathUnavailable(format!("this region is cut off: {error}")));
                }
                Err(error) => reason = error,
            }
        }
        Err(DataPathUnavailable(reason))
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
testkit::install_content!();
