//! Okta actuator: suspends users and revokes their sessions through the management API.
//!
//! A suspended user keeps their groups and applications, so a suspension can be undone. This file
//! holds the API calls, and `identity.rs` the operations that make them.

use super::host::Endpoint;
use super::identity::{self, Account, IdentityService, SessionService, rest};
use super::openc2::OpenC2Command;
use super::replay::{Interrupt, Replay, check_not_rejected};
use super::task::{ActuatorDriver, PlanResult};
use super::{AccountState, IoReply};
use crate::document::Secret;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The types of administrator roles that can include the right to suspend users.
const SUSPENDING_ROLES: [&str; 4] = ["SUPER_ADMIN", "ORG_ADMIN", "USER_ADMIN", "CUSTOM"];

/// An Okta organization with an API token for Watchfire.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Okta {
    /// The organization's URL, such as `https://example.okta.com`.
    pub url: String,
    pub token: Secret,
}

impl ActuatorDriver for Okta {
    fn check(&self) -> Result<(), &'static str> {
        if !rest::is_secure(&self.url) {
            Err("needs a `url` that starts with https://")
        } else if self.token.0.is_empty() {
            Err("has an empty `token`")
        } else {
            Ok(())
        }
    }

    fn endpoint(&self) -> Option<Endpoint<'_>> {
        Some(Endpoint::Url(&self.url))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        // This also counts as a use of the token, which Okta revokes after 30 idle days.
        let owner = self.find(replay, "me")?;
        let reply = self.call(replay, "GET", &format!("{}/roles", self.user_url(&owner.id)?))?;
        // Not every administrator may list roles, so a refusal says nothing about other rights.
        let Ok(Value::Array(roles)) = rest::parse(&reply) else { return Ok(Vec::new()) };

        let may_suspend = |role: &Value| SUSPENDING_ROLES.iter().any(|name| role["type"] == *name);
        let problem = format!(
            "the token's owner, {}, has no role that may suspend users: make it an organization \
             or group administrator",
            owner.name
        );
        Ok(Vec::from_iter((!roles.iter().any(may_suspend)).then_some(problem)))
    }

    fn plan(&self, command: &OpenC2Command, _: u32) -> PlanResult {
        identity::plan(self, command)
    }
}

impl IdentityService for Okta {
    fn find(&self, replay: &mut Replay<'_>, name: &str) -> Result<Account, Interrupt> {
        let reply = self.call(replay, "GET", &self.user_url(name)?)?;
        if matches!(reply, IoReply::Http { status: 404, .. }) {
            return Err(format!("Okta has no user {name:?}: use the login or user ID").into());
        }
        let user = rest::parse(&reply)?;

        // A user who is locked out or whose password has expired can still regain access.
        let state = match rest::required_text(&user, "status")?.as_str() {
            "SUSPENDED" | "DEPROVISIONED" => AccountState::Disabled,
            _ => AccountState::Enabled,
        };
        Ok(Account {
            id: rest::required_text(&user, "id")?,
            name: rest::required_text(&user["profile"], "login")?,
            aliases: Vec::new(),
            mail_addresses: rest::texts(&user["profile"], &["email"]),
            state,
        })
    }

    fn check_dispensable(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
    ) -> Result<(), Interrupt> {
        // `me` is the administrator who created the token.
        if self.find(replay, "me")?.id == account.id {
            return Err(identity::own_account_refusal(&account.name));
        }
        Ok(())
    }

    fn set_state(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
        state: AccountState,
    ) -> Result<IoReply, Interrupt> {
        let transition = match state {
            AccountState::Enabled => "unsuspend",
            AccountState::Disabled => "suspend",
        };
        let url = format!("{}/lifecycle/{transition}", self.user_url(&account.id)?);
        self.call(replay, "POST", &url)
    }
}

impl SessionService for Okta {
    /// The API cannot list a user's sessions, so its confirmation is the only evidence.
    fn revoke_sessions(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
        _: Timestamp,
    ) -> Result<(), Interrupt> {
        let url = format!("{}/sessions?oauthTokens=true", self.user_url(&account.id)?);
        let reply = self.call(replay, "DELETE", &url)?;
        check_not_rejected(&reply)?;
        reply.output().map(drop).map_err(Interrupt::Unknown)
    }
}

impl Okta {
    fn user_url(&self, name: &str) -> Result<String, String> {
        Ok(format!("{}/api/v1/users/{}", self.url.trim_end_matches('/'), rest::path_segment(name)?))
    }

    fn call(&self, replay: &mut Replay<'_>, method: &str, url: &str) -> Result<IoReply, Interrupt> {
        let authorization = format!("SSWS {}", self.token.0);
        match replay.send(&rest::request(method, url, authorization, None))? {
            IoReply::Http { status: 401, .. } => Err(Interrupt::Failed(
                "Okta rejected the API token, which may have expired: set a new `token`".into(),
            )),
            reply => Ok(reply),
        }
    }
}
