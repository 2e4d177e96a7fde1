//! Finds the files that a node writes, other than its databases, so that they can be rewritten
//! when its key or the scope of encryption changes. That scope may cover only `Content::Secret`.
//!
//! Files that operators put into the data directory, and outputs for other programs, stay plain.

use host::files::{Error, io_error};
use host::sealed::{Content, RESEALING};
use pipeline::adapters::documents::documents_dir;
use std::ffi::OsStr;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

const FILES: [(&str, Content); 5] = [
    ("audit.jsonl", Content::Data),
    ("sources.json", Content::Data),
    ("metric-history.json", Content::Data),
    ("renewed.pem", Content::Secret),
    ("signing.key", Content::Secret),
];
const DIRS: [(&str, Content); 6] = [
    ("audit", Content::Data),
    ("audit-spool", Content::Secret),
    ("notify", Content::Data),
    ("recent", Content::Data),
    ("run-spool", Content::Secret),
    ("sent", Content::Data),
];
/// The extension of the output of a `file` notification channel.
const OUTPUT: &str = "findings";
/// The extensions of the files that an interrupted write leaves.
const TEMPORARY: [&str; 2] = ["new", RESEALING];

/// The space that a rewrite must leave, because a full disk stops the node.
const RESERVED_BYTES: u64 = 64 << 20;

#[derive(Default)]
pub(crate) struct Listing {
    pub files: Vec<(PathBuf, Content)>,
    pub temporary: Vec<PathBuf>,
}

/// Adds the files of one tenant to `listing`.
pub(crate) fn list(data: &Path, archive: &Path, listing: &mut Listing) -> Result<(), Error> {
    for (name, content) in FILES {
        let path = data.join(name);
        let temporary = [path.with_extension("new"), path.with_added_extension(RESEALING)];
        listing.temporary.extend(temporary.into_iter().filter(|path| path.exists()));
        listing.files.push((path, content));
    }

    let mut dirs = Vec::from(DIRS.map(|(name, content)| (data.join(name), content)));
    dirs.extend([(documents_dir(data), Content::Secret), (archive.to_owned(), Content::Data)]);
    while let Some((dir, content)) = dirs.pop() {
        let entries = fs::read_dir(&dir).and_then(Iterator::collect::<io::Result<Vec<_>>>);
        for path in if_found(entries, &dir)?.into_iter().flatten().map(|entry| entry.path()) {
            // The archive may be on a volume that holds other things.
            if dir == archive && !is_archive_file(&path) {
                continue;
            }

            let extension = path.extension().and_then(OsStr::to_str).unwrap_or_default();
            if path.is_dir() {
                dirs.push((path, content));
            } else if TEMPORARY.contains(&extension) {
                listing.temporary.push(path);
            } else if extension != OUTPUT {
                listing.files.push((path, content));
            }
        }
    }
    Ok(())
}

/// Returns whether a file is the archive's list of gaps or its inventory, or is named after a
/// segment, whose ID begins with 16 digits and a dash.
fn is_archive_file(path: &Path) -> bool {
    let name = path.file_name().and_then(OsStr::to_str).unwrap_or_default();
    let time = name.split_once('-').map(|(time, _)| time);
    name.starts_with("gaps.")
        || name.starts_with("inventory.v1")
        || time.is_some_and(|time| time.len() == 16 && time.parse::<u64>().is_ok())
}

/// Returns `None` for a file that its owner has deleted or never written.
pub(crate) fn if_found<T>(result: io::Result<T>, path: &Path) -> Result<Option<T>, Error> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some).map_err(io_error(path)),
    }
}

pub(crate) fn remove(path: &Path) -> Result<(), Error> {
    if_found(fs::remove_file(path), path).map(drop)
}

/// Fails unless there is room for a second copy of a file.
pub(crate) fn check_space(path: &Path) -> Result<(), Error> {
    let needed = fs::metadata(path).map_or(0, |file| file.len()) + RESERVED_BYTES;
    if host::usage::free_bytes(path).is_none_or(|free| free >= needed) {
        return Ok(());
    }
    let reason = format!("rewriting it needs {} of free space", formatting::bytes(needed));
    Err(Error::Content { path: path.to_owned(), reason })
}

/// Returns a form of a directory's path that can be compared.
pub(crate) fn resolve(dir: &Path) -> PathBuf {
    dir.canonicalize().unwrap_or_else(|_| dir.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn migration_covers_the_archives_own_files_only() {
        for name in ["gaps.json", "inventory.v1", "1767600000000000-eu-1.parquet"] {
            assert!(is_archive_file(Path::new(name)), "{name}");
        }
        assert!(!is_archive_file(Path::new("inventory.csv")));
    }
}
