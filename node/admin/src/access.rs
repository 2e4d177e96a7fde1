//! Management of the API's credentials: sign-in links, sessions and API keys.

use super::asking::unexpected;
use super::{Cluster, Error, Outcome};
use cluster::control::{ControlRequest, ControlResponse};
use host::clock::{Clock as _, SystemClock};
use host::entropy::secret;
use regions::control_log::access::{Access, Kind, Pass, PassId};
use regions::control_log::{Command, Reach, audit};
use regions::roles::Role;
use std::collections::BTreeSet;
use threat::{Text, Timestamp};

/// A newly generated secret, shown only once, with the command that activates it.
pub struct Made {
    pub secret: String,
    pub id: PassId,
    /// The expiry time.
    pub until: Timestamp,
    /// The command that stores the token in the control log.
    pub command: Command,
}

/// Generates an access token for `name` that is valid for `seconds`.
pub fn pass(kind: Kind, name: &str, role: Role, by: &str, seconds: f64) -> Made {
    let begins = match kind {
        Kind::Link => "wfl_",
        Kind::Session => "wfs_",
        Kind::Key => "wfk_",
    };
    let secret = format!("{begins}{}", secret());
    let since = SystemClock::start().wall();
    let (id, until) = (PassId::of(secret.as_bytes()), since.plus_secs(seconds));
    let pass = Pass { kind, name: name.into(), role, by: by.into(), since, until };
    Made { secret, id, until, command: Command::AddPass { id, pass: Box::new(pass) } }
}

impl Made {
    /// Limits the token's writes to `regions`. An empty list leaves it unrestricted.
    #[must_use]
    pub fn within(self, regions: &[String]) -> Self {
        let command = match self.command {
            Command::AddPass { id, pass } if !regions.is_empty() => {
                Command::AddPassIn { id, pass, regions: set(regions) }
            }
            command => command,
        };
        Self { command, ..self }
    }
}

/// Converts region names to the set that the control log stores.
pub fn set(regions: &[String]) -> BTreeSet<Text> {
    regions.iter().map(|region| region.as_str().into()).collect()
}

/// Finds the link or API key whose ID starts with `prefix`.
///
/// # Errors
/// Returns [`Error::Unknown`] or [`Error::Ambiguous`] unless exactly one matches.
pub fn find_pass(access: &Access, prefix: &str) -> Result<(PassId, Pass), Error> {
    let all = access.passes().iter().filter(|(_, pass)| pass.kind != Kind::Session);
    let mut found: Vec<_> = all.filter(|(id, _)| id.to_string().starts_with(prefix)).collect();
    match (found.pop(), found.len()) {
        (Some((id, pass)), 0) => Ok((*id, pass.clone())),
        (Some(_), more) => Err(Error::Ambiguous {
            what: "keys",
            prefix: prefix.to_owned(),
            matching: more as u64 + 1,
            some: found.iter().map(|(id, pass)| format!("{id} {}", pass.name)).collect(),
        }),
        (None, _) => {
            let keys = access.passes().iter().filter(|(_, pass)| pass.kind == Kind::Key);
            let known = keys.map(|(id, pass)| format!("{id} ({})", pass.name)).collect();
            Err(Error::Unknown { what: "key", name: prefix.to_owned(), known })
        }
    }
}

impl Cluster {
    /// Returns all users and access tokens, without password hashes.
    ///
    /// # Errors
    /// Fails if the leader cannot be reached or rejects the request.
    pub async fn access(&self) -> Result<Access, Error> {
        match self.leader(&ControlRequest::Access).await? {
            ControlResponse::Access(access) => Ok(*access),
            other => unexpected(&other),
        }
    }

    /// Returns the region scopes of users and API keys.
    ///
    /// # Errors
    /// Fails if the leader cannot be reached.
    pub async fn reach(&self) -> Result<Reach, Error> {
        match self.leader(&ControlRequest::Reach).await {
            Ok(ControlResponse::Reach(reach)) => Ok(*reach),
            Ok(other) => unexpected(&other),
            // An older release does not know this request, and has no region scopes.
            Err(Error::Declined(_)) => Ok(Reach::default()),
            Err(error) => Err(error),
        }
    }

    /// Creates and commits a sign-in link or API key, limited to `regions` if any are given.
    ///
    /// # Errors
    /// See [`ClusterClient::propose`].
    pub async fn admit(
        &self,
        kind: Kind,
        name: &str,
        role: Role,
        secs: f64,
        regions: &[String],
    ) -> Result<Made, Error> {
        let made = pass(kind, name, role, "", secs).within(regions);
        self.propose(made.command.clone()).await?;
        Ok(made)
    }

    /// Revokes the link or API key whose ID starts with `prefix`.
    ///
    /// # Errors
    /// Fails unless exactly one token matches, or if the change cannot be committed.
    pub async fn revoke(&self, prefix: &str) -> Result<(PassId, Pass), Error> {
        let found = find_pass(&self.access().await?, prefix)?;
        self.propose(Command::EndPass(found.0)).await?;
        Ok(found)
    }

    /// Disables or re-enables a user.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`] if there is no such user. Also fails if the change cannot be
    /// committed.
    pub async fn lock(&self, name: &str, locked: bool) -> Result<Outcome, Error> {
        let access = self.access().await?;
        let Some(person) = access.people().get(name) else {
            let known = access.people().keys().map(ToString::to_string).collect();
            return Err(Error::Unknown { what: "person", name: name.to_owned(), known });
        };
        let (role, now) = (person.role, SystemClock::start().wall());
        self.propose(Command::PutPerson { name: name.into(), role, locked, now }).await
    }

    /// Returns the audit entries after number `after` that the control log still retains, and the
    /// hash that precedes them.
    ///
    /// # Errors
    /// Fails if the leader cannot be reached or rejects the request.
    pub async fn audit(&self, after: u64) -> Result<(audit::Link, Vec<Noted>), Error> {
        match self.leader(&ControlRequest::Audit { after }).await? {
            ControlResponse::Audit(before, entries) => Ok((before, entries)),
            other => unexpected(&other),
        }
    }
}

/// An audit entry with its number and hash.
pub type Noted = (u64, audit::Entry, audit::Link);
