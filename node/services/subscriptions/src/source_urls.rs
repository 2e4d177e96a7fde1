//! Keeps the URLs of `rules add` and `packs add` from those who may only read.
//!
//! Every user can download a cluster's lists of rules and packs, and a URL may have a token. Those
//! lists therefore have only redacted URLs. The whole ones are in a private document, which
//! operators can read if they may update the rules.

use host::address::{is_redacted, redact_url};
use notify::config::describe_parse_error;
use packs::installed::Installed;
use pipeline::adapters::documents::{PACKS, RULES};
use rulebook::RuleStore;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const FORMAT: u32 = 1;

/// The reason why the private document cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{0}")]
    Malformed(String),
    #[error("the URLs of rules and packs were stored by a newer release")]
    NewerFormat,
}

/// A document whose entries each have a location.
pub enum SourceList {
    Rules(RuleStore),
    Packs(Installed),
}

impl SourceList {
    /// Returns `None` for another document, and for a malformed one, which nodes refuse.
    pub fn parse(document: &str, text: &[u8]) -> Option<Self> {
        match document {
            RULES => RuleStore::from_json(text).ok().map(Self::Rules),
            PACKS => Installed::from_json(text).ok().map(Self::Packs),
            _ => None,
        }
    }

    const fn document(&self) -> &'static str {
        match self {
            Self::Rules(_) => RULES,
            Self::Packs(_) => PACKS,
        }
    }

    fn contains(&self, name: &str) -> bool {
        match self {
            Self::Rules(store) => store.sources.contains_key(name),
            Self::Packs(installed) => installed.packs.contains_key(name),
        }
    }

    /// Redacts the URLs, and returns the whole ones by the name of their entry.
    pub fn take_urls(&mut self) -> BTreeMap<String, String> {
        let locations: Vec<(&String, &mut String)> = match self {
            Self::Rules(store) => {
                store.sources.iter_mut().map(|(name, source)| (name, &mut source.from)).collect()
            }
            Self::Packs(installed) => {
                let packs = installed.packs.iter_mut();
                packs.map(|(name, pack)| (name, pack.origin.location_mut())).collect()
            }
        };

        let mut urls = BTreeMap::new();
        for (name, location) in locations {
            let redacted = redact_url(location);
            if redacted != *location {
                urls.insert(name.clone(), std::mem::replace(location, redacted));
            }
        }
        urls
    }

    pub fn into_json(self) -> Vec<u8> {
        match self {
            Self::Rules(store) => store.into_json(),
            Self::Packs(installed) => installed.to_json(),
        }
    }
}

/// The content of the private document.
#[derive(Default, Serialize, Deserialize)]
pub struct SourceUrls {
    format: u32,
    /// A random salt, which prevents guessing the URLs from the document's hash.
    salt: String,
    /// By the name of a list's document, and then of its entry.
    urls: BTreeMap<String, BTreeMap<String, String>>,
}

impl SourceUrls {
    pub fn from_json(json: &[u8]) -> Result<Self, Error> {
        let stored: Self = serde_json::from_slice(json)
            .map_err(|error| Error::Malformed(describe_parse_error(&error)))?;
        if stored.format > FORMAT { Err(Error::NewerFormat) } else { Ok(stored) }
    }

    pub fn into_json(self) -> Vec<u8> {
        let salted = Self { format: FORMAT, salt: host::entropy::secret(), urls: self.urls };
        // Maps with string keys always serialize.
        serde_json::to_vec(&salted).unwrap_or_default()
    }

    /// Adds the URLs that were taken from `list`.
    pub fn extend(&mut self, list: &SourceList, urls: BTreeMap<String, String>) {
        self.urls.entry(list.document().to_owned()).or_default().extend(urls);
    }

    /// Forgets the URLs of entries that `list` no longer has, and returns whether there were any.
    pub fn prune(&mut self, list: &SourceList) -> bool {
        let Some(urls) = self.urls.get_mut(list.document()) else { return false };
        let before = urls.len();
        urls.retain(|name, _| list.contains(name));
        urls.len() < before
    }

    /// Returns the whole location of the entry `name` in `document`, which lists it with
    /// `location`. That of a subscription is not known here.
    pub fn resolve<'a>(&'a self, document: &str, name: &str, location: &'a str) -> Option<&'a str> {
        if !is_redacted(location) {
            return Some(location);
        }
        let url = self.urls.get(document)?.get(name)?;
        (redact_url(url) == location).then_some(url.as_str())
    }
}
