//! The bad input fault: sends corrupted logs to nodes.

use super::seen::seen;
use super::{Due, InProcess};
use crate::plan::Micros;
use crate::vandals::{EVERY, send};
use std::sync::Arc;

impl InProcess {
    /// Starts the fault. It targets no particular node, and misses if the plan has no ingest
    /// workload.
    pub(super) fn begin_bad_input(&mut self, at: usize) -> Option<Vec<usize>> {
        if !self.common.ingests() {
            return None;
        }
        self.push(self.now, Due::Knock(at));
        Some(Vec::new())
    }

    /// Sends one corrupted log in the background. Returns the delay until the next one.
    pub(super) fn send_damaged(&self, at: usize) -> Micros {
        let (plan, now) = (Arc::clone(&self.common.plan), self.now);
        let nodes = plan.nodes.iter().map(|node| node.name.clone()).collect();
        let (fabric, all) = (Arc::clone(&self.clients.fabric), Arc::clone(&self.common.seen));
        self.clients.runtime.spawn(async move {
            if let Some(what) = send(&fabric, nodes, &plan, (at, now)).await {
                seen(&all).note(None, what);
            }
        });
        EVERY
    }
}
