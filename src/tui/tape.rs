//! Console recordings: a JSON Lines file with one snapshot per line.

use super::seen::Seen;
use anyhow::{Context as _, Result, ensure};
use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Interval between snapshots during playback.
const STEP: Duration = Duration::from_millis(250);

/// Appends snapshots to a recording.
pub struct Recorder {
    path: PathBuf,
    file: File,
}

impl Recorder {
    /// Creates the recording. Fails if the file exists, so that an earlier recording is never
    /// overwritten.
    pub fn create(path: &Path) -> Result<Self> {
        let file = File::create_new(path).with_context(|| path.display().to_string())?;
        Ok(Self { path: path.to_owned(), file })
    }

    pub fn keep(&mut self, seen: &Seen) -> Result<()> {
        let mut line = serde_json::to_vec(seen)?;
        line.push(b'\n');
        self.file.write_all(&line).with_context(|| self.path.display().to_string())
    }
}

/// A navigation command for a recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Move forward or back by this many snapshots.
    By(isize),
    /// Start or stop playback.
    Play,
}

/// A loaded recording and the current position in it.
pub struct Tape {
    all: Vec<Seen>,
    at: usize,
    shown: Option<usize>,
    plays: Option<Instant>,
}

impl Tape {
    /// Reads a recording. An incomplete last line is ignored, because the writer may have been
    /// killed.
    pub fn read(path: &Path) -> Result<Self> {
        let name = || path.display().to_string();
        let mut all = Vec::new();
        let mut lines = BufReader::new(File::open(path).with_context(name)?).lines().peekable();
        let mut number = 0;
        while let Some(line) = lines.next() {
            number += 1;
            match serde_json::from_str(&line.with_context(name)?) {
                Ok(seen) => all.push(seen),
                Err(_) if lines.peek().is_none() => {}
                Err(error) => {
                    return Err(error).with_context(|| {
                        format!("{}, line {number}: no recording of this console", name())
                    });
                }
            }
        }
        ensure!(!all.is_empty(), "{}: nothing was recorded", name());
        Ok(Self { all, at: 0, shown: None, plays: None })
    }

    /// Advances playback and returns the current snapshot, unless it has already been returned.
    pub fn next(&mut self) -> Option<&Seen> {
        if self.plays.is_some_and(|since| since.elapsed() >= STEP) {
            self.at = (self.at + 1).min(self.all.len() - 1);
            self.plays = (self.at + 1 < self.all.len()).then(Instant::now);
        }
        if self.shown == Some(self.at) {
            return None;
        }
        self.shown = Some(self.at);
        Some(&self.all[self.at])
    }

    /// Applies a navigation command.
    pub fn go(&mut self, step: Step) {
        match step {
            Step::By(looks) => {
                self.at = self.at.saturating_add_signed(looks).min(self.all.len() - 1);
            }
            Step::Play => self.plays = self.plays.is_none().then(Instant::now),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_kept_is_shown_again_also_when_its_end_is_half() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("tape");
        let mut recorder = Recorder::create(&path).unwrap();
        for at in ["1", "2", "3"] {
            recorder.keep(&Seen { at: at.into(), ..Seen::default() }).unwrap();
        }
        recorder.file.write_all(b"{\"at\":").unwrap();
        assert!(Recorder::create(&path).is_err(), "it is not written over");
        let mut tape = Tape::read(&path).unwrap();
        let mut shown = |step| {
            tape.go(Step::By(step));
            tape.next().map(|seen| seen.at.clone())
        };
        assert_eq!(shown(0).as_deref(), Some("1"));
        assert_eq!(shown(0), None);
        assert_eq!(shown(9).as_deref(), Some("3"));
        assert_eq!(shown(-1).as_deref(), Some("2"));
        std::fs::write(&path, "{}\n{\"at\":\"1\"}\n").unwrap();
        assert!(Tape::read(&path).err().unwrap().to_string().contains("line 1"));
    }
}
