//! Certificate revocation by name.

use super::limits::MAX_BARRED_NAMES;
use super::reply::{ApplyResult, CommandReply, ObjectKind, check_capacity, check_name};
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The names whose certificates nodes reject, even if unexpired, until the bar is lifted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BarredNames {
    nodes: BTreeSet<Text>,
    operators: BTreeSet<Text>,
}

impl BarredNames {
    /// Returns the barred node names, which need not be members.
    pub const fn nodes(&self) -> &BTreeSet<Text> {
        &self.nodes
    }

    pub const fn operators(&self) -> &BTreeSet<Text> {
        &self.operators
    }

    pub(super) fn bar(&mut self, name: &Text, operator: bool) -> ApplyResult {
        let (noun, names) = self.names_mut(operator);
        check_name(noun, name)?;
        if names.contains(name) {
            return Ok(CommandReply::Unchanged);
        }
        check_capacity(noun, names.len(), MAX_BARRED_NAMES)?;
        names.insert(name.clone());
        Ok(CommandReply::Done)
    }

    pub(super) fn unbar(&mut self, name: &Text, operator: bool) -> ApplyResult {
        Ok(CommandReply::done_if(self.names_mut(operator).1.remove(name)))
    }

    const fn names_mut(&mut self, operator: bool) -> (ObjectKind, &mut BTreeSet<Text>) {
        if operator {
            (ObjectKind::Person, &mut self.operators)
        } else {
            (ObjectKind::Node, &mut self.nodes)
        }
    }
}
