//! Rules that were added, and which are off: one file of the state folder.

use super::source;
use anyhow::{Context, Result, bail};
use host::files::write;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// Name of the file.
const FILE: &str = "rules.json";

/// How the file is written; a program that knows no more than an older one must not change it.
const FORMAT: u32 = 1;

/// What was added, by name, and what is off.
#[derive(Default, Serialize, Deserialize)]
pub struct Shelf {
    format: u32,
    pub sources: BTreeMap<String, Source>,
    /// Ids of rules, shipped ones too.
    pub off: BTreeSet<String>,
    #[serde(skip)]
    path: PathBuf,
}

/// Rules from one place.
#[derive(Clone, Serialize, Deserialize)]
pub struct Source {
    /// A folder, an archive or an address.
    pub from: String,
    /// The licence of rules that name none.
    pub license: String,
    /// Texts by path within it.
    pub files: BTreeMap<String, String>,
}

impl Source {
    /// Reads a folder, an archive or an address.
    pub fn read(from: &str, license: &str) -> Result<Self> {
        let files = source::read(from)?;
        Ok(Self { from: from.to_owned(), license: license.to_owned(), files })
    }

    /// Its files as rules are loaded from them.
    pub fn texts(&self, name: &str) -> impl Iterator<Item = (String, String)> {
        let license = &self.license;
        self.files
            .iter()
            .map(move |(path, text)| (format!("{name}/{path}"), licensed(text, license)))
    }
}

/// Rules with the licence of their source, where they name none.
fn licensed(text: &str, license: &str) -> String {
    if text.lines().any(|line| line.starts_with("license:")) {
        return text.to_owned();
    }
    let license = format!("license: {}\ntitle:", serde_json::Value::from(license));
    match text.strip_prefix("title:") {
        Some(rest) => license.clone() + &rest.replace("\ntitle:", &format!("\n{license}")),
        None => text.replace("\ntitle:", &format!("\n{license}")),
    }
}

impl Shelf {
    /// That of a state folder, or of the usual one; empty where nothing was added yet.
    pub fn open(folder: Option<PathBuf>) -> Result<Self> {
        let path = host::paths::state_dir(folder).join(FILE);
        let read = match std::fs::read(&path) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            read => Some(read.with_context(|| path.display().to_string())?),
        };
        let Some(bytes) = read else {
            return Ok(Self { format: FORMAT, path, ..Self::default() });
        };
        let shelf: Self = serde_json::from_slice(&bytes).with_context(|| {
            format!("{} is damaged: remove it, and add rules anew", path.display())
        })?;
        if shelf.format > FORMAT {
            bail!("{} was written by a newer version of Watchfire", path.display());
        }
        Ok(Self { path, ..shelf })
    }

    /// With what was added to another one, which counts where both have something.
    pub fn and(mut self, other: Self) -> Self {
        self.sources.extend(other.sources);
        self.off.extend(other.off);
        self
    }

    /// Stores it, whole or not at all.
    pub fn save(&self) -> Result<()> {
        Ok(write(&self.path, &serde_json::to_vec(self)?, false)?)
    }

    /// All added rule files with their text.
    pub fn files(&self) -> impl Iterator<Item = (String, String)> {
        self.sources.iter().flat_map(|(name, source)| source.texts(name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_without_a_licence_get_that_of_their_source() {
        let text = "title: A\nid: 1\n---\nid: 2\ntitle: B\n";
        let want =
            "license: \"DRL: 1\"\ntitle: A\nid: 1\n---\nid: 2\nlicense: \"DRL: 1\"\ntitle: B\n";
        assert_eq!(licensed(text, "DRL: 1"), want);
    }
}
