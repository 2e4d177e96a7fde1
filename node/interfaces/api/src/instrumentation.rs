//! Middleware that traces and times each request.

use super::ApiState;
use super::health::is_probe;
use actors::mailbox::MailboxMetrics;
use actors::supervise::ChildContext;
use axum::extract::{MatchedPath, Request, State};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;
use cluster::trace::{self, TraceContext};
use serde_json::json;
use std::sync::Arc;
use tracing::field::Empty;
use tracing::{Instrument as _, Span, info_span};

const KNOWN_METHODS: [Method; 6] =
    [Method::GET, Method::HEAD, Method::POST, Method::PUT, Method::PATCH, Method::DELETE];

/// Runs a request in a span that continues its `traceparent`, and records its duration.
pub async fn record(State(api): State<Arc<ApiState>>, request: Request, next: Next) -> Response {
    // Clients choose the method and the path, and each new label would add a time series to the
    // metrics. So only known ones become labels.
    let matched = request.extensions().get::<MatchedPath>().cloned();
    let route = matched.as_ref().map_or("unmatched", MatchedPath::as_str);
    let method = KNOWN_METHODS.into_iter().find(|known| known == request.method());
    let method = method.as_ref().map_or("other", Method::as_str);

    // Health probes and metric scrapes are timed, but not traced.
    let span = if is_probe(route) || route == "/metrics" {
        Span::none()
    } else {
        info_span!(
            target: trace::TARGET,
            "request",
            otel.name = format!("{method} {route}"),
            otel.kind = "server",
            http.request.method = method,
            http.route = route,
            http.response.status_code = Empty,
        )
    };
    let parent = request.headers().get(trace::HEADER);
    let span = match parent.and_then(|header| TraceContext::parse(header.as_bytes())) {
        Some(parent) => parent.adopt(span),
        None => span,
    };

    let durations = api.request_times.with_labels(&[("method", method), ("route", route)]);
    let started = api.now();
    // Counts the request as in progress until this guard is dropped.
    let _in_progress = api.requests.start();
    let response = next.run(request).instrument(span.clone()).await;

    durations.observe(api.now().saturating_sub(started).as_secs_f64());
    span.record("http.response.status_code", i64::from(response.status().as_u16()));
    if response.status().is_server_error() {
        trace::record_error(&span, response.status());
    }
    response
}

/// Makes the API appear in the list of actors, with its requests as the messages of a mailbox.
/// Requests never wait in a queue, so that mailbox is always reported as empty.
pub fn observe(api: &Arc<ApiState>, actor: &ChildContext) {
    let state = Arc::downgrade(api);
    let requests = api.requests.clone();
    actor.context.directory.attach_reader(&actor.path, move || {
        let api = state.upgrade()?;
        let requests = api.requests.metrics().depth;
        let streams = api.hub.open_streams();
        Some(json!({ "requests_in_progress": requests, "event_streams": streams }))
    });

    actor.context.directory.attach_mailbox(&actor.path, move || {
        let metrics = requests.metrics();
        MailboxMetrics { sent: metrics.handled(), busy: metrics.busy, ..MailboxMetrics::default() }
    });
}
