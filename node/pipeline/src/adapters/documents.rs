//! A node's local copies of cluster-wide documents: rules, indicator lists, notification channels
//! and response integrations. Rules and indicators have the same layout as in a state directory, so
//! the same code reads both.

pub use coordination::control_log::{PACKS_DOCUMENT as PACKS, SOURCE_URLS_DOCUMENT as SOURCE_URLS};

use super::parsers::PARSERS;
use cluster::BoxFuture;
use coordination::control_log::{COLLECTOR_PREFIX, SUBSCRIPTION_PREFIX};
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use host::files::Error;
use host::sealed::{self, Content};
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The directory of the documents on which the cluster has agreed, below the data directory.
const DIR: &str = "agreed";

const INDEX: &str = "documents.json";

/// The document of added and disabled rules.
pub const RULES: &str = "rules.json";

/// The name prefix, and directory, of indicator lists.
pub const LISTS: &str = "indicators/";

const LIST_SUFFIX: &str = ".jsonl";

/// The largest document: about ten million indicators.
pub const MAX_BYTES: u64 = 1 << 30;

/// The largest document of a tenant, which shares the nodes' memory and disks with others.
pub const MAX_TENANT_BYTES: u64 = 32 << 20;

pub const RESPONSE_CONFIG: &str = "response.toml";

/// A directory of documents with secrets, each of which configures one named item.
#[derive(Clone, Copy)]
pub struct PrivateDirectory(&'static str);

const CHANNELS: PrivateDirectory = PrivateDirectory("notify/");
pub const COLLECTORS: PrivateDirectory = PrivateDirectory(COLLECTOR_PREFIX);
pub const SUBSCRIPTIONS: PrivateDirectory = PrivateDirectory(SUBSCRIPTION_PREFIX);

const PRIVATE_SUFFIX: &str = ".json";

pub const MAX_PRIVATE_NAME_BYTES: usize = 64;

impl PrivateDirectory {
    pub fn document(self, item: &str) -> String {
        format!("{}{item}{PRIVATE_SUFFIX}", self.0)
    }

    /// Returns the name of the item if `document` belongs to this directory.
    pub fn item(self, document: &str) -> Option<&str> {
        let name = document.strip_prefix(self.0)?.strip_suffix(PRIVATE_SUFFIX)?;
        is_private_name(name).then_some(name)
    }
}

/// One version of a document, in the form that [`DocumentStore::put`] takes.
#[derive(Debug, PartialEq, Eq)]
pub struct StoredDocument {
    pub hash: String,
    pub compressed: Vec<u8>,
}

/// The reason why a subsystem refuses a new version of its document.
#[derive(Debug, thiserror::Error)]
pub enum DocumentRejection {
    /// The document is malformed, or has a setting that is not permitted.
    #[error("{reason}")]
    Invalid { reason: String },
    #[error("these channel settings require that all members are upgraded")]
    ChannelNeedsUpgrade,
    /// The document is valid, but the subsystem could not get ready for it.
    #[error("{reason}")]
    Unprepared { reason: String },
}

impl DocumentRejection {
    pub fn invalid(reason: impl ToString) -> Self {
        Self::Invalid { reason: reason.to_string() }
    }
}

/// A subsystem that is configured by documents.
pub trait DocumentOwner: Send + Sync {
    /// Returns whether the document with this name belongs to the subsystem.
    fn owns(&self, name: &str) -> bool;

    /// Validates a new version before it is committed. The error is shown to the operator.
    fn prepare<'a>(
        self: Arc<Self>,
        name: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), DocumentRejection>>;
}

/// A node's document directory.
#[derive(Debug)]
pub struct DocumentStore {
    dir: PathBuf,
    /// The hash of each stored document's compressed form, by name.
    index: BTreeMap<String, String>,
}

pub fn documents_dir(data: &Path) -> PathBuf {
    data.join(DIR)
}

/// Returns whether `name` is a valid name, and relative path, for a document without secrets.
pub fn is_valid_name(name: &str) -> bool {
    if super::context::table_of_document(name).is_some() {
        return true;
    }
    let list = name.strip_prefix(LISTS).and_then(|rest| rest.strip_suffix(LIST_SUFFIX));
    [RULES, PARSERS, PACKS].contains(&name) || list.is_some_and(super::indicators::is_valid_name)
}

/// Returns whether a document holds secrets: the response integrations, the URLs of rules and
/// packs, or an item of a [`PrivateDirectory`]. These are never loaded as rules.
pub fn is_private(name: &str) -> bool {
    [CHANNELS, COLLECTORS, SUBSCRIPTIONS].iter().any(|directory| directory.item(name).is_some())
        || [RESPONSE_CONFIG, SOURCE_URLS].contains(&name)
}

pub fn compress(text: &[u8]) -> Vec<u8> {
    let mut compressed = GzEncoder::new(Vec::new(), Compression::default());
    // Writing to memory cannot fail.
    let _ = compressed.write_all(text);
    compressed.finish().unwrap_or_default()
}

pub fn decompress(compressed: &[u8]) -> io::Result<Vec<u8>> {
    decompress_within(compressed, MAX_BYTES)
}

pub fn decompress_within(compressed: &[u8], limit: u64) -> io::Result<Vec<u8>> {
    let mut text = Vec::new();
    GzDecoder::new(compressed).take(limit + 1).read_to_end(&mut text)?;
    if text.len() as u64 > limit {
        return Err(io::Error::other(format!("the unpacked file exceeds {limit} bytes")));
    }
    Ok(text)
}

impl DocumentStore {
    pub fn open(data: &Path) -> Self {
        let dir = documents_dir(data);
        // Documents missing from the index are written again.
        let index = sealed::read(&dir.join(INDEX)).ok();
        let index = index.and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default();
        Self { dir, index }
    }

    pub fn has(&self, name: &str, hash: &str) -> bool {
        self.index.get(name).is_some_and(|stored| stored == hash)
    }

    /// Returns a stored document's hash and compressed content.
    pub fn get(&self, name: &str) -> Option<StoredDocument> {
        // Check the index before opening the file. The control log accepts any name, including the
        // path of a device, whereas the index holds only names that `put` has validated.
        let hash = self.index.get(name)?.clone();
        let text = sealed::read(&self.dir.join(name)).ok()?;
        Some(StoredDocument { hash, compressed: compress(&text) })
    }

    /// Returns a document's content if it is stored with this hash.
    pub fn text(&self, name: &str, hash: &str) -> Option<Vec<u8>> {
        if !self.has(name, hash) {
            return None;
        }
        sealed::read(&self.dir.join(name)).ok()
    }

    /// Reads the name and content of each document without secrets, one at a time.
    pub fn public_texts(&self) -> impl Iterator<Item = Result<(&str, Vec<u8>), Error>> {
        self.index.keys().filter(|name| !is_private(name)).map(|name| {
            let path = self.dir.join(name);
            let text = sealed::read(&path).map_err(|error| Error::Io { path, error })?;
            Ok((name.as_str(), text))
        })
    }

    pub fn remove(&mut self, name: &str) -> Result<(), Error> {
        let path = self.dir.join(name);
        ignore_missing(sealed::remove(&path), path)?;
        self.index.remove(name);
        self.save_index()
    }

    /// Returns the hashes of the stored documents that hold secrets.
    pub fn private_hashes(&self) -> impl Iterator<Item = &str> {
        let private = self.index.iter().filter(|(name, _)| is_private(name));
        private.map(|(_, hash)| hash.as_str())
    }

    /// Returns whether exactly these documents are stored. `names` must be sorted.
    pub fn has_exactly<'n>(&self, names: impl Iterator<Item = &'n str>) -> bool {
        names.eq(self.index.keys().map(String::as_str))
    }

    /// Decompresses and stores a document, replacing any earlier version.
    pub fn put(&mut self, name: &str, hash: &str, compressed: &[u8]) -> Result<(), Error> {
        let path = self.dir.join(name);
        let io = |error| Error::Io { path: path.clone(), error };
        if !is_valid_name(name) && !is_private(name) {
            return Err(Error::Content { path, reason: "unsupported kind of file".into() });
        }

        let text = decompress(compressed).map_err(io)?;
        fs::create_dir_all(path.parent().unwrap_or(&self.dir)).map_err(io)?;

        // Unlist the document while it is being replaced, so that a crash cannot leave the new
        // content under the old hash.
        self.index.remove(name);
        self.save_index()?;
        sealed::write(&path, &text, Content::Secret)?;
        self.index.insert(name.to_owned(), hash.to_owned());
        self.save_index()
    }

    /// Renames an unreadable document, so that it is not loaded but can still be inspected.
    pub fn quarantine(&mut self, name: &str) -> Result<(), Error> {
        self.index.remove(name);
        self.save_index()?;
        let path = self.dir.join(name);
        ignore_missing(sealed::rename(&path, &self.dir.join(format!("{name}.unread"))), path)
    }

    /// Quarantines all rules and lists, whether indexed or not, and returns their number.
    pub fn quarantine_all(&mut self) -> Result<usize, Error> {
        let lists = fs::read_dir(self.dir.join(LISTS)).into_iter().flatten().flatten();
        let lists = lists.filter_map(|list| Some(format!("{LISTS}{}", list.file_name().to_str()?)));
        let tables = super::context::TableStore(&self.dir).all().unwrap_or_default();
        let tables = tables.iter().map(|table| super::context::document_name(&table.name));
        let present: Vec<String> = lists
            .chain(tables)
            .chain([RULES.to_owned(), PARSERS.to_owned()])
            .filter(|name| is_valid_name(name) && self.dir.join(name).exists())
            .collect();

        for name in &present {
            self.quarantine(name)?;
        }
        Ok(present.len())
    }

    /// Removes all documents except `names`, and returns whether any were removed.
    pub fn retain<'n>(&mut self, names: impl Iterator<Item = &'n str>) -> Result<bool, Error> {
        let names: Vec<&str> = names.collect();
        let stale: Vec<String> =
            self.index.keys().filter(|name| !names.contains(&name.as_str())).cloned().collect();
        for name in &stale {
            self.remove(name)?;
        }
        Ok(!stale.is_empty())
    }

    fn save_index(&self) -> Result<(), Error> {
        let path = self.dir.join(INDEX);
        let text = serde_json::to_vec(&self.index)
            .map_err(|error| Error::Content { path: path.clone(), reason: error.to_string() })?;
        sealed::write(&path, &text, Content::Secret)
    }
}

fn ignore_missing(result: io::Result<()>, path: PathBuf) -> Result<(), Error> {
    match result {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::Io { path, error }),
        _ => Ok(()),
    }
}

pub fn channel_document(name: &str) -> String {
    CHANNELS.document(name)
}

/// Returns the channel name if `document` is a channel's document.
pub fn channel_of_document(document: &str) -> Option<&str> {
    CHANNELS.item(document)
}

/// Returns whether `name` suits an item of a [`PrivateDirectory`]. It becomes part of file names.
pub fn is_private_name(name: &str) -> bool {
    let is_allowed = |c: u8| c.is_ascii_lowercase() || c.is_ascii_digit() || c == b'-' || c == b'_';
    (1..=MAX_PRIVATE_NAME_BYTES).contains(&name.len()) && name.bytes().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_persist_until_removed() {
        let data = tempfile::tempdir().unwrap();
        let mut all = DocumentStore::open(data.path());
        let feed = "indicators/feed.jsonl";
        all.put(RULES, "1", &compress(b"{}")).unwrap();
        all.put(feed, "2", &compress(b"list")).unwrap();
        assert!(all.put("../rules.json", "3", &compress(b"")).is_err());
        assert!(all.put(RULES, "3", b"not packed").is_err());
        let mut reopened = DocumentStore::open(data.path());
        assert!(reopened.has(feed, "2") && !reopened.has(feed, "1") && reopened.has(RULES, "1"));
        // A quarantined document is hidden but not deleted.
        reopened.quarantine(feed).unwrap();
        assert!(!reopened.has(feed, "2") && !documents_dir(data.path()).join(feed).exists());
        reopened.put(feed, "2", &compress(b"list")).unwrap();
        assert_eq!(
            reopened.get(feed),
            Some(StoredDocument { hash: "2".into(), compressed: compress(b"list") })
        );
        assert_eq!(DocumentStore::open(data.path()).quarantine_all().unwrap(), 2);
        reopened.put(feed, "2", &compress(b"list")).unwrap();
        reopened.put(RULES, "1", &compress(b"{}")).unwrap();
        reopened.retain([RULES].into_iter()).unwrap();
        assert!(
            reopened.has_exactly([RULES].into_iter())
                && !documents_dir(data.path()).join(feed).exists()
        );
    }
}
