//! A storage backend that encrypts a file in blocks.
//!
//! ```text
//! envelope header, padded | clear bytes | nonce, block, tag | nonce, block, tag | ...
//! ```
//!
//! Any database or journal may hold a secret, also in its free pages, so every scope seals them.
//!
//! A database's sealed pages straddle sectors. Like redb itself, this relies on powersafe
//! overwrite: a torn write leaves the bytes outside its range as they were.

use crate::backend::BackendResult;
use crate::error::remember_write_failure;
use crate::file::{FILE_MODE, make_private};
use crate::limits::SECTOR;
use crate::{Error, Result, backend};
use redb::StorageBackend;
use std::fs::File;
use std::io::{self, Read as _, Write as _};
use std::ops::Bound;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use vault::{Content, FileKey, HEADER_BYTES, KeyVersion, Layout, OVERHEAD, Policy};

const PAGE: u64 = 4_096;

/// The block layout of a kind of file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Geometry {
    /// The leading bytes that are not encrypted.
    clear: u64,
    /// The plaintext size of a block.
    block: u64,
    /// The space that a sealed block takes.
    stride: u64,
    /// Whether a damaged block reads as garbage, for the reader's own checksums to detect.
    tolerates_damage: bool,
}

/// redb's first page holds only page numbers and checksums. It stays clear, because commits rely on
/// single bytes of it being written atomically.
pub(crate) const DATABASE: Geometry =
    Geometry { clear: PAGE, block: PAGE, stride: PAGE + OVERHEAD as u64, tolerates_damage: false };

/// A journal's last frame may be torn, so it must share no sector with the one before. A sector
/// with its nonce and tag is therefore padded to two.
pub(crate) const JOURNAL: Geometry =
    Geometry { clear: 0, block: SECTOR, stride: 2 * SECTOR, tolerates_damage: true };

/// Returns whether a file with this key `version` is plain although `policy` seals it.
pub(crate) fn is_exposed(version: Option<KeyVersion>, policy: &Policy) -> bool {
    version.is_none() && policy.is_stale(Content::Secret, None)
}

/// A file that is sealed (encrypted) if it has a key. Offsets and lengths refer to the plaintext.
#[derive(Debug)]
pub(crate) struct SealedBackend {
    file: Box<dyn StorageBackend>,
    key: Option<FileKey>,
    geometry: Geometry,
}

impl SealedBackend {
    pub fn create(path: &Path, policy: &Policy, geometry: Geometry) -> Result<Self> {
        let key = policy.new_key(Content::Secret, Layout::Blocks);
        let file =
            File::options().read(true).write(true).create_new(true).mode(FILE_MODE).open(path);
        let mut file = file.map_err(Error::files(path))?;

        let header = key.as_ref().map(FileKey::encoded_header).unwrap_or_default();
        file.write_all(header).map_err(Error::files(path))?;
        Ok(Self { file: backend::for_file(file), key, geometry })
    }

    pub fn open(path: &Path, policy: &Policy, geometry: Geometry) -> Result<Self> {
        let file = File::options().read(true).write(true).open(path).map_err(Error::files(path))?;
        make_private(path);
        let mut start = Vec::new();
        (&file).take(HEADER_BYTES as u64).read_to_end(&mut start).map_err(Error::files(path))?;

        let key = policy.unwrap_key(&start).map_err(|error| match error {
            vault::Error::Damaged => {
                Error::Corrupt { detail: format!("{}: {error}", path.display()) }
            }
            _ => Error::files(path)(error.into()),
        })?;
        Ok(Self { file: backend::for_file(file), key, geometry })
    }

    pub fn version(&self) -> Option<KeyVersion> {
        self.key.as_ref().map(|key| key.header.version)
    }

    /// Returns the position in the file of the block that contains `offset`.
    const fn position(&self, offset: u64) -> u64 {
        let Geometry { clear, block, stride, .. } = self.geometry;
        // The envelope header takes the first page.
        PAGE + clear + (offset - clear) / block * stride
    }

    fn check_aligned(&self, offset: u64, length: usize) -> io::Result<()> {
        let Geometry { clear, block, .. } = self.geometry;
        if offset >= clear && offset.is_multiple_of(block) && (length as u64).is_multiple_of(block)
        {
            return Ok(());
        }
        Err(io::Error::other(format!("{length} bytes at {offset} are not whole blocks")))
    }

    fn write_file(&self, position: u64, data: &[u8]) -> BackendResult<()> {
        self.file.write(position, data).inspect_err(remember_write_failure)
    }
}

/// Forwards redb's locks to the file.
macro_rules! forward_locks {
    ($($name:ident -> $result:ty),*) => {$(
        fn $name(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult<$result> {
            self.file.$name(start, end)
        }
    )*};
}

impl StorageBackend for SealedBackend {
    fn len(&self) -> BackendResult<u64> {
        let length = self.file.len()?;
        if self.key.is_none() {
            return Ok(length);
        }

        let Geometry { clear, block, stride, .. } = self.geometry;
        let Some(sealed_bytes) = length.checked_sub(PAGE + clear) else { return Ok(0) };
        Ok(clear + sealed_bytes / stride * block)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> BackendResult<()> {
        let Some(key) = &self.key else { return self.file.read(offset, out) };
        let Geometry { clear, block, tolerates_damage, .. } = self.geometry;
        if offset + out.len() as u64 <= clear {
            return self.file.read(PAGE + offset, out);
        }

        // A read may end within a block, so only its start must be aligned.
        self.check_aligned(offset, 0)?;
        let block = block as usize;
        let stride = self.geometry.stride as usize;
        let mut stored = vec![0; out.len().div_ceil(block) * stride];
        self.file.read(self.position(offset), &mut stored)?;

        let blocks = stored.chunks_mut(stride).zip(out.chunks_mut(block));
        for (at, (sealed, out)) in (offset..).step_by(block).zip(blocks) {
            // The block was never written.
            if sealed.iter().all(|byte| *byte == 0) {
                out.fill(0);
                continue;
            }
            match key.open(at, &mut sealed[..block + OVERHEAD]) {
                Ok(plain) => out.copy_from_slice(&plain[..out.len()]),
                // Not zeros, which would pass for a block that was never written.
                Err(_) if tolerates_damage => out.fill(0xff),
                Err(error) => return Err(io::Error::from(error).into()),
            }
        }
        Ok(())
    }

    fn set_len(&self, length: u64) -> BackendResult<()> {
        if self.key.is_none() {
            return self.file.set_len(length).inspect_err(remember_write_failure);
        }
        self.check_aligned(length, 0)?;
        self.file.set_len(self.position(length)).inspect_err(remember_write_failure)
    }

    fn sync_data(&self) -> BackendResult<()> {
        self.file.sync_data().inspect_err(remember_write_failure)
    }

    fn write(&self, offset: u64, data: &[u8]) -> BackendResult<()> {
        let Some(key) = &self.key else { return self.write_file(offset, data) };
        if offset + data.len() as u64 <= self.geometry.clear {
            return self.write_file(PAGE + offset, data);
        }

        self.check_aligned(offset, data.len())?;
        let block = self.geometry.block as usize;
        let stride = self.geometry.stride as usize;
        let mut stored = Vec::with_capacity(data.len() / block * stride);
        for (at, plain) in (offset..).step_by(block).zip(data.chunks(block)) {
            key.seal(at, plain, &mut stored);
            stored.resize(stored.len().next_multiple_of(stride), 0);
        }
        self.write_file(self.position(offset), &stored)
    }

    /// Releases redb's locks, which a child process could otherwise keep until its `exec`.
    fn close(&self) -> BackendResult<()> {
        self.file.close()
    }

    forward_locks!(
        try_lock_range -> bool,
        try_lock_shared_range -> bool,
        lock_range -> (),
        lock_shared_range -> (),
        unlock_range -> (),
        query_lock_range -> bool
    );
}
