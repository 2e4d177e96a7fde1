//! Keeps the incidents up to date, and publishes them as snapshots.
//!
//! An update feeds the changes of the findings, filings and records to the [`Tracker`]. Updates are
//! paced, so that a steady stream of findings cannot occupy a core.

use super::IncidentService;
use super::settling::withhold_settled;
use crate::limits::{MAX_PAUSE, NEGLIGIBLE_COST, NEGLIGIBLE_FINDINGS, PAUSE_FACTOR};
use cluster::rpc;
use coordination::control_log::BACKGROUND_SEVERITY_FLAG;
use domain::entropy::mix64;
use domain::lock;
use incidents::grouping::BackgroundSeverity;
use incidents::{Changes, IncidentId, Record, RecordKey, Settings, Snapshot, Tracker};
use rules::Chains;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The tracker, with the records that it has added and that the replica may lack.
#[derive(Default)]
pub(super) struct Tracked {
    pub tracker: Tracker,
    unstored: BTreeSet<RecordKey>,
    /// The settled incidents that a change has affected.
    pub to_thaw: BTreeSet<IncidentId>,
}

/// The latest snapshot, with the time from which the next one may be built.
#[derive(Default)]
pub(super) struct Latest {
    pub snapshot: Option<Arc<Snapshot>>,
    /// Whether the snapshot has filed findings without storing that.
    pub has_unstored: bool,
    pub next_at: Duration,
}

/// The result of feeding changes to the tracker.
struct Update {
    snapshot: Snapshot,
    /// The records that filing has added.
    added: Vec<Record>,
    to_thaw: BTreeSet<IncidentId>,
}

/// An owned form of [`Settings`], which can move to another thread.
struct ClusterSettings {
    chains: Arc<Chains>,
    background_severity: BackgroundSeverity,
}

impl ClusterSettings {
    fn get(&self) -> Settings<'_> {
        let Self { ref chains, background_severity } = *self;
        Settings { chains, background_severity, records_growth: true }
    }
}

/// Returns the cost that paces the next update, after one with `findings` took `elapsed`.
fn update_cost(findings: usize, elapsed: Duration) -> Duration {
    if findings <= NEGLIGIBLE_FINDINGS { elapsed.min(NEGLIGIBLE_COST) } else { elapsed }
}

/// Returns the pause after an update. Even the slowest leaves half of the time to other work.
fn pause(cost: Duration) -> Duration {
    (cost * PAUSE_FACTOR).min(MAX_PAUSE.max(cost))
}

impl IncidentService {
    /// Returns the incidents. They lag only while updates are costly.
    pub async fn snapshot(&self) -> Result<Arc<Snapshot>, rpc::Error> {
        if *lock(&self.last_cost) > NEGLIGIBLE_COST {
            return self.background_snapshot().await;
        }
        self.update(&mut *self.latest.lock().await, self.is_filer()).await
    }

    /// Like [`Self::snapshot`], for callers that poll. It lags by up to [`Self::background_lag`].
    pub async fn background_snapshot(&self) -> Result<Arc<Snapshot>, rpc::Error> {
        let mut latest = self.latest.lock().await;
        match &latest.snapshot {
            Some(snapshot) if self.deps.clock.now() < latest.next_at => Ok(Arc::clone(snapshot)),
            _ => self.update(&mut latest, self.is_filer()).await,
        }
    }

    pub fn background_lag(&self) -> Duration {
        let cost = *lock(&self.last_cost);
        cost + pause(cost)
    }

    /// Like [`Self::background_snapshot`], but returns the previous snapshot instead of waiting for
    /// a slow update. There is none between the start or an erasure and the next update.
    pub async fn prompt_snapshot(&self) -> Option<Arc<Snapshot>> {
        let is_cheap = *lock(&self.last_cost) <= NEGLIGIBLE_COST;
        // Only the wait is limited, since cancelling an update would waste its work.
        if is_cheap && tokio::time::timeout(NEGLIGIBLE_COST, self.latest.lock()).await.is_ok() {
            return self.background_snapshot().await.ok();
        }
        self.last_snapshot()
    }

    /// Returns the snapshot of the last update, without waiting.
    pub fn last_snapshot(&self) -> Option<Arc<Snapshot>> {
        lock(&self.published).clone()
    }

    /// Returns the version that an up-to-date snapshot has. It changes with the findings, their
    /// filings, the settings and the incidents' records.
    pub fn version(&self) -> u64 {
        self.inputs_digest(&self.settings()) ^ self.replica.read().digest()
    }

    fn settings(&self) -> ClusterSettings {
        let view = &self.deps.view;
        let severity = view.flag(BACKGROUND_SEVERITY_FLAG).and_then(|value| value.parse().ok());
        ClusterSettings {
            chains: Arc::clone(&self.deps.rules.current().chains),
            background_severity: severity.unwrap_or_default(),
        }
    }

    /// Returns a digest of the findings, their filings, the settings and the settled incidents.
    fn inputs_digest(&self, settings: &ClusterSettings) -> u64 {
        let findings = &self.deps.findings;
        let filings =
            findings.filings().digests().iter().fold(0, |combined, digest| combined ^ digest);
        let settled = self.settled.heads().digest() ^ lock(&self.recent).len() as u64;
        mix64(mix64(mix64(findings.digest()) ^ filings ^ settings.get().digest()) ^ settled)
    }

    /// Runs `read` on a blocking thread, because the tracker may be busy with a long update.
    pub(super) async fn with_tracked<T: Send + 'static>(
        &self,
        read: impl FnOnce(&mut Tracked) -> T + Send + 'static,
    ) -> Result<T, rpc::Error> {
        let tracked = Arc::clone(&self.tracked);
        let result = self.deps.threads.run_blocking(move || read(&mut lock(&tracked))).await;
        result.map_err(rpc::Error::rejected)
    }

    /// Returns an up-to-date snapshot. With `must_store`, its filing is on disk.
    pub(super) async fn update(
        &self,
        latest: &mut Latest,
        must_store: bool,
    ) -> Result<Arc<Snapshot>, rpc::Error> {
        if let Some(snapshot) = &latest.snapshot
            && snapshot.list.version == self.version()
            && !(must_store && latest.has_unstored)
        {
            return Ok(Arc::clone(snapshot));
        }

        // Changes that other tasks are about to make then share this update.
        tokio::task::yield_now().await;
        let started = self.deps.clock.now();
        let mut update = self.track_changes(must_store).await?;
        if !update.to_thaw.is_empty() {
            for id in update.to_thaw {
                self.thaw(id).await?;
                self.with_tracked(move |tracked| tracked.to_thaw.remove(&id)).await?;
            }
            update = self.track_changes(must_store).await?;
        }

        let Update { snapshot, added, .. } = update;
        latest.has_unstored = !must_store && !added.is_empty();
        let findings = snapshot.list.incidents.iter().map(|own| own.findings().count()).sum();
        let cost = update_cost(findings, self.deps.clock.now() - started);
        if must_store {
            self.replica.write(added).await?;
        }

        let snapshot = Arc::new(snapshot);
        latest.snapshot = Some(Arc::clone(&snapshot));
        latest.next_at = self.deps.clock.now() + pause(cost);
        *lock(&self.last_cost) = cost;
        *lock(&self.published) = Some(Arc::clone(&snapshot));
        Ok(snapshot)
    }

    /// Feeds all changes to the tracker.
    async fn track_changes(&self, will_store: bool) -> Result<Update, rpc::Error> {
        let settings = self.settings();
        let inputs = self.inputs_digest(&settings);
        let stamp = self.deps.findings.preview_stamp().await;
        let findings = Arc::clone(&self.deps.findings);
        let replica = Arc::clone(&self.replica);
        let settled = Arc::clone(&self.settled);
        let recent = lock(&self.recent).clone();
        // One closure takes and applies the changes, so that a cancelled caller loses none.
        let track =
            move |Tracked { tracker, unstored, to_thaw }: &mut Tracked| -> store::Result<_> {
                let (records, stored_digest) = replica.take_changes(std::mem::take(unstored));
                let mut changes = Changes {
                    findings: findings.take_finding_changes(),
                    filings: findings.take_filing_changes(),
                    records,
                };
                to_thaw.extend(withhold_settled(&settled, &mut changes)?);
                let added = tracker.update(changes, settings.get(), stamp);
                unstored.extend(added.iter().map(Record::key));
                if !added.is_empty() {
                    findings.commit_stamp(stamp);
                }

                // A finding may have been filed under an incident that has settled meanwhile.
                let heads = settled.heads();
                to_thaw.extend(tracker.incident_ids().filter_map(|id| heads.leader(id)));
                drop(heads);

                let mut snapshot = tracker.snapshot(recent.iter(), stamp.wall);
                let digest = if will_store { tracker.records().digest() } else { stored_digest };
                // While an incident waits to thaw, the snapshot must not count as current.
                snapshot.list.version = inputs ^ digest ^ u64::from(!to_thaw.is_empty());
                Ok(Update { snapshot, added, to_thaw: to_thaw.clone() })
            };
        self.with_tracked(track).await?.map_err(rpc::Error::rejected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_update_delays_readers_only_with_many_findings() {
        let stall = Duration::from_secs(2);

        assert!(update_cost(3, stall) <= NEGLIGIBLE_COST);
        assert_eq!(update_cost(100_000, stall), stall);
    }
}
