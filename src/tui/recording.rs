//! Console recordings: a JSON Lines file with one snapshot per line.

use super::snapshot::Snapshot;
use anyhow::{Context as _, Result, ensure};
use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const PLAYBACK_INTERVAL: Duration = Duration::from_millis(250);

/// Appends snapshots to a recording.
pub struct Recorder {
    path: PathBuf,
    file: File,
}

impl Recorder {
    /// Fails if the file exists, so that an earlier recording is never overwritten.
    pub fn create(path: &Path) -> Result<Self> {
        let file = File::create_new(path).with_context(|| path.display().to_string())?;
        Ok(Self { path: path.to_owned(), file })
    }

    pub fn append(&mut self, snapshot: &Snapshot) -> Result<()> {
        let mut line = serde_json::to_vec(snapshot)?;
        line.push(b'\n');
        self.file.write_all(&line).with_context(|| self.path.display().to_string())
    }
}

/// A navigation command for a recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlaybackCommand {
    /// Move forward or back by this many snapshots.
    By(isize),
    TogglePlay,
}

/// A loaded recording and the current position in it.
pub struct Recording {
    snapshots: Vec<Snapshot>,
    position: usize,
    /// The position whose snapshot `next` last returned.
    shown: Option<usize>,
    /// The time at which playback started or last advanced, or `None` while it is paused.
    last_advance: Option<Instant>,
}

impl Recording {
    /// Ignores an incomplete last line, because the writer may have been killed.
    pub fn read(path: &Path) -> Result<Self> {
        let name = || path.display().to_string();
        let mut snapshots = Vec::new();
        let mut lines = BufReader::new(File::open(path).with_context(name)?).lines().peekable();
        let mut number = 0;
        while let Some(line) = lines.next() {
            number += 1;
            match serde_json::from_str(&line.with_context(name)?) {
                Ok(snapshot) => snapshots.push(snapshot),
                Err(_) if lines.peek().is_none() => {}
                Err(error) => {
                    return Err(error).with_context(|| {
                        format!("{}, line {number}: not a console recording", name())
                    });
                }
            }
        }

        ensure!(!snapshots.is_empty(), "{}: the recording is empty", name());
        Ok(Self { snapshots, position: 0, shown: None, last_advance: None })
    }

    /// Advances playback and returns the current snapshot, unless it has already been returned.
    pub fn next(&mut self) -> Option<&Snapshot> {
        if self.last_advance.is_some_and(|since| since.elapsed() >= PLAYBACK_INTERVAL) {
            self.position = (self.position + 1).min(self.snapshots.len() - 1);
            self.last_advance = (self.position + 1 < self.snapshots.len()).then(Instant::now);
        }
        if self.shown == Some(self.position) {
            return None;
        }
        self.shown = Some(self.position);
        Some(&self.snapshots[self.position])
    }

    pub fn seek(&mut self, step: PlaybackCommand) {
        match step {
            PlaybackCommand::By(offset) => {
                self.position =
                    self.position.saturating_add_signed(offset).min(self.snapshots.len() - 1);
            }
            PlaybackCommand::TogglePlay => {
                self.last_advance = self.last_advance.is_none().then(Instant::now)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recording_with_truncated_last_line_replays() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("tape");
        let mut recorder = Recorder::create(&path).unwrap();
        for at in ["1", "2", "3"] {
            recorder.append(&Snapshot { at: at.into(), ..Snapshot::default() }).unwrap();
        }
        recorder.file.write_all(b"{\"at\":").unwrap();
        assert!(Recorder::create(&path).is_err(), "an existing recording must not be overwritten");
        let mut recording = Recording::read(&path).unwrap();
        let mut shown = |step| {
            recording.seek(PlaybackCommand::By(step));
            recording.next().map(|snapshot| snapshot.at.clone())
        };
        assert_eq!(shown(0).as_deref(), Some("1"));
        assert_eq!(shown(0), None);
        assert_eq!(shown(9).as_deref(), Some("3"));
        assert_eq!(shown(-1).as_deref(), Some("2"));
        std::fs::write(&path, "{}\n{\"at\":\"1\"}\n").unwrap();
        assert!(Recording::read(&path).err().unwrap().to_string().contains("line 1"));
    }
}
