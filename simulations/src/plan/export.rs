//! Converts a plan back into an experiment without randomness, so that a failure can be saved as a
//! regression test.

use super::expand::{LOCAL_LINK, METRO_LINK, client_interval};
use super::{
    FaultAction, FaultStart, LinkScope, Micros, Plan, PlannedFault, PlannedWorkload, expand,
};
use crate::experiment::{
    DurationRange, Experiment, FaultKind, FaultOptions, Link, Rate, SeedRange, Topology, Workload,
};
use std::time::Duration;

/// The reason why a plan cannot be saved as an experiment file.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    #[error("a node's region is not in the run's plan")]
    UnknownRegion,
    #[error("{0}")]
    Invalid(crate::experiment::Error),
    #[error("cannot write this run as an experiment file: its {part} would differ")]
    Inexpressible { part: String },
    #[error("{0}")]
    Encoding(toml::ser::Error),
}

/// Returns an experiment whose single seed expands to `plan`. Topology, faults, workloads and
/// tuning come from the plan, and the checks from `original`.
///
/// # Errors
/// Fails if part of the plan cannot be expressed in an experiment file.
pub fn to_experiment(plan: &Plan, original: &Experiment) -> Result<Experiment, ExportError> {
    let topology = topology(plan)?;
    let experiment = Experiment {
        seeds: SeedRange { from: plan.seed, count: 1 },
        world: plan.world,
        duration: time(plan.duration),
        heal: time(plan.heal),
        core: plan.core,
        topology,
        links: links(plan),
        workloads: plan.workloads.iter().map(workload).collect(),
        faults: plan.faults.iter().map(|planned| fault(plan, planned)).collect(),
        swarm: None,
        tuning: Some(plan.tuning.clone()),
        mutant: plan.mutant.clone(),
        ..original.clone()
    };

    experiment.validate().map_err(ExportError::Invalid)?;
    let expanded = expand(&experiment, plan.seed);
    if expanded == *plan { Ok(experiment) } else { Err(difference(plan, &expanded)) }
}

/// Describes the first part in which two plans differ.
fn difference(plan: &Plan, expanded: &Plan) -> ExportError {
    let mut faults = plan.faults.iter().zip(&expanded.faults);
    let part = if plan.nodes != expanded.nodes || plan.regions != expanded.regions {
        "nodes".to_owned()
    } else if plan.links != expanded.links {
        "network links".to_owned()
    } else if plan.workloads != expanded.workloads {
        "workloads".to_owned()
    } else if let Some((fault, _)) = faults.find(|(one, other)| one != other) {
        format!("fault `{}`", fault.id)
    } else {
        "settings".to_owned()
    };
    ExportError::Inexpressible { part }
}

const fn time(micros: Micros) -> Duration {
    Duration::from_micros(micros)
}

const fn span(micros: Micros) -> DurationRange {
    DurationRange::exactly(time(micros))
}

fn topology(plan: &Plan) -> Result<Topology, ExportError> {
    let mut topology = Topology::default();
    for node in &plan.nodes {
        let region = plan.regions.get(node.region).ok_or(ExportError::UnknownRegion)?;
        *topology.regions.entry(region.clone()).or_default() += 1;
        *topology.voters.entry(region.clone()).or_default() += u32::from(node.voter);
    }
    Ok(topology)
}

/// Returns the links that differ from the defaults.
fn links(plan: &Plan) -> Vec<Link> {
    let mut links = Vec::new();
    for (from, row) in plan.links.iter().enumerate() {
        for (to, link) in row.iter().enumerate() {
            let default = if from == to { LOCAL_LINK } else { METRO_LINK };
            if *link == default {
                continue;
            }

            links.push(Link {
                from: plan.regions[from].clone(),
                to: plan.regions[to].clone(),
                both: false,
                delay: span(link.delay),
                jitter: time(link.jitter),
                loss: percent(link.loss),
            });
        }
    }
    links
}

/// Returns the percentage that parses back to exactly `fraction`. Sampled values are multiples of
/// 0.1%.
fn percent(fraction: f64) -> f64 {
    let near = fraction * 100.0;
    let whole = (near * 10.0).round() / 10.0;
    if whole / 100.0 == fraction { whole } else { near }
}

fn workload(planned: &PlannedWorkload) -> Workload {
    let PlannedWorkload { kind, every, clients, batch, keys, zipf, mix, only } = planned.clone();
    // Expansion truncates the interval that it derives from the rate, so rounding can lose a
    // microsecond. In that case, use the rate of an interval that is half a microsecond longer.
    let rates = [0.0, 0.5].map(|more| Rate(f64::from(clients) * 1e6 / (every as f64 + more)));
    let exact = rates.into_iter().find(|rate| client_interval(clients, *rate) == every);
    Workload { kind, rate: exact.unwrap_or(rates[0]), clients, batch, keys, zipf, mix, only }
}

fn fault(plan: &Plan, planned: &PlannedFault) -> FaultOptions {
    let mut options = FaultOptions { id: Some(planned.id.clone()), ..FaultOptions::default() };
    match planned.when {
        FaultStart::At(at) => options.at = Some(span(at)),
        FaultStart::After { fault: first, delay } => {
            options.after = plan.faults.get(first).map(|earlier| earlier.id.clone());
            options.plus = Some(span(delay));
        }
        FaultStart::On { trigger, delay, times } => {
            options.on = Some(trigger);
            options.plus = Some(span(delay));
            options.times = Some(times);
        }
    }

    set_action(plan, &planned.action, &mut options);
    if !options.kind.is_instant() {
        options.lasts = Some(span(planned.lasts));
    }
    options
}

pub(super) const fn kind(action: &FaultAction) -> FaultKind {
    match action {
        FaultAction::Partition(..) => FaultKind::Partition,
        FaultAction::Flap(..) => FaultKind::Flap,
        FaultAction::Delay(..) => FaultKind::Delay,
        FaultAction::Loss(..) => FaultKind::Loss,
        FaultAction::Duplicate(..) => FaultKind::Duplicate,
        FaultAction::Corrupt(..) => FaultKind::Corrupt,
        FaultAction::Reorder(..) => FaultKind::Reorder,
        FaultAction::Bandwidth(..) => FaultKind::Bandwidth,
        FaultAction::Clog(_) => FaultKind::Clog,
        FaultAction::Reset(_) => FaultKind::Reset,
        FaultAction::HalfOpen(_) => FaultKind::HalfOpen,
        FaultAction::Kill(..) => FaultKind::Kill,
        FaultAction::PowerCut(..) => FaultKind::PowerCut,
        FaultAction::DiskError(..) => FaultKind::DiskError,
        FaultAction::DiskRot(..) => FaultKind::DiskRot,
        FaultAction::DiskLost(..) => FaultKind::DiskLost,
        FaultAction::Upgrade(..) => FaultKind::Upgrade,
        FaultAction::Pause(_) => FaultKind::Pause,
        FaultAction::DiskSlow(..) => FaultKind::DiskSlow,
        FaultAction::DiskFull(_) => FaultKind::DiskFull,
        FaultAction::ClockStep(..) => FaultKind::ClockStep,
        FaultAction::ClockDrift(..) => FaultKind::ClockDrift,
        FaultAction::ActorKill(..) => FaultKind::ActorKill,
        FaultAction::ActorHang(..) => FaultKind::ActorHang,
        FaultAction::CpuLimit(..) => FaultKind::CpuLimit,
        FaultAction::MemoryLimit(..) => FaultKind::MemoryLimit,
        FaultAction::Burst(_) => FaultKind::Burst,
        FaultAction::BadInput => FaultKind::BadInput,
        FaultAction::BrokenModel(_) => FaultKind::BrokenModel,
        FaultAction::Drain(_) => FaultKind::Drain,
        FaultAction::Intruders(_) => FaultKind::Intruders,
        FaultAction::NewCertificates(_) => FaultKind::NewCertificates,
        FaultAction::DoubleStart(_) => FaultKind::DoubleStart,
        FaultAction::Zombie(_) => FaultKind::Zombie,
    }
}

fn set_action(plan: &Plan, action: &FaultAction, options: &mut FaultOptions) {
    options.kind = kind(action);
    options.target = action.target().cloned();
    if let Some((scope, direction)) = action.links() {
        options.direction = direction;
        set_scope(plan, scope, options);
    }

    match *action {
        FaultAction::Flap(_, _, period) => options.period = Some(span(period)),
        FaultAction::Delay(_, by) | FaultAction::DiskSlow(_, by) => options.delay = Some(span(by)),
        FaultAction::Loss(_, fraction)
        | FaultAction::Duplicate(_, fraction)
        | FaultAction::Corrupt(_, fraction)
        | FaultAction::Reorder(_, fraction)
        | FaultAction::ActorKill(_, fraction)
        | FaultAction::ActorHang(_, fraction)
        | FaultAction::CpuLimit(_, fraction) => options.percent = Some(percent(fraction)),
        FaultAction::Bandwidth(_, kbit) => options.kbit = Some(kbit),
        FaultAction::Kill(_, after)
        | FaultAction::PowerCut(_, after)
        | FaultAction::DiskError(_, after)
        | FaultAction::DiskRot(_, after)
        | FaultAction::DiskLost(_, after)
        | FaultAction::Upgrade(_, after) => options.restart = after.map(span),
        FaultAction::ClockStep(_, by) => options.by = Some(format!("{by}us")),
        FaultAction::ClockDrift(_, ppm) => options.ppm = Some(ppm),
        FaultAction::MemoryLimit(_, mib) => options.mib = Some(mib),
        FaultAction::Burst(factor) => options.factor = Some(factor),
        _ => {}
    }
}

fn set_scope(plan: &Plan, scope: &LinkScope, options: &mut FaultOptions) {
    match scope {
        LinkScope::Sides(sides) => {
            let names = |side: &Vec<usize>| {
                let names = side.iter().map(|node| plan.nodes[*node].name.as_str());
                names.collect::<Vec<_>>().join("+")
            };
            options.sides = sides.iter().map(names).collect();
        }
        LinkScope::Shape(shape, target) => {
            options.shape = Some(*shape);
            options.target.clone_from(target);
        }
        LinkScope::Of(target) => options.target.clone_from(target),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::library;

    /// Every plan of every built-in experiment survives a round trip through a file.
    #[test]
    fn plans_round_trip_through_experiment_files() {
        for (name, text) in library::EXPERIMENTS {
            let experiment = Experiment::parse(text).unwrap();
            for seed in 1..=u64::from(testkit::cases(200)) {
                let mut plan = expand(&experiment, seed);
                if let Some(work) = plan.workloads.first_mut() {
                    work.only = Some(vec![(0, seed as u32), (1, 7)]);
                }
                let json = serde_json::to_string(&plan).unwrap();
                assert_eq!(serde_json::from_str::<Plan>(&json).unwrap(), plan, "{name}");

                let file = to_experiment(&plan, &experiment);
                let file = file.unwrap_or_else(|error| panic!("{name}, seed {seed}: {error}"));
                let text = file.to_toml().unwrap();
                let read = Experiment::parse(&text);
                let read =
                    read.unwrap_or_else(|error| panic!("{name}, seed {seed}: {error}\n{text}"));
                assert_eq!(expand(&read, seed), plan, "{name}, seed {seed}:\n{text}");
            }
        }
    }
}
