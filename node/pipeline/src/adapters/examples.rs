//! The example events of a run's findings. They are most of the data that a run retains, so a
//! finite run moves them to an unnamed temporary file.

use domain::{Example, FindingId, codec};
use serde::{Serialize, Serializer};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::sync::OnceLock;

/// The number of examples, of about 2 KB each, at which they are moved to the file.
const SPILL_THRESHOLD: usize = 1_000;

/// The file does not outlive the process, so its format never changes under a reader.
const FORMAT: u8 = 0;

/// The examples of each finding, in the order in which they were added.
#[derive(Debug, Default)]
pub struct ExampleStore {
    /// The examples that are in memory. They follow those in the file.
    recent: BTreeMap<FindingId, Vec<Example>>,
    added_since_spill: usize,
    file: Option<File>,
    file_len: u64,
    /// The offset and length of each list of examples in the file, by finding.
    spilled: BTreeMap<(FindingId, u64), usize>,
    write_error: Option<io::Error>,
    read_error: OnceLock<String>,
}

impl ExampleStore {
    pub fn extend(&mut self, id: FindingId, examples: impl IntoIterator<Item = Example>) {
        let list = self.recent.entry(id).or_default();
        for example in examples {
            // Most findings have fewer than the four for which a vector would make room.
            list.reserve_exact(1);
            list.push(example);
            self.added_since_spill += 1;
        }
    }

    /// Returns a finding's examples, except for any that cannot be read from the file.
    /// [`Self::check`] reports those.
    pub fn get(&self, id: FindingId) -> Cow<'_, [Example]> {
        let recent = self.recent.get(&id).map_or(&[][..], Vec::as_slice);
        let mut all = Vec::new();
        for (&(_, offset), &len) in self.spilled.range((id, 0)..=(id, u64::MAX)) {
            match self.read(offset, len) {
                Ok(examples) => all.extend(examples),
                Err(error) => _ = self.read_error.set(error.to_string()),
            }
        }

        if all.is_empty() {
            return Cow::Borrowed(recent);
        }
        all.extend_from_slice(recent);
        Cow::Owned(all)
    }

    /// Returns the examples of several findings.
    pub fn get_all(&self, ids: &[FindingId]) -> Vec<Example> {
        ids.iter().flat_map(|id| self.get(*id).into_owned()).collect()
    }

    /// Fails if any examples that were requested so far could not be read.
    pub fn check(&self) -> io::Result<()> {
        let Some(cause) = self.read_error.get() else { return Ok(()) };
        Err(io::Error::other(format!(
            "example events are missing from the results: cannot read a temporary file: {cause}"
        )))
    }

    /// Returns a warning if the examples could not be moved out of memory.
    pub fn warning(&self) -> Option<String> {
        let error = self.write_error.as_ref()?;
        Some(format!(
            "example events were kept in memory, because a temporary file cannot be written: \
             {error}; set TMPDIR to a writable directory with free space"
        ))
    }

    /// Removes a finding's examples from memory.
    pub(crate) fn remove(&mut self, id: FindingId) {
        self.recent.remove(&id);
    }

    /// Moves the examples to the file if there are many. If that fails, they stay in memory.
    pub(crate) fn spill_if_large(&mut self) {
        if self.added_since_spill >= SPILL_THRESHOLD && self.write_error.is_none() {
            self.write_error = self.spill().err();
        }
    }

    fn spill(&mut self) -> io::Result<()> {
        let file = match &mut self.file {
            Some(file) => file,
            none => none.insert(tempfile::tempfile()?),
        };

        while let Some(entry) = self.recent.first_entry() {
            let bytes = codec::encode_varint(FORMAT, entry.get()).map_err(io::Error::other)?;
            file.write_all_at(&bytes, self.file_len)?;
            let (id, _) = entry.remove_entry();
            self.spilled.insert((id, self.file_len), bytes.len());
            self.file_len += bytes.len() as u64;
        }
        self.added_since_spill = 0;
        Ok(())
    }

    fn read(&self, offset: u64, len: usize) -> io::Result<Vec<Example>> {
        let mut bytes = vec![0; len];
        self.file.as_ref().ok_or(io::ErrorKind::NotFound)?.read_exact_at(&mut bytes, offset)?;
        codec::decode_varint(FORMAT, &bytes).map_err(io::Error::other)
    }
}

impl Serialize for ExampleStore {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let ids = self.spilled.keys().map(|(id, _)| id).chain(self.recent.keys());
        let ids: BTreeSet<&FindingId> = ids.collect();
        serializer.collect_map(ids.into_iter().map(|id| (id, self.get(*id))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entity::Entity;
    use domain::verdict::Absence;
    use domain::{
        Ballot, DetectorKind, EventClass, FindingClass, Replay, Severity, Timestamp, Verdict,
        VerdictSource, Vote,
    };

    fn id(hour: usize) -> FindingId {
        FindingId::new(&Entity::crowd(None), FindingClass::Scan, hour as i64)
    }

    fn example(number: usize) -> Example {
        let ballot = Ballot::Missing(Absence::Disabled);
        Example {
            time: Timestamp::from_micros(number as i64),
            source: "auth.log".into(),
            position: Default::default(),
            raw: format!("line {number}"),
            class: EventClass::Flow,
            summary: String::new(),
            verdict: Verdict {
                event: 0,
                flagged: true,
                score: 0.1,
                severity: Severity::High,
                source: VerdictSource::Rules,
                votes: [Vote { detector: DetectorKind::Forest, ballot }; 3],
                rules: Vec::new(),
                bundle: 0,
                inputs: 0,
            },
            contributions: Vec::new(),
            replay: Replay::default(),
            context: [("owner".into(), "ann".into())].into(),
        }
    }

    const COUNT: usize = 2 * SPILL_THRESHOLD + 10;

    /// Distributes the examples over five findings.
    fn fill(mut store: ExampleStore) -> ExampleStore {
        for number in 0..COUNT {
            store.extend(id(number % 5), [example(number)]);
            store.spill_if_large();
        }
        store
    }

    fn assert_complete(store: &ExampleStore) {
        for first in 0..5 {
            assert!(
                store.get(id(first)).iter().cloned().eq((first..COUNT).step_by(5).map(example))
            );
        }
        store.check().unwrap();
    }

    #[test]
    fn spilled_examples_leave_memory_and_return_in_order() {
        let store = fill(ExampleStore::default());
        assert_eq!(store.recent.values().flatten().count(), 10);
        assert_complete(&store);
        assert!(store.get(id(5)).is_empty());
    }

    #[test]
    fn failed_write_loses_nothing() {
        let read_only = File::open("/dev/null").unwrap();
        assert_complete(&fill(ExampleStore { file: Some(read_only), ..ExampleStore::default() }));
    }

    #[test]
    fn failed_read_is_reported() {
        let store = fill(ExampleStore::default());
        store.file.as_ref().unwrap().set_len(0).unwrap();
        assert_eq!(store.get(id(0)).len(), 2);
        assert!(store.check().unwrap_err().to_string().starts_with("example events are missing"));
    }
}
