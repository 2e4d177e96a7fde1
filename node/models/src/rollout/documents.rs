//! Rules and lists of indicators that all nodes of the cluster got: from the hashes of the control
//! log to files in this node's folder, and to the rules that are in use. The targets that are told
//! of findings come in the same way, and are read by [`notify`]; so does what responses act
//! with, for [`respond`].

use super::limits::BUNDLE_BYTES;
use super::message::{DocumentView, ModelResponse};
use super::{Core, Error, blobs, lock};
use cluster::rpc;
use host::files;
use pipeline::adapters::documents::{Documents, is_name, is_private, unpack};
use pipeline::rules::Rules;
use regions::control_log::{Command, Hash, Reply};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use text::visible;

/// A node's local state of the cluster-wide documents.
pub struct Given {
    files: Documents,
    rules: Arc<Rules>,
    /// The hash and error of each rejected document, by name.
    problems: BTreeMap<String, (Hash, String)>,
    /// The documents added since the rules were last loaded.
    new: Vec<New>,
    /// Whether any were removed since then.
    fewer: bool,
    /// Documents with secrets whose proposal was refused.
    refused: Vec<Hash>,
}

/// A compressed new document, with its previous version's hash and content.
struct New {
    name: String,
    hash: Hash,
    packed: Vec<u8>,
    before: Option<(String, Vec<u8>)>,
}

impl Given {
    pub fn new(files: Documents, rules: Arc<Rules>) -> Arc<Mutex<Self>> {
        let (problems, new, fewer, refused) = (BTreeMap::new(), Vec::new(), false, Vec::new());
        Arc::new(Mutex::new(Self { files, rules, problems, new, fewer, refused }))
    }

    /// Returns a warning for each document of the cluster that this node does not use.
    pub(super) fn warnings(&self) -> Vec<String> {
        let warning = |(name, (_, reason)): (&String, &(Hash, String))| {
            format!("this node does not use {name}: {}; correct it or remove it", visible(reason))
        };
        self.problems.iter().map(warning).collect()
    }

    fn lacks(&self, name: &str, hash: Hash) -> bool {
        let refused = self.problems.get(name).is_some_and(|(known, _)| *known == hash);
        !refused && !self.files.has(name, &hex(hash))
    }

    /// Returns the stored documents with secrets that the control log does not reference.
    fn former(&mut self, named: &BTreeMap<String, Hash>) -> Vec<Hash> {
        let refused = std::mem::take(&mut self.refused);
        let here = self.files.private().filter_map(|hash| blake3::Hash::from_hex(hash).ok());
        here.map(Hash::from)
            .chain(refused)
            .filter(|hash| !named.values().any(|known| known == hash))
            .collect()
    }

    fn take(&mut self, name: &str, hash: Hash, packed: &[u8]) {
        self.problems.remove(name);
        let before = self.files.get(name);
        let new = New { name: name.to_owned(), hash, packed: packed.to_vec(), before };
        match self.files.put(name, &hex(hash), packed) {
            Ok(()) if is_private(name) => {}
            Ok(()) => self.new.push(new),
            Err(error) => self.refuse(name, hash, error.to_string()),
        }
    }

    fn refuse(&mut self, name: &str, hash: Hash, reason: String) {
        tracing::error!("{name} of the cluster is not used here: {reason}");
        self.problems.insert(name.to_owned(), (hash, reason));
    }

    /// Removes documents that the cluster has dropped, and reloads the rules if anything changed.
    fn settle(&mut self, named: &BTreeMap<String, Hash>) {
        self.problems.retain(|name, _| named.contains_key(name));
        if !self.files.are(named.keys().map(String::as_str)) {
            match self.files.keep(named.keys().map(String::as_str)) {
                Ok(removed) => self.fewer |= removed,
                Err(error) => tracing::error!("{error}"),
            }
        }
        let new = std::mem::take(&mut self.new);
        if !std::mem::take(&mut self.fewer) && new.is_empty() {
            return;
        }
        match self.rules.read_again() {
            Ok(()) => tracing::info!("rules and indicators are those of the cluster now"),
            Err(_) => {
                if let Err(error) = self.read_each(new) {
                    tracing::error!("{error}");
                }
            }
        }
    }

    /// Loads the new documents one at a time and reverts those that fail, so that a bad one blocks
    /// neither the others nor a restart.
    fn read_each(&mut self, new: Vec<New>) -> Result<(), files::Error> {
        new.iter().try_for_each(|one| self.back(&one.name, one.before.as_ref()))?;
        for New { name, hash, packed, before } in new {
            self.files.put(&name, &hex(hash), &packed)?;
            if let Err(reason) = self.rules.read_again() {
                self.back(&name, before.as_ref())?;
                self.refuse(&name, hash, reason);
            }
        }
        Ok(())
    }

    /// Restores a document's previous version, or quarantines it if there is none.
    fn back(&mut self, name: &str, before: Option<&(String, Vec<u8>)>) -> Result<(), files::Error> {
        match before {
            Some((hash, packed)) => self.files.put(name, hash, packed),
            None => self.files.set_aside(name),
        }
    }

    /// Checks that a document can be loaded.
    fn test(&mut self, name: &str, packed: &[u8]) -> Result<(), String> {
        let before = self.files.get(name);
        let put = self.files.put(name, "tested", packed).map_err(|error| error.to_string());
        let read = put.and_then(|()| self.rules.check());
        let back = self.back(name, before.as_ref()).map_err(|error| error.to_string());
        read.and(back)
    }
}

fn hex(hash: Hash) -> String {
    blake3::Hash::from(hash).to_string()
}

impl Core {
    /// Fetches and applies the documents in the control log. Returns whether any are still missing.
    pub(super) async fn follow_documents(
        &self,
        named: BTreeMap<String, Hash>,
        peers: &[(u64, String)],
    ) -> Result<bool, Error> {
        // Delete a removed channel's secrets. The blob goes before the file, so that a crash leaves
        // no orphan.
        let former = lock(&self.needs.given).former(&named);
        for hash in former {
            self.blobs.remove(hash).await?;
        }
        let mut missing = false;
        for (name, hash) in &named {
            if !lock(&self.needs.given).lacks(name, *hash) {
                continue;
            }
            let packed = match self.blobs.get(*hash).await? {
                Some(packed) => packed,
                None => match blobs::pull(&self.needs.fabric, peers, *hash, BUNDLE_BYTES).await {
                    Ok(packed) => {
                        self.put(packed.clone()).await?;
                        Arc::new(packed)
                    }
                    Err(_) => {
                        missing = true;
                        continue;
                    }
                },
            };
            let (name, hash) = (name.clone(), *hash);
            self.with_documents(move |given| given.take(&name, hash, &packed)).await;
        }
        self.with_documents(move |given| given.settle(&named)).await;
        Ok(missing)
    }

    /// Runs `act` on the blocking thread pool.
    async fn with_documents(&self, act: impl FnOnce(&mut Given) + Send + 'static) {
        let given = Arc::clone(&self.needs.given);
        let done = tokio::task::spawn_blocking(move || act(&mut lock(&given))).await;
        if let Err(error) = done {
            tracing::error!("documents of the cluster are not used here: {error}");
        }
    }

    /// Validates a document and commits it for all nodes, on behalf of the operator `by`.
    pub(super) async fn give(
        &self,
        name: String,
        expected: Option<u64>,
        (hash, bytes): (Hash, Vec<u8>),
        by: &str,
    ) -> Result<ModelResponse, rpc::Error> {
        let text = unpack(&bytes).map_err(|error| format!("{name}: {error}"));
        let text = text.map_err(rpc::Error::Rejected)?;
        let checked = match self.needs.document_owners.iter().find(|owner| owner.owns(&name)) {
            Some(owner) => Arc::clone(owner).prepare(&name, &text).await,
            None if is_name(&name) => {
                drop(text);
                let (given, tested) =
                    (Arc::clone(&self.needs.given), (name.clone(), bytes.clone()));
                let test = move || lock(&given).test(&tested.0, &tested.1);
                tokio::task::spawn_blocking(test).await.map_err(rpc::Error::rejected)?
            }
            None => Err(format!("{name} is not a document of this version")),
        };
        checked.map_err(rpc::Error::Rejected)?;
        self.put(bytes).await.map_err(rpc::Error::rejected)?;
        let (is_secret, name, by) = (is_private(&name), name.into(), by.into());
        let put = Command::PutDocument { name, expected, hash: Some(hash), by };
        match self.needs.view.propose(put).await.map_err(rpc::Error::outcome_unknown)? {
            Reply::Version(version) => Ok(ModelResponse::Version(version)),
            Reply::Refused(refusal) => {
                // A duplicate request may already have committed it, so cleanup checks the log
                // first.
                lock(&self.needs.given).refused.extend(is_secret.then_some(hash));
                Err(rpc::Error::rejected(refusal))
            }
            _ => Ok(ModelResponse::Taken),
        }
    }

    /// Lists the cluster's documents, with any local problem.
    pub(super) fn documents(&self) -> Result<ModelResponse, String> {
        let given = lock(&self.needs.given);
        let view = |(name, one): (&threat::Text, &regions::control_log::Document)| {
            let problem = match given.problems.get(&**name) {
                Some((hash, reason)) if *hash == one.hash => Some(reason.clone()),
                _ if given.lacks(name, one.hash) => Some("it is not there yet".to_owned()),
                _ => None,
            };
            let (version, hash, by) = (one.version, one.hash, one.by.to_string());
            (name.to_string(), DocumentView { version, hash, by, problem })
        };
        let all = self.needs.view.read(|log| log.documents().all().iter().map(view).collect());
        all.map(ModelResponse::Documents).ok_or_else(|| "this node is about to end".to_owned())
    }
}
