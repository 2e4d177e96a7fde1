//! Properties that hold for every accepted playbook.

use crate::driver::World;
use crate::made_up::{called, playbook, specs};
use crate::seeded;
use proptest::prelude::*;
use response::check::check;
use response::document::Playbook;
use response::run::Outcome;

fn accepted(value: &serde_json::Value) -> Option<Playbook> {
    check(&value.to_string()).accepted()
}

fn inner() -> Playbook {
    accepted(&called()).unwrap()
}

proptest! {
    #![proptest_config(seeded())]

    #[test]
    fn what_is_accepted_ends_or_waits_for_something_named(specs in specs(), seed: u64) {
        // Loops that never change their condition are rejected.
        if let Some(playbook) = accepted(&playbook(&specs, true)) { eprintln!("ACC");
            World::new(playbook, &inner(), seed, false).finish();
        }
    }

    #[test]
    fn a_run_is_the_same_whatever_the_order_of_answers(specs in specs(), one: u64, two: u64) {
        let value = playbook(&specs, false);
        let playbook = accepted(&value).unwrap_or_else(|| panic!("{value}"));
        let first = World::new(playbook.clone(), &inner(), one, false).finish();
        prop_assert_eq!(first, World::new(playbook, &inner(), two, false).finish());
    }

    #[test]
    fn a_run_that_is_killed_after_each_step_does_the_same(specs in specs(), seed: u64) {
        let playbook = accepted(&playbook(&specs, false)).unwrap();
        let whole = World::new(playbook.clone(), &inner(), seed, false).finish();
        prop_assert_eq!(whole, World::new(playbook, &inner(), seed, true).finish());
    }

    #[test]
    fn a_run_that_is_stopped_ends(specs in specs(), seed: u64, answers in 0..12_u8, killed: bool) {
        let playbook = accepted(&playbook(&specs, false)).unwrap();
        let end = World::new(playbook, &inner(), seed, killed).stop_after(answers);
        let stopped = matches!(end.outcome, Some(Outcome::Stopped { .. }));
        prop_assert!(stopped);
    }
}
