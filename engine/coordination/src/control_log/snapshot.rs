//! The snapshot formats of the control log.
//!
//! A snapshot's first byte is its format. Serde skips the fields of `ControlLog` that format 4
//! lacks, so later formats append them in a tuple. Tuples add no bytes, however they are nested.
//! Each tenant has a control log nested in the default tenant's.

use super::clients::ReplyCache;
use super::second_factors::SecondFactors;
use super::tenants::{Tenant, TenantSettings};
use super::{
    Bundles, ClusterSettings, ControlLog, Nodes, Playbooks, Preferences, Privacy, RegionScopes,
    Revocations, Runs, Sites, Tenants, Workloads,
};
use domain::Text;
use domain::codec::{self, Retired};
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

// Each snapshot format appends one part to the previous one. Formats 1 to 3 are only read: 1 lacks
// barred names, 2 lacks exceptions, and 3 lacks users and documents.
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

/// The fields of format 1, in order. The numbers are the applied index and the epoch.
type LegacySnapshot =
    (u64, u64, Nodes, Workloads, Bundles, (Playbooks, ClusterSettings, Vec<Retired>, ReplyCache));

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
        Ok(match bytes.first().copied() {
            Some(format @ 1..FORMAT_BASE) => Self::decode_legacy(format, bytes)?,
            Some(FORMAT_BASE) => codec::decode(FORMAT_BASE, bytes)?,
            Some(FORMAT_WITH_SCOPES) => {
                let (log, reach) = codec::decode(FORMAT_WITH_SCOPES, bytes)?;
                Self { reach, ..log }
            }
            Some(FORMAT_WITH_RUNS) => {
                let (log, reach, runs) = codec::decode(FORMAT_WITH_RUNS, bytes)?;
                Self { reach, runs, ..log }
            }
            Some(FORMAT_WITH_LEVEL) => {
                let (log, reach, runs, level) = codec::decode(FORMAT_WITH_LEVEL, bytes)?;
                Self { reach, runs, level, ..log }
            }
            Some(FORMAT_WITH_SITES) => {
                let (log, reach, runs, level, sites) = codec::decode(FORMAT_WITH_SITES, bytes)?;
                Self { reach, runs, level, sites, ..log }
            }
            Some(FORMAT_WITH_PRIVACY) => {
                let (log, reach, runs, level, sites, privacy) =
                    codec::decode(FORMAT_WITH_PRIVACY, bytes)?;
                Self { reach, runs, level, sites, privacy, ..log }
            }
            Some(FORMAT_WITH_REVOCATIONS) => {
                let (log, reach, runs, level, sites, privacy, revocations) =
                    codec::decode(FORMAT_WITH_REVOCATIONS, bytes)?;
                Self { reach, runs, level, sites, privacy, revocations, ..log }
            }
            Some(FORMAT_WITH_PREFERENCES) => {
                let (log, reach, runs, level, sites, privacy, revocations, preferences) =
                    codec::decode(FORMAT_WITH_PREFERENCES, bytes)?;
                Self { reach, runs, level, sites, privacy, revocations, preferences, ..log }
            }
            // The codec rejects an unknown format here.
            _ => {
                let (
                    log,
                    reach,
                    runs,
                    level,
                    sites,
                    privacy,
                    revocations,
                    preferences,
                    second_factors,
                ) = codec::decode(FORMAT_WITH_SECOND_FACTORS, bytes)?;
                Self {
                    reach,
                    runs,
                    level,
                    sites,
                    privacy,
                    revocations,
                    preferences,
                    second_factors,
                    ..log
                }
            }
        })
    }

    /// Decodes formats 1 to 3.
    fn decode_legacy(format: u8, bytes: &[u8]) -> Result<Self, Error> {
        let mut log = Self::default();
        let first: LegacySnapshot;
        match format {
            1 => first = codec::decode(format, bytes)?,
            2 => (first, log.barred) = codec::decode(format, bytes)?,
            _ => (first, log.barred, log.exceptions) = codec::decode(format, bytes)?,
        }

        let rest;
        (log.applied, log.epoch, log.nodes, log.workloads, log.bundles, rest) = first;
        (log.playbooks, log.settings, log.retired, log.clients) = rest;
        Ok(log)
    }

    /// Returns the BLAKE3 hash of the state, which is equal on nodes that applied the same entries.
    pub fn digest(&self) -> Result<[u8; 32], Error> {
        Ok(*blake3::hash(&self.encode_snapshot()?).as_bytes())
    }
}
