//! Finds slow intrusions: weak signals of several tactics on one host or account within a week.
//!
//! A subject's evidence consists of findings of low severity and of *signals*: model scores just
//! below the alert threshold. On a host whose logs show causes, only the findings of one activity
//! add up.

use super::connections::observations;
use super::escalation::RaisedFinding;
use super::subjects::Subjects;
use domain::activity::ActivityId;
use domain::entity::Entity;
use domain::technique::class_tactic;
use domain::{Filings, Finding, FindingId, Severity, Timestamp};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The ATT&CK tactics that make an intrusion. Administration alone often shows three.
const MIN_TACTICS: usize = 4;

/// The number of those tactics that must come from findings and not only from signals, because one
/// unusual activity can give signals of several classes.
const MIN_FINDING_TACTICS: usize = 2;

pub(super) const WINDOW_SECS: f64 = 7.0 * 86_400.0;

/// The time after the first finding before which routines and administrators cannot be recognized.
const WARM_UP_SECS: f64 = 2.0 * 86_400.0;

/// A rule is routine for a subject once it has matched on this many earlier days.
const ROUTINE_DAYS: usize = 2;

/// A rule is routine for everyone once it has matched this many other subjects.
const ROUTINE_SUBJECTS: usize = 10;

/// A subject that repeats rules of this many tactics on different days belongs to an administrator,
/// for whom a further tactic is not unusual.
const ADMIN_TACTICS: usize = 2;

/// A Low finding, or a model score below the threshold.
struct Evidence<'a> {
    time: Timestamp,
    tactic: &'static str,
    finding: Option<&'a Finding>,
    /// The activity of a finding about a host.
    activity: Option<ActivityId>,
}

impl Evidence<'_> {
    /// Returns whether both have the same tactic, and are both findings or both scores.
    fn is_same_kind(&self, other: &Self) -> bool {
        self.tactic == other.tactic && self.finding.is_some() == other.finding.is_some()
    }

    /// Returns whether the logs show that both have different causes.
    fn is_unrelated_to(&self, other: &Self) -> bool {
        self.activity.zip(other.activity).is_some_and(|(own, other)| own != other)
    }
}

/// Returns the findings that complete or continue an intrusion. `findings` are in time order.
pub(super) fn escalate<'a>(
    findings: &[&'a Finding],
    subjects: &Subjects<'_>,
    filings: &Filings,
    is_benign: &dyn Fn(FindingId) -> bool,
) -> Vec<RaisedFinding<'a>> {
    // The background is no evidence of routine, and leaves memory after a while.
    let first = findings.iter().find(|finding| !super::is_attempt(finding));
    let Some(start) = first.map(|finding| finding.first_seen) else { return Vec::new() };
    let mut by_subject = unusual_findings(findings, subjects, is_benign);

    // A signal counts only if its subject has an unusual finding, and if it did not itself become a
    // finding, which would have the same ID.
    let mut signals: BTreeMap<FindingId, _> =
        filings.iter().filter_map(|(id, filing)| Some((*id, filing.signal.as_ref()?))).collect();
    for finding in findings {
        signals.remove(&finding.id);
    }
    for (id, signal) in signals {
        if !is_benign(id)
            && let Some(history) = by_subject.get_mut(&subjects.of_signal(id, signal))
            && let Some(tactic) = class_tactic(signal.class)
        {
            history.push(Evidence { time: signal.time, tactic, finding: None, activity: None });
        }
    }

    let mut escalated = BTreeMap::new();
    for (subject, mut history) in by_subject {
        history.sort_by_key(|evidence| evidence.time);
        let mut window: VecDeque<&Evidence<'_>> = VecDeque::new();
        for evidence in &history {
            // Only the latest evidence of each tactic and kind matters, which bounds the window.
            window.retain(|earlier| {
                evidence.time.since(earlier.time) <= WINDOW_SECS && !earlier.is_same_kind(evidence)
            });
            window.push_back(evidence);

            if evidence.time.since(start) >= WARM_UP_SECS
                && let Some(raised) = raise_latest(&subject, &related_to_latest(&window))
            {
                escalated.insert(raised.finding.id, raised);
            }
        }
    }
    escalated.into_values().collect()
}

/// Returns the evidence that may have the same cause as the latest activity in `window`.
fn related_to_latest<'w, 'a>(window: &VecDeque<&'w Evidence<'a>>) -> Vec<&'w Evidence<'a>> {
    let latest = window.iter().rfind(|evidence| evidence.activity.is_some());
    let is_related = |own: &&Evidence<'_>| !latest.is_some_and(|last| last.is_unrelated_to(own));
    window.iter().copied().filter(is_related).collect()
}

/// Raises the latest finding in a week of evidence, if that shows enough tactics.
fn raise_latest<'a>(subject: &Entity, window: &[&Evidence<'a>]) -> Option<RaisedFinding<'a>> {
    let mut seen = BTreeSet::new();
    let tactics: Vec<&str> = window
        .iter()
        .map(|evidence| evidence.tactic)
        .filter(|tactic| seen.insert(*tactic))
        .collect();
    let findings: Vec<&Finding> = window.iter().filter_map(|evidence| evidence.finding).collect();
    if tactics.len() < MIN_TACTICS || findings.len() < MIN_FINDING_TACTICS {
        return None;
    }

    let reason = format!(
        "Raised from Low because {subject} showed weak signals of {} tactics within a week: {}.",
        tactics.len(),
        tactics.join(", ")
    );
    Some(RaisedFinding { finding: findings.last()?, severity: Severity::Medium, reason })
}

/// Returns the Low findings of internal subjects that have a rule that was not yet routine.
fn unusual_findings<'a>(
    findings: &[&'a Finding],
    subjects: &Subjects<'_>,
    is_benign: &dyn Fn(FindingId) -> bool,
) -> BTreeMap<Entity, Vec<Evidence<'a>>> {
    // The days on which each rule matched each subject, and the tactics that each subject repeats.
    let mut days = BTreeMap::<&str, BTreeMap<Entity, BTreeSet<i64>>>::new();
    let mut recurring = BTreeMap::<Entity, BTreeSet<&str>>::new();
    let mut by_subject = BTreeMap::<Entity, Vec<Evidence<'a>>>::new();

    for &finding in findings.iter().filter(|finding| finding.severity == Severity::Low) {
        let Some(tactic) = class_tactic(finding.class) else { continue };
        if !subjects.is_internal(finding.id, &finding.entity) {
            continue;
        }
        let subject = subjects.of_finding(finding);
        let time = finding.first_seen;
        let day = time.hour().div_euclid(24);

        // The class stands in for the rule of a finding that only the models raised.
        let rules = finding.rules.counts.keys().map(|rule| rule.as_str());
        let class = finding.rules.counts.is_empty().then(|| finding.class.name());
        let mut is_unusual = false;
        for rule in rules.chain(class) {
            let matched_subjects = days.entry(rule).or_default();
            let own_days = matched_subjects.entry(subject.clone()).or_default();
            if own_days.insert(day) && own_days.len() > 1 {
                recurring.entry(subject.clone()).or_default().insert(tactic);
            }
            is_unusual |=
                own_days.len() <= ROUTINE_DAYS && matched_subjects.len() <= ROUTINE_SUBJECTS;
        }

        let is_administrator =
            recurring.get(&subject).is_some_and(|tactics| tactics.len() >= ADMIN_TACTICS);
        if is_unusual && !is_administrator && !is_benign(finding.id) {
            let activity = observations(finding, *subjects).find_map(|own| own.activity);
            let activity = activity.filter(|_| matches!(subject, Entity::Host(_)));
            let evidence = Evidence { time, tactic, finding: Some(finding), activity };
            by_subject.entry(subject).or_default().push(evidence);
        }
    }
    by_subject
}
