//! T2: a reply from an actor is ignored once that actor is known to have exited.

use super::{Case, Finding, Invariant};
use crate::journal::What;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "T2",
    says: "no verdict rests on the answer of an actor that was known to have ended",
    source: "chaos T2; design 6",
    bound: None,
    check,
};

fn check(case: &Case<'_>) -> Finding {
    let mut late = 0;
    for (at, entry) in case.entries() {
        match entry.what {
            What::FormerAnswer { used: true } => {
                return Finding::broken(entry.at, "a former actor's answer was counted", [at]);
            }
            What::FormerAnswer { used: false } => late += 1,
            _ => {}
        }
    }
    Finding::Held(late)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;

    #[test]
    fn an_answer_of_a_former_actor_that_is_counted_is_seen() {
        let mut bench = Bench::default();
        bench.note(0, What::FormerAnswer { used: false });
        assert_eq!(bench.check(&INVARIANT), Finding::Held(1));
        bench.note(0, What::FormerAnswer { used: true });
        assert!(!bench.check(&INVARIANT).held());
    }
}
