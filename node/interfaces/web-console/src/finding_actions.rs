//! The forms that triage findings.
//!
//! Marking findings as *expected* also adds exceptions, which suppress the same activity in future.

use super::forms::{ActionPlan, ApiCall, Form, Plan};
use crate::Console;
use admin::{EXPECTED_REASON, assignee, label_of, narrow_exceptions};
use cluster::replication::ReplicatedFinding;
use coordination::control_log::access::AuthenticatedCaller;
use detection::exceptions::propose;
use domain::exception::Exception;
use domain::{Classification, Example, Finding};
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

/// The most findings of one host or account whose events are read to propose its exceptions.
const MAX_EXAMINED_FINDINGS: usize = 200;

/// Returns the exceptions that suppress `records`. Findings that differ only by hour share them.
pub async fn proposed_exceptions(
    api: &Console,
    records: &[&ReplicatedFinding],
) -> Result<Vec<Exception>, String> {
    let too_many = || {
        format!(
            "these findings need more than {MAX_NEW_EXCEPTIONS} exceptions; write one for their \
             network or rule instead"
        )
    };

    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for &record in records {
        let finding = api.findings().full_finding(record).map_err(|error| error.to_string())?;
        groups.entry(propose(&finding).id()).or_default().push((record, finding));
        if groups.len() > MAX_NEW_EXCEPTIONS {
            return Err(too_many());
        }
    }

    let proposals = groups.into_values().map(|members| narrow(api, members));
    let all = try_join_all(proposals).await?.concat();
    if all.len() > MAX_NEW_EXCEPTIONS { Err(too_many()) } else { Ok(all) }
}

/// Returns the exceptions for the activities in findings that differ only by hour.
async fn narrow(
    api: &Console,
    members: Vec<(&ReplicatedFinding, Finding)>,
) -> Result<Vec<Exception>, String> {
    let (records, findings): (Vec<&ReplicatedFinding>, Vec<Finding>) = members.into_iter().unzip();
    let mut examples = load_examples(api, records[0]).await?;

    // If the events of one finding narrow nothing, the exception covers those of the others too.
    let broad = vec![propose(&findings[0])];
    if !examples.is_empty() && narrow_exceptions(&findings, &examples) == broad {
        return Ok(broad);
    }
    if records.len() > MAX_EXAMINED_FINDINGS {
        return Err(format!(
            "over {MAX_EXAMINED_FINDINGS} findings are alike; write an exception for them instead"
        ));
    }

    for record in &records[1..] {
        examples.extend(load_examples(api, record).await?);
    }
    Ok(narrow_exceptions(&findings, &examples))
}

async fn load_examples(api: &Console, record: &ReplicatedFinding) -> Result<Vec<Example>, String> {
    let loaded = api.examples(record).await.map_err(|error| error.to_string())?;
    if loaded.found.is_empty() && !loaded.missing.is_empty() {
        return Err(format!("cannot read the events from {}", loaded.missing.join(", ")));
    }
    Ok(loaded.found.clone())
}

/// Returns the calls that add the `proposed` exceptions. They leave out those that are already
/// active, which an undo would otherwise remove.
pub async fn exception_calls(
    api: &Console,
    mut proposed: Vec<Exception>,
    reason: &str,
) -> Result<Vec<ApiCall>, String> {
    let existing = api.findings().exceptions().await.map_err(|error| error.to_string())?.found;
    proposed.retain(|new| existing.iter().all(|old| old.is_over || old.exception.id() != new.id()));

    let call = |Exception { host, account, address, rules, filter, .. }| {
        let body = json!({
            "host": host,
            "account": account,
            "address": address,
            "rules": rules,
            "filter": filter,
            "reason": reason,
        });
        ApiCall::new("POST", "/api/v1/exceptions", body)
    };
    Ok(proposed.into_iter().map(call).collect())
}
