//! Endpoints for exceptions, which suppress known benign findings.

use super::body::Object;
use super::limits::{EXCEPTION_DAYS, SECS_PER_DAY};
use super::problem::{Problem, unprocessable};
use super::{ApiState, SharedState};
use admin::{DEFAULT_EXCEPTION_DAYS, ExceptionStatus, Gathered, validate_exception};
use axum::extract::Path;
use axum::http::StatusCode;
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use domain::Text;
use domain::exception::Exception;
use pipeline::findings::parse_finding_id;
use search::why_inactive;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The activity to suppress. All given conditions must match.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewException {
    /// The ID of a benign finding, instead of `host`, `account`, `address` and `rules`. Creates the
    /// narrowest exception that would have suppressed it.
    finding: Option<String>,
    /// The affected host: a name, an address or a network.
    #[schema(example = "10.0.0.5")]
    host: Option<String>,
    /// The account in the events.
    account: Option<String>,
    /// A source or destination address or network.
    address: Option<String>,
    /// Rule titles or IDs. Use `models` for anomaly detections.
    #[serde(default)]
    rules: Vec<String>,
    /// A condition on any of the event's fields, in the language of searches. With a `finding`, it
    /// replaces the proposed filter.
    filter: Option<String>,
    /// The reason for the exception.
    #[schema(example = "internal vulnerability scanner")]
    reason: String,
    /// The number of days until the exception expires.
    #[serde(default = "default_days")]
    #[schema(minimum = 1, maximum = 3650, default = 30)]
    days: u16,
}

const fn default_days() -> u16 {
    DEFAULT_EXCEPTION_DAYS
}

/// A newly created exception.
#[derive(Serialize, ToSchema)]
pub struct CreatedException {
    /// The exception's ID.
    id: String,
    /// A description of the activity it matches.
    scope: String,
    /// The IDs of further exceptions, if the activity of a `finding` does not fit into one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    further: Vec<String>,
}

/// List exceptions
#[utoipa::path(
    get,
    path = "/api/v1/exceptions",
    tag = "findings",
    responses((status = 200, description = "All exceptions.", body = ExceptionList)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn exceptions(api: SharedState) -> Result<Json<ExceptionList>, Problem> {
    let Gathered { found: exceptions, missing } = api.findings.exceptions().await?;
    Ok(Json(ExceptionList { exceptions, missing }))
}

/// All exceptions.
#[derive(Serialize, ToSchema)]
pub struct ExceptionList {
    /// The exceptions, with the number of events that each has suppressed.
    exceptions: Vec<ExceptionStatus>,
    /// Unreachable nodes, each with its error.
    missing: BTreeMap<String, String>,
}

/// Add an exception
#[utoipa::path(
    post,
    path = "/api/v1/exceptions",
    tag = "findings",
    request_body = NewException,
    responses((status = 201, description = "The exception was added.", body = CreatedException)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn except(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Json(Object(new)): Json<Object<NewException>>,
) -> Result<(StatusCode, Json<CreatedException>), Problem> {
    if !EXCEPTION_DAYS.contains(&new.days) {
        let min = EXCEPTION_DAYS.start();
        let max = EXCEPTION_DAYS.end();
        return Err(Problem::invalid(format!("days must be between {min} and {max}")));
    }

    let added = api.clock.wall();
    let until = added.plus_secs(f64::from(new.days) * SECS_PER_DAY);
    let reason = Text::from(new.reason.as_str());
    let complete = |conditions| {
        let by = caller.name.clone();
        validate_exception(Exception { reason: reason.clone(), by, added, until, ..conditions })
    };
    let all = conditions(&api, new).await?.into_iter().map(complete);
    let all = all.collect::<Result<Vec<_>, _>>().map_err(unprocessable)?;

    let created = CreatedException {
        id: all[0].id().to_string(),
        scope: all[0].scope(),
        further: all[1..].iter().map(|exception| exception.id().to_string()).collect(),
    };
    for exception in all {
        api.findings.add_exception(exception).await?;
    }
    Ok((StatusCode::CREATED, Json(created)))
}

/// Returns the conditions of the one or more exceptions that a request asks for.
async fn conditions(api: &ApiState, new: NewException) -> Result<Vec<Exception>, Problem> {
    let non_empty =
        |text: Option<String>| text.filter(|text| !text.trim().is_empty()).map(Text::from);
    let filter = non_empty(new.filter);
    let given = Exception {
        host: non_empty(new.host),
        account: non_empty(new.account),
        address: non_empty(new.address),
        rules: new.rules.into_iter().map(Text::from).collect(),
        ..Exception::default()
    };

    let Some(finding) = &new.finding else {
        api.check_exception_rules(&given).await?;
        return Ok(vec![Exception { filter, ..given }]);
    };
    if given != Exception::default() {
        return Err(Problem::invalid("`finding` excludes host, account, address and rules"));
    }
    let finding = parse_finding_id(finding).map_err(Problem::invalid)?;
    let record = api.findings.get(&finding).await?.record;
    api.findings.exceptions_for(&record, filter).await.map_err(unprocessable)
}

impl ApiState {
    /// Refuses an exception for a rule that does not exist.
    pub async fn check_exception_rules(&self, exception: &Exception) -> Result<(), Problem> {
        if exception.rules.is_empty() {
            return Ok(());
        }
        let catalog = self.rule_catalog().await?;
        self.findings.check_rules(&exception.rules, &catalog).await.map_err(unprocessable)
    }

    /// Returns a warning that names the exceptions which suppress nothing because of their filter.
    pub(super) fn exception_warning(&self) -> Option<String> {
        let now = self.wall();
        let filtered = self.control.read(|log| {
            let all = log.exceptions().all().values();
            Vec::from_iter(all.filter(|own| own.filter.is_some() && own.until > now).cloned())
        });

        let filtered = filtered.ok()?;
        let inactive = filtered.iter().filter(|exception| why_inactive(exception).is_some());
        let ids = Vec::from_iter(inactive.map(|exception| exception.id().to_string()));
        (!ids.is_empty()).then(|| {
            format!(
                "these exceptions suppress nothing, because an earlier release misread their \
                 filters: {}; see `watchfire exceptions list`",
                ids.join(", ")
            )
        })
    }
}

/// Remove an exception
#[utoipa::path(
    delete,
    path = "/api/v1/exceptions/{id}",
    tag = "findings",
    params(("id" = String, Path, description = "The exception ID or an ID prefix.")),
    responses((status = 204, description = "The exception was removed.")),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn unexcept(api: SharedState, Path(id): Path<String>) -> Result<StatusCode, Problem> {
    api.findings.remove_exception(&id).await?;
    Ok(StatusCode::NO_CONTENT)
}
