//! The overview page: items that need attention, open incidents and overall health.

use super::board::Sorted;
use super::look::{Lanes, clock, empty, failed, fresh, icon, sev, whole, yes};
use super::needs::{Need, needs};
use super::pace::Rate;
use super::plot::{self, Frame};
use super::sources::Heard;
use super::threats::{pages, word};
use super::{Ask, Part, Sheet, changes};
use crate::Console;
use admin::actor_admin::message::NodeActors;
use admin::{Error, RegionsStatus, Survey, assignee, label_of};
use datapath::forecast_client::Heard as Forecasts;
use forecast::{Measure, Outlook};
use maud::{Markup, html};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use text::{number, plural, visible};
use threat::{Incident, Timestamp};

/// Beyond this age in seconds, the start time is shown instead of the duration.
const LONG: f64 = 2.0 * 24.0 * 3_600.0;

const INCIDENTS: usize = 20;

/// The number of recent changes listed.
const CHANGES: usize = 6;

/// The size of the event rate chart.
const HOURS: Frame = Frame { past: 24, next: 8, height: 110.0 };

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let (sorted, survey, actors, health, outlooks) =
        tokio::join!(api.sorted(), api.survey(), api.actors(), api.health(), api.outlooks());
    let (now, wall) = (api.now(), api.wall());
    let rates = api.pace.rates(&actors);
    let in_cluster = api.findings().cluster().is_some();
    let needs = needs(&sorted, &survey, &actors, &health, wall, !in_cluster);
    let right = match in_cluster {
        true => vec![
            events(&rates, &api.pace.recent(now), &actors, &outlooks, (now, wall)),
            regions(&survey, &rates, now),
            recent(api, wall),
        ],
        false => vec![recent(api, wall)],
    };
    Sheet {
        title: match needs.len() {
            0 => "Overview".into(),
            count => format!("({count}) Overview"),
        },
        class: "overview",
        head: head(&needs, &sorted, &survey),
        left: vec![queue(&needs), incidents(ask, &sorted, wall, !in_cluster)],
        right,
    }
}

fn head(needs: &[Need], sorted: &Result<Arc<Sorted>, Error>, survey: &Heard<Survey>) -> Part {
    let headline = match needs.len() {
        0 => "Nothing needs you".to_owned(),
        1 => "One thing needs you".to_owned(),
        count => format!("{count} things need you"),
    };
    let known = sorted.as_ref().map_or(0, |sorted| sorted.known) as u64;
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede {
                    @match &survey.value {
                        Some(survey) => { (summary(&survey.regions)) }
                        None => { "These are the findings of one run. " }
                    }
                    @if known == 0 { "Nothing has been found yet." }
                    @else { (plural(known, "finding is", "findings are")) " known: "
                        a href="/summary" { "summary of the week" } "." }
                }
            }
            @if let Some(survey) = &survey.value { (health_lights(&survey.regions)) }
        }
    }
    .into()
}

/// Summarizes the detection status in one sentence.
fn summary(regions: &RegionsStatus) -> Markup {
    let resting: Vec<&str> =
        regions.regions.iter().filter(|(_, r)| !r.serving).map(|(name, _)| &**name).collect();
    html! {
        @if resting.is_empty() { "Detection is running in every region. " }
        @else { "Some events wait for a node in " b { (resting.join(", ")) } ". " }
    }
}

/// Returns the comma-separated names of the regions that fail `is_healthy`.
fn lacking(regions: &RegionsStatus, is: impl Fn(&admin::RegionStatus) -> bool) -> String {
    let all = regions.regions.iter().filter(|(_, region)| !is(region));
    all.map(|(name, _)| &**name).collect::<Vec<_>>().join(", ")
}

fn health_lights(regions: &RegionsStatus) -> Markup {
    let (serving, durable) = (lacking(regions, |r| r.serving), lacking(regions, |r| r.durable));
    let unserved = regions.workloads.values().filter(|workload| !workload.served).count() as u64;
    let workloads = regions.workloads.len() as u64;
    let light = |name: &str, lacks: &str, well: String, ill: String| {
        let class = if lacks.is_empty() { "light ok" } else { "light bad" };
        html! {
            a class=(class) href="/cluster" {
                (icon(if lacks.is_empty() { "ok" } else { "bad" }, ""))
                b { (name) @if !lacks.is_empty() { ": not in " (lacks) } }
                span { (if lacks.is_empty() { well } else { ill }) }
            }
        }
    };
    html! {
        div.health {
            (light("Serving", &serving,
                format!("All {} have an owner", plural(workloads, "workload", "workloads")),
                format!("{} without an owner", plural(unserved, "workload is", "workloads are"))))
            (light("Durable", &durable, "Verdicts are kept on several disks".into(),
                "Too few of its nodes respond".into()))
        }
    }
}

/// Renders the serving and durable indicators of the navigation bar.
pub async fn lights(api: &Console) -> Part {
    let survey = api.survey().await;
    let (serving, durable) = match &survey.value {
        Some(survey) => {
            let regions = &survey.regions;
            (lacking(regions, |r| r.serving), lacking(regions, |r| r.durable))
        }
        None => {
            let (serving, durable) = api.agreement.lights();
            let word = |is: bool| if is { String::new() } else { "this node".to_owned() };
            (word(serving), word(durable))
        }
    };
    let light = |name: &str, lacks: &str| {
        let (mark, class) = if lacks.is_empty() { ("ok", "ok") } else { ("bad", "bad") };
        html! {
            span class=(class) {
                (icon(mark, "")) b { (name) }
                @if !lacks.is_empty() { span.sr { ": not in " (lacks) } }
            }
        }
    };
    let place = api.findings().cluster().map(|_| "/cluster");
    html! { a.lights #lights href=[place] { (light("Serving", &serving))
    (light("Durable", &durable)) } }
    .into()
}

fn queue(needs: &[Need]) -> Part {
    html! {
        section.panel #needs aria-labelledby="needs-title" {
            header {
                h2 #needs-title { "Needs you now" }
                @if !needs.is_empty() {
                    span.more { kbd { "j" } " " kbd { "k" } " to move, " kbd { "Enter" } " to open"
                        }
                }
            }
            @if needs.is_empty() {
                (empty("ok", "ok", "All is done", &html! {
                    "What needs a decision appears here by itself." }))
            }
            ol.queue #queue data-hold {
                @for (n, need) in needs.iter().enumerate() {
                    li id=(need.id) tabindex="-1" data-row {
                        (icon(need.icon, need.class))
                        div { h3 { (need.title) } p { (need.text) } }
                        p.due { b { (need.due) } span { (need.since) } }
                        a.btn.main[n == 0] href=(need.link) { (need.verb) }
                    }
                }
            }
        }
    }
    .into()
}

fn incidents(ask: &Ask, sorted: &Result<Arc<Sorted>, Error>, now: Timestamp, alone: bool) -> Part {
    let body = match sorted {
        Err(error) => failed(Some(&error.to_string())),
        Ok(sorted) if sorted.incidents.is_empty() => {
            let more = match sorted.rows.first() {
                Some(_) => html! { a href="/threats?view=closed" { "Findings that are closed" } },
                None => html! { "Send logs: " code { "watchfire send PATH" } },
            };
            empty("ok", "ok", "No open incidents", &more)
        }
        Ok(sorted) => table(ask, sorted, now, alone),
    };
    let count = sorted.as_ref().map_or(0, |sorted| sorted.incidents.len());
    html! {
        section.panel #incidents aria-labelledby="incidents-title" {
            header {
                h2 #incidents-title { "Open incidents" }
                @if count > 0 { span.soft.num { (count) } }
                (super::look::age(Some(Duration::ZERO)))
                a.more href="/threats" { "All threats" }
            }
            (body)
        }
    }
    .into()
}

fn table(ask: &Ask, sorted: &Sorted, now: Timestamp, alone: bool) -> Markup {
    let count = sorted.incidents.len();
    // Incidents may have been closed since the link to this page was made.
    let last_page = count.saturating_sub(1) / INCIDENTS * INCIDENTS;
    let from = ask.field("from").parse().unwrap_or(0).min(last_page);
    let all = &sorted.incidents[from..count.min(from + INCIDENTS)];
    let lanes = Lanes::over(all.iter().map(|one| (one.first_seen, one.last_seen)), now);
    html! {
        div.scroll {
            table.cards.incidents {
                thead { tr {
                    th scope="col" { "Severity" } th scope="col" { "What" }
                    th.c-lane scope="col" { (lanes.axis()) }
                    th.r scope="col" { "Verdicts" }
                    th scope="col" { (if alone { "Label" } else { "Assignee" }) }
                } }
                tbody #incident-rows data-hold {
                    @for incident in all { (row(sorted, incident, &lanes, alone)) }
                }
            }
        }
        (pages("/", from, INCIDENTS, count))
        @if sorted.left_out > 0 {
            p.none { (plural(sorted.left_out as u64, "finding", "findings"))
                " that are less severe are in no incident." }
        }
    }
}

/// Returns an incident's URL, which is that of its most severe finding.
pub fn link(incident: &Incident) -> String {
    incident.threats.first().map_or_else(|| "/threats".into(), |id| format!("/threats/{id}"))
}

fn row(sorted: &Sorted, incident: &Incident, lanes: &Lanes, alone: bool) -> Markup {
    let records = || incident.threats.iter().filter_map(|id| sorted.record(*id));
    let (owner, label) = (records().find_map(assignee), records().find_map(label_of));
    let key = text::severity_key(incident.severity);
    html! {
        tr id=(visible(&incident.id)) tabindex="-1" data-row {
            td.c-sev { (sev(incident.severity)) }
            th.c-what scope="row" {
                a.name href=(link(incident)) { (visible(&incident.title)) }
            }
            td class={ "c-lane " (key) } {
                (lanes.lane(records().map(|r| (r.first_seen, r.last_seen))))
            }
            td.c-n.r { (number(incident.count)) }
            td.c-own {
                @if alone { span.soft { (label.map_or("none", word)) } }
                @else { (super::look::owner(owner, incident.severity)) }
            }
        }
    }
}

/// Returns the forecast of total event volume.
fn load(outlooks: &Heard<Forecasts>) -> Option<&Outlook> {
    let all = outlooks.value.as_ref()?.outlooks.iter();
    all.into_iter().find(|outlook| outlook.subject.measure == Measure::Events(None))
}

fn events(
    rates: &BTreeMap<String, Rate>,
    recent: &[(f64, f64)],
    actors: &Heard<Vec<NodeActors>>,
    outlooks: &Heard<Forecasts>,
    (now, wall): (Duration, Timestamp),
) -> Part {
    let sum = |of: fn(&Rate) -> f64| rates.values().map(of).sum::<f64>().round() as u64;
    let told = |value: u64| if rates.is_empty() { "–".to_owned() } else { number(value) };
    let all =
        actors.value.iter().flat_map(|nodes| nodes.iter().filter_map(|n| n.actors.as_ref().ok()));
    let waiting = all.flatten().filter_map(|actor| Some(actor.mailbox?.depth)).sum::<u64>();
    let load = load(outlooks).filter(|load| !load.series.is_empty());
    let day = load.map(|load| {
        let values = load.series.values();
        values[values.len().saturating_sub(24)..].iter().sum::<f64>() as u64
    });
    html! {
        section.panel #events aria-labelledby="events-title" {
            header { h2 #events-title { "Events per second" } (fresh(actors, now)) }
            div.body {
                dl.figures {
                    div { dt { "Now" } dd { (told(sum(|rate| rate.events))) } }
                    div { dt { "Flagged/min" } dd { (told(sum(|rate| rate.flagged))) } }
                    div { dt { "Messages waiting" } dd { (number(waiting)) } }
                    div { dt { "Last 24 h" } dd { (day.map_or("–".into(), number)) } }
                }
                @if let Some(load) = load {
                    (plot::hours(load, HOURS, &[], wall))
                    (plot::key(load.forecast.as_ref().ok()))
                } @else {
                    (plot::recent(recent, HOURS.height))
                }
            }
        }
    }
    .into()
}

/// Renders a square per node, filled if the node is reachable.
fn squares(region: &admin::RegionStatus) -> Markup {
    let width = region.nodes.len() * 11;
    let well = region.nodes.values().filter(|node| node.reachable).count();
    html! {
        svg.nodes width=(width) height="9" aria-hidden="true" {
            @for (n, node) in region.nodes.values().enumerate() {
                rect class=(if node.reachable { "v" } else { "off" }) x=(format!("{}.5", n * 11))
                    y=".5" width="8" height="8" rx="1.5" {}
            }
        }
        span.sr { (well) " of " (region.nodes.len()) " respond" }
    }
}

fn regions(survey: &Heard<Survey>, rates: &BTreeMap<String, Rate>, now: Duration) -> Part {
    let rate = |region: &admin::RegionStatus| {
        let all = region.nodes.keys().filter_map(|name| Some(rates.get(name)?.events));
        all.sum::<f64>().round() as u64
    };
    html! {
        section.panel #regions aria-labelledby="regions-title" {
            header {
                h2 #regions-title { "Regions" } (fresh(survey, now))
                a.more href="/cluster" { "Cluster" }
            }
            @match &survey.value {
                None => { (failed(survey.error.as_deref())) }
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
                            td { (yes(region.serving)) }
                            td { (yes(region.durable)) }
                            td.r { (number(rate(region))) }
                        } } }
                    }
                }
            }
        }
    }
    .into()
}

/// Renders the latest audit entries.
fn recent(api: &Console, now: Timestamp) -> Part {
    let last = api.agreement.read(|log| {
        let (_, entries) = log.audit().after(log.audit().count().saturating_sub(CHANGES as u64));
        let told = |(number, entry, _): (u64, &regions::control_log::audit::Entry, _)| {
            (number, entry.at, entry.who.clone(), changes::words(entry))
        };
        entries.map(told).collect::<Vec<_>>()
    });
    let last = last.unwrap_or_default();
    html! {
        section.panel #changes aria-labelledby="changes-title" {
            header {
                h2 #changes-title { "Recent changes" }
                (super::look::age(Some(Duration::ZERO)))
                a.more href="/audit" { "Audit log" }
            }
            @if last.is_empty() { p.none { "Nobody has changed anything yet." } }
            ol.log {
                @for (number, at, who, words) in last.iter().rev() {
                    li id={ "change-" (number) } {
                        (super::look::when(*at, now)) p { b { (visible(who)) } " " (visible(words))
                            }
                    }
                }
            }
        }
    }
    .into()
}

/// Returns the time elapsed since `from` and the start time, as text.
pub fn since(from: Timestamp, now: Timestamp) -> (String, String) {
    let (secs, clock) = (now.since(from).max(0.0), clock(from, now));
    if secs > LONG {
        // An old log's timestamps do not reflect how long the item has been waiting.
        return (clock, String::new());
    }
    (whole(Duration::from_secs_f64(secs)), format!("since {clock}"))
}
