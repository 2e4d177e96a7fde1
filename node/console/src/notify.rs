//! The notifications page: channels, their status and recent deliveries.

use super::widgets::{empty_state, error_panel, icon};
use super::{Console, PageContent, PageRequest};
use admin::Error;
use coordination::roles::Resource;
use domain::Severity;
use maud::{Markup, html};
use notify::message::{ChannelView, DeliveryLogEntry, DeliveryOutcome};
use pipeline::findings::view::severity_name;
use std::collections::BTreeMap;
use text::{plural, visible};

const MAX_DELIVERIES: usize = 50;

/// The channel types that need only a URL or a key. Others are added with the CLI.
const KINDS: [(&str, &str); 3] =
    [("slack", "Slack"), ("teams", "Microsoft Teams"), ("pagerduty", "PagerDuty")];

type UnreachableNodes = BTreeMap<String, String>;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let (channels, messages) = match api.findings().cluster() {
        Some(cluster) => tokio::join!(cluster.channels(), cluster.deliveries()),
        None => (Ok(Default::default()), Ok(Default::default())),
    };
    let count = channels.as_ref().map_or(0, |(all, _)| all.len() as u64);
    let failing =
        channels.iter().flat_map(|(all, _)| all).filter(|one| delivery_error(one).is_some());
    let headline = match (count, failing.count() as u64) {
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
    PageContent {
        title: "Notify".into(),
        class: "incident",
        head,
        left: vec![list(request, channels), delivery_log(messages)],
        right: vec![add_form(request)],
    }
}

/// Returns the error that currently prevents delivery to a channel.
fn delivery_error(channel: &ChannelView) -> Option<&str> {
    channel.status.as_ref()?.problem.as_deref()
}

fn list(
    request: &PageRequest,
    channels: Result<(Vec<ChannelView>, UnreachableNodes), Error>,
) -> Markup {
    let all = match channels {
        Ok((all, _)) => all,
        Err(error) => return error_panel("targets", Some(&error.to_string())),
    };
    html! {
        section.panel #targets aria-label="Targets" {
            @if all.is_empty() { (empty_state("user", "", "No target yet", &html! {
                "Add one here, or by " code { "watchfire notify add --help" } })) }
            @else { div.scroll { table.cards {
                thead { tr { th scope="col" { "Target" } th scope="col" { "Told of" }
                    th scope="col" { "Now" } th scope="col" { "Last taken" } th {} } }
                tbody #target-rows data-hold { @for one in &all { (row(request, one)) } }
            } } }
        }
    }
}

fn row(request: &PageRequest, one: &ChannelView) -> Markup {
    let can_write = request.can_write(Resource::Playbooks);
    let status = one.status.clone().unwrap_or_default();
    let min_severity = one.filter.severity.map_or_else(|| "all".into(), severity_name);
    html! {
        tr id={ "target-" (one.name) } tabindex="-1" data-row {
            th scope="row" { b { (one.name) } " "
                span.soft { (one.kind) ", " (visible(&one.destination)) } }
            td { (min_severity)
                @if one.filter.severity.is_some_and(|s| s < Severity::Critical) { " and up" } }
            td { @match &status.problem {
                Some(error) => { (icon("bad", "bad")) " " (visible(error)) }
                None if status.waiting > 0 => { (status.waiting) " wait" }
                None => { (icon("ok", "ok")) span.sr { "well" } }
            } }
            td { (status.last.unwrap_or_else(|| "–".into())) }
            td { form.acts method="post" action="/do/notify" {
                input type="hidden" name="back" value="/notify";
                input type="hidden" name="name" value=(one.name);
                button.btn.small name="act" value="test" disabled[!can_write] { "Test" }
                button.btn.small name="act" value="remove" disabled[!can_write] { "Remove" }
            } }
        }
    }
}

fn delivery_log(messages: Result<(Vec<DeliveryLogEntry>, UnreachableNodes), Error>) -> Markup {
    let all = messages.map(|(all, _)| all).unwrap_or_default();
    html! {
        section.panel #sent aria-labelledby="sent-title" {
            header { h2 #sent-title { "Messages" } span.more { "the latest first" } }
            @if all.is_empty() { p.none { "None was sent yet." } }
            @else { div.scroll { table { tbody #sent-rows data-hold {
                @for one in all.iter().rev().take(MAX_DELIVERIES) {
                    tr id={ "m-" (one.channel) (one.id) (one.at) } {
                    td.num { (one.at) } td { (one.channel) } td { (visible(&one.summary)) }
                    td { @match one.outcome {
                        DeliveryOutcome::Sent => "sent",
                        DeliveryOutcome::Refused => b.bad { "refused" },
                        DeliveryOutcome::Failed => b.warn { "tried again" },
                    } @if let Some(error) = &one.reason { " " span.soft { (visible(error)) } } }
                    }
                }
            } } } }
        }
    }
}

fn add_form(request: &PageRequest) -> Markup {
    let can_write = request.can_write(Resource::Playbooks);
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
                        option value=(severity_name(one)) { (one.name()) } }
                } }
                label { input type="checkbox" name="internal" value="true";
                    " It is in our own network" }
                p.soft { "Mail, Jira, signed webhooks and a SIEM: "
                    code { "watchfire notify add --help" } }
                div.acts { button.btn.main name="act" value="add" disabled[!can_write] { "Add" } }
                @if !can_write { p.soft { "Your role " (request.role)
                    " may look; a detection engineer may change this." } }
            }
        }
    }
}
