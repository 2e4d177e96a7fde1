//! Persists the added parsers in one file of the state directory. A cluster distributes the same
//! file as a document.

pub use coordination::control_log::PARSERS_DOCUMENT as PARSERS;
use host::files::{self, Error};
use host::sealed::{self, Content};
use parsers::{Parser, Parsers};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;

const FORMAT_VERSION: u32 = 1;

/// The maximum number of added parsers. A record that none recognizes may be offered to each.
pub const MAX_ADDED_PARSERS: usize = 200;

/// The most memory for all added parsers.
const MAX_TOTAL_BYTES: usize = 1 << 30;

/// The reason why the stored parsers cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ParserStoreError {
    #[error("the file is corrupt: delete it and add the parsers again: {0}")]
    Corrupt(serde_json::Error),
    #[error("the file was written by a newer version of Watchfire")]
    NewerFormat,
    #[error("at most {MAX_ADDED_PARSERS} parsers can be added")]
    TooMany,
    #[error("the added parsers would take over {limit_mib} MiB; remove some")]
    TooLarge { limit_mib: usize },
    #[error("parser {name}: {reason}")]
    Invalid { name: String, reason: String },
}

/// The added parsers.
#[derive(Clone, Debug, Serialize, Deserialize, SmartDefault)]
pub struct ParserStore {
    #[default(FORMAT_VERSION)]
    format: u32,
    /// The YAML of each parser, by name.
    pub parsers: BTreeMap<String, String>,
}

impl ParserStore {
    /// Opens the store in a state directory. A missing file gives an empty store.
    pub fn open(dir: &Path) -> Result<Self, Error> {
        let path = dir.join(PARSERS);
        match files::read(&path) {
            Err(Error::Io { error, .. }) if error.kind() == ErrorKind::NotFound => {
                Ok(Self::default())
            }
            text => Self::from_json(text?.as_bytes())
                .map_err(|error| Error::Content { path, reason: error.to_string() }),
        }
    }

    pub fn from_json(json: &[u8]) -> Result<Self, ParserStoreError> {
        let stored: Self = serde_json::from_slice(json).map_err(ParserStoreError::Corrupt)?;
        if stored.format > FORMAT_VERSION {
            return Err(ParserStoreError::NewerFormat);
        }
        Ok(stored)
    }

    /// Writes the store atomically. An empty store has no file.
    pub fn save(&self, dir: &Path) -> Result<(), Error> {
        let path = dir.join(PARSERS);
        if self.parsers.is_empty() {
            return std::fs::remove_file(&path).map_err(files::io_error(&path));
        }
        sealed::write(&path, &self.to_json(), Content::Data)
    }

    pub fn to_json(&self) -> Vec<u8> {
        // Maps with string keys always serialize.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Returns the approximate memory of the valid parsers, without compiling them.
    pub fn estimated_size(&self) -> usize {
        let parsers = self.parsers.values().take(MAX_ADDED_PARSERS);
        parsers.filter_map(|yaml| Parser::estimated_size(yaml).ok()).sum()
    }

    /// Returns the built-in parsers together with these.
    pub fn compile(&self) -> Result<Parsers, ParserStoreError> {
        if self.parsers.len() > MAX_ADDED_PARSERS {
            return Err(ParserStoreError::TooMany);
        }
        if self.estimated_size() > MAX_TOTAL_BYTES {
            return Err(ParserStoreError::TooLarge { limit_mib: MAX_TOTAL_BYTES >> 20 });
        }

        let compile = |(name, yaml): (&String, &String)| {
            Parser::from_yaml(yaml).map_err(|error| ParserStoreError::Invalid {
                name: name.clone(),
                reason: error.to_string(),
            })
        };
        self.parsers.iter().map(compile).collect::<Result<_, _>>().map(Parsers::new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parsers_within_their_own_budgets_are_refused_together() {
        let patterns = [r"'(?P<user>\w{100})'"; 10].join(", ");
        let yaml = format!(
            "name: a\nlogsource: {{product: a, service: a}}\nreader: regex\npatterns: [{patterns}]"
        );
        let parsers = (0..30).map(|number| (number.to_string(), yaml.clone())).collect();

        let refusal = ParserStore { parsers, ..ParserStore::default() }.compile().err().unwrap();

        assert!(refusal.to_string().contains("the added parsers would take over"), "{refusal}");
    }
}
