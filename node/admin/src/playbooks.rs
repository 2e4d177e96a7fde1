//! Response playbooks that a cluster agrees on.

use super::{Cluster, Error, Outcome};
use cluster::BoxFuture;
use models::rollout::asking::{self, hash_of};
use models::rollout::message::PlaybookView;
use models::rollout::playbook_name;
use regions::control_log::Command;
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A version of a playbook that is known.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Published {
    /// Its name.
    pub name: String,
    /// Its version.
    pub version: u64,
}

impl Cluster {
    /// All playbooks, by name.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn playbooks(&self) -> Result<BTreeMap<String, PlaybookView>, Error> {
        Ok(self.rollouts().await?.known.playbooks)
    }

    /// What publishing a document would do.
    ///
    /// # Errors
    /// [`Error::Declined`] when it is no playbook, [`Error::NoAnswer`].
    pub async fn plan_playbook(&self, bytes: &[u8]) -> Result<String, Error> {
        let name = playbook_name(bytes).map_err(Error::Declined)?;
        let all = self.rollouts().await?;
        let versions = all.known.playbooks.get(&name).map(|p| &p.versions);
        let hash = hash_of(bytes);
        Ok(match versions.and_then(|v| v.iter().find(|(_, known)| **known == hash)) {
            Some((version, _)) => format!("nothing: it is version {version} of {name} already"),
            None => format!(
                "{} nodes store a new version of {name} beside the {} existing ones; the active \
                 version stays",
                all.nodes.len(),
                versions.map_or(0, BTreeMap::len)
            ),
        })
    }

    /// Uploads a document to the first node that accepts it, which publishes it to all.
    ///
    /// # Errors
    /// [`Error::Declined`], [`Error::NoAnswer`].
    pub async fn publish_playbook(&self, bytes: &[u8]) -> Result<Published, Error> {
        playbook_name(bytes).map_err(Error::Declined)?;
        let publish = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move { asking::publish(&self.fabric, &address, bytes).await })
        };
        let (name, version) = self.submit(publish).await?;
        Ok(Published { name, version })
    }

    /// What activating a version of a playbook would do.
    ///
    /// # Errors
    /// [`Error::Unknown`], [`Error::NoAnswer`].
    pub async fn plan_activation(&self, name: &str, version: u64) -> Result<String, Error> {
        let all = self.playbooks().await?;
        let playbook = all.get(name).ok_or_else(|| Error::Unknown {
            what: "playbook",
            name: name.to_owned(),
            known: all.keys().cloned().collect(),
        })?;
        if !playbook.versions.contains_key(&version) {
            return Err(Error::Unknown {
                what: "version",
                name: version.to_string(),
                known: playbook.versions.keys().map(u64::to_string).collect(),
            });
        }
        let before =
            playbook.active.map_or("none".to_owned(), |active| format!("version {active}"));
        Ok(format!("version {version} of {name} becomes active; before: {before}"))
    }

    /// Activates a version of a playbook.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn activate_playbook(&self, name: &str, version: u64) -> Result<Outcome, Error> {
        self.propose(Command::ActivatePlaybook { name: name.into(), version }).await
    }
}
