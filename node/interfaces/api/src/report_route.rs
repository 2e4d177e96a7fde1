//! The manager's report.

use super::SharedState;
use super::problem::Problem;
use axum::Json;
use axum::extract::Query;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use report::summary::{MAX_DAYS, Summary};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

/// The format of a report.
#[derive(Default, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum ReportFormat {
    #[default]
    Json,
    Pdf,
}

/// The period and format of a report.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ReportQuery {
    /// The length of the period, which ends now. Defaults to 7.
    #[param(minimum = 1, maximum = 92)]
    days: Option<u16>,
    /// The format.
    #[param(inline)]
    #[serde(default)]
    format: ReportFormat,
}

/// Get the manager's report
///
/// Returns daily trends, response times against their targets, noisy rules, findings by country
/// and source coverage. It covers the findings that are still retained.
#[utoipa::path(
    get,
    path = "/api/v1/report",
    tag = "findings",
    params(ReportQuery),
    responses((status = 200, description = "The report.",
               content((Summary = "application/json"), (String = "application/pdf")))),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn report(
    api: SharedState,
    Query(ReportQuery { days, format }): Query<ReportQuery>,
) -> Result<Response, Problem> {
    let days = days.unwrap_or(7);
    if !(1..=MAX_DAYS).contains(&days) {
        return Err(Problem::bad_request(format!("days must be 1 to {MAX_DAYS}")));
    }

    let summary = api.findings.summary(days, &api.response_targets, api.wall()).await?;
    let file = "attachment; filename=\"watchfire-report.pdf\"";
    let headers = [(CONTENT_TYPE, "application/pdf"), (CONTENT_DISPOSITION, file)];
    Ok(match format {
        ReportFormat::Json => Json(summary).into_response(),
        ReportFormat::Pdf => (headers, export::summary_pdf(&summary, &api.brand())).into_response(),
    })
}
