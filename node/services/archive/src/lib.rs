//! Stores every received record, and searches the records of all nodes.
//!
//! ```text
//! request ─> intake ─> writer ─> journal ─> sealer ─> Parquet segment ─> copier ─> peer, bucket
//! search ─> fan-out ─> list segments ─> assign each byte range to one segment ─> scan ─> merge
//! ```
//!
//! A journal and the segment that it becomes have the same ID, and both can be searched. Each
//! segment describes itself in its footer, and each node keeps an inventory of all nodes' segments,
//! to repair copies and to name losses. While the archive is full or fails, records are still
//! analyzed, but not acknowledged.
//!
//! The query language and the results are in `search`. Start with [`Archive`] and `intake`.

mod adapters;
pub mod backup;
mod catalog;
pub mod client;
mod config;
mod fanout;
mod frame;
mod intake;
mod inventory;
mod load;
mod maintenance;
mod message;
mod personal;
mod quota;
mod repair;
mod scan;
mod segment;
mod service;
mod survey;
mod upload;
mod writer;

pub use adapters::aws;
pub use adapters::bucket::{Bucket, BucketError, Download, Lookup, MAX_OBJECT_BYTES, StoredObject};
pub use catalog::Deletion;
pub use config::{ArchiveConfig, ArchiveConfigError, BucketConfig, MAX_SEAL_MB};
pub use frame::{PositionedBatch, Received};
pub use intake::{CANNOT_STORE, Intake, StoreError};
pub use maintenance::{AnalysisError, Analyzer};
pub use personal::{ArchiveGap, ErasureSample};
pub use segment::partition::PartitionColumns;
pub use upload::{CommittedErasures, Object, split_export};

use actors::detection::provider::ValueProvider;
use actors::losses::Losses;
use actors::mailbox::{CreditedRef, Inbox};
use actors::service::Service;
use catalog::Catalog;
use cluster::BoxFuture;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use domain::time::Clock;
use observability::{Backlog, Metrics, Reporter, counter, gauge};
use rules::RuleSet;
use search::PastMatch;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;
use tokio::sync::Semaphore;

/// Requests that wait for the writer. Each holds at most a few megabytes.
const MAX_QUEUED_APPENDS: usize = 64;

/// Scans that run at once on a node. Each uses all cores, at a low priority.
const MAX_SCANS: usize = 2;

/// A failure to access the archive's files.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The directory cannot be loaded.
    #[error("{reason}")]
    Directory { reason: String },
    /// A journal or segment is unreadable.
    #[error("{reason}")]
    Segment { reason: String },
    /// The list of missing records cannot be saved.
    #[error("{reason}")]
    Gaps { reason: String },
}

/// Returns the members of the cluster, including this node.
pub type Members = Box<dyn Fn() -> Vec<Member> + Send + Sync>;

/// A node of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Changes when the node restarts.
    pub incarnation: u64,
    pub name: String,
    pub region: String,
    pub address: String,
}

pub struct ArchiveDeps {
    pub config: ArchiveConfig,
    pub dir: PathBuf,
    /// The name of this node.
    pub name: String,
    pub members: Members,
    /// Returns whether the member with this ID has been removed from the cluster.
    pub has_left: Box<dyn Fn(u64) -> bool + Send + Sync>,
    pub committed_erasures: CommittedErasures,
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
    pub losses: Losses,
    pub clock: Arc<dyn Clock>,
}

/// Turns the matches of a backtest into findings.
pub trait MatchSink: Send + Sync {
    /// `origin` names what has found them.
    fn raise<'a>(
        &'a self,
        origin: &'a str,
        matches: &'a [PastMatch],
    ) -> BoxFuture<'a, Result<(), String>>;
}

/// A node's archive.
pub struct Archive {
    deps: ArchiveDeps,
    catalog: Catalog,
    inbox: Inbox<writer::Message>,
    appends: CreditedRef<writer::Message>,
    /// Set while the writer is too slow for requests to wait for it.
    is_stalled: AtomicBool,
    /// The time at which a sender was last told to send its records again.
    refused_at: Mutex<Option<Duration>>,
    /// Set while the node may not know all erasures.
    are_searches_suspended: AtomicBool,
    /// Each append holds a clone until it is written, so the strong count is one more than the
    /// number of waiting appends.
    queued: Arc<()>,
    load: load::Load,
    scans: Arc<Semaphore>,
    /// The segments and journals that scans have opened.
    opened_segments: AtomicU64,
    jobs: service::Jobs,
    searches: Mutex<quota::SearchCounter>,
    match_sink: OnceLock<Weak<dyn MatchSink>>,
}

impl Archive {
    pub fn new(deps: ArchiveDeps) -> Arc<Self> {
        let inbox = Inbox::new();
        let mut catalog = Catalog::new(
            deps.dir.clone(),
            deps.name.clone(),
            deps.config.seal_mb << 20,
            deps.losses.clone(),
        );
        catalog.has_bucket = deps.config.bucket.is_some();
        Arc::new(Self {
            catalog,
            appends: inbox.credited(MAX_QUEUED_APPENDS),
            inbox,
            is_stalled: AtomicBool::new(false),
            refused_at: Mutex::default(),
            are_searches_suspended: AtomicBool::new(false),
            queued: Arc::default(),
            load: load::Load::default(),
            scans: Arc::new(Semaphore::new(MAX_SCANS)),
            opened_segments: AtomicU64::new(0),
            jobs: service::Jobs::default(),
            searches: Mutex::default(),
            match_sink: OnceLock::new(),
            deps,
        })
    }

    /// Lets backtests raise findings.
    pub fn set_match_sink(&self, sink: Weak<dyn MatchSink>) {
        let _ = self.match_sink.set(sink);
    }

    /// Records durably that this node has received records before it had an archive. Blocks.
    pub fn record_late_start(&self) -> Result<(), Error> {
        let earlier = search::TimeRange { to: self.deps.clock.wall(), ..search::TimeRange::ALL };
        self.catalog.add_gap("the node received records before it had an archive", earlier);
        self.catalog.load().map_err(|reason| Error::Directory { reason })?;
        self.catalog.save_history().map_err(|reason| Error::Gaps { reason })
    }

    pub const fn is_enabled(&self) -> bool {
        self.deps.config.enabled
    }

    /// Returns the size of the archive on this node, including copies.
    pub fn bytes(&self) -> u64 {
        self.catalog.totals().bytes
    }

    /// Returns the number of searches and backtests that have started at this node.
    pub fn searches(&self) -> u64 {
        domain::lock(&self.searches).total
    }

    /// Returns the archive's actors. `analyzer` receives the records whose analysis was deferred.
    pub fn services(self: &Arc<Self>, analyzer: Arc<dyn Analyzer>) -> Vec<Service> {
        let archive = Arc::clone(self);
        let writer = move |_: &_| writer::Writer::new(Arc::clone(&archive));
        let mut services = vec![Service::actor("writer", &self.inbox, writer)];
        services.extend(maintenance::services(self, analyzer));
        services
    }
}

impl Reporter for Archive {
    fn warnings(&self) -> Vec<String> {
        self.catalog.problems()
    }

    fn metrics(&self, out: &mut Metrics) {
        let totals = self.catalog.totals();
        for (name, help, value) in [
            ("archive_bytes", "Size of the archive, including copies.", totals.bytes),
            ("archive_records", "Records in the archive, including copies.", totals.rows),
            ("archive_segments", "Sealed segments, including copies.", totals.segments),
            ("archive_deferred_records", "Archived records that await analysis.", totals.pending),
            (
                "archive_records_without_copy",
                "Archived records that only this node has.",
                self.records_without_copy(),
            ),
        ] {
            out.add(gauge(name, help), [([], value as f64)]);
        }

        let help = "Segments and journals that searches had to open.";
        let opened = self.opened_segments.load(Ordering::Relaxed);
        out.one(counter("archive_segments_opened_total", help), opened as f64);
    }

    /// Reports unfinished work, for a client that waits until the cluster is idle. Adding a parser
    /// makes the archive parse its segments again.
    fn backlog(&self, out: &mut Backlog) {
        if !self.is_enabled() {
            return;
        }
        out.add_queue("requests to archive", Arc::strong_count(&self.queued) - 1);
        out.add_queue("archived records to analyze", self.catalog.totals().pending as usize);
        let parsers = self.deps.rules.current().parsers().digest();
        out.add_queue("segments to parse again", self.catalog.awaiting_parsers(parsers));
        out.add_queue("segments to tally", self.catalog.awaiting_tally());
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
testkit::install_content!();
