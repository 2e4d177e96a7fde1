//! Ingest routes compatible with existing log shippers: Splunk's HTTP Event Collector (HEC) and
//! Elasticsearch's bulk API. The decoder unwraps the envelopes around their records.

mod bulk;
mod hec;

use super::SharedState;
use super::logs::parse_failure;
use super::problem::Problem;
use super::upload::Upload;
use axum::Json;
use axum::extract::Path;
use axum::http::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use axum::response::{IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use datapath::accounting::RejectReason;
use datapath::message::Durability;
use serde::Serialize;
use utoipa::ToSchema;

/// Rewrites the `Authorization` schemes that shippers use to `Bearer KEY`. Accepts `Splunk KEY`,
/// `ApiKey KEY`, and `Basic` with any user name and the key as the password.
pub fn normalize_authorization(headers: &mut HeaderMap) {
    let key = |header: &str| -> Option<String> {
        let (scheme, rest) = header.split_once(' ')?;
        match scheme.to_ascii_lowercase().as_str() {
            "bearer" | "splunk" | "apikey" => Some(rest.trim().to_owned()),
            "basic" => {
                let text = String::from_utf8(STANDARD.decode(rest.trim()).ok()?).ok()?;
                text.split_once(':').map(|(_, key)| key.to_owned())
            }
            _ => None,
        }
    };
    let header = headers.get(AUTHORIZATION).and_then(|header| key(header.to_str().ok()?));
    if let Some(bearer) = header.and_then(|key| HeaderValue::try_from(format!("Bearer {key}")).ok())
    {
        headers.insert(AUTHORIZATION, bearer);
    }
}

/// A Splunk HEC response.
#[derive(Serialize, ToSchema)]
#[schema(as = Collected)]
pub struct HecResponse {
    /// The status message.
    #[schema(example = "Success")]
    text: &'static str,
    /// The HEC status code; 0 means success.
    code: u8,
}

/// Ingest events (Splunk HEC)
///
/// The body holds JSON objects with an `event` member and the metadata `time`, `host` and
/// `sourcetype`. The response is sent once the events have been analyzed, so indexer acknowledgment
/// is not needed.
#[utoipa::path(
    post,
    path = "/services/collector/event",
    tag = "logs",
    request_body(content = String, content_type = "application/json"),
    responses(
        (status = 200, description = "The events were analyzed.", body = HecResponse),
        (status = 400, description = "The events could not be parsed.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn collect(mut upload: Upload) -> Result<Response, Problem> {
    let invalid = upload.convert(hec::to_lines).await?;
    collect_records(&upload, invalid).await
}

async fn collect_records(
    upload: &Upload,
    invalid: Option<hec::InvalidEnvelopes>,
) -> Result<Response, Problem> {
    if upload.records.is_empty() && invalid.is_none() {
        return Ok(hec::error(hec::NO_DATA, None, None));
    }
    let outcome = upload.submit(Durability::Local, &mut |_, _| ()).await?;
    if let Some(hec::InvalidEnvelopes { count, code, number, reason }) = invalid {
        upload.gateway().stats().reject(&upload.source, RejectReason::Malformed, count, &reason);
        if outcome.counts.events == 0 {
            return Ok(hec::error(code, Some(number), Some(&reason)));
        }
    }
    Ok(match parse_failure(&outcome) {
        Some(reason) => hec::error(hec::INVALID_FORMAT, Some(0), Some(&reason)),
        None => Json(HecResponse { text: "Success", code: 0 }).into_response(),
    })
}

/// Ingest events (Splunk HEC, short path)
#[utoipa::path(
    post,
    path = "/services/collector",
    tag = "logs",
    request_body(content = String, content_type = "application/json"),
    responses(
        (status = 200, description = "The events were analyzed.", body = HecResponse),
        (status = 400, description = "The events could not be parsed.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn collect_too(upload: Upload) -> Result<Response, Problem> {
    collect(upload).await
}

/// Ingest raw lines (Splunk HEC)
#[utoipa::path(
    post,
    path = "/services/collector/raw",
    tag = "logs",
    request_body(content = String, content_type = "text/plain"),
    responses(
        (status = 200, description = "The events were analyzed.", body = HecResponse),
        (status = 400, description = "The events could not be parsed.", body = HecResponse),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn collect_lines(upload: Upload) -> Result<Response, Problem> {
    collect_records(&upload, None).await
}

/// Check health (Splunk HEC)
#[utoipa::path(
    get,
    path = "/services/collector/health",
    tag = "logs",
    responses((status = 200, description = "The endpoint is available.", body = HecResponse)),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn collects() -> Json<HecResponse> {
    Json(HecResponse { text: "HEC is healthy", code: 17 })
}

/// An Elasticsearch bulk response.
#[derive(Serialize, ToSchema)]
#[schema(as = Indexed)]
pub struct BulkResponse {
    /// The processing time in milliseconds.
    took: u64,
    /// Whether any document was rejected.
    errors: bool,
    /// The result for each document.
    #[schema(value_type = Vec<Object>)]
    items: Vec<bulk::BulkItem>,
}

/// Ingest documents (Elasticsearch bulk API)
///
/// The body holds pairs of lines: `{"index":{}}` or `{"create":{}}`, followed by the document.
/// Documents are analyzed, not indexed.
#[utoipa::path(
    post,
    path = "/_bulk",
    tag = "logs",
    request_body(content = String, content_type = "application/x-ndjson"),
    responses((status = 200, description = "The result for each document.", body = BulkResponse)),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn take_documents(
    api: SharedState,
    mut upload: Upload,
) -> Result<Json<BulkResponse>, Problem> {
    let started = api.clock.now();
    let actions = upload.convert(bulk::to_lines).await?;
    let bulk::BulkActions { mut items, ids } =
        actions.map_err(|detail| upload.refuse(Problem::bad_request(detail)))?;
    upload.key = upload.key.take().or(ids.map(|hash| hash.as_bytes().to_vec()));
    let mut invalid = items.iter().filter_map(|item| item.error.as_ref());
    let (count, example) = (invalid.clone().count() as u64, invalid.next().cloned());
    let mut on_rejection = |line: u64, error: &parsers::Error| {
        // The first copy of a duplicate was analyzed, so the shipper has nothing to correct.
        let is_duplicate = matches!(error, parsers::Error::Duplicate);
        if let Some(item) = items.get_mut(line as usize - 1).filter(|_| !is_duplicate) {
            item.error = Some(error.to_string());
        }
    };
    upload.submit(Durability::Local, &mut on_rejection).await?;
    if let Some(example) = example {
        upload.gateway().stats().reject(&upload.source, RejectReason::Malformed, count, &example);
    }
    let took = api.clock.now().saturating_sub(started).as_millis() as u64;
    Ok(Json(BulkResponse { took, errors: items.iter().any(|item| item.error.is_some()), items }))
}

/// Ingest documents (Elasticsearch bulk API, with an index)
#[utoipa::path(
    post,
    path = "/{index}/_bulk",
    tag = "logs",
    params(("index" = String, Path, description = "The index name, which is ignored.")),
    request_body(content = String, content_type = "application/x-ndjson"),
    responses((status = 200, description = "The result for each document.", body = BulkResponse)),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn take_documents_of(
    api: SharedState,
    Path(_): Path<String>,
    upload: Upload,
) -> Result<Json<BulkResponse>, Problem> {
    take_documents(api, upload).await
}

/// Check health (Elasticsearch)
#[utoipa::path(
    get,
    path = "/_cat/health",
    tag = "logs",
    responses((status = 200, description = "The endpoint is available.", body = String,
               content_type = "text/plain")),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn takes() -> &'static str {
    "green\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shipper_auth_schemes_normalize_to_bearer() {
        for (header, expected) in [
            ("Splunk wfk_1", "Bearer wfk_1"),
            ("ApiKey wfk_1", "Bearer wfk_1"),
            ("Basic YW55OndmazE=", "Bearer wfk1"),
            ("Bearer wfk_1", "Bearer wfk_1"),
            ("Basic ?", "Basic ?"),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(AUTHORIZATION, header.parse().unwrap());
            normalize_authorization(&mut headers);
            assert_eq!(headers[AUTHORIZATION], expected);
        }
    }
}
