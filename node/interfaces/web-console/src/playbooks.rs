//! The playbooks page: published response playbooks and their versions.

pub mod identity;

use super::widgets::{empty_state, error_panel, freshness, reason_field, url_encode};
use super::{Console, PageContent, PageRequest};
use admin::Rollouts;
use coordination::roles::Resource;
use formatting::{plural, visible};
use maud::{Html, html};
use model_service::rollout::message::PlaybookView;
use response_service::message::{OutlineStep, PlaybookOutline};

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    if let Some((cluster, name)) = api.findings().cluster().zip(request.query.get("name")) {
        return content(name, cluster.playbook_outline(name).await);
    }

    // The status of model rollouts also lists the published playbooks.
    let cached = api.rollouts().await;
    let list = match &cached.value {
        Some(rollouts) => list(request, rollouts, &freshness(&cached, api.now())),
        None => error_panel("playbooks", cached.error.as_deref()),
    };

    let count = cached.value.as_ref().map_or(0, |rollouts| rollouts.latest.playbooks.len() as u64);
    let headline = match count {
        0 => "No playbooks".to_owned(),
        count => plural(count, "playbook", "playbooks"),
    };
    let head = html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                "Response playbooks in CACAO 2.0 format, versioned and stored on all nodes. "
                a href="/responses" { "View runs" }
            }
        } }
    };
    PageContent::single_column("Playbooks", head, vec![list, identity::panel(request)])
}

fn list(request: &PageRequest, rollouts: &Rollouts, fresh: &Html) -> Html {
    let known = &rollouts.latest.playbooks;
    html! {
        section.panel #playbooks aria-labelledby="playbooks-title" {
            header { h2 #playbooks-title { "By name" } (fresh) }

            @if known.is_empty() {
                (empty_state(
                    "act",
                    "",
                    "No published playbooks",
                    &html! { "Publish one: " code { "watchfire playbook publish FILE" } },
                ))
            } @else {
                div.scroll { table.cards {
                    thead { tr {
                        th scope="col" { "Playbook" } th scope="col" { "Active" }
                        th scope="col" { "Versions" } th scope="col" { span.sr { "Actions" } }
                    } }
                    tbody #playbook-rows data-hold {
                        @for (name, playbook) in known {
                            (row(request, name, playbook))
                        }
                    }
                } }
            }
        }
    }
}

fn row(request: &PageRequest, name: &str, playbook: &PlaybookView) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    let others =
        || playbook.versions.keys().rev().filter(|version| playbook.active != Some(**version));

    html! {
        tr id={ "playbook-" (name) } tabindex="-1" data-row {
            th scope="row" { a href={ "/playbooks?name=" (url_encode(name)) } { (visible(name)) } }
            td {
                @match playbook.active {
                    Some(version) => { "version " (version) }
                    None => { span.soft { "none" } }
                }
            }
            td {
                @for (version, hash) in playbook.versions.iter().rev() {
                    span title=(hash) { (version) } " "
                }
            }

            td {
                @if others().next().is_some() {
                    details {
                        summary { "Activate" }
                        form.stack method="post" action="/do/playbook" {
                            input type="hidden" name="back" value="/playbooks";
                            input type="hidden" name="name" value=(name);
                            label.field {
                                span { "Version" }
                                select name="version" {
                                    @for version in others() { option { (version) } }
                                }
                            }
                            (reason_field("tested last week"))
                            div.acts { button.btn.main disabled[!can_write] { "Activate" } }
                        }
                    }
                }
            }
        }
    }
}

/// Renders the page of one playbook.
fn content(name: &str, outline: Result<PlaybookOutline, admin::Error>) -> PageContent {
    let head = html! {
        div.head #head { div {
            p.path { a href="/playbooks" { "Playbooks" } }
            h1 { (visible(name)) }
            @if let Ok(PlaybookOutline { version, description, .. }) = &outline {
                p.lede { "Version " (version) ". " (visible(description)) }
            }
        } }
    };

    let steps = match &outline {
        Err(error) => error_panel("steps", Some(&error.to_string())),
        Ok(PlaybookOutline { steps, .. }) => html! {
            section.panel #steps aria-labelledby="steps-title" {
                header { h2 #steps-title { "Steps" } }
                ol.others { @for index in 0..steps.len() { (step(steps, index)) } }
            }
        },
    };
    PageContent::single_column(&visible(name), head, vec![steps])
}

fn step(steps: &[OutlineStep], index: usize) -> Html {
    let step = &steps[index];
    html! {
        li {
            b { (index + 1) ". " (visible(&step.name)) } " " (visible(&step.description))
            @for action in &step.actions { div.mono { (visible(action)) } }
            @for (condition, next) in &step.next {
                p {
                    @if condition.is_empty() { "then" } @else { (visible(condition)) ":" }
                    " step " (next + 1)
                }
            }
        }
    }
}
