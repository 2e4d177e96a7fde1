//! Copies files that a running node creates, replaces, extends and deletes meanwhile.

use super::layout::Listing;
use super::{copy, io_error};
use crate::adapters::cluster_files::{Error, content_error};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

/// The passes of one update. Each copies only what has changed, so few are ever needed.
const MAX_PASSES: usize = 100;

/// The metadata that reveals a change to a file.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Version {
    inode: u64,
    length: u64,
    modified: (i64, i64),
}

impl Version {
    fn of(path: &Path) -> Result<Self, Error> {
        let file = fs::metadata(path).map_err(io_error(path))?;
        let modified = (file.mtime(), file.mtime_nsec());
        Ok(Self { inode: file.ino(), length: file.len(), modified })
    }
}

/// A copy of a set of files, which can be brought up to date.
pub(super) struct Mirror<'a> {
    dir: &'a Path,
    copied: BTreeMap<PathBuf, Version>,
    /// The copies that are neither updated nor deleted any more.
    pinned: BTreeSet<PathBuf>,
}

impl<'a> Mirror<'a> {
    pub fn new(dir: &'a Path) -> Self {
        Self { dir, copied: BTreeMap::new(), pinned: BTreeSet::new() }
    }

    /// Keeps the selected copies as they are now.
    pub fn pin(&mut self, is_selected: impl Fn(&Path) -> bool) {
        let selected = self.copied.extract_if(.., |file, _| is_selected(file));
        self.pinned.extend(selected.map(|(file, _)| file));
    }

    /// Makes the mirror hold the files that `list` returns at some time during this call.
    pub fn update(&mut self, list: impl Fn() -> Result<Listing, Error>) -> Result<(), Error> {
        for _ in 0..MAX_PASSES {
            // Reading a directory is not atomic: it could miss both a journal and the segment that
            // replaces it.
            let listing = list()?;
            if listing == list()? && self.copy_all(&listing)? {
                return Ok(());
            }
        }
        Err(content_error(self.dir, "the node's files keep changing; try again, or stop the node"))
    }

    /// Returns `false` if a file has vanished, because another may have taken over its content.
    fn copy_all(&mut self, listing: &Listing) -> Result<bool, Error> {
        for (file, _) in self.copied.extract_if(.., |file, _| !listing.contains_key(file)) {
            let path = self.dir.join(file);
            fs::remove_file(&path).map_err(io_error(&path))?;
        }

        let mut is_complete = true;
        for (file, source) in listing {
            match self.copy_if_changed(file, source) {
                Ok(()) => {}
                Err(_) if matches!(source.try_exists(), Ok(false)) => is_complete = false,
                Err(error) => return Err(error),
            }
        }
        Ok(is_complete)
    }

    fn copy_if_changed(&mut self, file: &Path, source: &Path) -> Result<(), Error> {
        if self.pinned.contains(file) {
            return Ok(());
        }

        let version = Version::of(source)?;
        if self.copied.get(file) != Some(&version) {
            copy(source, &self.dir.join(file))?;
            self.copied.insert(file.to_owned(), version);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::layout::list_files;
    use super::*;
    use std::cell::Cell;

    fn listing(dir: &Path) -> Result<Listing, Error> {
        Ok(list_files(dir, &[])?.into_iter().map(|file| (file.clone(), dir.join(file))).collect())
    }

    #[test]
    fn file_that_is_renamed_during_a_pass_is_copied_under_its_new_name() {
        let source = tempfile::tempdir().unwrap();
        let target = tempfile::tempdir().unwrap();
        fs::write(source.path().join("1.journal"), "records").unwrap();
        let calls = Cell::new(0);

        let list = || {
            let listing = listing(source.path());
            if calls.replace(calls.get() + 1) == 1 {
                let at = |name| source.path().join(name);
                fs::rename(at("1.journal"), at("1.parquet")).unwrap();
            }
            listing
        };
        Mirror::new(target.path()).update(list).unwrap();

        assert_eq!(list_files(target.path(), &[]).unwrap(), [Path::new("1.parquet")]);
    }

    #[test]
    fn update_follows_changes_except_of_pinned_files() {
        let source = tempfile::tempdir().unwrap();
        let target = tempfile::tempdir().unwrap();
        for name in ["deleted", "extended", "pinned"] {
            fs::write(source.path().join(name), "old").unwrap();
        }
        let mut mirror = Mirror::new(target.path());
        mirror.update(|| listing(source.path())).unwrap();
        mirror.pin(|file| file == Path::new("pinned"));

        fs::write(source.path().join("extended"), "old and new").unwrap();
        for name in ["deleted", "pinned"] {
            fs::remove_file(source.path().join(name)).unwrap();
        }
        mirror.update(|| listing(source.path())).unwrap();

        assert_eq!(list_files(target.path(), &[]).unwrap(), ["extended", "pinned"].map(Path::new));
        assert_eq!(fs::read(target.path().join("extended")).unwrap(), b"old and new");
    }
}
