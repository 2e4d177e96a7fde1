//! Writes and serves the audit log, and copies it to the node's audit file.
//!
//! A request is recorded in the control log before it runs, and again if it fails. That needs a
//! quorum. Requests that must work without one, such as triage, put their entries into the *spool*
//! on this node's disk, from which they are committed later.

use super::limits::{MAX_AUDIT_TEXT_BYTES, MAX_BODY_BYTES};
use super::problem::Problem;
use super::{ApiState, ControlLogHandle, SharedState, notify, responses};
use actors::losses::Loss;
use admin::FindingSource;
use admin::changes::{CLIENT_NOTE, split_client};
use audit_log::adapters::log_file::{AuditFile, AuditLine};
use audit_log::spool::{AuditSpool, SPOOL_CAPACITY};
use axum::Json;
use axum::extract::Query;
use axum::http::request::Parts;
use coordination::control_log::Command;
use coordination::control_log::access::AuthenticatedCaller;
use coordination::control_log::audit::AuditEntry;
use coordination::control_log::limits::MAX_AUDIT_ENTRY_BYTES;
use domain::{Text, lock};
use formatting::visible;
use http_server::client::Client;
use observability::Reporter;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::convert::Infallible;
use std::sync::{Arc, Mutex};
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
pub struct AuditEntries {
    /// The hash that precedes the first entry.
    before: String,
    /// The entries, oldest first.
    entries: Vec<AuditLine>,
    /// The total number of entries ever written. The API serves the latest 1,000; the nodes' audit
    /// files hold all of them.
    count: u64,
    /// The entries that this node has stored without a quorum, which are not in the log yet.
    spooled: usize,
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
    let entries = api.control.read(|log| {
        let (before, entries) = log.audit().after(after);
        let before = blake3::Hash::from_bytes(before).to_hex().to_string();
        let entries =
            entries.map(|(number, entry, link)| AuditLine::new(number, entry, link)).collect();
        AuditEntries { before, entries, count: log.audit().count(), spooled: api.spooled_audit() }
    })?;
    Ok(Json(entries))
}

/// The current error writing the audit file, if any.
#[derive(Default)]
pub struct AuditFileHealth(Mutex<Option<String>>);

impl AuditFileHealth {
    pub(super) fn set(&self, problem: Option<String>) {
        let mut current = lock(&self.0);
        if *current != problem
            && let Some(problem) = &problem
        {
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

/// The fate of an audit entry on a node that cannot reach the quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WithoutQuorum {
    /// The entry waits on the node's disk, so that its request can proceed.
    Spool,
    /// The entry fails, and so does its request.
    Fail,
}

/// Opens the spool, which holds audit entries on this node's disk while there is no quorum. Only a
/// cluster node with an audit file has one.
pub(super) fn open_spool(
    control: &ControlLogHandle,
    findings: &FindingSource,
    file: Option<&AuditFile>,
) -> Option<Arc<AuditSpool>> {
    let (ControlLogHandle::Cluster(log), FindingSource::Cluster { node, .. }) = (control, findings)
    else {
        return None;
    };
    Some(Arc::new(AuditSpool::open(
        file?.dir()?,
        Arc::clone(&node.transport),
        node.address.clone(),
        log.clone(),
    )))
}

/// Returns whether a write to `path` changes only findings and incidents, which need no quorum.
pub(super) fn is_triage(path: &str) -> bool {
    let prefixes = ["/api/v1/findings/", "/api/v1/incidents/", "/api/threat/bulk-operations"];
    prefixes.iter().any(|prefix| path.starts_with(prefix))
}

/// Returns whether a read produces a file of data, and is therefore audited.
pub(super) fn is_export(uri: &axum::http::Uri) -> bool {
    let is_report = matches!(uri.path(), "/api/v1/report" | "/api/v1/evidence");
    let query = Query::<std::collections::BTreeMap<String, String>>::try_from_uri(uri);
    let is_file =
        query.is_ok_and(|query| query.get("format").is_some_and(|format| format != "json"));
    let is_timeline = is_triage(uri.path()) && uri.path().ends_with("/timeline");
    uri.path() == "/api/threat/export" || is_timeline || is_report && is_file
}

/// Returns the action and the detail of a request. Passwords and channel secrets are redacted, and
/// so are comments, pinned events and default filters, which can be erased.
pub(super) fn describe_request(request: &Parts, body: &[u8]) -> (String, String) {
    let path = request.uri.path();
    if is_triage(path) && path.contains("/comments") {
        return (format!("{} {path}", request.method), "comment text omitted".into());
    }
    (format!("{} {}", request.method, request.uri), describe_body(request, body))
}

fn describe_body(request: &Parts, body: &[u8]) -> String {
    let path = request.uri.path();
    // A replay's body holds no secret. A `PUT` to such a path defines a channel named `replay`.
    let may_define_channel = path.starts_with(notify::CHANNELS_PATH)
        && (request.method == "PUT" || !path.ends_with("/replay"));

    if is_triage(path) && path.ends_with("/pins") {
        "event omitted".into()
    } else if path == super::preferences::PATH {
        "filter omitted".into()
    } else if path == "/api/v1/playbooks" || path.starts_with("/api/v1/documents/") {
        // A playbook may hold passwords, and a list of rule sources URLs with tokens.
        format!("content omitted ({} bytes, BLAKE3 {})", body.len(), blake3::hash(body))
    } else if path.ends_with("/me/second-factor") {
        "secrets redacted".into()
    } else if path.ends_with("/password") {
        "password redacted".into()
    } else if let Some(detail) = super::integrations::audit_detail(path, body) {
        detail
    } else if path.starts_with(super::collectors::PATH) {
        super::collectors::audit_detail(body)
    } else if path == super::identity_service::PATH {
        super::identity_service::audit_detail(body)
    } else if may_define_channel {
        notify::audit_detail(body)
    } else if path.starts_with(responses::RUNS_PATH) {
        responses::audit_detail(body)
    } else {
        shorten(body, is_triage(path))
    }
}

/// Returns a body as text. A long one is truncated and followed by its hash. A JSON object starts
/// with its query, if any, and then its short fields, so that a list of IDs displaces neither.
fn shorten(body: &[u8], is_triage: bool) -> String {
    let json = Some(body).filter(|body| body.len() <= MAX_BODY_BYTES);
    let text = match json.and_then(|json| serde_json::from_slice::<Map<String, Value>>(json).ok()) {
        Some(mut object) => {
            // A comment must stay erasable, so it never enters the audit log. These routes reject
            // such a field, but only after the request has been audited.
            object.retain(|name, _| !(is_triage && matches!(&**name, "comment" | "text")));
            let field = |(name, value)| format!("{}:{value}", Value::String(name));
            let mut fields: Vec<String> = object.into_iter().map(field).collect();
            fields.sort_by_key(|field| (!field.starts_with(r#""query":"#), field.len()));
            format!("{{{}}}", fields.join(","))
        }
        None => String::from_utf8_lossy(&body[..body.len().min(MAX_AUDIT_TEXT_BYTES)]).into(),
    };

    let text = visible(&text);
    if text.len() < MAX_AUDIT_TEXT_BYTES {
        return text;
    }

    let bytes = body.len();
    let hash = blake3::hash(body).to_hex();
    let end = format!("… ({bytes} bytes, BLAKE3 {hash})");
    let prefix = &text[..text.floor_char_boundary(MAX_AUDIT_TEXT_BYTES - end.len())];
    format!("{prefix}{end}")
}

fn truncate(text: &str) -> Text {
    Text::from(&text[..text.floor_char_boundary(MAX_AUDIT_TEXT_BYTES)])
}

impl ApiState {
    /// Builds an entry that fits the control log's size limit. Its detail ends with the client's
    /// address, as in ` (from 10.0.0.5)`.
    pub(super) fn audit_entry(&self, actor: &Text, action: &str, detail: &str) -> AuditEntry {
        let mut detail = truncate(detail);
        if let Some(client) = Client::current() {
            detail = format!("{detail}{CLIENT_NOTE}{})", client.address).into();
        }

        let action = truncate(&visible(action));
        let action =
            action[..action.floor_char_boundary(MAX_AUDIT_ENTRY_BYTES - detail.len())].into();
        AuditEntry { at: self.clock.wall(), actor: actor.clone(), action, detail }
    }

    /// Appends an entry to the audit log, and waits for it to commit.
    pub async fn audit(
        &self,
        caller: &AuthenticatedCaller,
        action: &str,
        detail: String,
    ) -> Result<(), Problem> {
        self.record_audit(self.audit_entry(&caller.name, action, &detail), WithoutQuorum::Fail)
            .await
    }

    /// Commits an entry to the control log, or else treats it as `policy` says.
    pub(super) async fn record_audit(
        &self,
        entry: AuditEntry,
        policy: WithoutQuorum,
    ) -> Result<(), Problem> {
        let Some(spool) = self.audit_spool.as_ref().filter(|_| policy == WithoutQuorum::Spool)
        else {
            return self
                .control
                .propose(Command::AppendAuditEntry(Box::new(entry)))
                .await
                .map(drop);
        };
        spool.record(entry, self.control.has_quorum()).await.map_err(Problem::unavailable)
    }

    /// Records that the request of `entry` failed. The same time pairs the two entries.
    /// `policy` is that of the request. The failure itself is spooled under either.
    pub(super) async fn audit_failure(
        &self,
        entry: AuditEntry,
        outcome: &str,
        policy: WithoutQuorum,
    ) {
        // Triage works without a quorum only while the spool has room. Other failures may fill only
        // half of it, so that a retrying client cannot block triage.
        if policy == WithoutQuorum::Spool || self.spooled_audit() < SPOOL_CAPACITY / 2 {
            // Remove the client's address, which `audit_entry` appends again.
            let (request_detail, _) = split_client(&entry.detail);
            let detail = format!("{outcome}: {request_detail}");
            let failure = self.audit_entry(&entry.actor, &entry.action, &detail);
            // Best effort: the first entry already records the attempt.
            let _ = self
                .record_audit(AuditEntry { at: entry.at, ..failure }, WithoutQuorum::Spool)
                .await;
        }
    }

    /// Returns the number of audit entries that wait on this node for the quorum.
    pub fn spooled_audit(&self) -> usize {
        self.audit_spool.as_ref().map_or(0, |spool| spool.waiting())
    }

    /// Commits spooled entries whenever there is a quorum. It never returns.
    pub(super) async fn commit_spooled_audit<E>(&self) -> Result<Infallible, E> {
        let Some(spool) = &self.audit_spool else { return std::future::pending().await };
        spool.run(|| self.control.has_quorum()).await
    }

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

        // The control log retains only the latest entries, so a gap means that the file has missed
        // some. A new node is not expected to have those from before it joined.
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
