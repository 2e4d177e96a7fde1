//! The log shipper's saved positions: how far each cluster has acknowledged each log, with
//! fingerprints that identify the log. Only a log with the same content resumes at its position.

use admin::adapters::cluster_files::{self, operator_config};
use host::files::{self, read, write};
use host::read as reading;
use host::read::ByteSource;
use host::segment::FollowCheckpoint;
use host::siblings::{BEGINNING_BYTES, HEAD_BYTES, Mark, Sibling, beginning, same_log};
use host::walk::Place;
use intake::{Checkpoint, Decoder, Options};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use threat::SourceId;

/// The number of saved positions that are loaded.
const NOTES: usize = 20_000;

/// A failure to determine a log's position.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A position file or log file cannot be accessed.
    #[error(transparent)]
    Files(#[from] files::Error),
    /// The configuration of the operator.
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    /// The log cannot be read.
    #[error(transparent)]
    Log(#[from] reading::Error),
}

/// The acknowledged position of a log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Standing {
    /// The source name in the cluster.
    pub source: String,
    /// Everything before this is acknowledged.
    pub at: Checkpoint,
    /// Identifies the log's content.
    #[serde(default)]
    file: Option<Known>,
    /// The follower's checkpoint, if the log was followed.
    #[serde(default)]
    pub followed: Option<FollowCheckpoint>,
}

/// The fingerprints of a log's acknowledged content.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Known {
    path: PathBuf,
    head: Mark,
    /// The bytes before the position. Earlier releases saved none for compressed files.
    tail: Mark,
}

impl Standing {
    /// Creates the position at the start of a log.
    fn new(source: String, file: Known) -> Self {
        Self { source, at: nothing(), file: Some(file), followed: None }
    }

    /// Skips the acknowledged bytes. Returns `false` if the input is shorter or differs.
    ///
    /// # Errors
    /// Fails if the input cannot be read.
    pub fn pass(&mut self, input: &mut ByteSource) -> Result<bool, reading::Error> {
        let noted = self.file.as_ref().map(|known| known.tail).unwrap_or_default();
        let tail = input.pass(self.at.offset, noted)?;
        if let Some((known, tail)) = self.file.as_mut().zip(tail) {
            known.tail = tail;
        }
        Ok(tail.is_some())
    }

    /// Returns whether a log without a saved position is too short to be distinguished from another
    /// of the same name, which the cluster has analyzed up to `end`.
    pub fn may_be_another(&self, end: u64) -> bool {
        let told = self.file.as_ref().map_or(0, |known| known.head.len);
        told < HEAD_BYTES as u32 && end > u64::from(told)
    }

    /// Switches to the next numbered source name.
    pub fn rename(&mut self) {
        self.source = next(&self.source);
    }

    /// Resets the position to the start of the log.
    pub fn rewind(&mut self) {
        self.moved(&nothing(), Mark::default());
    }

    /// Moves the position to `at`. `tail` is the fingerprint of the preceding bytes.
    pub fn moved(&mut self, at: &Checkpoint, tail: Mark) {
        if let Some(known) = &mut self.file
            && at.offset != self.at.offset
        {
            known.tail = tail;
        }
        self.at = at.clone();
    }
}

/// The saved positions for one cluster.
pub struct Notes {
    folder: PathBuf,
    all: BTreeMap<String, Standing>,
}

impl Notes {
    /// Loads the positions for an operator's cluster from a state directory. They are keyed by the
    /// cluster's CA certificates, so a recreated cluster with the same name and address starts
    /// afresh.
    ///
    /// # Errors
    /// Fails if the configuration or the CA certificates cannot be read.
    pub fn open(state: &Path, operator: &Path) -> Result<Self, Error> {
        let authorities = read(&operator_config(operator)?.tls.authorities)?;
        let mark = blake3::hash(authorities.as_bytes()).to_hex();
        Ok(Self::of(state.join("sent").join(&mark[..16])))
    }

    /// Loads the positions in `dir`.
    pub fn of(folder: PathBuf) -> Self {
        // The directory may not exist yet, and a file may be half written.
        let notes = std::fs::read_dir(&folder).into_iter().flatten().take(NOTES).flatten();
        let notes = notes.filter_map(|note| serde_json::from_str(&read(&note.path()).ok()?).ok());
        let all = notes.map(|standing: Standing| (standing.source.clone(), standing)).collect();
        Self { folder, all }
    }

    /// Returns whether `source` has a saved position.
    pub fn has(&self, source: &str) -> bool {
        self.all.contains_key(source)
    }

    /// Returns the latest follower checkpoint of `path`.
    pub fn followed(&self, path: &Path) -> Option<FollowCheckpoint> {
        let name = path.display().to_string();
        let all = self.all.values().filter_map(|standing| standing.followed.as_ref());
        all.filter(|at| at.path == name).max_by_key(|at| at.segment).cloned()
    }

    /// Returns the position of a file that belongs to the log at `log_path`, even after rotation or
    /// compression. Files are identified by content, so a different file at the same path gets a
    /// new source name.
    ///
    /// # Errors
    /// Fails if the file cannot be read.
    pub fn of_file(
        &self,
        path: &Path,
        place: &Path,
        name: Option<&str>,
    ) -> Result<Standing, Error> {
        let failed = |error| files::Error::Io { path: path.to_owned(), error };
        let full = path.canonicalize().map_err(failed)?;
        let mut begins = Vec::new();
        let file = File::open(path).map_err(failed)?;
        file.take(BEGINNING_BYTES as u64).read_to_end(&mut begins).map_err(failed)?;
        // Fingerprint the decompressed content, which compression does not change.
        let mut text = ByteSource::open(&Place::File(path.to_owned()))?;
        let text = text.peek(BEGINNING_BYTES)?;
        let head = Mark::of(beginning(text));
        let place = place.canonicalize().unwrap_or_else(|_| place.to_owned());
        let place = format!("{}:{}", host(), place.display());
        let older = format!("{place}#{}", short(&begins[..begins.len().min(HEAD_BYTES)]));
        let sibling = Sibling::at(&full).map_err(failed)?;
        let holds = |head, tail, at: &Checkpoint| {
            sibling.as_ref().is_some_and(|file| file.holds(head, tail, at.offset))
        };
        let is_it = |standing: &&Standing| {
            let Some(known) = &standing.file else {
                // Earlier releases saved only the name.
                let same = standing.source == name.unwrap_or(&older);
                return same && holds(Mark::default(), Mark::default(), &standing.at);
            };
            let of_name = name.map(|name| is_of(&standing.source, name));
            of_name.unwrap_or_else(|| known.may_be(&full))
                && known.head.len > 0
                && known.head.begins(text)
                && holds(known.head, known.tail, &standing.at)
                && (of_name.is_some()
                    || known.path.parent() == full.parent()
                    || !known.is_there(standing.at.offset))
        };
        let found = self.all.values().filter(is_it).max_by_key(|standing| standing.at.offset);
        let mark = short(beginning(&begins));
        let known = Known { path: full, head, tail: Mark::default() };
        Ok(match found.cloned() {
            Some(found) => {
                let tail = found.file.map(|known| known.tail).unwrap_or_default();
                Standing { file: Some(Known { tail, ..known }), ..found }
            }
            None => {
                let name = name.map_or_else(|| format!("{place}#{mark}"), ToOwned::to_owned);
                Standing::new(self.free(name, &mark), known)
            }
        })
    }

    /// Returns the number of leading bytes needed to identify a piped log named `name`.
    pub fn head_bytes(&self, name: &str) -> usize {
        let most = self.heads(name).map(|(_, head)| head.len as usize).max();
        most.unwrap_or_default().max(HEAD_BYTES)
    }

    fn heads(&self, name: &str) -> impl Iterator<Item = (&Standing, Mark)> {
        let of_name = self.all.values().filter(move |standing| is_of(&standing.source, name));
        of_name.filter_map(|standing| Some((standing, standing.file.as_ref()?.head)))
    }

    /// Returns the position of a piped log, identified by its first bytes. Skipping to the position
    /// verifies the match.
    pub fn of_pipe(&self, begins: &[u8], name: &str) -> Standing {
        let known = self.heads(name).filter(|(_, head)| head.len > 0 && head.begins(begins));
        if let Some((standing, _)) = known.max_by_key(|(standing, _)| standing.at.offset) {
            return standing.clone();
        }
        let begins = beginning(begins);
        let known = Known { path: "-".into(), head: Mark::of(begins), tail: Mark::default() };
        Standing::new(self.free(name.to_owned(), &short(begins)), known)
    }

    /// Returns an unused source name: `name`, or `name` with a suffix.
    fn free(&self, name: String, mark: &str) -> String {
        let mut free = name;
        if self.has(&free) && !free.ends_with(mark) {
            free = format!("{free}#{mark}");
        }
        while self.has(&free) {
            free = next(&free);
        }
        free
    }

    /// Saves a log's position.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn keep(&mut self, standing: &Standing) -> Result<(), Error> {
        let hash = blake3::hash(standing.source.as_bytes()).to_hex();
        let path = self.folder.join(format!("{}.json", &hash[..16]));
        let bytes = serde_json::to_vec(standing)
            .map_err(|e| files::Error::Content { path: path.clone(), reason: e.to_string() })?;
        self.all.insert(standing.source.clone(), standing.clone());
        Ok(write(&path, &bytes, false)?)
    }
}

impl Known {
    /// Returns whether `path` is named like a file of this log.
    fn may_be(&self, path: &Path) -> bool {
        let name = |path: &Path| path.file_name().and_then(OsStr::to_str).map(ToOwned::to_owned);
        name(&self.path).zip(name(path)).is_some_and(|(one, other)| same_log(&one, &other))
    }

    /// Returns whether the file is still at its path. If so, identical content in another directory
    /// is a different log; if not, rotation may have moved it there.
    fn is_there(&self, offset: u64) -> bool {
        let file = Sibling::at(&self.path).ok().flatten();
        file.is_some_and(|file| file.holds(self.head, self.tail, offset))
    }
}

/// Returns the checkpoint at the start of a log.
fn nothing() -> Checkpoint {
    Decoder::new(SourceId::default(), Options::default()).checkpoint().clone()
}

/// Increments the numeric suffix of `name`.
fn next(name: &str) -> String {
    let numbered = name.rsplit_once('-').and_then(|(name, n)| Some((name, n.parse::<u64>().ok()?)));
    let (name, number) = numbered.unwrap_or((name, 1));
    format!("{name}-{}", number + 1)
}

/// Returns the short content hash used in source names.
fn short(begins: &[u8]) -> String {
    blake3::hash(begins).to_hex()[..8].to_owned()
}

/// Returns whether `source` is `name`, with or without a content suffix.
fn is_of(source: &str, name: &str) -> bool {
    source.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('#'))
}

/// A file modified this recently may end in a partial line.
const GROWING: Duration = Duration::from_secs(60);

/// Returns whether a file may still be being written.
pub fn is_growing(place: &Place) -> bool {
    let Place::File(path) = place else { return false };
    let modified = std::fs::metadata(path).and_then(|meta| meta.modified());
    modified.is_ok_and(|at| at.elapsed().is_ok_and(|since| since < GROWING))
}

/// Returns the host name.
pub fn host() -> String {
    let name = read(Path::new("/proc/sys/kernel/hostname")).unwrap_or_default();
    let name = name.trim();
    if name.is_empty() { "host".to_owned() } else { name.to_owned() }
}

#[cfg(test)]
mod tests;
