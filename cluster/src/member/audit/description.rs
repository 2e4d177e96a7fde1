//! Describes operators' requests for the audit log.

use crate::control::ControlRequest;
use coordination::findings::{TriageStatus, TriageUpdate};
use domain::Classification;
use formatting::severity_key;

/// Returns the request's name and an imperative phrase, such as `Promote make node eu-2 a voter`.
/// The name is the entry's `what`, on which scripts filter, so it must not change.
pub fn describe(request: &ControlRequest) -> String {
    let (name, phrase) = match request {
        ControlRequest::Propose(request) => (request.command.name(), request.command.audit_text()),
        ControlRequest::Promote(node) => ("Promote", format!("make node {node} a voter")),
        ControlRequest::Demote(node) => ("Demote", format!("make node {node} a learner")),
        ControlRequest::Remove(node) => ("Remove", format!("remove node {node}")),
        ControlRequest::Snapshot => ("Snapshot", "take a snapshot of the control log".into()),
        ControlRequest::Triage { id, update } => {
            ("Handle", format!("triage finding {id}: {}", describe_triage(update)))
        }
        // The others need no write permission, so they are not audited here.
        other => ("Request", format!("send {other:?}")),
    };
    format!("{name} {phrase}")
}

fn describe_triage(update: &TriageUpdate) -> String {
    let status = update.status.map(|status| match status {
        TriageStatus::Open => "reopen".into(),
        TriageStatus::InProgress => "mark as in progress".into(),
        TriageStatus::Closed => "close".into(),
    });
    let label = update.classification.map(|label| match label {
        Some(Classification::TruePositive) => "label as true positive".into(),
        Some(Classification::FalsePositive) => "label as false positive".into(),
        None => "remove the label".into(),
    });

    let assignee = update
        .assignee
        .as_ref()
        .map(|name| format!("assign to {}", name.as_deref().unwrap_or("nobody")));
    let severity = update.severity.map(|severity| {
        format!("set the severity to {}", severity.map_or("automatic", severity_key))
    });

    let changes: Vec<String> = [status, label, assignee, severity].into_iter().flatten().collect();
    changes.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_described_after_their_name() {
        assert_eq!(describe(&ControlRequest::Remove("eu-2".into())), "Remove remove node eu-2");
        let update = TriageUpdate {
            status: Some(TriageStatus::Closed),
            assignee: Some(None),
            ..TriageUpdate::default()
        };
        assert_eq!(describe_triage(&update), "close, assign to nobody");
    }

    #[test]
    fn audited_requests_keep_their_released_names() {
        let id = domain::FindingId(1);
        let requests = [
            (ControlRequest::Promote("eu-2".into()), "Promote"),
            (ControlRequest::Demote("eu-2".into()), "Demote"),
            (ControlRequest::Remove("eu-2".into()), "Remove"),
            (ControlRequest::Snapshot, "Snapshot"),
            (ControlRequest::Triage { id, update: Box::default() }, "Handle"),
        ];
        for (request, name) in requests {
            assert_eq!(describe(&request).split(' ').next(), Some(name));
        }
    }
}
