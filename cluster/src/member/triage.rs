//! Conditional triage. Triage state is a CRDT that any node may write, so two nodes cannot see each
//! other's concurrent changes. Conditional changes therefore all go through the leader.

use super::handlers::HandlerError;
use super::{COMMIT_TIMEOUT, Inner};
use crate::consensus::Error;
use crate::control::{self, ControlRequest, ControlResponse};
use crate::replication::{ReplicatedFinding, TriageUpdate};

impl Inner {
    /// Applies `update` unless the finding's triage has changed since the caller read `seen`.
    pub(super) async fn triage_if(
        &self,
        seen: Box<ReplicatedFinding>,
        update: Box<TriageUpdate>,
    ) -> Result<ControlResponse, HandlerError> {
        // The empty read only confirms that this node leads, or else names the leader.
        let leader = match self.consensus.read_linearizable(COMMIT_TIMEOUT, |_| ()).await {
            Ok(_) => return self.compare_and_triage(*seen, &update).await,
            Err(Error::NotLeader { leader, address: Some(address) }) => {
                self.current_address(leader, address)
            }
            Err(error) => return Ok(ControlResponse::Unknown(error.to_string())),
        };

        let request =
            ControlRequest::TriageIfUnchanged { seen: seen.clone(), update: update.clone() };
        Ok(match control::call(&self.transport, &leader, &request, COMMIT_TIMEOUT).await {
            Ok(ControlResponse::Finding(record)) => {
                // Lets the caller read its own change here. Gossip delivers it if this fails.
                let _ = self.replication.merge(vec![(*record).clone()]).await;
                ControlResponse::Finding(record)
            }
            // The leader's release lacks this request, so the condition is only checked locally.
            Ok(response) if response.is_undecodable() => {
                self.compare_and_triage(*seen, &update).await?
            }
            Ok(response) => response,
            Err(error) => ControlResponse::Unknown(error.to_string()),
        })
    }

    /// Checks the condition against the local replica, and applies `update` if it holds.
    async fn compare_and_triage(
        &self,
        seen: ReplicatedFinding,
        update: &TriageUpdate,
    ) -> Result<ControlResponse, HandlerError> {
        let _guard = self.triage_lock.lock().await;
        let id = seen.id;
        let expected = seen.triage().cloned();

        // The caller's node may know changes that have not arrived here yet.
        let merged = self.replication.merge(vec![seen]).await;
        merged.map_err(|error| HandlerError::Refused(error.to_string()))?;

        if self.replication.get(id).is_some_and(|record| record.triage() != expected.as_ref()) {
            return Ok(ControlResponse::Conflict);
        }
        Ok(self.apply_triage(id, update).await)
    }
}
