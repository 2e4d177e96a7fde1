//! Microsoft Entra ID actuator: disables users and revokes their sessions through Microsoft Graph.
//!
//! Each operation signs in as an application, with the OAuth client credentials grant. This file
//! holds the API calls, and `identity.rs` the operations that make them.

mod rights;

use super::host::Endpoint;
use super::identity::{self, Account, IdentityService, SessionService, rest};
use super::openc2::OpenC2Command;
use super::replay::{Interrupt, Replay};
use super::task::{ActuatorDriver, PlanResult};
use super::{AccountState, IoReply, IoRequest};
use crate::document::Secret;
use crate::values::percent_encode;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The properties that hold the names of a user who is synchronized from Active Directory.
const ALIASES: [&str; 4] = [
    "onPremisesSamAccountName",
    "onPremisesUserPrincipalName",
    "onPremisesSecurityIdentifier",
    "onPremisesDistinguishedName",
];

/// The property that a revocation sets to the current time.
const SESSIONS_VALID_FROM: &str = "signInSessionsValidFromDateTime";

/// An Entra ID tenant with an app registration for Watchfire.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entra {
    /// The tenant's ID or domain.
    pub tenant: String,
    pub client_id: String,
    pub client_secret: Secret,
    /// The URL of Microsoft Graph. It differs in national clouds, as does `login_url`.
    #[serde(default = "default_url")]
    pub url: String,
    #[serde(default = "default_login_url")]
    pub login_url: String,
}

fn default_url() -> String {
    "https://graph.microsoft.com".into()
}

fn default_login_url() -> String {
    "https://login.microsoftonline.com".into()
}

impl ActuatorDriver for Entra {
    fn check(&self) -> Result<(), &'static str> {
        if self.tenant.is_empty() || self.client_id.is_empty() || self.client_secret.0.is_empty() {
            Err("has an empty `tenant`, `client_id` or `client_secret`")
        } else if !rest::is_secure(&self.url) || !rest::is_secure(&self.login_url) {
            Err("needs a `url` and a `login_url` that start with https://")
        } else {
            Ok(())
        }
    }

    fn endpoint(&self) -> Option<Endpoint<'_>> {
        Some(Endpoint::Url(&self.url))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        let token = self.sign_in(replay)?;
        let url = format!("{}/v1.0/users?$top=1&$select=id", self.url.trim_end_matches('/'));
        self.call(replay, "GET", &url, None)?
            .output()
            .map_err(|reason| format!("cannot read users; grant User.Read.All: {reason}"))?;
        Ok(rights::missing(&token))
    }

    fn plan(&self, command: &OpenC2Command, _: u32) -> PlanResult {
        identity::plan(self, command)
    }
}

impl IdentityService for Entra {
    fn find(&self, replay: &mut Replay<'_>, name: &str) -> Result<Account, Interrupt> {
        let aliases = ALIASES.join(",");
        let properties =
            format!("id,userPrincipalName,accountEnabled,mail,proxyAddresses,{aliases}");
        let user = self.read_user(replay, name, &properties)?;

        let state = match user["accountEnabled"].as_bool() {
            Some(true) => AccountState::Enabled,
            Some(false) => AccountState::Disabled,
            None => {
                let reason = "the response has no `accountEnabled`: grant User.Read.All";
                return Err(Interrupt::Failed(reason.into()));
            }
        };
        let mut mail_addresses = rest::texts(&user, &["mail"]);
        let proxies = user["proxyAddresses"].as_array().into_iter().flatten();
        mail_addresses.extend(proxies.filter_map(Value::as_str).map(String::from));

        Ok(Account {
            id: rest::required_text(&user, "id")?,
            name: rest::required_text(&user, "userPrincipalName")?,
            aliases: rest::texts(&user, &ALIASES),
            mail_addresses,
            state,
        })
    }

    fn set_state(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
        state: AccountState,
    ) -> Result<IoReply, Interrupt> {
        let body = json!({ "accountEnabled": state == AccountState::Enabled });
        self.call(replay, "PATCH", &self.user_url(&account.id)?, Some(&body))
    }
}

impl SessionService for Entra {
    fn revoke_sessions(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
        now: Timestamp,
    ) -> Result<(), Interrupt> {
        let before = self.sessions_valid_from(replay, account)?;
        let url = format!("{}/revokeSignInSessions", self.user_url(&account.id)?);
        let reply = self.call(replay, "POST", &url, None)?;

        replay.verify(&reply, |replay| {
            let after = self.sessions_valid_from(replay, account)?;
            // The time does not advance if another run revoked the sessions in the same second.
            Ok(after > before || after >= Some(now.secs()))
        })
    }
}

impl Entra {
    /// Returns the Unix time of the last revocation, if there was one.
    fn sessions_valid_from(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
    ) -> Result<Option<i64>, Interrupt> {
        let user = self.read_user(replay, &account.id, SESSIONS_VALID_FROM)?;
        let Some(text) = user[SESSIONS_VALID_FROM].as_str() else { return Ok(None) };
        let time = text
            .parse::<jiff::Timestamp>()
            .map_err(|_| format!("the response has an invalid `{SESSIONS_VALID_FROM}`"))?;
        Ok(Some(time.as_second()))
    }

    fn read_user(
        &self,
        replay: &mut Replay<'_>,
        name: &str,
        properties: &str,
    ) -> Result<Value, Interrupt> {
        let url = format!("{}?$select={properties}", self.user_url(name)?);
        match self.call(replay, "GET", &url, None)? {
            IoReply::Http { status: 404, .. } => Err(Interrupt::Failed(format!(
                "Entra ID has no user {name:?}: use the user principal name or object ID"
            ))),
            reply => Ok(rest::parse(&reply)?),
        }
    }

    fn user_url(&self, name: &str) -> Result<String, String> {
        Ok(format!("{}/v1.0/users/{}", self.url.trim_end_matches('/'), rest::path_segment(name)?))
    }

    /// Calls Graph, and signs in first if the operation has no token or its token has expired.
    fn call(
        &self,
        replay: &mut Replay<'_>,
        method: &str,
        url: &str,
        body: Option<&Value>,
    ) -> Result<IoReply, Interrupt> {
        let request = |token: &str| rest::request(method, url, format!("Bearer {token}"), body);
        let token = match replay.access_token.clone() {
            Some(token) => token,
            None => self.sign_in(replay)?,
        };

        let reply = replay.send(&request(&token))?;
        if !matches!(reply, IoReply::Http { status: 401, .. }) {
            return Ok(reply);
        }
        let renewed = self.sign_in(replay)?;
        replay.send(&request(&renewed))
    }

    /// Obtains a token, and keeps it for the operation's later calls.
    fn sign_in(&self, replay: &mut Replay<'_>) -> Result<String, Interrupt> {
        let form = format!(
            "grant_type=client_credentials&client_id={}&client_secret={}&scope={}",
            percent_encode(&self.client_id),
            percent_encode(&self.client_secret.0),
            percent_encode(&format!("{}/.default", self.url.trim_end_matches('/'))),
        );
        let server = self.login_url.trim_end_matches('/');
        let reply = replay.send(&IoRequest::Http {
            method: "POST".into(),
            url: format!("{server}/{}/oauth2/v2.0/token", percent_encode(&self.tenant)),
            headers: vec![("content-type".into(), "application/x-www-form-urlencoded".into())],
            body: form.into_bytes(),
            mutates: false,
        })?;

        let grant = rest::parse(&reply).map_err(|reason| {
            // A secret that was pasted into another setting comes back in the error.
            let reason = reason.replace(&self.client_secret.0, "…");
            format!("cannot sign in to Entra ID; check `client_id` and `client_secret`: {reason}")
        })?;
        let token = rest::required_text(&grant, "access_token")?;
        replay.access_token = Some(token.clone());
        Ok(token)
    }
}
