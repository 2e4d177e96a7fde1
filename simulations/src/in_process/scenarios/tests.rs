//! Each invariant of a scenario catches a deliberate bug.

use crate::experiment::Experiment;
use crate::in_process;
use crate::invariants::CheckResult;
use crate::plan::{Plan, expand};
use crate::run::Run;
use domain::mutants::Mutant;

const ONE_NODE: &str = "regions = { eu = 1 }\nvoters = { eu = 1 }";
const THREE_NODES: &str = "regions = { eu = 3 }\nvoters = { eu = 3 }";
const THREE_REGIONS: &str =
    "regions = { ap = 1, eu = 1, us = 1 }\nvoters = { ap = 1, eu = 1, us = 1 }";

/// The liveness phase for the invariants that need none, and for those that do.
const SAFETY: &str = "1s";
const LIVENESS: &str = "40s";

fn experiment(workload: &str, topology: &str, heal: &str, faults: &str) -> Experiment {
    let rate = if workload == "searches" { 3.0 } else { 0.5 };
    let text = format!(
        "format = 1\nname = 'test'\nworld = 'in-process'\nduration = '16s'\nheal = '{heal}'\n\
         [topology]\n{topology}\n\
         [[workload]]\nkind = '{workload}'\nrate = '{rate}/s'\nclients = 1\n{faults}"
    );
    Experiment::parse(&text).unwrap()
}

fn result(experiment: &Experiment, mutant: Option<Mutant>, invariant: &str) -> CheckResult {
    let plan = Plan { mutant: mutant.map(|mutant| mutant.name().into()), ..expand(experiment, 1) };
    let run = Run::evaluate(&plan, experiment, in_process::run(&plan).unwrap());
    run.results.into_iter().find(|(id, _)| *id == invariant).unwrap().1
}

/// Asserts that the invariant holds without the mutants, and is broken by each of them.
#[track_caller]
fn assert_catches(invariant: &str, experiment: &Experiment, mutants: &[Mutant]) {
    let clean = result(experiment, None, invariant);
    assert!(matches!(clean, CheckResult::Held(1..)), "{clean:?}");
    for mutant in mutants {
        assert!(result(experiment, Some(*mutant), invariant).is_broken(), "{mutant:?}");
    }
}

/// Returns a fault that hits each node in turn.
fn on_each_node(kind: &str) -> String {
    let fault = |node: u32| {
        let at = 4 + 3 * node;
        format!(
            "[[fault]]\nkind = '{kind}'\nat = '{at}s'\n\
             target = 'node:eu-{node}'\nrestart = '2900ms'\n"
        )
    };
    (1..=3).map(fault).collect()
}

#[test]
fn searches_notice_duplicates_and_silent_gaps() {
    let searches = experiment("searches", THREE_NODES, SAFETY, &on_each_node("kill"));
    assert_catches("S1", &searches, &[Mutant::CopiesCountTwice, Mutant::SearchHidesGap]);
}

#[test]
fn segment_of_a_lost_disk_must_be_copied_again() {
    let loss = "[[workload]]\nkind = 'ingest'\nrate = '2/s'\nclients = 8\n\
                [[fault]]\nkind = 'disk-lost'\nat = '14s'\ntarget = 'node:eu-2'\nrestart = '1s'";
    let searches = experiment("searches", THREE_NODES, LIVENESS, loss);
    assert_catches("S2", &searches, &[Mutant::SegmentsNotRepaired]);
}

#[test]
fn break_in_must_reopen_and_notify() {
    let attacks = experiment("attacks", ONE_NODE, LIVENESS, "");
    assert_catches("N1", &attacks, &[Mutant::ClosingHidesRise, Mutant::DeliveryNotRetried]);
}

#[test]
fn noise_must_leave_room_for_a_break_in() {
    let noise = experiment("noise", ONE_NODE, LIVENESS, "");
    assert_catches("N2", &noise, &[Mutant::RunsNotReserved, Mutant::MessagesNotReserved]);
}

#[test]
fn tenant_must_keep_to_its_own_records_and_quota() {
    let tenants = experiment("tenants", ONE_NODE, SAFETY, "");
    assert_catches("Q1", &tenants, &[Mutant::TenantIgnored]);
    assert_catches("Q2", &tenants, &[Mutant::QuotaIgnored]);
}

#[test]
fn erased_name_must_leave_the_archive() {
    let erasures = experiment("erasures", ONE_NODE, LIVENESS, "");
    assert_catches("V1", &erasures, &[Mutant::ErasureSkipsArchive]);
}

#[test]
fn journal_of_the_archive_must_be_encrypted() {
    let power_cut = "[[fault]]\nkind = 'power-cut'\nat = '100ms'\ntarget = 'any:1'\nrestart = '1s'";
    let rotations = experiment("rotations", ONE_NODE, SAFETY, power_cut);
    assert_catches("V2", &rotations, &[Mutant::LogsNotSealed]);
}

#[test]
fn edge_node_must_repeat_a_failed_report() {
    let kill = "[[fault]]\nkind = 'kill'\nat = '12s'\ntarget = 'any:1'\nrestart = '4s'";
    let edge = experiment("edge", ONE_NODE, LIVENESS, kill);
    assert_catches("G1", &edge, &[Mutant::UplinkForgetsFailures]);
}

/// Returns an experiment in which region us is cut off, and attacked every 15 s from 10 s on.
fn cut_off_us(seconds: u32, heal: &str, faults: &str) -> Experiment {
    let cut = seconds - 1;
    let text = format!(
        "format = 1\nname = 'test'\nworld = 'in-process'\nduration = '{seconds}s'\n\
         heal = '{heal}'\n[topology]\n{THREE_REGIONS}\n\
         [[workload]]\nkind = 'containment'\nrate = '0.2/s'\nclients = 1\n\
         [[fault]]\nkind = 'partition'\nat = '1s'\nfor = '{cut}s'\nsides = ['us', 'ap+eu']\n\
         {faults}"
    );
    Experiment::parse(&text).unwrap()
}

#[test]
fn cut_off_region_must_contain_attacks_without_claiming_leases() {
    // This run ends before P4's deadlines, so all three checks must have passed by then: the
    // reactions before and after the outage, and the cluster's records.
    let outage = "[[fault]]\nkind = 'power-cut'\nat = '17s'\ntarget = 'node:us-1'\nrestart = '1s'";
    let clean = result(&cut_off_us(36, "15s", outage), None, "P4");
    assert!(matches!(clean, CheckResult::Held(3)), "{clean:?}");

    // This one lasts until the reaction to the first attack is overdue.
    let overdue = cut_off_us(46, SAFETY, "");
    assert!(result(&overdue, Some(Mutant::DetachedNodeResponds), "P4").is_broken());
}

#[test]
fn undo_must_reach_the_integration() {
    let responses = experiment("responses", ONE_NODE, LIVENESS, "");
    assert_catches("P3", &responses, &[Mutant::UndoSkipsAction]);
}
