//! Persists the added, edited and disabled rules in one file of the state directory. A cluster
//! distributes the same file as a document.

use super::documents::apply_edits;
use super::published::download_name;
use host::address::{is_redacted, url_host};
use host::files::{self, Error};
use pipeline::adapters::documents::RULES;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// File format version. A release that supports only an older version must not modify the file.
const FORMAT_VERSION: u32 = 2;

/// Precedes the location in the license of a source that was added without one.
const STATED_BY: &str = "as stated by ";

/// The reason why the stored rules cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum RuleStoreError {
    #[error("the file is corrupt: delete it and add the rules again: {0}")]
    Corrupt(serde_json::Error),
    #[error("the file was written by a newer version of Watchfire")]
    NewerFormat,
}

/// The added rule sources by name, and the edited and disabled rules.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct RuleStore {
    format: u32,
    pub sources: BTreeMap<String, RuleSource>,
    /// IDs of the disabled rules, including built-in ones.
    pub off: BTreeSet<String>,
    /// The YAML that overrides a built-in or added rule, by rule ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub edits: BTreeMap<String, String>,
    #[serde(skip)]
    path: PathBuf,
}

/// The rules fetched from one source.
#[derive(Clone, Serialize, Deserialize)]
pub struct RuleSource {
    /// A directory, an archive or a URL, which is redacted in a cluster. It is empty for a rule
    /// that was added through the API.
    pub from: String,
    /// The license for rules that do not specify one.
    pub license: String,
    /// File contents by path within the source.
    pub files: BTreeMap<String, String>,
    /// Whether a subscription downloaded the rules, in which case a policy does not manage them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_subscribed: bool,
}

/// One rule of a source.
pub struct RuleText<'t> {
    pub title: String,
    pub yaml: &'t str,
}

/// The title and text of each rule, keyed by ID or, failing that, by title.
pub type RuleTexts<'t> = BTreeMap<String, RuleText<'t>>;

impl RuleSource {
    pub fn new(from: String, license: String, files: BTreeMap<String, String>) -> Self {
        Self { from, license, files, is_subscribed: false }
    }

    /// Returns the license of a source that is added without one. Findings quote it, so it has only
    /// the host of a URL.
    pub fn default_license(location: &str) -> String {
        let publisher = if location.contains("://") { url_host(location) } else { location.into() };
        format!("{STATED_BY}{publisher}")
    }

    /// Returns the name of a source that is added without one: that of its directory or file.
    pub fn default_name(location: &str) -> Option<String> {
        let file = if location.contains("://") { download_name(location) } else { location };
        let last = file.trim_end_matches('/').rsplit('/').next()?;
        let stem = Path::new(last).file_stem()?.to_str()?;
        (!matches!(stem, "" | "." | "..")).then(|| stem.to_owned())
    }

    /// Returns the part of the source's URL after the last slash, unless it is redacted.
    fn url_tail(&self) -> Option<&str> {
        let is_url = self.from.contains("://") && !is_redacted(&self.from);
        self.from.rsplit('/').next().filter(|_| is_url)
    }

    /// Removes the source's URL from its license and from the name of its file.
    fn unquote_url(&mut self) {
        if let Some(location) = self.license.strip_prefix(STATED_BY)
            && location.starts_with("https://")
        {
            self.license = Self::default_license(location);
        }

        if let Some(tail) = self.url_tail().map(str::to_owned)
            && let Some(text) = self.files.remove(&tail)
        {
            self.files.insert(download_name(&self.from).to_owned(), text);
        }
    }

    /// Splits the files into YAML documents, and reads the `title:` and `id:` lines of each.
    pub fn rule_texts(&self) -> RuleTexts<'_> {
        let documents = self.files.values().flat_map(|text| text.split("\n---"));
        let value = |document: &str, name: &str| {
            let line = document.lines().find_map(|line| line.strip_prefix(name))?;
            Some(line.trim().trim_matches(['\'', '"']).to_owned())
        };
        documents
            .filter_map(|document| {
                let title = value(document, "title:")?;
                let key = value(document, "id:").unwrap_or_else(|| title.clone());
                Some((key, RuleText { title, yaml: document }))
            })
            .collect()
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

    // Each rule has one `title:` at the start of a line, and the license goes before that. It is
    // quoted as a JSON string, which is valid YAML.
    let license = format!("license: {}\ntitle:", serde_json::Value::from(license));
    match text.strip_prefix("title:") {
        Some(rest) => license.clone() + &rest.replace("\ntitle:", &format!("\n{license}")),
        None => text.replace("\ntitle:", &format!("\n{license}")),
    }
}

impl RuleStore {
    /// Opens the store in `dir`, or in the default state directory. A missing file gives an empty
    /// store.
    pub fn open(dir: Option<PathBuf>) -> Result<Self, Error> {
        let path = host::paths::state_dir(dir).join(RULES);
        let stored = match files::read(&path) {
            Err(Error::Io { error, .. }) if error.kind() == ErrorKind::NotFound => {
                Ok(Self::default())
            }
            text => Self::from_json(text?.as_bytes()),
        };
        match stored {
            Ok(stored) => Ok(Self { path, ..stored }),
            Err(error) => Err(Error::Content { path, reason: error.to_string() }),
        }
    }

    pub fn from_json(json: &[u8]) -> Result<Self, RuleStoreError> {
        let mut stored: Self = serde_json::from_slice(json).map_err(RuleStoreError::Corrupt)?;
        if stored.format > FORMAT_VERSION {
            return Err(RuleStoreError::NewerFormat);
        }
        stored.unquote_urls();
        Ok(stored)
    }

    /// Removes the sources' URLs from all that viewers and findings show.
    fn unquote_urls(&mut self) {
        let mut misnamed = Vec::new();
        for (name, source) in &mut self.sources {
            source.unquote_url();
            let is_from_url = source.url_tail().is_some_and(|tail| tail.starts_with(name.as_str()));
            if is_from_url && name.contains(['?', '=']) {
                misnamed.push(name.clone());
            }
        }

        for name in misnamed {
            let Some(source) = self.sources.remove(&name) else { continue };
            let mut new_name = RuleSource::default_name(&source.from).unwrap_or_default();
            while self.sources.contains_key(&new_name) {
                new_name.push('_');
            }
            self.sources.insert(new_name, source);
        }
    }

    pub fn into_json(mut self) -> Vec<u8> {
        self.format = FORMAT_VERSION;
        // Maps with string keys always serialize.
        serde_json::to_vec(&self).unwrap_or_default()
    }

    /// Merges `other` into this store. `other` wins where both have a source of the same name.
    pub fn merge(mut self, other: Self) -> Self {
        self.sources.extend(other.sources);
        self.off.extend(other.off);
        self.edits.extend(other.edits);
        self
    }

    /// Removes a source together with the edits of its rules, and returns whether it existed.
    pub fn remove_source(&mut self, name: &str) -> bool {
        let Some(removed) = self.sources.remove(name) else { return false };
        let own = removed.rule_texts();
        // An edit stays if a built-in rule or another source's rule has the same ID.
        let is_elsewhere = |id: &str| {
            built_in::rules().iter().any(|(_, text)| text.contains(&format!("\nid: {id}\n")))
                || self.sources.values().any(|source| source.rule_texts().contains_key(id))
        };
        self.edits.retain(|id, _| !own.contains_key(id) || is_elsewhere(id));
        true
    }

    /// Writes the store atomically, and only for its owner, because a URL may have a token.
    pub fn save(&self) -> Result<(), Error> {
        host::sealed::write(&self.path, &self.clone().into_json(), host::sealed::Content::Data)
    }

    /// Returns the name and text of every added rule file, with its edits.
    pub fn files(&self) -> impl Iterator<Item = (String, String)> {
        let files = self.sources.iter().flat_map(|(name, source)| source.texts(name));
        files.map(|(name, text)| (name, apply_edits(&text, &self.edits).unwrap_or(text)))
    }

    /// Returns the approximate memory of the added and edited rules, without compiling them.
    pub fn estimated_size(&self) -> usize {
        let added = self.sources.values().flat_map(|source| source.files.values());
        rules::estimated_size(added.chain(self.edits.values()).map(String::as_str))
    }

    /// Returns the name and text of every built-in file that has an edited rule.
    pub fn edited_pack(&self) -> Vec<(String, String)> {
        let edit =
            |&(name, text): &(&str, &str)| Some((name.into(), apply_edits(text, &self.edits)?));
        built_in::rules().iter().filter_map(edit).collect()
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
