//! A node's audit log file, with one JSON entry per line.

use host::files::Error;
use regions::control_log::audit::{Entry, Link};
use serde::{Deserialize, Serialize};
use std::fs::{File, OpenOptions};
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use text::time;
use threat::Timestamp;
use utoipa::ToSchema;

/// An entry of the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Line {
    /// Sequence number, starting at 1.
    pub number: u64,
    /// Time of the action.
    pub time: String,
    /// The same time in microseconds since the Unix epoch, as used in the hash.
    pub micros: i64,
    /// The user or client that acted.
    pub who: String,
    /// The action: an HTTP method and path.
    pub what: String,
    /// The data sent with the request.
    pub detail: String,
    /// Hash of this entry and all earlier ones.
    pub hash: String,
}

/// A break in the audit log's hash chain.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum Broken {
    /// This entry or its predecessor was modified.
    #[error("entry {0} does not follow from the one before it: one of both was changed")]
    Changed(u64),
    /// A range of entries is missing.
    #[error("entries {0} to {1} are missing here; other nodes may have them")]
    Missing(u64, u64),
}

impl Line {
    pub fn of(number: u64, entry: &Entry, link: &Link) -> Self {
        Self {
            number,
            time: time(entry.at),
            micros: entry.at.micros(),
            who: entry.who.to_string(),
            what: entry.what.to_string(),
            detail: entry.detail.to_string(),
            hash: blake3::Hash::from_bytes(*link).to_hex().to_string(),
        }
    }

    /// Returns the hash that this entry must have after `before`.
    fn expected(&self, before: &Link) -> String {
        let at = Timestamp::from_micros(self.micros);
        let (who, what, detail) =
            ((&*self.who).into(), (&*self.what).into(), (&*self.detail).into());
        let link = Entry { at, who, what, detail }.follows(before);
        blake3::Hash::from_bytes(link).to_hex().to_string()
    }
}

/// Verifies the hash chain. `before` is the number and hash of the preceding entry: 0 and
/// [`Link::default`] at the start of the log.
pub fn check(lines: &[Line], before: (u64, Link)) -> Vec<Broken> {
    let mut broken = Vec::new();
    let mut before = Some(before);
    for line in lines {
        let hash = blake3::Hash::from_hex(&line.hash).map(|hash| *hash.as_bytes());
        match before {
            Some((number, link)) if number + 1 == line.number => {
                if line.expected(&link) != line.hash {
                    broken.push(Broken::Changed(line.number));
                }
            }
            Some((number, _)) if number + 1 < line.number => {
                broken.push(Broken::Missing(number + 1, line.number - 1));
            }
            _ => broken.push(Broken::Changed(line.number)),
        }
        before = hash.ok().map(|link| (line.number, link));
    }
    broken
}

/// A node's audit log file.
#[derive(Clone, Debug)]
pub struct AuditFile(PathBuf);

impl AuditFile {
    pub fn in_folder(data: &Path) -> Self {
        Self(data.join("audit.jsonl"))
    }

    /// Returns the free bytes on the disk, which also holds the node's state.
    pub fn room(&self) -> Option<u64> {
        host::usage::room(self.0.parent()?)
    }

    fn failed(&self) -> impl Fn(io::Error) -> Error {
        let path = self.0.clone();
        move |error| Error::Io { path: path.clone(), error }
    }

    /// Returns the number of the last entry, or 0, after truncating a torn final line.
    ///
    /// # Errors
    /// Fails if the file is unreadable or malformed.
    pub fn last(&self) -> Result<u64, Error> {
        if !self.0.exists() {
            return Ok(0);
        }
        let text = std::fs::read(&self.0).map_err(self.failed())?;
        let whole = text.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
        if whole < text.len() {
            // Drop a torn write, so that the next entry starts on a new line.
            let file = OpenOptions::new().write(true).open(&self.0).map_err(self.failed())?;
            file.set_len(whole as u64).map_err(self.failed())?;
        }
        Ok(read(&self.0)?.last().map_or(0, |line| line.number))
    }

    /// Appends entries and fsyncs them.
    ///
    /// # Errors
    /// Returns [`Error::Io`] if writing fails.
    pub fn add(&self, lines: &[Line]) -> Result<(), Error> {
        let mut text = Vec::new();
        for line in lines {
            text.extend(serde_json::to_vec(line).unwrap_or_default());
            text.push(b'\n');
        }
        let file = OpenOptions::new().create(true).append(true).mode(0o600).open(&self.0);
        let mut file = file.map_err(self.failed())?;
        file.write_all(&text).and_then(|()| file.sync_all()).map_err(self.failed())
    }
}

/// Reads an audit log file, ignoring a torn final line.
///
/// # Errors
/// Returns [`Error::Io`], or [`Error::Content`] with the line number.
pub fn read(path: &Path) -> Result<Vec<Line>, Error> {
    let failed = |error| Error::Io { path: path.to_owned(), error };
    let mut lines = Vec::new();
    let mut all = BufReader::new(File::open(path).map_err(failed)?).lines().peekable();
    while let Some(text) = all.next() {
        match serde_json::from_str(&text.map_err(failed)?) {
            Ok(line) => lines.push(line),
            Err(_) if all.peek().is_none() => {}
            Err(error) => {
                let reason = format!("line {}: {error}", lines.len() + 1);
                return Err(Error::Content { path: path.to_owned(), reason });
            }
        }
    }
    Ok(lines)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: (u64, Link) = (0, [0; 32]);

    #[test]
    fn what_was_changed_or_left_out_is_found() {
        let folder = tempfile::tempdir().unwrap();
        let file = AuditFile::in_folder(folder.path());
        assert_eq!(file.last().unwrap(), 0);
        let mut link = [0; 32];
        let mut lines = Vec::new();
        for number in 1..=5 {
            let (at, who) = (Timestamp::from_micros(number as i64), "ann".into());
            let entry = Entry { at, who, what: "PUT /a".into(), detail: "{}".into() };
            link = entry.follows(&link);
            lines.push(Line::of(number, &entry, &link));
        }
        file.add(&lines[..2]).unwrap();
        file.add(&lines[2..]).unwrap();
        assert_eq!((file.last().unwrap(), check(&read(&file.0).unwrap(), ALL)), (5, vec![]));
        let mut changed = lines.clone();
        changed[2].who = "bob".into();
        assert_eq!(check(&changed, ALL), [Broken::Changed(3)]);
        changed.remove(2);
        assert_eq!(check(&changed, ALL), [Broken::Missing(3, 3)]);
        std::fs::OpenOptions::new()
            .append(true)
            .open(&file.0)
            .unwrap()
            .write_all(b"{\"nu")
            .unwrap();
        assert_eq!(read(&file.0).unwrap().len(), 5, "a power cut cuts lines off");
        assert_eq!(file.last().unwrap(), 5);
        file.add(&lines[..1]).unwrap();
        assert_eq!(read(&file.0).unwrap().len(), 6);
    }
}
