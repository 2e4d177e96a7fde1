//! Builds synthetic journals for checker tests.

use super::{Case, Finding, Invariant};
use crate::experiment::Experiment;
use crate::journal::{Done, Journal, Judged, Operation, Responded, Source, Truth, What};
use crate::plan::{MILLI, Micros, Plan, expand};

/// A journal builder for a 75-second run of three nodes in one region.
pub struct Bench {
    pub plan: Plan,
    journal: Journal,
    now: Micros,
}

const PLAN: &str = r#"
format = 1
name = "bench"
duration = "60s"
heal = "15s"
[topology]
regions = { eu = 3 }
"#;

impl Default for Bench {
    fn default() -> Self {
        let experiment = Experiment::parse(PLAN).unwrap();
        Self { plan: expand(&experiment, 1), journal: Journal::default(), now: 0 }
    }
}

impl Bench {
    pub fn at(&mut self, now: Micros) -> &mut Self {
        self.now = now;
        self
    }

    pub fn note(&mut self, who: impl Into<Option<usize>>, what: What) -> &mut Self {
        self.now += MILLI;
        self.journal.note(self.now, who, what);
        self
    }

    pub fn op(&mut self, op: u64, ask: Operation, done: Done) -> &mut Self {
        self.note(9, What::Asked { op, ask });
        self.note(9, What::Answered { op, done })
    }

    pub fn check(&self, invariant: &Invariant) -> Finding {
        let bound = invariant.bound.unwrap_or_default().as_micros() as Micros;
        (invariant.check)(&Case { plan: &self.plan, journal: &self.journal, bound })
    }
}

/// Returns whether an invariant holds for a playbook run that had ample time to finish.
pub fn holds_of(invariant: &Invariant, story: &[Responded]) -> bool {
    let mut bench = Bench::default();
    bench.plan.heal *= 10;
    bench.note(None, What::Heals { core: vec![0, 1, 2] });
    for what in story {
        bench.note(0, What::Response(1, *what));
    }
    bench.check(invariant).held()
}

/// Returns an unremarkable verdict for an event of source 1.
pub const fn verdict(offset: u64) -> Judged {
    Judged {
        source: 1,
        offset,
        workload: 3,
        epoch: 1,
        taken: 0,
        dealt: 0,
        decided: 0,
        bundle: 0,
        host: 5,
        truth: Truth::Benign,
        voted: 3,
        by: Source::Ml,
        threat: false,
    }
}
