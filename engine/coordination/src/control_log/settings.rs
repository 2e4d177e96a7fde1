//! Cluster flags, including the garbage collection floor.

use super::limits::{MAX_FLAG_BYTES, MAX_FLAGS};
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, check_name, check_size,
};
use domain::codec::Retired;
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The flag that lists the organization's public networks.
pub const INTERNAL_NETWORKS_FLAG: &str = "internal-networks";
/// The flag that chooses the severity of background incidents.
pub const BACKGROUND_SEVERITY_FLAG: &str = "background-severity";
/// The flag that sets the quiet period after which background closes by itself.
pub const BACKGROUND_QUIET_FLAG: &str = "background-quiet";
/// The flag that holds the retention periods of the cluster's policy.
pub const RETENTION_FLAG: &str = "policy.retention";
/// The flag that lists the senders whose records are analyzed first.
pub const HIGH_PRIORITY_FLAG: &str = "high-priority";
/// The prefix of the flags that hold the regions' directives. It leaves 57 bytes of a flag name for
/// the region; the control log rejects longer ones.
pub const REGION_FLAG_PREFIX: &str = "region:";
/// The prefix of the flags that let sites move to less loaded regions.
pub(super) const OVERFLOW_FLAG_PREFIX: &str = "site.overflow.";
/// The prefix of the flags that pause and replay notification channels.
pub const CHANNEL_FLAG_PREFIX: &str = "notify.";

/// The name prefix of automatic promotion flags.
pub(crate) const AUTO_FLAG_PREFIX: &str = "bundle.auto.";

/// The name prefix of the flags that control online learning and record its status.
pub const LEARNING_FLAG_PREFIX: &str = "learning.";

/// The prefix of the flags that control encryption at rest.
pub(super) const VAULT_FLAG_PREFIX: &str = "vault.";

/// The prefix of the flags that hold the signatures of bundles and their trusted signers.
const SIGNING_FLAG_PREFIX: &str = "signing.";

/// Returns the flag that lets a site overflow. It names the site by its workload, because tenants
/// get a copy and must not learn the names of each other's sites.
pub(crate) fn overflow_flag(workload: u32) -> String {
    format!("{OVERFLOW_FLAG_PREFIX}{workload}")
}

/// Returns whether a flag belongs to encryption at rest or to bundle signatures.
pub fn is_key_flag(name: &str) -> bool {
    name.starts_with(VAULT_FLAG_PREFIX) || name.starts_with(SIGNING_FLAG_PREFIX)
}

/// Returns the flag that holds a bundle's signature until the bundle is retired.
pub fn signature_flag(hash: &[u8; 32]) -> Text {
    // Half of the hash keeps the name within the 64 bytes that a flag's name may have.
    let hex = blake3::Hash::from(*hash).to_hex();
    format!("{SIGNING_FLAG_PREFIX}bundle.{:.32}", hex.as_str()).into()
}

/// The document with the added parsers.
pub const PARSERS_DOCUMENT: &str = "parsers.json";

/// The directory of the documents that configure collectors.
pub const COLLECTOR_PREFIX: &str = "collectors/";

/// The directory of the documents that configure subscriptions.
pub const SUBSCRIPTION_PREFIX: &str = "subscriptions/";

/// The document that lists the installed content packs.
pub const PACKS_DOCUMENT: &str = "packs.json";

/// The document with the URLs from which rules and packs are updated.
pub const SOURCE_URLS_DOCUMENT: &str = "source-urls.json";

/// The committed horizon for the garbage collection of closed findings.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct GcFloor {
    /// Closed records last triaged at or before this time are removed.
    pub at: Timestamp,
    /// Members that collection does not wait for.
    pub away: BTreeSet<u64>,
}

impl GcFloor {
    /// The control log flag that stores the floor. Only [`Command::RaiseGcFloor`] may set it.
    ///
    /// [`Command::RaiseGcFloor`]: crate::control_log::Command::RaiseGcFloor
    pub const FLAG: &str = "threats.floor";

    /// Returns the committed floor, if any. The flag holds the time in microseconds and the ids of
    /// the away members, as in `1700000000000000 3,5`.
    pub fn from_settings(settings: &ClusterSettings) -> Option<Self> {
        let (at, away) = settings.flags().get(Self::FLAG)?.split_once(' ')?;
        let away = away.split(',').filter(|id| !id.is_empty()).map(str::parse);
        Some(Self {
            at: Timestamp::from_micros(at.parse().ok()?),
            away: away.collect::<Result<_, _>>().ok()?,
        })
    }

    fn to_flag_value(&self) -> Text {
        let away: Vec<String> = self.away.iter().map(u64::to_string).collect();
        format!("{} {}", self.at.micros(), away.join(",")).into()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterSettings {
    flags: BTreeMap<Text, Text>,
    /// Always empty. Every snapshot format has a list in this place.
    retired: Vec<Retired>,
}

impl ClusterSettings {
    pub const fn flags(&self) -> &BTreeMap<Text, Text> {
        &self.flags
    }

    /// Replaces the selected flags with those of `other`.
    /// A tenant's log receives the cluster-wide flags in this way.
    pub(super) fn copy_flags(&mut self, other: &Self, is_selected: fn(&str) -> bool) {
        self.flags.retain(|name, _| !is_selected(name));
        let selected = other.flags.iter().filter(|(name, _)| is_selected(name));
        self.flags.extend(selected.map(|(name, value)| (name.clone(), value.clone())));
    }

    pub(super) fn set_flag(&mut self, name: &Text, value: Option<&Text>) -> ApplyResult {
        check_name(ObjectKind::Flag, name)?;
        if **name == *GcFloor::FLAG {
            return Err(Rejection::ManagedByCluster { kind: ObjectKind::Flag, name: name.clone() });
        }
        self.put_flag(name, value)
    }

    /// Raises the floor by compare-and-swap. Each floor builds on the one that its proposer saw, so
    /// a member that was away for one floor stays away for the next until it catches up.
    pub(super) fn raise_floor(
        &mut self,
        expected: Option<Timestamp>,
        floor: &GcFloor,
    ) -> ApplyResult {
        let name = Text::from(GcFloor::FLAG);
        let current = GcFloor::from_settings(self).map(|current| current.at);
        if current != expected || current >= Some(floor.at) {
            return Err(Rejection::ConcurrentChange { kind: ObjectKind::Flag, name });
        }
        self.put_flag(&name, Some(&floor.to_flag_value()))
    }

    fn put_flag(&mut self, name: &Text, value: Option<&Text>) -> ApplyResult {
        let Some(value) = value else {
            return Ok(CommandReply::done_if(self.flags.remove(name).is_some()));
        };
        check_size(ObjectKind::Flag, value.len(), MAX_FLAG_BYTES)?;
        if !self.flags.contains_key(name) {
            check_capacity(ObjectKind::Flag, self.flags.len(), MAX_FLAGS)?;
        }

        let before = self.flags.insert(name.clone(), value.clone());
        Ok(CommandReply::done_if(before.as_ref() != Some(value)))
    }
}
