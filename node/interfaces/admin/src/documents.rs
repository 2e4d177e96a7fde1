//! Distribution of rules and indicator lists to all nodes of a cluster.
//!
//! The control log holds each document's version and hash, and the compressed content is downloaded
//! by that hash.

use super::client::{NODE_TIMEOUT, unexpected};
use super::{ClusterClient, CommitOutcome, Error, NodeClient};
use cluster::transport::Transport;
use cluster::{BoxFuture, rpc};
use coordination::control_log::Command;
use coordination::features::Feature;
use model_service::rollout::client;
use model_service::rollout::message::{DocumentView, ModelRequest, ModelResponse};
use model_service::rollout::parsers::ParserService;
use parsers::Parsers;
use pipeline::adapters::documents::{SOURCE_URLS, compress, decompress};
use pipeline::adapters::parsers::ParserStore;
use std::collections::BTreeMap;
use std::time::Duration;
use subscriptions::source_urls::{SourceList, SourceUrls};

/// The number of polls before nodes that have not loaded the documents are reported.
const MAX_POLLS: usize = 50;

/// The number of attempts to fetch the parsers.
const PARSER_POLLS: usize = 10;

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The extent to which the nodes use the current documents.
pub struct Distribution {
    /// The number of nodes that were asked.
    pub nodes: usize,
    /// The reason of each node that does not use them, by name.
    pub missing: BTreeMap<String, String>,
}

/// A node's documents, by name.
pub type Documents = BTreeMap<String, DocumentView>;

async fn documents(transport: &Transport, address: &str) -> Result<Documents, rpc::Error> {
    match client::call(transport, address, &ModelRequest::Documents, &[]).await? {
        ModelResponse::Documents(all) => Ok(all),
        other => Err(rpc::Error::unexpected(&other)),
    }
}

impl ClusterClient {
    /// Lists the distributed documents, as seen by the first reachable node.
    pub async fn documents(&self) -> Result<Documents, Error> {
        let request = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move { documents(&self.transport, &address).await })
        };
        self.try_nodes(request).await
    }

    /// Downloads a document's content.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`], or [`Error::Unexpected`] if the content is corrupt.
    pub async fn document(&self, view: &DocumentView) -> Result<Vec<u8>, Error> {
        let pull = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move { client::download(&self.transport, &address, view.hash).await })
        };
        decompress(&self.try_nodes(pull).await?)
            .map_err(|error| Error::Unexpected(error.to_string()))
    }

    /// Returns the built-in and added parsers. It needs the permission to send events.
    pub async fn parsers(&self) -> Result<Parsers, Error> {
        let request = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move {
                rpc::call::<ParserService>(&self.transport, &address, &vec![], NODE_TIMEOUT).await
            })
        };

        let mut polls = 1;
        // A node may still be starting, or downloading a new version.
        let packed = loop {
            match self.try_nodes(request).await {
                Err(_) if polls < PARSER_POLLS => polls += 1,
                result => break result?,
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        };

        // An empty response means that no parsers have been added.
        if packed.is_empty() {
            return Ok(Parsers::default());
        }
        let json = decompress(&packed).map_err(|error| Error::Unexpected(error.to_string()))?;
        ParserStore::from_json(&json)
            .and_then(|store| store.compile())
            .map_err(|error| Error::Unexpected(error.to_string()))
    }

    /// Distributes a document to all nodes, provided that its current version is
    /// `expected_version`. The URLs in a list of rules or packs are stored apart, as secrets.
    pub async fn put_document(
        &self,
        name: &str,
        expected_version: Option<u64>,
        text: &[u8],
    ) -> Result<(), Error> {
        let Some(mut list) = SourceList::parse(name, text) else {
            return self.upload_document(name, expected_version, text).await;
        };
        let taken = list.take_urls();
        let (urls_version, mut urls) = self.versioned_source_urls().await?;

        // In both orders, an interruption leaves no entry without its URL.
        if taken.is_empty() {
            self.upload_document(name, expected_version, text).await?;
            if urls.prune(&list) {
                // The change has been made, and the next one repeats a failed cleanup.
                let _ = self.upload_document(SOURCE_URLS, urls_version, &urls.into_json()).await;
            }
            Ok(())
        } else if self.supports(Feature::SourceUrls).await? {
            urls.extend(&list, taken);
            self.upload_document(SOURCE_URLS, urls_version, &urls.into_json()).await?;
            self.upload_document(name, expected_version, &list.into_json()).await
        } else {
            // The nodes move the URLs after the last one has been upgraded.
            self.upload_document(name, expected_version, text).await
        }
    }

    /// Returns the whole URLs of the rules and packs. It needs the permission to change those.
    pub async fn source_urls(&self) -> Result<SourceUrls, Error> {
        let (_, urls) = self.versioned_source_urls().await?;
        Ok(urls)
    }

    async fn versioned_source_urls(&self) -> Result<(Option<u64>, SourceUrls), Error> {
        let Some(view) = self.documents().await?.remove(SOURCE_URLS) else {
            return Ok((None, SourceUrls::default()));
        };
        let urls = SourceUrls::from_json(&self.document(&view).await?);
        Ok((Some(view.version), urls.map_err(|error| Error::Unexpected(error.to_string()))?))
    }

    /// Returns `false` if a reachable member lacks `feature`.
    async fn supports(&self, feature: Feature) -> Result<bool, Error> {
        let members = self.member_statuses().await?;
        let mut levels = members.values().flatten().filter_map(|member| member.feature_level);
        Ok(levels.all(|level| level >= feature.level()))
    }

    async fn upload_document(
        &self,
        name: &str,
        expected_version: Option<u64>,
        text: &[u8],
    ) -> Result<(), Error> {
        let packed = &compress(text);
        let upload = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move {
                client::put_document(&self.transport, &address, name, expected_version, packed)
                    .await
            })
        };
        self.submit(upload).await
    }

    /// Removes a document by committing a version without content.
    pub async fn remove_document(
        &self,
        name: &str,
        expected_version: u64,
    ) -> Result<CommitOutcome, Error> {
        // The node fills in `by` with the authenticated operator.
        let command = Command::PutDocument {
            name: name.into(),
            expected: Some(expected_version),
            hash: None,
            by: Default::default(),
        };
        self.propose(command).await
    }

    /// Waits until all nodes use the current documents. Gives up after about ten seconds.
    pub async fn wait_for_documents(&self) -> Result<Distribution, Error> {
        let mut polls = 0;
        loop {
            let expected = self.documents().await?;
            let results = self.broadcast(fetch_documents).await?;
            let missing: BTreeMap<String, String> = results
                .iter()
                .filter_map(|(node, loaded)| {
                    Some((node.clone(), reason_for_lag(loaded, &expected)?))
                })
                .collect();

            polls += 1;
            if missing.is_empty() || polls == MAX_POLLS {
                return Ok(Distribution { nodes: results.len(), missing });
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// Returns why a node does not use the `expected` documents, or `None` if it does.
fn reason_for_lag(loaded: &Result<Documents, Error>, expected: &Documents) -> Option<String> {
    let loaded = match loaded {
        Ok(loaded) => loaded,
        Err(error) => return Some(error.to_string()),
    };
    if loaded.keys().ne(expected.keys()) {
        return Some("not loaded".to_owned());
    }

    loaded.iter().find_map(|(name, document)| match &document.problem {
        Some(problem) => Some(format!("{name}: {problem}")),
        None if document.hash != expected[name].hash => Some("not loaded".to_owned()),
        None => None,
    })
}

async fn fetch_documents(node: NodeClient) -> Result<Documents, Error> {
    match tokio::time::timeout(NODE_TIMEOUT, documents(&node.transport, &node.address)).await {
        Ok(result) => Ok(result?),
        Err(_) => unexpected(&"request timed out"),
    }
}
