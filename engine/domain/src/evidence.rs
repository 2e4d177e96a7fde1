//! The evidence of a finding: every rule that matched, with the most severe example of each.
//!
//! A finding may have millions of events, and stores only a few of them in full, as examples.

use crate::limits::{FIRST_EXAMPLES, MAX_FINDING_EXAMPLES, MAX_FINDING_RULES};
use crate::{Example, RuleHit, Severity, Text, Verdict};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A notable event is always kept while its finding has fewer examples than this. The remaining
/// room is for events that show a new rule or a higher severity.
const MAX_NOTABLE_EXAMPLES: usize = 32;

/// The same for the alerts of a pretrained model, whose commands or destinations are all that an
/// analyst has to go by.
const MAX_PRETRAINED_EXAMPLES: usize = MAX_FINDING_EXAMPLES - MAX_FINDING_RULES;

/// The rules and severities that the examples of one finding cover so far.
#[derive(Clone, Debug, Default)]
pub struct ExampleCoverage {
    examples: usize,
    /// The highest severity among the examples of each rule, by title. The empty title stands for
    /// events that only the models flagged.
    rules: BTreeMap<Text, Severity>,
}

/// The decision on whether an event becomes an example of its finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    /// The event is one of the first, shows a new rule, or is the most severe event of a rule.
    Keep,
    /// The existing examples already cover the event.
    Redundant,
    /// The event shows something new, but the finding is at its example limit.
    LimitReached,
}

/// Returns the titles of a verdict's rules, or the empty title if it has none.
fn titles(verdict: &Verdict) -> impl Iterator<Item = &str> {
    let rules = verdict.rules.iter().map(|hit| hit.title.as_str());
    rules.chain(verdict.rules.is_empty().then_some(""))
}

impl ExampleCoverage {
    /// Returns the coverage of a finding whose examples an earlier process stored.
    ///
    /// The first examples count as taken, so only a new rule or a higher severity adds another.
    pub fn resumed(rules: impl Iterator<Item = Text>, severity: Severity) -> Self {
        Self { examples: FIRST_EXAMPLES, rules: rules.map(|title| (title, severity)).collect() }
    }

    /// Returns whether `verdict` shows a rule that no example shows at its severity.
    pub fn lacks(&self, verdict: &Verdict) -> bool {
        // `None`, for a rule without an example, is less than any severity.
        titles(verdict).any(|title| self.rules.get(title) < Some(&verdict.severity))
    }

    /// Decides whether `verdict` becomes an example, and adds it if so.
    pub fn select(&mut self, verdict: &Verdict) -> Selection {
        if self.examples >= FIRST_EXAMPLES && !self.lacks(verdict) {
            return Selection::Redundant;
        }

        // More severe examples of known rules must not use the slots reserved for new rules.
        let has_new_rule = titles(verdict).any(|title| !self.rules.contains_key(title));
        let limit = MAX_FINDING_EXAMPLES - if has_new_rule { 0 } else { MAX_FINDING_RULES };
        if self.examples >= limit {
            return Selection::LimitReached;
        }

        self.add(verdict);
        Selection::Keep
    }

    /// Like [`Self::select`], for a *notable* event: one that adds facts to its finding, and so is
    /// worth keeping even if its rules are covered.
    pub fn select_notable(&mut self, verdict: &Verdict) -> Selection {
        let limit = match verdict.pretrained_detector() {
            Some(_) => MAX_PRETRAINED_EXAMPLES,
            None => MAX_NOTABLE_EXAMPLES,
        };
        if self.examples >= limit {
            return self.select(verdict);
        }
        self.add(verdict);
        Selection::Keep
    }

    pub fn add(&mut self, verdict: &Verdict) {
        self.examples += 1;
        for title in titles(verdict) {
            let highest = self.rules.entry(title.into()).or_insert(verdict.severity);
            *highest = verdict.severity.max(*highest);
        }
    }
}

/// A rule that matched, with its most severe example.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MatchedRule<'a> {
    pub hit: &'a RuleHit,
    /// The earliest of the rule's most severe examples.
    pub example: &'a Example,
}

/// Returns every rule that `examples` show, the most severe first.
pub fn matched_rules<'a>(examples: impl IntoIterator<Item = &'a Example>) -> Vec<MatchedRule<'a>> {
    let rank = |example: &Example| (example.verdict.severity, Reverse(example.time));
    let mut by_title: BTreeMap<&Text, MatchedRule<'a>> = BTreeMap::new();
    for example in examples {
        for hit in &example.verdict.rules {
            let best = by_title.entry(&hit.title).or_insert(MatchedRule { hit, example });
            if rank(example) > rank(best.example) {
                *best = MatchedRule { hit, example };
            }
        }
    }

    let mut rules: Vec<MatchedRule<'a>> = by_title.into_values().collect();
    rules.sort_by_key(|rule| (Reverse(rule.hit.severity), rule.example.time));
    rules
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::verdict::Absence;
    use crate::{Ballot, DetectorKind, VerdictSource, Vote};

    fn verdict(rule: &str, severity: Severity) -> Verdict {
        let (id, title, fields) = (rule.into(), rule.into(), Vec::new());
        let ballot = Ballot::Missing(Absence::Learning);
        Verdict {
            event: 0,
            flagged: true,
            score: 0.0,
            severity,
            source: VerdictSource::Rules,
            votes: [Vote { detector: DetectorKind::Forest, ballot }; 3],
            rules: vec![RuleHit {
                id,
                title,
                severity,
                technique: None,
                fields,
                correlation: false,
            }],
            bundle: 0,
            inputs: 0,
        }
    }

    #[test]
    fn later_event_is_selected_only_for_new_rule_or_higher_severity() {
        use Selection::{Keep, Redundant};
        use Severity::{High, Low};
        let mut coverage = ExampleCoverage::default();
        let events = [[("a", Low); 4], [("b", Low), ("b", Low), ("a", High), ("a", High)]];
        let selected = events.concat().into_iter().map(|(r, s)| coverage.select(&verdict(r, s)));
        let expected = [Keep, Keep, Keep, Redundant, Keep, Redundant, Keep, Redundant];
        assert_eq!(selected.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn escalating_rules_leave_room_for_every_new_rule() {
        let mut coverage = ExampleCoverage::default();
        for rule in 0..MAX_FINDING_RULES {
            let selected = Severity::ALL.map(|s| coverage.select(&verdict(&rule.to_string(), s)));
            assert_eq!(selected[0], Selection::Keep, "rule {rule}");
        }
        assert!(coverage.examples <= MAX_FINDING_EXAMPLES);
    }
}
