//! Signing in and out.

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

/// What shows who somebody is.
#[derive(Deserialize, ToSchema)]
#[serde(untagged)]
pub enum SignIn {
    /// A link, which counts once.
    Link {
        /// What follows `#` in it.
        #[schema(example = "wfl_…")]
        link: String,
    },
    /// A person's name and password.
    Password {
        /// Their name.
        #[schema(example = "ann")]
        name: String,
        /// Their password.
        password: String,
    },
    /// What the issuer sent a browser back with, after `GET /api/v1/openid`.
    Code {
        /// Counts once.
        code: String,
        /// Which try it belongs to.
        state: String,
    },
}

/// Who is signed in.
#[derive(Serialize, ToSchema)]
pub struct Me {
    /// The name of the person or the program.
    name: String,
    /// The role.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// What the role may do.
    permissions: Vec<String>,
    /// The regions in which it may change something; none for all.
    regions: Vec<String>,
}

/// A password.
#[derive(Deserialize, ToSchema)]
pub struct Password {
    /// 12 to 128 characters.
    #[schema(min_length = 12, max_length = 128)]
    password: String,
    /// The current password. Not needed if there is none, or within 15 minutes of signing in by a
    /// link.
    current_password: Option<String>,
}

/// How long a session that began with a link may replace a forgotten password. After that, a
/// stolen or unattended session cannot take over the account.
const RESET_SECS: f64 = 15.0 * 60.0;

/// The issuer of a session that began with a password. One from a link names the link's issuer.
const BY_PASSWORD: &str = "(password)";

/// Returns the hash of the password that the holder of a session must show to set a new one.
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
/// The answer sets the cookie of a session, which holds for a week, or for half a day after a code.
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
            // Guesses of one person's password, from wherever they come.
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
    // Another node may lead, and this one hear of it a moment later.
    let caller = api.soon(|log| log.caller(&id, api.clock.wall())).await?;
    // Nobody has the secret yet: nobody comes in without a note.
    api.note(&caller, "POST /api/v1/sessions", format!("signed in by {by}")).await?;
    cookies.push((SET_COOKIE, cookie(&api, &api.cookie, &secret, seconds)));
    Ok((StatusCode::CREATED, AppendHeaders(cookies), Json(me(&caller))))
}

/// A cookie that pages cannot read and that other sites cannot have sent.
pub fn cookie(api: &Shared, name: &str, secret: &str, seconds: f64) -> String {
    let secure = if api.secure { "; Secure" } else { "" };
    format!("{name}={secret}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
}

/// Sign out
///
/// Ends the session of the browser that asks.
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

/// Who is signed in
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

/// Set one's own password
///
/// It signs in on other machines, and when the session has ended. All other sessions end.
/// Replacing a password needs the current one.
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
