//! The list of incidents: its views, search, filters and order.
//!
//! A folded incident is listed only in the view "Noise".

pub mod default_filter;
mod map;
mod table;

use super::finding_cache::FindingSnapshot;
use super::findings::{query_error, query_help};
use super::widgets::{error_panel, icon, url_encode};
use super::{Console, PageContent, PageRequest};
use admin::query::Query;
use domain::{Filings, Severity};
use formatting::{number, plural, severity_key};
use incidents::IncidentRecord;
use incidents::targets::ResponseTargets;
use maud::{Html, html};
use std::cmp::{Ordering, Reverse};
use std::sync::Arc;
use strum::VariantArray;

/// The views, as (query value, label, the heading for one incident).
const VIEWS: [(&str, &str, &str); 6] = [
    ("open", "Open", "open incident"),
    ("mine", "Mine", "open incident"),
    ("unassigned", "Unassigned", "unassigned incident"),
    ("overdue", "Overdue", "overdue incident"),
    ("folded", "Noise", "folded incident"),
    ("closed", "Closed", "closed incident"),
];

/// The column by which the list is sorted.
#[derive(Clone, Copy, PartialEq, Eq, VariantArray)]
enum Order {
    Severity,
    Title,
    Findings,
    LastSeen,
    Status,
    Due,
    Assignee,
}

impl Order {
    const ALL: [Self; 7] = domain::variants();

    /// Returns the order in the URL, and whether it is reversed, as in `sort=-last-seen`.
    fn requested(request: &PageRequest) -> Option<(Self, bool)> {
        let sort = request.param("sort");
        let order =
            Self::ALL.into_iter().find(|order| order.key() == sort.trim_start_matches('-'))?;
        Some((order, sort.starts_with('-')))
    }

    const fn title(self) -> &'static str {
        match self {
            Self::Severity => "Severity",
            Self::Title => "Incident",
            Self::Findings => "Findings",
            Self::LastSeen => "Last seen",
            Self::Status => "Status",
            Self::Due => "Due",
            Self::Assignee => "Assignee",
        }
    }

    fn key(self) -> String {
        self.title().to_lowercase().replace(' ', "-")
    }

    /// Returns whether the greatest value comes first unless the order is reversed.
    const fn is_descending(self) -> bool {
        matches!(self, Self::Severity | Self::Findings | Self::LastSeen)
    }

    fn compare(
        self,
        a: &IncidentRecord,
        b: &IncidentRecord,
        targets: &ResponseTargets,
    ) -> Ordering {
        let due = |incident| {
            let times = targets.deadlines(incident).map(|deadline| deadline.due_at.micros());
            times.min().unwrap_or(i64::MAX)
        };
        match self {
            Self::Severity => a.summary.severity.cmp(&b.summary.severity),
            Self::Title => a.summary.title.cmp(&b.summary.title),
            Self::Findings => a.summary.findings.len().cmp(&b.summary.findings.len()),
            Self::LastSeen => a.summary.last_seen.cmp(&b.summary.last_seen),
            Self::Status => a.status.cmp(&b.status),
            Self::Due => due(a).cmp(&due(b)),
            Self::Assignee => a.assignees.cmp(&b.assignees),
        }
    }
}

fn is_in_view(api: &Console, request: &PageRequest, view: &str, incident: &IncidentRecord) -> bool {
    match view {
        "closed" => incident.is_closed(),
        "folded" => incident.is_folded(),
        _ if incident.is_closed() || incident.is_folded() => false,
        "mine" => request.user.as_ref().is_some_and(|user| incident.assignees.contains(user)),
        "unassigned" => incident.assignees.is_empty(),
        "overdue" => api.response_targets.missed(incident, api.wall()).is_some(),
        _ => true,
    }
}

/// Returns the URL of the first page with one parameter changed. An empty value removes it.
fn url_with(request: &PageRequest, name: &str, value: &str) -> String {
    let mut parameters = Vec::new();
    for key in ["view", "q", "severity", "sort", "map"] {
        let value = if key == name { value } else { request.param(key) };
        // Without any parameter, the default filter would return after the user has cleared it.
        if !value.is_empty() || key == "q" && request.query.contains_key(key) {
            parameters.push(format!("{key}={}", url_encode(value)));
        }
    }
    if parameters.is_empty() {
        "/incidents".into()
    } else {
        format!("/incidents?{}", parameters.join("&"))
    }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let saved = default_filter::load(api, request);
    let request = &default_filter::apply(request, saved.as_deref());
    let unavailable = |error: String| {
        PageContent::unavailable(
            "Incidents",
            "whole",
            "Incidents",
            error_panel("list", Some(&error)),
        )
    };

    let snapshot = match api.finding_snapshot().await {
        Ok(snapshot) => snapshot,
        Err(error) => return unavailable(error.to_string()),
    };
    let query = match Query::parse(request.param("q"), api.wall()) {
        Ok(query) => query,
        Err(error) => {
            let head = html! {
                div #head {
                    div.head.slim { div { h1 { "Invalid search" } } }
                    (filters(request, &[]))
                }
            };
            let panel = html! { section.panel #list { (query_error(&error)) } };
            return PageContent::single_column("Incidents", head, vec![panel]);
        }
    };

    // Searching 100,000 findings is too slow for an async worker.
    let searched = Arc::clone(&snapshot);
    match platform::task::spawn_blocking(move || search(&searched, query)).await {
        Ok(positions) => {
            let found: Vec<_> =
                positions.iter().map(|at| &snapshot.records.incidents[*at]).collect();
            results(api, request, &found, &snapshot.filings, saved.as_deref())
        }
        Err(error) => unavailable(error.to_string()),
    }
}

/// Returns the positions of the incidents that match.
fn search(snapshot: &FindingSnapshot, mut query: Query) -> Vec<usize> {
    // Terms about incidents, such as an assignee, match nothing until they are resolved.
    query.resolve(&snapshot.records);
    let all = &snapshot.records.incidents;
    let with_filing = |id| Some((snapshot.record(id)?, snapshot.filings.get(&id)));
    let is_match = |incident: &IncidentRecord| {
        query.matches_incident(incident, incident.findings().filter_map(with_filing))
    };
    (0..all.len()).filter(|at| is_match(&all[*at])).collect()
}

fn results(
    api: &Console,
    request: &PageRequest,
    found: &[&IncidentRecord],
    filings: &Filings,
    saved_filter: Option<&str>,
) -> PageContent {
    let requested = VIEWS.into_iter().find(|(name, ..)| *name == request.param("view"));
    let (view, _, noun) = requested.unwrap_or(VIEWS[0]);
    let in_view = |view: &'static str| {
        found.iter().copied().filter(move |incident| is_in_view(api, request, view, incident))
    };
    let severity = Severity::parse(request.param("severity"));
    let has_severity = |incident: &&IncidentRecord| {
        severity.is_none_or(|wanted| incident.summary.severity == wanted)
    };

    let mut listed: Vec<&IncidentRecord> = in_view(view).filter(has_severity).collect();
    // Only closed incidents have this time, so the others stay in the order of the queue.
    listed.sort_by_key(|incident| Reverse(incident.closed_at));
    if let Some((order, is_reversed)) = Order::requested(request) {
        listed.sort_by(|a, b| {
            let ascending = order.compare(a, b, &api.response_targets);
            if order.is_descending() == is_reversed { ascending } else { ascending.reverse() }
        });
    }

    let heading = match listed.len() as u64 {
        0 => format!("No {noun}s"),
        count => plural(count, noun, &format!("{noun}s")),
    };
    let is_filtered = severity.is_some() || !request.param("q").trim().is_empty();
    let head = html! {
        div #head {
            div.head.slim {
                div { h1 {
                    (heading)
                    @if view == "mine" { " assigned to you" }
                    @if is_filtered { " with this filter" }
                } }
                nav.acts.views aria-label="Views" {
                    @for (name, label, _) in VIEWS {
                        @let count = in_view(name).filter(has_severity).count();
                        a.chip href=(url_with(request, "view", name))
                            aria-current=[(name == view).then_some("true")]
                        {
                            (label) " " i { (number(count as u64)) }
                        }
                    }
                }
            }
            (filters(request, &in_view(view).collect::<Vec<_>>()))
            (default_filter::controls(request, saved_filter))
        }
    };

    let mut panels = Vec::new();
    if has_map(request) {
        panels.push(map::render(request, &listed, filings));
    }
    panels.push(table::render(api, request, &listed));
    PageContent::single_column("Incidents", head, panels)
}

fn has_map(request: &PageRequest) -> bool {
    request.param("map") == "on"
}

/// Renders the search field, a chip for each severity among `incidents`, and the map's switch.
fn filters(request: &PageRequest, incidents: &[&IncidentRecord]) -> Html {
    let chip = |severity: Severity| {
        let count =
            incidents.iter().filter(|incident| incident.summary.severity == severity).count();
        let is_current = request.param("severity") == severity_key(severity);
        let url =
            url_with(request, "severity", if is_current { "" } else { severity_key(severity) });
        html! {
            @if count > 0 || is_current {
                a.chip href=(url) aria-current=[is_current.then_some("true")] {
                    (severity.name()) " " i { (number(count as u64)) }
                }
            }
        }
    };

    html! {
        form.filter role="search" action="/incidents" {
            label.query {
                (icon("find", "")) span.sr { "Search" }
                input type="search" name="q" data-filter value=(request.param("q"))
                    placeholder="e.g. mimikatz  user=ann  severity>=high  tag:phishing  last:24h";
            }
            nav.chips aria-label="Severity" {
                @for severity in Severity::ALL.into_iter().rev() { (chip(severity)) }
            }
            a.chip href=(url_with(request, "map", if has_map(request) { "" } else { "on" }))
                aria-current=[has_map(request).then_some("true")] { "Map" }
            @for name in ["view", "severity", "sort", "map"] {
                @if let Some(value) = request.query.get(name) {
                    input type="hidden" name=(name) value=(value);
                }
            }
        }
        (query_help())
    }
}
