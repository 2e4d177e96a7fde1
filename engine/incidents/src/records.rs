//! A replica of all records, with the digests by which replicas are compared.
//!
//! A record is a finding's membership in an incident, an entry of an incident's history, a comment,
//! an attachment or an investigation. Versions of a record merge to the same result in any order.

use crate::investigation::Investigation;
use crate::record::{Marker, Record, RecordKey, ResponseNote, encode};
use crate::{IncidentId, IncidentList, IncidentRecord};
use coordination::clock::Stamp;
use coordination::findings::limits::MAX_RECORDS;
use crdts::LWWReg;
use domain::FindingId;
use domain::entity::hash_bytes;
use smart_default::SmartDefault;
use std::collections::{BTreeMap, BTreeSet};

/// The ranges of keys that have a digest.
pub const BUCKETS: usize = 1_024;

const BUCKET_SHIFT: u32 = u128::BITS - BUCKETS.ilog2();

/// Room for the membership of every finding, and for four times as many entries and comments.
const CAPACITY: usize = 5 * MAX_RECORDS;

/// All records of a node or a local store. Merges commute, associate and are idempotent.
#[derive(Clone, Debug, PartialEq, SmartDefault)]
pub struct Records {
    all: BTreeMap<RecordKey, Record>,
    /// The XOR of the hashes in each bucket.
    #[default(vec![0; BUCKETS])]
    digests: Vec<u64>,
    /// The further records of the replica that this one is a part of.
    omitted: usize,
}

impl FromIterator<Record> for Records {
    fn from_iter<I: IntoIterator<Item = Record>>(records: I) -> Self {
        let mut all = Self::default();
        all.merge(records);
        all
    }
}

impl Records {
    pub fn len(&self) -> usize {
        self.all.len()
    }

    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub fn is_full(&self) -> bool {
        self.all.len() + self.omitted >= CAPACITY
    }

    pub fn iter(&self) -> impl Iterator<Item = (&RecordKey, &Record)> {
        self.all.iter()
    }

    pub fn get(&self, key: RecordKey) -> Option<&Record> {
        self.all.get(&key)
    }

    /// Returns a copy of some records. It has no valid digests, and is full if this replica is.
    pub(crate) fn part(&self, keys: impl Iterator<Item = RecordKey>) -> Self {
        let all: BTreeMap<_, _> =
            keys.filter_map(|key| Some((key, self.all.get(&key)?.clone()))).collect();
        Self { omitted: self.all.len() - all.len(), all, ..Self::default() }
    }

    /// Returns the keys of the records whose finding or incident is not in `list`.
    pub fn obsolete(&self, list: &IncidentList) -> BTreeSet<RecordKey> {
        let mut incidents = BTreeSet::<IncidentId>::new();
        // The list may still show settled incidents, whose records are kept elsewhere.
        let live = || list.incidents.iter().filter(|incident| !incident.details.is_settled);
        for incident in live() {
            incidents.extend(incident.aliases.iter().chain([&incident.id]));
        }
        let findings: BTreeSet<FindingId> = live().flat_map(IncidentRecord::findings).collect();

        let obsolete = self.all.iter().filter(|(_, record)| match record {
            Record::Membership { finding, .. } => !findings.contains(finding),
            _ => !incidents.contains(&record.incident()),
        });
        obsolete.map(|(key, _)| *key).collect()
    }

    pub fn digests(&self) -> &[u64] {
        &self.digests
    }

    /// Returns a digest that changes whenever a record does.
    pub fn digest(&self) -> u64 {
        self.digests.iter().fold(0, |combined, digest| combined ^ digest)
    }

    /// Returns the digest that the replica would have without the records of `keys`.
    pub fn digest_without(&self, keys: &BTreeSet<RecordKey>) -> u64 {
        let excluded = keys.iter().filter_map(|key| self.all.get(key));
        excluded.fold(self.digest(), |digest, record| digest ^ hash_bytes(&encode(record)))
    }

    pub fn bucket(&self, bucket: u16) -> impl Iterator<Item = (&RecordKey, &Record)> {
        let from = u128::from(bucket) << BUCKET_SHIFT;
        let to = from | (u128::MAX >> BUCKETS.ilog2());
        self.all.range(from..=to)
    }

    /// Returns the register that holds the incident under which a finding is filed.
    pub(crate) fn membership(&self, finding: FindingId) -> Option<&LWWReg<IncidentId, Marker>> {
        match self.all.get(&finding.0)? {
            Record::Membership { incident, .. } => Some(incident),
            _ => None,
        }
    }

    pub(crate) fn investigations(&self) -> impl Iterator<Item = &Investigation> {
        self.all.values().filter_map(|record| match record {
            Record::Investigation { result, .. } => Some(&*result.val),
            _ => None,
        })
    }

    /// Returns the history entry for a step of a response, or `None` until its finding is filed.
    pub fn response_entry(&self, note: &ResponseNote) -> Option<Record> {
        let incident = self.membership(note.finding)?.val;
        // The stamp names no node, so that every node derives the same record.
        let stamp = Stamp { wall: note.at, ..Stamp::default() };
        Some(Record::entry(incident, stamp, note.author.as_ref(), note.change.clone()))
    }

    /// Returns the records that merging `records` would change, in their merged form.
    pub fn changes(&self, records: impl IntoIterator<Item = Record>) -> Vec<Record> {
        let mut changed = BTreeMap::new();
        for record in records.into_iter().filter(Record::is_within_limits) {
            let key = record.key();
            let known = changed.get(&key).or_else(|| self.all.get(&key));
            let mut merged = known.unwrap_or(&record).clone();
            merged.join(record);

            // A full replica takes no new keys.
            let is_change = known.map_or(!self.is_full(), |known| *known != merged);
            if is_change {
                changed.insert(key, merged);
            }
        }
        changed.into_values().collect()
    }

    pub fn merge(&mut self, records: impl IntoIterator<Item = Record>) {
        for record in self.changes(records) {
            self.replace(record);
        }
    }

    /// Stores a record in place of any other with its key.
    pub(crate) fn replace(&mut self, record: Record) {
        let key = record.key();
        self.remove(key);
        self.toggle(key, &record);
        self.all.insert(key, record);
    }
    pub fn remove(&mut self, key: RecordKey) {
        if let Some(record) = self.all.remove(&key) {
            self.toggle(key, &record);
        }
    }

    /// Adds a record to its bucket's digest, or takes it out again.
    fn toggle(&mut self, key: RecordKey, record: &Record) {
        self.digests[(key >> BUCKET_SHIFT) as usize] ^= hash_bytes(&encode(record));
    }
}
