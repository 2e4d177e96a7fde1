//! Commits detection records to the store and writes findings to the output. After a crash the
//! output is truncated to the committed length, so every reported finding is stored and none is
//! reported twice.
//!
//! [`CommitBuilder`] defines the stored and reported content of a record, for both `detect` and
//! cluster nodes. Only the ledger differs: here it covers input files, and on a node the source
//! ranges that the node analyzes.
//!
//! The ledger holds the counts of each range and a hash of its verdicts.
//!
//! A *detection record* is not a log record: it holds the pipeline's results since the previous
//! one.

mod bundles;
mod commits;
mod feed;
mod hours;
mod windows;

pub use bundles::{
    Bundles, MAX_BUNDLES, describe, find_bundle, latest_bundle, store_bundle, store_cluster_bundle,
};
pub use commits::CommitBuilder;
pub use feed::{
    ChangeFeed, FindingChange, FindingWriter, ReportData, ReportingMode, write_findings,
};
pub use hours::HourlyCounter;
pub use windows::{clear_windows, load_windows};

use crate::adapters::output::FindingsOutput;
use actors::detection::recorder::{DetectionRecord, Recorder};
use actors::losses::{Loss, Losses};
use actors::ports::{BoxFuture, Error};
use detection::aggregation::is_expired;
use domain::{Finding, Timestamp, lock};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Mutex};
use store::{LedgerEntry, Store};
use windows::SaveStamp;

pub const SOURCE_CHECKPOINT: &str = "source/";

/// The checkpoint key of the greatest event time. Findings that ended long before it are closed.
pub const NEWEST_CHECKPOINT: &str = "newest";

/// The most findings that a restart resumes. Only those whose hour can still grow are needed.
const MAX_RESUMED_FINDINGS: usize = 10_000;

/// Commits the output of the findings actor in a standalone run.
pub struct StoreRecorder {
    store: Option<Arc<Store>>,
    /// Distinguishes the ledgers of runs over the same files. `None` when following, where each
    /// segment has its own ledger.
    run: Option<String>,
    /// The names of the inputs, indexed by source ID.
    sources: Vec<String>,
    state: Mutex<RecorderState>,
}

/// One file of an input.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SegmentKey {
    source: usize,
    segment: u64,
}

struct RecorderState {
    commits: CommitBuilder,
    /// The ledger's end offset, by source and segment.
    ends: BTreeMap<SegmentKey, u64>,
    stamp: SaveStamp,
}

impl StoreRecorder {
    /// Creates a recorder that commits to `store`, if any, and streams findings to `output`.
    pub fn new(
        store: Option<Arc<Store>>,
        output: Option<FindingsOutput>,
        run: Option<String>,
        sources: Vec<String>,
        started: Timestamp,
    ) -> Self {
        let reporting = if run.is_some() { ReportingMode::AtEnd } else { ReportingMode::Streaming };
        let commits = CommitBuilder::new(reporting, writers(output), HourlyCounter::default());
        let state = Mutex::new(RecorderState {
            commits,
            ends: BTreeMap::new(),
            stamp: SaveStamp { epoch: started.micros() as u64, sequence: 0 },
        });
        Self { store, run, sources, state }
    }

    /// Restores the findings that an earlier process reported.
    pub fn resume(&self, findings: &[Finding]) {
        lock(&self.state).commits.feed.resume(findings);
    }

    pub fn take_report_data(&self) -> ReportData {
        lock(&self.state).commits.feed.take_report_data()
    }

    fn name(&self, source: usize) -> &str {
        self.sources.get(source).map_or("?", String::as_str)
    }

    /// Sums a record's receipts into one ledger entry per segment, and advances `ends` past them.
    fn ledger(
        &self,
        record: &DetectionRecord,
        ends: &mut BTreeMap<SegmentKey, u64>,
    ) -> Result<Vec<LedgerEntry>, Error> {
        let mut sums: BTreeMap<SegmentKey, (LedgerEntry, blake3::Hasher)> = BTreeMap::new();
        for batch in &record.receipts {
            let key = SegmentKey { source: batch.source.0 as usize, segment: batch.segment };
            let (sum, hash) = match sums.entry(key) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    let sum = self.empty_entry(key, ends)?;
                    entry.insert((sum, blake3::Hasher::new()))
                }
            };
            sum.end = batch.end_offset;
            sum.events += batch.events;
            sum.flagged += batch.flagged.len() as u64;
            hash.update(&batch.verdicts.to_le_bytes());
        }

        let mut entries = Vec::with_capacity(sums.len());
        for (key, (mut sum, hash)) in sums {
            ends.insert(key, sum.end);
            sum.verdicts = *hash.finalize().as_bytes();
            entries.push(sum);
        }
        Ok(entries)
    }

    /// Returns an entry without events at the end of a segment's ledger.
    fn empty_entry(
        &self,
        key: SegmentKey,
        ends: &BTreeMap<SegmentKey, u64>,
    ) -> Result<LedgerEntry, Error> {
        let source = self.ledger_key(key);
        let start = match ends.get(&key) {
            Some(end) => *end,
            None => self.stored_end(&source)?,
        };
        Ok(LedgerEntry { source, start, end: start, events: 0, flagged: 0, verdicts: [0; 32] })
    }

    fn ledger_key(&self, SegmentKey { source, segment }: SegmentKey) -> String {
        let name = self.name(source);
        match &self.run {
            Some(run) => format!("{run}{name}"),
            None => format!("{name}@{segment}"),
        }
    }

    /// Returns the offset that an earlier process reached in a segment.
    fn stored_end(&self, ledger: &str) -> Result<u64, Error> {
        let Some(store) = &self.store else { return Ok(0) };
        let end = store.view().and_then(|view| view.ledger_end(ledger));
        end.map_err(|error| Error::Storage(error.to_string()))
    }

    /// Reports and commits one record. The windows of hosts and accounts are saved with `stamp`,
    /// which orders the saves of all runs.
    fn write(&self, mut record: DetectionRecord) -> Result<(), Error> {
        let state = &mut *lock(&self.state);
        let ledger = self.ledger(&record, &mut state.ends)?;
        let name = |id: domain::SourceId| self.name(id.0 as usize).to_owned();
        state.stamp.sequence += 1;
        let entities = windows::to_stored(std::mem::take(&mut record.windows), state.stamp);
        let commit = store::Commit { entities, ..state.commits.build(record, ledger, name)? };

        let Some(store) = &self.store else { return Ok(()) };
        store.commit(&commit).map(drop).map_err(|error| Error::Storage(error.to_string()))
    }
}

/// Returns the writers for a run: the findings output, if there is one.
pub fn writers(output: Option<FindingsOutput>) -> Vec<Box<dyn FindingWriter>> {
    output.into_iter().map(|output| Box::new(output) as Box<dyn FindingWriter>).collect()
}

/// Adapts a [`StoreRecorder`] to the recorder port.
#[derive(Clone)]
pub struct RecorderHandle(pub Arc<StoreRecorder>);

impl Recorder for RecorderHandle {
    /// Returns whether records should include the events of findings' timelines, which only a store
    /// keeps.
    fn stores_matches(&self) -> bool {
        self.0.store.is_some()
    }

    fn record(&self, record: DetectionRecord) -> BoxFuture<'_, Result<(), Error>> {
        let this = Arc::clone(&self.0);
        Box::pin(async move {
            let written = platform::task::spawn_blocking(move || this.write(record)).await;
            written.map_err(|error| Error::Panicked(error.to_string()))?
        })
    }
}

/// A placeholder recorder that discards everything.
#[derive(Clone, Copy, Debug)]
pub struct NullRecorder;

impl Recorder for NullRecorder {
    fn record(&self, _: DetectionRecord) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(std::future::ready(Ok(())))
    }
}

/// Loads the findings of an earlier process that are still open.
pub fn load_open_findings(store: &Store, losses: &Losses) -> Result<Vec<Finding>, store::Error> {
    let view = store.view()?;
    let newest = view.checkpoint(NEWEST_CHECKPOINT)?.and_then(|bytes| bytes.try_into().ok());
    let newest = newest.map(|bytes| Timestamp::from_micros(i64::from_le_bytes(bytes)));

    let query = store::FindingQuery {
        order: store::FindingOrder::Latest,
        limit: MAX_RESUMED_FINDINGS,
        ..store::FindingQuery::default()
    };
    let mut findings = view.findings(&query)?;
    // Expired findings were already closed and reported, unless the last events came in a burst.
    findings.retain(|finding| newest.is_none_or(|newest| !is_expired(finding, newest)));
    // A full result may have left findings out. Their number is unknown, so it counts as one loss.
    losses.record(Loss::FindingResumeLimit, u64::from(findings.len() == MAX_RESUMED_FINDINGS));
    Ok(findings)
}
