//! The form that connects an identity service, so that incidents offer to disable its accounts.

use crate::PageRequest;
use crate::forms::{ActionPlan, ApiCall, Form};
use crate::widgets::{not_allowed, with_code_spans};
use coordination::roles::Resource;
use maud::{Html, html};
use serde_json::json;

/// A service, with the name and label of each of its settings.
struct ServiceForm {
    kind: &'static str,
    title: &'static str,
    preparation: &'static str,
    required: &'static [(&'static str, &'static str)],
    secret: (&'static str, &'static str),
    optional: &'static [(&'static str, &'static str)],
}

const SERVICES: [ServiceForm; 2] = [
    ServiceForm {
        kind: "entra",
        title: "Microsoft 365 and Entra ID",
        preparation: "Register an application with the application permissions `User.Read.All`, \
            `User.EnableDisableAccount.All` and `User.RevokeSessions.All` of Microsoft Graph. To \
            disable administrators too, give it the role Privileged Authentication Administrator.",
        required: &[("tenant", "Directory (tenant) ID"), ("client_id", "Application (client) ID")],
        secret: ("client_secret", "Value of the client secret"),
        optional: &[
            ("url", "Address of Microsoft Graph (only in a national cloud)"),
            ("login_url", "Address of Entra ID (only in a national cloud)"),
        ],
    },
    ServiceForm {
        kind: "okta",
        title: "Okta",
        preparation: "Create an API token as a dedicated administrator who may suspend users and \
            clear their sessions.",
        required: &[("url", "Address of the organization, such as https://example.okta.com")],
        secret: ("token", "API token"),
        optional: &[],
    },
];

pub fn panel(request: &PageRequest) -> Html {
    html! {
        section.panel #identity aria-labelledby="identity-title" {
            header { h2 #identity-title { "Allow disabling accounts" } }
            div.body.stack {
                p {
                    "Once a service is connected, an incident offers to disable its compromised \
                     accounts. Nothing runs until someone selects that."
                }
                @for service in &SERVICES {
                    details { summary { (service.title) } (form(request, service)) }
                }
            }
        }
    }
}

fn form(request: &PageRequest, service: &ServiceForm) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    let field = |(name, label): (&str, &str), kind: &str, is_required: bool| {
        html! {
            label.field {
                span { (label) }
                input name=(name) type=(kind) required[is_required] autocomplete="off";
            }
        }
    };
    let protected = ("protected", "Emergency accounts that must stay enabled, separated by commas");

    html! {
        form.stack method="post" action="/do/identity" {
            input type="hidden" name="back" value="/playbooks";
            input type="hidden" name="type" value=(service.kind);
            p { (with_code_spans(service.preparation)) }
            @for setting in service.required { (field(*setting, "text", true)) }
            (field(service.secret, "password", true))
            (field(protected, "text", false))
            @for setting in service.optional { (field(*setting, "text", false)) }
            div.acts { button.btn.main disabled[!can_write] { "Connect and test" } }
            @if !can_write { p.soft { (not_allowed(request)) } }
        }
    }
}

pub fn plan(form: &Form) -> ActionPlan {
    let filled = |name| form.get(name).map(str::trim).filter(|text| !text.is_empty());
    let selected = SERVICES.iter().find(|service| filled("type") == Some(service.kind));
    let selected = selected.ok_or("select a service")?;

    let mut service = json!({ "type": selected.kind });
    for (name, _) in selected.required.iter().chain([&selected.secret]).chain(selected.optional) {
        if let Some(value) = filled(name) {
            service[name] = value.into();
        }
    }
    let protected = filled("protected").into_iter().flat_map(|list| list.split(',')).map(str::trim);
    let protected: Vec<&str> = protected.filter(|account| !account.is_empty()).collect();

    let body = json!({ "service": service, "protected": protected });
    ApiCall::new("PUT", "/api/v1/identity-service", body)
        .confirmed_by(format!("Accounts of {} can now be disabled", selected.title))
}
