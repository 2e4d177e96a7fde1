//! Properties that hold for every accepted playbook.

use crate::driver::Simulation;
use crate::generator::{called, playbook, specs};
use crate::seeded;
use proptest::prelude::*;
use response::check::check;
use response::document::Playbook;
use response::run::RunOutcome;

fn accepted(value: &serde_json::Value) -> Option<Playbook> {
    check(&value.to_string()).accepted()
}

fn inner() -> Playbook {
    accepted(&called()).unwrap()
}

proptest! {
    #![proptest_config(seeded())]

    #[test]
    fn accepted_playbook_never_stalls(specs in specs(), seed: u64) {
        // Loops that never change their condition are rejected.
        if let Some(playbook) = accepted(&playbook(&specs, true)) {
            Simulation::new(playbook, &inner(), seed, false).finish();
        }
    }

    #[test]
    fn result_is_independent_of_answer_order(specs in specs(), one: u64, two: u64) {
        let value = playbook(&specs, false);
        let playbook = accepted(&value).unwrap_or_else(|| panic!("{value}"));
        let first = Simulation::new(playbook.clone(), &inner(), one, false).finish();
        prop_assert_eq!(first, Simulation::new(playbook, &inner(), two, false).finish());
    }

    #[test]
    fn restart_after_each_step_gives_same_result(specs in specs(), seed: u64) {
        let playbook = accepted(&playbook(&specs, false)).unwrap();
        let uninterrupted = Simulation::new(playbook.clone(), &inner(), seed, false).finish();
        prop_assert_eq!(uninterrupted, Simulation::new(playbook, &inner(), seed, true).finish());
    }

    #[test]
    fn stopped_run_terminates(specs in specs(), seed: u64, answers in 0..12_u8, killed: bool) {
        let playbook = accepted(&playbook(&specs, false)).unwrap();
        let end = Simulation::new(playbook, &inner(), seed, killed).stop_after(answers);
        let stopped = matches!(end.outcome, Some(RunOutcome::Stopped { .. }));
        prop_assert!(stopped);
    }
}
