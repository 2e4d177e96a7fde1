//! Endpoints for sessions and passwords.

use super::audit::WithoutQuorum;
use super::body::Object;
use super::guard::{build_cookie, extract_secret};
use super::limits::{OIDC_SESSION_TTL_SECS, SESSION_TTL_SECS};
use super::problem::Problem;
use super::{ApiState, SharedState, openid, tokens};
use actors::losses::Loss;
use admin::{IssuedToken, issue_token};
use axum::http::StatusCode;
use axum::http::header::{HeaderMap, SET_COOKIE};
use axum::response::{AppendHeaders, IntoResponse};
use axum::{Extension, Json};
use coordination::control_log::Command;
use coordination::control_log::access::{AuthenticatedCaller, TokenId, TokenKind};
use coordination::control_log::tenants::GUEST_SUFFIX;
use coordination::roles::{Permission, Role};
use domain::Text;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Sign-in credentials.
#[derive(Deserialize, ToSchema)]
#[serde(untagged)]
pub enum SignInRequest {
    /// A single-use sign-in link.
    Link {
        /// The part of the link after `#`.
        #[schema(example = "wfl_…")]
        link: String,
    },
    /// A user name and password.
    Password {
        /// The user's name.
        #[schema(example = "ann")]
        name: String,
        /// The user's password.
        password: String,
        /// A code from the authenticator app, or a recovery code, if the user has a second factor.
        one_time_code: Option<String>,
    },
    /// The parameters of the issuer's redirect after `GET /api/v1/openid`.
    Code {
        /// The single-use authorization code.
        code: String,
        /// The state that identifies the login attempt.
        state: String,
    },
}

/// The authenticated caller.
#[derive(Serialize, ToSchema)]
pub struct CurrentUser {
    /// The name of the user or API key.
    name: String,
    /// The role.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// The permissions granted by the role.
    permissions: Vec<String>,
    /// The regions in which the caller may make changes. Empty means all.
    regions: Vec<String>,
}

/// A request to set the caller's password.
#[derive(Deserialize, ToSchema)]
pub struct Password {
    /// The new password, 12 to 128 characters long.
    #[schema(min_length = 12, max_length = 128)]
    password: String,
    /// The current password. Not needed if there is none, or within 15 minutes of signing in by a
    /// link.
    current_password: Option<String>,
}

/// The time during which a session started from a link may replace a forgotten password or a lost
/// second factor. After that, a stolen or unattended session cannot take over the account.
const RESET_WINDOW_SECS: f64 = 15.0 * 60.0;

/// The creator recorded for password sessions. A session from a link records the link's creator.
const BY_PASSWORD: &str = "(password)";

/// The browser session of a local account, in which its user changes their own credentials.
pub(super) struct LocalSession {
    pub user: Text,
    pub id: TokenId,
}

impl LocalSession {
    /// Returns 409 for any other caller. `credential` names what they cannot have.
    pub fn of(
        api: &ApiState,
        caller: AuthenticatedCaller,
        headers: &HeaderMap,
        credential: &str,
    ) -> Result<Self, Problem> {
        let secret = extract_secret(headers, &api.cookie);
        let Some(secret) = secret.filter(|_| caller.kind == Some(TokenKind::Session)) else {
            let detail = format!("setting {credential} requires a browser session");
            return Err(Problem::conflict(detail));
        };
        if tokens::is_oidc_user(&caller.name) {
            return Err(Problem::conflict(format!(
                "OIDC users cannot set {credential} here; change it at your identity provider"
            )));
        }
        Ok(Self { user: caller.name, id: TokenId::from_secret(secret.as_bytes()) })
    }

    /// Returns whether the user has just signed in by a link, which an administrator has issued.
    pub fn may_reset(&self, api: &ApiState) -> Result<bool, Problem> {
        let now = api.clock.wall();
        api.control.read(|log| {
            log.access().tokens().get(&self.id).is_some_and(|session| {
                *session.by != *BY_PASSWORD && now.since(session.since) < RESET_WINDOW_SECS
            })
        })
    }

    /// Returns 403 unless `given` is the user's password. None is needed if the user has no
    /// password, or [may reset](Self::may_reset) it.
    pub async fn check_current_password(
        &self,
        api: &ApiState,
        given: Option<String>,
    ) -> Result<(), Problem> {
        let hash =
            api.control.read(|log| log.access().users().get(&self.user)?.password.clone())?;
        if hash.is_none() || self.may_reset(api)? {
            return Ok(());
        }

        api.sign_in_limits.acquire(&self.user)?;
        if !api.passwords.verify(given.unwrap_or_default(), hash).await? {
            let detail = "the current password is missing or incorrect; if you forgot it, ask an \
                          administrator for a new sign-in link";
            return Err(Problem::forbidden(detail));
        }
        Ok(())
    }
}

fn current_user(caller: &AuthenticatedCaller) -> CurrentUser {
    let writes = caller.role.writes().iter().map(|resource| Permission::Write(*resource));
    let permissions = [Permission::Read, Permission::Search]
        .into_iter()
        .filter(|read| caller.role.allows(*read))
        .chain(writes);

    CurrentUser {
        name: caller.name.to_string(),
        role: caller.role,
        permissions: permissions.map(|permission| permission.to_string()).collect(),
        regions: caller.regions.iter().map(ToString::to_string).collect(),
    }
}

/// Sign in
///
/// Sets a session cookie that is valid for a week, or for 12 hours after an OpenID Connect sign-in.
#[utoipa::path(
    post,
    path = "/api/v1/sessions",
    tag = "access",
    request_body = SignInRequest,
    responses((status = 201, description = "Signed in.", body = CurrentUser)),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn sign_in(
    api: SharedState,
    headers: HeaderMap,
    Json(Object(credentials)): Json<Object<SignInRequest>>,
) -> Result<impl IntoResponse, Problem> {
    let (method, name) = match &credentials {
        SignInRequest::Link { .. } => ("link", None),
        SignInRequest::Code { .. } => ("OpenID Connect", None),
        SignInRequest::Password { name, .. } => ("password", Some(Text::from(&**name))),
    };
    let response = start_session(&api, &headers, credentials, method).await.into_response();

    let status = response.status();
    if status.is_client_error() && status != StatusCode::TOO_MANY_REQUESTS {
        audit_refusal(&api, name, method, status).await;
    }
    Ok(response)
}

/// Records a failed sign-in. Anyone can cause these, so their entries in the audit log are rate
/// limited, and the excess is only logged and counted.
async fn audit_refusal(api: &ApiState, name: Option<Text>, method: &str, status: StatusCode) {
    // Only the names of existing users are logged. Any other may be a password that was typed into
    // the wrong field.
    let is_user = |name: &Text| {
        api.control.read(|log| log.access().users().contains_key(name)).unwrap_or(false)
    };
    let user = name.filter(is_user).unwrap_or_else(|| "(unknown)".into());
    let entry = api.audit_entry(&user, "POST /api/v1/sessions", &format!("sign in with {method}"));
    tracing::warn!(target: "audit", %user, attempt = %entry.detail, "sign-in refused");

    if api.sign_in_limits.may_audit_failure() {
        api.audit_failure(entry, &format!("not done: {status}"), WithoutQuorum::Fail).await;
    } else {
        api.monitor.losses().record(Loss::SignInNotAudited, 1);
    }
}

/// Returns 401 unless the password is that of an enabled user, and 429 after too many attempts.
async fn check_password(api: &ApiState, name: &str, password: String) -> Result<(), Problem> {
    api.sign_in_limits.acquire(name)?;

    let hash = api.control.read(|log| {
        let user = log.access().users().get(name)?;
        user.password.clone().filter(|_| !user.locked)
    })?;
    if !api.passwords.verify(password, hash).await? {
        return Err(Problem::unauthorized("invalid user name or password"));
    }
    Ok(())
}

/// Returns 403 if the creator of a link is locked.
async fn check_link(api: &ApiState, link: &TokenId) -> Result<(), Problem> {
    // The leader would redeem a link that this node does not know yet.
    api.control.catch_up().await?;
    if api.control.is_suspended(link) {
        let detail = "the user who created this sign-in link is locked; ask for a new link";
        return Err(Problem::forbidden(detail));
    }
    Ok(())
}

/// Checks the credentials, commits a session and sets its cookie. Sessions are issued with the
/// placeholder role `Viewer`, because they always have their user's current role.
async fn start_session(
    api: &ApiState,
    headers: &HeaderMap,
    credentials: SignInRequest,
    method: &str,
) -> Result<impl IntoResponse, Problem> {
    let mut cookies = Vec::new();
    let (seconds, issued) = match credentials {
        SignInRequest::Link { link } => {
            let link = TokenId::from_secret(link.as_bytes());
            check_link(api, &link).await?;
            // The user and the creator stay empty: redeeming takes them from the link.
            let session = issue_token(TokenKind::Session, "", Role::Viewer, "", SESSION_TTL_SECS);
            let now = api.clock.wall();
            let redeem =
                Command::RedeemSignInLink { link, session: session.id, now, until: session.until };
            (SESSION_TTL_SECS, IssuedToken { command: redeem, ..session })
        }
        SignInRequest::Code { code, state } => {
            let session = openid::complete_login(api, headers, code, &state).await?;
            // A lifetime of zero deletes the cookie of the login attempt.
            cookies.push((SET_COOKIE, build_cookie(api, &api.login_cookie_name(), "", 0.0)));
            (OIDC_SESSION_TTL_SECS, session)
        }
        SignInRequest::Password { name, password, one_time_code } => {
            check_password(api, &name, password).await?;
            if !api.redeem_code(&name, &one_time_code.unwrap_or_default()).await? {
                let detail = "enter the current code of your authenticator app, or a recovery code";
                return Err(Problem::unauthorized(detail));
            }
            let session =
                issue_token(TokenKind::Session, &name, Role::Viewer, BY_PASSWORD, SESSION_TTL_SECS);
            (SESSION_TTL_SECS, session)
        }
    };

    let IssuedToken { secret, id, command, .. } = issued;
    api.control.propose(command).await?;
    // A follower applies the committed session slightly later than the leader.
    let caller = api.wait_for_applied(|log| log.authenticate(&id, api.clock.wall())).await?;

    // Audit before releasing the secret, so that no sign-in goes unrecorded.
    api.audit(&caller, "POST /api/v1/sessions", format!("signed in with {method}")).await?;
    cookies.push((SET_COOKIE, build_cookie(api, &api.cookie, &secret, seconds)));
    Ok((StatusCode::CREATED, AppendHeaders(cookies), Json(current_user(&caller))))
}

/// Sign out
///
/// Ends the calling browser's session.
#[utoipa::path(
    delete,
    path = "/api/v1/sessions/current",
    tag = "access",
    responses((status = 204, description = "Signed out.")),
    extensions(("x-permission" = json!("me:write"))),
)]
pub async fn sign_out(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let secret = extract_secret(&headers, &api.cookie).unwrap_or_default();
    // A guest is a user of the default tenant who also has a role in this one.
    if caller.name.ends_with(GUEST_SUFFIX) {
        return Err(Problem::conflict(
            "your session belongs to the default tenant; sign out there",
        ));
    }
    if caller.kind != Some(TokenKind::Session) {
        let detail = "an API key has no session; revoke it with `DELETE /api/v1/keys/{id}`";
        return Err(Problem::conflict(detail));
    }

    api.control.propose(Command::RevokeToken(TokenId::from_secret(secret.as_bytes()))).await?;
    // A lifetime of zero deletes the cookie.
    let cookie = build_cookie(&api, &api.cookie, "", 0.0);
    Ok((StatusCode::NO_CONTENT, AppendHeaders([(SET_COOKIE, cookie)])))
}

/// Get the current user
#[utoipa::path(
    get,
    path = "/api/v1/me",
    tag = "access",
    responses((status = 200, description = "The authenticated caller.", body = CurrentUser)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn who(Extension(caller): Extension<AuthenticatedCaller>) -> Json<CurrentUser> {
    Json(current_user(&caller))
}

/// Set your password
///
/// The password lets you sign in from other machines or after your session expires. All your other
/// sessions are revoked. Replacing a password requires the current one.
#[utoipa::path(
    put,
    path = "/api/v1/me/password",
    tag = "access",
    request_body = Password,
    responses((status = 204, description = "The password was set.")),
    extensions(("x-permission" = json!("me:write"))),
)]
pub async fn set_password(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
    Json(Object(request)): Json<Object<Password>>,
) -> Result<StatusCode, Problem> {
    let session = LocalSession::of(&api, caller, &headers, "a password")?;
    session.check_current_password(&api, request.current_password).await?;

    let hash = api.passwords.hash(request.password).await?;
    let LocalSession { user: name, id } = session;
    api.control.propose(Command::SetPassword { name, hash, keep: Some(id) }).await?;
    Ok(StatusCode::NO_CONTENT)
}
