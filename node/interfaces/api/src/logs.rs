//! Log ingest endpoints. Records are analyzed before they are acknowledged.

use super::problem::Problem;
use super::upload::Upload;
use axum::Json;
use axum::extract::Query;
use datapath::protocol::message::Durability;
use ingest::gateway::PushOutcome;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::{IntoParams, ToSchema};

// `Upload` reads `timezone` and `site`. They are listed here to be documented and accepted.
/// Options for log ingestion.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct IngestQuery {
    /// The durability guaranteed by a successful response: results are on one disk (`local`, the
    /// default), on two disks in the region (`region`), or in two regions (`global`).
    durability: Option<String>,
    /// The time zone for timestamps without one: an offset such as `-05:00`, or an IANA name.
    #[serde(rename = "timezone")]
    #[param(rename = "timezone")]
    _timezone: Option<String>,
    /// The site of the records. By default, that of the API key or else of the node's region.
    #[serde(rename = "site")]
    #[param(rename = "site")]
    _site: Option<String>,
}

/// The result of ingesting records.
#[derive(Serialize, ToSchema)]
pub struct IngestResponse {
    /// The number of events analyzed.
    events: u64,
    /// The number of records that could not be parsed.
    #[serde(rename = "set_aside")]
    rejected: u64,
    /// A sample of the records that could not be parsed.
    examples: Vec<RejectedRecord>,
    /// The number of `events` that no parser or rule covers, by originating program.
    unrecognised: BTreeMap<String, u64>,
}

/// A record that could not be parsed.
#[derive(Serialize, ToSchema)]
pub struct RejectedRecord {
    /// The line number.
    line: u64,
    /// The parse error.
    reason: String,
    /// The start of the record.
    #[serde(rename = "begins")]
    prefix: String,
}

/// Ingest log records
///
/// The body holds complete records as they appear in a log file, optionally gzip-compressed, in any
/// supported format, such as JSON lines, syslog, Zeek, or CSV with a header. The response is sent
/// once all records have been analyzed; the resulting findings appear shortly after. A retry with
/// the same `Idempotency-Key` header and body is analyzed only once, on any node.
#[utoipa::path(
    post,
    path = "/api/v1/logs",
    tag = "logs",
    params(IngestQuery),
    request_body(content = String, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "The ingest result.", body = IngestResponse),
        (status = 422, description = "No record could be parsed.", body = Problem),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn send(
    Query(query): Query<IngestQuery>,
    mut upload: Upload,
) -> Result<Json<IngestResponse>, Problem> {
    let durability = query.durability.as_deref().unwrap_or(Durability::Local.name());
    let durability = durability
        .parse::<Durability>()
        .map_err(|error| upload.refuse(Problem::bad_request(error)))?;
    let outcome = analyze(&mut upload, durability).await?;

    Ok(Json(IngestResponse {
        events: outcome.counts.events,
        rejected: outcome.counts.quarantined,
        examples: rejected_records(&outcome),
        unrecognised: outcome.tally.unsupported.into_iter().collect(),
    }))
}

pub fn rejected_records(outcome: &PushOutcome) -> Vec<RejectedRecord> {
    let examples = outcome.examples.iter().cloned();
    examples
        .map(|sample| RejectedRecord {
            line: sample.line,
            reason: sample.reason,
            prefix: sample.excerpt,
        })
        .collect()
}

/// Analyzes an upload, and returns 422 if none of its records could be parsed.
pub async fn analyze(upload: &mut Upload, durability: Durability) -> Result<PushOutcome, Problem> {
    // The outcome has a sample of the rejected records, so the callback for each does nothing.
    let outcome = upload.submit(durability, &mut |_, _| ()).await?;
    match parse_failure(&outcome) {
        // Not 400, which syslog-ng retries forever.
        Some(detail) => Err(Problem::invalid(detail)),
        None => Ok(outcome),
    }
}

/// Returns the cause if a request had records and none of them could be parsed.
pub fn parse_failure(outcome: &PushOutcome) -> Option<String> {
    let first = outcome.examples.first().filter(|_| outcome.counts.events == 0)?;
    let count = outcome.counts.quarantined;
    Some(format!(
        "no record could be parsed ({count} rejected); line {}: {}",
        first.line, first.reason
    ))
}
