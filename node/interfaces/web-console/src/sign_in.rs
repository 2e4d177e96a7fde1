//! The sign-in page.

use super::layout::{bare_response, brand};
use super::second_factor::code_field;
use super::widgets::url_encode;
use crate::Console;
use axum::extract::State;
use axum::http::Uri;
use axum::http::header::HeaderMap;
use axum::response::Response;
use coordination::control_log::tenants::check_tenant_name;
use maud::html;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Returns `to` if it is a path on this origin and `/` otherwise, which prevents open redirects.
/// Browsers read `//host` and `/\host` as another origin, and remove tabs and line breaks first.
pub fn safe_redirect(to: Option<&str>) -> &str {
    to.filter(|to| {
        to.starts_with('/') && !to.starts_with("//") && !to.contains(['\\', '\t', '\r', '\n'])
    })
    .unwrap_or("/")
}

/// Serves the sign-in page, which is also the OIDC redirect URI.
pub async fn page(State(api): State<Arc<Console>>, uri: Uri, headers: HeaderMap) -> Response {
    let query = axum::extract::Query::<BTreeMap<String, String>>::try_from_uri(&uri);
    let query = query.map(|query| query.0).unwrap_or_default();
    let to = safe_redirect(query.get("to").map(String::as_str));
    if let (Some(code), Some(state)) = (query.get("code"), query.get("state")) {
        return oidc_callback(&api, to, code, state, &headers);
    }

    // An attacker can craft this URL, so show `error` only if it looks like an OAuth error code.
    let is_error_code = |error: &&String| error.chars().all(|c| c.is_ascii_lowercase() || c == '_');
    let error = query.get("error").map(|error| {
        let error = Some(error).filter(is_error_code).map_or("unknown error", String::as_str);
        format!("Single sign-on failed: {error}")
    });
    form(&api, to, error.as_deref(), &headers)
}

/// Returns a page whose script posts the OIDC code. The issuer's redirect cannot sign in by itself,
/// because the `SameSite` login cookie is only sent with a request from one of our own pages.
fn oidc_callback(
    api: &Console,
    to: &str,
    code: &str,
    state: &str,
    headers: &HeaderMap,
) -> Response {
    // All tenants share this page, so the state names the one at which the sign-in began, as in
    // `HASH.TENANT`.
    let tenant = state
        .split_once('.')
        .map(|(_, tenant)| tenant)
        .filter(|tenant| check_tenant_name(tenant).is_ok());

    let body = html! {
        main.narrow {
            h1.brand { (brand(api)) }
            form #shown method="post" action={ (api::tenant_path(tenant)) "/do/sign-in" } {
                input type="hidden" name="to" value=(to);
                input type="hidden" name="code" value=(code);
                input type="hidden" name="state" value=(state);
                button.btn.main { "Continue" }
            }
        }
        script src="/sign-in.js" data-to=(to) {}
    };
    bare_response("Sign in", headers, &body)
}

pub fn form(api: &Console, to: &str, error: Option<&str>, headers: &HeaderMap) -> Response {
    let body = html! {
        main.narrow {
            h1.brand { (brand(api)) }

            form.panel.stack method="post" action="/do/sign-in" {
                input type="hidden" name="to" value=(to);
                label.field {
                    span { "User name" }
                    input name="name" autocomplete="username" required autofocus;
                }
                label.field {
                    span { "Password" }
                    input name="password" type="password" autocomplete="current-password" required;
                }
                (code_field("One-time code, if you have a second factor", false))
                @if let Some(error) = error { p.bad #told role="alert" { (error) } }
                button.btn.main { "Sign in" }
                @if api.oidc_client().is_ok() {
                    a.btn #openid href="/api/v1/openid" { "Sign in with SSO" }
                }
            }

            // The script fills in and submits this form if the URL has a link's secret after `#`.
            form #link method="post" action="/do/sign-in" hidden {
                input type="hidden" name="to" value=(to);
                input type="hidden" name="link";
            }
            noscript { p.note {
                "Sign-in links require JavaScript, because browsers do not send the part after # \
                 to the server."
            } }
            @if let Some(tenant) = &api.tenant {
                // The provider's staff have their accounts in the default tenant.
                @let back = url_encode(&(api::tenant_path(Some(tenant)) + to));
                p.note { a href={ "/t/default/sign-in?to=" (back) } { "Sign in as the provider" } }
            }
            p.note {
                "No password yet? Ask an administrator for an invitation: "
                code { "watchfire access invite NAME" }
            }
        }

        script src="/sign-in.js" data-to=(to) {}
    };
    bare_response("Sign in", headers, &body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn external_redirects_are_rejected() {
        let to = |to: &str| safe_redirect(Some(to)).to_owned();
        assert_eq!(to("/threats?view=open"), "/threats?view=open");
        assert_eq!(to("/\t/evil.example"), "/");
        for other in ["https://evil.example", "//evil.example", "/\\evil.example", "/a\r\nb"] {
            assert_eq!(to(other), "/", "{other}");
        }
    }
}
