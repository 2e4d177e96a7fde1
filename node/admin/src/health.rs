//! Queries for the nodes' health warnings.

use super::asking::{NODE_TIME, unexpected};
use super::{Answers, Cluster, Error, Node};
use crate::actor_admin::Steward;
use crate::actor_admin::message::{HealthView, StewardRequest, StewardResponse};
use cluster::rpc;

impl Cluster {
    /// Returns each member's health warnings. Members that are unreachable or run a release without
    /// this request yield an error.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn health(&self) -> Result<Answers<HealthView>, Error> {
        self.each(|fabric, address| async move { Node { fabric, address }.health().await }).await
    }
}

impl Node {
    /// Returns the node's health warnings.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the request fails.
    pub async fn health(&self) -> Result<HealthView, Error> {
        let request = StewardRequest::Health;
        match rpc::call::<Steward>(&self.fabric, &self.address, &request, NODE_TIME).await? {
            StewardResponse::Health(health) => Ok(health),
            other => unexpected(&other),
        }
    }
}
