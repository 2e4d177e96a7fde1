//! Recognizes the internet's background: the failed guessing and scanning that every exposed host
//! receives, and that needs no analyst.
//!
//! In doubt, a finding is not background.

use super::ClassFamily;
use super::intrusions::SOURCE_SECS;
use domain::entity::Entity;
use domain::limits::REPLICATED_INDICATORS;
use domain::targets::{replicated_targets, target_account};
use domain::{Filings, Finding, FindingClass, FindingId, Severity, Text, Timestamp};
use rules::{Chains, pack};
use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr;
use std::sync::Arc;

/// The severity of a background incident.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum BackgroundSeverity {
    /// At most Low, and last in the queue.
    #[default]
    Low,
    /// That of its findings, as for any other incident.
    Findings,
}

/// A name that denotes no [`BackgroundSeverity`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid background severity {name:?}; use `low` or `findings`")]
pub struct UnknownBackgroundSeverity {
    name: String,
}

impl FromStr for BackgroundSeverity {
    type Err = UnknownBackgroundSeverity;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "low" => Ok(Self::Low),
            "findings" => Ok(Self::Findings),
            _ => Err(UnknownBackgroundSeverity { name: text.to_owned() }),
        }
    }
}

/// Returns the number of the week, from Monday in UTC, whose background incident covers `time`.
pub(super) fn week(time: Timestamp) -> i64 {
    // The epoch is a Thursday.
    (time.hour() + 3 * 24).div_euclid(7 * 24)
}

const fn is_probing(class: FindingClass) -> bool {
    matches!(class, FindingClass::Scan | FindingClass::BruteForce)
}

/// Returns whether a rule reports no more than an attempt. That is unknown for an added rule.
fn is_attempt_rule(title: &str) -> bool {
    pack::summary(title).is_some_and(|rule| {
        let is_harmless = rule.level < Severity::Medium || rule.class.is_some_and(is_probing);
        is_harmless && !rule.involves_valid_account
    })
}

/// Returns whether a finding, taken by itself, is failed guessing or scanning from outside.
pub fn is_attempt(finding: &Finding) -> bool {
    is_attempt_despite(finding, &BTreeSet::new())
}

/// Like [`is_attempt`], but disregards the added rules with these titles, which are below Medium.
pub(crate) fn is_attempt_despite(finding: &Finding, minor_rules: &BTreeSet<Text>) -> bool {
    let is_from_outside = || {
        super::is_external_source(finding, &Filings::new())
            || finding.entity.crowd_target().is_some()
    };
    if !is_probing(finding.class) || !is_from_outside() {
        return false;
    }

    let rules = &finding.rules.counts;
    // A cluster replicates only a sample of a long list, so a full one may omit a serious rule.
    let are_rules_known = rules.len() < REPLICATED_INDICATORS;
    // An account is recorded as a target only if a guess succeeded.
    let has_logon = replicated_targets(finding).any(|target| target_account(target).is_some());

    let is_harmless = |title: &Text| is_attempt_rule(title) || minor_rules.contains(title);
    are_rules_known && rules.keys().all(is_harmless) && !has_logon
}

/// Returns whether a finding shows that its source is more than a passing scanner: it knows real
/// accounts, or it may be an infected host of a site with public addresses.
fn singles_out_source(finding: &Finding) -> bool {
    let involves_account = finding
        .rules
        .counts
        .keys()
        .any(|title| pack::summary(title).is_some_and(|rule| rule.involves_valid_account));
    let is_infected = ClassFamily::from_class(finding.class) == ClassFamily::Compromise
        && finding.severity >= Severity::Medium;

    involves_account || is_infected
}

/// The times of some findings, by entity.
struct Sightings<'a>(BTreeSet<(&'a Entity, Timestamp)>);

impl<'a> Sightings<'a> {
    fn new(findings: &[&'a Finding], is_wanted: impl Fn(&Finding) -> bool) -> Self {
        let wanted = findings.iter().filter(|finding| is_wanted(finding));
        Self(wanted.map(|finding| (&finding.entity, finding.first_seen)).collect())
    }

    /// Returns whether the finding's entity was sighted within a day of the finding's start.
    fn has_any_near(&self, finding: &'a Finding) -> bool {
        let at = |offset| (&finding.entity, finding.first_seen.plus_secs(offset));
        self.0.range(at(-SOURCE_SECS)..=at(SOURCE_SECS)).next().is_some()
    }
}

/// The background among some findings.
///
/// It stores only the cases in which other findings change the answer. A finding that has just
/// arrived is thus judged by itself: a scan notifies nobody, and a break-in does so at once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Background {
    /// Whether a finding is background, for those where `is_attempt` gives the wrong answer.
    overrides: BTreeMap<FindingId, bool>,
    minor_rules: Arc<BTreeSet<Text>>,
}

impl Background {
    /// `is_involved` selects the findings that are part of an intrusion or an attack chain.
    pub(super) fn new(
        findings: &[&Finding],
        filings: &Filings,
        added: &Chains,
        is_involved: impl Fn(FindingId) -> bool,
    ) -> Self {
        let is_attempt = |finding: &Finding| is_attempt_despite(finding, &added.minor_rules);
        let is_external = |finding: &Finding| super::is_external_source(finding, filings);
        let attempts = Sightings::new(findings, is_attempt);
        let singled_out =
            Sightings::new(findings, |finding| is_external(finding) && singles_out_source(finding));

        let mut overrides = BTreeMap::new();
        for finding in findings.iter().filter(|finding| attempts.has_any_near(finding)) {
            let by_itself = is_attempt(finding);
            // The models also find a scanner's other connections unusual.
            let in_context = (by_itself || finding.class == FindingClass::Anomaly)
                && (is_external(finding) || finding.entity.is_crowd())
                && !is_involved(finding.id)
                && !singled_out.has_any_near(finding);
            if in_context != by_itself {
                overrides.insert(finding.id, in_context);
            }
        }
        Self { overrides, minor_rules: Arc::clone(&added.minor_rules) }
    }

    pub(super) fn contains(&self, finding: &Finding) -> bool {
        let by_itself = || is_attempt_despite(finding, &self.minor_rules);
        self.overrides.get(&finding.id).copied().unwrap_or_else(by_itself)
    }

    pub(super) fn override_of(&self, finding: FindingId) -> Option<bool> {
        self.overrides.get(&finding).copied()
    }

    /// Excludes a finding from the background, because an analyst has chosen its severity.
    pub(super) fn remove(&mut self, finding: FindingId) {
        self.overrides.insert(finding, false);
    }
}
