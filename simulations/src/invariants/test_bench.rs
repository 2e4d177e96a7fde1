//! Builds synthetic journals for checker tests.

use super::{CheckContext, CheckResult, Invariant};
use crate::experiment::Experiment;
use crate::journal::{
    GroundTruth, Journal, JournalEvent, Operation, OperationResult, PlaybookEvent, VerdictRecord,
};
use crate::plan::{MILLI, Micros, Plan, expand};

/// A journal builder for a 75-second run of three nodes in one region.
pub struct JournalBuilder {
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

impl Default for JournalBuilder {
    fn default() -> Self {
        let experiment = Experiment::parse(PLAN).unwrap();
        Self { plan: expand(&experiment, 1), journal: Journal::default(), now: 0 }
    }
}

impl JournalBuilder {
    pub fn at(&mut self, now: Micros) -> &mut Self {
        self.now = now;
        self
    }

    pub fn record(&mut self, subject: impl Into<Option<usize>>, event: JournalEvent) -> &mut Self {
        self.now += MILLI;
        self.journal.record(self.now, subject, event);
        self
    }

    /// Records a whole operation. Subject 9 lies beyond the three nodes, so it is a client.
    pub fn op(&mut self, op: u64, operation: Operation, result: OperationResult) -> &mut Self {
        self.record(9, JournalEvent::Invoked { op, operation });
        self.record(9, JournalEvent::Completed { op, result })
    }

    pub fn check(&self, invariant: &Invariant) -> CheckResult {
        let bound = invariant.bound.unwrap_or_default().as_micros() as Micros;
        (invariant.check)(&CheckContext { plan: &self.plan, journal: &self.journal, bound })
    }
}

/// Returns whether an invariant holds for a playbook run that had ample time to finish.
pub fn holds_for(invariant: &Invariant, history: &[PlaybookEvent]) -> bool {
    let mut bench = JournalBuilder::default();
    bench.plan.heal *= 10;
    bench.record(None, JournalEvent::Heals { core: vec![0, 1, 2] });
    for event in history {
        bench.record(0, JournalEvent::Response(1, *event));
    }
    bench.check(invariant).is_held()
}

/// Returns an unremarkable verdict for an event of source 1.
pub const fn verdict(offset: u64) -> VerdictRecord {
    VerdictRecord {
        source: 1,
        offset,
        workload: 3,
        epoch: 1,
        taken: 0,
        dispatched: 0,
        decided: 0,
        bundle: 0,
        host: 5,
        truth: GroundTruth::Benign,
        voted: 3,
        by: domain::VerdictSource::Ml,
        flagged: false,
    }
}
