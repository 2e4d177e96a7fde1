//! The audit log endpoint and the node's local audit file.

use super::Shared;
use super::problem::Problem;
use crate::adapters::audit::Line;
use actors::losses::Loss;
use axum::Json;
use axum::extract::{Query, State};
use monitor::Reporter;
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex};
use threat::lock;
use utoipa::{IntoParams, ToSchema};

/// Selects the audit entries to return.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct After {
    /// Return only entries with a higher number than this.
    #[serde(default)]
    after: u64,
}

/// A range of audit entries.
#[derive(Serialize, ToSchema)]
pub struct Entries {
    /// The hash that precedes the first entry.
    before: String,
    /// The entries, oldest first.
    entries: Vec<Line>,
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
    params(After),
    responses((status = 200, description = "The entries after the given one.", body = Entries)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn audit(
    State(api): State<Arc<Shared>>,
    Query(After { after }): Query<After>,
) -> Result<Json<Entries>, Problem> {
    Ok(Json(api.agreement.read(|log| {
        let (before, entries) = log.audit().after(after);
        let before = blake3::Hash::from_bytes(before).to_hex().to_string();
        let entries = entries.map(|(number, entry, link)| Line::of(number, entry, link)).collect();
        Entries { before, entries, count: log.audit().count() }
    })?))
}

/// The current error writing the audit file, if any.
#[derive(Default)]
pub struct FileProblem(Mutex<Option<String>>);

impl FileProblem {
    pub(super) fn set(&self, problem: Option<String>) {
        let mut known = lock(&self.0);
        if let Some(problem) = problem.as_ref().filter(|_| *known != problem) {
            tracing::warn!(problem, "the audit file cannot be written");
        }
        *known = problem;
    }
}

impl Reporter for FileProblem {
    fn warnings(&self) -> Vec<String> {
        let problem = lock(&self.0);
        problem.iter().map(|why| format!("the audit file cannot be written: {why}")).collect()
    }
}

impl Shared {
    /// Appends the entries after `last_number` to the node's audit file and publishes them to event
    /// streams.
    pub(super) fn follow_audit(&self, known: &mut u64) {
        let new = self.agreement.read(|log| {
            let (_, entries) = log.audit().after(*known);
            entries.map(|(number, entry, link)| Line::of(number, entry, link)).collect()
        });
        let new: Vec<Line> = new.unwrap_or_default();
        let (Some(first), Some(last)) = (new.first(), new.last()) else { return };
        if let Some(file) = &self.kept_audit
            && let Err(error) = file.add(&new)
        {
            // The next poll retries, together with any newer entries.
            return self.audit_file_problem.set(Some(error.to_string()));
        }
        self.audit_file_problem.set(None);
        // A new node is not expected to have the entries from before it joined.
        if *known > 0 {
            let missing = first.number.saturating_sub(*known + 1);
            self.monitor.losses().record(Loss::AuditEntryMissing, missing);
        }
        *known = last.number;
        for line in &new {
            self.hub.tell("audit", line);
        }
    }
}
