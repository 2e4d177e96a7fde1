//! R7: models that perform worse than their predecessors are rolled back automatically.

use super::{Case, Finding, Invariant};
use crate::journal::What;
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "R7",
    says: "models that take everything for an attack are soon taken back",
    source: "chaos B, models; design 8",
    bound: Some(Duration::from_secs(30)),
    check,
};

fn check(case: &Case<'_>) -> Finding {
    let (mut used, mut gone) = (BTreeMap::new(), 0);
    for (at, entry) in case.entries() {
        match entry.what {
            What::BadModels(version) => {
                used.insert(version, at);
            }
            What::BadModelsGone(version) => {
                let Some(since) = used.remove(&version) else { continue };
                if entry.at - case.journal.entries[since].at > case.bound {
                    let what = format!("bundle {version} was taken back late");
                    return Finding::broken(entry.at, what, [since, at]);
                }
                gone += 1;
            }
            _ => {}
        }
    }
    let end = case.plan.end();
    let late = |since: &usize| case.journal.entries[*since].at + case.bound <= end;
    match used.into_iter().find(|(_, since)| late(since)) {
        Some((version, since)) => {
            Finding::broken(end, format!("bundle {version} is still in use"), [since])
        }
        None => Finding::Held(gone),
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;

    #[test]
    fn models_that_stay_are_seen() {
        let mut bench = Bench::default();
        bench.at(5_000_000).note(None, What::BadModels(4));
        assert!(!bench.check(&INVARIANT).held(), "they stay");
        bench.at(20_000_000).note(None, What::BadModelsGone(4));
        assert_eq!(bench.check(&INVARIANT), Finding::Held(1));
        bench.note(None, What::BadModels(5));
        bench.at(55_000_000).note(None, What::BadModelsGone(5));
        assert!(!bench.check(&INVARIANT).held(), "they went late");
    }
}
