//! Resolves the document hashes in the control log to local files, and reloads the rules and
//! indicators. Notification channels and responses are configured in the same way.
//!
//! The control log has each document's name and hash, nodes copy its compressed content from each
//! other as a blob, and each unpacks it into a file.

use super::blobs::BlobPeer;
use super::limits::MAX_BUNDLE_BYTES;
use super::message::{DocumentView, ModelResponse};
use super::{Error, RolloutCore, blobs, lock};
use cluster::rpc;
use coordination::control_log::{Command, CommandReply, Document, Hash};
use formatting::{hex, visible};
use host::files;
use pipeline::adapters::documents::{
    DocumentStore, MAX_BYTES, MAX_TENANT_BYTES, StoredDocument, decompress_within, is_private,
    is_valid_name,
};
use pipeline::rules::ReloadableRules;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, TryLockError};
use std::time::Duration;

const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// The longest wait for earlier documents to be stored before a new one is measured beside them.
const PENDING_TIMEOUT: Duration = Duration::from_secs(2);

/// A node's local state of the cluster-wide documents.
pub struct ClusterDocuments {
    files: DocumentStore,
    rules: Arc<ReloadableRules>,
    /// The rejected documents, by name.
    problems: BTreeMap<String, Problem>,
    /// The documents added since the rules were last loaded.
    added: Vec<AddedDocument>,
    /// Whether any were removed since then.
    removed_any: bool,
    /// Documents with secrets whose proposal was refused.
    refused: Vec<Hash>,
}

/// The reason that one version of a document cannot be loaded.
struct Problem {
    hash: Hash,
    reason: String,
}

/// A compressed new document, with its previous version's hash and content.
struct AddedDocument {
    name: String,
    hash: Hash,
    compressed: Vec<u8>,
    previous: Option<StoredDocument>,
}

impl ClusterDocuments {
    pub fn new(files: DocumentStore, rules: Arc<ReloadableRules>) -> Arc<Mutex<Self>> {
        Arc::new(Mutex::new(Self {
            files,
            rules,
            problems: BTreeMap::new(),
            added: Vec::new(),
            removed_any: false,
            refused: Vec::new(),
        }))
    }

    /// Returns a warning for each document of the cluster that this node does not use.
    pub(super) fn warnings(&self) -> Vec<String> {
        self.problems
            .iter()
            .map(|(name, Problem { reason, .. })| {
                format!("this node cannot load {name}: {}; fix or remove it", visible(reason))
            })
            .collect()
    }

    fn view(&self, name: &str, document: &Document) -> DocumentView {
        let problem = match self.problems.get(name) {
            Some(problem) if problem.hash == document.hash => Some(problem.reason.clone()),
            _ if self.is_missing(name, document.hash) => {
                Some("not downloaded to this node yet".to_owned())
            }
            _ => None,
        };
        DocumentView {
            version: document.version,
            hash: document.hash,
            by: document.by.to_string(),
            problem,
        }
    }

    /// Returns whether a version must be fetched. One that failed to load is not fetched again.
    fn is_missing(&self, name: &str, hash: Hash) -> bool {
        let refused = self.problems.get(name).is_some_and(|problem| problem.hash == hash);
        !refused && !self.files.has(name, &hex(&hash))
    }

    /// Returns the stored documents with secrets that the control log does not reference.
    fn orphaned_secrets(&mut self, committed: &BTreeMap<String, Hash>) -> Vec<Hash> {
        let refused = std::mem::take(&mut self.refused);
        let here = self.files.private_hashes().filter_map(|hash| blake3::Hash::from_hex(hash).ok());
        let is_orphaned = |hash: &Hash| !committed.values().any(|known| known == hash);
        here.map(Hash::from).chain(refused).filter(is_orphaned).collect()
    }

    /// Stores a fetched document. The rules are reloaded later, once for all new documents.
    fn apply(&mut self, name: &str, hash: Hash, compressed: &[u8]) {
        self.problems.remove(name);
        let previous = self.files.get(name);
        match self.files.put(name, &hex(&hash), compressed) {
            // Documents with secrets configure channels and responses, so the rules need no reload.
            Ok(()) if is_private(name) => {}
            Ok(()) => self.added.push(AddedDocument {
                name: name.to_owned(),
                hash,
                compressed: compressed.to_vec(),
                previous,
            }),
            Err(error) => self.reject(name, hash, error.to_string()),
        }
    }

    fn reject(&mut self, name: &str, hash: Hash, reason: String) {
        tracing::error!(document = name, reason, "cannot load a cluster-wide file");
        self.problems.insert(name.to_owned(), Problem { hash, reason });
    }

    /// Removes documents that the cluster has dropped, and reloads the rules if anything changed.
    fn reconcile(&mut self, committed: &BTreeMap<String, Hash>) {
        self.problems.retain(|name, _| committed.contains_key(name));
        if !self.files.has_exactly(committed.keys().map(String::as_str)) {
            match self.files.retain(committed.keys().map(String::as_str)) {
                Ok(removed) => self.removed_any |= removed,
                Err(error) => tracing::error!(%error, "cannot remove old cluster-wide files"),
            }
        }

        let new = std::mem::take(&mut self.added);
        let removed_any = std::mem::take(&mut self.removed_any);
        if !removed_any && new.is_empty() {
            return;
        }
        if self.rules.reload().is_ok() {
            tracing::info!("reloaded the cluster's rules and indicators");
        } else if let Err(error) = self.load_individually(new) {
            tracing::error!(%error, "cannot reload rules and indicators");
        }
    }

    /// Loads the new documents one at a time and reverts those that fail, so that a bad one blocks
    /// neither the others nor a restart.
    fn load_individually(&mut self, new: Vec<AddedDocument>) -> Result<(), files::Error> {
        for document in &new {
            self.revert(&document.name, document.previous.as_ref())?;
        }

        for AddedDocument { name, hash, compressed, previous } in new {
            self.files.put(&name, &hex(&hash), &compressed)?;
            if let Err(error) = self.rules.reload() {
                self.revert(&name, previous.as_ref())?;
                self.reject(&name, hash, error.to_string());
            }
        }
        Ok(())
    }

    /// Restores a document's previous version, or quarantines it if there is none.
    fn revert(
        &mut self,
        name: &str,
        previous: Option<&StoredDocument>,
    ) -> Result<(), files::Error> {
        match previous {
            Some(StoredDocument { hash, compressed }) => self.files.put(name, hash, compressed),
            None => self.files.quarantine(name),
        }
    }

    /// Checks the rules with a document in place, and then restores its previous version.
    fn validate(&mut self, name: &str, compressed: &[u8]) -> Result<(), String> {
        let previous = self.files.get(name);
        // "tested" stands in for the hash, so this copy is never taken for a committed version.
        let put = self.files.put(name, "tested", compressed).map_err(|error| error.to_string());
        let read = put.and_then(|()| self.rules.check().map_err(|error| error.to_string()));
        let reverted = self.revert(name, previous.as_ref()).map_err(|error| error.to_string());
        read.and(reverted)
    }
}

impl RolloutCore {
    /// Fetches and applies the documents in the control log. Returns whether any are still missing.
    pub(super) async fn sync_documents(
        &self,
        committed: BTreeMap<String, Hash>,
        peers: &[BlobPeer],
    ) -> Result<bool, Error> {
        // Delete the blobs with a removed channel's secrets before its file. They are found through
        // that file, so a crash in the other order would leave them behind.
        let orphaned = self.documents().await.orphaned_secrets(&committed);
        for hash in orphaned {
            self.blobs.remove(hash).await?;
        }

        let mut missing = false;
        for (name, hash) in &committed {
            if !self.documents().await.is_missing(name, *hash) {
                continue;
            }
            let compressed = match self.blobs.get(*hash).await? {
                Some(compressed) => compressed,
                None => {
                    let pulled = blobs::pull(&self.deps.transport, peers, *hash, MAX_BUNDLE_BYTES);
                    let Ok(compressed) = pulled.await else {
                        missing = true;
                        continue;
                    };
                    self.put_blob(compressed.clone()).await?;
                    Arc::new(compressed)
                }
            };

            let name = name.clone();
            let hash = *hash;
            self.with_documents(move |documents| documents.apply(&name, hash, &compressed)).await;
        }

        self.with_documents(move |documents| documents.reconcile(&committed)).await;
        Ok(missing)
    }

    /// Locks the documents without blocking the thread. Loading rules holds the lock for seconds,
    /// and a blocked worker would stall Raft for as long.
    async fn documents(&self) -> MutexGuard<'_, ClusterDocuments> {
        loop {
            match self.deps.documents.try_lock() {
                Ok(documents) => return documents,
                Err(TryLockError::Poisoned(poisoned)) => return poisoned.into_inner(),
                Err(TryLockError::WouldBlock) => {}
            }
            tokio::time::sleep(LOCK_RETRY_INTERVAL).await;
        }
    }

    async fn with_documents(&self, act: impl FnOnce(&mut ClusterDocuments) + Send + 'static) {
        let documents = Arc::clone(&self.deps.documents);
        let done = platform::task::spawn_blocking(move || act(&mut lock(&documents))).await;
        if let Err(error) = done {
            tracing::error!(%error, "cannot apply the cluster-wide files");
        }
    }

    /// Checks a document against the tenant's quota before anything is compiled. The returned guard
    /// keeps concurrent uploads from each claiming the same room.
    async fn check_quota(
        &self,
        name: &str,
        text: Vec<u8>,
    ) -> Result<Option<tokio::sync::MutexGuard<'_, ()>>, rpc::Error> {
        let Some(quota) = self.deps.content_quota else { return Ok(None) };
        let guard = self.quota_lock.lock().await;

        // Wait for committed documents to be stored, so that they count. The wait is limited, or
        // one that cannot be fetched would prevent its own replacement.
        let _timed_out = tokio::time::timeout(PENDING_TIMEOUT, async {
            while self.has_pending_documents().await {
                tokio::time::sleep(LOCK_RETRY_INTERVAL).await;
            }
        })
        .await;

        let documents = Arc::clone(&self.deps.documents);
        let name = name.to_owned();
        let check = move || quota.check(&lock(&documents).files, &name, &text);
        let checked = platform::task::spawn_blocking(check).await.map_err(rpc::Error::rejected)?;
        checked.map_err(rpc::Error::Rejected)?;
        Ok(Some(guard))
    }

    /// Returns whether the control log has added or removed documents that the files do not show.
    async fn has_pending_documents(&self) -> bool {
        let documents = self.documents().await;
        let differs = self.deps.view.read(|log| {
            let committed = log.documents().all();
            !documents.files.has_exactly(committed.keys().map(|name| name.as_str()))
                || committed
                    .iter()
                    .any(|(name, document)| documents.is_missing(name, document.hash))
        });
        differs == Some(true)
    }

    /// Validates a document and commits it for all nodes, on behalf of the operator `by`.
    pub(super) async fn put_document(
        &self,
        name: String,
        expected: Option<u64>,
        hash: Hash,
        bytes: Vec<u8>,
        by: &str,
    ) -> Result<ModelResponse, rpc::Error> {
        let limit = self.deps.view.tenant().map_or(MAX_BYTES, |_| MAX_TENANT_BYTES);
        let unpack = move || (decompress_within(&bytes, limit), bytes);
        let (text, bytes) =
            platform::task::spawn_blocking(unpack).await.map_err(rpc::Error::rejected)?;
        let text = text.map_err(|error| rpc::Error::Rejected(format!("{name}: {error}")))?;

        // Holds the quota lock until the document is committed.
        let mut _quota_guard = None;
        // A subsystem such as notifications checks its own documents. Any other is tested with the
        // rules.
        let checked = match self.deps.document_owners.iter().find(|owner| owner.owns(&name)) {
            Some(owner) => {
                Arc::clone(owner).prepare(&name, &text).await.map_err(|error| error.to_string())
            }
            None if is_valid_name(&name) => {
                _quota_guard = self.check_quota(&name, text).await?;
                let documents = Arc::clone(&self.deps.documents);
                let name = name.clone();
                let bytes = bytes.clone();
                let test = move || lock(&documents).validate(&name, &bytes);
                platform::task::spawn_blocking(test).await.map_err(rpc::Error::rejected)?
            }
            None => Err(format!("this release does not support the cluster-wide file {name}")),
        };
        checked.map_err(rpc::Error::Rejected)?;

        self.put_blob(bytes).await.map_err(rpc::Error::rejected)?;
        let is_secret = is_private(&name);
        let put =
            Command::PutDocument { name: name.into(), expected, hash: Some(hash), by: by.into() };
        match self.deps.view.propose(put).await.map_err(rpc::Error::outcome_unknown)? {
            CommandReply::Version(version) => Ok(ModelResponse::Version(version)),
            CommandReply::Rejected(refusal) => {
                // Queue the secrets for deletion. A duplicate request may have committed them, so
                // the cleanup checks the log first.
                let mut documents = self.documents().await;
                if is_secret {
                    documents.refused.push(hash);
                }
                Err(rpc::Error::rejected(refusal))
            }
            _ => Ok(ModelResponse::Accepted),
        }
    }

    /// Lists the cluster's documents, with any local problem.
    pub(super) async fn list_documents(&self) -> Result<ModelResponse, String> {
        let documents = self.documents().await;
        let views = self.deps.view.read(|log| {
            log.documents()
                .all()
                .iter()
                .map(|(name, document)| (name.to_string(), documents.view(name, document)))
                .collect()
        });
        views.map(ModelResponse::Documents).ok_or_else(|| "this node is shutting down".to_owned())
    }
}
