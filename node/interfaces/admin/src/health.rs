//! Queries for the nodes' health warnings, stalls and diagnostics.

use super::client::{NODE_TIMEOUT, unexpected};
use super::{ClusterClient, Error, NodeClient, NodeResults};
use actor_admin::ActorAdmin;
use actor_admin::message::{ActorAdminRequest, ActorAdminResponse, HealthView};
use cluster::rpc;
use node_health::diagnostics::{DiagnosticsRequest, DiagnosticsService, NodeDiagnostics};
use node_health::stalls::{Stall, StallMonitor, StallRequest};

impl ClusterClient {
    /// Returns each member's health warnings. Members that are unreachable or run a release without
    /// this request yield an error.
    pub async fn health(&self) -> Result<NodeResults<HealthView>, Error> {
        self.broadcast(|node| async move { node.health().await }).await
    }

    /// Returns the input that waits on each member without verdicts, or `None` for a member that is
    /// still starting or runs a release that cannot tell.
    pub async fn stalls(&self) -> Result<NodeResults<Option<Vec<Stall>>>, Error> {
        self.broadcast(|node| async move { node.stalls().await }).await
    }

    /// Returns each member's dependencies, logged errors and own metrics.
    pub async fn diagnostics(&self) -> Result<NodeResults<NodeDiagnostics>, Error> {
        self.broadcast(|node| async move { node.diagnostics().await }).await
    }
}

impl NodeClient {
    async fn stalls(&self) -> Result<Option<Vec<Stall>>, Error> {
        let request = StallRequest::List;
        let call =
            rpc::call::<StallMonitor>(&self.transport, &self.address, &request, NODE_TIMEOUT);
        match call.await {
            Ok(response) => Ok(Some(response.stalls)),
            // The service rejects no listing, so the node lacks it.
            Err(rpc::Error::Rejected(_) | rpc::Error::Unsupported(_)) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    async fn diagnostics(&self) -> Result<NodeDiagnostics, Error> {
        let request = DiagnosticsRequest {};
        let call =
            rpc::call::<DiagnosticsService>(&self.transport, &self.address, &request, NODE_TIMEOUT);
        Ok(call.await?)
    }

    pub async fn health(&self) -> Result<HealthView, Error> {
        let request = ActorAdminRequest::Health;
        match rpc::call::<ActorAdmin>(&self.transport, &self.address, &request, NODE_TIMEOUT)
            .await?
        {
            ActorAdminResponse::Health(health) => Ok(health),
            other => unexpected(&other),
        }
    }
}
