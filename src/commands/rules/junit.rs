//! Writes rule test results as JUnit XML for CI servers.

use admin::rules::testing::CaseOutcome;
use maud::{Html, html};

/// Replaces control characters, which XML forbids even when escaped.
fn sanitize(text: &str) -> String {
    text.replace(|c: char| c.is_control() && !matches!(c, '\n' | '\t'), "\u{fffd}")
}

/// Renders one test suite. A case whose rule did not load has no `rule`, and counts as skipped
/// unless it has a failure.
pub fn render(outcomes: &[CaseOutcome]) -> String {
    let failures = outcomes.iter().filter(|outcome| outcome.failure.is_some()).count();
    let skipped = outcomes
        .iter()
        .filter(|outcome| outcome.rule.is_none() && outcome.failure.is_none())
        .count();

    let document = html! {
        (Html::from_already_escaped_const("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"))
        testsuite name="watchfire rules" tests=(outcomes.len()) failures=(failures)
            skipped=(skipped) {
            @for outcome in outcomes {
                testcase classname=(sanitize(outcome.rule.as_ref().unwrap_or(&outcome.case.rule)))
                    name=(sanitize(&outcome.case.name)) file=(sanitize(&outcome.case.file)) {
                    @if let Some(reason) = &outcome.failure {
                        failure message=(sanitize(reason)) {}
                    } @else if outcome.rule.is_none() {
                        skipped message="not tested, because the rule did not load" {}
                    }
                }
            }
        }
    };
    document.into_string() + "\n"
}
