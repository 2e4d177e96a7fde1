//! The overview page: the work queue and overall health, and a guide until the first incident.

use super::attention::{Subject, SystemProblem, WorkQueue, system_problems};
use super::cluster_cache::{Cached, MeasuredForecasts, NodeStall};
use super::cluster_size::ClusterSize;
use super::forecast::last_day_total;
use super::layout::Indicators;
use super::plot::{self, ChartSize};
use super::throughput::NodeRate;
use super::widgets::{age_indicator, error_state, freshness, icon, time_tag, yes_no};
use super::{Console, PageContent, PageRequest, changes, onboarding};
use actor_admin::message::NodeActors;
use admin::{ClusterSurvey, RegionsStatus};
use coordination::roles::Resource;
use domain::Timestamp;
use forecast::{Measure, Outlook};
use formatting::{list, number, plural, visible};
use maud::{Html, html};
use report::summary::describe_open;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const MAX_CHANGES: usize = 6;

const EVENTS_CHART: ChartSize = ChartSize { past: 24, next: 8, height: 110.0 };

/// The situation that the page describes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Standalone,
    /// A cluster that is known to have no incident, open or closed.
    Onboarding,
    Operating,
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let (snapshot, approvals, survey, actors, health, stalls, outlooks) = tokio::join!(
        api.finding_snapshot(),
        api.pending_approvals(),
        api.survey(),
        api.actors(),
        api.health(),
        api.stalls(),
        api.outlooks()
    );
    let now = api.now();
    let wall = api.wall();

    let stage = match &snapshot {
        _ if api.findings().cluster().is_none() => Stage::Standalone,
        Ok(snapshot) if snapshot.records.incidents.is_empty() => Stage::Onboarding,
        _ => Stage::Operating,
    };

    let size = api.cluster_size();
    let mut problems = system_problems(&survey, &actors, &health, &stalls, size, wall);
    problems.retain(|problem| can_resolve(api, request, problem));
    if let Some(error) = &approvals.error {
        problems.push(SystemProblem::load_failure("responses", error));
    }
    let snapshot = snapshot.unwrap_or_else(|error| {
        problems.push(SystemProblem::load_failure("incidents", &error.to_string()));
        Default::default()
    });

    let approvals = approvals.value.unwrap_or_default();
    let queue = WorkQueue {
        approvals: &approvals,
        incidents: &snapshot.records,
        targets: api.response_targets,
        problems,
    };

    // A live update only replaces fragments, so an absent one leaves a hidden placeholder.
    let work = match stage {
        Stage::Onboarding if queue.total() == 0 => html! { div #needs hidden {} },
        _ => queue.render(wall),
    };
    let guide = match stage {
        Stage::Onboarding => onboarding::panels(api, request).await,
        _ => html! { div #onboarding hidden {} },
    };

    let rates = api.throughput.rates(&actors);
    let mut right = Vec::new();
    if stage != Stage::Standalone {
        right.push(events(&rates, &api.throughput.recent(now), &actors, &outlooks, now, wall));
        right.push(if size.has_several_regions {
            regions(&survey, &rates, now)
        } else {
            html! { div #regions hidden {} }
        });
    }
    right.push(recent_changes(api, wall));

    PageContent {
        title: match queue.total() {
            0 => "Overview".into(),
            count => format!("({count}) Overview"),
        },
        class: "overview",
        head: head(request, &queue, &survey, &stalls, stage, size),
        left: vec![work, guide],
        right,
    }
}

/// Returns whether the reader may change what a problem is about. Only the provider runs the nodes.
fn can_resolve(api: &Console, request: &PageRequest, problem: &SystemProblem) -> bool {
    match problem.subject {
        Subject::Nodes => api.tenant.is_none() && request.can_write(Resource::Regions),
        Subject::Services => request.can_write(Resource::Flags),
        Subject::Logs => request.can_write(Resource::Events),
    }
}

fn head(
    request: &PageRequest,
    queue: &WorkQueue<'_>,
    survey: &Cached<ClusterSurvey>,
    stalls: &[NodeStall],
    stage: Stage,
    size: ClusterSize,
) -> Html {
    let headline = match queue.total() as u64 {
        // Not every role sees the stall's own item.
        0 if stalls.iter().any(|own| own.stall.has_waiting_sites()) => {
            "Analysis has stalled".into()
        }
        0 if stage == Stage::Onboarding => "No incidents yet".to_owned(),
        0 => "Nothing needs attention".to_owned(),
        count => format!("{} attention", plural(count, "item needs", "items need")),
    };

    let approvals = queue.approvals.total as u64;
    let problems = queue.problems.len() as u64;
    let assignees = queue.incidents.queue().flat_map(|incident| &incident.assignees);
    let own = assignees.filter(|name| request.user.as_ref() == Some(name)).count() as u64;

    html! {
        div.head #head {
            div {
                h1 { (headline) }

                p.lede {
                    @if queue.total() > 0 {
                        @if approvals > 0 {
                            (plural(approvals, "pending approval", "pending approvals")) ", "
                        } @else if queue.incidents.open().next().is_none() {
                            "There are "
                        }
                        (describe_open(queue.incidents))
                        // Link to the problems, because they come last and can be off the screen.
                        @if let Some(first) = queue.problems.first() {
                            " and "
                            a href={ "#" (first.id) } {
                                b { (plural(problems, "system problem", "system problems")) }
                            }
                        }
                        ". "
                    }

                    @if own > 0 {
                        a #mine href="/incidents?view=mine" {
                            b { (plural(own, "incident is", "incidents are")) " assigned to you" }
                        }
                        ". "
                    }
                    @if let Some(survey) = &survey.value {
                        (summary(&survey.regions, stalls, size))
                    }
                    @if stage == Stage::Standalone { "Showing the results of a standalone run." }
                }
            }
        }
    }
}

fn summary(regions: &RegionsStatus, stalls: &[NodeStall], size: ClusterSize) -> Html {
    let stalled: BTreeSet<_> = stalls.iter().flat_map(|own| &own.stall.sites).collect();
    if !stalled.is_empty() {
        let sites: Vec<_> = stalled.into_iter().map(|site| visible(site)).collect();
        let noun = if sites.len() == 1 { "site" } else { "sites" };
        return html! { b { "Events are waiting for analysis at " (noun) " " (list(&sites)) ". " } };
    }

    let not_serving = failing_regions(regions, |region| region.serving);
    html! {
        @match (not_serving.is_empty(), size.has_several_regions) {
            (true, true) => "Detection is running in every region. ",
            (true, false) => "Detection is running. ",
            (false, true) => { "Events are waiting for analysis in " b { (not_serving) } ". " }
            (false, false) => { b { "Events are waiting for analysis. " } }
        }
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

/// Returns the health mark and the counts of the navigation bar.
pub async fn status_indicators(api: &Console) -> Indicators {
    let (survey, stalls, snapshot, approvals) =
        tokio::join!(api.survey(), api.stalls(), api.finding_snapshot(), api.pending_approvals());
    let is_stalled = stalls.iter().any(|own| own.stall.has_waiting_sites());
    let is_available = match &survey.value {
        Some(survey) => survey.regions.regions.values().all(|own| own.serving && own.durable),
        // Without a survey of the cluster, only this node's own health is known.
        None => {
            let own = api.control.health();
            own.serving && own.durable
        }
    };

    let (level, word, meaning) = if is_available && !is_stalled {
        ("ok", "Healthy", "Events are analyzed, and the results are stored")
    } else {
        ("bad", "Degraded", "Events are waiting, or the results cannot be stored safely")
    };
    let page = api.findings().cluster().map(|_| api.cluster_size().health_page());
    let health = html! {
        a.health #health href=[page] title=(meaning) {
            span class=(level) { (icon(level, "")) b { (word) } }
        }
    };

    Indicators {
        health,
        open_incidents: snapshot.map_or(0, |snapshot| snapshot.records.queue().count()),
        pending_approvals: approvals.value.map_or(0, |approvals| approvals.total),
    }
}

/// Returns the forecast of total event volume.
fn event_outlook(outlooks: &Cached<MeasuredForecasts>) -> Option<&Outlook> {
    let forecasts = &outlooks.value.as_ref()?.forecasts;
    forecasts.outlooks.iter().find(|outlook| outlook.subject.measure == Measure::Events(None))
}

/// Renders the event volume. Until there are hourly counts, the chart shows `recent`, which holds
/// (age in seconds, events per second).
fn events(
    rates: &BTreeMap<String, NodeRate>,
    recent: &[(f64, f64)],
    actors: &Cached<Vec<NodeActors>>,
    outlooks: &Cached<MeasuredForecasts>,
    now: Duration,
    wall: Timestamp,
) -> Html {
    let sum = |field: fn(&NodeRate) -> f64| rates.values().map(field).sum::<f64>().round() as u64;
    let format_rate = |value: u64| if rates.is_empty() { "–".to_owned() } else { number(value) };
    let all = actors
        .value
        .iter()
        .flat_map(|nodes| nodes.iter().filter_map(|node| node.actors.as_ref().ok()));
    let waiting = all.flatten().filter_map(|actor| Some(actor.mailbox?.depth)).sum::<u64>();
    let load = event_outlook(outlooks).filter(|load| !load.series.is_empty());
    let day = load.map(last_day_total);

    html! {
        section.panel #events aria-labelledby="events-title" {
            header { h2 #events-title { "Event volume" } (freshness(actors, now)) }
            div.body {
                dl.figures {
                    div { dt { "Events/s" } dd { (format_rate(sum(|rate| rate.events))) } }
                    div {
                        dt { "Flagged/min" }
                        dd { (format_rate(sum(|rate| rate.flagged))) }
                    }
                    div { dt { "Queued messages" } dd { (number(waiting)) } }
                    @if let Some(day) = day {
                        div { dt { "Last 24 full hours" } dd { (number(day)) } }
                    }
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
fn squares(region: &admin::RegionStatus) -> Html {
    let width = region.nodes.len() * 11;
    let healthy = region.nodes.values().filter(|node| node.reachable).count();
    html! {
        svg.nodes width=(width) height="9" aria-hidden="true" {
            @for (index, node) in region.nodes.values().enumerate() {
                rect class=(if node.reachable { "v" } else { "off" })
                    x=(format!("{}.5", index * 11)) y=".5" width="8" height="8" rx="1.5" {}
            }
        }
        span.sr { (healthy) " of " (region.nodes.len()) " reachable" }
    }
}

fn regions(
    survey: &Cached<ClusterSurvey>,
    rates: &BTreeMap<String, NodeRate>,
    now: Duration,
) -> Html {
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
                        tbody {
                            @for (name, region) in &survey.regions.regions {
                                tr {
                                    th scope="row" { b { (name) } }
                                    td { (squares(region)) }
                                    td { (yes_no(region.serving)) }
                                    td { (yes_no(region.durable)) }
                                    td.r { (number(rate(region))) }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn recent_changes(api: &Console, now: Timestamp) -> Html {
    let last = api.control.read(|log| {
        let (_, entries) =
            log.audit().after(log.audit().count().saturating_sub(MAX_CHANGES as u64));
        // A failed request has two entries, of which only the second is kept.
        changes::outcomes(entries.collect(), |(_, entry, _)| entry)
            .into_iter()
            .map(|(number, entry, _)| (number, entry.clone()))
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
                @for (number, entry) in last.iter().rev() {
                    li id={ "change-" (number) } {
                        (time_tag(entry.at, now))
                        p { b { (visible(&entry.actor)) } " " (visible(&changes::describe(entry))) }
                    }
                }
            }
        }
    }
}
