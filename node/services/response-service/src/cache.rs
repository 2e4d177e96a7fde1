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

/// The active version of a playbook, as the control log names it.
struct ActiveVersion {
    name: Text,
    version: u64,
    hash: Hash,
}

fn active_versions(log: &ControlLog) -> Vec<ActiveVersion> {
    log.playbooks()
        .all()
        .iter()
        .filter_map(|(name, playbook)| {
            let version = playbook.active?;
            let hash = *playbook.versions.get(&version)?;
            Some(ActiveVersion { name: name.clone(), version, hash })
        })
        .collect()
}

impl ResponseService {
    /// Returns the active playbooks that have reached this node and can be parsed.
    pub(super) async fn active_playbooks(&self) -> Vec<ActivePlaybook> {
        let versions = self.deps.control_log.read(active_versions).unwrap_or_default();
        let mut found = Vec::new();
        for ActiveVersion { name, version, hash } in &versions {
            if let Some(playbook) = self.playbook(*hash).await {
                found.push(ActivePlaybook { name: name.clone(), version: *version, playbook });
            }
        }

        let is_active = |hash: &Hash| versions.iter().any(|active| active.hash == *hash);
        lock(&self.playbook_cache.0).retain(|hash, _| is_active(hash));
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
