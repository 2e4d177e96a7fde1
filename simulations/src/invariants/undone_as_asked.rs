//! P3: effects are undone only on request, and an undone run leaves no effects behind.

use super::{Case, Finding, Invariant};
use crate::journal::Deed::{Block, Ticket};
use crate::journal::Responded::{Did, Undid, Undoes, Undone};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "P3",
    says: "each run of a playbook is undone as asked",
    source: "docs/respond.md",
    // A stopped run waits a minute for action requests that may be in flight.
    bound: Some(Duration::from_secs(75)),
    check,
};

fn check(case: &Case<'_>) -> Finding {
    case.each_run(|story, last| {
        let mut unasked = story.iter().take_while(|what| **what != Undoes);
        if unasked.any(|what| matches!(what, Undid(_))) {
            return Some("was undone although nobody asked");
        }
        let latest = |what| story.iter().rposition(|one| *one == what);
        let stays = |deed| latest(Did(deed)) > latest(Undid(deed));
        match story.contains(&Undone) {
            true => (stays(Block) || stays(Ticket)).then_some("is undone, and an effect stays"),
            false => (story.contains(&Undoes) && case.is_overdue(last)).then_some("was not undone"),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::holds_of;
    use super::*;

    #[test]
    fn what_stays_and_what_goes_unasked_are_seen() {
        assert!(holds_of(&INVARIANT, &[Did(Block), Undoes, Undid(Block), Undone]));
        assert!(!holds_of(&INVARIANT, &[Undoes, Undone, Did(Block)]));
        assert!(!holds_of(&INVARIANT, &[Did(Block), Undid(Block)]));
        assert!(!holds_of(&INVARIANT, &[Did(Block), Undoes]));
    }
}
