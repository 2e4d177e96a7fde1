//! Endpoints for exceptions, which suppress known benign findings.

use super::Shared;
use super::body::Object;
use super::limits::{DAY_SECS, EXCEPTION_DAYS};
use super::problem::Problem;
use admin::USUAL_DAYS;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use pipeline::findings::parse_finding_id;
use regions::control_log::access::Caller;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;
use threat::Text;
use threat::exception::Exception;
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
    /// The reason for the exception.
    #[schema(example = "our own scanner")]
    reason: String,
    /// The number of days until the exception expires.
    #[serde(default = "usual_days")]
    #[schema(minimum = 1, maximum = 3650, default = 30)]
    days: u16,
}

const fn usual_days() -> u16 {
    USUAL_DAYS
}

/// A newly created exception.
#[derive(Serialize, ToSchema)]
pub struct Added {
    /// The exception's ID.
    id: String,
    /// A description of the activity it matches.
    scope: String,
}

/// List exceptions
#[utoipa::path(
    get,
    path = "/api/v1/exceptions",
    tag = "findings",
    responses((status = 200, description = "All, with what each has hidden.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn exceptions(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    let (all, missing) = api.findings.exceptions().await?;
    Ok(Json(json!({ "exceptions": all, "missing": missing })))
}

/// Add an exception
#[utoipa::path(
    post,
    path = "/api/v1/exceptions",
    tag = "findings",
    request_body = NewException,
    responses((status = 201, description = "It holds from now on.", body = Added)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn except(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Json(Object(new)): Json<Object<NewException>>,
) -> Result<(StatusCode, Json<Added>), Problem> {
    if !EXCEPTION_DAYS.contains(&new.days) {
        let (least, most) = (EXCEPTION_DAYS.start(), EXCEPTION_DAYS.end());
        let detail = format!("an exception holds for {least} to {most} days");
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
    }
    let added = api.clock.wall();
    let given = |text: Option<String>| text.filter(|text| !text.trim().is_empty()).map(Text::from);
    let mut named = Exception {
        host: given(new.host),
        account: given(new.account),
        address: given(new.address),
        rules: new.rules.into_iter().map(Text::from).collect(),
        ..Exception::default()
    };
    if let Some(finding) = &new.finding {
        let wrong = |why: String| Problem::new(StatusCode::UNPROCESSABLE_ENTITY, why);
        if named != Exception::default() {
            return Err(wrong("name a finding, or a host, account, address and rules".into()));
        }
        let finding = parse_finding_id(finding).map_err(|error| wrong(error.to_string()))?;
        named = api.findings.exception_for(&api.findings.threat(&finding).await?.1)?;
    }
    let until = added.plus_secs(f64::from(new.days) * DAY_SECS);
    let exception = Exception { reason: new.reason.into(), by: caller.name, added, until, ..named };
    if exception.rules.iter().any(|rule| rule.trim().is_empty()) {
        let detail = "rules: each has an id or a title";
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
    }
    let (id, scope) = (exception.id().to_string(), exception.scope());
    if let Err(error) = exception.check() {
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, error.to_string()));
    }
    api.findings.except(exception).await?;
    Ok((StatusCode::CREATED, Json(Added { id, scope })))
}

/// Remove an exception
#[utoipa::path(
    delete,
    path = "/api/v1/exceptions/{id}",
    tag = "findings",
    params(("id" = String, Path, description = "Its id, or the first digits.")),
    responses((status = 204, description = "What it hid is reported from now on.")),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn unexcept(
    State(api): State<Arc<Shared>>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    api.findings.unexcept(&id).await?;
    Ok(StatusCode::NO_CONTENT)
}
