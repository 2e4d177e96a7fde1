//! Describes changes in a source's data quality.
//!
//! `before` and `usual` are values of the source's baseline.

use crate::{QualityChange, QualityIssue};
use domain::{EventClass, Timestamp};
use formatting::{duration, list, number, percent, time, visible};
use std::collections::BTreeMap;

/// Formats a fraction from 0 to 1 as a percentage.
fn share(part: f64) -> String {
    percent((part * 1e6).round() as u64, 1_000_000)
}

/// Formats a measured value with at most four decimal places.
fn amount(value: f64) -> String {
    match value.abs() {
        size if size >= 1e12 => format!("{value:.1e}"),
        size if size >= 1e3 => {
            format!("{}{}", if value < 0.0 { "-" } else { "" }, number(size.round() as u64))
        }
        size if size == 0.0 || size >= 1e-3 => {
            let text = format!("{value:.4}");
            text.trim_end_matches('0').trim_end_matches('.').to_owned()
        }
        _ => format!("{value:.1e}"),
    }
}

/// Formats an estimated count to two significant digits.
fn approximate(count: u64) -> String {
    match count {
        0..100 => number(count),
        _ => {
            let unit = 10u64.pow(count.ilog10() - 1);
            format!("about {}", number(count / unit * unit))
        }
    }
}

fn affected_records(issue: &QualityIssue) -> String {
    issue.class.map_or("records".to_owned(), |class| format!("{} records", class.name()))
}

fn affected_field(issue: &QualityIssue) -> String {
    issue.field.as_deref().map_or("a field".to_owned(), |name| format!("`{}`", visible(name)))
}

/// Describes the changes of one source in few sentences.
///
/// Optional fields that vanished together share a sentence. They come last, because a different
/// mix of events is enough to make them vanish.
pub fn summarize_issues(issues: &[QualityIssue]) -> Vec<String> {
    let mut sentences = Vec::new();
    let mut fields_by_subject: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for issue in issues {
        if !matches!(issue.change, QualityChange::Vanished { .. }) {
            sentences.push(describe_issue(issue));
            continue;
        }

        let during = period(issue.since, issue.last, issue.until);
        let records = match issue.class {
            // This class has no name that a reader of the log would know.
            Some(EventClass::Generic) => "records".to_owned(),
            _ => affected_records(issue),
        };
        let subject = format!("{records} {during}");
        fields_by_subject.entry(subject).or_default().push(affected_field(issue));
    }

    for (subject, fields) in fields_by_subject {
        let fields = list(&fields);
        sentences.push(format!("far fewer {subject} contain {fields}"));
    }
    sentences
}

/// Describes a quality change in one sentence, without naming the source.
pub fn describe_issue(issue: &QualityIssue) -> String {
    let records = affected_records(issue);
    let field = affected_field(issue);
    // The share of the sampled records that are affected.
    let now = percent(issue.cases, issue.looked_at);
    let during = period(issue.since, issue.last, issue.until);

    match &issue.change {
        QualityChange::Missing { before } => {
            let usual = share(*before);
            format!(
                "{field} missing {during} in {now} of the {records} that normally have it \
                 (before: {usual} missing)"
            )
        }
        QualityChange::Vanished { before } => format!(
            "{field} missing {during} in {now} of the {records} that often had it (before: {} \
             missing)",
            share(*before)
        ),
        QualityChange::Outside { low, high, now_low, now_high } => {
            let found = match (now_low, now_high) {
                (Some(lowest), Some(highest)) if lowest == highest => amount(*lowest),
                (Some(lowest), Some(highest)) => {
                    format!("{} to {}", amount(*lowest), amount(*highest))
                }
                _ => "not finite".to_owned(),
            };
            format!(
                "{field} far outside its baseline range in {now} of {records} that have it \
                 {during} (before: {} to {}; now: {found})",
                amount(*low),
                amount(*high)
            )
        }
        QualityChange::Shifted { low, high } => format!(
            "{field} is outside its usual range in {now} of {records} that have it {during} \
             (before, 98% of values were between {} and {})",
            amount(*low),
            amount(*high)
        ),
        QualityChange::Constant { before } => {
            let before = number(*before);
            format!("{field} has only 1 value in {records} {during} (before: {before} values)")
        }
        QualityChange::Varied { before, new } => format!(
            "{field} has {} new distinct values, in {now} of {records}, {during} (before: {} \
             values)",
            approximate(*new),
            number(*before)
        ),
        QualityChange::Replaced { before } => format!(
            "{field} has values never seen before in {now} of {records} that have it {during} \
             (before: {} values)",
            number(*before)
        ),
        change => describe_record_change(issue, change, &records, &during),
    }
}

/// Describes changes that affect event times or whole records.
fn describe_record_change(
    issue: &QualityIssue,
    change: &QualityChange,
    records: &str,
    during: &str,
) -> String {
    let now = percent(issue.cases, issue.looked_at);
    let kind = issue.class.map_or("record".to_owned(), |class| format!("{} record", class.name()));

    match change {
        QualityChange::Gap { seconds, usual } => {
            let more = match issue.cases {
                0 | 1 => String::new(),
                count => format!(", the longest of {} such gaps", number(count)),
            };
            format!(
                "no {kind} for {} after {}{more} (usual longest gap: {})",
                duration(*seconds),
                time(issue.since),
                duration(*usual)
            )
        }
        QualityChange::Silent { seconds, usual } => format!(
            "no {kind} after {}, for the last {} of the log (usual longest gap: {})",
            time(issue.since),
            duration(*seconds),
            duration(*usual)
        ),
        QualityChange::Backwards { seconds, usual } => format!(
            "{now} of {records} have timestamps up to {} late {during} (before: up to {} late)",
            duration(*seconds),
            duration(*usual)
        ),
        QualityChange::Ahead { seconds } => {
            let by = duration(*seconds);
            format!("{now} of {records} have timestamps up to {by} ahead of the rest {during}")
        }
        QualityChange::Stuck => format!("event time of {records} has not advanced {during}"),
        QualityChange::Malformed { before } => {
            format!("{now} of records are malformed {during} (before: {})", share(*before))
        }
        _ => format!("{records} have changed {during}"),
    }
}

/// Returns `since A`, or `from A to B` if the change has ended.
fn period(since: Timestamp, last: Timestamp, until: Option<Timestamp>) -> String {
    // `until` is when the recovery was noticed. The period ends at the last affected record.
    match until {
        Some(_) => format!("from {} to {}", time(since), time(last)),
        None => format!("since {}", time(since)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn issue(field: Option<&str>, change: QualityChange) -> QualityIssue {
        let at = |s: i64| Timestamp::from_micros((1_767_600_000 + s) * 1_000_000);
        QualityIssue {
            class: Some(EventClass::Flow),
            field: field.map(Into::into),
            change,
            since: at(180),
            last: at(600),
            until: None,
            looked_at: 1_000,
            cases: 410,
        }
    }

    #[test]
    fn changes_are_described_in_sentences() {
        let cases = [
            (
                issue(Some("orig_bytes"), QualityChange::Missing { before: 0.002 }),
                "`orig_bytes` missing since 2026-01-05T08:03:00Z in 41.0% of the flow records \
                 that normally have it (before: 0.2% missing)",
            ),
            (
                issue(
                    Some("duration"),
                    QualityChange::Outside {
                        low: 0.0,
                        high: 3_600.0,
                        now_low: Some(5e4),
                        now_high: Some(4e12),
                    },
                ),
                "`duration` far outside its baseline range in 41.0% of flow records that have it \
                 since 2026-01-05T08:03:00Z (before: 0 to 3,600; now: 50,000 to 4.0e12)",
            ),
            (
                issue(Some("proto"), QualityChange::Constant { before: 3 }),
                "`proto` has only 1 value in flow records since 2026-01-05T08:03:00Z \
                 (before: 3 values)",
            ),
            (
                QualityIssue {
                    cases: 1,
                    ..issue(None, QualityChange::Gap { seconds: 7_800.0, usual: 40.0 })
                },
                "no flow record for 2 h 10 min after 2026-01-05T08:03:00Z (usual longest gap: \
                 40.0 s)",
            ),
        ];
        for (issue, expected) in cases {
            assert_eq!(describe_issue(&issue), expected);
        }
        let mut ended = issue(Some("a\u{202e}b"), QualityChange::Varied { before: 3, new: 912 });
        ended.until = Some(ended.last);
        let text = describe_issue(&ended);
        assert!(text.contains("about 910 new"), "{text}");
        assert!(text.contains("from 2026-01-05T08:03:00Z to 2026-01-05T08:10:00Z"), "{text}");
        assert!(!text.contains('\u{202e}'));
    }

    #[test]
    fn only_optional_fields_that_vanish_together_share_a_sentence() {
        let vanished = |field| QualityIssue {
            class: Some(EventClass::Generic),
            ..issue(Some(field), QualityChange::Vanished { before: 0.86 })
        };
        let required = issue(Some("orig_bytes"), QualityChange::Missing { before: 0.0 });
        let later = QualityIssue { since: required.last, ..vanished("Binary") };

        assert_eq!(
            summarize_issues(&[vanished("param1"), required.clone(), later, vanished("param2")]),
            [
                describe_issue(&required).as_str(),
                "far fewer records since 2026-01-05T08:03:00Z contain `param1` and `param2`",
                "far fewer records since 2026-01-05T08:10:00Z contain `Binary`",
            ]
        );
    }
}
