//! Management of the API's credentials: sign-in links, sessions and API keys.
//!
//! All three are *tokens*. The control log stores only a token's ID, which is the hash of its
//! secret.

use super::client::unexpected;
use super::{ClusterClient, CommitOutcome, Error};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::transport::Principal;
use coordination::control_log::access::{AccessControl, AccessToken, TokenId, TokenKind};
use coordination::control_log::second_factors::SecondFactorChange;
use coordination::control_log::{Command, RegionScopes, audit};
use coordination::roles::Role;
use domain::{Text, Timestamp};
use formatting::visible;
use host::clock::wall;
use host::entropy::secret;
use std::collections::BTreeSet;

/// A newly generated secret, shown only once, with the command that activates it.
pub struct IssuedToken {
    pub secret: String,
    pub id: TokenId,
    /// The expiry time.
    pub until: Timestamp,
    pub command: Command,
}

/// Generates an access token for `name` that is valid for `seconds`.
pub fn issue_token(kind: TokenKind, name: &str, role: Role, by: &str, seconds: f64) -> IssuedToken {
    let prefix = match kind {
        TokenKind::Link => "wfl_",
        TokenKind::Session => "wfs_",
        TokenKind::Key => "wfk_",
    };
    let secret = format!("{prefix}{}", secret());

    let since = wall();
    let id = TokenId::from_secret(secret.as_bytes());
    let until = since.plus_secs(seconds);
    let token = AccessToken { kind, name: name.into(), role, by: by.into(), since, until };
    IssuedToken { secret, id, until, command: Command::AddToken { id, pass: Box::new(token) } }
}

impl IssuedToken {
    /// Limits the token's writes to `regions`. An empty list leaves it unrestricted.
    #[must_use]
    pub fn limited_to(self, regions: &[String]) -> Self {
        let command = match self.command {
            Command::AddToken { id, pass: token } if !regions.is_empty() => {
                Command::AddScopedToken { id, pass: token, regions: region_set(regions) }
            }
            command => command,
        };
        Self { command, ..self }
    }
}

pub fn region_set(regions: &[String]) -> BTreeSet<Text> {
    regions.iter().map(|region| region.as_str().into()).collect()
}

/// The reason why a link for an existing user would not grant what it was requested for.
#[derive(Debug, thiserror::Error)]
pub enum InvitationError {
    #[error("user {name} is locked; unlock them first")]
    Locked { name: String },
    #[error(
        "user {name} already exists with the role {role}, which a link would grant; invite them \
         with that role, or change it first under Manage > Users"
    )]
    OtherRole { name: String, role: Role },
    #[error(
        "user {name} already exists with other regions, which a link would keep; invite them \
         without regions, or change those first under Manage > Users"
    )]
    OtherRegions { name: String },
}

/// Checks that a link for `name` would sign them in with this role, and these regions if any.
pub fn check_invitation(
    access: &AccessControl,
    scopes: &RegionScopes,
    name: &str,
    role: Role,
    regions: &[String],
) -> Result<(), InvitationError> {
    let Some(user) = access.users().get(name) else { return Ok(()) };
    let has_other_regions = !regions.is_empty() && region_set(regions) != scopes.for_user(name);

    let name = visible(name);
    if user.locked {
        Err(InvitationError::Locked { name })
    } else if user.role != role {
        Err(InvitationError::OtherRole { name, role: user.role })
    } else if has_other_regions {
        Err(InvitationError::OtherRegions { name })
    } else {
        Ok(())
    }
}

/// A stored sign-in link or API key.
pub struct FoundToken {
    pub id: TokenId,
    pub token: AccessToken,
}

/// Finds the link or API key whose ID starts with `prefix`.
pub fn find_token(access: &AccessControl, prefix: &str) -> Result<FoundToken, Error> {
    let all = access.tokens().iter().filter(|(_, token)| token.kind != TokenKind::Session);
    let mut found: Vec<_> = all.filter(|(id, _)| id.to_string().starts_with(prefix)).collect();

    match (found.pop(), found.len()) {
        (Some((id, token)), 0) => Ok(FoundToken { id: *id, token: token.clone() }),
        (Some(_), more) => Err(Error::Ambiguous {
            kind: "API keys",
            prefix: prefix.to_owned(),
            matching: more as u64 + 1,
            examples: found.iter().map(|(id, token)| format!("{id} {}", token.name)).collect(),
        }),
        (None, _) => {
            let keys = access.tokens().iter().filter(|(_, token)| token.kind == TokenKind::Key);
            let known = keys.map(|(id, token)| format!("{id} ({})", token.name));
            Err(Error::unknown("API key", prefix, known))
        }
    }
}

/// Consecutive entries of the audit log, in which each hash covers the previous one.
pub struct AuditPage {
    /// The hash that precedes the first entry.
    pub before: audit::ChainHash,
    pub entries: Vec<audit::NumberedAuditEntry>,
}

impl ClusterClient {
    /// Returns all users and access tokens, without password hashes.
    pub async fn access(&self) -> Result<AccessControl, Error> {
        match self.call_leader(&ControlRequest::Access).await? {
            ControlResponse::Access(access) => Ok(*access),
            other => unexpected(&other),
        }
    }

    pub async fn region_scopes(&self) -> Result<RegionScopes, Error> {
        match self.call_leader(&ControlRequest::RegionScopes).await? {
            ControlResponse::RegionScopes(scopes) => Ok(*scopes),
            other => unexpected(&other),
        }
    }

    /// Creates and commits a sign-in link or API key, limited to `regions` if any are given.
    pub async fn create_token(
        &self,
        kind: TokenKind,
        name: &str,
        role: Role,
        secs: f64,
        regions: &[String],
    ) -> Result<IssuedToken, Error> {
        // The issuer is left empty, because the node fills it in from the operator's certificate.
        let issued = issue_token(kind, name, role, "", secs).limited_to(regions);
        self.propose(issued.command.clone()).await?;
        Ok(issued)
    }

    /// Fails if this client's operator has the name of a locked user, which suspends the keys and
    /// links that they create.
    pub fn check_operator_is_unlocked(&self, access: &AccessControl) -> Result<(), Error> {
        match self.transport.identity().principal {
            Principal::Operator { name, .. } if access.is_locked(&name) => {
                Err(Error::Declined(format!(
                    "your certificate has the name of the locked user {name}; unlock that user, \
                     or use another certificate"
                )))
            }
            _ => Ok(()),
        }
    }

    /// Revokes the link or API key whose ID starts with `prefix`.
    pub async fn revoke(&self, prefix: &str) -> Result<FoundToken, Error> {
        let found = find_token(&self.access().await?, prefix)?;
        self.propose(Command::RevokeToken(found.id)).await?;
        Ok(found)
    }

    /// Disables or re-enables a user.
    pub async fn set_user_locked(&self, name: &str, locked: bool) -> Result<CommitOutcome, Error> {
        let access = self.access().await?;
        let users = access.users();
        let user = users.get(name).ok_or_else(|| Error::unknown("user", name, users.keys()))?;
        let role = user.role;
        let now = wall();
        self.propose(Command::PutUser { name: name.into(), role, locked, now }).await
    }

    /// Sets whether every account with a password must have a second factor.
    pub async fn require_second_factor(&self, is_required: bool) -> Result<CommitOutcome, Error> {
        self.propose(Command::ChangeSecondFactor(SecondFactorChange::Require(is_required))).await
    }

    /// Returns the audit entries after number `after` that the control log still retains, and the
    /// hash that precedes them.
    pub async fn audit(&self, after: u64) -> Result<AuditPage, Error> {
        match self.call_leader(&ControlRequest::Audit { after }).await? {
            ControlResponse::Audit { before, entries } => Ok(AuditPage { before, entries }),
            other => unexpected(&other),
        }
    }
}
