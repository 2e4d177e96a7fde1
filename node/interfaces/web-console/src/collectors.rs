//! The Collectors page: the cloud services from which the cluster fetches logs.

use super::forms::{ActionPlan, ApiCall, Form, Plan};
use super::widgets::{empty_state, error_panel, icon, not_allowed, url_encode, with_code_spans};
use super::{Console, PageContent, PageRequest};
use admin::Gathered;
use collectors::message::CollectorView;
use collectors::services::{KINDS, Kind, Setting};
use coordination::roles::Resource;
use formatting::{plural, visible};
use maud::{Html, html};
use serde_json::{Value, json};

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let found = match api.findings().cluster() {
        Some(cluster) => cluster.collectors().await,
        None => Ok(Gathered::default()),
    };
    let all = found.as_ref().map_or(&[][..], |gathered| &gathered.found);
    let failing = all.iter().filter(|view| !view.warnings.is_empty()).count() as u64;
    let headline = match (all.len() as u64, failing) {
        (0, _) => "No collectors".to_owned(),
        (count, 0) => plural(count, "collector", "collectors"),
        (_, failing) => plural(failing, "collector needs attention", "collectors need attention"),
    };

    let head = html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                "A collector fetches the logs of a cloud service, and catches up after an outage."
            }
        } }
    };
    let list = match &found {
        Ok(_) => list(request, all),
        Err(error) => error_panel("collectors", Some(&error.to_string())),
    };
    let selected = Kind::find(request.param("add"));
    PageContent::single_column("Collectors", head, vec![list, add_panel(request, selected, all)])
}

fn list(request: &PageRequest, all: &[CollectorView]) -> Html {
    html! {
        section.panel #collectors aria-label="Collectors" {
            @if all.is_empty() {
                (empty_state("net", "", "No collectors", &html! { "Choose a service below." }))
            } @else {
                div.scroll { table.cards.labelled {
                    thead { tr {
                        th scope="col" { "Collector" } th scope="col" { "Behind by" }
                        th scope="col" { "Status" } th scope="col" { span.sr { "Actions" } }
                    } }
                    tbody #collector-rows data-hold { @for view in all { (row(request, view)) } }
                } }
            }
        }
    }
}

fn row(request: &PageRequest, view: &CollectorView) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    let title = Kind::find(&view.kind).map_or("", |kind| kind.title);
    html! {
        tr id={ "collector-" (view.name) } tabindex="-1" data-row {
            th scope="row" {
                b { (view.name) } " " span.soft { (title) ", " (visible(&view.account)) }
            }
            td data-label="Behind by" { (view.lag()) }
            td data-label="Status" {
                @for warning in &view.warnings { p { (icon("bad", "bad")) " " (visible(warning)) } }
                @if view.warnings.is_empty() && view.node.is_some() {
                    (icon("ok", "ok")) span.sr { "healthy" }
                }
            }
            td { form.acts method="post" action="/do/collector" {
                input type="hidden" name="back" value="/collectors";
                input type="hidden" name="name" value=(view.name);
                button.btn.small name="act" value="test" disabled[!can_write] { "Test" }
                button.btn.small name="act" value="remove" disabled[!can_write] { "Remove" }
            } }
        }
    }
}

fn add_panel(request: &PageRequest, selected: Option<&Kind>, all: &[CollectorView]) -> Html {
    html! {
        section.panel #add aria-labelledby="add-title" {
            header {
                h2 #add-title { "Connect " (selected.map_or("a service", |kind| kind.title)) }
            }
            div.body.stack {
                div.acts {
                    @for kind in KINDS {
                        a.btn href={ "/collectors?add=" (kind.name) } { (kind.title) }
                    }
                }
                @if let Some(kind) = selected { (add_form(request, kind, all)) }
            }
        }
    }
}

fn add_form(request: &PageRequest, kind: &Kind, all: &[CollectorView]) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    let has_kind = all.iter().any(|view| view.kind == kind.name);
    let (required, optional): (Vec<_>, Vec<_>) = kind
        .settings
        .iter()
        .partition(|setting| setting.is_required || !setting.name.ends_with("url"));

    html! {
        form.stack method="post" action="/do/collector" {
            input type="hidden" name="back" value="/collectors";
            input type="hidden" name="kind" value=(kind.name);
            p { (with_code_spans(kind.preparation)) }
            @for setting in required { (field(setting)) }
            label.field {
                span { "Name" @if has_kind { " (an existing one replaces that collector)" } }
                input name="name" required pattern="[a-z0-9_\\-]{1,64}" autocomplete="off"
                    value=[(!has_kind).then_some(kind.name)];
            }

            details {
                summary { "More options" }
                div.stack {
                    @for setting in optional { (field(setting)) }
                    label.field {
                        span { "Logs, separated by commas" }
                        input name="logs" placeholder=(kind.logs.join(", ")) autocomplete="off";
                    }
                    label.field { span { "Site" } input name="site" autocomplete="off"; }
                    label {
                        input type="checkbox" name="internal" value="true";
                        " Allow private network addresses"
                    }
                }
            }
            div.acts {
                button.btn.main name="act" value="add" disabled[!can_write] { "Connect and test" }
            }
            @if !can_write { p.soft { (not_allowed(request)) } }
        }
    }
}

fn field(setting: &Setting) -> Html {
    html! {
        label.field {
            span { (setting.label) }
            input name=(setting.name) type=(if setting.is_secret { "password" } else { "text" })
                required[setting.is_required] autocomplete="off";
        }
    }
}

/// Plans adding, testing or removing a collector.
pub fn plan(form: &Form) -> ActionPlan {
    let filled = |name| form.get(name).map(str::trim).filter(|text| !text.is_empty());
    let name = filled("name").ok_or("a name is required")?;
    let path = format!("/api/v1/collectors/{}", url_encode(name));
    let test = ApiCall::new("POST", format!("{path}/test"), Value::Null);
    let message = format!("Collector {name} can read all of its logs");

    match form.get("act") {
        Some("test") => test.confirmed_by(message),
        Some("remove") => ApiCall::new("DELETE", path, Value::Null)
            .confirmed_by(format!("Collector {name} removed")),
        _ => {
            let kind = filled("kind").and_then(Kind::find).ok_or("select a service")?;
            let mut service = json!({ "kind": kind.name });
            for setting in kind.settings {
                if let Some(value) = filled(setting.name) {
                    service[setting.name] = value.into();
                }
            }

            let logs = filled("logs").into_iter().flat_map(|logs| logs.split(',')).map(str::trim);
            let body = json!({
                "service": service,
                "logs": logs.collect::<Vec<_>>(),
                "site": filled("site"),
                "internal": form.get("internal").is_some(),
            });
            Ok(Plan {
                calls: vec![ApiCall::new("PUT", path, body), test],
                message,
                undo: Vec::new(),
            })
        }
    }
}
