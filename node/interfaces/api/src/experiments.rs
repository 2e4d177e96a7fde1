//! Endpoints for chaos experiments. The node that receives the request runs the simulated cluster
//! alongside its normal work.

use super::body::Object;
use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::extract::Path;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::http::{HeaderName, StatusCode};
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use experiment_runner::ExperimentRunner;
use experiment_runner::{ExperimentInfo, ExperimentRequest, ExperimentRun};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::ToSchema;

/// The CSP for HTML reports. A report has inline styles and scripts, which its own embedded policy
/// restricts further. The sandbox gives it an opaque origin, so it cannot reach the console or its
/// session.
const REPORT_CSP: &str = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; \
                      style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; \
                      frame-ancestors 'none'";

impl ApiState {
    fn require_experiments(&self) -> Result<&Arc<ExperimentRunner>, Problem> {
        self.experiments().ok_or_else(|| Problem::not_found("this build has no chaos experiments"))
    }
}

/// A node's experiments and runs.
#[derive(Serialize, ToSchema)]
pub struct ExperimentList {
    /// The built-in experiments.
    experiments: Vec<ExperimentInfo>,
    /// The retained runs, newest first.
    runs: Vec<ExperimentRun>,
}

/// List chaos experiments and their runs
#[utoipa::path(
    get,
    path = "/api/v1/experiments",
    tag = "chaos",
    responses((status = 200, description = "The experiments and runs.", body = ExperimentList)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn experiments(api: SharedState) -> Result<Json<ExperimentList>, Problem> {
    let runner = api.require_experiments()?;
    Ok(Json(ExperimentList { experiments: runner.catalog.clone(), runs: runner.runs() }))
}

/// Run a chaos experiment
///
/// The experiment runs in a simulated cluster and does not affect real nodes or logs. A node runs
/// one experiment at a time, at the lowest priority.
#[utoipa::path(
    post,
    path = "/api/v1/experiments/runs",
    tag = "chaos",
    request_body = ExperimentRequest,
    responses((status = 201, description = "The run has started.", body = ExperimentRun)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn run_experiment(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Json(Object(request)): Json<Object<ExperimentRequest>>,
) -> Result<(StatusCode, Json<ExperimentRun>), Problem> {
    Ok((StatusCode::CREATED, Json(api.require_experiments()?.start(request, &caller.name)?)))
}

/// Stop an experiment run
///
/// Seeds in progress run to completion, and reports are written.
#[utoipa::path(
    post,
    path = "/api/v1/experiments/runs/{number}/stop",
    tag = "chaos",
    params(("number" = u32, Path, description = "The run number.")),
    responses((status = 204, description = "The run is stopping.")),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn stop_experiment(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Path(number): Path<u32>,
) -> Result<StatusCode, Problem> {
    api.require_experiments()?.stop(number, &caller.name)?;
    Ok(StatusCode::NO_CONTENT)
}

/// A request to replay a seed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SeedReplayRequest {
    /// The seed to replay. It must have a report.
    seed: u64,
}

/// Replay a seed of a run
///
/// The result is added to the seed's report when the replay finishes.
#[utoipa::path(
    post,
    path = "/api/v1/experiments/runs/{number}/replays",
    tag = "chaos",
    params(("number" = u32, Path, description = "The run number.")),
    request_body = SeedReplayRequest,
    responses((status = 202, description = "The run has started.")),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn replay_experiment(
    api: SharedState,
    Path(number): Path<u32>,
    Json(Object(SeedReplayRequest { seed })): Json<Object<SeedReplayRequest>>,
) -> Result<StatusCode, Problem> {
    api.require_experiments()?.replay(number, seed)?;
    Ok(StatusCode::ACCEPTED)
}

/// Read the report for a seed
///
/// `17.json` is the input for `watchfire simulate replay`; `17.html` is a page with a timeline.
#[utoipa::path(
    get,
    path = "/api/v1/experiments/runs/{number}/reports/{file}",
    tag = "chaos",
    params(
        ("number" = u32, Path, description = "The run number."),
        ("file" = String, Path, description = "The seed, with `.json` or `.html`."),
    ),
    responses((status = 200, description = "The report.", content(
        (ExperimentReport = "application/json"), (String = "text/html")))),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn experiment_report(
    api: SharedState,
    Path((number, file)): Path<(u32, String)>,
) -> Result<([(HeaderName, String); 2], Vec<u8>), Problem> {
    let parsed = file.split_once('.').and_then(|(seed, kind)| Some((seed.parse().ok()?, kind)));
    let parsed = parsed.filter(|(_, kind)| ["json", "html"].contains(kind));
    let unknown = || Problem::not_found("the report name must be SEED.json or SEED.html");
    let (seed, kind) = parsed.ok_or_else(unknown)?;

    let (run, text) = api.require_experiments()?.report(number, seed, kind)?;
    let headers = if kind == "html" {
        [(CONTENT_TYPE, "text/html".into()), (CONTENT_SECURITY_POLICY, REPORT_CSP.into())]
    } else {
        let name = format!("attachment; filename=\"{}-{seed}.json\"", run.request.experiment);
        [(CONTENT_TYPE, "application/json".into()), (CONTENT_DISPOSITION, name)]
    };
    Ok((headers, text))
}

/// The report on one seed. Further members hold its plan and timeline, for `simulate replay`.
#[derive(ToSchema)]
#[expect(dead_code, reason = "describes a file that the simulator writes")]
struct ExperimentReport {
    /// The version of the file format.
    format: u32,
    /// The version of the program that wrote it.
    version: String,
    /// The seed.
    seed: u64,
    /// Whether the invariants held.
    verdict: String,
    /// The hash of all delivered events, which a replay must reproduce.
    trace_hash: String,
    /// The number of those events.
    events: u64,
    /// Measurements by name, in microseconds or percent.
    measures: std::collections::BTreeMap<String, f64>,
}
