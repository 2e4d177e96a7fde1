//! Fetches the bundles, playbooks and documents that the control log references, from the local
//! store or else from a peer. They are tested before use.

use super::blobs::BlobPeer;
use super::limits::{MAX_BUNDLE_BYTES, MAX_PLAYBOOK_BYTES, RETRY_DELAY};
use super::{BundleState, Error, RolloutCore, blobs, lock, signatures};
use coordination::control_log::{BundleStage, ControlLog, Hash};
use models::bundle::Bundle;
use pipeline::recorder::store_cluster_bundle;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use tokio::time::sleep;

#[derive(Debug)]
struct ReferencedBundle {
    hash: Hash,
    /// Whether it must be in memory.
    is_used: bool,
}

#[derive(Debug, Default)]
struct Referenced {
    /// By version.
    bundles: BTreeMap<u64, ReferencedBundle>,
    playbooks: Vec<Hash>,
    documents: BTreeMap<String, Hash>,
    /// The other nodes, in the order to try them.
    peers: Vec<BlobPeer>,
}

impl Referenced {
    fn from_log(log: &ControlLog, me: u64) -> Self {
        let former = log.bundles().previous();
        let mut bundles = BTreeMap::new();
        for (version, bundle) in log.bundles().all() {
            let is_used = match bundle.stage {
                BundleStage::Shadow | BundleStage::Canary(_) | BundleStage::Active => true,
                // Keep the rollback target loaded.
                BundleStage::Former if former == Some(*version) => true,
                BundleStage::Registered => false,
                BundleStage::Former | BundleStage::RolledBack => continue,
            };
            bundles.insert(*version, ReferencedBundle { hash: bundle.hash, is_used });
        }

        let playbooks =
            log.playbooks().all().values().flat_map(|playbook| playbook.versions.values());
        let documents =
            log.documents().all().iter().map(|(name, document)| (name.to_string(), document.hash));
        Self {
            bundles,
            playbooks: playbooks.copied().collect(),
            documents: documents.collect(),
            peers: peers(log, me),
        }
    }
}

fn peers(log: &ControlLog, me: u64) -> Vec<BlobPeer> {
    let mut peers: Vec<BlobPeer> = log
        .nodes()
        .members()
        .iter()
        .filter(|(id, _)| **id != me)
        .map(|(id, member)| BlobPeer { node: *id, address: member.address.to_string() })
        .collect();

    // Each node starts with its successor, to spread the load.
    let successor = peers.iter().position(|peer| peer.node > me).unwrap_or_default();
    peers.rotate_left(successor);
    peers
}

impl RolloutCore {
    /// Fetches what is missing after each change of the control log, until shutdown.
    pub(super) async fn fetch(&self) -> Result<Infallible, Error> {
        let mut changes = self.deps.view.changes().ok_or(Error::Shutdown)?;
        // There are many playbooks, so remember the stored ones instead of reading them again.
        let mut stored_playbooks: BTreeSet<Hash> = BTreeSet::new();
        loop {
            let change = *changes.borrow_and_update();
            let me = self.deps.me.id;
            let referenced =
                self.deps.view.read(|log| Referenced::from_log(log, me)).ok_or(Error::Shutdown)?;
            lock(&self.bundles).retain(|version, _| referenced.bundles.contains_key(version));

            let mut missing = false;
            let mut has_untrusted = false;
            for (version, ReferencedBundle { hash, is_used }) in &referenced.bundles {
                let known = lock(&self.bundles).get(version).cloned();
                let verified = self.deps.view.read(|log| signatures::verify(log, *version, hash));
                let state = match known {
                    Some(BundleState::Ready(_) | BundleState::Rejected(_)) => continue,
                    _ if let Some(Err(reason)) = verified => BundleState::Untrusted(reason),
                    Some(BundleState::Stored) if !is_used => continue,
                    _ => self.fetch_bundle(*hash, *is_used, &referenced.peers).await?,
                };
                missing |= matches!(state, BundleState::Missing(_));
                has_untrusted |= matches!(state, BundleState::Untrusted(_));
                lock(&self.bundles).insert(*version, state);
                self.fetched.notify_one();
            }

            for hash in &referenced.playbooks {
                if stored_playbooks.contains(hash) {
                    continue;
                }
                if self.fetch_playbook(*hash, &referenced.peers).await? {
                    stored_playbooks.insert(*hash);
                } else {
                    missing = true;
                }
            }

            missing |= self.sync_documents(referenced.documents, &referenced.peers).await?;
            // This tells those who wait for a change that this node has loaded all of it.
            *lock(&self.fetched_change) = (!missing).then_some(change);

            // Poll while a bundle is untrusted, because `changes` does not report new signers.
            if missing || has_untrusted {
                sleep(RETRY_DELAY).await;
            } else if changes.changed().await.is_err() {
                return Err(Error::Shutdown);
            }
        }
    }

    /// Obtains, tests and stores a bundle. It stays in memory (`Ready`) only if it `is_used`.
    async fn fetch_bundle(
        &self,
        hash: Hash,
        is_used: bool,
        peers: &[BlobPeer],
    ) -> Result<BundleState, Error> {
        let bytes = match self.blobs.get(hash).await? {
            Some(bytes) => bytes,
            None => match blobs::pull(&self.deps.transport, peers, hash, MAX_BUNDLE_BYTES).await {
                Ok(bytes) => Arc::new(bytes),
                Err(reason) => return Ok(BundleState::Missing(reason)),
            },
        };

        Ok(match self.test_and_store(bytes).await? {
            Ok(bundle) if is_used => BundleState::Ready(bundle),
            Ok(_) => BundleState::Stored,
            Err(reason) => {
                tracing::error!(reason, "cannot load a cluster model bundle");
                BundleState::Rejected(reason)
            }
        })
    }

    /// Decodes and self-tests a bundle, and stores it where `watchfire explain` can find it. The
    /// inner error means an invalid bundle, and the outer one a failure of this node.
    pub(super) async fn test_and_store(
        &self,
        bytes: Arc<Vec<u8>>,
    ) -> Result<Result<Arc<Bundle>, String>, Error> {
        let store = Arc::clone(&self.deps.store);
        let hashes =
            |log: &ControlLog| log.bundles().all().values().map(|bundle| bundle.hash).collect();
        let referenced: Vec<Hash> = self.deps.view.read(hashes).ok_or(Error::Shutdown)?;

        let task = platform::task::spawn_blocking(move || {
            let bundle = match Bundle::decode(&bytes) {
                Ok(bundle) => bundle,
                Err(error) => return Ok(Err(error.to_string())),
            };
            // The window models and the pretrained ones are decoded separately, so test them too.
            if let Err(error) = entities::Snapshot::from_bundle(&bundle) {
                return Ok(Err(error.to_string()));
            }
            if let Err(error) = pretrained::PretrainedModels::from_bundle(&bundle) {
                return Ok(Err(error.to_string()));
            }
            store_cluster_bundle(&store, &bundle, &bytes, &referenced)?;
            Ok(Ok(Arc::new(bundle)))
        });
        // Treat a panic during decoding as an invalid bundle.
        task.await.unwrap_or_else(|panic| Ok(Err(panic.to_string()))).map_err(Error::Store)
    }

    /// Fetches a playbook if necessary, and returns whether it is stored.
    async fn fetch_playbook(&self, hash: Hash, peers: &[BlobPeer]) -> Result<bool, Error> {
        if self.blobs.get(hash).await?.is_some() {
            return Ok(true);
        }
        match blobs::pull(&self.deps.transport, peers, hash, MAX_PLAYBOOK_BYTES).await {
            Ok(bytes) => self.put_blob(bytes).await.map(|()| true),
            Err(_) => Ok(false),
        }
    }

    pub(super) async fn put_blob(&self, bytes: Vec<u8>) -> Result<(), Error> {
        let store = Arc::clone(&self.deps.store);
        write_blocking(move || store.put_blob(&bytes).map(drop)).await
    }
}

/// Writes to the store on a blocking thread. Succeeds only if `write` ran to its end.
async fn write_blocking(
    write: impl FnOnce() -> Result<(), store::Error> + Send + 'static,
) -> Result<(), Error> {
    match platform::task::spawn_blocking(write).await {
        Ok(written) => Ok(written?),
        Err(error) if error.is_cancelled() => Err(Error::Shutdown),
        Err(panic) => Err(Error::WritePanicked { reason: panic.to_string() }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn panicked_write_is_an_error() {
        assert!(write_blocking(|| panic!("injected fault")).await.is_err());
    }
}
