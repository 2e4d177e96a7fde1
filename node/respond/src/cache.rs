//! A cache of the parsed active playbooks.

use super::ResponseService;
use coordination::control_log::{ControlLog, Hash};
use domain::{Text, lock};
use response::document::Playbook;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

/// Parsed playbooks, keyed by document hash.
#[derive(Default)]
pub struct PlaybookCache(Mutex<BTreeMap<Hash, Arc<Playbook>>>);

/// The active version of a playbook.
#[derive(Clone, Debug)]
pub struct ActivePlaybook {
    /// The name under which it is published.
    pub name: Text,
    pub version: u64,
    pub playbook: Arc<Playbook>,
}

impl ResponseService {
    /// Returns the active playbooks that have reached this node and can be parsed.
    pub(super) async fn active_playbooks(&self) -> Vec<ActivePlaybook> {
        let named = |log: &ControlLog| {
            let all = log.playbooks().all().iter();
            let active = all.filter_map(|(name, playbook)| {
                let version = playbook.active?;
                Some((name.clone(), version, *playbook.versions.get(&version)?))
            });
            active.collect::<Vec<_>>()
        };
        let named = self.deps.control_log.read(named).unwrap_or_default();
        let mut found = Vec::new();
        for (name, version, hash) in &named {
            if let Some(playbook) = self.playbook(*hash).await {
                found.push(ActivePlaybook { name: name.clone(), version: *version, playbook });
            }
        }
        lock(&self.playbook_cache.0)
            .retain(|hash, _| named.iter().any(|(.., cached)| cached == hash));
        found
    }

    async fn playbook(&self, hash: Hash) -> Option<Arc<Playbook>> {
        if let Some(cached) = lock(&self.playbook_cache.0).get(&hash) {
            return Some(Arc::clone(cached));
        }
        let bytes = self.deps.io.playbook(hash).await?;
        let parsed: Arc<Playbook> = Arc::new(serde_json::from_slice(&bytes).ok()?);
        lock(&self.playbook_cache.0).insert(hash, Arc::clone(&parsed));
        Some(parsed)
    }
}
