//! The severity cascade: a victim that then attacks others was probably compromised.
//!
//! Each finding rises by at most one level. More findings never lower the result.
//!
//! The attack on the victim is the *cause*, and the victim's own attack is the *effect*, whose
//! severity is raised.

use super::escalation::RaisedFinding;
use super::subjects::Subjects;
use domain::entity::Entity;
use domain::{Finding, FindingClass as Class, FindingId, Severity};
use formatting::time;
use std::collections::BTreeMap;

/// The longest time between an attack on a victim and the victim's own attack, in seconds.
pub(crate) const MAX_DELAY_SECS: f64 = 86_400.0;

/// The rounds of escalation. A finding that the first round raises to medium severity can be a
/// cause in the second, where the cascade ends.
const MAX_HOPS: usize = 2;

/// Returns whether a finding's targets may have been taken over. Scans do not count, because every
/// host is scanned. Neither do hypotheses, which the window models make without a rule.
fn can_compromise(finding: &Finding) -> bool {
    let is_attack = matches!(
        finding.class,
        Class::BruteForce
            | Class::InitialAccess
            | Class::InsiderMisuse
            | Class::LateralMovement
            | Class::Signature
    );
    is_attack && !finding.is_hypothesis()
}

/// Returns whether an internal host or account attacks other hosts. Signatures do not count,
/// because they often match a victim's response.
fn attacks_others(finding: &Finding, subjects: &Subjects<'_>) -> bool {
    // The account of a brute-force finding is its victim, not the attacker.
    let is_guessed =
        finding.class == Class::BruteForce && matches!(finding.entity, Entity::User(_));
    let is_attack = matches!(
        finding.class,
        Class::Scan | Class::BruteForce | Class::InitialAccess | Class::LateralMovement
    );
    is_attack
        && !is_guessed
        && subjects.is_internal(finding.id, &finding.entity)
        && !subjects.targets(finding).is_empty()
}

/// Returns the escalated findings. `findings` are in time order.
pub(super) fn escalate<'a>(
    findings: &[&'a Finding],
    subjects: &Subjects<'_>,
    is_benign: &dyn Fn(FindingId) -> bool,
) -> Vec<RaisedFinding<'a>> {
    let effects: Vec<(&Finding, Entity)> = findings
        .iter()
        .filter(|finding| attacks_others(finding, subjects))
        .map(|&finding| (finding, subjects.of_finding(finding)))
        .collect();
    if effects.is_empty() {
        return Vec::new();
    }

    let mut escalated: BTreeMap<FindingId, RaisedFinding<'a>> = BTreeMap::new();
    for _ in 0..MAX_HOPS {
        // The attacks on each subject that attacked others, in time order.
        let mut causes: BTreeMap<&Entity, Vec<&Finding>> =
            effects.iter().map(|(_, victim)| (victim, Vec::new())).collect();
        for &cause in findings.iter().filter(|finding| can_compromise(finding)) {
            let severity =
                escalated.get(&cause.id).map_or(cause.severity, |raised| raised.severity);
            if severity < Severity::Medium || is_benign(cause.id) {
                continue;
            }

            let accounts = subjects.compromised_accounts(cause);
            for victim in subjects.targets(cause).into_iter().chain(accounts) {
                if let Some(attacks) = causes.get_mut(&victim) {
                    attacks.push(cause);
                }
            }
        }

        for (effect, victim) in &effects {
            if effect.severity < Severity::Critical
                && let Some(cause) = latest_cause(&causes[victim], effect)
            {
                escalated.entry(effect.id).or_insert_with(|| RaisedFinding {
                    finding: effect,
                    severity: effect.severity.raised(),
                    reason: reason(victim, cause, effect),
                });
            }
        }
    }
    escalated.into_values().collect()
}

/// Returns the last attack that began before `effect`, and ended at most a day before it.
fn latest_cause<'a>(causes: &[&'a Finding], effect: &Finding) -> Option<&'a Finding> {
    let earlier = &causes[..causes.partition_point(|cause| cause.first_seen < effect.first_seen)];
    // The causes are sorted by their start and last at most an hour, so the search can stop at
    // those that began over a day and an hour ago.
    let is_near =
        |cause: &&Finding| effect.first_seen.since(cause.first_seen) <= MAX_DELAY_SECS + 3_600.0;
    let mut near = earlier.iter().copied().rev().take_while(is_near);
    near.find(|cause| effect.first_seen.since(cause.last_seen) <= MAX_DELAY_SECS)
}

fn reason(victim: &Entity, cause: &Finding, effect: &Finding) -> String {
    format!(
        "Raised from {} because {victim} attacked others after it was the target of {} \
         involving {} at {} (finding {:.12}).",
        effect.severity.name(),
        cause.display_name(),
        cause.entity,
        time(cause.first_seen),
        cause.id.to_string(),
    )
}
