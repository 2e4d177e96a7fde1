//! Queries a node's unfinished work.

use crate::{Error, NodeClient};
use cluster::rpc;
use node_health::progress::{NodeProgress, ProgressRequest, ProgressService, REQUEST_TIMEOUT};

impl NodeClient {
    /// Returns the node's progress, or `None` if it runs a release that does not report it.
    pub async fn progress(&self) -> Result<Option<NodeProgress>, Error> {
        let request = ProgressRequest {};
        let call =
            rpc::call::<ProgressService>(&self.transport, &self.address, &request, REQUEST_TIMEOUT);
        match call.await {
            Ok(progress) => Ok(Some(progress)),
            // The service rejects nothing and every role may call it, so a rejection means that the
            // node lacks the service.
            Err(rpc::Error::Rejected(_)) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }
}
