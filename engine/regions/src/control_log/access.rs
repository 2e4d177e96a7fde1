//! Users, their roles and their access tokens.
//!
//! A token is a secret of 32 random bytes. Only its hash is stored, so reading this state does not
//! allow impersonation. A sign-in link is a single-use token that is exchanged for a session.

use super::limits::{KEY_PASSES, LINKS, PASSWORD_BYTES, PEOPLE, SESSIONS};
use super::reply::{Answer, Noun, Refusal, Reply, check_name, check_room, check_size, unknown};
use crate::roles::Role;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use threat::{Text, Timestamp};

/// The BLAKE3 hash of a token's secret.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct PassId(pub [u8; 32]);

impl PassId {
    pub fn of(secret: &[u8]) -> Self {
        Self(*blake3::hash(secret).as_bytes())
    }
}

impl fmt::Display for PassId {
    /// Writes the first twelve hex digits, the short form that users see.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0[..6].iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for PassId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PassId({self})")
    }
}

/// The type of an access token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A single-use sign-in link.
    Link,
    /// A user's browser session.
    Session,
    /// An API key.
    Key,
}

/// The identity and role that a token's secret grants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pass {
    pub kind: Kind,
    /// The user name, or the name of the API key.
    pub name: Text,
    /// The granted role. Sessions use the user's current role instead.
    pub role: Role,
    /// The issuer.
    pub by: Text,
    pub since: Timestamp,
    pub until: Timestamp,
}

/// A user account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub role: Role,
    /// Whether sign-in is blocked.
    pub locked: bool,
    /// The password hash with its parameters, if a password is set.
    pub password: Option<Text>,
    /// The creation time.
    pub since: Timestamp,
}

/// An authenticated caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub name: Text,
    pub role: Role,
    /// The type of token presented, or `None` for an OIDC token, which is not stored here.
    pub kind: Option<Kind>,
    /// The regions in which the caller may make changes. Empty means all.
    pub regions: BTreeSet<Text>,
}

/// The users and tokens that may access the API.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    people: BTreeMap<Text, Person>,
    passes: BTreeMap<PassId, Pass>,
}

impl Access {
    pub const fn people(&self) -> &BTreeMap<Text, Person> {
        &self.people
    }

    pub const fn passes(&self) -> &BTreeMap<PassId, Pass> {
        &self.passes
    }

    /// Returns a copy with the password hashes redacted.
    #[must_use]
    pub fn without_passwords(&self) -> Self {
        let mut access = self.clone();
        for person in access.people.values_mut() {
            person.password = person.password.as_ref().map(|_| Text::default());
        }
        access
    }

    /// Authenticates a session or API key. Returns `None` for an expired token, a locked user or a
    /// sign-in link. The result has no region scope; the control log adds it.
    pub(super) fn caller(&self, id: &PassId, now: Timestamp) -> Option<Caller> {
        let pass = self.passes.get(id).filter(|pass| now < pass.until)?;
        let role = match pass.kind {
            Kind::Link => return None,
            Kind::Key => pass.role,
            Kind::Session => self.people.get(&pass.name).filter(|person| !person.locked)?.role,
        };
        let (name, regions) = (pass.name.clone(), BTreeSet::new());
        Some(Caller { name, role, kind: Some(pass.kind), regions })
    }

    /// Creates a user, or updates their role and lock.
    pub(super) fn put(&mut self, name: &Text, role: Role, locked: bool, now: Timestamp) -> Answer {
        check_name(Noun::Person, name)?;
        if let Some(person) = self.people.get_mut(name) {
            let before = (person.role, person.locked);
            (person.role, person.locked) = (role, locked);
            let same = before == (role, locked);
            return Ok(if same { Reply::Unchanged } else { Reply::Done });
        }
        check_room(Noun::Person, self.people.len(), PEOPLE)?;
        self.people.insert(name.clone(), Person { role, locked, password: None, since: now });
        Ok(Reply::Done)
    }

    /// Removes a user with their links and sessions. API keys remain.
    pub(super) fn remove(&mut self, name: &Text) -> Answer {
        self.people.remove(name).ok_or_else(|| unknown(Noun::Person, name))?;
        self.passes.retain(|_, pass| pass.kind == Kind::Key || pass.name != *name);
        Ok(Reply::Done)
    }

    /// Sets a user's password and revokes all their sessions except `keep`.
    pub(super) fn password(&mut self, name: &Text, hash: &Text, keep: Option<PassId>) -> Answer {
        check_size(Noun::Password, hash.len(), PASSWORD_BYTES)?;
        let person = self.people.get_mut(name).ok_or_else(|| unknown(Noun::Person, name))?;
        person.password = Some(hash.clone());
        self.passes.retain(|id, pass| {
            pass.kind != Kind::Session || pass.name != *name || Some(*id) == keep
        });
        Ok(Reply::Done)
    }

    /// Adds a token and prunes the expired ones.
    pub(super) fn add(&mut self, id: PassId, pass: &Pass) -> Answer {
        check_name(Noun::Pass, &pass.name)?;
        check_size(Noun::Pass, pass.by.len(), super::limits::NAME_BYTES)?;
        if pass.until <= pass.since {
            return Err(Refusal::AlreadyExpired);
        }
        if self.passes.contains_key(&id) {
            return Err(Refusal::Exists(Noun::Pass, id.to_string().into()));
        }
        let holds = |known: &&Pass| pass.since < known.until;
        let count =
            |kind| self.passes.values().filter(holds).filter(|known| known.kind == kind).count();
        match pass.kind {
            Kind::Link => check_room(Noun::Pass, count(Kind::Link), LINKS)?,
            Kind::Key => check_room(Noun::Pass, count(Kind::Key), KEY_PASSES)?,
            Kind::Session if self.people.get(&pass.name).is_none_or(|person| person.locked) => {
                return Err(unknown(Noun::Person, &pass.name));
            }
            Kind::Session => self.make_room(&pass.name),
        }
        self.passes.retain(|_, known| pass.since < known.until);
        self.passes.insert(id, pass.clone());
        Ok(Reply::Done)
    }

    /// Revokes a user's oldest sessions to make room for one more.
    fn make_room(&mut self, name: &Text) {
        let own = |(_, pass): &(&PassId, &Pass)| pass.kind == Kind::Session && pass.name == *name;
        let mut own: Vec<_> =
            self.passes.iter().filter(own).map(|(id, p)| (p.since, *id)).collect();
        own.sort_unstable();
        for (_, id) in own.iter().take((own.len() + 1).saturating_sub(SESSIONS)) {
            self.passes.remove(id);
        }
    }

    /// Redeems a sign-in link for a session, creating the user if necessary.
    pub(super) fn exchange(
        &mut self,
        link: PassId,
        session: PassId,
        now: Timestamp,
        until: Timestamp,
    ) -> Answer {
        let open = self.passes.get(&link).filter(|p| p.kind == Kind::Link && now < p.until);
        let Some(Pass { name, role, by, .. }) = open.cloned() else {
            return Err(Refusal::LinkUsed);
        };
        // Validate first: a rejected command must not change the state.
        if until <= now {
            return Err(Refusal::AlreadyExpired);
        }
        if self.passes.contains_key(&session) {
            return Err(Refusal::Exists(Noun::Pass, session.to_string().into()));
        }
        if !self.people.contains_key(&name) {
            self.put(&name, role, false, now)?;
        }
        let new = Pass { kind: Kind::Session, name, role, by, since: now, until };
        self.add(session, &new)?;
        // Revoke the user's other links too: they are unneeded and may have been logged.
        self.passes.retain(|_, pass| pass.kind != Kind::Link || pass.name != new.name);
        Ok(Reply::Done)
    }

    /// Revokes a link, session or API key.
    pub(super) fn end(&mut self, id: PassId) -> Answer {
        let was = self.passes.remove(&id).is_some();
        Ok(if was { Reply::Done } else { Reply::Unchanged })
    }
}
