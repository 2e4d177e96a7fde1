//! Files of a node's state, which the vault above their path may encrypt.
//!
//! A file is *stale* if the vault's policy requires it to be sealed, and it is plain or has an
//! earlier key version.
//!
//! Reads accept plain and sealed files. All changes must go through this module, so that [`reseal`]
//! can migrate files while they are in use.
//!
//! A sealed file is a header with its own wrapped key, followed by encrypted records. It is either
//! written *whole* or is a *log*, which grows.
//!
//! Changes run inside `Vault::writing`, during which the policy stays as it is.

mod reader;

pub use reader::Reader;
pub use vault::Content;

use crate::durable::{self, Error, Readers, io_error};
use domain::mutants::{Mutant, is_live};
use platform::disk::{self, FileChange};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::os::unix::fs::{FileExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use vault::{FileKey, HEADER_BYTES, Header, Layout, Policy, Vault, records};

/// The extension of a file that [`reseal`] is writing.
pub const RESEALING: &str = "resealing";

pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    Ok(Vault::at(path).policy().unseal(fs::read(path)?)?)
}

pub fn read_to_string(path: &Path) -> io::Result<String> {
    let invalid = |_| io::Error::new(ErrorKind::InvalidData, "stream did not contain valid UTF-8");
    String::from_utf8(read(path)?).map_err(invalid)
}

/// Opens a file for reading. Only a sealed one is read into memory first.
pub fn open(path: &Path) -> io::Result<Box<dyn io::Read>> {
    let file = File::open(path)?;
    let start = read_start(&file)?;
    Ok(match Header::parse(&start)? {
        Some(_) => Box::new(io::Cursor::new(read(path)?)),
        // Reading `start` has advanced the file, so put those bytes back in front.
        None => Box::new(io::Cursor::new(start).chain(file)),
    })
}

/// Returns a file's content as a new file would store it, for a copy elsewhere.
pub fn read_sealed(path: &Path) -> io::Result<Vec<u8>> {
    let plain = read(path)?;
    Ok(Vault::at(path).policy().seal(Content::Data, &plain).unwrap_or(plain))
}

/// Returns the intact records of a log, and the number of damaged ones.
pub fn read_lossy(path: &Path) -> io::Result<(Vec<u8>, u64)> {
    let file = fs::read(path)?;
    let key = Vault::at(path).policy().unwrap_key(&file)?;
    Ok(key.map(|key| records::decode_lossy(&key, &file)).unwrap_or((file, 0)))
}

/// Writes a file atomically and durably, for its owner only.
pub fn write(path: &Path, plain: &[u8], content: Content) -> Result<(), Error> {
    let write = |policy: &Policy| replace(path, policy.new_key(content, Layout::Whole), plain);
    Vault::at(path).writing(write).map_err(io_error(path))
}

fn replace(path: &Path, key: Option<FileKey>, plain: &[u8]) -> io::Result<()> {
    let new = path.with_extension("new");
    create(&new, key, plain).and_then(|()| durable::rename(&new, path))
}

/// Creates a file and its directory for their owner only, sealed if there is a `key`. A partial
/// file is removed.
fn create(path: &Path, key: Option<FileKey>, plain: &[u8]) -> io::Result<()> {
    durable::create_private_dir(durable::parent(path)).map_err(io::Error::other)?;
    let sealed = key.map(|key| records::encode(&key, plain));
    let written = durable::create(path, Readers::Owner, |mut file| {
        file.write_all(sealed.as_deref().unwrap_or(plain))
    });
    written.inspect_err(|_| _ = fs::remove_file(path))
}

pub fn remove(path: &Path) -> io::Result<()> {
    Vault::at(path).writing(|_| fs::remove_file(path))
}

pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    Vault::at(from).writing(|_| fs::rename(from, to))
}

/// Returns as much of a file's start as a header takes.
fn read_start(file: &File) -> io::Result<Vec<u8>> {
    let mut start = Vec::with_capacity(HEADER_BYTES);
    file.take(HEADER_BYTES as u64).read_to_end(&mut start).map(|_| start)
}

/// Appends durably to a log, which is created if necessary. The caller serializes the appends to
/// one file.
pub fn append(path: &Path, plain: &[u8]) -> io::Result<()> {
    append_then(path, plain, disk::sync_all)
}

/// Like [`append`], but a power cut may lose the new bytes.
pub fn append_unsynced(path: &Path, plain: &[u8]) -> io::Result<()> {
    append_then(path, plain, |_| Ok(()))
}

/// Extends a log and calls `sync` on it, or else rewrites the log, which is always durable.
fn append_then(path: &Path, plain: &[u8], sync: fn(&File) -> io::Result<()>) -> io::Result<()> {
    let vault = Vault::at(path);
    vault.writing(|policy| {
        let file = File::options().read(true).append(true).create(true).mode(0o600).open(path)?;
        let key = policy.unwrap_key(&read_start(&file)?)?;
        let length = file.metadata()?.len();

        // A file that cannot be extended as it is gets rewritten. That also gives a new, empty file
        // its header, and drops a record that a crash left incomplete.
        let is_stale = policy.is_stale(Content::Data, key.as_ref().map(|key| key.header.version));
        if is_stale || key.as_ref().is_some_and(|key| !is_appendable(&file, key, length)) {
            let all = [&policy.unseal(fs::read(path)?)?, plain].concat();
            return replace(path, policy.new_key(Content::Data, Layout::Log), &all);
        }

        let mut log = LogWriter { file, key, length, vault: Arc::clone(&vault) };
        log.write([plain])?;
        sync(&log.file)
    })
}

/// Returns whether a sealed file is a log that ends with a complete record.
fn is_appendable(file: &File, key: &FileKey, length: u64) -> bool {
    let open_last = || {
        // A record ends with its length, from which its start follows.
        let mut trailer = [0; records::LENGTH_BYTES];
        file.read_exact_at(&mut trailer, length - records::LENGTH_BYTES as u64).ok()?;
        let offset = length.checked_sub(records::size(trailer) as u64)?;
        let mut record = vec![0; records::size(trailer)];
        file.read_exact_at(&mut record, offset).ok()?;
        let ends_whole_file = false;
        records::open(key, offset, ends_whole_file, &mut record).ok().map(drop)
    };
    key.header.layout == Layout::Log && open_last().is_some()
}

/// A log that stays open. [`reseal`] must not touch it: its owner starts another one instead.
pub struct LogWriter {
    file: File,
    key: Option<FileKey>,
    length: u64,
    vault: Arc<Vault>,
}

impl LogWriter {
    /// Creates a new log durably.
    pub fn create(path: &Path) -> io::Result<Self> {
        let vault = Vault::at(path);
        vault.writing(|policy| {
            let key = policy
                .new_key(Content::Data, Layout::Log)
                .filter(|_| !is_live(Mutant::LogsNotSealed));
            let header = key.as_ref().map(FileKey::encoded_header).unwrap_or_default();

            let new = path.with_extension("new");
            durable::create(&new, Readers::Owner, |mut file| file.write_all(header))?;
            durable::rename(&new, path)?;

            let file = File::options().append(true).open(path)?;
            let length = header.len() as u64;
            Ok(Self { file, key, length, vault: Arc::clone(&vault) })
        })
    }

    /// Appends durably. After an error, the file may end with a partial record.
    pub fn append<'a>(&mut self, records: impl IntoIterator<Item = &'a [u8]>) -> io::Result<()> {
        self.write(records)?;
        disk::sync_data(&self.file)
    }

    fn write<'a>(&mut self, records: impl IntoIterator<Item = &'a [u8]>) -> io::Result<()> {
        let mut sealed = Vec::new();
        for mut record in records {
            if let Some(key) = &self.key {
                sealed.clear();
                sealed.reserve(record.len() + records::FRAMING);
                records::append(key, self.length, record, &mut sealed);
                record = &sealed;
            }
            disk::before_change(&self.file, FileChange::Append)?;
            self.file.write_all(record)?;
            self.length += record.len() as u64;
        }
        Ok(())
    }

    /// Returns whether the vault would seal a new log differently.
    pub fn is_stale(&self) -> bool {
        self.vault.policy().is_stale(Content::Data, self.key.as_ref().map(|key| key.header.version))
    }
}

/// Returns whether a file is not sealed as its vault requires.
pub fn is_stale(path: &Path, content: Content) -> io::Result<bool> {
    let header = Header::parse(&read_start(&File::open(path)?)?)?;
    Ok(Vault::at(path).policy().is_stale(content, header.map(|header| header.version)))
}

/// Rewrites a file under the current policy. Returns `false`, and leaves the file as it is, if it
/// was changed in the meantime.
pub fn reseal(path: &Path, content: Content) -> io::Result<bool> {
    let identity = || fs::metadata(path).map(|meta| (meta.ino(), meta.len(), meta.modified().ok()));
    let vault = Vault::at(path);
    let before = identity()?;
    let file = fs::read(path)?;
    let layout = Header::parse(&file)?.map_or(Layout::Whole, |header| header.layout);

    let policy = vault.policy();
    let mut new = PathBuf::from(path);
    new.add_extension(RESEALING);
    create(&new, policy.new_key(content, layout), &policy.unseal(file)?)?;

    vault.exclusively(|| {
        let is_unchanged = identity().is_ok_and(|now| now == before);
        if is_unchanged {
            durable::rename(&new, path)?;
        } else {
            fs::remove_file(&new)?;
        }
        Ok(is_unchanged)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use vault::{MasterKeys, Scope};

    fn policy(keys: &str, generation: u64) -> Policy {
        Policy { keys: MasterKeys::parse(keys).unwrap(), scope: Scope::All, generation }
    }

    #[test]
    fn a_log_survives_enabling_a_torn_append_and_rotation() {
        let (dir, key) = (tempfile::tempdir().unwrap(), vault::generate_key());
        let (vault, path) =
            (Vault::mount(&[dir.path().into()], Policy::default()), dir.path().join("log"));
        append_unsynced(&path, b"alice ").unwrap();
        vault.set_policy(policy(&key, 0));
        for name in ["bob ", "torn "] {
            append(&path, name.as_bytes()).unwrap();
        }
        let file = fs::read(&path).unwrap();
        assert!(!file.windows(5).any(|it| it == b"alice"));
        fs::write(&path, &file[..file.len() - 7]).unwrap();
        append_unsynced(&path, b"carol ").unwrap();
        vault.set_policy(policy(&key, 1));
        assert!(is_stale(&path, Content::Data).unwrap() && reseal(&path, Content::Data).unwrap());
        append_unsynced(&path, b"dave").unwrap();
        assert_eq!(read(&path).unwrap(), b"alice bob carol dave");
        drop(vault);
        assert!(read(&path).unwrap_err().to_string().contains("is encrypted with master key"));
    }

    #[test]
    fn resealing_loses_no_concurrent_append() {
        let (dir, key) = (tempfile::tempdir().unwrap(), vault::generate_key());
        let (vault, path) =
            (Vault::mount(&[dir.path().into()], Policy::default()), dir.path().join("log"));
        append_unsynced(&path, b"").unwrap();
        std::thread::scope(|scope| {
            scope.spawn(|| (0..=255).for_each(|byte| append_unsynced(&path, &[byte]).unwrap()));
            for generation in 0..30 {
                vault.set_policy(policy(&key, generation));
                reseal(&path, Content::Data).unwrap();
            }
        });
        assert!(read(&path).unwrap().into_iter().eq(0..=255));
    }

    #[test]
    fn any_range_of_a_sealed_file_can_be_read() {
        let dir = tempfile::tempdir().unwrap();
        let _vault = Vault::mount(&[dir.path().into()], policy(&vault::generate_key(), 0));
        let (path, chunk) = (dir.path().join("segment"), records::CHUNK_BYTES);
        for length in [0, chunk, 2 * chunk + 5] {
            let plain: Vec<u8> = (0..length).map(|at| (at % 251) as u8).collect();
            write(&path, &plain, Content::Data).unwrap();
            let reader = Reader::open(&path).unwrap();
            assert_eq!(reader.size(), length as u64);
            for (from, count) in [(0, 9), (chunk - 1, 2), (chunk, chunk), (3, 9 * chunk)] {
                let expected = &plain[from.min(length)..(from + count).min(length)];
                assert_eq!(reader.read_at(from as u64, count).unwrap(), expected);
            }
        }
    }
}
