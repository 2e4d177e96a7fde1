//! Operations to publish and activate response playbooks.
//!
//! Publishing stores a new version, and activating selects the one that runs. The `plan_*` methods
//! change nothing, and describe what would happen. The *rollouts* are the nodes' reports of their
//! bundles and playbooks, of which `latest` is the most up to date.

use super::{ClusterClient, CommitOutcome, Error};
use cluster::BoxFuture;
use coordination::control_log::Command;
use formatting::plural;
use model_service::rollout::client::{self, hex_hash};
use model_service::rollout::message::PlaybookView;
use model_service::rollout::playbook_name;
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A published playbook version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct PublishedPlaybook {
    /// The playbook's name.
    pub name: String,
    /// The version number.
    pub version: u64,
}

impl ClusterClient {
    pub async fn playbooks(&self) -> Result<BTreeMap<String, PlaybookView>, Error> {
        Ok(self.rollouts().await?.latest.playbooks)
    }

    /// Describes the effect of publishing a playbook, which is none if its content is published.
    pub async fn plan_playbook(&self, bytes: &[u8]) -> Result<String, Error> {
        let name = playbook_name(bytes).map_err(|error| Error::Declined(error.to_string()))?;
        let all = self.rollouts().await?;
        let versions = all.latest.playbooks.get(&name).map(|playbook| &playbook.versions);
        let hash = hex_hash(bytes);
        let published = versions.into_iter().flatten().find(|(_, known)| **known == hash);

        Ok(match published {
            Some((version, _)) => format!("no change: already version {version} of {name}"),
            None => format!(
                "{} will store a new version of {name} (earlier versions: {}); the active \
                 version is unchanged",
                plural(all.nodes.len() as u64, "node", "nodes"),
                versions.map_or(0, BTreeMap::len)
            ),
        })
    }

    /// Uploads a playbook to the first node that accepts it, which distributes it to the others.
    pub async fn publish_playbook(&self, bytes: &[u8]) -> Result<PublishedPlaybook, Error> {
        // Rejects an invalid playbook before uploading it.
        playbook_name(bytes).map_err(|error| Error::Declined(error.to_string()))?;
        let publish = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move { client::publish(&self.transport, &address, bytes).await })
        };
        let (name, version) = self.submit(publish).await?;
        Ok(PublishedPlaybook { name, version })
    }

    /// Publishes and activates `sample`, unless the playbook has an active version, which the team
    /// may have edited.
    pub async fn ensure_active_playbook(&self, name: &str, sample: &str) -> Result<(), Error> {
        if self.playbooks().await?.get(name).is_none_or(|playbook| playbook.active.is_none()) {
            let published = self.publish_playbook(sample.as_bytes()).await?;
            self.activate_playbook(name, published.version).await?;
        }
        Ok(())
    }

    pub async fn plan_activation(&self, name: &str, version: u64) -> Result<String, Error> {
        let all = self.playbooks().await?;
        let playbook = all.get(name).ok_or_else(|| Error::unknown("playbook", name, all.keys()))?;
        if !playbook.versions.contains_key(&version) {
            return Err(Error::unknown("version", version, playbook.versions.keys()));
        }
        let before =
            playbook.active.map_or("none".to_owned(), |active| format!("version {active}"));
        Ok(format!("version {version} of {name} becomes active (previously: {before})"))
    }

    pub async fn activate_playbook(
        &self,
        name: &str,
        version: u64,
    ) -> Result<CommitOutcome, Error> {
        self.propose(Command::ActivatePlaybook { name: name.into(), version }).await
    }
}
