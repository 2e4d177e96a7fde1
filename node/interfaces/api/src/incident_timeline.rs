//! The export of an incident's timeline.

use super::SharedState;
use super::problem::Problem;
use axum::body::Body;
use axum::extract::{Path, Query};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use futures_util::stream::{self, StreamExt as _};
use incidents::IncidentId;
use report::timeline_file::TimelineFormat;
use serde::Deserialize;
use utoipa::IntoParams;

/// The format of the export.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct TimelineQuery {
    /// The format. Defaults to `csv`.
    #[param(inline)]
    #[serde(default)]
    format: TimelineFormat,
}

/// Export an incident's timeline
///
/// Returns one row for each rule match and model alert, in order of time. If events are missing,
/// the last row has the `timestamp_desc` "Incomplete timeline", and its `message` gives the cause.
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{id}/timeline",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID."), TimelineQuery),
    responses((status = 200, description = "The timeline.",
               content((String = "text/csv"), (String = "application/x-ndjson")))),
    extensions(("x-permission" = json!("events:search"))),
)]
pub async fn incident_timeline(
    api: SharedState,
    Path(id): Path<IncidentId>,
    Query(TimelineQuery { format }): Query<TimelineQuery>,
) -> Result<Response, Problem> {
    let mut export = api.findings.export_timeline(id, format).await?;

    // A failure can set the status only until the first part has been sent.
    let first = export.next_part(&api.findings).await?;
    let rest = stream::try_unfold((export, api.0), |(mut export, api)| async move {
        let part = export.next_part(&api.findings).await?;
        Ok::<_, admin::Error>(part.map(|part| (part, (export, api))))
    });
    let body = Body::from_stream(stream::iter(first.map(Ok)).chain(rest));

    let (media_type, extension) = match format {
        TimelineFormat::Csv => ("text/csv", "csv"),
        TimelineFormat::Jsonl => ("application/x-ndjson", "jsonl"),
    };
    let file = format!("attachment; filename=\"{id}-timeline.{extension}\"");
    Ok(([(CONTENT_TYPE, media_type), (CONTENT_DISPOSITION, &file)], body).into_response())
}
