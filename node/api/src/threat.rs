//! Compatibility routes under `/api/threat`: bulk triage and export of findings.

use super::Shared;
use super::body::{Object, ids};
use super::findings::{Change, Done, Many, severity, triage_many};
use super::limits::EXPORT;
use super::problem::Problem;
use actors::losses::Loss;
use axum::Json;
use axum::extract::{Query, State};
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse;
use cluster::replication::{Query as Wanted, Record};
use pipeline::findings::view::{ThreatView, level, status, voters};
use serde::Deserialize;
use std::sync::Arc;
use text::time;
use threat::ThreatId;
use utoipa::{IntoParams, ToSchema};

/// A bulk operation on findings.
#[derive(Clone, Copy, Debug, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Operation {
    UpdateStatus,
    Assign,
    Classify,
}

/// A request to apply one operation to many findings.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Bulk {
    /// The operation, which determines the one field required in `parameters`.
    operation: Operation,
    /// Up to 10,000 full finding IDs.
    #[schema(value_type = Vec<String>, min_items = 1, max_items = 10_000)]
    #[serde(deserialize_with = "ids")]
    threat_ids: Vec<ThreatId>,
    /// `status`, `assignee` or `classification`.
    #[schema(value_type = Change)]
    parameters: Object<Change>,
}

/// Apply a bulk operation to findings
///
/// Equivalent to `POST /api/v1/findings/changes`.
#[utoipa::path(
    post,
    path = "/api/threat/bulk-operations",
    tag = "findings",
    request_body = Bulk,
    responses((status = 200, description = "What became of each.", body = Done)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn bulk(
    api: State<Arc<Shared>>,
    Json(Object(Bulk { operation, threat_ids: ids, parameters: change })): Json<Object<Bulk>>,
) -> Result<Json<Done>, Problem> {
    let field = match operation {
        Operation::UpdateStatus => "status",
        Operation::Assign => "assignee",
        Operation::Classify => "classification",
    };
    if change.0.fields() != [field] {
        let detail = format!("parameters: this operation takes {field} alone");
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
    }
    triage_many(api, Json(Object(Many { ids, change }))).await
}

/// An export file format.
#[derive(Clone, Copy, Debug, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum Form {
    Csv,
    Json,
}

/// The format and filters of an export.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Export {
    /// `csv` or `json`.
    #[param(inline)]
    format: Form,
    /// The minimum severity.
    severity: Option<String>,
    /// Exclude closed findings.
    #[serde(default)]
    open: bool,
}

/// Export findings
///
/// Exports up to 100,000 findings, most severe first. CSV cells that a spreadsheet would evaluate
/// as a formula are prefixed with `'`.
#[utoipa::path(
    get,
    path = "/api/threat/export",
    tag = "findings",
    params(Export),
    responses((
        status = 200,
        description = "The file.",
        content((String = "text/csv"), (Vec<ThreatView> = "application/json")),
    )),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn export(
    State(api): State<Arc<Shared>>,
    Query(Export { format, severity: least, open }): Query<Export>,
) -> Result<impl IntoResponse, Problem> {
    let severity = least.as_deref().map(severity).transpose()?;
    let wanted = Wanted { severity, open, most: EXPORT, ..Wanted::default() };
    let list = api.findings.threats(wanted).await?;
    let omitted = list.matching.saturating_sub(EXPORT.into());
    api.monitor.losses().record(Loss::ExportTruncated, omitted);
    let all = list.records;
    let failed = |error: String| Problem::new(StatusCode::INTERNAL_SERVER_ERROR, error);
    let (kind, name, file) = match format {
        Form::Csv => ("text/csv", "csv", table(&all).map_err(|e| failed(e.to_string()))?),
        Form::Json => {
            let views: Vec<ThreatView> = all.iter().map(ThreatView::from).collect();
            let file = serde_json::to_vec(&views).map_err(|e| failed(e.to_string()))?;
            ("application/json", "json", file)
        }
    };
    let disposition = format!("attachment; filename=\"findings.{name}\"");
    let headers = [(CONTENT_TYPE, kind.to_owned()), (CONTENT_DISPOSITION, disposition)];
    // These headers override the body's default content type.
    Ok((headers, file))
}

fn table(all: &[Record]) -> Result<Vec<u8>, csv::Error> {
    let mut table = csv::Writer::from_writer(Vec::new());
    table.write_record([
        "id",
        "severity",
        "status",
        "class",
        "technique",
        "entity",
        "verdicts",
        "first_seen",
        "last_seen",
        "voters",
        "rules",
    ])?;
    for r in all {
        let rules: Vec<&str> = r.rules.iter().map(|rule| &**rule).collect();
        let row = [
            r.id.to_string(),
            level(r.gravity()),
            status(r.status()).to_owned(),
            r.class.name().to_owned(),
            r.technique.as_ref().map(ToString::to_string).unwrap_or_default(),
            r.entity.to_string(),
            r.verdicts().to_string(),
            time(r.first_seen),
            time(r.last_seen),
            voters(r).join(" "),
            rules.join("; "),
        ];
        table.write_record(row.map(harmless))?;
    }
    table.into_inner().map_err(|error| error.into_error().into())
}

/// Escapes a cell against CSV formula injection, since attackers control log content.
fn harmless(cell: String) -> String {
    if cell.starts_with(['=', '+', '-', '@', '\t', '\r']) { format!("'{cell}") } else { cell }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_a_formula() {
        assert_eq!(harmless("=cmd|' /C calc'!A0".into()), "'=cmd|' /C calc'!A0");
        assert_eq!(harmless("10.0.0.1".into()), "10.0.0.1");
    }
}
