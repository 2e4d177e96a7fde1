//! Endpoints for the [second factors](coordination::control_log::second_factors) of local accounts.
//!
//! Adding one takes two requests. The first only creates a key. The second stores it, once a code
//! has shown that the user's authenticator app has it too.

use super::body::Object;
use super::problem::Problem;
use super::sessions::LocalSession;
use super::{ApiState, SharedState};
use axum::http::{HeaderMap, StatusCode};
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::control_log::second_factors::{SecondFactor, SecondFactorChange};
use coordination::control_log::{Command, ControlLog};
use http_server::one_time_codes as codes;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub const PATH: &str = "/api/v1/me/second-factor";

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(create_second_factor_key, add_second_factor, remove_second_factor))
        .routes(routes!(second_factor_policy, set_second_factor_policy))
}

/// A new key for an authenticator app.
#[derive(Serialize, ToSchema)]
struct SecondFactorKey {
    /// The key in Base32.
    key: String,
    /// The same key as an `otpauth` URI, for a QR code.
    uri: String,
}

/// A request to add a second factor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct AddSecondFactorRequest {
    /// The key from `POST /api/v1/me/second-factor`.
    key: String,
    /// The code that the authenticator app shows for this key.
    one_time_code: String,
    /// The current password. Not needed within 15 minutes of signing in by a link.
    current_password: Option<String>,
}

/// The codes that replace a lost authenticator app.
#[derive(Serialize, ToSchema)]
struct RecoveryCodes {
    /// Each works once, in place of a code from the app.
    recovery_codes: Vec<String>,
}

/// A request to remove a second factor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct RemoveSecondFactorRequest {
    /// A code from the app, or a recovery code. Not needed within 15 minutes of signing in by a
    /// link.
    one_time_code: Option<String>,
}

/// The rule on second factors.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct SecondFactorPolicy {
    /// Whether users with a password can do nothing else until they have added a second factor.
    required: bool,
}

/// Returns the URI from which an authenticator app takes a key.
pub fn key_uri(user: &str, key: &str) -> String {
    // Apps do not read `+` as a space.
    let label: String = form_urlencoded::byte_serialize(user.as_bytes()).collect();
    format!("otpauth://totp/Watchfire:{}?secret={key}&issuer=Watchfire", label.replace('+', "%20"))
}

impl ApiState {
    /// Uses up a code of the user's second factor. Returns whether it was correct, which any is for
    /// a user without a second factor.
    pub(super) async fn redeem_code(&self, user: &str, code: &str) -> Result<bool, Problem> {
        let Some(factor) = self.control.read(|log| log.second_factors().of(user).cloned())? else {
            return Ok(true);
        };
        if code.trim().is_empty() {
            return Ok(false);
        }

        self.sign_in_limits.acquire_code(user)?;
        let Some(code) = codes::verify(&factor, code, self.wall()) else { return Ok(false) };
        let redeem = SecondFactorChange::Redeem { user: user.into(), code };
        self.control.propose(Command::ChangeSecondFactor(redeem)).await?;
        Ok(true)
    }

    /// Commits a change, and waits until `is_applied` holds here, so that the next page shows it.
    async fn change_second_factors(
        &self,
        change: SecondFactorChange,
        is_applied: impl Fn(&ControlLog) -> bool,
    ) -> Result<(), Problem> {
        self.control.propose(Command::ChangeSecondFactor(change)).await?;
        self.wait_for_applied(|log| is_applied(log).then_some(())).await
    }
}

/// Create a key for a second factor
///
/// The key has no effect until `PUT /api/v1/me/second-factor` confirms it.
#[utoipa::path(
    post,
    path = "/api/v1/me/second-factor",
    tag = "access",
    responses((status = 200, description = "A new key.", body = SecondFactorKey)),
    extensions(("x-permission" = json!("me:write"))),
)]
async fn create_second_factor_key(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
) -> Result<Json<SecondFactorKey>, Problem> {
    let session = LocalSession::of(&api, caller, &headers, "a second factor")?;
    let key = codes::new_key();
    Ok(Json(SecondFactorKey { uri: key_uri(&session.user, &key), key }))
}

/// Add your second factor
///
/// Signing in with your password then takes a one-time code too. All your other sessions are
/// revoked.
#[utoipa::path(
    put,
    path = "/api/v1/me/second-factor",
    tag = "access",
    request_body = AddSecondFactorRequest,
    responses((status = 201, description = "The recovery codes, shown only once.",
        body = RecoveryCodes)),
    extensions(("x-permission" = json!("me:write"))),
)]
async fn add_second_factor(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
    Json(Object(request)): Json<Object<AddSecondFactorRequest>>,
) -> Result<(StatusCode, Json<RecoveryCodes>), Problem> {
    let session = LocalSession::of(&api, caller, &headers, "a second factor")?;
    let user = &session.user;
    let has_factor = |log: &ControlLog| log.second_factors().of(user).is_some();
    if api.control.read(has_factor)? {
        return Err(Problem::conflict("you already have a second factor; remove it first"));
    }
    session.check_current_password(&api, request.current_password).await?;

    let key = codes::parse_key(&request.key)
        .ok_or_else(|| Problem::invalid(format!("the key must be one from `POST {PATH}`")))?;
    let last_step =
        codes::matching_step(key, &request.one_time_code, api.wall()).ok_or_else(|| {
            Problem::invalid("the code does not match the key; check the clock of your device")
        })?;

    let recovery_codes = codes::new_recovery_codes();
    let hashes = recovery_codes.iter().map(|code| codes::recovery_hash(code)).collect();
    let factor = Box::new(SecondFactor { key, last_step, recovery_codes: hashes });
    let add = SecondFactorChange::Add { user: user.clone(), factor, keep: Some(session.id) };
    api.change_second_factors(add, has_factor).await?;
    Ok((StatusCode::CREATED, Json(RecoveryCodes { recovery_codes })))
}

/// Remove your second factor
#[utoipa::path(
    delete,
    path = "/api/v1/me/second-factor",
    tag = "access",
    request_body = RemoveSecondFactorRequest,
    responses((status = 204, description = "The second factor was removed.")),
    extensions(("x-permission" = json!("me:write"))),
)]
async fn remove_second_factor(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
    Json(Object(request)): Json<Object<RemoveSecondFactorRequest>>,
) -> Result<StatusCode, Problem> {
    let session = LocalSession::of(&api, caller, &headers, "a second factor")?;
    let user = &session.user;
    let code = request.one_time_code.unwrap_or_default();
    if !session.may_reset(&api)? && !api.redeem_code(user, &code).await? {
        let detail = "the one-time code is missing or incorrect; if you lost your device and your \
                      recovery codes, ask an administrator for a new sign-in link";
        return Err(Problem::forbidden(detail));
    }

    let remove = SecondFactorChange::Remove { user: user.clone() };
    api.change_second_factors(remove, |log| log.second_factors().of(user).is_none()).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Get the rule on second factors
#[utoipa::path(
    get,
    path = "/api/v1/second-factor",
    tag = "access",
    responses((status = 200, description = "The rule.", body = SecondFactorPolicy)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn second_factor_policy(api: SharedState) -> Result<Json<SecondFactorPolicy>, Problem> {
    let required = api.control.read(|log| log.second_factors().is_required())?;
    Ok(Json(SecondFactorPolicy { required }))
}

/// Require a second factor
///
/// The rule also applies to open sessions. It does not affect API keys or single sign-on.
#[utoipa::path(
    put,
    path = "/api/v1/second-factor",
    tag = "access",
    request_body = SecondFactorPolicy,
    responses((status = 204, description = "The rule is in effect.")),
    extensions(("x-permission" = json!("people:write"))),
)]
async fn set_second_factor_policy(
    api: SharedState,
    Json(Object(SecondFactorPolicy { required })): Json<Object<SecondFactorPolicy>>,
) -> Result<StatusCode, Problem> {
    let change = SecondFactorChange::Require(required);
    api.change_second_factors(change, |log| log.second_factors().is_required() == required).await?;
    Ok(StatusCode::NO_CONTENT)
}
