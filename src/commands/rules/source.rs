//! Reads rules from a directory, a zip archive such as a SigmaHQ release, or an HTTPS URL.

use super::cases::is_case_file;
use crate::backend::Backend;
use crate::paths;
use admin::ClusterClient;
use admin::rules::published::{
    MAX_ARCHIVE_BYTES, RuleFiles, ZIP_MAGIC, download_name, keep_active, read_archive,
    read_download,
};
use anyhow::{Context, Result, anyhow, bail};
use host::address::redact_url;
use host::http;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use subscriptions::source_urls::SourceUrls;

const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(120);

/// Maximum redirects. Release downloads use one or two.
const MAX_REDIRECTS: u32 = 5;

/// Returns the URLs that a cluster stores apart from its rules and packs. A local state has none.
pub fn stored_urls(backend: &Backend) -> Result<SourceUrls> {
    let Backend::Cluster(config) = backend else { return Ok(SourceUrls::default()) };
    Ok(crate::runtime()?.block_on(ClusterClient::open(config)?.source_urls())?)
}

/// Returns the text of every rule file, keyed by its path within the source.
pub fn read(from: &str) -> Result<RuleFiles> {
    let files = if let Some((scheme, _)) = from.split_once("://") {
        if scheme != "https" {
            bail!("{}: only https URLs are supported", redact_url(from));
        }
        read_url(from)?
    } else if Path::new(from).is_dir() {
        read_dir(from)?
    } else {
        read_file(from)?
    };

    keep_active(files).with_context(|| redact_url(from))
}

/// Returns the name and text of each rule file in `paths`.
pub fn rule_files(paths: &[PathBuf]) -> Result<Vec<(String, String)>> {
    let mut files = paths::yaml_files(paths)?;
    files.retain(|(name, text)| is_rule_file(name, text, paths));
    Ok(files)
}

/// Returns whether a YAML file under `paths` is meant to hold rules. A directory may have others,
/// such as the workflows of its repository.
pub fn is_rule_file(name: &str, text: &str, paths: &[PathBuf]) -> bool {
    const KEYS: [&str; 5] = ["title", "logsource", "detection", "correlation", "filter"];
    let has_sigma_key = text
        .lines()
        .filter_map(|line| line.split_once(':'))
        .any(|(key, _)| KEYS.contains(&key.trim_matches([' ', '{', '"', '\''])));
    let is_named = paths.iter().any(|path| path == Path::new(name));
    (has_sigma_key || is_named) && !is_case_file(name, text)
}

/// Downloads a zip archive or a single rule file.
fn read_url(url: &str) -> Result<RuleFiles> {
    let read = |bytes| Ok(read_download(bytes, download_name(url))?);
    fetch(url).and_then(read).with_context(|| redact_url(url))
}

fn read_dir(dir: &str) -> Result<RuleFiles> {
    let found = paths::yaml_files(&[PathBuf::from(dir)])?;
    let relative = |name: String| name[dir.len()..].trim_start_matches('/').to_owned();
    Ok(found.into_iter().map(|(name, text)| (relative(name), text)).collect())
}

/// Reads a zip archive or a single rule file.
fn read_file(path: &str) -> Result<RuleFiles> {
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

/// Downloads a file over HTTPS, trusting the system's root certificates.
pub fn fetch(url: &str) -> Result<Vec<u8>> {
    let options = http::ClientOptions::new(DOWNLOAD_TIMEOUT);
    let agent = http::ClientOptions { redirects: MAX_REDIRECTS, ..options }.build();
    let mut response =
        agent?.get(url).call().map_err(|error| anyhow!(http::describe_error(&error)))?;
    if !response.status().is_success() {
        bail!("the server returned HTTP {}", response.status());
    }
    Ok(response.body_mut().with_config().limit(MAX_ARCHIVE_BYTES).read_to_vec()?)
}
