//! The overview page: items that need attention, open incidents and overall health.

use super::attention::{AttentionItem, attention_items};
use super::cluster_cache::Cached;
use super::finding_cache::FindingSnapshot;
use super::forecast::last_day_total;
use super::plot::{self, ChartSize};
use super::throughput::NodeRate;
use super::widgets::{
    Lanes, age_indicator, assignee_tag, classification_label, empty_state, error_state, freshness,
    icon, incident_url, pagination, severity_tag, time_tag, yes_no,
};
use super::{Console, PageContent, PageRequest, changes};
use admin::actor_admin::message::NodeActors;
use admin::{ClusterSurvey, Error, RegionsStatus, assignee, label_of};
use datapath::forecast_client::ForecastResponse as Forecasts;
use domain::{Incident, Timestamp};
use forecast::{Measure, Outlook};
use maud::{Markup, html};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use text::{number, plural, visible};

const PAGE_SIZE: usize = 20;

const MAX_CHANGES: usize = 6;

const EVENTS_CHART: ChartSize = ChartSize { past: 24, next: 8, height: 110.0 };

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let (snapshot, survey, actors, health, outlooks) = tokio::join!(
        api.finding_snapshot(),
        api.survey(),
        api.actors(),
        api.health(),
        api.outlooks()
    );
    let (now, wall) = (api.now(), api.wall());
    let rates = api.throughput.rates(&actors);
    let in_cluster = api.findings().cluster().is_some();
    let items = attention_items(&snapshot, &survey, &actors, &health, wall, !in_cluster);
    let mut right = Vec::new();
    if in_cluster {
        right.push(events(&rates, &api.throughput.recent(now), &actors, &outlooks, (now, wall)));
        right.push(regions(&survey, &rates, now));
    }
    right.push(recent_changes(api, wall));
    PageContent {
        title: match items.len() {
            0 => "Overview".into(),
            count => format!("({count}) Overview"),
        },
        class: "overview",
        head: head(&items, &snapshot, &survey),
        left: vec![queue(&items), incidents(request, &snapshot, wall, !in_cluster)],
        right,
    }
}

fn head(
    items: &[AttentionItem],
    snapshot: &Result<Arc<FindingSnapshot>, Error>,
    survey: &Cached<ClusterSurvey>,
) -> Markup {
    let headline = match items.len() {
        0 => "Nothing needs attention".to_owned(),
        1 => "1 item needs attention".to_owned(),
        count => format!("{count} items need attention"),
    };
    let known = snapshot.as_ref().map_or(0, |snapshot| snapshot.total) as u64;
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede {
                    @match &survey.value {
                        Some(survey) => { (summary(&survey.regions)) }
                        None => { "Showing the findings of a standalone run. " }
                    }
                    @if known == 0 { "No findings yet." }
                    @else { (plural(known, "finding", "findings")) " in total. See the "
                        a href="/summary" { "weekly summary" } "." }
                }
            }
            @if let Some(survey) = &survey.value { (health_summary(&survey.regions)) }
        }
    }
}

fn summary(regions: &RegionsStatus) -> Markup {
    let not_serving = failing_regions(regions, |region| region.serving);
    html! {
        @if not_serving.is_empty() { "Detection is running in every region. " }
        @else { "Events are waiting: workloads are down in " b { (not_serving) } ". " }
    }
}

/// Returns the comma-separated names of the regions that fail `is_healthy`.
fn failing_regions(
    regions: &RegionsStatus,
    is_healthy: impl Fn(&admin::RegionStatus) -> bool,
) -> String {
    let all = regions.regions.iter().filter(|(_, region)| !is_healthy(region));
    all.map(|(name, _)| &**name).collect::<Vec<_>>().join(", ")
}

fn health_summary(regions: &RegionsStatus) -> Markup {
    let (serving, durable) =
        (failing_regions(regions, |r| r.serving), failing_regions(regions, |r| r.durable));
    let unserved = regions.workloads.values().filter(|workload| !workload.served).count() as u64;
    let workloads = regions.workloads.len() as u64;
    let light = |name: &str, failing: &str, healthy: String, unhealthy: String| {
        let class = if failing.is_empty() { "light ok" } else { "light bad" };
        html! {
            a class=(class) href="/cluster" {
                (icon(if failing.is_empty() { "ok" } else { "bad" }, ""))
                b { (name) @if !failing.is_empty() { ": degraded in " (failing) } }
                span { (if failing.is_empty() { healthy } else { unhealthy }) }
            }
        }
    };
    html! {
        div.health {
            (light("Serving", &serving,
                format!("All {} are running", plural(workloads, "workload", "workloads")),
                format!("{} not running on any node", plural(unserved, "workload", "workloads"))))
            (light("Durable", &durable, "Results are replicated".into(),
                "Too few nodes are reachable".into()))
        }
    }
}

/// Renders the serving and durable indicators of the navigation bar.
pub async fn status_indicators(api: &Console) -> Markup {
    let survey = api.survey().await;
    let (serving, durable) = match &survey.value {
        Some(survey) => {
            let regions = &survey.regions;
            (failing_regions(regions, |r| r.serving), failing_regions(regions, |r| r.durable))
        }
        None => {
            let (serving, durable) = api.control.health();
            let word = |is: bool| if is { String::new() } else { "this node".to_owned() };
            (word(serving), word(durable))
        }
    };
    let light = |name: &str, failing: &str| {
        let level = if failing.is_empty() { "ok" } else { "bad" };
        html! {
            span class=(level) {
                (icon(level, "")) b { (name) }
                @if !failing.is_empty() { span.sr { ": degraded in " (failing) } }
            }
        }
    };
    let place = api.findings().cluster().map(|_| "/cluster");
    html! {
        a.lights #lights href=[place] { (light("Serving", &serving)) (light("Durable", &durable)) }
    }
}

fn queue(items: &[AttentionItem]) -> Markup {
    html! {
        section.panel #needs aria-labelledby="needs-title" {
            header {
                h2 #needs-title { "Needs attention" }
                @if !items.is_empty() { span.more {
                    kbd { "j" } " " kbd { "k" } " to move, " kbd { "Enter" } " to open"
                } }
            }
            @if items.is_empty() {
                (empty_state("ok", "ok", "All clear", &html! {
                    "Items that need a decision appear here." }))
            }
            ol.queue #queue data-hold {
                @for (n, item) in items.iter().enumerate() {
                    li id=(item.id) tabindex="-1" data-row {
                        (icon(item.icon, item.class))
                        div { h3 { (item.title) } p { (item.text) } }
                        p.due { b { (item.due) } span { (item.since) } }
                        a.btn.main[n == 0] href=(item.link) { (item.verb) }
                    }
                }
            }
        }
    }
}

fn incidents(
    request: &PageRequest,
    snapshot: &Result<Arc<FindingSnapshot>, Error>,
    now: Timestamp,
    is_standalone: bool,
) -> Markup {
    let body = match snapshot {
        Err(error) => error_state(Some(&error.to_string())),
        Ok(snapshot) if snapshot.incidents.is_empty() => {
            let more = match snapshot.rows.first() {
                Some(_) => html! { a href="/threats?view=closed" { "View closed findings" } },
                None => html! { "Send logs: " code { "watchfire send PATH" } },
            };
            empty_state("ok", "ok", "No open incidents", &more)
        }
        Ok(snapshot) => table(request, snapshot, now, is_standalone),
    };
    let count = snapshot.as_ref().map_or(0, |snapshot| snapshot.incidents.len());
    html! {
        section.panel #incidents aria-labelledby="incidents-title" {
            header {
                h2 #incidents-title { "Open incidents" }
                @if count > 0 { span.soft.num { (count) } }
                (age_indicator(Some(Duration::ZERO)))
                a.more href="/threats" { "All findings" }
            }
            (body)
        }
    }
}

fn table(
    request: &PageRequest,
    snapshot: &FindingSnapshot,
    now: Timestamp,
    is_standalone: bool,
) -> Markup {
    let count = snapshot.incidents.len();
    // Incidents may have been closed since the link to this page was made.
    let last_page = count.saturating_sub(1) / PAGE_SIZE * PAGE_SIZE;
    let from = request.param("from").parse().unwrap_or(0).min(last_page);
    let all = &snapshot.incidents[from..count.min(from + PAGE_SIZE)];
    let lanes = Lanes::covering(all.iter().map(|one| (one.first_seen, one.last_seen)), now);
    html! {
        div.scroll {
            table.cards.incidents {
                thead { tr {
                    th scope="col" { "Severity" } th scope="col" { "Incident" }
                    th.c-lane scope="col" { (lanes.axis()) }
                    th.r scope="col" { "Matching events" }
                    th scope="col" { (if is_standalone { "Label" } else { "Assignee" }) }
                } }
                tbody #incident-rows data-hold {
                    @for incident in all { (row(snapshot, incident, &lanes, is_standalone)) }
                }
            }
        }
        (pagination("/", from, PAGE_SIZE, count))
    }
}

fn row(
    snapshot: &FindingSnapshot,
    incident: &Incident,
    lanes: &Lanes,
    is_standalone: bool,
) -> Markup {
    let records = || incident.findings.iter().filter_map(|id| snapshot.record(*id));
    let (owner, label) = (records().find_map(assignee), records().find_map(label_of));
    let key = text::severity_key(incident.severity);
    html! {
        tr id=(visible(&incident.id)) tabindex="-1" data-row {
            td.c-sev { (severity_tag(incident.severity)) }
            th.c-what scope="row" {
                a.name href=(incident_url(incident)) { (visible(&incident.title)) }
            }
            td class={ "c-lane " (key) } {
                (lanes.lane(records().map(|r| (r.first_seen, r.last_seen))))
            }
            td.c-n.r { (number(incident.count)) }
            td.c-own {
                @if is_standalone { span.soft { (label.map_or("none", classification_label)) } }
                @else { (assignee_tag(owner, incident.severity)) }
            }
        }
    }
}

/// Returns the forecast of total event volume.
fn event_outlook(outlooks: &Cached<Forecasts>) -> Option<&Outlook> {
    outlooks.value.as_ref()?.outlooks.iter().find(|it| it.subject.measure == Measure::Events(None))
}

fn events(
    rates: &BTreeMap<String, NodeRate>,
    recent: &[(f64, f64)],
    actors: &Cached<Vec<NodeActors>>,
    outlooks: &Cached<Forecasts>,
    (now, wall): (Duration, Timestamp),
) -> Markup {
    let sum = |field: fn(&NodeRate) -> f64| rates.values().map(field).sum::<f64>().round() as u64;
    let format_rate = |value: u64| if rates.is_empty() { "–".to_owned() } else { number(value) };
    let all =
        actors.value.iter().flat_map(|nodes| nodes.iter().filter_map(|n| n.actors.as_ref().ok()));
    let waiting = all.flatten().filter_map(|actor| Some(actor.mailbox?.depth)).sum::<u64>();
    let load = event_outlook(outlooks).filter(|load| !load.series.is_empty());
    let day = load.map(last_day_total);
    html! {
        section.panel #events aria-labelledby="events-title" {
            header { h2 #events-title { "Events per second" } (freshness(actors, now)) }
            div.body {
                dl.figures {
                    div { dt { "Now" } dd { (format_rate(sum(|rate| rate.events))) } }
                    div { dt { "Flagged events/min" }
                        dd { (format_rate(sum(|rate| rate.flagged))) } }
                    div { dt { "Queued messages" } dd { (number(waiting)) } }
                    div { dt { "Last 24 h" } dd { (day.map_or("–".into(), number)) } }
                }
                @if let Some(load) = load {
                    (plot::hourly_chart(load, EVENTS_CHART, &[], wall))
                    (plot::legend(load.forecast.as_ref().ok()))
                } @else {
                    (plot::rate_chart(recent, EVENTS_CHART.height))
                }
            }
        }
    }
}

/// Renders a square per node, filled if the node is reachable.
fn squares(region: &admin::RegionStatus) -> Markup {
    let width = region.nodes.len() * 11;
    let healthy = region.nodes.values().filter(|node| node.reachable).count();
    html! {
        svg.nodes width=(width) height="9" aria-hidden="true" {
            @for (n, node) in region.nodes.values().enumerate() {
                rect class=(if node.reachable { "v" } else { "off" }) x=(format!("{}.5", n * 11))
                    y=".5" width="8" height="8" rx="1.5" {}
            }
        }
        span.sr { (healthy) " of " (region.nodes.len()) " reachable" }
    }
}

fn regions(
    survey: &Cached<ClusterSurvey>,
    rates: &BTreeMap<String, NodeRate>,
    now: Duration,
) -> Markup {
    let rate = |region: &admin::RegionStatus| {
        let all = region.nodes.keys().filter_map(|name| Some(rates.get(name)?.events));
        all.sum::<f64>().round() as u64
    };
    html! {
        section.panel #regions aria-labelledby="regions-title" {
            header {
                h2 #regions-title { "Regions" } (freshness(survey, now))
                a.more href="/cluster" { "Cluster" }
            }
            @match &survey.value {
                None => { (error_state(survey.error.as_deref())) }
                Some(survey) => {
                    table.regions {
                        thead { tr {
                            th scope="col" { "Region" } th scope="col" { "Nodes" }
                            th scope="col" { "Serving" } th scope="col" { "Durable" }
                            th.r scope="col" { "Events/s" }
                        } }
                        tbody { @for (name, region) in &survey.regions.regions { tr {
                            th scope="row" { b { (name) } }
                            td { (squares(region)) }
                            td { (yes_no(region.serving)) }
                            td { (yes_no(region.durable)) }
                            td.r { (number(rate(region))) }
                        } } }
                    }
                }
            }
        }
    }
}

fn recent_changes(api: &Console, now: Timestamp) -> Markup {
    let last = api.control.read(|log| {
        let (_, entries) =
            log.audit().after(log.audit().count().saturating_sub(MAX_CHANGES as u64));
        entries
            .map(|(number, it, _)| (number, it.at, it.actor.clone(), changes::describe(it)))
            .collect::<Vec<_>>()
    });
    let last = last.unwrap_or_default();
    html! {
        section.panel #changes aria-labelledby="changes-title" {
            header {
                h2 #changes-title { "Recent changes" }
                (age_indicator(Some(Duration::ZERO)))
                a.more href="/audit" { "Audit log" }
            }
            @if last.is_empty() { p.none { "No changes yet." } }
            ol.log {
                @for (number, at, user, description) in last.iter().rev() {
                    li id={ "change-" (number) } {
                        (time_tag(*at, now))
                        p { b { (visible(user)) } " " (visible(description)) }
                    }
                }
            }
        }
    }
}
