//! Periodic health checks that log warnings about impending problems on this node.

use crate::actor_admin::message::HealthView;
use crate::renewal::Renewal;
use actors::service::Service;
use cluster::fabric::Fabric;
use cluster::replication::Replication;
use host::{clock, usage};
use monitor::Monitor;
use regions::health::{Told, Vitals};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};
use threat::lock;
use tokio::time::sleep;

/// Much shorter than the time a disk takes to fill up after the first warning.
const LOOK_EVERY: Duration = Duration::from_secs(60);

/// The health checker and its inputs.
pub struct Health {
    /// Provides the node's certificate.
    pub fabric: Arc<Fabric>,
    /// Provides the clock skew relative to peers.
    pub threats: Arc<Replication>,
    /// Collects warnings from the subsystems.
    pub monitor: Arc<Monitor>,
    /// Renews the certificate before it expires.
    pub renewal: Renewal,
    /// The error of the last renewal attempt, if it failed.
    pub not_renewed: Mutex<Option<String>>,
    /// The warnings already logged, including by earlier incarnations of the actor.
    pub told: Mutex<Told>,
}

impl Health {
    fn vitals(&self) -> Vitals {
        let until = |end: SystemTime, from| end.duration_since(from).unwrap_or_default();
        let certificate = self
            .fabric
            .valid()
            .map(|valid| (until(valid.end, clock::now()), until(valid.end, valid.start)));
        Vitals {
            certificate,
            not_renewed: lock(&self.not_renewed).clone(),
            clock_ahead: self.threats.clock_ahead(),
            room: usage::room(&self.renewal.data),
        }
    }

    /// Returns the current warnings and the certificate's remaining lifetime.
    pub fn view(&self) -> HealthView {
        let vitals = self.vitals();
        HealthView {
            certificate_secs: vitals.certificate.map(|(left, _)| left.as_secs()),
            warnings: vitals.warnings().into_values().chain(self.monitor.warnings()).collect(),
        }
    }

    /// Returns a service that runs the checks for the lifetime of the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let health = Arc::clone(self);
        Service::new("health", move |place| {
            let (health, clock) = (Arc::clone(&health), Arc::clone(&place.context.clock));
            Box::pin(async move {
                loop {
                    let renewed = health.renewal.renew(&health.fabric).await;
                    let address = health.renewal.tls.renew.as_deref().unwrap_or_default();
                    let trouble = renewed.err().map(|error| format!("{address}: {error}"));
                    *lock(&health.not_renewed) = trouble;
                    let due = lock(&health.told).due(health.vitals().warnings(), clock.now());
                    due.values().for_each(|warning| tracing::warn!("{warning}"));
                    health.monitor.poll();
                    sleep(LOOK_EVERY).await;
                }
            })
        })
    }
}
