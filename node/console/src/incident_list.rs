//! The list of incidents, with views by status and assignee.

use super::incident::status_label;
use super::widgets::{
    assignee_tag, empty_state, error_panel, incident_url, pagination, severity_tag, short_time,
};
use super::{Console, PageContent, PageRequest};
use domain::Timestamp;
use incidents::IncidentRecord;
use maud::{Markup, html};
use std::cmp::Reverse;
use text::{number, plural, visible};

const PAGE_SIZE: usize = 50;

/// The views, as (query value, label, the heading for one incident).
const VIEWS: [(&str, &str, &str); 5] = [
    ("open", "Open", "open incident"),
    ("mine", "Mine", "open incident"),
    ("unassigned", "Unassigned", "unassigned incident"),
    ("folded", "Noise", "folded incident"),
    ("closed", "Closed", "closed incident"),
];

fn is_in_view(request: &PageRequest, view: &str, incident: &IncidentRecord) -> bool {
    match view {
        "closed" => incident.is_closed(),
        "folded" => incident.is_folded(),
        _ if incident.is_closed() || incident.is_folded() => false,
        "mine" => request.user.as_ref().is_some_and(|user| incident.assignees.contains(user)),
        "unassigned" => incident.assignees.is_empty(),
        _ => true,
    }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let snapshot = match api.finding_snapshot().await {
        Ok(snapshot) => snapshot,
        Err(error) => {
            let panel = error_panel("list", Some(&error.to_string()));
            return PageContent::unavailable("Incidents", "whole", "Incidents", panel);
        }
    };
    let &(view, _, noun) =
        VIEWS.iter().find(|it| it.0 == request.param("view")).unwrap_or(&VIEWS[0]);
    let all = &snapshot.records.incidents;
    let in_view = |view: &'static str| all.iter().filter(move |it| is_in_view(request, view, it));
    let mut listed: Vec<&IncidentRecord> = in_view(view).collect();
    // Only closed incidents have this time, so the others stay ordered by severity.
    listed.sort_by_key(|incident| Reverse(incident.closed_at));
    let heading = match listed.len() as u64 {
        0 => format!("No {noun}s"),
        count => plural(count, noun, &format!("{noun}s")),
    };
    let head = html! {
        div.head.slim #head {
            div { h1 { (heading) @if view == "mine" { " assigned to you" } } }
            nav.acts.views aria-label="Views" { @for (name, label, _) in VIEWS {
                a.chip href={ "/incidents?view=" (name) }
                    aria-current=[(name == view).then_some("true")] {
                    (label) " " i { (number(in_view(name).count() as u64)) }
                }
            } }
        }
    };
    PageContent::single_column("Incidents", head, vec![table(request, view, &listed, api.wall())])
}

fn table(request: &PageRequest, view: &str, all: &[&IncidentRecord], now: Timestamp) -> Markup {
    let last_page = all.len().saturating_sub(1) / PAGE_SIZE * PAGE_SIZE;
    let from = request.param("from").parse().unwrap_or(0).min(last_page);
    let order = match view {
        "closed" => "Most recently closed first",
        "folded" => "These resemble findings that analysts labelled as false positives",
        _ => "Most severe first, then by risk and relevance",
    };
    let titles = ["Severity", "Incident", "Findings", "Last seen", "Status", "Assignee"];
    html! {
        section.panel #list aria-label="Incidents" {
            header {
                span.soft { (order) }
                button.chip.new type="button" data-show="incident-rows" hidden {
                    span {} " " i { "show" } }
            }
            @if all.is_empty() {
                (empty_state("ok", "ok", "No incidents in this view", &html! {
                    "Related findings become an incident as soon as they are detected." }))
            } @else { div.scroll { table.cards.cases {
                thead { tr { @for title in titles {
                    th.r[title == "Findings"] scope="col" { (title) }
                } } }
                tbody #incident-rows data-hold="steady" {
                    @for incident in all.iter().skip(from).take(PAGE_SIZE) { (row(incident, now)) }
                }
            } } }
            (pagination(&format!("/incidents?view={view}"), from, PAGE_SIZE, all.len()))
        }
    }
}

fn row(incident: &IncidentRecord, now: Timestamp) -> Markup {
    let summary = &incident.summary;
    html! {
        tr id=(incident.id) tabindex="-1" data-row {
            td.c-sev { (severity_tag(summary.severity)) }
            th.c-what scope="row" {
                a.name href=(incident_url(summary)) { (visible(&summary.title)) } " "
                span.soft {
                    span.mono { (incident.id) }
                    @if let Some(it) = incident.relevance {
                        (format!(" · relevance {:.0}%", it * 100.0))
                    }
                    @if incident.comments > 0 {
                        " · " (plural(incident.comments, "comment", "comments"))
                    }
                }
            }
            td.c-n.r { (number(summary.findings.len() as u64)) }
            td.c-last.num.soft { (short_time(summary.last_seen, now)) }
            td.c-status { (status_label(incident)) }
            td.c-own {
                @if !incident.assignees.is_empty() { (visible(&incident.assignees.join(", "))) }
                @else if !incident.is_closed() { (assignee_tag(None, summary.severity)) }
            }
        }
    }
}
