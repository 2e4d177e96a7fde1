//! The rows of the list of incidents, and the actions on those that are selected.

use super::{Order, url_with};
use crate::incident::{assignable_users, overdue_mark, reason_label, status_label};
use crate::incident_actions::selection_value;
use crate::widgets::{
    assignee_tag, empty_state, incident_url, not_allowed, pagination, severity_tag, short_time,
};
use crate::{Console, PageRequest};
use admin::query::quote;
use coordination::roles::Resource;
use formatting::{number, plural, visible};
use incidents::{ClosingReason, IncidentRecord};
use maud::{Html, html};

const PAGE_SIZE: usize = 50;

pub(super) fn render(api: &Console, request: &PageRequest, all: &[&IncidentRecord]) -> Html {
    let last_page = all.len().saturating_sub(1) / PAGE_SIZE * PAGE_SIZE;
    let from = request.param("from").parse().unwrap_or(0).min(last_page);
    let caption = match request.param("view") {
        _ if Order::requested(request).is_some() => "Sorted by the marked column",
        "closed" => "Most recently closed first",
        "folded" => "These resemble findings that analysts labelled as false positives",
        _ => "Most severe first, then by recent activity",
    };

    html! {
        section.panel.list #list aria-label="Incidents" {
            header {
                span.soft { (caption) }
                // Live updates do not reorder a `data-hold="steady"` list. The script reveals this
                // button, which applies the changes that it held back.
                button.chip.new type="button" data-show="incident-rows" hidden {
                    span {} " " i { "show" }
                }
            }

            @if all.is_empty() {
                (empty_state("ok", "ok", "No incidents in this view", &html! {
                    "Related findings become an incident as soon as they are detected."
                }))
            } @else {
                form #selection method="post" action="/do/incidents" {
                    input type="hidden" name="back" value=(url_with(request, "from", ""));
                    // Enter in a field presses a form's first button. This disabled one keeps it
                    // from triggering an action.
                    button hidden disabled {}
                    div.scroll { table.cards.cases {
                        (headings(request))
                        tbody #incident-rows data-hold="steady" {
                            @for incident in all.iter().skip(from).take(PAGE_SIZE) {
                                (row(api, request, incident))
                            }
                        }
                    } }
                    (bulk_actions(api, request))
                }
            }

            (pagination(&url_with(request, "from", ""), from, PAGE_SIZE, all.len()))
        }
    }
}

fn headings(request: &PageRequest) -> Html {
    let heading = |order: Order| {
        // `None` unless the list is sorted by this column. A second click reverses the order.
        let is_reversed = Order::requested(request)
            .filter(|(own, _)| *own == order)
            .map(|(_, is_reversed)| is_reversed);
        let sign = if is_reversed == Some(false) { "-" } else { "" };
        let url = url_with(request, "sort", &format!("{sign}{}", order.key()));
        let direction = is_reversed.map(|is_reversed| {
            if order.is_descending() == is_reversed { "ascending" } else { "descending" }
        });
        html! {
            th.r[order == Order::Findings] scope="col" aria-sort=[direction] {
                a href=(url) { (order.title()) }
            }
        }
    };

    html! {
        thead { tr {
            td.c-tick {
                label.tick { input #select-all type="checkbox"; span.sr { "Select all" } }
            }
            @for order in Order::ALL { (heading(order)) }
        } }
    }
}

fn row(api: &Console, request: &PageRequest, incident: &IncidentRecord) -> Html {
    let summary = &incident.summary;
    let now = api.wall();
    let next = api.response_targets.deadlines(incident).min_by_key(|deadline| deadline.due_at);

    html! {
        tr id=(incident.id) tabindex="-1" data-row {
            td.c-tick { label.tick {
                input type="checkbox" name="incident" value=(selection_value(incident)) data-key="x"
                    tabindex="-1";
                span.sr { "Select this incident" }
            } }
            td.c-sev { (severity_tag(summary.severity)) }

            th.c-what scope="row" {
                a.name href=(incident_url(summary)) { (visible(&summary.title)) } " "
                span.soft {
                    span.mono { (incident.id) }
                    @if incident.comments > 0 {
                        " · " (plural(incident.comments, "comment", "comments"))
                    }
                }
                @for tag in &incident.annotations.tags {
                    " " a.tag href=(url_with(request, "q", &quote("tag", tag))) { (visible(tag)) }
                }
            }

            td.c-n.r { (number(summary.findings.len() as u64)) }
            td.c-last.num.soft { (short_time(summary.last_seen, now)) }
            td.c-status { (status_label(incident)) }
            td.c-due {
                @if let Some(mark) = overdue_mark(&api.response_targets, incident, now) {
                    (mark)
                } @else if let Some(next) = next {
                    span.soft { (next.milestone.name()) " by " (short_time(next.due_at, now)) }
                }
            }
            td.c-own {
                @if !incident.assignees.is_empty() {
                    (visible(&incident.assignees.join(", ")))
                } @else if !incident.is_closed() {
                    (assignee_tag(None, summary.severity))
                }
            }
        }
    }
}

fn bulk_actions(api: &Console, request: &PageRequest) -> Html {
    if !request.can_write(Resource::Threats) {
        return html! { div.bulk { (not_allowed(request)) } };
    }

    html! {
        div.bulk {
            b { "Selected" }

            @if request.param("view") == "closed" {
                button.btn name="act" value="reopen" { "Reopen" }
            } @else {
                button.btn name="act" value="acknowledge" { "Acknowledge" }
                span.field {
                    select name="assignee" aria-label="Assignee" {
                        option value="" { "User" }
                        @for name in assignable_users(api, request) {
                            option value=(name) { (visible(&name)) }
                        }
                    }
                    button.btn name="act" value="assign" { "Assign" }
                }
                span.field {
                    select name="reason" aria-label="Reason for closing" {
                        option value="" { "Reason" }
                        @for reason in ClosingReason::ALL {
                            option value=(reason.name()) { (reason_label(reason)) }
                        }
                    }
                    button.btn name="act" value="close" { "Close" }
                }
            }

            span.field {
                input name="tags" aria-label="Tags" placeholder="Tag" size="10" autocomplete="off";
                button.btn name="act" value="tag" { "Add tag" }
            }
        }
    }
}
