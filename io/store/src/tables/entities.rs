//! `entities`: (workload, kind, key) → one entry of detection's entity state, with its checkpoint
//! stamp. The newest version of each entry wins, regardless of arrival order.
//!
//! A workload's owner periodically saves what detection has learned about its entities, so that the
//! next owner can continue from there. Each save is a *checkpoint*, and its *stamp* is the owner's
//! epoch and a sequence number.

use crate::error::check_limit;
use crate::limits::MAX_ENTITY_BYTES;
use crate::{Error, Result, StoreView, record};
use redb::ReadableTable as _;
use redb::{TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

/// The workload, the kind and the key.
type Key = (u32, u8, u64);

pub(crate) const TABLE: TableDefinition<Key, &[u8]> = TableDefinition::new("entities");
pub const VERSION: u8 = 1;

/// The fields that identify an [`EntityState`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EntityStateId {
    pub workload: u32,
    pub kind: u8,
    pub key: u64,
}

/// One entry of a workload's entity state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntityState {
    pub workload: u32,
    /// The detection table that the entry belongs to.
    pub kind: u8,
    /// The key within that table.
    pub key: u64,
    /// The workload's ownership epoch when the entry was captured.
    pub epoch: u64,
    /// The checkpoint's sequence number within the epoch.
    pub sequence: u64,
    /// The ID of the entity that the entry belongs to or, for state that spans shards, a mask of
    /// the entity groups that have changed it.
    pub owner: u64,
    /// The state, encoded by the `features` crate. Writing an empty one deletes the entry.
    pub bytes: Vec<u8>,
}

impl EntityState {
    /// Returns the entry's checkpoint stamp. A greater stamp is newer.
    pub const fn stamp(&self) -> (u64, u64) {
        (self.epoch, self.sequence)
    }

    pub const fn id(&self) -> EntityStateId {
        EntityStateId { workload: self.workload, kind: self.kind, key: self.key }
    }

    const fn key(&self) -> Key {
        (self.workload, self.kind, self.key)
    }
}

/// Consecutive entries of a workload's entity state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntityPage {
    pub states: Vec<EntityState>,
    pub is_last: bool,
}

/// Returns the form of a key that the record's checksum covers.
fn key_bytes((workload, kind, key): Key) -> [u8; 13] {
    let mut bytes = [0; 13];
    bytes[..4].copy_from_slice(&workload.to_le_bytes());
    bytes[4] = kind;
    bytes[5..].copy_from_slice(&key.to_le_bytes());
    bytes
}

pub(crate) fn write(
    txn: &WriteTransaction,
    put: &[EntityState],
    remove: &[EntityStateId],
) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for id in remove {
        table.remove((id.workload, id.kind, id.key))?;
    }

    let mut value = Vec::new();
    for state in put {
        check_limit("bytes in an entity's state", state.bytes.len(), MAX_ENTITY_BYTES)?;
        value.clear();
        for number in [state.epoch, state.sequence, state.owner] {
            value.extend(number.to_le_bytes());
        }
        value.extend(&state.bytes);
        let sealed = record::seal_bytes(VERSION, &key_bytes(state.key()), &value);

        // Overwrite first, and put the old entry back if it turns out to be newer.
        let old = if state.bytes.is_empty() {
            table.remove(state.key())?
        } else {
            table.insert(state.key(), sealed.as_slice())?
        };
        let newer_existing = match &old {
            Some(old) if decode(state.key(), old.value())?.stamp() > state.stamp() => {
                Some(old.value().to_vec())
            }
            _ => None,
        };
        drop(old);
        if let Some(newer) = newer_existing {
            table.insert(state.key(), newer.as_slice())?;
        }
    }
    Ok(())
}

pub(crate) fn decode(key: Key, stored: &[u8]) -> Result<EntityState> {
    let mut rest = record::open_bytes("entities", VERSION, &key_bytes(key), stored)?;
    let epoch = take_u64(&mut rest)?;
    let sequence = take_u64(&mut rest)?;
    let owner = take_u64(&mut rest)?;

    let (workload, kind, key) = key;
    Ok(EntityState { workload, kind, key, epoch, sequence, owner, bytes: rest.to_vec() })
}

/// Removes a little-endian number from the front of a record.
fn take_u64(bytes: &mut &[u8]) -> Result<u64> {
    let Some((number, rest)) = bytes.split_first_chunk() else {
        return Err(Error::Corrupt { detail: "a record in table entities is too short".into() });
    };
    *bytes = rest;
    Ok(u64::from_le_bytes(*number))
}

impl StoreView {
    /// Calls `f` for each entity state entry of a workload, ordered by kind and key.
    pub fn for_each_entity(&self, workload: u32, mut f: impl FnMut(EntityState)) -> Result<()> {
        let range = (workload, 0, 0)..=(workload, u8::MAX, u64::MAX);
        for entry in self.txn.open_table(TABLE)?.range(range)? {
            let (key, stored) = entry?;
            f(decode(key.value(), stored.value())?);
        }
        Ok(())
    }

    /// Returns about `bytes` bytes of a workload's state that follow the kind and key `after`.
    pub fn entities(
        &self,
        workload: u32,
        after: Option<(u8, u64)>,
        bytes: usize,
    ) -> Result<EntityPage> {
        use std::ops::Bound::{Excluded, Included};

        let from = match after {
            None => Included((workload, 0, 0)),
            // redb rejects an empty range.
            Some((u8::MAX, u64::MAX)) => {
                return Ok(EntityPage { states: Vec::new(), is_last: true });
            }
            Some((kind, key)) => Excluded((workload, kind, key)),
        };
        let to = Included((workload, u8::MAX, u64::MAX));

        let mut states = Vec::new();
        let mut size = 0;
        for entry in self.txn.open_table(TABLE)?.range((from, to))? {
            if size >= bytes {
                return Ok(EntityPage { states, is_last: false });
            }
            let (key, stored) = entry?;
            let state = decode(key.value(), stored.value())?;
            size += size_of::<EntityState>() + state.bytes.len();
            states.push(state);
        }
        Ok(EntityPage { states, is_last: true })
    }
}
