//! What a sender remembers: how far each log was acknowledged, by which cluster, and by which bytes
//! it is known again. Only a log with the same bytes goes on where it was.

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

/// Notes that are read: of as many logs is known how far they were acknowledged.
const NOTES: usize = 20_000;

/// Why it is not known how far a log was acknowledged.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A note, or a file.
    #[error(transparent)]
    Files(#[from] files::Error),
    /// The configuration of the operator.
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    /// The log cannot be read.
    #[error(transparent)]
    Log(#[from] reading::Error),
}

/// How far a log was acknowledged.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Standing {
    /// Its name as a source of the cluster.
    pub source: String,
    /// Everything before this is acknowledged.
    pub at: Checkpoint,
    /// By what it is known again.
    #[serde(default)]
    file: Option<Known>,
    /// Where it was followed to, if it was.
    #[serde(default)]
    pub followed: Option<FollowCheckpoint>,
}

/// What a log was up to where it was acknowledged.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Known {
    path: PathBuf,
    head: Mark,
    /// The bytes before the position. Older versions have none of packed files.
    tail: Mark,
}

impl Standing {
    /// Of a log of which nothing is acknowledged.
    fn new(source: String, file: Known) -> Self {
        Self { source, at: nothing(), file: Some(file), followed: None }
    }

    /// Passes over what was acknowledged. False when that were other bytes, or more.
    ///
    /// # Errors
    /// When the input cannot be read.
    pub fn pass(&mut self, input: &mut ByteSource) -> Result<bool, reading::Error> {
        let noted = self.file.as_ref().map(|known| known.tail).unwrap_or_default();
        let tail = input.pass(self.at.offset, noted)?;
        if let Some((known, tail)) = self.file.as_mut().zip(tail) {
            known.tail = tail;
        }
        Ok(tail.is_some())
    }

    /// Whether a log of which nothing is noted may be another than the one of this name, of which
    /// events up to `end` are known: it has said too little to be told from others.
    pub fn may_be_another(&self, end: u64) -> bool {
        let told = self.file.as_ref().map_or(0, |known| known.head.len);
        told < HEAD_BYTES as u32 && end > u64::from(told)
    }

    /// Gives it another name.
    pub fn rename(&mut self) {
        self.source = next(&self.source);
    }

    /// Goes back to the log's beginning.
    pub fn rewind(&mut self) {
        self.moved(&nothing(), Mark::default());
    }

    /// It is acknowledged up to here; `tail` marks the bytes before.
    pub fn moved(&mut self, at: &Checkpoint, tail: Mark) {
        if let Some(known) = &mut self.file
            && at.offset != self.at.offset
        {
            known.tail = tail;
        }
        self.at = at.clone();
    }
}

/// How far the cluster of an operator's configuration acknowledged logs.
pub struct Notes {
    folder: PathBuf,
    all: BTreeMap<String, Standing>,
}

impl Notes {
    /// Reads what is noted of a cluster in a folder for state. A cluster's authorities tell it from
    /// another of the same name and place that was there before: that one's word is nothing to it.
    ///
    /// # Errors
    /// [`Error`] when the configuration or the authorities cannot be read.
    pub fn open(state: &Path, operator: &Path) -> Result<Self, Error> {
        let authorities = read(&operator_config(operator)?.tls.authorities)?;
        let mark = blake3::hash(authorities.as_bytes()).to_hex();
        Ok(Self::of(state.join("sent").join(&mark[..16])))
    }

    /// Reads what is noted in a folder.
    pub fn of(folder: PathBuf) -> Self {
        // There are none yet, or one is being written.
        let notes = std::fs::read_dir(&folder).into_iter().flatten().take(NOTES).flatten();
        let notes = notes.filter_map(|note| serde_json::from_str(&read(&note.path()).ok()?).ok());
        let all = notes.map(|standing: Standing| (standing.source.clone(), standing)).collect();
        Self { folder, all }
    }

    /// Whether anything was noted of this source.
    pub fn has(&self, source: &str) -> bool {
        self.all.contains_key(source)
    }

    /// Where a log was followed to.
    pub fn followed(&self, path: &Path) -> Option<FollowCheckpoint> {
        let name = path.display().to_string();
        let all = self.all.values().filter_map(|standing| standing.followed.as_ref());
        all.filter(|at| at.path == name).max_by_key(|at| at.segment).cloned()
    }

    /// How far a file of the log at `place` was acknowledged, also if it was rotated or packed
    /// since. It is known by its bytes: another one gets another name, whatever lay in its place.
    ///
    /// # Errors
    /// When it cannot be read.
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
        // A packed file begins otherwise than its text does.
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
                // An older version noted nothing else than the name.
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

    /// So many first bytes tell which log of a name comes through a pipe.
    pub fn head_bytes(&self, name: &str) -> usize {
        let most = self.heads(name).map(|(_, head)| head.len as usize).max();
        most.unwrap_or_default().max(HEAD_BYTES)
    }

    fn heads(&self, name: &str) -> impl Iterator<Item = (&Standing, Mark)> {
        let of_name = self.all.values().filter(move |standing| is_of(&standing.source, name));
        of_name.filter_map(|standing| Some((standing, standing.file.as_ref()?.head)))
    }

    /// How far what comes through a pipe under a name was acknowledged, by its first bytes: whoever
    /// passes over the others sees whether it is the same.
    pub fn of_pipe(&self, begins: &[u8], name: &str) -> Standing {
        let known = self.heads(name).filter(|(_, head)| head.len > 0 && head.begins(begins));
        if let Some((standing, _)) = known.max_by_key(|(standing, _)| standing.at.offset) {
            return standing.clone();
        }
        let begins = beginning(begins);
        let known = Known { path: "-".into(), head: Mark::of(begins), tail: Mark::default() };
        Standing::new(self.free(name.to_owned(), &short(begins)), known)
    }

    /// A name under which nothing was sent: this one, or with the mark of a log behind it.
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

    /// Notes how far a log was acknowledged.
    ///
    /// # Errors
    /// [`Error`].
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
    /// Whether a file may be this one, by its name.
    fn may_be(&self, path: &Path) -> bool {
        let name = |path: &Path| path.file_name().and_then(OsStr::to_str).map(ToOwned::to_owned);
        name(&self.path).zip(name(path)).is_some_and(|(one, other)| same_log(&one, &other))
    }

    /// Whether it still lies where it did: then what has the same bytes in another folder is
    /// another log. Rotation may have moved it there.
    fn is_there(&self, offset: u64) -> bool {
        let file = Sibling::at(&self.path).ok().flatten();
        file.is_some_and(|file| file.holds(self.head, self.tail, offset))
    }
}

/// Where a log begins.
fn nothing() -> Checkpoint {
    Decoder::new(SourceId::default(), Options::default()).checkpoint().clone()
}

/// The name after this one, of those that are numbered.
fn next(name: &str) -> String {
    let numbered = name.rsplit_once('-').and_then(|(name, n)| Some((name, n.parse::<u64>().ok()?)));
    let (name, number) = numbered.unwrap_or((name, 1));
    format!("{name}-{}", number + 1)
}

/// What names show of a log's first bytes.
fn short(begins: &[u8]) -> String {
    blake3::hash(begins).to_hex()[..8].to_owned()
}

/// Whether a source has this name, or the name of another log that was sent under it.
fn is_of(source: &str, name: &str) -> bool {
    source.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('#'))
}

/// A file that changed so recently may end in the middle of a line.
const GROWING: Duration = Duration::from_secs(60);

/// Whether somebody may be about to write on in a file.
pub fn is_growing(place: &Place) -> bool {
    let Place::File(path) = place else { return false };
    let modified = std::fs::metadata(path).and_then(|meta| meta.modified());
    modified.is_ok_and(|at| at.elapsed().is_ok_and(|since| since < GROWING))
}

/// This host's name.
pub fn host() -> String {
    let name = read(Path::new("/proc/sys/kernel/hostname")).unwrap_or_default();
    let name = name.trim();
    if name.is_empty() { "host".to_owned() } else { name.to_owned() }
}

#[cfg(test)]
mod tests;
