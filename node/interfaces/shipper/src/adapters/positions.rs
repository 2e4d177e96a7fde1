//! The log shipper's saved positions: how far each cluster has acknowledged each log, with
//! fingerprints that identify the log. Only a log with the same content resumes at its position.
//!
//! A file's source name in the cluster is `HOST:PATH#HASH`, with a hash of its first bytes. A
//! sorted pass sends the events of an out-of-order file in time order.

use datapath::protocol::sorted::SortedOutline;
use domain::SourceId;
use host::files::{self, read};
use host::read::ByteSource;
use host::rotation::{
    self, HEAD_BYTES, LogFile, MAX_PREFIX_BYTES, identifying_prefix, is_same_log,
};
use host::sealed::{self, Content};
use host::segment::{FollowCheckpoint, Segment};
use host::usage::hostname;
use host::{Fingerprint, InputLocation, Packing, read as reading};
use node_config::adapters::cluster_files::{self, operator_config};
use parsers::{Checkpoint, ClockState, Decoder, DecoderOptions};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{File, Metadata};
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The number of saved positions that are loaded.
const MAX_POSITIONS: usize = 20_000;

/// A failure to determine a log's position.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Files(#[from] files::Error),
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Log(#[from] reading::Error),
}

/// The acknowledged position of a log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LogPosition {
    /// The source name in the cluster.
    pub source: String,
    /// Everything before this is acknowledged.
    pub at: Checkpoint,
    /// The year and UTC offset that the log has reached there.
    #[serde(default)]
    pub clock: Option<ClockState>,
    /// Identifies the log's content.
    #[serde(default)]
    file: Option<LogFingerprint>,
    /// The follower's checkpoint, if the log was followed.
    #[serde(default)]
    pub followed: Option<FollowCheckpoint>,
    /// The plan of the latest sorted pass.
    #[serde(default)]
    pub sorting: Option<SortPlan>,
    /// The progress of that pass.
    #[serde(default)]
    pub sort_progress: SortProgress,
    /// The offset that the latest complete sorted pass reached.
    #[serde(default)]
    pub sorted_until: u64,
}

/// Everything that determines the batches of a file's sorted stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SortPlan {
    /// The offset at which the pass begins.
    pub start: u64,
    /// The size of the file.
    pub length: u64,
    /// The size of the sort buffer.
    pub limit: usize,
    /// Whether an unterminated last line is a record.
    pub is_whole: bool,
    /// Whether the file was unpacked text, so that `length` is an offset. Earlier releases omit it.
    #[serde(default)]
    pub was_plain: Option<bool>,
    /// The number of earlier streams whose order could not be reproduced.
    #[serde(default)]
    pub restarts: u32,
}

impl std::fmt::Display for SortPlan {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}-{}-{}-{}", self.start, self.length, self.limit, u8::from(self.is_whole))?;
        if self.restarts > 0 {
            write!(f, "-{}", self.restarts)?;
        }
        Ok(())
    }
}

/// The part of a file that a sorted pass has covered.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct SortProgress {
    /// The end of the bytes that have been read.
    pub read: ReadEnd,
    /// The batches that may have been analyzed.
    pub order: OrderDigest,
}

/// An offset in a file's text, and a fingerprint of the bytes before it.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct ReadEnd {
    pub offset: u64,
    pub tail: Fingerprint,
}

/// Identifies the records in the first batches of a sorted stream.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderDigest {
    pub batches: u64,
    hash: [u8; blake3::OUT_LEN],
}

impl OrderDigest {
    pub fn add(&mut self, batch: &SortedOutline) {
        self.batches += 1;
        self.hash = blake3::keyed_hash(&self.hash, &batch.digest).into();
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct LogFingerprint {
    path: PathBuf,
    /// The first bytes of the decoded content.
    head: Fingerprint,
    /// The bytes before the position. Earlier releases saved none for compressed files.
    tail: Fingerprint,
}

impl LogPosition {
    fn new(source: String, file: LogFingerprint) -> Self {
        Self {
            source,
            at: start_checkpoint(),
            clock: None,
            file: Some(file),
            followed: None,
            sorting: None,
            sort_progress: SortProgress::default(),
            sorted_until: 0,
        }
    }

    /// Skips the acknowledged bytes. Returns `false` if the input is shorter or differs.
    pub fn skip_acknowledged(&mut self, input: &mut ByteSource) -> Result<bool, reading::Error> {
        let saved = self.file.as_ref().map(|fingerprint| fingerprint.tail).unwrap_or_default();
        let tail = input.skip_verified(self.at.offset, saved)?;
        if let Some((fingerprint, tail)) = self.file.as_mut().zip(tail) {
            fingerprint.tail = tail;
        }
        Ok(tail.is_some())
    }

    /// Returns whether a log without a saved position is too short to be distinguished from another
    /// of the same name, which the cluster has analyzed up to `end`.
    pub fn is_ambiguous(&self, end: u64) -> bool {
        let head_len = self.file.as_ref().map_or(0, |fingerprint| fingerprint.head.len);
        head_len < HEAD_BYTES as u32 && end > u64::from(head_len)
    }

    /// Moves to the next source name, for a log that `is_ambiguous` under its current one.
    pub fn rename(&mut self) {
        self.source = next_name(&self.source);
    }

    /// Returns the plan of the sorted pass that started at this position. It was interrupted, or
    /// the position has been rewound since.
    pub fn earlier_sort(&self) -> Option<SortPlan> {
        self.sorting.filter(|plan| plan.start == self.at.offset)
    }

    pub fn rewind(&mut self) {
        self.clock = None;
        self.advance(&start_checkpoint(), Fingerprint::default());
    }

    /// Returns the options for this log. The dates of a file end with its last change, unless it is
    /// followed.
    pub fn options(&self, configured: &DecoderOptions, is_followed: bool) -> DecoderOptions {
        let file = self.file.as_ref().filter(|_| !is_followed);
        host::clock::options_for_file(configured, file.map(|file| file.path.as_path()))
    }

    /// Moves the position to `at`. `tail` is the fingerprint of the preceding bytes.
    pub fn advance(&mut self, at: &Checkpoint, tail: Fingerprint) {
        if let Some(fingerprint) = &mut self.file
            && at.offset != self.at.offset
        {
            fingerprint.tail = tail;
        }
        self.at = at.clone();
    }
}

/// A path, and the file that it referred to at one time.
#[derive(Clone)]
pub(crate) struct PinnedPath {
    pub path: PathBuf,
    file: Metadata,
}

impl PinnedPath {
    /// Returns `None` unless the input is a regular file.
    pub fn new(location: &InputLocation) -> Option<Self> {
        let path = location.path()?;
        let file = path.metadata().ok().filter(Metadata::is_file)?;
        Some(Self { path: path.to_owned(), file })
    }

    pub fn has_same_file(&self) -> bool {
        self.path.metadata().is_ok_and(|now| rotation::id(&now) == rotation::id(&self.file))
    }
}

/// A file whose saved position is being looked up.
struct CandidateFile<'a> {
    path: &'a Path,
    /// The source name, if the user has chosen one.
    name: Option<&'a str>,
    /// The source name under which releases without fingerprints saved this file's position.
    legacy_name: String,
    /// The start of its decoded content.
    text: &'a [u8],
    decoded: Option<LogFile>,
}

impl CandidateFile<'_> {
    /// Returns whether this file is the log for which `position` was saved.
    fn continues(&self, position: &LogPosition) -> bool {
        let offset = position.at.offset;
        let has_content =
            |head, tail| self.decoded.as_ref().is_some_and(|file| file.matches(head, tail, offset));
        let Some(saved) = &position.file else {
            // Earlier releases saved only the name.
            return position.source == self.name.unwrap_or(&self.legacy_name)
                && has_content(Fingerprint::default(), Fingerprint::default());
        };

        let has_name = match self.name {
            Some(name) => has_base_name(&position.source, name),
            None => saved.has_similar_name(self.path),
        };
        // An interrupted sort has sent records beyond the position.
        let read = position.sort_progress.read;
        let has_read_bytes = |file: &LogFile| file.matches(saved.head, read.tail, read.offset);
        let is_identical = has_name
            && saved.head.len > 0
            && saved.head.matches_start(self.text)
            && has_content(saved.head, saved.tail)
            && (read.offset == 0 || self.decoded.as_ref().is_some_and(has_read_bytes));
        if !is_identical {
            return false;
        }

        // A file with the same content in another directory continues the log only if the user
        // named the source, or if the original is gone, as when rotation has moved it.
        self.name.is_some()
            || saved.path.parent() == self.path.parent()
            || !saved.is_in_place(offset)
    }
}

/// The saved positions for one cluster.
pub struct PositionStore {
    dir: PathBuf,
    all: BTreeMap<String, LogPosition>,
}

impl PositionStore {
    /// Loads the positions for a tenant of an operator's cluster. They are keyed by its CA
    /// certificates, so a recreated cluster with the same name and address starts afresh.
    pub fn open(state: &Path, operator: &Path, tenant: Option<&str>) -> Result<Self, Error> {
        let authorities = read(&operator_config(operator)?.tls.authorities)?;
        let hash = blake3::hash(authorities.as_bytes()).to_hex();
        let suffix = tenant.map(|name| format!("-{name}")).unwrap_or_default();
        Ok(Self::load(state.join("sent").join(format!("{}{suffix}", &hash[..16]))))
    }

    pub fn load(dir: PathBuf) -> Self {
        // The directory may not exist yet, and a file may be half written.
        let entries = std::fs::read_dir(&dir).into_iter().flatten().take(MAX_POSITIONS).flatten();
        let entries =
            entries.filter_map(|entry| serde_json::from_str(&read(&entry.path()).ok()?).ok());
        let all =
            entries.map(|position: LogPosition| (position.source.clone(), position)).collect();
        Self { dir, all }
    }

    pub fn has(&self, source: &str) -> bool {
        self.all.contains_key(source)
    }

    /// Returns whether a position was saved for a file at `path`.
    pub fn has_file(&self, path: &Path) -> bool {
        let Ok(path) = path.canonicalize() else { return false };
        self.all
            .values()
            .filter_map(|position| position.file.as_ref())
            .any(|file| file.path == path)
    }

    /// Returns the latest follower checkpoint of `path`.
    pub fn followed(&self, path: &Path) -> Option<FollowCheckpoint> {
        let name = path.display().to_string();
        let all = self.all.values().filter_map(|position| position.followed.as_ref());
        all.filter(|at| at.path == name).max_by_key(|at| at.segment).cloned()
    }

    /// Returns the position of a file of the log at `log_path`, even after rotation or compression.
    /// Files are identified by content, so a different file at the same path gets a new source
    /// name.
    pub fn for_file(
        &self,
        path: &Path,
        log_path: &Path,
        name: Option<&str>,
    ) -> Result<LogPosition, Error> {
        let failed = |error| files::Error::Io { path: path.to_owned(), error };
        let full = path.canonicalize().map_err(failed)?;
        let mut prefix = Vec::new();
        let file = File::open(path).map_err(failed)?;
        file.take(MAX_PREFIX_BYTES as u64).read_to_end(&mut prefix).map_err(failed)?;

        // Fingerprint the decompressed content, which compression does not change.
        let mut text = ByteSource::open(&InputLocation::File(path.to_owned()))?;
        let text = text.peek(MAX_PREFIX_BYTES)?;
        let head = Fingerprint::new(identifying_prefix(text));

        // The member of an archive has no canonical path.
        let log_path = (log_path.canonicalize().or_else(|_| std::path::absolute(log_path)))
            .unwrap_or_else(|_| log_path.to_owned());
        let log_path = format!("{}:{}", hostname(), log_path.display());
        let legacy_name =
            format!("{log_path}#{}", short_hash(&prefix[..prefix.len().min(HEAD_BYTES)]));

        let decoded = decoded_file(&full).map_err(failed)?;
        let candidate = CandidateFile { path: &full, name, legacy_name, text, decoded };
        let found = self
            .all
            .values()
            .filter(|position| candidate.continues(position))
            .max_by_key(|position| position.at.offset);

        let hash = short_hash(identifying_prefix(&prefix));
        let fingerprint = LogFingerprint { path: full, head, tail: Fingerprint::default() };
        Ok(match found.cloned() {
            // The path and the head are refreshed, but the tail belongs to the saved offset.
            Some(found) => {
                let tail = found.file.map(|fingerprint| fingerprint.tail).unwrap_or_default();
                LogPosition { file: Some(LogFingerprint { tail, ..fingerprint }), ..found }
            }
            None => {
                let name = name.map_or_else(|| format!("{log_path}#{hash}"), ToOwned::to_owned);
                LogPosition::new(self.unused_name(name, &hash), fingerprint)
            }
        })
    }

    /// Returns the number of leading bytes needed to identify a piped log named `name`.
    pub fn head_bytes(&self, name: &str) -> usize {
        let longest = self.heads(name).map(|(_, head)| head.len as usize).max();
        longest.unwrap_or_default().max(HEAD_BYTES)
    }

    /// Returns the positions saved under `name`, each with the fingerprint of its first bytes.
    fn heads(&self, name: &str) -> impl Iterator<Item = (&LogPosition, Fingerprint)> {
        let by_name =
            self.all.values().filter(move |position| has_base_name(&position.source, name));
        by_name.filter_map(|position| Some((position, position.file.as_ref()?.head)))
    }

    /// Returns a piped log's position by its first bytes. Skipping to it verifies the match.
    pub fn for_pipe(&self, prefix: &[u8], name: &str) -> LogPosition {
        let candidates =
            self.heads(name).filter(|(_, head)| head.len > 0 && head.matches_start(prefix));
        if let Some((position, _)) = candidates.max_by_key(|(position, _)| position.at.offset) {
            return position.clone();
        }

        let prefix = identifying_prefix(prefix);
        let fingerprint = LogFingerprint {
            path: "-".into(),
            head: Fingerprint::new(prefix),
            tail: Fingerprint::default(),
        };
        LogPosition::new(self.unused_name(name.to_owned(), &short_hash(prefix)), fingerprint)
    }

    /// Returns the first unused source name of `NAME`, `NAME#HASH`, `NAME#HASH-2` and so on.
    fn unused_name(&self, name: String, hash: &str) -> String {
        let mut candidate = name;
        if self.has(&candidate) && !candidate.ends_with(hash) {
            candidate = format!("{candidate}#{hash}");
        }
        while self.has(&candidate) {
            candidate = next_name(&candidate);
        }
        candidate
    }

    fn file_of(&self, source: &str) -> PathBuf {
        let hash = blake3::hash(source.as_bytes()).to_hex();
        self.dir.join(format!("{}.json", &hash[..16]))
    }

    /// Deletes the positions in the earlier files of a followed log.
    pub(crate) fn forget_before(&mut self, segment: &Segment) -> Result<(), Error> {
        let is_earlier =
            |at: &FollowCheckpoint| at.path == segment.path && at.segment < segment.number;
        let earlier =
            self.all.values().filter(|position| position.followed.as_ref().is_some_and(is_earlier));
        let sources: Vec<String> = earlier.map(|position| position.source.clone()).collect();

        for source in sources {
            self.all.remove(&source);
            let path = self.file_of(&source);
            std::fs::remove_file(&path).map_err(|error| files::Error::Io { path, error })?;
        }
        Ok(())
    }

    pub fn save(&mut self, position: &LogPosition) -> Result<(), Error> {
        let path = self.file_of(&position.source);
        let bytes = serde_json::to_vec(position)
            .map_err(|e| files::Error::Content { path: path.clone(), reason: e.to_string() })?;
        self.all.insert(position.source.clone(), position.clone());
        Ok(sealed::write(&path, &bytes, Content::Data)?)
    }
}

impl LogFingerprint {
    /// Returns whether `path` is named like a file of this log.
    fn has_similar_name(&self, path: &Path) -> bool {
        let name = |path: &Path| path.file_name().and_then(OsStr::to_str).map(ToOwned::to_owned);
        name(&self.path).zip(name(path)).is_some_and(|(one, other)| is_same_log(&one, &other))
    }

    /// Returns whether the file is still at its path. If so, identical content in another directory
    /// is a different log; if not, rotation may have moved it there.
    fn is_in_place(&self, offset: u64) -> bool {
        let file = decoded_file(&self.path).ok().flatten();
        file.is_some_and(|file| file.matches(self.head, self.tail, offset))
    }
}

/// Returns the file at `path`, to be compared by its decoded content. Positions refer to that
/// content, which also differs from the stored bytes in UTF-16 text, event logs and captures.
fn decoded_file(path: &Path) -> std::io::Result<Option<LogFile>> {
    Ok(LogFile::at(path)?.map(|mut file| {
        let source = ByteSource::open(&InputLocation::File(path.to_owned()));
        // The flag makes comparisons read the decoded content, so any packing counts as compressed.
        file.compressed |= source.is_ok_and(|source| source.packing() != Packing::Plain);
        file
    }))
}

fn start_checkpoint() -> Checkpoint {
    Decoder::new(SourceId::default(), DecoderOptions::default()).checkpoint().clone()
}

/// Increments a name's numeric suffix, which starts at `-2`.
fn next_name(name: &str) -> String {
    let numbered =
        name.rsplit_once('-').and_then(|(name, suffix)| Some((name, suffix.parse::<u64>().ok()?)));
    let (name, number) = numbered.unwrap_or((name, 1));
    format!("{name}-{}", number + 1)
}

fn short_hash(prefix: &[u8]) -> String {
    blake3::hash(prefix).to_hex()[..8].to_owned()
}

/// Returns whether `source` is `name`, with or without a content suffix.
fn has_base_name(source: &str, name: &str) -> bool {
    source.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('#'))
}

/// A file modified this recently may end in a partial line.
const GROWTH_WINDOW: Duration = Duration::from_secs(60);

pub fn is_growing(location: &InputLocation) -> bool {
    let InputLocation::File(path) = location else { return false };
    let modified = std::fs::metadata(path).and_then(|meta| meta.modified());
    modified.is_ok_and(|at| at.elapsed().is_ok_and(|since| since < GROWTH_WINDOW))
}

#[cfg(test)]
mod tests;
