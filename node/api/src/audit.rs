//! The audit log endpoint and the node's local audit file.

use super::problem::Problem;
use super::{ApiState, SharedState};
use crate::adapters::audit::AuditLine;
use actors::losses::Loss;
use axum::Json;
use axum::extract::Query;
use domain::lock;
use monitor::Reporter;
use serde::{Deserialize, Serialize};
use std::sync::Mutex;
use utoipa::{IntoParams, ToSchema};

/// Selects the audit entries to return.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct AuditQuery {
    /// Return only entries with a higher number than this.
    #[serde(default)]
    after: u64,
}

/// A range of audit entries.
#[derive(Serialize, ToSchema)]
#[schema(as = Entries)]
pub struct AuditEntries {
    /// The hash that precedes the first entry.
    before: String,
    /// The entries, oldest first.
    entries: Vec<AuditLine>,
    /// The total number of entries ever written. The API serves the latest 1,000; the nodes' audit
    /// files hold all of them.
    count: u64,
}

/// Read the audit log
///
/// Every change is recorded before it is applied. `hash` is the BLAKE3 hash of the previous hash,
/// the time in microseconds as eight bytes, and the `who`, `what` and `detail` fields, each
/// prefixed with its length as four bytes. Integers are little-endian.
#[utoipa::path(
    get,
    path = "/api/v1/audit",
    tag = "access",
    params(AuditQuery),
    responses((status = 200, description = "The audit entries numbered above `after`.",
        body = AuditEntries)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn audit(
    api: SharedState,
    Query(AuditQuery { after }): Query<AuditQuery>,
) -> Result<Json<AuditEntries>, Problem> {
    Ok(Json(api.control.read(|log| {
        let (before, entries) = log.audit().after(after);
        let before = blake3::Hash::from_bytes(before).to_hex().to_string();
        let entries =
            entries.map(|(number, entry, link)| AuditLine::new(number, entry, link)).collect();
        AuditEntries { before, entries, count: log.audit().count() }
    })?))
}

/// The current error writing the audit file, if any.
#[derive(Default)]
pub struct AuditFileHealth(Mutex<Option<String>>);

impl AuditFileHealth {
    pub(super) fn set(&self, problem: Option<String>) {
        let mut current = lock(&self.0);
        if let Some(problem) = problem.as_ref().filter(|_| *current != problem) {
            tracing::warn!(problem, "failed to write the audit file");
        }
        *current = problem;
    }
}

impl Reporter for AuditFileHealth {
    fn warnings(&self) -> Vec<String> {
        let problem = lock(&self.0);
        problem.iter().map(|error| format!("failed to write the audit file: {error}")).collect()
    }
}

impl ApiState {
    /// Appends the entries after `last_number` to the node's audit file and publishes them to event
    /// streams.
    pub(super) fn sync_audit_log(&self, last_number: &mut u64) {
        let lines = self.control.read(|log| {
            let (_, entries) = log.audit().after(*last_number);
            entries.map(|(number, entry, link)| AuditLine::new(number, entry, link)).collect()
        });
        let lines: Vec<AuditLine> = lines.unwrap_or_default();
        let (Some(first), Some(last)) = (lines.first(), lines.last()) else { return };
        if let Some(file) = &self.audit_file
            && let Err(error) = file.append(&lines)
        {
            // The next poll retries, together with any newer entries.
            return self.audit_file_problem.set(Some(error.to_string()));
        }
        self.audit_file_problem.set(None);
        // A new node is not expected to have the entries from before it joined.
        if *last_number > 0 {
            let missing = first.number.saturating_sub(*last_number + 1);
            self.monitor.losses().record(Loss::AuditEntryMissing, missing);
        }
        *last_number = last.number;
        for line in &lines {
            self.hub.publish("audit", line);
        }
    }
}
