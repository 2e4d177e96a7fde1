//! A node's log, traces, losses, warnings, metrics, health and backlog.
//!
//! Each subsystem detects its own problems and implements [`Reporter`]. The kinds of loss are
//! declared in `actors`, and the HTTP endpoint is in `api`. Start with [`Monitor`].
//!
//! [`logging`] installs the `tracing` subscriber, and [`export`] sends its spans to an
//! OpenTelemetry collector. The subsystems create their own spans, and `cluster::trace` carries
//! their context between nodes. [`error_groups`] summarizes the log, and [`calls`] the contacts
//! with other systems.
//!
//! A *loss* is discarded data or a reached limit. The *backlog* is the work that is still queued.

mod adapters;
mod backlog;
pub mod calls;
pub mod control_log;
pub mod error_groups;
pub mod export;
mod findings;
pub mod health;
pub mod logging;
mod metrics;
mod stall;

use actors::losses::{Loss, Losses};
pub use backlog::Backlog;
use cluster::replication::Replication;
use coordination::failure_detector::Liveness;
use coordination::{site_placement, spread};
use domain::lock;
pub use findings::FindingTraces;
use health::{DependencyKind, HealthDetails};
pub use metrics::{Family, Metrics, counter, gauge};
pub use stall::{Stall, StallCause};
use std::sync::{Arc, Mutex, Weak};
use store::Store;

/// A subsystem with its own warnings or metrics. Its methods must not wait for I/O.
pub trait Reporter: Send + Sync {
    /// Copies totals that a lower layer counts into `losses`, before each report and once a minute.
    fn poll(&self, _losses: &Losses) {}

    /// Returns the current problems, each with advice.
    fn warnings(&self) -> Vec<String> {
        Vec::new()
    }

    fn metrics(&self, _out: &mut Metrics) {}

    fn health(&self, _out: &mut HealthDetails) {}

    /// Returns the input that waits without results. It is called about once a second.
    fn stalls(&self) -> Vec<Stall> {
        Vec::new()
    }

    /// Adds the work that `cluster wait` must wait for.
    fn backlog(&self, _out: &mut Backlog) {}
}

/// The loss counters and the reporters of one node.
#[derive(Default)]
pub struct Monitor {
    losses: Losses,
    reporters: Mutex<Vec<Arc<dyn Reporter>>>,
}

impl Monitor {
    pub const fn losses(&self) -> &Losses {
        &self.losses
    }

    /// Adds a subsystem for the life of the node. Call it once, not on each restart of an actor.
    pub fn register(&self, reporter: Arc<dyn Reporter>) {
        lock(&self.reporters).push(reporter);
    }

    /// Adds a subsystem without keeping it alive. Use this for one that holds files or refers to
    /// the monitor, which would otherwise never be closed.
    pub fn register_weak<T: Reporter + 'static>(&self, reporter: &Arc<T>) {
        self.register(Arc::new(Arc::downgrade(reporter)));
    }

    /// Brings the loss counters up to date and returns the reporters.
    pub fn poll(&self) -> Vec<Arc<dyn Reporter>> {
        let reporters = lock(&self.reporters).clone();
        for reporter in &reporters {
            reporter.poll(&self.losses);
        }
        reporters
    }

    /// Returns the subsystems' current problems, then the recent losses.
    pub fn warnings(&self) -> Vec<String> {
        let reporters = self.poll();
        let current = reporters.iter().flat_map(|reporter| reporter.warnings());
        current.chain(self.losses.warnings()).collect()
    }

    pub fn health(&self) -> HealthDetails {
        let reporters = lock(&self.reporters).clone();
        let mut health = HealthDetails::default();
        for reporter in &reporters {
            reporter.health(&mut health);
        }
        health
    }

    pub fn stalls(&self) -> Vec<Stall> {
        let reporters = lock(&self.reporters).clone();
        reporters.iter().flat_map(|reporter| reporter.stalls()).collect()
    }

    pub fn backlog(&self) -> Backlog {
        let reporters = lock(&self.reporters).clone();
        let mut backlog = Backlog::default();
        for reporter in reporters {
            reporter.backlog(&mut backlog);
        }
        backlog
    }

    pub fn metrics(&self, out: &mut Metrics) {
        let reporters = self.poll();

        // Every series exists from the start: `increase` misses the first value of a new one.
        let series = |kind: &Loss| ([("kind", kind.name())], self.losses.total(*kind) as f64);
        let help = "Discarded data and reached limits, by kind.";
        out.add(counter("losses_total", help), Loss::ALL.iter().map(series));

        for reporter in &reporters {
            reporter.metrics(out);
        }
    }
}

impl<T: Reporter> Reporter for Weak<T> {
    fn poll(&self, losses: &Losses) {
        if let Some(reporter) = self.upgrade() {
            reporter.poll(losses);
        }
    }

    fn warnings(&self) -> Vec<String> {
        self.upgrade().map(|reporter| reporter.warnings()).unwrap_or_default()
    }

    fn metrics(&self, out: &mut Metrics) {
        if let Some(reporter) = self.upgrade() {
            reporter.metrics(out);
        }
    }

    fn health(&self, out: &mut HealthDetails) {
        if let Some(reporter) = self.upgrade() {
            reporter.health(out);
        }
    }

    fn stalls(&self) -> Vec<Stall> {
        self.upgrade().map(|reporter| reporter.stalls()).unwrap_or_default()
    }

    fn backlog(&self, out: &mut Backlog) {
        if let Some(reporter) = self.upgrade() {
            reporter.backlog(out);
        }
    }
}

impl Reporter for Store {
    fn poll(&self, losses: &Losses) {
        losses.raise_to(Loss::FindingEvidenceEvicted, self.evicted());
    }
}

impl Reporter for Replication {
    fn poll(&self, losses: &Losses) {
        losses.raise_to(Loss::FindingStoreFull, self.status().turned_away);
        losses.raise_to(Loss::FindingStoreCrowded, self.overflowed());
        losses.raise_to(Loss::FindingReplicaInvalid, self.invalid_records());
    }
}

impl Reporter for cluster::member::ControlLogReader {
    fn poll(&self, losses: &Losses) {
        losses.raise_to(Loss::AuditEntryNotCommitted, self.failed_audit_entries());
        losses.raise_to(Loss::PeerConnectionDropped, self.dropped_connections());
        losses.record(Loss::CommandOverLimit, self.take_commands_over_limit());
    }

    fn health(&self, out: &mut HealthDetails) {
        let Some((status, placement)) = self.status().zip(self.placement_status()) else { return };
        for (id, member) in status.members.iter().filter(|(id, _)| **id != status.id) {
            let state = placement.links.get(id).map(|link| match (link.state, link.heard_ms) {
                (Liveness::Alive, Some(_)) => Ok(()),
                (_, Some(ms)) => Err(format!("no heartbeat for {:.1} s", ms as f64 / 1e3)),
                (_, None) => Err("no heartbeat since this node started".into()),
            });
            out.add_dependency(DependencyKind::Peer, &member.name, state.into());
        }
    }

    fn backlog(&self, out: &mut Backlog) {
        if !self.is_leader() {
            return;
        }
        out.add_queue("workloads to move", self.pending_moves());

        // The default tenant's part of the log defines the workloads of all tenants.
        if self.tenant().is_none() {
            let missing = self
                .read(|log| site_placement::missing_sites(log).len() + spread::commands(log).len());
            out.add_queue("sites and workloads to create", missing.unwrap_or(0));
        }
    }
}
