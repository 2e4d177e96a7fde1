//! Reads rules as they are published: a zip archive such as a SigmaHQ release, or a single file.
//!
//! The input is untrusted: all sizes are bounded, and paths in an archive are never used as local
//! file names.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read};
use std::path::Path;
use unpacking::ZipFiles;

/// Maximum archive size in bytes. SigmaHQ's full archive is about 4 MB.
pub const MAX_ARCHIVE_BYTES: u64 = 64 << 20;

/// Maximum file size in bytes. A typical rule has a few kB.
const MAX_FILE_BYTES: usize = 4 << 20;

/// Maximum total size of the files, about thirty times that of SigmaHQ's rules.
const MAX_TOTAL_BYTES: usize = 256 << 20;

/// Maximum number of files. SigmaHQ has about 4,000.
const MAX_FILES: usize = 30_000;

pub const ZIP_MAGIC: [u8; 2] = *b"PK";

/// The text of each rule file, by its path within the source.
pub type RuleFiles = BTreeMap<String, String>;

/// The reason why published rules cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum PublishedError {
    #[error(transparent)]
    Archive(#[from] io::Error),
    #[error("too large: the limit is {MAX_FILES} files and {} MiB", MAX_TOTAL_BYTES >> 20)]
    TooLarge,
    #[error("{0}: not valid UTF-8")]
    Encoding(String),
    #[error("the download is neither a zip archive nor text")]
    Binary,
    #[error("no Sigma rules (.yml) found")]
    NoRules,
}

pub fn is_yaml(path: &Path) -> bool {
    let extension = path.extension().unwrap_or_default();
    extension.eq_ignore_ascii_case("yml") || extension.eq_ignore_ascii_case("yaml")
}

/// Returns the name for a download. The last segment of its URL may be a token, so it is used only
/// if it names a rule file or an archive.
pub fn download_name(url: &str) -> &str {
    let path = url.split(['?', '#']).next().unwrap_or_default();
    let name = path.rsplit('/').next().unwrap_or_default();
    if is_yaml(Path::new(name)) || name.ends_with(".zip") { name } else { "rules.yml" }
}

/// Reads a zip archive, or else a single file, which is given the name `file_name`.
pub fn read_download(bytes: Vec<u8>, file_name: &str) -> Result<RuleFiles, PublishedError> {
    if bytes.starts_with(&ZIP_MAGIC) {
        return read_archive(Cursor::new(bytes));
    }
    let text = String::from_utf8(bytes).map_err(|_| PublishedError::Binary)?;
    Ok(BTreeMap::from([(file_name.to_owned(), text)]))
}

pub fn read_archive(archive: impl Read + Send + 'static) -> Result<RuleFiles, PublishedError> {
    let mut files = ZipFiles::new(archive.take(MAX_ARCHIVE_BYTES));
    let mut found = BTreeMap::new();
    let mut bytes = 0;
    while let Some((path, content)) = files.next(MAX_FILE_BYTES, |path| is_yaml(Path::new(path)))? {
        bytes += content.len();
        if found.len() >= MAX_FILES || bytes > MAX_TOTAL_BYTES {
            return Err(PublishedError::TooLarge);
        }

        // Paths are displayed to users, so replace control characters.
        let path = path.replace(|c: char| c.is_control(), "\u{fffd}");
        let text =
            String::from_utf8(content).map_err(|_| PublishedError::Encoding(path.clone()))?;
        found.insert(path, text);
    }
    Ok(found)
}

/// Returns the files that have active rules, and fails if there are none.
pub fn keep_active(mut files: RuleFiles) -> Result<RuleFiles, PublishedError> {
    files.retain(|_, text| has_active_rules(text));
    if files.is_empty() { Err(PublishedError::NoRules) } else { Ok(files) }
}

/// Returns whether a YAML file contains Sigma rules that are neither deprecated nor unsupported.
/// `logsource` counts too, so that a rule that was cut short is reported instead of ignored.
fn has_active_rules(text: &str) -> bool {
    let has = |prefixes: &[&str]| {
        text.lines().any(|line| prefixes.iter().any(|prefix| line.starts_with(prefix)))
    };
    has(&["logsource:", "detection:", "correlation:", "filter:"])
        && !has(&["status: deprecated", "status: unsupported"])
}
