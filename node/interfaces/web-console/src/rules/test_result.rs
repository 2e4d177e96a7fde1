//! The result of a rule test: the matching records, or why the closest one did not match.

use crate::widgets::{icon, yes_no};
use admin::rules::{Mismatch, Rule, RuleTest, describe_actual};
use formatting::{plural, visible};
use maud::{Html, html};

pub fn render(rule: &Rule, test: &RuleTest) -> Html {
    let RuleTest { summary, closest, malformed, counted } = test;
    let records = plural(summary.records, "record", "records");
    let (mark, verdict) = match (summary.records, summary.matches) {
        (0, _) => ("warn", "No record could be read".to_owned()),
        (_, 0) => ("bad", format!("No match in {records}")),
        (_, matches) => ("ok", format!("Match: {matches} of {records}")),
    };

    html! {
        div.rule-result #rule-result role="status" {
            h3 { (icon(mark, mark)) (verdict) }
            @if summary.matches > 0 && !rule.enabled {
                p { "The rule is disabled, so the cluster would not report this match." }
            }
            @for error in malformed { p { "Malformed record on " (visible(error)) } }
            @for record in &summary.first {
                h4 { "Line " (record.line) }
                ul {
                    @for (name, value) in &record.fields {
                        li { code { (visible(name)) ": " (visible(value)) } }
                    }
                }
            }
            // For a correlation, these are the matches of each rule that it counts.
            @for (title, matches) in counted {
                p { (plural(*matches, "record matches", "records match")) " " (visible(title)) }
            }
            @if let Some(closest) = closest { (mismatch(closest)) }
        }
    }
}

/// Shows which parts of a Sigma rule hold for the record: its log source, each item of each
/// selection, and its condition.
fn mismatch(Mismatch { record, diagnosis, fields }: &Mismatch) -> Html {
    let check = |holds: bool, expected: &str, actual: Option<String>| {
        html! {
            li {
                (yes_no(holds))
                div {
                    code { (visible(expected)) }
                    @if let Some(actual) = actual { p.soft { (visible(&actual)) } }
                }
            }
        }
    };
    // `because` lists why the condition fails. If both it and the log source hold, only a filter
    // can have prevented the match.
    let is_filtered = diagnosis.because.is_empty() && diagnosis.source_holds;
    let belongs = format!("the record belongs to {}", diagnosis.record_source);
    let reasons = Some(diagnosis.because.join("; ")).filter(|text| !text.is_empty());

    html! {
        p { "The closest record is on line " (record.line) "." }
        h4 { "Log source" }
        ul { (check(diagnosis.source_holds, &diagnosis.source, Some(belongs))) }
        @for selection in &diagnosis.selections {
            h4 {
                (visible(&selection.name))
                @if selection.holds { " matches" } @else { " does not match" }
            }
            ul {
                @for item in &selection.items {
                    (check(item.holds, &item.expected, describe_actual(item, fields)))
                }
            }
        }
        h4 { "Condition" }
        ul { (check(diagnosis.because.is_empty(), &diagnosis.condition, reasons)) }
        @if is_filtered { p { "A Sigma filter among the added rules excludes the record." } }
    }
}
