//! The snapshot formats of the control log.
//!
//! A snapshot's first byte is its format. Serde skips the fields of `ControlLog` that format 4
//! lacks, so later formats append them in a tuple. Tuples add no bytes, however they are nested.
//! Each tenant has a control log nested in the default tenant's.

use super::clients::ReplyCache;
use super::second_factors::SecondFactors;
use super::tenants::{Tenant, TenantSettings};
use super::{ControlLog, Preferences, Privacy, RegionScopes, Revocations, Runs, Sites, Tenants};
use domain::Text;
use domain::codec;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

// Each snapshot format appends one part to the previous one. Formats 1 to 3 are only read.
const FORMAT_WITH_BARRED: u8 = 2;
const FORMAT_WITH_EXCEPTIONS: u8 = 3;
pub(super) const FORMAT_BASE: u8 = 4;
pub(super) const FORMAT_WITH_SCOPES: u8 = 5;
pub(super) const FORMAT_WITH_RUNS: u8 = 6;
pub(super) const FORMAT_WITH_LEVEL: u8 = 7;
pub(super) const FORMAT_WITH_SITES: u8 = 8;
pub(super) const FORMAT_WITH_PRIVACY: u8 = 9;
pub(super) const FORMAT_WITH_REVOCATIONS: u8 = 11;
pub(super) const FORMAT_WITH_PREFERENCES: u8 = 12;
pub(super) const FORMAT_WITH_SECOND_FACTORS: u8 = 13;

/// A [`TenantIndex`], then the snapshots that it lists. The codec's limit applies to each of them.
const FORMAT_WITH_TENANTS: u8 = 10;

/// The table of contents of a snapshot with tenants.
#[derive(Serialize, Deserialize)]
struct TenantIndex {
    /// The length of the default tenant's snapshot, which comes first.
    default_length: u64,
    tenants: Vec<TenantEntry>,
    removed: BTreeSet<Text>,
}

#[derive(Serialize, Deserialize)]
struct TenantEntry {
    name: Text,
    settings: TenantSettings,
    /// The length of the tenant's snapshot.
    length: u64,
}

/// A failure to encode or decode a snapshot.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("invalid control log snapshot: {0}")]
    Codec(#[from] codec::Error),
}

impl ControlLog {
    /// Encodes a snapshot. The limits ensure that it fits.
    pub fn encode(&self) -> Result<Vec<u8>, Error> {
        if is_live(Mutant::SnapshotForgetsReplies) {
            let without = Self { clients: ReplyCache::default(), ..self.clone() };
            return without.encode_snapshot();
        }
        if is_live(Mutant::SnapshotForgetsIndex) {
            let earlier = Self { applied: self.applied.saturating_sub(1), ..self.clone() };
            return earlier.encode_snapshot();
        }
        self.encode_snapshot()
    }

    fn encode_snapshot(&self) -> Result<Vec<u8>, Error> {
        let mut parts = self.encode_own()?;
        if self.tenants == Tenants::default() {
            return Ok(parts);
        }

        let mut index = TenantIndex {
            default_length: parts.len() as u64,
            tenants: Vec::new(),
            removed: self.tenants.removed.clone(),
        };
        for (name, Tenant { settings, log }) in &self.tenants.all {
            let snapshot = log.encode_own()?;
            index.tenants.push(TenantEntry {
                name: name.clone(),
                settings: settings.clone(),
                length: snapshot.len() as u64,
            });
            parts.extend(snapshot);
        }

        let mut snapshot = vec![FORMAT_WITH_TENANTS];
        codec::append(&index, &mut snapshot)?;
        snapshot.extend(parts);
        Ok(snapshot)
    }

    /// Encodes the log without its tenants, in the oldest writable format that can hold it. The
    /// previous release does the same, and its [digest](Self::digest) must be equal.
    fn encode_own(&self) -> Result<Vec<u8>, Error> {
        Ok(if self.second_factors != SecondFactors::default() {
            let parts = (self, &self.reach, &self.runs, self.level, &self.sites, &self.privacy);
            let later = (&self.revocations, &self.preferences, &self.second_factors);
            codec::encode(FORMAT_WITH_SECOND_FACTORS, &(parts, later))?
        } else if self.preferences != Preferences::default() {
            let parts = (self, &self.reach, &self.runs, self.level, &self.sites, &self.privacy);
            codec::encode(FORMAT_WITH_PREFERENCES, &(parts, &self.revocations, &self.preferences))?
        } else if self.revocations != Revocations::default() {
            let parts = (self, &self.reach, &self.runs, self.level, &self.sites, &self.privacy);
            codec::encode(FORMAT_WITH_REVOCATIONS, &(parts, &self.revocations))?
        } else if self.privacy != Privacy::default() {
            let parts = (self, &self.reach, &self.runs, self.level, &self.sites, &self.privacy);
            codec::encode(FORMAT_WITH_PRIVACY, &parts)?
        } else if self.sites != Sites::default() {
            let parts = (self, &self.reach, &self.runs, self.level, &self.sites);
            codec::encode(FORMAT_WITH_SITES, &parts)?
        } else if self.level.is_some() {
            codec::encode(FORMAT_WITH_LEVEL, &(self, &self.reach, &self.runs, self.level))?
        } else if self.runs != Runs::default() {
            codec::encode(FORMAT_WITH_RUNS, &(self, &self.reach, &self.runs))?
        } else if self.reach != RegionScopes::default() {
            codec::encode(FORMAT_WITH_SCOPES, &(self, &self.reach))?
        } else {
            codec::encode(FORMAT_BASE, self)?
        })
    }

    /// Decodes a snapshot in the current or any older format.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let Some(mut rest) = bytes.strip_prefix(&[FORMAT_WITH_TENANTS]) else {
            return Self::decode_own(bytes);
        };
        let index: TenantIndex = codec::take(&mut rest)?;
        let mut decode_next = |length: u64| {
            // A truncated part is passed on as empty, which fails to decode.
            let part = rest.split_off(..length as usize).unwrap_or(&[]);
            Self::decode_own(part)
        };

        let mut log = decode_next(index.default_length)?;
        log.tenants.removed = index.removed;
        for TenantEntry { name, settings, length } in index.tenants {
            log.tenants.all.insert(name, Tenant { settings, log: decode_next(length)? });
        }

        if rest.is_empty() { Ok(log) } else { Err(codec::Error::Trailing(rest.len()).into()) }
    }

    fn decode_own(bytes: &[u8]) -> Result<Self, Error> {
        // The codec rejects a format that is unknown.
        let is_known = |format: &u8| (1..=FORMAT_WITH_SECOND_FACTORS).contains(format);
        let format = bytes.first().copied().filter(is_known).unwrap_or(FORMAT_WITH_SECOND_FACTORS);

        let mut parts = codec::Parts::new(format, bytes)?;
        let mut log = Self::default();
        (log.applied, log.epoch, log.nodes, log.workloads, log.bundles) = parts.since(1)?;
        (log.playbooks, log.settings, log.retired, log.clients) = parts.since(1)?;
        log.barred = parts.since(FORMAT_WITH_BARRED)?;
        log.exceptions = parts.since(FORMAT_WITH_EXCEPTIONS)?;
        (log.access, log.audit, log.documents) = parts.since(FORMAT_BASE)?;
        log.reach = parts.since(FORMAT_WITH_SCOPES)?;
        log.runs = parts.since(FORMAT_WITH_RUNS)?;
        log.level = parts.since(FORMAT_WITH_LEVEL)?;
        log.sites = parts.since(FORMAT_WITH_SITES)?;
        log.privacy = parts.since(FORMAT_WITH_PRIVACY)?;
        log.revocations = parts.since(FORMAT_WITH_REVOCATIONS)?;
        log.preferences = parts.since(FORMAT_WITH_PREFERENCES)?;
        log.second_factors = parts.since(FORMAT_WITH_SECOND_FACTORS)?;
        parts.finish()?;
        Ok(log)
    }

    /// Returns the BLAKE3 hash of the state, which is equal on nodes that applied the same entries.
    pub fn digest(&self) -> Result<[u8; 32], Error> {
        Ok(*blake3::hash(&self.encode_snapshot()?).as_bytes())
    }
}
