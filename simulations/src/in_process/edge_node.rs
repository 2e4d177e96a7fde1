//! The edge node of the `edge` workload. Its line is down for the middle half of the safety phase,
//! and its power fails once during that outage.
//!
//! The *line* is the edge node's connection to the cluster.

use super::environment::edge_host;
use super::host::Host;
use super::{Error, InProcessWorld, ScheduledEvent};
use crate::journal::JournalEvent;
use crate::schedule::{FaultInjector as _, LinkFaults, Termination};
use domain::lock;
use std::collections::BTreeMap;

/// A step of the outage.
#[derive(Clone, Copy, Debug)]
pub enum EdgeEvent {
    LineDown,
    PowerCut,
    LineUp,
}

/// The edge node's machine and the state of its line.
pub struct EdgeNode {
    pub host: Host,
    is_cut_off: bool,
}

impl EdgeNode {
    /// Cuts the links to and from all `nodes` of the cluster while the line is down.
    pub fn add_link_faults(&self, nodes: usize, faults: &mut BTreeMap<(usize, usize), LinkFaults>) {
        if !self.is_cut_off {
            return;
        }
        for node in 0..nodes {
            for link in [(node, self.host.index), (self.host.index, node)] {
                faults.entry(link).or_default().cut = true;
            }
        }
    }
}

impl InProcessWorld {
    pub(super) fn start_edge_node(&mut self, key: &str) -> Result<(), Error> {
        let config = self.env.configure_edge(key).map_err(Error::Harness)?;
        let mut host = Host::new(&self.env, edge_host(&self.env.plan), config);
        host.boot(&self.env);
        self.edge = Some(EdgeNode { host, is_cut_off: false });
        Ok(())
    }

    pub(super) fn schedule_edge_outage(&mut self) {
        let events = [EdgeEvent::LineDown, EdgeEvent::PowerCut, EdgeEvent::LineUp];
        for (quarter, event) in (1..).zip(events) {
            self.push(self.env.plan.duration * quarter / 4, ScheduledEvent::Edge(event));
        }
    }

    pub(super) fn handle_edge_event(&mut self, event: EdgeEvent) {
        let Some(edge) = &mut self.edge else { return };
        // An exit violates X1, the invariant that no node crashes.
        if let Some(error) = lock(&edge.host.report.error).take() {
            let message = format!("the edge node exited: {error}");
            lock(&self.env.observer)
                .record(None, JournalEvent::Broken { invariant: "X1", message });
        }

        match event {
            EdgeEvent::LineDown => edge.is_cut_off = true,
            EdgeEvent::LineUp => edge.is_cut_off = false,
            EdgeEvent::PowerCut => {
                let killed = edge.host.kill(Termination::PowerCut);
                edge.host.boot(&self.env);
                self.check_harness(killed);
            }
        }
        self.set_links();
    }
}
