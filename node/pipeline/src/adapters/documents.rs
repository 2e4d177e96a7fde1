//! A node's local copies of cluster-wide documents: rules, indicator lists, notification channels
//! and response integrations. Rules and indicators have the same layout as in a state directory, so
//! the same code reads both.

use cluster::BoxFuture;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use host::files::{Error, write};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The subdirectory of the data directory.
const FOLDER: &str = "agreed";

/// The index of stored documents.
const INDEX: &str = "documents.json";

/// The document of added and disabled rules.
pub const RULES: &str = "rules.json";

/// The name prefix, and directory, of indicator lists.
pub const LISTS: &str = "indicators/";

/// The name suffix of indicator lists.
const ENDING: &str = ".jsonl";

/// The largest document: about ten million indicators.
const MOST_BYTES: u64 = 1 << 30;

/// The document that configures responses.
pub const RESPONSE_CONFIG: &str = "response.toml";

/// The prefix and suffix of the documents of notification channels.
const CHANNELS: &str = "notify/";
const CHANNEL_SUFFIX: &str = ".json";

pub const MAX_CHANNEL_NAME_BYTES: usize = 64;

/// A subsystem that is configured by documents.
pub trait DocumentOwner: Send + Sync {
    /// Returns whether the document with this name belongs to the subsystem.
    fn owns(&self, name: &str) -> bool;

    /// Validates a new version before it is committed. The error is shown to the operator.
    fn prepare<'a>(
        self: Arc<Self>,
        name: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), String>>;
}

/// A node's document directory.
#[derive(Debug)]
pub struct Documents {
    folder: PathBuf,
    there: There,
}

/// The hash of each stored document's compressed form, by name.
#[derive(Debug, Default, Serialize, Deserialize)]
struct There(BTreeMap<String, String>);

/// Returns the document directory within the data directory.
pub fn folder(data: &Path) -> PathBuf {
    data.join(FOLDER)
}

/// Returns the name of a quarantined document.
fn aside(name: &str) -> String {
    format!("{name}.unread")
}

/// Returns whether `name` is a valid name, and relative path, for rules or an indicator list.
pub fn is_name(name: &str) -> bool {
    let list = name.strip_prefix(LISTS).and_then(|rest| rest.strip_suffix(ENDING));
    name == RULES || list.is_some_and(super::indicators::is_name)
}

/// Returns whether a document holds secrets that only nodes may read: a notification channel or the
/// response integrations. These are never loaded as rules.
pub fn is_private(name: &str) -> bool {
    target_of(name).is_some() || name == RESPONSE_CONFIG
}

/// Compresses a document for upload.
pub fn pack(text: &[u8]) -> Vec<u8> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::default());
    // Writing to memory cannot fail.
    let _ = packed.write_all(text);
    packed.finish().unwrap_or_default()
}

/// Decompresses a document.
///
/// # Errors
/// Fails if it is corrupt or too large.
pub fn unpack(packed: &[u8]) -> io::Result<Vec<u8>> {
    let mut text = Vec::new();
    GzDecoder::new(packed).take(MOST_BYTES + 1).read_to_end(&mut text)?;
    if text.len() as u64 > MOST_BYTES {
        return Err(io::Error::other(format!("more than {MOST_BYTES} bytes")));
    }
    Ok(text)
}

impl Documents {
    /// Opens the documents in a node's data directory.
    pub fn open(data: &Path) -> Self {
        let folder = folder(data);
        // Documents missing from the index are written again.
        let there = fs::read(folder.join(INDEX)).ok();
        let there = there.and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default();
        Self { folder, there }
    }

    /// Returns whether the document is stored with this hash.
    pub fn has(&self, name: &str, hash: &str) -> bool {
        self.there.0.get(name).is_some_and(|there| there == hash)
    }

    /// Returns a stored document's hash and compressed content.
    pub fn get(&self, name: &str) -> Option<(String, Vec<u8>)> {
        let text = fs::read(self.folder.join(name)).ok()?;
        Some((self.there.0.get(name)?.clone(), pack(&text)))
    }

    /// Returns a document's content if it is stored with this hash.
    pub fn text(&self, name: &str, hash: &str) -> Option<Vec<u8>> {
        self.has(name, hash).then(|| fs::read(self.folder.join(name)).ok())?
    }

    /// Removes a document.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub fn remove(&mut self, name: &str) -> Result<(), Error> {
        let path = self.folder.join(name);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                return Err(Error::Io { path, error });
            }
            _ => drop(self.there.0.remove(name)),
        }
        self.note()
    }

    /// Returns the hashes of the stored documents that hold secrets.
    pub fn private(&self) -> impl Iterator<Item = &str> {
        let private = self.there.0.iter().filter(|(name, _)| is_private(name));
        private.map(|(_, hash)| hash.as_str())
    }

    /// Returns whether exactly these documents are stored. `names` must be sorted.
    pub fn are<'n>(&self, names: impl Iterator<Item = &'n str>) -> bool {
        names.eq(self.there.0.keys().map(String::as_str))
    }

    /// Decompresses and stores a document, replacing any earlier version.
    ///
    /// # Errors
    /// Fails if the name or content is invalid, or writing fails.
    pub fn put(&mut self, name: &str, hash: &str, packed: &[u8]) -> Result<(), Error> {
        let path = self.folder.join(name);
        let io = |error| Error::Io { path: path.clone(), error };
        let is_private = is_private(name);
        if !is_name(name) && !is_private {
            return Err(Error::Content { path, reason: "not a document of this version".into() });
        }
        let text = unpack(packed).map_err(io)?;
        fs::create_dir_all(path.parent().unwrap_or(&self.folder)).map_err(io)?;
        // Unlist the document while it is being replaced.
        self.there.0.remove(name);
        self.note()?;
        write(&path, &text, is_private)?;
        self.there.0.insert(name.to_owned(), hash.to_owned());
        self.note()
    }

    /// Renames an unreadable document, so that it is not loaded but can still be inspected.
    ///
    /// # Errors
    /// Fails if the file cannot be renamed.
    pub fn set_aside(&mut self, name: &str) -> Result<(), Error> {
        self.there.0.remove(name);
        self.note()?;
        self.rename(name, &aside(name))
    }

    /// Quarantines all rules and lists, whether indexed or not, and returns their number.
    ///
    /// # Errors
    /// See [`Self::quarantine`].
    pub fn set_all_aside(&mut self) -> Result<usize, Error> {
        let lists = fs::read_dir(self.folder.join(LISTS)).into_iter().flatten().flatten();
        let lists = lists.filter_map(|list| Some(format!("{LISTS}{}", list.file_name().to_str()?)));
        let all: Vec<String> =
            lists.chain([RULES.to_owned()]).filter(|name| is_name(name)).collect();
        let there = all.iter().filter(|name| self.folder.join(name).exists());
        let there: Vec<String> = there.cloned().collect();
        there.iter().try_for_each(|name| self.set_aside(name))?;
        Ok(there.len())
    }

    fn rename(&self, from: &str, to: &str) -> Result<(), Error> {
        let path = self.folder.join(from);
        match fs::rename(&path, self.folder.join(to)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::Io { path, error }),
            _ => Ok(()),
        }
    }

    /// Removes all documents except `names`, and returns whether any were removed.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub fn keep<'n>(&mut self, names: impl Iterator<Item = &'n str>) -> Result<bool, Error> {
        let names: Vec<&str> = names.collect();
        let gone: Vec<String> =
            self.there.0.keys().filter(|name| !names.contains(&name.as_str())).cloned().collect();
        gone.iter().try_for_each(|name| self.remove(name))?;
        Ok(!gone.is_empty())
    }

    fn note(&self) -> Result<(), Error> {
        let path = self.folder.join(INDEX);
        let text = serde_json::to_vec(&self.there)
            .map_err(|e| Error::Content { path: path.clone(), reason: e.to_string() })?;
        write(&path, &text, false)
    }
}

/// The name of the document of a target.
pub fn channel_document(name: &str) -> String {
    format!("{CHANNELS}{name}{CHANNEL_SUFFIX}")
}

/// Returns the channel name if `document` is a channel's document.
pub fn target_of(document: &str) -> Option<&str> {
    let name = document.strip_prefix(CHANNELS)?.strip_suffix(CHANNEL_SUFFIX)?;
    is_channel_name(name).then_some(name)
}

/// Returns whether `name` is a valid channel name. It becomes part of file names.
pub fn is_channel_name(name: &str) -> bool {
    let fits = |c: u8| c.is_ascii_lowercase() || c.is_ascii_digit() || c == b'-' || c == b'_';
    (1..=MAX_CHANNEL_NAME_BYTES).contains(&name.len()) && name.bytes().all(fits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_are_files_until_they_are_gone() {
        let data = tempfile::tempdir().unwrap();
        let mut all = Documents::open(data.path());
        let feed = "indicators/feed.jsonl";
        all.put(RULES, "1", &pack(b"{}")).unwrap();
        all.put(feed, "2", &pack(b"list")).unwrap();
        assert!(all.put("../rules.json", "3", &pack(b"")).is_err());
        assert!(all.put(RULES, "3", b"not packed").is_err());
        let mut again = Documents::open(data.path());
        assert!(again.has(feed, "2") && !again.has(feed, "1") && again.has(RULES, "1"));
        // A quarantined document is hidden but not deleted.
        again.set_aside(feed).unwrap();
        assert!(!again.has(feed, "2") && !folder(data.path()).join(feed).exists());
        again.put(feed, "2", &pack(b"list")).unwrap();
        assert_eq!(again.get(feed), Some(("2".into(), pack(b"list"))));
        assert_eq!(Documents::open(data.path()).set_all_aside().unwrap(), 2);
        again.put(feed, "2", &pack(b"list")).unwrap();
        again.put(RULES, "1", &pack(b"{}")).unwrap();
        again.keep([RULES].into_iter()).unwrap();
        assert!(again.are([RULES].into_iter()) && !folder(data.path()).join(feed).exists());
    }
}
