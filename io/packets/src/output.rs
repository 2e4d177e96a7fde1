//! Builds JSON lines and holds them back until they can be written in time order.

use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::net::SocketAddr;

/// A second in microseconds, the unit of all times here.
pub(crate) const SECOND: i64 = 1_000_000;

/// Flows up to this duration are ordered by their start. Longer ones are placed this long before
/// their end, so that they do not hold back the others.
pub(crate) const MAX_SORTED_DURATION: i64 = 300 * SECOND;

/// The longest time without a packet after which a flow is still open.
pub(crate) const MAX_IDLE_TIME: i64 = 300 * SECOND;

/// The time for which a record is held back. By then, every flow that sorts before it has ended.
pub(crate) const DELAY: i64 = MAX_SORTED_DURATION + MAX_IDLE_TIME;

/// The memory of a queued line apart from its text.
const ENTRY_BYTES: usize = 64;

pub(crate) fn seconds(micros: i64) -> f64 {
    micros as f64 / SECOND as f64
}

/// The fields that all records of a flow share.
pub(crate) struct FlowId {
    pub uid: String,
    pub orig: SocketAddr,
    pub resp: SocketAddr,
}

/// A JSON object that is being written. It gets its closing brace when it leaves the queue.
pub(crate) struct Line(Vec<u8>);

impl Line {
    /// Starts a record of the Zeek log `path`.
    pub fn new(path: &str, time: i64, id: &FlowId) -> Self {
        let mut line = Self(format!("{{\"_path\":\"{path}\"").into_bytes());
        line.set("ts", seconds(time)).set("uid", &id.uid);
        line.set("id.orig_h", id.orig.ip()).set("id.orig_p", id.orig.port());
        line.set("id.resp_h", id.resp.ip()).set("id.resp_p", id.resp.port());
        line
    }

    /// Adds a field. `name` must need no escaping.
    pub fn set(&mut self, name: &str, value: impl Serialize) -> &mut Self {
        for part in [",\"", name, "\":"] {
            self.0.extend_from_slice(part.as_bytes());
        }
        // Writing numbers and strings to memory cannot fail.
        let _infallible = serde_json::to_writer(&mut self.0, &value);
        self
    }

    /// Adds a field if it has a value.
    pub fn set_some(&mut self, name: &str, value: Option<impl Serialize>) -> &mut Self {
        match value {
            Some(value) => self.set(name, value),
            None => self,
        }
    }
}

/// The finished records, earliest first.
pub(crate) struct OutputQueue {
    /// The time, the value of `pushed` to break ties, and the text of each line.
    lines: BinaryHeap<Reverse<(i64, u64, Box<[u8]>)>>,
    pushed: u64,
    pub bytes: usize,
    max_bytes: usize,
}

impl OutputQueue {
    pub fn new(max_bytes: usize) -> Self {
        Self { lines: BinaryHeap::new(), pushed: 0, bytes: 0, max_bytes }
    }

    pub fn is_full(&self) -> bool {
        self.bytes > self.max_bytes
    }

    pub fn push(&mut self, time: i64, line: Line) {
        self.bytes += ENTRY_BYTES + line.0.len();
        self.pushed += 1;
        self.lines.push(Reverse((time, self.pushed, line.0.into())));
    }

    /// Writes the earliest line if it is due at `now` or the queue is full. Returns whether it did.
    pub fn write_next(&mut self, now: i64, text: &mut Vec<u8>) -> bool {
        let is_due = self.lines.peek().is_some_and(|Reverse((time, ..))| time + DELAY < now);
        if (is_due || self.is_full())
            && let Some(Reverse((_, _, line))) = self.lines.pop()
        {
            self.bytes -= ENTRY_BYTES + line.len();
            text.extend_from_slice(&line);
            text.extend_from_slice(b"}\n");
            return true;
        }
        false
    }
}
