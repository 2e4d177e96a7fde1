//! The playbooks page: published response playbooks and their versions.

use super::cluster::reason;
use super::look::{empty, failed, fresh};
use super::{Ask, Part, Sheet};
use crate::Console;
use admin::Rollouts;
use maud::{Markup, html};
use models::rollout::message::PlaybookView;
use regions::roles::Resource;
use std::time::Duration;
use text::{plural, visible};

type Heard = super::sources::Heard<Rollouts>;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let (heard, now) = (api.rollouts().await, api.now());
    let list = match &heard.value {
        Some(all) => list(ask, all, &heard, now),
        None => html! { section.panel #playbooks { (failed(heard.error.as_deref())) } }.into(),
    };
    let count = heard.value.as_ref().map_or(0, |all| all.known.playbooks.len() as u64);
    let headline = match count {
        0 => "No playbooks".to_owned(),
        count => plural(count, "playbook", "playbooks"),
    };
    let head = html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede { "Documents of CACAO 2.0 that say how to respond. All nodes store them with \
                their versions. " a href="/responses" { "What was run" } }
        } }
    };
    Sheet {
        title: "Playbooks".into(),
        class: "whole",
        head: head.into(),
        left: vec![list],
        right: Vec::new(),
    }
}

fn list(ask: &Ask, all: &Rollouts, heard: &Heard, now: Duration) -> Part {
    let known = &all.known.playbooks;
    html! {
        section.panel #playbooks aria-labelledby="playbooks-title" {
            header { h2 #playbooks-title { "By name" } (fresh(heard, now)) }
            @if known.is_empty() { (empty("act", "", "None is published", &html! {
                "Publish one: " code { "watchfire playbook publish FILE" } })) }
            @else { div.scroll { table.cards {
                thead { tr { th scope="col" { "Playbook" } th scope="col" { "Active" }
                    th scope="col" { "Versions" } th {} } }
                tbody #playbook-rows data-hold { @for (name, playbook) in known {
                    (row(ask, name, playbook))
                } }
            } } }
        }
    }
    .into()
}

fn row(ask: &Ask, name: &str, playbook: &PlaybookView) -> Markup {
    let may = ask.may(Resource::Playbooks);
    let others = || playbook.versions.keys().rev().filter(|one| playbook.active != Some(**one));
    html! {
        tr id={ "playbook-" (name) } tabindex="-1" data-row {
            th scope="row" { (visible(name)) }
            td { @match playbook.active {
                Some(version) => { "version " (version) }
                None => { span.soft { "none" } }
            } }
            td { @for (version, hash) in playbook.versions.iter().rev() {
                span title=(hash) { (version) } " "
            } }
            td { @if others().next().is_some() { details { summary { "Activate" }
                form.stack method="post" action="/do/playbook" {
                    input type="hidden" name="back" value="/playbooks";
                    input type="hidden" name="name" value=(name);
                    label.field { span { "Version" } select name="version" {
                        @for version in others() { option { (version) } } } }
                    (reason("tried last week"))
                    div.acts { button.btn.main disabled[!may] { "Activate" } }
                }
            } } }
        }
    }
}
