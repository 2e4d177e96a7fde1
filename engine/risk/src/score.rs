//! The arithmetic of a risk score.

use detection::incidents::Escalations;
use domain::entity::{Entity, hash_bytes};
use domain::entropy::mix64;
use domain::terms::TermKind;
use domain::{Filing, Filings, Finding, FindingClass, Severity};
use std::collections::BTreeMap;

pub const MAX_SCORE: f64 = 100.0;

pub const HALF_LIFE_SECS: f64 = 86_400.0;

/// Returns a finding's severity after escalation.
pub fn severity(finding: &Finding, escalations: &Escalations) -> Severity {
    escalations.get(finding.id).map_or(finding.severity, |it| it.severity)
}

/// Returns the points of a new finding for its own entity.
pub fn points(finding: &Finding, severity: Severity) -> f64 {
    // Anyone can guess at an account. That must not lock its owner out of a gateway.
    let is_guessed =
        finding.class == FindingClass::BruteForce && matches!(finding.entity, Entity::User(_));
    match severity {
        Severity::Critical => 100.0,
        Severity::High if !is_guessed => 70.0,
        Severity::Medium if !is_guessed => 30.0,
        Severity::Informational => 2.0,
        _ => 10.0,
    }
}

/// Returns the factor for the most critical asset in a finding's events.
pub fn criticality(filing: Option<&Filing>) -> f64 {
    let factor = |level: &str| match &*level.to_ascii_lowercase() {
        "critical" => 2.0,
        "high" => 1.5,
        "low" => 0.5,
        _ => 1.0,
    };
    let levels = filing.into_iter().flat_map(|it| it.terms.of(TermKind::Criticality));
    levels.map(factor).reduce(f64::max).unwrap_or(1.0)
}

/// Returns a hash of a finding's class and rules. Repetitions of a kind are not new evidence.
pub fn kind(finding: &Finding) -> u64 {
    let rules = finding.rules.counts.keys().map(|rule| hash_bytes(rule.as_bytes()));
    rules.fold(finding.class as u64, |all, rule| mix64(all) ^ rule)
}

/// Takes (kind, points, item) and returns the strongest item of each kind, strongest first. The
/// n-th has 1/n of its points, so that many weak kinds cannot outweigh a strong one.
pub fn weigh<T>(all: impl Iterator<Item = (u64, f64, T)>) -> Vec<(f64, T)> {
    let mut kinds = BTreeMap::<u64, (f64, T)>::new();
    for (kind, points, item) in all {
        if kinds.get(&kind).is_none_or(|known| known.0 < points) {
            kinds.insert(kind, (points, item));
        }
    }
    let mut parts: Vec<_> = kinds.into_values().collect();
    parts.sort_by(|a, b| b.0.total_cmp(&a.0));
    (1u32..).zip(parts).map(|(rank, (points, item))| (points / f64::from(rank), item)).collect()
}

/// Returns the score of some findings without decay or upper limit, by which incidents are ranked.
pub fn peak_score<'a>(
    findings: impl Iterator<Item = &'a Finding>,
    filings: &Filings,
    escalations: &Escalations,
) -> f64 {
    let part = |it: &Finding| {
        (kind(it), points(it, severity(it, escalations)) * criticality(filings.get(&it.id)), ())
    };
    weigh(findings.map(part)).iter().map(|(points, ())| points).sum()
}
