//! The actor of an edge node that exchanges findings and settings with the cluster.
//!
//! The cluster answers a report with its manifest, which the edge node mirrors.

use crate::ApiClient;
use crate::mirror::Mirror;
use crate::outbox::{self, Outbox, Pending};
use crate::pacing::Pacing;
use crate::protocol::{EdgeHealth, Manifest, Receipt, Report, ReportedFinding};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::Service;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::replication::Replication;
use cluster::transport::Transport;
use domain::lock;
use domain::mutants::{Mutant, is_live};
use observability::{Monitor, Reporter};
use platform::task::spawn_blocking;
use serde::Serialize;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use store::Store;

/// The interval between looks at the queue.
const INTERVAL: Duration = Duration::from_secs(1);

/// The longest time between reports, and so the delay of a change of the rules.
const HEARTBEAT: Duration = Duration::from_secs(10);

/// The pause after mirroring has failed, because a retry may repeat a large download.
const MIRROR_RETRY: Duration = Duration::from_secs(60);

pub struct UplinkDeps {
    pub cluster: Arc<ApiClient>,
    /// The edge node's own control log.
    pub log: ControlLogReader,
    pub me: LocalNode,
    pub transport: Arc<Transport>,
    pub findings: Arc<Replication>,
    pub store: Arc<Store>,
    pub monitor: Weak<Monitor>,
    pub clock: Arc<dyn Clock>,
}

#[derive(Clone, Default, Serialize)]
struct UplinkStatus {
    queued: u64,
    /// The reason why the last report failed.
    offline: Option<String>,
    /// The reason why the cluster's settings are not in use.
    outdated: Option<String>,
}

/// An edge node's connection to its cluster.
pub struct Uplink {
    deps: UplinkDeps,
    status: Mutex<UplinkStatus>,
}

impl Uplink {
    pub fn new(deps: UplinkDeps) -> Arc<Self> {
        Arc::new(Self { deps, status: Mutex::default() })
    }

    pub fn service(self: &Arc<Self>) -> Service {
        let uplink = Arc::clone(self);
        Service::actor("uplink", &Inbox::new(), move |_| UplinkActor {
            uplink: Arc::clone(&uplink),
            outbox: Outbox::default(),
            manifest: None,
            health: EdgeHealth::default(),
            pacing: Pacing::default(),
            report_at: Duration::ZERO,
            mirror_at: Some(Duration::ZERO),
        })
    }

    async fn mirror(&self, manifest: &Manifest) -> Result<(), String> {
        let UplinkDeps { cluster, log, me, transport, .. } = &self.deps;
        Mirror { log, transport, me, cluster }.advance(manifest).await
    }

    /// Returns the node's first warning, other than that it is offline, which is no longer true if
    /// the report arrives.
    fn warning_to_report(&self) -> Option<String> {
        // The monitor collects this uplink's warnings too, so hide that one during the call.
        let offline = lock(&self.status).offline.take();
        let warning =
            self.deps.monitor.upgrade().and_then(|monitor| monitor.warnings().into_iter().next());
        lock(&self.status).offline = offline;
        warning
    }

    /// Loads the first of `pending` that fill `budget` bytes, and also returns which they are.
    async fn load(
        &self,
        mut pending: Vec<Pending>,
        budget: usize,
    ) -> Result<(Vec<ReportedFinding>, Vec<Pending>), ractor::ActorProcessingErr> {
        let findings = Arc::clone(&self.deps.findings);
        let store = Arc::clone(&self.deps.store);
        spawn_blocking(move || {
            let (loaded, taken) = outbox::load(&pending, &findings, &store, budget)?;
            pending.truncate(taken);
            Ok((loaded, pending))
        })
        .await?
    }
}

impl Reporter for Uplink {
    fn warnings(&self) -> Vec<String> {
        let UplinkStatus { queued, offline, outdated } = lock(&self.status).clone();
        let queued = formatting::plural(queued, "finding waits", "findings wait");
        let offline =
            offline.map(|reason| format!("cannot report to the cluster; {queued}: {reason}"));
        let outdated =
            outdated.map(|reason| format!("cannot apply the cluster's settings: {reason}"));
        outdated.into_iter().chain(offline).collect()
    }
}

enum UplinkMessage {
    Tick,
    Mirrored(Result<(), String>),
}

struct UplinkActor {
    uplink: Arc<Uplink>,
    outbox: Outbox,
    manifest: Option<Arc<Manifest>>,
    /// The health that was last reported.
    health: EdgeHealth,
    pacing: Pacing,
    /// The time of the next heartbeat.
    report_at: Duration,
    /// The earliest time of the next attempt to mirror, or `None` while one is running.
    mirror_at: Option<Duration>,
}

impl UplinkActor {
    /// Returns whether the node uses the settings of the cluster's latest known manifest.
    fn is_current(&self) -> bool {
        let own = self.uplink.deps.log.read(Manifest::new);
        own.is_some() && own.as_ref() == self.manifest.as_deref()
    }

    /// Adopts the receipt's manifest. Fails if the cluster has refused the findings.
    fn apply_receipt(&mut self, receipt: Receipt) -> Result<(), String> {
        if let Some(manifest) = receipt.manifest {
            self.manifest = Some(Arc::new(manifest));
            // A new manifest ends any pause after a failure, but must not start a second attempt
            // while one is running.
            if self.mirror_at.is_some() {
                self.mirror_at = Some(Duration::ZERO);
            }
        }
        receipt.refusal.map_or(Ok(()), Err)
    }

    /// Sends a report if one is due. Returns whether more findings are waiting.
    async fn report(&mut self) -> Result<bool, ractor::ActorProcessingErr> {
        let uplink = Arc::clone(&self.uplink);
        let UplinkDeps { cluster, findings, clock, .. } = &uplink.deps;
        let pending = self.outbox.scan(findings, clock.now()).await;
        let total = pending.len();
        let was_offline = {
            let mut status = lock(&self.uplink.status);
            status.queued = total as u64;
            status.offline.is_some()
        };

        let is_current = self.is_current();
        // While the cluster is unreachable, retries wait for the next heartbeat.
        let has_news = !was_offline && (total > 0 || is_current != self.health.is_current);
        if !has_news && clock.now() < self.report_at {
            return Ok(false);
        }

        let (findings, sent) = uplink.load(pending, self.pacing.budget()).await?;
        let warning = uplink.warning_to_report();
        let queued = (total - sent.len()) as u64;
        self.health = EdgeHealth { version: host::VERSION.into(), queued, is_current, warning };
        let known_manifest = self.manifest.as_ref().map(|manifest| manifest.digest());

        let result =
            cluster.report(Report { health: self.health.clone(), known_manifest, findings }).await;
        self.report_at = clock.now() + HEARTBEAT;
        self.pacing.record(!sent.is_empty(), result.is_ok());

        let result = result
            .map_err(|error| error.to_string())
            .and_then(|receipt| self.apply_receipt(receipt));
        lock(&self.uplink.status).offline = result.as_ref().err().cloned();
        match result {
            Ok(()) => {
                self.outbox.mark_delivered(&sent, clock.now());
                return Ok(queued > 0);
            }
            Err(_) if is_live(Mutant::UplinkForgetsFailures) => {
                self.outbox.mark_delivered(&sent, clock.now());
            }
            Err(error) if !was_offline => {
                tracing::warn!(error, "cannot report to the cluster; retrying")
            }
            Err(_) => {}
        }
        Ok(false)
    }
}

impl Behavior for UplinkActor {
    type Message = UplinkMessage;
    type Status = UplinkStatus;

    fn start(&mut self, cx: &mut Context<UplinkMessage>) {
        cx.schedule(Duration::ZERO, UplinkMessage::Tick);
    }

    async fn handle(&mut self, message: UplinkMessage, cx: &mut Context<UplinkMessage>) -> Handled {
        let now = self.uplink.deps.clock.now();
        if let UplinkMessage::Mirrored(result) = message {
            self.mirror_at = Some(if result.is_ok() { now } else { now + MIRROR_RETRY });
            lock(&self.uplink.status).outdated = result.err();
            return Ok(());
        }

        let has_more = self.report().await?;
        if let Some(manifest) = self.manifest.clone()
            && self.mirror_at.is_some_and(|at| at <= now)
        {
            // In a task, so that a long download does not delay findings.
            let uplink = Arc::clone(&self.uplink);
            cx.run(async move { UplinkMessage::Mirrored(uplink.mirror(&manifest).await) });
            self.mirror_at = None;
        }
        cx.schedule(if has_more { Duration::ZERO } else { INTERVAL }, UplinkMessage::Tick);
        Ok(())
    }

    fn status(&self) -> UplinkStatus {
        lock(&self.uplink.status).clone()
    }
}
