//! Endpoints for sessions and passwords.

use super::body::Object;
use super::guard::shown;
use super::limits::{OPENID_SECS, SESSION_SECS};
use super::problem::Problem;
use super::{Shared, openid, tokens};
use admin::{Made, pass};
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::{HeaderMap, SET_COOKIE};
use axum::response::{AppendHeaders, IntoResponse};
use axum::{Extension, Json};
use regions::control_log::access::{Caller, Kind, PassId};
use regions::control_log::{Command, ControlLog};
use regions::roles::{Permission, Role};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use threat::{Text, Timestamp};
use utoipa::ToSchema;

/// Sign-in credentials.
#[derive(Deserialize, ToSchema)]
#[serde(untagged)]
pub enum SignIn {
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
pub struct Me {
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

/// The time during which a session started from a link may reset a forgotten password. After that,
/// a stolen or unattended session cannot take over the account.
const RESET_SECS: f64 = 15.0 * 60.0;

/// The creator recorded for password sessions. A session from a link records the link's creator.
const BY_PASSWORD: &str = "(password)";

/// Returns the hash of the password that the session's holder must provide to set a new one.
fn required_password(log: &ControlLog, session: &PassId, now: Timestamp) -> Option<Text> {
    let session = log.access().passes().get(session)?;
    let is_reset = *session.by != *BY_PASSWORD && now.since(session.since) < RESET_SECS;
    log.access().people().get(&session.name)?.password.clone().filter(|_| !is_reset)
}

fn me(caller: &Caller) -> Me {
    let writes = caller.role.writes().iter().map(|resource| Permission::Write(*resource));
    let permissions =
        [Permission::Read].into_iter().filter(|read| caller.role.may(*read)).chain(writes);
    Me {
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
    request_body = SignIn,
    responses((status = 201, description = "Signed in.", body = Me)),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn sign_in(
    State(api): State<Arc<Shared>>,
    headers: HeaderMap,
    Json(Object(shown)): Json<Object<SignIn>>,
) -> Result<impl IntoResponse, Problem> {
    let mut cookies = Vec::new();
    let (by, seconds, made) = match shown {
        SignIn::Link { link } => {
            let session = pass(Kind::Session, "", Role::Viewer, "", SESSION_SECS);
            let (link, now) = (PassId::of(link.as_bytes()), api.clock.wall());
            let used = Command::UseLink { link, session: session.id, now, until: session.until };
            ("a link", SESSION_SECS, Made { command: used, ..session })
        }
        SignIn::Code { code, state } => {
            let session = openid::end(&api, &headers, code, &state).await?;
            cookies.push((SET_COOKIE, cookie(&api, &api.try_cookie(), "", 0.0)));
            ("OpenID Connect", OPENID_SECS, session)
        }
        SignIn::Password { name, password } => {
            // Limit attempts per user, regardless of their source address.
            api.guesses.take(&name)?;
            let hash = api.agreement.read(|log| {
                let person = log.access().people().get(&*name)?;
                person.password.clone().filter(|_| !person.locked)
            })?;
            if !api.passwords.fits(password, hash).await? {
                let detail = "there is no such person with this password";
                return Err(Problem::new(StatusCode::UNAUTHORIZED, detail));
            }
            let session = pass(Kind::Session, &name, Role::Viewer, BY_PASSWORD, SESSION_SECS);
            ("a password", SESSION_SECS, session)
        }
    };
    let Made { secret, id, command, .. } = made;
    api.agreement.propose(command).await?;
    // A follower applies the committed session slightly later than the leader.
    let caller = api.soon(|log| log.caller(&id, api.clock.wall())).await?;
    // Audit before releasing the secret, so that no sign-in goes unrecorded.
    api.note(&caller, "POST /api/v1/sessions", format!("signed in by {by}")).await?;
    cookies.push((SET_COOKIE, cookie(&api, &api.cookie, &secret, seconds)));
    Ok((StatusCode::CREATED, AppendHeaders(cookies), Json(me(&caller))))
}

/// Builds a `Set-Cookie` value that scripts cannot read and cross-site requests do not carry.
pub fn cookie(api: &Shared, name: &str, secret: &str, seconds: f64) -> String {
    let secure = if api.secure { "; Secure" } else { "" };
    format!("{name}={secret}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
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
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let secret = shown(&headers, &api.cookie).unwrap_or_default();
    if caller.kind != Some(Kind::Session) {
        let detail = "only browsers have sessions; `DELETE /api/v1/keys/{id}` revokes a key";
        return Err(Problem::new(StatusCode::CONFLICT, detail));
    }
    api.agreement.propose(Command::EndPass(PassId::of(secret.as_bytes()))).await?;
    Ok((StatusCode::NO_CONTENT, AppendHeaders([(SET_COOKIE, cookie(&api, &api.cookie, "", 0.0))])))
}

/// Get the current user
#[utoipa::path(
    get,
    path = "/api/v1/me",
    tag = "access",
    responses((status = 200, description = "Whoever asks.", body = Me)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn who(Extension(caller): Extension<Caller>) -> Json<Me> {
    Json(me(&caller))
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
    responses((status = 204, description = "It is set.")),
    extensions(("x-permission" = json!("me:write"))),
)]
pub async fn set_password(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    Json(Object(new)): Json<Object<Password>>,
) -> Result<StatusCode, Problem> {
    if caller.kind != Some(Kind::Session) {
        let detail = "only who is signed in by a browser sets a password";
        return Err(Problem::new(StatusCode::CONFLICT, detail));
    }
    if tokens::is_marked(&caller.name) {
        let detail = "the issuer has your password: with one here, you would stay when you left it";
        return Err(Problem::new(StatusCode::CONFLICT, detail));
    }
    let keep = shown(&headers, &api.cookie).map(|secret| PassId::of(secret.as_bytes()));
    let required = api.agreement.read(|log| required_password(log, &keep?, api.clock.wall()))?;
    if required.is_some() {
        api.guesses.take(&caller.name)?;
        if !api.passwords.fits(new.current_password.unwrap_or_default(), required).await? {
            let detail = "the current password is missing or wrong. If you forgot it, ask an \
                          administrator for a new sign-in link";
            return Err(Problem::new(StatusCode::FORBIDDEN, detail));
        }
    }
    let (name, hash) = (caller.name, api.passwords.hash(new.password).await?);
    api.agreement.propose(Command::SetPassword { name, hash, keep }).await?;
    Ok(StatusCode::NO_CONTENT)
}
