//! Distribution of rules and indicator lists to all nodes of a cluster.

use super::asking::{NODE_TIME, unexpected};
use super::{Answers, Cluster, Error, Outcome};
use cluster::fabric::Fabric;
use cluster::{BoxFuture, rpc};
use models::rollout::asking;
use models::rollout::message::{DocumentView, ModelRequest, ModelResponse};
use pipeline::adapters::documents::{pack, unpack};
use regions::control_log::Command;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// The number of polls before nodes that have not loaded the documents are reported.
const ASKED: usize = 50;

const PAUSE: Duration = Duration::from_millis(200);

/// A node's documents, by name.
pub type Documents = BTreeMap<String, DocumentView>;

async fn documents(fabric: &Fabric, address: &str) -> Result<Documents, rpc::Error> {
    match asking::ask(fabric, address, &ModelRequest::Documents, &[]).await? {
        ModelResponse::Documents(all) => Ok(all),
        other => Err(rpc::Error::unexpected(&other)),
    }
}

impl Cluster {
    /// Lists the distributed documents, as seen by the first reachable node.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn documents(&self) -> Result<Documents, Error> {
        let ask = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move { documents(&self.fabric, &address).await })
        };
        self.hand(ask).await
    }

    /// Downloads a document's content.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`], or [`Error::Unexpected`] if the content is corrupt.
    pub async fn document(&self, view: &DocumentView) -> Result<Vec<u8>, Error> {
        let pull = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move { asking::pull(&self.fabric, &address, view.hash).await })
        };
        unpack(&self.hand(pull).await?).map_err(|error| Error::Unexpected(error.to_string()))
    }

    /// Distributes a document to all nodes, provided that its current version is
    /// `expected_version`.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] or [`Error::Unreachable`].
    pub async fn give(&self, name: &str, known: Option<u64>, text: &[u8]) -> Result<(), Error> {
        let packed = &pack(text);
        let give = |address: String| -> BoxFuture<'_, _> {
            Box::pin(
                async move { asking::give(&self.fabric, &address, (name, known), packed).await },
            )
        };
        self.submit(give).await
    }

    /// Removes a document from all nodes.
    ///
    /// # Errors
    /// See [`Cluster::propose`].
    pub async fn take_away(&self, name: &str, known: u64) -> Result<Outcome, Error> {
        let (name, by) = (name.into(), Default::default());
        self.propose(Command::PutDocument { name, expected: Some(known), hash: None, by }).await
    }

    /// Waits until all nodes use the current documents. Returns the number of nodes, and the reason
    /// for each node that still does not.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn used_by(&self) -> Result<(usize, BTreeMap<String, String>), Error> {
        let mut asked = 0;
        loop {
            let meant = self.documents().await?;
            let answers: Answers<Documents> = self.each(ask).await?;
            let behind = |(name, answer): (&String, &Result<Documents, Error>)| {
                let why = match answer {
                    Err(error) => Some(error.to_string()),
                    Ok(all) if all.keys().ne(meant.keys()) => Some("it is behind".to_owned()),
                    Ok(all) => all.iter().find_map(|(name, one)| match &one.problem {
                        Some(problem) => Some(format!("{name}: {problem}")),
                        None if one.hash != meant[name].hash => Some("it is behind".to_owned()),
                        None => None,
                    }),
                };
                Some((name.clone(), why?))
            };
            let missing: BTreeMap<String, String> = answers.iter().filter_map(behind).collect();
            asked += 1;
            if missing.is_empty() || asked == ASKED {
                return Ok((answers.len(), missing));
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
}

async fn ask(fabric: Arc<Fabric>, address: String) -> Result<Documents, Error> {
    match tokio::time::timeout(NODE_TIME, documents(&fabric, &address)).await {
        Ok(answer) => Ok(answer?),
        Err(_) => unexpected(&"no answer in time"),
    }
}
