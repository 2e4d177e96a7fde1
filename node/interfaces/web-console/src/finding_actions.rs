//! The forms that triage findings.
//!
//! Each becomes a plan: the API calls to make, a confirmation, and the calls that undo them.
//! Marking findings as *expected* also adds exceptions, which suppress the same activity in future.

use super::forms::{ActionPlan, ApiCall, Form, Plan};
use crate::Console;
use admin::{EXPECTED_REASON, activity_filter, assignee, label_of};
use cluster::replication::ReplicatedFinding;
use coordination::control_log::access::AuthenticatedCaller;
use domain::exception::Exception;
use domain::{Classification, FindingId};
use formatting::plural;
use futures_util::future::try_join_all;
use pipeline::findings::view::status_name;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The most exceptions that one action may add. Beyond that, the user is told to write a broader
/// one, such as for a network.
const MAX_NEW_EXCEPTIONS: usize = 50;

pub fn triage_call(ids: &[String], change: &Value) -> ApiCall {
    ApiCall::new("POST", "/api/v1/findings/changes", json!({ "ids": ids, "change": change }))
}

/// Returns the triage update that restores a finding's current state.
fn previous_state(record: &ReplicatedFinding) -> Value {
    let status = status_name(record.status());
    let label = label_of(record);
    json!({ "status": status, "assignee": assignee(record), "classification": label })
}

/// Returns the calls that restore the findings' current state, one for each distinct state.
fn undo_calls(records: &BTreeMap<String, &ReplicatedFinding>) -> Vec<ApiCall> {
    let mut by_previous: BTreeMap<String, (Value, Vec<String>)> = BTreeMap::new();
    for (id, record) in records {
        let previous = previous_state(record);
        let (_, ids) = by_previous.entry(previous.to_string()).or_insert((previous, Vec::new()));
        ids.push(id.clone());
    }
    by_previous.into_values().map(|(previous, ids)| triage_call(&ids, &previous)).collect()
}

/// Plans a triage update of the findings that the `findings` fields list.
pub async fn plan(api: &Console, caller: &AuthenticatedCaller, form: &Form) -> ActionPlan {
    let snapshot = api.finding_snapshot().await.map_err(|error| error.to_string())?;
    let ids = form.all("findings").flat_map(str::split_whitespace).filter_map(|id| id.parse().ok());
    let records =
        ids.filter_map(|id| snapshot.record(id)).map(|record| (record.id.to_string(), record));
    let records: BTreeMap<String, &ReplicatedFinding> = records.collect();
    if records.is_empty() {
        return Err("select at least one finding that still exists".into());
    }

    let closed = |label: &str| json!({ "classification": label, "status": "closed" });
    let is_taken = |record: &&ReplicatedFinding| {
        let owners =
            snapshot.incident_of(record.id).into_iter().flat_map(|incident| &incident.assignees);
        owners.chain(assignee(record)).any(|name| *name != caller.name)
    };
    // `say` is the value of the button that was pressed. `take` acknowledges the findings, but
    // never takes them away from a colleague.
    let choice = form.get("say").unwrap_or_default();
    let (update, message) = match choice {
        "take" if records.values().any(is_taken) => {
            (json!({ "status": "in-progress" }), "acknowledged; the assignees are unchanged")
        }
        "take" => (json!({ "status": "in-progress", "assignee": caller.name }), "assigned to you"),
        "tp" => (closed("true_positive"), "labelled as true positive"),
        "fp" => (closed("false_positive"), "labelled as false positive"),
        "expected" => (json!({ "status": "closed" }), "labelled as expected"),
        "close" => (json!({ "status": "closed" }), "closed"),
        "reopen" => (json!({ "status": "open", "assignee": null }), "reopened"),
        "unlabel" => (json!({ "classification": null }), "unlabelled"),
        _ => return Err("unknown triage action".into()),
    };

    let undo = undo_calls(&records);
    let ids: Vec<String> = records.keys().cloned().collect();
    let mut calls = vec![triage_call(&ids, &update)];
    if choice == "reopen" {
        // A false positive counts as closed whatever its status, so that label must go too.
        let labelled = records
            .iter()
            .filter(|(_, record)| label_of(record) == Some(Classification::FalsePositive));
        let ids: Vec<String> = labelled.map(|(id, _)| id.clone()).collect();
        if !ids.is_empty() {
            calls.push(triage_call(&ids, &json!({ "classification": null })));
        }
    }
    if choice == "expected" {
        // The exceptions come first, so that the findings stay open if one is refused.
        let records: Vec<_> = records.into_values().collect();
        let proposed = proposed_exceptions(api, &records).await?;
        calls.splice(..0, exception_calls(api, proposed, EXPECTED_REASON).await?);
    }

    let message = format!("{} {message}", plural(ids.len() as u64, "finding", "findings"));
    Ok(Plan { calls, message, undo })
}

/// The findings of one exception whose events decide its filter.
const MAX_EXAMINED_FINDINGS: usize = 4;

/// An exception, with a finding that it was proposed for.
pub type Proposal = (Exception, FindingId);

/// Returns the exceptions that suppress `records`. Findings that differ only by hour share one.
pub async fn proposed_exceptions(
    api: &Console,
    records: &[&ReplicatedFinding],
) -> Result<Vec<Proposal>, String> {
    let mut groups = BTreeMap::new();
    for &record in records {
        let broad =
            api.findings().broad_exception_for(record).map_err(|error| error.to_string())?;
        groups.entry(broad.id()).or_insert_with(|| (broad, Vec::new())).1.push(record);
        if groups.len() > MAX_NEW_EXCEPTIONS {
            return Err(format!(
                "these findings need more than {MAX_NEW_EXCEPTIONS} exceptions; write one for \
                 their network or rule instead"
            ));
        }
    }

    let proposals = groups.into_values().map(|(broad, members)| narrow(api, broad, members));
    try_join_all(proposals).await
}

/// Limits an exception to the actors and objects in the events of its `findings`.
async fn narrow(
    api: &Console,
    broad: Exception,
    findings: Vec<&ReplicatedFinding>,
) -> Result<Proposal, String> {
    let mut examples = Vec::new();
    for record in findings.iter().take(MAX_EXAMINED_FINDINGS) {
        let loaded = api.examples(record).await.map_err(|error| error.to_string())?;
        if loaded.found.is_empty() && !loaded.missing.is_empty() {
            return Err(format!("cannot read the events from {}", loaded.missing.join(", ")));
        }
        examples.extend(loaded.found.iter().cloned());
    }
    Ok((Exception { filter: activity_filter(&examples), ..broad }, findings[0].id))
}

/// Returns the calls that add the `proposed` exceptions. They leave out those that are already
/// active, which an undo would otherwise remove.
pub async fn exception_calls(
    api: &Console,
    mut proposed: Vec<Proposal>,
    reason: &str,
) -> Result<Vec<ApiCall>, String> {
    let existing = api.findings().exceptions().await.map_err(|error| error.to_string())?.found;
    proposed.retain(|(new, _)| {
        existing.iter().all(|old| old.is_over || old.exception.id() != new.id())
    });

    let call = |(Exception { filter, .. }, finding): Proposal| {
        let body = json!({ "finding": finding.to_string(), "filter": filter, "reason": reason });
        ApiCall::new("POST", "/api/v1/exceptions", body)
    };
    Ok(proposed.into_iter().map(call).collect())
}
