//! Evidence for audits.

use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::Json;
use axum::extract::Query;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use compliance::Period;
use report::controls::{ControlEvidence, Framework};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use utoipa::{IntoParams, ToSchema};

const MAX_AGE: Duration = Duration::from_secs(60);
const MAX_CACHED: usize = 8;

/// Evidence with the time of its collection, by framework, period and state of the erasures.
pub(super) type EvidenceCache =
    tokio::sync::Mutex<BTreeMap<String, (Duration, Arc<ControlEvidence>)>>;

/// The format of audit evidence.
#[derive(Default, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum EvidenceFormat {
    #[default]
    Json,
    Pdf,
    Csv,
}

/// The framework, period and format of audit evidence.
#[derive(Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields, default)]
pub struct EvidenceQuery {
    /// The framework whose controls are named.
    #[param(inline)]
    controls: Framework,
    /// The start of the period: a time, a date or an age. Defaults to 30 days before its end.
    from: Option<String>,
    /// The end of the period. A date is included. Defaults to now.
    to: Option<String>,
    /// The format.
    #[param(inline)]
    format: EvidenceFormat,
}

impl ApiState {
    /// Collects the evidence for a period. An empty bound takes its default.
    async fn evidence(
        &self,
        framework: Framework,
        from: &str,
        to: &str,
    ) -> Result<ControlEvidence, Problem> {
        let from = Some(from).filter(|text| !text.is_empty());
        let to = Some(to).filter(|text| !text.is_empty());
        let period = Period::parse(from, to, self.wall()).map_err(Problem::bad_request)?;
        Ok(compliance::collect(&self.findings, framework, period, self.wall()).await?)
    }

    /// Returns evidence that may be a minute old. An open page asks again and again, and each
    /// collection verifies all audit files.
    pub async fn recent_evidence(
        &self,
        framework: Framework,
        from: &str,
        to: &str,
    ) -> Result<Arc<ControlEvidence>, Problem> {
        let key = format!("{framework:?} {from:?} {to:?} {:?}", self.erasure_state());
        // The lock is held during a collection, so concurrent callers wait for its result.
        let mut cache = self.evidence.lock().await;
        cache.retain(|_, (at, _)| self.now() < *at + MAX_AGE);
        if let Some((_, evidence)) = cache.get(&key) {
            return Ok(Arc::clone(evidence));
        }

        let evidence = Arc::new(self.evidence(framework, from, to).await?);
        if cache.len() >= MAX_CACHED {
            cache.pop_first();
        }
        cache.insert(key, (self.now(), Arc::clone(&evidence)));
        Ok(evidence)
    }
}

/// Collect evidence for an audit
///
/// Returns source coverage and gaps, retention, encryption, access, changes, response times and the
/// verification of the audit log, each with the controls that it supports. It does not claim
/// compliance. Downloads as PDF or CSV are audited.
#[utoipa::path(
    get,
    path = "/api/v1/evidence",
    tag = "access",
    params(EvidenceQuery),
    responses((status = 200, description = "The evidence.", content(
        (ControlEvidence = "application/json"), (String = "application/pdf"), (String = "text/csv"),
    ))),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn evidence(
    api: SharedState,
    Query(query): Query<EvidenceQuery>,
) -> Result<Response, Problem> {
    let from = query.from.as_deref().unwrap_or_default();
    let to = query.to.as_deref().unwrap_or_default();
    let evidence = api.evidence(query.controls, from, to).await?;

    let (media_type, extension, content) = match query.format {
        EvidenceFormat::Json => return Ok(Json(evidence).into_response()),
        EvidenceFormat::Pdf => {
            ("application/pdf", "pdf", export::evidence_pdf(&evidence, &api.brand()))
        }
        EvidenceFormat::Csv => ("text/csv", "csv", export::evidence_csv(&evidence)),
    };
    let file = format!("attachment; filename=\"watchfire-{}.{extension}\"", query.controls.key());
    Ok(([(CONTENT_TYPE, media_type), (CONTENT_DISPOSITION, &file)], content).into_response())
}
