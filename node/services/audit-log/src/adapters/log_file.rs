//! A node's audit log file, with one JSON entry per line.
//!
//! A full file moves to the directory `audit` beside it, and is then called a *volume*. When a
//! volume expires, its last entry remains, because the chain continues from it.
//!
//! Each entry's hash covers the previous hash, so a change or a removal breaks the chain. All I/O
//! goes through `sealed`, which encrypts the file if the vault requires it.

use coordination::control_log::audit::{AuditEntry, ChainHash};
use domain::Timestamp;
use formatting::time;
use host::files::Error;
use host::sealed::{self, Content};
use serde::{Deserialize, Serialize};
use std::io::{self, BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use utoipa::ToSchema;

/// The size at which the file becomes a volume.
const MAX_FILE_BYTES: u64 = 4 << 20;

/// The file, in the directory of the volumes, that holds the last entry to have expired.
const EXPIRED: &str = "expired.jsonl";

/// An entry of the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AuditLine {
    /// Sequence number, starting at 1.
    pub number: u64,
    /// Time of the action.
    pub time: String,
    /// The same time in microseconds since the Unix epoch, as used in the hash.
    pub micros: i64,
    /// The user or client that acted.
    #[serde(rename = "who")]
    pub actor: String,
    /// The action: an HTTP method and path.
    #[serde(rename = "what")]
    pub action: String,
    /// The data sent with the request.
    pub detail: String,
    /// Hash of this entry and all earlier ones.
    pub hash: String,
}

/// A break in the audit log's hash chain.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum ChainError {
    /// This entry or its predecessor was modified.
    #[error("hash chain broken at entry {0}: this entry or the previous one was modified")]
    Changed(u64),
    /// A range of entries is missing.
    #[error("entries {first} to {last} are missing on this node; other nodes may have them")]
    Missing { first: u64, last: u64 },
}

impl AuditLine {
    pub fn new(number: u64, entry: &AuditEntry, link: &ChainHash) -> Self {
        Self {
            number,
            time: time(entry.at),
            micros: entry.at.micros(),
            actor: entry.actor.to_string(),
            action: entry.action.to_string(),
            detail: entry.detail.to_string(),
            hash: blake3::Hash::from_bytes(*link).to_hex().to_string(),
        }
    }

    /// Returns the hash that this entry must have after `before`.
    fn expected_hash(&self, before: &ChainHash) -> String {
        blake3::Hash::from_bytes(self.entry().chain_hash(before)).to_hex().to_string()
    }

    /// Returns the entry's place in the chain. A malformed hash breaks the chain at the next entry.
    pub fn link(&self) -> ChainLink {
        let hash = blake3::Hash::from_hex(&self.hash).map_or([0; 32], |hash| *hash.as_bytes());
        ChainLink { number: self.number, hash }
    }

    pub fn entry(&self) -> AuditEntry {
        AuditEntry {
            at: Timestamp::from_micros(self.micros),
            actor: self.actor.as_str().into(),
            action: self.action.as_str().into(),
            detail: self.detail.as_str().into(),
        }
    }
}

/// An entry's place in the hash chain.
#[derive(Clone, Copy, Debug)]
pub struct ChainLink {
    pub number: u64,
    pub hash: ChainHash,
}

impl ChainLink {
    /// The link before the log's first entry.
    pub const GENESIS: Self = Self { number: 0, hash: [0; 32] };
}

/// Verifies the hash chain of the `lines` that follow the entry `before`.
pub fn verify_chain(lines: &[AuditLine], before: ChainLink) -> Vec<ChainError> {
    let mut errors = Vec::new();
    // Each line is checked against its predecessor's stored hash, so that one break does not fail
    // all later lines. This is `None` after a line whose hash is malformed.
    let mut before = Some(before);
    for line in lines {
        let hash = blake3::Hash::from_hex(&line.hash).map(|hash| *hash.as_bytes());
        match before {
            Some(previous) if previous.number + 1 == line.number => {
                // The hash covers `micros`, but people read `time`.
                let has_true_time = line.time == time(Timestamp::from_micros(line.micros));
                if !has_true_time || line.expected_hash(&previous.hash) != line.hash {
                    errors.push(ChainError::Changed(line.number));
                }
            }
            Some(ChainLink { number, .. }) if number + 1 < line.number => {
                errors.push(ChainError::Missing { first: number + 1, last: line.number - 1 });
            }
            _ => errors.push(ChainError::Changed(line.number)),
        }
        before = hash.ok().map(|hash| ChainLink { number: line.number, hash });
    }
    errors
}

/// A node's audit log file.
#[derive(Clone, Debug)]
pub struct AuditFile(PathBuf);

impl AuditFile {
    pub fn in_dir(data: &Path) -> Self {
        Self(data.join("audit.jsonl"))
    }

    pub const fn at(path: PathBuf) -> Self {
        Self(path)
    }

    fn volume_dir(&self) -> PathBuf {
        self.0.with_extension("")
    }

    /// Returns the volumes in order, each with the number of its last entry, which is its name.
    fn volumes(&self) -> Result<Vec<(u64, PathBuf)>, Error> {
        let dir = self.volume_dir();
        if !dir.is_dir() {
            return Ok(Vec::new());
        }

        let mut volumes = Vec::new();
        for entry in std::fs::read_dir(dir).map_err(self.io_error())? {
            let path = entry.map_err(self.io_error())?.path();
            let name = path.file_name().and_then(|name| name.to_str()?.strip_suffix(".jsonl"));
            if let Some(last) = name.and_then(|name| name.parse().ok()) {
                volumes.push((last, path));
            }
        }
        volumes.sort();
        Ok(volumes)
    }

    /// Returns the link from which the stored entries continue.
    pub fn start(&self) -> Result<ChainLink, Error> {
        let expired = read_if_present(&self.volume_dir().join(EXPIRED))?;
        Ok(expired.last().map_or(ChainLink::GENESIS, AuditLine::link))
    }

    /// Returns the entries above the number `after`, one volume at a time and then the file's.
    pub fn parts(
        &self,
        after: u64,
    ) -> Result<impl Iterator<Item = Result<Vec<AuditLine>, Error>> + use<>, Error> {
        // The file is read first, so that a rotation meanwhile repeats its entries and hides none.
        let current = read_if_present(&self.0)?;
        let volumes = self.volumes()?.into_iter().filter(move |(last, _)| *last > after);

        let mut seen = after;
        Ok(volumes.map(|(_, path)| read(&path)).chain([Ok(current)]).map(move |part| {
            let lines: Vec<_> = part?.into_iter().skip_while(|line| line.number <= seen).collect();
            seen = lines.last().map_or(seen, |line| line.number);
            Ok(lines)
        }))
    }

    /// Deletes the volumes whose entries are all older than `limit`.
    pub fn expire(&self, limit: Timestamp) -> Result<(), Error> {
        for (_, path) in self.volumes()? {
            let lines = read(&path)?;
            if lines.iter().any(|line| line.micros >= limit.micros()) {
                break;
            }
            let last = encode(&lines[lines.len().saturating_sub(1)..]);
            sealed::write(&self.volume_dir().join(EXPIRED), &last, Content::Data)?;
            sealed::remove(&path).map_err(self.io_error())?;
        }
        Ok(())
    }

    pub fn dir(&self) -> Option<&Path> {
        self.0.parent()
    }

    /// Returns the free bytes on the disk, which also holds the node's state.
    pub fn free_bytes(&self) -> Option<u64> {
        host::usage::free_bytes(self.dir()?)
    }

    fn io_error(&self) -> impl Fn(io::Error) -> Error {
        let path = self.0.clone();
        move |error| Error::Io { path: path.clone(), error }
    }

    /// Returns the number of the last entry, or 0, after truncating a torn final line.
    pub fn last_number(&self) -> Result<u64, Error> {
        let rotated = self.volumes()?.last().map_or(self.start()?.number, |(last, _)| *last);
        if !self.0.exists() {
            return Ok(rotated);
        }

        let text = sealed::read(&self.0).map_err(self.io_error())?;
        let complete_len = text.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
        if complete_len < text.len() {
            // Drop a torn write, so that the next entry starts on a new line.
            sealed::write(&self.0, &text[..complete_len], Content::Data)?;
        }
        Ok(read(&self.0)?.last().map_or(rotated, |line| line.number))
    }

    /// Appends entries and fsyncs them.
    pub fn append(&self, lines: &[AuditLine]) -> Result<(), Error> {
        let is_full = self.0.metadata().is_ok_and(|file| file.len() >= MAX_FILE_BYTES);
        if is_full {
            let volume = self.volume_dir().join(format!("{:012}.jsonl", self.last_number()?));
            host::files::create_private_dir(&self.volume_dir())?;
            sealed::rename(&self.0, &volume).map_err(self.io_error())?;
        }
        sealed::append(&self.0, &encode(lines)).map_err(self.io_error())
    }
}

fn encode(lines: &[AuditLine]) -> Vec<u8> {
    let mut text = Vec::new();
    for line in lines {
        text.extend(serde_json::to_vec(line).unwrap_or_default());
        text.push(b'\n');
    }
    text
}

fn read_if_present(path: &Path) -> Result<Vec<AuditLine>, Error> {
    if path.exists() { read(path) } else { Ok(Vec::new()) }
}

/// Reads an audit log file, ignoring a torn final line.
pub fn read(path: &Path) -> Result<Vec<AuditLine>, Error> {
    let io_error = |error| Error::Io { path: path.to_owned(), error };
    let mut lines = Vec::new();
    let mut all = BufReader::new(sealed::open(path).map_err(io_error)?).lines().peekable();
    while let Some(text) = all.next() {
        match serde_json::from_str(&text.map_err(io_error)?) {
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
    use std::io::Write as _;

    #[test]
    fn modified_or_missing_entry_is_detected() {
        let dir = tempfile::tempdir().unwrap();
        let file = AuditFile::in_dir(dir.path());
        assert_eq!(file.last_number().unwrap(), 0);
        let mut link = [0; 32];
        let mut lines = Vec::new();
        for number in 1..=5 {
            let (at, actor) = (Timestamp::from_micros(number as i64), "ann".into());
            let entry = AuditEntry { at, actor, action: "PUT /a".into(), detail: "{}".into() };
            link = entry.chain_hash(&link);
            lines.push(AuditLine::new(number, &entry, &link));
        }
        file.append(&lines[..2]).unwrap();
        file.append(&lines[2..]).unwrap();
        assert_eq!(
            (
                file.last_number().unwrap(),
                verify_chain(&read(&file.0).unwrap(), ChainLink::GENESIS)
            ),
            (5, vec![])
        );
        let mut backdated = lines.clone();
        backdated[1].time = "1999-01-01T00:00:00Z".into();
        assert_eq!(verify_chain(&backdated, ChainLink::GENESIS), [ChainError::Changed(2)]);
        let mut changed = lines.clone();
        changed[2].actor = "bob".into();
        assert_eq!(verify_chain(&changed, ChainLink::GENESIS), [ChainError::Changed(3)]);
        changed.remove(2);
        assert_eq!(
            verify_chain(&changed, ChainLink::GENESIS),
            [ChainError::Missing { first: 3, last: 3 }]
        );
        std::fs::OpenOptions::new()
            .append(true)
            .open(&file.0)
            .unwrap()
            .write_all(b"{\"nu")
            .unwrap();
        assert_eq!(read(&file.0).unwrap().len(), 5, "a torn line is ignored");
        assert_eq!(file.last_number().unwrap(), 5);
        file.append(&lines[..1]).unwrap();
        assert_eq!(read(&file.0).unwrap().len(), 6);
    }

    #[test]
    fn chain_continues_across_volumes_and_their_expiry() {
        let dir = tempfile::tempdir().unwrap();
        let file = AuditFile::in_dir(dir.path());
        let mut hash = ChainLink::GENESIS.hash;
        for number in 1..=10 {
            let at = Timestamp::from_micros(number as i64);
            let detail = "x".repeat(1 << 20).into();
            let entry = AuditEntry { at, actor: "ann".into(), action: "POST /".into(), detail };
            hash = entry.chain_hash(&hash);
            file.append(&[AuditLine::new(number, &entry, &hash)]).unwrap();
        }
        let stored = || {
            let start = file.start().unwrap();
            let lines: Vec<_> =
                file.parts(start.number).unwrap().flat_map(Result::unwrap).collect();
            assert_eq!(verify_chain(&lines, start), []);
            (lines[0].number, file.last_number().unwrap(), file.volumes().unwrap().len())
        };
        assert_eq!(stored(), (1, 10, 2));

        file.expire(Timestamp::from_micros(7)).unwrap();

        assert_eq!(stored(), (5, 10, 1));
    }
}
