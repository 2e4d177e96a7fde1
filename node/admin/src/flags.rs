//! Flags that all nodes agree on.

use super::asking::unexpected;
use super::{Cluster, Error, Outcome};
use cluster::control::{ControlRequest, ControlResponse};
use regions::control_log::Command;
use std::collections::BTreeMap;

impl Cluster {
    /// The flags, and up to which index of the log they are so. With `local` any node answers at
    /// once with what it has; else the leader does, so that what was agreed on before is seen.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn flags(&self, local: bool) -> Result<(u64, BTreeMap<String, String>), Error> {
        match self.leader(&ControlRequest::Flags { linearizable: !local }).await? {
            ControlResponse::Flags(applied, flags) => Ok((applied, flags)),
            other => unexpected(&other),
        }
    }

    /// Sets a flag, or clears it.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn set_flag(&self, name: &str, value: Option<&str>) -> Result<Outcome, Error> {
        self.propose(Command::SetFlag { name: name.into(), value: value.map(Into::into) }).await
    }
}
