//! Mounts the console on the API's server.

use super::deeds::{self, Form, Routes};
use super::docs::docs;
use super::{Console, frame, live, pages};
use api::Frontend;
use api::body::whole;
use api::guard::{self, Need, Needs};
use api::limits::{BODY_BYTES, STRANGERS_BYTES};
use api::problem::Problem;
use axum::body::Body;
use axum::extract::{FromRequest as _, Path, Request, State};
use axum::http::HeaderMap;
use axum::http::header::CONTENT_TYPE;
use axum::response::{Html, IntoResponse as _, Response};
use axum::routing::{get, post};
use axum::{Extension, Router, middleware};
use cluster::replication::Record;
use regions::roles::Permission;
use serde_json::Value;
use std::sync::Arc;

/// The stream that updates open pages.
const LIVE: &str = "/live";

impl Frontend for Console {
    fn permissions(&self) -> Needs {
        let read = |path: &str| ((path.to_owned(), "GET"), Need::May(Permission::Read));
        pages::PAGES.iter().map(|page| page.path).chain([LIVE]).map(read).collect()
    }

    fn routes(self: Arc<Self>, guard: Arc<guard::Guard>, api: Router, openapi: &Value) -> Router {
        let (docs, openapi) = (docs(openapi), openapi.to_string());
        let page = move |headers: HeaderMap| {
            let page = docs.page(&headers);
            async move { Html(page) }
        };
        // These routes hold no data, or take a form that becomes a request to the API.
        let public = Router::new()
            .route("/api/docs", get(page))
            .route(
                "/openapi.json",
                get(|| async { ([(CONTENT_TYPE, "application/json")], openapi) }),
            )
            .route("/do/{deed}", post(act).layer(Extension(Routes(api))));
        let pages = pages::PAGES.iter().filter(|page| page.is_served(&self));
        pages
            .fold(Router::new(), |all, page| all.route(page.path, get(super::show)))
            .route(LIVE, get(live::follow))
            .route_layer(middleware::from_fn_with_state(guard, guard::admit))
            .route_layer(middleware::from_fn(frame::lead))
            .merge(super::files())
            .merge(public)
            .with_state(self)
    }

    fn findings_changed(&self, findings: &[Record]) {
        self.board.changed(findings, self.now());
    }
}

/// Handles a console form submission.
async fn act(
    State(api): State<Arc<Console>>,
    Extension(routes): Extension<Routes>,
    Path(deed): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let limit = if api.caller(&parts.headers).is_ok() { BODY_BYTES } else { STRANGERS_BYTES };
    let (headers, body) = (parts.headers.clone(), whole(body, limit).await?);
    let form = Request::from_parts(parts, Body::from(body));
    match axum::Form::<Form>::from_request(form, &()).await {
        Ok(axum::Form(form)) => Ok(deeds::act(&api, &routes, &deed, &headers, &form).await),
        Err(rejection) => Ok(rejection.into_response()),
    }
}
