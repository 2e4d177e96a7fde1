//! The forms of the Users page, and the page that shows a new invitation link or API key.

use super::Console;
use super::forms::{ActionPlan, ApiCall, Form};
use super::layout::{bare_response, brand};
use super::widgets::url_encode;
use axum::http::header::{HOST, HeaderMap, ORIGIN};
use axum::response::Response;
use formatting::visible;
use maud::{Html, html};
use serde_json::{Value, json};

/// Returns the name of the selected user, or else the name that was typed.
fn name(form: &Form) -> &str {
    form.get("user").or_else(|| form.get("name").map(str::trim)).unwrap_or_default()
}

/// Translates a form into the API call that the caller then makes, with the message to show on
/// success. The field `act` names the button that was pressed.
pub fn plan(api: &Console, form: &Form) -> ActionPlan {
    let act = form.get("act").unwrap_or_default();
    let name = name(form);
    let role = form.get("role");
    if act == "revoke" {
        let id = form.get("id").filter(|id| !id.is_empty()).ok_or("select a key or invitation")?;
        let path = format!("/api/v1/keys/{}", url_encode(id));
        return ApiCall::new("DELETE", path, Value::Null).confirmed_by(format!("Revoked {id}"));
    }
    if name.is_empty() {
        return Err("a name is required".into());
    }

    let shown = visible(name);
    let regions = form.all("region").collect::<Vec<_>>();
    let path = format!("/api/v1/people/{}", url_encode(name));
    // The API takes the role and the lock together. Read the one that is not being changed now,
    // because a stale page must not revert it.
    let user = api.control.read(|log| log.access().users().get(name).cloned()).ok().flatten();

    match (act, user) {
        // Two forms invite. The one for a new user has a typed `name`, and the one for a new
        // sign-in link has the selected `user`.
        ("invite", Some(_)) if form.get("user").is_none() => Err(format!(
            "the user {shown} already exists; edit that user to create a new sign-in link"
        )),
        ("invite", None) if form.get("user").is_some() => Err(format!("user {shown} not found")),
        ("invite", _) => {
            let body = json!({ "name": name, "role": role, "regions": regions });
            ApiCall::new("POST", "/api/v1/links", body)
                .confirmed_by(format!("Sign-in link for {shown}"))
        }
        ("key", _) => {
            let days = form.get("days").and_then(|days| days.trim().parse::<u16>().ok());
            let days = days.ok_or("enter the number of days until the key expires")?;
            let body = json!({ "name": name, "role": role, "regions": regions, "days": days });
            ApiCall::new("POST", "/api/v1/keys", body).confirmed_by(format!("API key for {shown}"))
        }
        (_, None) => Err(format!("user {shown} not found")),
        ("set", Some(user)) => {
            let body = json!({ "role": role, "locked": user.locked, "regions": regions });
            ApiCall::new("PUT", path, body).confirmed_by(format!("Access of {shown} saved"))
        }
        ("lock" | "unlock", Some(user)) => {
            let body = json!({ "role": user.role, "locked": act == "lock" });
            let spared = if act == "lock" { spared_keys(api, name) } else { String::new() };
            ApiCall::new("PUT", path, body).confirmed_by(format!("User {shown} {act}ed{spared}"))
        }
        ("remove", _) => {
            let message = format!("User {shown} removed{}", spared_keys(api, name));
            ApiCall::new("DELETE", path, Value::Null).confirmed_by(message)
        }
        _ => Err("select an action".into()),
    }
}

/// Returns a sentence that names the keys that outlast a user's access, if there are any.
fn spared_keys(api: &Console, user: &str) -> String {
    let names = api.control.read(|log| {
        let keys = log.access().created_by(user, api.wall()).map(|(_, token)| token);
        let spared = keys.filter(|key| !key.follows_creator());
        spared.map(|key| visible(&key.name)).collect::<Vec<_>>()
    });
    match names {
        Ok(names) if !names.is_empty() => {
            format!(". These keys of theirs can still send logs: {}", names.join(", "))
        }
        _ => String::new(),
    }
}

/// Renders the link or key that the API has `created`. The page is the direct response to the
/// form, so the secret is stored nowhere and is never part of a request or a live update.
pub fn secret_page(api: &Console, headers: &HeaderMap, title: &str, created: &Value) -> Response {
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
    let scheme = if api.is_secure() { "https" } else { "http" };
    // The API has checked `Origin`, which is also right behind a proxy that terminates TLS.
    let origin = header(ORIGIN)
        .map_or_else(|| format!("{scheme}://{}", header(HOST).unwrap_or_default()), str::to_owned);

    let (secret, usage) = match created["link"].as_str() {
        Some(path) => (
            format!("{origin}{path}"),
            html! {
                "Send it privately. Anyone who has it can sign in once as this user."
            },
        ),
        None => (
            created["key"].as_str().unwrap_or_default().to_owned(),
            html! {
                "Send it in the header " code { "Authorization: Bearer KEY" } "."
            },
        ),
    };

    let footer = html! {
        p { (usage) " It expires at " (created["until"].as_str().unwrap_or_default()) "." }
        div.acts { a.btn.main href="/users" { "Back to Users" } }
    };
    bare_response(title, headers, &secret_panel(api, title, &secret, &footer))
}

/// Like [`secret_page`], for the secret with which a new webhook's requests are signed.
pub fn signing_secret_page(
    api: &Console,
    headers: &HeaderMap,
    title: &str,
    secret: &str,
) -> Response {
    let footer = html! {
        p { "Use it to verify the signatures of the webhook's requests." }
        div.acts { a.btn.main href="/notify" { "Back to Notifications" } }
    };
    bare_response(title, headers, &secret_panel(api, title, secret, &footer))
}

fn secret_panel(api: &Console, title: &str, secret: &str, footer: &Html) -> Html {
    html! {
        main.narrow {
            p.brand { (brand(api)) }
            h1 { (title) }
            p { b { "Copy it now: it is shown only once." } }
            code.secret #secret { (secret) }
            (footer)
        }
    }
}
