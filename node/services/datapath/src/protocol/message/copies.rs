//! The data that the parts of a divided site exchange through the node that receives its logs.
//!
//! A copy has its raw record only if a division has *passed* a match for it, because the parent
//! site may then show it in a finding.

use domain::{Event, Text};
use rules::PassedMatch;
use serde::{Deserialize, Serialize};

/// The copies from one batch of a source.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct CopiedBatch {
    /// The events; `raw` points into `bytes`.
    pub events: Vec<Event>,
    pub bytes: Vec<u8>,
    /// The passed matches, by the ascending index of their event.
    pub matches: Vec<(u32, PassedMatch)>,
}

impl CopiedBatch {
    /// Keeps the selected events with their matches. `is_kept` learns whether an event has one.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&Event, bool) -> bool) {
        let mut matches = std::mem::take(&mut self.matches).into_iter().peekable();
        for (row, event) in (0u32..).zip(std::mem::take(&mut self.events)) {
            let passed = matches.next_if(|(own, _)| *own == row);
            if is_kept(&event, passed.is_some()) {
                self.matches.extend(passed.map(|(_, passed)| (self.events.len() as u32, passed)));
                self.events.push(event);
            }
        }
    }
}

/// The copies from one source, in source order.
#[derive(Debug, Serialize, Deserialize)]
pub struct CopiedLog {
    pub source: Text,
    pub batches: Vec<CopiedBatch>,
}

/// The matches that a division passes for one source, each with the offset of its event.
#[derive(Debug, Serialize, Deserialize)]
pub struct PassedLog {
    pub source: Text,
    pub matches: Vec<(u64, PassedMatch)>,
}
