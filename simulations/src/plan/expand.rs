//! Expands an experiment and a seed into a plan.
//!
//! An experiment has ranges such as `1s..30s`, and a plan has one value for each. The experiment's
//! `swarm` section asks for further, random faults. Each part has its own fork of the random
//! numbers, so that changing it leaves the others as they were.

use super::{
    FaultAction, FaultStart, LinkScope, MILLI, Micros, Plan, PlannedFault, PlannedLink,
    PlannedNode, PlannedWorkload, SECOND, Tuning, swarm,
};
use crate::experiment::{
    DurationRange, Experiment, FaultKind, FaultOptions, Link, Rate, Target, Topology, Workload,
    WorldKind, signed_micros,
};
use domain::entropy::Rng;
use std::collections::BTreeMap;
use std::time::Duration;

/// The link within a region: two racks in one building.
pub(super) const LOCAL_LINK: PlannedLink = PlannedLink { delay: 150, jitter: 100, loss: 0.0 };

/// The default link between regions: two buildings in one city.
pub(super) const METRO_LINK: PlannedLink = PlannedLink { delay: 500, jitter: 200, loss: 0.0 };

fn micros(duration: Duration) -> Micros {
    duration.as_micros() as Micros
}

pub fn expand(experiment: &Experiment, seed: u64) -> Plan {
    let mut rng = Rng::fork(seed, "plan");
    let swarm = experiment.swarm.as_ref();
    let sizes = swarm.is_some_and(|swarm| swarm.sizes);
    let topology = if sizes { swarm::topology(&mut rng) } else { experiment.topology.clone() };
    let regions: Vec<String> = topology.regions.keys().cloned().collect();
    let links = links(&regions, &experiment.links, &mut Rng::fork(seed, "links"));
    let default_tuning = || Tuning { consensus: profile(&links), ..Tuning::default() };
    let tuning = experiment.tuning.clone().unwrap_or_else(default_tuning);

    let mut plan = Plan {
        experiment: experiment.name.clone(),
        seed,
        world: match experiment.world {
            WorldKind::All => WorldKind::InProcess,
            one => one,
        },
        duration: micros(experiment.duration),
        heal: micros(experiment.heal),
        core: experiment.core,
        nodes: nodes(&topology, &regions),
        regions,
        links,
        workloads: experiment.workloads.iter().map(workload).collect(),
        faults: Vec::new(),
        tuning,
        mutant: experiment.mutant.clone(),
    };

    let mut ids = BTreeMap::new();
    for (at, options) in experiment.faults.iter().enumerate() {
        let id = options.id.clone().unwrap_or_else(|| format!("fault-{}", at + 1));
        let mut rng = Rng::fork(seed, &id);
        if let Some(fault) = fault(&plan, &ids, &id, options, &mut rng) {
            ids.insert(id, plan.faults.len());
            plan.faults.push(fault);
        }
    }

    if let Some(swarm) = swarm {
        if swarm.loads {
            swarm::scale_loads(&mut plan, &mut Rng::fork(seed, "loads"));
        }
        swarm::add_random_faults(swarm, &mut plan, &mut rng);
        swarm::add_scenarios(swarm, &mut plan, &mut Rng::fork(seed, "recipes"));
    }
    plan
}

/// Picks the Raft timeouts for the slowest link, as a real cluster would.
fn profile(links: &[Vec<PlannedLink>]) -> (Micros, Micros, Micros) {
    let slowest =
        links.iter().flatten().map(|link| link.delay + link.jitter).max().unwrap_or_default();
    let millis = |heartbeat, min, max| (heartbeat * MILLI, min * MILLI, max * MILLI);
    // The round trip in milliseconds selects the heartbeat and the range of election timeouts.
    match slowest * 2 / MILLI {
        0..=25 => millis(50, 200, 400),
        26..=100 => millis(250, 800, 1_500),
        _ => millis(400, 1_300, 2_500),
    }
}

fn nodes(topology: &Topology, regions: &[String]) -> Vec<PlannedNode> {
    let votes = topology.voters_by_region();
    let mut nodes = Vec::new();
    for (region, name) in regions.iter().enumerate() {
        let voters = votes.get(name).copied().unwrap_or_default();
        let count = topology.regions.get(name).copied().unwrap_or_default();
        for number in 1..=count {
            nodes.push(PlannedNode {
                name: format!("{name}-{number}"),
                region,
                voter: number <= voters,
            });
        }
    }
    nodes
}

fn links(regions: &[String], configured: &[Link], rng: &mut Rng) -> Vec<Vec<PlannedLink>> {
    let index_of = |name: &String| regions.iter().position(|region| region == name);
    let row =
        |from| (0..regions.len()).map(move |to| if from == to { LOCAL_LINK } else { METRO_LINK });
    let mut links: Vec<Vec<PlannedLink>> =
        (0..regions.len()).map(|from| row(from).collect()).collect();

    for link in configured {
        let delay = micros(link.delay.sample(rng));
        let (Some(from), Some(to)) = (index_of(&link.from), index_of(&link.to)) else { continue };
        let planned = PlannedLink { delay, jitter: micros(link.jitter), loss: link.loss / 100.0 };
        links[from][to] = planned;
        if link.both {
            links[to][from] = planned;
        }
    }
    links
}

fn workload(config: &Workload) -> PlannedWorkload {
    let Workload { kind, rate, clients, batch, keys, zipf, mix, ref only } = *config;
    let every = client_interval(clients, rate);
    PlannedWorkload { kind, every, clients, batch, keys, zipf, mix, only: only.clone() }
}

/// Returns the interval between one client's operations, when `clients` clients share `rate`.
pub(super) fn client_interval(clients: u32, rate: Rate) -> Micros {
    (f64::from(clients) / rate.0 * SECOND as f64).max(1.0) as Micros
}

/// Resolves a node or region name to node indices.
fn resolve_nodes(plan: &Plan, name: &str) -> Vec<usize> {
    let fits = |node: &PlannedNode| node.name == name || plan.regions[node.region] == name;
    plan.nodes.iter().enumerate().filter(|(_, node)| fits(node)).map(|(at, _)| at).collect()
}

fn link_scope(plan: &Plan, options: &FaultOptions) -> LinkScope {
    let resolve_side =
        |side: &String| side.split('+').flat_map(|name| resolve_nodes(plan, name)).collect();
    match options.shape {
        Some(shape) => LinkScope::Shape(shape, options.target.clone()),
        None if options.sides.is_empty() => LinkScope::Of(options.target.clone()),
        None => LinkScope::Sides(options.sides.iter().map(resolve_side).collect()),
    }
}

/// Samples a fault's ranges. `ids` maps earlier faults to their indices. Returns `None` if a
/// required option is missing.
fn fault(
    plan: &Plan,
    ids: &BTreeMap<String, usize>,
    id: &str,
    options: &FaultOptions,
    rng: &mut Rng,
) -> Option<PlannedFault> {
    let mut draw = |span: Option<DurationRange>| span.map(|span| micros(span.sample(rng)));
    let plus = draw(options.plus).unwrap_or_default();
    let when = match (&options.on, &options.after) {
        (Some(moment), _) => {
            FaultStart::On { trigger: *moment, delay: plus, times: options.times.unwrap_or(1) }
        }
        (_, Some(after)) => FaultStart::After { fault: *ids.get(after)?, delay: plus },
        _ => FaultStart::At(draw(options.at)? + plus),
    };
    let lasts = draw(options.lasts).unwrap_or_default();
    let delay = draw(options.delay);
    let period = draw(options.period);
    let restart = draw(options.restart);
    let fraction = options.percent.unwrap_or(100.0) / 100.0;

    let scope = link_scope(plan, options);
    let target = options.target.clone().unwrap_or(Target::All);
    let action = match options.kind {
        FaultKind::Partition => FaultAction::Partition(scope, options.direction),
        FaultKind::Flap => FaultAction::Flap(scope, options.direction, period?),
        FaultKind::Delay => FaultAction::Delay(scope, delay?),
        FaultKind::Loss => FaultAction::Loss(scope, fraction),
        FaultKind::Duplicate => FaultAction::Duplicate(scope, fraction),
        FaultKind::Reorder => FaultAction::Reorder(scope, fraction),
        FaultKind::Bandwidth => FaultAction::Bandwidth(scope, options.kbit?),
        FaultKind::Clog => FaultAction::Clog(scope),
        FaultKind::Reset => FaultAction::Reset(scope),
        FaultKind::HalfOpen => FaultAction::HalfOpen(scope),
        FaultKind::Kill => FaultAction::Kill(target, restart),
        FaultKind::Pause => FaultAction::Pause(target),
        FaultKind::PowerCut => FaultAction::PowerCut(target, restart),
        FaultKind::DiskSlow => FaultAction::DiskSlow(target, delay?),
        FaultKind::DiskError => FaultAction::DiskError(target, restart),
        FaultKind::DiskFull => FaultAction::DiskFull(target),
        FaultKind::DiskRot => FaultAction::DiskRot(target, restart),
        FaultKind::DiskLost => FaultAction::DiskLost(target, restart),
        FaultKind::ClockStep => {
            FaultAction::ClockStep(target, signed_micros(options.by.as_deref()?)?)
        }
        FaultKind::ClockDrift => FaultAction::ClockDrift(target, options.ppm?),
        FaultKind::ActorKill => FaultAction::ActorKill(target, fraction),
        FaultKind::ActorHang => FaultAction::ActorHang(target, fraction),
        FaultKind::Burst => FaultAction::Burst(options.factor?),
        FaultKind::BadInput => FaultAction::BadInput,
        FaultKind::BrokenModel => FaultAction::BrokenModel(target),
        FaultKind::Drain => FaultAction::Drain(target),
        FaultKind::Intruders => FaultAction::Intruders(target),
        FaultKind::Corrupt => FaultAction::Corrupt(scope, fraction),
        FaultKind::NewCertificates => FaultAction::NewCertificates(target),
        FaultKind::CpuLimit => FaultAction::CpuLimit(target, fraction),
        FaultKind::MemoryLimit => FaultAction::MemoryLimit(target, options.mib?),
        FaultKind::Upgrade => FaultAction::Upgrade(target, restart),
        FaultKind::DoubleStart => FaultAction::DoubleStart(target),
        FaultKind::Zombie => FaultAction::Zombie(target),
    };
    Some(PlannedFault { id: id.into(), when, lasts, action })
}
