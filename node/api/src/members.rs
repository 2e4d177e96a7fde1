//! Endpoints for cluster membership, the certificate deny list and flags.

use super::Shared;
use super::body::Object;
use super::problem::Problem;
use admin::{Barred, Error, MembershipChange};
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use regions::control_log::access::Caller;
use regions::control_log::limits::FLAG_BYTES;
use regions::roles::{Permission, Resource};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use utoipa::{IntoParams, ToSchema};

/// List members
#[utoipa::path(
    get,
    path = "/api/v1/members",
    tag = "cluster",
    responses((status = 200, description = "How each is, by name.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn members(State(api): State<Arc<Shared>>) -> Result<Json<Map<String, Value>>, Problem> {
    let answers = api.cluster()?.member_statuses().await?;
    let value = |(name, said): (String, Result<_, Error>)| {
        let value = match said {
            Ok(status) => json!(status),
            Err(why) => json!({ "name": name, "unreachable": why.to_string() }),
        };
        (name, value)
    };
    Ok(Json(answers.into_iter().map(value).collect()))
}

/// A request to promote or demote a member.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Vote {
    /// Whether the member should be a voter.
    votes: bool,
    /// Dry run: return the resulting voters without changing anything.
    #[serde(default)]
    plan: bool,
}

/// Promote a member to voter, or demote it
#[utoipa::path(
    put,
    path = "/api/v1/members/{name}/vote",
    tag = "cluster",
    params(("name" = String, Path, description = "The member.")),
    request_body = Vote,
    responses((status = 200, description = "Who votes then.", body = Object)),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn vote(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
    Json(Object(Vote { votes, plan })): Json<Object<Vote>>,
) -> Result<Json<Value>, Problem> {
    let change = if votes { MembershipChange::Promote } else { MembershipChange::Demote };
    api.member(&name, change, plan).await
}

/// Options for removing a member.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Removal {
    /// Add the member to the certificate deny list first, so that its key stops working
    /// immediately.
    #[serde(default)]
    bar: bool,
    /// Dry run: return the resulting voters without changing anything.
    #[serde(default)]
    plan: bool,
}

/// Remove a member permanently
///
/// The member's workloads move to other nodes first.
#[utoipa::path(
    delete,
    path = "/api/v1/members/{name}",
    tag = "cluster",
    params(("name" = String, Path, description = "The member."), Removal),
    responses((status = 200, description = "Who votes then.", body = Object)),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn remove(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
    Query(Removal { bar, plan }): Query<Removal>,
) -> Result<Json<Value>, Problem> {
    api.member(&name, MembershipChange::Remove { bar }, plan).await
}

impl Shared {
    async fn member(
        &self,
        name: &str,
        change: MembershipChange,
        plan: bool,
    ) -> Result<Json<Value>, Problem> {
        let cluster = self.cluster()?;
        Ok(Json(json!(match plan {
            true => cluster.plan_membership(name, change).await?,
            false => cluster.change_membership(name, change).await?,
        })))
    }
}

/// List the certificate deny list
#[utoipa::path(
    get,
    path = "/api/v1/barred",
    tag = "cluster",
    responses((status = 200, description = "Names whose certificates no node takes.",
               body = Barred)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn barred(State(api): State<Arc<Shared>>) -> Result<Json<Barred>, Problem> {
    Ok(Json(api.cluster()?.barred().await?))
}

/// The kind of principal that a certificate identifies.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Whose {
    /// A node.
    Node,
    /// An operator.
    Operator,
}

/// Add a name to the certificate deny list
///
/// All nodes reject certificates issued to this name.
#[utoipa::path(
    put,
    path = "/api/v1/barred/{whose}/{name}",
    tag = "cluster",
    params(("whose" = inline(Whose), Path, description = "Whose name it is."),
           ("name" = String, Path, description = "The name.")),
    responses((status = 204, description = "It is barred.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn bar(
    State(api): State<Arc<Shared>>,
    Path((whose, name)): Path<(Whose, String)>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.bar(&name, matches!(whose, Whose::Operator), true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Remove a name from the certificate deny list
#[utoipa::path(
    delete,
    path = "/api/v1/barred/{whose}/{name}",
    tag = "cluster",
    params(("whose" = inline(Whose), Path, description = "Whose name it is."),
           ("name" = String, Path, description = "The name.")),
    responses((status = 204, description = "It is not barred any more.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn unbar(
    State(api): State<Arc<Shared>>,
    Path((whose, name)): Path<(Whose, String)>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.bar(&name, matches!(whose, Whose::Operator), false).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// List flags
#[utoipa::path(
    get,
    path = "/api/v1/flags",
    tag = "cluster",
    responses((status = 200, description = "What all nodes agree on, by name.",
               body = BTreeMap<String, String>)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn flags(
    State(api): State<Arc<Shared>>,
) -> Result<Json<BTreeMap<String, String>>, Problem> {
    Ok(Json(api.cluster()?.flags(false).await?.1))
}

/// A request to set a flag.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Flag {
    /// The new value.
    value: String,
}

/// Set a flag
#[utoipa::path(
    put,
    path = "/api/v1/flags/{name}",
    tag = "cluster",
    params(("name" = String, Path, description = "The flag.")),
    request_body = Flag,
    responses((status = 204, description = "All nodes agree on it.")),
    extensions(("x-permission" = json!("flags:write"))),
)]
pub async fn set_flag(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(name): Path<String>,
    Json(Object(Flag { value })): Json<Object<Flag>>,
) -> Result<StatusCode, Problem> {
    if value.len() > FLAG_BYTES {
        let detail = format!("value: at most {FLAG_BYTES} bytes");
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
    }
    api.flag(&caller, &name, Some(&value)).await
}

/// Clear a flag
#[utoipa::path(
    delete,
    path = "/api/v1/flags/{name}",
    tag = "cluster",
    params(("name" = String, Path, description = "The flag.")),
    responses((status = 204, description = "It is cleared.")),
    extensions(("x-permission" = json!("flags:write"))),
)]
pub async fn clear_flag(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    api.flag(&caller, &name, None).await
}

impl Shared {
    async fn flag(
        &self,
        caller: &Caller,
        name: &str,
        value: Option<&str>,
    ) -> Result<StatusCode, Problem> {
        let needed = Permission::Write(Resource::of_flag(name));
        if !caller.role.may(needed) {
            let detail = format!("the role {} has no permission for {needed}", caller.role);
            return Err(Problem::new(StatusCode::FORBIDDEN, detail));
        }
        self.cluster()?.set_flag(name, value).await?;
        Ok(StatusCode::NO_CONTENT)
    }
}
