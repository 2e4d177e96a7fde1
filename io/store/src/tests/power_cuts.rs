//! Seeded power cuts. Acknowledged commits must survive, and positions must stay consistent with
//! counts.

use super::*;
use crate::sim::SimDisk;
use crate::{FindingQuery, Store};
use domain::entropy::Rng;

const SOURCE: &str = "source/a";
/// The number of findings that events are spread over.
const FINDINGS: u32 = 6;

/// The writer's model of the states that may be on disk.
struct Model {
    /// The offset after the last acknowledged durable commit.
    durable: u64,
    /// The offset after the last attempted commit.
    attempted: u64,
    /// The offsets of all commits from `durable` to `attempted`.
    ends: Vec<u64>,
    /// The number of verdicts per finding at the current offset.
    counts: [u64; FINDINGS as usize],
}

/// Reads the store back, checks its consistency, and returns its offset. `Err` describes the
/// violation.
fn audit(s: &Store, model: &mut Model) -> Result<u64, String> {
    let v = s.view().map_err(|e| e.to_string())?;
    let text = |e: crate::Error| e.to_string();
    let stored = v.checkpoint(SOURCE).map_err(text)?;
    let offset = stored.map_or(0, |b| u64::from_le_bytes(b.try_into().unwrap()));
    if offset < model.durable {
        return Err(format!("acknowledged {} and found {offset}", model.durable));
    }
    if !model.ends.contains(&offset) {
        return Err(format!("offset {offset} was never committed"));
    }
    let (mut total, mut counts) = (0, [0; FINDINGS as usize]);
    for n in 0..FINDINGS {
        let id = finding(n, 0).id;
        let count_total = v.finding(id).map_err(text)?.map_or(0, |t| t.count);
        let segment_sum: u64 = v.counts(id).map_err(text)?.iter().map(|c| c.count).sum();
        if count_total != segment_sum {
            return Err(format!("finding {n} has {count_total}, its segments {segment_sum}"));
        }
        counts[n as usize] = count_total;
        total += count_total;
    }
    let ledger = v.ledger(SOURCE).map_err(text)?;
    if total != offset || ledger.events() != offset || ledger.end() != offset {
        return Err(format!("offset {offset}, counted {total}, ledger {}", ledger.events()));
    }
    let listed = v.findings(&FindingQuery::default()).map_err(text)?.len();
    if listed != counts.iter().filter(|&&c| c > 0).count() {
        return Err(format!("{listed} findings are in the index"));
    }
    (model.counts, model.attempted, model.ends) = (counts, offset, vec![offset]);
    Ok(offset)
}

/// Generates a commit of random events, each flagged for one finding.
fn batch(rng: &mut Rng, model: &mut Model) -> Commit {
    let (start, mut touched) = (model.attempted, std::collections::BTreeSet::new());
    for _ in 0..=rng.below(40) {
        let n = rng.below(FINDINGS as usize);
        model.counts[n] += 1;
        model.attempted += 1;
        touched.insert(n as u32);
    }
    model.ends.push(model.attempted);
    let findings: Vec<_> = touched.iter().map(|&n| finding(n, model.counts[n as usize])).collect();
    Commit {
        checkpoints: vec![(SOURCE.into(), model.attempted.to_le_bytes().to_vec())],
        ledger: vec![entry(SOURCE, start, model.attempted, model.attempted - start)],
        counts: findings.iter().map(|t| count(t.id, "a@0", model.attempted, t.count)).collect(),
        examples: findings.iter().take(1).map(|t| (t.id, 0, example())).collect(),
        findings,
        durable: rng.chance(0.6),
        ..Commit::default()
    }
}

/// The fault that ends a cycle.
#[derive(Clone, Copy, PartialEq)]
enum Fault {
    Cut,
    FailedSync,
    Kill,
}

/// Runs cycles of open, audit, commits and a fault. Returns the number of faults that hit an open.
fn run(seed: u64, cycles: u32, ignore_sync: bool) -> Result<u64, String> {
    let disk = SimDisk::new(seed);
    let mut rng = Rng::fork(seed, "workload");
    drop(Store::with_backend(disk.backend()).map_err(|e| e.to_string())?);
    disk.ignore_sync(ignore_sync);
    let mut model =
        Model { durable: 0, attempted: 0, ends: vec![0], counts: [0; FINDINGS as usize] };
    let mut in_open = 0;
    for cycle in 0..=cycles {
        let last = cycle == cycles;
        let fault = [Fault::Cut, Fault::Cut, Fault::FailedSync, Fault::Kill][rng.below(4)];
        if !last && fault != Fault::FailedSync {
            disk.cut_after(rng.below(90) as u64);
        }
        match Store::with_backend(disk.backend()) {
            Ok(s) => {
                // Opening ends with a durable commit, so the recovered state is durable.
                model.durable = audit(&s, &mut model).map_err(|e| format!("cycle {cycle}: {e}"))?;
                for step in 0..40 {
                    if last {
                        break;
                    }
                    if fault == Fault::FailedSync && step == 3 {
                        disk.fail_next_sync();
                    }
                    let c = batch(&mut rng, &mut model);
                    match s.commit(&c) {
                        Ok(_) if c.durable => model.durable = model.attempted,
                        Ok(_) => {}
                        Err(e) if e.is_fatal() => {
                            assert!(s.commit(&c).unwrap_err().is_fatal(), "never again");
                            break;
                        }
                        Err(e) => return Err(e.to_string()),
                    }
                }
            }
            Err(e) if last || disk.is_powered() => return Err(format!("cycle {cycle}: open: {e}")),
            Err(_) => in_open += 1,
        }
        match fault {
            Fault::Cut => disk.power_cut(),
            Fault::FailedSync | Fault::Kill => disk.kill(),
        }
    }
    Ok(in_open)
}

/// With `CYCLES`, this gives 1,600 faults in a thorough run.
const SEEDS: u32 = 400;
const CYCLES: u32 = 4;

#[test]
fn acknowledged_commits_survive_and_position_and_counts_agree() {
    let mut in_open = 0;
    for seed in 0..u64::from(testkit::cases(SEEDS)) {
        in_open += run(seed, CYCLES, false).unwrap_or_else(|e| panic!("seed {seed}: {e}"));
    }
    assert!(in_open > 5, "cuts must hit opening too: {in_open}");
}

#[test]
fn store_recovers_from_full_disk_without_loss() {
    for seed in 0..20 {
        let disk = SimDisk::new(seed);
        let s = Store::with_backend(disk.backend()).unwrap();
        let mut model =
            Model { durable: 0, attempted: 0, ends: vec![0], counts: [0; FINDINGS as usize] };
        let mut rng = Rng::fork(seed, "full");
        for _ in 0..rng.below(20) {
            let c = batch(&mut rng, &mut model);
            s.commit(&c).unwrap();
            model.durable = if c.durable { model.attempted } else { model.durable };
        }
        disk.set_full(true);
        let mut refused = 0;
        while refused < 2 {
            let error = s.commit(&batch(&mut rng, &mut model));
            refused += u32::from(error.is_err_and(|e| e.is_fatal()));
        }
        drop(s);
        assert!(Store::with_backend(disk.backend()).is_err(), "opening must fail");
        disk.set_full(false);
        let s = Store::with_backend(disk.backend()).unwrap();
        audit(&s, &mut model).unwrap_or_else(|e| panic!("seed {seed}: {e}"));
        s.commit(&batch(&mut rng, &mut model)).unwrap();
    }
}

#[test]
fn audit_detects_disk_that_ignores_sync() {
    let caught = (0..40).filter(|&seed| run(seed, CYCLES, true).is_err()).count();
    assert!(caught >= 20, "only {caught} of 40 runs detected the missing sync");
}

#[test]
fn simulation_is_deterministic() {
    let trace = |seed| {
        let disk = SimDisk::new(seed);
        let s = Store::with_backend(disk.backend()).unwrap();
        s.commit(&one_of_each()).unwrap();
        disk.cut_after(3);
        let _ = s.commit(&one_of_each());
        disk.power_cut();
        disk.digest()
    };
    assert_eq!(trace(9), trace(9));
}
