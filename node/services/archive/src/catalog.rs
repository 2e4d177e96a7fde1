//! The archive's files and their descriptions in memory. Methods that touch files block.
//!
//! Records are appended to a journal, which is closed and then *sealed* into a Parquet segment with
//! the same ID. IDs sort by creation time. A segment's *origin* is the node that received its
//! records.
//!
//! A segment is rewritten for erasures, and for parsers that users add later. Small *marker* files
//! beside it record that progress. The *gap marker* repeats one gap in its name, which can be
//! changed even on a full disk.

mod erase;
mod gap_marker;
mod journals;
mod loading;
mod readers;
mod reparse;
mod retention;
mod tallies;
mod uploads;

pub use retention::Deletion;

use crate::adapters::files::{CHECKED, Directory, OUTDATED, PARSED, PENDING, SEGMENT, UPLOADED};
use crate::frame;
use crate::inventory::Inventory;
use crate::scan::Tally;
use crate::segment::{self, SegmentInfo, read};
use actors::losses::{Loss, Losses};
use bytes::Bytes;
use domain::{Timestamp, lock};
use erasure::Erasures;
use parquet::file::reader::SerializedFileReader;
use search::TimeRange;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

pub(crate) struct FileName {
    pub stem: &'static str,
    pub extension: &'static str,
}

/// The name of the file with the [`History`].
pub(crate) const HISTORY: FileName = FileName { stem: "gaps", extension: "json" };

/// The name of the file with the [`Inventory`]. Its extension is the version of its format.
pub(crate) const INVENTORY: FileName = FileName { stem: "inventory", extension: "v1" };

/// The unreadable files that warnings and search results name.
const MAX_NAMED_UNREADABLE: usize = 3;

pub(crate) const SEALING: &str = "seal or delete segments";
pub(crate) const NOT_ARCHIVED: &str = "some records could not be archived";

/// The reason of an error.
type Result<T> = std::result::Result<T, String>;

fn reason(error: impl ToString) -> String {
    error.to_string()
}

/// A journal or a segment.
#[derive(Clone)]
pub(crate) struct Entry {
    pub info: SegmentInfo,
    /// Whether the writer still appends to it.
    pub is_open: bool,
    /// Whether its records were deferred under overload, and still await analysis.
    pub is_pending: bool,
    is_uploaded: bool,
    /// Whether the bucket may hold parts from before its last rewrite.
    is_outdated: bool,
    /// The digest of the erasures that were last applied to it, or 0 if none were.
    checked: u64,
    /// The same for the added parsers.
    parsed: u64,
    /// The failed attempts to apply the added parsers. Segments with fewer go first, so that a
    /// damaged one does not hold them up.
    failed_parses: u64,
    /// The sites of its records, once they have been read.
    sites: Option<BTreeSet<String>>,
    /// The counts of its rows, once they have been read.
    tally: Option<Arc<Tally>>,
}

impl Entry {
    const fn new(info: SegmentInfo) -> Self {
        Self {
            info,
            is_open: false,
            is_pending: false,
            is_uploaded: false,
            is_outdated: false,
            checked: 0,
            parsed: 0,
            failed_parses: 0,
            sites: None,
            tally: None,
        }
    }

    /// Returns whether the segment has been uploaded, or is a part that came from the bucket.
    pub fn is_in_bucket(&self) -> bool {
        self.is_uploaded || self.info.whole_id().is_some()
    }
}

/// The time ranges whose records were deleted or never archived.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct History {
    /// The times of the missing records, by the reason.
    gaps: BTreeMap<String, TimeRange>,
    /// The times of the records that were acknowledged while the writer was stalled.
    unwritten: Option<TimeRange>,
    /// The creation time of the newest deleted segment.
    deleted_until: Option<Timestamp>,
}

#[derive(Default)]
struct State {
    /// Whether the journals and the history are loaded, which is all that an append needs.
    is_recovered: bool,
    /// Whether the segments are loaded too.
    is_loaded: bool,
    entries: BTreeMap<String, Entry>,
    history: History,
    /// The history as it is on disk.
    saved: History,
    erasures: Arc<Erasures>,
    /// The digest of the added parsers, for which the journals were last closed.
    parsers: u64,
    deletion: Deletion,
    /// The size limit, while the segments exceed it because they are held.
    exceeded_limit: Option<u64>,
    /// The retention in the cluster's policy, which replaces the configured one.
    policy_days: Option<u32>,
    /// The files that could not be loaded.
    unreadable: Vec<String>,
    /// The current problem of each activity.
    problems: BTreeMap<&'static str, String>,
}

#[derive(Default)]
pub(crate) struct Totals {
    pub bytes: u64,
    pub rows: u64,
    pub segments: u64,
    /// The rows that await analysis.
    pub pending: u64,
}

pub(crate) struct Catalog {
    pub dir: Directory,
    pub inventory: Mutex<Inventory>,
    pub has_bucket: bool,
    node: String,
    /// The size at which a journal is closed.
    journal_bytes: u64,
    losses: Losses,
    state: Mutex<State>,
    /// The ID of the file that marks unarchived records.
    gap_marker: Mutex<Option<String>>,
    /// The open journals for analyzed and for deferred records.
    journals: Mutex<[Option<journals::Journal>; 2]>,
    /// The IDs of the segments that are listed but not loaded yet. Held while they are loaded.
    unloaded: Mutex<Vec<String>>,
    /// Held while a segment is replaced, or marked as uploaded.
    rewriting: Mutex<()>,
    /// The journals that were searched last.
    snapshots: Mutex<Vec<readers::Snapshot>>,
}

impl Catalog {
    pub fn new(dir: PathBuf, node: String, journal_bytes: u64, losses: Losses) -> Self {
        Self {
            dir: Directory(dir),
            inventory: Mutex::default(),
            gap_marker: Mutex::default(),
            has_bucket: false,
            node,
            journal_bytes,
            losses,
            state: Mutex::default(),
            journals: Mutex::default(),
            unloaded: Mutex::default(),
            rewriting: Mutex::default(),
            snapshots: Mutex::default(),
        }
    }

    pub fn is_loaded(&self) -> bool {
        lock(&self.state).is_loaded
    }

    /// Maps the entries after the ID `after`, in order, until `visit` has returned `limit` values.
    pub fn select<T>(
        &self,
        after: &str,
        limit: usize,
        visit: impl FnMut(&Entry) -> Option<T>,
    ) -> Vec<T> {
        let state = lock(&self.state);
        let entries = state.entries.iter().filter(|(id, _)| id.as_str() > after);
        entries.map(|(_, entry)| entry).filter_map(visit).take(limit).collect()
    }

    /// Maps all entries, oldest first, and omits those for which `visit` returns `None`.
    pub fn select_all<T>(&self, visit: impl FnMut(&Entry) -> Option<T>) -> Vec<T> {
        self.select("", usize::MAX, visit)
    }

    /// Returns the first value that `visit` returns, starting with the oldest entry.
    fn select_first<T>(&self, visit: impl FnMut(&Entry) -> Option<T>) -> Option<T> {
        self.select("", 1, visit).pop()
    }

    /// Returns the description of the oldest entry for which `predicate` holds.
    pub fn first(&self, predicate: impl Fn(&Entry) -> bool) -> Option<SegmentInfo> {
        self.select_first(|entry| predicate(entry).then(|| entry.info.clone()))
    }

    fn update(&self, id: &str, change: impl FnOnce(&mut Entry)) {
        if let Some(entry) = lock(&self.state).entries.get_mut(id) {
            change(entry);
        }
    }

    pub fn totals(&self) -> Totals {
        let mut totals = Totals::default();
        for Entry { info, is_pending, .. } in lock(&self.state).entries.values() {
            totals.bytes += info.bytes;
            totals.rows += info.rows;
            totals.segments += u64::from(info.is_sealed);
            totals.pending += if *is_pending { info.rows } else { 0 };
        }
        totals
    }

    /// Sets or clears the warning about an activity, such as `store records`.
    pub fn report<T>(&self, activity: &'static str, result: &Result<T>) {
        let problems = &mut lock(&self.state).problems;
        match result {
            Ok(_) => problems.remove(activity),
            Err(error) => {
                problems.insert(activity, format!("the archive cannot {activity}: {error}"))
            }
        };
    }

    pub fn problem(&self, activity: &str) -> Option<String> {
        lock(&self.state).problems.get(activity).cloned()
    }

    pub fn problems(&self) -> Vec<String> {
        let state = lock(&self.state);
        let unreadable = state.unreadable.iter().take(MAX_NAMED_UNREADABLE).map(|problem| {
            format!("in the archive, {problem}; restore it from a copy or move it away")
        });
        state.problems.values().cloned().chain(unreadable).collect()
    }

    /// Widens the one gap that is kept for each reason, so that it includes `times`.
    pub fn add_gap(&self, reason: &str, times: TimeRange) {
        let mut state = lock(&self.state);
        let known = state.history.gaps.entry(reason.to_owned()).or_insert(times);
        *known = known.hull(times);
    }

    /// Notes the times of records that were acknowledged while the writer still holds them.
    pub fn add_unwritten(&self, times: TimeRange) {
        let unwritten = &mut lock(&self.state).history.unwritten;
        *unwritten = Some(unwritten.map_or(times, |known| known.hull(times)));
    }

    /// Notes that the writer has caught up with all acknowledged records.
    pub fn clear_unwritten(&self) {
        lock(&self.state).history.unwritten = None;
    }

    /// Notes that the records that waited for the writer are lost.
    pub fn record_unwritten_as_gap(&self) {
        let unwritten = lock(&self.state).history.unwritten.take();
        if let Some(times) = unwritten {
            self.add_gap(NOT_ARCHIVED, times);
        }
    }

    /// Returns whether the record at this offset is stored, and if so whether it awaits analysis.
    pub fn find(&self, source: u64, offset: u64) -> Option<bool> {
        self.select_first(|entry| {
            entry.info.coverage.contains(source, offset).then_some(entry.is_pending)
        })
    }

    /// Counts records that were analyzed but are not in the archive.
    pub fn record_loss(&self, frames: &[frame::Frame]) {
        for frame in frames {
            self.losses.record(Loss::ArchiveRecordDropped, frame.header.rows.into());
            self.add_gap(NOT_ARCHIVED, frame.header.times);
        }
    }

    /// Returns the times that searches must report as incomplete, each with its reason. An
    /// unreadable file may hold records of any time.
    pub fn gaps(&self) -> Vec<(String, TimeRange)> {
        let state = lock(&self.state);
        let mut gaps = Vec::from_iter(state.history.gaps.clone());
        for problem in state.unreadable.iter().take(MAX_NAMED_UNREADABLE) {
            gaps.push((problem.clone(), TimeRange::ALL));
        }
        if let Some(times) = state.history.unwritten {
            gaps.push(("some records are not written yet".into(), times));
        }
        gaps
    }

    pub fn save_history(&self) -> Result<()> {
        self.update_gap_marker();

        let state = lock(&self.state);
        if state.history == state.saved {
            return Ok(());
        }
        let history = state.history.clone();
        drop(state);

        let json = serde_json::to_vec(&history).map_err(reason)?;
        self.dir.write(HISTORY.stem, HISTORY.extension, &json).map_err(reason)?;
        lock(&self.state).saved = history;
        Ok(())
    }

    /// Returns the creation time of the newest deleted segment.
    pub fn deleted_until(&self) -> Option<Timestamp> {
        lock(&self.state).history.deleted_until
    }

    /// Returns the sites whose records a sealed segment holds.
    pub fn sites(&self, id: &str) -> Result<BTreeSet<String>> {
        if let Some(sites) = lock(&self.state).entries.get(id).and_then(|entry| entry.sites.clone())
        {
            return Ok(sites);
        }

        let file = self.open(id)?;
        let mut sites = BTreeSet::new();
        for index in 0..file.num_row_groups() {
            let group = read::Group::open(&*file, index)?;
            let column = group.column(segment::SITE)?;
            let names: BTreeSet<&[u8]> = (0..group.len()).map(|row| column.get(row)).collect();
            sites.extend(names.iter().map(|name| String::from_utf8_lossy(name).into_owned()));
        }
        self.update(id, |entry| entry.sites = Some(sites.clone()));
        Ok(sites)
    }

    /// Loads the saved inventory of all nodes' segments. An unreadable file is ignored, because the
    /// inventory is rebuilt by asking the other nodes.
    fn load_inventory(&self) {
        let Ok(saved) = self.dir.read(INVENTORY.stem, INVENTORY.extension) else { return };
        match serde_json::from_slice(&saved) {
            Ok(inventory) => *lock(&self.inventory) = inventory,
            Err(error) => tracing::warn!(%error, "rebuilding the archive's unreadable inventory"),
        }
    }

    pub fn save_inventory(&self) -> Result<()> {
        let mut inventory = lock(&self.inventory);
        if !std::mem::take(&mut inventory.has_unsaved_changes) {
            return Ok(());
        }
        let json = serde_json::to_vec(&*inventory).map_err(reason)?;
        drop(inventory);

        let written = self.dir.write(INVENTORY.stem, INVENTORY.extension, &json);
        lock(&self.inventory).has_unsaved_changes |= written.is_err();
        written.map_err(reason)
    }

    /// Stores the segment of another node.
    pub fn add_copy(&self, id: &str, content: Bytes) -> Result<()> {
        self.check_room()?;
        let mut info = read::info(&SerializedFileReader::new(content.clone()).map_err(reason)?)?;
        // The ID comes from another node and becomes a file name.
        if !id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
            return Err(format!("{id:?} is not the ID of a segment"));
        }

        // This copy may replace a damaged segment, so apply parsers and erasures again.
        self.dir.remove(id, PARSED).map_err(reason)?;
        self.dir.remove(id, CHECKED).map_err(reason)?;
        self.dir.write(id, SEGMENT, &content).map_err(reason)?;

        info.id = id.to_owned();
        info.bytes = content.len() as u64;
        let is_outdated = self.dir.path(id, OUTDATED).exists();
        let mut state = lock(&self.state);
        state.entries.insert(id.to_owned(), Entry { is_outdated, ..Entry::new(info) });
        // The copy may have replaced a damaged file.
        state.unreadable.retain(|problem| !problem.starts_with(&format!("{id}.{SEGMENT}")));
        Ok(())
    }

    /// Replaces a segment. It is uploaded again, which replaces its objects in the bucket.
    fn replace(&self, id: &str, mut info: SegmentInfo, content: &[u8]) -> Result<()> {
        let _exclusive = lock(&self.rewriting);
        self.mark_outdated(id)?;
        self.dir.remove(id, UPLOADED).map_err(reason)?;
        self.dir.write(id, SEGMENT, content).map_err(reason)?;

        info.id = id.to_owned();
        info.bytes = content.len() as u64;
        self.update(id, |entry| {
            entry.info = info;
            entry.is_uploaded = false;
            entry.tally = None;
        });
        Ok(())
    }

    pub fn mark_analyzed(&self, id: &str) -> Result<()> {
        self.dir.remove(id, PENDING).map_err(reason)?;
        self.update(id, |entry| entry.is_pending = false);
        Ok(())
    }
}
