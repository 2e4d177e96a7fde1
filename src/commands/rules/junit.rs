//! Writes rule test results as JUnit XML for CI servers.

use super::test::Outcome;
use maud::{PreEscaped, html};

/// Replaces control characters, which XML forbids even when escaped.
fn plain(text: &str) -> String {
    text.replace(|c: char| c.is_control() && !matches!(c, '\n' | '\t'), "\u{fffd}")
}

/// Renders the XML document.
pub fn page(outcomes: &[Outcome]) -> String {
    let failures = outcomes.iter().filter(|o| o.failure.is_some()).count();
    let skipped = outcomes.iter().filter(|o| o.rule.is_none() && o.failure.is_none()).count();
    let page = html! {
        (PreEscaped("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"))
        testsuite name="watchfire rules" tests=(outcomes.len()) failures=(failures)
            skipped=(skipped) {
            @for it in outcomes {
                testcase classname=(plain(it.rule.as_ref().unwrap_or(&it.case.rule)))
                    name=(plain(&it.case.name)) file=(plain(&it.case.file)) {
                    @if let Some(why) = &it.failure {
                        failure message=(plain(why)) {}
                    } @else if it.rule.is_none() {
                        skipped message="the rule is not here" {}
                    }
                }
            }
        }
    };
    page.into_string() + "\n"
}
