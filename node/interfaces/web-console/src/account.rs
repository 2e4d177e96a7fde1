//! The account page: the user's role, password, second factor and session.

use super::widgets::roles::write_access;
use super::{Console, PageContent, PageRequest, second_factor};
use api::is_oidc_user;
use maud::{Html, html};

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let name = request.user.clone().unwrap_or_default();
    let permissions = match write_access(request.role) {
        None => "You have read-only access.".to_owned(),
        Some(all) => format!("You can view everything, and manage: {all}."),
    };

    let head = html! {
        div.head #head {
            div { h1 { (name) } p.lede { "Role " b { (request.role) } ". " (permissions) } }
        }
    };

    // OIDC users have no local password.
    let left = if is_oidc_user(&name) {
        Vec::new()
    } else {
        vec![password_panel(&name), second_factor::panel(api, &name)]
    };
    PageContent {
        title: "Account".into(),
        class: "incident",
        head,
        left,
        right: vec![session_panel()],
    }
}

fn password_panel(name: &str) -> Html {
    html! {
        section.panel #password aria-labelledby="password-title" {
            header { h2 #password-title { "Password" } }

            form.body.stack method="post" action="/do/password" {
                p.soft {
                    "Use a password to sign in again or from other devices. Setting it signs out \
                     all your other sessions."
                }
                // `back` is the page to return to. The hidden name is only for password managers.
                input type="hidden" name="back" value="/me";
                input type="text" name="name" value=(name) autocomplete="username" hidden;
                label.field {
                    span {
                        "Current password (leave empty if you have none or just signed in with a \
                         link)"
                    }
                    input name="current" type="password" maxlength="128"
                        autocomplete="current-password";
                }
                label.field {
                    span { "New password (at least 12 characters)" }
                    input name="password" type="password" minlength="12" maxlength="128" required
                        autocomplete="new-password";
                }
                label.field {
                    span { "Confirm new password" }
                    input name="again" type="password" minlength="12" maxlength="128" required
                        autocomplete="new-password";
                }
                div.acts { button.btn.main { "Set password" } }
            }
        }
    }
}

fn session_panel() -> Html {
    html! {
        section.panel #session aria-labelledby="session-title" {
            header { h2 #session-title { "Session" } }
            div.body.stack {
                // `data-whole` makes the console's script leave this form to a full page load.
                form method="post" action="/do/sign-out" data-whole {
                    button.btn { "Sign out" }
                }
                p.soft {
                    "For automation, use " a href="/api/docs" { "the API" }
                    " with a key from " a href="/users" { "Users" } "."
                }
            }
        }
    }
}
