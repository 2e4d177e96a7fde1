//! Finds the Windows event IDs without which a rule cannot match.
//!
//! Whatever is not a plain test of `EventID`, including a negation, is assumed to match any ID.

use rsigma_parser::{ConditionExpr, Detection, DetectionItem, Detections, Quantifier, SigmaValue};
use std::collections::BTreeSet;

/// The IDs of which a record must have one, or `None` if any record can match.
pub type EventIds = Option<BTreeSet<i64>>;

pub(super) fn required_by(rule: &Detections) -> EventIds {
    union(rule.conditions.iter().map(|condition| of_condition(condition, rule)))
}

/// Combines alternatives. If one of them matches any ID, so does the result.
fn union(sets: impl Iterator<Item = EventIds>) -> EventIds {
    Some(sets.collect::<Option<Vec<_>>>()?.into_iter().flatten().collect())
}

/// Combines parts that must all match. Those that match any ID add no restriction.
fn intersection(sets: impl Iterator<Item = EventIds>) -> EventIds {
    sets.flatten().reduce(|one, other| &one & &other)
}

fn of_condition(condition: &ConditionExpr, rule: &Detections) -> EventIds {
    match condition {
        ConditionExpr::And(parts) => {
            intersection(parts.iter().map(|part| of_condition(part, rule)))
        }
        ConditionExpr::Or(parts) => union(parts.iter().map(|part| of_condition(part, rule))),
        ConditionExpr::Not(_) => None,
        ConditionExpr::Identifier(name) => of_selection(rule.named.get(name)?),
        ConditionExpr::Selector { quantifier, pattern } => {
            let named = rule.named.iter().filter(|(name, _)| pattern.matches_detection_name(name));
            let sets = named.map(|(_, selection)| of_selection(selection));
            if *quantifier == Quantifier::All { intersection(sets) } else { union(sets) }
        }
    }
}

fn of_selection(selection: &Detection) -> EventIds {
    match selection {
        Detection::AllOf(items) => intersection(items.iter().map(of_item)),
        Detection::AnyOf(parts) => union(parts.iter().map(of_selection)),
        _ => None,
    }
}

fn of_item(DetectionItem { field, values }: &DetectionItem) -> EventIds {
    if field.name.as_deref() != Some("EventID") || !field.modifiers.is_empty() {
        return None;
    }
    let id = |value: &SigmaValue| match value {
        SigmaValue::Integer(id) => Some(*id),
        SigmaValue::String(text) => text.as_plain()?.parse().ok(),
        _ => None,
    };
    values.iter().map(id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_follow_the_condition() {
        let selections = "s1: {EventID: [1, '2']}\n  s2: [{EventID: 2}, {EventID: 3}]\n  \
                          other: {User: x}\n  range: {EventID|gt: 5}";
        for (condition, expected) in [
            ("s1 and other", Some(vec![1, 2])),
            ("s1 and not s2", Some(vec![1, 2])),
            ("1 of s*", Some(vec![1, 2, 3])),
            ("all of s*", Some(vec![2])),
            ("s1 or other", None),
            ("range", None),
        ] {
            let head = "title: t\nlogsource: {product: windows}\ndetection:";
            let yaml = format!("{head}\n  {selections}\n  condition: {condition}\n");
            let rules = rsigma_parser::parse_sigma_yaml(&yaml).unwrap().rules;
            assert_eq!(
                required_by(&rules[0].detection).map(Vec::from_iter),
                expected,
                "{condition}"
            );
        }
    }
}
