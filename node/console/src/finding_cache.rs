//! A cache of all findings as the console lists them: one row per entity and class across all
//! hours, plus the incidents they form.
//!
//! While the console is in use, the cache holds every finding and receives each change. The
//! interval between re-sorts is proportional to the time a sort takes, so the CPU cost does not
//! grow with the number of findings.

use crate::Console;
use admin::{Error, assignee, incidents, label_of};
use cluster::replication::{FindingRank, ReplicatedFinding};
use coordination::findings::TriageStatus;
use domain::Filings;
use domain::{Classification, FindingId, Incident, Severity, Text, Timestamp, lock};
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;

/// Sorting may use one part in this many of a CPU core.
const SORT_BUDGET_DIVISOR: u32 = 30;

/// The interval between full reloads. Closed findings eventually expire without a change
/// notification.
const RELOAD_INTERVAL: Duration = Duration::from_secs(600);

/// The interval between fetches of the filings, which send no change notifications.
const FILINGS_INTERVAL: Duration = Duration::from_secs(2);

/// The cache is dropped after going unused for this long.
const IDLE_TIMEOUT: Duration = Duration::from_secs(900);

/// The findings of one class for one entity.
#[derive(Clone, Debug)]
pub struct FindingRow {
    /// One finding per hour, most severe first. Never empty.
    records: Vec<Arc<ReplicatedFinding>>,
}

impl FindingRow {
    /// Returns the most severe finding.
    pub fn first(&self) -> &ReplicatedFinding {
        &self.records[0]
    }

    pub fn records(&self) -> impl Iterator<Item = &ReplicatedFinding> {
        self.records.iter().map(|record| &**record)
    }

    pub const fn len(&self) -> usize {
        self.records.len()
    }

    pub fn severity(&self) -> Severity {
        self.first().effective_severity()
    }

    pub fn verdicts(&self) -> u64 {
        self.records().map(ReplicatedFinding::verdicts).sum()
    }

    pub fn time_range(&self) -> (Timestamp, Timestamp) {
        let first = self.records().map(|r| r.first_seen).min();
        let last = self.records().map(|r| r.last_seen).max();
        (first.unwrap_or_default(), last.unwrap_or_default())
    }

    pub fn is_open(&self) -> bool {
        self.first().status() != TriageStatus::Closed
    }

    pub fn assignee(&self) -> Option<&Text> {
        self.records().find_map(assignee)
    }

    pub fn label(&self) -> Option<Classification> {
        self.records().find_map(label_of)
    }
}

/// A sorted snapshot of all findings.
#[derive(Debug, Default)]
pub struct FindingSnapshot {
    /// Most severe first.
    pub rows: Vec<FindingRow>,
    row_index: HashMap<FindingId, usize>,
    /// The open incidents, most severe first.
    pub incidents: Vec<Incident>,
    pub filings: Arc<Filings>,
    /// The total number of findings, open and closed.
    pub total: usize,
}

impl FindingSnapshot {
    fn new(mut records: Vec<Arc<ReplicatedFinding>>, filings: Arc<Filings>) -> Self {
        records.sort_by_cached_key(|record| FindingRank::from_record(record));
        let is_open = |r: &&Arc<ReplicatedFinding>| r.status() != TriageStatus::Closed;
        let incidents = incidents(records.iter().filter(is_open).map(|r| &**r), &filings);
        let (mut rows, mut row_by_key) = (Vec::<FindingRow>::new(), HashMap::new());
        for record in &records {
            let key = (&record.entity, record.class, record.status() == TriageStatus::Closed);
            let index = *row_by_key.entry(key).or_insert(rows.len());
            match rows.get_mut(index) {
                Some(row) => row.records.push(Arc::clone(record)),
                None => rows.push(FindingRow { records: vec![Arc::clone(record)] }),
            }
        }
        let row_index = rows.iter().enumerate();
        let row_index =
            row_index.flat_map(|(n, row)| row.records().map(move |record| (record.id, n)));
        Self { row_index: row_index.collect(), incidents, filings, total: records.len(), rows }
    }

    pub fn row(&self, id: FindingId) -> Option<&FindingRow> {
        self.rows.get(*self.row_index.get(&id)?)
    }

    pub fn record(&self, id: FindingId) -> Option<&ReplicatedFinding> {
        self.row(id)?.records().find(|record| record.id == id)
    }
}

/// The cached findings, and the changes that arrived during a reload.
#[derive(Default)]
struct CacheState {
    all: Option<BTreeMap<FindingId, Arc<ReplicatedFinding>>>,
    pending: BTreeMap<FindingId, Arc<ReplicatedFinding>>,
    last_used: Duration,
}

/// The latest snapshot, with its version, creation time and cost.
#[derive(Default)]
struct SortState {
    snapshot: Arc<FindingSnapshot>,
    version: Option<u64>,
    loaded: Option<(Duration, u64)>,
    /// The latest filings, and the time at which they are due to be fetched again.
    filings: (Arc<Filings>, Duration),
    sorted_at: Duration,
    sort_time: Duration,
}

/// Caches all findings while the console is in use.
#[derive(Default)]
pub struct FindingCache {
    state: Mutex<CacheState>,
    last: tokio::sync::Mutex<SortState>,
    version: watch::Sender<u64>,
}

impl FindingCache {
    /// Applies changed findings, or drops the cache if it has been idle.
    pub fn apply_changes(&self, records: &[ReplicatedFinding], now: Duration) {
        let mut state = lock(&self.state);
        if now.saturating_sub(state.last_used) > IDLE_TIMEOUT {
            *state = CacheState { last_used: state.last_used, ..CacheState::default() };
            return;
        }
        for record in records {
            let record = Arc::new(record.clone());
            if let Some(all) = &mut state.all {
                all.insert(record.id, Arc::clone(&record));
            }
            state.pending.insert(record.id, record);
        }
        drop(state);
        self.version.send_modify(|version| *version += 1);
    }

    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }
}

impl Console {
    pub(super) async fn finding_snapshot(&self) -> Result<Arc<FindingSnapshot>, Error> {
        let cache = &self.findings;
        let mut last = cache.last.lock().await;
        let now = self.now();
        lock(&cache.state).last_used = now;
        // A standalone store sends no change notifications, but every change adds an audit entry.
        let changes = match self.findings().cluster() {
            Some(_) => 0,
            None => self.control.read(|log| log.audit().count()).unwrap_or_default(),
        };
        let is_stale =
            last.loaded.is_none_or(|(at, known)| now - at > RELOAD_INTERVAL || known != changes);
        if is_stale || lock(&cache.state).all.is_none() {
            lock(&cache.state).pending.clear();
            let read = self.findings().list_all().await?;
            let mut all: BTreeMap<FindingId, Arc<ReplicatedFinding>> =
                read.into_iter().map(|record| (record.id, Arc::new(record))).collect();
            let mut state = lock(&cache.state);
            all.extend(std::mem::take(&mut state.pending));
            state.all = Some(all);
            (last.loaded, last.version) = (Some((now, changes)), None);
        }
        if now >= last.filings.1 {
            // After an error, the previous filings still group almost all findings correctly.
            let filings = self.findings().filings().await.ok();
            if let Some(filings) = filings.filter(|filings| *filings != *last.filings.0) {
                last.filings.0 = Arc::new(filings);
            }
            let cost = self.now().saturating_sub(now);
            last.filings.1 = now + FILINGS_INTERVAL.max(cost * SORT_BUDGET_DIVISOR);
        }
        let version = *cache.version.borrow();
        let is_too_soon = now.saturating_sub(last.sorted_at) < last.sort_time * SORT_BUDGET_DIVISOR;
        let has_filings = Arc::ptr_eq(&last.filings.0, &last.snapshot.filings);
        if (last.version == Some(version) && has_filings) || (is_too_soon && last.version.is_some())
        {
            return Ok(Arc::clone(&last.snapshot));
        }
        let records: Vec<Arc<ReplicatedFinding>> = {
            let mut state = lock(&cache.state);
            state.pending.clear();
            state.all.iter().flat_map(|all| all.values().cloned()).collect()
        };
        let (start, filings) = (self.now(), Arc::clone(&last.filings.0));
        // Sorting 100,000 findings is too slow for an async worker.
        let sorted =
            tokio::task::spawn_blocking(move || FindingSnapshot::new(records, filings)).await;
        let sorted = Arc::new(sorted.unwrap_or_default());
        (last.snapshot, last.version) = (Arc::clone(&sorted), Some(version));
        (last.sorted_at, last.sort_time) = (self.now(), self.now().saturating_sub(start));
        Ok(sorted)
    }
}
