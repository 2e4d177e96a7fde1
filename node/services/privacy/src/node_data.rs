//! The stores of one node that hold personal data, and the sweeps over them.
//!
//! A *sweep* removes covered or expired data that is already stored. The *delivery log* lists the
//! notifications that were sent.

use crate::adapters::outputs;
use crate::retention::RetentionConfig;
use crate::times::parse_time;
use archive::Archive;
use audit_log::adapters::log_file::AuditFile;
use cluster::replication::{self, Replication};
use domain::Timestamp;
use encryption::NodeVault;
use erasure::{Erasures, UNDATED};
use incident_service::IncidentService;
use learning::recent::SampleRow;
use model_service::retraining::Retraining;
use notify::Notifier;
use platform::task::spawn_blocking;
use std::path::PathBuf;
use std::sync::Arc;
use store::{Commit, Store};

pub(crate) type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// The checkpoint with the digest of the erasures that have left no trace in the databases.
const PURGED: &str = "privacy/purged";
/// The same for the files to which the node writes findings.
const MASKED: &str = "privacy/masked";
const DATABASES: [&str; 3] =
    ["events.redb", replication::FILE_NAME, incident_service::SETTLED_FILE];

/// Every place where a node holds personal data.
#[derive(Clone)]
pub struct NodeData {
    pub findings: Arc<Replication>,
    pub store: Arc<Store>,
    pub incidents: Arc<IncidentService>,
    pub retraining: Arc<Retraining>,
    pub notifier: Arc<Notifier>,
    pub archive: Arc<Archive>,
    pub vault: Arc<NodeVault>,
    /// The tenant's data directory.
    pub dir: PathBuf,
    /// The file `detection.output`.
    pub output: Option<PathBuf>,
}

/// Returns whether a training sample names an erased subject, or involves one while its own entity
/// is under no legal hold.
pub(crate) fn covers_sample(erasures: &Erasures, row: &SampleRow) -> bool {
    let mut keys = row.parties.iter().chain([&row.entity]);
    let is_party = keys.any(|key| erasures.covers_profile(key.0, row.time));
    erasures.covers([&row.name], row.time) || (is_party && !erasures.is_held(&row.name))
}

/// Returns the time before which data has outlived a retention of `days`. Without one, that is the
/// beginning of time.
fn expiry(days: Option<u32>, now: Timestamp) -> Timestamp {
    days.map_or(UNDATED, |days| now.plus_secs(-86_400.0 * f64::from(days)))
}

impl NodeData {
    /// Keeps the covered data from being stored again, and hides it in the archive.
    pub(crate) fn set_erasures(&self, erasures: &Arc<Erasures>) {
        self.store.set_erasures(Arc::clone(erasures));
        self.findings.set_erasures(erasures);
        self.archive.set_erasures(Arc::clone(erasures));
    }

    /// Deletes the covered data. The archive continues in the background.
    pub(crate) async fn erase(&self) -> Result<()> {
        let erasures = self.store.erasures();
        // The digest is 0 if there are no erasures.
        if erasures.digest() == 0 {
            return Ok(());
        }

        let changed = self.findings.erase().await? + self.incidents.erase().await?;
        self.retraining.retain_samples(|row| !covers_sample(&erasures, row)).await?;
        let this = self.clone();
        spawn_blocking(move || this.erase_from_files(&erasures, changed)).await?
    }

    /// `changed` is the number of findings and comments from which data was just erased.
    fn erase_from_files(&self, erasures: &Erasures, changed: usize) -> Result<()> {
        self.archive.close_journals()?;
        let redact = |text: &mut String, time| {
            if let Some(redacted) = erasures.redact(text, time) {
                *text = redacted;
            }
        };
        self.notifier.edit_alerts(redact);
        // Entries of the delivery log are redacted, and all of them are kept.
        self.notifier.edit_log(|entry| {
            let time = parse_time(&entry.at);
            for text in [&mut entry.summary].into_iter().chain(&mut entry.reason) {
                redact(text, time);
            }
            true
        })?;

        // Deleted data stays in a database's free pages until it is compacted.
        let has_changed = changed + self.store.erase()? > 0;
        let compact = || Ok(self.vault.compact(&self.dir, &DATABASES)?);
        self.run_if_due(PURGED, erasures, has_changed, compact)?;

        self.run_if_due(MASKED, erasures, has_changed, || {
            for path in self.notifier.output_files()?.iter().chain(&self.output) {
                outputs::mask(path, erasures)?;
            }
            Ok(())
        })
    }

    /// Runs a costly step, unless nothing was deleted and its `checkpoint` says that it has been
    /// done for these erasures.
    fn run_if_due(
        &self,
        checkpoint: &str,
        erasures: &Erasures,
        has_changed: bool,
        step: impl FnOnce() -> Result<()>,
    ) -> Result<()> {
        let digest = erasures.digest().to_le_bytes();
        let is_done = self.store.view()?.checkpoint(checkpoint)?.is_some_and(|done| done == digest);
        if is_done && !has_changed {
            return Ok(());
        }

        let record = |digest: &[u8]| {
            let checkpoints = vec![(checkpoint.into(), digest.to_vec())];
            self.store.commit(&Commit { checkpoints, durable: true, ..Commit::default() })
        };
        // The checkpoint is cleared first, so that an interrupted step is repeated.
        record(&[])?;
        step()?;
        record(&digest)?;
        Ok(())
    }

    /// Deletes what has outlived its retention, other than findings and segments, which their own
    /// actors delete.
    pub(crate) async fn expire(&self, retention: RetentionConfig, now: Timestamp) -> Result<()> {
        if retention.samples_days.is_some() {
            let limit = expiry(retention.samples_days, now);
            self.retraining.retain_samples(|row| row.time >= limit).await?;
        }

        self.incidents.expire_settled(expiry(retention.background_days(), now)).await?;

        let Self { findings, store, notifier, dir, .. } = self.clone();
        spawn_blocking(move || {
            if retention.deliveries_days.is_some() {
                let limit = expiry(retention.deliveries_days, now);
                notifier.edit_log(|entry| parse_time(&entry.at) >= limit)?;
            }
            AuditFile::in_dir(&dir).expire(expiry(retention.audit_days(), now))?;
            store.expire_ledgers(now)?;
            expire_evidence(&store, &findings, retention, now)
        })
        .await?
    }
}

/// Deletes the stored events and the labels of findings that the replica no longer has.
fn expire_evidence(
    store: &Store,
    findings: &Replication,
    retention: RetentionConfig,
    now: Timestamp,
) -> Result<()> {
    let view = store.view()?;
    let findings_limit = expiry(retention.findings_days, now);
    let mut remove_findings = Vec::new();
    view.for_each_finding(|finding| {
        if finding.last_seen < findings_limit && findings.has_expired(finding.id) {
            remove_findings.push(finding.id);
        }
    })?;

    let labels_limit = expiry(retention.labels_days, now);
    for label in view.labels()? {
        if label.given < labels_limit && !findings.contains(label.finding) {
            store.remove_label(label.finding)?;
        }
    }

    if !remove_findings.is_empty() {
        store.commit(&Commit { remove_findings, ..Commit::default() })?;
    }
    Ok(())
}
