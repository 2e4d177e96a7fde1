//! The record of the installed packs, and the changes that installing one makes.
//!
//! A pack becomes an ordinary rule source and ordinary parsers. These are separate files, so the
//! pack is recorded first and forgotten last: repeating an interrupted change completes it.

use crate::archive::{Manifest, Pack};
use crate::content;
use crate::error::{Error, Result};
use pipeline::adapters::parsers::ParserStore;
use rulebook::RuleStore;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::{BTreeMap, BTreeSet};
use vault::signing::PublicKey;

const FORMAT_VERSION: u32 = 1;

/// The location from which a pack is updated.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    File(String),
    Index(String),
}

impl Origin {
    /// Returns the path or URL, which is redacted in a cluster.
    pub fn location(&self) -> &str {
        let (Self::File(location) | Self::Index(location)) = self;
        location
    }

    pub const fn location_mut(&mut self) -> &mut String {
        let (Self::File(location) | Self::Index(location)) = self;
        location
    }
}

/// The record of one installed pack.
#[derive(Serialize, Deserialize)]
pub struct InstalledPack {
    #[serde(flatten)]
    pub manifest: Manifest,
    pub signer: String,
    pub origin: Origin,
    /// The hashes of the parsers that any of its versions has added. A parser that a user has
    /// replaced since then has another hash, and is no longer the pack's.
    parsers: BTreeSet<String>,
}

impl InstalledPack {
    /// Fails if `pack` is older than this one, or is another pack.
    pub fn check_update(&self, pack: &Pack) -> Result<()> {
        if pack.manifest.name == self.manifest.name
            && pack.manifest.version >= self.manifest.version
        {
            return Ok(());
        }
        let installed = Box::new(self.manifest.clone());
        Err(Error::NotAnUpdate { installed, found: Box::new(pack.manifest.clone()) })
    }

    pub fn remove_parsers(&self, store: &mut ParserStore) {
        store.parsers.retain(|_, yaml| !self.parsers.contains(&parser_hash(yaml)));
    }
}

fn parser_hash(yaml: &str) -> String {
    blake3::hash(yaml.as_bytes()).to_string()
}

/// The content of `packs.json`.
#[derive(Serialize, Deserialize, SmartDefault)]
pub struct Installed {
    #[default(FORMAT_VERSION)]
    format: u32,
    pub packs: BTreeMap<String, InstalledPack>,
}

impl Installed {
    pub fn from_json(json: &[u8]) -> Result<Self> {
        let installed: Self = serde_json::from_slice(json).map_err(Error::Corrupt)?;
        if installed.format > FORMAT_VERSION { Err(Error::NewerFormat) } else { Ok(installed) }
    }

    pub fn to_json(&self) -> Vec<u8> {
        // Maps with string keys always serialize.
        serde_json::to_vec(self).unwrap_or_default()
    }

    pub fn get(&self, name: &str) -> Result<&InstalledPack> {
        self.packs.get(name).ok_or_else(|| Error::NotInstalled(name.to_owned()))
    }
}

/// Returns the name of the source that holds a pack's rules.
pub fn rule_source(name: &str) -> String {
    format!("pack:{name}")
}

/// Everything that an installation changes, in the order in which it must be stored.
pub struct Content {
    pub installed: Installed,
    pub parsers: ParserStore,
    pub rules: RuleStore,
}

impl Content {
    /// Checks the signer, runs the tests and adds the pack. Returns a report. Without a `trusted`
    /// key, only the signer of the installed version is trusted. After an error, the content must
    /// not be stored.
    pub fn install(
        &mut self,
        pack: &Pack,
        origin: Origin,
        trusted: Option<PublicKey>,
    ) -> Result<String> {
        let name = pack.manifest.name.to_string();
        let signer = pack.signer().to_string();
        let old = self.installed.packs.remove(&name);
        match trusted.map(|key| key.to_string()).or_else(|| Some(old.as_ref()?.signer.clone())) {
            None => return Err(Error::UnknownSigner(signer)),
            Some(trusted) if trusted != signer => {
                return Err(Error::WrongSigner { signer, trusted });
            }
            Some(_) => {}
        }

        if let Some(old) = &old {
            old.remove_parsers(&mut self.parsers);
        }
        let summary = content::test(pack, &self.parsers)?;

        let own = content::parsers(pack)?;
        let manifest = pack.manifest.clone();
        let mut report = match old.as_ref().map(|old| &old.manifest.version) {
            None => format!("added {manifest}: {summary}"),
            Some(version) if *version == manifest.version => {
                format!("{manifest} is installed: {summary}")
            }
            Some(version) => {
                format!("replaced {name} {version} with {}: {summary}", manifest.version)
            }
        };
        for (name, _) in built_in::parsers().iter().filter(|(name, _)| own.contains_key(*name)) {
            report += &format!("\n  its parser {name} replaces the built-in one");
        }

        let mut hashes = old.map(|old| old.parsers).unwrap_or_default();
        hashes.extend(own.values().map(|yaml| parser_hash(yaml)));
        let record = InstalledPack { manifest, signer, origin, parsers: hashes };
        self.installed.packs.insert(name.clone(), record);
        self.parsers.parsers.extend(own);

        let source = content::rules(pack);
        if source.files.is_empty() {
            self.rules.remove_source(&rule_source(&name));
        } else {
            self.rules.sources.insert(rule_source(&name), source);
        }
        Ok(report)
    }
}
