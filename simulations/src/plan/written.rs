//! Converts a plan back into an experiment without randomness, so that a failure can be saved as a
//! regression test.

use super::expand::{CITY, NEAR, every};
use super::{
    Action, Micros, Plan, PlannedFault, PlannedLink, PlannedWorkload, Scope, When, expand,
};
use crate::experiment::{
    Experiment, FaultOptions, Kind, Link, Rate, Seeds, Span, Target, Topology, Workload,
};
use std::time::Duration;

/// Returns an experiment whose single seed expands to `plan`. Topology, faults, workloads and
/// tuning come from the plan, and the checks from `original`.
///
/// # Errors
/// Fails if part of the plan cannot be expressed in an experiment file.
pub fn written(plan: &Plan, of: &Experiment) -> Result<Experiment, String> {
    let topology = topology(plan)?;
    let experiment = Experiment {
        seeds: Seeds { from: plan.seed, count: 1 },
        world: plan.world,
        duration: time(plan.duration),
        heal: time(plan.heal),
        core: plan.core,
        topology,
        links: links(plan),
        workloads: plan.workloads.iter().map(workload).collect(),
        faults: plan.faults.iter().map(|f| fault(plan, f)).collect(),
        swarm: None,
        tuning: Some(plan.tuning.clone()),
        mutant: plan.mutant.clone(),
        ..of.clone()
    };
    experiment.check().map_err(|error| error.to_string())?;
    let again = expand(&experiment, plan.seed);
    if again == *plan { Ok(experiment) } else { Err(difference(plan, &again)) }
}

fn difference(plan: &Plan, again: &Plan) -> String {
    let faults = plan.faults.iter().zip(&again.faults);
    let differs = [
        ("nodes", plan.nodes != again.nodes || plan.regions != again.regions),
        ("links", plan.links != again.links),
        ("workloads", plan.workloads != again.workloads),
    ];
    let names = differs.iter().filter(|(_, differs)| *differs).map(|(name, _)| (*name).to_owned());
    let faults = faults.filter(|(one, other)| one != other).map(|(f, _)| format!("fault {f:?}"));
    format!("a file cannot say what is in: {}", names.chain(faults).collect::<Vec<_>>().join(", "))
}

const fn time(micros: Micros) -> Duration {
    Duration::from_micros(micros)
}

const fn span(micros: Micros) -> Span {
    Span::of(time(micros))
}

fn topology(plan: &Plan) -> Result<Topology, String> {
    let mut topology = Topology { regions: Default::default(), voters: Default::default() };
    for node in &plan.nodes {
        let region = plan.regions.get(node.region).ok_or("a node is of no region")?;
        *topology.regions.entry(region.clone()).or_default() += 1;
        *topology.voters.entry(region.clone()).or_default() += u32::from(node.voter);
    }
    Ok(topology)
}

fn links(plan: &Plan) -> Vec<Link> {
    let pairs = plan
        .links
        .iter()
        .enumerate()
        .flat_map(|(from, row)| row.iter().enumerate().map(move |(to, link)| (from, to, link)));
    let link = |(from, to, link): (usize, usize, &PlannedLink)| Link {
        from: plan.regions[from].clone(),
        to: plan.regions[to].clone(),
        both: false,
        delay: span(link.delay),
        jitter: time(link.jitter),
        loss: percent(link.loss),
    };
    // Omit links that have the default values.
    let usual = |from: usize, to: usize| if from == to { NEAR } else { CITY };
    pairs.filter(|(from, to, link)| **link != usual(*from, *to)).map(link).collect()
}

/// Returns the percentage that parses back to exactly `fraction`. Sampled values are multiples of
/// 0.1%.
fn percent(share: f64) -> f64 {
    let near = share * 100.0;
    let whole = (near * 10.0).round() / 10.0;
    if whole / 100.0 == share { whole } else { near }
}

fn workload(planned: &PlannedWorkload) -> Workload {
    let clients = f64::from(planned.clients);
    // Add half a microsecond if truncation would otherwise lose one.
    let rates = [0.0, 0.5].map(|more| Rate(clients * 1e6 / (planned.every as f64 + more)));
    let exact = rates.into_iter().find(|rate| every(planned.clients, *rate) == planned.every);
    Workload {
        kind: planned.kind,
        rate: exact.unwrap_or(rates[0]),
        clients: planned.clients,
        batch: planned.batch,
        keys: planned.keys,
        zipf: planned.zipf,
        mix: planned.mix,
        only: planned.only.clone(),
    }
}

fn fault(plan: &Plan, planned: &PlannedFault) -> FaultOptions {
    let mut said = FaultOptions::new(Kind::Kill);
    said.id = Some(planned.id.clone());
    match planned.when {
        When::At(at) => said.at = Some(span(at)),
        When::After(first, plus) => {
            said.after = plan.faults.get(first).map(|f| f.id.clone());
            said.plus = Some(span(plus));
        }
        When::On(moment, plus, times) => {
            (said.on, said.plus, said.times) = (Some(moment), Some(span(plus)), Some(times));
        }
    }
    act(plan, &planned.action, &mut said);
    if !said.kind.is_instant() {
        said.lasts = Some(span(planned.lasts));
    }
    said
}

const fn kind(action: &Action) -> Kind {
    match action {
        Action::Partition(..) => Kind::Partition,
        Action::Flap(..) => Kind::Flap,
        Action::Delay(..) => Kind::Delay,
        Action::Loss(..) => Kind::Loss,
        Action::Duplicate(..) => Kind::Duplicate,
        Action::Corrupt(..) => Kind::Corrupt,
        Action::Reorder(..) => Kind::Reorder,
        Action::Bandwidth(..) => Kind::Bandwidth,
        Action::Clog(_) => Kind::Clog,
        Action::Reset(_) => Kind::Reset,
        Action::HalfOpen(_) => Kind::HalfOpen,
        Action::Kill(..) => Kind::Kill,
        Action::PowerCut(..) => Kind::PowerCut,
        Action::DiskError(..) => Kind::DiskError,
        Action::DiskRot(..) => Kind::DiskRot,
        Action::DiskLost(..) => Kind::DiskLost,
        Action::Upgrade(..) => Kind::Upgrade,
        Action::Pause(_) => Kind::Pause,
        Action::DiskSlow(..) => Kind::DiskSlow,
        Action::DiskFull(_) => Kind::DiskFull,
        Action::ClockStep(..) => Kind::ClockStep,
        Action::ClockDrift(..) => Kind::ClockDrift,
        Action::ActorKill(..) => Kind::ActorKill,
        Action::ActorHang(..) => Kind::ActorHang,
        Action::CpuLimit(..) => Kind::CpuLimit,
        Action::MemoryLimit(..) => Kind::MemoryLimit,
        Action::Burst(_) => Kind::Burst,
        Action::BadInput => Kind::BadInput,
        Action::BrokenModel(_) => Kind::BrokenModel,
        Action::Drain(_) => Kind::Drain,
        Action::Strangers(_) => Kind::Strangers,
        Action::NewCertificates(_) => Kind::NewCertificates,
        Action::DoubleStart(_) => Kind::DoubleStart,
        Action::Zombie(_) => Kind::Zombie,
    }
}

/// Sets the kind and options that describe `action`.
fn act(plan: &Plan, action: &Action, said: &mut FaultOptions) {
    let nodes = |target: &Target| Some(target.clone());
    said.kind = kind(action);
    match action {
        Action::Partition(scope, direction) => {
            said.direction = *direction;
            within(plan, scope, said);
        }
        Action::Flap(scope, direction, period) => {
            (said.direction, said.period) = (*direction, Some(span(*period)));
            within(plan, scope, said);
        }
        Action::Delay(scope, delay) => {
            said.delay = Some(span(*delay));
            within(plan, scope, said);
        }
        Action::Loss(scope, share)
        | Action::Duplicate(scope, share)
        | Action::Corrupt(scope, share)
        | Action::Reorder(scope, share) => {
            said.percent = Some(percent(*share));
            within(plan, scope, said);
        }
        Action::Bandwidth(scope, kbit) => {
            said.kbit = Some(*kbit);
            within(plan, scope, said);
        }
        Action::Clog(scope) | Action::Reset(scope) | Action::HalfOpen(scope) => {
            within(plan, scope, said);
        }
        Action::Kill(t, after)
        | Action::PowerCut(t, after)
        | Action::DiskError(t, after)
        | Action::DiskRot(t, after)
        | Action::DiskLost(t, after)
        | Action::Upgrade(t, after) => (said.target, said.restart) = (nodes(t), after.map(span)),
        Action::DiskSlow(t, delay) => (said.target, said.delay) = (nodes(t), Some(span(*delay))),
        Action::ClockStep(t, by) => (said.target, said.by) = (nodes(t), Some(format!("{by}us"))),
        Action::ClockDrift(t, ppm) => (said.target, said.ppm) = (nodes(t), Some(*ppm)),
        Action::ActorKill(t, share) | Action::ActorHang(t, share) | Action::CpuLimit(t, share) => {
            (said.target, said.percent) = (nodes(t), Some(percent(*share)));
        }
        Action::MemoryLimit(t, mib) => (said.target, said.mib) = (nodes(t), Some(*mib)),
        Action::Burst(factor) => said.factor = Some(*factor),
        Action::BadInput => {}
        Action::Pause(t)
        | Action::DiskFull(t)
        | Action::BrokenModel(t)
        | Action::Drain(t)
        | Action::Strangers(t)
        | Action::NewCertificates(t)
        | Action::DoubleStart(t)
        | Action::Zombie(t) => said.target = nodes(t),
    }
}

/// Sets the options that describe `scope`.
fn within(plan: &Plan, scope: &Scope, said: &mut FaultOptions) {
    match scope {
        Scope::Sides(sides) => {
            let names = |side: &Vec<usize>| {
                let names = side.iter().map(|node| plan.nodes[*node].name.as_str());
                names.collect::<Vec<_>>().join("+")
            };
            said.sides = sides.iter().map(names).collect();
        }
        Scope::Shape(shape, target) => {
            (said.shape, said.target) = (Some(*shape), target.clone());
        }
        Scope::Of(target) => said.target.clone_from(target),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::library;

    /// Every plan of every built-in experiment survives a round trip through a file.
    #[test]
    fn every_plan_can_be_written_down_and_read_again() {
        for (name, text) in library::EXPERIMENTS {
            let experiment = Experiment::parse(text).unwrap();
            for seed in 1..=200 {
                let mut plan = expand(&experiment, seed);
                if let Some(work) = plan.workloads.first_mut() {
                    work.only = Some(vec![(0, seed as u32), (1, 7)]);
                }
                let file = written(&plan, &experiment);
                let file = file.unwrap_or_else(|why| panic!("{name}, seed {seed}: {why}"));
                let text = file.text().unwrap();
                let read = Experiment::parse(&text);
                let read = read.unwrap_or_else(|why| panic!("{name}, seed {seed}: {why}\n{text}"));
                assert_eq!(expand(&read, seed), plan, "{name}, seed {seed}:\n{text}");
            }
        }
    }
}
