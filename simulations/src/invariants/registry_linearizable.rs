//! R1: the control log is linearizable.
//!
//! Each value is written once and the log orders the writes, so the linearization is known and one
//! pass suffices: an operation that started after another completed must follow it in the log. For
//! the general case, see Horn and Kroening, "Faster linearizability checking via
//! P-compositionality", FORTE 2015.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant =
    Invariant { id: "R1", description: "the control log is linearizable", bound: None, check };

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut sets: BTreeMap<u32, Vec<(u64, u64)>> = BTreeMap::new();
    let mut written: BTreeMap<u64, u64> = BTreeMap::new();
    for (pos, entry) in case.entries() {
        if let JournalEvent::Set { index, key, value } = entry.event {
            sets.entry(key).or_default().push((index, value));
            if written.insert(value, index).is_some() {
                let message = format!("log entry {index} repeats an earlier write (value {value})");
                return CheckResult::broken(entry.at, message, [pos]);
            }
        }
    }
    // The highest acknowledged log index so far, and the journal entry that acknowledged it.
    let mut floor = (0, 0);
    let mut open: BTreeMap<u64, (usize, (u64, usize), &Operation)> = BTreeMap::new();
    let mut checked = 0;
    for (pos, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Invoked { op, operation } => {
                open.insert(*op, (pos, floor, operation));
            }
            JournalEvent::Completed { op, result } => {
                let Some((invoked, before, operation)) = open.remove(op) else { continue };
                let OperationResult::At { index, value } = *result else { continue };
                let (floor_index, floor_pos) = before;
                let broken =
                    |message| CheckResult::broken(entry.at, message, [floor_pos, invoked, pos]);
                let index = match operation {
                    Operation::Write { value, .. } => match written.get(value) {
                        None => {
                            return broken(format!("acknowledged value {value} was lost"));
                        }
                        Some(index) if *index <= floor_index => {
                            return broken(format!(
                                "a new write became log entry {index}, but entry {floor_index} \
                                 was already acknowledged"
                            ));
                        }
                        Some(index) => *index,
                    },
                    Operation::Read { .. } if index < floor_index => {
                        return broken(format!(
                            "a read saw the log only up to entry {index}, but entry \
                             {floor_index} was already acknowledged"
                        ));
                    }
                    Operation::Read { key } => {
                        let all = sets.get(key).map_or(&[][..], Vec::as_slice);
                        let last = all.iter().rev().find(|(pos, _)| *pos <= index).map(|s| s.1);
                        if last != value {
                            return broken(format!(
                                "a read of key {key} returned {value:?}; expected {last:?}"
                            ));
                        }
                        index
                    }
                    _ => continue,
                };
                checked += 1;
                if index > floor.0 {
                    floor = (index, pos);
                }
            }
            _ => {}
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    fn write(value: u64) -> Operation {
        Operation::Write { key: 1, value }
    }

    #[test]
    fn detects_stale_read() {
        let mut bench = JournalBuilder::default();
        bench.op(1, write(7), OperationResult::At { index: 2, value: None });
        bench.record(None, JournalEvent::Set { index: 2, key: 1, value: 7 });
        bench.op(2, write(8), OperationResult::At { index: 3, value: None });
        bench.record(None, JournalEvent::Set { index: 3, key: 1, value: 8 });
        bench.op(3, Operation::Read { key: 1 }, OperationResult::At { index: 3, value: Some(8) });
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(3));
        bench.op(4, Operation::Read { key: 1 }, OperationResult::At { index: 2, value: Some(7) });
        assert!(!bench.check(&INVARIANT).is_held(), "a stale read");
    }

    #[test]
    fn detects_phantom_read_or_unapplied_write() {
        let mut bench = JournalBuilder::default();
        bench.op(1, Operation::Read { key: 1 }, OperationResult::At { index: 2, value: Some(7) });
        assert!(!bench.check(&INVARIANT).is_held());
        let mut bench = JournalBuilder::default();
        bench.op(1, write(7), OperationResult::At { index: 2, value: None });
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
