//! Keeps the catalog of the cluster's current rules, so that only a change builds it again.
//!
//! Users' rules are in a document. The control log holds only its version and hash, and the content
//! is downloaded from a node.

use crate::{ClusterClient, Error};
use coordination::control_log::Document;
use model_service::rollout::message::DocumentView;
use pipeline::adapters::documents::RULES;
use rulebook::{RuleCatalog, RuleStore};
use std::sync::Arc;
use std::time::Duration;

/// A node learns of a new version shortly before it has fetched the content.
const DOWNLOAD_ATTEMPTS: usize = 20;
const DOWNLOAD_INTERVAL: Duration = Duration::from_millis(200);

/// The latest [`RuleCatalog`].
#[derive(Default)]
pub struct RuleCache(tokio::sync::Mutex<Option<Arc<RuleCatalog>>>);

impl RuleCache {
    /// Returns the catalog for the control log's rule document, or for none: the built-in rules.
    pub async fn get(
        &self,
        document: Option<(&ClusterClient, Document)>,
    ) -> Result<Arc<RuleCatalog>, Error> {
        let version = document.as_ref().map(|(_, document)| document.version);
        let mut cached = self.0.lock().await;
        if let Some(catalog) = cached.as_ref().filter(|catalog| catalog.version == version) {
            return Ok(Arc::clone(catalog));
        }

        let store = match document {
            Some((cluster, document)) => RuleStore::from_json(&download(cluster, &document).await?)
                .map_err(|reason| Error::Unexpected(format!("{RULES}: {reason}")))?,
            None => RuleStore::default(),
        };
        let catalog =
            platform::task::spawn_blocking(move || RuleCatalog::new(store, version)).await;
        let catalog = catalog.map_err(|error| Error::Unexpected(error.to_string()))?;
        Ok(Arc::clone(cached.insert(Arc::new(catalog))))
    }
}

async fn download(cluster: &ClusterClient, document: &Document) -> Result<Vec<u8>, Error> {
    let &Document { version, hash, .. } = document;
    // The download needs only the hash, so the author is left empty.
    let view = DocumentView { version, hash, by: String::new(), problem: None };
    for _ in 1..DOWNLOAD_ATTEMPTS {
        match cluster.document(&view).await {
            Ok(text) => return Ok(text),
            Err(_) => tokio::time::sleep(DOWNLOAD_INTERVAL).await,
        }
    }
    cluster.document(&view).await
}
