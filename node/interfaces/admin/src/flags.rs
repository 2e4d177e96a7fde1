//! Cluster-wide flags, stored in the control log.

use super::client::unexpected;
use super::{ClusterClient, CommitOutcome, Error};
use cluster::control::{ControlRequest, ControlResponse};
use coordination::control_log::{
    BACKGROUND_QUIET_FLAG, BACKGROUND_SEVERITY_FLAG, Command, HIGH_PRIORITY_FLAG,
    INTERNAL_NETWORKS_FLAG,
};
use datapath::protocol::priority::check_senders;
use features::networks::InternalNetworks;
use incidents::grouping::BackgroundSeverity;
use incidents::settled::QuietPeriod;
use std::collections::BTreeMap;

/// The flags at one point of the control log.
pub struct FlagSnapshot {
    /// The log index that the values reflect.
    pub applied: u64,
    pub values: BTreeMap<String, String>,
}

impl ClusterClient {
    /// Returns the current flags. The read is linearizable, so it needs a quorum.
    pub async fn flags(&self) -> Result<FlagSnapshot, Error> {
        self.read_flags(ControlRequest::Flags { linearizable: true }).await
    }

    /// Returns the possibly stale flags of any node, which responds immediately.
    pub async fn local_flags(&self) -> Result<FlagSnapshot, Error> {
        self.read_flags(ControlRequest::Flags { linearizable: false }).await
    }

    async fn read_flags(&self, request: ControlRequest) -> Result<FlagSnapshot, Error> {
        // This follows redirects to the leader. A stale read gets none, so any node answers it.
        match self.call_leader(&request).await? {
            ControlResponse::Flags { applied, flags } => {
                Ok(FlagSnapshot { applied, values: flags })
            }
            other => unexpected(&other),
        }
    }

    /// Sets a flag, or clears it if `value` is `None`.
    pub async fn set_flag(&self, name: &str, value: Option<&str>) -> Result<CommitOutcome, Error> {
        // The control log stores flags as plain text, so values with a syntax are checked here.
        if let (INTERNAL_NETWORKS_FLAG, Some(list)) = (name, value) {
            list.parse::<InternalNetworks>().map_err(|error| Error::Declined(error.to_string()))?;
        }
        if let (HIGH_PRIORITY_FLAG, Some(list)) = (name, value) {
            check_senders(list).map_err(|error| Error::Declined(error.to_string()))?;
        }
        if let (BACKGROUND_SEVERITY_FLAG, Some(severity)) = (name, value) {
            severity
                .parse::<BackgroundSeverity>()
                .map_err(|error| Error::Declined(error.to_string()))?;
        }
        if let (BACKGROUND_QUIET_FLAG, Some(period)) = (name, value) {
            period.parse::<QuietPeriod>().map_err(|error| Error::Declined(error.to_string()))?;
        }
        self.propose(Command::SetFlag { name: name.into(), value: value.map(Into::into) }).await
    }
}
