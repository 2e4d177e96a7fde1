//! The file of a journal. The vault can replace it between two operations with a copy under the
//! current key.

use crate::backend::BackendResult;
use crate::sealed_file::{JOURNAL, SealedBackend, is_exposed};
use crate::{Error, Result, file};
use domain::lock;
use redb::StorageBackend;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use vault::{Copier, KeyVersion, OpenFile, Vault};

#[derive(Debug)]
pub(super) struct JournalFile(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    path: PathBuf,
    vault: Arc<Vault>,
    /// `None` after a replacement whose outcome is unknown.
    file: Mutex<Option<SealedBackend>>,
}

fn failed_earlier() -> io::Error {
    io::Error::other("the journal could not be replaced")
}

impl JournalFile {
    pub fn open(path: PathBuf, vault: Arc<Vault>) -> Result<Self> {
        let file = SealedBackend::open(&path, &vault.policy(), JOURNAL)?;
        let is_exposed = is_exposed(file.version(), &vault.policy());
        let shared = Arc::new(Shared { path, vault, file: Mutex::new(Some(file)) });
        if is_exposed {
            shared.rewrite().map_err(|error| Error::not_encrypted(&shared.path, error))?;
        }
        shared.vault.register(Arc::<Shared>::downgrade(&shared));
        Ok(Self(shared))
    }

    fn with<T>(&self, act: impl FnOnce(&SealedBackend) -> BackendResult<T>) -> BackendResult<T> {
        act(lock(&self.0.file).as_ref().ok_or_else(failed_earlier)?)
    }
}

impl StorageBackend for JournalFile {
    fn len(&self) -> BackendResult<u64> {
        self.with(SealedBackend::len)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> BackendResult<()> {
        self.with(|file| file.read(offset, out))
    }

    fn set_len(&self, length: u64) -> BackendResult<()> {
        self.with(|file| file.set_len(length))
    }

    fn sync_data(&self) -> BackendResult<()> {
        self.with(SealedBackend::sync_data)
    }

    fn write(&self, offset: u64, data: &[u8]) -> BackendResult<()> {
        self.with(|file| file.write(offset, data))
    }
}

/// The interface through which the vault finds out the file's key, and has it encrypted again.
impl OpenFile for Shared {
    fn path(&self) -> &Path {
        &self.path
    }

    fn version(&self) -> Option<KeyVersion> {
        lock(&self.file).as_ref()?.version()
    }

    /// Copies the content to a temporary file under the current key, and moves that into place.
    fn rewrite(&self) -> io::Result<()> {
        let mut slot = lock(&self.file);
        let content = read_all(slot.as_ref())?;

        let copy = |path: &Path| create(path, &self.vault, &content);
        let new = file::prepare(&self.path, copy).map_err(io::Error::other)?;

        // If the installation fails, neither file may be used.
        *slot = None;
        file::install(&self.path).map_err(io::Error::other)?;
        *slot = Some(new);
        Ok(())
    }

    /// The journal's areas are reused, so a later copy might not continue the frozen database.
    fn freeze(&self, meanwhile: &mut dyn FnMut()) -> io::Result<Copier> {
        let slot = lock(&self.file);
        meanwhile();
        let content = read_all(slot.as_ref())?;

        let vault = Arc::clone(&self.vault);
        Ok(Box::new(move |path| create(path, &vault, &content).map(drop).map_err(io::Error::other)))
    }
}

fn read_all(file: Option<&SealedBackend>) -> io::Result<Vec<u8>> {
    let file = file.ok_or_else(failed_earlier)?;
    let mut content = vec![0; file.len()? as usize];
    file.read(0, &mut content)?;
    Ok(content)
}

/// Writes a journal's content to a new file, under the vault's current key.
fn create(path: &Path, vault: &Vault, content: &[u8]) -> Result<SealedBackend> {
    let file = SealedBackend::create(path, &vault.policy(), JOURNAL)?;
    file.write(0, content).map_err(|error| Error::files(path)(error.into()))?;
    Ok(file)
}
