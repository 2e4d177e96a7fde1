//! Endpoints for the risk of hosts and accounts, and for the keys that sign its changes.

use super::problem::Problem;
use super::{ApiState, SharedState};
use admin::risk_output::RiskView;
use axum::Json;
use axum::extract::{Path, Query};
use incident_service::RiskQuery;
use notify::channel::caep::SigningKey;
use search::TimeRange;
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Weak};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(riskiest_entities))
        .routes(routes!(entity_risk))
        .routes(routes!(signing_keys))
}

/// The kind of a named entity.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum EntityKind {
    Host,
    #[serde(alias = "account")]
    User,
}

/// The options of a risk lookup.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct LookupQuery {
    /// Whether the name is that of a host or of an account. By default, the riskier of the two.
    #[param(inline)]
    kind: Option<EntityKind>,
    /// Include the hourly scores of the last week.
    #[serde(default)]
    history: bool,
    /// A time in UTC, or an age such as `2d`. Defaults to now.
    at: Option<String>,
}

/// Get the risk of a host or account
///
/// Any node answers from its own replica, even without a quorum. A name without recent findings has
/// the score 0, so a policy needs no special case for it.
#[utoipa::path(
    get,
    path = "/api/v1/entities/{name}/risk",
    tag = "findings",
    params(("name" = String, Path, description = "A host name, address or account."), LookupQuery),
    responses((status = 200, description = "The risk and its parts.", body = RiskView)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn entity_risk(
    api: SharedState,
    Path(name): Path<String>,
    Query(LookupQuery { kind, history, at }): Query<LookupQuery>,
) -> Result<Json<RiskView>, Problem> {
    // `at` has the syntax of the start of a range, so it is parsed as one.
    let past = TimeRange::parse(at.as_deref(), None, api.wall()).map_err(Problem::bad_request)?;
    let at = if at.is_some() { past.from } else { api.wall() };
    let is_account = kind.map(|kind| matches!(kind, EntityKind::User));
    let query = RiskQuery::Entity { name, is_account, has_history: history, at };

    let risk = api.findings.risk(query).await?.pop();
    Ok(Json(RiskView::from(&risk.ok_or_else(|| Problem::unavailable("the node sent no score"))?)))
}

/// The length of a ranking.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct RankingQuery {
    /// The number of hosts and accounts. Defaults to 50.
    #[param(minimum = 1, maximum = 500)]
    limit: Option<u16>,
}

/// List the riskiest hosts and accounts
///
/// External addresses are not listed, but their risk can be looked up by name.
#[utoipa::path(
    get,
    path = "/api/v1/entities",
    tag = "findings",
    params(RankingQuery),
    responses((status = 200, description = "The riskiest first.", body = [RiskView])),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn riskiest_entities(
    api: SharedState,
    Query(RankingQuery { limit }): Query<RankingQuery>,
) -> Result<Json<Vec<RiskView>>, Problem> {
    let limit = limit.unwrap_or(50);
    if !(1..=incident_service::MAX_RANKED_ENTITIES).contains(&limit) {
        return Err(Problem::bad_request("limit must be 1 to 500"));
    }

    let all = api.findings.risk(RiskQuery::Top { limit, at: api.wall() }).await?;
    Ok(Json(all.iter().map(Into::into).collect()))
}

/// A JSON Web Key Set.
#[derive(Serialize, ToSchema)]
struct SigningKeys {
    /// The public keys.
    keys: Vec<SigningKey>,
}

/// Get the keys that sign security events
///
/// Receivers of CAEP events verify them with these public keys.
#[utoipa::path(
    get,
    path = "/api/v1/jwks",
    tag = "findings",
    responses((status = 200, description = "The keys of all CAEP channels.", body = SigningKeys)),
    extensions(("x-permission" = json!("none"))),
)]
async fn signing_keys(api: SharedState) -> Json<SigningKeys> {
    let notifier = api.notifier.get().and_then(Weak::upgrade);
    Json(SigningKeys { keys: notifier.map(|notifier| notifier.signing_keys()).unwrap_or_default() })
}
