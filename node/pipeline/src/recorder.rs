//! Stores records and then writes findings, in that order: every reported finding is stored, and
//! after a kill the output is cut back to what the store knows, so that nothing is reported twice.
//!
//! [`Commits`] defines what is stored and reported of a record, for `detect` and for nodes. The
//! ledger depends on where events come from: here from input files, in a node from ranges of the
//! sources that it judges.

mod bundles;
mod commits;
mod feed;
mod hours;

pub use bundles::{
    BUNDLES_KEPT, Bundles, describe, find_bundle, keep_bundle, keep_cluster_bundle, latest_bundle,
};
pub use commits::Commits;
pub use feed::{Feed, FindingChange, Kept, Reporting, Sink};
pub use hours::Hours;

use crate::adapters::output::Output;
use actors::detection::recorder::{Record, Recorder};
use actors::losses::{Loss, Losses};
use actors::ports::{BoxFuture, Error};
use detection::folding::over;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use store::{LedgerEntry, Store};
use threat::{Threat, Timestamp};

/// Prefix of the checkpoints of sources.
pub const SOURCE_CHECKPOINT: &str = "source/";

/// Name of the checkpoint that holds the greatest event time: what ended long before it is closed.
pub const NEWEST_CHECKPOINT: &str = "newest";

/// Threats of followed logs that a restart takes up again: those of the hours that may still grow.
const RESUMED_THREATS: usize = 10_000;

/// What stands behind the threats actor of a run.
pub struct StoreRecorder {
    store: Option<Arc<Store>>,
    /// Distinguishes the ledgers of runs over the same files; without it logs are followed, and
    /// each of the files that one is rotated into has a ledger.
    run: Option<String>,
    sources: Vec<String>,
    state: Mutex<State>,
}

struct State {
    commits: Commits,
    /// Where the ledger of each segment of a source ends.
    ends: BTreeMap<(usize, u64), u64>,
}

impl StoreRecorder {
    /// Records into `store` (nowhere without one) and writes findings to `output`.
    pub fn new(
        store: Option<Arc<Store>>,
        output: Option<Output>,
        run: Option<String>,
        sources: Vec<String>,
    ) -> Self {
        let reporting = if run.is_some() { Reporting::AtTheEnd } else { Reporting::AsTheyCome };
        let commits = Commits::new(reporting, sinks(output), Hours::default());
        let state = Mutex::new(State { commits, ends: BTreeMap::new() });
        Self { store, run, sources, state }
    }

    /// Continues with threats that an earlier process reported.
    pub fn resume(&self, known: &[Threat]) {
        self.state().commits.feed.resume(known);
    }

    /// What was kept for a report, taken out.
    pub fn take_kept(&self) -> Kept {
        self.state().commits.feed.take_kept()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn name(&self, source: usize) -> &str {
        self.sources.get(source).map_or("?", String::as_str)
    }

    fn ledger(
        &self,
        record: &Record,
        ends: &mut BTreeMap<(usize, u64), u64>,
    ) -> Result<Vec<LedgerEntry>, Error> {
        let mut sums: BTreeMap<(usize, u64), (LedgerEntry, blake3::Hasher)> = BTreeMap::new();
        for batch in &record.accounted {
            let key = (batch.source.0 as usize, batch.segment);
            let (sum, hash) = match sums.entry(key) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    let source = self.ledger_name(key);
                    let start = match ends.get(&key) {
                        Some(end) => *end,
                        None => self.stored_end(&source)?,
                    };
                    let sum = LedgerEntry {
                        source,
                        start,
                        end: start,
                        events: 0,
                        threats: 0,
                        verdicts: [0; 32],
                    };
                    entry.insert((sum, blake3::Hasher::new()))
                }
            };
            sum.end = batch.end_offset;
            sum.events += batch.events;
            sum.threats += batch.threats.len() as u64;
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

    /// What a segment's ledger is kept under.
    fn ledger_name(&self, (source, segment): (usize, u64)) -> String {
        let name = self.name(source);
        match &self.run {
            Some(run) => format!("{run}{name}"),
            None => format!("{name}@{segment}"),
        }
    }

    /// Where an earlier process got to in a segment.
    fn stored_end(&self, ledger: &str) -> Result<u64, Error> {
        let Some(store) = &self.store else { return Ok(0) };
        let end = store.view().and_then(|view| view.ledger_end(ledger));
        end.map_err(|e| Error::Storage(e.to_string()))
    }

    fn write(&self, record: Record) -> Result<(), Error> {
        let state = &mut *self.state();
        let ledger = self.ledger(&record, &mut state.ends)?;
        let name = |id: threat::SourceId| self.name(id.0 as usize).to_owned();
        let commit = state.commits.of(record, ledger, name)?;
        let Some(store) = &self.store else { return Ok(()) };
        store.commit(&commit).map(drop).map_err(|e| Error::Storage(e.to_string()))
    }
}

/// The sinks that there are: a file of findings, where one is wanted.
pub fn sinks(output: Option<Output>) -> Vec<Box<dyn Sink>> {
    output.into_iter().map(|output| Box::new(output) as Box<dyn Sink>).collect()
}

/// The recorder as a port.
#[derive(Clone)]
pub struct Shared(pub Arc<StoreRecorder>);

impl Recorder for Shared {
    fn record(&self, record: Record) -> BoxFuture<'_, Result<(), Error>> {
        let this = Arc::clone(&self.0);
        Box::pin(async move {
            tokio::task::spawn_blocking(move || this.write(record))
                .await
                .map_err(|e| Error::Panicked(e.to_string()))?
        })
    }
}

/// Keeps nothing: in the place of a recorder that is still to come.
#[derive(Clone, Copy, Debug)]
pub struct Nowhere;

impl Recorder for Nowhere {
    fn record(&self, _: Record) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(std::future::ready(Ok(())))
    }
}

/// The threats of an earlier process that are not over, to go on with.
///
/// # Errors
/// When the store fails.
pub fn known_threats(store: &Store, losses: &Losses) -> Result<Vec<Threat>, store::Error> {
    let view = store.view()?;
    let newest = view.checkpoint(NEWEST_CHECKPOINT)?.and_then(|b| b.try_into().ok());
    let newest = newest.map(|b| Timestamp::from_micros(i64::from_le_bytes(b)));
    let query = store::Query {
        order: store::Order::Latest,
        limit: RESUMED_THREATS,
        ..store::Query::default()
    };
    let mut known = view.threats(&query)?;
    // Those that are over were closed, and told of, unless the newest events came in a rush.
    known.retain(|t| newest.is_none_or(|n| !over(t, n)));
    losses.record(Loss::FindingResumeLimit, u64::from(known.len() == RESUMED_THREATS));
    Ok(known)
}
