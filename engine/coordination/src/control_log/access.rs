//! Users, their roles and their access tokens.
//!
//! A token is a secret of 32 random bytes. Only its hash is stored, so reading this state does not
//! allow impersonation. A sign-in link is a single-use token that is exchanged for a session.
//!
//! API keys and links *follow* the user who created them: a lock suspends them, and a removal
//! revokes them. The keys that only send logs do not, because detection would go blind.

mod migration;

use super::limits::{
    MAX_API_KEYS, MAX_PASSWORD_HASH_BYTES, MAX_SESSIONS_PER_USER, MAX_SIGN_IN_LINKS,
};
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, check_name, check_size,
    unknown,
};
use crate::roles::Role;
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The BLAKE3 hash of a token's secret.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, derive_more::Debug,
)]
#[debug("TokenId({})", self)]
pub struct TokenId(pub [u8; 32]);

impl TokenId {
    pub fn from_secret(secret: &[u8]) -> Self {
        Self(*blake3::hash(secret).as_bytes())
    }
}

impl fmt::Display for TokenId {
    /// Writes the first twelve hex digits, the short form that users see.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0[..6].iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// The type of an access token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TokenKind {
    /// A single-use sign-in link.
    Link,
    /// A user's browser session.
    Session,
    /// An API key.
    Key,
}

/// The identity and role that a token's secret grants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessToken {
    pub kind: TokenKind,
    /// The user name, or the name of the API key.
    pub name: Text,
    /// The granted role. Sessions use the user's current role instead.
    pub role: Role,
    /// The user or operator who created it, directly or through an API key.
    pub by: Text,
    pub since: Timestamp,
    pub until: Timestamp,
}

impl AccessToken {
    /// Returns whether the token works only while its creator has access.
    pub const fn follows_creator(&self) -> bool {
        match self.kind {
            // Whatever its role, a link for an existing user grants that user's.
            TokenKind::Link => true,
            TokenKind::Key => self.role.is_for_users(),
            TokenKind::Session => false,
        }
    }
}

/// A user account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    pub role: Role,
    /// Whether sign-in is blocked.
    pub locked: bool,
    /// The password hash with its parameters, if a password is set.
    pub password: Option<Text>,
    pub since: Timestamp,
}

/// An authenticated caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthenticatedCaller {
    pub name: Text,
    pub role: Role,
    /// The type of token presented, or `None` for an OIDC token, which is not stored here.
    pub kind: Option<TokenKind>,
    /// The regions in which the caller may make changes. Empty means all.
    pub regions: BTreeSet<Text>,
    /// The site to which the caller's logs belong, if it is an API key that is bound to one.
    pub site: Option<Text>,
}

/// The users and tokens that may access the API.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessControl {
    people: BTreeMap<Text, User>,
    passes: BTreeMap<TokenId, AccessToken>,
}

impl AccessControl {
    pub const fn users(&self) -> &BTreeMap<Text, User> {
        &self.people
    }

    pub const fn tokens(&self) -> &BTreeMap<TokenId, AccessToken> {
        &self.passes
    }

    pub fn is_locked(&self, user: &str) -> bool {
        self.people.get(user).is_some_and(|user| user.locked)
    }

    /// Returns whether a key or link is out of use until its creator is unlocked.
    pub fn is_suspended(&self, token: &AccessToken) -> bool {
        token.follows_creator() && self.is_locked(&token.by)
    }

    /// Returns the unexpired keys and links that a user has created.
    pub fn created_by(
        &self,
        user: &str,
        now: Timestamp,
    ) -> impl Iterator<Item = (&TokenId, &AccessToken)> {
        self.passes.iter().filter(move |(_, token)| {
            token.kind != TokenKind::Session && *token.by == *user && now < token.until
        })
    }

    /// Returns a copy with empty password hashes, which still shows who has a password.
    #[must_use]
    pub fn without_passwords(&self) -> Self {
        let mut access = self.clone();
        for user in access.people.values_mut() {
            user.password = user.password.as_ref().map(|_| Text::default());
        }
        access
    }

    /// Authenticates a session or API key. Returns `None` for an expired or suspended token, a
    /// locked user or a sign-in link. The result has no region scope; the control log adds it.
    pub(super) fn authenticate(&self, id: &TokenId, now: Timestamp) -> Option<AuthenticatedCaller> {
        let token = self.passes.get(id).filter(|token| now < token.until)?;
        let role = match token.kind {
            TokenKind::Link => return None,
            TokenKind::Key if self.is_suspended(token) => return None,
            TokenKind::Key => token.role,
            TokenKind::Session => self.people.get(&token.name).filter(|user| !user.locked)?.role,
        };

        Some(AuthenticatedCaller {
            name: token.name.clone(),
            role,
            kind: Some(token.kind),
            regions: BTreeSet::new(),
            site: None,
        })
    }

    pub(super) fn put_user(
        &mut self,
        name: &Text,
        role: Role,
        locked: bool,
        now: Timestamp,
        max_users: usize,
    ) -> ApplyResult {
        check_name(ObjectKind::User, name)?;
        if let Some(user) = self.people.get_mut(name) {
            let changed = user.role != role || user.locked != locked;
            user.role = role;
            user.locked = locked;
            return Ok(CommandReply::done_if(changed));
        }

        check_capacity(ObjectKind::User, self.people.len(), max_users)?;
        self.people.insert(name.clone(), User { role, locked, password: None, since: now });
        Ok(CommandReply::Done)
    }

    /// Removes a user with the links and sessions that sign them in.
    pub(super) fn remove_user(&mut self, name: &Text) -> ApplyResult {
        self.people.remove(name).ok_or_else(|| unknown(ObjectKind::User, name))?;
        self.passes.retain(|_, token| token.kind == TokenKind::Key || token.name != *name);
        Ok(CommandReply::Done)
    }

    /// Revokes the keys and links that follow a user.
    pub(super) fn revoke_created_by(&mut self, user: &Text) {
        self.passes.retain(|_, token| !(token.follows_creator() && token.by == *user));
    }

    /// Sets a user's password and revokes all their sessions except `keep`.
    pub(super) fn set_password(
        &mut self,
        name: &Text,
        hash: &Text,
        keep: Option<TokenId>,
    ) -> ApplyResult {
        check_size(ObjectKind::Password, hash.len(), MAX_PASSWORD_HASH_BYTES)?;
        let user = self.people.get_mut(name).ok_or_else(|| unknown(ObjectKind::User, name))?;
        user.password = Some(hash.clone());
        self.revoke_other_sessions(name, keep);
        Ok(CommandReply::Done)
    }

    pub(super) fn revoke_other_sessions(&mut self, name: &Text, keep: Option<TokenId>) {
        self.passes.retain(|id, token| {
            token.kind != TokenKind::Session || token.name != *name || Some(*id) == keep
        });
    }

    /// Adds a token and prunes the expired ones. The control log has no clock, so the token's time
    /// of issue serves as the current time.
    pub(super) fn add_token(&mut self, id: TokenId, token: &AccessToken) -> ApplyResult {
        check_name(ObjectKind::Token, &token.name)?;
        check_size(ObjectKind::Token, token.by.len(), super::limits::MAX_NAME_BYTES)?;
        if token.until <= token.since {
            return Err(Rejection::AlreadyExpired);
        }
        if self.passes.contains_key(&id) {
            return Err(Rejection::Exists { kind: ObjectKind::Token, name: id.to_string().into() });
        }

        let check_room = |limit| {
            let unexpired = self
                .passes
                .values()
                .filter(|existing| token.since < existing.until && existing.kind == token.kind);
            check_capacity(ObjectKind::Token, unexpired.count(), limit)
        };
        match token.kind {
            TokenKind::Link => check_room(MAX_SIGN_IN_LINKS)?,
            TokenKind::Key => check_room(MAX_API_KEYS)?,
            TokenKind::Session if self.people.get(&token.name).is_none_or(|user| user.locked) => {
                return Err(unknown(ObjectKind::User, &token.name));
            }
            TokenKind::Session => self.evict_oldest_sessions(&token.name),
        }

        self.passes.retain(|_, existing| token.since < existing.until);
        self.passes.insert(id, token.clone());
        Ok(CommandReply::Done)
    }

    /// Exchanges a token for another. The old one stays valid if the new one is rejected.
    pub(super) fn replace_token(
        &mut self,
        old: TokenId,
        id: TokenId,
        token: &AccessToken,
    ) -> ApplyResult {
        // The old token goes first, so that the exchange also works at the limit of tokens.
        let Some(replaced) = self.passes.remove(&old) else { return Ok(CommandReply::Unchanged) };
        let result = self.add_token(id, token);
        if result.is_err() {
            self.passes.insert(old, replaced);
        }
        result
    }

    /// Revokes a user's oldest sessions to make room for one more.
    fn evict_oldest_sessions(&mut self, name: &Text) {
        let mut sessions: Vec<_> = self
            .passes
            .iter()
            .filter(|(_, token)| token.kind == TokenKind::Session && token.name == *name)
            .map(|(id, token)| (token.since, *id))
            .collect();
        sessions.sort_unstable();

        let excess = (sessions.len() + 1).saturating_sub(MAX_SESSIONS_PER_USER);
        for (_, id) in sessions.iter().take(excess) {
            self.passes.remove(id);
        }
    }

    /// Redeems a sign-in link for a session, creating the user if necessary.
    pub(super) fn redeem_link(
        &mut self,
        link: TokenId,
        session: TokenId,
        now: Timestamp,
        until: Timestamp,
        max_users: usize,
    ) -> ApplyResult {
        let valid_link = self
            .passes
            .get(&link)
            .filter(|token| token.kind == TokenKind::Link && now < token.until);
        let Some(AccessToken { name, role, by, .. }) = valid_link.cloned() else {
            return Err(Rejection::LinkUsed);
        };

        // Validate first: a rejected command must not change the state.
        if until <= now {
            return Err(Rejection::AlreadyExpired);
        }
        if self.passes.contains_key(&session) {
            return Err(Rejection::Exists {
                kind: ObjectKind::Token,
                name: session.to_string().into(),
            });
        }

        // A new user starts unlocked, with the link's role. An existing user keeps their role.
        if !self.people.contains_key(&name) {
            self.put_user(&name, role, false, now, max_users)?;
        }
        let new = AccessToken { kind: TokenKind::Session, name, role, by, since: now, until };
        self.add_token(session, &new)?;

        // Revoke the user's other links too: they are unneeded and may have been logged.
        self.passes.retain(|_, token| token.kind != TokenKind::Link || token.name != new.name);
        Ok(CommandReply::Done)
    }

    pub(super) fn revoke(&mut self, id: TokenId) -> ApplyResult {
        Ok(CommandReply::done_if(self.passes.remove(&id).is_some()))
    }
}
