//! What targets were told, and what became of messages, in a folder of a node's own.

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

/// The folder in that of a node.
const FOLDER: &str = "notify";

/// What the names of files end with that say what a target was told.
const ENDING: &str = "told";

/// The log of messages, and the one before it.
const LOG: &str = "log.jsonl";
const LOG_BEFORE: &str = "log.1.jsonl";

/// Bytes of a log before it begins anew: some ten thousand messages.
const LOG_BYTES: u64 = 2 << 20;

/// Bytes by which a file grows before what was said twice is left out.
const GROWTH: u64 = 1 << 20;

/// What a target was told is there before the target is agreed on: it stays for so long without it.
const SPARED: Duration = Duration::from_secs(600);

/// Why a file cannot be read or written.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The host says no.
    #[error("{path}: {error}", path = .path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// Why.
        error: io::Error,
    },
    /// It is written anew.
    #[error(transparent)]
    Files(#[from] files::Error),
    /// It is not what was written, or of a later release.
    #[error("{path}: {error}", path = .path.display())]
    Told {
        /// The file.
        path: PathBuf,
        /// Why.
        error: told::Error,
    },
    /// This node ends, or failed at it.
    #[error("it was not done: {0}")]
    Ended(#[from] JoinError),
}

/// The folder. One caller at a time gets to its files.
pub struct Notes {
    folder: PathBuf,
    /// Bytes at which a file is written anew.
    anew: Mutex<BTreeMap<String, u64>>,
}

fn io(path: &Path) -> impl Fn(io::Error) -> Error {
    move |error| Error::Io { path: path.to_owned(), error }
}

impl Notes {
    /// That of a node with this data folder. It is made once there is something to note.
    pub fn new(data: &Path) -> Self {
        Self { folder: data.join(FOLDER), anew: Mutex::default() }
    }

    fn path(&self, target: &str) -> PathBuf {
        self.folder.join(format!("{target}.{ENDING}"))
    }

    /// Where findings are written for whatever collects files.
    pub fn lines(&self, target: &str) -> PathBuf {
        self.folder.join(format!("{target}.findings"))
    }

    /// What a target was told, as far as this node knows. It holds up nobody who notes something: a
    /// line that is not whole yet is none.
    ///
    /// # Errors
    /// Any [`Error`].
    pub fn told(&self, target: &str) -> Result<Told, Error> {
        let path = self.path(target);
        match fs::read_to_string(&path) {
            Ok(text) => Told::read(&text).map_err(|error| Error::Told { path, error }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Told::default()),
            Err(error) => Err(io(&path)(error)),
        }
    }

    /// Notes what a target was told in the place of all that was noted before.
    ///
    /// # Errors
    /// Any [`Error`].
    pub fn replace(&self, target: &str, told: &Told) -> Result<(), Error> {
        let mut anew = lock(&self.anew);
        let text = told.text();
        anew.insert(target.to_owned(), 2 * text.len() as u64 + GROWTH);
        Ok(write(&self.path(target), text.as_bytes(), false)?)
    }

    /// Notes what a target was told just now. A kill may cut the last line off, which is then sent
    /// again.
    ///
    /// # Errors
    /// Any [`Error`]. A file of a later release stays as it is.
    pub fn tell(&self, target: &str, news: &News) -> Result<(), Error> {
        let mut anew = lock(&self.anew);
        let path = self.path(target);
        let limit = anew.get(target).copied();
        let there = fs::metadata(&path).map(|file| file.len()).ok();
        // At first it is looked whether the file can be read.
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

    /// Forgets targets that are not there any more. One that is new may not be there yet.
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
                // What stays is found again next time.
                let _ = fs::remove_file(&path);
            }
        }
    }

    /// Adds to the log of messages.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// The latest of the log, the last one last.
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
        // What was just begun is not agreed on yet.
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
