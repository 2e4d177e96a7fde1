//! The compatibility route for bulk triage of findings.

use super::SharedState;
use super::body::{Object, deserialize_ids};
use super::findings::{BulkTriageRequest, BulkTriageResponse, TriageRequest, triage_many};
use super::problem::Problem;
use axum::http::HeaderMap;
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use domain::FindingId;
use serde::Deserialize;
use utoipa::ToSchema;

/// A bulk operation on findings.
#[derive(Clone, Copy, Debug, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum BulkOperation {
    UpdateStatus,
    Assign,
    Classify,
}

/// A request to apply one operation to many findings.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct BulkOperationRequest {
    /// The operation, which determines the one field required in `parameters`.
    operation: BulkOperation,
    /// Up to 10,000 full finding IDs.
    #[schema(value_type = Vec<String>, min_items = 1, max_items = 10_000)]
    #[serde(deserialize_with = "deserialize_ids")]
    threat_ids: Vec<FindingId>,
    /// `status`, `assignee` or `classification`.
    #[schema(value_type = TriageRequest)]
    parameters: Object<TriageRequest>,
}

/// Apply a bulk operation to findings
///
/// Equivalent to `POST /api/v1/findings/changes`.
#[utoipa::path(
    post,
    path = "/api/threat/bulk-operations",
    tag = "findings",
    request_body = BulkOperationRequest,
    responses((status = 200, description = "The bulk update result.", body = BulkTriageResponse)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn bulk(
    api: SharedState,
    caller: Extension<AuthenticatedCaller>,
    Json(Object(request)): Json<Object<BulkOperationRequest>>,
) -> Result<(HeaderMap, Json<BulkTriageResponse>), Problem> {
    let BulkOperationRequest { operation, threat_ids: ids, parameters: change } = request;
    let field = match operation {
        BulkOperation::UpdateStatus => "status",
        BulkOperation::Assign => "assignee",
        BulkOperation::Classify => "classification",
    };
    if change.0.fields() != [field] {
        return Err(Problem::invalid(format!("`parameters` must set only `{field}`")));
    }
    triage_many(api, caller, Json(Object(BulkTriageRequest { ids, change }))).await
}
