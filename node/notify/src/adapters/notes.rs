//! Stores each notification channel's delivery state and the delivery log in the node's data
//! directory.

use crate::message::Noted;
use crate::told::{self, News, Told};
use host::files::{self, write};
use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Duration;
use threat::lock;
use tokio::task::JoinError;

/// The subdirectory of the data directory.
const FOLDER: &str = "notify";

/// The file extension of delivery state files.
const ENDING: &str = "told";

/// The current delivery log. The next constant names the rotated one.
const LOG: &str = "log.jsonl";
const LOG_BEFORE: &str = "log.1.jsonl";

/// The size at which the log is rotated: about ten thousand messages.
const LOG_BYTES: u64 = 2 << 20;

/// The growth after which a state file is compacted.
const GROWTH: u64 = 1 << 20;

/// The grace period before an unknown channel's state is deleted. The state is written before the
/// channel is committed.
const SPARED: Duration = Duration::from_secs(600);

/// A failure to read or write delivery state.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{path}: {error}", path = .path.display())]
    Io {
        path: PathBuf,
        error: io::Error,
    },
    /// Rewriting a file failed.
    #[error(transparent)]
    Files(#[from] files::Error),
    /// The file is corrupt or from a later release.
    #[error("{path}: {error}", path = .path.display())]
    Told {
        path: PathBuf,
        error: told::Error,
    },
    /// The blocking task was cancelled or panicked.
    #[error("it was not done: {0}")]
    Ended(#[from] JoinError),
}

/// The directory of delivery state. Writes are serialized.
pub struct Notes {
    folder: PathBuf,
    /// The size at which each file is next compacted.
    anew: Mutex<BTreeMap<String, u64>>,
}

fn io(path: &Path) -> impl Fn(io::Error) -> Error {
    move |error| Error::Io { path: path.to_owned(), error }
}

impl Notes {
    /// Returns the store in a data directory. Its subdirectory is created on first write.
    pub fn new(data: &Path) -> Self {
        Self { folder: data.join(FOLDER), anew: Mutex::default() }
    }

    fn path(&self, target: &str) -> PathBuf {
        self.folder.join(format!("{target}.{ENDING}"))
    }

    /// Returns the output path of a file channel.
    pub fn lines(&self, target: &str) -> PathBuf {
        self.folder.join(format!("{target}.findings"))
    }

    /// Loads a channel's delivery state as known to this node. It takes no lock; an incomplete last
    /// line is ignored.
    ///
    /// # Errors
    /// Fails if the file is unreadable or invalid.
    pub fn told(&self, target: &str) -> Result<Told, Error> {
        let path = self.path(target);
        match fs::read_to_string(&path) {
            Ok(text) => Told::read(&text).map_err(|error| Error::Told { path, error }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Told::default()),
            Err(error) => Err(io(&path)(error)),
        }
    }

    /// Replaces a channel's delivery state.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub fn replace(&self, target: &str, told: &Told) -> Result<(), Error> {
        let mut anew = lock(&self.anew);
        let text = told.text();
        anew.insert(target.to_owned(), 2 * text.len() as u64 + GROWTH);
        Ok(write(&self.path(target), text.as_bytes(), false)?)
    }

    /// Appends an update to a channel's delivery state. A crash may truncate the last line, whose
    /// notification is then sent again.
    ///
    /// # Errors
    /// Fails on an I/O error, or if the file is from a later release, in which case it is left
    /// unchanged.
    pub fn tell(&self, target: &str, news: &News) -> Result<(), Error> {
        let mut anew = lock(&self.anew);
        let path = self.path(target);
        let limit = anew.get(target).copied();
        let there = fs::metadata(&path).map(|file| file.len()).ok();
        // The first append also checks that the file is readable.
        if there.is_none_or(|bytes| limit.is_none_or(|limit| bytes > limit)) {
            let mut told = self.told(target)?;
            told.join(news);
            let text = told.text();
            anew.insert(target.to_owned(), 2 * text.len() as u64 + GROWTH);
            return Ok(write(&path, text.as_bytes(), false)?);
        }
        let mut file = OpenOptions::new().append(true).open(&path).map_err(io(&path))?;
        file.write_all(news.lines().as_bytes()).map_err(io(&path))
    }

    /// Deletes the state of removed channels, sparing recent files whose channel may not be
    /// committed yet.
    pub fn keep(&self, is_there: impl Fn(&str) -> bool) {
        let mut anew = lock(&self.anew);
        for file in fs::read_dir(&self.folder).into_iter().flatten().flatten() {
            let path = file.path();
            let is_told = path.extension().is_some_and(|ending| ending == ENDING);
            let name = path.file_stem().and_then(|name| name.to_str()).filter(|_| is_told);
            let changed = file.metadata().and_then(|file| file.modified()).ok();
            let is_new = changed.is_some_and(|at| at.elapsed().is_ok_and(|age| age < SPARED));
            if let Some(name) = name.filter(|name| !is_new && !is_there(name)) {
                anew.remove(name);
                // On failure, the next call retries.
                let _ = fs::remove_file(&path);
            }
        }
    }

    /// Appends entries to the delivery log.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub fn log(&self, noted: &[Noted]) -> Result<(), Error> {
        let _alone = lock(&self.anew);
        let path = self.folder.join(LOG);
        let mut lines = String::new();
        for one in noted {
            lines += &serde_json::to_string(one).unwrap_or_default();
            lines.push('\n');
        }
        fs::create_dir_all(&self.folder).map_err(io(&self.folder))?;
        if fs::metadata(&path).is_ok_and(|file| file.len() > LOG_BYTES) {
            fs::rename(&path, self.folder.join(LOG_BEFORE)).map_err(io(&path))?;
        }
        let mut file: File =
            OpenOptions::new().create(true).append(true).open(&path).map_err(io(&path))?;
        file.write_all(lines.as_bytes()).map_err(io(&path))
    }

    /// Returns up to `limit` of the latest log entries, oldest first.
    pub fn logged(&self, most: usize) -> Vec<Noted> {
        let _alone = lock(&self.anew);
        let text = |name| fs::read_to_string(self.folder.join(name)).unwrap_or_default();
        let all = text(LOG_BEFORE) + &text(LOG);
        let lines: Vec<&str> = all.lines().rev().take(most).collect();
        lines.into_iter().rev().filter_map(|line| serde_json::from_str(line).ok()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::told::{Entry, State, head};
    use std::time::SystemTime;
    use threat::ThreatId;

    #[test]
    fn what_was_told_is_there_after_a_restart_and_a_later_file_stays() {
        let data = tempfile::tempdir().unwrap();
        let notes = Notes::new(data.path());
        let news = |id, at| {
            let entry = Entry { at, said: at, state: State::default() };
            News { threats: vec![(ThreatId(id), entry)], gone: None }
        };
        assert_eq!(notes.told("soc").unwrap(), Told::default());
        for at in 1..4 {
            notes.tell("soc", &news(1, at)).unwrap();
        }
        notes.tell("soc", &news(2, 1)).unwrap();
        let again = Notes::new(data.path());
        again.tell("soc", &news(3, 1)).unwrap();
        let told = again.told("soc").unwrap();
        assert_eq!((told.page(None, 9).threats.len(), told.get(ThreatId(1)).unwrap().at), (3, 3));
        let later = format!("{}x\n", head().replace('1', "2"));
        fs::write(notes.path("new"), &later).unwrap();
        assert!(notes.tell("new", &news(1, 1)).unwrap_err().to_string().contains("later release"));
        assert_eq!(fs::read_to_string(notes.path("new")).unwrap(), later);
        // A new channel may not be committed yet.
        notes.keep(|name| name == "new");
        assert!(notes.path("soc").exists());
        for name in ["soc", "new"] {
            let file = File::options().append(true).open(notes.path(name)).unwrap();
            file.set_modified(SystemTime::now() - SPARED).unwrap();
        }
        notes.keep(|name| name == "new");
        assert!(!notes.path("soc").exists() && notes.path("new").exists());
    }
}
