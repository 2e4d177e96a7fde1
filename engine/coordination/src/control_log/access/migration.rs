//! Ties the keys and links from below feature level 6 to their creators.
//!
//! Below that level, a removal leaves a user's keys in place, and a key that was created with
//! another may name only that key. All replicas migrate when they apply the raise of the level.

use super::{AccessControl, AccessToken, TokenId, TokenKind};
use crate::control_log::audit::{AuditEntry, AuditLog};
use crate::control_log::tenants::GUEST_SUFFIX;
use crate::roles::{Permission, Resource};
use domain::{Text, Timestamp};
use percent_encoding::percent_decode_str;
use std::collections::{BTreeMap, BTreeSet};

impl AccessControl {
    /// Attributes keys and links to people, and revokes those of users who are known to be removed.
    ///
    /// A creator who is no user may be an operator, so a removal counts only if `audit` still has
    /// it. A guest, however, is always a user.
    pub(in crate::control_log) fn migrate_creators(&mut self, audit: &AuditLog) {
        let removals = removals(audit);
        self.attribute_to_people(&removals);

        let Self { people, passes } = self;
        let is_orphan = |token: &AccessToken| {
            let is_former_guest =
                token.by.ends_with(GUEST_SUFFIX) && !people.contains_key(&token.by);
            is_former_guest || removals.get(&token.by).is_some_and(|at| token.since <= *at)
        };
        passes.retain(|_, token| !(token.follows_creator() && is_orphan(token)));
    }

    /// Gives each token that a key has created the creator of that key.
    fn attribute_to_people(&mut self, removals: &BTreeMap<Text, Timestamp>) {
        let mut oldest_first: Vec<(&TokenId, &mut AccessToken)> = self.passes.iter_mut().collect();
        oldest_first.sort_by_key(|(_, token)| token.since);

        let mut creators_of_keys: BTreeMap<Text, Text> = BTreeMap::new();
        for (_, token) in oldest_first {
            let is_by_user =
                self.people.contains_key(&token.by) || removals.contains_key(&token.by);
            if token.kind != TokenKind::Session
                && !is_by_user
                && let Some(creator) = creators_of_keys.get(&token.by)
            {
                token.by = creator.clone();
            }

            let can_create = token.role.allows(Permission::Write(Resource::People));
            if token.kind == TokenKind::Key && can_create {
                creators_of_keys.insert(token.name.clone(), token.by.clone());
            }
        }
    }
}

/// Returns the users whose removal the audit log records, each with the time of the latest one.
fn removals(audit: &AuditLog) -> BTreeMap<Text, Timestamp> {
    let mut requests = BTreeSet::new();
    let (_, entries) = audit.after(0);
    for (_, entry, _) in entries {
        let Some(user) = user_to_remove(entry) else { continue };
        // The API records a request before it runs, and again with the same time if it fails.
        if entry.detail.starts_with("not done") {
            requests.remove(&(entry.at, user));
        } else {
            requests.insert((entry.at, user));
        }
    }
    requests.into_iter().map(|(at, user)| (user, at)).collect()
}

/// Returns the user named by a removal, either an operator's command or an API request.
fn user_to_remove(entry: &AuditEntry) -> Option<Text> {
    if *entry.action == *"RemovePerson" {
        return entry.detail.strip_prefix("done: remove user ").map(Text::from);
    }
    let name = entry.action.strip_prefix("DELETE /api/v1/people/")?;
    Some(percent_decode_str(name).decode_utf8().ok()?.as_ref().into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::roles::Role;

    /// Migrates keys, given as name and creator in the order of their creation. Returns the rest.
    fn migrate(keys: &[(&str, &str)], audit: &[(&str, &str)]) -> Vec<String> {
        let until = Timestamp::from_micros(100);
        let mut access = AccessControl::default();
        for (&(name, by), second) in keys.iter().zip(0..) {
            let key = AccessToken {
                kind: TokenKind::Key,
                name: name.into(),
                role: Role::Admin,
                by: by.into(),
                since: Timestamp::from_micros(second),
                until,
            };
            access.add_token(TokenId([second as u8; 32]), &key).unwrap();
        }
        let mut log = AuditLog::default();
        for &(action, detail) in audit {
            let actor = "boss".into();
            let entry =
                AuditEntry { at: until, actor, action: action.into(), detail: detail.into() };
            log.append(&entry).unwrap();
        }

        access.migrate_creators(&log);
        access.tokens().values().map(|key| format!("{} by {}", key.name, key.by)).collect()
    }

    #[test]
    fn key_created_through_keys_belongs_to_the_person() {
        let keys = [("a", "ann"), ("b", "a"), ("c", "b")];
        assert_eq!(migrate(&keys, &[]), ["a by ann", "b by ann", "c by ann"]);
    }

    #[test]
    fn only_keys_of_removed_users_are_revoked() {
        let keys =
            [("a", "ann@corp"), ("b", "a"), ("c", "bob"), ("d", "eve@provider"), ("e", "me")];
        let audit = [
            ("DELETE /api/v1/people/ann%40corp", ""),
            ("RemovePerson", "done: remove user bob"),
            ("DELETE /api/v1/people/me", ""),
            ("DELETE /api/v1/people/me", "not done: 409 Conflict"),
        ];
        assert_eq!(migrate(&keys, &audit), ["e by me"]);
    }
}
