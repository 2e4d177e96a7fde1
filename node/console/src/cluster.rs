//! The cluster page: links between regions, nodes, Raft state, workload ownership, and region
//! operations with their plans.

use super::look::{ago, bar, failed, fresh, icon};
use super::map::{MOST, Place, map};
use super::pace::Rate;
use super::sources::Heard;
use super::{Ask, Part, Sheet};
use crate::Console;
use admin::{Error, MovePlan, RegionStatus, Seat, Survey};
use maud::{Markup, html};
use regions::orders::Order;
use regions::roles::Resource;
use std::collections::BTreeMap;
use std::time::Duration;
use text::{list, number, plural, visible};

/// A link whose last heartbeat is older than this is shown as down. Nodes send heartbeats twice a
/// second.
const SILENT_MS: u64 = 3_000;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let (survey, actors) = tokio::join!(api.survey(), api.actors());
    let now = api.now();
    let Some(seen) = &survey.value else {
        let why = failed(survey.error.as_deref());
        let left = vec![html! { section.panel #links { (why) } }.into()];
        let head = html! { div.head #head { h1 { "The cluster does not answer" } } }.into();
        return Sheet { title: "Cluster".into(), class: "cluster", head, left, right: Vec::new() };
    };
    let rates = api.pace.rates(&actors);
    let (region, order) = wanted(ask, seen);
    let plan = match (api.findings().cluster(), order) {
        (Some(cluster), Some(order)) => Some(cluster.plan_order(&region, Some(order)).await),
        _ => None,
    };
    Sheet {
        title: "Cluster".into(),
        class: "cluster",
        head: head(seen),
        left: vec![
            links(&survey, seen, now),
            nodes(&survey, seen, &rates, now),
            raft(&survey, seen, now),
            workloads(&survey, seen, now),
        ],
        right: vec![orders(ask, seen, &region, order, plan)],
    }
}

/// Returns the region and operation selected in the URL. Defaults to the least healthy region.
fn wanted(ask: &Ask, seen: &Survey) -> (String, Option<Order>) {
    let all = &seen.regions.regions;
    let named = all.keys().find(|name| **name == ask.field("region"));
    let worst = || all.iter().min_by_key(|(_, region)| (region.serving, region.durable));
    let region = named.or_else(|| worst().map(|(name, _)| name)).cloned().unwrap_or_default();
    (region, Order::of(ask.field("order")))
}

/// Returns the names of the region's unreachable nodes.
fn away(region: &RegionStatus) -> Vec<String> {
    let away = region.nodes.iter().filter(|(_, node)| !node.reachable);
    away.map(|(name, _)| name.clone()).collect()
}

fn head(seen: &Survey) -> Part {
    let regions = &seen.regions.regions;
    let lacks = |is: fn(&RegionStatus) -> bool| {
        let all = regions.iter().filter(|(_, region)| !is(region));
        all.map(|(name, _)| name.clone()).collect::<Vec<_>>()
    };
    let (resting, fragile) = (lacks(|r| r.serving), lacks(|r| r.durable));
    let silent: Vec<String> = regions.values().flat_map(away).collect();
    let headline = match (resting.as_slice(), fragile.as_slice(), silent.as_slice()) {
        ([], [], []) => "All nodes respond".to_owned(),
        ([], [], [one]) => format!("{one} does not respond"),
        ([], [], all) => format!("{} nodes do not respond", all.len()),
        ([], all, _) if all.len() == 1 => format!("Region {} is not durable", all[0]),
        ([], all, _) => format!("Regions {} are not durable", list(all)),
        (all, ..) if all.len() == 1 => format!("Region {} does not serve", all[0]),
        (all, ..) => format!("Regions {} do not serve", list(all)),
    };
    let nodes = seen.members.len() as u64;
    let orders = regions.iter().filter_map(|(name, region)| Some((name, region.order?)));
    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                (plural(nodes, "node", "nodes")) " in " (plural(regions.len() as u64, "region",
                    "regions")) ". "
                @if !silent.is_empty() { b { (list(&silent)) } " can't be reached. " }
                @for (name, order) in orders { b { (name) } " has the order " (order) ". " }
                @if silent.is_empty() && resting.is_empty() {
                    "Each workload has an owner, and verdicts are kept on several disks."
                }
            }
        } }
    }
    .into()
}

/// Returns the age in milliseconds of the latest heartbeat that any node in `by` received from
/// region `from`.
fn heard(seen: &Survey, from: &str, by: &str) -> Option<u64> {
    let listeners = seen.members.values().filter(|seat| seat.region == by);
    let news = listeners.filter_map(|seat| seat.says.as_ref()).flat_map(|says| &says.heard_ms);
    let is_from = |name: &String| seen.members.get(name).is_some_and(|seat| seat.region == from);
    news.filter(|(name, _)| is_from(name)).filter_map(|(_, ms)| *ms).min()
}

fn links(survey: &Heard<Survey>, seen: &Survey, now: Duration) -> Part {
    let names: Vec<&str> = seen.regions.regions.keys().map(String::as_str).collect();
    let answers = |region: &str| {
        let mut all = seen.members.values().filter(|seat| seat.region == region);
        all.any(|seat| seat.says.is_some())
    };
    let pairs = || names.iter().flat_map(|a| names.iter().map(move |b| (*a, *b)));
    let hears = pairs()
        .filter(|(from, by)| from != by && answers(by))
        .map(|(from, by)| ((from, by), heard(seen, from, by).is_some_and(|ms| ms < SILENT_MS)))
        .collect();
    let leader = seen.members.values().find(|seat| is_leader(seat)).map(|seat| &seat.region);
    let place = |name: &&'_ str| {
        let region = &seen.regions.regions[*name];
        let (all, well) = (region.nodes.len(), region.nodes.len() - away(region).len());
        let count = if all == well {
            plural(all as u64, "node", "nodes")
        } else {
            format!("{well} of {all} nodes")
        };
        let leads = leader.is_some_and(|leader| leader == name);
        (count + if leads { ", leader" } else { "" }, !region.serving || !region.durable)
    };
    let notes: Vec<(String, bool)> = names.iter().map(place).collect();
    let places: Vec<Place<'_>> =
        names.iter().zip(notes).map(|(name, (note, bad))| Place { name, note, bad }).collect();
    let cell = |from: &str, by: &str| match heard(seen, from, by) {
        _ if from == by || !answers(by) => html! { td.r.soft { "–" } },
        Some(ms) if ms < SILENT_MS => html! { td.r { (ago(ms)) } },
        Some(ms) => html! { td.r.bad { b { (ago(ms)) } } },
        None => html! { td.r.bad { b { "never" } } },
    };
    html! {
        section.panel #links aria-labelledby="links-title" {
            header { h2 #links-title { "Links" } span.more { "one arrow per direction" }
                (fresh(survey, now)) }
            div.body.cols.links {
                @if places.len() <= MOST { figure { (map(&places, &hears)) } }
                @if names.len() > 1 { div.scroll { table.plain.heard {
                    caption { "Last message received" }
                    thead { tr { th scope="col" { "From" }
                        @for by in &names { th.r scope="col" { "by " (by) } } } }
                    tbody { @for from in &names { tr {
                        th scope="row" { (from) } @for by in &names { (cell(from, by)) }
                    } } }
                } } }
            }
        }
    }
    .into()
}

fn is_leader(seat: &Seat) -> bool {
    seat.says.as_ref().is_some_and(|says| says.role == "leader")
}

fn nodes(
    survey: &Heard<Survey>,
    seen: &Survey,
    rates: &BTreeMap<String, Rate>,
    now: Duration,
) -> Part {
    let well = seen.members.values().filter(|seat| seat.says.is_some()).count();
    let most = rates.values().map(|rate| rate.events).fold(1.0, f64::max);
    html! {
        section.panel #nodes aria-labelledby="nodes-title" {
            header { h2 #nodes-title { "Nodes" }
                span.soft { (well) " of " (seen.members.len()) " respond" } (fresh(survey, now)) }
            div.body.cols.three {
                @for (name, region) in &seen.regions.regions {
                    section aria-label={ "Region " (name) } {
                        h3 { (name) " " span.soft {
                            @if region.serving { "serving, " } @else { b.bad { "not serving" } ", "
                                }
                            @if region.durable { "durable" } @else { b.bad { "not durable" } }
                        } }
                        table.plain.nodes-of {
                            thead { tr { th scope="col" { "Node" } th.r scope="col" { "Workloads" }
                                th.r scope="col" colspan="2" { "Events/s" } } }
                            tbody { @for (node, status) in &region.nodes {
                                @let seat = seen.members.get(node);
                                tr id={ "node-" (node) }
                                    class=[(!status.reachable).then_some("gone-away")] {
                                    th scope="row" { b { (node) } " " i { (role(seat)) } }
                                    @if status.reachable {
                                        @let rate = rates.get(node).map_or(0.0, |rate| rate.events);
                                        td.r { (status.leases) }
                                        td.bar { (bar(rate / most, None, "v")) }
                                        td.r { (number(rate.round() as u64)) }
                                    } @else {
                                        td colspan="3" { (icon("off", "bad")) " no response"
                                            @if let Some(ms) = status.heard_ms { ", silent for "
                                                (ago(ms)) } }
                                    }
                                }
                            } }
                        }
                    }
                }
            }
        }
    }
    .into()
}

fn role(seat: Option<&Seat>) -> &str {
    match seat {
        Some(seat) if is_leader(seat) => "leader",
        Some(seat) if seat.votes => "voter",
        _ => "",
    }
}

fn raft(survey: &Heard<Survey>, seen: &Survey, now: Duration) -> Part {
    let voters: Vec<(&String, &Seat)> =
        seen.members.iter().filter(|(_, seat)| seat.votes).collect();
    let applied = |seat: &Seat| seat.says.as_ref().map(|says| says.applied);
    let last = voters.iter().filter_map(|(_, seat)| applied(seat)).max().unwrap_or(0);
    let leader = seen.members.iter().find(|(_, seat)| is_leader(seat));
    let heard = |name: &String| leader?.1.says.as_ref()?.heard_ms.get(name).copied().flatten();
    let majority = voters.len() / 2 + 1;
    html! {
        section.panel #raft aria-labelledby="raft-title" {
            header { h2 #raft-title { "Agreement" }
                span.more { "term " (seen.term) ", "
                    @match leader { Some((name, _)) => { "led by " (name) } None => { b.bad {
                        "no leader" } } } }
                (fresh(survey, now)) }
            div.body {
                table.plain.raft {
                    thead { tr { th scope="col" { "Voter" } th scope="col" { "Log applied" }
                        th.r scope="col" { "Behind" } th.r scope="col" { "Heard by the leader" } } }
                    tbody { @for (name, seat) in &voters { tr {
                        th scope="row" { (name) }
                        @match applied(seat) {
                            Some(applied) => {
                                td.bar { (bar(applied as f64 / last.max(1) as f64, None, "v")) }
                                td.r { (number(last - applied)) }
                            }
                            None => { td.bad colspan="2" { "no response" } }
                        }
                        td.r { @match heard(name) {
                            _ if is_leader(seat) => { "–" }
                            Some(ms) => { (ago(ms)) }
                            None => { "never" }
                        } }
                    } } }
                }
                p.note { (majority) " of " (plural(voters.len() as u64, "voter has", "voters have"))
                    " to agree; " (voters.len() - majority) " may fail." }
            }
        }
    }
    .into()
}

fn workloads(survey: &Heard<Survey>, seen: &Survey, now: Duration) -> Part {
    let all = &seen.regions.workloads;
    let squares = |home: &str| {
        let own: Vec<_> = all.iter().filter(|(_, workload)| workload.home == home).collect();
        let width = own.len() * 17;
        html! {
            svg.blocks viewBox=(format!("0 0 {} 15", width.max(17 * 22))) aria-hidden="true" {
                @for (n, (number, workload)) in own.iter().enumerate() {
                    @let class = match (workload.served, workload.region.as_deref() == Some(home)) {
                        (false, _) => "lost-one",
                        (true, true) => "v",
                        (true, false) => "moved",
                    };
                    rect class=(class) x=(format!("{}.5", n * 17)) y=".5" width="14" height="14"
                        rx="2.5" {
                        title { "workload " (number) ": "
                            (workload.owner.as_deref().unwrap_or("nobody")) }
                    }
                }
            }
        }
    };
    let words = |home: &str| {
        let own = || all.values().filter(|workload| workload.home == home);
        let elsewhere = own().filter(|w| w.served && w.region.as_deref() != Some(home)).count();
        let unserved = own().filter(|w| !w.served).count();
        let mut text = format!("{} at home here", own().count());
        if elsewhere > 0 {
            text += &format!(", {elsewhere} served elsewhere");
        }
        if unserved > 0 {
            text += &format!(", {unserved} without an owner");
        }
        text
    };
    html! {
        section.panel #workloads aria-labelledby="work-title" {
            header { h2 #work-title { "Workloads" } span.more { "by home region" }
                (fresh(survey, now)) }
            ul.body.works { @for home in seen.regions.regions.keys() {
                li { b { (home) } (squares(home)) span { (words(home)) } }
            } }
        }
    }
    .into()
}

/// Describes the effect of a region operation.
const fn means(order: Order) -> &'static str {
    match order {
        Order::Drain => {
            "Its nodes hand over what they have, one workload after the other, and keep running. \
                Meant \
             for maintenance."
        }
        Order::Failover => "It counts as failed: other regions take over its workloads.",
        Order::Isolate => "It counts as cut off: as failed, and none of its nodes may act.",
    }
}

const ORDERS: [(Order, &str); 3] =
    [(Order::Drain, "Drain"), (Order::Failover, "Fail over"), (Order::Isolate, "Isolate")];

fn orders(
    ask: &Ask,
    seen: &Survey,
    region: &str,
    order: Option<Order>,
    plan: Option<Result<MovePlan, Error>>,
) -> Part {
    let has = seen.regions.regions.get(region).and_then(|region| region.order);
    let may = ask.may(Resource::Regions);
    let troubled = seen.regions.regions.get(region).is_some_and(|r| !r.serving || !r.durable);
    html! {
        section.panel.urgent[troubled] #orders aria-labelledby="orders-title" {
            header { h2 #orders-title { "Orders for a region" } }
            div.body.stack {
                form.stack method="get" action="/cluster" data-auto {
                    label.field { span { "Region" } select name="region" {
                        @for name in seen.regions.regions.keys() {
                            option value=(name) selected[name == region] { (name) }
                        }
                    } }
                    @if has.is_none() {
                        div.seg role="radiogroup" aria-label="Order" {
                            @for (one, name) in ORDERS {
                                label { input type="radio" name="order" value=(one.word())
                                    checked[order == Some(one)]; (name) }
                            }
                        }
                    }
                    noscript { button.btn { "Show the plan" } }
                }
                @match (has, order) {
                    (Some(has), _) => { (end(region, has, may)) }
                    (None, Some(order)) => { (confirm(region, order, plan, may)) }
                    (None, None) => { p.soft {
                        "Choose an order to see its plan. Nothing happens before you \
                                                confirm it." } }
                }
                @if !may {
                    p.soft { "Your role " (ask.role)
                        " may look; a platform operator may give orders." }
                }
            }
        }
    }
    .into()
}

fn end(region: &str, has: Order, may: bool) -> Markup {
    html! {
        p { b { (region) } " has the order " b { (has) } ". " (means(has)) }
        form.stack method="post" action="/do/end-order" {
            input type="hidden" name="region" value=(region);
            input type="hidden" name="back" value={ "/cluster?region=" (region) };
            div.plan { h3 { "What will happen" } ul {
                li { "Workloads that are at home in " (region) " return, one after the other." } } }
            (reason("maintenance is over"))
            div.acts { button.btn.main disabled[!may] { "End the order" } }
        }
    }
}

/// Renders the input for the reason that is recorded in the audit log.
pub fn reason(example: &str) -> Markup {
    html! {
        label.field { span { "Reason (goes to the audit log)" }
            input name="reason" required maxlength="120" placeholder={ "e.g. " (example) }; }
    }
}

fn confirm(region: &str, order: Order, plan: Option<Result<MovePlan, Error>>, may: bool) -> Markup {
    let plan = match plan {
        Some(Ok(plan)) => plan,
        Some(Err(error)) => return failed(Some(&error.to_string())),
        None => return failed(None),
    };
    let name = ORDERS.iter().find(|(one, _)| *one == order).map_or("", |(_, name)| name);
    let moves = plan.steps.len().saturating_sub(1) as u64;
    html! {
        p { (means(order)) }
        form.stack method="post" action="/do/order" {
            input type="hidden" name="region" value=(region);
            input type="hidden" name="order" value=(order.word());
            input type="hidden" name="back" value={ "/cluster?region=" (region) };
            div.plan {
                h3 { "Plan: " (plural(moves, "move", "moves")) }
                ol.steps {
                    li { "Note the order in the control log" }
                    @for (to, count) in &plan.to {
                        li { "Move " b { (plural(*count as u64, "workload", "workloads")) } " to "
                            (to) }
                    }
                }
                @if moves > 0 {
                    details { summary { "Each move" }
                        ul { @for step in plan.steps.iter().skip(1) { li { (visible(step)) } } } }
                }
                @for step in &plan.unplaced { p.warn { (visible(step)) } }
            }
            dl.facts {
                dt { "Duration" } dd { "some seconds; events wait meanwhile" }
                dt { "Data loss" } dd { "no verdicts; up to 10 s of the history of hosts when \
                    nodes are gone" }
                dt { "Undo" } dd { "end the order" }
            }
            (reason("new kernel on all nodes"))
            div.acts { button.btn.main disabled[!may] { (name) " " (region) } }
        }
        p.twin.soft { "The same: " code { "watchfire region " (order) " " (region) } }
    }
}
