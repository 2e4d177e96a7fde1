//! The severity cascade: a victim that then attacks others was probably compromised.
//!
//! Each finding rises by at most one level. More findings never lower the result.

use super::subjects::Subjects;
use crate::ensemble::raise;
use domain::entity::Entity;
use domain::{Finding, FindingClass as Class, FindingId, Severity};
use std::collections::BTreeMap;
use text::time;

/// The longest time between an attack on a victim and the victim's own attack, in seconds.
const MAX_DELAY_SECS: f64 = 86_400.0;

/// An escalated finding can become a cause in turn, but its effect cannot.
const MAX_HOPS: usize = 2;

/// Returns whether a finding's targets may have been taken over. Every host is scanned, and the
/// hypotheses of the models are too uncertain.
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

/// Signatures do not count, because they often match a victim's response.
fn attacks_others(finding: &Finding, subjects: &Subjects<'_>) -> bool {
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

/// Returns the escalated findings with their severities and reasons. `findings` are in time order.
pub(super) fn escalate<'a>(
    findings: &[&'a Finding],
    subjects: &Subjects<'_>,
    is_benign: &dyn Fn(FindingId) -> bool,
) -> Vec<(&'a Finding, Severity, String)> {
    let effects = findings.iter().filter(|it| attacks_others(it, subjects));
    let effects: Vec<(&Finding, Entity)> =
        effects.map(|it| (*it, subjects.of_finding(it))).collect();
    let mut escalated = BTreeMap::new();
    for _ in 0..MAX_HOPS {
        let mut causes: BTreeMap<&Entity, Vec<&Finding>> =
            effects.iter().map(|(_, victim)| (victim, Vec::new())).collect();
        for &cause in findings.iter().filter(|it| !effects.is_empty() && can_compromise(it)) {
            let severity = escalated.get(&cause.id).map_or(cause.severity, |(_, it, _)| *it);
            if severity >= Severity::Medium && !is_benign(cause.id) {
                let accounts = Subjects::compromised_accounts(cause);
                for victim in subjects.targets(cause).into_iter().chain(accounts) {
                    causes.get_mut(&victim).into_iter().for_each(|all| all.push(cause));
                }
            }
        }
        for &(effect, ref victim) in effects.iter().filter(|it| it.0.severity < Severity::Critical)
        {
            if let Some(cause) = latest_cause(&causes[victim], effect) {
                let entry = || (effect, raise(effect.severity), reason(victim, cause, effect));
                escalated.entry(effect.id).or_insert_with(entry);
            }
        }
    }
    escalated.into_values().collect()
}

fn latest_cause<'a>(causes: &[&'a Finding], effect: &Finding) -> Option<&'a Finding> {
    let earlier = &causes[..causes.partition_point(|it| it.first_seen < effect.first_seen)];
    // A finding lasts at most an hour.
    let is_near =
        |it: &&Finding| effect.first_seen.since(it.first_seen) <= MAX_DELAY_SECS + 3_600.0;
    let mut near = earlier.iter().copied().rev().take_while(is_near);
    near.find(|it| effect.first_seen.since(it.last_seen) <= MAX_DELAY_SECS)
}

fn reason(victim: &Entity, cause: &Finding, effect: &Finding) -> String {
    format!(
        "Raised from {} because {victim} attacked others after it was the target of {} by {} at {} \
         (finding {:.12}).",
        effect.severity.name(),
        cause.name(),
        cause.entity,
        time(cause.first_seen),
        cause.id.to_string(),
    )
}
