//! Counts a connection once, although a firewall exports several records about it.
//!
//! A Cisco ASA reports the bytes of a connection in updates, the last of which accompanies its
//! teardown. The teardown repeats bytes of the updates, unless there were none.

use crate::fields::Field;
use crate::flow::FlowRecord;
use crate::record::{FirewallEvent, Record};
use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

/// The connections in each of two generations, which together take about 26 MiB.
const GENERATION_SIZE: usize = 400_000;

/// The latest record of a connection that has become a flow.
#[derive(Clone, Copy)]
struct Report {
    event: FirewallEvent,
    time: i64,
}

/// The connections that ASAs have recently reported. They are keyed by a hash of their identity. A
/// full `current` replaces `previous`, which forgets the oldest connections.
#[derive(Default)]
pub(crate) struct Connections {
    current: HashMap<u64, Report>,
    previous: HashMap<u64, Report>,
}

impl Connections {
    /// Returns whether another record has counted the traffic of this one, or else remembers it.
    pub fn is_repeat(&mut self, record: &Record<'_>, flow: &FlowRecord) -> bool {
        use FirewallEvent::{Deleted, Updated};

        let Some(event @ (Updated | Deleted)) = record.firewall_event() else { return false };
        // Only an ASA's records have this field.
        if record.number(&[Field::ASA_EXTENDED_EVENT]).is_none() {
            return false;
        }

        let mut hasher = DefaultHasher::new();
        (flow.exporter, record.number(&[Field::FLOW_ID]), flow.src, flow.dst).hash(&mut hasher);
        let key = hasher.finish();

        let earlier = self.current.remove(&key).or_else(|| self.previous.remove(&key));
        let is_repeat = earlier.is_some_and(|earlier| match (earlier.event, event) {
            (Updated, Deleted) => true,
            // The datagram with the teardown has overtaken that with the last update.
            (Deleted, Updated) => earlier.time == flow.end,
            _ => false,
        });

        if !is_repeat {
            if self.current.len() >= GENERATION_SIZE {
                self.previous = std::mem::take(&mut self.current);
            }
            self.current.insert(key, Report { event, time: flow.end });
        }
        is_repeat
    }
}
