//! Finds the most harmful step of a confirmed intrusion, from which its title and advice come.

use super::Escalations;
use super::connections::{full_severity, observations};
use super::subjects::Subjects;
use domain::activity::Weight;
use domain::{Finding, FindingClass, Severity};
use std::cmp::Reverse;

/// Ranks a tactic by what it costs the victim. Those that only serve others come last.
const fn harm(class: FindingClass) -> u8 {
    match class {
        FindingClass::Impact => 7,
        FindingClass::CredentialTheft => 6,
        FindingClass::Exfiltration | FindingClass::DnsTunnel => 5,
        FindingClass::LateralMovement => 4,
        FindingClass::PrivilegeEscalation | FindingClass::Collection => 3,
        FindingClass::Persistence | FindingClass::CommandAndControl => 2,
        FindingClass::InitialAccess | FindingClass::InsiderMisuse | FindingClass::Execution => 1,
        _ => 0,
    }
}

/// Returns the most harmful of the confirmed findings, unless another finding is more severe.
pub(super) fn worst_step<'a>(
    findings: &[&'a Finding],
    escalations: &Escalations,
    subjects: Subjects<'_>,
) -> Option<&'a Finding> {
    // High and Critical rules differ in how certain they are, and not in their harm.
    let level = |finding: &Finding| full_severity(finding, subjects).min(Severity::High);
    let rank = |finding: &&Finding| {
        let is_hostile = observations(finding, subjects).any(|own| own.weight == Weight::Hostile);
        let order = Reverse((finding.first_seen, finding.id));
        (level(finding), harm(finding.class), is_hostile, finding.severity, order)
    };

    let is_confirmed = |finding: &&Finding| escalations.connections.get(finding.id).is_some();
    let worst = findings.iter().copied().filter(is_confirmed).max_by_key(rank)?;
    let is_exceeded = findings.iter().any(|own| own.severity.min(Severity::High) > level(worst));
    (!is_exceeded).then_some(worst)
}
