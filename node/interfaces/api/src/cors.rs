//! Cross-origin requests (CORS) from the web applications in `cors_origins`.
//!
//! They must carry a key or token. Cookies never count, so such an application cannot act as a
//! user who is signed in to the console.

use super::ApiState;
use axum::Router;
use axum::http::HeaderMap;
use axum::http::header::{AUTHORIZATION, ORIGIN};
use std::time::Duration;
use tower_http::cors::{AllowHeaders, AllowMethods, AllowOrigin, Any, CorsLayer};

const PREFLIGHT_MAX_AGE: Duration = Duration::from_secs(600);

pub fn apply(app: Router, origins: &[String]) -> Router {
    if origins.is_empty() {
        return app;
    }
    let layer = CorsLayer::new()
        .allow_origin(AllowOrigin::list(origins.iter().filter_map(|origin| origin.parse().ok())))
        .allow_methods(AllowMethods::mirror_request())
        .allow_headers(AllowHeaders::mirror_request())
        .expose_headers(Any)
        .max_age(PREFLIGHT_MAX_AGE);
    app.layer(layer)
}

impl ApiState {
    /// Returns whether a request comes from an allowed origin and has its own credentials.
    pub(super) fn is_allowed_cross_origin(&self, headers: &HeaderMap) -> bool {
        let is_listed = |origin| self.cors_origins.iter().any(|allowed| origin == allowed);
        headers.contains_key(AUTHORIZATION) && headers.get(ORIGIN).is_some_and(is_listed)
    }
}
