//! P2: every acknowledged playbook run terminates, and a successful one has performed all its
//! actions.

use super::{Case, Finding, Invariant};
use crate::journal::Deed::{Block, Ticket};
use crate::journal::Responded::{Begun, Did, Failed, Succeeded, Undoes};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "P2",
    says: "no run of a playbook is lost, and no action of one that succeeded",
    source: "docs/respond.md",
    bound: Some(Duration::from_secs(30)),
    check,
};

fn check(case: &Case<'_>) -> Finding {
    case.each_run(|story, last| {
        let has = |what| story.contains(&what);
        if has(Succeeded) && !(has(Did(Block)) && has(Did(Ticket))) {
            return Some("succeeded without one of its actions");
        }
        let is_open = has(Begun) && ![Succeeded, Failed, Undoes].into_iter().any(has);
        (is_open && case.is_overdue(last)).then_some("never ended")
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::holds_of;
    use super::*;

    #[test]
    fn a_lost_run_and_a_lost_action_are_seen() {
        assert!(holds_of(&INVARIANT, &[Begun, Did(Block), Did(Ticket), Succeeded]));
        assert!(!holds_of(&INVARIANT, &[Begun, Did(Block), Succeeded]));
        assert!(!holds_of(&INVARIANT, &[Begun, Did(Block)]));
    }
}
