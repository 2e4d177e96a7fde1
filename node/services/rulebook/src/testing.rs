//! Checks that rules match their positive cases and ignore their negative ones.

use crate::cases::{self, CaseError, CaseRecords, Expectation, TestCase};
use crate::replay::{EventCallback, RuleReplay};
use built_in::CASES_SUFFIX;
use domain::RuleHit;
use formatting::plural;
use host::{InputLocation, ReadError};
use parsers::{DecoderOptions, Parsers, Quarantine};
use rules::pack::current_title;
use rules::{RuleInfo, RuleSet};
use std::collections::BTreeSet;

/// The reason why a case has failed, or could not be run.
#[derive(Debug, thiserror::Error)]
pub enum TestError {
    #[error("{file}: {reason}")]
    Rule { file: String, reason: String },
    #[error(transparent)]
    Case(#[from] CaseError),
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("malformed record: {0}")]
    Malformed(String),
    #[error("{case}: {failure}")]
    Failed { case: String, failure: String },
}

/// The result of running one case.
pub struct CaseOutcome {
    pub case: TestCase,
    /// The rule's title, or `None` if the rule was not found.
    pub rule: Option<String>,
    pub failure: Option<String>,
}

/// Runs the cases among `files` against the rules among them. Returns the rules and the number of
/// cases, or the first problem.
pub fn test_files(
    files: Vec<(String, String)>,
    parsers: Parsers,
) -> Result<(RuleSet, usize), TestError> {
    let (cases, rules): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|(name, _)| name.ends_with(CASES_SUFFIX));
    let (rules, problems) = RuleSet::load_only(&rules);
    if let Some(problem) = problems.first() {
        return Err(TestError::Rule { file: problem.file.clone(), reason: problem.reason.clone() });
    }

    let rules = rules.with_all_hits().with_parsers(parsers);
    let mut count = 0;
    for (name, text) in &cases {
        for case in cases::parse(name, text)? {
            if let CaseOutcome { case, failure: Some(failure), .. } = run_case(&rules, case) {
                let case = format!("{}: {}: {}", case.file, case.rule, case.name);
                return Err(TestError::Failed { case, failure });
            }
            count += 1;
        }
    }
    Ok((rules, count))
}

pub fn is_same_path(a: &str, b: &str) -> bool {
    a.trim_start_matches("./") == b.trim_start_matches("./")
}

/// Finds the rule that a case tests. If several share the name, prefers the one in the adjacent
/// rule file.
fn find<'r>(rules: &'r RuleSet, case: &TestCase) -> Option<RuleInfo<'r>> {
    let adjacent = case.file.replace(CASES_SUFFIX, ".yml");
    let names = [case.rule.as_str(), current_title(&case.rule)];
    let named: Vec<_> =
        rules.rules().filter(|rule| rule.id == case.rule || names.contains(&rule.title)).collect();
    named.iter().find(|rule| is_same_path(rule.file, &adjacent)).or(named.first()).cloned()
}

pub fn run_case(rules: &RuleSet, case: TestCase) -> CaseOutcome {
    let Some(rule) = find(rules, &case) else {
        let missing = (!case.is_external).then(|| "no rule has this title or ID".to_owned());
        return CaseOutcome { case, rule: None, failure: missing };
    };

    let id = rule.id.to_owned();
    let title = rule.title.to_owned();
    let failure = match replay_records(rules, &case) {
        Ok((events, hits)) => check_expectation(&id, case.expected, events, &hits),
        Err(error) => Some(error.to_string()),
    };
    CaseOutcome { case, rule: Some(title), failure }
}

/// Replays a case's records and returns the number of events and all rule hits.
fn replay_records(rules: &RuleSet, case: &TestCase) -> Result<(usize, Vec<RuleHit>), TestError> {
    let mut replay = RuleReplay::new(
        rules,
        DecoderOptions { parsers: rules.parsers().clone(), ..DecoderOptions::default() },
    );
    if let Some(window) = case.window {
        replay.set_window(window);
    }

    let mut events = 0;
    let mut hits = Vec::new();
    let on_event: EventCallback<'_> = &mut |_, matched| {
        events += 1;
        hits.extend(matched);
    };

    match &case.records {
        CaseRecords::Text(text) => replay.push(text.as_bytes(), on_event),
        CaseRecords::File(path) => _ = replay.read(&InputLocation::File(path.clone()), on_event)?,
    }

    let Quarantine { records, .. } = replay.finish(on_event);
    if let Some(record) = records.first() {
        return Err(TestError::Malformed(format!("{}: {}", record.reason, record.excerpt)));
    }
    Ok((events, hits))
}

/// Returns a failure message if `hits` do not meet the expectation.
fn check_expectation(
    id: &str,
    expected: Expectation,
    events: usize,
    hits: &[RuleHit],
) -> Option<String> {
    let (own, others): (Vec<_>, Vec<_>) = hits.iter().partition(|hit| hit.id == id);
    let problem = match expected {
        Expectation::Fires if own.is_empty() => "did not fire".to_owned(),
        Expectation::Counted(count) if own.len() != count => {
            format!("fired {} instead of {count}", plural(own.len() as u64, "time", "times"))
        }
        Expectation::Quiet if !own.is_empty() => {
            let fields = own[0].fields.iter().map(|(name, value)| format!("{name}={value}"));
            return Some(format!("fired: {}", fields.collect::<Vec<_>>().join(", ")));
        }
        _ => return None,
    };

    let others: BTreeSet<&str> = others.iter().map(|hit| hit.title.as_str()).collect();
    let instead = if others.is_empty() {
        "none".to_owned()
    } else {
        others.into_iter().collect::<Vec<_>>().join(", ")
    };
    let records = plural(events as u64, "record", "records");
    Some(format!("{problem} on {records}; other rules that fired: {instead}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const WINDOW_RULES: &str = "\
title: Active
id: 3f2a9c1e-5d1f-4c55-9d6f-0d7f3c1c7a10
name: active
logsource: {product: watchfire, category: flow}
detection: {selection: {window.src.flows_1m|gte: 2}, condition: selection}
---
title: Repeated
id: 3f2a9c1e-5d1f-4c55-9d6f-0d7f3c1c7a11
correlation:
  {type: event_count, rules: [active], group-by: [src_ip], timespan: 1m, condition: {gte: 5}}
";

    const WINDOW_CASES: &str = "\
- rule: Active
  fires:
  - window: {src.flows_1m: 2}
    record: &flow {id.orig_h: 192.0.2.1, id.resp_h: 192.0.2.2, proto: tcp, conn_state: SF}
  - &flows {times: 5, record: *flow}
  quiet:
  - *flow
  - {window: {}, record: *flows}
- rule: Repeated
  fires:
  - {window: {src.flows_1m: 2}, record: *flows}
  quiet:
  - *flows
";

    #[test]
    fn window_of_a_case_replaces_computed_values() {
        let files = vec![
            ("a.yml".to_owned(), WINDOW_RULES.to_owned()),
            ("a.cases.yml".to_owned(), WINDOW_CASES.to_owned()),
        ];
        let (_, passed) = test_files(files, DecoderOptions::default().parsers).unwrap();
        assert_eq!(passed, 6);
    }
}
