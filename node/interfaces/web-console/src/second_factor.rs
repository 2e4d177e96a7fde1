//! The pages and forms with which a user adds or removes a second factor.
//!
//! The page that adds one has no navigation, because a user who lacks a required second factor may
//! see nothing else.

use super::Console;
use super::forms::{ActionPlan, ApiCall, Form};
use super::layout::{bare_response, brand};
use api::guard::SECOND_FACTOR_PAGE;
use api::one_time_codes::new_key;
use api::second_factor::{PATH, key_uri};
use axum::Extension;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Redirect, Response};
use coordination::control_log::access::AuthenticatedCaller;
use formatting::plural;
use maud::{Html, html};
use qrcodegen::{QrCode, QrCodeEcc};
use serde_json::{Value, json};
use std::fmt::Write as _;
use std::sync::Arc;

/// The light margin around a QR code, in modules, which scanners need.
const QUIET_ZONE: i32 = 4;

/// Serves the page with a new key.
pub async fn page(
    State(api): State<Arc<Console>>,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
) -> Response {
    if unused_recovery_codes(&api, &caller.name).is_some() {
        return Redirect::to("/me").into_response();
    }
    key_page(&api, &headers, &caller.name, &new_key(), None)
}

/// Returns `None` if the user has no second factor.
fn unused_recovery_codes(api: &Console, user: &str) -> Option<usize> {
    let count = api.control.read(|log| Some(log.second_factors().of(user)?.recovery_codes.len()));
    count.ok().flatten()
}

pub fn key_page(
    api: &Console,
    headers: &HeaderMap,
    user: &str,
    key: &str,
    error: Option<&str>,
) -> Response {
    let is_required = api.control.read(|log| log.second_factors().is_required()).unwrap_or(false);
    let body = html! {
        main.narrow {
            p.brand { (brand(api)) }
            h1 { "Add a second factor" }
            p {
                @if is_required { b { "Your administrator requires one. " } }
                "Scan this code with an authenticator app, or type the key into it."
            }
            (qr_code(&key_uri(user, key)))
            code.secret #secret { (key) }

            form.panel.stack method="post" action="/do/add-second-factor" {
                input type="hidden" name="key" value=(key);
                (code_field("The code that the app shows", true))
                label.field {
                    span { "Your password (leave empty if you just signed in with a link)" }
                    input name="current" type="password" autocomplete="current-password";
                }
                @if let Some(error) = error { p.bad #told role="alert" { (error) } }
                button.btn.main { "Add second factor" }
            }
            form.acts method="post" action="/do/sign-out" {
                @if !is_required { a.btn href="/me" { "Cancel" } }
                button.btn { "Sign out" }
            }
        }
    };
    bare_response("Second factor", headers, &body)
}

/// Renders a QR code in black on white, whatever the theme. It is empty if the text is too long.
fn qr_code(text: &str) -> Html {
    let Ok(code) = QrCode::encode_text(text, QrCodeEcc::Medium) else { return html! {} };
    let mut path = String::new();
    for y in 0..code.size() {
        for x in (0..code.size()).filter(|x| code.get_module(*x, y)) {
            _ = write!(path, "M{},{}h1v1h-1z", x + QUIET_ZONE, y + QUIET_ZONE);
        }
    }

    let size = code.size() + 2 * QUIET_ZONE;
    html! {
        svg #qr viewBox={ "0 0 " (size) " " (size) } width="220" height="220" role="img"
            aria-label="QR code of the key" shape-rendering="crispEdges"
        {
            rect width=(size) height=(size) fill="#fff" {}
            path d=(path) fill="#000" {}
        }
    }
}

pub fn code_field(label: &str, is_required: bool) -> Html {
    html! {
        label.field {
            span { (label) }
            input name="one_time_code" autocomplete="one-time-code" spellcheck="false"
                required[is_required];
        }
    }
}

pub fn recovery_page(api: &Console, headers: &HeaderMap, codes: &Value) -> Response {
    let codes: Vec<&str> =
        codes.as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let body = html! {
        main.narrow {
            p.brand { (brand(api)) }
            h1 { "Save your recovery codes" }
            p {
                b { "They are shown only once. " }
                "If you lose your device, each works once in place of a code from the app."
            }
            code.secret #secret { (codes.join("\n")) }
            div.acts { a.btn.main href="/" { "Continue" } }
        }
    };
    bare_response("Recovery codes", headers, &body)
}

/// Renders the panel of the account page.
pub fn panel(api: &Console, user: &str) -> Html {
    html! {
        section.panel #second-factor aria-labelledby="second-factor-title" {
            header { h2 #second-factor-title { "Second factor" } }
            @if let Some(unused) = unused_recovery_codes(api, user) {
                form.body.stack method="post" action="/do/remove-second-factor" {
                    input type="hidden" name="back" value="/me";
                    p.soft {
                        "Your password works only with a one-time code. You have "
                        (plural(unused as u64, "recovery code", "recovery codes"))
                        " left. For a new device or new codes, remove it and add it again."
                    }
                    (code_field("Code (leave empty if you just signed in with a link)", false))
                    div.acts { button.btn.stop { "Remove second factor" } }
                }
            } @else {
                div.body.stack {
                    p.soft { "With an authenticator app, your password alone is not enough." }
                    div.acts { a.btn href=(SECOND_FACTOR_PAGE) { "Add a second factor" } }
                }
            }
        }
    }
}

pub fn plan_removal(form: &Form) -> ActionPlan {
    ApiCall::new("DELETE", PATH, json!({ "one_time_code": form.get("one_time_code") }))
        .confirmed_by("Second factor removed")
}

/// Renders the panel of the Users page, in which an administrator sets the rule.
pub fn policy_panel(is_required: bool) -> Html {
    let (state, button) = if is_required {
        ("Users with a password must have a second factor.", "Make optional")
    } else {
        ("A password alone suffices, unless its user has added a second factor.", "Require")
    };
    html! {
        section.panel #second-factor aria-labelledby="second-factor-title" {
            header { h2 #second-factor-title { "Second factor" } }
            form.body.stack method="post" action="/do/require-second-factor" data-whole {
                input type="hidden" name="back" value="/users";
                p.soft { (state) }
                div.acts { button.btn name="required" value=(!is_required) { (button) } }
            }
        }
    }
}

pub fn plan_policy(form: &Form) -> ActionPlan {
    let required: bool =
        form.get("required").and_then(|text| text.parse().ok()).ok_or("select an action")?;
    let rule = if required { "required" } else { "optional" };
    ApiCall::new("PUT", "/api/v1/second-factor", json!({ "required": required }))
        .confirmed_by(format!("A second factor is {rule}"))
}
