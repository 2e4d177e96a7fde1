//! The search with which a user's list of incidents starts.

use crate::forms::{ActionPlan, ApiCall, Form, Plan};
use crate::{Console, PageRequest};
use coordination::control_log::access::AuthenticatedCaller;
use maud::{Html, html};
use serde_json::json;

/// Returns the user's default filter. A node that is shutting down has none, and shows everything.
pub(super) fn load(api: &Console, request: &PageRequest) -> Option<String> {
    api.default_filter(request.user.as_ref()?).ok().flatten()
}

/// Applies the filter to a request without parameters. Links from other pages have some, so they
/// lead to as many incidents as they announce.
pub(super) fn apply(request: &PageRequest, filter: Option<&str>) -> PageRequest {
    let mut request = request.clone();
    if let Some(filter) = filter.filter(|_| request.query.is_empty()) {
        request.query.insert("q".into(), filter.into());
    }
    request
}

/// Offers to save the current search, or says that it is the default filter.
pub(super) fn controls(request: &PageRequest, filter: Option<&str>) -> Html {
    let current = request.param("q").trim();
    html! {
        @if !current.is_empty() {
            form.acts #default-filter method="post" action="/do/default-filter" {
                input type="hidden" name="back" value="/incidents";
                @if filter == Some(current) {
                    span.soft { "This is your default filter." }
                    a.btn.small.quiet href="/incidents?q=" { "Show all incidents" }
                    button.btn.small.quiet name="q" value="" { "Remove default" }
                } @else {
                    button.btn.small.quiet name="q" value=(current) { "Save as my default filter" }
                }
            }
        }
    }
}

/// Translates the form into the API call that sets the filter, and the one that restores it.
pub fn plan(api: &Console, caller: &AuthenticatedCaller, form: &Form) -> ActionPlan {
    let set = |filter: Option<&str>| {
        vec![ApiCall::new("PUT", "/api/v1/me/preferences", json!({ "default_filter": filter }))]
    };
    let previous = api.default_filter(&caller.name).map_err(|_| "the node is shutting down")?;
    let filter = form.get("q").filter(|text| !text.trim().is_empty());

    let message = if filter.is_some() { "Default filter saved" } else { "Default filter removed" };
    Ok(Plan { calls: set(filter), message: message.into(), undo: set(previous.as_deref()) })
}
