//! Expands the paths given by a user into readable inputs.
//!
//! Directories are walked in sorted order, so the same tree gives the same run. An unreadable path
//! is reported as a problem and never aborts the run.
//!
//! A *stray* file lies among logs but is none, such as a README or a program. Skipping it leaves
//! nothing out.

use super::read::InputLocation;
use super::rotation::is_rotated;
use std::collections::BTreeSet;
use std::fs::{self, File, Metadata};
use std::io::Read;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Path, PathBuf};
use unpacking::{Packing, SNIFF_BYTES, UnsupportedFormat, sniff};

/// Inputs per run: a year of hourly logs of a dozen kinds. More suggests a wrong path, such as `/`.
pub const MAX_INPUTS: usize = 100_000;

/// The deepest directory nesting. Anything deeper is a loop or a mistake.
pub const MAX_DEPTH: usize = 32;

/// Problems retained, so that a run over the wrong directory cannot fill the screen or memory.
pub const MAX_PROBLEMS: usize = 1_000;

/// The words with which the names of logs and their exports end.
const LOG_ENDINGS: &[&str] = &[
    "log", "evtx", "journal", "pcap", "pcapng", "json", "jsonl", "ndjson", "csv", "tsv", "syslog",
    "messages", "secure",
];

const COMPRESSION_ENDINGS: &[&str] = &["gz", "zst", "bz2", "xz"];

/// Parts of the names of files without events, which CloudTrail and Zeek put beside their logs.
const COMPANION_NAMES: &[&str] = &["_cloudtrail-digest_", "stdout.", "stderr."];

/// An input found by [`walk`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputFile {
    pub location: InputLocation,
    /// The size on disk, or `None` for pipes.
    pub size: Option<u64>,
    /// The compression format. That of a pipe is detected when it is opened.
    pub packing: Packing,
}

impl InputFile {
    const fn plain(location: InputLocation, size: Option<u64>) -> Self {
        Self { location, size, packing: Packing::Plain }
    }
}

/// A path that is skipped, with the reason.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{name}: {reason}")]
pub struct WalkProblem {
    pub name: String,
    pub reason: String,
    /// Whether the path is a stray file. Otherwise logs may have been left out.
    pub is_stray: bool,
}

/// Returns whether a file's name, such as `auth.log.2.gz`, says that it is a log. Such a file is
/// never stray, whatever its content.
pub fn has_log_name(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let is_rotation_suffix = |word: &&str| {
        word.bytes().all(|byte| byte.is_ascii_digit()) || COMPRESSION_ENDINGS.contains(word)
    };
    let ending = name.rsplit(['.', '-', '_']).find(|word| !is_rotation_suffix(word));
    ending.is_some_and(|ending| LOG_ENDINGS.contains(&ending))
        && !COMPANION_NAMES.iter().any(|part| name.contains(part))
}

/// Returns whether a file in a directory or an archive is stray, given that its format is refused.
pub(crate) fn is_stray(path: &Path, format: UnsupportedFormat) -> bool {
    !format.can_hold_logs() && !has_log_name(path)
}

/// Returns whether a name is that of the metadata of Git or macOS, which is never read.
pub(crate) fn is_metadata(name: &str) -> bool {
    name.starts_with("._") || [".DS_Store", ".git"].contains(&name)
}

/// The inputs found by [`walk`], and the paths that it skipped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WalkResult {
    /// In argument order, and sorted within each directory.
    pub inputs: Vec<InputFile>,
    /// At most [`MAX_PROBLEMS`].
    pub problems: Vec<WalkProblem>,
    /// The number of problems beyond that limit.
    pub more_problems: u64,
    /// The number of stray files among those.
    pub more_strays: u64,
    /// The number of hidden entries skipped in directories.
    pub hidden: u64,
    /// The number of sockets, devices and pipes skipped in directories.
    pub special: u64,
    /// Empty files, at most [`MAX_INPUTS`].
    pub empty: Vec<PathBuf>,
    /// The number of files reached again by another path. Each is read once.
    pub duplicates: u64,
}

impl WalkResult {
    pub(crate) fn add_problem(&mut self, name: String, reason: impl Into<String>, is_stray: bool) {
        if self.problems.len() < MAX_PROBLEMS {
            self.problems.push(WalkProblem { name, reason: reason.into(), is_stray });
        } else {
            self.more_problems += 1;
            self.more_strays += u64::from(is_stray);
        }
    }

    pub(crate) fn add_input(&mut self, input: InputFile) {
        if self.inputs.len() < MAX_INPUTS {
            self.inputs.push(input);
        } else {
            let reason = format!("skipped: over the limit of {MAX_INPUTS} files: specify fewer");
            self.add_problem(input.location.to_string(), reason, false);
        }
    }
}

/// Expands files, directories (recursively) and `-` for standard input. It skips hidden entries:
/// in a directory that programs write to, they are unfinished copies and bookkeeping.
pub fn walk(paths: &[PathBuf]) -> WalkResult {
    Walker::default().run(paths)
}

/// Like [`walk`], but includes hidden entries, which in collected logs are evidence like any other.
pub fn walk_with_hidden(paths: &[PathBuf]) -> WalkResult {
    Walker { reads_hidden: true, ..Walker::default() }.run(paths)
}

/// Expands `paths` into logs to follow. Their rotated files are returned separately, because
/// following them would analyze them again after each rename. Logs may be empty, and an explicitly
/// named one need not exist yet.
pub fn walk_followable(paths: &[PathBuf]) -> (WalkResult, Vec<InputLocation>) {
    use Packing::{Bzip2, Gzip, Plain, Xz, Zstd};

    let mut walked = walk(paths);
    let is_unfollowable =
        |input: &mut InputFile| !matches!(input.packing, Plain | Gzip | Zstd | Bzip2 | Xz);
    let unfollowable: Vec<InputLocation> =
        walked.inputs.extract_if(.., is_unfollowable).map(|input| input.location).collect();

    let log = |path, size| InputFile::plain(InputLocation::File(path), size);
    for path in std::mem::take(&mut walked.empty) {
        walked.inputs.push(log(path, Some(0)));
    }
    // Add the named logs that the walk skipped, such as those that do not exist yet.
    for path in paths.iter().filter(|path| !path.is_dir()) {
        let location = InputLocation::File(path.clone());
        if !unfollowable.contains(&location)
            && walked.inputs.iter().all(|input| input.location != location)
        {
            walked.inputs.push(log(path.clone(), None));
        }
    }

    let reason = "this format cannot be followed: read the file without --follow";
    for location in unfollowable {
        walked.add_problem(location.to_string(), reason, false);
    }

    let rotated = extract_rotated(&mut walked.inputs);
    (walked, rotated)
}

/// Removes and returns the inputs that are rotations of another one.
fn extract_rotated(inputs: &mut Vec<InputFile>) -> Vec<InputLocation> {
    let file = |input: &InputFile| input.location.path().map(Path::to_owned);
    let paths = inputs.iter().filter_map(file).collect();
    inputs
        .extract_if(.., |input| file(input).is_some_and(|path| is_rotated(&path, &paths)))
        .map(|input| input.location)
        .collect()
}

#[derive(Default)]
struct Walker {
    out: WalkResult,
    /// The device and inode of everything visited.
    visited: BTreeSet<(u64, u64)>,
    /// Whether standard input has been added.
    stdin: bool,
    reads_hidden: bool,
}

impl Walker {
    fn run(mut self, paths: &[PathBuf]) -> WalkResult {
        for path in paths {
            if path.as_os_str() == "-" {
                self.stdin();
            } else {
                self.visit(path, true, 0);
            }
        }
        self.out
    }

    fn problem(&mut self, location: InputLocation, reason: impl Into<String>) {
        self.out.add_problem(location.to_string(), reason, false);
    }

    fn stdin(&mut self) {
        if std::mem::replace(&mut self.stdin, true) {
            self.out.duplicates += 1;
        } else {
            self.out.add_input(InputFile::plain(InputLocation::Stdin, None));
        }
    }

    /// Adds the inputs at `path`. Pipes and character devices are read only if they are `explicit`,
    /// which means named by the user instead of found in a directory.
    fn visit(&mut self, path: &Path, explicit: bool, depth: usize) {
        let location = || InputLocation::File(path.to_owned());
        let meta = match fs::metadata(path) {
            Ok(meta) => meta,
            Err(error) => return self.problem(location(), error.to_string()),
        };

        let kind = meta.file_type();
        if !self.visited.insert((meta.dev(), meta.ino())) {
            self.out.duplicates += 1;
        } else if kind.is_dir() {
            self.visit_dir(path, depth);
        } else if kind.is_file() {
            self.visit_file(path, &meta, explicit);
        } else if !explicit {
            self.out.special += 1;
        } else if kind.is_fifo() || kind.is_char_device() {
            self.out.add_input(InputFile::plain(location(), None));
        } else {
            self.problem(location(), "sockets and block devices are not supported");
        }
    }

    fn visit_dir(&mut self, path: &Path, depth: usize) {
        if depth >= MAX_DEPTH {
            let reason = format!("skipped: nested more than {MAX_DEPTH} directories deep");
            return self.problem(InputLocation::File(path.to_owned()), reason);
        }

        let mut children = Vec::new();
        let entries = match fs::read_dir(path) {
            Ok(entries) => entries,
            Err(error) => {
                return self.problem(InputLocation::File(path.to_owned()), error.to_string());
            }
        };
        for entry in entries {
            match entry {
                Ok(entry) => children.push(entry.path()),
                Err(error) => self.problem(InputLocation::File(path.to_owned()), error.to_string()),
            }
        }

        children.sort();
        for child in children {
            let name = child.file_name().unwrap_or_default().to_string_lossy();
            if is_metadata(&name) {
                continue;
            }
            if name.starts_with('.') && !self.reads_hidden {
                self.out.hidden += 1;
            } else {
                self.visit(&child, false, depth + 1);
            }
        }
    }

    fn visit_file(&mut self, path: &Path, meta: &Metadata, explicit: bool) {
        let location = InputLocation::File(path.to_owned());
        if meta.len() == 0 {
            if self.out.empty.len() < MAX_INPUTS {
                self.out.empty.push(path.to_owned());
            }
            return;
        }

        let mut head = Vec::with_capacity(SNIFF_BYTES);
        let read =
            File::open(path).and_then(|file| file.take(SNIFF_BYTES as u64).read_to_end(&mut head));
        match read.map(|_| sniff(&head)) {
            Ok(Ok(packing)) => {
                self.out.add_input(InputFile { location, size: Some(meta.len()), packing })
            }
            Ok(Err(format)) => {
                let is_stray = !explicit && is_stray(path, format);
                self.out.add_problem(location.to_string(), format.message(), is_stray);
            }
            Err(error) => self.problem(location, error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    fn names(walk: &WalkResult, root: &Path) -> Vec<String> {
        let name = |input: &InputFile| {
            let name = input.location.name();
            name.strip_prefix(root).unwrap_or(name).display().to_string()
        };
        walk.inputs.iter().map(name).collect()
    }

    #[test]
    fn walk_is_sorted_and_deduplicated() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path();
        fs::create_dir_all(root.join("b/deep")).unwrap();
        fs::create_dir_all(root.join(".git")).unwrap();
        for name in ["c.log", "a.log", "b/2.log", "b/deep/1.log", ".hidden", ".git/x"] {
            fs::write(root.join(name), "text\n").unwrap();
        }
        fs::write(root.join("empty"), "").unwrap();
        symlink(root.join("a.log"), root.join("current")).unwrap();
        symlink(root, root.join("b/loop")).unwrap();
        let _socket = std::os::unix::net::UnixListener::bind(root.join("s")).unwrap();
        let w = walk(&[root.to_owned(), root.join("c.log"), "-".into(), "-".into()]);
        assert_eq!(names(&w, root), ["a.log", "b/2.log", "b/deep/1.log", "c.log", "-"]);
        assert_eq!((w.hidden, w.special, w.empty.len()), (1, 1, 1));
        // The file link, the root link, the repeated file and the repeated stdin.
        assert_eq!(w.duplicates, 4);
        assert_eq!(w.inputs.iter().filter_map(|i| i.size).sum::<u64>(), 20);
        assert!(w.problems.is_empty(), "{:?}", w.problems);
    }

    #[test]
    fn explicit_hidden_file_is_included() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join(".log");
        fs::write(&path, "text\n").unwrap();
        assert_eq!(walk(&[path]).inputs.len(), 1);
    }

    #[test]
    fn log_names_are_recognized_after_rotation() {
        for name in ["a/auth.log.2.gz", "secure-20260105", "access_log", "Security.EVTX"] {
            assert!(has_log_name(Path::new(name)), "{name}");
        }
        let digest = "1_CloudTrail-Digest_eu-west-1_main_eu-west-1_20260105T080000Z.json.gz";
        for name in ["a.log/README", "lastlog", ".auth.log.swp", "stderr.log", "12", digest] {
            assert!(!has_log_name(Path::new(name)), "{name}");
        }
    }

    #[test]
    fn explicit_pipe_is_included() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("pipe");
        let status = std::process::Command::new("mkfifo").arg(&path).status();
        assert!(status.unwrap().success());
        let w = walk(&[path]);
        assert_eq!(w.inputs[0].size, None);
        assert_eq!(walk(&[dir.path().to_owned()]).special, 1);
    }

    #[test]
    fn unreadable_paths_are_reported_with_reason() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path();
        fs::write(root.join("a.lz4"), b"\x04\x22\x4d\x18....").unwrap();
        fs::write(root.join("b.parquet"), b"PAR1").unwrap();
        fs::write(root.join("c.log"), "text\n").unwrap();
        fs::write(root.join("d.gz"), b"\x1f\x8b\x08\0\0\0\0\0\0\x03").unwrap();
        symlink("nowhere", root.join("e.log")).unwrap();
        let w = walk(&[root.to_owned(), root.join("missing.log")]);
        assert_eq!(names(&w, root), ["c.log", "d.gz"]);
        assert_eq!(w.inputs[1].packing, Packing::Gzip);
        let problems: Vec<_> = w.problems.iter().map(ToString::to_string).collect();
        for (problem, words) in problems.iter().zip([
            ["a.lz4", "decompress it first"],
            ["b.parquet", "Parquet"],
            ["e.log", "No such file"],
            ["missing.log", "No such file"],
        ]) {
            assert!(words.iter().all(|w| problem.contains(w)), "{problem}");
        }
        assert_eq!(problems.len(), 4);
    }
}
