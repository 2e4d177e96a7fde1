//! Splunk's HTTP Event Collector (HEC).
//!
//! A client wraps each event in an envelope, such as `{"time":1767600000,"event":"…"}`. If it names
//! a *channel*, an ID of its own choice, the response has an `ackId`, by which the client later
//! asks whether the events are durable.

use crate::SharedState;
use crate::body::read_body;
use crate::limits::MAX_BODY_BYTES;
use crate::logs::parse_failure;
use crate::problem::{PROBLEM_MEDIA_TYPE, Problem};
use crate::upload::{Upload, too_many_records};
use axum::Json;
use axum::body::{Body, to_bytes};
use axum::extract::{Query, Request};
use axum::http::header::{ALLOW, CONTENT_LENGTH, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use datapath::protocol::message::Durability;
use ingest::protocols::hec::{self, HecCode, InvalidEnvelopes};
use platform::process::ProcessLocal;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use utoipa::{IntoParams, ToSchema};

const SUCCESS: HecCode = HecCode { code: 0, text: "Success" };
const INVALID_TOKEN: HecCode = HecCode { code: 4, text: "Invalid token" };
const INTERNAL_ERROR: HecCode = HecCode { code: 8, text: "Internal server error" };
const SERVER_BUSY: HecCode = HecCode { code: 9, text: "Server is busy" };
const CHANNEL_MISSING: HecCode = HecCode { code: 10, text: "Data channel is missing" };
const HEALTHY: HecCode = HecCode { code: 17, text: "HEC is healthy" };
const UNHEALTHY: HecCode = HecCode { code: 18, text: "HEC is unhealthy, queues are full" };

/// Numbers the acknowledged requests. It starts at random, so that nodes issue different IDs.
static SERIAL: ProcessLocal<AtomicU64> = ProcessLocal::new(|| host::entropy::random().into());

/// A Splunk HEC response.
#[derive(Default, Serialize, ToSchema)]
pub struct HecResponse {
    /// The status message. Clients compare it literally.
    #[schema(example = "Success")]
    text: &'static str,
    /// The HEC status code; 0 means success.
    code: u8,
    /// The acknowledgement ID, if the request named a channel.
    #[serde(rename = "ackId", skip_serializing_if = "Option::is_none")]
    ack_id: Option<u64>,
    /// The position of the first invalid event, starting at 0.
    #[serde(rename = "invalid-event-number", skip_serializing_if = "Option::is_none")]
    invalid_event: Option<usize>,
    /// The cause of an error.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

type HecResult = Result<(StatusCode, Json<HecResponse>), Problem>;

fn respond(status: StatusCode, HecCode { code, text }: HecCode, rest: HecResponse) -> HecResult {
    Ok((status, Json(HecResponse { text, code, ..rest })))
}

fn refuse(code: HecCode, invalid_event: Option<usize>, reason: Option<String>) -> HecResult {
    let rest = HecResponse { invalid_event, reason, ..HecResponse::default() };
    respond(StatusCode::BAD_REQUEST, code, rest)
}

/// The options of a HEC request. Others, such as `index` and `sourcetype`, are ignored.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct HecQuery {
    /// The channel for acknowledgements, if there is no `X-Splunk-Request-Channel` header.
    channel: Option<String>,
    /// The host of raw lines that name none.
    host: Option<String>,
}

impl HecQuery {
    fn channel<'a>(&'a self, headers: &'a HeaderMap) -> Option<&'a str> {
        let header = headers.get("x-splunk-request-channel").and_then(|value| value.to_str().ok());
        header.or(self.channel.as_deref())
    }
}

/// Answers `OPTIONS`, with which Docker checks the endpoint, and adds HEC's members to errors,
/// without which Splunk's libraries take them for successes.
pub async fn adapt(request: Request, next: Next) -> Response {
    if request.method() == Method::OPTIONS {
        return [(ALLOW, "GET, POST, OPTIONS")].into_response();
    }

    let response = next.run(request).await;
    if response.headers().get(CONTENT_TYPE).is_none_or(|kind| kind != PROBLEM_MEDIA_TYPE) {
        return response;
    }

    let (mut head, body) = response.into_parts();
    let HecCode { code, text } = match head.status.as_u16() {
        401 | 403 => INVALID_TOKEN,
        408 | 429 | 503 => SERVER_BUSY,
        500.. => INTERNAL_ERROR,
        _ => hec::INVALID_FORMAT,
    };

    let body = to_bytes(body, MAX_BODY_BYTES).await.unwrap_or_default();
    let mut problem: BTreeMap<String, Value> = serde_json::from_slice(&body).unwrap_or_default();
    problem.extend([("code".into(), code.into()), ("text".into(), text.into())]);

    head.headers.remove(CONTENT_LENGTH);
    // Splunk's JavaScript library parses no other type.
    head.headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    Response::from_parts(head, Body::from(serde_json::to_vec(&problem).unwrap_or_default()))
}

/// Ingest events (Splunk HEC)
///
/// The body holds JSON objects with an `event` member and the metadata `time` and `host`. The
/// response is sent once the events have been analyzed. Every HEC path also exists with `/1.0`.
#[utoipa::path(
    post,
    path = "/services/collector/event",
    tag = "logs",
    params(HecQuery),
    request_body(content = String, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "The events were analyzed.", body = HecResponse),
        (status = 400, description = "The events could not be parsed.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn collect(query: Query<HecQuery>, headers: HeaderMap, mut upload: Upload) -> HecResult {
    let invalid = upload.convert(|body| Ok(hec::to_lines(body))).await?;
    analyze(&mut upload, invalid, query.channel(&headers)).await
}

/// Analyzes the records, and counts the `invalid` envelopes that their conversion left out. The
/// request is refused only if it has no valid event, because shippers drop a refused batch.
async fn analyze(
    upload: &mut Upload,
    invalid: Option<InvalidEnvelopes>,
    channel: Option<&str>,
) -> HecResult {
    if upload.records.is_empty() && invalid.is_none() {
        return refuse(hec::NO_DATA, None, None);
    }

    let outcome = upload.submit(Durability::Local, &mut |_, _| ()).await?;
    if let Some(InvalidEnvelopes { counts, code, number, reason }) = invalid {
        for (kind, count) in counts {
            upload.gateway().stats().reject(&upload.source, kind, count, &reason);
        }
        if outcome.counts.events == 0 {
            return refuse(code, Some(number), Some(reason));
        }
    }
    if let Some(reason) = parse_failure(&outcome) {
        // No record could be parsed, so the first invalid one is number 0.
        return refuse(hec::INVALID_FORMAT, Some(0), Some(reason));
    }

    let ack_id =
        channel.map(|channel| hec::ack_id(channel, SERIAL.get().fetch_add(1, Ordering::Relaxed)));
    respond(StatusCode::OK, SUCCESS, HecResponse { ack_id, ..HecResponse::default() })
}

/// Ingest events (Splunk HEC, short path)
#[utoipa::path(
    post,
    path = "/services/collector",
    tag = "logs",
    params(HecQuery),
    request_body(content = String, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "The events were analyzed.", body = HecResponse),
        (status = 400, description = "The events could not be parsed.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn collect_short(
    query: Query<HecQuery>,
    headers: HeaderMap,
    upload: Upload,
) -> HecResult {
    collect(query, headers, upload).await
}

/// Ingest raw lines (Splunk HEC)
#[utoipa::path(
    post,
    path = "/services/collector/raw",
    tag = "logs",
    params(HecQuery),
    request_body(content = String, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "The events were analyzed.", body = HecResponse),
        (status = 400, description = "The events could not be parsed.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn collect_raw(
    query: Query<HecQuery>,
    headers: HeaderMap,
    mut upload: Upload,
) -> HecResult {
    if let Some(host) = query.host.as_deref().filter(|host| !host.is_empty()) {
        let host = formatting::truncate(host, 255);
        let wrap = move |body: &[u8]| hec::with_host(body, &host).map_err(too_many_records);
        upload.convert(move |body| Ok((wrap(body)?, ()))).await?;
    }
    analyze(&mut upload, None, query.channel(&headers)).await
}

/// A query for acknowledgements.
#[derive(Deserialize, ToSchema)]
pub struct AcknowledgementQuery {
    /// The `ackId` of earlier responses.
    acks: Vec<u64>,
}

/// The state of acknowledgements.
#[derive(Serialize, ToSchema)]
pub struct Acknowledgements {
    /// Whether each request is durable, by its ID.
    acks: BTreeMap<u64, bool>,
}

/// Query acknowledgements (Splunk HEC)
///
/// An ID is issued only after its events were analyzed, so any node confirms it at once.
#[utoipa::path(
    post,
    path = "/services/collector/ack",
    tag = "logs",
    params(HecQuery),
    request_body = AcknowledgementQuery,
    responses(
        (status = 200, description = "The state of each ID.", body = Acknowledgements),
        (status = 400, description = "The channel or the IDs are missing.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn acknowledgements(
    query: Query<HecQuery>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let Some(channel) = query.channel(&headers) else {
        return Ok(refuse(CHANNEL_MISSING, None, None).into_response());
    };

    // Clients send it with any content type.
    let asked = serde_json::from_slice(&read_body(body, MAX_BODY_BYTES).await?);
    let Ok(AcknowledgementQuery { acks }) = asked else {
        return Ok(refuse(hec::INVALID_FORMAT, None, None).into_response());
    };

    let acks = acks.into_iter().map(|id| (id, hec::is_acknowledged(channel, id))).collect();
    Ok(Json(Acknowledgements { acks }).into_response())
}

/// Check health (Splunk HEC)
#[utoipa::path(
    get,
    path = "/services/collector/health",
    tag = "logs",
    responses(
        (status = 200, description = "The node is ready for logs.", body = HecResponse),
        (status = 503, description = "The node cannot analyze logs.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn health(api: SharedState) -> HecResult {
    let reason = api.readiness_problem().map(str::to_owned);
    let (status, code) = match reason {
        None => (StatusCode::OK, HEALTHY),
        Some(_) => (StatusCode::SERVICE_UNAVAILABLE, UNHEALTHY),
    };
    respond(status, code, HecResponse { reason, ..HecResponse::default() })
}
