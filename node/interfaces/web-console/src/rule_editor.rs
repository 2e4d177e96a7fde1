//! Handles the rule editor's form. Unlike other forms, it answers a test or an error with the page
//! itself, so that the user's text is kept and never appears in a URL.

use super::actions::{ApiRouter, call_api, error_detail};
use super::forms::{Form, Plan};
use super::rules::{self, Submission, Trial};
use super::widgets::url_encode;
use super::{Console, PageRequest, events, layout, overview};
use admin::rules::revision;
use api::problem::Problem;
use axum::Extension;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse as _, Redirect, Response};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::roles::Resource;
use serde_json::json;
use std::sync::Arc;

pub async fn submit(
    State(api): State<Arc<Console>>,
    Extension(routes): Extension<ApiRouter>,
    Extension(caller): Extension<AuthenticatedCaller>,
    uri: Uri,
    headers: HeaderMap,
    axum::Form(fields): axum::Form<Vec<(String, String)>>,
) -> Response {
    let form = Form(fields);
    let Some(request) = PageRequest::from_uri(&uri, &caller, &headers) else {
        return layout::not_found(&headers);
    };

    let (status, outcome) = if form.get("act") == Some("save") {
        match save(&api, &routes, &caller, &headers, &form).await {
            Ok(token) => {
                let to = format!("{}&done={token}", rules::rule_url(request.param("rule")));
                return Redirect::to(&to).into_response();
            }
            Err((status, detail)) => (status, Err(detail)),
        }
    } else {
        match test(&api, &routes, &headers, &request, &form).await {
            Ok(result) => (StatusCode::OK, Ok(result)),
            Err(problem) => {
                let detail = problem.detail().to_owned();
                (problem.into_response().status(), Err(detail))
            }
        }
    };

    let content =
        rules::rule_page(&api, &request, Some(&Submission { form: &form, outcome })).await;
    let indicators = overview::status_indicators(&api).await;
    let page = layout::page(&api, &request, &caller, &headers, &uri, &indicators, &content);
    (status, page).into_response()
}

/// Saves the rule through the API, and returns the token that confirms and undoes it.
async fn save(
    api: &Console,
    routes: &ApiRouter,
    caller: &AuthenticatedCaller,
    headers: &HeaderMap,
    form: &Form,
) -> Result<String, (StatusCode, String)> {
    let planned = rules::plan(api, form).await;
    let Plan { calls, message, undo } =
        planned.map_err(|reason| (StatusCode::UNPROCESSABLE_ENTITY, reason))?;
    for call in calls {
        let response = call_api(routes, headers, call).await;
        if !response.status().is_success() {
            return Err((response.status(), error_detail(response).await));
        }
    }
    Ok(api.history.record(&caller.name, message, undo))
}

/// Tries the rule on the pasted records, or on the archived events for a backtest.
async fn test(
    api: &Console,
    routes: &ApiRouter,
    headers: &HeaderMap,
    request: &PageRequest,
    form: &Form,
) -> Result<Trial, Problem> {
    let catalog = api.rule_catalog().await?;
    let name = request.param("rule");
    let stored = &catalog.find(name)?.revision;
    // A revision is a hash of a rule's text, so unchanged text is no draft. As in the API, only
    // those who may save a rule can have their own text compiled.
    let draft = form.get("yaml").filter(|yaml| revision(yaml) != *stored);
    let draft = draft.filter(|_| request.can_write(Resource::Playbooks)).map(str::to_owned);

    if let Some(act @ ("backtest" | "raise")) = form.get("act") {
        let path = format!("/api/v1/rules/{}/backtests", url_encode(name));
        let since = form.get("since").filter(|since| !since.is_empty());
        let body = json!({ "yaml": draft, "since": since, "raise": act == "raise" });
        let report = events::post(routes, headers, &path, body).await.map_err(Problem::invalid)?;
        return Ok(Trial::Backtest(report));
    }

    let records = form.get("records").unwrap_or_default().to_owned();
    let result = catalog.test(name.to_owned(), draft, records, api.parsers().await?).await?;
    Ok(Trial::Test(result.into()))
}
