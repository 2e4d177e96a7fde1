//! A cache of all findings as the console lists them: one row per entity and class across all
//! hours, plus the incidents they form.
//!
//! While the console is in use, the cache holds every finding and receives each change. The
//! interval between re-sorts is proportional to the time a sort takes, so the CPU cost does not
//! grow with the number of findings.

use crate::Console;
use admin::{Error, MOST, assignee, incidents, label_of};
use cluster::replication::{Rank, Record};
use regions::threats::Status;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::{Classification, Incident, Severity, Text, ThreatId, Timestamp, lock};
use tokio::sync::{Mutex as Turn, watch};

/// Sorting may use one part in this many of a CPU core.
const SHARE: u32 = 30;

/// The interval between full reloads. Closed findings eventually expire without a change
/// notification.
const ANEW: Duration = Duration::from_secs(600);

/// The cache is dropped after going unused for this long.
const UNSEEN: Duration = Duration::from_secs(900);

/// The findings of one class for one entity.
#[derive(Clone, Debug)]
pub struct Row {
    /// One finding per hour, most severe first. Never empty.
    records: Vec<Arc<Record>>,
}

impl Row {
    /// Returns the most severe finding.
    pub fn first(&self) -> &Record {
        &self.records[0]
    }

    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.records.iter().map(|record| &**record)
    }

    pub const fn len(&self) -> usize {
        self.records.len()
    }

    pub fn severity(&self) -> Severity {
        self.first().gravity()
    }

    /// Returns the total number of verdicts.
    pub fn verdicts(&self) -> u64 {
        self.records().map(Record::verdicts).sum()
    }

    /// Returns the first-seen and last-seen times.
    pub fn seen(&self) -> (Timestamp, Timestamp) {
        let first = self.records().map(|r| r.first_seen).min();
        let last = self.records().map(|r| r.last_seen).max();
        (first.unwrap_or_default(), last.unwrap_or_default())
    }

    /// Returns whether the findings have not been closed.
    pub fn is_open(&self) -> bool {
        self.first().status() != Status::Closed
    }

    pub fn assignee(&self) -> Option<&Text> {
        self.records().find_map(assignee)
    }

    /// Returns the analyst's classification, if any.
    pub fn label(&self) -> Option<Classification> {
        self.records().find_map(label_of)
    }
}

/// A sorted snapshot of all findings.
#[derive(Debug, Default)]
pub struct Sorted {
    /// Most severe first.
    pub rows: Vec<Row>,
    /// The row index of each finding.
    places: HashMap<ThreatId, usize>,
    /// The open incidents, most severe first.
    pub incidents: Vec<Incident>,
    /// The number of open findings beyond the limit for incident grouping.
    pub left_out: usize,
    /// The total number of findings, open and closed.
    pub known: usize,
}

impl Sorted {
    fn of(mut records: Vec<Arc<Record>>) -> Self {
        records.sort_by_cached_key(|record| Rank::of(record));
        let is_open = |r: &&Arc<Record>| r.status() != Status::Closed;
        let open = records.iter().filter(is_open).count();
        let incidents = incidents(records.iter().filter(is_open).take(MOST).map(|r| &**r));
        let (mut rows, mut places): (Vec<Row>, HashMap<_, usize>) = (Vec::new(), HashMap::new());
        for record in &records {
            let key = (&record.entity, record.class, record.status() == Status::Closed);
            let place = *places.entry(key).or_insert(rows.len());
            match rows.get_mut(place) {
                Some(row) => row.records.push(Arc::clone(record)),
                None => rows.push(Row { records: vec![Arc::clone(record)] }),
            }
        }
        let places = rows.iter().enumerate();
        let places = places.flat_map(|(n, row)| row.records().map(move |record| (record.id, n)));
        Self {
            places: places.collect(),
            incidents,
            left_out: open.saturating_sub(MOST),
            known: records.len(),
            rows,
        }
    }

    /// Returns the row that contains a finding.
    pub fn row(&self, id: ThreatId) -> Option<&Row> {
        self.rows.get(*self.places.get(&id)?)
    }

    pub fn record(&self, id: ThreatId) -> Option<&Record> {
        self.row(id)?.records().find(|record| record.id == id)
    }
}

/// The cached findings, and the changes that arrived during a reload.
#[derive(Default)]
struct Held {
    all: Option<BTreeMap<ThreatId, Arc<Record>>>,
    meanwhile: BTreeMap<ThreatId, Arc<Record>>,
    looked: Duration,
}

/// The latest snapshot, with its version, creation time and cost.
#[derive(Default)]
struct Last {
    sorted: Arc<Sorted>,
    version: Option<u64>,
    read: Option<(Duration, u64)>,
    at: Duration,
    took: Duration,
}

/// Caches all findings while the console is in use.
#[derive(Default)]
pub struct Board {
    held: Mutex<Held>,
    last: Turn<Last>,
    version: watch::Sender<u64>,
}

impl Board {
    /// Applies changed findings, or drops the cache if it has been idle.
    pub fn changed(&self, records: &[Record], now: Duration) {
        let mut held = lock(&self.held);
        if now.saturating_sub(held.looked) > UNSEEN {
            *held = Held { looked: held.looked, ..Held::default() };
            return;
        }
        for record in records {
            let record = Arc::new(record.clone());
            if let Some(all) = &mut held.all {
                all.insert(record.id, Arc::clone(&record));
            }
            held.meanwhile.insert(record.id, record);
        }
        drop(held);
        self.version.send_modify(|version| *version += 1);
    }

    /// Returns a receiver that is notified of each change.
    pub fn follow(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }
}

impl Console {
    /// Returns a sorted snapshot of all findings.
    ///
    /// # Errors
    /// Returns an error if the findings cannot be read.
    pub(super) async fn sorted(&self) -> Result<Arc<Sorted>, Error> {
        let board = &self.board;
        let mut last = board.last.lock().await;
        let now = self.now();
        lock(&board.held).looked = now;
        // A standalone store sends no change notifications, but every change adds an audit entry.
        let changes = match self.findings().cluster() {
            Some(_) => 0,
            None => self.agreement.read(|log| log.audit().count()).unwrap_or_default(),
        };
        let is_old = last.read.is_none_or(|(at, known)| now - at > ANEW || known != changes);
        if is_old || lock(&board.held).all.is_none() {
            lock(&board.held).meanwhile.clear();
            let read = self.findings().every().await?;
            let mut all: BTreeMap<ThreatId, Arc<Record>> =
                read.into_iter().map(|record| (record.id, Arc::new(record))).collect();
            let mut held = lock(&board.held);
            all.extend(std::mem::take(&mut held.meanwhile));
            held.all = Some(all);
            (last.read, last.version) = (Some((now, changes)), None);
        }
        let version = *board.version.borrow();
        let soon = now.saturating_sub(last.at) < last.took * SHARE;
        if last.version == Some(version) || (soon && last.version.is_some()) {
            return Ok(Arc::clone(&last.sorted));
        }
        let records: Vec<Arc<Record>> = {
            let mut held = lock(&board.held);
            held.meanwhile.clear();
            held.all.iter().flat_map(|all| all.values().cloned()).collect()
        };
        let begun = self.now();
        // Sorting 100,000 findings is too slow for an async worker.
        let sorted = tokio::task::spawn_blocking(move || Sorted::of(records)).await;
        let sorted = Arc::new(sorted.unwrap_or_default());
        let took = self.now().saturating_sub(begun);
        (last.sorted, last.version) = (Arc::clone(&sorted), Some(version));
        (last.at, last.took) = (self.now(), took);
        Ok(sorted)
    }
}
