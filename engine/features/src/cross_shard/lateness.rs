//! Detects late events. Each sending host has its own clock, and therefore its own watermark.
//!
//! A *watermark* is the latest event time seen from a host. An event is *late* if it ended well
//! before that, and then does not train its account's profile.

use crate::table::StateTable;
use crate::timelines::MAX_JUMP;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::limits::LATE_SECONDS;
use domain::{Event, SourceId, Timestamp};
use smart_default::SmartDefault;
use std::collections::BTreeMap;

/// Sending hosts with a watermark, in about 4 MB. An evicted host's next event is on time.
const MAX_HOSTS: usize = 65_536;

/// This many late events in a row mean that a clock was set back or a new capture started.
const MAX_CONSECUTIVE_LATE: u32 = 64;

/// Untyped fields that name the host that wrote a record.
pub(crate) const HOST_FIELDS: [&str; 4] = ["Computer", "host.name", "host", "_system_name"];

#[derive(Clone, Copy, Default)]
pub(super) struct Watermark {
    /// The latest event start time.
    newest: Option<Timestamp>,
    /// The number of late events in a row.
    late_run: u32,
    /// The previous event was far ahead and did not move the mark.
    jumped: bool,
}

impl Watermark {
    /// Returns whether `event` ended well before the latest start seen, and updates the mark. Logs
    /// order connections by start time or, like Zeek, by end time. In both orders, a connection
    /// never ends before an earlier record's start, so a long one is not taken for late.
    fn is_late(&mut self, event: &Event) -> bool {
        let newest = *self.newest.get_or_insert(event.time);
        // One line with a wrong date does not move the mark; a second one in a row confirms it.
        self.jumped = event.time.since(newest) > MAX_JUMP && !self.jumped;
        if self.jumped {
            return false;
        }

        let continues = self.late_run < MAX_CONSECUTIVE_LATE;
        if continues && newest.since(event.end_time()) > LATE_SECONDS {
            self.late_run += 1;
            return true;
        }

        self.newest = Some(if continues { newest.max(event.time) } else { event.time });
        self.late_run = 0;
        false
    }
}

/// Returns a hash of the host that wrote `event`, or of its kind of log if it names no host.
fn sending_host(event: &Event) -> u64 {
    let field = event.extra.iter().find(|(name, _)| HOST_FIELDS.contains(&name.as_str()));
    match (field.and_then(|(_, value)| value.as_str()), &event.dst) {
        (Some(name), _) => hash_bytes(name.as_bytes()),
        // In a host's own log, the destination is the logging host.
        (None, Some(own)) if event.is_from_host_log() || event.src.is_none() => own.host.hash64(),
        _ => hash_bytes(event.origin.service.as_bytes()),
    }
}

struct SourceLateness {
    /// The salt for the keys of the source's hosts.
    salt: u64,
    late_events: u64,
}

/// The watermarks of all sending hosts.
#[derive(SmartDefault)]
pub(super) struct LatenessTracker {
    #[default(StateTable::new(MAX_HOSTS))]
    pub marks: StateTable<Watermark>,
    sources: BTreeMap<SourceId, SourceLateness>,
    /// The number of salts issued. A source that is reset gets a new one, and so new watermarks.
    salts: u64,
}

impl LatenessTracker {
    /// Returns whether `event` is late for its host within `source`, and counts it if so.
    pub fn is_late(&mut self, source: SourceId, event: &Event) -> bool {
        let state = self.sources.entry(source).or_insert_with(|| {
            self.salts += 1;
            SourceLateness { salt: mix64(self.salts), late_events: 0 }
        });

        let late = self.marks.touch(mix64(state.salt ^ sending_host(event))).is_late(event);
        state.late_events += u64::from(late);
        late
    }

    pub fn count(&self, source: SourceId) -> u64 {
        self.sources.get(&source).map_or(0, |state| state.late_events)
    }

    /// Starts `source` afresh. The watermarks of its hosts age out of the table.
    pub fn reset_source(&mut self, source: SourceId) {
        self.sources.remove(&source);
    }
}
