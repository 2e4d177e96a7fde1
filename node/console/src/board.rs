//! The findings as pages list them: a row for each kind of threat by a source, over all of its
//! hours, and the incidents that they make.
//!
//! While somebody looks, the console has all findings, and hears of each change. How often they are
//! sorted anew follows from how long that takes, so that many findings cost no more than few.

use crate::Console;
use admin::{Error, MOST, assignee, incidents, label_of};
use cluster::replication::{Rank, Record};
use regions::threats::Status;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::{Classification, Incident, Severity, Text, ThreatId, Timestamp, lock};
use tokio::sync::{Mutex as Turn, watch};

/// What sorting may cost: one part in so many of a core.
const SHARE: u32 = 30;

/// After this time all findings are read anew: closed ones are removed some day, of which nobody
/// tells.
const ANEW: Duration = Duration::from_secs(600);

/// Findings that nobody looked at for so long are forgotten.
const UNSEEN: Duration = Duration::from_secs(900);

/// A kind of threat by one source.
#[derive(Clone, Debug)]
pub struct Row {
    /// One for each hour, the gravest first; there is always one.
    records: Vec<Arc<Record>>,
}

impl Row {
    /// The gravest.
    pub fn first(&self) -> &Record {
        &self.records[0]
    }

    /// All.
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.records.iter().map(|record| &**record)
    }

    /// How many there are.
    pub const fn len(&self) -> usize {
        self.records.len()
    }

    /// How bad it is.
    pub fn severity(&self) -> Severity {
        self.first().gravity()
    }

    /// Verdicts in all.
    pub fn verdicts(&self) -> u64 {
        self.records().map(Record::verdicts).sum()
    }

    /// When it was seen first and last.
    pub fn seen(&self) -> (Timestamp, Timestamp) {
        let first = self.records().map(|r| r.first_seen).min();
        let last = self.records().map(|r| r.last_seen).max();
        (first.unwrap_or_default(), last.unwrap_or_default())
    }

    /// Whether there is still something to do.
    pub fn is_open(&self) -> bool {
        self.first().status() != Status::Closed
    }

    /// Who works on it.
    pub fn assignee(&self) -> Option<&Text> {
        self.records().find_map(assignee)
    }

    /// What somebody said it is.
    pub fn label(&self) -> Option<Classification> {
        self.records().find_map(label_of)
    }
}

/// All findings at one moment.
#[derive(Debug, Default)]
pub struct Sorted {
    /// The gravest first.
    pub rows: Vec<Row>,
    /// The row of each finding.
    places: HashMap<ThreatId, usize>,
    /// What is to be handled, the gravest first.
    pub incidents: Vec<Incident>,
    /// Open findings that are in no incident, since there are too many.
    pub left_out: usize,
    /// Findings, open and closed.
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

    /// The row of a finding.
    pub fn row(&self, id: ThreatId) -> Option<&Row> {
        self.rows.get(*self.places.get(&id)?)
    }

    /// A finding.
    pub fn record(&self, id: ThreatId) -> Option<&Record> {
        self.row(id)?.records().find(|record| record.id == id)
    }
}

/// What is known, and what came while all of it was read.
#[derive(Default)]
struct Held {
    all: Option<BTreeMap<ThreatId, Arc<Record>>>,
    meanwhile: BTreeMap<ThreatId, Arc<Record>>,
    looked: Duration,
}

/// What was sorted, from which version, when, and how long that took.
#[derive(Default)]
struct Last {
    sorted: Arc<Sorted>,
    version: Option<u64>,
    read: Option<(Duration, u64)>,
    at: Duration,
    took: Duration,
}

/// The findings, while somebody looks.
#[derive(Default)]
pub struct Board {
    held: Mutex<Held>,
    last: Turn<Last>,
    version: watch::Sender<u64>,
}

impl Board {
    /// These findings have changed.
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

    /// Hears of each change.
    pub fn follow(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }
}

impl Console {
    /// All findings, sorted.
    ///
    /// # Errors
    /// Why they cannot be read.
    pub(super) async fn sorted(&self) -> Result<Arc<Sorted>, Error> {
        let board = &self.board;
        let mut last = board.last.lock().await;
        let now = self.now();
        lock(&board.held).looked = now;
        // In a state nobody tells of changes; each one has an entry in the audit log.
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
        // A hundred thousand take a while.
        let sorted = tokio::task::spawn_blocking(move || Sorted::of(records)).await;
        let sorted = Arc::new(sorted.unwrap_or_default());
        let took = self.now().saturating_sub(begun);
        (last.sorted, last.version) = (Arc::clone(&sorted), Some(version));
        (last.at, last.took) = (self.now(), took);
        Ok(sorted)
    }
}
