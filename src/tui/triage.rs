//! Carries out an analyst's changes of incidents, and undoes them.
//!
//! In an `Update`, `None` leaves a field unchanged, and `Some(None)` clears it.

use crate::commands::findings::check_assignee;
use crate::commands::incidents::author;
use admin::{FailedUpdate, FindingSource};
use anyhow::Result;
use bootstrap::TriageUpdate;
use domain::exception::ExceptionId;
use domain::{Classification, FindingId};
use incidents::{Action, ClosingReason, IncidentId, IncidentRecord, TriageStatus, Update};
use std::collections::BTreeMap;

/// A change of an incident. A change of status lists the findings that were shown.
pub enum Change {
    Acknowledge(Vec<FindingId>),
    Close(Vec<FindingId>, Option<ClosingReason>),
    /// An empty name removes the assignee.
    Assign(String),
    ToggleContained,
    Merge(IncidentId),
    Comment(String),
}

/// The steps that revert a change. They leave earlier labels and exceptions in place.
pub struct Undo {
    pub incident: IncidentId,
    action: Option<Action>,
    /// The label that each finding had before the change.
    labels: Vec<(FindingId, Option<Classification>)>,
    /// The exceptions that the change added.
    exceptions: Vec<ExceptionId>,
}

/// Applies a change. Returns the text for the status line, and how to undo it.
pub async fn apply(
    source: &FindingSource,
    id: IncidentId,
    change: Change,
) -> Result<(String, Undo)> {
    let incident = source.incident(id).await?;
    let mut undo = Undo { incident: id, action: None, labels: Vec::new(), exceptions: Vec::new() };
    let mut warning = String::new();

    let warn = |text: &str| warning = format!("; {text}");
    let (description, action) = prepare(source, &incident, change, &mut undo, warn).await?;
    if let Action::Update(update) = &action {
        undo.action = Some(Action::Update(inverse(update, &incident)));
    }

    let outcome = source.act_on_incident(id, action, &author(source)).await?;
    if let Some(id) = outcome.comment {
        // An edit without a text erases the comment.
        undo.action = Some(Action::EditComment { id, text: None, is_admin: false });
    }
    let result = if outcome.is_changed { "done" } else { "no change" };
    Ok((format!("{description}: {result}{warning}"), undo))
}

/// Turns a change into its description and action, and notes in `undo` what must be restored.
/// Closing as expected adds its exceptions here.
async fn prepare(
    source: &FindingSource,
    incident: &IncidentRecord,
    change: Change,
    undo: &mut Undo,
    warn: impl FnOnce(&str),
) -> Result<(String, Action)> {
    Ok(match change {
        Change::Acknowledge(findings) => {
            // Acknowledging must not take an incident away from a colleague.
            let assignee = incident.assignees.is_empty().then(|| Some(author(source)));
            let update = Update {
                status: Some(TriageStatus::InProgress),
                assignee,
                findings: Some(findings),
                ..Update::default()
            };
            ("acknowledged".into(), Action::Update(update))
        }
        Change::Close(findings, reason) => {
            match reason {
                Some(ClosingReason::Expected) => {
                    undo.exceptions = source.suppress(&findings).await?
                }
                // Closing as a true or false positive overwrites the findings' labels.
                Some(_) => undo.labels = labels(source, &findings).await?,
                None => {}
            }
            let update = Update {
                status: Some(TriageStatus::Closed),
                reason,
                findings: Some(findings),
                ..Update::default()
            };
            let reason = reason.map(|reason| format!(" as {}", reason.name().replace('_', " ")));
            (format!("closed{}", reason.unwrap_or_default()), Action::Update(update))
        }
        Change::Assign(name) if name.is_empty() => (
            "unassigned".into(),
            Action::Update(Update { assignee: Some(None), ..Update::default() }),
        ),
        Change::Assign(name) => {
            let name = check_assignee(source, &name, &incident.assignees, warn).await?;
            let update = Update { assignee: Some(Some(name)), ..Update::default() };
            ("assigned".into(), Action::Update(update))
        }
        Change::ToggleContained => {
            let is_contained = incident.contained_at.is_none();
            let update = Update { contained: Some(is_contained), ..Update::default() };
            let not = if is_contained { "" } else { "not " };
            (format!("marked as {not}contained"), Action::Update(update))
        }
        Change::Merge(other) => {
            let other = source.incident(other).await?;
            // The older incident keeps its ID.
            let (_, alias) = (incident.opened_at, incident.id).max((other.opened_at, other.id));
            undo.action = Some(Action::Unmerge(alias));
            ("merged".into(), Action::Merge(other.id))
        }
        Change::Comment(text) => ("comment".into(), Action::Comment(text)),
    })
}

/// Returns the update that restores the fields of `before` that `update` sets.
fn inverse(update: &Update, before: &IncidentRecord) -> Update {
    Update {
        status: update.status.and(Some(before.status)),
        reason: update.status.and(before.closing_reason),
        assignee: update.assignee.as_ref().map(|_| before.assignees.first().cloned()),
        contained: update.contained.map(|is_contained| !is_contained),
        findings: update.findings.clone(),
    }
}

async fn labels(
    source: &FindingSource,
    findings: &[FindingId],
) -> Result<Vec<(FindingId, Option<Classification>)>> {
    let all = source.labelled().await?;
    let all: BTreeMap<_, _> =
        all.iter().map(|record| (record.id, record.classification())).collect();
    Ok(findings.iter().map(|id| (*id, all.get(id).copied().flatten())).collect())
}

impl Undo {
    /// Restores the previous state. It is safe to repeat after a failure.
    pub async fn apply(&mut self, source: &FindingSource) -> Result<()> {
        while let Some(id) = self.exceptions.last() {
            source.remove_exception(&id.to_string()).await?;
            self.exceptions.pop();
        }
        if let Some(action) = self.action.clone() {
            source.act_on_incident(self.incident, action, &author(source)).await?;
        }

        // An update sets one value, so the findings are restored in one batch per former label.
        for label in [None, Some(Classification::TruePositive), Some(Classification::FalsePositive)]
        {
            let ids = self
                .labels
                .iter()
                .filter(|(_, before)| *before == label)
                .map(|(id, _)| *id)
                .collect();
            let update = TriageUpdate { classification: Some(label), ..TriageUpdate::default() };
            if let Some(FailedUpdate { error, .. }) = source.triage_all(ids, &update).await.pop() {
                return Err(error.into());
            }
        }
        Ok(())
    }
}
