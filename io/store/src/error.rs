//! Storage errors.

use domain::{codec, lock};
use platform::process::ProcessLocal;
use std::path::PathBuf;
use std::sync::Mutex;

const NEWER: &str = "the state was written by a newer release";
const NEWER_ADVICE: &str = "it is not damaged, so do not delete it. Run the newer release, or \
                            restore a backup made before the upgrade";

/// The latest failure to write a real file. Only one caller receives that error, and another, which
/// learns merely that an earlier operation has failed, may be the one that ends the process.
static LAST_WRITE_FAILURE: ProcessLocal<Mutex<Option<String>>> = ProcessLocal::new(Mutex::default);

pub(crate) fn remember_write_failure(error: &redb::BackendError) {
    let cause = match error {
        redb::BackendError::Io(error) => error.to_string(),
        other => other.to_string(),
    };
    *lock(&LAST_WRITE_FAILURE.get()) = Some(cause);
}

fn root_cause(error: &redb::Error) -> String {
    match (error, &*lock(&LAST_WRITE_FAILURE.get())) {
        (redb::Error::PreviousIo, Some(cause)) => format!("an earlier write failed: {cause}"),
        _ => error.to_string(),
    }
}

/// A storage error. [`Error::is_fatal`] determines whether the process must exit.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{path} is in use by {holder}: stop that process, or use another state directory")]
    InUse { path: PathBuf, holder: String },
    /// An I/O error, a failed fsync or a full disk. **Exit the process; never retry.**
    ///
    /// After a failed fsync it is unknown which pages reached the disk, and a later successful
    /// fsync proves nothing. The store refuses all further writes. Reopening it in a new process
    /// recovers the last acknowledged state.
    #[error("disk failure in the state directory, the process must exit: {}", root_cause(.0))]
    Fatal(#[source] Box<redb::Error>),
    /// The data is corrupt. **Exit the process.** A node must wipe its state and rejoin as new.
    #[error(
        "the state is corrupt ({detail}): for `detect`, move the state directory aside; for a \
         node, follow \"Disk failures\" in docs/operations/cluster.md"
    )]
    Corrupt { detail: String },
    /// The file's schema version is above the newest that this build knows.
    #[error("{NEWER} (schema {found}, this build supports {known}): {NEWER_ADVICE}")]
    Newer { found: u32, known: u32 },
    /// A record is intact, but in a format that only a newer build can read. **Exit the process.**
    #[error("{NEWER} ({detail}): {NEWER_ADVICE}")]
    NewerRecord { detail: String },
    /// A value exceeds its limit. Nothing was written.
    #[error("cannot write to the state: {subject}: {found} exceeds the limit of {limit}")]
    Limit { subject: &'static str, found: usize, limit: usize },
    /// A ledger entry partially overlaps the accounted range, which would count some events twice.
    /// Nothing was written.
    #[error("source {name}: bytes {start}..{end} overlap input already counted up to {accounted}")]
    Overlap { name: String, start: u64, end: u64, accounted: u64 },
    /// A value could not be encoded. Nothing was written.
    #[error(transparent)]
    Encode(#[from] codec::Error),
    /// A file system operation failed, such as creating the directory, locking or renaming.
    #[error("{path}: {source}")]
    Files { path: PathBuf, source: std::io::Error },
}

impl Error {
    /// Returns whether the process must exit because the disk or its data cannot be trusted.
    pub const fn is_fatal(&self) -> bool {
        matches!(self, Self::Fatal(_) | Self::Corrupt { .. } | Self::NewerRecord { .. })
    }

    /// Classifies a failure to decode `subject`, whose bytes have passed their checksum.
    pub fn undecodable(subject: &str, error: &codec::Error) -> Self {
        let detail = format!("{subject}: {error}");
        if error.suggests_newer_release() {
            Self::NewerRecord { detail }
        } else {
            Self::Corrupt { detail }
        }
    }

    /// Explains a failure to replace the plain file at `path` with an encrypted copy.
    pub(crate) fn not_encrypted(path: &std::path::Path, cause: impl std::fmt::Display) -> Self {
        let reason = format!(
            "cannot encrypt the file, which is intact; check that the disk has room for a second \
             copy, and start again ({cause})"
        );
        Self::files(path)(std::io::Error::other(reason))
    }

    pub(crate) fn files(path: &std::path::Path) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.to_owned();
        move |source| Self::Files { path, source }
    }
}

impl From<redb::Error> for Error {
    fn from(error: redb::Error) -> Self {
        match error {
            redb::Error::Corrupted(detail) => Self::Corrupt { detail },
            // The file does not start with a database header.
            redb::Error::Io(error) if error.kind() == std::io::ErrorKind::InvalidData => {
                Self::Corrupt { detail: error.to_string() }
            }
            redb::Error::DatabaseAlreadyOpen => {
                Self::InUse { path: PathBuf::new(), holder: "another process".into() }
            }
            other => Self::Fatal(Box::new(other)),
        }
    }
}

/// Converts each redb error type through `redb::Error`.
macro_rules! from_redb {
    ($($kind:ident),*) => {$(
        impl From<redb::$kind> for Error {
            fn from(error: redb::$kind) -> Self {
                redb::Error::from(error).into()
            }
        }
    )*};
}
from_redb!(
    DatabaseError,
    TransactionError,
    TableError,
    StorageError,
    CommitError,
    SetDurabilityError
);

pub(crate) fn check_limit(subject: &'static str, found: usize, limit: usize) -> Result<(), Error> {
    if found > limit { Err(Error::Limit { subject, found, limit }) } else { Ok(()) }
}
