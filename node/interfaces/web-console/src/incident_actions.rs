//! The forms that triage incidents.

use super::finding_actions::{exception_calls, proposed_exceptions, triage_call};
use super::finding_cache::FindingSnapshot;
use super::forms::{ActionPlan, ApiCall, Form, Plan};
use super::incident::{MAX_FINDINGS, reason_label};
use crate::Console;
use admin::label_of;
use cluster::replication::ReplicatedFinding;
use coordination::control_log::access::AuthenticatedCaller;
use domain::entity::hash_bytes;
use domain::{Classification, FindingId, Severity};
use formatting::{plural, severity_key, visible};
use incidents::{
    Activity, ClosingReason, CommentId, Error, IncidentId, IncidentRecord, TriageStatus,
};
use pipeline::findings::view::status_name;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The incidents that one form can change: a page of the list.
const MAX_SELECTED: usize = 50;

/// A submitted form, with the current state of its incident.
struct Submission<'a> {
    api: &'a Console,
    caller: &'a AuthenticatedCaller,
    form: &'a Form,
    snapshot: &'a FindingSnapshot,
    incident: &'a IncidentRecord,
}

pub async fn plan(api: &Console, caller: &AuthenticatedCaller, form: &Form) -> ActionPlan {
    // The undo and the check for a colleague's assignment need the latest state.
    api.findings.invalidate();
    let snapshot = api.finding_snapshot().await.map_err(|error| error.to_string())?;
    let incident = resolve(&snapshot, form.get("incident"))?;
    plan_one(&Submission { api, caller, form, snapshot: &snapshot, incident }).await
}

/// Returns the value of a row's checkbox, `ID:DIGEST`. The digest covers the findings, severity and
/// assignees, and shows whether they have changed by the time that the form is submitted.
pub fn selection_value(incident: &IncidentRecord) -> String {
    let findings = incident.summary.findings.iter().fold(0, |digest, id| digest ^ id.0 as u64);
    let state = format!("{} {}", incident.summary.severity.name(), incident.assignees.join(" "));
    format!("{}:{:x}", incident.id, findings ^ hash_bytes(state.as_bytes()))
}

/// Plans one action on several rows of the list. It skips the incidents that have changed since
/// they were selected, so that nobody closes evidence unseen or takes over a colleague's work.
pub async fn plan_bulk(api: &Console, caller: &AuthenticatedCaller, form: &Form) -> ActionPlan {
    let outcome = match form.get("act").unwrap_or_default() {
        "acknowledge" => "acknowledged",
        "assign" => "assigned",
        "close" => "closed",
        "reopen" => "reopened",
        "tag" => "tagged",
        _ => return Err("select an action".into()),
    };
    api.findings.invalidate();
    let snapshot = api.finding_snapshot().await.map_err(|error| error.to_string())?;

    let selected: BTreeSet<&str> = form.all("incident").collect();
    if !(1..=MAX_SELECTED).contains(&selected.len()) {
        return Err(format!("select between 1 and {MAX_SELECTED} incidents"));
    }
    let unchanged = selected.iter().filter_map(|value| {
        let incident = resolve(&snapshot, value.split(':').next()).ok()?;
        (selection_value(incident) == *value).then_some(incident)
    });
    let unchanged: Vec<&IncidentRecord> = unchanged.collect();

    let mut all_calls = Vec::new();
    let mut all_undo = Vec::new();
    for incident in &unchanged {
        let form = &page_form(form, incident);
        let submission = Submission { api, caller, form, snapshot: &snapshot, incident };
        let Plan { calls, undo, .. } = plan_one(&submission).await?;
        all_calls.extend(calls);
        all_undo.extend(undo);
    }

    let mut message =
        format!("{} {outcome}", plural(unchanged.len() as u64, "incident", "incidents"));
    if let skipped @ 1.. = selected.len() - unchanged.len() {
        message += &format!("; skipped {skipped} that changed after you selected them");
    }
    Ok(Plan { calls: all_calls, message, undo: all_undo })
}

/// Completes the list's form to the one that the incident's own page would submit.
fn page_form(form: &Form, incident: &IncidentRecord) -> Form {
    let shown = incident.summary.findings.iter().take(MAX_FINDINGS);
    let shown: Vec<String> = shown.map(ToString::to_string).collect();

    let mut fields = vec![("findings".to_owned(), shown.join(" "))];
    fields.extend(incident.assignees.iter().map(|name| ("was".to_owned(), name.to_string())));
    fields.extend(form.0.iter().cloned());
    Form(fields)
}

/// Plans the action that the form's `act` field names. An error is a message for the user.
async fn plan_one(submission: &Submission<'_>) -> ActionPlan {
    let form = submission.form;
    match form.get("act").unwrap_or_default() {
        "acknowledge" => submission.acknowledge(),
        "assign" => {
            let assignee = form.get("assignee").filter(|name| !name.is_empty());
            submission.assign(Some(assignee.ok_or("select a user")?))
        }
        "unassign" => submission.assign(None),
        "contain" => submission.contain(true),
        "uncontain" => submission.contain(false),
        "close" => {
            let reason = form.get("reason").and_then(ClosingReason::parse);
            submission.close(reason.ok_or("select a reason for closing")?)
        }
        "suppress" => submission.suppress().await,
        "reopen" => submission.set_status(json!({ "status": "open" }), "reopened"),
        "comment" => submission
            .call("POST", "/comments", json!({ "text": form.get("text") }))
            .confirmed_by("Comment added"),
        "edit" => submission.change_comment(Some(form.get("text").unwrap_or_default())).await,
        "erase" => submission.change_comment(None).await,
        "severity" => submission.set_severity(),
        "tag" => submission.change_tags(true),
        "untag" => submission.change_tags(false),
        "pin" => submission.pin(),
        "unpin" => {
            let id = form.get("pin").unwrap_or_default();
            let id = id.parse::<CommentId>().map_err(|error| error.to_string())?;
            submission
                .call("DELETE", &format!("/pins/{id}"), Value::Null)
                .confirmed_by("Event unpinned")
        }
        "merge" => submission.merge(),
        "separate" => submission.separate(),
        "split" => submission.split(),
        _ => Err("select an action".into()),
    }
}

/// Plans the opening of an incident from a search.
pub fn plan_opening(form: &Form) -> ActionPlan {
    let body = json!({
        "title": form.get("title"),
        "severity": form.get("severity"),
        "query": form.get("q"),
        "since": form.get("since"),
        "until": form.get("until"),
    });
    ApiCall::new("POST", "/api/v1/incidents", body).confirmed_by("Incident opened")
}

fn resolve<'a>(
    snapshot: &'a FindingSnapshot,
    id: Option<&str>,
) -> Result<&'a IncidentRecord, String> {
    let id = id.unwrap_or_default().trim();
    let id = id.parse::<IncidentId>().map_err(|error| error.to_string())?;
    snapshot.records.resolve(id).ok_or_else(|| Error::UnknownIncident(id).to_string())
}

impl Submission<'_> {
    fn call(&self, method: &'static str, rest: &str, body: Value) -> ApiCall {
        ApiCall::new(method, format!("/api/v1/incidents/{}{rest}", self.incident.id), body)
    }

    fn patch(&self, body: Value) -> ApiCall {
        self.call("PATCH", "", body)
    }

    /// Returns the findings that the page showed, as far as they are still in the incident.
    fn shown(&self) -> Result<Vec<&ReplicatedFinding>, String> {
        let ids = self.form.get("findings").unwrap_or_default().split_whitespace();
        let ids: HashSet<FindingId> = ids.filter_map(|id| id.parse().ok()).collect();
        let own = self.incident.findings().filter(|id| ids.contains(id));
        let all: Vec<_> = own.filter_map(|id| self.snapshot.record(id)).collect();
        if all.is_empty() { Err(Error::FindingsMoved.to_string()) } else { Ok(all) }
    }

    /// Plans an update of the findings that were shown. Its undo restores each status and label.
    fn set_status(&self, mut update: Value, outcome: &str) -> ActionPlan {
        let shown = self.shown()?;
        // Closing as a true or false positive sets labels, and reopening can remove them.
        let reason = update["reason"].as_str().and_then(ClosingReason::parse);
        let may_label =
            matches!(reason, Some(ClosingReason::TruePositive | ClosingReason::FalsePositive));
        let undo = self.restoring_calls(&shown, may_label);

        update["findings"] = shown.iter().map(|record| record.id.to_string()).collect();
        let message = format!("{} {outcome}", plural(shown.len() as u64, "finding", "findings"));
        Ok(Plan { calls: vec![self.patch(update)], message, undo })
    }

    /// Returns the calls that restore the findings' statuses and labels. A missing label is
    /// restored only if the action `may_label` them.
    fn restoring_calls(&self, shown: &[&ReplicatedFinding], may_label: bool) -> Vec<ApiCall> {
        let closed: HashSet<_> = self.incident.closed_findings.iter().collect();
        let mut by_status = BTreeMap::new();
        let mut by_label = BTreeMap::new();
        for record in shown {
            let is_closed = self.incident.is_closed() || closed.contains(&record.id);
            let status = if is_closed { TriageStatus::Closed } else { record.status() };
            by_status.entry(status).or_insert_with(Vec::new).push(record.id.to_string());

            let label = label_of(record).map(|label| label == Classification::TruePositive);
            let (_, ids) = by_label.entry(label).or_insert((label_of(record), Vec::new()));
            ids.push(record.id.to_string());
        }
        by_label.retain(|label, _| may_label || label.is_some());

        let statuses = by_status.into_iter().map(|(status, ids)| {
            let reason = self.incident.closing_reason.filter(|_| status == TriageStatus::Closed);
            self.patch(json!({ "status": status_name(status), "reason": reason, "findings": ids }))
        });
        let labels = by_label.into_values();
        let labels =
            labels.map(|(label, ids)| triage_call(&ids, &json!({ "classification": label })));
        statuses.chain(labels).collect()
    }

    /// Also assigns the incident to the caller, unless it has an assignee.
    fn acknowledge(&self) -> ActionPlan {
        let assignees = &self.incident.assignees;
        let update = json!({ "status": "in-progress" });
        if self.incident.is_closed() {
            return Err("the incident has just been closed; reopen it to work on it".into());
        }
        if !assignees.is_empty() {
            let names = visible(&assignees.join(", "));
            return self.set_status(update, &format!("acknowledged; still assigned to {names}"));
        }

        let update = json!({ "status": "in-progress", "assignee": self.caller.name });
        let Plan { calls, message, mut undo } =
            self.set_status(update, "acknowledged and assigned to you")?;
        undo.push(self.patch(json!({ "assignee": null })));
        Ok(Plan { calls, message, undo })
    }

    /// Assigns the incident, or unassigns it for `None`. Fails if it has gained an assignee since
    /// the page was shown.
    fn assign(&self, name: Option<&str>) -> ActionPlan {
        let current = &self.incident.assignees;
        // The `was` fields list the assignees that the page showed.
        if !current.iter().all(|assignee| self.form.all("was").any(|seen| *assignee == seen)) {
            let names = visible(&current.join(", "));
            return Err(format!(
                "the incident has just been assigned to {names}; review it and retry"
            ));
        }

        let message =
            name.map_or("Unassigned".into(), |name| format!("Assigned to {}", visible(name)));
        let undo = self.patch(json!({ "assignee": current.first() }));
        Ok(Plan { calls: vec![self.patch(json!({ "assignee": name }))], message, undo: vec![undo] })
    }

    /// Sets or clears the analyst's mark that the attack has been contained.
    fn contain(&self, is_contained: bool) -> ActionPlan {
        let set = |value: bool| vec![self.patch(json!({ "contained": value }))];
        let message = format!("Marked as {}contained", if is_contained { "" } else { "not " });
        Ok(Plan {
            calls: set(is_contained),
            message,
            undo: set(self.incident.contained_at.is_some()),
        })
    }

    fn set_severity(&self) -> ActionPlan {
        let chosen =
            self.form.get("severity").and_then(Severity::parse).ok_or("select a severity")?;
        let set = |severity| vec![self.patch(json!({ "severity": severity_key(severity) }))];
        let message = format!("Severity set to {}", chosen.name());
        Ok(Plan { calls: set(chosen), message, undo: set(self.incident.summary.severity) })
    }

    fn change_tags(&self, is_adding: bool) -> ActionPlan {
        let typed = self.form.get("tags").unwrap_or_default().to_lowercase();
        let mut tags: Vec<&str> = typed.split([' ', ',']).filter(|tag| !tag.is_empty()).collect();
        if tags.is_empty() {
            return Err("enter a tag".into());
        }

        // Keep only the tags that really change, so that the undo reverts no others.
        tags.retain(|tag| self.incident.annotations.tags.contains(*tag) != is_adding);
        let calls = |key: &str| {
            if tags.is_empty() { Vec::new() } else { vec![self.patch(json!({ key: tags }))] }
        };
        if is_adding {
            Ok(Plan {
                calls: calls("add_tags"),
                message: "Tagged".into(),
                undo: calls("remove_tags"),
            })
        } else {
            Ok(Plan {
                calls: calls("remove_tags"),
                message: "Tag removed".into(),
                undo: calls("add_tags"),
            })
        }
    }

    /// Keeps a copy of the form's event in the incident's history.
    fn pin(&self) -> ActionPlan {
        let event = self.form.get("event").and_then(|json| serde_json::from_str(json).ok());
        let call = self.call("POST", "/pins", event.ok_or("select an event")?);
        call.confirmed_by(format!("Pinned to {}", self.incident.id))
    }

    fn close(&self, reason: ClosingReason) -> ActionPlan {
        let update = json!({ "status": "closed", "reason": reason });
        self.set_status(update, &format!("closed as {}", reason_label(reason)))
    }

    /// Closes the shown findings as expected, after adding exceptions that hide their recurrence.
    async fn suppress(&self) -> ActionPlan {
        let note = self.form.get("note").map(str::trim).filter(|note| !note.is_empty());
        let reason = format!("{} ({})", note.unwrap_or("expected activity"), self.incident.id);

        let mut proposed = proposed_exceptions(self.api, &self.shown()?).await?;
        // Only what the analyst has seen and left selected is added, even if new events have come.
        let selected: Vec<&str> = self.form.all("exception").collect();
        proposed.retain(|exception| selected.contains(&exception.id().to_string().as_str()));

        let mut calls = exception_calls(self.api, proposed, &reason).await?;
        let added = plural(calls.len() as u64, "exception", "exceptions");
        let Plan { calls: closing, message, undo } = self.close(ClosingReason::Expected)?;
        calls.extend(closing);
        Ok(Plan { calls, message: format!("{message}, {added} added"), undo })
    }

    /// Edits a comment, or erases it if `text` is `None`.
    async fn change_comment(&self, text: Option<&str>) -> ActionPlan {
        let id = self.form.get("comment").unwrap_or_default();
        let id = id.parse::<CommentId>().map_err(|error| error.to_string())?;
        let history = self.api.findings().incident_history(self.incident.id).await;
        let history = history.map_err(|error| error.to_string())?;

        // Only the caller's own comments get an undo. Restoring a colleague's would put it under
        // the caller's name.
        let mut own = history.iter().filter(|item| item.author.as_ref() == Some(&self.caller.name));
        let previous = own.find_map(|item| match &item.activity {
            Activity::Comment { id: own, text: Some(text), .. } if *own == id => {
                Some(json!({ "text": text }))
            }
            _ => None,
        });

        let path = format!("/comments/{id}");
        let (call, message, undo) = match text {
            Some(text) => {
                let undo = previous.map(|body| self.call("PUT", &path, body));
                (self.call("PUT", &path, json!({ "text": text })), "Comment saved", undo)
            }
            None => {
                let undo = previous.map(|body| self.call("POST", "/comments", body));
                (self.call("DELETE", &path, Value::Null), "Comment erased", undo)
            }
        };
        Ok(Plan { calls: vec![call], message: message.into(), undo: undo.into_iter().collect() })
    }

    /// Merges the form's `other` incident with this one. The newer ID becomes an *alias* of the
    /// older, and deleting that alias undoes the merge.
    fn merge(&self) -> ActionPlan {
        let other = resolve(self.snapshot, self.form.get("other"))?;
        // The older incident keeps its ID.
        let (_, alias) =
            (self.incident.opened_at, self.incident.id).max((other.opened_at, other.id));
        let merge = self.call("POST", "/aliases", json!({ "id": other.id }));
        let undo = self.call("DELETE", &format!("/aliases/{alias}"), Value::Null);
        Ok(Plan {
            calls: vec![merge],
            message: format!("Merged with {}", other.id),
            undo: vec![undo],
        })
    }

    fn split(&self) -> ActionPlan {
        let findings: Vec<&str> = self.form.all("finding").collect();
        if findings.is_empty() {
            return Err(Error::NothingToSplit.to_string());
        }
        let count = plural(findings.len() as u64, "finding", "findings");
        let split = self.call("POST", "/splits", json!({ "findings": findings }));
        Ok(Plan {
            calls: vec![split],
            message: format!("{count} moved to a new incident"),
            undo: Vec::new(),
        })
    }

    /// Undoes a merge: an alias, the ID of the incident that was merged in, becomes an incident
    /// again.
    fn separate(&self) -> ActionPlan {
        let alias = self.form.get("other").unwrap_or_default();
        let alias = alias.parse::<IncidentId>().map_err(|error| error.to_string())?;
        let separate = self.call("DELETE", &format!("/aliases/{alias}"), Value::Null);
        let undo = self.call("POST", "/aliases", json!({ "id": alias }));
        Ok(Plan { calls: vec![separate], message: format!("Separated {alias}"), undo: vec![undo] })
    }
}
