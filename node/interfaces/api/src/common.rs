//! Middleware applied to every request: timeouts, security headers and uniform error responses.

use super::limits::REQUEST_TIMEOUT;
use super::problem::{PROBLEM_MEDIA_TYPE, Problem};
use super::upload::{UPLOAD_TIMEOUT, is_upload};
use actors::losses::{Loss, Losses};
use axum::body::to_bytes;
use axum::extract::{Request, State};
use axum::http::header::{self, HeaderName, HeaderValue};
use axum::http::{StatusCode, Uri};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

/// Maximum length of a framework error message that is passed on to the client.
const MAX_ERROR_BYTES: usize = 4 << 10;

/// Headers added to every response unless its handler sets them. Pages may load resources only from
/// this origin and cannot be framed.
const HEADERS: [(HeaderName, &str); 6] = [
    (header::CACHE_CONTROL, "no-store"),
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src \
         'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
    ),
    (header::REFERRER_POLICY, "no-referrer"),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::X_FRAME_OPTIONS, "DENY"),
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
];

/// Applies the request timeout, counts rate-limit and size-limit rejections, and adds the common
/// headers.
pub async fn wrap_request(State(losses): State<Losses>, request: Request, next: Next) -> Response {
    let limit = if is_upload(request.uri().path()) { UPLOAD_TIMEOUT } else { REQUEST_TIMEOUT };
    let mut response = match tokio::time::timeout(limit, next.run(request)).await {
        Ok(response) => normalize_error(response).await,
        Err(_) => {
            let detail = format!("the request timed out after {limit:?}; it may still complete");
            Problem::unavailable(detail).into_response()
        }
    };

    match response.status() {
        StatusCode::TOO_MANY_REQUESTS => losses.record(Loss::ApiRateLimited, 1),
        StatusCode::PAYLOAD_TOO_LARGE => losses.record(Loss::ApiBodyTooLarge, 1),
        _ => {}
    }
    for (name, value) in HEADERS {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }

    // nginx would hold a stream's events back until its buffer is full.
    if response.headers().get(header::CONTENT_TYPE).is_some_and(|kind| kind == "text/event-stream")
    {
        response.headers_mut().insert("x-accel-buffering", HeaderValue::from_static("no"));
    }
    response
}

/// Converts a plain-text framework error, such as a JSON rejection, into a [`Problem`]. JSON,
/// protobuf and HTML responses pass through.
async fn normalize_error(response: Response) -> Response {
    let status = response.status();
    let is_text = response.headers().get(header::CONTENT_TYPE).is_none_or(|content_type| {
        let structured =
            ["application/json", "application/x-protobuf", "text/html", PROBLEM_MEDIA_TYPE];
        !structured.iter().any(|prefix| content_type.as_bytes().starts_with(prefix.as_bytes()))
    });
    if !(status.is_client_error() || status.is_server_error()) || !is_text {
        return response;
    }

    let text = to_bytes(response.into_body(), MAX_ERROR_BYTES).await.unwrap_or_default();
    Problem::new(status, String::from_utf8_lossy(&text)).into_response()
}

pub async fn not_found(uri: Uri) -> Problem {
    Problem::not_found(format!("path {} not found", uri.path()))
}
