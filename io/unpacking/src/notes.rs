//! Notes about a source besides its text, such as damage.

use std::sync::{Arc, Mutex, PoisonError};

/// Members that are named; the others are counted. A wrong archive must not fill the report.
const MEMBERS: usize = 8;

/// Characters of a member's name that are shown: a path on one line.
const NAME: usize = 120;

/// The error for more zero bytes than the reader tolerates.
pub(crate) const TOO_MANY_ZEROS: &str = "too many zero bytes for a text file: it may be damaged";

/// What became of what is no text, shared by all that read one source.
#[derive(Clone, Debug, Default)]
pub(crate) struct Notes(Arc<Mutex<Counts>>);

#[derive(Debug, Default)]
struct Counts {
    zeros: u64,
    max_zeros: Option<u64>,
    broken_utf16: bool,
    members: Vec<String>,
    more_members: u64,
    chunks: u64,
    records: u64,
    fields: u64,
}

impl Notes {
    fn with<T>(&self, change: impl FnOnce(&mut Counts) -> T) -> T {
        change(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Creates notes that tolerate at most `max_zeros` zero bytes.
    pub fn with_max_zeros(max_zeros: u64) -> Self {
        let notes = Self::default();
        notes.with(|counts| counts.max_zeros = Some(max_zeros));
        notes
    }

    /// Returns whether more zero bytes were left out than the reader tolerates.
    pub fn has_too_many_zeros(&self) -> bool {
        self.with(|counts| counts.max_zeros.is_some_and(|max| counts.zeros > max))
    }

    /// Zero bytes that were left out.
    pub fn zeros(&self, more: u64) {
        self.with(|counts| counts.zeros += more);
    }

    /// There is something in UTF-16 that is no character.
    pub fn broken_utf16(&self) {
        self.with(|counts| counts.broken_utf16 = true);
    }

    /// A member of an archive that is not read, or not to its end, and why.
    pub fn member(&self, name: &str, why: &str) {
        self.with(|counts| {
            if counts.members.len() < MEMBERS {
                let name: String = name.chars().take(NAME).collect();
                counts.members.push(format!("{name}: {why}"));
            } else {
                counts.more_members += 1;
            }
        });
    }

    /// A chunk of an event log that was passed over.
    pub fn damaged_chunk(&self) {
        self.with(|counts| counts.chunks += 1);
    }

    /// A record of an event log that was passed over.
    pub fn damaged_record(&self) {
        self.with(|counts| counts.records += 1);
    }

    /// A field of a journal that was passed over.
    pub fn long_field(&self) {
        self.with(|counts| counts.fields += 1);
    }

    /// All of it, a sentence each.
    pub fn told(&self) -> Vec<String> {
        self.with(|counts| {
            let mut told = Vec::new();
            let mut count = |n: u64, what: &str| {
                if n > 0 {
                    told.push(format!("{what}: {n}"));
                }
            };
            count(counts.zeros, "zero bytes left out, as a log has them that was cut in use");
            count(counts.chunks, "damaged chunks of the event log passed over");
            count(counts.records, "damaged records of the event log passed over");
            count(counts.fields, "fields of the journal over 1 MiB passed over");
            if counts.broken_utf16 {
                told.push("some of its UTF-16 is no text, and shown as \u{fffd}".to_owned());
            }
            told.extend(counts.members.iter().cloned());
            if counts.more_members > 0 {
                told.push(format!("more members that were not read: {}", counts.more_members));
            }
            told
        })
    }
}
