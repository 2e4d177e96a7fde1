//! Begins playbooks by itself for new findings, as the site has said.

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

/// Seconds after which nobody expects that something is done about a finding by itself. Old logs
/// that are sent again begin nothing.
const NEW: f64 = 3_600.0;

/// How often all findings are looked at.
const LOOK_AGAIN: Duration = Duration::from_secs(60);

/// Playbooks that begin by themselves within an hour. People find room beside them, and what those
/// of the last hours did can still be undone.
const AN_HOUR: usize = 32;

/// Who begins them, in what is kept of a run.
pub(super) const BY: &str = "watchfire";

impl Responses {
    /// Looks at what changes, and after a gap at everything.
    pub(super) async fn watch(self: Arc<Self>) {
        let mut changes = self.needs.changed.subscribe();
        loop {
            // Now and then all is looked at: something may have kept a playbook from beginning.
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

    /// The finding, if something might be done about it.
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

    /// Begins a playbook for a finding, unless that was done before.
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
