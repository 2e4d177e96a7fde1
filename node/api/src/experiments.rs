//! Endpoints for chaos experiments. The node that receives the request runs the simulated cluster
//! alongside its normal work.

use super::Shared;
use super::body::Object;
use super::problem::Problem;
use crate::adapters::experiments::Experiments;
use crate::chaos::{Error, Known, Run, Wanted};
use axum::extract::{Path, State};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::http::{HeaderName, StatusCode};
use axum::{Extension, Json};
use regions::control_log::access::Caller;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::ToSchema;

/// The CSP for HTML reports. A report has inline styles and scripts, which its own embedded policy
/// restricts further. The sandbox gives it an opaque origin, so it cannot reach the console or its
/// session.
const POLICY: &str = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; \
                      style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; \
                      frame-ancestors 'none'";

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        let status = match error {
            Error::Unknown(_) => StatusCode::NOT_FOUND,
            Error::Wrong(_) => StatusCode::UNPROCESSABLE_ENTITY,
            Error::Busy(_) => StatusCode::CONFLICT,
            Error::Host(_) => StatusCode::INTERNAL_SERVER_ERROR,
        };
        Self::new(status, error.to_string())
    }
}

impl Shared {
    fn simulates(&self) -> Result<&Arc<Experiments>, Problem> {
        let none = || Problem::new(StatusCode::NOT_FOUND, "this program was built without them");
        self.experiments().ok_or_else(none)
    }
}

/// A node's experiments and runs.
#[derive(Serialize, ToSchema)]
pub struct All {
    /// The built-in experiments.
    experiments: Vec<Known>,
    /// The retained runs, newest first.
    runs: Vec<Run>,
}

/// List chaos experiments and their runs
#[utoipa::path(
    get,
    path = "/api/v1/experiments",
    tag = "chaos",
    responses((status = 200, description = "Those of this node.", body = All)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn experiments(State(api): State<Arc<Shared>>) -> Result<Json<All>, Problem> {
    let all = api.simulates()?;
    Ok(Json(All { experiments: all.known.clone(), runs: all.runs() }))
}

/// Run a chaos experiment
///
/// The experiment runs in a simulated cluster and does not affect real nodes or logs. A node runs
/// one experiment at a time, at the lowest priority.
#[utoipa::path(
    post,
    path = "/api/v1/experiments/runs",
    tag = "chaos",
    request_body = Wanted,
    responses((status = 201, description = "It has begun.", body = Run)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn run_experiment(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Json(Object(wanted)): Json<Object<Wanted>>,
) -> Result<(StatusCode, Json<Run>), Problem> {
    Ok((StatusCode::CREATED, Json(api.simulates()?.start(wanted, &caller.name)?)))
}

/// Stop a run
///
/// Seeds in progress run to completion, and reports are written.
#[utoipa::path(
    post,
    path = "/api/v1/experiments/runs/{number}/stop",
    tag = "chaos",
    params(("number" = u32, Path, description = "The run.")),
    responses((status = 204, description = "It ends.")),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn stop_experiment(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(number): Path<u32>,
) -> Result<StatusCode, Problem> {
    api.simulates()?.stop(number, &caller.name)?;
    Ok(StatusCode::NO_CONTENT)
}

/// A request to replay a seed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Again {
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
    params(("number" = u32, Path, description = "The run.")),
    request_body = Again,
    responses((status = 202, description = "It has begun.")),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn replay_experiment(
    State(api): State<Arc<Shared>>,
    Path(number): Path<u32>,
    Json(Object(Again { seed })): Json<Object<Again>>,
) -> Result<StatusCode, Problem> {
    api.simulates()?.replay(number, seed)?;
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
        ("number" = u32, Path, description = "The run."),
        ("file" = String, Path, description = "The seed, with `.json` or `.html`."),
    ),
    responses((status = 200, description = "The report.", content(
        (Object = "application/json"), (String = "text/html")))),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn experiment_report(
    State(api): State<Arc<Shared>>,
    Path((number, file)): Path<(u32, String)>,
) -> Result<([(HeaderName, String); 2], Vec<u8>), Problem> {
    let named = file.split_once('.').and_then(|(seed, kind)| Some((seed.parse().ok()?, kind)));
    let named = named.filter(|(_, kind)| ["json", "html"].contains(kind));
    let unknown = || Problem::new(StatusCode::NOT_FOUND, "reports are SEED.json and SEED.html");
    let (seed, kind) = named.ok_or_else(unknown)?;
    let (run, text) = api.simulates()?.report(number, seed, kind)?;
    let headers = if kind == "html" {
        [(CONTENT_TYPE, "text/html".into()), (CONTENT_SECURITY_POLICY, POLICY.into())]
    } else {
        let name = format!("attachment; filename=\"{}-{seed}.json\"", run.asked.experiment);
        [(CONTENT_TYPE, "application/json".into()), (CONTENT_DISPOSITION, name)]
    };
    Ok((headers, text))
}
