//! A cache of the parsed active playbooks.

use super::Responses;
use regions::control_log::{ControlLog, Hash};
use response::document::Playbook;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use threat::{Text, lock};

/// Parsed playbooks, keyed by document hash.
#[derive(Default)]
pub struct Known(Mutex<BTreeMap<Hash, Arc<Playbook>>>);

/// The active version of a playbook.
#[derive(Clone, Debug)]
pub struct Active {
    /// The name under which it is published.
    pub name: Text,
    pub version: u64,
    pub playbook: Arc<Playbook>,
}

impl Responses {
    /// Returns the active playbooks, skipping those that cannot be parsed or have not reached this
    /// node yet.
    pub(super) async fn playbooks(&self) -> Vec<Active> {
        let named = |log: &ControlLog| {
            let all = log.playbooks().all().iter();
            let active = all.filter_map(|(name, playbook)| {
                let version = playbook.active?;
                Some((name.clone(), version, *playbook.versions.get(&version)?))
            });
            active.collect::<Vec<_>>()
        };
        let named = self.needs.view.read(named).unwrap_or_default();
        let mut found = Vec::new();
        for (name, version, hash) in &named {
            if let Some(playbook) = self.playbook(*hash).await {
                found.push(Active { name: name.clone(), version: *version, playbook });
            }
        }
        lock(&self.known.0).retain(|hash, _| named.iter().any(|(.., known)| known == hash));
        found
    }

    async fn playbook(&self, hash: Hash) -> Option<Arc<Playbook>> {
        if let Some(known) = lock(&self.known.0).get(&hash) {
            return Some(Arc::clone(known));
        }
        let bytes = self.needs.outside.playbook(hash).await?;
        let read: Playbook = serde_json::from_slice(&bytes).ok()?;
        let read = Arc::new(read);
        lock(&self.known.0).insert(hash, Arc::clone(&read));
        Some(read)
    }
}
