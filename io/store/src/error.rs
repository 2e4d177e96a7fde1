//! Storage errors.

use domain::codec;
use std::path::PathBuf;

const NEWER: &str = "the state was written by a newer release";
const NEWER_ADVICE: &str = "it is not damaged, so do not delete it. Run the newer release, or \
                            restore a backup made before the upgrade";

/// A storage error. [`Error::is_fatal`] determines whether the process must exit.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Another process has the database open.
    #[error(
        "the state {path} is in use by {holder}: stop that one, or give this one another state \
         folder"
    )]
    InUse {
        /// The database file.
        path: PathBuf,
        /// A description of the other process.
        holder: String,
    },
    /// The disk failed with an I/O error, a failed fsync or no space. **Exit the process; never
    /// retry.**
    ///
    /// After a failed fsync it is unknown which pages reached the disk, and a later successful
    /// fsync proves nothing. The store refuses all further writes. Reopening it in a new process
    /// recovers the last acknowledged state.
    #[error("the disk under the state failed, the process must end: {0}")]
    Fatal(#[source] Box<redb::Error>),
    /// The stored data is corrupt. **Exit the process.** A node must wipe its state and rejoin as a
    /// new node.
    #[error("the state is corrupt ({detail}): move it away and start with an empty one")]
    Corrupt {
        /// The defect and its location.
        detail: String,
    },
    /// The file was written by a newer build.
    #[error("{NEWER} (schema {found}, this build knows {known}): {NEWER_ADVICE}")]
    Newer {
        /// The file's schema version.
        found: u32,
        /// The newest schema version that this build supports.
        known: u32,
    },
    /// A record is intact, but in a format that only a newer build can read. **Exit the process.**
    #[error("{NEWER} ({detail}): {NEWER_ADVICE}")]
    NewerRecord {
        /// The record and the decoding error.
        detail: String,
    },
    /// A value exceeds its limit. Nothing was written.
    #[error("{subject}: {found} is over the limit of {limit}")]
    Limit {
        /// The kind of value.
        subject: &'static str,
        found: usize,
        limit: usize,
    },
    /// A ledger entry partially overlaps the accounted range, which would count some events twice.
    /// Nothing was written.
    #[error("ledger of {name}: {start}..{end} overlaps what is accounted for up to {accounted}")]
    Overlap {
        name: String,
        /// The entry's start offset.
        start: u64,
        /// The entry's end offset, exclusive.
        end: u64,
        /// The end of the source's accounted range.
        accounted: u64,
    },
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
        let subject = format!("{subject}: {error}");
        if error.suggests_newer_release() {
            Self::NewerRecord { detail: subject }
        } else {
            Self::Corrupt { detail: subject }
        }
    }

    /// Returns a function that wraps an I/O error on `path`.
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

/// Fails if `found` exceeds `limit`.
pub(crate) fn check_limit(subject: &'static str, found: usize, limit: usize) -> Result<(), Error> {
    if found > limit { Err(Error::Limit { subject, found, limit }) } else { Ok(()) }
}
