//! Stores the channels' delivery state, the delivery log and the alerts in the data directory.
//!
//! A channel's *state* tracks its deliveries, and the *log* lists the attempts for operators.

use crate::alerts::Alert;
use crate::delivery_state::{self, DeliveryState, DeliveryUpdate};
use crate::message::DeliveryLogEntry;
use domain::lock;
use host::files;
use host::sealed::{self, Content};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Duration;
use std::{fs, io};
use tokio::task::JoinError;

const DIR: &str = "notify";

/// The extension of a state file, which records what a channel has been sent.
const EXTENSION: &str = "told";

const FINDINGS_EXTENSION: &str = "findings";

/// The current delivery log. The next constant names the rotated one.
const LOG: &str = "log.jsonl";
const ROTATED_LOG: &str = "log.1.jsonl";

/// The alerts, as a JSON array. The name contains the version of the format.
const ALERTS: &str = "alerts.v1.json";

/// The size at which the log is rotated: about ten thousand messages.
const MAX_LOG_BYTES: u64 = 2 << 20;

/// A state file is compacted once it exceeds twice its last compacted size plus this many bytes.
const COMPACTION_SLACK: u64 = 1 << 20;

/// The grace period before an unknown channel's state is deleted. The state is written before the
/// channel is committed.
const ORPHAN_GRACE: Duration = Duration::from_secs(600);

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{path}: {error}", path = .path.display())]
    Io { path: PathBuf, error: io::Error },
    #[error(transparent)]
    Files(#[from] files::Error),
    /// The file is corrupt or from a later release.
    #[error("{path}: {error}", path = .path.display())]
    InvalidState { path: PathBuf, error: delivery_state::Error },
    #[error("{path}: {error}", path = .path.display())]
    InvalidAlerts { path: PathBuf, error: serde_json::Error },
    #[error("the storage task failed: {0}")]
    Task(#[from] JoinError),
}

/// The directory of delivery state. Writes are serialized.
pub struct DeliveryStore {
    dir: PathBuf,
    /// The size at which each channel's state file is next compacted. This lock also serializes all
    /// access to the delivery log.
    compact_at: Mutex<BTreeMap<String, u64>>,
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> Error {
    move |error| Error::Io { path: path.to_owned(), error }
}

impl DeliveryStore {
    /// Returns the store in a data directory. Its subdirectory is created on first write.
    pub fn new(data: &Path) -> Self {
        Self { dir: data.join(DIR), compact_at: Mutex::default() }
    }

    fn path(&self, channel: &str) -> PathBuf {
        self.dir.join(format!("{channel}.{EXTENSION}"))
    }

    /// Returns the file to which a channel of the type `file` delivers.
    pub fn findings_path(&self, channel: &str) -> PathBuf {
        self.dir.join(format!("{channel}.{FINDINGS_EXTENSION}"))
    }

    /// Lists all files to which channels have delivered.
    pub fn findings_paths(&self) -> Result<Vec<PathBuf>, Error> {
        let entries = match fs::read_dir(&self.dir).and_then(Iterator::collect::<io::Result<_>>) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            listed => listed.map_err(io_error(&self.dir))?,
        };
        let paths = entries.iter().map(fs::DirEntry::path);
        Ok(paths
            .filter(|path| path.extension().is_some_and(|own| own == FINDINGS_EXTENSION))
            .collect())
    }

    /// Loads this node's state for a channel without locking. A torn last line is ignored.
    pub fn load(&self, channel: &str) -> Result<DeliveryState, Error> {
        let path = self.path(channel);
        match sealed::read_to_string(&path) {
            Ok(text) => {
                DeliveryState::read(&text).map_err(|error| Error::InvalidState { path, error })
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(DeliveryState::default()),
            Err(error) => Err(io_error(&path)(error)),
        }
    }

    pub fn replace(&self, channel: &str, state: &DeliveryState) -> Result<(), Error> {
        self.rewrite(&mut lock(&self.compact_at), channel, state)
    }

    fn rewrite(
        &self,
        compact_at: &mut BTreeMap<String, u64>,
        channel: &str,
        state: &DeliveryState,
    ) -> Result<(), Error> {
        let text = state.text();
        compact_at.insert(channel.to_owned(), 2 * text.len() as u64 + COMPACTION_SLACK);
        Ok(sealed::write(&self.path(channel), text.as_bytes(), Content::Data)?)
    }

    /// Appends an update to a channel's delivery state. A crash may truncate the last line, whose
    /// notification is then sent again.
    ///
    /// # Errors
    /// Fails on an I/O error, or if the file is from a later release, in which case it is left
    /// unchanged.
    pub fn append(&self, channel: &str, update: &DeliveryUpdate) -> Result<(), Error> {
        let mut compact_at = lock(&self.compact_at);
        let path = self.path(channel);
        let limit = compact_at.get(channel).copied();
        let size = fs::metadata(&path).map(|file| file.len()).ok();

        // A channel has no limit until this process has rewritten its file. The first append
        // therefore loads the file, which also checks that it is readable.
        let can_append = size.zip(limit).is_some_and(|(size, limit)| size <= limit);
        if !can_append {
            let mut state = self.load(channel)?;
            state.merge(update);
            return self.rewrite(&mut compact_at, channel, &state);
        }
        // A lost line only repeats a notification.
        sealed::append_unsynced(&path, update.lines().as_bytes()).map_err(io_error(&path))
    }

    /// Deletes the state of removed channels, sparing files younger than `ORPHAN_GRACE`.
    pub fn retain(&self, exists: impl Fn(&str) -> bool) {
        let mut compact_at = lock(&self.compact_at);
        for file in fs::read_dir(&self.dir).into_iter().flatten().flatten() {
            let path = file.path();
            let is_state_file = path.extension().is_some_and(|extension| extension == EXTENSION);
            let name = path.file_stem().and_then(|name| name.to_str()).filter(|_| is_state_file);
            let changed = file.metadata().and_then(|file| file.modified()).ok();
            let is_new = changed.is_some_and(|at| at.elapsed().is_ok_and(|age| age < ORPHAN_GRACE));
            if let Some(name) = name.filter(|name| !is_new && !exists(name)) {
                compact_at.remove(name);
                // On failure, the next call retries.
                let _ = sealed::remove(&path);
            }
        }
    }

    pub fn load_alerts(&self) -> Result<Vec<Alert>, Error> {
        let path = self.dir.join(ALERTS);
        match sealed::read_to_string(&path) {
            Ok(text) => {
                serde_json::from_str(&text).map_err(|error| Error::InvalidAlerts { path, error })
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            Err(error) => Err(io_error(&path)(error)),
        }
    }

    pub fn save_alerts(&self, alerts: &[Alert]) -> Result<(), Error> {
        let _guard = lock(&self.compact_at);
        let path = self.dir.join(ALERTS);
        match serde_json::to_vec(alerts) {
            Ok(json) => Ok(sealed::write(&path, &json, Content::Data)?),
            Err(error) => Err(Error::InvalidAlerts { path, error }),
        }
    }

    /// Appends to the delivery log without waiting for the disk. A full log is rotated first.
    pub fn log(&self, entries: &[DeliveryLogEntry]) -> Result<(), Error> {
        let _guard = lock(&self.compact_at);
        let path = self.dir.join(LOG);
        let line = |entry| serde_json::to_string(entry).unwrap_or_default() + "\n";
        let lines: String = entries.iter().map(line).collect();

        files::create_private_dir(&self.dir)?;
        if fs::metadata(&path).is_ok_and(|file| file.len() > MAX_LOG_BYTES) {
            sealed::rename(&path, &self.dir.join(ROTATED_LOG)).map_err(io_error(&path))?;
        }
        sealed::append_unsynced(&path, lines.as_bytes()).map_err(io_error(&path))
    }

    /// Rewrites the log with the entries as `edit` leaves them, without those that it rejects.
    pub fn edit_log(
        &self,
        mut edit: impl FnMut(&mut DeliveryLogEntry) -> bool,
    ) -> Result<(), Error> {
        let _guard = lock(&self.compact_at);
        for name in [LOG, ROTATED_LOG] {
            let path = &self.dir.join(name);
            if !path.exists() {
                continue;
            }

            let (text, _damaged) = sealed::read_lossy(path).map_err(io_error(path))?;
            let mut edited = Vec::new();
            for line in text.split(|byte| *byte == b'\n') {
                if let Ok(mut entry) = serde_json::from_slice(line)
                    && edit(&mut entry)
                {
                    edited.extend(serde_json::to_vec(&entry).unwrap_or_default());
                    edited.push(b'\n');
                }
            }
            if edited != text {
                sealed::write(path, &edited, Content::Data)?;
            }
        }
        Ok(())
    }

    /// Returns up to `limit` of the latest log entries, oldest first.
    pub fn recent_log(&self, limit: usize) -> Vec<DeliveryLogEntry> {
        let _guard = lock(&self.compact_at);
        let text = |name| sealed::read_to_string(&self.dir.join(name)).unwrap_or_default();
        let all = text(ROTATED_LOG) + &text(LOG);
        let lines: Vec<&str> = all.lines().rev().take(limit).collect();
        lines.into_iter().rev().filter_map(|line| serde_json::from_str(line).ok()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery_state::{DeliveryEntry, FindingState, header};
    use domain::FindingId;
    use std::fs::File;
    use std::time::SystemTime;

    #[test]
    fn state_survives_restart_and_newer_format_is_preserved() {
        let data = tempfile::tempdir().unwrap();
        let store = DeliveryStore::new(data.path());
        let update = |id, at| {
            let entry = DeliveryEntry {
                at,
                notified_at: at,
                state: FindingState::default(),
                incident: None,
            };
            DeliveryUpdate { findings: vec![(FindingId(id), entry)], gone: None }
        };
        assert_eq!(store.load("soc").unwrap(), DeliveryState::default());
        for at in 1..4 {
            store.append("soc", &update(1, at)).unwrap();
        }
        store.append("soc", &update(2, 1)).unwrap();
        let reopened = DeliveryStore::new(data.path());
        reopened.append("soc", &update(3, 1)).unwrap();
        let state = reopened.load("soc").unwrap();
        assert_eq!(
            (state.page(None, 9).findings.len(), state.get(FindingId(1)).unwrap().at),
            (3, 3)
        );
        let later = format!("{}x\n", header().replace('1', "2"));
        fs::write(store.path("new"), &later).unwrap();
        assert!(
            store.append("new", &update(1, 1)).unwrap_err().to_string().contains("later release")
        );
        assert_eq!(fs::read_to_string(store.path("new")).unwrap(), later);
        // A new channel may not be committed yet.
        store.retain(|name| name == "new");
        assert!(store.path("soc").exists());
        for name in ["soc", "new"] {
            let file = File::options().append(true).open(store.path(name)).unwrap();
            file.set_modified(SystemTime::now() - ORPHAN_GRACE).unwrap();
        }
        store.retain(|name| name == "new");
        assert!(!store.path("soc").exists() && store.path("new").exists());
    }
}
