//! Incremental checkpoints of entity state, with one entry per table row.
//!
//! An *entry* is the serialized state of one key in one table. Take the changed entries at each
//! batch boundary and restore the newest version of each into empty tables, and the next event
//! yields bit-identical features. An evicted row gets a *tombstone*, which deletes its entry, so
//! that a checkpoint is no larger than the tables. Lateness is tracked per source, not per entity,
//! and is not checkpointed.

use crate::account::{AccountProfile, AccountState, SiteNovelty};
use crate::habits::Habits;
use crate::packed::{max_packed_length, pack, unpack};
use crate::population::{HostProfile, Prevalence, SiteHosts};
use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::{CompactState, PairState, SourceState};
use crate::table::{EntryId, StateTable};
use domain::entity::{Entity, Host, hash_bytes};
use domain::entropy::mix64;
use domain::{EntityId, SiteId, codec};
use models::block::{HISTORY_TOKENS, History, Token};
use models::tokens;
use serde::Serialize;
use serde::de::DeserializeOwned;
use strum::VariantArray;

/// Format version of an entry. Bump it whenever a table's state or its meaning changes. Entries of
/// another version are rejected, and their entities start cold.
pub const VERSION: u8 = 1;

/// Maximum size of an unpacked entry. The largest state is about 3,900 bytes.
const MAX_ENTRY_BYTES: usize = 4_096;

/// Maximum size of a packed entry, including its length. Packing enlarges a state without zeros,
/// such as a full list of known values.
pub const MAX_PACKED_ENTRY_BYTES: usize = size_of::<u16>() + max_packed_length(MAX_ENTRY_BYTES);

/// Number of entity groups for state that belongs to a node instead of a shard. Groups use the high
/// bits of the entity ID, as shards do. If both counts are powers of two, a group lies within one
/// shard or spans several whole shards.
pub const GROUPS: usize = 64;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("unknown entity state kind {0}")]
    UnknownKind(u8),
    #[error("unexpected {0:?} state in the checkpoint")]
    WrongTable(StateKind),
    #[error("cannot unpack entity state of {0} bytes")]
    Packing(usize),
    /// The entry has another version or cannot be decoded.
    #[error(transparent)]
    Codec(#[from] codec::Error),
    #[error("{0:?} state contains invalid values")]
    Invalid(StateKind),
}

/// The table that an entry belongs to. The discriminants are persisted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
#[repr(u8)]
pub enum StateKind {
    /// The full state of a recently active source, which here is an entity that initiates events.
    Source = 0,
    /// The part of a source that survives eviction.
    Compact = 1,
    /// A source's traffic to one destination and port.
    Pair = 2,
    /// The ports that a source tried on one host.
    PortsOnHost = 3,
    /// The names that a source queried under one domain.
    Subdomains = 4,
    /// The hosts that a source reached with one user agent.
    Agents = 5,
    /// The number of similar events from a source.
    Repeats = 6,
    /// The sources that contact a destination.
    Destination = 7,
    Account = 8,
    LogonSource = 9,
    /// The site-wide novelty rate of accounts.
    Novelty = 10,
    /// The set of internal hosts.
    Site = 11,
    /// The internal hosts that query a domain or contact an external host.
    Prevalence = 12,
    /// The traffic profile of an internal host.
    HostProfile = 13,
    /// The logs that reported a logon source's latest failures.
    FailureReports = 14,
    /// An account's habits.
    Habits = 15,
    /// The sites at which an account or a logon source has appeared.
    Presence = 16,
    /// The windows and baseline of a host or account.
    WindowProfile = 17,
    /// A page of the table that counts the hosts that use each external address and domain.
    Popularity = 18,
    /// The reports of a source's latest logon attempts at one service.
    Attempts = 19,
    /// A source's logons in the last day.
    LogonHistory = 20,
    /// The operations, regions, networks and clients that a principal has used.
    PrincipalProfile = 21,
    /// A principal's recent API calls.
    PrincipalWindows = 22,
    /// The rate and baseline of one flood vector at one target.
    FloodMeter = 23,
    /// The period for which a network's flows have been logged.
    WatchedNetwork = 24,
    /// The networks, programs and other values that a host or cloud account knows.
    EntityValues = 25,
    /// A page of the values that a site knows.
    SiteValues = 26,
    /// An entity that an untrusted event has named.
    Taint = 27,
    /// An access key that AWS has issued to a workload.
    WorkloadKey = 28,
    /// A process tree, logon or cloud session in which a rule has matched.
    Activity = 29,
    /// The days on which, or the actors for whom, a rule has matched.
    Routine = 30,
    /// The clients of a script on a web server, and whether a page links to it.
    WebScript = 31,
    /// The time at which a web client last loaded an image, script or style sheet.
    WebClient = 32,
    /// The lookups and the latest suspicious destination of an internal host.
    Client = 33,
    /// The name and the hosts of an address.
    Address = 34,
    /// A host's traffic to one port of a rare address.
    Contact = 35,
    /// The traits of a site's rare destinations.
    SiteTraits = 36,
    /// The highest scores in a process tree.
    ProcessTree = 37,
    /// A pretrained model's highest score for a host on one day.
    HostPeak = 38,
    /// The counts of those scores at a site.
    SitePeaks = 39,
}

impl StateKind {
    /// All kinds, indexed by discriminant.
    pub const ALL: [Self; 40] = domain::variants();

    pub fn from_u8(number: u8) -> Option<Self> {
        Self::ALL.get(usize::from(number)).copied()
    }

    /// Returns `true` for state that events of all shards update, and `false` for shard state.
    /// The kinds of shard state are those that precede `Destination`.
    pub fn is_cross_shard(self) -> bool {
        self >= Self::Destination && !self.follows_verdicts()
    }

    /// Returns `true` for the state that is kept beside the findings: taints, activities, routines,
    /// the windows of hosts and accounts, and the state of the pretrained models.
    pub fn follows_verdicts(self) -> bool {
        self.is_pretrained()
            || matches!(
                self,
                Self::WindowProfile
                    | Self::Popularity
                    | Self::Taint
                    | Self::Activity
                    | Self::Routine
            )
    }

    pub fn is_pretrained(self) -> bool {
        (Self::Client..=Self::SitePeaks).contains(&self)
    }
}

/// The serialized state of one table entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateEntry {
    pub site: SiteId,
    /// Discriminant of the table's [`StateKind`].
    pub kind: u8,
    pub key: u64,
    /// The ID of the owning entity. For cross-shard state, a mask of the [`groups`](group_bit)
    /// whose entities changed it since the last checkpoint.
    pub owner: u64,
    /// The versioned, packed state. It is empty in a tombstone.
    pub bytes: Vec<u8>,
}

impl StateEntry {
    pub(crate) const fn tombstone(kind: StateKind, id: EntryId) -> Self {
        Self { site: id.site, kind: kind as u8, key: id.key, owner: id.owner, bytes: Vec::new() }
    }

    pub const fn is_tombstone(&self) -> bool {
        self.bytes.is_empty()
    }

    pub fn kind(&self) -> Result<StateKind, Error> {
        StateKind::from_u8(self.kind).ok_or(Error::UnknownKind(self.kind))
    }

    /// Decodes an entry of the kind [`StateKind::Account`].
    pub fn account_profile(&self) -> Result<AccountProfile, Error> {
        Ok(decode_entry::<AccountState>(self)?.profile())
    }
}

/// Returns the keys of the state of an account or host with exactly this name, at `products`.
/// An erasure uses them to find its subject's state.
pub fn profile_keys<'a>(name: &str, products: impl IntoIterator<Item = &'a str>) -> Vec<u64> {
    let account = Entity::User(name.into()).id();
    // Tables key an account by its entity ID or by the hash of its name, and a host by its own
    // hash. API principals have one key per product.
    let own = [account.0, hash_bytes(name.as_bytes()), Host::parse(name).hash64()];
    own.into_iter()
        .chain(products.into_iter().map(|product| principal_key(account, product)))
        .collect()
}

/// Returns the key of an account's state as an API principal at `product`.
pub(crate) fn principal_key(actor: EntityId, product: &str) -> u64 {
    mix64(actor.0 ^ hash_bytes(product.as_bytes()))
}

/// Returns the mask bit of an entity's group.
pub fn group_bit(entity: EntityId) -> u64 {
    1 << entity.shard(GROUPS)
}

/// The state in one row of a table, which can be saved as a [`StateEntry`].
pub trait Checkpointed: Serialize + DeserializeOwned {
    const KIND: StateKind;

    /// Checks the invariants that scorers rely on. The state may come from another node.
    fn is_valid(&self) -> bool {
        true
    }
}

/// Encodes `state` as its unpacked length followed by the packed bytes.
pub(crate) fn encode_entry<S: Checkpointed>(id: EntryId, state: &S) -> StateEntry {
    // Encoding fails only above the codec's size limit, and all states are far below it.
    let unpacked = codec::encode(VERSION, state).unwrap_or_default();
    let mut bytes = (unpacked.len() as u16).to_le_bytes().to_vec();
    pack(&unpacked, &mut bytes);
    StateEntry { site: id.site, kind: S::KIND as u8, key: id.key, owner: id.owner, bytes }
}

/// Appends the entries of `table` that changed or were evicted since its last checkpoint.
pub fn append_changed<S: Checkpointed + Default>(
    table: &mut StateTable<S>,
    entries: &mut Vec<StateEntry>,
) {
    table.take_changed(|id, state| entries.push(encode_entry(id, state)));
    entries.extend(table.take_evicted().into_iter().map(|id| StateEntry::tombstone(S::KIND, id)));
}

/// Decodes and validates an entry's state.
pub fn decode_entry<S: Checkpointed>(entry: &StateEntry) -> Result<S, Error> {
    let packing_error = || Error::Packing(entry.bytes.len());
    let (length, packed) = entry.bytes.split_first_chunk().ok_or_else(packing_error)?;
    let length = usize::from(u16::from_le_bytes(*length));

    let mut unpacked = unpack(packed, MAX_ENTRY_BYTES).ok_or_else(packing_error)?;
    // Packing pads the bytes with zeros to a multiple of eight.
    let padding = unpacked.get(length..).ok_or_else(packing_error)?;
    if padding.iter().any(|byte| *byte != 0) {
        return Err(packing_error());
    }
    unpacked.truncate(length);

    let state: S = codec::decode(VERSION, &unpacked)?;
    if state.is_valid() { Ok(state) } else { Err(Error::Invalid(S::KIND)) }
}

/// Returns `true` if `history` fits the alphabet of [`SourceState::histories`]`[class]`.
///
/// A history holds a source's latest events of one class as *tokens*, the small integers that the
/// sequence detector reads. `ALPHABETS` has the number of distinct tokens of each class.
fn is_valid_history(history: &History, class: usize) -> bool {
    const ALPHABETS: [Token; super::source_state::TOKEN_CLASSES] = [
        tokens::FLOW_TOKENS,
        tokens::DNS_TOKENS,
        tokens::HTTP_TOKENS,
        tokens::TLS_TOKENS,
        tokens::AUTHENTICATION_TOKENS,
    ];
    let known = |token: &Token| *token < ALPHABETS[class];
    usize::from(history.len) <= HISTORY_TOKENS && history.tokens.iter().all(known)
}

impl Checkpointed for SourceState {
    const KIND: StateKind = StateKind::Source;

    fn is_valid(&self) -> bool {
        let histories_valid = self
            .histories
            .iter()
            .enumerate()
            .all(|(class, history)| is_valid_history(history, class));
        histories_valid && self.compact.is_valid()
    }
}

impl Checkpointed for CompactState {
    const KIND: StateKind = StateKind::Compact;

    fn is_valid(&self) -> bool {
        self.bytes_out.is_valid() && self.admin_hosts.is_valid()
    }
}

impl Checkpointed for PairState {
    const KIND: StateKind = StateKind::Pair;

    fn is_valid(&self) -> bool {
        Self::is_valid(self)
    }
}

/// Defines a checkpointed state that wraps a window of distinct-count sketches.
/// `$words` is the size of each sketch.
macro_rules! carried_sketches {
    ($($name:ident: $words:literal),*) => {$(
        #[doc = concat!("The state of [`StateKind::", stringify!($name), "`].")]
        #[derive(Clone, Copy, Default, serde::Serialize, serde::Deserialize)]
        pub(crate) struct $name(pub(crate) RotatingWindow<DistinctSketch<$words>>);

        impl Checkpointed for $name {
            const KIND: StateKind = StateKind::$name;
        }
    )*};
}

carried_sketches!(PortsOnHost: 4, Subdomains: 4, Agents: 2);

/// The number of similar events from a source.
#[derive(Clone, Copy, Default, serde::Serialize, serde::Deserialize)]
pub(crate) struct Repeats(pub(crate) u32);

impl Checkpointed for Repeats {
    const KIND: StateKind = StateKind::Repeats;
}

impl Checkpointed for AccountState {
    const KIND: StateKind = StateKind::Account;

    fn is_valid(&self) -> bool {
        Self::is_valid(self)
    }
}

impl Checkpointed for Habits {
    const KIND: StateKind = StateKind::Habits;

    fn is_valid(&self) -> bool {
        Self::is_valid(self)
    }
}

impl Checkpointed for SiteNovelty {
    const KIND: StateKind = StateKind::Novelty;
}

impl Checkpointed for SiteHosts {
    const KIND: StateKind = StateKind::Site;
}

impl Checkpointed for Prevalence {
    const KIND: StateKind = StateKind::Prevalence;
}

impl Checkpointed for HostProfile {
    const KIND: StateKind = StateKind::HostProfile;

    fn is_valid(&self) -> bool {
        Self::is_valid(self)
    }
}

#[cfg(test)]
mod tests;
