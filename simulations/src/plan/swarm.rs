//! Random fault generation: kinds, timing, targets and severity all derive from the seed.
//!
//! Each run omits a random subset of fault kinds, which finds more bugs than enabling all of them
//! (Groce, Zhang, Eide, Chen and Regehr, "Swarm testing", ISSTA 2012).
//!
//! A plan includes the *tuning* of limits and timeouts inside the nodes. Faults start within
//! `plan.duration`. Then the nodes of the core are healed, and must recover whatever the state of
//! the others.
//!
//! The probabilities and ranges only spread the runs over mild and severe cases. Changing one, or
//! the order of the draws, changes the plan of every recorded seed.

use super::{
    FaultAction, FaultStart, LinkScope, MILLI, Micros, Plan, PlannedFault, SECOND, Tuning,
};
use crate::experiment::{
    Direction, DurationRange, FaultFamily, FaultKind, HealthyCore, PartitionShape, Role,
    SwarmConfig, Target, Topology, Trigger,
};
use coordination::spread::WORKLOADS;
use domain::entropy::Rng;
use std::time::Duration;

/// Maximum faults per run, so that the system can make progress between them.
const MAX_FAULTS: usize = 24;

/// Probability of enabling each access fault (intruders, new certificates and corrupted messages),
/// instead of the usual 0.5.
const ACCESS_FAULT_PROBABILITY: f64 = 0.15;

const MEMORY_LIMIT_MIB: u64 = 512;

/// The largest clock drift, in parts per million: just within the 5% that leases tolerate.
const MAX_DRIFT_PPM: f64 = 45_000.0;

/// Generates a random topology, down to a single node.
pub(super) fn topology(rng: &mut Rng) -> Topology {
    const NAMES: [&str; 5] = ["ap", "eu", "sa", "uk", "us"];
    // Three is listed twice to make it the likeliest. No cluster gets more than ten nodes.
    let regions = [1, 2, 3, 3, 5][rng.below(5)];
    let mut topology = Topology::default();
    for name in &NAMES[..regions] {
        let max_nodes = if regions > 3 { 2 } else { 3 };
        topology.regions.insert((*name).into(), 1 + rng.below(max_nodes) as u32);
    }
    topology
}

/// Samples a time from a range. In a wide one, each order of magnitude is equally likely.
fn random_duration(rng: &mut Rng, from: Micros, to: Micros) -> Micros {
    let span = DurationRange { from: Duration::from_micros(from), to: Duration::from_micros(to) };
    span.sample(rng).as_micros() as Micros
}

/// Picks the run's tuning, core and kinds of faults, and fills its duration with such faults.
pub(super) fn add_random_faults(swarm: &SwarmConfig, plan: &mut Plan, rng: &mut Rng) {
    if swarm.buggify {
        plan.tuning = random_tuning(&plan.tuning, rng);
    }
    if rng.chance(0.5) {
        plan.core = HealthyCore::RandomMajority;
    }

    let mut kinds = FaultKind::ALL.to_vec();
    kinds.retain(|kind| swarm.enable.contains(&kind.family()) && kind.is_sampled_in(plan.world));
    kinds.retain(|kind| {
        let is_access = kind.family() == FaultFamily::Access;
        rng.chance(if is_access { ACCESS_FAULT_PROBABILITY } else { 0.5 })
    });

    // A lane is a series of faults, one after another. Lanes run in parallel, so their number is
    // how many faults can overlap.
    let lanes = swarm.intensity.sample(rng);
    for lane in 0..lanes {
        // The first seconds have no faults, so that the run can check that it starts healthy.
        let mut at = 5 * SECOND + random_duration(rng, 10 * MILLI, 10 * SECOND);
        while at < plan.duration && plan.faults.len() < MAX_FAULTS {
            let Some(kind) = rng.pick(&kinds).copied() else { return };
            let lasts = random_duration(rng, 50 * MILLI, 15 * SECOND);
            let id = format!("{}-{lane}-{}", kind.name(), plan.faults.len());
            let (target, when) = match random_trigger(kind, rng) {
                Some((trigger, delay)) => {
                    let times = 1 + rng.below(3) as u32;
                    // The subject is the node on which the trigger occurs.
                    (Target::Subject, FaultStart::On { trigger, delay, times })
                }
                None => (random_target(plan, rng), FaultStart::At(at)),
            };

            let action = random_action(plan, kind, target, rng);
            let lasts = if kind.is_instant() { 0 } else { lasts };
            plan.faults.push(PlannedFault { id, when, lasts, action });
            at += lasts + random_duration(rng, 10 * MILLI, 10 * SECOND);
        }
    }
}

/// Lowers each workload's rate by an independent random factor. This exposes bugs that need quiet
/// periods, and makes seeds cheaper.
pub(super) fn scale_loads(plan: &mut Plan, rng: &mut Rng) {
    for workload in &mut plan.workloads {
        // The interval between a client's operations grows by a factor of 1, 2, 4 or 8.
        workload.every <<= rng.below(4);
    }
}

/// Adds a fault that starts at a fixed time.
fn add_fault(plan: &mut Plan, id: &str, at: Micros, lasts: Micros, action: FaultAction) {
    plan.faults.push(PlannedFault { id: id.into(), when: FaultStart::At(at), lasts, action });
}

/// Adds fixed combinations of faults to some plans, because sampling rarely produces them.
pub(super) fn add_scenarios(swarm: &SwarmConfig, plan: &mut Plan, rng: &mut Rng) {
    let has = |family| swarm.enable.contains(&family);
    if has(FaultFamily::Access) && rng.chance(0.25) {
        let at = random_duration(rng, 5 * SECOND, plan.duration.max(6 * SECOND));
        let action = FaultAction::Intruders(random_target(plan, rng));
        add_fault(plan, "strangers", at, 5 * SECOND, action);
    }
    if has(FaultFamily::Net) && rng.chance(0.25) {
        add_region_outage(plan, rng);
    }
    if has(FaultFamily::Actor) && rng.chance(0.4) {
        add_hung_detectors(plan, rng);
    }
    if has(FaultFamily::Actor) && rng.chance(0.25) {
        add_fatal_crash(plan, rng);
    }
    if has(FaultFamily::Storage) && has(FaultFamily::Load) && rng.chance(0.1) {
        add_slow_followers(plan, rng);
    }
    // This one is frequent because only one in three such plans exposes anything.
    if has(FaultFamily::Clock) && has(FaultFamily::Net) && rng.chance(0.75) {
        add_drain_during_drift(plan, rng);
    }
}

/// Cuts off a region for long enough that it detaches, and needs a snapshot afterwards.
fn add_region_outage(plan: &mut Plan, rng: &mut Rng) {
    let at = random_duration(rng, 5 * SECOND, 10 * SECOND);
    let isolated = LinkScope::Shape(PartitionShape::Isolate, Some(random_region(plan, rng)));
    let cut = FaultAction::Partition(isolated, Direction::Both);
    add_fault(plan, "region-outage", at, 20 * SECOND, cut);
}

/// Kills an actor that cannot be restarted alone, so that its supervisor escalates.
fn add_fatal_crash(plan: &mut Plan, rng: &mut Rng) {
    let at = random_duration(rng, 6 * SECOND, plan.duration.max(7 * SECOND));
    let share = 0.5;
    let action = FaultAction::ActorKill(Target::Actor("**/ensemble".into()), share);
    add_fault(plan, "ensemble-crashes", at, 0, action);
}

/// Hangs all detectors for long enough that their circuit breakers stop calling them.
fn add_hung_detectors(plan: &mut Plan, rng: &mut Rng) {
    let at = random_duration(rng, 6 * SECOND, plan.duration.max(7 * SECOND));
    let share = 1.0;
    let action = FaultAction::ActorHang(Target::Actor("detection/**".into()), share);
    add_fault(plan, "voters-hang", at, 5 * SECOND, action);
}

/// Makes nodes lag behind a busy control log while they keep scoring.
fn add_slow_followers(plan: &mut Plan, rng: &mut Rng) {
    let at = random_duration(rng, 6 * SECOND, plan.duration.max(7 * SECOND));
    let slow = FaultAction::DiskSlow(Target::Any(2), random_duration(rng, 300 * MILLI, SECOND));
    add_fault(plan, "slow-followers", at, 15 * SECOND, slow);
    add_fault(plan, "many-commands", at, 15 * SECOND, FaultAction::Burst(15.0));
}

/// Tries to give a workload two owners at once. To *drain* a region is to move its workloads away.
/// If the old owners cannot be reached, the leader must wait until their leases have expired.
fn add_drain_during_drift(plan: &mut Plan, rng: &mut Rng) {
    let Some(named) = rng.pick(&plan.regions).cloned() else { return };
    // A region with slow clocks is cut off from a leader with a fast clock just as an operator
    // drains it. Its leases then last as long as possible, and the new owners wait as briefly as
    // possible. A node failure would take longer to detect than a drain.
    let region = || Target::Region(named.clone());
    let at =
        random_duration(rng, 6 * SECOND, plan.duration.saturating_sub(10 * SECOND).max(7 * SECOND));

    // The index that `slow-region` gets below. The cut and the drain start relative to it.
    let first = plan.faults.len();
    let slow_clocks = FaultAction::ClockDrift(region(), -MAX_DRIFT_PPM);
    let fast_clock = FaultAction::ClockDrift(Target::Role(Role::Leader), MAX_DRIFT_PPM);
    let isolated = LinkScope::Shape(PartitionShape::Isolate, Some(region()));
    let cut = FaultAction::Partition(isolated, Direction::Both);

    let then = |after: Micros| FaultStart::After { fault: first, delay: 3 * SECOND + after };
    let all = [
        ("slow-region", FaultStart::At(at), 20 * SECOND, slow_clocks),
        ("fast-leader", FaultStart::At(at), 20 * SECOND, fast_clock),
        ("region-cut-off", then(0), 6 * SECOND, cut),
        ("region-drained", then(5 * MILLI), 6 * SECOND, FaultAction::Drain(region())),
    ];
    for (id, when, lasts, action) in all {
        plan.faults.push(PlannedFault { id: id.into(), when, lasts, action });
    }
}

/// Picks a trigger for a third of the faults that kill or pause nodes. Losing a node hurts most
/// just after it became leader, voted or took ownership. Returns the event and the delay after it.
fn random_trigger(kind: FaultKind, rng: &mut Rng) -> Option<(Trigger, Micros)> {
    let fits = matches!(
        kind,
        FaultKind::Kill | FaultKind::Pause | FaultKind::PowerCut | FaultKind::DiskError
    );
    if !fits || rng.chance(0.66) {
        return None;
    }

    let all = [Trigger::Leader, Trigger::Vote, Trigger::Owner, Trigger::Snapshot];
    let trigger = *rng.pick(&all)?;
    let delay = if rng.chance(0.5) { 0 } else { random_duration(rng, 100, 3 * SECOND) };
    Some((trigger, delay))
}

/// Picks the nodes that a fault strikes. Roles are resolved only when it starts.
fn random_target(plan: &Plan, rng: &mut Rng) -> Target {
    match rng.below(8) {
        0 | 1 => Target::Role(Role::Leader),
        2 => Target::Role(Role::Owner(rng.below(WORKLOADS as usize) as u32)),
        3 => Target::Role(Role::Voter),
        4 => random_region(plan, rng),
        5 => Target::Percent(30 + rng.below(71) as u32),
        _ => Target::Any(1 + rng.below(2) as u32),
    }
}

fn random_region(plan: &Plan, rng: &mut Rng) -> Target {
    Target::Region(plan.regions[rng.below(plan.regions.len())].clone())
}

/// Picks the links that a network fault affects: those of `target`, those between one region and
/// the rest, or those that a partition of some shape cuts.
fn random_scope(plan: &Plan, target: Target, rng: &mut Rng) -> LinkScope {
    let shapes = [
        PartitionShape::Isolate,
        PartitionShape::Halves,
        PartitionShape::MajorityMinority,
        PartitionShape::Bridge,
        PartitionShape::Ring,
    ];
    match rng.below(4) {
        0 => LinkScope::Of(Some(target)),
        1 => {
            let region = rng.below(plan.regions.len());
            let all = 0..plan.nodes.len();
            let (inside, others) = all.partition(|node| plan.nodes[*node].region == region);
            LinkScope::Sides(vec![inside, others])
        }
        _ => LinkScope::Shape(shapes[rng.below(shapes.len())], Some(target)),
    }
}

/// Samples the parameters of a fault. Some kinds ignore `target` and pick their own.
fn random_action(plan: &Plan, kind: FaultKind, target: Target, rng: &mut Rng) -> FaultAction {
    // Both are drawn for every kind. A node restarts almost at once, soon, or after a long outage.
    let direction = [Direction::Both, Direction::Both, Direction::Out, Direction::In][rng.below(4)];
    let restart = Some(match rng.below(3) {
        0 => random_duration(rng, MILLI, 30 * MILLI),
        1 => random_duration(rng, 50 * MILLI, 3 * SECOND),
        _ => random_duration(rng, 3 * SECOND, 30 * SECOND),
    });

    match kind {
        FaultKind::Partition => FaultAction::Partition(random_scope(plan, target, rng), direction),
        FaultKind::Flap => {
            let period = random_duration(rng, 100 * MILLI, 5 * SECOND);
            FaultAction::Flap(random_scope(plan, target, rng), direction, period)
        }
        FaultKind::Delay => FaultAction::Delay(
            random_scope(plan, target, rng),
            random_duration(rng, MILLI, 500 * MILLI),
        ),
        FaultKind::Loss => {
            FaultAction::Loss(random_scope(plan, target, rng), random_fraction(rng, 1.0, 30.0))
        }
        FaultKind::Duplicate => {
            FaultAction::Duplicate(random_scope(plan, target, rng), random_fraction(rng, 1.0, 30.0))
        }
        FaultKind::Reorder => {
            FaultAction::Reorder(random_scope(plan, target, rng), random_fraction(rng, 1.0, 25.0))
        }
        FaultKind::Bandwidth => {
            // From 256 to 8,192 kbit/s. Idle traffic takes half of the lowest rate.
            FaultAction::Bandwidth(random_scope(plan, target, rng), 256 << rng.below(6))
        }
        FaultKind::Corrupt => {
            FaultAction::Corrupt(random_scope(plan, target, rng), random_fraction(rng, 0.1, 3.0))
        }
        FaultKind::Clog => FaultAction::Clog(LinkScope::Of(Some(target))),
        FaultKind::Reset => FaultAction::Reset(random_scope(plan, target, rng)),
        FaultKind::HalfOpen => FaultAction::HalfOpen(random_scope(plan, target, rng)),
        FaultKind::Kill => FaultAction::Kill(target, restart),
        FaultKind::Pause => FaultAction::Pause(target),
        FaultKind::PowerCut => FaultAction::PowerCut(target, restart),
        FaultKind::DiskSlow => FaultAction::DiskSlow(target, random_duration(rng, MILLI, SECOND)),
        FaultKind::DiskError => FaultAction::DiskError(target, restart),
        FaultKind::DiskFull => FaultAction::DiskFull(target),
        // Only one disk, because data that a majority has lost cannot be recovered.
        FaultKind::DiskRot => FaultAction::DiskRot(Target::Any(1), restart),
        FaultKind::DiskLost => FaultAction::DiskLost(Target::Any(1), restart),
        FaultKind::ClockStep => {
            // Stays within the tolerated skew, so that a majority of the clocks is always usable.
            let by = random_duration(rng, MILLI, 25 * SECOND) as i64;
            FaultAction::ClockStep(target, if rng.chance(0.5) { by } else { -by })
        }
        FaultKind::ClockDrift => {
            FaultAction::ClockDrift(target, rng.range(-MAX_DRIFT_PPM, MAX_DRIFT_PPM))
        }
        FaultKind::ActorKill => {
            FaultAction::ActorKill(random_actors(rng), random_fraction(rng, 20.0, 100.0))
        }
        FaultKind::ActorHang => {
            FaultAction::ActorHang(random_actors(rng), random_fraction(rng, 20.0, 100.0))
        }
        FaultKind::Burst => FaultAction::Burst(rng.range(2.0, 20.0)),
        FaultKind::BadInput => FaultAction::BadInput,
        FaultKind::Intruders => FaultAction::Intruders(target),
        FaultKind::NewCertificates => FaultAction::NewCertificates(target),
        FaultKind::CpuLimit => FaultAction::CpuLimit(target, random_fraction(rng, 1.0, 20.0)),
        FaultKind::MemoryLimit => FaultAction::MemoryLimit(target, MEMORY_LIMIT_MIB),
        FaultKind::Upgrade => FaultAction::Upgrade(target, restart),
        FaultKind::DoubleStart => FaultAction::DoubleStart(target),
        // A zombie is a removed node that returns. It loses its disk in the end, so again only one.
        FaultKind::Zombie => FaultAction::Zombie(Target::Any(1)),
        FaultKind::Drain => FaultAction::Drain(random_region(plan, rng)),
        FaultKind::BrokenModel => FaultAction::BrokenModel(random_region(plan, rng)),
    }
}

/// Samples a percentage and returns it as a fraction, rounded to 0.1% so that it round-trips
/// through an experiment file.
fn random_fraction(rng: &mut Rng, from: f64, to: f64) -> f64 {
    (rng.range(from, to) * 10.0).round() / 10.0 / 100.0
}

/// Picks a glob of paths in a node's supervision tree: all detectors, one kind, or every actor.
fn random_actors(rng: &mut Rng) -> Target {
    let all = ["detection/**", "detection/*/sequence", "detection/*/forest", "**"];
    Target::Actor(all[rng.below(all.len())].into())
}

/// Randomizes each node-internal parameter in some of the seeds. The limits become so small that
/// a run of a minute reaches them, and so takes snapshots and deletes findings.
fn random_tuning(base: &Tuning, rng: &mut Rng) -> Tuning {
    let mut tuning = base.clone();
    if rng.chance(0.1) {
        // All nodes start elections at about the same time.
        let (heartbeat, election_min, _) = tuning.consensus;
        tuning.consensus = (heartbeat, election_min, election_min + 40 * MILLI);
    }
    if rng.chance(0.25) {
        tuning.snapshot_entries = 5 + rng.below(50) as u64;
    }
    if rng.chance(0.5) {
        tuning.retention = random_duration(rng, SECOND, 20 * SECOND);
        tuning.compare_every = random_duration(rng, 300 * MILLI, 3 * SECOND);
    }
    if rng.chance(0.25) {
        // The shortest and the longest fsync.
        tuning.sync = (MILLI, random_duration(rng, 2 * MILLI, 50 * MILLI));
    }
    if rng.chance(0.25) {
        // The share of responses that never reach their client, which then retries.
        tuning.answers_lost = rng.range(0.01, 0.1);
    }
    tuning
}

#[cfg(test)]
mod tests {
    use crate::experiment::Experiment;
    use crate::library;
    use crate::plan::expand;
    use std::collections::BTreeSet;

    #[test]
    fn load_scaling_changes_only_rates() {
        let text = library::find("explore").unwrap();
        let varied = Experiment::parse(text).unwrap();
        let steady = Experiment::parse(&text.replace("loads = true", "loads = false")).unwrap();
        let mut seen = BTreeSet::new();
        for seed in 1..40 {
            let (mut less, full) = (expand(&varied, seed), expand(&steady, seed));
            for (less, full) in less.workloads.iter_mut().zip(&full.workloads) {
                seen.insert(less.every / full.every);
                less.every = full.every;
            }
            assert_eq!(less, full, "seed {seed}");
        }
        assert_eq!(seen, [1, 2, 4, 8].into());
    }
}
