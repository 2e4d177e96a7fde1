//! Copies the systemd journal to a rotated file of JSON lines, which the node follows.
//!
//! A file, unlike a syslog connection, lets the node resume after a crash. The copy is also its own
//! checkpoint: each line has its *cursor*, the entry's position in the journal, and a restart
//! continues after the last one.

use super::service::{JOURNAL_UNIT, NODE_UNIT};
use anyhow::{Context, Result, bail};
use serde_json::Value;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub const DIR: &str = "/var/lib/watchfire-journal";
pub const COPY: &str = "/var/lib/watchfire-journal/journal.json";

/// The size at which the copy is rotated. It holds about 60,000 entries.
const ROTATE_BYTES: u64 = 32 << 20;

/// The rotated files that are kept for a node that has fallen behind.
const ROTATED_FILES: u32 = 3;

/// The length at which an entry is cut. The node rejects and counts a record of this size.
const MAX_ENTRY_BYTES: u64 = 1 << 20;

const CURSOR: &str = "__CURSOR";

/// The unit that wrote an entry. journald sets it, so no program can hide behind our name.
const UNIT: &str = "_SYSTEMD_UNIT";

/// The fields to copy, in the order in which an analyst reads them. `journalctl`'s is random.
const FIELDS: [&str; 12] = [
    "_HOSTNAME",
    "SYSLOG_IDENTIFIER",
    "MESSAGE",
    "PRIORITY",
    "_PID",
    "_UID",
    "_COMM",
    "_EXE",
    UNIT,
    "_TRANSPORT",
    "__REALTIME_TIMESTAMP",
    CURSOR,
];

/// Copies entries until the process is stopped. The first run starts with the past day.
pub fn copy() -> Result<()> {
    let path = Path::new(COPY);
    let start = match recover_cursor(path).context(COPY)? {
        Some(cursor) => format!("--after-cursor={cursor}"),
        None => "--since=-24h".to_owned(),
    };

    let mut journalctl = Command::new("journalctl")
        .args(["--follow", "--no-tail", "--all", "--output=json", &start])
        .stdout(Stdio::piped())
        .spawn()
        .context("cannot run journalctl")?;
    let entries = journalctl.stdout.take().context("journalctl has no output")?;
    append(BufReader::new(entries), path, ROTATE_BYTES).context(COPY)?;
    bail!("journalctl has ended ({})", journalctl.wait()?)
}

/// Removes any line that a crash left unfinished, and returns the cursor of the last entry.
fn recover_cursor(path: &Path) -> io::Result<Option<String>> {
    // The current file is empty or missing just after a rotation.
    for file in [path.to_owned(), rotated(path, 1)] {
        if !file.try_exists()? {
            continue;
        }

        let bytes = fs::read(&file)?;
        let complete = bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        if complete < bytes.len() {
            open(&file)?.set_len(complete as u64)?;
        }
        if let Some(entry) = bytes[..complete].rsplit(|byte| *byte == b'\n').find_map(parse) {
            return Ok(entry[CURSOR].as_str().map(String::from));
        }
    }
    Ok(None)
}

/// Appends the entries of other programs to `path`, until the input ends.
fn append(mut entries: impl BufRead, path: &Path, rotate_bytes: u64) -> io::Result<()> {
    let mut file = open(path)?;
    while let Some(line) = read_line(&mut entries)? {
        let line = match parse(&line) {
            // A warning about an entry would otherwise become the next entry, without end.
            Some(entry) if entry[UNIT] == NODE_UNIT || entry[UNIT] == JOURNAL_UNIT => continue,
            Some(entry) => format_entry(&entry).into_bytes(),
            None => line,
        };

        if file.metadata()?.len() >= rotate_bytes {
            file.sync_all()?;
            rotate(path)?;
            file = open(path)?;
        }
        file.write_all(&line)?;
    }
    Ok(())
}

/// Returns the next line with its line break, or `None` if the input ends before one.
fn read_line(entries: &mut impl BufRead) -> io::Result<Option<Vec<u8>>> {
    let mut line = Vec::new();
    entries.by_ref().take(MAX_ENTRY_BYTES).read_until(b'\n', &mut line)?;
    if !line.ends_with(b"\n") {
        if entries.skip_until(b'\n')? == 0 {
            return Ok(None);
        }
        line.push(b'\n');
    }
    Ok(Some(line))
}

fn parse(line: &[u8]) -> Option<Value> {
    serde_json::from_slice(line).ok()
}

fn format_entry(entry: &Value) -> String {
    let member = |name: &&str| Some(format!("{name:?}:{}", entry.get(name)?));
    let members: Vec<String> = FIELDS.iter().filter_map(member).collect();
    format!("{{{}}}\n", members.join(","))
}

fn open(path: &Path) -> io::Result<File> {
    File::options().create(true).append(true).open(path)
}

fn rotated(path: &Path, number: u32) -> PathBuf {
    path.with_added_extension(number.to_string())
}

fn rotate(path: &Path) -> io::Result<()> {
    for number in (1..ROTATED_FILES).rev() {
        let file = rotated(path, number);
        if file.try_exists()? {
            fs::rename(file, rotated(path, number + 1))?;
        }
    }
    fs::rename(path, rotated(path, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(cursor: u32, unit: &str) -> String {
        format!("{{\"_SYSTEMD_UNIT\":\"{unit}\",\"__CURSOR\":\"{cursor}\"}}\n")
    }

    fn copy_of(entries: &str) -> String {
        let file = tempfile::NamedTempFile::new().unwrap();
        append(entries.as_bytes(), file.path(), ROTATE_BYTES).unwrap();
        fs::read_to_string(file.path()).unwrap()
    }

    #[test]
    fn own_and_unfinished_entries_are_left_out() {
        let other = entry(2, "ssh.service");
        let entries = entry(1, NODE_UNIT) + &other + &entry(3, JOURNAL_UNIT) + "{\"__CUR";
        assert_eq!(copy_of(&entries), other);
    }

    #[test]
    fn oversized_entry_is_cut_and_spares_the_next() {
        let kept = "x".repeat(MAX_ENTRY_BYTES as usize);
        let next = entry(2, "ssh.service");
        assert!(copy_of(&format!("{kept}rest\n{next}")) == format!("{kept}\n{next}"));
    }

    #[test]
    fn crash_after_rotation_resumes_at_the_last_whole_entry() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("journal.json");
        assert_eq!(recover_cursor(&path).unwrap(), None);

        let entries: String = (1..=9).map(|cursor| entry(cursor, "ssh.service")).collect();
        append(entries.as_bytes(), &path, 1).unwrap();
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 1 + ROTATED_FILES as usize);
        assert_eq!(recover_cursor(&path).unwrap().as_deref(), Some("9"));

        open(&path).unwrap().set_len(10).unwrap();
        assert_eq!(recover_cursor(&path).unwrap().as_deref(), Some("8"));
        assert_eq!(fs::read_to_string(&path).unwrap(), "");
    }
}
