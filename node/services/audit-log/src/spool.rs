//! Stores audit entries on a node's disk while it has no quorum, and commits them afterwards.
//!
//! An entry is stored with the ID of the last request that carried it, and a retry reuses that ID.
//! The control log therefore appends it once, even if a reply is lost or the node restarts.

use cluster::control::{self, ControlRequest, ControlResponse};
use cluster::member::ControlLogReader;
use cluster::transport::Transport;
use coordination::control_log::audit::AuditEntry;
use coordination::control_log::limits::MAX_AUDIT_ENTRY_BYTES;
use coordination::control_log::{
    Client, Command, CommandReply, CommandRequest, ControlLog, Rejection,
};
use domain::lock;
use host::entropy::random;
use host::{files, spool_files};
use observability::{Metrics, Reporter, gauge};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The entries that a node's spool can hold.
pub const SPOOL_CAPACITY: usize = 10_000;

/// Starts the detail of a spooled entry. The node's name and a colon follow.
pub const OFFLINE_NOTE: &str = "recorded offline on ";

/// The wait for a commit before an entry is spooled, as when a link has only just failed.
const COMMIT_WAIT: Duration = Duration::from_secs(1);

/// Long enough for an election and for a new voter to catch up.
const CALL_TIMEOUT: Duration = Duration::from_secs(15);

const RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// The client and sequence number by which the control log recognizes a retry.
type RequestId = (Client, u64);

#[derive(Serialize, Deserialize)]
struct Spooled {
    entry: AuditEntry,
    /// The request that may already have committed it.
    sent: Option<RequestId>,
}

/// The outcome of proposing an entry.
enum Proposal {
    Committed,
    Refused(Rejection),
    /// The entry may or may not have been committed.
    Unanswered,
}

/// The reason why an audit entry could not be stored.
#[derive(Debug, thiserror::Error)]
pub enum SpoolError {
    #[error(
        "this node has no quorum and already holds {SPOOL_CAPACITY} audit entries; use another \
         node, or restore its link to the other regions"
    )]
    Full,
    #[error("failed to store the audit entry: {0}; check the node's disk")]
    Disk(#[from] files::Error),
}

/// The audit entries that one node has yet to commit.
pub struct AuditSpool {
    dir: PathBuf,
    transport: Arc<Transport>,
    /// This node's own address.
    address: String,
    log: ControlLogReader,
    /// The entries' files, whose names sort by time.
    waiting: Mutex<BTreeSet<PathBuf>>,
    /// Counts the added entries. It is held while one is added, so that the capacity is exact.
    added: tokio::sync::Mutex<u64>,
    last_request: Mutex<Option<RequestId>>,
    /// The last file that was skipped, with the reason. It stays on the disk.
    skipped: Mutex<Option<String>>,
}

impl AuditSpool {
    /// Opens the spool in the data directory of this node, which listens at `address`.
    pub fn open(
        data: &Path,
        transport: Arc<Transport>,
        address: String,
        log: ControlLogReader,
    ) -> Self {
        let dir = data.join("audit-spool");
        let listed = spool_files::list(&dir);
        let skipped = Mutex::new(listed.as_ref().err().map(ToString::to_string));
        Self {
            dir,
            transport,
            address,
            log,
            waiting: Mutex::new(listed.unwrap_or_default()),
            added: tokio::sync::Mutex::default(),
            last_request: Mutex::default(),
            skipped,
        }
    }

    /// Returns the number of entries that are not in the audit log yet.
    pub fn waiting(&self) -> usize {
        lock(&self.waiting).len()
    }

    /// Commits an entry if that succeeds quickly, and otherwise stores it durably.
    pub async fn record(&self, entry: AuditEntry, has_quorum: bool) -> Result<(), SpoolError> {
        let mut sent = None;
        // The entry may overtake those in the spool, which commits only one per round trip. If new
        // entries queued behind them, a few requests a second would fill it.
        if has_quorum {
            // If the control log has forgotten this client, the next request has a new one.
            let commit = async {
                loop {
                    let id = self.next_request();
                    sent = Some(id);
                    match self.send(id, &entry).await {
                        Proposal::Refused(Rejection::ClientEvicted(_)) => {}
                        reply => return matches!(reply, Proposal::Committed),
                    }
                }
            };
            if timeout(COMMIT_WAIT, commit).await == Ok(true) {
                return Ok(());
            }
        }

        let mut added = self.added.lock().await;
        if self.waiting() >= SPOOL_CAPACITY {
            return Err(SpoolError::Full);
        }

        // A failed request has a second entry with the same time. The counter sorts it after the
        // first.
        *added += 1;
        let name = format!("{:020}-{added:010}-{:016x}.json", entry.at.micros(), random());
        let path = self.dir.join(name);
        spool_files::write(&path, &Spooled { entry, sent }).await?;
        lock(&self.waiting).insert(path);
        Ok(())
    }

    /// Commits the spooled entries, oldest first, whenever `has_quorum` holds.
    pub async fn run(&self, has_quorum: impl Fn() -> bool) -> Infallible {
        loop {
            let oldest = lock(&self.waiting).first().cloned();
            let Some(path) = oldest.filter(|_| has_quorum()) else {
                sleep(RETRY_INTERVAL).await;
                continue;
            };

            match self.commit(&path).await {
                Ok(true) => {}
                Ok(false) => {
                    sleep(RETRY_INTERVAL).await;
                    continue;
                }
                Err(error) => {
                    tracing::warn!(%error, "skipped a file in the audit spool");
                    *lock(&self.skipped) = Some(error.to_string());
                }
            }
            lock(&self.waiting).remove(&path);
        }
    }

    /// Commits one entry and removes its file. Returns `false` if it must be tried again.
    async fn commit(&self, path: &Path) -> Result<bool, files::Error> {
        let mut spooled: Spooled = spool_files::read(path)?;
        let Some(noted) = self.with_note(&spooled.entry) else { return Ok(false) };
        let id = spooled.sent.unwrap_or_else(|| self.next_request());
        // A new ID is stored before it is used, so that a retry after a crash has the same one.
        if spooled.sent.replace(id).is_none() {
            spool_files::write(path, &spooled).await?;
        }

        match self.send(id, &noted).await {
            Proposal::Committed => {}
            // The control log has forgotten this request's outcome, and will never apply it again.
            // The entry was committed only if it is in the log, with the note or, from the first
            // attempt in `record`, without. Otherwise it is retried with a new ID.
            Proposal::Refused(Rejection::ReplyEvicted { .. } | Rejection::ClientEvicted(_)) => {
                let seeds = [self.address.clone()];
                let request = ControlRequest::Audit { after: 0 };
                let response =
                    control::call_leader(&self.transport, &seeds, &request, CALL_TIMEOUT).await;
                let Ok(ControlResponse::Audit { entries: chain, .. }) = response else {
                    return Ok(false);
                };
                if !chain
                    .iter()
                    .any(|logged| logged.entry == noted || logged.entry == spooled.entry)
                {
                    spooled.sent = None;
                    return spool_files::write(path, &spooled).await.map(|()| false);
                }
            }
            Proposal::Refused(refusal) => {
                return Err(files::Error::Content {
                    path: path.to_owned(),
                    reason: refusal.to_string(),
                });
            }
            Proposal::Unanswered => return Ok(false),
        }

        spool_files::remove(path).map(|()| true)
    }

    /// Puts `OFFLINE_NOTE` and this node's name before the detail, and shortens the action if the
    /// entry would be too large. Returns `None` while the node shuts down.
    fn with_note(&self, entry: &AuditEntry) -> Option<AuditEntry> {
        let detail = format!("{OFFLINE_NOTE}{}: {}", self.log.status()?.name, entry.detail);
        let room = MAX_AUDIT_ENTRY_BYTES.saturating_sub(detail.len());
        let action = entry.action[..entry.action.floor_char_boundary(room)].into();
        Some(AuditEntry { action, detail: detail.into(), ..entry.clone() })
    }

    /// Returns the next ID of the current client, starting a new client if there is none.
    /// A client carries the log index at which it was `opened`, by which the control log tells a
    /// new client from one that it has forgotten.
    fn next_request(&self) -> RequestId {
        let opened = self.log.read(ControlLog::applied).unwrap_or_default();
        let mut last = lock(&self.last_request);
        let (client, sequence) = last.unwrap_or_else(|| (Client { opened, nonce: random() }, 0));
        *last.insert((client, sequence + 1))
    }

    async fn send(&self, id: RequestId, entry: &AuditEntry) -> Proposal {
        let (client, sequence) = id;
        let command = Command::AppendAuditEntry(Box::new(entry.clone()));
        let request = Box::new(CommandRequest { client, sequence, command });
        let request = ControlRequest::Propose(request);

        match control::call(&self.transport, &self.address, &request, CALL_TIMEOUT).await {
            Ok(ControlResponse::Reply(CommandReply::Rejected(rejection))) => {
                if matches!(rejection, Rejection::ClientEvicted(_)) {
                    // Makes `next_request` start a new client, unless it already has.
                    lock(&self.last_request).take_if(|(current, _)| *current == client);
                }
                Proposal::Refused(rejection)
            }
            Ok(ControlResponse::Reply(_)) => Proposal::Committed,
            Ok(_) | Err(_) => Proposal::Unanswered,
        }
    }
}

impl Reporter for AuditSpool {
    fn warnings(&self) -> Vec<String> {
        let waiting = self.waiting();
        let waiting = (waiting > 0).then(|| {
            format!(
                "the audit spool holds {waiting} of {SPOOL_CAPACITY} entries until this node \
                 reaches the quorum; triage stops when it is full"
            )
        });
        let skipped = lock(&self.skipped).clone().map(|problem| {
            format!(
                "a spooled audit entry was skipped: {problem}; repair or delete the file, and \
                 restart the node"
            )
        });
        waiting.into_iter().chain(skipped).collect()
    }

    fn metrics(&self, out: &mut Metrics) {
        let help = "Audit entries stored on this node until it reaches the quorum.";
        out.one(gauge("audit_spool_entries", help), self.waiting() as f64);
    }

    fn backlog(&self, out: &mut observability::Backlog) {
        out.add_queue("audit entries to commit", self.waiting());
    }
}
