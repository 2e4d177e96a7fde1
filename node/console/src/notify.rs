//! The notifications page: channels, their status and recent deliveries.

use super::look::{empty, failed, icon};
use super::{Ask, Part, Sheet};
use crate::Console;
use admin::Error;
use maud::{Markup, html};
use notify::message::{Noted, Outcome, View};
use pipeline::findings::view::level;
use regions::roles::Resource;
use std::collections::BTreeMap;
use text::{plural, visible};
use threat::Severity;

const SHOWN: usize = 50;

/// The channel types that need only a URL or a key. Others are added with the CLI.
const KINDS: [(&str, &str); 3] =
    [("slack", "Slack"), ("teams", "Microsoft Teams"), ("pagerduty", "PagerDuty")];

type Missing = BTreeMap<String, String>;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let (targets, messages) = match api.findings().cluster() {
        Some(cluster) => tokio::join!(cluster.targets(), cluster.messages()),
        None => (Ok((Vec::new(), Missing::new())), Ok((Vec::new(), Missing::new()))),
    };
    let count = targets.as_ref().map_or(0, |(all, _)| all.len() as u64);
    let troubled = targets.iter().flat_map(|(all, _)| all).filter(|one| problem(one).is_some());
    let headline = match (count, troubled.count() as u64) {
        (0, _) => "Nobody is told".to_owned(),
        (count, 0) => format!("{} told", plural(count, "target is", "targets are")),
        (_, bad) => format!("{} not take messages", plural(bad, "target does", "targets do")),
    };
    let head = html! {
        div.head #head { div {
            p.path { a href="/threats" { "Threats" } " / Notify" }
            h1 { (headline) }
            p.lede { "One attack is one message to people. Programs get each change of each \
                finding. Who is away gets what was missed." }
        } }
    };
    Sheet {
        title: "Notify".into(),
        class: "incident",
        head: head.into(),
        left: vec![list(ask, targets), log(messages)],
        right: vec![add(ask)],
    }
}

/// Returns the error that currently prevents delivery to a channel.
fn problem(target: &View) -> Option<&str> {
    target.status.as_ref()?.problem.as_deref()
}

fn list(ask: &Ask, targets: Result<(Vec<View>, Missing), Error>) -> Part {
    let all = match targets {
        Ok((all, _)) => all,
        Err(error) => {
            return html! { section.panel #targets { (failed(Some(&error.to_string()))) } }.into();
        }
    };
    html! {
        section.panel #targets aria-label="Targets" {
            @if all.is_empty() { (empty("user", "", "No target yet", &html! {
                "Add one here, or by " code { "watchfire notify add --help" } })) }
            @else { div.scroll { table.cards {
                thead { tr { th scope="col" { "Target" } th scope="col" { "Told of" }
                    th scope="col" { "Now" } th scope="col" { "Last taken" } th {} } }
                tbody #target-rows data-hold { @for one in &all { (row(ask, one)) } }
            } } }
        }
    }
    .into()
}

fn row(ask: &Ask, one: &View) -> Markup {
    let may = ask.may(Resource::Playbooks);
    let status = one.status.clone().unwrap_or_default();
    let least = one.filter.severity.map_or_else(|| "all".into(), level);
    html! {
        tr id={ "target-" (one.name) } tabindex="-1" data-row {
            th scope="row" { b { (one.name) } " "
                span.soft { (one.kind) ", " (visible(&one.place)) } }
            td { (least)
                @if one.filter.severity.is_some_and(|s| s < Severity::Critical) { " and up" } }
            td { @match &status.problem {
                Some(why) => { (icon("bad", "bad")) " " (visible(why)) }
                None if status.waiting > 0 => { (status.waiting) " wait" }
                None => { (icon("ok", "ok")) span.sr { "well" } }
            } }
            td { (status.last.unwrap_or_else(|| "–".into())) }
            td { form.acts method="post" action="/do/notify" {
                input type="hidden" name="back" value="/notify";
                input type="hidden" name="name" value=(one.name);
                button.btn.small name="act" value="test" disabled[!may] { "Test" }
                button.btn.small name="act" value="remove" disabled[!may] { "Remove" }
            } }
        }
    }
}

fn log(messages: Result<(Vec<Noted>, Missing), Error>) -> Part {
    let all = messages.map(|(all, _)| all).unwrap_or_default();
    html! {
        section.panel #sent aria-labelledby="sent-title" {
            header { h2 #sent-title { "Messages" } span.more { "the latest first" } }
            @if all.is_empty() { p.none { "None was sent yet." } }
            @else { div.scroll { table { tbody #sent-rows data-hold {
                @for one in all.iter().rev().take(SHOWN) {
                    tr id={ "m-" (one.target) (one.id) (one.at) } {
                    td.num { (one.at) } td { (one.target) } td { (visible(&one.what)) }
                    td { @match one.outcome {
                        Outcome::Sent => "sent",
                        Outcome::Refused => b.bad { "refused" },
                        Outcome::Failed => b.warn { "tried again" },
                    } @if let Some(why) = &one.why { " " span.soft { (visible(why)) } } }
                    }
                }
            } } } }
        }
    }
    .into()
}

fn add(ask: &Ask) -> Part {
    let may = ask.may(Resource::Playbooks);
    html! {
        section.panel #add aria-labelledby="add-title" {
            header { h2 #add-title { "Tell people" } }
            form.body.stack method="post" action="/do/notify" {
                input type="hidden" name="back" value="/notify";
                div.seg role="radiogroup" aria-label="Kind" { @for (kind, name) in KINDS {
                    label { input type="radio" name="kind" value=(kind) required; (name) }
                } }
                label.field { span { "Name, such as soc" }
                    input name="name" required pattern="[a-z0-9_\\-]{1,64}" autocomplete="off"; }
                label.field { span { "Address of the webhook, or key of the PagerDuty service" }
                    input name="secret" type="password" required autocomplete="off"; }
                label.field { span { "From which severity on" } select name="severity" {
                    @for one in [Severity::Medium, Severity::High, Severity::Critical] {
                        option value=(level(one)) { (one.name()) } }
                } }
                label { input type="checkbox" name="internal" value="true";
                    " It is in our own network" }
                p.soft { "Mail, Jira, signed webhooks and a SIEM: "
                    code { "watchfire notify add --help" } }
                div.acts { button.btn.main name="act" value="add" disabled[!may] { "Add" } }
                @if !may { p.soft { "Your role " (ask.role)
                    " may look; a detection engineer may change this." } }
            }
        }
    }
    .into()
}
