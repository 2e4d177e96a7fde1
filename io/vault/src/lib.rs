//! Envelope encryption with AES-256-GCM, and Ed25519 signatures.
//!
//! Every sealed file has its own random data key, which its header holds wrapped by a master key.
//! A file and the master key are therefore enough to recover the content, in a backup or a bucket.
//!
//! A node [mounts](Vault::mount) its vault on its directories, like an encrypting file system, and
//! storage code finds it by path. This crate performs no I/O: `host::sealed` applies it to files,
//! and `store` to databases. Start with [`Vault`] and [`FileKey`].

mod envelope;
mod keys;
pub mod records;
pub mod signing;

pub use envelope::{FileKey, HEADER_BYTES, Header, KeyVersion, Layout, OVERHEAD};
pub use keys::{KeyId, MasterKeys, generate_key};

use domain::lock;
use serde::{Deserialize, Serialize};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, PoisonError, RwLock, Weak};

/// A key that is missing or invalid, or data that fails authentication.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("it is encrypted with master key {0}, which is not among the configured keys")]
    UnknownKey(KeyId),
    #[error("it is encrypted in a format of a newer release")]
    Newer,
    #[error("its encrypted content was modified or is damaged")]
    Damaged,
    #[error("line {0} is not a key: expected 32 bytes as 64 hex digits or in base64")]
    InvalidKey(usize),
    #[error("it contains no key")]
    NoKey,
}

impl From<Error> for io::Error {
    fn from(error: Error) -> Self {
        let is_damaged = matches!(error, Error::Damaged);
        Self::new(if is_damaged { io::ErrorKind::InvalidData } else { io::ErrorKind::Other }, error)
    }
}

/// The data that a node seals. Each scope includes those before it, and a node never returns to a
/// narrower one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Scope {
    #[default]
    Nothing,
    Secrets,
    All,
}

impl Scope {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::Secrets => "secrets",
            Self::All => "all",
        }
    }
}

/// The kind of a file's content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    /// Whatever may hold a credential or a private key, which includes all databases.
    Secret,
    Data,
}

/// The scope of encryption and its keys.
#[derive(Debug, Default)]
pub struct Policy {
    pub keys: MasterKeys,
    pub scope: Scope,
    /// Rises with each rotation.
    pub generation: u64,
}

impl Policy {
    /// Returns the version that new files with this content get, or `None` if they stay plain.
    pub fn version(&self, content: Content) -> Option<KeyVersion> {
        let needed = if content == Content::Secret { Scope::Secrets } else { Scope::All };
        let master = self.keys.ids().next().filter(|_| self.scope >= needed)?;
        Some(KeyVersion { master, generation: self.generation })
    }

    /// Returns whether a file must be rewritten. `found` is `None` for a plain file.
    pub fn is_stale(&self, content: Content, found: Option<KeyVersion>) -> bool {
        self.version(content).is_some_and(|current| found != Some(current))
    }

    /// Returns the key for a new file, or `None` if it stays plain.
    pub fn new_key(&self, content: Content, layout: Layout) -> Option<FileKey> {
        FileKey::generate(&self.keys, Header { layout, version: self.version(content)? })
    }

    /// Unwraps the key of the file that begins with `start`. Returns `None` for a plain file.
    pub fn unwrap_key(&self, start: &[u8]) -> Result<Option<FileKey>, Error> {
        FileKey::unwrap(&self.keys, start)
    }
}

/// Writes a frozen state of an open file to a new path.
pub type Copier = Box<dyn FnOnce(&Path) -> io::Result<()>>;

/// A file that stays open, such as a database, so that only its owner can rewrite it.
pub trait OpenFile: Send + Sync {
    fn path(&self) -> &Path;

    fn version(&self) -> Option<KeyVersion>;

    /// Atomically replaces the file with a copy under the current policy.
    fn rewrite(&self) -> io::Result<()>;

    /// Calls `meanwhile` while no write is under way, and returns a copier of the content at that
    /// time.
    fn freeze(&self, meanwhile: &mut dyn FnMut()) -> io::Result<Copier>;
}

/// The current policy of a node's directories.
#[derive(Default, derive_more::Debug)]
#[debug("Vault({:?})", self.policy())]
pub struct Vault {
    policy: Mutex<Arc<Policy>>,
    /// Shared by writers, and exclusive for a change of the policy or a migrated file's rename.
    writes: RwLock<()>,
    open_files: Mutex<Vec<Weak<dyn OpenFile>>>,
}

static MOUNTS: Mutex<Vec<(PathBuf, Weak<Vault>)>> = Mutex::new(Vec::new());

impl Vault {
    /// Applies a new vault to all paths that begin with one of `dirs`, until it is dropped.
    pub fn mount(dirs: &[PathBuf], policy: Policy) -> Arc<Self> {
        let vault = Arc::new(Self { policy: Mutex::new(Arc::new(policy)), ..Self::default() });
        let mut mounts = lock(&MOUNTS);
        mounts.retain(|(_, vault)| vault.strong_count() > 0);
        mounts.extend(dirs.iter().map(|dir| (dir.clone(), Arc::downgrade(&vault))));
        vault
    }

    /// Returns the vault that was last mounted above `path`, or one without keys.
    pub fn at(path: &Path) -> Arc<Self> {
        let mounts = lock(&MOUNTS);
        let mut above = mounts.iter().rev().filter(|(dir, _)| path.starts_with(dir));
        above.find_map(|(_, vault)| vault.upgrade()).unwrap_or_else(Self::without_keys)
    }

    pub fn without_keys() -> Arc<Self> {
        static EMPTY: LazyLock<Arc<Vault>> = LazyLock::new(Arc::default);
        Arc::clone(&EMPTY)
    }

    pub fn policy(&self) -> Arc<Policy> {
        Arc::clone(&lock(&self.policy))
    }

    /// Replaces the policy. When this returns, no file is being written under the previous one.
    pub fn set_policy(&self, policy: Policy) {
        self.exclusively(|| *lock(&self.policy) = Arc::new(policy));
    }

    /// Runs a change of a file, during which the policy stays as it is.
    pub fn writing<T>(&self, change: impl FnOnce(&Policy) -> T) -> T {
        let _shared = self.writes.read().unwrap_or_else(PoisonError::into_inner);
        change(&self.policy())
    }

    /// Runs `change` while no other file is being written.
    pub fn exclusively<T>(&self, change: impl FnOnce() -> T) -> T {
        let _exclusive = self.writes.write().unwrap_or_else(PoisonError::into_inner);
        change()
    }

    /// Records an open file, so that its owner can be asked to rewrite it after the policy changes.
    pub fn register(&self, file: Weak<dyn OpenFile>) {
        let mut open_files = lock(&self.open_files);
        open_files.retain(|file| file.strong_count() > 0);
        open_files.push(file);
    }

    pub fn open_files(&self) -> Vec<Weak<dyn OpenFile>> {
        lock(&self.open_files).clone()
    }
}
