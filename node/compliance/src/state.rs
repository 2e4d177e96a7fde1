//! Evidence from the cluster's current state: retention, encryption, access and incidents.

use crate::Period;
use crate::sections::{Table, Topic};
use coordination::control_log::AccessControl;
use coordination::control_log::access::TokenKind;
use coordination::roles::Role;
use domain::{Severity, Timestamp};
use encryption::VaultStatus;
use incidents::targets::{Milestone, ResponseTargets};
use incidents::{IncidentList, IncidentRecord};
use privacy::PrivacyStatus;
use std::collections::BTreeMap;
use text::{duration, time};

pub(crate) fn retention(nodes: &[(String, PrivacyStatus)]) -> Table {
    let mut rules: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for (name, status) in nodes {
        status.retention.iter().for_each(|rule| rules.entry(rule).or_default().push(name));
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
    let row = |(name, it): &(String, VaultStatus)| {
        let progress = if it.complete { "complete" } else { "migrating" };
        let rotated = Some(it.generation)
            .filter(|it| *it > 0)
            .map(|it| Timestamp::default().plus_secs(it as f64));
        let state = it.error.clone().unwrap_or(progress.into());
        vec![
            name.clone(),
            it.scope.name().into(),
            state,
            it.keys.join(", "),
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
    let role = |role: Role| match nodes.iter().any(|(_, it)| it.pseudonymous_roles.contains(&role))
    {
        true => format!("{role} (pseudonyms)"),
        false => role.to_string(),
    };
    let users = access.users().iter().map(|(name, it)| {
        let state = if it.locked { "locked" } else { "active" };
        vec![name.to_string(), "user".into(), role(it.role), time(it.since), state.into()]
    });
    let keys =
        access.tokens().values().filter(|it| it.kind == TokenKind::Key && now < it.until).map(
            |it| {
                let state = format!("expires {}", time(it.until));
                vec![it.name.to_string(), "API key".into(), role(it.role), time(it.since), state]
            },
        );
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
        all.incidents.iter().filter(|it| period.contains(it.opened_at)).collect();
    let optional = |secs: Option<f64>| secs.map_or("-".into(), duration);
    let mut rows = Vec::new();
    for severity in ResponseTargets::SEVERITIES {
        let own = || opened.iter().copied().filter(|it| it.summary.severity == severity);
        for step in Milestone::ALL.into_iter().filter(|_| own().count() > 0) {
            let times = targets.measure(own(), step, now);
            let reached = format!("{} of {}", times.reached, own().count());
            let [target, median, p90] =
                [targets.seconds(severity, step), times.median, times.p90].map(optional);
            rows.push(vec![
                severity.name().into(),
                step.name().into(),
                reached,
                median,
                p90,
                target,
                times.missed.to_string(),
            ]);
        }
    }
    let incident = |it: &&IncidentRecord| {
        let taken = |step: Milestone| {
            optional(step.reached_at(it).map(|at| at.since(it.opened_at).max(0.0)))
        };
        let outcome = it.closing_reason.map_or("-", |reason| reason.name());
        let head = [it.id.to_string(), it.summary.severity.name().into(), time(it.opened_at)];
        head.into_iter().chain(Milestone::ALL.map(taken)).chain([outcome.into()]).collect()
    };
    let note = "Incidents opened in the period, as far as they are still retained. Times count \
                from the opening.";
    [
        Table {
            topic: Topic::ResponseTimes,
            note: note.into(),
            columns: &[
                "Severity",
                "Step",
                "Reached",
                "Median",
                "90th percentile",
                "Target",
                "Missed",
            ],
            rows,
        },
        Table {
            topic: Topic::Incidents,
            note: note.into(),
            columns: &[
                "Incident",
                "Severity",
                "Opened",
                "Acknowledged",
                "Contained",
                "Closed",
                "Outcome",
            ],
            rows: opened
                .iter()
                .filter(|it| it.summary.severity >= Severity::High)
                .map(incident)
                .collect(),
        },
    ]
}
