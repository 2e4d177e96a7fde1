//! Places sites: creates the default ones, chooses their failover regions, plans takeovers, and
//! balances the sites of each region by measured load.
//!
//! Load only selects the node within a region, unless a site has opted in to [`overflow`]. A site
//! is indivisible, so a busy one may fit nowhere, and it must still fail over and return.
//!
//! A site runs in its home region if it can. Its failover region receives its checkpoints and takes
//! over first. *Residency* is the site's rule about which regions may hold its events. `fill_with`
//! gives a node's utilization in percent after adding a demand.

pub mod overflow;

use crate::agreement::Subject;
use crate::balancer::{MOVE_COOLDOWN, Move, RegionLatency};
use crate::control_log::limits::MAX_SITES;
use crate::control_log::sites::{IDENTITY_SITE, SiteSettings, default_site};
use crate::control_log::{Command, ControlLog, Workload};
use crate::failover::{FailoverPlan, FailoverStep, MoveReason, NewRegions, NodeInRegion};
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

/// Returns the commands that create each region's default site and the identity site, which tracks
/// accounts across all sites. Its home is the region of the admitted node with the lowest id.
pub fn missing_sites(log: &ControlLog) -> Vec<Command> {
    if !log.supports(Feature::Sites) {
        return Vec::new();
    }

    let regions =
        || log.nodes().members().values().filter(|node| node.admitted).map(|node| &node.region);
    let identity = regions().next().map(|region| (IDENTITY_SITE, region));
    let defaults: BTreeSet<_> = regions().map(|region| (default_site(region), region)).collect();
    let missing =
        identity.into_iter().chain(defaults).filter(|(name, _)| log.sites().find(name).is_none());

    let add = |(name, home): (&str, &Text)| Command::AddSite {
        name: name.into(),
        home: home.clone(),
        parent: None,
        settings: SiteSettings::default(),
    };
    let room = MAX_SITES.saturating_sub(log.sites().all().len());
    missing.take(room).map(add).collect()
}

/// Plans the moves of sites that lack a healthy owner or can return home.
pub fn plan(
    log: &ControlLog,
    conditions: &ClusterConditions,
    latency: &RegionLatency,
) -> FailoverPlan {
    let mut placement = Placement::for_sites(log, conditions);
    let mut plan = FailoverPlan::default();
    for (number, workload) in placement.largest_first(|_, _| true) {
        let Some(reason) = move_reason(&placement, number, workload) else { continue };
        let Workload { home, failover, .. } = workload;
        let regions = match reason {
            // Wait until all of the region's nodes are back, or the first would get every site.
            MoveReason::Failback if conditions.recovering.contains(home) => continue,
            MoveReason::Failback => vec![home],
            _ => [home, failover].into_iter().chain(nearest(&placement, number, latency)).collect(),
        };

        let demand = conditions.demand(number);
        let target = regions
            .into_iter()
            .find_map(|region| Some((least_loaded(&placement, region, demand)?, region)));
        let Some((node, region)) = target else {
            // A site that cannot return home still has a healthy owner.
            if reason != MoveReason::Failback {
                plan.unplaced.insert(number, reason);
            }
            continue;
        };

        plan.steps.push(FailoverStep {
            workload: number,
            from: workload.owner.map(|id| NodeInRegion {
                node: id,
                region: placement.region(id).cloned().unwrap_or_default(),
            }),
            to: NodeInRegion { node, region: region.clone() },
            expected_epoch: workload.epoch,
            new_regions: (region != home && region != failover)
                .then(|| NewRegions { home: home.clone(), failover: region.clone() }),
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
    let mut commands = Vec::new();
    for (&workload, reason) in &plan.unplaced {
        let is_site = log.sites().all().contains_key(&workload);
        let must_leave =
            matches!(reason, MoveReason::Residency | MoveReason::Draining(Subject::Node(_)));
        if is_site
            && must_leave
            && let Some(current) = log.workloads().all().get(&workload)
        {
            let expected_epoch = current.epoch;
            commands.push(Command::AssignWorkload { workload, owner: None, expected_epoch });
        }
    }
    commands
}

/// Returns the commands that make the nearest healthy region the failover region of each site that
/// is at home, so that its checkpoints are there when they are needed.
pub fn failover_updates(
    log: &ControlLog,
    conditions: &ClusterConditions,
    latency: &RegionLatency,
) -> Vec<Command> {
    let placement = Placement::for_sites(log, conditions);
    placement
        .workloads
        .iter()
        .filter_map(|(number, workload)| failover_update(&placement, *number, workload, latency))
        .collect()
}

/// Returns the command for a site whose failover region is unset, gone or needlessly far.
fn failover_update(
    placement: &Placement<'_>,
    number: u32,
    workload: &Workload,
    latency: &RegionLatency,
) -> Option<Command> {
    let Workload { home, failover, .. } = workload;
    let owner = workload.owner.filter(|owner| placement.is_healthy(*owner))?;
    let best = *nearest(placement, number, latency).first()?;

    let round_trip = latency.round_trip(home, failover);
    let gain = round_trip.saturating_sub(latency.round_trip(home, best));
    let is_nearer = gain > MIN_LATENCY_GAIN.max(round_trip / 4);
    // A region that is merely down stays: it usually returns before a new one has the state.
    // Only one without members is replaced.
    let is_gone = placement.log.nodes().members().values().all(|node| node.region != *failover);
    // A failover region that equals the home means that the site has none.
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
    let candidates = placement
        .workloads
        .iter()
        .filter(|(number, _)| moved.get(number).is_none_or(|at| now >= *at + MOVE_COOLDOWN))
        .filter_map(|(number, workload)| move_within_region(&placement, *number, workload));

    let mut best: BTreeMap<&Text, Move> = BTreeMap::new();
    for (region, step) in candidates {
        if best.get(region).is_none_or(|known| step.gain > known.gain) {
            best.insert(region, step);
        }
    }
    best.into_values().collect()
}

/// Returns a site's region and its move to the least loaded node there, if that gains enough.
fn move_within_region<'a>(
    placement: &Placement<'a>,
    number: u32,
    workload: &Workload,
) -> Option<(&'a Text, Move)> {
    let from = workload.owner.filter(|owner| placement.is_healthy(*owner))?;
    let region = placement.region(from)?;
    let demand = placement.conditions.demand(number);
    let to = least_loaded(placement, region, demand)?;

    // The gain is the drop from the owner's utilization to the higher of both nodes' afterwards.
    let remaining_load = placement.load(from) - demand;
    let remaining_fill = (remaining_load * 100).div_ceil(placement.capacity(from).max(1));
    let peak_after = placement.fill_with(to, demand).max(remaining_fill);
    let gain_percent = placement.fill_with(from, 0).saturating_sub(peak_after);
    if gain_percent < MIN_UTILIZATION_GAIN {
        return None;
    }

    let gain = gain_percent as f64 / 100.0;
    Some((region, Move { workload: number, from, to, expected_epoch: workload.epoch, gain }))
}

/// Returns why a site should leave its owner, if it should.
fn move_reason(placement: &Placement<'_>, number: u32, workload: &Workload) -> Option<MoveReason> {
    let Some(owner) = workload.owner else { return Some(MoveReason::NoOwner) };
    let Some(region) = placement.region(owner) else { return Some(MoveReason::OwnerLeft) };
    let allowed = &placement.log.sites().all().get(&number)?.settings.failover;
    match placement.health(owner) {
        _ if *region != workload.home && !allowed.allows(region) => Some(MoveReason::Residency),
        // A node that is being removed must give up its sites even if it is dead.
        _ if placement.conditions.draining.contains(&Subject::Node(owner)) => {
            Some(MoveReason::Draining(Subject::Node(owner)))
        }
        NodeHealth::Failed(subject) => Some(MoveReason::Failed(subject)),
        NodeHealth::Draining(subject) => Some(MoveReason::Draining(subject)),
        NodeHealth::Gone => Some(MoveReason::OwnerLeft),
        // Such a site returns when its home has room, which `overflow::plan` decides.
        NodeHealth::Healthy if overflow::is_enabled(placement.log, number) => None,
        NodeHealth::Healthy => (*region != workload.home).then_some(MoveReason::Failback),
    }
}

/// Returns the other regions that can take over a site, nearest to its home first.
fn nearest<'a>(placement: &Placement<'a>, number: u32, latency: &RegionLatency) -> Vec<&'a Text> {
    let log = placement.log;
    let Some(site) = log.sites().all().get(&number) else { return Vec::new() };
    let Some(Workload { home, .. }) = log.workloads().all().get(&number) else { return Vec::new() };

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
