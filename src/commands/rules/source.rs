//! Reads rules from a folder, a zip archive as SigmaHQ releases them, or an https address. What
//! comes from elsewhere may be hostile: everything is limited, and no path of an archive is used
//! for a file here.

use crate::paths;
use anyhow::{Context, Result, bail};
use host::http;
use std::collections::BTreeMap;
use std::io::{Cursor, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;
use unpacking::Files;

/// Bytes of an archive. That of all rules of SigmaHQ has four million.
const ARCHIVE_BYTES: u64 = 64 << 20;

/// Bytes of one file; rules have a few thousand.
const FILE_BYTES: usize = 4 << 20;

/// Bytes of all files together: thirty times what SigmaHQ has.
const ALL_BYTES: usize = 256 << 20;

/// Files; SigmaHQ has four thousand.
const FILES: usize = 30_000;

/// How long a download may take.
const PATIENCE: Duration = Duration::from_secs(120);

/// Redirects that are followed; releases have one or two.
const REDIRECTS: u32 = 5;

/// Texts of all rule files by their path in the source.
pub fn read(from: &str) -> Result<BTreeMap<String, String>> {
    let files = if let Some((scheme, _)) = from.split_once("://") {
        if scheme != "https" {
            bail!("{from}: rules are fetched over https only");
        }
        let bytes = fetch(from).with_context(|| from.to_owned())?;
        match bytes.starts_with(b"PK") {
            true => archive(Cursor::new(bytes)).with_context(|| from.to_owned())?,
            false => {
                let text = String::from_utf8(bytes).ok().context("neither an archive nor text")?;
                let name = from.rsplit('/').next().unwrap_or(from);
                BTreeMap::from([(name.to_owned(), text)])
            }
        }
    } else if Path::new(from).is_dir() {
        let found = paths::yaml(&[PathBuf::from(from)])?;
        let within = |name: String| name[from.len()..].trim_start_matches('/').to_owned();
        found.into_iter().map(|(name, text)| (within(name), text)).collect()
    } else {
        let mut file = std::fs::File::open(from).with_context(|| from.to_owned())?;
        let mut magic = [0; 2];
        if file.read_exact(&mut magic).is_ok() && magic == *b"PK" {
            archive(std::fs::File::open(from)?).with_context(|| from.to_owned())?
        } else {
            let name = |path: String| path.rsplit('/').next().unwrap_or(&path).to_owned();
            let found = paths::yaml(&[PathBuf::from(from)])?;
            found.into_iter().map(|(path, text)| (name(path), text)).collect()
        }
    };
    let rules: BTreeMap<String, String> =
        files.into_iter().filter(|(_, text)| is_in_use(text)).collect();
    if rules.is_empty() {
        bail!("{from}: there are no Sigma rules (.yml) in it");
    }
    Ok(rules)
}

/// Whether a YAML file has Sigma rules that their authors did not take back.
fn is_in_use(text: &str) -> bool {
    let has = |start: &[&str]| text.lines().any(|line| start.iter().any(|s| line.starts_with(s)));
    has(&["detection:", "correlation:", "filter:"])
        && !has(&["status: deprecated", "status: unsupported"])
}

fn archive(archive: impl Read + Send + 'static) -> Result<BTreeMap<String, String>> {
    let mut files = Files::of(archive.take(ARCHIVE_BYTES));
    let (mut found, mut bytes) = (BTreeMap::new(), 0);
    let is_yaml = |path: &str| path.ends_with(".yml") || path.ends_with(".yaml");
    while let Some((path, content)) = files.next(FILE_BYTES, is_yaml)? {
        bytes += content.len();
        if found.len() >= FILES || bytes > ALL_BYTES {
            bail!("more than {FILES} files or {} MB", ALL_BYTES >> 20);
        }
        // Paths are shown to people.
        let path = path.replace(|c: char| c.is_control(), "\u{fffd}");
        let text = String::from_utf8(content).ok().with_context(|| format!("{path}: not text"))?;
        found.insert(path, text);
    }
    Ok(found)
}

/// Gets a file over https, with the roots that this machine trusts.
fn fetch(address: &str) -> Result<Vec<u8>> {
    let roots = http::roots();
    if roots.is_empty() {
        bail!("this machine has no trusted authorities: install ca-certificates");
    }
    let agent = http::client(PATIENCE)
        .https_only(true)
        .max_redirects(REDIRECTS)
        .http_status_as_error(true)
        .tls_config(http::tls(roots))
        .build()
        .new_agent();
    let mut answer = agent.get(address).call()?;
    Ok(answer.body_mut().with_config().limit(ARCHIVE_BYTES).read_to_vec()?)
}
