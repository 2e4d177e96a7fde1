//! Periodic health checks that log warnings about impending problems on this node.

use crate::diagnostics::DiagnosticsService;
use crate::renewal::CertificateRenewer;
use crate::source_monitor::SourceMonitor;
use crate::stalls::StallMonitor;
use actors::ports::Clock;
use actors::service::{Service, observe_state};
use cluster::replication::Replication;
use cluster::transport::Transport;
use coordination::health::{CertificateLifetime, Vitals, WarningThrottle};
use domain::lock;
use host::{clock, usage};
use observability::{Monitor, Stall};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};
use tokio::time::sleep;

/// Much shorter than the time a disk takes to fill up after the first warning.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// A node's warnings about impending problems.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HealthView {
    /// The seconds until the node's certificate expires, or `None` if it does not expire.
    pub certificate_secs: Option<u64>,
    pub warnings: Vec<String>,
}

/// The subject of one of the warnings in a [`HealthView`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WarningKind {
    /// A change in the content of a log, such as a field that has disappeared.
    DataQuality,
    /// A source of which nearly all records are stored but not analyzed.
    UncoveredLogs,
    LogSource,
    /// Events that wait without verdicts.
    Stall,
    Node,
}

impl WarningKind {
    /// Recovers the kind of a warning, which released nodes send only as text. One about log
    /// sources starts with `source NAME`, or ends by referring to the page `/sources`.
    pub fn from_wire(warning: &str) -> Self {
        let is_about_quality = warning.ends_with("check whether its configuration has changed")
            || warning.contains(" more data quality issues;");
        if is_about_quality {
            Self::DataQuality
        } else if warning.starts_with(Stall::WARNING_PREFIX) {
            Self::Stall
        } else if warning.ends_with("or filter them at the sender") {
            Self::UncoveredLogs
        } else if warning.starts_with("source ") || warning.ends_with("/sources") {
            Self::LogSource
        } else {
            Self::Node
        }
    }
}

/// The health checker and its inputs.
pub struct HealthChecker {
    /// Provides the node's certificate.
    pub transport: Arc<Transport>,
    /// Provides the clock skew relative to peers.
    pub replication: Arc<Replication>,
    /// Collects warnings from the subsystems.
    pub monitor: Arc<Monitor>,
    pub sources: Arc<SourceMonitor>,
    pub stalls: Arc<StallMonitor>,
    pub diagnostics: Arc<DiagnosticsService>,
    pub renewal: CertificateRenewer,
    pub memory_budget_mib: Option<u64>,
    /// The error of the last renewal attempt, if it failed.
    pub renewal_error: Mutex<Option<String>>,
    /// The warnings already logged, including by earlier incarnations of the actor.
    pub logged: Mutex<WarningThrottle>,
}

impl HealthChecker {
    fn vitals(&self) -> Vitals {
        let until = |end: SystemTime, from| end.duration_since(from).unwrap_or_default();
        let valid = self.transport.validity();
        let certificate = Some(CertificateLifetime {
            left: until(valid.end, clock::now()),
            total: until(valid.end, valid.start),
        });
        Vitals {
            certificate,
            renewal_error: lock(&self.renewal_error).clone(),
            clock_ahead: self.replication.clock_ahead(),
            free_bytes: usage::free_bytes(&self.renewal.data_dir),
            memory_mib: usage::memory_mib() as u64,
            memory_budget_mib: self.memory_budget_mib,
        }
    }

    /// Returns the current warnings and the certificate's remaining lifetime.
    pub fn view(&self) -> HealthView {
        let vitals = self.vitals();
        HealthView {
            certificate_secs: vitals.certificate.map(|lifetime| lifetime.left.as_secs()),
            warnings: vitals.warnings().into_values().chain(self.monitor.warnings()).collect(),
        }
    }

    /// Renews the certificate when that is due, and logs the warnings that are not throttled.
    async fn check_regularly(&self, clock: &dyn Clock) {
        loop {
            let renewed = self.renewal.renew(&self.transport).await;
            let address = self.renewal.tls.renew.as_deref().unwrap_or_default();
            let failure = renewed.err().map(|error| format!("{address}: {error}"));
            *lock(&self.renewal_error) = failure;

            let due = lock(&self.logged).due(self.vitals().warnings(), clock.now());
            for warning in due.values() {
                tracing::warn!("{warning}");
            }
            self.monitor.poll();
            sleep(CHECK_INTERVAL).await;
        }
    }

    /// Returns a service that runs the checks and the monitors for the lifetime of the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let health = Arc::clone(self);
        let observed = Arc::clone(self);
        Service::new("health", move |child| {
            let health = Arc::clone(&health);
            let clock = Arc::clone(&child.context.clock);
            Box::pin(async move {
                tokio::join!(
                    health.check_regularly(&*clock),
                    health.sources.watch(),
                    health.stalls.watch(),
                    health.diagnostics.watch()
                );
                Ok(())
            })
        })
        .with_observer(observe_state(move || observed.view()))
    }
}
