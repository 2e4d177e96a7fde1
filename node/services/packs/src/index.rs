//! A static index: a directory, local or on a web server, with packs and `index.json`.
//!
//! The index is not signed. Whoever controls it can withhold an update, but the pack's own name,
//! version and signer decide whether it is installed.

use crate::archive::{Manifest, Pack};
use crate::error::{Error, Result};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

pub const FILE: &str = "index.json";
const FORMAT_VERSION: u32 = 1;

/// The latest version of each pack, sorted by name.
#[derive(Serialize, Deserialize, SmartDefault)]
pub struct Index {
    #[default(FORMAT_VERSION)]
    format: u32,
    pub packs: Vec<Manifest>,
}

/// Returns the location of a file in an index, which users may also name by its `index.json`. The
/// query of a URL applies to all files.
pub fn join(index: &str, file: &str) -> String {
    let query_start = index.find('?').filter(|_| index.contains("://"));
    let (index, query) = index.split_at(query_start.unwrap_or(index.len()));
    match index.strip_suffix(FILE) {
        Some(dir) => format!("{dir}{file}{query}"),
        None => format!("{}/{file}{query}", index.trim_end_matches('/')),
    }
}

/// Fails unless the pack that was downloaded is the `listed` one.
pub fn check_listed(listed: &Manifest, pack: Pack) -> Result<Pack> {
    if (&pack.manifest.name, &pack.manifest.version) != (&listed.name, &listed.version) {
        let listed = Box::new(listed.clone());
        return Err(Error::NotAsListed { listed, found: Box::new(pack.manifest) });
    }
    Ok(pack)
}

impl Index {
    pub fn parse(json: &[u8]) -> Result<Self> {
        let index: Self = serde_json::from_slice(json).map_err(Error::InvalidIndex)?;
        if index.format > FORMAT_VERSION { Err(Error::NewerIndex) } else { Ok(index) }
    }

    /// Returns the latest version of the pack with this name.
    pub fn latest(&self, name: &str) -> Result<&Manifest> {
        let listed = self.packs.iter().filter(|entry| entry.name.to_string() == name);
        listed.max_by_key(|entry| &entry.version).ok_or_else(|| Error::NotListed(name.to_owned()))
    }

    /// Lists a pack, unless a later version is listed.
    pub fn insert(&mut self, manifest: &Manifest) {
        let Manifest { name, version, .. } = manifest;
        // Only a later version of this pack survives, and the search below then finds its name.
        self.packs.retain(|entry| entry.name != *name || entry.version > *version);
        if let Err(at) = self.packs.binary_search_by_key(&name, |entry| &entry.name) {
            self.packs.insert(at, manifest.clone());
        }
    }
}
