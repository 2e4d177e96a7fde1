//! The files of a followed log, and positions in them that survive rotation.
//!
//! Rotation renames, copies or compresses each such file, or segment. A checkpoint therefore holds
//! *fingerprints* (lengths and hashes) of its content as well as its inode.

use super::fingerprint::Fingerprint;
use super::rotation::{FileId, HEAD_BYTES, LogFile, TAIL_BYTES, find_by_id, modified};
use domain::{codec, lock};
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::io::{self, Read as _};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Mutex;

const CHECKPOINT_VERSION: u8 = 1;

/// A position in a log that can be found again after rotation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowCheckpoint {
    /// The followed path, for display.
    pub path: String,
    /// The segment's number since following began.
    pub segment: u64,
    /// The processed bytes of the segment.
    pub offset: u64,
    pub dev: u64,
    pub inode: u64,
    /// The segment's modification time, nanoseconds since the epoch.
    pub modified: i64,
    /// A fingerprint of the file's first bytes.
    pub head: Fingerprint,
    /// A fingerprint of the bytes before `offset`.
    pub tail: Fingerprint,
}

impl FollowCheckpoint {
    /// Returns whether the file at `path` still has the bytes before this position.
    pub fn is_in(&self, path: &Path) -> bool {
        let file = LogFile::at(path).ok().flatten();
        file.is_some_and(|file| file.matches(self.head, self.tail, self.offset))
    }

    pub fn to_bytes(&self) -> Result<Vec<u8>, codec::Error> {
        codec::encode(CHECKPOINT_VERSION, self)
    }

    pub fn from_bytes(bytes: &[u8]) -> Result<Self, codec::Error> {
        codec::decode(CHECKPOINT_VERSION, bytes)
    }
}

/// One file of a log. Batches keep a reference to their segment, so that their position can be
/// saved after the follower has moved on.
#[derive(Debug)]
pub struct Segment {
    pub path: String,
    pub number: u64,
    pub(crate) id: FileId,
    pub(crate) modified: i64,
    /// `None` for a compressed file.
    pub file: Option<File>,
    /// The first bytes as they were read, up to [`HEAD_BYTES`].
    pub(crate) head: Mutex<Vec<u8>>,
}

impl Segment {
    /// Opens a regular file as the first segment of its log.
    pub fn open(path: &Path) -> Option<Self> {
        let LogFile { id, modified, .. } = LogFile::at(path).ok()??;
        let file = File::open(path).ok()?;
        let mut head = Vec::new();
        (&file).take(HEAD_BYTES as u64).read_to_end(&mut head).ok()?;

        let path = path.display().to_string();
        Some(Self { path, number: 0, id, modified, file: Some(file), head: Mutex::new(head) })
    }

    /// Returns the segment's index since following began, across restarts.
    pub const fn number(&self) -> u64 {
        self.number
    }

    /// Returns a name that is stable across restarts. The store files the segment's counts and its
    /// ledger, the record of analyzed batches, under this name.
    pub fn name(&self) -> String {
        format!("{}@{}", self.path, self.number)
    }

    /// Calls `read` with the file's current path, or `None` if it is gone. Returns `None` if the
    /// file was renamed meanwhile, because `read` may then have opened another file.
    pub fn with_current_path<T>(&self, read: impl FnOnce(Option<&Path>) -> T) -> Option<T> {
        let locate = || {
            let log = Path::new(&self.path);
            let here = LogFile::at(log).ok().flatten().filter(|file| file.id == self.id);
            here.or_else(|| find_by_id(log, self.id).ok().flatten()).map(|file| file.path)
        };

        let path = locate();
        let result = read(path.as_deref());
        (locate() == path).then_some(result)
    }

    pub(crate) fn head(&self) -> Vec<u8> {
        lock(&self.head).clone()
    }

    /// Returns the checkpoint at `offset` in this segment.
    pub fn checkpoint(&self, offset: u64) -> FollowCheckpoint {
        let head = self.head();
        let (dev, inode) = self.id;
        let mut checkpoint = FollowCheckpoint {
            path: self.path.clone(),
            segment: self.number,
            offset,
            dev,
            inode,
            modified: self.modified,
            head: Fingerprint::new(&head),
            tail: Fingerprint::default(),
        };

        if let Some(file) = &self.file {
            checkpoint.modified =
                file.metadata().map_or(checkpoint.modified, |meta| modified(&meta));
            let mut tail = vec![0; (offset as usize).min(TAIL_BYTES)];
            let start = offset - tail.len() as u64;
            let read = file.read_exact_at(&mut tail, start);
            // If the file was truncated meanwhile, these bytes are not the original ones. The tail
            // then stays empty, which matches anything.
            if read.is_ok() && has_bytes_at(file, 0, &head).unwrap_or(false) {
                checkpoint.tail = Fingerprint::new(&tail);
            }
        }
        checkpoint
    }
}

pub(crate) fn has_bytes_at(file: &File, offset: u64, bytes: &[u8]) -> io::Result<bool> {
    let mut actual = vec![0; bytes.len()];
    match file.read_exact_at(&mut actual, offset) {
        Ok(()) => Ok(actual == bytes),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(false),
        Err(error) => Err(error),
    }
}
