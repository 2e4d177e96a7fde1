//! The settings that users choose for themselves.

use super::access::AccessControl;
use super::limits::MAX_DEFAULT_FILTER_BYTES;
use super::reply::{ApplyResult, CommandReply, ObjectKind, check_size, unknown};
use domain::Text;
use erasure::{Erasures, UNDATED};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The preferences of all users.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Preferences {
    default_filters: BTreeMap<Text, Text>,
}

impl Preferences {
    /// Returns the search with which a user's list of incidents starts.
    pub fn default_filter(&self, user: &str) -> Option<&Text> {
        self.default_filters.get(user)
    }

    pub(super) fn set_default_filter(
        &mut self,
        user: &Text,
        filter: Option<&Text>,
        access: &AccessControl,
    ) -> ApplyResult {
        if !access.users().contains_key(user) {
            return Err(unknown(ObjectKind::User, user));
        }
        let Some(filter) = filter else {
            return Ok(CommandReply::done_if(self.default_filters.remove(user).is_some()));
        };

        check_size(ObjectKind::DefaultFilter, filter.len(), MAX_DEFAULT_FILTER_BYTES)?;
        let previous = self.default_filters.insert(user.clone(), filter.clone());
        Ok(CommandReply::done_if(previous.as_ref() != Some(filter)))
    }

    /// Drops the preferences of removed users.
    pub(super) fn prune(&mut self, access: &AccessControl) {
        self.default_filters.retain(|user, _| access.users().contains_key(user));
    }

    /// Drops the filters that belong to an erased subject or mention one. Masking the name instead
    /// would change what a filter matches.
    pub(super) fn erase(&mut self, erasures: &Erasures) {
        self.default_filters.retain(|user, filter| !erasures.covers([user, &*filter], UNDATED));
    }
}
