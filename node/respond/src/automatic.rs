//! Starts playbooks automatically for new findings, as the site has configured.

use super::known::Active;
use super::message::Begin;
use super::{AGAIN, Responses};
use actors::losses::Loss;
use cluster::replication::Record;
use regions::threats::Status;
use std::sync::Arc;
use std::time::Duration;
use text::time;
use threat::ThreatId;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::{sleep, timeout};

/// Maximum age of a finding that triggers an automatic response, in seconds. Replayed old logs
/// start nothing.
const NEW: f64 = 3_600.0;

/// Interval between full rescans of the findings.
const LOOK_AGAIN: Duration = Duration::from_secs(60);

/// Maximum automatic runs per hour. This leaves room for manual runs and retains recent runs long
/// enough to be undone.
const AN_HOUR: usize = 32;

/// The initiator recorded on automatic runs.
pub(super) const BY: &str = "watchfire";

impl Responses {
    /// Processes changed findings, and rescans all of them after lagging.
    pub(super) async fn watch(self: Arc<Self>) {
        let mut changes = self.needs.changed.subscribe();
        loop {
            // Also rescan periodically, in case a playbook could not start earlier.
            let heard = timeout(LOOK_AGAIN, changes.recv()).await;
            match heard.unwrap_or(Err(RecvError::Lagged(0))) {
                Ok(records) => {
                    for record in records.iter() {
                        self.respond(record).await;
                    }
                }
                Err(RecvError::Lagged(_)) => {
                    if self.config().is_none_or(|config| config.automatic.is_empty()) {
                        continue;
                    }
                    let mut all = Vec::new();
                    self.needs.threats.each(|record| all.extend(self.wants(record))).await;
                    for record in all {
                        self.respond(&record).await;
                    }
                }
                Err(RecvError::Closed) => return std::future::pending().await,
            }
        }
    }

    /// Returns a copy of the finding if it is recent, open and matches an automatic rule.
    fn wants(&self, record: &Record) -> Option<Record> {
        let config = self.config()?;
        let is_new = self.needs.clock.wall().since(record.last_seen) < NEW;
        let mut all = config.automatic.iter();
        let wanted = all.any(|one| one.wants(record.class, record.gravity()));
        (is_new && wanted && record.status() == Status::Open).then(|| record.clone())
    }

    async fn respond(self: &Arc<Self>, record: &Record) {
        if self.wants(record).is_none() || self.is_halted() || !self.owns(&record.id.to_string()) {
            return;
        }
        let Some(config) = self.config() else { return };
        let playbooks = self.playbooks().await;
        let wanted = config.automatic.iter().filter(|a| a.wants(record.class, record.gravity()));
        for automatic in wanted {
            let name = automatic.arm(record.entity.id());
            let Some(active) = playbooks.iter().find(|one| *one.name == *name) else {
                tracing::warn!("playbook {name:?} has no active version");
                self.needs.losses.record(Loss::AutomaticResponseFailed, 1);
                continue;
            };
            self.begin_once(record.id, active, automatic.approval).await;
        }
    }

    /// Starts a playbook for a finding. The run ID is deterministic, so this is idempotent.
    async fn begin_once(self: &Arc<Self>, finding: ThreatId, active: &Active, approval: bool) {
        let id = format!("{finding}-{}", &blake3::hash(active.name.as_bytes()).to_hex()[..8]);
        if self.runs().contains_key(&*id) {
            return;
        }
        let hour = self.needs.clock.wall().plus_secs(-NEW);
        let latest = self.list().into_iter().filter(|run| run.by == BY && run.begun > time(hour));
        if latest.count() >= AN_HOUR {
            self.needs.losses.record(Loss::AutomaticResponseLimit, 1);
            return;
        }
        let begin = Begin {
            id: Some(id),
            playbook: active.name.to_string(),
            finding: Some(finding.to_string()),
            approval,
            ..Begin::default()
        };
        if let Err(reason) = self.begin(begin, BY).await {
            tracing::warn!("{} is not run for finding {finding}: {reason}", active.name);
            self.needs.losses.record(Loss::AutomaticResponseFailed, 1);
            sleep(AGAIN).await;
        }
    }
}
