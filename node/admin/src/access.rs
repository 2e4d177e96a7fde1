//! Links, sessions and keys, by which people and programs sign in to the API.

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

/// A secret that was made, which is told once, and what makes it count.
pub struct Made {
    /// The secret.
    pub secret: String,
    /// How it is named from then on.
    pub id: PassId,
    /// When it ends.
    pub until: Timestamp,
    /// Makes it count.
    pub command: Command,
}

/// Makes a secret for somebody, which holds for so many seconds.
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
    /// The same for changes in some regions alone, if there are some.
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

/// Names of regions as they are agreed on.
pub fn set(regions: &[String]) -> BTreeSet<Text> {
    regions.iter().map(|region| region.as_str().into()).collect()
}

/// The link or key whose id begins so.
///
/// # Errors
/// [`Error::Unknown`], [`Error::Ambiguous`].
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
    /// Who may sign in, without their passwords.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn access(&self) -> Result<Access, Error> {
        match self.leader(&ControlRequest::Access).await? {
            ControlResponse::Access(access) => Ok(*access),
            other => unexpected(&other),
        }
    }

    /// The regions that some of them are limited to.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn reach(&self) -> Result<Reach, Error> {
        match self.leader(&ControlRequest::Reach).await {
            Ok(ControlResponse::Reach(reach)) => Ok(*reach),
            Ok(other) => unexpected(&other),
            // A node of an earlier release limits nobody, and does not know what is asked.
            Err(Error::Declined(_)) => Ok(Reach::default()),
            Err(error) => Err(error),
        }
    }

    /// Makes a link or a key, for changes in some regions alone if there are some; gives its
    /// secret.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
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

    /// Ends the link or key whose id begins so.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn revoke(&self, prefix: &str) -> Result<(PassId, Pass), Error> {
        let found = find_pass(&self.access().await?, prefix)?;
        self.propose(Command::EndPass(found.0)).await?;
        Ok(found)
    }

    /// Locks a person out, or lets them in again.
    ///
    /// # Errors
    /// [`Error::Unknown`]; any [`Error`].
    pub async fn lock(&self, name: &str, locked: bool) -> Result<Outcome, Error> {
        let access = self.access().await?;
        let Some(person) = access.people().get(name) else {
            let known = access.people().keys().map(ToString::to_string).collect();
            return Err(Error::Unknown { what: "person", name: name.to_owned(), known });
        };
        let (role, now) = (person.role, SystemClock::start().wall());
        self.propose(Command::PutPerson { name: name.into(), role, locked, now }).await
    }

    /// The entries of the audit log after the first so many, as far as the control log has them,
    /// with the number of the first and the hash before it.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn audit(&self, after: u64) -> Result<(audit::Link, Vec<Noted>), Error> {
        match self.leader(&ControlRequest::Audit { after }).await? {
            ControlResponse::Audit(before, entries) => Ok((before, entries)),
            other => unexpected(&other),
        }
    }
}

/// An entry of the audit log with its number and its hash.
pub type Noted = (u64, audit::Entry, audit::Link);
