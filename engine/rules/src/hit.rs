//! Builds rule hits from a rule's static metadata and a bounded list of matched fields.

use crate::intent::Intent;
use domain::{RuleHit, Severity, Text};
use features::window_fields::{WINDOW_PREFIX, WindowField};
use rsigma_eval::EvaluationResult;
use rsigma_parser::Level;
use serde_json::Value;

/// Maximum number of fields per hit. Readers look at only a few, and hits are stored with verdicts.
pub const MAX_HIT_FIELDS: usize = 12;

/// Maximum characters per matched value: enough for the significant part of a command line.
pub const MAX_HIT_VALUE_CHARS: usize = 200;

/// The metadata shared by all hits of a rule.
#[derive(Clone, Debug, PartialEq)]
pub struct HitTemplate {
    pub id: Text,
    pub title: Text,
    pub severity: Severity,
    pub technique: Option<Text>,
    pub intent: Option<Intent>,
    /// The rule's author and licence, if specified.
    pub credits: Vec<(Text, Text)>,
}

impl HitTemplate {
    /// Sigma defines no default level, so a missing level is informational.
    pub fn new(id: Option<&str>, title: &str, level: Option<Level>, tags: &[String]) -> Self {
        Self {
            id: id.unwrap_or(title).into(),
            title: title.into(),
            severity: match level {
                Some(Level::Critical) => Severity::Critical,
                Some(Level::High) => Severity::High,
                Some(Level::Medium) => Severity::Medium,
                Some(Level::Low) => Severity::Low,
                Some(Level::Informational) | None => Severity::Informational,
            },
            technique: technique(tags),
            intent: Intent::from_tags(tags),
            credits: Vec::new(),
        }
    }

    pub fn with_credits(mut self, author: Option<&str>, license: Option<&str>) -> Self {
        let named = [("author", author), ("license", license)];
        self.credits = named
            .into_iter()
            .filter_map(|(name, value)| Some((name.into(), truncate(value?))))
            .collect();
        self
    }

    pub fn correlation_hit(&self, fields: Vec<(Text, Text)>) -> RuleHit {
        RuleHit { correlation: true, ..self.hit(fields) }
    }

    /// Builds the hit of a rule on a single event, from the names and values that matched.
    pub fn hit(&self, mut fields: Vec<(Text, Text)>) -> RuleHit {
        fields.truncate(MAX_HIT_FIELDS);
        RuleHit {
            id: self.id.clone(),
            title: self.title.clone(),
            severity: self.severity,
            technique: self.technique.clone(),
            fields,
            correlation: false,
        }
    }
}

/// Returns the first `attack.tNNNN[.NNN]` tag, as `TNNNN[.NNN]`.
fn technique(tags: &[String]) -> Option<Text> {
    tags.iter().find_map(|tag| {
        let id = tag.strip_prefix("attack.t")?;
        id.starts_with(|c: char| c.is_ascii_digit()).then(|| domain::Text::from("T") + id)
    })
}

/// Returns the matched fields, deduplicated and sorted by name. The engine iterates hash maps, so
/// sorting keeps hits deterministic.
pub fn matched_fields(result: &EvaluationResult) -> Vec<(Text, Text)> {
    let Some(body) = result.as_detection() else { return Vec::new() };
    let matched = body.matched_fields.iter();
    let mut fields: Vec<(Text, Text)> = matched
        .map(|matched| {
            (matched.field.as_str().into(), format_field(&matched.field, &matched.value))
        })
        .collect();
    fields.sort_unstable();
    fields.dedup();
    fields
}

/// Formats a matched value. A window's count is an estimate, and is shown as a whole number.
fn format_field(name: &str, value: &Value) -> Text {
    let is_count = || {
        let field = name.strip_prefix(WINDOW_PREFIX).and_then(WindowField::parse);
        field.is_some_and(WindowField::is_count)
    };
    match value.as_f64() {
        Some(count) if count.fract() != 0.0 && is_count() => format_number(count.round()),
        _ => format_json(value),
    }
}

fn format_json(value: &Value) -> Text {
    match value {
        Value::String(text) => truncate(text),
        Value::Number(number) => match number.as_f64() {
            Some(float) if !number.is_i64() && !number.is_u64() => format_number(float),
            _ => truncate(&number.to_string()),
        },
        other => truncate(&other.to_string()),
    }
}

/// Formats a number with at most three decimals and no trailing zeros.
pub fn format_number(number: f64) -> Text {
    // Most numbers are counts, and formatting a whole float with decimals takes bignum arithmetic.
    let whole = number as u32;
    if f64::from(whole).to_bits() == number.to_bits() {
        return whole.to_string().into();
    }

    let text = format!("{number:.3}");
    truncate(text.trim_end_matches('0').trim_end_matches('.'))
}

pub fn truncate(text: &str) -> Text {
    if text.len() <= MAX_HIT_VALUE_CHARS {
        return text.into();
    }
    text.char_indices().nth(MAX_HIT_VALUE_CHARS).map_or(text, |(end, _)| &text[..end]).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn technique_is_first_numbered_tag() {
        let tags = ["attack.discovery", "cve.2024-1", "attack.t1568.002", "attack.t1046"];
        let tags = tags.map(str::to_owned);
        assert_eq!(technique(&tags).as_deref(), Some("T1568.002"));
        assert_eq!(technique(&["attack.ta0043".to_owned(), "tlp.red".to_owned()]), None);
    }

    #[test]
    fn estimated_counts_are_rounded() {
        let format = |name| format_field(name, &18.24.into());
        assert_eq!(format("window.auth.users_src_10m"), "18");
        assert_eq!(format("window.pair.interval"), "18.24");
        assert_eq!(format("window.upload.ratio"), "18.24");
        assert_eq!(format("duration"), "18.24");
    }

    #[test]
    fn values_are_truncated() {
        assert_eq!(format_number(25.0), "25");
        assert_eq!([0.0, 100.0, -3.0, 1e10].map(format_number), ["0", "100", "-3", "10000000000"]);
        assert_eq!(format_number(0.100_000_001_49), "0.1");
        assert_eq!(truncate(&"é".repeat(500)).chars().count(), MAX_HIT_VALUE_CHARS);
        assert_eq!(format_json(&serde_json::json!([1, "a"])), "[1,\"a\"]");
    }
}
