//! Random fault generation: kinds, timing, targets and severity all derive from the seed.
//!
//! Each run omits a random subset of fault kinds, which finds more bugs than enabling all of them
//! (Groce, Zhang, Eide, Chen and Regehr, "Swarm testing", ISSTA 2012).

use super::{Action, MILLI, Micros, Plan, PlannedFault, SECOND, Scope, Tuning, When};
use crate::experiment::{
    Core, Direction, Family, Kind, Moment, Role, Shape, Span, Swarm, Target, Topology,
};
use std::time::Duration;
use threat::entropy::Rng;

/// Maximum faults per run, so that the system can make progress between them.
const MOST: usize = 24;

/// Probability of enabling each access fault, instead of the usual 0.5. Only these faults make the
/// in-process world use TLS, which costs a sixth of the run time.
const ACCESS: f64 = 0.15;

/// Generates a random topology, down to a single node.
pub(super) fn topology(rng: &mut Rng) -> Topology {
    const NAMES: [&str; 5] = ["ap", "eu", "sa", "uk", "us"];
    let regions = [1, 2, 3, 3, 5][rng.below(5)];
    let mut topology = Topology { regions: Default::default(), voters: Default::default() };
    for name in &NAMES[..regions] {
        let most = if regions > 3 { 2 } else { 3 };
        topology.regions.insert((*name).into(), 1 + rng.below(most) as u32);
    }
    topology
}

fn between(rng: &mut Rng, from: Micros, to: Micros) -> Micros {
    let span = Span { from: Duration::from_micros(from), to: Duration::from_micros(to) };
    span.draw(rng).as_micros() as Micros
}

/// Adds random faults to a plan.
pub(super) fn draw(swarm: &Swarm, plan: &mut Plan, rng: &mut Rng) {
    if swarm.buggify {
        plan.tuning = tuning(&plan.tuning, rng);
    }
    if rng.chance(0.5) {
        plan.core = Core::RandomMajority;
    }
    let kinds: Vec<Kind> = Kind::ALL
        .into_iter()
        .filter(|kind| swarm.enable.contains(&kind.family()))
        .filter(|kind| kind.is_drawn_in(plan.world))
        .filter(|kind| rng.chance(if kind.family() == Family::Access { ACCESS } else { 0.5 }))
        .collect();
    let lanes = swarm.intensity.draw(rng);
    for lane in 0..lanes {
        // Leave the first seconds for the steady state.
        let mut at = 5 * SECOND + between(rng, 10 * MILLI, 10 * SECOND);
        while at < plan.duration && plan.faults.len() < MOST {
            let Some(kind) = rng.pick(&kinds).copied() else { return };
            let lasts = between(rng, 50 * MILLI, 15 * SECOND);
            let id = format!("{}-{lane}-{}", kind.name(), plan.faults.len());
            let moment = moment(kind, rng);
            let target = match moment {
                Some(_) => Target::Subject,
                None => target(plan, rng),
            };
            let when = match moment {
                Some((moment, plus)) => When::On(moment, plus, 1 + rng.below(3) as u32),
                None => When::At(at),
            };
            let action = action(plan, kind, target, rng);
            let lasts = if kind.is_instant() { 0 } else { lasts };
            plan.faults.push(PlannedFault { id, when, lasts, action });
            at += lasts + between(rng, 10 * MILLI, 10 * SECOND);
        }
    }
}

/// Lowers each workload's rate by an independent random factor. This exposes bugs that need quiet
/// periods, and makes seeds cheaper.
pub(super) fn loads(plan: &mut Plan, rng: &mut Rng) {
    for workload in &mut plan.workloads {
        workload.every <<= rng.below(4);
    }
}

/// Adds important scenarios to some plans, because random sampling rarely produces them.
pub(super) fn recipes(swarm: &Swarm, plan: &mut Plan, rng: &mut Rng) {
    let has = |family| swarm.enable.contains(&family);
    if has(Family::Access) && rng.chance(0.25) {
        let at = between(rng, 5 * SECOND, plan.duration.max(6 * SECOND));
        let (id, when, lasts) = ("strangers".into(), When::At(at), 5 * SECOND);
        let action = Action::Strangers(target(plan, rng));
        plan.faults.push(PlannedFault { id, when, lasts, action });
    }
    if has(Family::Load) && rng.chance(0.15) {
        more_than_there_is_room_for(plan, rng);
    }
    if has(Family::Actor) && rng.chance(0.1) {
        voters_hang(plan, rng);
    }
    if has(Family::Storage) && has(Family::Load) && rng.chance(0.1) {
        slow_followers(plan, rng);
    }
    // This one is frequent because only one in three such plans exposes anything.
    if has(Family::Clock) && has(Family::Net) && rng.chance(0.75) {
        drained_while_clocks_drift(plan, rng);
    }
}

/// Overloads the pipeline so that events are shed.
fn more_than_there_is_room_for(plan: &mut Plan, rng: &mut Rng) {
    let at = between(rng, 6 * SECOND, plan.duration.max(7 * SECOND));
    let (id, when, lasts) = ("no-room".into(), When::At(at), 3 * SECOND);
    plan.tuning.room = 1;
    plan.faults.push(PlannedFault { id, when, lasts, action: Action::Burst(40.0) });
}

/// Hangs all ensemble voters for long enough to open the circuit breakers.
fn voters_hang(plan: &mut Plan, rng: &mut Rng) {
    let at = between(rng, 6 * SECOND, plan.duration.max(7 * SECOND));
    let (id, when, lasts) = ("voters-hang".into(), When::At(at), 5 * SECOND);
    let action = Action::ActorHang(Target::Actor("detection/**".into()), 1.0);
    plan.faults.push(PlannedFault { id, when, lasts, action });
}

/// Makes nodes lag behind a busy control log while they keep scoring.
fn slow_followers(plan: &mut Plan, rng: &mut Rng) {
    let at = between(rng, 6 * SECOND, plan.duration.max(7 * SECOND));
    let slow = Action::DiskSlow(Target::Any(2), between(rng, 300 * MILLI, SECOND));
    for (id, action) in [("slow-followers", slow), ("many-commands", Action::Burst(15.0))] {
        let (when, lasts) = (When::At(at), 15 * SECOND);
        plan.faults.push(PlannedFault { id: id.into(), when, lasts, action });
    }
}

/// Adds the worst case for lease safety, a combination that rarely occurs by chance.
fn drained_while_clocks_drift(plan: &mut Plan, rng: &mut Rng) {
    let Some(named) = rng.pick(&plan.regions).cloned() else { return };
    // A region with slow clocks is cut off from a leader with a fast clock just as an operator
    // drains it. Its leases then last as long as possible, and the new owners wait as briefly as
    // possible. A node failure would take longer to detect than a drain.
    let region = || Target::Region(named.clone());
    let at = between(rng, 6 * SECOND, plan.duration.saturating_sub(10 * SECOND).max(7 * SECOND));
    let slow = plan.faults.len();
    let drifts = |target, ppm| Action::ClockDrift(target, ppm);
    let cut = Action::Partition(Scope::Shape(Shape::Isolate, Some(region())), Direction::Both);
    let then = |after: Micros| When::After(slow, 3 * SECOND + after);
    let all = [
        ("slow-region", When::At(at), 20 * SECOND, drifts(region(), -45_000.0)),
        ("fast-leader", When::At(at), 20 * SECOND, drifts(Target::Role(Role::Leader), 45_000.0)),
        ("region-cut-off", then(0), 6 * SECOND, cut),
        ("region-drained", then(5 * MILLI), 6 * SECOND, Action::Drain(region())),
    ];
    for (id, when, lasts, action) in all {
        plan.faults.push(PlannedFault { id: id.into(), when, lasts, action });
    }
}

/// Picks a trigger for a third of the faults that kill or pause nodes. Losing a node hurts most
/// just after it became leader, voted or took ownership.
fn moment(kind: Kind, rng: &mut Rng) -> Option<(Moment, Micros)> {
    let fits = matches!(kind, Kind::Kill | Kind::Pause | Kind::PowerCut | Kind::DiskError);
    if !fits || rng.chance(0.66) {
        return None;
    }
    let all = [Moment::Leader, Moment::Vote, Moment::Owner, Moment::Snapshot];
    Some((*rng.pick(&all)?, if rng.chance(0.5) { 0 } else { between(rng, 100, 3 * SECOND) }))
}

fn target(plan: &Plan, rng: &mut Rng) -> Target {
    match rng.below(8) {
        0 | 1 => Target::Role(Role::Leader),
        2 => Target::Role(Role::Owner(rng.below(64) as u32)),
        3 => Target::Role(Role::Voter),
        4 => Target::Region(plan.regions[rng.below(plan.regions.len())].clone()),
        5 => Target::Percent(30 + rng.below(71) as u32),
        _ => Target::Any(1 + rng.below(2) as u32),
    }
}

fn scope(plan: &Plan, target: Target, rng: &mut Rng) -> Scope {
    let shapes =
        [Shape::Isolate, Shape::Halves, Shape::MajorityMinority, Shape::Bridge, Shape::Ring];
    match rng.below(4) {
        0 => Scope::Of(Some(target)),
        1 => {
            let region = rng.below(plan.regions.len());
            let all = 0..plan.nodes.len();
            let (there, others) = all.partition(|n| plan.nodes[*n].region == region);
            Scope::Sides(vec![there, others])
        }
        _ => Scope::Shape(shapes[rng.below(shapes.len())], Some(target)),
    }
}

fn action(plan: &Plan, kind: Kind, target: Target, rng: &mut Rng) -> Action {
    let direction = [Direction::Both, Direction::Both, Direction::Out, Direction::In][rng.below(4)];
    let restart = Some(match rng.below(3) {
        0 => between(rng, MILLI, 30 * MILLI),
        1 => between(rng, 50 * MILLI, 3 * SECOND),
        _ => between(rng, 3 * SECOND, 30 * SECOND),
    });
    match kind {
        Kind::Partition => Action::Partition(scope(plan, target, rng), direction),
        Kind::Flap => {
            let period = between(rng, 100 * MILLI, 5 * SECOND);
            Action::Flap(scope(plan, target, rng), direction, period)
        }
        Kind::Delay => Action::Delay(scope(plan, target, rng), between(rng, MILLI, 500 * MILLI)),
        Kind::Loss => Action::Loss(scope(plan, target, rng), share(rng, 1.0, 30.0)),
        Kind::Duplicate => Action::Duplicate(scope(plan, target, rng), share(rng, 1.0, 30.0)),
        Kind::Reorder => Action::Reorder(scope(plan, target, rng), share(rng, 1.0, 25.0)),
        Kind::Bandwidth => {
            // From a modem to a slow line. Idle traffic takes half of the lowest rate.
            Action::Bandwidth(scope(plan, target, rng), 256 << rng.below(6))
        }
        Kind::Corrupt => Action::Corrupt(scope(plan, target, rng), share(rng, 0.1, 3.0)),
        Kind::Clog => Action::Clog(Scope::Of(Some(target))),
        Kind::Reset => Action::Reset(scope(plan, target, rng)),
        Kind::HalfOpen => Action::HalfOpen(scope(plan, target, rng)),
        Kind::Kill => Action::Kill(target, restart),
        Kind::Pause => Action::Pause(target),
        Kind::PowerCut => Action::PowerCut(target, restart),
        Kind::DiskSlow => Action::DiskSlow(target, between(rng, MILLI, SECOND)),
        Kind::DiskError => Action::DiskError(target, restart),
        Kind::DiskFull => Action::DiskFull(target),
        // Only one disk, because data that a majority has lost cannot be recovered.
        Kind::DiskRot => Action::DiskRot(Target::Any(1), restart),
        Kind::DiskLost => Action::DiskLost(Target::Any(1), restart),
        Kind::ClockStep => {
            // Stays within the tolerated skew, so that a majority of the clocks is always usable.
            let by = between(rng, MILLI, 25 * SECOND) as i64;
            Action::ClockStep(target, if rng.chance(0.5) { by } else { -by })
        }
        Kind::ClockDrift => Action::ClockDrift(target, rng.range(-45_000.0, 45_000.0)),
        Kind::ActorKill => Action::ActorKill(actors(rng), share(rng, 20.0, 100.0)),
        Kind::ActorHang => Action::ActorHang(actors(rng), share(rng, 20.0, 100.0)),
        Kind::Burst => Action::Burst(rng.range(2.0, 20.0)),
        Kind::BadInput => Action::BadInput,
        Kind::Strangers => Action::Strangers(target),
        Kind::NewCertificates => Action::NewCertificates(target),
        Kind::CpuLimit => Action::CpuLimit(target, share(rng, 1.0, 20.0)),
        Kind::MemoryLimit => Action::MemoryLimit(target, 512),
        Kind::Upgrade => Action::Upgrade(target, restart),
        Kind::DoubleStart => Action::DoubleStart(target),
        Kind::Zombie => Action::Zombie(Target::Any(1)),
        Kind::Drain | Kind::BrokenModel => {
            let region = Target::Region(plan.regions[rng.below(plan.regions.len())].clone());
            if kind == Kind::Drain { Action::Drain(region) } else { Action::BrokenModel(region) }
        }
    }
}

/// Samples a percentage and returns it as a fraction, rounded to 0.1% so that it round-trips
/// through an experiment file.
fn share(rng: &mut Rng, from: f64, to: f64) -> f64 {
    (rng.range(from, to) * 10.0).round() / 10.0 / 100.0
}

fn actors(rng: &mut Rng) -> Target {
    let all = ["detection/**", "detection/*/sequence", "detection/*/forest", "**"];
    Target::Actor(all[rng.below(all.len())].into())
}

/// Randomizes each node-internal parameter in some of the seeds.
fn tuning(usual: &Tuning, rng: &mut Rng) -> Tuning {
    let mut tuning = usual.clone();
    if rng.chance(0.1) {
        // All nodes start elections at about the same time.
        tuning.consensus.2 = tuning.consensus.1 + 40 * MILLI;
    }
    if rng.chance(0.25) {
        tuning.snapshot_entries = 5 + rng.below(50) as u64;
    }
    if rng.chance(0.25) {
        tuning.append_entries = 4;
    }
    if rng.chance(0.25) {
        tuning.told_records = 8 + rng.below(8);
    }
    if rng.chance(0.25) {
        tuning.gossip_forgotten = rng.range(0.05, 0.5);
    }
    if rng.chance(0.5) {
        tuning.retention = between(rng, SECOND, 20 * SECOND);
        tuning.compare_every = between(rng, 300 * MILLI, 3 * SECOND);
    }
    if rng.chance(0.25) {
        tuning.room = 1 + rng.below(4);
    }
    if rng.chance(0.25) {
        tuning.sync = (MILLI, between(rng, 2 * MILLI, 50 * MILLI));
    }
    if rng.chance(0.25) {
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
    fn how_much_is_asked_is_drawn_and_all_else_stays() {
        let text = library::named("explore").unwrap();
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
