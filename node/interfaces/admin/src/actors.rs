//! Operations to inspect and control the actors on nodes.
//!
//! A request normally goes through another node, the *relay*, which audits it and forwards it to
//! the target.

use super::client::{CHANGE_TIMEOUT, member, status, unexpected};
use super::{ClusterClient, Error, ReachableNode};
use actor_admin::message::{
    ActorAdminRequest, ActorAdminResponse, ActorCommand, NodeActors, NodeRequest, QueryTarget,
};
use actor_admin::{ActorAdmin, fetch_actors};
use cluster::rpc;
use serde_json::Value;
use std::time::Duration;

/// Allows for the contacted node's own wait for its peers.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// The information that a list of actors includes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActorDetail {
    /// The lifecycle status and the mailbox.
    Status,
    /// Also the state that each actor reports about itself.
    State,
}

impl ClusterClient {
    /// Returns a reachable node, if possible not `target`, which a command may cut off or stop
    /// before it has recorded the command in the audit log.
    async fn relay_for(&self, target: &str) -> Result<ReachableNode, Error> {
        for address in &self.nodes {
            if let Ok(status) = status(&self.transport, address).await
                && status.name != target
            {
                return Ok(ReachableNode { address: address.clone(), status });
            }
        }
        self.first_reachable().await
    }

    /// Has the named node execute a request. `user` is the name of the user of this node's API.
    async fn forward(
        &self,
        node: &str,
        user: Option<&str>,
        request: NodeRequest,
    ) -> Result<ActorAdminResponse, Error> {
        let ReachableNode { address, status } = self.relay_for(node).await?;
        member(&status, node)?;
        let user = user.map(str::to_owned);
        let request = ActorAdminRequest::Forward { node: node.to_owned(), user, request };

        match rpc::call::<ActorAdmin>(&self.transport, &address, &request, CHANGE_TIMEOUT).await {
            // A command whose response is lost or late may have been carried out.
            Err(rpc::Error::Transport(error)) if error.may_have_arrived() => {
                Err(Error::OutcomeUnknown(error.to_string()))
            }
            result => Ok(result?),
        }
    }

    /// Sends a command to the actor at `path` on the named node.
    pub async fn send_actor_command(
        &self,
        node: &str,
        path: &str,
        command: ActorCommand,
        user: Option<&str>,
    ) -> Result<(), Error> {
        self.forward(node, user, NodeRequest::Command { path: path.to_owned(), command })
            .await
            .map(drop)
    }

    /// Requests the state of an actor on the named node through its mailbox.
    pub async fn query_actor(&self, node: &str, target: QueryTarget) -> Result<Value, Error> {
        match self.forward(node, None, NodeRequest::Query(target)).await? {
            ActorAdminResponse::Text(state) => {
                serde_json::from_str(&state).map_err(|error| Error::Unexpected(error.to_string()))
            }
            other => unexpected(&other),
        }
    }

    /// Returns the named node's log filter, after applying `level` to it if that is given.
    pub async fn log_level(
        &self,
        node: &str,
        level: Option<&str>,
        user: Option<&str>,
    ) -> Result<String, Error> {
        match self.forward(node, user, NodeRequest::LogLevel(level.map(str::to_owned))).await? {
            ActorAdminResponse::Text(filter) => Ok(filter),
            other => unexpected(&other),
        }
    }

    /// Lists the actors of the named node, or of all nodes.
    pub async fn actors(
        &self,
        node: Option<&str>,
        detail: ActorDetail,
    ) -> Result<Vec<NodeActors>, Error> {
        let states = detail == ActorDetail::State;
        let any = self.node(None).await?;
        let request = ActorAdminRequest::ListCluster { node: node.map(str::to_owned), states };
        Ok(fetch_actors(&any.transport, &any.address, &request, REQUEST_TIMEOUT).await?)
    }
}
