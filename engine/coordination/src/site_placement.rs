//! Places sites: creates the default ones, chooses their failover regions, plans takeovers, and
//! balances the sites of each region by measured load.
//!
//! Load never decides a site's region. A site is indivisible, so a busy one may fit nowhere, and it
//! must still fail over and return. Load only selects the node within a region.

use crate::agreement::Subject;
use crate::balancer::{MOVE_COOLDOWN, Move, RegionLatency};
use crate::control_log::limits::MAX_SITES;
use crate::control_log::sites::{IDENTITY_SITE, SiteSettings, default_site};
use crate::control_log::{Command, ControlLog, Workload};
use crate::failover::{FailoverPlan, FailoverStep, MoveReason};
use crate::features::Feature;
use crate::placement::{ClusterConditions, NodeHealth, Placement};
use domain::Text;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The least drop in a region's peak utilization, in percentage points, that justifies a move. A
/// move pauses the site and loses the last seconds of its windows.
pub const MIN_UTILIZATION_GAIN: u64 = 10;

/// A failover region is replaced only by one that is nearer by a quarter and by this much, because
/// the new region must receive the site's whole checkpoint.
const MIN_LATENCY_GAIN: Duration = Duration::from_millis(5);

/// Returns the commands that create the identity site and the default site of each region.
pub fn missing_sites(log: &ControlLog) -> Vec<Command> {
    if !log.supports(Feature::Sites) {
        return Vec::new();
    }
    let regions = || log.nodes().members().values().filter(|n| n.admitted).map(|n| &n.region);
    let identity = regions().next().map(|region| (IDENTITY_SITE, region));
    let defaults: BTreeSet<_> = regions().map(|region| (default_site(region), region)).collect();
    let missing =
        identity.into_iter().chain(defaults).filter(|it| log.sites().find(it.0).is_none());
    let add = |(name, home): (&str, &Text)| Command::AddSite {
        name: name.into(),
        home: home.clone(),
        parent: None,
        settings: SiteSettings::default(),
    };
    missing.take(MAX_SITES.saturating_sub(log.sites().all().len())).map(add).collect()
}

/// Plans the moves of sites that lack a healthy owner or can return home.
pub fn plan(
    log: &ControlLog,
    conditions: &ClusterConditions,
    latency: &RegionLatency,
) -> FailoverPlan {
    let (mut placement, mut plan) =
        (Placement::for_sites(log, conditions), FailoverPlan::default());
    for (number, workload) in placement.largest_first(|_, _| true) {
        let Some(reason) = move_reason(&placement, number, workload) else { continue };
        let (home, failover) = (&workload.home, &workload.failover);
        let regions = match reason {
            MoveReason::Home if conditions.recovering.contains(home) => continue,
            MoveReason::Home => vec![home],
            _ => [home, failover].into_iter().chain(nearest(&placement, number, latency)).collect(),
        };
        let demand = conditions.demand(number);
        let Some((node, region)) =
            regions.into_iter().find_map(|it| Some((least_loaded(&placement, it, demand)?, it)))
        else {
            plan.unplaced.extend((reason != MoveReason::Home).then_some((number, reason)));
            continue;
        };
        plan.steps.push(FailoverStep {
            workload: number,
            from: workload.owner.map(|id| (id, placement.region(id).cloned().unwrap_or_default())),
            to: (node, region.clone()),
            expected_epoch: workload.epoch,
            new_regions: (region != home && region != failover)
                .then(|| (home.clone(), region.clone())),
            reason,
            fill: placement.fill_with(node, demand),
            checkpoint_lag: 0,
        });
        placement.apply_move(number, workload.owner, node);
    }
    plan
}

/// Returns the commands that take unplaced sites from owners that must not retain them. Other
/// owners retain theirs, and so continue when they return.
pub fn evictions(log: &ControlLog, plan: &FailoverPlan) -> Vec<Command> {
    let evict = |(number, reason): (&u32, &MoveReason)| {
        let (workload, expected_epoch) = (*number, log.workloads().all().get(number)?.epoch);
        let is_site = log.sites().all().contains_key(number);
        (is_site
            && matches!(reason, MoveReason::Residency | MoveReason::Draining(Subject::Node(_))))
        .then_some(Command::AssignWorkload { workload, owner: None, expected_epoch })
    };
    plan.unplaced.iter().filter_map(evict).collect()
}

/// Returns the commands that make the nearest healthy region the failover region of each site that
/// is at home, so that its checkpoints are there when they are needed.
pub fn failover_updates(
    log: &ControlLog,
    conditions: &ClusterConditions,
    latency: &RegionLatency,
) -> Vec<Command> {
    let placement = Placement::for_sites(log, conditions);
    let update = |&(number, workload): &(u32, &Workload)| {
        let Workload { home, failover, .. } = workload;
        let owner = workload.owner.filter(|owner| placement.is_healthy(*owner))?;
        let best = *nearest(&placement, number, latency).first()?;
        let (current, new) = (latency.round_trip(home, failover), latency.round_trip(home, best));
        let is_nearer = current.saturating_sub(new) > MIN_LATENCY_GAIN.max(current / 4);
        // A region that is merely down stays: it usually returns before a new one has the state.
        let is_gone = log.nodes().members().values().all(|node| node.region != *failover);
        let is_due =
            placement.region(owner) == Some(home) && (failover == home || is_gone || is_nearer);
        is_due.then(|| Command::RehomeWorkload {
            workload: number,
            home: home.clone(),
            failover: best.clone(),
            expected_home: home.clone(),
            expected_failover: failover.clone(),
            expected_epoch: workload.epoch,
        })
    };
    placement.workloads.iter().filter_map(update).collect()
}

/// Plans at most one move per region: the one that relieves a node the most. `moved` holds the time
/// of each workload's last owner change, on the same clock as `now`.
pub fn balance(
    log: &ControlLog,
    conditions: &ClusterConditions,
    moved: &BTreeMap<u32, Duration>,
    now: Duration,
) -> Vec<Move> {
    let placement = Placement::for_sites(log, conditions);
    let candidate = |&(number, workload): &(u32, &Workload)| {
        let is_settled = moved.get(&number).is_none_or(|at| now >= *at + MOVE_COOLDOWN);
        let from = workload.owner.filter(|owner| is_settled && placement.is_healthy(*owner))?;
        let (region, demand) = (placement.region(from)?, conditions.demand(number));
        let to = least_loaded(&placement, region, demand)?;
        let remaining = placement.load(from) - demand;
        let left = (remaining * 100).div_ceil(placement.capacity(from).max(1));
        let peak = placement.fill_with(to, demand).max(left);
        let gain = placement.fill_with(from, 0).saturating_sub(peak);
        let step = Move {
            workload: number,
            from,
            to,
            expected_epoch: workload.epoch,
            gain: gain as f64 / 100.0,
        };
        (gain >= MIN_UTILIZATION_GAIN).then_some((region, step))
    };
    let mut best: BTreeMap<&Text, Move> = BTreeMap::new();
    for (region, step) in placement.workloads.iter().filter_map(candidate) {
        if best.get(region).is_none_or(|known| step.gain > known.gain) {
            best.insert(region, step);
        }
    }
    best.into_values().collect()
}

fn move_reason(placement: &Placement<'_>, number: u32, workload: &Workload) -> Option<MoveReason> {
    let Some(owner) = workload.owner else { return Some(MoveReason::NoOwner) };
    let Some(region) = placement.region(owner) else { return Some(MoveReason::Gone) };
    let allowed = &placement.log.sites().all().get(&number)?.settings.failover;
    match placement.health(owner) {
        _ if *region != workload.home && !allowed.allows(region) => Some(MoveReason::Residency),
        // A node that is being removed must give up its sites even if it is dead.
        _ if placement.conditions.draining.contains(&Subject::Node(owner)) => {
            Some(MoveReason::Draining(Subject::Node(owner)))
        }
        NodeHealth::Failed(subject) => Some(MoveReason::Failed(subject)),
        NodeHealth::Draining(subject) => Some(MoveReason::Draining(subject)),
        NodeHealth::Gone => Some(MoveReason::Gone),
        NodeHealth::Healthy => (*region != workload.home).then_some(MoveReason::Home),
    }
}

/// Returns the other regions that can take over a site, nearest to its home first.
fn nearest<'a>(placement: &Placement<'a>, number: u32, latency: &RegionLatency) -> Vec<&'a Text> {
    let log = placement.log;
    let Some((site, Workload { home, .. })) =
        log.sites().all().get(&number).zip(log.workloads().all().get(&number))
    else {
        return Vec::new();
    };
    let is_eligible = |region: &&Text| {
        *region != home
            && site.settings.failover.allows(region)
            && placement.candidates(Some(region)).next().is_some()
    };
    let mut regions: Vec<&Text> = log.nodes().regions().iter().filter(is_eligible).collect();
    regions.sort_by_key(|region| latency.round_trip(home, region));
    regions
}

/// Returns the node of `region` with the lowest utilization after adding `demand`. Idle sites count
/// as one event per second, so they spread too.
fn least_loaded(placement: &Placement<'_>, region: &Text, demand: u64) -> Option<u64> {
    let rank = |node: &u64| (placement.fill_with(*node, demand), placement.load(*node), *node);
    placement.candidates(Some(region)).min_by_key(rank)
}

#[cfg(test)]
mod tests;
