//! Chooses how redb reaches a file on the current platform.

use platform::disk::{self, FileChange};
use redb::backends::FileBackend;
use redb::{BackendError, StorageBackend};
use std::fs::File;
use std::os::unix::fs::FileExt as _;

pub(crate) type BackendResult<T> = Result<T, BackendError>;

pub(crate) fn for_file(file: File) -> Box<dyn StorageBackend> {
    if platform::is_simulated() {
        return Box::new(SimulatedFile(file));
    }
    Box::new(FileBackend::new(file))
}

/// A real file under a simulation. It reports each change beforehand, so that the simulated disk
/// can track or fail it. It takes no locks, which would outlive a killed simulated process.
#[derive(Debug)]
struct SimulatedFile(File);

impl StorageBackend for SimulatedFile {
    fn len(&self) -> BackendResult<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> BackendResult<()> {
        Ok(self.0.read_exact_at(out, offset)?)
    }

    fn set_len(&self, length: u64) -> BackendResult<()> {
        disk::before_change(&self.0, FileChange::SetLength(length))?;
        Ok(self.0.set_len(length)?)
    }

    fn sync_data(&self) -> BackendResult<()> {
        Ok(disk::sync_data(&self.0)?)
    }

    fn write(&self, offset: u64, data: &[u8]) -> BackendResult<()> {
        disk::before_change(&self.0, FileChange::Overwrite(offset..offset + data.len() as u64))?;
        Ok(self.0.write_all_at(data, offset)?)
    }
}
