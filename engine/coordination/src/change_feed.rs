//! Remembers which entries of a replica have changed, for a reader that keeps a derived state.

use std::collections::BTreeSet;

/// The keys that have changed since the last reading. Before the first, it takes no memory.
#[derive(Clone, Debug)]
pub struct ChangeFeed<K>(Option<BTreeSet<K>>);

impl<K> Default for ChangeFeed<K> {
    fn default() -> Self {
        Self(None)
    }
}

impl<K: Ord> ChangeFeed<K> {
    /// Notes that an entry was added, changed or removed.
    pub fn note(&mut self, key: K) {
        if let Some(changed) = &mut self.0 {
            changed.insert(key);
        }
    }

    /// Returns the changed keys. The first reading returns `all` instead.
    pub fn take(&mut self, all: impl Iterator<Item = K>) -> BTreeSet<K> {
        self.0.replace(BTreeSet::new()).unwrap_or_else(|| all.collect())
    }
}
