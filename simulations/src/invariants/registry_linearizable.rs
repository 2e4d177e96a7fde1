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

/// The writes in the control log.
#[derive(Default)]
struct Writes {
    /// The log index and value of each key's writes, in log order.
    by_key: BTreeMap<u32, Vec<(u64, u64)>>,
    index_by_value: BTreeMap<u64, u64>,
}

impl Writes {
    /// Returns the log index of an acknowledged write, which must follow `floor`.
    fn check_write(&self, value: u64, floor: u64) -> Result<u64, String> {
        let Some(&index) = self.index_by_value.get(&value) else {
            return Err(format!("acknowledged value {value} was lost"));
        };
        if index <= floor {
            return Err(format!(
                "a new write became log entry {index}, but entry {floor} was already acknowledged"
            ));
        }
        Ok(index)
    }

    /// Checks that a read saw the log up to `floor` at least, and the key's value at `index`.
    fn check_read(
        &self,
        key: u32,
        value: Option<u64>,
        index: u64,
        floor: u64,
    ) -> Result<(), String> {
        if index < floor {
            return Err(format!(
                "a read saw the log only up to entry {index}, but entry {floor} was already \
                 acknowledged"
            ));
        }

        let writes = self.by_key.get(&key).map_or(&[][..], Vec::as_slice);
        let last =
            writes.iter().rfind(|(written_at, _)| *written_at <= index).map(|&(_, value)| value);
        if last != value {
            return Err(format!("a read of key {key} returned {value:?}; expected {last:?}"));
        }
        Ok(())
    }
}

/// The highest acknowledged log index so far, and the journal entry that acknowledged it.
#[derive(Clone, Copy, Default)]
struct Floor {
    index: u64,
    position: usize,
}

/// An operation that has not completed yet.
struct Invocation<'a> {
    position: usize,
    floor: Floor,
    operation: &'a Operation,
}

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut writes = Writes::default();
    for (position, entry) in case.entries() {
        if let JournalEvent::Set { index, key, value } = entry.event {
            writes.by_key.entry(key).or_default().push((index, value));
            if writes.index_by_value.insert(value, index).is_some() {
                let message = format!("log entry {index} repeats an earlier write (value {value})");
                return CheckResult::broken(entry.at, message, [position]);
            }
        }
    }

    let mut floor = Floor::default();
    let mut open = BTreeMap::new();
    let mut checked = 0;
    for (position, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Invoked { op, operation } => {
                open.insert(*op, Invocation { position, floor, operation });
            }
            JournalEvent::Completed { op, result } => {
                let Some(invoked) = open.remove(op) else { continue };
                let OperationResult::At { index, value } = *result else { continue };
                let linearized = match *invoked.operation {
                    Operation::Write { value, .. } => {
                        writes.check_write(value, invoked.floor.index)
                    }
                    Operation::Read { key } => {
                        writes.check_read(key, value, index, invoked.floor.index).map(|()| index)
                    }
                    _ => continue,
                };

                match linearized {
                    Ok(index) if index > floor.index => floor = Floor { index, position },
                    Ok(_) => {}
                    Err(message) => {
                        let evidence = [invoked.floor.position, invoked.position, position];
                        return CheckResult::broken(entry.at, message, evidence);
                    }
                }
                checked += 1;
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
