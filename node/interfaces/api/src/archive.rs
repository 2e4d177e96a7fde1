//! Endpoints to search the archive, and to try a rule on it.

use super::body::Object;
use super::guard::require_permission;
use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::extract::Path;
use axum::http::header::{ACCEPT, CONTENT_TYPE, HeaderMap};
use axum::response::{IntoResponse as _, Response};
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::roles::{Permission, Resource};
use search::SearchResponse;
use search::{BacktestReport, BacktestRequest, Search, SearchRequest, TimeRange};
use serde::Deserialize;
use std::sync::Arc;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// The longest deadline, which leaves time to answer before the request itself times out.
const MAX_TIMEOUT_SECS: u64 = 30;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(backtest_rule)).merge(super::saved_searches::routes())
}

/// Searches the log files of a run. It blocks.
pub type LogSearch = Arc<dyn Fn(&Search) -> Result<SearchResponse, String> + Send + Sync>;

/// Returns the route that needs no cluster.
pub fn search_route() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(search_events))
}

/// Search the archived events
///
/// The body has `query`, and optionally `since`, `until`, `site`, `limit`, `oldest_first`, `after`,
/// `summary`, `all_fields` and `timeout_secs`. With `Accept: text/csv`, the response is a table,
/// and the header `x-missing` counts the gaps.
#[utoipa::path(
    post,
    path = "/api/v1/search",
    tag = "logs",
    request_body = SearchRequest,
    responses((status = 200, description = "The matches, and in `missing` what was not searched.",
               body = SearchResponse)),
    extensions(("x-permission" = json!("events:search"))),
)]
async fn search_events(
    api: SharedState,
    headers: HeaderMap,
    Json(Object(mut request)): Json<Object<SearchRequest>>,
) -> Result<Response, Problem> {
    // An invalid search is rejected with 422 before any node is asked.
    let search = Search::new(&request, api.wall()).map_err(Problem::invalid)?;
    // The audit entry has room only for the beginning of the query, so log all of it here.
    tracing::info!(target: "audit", query = ?request.query, "audit: search");

    request.timeout_secs = request.timeout_secs.map(|secs| secs.min(MAX_TIMEOUT_SECS));
    let found = match api.log_search.get().cloned() {
        Some(run) => {
            let found = platform::task::spawn_blocking(move || run(&search)).await;
            let found = found.map_err(|error| error.to_string()).flatten();
            found.map_err(admin::Error::Unexpected)?
        }
        None => api.cluster()?.search(&request).await?,
    };
    if headers.get(ACCEPT).is_some_and(|kind| kind == "text/csv") {
        let missing = [("x-missing", found.missing.len().to_string())];
        // CSV has no place for the gaps in the search, so a header carries their number.
        return Ok(([(CONTENT_TYPE, "text/csv")], missing, found.to_csv()).into_response());
    }
    Ok(Json(found).into_response())
}

/// The events to try a rule on.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct RuleBacktestRequest {
    /// A time, or an age such as `7d`. Unbounded by default, like `until`.
    since: Option<String>,
    until: Option<String>,
    /// An unsaved version of the rule to try instead. Requires `playbooks:write`.
    yaml: Option<String>,
    /// Whether the matches become findings, for up to 1,000 entities. Requires `threats:write`.
    #[serde(default)]
    raise: bool,
}

/// Try a rule on the archived events
///
/// The hits create no findings, unless `raise` is set.
#[utoipa::path(
    post,
    path = "/api/v1/rules/{id}/backtests",
    tag = "logs",
    params(("id" = String, Path, description = "The rule's ID or title.")),
    request_body = RuleBacktestRequest,
    responses((status = 200, description = "The hits by day and entity.", body = BacktestReport)),
    extensions(("x-permission" = json!("events:search"))),
)]
async fn backtest_rule(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Path(id): Path<String>,
    Json(Object(RuleBacktestRequest { since, until, yaml, raise })): Json<
        Object<RuleBacktestRequest>,
    >,
) -> Result<Json<BacktestReport>, Problem> {
    if yaml.is_some() {
        require_permission(&caller, Permission::Write(Resource::Playbooks))?;
    }
    if raise {
        require_permission(&caller, Permission::Write(Resource::Threats))?;
    }
    TimeRange::parse(since.as_deref(), until.as_deref(), api.wall()).map_err(Problem::invalid)?;

    let subject = api.rule_catalog().await?.subject(&id, yaml.as_deref())?;
    let request = BacktestRequest { subject, since, until, timeout_secs: None };
    let cluster = api.cluster()?;
    let report = if raise {
        cluster.raise_matches(&request).await
    } else {
        cluster.backtest(&request).await
    };
    Ok(Json(report?))
}
