//! Operations to inspect and control the actors on nodes.

use super::{ClusterClient, Error};
use crate::actor_admin::message::{ActorAdminRequest, ActorCommand, NodeActors};
use crate::actor_admin::{ActorAdmin, fetch_actors};
use cluster::rpc;
use std::time::Duration;

/// Allows for the contacted node's own wait for its peers.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

impl ClusterClient {
    /// Sends a command to the actor at `path` on the named node.
    pub async fn send_actor_command(
        &self,
        node: &str,
        path: &str,
        act: ActorCommand,
    ) -> Result<(), Error> {
        let node = self.node(Some(node)).await?;
        let request = ActorAdminRequest::Command { path: path.to_owned(), act };
        match rpc::call::<ActorAdmin>(&node.transport, &node.address, &request, REQUEST_TIMEOUT)
            .await
        {
            Ok(_) => Ok(()),
            // A command whose response is lost or late may have been carried out.
            Err(rpc::Error::Transport(error)) if error.may_have_arrived() => {
                Err(Error::OutcomeUnknown(error.to_string()))
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Lists the actors of the named node, or of all nodes. With `states`, includes each actor's
    /// reported state.
    pub async fn actors(&self, node: Option<&str>, states: bool) -> Result<Vec<NodeActors>, Error> {
        let any = self.node(None).await?;
        let request = ActorAdminRequest::ListCluster { node: node.map(str::to_owned), states };
        Ok(fetch_actors(&any.transport, &any.address, &request, REQUEST_TIMEOUT).await?)
    }
}
