//! Finds slow intrusions: weak signals of several tactics on one host or account within a week.

use super::subjects::Subjects;
use domain::entity::Entity;
use domain::technique::class_tactic;
use domain::{Filings, Finding, FindingId, Severity, Timestamp};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Administration alone often shows three tactics.
const MIN_TACTICS: usize = 4;

/// The tactics that need a finding. One unusual activity can give model scores of several classes.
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
}

/// Returns the findings that complete or continue an intrusion, with their severities and reasons.
/// `findings` are in time order.
pub(super) fn escalate<'a>(
    findings: &[&'a Finding],
    subjects: &Subjects<'_>,
    filings: &Filings,
    is_benign: &dyn Fn(FindingId) -> bool,
) -> Vec<(&'a Finding, Severity, String)> {
    let mut by_subject = unusual_findings(findings, subjects, is_benign);
    let signals = filings.iter().filter_map(|(id, filing)| Some((*id, filing.signal.as_ref()?)));
    let mut signals: BTreeMap<FindingId, _> = signals.collect();
    findings.iter().for_each(|finding| _ = signals.remove(&finding.id));
    for (id, signal) in signals.into_iter().filter(|(id, _)| !is_benign(*id)) {
        let all = by_subject.get_mut(&subjects.of_signal(id, signal));
        if let Some((all, tactic)) = all.zip(class_tactic(signal.class)) {
            all.push(Evidence { time: signal.time, tactic, finding: None });
        }
    }
    let (mut escalated, start) = (BTreeMap::new(), findings.first().map(|it| it.first_seen));
    for (subject, mut all) in by_subject {
        all.sort_by_key(|it| it.time);
        let mut window: VecDeque<&Evidence<'_>> = VecDeque::new();
        for evidence in &all {
            // Only the latest evidence of each tactic and kind matters, which bounds the window.
            let key = |it: &Evidence<'_>| (it.tactic, it.finding.is_some());
            window.retain(|it| {
                evidence.time.since(it.time) <= WINDOW_SECS && key(it) != key(evidence)
            });
            window.push_back(evidence);
            let mut seen = BTreeSet::new();
            let tactics: Vec<&str> =
                window.iter().map(|it| it.tactic).filter(|it| seen.insert(*it)).collect();
            let findings: Vec<&Finding> = window.iter().filter_map(|it| it.finding).collect();
            if tactics.len() >= MIN_TACTICS
                && start.is_some_and(|start| evidence.time.since(start) >= WARM_UP_SECS)
                && findings.len() >= MIN_FINDING_TACTICS
                && let Some(&latest) = findings.last()
            {
                let reason = format!(
                    "Raised from Low because {subject} showed weak signals of {} tactics within a \
                     week: {}.",
                    tactics.len(),
                    tactics.join(", ")
                );
                escalated.insert(latest.id, (latest, Severity::Medium, reason));
            }
        }
    }
    escalated.into_values().collect()
}

/// Returns the Low findings of internal subjects that have a rule that was not yet routine.
fn unusual_findings<'a>(
    findings: &[&'a Finding],
    subjects: &Subjects<'_>,
    is_benign: &dyn Fn(FindingId) -> bool,
) -> BTreeMap<Entity, Vec<Evidence<'a>>> {
    let mut days = BTreeMap::<&str, BTreeMap<Entity, BTreeSet<i64>>>::new();
    let mut recurring = BTreeMap::<Entity, BTreeSet<&str>>::new();
    let mut by_subject = BTreeMap::<Entity, Vec<Evidence<'a>>>::new();
    for &finding in findings.iter().filter(|it| it.severity == Severity::Low) {
        let tactic = class_tactic(finding.class);
        let Some(tactic) = tactic.filter(|_| subjects.is_internal(finding.id, &finding.entity))
        else {
            continue;
        };
        let (subject, time) = (subjects.of_finding(finding), finding.first_seen);
        let (day, mut is_unusual) = (time.hour().div_euclid(24), false);
        let rules = finding.rules.counts.keys().map(|rule| rule.as_str());
        for rule in rules.chain(finding.rules.counts.is_empty().then(|| finding.class.name())) {
            let matched = days.entry(rule).or_default();
            let own = matched.entry(subject.clone()).or_default();
            if own.insert(day) && own.len() > 1 {
                recurring.entry(subject.clone()).or_default().insert(tactic);
            }
            is_unusual |= own.len() <= ROUTINE_DAYS && matched.len() <= ROUTINE_SUBJECTS;
        }
        let is_administrator = recurring.get(&subject).is_some_and(|it| it.len() >= ADMIN_TACTICS);
        if is_unusual && !is_administrator && !is_benign(finding.id) {
            let evidence = Evidence { time, tactic, finding: Some(finding) };
            by_subject.entry(subject).or_default().push(evidence);
        }
    }
    by_subject
}
