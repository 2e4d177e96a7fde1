//! Conditional triage. Triage state is a CRDT that any node may write, so two nodes cannot see each
//! other's concurrent changes. Conditional changes therefore all go through the leader.

use super::answers::Failure;
use super::{AGREE_TIME, Inner};
use crate::consensus::Error;
use crate::control::{self, CONFLICT, ControlRequest, ControlResponse, UNDECODABLE};
use crate::replication::{Record, Said};

impl Inner {
    /// Applies `update` unless the finding's triage has changed since the caller read `seen`.
    pub(super) async fn triage_if_unchanged(
        &self,
        seen: Box<Record>,
        said: Box<Said>,
    ) -> Result<ControlResponse, Failure> {
        let leader = match self.consensus.read_linearizable(AGREE_TIME, |_| ()).await {
            Ok(_) => return self.compare_and_triage(*seen, &said).await,
            Err(Error::NotLeader { address: Some(leader), .. }) => leader,
            Err(error) => return Ok(ControlResponse::Unknown(error.to_string())),
        };
        let request = ControlRequest::HandleIf { seen: seen.clone(), said: said.clone() };
        Ok(match control::ask(&self.fabric, &leader, &request, AGREE_TIME).await {
            Ok(ControlResponse::Threat(record)) => {
                // Lets the caller read its own change here. Gossip delivers it if this fails.
                let _ = self.replication.fold(vec![(*record).clone()]).await;
                ControlResponse::Threat(record)
            }
            // A leader of an older release: the condition holds at this node only.
            Ok(ControlResponse::Refused(reason)) if reason.starts_with(UNDECODABLE) => {
                self.compare_and_triage(*seen, &said).await?
            }
            Ok(response) => response,
            Err(error) => ControlResponse::Unknown(error.to_string()),
        })
    }

    async fn compare_and_triage(
        &self,
        seen: Record,
        said: &Said,
    ) -> Result<ControlResponse, Failure> {
        let _one = self.triaging.lock().await;
        let (id, expected) = (seen.id, seen.handling().cloned());
        // The caller's node may know changes that have not arrived here yet.
        let merged = self.replication.fold(vec![seen]).await;
        merged.map_err(|error| Failure::Refused(error.to_string()))?;
        if self.replication.get(id).is_some_and(|record| record.handling() != expected.as_ref()) {
            return Err(Failure::Refused(CONFLICT.into()));
        }
        Ok(self.handle(id, said).await)
    }
}
