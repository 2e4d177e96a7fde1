//! Cluster-wide exceptions, which suppress matching verdicts.

use super::limits::EXCEPTIONS;
use super::reply::{Answer, Noun, Refusal, Reply, check_room};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::exception::{Exception, ExceptionId};

/// Exceptions by id.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exceptions {
    all: BTreeMap<ExceptionId, Exception>,
    changed: u64,
}

impl Exceptions {
    pub const fn all(&self) -> &BTreeMap<ExceptionId, Exception> {
        &self.all
    }

    /// Returns the log index of the last change, for cheap change detection.
    pub const fn changed(&self) -> u64 {
        self.changed
    }

    pub(super) fn add(&mut self, index: u64, exception: &Exception) -> Answer {
        exception.check().map_err(Refusal::Exception)?;
        let id = exception.id();
        if self.all.get(&id) == Some(exception) {
            return Ok(Reply::Unchanged);
        }
        if !self.all.contains_key(&id) {
            check_room(Noun::Exception, self.all.len(), EXCEPTIONS)?;
        }
        self.all.insert(id, exception.clone());
        self.changed = index;
        Ok(Reply::Done)
    }

    pub(super) fn remove(&mut self, index: u64, id: ExceptionId) -> Answer {
        if self.all.remove(&id).is_none() {
            return Ok(Reply::Unchanged);
        }
        self.changed = index;
        Ok(Reply::Done)
    }
}
