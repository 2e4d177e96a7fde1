//! Saves the activities in which a rule has matched, so that another node can continue them.
//!
//! The others are not worth the traffic: the next child of a process begins its tree again. An
//! entry holds only hashes, times and IDs.

use crate::activity::Activity;
use crate::key::Key;
use crate::table::{Activities, Node, Role};
use domain::activity::{ActivityId, HOSTILE_SECS};
use domain::{SiteId, codec};
use std::collections::BTreeMap;

const VERSION: u8 = 1;

/// One activity or routine in a checkpoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavedEntry {
    pub site: SiteId,
    pub key: u64,
    /// The ID of the host or account that it is about.
    pub owner: u64,
    /// Empty if the entry is to be deleted.
    pub bytes: Vec<u8>,
}

impl Activities {
    /// Returns the entries that have changed since the last call. The first call starts to track
    /// changes.
    pub fn take_changed(&mut self) -> Vec<SavedEntry> {
        let changed = self.changed.replace(BTreeMap::new()).unwrap_or_default();
        let save = |((site, id), owner): ((SiteId, ActivityId), u64)| {
            let mut nodes = self.nodes_of(site, id);
            nodes.retain(|(_, node)| node.role != Role::KnownFile);
            // All nodes have the activity's ID, and zeros take the least room.
            for (_, node) in &mut nodes {
                node.activity = ActivityId::default();
            }
            // Encoding fails only above the codec's size limit.
            let encoded = |activity| codec::encode_varint(VERSION, &(activity, nodes)).ok();
            let bytes = self.get(site, id).and_then(encoded).unwrap_or_default();
            SavedEntry { site, key: id.0, owner, bytes }
        };
        changed.into_iter().map(save).collect()
    }

    /// Restores an activity, unless the local one has come further.
    pub fn restore(&mut self, entry: &SavedEntry) -> Result<(), codec::Error> {
        let (mut saved, nodes): (Activity, Vec<(Key, Node)>) =
            codec::decode_varint(VERSION, &entry.bytes)?;
        let id = ActivityId(entry.key);
        if self.get(entry.site, id).is_some_and(|local| local.last_seen >= saved.last_seen) {
            return Ok(());
        }

        // A stored confirmation may have no end.
        let latest_end = saved.evidence.last().map(|own| own.time.plus_secs(HOSTILE_SECS));
        saved.confirmed_until = saved.confirmed_until.min(latest_end);

        // The entry is stored already, and need not be saved again.
        let changed = self.changed.take();
        let last_seen = saved.last_seen;
        self.remove(entry.site, id);
        self.activities.insert((entry.site, id), saved);
        for (key, node) in nodes {
            self.bind(entry.site, key, Node { activity: id, ..node });
        }
        self.edit(entry.site, id).processes.protect_all();
        self.changed = changed;

        self.make_room(last_seen);
        Ok(())
    }
}
