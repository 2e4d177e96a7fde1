//! `settled.redb`: the incidents that have closed by themselves, with their findings.
//!
//! Only a small *head* of each incident is in memory. The file is created when the first incident
//! settles. Every method blocks.

mod tables;

use crate::message::decode_list;
use cluster::replication::{FindingQuery, ReplicatedFinding, SettledFindings};
use domain::entropy::mix64;
use domain::{FindingId, Timestamp, lock};
use erasure::Erasures;
use incidents::settled::{SettledFinding, SettledIncident};
use incidents::{IncidentId, IncidentRecord};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, OnceLock};
use store::Result;
use store::database::{Database, Snapshot};

/// The database's file name in the data directory.
pub const SETTLED_FILE: &str = "settled.redb";

const CACHE_BYTES: usize = 32 << 20;

/// A day of event time, counted from the Unix epoch.
pub(crate) type Day = i64;

/// The part of a settled incident that stays in memory.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Head {
    /// The day of its last event.
    pub day: Day,
    pub digest: u64,
    pub settled_at: Timestamp,
    pub findings: u64,
    pub aliases: Vec<IncidentId>,
}

/// The heads of all settled incidents.
#[derive(Default)]
pub(crate) struct Heads {
    pub all: BTreeMap<IncidentId, Head>,
    leaders: BTreeMap<IncidentId, IncidentId>,
    /// The XOR of the digests of each day's incidents.
    pub days: BTreeMap<Day, u64>,
    findings: u64,
}

impl Heads {
    /// Returns the settled incident that has this ID, or had it before a merge.
    pub fn leader(&self, id: IncidentId) -> Option<IncidentId> {
        self.all.contains_key(&id).then_some(id).or_else(|| self.leaders.get(&id).copied())
    }

    /// Returns a digest of all incidents, which is 0 if there are none.
    pub fn digest(&self) -> u64 {
        self.days.values().fold(0, |digest, day| mix64(digest ^ day))
    }

    fn toggle(&mut self, head: &Head) {
        let digest = self.days.entry(head.day).or_default();
        *digest ^= head.digest;
        if *digest == 0 {
            self.days.remove(&head.day);
        }
    }

    fn set(&mut self, id: IncidentId, head: Option<Head>) {
        if let Some(old) = self.all.remove(&id) {
            self.toggle(&old);
            self.findings -= old.findings;
            old.aliases.iter().for_each(|alias| _ = self.leaders.remove(alias));
        }
        if let Some(head) = head {
            self.toggle(&head);
            self.findings += head.findings;
            self.leaders.extend(head.aliases.iter().map(|alias| (*alias, id)));
            self.all.insert(id, head);
        }
    }
}

/// The settled incidents of a node.
pub struct SettledStore {
    path: PathBuf,
    database: OnceLock<Database>,
    heads: Mutex<Heads>,
    /// Held across a change of both the disk and `heads`.
    writing: Mutex<()>,
}

impl SettledStore {
    /// Opens the file in the data directory `dir`, if it exists.
    pub fn open(dir: &Path) -> Result<Self> {
        let store = Self {
            path: dir.join(SETTLED_FILE),
            database: OnceLock::new(),
            heads: Mutex::default(),
            writing: Mutex::default(),
        };
        if store.path.exists() {
            for (id, head) in tables::heads(&store.database()?.read()?)? {
                store.heads().set(id, Some(head));
            }
        }
        Ok(store)
    }

    /// Opens or creates the file. Only one thread at a time may call this.
    fn database(&self) -> Result<&Database> {
        if let Some(database) = self.database.get() {
            return Ok(database);
        }
        let database = Database::open(&self.path, &tables::SCHEMA, CACHE_BYTES)?;
        Ok(self.database.get_or_init(|| database))
    }

    pub(crate) fn heads(&self) -> MutexGuard<'_, Heads> {
        lock(&self.heads)
    }

    fn read<T: Default>(&self, read: impl FnOnce(&Snapshot) -> Result<T>) -> Result<T> {
        self.database.get().map_or_else(|| Ok(T::default()), |database| read(&database.read()?))
    }

    pub(crate) fn incident(&self, id: IncidentId) -> Result<Option<SettledIncident>> {
        self.read(|txn| tables::incident(txn, id))
    }

    /// Returns an incident as readers see it, encoded as a list.
    pub(crate) fn encoded_summary(&self, id: IncidentId) -> Result<Vec<u8>> {
        self.read(|txn| tables::summary(txn, id))
    }

    pub(crate) fn summary(&self, id: IncidentId) -> Result<Option<IncidentRecord>> {
        let decoded = decode_list(&self.encoded_summary(id)?);
        Ok(decoded.map_err(tables::corrupt)?.pop())
    }

    /// Returns the incidents that hold any of `findings`.
    pub(crate) fn holding(&self, findings: impl Iterator<Item = FindingId>) -> Result<Holders> {
        self.read(|txn| {
            let mut holders = Holders::new();
            for id in findings {
                let places = tables::places(txn, id)?;
                if !places.is_empty() {
                    holders.insert(id, places.into_iter().map(|(incident, _)| incident).collect());
                }
            }
            Ok(holders)
        })
    }

    /// Returns the first incident with an ID above `after`.
    pub(crate) fn next_id(&self, after: Option<IncidentId>) -> Option<IncidentId> {
        let heads = self.heads();
        heads.all.range((after.map_or(Unbounded, Excluded), Unbounded)).next().map(|(id, _)| *id)
    }

    /// Merges incidents into the stored ones, without what `erasures` cover.
    pub(crate) fn merge(&self, incidents: Vec<SettledIncident>, erasures: &Erasures) -> Result<()> {
        let _writing = lock(&self.writing);
        let mut changes = Vec::new();
        for incident in incidents {
            let old = self.incident(incident.id)?;
            let empty =
                || SettledIncident { findings: Vec::new(), history: Vec::new(), ..incident };
            let mut new = old.clone().unwrap_or_else(empty);
            new.join(incident);
            new.erase(erasures);
            if old.as_ref() != Some(&new) {
                changes.push((new.id, old, Some(new)));
            }
        }
        self.replace(changes)
    }

    pub(crate) fn remove(&self, ids: &[IncidentId]) -> Result<()> {
        let _writing = lock(&self.writing);
        let changes = ids.iter().map(|id| Ok((*id, self.incident(*id)?, None)));
        self.replace(changes.collect::<Result<_>>()?)
    }

    /// Applies `erasures` to all incidents, and returns the number that changed.
    pub(crate) fn erase(&self, erasures: &Erasures) -> Result<usize> {
        let mut changed = 0;
        let mut after = None;
        while let Some(id) = self.next_id(after) {
            let _writing = lock(&self.writing);
            let old = self.incident(id)?;
            if let Some(mut new) = old.clone()
                && new.erase(erasures)
            {
                self.replace(vec![(id, old, Some(new))])?;
                changed += 1;
            }
            after = Some(id);
        }
        Ok(changed)
    }

    fn replace(&self, changes: Vec<Replacement>) -> Result<()> {
        if changes.is_empty() {
            return Ok(());
        }
        let heads = self.database()?.write(|txn| {
            let replace = |(id, old, new): &Replacement| {
                old.iter().try_for_each(|old| tables::remove(txn, old))?;
                let head = new.as_ref().map(|new| tables::insert(txn, new)).transpose()?;
                Ok((*id, head.flatten()))
            };
            changes.iter().map(replace).collect::<Result<Vec<_>>>()
        })?;

        let mut known = self.heads();
        heads.into_iter().for_each(|(id, head)| known.set(id, head));
        Ok(())
    }

    /// Returns a finding and the time at which it settled.
    fn finding(
        &self,
        txn: &Snapshot,
        id: FindingId,
    ) -> Result<Option<(SettledFinding, Timestamp)>> {
        let Some(&(incident, chunk)) = tables::places(txn, id)?.first() else { return Ok(None) };
        let settled_at = self.heads().all.get(&incident).map(|head| head.settled_at);
        let mut findings = tables::chunk(txn, incident, chunk)?.into_iter();
        Ok(findings
            .find(|own| own.record.id == id)
            .map(|own| (own, settled_at.unwrap_or_default())))
    }
}

/// The incidents that hold each finding. After a partition, there may be two.
pub(crate) type Holders = BTreeMap<FindingId, BTreeSet<IncidentId>>;

/// An incident's ID, its stored version and its new one.
type Replacement = (IncidentId, Option<SettledIncident>, Option<SettledIncident>);

/// Logs a failed read. The incident service ends the node when it meets the same fault.
fn logged<T: Default>(result: Result<T>) -> T {
    result
        .inspect_err(|error| tracing::error!(%error, "cannot read settled findings"))
        .unwrap_or_default()
}

impl SettledFindings for SettledStore {
    fn get(&self, id: FindingId) -> Option<ReplicatedFinding> {
        logged(self.read(|txn| self.finding(txn, id))).map(|(finding, _)| finding.record)
    }

    fn page(&self, query: &FindingQuery, limit: usize) -> (Vec<ReplicatedFinding>, u64) {
        let closed = |txn: &Snapshot, id| -> Result<Option<ReplicatedFinding>> {
            Ok(self.finding(txn, id)?.map(|(finding, at)| finding.closed(at).record))
        };
        logged(self.read(|txn| {
            let (ids, matching) = tables::select(txn, query, limit)?;
            let records = ids.into_iter().filter_map(|id| closed(txn, id).transpose());
            Ok((records.collect::<Result<_>>()?, matching))
        }))
    }

    fn count(&self) -> u64 {
        self.heads().findings
    }
}
