//! What will hurt nodes before long.

use super::asking::{NODE_TIME, unexpected};
use super::{Answers, Cluster, Error, Node};
use crate::actor_admin::Steward;
use crate::actor_admin::message::{HealthView, StewardRequest, StewardResponse};
use cluster::rpc;

impl Cluster {
    /// What each member warns of; an error for those that are not reached, or of a release in which
    /// nodes did not know.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn health(&self) -> Result<Answers<HealthView>, Error> {
        self.each(|fabric, address| async move { Node { fabric, address }.health().await }).await
    }
}

impl Node {
    /// What it warns of.
    ///
    /// # Errors
    /// [`Error::Declined`].
    pub async fn health(&self) -> Result<HealthView, Error> {
        let request = StewardRequest::Health;
        match rpc::call::<Steward>(&self.fabric, &self.address, &request, NODE_TIME).await? {
            StewardResponse::Health(health) => Ok(health),
            other => unexpected(&other),
        }
    }
}
