//! Persists the added rule sources and the disabled rules in one file of the state directory.

use super::source;
use anyhow::{Context, Result, bail};
use host::files::write;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

const FILE_NAME: &str = "rules.json";

/// File format version. A release that supports only an older version must not modify the file.
const FORMAT_VERSION: u32 = 1;

/// The added rule sources by name, and the disabled rules.
#[derive(Default, Serialize, Deserialize)]
pub struct RuleStore {
    format: u32,
    pub sources: BTreeMap<String, RuleSource>,
    /// IDs of the disabled rules, including built-in ones.
    pub off: BTreeSet<String>,
    #[serde(skip)]
    path: PathBuf,
}

/// The rules fetched from one source.
#[derive(Clone, Serialize, Deserialize)]
pub struct RuleSource {
    /// A directory, an archive or a URL.
    pub from: String,
    /// The license for rules that do not specify one.
    pub license: String,
    /// File contents by path within the source.
    pub files: BTreeMap<String, String>,
}

impl RuleSource {
    pub fn read(from: &str, license: &str) -> Result<Self> {
        let files = source::read(from)?;
        Ok(Self { from: from.to_owned(), license: license.to_owned(), files })
    }

    /// Returns the name and text of each file, with the default license applied.
    pub fn texts(&self, name: &str) -> impl Iterator<Item = (String, String)> {
        let license = &self.license;
        self.files
            .iter()
            .map(move |(path, text)| (format!("{name}/{path}"), with_license(text, license)))
    }
}

/// Adds `license` to the rules in `text`, unless the file already specifies one.
fn with_license(text: &str, license: &str) -> String {
    if text.lines().any(|line| line.starts_with("license:")) {
        return text.to_owned();
    }
    let license = format!("license: {}\ntitle:", serde_json::Value::from(license));
    match text.strip_prefix("title:") {
        Some(rest) => license.clone() + &rest.replace("\ntitle:", &format!("\n{license}")),
        None => text.replace("\ntitle:", &format!("\n{license}")),
    }
}

impl RuleStore {
    /// Opens the store in `dir`, or in the default state directory. A missing file gives an empty
    /// store.
    pub fn open(dir: Option<PathBuf>) -> Result<Self> {
        let path = host::paths::state_dir(dir).join(FILE_NAME);
        let bytes = match std::fs::read(&path) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                return Ok(Self { format: FORMAT_VERSION, path, ..Self::default() });
            }
            read => read.with_context(|| path.display().to_string())?,
        };
        let stored: Self = serde_json::from_slice(&bytes).with_context(|| {
            format!("{} is corrupt: delete it and add the rules again", path.display())
        })?;
        if stored.format > FORMAT_VERSION {
            bail!("{} was written by a newer version of Watchfire", path.display());
        }
        Ok(Self { path, ..stored })
    }

    /// Merges `other` into this store. `other` wins where both have a source of the same name.
    pub fn merge(mut self, other: Self) -> Self {
        self.sources.extend(other.sources);
        self.off.extend(other.off);
        self
    }

    /// Writes the store atomically.
    pub fn save(&self) -> Result<()> {
        Ok(write(&self.path, &serde_json::to_vec(self)?, false)?)
    }

    /// Returns the name and text of every added rule file.
    pub fn files(&self) -> impl Iterator<Item = (String, String)> {
        self.sources.iter().flat_map(|(name, source)| source.texts(name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unlicensed_rules_inherit_source_license() {
        let text = "title: A\nid: 1\n---\nid: 2\ntitle: B\n";
        let expected =
            "license: \"DRL: 1\"\ntitle: A\nid: 1\n---\nid: 2\nlicense: \"DRL: 1\"\ntitle: B\n";
        assert_eq!(with_license(text, "DRL: 1"), expected);
    }
}
