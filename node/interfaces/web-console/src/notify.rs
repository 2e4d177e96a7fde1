//! The notifications page: channels, their status and recent deliveries.

use super::widgets::{empty_state, error_panel, icon};
use super::{Console, PageContent, PageRequest};
use admin::{Error, Gathered};
use coordination::roles::Resource;
use domain::Severity;
use formatting::{plural, visible};
use maud::{Html, html};
use notify::message::{ChannelView, DeliveryLogEntry, DeliveryOutcome};
use pipeline::findings::view::severity_name;

const MAX_DELIVERIES: usize = 50;

/// The channel types that need only a URL or a key. Others are added with the CLI.
const KINDS: [(&str, &str); 3] =
    [("slack", "Slack"), ("teams", "Microsoft Teams"), ("pagerduty", "PagerDuty")];

/// The programs that need only an address and at most a token to receive incidents.
const SUBSCRIBERS: [(&str, &str); 3] =
    [("webhook", "Webhook"), ("splunk", "Splunk"), ("qradar", "QRadar")];

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let (channels, messages) = match api.findings().cluster() {
        Some(cluster) => tokio::join!(cluster.channels(), cluster.deliveries()),
        None => (Ok(Default::default()), Ok(Default::default())),
    };

    let count = channels.as_ref().map_or(0, |channels| channels.found.len() as u64);
    let failing = channels
        .iter()
        .flat_map(|channels| &channels.found)
        .filter(|channel| delivery_error(channel).is_some());
    let headline = match (count, failing.count() as u64) {
        (0, _) => "No notification channels".to_owned(),
        (count, 0) => plural(count, "notification channel", "notification channels"),
        (_, bad) => plural(bad, "channel is failing", "channels are failing"),
    };

    let head = html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                "Chat and paging channels get one notification per incident; webhooks and SIEMs \
                 get every change to a finding or an incident. Failed deliveries are retried."
            }
        } }
    };

    PageContent {
        title: "Notifications".into(),
        class: "incident",
        head,
        left: vec![list(request, channels), delivery_log(messages)],
        right: vec![add_form(request), subscription_form(request)],
    }
}

/// Returns the error that currently prevents delivery to a channel.
fn delivery_error(channel: &ChannelView) -> Option<&str> {
    channel.status.as_ref()?.problem.as_deref()
}

fn list(request: &PageRequest, channels: Result<Gathered<Vec<ChannelView>>, Error>) -> Html {
    let all = match channels {
        Ok(gathered) => gathered.found,
        Err(error) => return error_panel("targets", Some(&error.to_string())),
    };

    html! {
        section.panel #targets aria-label="Notification channels" {
            @if all.is_empty() {
                (empty_state(
                    "user",
                    "",
                    "No notification channels",
                    &html! { "Add one here, or see " code { "watchfire notify add --help" } },
                ))
            } @else {
                div.scroll { table.cards.labelled {
                    thead { tr {
                        th scope="col" { "Channel" } th scope="col" { "Severity" }
                        th scope="col" { "Status" } th scope="col" { "Last delivery" } th {}
                    } }
                    tbody #target-rows data-hold {
                        @for channel in &all { (row(request, channel)) }
                    }
                } }
            }
        }
    }
}

fn row(request: &PageRequest, channel: &ChannelView) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    let status = channel.status.clone().unwrap_or_default();
    let min_severity = channel.filter.severity.map_or_else(|| "all".into(), severity_name);

    html! {
        tr id={ "target-" (channel.name) } tabindex="-1" data-row {
            th scope="row" {
                b { (channel.name) } " "
                span.soft {
                    (channel.kind.name()) ", " (visible(&channel.destination))
                    @if channel.filter.incidents { ", incidents" }
                    @if let Some(query) = &channel.filter.query {
                        ", matching " code { (visible(query)) }
                    }
                }
            }
            td data-label="Severity" {
                (min_severity)
                @if channel.filter.severity.is_some_and(|level| level < Severity::Critical) {
                    " and above"
                }
            }
            td data-label="Status" {
                @match &status.problem {
                    _ if channel.paused => "Paused",
                    Some(error) => { (icon("bad", "bad")) " " (visible(error)) }
                    None if status.waiting > 0 => { (status.waiting) " queued" }
                    None => { (icon("ok", "ok")) span.sr { "healthy" } }
                }
            }
            td data-label="Last delivery" { (status.last.unwrap_or_else(|| "–".into())) }

            td { form.acts method="post" action="/do/notify" {
                input type="hidden" name="back" value="/notify";
                input type="hidden" name="name" value=(channel.name);
                button.btn.small name="act" value="test" disabled[!can_write] { "Test" }
                @let label = if channel.paused { "Resume" } else { "Pause" };
                @let act = label.to_lowercase();
                button.btn.small name="act" value=(act) disabled[!can_write] { (label) }
                button.btn.small name="act" value="remove" disabled[!can_write] { "Remove" }
            } }
        }
    }
}

fn delivery_log(messages: Result<Gathered<Vec<DeliveryLogEntry>>, Error>) -> Html {
    let all = match messages {
        Ok(gathered) => gathered.found,
        Err(error) => return error_panel("sent", Some(&error.to_string())),
    };

    html! {
        section.panel #sent aria-labelledby="sent-title" {
            header { h2 #sent-title { "Deliveries" } span.more { "newest first" } }

            @if all.is_empty() {
                p.none { "No deliveries yet." }
            } @else {
                div.scroll { table.cards.labelled { tbody #sent-rows data-hold {
                    @for delivery in all.iter().rev().take(MAX_DELIVERIES) {
                        tr id={ "m-" (delivery.channel) (delivery.id) (delivery.at) } {
                            td.num { (delivery.at) } td data-label="Channel" { (delivery.channel) }
                            td { (visible(&delivery.summary)) }
                            td data-label="Outcome" {
                                @match delivery.outcome {
                                    DeliveryOutcome::Sent => "sent",
                                    DeliveryOutcome::Refused => b.bad { "rejected" },
                                    DeliveryOutcome::Failed => b.warn { "failed" },
                                }
                                @if let Some(error) = &delivery.reason {
                                    " " span.soft { (visible(error)) }
                                }
                            }
                        }
                    }
                } } }
            }
        }
    }
}

fn add_form(request: &PageRequest) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    html! {
        section.panel #add aria-labelledby="add-title" {
            header { h2 #add-title { "Add a channel" } }

            form.body.stack method="post" action="/do/notify" {
                input type="hidden" name="back" value="/notify";
                div.seg role="radiogroup" aria-label="Type" {
                    @for (kind, name) in KINDS {
                        label { input type="radio" name="kind" value=(kind) required; (name) }
                    }
                }
                label.field {
                    span { "Name (for example, soc)" }
                    input name="name" required pattern="[a-z0-9_\\-]{1,64}" autocomplete="off";
                }
                label.field {
                    span { "Webhook URL or PagerDuty integration key" }
                    input name="secret" type="password" required autocomplete="off";
                }
                label.field {
                    span { "Minimum severity" }
                    select name="severity" {
                        @for severity in [Severity::Medium, Severity::High, Severity::Critical] {
                            option value=(severity_name(severity)) { (severity.name()) }
                        }
                    }
                }
                label {
                    input type="checkbox" name="internal" value="true";
                    " Allow private network addresses"
                }
                p.soft {
                    "For mail, Jira and further options, see "
                    code { "watchfire notify add --help" }
                }
                div.acts { button.btn.main name="act" value="add" disabled[!can_write] { "Add" } }
                @if !can_write {
                    p.soft {
                        "Your role " (request.role)
                        " lacks permission; ask a detection engineer."
                    }
                }
            }
        }
    }
}

fn subscription_form(request: &PageRequest) -> Html {
    let can_write = request.can_write(Resource::Playbooks);
    html! {
        section.panel #subscribe aria-labelledby="subscribe-title" {
            header { h2 #subscribe-title { "Send incidents to a webhook or SIEM" } }

            form.body.stack method="post" action="/do/subscribe" {
                input type="hidden" name="back" value="/notify";
                div.seg role="radiogroup" aria-label="Type" {
                    @for (kind, name) in SUBSCRIBERS {
                        label { input type="radio" name="kind" value=(kind) required; (name) }
                    }
                }
                label.field {
                    span { "Name (for example, cases)" }
                    input name="name" required pattern="[a-z0-9_\\-]{1,64}" autocomplete="off";
                }
                label.field {
                    span { "URL, or HOST:PORT for QRadar" }
                    input name="endpoint" required autocomplete="off";
                }
                label.field {
                    span { "Token (only for Splunk)" }
                    input name="token" type="password" autocomplete="off";
                }
                label.field {
                    span { "Only incidents that match this search" }
                    input name="query" value="severity>=medium noise:false" autocomplete="off";
                }
                label {
                    input type="checkbox" name="internal" value="true";
                    " Allow private network addresses"
                }
                div.acts { button.btn.main disabled[!can_write] { "Subscribe" } }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_read_of_deliveries_is_shown() {
        let panel = delivery_log(Err(Error::Unreachable(Vec::new()))).into_string();
        assert!(panel.contains("no node is reachable"), "{panel}");
    }
}
