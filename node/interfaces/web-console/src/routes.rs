//! Mounts the console on the API's server.

use super::actions::{self, ApiRouter};
use super::forms::Form;
use super::{Console, events, layout, live, pages, pseudonyms, second_factor};
use crate::widgets::api_docs::render_docs;
use api::Frontend;
use api::body::read_body;
use api::guard::{self, Requirement, RouteRequirements};
use api::limits::{MAX_BODY_BYTES, MAX_UNAUTHENTICATED_BYTES};
use api::problem::Problem;
use axum::body::Body;
use axum::extract::{FromRequest as _, Path, Request, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{Html, IntoResponse as _, Response};
use axum::routing::{get, post};
use axum::{Extension, Router, middleware};
use cluster::replication::ReplicatedFinding;
use coordination::roles::Permission;
use serde::Deserialize;
use serde_json::Value;
use std::sync::Arc;
use std::time::Duration;

/// The stream that updates open pages.
const LIVE: &str = "/live";

/// The route to which the console's script reports how long a page took.
const PAGE_TIME: &str = "/page-time";

const EXPORT: &str = "/events/export";

impl Frontend for Console {
    /// Returns the permissions that the API's guard enforces on the console's routes.
    fn permissions(&self) -> RouteRequirements {
        let read = |(path, method): (&str, &'static str)| {
            ((path.to_owned(), method), Requirement::Permission(Permission::Read))
        };
        // Reading suffices even for the forms, because they call the API, which checks the
        // permission for each change or search.
        let forms = ["/rules", "/events"].map(|path| (path, "POST"));
        let others = [
            (LIVE, "GET"),
            (EXPORT, "GET"),
            (PAGE_TIME, "POST"),
            (guard::SECOND_FACTOR_PAGE, "GET"),
        ];
        let pseudonyms = ["GET", "POST"].map(|method| (guard::PSEUDONYMS_PAGE, method));
        pages::PAGES
            .iter()
            .map(|page| (page.path, "GET"))
            .chain(forms)
            .chain(others)
            .chain(pseudonyms)
            .map(read)
            .collect()
    }

    fn routes(self: Arc<Self>, guard: Arc<guard::Guard>, api: Router, openapi: &Value) -> Router {
        let docs = render_docs(openapi, &api::openapi::TAGS);
        let openapi = openapi.to_string();
        let page = move |headers: HeaderMap| {
            let page = layout::bare_page("API", &headers, &docs).into_string();
            async move { Html(page) }
        };
        let api = Extension(ApiRouter(api));

        // These routes hold no data, or take a form that becomes a request to the API.
        let public = Router::new()
            .route("/api/docs", get(page))
            .route(
                "/openapi.json",
                get(|| async { ([(CONTENT_TYPE, "application/json")], openapi) }),
            )
            .route("/do/{deed}", post(submit_form).layer(api.clone()));

        let mut signed_in = Router::new();
        for page in pages::PAGES.iter().filter(|page| page.is_served(&self)) {
            let handler = match page.section {
                // These pages search through the API, and so need the request's credentials.
                "/events" => get(events::page),
                _ => get(super::serve_page),
            };
            signed_in = signed_in.route(page.path, handler);
        }

        signed_in
            .route(LIVE, get(live::stream_page))
            .route(PAGE_TIME, post(record_page_time))
            .route(EXPORT, get(events::export))
            .route("/events", post(events::save_rule))
            .route("/rules", post(super::rule_editor::submit))
            .route(guard::PSEUDONYMS_PAGE, get(pseudonyms::page).post(pseudonyms::page))
            .route(guard::SECOND_FACTOR_PAGE, get(second_factor::page))
            .route_layer(api)
            .route_layer(middleware::from_fn_with_state(guard, guard::authorize))
            .route_layer(middleware::from_fn(layout::handle_errors))
            .merge(super::assets())
            .merge(public)
            .fallback(not_found)
            .with_state(self)
    }

    /// Receives changed findings from the API, and updates the cache from which pages are rendered.
    fn findings_changed(&self, findings: &[ReplicatedFinding]) {
        self.findings.apply_changes(findings, self.now());
    }
}

/// Responds to an unknown address with a page, or with JSON if it is meant for a program.
async fn not_found(method: Method, uri: Uri, headers: HeaderMap) -> Response {
    let first = uri.path().split('/').nth(1).unwrap_or_default();
    // Log shippers probe the paths of Splunk (`/services`) and Elasticsearch (`/_license`).
    let is_api = matches!(first, "api" | "services") || first.starts_with('_');
    if is_api || !matches!(method, Method::GET | Method::HEAD) {
        return Problem::not_found(format!("path {} not found", uri.path())).into_response();
    }
    layout::not_found(&headers)
}

/// A browser's measurement of one page.
#[derive(Deserialize)]
struct PageTime {
    path: String,
    ms: u64,
}

/// Records a time under the route of its page, so that no ID or search becomes a label.
async fn record_page_time(
    State(api): State<Arc<Console>>,
    axum::Form(PageTime { path, ms }): axum::Form<PageTime>,
) -> StatusCode {
    let Some((page, _)) = pages::resolve(&path) else { return StatusCode::BAD_REQUEST };
    api.engagement.record_page_time(page.path, Duration::from_millis(ms));
    StatusCode::NO_CONTENT
}

async fn submit_form(
    State(api): State<Arc<Console>>,
    Extension(routes): Extension<ApiRouter>,
    Path(action): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let is_signed_in = api.authenticate(&parts.headers).is_ok();
    let limit = if is_signed_in { MAX_BODY_BYTES } else { MAX_UNAUTHENTICATED_BYTES };
    let headers = parts.headers.clone();
    let body = read_body(body, limit).await?;

    let form =
        match axum::Form::from_request(Request::from_parts(parts, Body::from(body)), &()).await {
            Ok(axum::Form(fields)) => Form(fields),
            Err(rejection) => return Ok(rejection.into_response()),
        };
    Ok(actions::handle_form(&api, &routes, &action, &headers, &form).await)
}
