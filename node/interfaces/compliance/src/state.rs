//! Evidence from the cluster's current state: retention, encryption, access and incidents.

use crate::Period;
use crate::sections::{Table, Topic};
use coordination::control_log::AccessControl;
use coordination::control_log::access::TokenKind;
use coordination::roles::Role;
use domain::{Severity, Timestamp};
use encryption::VaultStatus;
use formatting::{duration, time};
use incidents::targets::{Milestone, ResponseTargets};
use incidents::{IncidentList, IncidentRecord};
use privacy::PrivacyStatus;
use std::collections::BTreeMap;

pub(crate) fn retention(nodes: &[(String, PrivacyStatus)]) -> Table {
    let mut rules: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for (name, status) in nodes {
        for rule in &status.retention {
            rules.entry(rule).or_default().push(name);
        }
    }

    let holds = nodes.iter().map(|(_, status)| status.holds).max().unwrap_or(0);
    let suspended = if holds > 0 { " A legal hold currently suspends all periods." } else { "" };
    Table {
        topic: Topic::Retention,
        note: format!("The configured periods at the time of collection.{suspended}"),
        columns: &["Data", "Kept", "Nodes"],
        rows: rules
            .iter()
            .map(|(rule, nodes)| vec![rule.data.clone(), rule.kept.clone(), nodes.join(", ")])
            .collect(),
    }
}

pub(crate) fn encryption(nodes: &[(String, VaultStatus)]) -> Table {
    let row = |(name, vault): &(String, VaultStatus)| {
        let progress = if vault.complete { "complete" } else { "migrating" };
        // The generation is the time of the last key rotation in Unix seconds, or 0 before any.
        let rotated =
            (vault.generation > 0).then(|| Timestamp::default().plus_secs(vault.generation as f64));
        let state = vault.error.clone().unwrap_or(progress.into());
        vec![
            name.clone(),
            vault.scope.name().into(),
            state,
            vault.keys.join(", "),
            rotated.map_or("never".into(), time),
        ]
    };

    Table {
        topic: Topic::Encryption,
        note: "The data that each node encrypts with AES-256-GCM at the time of collection.".into(),
        columns: &["Node", "Encrypted", "State", "Master keys", "Last rotation"],
        rows: nodes.iter().map(row).collect(),
    }
}

pub(crate) fn access(
    access: &AccessControl,
    nodes: &[(String, PrivacyStatus)],
    now: Timestamp,
) -> Table {
    let role = |role: Role| {
        let is_pseudonymous =
            nodes.iter().any(|(_, status)| status.pseudonymous_roles.contains(&role));
        if is_pseudonymous { format!("{role} (pseudonyms)") } else { role.to_string() }
    };

    let users = access.users().iter().map(|(name, user)| {
        let state = if user.locked { "locked" } else { "active" };
        vec![name.to_string(), "user".into(), role(user.role), time(user.since), state.into()]
    });
    let valid_keys =
        access.tokens().values().filter(|token| token.kind == TokenKind::Key && now < token.until);
    let keys = valid_keys.map(|key| {
        let suspended = if access.is_suspended(key) { "suspended, " } else { "" };
        let state = format!("{suspended}expires {}", time(key.until));
        vec![key.name.to_string(), "API key".into(), role(key.role), time(key.since), state]
    });

    Table {
        topic: Topic::Access,
        note:
            "Users and API keys at the time of collection. Operator certificates, and tokens of an \
               identity provider, are issued outside the cluster and are not listed."
                .into(),
        columns: &["Name", "Kind", "Role", "Since", "State"],
        rows: users.chain(keys).collect(),
    }
}

pub(crate) fn response_times(
    all: &IncidentList,
    targets: &ResponseTargets,
    period: Period,
    now: Timestamp,
) -> [Table; 2] {
    let opened: Vec<&IncidentRecord> =
        all.incidents.iter().filter(|incident| period.contains(incident.opened_at)).collect();
    [milestone_table(&opened, targets, now), severe_incident_table(&opened)]
}

const INCIDENTS_NOTE: &str = "Incidents opened in the period, as far as they are still retained. \
    Times count from the opening.";

fn duration_cell(secs: Option<f64>) -> String {
    secs.map_or("-".into(), duration)
}

fn milestone_table(opened: &[&IncidentRecord], targets: &ResponseTargets, now: Timestamp) -> Table {
    let mut rows = Vec::new();
    for severity in ResponseTargets::SEVERITIES {
        let own =
            || opened.iter().copied().filter(|incident| incident.summary.severity == severity);
        let count = own().count();
        if count == 0 {
            continue;
        }

        for step in Milestone::ALL {
            let times = targets.measure(own(), step, now);
            rows.push(vec![
                severity.name().into(),
                step.name().into(),
                format!("{} of {count}", times.reached),
                duration_cell(times.median),
                duration_cell(times.p90),
                duration_cell(targets.seconds(severity, step)),
                times.missed.to_string(),
            ]);
        }
    }

    Table {
        topic: Topic::ResponseTimes,
        note: INCIDENTS_NOTE.into(),
        columns: &["Severity", "Step", "Reached", "Median", "90th percentile", "Target", "Missed"],
        rows,
    }
}

fn incident_row(incident: &IncidentRecord) -> Vec<String> {
    let mut row = vec![
        incident.id.to_string(),
        incident.summary.severity.name().into(),
        time(incident.opened_at),
    ];
    for step in Milestone::ALL {
        let taken = step.reached_at(incident).map(|at| at.since(incident.opened_at).max(0.0));
        row.push(duration_cell(taken));
    }
    row.push(incident.closing_reason.map_or("-", |reason| reason.name()).into());
    row
}

fn severe_incident_table(opened: &[&IncidentRecord]) -> Table {
    let severe =
        opened.iter().copied().filter(|incident| incident.summary.severity >= Severity::High);
    Table {
        topic: Topic::Incidents,
        note: INCIDENTS_NOTE.into(),
        columns: &[
            "Incident",
            "Severity",
            "Opened",
            "Acknowledged",
            "Contained",
            "Closed",
            "Outcome",
        ],
        rows: severe.map(incident_row).collect(),
    }
}
