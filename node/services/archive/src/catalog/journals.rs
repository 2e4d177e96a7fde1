//! Appends to journals, recovers them after a restart, and seals them.
//!
//! One journal of each kind may be open. That for deferred records is *pending* until they are
//! analyzed, which an empty file marks.

use super::{Catalog, Entry, Result, reason};
use crate::adapters::files::{JOURNAL, PENDING, SEGMENT};
use crate::frame::{self, Frame, JournalKind};
use crate::segment::{self, SegmentInfo};
use domain::{Timestamp, lock};
use host::sealed::LogWriter;
use host::usage::DiskSpace;
use search::TimeRange;

/// The free space that the archive leaves to the node's stores, unless the disk is small.
const RESERVED_BYTES: u64 = 2 << 30;

/// The digits of the microseconds with which an ID begins.
const TIME_DIGITS: usize = 16;

pub(super) struct Journal {
    id: String,
    file: LogWriter,
    created: Timestamp,
    bytes: u64,
}

impl Catalog {
    /// Describes an empty journal. Its ID, such as `1767225600000000-1a2b3c4d`, dates it.
    pub(super) fn new_info(&self, id: &str) -> SegmentInfo {
        let created = id.get(..TIME_DIGITS).and_then(|digits| digits.parse().ok());
        let created = Timestamp::from_micros(created.unwrap_or_default());
        SegmentInfo::new(id.to_owned(), self.node.clone(), created)
    }

    /// Describes a journal that an earlier process left. Damage is reported when it is sealed.
    pub(super) fn recover_journal(&self, id: &str) -> Result<SegmentInfo> {
        let (bytes, _) = self.dir.read_journal(id).map_err(reason)?;
        let mut info = self.new_info(id);
        for frame in &frame::decode(&bytes).frames {
            info.add(&frame.header);
        }
        info.bytes = bytes.len() as u64;
        Ok(info)
    }

    /// Fails if the disk is so full that detection, which stops at a failed write, is at risk.
    pub(super) fn check_space(&self) -> Result<()> {
        let Some(DiskSpace { free, total }) = self.dir.disk_space() else { return Ok(()) };
        if free >= RESERVED_BYTES.min(total / 10) {
            return Ok(());
        }
        Err(format!(
            "only {} are free in {}; free some space or lower `archive.max_gb`",
            formatting::bytes(free),
            self.dir.0.display()
        ))
    }

    /// Fails unless the archive may grow, and keeps the warning about that current.
    pub fn check_room(&self) -> Result<()> {
        let room = self.check_space().and_then(|()| self.check_size_limit());
        self.report("accept records", &room);
        room
    }

    /// Stores frames durably.
    pub fn append(&self, frames: &[Frame], kind: JournalKind, now: Timestamp) -> Result<()> {
        self.recover()?;

        let slot = &mut lock(&self.journals)[kind as usize];
        let mut journal = match slot.take() {
            Some(journal) => journal,
            None => self.create_journal(kind, now)?,
        };
        let written = journal.file.append(frames.iter().map(|frame| &frame.bytes[..]));
        journal.bytes += frames.iter().map(|frame| frame.bytes.len() as u64).sum::<u64>();

        // A failed write may leave a partial frame, which would make later ones unreadable.
        let stays_open = written.is_ok() && journal.bytes < self.journal_bytes;
        self.update(&journal.id, |entry| {
            entry.is_open = stays_open;
            entry.info.bytes = journal.bytes;
            if written.is_ok() {
                for frame in frames {
                    entry.info.add(&frame.header);
                }
            }
        });
        *slot = stays_open.then_some(journal);
        written.map_err(reason)
    }

    fn create_journal(&self, kind: JournalKind, created: Timestamp) -> Result<Journal> {
        let random = host::entropy::random() as u32;
        let id = format!("{:0TIME_DIGITS$}-{random:08x}", created.micros());
        let is_pending = kind == JournalKind::Deferred;
        if is_pending {
            self.dir.write(&id, PENDING, &[]).map_err(reason)?;
        }
        let file = self.dir.create_journal(&id).map_err(reason)?;

        let entry = Entry { is_open: true, is_pending, ..Entry::new(self.new_info(&id)) };
        lock(&self.state).entries.insert(id.clone(), entry);
        Ok(Journal { id, file, created, bytes: 0 })
    }

    /// Closes the journal for analyzed or for deferred records if it was created before `limit`,
    /// or before the vault changed.
    pub fn close_journal(&self, kind: JournalKind, limit: Timestamp) {
        let slot = &mut lock(&self.journals)[kind as usize];
        if let Some(journal) =
            slot.take_if(|journal| journal.created <= limit || journal.file.is_stale())
        {
            self.update(&journal.id, |entry| entry.is_open = false);
        }
    }

    /// Converts the oldest closed journal to a segment. Returns whether there was one.
    pub fn seal_next(&self) -> Result<bool> {
        let Some(SegmentInfo { id, times, .. }) =
            self.first(|entry| !entry.is_open && !entry.info.is_sealed)
        else {
            return Ok(false);
        };

        let (bytes, damaged) = self.dir.read_journal(&id).map_err(reason)?;
        let mut journal = frame::decode(&bytes);
        journal.damaged += damaged;
        if journal.damaged > 0 {
            self.add_gap("a journal was damaged", times.unwrap_or(TimeRange::ALL));
            self.losses.record(actors::losses::Loss::ArchiveFrameDamaged, journal.damaged);
        }

        let (info, content) = segment::write(self.new_info(&id), &journal).map_err(reason)?;
        self.dir.write(&id, SEGMENT, &content).map_err(reason)?;
        self.update(&id, |entry| entry.info = info);
        // Searches read a journal through a cached conversion, its snapshot. The segment now
        // takes its place.
        self.drop_snapshot(&id);
        self.dir.remove(&id, JOURNAL).map_err(reason)?;
        Ok(true)
    }
}
