//! The bad input fault: sends corrupted logs to nodes.

use super::observer::lock_observer;
use super::{InProcessWorld, ScheduledEvent};
use crate::damaged_logs::{SEND_INTERVAL, send};
use crate::plan::Micros;
use std::sync::Arc;

impl InProcessWorld {
    /// Starts the fault. It targets no particular node, and misses if the plan has no ingest
    /// workload.
    pub(super) fn start_bad_input(&mut self, at: usize) -> Option<Vec<usize>> {
        if !self.env.has_ingest() {
            return None;
        }
        self.push(self.now, ScheduledEvent::Attempt(at));
        Some(Vec::new())
    }

    /// Sends one corrupted log in the background. Returns the delay until the next one.
    pub(super) fn send_damaged(&self, at: usize) -> Micros {
        let (plan, now) = (Arc::clone(&self.env.plan), self.now);
        let nodes = plan.nodes.iter().map(|node| node.name.clone()).collect();
        let (transport, observer) =
            (Arc::clone(&self.clients.transport), Arc::clone(&self.env.observer));
        self.clients.runtime.spawn(async move {
            if let Some(event) = send(&transport, nodes, &plan, (at, now)).await {
                lock_observer(&observer).record(None, event);
            }
        });
        SEND_INTERVAL
    }
}
