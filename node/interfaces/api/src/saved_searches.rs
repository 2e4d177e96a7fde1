//! The searches that a team has saved. Each is a flag in the control log.

use super::body::Object;
use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use coordination::control_log::limits::{MAX_FLAG_BYTES, MAX_NAME_BYTES};
use coordination::flags::Flag;
use search::{Query, Search, SearchRequest};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::Arc;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

const FLAG_PREFIX: &str = "search.";
const MAX_SEARCH_NAME_BYTES: usize = MAX_NAME_BYTES - FLAG_PREFIX.len();

/// The control log holds a limited number of flags. This leaves most to the cluster's settings.
const MAX_SEARCHES: usize = 200;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(saved_searches)).routes(routes!(save_search, delete_search))
}

/// A search that all users can repeat.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SavedSearch {
    /// The query.
    #[schema(example = "status:failure | top user")]
    pub query: String,
    /// A time, or an age such as `24h`, which counts from each use.
    pub since: Option<String>,
    /// The end of the search, in the same form.
    pub until: Option<String>,
    /// Set if the query no longer finds what it did when it was saved. Saving it again clears this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(read_only)]
    pub warning: Option<String>,
}

impl SavedSearch {
    pub fn to_request(&self) -> SearchRequest {
        SearchRequest {
            query: self.query.clone(),
            since: self.since.clone(),
            until: self.until.clone(),
            ..SearchRequest::default()
        }
    }
}

fn search_flag(name: &str) -> Flag<SavedSearch> {
    Flag::new(format!("{FLAG_PREFIX}{name}"))
}

impl ApiState {
    /// Returns the saved searches by name.
    pub fn saved_searches(&self) -> Result<BTreeMap<String, SavedSearch>, Problem> {
        let mut all: BTreeMap<String, SavedSearch> = self.control.read(|log| {
            let searches = log.settings().flags().keys().filter_map(|flag| {
                let name = flag.strip_prefix(FLAG_PREFIX)?;
                Some((name.to_owned(), search_flag(name).get(log)?))
            });
            searches.collect()
        })?;

        for search in all.values_mut() {
            let error = Query::parse_stored(&search.query).err();
            search.warning = error.map(|error| format!("check it and save it again: {error}"));
        }
        Ok(all)
    }

    /// Returns a warning that names the saved searches whose meaning has changed.
    pub(super) fn search_warning(&self) -> Option<String> {
        let all = self.saved_searches().ok()?;
        let changed = all.iter().filter(|(_, search)| search.warning.is_some());
        let names = Vec::from_iter(changed.map(|(name, _)| format!("{name:?}")));
        (!names.is_empty()).then(|| {
            format!(
                "an earlier release misread these saved searches: {}; check them on the Events \
                 page, and save them again",
                names.join(", ")
            )
        })
    }
}

/// List the saved searches
#[utoipa::path(
    get,
    path = "/api/v1/searches",
    tag = "logs",
    responses((status = 200, description = "The searches, keyed by name.",
               body = BTreeMap<String, SavedSearch>)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn saved_searches(api: SharedState) -> Result<Json<BTreeMap<String, SavedSearch>>, Problem> {
    api.saved_searches().map(Json)
}

/// Save a search
///
/// It replaces a search of the same name. The query is stored in its canonical spelling.
#[utoipa::path(
    put,
    path = "/api/v1/searches/{name}",
    tag = "logs",
    params(("name" = String, Path, description = "A name of up to 57 bytes.")),
    request_body = SavedSearch,
    responses((status = 204, description = "The search is saved.")),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn save_search(
    api: SharedState,
    Path(name): Path<String>,
    Json(Object(search)): Json<Object<SavedSearch>>,
) -> Result<StatusCode, Problem> {
    // `visible` escapes control characters, so it changes a name that has any.
    if name.trim().is_empty()
        || name.len() > MAX_SEARCH_NAME_BYTES
        || formatting::visible(&name) != name
    {
        let limit = MAX_SEARCH_NAME_BYTES;
        return Err(Problem::invalid(format!("a name must have 1 to {limit} bytes of plain text")));
    }
    let checked = Search::new(&search.to_request(), api.wall()).map_err(Problem::invalid)?;
    let search = SavedSearch { query: checked.query.text().to_owned(), warning: None, ..search };

    let value = json!(search).to_string();
    if let excess @ 1.. = value.len().saturating_sub(MAX_FLAG_BYTES) {
        return Err(Problem::invalid(format!("shorten the query by {excess} bytes to save it")));
    }
    let all = api.saved_searches()?;
    if all.len() >= MAX_SEARCHES && !all.contains_key(&name) {
        return Err(Problem::invalid(format!(
            "{MAX_SEARCHES} searches are saved; delete one first"
        )));
    }
    api.control.propose(search_flag(&name).set(&search)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Delete a saved search
#[utoipa::path(
    delete,
    path = "/api/v1/searches/{name}",
    tag = "logs",
    params(("name" = String, Path, description = "The name of the search.")),
    responses((status = 204, description = "The search is deleted.")),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn delete_search(api: SharedState, Path(name): Path<String>) -> Result<StatusCode, Problem> {
    if !api.saved_searches()?.contains_key(&name) {
        return Err(Problem::not_found(format!("there is no saved search {name:?}")));
    }
    api.control.propose(search_flag(&name).clear()).await?;
    Ok(StatusCode::NO_CONTENT)
}
