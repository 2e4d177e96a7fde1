//! The status of each member as operators see it, checked against the leader's.

use super::client::{NODE_TIMEOUT, status};
use super::{ClusterClient, Error, NodeResults};
use cluster::control::{self, NodeRole, NodeStatus};
use cluster::transport::Transport;
use coordination::features::FeatureLevel;
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use utoipa::ToSchema;

/// The interval between requests to a member that lags behind the leader.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A member's status with its release.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct MemberStatus {
    /// The member's own status, except that `serving` is false if it is not applying the control
    /// log.
    #[serde(flatten)]
    pub status: NodeStatus,
    /// The member's release, or `None` for releases that do not advertise it.
    pub release: Option<String>,
    /// The feature level that the member supports, or `None` if that request failed.
    pub feature_level: Option<FeatureLevel>,
}

impl ClusterClient {
    /// Returns the archived records that only one member has, for each member with an archive.
    pub async fn records_without_copy(&self) -> Result<NodeResults<u64>, Error> {
        self.broadcast(|node| async move {
            Ok(archive::client::records_without_copy(&node.transport, &node.address).await?)
        })
        .await
    }

    /// Returns each member's status. A member that lags behind the leader and makes no progress is
    /// reported as not serving regardless of its own claim.
    pub async fn member_statuses(&self) -> Result<NodeResults<MemberStatus>, Error> {
        let statuses = self.statuses().await?;
        let leaders = statuses
            .values()
            .flatten()
            .filter(|status| status.role == NodeRole::Leader && status.durable);
        let committed = leaders.map(|leader| leader.applied).max().unwrap_or_default();

        let mut checks = JoinSet::new();
        for (name, result) in statuses {
            let transport = Arc::clone(&self.transport);
            checks.spawn(async move {
                match result {
                    Ok(status) => (name, Ok(check(&transport, status, committed).await)),
                    Err(error) => (name, Err(error)),
                }
            });
        }
        Ok(checks.join_all().await.into_iter().collect())
    }
}

/// Adds a member's release, and clears `serving` if it is behind the leader's index `committed` and
/// does not advance in time.
async fn check(transport: &Transport, mut status: NodeStatus, committed: u64) -> MemberStatus {
    if status.serving && status.applied < committed {
        status.serving = timeout(NODE_TIMEOUT, wait_for_progress(transport, &status)).await.is_ok();
    }

    // The node ID 0 accepts whichever node is at the address.
    let capabilities =
        control::capabilities(transport, &status.address, 0, NODE_TIMEOUT).await.ok();
    let feature_level = capabilities.as_ref().map(|capabilities| capabilities.level);
    let release = capabilities.and_then(|capabilities| capabilities.release);
    MemberStatus { status, release, feature_level }
}

/// Waits until the member's applied index exceeds that in `before`.
async fn wait_for_progress(transport: &Transport, before: &NodeStatus) {
    let has_advanced = |now: NodeStatus| now.applied > before.applied;
    while !status(transport, &before.address).await.is_ok_and(has_advanced) {
        sleep(POLL_INTERVAL).await;
    }
}
