//! Diagnostics about the parts of a source that were skipped or damaged.

use packets::Problem;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, PoisonError};

/// Skipped members reported by name. The rest are counted, so an archive cannot flood the report.
const MAX_NAMED_MEMBERS: usize = 8;

/// Gaps in an event log that are reported with their record numbers. The rest are counted.
const MAX_NAMED_GAPS: usize = 8;

/// The number of characters shown of a member's name, so that it fits on one line.
const MAX_NAME_CHARS: usize = 120;

/// The malformed packets that a capture may have and still count as read in full. Any network
/// carries a few.
const MAX_MALFORMED_PACKETS: u64 = 100;

pub(crate) const TOO_MANY_ZEROS: &str = "too many zero bytes for a text file: it may be corrupt";

/// The diagnostics of one source, shared by all of its nested readers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Diagnostics(Arc<Mutex<Counts>>);

#[derive(Debug, Default)]
struct Counts {
    zeros: u64,
    /// Whether zeros follow text, and so stand in the place of records. Rotation by copy and
    /// truncate leaves them only at the start.
    has_zeroed_text: bool,
    max_zeros: Option<u64>,
    broken_utf16: bool,
    members: Vec<String>,
    more_members: u64,
    /// The corrupt chunks of Windows event logs.
    chunks: u64,
    /// The corrupt records of Windows event logs.
    records: u64,
    /// The IDs that are missing from Windows event logs.
    gaps: Vec<RangeInclusive<u64>>,
    more_gaps: u64,
    journal_entries: u64,
    login_records: u64,
    /// The journal fields that were too long.
    fields: u64,
    /// The counts of a packet capture's problems. The map stays small: it has at most one entry per
    /// link type, and a few others.
    capture: BTreeMap<Problem, u64>,
}

impl Diagnostics {
    fn with<T>(&self, change: impl FnOnce(&mut Counts) -> T) -> T {
        change(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Creates diagnostics that tolerate at most `max_zeros` zero bytes.
    pub fn with_max_zeros(max_zeros: u64) -> Self {
        Self(Arc::new(Mutex::new(Counts { max_zeros: Some(max_zeros), ..Counts::default() })))
    }

    /// Returns whether more zero bytes were skipped than the reader tolerates.
    pub fn has_too_many_zeros(&self) -> bool {
        self.with(|counts| counts.max_zeros.is_some_and(|max| counts.zeros > max))
    }

    pub fn add_zeros(&self, count: u64) {
        self.with(|counts| counts.zeros += count);
    }

    pub fn zeroed_text(&self) {
        self.with(|counts| counts.has_zeroed_text = true);
    }

    pub fn broken_utf16(&self) {
        self.with(|counts| counts.broken_utf16 = true);
    }

    /// Records an archive member that was skipped or only partly read.
    pub fn skipped_member(&self, name: &str, reason: &str) {
        self.with(|counts| {
            if counts.members.len() < MAX_NAMED_MEMBERS {
                let name: String = name.chars().take(MAX_NAME_CHARS).collect();
                counts.members.push(format!("{name}: {reason}"));
            } else {
                counts.more_members += 1;
            }
        });
    }

    pub fn damaged_chunk(&self) {
        self.with(|counts| counts.chunks += 1);
    }

    pub fn damaged_record(&self) {
        self.with(|counts| counts.records += 1);
    }

    pub fn missing_records(&self, ids: RangeInclusive<u64>) {
        self.with(|counts| {
            if counts.gaps.len() < MAX_NAMED_GAPS {
                counts.gaps.push(ids);
            } else {
                counts.more_gaps += 1;
            }
        });
    }

    pub fn lost_journal_entries(&self, count: u64) {
        self.with(|counts| counts.journal_entries = counts.journal_entries.saturating_add(count));
    }

    pub fn damaged_login_record(&self) {
        self.with(|counts| counts.login_records += 1);
    }

    pub fn long_field(&self) {
        self.with(|counts| counts.fields += 1);
    }

    pub fn add_capture_problems(&self, problems: impl Iterator<Item = (Problem, u64)>) {
        for (problem, count) in problems {
            self.with(|counts| *counts.capture.entry(problem).or_default() += count);
        }
    }

    /// Returns whether records were lost. Other problems, such as ARP packets, cost no event.
    pub fn has_lost_records(&self) -> bool {
        let is_loss = |(problem, count): (&Problem, &u64)| match problem {
            Problem::LinkType(_) | Problem::BlockType => true,
            Problem::Malformed => *count > MAX_MALFORMED_PACKETS,
            Problem::NotIp | Problem::Tunnel | Problem::FlowEvicted => false,
        };
        self.with(|counts| {
            let damaged =
                [counts.chunks, counts.records, counts.journal_entries, counts.login_records];
            damaged.iter().any(|count| *count > 0)
                || counts.has_zeroed_text
                || !counts.gaps.is_empty()
                || !counts.members.is_empty()
                || counts.capture.iter().any(is_loss)
        })
    }

    /// Returns one line for each problem, to be shown to the user with the source.
    pub fn messages(&self) -> Vec<String> {
        self.with(|counts| {
            let mut messages = Vec::new();
            let mut count = |total: u64, label: &str| {
                if total > 0 {
                    messages.push(format!("{label}: {total}"));
                }
            };
            count(counts.zeros, "zero bytes skipped (typical of a log truncated while in use)");
            count(counts.chunks, "corrupt event log chunks skipped");
            count(counts.records, "corrupt event log records skipped");
            count(counts.journal_entries, "journal entries missing or damaged");
            count(counts.login_records, "login records erased or corrupt");
            count(counts.fields, "journal fields over 1 MiB skipped");
            for (problem, total) in &counts.capture {
                count(*total, &problem.to_string());
            }

            messages.extend(counts.gaps.iter().map(describe_gap));
            if counts.more_gaps > 0 {
                messages.push(format!("other gaps in the event log: {}", counts.more_gaps));
            }
            if counts.broken_utf16 {
                messages.push("invalid UTF-16 was replaced with \u{fffd}".to_owned());
            }
            messages.extend(counts.members.iter().cloned());
            if counts.more_members > 0 {
                messages
                    .push(format!("other files skipped in the archive: {}", counts.more_members));
            }
            messages
        })
    }
}

fn describe_gap(ids: &RangeInclusive<u64>) -> String {
    match (ids.start(), ids.end()) {
        (first, last) if first == last => format!("event log record {first} is missing"),
        (first, last) => format!("event log records {first} to {last} are missing"),
    }
}
