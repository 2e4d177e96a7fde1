//! Operations to inspect and control the actors on nodes.

use super::{Cluster, Error};
use crate::actor_admin::message::{Act, NodeActors, StewardRequest};
use crate::actor_admin::{Steward, ask};
use cluster::rpc;
use std::time::Duration;

/// Allows for the contacted node's own wait for its peers.
const TIME: Duration = Duration::from_secs(4);

impl Cluster {
    /// Sends a command to the actor at `path` on the named node.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`], [`Error::Unknown`] or [`Error::Declined`].
    pub async fn act(&self, node: &str, path: &str, act: Act) -> Result<(), Error> {
        let node = self.node(Some(node)).await?;
        let request = StewardRequest::Act { path: path.to_owned(), act };
        match rpc::call::<Steward>(&node.fabric, &node.address, &request, TIME).await {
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
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] or [`Error::Declined`].
    pub async fn actors(&self, node: Option<&str>, states: bool) -> Result<Vec<NodeActors>, Error> {
        let any = self.node(None).await?;
        let request = StewardRequest::Everywhere { node: node.map(str::to_owned), states };
        Ok(ask(&any.fabric, &any.address, &request, TIME).await?)
    }
}
