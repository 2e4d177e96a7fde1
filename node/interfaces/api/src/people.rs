//! Endpoints for users, invitation links and API keys.

use super::body::Object;
use super::guard::extract_secret;
use super::limits::{KEY_DAYS, LINK_TTL_SECS, SECS_PER_DAY};
use super::problem::Problem;
use super::{ApiState, SharedState, sign_in_path};
use admin::{IssuedToken, check_invitation, find_token, issue_token, region_set};
use axum::extract::Path;
use axum::http::{HeaderMap, StatusCode};
use axum::{Extension, Json};
use coordination::control_log::access::{
    AccessToken, AuthenticatedCaller, TokenId, TokenKind, User,
};
use coordination::control_log::{Command, ControlLog};
use coordination::roles::Role;
use domain::Text;
use formatting::time;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

/// A user account.
#[derive(Serialize, ToSchema)]
pub struct UserView {
    /// The user's name.
    name: String,
    /// The user's role.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// Whether the user is disabled.
    locked: bool,
    /// Whether the user has set a password.
    has_password: bool,
    /// Whether the user has a second factor.
    has_second_factor: bool,
    /// The time at which the account was created.
    since: String,
    /// The regions in which the user may make changes. Empty means all.
    regions: Vec<String>,
}

impl UserView {
    fn new(name: &Text, user: &User, log: &ControlLog) -> Self {
        Self {
            name: name.to_string(),
            role: user.role,
            locked: user.locked,
            has_password: user.password.is_some(),
            has_second_factor: log.second_factors().of(name).is_some(),
            since: time(user.since),
            regions: to_strings(&log.region_scopes().for_user(name)),
        }
    }
}

fn to_strings(regions: &BTreeSet<Text>) -> Vec<String> {
    regions.iter().map(ToString::to_string).collect()
}

/// An update to a user's access.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateUserRequest {
    /// The user's role.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// Disables the user immediately, until set back to false. That suspends the API keys and
    /// links that they have created, except the keys of shippers and edge nodes.
    #[serde(default)]
    locked: bool,
    /// The regions in which the user may make changes. Empty means all; omit to leave them
    /// unchanged.
    regions: Option<Vec<String>>,
}

/// A request to invite a user.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InviteRequest {
    /// The user's name.
    #[schema(example = "ann", min_length = 1, max_length = 64)]
    name: String,
    /// The role of a new user, or the current role of an existing one.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// The regions in which a new user may make changes. Empty means all.
    #[serde(default)]
    regions: Vec<String>,
}

/// A single-use sign-in link.
#[derive(Serialize, ToSchema)]
pub struct InviteResponse {
    /// The link's path. Prefix it with the API address of any node.
    #[schema(example = "/sign-in#wfl_…")]
    link: String,
    /// The expiry time.
    until: String,
}

/// A request to create an API key.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateKeyRequest {
    /// The name of the client that uses the key.
    #[schema(example = "nightly-report", min_length = 1, max_length = 64)]
    name: String,
    /// The key's role.
    #[schema(value_type = String, example = "viewer")]
    role: Role,
    /// The number of days until the key expires.
    #[serde(default = "default_days")]
    #[schema(minimum = 1, maximum = 3650, default = 90)]
    days: u16,
    /// The regions in which the key may make changes. Empty means all.
    #[serde(default)]
    regions: Vec<String>,
    /// The site of all logs that are sent with the key. By default, that of the node's region.
    site: Option<String>,
}

const fn default_days() -> u16 {
    90
}

/// A new API key. The secret is shown only once.
#[derive(Serialize, ToSchema)]
pub struct CreateKeyResponse {
    /// The secret, for `Authorization: Bearer KEY`.
    key: String,
    /// The key's ID.
    id: String,
    /// The expiry time.
    until: String,
}

/// An API key, without its secret.
#[derive(Serialize, ToSchema)]
pub struct KeyView {
    /// The key's ID, which is a prefix of its hash.
    id: String,
    /// The name of the client that uses the key.
    name: String,
    /// The key's role.
    #[schema(value_type = String, example = "viewer")]
    role: Role,
    /// The user that created the key, directly or with another key.
    by: String,
    /// Whether the key is refused, because that user is locked.
    suspended: bool,
    /// The creation time.
    since: String,
    /// The expiry time.
    until: String,
    /// The regions in which the key may make changes. Empty means all.
    regions: Vec<String>,
}

impl KeyView {
    fn new(id: &TokenId, token: &AccessToken, log: &ControlLog) -> Self {
        Self {
            id: id.to_string(),
            name: token.name.to_string(),
            role: token.role,
            by: token.by.to_string(),
            suspended: log.access().is_suspended(token),
            since: time(token.since),
            until: time(token.until),
            regions: to_strings(&log.region_scopes().for_token(id)),
        }
    }
}

/// List users
#[utoipa::path(
    get,
    path = "/api/v1/people",
    tag = "access",
    responses((status = 200, description = "All users.", body = [UserView])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn people(api: SharedState) -> Result<Json<Vec<UserView>>, Problem> {
    let all = api.control.read(|log| {
        let users = log.access().users().iter();
        users.map(|(name, user)| UserView::new(name, user, log)).collect()
    });
    Ok(Json(all?))
}

/// Update a user's access
#[utoipa::path(
    put,
    path = "/api/v1/people/{name}",
    tag = "access",
    params(("name" = String, Path, description = "The user name.")),
    request_body = UpdateUserRequest,
    responses((status = 204, description = "The user was updated, including active sessions.")),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn change_person(
    api: SharedState,
    Path(name): Path<String>,
    Json(Object(request)): Json<Object<UpdateUserRequest>>,
) -> Result<StatusCode, Problem> {
    if !api.control.read(|log| log.access().users().contains_key(&*name))? {
        let detail = format!("user {name} not found; invite users with `POST /api/v1/links`");
        return Err(Problem::not_found(detail));
    }

    let unrestricted = request.regions.as_ref().is_none_or(Vec::is_empty);
    let remains_admin = !request.locked && request.role == Role::Admin && unrestricted;
    if !remains_admin {
        api.control.read(|log| protect_last_admin(log, &name))??;
    }

    let name = name.into();
    let now = api.clock.wall();
    let UpdateUserRequest { role, locked, regions } = request;
    let command = match regions.map(|regions| region_set(&regions)) {
        None => Command::PutUser { name, role, locked, now },
        Some(regions) => Command::PutScopedUser { name, role, regions, locked: Some(locked), now },
    };
    api.control.propose(command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Returns 409 if `name` is the only enabled administrator that is not limited to regions.
fn protect_last_admin(log: &ControlLog, name: &str) -> Result<(), Problem> {
    if log.unrestricted_admins().eq([name]) {
        let detail = format!("{name} is the only administrator; add another one first");
        return Err(Problem::conflict(detail));
    }
    Ok(())
}

/// Remove a user
///
/// Revokes the API keys and links that they have created, except the keys of shippers and edge
/// nodes.
#[utoipa::path(
    delete,
    path = "/api/v1/people/{name}",
    tag = "access",
    params(("name" = String, Path, description = "The user name.")),
    responses((status = 204, description = "The user was removed and signed out.")),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn remove_person(
    api: SharedState,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    api.control.read(|log| protect_last_admin(log, &name))??;
    api.control.propose(Command::RemoveUser(name.into())).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Returns the person who is responsible for the tokens that the caller creates. For an API key,
/// that is its own creator, so that a lock also reaches the keys that were created with it.
fn creator(
    api: &ApiState,
    caller: AuthenticatedCaller,
    headers: &HeaderMap,
) -> Result<Text, Problem> {
    if caller.kind != Some(TokenKind::Key) {
        return Ok(caller.name);
    }

    let secret = extract_secret(headers, &api.cookie).unwrap_or_default();
    let id = TokenId::from_secret(secret.as_bytes());
    let creator = api.control.read(|log| Some(log.access().tokens().get(&id)?.by.clone()))?;
    creator.ok_or_else(|| Problem::unauthorized("the API key has been revoked"))
}

/// Commits a new key or link, with the site of its logs, if any.
async fn commit_token(
    api: &ApiState,
    headers: &HeaderMap,
    issued: &IssuedToken,
    site: Option<String>,
) -> Result<(), Problem> {
    api.control.propose(issued.command.clone()).await?;

    let completed = async {
        if let Some(site) = site {
            api.control.propose(Command::BindApiKey { key: issued.id, site: site.into() }).await?;
        }
        // A removal of the caller that overtook this request has not revoked the token.
        api.control.catch_up().await?;
        api.authenticate(headers).map(drop)
    };
    let result = completed.await;
    if result.is_err() {
        // If this fails too, the token is harmless: its secret is never shown.
        let _ = api.control.propose(Command::RevokeToken(issued.id)).await;
    }
    result
}

/// Invite a user
///
/// The link can be used once, within a day. For an existing user it is a new sign-in link, and is
/// refused if they are locked or have another role or other regions.
#[utoipa::path(
    post,
    path = "/api/v1/links",
    tag = "access",
    request_body = InviteRequest,
    responses((status = 201, description = "The link, shown only once.", body = InviteResponse)),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn invite(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
    Json(Object(request)): Json<Object<InviteRequest>>,
) -> Result<(StatusCode, Json<InviteResponse>), Problem> {
    let InviteRequest { name, role, regions } = request;
    let checked = api
        .control
        .read(|log| check_invitation(log.access(), log.region_scopes(), &name, role, &regions))?;
    checked.map_err(|error| Problem::conflict(error.to_string()))?;

    let by = creator(&api, caller, &headers)?;
    let issued = issue_token(TokenKind::Link, &name, role, &by, LINK_TTL_SECS).limited_to(&regions);
    commit_token(&api, &headers, &issued, None).await?;

    let link = sign_in_path(api.tenant.as_deref(), &issued.secret);
    Ok((StatusCode::CREATED, Json(InviteResponse { link, until: time(issued.until) })))
}

/// List API keys
#[utoipa::path(
    get,
    path = "/api/v1/keys",
    tag = "access",
    responses((status = 200, description = "The keys, without their secrets.", body = [KeyView])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn keys(api: SharedState) -> Result<Json<Vec<KeyView>>, Problem> {
    let all = api.control.read(|log| {
        let keys = log.access().tokens().iter().filter(|(_, token)| token.kind == TokenKind::Key);
        keys.map(|(id, token)| KeyView::new(id, token, log)).collect()
    });
    Ok(Json(all?))
}

/// Create an API key
#[utoipa::path(
    post,
    path = "/api/v1/keys",
    tag = "access",
    request_body = CreateKeyRequest,
    responses((status = 201, description = "The API key, shown only once.",
        body = CreateKeyResponse)),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn make_key(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
    Json(Object(request)): Json<Object<CreateKeyRequest>>,
) -> Result<(StatusCode, Json<CreateKeyResponse>), Problem> {
    if !KEY_DAYS.contains(&request.days) {
        let min = KEY_DAYS.start();
        let max = KEY_DAYS.end();
        return Err(Problem::invalid(format!("days must be between {min} and {max}")));
    }

    let seconds = f64::from(request.days) * SECS_PER_DAY;
    let by = creator(&api, caller, &headers)?;
    let issued = issue_token(TokenKind::Key, &request.name, request.role, &by, seconds)
        .limited_to(&request.regions);
    commit_token(&api, &headers, &issued, request.site).await?;

    let id = issued.id.to_string();
    let until = time(issued.until);
    Ok((StatusCode::CREATED, Json(CreateKeyResponse { key: issued.secret, id, until })))
}

/// Revoke an API key
#[utoipa::path(
    delete,
    path = "/api/v1/keys/{id}",
    tag = "access",
    params(("id" = String, Path, description = "The API key ID.")),
    responses((status = 204, description = "The API key was revoked.")),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn revoke_key(api: SharedState, Path(id): Path<String>) -> Result<StatusCode, Problem> {
    let id = api.control.read(|log| find_token(log.access(), &id))??.id;
    api.control.propose(Command::RevokeToken(id)).await?;
    Ok(StatusCode::NO_CONTENT)
}
