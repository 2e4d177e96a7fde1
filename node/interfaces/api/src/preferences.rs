//! The settings that users choose for themselves. They are in the control log, so all nodes have
//! them.

use super::body::Object;
use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::http::StatusCode;
use axum::{Extension, Json};
use coordination::control_log::Command;
use coordination::control_log::access::{AuthenticatedCaller, TokenKind};
use coordination::control_log::limits::MAX_DEFAULT_FILTER_BYTES;
use domain::Text;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub const PATH: &str = "/api/v1/me/preferences";

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(preferences, set_preferences))
}

/// The filters that a user has chosen.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct FilterPreferences {
    /// The search with which the user's list of incidents starts, or null for none.
    #[schema(example = "severity>=high")]
    default_filter: Option<String>,
}

/// Returns the caller's name, unless that is an API key, whose name may also be that of a user.
fn user_name(caller: &AuthenticatedCaller) -> Option<&Text> {
    (caller.kind != Some(TokenKind::Key)).then_some(&caller.name)
}

impl ApiState {
    /// Returns the search with which a user's list of incidents starts.
    pub fn default_filter(&self, user: &str) -> Result<Option<String>, Problem> {
        self.control.read(|log| log.preferences().default_filter(user).map(Text::to_string))
    }

    pub(super) fn default_filter_of(
        &self,
        caller: &AuthenticatedCaller,
    ) -> Result<Option<String>, Problem> {
        user_name(caller).map_or(Ok(None), |user| self.default_filter(user))
    }
}

/// Get your preferences
#[utoipa::path(
    get,
    path = "/api/v1/me/preferences",
    tag = "access",
    responses((status = 200, description = "The caller's preferences.", body = FilterPreferences)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn preferences(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
) -> Result<Json<FilterPreferences>, Problem> {
    Ok(Json(FilterPreferences { default_filter: api.default_filter_of(&caller)? }))
}

/// Set your preferences
///
/// The console's list of incidents opens with the default filter, and `GET /api/v1/incidents`
/// applies it with `default_filter=true`. Only users have preferences; API keys do not.
#[utoipa::path(
    put,
    path = "/api/v1/me/preferences",
    tag = "access",
    request_body = FilterPreferences,
    responses((status = 204, description = "The preferences are saved.")),
    extensions(("x-permission" = json!("me:write"))),
)]
async fn set_preferences(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Json(Object(request)): Json<Object<FilterPreferences>>,
) -> Result<StatusCode, Problem> {
    let user = user_name(&caller)
        .ok_or_else(|| Problem::conflict("an API key has no preferences; sign in as a user"))?;
    let filter = request.default_filter.as_deref().map(str::trim).filter(|text| !text.is_empty());
    if let Some(filter) = filter {
        if let excess @ 1.. = filter.len().saturating_sub(MAX_DEFAULT_FILTER_BYTES) {
            return Err(Problem::invalid(format!("shorten the filter by {excess} bytes")));
        }
        search::findings::Query::parse(filter, api.wall()).map_err(Problem::invalid)?;
    }

    let command = Command::SetDefaultFilter { user: user.clone(), filter: filter.map(Text::from) };
    api.control.propose(command).await?;
    // The page that follows the console's form must show the change.
    api.wait_for_applied(|log| {
        (log.preferences().default_filter(user).map(Text::as_str) == filter).then_some(())
    })
    .await?;
    Ok(StatusCode::NO_CONTENT)
}
