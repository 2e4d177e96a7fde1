//! The arithmetic of a risk score.

use crate::grouping::Escalations;
use domain::entity::{Entity, hash_bytes};
use domain::entropy::mix64;
use domain::terms::TermKind;
use domain::{Filing, Filings, Finding, FindingClass, Severity};
use std::collections::BTreeMap;

pub const MAX_SCORE: f64 = 100.0;

pub const HALF_LIFE_SECS: f64 = 86_400.0;

/// Returns the points of a new finding for its own entity.
pub fn points(finding: &Finding, severity: Severity) -> f64 {
    // Guessing at an account counts as Low. Gateways deny access by risk, so anyone could otherwise
    // lock out the account's owner.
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
    let levels = filing.into_iter().flat_map(|filing| filing.terms.of(TermKind::Criticality));
    levels.map(factor).reduce(f64::max).unwrap_or(1.0)
}

/// Returns a hash of a finding's class and rules. Repetitions of a kind are not new evidence.
pub fn kind(finding: &Finding) -> u64 {
    let rules = finding.rules.counts.keys().map(|rule| hash_bytes(rule.as_bytes()));
    rules.fold(finding.class as u64, |hash, rule| mix64(hash) ^ rule)
}

/// The points that an `item` of some [`kind`] adds to a score.
pub struct Evidence<T> {
    pub kind: u64,
    pub points: f64,
    pub item: T,
}

/// Returns the strongest evidence of each kind, strongest first. The n-th has 1/n of its points, so
/// that many weak kinds cannot outweigh a strong one.
pub fn weigh<T>(candidates: impl Iterator<Item = Evidence<T>>) -> Vec<Evidence<T>> {
    let mut strongest = BTreeMap::<u64, Evidence<T>>::new();
    for evidence in candidates {
        if strongest.get(&evidence.kind).is_none_or(|known| known.points < evidence.points) {
            strongest.insert(evidence.kind, evidence);
        }
    }

    let mut ranked: Vec<_> = strongest.into_values().collect();
    ranked.sort_by(|a, b| b.points.total_cmp(&a.points));
    for (rank, evidence) in (1u32..).zip(&mut ranked) {
        evidence.points /= f64::from(rank);
    }
    ranked
}

/// Returns the score of some findings without decay or upper limit, by which incidents are ranked.
pub fn peak_score<'a>(
    findings: impl Iterator<Item = &'a Finding>,
    filings: &Filings,
    escalations: &Escalations,
) -> f64 {
    let evidence = findings.map(|finding| {
        let base_points = points(finding, escalations.severity(finding));
        let factor = criticality(filings.get(&finding.id));
        Evidence { kind: kind(finding), points: base_points * factor, item: () }
    });
    weigh(evidence).iter().map(|evidence| evidence.points).sum()
}
