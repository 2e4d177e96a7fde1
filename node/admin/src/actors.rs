//! The actors within nodes.

use super::{Cluster, Error};
use crate::actor_admin::message::{Act, NodeActors, StewardRequest};
use crate::actor_admin::{Steward, ask};
use cluster::rpc;
use std::time::Duration;

/// How long the node that is asked may take: it waits for the others.
const TIME: Duration = Duration::from_secs(4);

impl Cluster {
    /// Does something with an actor of the node of this name.
    ///
    /// # Errors
    /// [`Error::NoAnswer`], [`Error::Unknown`], [`Error::Declined`].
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

    /// The actors of all nodes, or of the one of this name, as any node knows; with `states`, also
    /// what each shows of its state.
    ///
    /// # Errors
    /// [`Error::NoAnswer`], [`Error::Declined`].
    pub async fn actors(&self, node: Option<&str>, states: bool) -> Result<Vec<NodeActors>, Error> {
        let any = self.node(None).await?;
        let request = StewardRequest::Everywhere { node: node.map(str::to_owned), states };
        Ok(ask(&any.fabric, &any.address, &request, TIME).await?)
    }
}
