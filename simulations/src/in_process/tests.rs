//! Tests of the in-process world itself.

use super::*;
use crate::experiment::Experiment;
use crate::invariants::CheckResult;
use crate::plan::expand;
use crate::run::{Run, RunVerdict};

const SMALL: &str = r#"
format = 1
name = "small"
duration = "20s"
heal = "15s"
[topology]
regions = { eu = 2, us = 1 }
voters = { eu = 2, us = 1 }
[[workload]]
kind = "control"
rate = "10/s"
clients = 3
keys = 4
[[workload]]
kind = "threats"
rate = "10/s"
clients = 2
keys = 8
"#;

const EVENTS: &str = r#"
[[workload]]
kind = "ingest"
rate = "6/s"
clients = 3
batch = 4
keys = 16
"#;

/// Returns [`SMALL`] with other lengths of its two phases.
fn shortened(duration: &str, heal: &str) -> String {
    SMALL.replace("20s", duration).replace("15s", heal)
}

fn run_experiment(text: &str, seed: u64) -> Run {
    let experiment = Experiment::parse(text).unwrap();
    let plan = expand(&experiment, seed);
    let outcome = run(&plan).unwrap();
    Run::evaluate(&plan, &experiment, outcome)
}

#[test]
fn fault_free_run_passes() {
    let run = run_experiment(&shortened("8s", "1s"), 1);
    assert!(run.first_violation().is_none(), "{:?}", run.first_violation());
    assert!(run.tally.ok > 80 && run.tally.unknown == 0, "{:?}", run.tally);
    assert_eq!(run.inconclusive_reasons, Vec::<String>::new());
    assert_eq!(run.sometimes, BTreeSet::new());
}

#[test]
#[cfg_attr(not(tokio_unstable), ignore = "tokio's RNG is not seeded in this build")]
fn runs_are_deterministic() {
    let text = shortened("18s", "3s") + EVENTS + FAULTS + KILL;
    let first = run_experiment(&text, 3);
    // Run next to another plan: process-wide state must not affect the result.
    let (second, other) = std::thread::scope(|scope| {
        let other = scope.spawn(|| run_experiment(&text, 4));
        (run_experiment(&text, 3), other.join().unwrap())
    });
    let differs = first.journal.entries.iter().zip(&second.journal.entries).find(|(a, b)| a != b);
    assert_eq!(first.trace, second.trace, "{differs:?}");
    assert_ne!(first.trace, other.trace);
}

const KILL: &str = r#"
[[fault]]
kind = "kill"
at = "17s"
target = "any:2"
restart = "500ms"
"#;

const FAULTS: &str = r#"
[[fault]]
id = "cut"
kind = "partition"
at = "4s"
for = "3s"
shape = "isolate"
target = "role:raft-leader"
[[fault]]
kind = "power-cut"
at = "9s"
target = "any:2"
restart = "1ms..2s"
[[fault]]
kind = "clock-step"
at = "2s"
target = "node:eu-1"
by = "1h"
[[fault]]
kind = "clock-step"
at = "3s"
target = "node:us-1"
by = "-10m"
[[fault]]
kind = "pause"
at = "13s"
for = "2s"
target = "any:1"
"#;

#[test]
fn writes_and_verdicts_survive_partition_power_cuts_and_pause() {
    let run = run_experiment(&format!("{SMALL}{EVENTS}{FAULTS}"), 1);
    assert!(run.sometimes.contains("leader-changed"), "{:?}", run.sometimes);
    assert!(run.first_violation().is_none(), "{:?}", run.first_violation());
    assert_eq!(run.inconclusive_reasons, Vec::<String>::new());
    for invariant in ["E1", "E2", "E3", "E4", "D3"] {
        let found = run.results.iter().find(|(id, _)| *id == invariant);
        let checked =
            |found: &CheckResult| matches!(found, CheckResult::Held(checked) if *checked > 100);
        assert!(found.is_some_and(|(_, found)| checked(found)), "{found:?}");
    }
}

const DETECTORS: &str = r#"
[[fault]]
kind = "actor-hang"
at = "4s"
for = "5s"
target = "actor:detection/**"
[[fault]]
kind = "actor-kill"
at = "12s"
target = "actor:detection/*/sequence"
"#;

#[test]
fn rules_take_over_only_while_detectors_hang() {
    let run = run_experiment(&format!("{SMALL}{EVENTS}{DETECTORS}"), 1);
    assert!(run.first_violation().is_none(), "{:?}", run.first_violation());
    assert_eq!(run.inconclusive_reasons, Vec::<String>::new());
    for (invariant, min) in [("D1", 100), ("D2", 1), ("T1", 3)] {
        let found = run.results.iter().find(|(id, _)| *id == invariant);
        let checked =
            |found: &CheckResult| matches!(found, CheckResult::Held(checked) if *checked >= min);
        assert!(found.is_some_and(|(_, found)| checked(found)), "{invariant}: {found:?}");
    }
    let by = |source: domain::VerdictSource, from: Micros, to: Micros| {
        let verdicts = run.journal.entries.iter().filter(|e| (from..to).contains(&e.at));
        verdicts.filter(|e| matches!(e.event, JournalEvent::Verdict(v) if v.by == source)).count()
    };
    assert!(
        by(domain::VerdictSource::Ml, 0, 4 * SECOND) > 10
            && by(domain::VerdictSource::Rules, 5 * SECOND, 9 * SECOND) > 10
    );
    assert_eq!(by(domain::VerdictSource::Rules, 0, 4 * SECOND), 0, "all detectors respond");
}

/// Closed findings are garbage-collected after three seconds.
const SHORT_RETENTION: &str = "[tuning]\nretention = 3_000_000\ncompare_every = 1_000_000";

#[test]
fn collected_findings_are_journaled() {
    let text = shortened("10s", "1s").replace("keys = 8", "keys = 64") + SHORT_RETENTION;
    let run = run_experiment(&text, 1);
    let removed = |event: &JournalEvent| matches!(event, JournalEvent::Collected(..));
    assert!(run.journal.entries.iter().any(|entry| removed(&entry.event)));
}

#[test]
fn closing_that_hides_a_rise_violates_i3() {
    let experiment = Experiment::parse(crate::library::find("split-triage").unwrap()).unwrap();
    let mutant = Some("ClosingHidesRise".into());
    let plan = Plan { mutant, heal: 0, ..expand(&experiment, 1) };

    let run = Run::evaluate(&plan, &experiment, run(&plan).unwrap());

    assert_eq!(run.first_violation().map(|(id, _)| id), Some("I3"));
}

#[test]
fn comments_and_incident_ids_survive_a_partition() {
    let text = crate::library::find("split-triage").unwrap();
    let run = run_experiment(text, 1);
    assert!(run.first_violation().is_none(), "{:?}", run.first_violation());
    for (invariant, min) in [("I1", 100), ("I2", 10), ("I3", 10)] {
        let found = run.results.iter().find(|(id, _)| *id == invariant);
        assert!(matches!(found, Some((_, CheckResult::Held(n))) if *n >= min), "{found:?}");
    }
    let is_replaced = |event: &JournalEvent| match event {
        JournalEvent::IncidentResolved { id, to, .. } => id != to,
        _ => false,
    };
    assert!(run.journal.entries.iter().any(|entry| is_replaced(&entry.event)));

    if IS_DETERMINISTIC && testkit::is_thorough() {
        assert_eq!(run.trace, run_experiment(text, 1).trace);
    }
}

#[test]
fn cut_off_region_contains_attacks_across_a_power_cut() {
    let text = r#"
        format = 1
        name = "cut-off"
        duration = "36s"
        heal = "15s"
        topology.regions = { ap = 1, eu = 1, us = 1 }
        workload = [{ kind = "containment", rate = "0.2/s", clients = 1 }]
        fault = [
            { kind = "partition", at = "1s", for = "35s", sides = ["us", "ap+eu"] },
            { kind = "power-cut", at = "17s", target = "node:us-1", restart = "1s" },
        ]
    "#;

    let run = run_experiment(text, 1);

    // The run ends before P4's deadlines, so all three checks must have passed by then: the
    // reactions before and after the outage, and the cluster's records.
    assert_eq!(run.result("P4"), Some(&CheckResult::Held(3)));
    assert!(run.sometimes.contains("responded-while-detached"));
}

#[test]
fn leases_survive_leader_changes() {
    let kill = "[[fault]]\nkind = 'kill'\nat = '3s'\ntarget = 'role:raft-leader'\nrestart = '1s'";
    let run = run_experiment(&(shortened("6s", "1s") + kill), 1);

    assert!(run.sometimes.contains("leader-changed"));
    assert!(!run.sometimes.contains("lease-lapsed"));
}

#[test]
fn explicit_fault_without_target_is_inconclusive() {
    let text = "format = 1\nname = 'nobody'\nduration = '2s'\nheal = '1s'\n\
                topology.regions = { eu = 1 }\n\
                fault = [{ kind = 'kill', at = '1s', target = 'role:learner' }]";

    assert_eq!(run_experiment(text, 1).verdict(), RunVerdict::Inconclusive);
}

/// Experiments with real processes need the binary and a capable host; see
/// `tests/system/real_nodes.rs`.
#[test]
#[ignore = "takes minutes"]
fn library_experiments_pass_their_first_seed() {
    for (name, text) in crate::library::EXPERIMENTS {
        if Experiment::parse(text).unwrap().world == crate::experiment::WorldKind::InProcess {
            let run = run_experiment(text, 1);
            let problems = (run.first_violation(), &run.inconclusive_reasons);
            assert_eq!(run.verdict(), RunVerdict::Pass, "{name}: {problems:?}");
        }
    }
}

#[test]
fn vote_triggers_a_fault() {
    let faults = "[[fault]]\nkind = 'kill'\nat = '1s'\ntarget = 'role:raft-leader'\n\
                  [[fault]]\nkind = 'pause'\non = 'vote'\nfor = '1s'\ntarget = 'subject'";

    let run = run_experiment(&(shortened("4s", "1s") + faults), 1);

    assert_eq!(run.inconclusive_reasons, Vec::<String>::new());
}
