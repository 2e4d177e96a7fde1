//! A write-ahead journal in front of a database. An append is durable after one write and one
//! fsync, whereas a durable redb commit takes two fsyncs and rewrites every page on the path to its
//! record.
//!
//! The file has two areas of equal size, which are written alternately. Each filling of an area is
//! a generation. One area is flushed to the database while the other is written, and the database
//! records the generation up to which it is complete.
//!
//! Frames are sector-aligned, so a torn write cannot damage an acknowledged frame, and each has a
//! checksum over its header and payload. After a crash, the frames that are not in the database are
//! replayed. The last one may be torn, in which case it was never acknowledged.
//!
//! After a failed fsync, the page cache may show frames that are not on disk. The reader must
//! therefore commit replayed frames durably to the database before doing anything else.

mod disk;

use crate::limits::SECTOR;
use crate::record::{CRC_BYTES, checksum};
use crate::sealed_file::{JOURNAL, SealedBackend};
use crate::{Error, Result, file};
use disk::JournalFile;
use domain::mutants::{Mutant, is_live};
use redb::StorageBackend;
use std::path::Path;
use vault::Vault;

/// The size of an encoded [`FrameHeader`].
const FIELD_BYTES: usize = 20;

/// The size of a frame's header with its checksum.
const HEADER_BYTES: usize = FIELD_BYTES + CRC_BYTES;

const ZERO_FILL_BYTES: usize = 64 << 10;

#[derive(Debug)]
pub struct Journal {
    backend: Box<dyn StorageBackend>,
    /// The size of each area in bytes.
    area: u64,
    generation: u64,
    /// The frame count of the previous generation. Every frame repeats it for `replay`.
    previous_frames: u32,
    /// The frame count of this generation.
    frames: u32,
    /// The offset of the next frame within the area.
    offset: u64,
    buffer: Vec<u8>,
}

struct ScannedArea {
    frames: Vec<Vec<u8>>,
    /// The frame count of the previous generation, according to these frames.
    previous_frames: u32,
}

fn disk_error(error: impl Into<std::io::Error>) -> Error {
    redb::Error::Io(error.into()).into()
}

/// The fields at the start of a frame, which are stored little-endian in this order.
struct FrameHeader {
    generation: u64,
    /// The frame count of the previous generation.
    previous_frames: u32,
    /// The frame's position within its generation.
    index: u32,
    payload_bytes: u32,
}

impl FrameHeader {
    fn write_to(&self, out: &mut Vec<u8>) {
        out.extend(self.generation.to_le_bytes());
        out.extend(self.previous_frames.to_le_bytes());
        out.extend(self.index.to_le_bytes());
        out.extend(self.payload_bytes.to_le_bytes());
    }

    fn parse(bytes: &[u8]) -> Option<Self> {
        let (generation, rest) = bytes.split_first_chunk()?;
        let (previous_frames, rest) = rest.split_first_chunk()?;
        let (index, rest) = rest.split_first_chunk()?;
        let (payload_bytes, _) = rest.split_first_chunk()?;

        Some(Self {
            generation: u64::from_le_bytes(*generation),
            previous_frames: u32::from_le_bytes(*previous_frames),
            index: u32::from_le_bytes(*index),
            payload_bytes: u32::from_le_bytes(*payload_bytes),
        })
    }
}

/// Extends a file to `target` bytes. It writes zeros instead of only setting the length, because an
/// fsync of a never-written block must wait for the file system's own journal.
fn preallocate(backend: &impl StorageBackend, target: u64) -> std::io::Result<()> {
    let mut length = backend.len()?;
    if length >= target {
        return Ok(());
    }

    backend.set_len(target)?;
    let zeros = vec![0; ZERO_FILL_BYTES];
    while length < target {
        let count = (target - length).min(ZERO_FILL_BYTES as u64);
        backend.write(length, &zeros[..count as usize])?;
        length += count;
    }
    Ok(backend.sync_data()?)
}

/// Returns the on-disk size of a frame with a payload of `length` bytes.
fn frame_size(length: usize) -> u64 {
    ((HEADER_BYTES + length) as u64).next_multiple_of(SECTOR)
}

impl Journal {
    /// Opens the journal at `path`, or creates it with two areas of `area` bytes. The database's
    /// lock also protects the journal.
    pub fn open(path: &Path, area: u64) -> Result<Self> {
        // The vault holds the keys and the policy for encryption at rest. A new journal is prepared
        // under a temporary name, so that a crash cannot leave a partial one.
        let vault = Vault::at(path);
        file::remove_unfinished(path)?;
        if !path.try_exists().map_err(Error::files(path))? {
            file::create(path, |temporary| {
                let backend = SealedBackend::create(temporary, &vault.policy(), JOURNAL)?;
                Self::with_backend(backend, area).map(drop)
            })?;
        }

        Self::with_backend(JournalFile::open(path.to_owned(), vault)?, area)
    }

    pub fn with_backend(backend: impl StorageBackend, area: u64) -> Result<Self> {
        let area = area.next_multiple_of(SECTOR);
        preallocate(&backend, area * 2).map_err(disk_error)?;

        Ok(Self {
            backend: Box::new(backend),
            area,
            generation: 0,
            previous_frames: 0,
            frames: 0,
            offset: 0,
            buffer: Vec::new(),
        })
    }

    fn area_offset(&self, generation: u64) -> u64 {
        (generation % 2) * self.area
    }

    /// Returns all frames from the start of generation `from`, in order. Returns [`Error::Corrupt`]
    /// if a frame other than the last is damaged, and [`Error::Fatal`] if the disk fails.
    pub fn replay(&self, from: u64) -> Result<Vec<Vec<u8>>> {
        let mut first = self.scan(from)?;
        let second = self.scan(from + 1)?;
        // Once the second generation has begun, all frames of the first were acknowledged. A
        // missing one is then damage, not a torn write.
        if !second.frames.is_empty() && second.previous_frames as usize != first.frames.len() {
            return Err(corrupt_frame());
        }

        first.frames.extend(second.frames);
        Ok(first.frames)
    }

    /// Reads the consecutive intact frames of a generation.
    fn scan(&self, generation: u64) -> Result<ScannedArea> {
        let mut area = vec![0; self.area as usize];
        self.backend.read(self.area_offset(generation), &mut area).map_err(disk_error)?;

        let mut scanned = ScannedArea { frames: Vec::new(), previous_frames: 0 };
        let mut rest = area.as_slice();
        while let Some((header, payload)) = parse_frame(rest, generation)
            && header.index as usize == scanned.frames.len()
        {
            scanned.previous_frames = header.previous_frames;
            scanned.frames.push(payload.to_vec());
            rest = rest.get(frame_size(payload.len()) as usize..).unwrap_or_default();
        }

        // Only the last frame may be torn, so an intact later frame means damage. The length of the
        // bad frame is unreliable, so every following sector is tried.
        let is_later_frame = |at: usize| {
            parse_frame(&rest[at..], generation)
                .is_some_and(|(header, _)| header.index as usize > scanned.frames.len())
        };
        let has_later_frame = (0..rest.len()).step_by(SECTOR as usize).skip(1).any(is_later_frame);
        if has_later_frame { Err(corrupt_frame()) } else { Ok(scanned) }
    }

    /// Returns whether nothing was ever appended. Frames are never erased, only overwritten.
    pub fn is_blank(&self) -> Result<bool> {
        let mut header = [0; HEADER_BYTES];
        for generation in 0..2 {
            self.backend.read(self.area_offset(generation), &mut header).map_err(disk_error)?;
            if header != [0; HEADER_BYTES] {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Starts a generation. The previous contents of its area must already be in the database.
    pub fn start_generation(&mut self, generation: u64) {
        self.generation = generation;
        self.previous_frames = self.frames;
        self.frames = 0;
        self.offset = 0;
    }

    pub const fn generation(&self) -> u64 {
        self.generation
    }

    /// Appends a frame and returns once it is durable. Returns `false`, writing nothing, if it does
    /// not fit. Returns [`Error::Fatal`] if the disk fails. The outcome is then unknown, and the
    /// process must exit.
    pub fn append(&mut self, bytes: &[u8]) -> Result<bool> {
        let size = frame_size(bytes.len());
        if self.offset + size > self.area {
            return Ok(false);
        }

        let header = FrameHeader {
            generation: self.generation,
            previous_frames: self.previous_frames,
            index: self.frames,
            payload_bytes: bytes.len() as u32,
        };
        self.buffer.clear();
        header.write_to(&mut self.buffer);
        self.buffer.extend(checksum(&self.buffer, bytes));
        self.buffer.extend(bytes);
        self.buffer.resize(size as usize, 0);

        let at = self.area_offset(self.generation) + self.offset;
        self.backend.write(at, &self.buffer).map_err(disk_error)?;
        if !is_live(Mutant::JournalNotSynced) {
            let synced = self.backend.sync_data().map_err(disk_error);
            if !is_live(Mutant::FailedSyncForgotten) {
                synced?;
            }
        }

        self.offset += size;
        self.frames += 1;
        Ok(true)
    }
}

fn corrupt_frame() -> Error {
    Error::Corrupt { detail: "a journal frame before the last one is damaged".into() }
}

/// Returns the header and payload of the frame at the start of `area`, if it belongs to
/// `generation` and has a valid checksum.
fn parse_frame(area: &[u8], generation: u64) -> Option<(FrameHeader, &[u8])> {
    let (fields, rest) = area.split_at_checked(FIELD_BYTES)?;
    let (stored_checksum, rest) = rest.split_at_checked(CRC_BYTES)?;
    let header = FrameHeader::parse(fields)?;
    let payload = rest.get(..header.payload_bytes as usize)?;

    let is_valid = header.generation == generation && checksum(fields, payload) == *stored_checksum;
    is_valid.then_some((header, payload))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::SimDisk;
    use domain::entropy::Rng;

    const AREA: u64 = 8 * SECTOR;

    /// Appends until the power fails, flushing full areas to `database` as a real owner would.
    fn run(journal: &mut Journal, rng: &mut Rng, database: &mut Database) {
        for _ in 0..200 {
            let bytes: Vec<u8> = (0..rng.below(900)).map(|_| rng.below(256) as u8).collect();
            database.in_flight = Some(bytes.clone());
            match journal.append(&bytes) {
                Ok(true) => database.area.push(bytes),
                Ok(false) => {
                    // By now the previous area has been flushed.
                    let area = std::mem::take(&mut database.area);
                    let previous = std::mem::replace(&mut database.previous, area);
                    database.flushed.extend(previous);
                    database.generation = journal.generation();
                    journal.start_generation(journal.generation() + 1);
                }
                Err(_) => return,
            }
            database.in_flight = None;
        }
    }

    #[derive(Default)]
    struct Database {
        generation: u64,
        flushed: Vec<Vec<u8>>,
        /// Frames that are acknowledged but only in the journal.
        previous: Vec<Vec<u8>>,
        area: Vec<Vec<u8>>,
        in_flight: Option<Vec<u8>>,
    }

    #[test]
    fn acknowledged_frames_survive_power_cuts() {
        let mut found_in_journal = 0;
        for seed in 0..60 {
            let (sim, mut rng) = (SimDisk::new(seed), Rng::fork(seed, "journal"));
            let mut database = Database::default();
            for _ in 0..8 {
                let mut journal = Journal::with_backend(sim.backend(), AREA).unwrap();
                let scanned = journal.replay(database.generation).unwrap();
                let acknowledged: Vec<_> =
                    database.previous.drain(..).chain(database.area.drain(..)).collect();
                assert_eq!(scanned[..acknowledged.len()], acknowledged);
                let extra = scanned.get(acknowledged.len()..).unwrap();
                assert!(extra.is_empty() || extra == [database.in_flight.clone().unwrap()]);
                found_in_journal += scanned.len();
                database.flushed.extend(scanned);
                database.generation += 2;
                journal.start_generation(database.generation);
                sim.cut_after(rng.below(120) as u64);
                run(&mut journal, &mut rng, &mut database);
                sim.power_cut();
            }
        }
        assert!(found_in_journal > 500, "{found_in_journal}");
    }

    #[test]
    fn damage_before_last_frame_is_reported() {
        let sim = SimDisk::new(1);
        let mut journal = Journal::with_backend(sim.backend(), AREA).unwrap();
        journal.start_generation(6);
        for n in 0..12u8 {
            if !journal.append(&[n; 40]).unwrap() {
                journal.start_generation(7);
                assert!(journal.append(&[n; 40]).unwrap());
            }
        }
        assert_eq!(journal.replay(6).unwrap().len(), 12);
        assert_eq!(journal.replay(7).unwrap().len(), 4);
        assert_eq!(journal.replay(8).unwrap().len(), 0);
        // Corrupt the third and the last frame of the first area, which another generation follows.
        for frame in [2, 7] {
            sim.flip(frame * SECTOR + 30, 1);
            assert!(matches!(journal.replay(6), Err(Error::Corrupt { .. })), "{frame}");
            sim.flip(frame * SECTOR + 30, 1);
        }
        // The very last frame may be torn.
        sim.flip(AREA + 3 * SECTOR + 30, 1);
        assert_eq!(journal.replay(6).unwrap().len(), 11);
    }

    #[test]
    fn frozen_copy_lacks_later_frames() {
        let dir = tempfile::tempdir().unwrap();
        let vault = vault::Vault::mount(&[dir.path().to_owned()], Default::default());
        let mut journal = Journal::open(&dir.path().join("a.journal"), AREA).unwrap();
        journal.start_generation(1);
        assert!(journal.append(b"before").unwrap());

        let file = vault.open_files()[0].upgrade().unwrap();
        let copy_to = file.freeze(&mut || {}).unwrap();
        assert!(journal.append(b"after").unwrap());
        let copy = dir.path().join("copy.journal");
        copy_to(&copy).unwrap();

        assert_eq!(Journal::open(&copy, AREA).unwrap().replay(1).unwrap(), [b"before"]);
    }

    #[test]
    fn reopened_file_replays_frames() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.journal");
        let mut journal = Journal::open(&path, AREA).unwrap();
        journal.start_generation(1);
        assert!(journal.append(b"hello").unwrap());
        assert!(!journal.append(&[0; AREA as usize]).unwrap(), "the frame must fit");
        drop(journal);
        let journal = Journal::open(&path, AREA).unwrap();
        assert_eq!(journal.replay(1).unwrap(), [b"hello"]);
        assert_eq!(std::fs::metadata(&path).unwrap().len(), 2 * AREA);
    }
}
