//! The findings output file. It is append-only, and is truncated to its committed length after a
//! crash. It may be rotated at any time, by rename or by copy and truncate.

use host::rotation::id;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Seek, SeekFrom, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf, absolute};

/// Returns the checkpoint key of the committed length of `path`, however the path is spelled.
pub fn checkpoint_name(path: &Path) -> String {
    let full = absolute(path).unwrap_or_else(|_| path.to_owned());
    format!("output/{}", full.display())
}

/// A file that findings are appended to, or standard output.
#[derive(Debug)]
pub struct FindingsOutput {
    name: String,
    path: PathBuf,
    /// `None` for standard output.
    file: Option<File>,
    length: u64,
}

impl FindingsOutput {
    pub fn stdout() -> Self {
        Self { name: "-".into(), path: PathBuf::new(), file: None, length: 0 }
    }

    /// Creates the file at `path`, replacing any existing one.
    pub fn create(path: &Path) -> io::Result<Self> {
        Ok(Self::from_file(path, File::create(path)?, 0))
    }

    /// Reopens the file at `path` and truncates it to the length in `checkpoint`, since later lines
    /// will be written again. The file is left intact if there is no checkpoint, or if no line ends
    /// at that length, which means that it is a newer file.
    pub fn resume(path: &Path, checkpoint: Option<Vec<u8>>) -> io::Result<Self> {
        let length = checkpoint.and_then(|bytes| Some(u64::from_le_bytes(bytes.try_into().ok()?)));
        let Some(length) = length else {
            let file = OpenOptions::new().create(true).append(true).open(path)?;
            let length = file.metadata()?.len();
            return Ok(Self::from_file(path, file, length));
        };

        let mut file =
            OpenOptions::new().create(true).write(true).read(true).truncate(false).open(path)?;
        let file_len = file.metadata()?.len();
        // The default skips the check for a line end if `length` is zero or nothing follows it.
        let mut last_byte = *b"\n";
        if 0 < length && length < file_len {
            file.read_exact_at(&mut last_byte, length - 1)?;
        }

        let length = if last_byte == *b"\n" { length.min(file_len) } else { file_len };
        file.set_len(length)?;
        file.seek(SeekFrom::Start(length))?;
        Ok(Self::from_file(path, file, length))
    }

    fn from_file(path: &Path, file: File, length: u64) -> Self {
        Self { name: path.display().to_string(), path: path.to_owned(), file: Some(file), length }
    }

    /// Returns the key and value of the checkpoint for the current length.
    pub fn checkpoint(&self) -> (String, Vec<u8>) {
        (checkpoint_name(&self.path), self.length.to_le_bytes().to_vec())
    }

    /// Appends lines and fsyncs them, so that the store never refers to missing lines. Fails if
    /// writing or syncing fails. Neither is retried.
    pub fn append(&mut self, lines: &str) -> io::Result<()> {
        if lines.is_empty() {
            return Ok(());
        }

        let written = self.write_durably(lines);
        let name = if self.file.is_some() { &self.name } else { "standard output" };
        written.map_err(|error| io::Error::new(error.kind(), format!("{name}: {error}")))?;
        self.length += lines.len() as u64;
        Ok(())
    }

    fn write_durably(&mut self, lines: &str) -> io::Result<()> {
        self.handle_rotation()?;
        match &mut self.file {
            Some(file) => {
                file.write_all(lines.as_bytes())?;
                sync(file)
            }
            None => {
                let mut out = io::stdout().lock();
                out.write_all(formatting::escape_controls(lines).as_bytes())?;
                out.flush()
            }
        }
    }

    /// Moves to the end of the file now at the path. Keeps the old one until a new one opens.
    fn handle_rotation(&mut self) -> io::Result<()> {
        let Some(file) = &mut self.file else { return Ok(()) };
        let own = file.metadata()?;
        if !own.is_file() {
            return Ok(());
        }

        if fs::metadata(&self.path).is_ok_and(|at_path| id(&at_path) == id(&own)) {
            // The same file has shrunk, so it was rotated by copy and truncate.
            if own.len() < self.length {
                self.length = file.seek(SeekFrom::End(0))?;
            }
            return Ok(());
        }

        // The file was renamed or deleted.
        let open = OpenOptions::new().create(true).write(true).truncate(false).open(&self.path);
        let Ok(mut next) = open else { return Ok(()) };
        self.length = next.seek(SeekFrom::End(0))?;
        *file = next;
        Ok(())
    }
}

/// Fsyncs a file. Pipes and terminals need no sync.
fn sync(file: &File) -> io::Result<()> {
    match file.sync_data() {
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(()),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(target_os = "linux")]
    #[test]
    fn write_error_names_file_and_devices_skip_sync() {
        let full = Path::new("/dev/full");
        let error = FindingsOutput::create(full).unwrap().append("one\n").unwrap_err();
        assert!(error.to_string().starts_with("/dev/full: No space"), "{error}");
        FindingsOutput::create(Path::new("/dev/null")).unwrap().append("one\n").unwrap();
    }

    #[test]
    fn resume_truncates_uncommitted_lines() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("findings.ndjson");
        let mut output = FindingsOutput::create(&path).unwrap();
        output.append("one\n").unwrap();
        let (name, acknowledged) = output.checkpoint();
        assert_eq!(name, checkpoint_name(&dir.path().join("./findings.ndjson")));
        output.append("two\n").unwrap();
        drop(output);
        let mut output = FindingsOutput::resume(&path, Some(acknowledged)).unwrap();
        output.append("three\n").unwrap();
        assert_eq!(std::fs::read_to_string(&path).unwrap(), "one\nthree\n");
        // The checkpoint refers to a file that was rotated away.
        for other in [Some(6_u64.to_le_bytes().to_vec()), None] {
            FindingsOutput::resume(&path, other).unwrap().append("four\n").unwrap();
        }
        assert_eq!(std::fs::read_to_string(&path).unwrap(), "one\nthree\nfour\nfour\n");
    }

    #[test]
    fn rotation_switches_to_new_file() {
        let dir = tempfile::tempdir().unwrap();
        let (path, old) = (dir.path().join("findings.ndjson"), dir.path().join("old"));
        let mut output = FindingsOutput::create(&path).unwrap();
        output.append("one\n").unwrap();
        fs::rename(&path, &old).unwrap();
        output.append("two\n").unwrap();
        assert_eq!(fs::read_to_string(&old).unwrap(), "one\n");
        assert_eq!((fs::read_to_string(&path).unwrap(), output.length), ("two\n".into(), 4));
        // Copy and truncate.
        File::options().write(true).open(&path).unwrap().set_len(0).unwrap();
        output.append("three\n").unwrap();
        assert_eq!((fs::read_to_string(&path).unwrap(), output.length), ("three\n".into(), 6));
        // Renamed, and no new file can be created yet.
        fs::rename(&path, dir.path().join("older")).unwrap();
        fs::create_dir(&path).unwrap();
        output.append("four\n").unwrap();
        assert_eq!(fs::read_to_string(dir.path().join("older")).unwrap(), "three\nfour\n");
    }
}
