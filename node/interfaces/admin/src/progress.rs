//! Queries a node's unfinished work.

use crate::{Error, NodeClient};
use cluster::rpc;
use node_health::progress::{NodeProgress, ProgressRequest, ProgressService, REQUEST_TIMEOUT};

impl NodeClient {
    pub async fn progress(&self) -> Result<NodeProgress, Error> {
        let request = ProgressRequest {};
        let call =
            rpc::call::<ProgressService>(&self.transport, &self.address, &request, REQUEST_TIMEOUT);
        Ok(call.await?)
    }
}
