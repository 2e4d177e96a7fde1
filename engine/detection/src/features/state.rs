//! Incremental checkpoints of entity state, with one entry per table row.
//!
//! Take the changed entries at each batch boundary and restore the newest version of each into
//! empty tables, and the next event yields bit-identical features. Evictions are not recorded,
//! because a full table evicts on its own. Lateness is tracked per source, not per entity, and is
//! not checkpointed.

use super::account::{Account, Novelty};
use super::company::{Following, Site, Standing};
use super::habits::Habits;
use super::packed::{pack, unpack};
use super::sketch::{Distinct, Halves};
use super::source_state::{Compact, Pair, Source};
use super::surroundings::{Destination, LogonSource, Witnesses};
use super::tokens;
use crate::block::{HISTORY_TOKENS, History, Token};
use serde::{Serialize, de::DeserializeOwned};
use threat::{EntityId, codec};

/// Format version of an entry. Bump it whenever a table's state or its meaning changes. Entries of
/// another version are rejected, and their entities start cold.
pub const VERSION: u8 = 1;

/// Maximum size of an unpacked entry. The largest state is about 1,100 bytes.
const PIECE_BYTES: usize = 4_096;

/// Number of entity groups for state that belongs to a node instead of a shard. Groups use the high
/// bits of the entity ID, as shards do. If both counts are powers of two, a group lies within one
/// shard or spans several whole shards.
pub const GROUPS: usize = 64;

/// An error from restoring a checkpoint entry.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// This build does not know the entry's kind.
    #[error("no state of kind {0} is known")]
    Kind(u8),
    /// A cross-shard entry was passed to a shard, or the reverse.
    #[error("{0:?} is state of another table")]
    Place(Kind),
    /// The bytes cannot be unpacked.
    #[error("{0} packed bytes are no state")]
    Packing(usize),
    /// The entry has another version or cannot be decoded.
    #[error(transparent)]
    Codec(#[from] codec::Error),
    /// The state violates its invariants.
    #[error("{0:?} with numbers that no events give")]
    Unsound(Kind),
}

/// The table that an entry belongs to. The discriminants are persisted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Kind {
    /// A hot source.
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
    /// An account.
    Account = 8,
    /// A source of logons.
    LogonSource = 9,
    /// The site-wide novelty rate of accounts.
    Novelty = 10,
    /// The set of internal hosts.
    Site = 11,
    /// The internal hosts that query a domain or contact an external host.
    Following = 12,
    /// The traffic profile of an internal host.
    Standing = 13,
    /// The logs that reported a logon source's latest failures.
    Witnesses = 14,
    /// An account's habits.
    Habits = 15,
}

impl Kind {
    /// All kinds, indexed by discriminant.
    pub const ALL: [Self; 16] = [
        Self::Source,
        Self::Compact,
        Self::Pair,
        Self::PortsOnHost,
        Self::Subdomains,
        Self::Agents,
        Self::Repeats,
        Self::Destination,
        Self::Account,
        Self::LogonSource,
        Self::Novelty,
        Self::Site,
        Self::Following,
        Self::Standing,
        Self::Witnesses,
        Self::Habits,
    ];

    /// Returns the kind with the given discriminant.
    pub fn of(number: u8) -> Option<Self> {
        Self::ALL.get(usize::from(number)).copied()
    }

    /// Returns `true` for cross-shard state, and `false` for shard state.
    pub fn is_around(self) -> bool {
        self >= Self::Destination
    }
}

/// The serialized state of one table entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// Discriminant of the table's [`StateKind`].
    pub kind: u8,
    pub key: u64,
    /// The ID of the owning entity. For cross-shard state, a mask of the [`groups`](group_bit)
    /// whose entities changed it since the last checkpoint.
    pub owner: u64,
    /// The versioned, packed state.
    pub bytes: Vec<u8>,
}

impl Piece {
    /// Returns the entry's kind.
    ///
    /// # Errors
    /// Returns [`Error::UnknownKind`] if this build does not know it.
    pub fn kind(&self) -> Result<Kind, Error> {
        Kind::of(self.kind).ok_or(Error::Kind(self.kind))
    }
}

/// Returns the mask bit of an entity's group.
pub fn group(entity: EntityId) -> u64 {
    1 << entity.shard(GROUPS)
}

/// State that can be checkpointed.
pub(super) trait Carried: Serialize + DeserializeOwned {
    const KIND: Kind;

    /// Checks the invariants that scorers rely on. The state may come from another node.
    fn sound(&self) -> bool;
}

/// Encodes `state` as its unpacked length followed by the packed bytes.
pub(super) fn piece<S: Carried>(key: u64, owner: u64, state: &S) -> Piece {
    // Encoding fails only above the codec's size limit, and all states are far below it.
    let whole = codec::encode(VERSION, state).unwrap_or_default();
    let mut bytes = (whole.len() as u16).to_le_bytes().to_vec();
    pack(&whole, &mut bytes);
    Piece { kind: S::KIND as u8, key, owner, bytes }
}

/// Decodes and validates an entry's state.
pub(super) fn state<S: Carried>(piece: &Piece) -> Result<S, Error> {
    let packing = || Error::Packing(piece.bytes.len());
    let (length, packed) = piece.bytes.split_first_chunk().ok_or_else(packing)?;
    let length = usize::from(u16::from_le_bytes(*length));
    let mut whole = unpack(packed, PIECE_BYTES).ok_or_else(packing)?;
    let filling = whole.get(length..).ok_or_else(packing)?;
    if filling.iter().any(|b| *b != 0) {
        return Err(packing());
    }
    whole.truncate(length);
    let state: S = codec::decode(VERSION, &whole)?;
    if state.sound() { Ok(state) } else { Err(Error::Unsound(S::KIND)) }
}

/// Returns `true` if `history` is valid for the alphabet at this index of [`Source::histories`].
fn spells(history: &History, place: usize) -> bool {
    const LETTERS: [Token; super::source_state::TOKEN_CLASSES] = [
        tokens::FLOW_TOKENS,
        tokens::DNS_TOKENS,
        tokens::HTTP_TOKENS,
        tokens::TLS_TOKENS,
        tokens::AUTHENTICATION_TOKENS,
    ];
    let known = |token: &Token| *token < LETTERS[place];
    usize::from(history.len) <= HISTORY_TOKENS && history.tokens.iter().all(known)
}

impl Carried for Source {
    const KIND: Kind = Kind::Source;

    fn sound(&self) -> bool {
        let spelt = self.histories.iter().enumerate().all(|(place, h)| spells(h, place));
        spelt && self.compact.sound()
    }
}

impl Carried for Compact {
    const KIND: Kind = Kind::Compact;

    fn sound(&self) -> bool {
        self.bytes_out.sound() && self.admin_hosts.sound()
    }
}

impl Carried for Pair {
    const KIND: Kind = Kind::Pair;

    fn sound(&self) -> bool {
        Self::sound(self)
    }
}

/// Defines a checkpointed state that wraps a window of distinct-count sketches.
macro_rules! carried_sketches {
    ($($name:ident: $words:literal),*) => {$(
        #[doc = concat!("Of the kind ", stringify!($name), ".")]
        #[derive(Clone, Copy, Default, serde::Serialize, serde::Deserialize)]
        pub(super) struct $name(pub(super) Halves<Distinct<$words>>);

        impl Carried for $name {
            const KIND: Kind = Kind::$name;

            fn sound(&self) -> bool {
                true
            }
        }
    )*};
}

carried_sketches!(PortsOnHost: 4, Subdomains: 4, Agents: 2);

/// The number of similar events from a source.
#[derive(Clone, Copy, Default, serde::Serialize, serde::Deserialize)]
pub(super) struct Repeats(pub(super) u32);

impl Carried for Repeats {
    const KIND: Kind = Kind::Repeats;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Destination {
    const KIND: Kind = Kind::Destination;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Account {
    const KIND: Kind = Kind::Account;

    fn sound(&self) -> bool {
        Self::sound(self)
    }
}

impl Carried for Habits {
    const KIND: Kind = Kind::Habits;

    fn sound(&self) -> bool {
        Self::sound(self)
    }
}

impl Carried for LogonSource {
    const KIND: Kind = Kind::LogonSource;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Witnesses {
    const KIND: Kind = Kind::Witnesses;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Novelty {
    const KIND: Kind = Kind::Novelty;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Site {
    const KIND: Kind = Kind::Site;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Following {
    const KIND: Kind = Kind::Following;

    fn sound(&self) -> bool {
        true
    }
}

impl Carried for Standing {
    const KIND: Kind = Kind::Standing;

    fn sound(&self) -> bool {
        Self::sound(self)
    }
}

#[cfg(test)]
mod law_tests;
