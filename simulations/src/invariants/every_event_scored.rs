//! E1: every acknowledged event has a verdict, and its ledger entry survives.
//!
//! The ledger's offsets count events from 1.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "E1",
    description: "every acknowledged event is scored, and no result is lost",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The workload of each scored event, by source and offset.
    let mut scored: BTreeMap<(u32, u64), u32> = BTreeMap::new();
    let mut requests = BTreeMap::new();
    // The last acknowledged and the last stored offset, by workload and source.
    let mut acknowledged: BTreeMap<(u32, u32), (u64, usize)> = BTreeMap::new();
    let mut ledger: BTreeMap<(u32, u32), u64> = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Verdict(verdict) => {
                scored.insert((verdict.source, verdict.offset), verdict.workload);
            }
            JournalEvent::Invoked { op, operation: Operation::Ingest { source, start, end } } => {
                requests.insert(*op, (*source, *start, *end));
            }
            JournalEvent::Completed { op, result: OperationResult::Ingested } => {
                let Some(&(source, start, end)) = requests.get(op) else { continue };
                for offset in start + 1..=end {
                    let Some(workload) = scored.get(&(source, offset)) else {
                        let message = format!("event {offset} of source {source} was not scored");
                        return CheckResult::broken(entry.at, message, [position]);
                    };
                    acknowledged.insert((*workload, source), (offset, position));
                    checked += 1;
                }
            }
            JournalEvent::Ledger { workload, source, end } => {
                let ledger_end = ledger.entry((*workload, *source)).or_default();
                *ledger_end = (*ledger_end).max(*end);
            }
            _ => {}
        }
    }

    if case.may_have_lost_verdicts() {
        return CheckResult::Held(checked);
    }

    for ((workload, source), (offset, position)) in acknowledged {
        // An event may be recorded under its own workload, or in an entry for its whole source.
        let end_in = |slice: u32| ledger.get(&(slice, source)).copied().unwrap_or_default();
        let ledger_end = end_in(workload).max(end_in(datapath::WHOLE_SOURCE));
        if ledger_end < offset {
            let message = format!(
                "event {offset} of source {source} was acknowledged, but the stored results \
                 end at event {ledger_end}"
            );
            return CheckResult::broken(case.plan.end(), message, [position]);
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{JournalBuilder, verdict};
    use super::*;

    #[test]
    fn detects_missing_verdict_or_ledger_entry() {
        let operation = Operation::Ingest { source: 1, start: 0, end: 1 };
        let mut bench = JournalBuilder::default();
        bench.op(1, operation.clone(), OperationResult::Ingested);
        assert!(!bench.check(&INVARIANT).is_held(), "no verdict");
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Verdict(verdict(1))).op(
            1,
            operation,
            OperationResult::Ingested,
        );
        assert!(!bench.check(&INVARIANT).is_held(), "in no ledger");
        bench.record(0, JournalEvent::Ledger { workload: 3, source: 1, end: 1 });
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
    }
}
