//! P1: each action of a playbook run takes effect at most once, and only after approval.

use super::{Case, Finding, Invariant};
use crate::journal::Deed::{Block, Ticket};
use crate::journal::Responded::{Approves, Did};

pub(super) const INVARIANT: Invariant = Invariant {
    id: "P1",
    says: "no action of a playbook happens twice, or without its approval",
    source: "docs/respond.md",
    bound: None,
    check,
};

fn check(case: &Case<'_>) -> Finding {
    case.each_run(|story, _| {
        let mut unapproved = story.iter().take_while(|what| **what != Approves);
        if unapproved.any(|what| matches!(what, Did(_))) {
            return Some("acted without approval");
        }
        let twice = |deed| story.iter().filter(|what| **what == Did(deed)).count() > 1;
        (twice(Block) || twice(Ticket)).then_some("acted twice")
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::holds_of;
    use super::*;

    #[test]
    fn a_second_effect_and_an_unapproved_one_are_seen() {
        assert!(holds_of(&INVARIANT, &[Approves, Did(Block), Did(Ticket)]));
        assert!(!holds_of(&INVARIANT, &[Approves, Did(Ticket), Did(Ticket)]));
        assert!(!holds_of(&INVARIANT, &[Did(Block), Approves]));
    }
}
