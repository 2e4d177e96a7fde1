//! The outcome of the records in one request.

use super::Arrivals;
use pipeline::recognition::UntypedCounts;
use pipeline::relays::Relays;
use rules::RuleSet;
use std::collections::BTreeMap;
use strum::{IntoStaticStr, VariantArray};

/// The reason a record was not analyzed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RejectReason {
    Malformed,
    Oversized,
    /// It is a Zeek row, and no matching header has been received.
    MissingHeader,
    Truncated,
    /// It is part of a retried request that was already acknowledged, or it repeats a record.
    Duplicate,
    /// It was parsed, but no parser or rule is specific to the program that wrote it.
    Unsupported,
    /// It is a set of NetFlow or IPFIX records whose template has not been received.
    MissingTemplate,
    /// It arrived over UDP, which has no backpressure, while a queue was full.
    Overload,
}

impl RejectReason {
    pub const ALL: [Self; 8] = domain::variants();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

impl From<&parsers::Error> for RejectReason {
    fn from(error: &parsers::Error) -> Self {
        use parsers::Error;
        match error {
            Error::TooLong(_) | Error::TooHeavy(_) | Error::Members | Error::Names => {
                Self::Oversized
            }
            Error::HeaderLost(_) => Self::MissingHeader,
            Error::Aborted(_) => Self::Truncated,
            Error::Duplicate => Self::Duplicate,
            _ => Self::Malformed,
        }
    }
}

/// The records that were rejected for one reason.
#[derive(Clone, Debug, Default)]
pub struct Rejected {
    pub count: u64,
    pub example: String,
}

/// Counts of records: `received` equals `analyzed` plus all of `rejected`.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    /// Records, without header, comment and blank lines.
    pub received: u64,
    /// Records that have a verdict from a parser or rule for their kind.
    pub analyzed: u64,
    pub rejected: BTreeMap<RejectReason, Rejected>,
    /// The [`RejectReason::Unsupported`] records by program, most frequent first.
    pub unsupported: Vec<(String, u64)>,
    pub arrivals: Arrivals,
    pub relays: Relays,
}

impl Tally {
    /// Counts records that did not become events. `example` is called for the first one only.
    pub fn reject(&mut self, reason: RejectReason, count: u64, example: impl FnOnce() -> String) {
        if count > 0 {
            self.received += count;
            let first = || Rejected { count: 0, example: example() };
            self.rejected.entry(reason).or_insert_with(first).count += count;
        }
    }

    /// Counts the events of the request, of which `kinds` describes the untyped ones.
    pub fn set_events(&mut self, events: u64, kinds: &UntypedCounts, rules: &RuleSet) {
        self.unsupported = kinds.unsupported(rules);
        let unsupported: u64 = self.unsupported.iter().map(|(_, count)| count).sum();
        self.reject(RejectReason::Unsupported, unsupported, String::new);
        self.analyzed = events - unsupported;
        self.received += self.analyzed;
    }

    /// Returns the tally for a retry of this request, in which every record is a duplicate.
    pub fn as_duplicate(&self) -> Self {
        let mut tally = Self::default();
        tally.reject(RejectReason::Duplicate, self.received, String::new);
        tally
    }
}
