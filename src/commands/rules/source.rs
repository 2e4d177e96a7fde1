//! Reads rules from a directory, a zip archive such as a SigmaHQ release, or an HTTPS URL.
//!
//! The input is untrusted: all sizes are bounded, and paths in an archive are never used as local
//! file names.

use crate::paths;
use anyhow::{Context, Result, bail};
use host::http;
use std::collections::BTreeMap;
use std::io::{Cursor, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;
use unpacking::ZipFiles;

/// Maximum archive size in bytes. SigmaHQ's full archive is about 4 MB.
const MAX_ARCHIVE_BYTES: u64 = 64 << 20;

/// Maximum file size in bytes. A typical rule has a few kB.
const MAX_FILE_BYTES: usize = 4 << 20;

/// Maximum total size of the files, about thirty times that of SigmaHQ's rules.
const MAX_TOTAL_BYTES: usize = 256 << 20;

/// Maximum number of files. SigmaHQ has about 4,000.
const MAX_FILES: usize = 30_000;

const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(120);

/// Maximum redirects. Release downloads use one or two.
const MAX_REDIRECTS: u32 = 5;

const ZIP_MAGIC: [u8; 2] = *b"PK";

/// Returns the text of every rule file, keyed by its path within the source.
pub fn read(from: &str) -> Result<BTreeMap<String, String>> {
    let files = if let Some((scheme, _)) = from.split_once("://") {
        if scheme != "https" {
            bail!("{from}: only https URLs are supported");
        }
        read_url(from)?
    } else if Path::new(from).is_dir() {
        read_dir(from)?
    } else {
        read_file(from)?
    };

    let rules: BTreeMap<String, String> =
        files.into_iter().filter(|(_, text)| has_active_rules(text)).collect();
    if rules.is_empty() {
        bail!("{from}: no Sigma rules (.yml) found");
    }
    Ok(rules)
}

/// Downloads a zip archive or a single rule file.
fn read_url(url: &str) -> Result<BTreeMap<String, String>> {
    let bytes = fetch(url).with_context(|| url.to_owned())?;
    if bytes.starts_with(&ZIP_MAGIC) {
        return read_archive(Cursor::new(bytes)).with_context(|| url.to_owned());
    }

    let text =
        String::from_utf8(bytes).ok().context("the download is neither a zip archive nor text")?;
    Ok(BTreeMap::from([(last_segment(url), text)]))
}

fn read_dir(dir: &str) -> Result<BTreeMap<String, String>> {
    let found = paths::yaml_files(&[PathBuf::from(dir)])?;
    let relative = |name: String| name[dir.len()..].trim_start_matches('/').to_owned();
    Ok(found.into_iter().map(|(name, text)| (relative(name), text)).collect())
}

/// Reads a zip archive or a single rule file.
fn read_file(path: &str) -> Result<BTreeMap<String, String>> {
    let mut file = std::fs::File::open(path).with_context(|| path.to_owned())?;
    let mut magic = [0; 2];
    if file.read_exact(&mut magic).is_ok() && magic == ZIP_MAGIC {
        return read_archive(std::fs::File::open(path)?).with_context(|| path.to_owned());
    }

    let found = paths::yaml_files(&[PathBuf::from(path)])?;
    Ok(found.into_iter().map(|(name, text)| (last_segment(&name), text)).collect())
}

fn last_segment(location: &str) -> String {
    location.rsplit('/').next().unwrap_or(location).to_owned()
}

/// Returns whether a YAML file contains Sigma rules that are neither deprecated nor unsupported.
fn has_active_rules(text: &str) -> bool {
    let has = |prefixes: &[&str]| {
        text.lines().any(|line| prefixes.iter().any(|prefix| line.starts_with(prefix)))
    };
    has(&["detection:", "correlation:", "filter:"])
        && !has(&["status: deprecated", "status: unsupported"])
}

fn read_archive(archive: impl Read + Send + 'static) -> Result<BTreeMap<String, String>> {
    let mut files = ZipFiles::new(archive.take(MAX_ARCHIVE_BYTES));
    let mut found = BTreeMap::new();
    let mut bytes = 0;
    let is_yaml = |path: &str| crate::paths::is_yaml(std::path::Path::new(path));
    while let Some((path, content)) = files.next(MAX_FILE_BYTES, is_yaml)? {
        bytes += content.len();
        if found.len() >= MAX_FILES || bytes > MAX_TOTAL_BYTES {
            bail!("too large: the limit is {MAX_FILES} files and {} MiB", MAX_TOTAL_BYTES >> 20);
        }

        // Paths are displayed to users, so replace control characters.
        let path = path.replace(|c: char| c.is_control(), "\u{fffd}");
        let text =
            String::from_utf8(content).ok().with_context(|| format!("{path}: not valid UTF-8"))?;
        found.insert(path, text);
    }
    Ok(found)
}

/// Downloads a file over HTTPS, trusting the system's root certificates.
pub fn fetch(url: &str) -> Result<Vec<u8>> {
    let options = http::ClientOptions::new(DOWNLOAD_TIMEOUT);
    let agent = http::ClientOptions { redirects: MAX_REDIRECTS, ..options }.build();
    let mut response = agent?.get(url).call()?;
    if !response.status().is_success() {
        bail!("the server returned HTTP {}", response.status());
    }
    Ok(response.body_mut().with_config().limit(MAX_ARCHIVE_BYTES).read_to_vec()?)
}
