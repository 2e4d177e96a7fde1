//! Endpoints for users, invitation links and API keys.

use super::body::Object;
use super::limits::{DAY_SECS, KEY_DAYS, LINK_SECS};
use super::problem::Problem;
use super::{Shared, sign_in_path};
use admin::{find_pass, pass, set};
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use regions::control_log::access::{Caller, Kind, Pass, PassId, Person};
use regions::control_log::{Command, ControlLog, Reach};
use regions::roles::Role;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::Arc;
use text::time;
use threat::Text;
use utoipa::ToSchema;

/// A user account.
#[derive(Serialize, ToSchema)]
pub struct PersonView {
    /// The user's name.
    name: String,
    /// The user's role.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// Whether the user is disabled.
    locked: bool,
    /// Whether the user has set a password.
    has_password: bool,
    /// The time at which the account was created.
    since: String,
    /// The regions in which the user may make changes. Empty means all.
    regions: Vec<String>,
}

impl PersonView {
    fn of((name, person): (&Text, &Person), reach: &Reach) -> Self {
        Self {
            name: name.to_string(),
            role: person.role,
            locked: person.locked,
            has_password: person.password.is_some(),
            since: time(person.since),
            regions: texts(&reach.of_person(name)),
        }
    }
}

fn texts(regions: &BTreeSet<Text>) -> Vec<String> {
    regions.iter().map(ToString::to_string).collect()
}

/// An update to a user's access.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PersonChange {
    /// The user's role.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// Disables the user immediately, until set back to false.
    #[serde(default)]
    locked: bool,
    /// The regions in which the user may make changes. Empty means all; omit to leave them
    /// unchanged.
    regions: Option<Vec<String>>,
}

/// A request to invite a user.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Invitation {
    /// The user's name.
    #[schema(example = "ann", min_length = 1, max_length = 64)]
    name: String,
    /// The role, if the user is new.
    #[schema(value_type = String, example = "analyst")]
    role: Role,
    /// The regions in which a new user may make changes. Empty means all.
    #[serde(default)]
    regions: Vec<String>,
}

/// A single-use sign-in link.
#[derive(Serialize, ToSchema)]
pub struct Invited {
    /// The link's path. Prefix it with the API address of any node.
    #[schema(example = "/sign-in#wfl_…")]
    link: String,
    /// The expiry time.
    until: String,
}

/// A request to create an API key.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewKey {
    /// The name of the client that uses the key.
    #[schema(example = "nightly-report", min_length = 1, max_length = 64)]
    name: String,
    /// The key's role.
    #[schema(value_type = String, example = "viewer")]
    role: Role,
    /// The number of days until the key expires.
    #[serde(default = "usual_days")]
    #[schema(minimum = 1, maximum = 3650, default = 90)]
    days: u16,
    /// The regions in which the key may make changes. Empty means all.
    #[serde(default)]
    regions: Vec<String>,
}

const fn usual_days() -> u16 {
    90
}

/// A new API key. The secret is shown only once.
#[derive(Serialize, ToSchema)]
pub struct KeyMade {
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
    /// The user that created the key.
    by: String,
    /// The creation time.
    since: String,
    /// The expiry time.
    until: String,
    /// The regions in which the key may make changes. Empty means all.
    regions: Vec<String>,
}

impl KeyView {
    fn of((id, pass): (&PassId, &Pass), reach: &Reach) -> Self {
        Self {
            id: id.to_string(),
            name: pass.name.to_string(),
            role: pass.role,
            by: pass.by.to_string(),
            since: time(pass.since),
            until: time(pass.until),
            regions: texts(&reach.of_pass(id)),
        }
    }
}

/// List users
#[utoipa::path(
    get,
    path = "/api/v1/people",
    tag = "access",
    responses((status = 200, description = "All who may sign in.", body = [PersonView])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn people(State(api): State<Arc<Shared>>) -> Result<Json<Vec<PersonView>>, Problem> {
    let all = api.agreement.read(|log| {
        log.access().people().iter().map(|person| PersonView::of(person, log.reach())).collect()
    });
    Ok(Json(all?))
}

/// Update a user's access
#[utoipa::path(
    put,
    path = "/api/v1/people/{name}",
    tag = "access",
    params(("name" = String, Path, description = "The person's name.")),
    request_body = PersonChange,
    responses((status = 204, description = "It counts from now on, also for their sessions.")),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn change_person(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
    Json(Object(new)): Json<Object<PersonChange>>,
) -> Result<StatusCode, Problem> {
    if !api.agreement.read(|log| log.access().people().contains_key(&*name))? {
        let detail = format!("nobody is called {name}; `POST /api/v1/links` invites people");
        return Err(Problem::new(StatusCode::NOT_FOUND, detail));
    }
    let everywhere = new.regions.as_ref().is_none_or(Vec::is_empty);
    let stays = !new.locked && new.role == Role::Admin && everywhere;
    if !stays && api.agreement.read(|log| is_last_admin(log, &name))? {
        let detail = format!("{name} is the only administrator: make another one first");
        return Err(Problem::new(StatusCode::CONFLICT, detail));
    }
    let (name, now) = (name.into(), api.clock.wall());
    let PersonChange { role, locked, regions } = new;
    let command = match regions.map(|regions| set(&regions)) {
        None => Command::PutPerson { name, role, locked, now },
        Some(regions) => Command::PutPersonIn { name, role, regions, locked: Some(locked), now },
    };
    api.agreement.propose(command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Returns whether `name` is the only enabled administrator that is not limited to regions.
fn is_last_admin(log: &ControlLog, name: &str) -> bool {
    let people = log.access().people().iter();
    let admins = people.filter(|(_, one)| one.role == Role::Admin && !one.locked);
    let everywhere = admins.filter(|(name, _)| log.reach().of_person(name).is_empty());
    everywhere.map(|(name, _)| &**name).eq([name])
}

/// Remove a user
#[utoipa::path(
    delete,
    path = "/api/v1/people/{name}",
    tag = "access",
    params(("name" = String, Path, description = "The person's name.")),
    responses((status = 204, description = "They are removed, and their sessions have ended.")),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn remove_person(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    if api.agreement.read(|log| is_last_admin(log, &name))? {
        let detail = format!("{name} is the only administrator: make another one first");
        return Err(Problem::new(StatusCode::CONFLICT, detail));
    }
    api.agreement.propose(Command::RemovePerson(name.into())).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Invite a user
///
/// The link can be used once, within a day. For an existing user it is a new sign-in link and does
/// not change the role.
#[utoipa::path(
    post,
    path = "/api/v1/links",
    tag = "access",
    request_body = Invitation,
    responses((status = 201, description = "The link, which is told once.", body = Invited)),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn invite(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Json(Object(new)): Json<Object<Invitation>>,
) -> Result<(StatusCode, Json<Invited>), Problem> {
    let made = pass(Kind::Link, &new.name, new.role, &caller.name, LINK_SECS).within(&new.regions);
    api.agreement.propose(made.command).await?;
    let link = sign_in_path(&made.secret);
    Ok((StatusCode::CREATED, Json(Invited { link, until: time(made.until) })))
}

/// List API keys
#[utoipa::path(
    get,
    path = "/api/v1/keys",
    tag = "access",
    responses((status = 200, description = "All keys, without their secrets.", body = [KeyView])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn keys(State(api): State<Arc<Shared>>) -> Result<Json<Vec<KeyView>>, Problem> {
    let all = api.agreement.read(|log| {
        let keys = log.access().passes().iter().filter(|(_, pass)| pass.kind == Kind::Key);
        keys.map(|key| KeyView::of(key, log.reach())).collect()
    });
    Ok(Json(all?))
}

/// Create an API key
#[utoipa::path(
    post,
    path = "/api/v1/keys",
    tag = "access",
    request_body = NewKey,
    responses((status = 201, description = "The key, which is told once.", body = KeyMade)),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn make_key(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Json(Object(new)): Json<Object<NewKey>>,
) -> Result<(StatusCode, Json<KeyMade>), Problem> {
    if !KEY_DAYS.contains(&new.days) {
        let (least, most) = (KEY_DAYS.start(), KEY_DAYS.end());
        let detail = format!("a key holds for {least} to {most} days");
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
    }
    let seconds = f64::from(new.days) * DAY_SECS;
    let made = pass(Kind::Key, &new.name, new.role, &caller.name, seconds).within(&new.regions);
    api.agreement.propose(made.command).await?;
    let (id, until) = (made.id.to_string(), time(made.until));
    Ok((StatusCode::CREATED, Json(KeyMade { key: made.secret, id, until })))
}

/// Revoke an API key
#[utoipa::path(
    delete,
    path = "/api/v1/keys/{id}",
    tag = "access",
    params(("id" = String, Path, description = "The id of the key.")),
    responses((status = 204, description = "It counts no more.")),
    extensions(("x-permission" = json!("people:write"))),
)]
pub async fn revoke_key(
    State(api): State<Arc<Shared>>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    let (id, _) = api.agreement.read(|log| find_pass(log.access(), &id))??;
    api.agreement.propose(Command::EndPass(id)).await?;
    Ok(StatusCode::NO_CONTENT)
}
