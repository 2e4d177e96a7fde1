//! Looks after what will hurt this node before long, and warns of it in its log.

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

/// Time between two looks: much less than a disk takes to fill up once it is warned of.
const LOOK_EVERY: Duration = Duration::from_secs(60);

/// What is looked at.
pub struct Health {
    /// Shows the node's certificate.
    pub fabric: Arc<Fabric>,
    /// Hears the clocks of the others.
    pub threats: Arc<Replication>,
    /// The warnings of the subsystems.
    pub monitor: Arc<Monitor>,
    /// Gets it a new one in time.
    pub renewal: Renewal,
    /// Why it got none when it asked last.
    pub not_renewed: Mutex<Option<String>>,
    /// What was told before, also by former incarnations of the actor.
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

    /// How it is now.
    pub fn view(&self) -> HealthView {
        let vitals = self.vitals();
        HealthView {
            certificate_secs: vitals.certificate.map(|(left, _)| left.as_secs()),
            warnings: vitals.warnings().into_values().chain(self.monitor.warnings()).collect(),
        }
    }

    /// Looks for as long as the node runs.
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
