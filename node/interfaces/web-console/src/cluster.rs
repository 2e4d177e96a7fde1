//! The cluster page: links between regions, nodes, Raft state, workload ownership, and region
//! operations with their plans.
//!
//! A region is serving if all of its workloads have an active owner, and durable if most of its
//! nodes can commit writes.
//!
//! The panels show one *survey*, in which each member that responded has a `report`. A workload is
//! *based* in its home region, but may be served elsewhere.

use super::map::{LinkStates, MAX_REGIONS, RegionBox, map};
use super::throughput::NodeRate;
use super::widgets::{bar, error_panel, error_state, format_age, freshness, icon, reason_field};
use super::{Console, PageContent, PageRequest};
use admin::{ClusterSurvey, Error, MemberSummary, MovePlan, RegionStatus};
use cluster::control::NodeRole;
use coordination::directives::RegionDirective;
use coordination::roles::Resource;
use formatting::{list, number, plural, visible};
use maud::{Html, html};
use std::collections::BTreeMap;

/// A link whose last heartbeat is older than this is shown as down. Nodes send heartbeats twice a
/// second.
const MAX_SILENCE_MS: u64 = 3_000;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let (survey, actors) = tokio::join!(api.survey(), api.actors());
    let fresh = freshness(&survey, api.now());
    let Some(snapshot) = &survey.value else {
        let panel = error_panel("links", survey.error.as_deref());
        return PageContent::unavailable("Cluster", "cluster", "Cluster unreachable", panel);
    };

    let rates = api.throughput.rates(&actors);
    let (region, order) = selection(request, snapshot);
    let plan = match (api.findings().cluster(), order) {
        (Some(cluster), Some(order)) => Some(cluster.plan_order(&region, Some(order)).await),
        _ => None,
    };

    PageContent {
        title: "Cluster".into(),
        class: "cluster",
        head: head(snapshot),
        left: vec![
            links(snapshot, &fresh),
            nodes(snapshot, &rates, &fresh),
            raft(snapshot, &fresh),
            workloads(snapshot, &fresh),
        ],
        right: vec![orders(request, snapshot, &region, order, plan)],
    }
}

/// Returns the region and operation selected in the URL. Defaults to the least healthy region.
fn selection(request: &PageRequest, snapshot: &ClusterSurvey) -> (String, Option<RegionDirective>) {
    let all = &snapshot.regions.regions;
    let named = all.keys().find(|name| **name == request.param("region"));
    let worst = || all.iter().min_by_key(|(_, region)| (region.serving, region.durable));
    let region = named.or_else(|| worst().map(|(name, _)| name)).cloned().unwrap_or_default();
    (region, RegionDirective::parse(request.param("order")))
}

fn unreachable_nodes(region: &RegionStatus) -> Vec<String> {
    let unreachable = region.nodes.iter().filter(|(_, node)| !node.reachable);
    unreachable.map(|(name, _)| name.clone()).collect()
}

fn head(snapshot: &ClusterSurvey) -> Html {
    let regions = &snapshot.regions.regions;
    let regions_without = |has_property: fn(&RegionStatus) -> bool| {
        let all = regions.iter().filter(|(_, region)| !has_property(region));
        all.map(|(name, _)| name.clone()).collect::<Vec<_>>()
    };
    let not_serving = regions_without(|status| status.serving);
    let not_durable = regions_without(|status| status.durable);
    let silent: Vec<String> = regions.values().flat_map(unreachable_nodes).collect();

    let headline = match (not_serving.as_slice(), not_durable.as_slice(), silent.as_slice()) {
        ([], [], []) => "All nodes are reachable".to_owned(),
        ([], [], [one]) => format!("{one} is unreachable"),
        ([], [], all) => format!("{} nodes are unreachable", all.len()),
        ([], [one], _) => format!("Region {one} is not durable: too few nodes reachable"),
        ([], all, _) => format!("Regions {} are not durable: too few nodes reachable", list(all)),
        ([one], ..) => format!("Region {one} is not serving"),
        (all, ..) => format!("Regions {} are not serving", list(all)),
    };

    let nodes = snapshot.members.len() as u64;
    let orders = regions.iter().filter_map(|(name, region)| Some((name, region.order?)));
    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                (plural(nodes, "node", "nodes")) " in "
                (plural(regions.len() as u64, "region", "regions")) ". "
                @if !silent.is_empty() { b { (list(&silent)) } " cannot be reached. " }
                @for (name, order) in orders { "Region " b { (name) } " is " (state(order)) ". " }
                @if silent.is_empty() && not_serving.is_empty() {
                    "Every workload is running on a node. "
                }
                a href="/sites" { "Sites and load" }
            }
        } }
    }
}

/// Returns the age in milliseconds of the latest heartbeat that any node in `by` received from
/// region `from`.
fn heartbeat_age(snapshot: &ClusterSurvey, from: &str, by: &str) -> Option<u64> {
    let listeners = snapshot.members.values().filter(|member| member.region == by);
    let heartbeats = listeners
        .filter_map(|member| member.report.as_ref())
        .flat_map(|report| &report.heartbeat_age_ms);
    let is_from =
        |name: &String| snapshot.members.get(name).is_some_and(|member| member.region == from);
    heartbeats.filter(|(name, _)| is_from(name)).filter_map(|(_, ms)| *ms).min()
}

fn is_reachable(snapshot: &ClusterSurvey, region: &str) -> bool {
    snapshot.members.values().any(|member| member.region == region && member.report.is_some())
}

/// Returns the links into the reachable regions. Only the receiver can tell whether one is up.
fn link_states<'a>(snapshot: &ClusterSurvey, names: &[&'a str]) -> LinkStates<'a> {
    let mut states = LinkStates::new();
    for &by in names.iter().filter(|by| is_reachable(snapshot, by)) {
        for &from in names.iter().filter(|from| **from != by) {
            let is_up = heartbeat_age(snapshot, from, by).is_some_and(|ms| ms < MAX_SILENCE_MS);
            states.insert((from, by), is_up);
        }
    }
    states
}

fn region_boxes(snapshot: &ClusterSurvey) -> Vec<RegionBox<'_>> {
    let leader =
        snapshot.members.values().find(|member| is_leader(member)).map(|member| &member.region);

    let mut boxes = Vec::new();
    for (name, region) in &snapshot.regions.regions {
        let all = region.nodes.len();
        let count = match unreachable_nodes(region).len() {
            0 => plural(all as u64, "node", "nodes"),
            down => format!("{} of {all} nodes", all - down),
        };
        let note = count + if leader == Some(name) { ", leader" } else { "" };
        boxes.push(RegionBox { name, note, is_unhealthy: !region.serving || !region.durable });
    }
    boxes
}

fn heartbeat_cell(snapshot: &ClusterSurvey, from: &str, by: &str) -> Html {
    if from == by || !is_reachable(snapshot, by) {
        return html! { td.r.soft { "–" } };
    }
    match heartbeat_age(snapshot, from, by) {
        Some(ms) if ms < MAX_SILENCE_MS => html! { td.r { (format_age(ms)) } },
        Some(ms) => html! { td.r.bad { b { (format_age(ms)) } } },
        None => html! { td.r.bad { b { "never" } } },
    }
}

fn links(snapshot: &ClusterSurvey, fresh: &Html) -> Html {
    let names: Vec<&str> = snapshot.regions.regions.keys().map(String::as_str).collect();
    let link_states = link_states(snapshot, &names);
    let boxes = region_boxes(snapshot);

    html! {
        section.panel #links aria-labelledby="links-title" {
            header { h2 #links-title { "Links" } span.more { "one arrow per direction" } (fresh) }

            div.body.cols.links {
                @if boxes.len() <= MAX_REGIONS { figure { (map(&boxes, &link_states)) } }
                @if names.len() > 1 {
                    div.scroll { table.plain.heard {
                        caption { "Last message received" }
                        thead { tr {
                            th scope="col" { "From" }
                            @for by in &names { th.r scope="col" { "to " (by) } }
                        } }
                        tbody {
                            @for from in &names {
                                tr {
                                    th scope="row" { (from) }
                                    @for by in &names { (heartbeat_cell(snapshot, from, by)) }
                                }
                            }
                        }
                    } }
                }
            }
        }
    }
}

fn is_leader(member: &MemberSummary) -> bool {
    member.report.as_ref().is_some_and(|report| report.role == NodeRole::Leader)
}

fn nodes(snapshot: &ClusterSurvey, rates: &BTreeMap<String, NodeRate>, fresh: &Html) -> Html {
    let reachable = snapshot.members.values().filter(|member| member.report.is_some()).count();

    html! {
        section.panel #nodes aria-labelledby="nodes-title" {
            header {
                h2 #nodes-title { "Nodes" }
                span.soft { (reachable) " of " (snapshot.members.len()) " reachable" } (fresh)
            }
            div.body.cols.three {
                @for (name, region) in &snapshot.regions.regions {
                    section aria-label={ "Region " (name) } {
                        h3 {
                            (name) " "
                            span.soft {
                                @if region.serving { "serving" } @else { b.bad { "not serving" } }
                                ", "
                                @if region.durable { "durable" } @else { b.bad { "not durable" } }
                            }
                        }
                        (node_table(snapshot, region, rates))
                    }
                }
            }
        }
    }
}

/// Renders a region's nodes. The bars are relative to the busiest node of the whole cluster.
fn node_table(
    snapshot: &ClusterSurvey,
    region: &RegionStatus,
    rates: &BTreeMap<String, NodeRate>,
) -> Html {
    let max_rate = rates.values().map(|rate| rate.events).fold(1.0, f64::max);

    html! {
        table.plain.nodes-of {
            thead { tr {
                th scope="col" { "Node" } th.r scope="col" { "Workloads" }
                th.r scope="col" colspan="2" { "Events/s" }
            } }

            tbody {
                @for (node, status) in &region.nodes {
                    @let member = snapshot.members.get(node);
                    tr id={ "node-" (node) } class=[(!status.reachable).then_some("gone-away")] {
                        th scope="row" { b { (node) } " " i { (role(member)) } }
                        @if status.reachable {
                            @let rate = rates.get(node).map_or(0.0, |rate| rate.events);
                            td.r { (status.leases) }
                            td.bar { (bar(rate / max_rate, None, "v")) }
                            td.r { (number(rate.round() as u64)) }
                        } @else {
                            td colspan="3" {
                                (icon("off", "bad")) " unreachable"
                                @if let Some(ms) = status.heard_ms {
                                    ", last seen " (format_age(ms))
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn role(member: Option<&MemberSummary>) -> &str {
    match member {
        Some(member) if is_leader(member) => "leader",
        Some(member) if member.is_voter => "voter",
        _ => "",
    }
}

fn raft(snapshot: &ClusterSurvey, fresh: &Html) -> Html {
    let voters: Vec<(&String, &MemberSummary)> =
        snapshot.members.iter().filter(|(_, member)| member.is_voter).collect();
    let applied = |member: &MemberSummary| member.report.as_ref().map(|report| report.applied);
    let last = voters.iter().filter_map(|(_, member)| applied(member)).max().unwrap_or(0);
    let leader = snapshot.members.iter().find(|(_, member)| is_leader(member));
    let leader_report = leader.and_then(|(_, member)| member.report.as_ref());
    let leader_heartbeat_age =
        |name: &String| leader_report?.heartbeat_age_ms.get(name).copied().flatten();
    let quorum = voters.len() / 2 + 1;

    html! {
        section.panel #raft aria-labelledby="raft-title" {
            header {
                h2 #raft-title { "Raft consensus" }
                span.more {
                    "term " (snapshot.term) ", "
                    @match leader {
                        Some((name, _)) => { "leader " (name) }
                        None => { b.bad {
                            "no leader"
                        } }
                    }
                }
                (fresh)
            }

            div.body {
                table.plain.raft {
                    thead { tr {
                        th scope="col" { "Voter" } th scope="col" { "Log applied" }
                        th.r scope="col" { "Lag" } th.r scope="col" { "Last heartbeat" }
                    } }

                    tbody {
                        @for (name, member) in &voters {
                            tr {
                                th scope="row" { (name) }
                                @match applied(member) {
                                    Some(applied) => {
                                        td.bar {
                                            (bar(applied as f64 / last.max(1) as f64, None, "v"))
                                        }
                                        td.r { (number(last - applied)) }
                                    }
                                    None => { td.bad colspan="2" { "unreachable" } }
                                }
                                td.r {
                                    @match leader_heartbeat_age(name) {
                                        _ if is_leader(member) => { "–" }
                                        Some(ms) => { (format_age(ms)) }
                                        None => { "never" }
                                    }
                                }
                            }
                        }
                    }
                }

                p.note {
                    (quorum) " of " (plural(voters.len() as u64, "voter", "voters"))
                    " required for a quorum, so " (voters.len() - quorum) " can safely fail."
                }
            }
        }
    }
}

/// Draws one square for each workload that is based in the region `home`.
fn workload_squares(snapshot: &ClusterSurvey, home: &str) -> Html {
    let all = &snapshot.regions.workloads;
    let own: Vec<_> = all.iter().filter(|(_, workload)| workload.home == home).collect();

    // A square and its gap are 17 units wide. The view box has room for at least 22, so that a few
    // squares are not scaled up to fill it.
    let width = own.len() * 17;
    html! {
        svg.blocks viewBox=(format!("0 0 {} 15", width.max(17 * 22))) aria-hidden="true" {
            @for (index, (number, workload)) in own.iter().enumerate() {
                @let class = match (workload.served, workload.region.as_deref() == Some(home)) {
                    (false, _) => "lost-one",
                    (true, true) => "v",
                    (true, false) => "moved",
                };
                rect class=(class) x=(format!("{}.5", index * 17)) y=".5" width="14" height="14"
                    rx="2.5"
                {
                    title {
                        "workload " (number) ": "
                        (workload.owner.as_deref().unwrap_or("no owner"))
                    }
                }
            }
        }
    }
}

fn describe_workloads(snapshot: &ClusterSurvey, home: &str) -> String {
    let all = &snapshot.regions.workloads;
    let own = || all.values().filter(|workload| workload.home == home);
    let elsewhere = own()
        .filter(|workload| workload.served && workload.region.as_deref() != Some(home))
        .count();
    let unserved = own().filter(|workload| !workload.served).count();

    let mut text = format!("{} based here", own().count());
    if elsewhere > 0 {
        text += &format!(", {elsewhere} served elsewhere");
    }
    if unserved > 0 {
        text += &format!(", {unserved} not running");
    }
    text
}

fn workloads(snapshot: &ClusterSurvey, fresh: &Html) -> Html {
    html! {
        section.panel #workloads aria-labelledby="work-title" {
            header { h2 #work-title { "Workloads" } span.more { "by home region" } (fresh) }
            ul.body.works {
                @for home in snapshot.regions.regions.keys() {
                    li {
                        b { (home) } (workload_squares(snapshot, home))
                        span { (describe_workloads(snapshot, home)) }
                    }
                }
            }
        }
    }
}

const fn state(order: RegionDirective) -> &'static str {
    match order {
        RegionDirective::Drain => "drained",
        RegionDirective::Failover => "failed over",
        RegionDirective::Isolate => "isolated",
    }
}

const fn describe_order(order: RegionDirective) -> &'static str {
    match order {
        RegionDirective::Drain => {
            "A drain moves the region's workloads away one at a time while its nodes keep \
             running. Use it for maintenance."
        }
        RegionDirective::Failover => "In a failover, other regions take over the workloads.",
        RegionDirective::Isolate => {
            "Isolation is a failover in which the region's nodes stop work even if no other node \
             can take over."
        }
    }
}

const ORDERS: [(RegionDirective, &str); 3] = [
    (RegionDirective::Drain, "Drain"),
    (RegionDirective::Failover, "Fail over"),
    (RegionDirective::Isolate, "Isolate"),
];

/// Renders the choice of a region and an operation, with the plan to confirm. A region that is
/// already under an order can only be resumed.
fn orders(
    request: &PageRequest,
    snapshot: &ClusterSurvey,
    region: &str,
    order: Option<RegionDirective>,
    plan: Option<Result<MovePlan, Error>>,
) -> Html {
    let current = snapshot.regions.regions.get(region).and_then(|region| region.order);
    let can_write = request.can_write(Resource::Regions);
    let troubled = snapshot
        .regions
        .regions
        .get(region)
        .is_some_and(|status| !status.serving || !status.durable);

    html! {
        section.panel.urgent[troubled] #orders aria-labelledby="orders-title" {
            header { h2 #orders-title { "Region operations" } }

            div.body.stack {
                // `data-auto` submits the form on every change, which loads the plan.
                form.stack method="get" action="/cluster" data-auto {
                    label.field {
                        span { "Region" }
                        select name="region" {
                            @for name in snapshot.regions.regions.keys() {
                                option value=(name) selected[name == region] { (name) }
                            }
                        }
                    }

                    @if current.is_none() {
                        div.seg role="radiogroup" aria-label="Operation" {
                            @for (choice, name) in ORDERS {
                                label {
                                    input type="radio" name="order" value=(choice.as_str())
                                        checked[order == Some(choice)];
                                    (name)
                                }
                            }
                        }
                    }

                    noscript { button.btn { "Show plan" } }
                }

                @match (current, order) {
                    (Some(current), _) => { (resume_form(region, current, can_write)) }
                    (None, Some(order)) => { (confirm_form(region, order, plan, can_write)) }
                    (None, None) => { p.soft {
                        "Select an operation to preview its plan."
                    } }
                }
                @if !can_write {
                    p.soft {
                        "Your role " (request.role)
                        " lacks permission; ask a platform operator."
                    }
                }
            }
        }
    }
}

fn resume_form(region: &str, current: RegionDirective, can_write: bool) -> Html {
    html! {
        p {
            "Region " b { (region) } " is " b { (state(current)) } ". What this operation does: "
            (describe_order(current))
        }
        form.stack method="post" action="/do/end-order" {
            input type="hidden" name="region" value=(region);
            input type="hidden" name="back" value={ "/cluster?region=" (region) };
            div.plan {
                h3 { "Impact" }
                ul {
                    li { "Workloads based in " (region) " move back one at a time." }
                }
            }
            (reason_field("maintenance complete"))
            div.acts { button.btn.main disabled[!can_write] { "Resume region" } }
        }
    }
}

fn confirm_form(
    region: &str,
    order: RegionDirective,
    plan: Option<Result<MovePlan, Error>>,
    can_write: bool,
) -> Html {
    let plan = match plan {
        Some(Ok(plan)) => plan,
        Some(Err(error)) => return error_state(Some(&error.to_string())),
        None => return error_state(None),
    };

    let name = ORDERS.iter().find(|(choice, _)| *choice == order).map_or("", |(_, name)| name);
    // The first step records the order. Each further one moves a workload.
    let moves = plan.steps.len().saturating_sub(1) as u64;
    html! {
        p { (describe_order(order)) }

        form.stack method="post" action="/do/order" {
            input type="hidden" name="region" value=(region);
            input type="hidden" name="order" value=(order.as_str());
            input type="hidden" name="back" value={ "/cluster?region=" (region) };

            div.plan {
                h3 { "Plan: " (plural(moves, "move", "moves")) }
                ol.steps {
                    li { "Record the operation in the control log" }
                    @for (to, count) in &plan.to {
                        li {
                            "Move " b { (plural(*count as u64, "workload", "workloads")) } " to "
                            (to)
                        }
                    }
                }
                @if moves > 0 {
                    details {
                        summary { "All moves" }
                        ul { @for step in plan.steps.iter().skip(1) { li { (visible(step)) } } }
                    }
                }
                @for step in &plan.unplaced { p.warn { (visible(step)) } }
            }

            dl.facts {
                dt { "Duration" } dd { "a few seconds; events are queued meanwhile" }
                dt { "Data loss" }
                dd {
                    "findings are safe; if nodes are down, detection may forget the last 10 s of \
                     each host's activity"
                }
                dt { "Undo" } dd { "resume the region" }
            }

            (reason_field("kernel upgrade"))
            div.acts { button.btn.main disabled[!can_write] { (name) " " (region) } }
        }

        p.twin.soft { "CLI equivalent: " code { "watchfire region " (order) " " (region) } }
    }
}
